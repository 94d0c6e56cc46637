// The search dialog. Pagefind and its index for the page's language (web/search.py) load on first use.

const PAGES_MAX = 8;
const SECTIONS_PER_PAGE = 3;
const EXCERPT_WORDS = 22;

const dialog = document.querySelector(".search");
const [input, status, list] = ["input", "[role=status]", "ul"].map((selector) => dialog.querySelector(selector));
const opener = document.querySelector(".open-search");
let pagefind;
let glossary;
let latestSearch;

async function importPagefind() {
  const module = await import("../pagefind/pagefind.js");
  await module.options({ baseUrl: new URL("..", import.meta.url).pathname, excerptLength: EXCERPT_WORDS });
  return module;
}

const loadPagefind = () => (pagefind ??= importPagefind());

async function fetchGlossary() {
  try {
    const url = new URL(`../pagefind/glossary-${document.documentElement.lang}.json`, import.meta.url);
    return await (await fetch(url)).json();
  } catch {
    glossary = null;  // The next search tries again, and this one still has Pagefind's results.
    return { entries: [] };
  }
}

const loadGlossary = () => (glossary ??= fetchGlossary());
// Case, hyphens, quotes, and the dots over ё don't make a different term.
const normalize = (text) => text.toLowerCase().replaceAll("ё", "е").replace(/[^\p{L}\p{N}]/gu, "");

// The glossary's entries for exactly this query: by their term, and then by their English name or abbreviation.
async function exactEntries(query) {
  const { title, entries } = await loadGlossary();
  const isQuery = (name) => normalize(name) === normalize(query);
  const byTerm = entries.filter(({ term }) => isQuery(term));
  const byAlias = entries.filter(({ aliases }) => aliases.some(isQuery));
  return [...new Set([...byTerm, ...byAlias])].map(({ term, anchor, definition }) => {
    return { url: `glossary.html#${anchor}`, title: term, pageTitle: title, text: definition };
  });
}

function open() {
  if (!dialog.open) dialog.showModal();
  input.select();
  loadGlossary();
  loadPagefind().catch(() => { status.textContent = status.dataset.failed; });
}

function bestSections(page) {
  const score = (section) => section.weighted_locations.reduce((sum, word) => sum + word.balanced_score, 0);
  return page.sub_results.toSorted((a, b) => score(b) - score(a)).slice(0, SECTIONS_PER_PAGE);
}

// If the excerpt could reach the text after a prediction, show how the section starts instead.
function excerpt(page, section) {
  const start = section.anchor?.location ?? 0;
  const isAnswer = ({ id, location }) => /^(answer|explanation)-/.test(id) && location > start;
  const answerStart = page.anchors.find(isAnswer)?.location ?? Infinity;
  if (Math.max(...section.locations) + EXCERPT_WORDS < answerStart) {
    // Pagefind escapes the excerpt and adds only <mark>.
    return document.createRange().createContextualFragment(section.excerpt);
  }
  const bodyStart = start + section.title.split(/\s+/).length;
  const words = page.content.split(/\s+/).slice(bodyStart, Math.min(bodyStart + EXCERPT_WORDS, answerStart));
  return `${words.join(" ").replace(/[.,:]$/, "")}…`;
}

// A hit in a folded explanation links to it, which opens it, unless the section's heading matches too.
function resultUrl(page, section) {
  const hasHit = (from, to) => section.locations.some((location) => from <= location && location < to);
  const start = section.anchor?.location ?? 0;
  if (hasHit(start, start + section.title.split(/\s+/).length)) return section.url;
  const endOf = (id) => page.anchors.find((anchor) => anchor.id === `end-${id}`)?.location;
  const hit = page.anchors.find(({ id, location }) => id.startsWith("explanation-") && hasHit(location, endOf(id)));
  return hit ? `${page.url}#${hit.id}` : section.url;
}

function resultsIn(page) {
  return bestSections(page).map((section) => {
    const { title } = section;
    return { url: resultUrl(page, section), title, pageTitle: page.meta.title, text: excerpt(page, section) };
  });
}

function renderResult({ url, title, pageTitle, text }) {
  const item = dialog.querySelector("template").content.cloneNode(true);
  item.querySelector("a").href = url;
  item.querySelector("b").textContent = title;
  item.querySelector("small").textContent = title === pageTitle ? "" : pageTitle;
  item.querySelector("span").append(text);
  return item;
}

async function search() {
  const query = input.value.trim();
  try {
    const response = query ? await (await loadPagefind()).debouncedSearch(query, {}, 150) : { results: [] };  // 150 ms
    if (response === null) return;  // superseded by a newer search
    const pages = await Promise.all(response.results.slice(0, PAGES_MAX).map((page) => page.data()));
    const exact = await exactEntries(query);
    if (query !== input.value.trim()) return;
    const addressOf = ({ url }) => new URL(url, location.href).href;
    const others = pages.flatMap(resultsIn).filter((result) => !exact.map(addressOf).includes(addressOf(result)));
    list.replaceChildren(...[...exact, ...others].map(renderResult));
    const count = list.children.length;
    const summary = count ? `${status.dataset.found} ${count}` : status.dataset.none;
    status.textContent = query ? summary : "";
  } catch {
    list.replaceChildren();
    status.textContent = status.dataset.failed;
  }
}

// The list may still show the previous query's results.
async function openFirstResult() {
  const awaited = latestSearch;
  await awaited;
  if (awaited === latestSearch && dialog.open) list.querySelector("a")?.click();
}

opener.hidden = false;
opener.addEventListener("click", open);
addEventListener("keydown", (event) => {
  // By position, so that it works on a Russian layout too.
  if (event.code !== "KeyK" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  open();
});
input.addEventListener("input", () => { latestSearch = search(); });
dialog.onclick = ({ target }) => { if (target === dialog || target.closest("a, button")) dialog.close(); };
dialog.addEventListener("keydown", (event) => {
  const focusable = [input, ...list.querySelectorAll("a")];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) focusable[focusable.indexOf(event.target) + step]?.focus();
  else if (event.key === "Enter" && event.target === input) openFirstResult();
  else if (event.key === "Escape") dialog.close();  // otherwise the first press only clears the field
  else return;
  event.preventDefault();
});

// Brings the reader back to their place in a chapter, and records whether they've read it. The front page shows both.

import { SITE_PATH } from "./entries.js";
import { currentPlace, goTo } from "./place.js";
import { recall, remember } from "./progress.js";

const PLACE_HASH = "#at-";
const SECTION_SEEN_MS = 1000;

// Sections are stored by number, because their IDs differ between languages.
const sections = () => [...document.querySelectorAll("main .text > :is(h1, h2)")];
const currentSection = () => Math.max(0, sections().findLastIndex(isPassed));
const isPassed = (heading) => heading.getBoundingClientRect().top < innerHeight / 2;
// The footer has the links to other pages, so a reader who's there may only be on their way out.
const isAtFooter = () => document.querySelector("body > footer").getBoundingClientRect().top < innerHeight;
// Two tabs can be at different places in one chapter, and a reload returns to the tab's own.
const tabKey = (chapter) => `faultlab ${SITE_PATH} place ${chapter}`;

// The section where release 0.5.0, which stored no places, left the reader of this chapter.
function sectionWithoutPlace(chapter) {
  const [lastChapter, section] = (recall("last") ?? "").split("#");
  return (lastChapter === chapter && !recall(`place/${chapter}`) && Number(section)) || 0;
}

function wantedPlace(chapter) {
  const { hash } = location;
  if (hash === "#continue" || hash.startsWith(PLACE_HASH)) {
    history.replaceState(null, "", location.pathname);
    return hash === "#continue" ? recall(`place/${chapter}`) : hash.slice(PLACE_HASH.length);
  }
  if (performance.getEntriesByType("navigation")[0]?.type === "navigate") return null;
  try { return sessionStorage.getItem(tabKey(chapter)); } catch { return null; }
}

// After a reload, Continue, or the language switch, returns a function that scrolls to the reader's place.
export function wayBack(chapter) {
  const section = location.hash === "#continue" && sectionWithoutPlace(chapter);
  const place = wantedPlace(chapter);
  if (place) return () => goTo(place);
  return section ? () => sections()[section]?.scrollIntoView() : null;
}

export function keepPlaceInTab(chapter) {
  // The browser would restore an offset in pixels, before the panels have their heights.
  history.scrollRestoration = "manual";
  addEventListener("pagehide", () => {
    try { sessionStorage.setItem(tabKey(chapter), currentPlace()); } catch { /* Storage is blocked or full. */ }
  });
  const link = document.querySelector(".bar a[hreflang]");
  for (const event of ["click", "auxclick", "contextmenu"]) {
    link.addEventListener(event, () => { link.hash = PLACE_HASH + currentPlace(); });
  }
}

export function keepBookmark(chapter) {
  recordReading(chapter);
  if (chapter === "start-here") return;
  let timer = null;
  function save() {
    timer = null;
    if (isAtFooter()) return;
    remember("last", `${chapter}#${currentSection()}`);
    remember(`place/${chapter}`, currentPlace());
  }
  // Opening a chapter at its title doesn't move the bookmark until the reader scrolls.
  if (scrollY > 0) save();
  else if (!recall("last")?.startsWith(`${chapter}#`)) remember("last", `${chapter}#0`);
  addEventListener("scroll", () => { clearTimeout(timer); timer = setTimeout(save, 200); });
  addEventListener("pagehide", () => { if (timer) save(); });
}

// A chapter counts as read at its exercise link, because the sections after that are optional. The reader must also
// have stopped in half of its sections, on any visit, so that a jump to the footer doesn't count.
function recordReading(chapter) {
  const stored = () => recall(`seen/${chapter}`)?.split(",") ?? [];
  const passedEarlier = Array.from({ length: Math.min(sectionWithoutPlace(chapter), sections().length) }, (_, n) => String(n));
  const see = (numbers) => remember(`seen/${chapter}`, [...new Set([...stored(), ...numbers])].join());
  if (passedEarlier.length) see(passedEarlier);

  let section, timer;
  function watch() {
    const current = isAtFooter() ? null : currentSection();
    if (current === section) return;
    section = current;
    clearTimeout(timer);
    if (current !== null) timer = setTimeout(() => see([String(current)]), SECTION_SEEN_MS);
  }
  watch();
  addEventListener("scroll", watch);

  const observer = new IntersectionObserver((entries) => {
    const isAtEnd = entries.some((entry) => entry.isIntersecting);
    if (isAtEnd && stored().length >= sections().length / 2) remember(`read/${chapter}`);
  });
  for (const end of document.querySelectorAll(".exercise, .turn")) observer.observe(end);
}

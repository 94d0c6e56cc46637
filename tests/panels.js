// What a test sees in a panel, and does in it without the way from Python to the page and back. `tests/panels.py` calls these.

const FINGER_PX = 44;
const frame = () => new Promise(requestAnimationFrame);
// In an SVG, what is not displayed counts as visible, but has no size.
const hasPlace = (node) => !node.ownerSVGElement || node.getBoundingClientRect().width + node.getBoundingClientRect().height > 0;
const seen = (node) => node.checkVisibility({ visibilityProperty: true, opacityProperty: true }) && hasPlace(node);
const middle = (box) => [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
// Groups that hold their words, and what in them is drawn around these: a new picture gives such a group the class `fl-boxed`, and
// draws its rectangle first.
const BOXES = [
  [".fl-boxed", "rect, path"],
  [".fl-history-model", "path"],
  [".fl-generals-heard, .fl-cm-version", "rect"],
  ["g:has(> .fl-cm-card)", ".fl-cm-card"],
  ["g:has(> .fl-cart-case)", ".fl-cart-case"],
];
const holds = (box, [x, y]) => x > box.left && x < box.right && y > box.top && y < box.bottom;

// ------------------------------------------------------------------------------------------------ what should not be seen

// The words of a picture with their places; what a lid covers is not seen.
function placedIn(node, lids) {
  return [...node.querySelectorAll("text")]
    .filter((text) => text.textContent && seen(text) && !text.closest("[data-free]"))
    .map((text) => ({ text: text.textContent, box: text.getBoundingClientRect(), node: text }))
    .filter(({ box, node: text }) => box.width && (text.closest(".fl-cover") || !lids.some((lid) => holds(lid, middle(box)))));
}

function* inPicture(svg, texts, around) {
  const slack = 3;
  const edge = svg.getBoundingClientRect();
  for (const { text, box, node } of texts) {
    const out = box.left < edge.left - slack || box.right > edge.right + slack || box.top < edge.top - slack || box.bottom > edge.bottom + slack;
    if (out || box.left < around.left + 2 || box.right > around.right - 2) yield `outside: ${text}`;
    const narrow = node.closest(".fl-narrow");
    if (parseFloat(getComputedStyle(node).fontSize) * node.getScreenCTM().a < (narrow ? 11 : 12) - 0.01 && !node.getScreenCTM().b) yield `small: ${text}`;
    if (narrow && text.endsWith("…") && !node.closest("[data-abridged]")) yield `truncated: ${text}`;
  }
  for (const [i, one] of texts.entries()) {
    for (const other of texts.slice(i + 1)) {
      const beside = one.box.right - slack < other.box.left || other.box.right - slack < one.box.left;
      const above = one.box.bottom - slack < other.box.top || other.box.bottom - slack < one.box.top;
      if (!beside && !above) yield `overlap: ${one.text} / ${other.text}`;
    }
  }
}

// Anything that a phone would hide: marks and HTML that stick out of the panel, and boxes that clip or scroll sideways.
function* offScreen(panel, around) {
  const name = (node) => `<${node.localName} class="${node.getAttribute("class") ?? ""}"> ${node.textContent.slice(0, 40)}`;
  let outside = null;
  for (const node of panel.querySelectorAll(":not(g, text, tspan, title, option, defs *, svg svg, svg svg *, [clip-path], [clip-path] *, .fl-unseen, .fl-target)")) {
    const box = node.getBoundingClientRect();
    if (box.left < around.left - 1 || box.right > around.right + 1) {
      if (!seen(node) || outside?.contains(node)) continue;
      outside = node;
      yield `outside: ${name(node)}`;
    } else if (node instanceof HTMLElement && node.scrollWidth > node.clientWidth + 1 && node.clientWidth > 1) {
      if (getComputedStyle(node).overflowX !== "visible" && !node.matches("select, textarea, [data-abridged], [data-abridged] *")) yield `scrolls or clips: ${name(node)}`;
    }
  }
}

function* allFlaws(panel) {
  const around = panel.getBoundingClientRect();
  const lids = [...panel.querySelectorAll(".fl-cover rect")].filter(seen).map((lid) => lid.getBoundingClientRect());
  for (const svg of panel.querySelectorAll("svg")) {
    if (!svg.checkVisibility() || svg.ownerSVGElement) continue;
    const edge = svg.getBoundingClientRect();
    // A diagram that is scrolled has a head, under which its lines go on.
    const inSight = ({ box, node }) => !node.closest(".fl-pl-plot") || (box.top > edge.top + 40 && box.bottom < edge.bottom);
    yield* inPicture(svg, placedIn(svg, lids).filter(inSight), around);
  }
  for (const [groups, drawnAround] of BOXES) {
    for (const group of panel.querySelectorAll(groups)) {
      const outline = group.querySelector(drawnAround)?.getBoundingClientRect();
      const leaves = ({ box }) => outline?.width && (box.right > outline.right + 1 || box.left < outline.left - 1 || box.bottom > outline.bottom + 2);
      for (const { text } of placedIn(group, lids).filter(leaves)) yield `out of its box: ${text}`;
    }
  }
  for (const control of panel.querySelectorAll("button, select, .fl-segments, .fl-option, .fl-control, .fl-segment span, .fl-tabs, .fl-numbers-table tr > *")) {
    const width = control.checkVisibility() && control.clientWidth;
    // A line that ends in “…” says that there is more.
    if (width && control.scrollWidth > width + 1 && getComputedStyle(control).textOverflow !== "ellipsis") yield `cut: ${control.textContent}`;
  }
  if (panel.matches(".fl-narrow")) yield* offScreen(panel, around);
  for (const button of panel.querySelectorAll(".fl-narrow :is(.fl-guide-play, .fl-guide-steps button)")) {
    if (seen(button) && Math.min(button.offsetWidth, button.offsetHeight) < FINGER_PX) yield `too small to tap: ${button.textContent}`;
  }
  const speed = panel.querySelector('[data-action="speed"]');
  const { right, top } = speed.getBoundingClientRect();
  for (const { text, box } of placedIn(panel.querySelector(".fl-time-axis"), [])) {
    if (seen(speed) && box.left < right && box.bottom > top + 3) yield `overlap: ${speed.selectedOptions[0].text} / ${text}`;
  }
  const takeaway = panel.querySelector(".fl-watch");
  if (takeaway.scrollHeight > takeaway.clientHeight + 2) yield `cut: ${takeaway.textContent}`;
  if (panel.scrollWidth > panel.clientWidth + 1) yield "wider than the panel";
}

// Marks that slide or fade in are measured where they end up.
function finishAnimations(panel) {
  for (const animation of panel.getAnimations({ subtree: true })) if (animation.effect.getTiming().iterations !== Infinity) animation.finish();
}

// A text that sticks out of its picture or its box, two that overlap, one that is too small, a control that is cut off.
export function flaws(panel) {
  finishAnimations(panel);
  return [...new Set(allFlaws(panel))];
}

// ------------------------------------------------------------------------------------------------ what can be read

// Every text that is seen, stands in a tooltip, or is read out, apart from the numbers at an axis.
export function texts(panel) {
  const found = [];
  const walker = document.createTreeWalker(panel, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement;
    const bearer = parent.matches("title") ? parent.parentElement : parent;
    if (seen(bearer) && !parent.closest(".fl-axis, .fl-time-axis, style")) found.push(walker.currentNode.data);
  }
  for (const node of panel.querySelectorAll("[title], [aria-label], [aria-valuetext], [aria-description]")) {
    if (seen(node)) found.push(...["title", "aria-label", "aria-valuetext", "aria-description"].map((name) => node.getAttribute(name)));
  }
  return found.map((text) => text?.trim()).filter(Boolean);
}

// ------------------------------------------------------------------------------------------------ a scenario, from the bet on

// Without waiting for a frame: painting takes longer than all the checks.
function widen(panel, width) {
  panel.parentElement.style.width = `${width}px`;
  panel.faultlab.fit();
}

async function choose(panel, { name }) {
  const menu = panel.querySelector('[data-action="preset"]');
  if (menu.value === name) return;
  const { seq } = panel.dataset;
  menu.value = name;
  menu.dispatchEvent(new Event("change"));
  const late = performance.now() + 120000;
  while (panel.faultlab.link.busy || panel.dataset.seq === seq) {
    if (panel.matches(".fl-stale") || performance.now() > late) throw new Error(`${name}: ${panel.querySelector(".fl-status").textContent}`);
    await new Promise((resolve) => { setTimeout(resolve, 5); });
  }
}

async function predict(panel, right) {
  // Some panels go on computing until they know.
  const late = performance.now() + 20000;
  while (!panel.faultlab.outcome().answer && performance.now() < late) await frame();
  const { answer } = panel.faultlab.outcome();
  const options = [...panel.querySelectorAll("[data-option]")];
  options.find((option) => (option.dataset.option === answer) === right).click();
}

// The marks of the picture that can be seen as late as time goes, apart from what the shell adds: the lid, and the time cursor.
function marksIn(panel) {
  const { timeline } = panel.faultlab;
  timeline?.seek(timeline.end);
  finishAnimations(panel);
  const own = (node) => !node.children.length && !node.closest(".fl-cover, .fl-cursor, .fl-veil, .fl-spot, .fl-glow") && seen(node);
  return [...panel.querySelectorAll(".fl-view:not([hidden]) svg *")].filter(own).map((node) => `${node.getAttribute("class")} ${node.textContent}`).join();
}

// The panel as HTML for a contact sheet. Each copy gets its own ids, because a pattern in a hidden copy can't be used.
let copies = 0;
function snapshot(panel) {
  const copy = panel.cloneNode(true);
  for (const input of copy.querySelectorAll("input")) Object.assign(input, { defaultValue: input.value, defaultChecked: input.checked });
  const menus = panel.querySelectorAll("select");
  copy.querySelectorAll("select").forEach((menu, i) => menu.options[menus[i].selectedIndex]?.setAttribute("selected", ""));
  return copy.outerHTML.replaceAll(panel.faultlab.id(""), `copy-${++copies}-`);
}

// From the top of the picture to the bottom of the question, if there is one, and after the prediction to the Play button.
function span(panel) {
  const [picture, question, play] = [".fl-views", ".fl-question .fl-question-text", ".fl-guide-play"].map((part) => panel.querySelector(part).getBoundingClientRect());
  return Math.round(Math.max(picture.bottom, question.bottom, panel.faultlab.revealed ? play.bottom : -Infinity) - picture.top);
}

// One scenario at all widths: the panel's height and flaws before the prediction, at its guided steps, and in every view under Explore.
// `readable` is what could be read before the prediction, and `kept` is whether the prediction uncovered part of the picture.
async function inspect(panel, { widths, right, snapshots, everyStep }) {
  const shell = panel.faultlab;
  const looks = [];
  const look = (width, when) => looks.push({
    width, when, simple: shell.simple, span: span(panel), height: Math.round(panel.getBoundingClientRect().height), flaws: flaws(panel), html: snapshots && snapshot(panel),
  });
  const asks = Boolean(shell.asked) && !shell.startRevealed;
  let readable = null;
  let kept = null;
  for (const width of widths) {
    if (asks) shell.askAgain();
    widen(panel, width);
    if (asks && !readable) {
      shell.explore(true);
      readable = texts(panel);
      look(width, "asked, exploring");
    }
    shell.explore(false);
    if (asks) {
      if (width === widths[0]) readable.push(...texts(panel));
      look(width, "asked");
      const marks = marksIn(panel);
      await predict(panel, right);
      shell.guide.show();
      kept ??= marksIn(panel) !== marks;
    }
    for (const [i, step] of shell.guide.steps.entries()) {
      if (!everyStep && !step.final) continue;
      shell.guide.show(i);
      look(width, `step ${i + 1}`);
    }
    shell.explore(true);
    const tabs = [...panel.querySelectorAll("[data-view]")].filter((tab) => !tab.hidden);
    for (const tab of tabs) {
      tab.click();
      const timeline = panel.querySelector(".fl-view:not([hidden]) > svg") ? shell.timeline : null;
      for (const share of timeline ? [0.4, 0.95].slice(width === widths[0] ? 0 : 1) : [null]) {
        if (timeline) timeline.seek(timeline.start + (timeline.end - timeline.start) * share);
        look(width, `${tab.dataset.view}${timeline ? ` at ${share}` : ""}`);
      }
    }
    tabs[0].click();
  }
  const finding = panel.querySelector(".fl-finding");
  const { verdict, answer } = finding.dataset;
  const { asked: question, params } = shell;
  return { looks, readable, kept, verdict, answer, params, question: asks ? question : null, because: shell.outcome().because ?? "" };
}

// Inspects every scenario, or the one named `only`, with right and wrong predictions in turn.
export async function inspectAll(panel, { widths, only = "", snapshots = false, everyStep = snapshots }) {
  const { presets } = panel.faultlab.spec;
  const found = [];
  for (const preset of presets.length ? presets : [null]) {
    if (only && preset?.name !== only) continue;
    widen(panel, widths[0]);
    if (preset) await choose(panel, preset);
    found.push({ name: preset?.name ?? "", ...await inspect(panel, { widths, snapshots, everyStep, right: found.length % 2 === 0 }) });
  }
  return found;
}

// ------------------------------------------------------------------------------------------------ what a control changes

// What Python has told, a run apart, and values that it only hands back; and all that the panel draws and says of it, in every view.
export function drawn(panel) {
  const tabs = [...panel.querySelectorAll("[data-view]")].filter((tab) => !tab.hidden && !tab.disabled);
  const now = tabs.find((tab) => tab.getAttribute("aria-selected") === "true");
  const parts = tabs.map((tab) => {
    tab.click();
    return panel.querySelector(".fl-view:not([hidden])").innerHTML;
  });
  now?.click();
  const { view, params } = panel.faultlab;
  const told = JSON.stringify(Object.entries(view).filter(([name, value]) => !["seq", "trace"].includes(name) && value !== params[name]));
  return [told, [...parts, panel.querySelector(".fl-question").textContent, panel.querySelector(".fl-status").textContent]];
}

// ------------------------------------------------------------------------------------------------ where the keyboard comes

const REGIONS = [".fl-top", ".fl-ask", ".fl-rail", ".fl-bar", ".fl-views", ".fl-time", ".fl-guide"];
const stop = (node) => ({
  region: REGIONS.findIndex((region) => node.closest(region)),
  name: node.ariaLabel || node.labels?.[0]?.textContent || node.textContent || node.className,
});

// All that has to be reached. Of radio buttons it is the chosen one, or the first.
function stops(panel) {
  const able = [...panel.querySelectorAll("button, input, select, textarea, [tabindex]")].filter((node) => node.checkVisibility({ visibilityProperty: true }) && hasPlace(node) && !node.disabled && node.tabIndex >= 0);
  const group = (node) => able.filter((other) => other.type === "radio" && other.name === node.name);
  return able.filter((node) => node.type !== "radio" || node === (group(node).find((one) => one.checked) ?? group(node)[0])).map(stop);
}

// Starts a walk through the panel with the Tab key, and returns the stops that it has to reach. The page records the walk, because
// asking for the focus after each key would take most of the test's time.
export function startWalk(panel) {
  const walk = panel.flWalk = { reached: new Set(), listening: new AbortController() };
  const options = { capture: true, signal: walk.listening.signal };
  panel.tabIndex = -1;
  panel.focus();
  let over = false;
  addEventListener("focusin", ({ target }) => {
    over ||= !panel.contains(target) || target === panel || walk.reached.has(target);
    if (!over) walk.reached.add(target);
  }, options);
  // Beyond the panel, Tab could edit a cell.
  addEventListener("keydown", (event) => {
    if (!over) return;
    event.preventDefault();
    event.stopPropagation();
  }, options);
  return stops(panel);
}

export function endWalk({ flWalk: walk }) {
  walk.listening.abort();
  return [...walk.reached].map(stop);
}

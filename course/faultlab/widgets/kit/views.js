// The panel's main area: a tab for each view of the picture, the numbers table, and the text summary, under a note.

import { svgElement } from "./dom.js";
import { clamp, html, measureIn, OWN_KEYS, setAttributes, setText } from "./drawing.js";
import { button } from "./controls.js";

// The opening view has no rail, so the picture is magnified as far as these limits allow.
const ZOOM_MAX = 1.2;
const DRAWN_WIDTH_MIN_PX = 702;
const PANEL_HEIGHT_MAX_PX = 718;
const PAGE_MARGINS_PX = 40;
// What the title and the result usually take. Reserving it keeps the picture still when the text changes.
const TEXT_HEIGHT_MIN_PX = 250;

export function makeViews(panel) {
  const { spec, picture, ctx } = panel;
  const isOffered = (name) => spec.tabs?.includes(name) ?? true;
  const views = Object.entries(picture.views ?? { run: picture }).filter(([name]) => isOffered(name));
  const drawings = views.map(([name, view]) => makeDrawing(panel, name, view));
  const textPages = [makeMetricsPage(panel), makeSummaryPage(panel)].filter(({ name }) => isOffered(name));
  const pages = [...drawings, ...textPages];
  const node = html("div", { class: "fl-views" }, ...pages.map((page) => page.node));
  const tabs = makeTabs(panel, pages, show);
  const sizer = makeSizer(panel, node, drawings);
  let current = drawings[0];

  function show(page) {
    if (page === current) return;
    current = page;
    update();
    panel.draw();
  }
  // Before the prediction, only the first view is available, because the others would give away the result.
  function update() {
    if (panel.simple || !panel.revealed || current.empty()) current = drawings[0];
    tabs.update(current);
    for (const page of textPages) page.update();
  }
  function draw(availableWidth) {
    const heights = sizer.layOut(availableWidth);
    const width = Math.round(availableWidth / sizer.zoom);
    panel.timeBar.draw(width);
    if (!current.view) return;
    ctx.svg = current.svg;
    ctx.width = current.view.width?.(width, ctx) ?? width;
    resize(heights[drawings.indexOf(current)]);
    current.view.draw?.(panel.view, ctx);
    tick();
  }
  function grow(bottom) {
    if (!ctx.narrow || bottom <= ctx.height) return;
    resize(Math.ceil(bottom));
    current.tallest = Math.max(current.tallest, ctx.height);
    current.node.style.minHeight = `${current.tallest}px`;
  }
  function resize(height) {
    ctx.height = height;
    setAttributes(current.svg, { width: ctx.width, height, viewBox: `0 0 ${ctx.width} ${height}` });
  }
  function tick() {
    if (!current.view) return;
    current.view.tick?.(panel.view, ctx);
    panel.timeBar.cursor(current);
    panel.guide.drawHighlights(current.svg);
  }
  return {
    node, tabs: tabs.node, update, draw, grow, tick, remeasure: sizer.reset,
    get now() { return current; },  // the page that is showing
    get zoom() { return sizer.zoom; },
  };
}

// The ARIA tabs pattern: one tab stop, and arrow keys to move between the tabs.
function makeTabs(panel, pages, show) {
  const { labels, spec } = panel;
  const node = html("div", { class: "fl-tabs", role: "tablist", "aria-label": labels.views });
  for (const page of pages) {
    const attributes = { class: "fl-tab", role: "tab", "data-view": page.name, id: panel.id(`tab-${page.name}`) };
    page.tab = button(spec.views?.[page.name] ?? labels[page.name] ?? page.name, () => show(page), attributes);
    node.append(page.tab);
  }
  node.addEventListener("keydown", (event) => {
    const enabled = pages.filter(({ tab }) => !tab.hidden && !tab.disabled);
    const index = enabled.indexOf(panel.views.now);
    const moves = { ArrowRight: (index + 1) % enabled.length, ArrowLeft: index - 1, Home: 0, End: -1 };
    if (!(event.key in moves)) return;
    event.preventDefault();
    const next = enabled.at(moves[event.key]);
    show(next);
    next.tab.focus();
  });
  function update(current) {
    const role = panel.simple ? "group" : "tabpanel";
    for (const page of pages) {
      const isSelected = page === current;
      setAttributes(page.tab, { "aria-selected": String(isSelected), tabindex: isSelected ? 0 : -1 });
      page.tab.hidden = page.empty();
      page.tab.disabled = !panel.revealed && page !== pages[0];
      setAttributes(page.node, { role, "aria-labelledby": page.tab.id, hidden: !isSelected });
    }
  }
  return { node, update };
}

// Chooses the zoom and the views' heights. To keep the page from jumping, the zoom only falls and a view's `tallest`
// only grows, until the width changes or `reset` is called.
function makeSizer(panel, node, drawings) {
  const { ctx } = panel;
  let zoom = 1;
  let measuredWidth = 0;

  function heightOf({ svg, view }, width) {
    ctx.svg = svg;
    return typeof view.height === "function" ? view.height(width, panel.view, ctx) : view.height;
  }
  function zoomFor(width) {
    const widthZoom = clamp(width / DRAWN_WIDTH_MIN_PX, 1, ZOOM_MAX);
    if (!panel.simple || widthZoom === 1) return 1;
    const textHeight = Math.max(TEXT_HEIGHT_MIN_PX, panel.root.offsetHeight - node.offsetHeight);
    const freeHeight = Math.min(PANEL_HEIGHT_MAX_PX, window.innerHeight - PAGE_MARGINS_PX) - textHeight;
    const maxZoom = measuredWidth === width ? zoom : widthZoom;
    return clamp(freeHeight / heightOf(drawings[0], width / widthZoom), 1, maxZoom);
  }
  // Returns each drawing's own height. Under Explore, a wide panel is as tall as its tallest view. The opening view
  // takes only its own height, as does any view in a narrow panel, where the controls have to stay close below it.
  function layOut(width) {
    measureIn(panel.root);
    zoom = zoomFor(width);
    panel.main.style.setProperty("--fl-zoom", zoom);
    const heights = drawings.map((page) => heightOf(page, Math.round(width / zoom)));
    drawings.forEach((page, i) => {
      const needed = heights[i] + (ctx.narrow ? 0 : page.view.around ?? 0);
      page.tallest = Math.max(measuredWidth === width ? page.tallest : 0, needed);
      page.node.style.minHeight = ctx.narrow ? `${page.tallest}px` : "";
    });
    measuredWidth = width;
    const sized = panel.simple ? [panel.views.now] : drawings;
    node.style.height = ctx.narrow ? "" : `${Math.max(...sized.map((page) => Math.round(page.tallest * zoom)))}px`;
    return heights;
  }
  return { layOut, reset() { measuredWidth = 0; }, get zoom() { return zoom; } };
}

function makeDrawing(panel, name, view) {
  const title = panel.spec.views?.[name] ?? panel.spec.title;
  const svg = svgElement({ class: "fl-picture", role: "group", "aria-label": title });
  const node = html("div", { class: "fl-view", "data-shown": name }, svg);
  panel.ctx.svg = svg;
  view.make?.(node, panel.ctx);
  svg.addEventListener("pointerdown", (event) => panel.timeBar.press(event, view));
  return { name, view, svg, node, empty: () => Boolean(panel.drawable && view.empty?.(panel.view, panel.ctx)) };
}

function makeMetricsPage(panel) {
  const table = html("table", { class: "fl-numbers-table" });
  const node = html("div", { class: "fl-view fl-numbers", tabindex: 0, ...OWN_KEYS }, table);
  const format = (value) => (typeof value === "number" ? panel.ctx.number(value, 2) : value ?? "–");
  let shape = null;
  let cells = [];
  function update() {
    const { columns = [], numbers = [] } = panel.view;
    const newShape = JSON.stringify([columns, numbers.map((row) => [row.label, row.values.length])]);
    if (newShape !== shape) rebuild(columns, numbers);
    shape = newShape;
    numbers.flatMap((row) => row.values).forEach((value, i) => setText(cells[i], format(value)));
  }
  function rebuild(columns, numbers) {
    const head = html("tr", {}, html("td"), ...columns.map((title) => html("th", { scope: "col" }, title)));
    const heading = ({ label, note }) => html("th", { scope: "row" }, label, note ? html("small", {}, note) : null);
    const rows = numbers.map((row) => html("tr", {}, heading(row), ...row.values.map(() => html("td"))));
    table.style.setProperty("--fl-columns", columns.length);
    table.replaceChildren(html("tbody", {}, ...rows));
    if (columns.length) table.prepend(html("thead", {}, head));
    cells = [...table.querySelectorAll("tbody td")];
  }
  return { name: "numbers", node, update, empty: () => !panel.view.numbers?.length };
}

function makeSummaryPage(panel) {
  const summary = html("p", {});
  const log = html("ol", { class: "fl-log" });
  const node = html("div", { class: "fl-view fl-words", tabindex: 0, ...OWN_KEYS }, summary, log);
  let shownView = null;
  function update() {
    if (node.hidden || shownView === panel.view) return;
    shownView = panel.view;
    summary.textContent = panel.view.summary ?? "";
    log.replaceChildren(...(panel.view.log ?? []).map((text) => html("li", {}, text)));
  }
  return { name: "words", node, update, empty: () => !panel.view.summary && !panel.view.log?.length };
}

// The line above the picture. Before the prediction, it explains how to read the picture. Afterward, it names the
// scenario and what to watch for. A status message, such as an error, takes its place.
export function makeNote(panel) {
  const { spec } = panel;
  const text = html("p", { class: "fl-watch", "aria-live": "polite" });
  const status = html("p", { class: "fl-status", role: "status", "aria-live": "polite" });
  const summary = html("p", { class: "fl-summary fl-unseen", "aria-live": "polite" });
  const node = html("div", { class: "fl-note" }, text, status, summary);
  node.classList.toggle("fl-nothing", !spec.presets.length && !spec.reading);
  let shownSignature = null;
  function update() {
    const preset = panel.revealed ? panel.preset : null;
    // A recorded panel has nothing to try, so it states the result instead.
    const description = spec.recorded ? panel.view.summary ?? "" : preset?.watch;
    const signature = preset ? `${preset.name} ${description}` : "";
    if (signature !== shownSignature) {
      if (preset) text.replaceChildren(html("strong", {}, withPeriod(preset.label)), ` ${description}`);
      else text.replaceChildren(spec.reading ?? "");
      text.title = text.textContent;
    }
    shownSignature = signature;
    setText(summary, panel.revealed ? panel.view.summary ?? "" : "");
  }
  function showStatus(message, isError = false) {
    status.textContent = message;
    status.classList.toggle("fl-bad", isError && message !== "");
    text.hidden = message !== "";
  }
  return { node, update, showStatus };
}

const withPeriod = (text) => (/[.?!]$/.test(text) ? text : `${text}.`);

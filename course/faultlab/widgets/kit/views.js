// What happens, beside the rail: the views of the picture, the numbers and the words as tabs, and above them what to watch for.

import { clamp, html, measureIn, OWN_KEYS, setAttributes, setText, SVG_NAMESPACE } from "./drawing.js";
import { button } from "./controls.js";

// The opening view has the rail's room too, so it's magnified as far as these limits allow.
const ZOOM_MAX = 1.2;
const DRAWN_WIDTH_MIN_PX = 702;
const PANEL_HEIGHT_MAX_PX = 718;
const PAGE_MARGINS_PX = 40;
// What the title and the result usually take. Reserving it from the start keeps the picture still when the text changes.
const TEXT_HEIGHT_MIN_PX = 250;

// A view of the picture; a picture with one view is that view itself. The head of shell.js says what it may have.
export function makeViews(panel) {
  const { labels, spec, picture } = panel;
  const offered = (name) => spec.tabs?.includes(name) ?? true;
  const own = Object.entries(picture.views ?? { run: picture }).filter(([name]) => offered(name)).map(([name, view]) => makeDrawn(panel, name, view));
  const others = [makeNumbers(panel), makeWords(panel)].filter(({ name }) => offered(name));
  const all = [...own, ...others];
  const node = html("div", { class: "fl-views" }, ...all.map((one) => one.node));
  const tabs = html("div", { class: "fl-tabs", role: "tablist", "aria-label": labels.views });
  let now = own[0];
  let measuredAt = 0;
  let zoom = 1;

  for (const one of all) {
    one.tab = button(spec.views?.[one.name] ?? labels[one.name] ?? one.name, () => show(one), { class: "fl-tab", role: "tab", "data-view": one.name, id: panel.id(`tab-${one.name}`) });
    tabs.append(one.tab);
  }
  tabs.addEventListener("keydown", (event) => {
    const open = all.filter((one) => !one.tab.hidden && !one.tab.disabled);
    const at = open.indexOf(now);
    const next = { ArrowRight: open[(at + 1) % open.length], ArrowLeft: open.at(at - 1), Home: open[0], End: open.at(-1) }[event.key];
    if (!next) return;
    event.preventDefault();
    show(next);
    next.tab.focus();
  });

  function show(one) {
    if (one === now) return;
    now = one;
    update();
    panel.draw();
  }
  // Before the bet there is only the first view: the others tell what came of it.
  function update() {
    if (panel.simple || !panel.revealed || now.empty()) now = own[0];
    for (const one of all) {
      const chosen = one === now;
      setAttributes(one.tab, { "aria-selected": String(chosen), tabindex: chosen ? 0 : -1 });
      one.tab.hidden = one.empty();
      one.tab.disabled = !panel.revealed && one !== own[0];
      setAttributes(one.node, { role: panel.simple ? "group" : "tabpanel", "aria-labelledby": one.tab.id, hidden: !chosen });
    }
    for (const one of others) one.update();
  }
  function heightOf({ svg, view }, width) {
    panel.ctx.svg = svg;
    measureIn(svg);
    return typeof view.height === "function" ? view.height(width, panel.view, panel.ctx) : view.height;
  }
  // Within a scenario, the picture may have to shrink, but it doesn't grow back.
  function zoomFor(width) {
    const wanted = clamp(width / DRAWN_WIDTH_MIN_PX, 1, ZOOM_MAX);
    if (!panel.simple || wanted === 1) return 1;
    const text = Math.max(TEXT_HEIGHT_MIN_PX, panel.root.offsetHeight - node.offsetHeight);
    const room = Math.min(PANEL_HEIGHT_MAX_PX, window.innerHeight - PAGE_MARGINS_PX) - text;
    return clamp(room / heightOf(own[0], width / wanted), 1, measuredAt === width ? zoom : wanted);
  }
  // Views never shrink, so nothing below them jumps. They all get the height of the tallest, except in a narrow panel, where the
  // controls come next and have to stay close to the picture.
  function layout(width) {
    const { narrow } = panel.ctx;
    zoom = zoomFor(width);
    panel.main.style.setProperty("--fl-zoom", zoom);
    const heights = own.map((one) => heightOf(one, Math.round(width / zoom)));
    own.forEach((one, i) => {
      one.tallest = Math.max(measuredAt === width ? one.tallest : 0, heights[i] + (narrow ? 0 : one.view.around ?? 0));
      one.node.style.minHeight = narrow ? `${one.tallest}px` : "";
    });
    measuredAt = width;
    node.style.height = narrow ? "" : `${Math.max(...(panel.simple ? [now] : own).map((one) => Math.round(one.tallest * zoom)))}px`;
    return heights;
  }
  function draw(room) {
    const heights = layout(room);
    const width = Math.round(room / zoom);
    panel.timeBar.draw(width);
    if (!now.view) return;
    const { ctx } = panel;
    ctx.svg = now.svg;
    ctx.width = now.view.width?.(width, ctx) ?? width;
    resize(heights[own.indexOf(now)]);
    now.view.draw?.(panel.view, ctx);
    tick();
  }
  function grow(bottom) {
    const { ctx } = panel;
    if (!ctx.narrow || bottom <= ctx.height) return;
    resize(Math.ceil(bottom));
    now.tallest = Math.max(now.tallest, ctx.height);
    now.node.style.minHeight = `${now.tallest}px`;
  }
  function resize(height) {
    panel.ctx.height = height;
    setAttributes(now.svg, { width: panel.ctx.width, height, viewBox: `0 0 ${panel.ctx.width} ${height}` });
  }
  function tick() {
    if (!now.view) return;
    now.view.tick?.(panel.view, panel.ctx);
    panel.timeBar.cursor(now);
    panel.guide.drawSpots(now.svg);
  }
  return {
    node, tabs, update, draw, grow, tick, first: own[0],
    // Lets the views shrink again.
    remeasure() { measuredAt = 0; },
    get now() { return now; },
    get zoom() { return zoom; },
    open: (name) => show(all.find((one) => one.name === name)),
  };
}

function makeDrawn(panel, name, view) {
  const svg = document.createElementNS(SVG_NAMESPACE, "svg");
  setAttributes(svg, { class: "fl-picture", role: "group", "aria-label": panel.spec.views?.[name] ?? panel.spec.title });
  const node = html("div", { class: "fl-view", "data-shown": name }, svg);
  panel.ctx.svg = svg;
  view.make?.(node, panel.ctx);
  svg.addEventListener("pointerdown", (event) => panel.timeBar.press(event, view));
  return { name, view, svg, node, empty: () => Boolean(!panel.incomplete && !panel.view.error && view.empty?.(panel.view, panel.ctx)) };
}

function makeNumbers(panel) {
  const table = html("table", { class: "fl-numbers-table" });
  const node = html("div", { class: "fl-view fl-numbers", tabindex: 0, ...OWN_KEYS }, table);
  const written = (value) => (typeof value === "number" ? panel.ctx.number(value, 2) : value ?? "–");
  let form = null;
  let cells = [];
  function update() {
    const { columns = [], numbers = [] } = panel.view;
    const texts = numbers.flatMap((row) => row.values.map(written));
    const wanted = JSON.stringify([columns, numbers.map((row) => [row.label, row.values.length])]);
    if (wanted !== form) rebuild(columns, numbers);
    form = wanted;
    texts.forEach((text, i) => setText(cells[i], text));
  }
  function rebuild(columns, numbers) {
    const head = columns.length
      ? [html("thead", {}, html("tr", {}, html("td"), ...columns.map((c) => html("th", { scope: "col" }, c))))] : [];
    const rows = numbers.map((row) => html("tr", {}, html("th", { scope: "row" }, row.label, row.note ? html("small", {}, row.note) : null),
      ...row.values.map(() => html("td"))));
    table.style.setProperty("--fl-columns", columns.length);
    table.replaceChildren(...head, html("tbody", {}, ...rows));
    cells = [...table.querySelectorAll("tbody td")];
  }
  return { name: "numbers", node, update, empty: () => !panel.view.numbers?.length };
}

// The picture as text.
function makeWords(panel) {
  const summary = html("p", {});
  const log = html("ol", { class: "fl-log" });
  const node = html("div", { class: "fl-view fl-words", tabindex: 0, ...OWN_KEYS }, summary, log);
  let shown = null;
  function update() {
    if (node.hidden || shown === panel.view) return;
    shown = panel.view;
    summary.textContent = panel.view.summary ?? "";
    log.replaceChildren(...(panel.view.log ?? []).map((text) => html("li", {}, text)));
  }
  return { name: "words", node, update, empty: () => !panel.view.summary && !panel.view.log?.length };
}

// ------------------------------------------------------------------------------------------------ one line above the picture

// Before the bet it says how the picture is read; afterwards what the scenario is called and what to watch for. What goes wrong
// comes first.
export function makeNote(panel) {
  const { spec } = panel;
  const text = html("p", { class: "fl-watch", "aria-live": "polite" });
  const status = html("p", { class: "fl-status", role: "status", "aria-live": "polite" });
  const summary = html("p", { class: "fl-summary fl-unseen", "aria-live": "polite" });
  const node = html("div", { class: "fl-note" }, text, status, summary);
  node.classList.toggle("fl-nothing", !spec.presets.length && !spec.reading);
  let shown = null;
  function update() {
    const { preset } = panel;
    const told = panel.revealed && preset !== null;
    // Where nothing can be tried, it says what came of it.
    const about = !told ? "" : spec.recorded ? panel.view.summary ?? "" : preset.watch;
    const now = told ? `${preset.name} ${about}` : "";
    if (now !== shown) {
      text.replaceChildren(...(told ? [html("strong", {}, /[.?!]$/.test(preset.label) ? preset.label : `${preset.label}.`), ` ${about}`] : [spec.reading ?? ""]));
      text.title = text.textContent;
    }
    shown = now;
    setText(summary, panel.revealed ? panel.view.summary ?? "" : "");
  }
  function say(words, bad = false) {
    status.textContent = words;
    status.classList.toggle("fl-bad", bad && words !== "");
    text.hidden = words !== "";
  }
  return { node, update, say };
}

// Drawing primitives: keyed SVG elements that update in place, text layout, scales, axes, shapes, clicks, and drags.

import { nameWith, textIn } from "./names.js";

export const SVG_NAMESPACE = "http://www.w3.org/2000/svg";

export const isNarrow = (width) => width < 600;  // whether a picture uses its phone layout

// JupyterLab treats arrow keys and letters as shortcuts, unless the focused element itself has this attribute.
export const OWN_KEYS = { "data-lm-suppress-shortcuts": "true" };
const TAKES_FOCUS = new Set(["button", "input", "select", "summary", "textarea"]);

export function html(tag, attributes = {}, ...children) {
  const node = document.createElement(tag);
  setAttributes(node, TAKES_FOCUS.has(tag) ? { ...OWN_KEYS, ...attributes } : attributes);
  node.append(...children.filter((child) => child !== null && child !== undefined));
  return node;
}

// Writes only the attributes that changed. Null, undefined, and false remove an attribute.
export function setAttributes(node, attributes) {
  const cache = (node.flAttributes ??= {});
  for (const [name, value] of Object.entries(attributes)) {
    if (cache[name] === value) continue;
    cache[name] = value;
    if (value === null || value === undefined || value === false) node.removeAttribute(name);
    else node.setAttribute(name, value === true ? "" : value);
  }
}

// Updates the text in place. Replacing the text node would make the browser reevaluate every `:has()` rule on the page.
export function setText(node, text) {
  if (node.flText === text) return;
  const reusable = text && node.childNodes.length === 1 && node.firstChild.nodeType === Node.TEXT_NODE;
  (reusable ? node.firstChild : node).textContent = node.flText = text;
}

// An equation ("R = 2") or a number with a short unit ("20 ms").
const UNBREAKABLE = /(\w+ [=<>≠] \w+|\d[\d.,–]* \p{L}{1,3}(?!\p{L}))/u;

// Splits text into DOM children, so that no line break falls inside an UNBREAKABLE part.
export const unbroken = (text) =>
  text.split(UNBREAKABLE).map((part, i) => (i % 2 ? html("span", { style: "white-space: nowrap" }, part) : part));

// Compares two control values, which may be lists.
export const same = (a, b) => a === b || (typeof a === "object" && JSON.stringify(a) === JSON.stringify(b));

// Creates or updates the SVG child of `parent` with this `key`, and returns it.
export function mark(parent, tag, key, attributes = {}, text = null) {
  const children = (parent.flChildren ??= new Map());
  let node = children.get(key);
  if (!node) {
    node = document.createElementNS(SVG_NAMESPACE, tag);
    children.set(key, node);
    parent.appendChild(node);
  }
  setAttributes(node, attributes);
  if (text !== null) setText(node, text);
  return node;
}

// Calls `drawItem(group, item, i)` with a group keyed by `keyOf(item, i)`, and removes the groups of departed items.
export function marks(parent, key, items, keyOf, drawItem) {
  const group = mark(parent, "g", key);
  const wanted = new Set();
  items.forEach((item, index) => {
    const name = String(keyOf(item, index));
    wanted.add(name);
    drawItem(mark(group, "g", name), item, index);
  });
  for (const [name, node] of group.flChildren ?? []) {
    if (wanted.has(name)) continue;
    node.remove();
    group.flChildren.delete(name);
  }
  return group;
}

let measuringContext;  // created on first use, so that Node.js can import this module
const widthCache = new Map();
let fontFamily = "sans-serif";

// Caches the font for `widthOf`. Call it before drawing, because reading a style while drawing forces a layout.
export function measureIn(svg) {
  const current = getComputedStyle(svg).fontFamily || "sans-serif";
  if (current !== fontFamily) widthCache.clear();
  fontFamily = current;
}

export function widthOf(text, weight = 400, size = 12) {
  const key = `${weight} ${size} ${text}`;
  if (!widthCache.has(key)) {
    measuringContext ??= document.createElement("canvas").getContext("2d");
    measuringContext.font = `${weight} ${size}px ${fontFamily}`;
    widthCache.set(key, measuringContext.measureText(text).width);
  }
  return widthCache.get(key);
}

// Wraps 12 px text at spaces, into lines of at most `width` px. A longer word overflows.
export function inLines(text, width, weight = 400) {
  const lines = [];
  for (const word of text.split(" ")) {
    const longer = lines.length ? `${lines.at(-1)} ${word}` : word;
    if (lines.length && widthOf(longer, weight) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

// Truncates text with an ellipsis to fit in `width` px.
export function fitting(text, width, weight = 400) {
  if (widthOf(text, weight) <= width) return text;
  let end = text.length;
  while (end > 0 && widthOf(`${text.slice(0, end)}…`, weight) > width) end -= 1;
  return end ? `${text.slice(0, end)}…` : "";
}

const byIndex = (_item, i) => i;
const fontWeight = (className) => (className?.includes("fl-strong") ? 600 : 400);

// Draws wrapped text, and returns the y below it.
export function paragraph(parent, key, text, { x, y, width, className = null }) {
  const lines = text ? inLines(text, width, fontWeight(className)) : [];
  const attributes = (i) => ({ x, y: y + i * 17, class: className });
  marks(parent, key, lines, byIndex, (g, part, i) => mark(g, "text", "line", attributes(i), part));
  return y + lines.length * 17;
}

// Draws text of any length in at most `count` lines of 16 px, with the full text as a tooltip.
export function clipped(parent, key, text, { x, y, width, count, className = null }) {
  const weight = fontWeight(className);
  const wrapped = inLines(text, width, weight);
  const lines = [...wrapped.slice(0, count - 1), wrapped.slice(count - 1).join(" ")];
  const group = marks(parent, key, lines, byIndex, (g, part, i) => {
    mark(g, "text", "line", { x, y: y + i * 16, class: className }, fitting(part, width, weight));
    mark(g, "title", "all", {}, text);
  });
  setAttributes(group, { "data-abridged": true });
}

// Makes an SVG group a button, including for the keyboard and screen readers. `act` handles a press, and `keys` maps
// extra keys to handlers. Draw the group's text first, because it joins `label` in the accessible name.
export function makePressable(node, className, label, act, options = {}) {
  const { pressed = null, keys, tabindex = 0, disabled = false } = options;
  setAttributes(node, {
    ...OWN_KEYS, role: "button", tabindex: disabled ? -1 : tabindex, "aria-label": nameWith(label, textIn(node)),
    "aria-pressed": pressed === null ? null : String(pressed), "aria-disabled": disabled ? "true" : null,
    class: `${node.flClass ?? ""} ${className}`.trim(),
  });
  const hasListeners = node.flPress;
  node.flPress = { act: disabled ? () => {} : act, keys };
  if (hasListeners) return;
  node.addEventListener("click", () => node.flPress.act());
  node.addEventListener("keydown", (event) => {
    const handler = node.flPress.keys?.[event.key];
    if (!handler && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    (handler ?? node.flPress.act)();
  });
}

// Fills in a text's {placeholders}, and leaves unknown ones as they are.
export const fill = (text, values = {}) =>
  text.replace(/\{(\w+)\}/g, (placeholder, name) => (name in values ? values[name] : placeholder));

// Returns a linear map from the domain [from, to] to the pixel range [start, end].
export function scale(from, to, start, end) {
  const factor = (end - start) / (to - from || 1);
  const map = (value) => start + (value - from) * factor;
  const invert = (pixel) => from + (pixel - start) / factor;
  return Object.assign(map, { invert, domain: [from, to], range: [start, end] });
}

export function logScale(from, to, start, end) {
  const inner = scale(Math.log10(from), Math.log10(to), start, end);
  const map = (value) => inner(Math.log10(Math.max(value, from)));
  return Object.assign(map, { invert: (pixel) => 10 ** inner.invert(pixel), domain: [from, to], range: [start, end] });
}

// Returns up to about `count` tick values, spaced 1, 2, or 5 times a power of ten apart.
export function ticks(from, to, count = 6) {
  const roughStep = (to - from) / Math.max(1, count);
  if (!(roughStep > 0)) return [from];
  const power = 10 ** Math.floor(Math.log10(roughStep));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= roughStep * 0.999);
  const first = Math.ceil(from / step - 1e-9);
  const values = [];
  for (let i = first; i * step <= to + step * 1e-9; i++) values.push(+(i * step).toPrecision(12));
  return values;
}

// Draws an axis for the scale `x`. `values` overrides the ticks, and `grid` is the length of the grid lines in px.
export function axisX(parent, key, x, { y, label = "", values = null, format = String, grid = 0 }) {
  const group = mark(parent, "g", key, { class: "fl-axis" });
  const [start, end] = x.range;
  mark(group, "line", "line", { x1: start, x2: end, y1: y, y2: y });
  const tickValues = values ?? ticks(...x.domain, Math.max(2, Math.floor((end - start) / 80)));
  marks(group, "ticks", tickValues, (value) => value, (g, value) => {
    const px = round(x(value));
    mark(g, "line", "tick", { x1: px, x2: px, y1: y, y2: y + 4 });
    if (grid) mark(g, "line", "grid", { x1: px, x2: px, y1: y - grid, y2: y, class: "fl-grid" });
    mark(g, "text", "label", { x: px, y: y + 17, "text-anchor": "middle" }, format(value));
  });
  mark(group, "text", "name", { x: end, y: y + 33, "text-anchor": "end", class: "fl-axis-name" }, label);
  return group;
}

export function axisY(parent, key, y, { x, label = "", values = null, format = String, grid = 0 }) {
  const group = mark(parent, "g", key, { class: "fl-axis" });
  const [bottom, top] = y.range;
  mark(group, "line", "line", { x1: x, x2: x, y1: bottom, y2: top });
  const tickValues = values ?? ticks(...y.domain, Math.max(2, Math.floor(Math.abs(bottom - top) / 40)));
  marks(group, "ticks", tickValues, (value) => value, (g, value) => {
    const px = round(y(value));
    mark(g, "line", "tick", { x1: x - 4, x2: x, y1: px, y2: px });
    if (grid) mark(g, "line", "grid", { x1: x, x2: x + grid, y1: px, y2: px, class: "fl-grid" });
    mark(g, "text", "label", { x: x - 8, y: px + 4, "text-anchor": "end" }, format(value));
  });
  const nameY = Math.min(bottom, top) - 10;
  mark(group, "text", "name", { x: x - 4, y: nameY, "text-anchor": "start", class: "fl-axis-name" }, label);
  return group;
}

const HUES = 5;  // numbered hues wrap around after this many; a name, or 0 for neutral, passes through
export const hueClass = (hue) => `fl-hue-${Number.isInteger(hue) && hue > 0 ? (hue - 1) % HUES + 1 : hue || 0}`;
export const round = (value) => Math.round(value * 100) / 100;
export const clamp = (value, low, high) => Math.min(high, Math.max(low, value));

// SVG path data for a shape centered on (x, y), where `r` is half its size. Join these to draw many shapes as one path.
export const SHAPES = {
  dot: (x, y, r) => `M${round(x - r)} ${round(y)}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`,
  cross: (x, y, r) => `M${round(x - r)} ${round(y - r)}l${2 * r} ${2 * r}m${-2 * r} 0l${2 * r} ${-2 * r}`,
  box: (x, y, r) => `M${round(x - r)} ${round(y - r)}h${2 * r}v${2 * r}h${-2 * r}z`,
  diamond: (x, y, r) => `M${round(x)} ${round(y - r)}l${r} ${r}l${-r} ${r}l${-r} ${-r}z`,
  triangle: (x, y, r) => `M${round(x)} ${round(y - r)}l${r} ${2 * r}h${-2 * r}z`,
  bar: (x, y, r) => `M${round(x)} ${round(y - r)}v${2 * r}`,
};

export const shapes = (kind, points, r) => points.map(([x, y]) => SHAPES[kind](x, y, round(r))).join("");
export const line = (points) => points.map(([x, y], i) => `${i ? "L" : "M"}${round(x)} ${round(y)}`).join("");

// Draws a strip of labeled segments, each [from, to, text] in px. A text's position in `known` picks its color.
export function band(parent, key, parts, { y, height = 24, known = [] }) {
  return marks(parent, key, parts, byIndex, (g, [from, to, text]) => {
    const index = known.indexOf(text);
    const [color, font] = index < 0 ? ["plain", "fl-soft"] : [index % 7, "fl-strong"];
    const width = round(Math.max(0, to - from));
    mark(g, "rect", "box", { x: round(from), y, width, height, class: `fl-band fl-band-${color}` });
    const middle = { x: round((from + to) / 2), y: y + height / 2 + 4.5, "text-anchor": "middle" };
    mark(g, "text", "word", { ...middle, class: font }, widthOf(text, 600) + 6 <= to - from ? text : "");
    mark(g, "title", "title", {}, text);
  });
}

// Each SVG gets its own IDs for patterns and markers, because a definition inside a hidden SVG can't be used.
let drawingCount = 0;
const definitionId = (ctx, name) => `${(ctx.svg.flId ??= ctx.id(`drawing${++drawingCount}`))}-${name}`;

// Draws a legend from `items`, each [class, text, fill], wrapping as needed. Returns the y below it.
export function legend(parent, key, items, { y, width }) {
  let x = 0;
  let top = y;
  marks(parent, key, items, byIndex, (g, [className, text, paint = null]) => {
    const itemWidth = widthOf(text) + 34;
    if (x > 0 && x + itemWidth - 14 > width) [x, top] = [0, top + 18];
    mark(g, "rect", "look", { x: round(x) + 0.5, y: top + 3.5, width: 12, height: 11, class: className, fill: paint });
    mark(g, "text", "word", { x: round(x) + 18, y: top + 13, class: "fl-soft" }, text);
    x += itemWidth;
  });
  return top + 18;
}

// Returns the `url(#...)` of a hatch pattern. Hatching marks an outage without relying on color.
export function hatch(ctx, name, { gap = 6, angle = 45 } = {}) {
  const id = definitionId(ctx, `hatch-${name}`);
  const tile = { width: gap, height: gap, patternUnits: "userSpaceOnUse", patternTransform: `rotate(${angle})` };
  const pattern = mark(mark(ctx.svg, "defs", "defs"), "pattern", id, { id, ...tile });
  mark(pattern, "line", "line", { x1: 0, x2: 0, y1: 0, y2: gap, class: `fl-hatch fl-hatch-${name}` });
  return `url(#${id})`;
}

export function arrowHead(ctx, name) {
  const id = definitionId(ctx, `arrow-${name}`);
  const size = { viewBox: "0 0 8 8", refX: 7, refY: 4, markerWidth: 8, markerHeight: 8, markerUnits: "userSpaceOnUse" };
  const marker = mark(mark(ctx.svg, "defs", "defs"), "marker", id, { id, ...size, orient: "auto-start-reverse" });
  mark(marker, "path", "head", { d: "M0 0.5L8 4L0 7.5z", class: `fl-arrow fl-arrow-${name}` });
  return `url(#${id})`;
}

// Covers the part of the picture that answers the question, until the reveal. Give that part the class `fl-answer`.
export function cover(ctx, { x, y, width, height, key = "cover", parent = ctx.svg }) {
  const group = mark(parent, "g", key, { class: "fl-cover", display: ctx.revealed ? "none" : null });
  mark(group, "rect", "lid", { x, y, width, height, rx: 8 });
  const wrapWidth = (width - 8) * 12 / 14;  // the lid's text is 14 px
  const wrapped = inLines(ctx.spec.labels.covered, wrapWidth);
  const fits = wrapped.length * 18 <= height && wrapped.every((text) => widthOf(text) <= wrapWidth);
  const lines = fits ? wrapped : [];
  const lineY = (i) => y + height / 2 + 5 + 18 * (i - (lines.length - 1) / 2);
  marks(group, "words", lines, byIndex, (g, text, i) =>
    mark(g, "text", "line", { x: x + width / 2, y: lineY(i), "text-anchor": "middle" }, text));
  return group;
}

// Returns a pointer event's [x, y] in the SVG's own px, which differ from the screen's when the panel is scaled.
export function placeIn(svg, event) {
  const box = svg.getBoundingClientRect();
  const ratio = svg.clientWidth / box.width || 1;
  return [(event.clientX - box.left) * ratio, (event.clientY - box.top) * ratio];
}

// After the pointerdown `press`, calls `drag(x, y)` on moves, or else `tap()` on release. Ignores a vertical swipe.
export function followPress(svg, press, { drag, tap = () => {} }) {
  const listeners = new AbortController();
  let moved = false;
  const on = (type, listener) => svg.addEventListener(type, listener, { signal: listeners.signal });
  on("pointermove", (event) => {
    const dx = Math.abs(event.clientX - press.clientX);
    const dy = Math.abs(event.clientY - press.clientY);
    moved ||= press.pointerType === "touch" ? dx > Math.max(8, dy) : Math.max(dx, dy) >= 4;
    if (moved) drag(...placeIn(svg, event));
  });
  on("pointerup", () => moved || tap());
  for (const end of ["pointerup", "pointercancel"]) on(end, () => listeners.abort());
  svg.setPointerCapture(press.pointerId);
}

// Makes a mark a slider that can be dragged or moved with the keyboard. `at(x, y)` converts px to a value, and
// `set(value)` receives each change. Screen readers announce `label`, and `text` as the value.
export function draggable(node, { label, value, min, max, step, text, at, set }) {
  // A recorded panel can't recompute, so the mark is read-only.
  const readOnly = { role: "img", "aria-label": `${label}: ${text ?? value}`, class: node.flClass };
  if (node.closest(".fl-recorded")) return setAttributes(node, readOnly);
  setAttributes(node, {
    ...OWN_KEYS, role: "slider", tabindex: 0, "aria-label": label, "aria-valuemin": min, "aria-valuemax": max,
    "aria-valuenow": value, "aria-valuetext": text ?? String(value), class: `${node.flClass ?? ""} fl-drag`.trim(),
  });
  const hasListeners = node.flDrag;
  node.flDrag = { value, min, max, step, at, set };
  if (hasListeners) return;
  // The value is stored right away, because another key press may come before Python's response redraws the mark.
  const change = (raw) => {
    const state = node.flDrag;
    // An end may lie between two steps.
    const isInside = raw > state.min && raw < state.max;
    const snapped = isInside ? +(Math.round(raw / state.step) * state.step).toPrecision(10) : raw;
    const next = clamp(snapped, state.min, state.max);
    if (next === state.value) return;
    state.value = next;
    node.setAttribute("aria-valuenow", next);
    state.set(next);
  };
  node.addEventListener("pointerdown", (event) => {
    event.preventDefault();
    node.focus();
    node.setPointerCapture(event.pointerId);
    node.flHeld = true;
  });
  // A finger on a handle drags it instead of scrolling the page. Safari ignores `touch-action` inside an SVG.
  node.addEventListener("touchstart", (event) => event.preventDefault(), { passive: false });
  node.addEventListener("pointermove", (event) => {
    if (node.flHeld) change(node.flDrag.at(...placeIn(node.ownerSVGElement, event)));
  });
  for (const end of ["pointerup", "pointercancel"]) node.addEventListener(end, () => { node.flHeld = false; });
  node.addEventListener("keydown", (event) => {
    const next = valueAfterKey(event.key, node.flDrag);
    if (next === undefined) return;
    event.preventDefault();
    change(next);
  });
}

// Draws a handle for one end of an interval, such as an outage. Pass it to `draggable`.
export function grip(parent, key, x, y, height = 34) {
  const node = mark(parent, "g", key, { transform: `translate(${round(x)} ${round(y)})` });
  node.flClass = "fl-handle";
  mark(node, "rect", "target", { x: -11, y: -height / 2 - 2, width: 22, height: height + 4, class: "fl-target" });
  mark(node, "rect", "grip", { x: -4, y: -height / 2, width: 8, height, rx: 4, class: "fl-grip" });
  return node;
}

// Draws a labeled pin above a time axis to set the control `name`. It follows the pointer without waiting for Python.
export function draggableMoment(ctx, parent, name, { x, y, label, text }) {
  const pinX = round(x(ctx.params[name]));
  const caption = `${label}: ${text}`;
  const halfWidth = widthOf(caption, 600) / 2;
  const captionX = round(clamp(pinX, halfWidth, ctx.width - halfWidth));
  mark(parent, "text", "label", { x: captionX, y: y - 13, "text-anchor": "middle", class: "fl-strong" }, caption);
  const handle = mark(parent, "g", "handle", { transform: `translate(${pinX} ${y})` });
  handle.flClass = "fl-handle";
  mark(handle, "rect", "target", { x: -14, y: -10, width: 28, height: 24, class: "fl-target" });
  mark(handle, "path", "grip", { d: "M-8 -6h16v6l-8 8l-8 -8z", class: "fl-grip" });
  dragControl(ctx, handle, name, { label, text, at: x.invert });
}

export const controlOf = (ctx, name) => ctx.spec.controls.find((control) => control.name === name);

// Changes a control, and redraws without waiting for Python's response.
export function setNow(ctx, name, value) {
  ctx.set(name, value);
  ctx.redraw();
}

// Makes `node` a slider for the control `name`. The `options` go to `draggable`, and must include `label` and `at`.
export function dragControl(ctx, node, name, options) {
  const { min, max, step } = controlOf(ctx, name);
  draggable(node, { value: ctx.params[name], min, max, step, set: (value) => setNow(ctx, name, value), ...options });
}

// Draws a handle at each end of a time interval, at least 20 px apart so that each can be grabbed. `from` and `length`
// name its controls, `labels` has the handles' accessible names, and `text(seconds)` formats their values.
export function draggableStretch(ctx, key, { from, length, y, height, labels, text }) {
  const { x, params } = ctx;
  const lengthControl = controlOf(ctx, length);
  const [start, end] = [params[from], params[from] + params[length]];
  const [left, right] = [x(start), x(Math.min(end, x.domain[1]))];
  const spread = Math.max(0, (20 - (right - left)) / 2);
  const group = mark(ctx.svg, "g", key);
  const startGrip = grip(group, "start", left - spread, y, height);
  dragControl(ctx, startGrip, from, { label: labels[0], text: text(start), at: x.invert });
  draggable(grip(group, "end", right + spread, y, height), {
    label: labels[1], value: end, min: start, max: start + lengthControl.max, step: lengthControl.step, text: text(end),
    at: x.invert, set: (time) => setNow(ctx, length, time - params[from]),
  });
}

function valueAfterKey(key, { value, step, min, max }) {
  const pageStep = Math.max(step, Math.round((max - min) / 10 / step) * step);
  const moves = {
    ArrowRight: value + step, ArrowUp: value + step, ArrowLeft: value - step, ArrowDown: value - step,
    PageUp: value + pageStep, PageDown: value - pageStep, Home: min, End: max,
  };
  return moves[key];
}

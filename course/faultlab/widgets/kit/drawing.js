// Drawing: HTML and SVG that are kept and brought up to date, words that fit, scales, axes and shapes, marks that are pressed or dragged.

import { nameWith, textIn } from "./names.js";

export const SVG_NAMESPACE = "http://www.w3.org/2000/svg";

// Below this width, a picture uses its phone layout.
export const isNarrow = (width) => width < 600;

// JupyterLab takes arrow keys and letters from whatever has the focus, unless that very element says no.
export const OWN_KEYS = { "data-lm-suppress-shortcuts": "true" };
const TAKES_FOCUS = new Set(["button", "input", "select", "summary", "textarea"]);

export function html(tag, attributes = {}, ...children) {
  const node = document.createElement(tag);
  setAttributes(node, TAKES_FOCUS.has(tag) ? { ...OWN_KEYS, ...attributes } : attributes);
  node.append(...children.filter((c) => c !== null && c !== undefined));
  return node;
}

// Only what changed is written: most redraws change a handful of attributes.
export function setAttributes(node, attributes) {
  const known = (node.flKnown ??= {});
  for (const [name, value] of Object.entries(attributes)) {
    if (known[name] === value) continue;
    known[name] = value;
    if (value === null || value === undefined || value === false) node.removeAttribute(name);
    else node.setAttribute(name, value === true ? "" : value);
  }
}

// The same for its text. Replacing the text node would make the browser reevaluate every `:has()` rule on the page.
export function setText(node, text) {
  if (node.flText === text) return;
  const reusable = text && node.childNodes.length === 1 && node.firstChild.nodeType === Node.TEXT_NODE;
  (reusable ? node.firstChild : node).textContent = node.flText = text;
}

// The parts of a sentence, with each equation and each number with a short unit kept on one line.
export const unbroken = (text) => text.split(/(\w+ [=<>≠] \w+|\d[\d.,–]* \p{L}{1,3}(?!\p{L}))/u).map((part, i) => (i % 2 ? html("span", { style: "white-space: nowrap" }, part) : part));

// Equal values of a control; a list is a value too.
export const same = (a, b) => a === b || (typeof a === "object" && JSON.stringify(a) === JSON.stringify(b));

// The child of `parent` called `key`: made the first time, brought up to date afterwards.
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

// One keyed group per item; groups of items that are gone are removed.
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

// ------------------------------------------------------------------------------------------------ words, and what can be pressed

const ruler = document.createElement("canvas").getContext("2d");
const widths = new Map();
let family = "sans-serif";

// To be called before a picture is drawn: to ask for a style in between would make the browser lay out everything each time.
export function measureIn(svg) {
  const now = getComputedStyle(svg).fontFamily || "sans-serif";
  if (now !== family) widths.clear();
  family = now;
}

// How wide a text is in the picture, in pixels.
export function widthOf(text, weight = 400, size = 12) {
  const key = `${weight} ${size} ${text}`;
  if (!widths.has(key)) {
    ruler.font = `${weight} ${size}px ${family}`;
    widths.set(key, ruler.measureText(text).width);
  }
  return widths.get(key);
}

export function inLines(text, width, weight = 400) {
  const lines = [];
  for (const word of text.split(" ")) {
    const longer = lines.length ? `${lines.at(-1)} ${word}` : word;
    if (lines.length && widthOf(longer, weight) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

// As much of a text as there is room for.
export function fitting(text, width, weight = 400) {
  if (widthOf(text, weight) <= width) return text;
  let end = text.length;
  while (end > 0 && widthOf(`${text.slice(0, end)}…`, weight) > width) end -= 1;
  return end ? `${text.slice(0, end)}…` : "";
}

// A text in as many lines as it needs; the answer is the y below it.
export function paragraph(parent, key, text, { x, y, width, className = null }) {
  const lines = text ? inLines(text, width, className?.includes("fl-strong") ? 600 : 400) : [];
  marks(parent, key, lines, (_line, i) => i, (g, one, i) => mark(g, "text", "line", { x, y: y + i * 17, class: className }, one));
  return y + lines.length * 17;
}

// A text of any length, such as a message from the learner's code, in at most `count` lines of 16 px. The tooltip has all of it.
export function clipped(parent, key, text, { x, y, width, count, className = null }) {
  const weight = className?.includes("fl-strong") ? 600 : 400;
  const all = inLines(text, width, weight);
  const lines = [...all.slice(0, count - 1), all.slice(count - 1).join(" ")];
  const group = marks(parent, key, lines, (_line, i) => i, (g, one, i) => {
    mark(g, "text", "line", { x, y: y + i * 16, class: className }, fitting(one, width, weight));
    mark(g, "title", "all", {}, text);
  });
  setAttributes(group, { "data-abridged": true });
}

// What is clicked is a button, to the keyboard and to a screen reader too. `keys` says what further keys do.
// Draw its text first, because that becomes part of its name.
export function makePressable(node, look, label, act, { pressed = null, keys = null, tabindex = 0, disabled = false } = {}) {
  setAttributes(node, {
    ...OWN_KEYS, role: "button", tabindex: disabled ? -1 : tabindex, "aria-label": nameWith(label, textIn(node)),
    "aria-pressed": pressed === null ? null : String(pressed), "aria-disabled": disabled ? "true" : null,
    class: `${node.flClass ?? ""} ${look}`.trim(),
  });
  const known = node.flPress;
  node.flPress = { act: disabled ? () => {} : act, keys };
  if (known) return;
  node.addEventListener("click", () => node.flPress.act());
  node.addEventListener("keydown", (event) => {
    const other = node.flPress.keys?.[event.key];
    if (!other && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    (other ?? node.flPress.act)();
  });
}

// A text with its {placeholders} filled in.
export function fill(text, values = {}) {
  return text.replace(/\{(\w+)\}/g, (whole, name) => (name in values ? values[name] : whole));
}

// ------------------------------------------------------------------------------------------------ scales, axes, shapes

export function scale(from, to, start, end) {
  const factor = (end - start) / (to - from || 1);
  const map = (value) => start + (value - from) * factor;
  map.invert = (pixel) => from + (pixel - start) / factor;
  map.domain = [from, to];
  map.range = [start, end];
  return map;
}

export function logScale(from, to, start, end) {
  const inner = scale(Math.log10(from), Math.log10(to), start, end);
  const map = (value) => inner(Math.log10(Math.max(value, from)));
  map.invert = (pixel) => 10 ** inner.invert(pixel);
  map.domain = [from, to];
  map.range = [start, end];
  return map;
}

// Round numbers, at most `count` or so of them.
export function ticks(from, to, count = 6) {
  const rough = (to - from) / Math.max(1, count);
  if (!(rough > 0)) return [from];
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((m) => m * power).find((s) => s >= rough * 0.999);
  const result = [];
  for (let i = Math.ceil(from / step - 1e-9); i * step <= to + step * 1e-9; i++) result.push(+(i * step).toPrecision(12));
  return result;
}

export function axisX(parent, key, x, { y, label = "", values = null, format = String, grid = 0 }) {
  const group = mark(parent, "g", key, { class: "fl-axis" });
  const [start, end] = x.range;
  mark(group, "line", "line", { x1: start, x2: end, y1: y, y2: y });
  const shown = values ?? ticks(...x.domain, Math.max(2, Math.floor((end - start) / 80)));
  marks(group, "ticks", shown, (v) => v, (g, v) => {
    const at = round(x(v));
    mark(g, "line", "tick", { x1: at, x2: at, y1: y, y2: y + 4 });
    if (grid) mark(g, "line", "grid", { x1: at, x2: at, y1: y - grid, y2: y, class: "fl-grid" });
    mark(g, "text", "label", { x: at, y: y + 17, "text-anchor": "middle" }, format(v));
  });
  mark(group, "text", "name", { x: end, y: y + 33, "text-anchor": "end", class: "fl-axis-name" }, label);
  return group;
}

export function axisY(parent, key, y, { x, label = "", values = null, format = String, grid = 0 }) {
  const group = mark(parent, "g", key, { class: "fl-axis" });
  const [bottom, top] = y.range;
  mark(group, "line", "line", { x1: x, x2: x, y1: bottom, y2: top });
  const shown = values ?? ticks(...y.domain, Math.max(2, Math.floor(Math.abs(bottom - top) / 40)));
  marks(group, "ticks", shown, (v) => v, (g, v) => {
    const at = round(y(v));
    mark(g, "line", "tick", { x1: x - 4, x2: x, y1: at, y2: at });
    if (grid) mark(g, "line", "grid", { x1: x, x2: x + grid, y1: at, y2: at, class: "fl-grid" });
    mark(g, "text", "label", { x: x - 8, y: at + 4, "text-anchor": "end" }, format(v));
  });
  mark(group, "text", "name", { x: x - 4, y: Math.min(bottom, top) - 10, "text-anchor": "start", class: "fl-axis-name" }, label);
  return group;
}

const HUES = 5;
export const hueClass = (hue) => `fl-hue-${Number.isInteger(hue) && hue > 0 ? (hue - 1) % HUES + 1 : hue || 0}`;
export const round = (value) => Math.round(value * 100) / 100;
export const clamp = (value, low, high) => Math.min(high, Math.max(low, value));

// Path data of one shape around (x, y); `r` is half its size. Many marks of one kind go into one path.
export const SHAPES = {
  dot: (x, y, r) => `M${round(x - r)} ${round(y)}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`,
  cross: (x, y, r) => `M${round(x - r)} ${round(y - r)}l${2 * r} ${2 * r}m${-2 * r} 0l${2 * r} ${-2 * r}`,
  box: (x, y, r) => `M${round(x - r)} ${round(y - r)}h${2 * r}v${2 * r}h${-2 * r}z`,
  diamond: (x, y, r) => `M${round(x)} ${round(y - r)}l${r} ${r}l${-r} ${r}l${-r} ${-r}z`,
  triangle: (x, y, r) => `M${round(x)} ${round(y - r)}l${r} ${2 * r}h${-2 * r}z`,
  bar: (x, y, r) => `M${round(x)} ${round(y - r)}v${2 * r}`,
};

export function shapes(kind, points, r) {
  const size = round(r);
  return points.map(([x, y]) => SHAPES[kind](x, y, size)).join("");
}

export function line(points) {
  return points.map(([x, y], i) => `${i ? "L" : "M"}${round(x)} ${round(y)}`).join("");
}

// What somebody shows, one part after the other: [from, to, text] with px. A text of `known` has a hue, the same wherever it stands.
export function band(parent, key, parts, { y, height = 24, known = [] }) {
  return marks(parent, key, parts, (_part, i) => i, (g, [from, to, text]) => {
    const look = known.indexOf(text);
    mark(g, "rect", "box", { x: round(from), y, width: round(Math.max(0, to - from)), height, class: `fl-band fl-band-${look < 0 ? "plain" : look % 7}` });
    const fits = widthOf(text, 600) + 6 <= to - from;
    mark(g, "text", "word", { x: round((from + to) / 2), y: y + height / 2 + 4.5, "text-anchor": "middle", class: look < 0 ? "fl-soft" : "fl-strong" }, fits ? text : "");
    mark(g, "title", "title", {}, text);
  });
}

// An id for what is defined in a drawing: each has its own, because what lies in a hidden one cannot be used.
let drawings = 0;
const idIn = (ctx, name) => `${(ctx.svg.flId ??= ctx.id(`drawing${++drawings}`))}-${name}`;

// What the looks of a picture mean, in as many lines as that takes: [class, text, fill]. The answer is the y below it.
export function legend(parent, key, items, { y, width }) {
  let [x, top] = [0, y];
  marks(parent, key, items, (_item, i) => i, (g, [look, text, fill_ = null]) => {
    const wide = widthOf(text) + 34;
    if (x > 0 && x + wide - 14 > width) [x, top] = [0, top + 18];
    mark(g, "rect", "look", { x: round(x) + 0.5, y: top + 3.5, width: 12, height: 11, class: look, fill: fill_ });
    mark(g, "text", "word", { x: round(x) + 18, y: top + 13, class: "fl-soft" }, text);
    x += wide;
  });
  return top + 18;
}

// A hatched fill, `url(#...)`: what is hatched is out of service, whatever its colour.
export function hatch(ctx, name, { gap = 6, angle = 45 } = {}) {
  const id = idIn(ctx, `hatch-${name}`);
  const defs = mark(ctx.svg, "defs", "defs");
  const pattern = mark(defs, "pattern", id, {
    id, width: gap, height: gap, patternUnits: "userSpaceOnUse", patternTransform: `rotate(${angle})`,
  });
  mark(pattern, "line", "line", { x1: 0, x2: 0, y1: 0, y2: gap, class: `fl-hatch fl-hatch-${name}` });
  return `url(#${id})`;
}

export function arrowHead(ctx, name) {
  const id = idIn(ctx, `arrow-${name}`);
  const defs = mark(ctx.svg, "defs", "defs");
  const marker = mark(defs, "marker", id, {
    id, viewBox: "0 0 8 8", refX: 7, refY: 4, markerWidth: 8, markerHeight: 8, markerUnits: "userSpaceOnUse", orient: "auto-start-reverse",
  });
  mark(marker, "path", "head", { d: "M0 0.5L8 4L0 7.5z", class: `fl-arrow fl-arrow-${name}` });
  return `url(#${id})`;
}

// A lid over the part of the picture that answers the question. Everything under it carries the class `fl-answer`.
export function cover(ctx, { x, y, width, height, key = "cover", parent = ctx.svg }) {
  const group = mark(parent, "g", key, { class: "fl-cover", display: ctx.revealed ? "none" : null });
  mark(group, "rect", "lid", { x, y, width, height, rx: 8 });
  const room = (width - 8) * 12 / 14;  // the lid's text is 14 px
  const wrapped = inLines(ctx.spec.labels.covered, room);
  const lines = wrapped.length * 18 <= height && wrapped.every((text) => widthOf(text) <= room) ? wrapped : [];
  marks(group, "words", lines, (_line, i) => i, (g, text, i) =>
    mark(g, "text", "line", { x: x + width / 2, y: y + height / 2 + 5 + 18 * (i - (lines.length - 1) / 2), "text-anchor": "middle" }, text));
  return group;
}

// Where a pointer is, in the px of a drawing: in full screen, the panel is scaled.
export function placeIn(svg, event) {
  const box = svg.getBoundingClientRect();
  const scale = svg.clientWidth / box.width || 1;
  return [(event.clientX - box.left) * scale, (event.clientY - box.top) * scale];
}

// Follows a press on a drawing until it ends: `drag(x, y)` once the pointer has moved, or else `tap()` on release. A finger
// that moves up or down scrolls the page, and calls neither.
export function followPress(svg, press, { drag, tap = () => {} }) {
  const over = new AbortController();
  let moved = false;
  const on = (type, listener) => svg.addEventListener(type, listener, { signal: over.signal });
  on("pointermove", (event) => {
    const [dx, dy] = [Math.abs(event.clientX - press.clientX), Math.abs(event.clientY - press.clientY)];
    moved ||= press.pointerType === "touch" ? dx > Math.max(8, dy) : Math.max(dx, dy) >= 4;
    if (moved) drag(...placeIn(svg, event));
  });
  on("pointerup", () => moved || tap());
  for (const end of ["pointerup", "pointercancel"]) on(end, () => over.abort());
  svg.setPointerCapture(press.pointerId);
}

// A mark that is dragged with the pointer and moved with the arrow keys; to a screen reader it is a slider.
// `at(event, box)` turns a pointer position (px in the picture) into a value.
export function draggable(node, { label, value, min, max, step, text, at, set }) {
  // On a page without Python it shows its value, and stays where it is.
  if (node.closest(".fl-recorded")) return setAttributes(node, { role: "img", "aria-label": `${label}: ${text ?? value}`, class: node.flClass });
  setAttributes(node, {
    ...OWN_KEYS, role: "slider", tabindex: 0, "aria-label": label, "aria-valuemin": min, "aria-valuemax": max,
    "aria-valuenow": value, "aria-valuetext": text ?? String(value), class: `${node.flClass ?? ""} fl-drag`.trim(),
  });
  const known = node.flDrag;
  node.flDrag = { value, min, max, step, at, set };
  if (known) return;
  // The next key starts from here, also when the picture is drawn anew only after Python's answer.
  const change = (v) => {
    const d = node.flDrag;
    const wanted = clamp(+(Math.round(v / d.step) * d.step).toPrecision(10), d.min, d.max);
    if (wanted === d.value) return;
    d.value = wanted;
    node.setAttribute("aria-valuenow", wanted);
    d.set(wanted);
  };
  const move = (event) => change(node.flDrag.at(...placeIn(node.ownerSVGElement, event)));
  node.addEventListener("pointerdown", (event) => {
    event.preventDefault();
    node.focus();
    node.setPointerCapture(event.pointerId);
    node.flHeld = true;
  });
  // A finger on a handle drags it instead of scrolling the page. Safari ignores `touch-action` inside an SVG.
  node.addEventListener("touchstart", (event) => event.preventDefault(), { passive: false });
  node.addEventListener("pointermove", (event) => { if (node.flHeld) move(event); });
  for (const end of ["pointerup", "pointercancel"]) node.addEventListener(end, () => { node.flHeld = false; });
  node.addEventListener("keydown", (event) => {
    const d = node.flDrag;
    const wanted = keyValue(event.key, d.value, d.step, d.min, d.max);
    if (wanted === null) return;
    event.preventDefault();
    change(wanted);
  });
}

// The end of a stretch of time (an outage, a hang) that can be taken: `draggable` says what it moves.
export function grip(parent, key, x, y, height = 34) {
  const node = mark(parent, "g", key, { transform: `translate(${round(x)} ${round(y)})` });
  node.flClass = "fl-handle";
  mark(node, "rect", "target", { x: -11, y: -height / 2 - 2, width: 22, height: height + 4, class: "fl-target" });
  mark(node, "rect", "grip", { x: -4, y: -height / 2, width: 8, height, rx: 4, class: "fl-grip" });
  return node;
}

// A labeled pin above a time axis that sets the control `name`. It follows the pointer, however long Python takes.
export function draggableMoment(ctx, parent, name, { x, y, label, text }) {
  const { min, max, step } = ctx.spec.controls.find((control) => control.name === name);
  const value = ctx.params[name];
  const here = round(x(value));
  const caption = `${label}: ${text}`;
  const half = widthOf(caption, 600) / 2;
  mark(parent, "text", "label", { x: round(clamp(here, half, ctx.width - half)), y: y - 13, "text-anchor": "middle", class: "fl-strong" }, caption);
  const handle = mark(parent, "g", "handle", { transform: `translate(${here} ${y})` });
  handle.flClass = "fl-handle";
  mark(handle, "rect", "target", { x: -14, y: -10, width: 28, height: 24, class: "fl-target" });
  mark(handle, "path", "grip", { d: "M-8 -6h16v6l-8 8l-8 -8z", class: "fl-grip" });
  draggable(handle, {
    label, value, min, max, step, text,
    at: (px) => x.invert(px), set: (wanted) => { ctx.set(name, wanted); ctx.redraw(); },
  });
}

// A stretch of time between two grips. `from` and `length` name its controls, `labels` its two ends; `text(seconds)` is what they
// say. The grips of a short one stand apart, so that each can be taken. They follow the pointer, however long Python takes.
export function draggableStretch(ctx, key, { from, length, y, height, labels, text }) {
  const { x, params } = ctx;
  const [first, lasts] = [from, length].map((name) => ctx.spec.controls.find((control) => control.name === name));
  const [start, end] = [params[from], params[from] + params[length]];
  const [left, right] = [x(start), x(Math.min(end, x.domain[1]))];
  const apart = Math.max(0, (20 - (right - left)) / 2);
  const group = mark(ctx.svg, "g", key);
  const set = (name, value) => { ctx.set(name, value); ctx.redraw(); };
  draggable(grip(group, "start", left - apart, y, height), {
    label: labels[0], value: start, min: first.min, max: first.max, step: first.step, text: text(start),
    at: (px) => x.invert(px), set: (v) => set(from, v),
  });
  draggable(grip(group, "end", right + apart, y, height), {
    label: labels[1], value: end, min: start, max: start + lasts.max, step: lasts.step, text: text(end),
    at: (px) => x.invert(px), set: (v) => set(length, v - params[from]),
  });
}

function keyValue(key, value, step, min, max) {
  const large = Math.max(step, Math.round((max - min) / 10 / step) * step);
  const moves = {
    ArrowRight: value + step, ArrowUp: value + step, ArrowLeft: value - step, ArrowDown: value - step,
    PageUp: value + large, PageDown: value - large, Home: min, End: max,
  };
  return key in moves ? moves[key] : null;
}


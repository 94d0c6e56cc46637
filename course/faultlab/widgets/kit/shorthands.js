// Shorthands that the pictures share, on top of drawing.js. Like `mark`, a drawing helper takes a parent and a key, and
// creates or updates that child. The remaining parameters are its content or geometry, and then its CSS class.

import {
  clamp, controlOf, dragControl, mark, marks, paragraph, round, setAttributes, setNow, widthOf,
} from "./drawing.js";

export { controlOf, dragControl, setNow };

// Below this width, some pictures use a more compact layout. Phones have their own, lower threshold: see `isNarrow`.
export const ROOMY_PX = 680;

// Like `marks`, with each item keyed by its index or its `name`.
export const markEach = (parent, key, items, drawItem) => marks(parent, key, items, (_item, i) => i, drawItem);
export const markByName = (parent, key, items, drawItem) => marks(parent, key, items, (item) => item.name, drawItem);

// Calls `draw(group)` if `condition` holds, and otherwise removes what it drew before.
export const markIf = (parent, key, condition, draw) =>
  markEach(parent, key, condition ? [true] : [], (group) => draw(group));

// Calls `draw(group, scene)`. A new `scene` gets a new group, so that the previous one leaves no marks behind.
export const markScene = (parent, key, scene, draw) => marks(parent, key, [scene], String, draw);

const positionAttributes = (at) => (Array.isArray(at) ? { x: at[0], y: at[1], "text-anchor": at[2] } : at);
const anchored = (anchor) => (parent, key, at, text, className) =>
  mark(parent, "text", key, { class: className, ...positionAttributes(at), ...anchor }, text);

// These take (parent, key, at, text, className), where `at` is [x, y] or an object of attributes. `textAt` inherits
// its parent's alignment, unless it's given [x, y, text-anchor].
export const textAt = anchored({});
export const centered = anchored({ "text-anchor": "middle" });
export const rightAligned = anchored({ "text-anchor": "end" });

// Draws a paragraph as wide as the picture, and returns the y below it.
export const footnote = (ctx, key, text, y, className = "fl-soft") =>
  paragraph(ctx.svg, key, text, { x: 0, y, width: ctx.width, className });

export const drawRect = (parent, key, box, className) => mark(parent, "rect", key, { class: className, ...box });
export const drawPath = (parent, key, d, className, attributes) =>
  mark(parent, "path", key, { d, class: className, ...attributes });
export const tooltip = (parent, text) => mark(parent, "title", "tooltip", {}, text);
const translated = (x, y, attributes) => ({ transform: `translate(${x} ${y})`, ...attributes });
export const groupAt = (parent, key, x, y, attributes) => mark(parent, "g", key, translated(x, y, attributes));
export const moveTo = (group, x, y, attributes) => setAttributes(group, translated(x, y, attributes));

// Unlike `markIf`, these keep what's drawn, and only hide it.
export const shownIf = (condition) => ({ display: condition ? null : "none" });
export const groupIf = (parent, key, condition) => mark(parent, "g", key, shownIf(condition));

// CSS classes for text. The fonts are smaller on a phone.
export const headingFont = ({ narrow }) => (narrow ? "fl-node-title" : "fl-big");
export const labelFont = ({ narrow }) => (narrow ? "fl-strong" : "fl-big");
export const toneOf = (good) => (good ? "fl-good" : "fl-wrong");

// Measures text in `fl-strong`, `fl-node-title`, a 14 px label, `fl-big`, and `fl-huge` (24 px, plus a margin).
const font = (size, weight = 600) => (text) => widthOf(text, weight, size);
export const measure = { bold: font(12), title: font(13), label: font(14), big: font(15), huge: font(26, 700) };

// The first of `texts` that's narrower than `room`, or "". Falsy entries are skipped.
export const firstFit = (texts, room, measureText = measure.bold) =>
  texts.find((text) => text && measureText(text) < room) ?? "";

// Path data for a horizontal and a vertical line.
export const hLine = (y, from, to) => `M${from} ${y}H${to}`;
export const vLine = (x, from, to) => `M${x} ${from}V${to}`;

// Path data for a histogram that stands on y = `base`, clipped in x. A column is [left, right, top], or falsy if empty.
export const histogramPath = (columns, base, [low, high]) => columns.filter(Boolean).map(([left, right, top]) => {
  const [start, end] = [clamp(left, low, high), clamp(right, low, high)];
  return end > start ? `M${round(start)} ${base}V${round(top)}H${round(end)}V${base}z` : "";
}).join("");

// The direction from point `a` to point `b`, in degrees.
export const angleOf = (a, b) => Math.atan2(b.y - a.y, b.x - a.x) * 180 / Math.PI;

// The points of a step chart, in which each y holds until the next x.
export const stepPoints = (points) => points.flatMap(([x, y], i) => (i ? [[x, points[i - 1][1]], [x, y]] : [[x, y]]));

export const indices = (length) => Array.from({ length }, (_item, i) => i);
export const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

// Changes browser-only state, such as a selection, and redraws.
export const remember = (ctx, fields) => Object.assign(ctx, fields).redraw();

// Returns the time to draw: `opening` until the prediction, and then the cursor's, but no earlier unless Explore is on.
export function shownTime(ctx, opening) {
  if (!ctx.revealed) return opening;
  return Math.max(ctx.time, ctx.simple ? opening : 0);
}

// Fills in a text's {n} with a number in the learner's language. With `fixed`, it keeps trailing zeros.
export const sayNumber = (ctx, text, n, digits, fixed) => ctx.say(text, { n: ctx.number(n, digits, fixed) });
export const secondsText = (ctx, seconds, digits) => sayNumber(ctx, ctx.words.seconds, seconds, digits);

// Formats a duration as m:ss.
export const clockOf = (seconds) =>
  `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`;

// Formats `seconds` after noon as hh:mm:ss, with tenths if it has a fraction.
export const timeOfDay = (seconds) =>
  new Date((12 * 3600 + seconds) * 1000).toISOString().slice(11, seconds % 1 ? 21 : 19);

// A context with some fields replaced. Unlike a spread copy, it keeps the getters live.
export const overriding = (ctx, fields) => Object.create(ctx, Object.getOwnPropertyDescriptors(fields));

// A view's `make` hook that sets `ctx.dragging` while the pointer is down, and redraws on release.
export function trackDragging(host, ctx) {
  host.addEventListener("pointerdown", () => { ctx.dragging = true; });
  const release = () => remember(ctx, { dragging: false });
  for (const type of ["pointerup", "pointercancel"]) host.addEventListener(type, release);
}

// Figure 16: curves, each the share of runs that had a leader within so many milliseconds. A stroke that is dragged through them
// reads the shares, which stand below in the row of each curve. While Python has not run everything yet, the picture asks for more.

import { axisX, axisY, clamp, cover, draggable, inLines, line, logScale, mark, marks, paragraph, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const PLOT = { left: 46, right: 26, top: 26, bottom: 284 };
const ROWS = { top: 350, row: 22, count: 4 };
const X_MS = [20, 10000];
const TICKS_MS = { wide: [20, 50, 100, 200, 500, 1000, 2000, 5000, 10000], narrow: [20, 50, 100, 300, 1000, 3000, 10000] };
const DASHES = ["2 3", "7 3", "9 3 2 3", "5 2", "12 4", "3 2 3 6"];
const CURSOR_STEP = 1.05;

const xOf = (ctx) => logScale(...X_MS, PLOT.left, ctx.width - PLOT.right);
const curvesOf = (view, ctx) => view.graphs[ctx.params.shown];
const rowY = (row, ctx) => ROWS.top + (ctx.narrow ? 28 : 0) + row * ROWS.row;
const look = (curve, i) => ({ class: `fl-el-curve fl-el-${curve.own ? "own" : i}`, "stroke-dasharray": curve.own ? null : DASHES[i % DASHES.length] });

// The share of a curve's runs that had a leader within so many milliseconds.
function shareWithin(curve, ms) {
  let count = 0;
  while (count < curve.ms.length && curve.ms[count] <= ms) count++;
  return curve.runs ? count / curve.runs : 0;
}

function stairs(curve, x, y) {
  if (!curve.runs) return "";
  const shown = curve.ms.filter((ms) => ms <= X_MS[1]);
  return `M${round(x(X_MS[0]))} ${round(y(0))}${shown.map((ms, i) => `H${round(x(ms))}V${round(y((i + 1) / curve.runs))}`).join("")}H${round(x(X_MS[1]))}`;
}

// Where the number of a curve stands: on it, each at a height of its own, clear of those that stand there already; a curve that
// does not come so high has it at its end.
function badgeAt(curve, i, n, { x, y, taken }) {
  const places = [0, 0.08, -0.08, 0.16, -0.16].map((shift) => {
    const level = clamp((i + 0.5) / (n + 1) + shift, 0.02, 1);
    const at = curve.ms[Math.ceil(level * curve.runs) - 1];
    return at === undefined ? [x(X_MS[1]) - 34 - 22 * (i % 2), y(shareWithin(curve, X_MS[1]))] : [x(at), y(level)];
  });
  const place = places.find((one) => taken.every((other) => Math.hypot(one[0] - other[0], one[1] - other[1]) > 20)) ?? places[0];
  taken.push(place);
  return place;
}

function drawBadge(parent, x, y, i, curve, paper = false) {
  const shape = paper ? SHAPES.diamond(x, y, 11) : SHAPES.dot(x, y, 8.5);
  mark(parent, "path", "disc", { d: shape, class: `fl-el-badge fl-el-${paper ? "paper" : curve.own ? "own" : i}` });
  mark(parent, "text", "number", { x: round(x), y: round(y + 4), "text-anchor": "middle", class: "fl-strong" }, String(i + 1));
}

function drawCurves(view, ctx) {
  const { words } = ctx;
  const curves = curvesOf(view, ctx);
  const x = xOf(ctx);
  const y = scale(0, 1, PLOT.bottom, PLOT.top);
  const g = mark(ctx.svg, "g", "plot");
  axisX(g, "x", x, { y: PLOT.bottom, label: words.x, values: TICKS_MS[ctx.narrow ? "narrow" : "wide"], format: (v) => ctx.number(v), grid: PLOT.bottom - PLOT.top });
  axisY(g, "y", y, { x: PLOT.left, label: words.y, values: [0, 0.25, 0.5, 0.75, 1], format: (v) => ctx.number(100 * v), grid: x.range[1] - PLOT.left });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  marks(answer, "curves", curves, (curve) => curve.name, (one, curve, i) => mark(one, "path", "line", { d: stairs(curve, x, y), ...look(curve, i) }));
  // What the paper's text says of a curve: a diamond with its number.
  const told = view.published.map((one) => [...one, curves.findIndex((curve) => curve.name === one[0])]).filter((one) => one[3] >= 0);
  marks(answer, "published", told, ([name]) => name, (one, [name, ms, share, i]) => {
    drawBadge(one, x(ms), y(share), i, curves[i], true);
    mark(one, "title", "title", {}, ctx.say(words.published, { range: name, ms: ctx.number(ms), n: ctx.number(100 * share) }));
  });
  const taken = told.map(([, ms, share]) => [x(ms), y(share)]);
  marks(answer, "badges", curves.filter((curve) => curve.runs), (curve) => curve.name, (one, curve) => {
    const i = curves.indexOf(curve);
    drawBadge(one, ...badgeAt(curve, i, curves.length, { x, y, taken }), i, curve);
  });
  const paper = mark(ctx.svg, "g", "paper", { class: "fl-answer", display: told.length ? null : "none" });
  const [left, middle] = ctx.narrow ? [21, rowY(curves.length, ctx)] : [x.range[1] - widthOf(words.paper), 8];
  mark(paper, "text", "word", { x: left, y: middle + 4, class: "fl-soft" }, words.paper);
  mark(paper, "path", "sign", { d: SHAPES.diamond(left - 12, middle, 6), class: "fl-el-badge fl-el-paper" });
}

// The legend, in two columns if they fit: each curve's number, dashes, timeout range, and percentage at the cursor.
function drawRows(view, ctx) {
  const [column, count] = ctx.narrow ? [ctx.width, Infinity] : [ctx.width / 2, ROWS.count];
  marks(mark(ctx.svg, "g", "rows"), "rows", curvesOf(view, ctx), (curve) => curve.name, (row, curve, i) => {
    const left = i < count ? 0 : column;
    const y = rowY(i % count, ctx);
    drawBadge(row, left + 9, y, i, curve);
    mark(row, "path", "sample", { d: line([[left + 24, y], [left + 62, y]]), ...look(curve, i) });
    mark(row, "text", "name", { x: left + 72, y: y + 4, class: curve.own ? "fl-strong" : null }, curve.own ? ctx.say(ctx.words.own, { range: curve.name }) : curve.name);
    mark(row, "text", "share", { x: left + column - 26, y: y + 4, "text-anchor": "end", class: "fl-answer fl-strong fl-el-share" });
  });
}

// The stroke, and what it reads.
function showStroke(view, ctx) {
  const { words } = ctx;
  const ms = ctx.strokeMs ??= 400;
  const x = xOf(ctx);
  const at = round(x(ms));
  const g = mark(ctx.svg, "g", "stroke", { class: "fl-answer" });
  mark(g, "path", "line", { d: `M${at} ${PLOT.top}V${PLOT.bottom}`, class: "fl-cursor" });
  const knob = mark(g, "circle", "knob", { cx: at, cy: PLOT.bottom, r: 8 });
  knob.flClass = "fl-el-knob";
  draggable(knob, {
    label: words.stroke, value: Math.log(ms), min: Math.log(X_MS[0]), max: Math.log(X_MS[1]), step: Math.log(CURSOR_STEP), text: ctx.say(words.ms, { ms: ctx.number(ms) }),
    at: (px) => Math.log(x.invert(px)), set: (v) => { ctx.strokeMs = Math.round(Math.exp(v)); showStroke(view, ctx); },
  });
  const within = ctx.say(words.within, { ms: ctx.number(ms) });
  const y = rowY(0, ctx) - 3 - 17 * inLines(within, ctx.width, 600).length;
  paragraph(g, "within", within, { x: 0, y, width: ctx.width, className: "fl-strong" });
  const rows = mark(mark(ctx.svg, "g", "rows"), "g", "rows");
  for (const curve of curvesOf(view, ctx)) {
    mark(mark(rows, "g", curve.name), "text", "share", {}, curve.runs ? `${Math.round(100 * shareWithin(curve, ms))}%` : "–");
  }
}

function drawProgress(view, ctx) {
  const [done, total] = view.runs;
  const [left, y] = ctx.narrow ? [0, rowY(curvesOf(view, ctx).length + 1, ctx)] : [ctx.width / 2, rowY(ROWS.count - 1, ctx)];
  const g = mark(ctx.svg, "g", "progress");
  mark(g, "rect", "room", { x: left, y: y - 3, width: 120, height: 6, rx: 3, class: "fl-el-room" });
  mark(g, "rect", "done", { x: left, y: y - 3, width: round((120 * done) / (total || 1)), height: 6, rx: 3, class: "fl-el-done" });
  mark(g, "text", "words", { x: left + 130, y: y + 4, class: "fl-soft" }, ctx.say(ctx.words.progress, { done: ctx.number(done), n: total }));
}

export const picture = {
  height: (_width, view, ctx) => rowY(ctx.narrow ? curvesOf(view, ctx).length + 2 : ROWS.count, ctx) - 8,

  build(panel) {
    panel.ctx.askForMore = () => queueMicrotask(() => { if (!panel.link.busy) panel.link.ask(panel.params); });
  },

  prepare(view, ctx) {
    if (view.runs[0] < view.runs[1]) ctx.askForMore();
  },

  draw(view, ctx) {
    drawCurves(view, ctx);
    drawRows(view, ctx);
    showStroke(view, ctx);
    drawProgress(view, ctx);
    cover(ctx, { x: PLOT.left + 1, y: PLOT.top, width: ctx.width - PLOT.left - PLOT.right, height: PLOT.bottom - PLOT.top - 1 });
  },
};

// A row for each range of election timeouts, with a bar for its median run. Explore has a dot for each run, and a line that reads
// how many had a leader by then. While Python has not run everything yet, the picture asks for more.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisX, clamp, draggable, logScale, mark, marks, paragraph, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const PLOT = { left: 118, right: 46, top: 26, bottom: 320 };
const X_MS = [20, 10000];
const RACE = { top: 96, longestMs: 1000 };
const STAGES = [{ down: true }, { hue: 1 }, { hue: "failed", text: "✗" }, { hue: "ok", text: "✓" }];
const CURSOR_STEP = 1.05;

const xOf = (ctx) => logScale(...X_MS, PLOT.left, ctx.width - PLOT.right);

function drawRuns(g, curve, view, ctx) {
  const { words } = ctx;
  const x = (ms) => round(xOf(ctx)(clamp(ms ?? Infinity, ...X_MS)));
  const failed = curve.median === null;
  const text = failed ? words.never : ctx.say(words.median, { ms: ctx.number(curve.median) });
  const half = widthOf(text, 600) / 2;
  const dots = Array.from({ length: curve.runs }, (_, i) => [x(curve.ms[i]), 3 + (i * 7) % 11]);
  mark(g, "path", "runs", { d: shapes("dot", dots, 3), class: "fl-el-runs" });
  mark(g, "path", "median", { d: failed ? SHAPES.cross(x(null), 8, 7) : SHAPES.bar(x(curve.median), 8, 9), class: failed ? "fl-el-failed" : "fl-el-median" });
  mark(g, "text", "label", { x: clamp(x(curve.median), PLOT.left + half, ctx.width - half - 8), y: -6, "text-anchor": "middle", class: `fl-answer fl-strong fl-halo ${failed ? "fl-wrong" : ""}` }, text);
  mark(g, "text", "share", { x: ctx.width, y: 14, "text-anchor": "end", class: "fl-answer fl-el-share" }, `${Math.round(100 * curve.ms.filter((ms) => ms <= ctx.strokeMs).length / curve.runs)}%`);
  marks(g, "published", view.published.filter(([name]) => name === curve.name), ([name]) => name, (one, [range, ms, share]) => {
    mark(one, "path", "sign", { d: SHAPES.diamond(x(ms), 8, 7), class: "fl-el-paper" });
    mark(one, "title", "title", {}, ctx.say(words.published, { range, ms: ctx.number(ms), n: ctx.number(100 * share) }));
  });
}

// The wait for the first timeout, then each election. Only the last one can succeed.
function drawLane(g, { name, median }, starts, x, finished, ctx) {
  const end = x(median ?? Infinity);
  const edges = [x(0), ...starts.map(x).filter((px) => px < end), end];
  mark(g, "text", "name", { x: 16, y: ctx.narrow ? -20 : 5, class: ctx.narrow ? "fl-node-title" : "fl-big" }, name);
  mark(g, "rect", "track", { x: x(0), y: -14, width: x(Infinity) - x(0), height: 28, rx: 7, class: "fl-el-track" });
  marks(g, "parts", edges.slice(0, finished ? -1 : 1), (_px, i) => `${i} ${finished}`, (one, left, i) => {
    const election = median !== null && i === starts.length ? STAGES[3] : STAGES[2];
    const { hue, text = ctx.words.waiting } = i ? election : STAGES[1];
    const width = Math.max(1, edges[i + 1] - left - 4);
    setAttributes(one, { class: `fl-entry fl-hue-${hue} ${finished ? "fl-el-part" : ""}`, style: `animation-delay: ${3 * (left - x(0))}ms; animation-duration: ${3 * width}ms` });
    mark(one, "rect", "box", { x: left, y: -13, width, height: 26, rx: 6 });
    mark(one, "text", "text", { x: left + width / 2, y: 5, "text-anchor": "middle", class: "fl-node-title" }, widthOf(text, 600, 13) + 2 < width ? text : "");
  });
  const total = median === null ? ctx.words.over : ctx.say(ctx.words.ms, { ms: ctx.number(median) });
  mark(g, "text", "total", { x: ctx.width - 14, y: 5, "text-anchor": "end", class: ctx.step?.tone === "ok" && ctx.step.row === name ? "fl-big fl-good" : "fl-big" }, finished ? total : "");
  const at = end < ctx.width / 2 ? { x: end + 4, y: 0, side: "right", width: x(Infinity) - end } : { x: Math.max(end * 0.78, 186), y: -12 };
  callout(ctx, g, "says", finished && ctx.step?.row === name && ctx.step.remark, { ...at, tone: ctx.step?.tone });
}

function drawRace(view, ctx, svg) {
  const { width } = ctx;
  const curves = view.graphs[ctx.params.shown].slice(0, view.standard);
  const longest = Math.min(RACE.longestMs, Math.max(...curves.map(({ median }) => median ?? Infinity)));
  const left = ctx.narrow ? 16 : 132;
  const x = (ms) => round(left + Math.min(1, ms / longest) * (width - left - 92));
  marks(svg, "stages", STAGES, (_look, i) => i, (g, look, i) => {
    setAttributes(g, { transform: `translate(${(i + 0.5) * width / 4} 26)`, "text-anchor": "middle" });
    drawShape(g, { ...look, lead: true }, 22);
    mark(g, "path", "clock", { d: i === 1 ? `${SHAPES.dot(0, 0, 13)}M0 -7V0l5 4` : "", class: "fl-el-clock" });
    mark(g, "path", "next", { d: i ? `M${32 - width / 4} 0H-32m-6 -5l6 5l-6 5` : "", fill: "none", class: "fl-tick" });
    paragraph(g, "name", ctx.words.stages[i], { x: 0, y: 41, width: width / 4 - 8, className: ctx.narrow ? "fl-strong" : "fl-node-title" });
  });
  mark(svg, "rect", "card", { y: RACE.top, width, height: ctx.height - RACE.top, rx: 12, class: "fl-card" });
  mark(svg, "text", "title", { x: 16, y: RACE.top + 26, class: "fl-node-title fl-soft" }, ctx.narrow ? ctx.words.timeout : ctx.words.y);
  mark(svg, "text", "unit", { x: width - 14, y: RACE.top + 26, "text-anchor": "end", class: "fl-node-title fl-soft" }, ctx.words.stroke);
  marks(svg, "lanes", curves, ({ name }) => name, (g, curve, i) => {
    setAttributes(g, { transform: `translate(0 ${round(ctx.height - 30 - (curves.length - 1 - i) * (ctx.narrow ? 248 : 192) / (curves.length - 1))})` });
    // Until the simulation is done, a lane shows only its minimum timeout.
    const finished = view.starts[i] && ctx.revealed && (ctx.step?.rows?.includes(curve.name) ?? true);
    drawLane(g, curve, view.starts[i] ?? [parseInt(curve.name, 10)], x, finished, ctx);
  });
}

function drawRows(view, ctx, svg) {
  const { words } = ctx;
  const curves = view.graphs[ctx.params.shown];
  const pitch = (PLOT.bottom - PLOT.top) / curves.length;
  mark(svg, "text", "title", { x: 8, y: 14, class: "fl-strong fl-soft" }, words.y);
  axisX(svg, "x", xOf(ctx), { y: PLOT.bottom, label: words.x, values: [20, 100, 1000, 10000], format: (v) => ctx.number(v), grid: PLOT.bottom - PLOT.top });
  marks(svg, "rows", curves, (curve) => curve.name, (g, curve, i) => {
    setAttributes(g, { transform: `translate(0 ${round(PLOT.top + (i + 0.5) * pitch)})` });
    mark(g, "text", "name", { x: 8, y: 12, class: ctx.narrow ? "fl-strong" : "fl-big" }, curve.name);
    mark(g, "text", "own", { x: 8, y: -4, class: "fl-soft" }, curve.own ? words.own : "");
    marks(g, "runs", ctx.revealed && curve.runs ? [curve] : [], () => "runs", (one) => drawRuns(one, curve, view, ctx));
  });
  showStroke(svg, ctx);
}

// The stroke, and what it reads.
function showStroke(parent, ctx) {
  const { words } = ctx;
  const ms = ctx.strokeMs;
  const x = xOf(ctx);
  const at = round(x(ms));
  const g = mark(parent, "g", "stroke", { class: "fl-answer" });
  mark(g, "path", "line", { d: `M${at} ${PLOT.top}V${PLOT.bottom}`, class: "fl-cursor" });
  const knob = mark(g, "circle", "knob", { cx: at, cy: PLOT.bottom, r: 8 });
  knob.flClass = "fl-el-knob";
  draggable(knob, {
    label: words.stroke, value: Math.log(ms), min: Math.log(X_MS[0]), max: Math.log(X_MS[1]), step: Math.log(CURSOR_STEP), text: ctx.say(words.ms, { ms: ctx.number(ms) }),
    at: (px) => Math.log(x.invert(px)), set: (v) => { ctx.strokeMs = Math.round(Math.exp(v)); ctx.redraw(); },
  });
  paragraph(g, "within", `%: ${ctx.say(words.within, { ms: ctx.number(ms) })}. ◇ ${words.paper}.`, { x: 0, y: PLOT.bottom + 60, width: ctx.width });
}

export const picture = {
  height: (_width, _view, ctx) => (ctx.simple && !ctx.narrow ? 380 : 456),

  build(panel) {
    panel.ctx.askForMore = () => queueMicrotask(() => { if (!panel.link.busy) panel.link.ask(panel.params); });
  },

  prepare(view, ctx) {
    if (view.runs[0] < view.runs[1]) ctx.askForMore();
  },

  draw(view, ctx) {
    ctx.strokeMs ??= 400;
    const [done, total] = view.runs;
    marks(ctx.svg, "stage", [ctx.simple], String, (g) => (ctx.simple ? drawRace : drawRows)(view, ctx, g));
    mark(ctx.svg, "text", "progress", { x: ctx.width - 14, y: ctx.height - 4, "text-anchor": "end", class: "fl-soft" }, done < total ? ctx.say(ctx.words.progress, { done: ctx.number(done), n: total }) : "");
  },
};

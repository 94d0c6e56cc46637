// A row for each range of election timeouts, with a bar for its median run. Explore has a dot for each run, and a line that reads
// how many had a leader by then. While Python has not run everything yet, the picture asks for more.

import { clusterView } from "../kit/_cluster/view.js";
import { axisX, clamp, draggable, logScale, mark, marks, paragraph, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const PLOT = { left: 118, right: 46, top: 26, bottom: 320 };
const X_MS = [20, 10000];
const LONGEST_MS = 1000;
const PLACES = { A: [0.5, 0.21], B: [0.13, 0.44], C: [0.87, 0.44], D: [0.25, 0.79], E: [0.75, 0.79] };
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
  mark(g, "text", "name", { x: 16, y: 5, class: ctx.narrow ? "fl-strong" : "fl-big" }, name);
  marks(g, "parts", edges.slice(0, finished ? -1 : 1), (_px, i) => i, (one, left, i) => {
    const election = median !== null && i === starts.length ? ["ok", "✓"] : ["failed", "✗"];
    const [hue, text] = i ? election : [1, ctx.words.waiting];
    const width = Math.max(1, edges[i + 1] - left - 4);
    setAttributes(one, { class: `fl-entry fl-hue-${hue} ${i ? "fl-el-part" : ""}`, style: `animation-delay: ${5 * (left - edges[1])}ms; animation-duration: ${5 * width}ms` });
    mark(one, "rect", "box", { x: left, y: -11, width, height: 22, rx: 6 });
    mark(one, "text", "text", { x: left + width / 2, y: 5, "text-anchor": "middle", class: "fl-node-title" }, widthOf(text, 600, 13) + 2 < width ? text : "");
  });
  const best = ctx.step?.final && ctx.step.row === name && end < x(Infinity) - 40;
  const total = median === null ? ctx.words.over : ctx.say(ctx.words.ms, { ms: ctx.number(median) });
  mark(g, "text", "total", { x: end + 6, y: best ? 9 : 5, class: best ? "fl-huge fl-good" : "fl-big" }, finished ? total : "");
}

// The nodes of the current step's lane: a contested election at the key step, and otherwise the winner.
function sceneOf(view, { step, words, params }) {
  const { rivals = [], winner } = view.replays[view.graphs[params.shown].findIndex(({ name }) => name === step?.row)] ?? {};
  const split = step?.key || winner === "A";
  const nodes = Object.entries(PLACES).map(([name, place]) => {
    const node = { name, text: name, place, hue: 1 };
    if (name === "A") return { ...node, down: true, title: words.roles.down };
    if (split && rivals.includes(name)) return { ...node, hue: "failed", title: words.roles.rival };
    return !split && name === winner ? { ...node, hue: "ok", lead: true, crown: true, title: words.roles.winner } : { ...node, title: step ? "" : words.roles.waiting };
  });
  const message = split ? { from: rivals[0], share: 0.7, hue: "failed", text: words.asks } : { from: winner, share: 1, hue: "ok" };
  return { nodes, messages: [..."BCDE"].map((to) => ({ ...message, to })) };
}

const cluster = clusterView(sceneOf, { height: 340, narrowHeight: 226 });

function drawRace(view, ctx, svg) {
  const curves = view.graphs[ctx.params.shown].slice(0, view.standard);
  const longest = Math.min(LONGEST_MS, Math.max(...curves.map(({ median }) => median ?? Infinity)));
  const [inset, top, left] = ctx.narrow ? [0, 232, 104] : [ctx.width * 0.36, 0, 128];
  const [width, pitch] = [ctx.width - inset, (ctx.height - top - 50) / curves.length];
  const x = (ms) => round(left + Math.min(1, ms / longest) * (width - left - 80));
  cluster.tick(view, { ...ctx, svg, width: ctx.narrow ? width : inset - 16 });
  const card = mark(svg, "g", "race", { transform: `translate(${inset} ${top})` });
  mark(card, "rect", "card", { width, height: ctx.height - top, rx: 12, class: "fl-card" });
  mark(card, "text", "title", { x: 16, y: 26, class: "fl-node-title fl-soft" }, ctx.words.timeout);
  mark(card, "text", "unit", { x: left, y: 26, class: "fl-node-title fl-soft" }, ctx.words.stroke);
  marks(card, "lanes", curves, ({ name }) => name, (g, curve, i) => {
    setAttributes(g, { transform: `translate(0 ${round(38 + (i + 0.5) * pitch)})` });
    mark(g, "rect", "current", { x: 8, y: -pitch * 0.45, width: ctx.step?.row === curve.name ? width - 16 : 0, height: pitch * 0.9, rx: 8, class: "fl-el-track" });
    // Until the simulation is done, a lane shows only its minimum timeout.
    const finished = view.replays[i] && ctx.revealed && (ctx.step?.rows?.includes(curve.name) ?? true);
    drawLane(g, curve, view.replays[i]?.starts ?? [parseInt(curve.name, 10)], x, finished, ctx);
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
  height: (_width, _view, ctx) => (ctx.simple && !ctx.narrow ? 350 : 456),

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

// A row for each range of election timeouts, with a bar for its median run. Explore has a dot for each run, and a line that reads
// how many had a leader by then. While Python has not run everything yet, the picture asks for more.

import { clusterView } from "../kit/_cluster/view.js";
import { axisX, clamp, draggable, logScale, mark, marks, paragraph, round, scale, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const PLOT = { left: 118, right: 46, top: 26, bottom: 320 };
const X_MS = [20, 10000];
const LONGEST_MS = 1000;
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
  mark(g, "path", "median", { d: failed ? SHAPES.cross(x(null), 8, 7) : SHAPES.bar(x(curve.median), 8, 9), class: failed ? "fl-node-cross" : "fl-el-median" });
  mark(g, "text", "label", { x: clamp(x(curve.median), PLOT.left + half, ctx.width - half - 8), y: -6, "text-anchor": "middle", class: `fl-answer fl-strong fl-halo ${failed ? "fl-wrong" : ""}` }, text);
  mark(g, "text", "share", { x: ctx.width, y: 14, "text-anchor": "end", class: "fl-answer fl-el-share" }, `${Math.round(100 * curve.ms.filter((ms) => ms <= ctx.strokeMs).length / curve.runs)}%`);
  marks(g, "published", view.published.filter(([name]) => name === curve.name), ([name]) => name, (one, [range, ms, share]) => {
    mark(one, "path", "sign", { d: SHAPES.diamond(x(ms), 8, 7), class: "fl-el-paper" });
    mark(one, "title", "title", {}, ctx.say(words.published, { range, ms: ctx.number(ms), n: ctx.number(100 * share) }));
  });
}

// The wait for the first timeout, then each election. Only the last one can succeed.
function drawLane(g, { name, median }, starts, x, ctx) {
  const end = x(median ?? Infinity);
  const edges = [x(0), ...starts.map(x).filter((px) => px < end), end];
  marks(g, "parts", edges.slice(0, -1), (_px, i) => i, (one, left, i) => {
    const election = median !== null && i === starts.length ? ["ok", "✓"] : ["failed", "✗"];
    const [hue, text] = i ? election : [1, ctx.words.waiting];
    const width = Math.max(1, edges[i + 1] - left - 4);
    setAttributes(one, { class: `fl-entry fl-hue-${hue} fl-el-part`, style: `animation-delay: ${3 * (left - edges[0])}ms; animation-duration: ${3 * width}ms` });
    mark(one, "rect", "box", { x: left, y: -15, width, height: 30, rx: 6 });
    mark(one, "text", "text", { x: left + width / 2, y: 5, "text-anchor": "middle", class: "fl-big" }, widthOf(text, 600, 15) < width ? text : "");
  });
  mark(g, "text", "winner", { x: (edges.at(-2) + end) / 2, y: -21, "text-anchor": "middle", class: "fl-node-title fl-good" }, (median ?? Infinity) <= LONGEST_MS && !ctx.narrow && ctx.step?.row === name ? ctx.words.roles.winner : "");
  const total = median === null ? ctx.words.over : ctx.say(ctx.words.ms, { ms: ctx.number(median) });
  const large = ctx.step?.row === name && end + widthOf(total, 700, 26) + 6 < ctx.width;
  mark(g, "text", "total", { x: end + 6, y: large ? 9 : 5, class: large ? `fl-huge ${ctx.step.fastest ? "fl-good" : ""}` : "fl-big" }, total);
}

// The survivors wait with their timers set, until a step names the ones that ask for votes together.
function sceneOf(_view, { step, words }) {
  const rivals = step?.rivals ?? [];
  const nodes = [..."BCDE"].map((name, i) => ({ name, text: name, hue: 1, above: i % 3 === 0, ...(rivals.includes(name) ? { hue: i + 2, lead: true, title: words.roles.rival } : { timer: 1, title: words.roles.waiting }) }));
  const messages = nodes.filter(({ lead }) => lead).flatMap(({ name, hue }) => nodes.filter(({ lead }) => !lead).map((to) => ({ from: name, to: to.name, share: 1, hue, text: words.asks })));
  return { nodes: [{ name: "A", text: "A", down: true, title: words.roles.down }, ...nodes], messages, timer: words.y };
}

const cluster = clusterView(sceneOf, { height: 350, narrowHeight: 410 });

// The bars appear only once their medians are final.
function drawRace(view, ctx, svg) {
  const curves = view.graphs[ctx.params.shown].slice(0, view.standard);
  const longest = Math.min(LONGEST_MS, Math.max(...curves.map(({ median }) => median ?? Infinity)));
  const [axis, pitch] = [scale(0, longest, ctx.narrow ? 6 : 120, ctx.width - (ctx.narrow ? 90 : 116)), (ctx.height - 66) / curves.length];
  mark(svg, "text", "title", { y: 16, class: "fl-big fl-soft" }, ctx.words.timeout);
  axisX(svg, "axis", axis, { y: ctx.height - 38, label: ctx.words.stroke, format: (ms) => (ms ? ctx.say(ctx.words.ms, { ms }) : "0") });
  marks(svg, "lanes", curves, ({ name }) => name, (g, curve, i) => {
    setAttributes(g, { transform: `translate(0 ${round((ctx.narrow ? 36 : 24) + (i + 0.5) * pitch)})` });
    mark(g, "text", "name", { y: ctx.narrow ? -22 : 5, class: "fl-big" }, curve.name);
    marks(g, "run", ctx.step?.rows?.includes(curve.name) === false ? [] : [i], String, (one) => drawLane(one, curve, view.replays[i].starts, (ms) => round(axis(Math.min(ms, longest))), ctx));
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
    const racing = ctx.revealed && view.replays.length > 0 && !ctx.step?.rivals;
    marks(ctx.svg, "stage", [`${ctx.simple} ${racing}`], String, (svg) => {
      if (ctx.simple && !racing) cluster.tick(view, { ...ctx, svg });
      else (ctx.simple ? drawRace : drawRows)(view, ctx, svg);
    });
    const place = ctx.simple ? { x: ctx.width / 2, y: ctx.narrow ? 160 : 180, "text-anchor": "middle" } : { x: ctx.width, y: 14, "text-anchor": "end" };
    mark(ctx.svg, "text", "progress", { ...place, class: "fl-big" }, ctx.revealed && !view.replays.length ? ctx.say(ctx.words.progress, view) : "");
  },
};

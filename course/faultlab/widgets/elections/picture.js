// A row for each range of election timeouts, with a bar for its median run. Explore has a dot for each run, and a line that reads
// how many had a leader by then. While Python has not run everything yet, the picture asks for more.

import { axisX, clamp, draggable, logScale, mark, marks, paragraph, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const PLOT = { left: 118, right: 46, top: 26, bottom: 320 };
const X_MS = [20, 10000];
const CURSOR_STEP = 1.05;

const xOf = (ctx) => logScale(...X_MS, PLOT.left, ctx.width - PLOT.right);
const curvesOf = (view, ctx) => view.graphs[ctx.params.shown].slice(0, ctx.simple ? view.standard : undefined);

// The share of a curve's runs that had a leader within so many milliseconds.
function shareWithin(curve, ms) {
  let count = 0;
  while (count < curve.ms.length && curve.ms[count] <= ms) count++;
  return curve.runs ? count / curve.runs : 0;
}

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
  mark(g, "text", "share", { x: ctx.width, y: 14, "text-anchor": "end", class: "fl-answer fl-el-share" }, `${Math.round(100 * shareWithin(curve, ctx.strokeMs))}%`);
  marks(g, "published", view.published.filter(([name]) => name === curve.name), ([name]) => name, (one, [range, ms, share]) => {
    mark(one, "path", "sign", { d: SHAPES.diamond(x(ms), 8, 7), class: "fl-el-paper" });
    mark(one, "title", "title", {}, ctx.say(words.published, { range, ms: ctx.number(ms), n: ctx.number(100 * share) }));
  });
}

// The wait for the first timeout, then each election. Only the last one succeeds.
function drawBar(g, curve, view, ctx, row) {
  const { words } = ctx;
  const medians = curvesOf(view, ctx).map(({ median }) => median);
  const x = (ms) => PLOT.left + ms / Math.max(1, ...medians) * (ctx.width - PLOT.left - 90);
  const starts = curve.median === null ? [] : [0, ...view.starts[row] ?? []];
  marks(g, "parts", starts, (_ms, i) => i, (one, ms, i) => {
    const kind = i && (i === starts.length - 1 ? 2 : 1);
    const width = Math.max(1, x(starts[i + 1] ?? curve.median) - x(ms) - 2);
    const text = [words.parts[kind], ["", "✗", "✓"][kind]].find((label) => widthOf(label, 600) + 4 < width);
    mark(one, "rect", "box", { x: x(ms), y: -9, width, height: 34, rx: 6, class: `fl-band-${[0, 5, 2][kind]}` });
    mark(one, "text", "text", { x: x(ms) + width / 2, y: 12, "text-anchor": "middle", class: "fl-strong" }, starts.length > 1 && text ? text : "");
  });
  const total = starts.length ? ctx.say(words.ms, { ms: ctx.number(curve.median) }) : words.never;
  mark(g, "text", "total", { x: x(curve.median) + 6, y: 13, class: starts.length ? "fl-big" : "fl-strong fl-wrong" }, total);
  mark(g, "text", "why", { x: x(starts[1] ?? 0), y: -14, class: `fl-wrong ${ctx.narrow ? "fl-strong" : "fl-big"}` }, row === 0 && starts.length > 2 ? `${words.parts[1]}: ${starts.length - 2}` : "");
}

function drawRows(view, ctx) {
  const { svg, words } = ctx;
  const curves = curvesOf(view, ctx);
  const pitch = (PLOT.bottom - PLOT.top) / curves.length;
  const [done, total] = view.runs;
  mark(svg, "text", "title", { x: 8, y: 14, class: "fl-strong fl-soft" }, words.y);
  mark(svg, "text", "progress", { x: ctx.width, y: 14, "text-anchor": "end", class: "fl-soft" }, done < total ? ctx.say(words.progress, { done: ctx.number(done), n: total }) : "");
  axisX(mark(svg, "g", "axis", { display: ctx.simple ? "none" : null }), "x", xOf(ctx), { y: PLOT.bottom, label: words.x, values: [20, 100, 1000, 10000], format: (v) => ctx.number(v), grid: PLOT.bottom - PLOT.top });
  marks(svg, "rows", curves, (curve) => curve.name, (g, curve, i) => {
    // The usual timeouts are a baseline for the prediction.
    const shown = (ctx.revealed || i === view.standard - 1) && curve.runs && (ctx.step?.rows?.includes(curve.name) ?? true);
    setAttributes(g, { transform: `translate(0 ${round(PLOT.top + (i + 0.5) * pitch)})`, "data-spot": `range-${i}` });
    mark(g, "path", "track", { d: shown && ctx.simple ? "" : `M${PLOT.left} 8H${ctx.width - PLOT.right}`, class: "fl-tick" });
    mark(g, "text", "name", { x: 8, y: 12, class: ctx.narrow ? "fl-strong" : "fl-big" }, curve.name);
    mark(g, "text", "own", { x: 8, y: -4, class: "fl-soft" }, curve.own && !ctx.simple ? words.own : "");
    marks(g, "runs", shown ? [curve] : [], () => ctx.simple, (one) => (ctx.simple ? drawBar : drawRuns)(one, curve, view, ctx, i));
  });
}

// The stroke, and what it reads.
function showStroke(ctx) {
  const { words } = ctx;
  const ms = ctx.strokeMs;
  const x = xOf(ctx);
  const at = round(x(ms));
  const g = mark(ctx.svg, "g", "stroke", { class: "fl-answer", display: ctx.simple ? "none" : null });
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
  height: (_width, _view, ctx) => PLOT.bottom + (ctx.simple ? 10 : 100),

  build(panel) {
    panel.ctx.askForMore = () => queueMicrotask(() => { if (!panel.link.busy) panel.link.ask(panel.params); });
  },

  prepare(view, ctx) {
    if (view.runs[0] < view.runs[1]) ctx.askForMore();
  },

  draw(view, ctx) {
    ctx.strokeMs ??= 400;
    drawRows(view, ctx);
    showStroke(ctx);
  },
};

// Draws a row for each election timeout range in `view.graphs`, with a bar for its median run. Explore has a dot per run and a
// cursor that shows how many runs had a leader by then. The picture keeps requesting views until Python finishes all the runs.

import { callout } from "../kit/callout.js";
import { drawMessage, drawShape } from "../kit/cluster/view.js";
import { angleOf, centered, drawPath, drawRect, firstFit, groupAt, indices, labelFont, markByName,
  markEach, markIf, markScene, measure, moveTo, remember, rightAligned, textAt, tooltip, vLine } from "../kit/shorthands.js";
import { axisX, clamp, draggable, logScale, mark, marks, paragraph, round, scale, setAttributes, SHAPES, shapes } from "../kit/drawing.js";

const PLOT = { left: 118, right: 46, top: 26, bottom: 320 };
const AXIS_MS = [20, 10000];
const BAR_MAX_MS = 1000;  // where the comparison cuts off a slow range
const CURSOR_STEP = 1.05;  // a factor, because the axis is logarithmic
const MS_PER_PX = 2;  // the speed at which the bars appear
// An ideal election, shown until a run is ready. A lane's parts are [from, to, outcome, votes].
const SKETCH = { end: 100, sketch: true, names: "DBCE", lanes: [[[46, 100, "ok", 3]], [[68, 100, "voted"]], [[60, 100, "voted"]], []] };
const timeScale = (ctx) => logScale(...AXIS_MS, PLOT.left, ctx.width - PLOT.right);
const formatMs = (ctx, ms) => ctx.say(ctx.words.ms, { ms: ctx.number(ms) });

function drawRuns(g, curve, view, ctx) {
  const { words, say } = ctx;
  const x = (ms) => round(timeScale(ctx)(clamp(ms ?? Infinity, ...AXIS_MS)));
  const failed = curve.median === null;
  const text = failed ? words.never : say(words.median, { ms: ctx.number(curve.median) });
  const halfLabel = measure.bold(text) / 2;
  const dots = indices(curve.runs).map((i) => [x(curve.ms[i]), 3 + (i * 7) % 11]);
  drawPath(g, "runs", shapes("dot", dots, 3), "fl-el-runs");
  drawPath(g, "median", failed ? SHAPES.cross(x(null), 8, 7) : SHAPES.bar(x(curve.median), 8, 9), failed ? "fl-node-cross" : "fl-el-median");
  centered(g, "label", [clamp(x(curve.median), PLOT.left + halfLabel, ctx.width - halfLabel - 8), -6], text, `fl-answer fl-strong fl-halo ${failed ? "fl-wrong" : ""}`);
  const elected = curve.ms.filter((ms) => ms <= ctx.cursorMs).length;
  rightAligned(g, "share", [ctx.width, 14], `${Math.round(100 * elected / curve.runs)}%`, "fl-answer fl-el-share");
  marks(g, "published", view.published.filter(([name]) => name === curve.name), ([name]) => name, (group, [range, ms, share]) => {
    drawPath(group, "sign", SHAPES.diamond(x(ms), 8, 7), "fl-el-paper");
    tooltip(group, say(words.published, { range, ms: ctx.number(ms), n: ctx.number(100 * share) }));
  });
}

// A stretch of waiting, or an election with a slot for each vote that it needs. They appear from left to right.
function drawPart(g, { left, right, kind, solid, votes }, { words, narrow }) {
  const width = Math.max(1, right - left - 3);
  const middle = left + width / 2;
  const texts = votes ? [] : [words.parts[kind], { ok: "✓", failed: "✗", voted: "+1" }[kind]];
  const style = `animation-delay: ${MS_PER_PX * left}ms; animation-duration: ${MS_PER_PX * width}ms`;
  setAttributes(g, { class: `fl-el-part fl-hue-${{ wait: 1, voted: 0 }[kind] ?? kind} ${solid ? "fl-entry" : ""}`, style });
  drawRect(g, "box", { x: left, y: -16, width, height: 32, rx: 7 });
  centered(g, "text", [middle, 5], firstFit(texts, width - 4, narrow ? measure.bold : measure.title), narrow ? "fl-strong" : "fl-node-title");
  const slotAt = (k) => (width > 46 ? { cx: middle + 14 * k, cy: 0, r: 4.5 } : { cx: middle, cy: -9 * k, r: 2.7 });
  marks(g, "votes", votes && width > 8 ? [-1, 0, 1] : [], String, (slot, k, i) => mark(slot, "circle", "vote", { ...slotAt(k), "fill-opacity": i < votes ? 1 : 0 }));
}

// One run, with a lane for each survivor. The winner comes first.
function drawCloseUp(view, ctx, svg) {
  const { words, step, say } = ctx;
  const { lanes, names, end, sketch } = view.replays[step?.run] ?? SKETCH;
  const longest = sketch ? end : Math.max(view.replays[0].end, view.replays.at(-1).end);  // both close-ups share one scale
  const x = scale(0, longest, 60, ctx.width - 24);
  const y = (lane) => 104 + lane * (ctx.height - 180) / 3;
  const visibleParts = (lane) => [[0, lane[0]?.[0] ?? end, "wait"], ...lane].filter(([from]) => from < Math.min(end, step?.until ?? end));
  if (sketch) drawShape(groupAt(svg, "leader", 24, 25), { text: "A", down: true }, 21);
  drawAxis(svg, x, ctx, sketch ? [0] : null);
  textAt(svg, "title", [sketch ? x(0) : 0, sketch ? 30 : 14], sketch ? words.crash : `${words.y}: ${view.graphs[ctx.params.shown][step.run].name}`, "fl-big");
  markEach(svg, "nodes", lanes, (g, lane, i) => {
    moveTo(g, 0, y(i));
    drawShape(groupAt(g, "node", 24, 0), { text: names[i] }, 21);
    marks(g, "parts", visibleParts(lane), String, (group, [from, to, kind, votes]) =>
      drawPart(group, { votes: kind !== "voted" && votes, left: x(from), right: x(Math.min(to, end)), kind }, ctx));
  });
  marks(svg, "requests", sketch ? [1, 2] : [], String, (g, lane) => {
    const start = { x: x(lanes[0][0][0]), y: y(0) + 16 };
    const head = { x: x(lanes[lane][0][0]), y: y(lane) - 18 };
    drawMessage(g, { start, head, angle: angleOf(start, head), share: 1, hue: 0 });
  });
  const [, to, tone, votes] = visibleParts(lanes[0]).at(-1);
  const elected = sketch ? words.quorum : `${words.elected}: ${formatMs(ctx, end)}`;
  const text = to <= end && { ok: elected, failed: say(words.tally, { n: votes }) }[tone];
  markScene(svg, "outcome", tone, (g) => callout(ctx, g, "says", text, { x: x(to) - 14, y: y(0) - 20, tone }));
  setAttributes(svg, { "data-playing": !sketch, style: `--fl-el-end: ${MS_PER_PX * x(to)}ms` });
}

const drawAxis = (svg, x, ctx, values) =>
  axisX(svg, "axis", x, { y: ctx.height - 38, values, label: ctx.words.stroke, format: (ms) => (ms ? ctx.say(ctx.words.ms, { ms }) : "0") });

// The wait for the first timeout, then all the failed elections, then the one that succeeds.
function drawLane(g, { name, median }, starts, x, ctx) {
  const end = x(median ?? Infinity);
  const focused = name === (ctx.step.asked[ctx.asked()] ?? ctx.step.row);
  const edges = [0, starts[0], median === null ? Infinity : starts.at(-1), Infinity].map((ms) => Math.min(end, x(ms ?? Infinity)));
  const parts = ["wait", "failed", "ok"].map((kind, i) => ({ left: edges[i], right: edges[i + 1], kind, solid: focused && i > 0 }))
    .filter(({ left, right }) => left < right);
  marks(g, "parts", parts, ({ left, right }) => `${left} ${right}`, (group, part) => drawPart(group, part, ctx));
  const total = median === null ? ctx.words.over : formatMs(ctx, median);
  const isFastest = focused && name === ctx.step.row;
  const headline = focused && firstFit([isFastest && `${ctx.words.elected}: ${total}`, total], ctx.width - end - 12, measure.huge);
  textAt(g, "name", { y: ctx.narrow ? -23 : 5 }, name, focused ? "fl-big" : "fl-big fl-soft");
  textAt(g, "cause", [100, -23], ctx.narrow && edges[1] < edges[2] ? `✗ ${ctx.words.parts.failed}` : "", "fl-node-title fl-wrong");
  const headlineClass = `fl-huge ${isFastest ? "fl-good" : ""}`;
  textAt(g, "total", { "data-total": true, x: end + 10, y: headline ? 8 : 5 }, headline || total, headline ? headlineClass : "fl-big fl-soft");
}

function drawComparison(view, ctx, svg) {
  const curves = view.graphs[ctx.params.shown].slice(0, view.replays.length);
  const longest = Math.min(BAR_MAX_MS, Math.max(...curves.map(({ median }) => median ?? Infinity)));
  const axis = scale(0, longest, ctx.narrow ? 6 : 120, ctx.width - 96);
  const pitch = (ctx.height - 84) / curves.length;
  textAt(svg, "title", { y: 14 }, ctx.words.y, "fl-big");
  drawAxis(svg, axis, ctx);
  markByName(svg, "lanes", curves, (g, curve, i) => {
    const style = `--fl-el-end: ${MS_PER_PX * axis(Math.min(curve.median ?? longest, longest))}ms`;
    moveTo(g, 0, round((ctx.narrow ? 46 : 32) + (i + 0.5) * pitch), { "data-playing": true, style });
    drawLane(g, curve, view.replays[i].starts, (ms) => round(axis(Math.min(ms, longest))), ctx);
  });
}

function drawRows(view, ctx, svg) {
  const { words } = ctx;
  const curves = view.graphs[ctx.params.shown];
  const pitch = (PLOT.bottom - PLOT.top) / curves.length;
  textAt(svg, "title", [8, 14], words.y, "fl-strong fl-soft");
  const [done, n] = view.runs;
  rightAligned(svg, "progress", [ctx.width, 14], done < n ? ctx.say(words.progress, { done, n }) : "");
  axisX(svg, "x", timeScale(ctx), { y: PLOT.bottom, label: words.x, values: [20, 100, 1000, 10000], format: (v) => ctx.number(v), grid: PLOT.bottom - PLOT.top });
  markByName(svg, "rows", curves, (g, curve, i) => {
    moveTo(g, 0, round(PLOT.top + (i + 0.5) * pitch));
    textAt(g, "name", [8, 12], curve.name, labelFont(ctx));
    textAt(g, "own", [8, -4], curve.own ? words.own : "", "fl-soft");
    markIf(g, "runs", ctx.revealed && curve.runs, (group) => drawRuns(group, curve, view, ctx));
  });
  drawCursor(svg, ctx);
}

function drawCursor(parent, ctx) {
  const { words, say, cursorMs: ms } = ctx;
  const x = timeScale(ctx);
  const cursorX = round(x(ms));
  const g = mark(parent, "g", "stroke", { class: "fl-answer" });
  drawPath(g, "line", vLine(cursorX, PLOT.top, PLOT.bottom), "fl-cursor");
  const knob = mark(g, "circle", "knob", { cx: cursorX, cy: PLOT.bottom, r: 8 });
  knob.flClass = "fl-el-knob";
  draggable(knob, {
    label: words.stroke, value: Math.log(ms), min: Math.log(AXIS_MS[0]), max: Math.log(AXIS_MS[1]), step: Math.log(CURSOR_STEP),
    text: formatMs(ctx, ms), at: (px) => Math.log(x.invert(px)), set: (logMs) => remember(ctx, { cursorMs: Math.round(Math.exp(logMs)) }),
  });
  paragraph(g, "within", `%: ${say(words.within, { ms: ctx.number(ms) })}. ◇ ${words.paper}.`, { x: 0, y: PLOT.bottom + 60, width: ctx.width });
}

export const picture = {
  height: (_width, _view, ctx) => (ctx.simple && !ctx.narrow ? 350 : 456),
  build(panel) {
    panel.ctx.requestMoreRuns = () => queueMicrotask(() => { if (!panel.link.busy) panel.link.ask(panel.params); });
  },
  prepare(view, ctx) { if (view.runs[0] < view.runs[1]) ctx.requestMoreRuns(); },
  draw(view, ctx) {
    ctx.cursorMs ??= 400;
    const guided = ctx.step?.asked ? drawComparison : drawCloseUp;
    const drawStage = ctx.simple ? guided : drawRows;
    markScene(ctx.svg, "stage", `${ctx.simple} ${ctx.step?.run} ${ctx.step?.row}`, (svg) => drawStage(view, ctx, svg));
  },
};

// Draws a MapReduce job as a Gantt chart, with a row per worker and a bar per attempt at a task (`view.bars`).

import { callout } from "../kit/callout.js";
import { drawShape } from "../kit/cluster/view.js";
import { centered, dragControl, drawPath, drawRect, firstFit, groupAt, headingFont, labelFont, markEach,
  measure, sayNumber, secondsText, textAt, vLine } from "../kit/shorthands.js";
import { axisX, grip, hatch, mark, marks, round, ticks } from "../kit/drawing.js";

const ROWS = { top: 34, height: 246 };
const BOTTOM = ROWS.top + ROWS.height;
const [STRAGGLER, CRASHER] = [1, 3];  // the indices of the slow worker and of the one that can crash
const NEVER_S = 40;  // a crash time this late means no crash
const HUES = { map: 1, reduce: 2 };
const TOTALS = { top: BOTTOM + 32, pitch: 32, height: 27 };

const attemptsOf = (view) =>
  view.bars.map(([kind, task, worker, begin, end, outcome]) => ({ kind, task, worker, begin, end, outcome }));

function layout(view) {
  const pitch = ROWS.height / view.workers.length;
  const height = Math.min(38, Math.round(pitch - 6));
  return { height, topOf: (i) => round(ROWS.top + i * pitch + (pitch - height) / 2) };
}

function drawPhase(g, ctx, kind, time) {
  const attempts = attemptsOf(ctx.view).filter((attempt) => attempt.kind === kind);
  const hasOutput = ({ outcome }) => outcome === "done" || (outcome === "wasted" && time < ctx.params.dies_s);
  const done = attempts.filter((attempt) => attempt.end <= time && hasOutput(attempt)).length;
  const all = new Set(attempts.map(({ task }) => task)).size;
  const text = ctx.say(ctx.words.progress, { phase: { map: "Map", reduce: "Reduce" }[kind], n: done, all });
  const left = ctx.narrow ? 0 : ctx.x(0);
  const place = kind === "map" ? [left, 20, "start"] : [ctx.x.range[1], 20, "end"];
  textAt(g, "name", place, text, `${headingFont(ctx)} fl-map_reduce-task fl-hue-${HUES[kind]}`);
}

function drawWorker(g, ctx, { height, topOf }, name, i, time) {
  const { words, x, params, view } = ctx;
  const y = topOf(i);
  const down = i === CRASHER && ctx.revealed && params.dies_s < NEVER_S && params.dies_s <= time;
  const node = { text: name, lead: i === STRAGGLER && params.speed_percent < 100, down };
  drawShape(groupAt(g, "node", Math.max(x(0) / 2 - 2, x(0) - 28), y + height / 2), node, Math.min(height / 2, x(0) / 2 - 4));
  drawRect(g, "lane", { x: x(0), y, width: x.range[1] - x(0), height, rx: 6 }, "fl-glow");
  marks(g, "waits", down ? [] : [view.reduce_s, view.rest_s], String, (wait, phaseEnd) => {
    const started = attemptsOf(view).filter(({ worker, begin }) => worker === i && begin < phaseEnd);
    const since = Math.min(time, Math.max(0, ...started.map(({ end }) => end)));
    const width = Math.max(0, x(Math.min(time, phaseEnd)) - x(since) - 2);
    drawRect(wait, "span", { x: x(since) + 1, y, width, height, rx: 6, fill: hatch(ctx, "idle"), opacity: 0.6 });
    centered(wait, "idle", [round(x(since) + width / 2), y + height / 2 + 4], firstFit([words.idle], width - 8, measure.title), "fl-node-title fl-soft fl-halo");
  });
}

function drawBar(g, ctx, { height, topOf }, { kind, task, worker, begin, end, outcome }, time) {
  const { x, words, simple } = ctx;
  const [from, to, y] = [x(begin), x(Math.min(end, time)), topOf(worker)];
  const knownAt = outcome === "wasted" ? ctx.params.dies_s : end;
  const state = ctx.revealed && time >= knownAt ? outcome : "done";
  const attempts = attemptsOf(ctx.view).filter((attempt) => attempt.kind === kind && attempt.task === task);
  const [original] = attempts.sort((a, b) => a.begin - b.begin || a.worker - b.worker);
  const status = words.ends[state] ?? (original.worker !== worker && words[original.end > begin ? "copy" : "rerun"]);
  const duration = secondsText(ctx, end - begin, 1);
  const slower = sayNumber(ctx, words.slower, 100 / ctx.params.speed_percent, 1);
  const straggling = worker === STRAGGLER && begin === 0 && end > 3;  // a task normally takes 3 s
  let names = straggling ? [`${duration} · ${slower}`, slower, duration] : [duration];
  if (!simple) names = [`${kind[0].toUpperCase()}${task + 1}`, `${task + 1}`];
  const symbol = state === "done" ? "↻" : "✗";
  const texts = status ? [`${names[0]} ${status}`, status, symbol] : names;
  // Ordinary tasks are pale, so that the long and the repeated ones stand out.
  const routine = simple && !status && end - begin < 4;
  const labeled = (!routine || begin === 0) && (status || end < time + 1);
  const name = (labeled && texts.find((text) => measure.title(text) + (routine ? 0 : 8) <= to - from)) || "";
  const outlineWidth = ctx.revealed && time < end && !routine ? Math.max(0, x(end) - from - 4) : 0;
  const outline = { fill: "none", stroke: "var(--fl-text-2)", "stroke-dasharray": "4 3" };
  drawRect(g, "rest", { x: from + 2, y: y + 1, width: outlineWidth, height: height - 2, rx: 6, ...outline });
  const className = `fl-map_reduce-task fl-hue-${{ done: HUES[kind], beaten: 0 }[state] ?? "failed"}`;
  const box = { x: round(from + 1), y, width: round(Math.max(1, to - from - 2)), height, rx: 6 };
  drawRect(g, "bar", { ...box, opacity: routine ? 0.22 : 1 }, className);
  centered(g, "name", [round((from + to) / 2), y + height / 2 + 4], name, routine ? null : "fl-node-title fl-map_reduce-on");
}

// Two bars under the axis: how long a healthy job takes, and how long this one has run.
function drawTotal({ best_s: healthy, rest_s: total }, { svg, x, words, say, number, narrow }, time) {
  const [running, elapsed] = [time < total, Math.min(time, total)];
  const thisJob = [running ? words.running : words.actual, elapsed, elapsed > healthy ? "failed" : 0];
  markEach(svg, "total", [[words.best, healthy, "ok"], thisJob], (g, [text, seconds, hue], i) => {
    const box = { x: x(0), y: TOTALS.top + TOTALS.pitch * i, width: x(seconds) - x(0), height: TOTALS.height, rx: 6 };
    drawRect(g, "bar", { ...box, opacity: 0.25 }, `fl-map_reduce-task fl-hue-${hue}`);
    textAt(g, "name", [box.x + 8, box.y + 19], say(text, { n: number(seconds, i && running ? 0 : 1) }), labelFont({ narrow }));
  });
}

function drawCrashHandle(ctx, { height, topOf }) {
  const { svg, x, words, params: { dies_s: value } } = ctx;
  const [y, end] = [topOf(CRASHER), x.range[1]];
  const never = value === NEVER_S;
  const crashX = never ? end : x(value);
  const group = mark(svg, "g", "death", { class: never ? "fl-answer" : null, display: ctx.simple && "none" });
  drawRect(group, "dead", { x: round(crashX), y, width: round(end - crashX), height, rx: 6 }, "fl-map_reduce-idle");
  dragControl(ctx, grip(group, "grip", crashX, y + height / 2, height + 4), "dies_s", {
    label: words.dies, text: never ? words.never : secondsText(ctx, value, 1), at: (px) => (px > end - 4 ? NEVER_S : x.invert(px)),
  });
}

export const picture = {
  height: BOTTOM + 94,
  left(_width, { narrow, simple }) {
    if (narrow) return 34;
    return simple ? 50 : 110;
  },
  right: () => 16,
  // In the opening view, the bars grow with time, so no cursor is needed.
  cursor: (_view, ctx) => [ctx.simple ? BOTTOM : ROWS.top, BOTTOM],
  tick(view, ctx) {
    const { svg, words, revealed, x } = ctx;
    const lanes = layout(view);
    // Before the prediction, time stops once every worker has finished its first task, or at an earlier crash.
    const firstEnds = attemptsOf(view).filter(({ begin }) => begin === 0).map(({ end }) => end);
    const time = revealed ? ctx.time : Math.min(ctx.params.dies_s, Math.max(...firstEnds));
    const until = revealed && !ctx.simple ? Infinity : time;
    marks(svg, "phases", ["map", "reduce"], String, (g, kind) => drawPhase(g, ctx, kind, time));
    marks(svg, "workers", view.workers, String, (g, name, i) => drawWorker(g, ctx, lanes, name, i, time));
    const started = attemptsOf(view).filter(({ begin }) => begin < until);
    marks(svg, "bars", started, (bar) => `${bar.worker} ${bar.begin}`, (g, bar) => drawBar(g, ctx, lanes, bar, until));
    axisX(svg, "axis", x, { y: BOTTOM + 4, values: ticks(...x.domain, ctx.narrow ? 4 : 8), format: (n) => ctx.say(words.seconds, { n }) });
    drawTotal(view, ctx, time);
    const [barrierX, mapping] = [x(view.reduce_s), time < view.reduce_s - 1];
    drawPath(svg, "barrier", mapping ? "" : vLine(round(barrierX), ROWS.top - 3, BOTTOM + 4), "fl-map_reduce-barrier");
    const hidden = mapping || barrierX < x(0) + 220 || barrierX > ctx.width - 240;
    centered(svg, "mapped", [round(barrierX), 20], hidden ? "" : words.mapped, "fl-node-title fl-soft");
    drawCrashHandle(ctx, lanes);
    const { says, worker } = ctx.step ?? {};
    const edge = x(Math.max(time, ctx.step?.until ?? 0)) + 6;
    const tip = { x: edge, y: lanes.topOf(worker) + lanes.height / 2, side: "right", width: ctx.width - edge - 8 };
    callout(ctx, svg, "callout", ctx.arrived && tip.width > 80 && says, tip);
  },
};

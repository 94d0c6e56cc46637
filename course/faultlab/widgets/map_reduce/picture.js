// The tasks of a MapReduce job: the progress of each phase, and a row for each worker.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { draggable, grip, mark, marks, round, scale, widthOf } from "../kit/drawing.js";

const ROWS = { top: 114, height: 200 };
const BOTTOM = ROWS.top + ROWS.height;
const [SLOW, MORTAL] = [1, 3];

function lanes(view) {
  const step = ROWS.height / view.workers.length;
  const bar = Math.min(36, Math.round(step - 7));
  return { bar, topOf: (i) => round(ROWS.top + i * step + (step - bar) / 2) };
}

const HUES = { map: 1, reduce: 2 };
const centered = (g, key, text, x, y, look) => mark(g, "text", key, { x: round(x), y, "text-anchor": "middle", class: look }, text);

// A square for each task of a phase, which is solid once the task is done.
function drawPhase(g, ctx, kind, time) {
  const bars = ctx.view.bars.filter((one) => one[0] === kind);
  const tasks = [...new Set(bars.map((one) => one[1]))];
  const done = bars.filter(([, , , , end, how]) => end <= time && (how === "done" || (how === "wasted" && time < ctx.params.dies_s))).length;
  const split = ctx.width * (ctx.narrow ? 0.5 : 0.645);
  const [left, width] = kind === "map" ? [1, split - 7] : [split + 6, ctx.width - split - 7];
  const columns = ctx.narrow ? 10 : tasks.length;
  const cell = Math.min(26, (width - 25) / columns);
  mark(g, "rect", "card", { x: left, y: 1, width, height: 68, rx: 12, class: "fl-card" });
  mark(g, "text", "name", { x: left + 14, y: 24, class: ctx.narrow ? "fl-node-title" : "fl-big" }, ctx.say(ctx.words.progress, { phase: { map: "Map", reduce: "Reduce" }[kind], n: done, all: tasks.length }));
  marks(g, "tasks", tasks, String, (task, _task, i) => mark(task, "rect", "square", {
    x: left + 14 + (i % columns) * cell, y: 35 + Math.floor(i / columns) * cell, width: cell - 3, height: cell - 3, rx: cell / 5, opacity: i < done ? 1 : 0.22, class: `fl-map_reduce-task fl-hue-${HUES[kind]}`,
  }));
}

function drawWorker(g, ctx, { bar, topOf }, name, i, time) {
  const { words, x, params, view } = ctx;
  const y = topOf(i);
  const down = i === MORTAL && view.bars.some((one) => ["died", "wasted"].includes(one[5])) && params.dies_s <= time;
  drawShape(mark(g, "g", "node", { transform: `translate(${x(0) - 26} ${y + bar / 2})` }), { text: name, hue: i === SLOW && params.speed_percent < 100 ? "failed" : 1, down }, bar / 2);
  marks(g, "waits", down ? [] : [view.reduce_s, view.rest_s], String, (wait, until) => {
    const since = Math.min(time, Math.max(0, ...view.bars.filter(([, , worker, begin]) => worker === i && begin < until).map((one) => one[4])));
    const width = Math.max(0, x(Math.min(time, until)) - x(since) - 2);
    mark(wait, "rect", "wait", { x: x(since) + 1, y, width, height: bar, rx: 6, class: "fl-map_reduce-total fl-hue-3" });
    centered(wait, "idle", width > widthOf(words.idle, 600, 13) + 8 ? words.idle : "", x(since) + width / 2, y + bar / 2 + 4, "fl-node-title");
  });
}

function drawBar(g, ctx, { bar, topOf }, [kind, task, worker, begin, end, how], time) {
  const { x, words } = ctx;
  const [from, to, y] = [x(begin), x(Math.min(end, time)), topOf(worker)];
  const seen = ctx.revealed && time >= (how === "wasted" ? ctx.params.dies_s : end) ? how : "done";
  mark(g, "rect", "bar", { x: round(from + 1), y, width: round(Math.max(1, to - from - 2)), height: bar, rx: 6, class: `fl-map_reduce-task fl-hue-${{ done: HUES[kind], beaten: 0 }[seen] ?? "failed"}` });
  const earlier = ctx.view.bars.find((one) => one[0] === kind && one[1] === task && one[3] < begin);
  const status = words.ends[seen] ?? (earlier && words[earlier[4] > begin ? "copy" : "rerun"]);
  const n = ctx.number(Math.min(end, time) - begin, 1);
  const length = ctx.say(words.seconds, { n });
  const names = ctx.simple ? [`${kind} · ${length}`, length, n] : [`${kind[0].toUpperCase()}${task + 1}`, `${task + 1}`];
  const texts = status ? [`${names[0]} ${status}`, status, seen === "done" ? "↻" : "✗"] : names;
  const routine = ctx.simple && !status && begin > 0 && to - from < x(4) - x(0);
  centered(g, "name", texts.find((text) => !routine && widthOf(text, 600, 13) + 8 <= to - from) ?? "", (from + to) / 2, y + bar / 2 + 4, "fl-node-title fl-map_reduce-on");
}

function drawDeath(view, ctx, { bar, topOf }) {
  const { svg, x, words, say, number, spec, params: { dies_s: value } } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "dies_s");
  const [y, end] = [topOf(MORTAL), x.range[1]];
  const never = value === max;
  const at = never ? end : x(value);
  const group = mark(svg, "g", "death", { class: never ? "fl-answer" : null, display: ctx.simple && "none" });
  mark(group, "rect", "dead", { x: round(at), y, width: round(end - at), height: bar, rx: 6, class: "fl-map_reduce-idle" });
  draggable(grip(group, "grip", at, y + bar / 2, bar + 4), {
    label: words.dies, value, min, max, step, text: never ? words.never : say(words.seconds, { n: number(value, 1) }),
    at: (px) => (px > end - 4 ? max : x.invert(px)), set: (wanted) => { ctx.set("dies_s", wanted); ctx.redraw(); },
  });
}

export const picture = {
  height: BOTTOM + 74,
  left: (_width, { narrow, simple }) => (narrow || simple ? 58 : 110),
  right: () => 20,
  // In the simple view, the bars grow with time, so there's nothing to veil.
  cursor: (_view, ctx) => [ctx.simple ? BOTTOM : ROWS.top, BOTTOM],

  tick(view, base) {
    const { svg, words, revealed } = base;
    const places = lanes(view);
    const time = revealed ? base.time : 0;
    // The scale zooms out as the job runs, so that it doesn't give the length away.
    const x = base.simple ? scale(0, Math.max(view.best_s, ...view.bars.filter((bar) => !bar[3]).map((bar) => bar[4]), Math.min(1.5 * time, view.rest_s)), ...base.x.range) : base.x;
    const ctx = Object.create(base, { x: { value: x } });
    const until = revealed && ctx.simple ? time : Infinity;
    const shown = view.bars.filter(([, , , begin]) => begin === 0 || (revealed && begin < until));
    marks(svg, "phases", ["map", "reduce"], String, (g, kind) => drawPhase(g, ctx, kind, time));
    mark(svg, "rect", "card", { x: 1, y: 81, width: ctx.width - 2, height: ctx.height - 82, rx: 12, class: `fl-card ${ctx.simple ? "fl-map_reduce-simple" : ""}` });
    mark(svg, "text", "title", { x: 15, y: ROWS.top - 9, class: "fl-node-title" }, words.workers);
    marks(svg, "workers", view.workers, String, (g, name, i) => drawWorker(g, ctx, places, name, i, time));
    marks(svg, "bars", shown, ([, , worker, begin]) => `${worker} ${begin}`, (g, bar) => drawBar(g, ctx, places, bar, bar[3] === 0 && bar[5] === "done" ? Infinity : until));
    marks(svg, "totals", [["best", view.best_s], [time < view.rest_s ? "elapsed" : "actual", Math.min(time, view.rest_s)]].filter(([, end]) => end), ([key]) => key, (g, [key, end], i) => {
      const [y, text] = [BOTTOM + 10 + 28 * i, ctx.say(words[key], { n: ctx.number(end, 1) })];
      mark(g, "rect", "bar", { x: x(0), y, width: x(end) - x(0), height: 23, rx: 6, class: `fl-map_reduce-total fl-hue-${i ? "failed" : "ok"}` });
      mark(g, "text", "name", { x: x(0) + 8, y: y + 17, class: ctx.narrow ? "fl-node-title" : "fl-big" }, text);
    });
    const barrier = mark(svg, "g", "barrier", { display: time < view.reduce_s - 0.02 && "none" });
    mark(barrier, "path", "line", { d: `M${round(x(view.reduce_s))} ${ROWS.top - 3}V${BOTTOM + 3}`, class: "fl-map_reduce-barrier" });
    centered(barrier, "name", ctx.say(words.barrier, { n: ctx.number(view.reduce_s, 1) }), Math.max(x(view.reduce_s), 180), ROWS.top - 9, "fl-node-title");
    drawDeath(view, ctx, places);
    const { says, worker } = ctx.step ?? {};
    const tip = { x: x(time) + 4, y: places.topOf(worker) + places.bar / 2, side: "right", width: ctx.width - x(time) - 16 };
    callout(ctx, svg, "callout", ctx.arrived && tip.width > 70 && says, tip);
  },
};

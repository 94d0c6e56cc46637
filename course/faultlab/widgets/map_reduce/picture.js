// The tasks of a MapReduce job: a row for each worker, with a line where reduce begins.

import { drawShape } from "../kit/_cluster/view.js";
import { clamp, cover, draggable, grip, mark, marks, round, widthOf } from "../kit/drawing.js";

const ROWS = { top: 42, height: 280 };
const BOTTOM = ROWS.top + ROWS.height;
const [SLOW, MORTAL] = [1, 3];

function lanes(view) {
  const step = ROWS.height / view.workers.length;
  const bar = Math.min(42, Math.round(step - 7));
  return { bar, topOf: (i) => round(ROWS.top + i * step + (step - bar) / 2) };
}

function drawWorker(g, ctx, { bar, topOf }, name, i) {
  const { words, say, x, params, view } = ctx;
  const y = topOf(i);
  const slow = i === SLOW && params.speed_percent < 100;
  const down = i === MORTAL && ctx.revealed && view.bars.some((one) => ["died", "wasted"].includes(one[5])) && params.dies_s <= ctx.time;
  drawShape(mark(g, "g", "node", { transform: `translate(22 ${y + bar / 2})` }), { text: name, hue: slow ? "failed" : 1, down }, bar / 2);
  mark(g, "text", "speed", { x: 50, y: y + bar / 2 + 4, class: "fl-wrong" }, slow && !ctx.narrow ? say(words.speed, { n: params.speed_percent }) : "");
  marks(g, "waits", ctx.revealed && !down ? [view.reduce_s, view.rest_s] : [], String, (wait, until) => {
    const since = Math.max(0, ...view.bars.filter(([, , worker, begin]) => worker === i && begin < until).map((one) => one[4]));
    const width = Math.max(0, x(until) - x(since) - 2);
    mark(wait, "rect", "wait", { x: x(since) + 1, y, width, height: bar, rx: 6, class: "fl-map_reduce-idle" });
    mark(wait, "text", "idle", { x: x(since) + width / 2, y: y + bar / 2 + 4, "text-anchor": "middle", class: "fl-wrong" }, width > widthOf(words.idle) + 6 ? words.idle : "");
  });
}

// How a task ended is told after the bet.
function drawBar(g, ctx, { bar, topOf }, [kind, task, worker, begin, end, how]) {
  const { x } = ctx;
  const [from, to, y] = [x(begin), x(end), topOf(worker)];
  const seen = ctx.revealed ? how : "done";
  const box = { x: round(from + 0.8), y, width: round(Math.max(1, to - from - 1.6)), height: bar, rx: 6 };
  mark(g, "rect", "bar", { ...box, class: `fl-map_reduce-${kind} fl-map_reduce-${seen}`, "data-spot": `${kind}-${task}-${worker} ${seen}` });
  const earlier = ctx.view.bars.find((one) => one[0] === kind && one[1] === task && one[3] < begin);
  const repeat = earlier && ctx.words[earlier[4] > begin ? "copy" : "rerun"];
  const status = ctx.words.ends[seen] ?? repeat;
  const fitted = (...texts) => texts.find((text) => widthOf(text) + 3 <= to - from) ?? "";
  const name = ctx.simple ? fitted(kind, kind[0].toUpperCase()) : fitted(`${kind[0].toUpperCase()}${task + 1}`, `${task + 1}`);
  const lines = status && bar > 32 ? [name, fitted(status, seen === "done" ? "↻" : "✗")] : [name];
  marks(g, "lines", lines, (_text, i) => i, (row, text, i) =>
    mark(row, "text", "line", { x: round((from + to) / 2), y: y + bar / 2 + 12 + 16 * i - 8 * lines.length, "text-anchor": "middle" }, text));
}

function drawMoment(parent, ctx, key, at, y, look) {
  const place = round(ctx.x(at));
  const text = ctx.say(ctx.words[key], { n: ctx.number(at, 1) });
  const half = widthOf(text, 600, 15) / 2;
  const g = mark(parent, "g", key, { display: ctx.step && ctx.time < at - 0.01 && "none" });
  mark(g, "path", "line", { d: y < ROWS.top ? `M${place} ${y - 12}V${BOTTOM}` : `M${place} ${ROWS.top}V${BOTTOM + 3}`, class: `fl-map_reduce-${key}` });
  mark(g, "text", "label", { x: clamp(y < ROWS.top ? place - half - 6 : place, half, ctx.width - half), y, "text-anchor": "middle", class: `fl-halo ${look}` }, text);
}

function drawDeath(view, ctx, { bar, topOf }) {
  const { svg, x, words, say, number, spec, params: { dies_s: value } } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "dies_s");
  const [y, end] = [topOf(MORTAL), x.range[1]];
  const never = value === max;
  const at = never ? end : x(value);
  const group = mark(svg, "g", "death", { class: never ? "fl-answer" : null });
  mark(group, "rect", "dead", { x: round(at), y, width: round(end - at), height: bar, rx: 6, class: "fl-map_reduce-dead" });
  draggable(grip(group, "grip", at, y + bar / 2, bar + 4), {
    label: words.dies, value, min, max, step, text: never ? words.never : say(words.seconds, { n: number(value, 1) }),
    at: (px) => (px > end - 4 ? max : x.invert(px)), set: (wanted) => { ctx.set("dies_s", wanted); ctx.redraw(); },
  });
}

export const picture = {
  height: BOTTOM + 20,
  left: (_width, { narrow }) => (narrow ? 50 : 140),
  cursor: () => [ROWS.top, BOTTOM],

  draw(view, ctx) {
    const { svg, x } = ctx;
    const places = lanes(view);
    const moments = mark(svg, "g", "moments", { class: "fl-answer" });
    const shown = ctx.revealed ? view.bars : view.bars.filter(([, , , begin]) => begin < view.known_s);
    marks(svg, "bars", shown, ([, , worker, begin]) => `${worker} ${begin}`, (g, bar) => drawBar(g, ctx, places, bar));
    drawMoment(moments, ctx, "begins", view.reduce_s, BOTTOM + 17, "fl-node-title");
    drawMoment(moments, ctx, "end", view.rest_s, 14, view.rest_s > view.best_s ? "fl-big fl-wrong" : "fl-big");
    drawMoment(moments, ctx, "best", view.best_s, 35, "fl-big fl-good");
    const from = x(Math.max(0, ...view.bars.filter(([, , , begin]) => begin < view.known_s).map((bar) => bar[4]))) + 4;
    cover(ctx, { x: from, y: ROWS.top, width: x.range[1] - from, height: ROWS.height });
    drawDeath(view, ctx, places);
  },

  tick(view, ctx) {
    marks(ctx.svg, "workers", view.workers, (name) => name, (g, name, i) => drawWorker(g, ctx, lanes(view), name, i));
  },
};

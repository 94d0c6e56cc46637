// The tasks of a MapReduce job: a row for each worker, with a line where reduce begins.

import { clamp, cover, draggable, grip, hatch, legend, mark, marks, paragraph, round, widthOf } from "../kit/drawing.js";

const ROWS = { top: 24, height: 290 };
const BOTTOM = ROWS.top + ROWS.height;
const [SLOW, MORTAL] = [1, 3];

function lanes(view) {
  const step = ROWS.height / view.workers.length;
  const bar = Math.min(32, Math.round(step - 7));
  return { bar, topOf: (i) => round(ROWS.top + i * step + (step - bar) / 2) };
}

function drawWorker(g, ctx, { bar, topOf }, name, i) {
  const { words, say, x, params } = ctx;
  const y = topOf(i);
  const [start, end] = x.range;
  mark(g, "text", "name", { x: 0, y: y + bar / 2 + 4, class: "fl-strong" }, ctx.narrow ? name : say(words.worker, { name }));
  mark(g, "text", "speed", { x: start - 8, y: y + bar / 2 + 4, "text-anchor": "end", class: "fl-soft" }, i === SLOW && params.speed_percent < 100 ? say(words.speed, { n: params.speed_percent }) : "");
  mark(g, "rect", "ground", { x: start, y, width: round(end - start), height: bar, class: "fl-map_reduce-ground" });
}

// How a task ended is told after the bet.
function drawBar(g, ctx, { bar, topOf }, [kind, task, worker, begin, end, how]) {
  const { x } = ctx;
  const [from, to, y] = [x(begin), x(end), topOf(worker)];
  const seen = ctx.revealed ? how : "done";
  const name = `${kind === "map" ? "M" : "R"}${task + 1}`;
  const box = { x: round(from + 0.8), y, width: round(Math.max(1, to - from - 1.6)), height: bar, rx: kind === "map" ? 0 : 7 };
  mark(g, "rect", "bar", { ...box, class: `fl-map_reduce-${kind} fl-map_reduce-${seen}` });
  mark(g, "rect", "lost", { ...box, fill: seen === "died" || seen === "wasted" ? hatch(ctx, "lost") : "none" });
  // On a phone, most bars only have room for the task's number. Their shape and color tell its kind.
  const fits = widthOf(name, 600) + 4 <= to - from;
  const short = ctx.narrow && widthOf(`${task + 1}`) + 2 <= to - from ? `${task + 1}` : "";
  mark(g, "text", "word", { x: round((from + to) / 2), y: y + bar / 2 + 4, "text-anchor": "middle", class: fits ? "fl-strong fl-halo" : null }, fits ? name : short);
}

// The earlier label goes before its line, and the later one after its line. On a phone, one goes above the rows and one below.
function drawMoment(parent, ctx, key, at, other) {
  const place = round(ctx.x(at));
  const text = ctx.say(ctx.words[key], { n: ctx.number(at, 1) });
  const half = widthOf(text, 600) / 2;
  const [top, bottom, y] = !ctx.narrow ? [2, BOTTOM, 13] : key === "best" ? [ROWS.top, BOTTOM + 4, BOTTOM + 17] : [ROWS.top - 6, BOTTOM, 13];
  const x = ctx.narrow ? clamp(place, half, ctx.width - half) : place + (at < other ? -6 - half : 6 + half);
  mark(parent, "path", `${key}-line`, { d: `M${place} ${top}V${bottom}`, class: `fl-map_reduce-${key}` });
  mark(parent, "text", key, { x: round(x), y, "text-anchor": "middle", class: "fl-strong" }, text);
}

function drawDeath(view, ctx, { bar, topOf }) {
  const { svg, x, words, say, number, spec, params: { dies_s: value } } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "dies_s");
  const [y, end] = [topOf(MORTAL), x.range[1]];
  const never = value === max;
  const at = never ? end : x(value);
  const group = mark(svg, "g", "death", { class: never ? "fl-answer" : null });
  mark(group, "rect", "dead", { x: round(at), y, width: round(end - at), height: bar, fill: hatch(ctx, "dead"), class: "fl-map_reduce-dead" });
  draggable(grip(group, "grip", at, y + bar / 2, bar + 4), {
    label: words.dies, value, min, max, step, text: never ? words.never : say(words.seconds, { n: number(value, 1) }),
    at: (px) => (px > end - 4 ? max : x.invert(px)), set: (wanted) => { ctx.set("dies_s", wanted); ctx.redraw(); },
  });
}

export const picture = {
  height: BOTTOM + 66,
  left: (_width, { narrow }) => (narrow ? 50 : 114),
  cursor: () => [ROWS.top, BOTTOM],

  draw(view, ctx) {
    const { svg, words, width, x } = ctx;
    const places = lanes(view);
    marks(svg, "workers", view.workers, (name) => name, (g, name, i) => drawWorker(g, ctx, places, name, i));
    const shown = ctx.revealed ? view.bars : view.bars.filter(([, , , begin]) => begin < view.known_s);
    marks(svg, "bars", shown, ([, , worker, begin]) => `${worker} ${begin}`, (g, bar) => drawBar(g, ctx, places, bar));
    const moments = mark(svg, "g", "moments", { class: "fl-answer" });
    drawMoment(moments, ctx, "begins", view.reduce_s, view.best_s);
    drawMoment(moments, ctx, "best", view.best_s, view.reduce_s);
    const from = x(view.known_s);
    cover(ctx, { x: from, y: ROWS.top, width: x.range[1] - from, height: ROWS.height });
    drawDeath(view, ctx, places);
    const looks = [...Object.entries(words.kinds).map(([kind, text]) => [`fl-map_reduce-${kind}`, text]),
      ...Object.entries(words.ends).map(([end, text]) => [`fl-map_reduce-key fl-map_reduce-${end}`, text, end === "beaten" ? null : hatch(ctx, "lost")])];
    ctx.grow(legend(svg, "legend", looks, { y: BOTTOM + (ctx.narrow ? 66 : 24), width }));
  },

  tick(view, ctx) {
    const { svg, words, say, time } = ctx;
    const done = (kind) => new Set(view.bars.filter((bar) => bar[0] === kind && bar[4] <= time + 1e-9 && ["done", "wasted"].includes(bar[5])).map((bar) => bar[1])).size;
    const busy = view.bars.filter(([, , , begin, end]) => begin <= time && time < end - 1e-9).length;
    const alive = view.workers.length - (ctx.params.dies_s <= time ? 1 : 0);
    const [maps, reduces] = view.tasks;
    const text = say(words.now, { maps: done("map"), all_maps: maps, reduces: done("reduce"), all_reduces: reduces, free: alive - busy });
    paragraph(svg, "now", text, { x: 0, y: BOTTOM + (ctx.narrow ? 40 : 16), width: ctx.width, className: "fl-answer" });
  },
};

// The success rate during a region outage. It opens with the designs that the question is about.

import { drawShape } from "../kit/_cluster/view.js";
import { axisY, clamp, cover, draggable, line, mark, marks, round, scale, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE_PX = 180;
const CHART_TOP = 176;
const MOST = 120;  // %
const GRIP = 30;
const FEATURED = { later: "sheds", short: "ttl_min", times: "decide_min", help: "start_min" };

const isSingle = (ctx) => ctx.simple && ["later", "short"].includes(ctx.asked());

// The time bar counts in minutes.
function timeline(panel) {
  const { ctx } = panel;
  const { words } = ctx;
  return Object.assign(secondsOf(panel), {
    unit: words.min,
    clock: () => ctx.say(words.clock, { n: ctx.number(panel.time, 1, true) }),
    speeds: () => [1, 3, 10].map((n) => [`${ctx.number(60 * n)}×`, n]),
  });
}

// Each region's load against its capacity. The second one takes over the traffic of the first.
function drawRegion(g, n, { designs: [, active], step }, { words, say, time, revealed, narrow, width }) {
  const now = revealed ? Math.round(time / step) : 0;
  const down = revealed && n === 1;
  const [own, load] = [50, active.reached[now]].map((share) => (down ? 0 : Math.round(100 * share / active.capacity[now])));
  const [x, y] = [scale(0, Math.max(MOST, 10000 / active.capacity[0]), 58, width - 8), 76 * n - 48];
  const parts = [[0, 100, "fl-regions-room"], [0, own, "fl-band-0", words.own], [own, Math.min(load, 100), "fl-band-6", words.moved], [100, load, "fl-regions-missed", words.excess]];
  drawShape(mark(g, "g", "node", { transform: `translate(24 ${y + 10})` }), { text: `${n}`, hue: 1, down }, 22);
  marks(g, "parts", parts, (_part, i) => i, (part, [from, to, look, text = ""]) => {
    mark(part, "rect", "bar", { x: x(from), y, width: Math.max(0, x(to) - x(from) - 2), height: 34, rx: 6, class: look });
    mark(part, "text", "name", { x: x((from + to) / 2), y: y + 21, "text-anchor": "middle" }, widthOf(text) + 4 < x(to) - x(from) ? text : "");
  });
  const state = down ? words.down.toLowerCase() : say(narrow ? words.percent : words.load, { n: load > own ? `${own}% + ${load - own}% = ${load}` : own });
  mark(g, "text", "load", { x: x(0), y: y - 9, class: load > 100 ? "fl-big fl-wrong" : "fl-big" }, `${say(words.region, { n })}: ${state}`);
  mark(g, "text", "capacity", { x: x(100) + 4, y: y + 50, "text-anchor": "end", class: "fl-node-title" }, n === 2 ? `${say(words.carries, { n: 100 })} ↑` : "");
}

function drawDesign(g, design, i, ctx) {
  const { x, words, say, number, time, view: { step } } = ctx;
  const [start, end] = x.range;
  const [top, bottom] = isSingle(ctx) ? [CHART_TOP, 2 * LANE_PX - 8] : [i * LANE_PX + 22, (i + 1) * LANE_PX - 14];
  const y = scale(0, MOST, bottom, top);
  const curve = (shares) => shares.slice(0, Math.round(x.domain[1] / step) + 1).map((share, n) => [x(n * step), y(share)]);
  const area = { x: start, y: y(100), width: end - start, height: bottom - y(100) };
  mark(g, "text", "name", { y: top - 6, class: "fl-big" }, isSingle(ctx) ? "" : design.name);
  axisY(g, "y", y, { x: start, values: [0, 50, 100], format: (n) => say(words.percent, { n }) });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const label = (key, text, at, level, look) => mark(answer, "text", key, { x: clamp(at, start, end - widthOf(text, 600, 15) - 8), y: level, class: look, "data-spot": `${key}-${i}` }, text);
  mark(answer, "rect", "missed", { ...area, class: "fl-regions-missed" });
  mark(answer, "path", "served", { d: `${line([[start, bottom], ...curve(design.served), [end, bottom]])}z`, class: "fl-regions-answered" });
  mark(answer, "path", "capacity", { d: ctx.simple ? "" : line(curve(design.capacity)), class: "fl-regions-capacity" });
  label("lost", isSingle(ctx) ? `↓ ${words.missed}` : say(words.lost, { n: number(design.missed, 1) }), start + 6, y(100) - 8, "fl-strong fl-wrong");
  label("answered", isSingle(ctx) ? "" : `✓ ${words.answered}`, end, bottom - 8, "fl-strong");
  label("servers", design.scaled && !isSingle(ctx) && !ctx.narrow && ctx.simple ? `← ${words.servers}` : "", x(design.scaled) + 4, y(100) + 16, null);
  const share = design.served[Math.round(time / step)];
  const current = say(words.now, { share: number(share), n: number(time, 1) });
  label("current", ctx.simple ? "" : current, end, top - 6, null);
  label("share", isSingle(ctx) && (ctx.step?.final || time >= x.domain[1]) ? say(words.served, { n: number(share), time: number(time, 1) }) : "", x(time) - 220, bottom - 14, "fl-big");
  if (!ctx.simple) drawCapacity(g, ctx, design.name, y);
  cover(ctx, { ...area, parent: g });
}

// What the region that is left can carry is dragged up and down. It would answer some questions, and comes with the answer.
function drawCapacity(parent, ctx, name, y) {
  const { words, params } = ctx;
  const { min, max, step } = ctx.spec.controls.find((control) => control.name === "ready_percent");
  const value = params.ready_percent;
  const at = [round(ctx.x(0) + GRIP), round(y(value))];
  mark(parent, "text", "carries-text", { x: at[0] + 22, y: Math.max(at[1], y(100)) + 18, class: "fl-strong fl-halo fl-answer" }, ctx.say(words.carries, { n: value }));
  const knob = mark(parent, "g", "carries", { transform: `translate(${at})` });
  knob.flClass = "fl-handle fl-answer fl-regions-knob";
  mark(knob, "rect", "target", { x: -20, y: -12, width: 40, height: 24, class: "fl-target" });
  mark(knob, "rect", "grip", { x: -16, y: -4, width: 32, height: 8, rx: 4, class: "fl-grip" });
  draggable(knob, {
    label: ctx.say(words.carry, { name }), value, min, max, step, text: ctx.say(words.percent, { n: value }),
    at: (_px, py) => y.invert(py), set: (wanted) => { ctx.set("ready_percent", wanted); ctx.redraw(); },
  });
}

export const picture = {
  height: 2 * LANE_PX,
  left: (_width, { narrow, simple }) => (narrow || simple ? 48 : 110),
  timeline,
  cursor: (_view, ctx) => [isSingle(ctx) ? CHART_TOP + 27 : 46, 2 * LANE_PX - 6],

  prepare(view, ctx) {
    view.guide = view.guides[ctx.asked()];
    view.featured = FEATURED[ctx.asked()];
    view.time_end_s = (ctx.simple && { later: 5, short: 20 }[ctx.asked()]) || ctx.spec.time.end_s;
  },

  tick(view, ctx) {
    const designs = ctx.simple && ctx.asked() === "help" ? view.cures : view.designs;
    marks(ctx.svg, "regions", isSingle(ctx) ? [1, 2] : [], String, (g, n) => drawRegion(g, n, view, ctx));
    marks(ctx.svg, "designs", designs.slice(isSingle(ctx) ? 1 : 0), (_design, i) => `${i} ${ctx.simple}`, (g, design, i) => drawDesign(g, design, i, ctx));
  },
};

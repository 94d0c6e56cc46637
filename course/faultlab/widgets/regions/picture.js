// A region outage: two tanks fed by users, or the success rates of two designs over time.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisY, clamp, cover, draggable, line, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE_PX = 180;
const [USERS, READOUT_PX] = [12, 210];
const FLOW_PX = 160;  // per minute
const MOST = 120;  // %
const GRIP = 30;
const FEATURED = { later: "sheds", short: "ttl_min", times: "decide_min", help: "start_min" };

const isScene = (ctx) => ctx.simple && (!ctx.revealed || ["later", "short"].includes(ctx.asked()));
const centered = (g, key, text, x, y, look) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: look }, text);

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

// A region is a tank that holds 100% of its capacity. `layers` are the loads in it, each as [from, to, hue].
function drawTank(g, ctx, { centers, half, y }, layers, i) {
  const { words, say } = ctx;
  const x = centers[i];
  mark(g, "rect", "room", { x: x - half, y: y(100), width: 2 * half, height: y(0) - y(100), rx: 8, class: "fl-regions-room" });
  marks(g, "layers", layers.filter(([from, to]) => to > from), ([from]) => from, (layer, [from, to, hue]) => {
    const [reach, height] = [from < 100 ? half - 2 : half + 16, y(from) - y(to)];
    const drops = from < 100 || !ctx.params.sheds ? "" : `M${x - reach + 4} ${y(100)}v110M${x + reach - 4} ${y(100)}v110`;
    mark(layer, "rect", "load", { x: x - reach, y: y(to), width: 2 * reach, height: Math.max(1, height - 2), rx: 7, class: `fl-regions-load fl-hue-${hue}` });
    mark(layer, "path", "spill", { d: drops, "stroke-dashoffset": -FLOW_PX * ctx.time, class: "fl-regions-flow fl-hue-failed" });
    centered(layer, "share", height > 17 ? `${from ? "+" : ""}${to - from}%` : "", x, y(to) + height / 2 + 4, "fl-big fl-regions-on");
  });
  mark(g, "path", "wall", { d: `M${x - half - 2} ${y(100)}V${y(0) - 8}q0 10 10 10h${2 * half - 16}q10 0 10 -10V${y(100)}`, class: "fl-regions-tank" });
  centered(g, "brim", layers.at(-1)?.[1] < 80 && !ctx.narrow ? say(words.carries, { n: 100 }) : "", x, y(100) + 20, "fl-node-title fl-soft");
  mark(g, "path", "down", { d: layers.length ? "" : SHAPES.cross(x, y(20), 13), class: "fl-node-cross" });
  centered(g, "name", say(words.region, { n: i + 1 }), x, y(0) + 25, "fl-big");
  centered(g, "state", layers.length ? say(words.load, { n: layers.at(-1)[1] }) : words.down, x, y(0) + 43, "fl-node-title fl-soft");
}

function drawSuccess(g, { narrow, width, words, say, number }, share, time) {
  const card = narrow ? { x: 1, y: 328, width: width - 2, height: 80 } : { x: width - READOUT_PX, y: 1, width: READOUT_PX - 1, height: 348 };
  const [cx, cy, r] = narrow ? [54, 368, 25] : [card.x + card.width / 2, 170, 66];
  const [x, lines] = narrow ? [width / 2 + 40, [349, 377, 397]] : [cx, [68, 179, 284]];
  const ring = { cx, cy, r, pathLength: 99.9, "stroke-width": r / 3.5, transform: `rotate(-90 ${cx} ${cy})` };
  mark(g, "rect", "card", { ...card, rx: 12, class: "fl-card" });
  mark(g, "circle", "failed", { ...ring, "stroke-dasharray": `0 ${share} 100`, class: "fl-regions-ring fl-hue-failed" });
  mark(g, "circle", "served", { ...ring, "stroke-dasharray": `${share} 100`, class: "fl-regions-ring fl-hue-ok" });
  centered(g, "name", words.answered, x, lines[0], "fl-big");
  centered(g, "share", `${number(share)}%`, x, lines[1], "fl-huge");
  centered(g, "clock", time ? say(words.after, { n: number(time, 1) }) : words.before, x, lines[2], "fl-node-title fl-soft");
}

function drawScene(g, { designs: [, active], step }, ctx) {
  const time = ctx.revealed ? ctx.time : 0;
  const now = Math.round(time / step);
  const room = ctx.narrow ? ctx.width : ctx.width - READOUT_PX - 14;
  const [centers, half] = [[0.24 * room, 0.76 * room], room / 7.6];
  const y = scale(0, Math.max(MOST, 10000 / active.capacity[0]), ctx.narrow ? 260 : 292, 122);
  const [own, load] = [50, active.reached[now]].map((share) => Math.round(100 * share / active.capacity[now]));
  mark(g, "rect", "card", { x: 1, y: 1, width: room - 2, height: y(0) + 56, rx: 12, class: "fl-card" });
  const moved = active.reached[now] / 50 - 1;
  const inlet = centers[1] - half / 2;
  const streams = [
    [`M${centers[0]} 76V${y(100) - 8}`, 1 - moved, time ? "failed" : 2],
    [`M${centers[0] + 26} 76q0 18 18 18H${inlet - 18}q18 0 18 18V${y(Math.max(100, load)) - 8}`, moved, 2],
    [`M${centers[1]} 76V${y(Math.max(100, load)) - 8}`, 1, 1],
  ];
  marks(g, "streams", streams.filter(([, share]) => share > 0.02), ([d]) => d, (stream, [d, share, hue]) => {
    mark(stream, "path", "pipe", { d, "stroke-width": 8 + 12 * share, class: `fl-regions-pipe fl-hue-${hue}` });
    mark(stream, "path", "flow", { d, "stroke-dashoffset": -FLOW_PX * time, class: `fl-regions-flow fl-hue-${hue}` });
  });
  const refused = ctx.step?.final ? Math.round(USERS * (1 - active.served[now] / 100)) : 0;
  marks(g, "users", [...Array(USERS).keys()], String, (user, n) => {
    const [home, seat] = [n % 2, Math.floor(n / 2)];
    const x = centers[home] + (seat - USERS / 4 + 0.5) * room / 15;
    drawShape(mark(user, "g", "person", { transform: `translate(${x} 46)` }), { shape: "client", hue: 2 - home, down: n < refused }, Math.min(20, room / 22));
  });
  centered(g, "users-name", ctx.words.users, room / 2, 23, "fl-node-title fl-soft");
  const tanks = [time ? [] : [[0, own, 2]], [[0, own, 1], [own, Math.min(load, 100), 2], [100, load, "failed"]]];
  marks(g, "tanks", tanks, (_layers, i) => i, (tank, layers, i) => drawTank(tank, ctx, { centers, half, y }, layers, i));
  drawSuccess(mark(g, "g", "success"), ctx, time ? active.served[now] : 100, time);
  const { says, tone, level } = ctx.step ?? {};
  const tip = level ? { x: centers[1] - half - 21, y: y(level), side: "left" } : { x: centers[0], y: y(36) };
  callout(ctx, g, "callout", ctx.arrived && says, { ...tip, tone, width: level ? 108 : 136 });
}

function drawDesign(g, design, i, ctx) {
  const { x, words, say, number, time, view: { step } } = ctx;
  const [start, end] = x.range;
  const [top, bottom] = [i * LANE_PX + 22, (i + 1) * LANE_PX - 14];
  const y = scale(0, MOST, bottom, top);
  const curve = (shares) => shares.map((share, n) => [x(n * step), y(share)]);
  const area = { x: start, y: y(100), width: end - start, height: bottom - y(100) };
  mark(g, "text", "name", { y: top - 6, class: "fl-big" }, design.name);
  axisY(g, "y", y, { x: start, values: [0, 50, 100], format: (n) => say(words.percent, { n }) });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const label = (key, text, at, level, look) => mark(answer, "text", key, { x: clamp(at, start, end - widthOf(text, 600, 15) - 8), y: level, class: look, "data-spot": `${key}-${i}` }, text);
  mark(answer, "rect", "missed", { ...area, class: "fl-regions-missed" });
  mark(answer, "path", "served", { d: `${line([[start, bottom], ...curve(design.served), [end, bottom]])}z`, class: "fl-regions-answered" });
  mark(answer, "path", "capacity", { d: ctx.simple ? "" : line(curve(design.capacity)), class: "fl-regions-capacity" });
  label("lost", say(words.lost, { n: number(design.missed, 1) }), start + 6, y(100) - 8, "fl-strong fl-wrong");
  label("answered", `✓ ${words.answered}`, end, bottom - 8, "fl-strong");
  label("servers", design.scaled && !ctx.narrow && ctx.simple ? `← ${words.servers}` : "", x(design.scaled) + 4, y(100) + 16, null);
  const share = design.served[Math.round(time / step)];
  const current = say(words.now, { share: number(share), n: number(time, 1) });
  label("current", ctx.simple ? "" : current, end, top - 6, null);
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
  height: (_width, _view, ctx) => (ctx.narrow && isScene(ctx) ? 410 : 2 * LANE_PX - 4),
  left: (_width, { narrow, simple }) => (narrow || simple ? 48 : 110),
  timeline,
  cursor: (_view, ctx) => (isScene(ctx) ? [0, 0] : [46, 2 * LANE_PX - 6]),

  prepare(view, ctx) {
    view.guide = view.guides[ctx.asked()];
    view.featured = FEATURED[ctx.asked()];
  },

  tick(view, ctx) {
    const designs = ctx.simple && ctx.asked() === "help" ? view.cures : view.designs;
    marks(ctx.svg, "scene", isScene(ctx) ? ["tanks"] : [], String, (g) => drawScene(g, view, ctx));
    marks(ctx.svg, "designs", isScene(ctx) ? [] : designs, (_design, i) => `${i} ${ctx.simple}`, (g, design, i) => drawDesign(g, design, i, ctx));
  },
};

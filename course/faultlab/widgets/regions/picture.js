// Draws a region outage from `view.designs`, as two tanks fed by users or as each design's success rate over time.

import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { centered, clockOf, dragControl, drawPath, drawRect, groupAt, indices, labelFont, markEach,
  markIf, measure, sayNumber, textAt, vLine } from "../kit/shorthands.js";
import { axisY, clamp, cover, line, mark, marks, round, scale } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE_PX = 180;
const USERS = 6;  // per region
const FLOW_PX = 160;  // how far a stream's dots move per simulated minute
const Y_MAX_PERCENT = 120;
const GRIP_X = 30;
const TANK = { top: 156, floor: 322, taps: 120 };  // `taps` is the y at which the users' streams begin
const FEATURED = { later: "sheds", short: "ttl_min", times: "decide_min", help: "start_min" };
const showsTanks = (ctx) => ctx.simple && (!ctx.revealed || ["later", "short"].includes(ctx.asked()));

function timeline(panel) {
  const { ctx } = panel;
  return Object.assign(secondsOf(panel), {
    unit: ctx.words.min,
    clock: () => sayNumber(ctx, ctx.words.clock, panel.time, 1, true),
    speeds: () => [1, 3, 10].map((n) => [`${ctx.number(60 * n)}×`, n]),
  });
}

// A region is a tank that holds `limit` requests per second. `layers` are the loads in it, each as [from, to, hue].
function drawTank(g, { words, say, narrow }, { half, y }, { x, limit, layers }, i) {
  const down = layers.length === 0;
  drawPath(g, "wall", `M${x - half - 2} ${y(limit)}V${y(0) - 8}q0 10 10 10h${2 * half - 16}q10 0 10 -10V${y(limit)}`, "fl-regions-tank", { opacity: down ? 0.3 : 1 });
  markEach(g, "layers", layers.filter(([from, to]) => to > from), (layer, [from, to, hue]) => {
    const height = y(from) - y(to);
    const text = hue === "failed" ? words.late : say(words.rate, { n: to - from });
    drawRect(layer, "load", { x: x - half + 2, y: y(to), width: 2 * half - 4, height: Math.max(1, height - 2), rx: 7 }, `fl-regions-load fl-hue-${hue}`);
    centered(layer, "share", [x, y(to) + height / 2 + 4], height > 17 ? text : "", "fl-big");
  });
  markIf(g, "down", down, (group) => {
    drawLoss(group, "loss", x, y(50) - 12, 16);
    centered(group, "text", [x, y(50) + 28], words.down, "fl-big fl-soft");
  });
  centered(g, "name", [x, y(0) + 27], say(words.region, { n: i + 1 }), "fl-big");
  const place = narrow ? [x, y(0) + 47, "middle"] : [x + half + 12, y(limit) + 5, "start"];
  textAt(g, "limit", place, down ? "" : say(words.limit, { n: limit }), "fl-big fl-soft");
  mark(g, "path", "levels", { d: down ? "" : `M${x - half} ${y(limit) - 1}h${2 * half + 8}`, stroke: "var(--fl-text-2)", "stroke-dasharray": "4 4" });
}

// A stream along the path `d` that carries a `share` of one region's `normal` load. Its rate is written at `label`.
function drawStream(g, { d, share, hue, label }, { words, say }, { time, normalLoad }) {
  const dots = { "stroke-dasharray": `0 ${13 / share}`, "stroke-dashoffset": -FLOW_PX * time };
  centered(g, "rate", label ?? [0, 0], label && time ? say(words.rate, { n: Math.round(normalLoad * share) }) : "", "fl-big");
  drawPath(g, "pipe", d, `fl-regions-pipe fl-hue-${hue}`, { "stroke-width": 6 + 16 * share });
  drawPath(g, "flow", d, `fl-regions-flow fl-hue-${hue}`, { "stroke-width": 4 + 6 * share, ...dots });
}

function drawTanks(g, { designs: [, active], step }, ctx) {
  const { words, say, narrow } = ctx;
  const time = ctx.revealed ? ctx.time : 0;
  const sample = Math.floor(time / step);
  const perPercent = 100 / active.capacity[0];  // requests per second in 1% of all traffic
  const reached = scale(sample, sample + 1, active.reached[sample], active.reached[sample + 1] ?? 100)(time / step);
  const served = active.served[sample] ? Math.min(reached, active.capacity[sample]) : 0;  // 0 if all time out
  const [middle, room] = [ctx.width / 2, narrow ? ctx.width : ctx.width - 200];
  const [centers, half] = [[middle - 0.27 * room, middle + 0.27 * room], room / 7.4];
  const y = scale(0, Math.max(110, perPercent * active.capacity.at(-1)), TANK.floor, TANK.top);
  const [load, limit] = [reached, active.capacity[sample]].map((share) => Math.round(perPercent * share));
  const normalLoad = Math.round(50 * perPercent);
  const localLoad = Math.round(normalLoad * Math.min(1, limit / load));
  const [failedOver, inlet] = [Math.min(1, load / normalLoad - 1), centers[1] - half / 2];
  const outlet = centers[0] - failedOver * (narrow ? 22 : half);
  const detour = `M${centers[0] + room / 6} ${TANK.taps}q0 18 18 18H${inlet - 14}q14 0 14 14V${y(limit) - 12}`;
  const overflow = `M${centers[1] - half - 8} ${y(limit)}Q${middle} ${y(limit) - 14} ${middle} ${y(60)}V${y(0) - 68}`;
  const streams = [
    { d: vLine(outlet, TANK.taps, y(100) - 12), share: 1 - failedOver, hue: time ? "failed" : 5, label: [outlet - 34, 148] },
    { d: detour, share: failedOver, hue: 5, label: [middle + 8, 121] },
    { d: vLine(centers[1], TANK.taps, y(limit) - 12), share: 1, hue: 1, label: [centers[1] + 34, 148] },
    { d: overflow, share: Math.min(1, (load - limit) / normalLoad), hue: "failed" },
  ];
  markEach(g, "streams", streams.filter(({ share }) => share > 0.01), (group, stream) => drawStream(group, stream, ctx, { time, normalLoad }));
  const success = time ? [failedOver * served / reached, served / reached] : [1, 1];
  marks(g, "users", indices(2 * USERS), String, (user, n) => {
    const [home, seat] = [n % 2, Math.floor(n / 2)];
    const person = groupAt(user, "person", centers[home] + (seat - (USERS - 1) / 2) * room / 15, 90);
    drawShape(person, { shape: "client", hue: home ? 1 : 5, down: seat < Math.round(USERS * (1 - success[home])) }, Math.min(20, room / 22));
  });
  centered(g, "clock", [middle, 20], time ? say(words.after, { n: clockOf(time * 60) }) : words.before, "fl-big fl-soft");
  const rate = say(words.served, { n: ctx.number(served), served: Math.round(perPercent * served), all: Math.round(100 * perPercent) });
  centered(g, "success", [middle, 52], ctx.step?.final && ctx.arrived ? rate : "", narrow ? "fl-big" : "fl-huge");
  const handling = words[ctx.params.sheds ? "rejected" : "queued"];
  const excess = load > limit ? [say(words.rate, { n: load - limit }), handling] : [];
  markEach(g, "excess", excess, (row, text, i) => centered(row, "text", [middle, y(0) - 38 + 22 * i], text, `fl-wrong ${labelFont(ctx)}`));
  const layers = served ? [[0, localLoad, 1], [localLoad, Math.min(load, limit), 5]] : [[0, limit, "failed"]];
  const tanks = [{ x: centers[0], limit: 100, layers: time ? [] : [[0, localLoad, 5]] }, { x: centers[1], limit, layers }];
  markEach(g, "tanks", tanks, (group, tank, i) => drawTank(group, ctx, { half, y }, tank, i));
}

function drawDesign(g, design, i, ctx) {
  const { x, words, say, number, time, view: { step }, simple } = ctx;
  const [start, end] = x.range;
  const [top, bottom] = [i * LANE_PX + 22, (i + 1) * LANE_PX - 14];
  const y = scale(0, Y_MAX_PERCENT, bottom, top);
  const curve = (shares) => shares.map((share, n) => [x(n * step), y(share)]);
  const area = { x: start, y: y(100), width: end - start, height: bottom - y(100) };
  textAt(g, "name", { y: top - 6 }, design.name, "fl-big");
  axisY(g, "y", y, { x: start, values: [0, 50, 100], format: (n) => say(words.percent, { n }) });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const label = (key, text, at, baseline, className) => textAt(answer, key, [clamp(at, start, end - measure.big(text) - 8), baseline], text, className);
  drawRect(answer, "missed", area, "fl-regions-missed");
  drawPath(answer, "served", `${line([[start, bottom], ...curve(design.served), [end, bottom]])}z`, "fl-regions-answered");
  drawPath(answer, "capacity", simple ? "" : line(curve(design.capacity)), "fl-regions-capacity");
  label("lost", say(words.lost, { n: number(design.missed, 1) }), start + 6, y(100) - 8, "fl-strong fl-wrong");
  label("answered", `✓ ${words.answered}`, end, bottom - 8, "fl-strong");
  label("servers", design.scaled && !ctx.narrow && simple ? `← ${words.servers}` : "", x(design.scaled) + 4, y(100) + 16, null);
  const successRate = design.served[Math.round(time / step)];
  const current = say(words.now, { share: number(successRate), n: number(time, 1) });
  label("current", simple ? "" : current, end, top - 6, null);
  if (!simple) drawCapacity(g, ctx, design.name, y);
  cover(ctx, { ...area, parent: g });
}

// A drag handle for the surviving capacity. It would give away some answers, so it's hidden until the prediction.
function drawCapacity(parent, ctx, name, y) {
  const { words, params, say } = ctx;
  const value = params.ready_percent;
  const at = [round(ctx.x(0) + GRIP_X), round(y(value))];
  textAt(parent, "carries-text", [at[0] + 22, Math.max(at[1], y(100)) + 18], say(words.carries, { n: value }), "fl-strong fl-halo fl-answer");
  const knob = mark(parent, "g", "carries", { transform: `translate(${at})` });
  knob.flClass = "fl-handle fl-answer fl-regions-knob";
  drawRect(knob, "target", { x: -20, y: -12, width: 40, height: 24 }, "fl-target");
  drawRect(knob, "grip", { x: -16, y: -4, width: 32, height: 8, rx: 4 }, "fl-grip");
  const label = say(words.carry, { name });
  dragControl(ctx, knob, "ready_percent", { label, text: say(words.percent, { n: value }), at: (_px, py) => y.invert(py) });
}

export const picture = {
  height: (_width, _view, ctx) => (ctx.narrow && showsTanks(ctx) ? 378 : 2 * LANE_PX - 4),
  left: (_width, { narrow, simple }) => (narrow || simple ? 48 : 110),
  timeline,
  cursor: (_view, ctx) => (showsTanks(ctx) ? [0, 0] : [46, 2 * LANE_PX - 6]),
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
  tick(view, ctx) {
    const designs = ctx.simple && ctx.asked() === "help" ? view.cures : view.designs;
    markIf(ctx.svg, "scene", showsTanks(ctx), (g) => drawTanks(g, view, ctx));
    marks(ctx.svg, "designs", showsTanks(ctx) ? [] : designs, (_design, i) => `${i} ${ctx.simple}`, (g, design, i) => drawDesign(g, design, i, ctx));
  },
};

// Above, one time line: copies from the moment that they hold to the moment from which they are of use, pieces of log, and the
// incident. Below, what it costs, enlarged: lost work to the left of the incident, the downtime with its parts to the right. A solid
// bar is this incident, a dashed one the worst, the bracket above them what was promised.

import { axisX, cover, draggableMoment, hatch, line, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const NAMES = 72;
const LINE = { handle: 24, copies: 48, lane: 17, log: 88, cost: 108, axis: 132 };
const COST = { top: 172, title: 206, promise: 227, bracket: 238, bar: 248, height: 24, phases: 286, row: 22 };
const HEIGHT = COST.phases + 5 * COST.row + 4;
const LOOKS = { notice: 0, decide: 1, restore: 3, replay: 0, check: 6 };  // as in the other panels of recoveries

// ---- the time line

function drawCopies(view, ctx, x) {
  const lanes = Math.max(1, Math.ceil((view.copies[0][1] - view.copies[0][0]) / (view.copies[1]?.[0] || Infinity)));
  marks(mark(ctx.svg, "g", "copies"), "copies", view.copies, ([begin]) => begin, (g, [begin, ready], i) => {
    const y = LINE.copies + (i % lanes) * LINE.lane + (lanes > 1 ? 0 : LINE.lane / 2);
    const [from, to] = [round(x(begin)), round(x(Math.min(ready, view.end_h)))];
    const look = begin > view.at_h ? " fl-objectives-later" : ready >= view.at_h ? " fl-objectives-open" : "";
    mark(g, "rect", "bar", { x: from, y: y - 6, width: Math.max(1, to - from - 1), height: 12, class: `fl-objectives-copy${look}` });
    mark(g, "path", "holds", { d: SHAPES.dot(from, y, 5), class: `fl-objectives-holds${look}` });
    const restored = begin === view.copy_h;
    mark(g, "path", "lit", { d: restored ? `M${from} ${y - 7}H${to}V${y + 7}H${from}z` : "", class: "fl-answer fl-objectives-lit" });
  });
}

function drawLog(view, ctx, x) {
  const { log_every_h: every, at_h: at } = view;
  const group = mark(ctx.svg, "g", "log");
  mark(group, "text", "name", { x: 0, y: LINE.log + 5, class: "fl-strong" }, every ? ctx.words.log : "");
  const times = every >= 0.25 ? Array.from({ length: Math.ceil(at / every - 1e-9) }, (_one, i) => x(i * every)) : [];
  const dense = every && !times.length ? `M${x(0)} ${LINE.log}H${round(x(at))}` : "";  // a tick for each minute would be one band
  mark(group, "path", "ticks", { d: times.map((at_px) => `M${round(at_px)} ${LINE.log - 5}v10`).join(""), class: "fl-objectives-tick" });
  mark(group, "path", "dense", { d: dense, class: "fl-objectives-dense" });
}

// Where the incident lies.
function drawIncident(ctx, x) {
  const { words, say, params: { at } } = ctx;
  const group = mark(ctx.svg, "g", "incident");
  const text = say(words.hour, { n: ctx.number(at, 1) });
  const here = round(x(at));
  mark(group, "line", "line", { x1: here, x2: here, y1: LINE.handle, y2: LINE.axis, class: "fl-objectives-incident" });
  draggableMoment(ctx, group, "at", { x, y: LINE.handle, label: words.incident, text });
}

// ---- what it costs; `way` is -1 to the left of the incident and 1 to its right

function drawSide(g, one, { way, middle, room, ctx, title }) {
  const length = scale(0, Math.max(one.promise_h, one.worst_h, one.h) * 1.04, 0, room);
  const box = (hours) => ({ x: round(way < 0 ? middle - length(hours) : middle), width: round(length(hours)) });
  const words = { x: middle + way * 8, "text-anchor": way < 0 ? "end" : "start" };
  // On a phone, each text takes two lines, and both grow upward.
  const write = (key, lines, y, look) => marks(g, key, lines.toReversed(), (_line, i) => i, (row, text, i) => mark(row, "text", "line", { ...words, y: y - 17 * i, class: `fl-halo ${look}` }, text));
  const promise = `${one.always ? "✓" : "✗"} ${one.promise}`;
  const titles = ctx.narrow ? [ctx.say(title, { span: "" }).trim(), one.text] : [ctx.say(title, { span: one.text })];
  write("title", titles, COST.title - (ctx.narrow ? 15 : 0), `fl-big ${one.kept ? "" : "fl-wrong"}`);
  write("promise", ctx.narrow ? promise.split(/ (?=\()/) : [promise], COST.promise, `fl-strong ${one.always ? "fl-good" : "fl-wrong"}`);
  mark(g, "rect", "worst", { ...box(one.worst_h), y: COST.bar, height: COST.height, class: "fl-objectives-worst" });
  mark(g, "rect", "bar", { ...box(one.h), y: COST.bar, height: COST.height, class: way < 0 ? "fl-objectives-lost" : "fl-objectives-away" });
  mark(g, "rect", "hatch", { ...box(one.h), y: COST.bar, height: COST.height, fill: way < 0 ? hatch(ctx, "lost") : "none" });
  const end = round(middle + way * length(one.promise_h));
  mark(g, "path", "bracket", { d: `M${middle + way * 4} ${COST.bracket + 6}v-6H${end}v6`, class: "fl-objectives-bracket" });
  mark(g, "path", "limit", { d: `M${end} ${COST.bracket + 6}V${COST.bar + COST.height + 6}`, class: "fl-objectives-limit" });
  return length;
}

function drawPhases(g, view, { middle, length, ctx }) {
  let before = 0;
  marks(g, "phases", view.phases.filter(([, hours]) => hours), ([name]) => name, (one, [name, hours, text], i) => {
    const y = COST.phases + i * COST.row;
    const [from, width] = [round(middle + length(before)), Math.max(1.5, round(length(hours)))];
    before += hours;
    mark(one, "rect", "bar", { x: from, y, width, height: 15, class: `fl-band fl-objectives-phase fl-band-${LOOKS[name]}` });
    const told = `${ctx.words.phases[name]}: ${text}`;
    const after = from + width + 6 + widthOf(told) <= ctx.width;
    const inside = !after && from - (ctx.narrow ? 0 : middle) < widthOf(told) + 6;
    mark(one, "text", "text", { x: after ? from + width + 6 : inside ? from + 6 : from - 6, y: y + 12, "text-anchor": after || inside ? "start" : "end", class: inside ? null : "fl-halo" }, told);
  });
}

function drawCost(view, ctx, x) {
  const { words } = ctx;
  const middle = round(ctx.width * (ctx.narrow ? 0.5 : 0.45));
  const g = mark(ctx.svg, "g", "cost", { class: "fl-answer" });
  for (const key of ["zoom-lost", "zoom-away"]) mark(g, "path", key, { class: `fl-objectives-${key}` });  // below all that follows
  const lost = drawSide(mark(g, "g", "loss"), view.loss, { way: -1, middle, room: middle - 2, ctx, title: words.lost });
  const away = drawSide(mark(g, "g", "downtime"), view.downtime, { way: 1, middle, room: ctx.width - middle - 2, ctx, title: words.away });
  mark(g, "path", "here", { d: `M${middle} ${COST.title - (ctx.narrow ? 44 : 14)}V${COST.bar + COST.height + 6}`, class: "fl-objectives-incident" });
  drawPhases(mark(g, "g", "parts"), view, { middle, length: away, ctx });
  const back = Math.min(view.end_h, view.at_h + view.downtime.h);
  // Each side is enlarged as much as its promise needs.
  const zoom = (key, from, to, below) => mark(g, "path", key, { d: `${line([[x(from), LINE.cost + 12], [x(to), LINE.cost + 12], [middle, COST.bar], [below, COST.bar]])}z` });
  zoom("zoom-lost", view.state_h, view.at_h, middle - lost(view.loss.h));
  zoom("zoom-away", back, view.at_h, middle + away(view.downtime.h));
  mark(g, "rect", "lost", { x: round(x(view.state_h)), y: LINE.cost, width: Math.max(1.5, round(x(view.at_h) - x(view.state_h))), height: 12, class: "fl-objectives-lost" });
  mark(g, "rect", "away", { x: round(x(view.at_h)), y: LINE.cost, width: Math.max(1.5, round(x(back) - x(view.at_h))), height: 12, class: "fl-objectives-away" });
  const below = COST.phases + view.phases.filter(([, hours]) => hours).length * COST.row;
  const [left, top, anchor] = ctx.narrow ? [0, below, "start"] : [middle - 8, COST.phases, "end"];
  marks(g, "restored", view.restored, (_text, i) => i, (one, text, i) => mark(one, "text", "text", { x: left, y: top + 16 + i * 18, "text-anchor": anchor }, text));
}

export const picture = {
  height: (_width, _view, { narrow }) => HEIGHT + (narrow ? 36 : 0),

  draw(view, ctx) {
    const x = scale(0, view.end_h, ctx.narrow ? widthOf(ctx.words.copies, 600) + 12 : NAMES, ctx.width - 12);
    mark(ctx.svg, "text", "copies-name", { x: 0, y: LINE.copies + LINE.lane / 2 + 4, class: "fl-strong" }, ctx.words.copies);
    axisX(ctx.svg, "hours", x, { y: LINE.axis, label: "", values: [0, 12, 24, 36, 48, 60, 72], format: (h) => ctx.say(ctx.words.hours, { n: h }), grid: LINE.axis - LINE.copies + 8 });
    drawCost(view, ctx, x);
    drawCopies(view, ctx, x);
    drawLog(view, ctx, x);
    drawIncident(ctx, x);
    cover(ctx, { x: 1, y: COST.top - 12, width: ctx.width - 2, height: ctx.height - COST.top + 10 });
  },
};

// Draws two replicas, each with a clock, and the writes that travel between them. `view.runs` has a run per conflict
// resolution strategy. The scene shows the one in question, and Explore lists the values under all three.

import { callout } from "../kit/callout.js";
import { drawShape } from "../kit/cluster/view.js";
import { drawPath, drawRect, footnote, groupAt, groupIf, moveTo, sayNumber, textAt, timeOfDay, vLine } from "../kit/shorthands.js";
import { clamp, draggable, mark, marks, round, scale } from "../kit/drawing.js";

const STRATEGY_PX = 21;
// `dial` and `store` are the radii of a replica's clock and database, which is at `y` and `inset` from the side.
const WIDE = { height: 322, dial: 34, store: 62, y: 205, inset: 80, clockShift: -18, verdict: 66 };
const STACKED = { height: 444, dial: 20, store: 46, y: 162, inset: 58, clockShift: 0, verdict: 440 };
const REPLICAS = { A: { hue: 1, sign: -1 }, B: { hue: 2, sign: 1 } };  // `sign` is -1 on the left and 1 on the right
const runInQuestion = (view, ctx) => view.runs.find(({ method }) => method === ctx.question().name);
const isStacked = (ctx) => ctx.width < 560;
const sizesOf = (ctx) => (isStacked(ctx) ? STACKED : WIDE);

function drawReplica(g, name, { ctx, run, now, middle }) {
  const { values, held: writers } = run.rows.findLast(({ at_s }) => at_s <= now);
  const skew = name === "B" ? ctx.params.skew : 0;
  const { dial, store, y, inset, clockShift } = sizesOf(ctx);
  moveTo(g, middle + REPLICAS[name].sign * (middle - inset), 0);
  textAt(g, "name", { y: isStacked(ctx) ? 15 : y + store + 22 }, ctx.say(ctx.words.replica, { name }), "fl-big");
  const time = groupAt(g, "time", 0, clockShift);
  const clock = groupAt(time, "clock", 0, 26 + dial, { class: `fl-resolution-clock fl-hue-${REPLICAS[name].hue}` });
  mark(clock, "circle", "face", { r: dial });
  mark(clock, "circle", "ticks", { r: dial - 6, pathLength: 60, "stroke-dasharray": "0.6 4.4" });
  mark(clock, "path", "hand", { d: vLine(0, 4, 9 - dial), transform: `rotate(${round(6 * (now + skew))})` });
  textAt(time, "time", { y: 2 * dial + 65 }, timeOfDay(Math.floor(now) + skew), "fl-big fl-soft");
  const skewText = sayNumber(ctx, ctx.words.clocks[Math.sign(skew) + 1], Math.abs(skew), 1);
  textAt(time, "skew", { y: 2 * dial + 45 }, skewText, `fl-node-title ${skew ? "fl-wrong" : "fl-soft"}`);
  const hue = writers[name].length > 1 ? "ok" : REPLICAS[writers[name][0]]?.hue ?? 0;
  drawShape(groupAt(g, "store", 0, y), { shape: "database", text: values[name], hue }, store);
}

// On a phone, the wires hang below the replicas.
function drawWrite(g, name, { view, ctx, run, now, ended, middle, step }) {
  const { sign, hue } = REPLICAS[name];
  const [y, halfSpan] = isStacked(ctx) ? [312 + sign * 32, middle - 52 + sign * 12] : [WIDE.y + sign * 38, middle - 150];
  const [sent_s, arrival_s] = [view.writes_s[name], name === "A" ? view.heard_s : view.a_hears_s];
  const x = middle + sign * (halfSpan - (isStacked(ctx) ? 78 : 104)) * clamp(scale(sent_s, arrival_s, 1, -1)(now), -1, 1);
  const [sent, lost] = [now >= sent_s, ended && run.lost.includes(name)];
  const writeRow = run.rows.findIndex(({ what }) => what === `write_${name.toLowerCase()}`);
  const oldValue = Number(run.rows.slice(0, writeRow).findLast(({ at_s }) => at_s <= now).values[name]);
  const [start, end] = [middle + sign * halfSpan, middle - sign * halfSpan];
  const hanging = `M${start} 212V${y}H${end}V212m-7 8l7 -8l7 8`;
  const straight = `M${start} ${y}H${end}m${sign * 8} -7l${-sign * 8} 7l${sign * 8} 7`;
  drawPath(g, "wire", isStacked(ctx) ? hanging : straight, `fl-resolution-wire fl-hue-${hue}`);
  const highlighted = sent && !lost && (ended || step.sender === name);
  const message = groupAt(g, "letter", round(x), y, { class: `fl-node fl-hue-${hue}`, "data-lead": highlighted });
  const width = ctx.narrow ? 136 : 168;
  const update = `${name}: ${oldValue} + ${view.by[name]} = ${sent ? oldValue + view.by[name] : "?"}`;
  const note = sent && run.method === "lww" ? ctx.say(ctx.words.stamp, { time: timeOfDay(view.stamps_s[name]) }) : ctx.words.turns[name];
  drawRect(message, "box", { x: -width / 2, y: -28, width, height: 56, rx: 12, "stroke-dasharray": !sent && "6 5" }, "fl-node-shape");
  textAt(message, "value", { y: -7, "text-decoration": lost && "line-through" }, update, "fl-big");
  textAt(message, "note", { y: 16 }, note, "fl-big");
  const tip = { x, y: y + sign * 31, side: sign < 0 ? "above" : "below", tone: lost ? "failed" : "plain" };
  callout(ctx, g, "says", step.sender === name && ctx.arrived && step.says, tip);
}

function drawStrategy(g, { rows }, i, { view, ctx, now }) {
  const { values } = rows.findLast(({ at_s }) => at_s <= now);
  moveTo(g, 0, sizesOf(ctx).height + i * STRATEGY_PX);
  textAt(g, "title", [ctx.width / 2, 17], view.columns[i]);
  for (const [name, { sign }] of Object.entries(REPLICAS)) textAt(g, name, [ctx.width * (0.5 + sign * 0.39), 18], values[name], "fl-big");
}

export const picture = {
  height: (width, _view, ctx) => sizesOf({ width }).height + (ctx.simple ? 0 : 3 * STRATEGY_PX + 56),
  cursor: () => [0, 0],
  prepare(view, ctx) { view.guide = runInQuestion(view, ctx).guide; },
  tick(view, ctx) {
    const [run, now, middle] = [runInQuestion(view, ctx), ctx.revealed ? ctx.time : 0, ctx.width / 2];
    const ended = now >= ctx.spec.time.end_s;
    const scene = { view, ctx, run, now, ended, middle, step: ctx.step ?? (ended && run.guide.at(-1)) };
    const stage = mark(ctx.svg, "g", "stage", { "text-anchor": "middle" });
    marks(stage, "replicas", ["A", "B"], String, (g, name) => drawReplica(g, name, scene));
    const verdict = ended && !run.open ? ctx.say(ctx.words.result, { all: view.expected, value: run.value }) : "";
    textAt(stage, "verdict", [middle, sizesOf(ctx).verdict], verdict, `fl-huge ${run.lost.length ? "fl-wrong" : "fl-good"}`);
    marks(stage, "writes", ["A", "B"], String, (g, name) => drawWrite(g, name, scene));
    marks(stage, "strategies", ctx.simple ? [] : view.runs, ({ method }) => method, (g, run, i) => drawStrategy(g, run, i, scene));
    footnote(ctx, "relation", ctx.simple ? "" : ctx.words[view.relation], ctx.height - 42);
    const arrival = groupIf(ctx.svg, "arrival", !ctx.simple);
    textAt(arrival, "label", [ctx.x(view.heard_s) + 14, ctx.height - 6], "A → B", "fl-strong");
    const handle = mark(arrival, "circle", "handle", { cx: ctx.x(view.heard_s), cy: ctx.height - 10, r: 8 });
    handle.flClass = "fl-resolution-handle";
    draggable(handle, {
      label: ctx.words.handle, value: view.heard_s, min: view.range_s[0], max: view.range_s[1], step: 0.5,
      text: `${ctx.number(view.heard_s, 1)} ${ctx.spec.labels.seconds}`, at: ctx.x.invert, set: (value) => ctx.set("heard", value),
    });
  },
};

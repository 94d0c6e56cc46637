// Two replicas, each with a clock, and the writes that travel between them. Explore adds the values under all three strategies.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggable, mark, marks, paragraph, round, scale, setAttributes } from "../kit/drawing.js";

const STRATEGY_PX = 29;
const SIDES = { A: { hue: 1, sign: -1, y: 76 }, B: { hue: 2, sign: 1, y: 166 } };

const askedRun = (view, ctx) => view.runs.find(({ method }) => method === ctx.question().name);
const isStacked = (ctx) => ctx.width < 560;
const sceneHeight = (ctx) => (isStacked(ctx) ? 440 : 300);
// The run starts at noon.
const timeOf = (seconds) => new Date((12 * 3600 + seconds) * 1000).toISOString().slice(11, seconds % 1 ? 21 : 19);

function drawReplica(g, name, { view, ctx, run, now, card }) {
  const { values, held } = run.rows.findLast(({ at_s }) => at_s <= now);
  const [height, skew] = [isStacked(ctx) ? 190 : 292, name === "B" ? ctx.params.skew : 0];
  setAttributes(g, { transform: `translate(${ctx.width / 2 + SIDES[name].sign * (ctx.width - card - 2) / 2} 1)` });
  mark(g, "rect", "card", { x: -card / 2, width: card, height, rx: 12, class: "fl-card" });
  mark(g, "text", "name", { y: height * 0.115, class: "fl-big" }, ctx.say(ctx.words.replica, { name }));
  mark(g, "rect", "face", { x: 8 - card / 2, y: height * 0.26 - 18, width: card - 16, height: 36, rx: 18, class: "fl-resolution-face" });
  mark(g, "text", "clock", { y: height * 0.26 + 7, class: "fl-big fl-resolution-clock" }, timeOf(Math.floor(now) + skew));
  mark(g, "text", "skew", { y: height * 0.28 + 32, class: `fl-node-title ${skew ? "fl-wrong" : "fl-soft"}` }, ctx.say(ctx.words.clocks[Math.sign(skew) + 1], { n: ctx.number(Math.abs(skew), 1) }));
  const hue = held[name].length > 1 ? "ok" : SIDES[held[name][0]]?.hue ?? 0;
  drawShape(mark(g, "g", "store", { transform: `translate(0 ${height * 0.67})` }), { shape: "database", text: values[name], hue, lead: hue }, height * 0.16);
  mark(g, "text", "stamp", { y: height * 0.93, class: "fl-node-title" }, hue && run.method === "lww" ? ctx.say(ctx.words.stamp, { time: timeOf(view.stamps_s[held[name].at(-1)]) }) : "");
}

function drawLetter(g, name, { x, y, lead, note }, { view, run, now }) {
  const before = Number(run.rows[run.rows.findIndex(({ what }) => what === `write_${name.toLowerCase()}`) - 1].values[name]);
  const letter = mark(g, "g", name, { transform: `translate(${round(x)} ${y})`, class: `fl-node fl-hue-${SIDES[name].hue}`, "data-lead": lead });
  mark(letter, "rect", "box", { x: -70, y: -32, width: 140, height: 64, rx: 12, class: "fl-node-shape", "stroke-dasharray": !lead && "6 5" });
  mark(letter, "text", "value", { y: -4, class: "fl-big fl-resolution-sum" }, now >= view.writes_s[name] ? `${before} + ${view.by[name]} = ${before + view.by[name]}` : `+${view.by[name]}`);
  mark(letter, "text", "note", { y: 19, class: "fl-node-title" }, note);
}

function drawWrite(g, name, scene) {
  const { view, ctx, run, now, middle, reach, step } = scene;
  const { sign, y } = SIDES[name];
  const [sent_s, heard_s] = [view.writes_s[name], name === "A" ? view.heard_s : view.a_hears_s];
  const x = middle + sign * (reach - 88) * clamp(scale(sent_s, heard_s, 1, -1)(now), -1, 1);
  const lost = scene.ended && run.lost.includes(name);
  const note = now >= sent_s && run.method === "lww" ? ctx.say(ctx.words.stamp, { time: timeOf(view.stamps_s[name]) }) : ctx.words.turns[name];
  mark(g, "path", "wire", { d: `M${middle + sign * reach} ${y}H${middle - sign * reach}m${sign * 8} -7l${-sign * 8} 7l${sign * 8} 7`, class: "fl-resolution-wire" });
  drawLetter(g, name, { x, y, note, lead: now >= sent_s && !lost }, scene);
  callout(ctx, g, "says", step.sender === name && ctx.arrived && step.says, { x: middle + (x - middle) * 0.75, y: y + sign * 36, side: sign < 0 ? "above" : "below", tone: lost ? "failed" : "plain" });
}

// The writes in the order of `times`. The last one wins.
function drawOrder(g, times, i, scene) {
  const { ctx, run, middle, step } = scene;
  const y = isStacked(ctx) ? 64 + i * 104 : 50 + i * 132;
  mark(g, "text", "title", { x: middle, y: y - (isStacked(ctx) ? 42 : 47), class: "fl-big" }, ctx.words.orders[i]);
  mark(g, "path", "then", { d: `M${middle - 10} ${y}h20m-7 -7l7 7l-7 7`, class: "fl-resolution-wire" });
  ["A", "B"].sort((a, b) => times[a] - times[b]).forEach((name, k) => drawLetter(g, name, { x: middle - 88 + k * 176, y, lead: k === 1, note: `${name}, ${timeOf(times[name])}` }, scene));
  callout(ctx, g, "says", i && step.says, { x: middle + (run.lost.length ? -88 : 88), y: y + 36, side: "below", tone: run.lost.length ? "failed" : "ok" });
}

function drawStrategy(g, { rows }, i, { view, ctx, now }) {
  const { values } = rows.findLast(({ at_s }) => at_s <= now);
  setAttributes(g, { transform: `translate(0 ${sceneHeight(ctx) + i * STRATEGY_PX})` });
  mark(g, "rect", "card", { x: 1, width: ctx.width - 2, height: STRATEGY_PX - 4, rx: 8, class: "fl-card" });
  mark(g, "text", "title", { x: ctx.width / 2, y: 17 }, view.columns[i]);
  for (const [name, { sign }] of Object.entries(SIDES)) mark(g, "text", name, { x: ctx.width * (0.5 + sign * 0.39), y: 18, class: "fl-big" }, values[name]);
}

export const picture = {
  height: (width, _view, ctx) => sceneHeight({ width }) + (ctx.simple ? 0 : 3 * STRATEGY_PX + 56),
  cursor: () => [0, 0],
  prepare(view, ctx) { view.guide = askedRun(view, ctx).guide; },

  tick(view, ctx) {
    const [run, now, middle] = [askedRun(view, ctx), ctx.revealed ? ctx.time : 0, ctx.width / 2];
    const [card, reach, top] = isStacked(ctx) ? [middle - 7, middle - 4, 196] : [Math.min(164, middle - 162), Math.max(156, middle - 176), 26];
    const ended = now >= ctx.spec.time.end_s;
    const scene = { view, ctx, run, now, ended, middle, card, reach, step: ctx.step ?? (ended && run.guide.at(-1)) };
    const orders = ended && run.method === "lww" ? [view.writes_s, view.stamps_s] : [];
    const stage = mark(ctx.svg, "g", "stage", { "text-anchor": "middle" });
    marks(stage, "replicas", ["A", "B"], String, (g, name) => drawReplica(g, name, scene));
    const between = mark(stage, "g", "between", { transform: `translate(0 ${top})` });
    marks(between, "orders", orders, (_times, i) => i, (g, times, i) => drawOrder(g, times, i, scene));
    marks(between, "writes", orders.length ? [] : ["A", "B"], String, (g, name) => drawWrite(g, name, scene));
    marks(stage, "strategies", ctx.simple ? [] : view.runs, ({ method }) => method, (g, run, i) => drawStrategy(g, run, i, scene));
    paragraph(ctx.svg, "relation", ctx.simple ? "" : ctx.words[view.relation], { x: 0, y: ctx.height - 42, width: ctx.width, className: "fl-soft" });
    const arrival = mark(ctx.svg, "g", "arrival", { display: ctx.simple && "none" });
    mark(arrival, "text", "label", { x: ctx.x(view.heard_s) + 14, y: ctx.height - 6, class: "fl-strong" }, "A → B");
    const handle = mark(arrival, "circle", "handle", { cx: ctx.x(view.heard_s), cy: ctx.height - 10, r: 8 });
    handle.flClass = "fl-resolution-handle";
    draggable(handle, {
      label: ctx.words.handle, value: view.heard_s, min: view.range_s[0], max: view.range_s[1], step: 0.5, text: `${ctx.number(view.heard_s, 1)} ${ctx.spec.labels.seconds}`,
      at: ctx.x.invert, set: (value) => ctx.set("heard", value),
    });
  },
};

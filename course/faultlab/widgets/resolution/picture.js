// Two replicas, each with a clock, and the writes that travel between them. Explore adds the values under all three strategies.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggable, mark, marks, paragraph, round, scale, setAttributes } from "../kit/drawing.js";

const [SCENE_PX, STRATEGY_PX, DIAL_S] = [310, 29, 12];
const SIDES = { A: { hue: 1, sign: -1, y: 106 }, B: { hue: 2, sign: 1, y: 206 } };

const askedRun = (view, ctx) => view.runs.find(({ method }) => method === ctx.question().name);
const onDial = (seconds, r) => [Math.sin, (angle) => -Math.cos(angle)].map((f) => round(r * f(2 * Math.PI * seconds / DIAL_S)));

// The wedge between the hand and the true time is the skew.
function drawClock(g, now, skew, ctx) {
  const r = ctx.narrow ? 40 : 52;
  mark(g, "circle", "face", { r, class: "fl-resolution-face" });
  mark(g, "path", "skew", { d: `M0 0L${onDial(now, r - 2)}A${r - 2} ${r - 2} 0 0 ${Number(skew > 0)} ${onDial(now + skew, r - 2)}z`, class: "fl-resolution-skew" });
  mark(g, "path", "ticks", { d: Array.from({ length: DIAL_S }, (_tick, s) => `M${onDial(s, r - 6)}L${onDial(s, r - (s % 3 ? 9 : 13))}`).join(""), class: "fl-resolution-wire" });
  mark(g, "path", "hand", { d: `M0 0L${onDial(now + skew, r - 16)}M-2 0a2 2 0 1 0 0 -0.1`, class: "fl-resolution-face" });
  const [x, y] = onDial(now + skew, -r * 0.45);
  mark(g, "text", "reading", { x, y: y + 5, class: "fl-node-title" }, now > 0 && now < DIAL_S ? `${ctx.number(Math.floor(2 * (now + skew)) / 2, 1)} ${ctx.spec.labels.seconds}` : "");
  mark(g, "text", "label", { y: r + 23, class: `${ctx.narrow ? "fl-strong" : "fl-big"} ${skew ? "fl-wrong" : ""}` }, ctx.say(ctx.words.clocks[Math.sign(skew) + 1], { n: ctx.number(Math.abs(skew), 1) }));
}

function drawReplica(g, name, { ctx, run, now, card }) {
  const { values, held } = run.rows.findLast(({ at_s }) => at_s <= now);
  setAttributes(g, { transform: `translate(${ctx.width / 2 + SIDES[name].sign * (ctx.width - card - 2) / 2} 0)`, class: `fl-hue-${SIDES[name].hue}` });
  mark(g, "rect", "card", { x: -card / 2, y: 1, width: card, height: SCENE_PX - 6, rx: 12, class: "fl-card" });
  mark(g, "text", "name", { y: 29, class: "fl-big" }, ctx.say(ctx.words.replica, { name }));
  drawClock(mark(g, "g", "clock", { transform: "translate(0 98)" }), now, name === "B" ? ctx.params.skew : 0, ctx);
  const hue = held[name].length > 1 ? "ok" : SIDES[held[name][0]]?.hue ?? 0;
  drawShape(mark(g, "g", "store", { transform: "translate(0 242)" }), { shape: "database", text: values[name], hue, lead: hue }, ctx.narrow ? 36 : 46);
}

function drawWrite(g, name, { view, ctx, run, now, card }) {
  const { hue, sign, y } = SIDES[name];
  const [middle, reach, half] = [ctx.width / 2, ctx.width / 2 - card - 8, ctx.narrow ? 52 : 74];
  const [sent_s, heard_s] = [view.writes_s[name], name === "A" ? view.heard_s : view.a_hears_s];
  const x = round(middle + sign * (reach - half - 14) * clamp(scale(sent_s, heard_s, 1, -1)(now), -1, 1));
  const before = Number(run.rows[run.rows.findIndex(({ what }) => what === `write_${name.toLowerCase()}`) - 1].values[name]);
  const [sent, ended] = [now >= sent_s, now >= ctx.spec.time.end_s];
  const lost = ended && run.lost.includes(name);
  mark(g, "path", "wire", { d: `M${middle + sign * reach} ${y}H${middle - sign * reach}m${sign * 8} -7l${-sign * 8} 7l${sign * 8} 7`, class: "fl-resolution-wire" });
  const letter = mark(g, "g", "letter", { transform: `translate(${x} ${y})`, class: `fl-node fl-hue-${lost ? "failed" : hue}`, "data-lead": sent && !lost });
  mark(letter, "rect", "box", { x: -half, y: -36, width: 2 * half, height: 72, rx: 12, class: "fl-node-shape", "stroke-dasharray": (lost || !sent) && "6 5" });
  mark(letter, "text", "value", { y: -5, class: "fl-big fl-resolution-sum" }, sent ? `${before} + ${view.by[name]} = ${before + view.by[name]}` : `+${view.by[name]}`);
  mark(letter, "text", "stamp", { y: 21, class: ctx.narrow ? "fl-strong" : "fl-big" }, sent && run.method === "lww" ? ctx.say(ctx.words.stamp, { n: ctx.number(view.stamps_s[name], 1) }) : ctx.words.turns[name]);
  const step = ctx.step ?? (ended && run.guide.at(-1));
  const place = { x: middle + (x - middle) * (ctx.narrow ? 0 : 0.75), y: y + sign * 41, side: sign < 0 ? "above" : "below", width: 2 * reach, tone: lost ? "failed" : "plain" };
  callout(ctx, g, "says", step.sender === name && ctx.arrived ? step.says : "", place);
  mark(g, "text", "total", { x: middle, y: SCENE_PX / 2 + 8 - sign * 122, class: "fl-huge fl-wrong", style: ctx.narrow && "font-size: 20px" }, lost ? ctx.say(ctx.words.expected, { value: run.value, n: view.total }) : "");
}

function drawStrategy(g, { rows }, i, { view, ctx, now }) {
  const { values } = rows.findLast(({ at_s }) => at_s <= now);
  setAttributes(g, { transform: `translate(0 ${SCENE_PX + i * STRATEGY_PX})` });
  mark(g, "rect", "card", { x: 1, width: ctx.width - 2, height: STRATEGY_PX - 4, rx: 8, class: "fl-card" });
  mark(g, "text", "title", { x: ctx.width / 2, y: 17 }, view.columns[i]);
  for (const [name, { sign }] of Object.entries(SIDES)) mark(g, "text", name, { x: ctx.width * (0.5 + sign * 0.39), y: 18, class: "fl-big" }, values[name]);
}

export const picture = {
  height: (_width, _view, ctx) => SCENE_PX + (ctx.simple ? 0 : 3 * STRATEGY_PX + 56),
  cursor: () => [0, 0],
  prepare(view, ctx) { view.guide = askedRun(view, ctx).guide; },

  tick(view, ctx) {
    const scene = { view, ctx, run: askedRun(view, ctx), now: ctx.revealed ? ctx.time : 0, card: ctx.narrow ? 98 : ctx.width * 0.22 };
    const stage = mark(ctx.svg, "g", "stage", { "text-anchor": "middle" });
    marks(stage, "replicas", ["A", "B"], String, (g, name) => drawReplica(g, name, scene));
    marks(stage, "writes", ["A", "B"], String, (g, name) => drawWrite(g, name, scene));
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

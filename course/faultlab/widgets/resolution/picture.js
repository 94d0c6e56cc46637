// What replicas A and B hold over time, and the writes between them. The opening view shows only the strategy in question.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clamp, draggable, line, mark, marks, paragraph, scale, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

// The middle of each replica's band, half of its height, and the height of one strategy.
const LARGE = { A: 88, B: 246, half: 28, pitch: 330 };
const SMALL = { A: 48, B: 102, half: 11, pitch: 136 };

const askedRun = (view, ctx) => view.runs.find(({ method }) => method === ctx.question().name);

function drawReplica(g, name, run, { view, ctx, size }) {
  const { x, words } = ctx;
  const side = name === "A" ? -1 : 1;
  setAttributes(g, { transform: `translate(0 ${size[name]})` });
  drawShape(mark(g, "g", "node", { transform: "translate(22 0)" }), { shape: "database", text: name, hue: 1 }, ctx.simple ? 20 : 14);
  const now = ctx.step ? ctx.time : view.end_s;
  const changes = run.rows.filter((row, i) => row.at_s <= now && row.values[name] !== run.rows[i - 1]?.values[name]);
  let parts = changes.map((row, i) => [x(row.at_s), x(changes[i + 1]?.at_s ?? now), row.values[name].replaceAll(" ", "")]);
  const at = x(view.writes_s[name]);
  if (!ctx.revealed) parts = [[x(0), Math.min(at, x(view.heard_s)), parts[0][2]], [Math.min(at, x(view.heard_s)), x(view.end_s), "?"]];
  const lost = ctx.revealed && run.lost.includes(name) && now > view.end_s - 1;
  marks(g, "values", parts, (_part, i) => i, (part, [from, to, value]) => {
    const hue = lost && from === at ? "failed" : Number(value !== "?");
    mark(part, "rect", "box", { x: from, y: -size.half, width: to - from, height: 2 * size.half, rx: 10, class: `fl-node-shape fl-resolution-value fl-hue-${hue}` });
    mark(part, "text", "word", { x: (from + to) / 2, y: 5, "text-anchor": "middle", class: "fl-strong" }, widthOf(value, 600) < to - from ? value : "");
  });
  const text = ctx.say(lost ? words.lost : words.writes, { n: view.by[name], clock: ctx.revealed || name === "A" ? ctx.number(view.stamps_s[name], 1) : "?" });
  const half = widthOf(text, 600) / 2 + 6;
  const write = mark(g, "g", "write", { display: now < view.writes_s[name] && "none" });
  mark(write, "path", "sign", { d: SHAPES[lost ? "cross" : "dot"](at, side * size.half, 5), class: lost ? "fl-node-cross" : "fl-resolution-write" });
  mark(write, "text", "stamp", { x: clamp(at, half, ctx.width - half), y: side * (size.half * 1.3 + 11) + 5, "text-anchor": "middle", class: lost ? "fl-strong fl-wrong" : "fl-strong" }, text);
  const skewed = ctx.simple && view.stamps_s[name] !== view.writes_s[name];
  mark(write, "text", "real", { x: at, y: size.half + 44, "text-anchor": "middle" }, skewed ? ctx.say(words.real, { at: view.writes_s[name] }) : "");
}

function drawRun(g, run, i, { view, ctx, size }) {
  setAttributes(g, { transform: `translate(0 ${i * size.pitch})` });
  mark(g, "text", "title", { y: 13, class: "fl-strong" }, view.columns[view.runs.indexOf(run)]);
  marks(g, "replicas", ["A", "B"], (name) => name, (row, name) => drawReplica(row, name, run, { view, ctx, size }));
  const [a, b] = [size.A + size.half, size.B - size.half];
  const arrows = [[view.writes_s.A, a, view.heard_s, b], [view.writes_s.B, b, view.a_hears_s, a]];
  if (view.settles && run.method === "siblings") arrows.push([view.settles[0], a, view.settles[1], b]);
  const now = ctx.step ? ctx.time : view.end_s;
  marks(g, "arrows", arrows.filter(([from]) => from < now), (_arrow, k) => k, (arrow, [from, y1, to, y2]) => {
    const tip = Math.min(now, to);
    mark(arrow, "path", "line", { d: line([[ctx.x(from), y1], [ctx.x(tip), scale(from, to, y1, y2)(tip)]]), class: "fl-resolution-arrow", "marker-end": arrowHead(ctx, "plain") });
  });
  mark(g, "text", "label", { x: ctx.x((view.writes_s.A + view.heard_s) / 2), y: (a + b) / 2 + 22, "text-anchor": "end", class: "fl-soft" }, ctx.simple && now > view.writes_s.B ? ctx.words.replication : "");
  const expected = ctx.step?.final && run.lost.length ? ctx.say(ctx.words.expected, { n: view.total }) : "";
  mark(g, "text", "expected", { x: ctx.x(view.end_s) - 4, y: ctx.narrow ? 32 : b - 10, "text-anchor": "end", class: "fl-big fl-wrong" }, expected);
}

export const picture = {
  height: (_width, _view, ctx) => (ctx.simple ? LARGE.pitch : 3 * SMALL.pitch + (ctx.narrow ? 36 : 18)),
  left: 50,
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [20, 3 * SMALL.pitch]),
  prepare(view, ctx) { view.guide = askedRun(view, ctx).guide; },

  tick(view, ctx) {
    const [runs, size] = ctx.simple ? [[askedRun(view, ctx)], LARGE] : [view.runs, SMALL];
    marks(ctx.svg, "runs", runs, (_run, i) => i, (g, run, i) => drawRun(g, run, i, { view, ctx, size }));
    paragraph(ctx.svg, "relation", ctx.simple ? "" : ctx.words[view.relation], { x: 0, y: 3 * size.pitch + 13, width: ctx.width, className: "fl-soft" });
    const handle = mark(ctx.svg, "circle", "handle", { cx: ctx.x(view.heard_s), cy: size.B - size.half, r: 8, display: ctx.simple && "none" });
    handle.flClass = "fl-resolution-handle";
    draggable(handle, {
      label: ctx.words.handle, value: view.heard_s, min: view.range_s[0], max: view.range_s[1], step: 0.5, text: `${ctx.number(view.heard_s, 1)} ${ctx.spec.labels.seconds}`,
      at: ctx.x.invert, set: (value) => ctx.set("heard", value),
    });
  },
};

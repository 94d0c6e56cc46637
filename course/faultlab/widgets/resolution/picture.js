// What replicas A and B hold over time, and the writes between them. The opening view shows only the strategy in question.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, band, clamp, draggable, line, mark, marks, paragraph, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

// The middle of each replica's band, half of its height, and the height of one strategy.
const LARGE = { A: 84, B: 240, half: 24, pitch: 310 };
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
  if (!ctx.revealed) parts = [[x(0), x(view.writes_s.A), parts[0][2]], [x(view.writes_s.A), x(view.end_s), "?"]];
  const known = [...new Set(run.rows.flatMap(({ values }) => [values.A, values.B]))].slice(1).map((value) => value.replaceAll(" ", ""));
  band(g, "values", parts, { y: -size.half, height: 2 * size.half, known });
  const lost = ctx.revealed && run.lost.includes(name) && now > view.end_s - 1;
  const text = ctx.say(lost ? words.lost : words.writes, { n: view.by[name], clock: ctx.number(view.stamps_s[name], 1) });
  const half = widthOf(text, 600) / 2 + 6;
  const write = mark(g, "g", "write", { display: now < view.writes_s[name] && "none" });
  mark(write, "path", "sign", { d: SHAPES[lost ? "cross" : "dot"](at, side * size.half, 5), class: lost ? "fl-node-cross" : "fl-resolution-write" });
  mark(write, "text", "stamp", { x: clamp(at, half, ctx.width - half), y: side * (size.half * 1.4 + 10) + 5, "data-spot": lost && "lost", "text-anchor": "middle", class: lost ? "fl-strong fl-wrong" : "fl-strong" }, text);
}

function drawRun(g, run, i, { view, ctx, size }) {
  setAttributes(g, { transform: `translate(0 ${i * size.pitch})` });
  mark(g, "text", "title", { y: 13, class: "fl-strong" }, view.columns[view.runs.indexOf(run)]);
  marks(g, "replicas", ["A", "B"], (name) => name, (row, name) => drawReplica(row, name, run, { view, ctx, size }));
  const [a, b] = [size.A + size.half, size.B - size.half];
  const arrows = [[view.writes_s.A, a, view.heard_s, b], [view.writes_s.B, b, view.a_hears_s, a]];
  if (view.settles && run.method === "siblings") arrows.push([view.settles[0], a, view.settles[1], b]);
  marks(g, "arrows", arrows, (_arrow, k) => k, (arrow, [from, y1, to, y2]) =>
    mark(arrow, "path", "line", { d: line([[ctx.x(from), y1], [ctx.x(to), y2]]), class: "fl-resolution-arrow", "marker-end": arrowHead(ctx, "plain") }));
  mark(g, "text", "label", { x: ctx.x((view.writes_s.A + view.heard_s) / 2), y: (a + b) / 2 + 18, "text-anchor": "end", class: "fl-soft fl-halo" }, ctx.simple ? ctx.words.replication : "");
}

export const picture = {
  height: (_width, _view, ctx) => (ctx.simple ? LARGE.pitch : 3 * SMALL.pitch + (ctx.narrow ? 36 : 18)),
  left: 50,
  cursor: (_view, ctx) => (ctx.simple ? [LARGE.A - LARGE.half - 1, LARGE.B + LARGE.half + 1] : [20, 3 * SMALL.pitch]),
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

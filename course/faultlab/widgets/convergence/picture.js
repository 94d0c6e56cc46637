// The picture of convergence: a band for each replica, of what it shows, with the messages that brought something new; and below, on
// the same time, how many different states there are, and when two replicas had received the same and showed different things.

import { arrowHead, band, clamp, cover, draggable, fitting, grip, hatch, line, mark, marks, paragraph, round, scale, setAttributes, widthOf } from "../kit/drawing.js";

const LEFT = 164;
const CUT = { height: 16 };
const ROWS = { room: 232, most: 76, height: 20 };
const CURVE = { height: 44 };
const UNEQUAL = { height: 14 };
// The y of each part. On a phone, labels go above their charts, and the replicas' values get a list of their own.
const WIDE = { cut: 4, rows: 44, lid: 278, states: 300, curve: 284, unequalLabel: 350, unequal: 344, moments: 394, pair: 428, height: 448 };
const NARROW = { cut: 22, rows: 64, lid: 280, states: 356, curve: 364, unequalLabel: 428, unequal: 436, moments: 474, pair: 530, height: 586 };
const layoutOf = (ctx) => (ctx.narrow ? NARROW : WIDE);
const labelWidth = (ctx) => (ctx.narrow ? ctx.width : LEFT - 12);

const rowY = (view, ctx, i) => layoutOf(ctx).rows + i * Math.min(ROWS.most, ROWS.room / view.names.length);
const rowOf = (view, ctx, name) => rowY(view, ctx, view.names.indexOf(name));
const control = (ctx, name) => ctx.spec.controls.find((one) => one.name === name);

// ---- what the learner writes

function actions(view, ctx) {
  const { words, say } = ctx;
  const { writes } = ctx.params;
  const write = (at) => () => {
    const wanted = ctx.revealed ? ctx.time : Math.max(0, ...writes.map((item) => item.s)) + 1;  // before the bet there is no cursor
    let s = clamp(Math.round(wanted / view.step_s) * view.step_s, 0, view.end_s);
    while (s < view.end_s && writes.some((item) => item.at === at && Math.abs(item.s - s) < 0.5)) s += 0.5;
    const value = Math.max(0, ...writes.map((item) => item.value)) + 1;
    ctx.chosen = writes.length;
    ctx.set("writes", [...writes, { at, s: Math.min(s, view.end_s), value: Math.min(99, value) }]);
  };
  const none = !writes.length;
  return [
    { key: "write", title: words.write },
    { key: "at", buttons: view.names.map((at) => ({ key: at, text: at, label: say(words.write_at, { at }), disabled: writes.length >= view.max, act: write(at) })) },
    { key: "less", buttons: [
      { key: "remove", text: words.remove, disabled: none, act: () => remove(ctx, ctx.chosen ?? writes.length - 1) },
      { key: "clear", text: ctx.spec.labels.clear, disabled: none, act: () => ctx.set("writes", []) },
    ] },
  ];
}

function remove(ctx, index) {
  ctx.chosen = null;
  ctx.set("writes", ctx.params.writes.filter((_item, i) => i !== index));
}

function drawWrite(g, item, view, ctx) {
  g.flClass = `fl-convergence-write${ctx.chosen === item.index ? " fl-convergence-chosen" : ""}`;
  setAttributes(g, { transform: `translate(${round(ctx.x(item.s))} ${rowOf(view, ctx, item.at)})` });
  mark(g, "rect", "target", { x: -9, y: -20, width: 18, height: 22, class: "fl-target" });
  mark(g, "path", "sign", { d: "M-5 -7h10l-5 8z" });
  mark(g, "text", "value", { x: 0, y: -9, "text-anchor": "middle", class: "fl-strong fl-halo" }, String(item.value));
  draggable(g, {
    label: ctx.say(ctx.words.moment, { value: item.value, at: item.at }), value: item.s, min: 0, max: view.end_s, step: view.step_s,
    text: `${ctx.number(item.s, 2)} ${ctx.spec.labels.seconds}`, at: (px) => ctx.x.invert(px),
    set(s) { ctx.chosen = item.index; ctx.set("writes", ctx.params.writes.map((one, i) => (i === item.index ? { ...one, s } : one))); },
  });
  g.flGone = () => remove(ctx, item.index);
  g.flChosen = () => { if (ctx.chosen !== item.index) { ctx.chosen = item.index; ctx.redraw(); } };
  if (g.flListens) return;
  g.flListens = true;
  g.addEventListener("keydown", (event) => { if (event.key === "Delete" || event.key === "Backspace") g.flGone(); });
  g.addEventListener("focus", () => g.flChosen());
}

// ---- the cut: from when to when is dragged above the rows

function drawCut(view, ctx) {
  const { x, words } = ctx;
  const { cut_from: from, cut_to: to } = ctx.params;
  const top = layoutOf(ctx).cut;
  const group = mark(ctx.svg, "g", "cut");
  const [start, end] = [round(x(from)), round(x(Math.max(from, to)))];
  const middle = (rowY(view, ctx, Math.floor(view.names.length / 2) - 1) + ROWS.height + rowY(view, ctx, Math.floor(view.names.length / 2))) / 2;
  mark(group, "rect", "time", { x: start, y: top, width: end - start, height: rowY(view, ctx, view.names.length - 1) + ROWS.height - top, class: "fl-convergence-cut" });
  mark(group, "line", "wall", { x1: start, x2: end, y1: middle, y2: middle, class: "fl-convergence-wall" });
  const title = ctx.narrow && !view.cut ? "" : words.cut;  // the hint names the partition too, and needs the whole line
  mark(group, "text", "name", { x: 0, y: top + (ctx.narrow ? -9 : 13), class: "fl-strong" }, title);
  mark(group, "rect", "band", { x: start, y: top, width: end - start, height: CUT.height, fill: hatch(ctx, "cut"), class: "fl-convergence-hatched" });
  const text = view.cut ? `${view.cut.one} | ${view.cut.other}` : words.no_cut;
  const after = end + 34 + widthOf(text) < ctx.width;
  const [left, y] = ctx.narrow ? [title ? widthOf(title, 600) + 10 : 0, top - 9] : [after ? end + 32 : start - 12 - widthOf(text), top + 13];
  mark(group, "text", "word", { x: left, y, class: "fl-soft" }, text);
  const apart = Math.max(0, 18 - (end - start));  // the grips of a short cut stand apart, so that each can be taken
  for (const [name, value, place, min] of [["cut_from", from, start, 0], ["cut_to", Math.max(from, to), end + apart, from]]) {
    const { label, step, unit } = control(ctx, name);
    const text = `${ctx.number(value, 1)} ${unit}`;
    draggable(grip(group, name, place, top + CUT.height / 2, CUT.height + 4), {
      label, value, min, max: view.end_s, step, text, at: (px) => x.invert(px),
      set(s) {
        if (s > ctx.params.cut_to) ctx.set("cut_to", s);  // the beginning takes the end along
        ctx.set(name, s);
      },
    });
  }
}

// ---- the rows

function drawRows(view, ctx) {
  const { x } = ctx;
  const group = mark(ctx.svg, "g", "rows");
  marks(group, "lanes", view.names, (name) => name, (g, name, i) => {
    mark(g, "text", "name", { x: 0, y: rowY(view, ctx, i) + 15, class: "fl-big" }, name);
    mark(g, "rect", "lane", { x: x(0), y: rowY(view, ctx, i), width: x(view.end_s) - x(0), height: ROWS.height, class: "fl-band" });
  });
  const answer = mark(group, "g", "answer", { class: "fl-answer" });
  marks(answer, "shown", view.names, (name) => name, (g, name, i) => {
    const parts = view.bands[name].map(({ from_s, to_s, shown }) => [x(from_s), x(to_s), shown || ctx.words.nothing]);
    band(g, "parts", parts, { y: rowY(view, ctx, i), height: ROWS.height, known: view.states });
  });
  // From the edge of the one band to the edge of the other.
  marks(answer, "tells", view.tells, (_one, i) => i, (g, one) => {
    const [a, b] = [rowOf(view, ctx, one.from), rowOf(view, ctx, one.to)];
    const [y1, y2] = b > a ? [a + ROWS.height, b] : [a, b + ROWS.height];
    mark(g, "line", "line", { x1: round(x(one.sent_s)), y1, x2: round(x(one.at_s)), y2, class: "fl-convergence-tells", "marker-end": arrowHead(ctx, "plain") });
  });
  drawPair(answer, view, ctx);
  marks(group, "writes", view.writes, (item) => item.index, (g, item) => drawWrite(g, item, view, ctx));
}

// Two replicas that have received the same: = in the same state, ≠ in different ones.
function drawPair(parent, { pair, ...view }, ctx) {
  const group = mark(parent, "g", "pair", { display: pair ? null : "none", class: pair?.good ? "fl-convergence-good" : "fl-convergence-bad" });
  if (!pair) return;
  const x = round(ctx.x(pair.at_s));
  const ends = pair.names.map((name) => rowOf(view, ctx, name) + ROWS.height / 2);
  mark(group, "line", "line", { x1: x, x2: x, y1: ends[0], y2: ends[1] });
  ends.forEach((y, i) => {
    mark(group, "circle", `ring${i}`, { cx: x, cy: y, r: 8 });
    mark(group, "path", `sign${i}`, { d: `M-4 -2h8m-8 4h8${pair.good ? "" : "M3 -5.5L-3 5.5"}`, transform: `translate(${x} ${y})` });
  });
}

// ---- below them: different states, same updates in different states, and the moments that count

function drawStates(view, ctx) {
  const { x, words, say } = ctx;
  const tops = layoutOf(ctx);
  const bottom = tops.curve + CURVE.height;
  const y = scale(0, view.names.length, bottom, tops.curve);
  const group = mark(ctx.svg, "g", "states", { class: "fl-answer" });
  mark(group, "line", "ground", { x1: x(0), x2: x(view.end_s), y1: bottom, y2: bottom, class: "fl-tick" });
  const points = view.curve.flatMap(([at, count], i) => [[x(at), y(count)], [x(view.curve[i + 1]?.[0] ?? view.end_s), y(count)]]);
  mark(group, "path", "line", { d: line(points), class: "fl-convergence-curve" });
  mark(group, "line", "base", { x1: x(0), x2: x(view.end_s), y1: tops.unequal + UNEQUAL.height, y2: tops.unequal + UNEQUAL.height, class: "fl-tick" });
  marks(group, "bars", view.unequal, (_span, i) => i, (g, [from, to]) => mark(g, "rect", "bar", {
    x: round(x(from)), y: tops.unequal, width: Math.max(1, round(x(to) - x(from))), height: UNEQUAL.height, fill: hatch(ctx, "unequal"), class: "fl-convergence-bar",
  }));
  drawMoments(group, view, ctx);
  paragraph(group, "unequal", say(words.unequal, { s: ctx.number(view.unequal_s, 1) }), { x: 0, y: tops.unequalLabel, width: labelWidth(ctx), className: "fl-halo" });
  const sign = { true: "=", false: "≠" }[view.pair?.good] ?? "";
  mark(group, "text", "sign", { x: 0, y: tops.pair, class: `fl-big ${view.pair?.good ? "fl-good" : "fl-wrong"}` }, sign);
  paragraph(group, "pair", view.pair?.text ?? "", { x: 18, y: tops.pair, width: ctx.width - 18 });
}

// Each moment has a line down the curve; what it means stands below, beside a piece of that line.
function drawMoments(parent, view, ctx) {
  const { words, say } = ctx;
  const told = (text, s) => say(text, { s: ctx.number(s, 1) });
  const moments = [
    ["last", view.last_write_s, words.last_write, ""],
    ["delivered", view.delivered_s, words.delivered, words.not_delivered],
    ["converged", view.converged_s, words.converged, told(words.not_converged, view.end_s)],
  ];
  const tops = layoutOf(ctx);
  let [left, y] = [0, tops.moments];
  marks(parent, "moments", moments, ([key]) => key, (g, [key, at, text, never]) => {
    const said = at === null ? never : told(text, at);
    const x = round(ctx.x(at ?? 0));
    const wide = said ? widthOf(said, key === "converged" ? 600 : 400) + 12 : 0;
    if (left + wide > ctx.width) [left, y] = [0, y + 16];
    mark(g, "path", "line", { d: at === null ? "" : `M${x} ${tops.curve - 4}V${tops.unequal + UNEQUAL.height}`, class: `fl-convergence-at fl-convergence-${key}` });
    mark(g, "path", "sample", { d: at === null ? "" : `M${left + 4} ${y - 11}v14`, class: `fl-convergence-at fl-convergence-${key}` });
    mark(g, "text", "word", { x: left + 12, y, class: key === "converged" ? `fl-strong${at === null ? " fl-wrong" : ""}` : "fl-soft" }, said);
    left += wide + 16;
  });
}

export const picture = {
  height: (_width, _view, ctx) => layoutOf(ctx).height,
  left: (_width, ctx) => (ctx.narrow ? 24 : LEFT),
  actions,
  cursor: (_view, ctx) => [layoutOf(ctx).rows - 4, layoutOf(ctx).unequal + UNEQUAL.height],

  draw(view, ctx) {
    drawCut(view, ctx);
    drawRows(view, ctx);
    drawStates(view, ctx);
    const { lid } = layoutOf(ctx);
    cover(ctx, { x: 0, y: lid, width: ctx.width, height: ctx.height - lid - 4 });
  },

  // What each replica shows at the cursor, and how many different things that are.
  tick(view, ctx) {
    const at = (list, from) => list.findLast((one) => from(one) <= ctx.time + 1e-9) ?? list[0];
    const group = mark(ctx.svg, "g", "now", { class: "fl-answer" });
    marks(group, "shown", view.names, (name) => name, (g, name, i) => {
      const { shown } = at(view.bands[name], (part) => part.from_s);
      const value = shown || ctx.words.nothing;
      const [x, y, text] = ctx.narrow ? [(i % 2) * ctx.width / 2, NARROW.lid + 18 + (i >> 1) * 17, `${name}: ${value}`] : [20, rowY(view, ctx, i) + 15, value];
      mark(g, "text", "value", { x, y, class: shown ? "fl-strong" : "fl-soft", "data-abridged": true }, fitting(text, ctx.narrow ? ctx.width / 2 - 8 : LEFT - 32, 600));
    });
    paragraph(group, "states", ctx.say(ctx.words.states, { n: at(view.curve, ([s]) => s)[1] }), { x: 0, y: layoutOf(ctx).states, width: labelWidth(ctx), className: "fl-strong" });
  },

  restart(ctx) { ctx.chosen = null; },
};

// Draws each replica's value over time as a band (`view.bands`), with an arrow for each gossip message that changed a replica
// (`view.tells`).

import { drawShape, zigzag } from "../kit/cluster/view.js";
import { centered, controlOf, drawPath, drawRect, groupIf, indices, markEach, markIf, measure,
  moveTo, remember, rightAligned, textAt } from "../kit/shorthands.js";
import { arrowHead, axisX, clamp, draggable, fitting, grip, hueClass, mark, marks, round, scale,
  setAttributes, shapes, ticks, widthOf } from "../kit/drawing.js";

const HEIGHT = 340;
const HANDLES = { top: 22, height: 16 };
const ROWS = { top: 58, bottom: 238, height: 34 };  // `bottom` is the top of the last row, unless the view overrides it
const extraHeight = (view) => 45 * Math.max(0, view.names.length - 4);
const rowY = (view, i) => ROWS.top + i * ((view.bottom ?? ROWS.bottom + extraHeight(view)) - ROWS.top) / (view.names.length - 1);
const replicaY = (view, name) => rowY(view, view.names.indexOf(name));
const valueHue = (view, value) => (value ? view.states.length - view.states.indexOf(value) : 0);  // 1 for the newest
const valueAt = (view, name, time) => view.bands[name].findLast((part) => part.from_s <= time + 1e-9).shown;

function actions(view, ctx) {
  const { words, say } = ctx;
  const { writes } = ctx.params;
  const write = (at) => () => {
    const wanted = ctx.revealed ? ctx.time : Math.max(0, ...writes.map((item) => item.s)) + 1;  // there's no cursor until the prediction
    let s = clamp(Math.round(wanted / view.step_s) * view.step_s, 0, view.end_s);
    while (s < view.end_s && writes.some((item) => item.at === at && Math.abs(item.s - s) < 0.5)) s += 0.5;
    const value = Math.max(0, ...writes.map((item) => item.value)) + 1;
    ctx.chosen = writes.length;
    ctx.set("writes", [...writes, { at, s: Math.min(s, view.end_s), value: Math.min(99, value) }]);
  };
  const disabled = writes.length >= view.max;
  return [
    { key: "write", title: words.write },
    { key: "at", buttons: view.names.map((at) => ({ key: at, text: at, label: say(words.write_at, { at }), disabled, act: write(at) })) },
    { key: "less", buttons: [
      { key: "remove", text: words.remove, disabled: !writes.length, act: () => removeWrite(ctx, ctx.chosen ?? writes.length - 1) },
      { key: "clear", text: ctx.spec.labels.clear, disabled: !writes.length, act: () => ctx.set("writes", []) },
    ] },
  ];
}

function removeWrite(ctx, index) {
  ctx.chosen = null;
  ctx.set("writes", ctx.params.writes.filter((_item, i) => i !== index));
}

function drawWrite(g, write, view, ctx) {
  const text = ctx.say(ctx.words.wrote, write);
  const crowded = view.writes.some((other) => other !== write && other.at === write.at && Math.abs(ctx.x(other.s) - ctx.x(write.s)) < measure.bold(text) + 2);
  g.flClass = `${hueClass(valueHue(view, valueAt(view, write.at, write.s)))} fl-convergence-write${ctx.chosen === write.index ? " fl-convergence-chosen" : ""}`;
  moveTo(g, round(ctx.x(write.s)), replicaY(view, write.at));
  drawRect(g, "target", { x: -9, y: -20, width: 18, height: 22 }, "fl-target");
  mark(g, "path", "sign", { d: "M-5 -7h10l-5 8z" });
  centered(g, "value", [0, -12], crowded ? String(write.value) : text, "fl-strong fl-halo");
  if (ctx.simple) return setAttributes(g, { class: g.flClass });
  draggable(g, {
    label: ctx.say(ctx.words.moment, { value: write.value, at: write.at }), value: write.s, min: 0, max: view.end_s, step: view.step_s,
    text: `${ctx.number(write.s, 2)} ${ctx.spec.labels.seconds}`, at: ctx.x.invert,
    set(s) { ctx.chosen = write.index; ctx.set("writes", ctx.params.writes.map((w, i) => (i === write.index ? { ...w, s } : w))); },
  });
  g.onkeydown = ({ key }) => { if (key === "Delete" || key === "Backspace") removeWrite(ctx, write.index); };
  g.onfocus = () => { if (ctx.chosen !== write.index) remember(ctx, { chosen: write.index }); };
}

// The partition, with handles above the rows to drag its start and end.
function drawPartition(svg, view, ctx) {
  const { x, words, simple } = ctx;
  const { cut_from: from, cut_to: to } = ctx.params;
  const { top } = HANDLES;
  const group = mark(svg, "g", "cut");
  const [start, end] = [round(x(from)), round(x(Math.max(from, to)))];
  const rowsAbove = Math.floor(view.names.length / 2);
  const middle = (rowY(view, rowsAbove - 1) + ROWS.height + rowY(view, rowsAbove)) / 2;
  drawRect(group, "time", { x: start, y: top, width: end - start, height: rowY(view, view.names.length - 1) + ROWS.height - top }, "fl-convergence-cut");
  drawPath(group, "wall", view.cut ? zigzag([{ x: start, y: middle }, { x: Math.max(end, start + 9), y: middle }]) : "", "fl-barrier");
  const text = view.cut ? `${words.cut}: ${view.cut.one} | ${view.cut.other}` : words.no_cut;
  textAt(group, "word", [clamp(start, 0, ctx.width - widthOf(text)), top - 8], view.cut || !simple ? text : "", view.cut ? "fl-wrong" : "fl-soft");
  const grips = groupIf(group, "grips", !simple);
  const spacing = Math.max(0, 18 - (end - start));  // keeps a short partition's handles from overlapping
  for (const [name, value, handleX, min] of [["cut_from", from, start, 0], ["cut_to", Math.max(from, to), end + spacing, from]]) {
    const { label, step, unit } = controlOf(ctx, name);
    const text = `${ctx.number(value, 1)} ${unit}`;
    draggable(grip(grips, name, handleX, top + HANDLES.height / 2, HANDLES.height + 4), {
      label, value, min, max: view.end_s, step, text, at: x.invert,
      set(s) {
        if (s > ctx.params.cut_to) ctx.set("cut_to", s);  // dragging the start past the end moves both
        ctx.set(name, s);
      },
    });
  }
}

// A replica's empty lane, with a dot under it for each of its turns to gossip.
function drawLane(g, name, y, phase, { x, simple, params: { gossip } }) {
  const turns = indices(Math.ceil(x.domain[1] / gossip - phase)).map((k) => [x((k + phase) * gossip), y + ROWS.height + 5]);
  textAt(g, "name", [x(0) - 22, y + 22], name, "fl-big");
  drawRect(g, "lane", { x: x(0), y, width: x.range[1] - x(0), height: ROWS.height, rx: 8 }, "fl-convergence-cut");
  mark(g, "path", "turns", { d: shapes("dot", turns, simple ? 3.2 : 2.5), fill: "var(--fl-text-2)" });
}

function drawRows(svg, view, ctx, until = view.end_s) {
  const { x, simple } = ctx;
  drawPartition(svg, view, ctx);
  marks(svg, "lanes", view.names, String, (g, name, i) => drawLane(g, name, rowY(view, i), view.phases[i], ctx));
  const answer = mark(svg, "g", "answer", { class: simple ? null : "fl-answer" });
  markIf(answer, "verdict", until > view.last_write_s, (g) => drawVerdict(g, view, ctx, until));
  const bands = view.names.flatMap((name) => view.bands[name].map((part) => ({ ...part, y: replicaY(view, name) })));
  markEach(answer, "shown", bands.filter((part) => part.shown && part.from_s < until), (g, { from_s, to_s, shown, y }) => {
    const width = Math.max(1, x(Math.min(to_s, until)) - x(from_s) - 4);
    setAttributes(g, { class: `fl-entry ${hueClass(valueHue(view, shown))}`, "data-open": shown !== view.states.at(-1) });
    drawRect(g, "box", { x: x(from_s), y, width, height: ROWS.height, rx: 8 });
    centered(g, "word", [x(from_s) + width / 2, y + 22], measure.big(shown) < width + 2 ? shown : "", "fl-big");
  });
  // Arrows run between the facing edges of the two bands.
  markEach(answer, "tells", view.tells.filter((message) => message.sent_s < until), (g, message) => {
    const [fromY, toY] = [replicaY(view, message.from), replicaY(view, message.to)];
    const [y1, y2] = toY > fromY ? [fromY + ROWS.height, toY] : [fromY, toY + ROWS.height];
    const progress = Math.min(1, (until - message.sent_s) / (message.at_s - message.sent_s));
    const ends = { x1: round(x(message.sent_s)), y1, x2: round(x(Math.min(until, message.at_s))), y2: progress * (y2 - y1) + y1 };
    mark(g, "line", "line", { ...ends, class: "fl-convergence-tells", "marker-end": arrowHead(ctx, "plain") });
  });
  drawPair(answer, { ...view, pair: view.pair?.at_s <= until && view.pair }, ctx);
  marks(svg, "writes", view.writes, (item) => item.index, (g, item) => drawWrite(g, item, view, ctx));
}

// Links two replicas that have received the same updates, with = if their states match and ≠ if they don't.
function drawPair(parent, { pair, ...view }, ctx) {
  const group = mark(parent, "g", "pair", { "data-spot": "pair", display: pair ? null : "none", class: pair?.good ? "fl-convergence-good" : "fl-convergence-bad" });
  if (!pair) return;
  const x = round(ctx.x(pair.at_s));
  const ends = pair.names.map((name) => replicaY(view, name) + ROWS.height / 2);
  mark(group, "line", "line", { x1: x, x2: x, y1: ends[0], y2: ends[1] });
  ends.forEach((y, i) => {
    mark(group, "circle", `ring${i}`, { cx: x, cy: y, r: 8 });
    mark(group, "path", `sign${i}`, { d: `M-4 -2h8m-8 4h8${pair.good ? "" : "M3 -5.5L-3 5.5"}`, transform: `translate(${x} ${y})` });
  });
}

// The interval from the last write, or the end of a later partition, to convergence.
function drawVerdict(g, view, ctx, until) {
  const { converged_s: converged, end_s: end, last_write_s: lastWrite, cut } = view;
  const to = Math.min(until, converged ?? end);
  const from = Math.min(to, Math.max(lastWrite, cut?.to_s <= converged ? cut.to_s : 0));
  const y = replicaY(view, view.names.at(-1)) + ROWS.height + (ctx.simple ? 50 : 14);
  const finished = ctx.revealed && until >= (converged ?? end);
  const text = finished && converged === null ? ctx.words.not_converged : ctx.words.converged;
  const middle = clamp(ctx.x((from + to) / 2), ctx.x(0) + 60, ctx.width - measure.label(text) / 2);
  const result = converged === null ? "✗" : `${ctx.number(to - from, 1)} ${ctx.spec.labels.seconds}`;
  drawRect(g, "wait", { x: ctx.x(from) - 2, y: ROWS.top, width: ctx.x(to) - ctx.x(from), height: y - ROWS.top, fill: "var(--fl-line)", opacity: 0.2 });
  drawPath(g, "bracket", `M${ctx.x(from) - 2} ${y - 8}V${y}H${ctx.x(to) - 2}${finished ? "v-8" : "h14m-5 -4l5 4l-5 4"}`, "fl-convergence-bracket");
  centered(g, "took", [middle, y + 28], finished ? result : "?", "fl-huge");
  centered(g, "name", [middle, y + 47], text, "fl-node-title");
}

// The replicas and their rows up to the cursor, without the idle time after convergence.
function drawCloseUp(g, view, ctx) {
  const settled = ctx.revealed ? view.converged_s ?? Infinity : 0;
  const end = Math.min(view.end_s, Math.ceil(Math.max(settled, view.last_write_s + 1.5, view.cut?.to_s ?? 0) + 0.7));
  const opening = Math.min(end, ...view.writes.map(({ s }) => s + 0.5), ...view.tells.map((message) => message.sent_s), view.guide[0].at);
  const questionTime = ctx.asked() === "when" ? view.guide[0].at : 0;
  const time = clamp(ctx.revealed ? ctx.time : questionTime, ctx.revealed && ctx.step ? 0 : opening, end);
  const x = scale(0, end, ctx.narrow ? 38 : 96, ctx.width - 20);
  const rowsView = { ...view, bottom: ctx.height - 140 };
  marks(g, "replicas", ctx.narrow ? [] : view.names, String, (group, name, i) => {
    const shown = valueAt(view, name, time);
    const shape = { shape: "database", text: shown.length > 5 ? "" : shown, lead: shown === view.states.at(-1), hue: valueHue(view, shown) };
    moveTo(group, 36, rowY(rowsView, i) + ROWS.height / 2);
    drawShape(group, shape, Math.min(28, 84 / view.names.length));
  });
  // The legend goes under the axis if the verdict leaves room for it.
  const cornerY = view.cut ? 32 : 22;
  const legendAt = view.last_write_s > end / 2 ? [16, ctx.height - 44, null] : [ctx.width - 20, cornerY, "end"];
  textAt(g, "turn", legendAt, ctx.words.turn, "fl-node-title fl-soft");
  axisX(mark(g, "g", "axis"), "x", x, { y: ctx.height - 90, values: ticks(0, end, 5), format: (s) => `${ctx.number(s, s % 1 && 1)} ${ctx.spec.labels.seconds}` });
  drawRows(mark(g, "g", "rows"), rowsView, { ...ctx, x }, time);
}

// In Explore, writes out each replica's value at the cursor, because a short band has no room for it.
function drawValues(view, ctx) {
  marks(ctx.svg, "values", ctx.simple || !ctx.revealed ? [] : view.names, String, (g, name, i) => {
    const text = fitting(`${name} = ${valueAt(view, name, ctx.time) || ctx.words.nothing}`, 90);
    rightAligned(g, "value", { x: ctx.x(view.end_s), y: rowY(view, i) - 5, "data-abridged": true }, text, "fl-soft");
  });
}

export function picture() {
  let context;
  const run = {
    height: (_width, view, ctx) => HEIGHT + (ctx.simple ? 28 : extraHeight(view)),
    // The close-up has its own time axis.
    get cursor() { return !context?.simple && (() => [ROWS.top - 1, context.height]); },
    draw: (view, ctx) => marks(ctx.svg, "whole", ctx.simple ? [] : [view], () => "rows", (svg) => drawRows(svg, view, ctx)),
    tick(view, ctx) {
      drawValues(view, ctx);
      markIf(ctx.svg, "near", ctx.simple, (g) => drawCloseUp(g, view, ctx));
    },
  };
  return { left: 44, actions, views: { run }, build(panel) { context = panel.ctx; }, restart(ctx) { ctx.chosen = null; } };
}

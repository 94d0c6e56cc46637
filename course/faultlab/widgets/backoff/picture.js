// Draws two groups of clients (`view.sides`) contending for one database row, with a timeline of their waits and
// writes. The second view charts each strategy's delays (`view.waits`) and its cost as contention grows.

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { drawPath, drawRect, groupAt, groupIf, headingFont, indices, markByName, markScene, measure,
  secondsText, textAt, vLine } from "../kit/shorthands.js";
import { axisX, axisY, line, logScale, mark, marks, paragraph, round, scale, shapes, ticks,
  widthOf } from "../kit/drawing.js";

const FIRST_WRITES_S = 0.045;  // every client has made its first write by now
const IDLE_FRACTION = 0.05;  // of the time axis: a shorter pause doesn't count as idle
const CARD = { pad: 16, gap: 10, strip: 26, axis: 28, crowdTop: 44, crowdSize: 118 };
const CURVES = { left: 44, namesWidth: 112, delaysBottom: 156, costTop: 246, costBottom: 372, height: 408 };
// In a card, `row` places the database and its labels. `wrapPx` is the room for a heading's second line.
const WIDE = { height: 196, arcTop: 44, row: { y: 104, radius: 26, crossX: -52, cross: 11, nameY: 50 }, wrapPx: 0 };
const NARROW = { height: 236, arcTop: 122, row: { y: 58, radius: 16, crossX: -38, cross: 8, nameY: 33 }, wrapPx: 18 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];  // in the order of `spec.costs`
const SUCCESS_STROKE = { stroke: "var(--fl-ok)", "stroke-width": 1.6 };
const FIGURE = "m-7 -8a7 7 0 1 0 14 0a7 7 0 1 0 -14 0m-5 21a12 13 0 0 1 24 0z";  // a head and shoulders
const FIGURE_PX = 34;
const cardSizes = (ctx) => (ctx.narrow ? NARROW : WIDE);
const stripTop = (ctx) => cardSizes(ctx).height - CARD.axis - CARD.strip;
const upTo = (time, times) => times.filter((t) => t <= time + 1e-3);  // the margin allows for rounding
const label = (g, key, text, x, y, className = "fl-node-title", anchor = "middle") =>
  textAt(g, key, [round(x), y, anchor], text, className);

// A figure for each client, with the first `done` in green. One path per color keeps redraws cheap.
function drawCrowd(g, ctx, count, done, waitingColor) {
  const [width, height] = ctx.narrow ? [ctx.width - 112, 48] : [CARD.crowdSize, CARD.crowdSize];
  const rows = Math.round(Math.sqrt(count * height / width)) || 1;
  const columns = Math.ceil(count / rows);
  const pitch = Math.min(width / columns, height / rows);
  const center = (cell) => (cell + 0.5) * FIGURE_PX;
  const figures = indices(count).map((n) => `M${center(n % columns)} ${center(Math.floor(n / columns))}${FIGURE}`);
  const transform = `scale(${pitch / FIGURE_PX})`;
  mark(g, "path", "done", { d: figures.slice(0, done).join(""), transform, fill: "var(--fl-ok-text)" });
  mark(g, "path", "others", { d: figures.slice(done).join(""), transform, fill: waitingColor, "fill-opacity": 0.35 });
}

// The contested row. `state` names its label: "row", "conflict", or "idle".
function drawDatabase(g, { words, narrow, width }, state) {
  const { y, radius, crossX, cross, nameY } = cardSizes({ narrow }).row;
  const row = groupAt(g, "row", narrow ? width - 46 : 206, y);
  const arrow = narrow ? "M-46 0h24m-6 -5l6 5l-6 5" : "M-66 -40L-48 0L-66 40M-66 0h34m-6 -5l6 5l-6 5";
  drawShape(row, { shape: "database", hue: state === "idle" ? 3 : 1 }, radius);
  drawPath(row, "writes", state === "idle" ? "" : arrow, "fl-backoff-curve");
  drawLoss(groupIf(row, "clash", state === "conflict"), "loss", crossX, 0, cross);
  label(row, "name", words[state], 0, nameY, `fl-backoff-label ${state === "conflict" ? "fl-wrong" : ""}`);
}

// A group's write times, with its clients' `waits` and the database's idle `gaps` as [from, to] pairs.
function summarize(side, end) {
  const pairs = (times) => times.slice(1).map((to, n) => [times[n], to]);
  const writes = side.writes.flat().sort((a, b) => a - b);
  const gaps = pairs(writes).filter(([from, to]) => to - from > IDLE_FRACTION * end);
  return { writes, gaps, waits: side.writes.flatMap(pairs), successes: side.writes.map((times) => times.at(-1)) };
}

// An arc for each wait, drawn up to `time`. Longer waits rise higher, and a dot marks a client that's still waiting.
function drawArcs(g, view, ctx, waits, time) {
  const { x } = ctx;
  const floor = stripTop(ctx);
  const allWaits = waits.concat(...view.sides.map((side) => side.flHistory.waits));
  const longestS = allWaits.reduce((longest, [from, to]) => Math.max(longest, to - from), 0);
  const rise = scale(0, longestS, 0, floor - cardSizes(ctx).arcTop);
  const arcs = waits.filter(([from, to]) => from < time && x(to) - x(from) > 3).map(([from, to]) => {
    const progress = Math.min(1, (time - from) / (to - from));
    const [length, height] = [(x(to) - x(from)) * progress, rise(to - from) * progress];
    const control = [x(from) + length / 2, floor - 2 * height].map((px) => round(px));
    const head = [x(from) + length, floor - 4 * height * (1 - progress)].map((px) => round(px));
    return { head, isWaiting: progress < 1, d: `M${round(x(from))} ${floor}Q${control.join(" ")} ${head.join(" ")}` };
  });
  const dots = arcs.filter(({ isWaiting }) => isWaiting).map(({ head }) => head);
  drawPath(g, "arcs", arcs.map(({ d }) => d).join(""), "fl-backoff-arcs", { "data-few": waits.length < 20 });
  mark(g, "path", "waiting", { d: shapes("dot", dots, 2.6), fill: "var(--fl-accent-text)" });
}

// Before the run: the range of a late retry's delay, and what a few clients pick from it.
function drawDelayPreview(g, view, ctx, { bounds, runs }) {
  const { x, words } = ctx;
  const range = bounds.at(-1);
  const [left, right] = range.map((s) => x(Math.min(s, x.domain[1])));
  const seconds = [...new Set(range.map((s) => ctx.number(s, 2)))].join("–");
  const template = range.at(-1) === ctx.params.cap_ms / 1000 ? words.capped : words.delay;
  const text = ctx.say(template, { n: bounds.length, seconds });
  const y = stripTop(ctx);
  drawRect(g, "range", { x: left, y, width: Math.max(3, right - left), height: CARD.strip }, "fl-backoff-range");
  drawArcs(g, view, ctx, runs.map((waits) => [0, waits.at(-1)]), x.domain[1]);
  const textX = Math.min(right + 16, x.range[1] - measure.title(text));
  label(g, "name", text, textX, y - 10, "fl-node-title fl-halo", "start");
}

// The run up to `time`: the waits above a strip with the database's conflicts, successes, and idle periods.
function drawWrites(g, view, ctx, side, time) {
  const { x, words } = ctx;
  const { gaps, waits, successes } = side.flHistory;
  const y = stripTop(ctx);
  const stripes = (times, top) => upTo(time, times).map((t) => `M${round(x(t))} ${top}v${CARD.strip / 2}`).join("");
  marks(g, "gaps", gaps.filter(([from]) => from < time), ([from]) => from, (group, [from, to]) => {
    const width = x(Math.min(to, time)) - x(from);
    drawRect(group, "gap", { x: x(from), y, width, height: CARD.strip }, "fl-backoff-gap");
    label(group, "word", measure.title(words.idle) + 4 < width ? words.idle : "", x(from) + width / 2, y + 18);
  });
  drawArcs(g, view, ctx, waits, time);
  mark(g, "path", "conflicts", { d: stripes(waits.map(([from]) => from), y), stroke: "var(--fl-failed)" });
  mark(g, "path", "successes", { d: stripes(successes, y + CARD.strip / 2), ...SUCCESS_STROKE });
  const isStepSubject = ctx.arrived && view.sides["AB".indexOf(ctx.step?.group)] === side;
  const hasRoom = ctx.width - x(time) > 130;
  callout(ctx, g, "callout", isStepSubject && hasRoom && ctx.step.says, { x: x(time) + 8, y: y - 26, side: "right" });
}

// The quantity that the question asks about.
function drawHeadline(g, ctx, side, time, done) {
  const { words, width, narrow, view } = ctx;
  let [unit, value] = [words.won, `${done}`];
  if (["twenty", "each"].includes(ctx.asked())) {  // the questions about calls
    [unit, value] = [words.made, ctx.number(side.flHistory.writes.filter((t) => t <= time).length)];
  } else if (done === view.clients) [unit, value] = [words.done, secondsText(ctx, side.finish_s, 1)];
  const unitX = width - 22 - widthOf(value.replace(/\d/g, "0"), 700, 24);  // as zeros, so that the unit doesn't jitter
  label(g, "count", time ? value : "", width - CARD.pad, 32, "fl-huge", "end");
  label(g, "unit", time ? unit : "", unitX, 30, narrow ? "fl-soft" : "fl-backoff-label fl-soft", "end");
}

function drawGroup(g, view, ctx, side, i) {
  const { words, width, narrow, x } = ctx;
  const { height } = cardSizes(ctx);
  const time = ctx.revealed ? ctx.time : 0;
  const done = upTo(time, side.flHistory.successes).length;
  const rowState = side.flHistory.gaps.some(([from, to]) => from < time && time < to) ? "idle" : "row";
  const isConflict = time <= FIRST_WRITES_S && done > 0 && done < view.clients;
  const [shortName] = ctx.spec.costs[ctx.params["ab"[i]]] ?? [side.name];
  const name = measure.title(side.name) < width - 170 ? side.name : shortName;
  const waitingColor = isConflict ? "var(--fl-failed)" : "var(--fl-text-2)";
  const strip = { x: x(0), y: stripTop(ctx), width: x.range[1] - x(0), height: CARD.strip };
  drawRect(g, "card", { width, height, rx: 12 }, "fl-card");
  label(g, "name", `${"AB"[i]}: ${name}`, CARD.pad, 28, headingFont(ctx), "start");
  drawCrowd(groupAt(g, "crowd", CARD.pad, CARD.crowdTop), ctx, view.clients, done, waitingColor);
  drawDatabase(g, ctx, isConflict ? "conflict" : rowState);
  const crowdText = narrow ? "" : ctx.say(words.crowd, { n: view.clients });
  label(g, "clients", crowdText, CARD.pad, height - 15, "fl-backoff-label fl-soft", "start");
  drawRect(g, "strip", { ...strip, fill: "var(--fl-ground-2)", opacity: 0.6 });
  const values = ticks(...x.domain, narrow ? 5 : 8);
  axisX(g, "axis", x, { y: strip.y + strip.height, values, format: (n) => secondsText(ctx, n, 2) });
  markScene(g, "stage", Boolean(time === 0 && view.waits[i]), (group, isPreview) =>
    (isPreview ? drawDelayPreview(group, view, ctx, view.waits[i]) : drawWrites(group, view, ctx, side, time)));
  drawHeadline(g, ctx, side, time, done);
}

const run = {
  height: (_width, _view, ctx) => 2 * cardSizes(ctx).height + CARD.gap + 1,
  cursor: () => [0, 0],
  tick(view, ctx) {
    for (const side of view.sides) side.flHistory ??= summarize(side, view.time_end_s);
    const pitch = cardSizes(ctx).height + CARD.gap;
    view.sides.forEach((side, i) => drawGroup(groupAt(ctx.svg, `group-${i}`, 0, i * pitch), view, ctx, side, i));
  },
};

// The range that each strategy picks its delays from, and a few clients' actual delays.
function drawDelayCharts(g, view, ctx, bottom) {
  const halfWidth = ctx.width / 2;
  const charts = view.waits.map((waits, i) => ({ ...waits, i })).filter((side) => side.bounds);
  const longest = Math.max(0.001, ...charts.flatMap((side) => [...side.bounds, ...side.runs].flat()));
  const y = scale(0, longest, bottom, 58 + 2 * cardSizes(ctx).wrapPx);
  marks(g, "sides", charts, (side) => side.i, (group, { i, bounds, runs }) => {
    const className = `fl-backoff-${"AB"[i]}`;
    const x = scale(0.5, 10.5, i * halfWidth + CURVES.left, (i + 1) * halfWidth - 12);
    const lower = bounds.map(([shortestS], n) => [x(n + 1), y(shortestS)]);
    const upper = bounds.map(([, longestS], n) => [x(n + 1), y(longestS)]);
    const samples = runs.flatMap((waits) => waits.map((wait, n) => [x(n + 1), y(wait)]));
    axisX(group, "x", x, { y: bottom, label: ctx.words.attempt, values: [2, 4, 6, 8, 10] });
    axisY(group, "y", y, { x: x.range[0], label: ctx.words.waits, format: (v) => ctx.number(v, 3) });
    drawPath(group, "band", `${line([...upper, ...lower.reverse()])}z`, `fl-backoff-band ${className}`);
    drawPath(group, "longest", line(upper), `fl-backoff-curve ${className}`);
    drawPath(group, "drawn", shapes("dot", samples, ctx.narrow ? 3 : 4.5), `fl-backoff-drawn ${className}`);
    const heading = { x: i * halfWidth, y: 15, width: halfWidth - 10, className: `fl-strong ${className}` };
    paragraph(group, "name", `${ctx.words.groups[i]}: ${view.sides[i].name}`, heading);
  });
}

// Each strategy's cost with the published base and cap. A and B are in their hues, and the others are gray.
function drawCost(view, ctx, { key, domain: [low, high], left, right, offsetY }) {
  const g = groupAt(ctx.svg, key, 0, offsetY);
  const { contenders, costs } = ctx.spec;
  const x = scale(0, contenders.at(-1), left, right);
  const y = logScale(low, high, CURVES.costBottom, CURVES.costTop);
  const yTicks = [1, 10, 100, 1000].filter((tick) => low <= tick && tick <= high);
  axisX(g, "x", x, { y: CURVES.costBottom, label: ctx.words.clients, values: [0, 25, 50, 75, 100] });
  axisY(g, "y", y, { x: left, label: ctx.words[key], values: yTicks, format: (v) => ctx.number(v) });
  const chosen = [ctx.params.a, ctx.params.b];
  // Fixed delay and ±25% jitter nearly coincide with other curves, so they're shown only when chosen.
  const shown = Object.entries(costs)
    .filter(([name]) => chosen.includes(name) || !["fixed", "plus-minus"].includes(name))
    .map(([name, [shortName, calls, finish]]) => ({ name, shortName, values: { calls, finish }[key] }))
    .sort((a, b) => b.values.at(-1) - a.values.at(-1));
  let labelY = -Infinity;
  markByName(g, "curves", shown, (group, { name, shortName, values }) => {
    const className = `fl-backoff-${"AB"[chosen.indexOf(name)] ?? "other"}`;
    labelY = Math.max(labelY + 14, y(values.at(-1)) + 4);  // at least a line below the previous label
    const points = values.map((cost, i) => [x(contenders[i]), y(cost)]);
    const dashes = { "stroke-dasharray": DASHES[Object.keys(costs).indexOf(name)] };
    drawPath(group, "line", line(points), `fl-backoff-curve ${className}`, dashes);
    textAt(group, "name", [right + 6, round(labelY)], shortName, className);
  });
  const clientsX = round(x(Math.min(view.clients, contenders.at(-1))));
  drawPath(g, "now", vLine(clientsX, CURVES.costTop, CURVES.costBottom), "fl-backoff-most");
}

const curves = {
  height: (_width, _view, ctx) => CURVES.height + (ctx.narrow ? STACKED.finish : 0),
  cursor: false,
  draw(view, ctx) {
    const { width, narrow } = ctx;
    const fullWidth = { left: CURVES.left, right: width - CURVES.namesWidth, offsetY: 0 };
    const calls = narrow ? { offsetY: STACKED.calls } : { right: width / 2 - CURVES.namesWidth };
    const finish = narrow ? { offsetY: STACKED.finish } : { left: width / 2 + 34 };
    const footnoteAt = narrow ? { x: 0, y: CURVES.delaysBottom + 92 } : { x: CURVES.left, y: CURVES.delaysBottom + 54 };
    drawDelayCharts(mark(ctx.svg, "g", "waits"), view, ctx, CURVES.delaysBottom + 2 * cardSizes(ctx).wrapPx);
    paragraph(ctx.svg, "published", ctx.words.published, { ...footnoteAt, width, className: "fl-soft" });
    drawCost(view, ctx, { key: "calls", domain: [10, 3000], ...fullWidth, ...calls });
    drawCost(view, ctx, { key: "finish", domain: [0.2, 100], ...fullWidth, ...finish });
  },
};

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.narrow ? 20 : 262), right: 26 };

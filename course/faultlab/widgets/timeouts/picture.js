// Draws one request's attempts down a call chain (`view.spans`), above a latency histogram (`view.counts`) with a
// draggable timeout. The call tree also has its own view, with room for many attempts. A span is [depth, attempt,
// start, end, outcome, orphaned since or null], and its outcome is a(nswered), t(imed out), or f(ailed).

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { dragControl, drawPath, drawRect, groupAt, groupIf, headingFont, histogramPath, indices,
  markEach, measure, rightAligned, sayNumber, secondsText, sum, textAt, toneOf, trackDragging, vLine } from "../kit/shorthands.js";
import { axisX, axisY, clamp, cover, fitting, grip, hatch, inLines, line, logScale, mark, marks,
  paragraph, round, scale, SHAPES, shapes, ticks, widthOf } from "../kit/drawing.js";

const LEFT_PX = 132;
const RIGHT_PX = 14;
const TREE = { row: 31, words: 17, bracket: 27, legend: 38, marked: 5 };
const LATENCY = { above: 70, histogram: 66, gap: 24, strip: 38, axis: 20 };
// On a phone, each row of the tree has an extra line for its name, the legend and the histogram's title wrap, and the cost
// of a hung call goes under the chart.
const NARROW = { left: 46, name: 16, legend: 18, above: 44, costs: 20 };
const BIN_S = 0.01;  // the width of a bin in `view.counts`
const LATENCY_MIN_S = 0.01;
const LATENCY_MAX_S = 20;
const LINEAR_TO_S = 10;
const BARS_PER_DECADE = 20;
const RATE_MIN = 0.0001;  // the bottom of the logarithmic axis for the false timeout rate
const CURVE_SEGMENTS = 240;
const seconds = (ctx, n) => secondsText(ctx, n, 2);
const percent = (ctx, share, digits = 2) => sayNumber(ctx, ctx.words.percent, share * 100, digits);
const attemptsSuffix = (level) => (level.attempts > 1 ? ` × ${level.attempts}` : "");

// Draws a label to the right of `at`, or to the left if that's the only side with room on the scale `x`.
function labelBeside(parent, key, at, y, text, x, className = "fl-strong") {
  const [left, right] = x.range;
  const onLeft = at + 10 + measure.bold(text) > right && at - 10 - measure.bold(text) > left;
  textAt(parent, key, [at + (onLeft ? -9 : 9), y, onLeft ? "end" : "start"], text, `fl-halo ${className}`);
}

const phoneSpace = (ctx, part) => (ctx.narrow ? NARROW[part] : 0);

function treeFrame(view, ctx, row = TREE.row + phoneSpace(ctx, "name")) {
  // Don't rescale the axis during a drag, or the handle would move out from under the pointer.
  if (!ctx.dragging || !ctx.end) ctx.end = view.end_s;
  const [right, bottom] = [ctx.width - RIGHT_PX, view.levels.length * row];
  // Until the prediction, the names stay on the left, beside the bars.
  const stacked = ctx.narrow && ctx.revealed;
  const [left, name] = [stacked ? 4 : LEFT_PX, phoneSpace(ctx, "name")];
  return {
    x: scale(0, ctx.end, left, right), left, right, stacked, row, bottom,
    bar: row - TREE.words - name, axis: bottom + TREE.bracket, barTop: (depth) => depth * row + name + 15,
  };
}

// A level's attempts overlap when an orphan keeps running during the retry, so each span gets the first free lane.
function assignLanes(spans) {
  const laneEndsByDepth = new Map();
  return spans.map(([depth, , start, end]) => {
    const laneEnds = laneEndsByDepth.get(depth) ?? laneEndsByDepth.set(depth, []).get(depth);
    let lane = laneEnds.findIndex((until) => until <= start + 1e-9);
    if (lane < 0) lane = laneEnds.length;
    laneEnds[lane] = end;
    return lane;
  });
}

function drawTree(svg, view, ctx, frame) {
  const { x, right, stacked, row, bottom, axis } = frame;
  markEach(svg, "levels", view.levels, (g, level, depth) => {
    const middle = depth * row + 15;
    const limitText = sayNumber(ctx, ctx.words.timeout, level.timeout_s, 2) + attemptsSuffix(level);
    textAt(g, "name", [0, middle - 3], stacked ? "" : fitting(level.name, LEFT_PX - 6, 600), "fl-strong");
    textAt(g, "given", [0, middle + 12], stacked ? "" : limitText, "fl-soft");
  });
  const calls = mark(svg, "g", "calls", { class: "fl-answer" });
  const tickValues = ticks(0, ctx.end, 6);
  axisX(calls, "axis", x, { y: axis, values: tickValues, format: (v) => (v === tickValues.at(-1) ? seconds(ctx, v) : ctx.number(v, 2)), grid: axis });
  const deadline = ctx.params.propagate ? round(Math.min(x(view.levels[0].timeout_s), right)) : null;
  drawPath(calls, "deadline", deadline ? vLine(deadline, row, bottom) : "", "fl-timeouts-deadline");
  const spans = mark(calls, "g", "spans");
  const ends = drawSpans(spans, view, ctx, frame);
  markEach(calls, "limits", view.levels, (g, level, depth) => drawLimit(g, ctx, frame, level, depth));
  for (const [kind, shape, list] of [["answered", "dot", ends.a], ["error", "diamond", ends.f], ["gave-up", "box", ends.t]]) {
    drawPath(spans, kind, list.map(([px, py, r]) => SHAPES[shape](px, py, round(r))).join(""), `fl-timeouts-${kind}`);
  }
  drawWasted(calls, view, ctx, frame);
  drawLegend(calls, ctx, axis + TREE.legend);
  cover(ctx, { x: LEFT_PX, y: 0, width: right - LEFT_PX, height: bottom, parent: mark(svg, "g", "cover") });
}

function drawSpans(parent, view, ctx, { x, right, bar, barTop }) {
  const lanes = assignLanes(view.spans);
  const laneCounts = view.levels.map((_, depth) => 1 + Math.max(0, ...lanes.filter((_lane, i) => view.spans[i][0] === depth)));
  const ends = { a: [], t: [], f: [] };
  const labels = [];
  const bars = [];
  view.spans.forEach(([depth, attempt, start, end, outcome, orphanedAt], i) => {
    const height = bar / laneCounts[depth];
    const y = round(barTop(depth) + lanes[i] * height);
    const barHeight = round(Math.max(1.2, height - (laneCounts[depth] > 1 ? 1 : 0)));
    const [from, to] = [Math.min(x(start), right), Math.min(x(end), right)];
    const abandonedX = Math.min(orphanedAt === null ? to : x(orphanedAt), right);
    const innermost = depth === view.levels.length - 1;
    const tries = ctx.simple ? view.spans.slice(0, i + 1).filter(([level]) => level === depth).length : attempt;
    const activity = ctx.words[innermost ? "working" : "waiting"];
    const label = view.levels[depth].attempts > 1 ? ctx.say(ctx.words.attempt, { n: tries }) : activity;
    const box = (left, kind) => ({ x: round(left), y, width: round(Math.max(1, to - left - 1)), height: barHeight, kind });
    bars.push(box(from, innermost || !ctx.simple ? "bar" : "waiting"));
    if (abandonedX < to) bars.push(box(abandonedX, innermost || !ctx.simple ? "orphan" : "abandoned"));
    const fits = (text, room) => measure.title(text) + 9 < room;
    const number = view.levels[depth].attempts > 1 || ctx.asked() === "calls" ? `${tries}` : "";
    // A label that doesn't fit before the caller gives up goes after that, unless the bar is dark there.
    const moved = ctx.simple && !innermost && !fits(label, abandonedX - from) && fits(label, to - abandonedX);
    const text = moved ? label : [label, number].find((candidate) => fits(candidate, abandonedX - from));
    if (barHeight > 14 && text) labels.push([text, (moved ? abandonedX : from) + 5, y + barHeight / 2 + 4]);
    if (!ctx.simple && height >= TREE.marked && x(end) <= right) ends[outcome].push([to, y + barHeight / 2, clamp(barHeight / 2.6, 2, 4)]);
  });
  markEach(parent, "bars", bars, (g, { kind, ...box }) => drawRect(g, "box", { ...box, rx: 4 }, `fl-timeouts-${kind}`));
  markEach(parent, "outcomes", labels, (g, [text, at, y]) => textAt(g, "text", [round(at), y], text, "fl-node-title"));
  return ends;
}

// A draggable marker for the level's timeout, measured from the start of the request.
function drawLimit(g, ctx, { x, left, right, stacked, row, barTop }, level, depth) {
  const value = ctx.params[level.control];
  const at = round(Math.min(x(value), right));
  const top = barTop(depth) - 15;
  drawPath(g, "stem", vLine(at, top + 3, (depth + 1) * row - 1), "fl-timeouts-stem");
  const status = depth === 0 && ctx.params.propagate ? ctx.words.deadline : ctx.words.status[level.status];
  const text = `${seconds(ctx, value)} · ${status}`;
  const className = `fl-timeouts-${level.status}`;
  labelBeside(g, "word", at, top + 11, stacked ? seconds(ctx, value) + attemptsSuffix(level) : text, x, className);
  textAt(g, "name", [left + 6, top - 2], stacked ? level.name : "", "fl-strong fl-halo");
  rightAligned(g, "status", [ctx.width, top - 2], stacked ? status : "", `fl-halo ${className}`);
  dragControl(ctx, grip(g, "handle", at, top + 9, 13), level.control, { label: ctx.say(ctx.words.drag, level), text, at: x.invert });
}

// Brackets the periods in which the innermost level works on abandoned calls, and shows the total.
function drawWasted(parent, view, ctx, { x, left, right, bottom }) {
  const innermost = view.spans.filter(([depth]) => depth === view.levels.length - 1);
  const orphaned = innermost.map(([, , , end, , since]) => [since, end]).filter(([since]) => since !== null);
  const merged = [];
  for (const [from, to] of orphaned.sort(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last && from <= last[1]) last[1] = Math.max(last[1], to);
    else merged.push([from, to]);
  }
  const clampedX = (moment) => round(Math.min(x(moment), right));
  const text = merged.length ? sayNumber(ctx, ctx.words.wasted, view.wasted_s, 1) : ctx.words.nothing_wasted;
  const start = merged.length ? clampedX(merged[0][0]) : left;
  drawPath(parent, "brackets", merged.map(([from, to]) => `M${clampedX(from)} ${bottom}v4H${clampedX(to)}v-4`).join(""), "fl-timeouts-bracket");
  const [size, font] = ctx.simple && measure.huge(text) < right ? [26, "fl-huge"] : [15, "fl-big"];
  const labelX = clamp(start, left + 3, right - widthOf(text, 700, size));
  textAt(parent, "wasted", [labelX, bottom + (ctx.simple ? 8 : 5) + size], text, `${font} fl-halo ${toneOf(!merged.length)}`);
}

function drawLegend(parent, ctx, y) {
  const { words } = ctx;
  const entries = [[words.answered, "dot", "answered"], [words.error, "diamond", "error"], [words.gave_up, "box", "gave-up"], [words.orphaned, null, "orphan"]];
  let at = ctx.narrow ? 5 : ctx.width - RIGHT_PX - sum(entries.map(([text]) => widthOf(text) + 28)) + 10;
  marks(parent, "legend", entries, ([, , kind]) => kind, (g, [text, shape, kind]) => {
    if (at + 13 + widthOf(text) > ctx.width) [at, y] = [5, y + NARROW.legend];
    const d = shape ? SHAPES[shape](at + 4, y - 4, 4) : `M${round(at - 5)} ${y - 9}h14v10h-14z`;
    drawPath(g, "sign", d, `fl-timeouts-${kind}`);
    textAt(g, "word", [round(at + 13), y], text, "fl-soft");
    at += widthOf(text) + 28;
  });
}

// Calls come down from the layer above. An error goes back up if that layer is still waiting for it.
function drawArrows(g, { view, narrow }, { x, bar, barTop }, { depth, spans, until, middle }) {
  const [above, top, y] = [barTop(depth - 1) + bar + 2, barTop(depth) - 2, barTop(depth) + bar / 2];
  const linked = narrow ? spans.slice(0, 1) : spans;
  const starts = linked.filter(([, attempt]) => depth && attempt === 1).map(([, , from]) => (narrow ? middle : x(from) + 5));
  const callerSpans = view.spans.filter(([level]) => level === depth - 1);
  const failsCaller = (to) => callerSpans.some(([, , , end, outcome]) => end === to && outcome === "f");
  const failures = narrow ? ["f"] : ["f", "t"];
  const errors = spans.filter(([, , , to, outcome]) => to <= until && failures.includes(outcome) && failsCaller(to));
  const [tail, head] = narrow ? [y + 8, y - 8] : [top, above];  // a phone has labels between the bars
  drawPath(g, "calls", starts.map((at) => `M${at} ${above}V${top}m-4 -5l4 5l4 -5`).join(""), "fl-timeouts-bracket fl-hue-1");
  drawPath(g, "errors", errors.map(([, , , to]) => `M${x(to) - 7} ${tail}V${head}m-4 5l4 -5l4 5`).join(""), "fl-timeouts-bracket");
}

// A layer at the moment `until`. A dashed outline is the time that its current attempt may take.
function drawLayer(g, ctx, { x, right, bar, barTop }, level, depth, until) {
  const { view, words, narrow, say } = ctx;
  const [y, innermost] = [barTop(depth) + bar / 2, depth === view.levels.length - 1];
  const spans = view.spans.filter(([spanDepth, , from]) => spanDepth === depth && from <= until);
  const [, , start, end] = spans.at(-1);
  const limit = Math.min(right, x(until < end ? start + level.timeout_s : end));
  const [middle, radius] = narrow ? [13, 12] : [22, Math.min(17, bar * 0.6)];
  const shape = innermost ? "database" : "server";
  drawShape(groupAt(g, "node", middle, y), { shape: depth ? shape : "client", hue: Number(until < end) }, depth ? radius : 1.3 * radius);
  drawArrows(g, ctx, { x, bar, barTop }, { depth, spans, until, middle });
  const timeout = ctx.number(level.timeout_s, 2);
  const limitText = level.attempts > 1 ? say(words.tries, { n: level.attempts, s: timeout }) : say(words.limit, { n: timeout });
  const name = fitting(level.name, 120, 600);
  const top = barTop(depth);
  textAt(g, "name", narrow ? [x(0), top - 7] : [54, y - 3], name, headingFont(ctx));
  textAt(g, "limit", narrow ? [x(0) + measure.title(name) + 8, top - 7] : [54, y + 15], limitText, "fl-node-title fl-soft fl-halo");
  const offAxis = x(start + level.timeout_s) > right;
  const warning = !offAxis && !depth && limit - x(until) > 90 ? `${words.gave_up} →` : "";
  const outline = `M${x(until)} ${top + 1}H${limit}${offAxis ? "m" : "l"}0 ${bar - 2}H${x(until)}`;
  rightAligned(g, "timeout", [limit - 7, y + 4], warning, "fl-node-title fl-soft fl-halo");
  drawPath(g, "allowed", until < end ? outline : "", "fl-timeouts-allowed");
  const fired = spans.filter(([, , , to, outcome]) => to <= until && outcome === "t");
  markEach(g, "fired", fired, (group, [, , , to]) => drawLoss(group, "loss", Math.min(right, x(to)), y, narrow ? 7 : 10));
  const tip = { x: limit + 12, y, side: "right", width: ctx.width - limit - 20 };
  const showsError = !depth && until >= view.took_s && !view.answered && ctx.step?.depth !== 0 && tip.width > 60;
  textAt(g, "error", [tip.x + 4, y + 5], showsError ? words.error : "", "fl-big fl-wrong");
  const reachedStep = ctx.step?.depth === depth && until >= Math.min(view.took_s, ctx.step.until);
  callout(ctx, g, "callout", tip.width > 84 && reachedStep && ctx.step.says, tip);
}

// The chain has no time bar, so it moves its own clock forward to each step.
function animateTo(ctx, to) {
  if (ctx.transition?.to !== to) ctx.transition = { from: ctx.transition?.to ?? to, to, progress: 0 };
  const { transition } = ctx;
  if (ctx.reduced || !ctx.step || ctx.step.final || transition.progress >= 1 || transition.from >= to) return to;
  const { travel_ms: travelMs } = ctx.step;
  cancelAnimationFrame(transition.frame);
  transition.frame = requestAnimationFrame((now) => {
    transition.began ??= now;
    transition.progress = (now - transition.began) / travelMs;
    ctx.redraw();
  });
  return transition.from + transition.progress * (to - transition.from);
}

function drawChain(g, view, ctx) {
  const until = animateTo(ctx, ctx.step?.until ?? 0.65 * view.guide[0].until);
  const [left, right, pitch] = [ctx.narrow ? 34 : 204, ctx.width - 18, 300 / view.levels.length];
  const [x, bar] = [scale(0, view.end_s, left, right), Math.min(40, pitch * (ctx.narrow ? 0.46 : 0.6))];
  const frame = { x, left, right, bar, bottom: 303, barTop: (depth) => (depth + 1) * pitch - bar - 2 };
  axisX(g, "axis", x, { y: 354, values: ticks(0, view.end_s, ctx.narrow ? 4 : 8), format: (n) => seconds(ctx, n), grid: ctx.narrow ? 0 : 340 });
  const spans = view.spans.filter(([, , start]) => start < until).map((span) => span.with(3, Math.min(span[3], until)));
  drawSpans(mark(g, "g", "spans"), { ...view, spans }, ctx, frame);
  const height = (depth) => (depth && !ctx.narrow ? pitch : bar);
  const stems = view.levels.map((_level, depth) => `M${x(view.took_s)} ${frame.barTop(depth) + bar}v${-height(depth)}`);
  drawPath(g, "abandoned", until >= view.took_s ? stems.join("") : "", "fl-timeouts-stem");
  markEach(g, "layers", view.levels, (layer, level, depth) => drawLayer(layer, ctx, frame, level, depth, until));
  drawWasted(groupIf(g, "waste", ctx.step?.final), view, ctx, frame);
}

// Returns, for each timeout k * BIN_S, the fraction of responses that arrive `later` and the mean time `waited`. A
// response counts as arriving in the middle of its bin. The result is cached on the view.
function costCurves(view) {
  if (view.flCurves) return view.flCurves;
  const total = sum(view.counts);
  const [later, waited] = [[], []];
  let [within, totalLatency] = [0, 0];
  view.counts.slice(0, -1).forEach((count, bin) => {
    within += count;
    totalLatency += count * Math.max(0, bin - 0.5) * BIN_S;
    later.push((total - within) / total);
    waited.push((totalLatency + (total - within) * bin * BIN_S) / total);
  });
  return (view.flCurves = { total, later, waited });
}

const meanWait = ({ waited }, bin, hungPct) => (1 - hungPct / 100) * waited[bin] + (hungPct / 100) * bin * BIN_S;

// Returns bars as [from, to, fraction]. Python sends the logarithmic ones. The linear ones are 0.1 s (ten bins) wide.
function histogramBars(view, { total, later }, logarithmic) {
  const edge = (i) => Math.min(LATENCY_MAX_S, LATENCY_MIN_S * 10 ** (i / BARS_PER_DECADE));
  if (logarithmic) return view.bars.map((n, i) => [edge(i), edge(i + 1), n / total]);
  return indices(LINEAR_TO_S / BIN_S / 10).map((i) => [i / 10, (i + 1) / 10, later[10 * i] - later[10 * i + 10]]);
}

// On a phone, the title of an axis starts at the picture's edge and wraps upward.
function titledAxis(ctx, parent, key, y, { label, ...options }) {
  const axis = axisY(parent, key, y, { ...options, label: ctx.narrow ? "" : label });
  const top = y.range[1] - 10 - 17 * (inLines(label, ctx.width).length - 1);
  paragraph(axis, "title", ctx.narrow ? label : "", { x: 0, y: top, width: ctx.width, className: "fl-axis-name" });
}

function drawLatency(svg, view, ctx) {
  const { words, params, simple } = ctx;
  const [left, right] = [ctx.narrow || simple ? NARROW.left : LEFT_PX, ctx.width - RIGHT_PX];
  const tall = simple ? 140 : LATENCY.histogram;
  const baseY = tall + (simple ? 44 : treeFrame(view, ctx).axis + LATENCY.above + phoneSpace(ctx, "above"));
  const rateAxisY = baseY + LATENCY.gap + LATENCY.strip;
  const waitAxisY = rateAxisY + LATENCY.gap + LATENCY.strip;
  const logarithmic = params.axis === "log";
  const x = logarithmic ? logScale(LATENCY_MIN_S, LATENCY_MAX_S, left, right) : scale(0, LINEAR_TO_S, left, right);
  const curves = costCurves(view);
  const values = logarithmic ? [0.01, 0.03, 0.1, 0.3, 1, 3, 10] : [0, 2, 4, 6, 8, 10];
  axisX(svg, "answer-time", x, { y: waitAxisY, values, format: (v) => (v === 10 ? seconds(ctx, v) : ctx.number(v, 2)), grid: waitAxisY - baseY + tall });
  drawHistogram(svg, ctx, { x, baseY, tall, left, right, bars: histogramBars(view, curves, logarithmic), total: curves.total });
  const costs = mark(svg, "g", "trade", { class: "fl-answer" });
  const rateScale = logScale(RATE_MIN, 1, rateAxisY, rateAxisY - LATENCY.strip);
  const longest = Math.max(0.2, meanWait(curves, Math.round(x.domain[1] / BIN_S), params.dead));
  const waitScale = scale(0, longest, waitAxisY, waitAxisY - LATENCY.strip);
  const strip = { x: left, grid: right - left };
  const waitLabel = ctx.say(words.wait, { dead: ctx.number(params.dead) });
  titledAxis(ctx, costs, "share-axis", rateScale, { ...strip, label: words.false_share, values: [1, 0.01], format: (v) => percent(ctx, v) });
  titledAxis(ctx, costs, "wait-axis", waitScale, { ...strip, label: waitLabel, values: ticks(0, longest, 2), format: (v) => ctx.number(v, 2) });
  const bins = indices(CURVE_SEGMENTS + 1).map((i) => Math.round(x.invert(left + ((right - left) * i) / CURVE_SEGMENTS) / BIN_S))
    .filter((k, i, all) => k >= 1 && k !== all[i - 1]);
  const curve = (yOf) => line(bins.map((k) => [clamp(x(k * BIN_S), left, right), yOf(k)]));
  drawPath(costs, "share", curve((k) => rateScale(curves.later[k])), "fl-timeouts-share");
  drawPath(costs, "wait", curve((k) => waitScale(meanWait(curves, k, params.dead))), "fl-timeouts-wait");
  drawTimeout(svg, ctx, costs, { x, baseY, tall, rateAxisY, waitAxisY, curves, rateScale, waitScale });
  cover(ctx, { x: left, y: baseY + 6, width: right - left, height: waitAxisY - baseY - 6, parent: svg });
}

function drawHistogram(svg, ctx, { x, baseY, tall, left, right, bars, total }) {
  const { words } = ctx;
  const maxShare = Math.max(...bars.map(([, , share]) => share));
  const yScale = Object.assign((share) => baseY - Math.sqrt(share / maxShare) * tall, { domain: [0, maxShare], range: [baseY, baseY - tall] });
  const at = clamp(x(ctx.params.timeout_s), left, right);
  const columns = bars.map(([from, to, share]) => share && [x(from), x(to) - 0.6, yScale(share)]);
  const barsBetween = (low, high) => histogramPath(columns, baseY, [low, high]);
  drawPath(svg, "in-time", barsBetween(left, at), "fl-timeouts-in-time");
  drawPath(svg, "too-late", barsBetween(at, right), "fl-timeouts-too-late", { fill: hatch(ctx, "false", { gap: 5 }), "data-spot": "late" });
  const values = [0.3, 0.1, 0.01, 0.001].filter((share) => share < maxShare).filter((share, i, all) => i === 0 || yScale(share) - yScale(all[i - 1]) > 13);
  titledAxis(ctx, svg, "bars", yScale, { x: left, label: ctx.say(words.share, { n: total }), values, format: (v) => percent(ctx, v, 1) });
}

// The draggable timeout. Its readouts are computed from the counts, so they don't wait for Python.
function drawTimeout(svg, ctx, costCharts, { x, baseY, tall, rateAxisY, waitAxisY, curves, rateScale, waitScale }) {
  const { words, params, narrow, say } = ctx;
  const timeout = params.timeout_s;
  const bin = clamp(Math.round(timeout / BIN_S), 1, curves.later.length - 1);
  const at = round(clamp(x(timeout), ...x.range));
  const [share, mean] = [curves.later[bin], meanWait(curves, bin, params.dead)];
  let digits = share < 0.1 ? 1 : 0;
  if (share < 0.01) digits = 2;
  const rateText = percent(ctx, share, digits);
  const top = baseY - tall;
  const [shareY, waitY] = [rateScale(Math.max(share, RATE_MIN)), waitScale(mean)];
  drawPath(svg, "line", vLine(at, top, baseY), "fl-timeouts-stem");
  // The line has gaps for the titles of the two lower charts.
  drawPath(costCharts, "line", `M${at} ${rateAxisY - LATENCY.strip}V${rateAxisY}M${at} ${waitAxisY - LATENCY.strip}V${waitAxisY}`, "fl-timeouts-stem");
  drawPath(costCharts, "dots", shapes("dot", [[at, shareY], [at, waitY]], 4.5), "fl-timeouts-knob");
  labelBeside(svg, "value", at, top + 12, say(words.timeout, { n: ctx.number(timeout, 2) }), x);
  labelBeside(costCharts, "lost", at, clamp(shareY - 5, rateAxisY - LATENCY.strip + 12, rateAxisY - 4), rateText, x);
  const hung = say(words.dead_costs, { n: ctx.number(timeout, 2) });
  const costText = seconds(ctx, mean) + (narrow ? "" : ` · ${hung}`);
  rightAligned(costCharts, "hung", [x.range[1], ctx.height - 4], narrow ? hung : "", "fl-strong");
  labelBeside(costCharts, "costs", at, clamp(waitY - 7, waitAxisY - LATENCY.strip + 11, waitAxisY - 5), costText, x);
  let step = timeout < 2 ? 0.05 : 0.2;
  if (timeout < 0.5) step = 0.01;
  const readout = ctx.say(words.timeout_text, { n: ctx.number(timeout, 2), share: rateText, wait: ctx.number(mean, 2) });
  dragControl(ctx, grip(svg, "timeout", at, top + 14, 28), "timeout_s", {
    label: words.timeout_label, step, text: ctx.revealed ? readout : seconds(ctx, timeout), at: x.invert, set: (v) => ctx.set("timeout_s", v),
  });
}

const fullHeight = (_width, view, ctx) => view.levels.length * (TREE.row + phoneSpace(ctx, "name")) + TREE.bracket
  + LATENCY.above + phoneSpace(ctx, "above") + LATENCY.histogram + 2 * (LATENCY.gap + LATENCY.strip) + LATENCY.axis + phoneSpace(ctx, "costs");

// The opening view has only the half that the scenario asks about.
const run = {
  make: trackDragging,
  height: (width, view, ctx) => (ctx.simple ? 376 : fullHeight(width, view, ctx)),
  draw(view, ctx) {
    const halves = ctx.simple ? [view.subject] : ["tree", "latency"];
    marks(ctx.svg, "halves", halves, String, (g, half) => {
      if (half === "chain") drawChain(g, view, ctx);
      else if (half === "tree") drawTree(g, view, ctx, treeFrame(view, ctx));
      else drawLatency(g, view, ctx);
    });
  },
};

const tree = {
  make: trackDragging,
  height: fullHeight,
  draw(view, ctx) {
    const available = ctx.height - TREE.bracket - TREE.legend - phoneSpace(ctx, "legend") - 6;
    drawTree(ctx.svg, view, ctx, treeFrame(view, ctx, Math.min(120, available / view.levels.length)));
  },
};

export const picture = { views: { run, tree } };

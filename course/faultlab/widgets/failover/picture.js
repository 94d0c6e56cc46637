// Draws a failover runbook as a Gantt chart (`view.rows`). Below it, on the same time axis, are a histogram of
// recovery times (`view.runs`) and the percentage of clients that have switched over (`view.clients`).

import { centered, dragControl, drawPath, drawRect, firstFit, histogramPath, hLine, indices,
  labelFont, markIf, markScene, measure, sayNumber, textAt, trackDragging, vLine } from "../kit/shorthands.js";
import { arrowHead, axisX, clamp, clipped, draggable, fitting, grip, line, mark, marks, round, scale,
  ticks, widthOf } from "../kit/drawing.js";

const OWNERS_PX = 112;
const NAMES_PX = 184;
const WRAPPED_NAME_PX = 112;
const RIGHT_PX = 28;
const TOP_PX = 38;
const CHART_HEIGHT = 92;
const BINS = 40;
const DRAG_STEP_MIN = 0.5;
const inMinutes = (ctx, n) => sayNumber(ctx, ctx.words.minutes, n, 1);
// The steps that wait for row `n`. Each of a row's `waits` is [row index, "after" or "person"].
const dependentsOf = (rows, n) => rows.filter(({ waits }) => waits.some(([from]) => from === n));

// The opening view has only the chart that the question is about.
function layout(view, { narrow, simple, asked }) {
  const openingCharts = { shorter: [], clients: ["clients"] }[asked()] ?? ["runs"];
  const charts = simple ? openingCharts : ["runs", "clients"];
  const ownersPx = narrow || simple ? 0 : OWNERS_PX;
  const heightWithoutCharts = narrow ? 378 : 306;
  const stepsHeight = charts.length ? 216 : heightWithoutCharts;
  const rowHeight = stepsHeight / view.rows.length;
  // Side branches go above the critical path and dead ends below it, so that arrows don't cross bars.
  const isDeadEnd = (row) => !row.critical && !dependentsOf(view.rows, view.rows.indexOf(row)).length;
  const byPath = (a, b) => isDeadEnd(a) - isDeadEnd(b) || a.begin - b.begin || a.critical - b.critical || b.end - a.end;
  const order = ownersPx ? view.rows : view.rows.toSorted(byPath);
  const chartsTop = TOP_PX + stepsHeight + 6;
  const fullWidth = narrow && !charts.length;  // the bars leave no column for the names
  return {
    charts, ownersPx, chartsTop, fullWidth, barHeight: Math.min(narrow ? 20 : 24, round(rowHeight - 6)),
    left: fullWidth ? 8 : Math.max(NAMES_PX, ownersPx + 164), bottom: chartsTop + charts.length * CHART_HEIGHT,
    yOf: (n) => round(TOP_PX + (order.indexOf(view.rows[n]) + 0.5) * rowHeight),
  };
}

function drawName(g, row, { from, y, focus }, { narrow }, { ownersPx, left, fullWidth }) {
  textAt(g, "owner", { x: 8, y: y + 4, "data-abridged": true }, fitting(row.owner, ownersPx - 6, 600), "fl-strong");
  const gap = narrow || ownersPx ? 12 : 30;
  let place = { x: ownersPx + 8, y: y + 4, width: left - ownersPx - gap, count: 1 };
  if (fullWidth) {
    // An early step has no room to its left, so its name goes above its bar.
    const wraps = widthOf(row.name, focus ? 600 : 400) > WRAPPED_NAME_PX;
    if (from < 140) place = { x: from, y: y - 15, width: 180, count: 1 };
    else place = { x: 8, y: y + (wraps ? -4 : 4), width: WRAPPED_NAME_PX, count: 2 };
  }
  clipped(g, "name", row.name, { ...place, className: `fl-failover-name ${focus ? "fl-strong" : "fl-soft"}` });
}

function drawStep(g, ctx, frame, row, n) {
  const { x, yOf, barHeight, spareUntil } = frame;
  const y = yOf(n);
  const [from, to] = [x(row.begin), x(row.end)];
  const plannedMin = ctx.view.rows[n].end - ctx.view.rows[n].begin;
  const isShortened = ctx.step?.cut === row.step;
  const focus = ctx.revealed ? isShortened : ctx.question()?.options.some(({ value }) => value === row.step);
  drawName(g, row, { from, y, focus }, ctx, frame);
  const slack = x(spareUntil(n)) - to;
  drawRect(g, "slack", { x: to, y: y - barHeight / 2, width: slack, height: barHeight, rx: 6 }, "fl-failover-slack");
  const slackLabel = sayNumber(ctx, ctx.words.spare, spareUntil(n) - row.end, 1);
  centered(g, "spare", [to + slack / 2, y + 4], widthOf(slackLabel) + 4 < slack ? slackLabel : "", "fl-soft");
  const state = { "data-blue": ctx.revealed && row.critical, "data-focus": focus };
  const body = mark(g, "g", "body", { class: "fl-failover-bar", style: `translate: ${round(from)}px ${y}px`, ...state });
  drawRect(body, "bar", { y: -barHeight / 2, width: round(Math.max(1, to - from)), height: barHeight, rx: 6 });
  const lengthLabels = [inMinutes(ctx, row.end - row.begin), ctx.number(row.end - row.begin, 1)];
  const changeLabels = isShortened ? lengthLabels.map((text) => `${ctx.number(plannedMin, 1)} → ${text}`) : [];
  const text = firstFit([...changeLabels, ...lengthLabels], to - from - 6);
  centered(body, "minutes", [round((to - from) / 2), 4], text, "fl-strong");
  const beside = isShortened && row.critical && !changeLabels.includes(text) ? changeLabels[0] : "";
  textAt(g, "change", [Math.min(to + 14, ctx.width - measure.label(beside)), y + 4], beside, "fl-node-title fl-halo");
}

// An arrow drops into a step that starts right away, and runs along its own row when there's time to spare.
function drawWaits(g, ctx, { x, yOf, barHeight, rows, spareUntil }, row, n) {
  marks(g, "waits", row.waits, ([from, kind]) => `${from} ${kind}`, (wait, [from, kind]) => {
    const [start, end, dy] = [x(rows[from].end), x(row.begin), Math.sign(yOf(n) - yOf(from))];
    const isCritical = ctx.revealed && row.critical && row.before === from;
    const dropX = Math.max(x(rows[from].begin) + 2, start - (ctx.narrow ? 14 : 18));
    const drop = `M${dropX} ${yOf(from)}V${yOf(n) - 6 * dy}q0 ${6 * dy} 6 ${6 * dy}H${end - 1}`;
    const run = `M${x(spareUntil(from))} ${yOf(from)}H${end + 2}q6 0 6 ${6 * dy}V${yOf(n) - dy * (barHeight / 2 + 1)}`;
    const style = { "marker-end": arrowHead(ctx, isCritical ? "path" : "wait"), "data-critical": isCritical };
    drawPath(wait, "arrow", end > start ? run : drop, `fl-failover-wait fl-failover-${kind}`, style);
  });
}

function drawPathLabel(g, ctx, { x, yOf, rows, charts }) {
  const firstRow = rows.findIndex((row) => row.critical && row.before === null);
  const label = ctx.narrow && charts.length ? "" : ctx.words.critical;
  const labelX = Math.min(x(rows[firstRow].end) + 10, ctx.width - measure.big(label));
  textAt(g, "path", [labelX, yOf(firstRow) + 5], label, `${labelFont(ctx)} fl-halo fl-failover-path`);
}

function drawHandle(g, ctx, { x, yOf, barHeight }, row, n) {
  const { book, changed } = ctx.params;
  const length = row.end - row.begin;
  draggable(grip(g, "end", x(row.end), yOf(n), barHeight - 2), {
    label: ctx.say(ctx.words.drag, { step: row.name }), text: inMinutes(ctx, length),
    value: length, min: 0, max: Math.max(60, length), step: DRAG_STEP_MIN, at: (px) => x.invert(px) - row.begin,
    set(minutes) {
      const others = changed.filter((entry) => entry.of !== book || entry.step !== row.step);
      ctx.set("changed", [...others, { of: book, step: row.step, minutes }]);
    },
  });
}

// A histogram of the runs' recovery times, colored by whether they meet the limit.
function drawRuns(parent, view, ctx, { x, left, top, limit }, rtoX) {
  const binOf = (t) => clamp(Math.floor((t / x.domain[1]) * BINS), 0, BINS - 1);
  const bins = indices(BINS).map((i) => view.runs.filter((t) => binOf(t) === i).length);
  const base = top + CHART_HEIGHT;
  const binWidth = (x.range[1] - x.range[0]) / BINS;
  const topOf = (count) => base - (count / Math.max(...bins)) * (CHART_HEIGHT - 28);
  const columns = bins.map((count, i) => count && [left + i * binWidth, left + (i + 1) * binWidth - 0.8, topOf(count)]);
  drawPath(parent, "in-time", histogramPath(columns, base, [left, rtoX]), "fl-failover-in-time");
  drawPath(parent, "late", histogramPath(columns, base, [rtoX, x.range[1]]), "fl-failover-late");
  const onTime = view.runs.filter((t) => t <= limit.minutes).length / view.runs.length;
  const percent = (100 * onTime).toLocaleString("en", { maximumFractionDigits: 0, roundingMode: "halfEven" });  // as in Python
  besideRto(parent, "kept", rtoX, top + 18, ctx.say(limit.metText, { share: percent }), ctx);
  textAt(parent, "count", [14, top + 72], ctx.say(ctx.words.runs, { n: view.runs.length }), "fl-soft");
}

// The fraction of clients that have switched over, interpolated linearly between the points of `view.clients`.
function drawClients(parent, view, ctx, { x, top, bottom }, rtoX) {
  const y = scale(0, 1, bottom, top + 12);
  const points = [[0, 0], ...view.clients];  // [minutes, fraction]
  const shareAt = (t) => {
    const [t0, s0] = points.findLast(([minutes]) => minutes <= t);
    const [t1, s1] = points.find(([minutes]) => minutes > t) ?? [Infinity, s0];  // flat after the last point
    return s0 + ((s1 - s0) * (t - t0)) / (t1 - t0);
  };
  const visible = [...points.filter(([minutes]) => minutes < ctx.endMin), [ctx.endMin, shareAt(ctx.endMin)]];
  drawPath(parent, "curve", line(visible.map(([t, share]) => [x(t), y(share)])), "fl-failover-clients");
  const share = shareAt(ctx.params.rto_min);
  mark(parent, "circle", "dot", { cx: round(rtoX), cy: round(y(Math.min(share, 1))), r: 4.5, class: "fl-failover-dot" });
  const labelY = clamp(y(share) - 6, top + 18, bottom - 6);
  besideRto(parent, "moved", rtoX, share > 0.5 ? labelY + 16 : labelY, `${ctx.number(100 * share)}%`, ctx);
}

function besideRto(parent, key, rtoX, y, text, ctx, className = "fl-node-title fl-halo") {
  const onLeft = rtoX > ctx.width / 2 && (key === "kept" || rtoX + 10 + measure.big(text) > ctx.width - RIGHT_PX);
  const place = { x: round(rtoX + (onLeft ? -14 : 9)), y: round(y), "text-anchor": onLeft ? "end" : "start" };
  textAt(parent, key, { ...place, "data-spot": key !== "word" && ctx.asked() }, text, className);
}

// The line that runs are measured against: the RTO, unless the question is about the runbook's own length.
function limitOf(view, { simple, asked, words, params, say, number, step }) {
  const finish = step?.saved_min === 0 ? words.still : words.finish;
  const lengthText = simple && { shorter: finish, sum: words.plan }[asked()];
  const minutes = lengthText ? view.whole_min - (step?.saved_min ?? 0) : params.rto_min;
  const text = say(lengthText || words.rto, { n: number(minutes, 1) });
  return { minutes, text, metText: lengthText ? words.on_time : words.kept };
}

function drawRto(group, ctx, { x, bottom, limit: { text, minutes } }, rtoX) {
  drawPath(group, "line", vLine(round(rtoX), 10, bottom), "fl-failover-rto");
  const saving = `${ctx.number(ctx.view.whole_min, 1)} → ${inMinutes(ctx, minutes)}`;
  if (ctx.step?.final && ctx.step.saved_min) besideRto(group, "word", rtoX, 24, saving, ctx, "fl-huge fl-good");
  else besideRto(group, "word", rtoX, 24, text, ctx, "fl-big");
  if (ctx.simple) return;
  const slider = { label: ctx.words.rto_label, text, at: x.invert, set: (value) => ctx.set("rto_min", value) };
  dragControl(ctx, grip(group, "handle", rtoX, 18, 16), "rto_min", slider);
}

export const picture = {
  height: (_width, view, ctx) => layout(view, ctx).bottom + 30,
  prepare: (view, { asked }) => Object.assign(view, { guide: view.guides[asked()], featured: asked() === "clients" ? "ttl_min" : "alone" }),
  make: trackDragging,
  draw(view, ctx) {
    const { svg, words, params, simple } = ctx;
    // Don't rescale the axis during a drag, or the handle would move out from under the pointer.
    if (!ctx.dragging || !ctx.endMin) ctx.endMin = Math.max(view.end_min, 10 * Math.ceil(params.rto_min / 9));
    const geometry = layout(view, ctx);
    const { left, charts, chartsTop, bottom, fullWidth, yOf } = geometry;
    if (!charts.length) ctx.endMin = Math.max(1, view.whole_min, ...view.rows.map((row) => row.end));
    const axis = scale(0, ctx.endMin, left, ctx.width - RIGHT_PX);
    const x = Object.assign((t) => axis(Math.min(t, ctx.endMin)), axis);  // clamped to the right edge
    const rows = view.rows.map((row) => ({ ...row, ...ctx.step?.times?.[row.step] }));
    const limit = limitOf(view, ctx);
    const neededAt = (n) => Math.min(limit.minutes, ...dependentsOf(rows, n).map((row) => row.begin));
    const spareUntil = (n) => Math.max(rows[n].end, ctx.step && !charts.length ? neededAt(n) : 0);
    const frame = { ...geometry, x, rows, limit, spareUntil };
    const rtoX = x(limit.minutes);
    axisX(svg, "axis", axis, { y: bottom, values: fullWidth ? ticks(0, ctx.endMin, 3) : null, format: (t) => (t ? inMinutes(ctx, t) : "0") });
    const keyOf = (row) => `${row.step} ${simple} ${ctx.width}`;  // a new layout isn't animated
    mark(svg, "path", "guides", { d: rows.map((_row, n) => hLine(yOf(n), ...axis.range)).join(""), stroke: "var(--fl-line-soft)", opacity: 0.6 });
    const savedPx = ctx.step?.final && ctx.step.saved_min ? x(view.whole_min) - rtoX : 0;
    drawRect(svg, "saved", { x: rtoX, y: 10, width: savedPx, height: bottom - 10, fill: "var(--fl-ok)", opacity: 0.3 });
    marks(svg, "arrows", rows.toSorted((a, b) => a.critical - b.critical), keyOf, (g, row) => drawWaits(g, ctx, frame, row, rows.indexOf(row)));
    marks(svg, "steps", rows, keyOf, (g, row, n) => drawStep(g, ctx, frame, row, n));
    markScene(svg, "limit", simple, (g) => drawRto(g, ctx, frame, rtoX));
    marks(svg, "charts", charts, String, (g, name, i) => {
      const top = chartsTop + i * CHART_HEIGHT;
      const [title, drawChart] = name === "runs" ? [words.done, drawRuns] : [words.clients, drawClients];
      textAt(g, "title", [14, top + 56], title, "fl-strong");
      drawChart(mark(g, "g", "answer", { class: "fl-answer" }), view, ctx, { ...frame, top }, rtoX);
    });
    markIf(svg, "path", ctx.step, (g) => drawPathLabel(g, ctx, frame));
    marks(svg, "ends", simple ? [] : view.rows, (row) => row.step, (g, row, n) => drawHandle(g, ctx, frame, row, n));
  },
};

// Draws a database's writes, hour by hour, and the backups that save them (`view.copies`, each [start, complete] in
// hours). Below are the phases of the downtime (`view.phases`, each [name, hours, text]).

import { callout } from "../kit/callout.js";
import { drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, firstFit, groupAt, groupIf, headingFont, indices, markScene,
  measure, ROOMY_PX, sayNumber, textAt, toneOf, vLine } from "../kit/shorthands.js";
import { clamp, draggableMoment, mark, marks, scale } from "../kit/drawing.js";

const WRITES = { top: 70, bottom: 110 };
const DOWNTIME = { top: 232, row: 20 };
const showsDowntime = (ctx) => !ctx.simple || ctx.spec.reveal || ctx.asked() !== "most";
const inHours = (ctx, n) => sayNumber(ctx, ctx.words.hours, n, 1);

function drawWrites(view, ctx, x, { now, detailed, failed, showsLoss }) {
  const [from, to] = x.domain;
  const pitch = x(1) - x(0);
  marks(ctx.svg, "writes", indices(to - from).map((i) => from + i), String, (g, hour) => {
    let state = showsLoss ? "lost" : "written";
    if (ctx.revealed && hour + 0.5 < view.state_h) state = hour < view.copy_h ? "saved" : "replayed";
    if (hour >= now) state = "later";
    const cell = { x: x(hour) + 1, y: WRITES.top, width: pitch * 0.84, height: WRITES.bottom - WRITES.top, rx: pitch / 5 };
    drawRect(g, "hour", { ...cell, "data-state": state, style: `--delay: ${state === "saved" ? 900 : 30 * (hour - from)}ms` }, "fl-objectives-hour");
    const ticked = detailed && hour % 12 === 0 && !(failed && Math.abs(x(hour) - x(view.at_h)) < 22);
    centered(g, "tick", [x(hour), WRITES.top - 8], ticked ? inHours(ctx, hour) : "", "fl-soft");
  });
}

function drawBackup(g, [begin, ready], ctx, x, { now, detailed, failed, radius, y }) {
  const { view, words } = ctx;
  const unfinished = failed && ready >= view.at_h;
  // A backup that fails at its last moment still leaves a visible gap.
  const [maxProgress, hue] = unfinished ? [0.8, "failed"] : [1, "ok"];
  const progress = ctx.revealed ? clamp((now - begin) / (ready - begin), 0, maxProgress) : 0;
  const bar = { x: x(begin), y: WRITES.bottom + 8, width: x(ready) - x(begin), height: 12, rx: 3 };
  const template = x(begin) > ctx.width - 110 ? words.hours : words.takes;
  const intervalPx = x(ctx.params.every) - x(0);
  drawPath(g, "snapshot", vLine(x(begin), WRITES.top - 4, y - radius), "fl-objectives-bracket");
  drawRect(g, "track", { ...bar, fill: "var(--fl-card)", stroke: "var(--fl-line)" });
  drawRect(g, "saved", { ...bar, fill: "var(--fl-hue)", width: bar.width * progress }, `fl-objectives-progress fl-hue-${hue}`);
  const duration = !detailed && intervalPx > 200 ? sayNumber(ctx, template, ready - begin, 1) : "";
  textAt(g, "takes", [x(begin) + 8, bar.y + 34], duration, detailed || ctx.width < ROOMY_PX ? "fl-node-title" : "fl-big");
  const icon = groupAt(g, "icon", x(begin), y, { "stroke-dasharray": progress < 1 && "6 4" });
  drawShape(icon, { shape: "database" }, radius);
  const level = mark(icon, "g", "level", { class: "fl-objectives-progress", style: `clip-path: inset(${progress < 1 ? 102 - 90 * progress : -2}% -2px -2px)` });
  drawShape(level, { shape: "database", text: progress === 1 && !detailed ? "✓" : "", hue }, radius);
  let name = progress === 1 ? words.complete : words.backup;
  if (unfinished) name = words.unfinished;
  const place = { x: Math.max(46, x(begin)), y: y + radius + (detailed ? 19 : 24), "data-ended": progress === 1 || unfinished };
  centered(g, "name", place, intervalPx > (detailed ? 84 : 110) ? name : "", detailed ? "fl-node-title" : headingFont(ctx));
}

// The loss is the sum of two spans: the interval between backups, and the time spent on the unfinished one.
function drawDataLoss(g, { copy_h, state_h, at_h, loss }, ctx, x, { showsLoss }) {
  const { every } = ctx.params;
  const overrun = at_h - copy_h - every;
  const [left, right, y] = [x(copy_h) + 2, x(copy_h + every) - 2, 172];
  const fits = (text) => measure.big(text) < right - left - (ctx.narrow ? 0 : 84);
  const intervalText = overrun > 0 && [ctx.say(ctx.words.between, { n: every }), inHours(ctx, every)].find(fits);
  drawPath(g, "interval", intervalText ? `M${left + 7} ${y - 6}l-7 6l7 6m-7 -6H${right}m-7 -6l7 6l-7 6` : "", "fl-objectives-bracket");
  centered(g, "between", [(left + right) / 2, y + 22], intervalText || "", "fl-big");
  const hasTwoSpans = overrun > 0 && state_h === copy_h;
  const lossText = ctx.say(ctx.words.lost, { span: hasTwoSpans ? `${every} + ${ctx.number(overrun, 1)} = ${loss.text}` : loss.text });
  const divider = hasTwoSpans ? `M${right + 2} 54v8` : "";
  drawPath(g, "lost", showsLoss ? `M${x(state_h)} 62v-8H${x(at_h)}v8${divider}` : "", "fl-objectives-incident");
  centered(g, "sum", { x: ctx.width / 2, y: 34, "data-ended": Boolean(showsLoss), style: ctx.narrow && "font-size: 21px" }, showsLoss ? lossText : "", "fl-wrong fl-huge");
}

function drawDowntime(g, view, ctx) {
  const { downtime, phases } = view;
  const [left, top] = ctx.narrow ? [14, DOWNTIME.top + 88] : [290, DOWNTIME.top + 14];
  const x = scale(0, Math.max(downtime.h, downtime.promise_h), left + 180, ctx.width - 22);
  marks(g, "results", ["loss", "downtime"], String, (group, key, i) => {
    const { text, kept: met, always: alwaysMet, promise: objective } = view[key];
    const y = DOWNTIME.top + (ctx.narrow ? 22 + 40 * i : 36 + 52 * i);
    textAt(group, "title", [14, y], ctx.say(ctx.words[key], { span: ctx.revealed ? text : "–" }), met || !ctx.revealed ? "fl-big" : "fl-big fl-wrong");
    textAt(group, "promise", [14, y + 17], `${alwaysMet ? "✓" : "✗"} ${objective}`, `fl-answer ${toneOf(alwaysMet)}`);
  });
  let elapsed = 0;
  marks(g, "phases", phases.filter(([, length]) => length), ([name]) => name, (row, [name, length, text], i) => {
    const bar = { x: x(elapsed), y: top + i * DOWNTIME.row, width: Math.max(1.5, x(length) - x(0)), height: 15, rx: 4 };
    textAt(row, "name", [left, bar.y + 12], ctx.words.phases[name] + (ctx.revealed ? `: ${text}` : ""));
    drawRect(row, "bar", { ...bar, fill: "var(--fl-accent)", "data-spot": name }, "fl-answer");
    elapsed += length;
  });
  drawPath(g, "limit", vLine(x(downtime.promise_h), top, ctx.height - 21), "fl-objectives-bracket fl-answer");
  centered(g, "rto", [x(downtime.promise_h), ctx.height - 7], "RTO", "fl-strong fl-answer");
}

// The line at the time of the failure. In the detailed picture, a pin on top of it can be dragged.
function drawFailure(ctx, x, { detailed, failed }) {
  const { svg, words, params } = ctx;
  const d = detailed || failed ? vLine(x(params.at), detailed ? 38 : 56, WRITES.bottom + 24) : "";
  drawPath(svg, "failure", d, "fl-objectives-incident", { "data-ended": !detailed && failed });
  const pin = { x, y: 36, label: words.incident, text: sayNumber(ctx, words.hour, params.at, 1) };
  draggableMoment({ ...ctx, width: ctx.width - 10 }, mark(groupIf(svg, "incident", detailed), "g", "handle"), "at", pin);
}

export const picture = {
  height(_width, _view, ctx) {
    if (!showsDowntime(ctx)) return 300;
    return DOWNTIME.top + (ctx.narrow ? 206 : 136);
  },
  prepare(view, ctx) { view.guide = view.steps.filter((step) => showsDowntime(ctx) || !step.spot); },
  draw(view, ctx) {
    const { svg, words, width, step, params } = ctx;
    const detailed = showsDowntime(ctx);
    const [from, to] = !detailed && view.copy_h >= 24 && view.at_h <= 54 ? [18, 54] : [0, view.end_h];  // in hours
    const x = scale(from, to, from ? 2 : 42, width - (from ? 2 : 22));
    const radius = Math.min(detailed ? 20 : 42, width / 12, x(view.copy_h) - 2, (x(params.every) - x(0)) * 0.4);
    const now = ctx.revealed || detailed ? step?.now_h ?? view.at_h : view.copy_h;
    const failed = ctx.revealed && step?.now_h === undefined;
    const scene = { now, detailed, radius, y: detailed ? 166 : 228, failed, showsLoss: ctx.revealed && (!step || step.final || step.spot) };
    const backups = view.copies.filter(([begin]) => from <= begin && begin < view.at_h);
    const titleRoom = detailed ? x(params.at) - 34 : 2 * Math.min(...backups.flat().map((hour) => Math.abs(x(hour) - width / 2)));
    const titleAt = detailed ? [22, 43, null] : [width / 2, WRITES.bottom + 19, "middle"];
    textAt(svg, "title", titleAt, firstFit([words.writes], titleRoom, measure.title), ctx.narrow ? "fl-soft" : "fl-node-title fl-soft");
    drawWrites(view, ctx, x, scene);
    marks(svg, "copies", backups, ([begin]) => begin, (g, backup) => drawBackup(g, backup, ctx, x, scene));
    const replayFits = failed && x(Math.min(view.state_h, view.copy_h + params.every)) - x(view.copy_h) > 84;
    centered(svg, "replay", [x((view.copy_h + view.state_h) / 2), WRITES.bottom + 18], replayFits ? words.replay : "");
    drawFailure(ctx, x, scene);
    markScene(svg, "result", detailed, (g) => (detailed ? drawDowntime(g, view, ctx) : drawDataLoss(g, view, ctx, x, scene)));
    marks(svg, "says", !detailed && step?.says ? [step] : [], ({ says }) => says, (g, { says, hour, tone }) =>
      callout({ ...ctx, width: width - 8 }, g, "says", says, { x: clamp(x(hour), 20, width - 20), y: WRITES.top - 15, tone }));
  },
};

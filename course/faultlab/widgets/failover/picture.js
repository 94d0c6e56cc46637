// The failover picture: the steps of a runbook in time; under them, on the same axis, many runs of it, and the clients that follow.

import { arrowHead, axisX, clamp, cover, draggable, fitting, grip, hatch, line, mark, marks, round, scale, widthOf } from "../kit/drawing.js";

const NAMES = 264;
const RIGHT = 28;
const STEPS = { name: 116, top: 24, height: 234, row: 40 };
const RUNS_HEIGHT = 88;
const CLIENTS_HEIGHT = 58;
const BARS = 40;
const STEP_MIN = 0.5;

const inMinutes = (ctx, n) => ctx.say(ctx.words.minutes, { n: ctx.number(n, 1) });

// On a phone, there's no column of names. Each row and chart has `label` px above it instead.
function layout(view, { narrow }) {
  const label = narrow ? 16 : 0;
  const high = narrow ? 38 : Math.min(STEPS.row, STEPS.height / view.rows.length);
  const runsTop = STEPS.top + (narrow ? high * view.rows.length : STEPS.height) + 26 + label;
  const clientsTop = runsTop + RUNS_HEIGHT + 18 + label;
  return {
    left: narrow ? 8 : NAMES, high, label, runsTop, clientsTop, bottom: clientsTop + CLIENTS_HEIGHT,
    bar: Math.min(18, round(high - 6)), yOf: (n) => round(STEPS.top + (n + 0.5) * high + label / 2),
  };
}

// On a phone, a step's name goes after its bar, or else before it, or else above it. Owners come from the learner's plan, so they
// can be of any length.
function drawNames(g, ctx, { x, yOf }, row, n) {
  const { narrow, width } = ctx;
  const y = yOf(n) + 4;
  const wide = widthOf(row.name);
  const after = x(row.end) + 12 + wide <= width;
  const name = !narrow ? { x: STEPS.name, y } : { x: after ? round(width - wide) : 0, y: after || wide + 6 <= x(row.begin) ? y : y - 17 };
  const owner = narrow ? { x: width, y: y - 17, "text-anchor": "end" } : { x: 0, y, "text-anchor": "start" };
  mark(g, "text", "owner", { ...owner, class: "fl-strong fl-halo", "data-abridged": true }, fitting(row.owner, narrow ? width - wide - 12 : STEPS.name - 6, 600));
  mark(g, "text", "name", { ...name, class: "fl-halo" }, narrow ? row.name : fitting(row.name, NAMES - STEPS.name - 8));
}

function drawCaption(ctx, key, top, offset, [title, note]) {
  const y = top + (ctx.narrow ? -7 : offset);
  mark(ctx.svg, "text", key, { x: 0, y, class: "fl-strong fl-halo" }, title);
  mark(ctx.svg, "text", `${key}-note`, { ...(ctx.narrow ? { x: widthOf(title, 600) + 8, y } : { x: 0, y: y + 16 }), class: "fl-soft fl-halo" }, note);
}

function drawStep(g, ctx, { x, yOf, bar, high, label }, row, n) {
  const y = yOf(n);
  const [from, to] = [x(row.begin), x(row.end)];
  const heavy = ctx.revealed && row.critical;
  mark(g, "path", "rule", { d: row.owner ? `M0 ${round(y - (high + label) / 2)}H${ctx.width - (ctx.narrow ? 0 : RIGHT)}` : "", class: "fl-failover-rule" });
  const box = { x: round(from), y: round(y - bar / 2), width: round(Math.max(1, to - from)), height: bar };
  mark(g, "rect", "bar", { ...box, class: "fl-failover-bar" });
  mark(g, "rect", "path", { ...box, fill: hatch(ctx, "path", { gap: 5 }), class: "fl-answer fl-failover-path", display: heavy ? null : "none" });
  const text = ctx.number(row.end - row.begin, 1);
  mark(g, "text", "minutes", { x: round((from + to) / 2 - 2), y: y + 4, "text-anchor": "middle", class: "fl-strong fl-halo" }, widthOf(text, 600) + 12 < to - from ? text : "");
}

// From the end of what a step waits for to its beginning.
function drawWaits(g, view, ctx, { x, yOf, bar }, row, n) {
  marks(g, "waits", row.waits, ([from, kind]) => `${from} ${kind}`, (wait, [from, kind]) => {
    const [start, end] = [x(view.rows[from].end), x(row.begin) + 4];
    const heavy = ctx.revealed && row.critical && row.before === from;
    const d = `M${round(start)} ${yOf(from)}H${round(end)}V${round(yOf(n) + (from < n ? -1 : 1) * (bar / 2 + 1))}`;
    const look = `fl-failover-wait fl-failover-${kind}${heavy ? " fl-failover-heavy" : ""}`;
    mark(wait, "path", "arrow", { d, "marker-end": arrowHead(ctx, "wait"), class: look });
  });
}

// The end of a bar: how long the step takes.
function drawEnd(g, ctx, { x, yOf, bar }, row, n) {
  const { book, changed } = ctx.params;
  draggable(grip(g, "end", x(row.end), yOf(n), bar - 2), {
    label: ctx.say(ctx.words.drag, { step: row.name }), value: row.end - row.begin, min: 0, max: Math.max(60, row.end - row.begin), step: STEP_MIN,
    text: inMinutes(ctx, row.end - row.begin), at: (px) => x.invert(px) - row.begin,
    set(minutes) {
      const others = changed.filter((entry) => entry.of !== book || entry.step !== row.step);
      ctx.set("changed", [...others, { of: book, step: row.step, minutes }]);
    },
  });
}

// When all was done, in many runs: those that are too late are hatched.
function drawRuns(parent, view, ctx, { x, left, runsTop }, rto) {
  const [from, to] = x.domain;
  const bins = Array.from({ length: BARS }, () => 0);
  const binOf = (t) => clamp(Math.floor(((t - from) / (to - from)) * BARS), 0, BARS - 1);
  for (const t of view.runs) bins[binOf(t)] += 1;
  const most = Math.max(...bins);
  const base = runsTop + RUNS_HEIGHT;
  const width = (x.range[1] - x.range[0]) / BARS;
  const bars = (low, high) => bins.map((count, i) => {
    const [start, end] = [clamp(left + i * width, low, high), clamp(left + (i + 1) * width - 0.8, low, high)];
    return count && end > start ? `M${round(start)} ${base}V${round(base - (count / most) * (RUNS_HEIGHT - 20))}H${round(end)}V${base}z` : "";
  }).join("");
  mark(parent, "path", "in-time", { d: bars(left, rto), class: "fl-failover-in-time" });
  mark(parent, "path", "late", { d: bars(rto, x.range[1]), fill: hatch(ctx, "late", { gap: 5, angle: -45 }), class: "fl-failover-late" });
  mark(parent, "path", "base", { d: `M${left} ${base}H${x.range[1]}`, class: "fl-failover-rule" });
  // What the estimates add up to.
  const plan = round(x(view.whole_min));
  mark(parent, "path", "plan", { d: `M${plan} ${runsTop + 14}V${base}`, class: "fl-failover-plan" });
  const estimate = ctx.say(ctx.words.plan, { n: ctx.number(view.whole_min, 1) });
  const before = plan - 6 >= widthOf(estimate);
  mark(parent, "text", "plan-word", { x: plan + (before ? -6 : 6), y: runsTop + 26, "text-anchor": before ? "end" : "start", class: "fl-soft fl-halo" }, estimate);
  const kept = view.runs.filter((t) => t <= ctx.params.rto_min).length / view.runs.length;
  besideRto(parent, "kept", rto, runsTop + 10, ctx.say(ctx.words.kept, { share: ctx.number(100 * kept) }), ctx);
}

// The curve is made of straight parts, so what lies between two of its points can be read off.
function drawClients(parent, view, ctx, { x, clientsTop, bottom }, rto) {
  const y = scale(0, 1, bottom, clientsTop + 4);
  const points = [[0, 0], ...view.clients, [Infinity, 1]];
  const shareAt = (t) => {
    const i = points.findIndex(([moment]) => moment > t);
    const [[t0, s0], [t1, s1]] = [points[i - 1], points[i]];
    return t1 === Infinity ? s0 : s0 + ((s1 - s0) * (t - t0)) / (t1 - t0);
  };
  const end = x.domain[1];
  const seen = [...points.filter(([moment]) => moment < end), [end, shareAt(end)]];
  mark(parent, "path", "curve", { d: line(seen.map(([t, share]) => [x(t), y(share)])), class: "fl-failover-clients" });
  const share = shareAt(ctx.params.rto_min);
  mark(parent, "circle", "dot", { cx: round(rto), cy: round(y(Math.min(share, 1))), r: 4.5, class: "fl-failover-dot" });
  const at = clamp(y(share) - 6, clientsTop + 10, bottom - 6);
  besideRto(parent, "moved", rto, share > 0.5 ? at + 16 : at, ctx.say(ctx.words.moved_share, { share: ctx.number(100 * share) }), ctx);
}

function besideRto(parent, key, rto, y, text, ctx) {
  const before = rto + 10 + widthOf(text, 600) > ctx.width - RIGHT && rto > ctx.width / 2;
  mark(parent, "text", key, { x: round(rto + (before ? -9 : 9)), y: round(y), "text-anchor": before ? "end" : "start", class: "fl-strong fl-halo" }, text);
}

function drawRto(ctx, { x, bottom }, rto) {
  const { words, params, svg, spec } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "rto_min");
  const text = ctx.say(words.rto, { n: ctx.number(params.rto_min) });
  const group = mark(svg, "g", "rto");
  mark(group, "path", "line", { d: `M${round(rto)} 16V${bottom}`, class: "fl-failover-rto" });
  besideRto(group, "word", rto, 12, text, ctx);
  draggable(grip(group, "handle", rto, 9, 16), {
    label: words.rto_label, value: params.rto_min, min, max, step, text, at: (px) => x.invert(px), set: (v) => ctx.set("rto_min", v),
  });
}

export const picture = {
  height: (_width, view, ctx) => layout(view, ctx).bottom + 36,

  // While something is dragged the axis stays as it is: otherwise it would run away under the pointer.
  make(host, ctx) {
    host.addEventListener("pointerdown", () => { ctx.held = true; });
    for (const end of ["pointerup", "pointercancel"]) host.addEventListener(end, () => { ctx.held = false; ctx.redraw(); });
  },

  draw(view, ctx) {
    const { svg, words, params } = ctx;
    if (!ctx.held || !ctx.end) ctx.end = Math.max(view.end_min, 10 * Math.ceil(params.rto_min / 9));
    const right = ctx.width - RIGHT;
    const places = layout(view, ctx);
    const { left, runsTop, clientsTop, bottom } = places;
    const at = scale(0, ctx.end, left, right);
    const x = Object.assign((t) => at(Math.min(t, ctx.end)), at);  // what is later lies at the edge
    const frame = { ...places, x };
    const rto = x(params.rto_min);
    axisX(svg, "axis", at, { y: bottom, format: (v) => (v === 0 ? "0" : inMinutes(ctx, v)), grid: bottom - STEPS.top });
    marks(svg, "steps", view.rows, (row) => row.step, (g, row, n) => drawStep(g, ctx, frame, row, n));
    marks(svg, "arrows", view.rows, (row) => row.step, (g, row, n) => drawWaits(g, view, ctx, frame, row, n));
    const answer = mark(svg, "g", "answer", { class: "fl-answer" });
    drawRuns(answer, view, ctx, frame, rto);
    drawClients(answer, view, ctx, frame, rto);
    drawRto(ctx, frame, rto);
    marks(svg, "names", view.rows, (row) => row.step, (g, row, n) => drawNames(g, ctx, frame, row, n));
    drawCaption(ctx, "runs", runsTop, 30, [words.done, ctx.say(words.runs, { n: view.runs.length })]);
    drawCaption(ctx, "clients", clientsTop, 22, [words.clients, words.moved]);
    marks(svg, "ends", view.rows, (row) => row.step, (g, row, n) => drawEnd(g, ctx, frame, row, n));
    const covered = ctx.narrow ? [[runsTop, RUNS_HEIGHT], [clientsTop, CLIENTS_HEIGHT]] : [[runsTop, bottom - runsTop]];
    marks(svg, "covers", covered, (_span, i) => i, (parent, [y, height]) => cover(ctx, { x: left, y, width: right - left, height, parent }));
  },
};

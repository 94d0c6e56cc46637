// The failover picture: the steps of a runbook in time; under them, on the same axis, many runs of it, and the clients that follow.

import { arrowHead, axisX, clamp, cover, draggable, fitting, grip, line, mark, marks, round, scale, widthOf } from "../kit/drawing.js";

const OWNERS = 116;
const NAMES = 154;
const RIGHT = 22;
const TOP = 24;
const CHART_HEIGHT = 92;
const BARS = 40;
const STEP_MIN = 0.5;

const inMinutes = (ctx, n) => ctx.say(ctx.words.minutes, { n: ctx.number(n, 1) });

// The opening view has only the chart that the question is about.
function layout(view, { narrow, simple, asked }) {
  const opening = { shorter: [], clients: ["clients"] }[asked()] ?? ["runs"];
  const charts = simple ? opening : ["runs", "clients"];
  const owners = narrow || simple ? 0 : OWNERS;
  const stepsHeight = charts.length ? 216 : 316;
  const high = stepsHeight / view.rows.length;
  // A step that nothing waits for goes next to its prerequisite, where no arrows cross it.
  const anchor = (row) => (view.rows.some(({ waits }) => waits.some(([from]) => view.rows[from] === row)) ? row : view.rows[row.before] ?? row);
  const byStart = view.rows.toSorted((a, b) => a.begin - b.begin || b.end - a.end);
  const order = owners ? view.rows : byStart.toSorted((a, b) => byStart.indexOf(anchor(a)) - byStart.indexOf(anchor(b)) || a.critical - b.critical);
  const chartsTop = TOP + stepsHeight;
  return {
    charts, owners, high, chartsTop, left: owners + NAMES, bottom: chartsTop + charts.length * CHART_HEIGHT,
    bar: Math.min(26, round(high - 6)), yOf: (n) => round(TOP + (order.indexOf(view.rows[n]) + 0.5) * high),
  };
}

function drawStep(g, ctx, { x, yOf, bar, owners }, row, n) {
  const y = yOf(n);
  const [from, to] = [x(row.begin), x(row.end)];
  const critical = ctx.revealed && row.critical;
  mark(g, "text", "owner", { y: y + 4, class: "fl-strong", "data-abridged": true }, fitting(row.owner, owners - 6, 600));
  mark(g, "text", "name", { x: owners, y: y + 4, class: critical ? "fl-failover-critical" : null }, fitting(row.name, NAMES - 4));
  const body = mark(g, "g", "body", { class: "fl-failover-bar", "data-critical": critical });
  mark(body, "rect", "bar", { x: round(from), y: round(y - bar / 2), width: round(Math.max(1, to - from)), height: bar, rx: 6 });
  const judged = (ctx.step?.key || ctx.step?.final) && ctx.question().options.some(({ value }) => value === row.step);
  const saves = judged && row.step === ctx.view.answers.shorter.answer;
  const length = inMinutes(ctx, row.end - row.begin);
  const verdicts = judged && !critical ? [`${length} · ✗ ${ctx.words.useless}`, `✗ ${length}`] : [];
  const text = [...verdicts, length, ctx.number(row.end - row.begin, 1)].find((one) => widthOf(one, 600) + 2 < to - from);
  const [before, after] = [0, ctx.view.saved_min[row.step]].map((saved) => ctx.number(ctx.view.whole_min - saved, 1));
  const gain = ctx.narrow ? `✓ −${inMinutes(ctx, ctx.view.saved_min[row.step])}` : `✓ ${ctx.say(ctx.words.useful, { before, after })}`;
  mark(g, "text", "gain", { x: from - 8, y: y + 5, "text-anchor": "end", class: "fl-big fl-good" }, saves && ctx.step.final ? gain : "");
  mark(body, "text", "minutes", { x: round((from + to) / 2), y: y + 4, "text-anchor": "middle", class: "fl-strong" }, text ?? "");
  const named = critical && ctx.simple && ctx.asked() === "shorter" && to + widthOf(ctx.words.path, 600, 15) + 20 < x.range[1];
  mark(g, "text", "path", { x: to + 12, y: y + 4, class: "fl-failover-critical fl-big" }, named && !row.begin ? ctx.words.path : "");
}

// From the end of what a step waits for to its beginning.
function drawWaits(g, view, ctx, { x, yOf, bar }, row, n) {
  marks(g, "waits", row.waits, ([from, kind]) => `${from} ${kind}`, (wait, [from, kind]) => {
    const [start, end] = [x(view.rows[from].end), x(row.begin) + 4];
    const heavy = ctx.revealed && row.critical && row.before === from;
    const d = `M${round(start)} ${yOf(from)}H${round(end)}V${round(yOf(n) + (yOf(from) < yOf(n) ? -1 : 1) * (bar / 2 + 1))}`;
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

// When all was done, in many runs.
function drawRuns(parent, view, ctx, { x, left, top, limit }, rto) {
  const [from, to] = x.domain;
  const bins = Array.from({ length: BARS }, () => 0);
  const binOf = (t) => clamp(Math.floor(((t - from) / (to - from)) * BARS), 0, BARS - 1);
  for (const t of view.runs) bins[binOf(t)] += 1;
  const most = Math.max(...bins);
  const base = top + CHART_HEIGHT;
  const width = (x.range[1] - x.range[0]) / BARS;
  const bars = (low, high) => bins.map((count, i) => {
    const [start, end] = [clamp(left + i * width, low, high), clamp(left + (i + 1) * width - 0.8, low, high)];
    return count && end > start ? `M${round(start)} ${base}V${round(base - (count / most) * (CHART_HEIGHT - 28))}H${round(end)}V${base}z` : "";
  }).join("");
  mark(parent, "path", "in-time", { d: bars(left, rto), class: "fl-failover-in-time" });
  mark(parent, "path", "late", { d: bars(rto, x.range[1]), class: "fl-failover-late" });
  mark(parent, "path", "base", { d: `M${left} ${base}H${x.range[1]}`, class: "fl-failover-rule" });
  const kept = view.runs.filter((t) => t <= limit.minutes).length / view.runs.length;
  const share = (100 * kept).toLocaleString("en", { maximumFractionDigits: 0, roundingMode: "halfEven" });  // as Python rounds it
  besideRto(parent, "kept", rto, top + 18, ctx.say(limit.met, { share }), ctx);
  mark(parent, "text", "count", { y: top + 72, class: "fl-soft" }, ctx.say(ctx.words.runs, { n: view.runs.length }));
}

// The curve is made of straight parts, so what lies between two of its points can be read off.
function drawClients(parent, view, ctx, { x, top, bottom }, rto) {
  const y = scale(0, 1, bottom, top + 12);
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
  const at = clamp(y(share) - 6, top + 18, bottom - 6);
  besideRto(parent, "moved", rto, share > 0.5 ? at + 16 : at, ctx.say(ctx.words.moved_share, { share: ctx.number(100 * share) }), ctx);
}

function besideRto(parent, key, rto, y, text, ctx) {
  const before = rto + 10 + widthOf(text, 600) > ctx.width - RIGHT && rto > ctx.width / 2;
  mark(parent, "text", key, { x: round(rto + (before ? -9 : 9)), y: round(y), "text-anchor": before ? "end" : "start", class: "fl-strong fl-halo", "data-spot": key !== "word" && ctx.asked() }, text);
}

// The line that runs are measured against: the RTO, unless the question is about the runbook's own length.
function limitOf(view, { simple, asked, words, params, say, number }) {
  const own = simple && { shorter: words.plan, sum: words.plan }[asked()];
  const minutes = own ? view.whole_min : params.rto_min;
  return { minutes, text: say(own || words.rto, { n: number(minutes, 1) }), met: own ? words.on_time : words.kept };
}

function drawRto(group, ctx, { x, bottom, limit: { text } }, rto) {
  const { words, params, spec } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "rto_min");
  mark(group, "path", "line", { d: `M${round(rto)} 2V${bottom}`, class: "fl-failover-rto" });
  besideRto(group, "word", rto, 12, text, ctx);
  if (ctx.simple) return;
  draggable(grip(group, "handle", rto, 9, 16), {
    label: words.rto_label, value: params.rto_min, min, max, step, text, at: (px) => x.invert(px), set: (v) => ctx.set("rto_min", v),
  });
}

export const picture = {
  height: (_width, view, ctx) => layout(view, ctx).bottom + 24,
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: ctx.asked() === "clients" ? "ttl_min" : "alone" }),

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
    const { left, charts, chartsTop, bottom } = places;
    if (!charts.length) ctx.end = Math.max(1, view.whole_min, ...view.rows.map((row) => row.end));
    const at = scale(0, ctx.end, left, right);
    const x = Object.assign((t) => at(Math.min(t, ctx.end)), at);  // what is later lies at the edge
    const frame = { ...places, x, limit: limitOf(view, ctx) };
    const rto = x(frame.limit.minutes);
    axisX(svg, "axis", at, { y: bottom, format: (v) => (v === 0 ? "0" : inMinutes(ctx, v)) });
    marks(svg, "arrows", view.rows, (row) => row.step, (g, row, n) => drawWaits(g, view, ctx, frame, row, n));
    marks(svg, "steps", view.rows, (row) => row.step, (g, row, n) => drawStep(g, ctx, frame, row, n));
    marks(svg, "limit", [ctx.simple], String, (g) => drawRto(g, ctx, frame, rto));
    marks(svg, "charts", charts, String, (g, name, i) => {
      const top = chartsTop + i * CHART_HEIGHT;
      const [title, drawChart] = name === "runs" ? [words.done, drawRuns] : [words.clients, drawClients];
      mark(g, "text", "title", { y: top + 56, class: "fl-strong" }, title);
      drawChart(mark(g, "g", "answer", { class: "fl-answer" }), view, ctx, { ...frame, top }, rto);
      cover(ctx, { x: left, y: top + 4, width: right - left, height: CHART_HEIGHT - 6, parent: g });
    });
    marks(svg, "ends", ctx.simple ? [] : view.rows, (row) => row.step, (g, row, n) => drawEnd(g, ctx, frame, row, n));
  },
};

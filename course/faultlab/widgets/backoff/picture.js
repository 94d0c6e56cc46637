// Two backoff strategies, one above the other. Each client has a row, in order of finishing, so the successes form a curve.
// The second view has the waits, and what they cost when more clients contend.

import { axisX, axisY, line, logScale, mark, marks, paragraph, round, scale, shapes, widthOf } from "../kit/drawing.js";

const SIDE = { top: 42, floor: 160, load: 44, height: 180 };
const CURVES = { waits: 156, cost: [246, 372], height: 408 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const NAMES_PX = 112;  // room for a strategy's name at the end of its curve
// On a phone, headings take a second line.
const extraLine = (ctx) => (ctx.narrow ? 18 : 0);
const topOf = (ctx, i) => i * SIDE.height + (i + 1) * extraLine(ctx);
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];

function drawSide(g, view, ctx, side) {
  const { x, words } = ctx;
  const [left, right] = x.range;
  const bottom = SIDE.floor - (ctx.simple ? 0 : SIDE.load);
  const y = scale(0, view.clients, bottom, SIDE.top);
  const order = [...new Set([...side.won, ...side.lost].map(([client]) => client))];
  const at = ([client, t]) => [x(t), y(order.indexOf(client) + 1)];
  const curve = `M${left} ${bottom}${side.won.map(at).map(([px, py]) => `H${round(px)}V${round(py)}`).join("")}H${Math.min(x(side.finish_s), right)}`;
  axisY(g, "axis", y, { x: left, values: [0, view.clients], grid: right - left });
  mark(g, "path", "area", { d: `${curve}V${bottom}z`, class: "fl-backoff-band fl-backoff-won" });
  mark(g, "path", "lost", { d: shapes("dot", side.lost.map(at), ctx.narrow ? 1.4 : 2.2), class: "fl-backoff-lost" });
  mark(g, "path", "won", { d: curve, class: "fl-backoff-curve fl-backoff-won" });
  // Both have the same scale, so that their loads can be compared.
  const most = Math.max(1, ...view.sides.flatMap((one) => one.load));
  const height = scale(0, most, 0, SIDE.load - 8);
  const width = (right - left) / side.load.length;
  const bars = side.load.map((n, bin) => `M${round(left + bin * width)} ${SIDE.floor}v${-round(height(n))}h${round(width * 0.86)}V${SIDE.floor}z`);
  const load = mark(g, "g", "load", { display: ctx.simple ? "none" : null });
  const label = ctx.say(words.load, { width: ctx.number((view.time_end_s / side.load.length) * 1000) });
  mark(load, "path", "bars", { d: bars.join(""), class: "fl-backoff-load" });
  mark(load, "text", "name", { x: right - 8, y: bottom + 22, "text-anchor": "end", class: "fl-soft fl-halo" }, `${label}: 0–${Math.max(...side.load)}`);
}

// What has happened up to the cursor stands beside the name.
function showCount(g, view, ctx, i) {
  const side = view.sides[i];
  const before = (writes) => writes.reduce((n, [, t]) => n + (t <= ctx.time), 0);
  const done = before(side.won);
  const { x, words } = ctx;
  const finished = ctx.time >= side.finish_s - 1e-3;
  let text = ctx.say(finished ? words.total : words.now, { done, clients: view.clients, n: finished ? side.calls : done + before(side.lost), time: ctx.number(side.finish_s, 2) });
  if (ctx.simple && ["sooner", "through"].includes(ctx.asked())) text = finished ? ctx.say(words.done, { time: ctx.number(side.finish_s, 1) }) : `${words.won}: ${done}`;
  const top = topOf(ctx, i);
  const floor = top + SIDE.floor - (ctx.simple ? 0 : SIDE.load);
  const end = Math.min(x(side.finish_s), x.range[1]);
  const look = side.finish_s > view.sides[1 - i].finish_s ? "fl-wrong" : "fl-good";
  mark(g, "text", "name", { x: 0, y: top + 15 - extraLine(ctx), class: ctx.narrow ? "fl-strong fl-halo" : "fl-big fl-halo" }, `${words.groups[i]}: ${side.name}`);
  mark(g, "text", "count", { x: finished ? Math.min(Math.max(end, 590), x.range[1]) : x.range[1], y: top + 32 - extraLine(ctx), "text-anchor": "end", class: `fl-big fl-halo ${finished ? look : ""}` }, text);
  mark(g, "path", "end", { d: finished ? shapes("dot", [[end, top + SIDE.top]], 6) : "", class: "fl-backoff-drawn fl-backoff-won" });
  mark(g, "text", "lost", { x: x.range[0], y: top + SIDE.top - 7, class: "fl-strong fl-wrong fl-halo" }, `● ${words.lost}`);
  mark(g, "text", "won", { x: Math.max(end - 8, 200), y: floor - 8, "text-anchor": "end", class: "fl-strong fl-good" }, finished ? words.won : "");
  const [from, to] = side.idle.map(x);
  const idle = mark(g, "g", "idle", { display: ctx.simple && ctx.time >= side.idle[1] ? null : "none" });
  const label = ctx.say(words.idle, { n: ctx.number(1000 * (side.idle[1] - side.idle[0])) });
  mark(idle, "rect", "gap", { x: from, y: top + SIDE.top, width: to - from, height: SIDE.floor - SIDE.top - 24, rx: 4, class: "fl-backoff-band", "data-spot": `idle-${i}` });
  mark(idle, "text", "name", { x: Math.min(to + 8, ctx.width - widthOf(label, 600)), y: floor - 34, class: "fl-strong" }, label);
}

const showsDelays = (ctx) => !ctx.revealed || ctx.step?.delays;

const run = {
  height: (_width, _view, ctx) => topOf(ctx, 1) + SIDE.height - 6,
  cursor: (_view, ctx) => (showsDelays(ctx) ? [0, 0] : [topOf(ctx, 0) + SIDE.top - 4, ctx.height]),

  draw(view, ctx) {
    const delays = showsDelays(ctx);
    drawWaits(mark(ctx.svg, "g", "delays", { class: "fl-backoff-delays", display: delays ? null : "none" }), view, ctx, ctx.height - 40);
    marks(ctx.svg, "sides", delays ? [] : view.sides, (_side, i) => i, (g, side, i) =>
      drawSide(mark(g, "g", "chart", { transform: `translate(0 ${topOf(ctx, i)})` }), view, ctx, side));
    mark(ctx.svg, "rect", "time-veil");  // created early, so that it doesn't hide the labels
  },

  tick(view, ctx) {
    marks(ctx.svg, "counts", showsDelays(ctx) ? [] : view.sides, (_side, i) => i, (g, _side, i) => showCount(g, view, ctx, i));
  },
};

// ---- how long each strategy waits: the interval from which it chooses, and what some clients drew

function drawWaits(g, view, ctx, bottom) {
  const half = ctx.width / 2;
  const known = view.waits.map((waits, i) => ({ ...waits, i })).filter((side) => side.bounds);
  const y = scale(0, Math.max(0.001, ...known.flatMap((side) => [...side.bounds, ...side.runs].flat())), bottom, 58 + 2 * extraLine(ctx));
  marks(g, "sides", known, (side) => side.i, (one, { i, bounds, runs }) => {
    const look = `fl-backoff-${"AB"[i]}`;
    const x = scale(0.5, 10.5, i * half + 44, (i + 1) * half - 12);
    const edge = (of) => bounds.map((bound, n) => [x(n + 1), y(bound[of])]);
    const drawn = runs.flatMap((waits) => waits.map((wait, n) => [x(n + 1), y(wait)]));
    axisX(one, "x", x, { y: bottom, label: ctx.words.attempt, values: [2, 4, 6, 8, 10] });
    axisY(one, "y", y, { x: x.range[0], label: ctx.words.waits, format: (v) => ctx.number(v, 3) });
    mark(one, "path", "band", { d: `${line([...edge(1), ...edge(0).reverse()])}z`, class: `fl-backoff-band ${look}` });
    mark(one, "path", "longest", { d: line(edge(1)), class: `fl-backoff-curve ${look}` });
    mark(one, "path", "drawn", { d: shapes("dot", drawn, ctx.narrow ? 3 : 4.5), class: `fl-backoff-drawn ${look}` });
    paragraph(one, "name", `${ctx.words.groups[i]}: ${view.sides[i].name}`, { x: i * half, y: 15, width: half - 10, className: `fl-strong ${look}` });
  });
}

// ---- what each costs, with the published base and cap: A and B in their hues, the others in grey, each with its name at its end

function drawCost(view, ctx, { key, of, domain, left, right, down }) {
  const [top, bottom] = CURVES.cost;
  const g = mark(ctx.svg, "g", key, { transform: `translate(0 ${down})` });
  const { contenders, costs } = ctx.spec;
  const x = scale(0, contenders.at(-1), left, right);
  const y = logScale(...domain, bottom, top);
  axisX(g, "x", x, { y: bottom, label: ctx.words.clients, values: [0, 25, 50, 75, 100] });
  axisY(g, "y", y, { x: left, label: ctx.words[key], values: [1, 10, 100, 1000].filter((v) => v >= domain[0] && v <= domain[1]), format: (v) => ctx.number(v) });
  const chosen = [ctx.params.a, ctx.params.b];
  const shown = Object.entries(costs).filter(([name]) => chosen.includes(name) || !["fixed", "plus-minus"].includes(name))
    .map(([name, cost]) => ({ name, word: cost[0], values: cost[of], look: `fl-backoff-${"AB"[chosen.indexOf(name)] ?? "other"}` }))
    .sort((a, b) => b.values.at(-1) - a.values.at(-1));
  let last = -Infinity;
  marks(g, "curves", shown, (one) => one.name, (one, { name, word, values, look }) => {
    last = Math.max(last + 14, y(values.at(-1)) + 4);
    mark(one, "path", "line", { d: line(values.map((v, i) => [x(contenders[i]), y(v)])), class: `fl-backoff-curve ${look}`, "stroke-dasharray": DASHES[Object.keys(costs).indexOf(name)] });
    mark(one, "text", "name", { x: right + 6, y: round(last), class: look }, word);
  });
  const now = round(x(Math.min(view.clients, contenders.at(-1))));
  mark(g, "path", "now", { d: `M${now} ${top}V${bottom}`, class: "fl-backoff-most" });
}

const curves = {
  height: (_width, _view, ctx) => CURVES.height + (ctx.narrow ? STACKED.finish : 0),
  cursor: false,

  draw(view, ctx) {
    const { width, narrow } = ctx;
    const whole = { left: 44, right: width - NAMES_PX, down: 0 };
    const [first, second] = narrow ? [{ down: STACKED.calls }, { down: STACKED.finish }] : [{ right: width / 2 - NAMES_PX }, { left: width / 2 + 34 }];
    drawWaits(mark(ctx.svg, "g", "waits"), view, ctx, CURVES.waits + 2 * extraLine(ctx));
    paragraph(ctx.svg, "published", ctx.words.published, { x: narrow ? 0 : 44, y: CURVES.waits + (narrow ? 92 : 54), width, className: "fl-soft" });
    drawCost(view, ctx, { key: "calls", of: 1, domain: [10, 3000], ...whole, ...first });
    drawCost(view, ctx, { key: "finish", of: 2, domain: [0.2, 100], ...whole, ...second });
  },
};

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.simple || ctx.narrow ? 36 : 100) };

// Two groups of clients write to a database. Each client then sits on a timeline, at its next retry or at the write that succeeded.
// The second view has the waits, and what they cost when more clients contend.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisX, axisY, clamp, line, logScale, mark, marks, paragraph, round, scale, shapes, ticks, widthOf } from "../kit/drawing.js";

const FIRST_S = 0.045;  // every client has made its first write by now
const HOP_S = 0.2;  // how long an arc leads from a conflict to the client's next retry
const IDLE_S = 0.1;  // the shortest gap between writes that counts as idle time
const CURVES = { waits: 156, cost: [246, 372], height: 408 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const NAMES_PX = 112;  // room for a strategy's name at the end of its curve
// On a phone, headings take a second line.
const extraLine = (ctx) => (ctx.narrow ? 18 : 0);
const cardHeight = (ctx) => (ctx.narrow ? 224 : ctx.simple ? 212 : 198);
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];

const label = (g, key, text, x, y, look = "fl-node-title", anchor = "middle") => mark(g, "text", key, { x: round(x), y, "text-anchor": anchor, class: look }, text);

// Where each client is on the timeline, and in what state. Clients that are due at about the same time pile up.
function pilesOf(side, time, x, floor, pitch) {
  const columns = side.writes.map((times) => Math.floor((Math.min(x(times.find((t) => t > time) ?? times.at(-1)), x.range[1] + pitch) - x(0)) / pitch));
  const lasts = side.writes.map((times) => times.findLast((t) => t <= time) ?? 0);
  const order = [...lasts.keys()].sort((a, b) => lasts[a] - lasts[b]);
  return side.writes.map((times, client) => {
    const [last, next] = [lasts[client], times.find((t) => t > time)];
    const pile = order.filter((other) => columns[other] === columns[client]);
    const y = floor - pitch / 2 - 1 - pile.indexOf(client) * Math.min(pitch, (floor - 92) / pile.length);
    return { x: x(0) + (columns[client] + 0.5) * pitch, y, hue: next ? 1 : "ok", lost: last && next && time - last < HOP_S };
  });
}

// The axis, and the gaps in which the database gets no writes. Explore also shows the load.
function drawTimeline(g, view, ctx, side, time, floor) {
  const { x, words } = ctx;
  const times = side.writes.flat().sort((a, b) => a - b);
  const gaps = times.map((from, n) => [from, Math.min(time, times[n + 1])]).filter(([from, to]) => to - from > IDLE_S);
  const y = logScale(1, 2 + Math.max(...view.sides.flatMap((one) => one.load)), floor, 84);
  const bars = side.load.map((n, bin) => `V${round(y(n + 1))}H${round(x(x.domain[1] * (bin + 1) / side.load.length))}`);
  marks(g, "gaps", gaps, ([from]) => from, (one, [from, to]) => {
    mark(one, "rect", "gap", { x: x(from), y: floor + 1, width: x(to) - x(from), height: 6, fill: "var(--fl-fill-orange)" });
    label(one, "word", x(to) - x(from) > widthOf(words.idle, 600, 13) + (ctx.narrow ? 0 : 20) ? words.idle : "", x((from + to) / 2), floor - 10, "fl-node-title fl-backoff-idle");
  });
  mark(g, "path", "load", { d: ctx.simple ? "" : `M${x(0)} ${floor}${bars.join("")}V${floor}`, class: "fl-backoff-band" });
  mark(g, "path", "now", { d: `M${x(Math.min(time, side.finish_s))} 70V${floor}`, class: "fl-backoff-curve" });
  axisX(g, "axis", x, { y: floor + 7, values: ticks(...x.domain, ctx.narrow ? 5 : 8), format: (n) => ctx.say(words.seconds, { n: ctx.number(n, 2) }) });
  return gaps.reduce((sum, [from, to]) => sum + to - from, 0);
}

function showGroup(g, view, ctx, side, i) {
  const { words, width, narrow, step, x } = ctx;
  const [time, floor, pitch] = [ctx.revealed ? ctx.time : 0, cardHeight(ctx) - 33, narrow ? 7.5 : 12];
  // The clients start as a crowd in front of the database, and then spread out on the timeline.
  const spread = clamp((time - FIRST_S) / (0.05 * x.domain[1]), 0, 1);
  const blend = (from, to) => from + (to - from) * spread;
  const rows = Math.ceil(Math.sqrt(view.clients / (narrow ? 1 : 4)));
  const [seat, gate] = [130 / Math.max(rows, 5), width * (narrow ? 0.5 : 0.67)];
  const across = Math.min(seat, (gate - 20) / Math.ceil(view.clients / rows));
  const clients = pilesOf(side, time, x, floor, pitch).map((one, n) =>
    ({ lost: one.lost, hue: one.lost && !spread ? "failed" : one.hue, at: [blend(gate - (Math.floor(n / rows) + 0.5) * across, one.x), blend(128 + (n % rows - (rows - 1) / 2) * seat, one.y)] }));
  const placesOf = (hue) => clients.filter((one) => one.hue === hue).map((one) => one.at);
  const [size, done] = [blend(across * 0.36, pitch * 0.44), placesOf("ok").length];
  const database = { x: blend(width * 0.81, x(Math.min(time, side.finish_s))), y: blend(128, 71), r: blend(narrow ? 30 : 44, 13) };
  mark(g, "rect", "card", { width, height: cardHeight(ctx), rx: 12, class: "fl-card" });
  const idle = drawTimeline(mark(g, "g", "timeline", { display: spread ? null : "none" }), view, ctx, side, time, floor);
  mark(g, "path", "arrow", { d: spread ? "" : `M${gate + 12} 120H${database.x - database.r - 28}v-10l18 18l-18 18v-10H${gate + 12}z`, class: "fl-backoff-band" });
  const arcs = clients.filter((one) => one.lost && spread === 1 && !(step?.key && ctx.arrived)).map(({ at }) => `M${database.x} 87Q${at[0]} 87 ${at}`);
  mark(g, "path", "arcs", { d: arcs.join(""), fill: "none", stroke: "var(--fl-failed-text)", opacity: 0.6 });
  mark(g, "path", "waiting", { d: shapes("dot", placesOf(1), size), fill: "var(--fl-accent-text)" });
  mark(g, "path", "done", { d: shapes("box", placesOf("ok"), size * 0.92), fill: "var(--fl-ok)" });
  mark(g, "path", "losers", { d: shapes("cross", placesOf("failed"), size * 0.7), stroke: "var(--fl-failed-text)", "stroke-width": 2, "stroke-linecap": "round" });
  drawShape(mark(g, "g", "database", { transform: `translate(${database.x} ${database.y})` }), { shape: "database", hue: 1 }, database.r);
  label(g, "store", spread ? "" : words.database, database.x, database.y + database.r + 20);
  const calls = ctx.say(ctx.simple || narrow ? words.made : `${words.made} · ${words.load}`, { n: side.writes.flat().filter((t) => t <= time).length });
  const timed = ctx.simple && ctx.asked() === "sooner";
  const summed = timed && idle > 0;
  const rule = summed ? `▬ ${ctx.say(words.idled, { time: ctx.number(idle, 1) })}` : words.rules[ctx.params["ab"[i]]] ?? "";
  const name = widthOf(side.name, 600, 13) < width - 140 ? side.name : ctx.spec.costs[ctx.params["ab"[i]]]?.[0] ?? side.name;
  label(g, "name", `${"AB"[i]}: ${name}`, 16, 25, narrow ? "fl-node-title" : "fl-big", "start");
  label(g, "rule", timed ? rule : calls, 16, 45, summed ? "fl-big fl-backoff-idle" : "fl-node-title fl-soft", "start");
  const finished = done === view.clients;
  label(g, "count", finished ? ctx.say(words.seconds, { n: ctx.number(side.finish_s, 1) }) : `${done}`, width - 16, 30, finished && side.finish_s > view.sides[1 - i].finish_s ? "fl-huge" : "fl-huge fl-good", "end");
  label(g, "unit", finished ? words.done : `■ ${ctx.say(words.won, { n: view.clients })}`, width - 16, 48, `fl-node-title ${finished ? "fl-soft" : "fl-good"}`, "end");
  const left = database.x > width / 2;
  label(g, "now", spread === 1 && !finished && database.x > 72 && database.x < width - 72 ? words.now : "", database.x + (left ? 18 : -18), 76, "fl-node-title fl-soft", left ? "start" : "end");
  callout(ctx, g, "callout", ctx.arrived && step?.side === i && step.says, { x: database.x + (left ? -16 : 16), y: database.y, side: left ? "left" : "right" });
}

const run = {
  height: (_width, _view, ctx) => 2 * cardHeight(ctx) + 11,
  cursor: () => [0, 0],
  tick: (view, ctx) => view.sides.forEach((side, i) =>
    showGroup(mark(ctx.svg, "g", `group-${i}`, { transform: `translate(0 ${i * (cardHeight(ctx) + 10)})` }), view, ctx, side, i)),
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
  mark(g, "path", "now", { d: `M${round(x(Math.min(view.clients, contenders.at(-1))))} ${top}V${bottom}`, class: "fl-backoff-most" });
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

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.narrow || ctx.simple ? 22 : 100), right: 26 };

// Two groups of clients approach a database, each client as far away as its next retry. Below them is the load over time.
// The second view has the waits, and what they cost when more clients contend.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisX, axisY, line, logScale, mark, marks, paragraph, round, scale, shapes, widthOf } from "../kit/drawing.js";

const LANES = 6;  // rows of waiting clients
const BOUNCE_S = 0.3;  // how long a client takes to fall back after a conflict
const HISTORY = { head: 34, row: 38, height: 110 };
const CURVES = { waits: 156, cost: [246, 372], height: 408 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const NAMES_PX = 112;  // room for a strategy's name at the end of its curve
// On a phone, headings take a second line.
const extraLine = (ctx) => (ctx.narrow ? 18 : 0);
const topOf = (ctx, i) => i * (142 + extraLine(ctx));
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];

const label = (g, key, text, x, y, look = "fl-node-title", anchor = "middle") => mark(g, "text", key, { x: round(x), y, "text-anchor": anchor, class: look }, text);

// Where the waiting clients are. Those that would overlap line up behind each other.
function placesOf(side, time, x, pitch) {
  const clients = side.writes.map((times) => {
    const [last, next] = [times.findLast((t) => t <= time) ?? -Infinity, times.find((t) => t > time) ?? -1];
    return { wait: (next - time) * Math.min(1, (time - last) / BOUNCE_S), lost: time - last < BOUNCE_S, done: next < 0 };
  });
  return [...Array(LANES).keys()].flatMap((lane) => {
    const lined = clients.filter(({ done }, i) => !done && i % LANES === lane).sort((a, b) => a.wait - b.wait);
    let front = x(0) + pitch;
    return lined.map(({ wait, lost }, n) => {
      const farthest = x.range[1] + (lined.length - 1 - n) * pitch;
      front = Math.min(Math.max(x(wait), farthest), front - pitch);
      return { at: [front, (lane - (LANES - 1) / 2) * 9.6], lost };
    });
  });
}

function showGroup(card, view, ctx, side, i) {
  const { words, width, narrow, step } = ctx;
  const time = ctx.revealed ? ctx.time : 0;
  const says = ctx.arrived && step?.side === i && step.says;
  const name = `${width < 760 ? "AB"[i] : words.groups[i]}: ${side.name}`;
  const rule = says && width < 760 ? "" : words.rules[ctx.params["ab"[i]]] ?? "";
  mark(card, "rect", "card", { y: topOf(ctx, i), width, height: topOf(ctx, 1) - 10, rx: 12, class: "fl-card" });
  const g = mark(card, "g", "scene", { transform: `translate(0 ${topOf(ctx, i) + 70 + extraLine(ctx)})` });
  label(g, "name", name, 16, narrow ? -66 : -44, narrow ? "fl-node-title" : "fl-big", "start");
  label(g, "rule", rule, narrow ? 16 : widthOf(name, 700, 15) + 30, -44, "fl-node-title fl-soft", "start");
  const [gate, database, home, pitch] = narrow ? [width - 122, width - 94, width - 38, 7.6] : [width - 210, width - 154, width - 60, 11];
  const x = scale(0, 0.05 + Math.max(...view.waits.map((waits) => waits?.bounds.at(-1)[1] ?? 0)), gate - 12, 24);
  const places = placesOf(side, time, x, pitch);
  const [losers, others] = [true, false].map((lost) => places.filter((one) => one.lost === lost).map((one) => one.at));
  const done = side.writes.length - places.length;
  mark(g, "path", "track", { d: `M24 -32H${gate - 6}l12 32l-12 32H24q-8 0 -8 -8v-48q0 -8 8 -8`, fill: "var(--fl-ground-2)" });
  mark(g, "path", "clients", { d: shapes("dot", others, pitch * 0.38), fill: `var(--fl-${"ab"[i]})` });
  mark(g, "path", "losers", { d: shapes("cross", losers, pitch * 0.3), stroke: "var(--fl-failed)", "stroke-width": pitch / 6 });
  drawShape(mark(g, "g", "database", { transform: `translate(${database} 0)` }), { shape: "database", hue: 1 }, narrow ? 16 : 28);
  const calls = ctx.simple && ctx.asked() === "sooner" ? "" : ` · ${ctx.say(words.made, { n: side.writes.flat().filter((t) => t <= time).length })}`;
  label(g, "waiting", ctx.say(words.waiting, { n: places.length }) + calls, 16, 51, "fl-node-title", "start");
  label(g, "store", narrow && calls ? "" : words.database, database, 51);
  label(g, "count", `${done}`, home, 4, "fl-huge fl-good");
  label(g, "unit", words.won, home, 24, "fl-node-title fl-good");
  const look = `${gate < 400 ? "fl-big" : "fl-huge"} ${side.finish_s > view.sides[1 - i].finish_s ? "fl-wrong" : "fl-good"}`;
  label(g, "result", done === view.clients ? ctx.say(words.done, { time: ctx.number(side.finish_s, 1) }) : "", gate / 2 + 8, gate < 400 ? 5 : 9, look);
  callout(ctx, g, "callout", says, { x: database, y: narrow ? -26 : -29 });
}

// When the database gets writes. Explore also shows how many.
function showLoad(g, view, ctx, side, i) {
  const { x } = ctx;
  const floor = topOf(ctx, 2) + HISTORY.head + i * HISTORY.row + 30;
  const height = logScale(1, 2 + Math.max(...view.sides.flatMap((one) => one.load)), ctx.simple ? 30 : 0, 30);
  const width = (x.range[1] - x.range[0]) / side.load.length;
  const played = ctx.simple ? ctx.time : x.domain[1];
  const busy = [...side.load.keys()].filter((bin) => ctx.revealed && side.load[bin] && x(0) + bin * width < x(played));
  const bars = busy.map((bin) => `M${round(x(0) + bin * width)} ${floor}v${-round(height(side.load[bin] + 1))}H${round(Math.min(x(played), x(side.finish_s) + 2, x(0) + (bin + 1) * width))}V${floor}z`);
  label(g, "name", ctx.narrow ? "AB"[i] : ctx.words.groups[i], 16, floor - 10, "fl-node-title", "start");
  mark(g, "rect", "track", { x: x(0), y: floor - 30, width: x.range[1] - x(0), height: 30, fill: "var(--fl-ground-2)", opacity: 0.6 });
  mark(g, "path", "bars", { d: bars.join(""), fill: `var(--fl-${"ab"[i]})` });
  const gaps = busy.map((bin, n) => [busy[n - 1] + 1, bin]).filter(([from, to]) => (to - from) * width > widthOf(ctx.words.idle, 600, 13) + 8);
  marks(g, "gaps", gaps, String, (one, [from, to]) => label(one, "word", ctx.words.idle, x(0) + (from + to) / 2 * width, floor - 10, "fl-node-title fl-wrong"));
  label(g, "done", busy.length && played > side.finish_s - 1e-3 ? "✓" : "", x(Math.min(played, side.finish_s)) + 12, floor - 10, "fl-big fl-good");
}

const run = {
  height: (_width, _view, ctx) => topOf(ctx, 2) + HISTORY.height + 1,
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [topOf(ctx, 2) + HISTORY.head, ctx.height]),

  tick(view, ctx) {
    marks(ctx.svg, "groups", view.sides, (_side, i) => i, (g, side, i) => showGroup(g, view, ctx, side, i));
    mark(ctx.svg, "rect", "history", { y: topOf(ctx, 2), width: ctx.width, height: HISTORY.height + (ctx.simple ? 27 : 0), rx: 12, class: "fl-card" });
    label(ctx.svg, "load", ctx.simple ? ctx.words.busy : ctx.words.load, 16, topOf(ctx, 2) + 23, "fl-node-title fl-soft", "start");
    marks(ctx.svg, "loads", view.sides, (_side, i) => i, (g, side, i) => showLoad(g, view, ctx, side, i));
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

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.narrow ? 36 : 100), right: 30, openAxis: true };

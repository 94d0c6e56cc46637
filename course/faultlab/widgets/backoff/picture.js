// Two groups of clients approach a database, each client as far away as its next retry. Below them is the load over time.
// The second view has the waits, and what they cost when more clients contend.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisX, axisY, line, logScale, mark, marks, paragraph, round, scale, shapes, widthOf } from "../kit/drawing.js";

const LANES = 6;  // rows of waiting clients
const EXAMPLE_RETRY = 8;
const HISTORY = { head: 30, row: 40, height: 116 };
const CURVES = { waits: 156, cost: [246, 372], height: 408 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const NAMES_PX = 112;  // room for a strategy's name at the end of its curve
// On a phone, headings take a second line.
const extraLine = (ctx) => (ctx.narrow ? 18 : 0);
const topOf = (ctx, i) => i * (142 + extraLine(ctx));
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];

const label = (g, key, text, x, y, look = "fl-node-title", anchor = "middle") => mark(g, "text", key, { x: round(x), y, "text-anchor": anchor, class: look }, text);

// Where the waiting clients are. Those that would overlap line up behind each other.
function placesOf(waits, x, pitch) {
  return [...Array(LANES).keys()].flatMap((lane) => {
    const lined = waits.filter((wait, client) => wait >= 0 && client % LANES === lane).sort((a, b) => a - b);
    let front = x(0) + pitch;
    return lined.map((wait, n) => {
      const farthest = x.range[1] + (lined.length - 1 - n) * pitch;
      front = Math.min(Math.max(x(wait), farthest), front - pitch);
      return [front, (lane - (LANES - 1) / 2) * 9.5];
    });
  });
}

function showGroup(card, view, ctx, side, i) {
  const { words, width, narrow, revealed, time } = ctx;
  mark(card, "rect", "card", { y: topOf(ctx, i), width, height: topOf(ctx, 1) - 10, rx: 12, class: "fl-card" });
  label(card, "name", `${words.groups[i]}: ${side.name}`, 16, topOf(ctx, i) + (narrow ? 20 : 26), narrow ? "fl-strong" : "fl-big", "start");
  const g = mark(card, "g", "scene", { transform: `translate(0 ${topOf(ctx, i) + 70 + extraLine(ctx)})` });
  const [gate, database, home, pitch] = narrow ? [width - 124, width - 98, width - 42, 5.4] : [width - 304, width - 250, width - 106, 9];
  const x = scale(0, 0.05 + Math.max(...view.waits.map((waits) => waits?.bounds.at(-1)[1] ?? 0)), gate - 8, 22);
  // Before the prediction, the clients are spread over the range of one wait, to show the strategy.
  const [low, high] = view.waits[i]?.bounds[EXAMPLE_RETRY - 1] ?? [0, 0];
  const waits = side.writes.map((times, client) => (revealed ? (times.find((t) => t > time) ?? -1) - time : low + (high - low) * (client * 0.618 % 1)));
  const done = waits.filter((wait) => wait < 0).length;
  mark(g, "path", "track", { d: `M24 -32H${gate - 6}l12 32l-12 32H24q-8 0 -8 -8v-48q0 -8 8 -8`, fill: "var(--fl-ground-2)" });
  mark(g, "path", "clients", { d: shapes("dot", placesOf(waits, x, pitch), pitch * 0.43), fill: `var(--fl-${"ab"[i]})` });
  drawShape(mark(g, "g", "database", { transform: `translate(${database} 0)` }), { shape: "database", hue: 1 }, narrow ? 16 : 28);
  const columns = narrow ? 10 : 20;
  const cell = Math.min(pitch, 63 / Math.ceil(view.clients / columns));
  const seats = waits.map((_wait, n) => [home + (n % columns - (columns - 1) / 2) * cell, ((Math.ceil(view.clients / columns) - 1) / 2 - Math.floor(n / columns)) * cell]);
  mark(g, "path", "seats", { d: shapes("dot", seats.slice(done), cell * 0.43), fill: "var(--fl-line-soft)" });
  mark(g, "path", "done", { d: shapes("dot", seats.slice(0, done), cell * 0.43), fill: "var(--fl-ok)" });
  const range = [...new Set([low, high])].map((wait) => ctx.number(wait, 3)).join("–");
  const calls = ctx.simple && ctx.asked() === "sooner" ? "" : ` · ${ctx.say(words.made, { n: side.writes.flat().filter((t) => t <= time).length })}`;
  label(g, "waiting", revealed ? ctx.say(words.waiting, { n: waits.length - done }) + calls : ctx.say(words.range, { n: EXAMPLE_RETRY, range }), 16, 51, narrow ? "" : "fl-node-title", "start");
  label(g, "store", narrow ? "" : words.database, database, 51);
  label(g, "count", ctx.say(words.won, { n: done }), narrow ? width - 12 : home, 51, "fl-node-title fl-good", narrow ? "end" : "middle");
  const look = `${gate < 400 ? "fl-big" : "fl-huge"} ${side.finish_s > view.sides[1 - i].finish_s ? "fl-wrong" : "fl-good"}`;
  label(g, "result", done === view.clients ? ctx.say(words.done, { time: ctx.number(side.finish_s, 1) }) : "", gate / 2 + 8, gate < 400 ? 5 : 9, look);
  callout(ctx, g, "callout", ctx.arrived && ctx.step?.side === i && ctx.step.says, { x: ctx.step?.key ? database : gate - 40, y: narrow ? -26 : -29 });
}

function showLoad(g, view, ctx, side, i) {
  const { x } = ctx;
  const floor = topOf(ctx, 2) + HISTORY.head + (i + 1) * HISTORY.row - 5;
  const height = logScale(1, 2 + Math.max(...view.sides.flatMap((one) => one.load)), 0, HISTORY.row - 6);
  const width = (x.range[1] - x.range[0]) / side.load.length;
  const played = ctx.simple ? ctx.time : x.domain[1];
  const until = ctx.revealed ? played : 0;
  const end = until > side.finish_s - 1e-3 ? Math.min(x(side.finish_s) + width, x.range[1]) : x.range[1];
  const bars = side.load.filter((_n, bin) => x(0) + bin * width < x(until)).map((n, bin) => `M${round(x(0) + bin * width)} ${floor}v${-round(height(n + 1))}h${round(width * 0.86)}V${floor}z`);
  label(g, "name", ctx.narrow ? "AB"[i] : ctx.words.groups[i], 16, floor - 10, "fl-node-title", "start");
  mark(g, "rect", "track", { x: x(0), y: floor - 34, width: end - x(0), height: 34, rx: 4, fill: "var(--fl-ground-2)", opacity: 0.5 });
  mark(g, "path", "bars", { d: bars.join(""), fill: `var(--fl-${"ab"[i]})` });
  // A gap is three or more empty intervals between writes.
  const busy = [...bars.keys()].filter((bin) => side.load[bin]);
  const gaps = busy.map((bin, n) => [busy[n - 1] + 1, bin]).filter(([from, to]) => to - from >= 3);
  marks(g, "gaps", gaps, String, (one, [from, to]) => {
    const [left, room] = [x(0) + from * width, (to - from - 0.14) * width];
    mark(one, "rect", "gap", { x: left, y: floor - 34, width: room, height: 34, rx: 4, fill: "var(--fl-failed)", opacity: 0.18 });
    label(one, "word", widthOf(ctx.words.idle, 600, 13) < room || from === gaps.at(-1)[0] ? ctx.words.idle : "", left + room / 2, floor - (ctx.narrow ? 20 : 13), "fl-node-title fl-wrong");
  });
}

const run = {
  height: (_width, _view, ctx) => topOf(ctx, 2) + HISTORY.height + 1,
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [topOf(ctx, 2) + HISTORY.head, ctx.height]),

  tick(view, ctx) {
    marks(ctx.svg, "groups", view.sides, (_side, i) => i, (g, side, i) => showGroup(g, view, ctx, side, i));
    mark(ctx.svg, "rect", "history", { y: topOf(ctx, 2), width: ctx.width, height: HISTORY.height, rx: 12, class: "fl-card" });
    label(ctx.svg, "load", ctx.words.load, 16, topOf(ctx, 2) + 21, "fl-soft", "start");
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

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.narrow ? 36 : 100), right: 20, openAxis: true };

// Two ways of waiting, one above the other on the time bar: every write in the row of its client, and under it the server's load.
// The second view has the waits, and what they cost when more clients contend.

import { axisX, axisY, clamp, cover, inLines, line, logScale, mark, marks, paragraph, round, scale, shapes } from "../kit/drawing.js";

const SIDE = { raster: 26, rows: 112, load: 146, bars: 46, height: 212 };
const CURVES = { waits: [50, 172], cost: [246, 372], height: 408 };
const STACKED = { calls: 62, finish: 264 };  // how far the cost charts move down on a phone
const NAMES_PX = 112;  // room for a strategy's name at the end of its curve
// On a phone, headings take a second line.
const extraLine = (ctx) => (ctx.narrow ? 18 : 0);
const topOf = (ctx, i) => i * SIDE.height + (i + 1) * extraLine(ctx);
const DASHES = [null, "8 3", "7 3 2 3", "2 3", "5 2 1 2 1 2", "1 2", "12 4"];

function drawSide(view, ctx, i) {
  const { x, words } = ctx;
  const side = view.sides[i];
  const letter = "AB"[i];
  const [left, right] = x.range;
  const g = mark(ctx.svg, "g", letter, { transform: `translate(0 ${topOf(ctx, i)})` });
  mark(g, "text", "letter", { x: 0, y: 16 - extraLine(ctx), class: `fl-backoff-letter fl-backoff-${letter}` }, letter);
  mark(g, "text", "name", { x: 20, y: 15 - extraLine(ctx), class: "fl-strong" }, side.name);
  const label = (key, y, text) => mark(g, "text", key, { x: left - (key === "won" || key === "lost" ? 20 : 8), y, "text-anchor": "end", class: "fl-soft" }, text);
  const bottom = SIDE.raster + SIDE.rows;
  label("first", SIDE.raster + 10, ctx.say(words.client, { n: view.clients }));
  label("won", SIDE.raster + 45, words.won);
  label("lost", SIDE.raster + 65, words.lost);
  label("last", bottom, ctx.say(words.client, { n: 1 }));
  mark(g, "path", "won-sign", { d: shapes("dot", [[left - 12, SIDE.raster + 41]], 3.5), class: "fl-shape-ok" });
  mark(g, "path", "lost-sign", { d: shapes("bar", [[left - 12, SIDE.raster + 61]], 5), class: "fl-backoff-lost" });
  const perBin = ctx.say(words.load, { width: ctx.number((view.time_end_s / side.load.length) * 1000) });
  inLines(perBin.replace(/ (?=\S+$)/, "\u00a0"), left - 12).concat("").slice(0, 2).forEach((text, row) => label(`load${row}`, SIDE.load + 20 + row * 16, text));

  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const row = scale(0, view.clients, bottom, SIDE.raster);
  const at = ([client, t]) => [x(t), row(client + 0.5)];
  const r = clamp(SIDE.rows / view.clients / 2, 1.2, 4);
  mark(answer, "path", "lost", { d: shapes("bar", side.lost.map(at), r), class: "fl-backoff-lost" });
  mark(answer, "path", "won", { d: shapes("dot", side.won.map(at), Math.max(2, r * 1.2)), class: "fl-shape-ok" });
  // Both have the same scale, so that their loads can be compared.
  const most = Math.max(1, ...view.sides.flatMap((one) => one.load));
  const floor = SIDE.load + SIDE.bars;
  const height = scale(0, most, 0, SIDE.bars);
  const width = (right - left) / side.load.length;
  const bars = side.load.map((n, bin) => (n ? `M${round(left + bin * width)} ${floor}v${-round(height(n))}h${round(width * 0.86)}V${floor}z` : ""));
  mark(answer, "path", "load", { d: bars.join(""), class: `fl-backoff-load fl-backoff-${letter}` });
  mark(answer, "path", "most", { d: `M${left} ${SIDE.load}H${right}`, class: "fl-backoff-most" });
  mark(answer, "text", "most-word", { x: right - 5, y: SIDE.load + 13, "text-anchor": "end", class: "fl-soft fl-halo" }, ctx.number(most));
  mark(g, "path", "floor", { d: `M${left} ${bottom}H${right}M${left} ${floor}H${right}`, class: "fl-tick" });
}

// What has happened up to the cursor stands beside the name.
function showCount(view, ctx, i) {
  const side = view.sides[i];
  const before = (writes) => writes.reduce((n, [, t]) => n + (t <= ctx.time), 0);
  const done = before(side.won);
  const text = ctx.time >= side.finish_s ? ctx.say(ctx.words.total, { n: side.calls, time: ctx.number(side.finish_s, 2) })
    : ctx.say(ctx.words.now, { done, clients: view.clients, n: done + before(side.lost) });
  mark(mark(ctx.svg, "g", "AB"[i]), "text", "count", { x: ctx.x.range[1] - 5, y: 15, "text-anchor": "end", class: "fl-answer" }, text);
}

const run = {
  height: (_width, _view, ctx) => topOf(ctx, 1) + SIDE.height - 8,
  cursor: (_view, ctx) => [topOf(ctx, 0) + SIDE.raster - 4, topOf(ctx, 1) + SIDE.load + SIDE.bars],

  draw(view, ctx) {
    view.sides.forEach((_side, i) => drawSide(view, ctx, i));
    const [left, right] = ctx.x.range;
    for (const i of [0, 1]) {
      cover(ctx, { x: left, y: topOf(ctx, i) + SIDE.raster - 4, width: right - left, height: SIDE.load + SIDE.bars - SIDE.raster + 4, key: `cover${i}` });
    }
  },

  tick(view, ctx) {
    view.sides.forEach((_side, i) => showCount(view, ctx, i));
  },
};

// ---- how long each strategy waits: the interval from which it chooses, and what some clients drew

function drawWaits(view, ctx) {
  const [top, bottom] = CURVES.waits;
  const g = mark(ctx.svg, "g", "waits", { transform: `translate(0 ${extraLine(ctx)})` });
  const x = scale(0.5, 10.5, 44, ctx.width - 12);
  const known = view.waits.map((waits, i) => ({ ...waits, letter: "AB"[i], name: view.sides[i].name })).filter((side) => side.bounds);
  const y = scale(0, Math.max(0.001, ...known.flatMap((side) => [...side.bounds, ...side.runs].flat())), bottom, top);
  axisX(g, "x", x, { y: bottom, label: ctx.words.attempt, values: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] });
  axisY(g, "y", y, { x: 44, label: ctx.words.waits, format: (v) => ctx.number(v, 3) });
  marks(g, "sides", known, (side) => side.letter, (one, { letter, name, bounds, runs }) => {
    const edge = (of) => bounds.map((bound, n) => [x(n + 1), y(bound[of])]);
    const shift = letter === "A" ? -4 : 4;
    const drawn = runs.flatMap((waits) => waits.map((wait, n) => [x(n + 1) + shift, y(wait)]));
    const sign = letter === "A" ? "dot" : "cross";
    mark(one, "path", "band", { d: `${line([...edge(1), ...edge(0).reverse()])}z`, class: `fl-backoff-band fl-backoff-${letter}` });
    mark(one, "path", "longest", { d: line(edge(1)), class: `fl-backoff-curve fl-backoff-${letter}`, "stroke-dasharray": letter === "A" ? null : "8 4" });
    mark(one, "path", "drawn", { d: shapes(sign, drawn, 2), class: `fl-backoff-drawn fl-backoff-${letter}` });
    const [place, baseline] = letter === "A" ? [0, 15 - extraLine(ctx)] : [ctx.narrow ? 0 : ctx.width / 2, 15];
    mark(one, "path", "sign", { d: shapes(sign, [[place + 6, baseline - 4]], 3.5), class: `fl-backoff-drawn fl-backoff-${letter}` });
    mark(one, "text", "name", { x: place + 18, y: baseline, class: "fl-strong" }, `${letter}: ${name}`);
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
    drawWaits(view, ctx);
    paragraph(ctx.svg, "published", ctx.words.published, { x: narrow ? 0 : 44, y: CURVES.waits[1] + (narrow ? 76 : 34), width, className: "fl-soft" });
    drawCost(view, ctx, { key: "calls", of: 1, domain: [10, 3000], ...whole, ...first });
    drawCost(view, ctx, { key: "finish", of: 2, domain: [0.2, 100], ...whole, ...second });
  },
};

export const picture = { views: { run, curves }, left: (_width, ctx) => (ctx.narrow ? 82 : 100) };

// PACELC in three views: a request's path between the regions, every design tried as a point above the latencies by region, and
// the four classes.

import { clusterView } from "../kit/_cluster/view.js";
import { arrowHead, axisX, axisY, line, logScale, makePressable, mark, marks, paragraph, round, scale, setAttributes, SHAPES, shapes } from "../kit/drawing.js";

const TRADE = { right: 20, top: 28, bottom: 200, least: 0.8, most: 1000 };
const STRIP = { top: 276, height: 160, rowMax: 32, least: 0.5, most: 3000 };
// On a phone, the chart's legend goes below it, which moves the latencies `down`.
const WIDE = {
  trade: { left: 296 }, keys: { y: 40, width: 244 }, strips: { left: 108, right: 106, median: 56, down: 0 },
  boxes: { left: 136, top: 30, row: 120, label: 0, source: 50 },
};
const NARROW = {
  trade: { left: 34 }, keys: { y: 256 }, strips: { left: 102, right: 74, median: 44, down: 86 },
  boxes: { left: 0, top: 66, row: 144, label: 28, source: 76 },
};
const layoutOf = (ctx) => (ctx.narrow ? NARROW : WIDE);
const PLACES = { us: [0.16, 0.72], eu: [0.36, 0.22], asia: [0.9, 0.22], oce: [0.72, 0.79] };

// What the browser alone keeps: the designs tried, for each set of conditions under which they can be compared.
function triedOf(view, ctx) {
  ctx.tried ??= new Map();
  if (!ctx.tried.has(view.group)) ctx.tried.set(view.group, new Map());
  const tried = ctx.tried.get(view.group);
  if (ctx.revealed && view.point.ms !== null) tried.set(view.point.key, view.point);
  return tried;
}

function sceneOf(view, ctx) {
  const { words } = ctx;
  const { region, hops, leaders, result } = ctx.step ?? view.guide[0];
  const distance = (a, b) => view.links.find((link) => link.includes(a) && link.includes(b))[2];
  const nodes = Object.entries(PLACES).map(([name, place]) => {
    const lead = leaders.includes(name);
    const involved = lead || !ctx.step || [region, ...hops.flat()].includes(name);
    return { name, place, lead, shape: "database", hue: involved ? 1 : 0, text: view.leader || !ctx.simple ? name : "", title: words.regions[name], note: lead ? words.leads : "" };
  });
  nodes.push({ name: "client", shape: "client", near: region, title: ctx.step ? result : "" });
  // Outside a step, the arrows only give the distances. With a primary, any of them can matter.
  const open = view.links.filter((link) => !link.includes(view.cut) && (view.leader || !ctx.simple || link.includes(region)));
  const arrows = ctx.step ? hops : open;
  let unit = ctx.narrow ? `2 × {ms} ${words.ms}` : words.one_way;
  if (arrows.length > 3) unit = `{from}–{to} {ms} ${words.ms}`;
  const messages = arrows.map(([from, to]) => ({ from, to, share: 1, text: ctx.say(unit, { from, to, ms: distance(from, to) }), hue: ctx.step ? 1 : 0 }));
  const links = view.links.filter(() => view.cut).map(([from, to]) => ({ from, to, cut: [from, to].includes(view.cut) }));
  return { nodes, links, messages: [...messages, { from: "client", to: region, share: 1, hue: 1 }] };
}

const map = clusterView(sceneOf, { height: 340, narrowHeight: 270 });

// The map, and a bar for the latency of each request that the steps have followed so far.
function drawRegions(view, ctx) {
  const [left, top, pitch] = ctx.narrow ? [8, 290, 76] : [ctx.width - 270, 90, 110];
  const reached = ctx.step ? view.guide.findIndex(({ label }) => label === ctx.step.label) : Infinity;
  map.tick(view, { ...ctx, width: ctx.narrow ? ctx.width : left - 24 });
  marks(ctx.svg, "bars", view.guide.slice(0, ctx.revealed || !view.leader ? 2 : 1), (_one, i) => i, (g, { label, ms, latency, stale }, i) => {
    const known = ctx.revealed && i <= reached;
    const width = known && ms ? Math.max(4, 170 * ms / Math.max(...view.guide.map((one) => one.ms))) : 0;
    setAttributes(g, { transform: `translate(${left} ${top + i * pitch})`, "data-spot": `bar-${i}` });
    mark(g, "text", "label", { class: ctx.narrow ? "fl-node-title" : "fl-big" }, label);
    mark(g, "rect", "bar", { y: 8, width, height: 24, rx: 6, class: "fl-pacelc-read" });
    mark(g, "text", "ms", { x: width && width + 8, y: 25, class: known && !ms ? "fl-big fl-wrong" : "fl-big" }, known ? latency : "?");
    mark(g, "text", "stale", { y: 48 }, known ? stale : "");
  });
}

// ---- every design a point

// From left to right, what no point before it beats.
function frontierOf(points) {
  let best = Infinity;
  return [...points].sort((a, b) => a.ms - b.ms || a.stale - b.stale).filter((point) => {
    if (point.stale >= best) return false;
    best = point.stale;
    return true;
  });
}

function drawTrade(view, ctx) {
  const { words, width } = ctx;
  const { left } = layoutOf(ctx).trade;
  const right = width - TRADE.right;
  const x = logScale(TRADE.least, TRADE.most, left, right);
  const y = scale(0, 1, TRADE.bottom, TRADE.top);
  const group = mark(ctx.svg, "g", "trade");
  axisX(group, "x", x, { y: TRADE.bottom, label: words.mean, values: [1, 10, 100, 1000], grid: TRADE.bottom - TRADE.top, format: (v) => ctx.number(v) });
  axisY(group, "y", y, { x: left, label: words.stale, values: [0, 0.25, 0.5, 0.75, 1], format: (v) => ctx.number(v * 100) });
  const answer = mark(group, "g", "answer", { class: "fl-answer" });
  const tried = [...triedOf(view, ctx).values()];
  const best = frontierOf(tried);
  const steps = best.flatMap((point, i) => [...(i ? [[x(point.ms), y(best[i - 1].stale)]] : []), [x(point.ms), y(point.stale)]]);
  mark(answer, "path", "frontier", { d: best.length > 1 ? line(steps) : "", class: "fl-pacelc-frontier" });
  marks(answer, "tried", tried.filter((point) => point.key !== view.point.key), (point) => point.key, (g, point) => {
    g.flClass = "fl-pacelc-tried";
    mark(g, "path", "dot", { d: SHAPES.dot(x(point.ms), y(point.stale), 5.5) });
    const label = ctx.say(words.point, { name: point.name, ms: ctx.number(point.ms), stale: ctx.number(point.stale * 100, 1) });
    mark(g, "title", "title", {}, label);
    makePressable(g, "fl-press", label, () => Object.entries(point.params).forEach(([name, value]) => ctx.set(name, value)));
  });
  drawOwn(answer, view, ctx, (point) => [x(point.ms), y(point.stale)]);
  drawKeys(answer, view, ctx, best.length > 1);
  const forget = mark(answer, "g", "forget", { display: tried.length > 1 ? null : "none" });
  const text = ctx.say(words.forget, { n: tried.length });
  mark(forget, "text", "text", { x: right, y: TRADE.top - 10, "text-anchor": "end", class: "fl-pacelc-forget" }, text);
  makePressable(forget, "fl-press", text, () => { ctx.tried = null; ctx.redraw(); });
}

// The design itself, and an arrow to where the cut puts it.
function drawOwn(g, view, ctx, at) {
  const [own, cut] = [view.point, view.cut_point];
  const leads = cut && cut.ms !== null && own.ms !== null;
  const [a, b] = leads ? [at(own), at(cut)] : [[0, 0], [0, 0]];
  const long = Math.hypot(b[0] - a[0], b[1] - a[1]);
  const end = [0, 1].map((i) => b[i] - ((b[i] - a[i]) * 10) / (long || 1));
  mark(g, "path", "leads", { d: long > 24 ? line([a, end]) : "", class: "fl-pacelc-leads", "marker-end": arrowHead(ctx, "plain") });
  mark(g, "path", "cut", { d: leads ? SHAPES.box(...b, 6) : "", class: "fl-pacelc-cut" });
  mark(g, "path", "own", { d: own.ms === null ? "" : SHAPES.diamond(...at(own), 8), class: "fl-pacelc-own" });
}

function drawKeys(parent, view, ctx, joined) {
  const { words } = ctx;
  const told = ({ ms, stale }) => `${ctx.number(ms)}\u00a0${words.ms}, ${ctx.number(stale * 100, stale < 0.1 ? 1 : 0)}%`;
  const keys = [["own", SHAPES.diamond(8, 0, 7), `${view.point.name}: ${told(view.point)}`]];
  if (view.cut) {
    const { ms, refused } = view.cut_point;
    const silent = ["read", "write"].filter((kind) => view.rows.every((row) => row.kind !== kind || !row.dots.length));
    const parts = ms === null ? [ctx.say(words.none, { what: silent.map((kind) => words[kind]).join(", ") })]
      : [told(view.cut_point), ...(refused ? [ctx.say(words.partly, { share: ctx.number(refused * 100) })] : [])];
    keys.push(["cut", SHAPES.box(8, 0, 5.5), `${ctx.say(words.cut, { region: view.cut })}: ${parts.join(", ")}`]);
  }
  if (joined) keys.push(["frontier", "M0 -5h8v10h10", words.frontier]);
  let { y } = layoutOf(ctx).keys;
  marks(parent, "keys", keys, ([key]) => key, (g, [key, sign, text]) => {
    mark(g, "path", "sign", { d: sign, transform: `translate(0 ${y - 4})`, class: `fl-pacelc-${key}` });
    y = paragraph(g, "text", text, { x: 26, y, width: (layoutOf(ctx).keys.width ?? ctx.width) - 26 }) + 2;
  });
}

// ---- latencies, region by region

function drawStrips(view, ctx) {
  const { words, width } = ctx;
  const { left, right, median, down } = layoutOf(ctx).strips;
  const bottom = STRIP.top + STRIP.height;
  const pitch = Math.min(STRIP.rowMax, STRIP.height / view.rows.length);
  const x = logScale(STRIP.least, STRIP.most, left, width - right);
  const columns = [width - median, width - 2];
  const group = mark(ctx.svg, "g", "strips", { transform: `translate(0 ${down})` });
  mark(group, "text", "title", { x: 0, y: STRIP.top - 9, class: "fl-strong" }, words.times);
  axisX(group, "axis", x, { y: bottom, values: [1, 10, 100, 1000], grid: STRIP.height, format: (v) => ctx.number(v) });
  [`| ${words.median}`, `△ ${words.tail}`].forEach((text, i) => mark(group, "text", `head${i}`, { x: columns[i], y: STRIP.top - 9, "text-anchor": "end", class: "fl-soft" }, text));
  marks(group, "rows", view.rows, (row) => `${row.region} ${row.kind}`, (g, row, i) => {
    setAttributes(g, { transform: `translate(0 ${STRIP.top + (i + 0.5) * pitch})` });
    const first = row.kind === "read";
    mark(g, "path", "rule", { d: first ? `M0 ${-pitch / 2}H${width}` : "", class: "fl-pacelc-rule" });
    mark(g, "text", "region", { x: 0, y: 4.5, class: "fl-strong" }, first ? `${row.region === view.cut ? "✗ " : ""}${row.region}` : "");
    mark(g, "text", "kind", { x: left - 10, y: 4.5, "text-anchor": "end", class: "fl-soft" }, words[row.kind]);
    drawTimes(mark(g, "g", "answer", { class: "fl-answer" }), row, ctx, { x, columns });
  });
}

function drawTimes(g, row, ctx, { x, columns }) {
  const answered = row.dots.length > 0;
  const points = row.dots.map((ms) => [x(ms), 0]);
  mark(g, "path", "span", { d: answered ? line([points[0], points.at(-1)]) : "", class: "fl-pacelc-span" });
  mark(g, "path", "dots", { d: shapes("dot", points, 3.5), class: `fl-pacelc-dots fl-pacelc-${row.kind}` });
  mark(g, "path", "median", { d: answered ? SHAPES.bar(x(row.p50), 0, 8) : "", class: "fl-pacelc-median" });
  mark(g, "path", "tail", { d: answered ? SHAPES.triangle(x(row.p99), 0, 5) : "", class: "fl-pacelc-tail" });
  mark(g, "text", "p50", { x: columns[0], y: 4.5, "text-anchor": "end", class: "fl-strong" }, answered ? ctx.number(row.p50) : "");
  const last = answered ? ctx.number(row.p99) : `✗ ${ctx.words.refused}`;
  mark(g, "text", "p99", { x: columns[1], y: 4.5, "text-anchor": "end", class: answered ? null : "fl-strong fl-wrong" }, last);
}

// ---- the four boxes

function drawBoxes(view, ctx) {
  const { words, width } = ctx;
  const { boxes } = layoutOf(ctx);
  const cell = (width - boxes.left) / 2;
  const [left, top] = [(i) => round(boxes.left + i * cell), (i) => boxes.top + i * (boxes.row + boxes.label)];
  [words.latency, words.consistency].forEach((text, i) => paragraph(ctx.svg, `column${i}`, text, { x: left(i) + 4, y: 18, width: cell - (ctx.narrow ? 14 : 4), className: "fl-soft" }));
  const labelAt = (i) => (ctx.narrow ? { x: 4, y: top(i) - 5, width } : { x: 0, y: top(i) + 22, width: boxes.left - 12 });
  [words.available, words.consistent].forEach((text, i) => paragraph(ctx.svg, `row${i}`, text, { ...labelAt(i), className: "fl-soft" }));
  const cells = ["A", "C"].flatMap((p, i) => ["L", "C"].map((e, j) => ({ box: `P${p}/E${e}`, x: left(j), y: top(i) })));
  marks(ctx.svg, "cells", cells, ({ box }) => box, (g, { box, x, y }) => {
    const own = box === view.box;
    setAttributes(g, { class: "fl-boxed", transform: `translate(${x} ${y})` });
    mark(g, "rect", "cell", { x: 2, y: 2, width: round(cell - 4), height: boxes.row - 4, rx: 6, class: own ? "fl-pacelc-box fl-pacelc-here" : "fl-pacelc-box" });
    mark(g, "text", "letters", { x: 14, y: 26, class: "fl-big" }, box);
    const y2 = paragraph(g, "systems", view.systems[box].join(", "), { x: 14, y: 48, width: cell - 28 });
    paragraph(g, "own", own ? `◆ ${words.yours}: ${view.point.name}` : "", { x: 14, y: y2 + 6, width: cell - 18, className: "fl-strong" });
  });
  paragraph(ctx.svg, "source", words.source, { x: 0, y: top(1) + boxes.row + 24, width, className: "fl-soft" });
}

export const picture = {
  prepare: triedOf,
  views: {
    cluster: { ...map, height: (_width, _view, ctx) => (ctx.narrow ? 424 : 344), tick: drawRegions },
    run: {
      height: (_width, _view, ctx) => layoutOf(ctx).strips.down + STRIP.top + STRIP.height + 20,
      draw(view, ctx) {
        drawTrade(view, ctx);
        drawStrips(view, ctx);
      },
    },
    boxes: {
      height(_width, _view, ctx) {
        const { top, row, label, source } = layoutOf(ctx).boxes;
        return top + 2 * row + label + source;
      },
      draw: drawBoxes,
    },
  },
};

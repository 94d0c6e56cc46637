// PACELC in three views: a request's round trips to the regions, every design tried as a point, and the four classes.

import { drawMessage, drawShape, zigzag } from "../kit/_cluster/view.js";
import { arrowHead, axisX, axisY, line, logScale, makePressable, mark, marks, paragraph, round, scale, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const TRADE = { right: 20, top: 28, bottom: 300, least: 0.8, most: 1000 };
const RACE = { ground: 132, farthestMs: 140, slowdown: 12 };
const tripMs = (ms = 0) => 300 + 2 * ms * RACE.slowdown;

// What the browser alone keeps: the designs tried, for each set of conditions under which they can be compared.
function triedOf(view, ctx) {
  ctx.tried ??= new Map();
  if (!ctx.tried.has(view.group)) ctx.tried.set(view.group, new Map());
  const tried = ctx.tried.get(view.group);
  if (ctx.revealed && view.point.ms !== null) tried.set(view.point.key, view.point);
  return tried;
}

// The round trip from the client to one replica. The farther the replica, the higher the arc.
function drawLane(g, { name, ms, cut, fresh, leads }, { from, to, rise, awaited, slowest }, ctx) {
  const { narrow, words } = ctx;
  const half = (to - from) / 2;
  const d = `M${from} 0A${half} ${rise} 0 0 1 ${to} 0`;
  setAttributes(g, { "data-awaited": awaited, "data-slowest": slowest, style: `--trip: ${tripMs(ms)}ms`, "text-anchor": "middle" });
  mark(g, "path", "track", { d, class: "fl-pacelc-track" });
  const carrier = mark(g, "g", "dot", { style: `offset-path: path("${d}")`, class: "fl-pacelc-dot", "data-late": Boolean(ctx.step?.readers && !fresh) });
  drawMessage(mark(carrier, "g", "message"), { head: { x: 0, y: 0 }, trail: "", share: 0, hue: 1 });
  mark(g, "path", "wall", { d: cut ? zigzag([{ x: to - 24, y: -12 }, { x: to + 24, y: -12 }]) : "", class: "fl-barrier" });
  mark(g, "circle", "end", { cx: to, r: 5, fill: awaited ? "var(--fl-accent)" : "var(--fl-line)" });
  paragraph(g, "name", words.regions[name], { x: to, y: narrow ? 21 : 26, width: narrow ? 64 : 88, className: narrow ? "fl-strong" : "fl-big" });
  marks(g, "far", ms || leads ? [ms ? `2 × ${ms} ${words.ms}` : words.leads] : [], String, (tag, trip) => {
    const width = widthOf(trip, 600, narrow ? 12 : 15) + 16;
    setAttributes(tag, { transform: `translate(${round(from + 1.35 * half)} ${round(-0.94 * rise)})`, class: `fl-tag fl-hue-${Number(slowest)}` });
    mark(tag, "rect", "box", { x: -width / 2, y: -12, width, height: 24, rx: 12 });
    mark(tag, "text", "trip", { y: 5, class: narrow ? "fl-strong" : "fl-big" }, trip);
  });
}

// A request's latency, each replica's state when it returns, and a band under those it waits for. `xs` is empty if they're drawn in another order.
function drawWait(g, request, xs, ctx) {
  const { narrow, step, view: { guide } } = ctx;
  const played = ctx.revealed && (!step || request === guide[0] || step.label === request.label);
  const awaited = played || guide.at(-1).readers ? xs.slice(0, request.awaited) : [];
  const reads = played && guide.at(-1).readers && (step?.readers || step?.label !== request.label);
  setAttributes(g, { "data-awaited": played, style: `--trip: ${tripMs(request.lanes[request.awaited - 1]?.ms)}ms` });
  mark(g, "rect", "card", { y: narrow ? -66 : -44, width: ctx.width, height: narrow ? 116 : 104, rx: 12, class: "fl-card" });
  mark(g, "text", "label", { x: 14, y: narrow ? -39 : -8, class: "fl-node-title fl-soft" }, request.label);
  const place = narrow ? { x: ctx.width - 14, y: -37, "text-anchor": "end" } : { x: 14, y: 23, "text-anchor": null };
  mark(g, "text", "latency", { ...place, class: "fl-huge fl-pacelc-timed" }, played ? request.latency : `? ${ctx.words.ms}`);
  mark(g, "path", "band", { d: awaited.length ? `M${xs[0] - 10} 0H${awaited.at(-1) + 10}` : "", "stroke-width": narrow ? 46 : 54, class: "fl-pacelc-band" });
  marks(g, "replicas", xs, (_x, i) => i, (one, x, i) => {
    const { ms, fresh = i < request.awaited, text = fresh ? "✓" : "" } = request.lanes[i];
    const look = { shape: "database", text: played ? text.replace(/^(.{4}).{2,}$/u, "$1.") : "" };
    setAttributes(one, { transform: `translate(${x} 0)`, style: `--trip: ${tripMs(ms) / 2}ms` });
    drawShape(one, { ...look, text: fresh ? "" : look.text, hue: reads && !fresh && "failed" }, narrow ? 19 : 22);
    marks(one, "fresh", played && fresh ? [look] : [], () => "copy", (copy) =>
      drawShape(mark(copy, "g", "arrival", { class: "fl-pacelc-timed" }), { ...look, hue: 1, lead: true }, narrow ? 19 : 22));
  });
  const stale = xs.filter((_x, i) => reads && !request.lanes[i].fresh);
  const middle = Math.min((stale[0] + stale.at(-1)) / 2 || 0, ctx.width - 14 - widthOf(ctx.words.behind, 600, 13) / 2);
  mark(g, "text", "behind", { x: middle, y: narrow ? 39 : 46, "text-anchor": "middle", class: "fl-node-title fl-wrong" }, stale.length ? ctx.say(ctx.words.behind, { n: stale.length }) : "");
}

function drawRace({ guide, leader }, ctx) {
  const { svg, narrow, width, step } = ctx;
  const { lanes, awaited, client, label, stale } = step ?? guide[0];
  const [from, first, pitch, margin] = narrow ? [30, 78, 68, 36] : [66, 196, 84, 66];
  const xs = lanes.map(({ ms }, i) => round(first + i * pitch + (width - margin - first - 3 * pitch) * ms / RACE.farthestMs));
  const ground = RACE.ground + 14 * narrow;
  const scene = mark(svg, "g", "scene", { transform: `translate(0 ${ground})` });
  drawShape(mark(scene, "g", "client", { transform: `translate(${from - (narrow ? 15 : 24)} -10)` }), { shape: "client" }, narrow ? 20 : 30);
  paragraph(svg, "who", narrow && widthOf(client) < 150 ? client.split(":")[0] : client, { x: 0, ...(widthOf(client) > 150 ? { y: 14, width: narrow ? width - 70 : 104 } : { y: ground + (narrow ? 21 : 26), width: 120 }), className: narrow ? "fl-strong" : "fl-node-title" });
  marks(scene, "lanes", lanes, ({ name }) => `${label} ${name}`, (g, lane, i) =>
    drawLane(g, lane, { from, to: xs[i], rise: 22 + 31 * i, awaited: ctx.revealed && i < awaited, slowest: ctx.revealed && i === awaited - 1 }, ctx));
  marks(svg, "waits", [guide[0], guide.at(-1)].slice(0, ctx.revealed || !leader ? 2 : 1), (_one, i) => i, (g, request, i) => {
    setAttributes(g, { transform: `translate(0 ${narrow ? 260 + 123 * i : 216 + 113 * i})` });
    drawWait(g, request, request.lanes[0].name === lanes[0].name ? xs : [], ctx);
  });
  const told = ctx.revealed && (!step || (step.final && !step.readers));
  mark(svg, "text", "stale", { x: width, y: narrow ? 450 : 14, "text-anchor": "end", class: "fl-big" }, told ? `${ctx.words.stale_share} ${stale}` : "");
}

// ---- every design a point

function drawTrade(view, ctx) {
  const { words, width } = ctx;
  const left = ctx.narrow ? 34 : 296;
  const right = width - TRADE.right;
  const x = logScale(TRADE.least, TRADE.most, left, right);
  const y = scale(0, 1, TRADE.bottom, TRADE.top);
  axisX(ctx.svg, "x", x, { y: TRADE.bottom, label: words.mean, values: [1, 10, 100, 1000], grid: TRADE.bottom - TRADE.top, format: (v) => ctx.number(v) });
  axisY(ctx.svg, "y", y, { x: left, label: words.stale, values: [0, 0.25, 0.5, 0.75, 1], format: (v) => ctx.number(v * 100) });
  const answer = mark(ctx.svg, "g", "answer", { class: "fl-answer" });
  const tried = [...triedOf(view, ctx).values()].sort((a, b) => a.ms - b.ms || a.stale - b.stale);
  const best = tried.filter((point, i) => tried.slice(0, i).every((faster) => faster.stale > point.stale));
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
  let y = ctx.narrow ? 356 : 40;  // on a phone, the legend goes below the chart
  marks(parent, "keys", keys, ([key]) => key, (g, [key, sign, text]) => {
    mark(g, "path", "sign", { d: sign, transform: `translate(0 ${y - 4})`, class: `fl-pacelc-${key}` });
    y = paragraph(g, "text", text, { x: 26, y, width: (ctx.narrow ? ctx.width : 244) - 26 }) + 2;
  });
}

// ---- the four boxes

function drawBoxes(view, ctx) {
  const { words, width } = ctx;
  const boxes = ctx.narrow ? { left: 0, top: 66, row: 144, label: 28 } : { left: 136, top: 30, row: 120, label: 0 };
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
    cluster: { height: (_width, _view, ctx) => (ctx.narrow ? 454 : 390), draw: drawRace },
    run: { height: (_width, _view, ctx) => TRADE.bottom + (ctx.narrow ? 160 : 50), draw: drawTrade },
    boxes: { height: (_width, _view, ctx) => (ctx.narrow ? 458 : 320), draw: drawBoxes },
  },
};

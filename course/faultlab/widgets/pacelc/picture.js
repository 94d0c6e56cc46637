// PACELC in three views: a request's round trips to the regions, every design tried as a point, and the four classes.

import { callout } from "../kit/_callout.js";
import { drawShape, zigzag } from "../kit/_cluster/view.js";
import { arrowHead, axisX, axisY, line, logScale, makePressable, mark, marks, paragraph, round, scale, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const TRADE = { right: 20, top: 28, bottom: 300, least: 0.8, most: 1000 };
// On a phone, the chart's legend goes below it.
const WIDE = {
  trade: { left: 296 }, keys: { y: 40, width: 244 },
  boxes: { left: 136, top: 30, row: 120, label: 0, source: 50 },
};
const NARROW = {
  trade: { left: 34 }, keys: { y: 356 },
  boxes: { left: 0, top: 66, row: 144, label: 28, source: 76 },
};
const layoutOf = (ctx) => (ctx.narrow ? NARROW : WIDE);
const RACE = { pitch: 58, farthestMs: 140, slowdown: 12 };
const tripMs = (ms = 0) => 300 + 2 * ms * RACE.slowdown;

// What the browser alone keeps: the designs tried, for each set of conditions under which they can be compared.
function triedOf(view, ctx) {
  ctx.tried ??= new Map();
  if (!ctx.tried.has(view.group)) ctx.tried.set(view.group, new Map());
  const tried = ctx.tried.get(view.group);
  if (ctx.revealed && view.point.ms !== null) tried.set(view.point.key, view.point);
  return tried;
}

// A round trip to one replica, as long as the replica is far. All dots move at the same speed.
function drawLane(g, { name, ms, cut, text, fresh, leads }, awaited, x, ctx) {
  const [left, end] = [x(0) - 56, x(ms)];
  const d = `M${left} -11H${end - 41}a11 11 0 0 1 0 22H${left}`;
  setAttributes(g, { "data-awaited": awaited, style: `--trip: ${tripMs(ms)}ms` });
  mark(g, "path", "track", { d: `${d}m7 -5l-7 5l7 5`, class: "fl-pacelc-track" });
  mark(g, "circle", "dot", { r: 8, style: `offset-path: path("${d}")`, class: "fl-pacelc-dot" });
  mark(g, "path", "wall", { d: cut ? zigzag([{ x: left + 20, y: -24 }, { x: left + 20, y: 24 }]) : "", class: "fl-barrier" });
  mark(g, "path", "reply", { d: SHAPES.dot(left - 25, 8, 13) + (awaited ? "m8 0l4 4l7 -8" : ""), class: "fl-pacelc-slot" });
  drawShape(mark(g, "g", "node", { transform: `translate(${end} 0)` }), { shape: "database", text: ctx.revealed ? text : "", hue: Number(awaited || !ctx.revealed), lead: awaited }, 24);
  mark(g, "text", "name", { x: end + 33, y: -2, class: "fl-big" }, leads && !ctx.narrow && ms < RACE.farthestMs ? `${ctx.words.regions[name]}, ${ctx.words.leads}` : ctx.words.regions[name]);
  mark(g, "text", "far", { x: end + 33, y: 16, class: "fl-node-title fl-soft" }, ms ? ctx.say(ctx.narrow ? `2 × {ms} ${ctx.words.ms}` : ctx.words.one_way, { ms }) : ctx.words.local);
  mark(g, "text", "later", { x: left + 12, y: 3, class: "fl-soft" }, ctx.step?.awaited && text && !awaited && !cut && ctx.params.batch && left + widthOf(ctx.words.scene.later) + 36 < end ? ctx.words.scene.later : "");
  marks(g, "reader", ctx.view.guide.at(-1).readers ? [ctx.step?.readers] : [], () => "reader", (one, reads) => {
    const [hue, sign, look] = fresh ? ["ok", "✓", "fl-good"] : ["failed", "✗", "fl-wrong"];
    setAttributes(one, { transform: `translate(${ctx.width - (ctx.narrow ? 12 : 98)} 0)` });
    drawShape(one, { shape: "client", hue: reads ? hue : 2, lead: true }, ctx.narrow ? 16 : 24);
    mark(one, "text", "name", { ...(ctx.narrow ? { x: 10, y: -24, "text-anchor": "end" } : { x: 22, y: reads ? -3 : 5 }), class: "fl-node-title" }, ctx.narrow && ms ? "" : ctx.words.scene.reader);
    mark(one, "text", "sees", { x: ctx.narrow ? -5 : 22, y: ctx.narrow ? 25 : 14, class: `fl-node-title ${look}` }, reads ? `${sign} ${ctx.narrow ? "" : text}` : "");
  });
}

function drawRace(view, ctx) {
  const { svg, narrow, width, step } = ctx;
  const { lanes, awaited, client, label } = step ?? view.guide[0];
  const [top, home, half] = [narrow ? 44 : 0, narrow ? 42 : 168, width / 2 - 6];
  const far = widthOf(ctx.say(ctx.words.one_way, { ms: 100 }), 600, 13) + 38;
  const { readers = false } = view.guide.at(-1);
  const x = scale(0, RACE.farthestMs, home + 60, width - (narrow ? 116 + 22 * readers : far + 136 * readers));
  const trip = `--trip: ${tripMs(lanes[awaited - 1]?.ms)}ms`;
  mark(svg, "rect", "readers", { x: width - 126, width: 126, height: 4 * RACE.pitch + 12, rx: 12, class: "fl-card", display: (narrow || !readers) && "none" });
  mark(svg, "rect", "home", { y: top, width: home, height: 4 * RACE.pitch + 12, rx: 12, class: "fl-card" });
  drawShape(mark(svg, "g", "client", { transform: narrow ? "translate(21 20)" : "translate(66 100)" }), { shape: "client", hue: 1, lead: true }, narrow ? 26 : 46);
  setAttributes(mark(svg, "g", "who"), { "text-anchor": narrow ? null : "middle" });
  paragraph(svg, "who", readers && step ? ctx.say(ctx.words.scene.waits, { n: awaited }) : client, { ...(narrow ? { x: 50, y: 20, width: width - 80 } : { x: 66, y: 152, width: 104 }), className: "fl-strong fl-node-title" });
  marks(svg, "lanes", lanes, ({ name }) => `${label} ${name}`, (g, lane, i) => {
    setAttributes(g, { transform: `translate(0 ${top + 33 + i * RACE.pitch})` });
    drawLane(g, lane, ctx.revealed && i < awaited, x, ctx);
  });
  const cards = ctx.height - 106;
  marks(svg, "cards", [view.guide[0], view.guide.at(-1)].slice(0, ctx.revealed || !view.leader ? 2 : 1), (_one, i) => i, (g, one, i) => {
    const known = ctx.revealed && (!i || !step || label === one.label);
    setAttributes(g, { transform: `translate(${i * (half + 12)} ${cards})` });
    mark(g, "rect", "card", { width: half, height: 106, rx: 12, class: step && label === one.label ? "fl-card fl-pacelc-running" : "fl-card" });
    mark(g, "text", "label", { x: 14, y: 25, class: narrow ? "fl-strong" : "fl-big" }, one.label);
    const longest = Math.max(RACE.farthestMs, ...view.guide.map(({ ms }) => ms));
    const meters = [["time", one.latency, one.ms / longest, known], ["old", one.stale, one.share, known && (!step || step.final || step.readers || (readers && label !== one.label))]];
    marks(g, "meters", meters, ([kind]) => kind, (row, [kind, value, share, shown], k) => {
      const bar = narrow ? { x: 14, y: 52 + 35 * k, width: half - 28, height: 8, rx: 4 } : { x: 122, y: 40 + 31 * k, width: half - 216, height: 20, rx: 6 };
      setAttributes(row, { style: trip, class: shown && !k && label === one.label ? "fl-pacelc-timed" : null });
      const y = bar.y + (narrow ? -6 : 15);
      mark(row, "text", "name", { x: 14, y, class: narrow ? null : "fl-node-title fl-soft" }, narrow && shown && !k && !one.awaited ? "" : ctx.words.meters[kind]);
      mark(row, "rect", "track", { ...bar, fill: "var(--fl-ground-2)" });
      mark(row, "rect", "bar", { ...bar, width: shown && share ? Math.max(4, share * bar.width) : 0, fill: k ? "var(--fl-failed)" : "var(--fl-accent)" });
      mark(row, "text", "value", { x: half - 14, y, "text-anchor": "end", class: narrow ? "fl-strong" : "fl-big" }, shown ? value : "");
    });
  });
  marks(svg, "says", !narrow && (!readers || width > 780) && step?.says && lanes[awaited - 1].ms < RACE.farthestMs ? [lanes[awaited - 1]] : [], () => label, (g, { ms, leads }) => {
    setAttributes(g, { style: trip, class: "fl-pacelc-timed" });
    callout(ctx, g, "says", step.says, { x: x(ms) + far + 60 * leads, y: 33 + (awaited - 1) * RACE.pitch, side: "right", width: ms ? 120 : 176 });
  });
}

// ---- every design a point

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
  let { y } = layoutOf(ctx).keys;
  marks(parent, "keys", keys, ([key]) => key, (g, [key, sign, text]) => {
    mark(g, "path", "sign", { d: sign, transform: `translate(0 ${y - 4})`, class: `fl-pacelc-${key}` });
    y = paragraph(g, "text", text, { x: 26, y, width: (layoutOf(ctx).keys.width ?? ctx.width) - 26 }) + 2;
  });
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
    cluster: { height: (_width, _view, ctx) => (ctx.narrow ? 408 : 364), draw: drawRace },
    run: { height: (_width, _view, ctx) => TRADE.bottom + (ctx.narrow ? 160 : 50), draw: drawTrade },
    boxes: {
      height(_width, _view, ctx) {
        const { top, row, label, source } = layoutOf(ctx).boxes;
        return top + 2 * row + label + source;
      },
      draw: drawBoxes,
    },
  },
};

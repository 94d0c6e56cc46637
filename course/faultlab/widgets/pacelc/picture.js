// Draws PACELC in three views: a request's round trips to the regions (`view.guide`), the latency and staleness of
// every design tried so far (`view.point`), and the four classes with example systems (`view.systems`).

import { drawMessage, drawShape, zigzag } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, footnote, groupAt, groupIf, hLine, markByName, markEach,
  markIf, moveTo, remember, rightAligned, stepPoints, textAt, tooltip } from "../kit/shorthands.js";
import { arrowHead, axisX, axisY, line, logScale, makePressable, mark, marks, paragraph, round,
  scale, setAttributes, SHAPES } from "../kit/drawing.js";

const CHART = { right: 20, top: 28, bottom: 300, minMs: 0.8, maxMs: 1000 };
const RACE = { farthestMs: 140, slowdown: 12 };  // the animation runs `slowdown` times slower than the network
const animationMs = (ms = 0) => 300 + 2 * ms * RACE.slowdown;

// Records the current design in the browser, and returns all those tried under the same conditions (`view.group`).
function recordDesign(view, ctx) {
  ctx.tried ??= {};
  const tried = (ctx.tried[view.group] ??= new Map());
  if (ctx.revealed && view.point.ms !== null) tried.set(view.point.key, view.point);
  return tried;
}

// A card's coordinates. Arcs start and end at `ground`. Replicas are `pitch` apart, plus a gap for their latency.
const cardLayout = ({ narrow }) => (narrow
  ? { height: 236, clientX: 34, replicaX: 82, pitch: 68, margin: 38, ground: 108, radius: 18, nameY: 165, tripY: 196 }
  : { height: 196, clientX: 140, replicaX: 216, pitch: 96, margin: 60, ground: 76, radius: 21, nameY: 137, tripY: 153 });

// The round trip from the client to one replica. The farther the replica, the higher the arc.
function drawTrip(g, { ms, cut, fresh }, { to, rise, awaited, slowest, late }, ctx) {
  const { clientX: from, ground } = cardLayout(ctx);
  const d = `M${from} ${ground + 10}C${from + 20} ${ground - rise} ${to - 20} ${ground - rise} ${to} ${ground}`;
  setAttributes(g, { "data-awaited": awaited, "data-slowest": slowest, style: `--trip: ${animationMs(ms)}ms` });
  drawPath(g, "track", d, "fl-pacelc-track");
  const carrier = mark(g, "g", "dot", { style: `offset-path: path("${d}")`, class: "fl-pacelc-dot", "data-late": late && !fresh });
  drawMessage(mark(carrier, "g", "message"), { head: { x: 0, y: 0 }, trail: "", share: 0, hue: 1 });
  drawPath(g, "wall", cut ? zigzag([{ x: to - 28, y: ground - 10 }, { x: to + 20, y: ground - 10 }]) : "", "fl-barrier");
}

// A replica as it is when the request returns, with its region and round-trip time.
function drawReplica(g, { name, ms, leads, fresh, text }, { played, slowest }, ctx) {
  const { words, narrow } = ctx;
  const { ground, radius, nameY, tripY } = cardLayout(ctx);
  const shape = { shape: "database", text: played ? text.replace(/^(.{4}).{2,}$/u, "$1.") : "" };  // abbreviated
  const body = groupAt(g, "body", 0, ground + radius + 2, { style: `--trip: ${animationMs(ms) / 2}ms` });
  drawShape(body, { ...shape, text: fresh ? "" : shape.text, hue: shape.text && !fresh ? 3 : 0 }, radius);
  markIf(body, "fresh", played && fresh, (group) =>
    drawShape(mark(group, "g", "arrival", { class: "fl-pacelc-timed" }), { ...shape, hue: 1, lead: true }, radius));
  paragraph(mark(g, "g", "region", { "text-anchor": "middle" }), "name", words.regions[name], { x: 0, y: nameY, width: narrow ? 64 : 110, className: "fl-strong" });
  const localText = leads ? words.leads : "";
  centered(g, "trip", [0, tripY], ms ? `2 × ${ms} ${words.ms}` : localText, slowest ? "fl-strong" : "fl-soft");
}

// One request: the replicas that it waits for, and its latency as a bar. `longest` is the latency that fills the bar.
function drawRequest(g, request, played, longest, ctx) {
  const { narrow, width, step, words } = ctx;
  const { height, clientX, replicaX, pitch, margin, ground, radius } = cardLayout(ctx);
  const hasReaders = ctx.view.guide.at(-1).readers;
  const lanes = request.lanes.map((lane, i) => ({ fresh: i < request.awaited, text: i < request.awaited ? "✓" : "", ...lane }));
  const spareWidth = width - margin - replicaX - 3 * pitch;
  const xs = lanes.map(({ ms }, i) => round(replicaX + i * pitch + spareWidth * ms / RACE.farthestMs));
  const awaitedXs = played || hasReaders ? xs.slice(0, request.awaited) : [];
  const slowest = played ? request.awaited - 1 : -1;  // the last lane that the client waits for, if any
  const late = played && Boolean(step ? step.readers : hasReaders);
  setAttributes(g, { "data-awaited": played, style: `--trip: ${animationMs(lanes[slowest]?.ms)}ms` });
  drawRect(g, "card", { width, height, rx: 12 }, "fl-card");
  textAt(g, "label", [14, 25], request.label, "fl-big");
  drawShape(groupAt(g, "client", clientX - radius, ground + radius), { shape: "client" }, radius + 6);
  paragraph(g, "who", request.client, narrow ? { x: 14, y: 43, width: width - 28, className: "fl-soft" } : { x: 14, y: 90, width: 82, className: "fl-soft" });
  drawPath(g, "band", awaitedXs.length ? hLine(ground + radius + 2, xs[0] - 8, awaitedXs.at(-1) + 8) : "", "fl-pacelc-band", { "stroke-width": 2 * radius + 8 });
  markByName(g, "lanes", lanes, (group, lane, i) => {
    const trip = { to: xs[i], rise: 18 + (narrow ? 14 : 22) * i, awaited: i <= slowest, slowest: i === slowest, late };
    drawTrip(mark(group, "g", "trip"), lane, trip, ctx);
    drawReplica(groupAt(group, "replica", xs[i], 0), lane, { played, slowest: i === slowest }, ctx);
  });
  const barWidth = played && request.ms ? Math.max(3, (width - 140) * request.ms / longest) : 0;
  drawRect(g, "bar", { x: 14, y: height - 26, width: barWidth, height: 14, rx: 3 }, "fl-pacelc-bar");
  textAt(g, "latency", [barWidth ? barWidth + 22 : 14, height - 11], played ? request.latency : `? ${words.ms}`, "fl-huge fl-pacelc-timed");
}

function drawRace({ guide, leader }, ctx) {
  const { svg, step } = ctx;
  const requests = [guide[0], guide.at(-1)].slice(0, ctx.revealed || !leader ? 2 : 1);
  const longest = Math.max(...requests.map(({ ms }) => ms ?? 0));
  markEach(svg, "requests", requests, (g, request, i) => {
    moveTo(g, 0, i * (cardLayout(ctx).height + 10));
    drawRequest(g, request, ctx.revealed && (!step || i === 0 || step.label === request.label), longest, ctx);
  });
  const showsStaleness = ctx.revealed && (!step || (step.final && !step.readers));
  rightAligned(svg, "stale", [ctx.width, ctx.height - 2], showsStaleness ? `${ctx.words.stale_share} ${(step ?? guide[0]).stale}` : "", "fl-node-title");
}

function drawTradeoff(view, ctx) {
  const { words, width, say } = ctx;
  const left = ctx.narrow ? 34 : 296;
  const right = width - CHART.right;
  const x = logScale(CHART.minMs, CHART.maxMs, left, right);
  const y = scale(0, 1, CHART.bottom, CHART.top);
  axisX(ctx.svg, "x", x, { y: CHART.bottom, label: words.mean, values: [1, 10, 100, 1000], grid: CHART.bottom - CHART.top, format: (v) => ctx.number(v) });
  axisY(ctx.svg, "y", y, { x: left, label: words.stale, values: [0, 0.25, 0.5, 0.75, 1], format: (v) => ctx.number(v * 100) });
  const answer = mark(ctx.svg, "g", "answer", { class: "fl-answer" });
  const tried = [...recordDesign(view, ctx).values()].sort((a, b) => a.ms - b.ms || a.stale - b.stale);
  const frontier = tried.filter((point, i) => tried.slice(0, i).every((faster) => faster.stale > point.stale));
  const positionOf = (point) => [x(point.ms), y(point.stale)];
  drawPath(answer, "frontier", frontier.length > 1 ? line(stepPoints(frontier.map(positionOf))) : "", "fl-pacelc-frontier");
  marks(answer, "tried", tried.filter((point) => point.key !== view.point.key), (point) => point.key, (g, point) => {
    g.flClass = "fl-pacelc-tried";
    mark(g, "path", "dot", { d: SHAPES.dot(...positionOf(point), 5.5) });
    const label = say(words.point, { name: point.name, ms: ctx.number(point.ms), stale: ctx.number(point.stale * 100, 1) });
    tooltip(g, label);
    makePressable(g, "fl-press", label, () => Object.entries(point.params).forEach(([name, value]) => ctx.set(name, value)));
  });
  drawCurrentDesign(answer, view, ctx, positionOf);
  drawLegend(answer, view, ctx, frontier.length > 1);
  const forget = groupIf(answer, "forget", tried.length > 1);
  const text = say(words.forget, { n: tried.length });
  rightAligned(forget, "text", [right, CHART.top - 10], text, "fl-pacelc-forget");
  makePressable(forget, "fl-press", text, () => remember(ctx, { tried: null }));
}

// The current design, with an arrow to where it moves during the partition.
function drawCurrentDesign(g, { point: current, cut_point: partitioned }, ctx, positionOf) {
  const hasBoth = partitioned && partitioned.ms !== null && current.ms !== null;
  const [from, to] = hasBoth ? [positionOf(current), positionOf(partitioned)] : [[0, 0], [0, 0]];
  const length = Math.hypot(to[0] - from[0], to[1] - from[1]);
  const tip = to.map((end, axis) => end - ((end - from[axis]) * 10) / length);  // 10 px short of the square
  drawPath(g, "leads", length > 24 ? line([from, tip]) : "", "fl-pacelc-leads", { "marker-end": arrowHead(ctx, "plain") });
  drawPath(g, "cut", hasBoth ? SHAPES.box(...to, 6) : "", "fl-pacelc-cut");
  drawPath(g, "own", current.ms === null ? "" : SHAPES.diamond(...positionOf(current), 8), "fl-pacelc-own");
}

function drawLegend(parent, view, ctx, hasFrontier) {
  const { words, narrow, say } = ctx;
  const describe = ({ ms, stale }) => `${ctx.number(ms)}\u00a0${words.ms}, ${ctx.number(stale * 100, stale < 0.1 ? 1 : 0)}%`;
  const entries = [["own", SHAPES.diamond(8, 0, 7), `${view.point.name}: ${describe(view.point)}`]];
  if (view.cut) {
    const { ms, refused } = view.cut_point;
    const unavailable = ["read", "write"].filter((kind) => view.rows.every((row) => row.kind !== kind || !row.dots.length));
    let parts = [describe(view.cut_point)];
    if (ms === null) parts = [say(words.none, { what: unavailable.map((kind) => words[kind]).join(", ") })];
    else if (refused) parts.push(say(words.partly, { share: ctx.number(refused * 100) }));
    entries.push(["cut", SHAPES.box(8, 0, 5.5), `${say(words.cut, { region: view.cut })}: ${parts.join(", ")}`]);
  }
  if (hasFrontier) entries.push(["frontier", "M0 -5h8v10h10", words.frontier]);
  let y = narrow ? 356 : 40;  // on a phone, the legend goes below the chart
  marks(parent, "keys", entries, ([key]) => key, (g, [key, symbol, text]) => {
    drawPath(g, "sign", symbol, `fl-pacelc-${key}`, { transform: `translate(0 ${y - 4})` });
    y = paragraph(g, "text", text, { x: 26, y, width: (narrow ? ctx.width : 244) - 26 }) + 2;
  });
}

function drawBoxes(view, ctx) {
  const { words, width, narrow } = ctx;
  const boxes = narrow ? { left: 0, top: 66, row: 144, label: 28 } : { left: 136, top: 30, row: 120, label: 0 };
  const cellWidth = (width - boxes.left) / 2;
  const left = (i) => round(boxes.left + i * cellWidth);
  const top = (i) => boxes.top + i * (boxes.row + boxes.label);
  [words.latency, words.consistency].forEach((text, i) =>
    paragraph(ctx.svg, `column${i}`, text, { x: left(i) + 4, y: 18, width: cellWidth - (narrow ? 14 : 4), className: "fl-soft" }));
  const labelAt = (i) => (narrow ? { x: 4, y: top(i) - 5, width } : { x: 0, y: top(i) + 22, width: boxes.left - 12 });
  [words.available, words.consistent].forEach((text, i) => paragraph(ctx.svg, `row${i}`, text, { ...labelAt(i), className: "fl-soft" }));
  const cells = ["A", "C"].flatMap((p, i) => ["L", "C"].map((e, j) => ({ box: `P${p}/E${e}`, x: left(j), y: top(i) })));
  marks(ctx.svg, "cells", cells, ({ box }) => box, (g, { box, x, y }) => {
    const isCurrent = box === view.box;
    moveTo(g, x, y, { class: "fl-boxed" });
    drawRect(g, "cell", { x: 2, y: 2, width: round(cellWidth - 4), height: boxes.row - 4, rx: 6 }, isCurrent ? "fl-pacelc-box fl-pacelc-here" : "fl-pacelc-box");
    textAt(g, "letters", [14, 26], box, "fl-big");
    const belowSystems = paragraph(g, "systems", view.systems[box].join(", "), { x: 14, y: 48, width: cellWidth - 28 });
    paragraph(g, "own", isCurrent ? `◆ ${words.yours}: ${view.point.name}` : "", { x: 14, y: belowSystems + 6, width: cellWidth - 18, className: "fl-strong" });
  });
  footnote(ctx, "source", words.source, top(1) + boxes.row + 24);
}

const raceHeight = (_width, view, ctx) => 2 * cardLayout(ctx).height + (ctx.simple && view.guide.at(-1).readers ? 11 : 28);

export const picture = {
  prepare: recordDesign,
  views: {
    cluster: { height: raceHeight, draw: drawRace },
    run: { height: (_width, _view, ctx) => CHART.bottom + (ctx.narrow ? 160 : 50), draw: drawTradeoff },
    boxes: { height: (_width, _view, ctx) => (ctx.narrow ? 458 : 320), draw: drawBoxes },
  },
};

// The circuit-breaker picture: state graph and windows at the cursor above, the run of both lanes on one time axis below.

import { arrowHead, clamp, cover, draggableStretch, hatch, mark, marks, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const WIDE = { windows: 0, service: 176, lanes: [226, 314], bottom: 398, height: 418 };
// On a phone, the windows go under the state graph, and a legend replaces the row labels.
const NARROW = { windows: 166, service: 358, lanes: [416, 496], bottom: 572, height: 608 };
const layoutOf = (ctx) => (ctx.narrow ? NARROW : WIDE);
const ROW_PX = 16;
const NODE_AT = { CLOSED: [34, 42], OPEN: [214, 42], HALF_OPEN: [214, 118] };
const NODE_SHAPE = { CLOSED: ["dot", 18], OPEN: ["box", 17], HALF_OPEN: ["diamond", 21] };
const MARK_OF = { s: ["ok", "dot", 0], f: ["failed", "cross", 1], c: ["client", "triangle", 1], r: ["rejected", "box", 2] };
const ROW_LABELS = [["s", "succeeded"], ["f", "failed"], ["r", "rejected"]];

// ---- where a lane stands at a moment

// A run without a breaker has no state, so showing it as "closed" would mislead.
const hasBreaker = (lane) => lane.rule.kind !== "none";

function segmentAt(lane, time) {
  let found = lane.ribbon[0];
  for (const segment of lane.ribbon) if (segment[0] <= time + 1e-9) found = segment;
  return found;
}

function lastChange(lane, time) {
  const index = lane.ribbon.indexOf(segmentAt(lane, time));
  return index > 0 ? [lane.ribbon[index - 1][2], lane.ribbon[index][2]] : null;
}

// The results that had arrived by `time`, oldest first: [moment, letter, whether the rule of the lane counts it now].
function resultsAt(view, lane, time) {
  const { rule } = lane;
  let closedFrom = 0;
  let closedTo = Infinity;
  for (const [start, end, state] of lane.ribbon) if (state === "CLOSED" && start <= time) [closedFrom, closedTo] = [start, end];
  const results = [];
  let rowStart = 0;
  for (let i = 0; i < lane.outcomes.length; i++) {
    const letter = lane.outcomes[i];
    const started = view.calls[i];
    const moment = started + view.latency_s;
    if (letter === "r" || moment > time + 1e-9) continue;
    const counted = started >= closedFrom && started < closedTo && moment > time - rule.window_s + 1e-9;
    results.push([moment, letter, rule.kind === "none" ? false : counted]);
    if (letter === "s") rowStart = results.length;
  }
  if (rule.kind === "row") results.forEach((r, i) => { r[2] = i >= rowStart; });
  return results;
}

function isFailure(letter, lane) {
  return letter === "f" || (letter === "c" && lane.rule.kind === "row");
}

// ---- the state graph, from the table

function edgePath(from, to, bow) {
  const [x1, y1] = NODE_AT[from];
  const [x2, y2] = NODE_AT[to];
  const length = Math.hypot(x2 - x1, y2 - y1);
  const [ux, uy] = [(x2 - x1) / length, (y2 - y1) / length];
  const [nx, ny] = [uy, -ux];
  const reach = 25;
  // An edge that is neither level nor upright goes level first, then up: it keeps clear of the words between the states.
  if (x1 !== x2 && y1 !== y2) {
    return { d: `M${x1 - reach} ${y1}H${x2 + 24}Q${x2} ${y1} ${x2} ${y1 - 24}V${y2 + reach}`, middle: [(x1 + x2) / 2, y1] };
  }
  const start = [x1 + ux * reach + nx * bow, y1 + uy * reach + ny * bow];
  const end = [x2 - ux * reach + nx * bow, y2 - uy * reach + ny * bow];
  const middle = [(x1 + x2) / 2 + nx * bow * 1.8, (y1 + y2) / 2 + ny * bow * 1.8];
  return { d: `M${round(start[0])} ${round(start[1])}Q${round(middle[0])} ${round(middle[1])} ${round(end[0])} ${round(end[1])}`, middle };
}

// Where the name of an edge stands: beside its middle, on the side that is free.
const EDGE_WORDS = {
  "CLOSED>OPEN": [0, -12, "middle"], "OPEN>HALF_OPEN": [8, 0, "start"], "HALF_OPEN>OPEN": [-8, 0, "end"], "HALF_OPEN>CLOSED": [0, 14, "middle"],
};

function twoLines(text, perLine = 16) {
  if (text.length <= perLine) return [text];
  const words = text.split(" ");
  const lines = [""];
  for (const word of words) {
    if (lines.at(-1) && (lines.at(-1) + word).length > perLine && lines.length < 3) lines.push("");
    lines.push(`${lines.pop()} ${word}`.trim());
  }
  return lines;
}

function drawGraph(view, ctx) {
  const group = mark(ctx.svg, "g", "graph");
  const plain = arrowHead(ctx, "plain");
  const pairs = new Set(view.transitions.map(([from, , to]) => `${from}>${to}`));
  marks(group, "edges", view.transitions, ([from, event]) => `${from} ${event}`, (g, [from, event, to]) => {
    const { d, middle } = edgePath(from, to, pairs.has(`${to}>${from}`) ? 9 : 0);
    mark(g, "path", "line", { d, class: "fl-breaker-edge", "marker-end": plain });
    const [dx, dy, anchor] = EDGE_WORDS[`${from}>${to}`] ?? [0, -8, "middle"];
    const lines = anchor === "middle" ? [ctx.words.events[event]] : twoLines(ctx.words.events[event], ctx.narrow && anchor === "start" ? 8 : 16);
    marks(g, "words", lines, (_text, i) => i, (one, text, i) => mark(one, "text", "word", {
      x: middle[0] + dx, y: middle[1] + dy + 4 + (i - (lines.length - 1) / 2) * 15, "text-anchor": anchor, class: "fl-breaker-edge-word",
    }, text));
  });
  marks(group, "nodes", Object.keys(NODE_AT), (s) => s, (g, state) => {
    const [x, y] = NODE_AT[state];
    const [shape, r] = NODE_SHAPE[state];
    mark(g, "path", "shape", { d: SHAPES[shape](x, y, r), class: `fl-breaker-node fl-breaker-${state}` });
    const [dx, dy, anchor] = state !== "HALF_OPEN" ? [0, -25, "middle"] : ctx.narrow ? [16, 35, "middle"] : [30, 5, "start"];
    mark(g, "text", "word", { x: x + dx, y: y + dy, "text-anchor": anchor, class: "fl-strong" }, ctx.words.states[state]);
  });
}

// A and B stand in the node of the state that their breaker is in.
function moveTokens(view, ctx) {
  const group = mark(ctx.svg, "g", "tokens", { class: "fl-answer" });
  const states = view.lanes.map((lane) => segmentAt(lane, ctx.time)[2]);
  view.lanes.forEach((lane, i) => {
    const [x, y] = NODE_AT[states[i]];
    const shift = states[0] === states[1] && view.lanes.every(hasBreaker) ? (i ? 8 : -8) : 0;
    mark(group, "text", lane.name, { x: x + shift, y: y + 6, "text-anchor": "middle", display: hasBreaker(lane) ? null : "none", class: `fl-breaker-token fl-breaker-${lane.name}` }, lane.name);
  });
  const edges = mark(mark(ctx.svg, "g", "graph"), "g", "edges");
  const taken = view.lanes.map((lane) => lastChange(lane, ctx.time)?.join(">"));
  for (const [key, g] of edges.flChildren) {
    const [from, event] = view.transitions.find(([f, e]) => `${f} ${e}` === key);
    const to = view.transitions.find(([f, e]) => f === from && e === event)[2];
    setAttributes(g, { class: ctx.revealed && taken.includes(`${from}>${to}`) ? "fl-breaker-taken" : null });
  }
}

// ---- the windows: the latest results as cells, those that count now in a frame

function showWindows(view, ctx) {
  const left = ctx.narrow ? 1 : Math.max(338, ctx.width * 0.5);
  const group = mark(ctx.svg, "g", "windows");
  view.lanes.forEach((lane, i) => {
    const g = mark(group, "g", lane.name, { transform: `translate(${round(left)} ${layoutOf(ctx).windows + i * 84})` });
    mark(g, "text", "name", { x: 0, y: 14, class: `fl-breaker-token fl-breaker-${lane.name}` }, lane.name);
    mark(g, "text", "rule", { x: 18, y: 13, class: "fl-soft" }, lane.rule.label);
    showStrip(g, view, ctx, lane, ctx.width - left - 4);
  });
}

function showStrip(g, view, ctx, lane, width) {
  // Cells shrink so that the whole window can be seen; the rest of the strip is what left it.
  const inWindow = ((lane.rule.window_s ?? 10) * view.calls.length) / ctx.spec.time.end_s;
  const cell = clamp(Math.floor(width / (inWindow * 1.2)), 4, 15);
  const size = clamp(cell * 0.3, 1.3, 4);
  const room = Math.floor(width / cell);
  const all = resultsAt(view, lane, ctx.time);
  const shown = all.slice(-room);
  const top = 22;
  mark(g, "path", "cells", { d: cellGrid(room, cell, top, cell > 8), class: "fl-breaker-cells" });
  showResults(mark(g, "g", "results", { class: "fl-answer" }), view, ctx, lane, { all, shown, cell, size, top });
}

function showResults(g, view, ctx, lane, { all, shown, cell, size, top }) {
  const place = (i) => (i + 0.5) * cell;
  const firstCounted = shown.findIndex((r) => r[2]);
  const counted = firstCounted < 0 ? 0 : shown.length - firstCounted;
  mark(g, "rect", "frame", {
    x: firstCounted < 0 ? 0 : firstCounted * cell, y: top - 2, width: counted * cell, height: 24, rx: 4, class: "fl-breaker-frame", display: counted ? null : "none",
  });
  for (const [letter, [role, shape]] of Object.entries(MARK_OF)) {
    if (letter === "r") continue;
    for (const inside of [true, false]) {
      const points = shown.map((r, i) => [r, i]).filter(([r]) => r[1] === letter && r[2] === inside).map(([, i]) => [place(i), top + 10]);
      mark(g, "path", `${letter}${inside}`, { d: shapes(shape, points, size), class: `fl-breaker-mark-${role}${inside ? "" : " fl-breaker-out"}` });
    }
  }
  const failures = all.filter((r) => r[2] && isFailure(r[1], lane)).length;
  mark(g, "text", "count", { x: 0, y: top + 36, class: "fl-strong" }, standing(view, ctx, lane, all, failures));
  const threshold = lane.rule.threshold ?? 0;
  const closed = segmentAt(lane, ctx.time)[2] === "CLOSED";
  const pips = (from, to) => shapes("box", Array.from({ length: Math.max(0, to - from) }, (_, i) => [6 + (from + i) * 16, top + 50]), 4.5);
  mark(g, "path", "full", { d: closed ? pips(0, Math.min(failures, threshold)) : "", class: "fl-breaker-pip-full" });
  mark(g, "path", "free", { d: closed ? pips(Math.min(failures, threshold), threshold) : "", class: "fl-breaker-pip" });
}

function cellGrid(count, cell, top, walls) {
  let d = `M0 ${top}h${count * cell}v20h${-count * cell}z`;
  if (!walls) return d;
  for (let i = 1; i < count; i++) d += `M${i * cell} ${top}v20`;
  return d;
}

function standing(view, ctx, lane, all, failures) {
  const { rule } = lane;
  const { words } = ctx;
  const [start, , state] = segmentAt(lane, ctx.time);
  if (lane.broken && ctx.time >= lane.end_s) return words.stopped;
  if (rule.kind === "none") return words.nothing;
  if (state === "OPEN") {
    const left = start + rule.recovery_s - ctx.time;
    return left > 0 ? ctx.say(words.next_probe, { seconds: ctx.number(left, 1, true) }) : words.probe_due;
  }
  if (state === "HALF_OPEN") return words.probing;
  if (rule.kind === "row") return ctx.say(words.in_a_row, { n: failures, threshold: rule.threshold });
  if (rule.kind === "rate") {
    const calls = all.filter((r) => r[2]).length;
    return ctx.say(words.share, { n: failures, calls, share: calls ? Math.round((failures / calls) * 100) : 0 });
  }
  return ctx.say(words.in_window, { n: failures, threshold: rule.threshold, seconds: rule.window_s });
}

// ---- the run: service and lanes on one time axis

function drawService(view, ctx) {
  const { x } = ctx;
  const { service: top, bottom } = layoutOf(ctx);
  const [start, length] = view.outage;
  const end = Math.min(start + length, x.domain[1]);
  const group = mark(ctx.svg, "g", "service");
  const band = { x: x(start), y: top, width: Math.max(0, x(end) - x(start)), display: length ? null : "none" };
  mark(group, "rect", "band", { ...band, height: bottom - top, class: "fl-breaker-band" });
  mark(group, "rect", "outage", { ...band, height: 28, fill: hatch(ctx, "outage"), class: "fl-breaker-outage" });
  const after = x(end) < x.range[1] - 90;
  const word = `${ctx.words.outage}, ${ctx.say(ctx.words.seconds, { n: length })}`;
  const [at, anchor] = ctx.narrow ? [x.range[1], "end"] : after ? [x(end) + 12, "start"] : [x(start) - 12, "end"];
  const above = top - (ctx.narrow ? 8 : 5);
  mark(group, "text", "word", { x: at, y: above, "text-anchor": anchor, class: "fl-soft", display: length ? null : "none" }, word);
  mark(group, "text", "name", { x: 0, y: ctx.narrow ? above : top + 12, class: "fl-strong" }, ctx.words.service);
  mark(group, "text", "name2", { ...(ctx.narrow ? { x: widthOf(ctx.words.service, 600) + 6, y: above } : { x: 0, y: top + 27 }), class: "fl-soft" }, ctx.words.answers);
  drawMarks(group, view, view.fates, x, markSize(view, x), () => top + 14);
}

function drawLegend(ctx) {
  const y = NARROW.lanes[0] - 8;
  let at = ctx.x.range[0];
  marks(ctx.svg, "legend", ctx.narrow ? ROW_LABELS : [], ([letter]) => letter, (g, [letter, word]) => {
    const [role, shape] = MARK_OF[letter];
    mark(g, "path", "sign", { d: SHAPES[shape](at + 4, y - 4, 3.6), class: `fl-breaker-mark-${role}` });
    mark(g, "text", "word", { x: round(at + 13), y, class: "fl-soft" }, ctx.words[word]);
    at += widthOf(ctx.words[word]) + 28;
  });
}

function markSize(view, x) {
  const spacing = (x.range[1] - x.range[0]) / Math.max(1, view.calls.length);
  return clamp(spacing * 0.42, 1.6, 3.6);
}

function drawMarks(group, view, letters, x, size, yOf) {
  for (const [letter, [role, shape, row]] of Object.entries(MARK_OF)) {
    const points = [];
    for (let i = 0; i < letters.length; i++) if (letters[i] === letter) points.push([x(view.calls[i]), yOf(row)]);
    mark(group, "path", letter, { d: shapes(shape, points, size), class: `fl-breaker-mark-${role}` });
  }
}

function drawLane(view, ctx, index) {
  const lane = view.lanes[index];
  const top = layoutOf(ctx).lanes[index];
  const { x, words } = ctx;
  const rowAt = (row) => top + 32 + row * ROW_PX;
  const label = mark(ctx.svg, "g", `label${lane.name}`);
  mark(label, "text", "name", { x: 0, y: top + 16, class: `fl-breaker-token fl-breaker-${lane.name}` }, lane.name);
  ROW_LABELS.forEach(([, word], row) =>
    mark(label, "text", `row${row}`, { x: x.range[0] - 8, y: rowAt(row) + 4, "text-anchor": "end", class: "fl-soft" }, ctx.narrow ? "" : words[word]));
  const group = mark(ctx.svg, "g", `lane${lane.name}`, { class: "fl-answer" });
  drawRibbon(group, ctx, lane, x, top);
  drawMarks(group, view, lane.outcomes, x, markSize(view, x), rowAt);
  const stopped = lane.broken !== null;
  mark(group, "rect", "stopped", {
    x: x(lane.end_s), y: top, width: Math.max(0, x.range[1] - x(lane.end_s)), height: 76, fill: hatch(ctx, "outage", {}),
    class: "fl-breaker-stopped", display: stopped ? null : "none",
  });
  const warning = `⚠ ${words.stopped}`;
  const at = Math.min(x(lane.end_s) + 8, ctx.width - widthOf(warning, 600));
  mark(group, "text", "stopped-word", { x: at, y: top + 44, class: "fl-strong fl-halo", display: stopped ? null : "none" }, warning);
}

const GLYPH_SHAPE = { CLOSED: "dot", OPEN: "box", HALF_OPEN: "diamond" };

function drawRibbon(group, ctx, lane, x, top) {
  const segments = lane.ribbon.filter(([start, end, state]) => state !== "HALF_OPEN" || x(end) - x(start) > 4);
  marks(group, "ribbon", segments, ([, , state], i) => `${i} ${state}`, (g, [start, end, state]) => {
    const [from, width] = [x(start), Math.max(1, x(end) - x(start))];
    mark(g, "rect", "bar", { x: round(from), y: top + 3, width: round(width), height: 20, class: `fl-breaker-bar fl-breaker-bar-${state}` });
    mark(g, "path", "glyph", { d: width > 16 && state !== "HALF_OPEN" ? SHAPES[GLYPH_SHAPE[state]](from + 10, top + 13, 4.5) : "", class: `fl-breaker-glyph fl-breaker-${state}` });
    const word = hasBreaker(lane) ? ctx.words.states[state] : lane.rule.label;
    mark(g, "text", "word", { x: round(from + 20), y: top + 17, class: "fl-strong", display: width > 32 + 7 * word.length ? null : "none" }, word);
  });
  // Half-open lasts as long as the probe, mostly too short for a bar: a diamond stands for it.
  const probes = lane.ribbon.filter(([, , state]) => state === "HALF_OPEN").map(([start]) => [x(start), top + 13]);
  mark(group, "path", "probes", { d: shapes("diamond", probes, 7), class: "fl-breaker-probe" });
}

// ---- at the cursor

// The stretch of time in which a lane counts.
function showCounted(view, ctx) {
  const { x } = ctx;
  const { lanes, bottom } = layoutOf(ctx);
  const group = mark(ctx.svg, "g", "counted", { class: "fl-answer" });
  view.lanes.forEach((lane, i) => {
    const width = lane.rule.window_s ?? 0;
    const from = Math.max(0, ctx.time - width);
    mark(group, "rect", lane.name, {
      x: round(x(from)), width: round(x(ctx.time) - x(from)), y: lanes[i] + 23, height: 52, rx: 4, class: "fl-breaker-window", display: width ? null : "none",
    });
  });
  const parts = readout(view, ctx);
  const lines = ctx.narrow ? [parts.slice(0, 2), parts.slice(2)] : [parts];
  marks(group, "readout", lines, (_line, i) => i, (g, one, i) => mark(g, "text", "line", { x: x.range[0], y: bottom + 15 + i * 16 }, one.join(" · ")));
}

// What happened to the latest call at or before the cursor, while it is near.
function readout(view, ctx) {
  let index = -1;
  while (index + 1 < view.calls.length && view.calls[index + 1] <= ctx.time + 1e-9) index++;
  if (index < 0) return [];
  const parts = [ctx.say(ctx.words.call, { t: ctx.number(view.calls[index], 1, true) }), ctx.words[`fate_${view.fates[index]}`]];
  for (const lane of view.lanes) {
    const letter = lane.outcomes[index];
    if (letter) parts.push(ctx.say(ctx.words[letter === "r" ? "through_r" : "through_s"], { lane: lane.name }));
  }
  return parts;
}

export const picture = {
  height: (_width, _view, ctx) => layoutOf(ctx).height,
  left: (_width, ctx) => (ctx.narrow ? 20 : 100),
  cursor: (_view, ctx) => [layoutOf(ctx).service - 4, layoutOf(ctx).bottom],

  draw(view, ctx) {
    const [start, end] = ctx.x.range;
    const { service, lanes, bottom } = layoutOf(ctx);
    drawGraph(view, ctx);
    drawService(view, ctx);
    drawLegend(ctx);
    drawLane(view, ctx, 0);
    drawLane(view, ctx, 1);
    draggableStretch(ctx, "handles", {
      from: "outage_start_s", length: "outage_s", y: service + 14, height: 34, labels: [ctx.words.outage_start, ctx.words.outage_end],
      text: (n) => ctx.say(ctx.words.seconds, { n }),
    });
    cover(ctx, { x: start, y: lanes[0], width: end - start, height: bottom - lanes[0] });
  },

  tick(view, ctx) {
    moveTokens(view, ctx);
    showWindows(view, ctx);
    showCounted(view, ctx);
  },
};

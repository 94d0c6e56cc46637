// The space-time diagram: a column for each node and client, time running down, and messages as lines. Only the slice
// near the viewport is drawn, as a few paths, and playback scrolls it with a transform.
//
// The time axis has two modes. In "scale", distance is proportional to time. In "rows", which an untimed trace always
// uses, each event gets a row. A position, `pos`, is in seconds or rows accordingly. `y`, `top`, and `bottom` are in px
// from the start of the trace, `first` and `last` are events, and a message's `from` and `to` are columns.
//
// A topic can customize the diagram by setting `trace.look` in `picture.receive`. Every member is optional:
//
//   label(message, room)   the text beside a message's line, in place of its name; `room` is in px
//   hue(message)           a CSS class for its line, or ""
//   notes                  a Map from an event to a list of alternative labels; the first that fits is shown
//   bars                   [{ who, from, to, style }]: bars on a lifeline between two events (`to` is -1 for the end)
//   rules                  [{ event, style, words }]: horizontal lines, with alternative labels beside the last node

import { centered, drawPath, groupAt, rightAligned, shownIf, sum } from "../shorthands.js";
import { clamp, fitting, hatch, line, mark, marks, round, setAttributes, SHAPES, ticks } from "../drawing.js";
import { Labels, textWidth } from "./labels.js";
import {
  CLIENT_KINDS, countBelow, indexAt, KIND, lossReason, messagesBetween, partitionText, periodsOf, roleAt, rolesOf,
  statusAt,
} from "./trace.js";

export const SPACE = { gutter: 66, header: 44, right: 10, row: 26, pad: 18 };  // in px
const CURSOR_DEPTH = 0.62;  // how far down the viewport the cursor stays, as a fraction
const CLIENT_WIDTH = 0.6;  // a client's column, relative to a node's
export const ZOOM_STEP = 1.6;
const SLOPE_PX = 40;  // how far a typical message drops, so that its direction is easy to see
const FAST_LATENCY_S = 0.004;
const RULE_X = SPACE.gutter - 6;  // where the horizontal lines start
// How close a click has to be. Messages get less, so that an event on a message's line wins.
const HIT_PX = { event: 10, message: 7 };
const HATCHES = { crashed: { gap: 5 }, paused: { gap: 6, angle: 90 }, cut: { gap: 7, angle: -45 } };

const vertical = (x, y1, y2) => `M${round(x)} ${round(y1)}V${round(y2)}`;
const horizontal = (y, x1, x2) => `M${round(x1)} ${round(y)}H${x2}`;
const emptyPaths = (names) => Object.fromEntries(names.split(" ").map((name) => [name, ""]));
const emptyLines = () => emptyPaths("copy sent reply open lost heads cross");
export const hatchOf = (ctx, name) => hatch(ctx, name, HATCHES[name]);

export function drawBox(parent, key, box, className, more) {
  const [x, y, width, height] = box.map(round);
  mark(parent, "rect", key, { x, y, width, height, class: className, ...more });
}

function columnsOf(trace, width) {
  const weights = trace.names.map((_, i) => (i < trace.nodes.length ? 1 : CLIENT_WIDTH));
  const unit = (width - SPACE.gutter - SPACE.right) / sum(weights);
  let x = SPACE.gutter;
  return weights.map((weight) => {
    x += weight * unit;
    return x - (weight * unit) / 2;
  });
}

// The default px per second. It gives a typical message a visible slope, but keeps the run 360 to 400,000 px long.
export function defaultScale(trace) {
  const span = trace.end || 1;
  const wanted = trace.latency > 0 ? SLOPE_PX / trace.latency : 400 / span;
  return clamp(wanted, 360 / span, 400_000 / span);
}

// On loopback, a message takes about a millisecond, so a real run that's drawn to scale is mostly blank.
export function isSparse(trace) {
  const fast = trace.latency > 0 && trace.latency < FAST_LATENCY_S;
  return fast && defaultScale(trace) * trace.end > trace.n * SPACE.row / 2;
}

// Converts between event indexes, positions, and y.
export class Axis {
  constructor(trace, mode, scale) {
    Object.assign(this, { trace, mode, scale });
    this.start = mode === "rows" ? -1 : 0;
    this.end = mode === "rows" ? trace.n - 1 : trace.end;
    this.length = this.y(this.end);
  }
  y(pos) { return this.mode === "rows" ? pos * SPACE.row : pos * this.scale; }
  posOf(index) {
    if (this.mode === "rows") return index;
    return index < 0 ? 0 : this.trace.at[index];
  }
  yOf(index) { return this.y(this.posOf(index)); }
  pos(y) { return this.mode === "rows" ? y / SPACE.row : y / this.scale; }
  indexAt(pos) {
    return this.mode === "rows" ? clamp(Math.floor(pos + 1e-9), -1, this.trace.n - 1) : indexAt(this.trace, pos);
  }
  // Returns the first and last events between two y values.
  range(top, bottom) {
    const [start, end] = [this.pos(top), this.pos(bottom)];
    if (this.mode === "rows") return [Math.max(0, Math.ceil(start)), Math.min(this.trace.n - 1, Math.floor(end))];
    return [countBelow(this.trace.at, start), countBelow(this.trace.at, end) - 1];
  }
}

// Returns the points [x, y] of a message's line, from its sender on.
function messagePath(message, trace, axis, columns, delayed) {
  const [x1, x2] = [columns[message.from], columns[message.to]];
  const y1 = axis.yOf(message.send);
  const progress = message.end >= 0 && !message.lost ? 1 : undeliveredProgress(message, trace);
  const y2 = message.end >= 0 ? axis.yOf(message.end) : axis.y(axis.end);
  const x = x1 + (x2 - x1) * progress;
  if (!delayed) return [[x1, y1], [x, y2]];
  // A delayed message's line runs straight down at the halfway point.
  const middle = x1 + (x - x1) / 2;
  const rise = Math.min((y2 - y1) / 4, Math.abs(x2 - x1) / 4);
  return [[x1, y1], [middle, y1 + rise], [middle, y2 - rise], [x, y2]];
}

// The fraction of the way that an undelivered message got, estimated from its time in flight and the typical latency.
function undeliveredProgress({ send, end }, trace) {
  const { at, latency } = trace;
  if (end < 0) return latency > 0 ? clamp((trace.end - at[send]) / latency, 0.1, 0.9) : 0.5;
  if (["why_down", "why_crashed"].includes(lossReason(trace, end))) return 0.9;
  return latency > 0 && !trace.untimed ? clamp((at[end] - at[send]) / latency, 0.25, 0.85) : 0.5;
}

function distanceToLine([px, py], points) {
  let best = Infinity;
  for (let i = 1; i < points.length; i++) {
    const [[x1, y1], [x2, y2]] = [points[i - 1], points[i]];
    const [dx, dy] = [x2 - x1, y2 - y1];
    const along = clamp(((px - x1) * dx + (py - y1) * dy) / (dx * dx + dy * dy || 1), 0, 1);
    best = Math.min(best, Math.hypot(px - x1 - along * dx, py - y1 - along * dy));
  }
  return best;
}

function arrowHeadPath(points, size = 7) {
  const [[x1, y1], [x2, y2]] = points.slice(-2);
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [ux, uy] = [((x2 - x1) / length) * size, ((y2 - y1) / length) * size];
  const barb = (side) => [x2 - ux + side * uy * 0.45, y2 - uy - side * ux * 0.45];
  return `${line([[x2, y2], barb(-1), barb(1)])}z`;
}

// Returns [{ x, top, bottom, pairs }]: a band between two neighboring nodes for each period when their link is cut.
function cutBands(trace, axis, columns) {
  const periods = periodsOf(trace.cuts, (event) => axis.yOf(event), axis.length + SPACE.pad);
  return trace.nodes.slice(1).flatMap((right, i) => {
    const cutsLink = ({ value: pairs }) => pairs.some((pair) => pair.includes(trace.nodes[i]) && pair.includes(right));
    const x = (columns[i + 1] + columns[i]) / 2;
    return periods.filter(cutsLink).map(({ start, end, value }) => ({ x, top: start, bottom: end, pairs: value }));
  });
}

// A circle for a node: doubled for a leader, dashed for a candidate, crossed out if crashed, and barred if paused.
export function nodeSign(parent, ctx, { x, y, r, status, role }) {
  const g = groupAt(parent, "sign", round(x), round(y), { class: `fl-pl-node fl-pl-${status} fl-pl-${role}` });
  const appearance = status === "up" ? role : status;
  const onlyFor = (wanted) => shownIf(appearance === wanted);
  mark(g, "circle", "ground", { r, class: "fl-pl-ground" });
  mark(g, "circle", "fill", { r, fill: appearance === "crashed" ? hatch(ctx, "crashed") : "none" });
  mark(g, "circle", "ring", { r, class: "fl-pl-ring", "stroke-dasharray": appearance === "candidate" ? "4 3" : null });
  mark(g, "circle", "outer", { r: r + 4, class: "fl-pl-ring", ...onlyFor("leader") });
  drawPath(g, "cross", SHAPES.cross(0, 0, r * 0.7), "fl-pl-cross", onlyFor("crashed"));
  drawPath(g, "bars", `M${-r * 0.3} ${-r * 0.5}v${r}M${r * 0.3} ${-r * 0.5}v${r}`, "fl-pl-bars", onlyFor("paused"));
}

export class SpaceDiagram {
  constructor(player, svg) { Object.assign(this, { player, svg }); }

  // Call this after the trace, the size, or the time axis changes.
  layout(width, height) {
    const { trace, axis, ctx, spec } = this.player;
    this.width = width;
    this.plotHeight = height - SPACE.header;
    this.columns = columnsOf(trace, width);
    this.delays = trace.faults.filter(({ kind }) => kind === "delay");
    this.bands = cutBands(trace, axis, this.columns);
    const limits = { bands: this.bands, left: RULE_X, right: ctx.width, narrow: ctx.narrow };
    this.labels = new Labels(trace, axis, this.columns, (message) => this.pathOf(message), limits);
    this.roles = rolesOf(trace, spec.roles);
    this.slice = null;  // what's drawn: { top, bottom, first, last, past }
    mark(this.svg, "svg", "plot", { class: "fl-pl-plot", x: 0, y: SPACE.header, width, height: this.plotHeight });
  }

  // A message's line, with y measured from `origin`.
  pathOf(message, origin = 0) {
    const { trace, axis } = this.player;
    const [from, to] = [trace.names[message.from], trace.names[message.to]];
    const isTargeted = ({ node, other, number }) => node === from && other === to && number === message.ordinal;
    const delayed = !message.copy && this.delays.some(isTargeted);
    return messagePath(message, trace, axis, this.columns, delayed).map(([x, y]) => [x, y - origin]);
  }

  // Returns the y at the top of the viewport. The cursor stays at a fixed height, except near the start and the end.
  top() {
    const { axis, pos } = this.player;
    const topMin = axis.y(axis.start) - SPACE.pad;
    const topMax = Math.max(topMin, axis.length + SPACE.pad - this.plotHeight);
    return clamp(axis.y(pos) - this.plotHeight * CURSOR_DEPTH, topMin, topMax);
  }

  // Draws one frame. The slice is redrawn after `layout`, when the viewport nears its edge, or when `past` changes.
  show() {
    const { axis, pos, past } = this.player;
    const top = this.top();
    const plot = mark(this.svg, "svg", "plot");
    const under = mark(plot, "g", "under");
    const isInSlice = this.slice && top >= this.slice.top + 4 && top + this.plotHeight <= this.slice.bottom - 4;
    if (!isInSlice || this.slice.past !== past) this.drawSlice(mark(plot, "g", "content"), top);
    const y = round(axis.y(pos) - top);
    // The cursor and the current message go under the content, so that they don't strike through its labels.
    mark(under, "line", "cursor", { x1: RULE_X, x2: this.width, y1: y, y2: y, class: "fl-pl-cursor" });
    this.showCurrent(under, top);
    groupAt(plot, "content", 0, round(this.slice.top - top));
    const height = Math.max(0, this.plotHeight - y);
    mark(plot, "rect", "veil", { x: RULE_X, y: y + 9, width: this.width, height, class: "fl-pl-veil" });
    drawPath(plot, "pointer", `M${RULE_X - 7} ${y - 4}l7 4l-7 4z`, "fl-pl-pointer");
    this.showHeader();
  }

  // Circles the event at the cursor, and draws its message in bold.
  showCurrent(plot, top) {
    const { trace, index, axis } = this.player;
    const nodeIndex = trace.node[index] ?? -1;
    const message = this.player.messageAt(index);
    const points = message ? this.pathOf(message, top) : [];
    const lost = message?.lost && message.end === index;
    const [x, y] = lost ? points.at(-1) : [this.columns[nodeIndex] ?? 0, axis.yOf(index) - top];
    const circle = { cx: round(x), cy: round(y), r: lost ? 9 : 7 };
    mark(plot, "circle", "current", { ...circle, class: "fl-pl-current", ...shownIf(nodeIndex >= 0) });
    drawPath(plot, "current-line", line(points), "fl-pl-current-line");
  }

  showHeader() {
    const { trace, ctx, index, state, roleField } = this.player;
    const columnWidth = (this.width - SPACE.gutter) / trace.names.length;
    const key = `${trace.id} ${this.width} ${index} ${this.player.target}`;
    if (this.headerKey === key) return;
    this.headerKey = key;
    const nodeState = (i) => ({ status: statusAt(trace, i, index), role: roleAt(trace, state, i, roleField) });
    const keyOf = (_name, i) => `${i} ${i < trace.nodes.length}`;
    marks(mark(this.svg, "g", "header"), "names", trace.names, keyOf, (g, name, i) => {
      const x = this.columns[i];
      const isClient = i >= trace.nodes.length;
      if (isClient) drawPath(g, "sign", SHAPES.box(x, 13, 7), "fl-pl-client");
      else nodeSign(g, ctx, { x, y: 13, r: 8, ...nodeState(i) });
      const text = fitting(name, columnWidth - 6, 600) || name.slice(0, 2);
      centered(g, "name", { x: round(x), y: 38, class: isClient ? "fl-soft" : "fl-strong" }, text);
    });
  }

  // The slice reaches one viewport height above and below the viewport. Its content is drawn relative to its `top`.
  drawSlice(content, viewportTop) {
    const { trace, axis, past } = this.player;
    const [top, bottom] = [viewportTop - this.plotHeight, viewportTop + 2 * this.plotHeight];
    const [first, last] = axis.range(top, bottom);
    this.slice = { top, bottom, first, last, past };
    this.drawTicks(mark(content, "g", "axis", { class: "fl-axis" }));
    this.drawCuts(mark(content, "g", "cuts"));
    this.drawLifelines(mark(content, "g", "lives"));
    this.drawBarsAndRules(mark(content, "g", "look"));
    const all = mark(content, "g", "all", { class: past ? "fl-pl-dim" : null });
    const messages = messagesBetween(trace, first, Math.max(first, last));
    this.drawMessages(all, messages);
    this.drawEvents(all);
    const highlighted = mark(content, "g", "past", { class: "fl-pl-past", ...shownIf(past) });
    if (past) this.drawPast(highlighted, messages);
    this.drawLabels(content);
  }

  sliceY(event) { return this.player.axis.yOf(event) - this.slice.top; }
  isInPast = (event) => this.player.past.has(event) || event === this.player.index;

  drawPast(group, messages) {
    const { isInPast, player: { trace } } = this;
    this.drawMessages(group, messages.filter(({ send, end }) => isInPast(send) && end >= 0 && isInPast(end)));
    this.drawEvents(group, isInPast);
    let d = "";
    for (let i = this.slice.first; i <= this.slice.last; i++) {
      const earlier = trace.before[i];
      if (!isInPast(i) || earlier < 0 || !isInPast(earlier)) continue;
      d += vertical(this.columns[trace.node[i]], Math.max(-50, this.sliceY(earlier)), this.sliceY(i));
    }
    drawPath(group, "lives", d, "fl-pl-past-life");
  }

  drawTicks(group) {
    const items = (this.player.axis.mode === "rows" ? rowTicks : scaleTicks)(this.player, this.slice);
    marks(group, "ticks", items, (tick) => tick.y, (g, tick) => {
      const y = round(tick.y - this.slice.top);
      mark(g, "line", "grid", { x1: RULE_X, x2: this.width, y1: y, y2: y, class: "fl-grid" });
      rightAligned(g, "label", { x: RULE_X - 12, y: y + 4 }, tick.text);
    });
  }

  drawCuts(group) {
    const clip = (y) => clamp(y, this.slice.top, this.slice.bottom);
    const clipped = this.bands.map((band) => ({ ...band, top: clip(band.top), bottom: clip(band.bottom) }));
    const bands = clipped.filter(({ top, bottom }) => bottom > top);
    const fill = hatchOf(this.player.ctx, "cut");
    marks(group, "bands", bands, ({ x, top }) => `${round(x)} ${top}`, (g, { x, top, bottom, pairs }, i) => {
      drawBox(g, "band", [x - 9, top - this.slice.top, 18, bottom - top], "fl-pl-band", { fill });
      // Only the first band of each partition gets a label, which repeats along it.
      const text = bands.findIndex((other) => other.pairs === pairs) === i ? this.cutLabel(pairs) : "";
      const length = textWidth(text);
      const offsets = [];
      for (let y = top + 20; text && y + length + 6 < bottom; y += Math.max(240, length + 60)) offsets.push(y);
      marks(g, "words", offsets, String, (label, y) => {
        const transform = `translate(${round(x + 4)} ${round(y - this.slice.top + length)}) rotate(-90)`;
        mark(label, "text", "word", { transform, class: "fl-halo fl-strong" }, text);
      });
    });
  }

  // "partition A B | C D E", or only the smallest group if that's too long.
  cutLabel(pairs) {
    const { trace, words } = this.player;
    const groups = partitionText(trace, pairs);
    const full = `${words.partition} ${groups}`;
    if (textWidth(full) <= 200) return full;
    const smallest = groups.split(" | ").sort((a, b) => a.length - b.length)[0];
    return fitting(`${words.partition} ${smallest} | …`, 200);
  }

  // Returns the [x, top, bottom] in the slice of each period in which a node has this status or role.
  spans(changesByNode, wanted) {
    const { player: { axis }, slice: { top, bottom } } = this;
    return changesByNode.flatMap((changes, i) => periodsOf(changes, (event) => axis.yOf(event), axis.length + SPACE.pad)
      .filter(({ value, start, end }) => value === wanted && end > top && start < bottom)
      .map(({ start, end }) => [this.columns[i], Math.max(start, top) - top, Math.min(end, bottom) - top]));
  }

  drawLifelines(group) {
    const { trace, ctx } = this.player;
    const strokes = (changes, wanted) => this.spans(changes, wanted).map((span) => vertical(...span)).join("");
    drawPath(group, "up", strokes(trace.statuses, "up"), "fl-pl-life");
    drawPath(group, "leader", strokes(this.roles, "leader"), "fl-pl-life-leader");
    drawPath(group, "leader-core", strokes(this.roles, "leader"), "fl-pl-life-core");
    drawPath(group, "candidate", strokes(this.roles, "candidate"), "fl-pl-life-candidate");
    const clientLine = (x) => vertical(x, 0, this.slice.bottom - this.slice.top);
    drawPath(group, "clients", this.columns.slice(trace.nodes.length).map(clientLine).join(""), "fl-pl-life-client");
    for (const status of ["crashed", "paused"]) {
      const boxes = this.spans(trace.statuses, status);
      marks(group, status, boxes, ([x, top]) => `${round(x)} ${round(top)}`, (g, [x, top, bottom]) =>
        drawBox(g, "box", [x - 5, top, 10, bottom - top], "fl-pl-out", { fill: hatchOf(ctx, status) }));
    }
  }

  drawMessages(group, messages) {
    const linesByHue = { "": emptyLines() };
    for (const message of messages.filter(({ from, to }) => from !== to)) {
      const hue = this.player.trace.look?.hue?.(message) ?? "";
      const lines = (linesByHue[hue] ??= emptyLines());
      const points = this.pathOf(message, this.slice.top);
      lines[lineStyle(message)] += line(points);
      if (message.lost) lines.cross += SHAPES.cross(...points.at(-1), 5);
      else if (message.end >= 0) lines.heads += arrowHeadPath(points);
    }
    marks(group, "hues", Object.entries(linesByHue), ([hue]) => hue, (g, [hue, lines]) => {
      setAttributes(g, { class: hue || null });
      const paths = { copy: lines.copy, "copy-core": lines.copy, ...lines };
      for (const [name, path] of Object.entries(paths)) drawPath(g, name, path, `fl-pl-${name}`);
    });
  }

  drawBarsAndRules(group) {
    const { axis, trace } = this.player;
    const { bars = [], rules = [] } = trace.look ?? {};
    const isNear = (top, bottom) => bottom > this.slice.top - 20 && top < this.slice.bottom + 20;
    const bottomOf = (bar) => (bar.to < 0 ? axis.length + SPACE.pad : axis.yOf(bar.to));
    const nearBars = bars.filter((bar) => isNear(axis.yOf(bar.from), bottomOf(bar)));
    marks(group, "bars", nearBars, (bar) => `${bar.who} ${bar.from}`, (g, bar) => {
      const height = Math.max(2, bottomOf(bar) - axis.yOf(bar.from));
      drawBox(g, "bar", [this.columns[bar.who] - 5, this.sliceY(bar.from), 10, height], bar.style);
    });
    const nearRules = rules.filter(({ event }) => isNear(axis.yOf(event), axis.yOf(event)));
    marks(group, "rules", nearRules, ({ event }) => event, (g, { event, style }) =>
      drawPath(g, "rule", horizontal(this.sliceY(event), RULE_X, this.width), style));
  }

  drawEvents(group, isWanted = () => true) {
    const { trace } = this.player;
    const d = emptyPaths("sends timers notes errors asks answers heads refused starts ended");
    for (let i = this.slice.first; i <= this.slice.last; i++) {
      if (!isWanted(i)) continue;
      const kind = trace.kind[i];
      const x = this.columns[trace.node[i]] ?? 0;
      const y = this.sliceY(i);
      if (kind === KIND.send) d.sends += SHAPES.dot(round(x), y, 2.2);
      else if (kind === KIND.timer) d.timers += SHAPES.diamond(x, round(y), 5);
      else if (kind === KIND.note) d.notes += SHAPES.box(x, y, 3.5);
      else if (kind === KIND.start) d.starts += `M${round(x - 6)} ${round(y)}h12`;
      else if (kind === KIND.error || kind === KIND.crash) d.errors += SHAPES.cross(x, y, 6);
      else if (CLIENT_KINDS.has(kind)) addCall(d, kind, x, this.columns[trace.other[i]] ?? x, y);
      else if ([KIND.loss, KIND.cut, KIND.end].includes(kind)) d.ended += horizontal(y, RULE_X, this.width);
    }
    for (const [name, path] of Object.entries(d)) drawPath(group, `event-${name}`, path, `fl-pl-${name}`);
  }

  drawLabels(content) {
    const { top, bottom, first, last, past } = this.slice;
    const near = this.labels.between(first, last).filter(({ y }) => y > top && y < bottom);
    const shown = past ? near.filter(({ event, end }) => this.isInPast(event) && this.isInPast(end)) : near;
    marks(content, "words", shown, ({ event, note }) => `${event} ${note ?? ""}`, (g, { x, y, width, text, note }) => {
      drawBox(g, "ground", [x - width / 2, y - top - 7, width, 14], "fl-pl-ground", { rx: 4 });
      centered(g, "word", { x: round(x), y: round(y - top + 4), class: note ? "fl-halo fl-strong" : "fl-halo" }, text);
    });
  }

  // Returns the nearest { event } or { message } within HIT_PX of a point in the plot, or null.
  hit(x, y) {
    const { trace, axis } = this.player;
    const traceY = y + this.top();
    const near = (px) => axis.range(traceY - px, traceY + px);
    let best = { distance: HIT_PX.event };
    const [first, last] = near(HIT_PX.event);
    for (let i = first; i <= last; i++) {
      if (trace.node[i] < 0 || trace.kind[i] === KIND.lose) continue;
      const distance = Math.hypot(x - this.columns[trace.node[i]], traceY - axis.yOf(i));
      if (distance < best.distance) best = { distance, event: i };
    }
    const [earliest, latest] = near(SLOPE_PX);
    for (const message of messagesBetween(trace, earliest - 1, Math.max(earliest, latest))) {
      const distance = distanceToLine([x, traceY], this.pathOf(message)) + (HIT_PX.event - HIT_PX.message);
      if (distance < best.distance) best = { distance, message };
    }
    return best.event !== undefined || best.message ? best : null;
  }
}

function lineStyle({ lost, copy, end, reply }) {
  if (lost) return "lost";
  if (copy) return "copy";
  if (end < 0) return "open";
  return reply ? "reply" : "sent";
}

// Adds a client's request or response to the paths in `d`. It takes no time, so its line is horizontal.
function addCall(d, kind, nodeX, clientX, y) {
  const [startX, endX] = kind === KIND.request ? [clientX, nodeX] : [nodeX, clientX];
  const shaft = horizontal(y, startX, round(endX));
  if (kind === KIND["give up"]) d.refused += SHAPES.cross(clientX, y, 5);
  else if (kind === KIND.refuse) d.refused += shaft + SHAPES.bar(clientX - Math.sign(clientX - nodeX) * 8, y, 5);
  else {
    d[kind === KIND.request ? "asks" : "answers"] += shaft;
    d.heads += arrowHeadPath([[startX, y], [endX, y]]);
  }
}

function scaleTicks({ axis, ctx, words }, { top, bottom }) {
  const [, step] = ticks(0, 600 / axis.scale, 8);  // a round number of seconds, for about 8 ticks in 600 px
  const digits = clamp(Math.ceil(-Math.log10(step) - 1e-9), 0, 6);
  const limit = Math.min(bottom, axis.length + 1);
  const labels = [];
  for (let i = Math.max(0, Math.ceil(axis.pos(top) / step)); axis.y(i * step) <= limit; i++) {
    labels.push({ y: axis.y(i * step), text: `${ctx.number(i * step, digits, true)}\u00a0${words.time_unit}` });
  }
  return labels;
}

function rowTicks(player, { first, last }) {
  const labels = [];
  for (let i = first; i <= last; i++) {
    const text = player.trace.untimed ? String(player.trace.at[i]) : player.clock(i);
    if (text !== labels.at(-1)?.text) labels.push({ y: player.axis.yOf(i), text });
  }
  return labels;
}

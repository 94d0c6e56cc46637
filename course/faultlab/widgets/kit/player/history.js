// A trace as a sequence diagram that grows downward. A lifeline is solid while its node leads or holds the lock.
// history.py builds the data. An arrow's `sent` and `arrived`, and a timer's `since` and `due`, are row numbers. The
// cursor's position, `cursorRow`, may fall between two rows.
// A view has a `goal` if it's a puzzle, and a `finale`, the last callout, if it follows an author's script.

import { callout } from "../callout.js";
import { between, placeLabel } from "../cluster/layout.js";
import { trailOf } from "../cluster/routes.js";
import { drawMessage, drawShape, zigzag } from "../cluster/view.js";
import { angleOf, groupAt, markEach, markIf, moveTo } from "../shorthands.js";
import { clamp, fitting, hueClass, inLines, makePressable, mark, marks, SHAPES, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const HEAD_PX = 108;
const FOOT_PX = 78;
const ROWS_MAX = 16;
const TICKS_PX = 66;
const TRAIL_SEGMENTS = 60;
const LATE_AFTER_ROWS = 4;  // without a clock, a message is late if it takes more rows than this
const ZIGZAG_PX = 14;
const BADGE_PX = 28;
const ICONS = {
  lock: "M-6 -1h12v8h-12zM-4.5 -1v-3a4.5 4.5 0 0 1 9 0v3h-2v-3a2.5 2.5 0 0 0 -5 0v3z",
  crown: "M-6 5l-2 -10l5 4l3 -6l3 6l5 -4l-2 10z",
};
const FAULT_ICONS = {
  delay: `${SHAPES.dot(0, 0, 6)}M0 -3v3h3`,
  drop: `${SHAPES.dot(-4, -4, 2)}${SHAPES.dot(-4, 4, 2)}M-2 -3L6 4M-2 3L6 -4`,
};
const drawWord = (g, key, text, x, y, className = "fl-pl-word") =>
  mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
const textWidth = (ctx, text) => widthOf(text, 600, ctx.narrow ? 12 : 14);
const noteGap = (ctx) => (ctx.narrow ? 17 : 21);
export const historyHeight = (ctx) => (ctx.spec.question || ctx.spec.compact || !ctx.narrow ? 420 : 494);

// Interpolates between rows. Without a time scale, a step's playing time is divided evenly among its rows.
function rowAtCursor(rows, { player: { mode, pos, panel: { guide } }, step }, goal) {
  if (!step && goal) return rows.length - 1;
  const stops = rows.map((row) => (mode === "rows" ? row.event : row.at));
  const rowAt = (at) => Math.max(0, stops.findLastIndex((stop) => stop <= at + 1e-9));
  const spansStep = mode === "rows" && step;
  const [start, end = start] = spansStep ? [guide.steps[guide.index - 1]?.at ?? -1, step.at] : stops.slice(rowAt(pos));
  return rowAt(start) + (rowAt(end) - rowAt(start)) * clamp((pos - start) / (end - start || 1), 0, 1);
}

// Where the rows and columns go. `past` has the rows up to the cursor, which is at `cursorY`.
function layOutGrid({ history, goal }, ctx) {
  const cursorRow = rowAtCursor(history.rows, ctx, goal);
  const firstRow = Math.max(0, Math.ceil(cursorRow) + 1 - ROWS_MAX);
  const shown = history.rows.slice(firstRow, firstRow + ROWS_MAX);
  const [top, bottom] = [HEAD_PX, ctx.height - FOOT_PX];
  const pitch = (bottom - top) / (shown.at(-1).depth - shown[0].depth || 1);
  const yOf = (row) => top + (shown[clamp(row - firstRow, 0, shown.length - 1)].depth - shown[0].depth) * pitch;
  const aboveY = yOf(Math.floor(cursorRow));
  const cursorY = aboveY + (cursorRow % 1) * (yOf(Math.ceil(cursorRow)) - aboveY);
  const rows = shown.map((row, i) => {
    const next = yOf(firstRow + i + 1);
    return { ...row, y: yOf(firstRow + i), next, until: Math.min(cursorY, next) };
  });
  const past = rows.filter(({ y }) => y <= cursorY);
  return { cursorRow, firstRow, rows, past, top, bottom, cursorY, yOf, ...layOutColumns(history.columns, goal, ctx) };
}

// Where the columns go. `left` and `right` are the margins, and `hasTicks` says whether there's a time scale.
function layOutColumns(names, goal, { player: { trace }, width, narrow }) {
  const hasTicks = !trace.untimed && !(goal && narrow && names.length > 2);
  let marginFraction = narrow && (goal || hasTicks) ? 0.13 : 0.19;
  if (names.length === 2) marginFraction = 0.28;
  const right = width * marginFraction;
  const left = Math.max(right, hasTicks ? TICKS_PX : 0);
  const columnGap = (width - left - right) / (names.length - 1);
  const xOf = (name) => left + names.indexOf(name) * columnGap;
  const areNeighbors = ([a, b]) => Math.min(a, b) >= left && Math.abs(a - b) < columnGap + 1;
  const midpoint = ([a, b]) => (a + b) / 2;
  // The x of a wall for each cut link between neighboring columns.
  const wallsAt = ({ event }) => cutsAt(trace, event).map((pair) => pair.map(xOf)).filter(areNeighbors).map(midpoint);
  return { names, hasTicks, left, right, columnGap, xOf, wallsAt };
}

// Returns the scenario that applies a fault to this message, which makes it a button. A fault renumbers later messages,
// so once one is applied, only its own message remains a button, to undo it.
function presetFor({ player: { trace }, spec }, { from, to, number }) {
  const ordinal = trace.messageOf.get(number)?.ordinal;
  const isOnMessage = (fault) => fault.node === from && fault.other === to && fault.number === ordinal;
  return trace.faults.every(isOnMessage) && spec.presets.find(({ params }) => params.faults?.some(isOnMessage));
}

// A lost message stops halfway, and a stuck one never gets across. `target` is where either would have arrived.
function arrowEnds({ from, to, sent, arrived, lost }, blocked, arrows, { top, bottom, xOf, yOf }) {
  const followsArrival = arrows.some((other) => other.to === from && other.arrived === sent);
  const start = { x: xOf(from), y: yOf(sent) + (followsArrival ? 7 : 0) };
  const target = { x: xOf(to) - Math.sign(xOf(to) - start.x) * 18, y: yOf(arrived ?? Infinity) };
  if (arrived !== null) return { start, target, end: target };
  const reach = lost ? 0.5 : Math.max(0.2, 0.9 * (bottom - start.y) / (bottom - top) || 0);
  const lostY = blocked ? start.y : start.y + 18;
  const y = lost ? lostY : Math.max(start.y + 10, bottom - 40);
  return { start, target, end: { x: between(start, target, reach).x, y } };
}

function routeArrow(arrow, { history, goal, finale }, ctx, grid) {
  const { from, to, sent, arrived, lost, slow } = arrow;
  const { cursorRow, cursorY, yOf, wallsAt } = grid;
  const { trace } = ctx.player;
  const blocked = lost && wallsAt(history.rows[sent]).length > 0;
  const { start, target, end } = arrowEnds(arrow, blocked, history.arrows, grid);
  // A late message lingers near its sender, then hurries across.
  const late = arrived !== null && (slow || (trace.untimed && arrived - sent > LATE_AFTER_ROWS));
  const across = (t) => (late ? 0.28 * Math.sqrt(t) + 0.72 * t ** (2.5 * (arrived - sent)) : t);  // both from 0 to 1
  const path = (fraction) => ({ x: between(start, end, across(fraction)).x, y: between(start, end, fraction).y });
  const headStart = sent && finale ? 0 : 0.25;  // the opening frame and generated captions show a message as it's sent
  const flown = clamp((cursorY - yOf(sent)) / (target.y - yOf(sent) || 1), 0, 0.99);
  const share = lost || cursorRow >= (arrived ?? Infinity) ? 1 : headStart + (1 - headStart) * flown;
  const head = { head: path(share), angle: angleOf(path(0.99), end), trail: trailOf(path, share, TRAIL_SEGMENTS) };
  const plan = { share: 1, head: end, trail: trailOf(path, 1, TRAIL_SEGMENTS), dim: true };
  // Faults renumber messages, so a label such as "A to B 2" applies only to the author's own run.
  const title = finale && history.titles[`${from} to ${to} ${trace.messageOf.get(arrow.number)?.ordinal}`];
  const appearance = { text: title || arrow.text, dim: blocked, lost: lost && !blocked };
  const preset = goal && presetFor(ctx, arrow);
  return { ...arrow, ...head, ...appearance, start, end, share, path, plan, late, blocked, preset };
}

// `spare` is the fraction of a timer that's left when it's reset, or 0 if it fires.
function layOutTimer({ node, since, due, text, spare }, { cursorY, hasTicks, xOf, yOf }) {
  const y = Math.min(cursorY, yOf(due));
  const ahead = (yOf(due) - y) / (yOf(due) - yOf(since) || 1);
  const remaining = spare + (1 - spare) * ahead;
  const opacity = ahead ? clamp((y - yOf(since)) / 16 - 1, 0, 1) : 1;  // it mustn't cover the previous alarm
  const x = xOf(node) - (spare ? 33 : 0);  // clear of the message that resets it
  const waited = hasTicks && !spare ? Math.max(1, y - yOf(since)) : 1;
  return { node, due, x, y, opacity, waited, remaining, text: ahead ? "" : text, hue: remaining ? 1 : "failed" };
}

function drawColumn(g, ctx, node, { past, bottom }, hues) {
  const { trace, words } = ctx.player;
  const { name, room } = node;
  const { states, event, leaders } = past.at(-1);
  const status = name in states ? statusAt(trace, trace.nodes.indexOf(name), event) : "up";
  const phrases = (states[name] ?? []).filter((text) => text !== node.title);
  const state = status === "up" ? phrases.join(", ") : words[`sign_${status}`];
  moveTo(g, node.x, 0, { class: hueClass(hues[name]), "data-abridged": true });
  mark(g, "path", "life", { d: `M0 ${past[0].y}V${bottom + 8}`, class: "fl-pl-column" });
  marks(g, "bars", past.filter(({ owners }) => owners[name]), ({ at }) => at, (bar, { y, until, owners }) =>
    mark(bar, "path", "bar", { d: `M0 ${y}V${until}`, class: `fl-pl-lead ${hueClass(hues[owners[name]])}` }));
  const head = groupAt(g, "head", 0, past[0].y - 71);
  drawShape(head, { ...node, hue: hues[name], lead: !ctx.view.goal && leaders.includes(name) }, 32);
  drawWord(head, "title", fitting(state || (node.title ?? ""), room, 600), 0, 50);
  if (node.press) makePressable(head, "fl-press", node.press.label, node.press.act);
}

function drawColumns(svg, ctx, nodes, grid) {
  const { history, goal } = ctx.view;
  const room = Math.min(grid.columnGap, 2 * grid.right) * (ctx.narrow ? 1 : 0.84);
  const columns = history.columns.map((name) => {
    const node = nodes.find((other) => other.name === name) ?? { name, shape: "client" };
    return { ...node, title: history.titles[name], room, x: grid.xOf(name), press: !goal && node.press };
  });
  const keyOf = ({ name, press }) => `${name} ${Boolean(press)}`;
  marks(svg, "columns", columns, keyOf, (g, node) => drawColumn(g, ctx, node, grid, history.hues));
}

const isSameLoss = (a, b) => a.lost && b?.lost && a.from === b.from && a.to === b.to && a.text === b.text;

// A label rests on its arrow. A slow arrow crosses others, so its label stays at the top.
function layOutLabel(ctx, { start, end, path, text, hue, preset, lost, slow, late }, taken) {
  const size = { width: textWidth(ctx, text) + (ctx.narrow ? 8 : 16) + (preset ? 20 : 0), height: preset ? 24 : 20 };
  const beside = (gap) => start.x + Math.sign(end.x - start.x) * (size.width / 2 + gap);
  let places = lost ? [{ x: end.x, y: end.y + 22 }] : [0.55, 0.7, 0.3].map(path);
  let kind = "message";
  if (late || slow) {
    kind = "note";
    const offset = late ? { gap: 18, drop: 4 } : { gap: 42, drop: 42 };
    places = [{ x: beside(offset.gap + (ctx.narrow ? 0 : 12)), y: start.y + offset.drop }];
  }
  const place = placeLabel(taken, places, size.width, ctx) ?? places[0];
  return { text, hue, preset, kind: preset ? "button" : kind, box: { ...place, ...size } };
}

// A note wraps to fit the `room` on one `side` (-1 or 1) of its lifeline. With a `side` of 0, it goes on the lifeline.
function layOutNote(ctx, { x, y, text, hue, kind = "note" }, side, room) {
  const lines = inLines(text, ctx.narrow ? room : room * 12 / 14, 600);
  const width = Math.max(...lines.map((lineText) => textWidth(ctx, lineText)));
  const padding = side ? 0 : 12;
  const center = x + side * (width / 2 + noteGap(ctx));
  const box = { x: center, y, width: width + 1.5 * padding, height: 16 * lines.length + padding };
  return text && width <= room ? [{ lines, hue, box, side, kind }] : [];
}

// Notes keep clear of arriving arrows, the stopwatch, and the time scale.
function placeNote(note, routes, ctx, { hasTicks, left, right, columnGap }) {
  const { node, due, x, y, waited } = note;
  const isInnerColumn = ctx.view.history.columns.slice(1, -1).includes(node);
  if (isInnerColumn && hasTicks && waited) return layOutNote(ctx, { ...note, y: y + 33, kind: "badge" }, 0, columnGap);
  const arrivesFromRight = routes.some(({ to, arrived, start }) => to === node && arrived === due && start.x > x);
  const side = x <= left || arrivesFromRight ? -1 : 1;
  let shift = waited && isInnerColumn ? -7 : 0;
  if (ctx.narrow && hasTicks && x <= left) shift = 25;
  const room = isInnerColumn ? columnGap * 0.7 : Math.min(right, x) - noteGap(ctx);
  return layOutNote(ctx, { ...note, y: y + shift }, side, room);
}

// The badges on the lifelines and the notes beside them, as far as the cursor.
function layOutAnnotations(ctx, grid, routes, timers) {
  const { columns, hues, notes } = ctx.view.history;
  const { past, firstRow, cursorRow, xOf, yOf } = grid;
  const badgeLabels = past.flatMap(({ y, badges, owners }) => columns.filter((name) => badges[name]).map((name) => {
    const box = { x: xOf(name), y, width: BADGE_PX, height: BADGE_PX };
    return { text: badges[name], hue: hues[owners[name] ?? name], kind: "badge", box };
  }));
  const shownNotes = notes.filter(({ due }) => due >= firstRow && due <= cursorRow)
    .map((note) => ({ ...note, x: xOf(note.node), y: yOf(note.due), hue: hues[note.node] }));
  return [...shownNotes, ...timers].flatMap((note) => placeNote(note, routes, ctx, grid)).concat(badgeLabels);
}

// A stopwatch rides down the lifeline from the node's last message, and stays where it runs out or is reset.
function drawTimer(g, { x, y, waited, remaining, hue, opacity }) {
  moveTo(g, x, y, { opacity, class: `fl-pl-watch ${hueClass(hue)}` });
  mark(g, "line", "wait", { y1: -waited, opacity: 0.25 });
  mark(g, "path", "case", { d: `${SHAPES.dot(0, 0, 14)}M0 -14v-5m-4 0h8` });
  mark(g, "circle", "left", { r: 5, pathLength: 1, "stroke-dasharray": `${remaining} 1`, transform: "rotate(-90)" });
  drawWord(g, "alarm", remaining ? "" : "!", 0, 5);
}

// A row's time, and the partition until the next row. Where the scale skips ahead, every lifeline is broken.
function drawRow(g, row, aboveY, { cursorY, hasTicks, xOf, wallsAt, names }) {
  const { tick, skips, y, next } = row;
  // The ends snap to whole teeth, so that the zigzags of consecutive rows line up.
  const ends = [Math.floor(y / ZIGZAG_PX), Math.floor(next / ZIGZAG_PX) + 1].map((teeth) => teeth * ZIGZAG_PX);
  const walls = wallsAt(row).map((x) => zigzag(ends.map((end) => ({ x, y: end }))));
  mark(g, "path", "barriers", { d: walls.join(""), class: y > cursorY ? "fl-barrier fl-pl-ahead" : "fl-barrier" });
  const showsTick = hasTicks && y - aboveY >= 13;
  mark(g, "text", "tick", { y: y + 4, class: "fl-soft" }, showsTick ? tick : "");
  const breaks = names.map((name) => `M${xOf(name) - 12} ${y - 16}l24 -6m0 -9l-24 6`);
  mark(g, "path", "break", { d: showsTick && skips && aboveY ? breaks.join("") : "", class: "fl-pl-break" });
}

// `kind` is "message", "note", "badge", or "button". A button applies the fault in its `preset`, or undoes it.
function drawLabel(g, { box, text, lines = [text], side = 0, preset, hue, kind }, ctx) {
  const { player: { panel }, narrow } = ctx;
  const { width, height } = box;
  const attributes = { class: `fl-pl-label ${hueClass(hue)}`, "data-kind": kind, "data-abridged": true };
  const label = groupAt(g, "label", box.x, box.y, attributes);
  const frame = { x: -width / 2, y: -height / 2, width, height, rx: preset ? 6 : height / 2 };
  mark(label, "rect", "box", { ...frame, display: kind === "note" ? "none" : null });
  const badgeIcon = kind === "badge" && ICONS[text];
  const faultIcon = FAULT_ICONS[preset?.params?.faults[0].kind];
  const transform = faultIcon ? `translate(${(narrow ? 11 : 14) - width / 2} 0)` : `scale(${height / 24})`;
  mark(label, "path", "icon", { d: badgeIcon || faultIcon || "", transform });
  markEach(label, "lines", badgeIcon ? [] : lines, (row, lineText, i) => {
    const x = faultIcon ? 8 : side * (textWidth(ctx, lineText) - width) / 2;
    drawWord(row, "text", lineText, x, 4.5 + (narrow ? 15 : 17) * (i - (lines.length - 1) / 2));
  });
  const toggle = () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset);
  if (preset) makePressable(g, "fl-press", preset.label, toggle);
}

function drawSlowZone(g, { from, to, hue }, { top, bottom, xOf }, text) {
  const left = Math.min(xOf(from), xOf(to));
  const width = Math.abs(xOf(from) - xOf(to));
  const box = { x: left + 14, y: top - 10, width: width - 28, height: bottom - top - 10, rx: 10 };
  mark(g, "rect", "area", { ...box, class: `fl-pl-zone ${hueClass(hue)}` });
  drawWord(g, "name", text, left + width / 2, top + 12, `fl-pl-word ${hueClass(hue)}`);
}

function drawArrows(svg, ctx, routes, begun, cursorRow) {
  // Future messages sent up to row `horizon` are previewed as dashed arrows. Before a prediction, the preview stops at
  // the first loss, whose effect is the answer. Afterward, it disappears once playback starts, to fit callouts.
  let horizon = ctx.view.finale && ctx.view.history.arrows.find(({ lost }) => lost)?.sent;
  if (ctx.revealed) horizon = cursorRow > 0 ? -1 : Infinity;
  const plans = routes.filter((route) => route.sent <= horizon && !(begun.includes(route) && route.share === 1));
  const draw = (g, route, attributes) => drawMessage(mark(g, "g", "flight", attributes), route);
  markEach(svg, "plans", plans, (g, route) => draw(g, { ...route, ...route.plan }, { "data-plan": true }));
  // A loss takes no time, so CSS animates it.
  markEach(svg, "arrows", begun, (g, route) => draw(g, route, { "data-untimed": route.lost }));
}

export function drawHistory(svg, view, ctx, { nodes, says }) {
  const { history, goal, finale } = view;
  const { player: { panel, words }, narrow } = ctx;
  const grid = layOutGrid(view, ctx);
  const { cursorRow, firstRow, rows, top, bottom, cursorY, hasTicks, xOf, wallsAt } = grid;
  const isInView = ({ sent, arrived }) => (arrived ?? sent) >= firstRow && sent < firstRow + ROWS_MAX;
  const routes = history.arrows.filter(isInView).map((arrow) => routeArrow(arrow, view, ctx, grid));
  // A message that has only just been sent belongs to the next step.
  const hasLeft = ({ share }) => share === 1 || (share > 0 && !says);
  const begun = routes.filter((route) => route.sent < cursorRow || (route.sent === cursorRow && hasLeft(route)));
  const started = history.timers.filter(({ since, due }) => due >= firstRow && since < cursorRow);
  const timers = started.map((timer) => layOutTimer(timer, grid));
  const annotations = layOutAnnotations(ctx, grid, routes, timers);
  const taken = annotations.map(({ box }) => box);
  const stuck = routes.filter(({ slow, late }) => slow && !late);  // any that repeat the first one's text get no label
  const isLabeled = (route) => !route.blocked && (stuck.indexOf(route) < 1 || route.text !== stuck[0].text);
  // A compact diagram has no room between its rows, so a run of identical losses gets one label, under the last.
  const distinct = begun.filter((route, i) => !(ctx.spec.compact && isSameLoss(route, begun[i + 1])));
  const labels = distinct.filter(isLabeled).map((route) => layOutLabel(ctx, route, taken));
  const shownRows = ctx.revealed || finale ? rows : grid.past;
  const lastCutRow = shownRows.findLast((row) => wallsAt(row).length);

  svg.setAttribute("class", "fl-pl-history");
  markIf(svg, "slow", stuck.length, (g) => drawSlowZone(g, stuck[0], grid, history.slow));
  marks(svg, "walls", lastCutRow ? wallsAt(lastCutRow) : [], String, (g, x) =>
    drawWord(g, "name", words.partition, x, lastCutRow.next + 28, "fl-pl-word fl-hue-failed"));
  drawColumns(svg, ctx, nodes, grid);
  marks(svg, "rows", shownRows, ({ at }) => at, (g, row, i) => drawRow(g, row, rows[i - 1]?.y ?? 0, grid));
  drawArrows(svg, ctx, routes, begun, cursorRow);
  markEach(svg, "timers", timers, drawTimer);
  const keyOf = ({ kind }, i) => `${i} ${kind}`;
  marks(svg, "labels", [...labels, ...annotations], keyOf, (g, label) => drawLabel(g, label, ctx));
  const timeNote = narrow && (panel.guide.finished || hasTicks || goal) ? "" : words.time_down;
  mark(svg, "text", "time", { y: narrow ? bottom + 42 : top - 21, class: "fl-soft" }, timeNote);
  const tip = { x: xOf(says?.node), y: cursorY + 18, side: "below", tone: says?.tone };
  callout(ctx, svg, "says", history.columns.includes(says?.node) && says.text, tip);
}

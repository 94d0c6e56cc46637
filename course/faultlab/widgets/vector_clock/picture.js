// Draws `view.events` as an editable space-time diagram, with a lane per process and an arrow per message. Python
// computes the clocks. A "place" is a cell of the diagram, { p, at }: a process and a column.

import { drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, indices, markEach, measure, moveTo, remember,
  shownIf, tooltip } from "../kit/shorthands.js";
import { clamp, line, makePressable, mark, marks, paragraph, placeIn, round, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const FRAME = { top: 40, margin: 54, radius: 17 };
const NARROW = { top: 76, margin: 72, radius: 13, stagger: 16 };
const placeKey = (place) => `${place.p}${place.at}`;
const samePlace = (a, b) => Boolean(a && b) && a.p === b.p && a.at === b.at;
const eventAt = (list, place) => list.find((item) => samePlace(item, place));
const copyPlace = ({ p, at }) => ({ p, at });

// The tool, a new message's sender, the flagged labels, and the keyboard focus are browser-only state.

const availableTools = (view) => (view.labelled ? ["mark", "look", "send", "remove"] : ["look", "send", "remove"]);
const activeTool = (view, ctx) => (availableTools(view).includes(ctx.tool) ? ctx.tool : availableTools(view)[0]);
const updateEditor = (ctx, changes) => remember(ctx, { hint: null, ...changes });

function actions(view, ctx) {
  const { words } = ctx;
  const tool = (name) => ({ key: name, text: words[name], pressed: name === activeTool(view, ctx), act: () => updateEditor(ctx, { tool: name, from: null }) });
  const erase = () => {
    ctx.flagged.clear();
    ctx.set("events", ctx.params.events.map(({ row, ...event }) => event));
    ctx.ask();
  };
  const buttons = [...availableTools(view).map(tool), ...(view.labelled ? [{ key: "erase", text: words.erase, act: erase }] : [])];
  return [{ key: "tools", title: words.tools }, { key: "tool", buttons }];
}

function applyTool(place, ctx) {
  const event = eventAt(ctx.params.events, place);
  if (ctx.simple && !event) return null;
  ctx.focus = place;
  return {
    send: () => sendAt(place, ctx),
    remove: () => event && removeEvent(place, ctx),
    mark: () => event?.row && toggleFlag(place, ctx),
    look: () => (event ? selectEvent(place, ctx) : setEvents([...ctx.params.events, copyPlace(place)], ctx)),
  }[activeTool(ctx.view, ctx)]();
}

function setEvents(events, ctx) {
  updateEditor(ctx, { from: null });
  ctx.set("events", [...events].sort((a, b) => a.at - b.at || (a.p < b.p ? -1 : 1)));
}

// Selects the two most recently clicked events for comparison. Clicking either of them swaps the pair.
function selectEvent(place, ctx) {
  const [older, newer] = ctx.view.pair;
  ctx.set("pair", samePlace(place, older) || samePlace(place, newer) ? [newer, older] : [newer, copyPlace(place)]);
  ctx.hint = null;
  ctx.ask();
}

function toggleFlag(place, ctx) {
  if (!ctx.flagged.delete(placeKey(place))) ctx.flagged.add(placeKey(place));
  updateEditor(ctx, {});
}

function removeEvent(place, ctx) {
  if (ctx.view.events.length <= 2) return updateEditor(ctx, { hint: ctx.words.not_last });
  const withoutSender = ({ from, ...event }) => event;
  const others = ctx.params.events.filter((item) => !samePlace(item, place));
  return setEvents(others.map((item) => (samePlace(item.from, place) ? withoutSender(item) : item)), ctx);
}

function sendAt(place, ctx) {
  if (!ctx.from) {
    const error = senderError(place, ctx);
    return updateEditor(ctx, error ? { hint: error } : { from: copyPlace(place) });
  }
  return samePlace(ctx.from, place) ? updateEditor(ctx, { from: null }) : addMessage(ctx.from, place, ctx);
}

const receives = (events, place) => Boolean(eventAt(events, place)?.from);
const sends = (events, place) => events.some((item) => samePlace(item.from, place));
const senderError = (place, ctx) => (receives(ctx.params.events, place) ? ctx.words.not_from : null);

// Why a message from `from` to `to` isn't allowed, or null if it is.
function messageError(from, to, { params: { events }, words }) {
  if (from.p === to.p) return words.not_same;
  if (to.at <= from.at) return words.not_left;
  return receives(events, to) || sends(events, to) ? words.not_twice : null;
}

function addMessage(from, to, ctx) {
  const { events } = ctx.params;
  const error = senderError(from, ctx) ?? messageError(from, to, ctx);
  if (error) return updateEditor(ctx, { hint: error, from: null });
  const sender = eventAt(events, from) ? [] : [copyPlace(from)];
  const arrival = { ...(eventAt(events, to) ?? copyPlace(to)), from: copyPlace(from) };
  return setEvents([...events.filter((item) => !samePlace(item, to)), ...sender, arrival], ctx);
}

function currentHint(view, ctx) {
  const { words, say, flagged, from } = ctx;
  const tool = activeTool(view, ctx);
  if (ctx.hint) return ctx.hint;
  if (tool === "send" && from) {
    const name = eventAt(view.events, from)?.name ?? say(words.free, { process: from.p, n: from.at + 1 });
    return say(words.how_to, { name });
  }
  if (tool !== "mark") return words[`how_${tool}`];
  const labels = view.events.filter((event) => event.given);
  const flaggedLabels = labels.filter((event) => flagged.has(placeKey(event)));
  if (!ctx.revealed) return say(words.how_mark, { n: flaggedLabels.length, all: labels.length });
  const caught = flaggedLabels.filter((event) => event.wrong).length;
  return say(words.how_marked, { found: caught, wrong: labels.filter((event) => event.wrong).length, false: flaggedLabels.length - caught });
}

const footerHeight = (view) => (view.mine ? 36 : 0);
const processHue = (p, view) => view.names.indexOf(p) + 1;
const eventTitle = (event, view) => "XY"[pairIndexOf(event, view)] ?? event.name;
const pairIndexOf = (event, view) => view.pair.findIndex((place) => samePlace(place, event));
const hasSeen = (event, other) => other.row.every((count, k) => count <= event.row[k]);
// Vectors that may be wrong (provided labels or the learner's results) are shown as text at every event instead.
const showsClocks = (view, ctx) => ctx.simple && !view.labelled && !view.mine;
const showsVectors = (view, ctx) => showsClocks(view, ctx) && ["vector", "both"].includes(ctx.params.clocks);

function layOut(view, ctx) {
  const { top, margin, radius } = ctx.narrow ? NARROW : FRAME;
  const inset = showsClocks(view, ctx) ? margin + 22 : margin;
  const [topInset, bottomInset] = ctx.simple ? [inset, inset] : [top + 44, 56];
  const left = ctx.width < 520 || !ctx.simple ? 26 : 104;
  const step = (ctx.width - left - 8) / view.places;
  const pitch = (ctx.height - topInset - bottomInset - footerHeight(view)) / (view.names.length - 1);
  return { left, step, radius, x: (at) => round(left + (at + 0.5) * step), y: (p) => round(topInset + view.names.indexOf(p) * pitch) };
}

// The events whose causal past is highlighted: the current step's event, or the selected pair.
function highlighted(view, ctx) {
  if (!ctx.revealed || activeTool(view, ctx) === "mark") return [];
  return (ctx.step && !ctx.step.final ? [ctx.step.event] : view.pair).map((place) => eventAt(view.events, place));
}

function drawLanes(view, ctx, frame) {
  marks(ctx.svg, "lanes", view.names, String, (g, name, lane) => {
    moveTo(g, 0, frame.y(name), { class: `fl-hue-${lane + 1}` });
    mark(g, "line", "life", { x1: frame.x(0), x2: ctx.width - 10, class: "fl-clocks-life" });
    centered(g, "name", [frame.left / 2 + 2, 5], frame.left < 100 ? name : ctx.say(ctx.words.process, { name }), "fl-big");
    const known = view.events.filter((event) => event.p === name && highlighted(view, ctx).some((subject) => hasSeen(subject, event)));
    const segment = (from, to) => ({ x1: frame.x(from.at), x2: frame.x(to.at), class: "fl-clocks-past" });
    marks(g, "past", known.slice(1), placeKey, (edge, event, i) => mark(edge, "line", "line", segment(known[i], event)));
  });
}

// A band along every path that leads to `event`. With two subjects, it covers only what the other one doesn't know.
function shadePast(g, event, { view, ctx, frame: { x, y, radius } }) {
  const other = highlighted(view, ctx).find((subject) => subject !== event);
  const known = view.events.filter((cause) => hasSeen(event, cause) && !(other && hasSeen(other, cause)));
  if (!known.length) return;
  const route = (cause) => [known.find(({ p }) => p === cause.p), cause, eventAt(known, cause.from) ?? cause];
  const paths = known.map((cause) => line(route(cause).map(({ p, at }) => [x(at), y(p)])));
  drawPath(g, "band", paths.join(""), `fl-clocks-band fl-hue-${processHue(event.p, view)}`, { "stroke-width": 2 * radius + 10 });
  const label = ctx.say(other ? ctx.words.only : ctx.words.past, { name: eventTitle(event, view) });
  const { down, stagger } = clockSide(event, view, ctx);
  const reach = showsVectors(view, ctx) ? 59 + stagger : radius + 19;
  const half = measure.label(label) / 2 + 2;
  const at = { x: clamp(x(event.at), half, ctx.width - half), y: y(event.p) + down * reach + 5 };
  centered(g, "label", at, label, `fl-clocks-label fl-clocks-stamp fl-strong fl-halo fl-hue-${processHue(event.p, view)}`);
}

function drawMessages(view, ctx, { x, y, radius }) {
  const subjects = highlighted(view, ctx);
  marks(ctx.svg, "messages", view.events.filter((event) => event.from), placeKey, (g, event) => {
    const { from } = event;
    const [dx, dy] = [x(event.at) - x(from.at), y(event.p) - y(from.p)];
    const tip = round(Math.hypot(dx, dy) - radius - 9);
    const faint = subjects.length && !subjects.some((subject) => hasSeen(subject, event));
    setAttributes(g, { transform: `translate(${x(from.at)} ${y(from.p)}) rotate(${round(Math.atan2(dy, dx) * 180 / Math.PI)})`, opacity: faint ? 0.2 : 1 });
    drawPath(g, "arrow", `M${radius} 0H${tip}l-10 -5v10l10 -5`, `fl-clocks-message fl-hue-${processHue(from.p, view)}`);
  });
}

function drawCells(view, ctx, frame) {
  const cells = view.names.flatMap((p) => indices(view.places).map((at) => ({ p, at })));
  const current = cells.some((cell) => samePlace(cell, ctx.focus)) ? ctx.focus : view.events[0];
  const group = mark(ctx.svg, "g", "cells", { role: "group", "aria-label": ctx.say(ctx.words.places, { names: view.names.join(", ") }) });
  marks(group, "all", cells, placeKey, (g, cell) => {
    const event = eventAt(view.events, cell);
    moveTo(g, frame.x(cell.at), frame.y(cell.p));
    g.flPlace = cell;
    g.flClass = `fl-clocks-cell fl-clocks-${event ? "event" : "free"}${samePlace(cell, ctx.from) ? " fl-clocks-from" : ""}`;
    drawRect(g, "target", { x: round(-frame.step / 2), y: -34, width: round(frame.step), height: 68 }, "fl-clocks-target");
    drawPath(g, "spot", event || ctx.simple ? "" : SHAPES.dot(0, 0, 2.5), "fl-clocks-spot");
    const drawn = mark(g, "g", "event", { ...shownIf(event), "data-spot": !ctx.step?.final && !showsClocks(view, ctx) && event?.name });
    if (event) drawEvent(drawn, event, { view, ctx, frame });
    tooltip(g, (ctx.revealed && ctx.words[event?.to_focus]) || "");
    const selected = activeTool(view, ctx) === "mark" ? ctx.flagged.has(placeKey(cell)) : view.pair.some((place) => samePlace(place, cell));
    makePressable(g, "fl-press", cellLabel(cell, event, view, ctx), () => applyTool(cell, ctx), {
      keys: keyBindings(g, cell, view, ctx), tabindex: samePlace(cell, current) ? 0 : -1, pressed: event ? selected : null,
    });
  });
  listenForDrags(ctx, group);
}

function keyBindings(g, cell, view, ctx) {
  const focusCell = (at, laneOffset) => () => {
    const p = view.names[clamp(view.names.indexOf(cell.p) + laneOffset, 0, view.names.length - 1)];
    const place = { p, at: clamp(at, 0, view.places - 1) };
    updateEditor(ctx, { focus: place });
    g.parentNode.flChildren.get(placeKey(place)).focus();
  };
  return {
    ArrowRight: focusCell(cell.at + 1, 0), ArrowLeft: focusCell(cell.at - 1, 0), ArrowUp: focusCell(cell.at, -1),
    ArrowDown: focusCell(cell.at, 1), Home: focusCell(0, 0), End: focusCell(view.places - 1, 0),
    Delete: () => { if (eventAt(ctx.params.events, cell)) removeEvent(cell, ctx); },
  };
}

function cellLabel(cell, event, view, ctx) {
  const { words, say } = ctx;
  if (!event) return say(words.free, { process: cell.p, n: cell.at + 1 });
  const flags = [[words.is_one, words.is_two][pairIndexOf(event, view)], ctx.flagged.has(placeKey(event)) && words.marked];
  return [event.name, words[`kind_${event.kind}`], ...clockTexts(event, view, ctx), ...flags].filter(Boolean).join(", ");
}

// If the text is wider than `room`, this drops the brackets, and the commas too if all counts are one digit.
function formatVector(row, prefix = "", room = Infinity) {
  const bracketed = `${prefix}[${row.join(",")}]`;
  const separator = row.some((n) => n > 9) ? "," : "";
  return measure.bold(bracketed) <= room ? bracketed : `${prefix}${row.join(separator)}`;
}

// The labels [above, below] an event.
function clockTexts(event, view, ctx, room) {
  const { clocks } = ctx.params;
  if (ctx.simple && !ctx.revealed && clocks === "vector" && !event.given) return ["", ""];
  const hasVector = !showsClocks(view, ctx) && (event.given || clocks === "vector" || clocks === "both" || view.mine);
  const prefix = view.mine && event.wrong && !event.given ? "✗ " : "";
  const hasLamport = !event.given && (clocks === "lamport" || clocks === "both");
  let above = "";
  if (hasVector) above = event.label === null ? `${prefix}${ctx.words.stopped}` : formatVector(event.label, prefix, room);
  return [above, hasLamport ? `L ${event.lamport}` : ""];
}

function drawEvent(g, event, scene) {
  const { view, ctx, frame } = scene;
  const pairIndex = activeTool(view, ctx) === "mark" ? -1 : pairIndexOf(event, view);
  const subjects = highlighted(view, ctx);
  const lit = !subjects.length || subjects.some((subject) => hasSeen(subject, event));
  const ringRadius = frame.radius + (ctx.narrow ? 2 : 5);
  mark(g, "circle", "ring", { r: pairIndex < 0 ? 0 : ringRadius, class: "fl-clocks-ring" });
  const lead = subjects.length ? subjects.includes(event) : pairIndex >= 0;
  drawShape(g, { text: "XY"[pairIndex] ?? event.name, hue: lit ? processHue(event.p, view) : 0, lead }, frame.radius);
  const room = ctx.narrow ? 2 * frame.step - 8 : frame.step - 4;
  const { down, stagger } = clockSide(event, view, ctx);
  const [above, below] = clockTexts(event, view, ctx, room);
  const flagged = event.given && ctx.flagged.has(placeKey(event));
  const wrong = event.wrong && above && (view.mine || ctx.revealed);
  const stamped = ctx.step?.final || ctx.narrow ? subjects.includes(event) : subjects.length && lit;
  const vectors = stamped && showsVectors(view, ctx) ? [event] : [];
  const shift = labelShift(event, down, vectors.length ? formatVector(event.row) : above, scene);
  const label = groupAt(g, "above", shift, down > 0 ? 58 + stagger + 16 * vectors.length : -2 - stagger);
  marks(label, "vector", vectors, placeKey, (row) => drawVector(row, event, room, scene));
  const width = round(measure.bold(above) + 6);
  drawRect(label, "frame", { x: -width / 2, y: -36, width, height: 17, rx: 3, ...shownIf(flagged) }, "fl-clocks-doubt");
  centered(label, "label", { y: -23 }, above, `fl-strong fl-clocks-stamp ${wrong ? "fl-clocks-wrong" : "fl-halo"}`);
  // Show the correct vector under a wrong label, with ✓ if the learner flagged it. A mistaken flag gets ✗.
  const correct = formatVector(event.row, flagged ? "✓ " : "");
  let verdict = "";
  if (event.given && ctx.revealed) {
    if (event.wrong) verdict = measure.bold(correct) <= room ? correct : formatVector(event.row, "", room);
    else if (flagged) verdict = "✗";
  }
  const under = verdict || below;
  centered(g, "below", [labelShift(event, 1, under, scene), verdict ? 36 + stagger : 36], under, `fl-halo ${verdict ? "fl-strong fl-good" : "fl-soft"}`);
}

// Returns where an event's clock goes: above it (`down` is -1) or below (1), and `stagger` pixels farther out. A lone
// clock avoids incoming arrows. On a phone, neighbors alternate between two heights, so each has two columns of room.
function clockSide(event, view, ctx) {
  const alone = !event.given && !clockTexts(event, view, ctx)[1];
  const down = alone && arrowDirection(event, -1, view) && !arrowDirection(event, 1, view) ? 1 : -1;
  return { down, stagger: ctx.narrow && event.at % 2 ? NARROW.stagger : 0 };
}

// On the side above (`down` is -1) or below (1) an event: 1 if an arrow arrives, -1 if one leaves, and otherwise 0.
function arrowDirection(event, down, view) {
  const towards = (other) => Math.sign(view.names.indexOf(other.p) - view.names.indexOf(event.p)) === down;
  if (event.from && towards(event.from)) return 1;
  return view.events.some((other) => samePlace(other.from, event) && towards(other)) ? -1 : 0;
}

// Returns an x offset that keeps a label clear of arrows, which arrive from the left and leave to the right.
function labelShift(event, down, text, { view, ctx, frame }) {
  const side = arrowDirection(event, down, view);
  const next = event.at + side;
  const width = widthOf(text, 600, ctx.simple && !ctx.narrow ? 14 : 12);
  const x = frame.x(event.at);
  if (ctx.narrow) return round(clamp(side * clamp(frame.step - width / 2 - 3, 0, 8), width / 2 - x, ctx.width - width / 2 - x));
  const free = next < view.places && !eventAt(view.events, { p: event.p, at: next });
  return side * round(free ? Math.max(0, width / 2 - 4) : clamp((frame.step - width) / 2 - 2, 0, 16));
}

// Lets the learner add a message by dragging from one cell to another.
function listenForDrags(ctx, group) {
  if (group.flListens) return;
  group.flListens = true;
  const { svg } = ctx;
  const cellOf = (node) => node?.closest?.(".fl-clocks-cell")?.flPlace ?? null;
  let from = null;
  const show = (d) => drawPath(svg, "drawn", d, "fl-clocks-drawn");
  group.addEventListener("pointerdown", (event) => { from = ctx.simple ? null : cellOf(event.target); });
  svg.addEventListener("pointermove", (event) => {
    if (!from) return;
    const frame = layOut(ctx.view, ctx);
    const start = [frame.x(from.at), frame.y(from.p)];
    const end = placeIn(svg, event);
    show(Math.hypot(end[0] - start[0], end[1] - start[1]) > 2 * FRAME.radius ? line([start, end]) : "");
  });
  svg.addEventListener("pointerup", (event) => {
    const [start, to] = [from, cellOf(document.elementFromPoint(event.clientX, event.clientY))];
    from = null;
    show("");
    if (start && to && !samePlace(start, to)) addMessage(start, to, ctx);
  });
  for (const end of ["pointercancel", "pointerleave"]) svg.addEventListener(end, () => { from = null; show(""); });
}

const previousEvent = (event, view) => view.events.findLast(({ p, at }) => p === event.p && at < event.at);

// Whether counter `k` is the point of this step: it just advanced, or it's ahead of the other marked event's.
function standsOut(event, k, view, ctx) {
  const subjects = highlighted(view, ctx);
  if (!subjects.includes(event) || ctx.step?.known) return false;
  const other = ctx.step?.spot ? previousEvent(event, view) : subjects.find((subject) => subject !== event);
  return event.row[k] > (other?.row[k] ?? 0);
}

// The clock of an event, as a row of counters in the hues of their processes.
function drawVector(g, event, room, { view, ctx }) {
  const width = Math.min(ctx.narrow ? 18 : 22, room / event.row.length);
  markEach(g, "counters", event.row, (cell, count, k) => {
    const x = round((k - (event.row.length - 1) / 2) * width);
    moveTo(cell, x, -37, { class: `fl-node fl-clocks-counter fl-hue-${k + 1}`, "data-lead": standsOut(event, k, view, ctx) });
    drawRect(cell, "box", { x: -width / 2, y: -11, width, height: 22, rx: 4 }, "fl-node-shape");
    centered(cell, "count", { y: 5 }, String(count), "fl-strong fl-clocks-stamp");
  });
}

export const picture = {
  height(_width, view, ctx) {
    if (!ctx.simple) return ctx.narrow ? 96 + view.names.length * 110 + footerHeight(view) : 464;
    if (ctx.narrow) return Math.max(400, 70 + view.names.length * 87);
    return view.names.length > 3 ? 420 : 384;
  },
  actions,
  draw(view, ctx) {
    const frame = layOut(view, ctx);
    const hint = mark(ctx.svg, "g", "hint", { "aria-live": "polite" });
    paragraph(hint, "lines", ctx.simple ? "" : currentHint(view, ctx), { x: 0, y: 12, width: ctx.width, className: ctx.hint ? "fl-strong" : "fl-soft" });
    const shaded = showsClocks(view, ctx) ? highlighted(view, ctx) : [];
    marks(ctx.svg, "pasts", shaded, (event) => placeKey(event) + shaded.map(placeKey), (g, event) =>
      shadePast(g, event, { view, ctx, frame }));
    drawLanes(view, ctx, frame);
    drawMessages(view, ctx, frame);
    drawCells(view, ctx, frame);
    const result = view.mine && `${view.mine.good ? "✓" : "✗"} ${view.mine.text}`;
    paragraph(ctx.svg, "mine", result, { x: 2, y: ctx.height - 20, width: ctx.width - 2, className: "fl-strong fl-answer" });
  },
  build: ({ ctx }) => picture.restart(ctx),
  restart: (ctx) => Object.assign(ctx, { tool: null, from: null, focus: null, hint: null, flagged: new Set() }),
};

// Processes as lanes, events as marks on them, messages as arrows: the picture is edited here and judged in Python.

import { arrowHead, clamp, inLines, line, makePressable, mark, marks, paragraph, placeIn, round, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const FRAME = { top: 40, left: 30, foot: 66, height: 464, pitch: 112, mark: 11 };
const NARROW = { top: 62, left: 20, foot: 108, stagger: 16 };

const nameOf = (place) => `${place.p}${place.at}`;
const stands = (one, other) => Boolean(one && other) && one.p === other.p && one.at === other.at;
const eventAt = (list, place) => list.find((item) => stands(item, place));
const bare = ({ p, at }) => ({ p, at });

// ---- what a click does: the browser alone knows the tool, where a message begins, which labels are doubted, where the keys are

const toolsOf = (view) => (view.labelled ? ["mark", "look", "send", "remove"] : ["look", "send", "remove"]);
const toolOf = (view, ctx) => (toolsOf(view).includes(ctx.tool) ? ctx.tool : toolsOf(view)[0]);

function change(ctx, what) {
  Object.assign(ctx, { hint: null }, what);
  ctx.redraw();
}

function actions(view, ctx) {
  const { words } = ctx;
  const tool = (name) => ({ key: name, text: words[name], pressed: name === toolOf(view, ctx), act: () => change(ctx, { tool: name, from: null }) });
  const erase = () => {
    ctx.doubted.clear();
    ctx.set("events", ctx.params.events.map(({ row, ...rest }) => rest));
    ctx.ask();
  };
  const buttons = [...toolsOf(view).map(tool), ...(view.labelled ? [{ key: "erase", text: words.erase, act: erase }] : [])];
  return [{ key: "tools", title: words.tools }, { key: "tool", buttons }];
}

function act(place, ctx) {
  const event = eventAt(ctx.params.events, place);
  ctx.focus = place;
  return {
    send: () => sendAt(place, ctx),
    remove: () => event && removeEvent(place, ctx),
    mark: () => event?.row && doubt(place, ctx),
    look: () => (event ? compare(place, ctx) : setEvents([...ctx.params.events, bare(place)], ctx)),
  }[toolOf(ctx.view, ctx)]();
}

function setEvents(events, ctx) {
  change(ctx, { from: null });
  ctx.set("events", [...events].sort((a, b) => a.at - b.at || (a.p < b.p ? -1 : 1)));
}

// The newest two that were clicked; a click on one of them swaps the two.
function compare(place, ctx) {
  const [one, two] = ctx.view.pair;
  ctx.set("pair", stands(place, one) || stands(place, two) ? [two, one] : [two, bare(place)]);
  ctx.hint = null;
  ctx.ask();
}

function doubt(place, ctx) {
  if (!ctx.doubted.delete(nameOf(place))) ctx.doubted.add(nameOf(place));
  change(ctx, {});
}

function removeEvent(place, ctx) {
  if (ctx.view.events.length <= 2) return change(ctx, { hint: ctx.words.not_last });
  const events = ctx.params.events.filter((item) => !stands(item, place))
    .map((item) => { const { from, ...rest } = item; return stands(from, place) ? rest : item; });
  return setEvents(events, ctx);
}

function sendAt(place, ctx) {
  if (!ctx.from) {
    const refused = cannotSend(place, ctx);
    return change(ctx, refused ? { hint: refused } : { from: bare(place) });
  }
  return stands(ctx.from, place) ? change(ctx, { from: null }) : message(ctx.from, place, ctx);
}

const receives = (events, place) => Boolean(eventAt(events, place)?.from);
const sends = (events, place) => events.some((item) => stands(item.from, place));
const cannotSend = (place, ctx) => (receives(ctx.params.events, place) ? ctx.words.not_from : null);

function message(from, to, ctx) {
  const { events } = ctx.params;
  const refused = cannotSend(from, ctx) ?? (from.p === to.p ? ctx.words.not_same : to.at <= from.at ? ctx.words.not_left
    : receives(events, to) || sends(events, to) ? ctx.words.not_twice : null);
  if (refused) return change(ctx, { hint: refused, from: null });
  const sender = eventAt(events, from) ? [] : [bare(from)];
  const arrival = { ...(eventAt(events, to) ?? bare(to)), from: bare(from) };
  return setEvents([...events.filter((item) => !stands(item, to)), ...sender, arrival], ctx);
}

function hintNow(view, ctx) {
  const { words, say, doubted, from } = ctx;
  const tool = toolOf(view, ctx);
  if (ctx.hint) return ctx.hint;
  if (tool === "send" && from) return say(words.how_to, { name: eventAt(view.events, from)?.name ?? say(words.free, { process: from.p, n: from.at + 1 }) });
  if (tool !== "mark") return words[`how_${tool}`];
  const labels = view.events.filter((event) => event.given);
  const marked = labels.filter((event) => doubted.has(nameOf(event)));
  if (!ctx.revealed) return say(words.how_mark, { n: marked.length, all: labels.length });
  const found = marked.filter((event) => event.wrong).length;
  return say(words.how_marked, { found, wrong: labels.filter((event) => event.wrong).length, false: marked.length - found });
}

// ---- lanes and messages

function frameOf(view, ctx) {
  const { top, left, foot } = ctx.narrow ? NARROW : FRAME;
  const step = (ctx.width - left - 8) / view.places;
  const pitch = Math.min(FRAME.pitch, (ctx.height - top - foot) / view.names.length);
  return { left, step, x: (at) => round(left + (at + 0.5) * step), y: (p) => round(top + (view.names.indexOf(p) + 0.5) * pitch) };
}

function drawLanes(view, ctx, frame) {
  marks(ctx.svg, "lanes", view.names, (name) => name, (g, name) => {
    const y = frame.y(name);
    mark(g, "line", "life", { x1: frame.left - 4, x2: ctx.width - 2, y1: y, y2: y, class: "fl-clocks-life", "marker-end": arrowHead(ctx, "life") });
    mark(g, "text", "name", { x: 2, y: y + 5, class: "fl-big" }, name);
  });
}

// Messages, and the steps and messages of the chain that joins the two chosen events.
function drawMessages(view, ctx, frame) {
  const chain = ctx.revealed ? view.chain.slice(1).map((to, i) => [view.chain[i], to]) : [];
  const group = mark(ctx.svg, "g", "messages");
  marks(group, "steps", chain.filter(([a, b]) => a.p === b.p), ([a, b]) => `${nameOf(a)}${nameOf(b)}`, (g, [a, b]) =>
    mark(g, "path", "line", { d: line([[frame.x(a.at), frame.y(a.p)], [frame.x(b.at), frame.y(b.p)]]), class: "fl-clocks-chain" }));
  marks(group, "arrows", view.events.filter((event) => event.from), nameOf, (g, event) => {
    const thick = chain.some(([a, b]) => stands(a, event.from) && stands(b, event));
    mark(g, "path", "line", {
      d: between(event.from, event, frame), class: `fl-clocks-message${thick ? " fl-clocks-chain" : ""}`, "marker-end": arrowHead(ctx, thick ? "chain" : "plain"),
    });
  });
}

function between(from, to, frame) {
  const [a, b] = [from, to].map((place) => [frame.x(place.at), frame.y(place.p)]);
  const length = Math.hypot(b[0] - a[0], b[1] - a[1]) || 1;
  const [ux, uy] = [(b[0] - a[0]) / length, (b[1] - a[1]) / length];
  const r = FRAME.mark + 2;
  return line([[a[0] + ux * r, a[1] + uy * r], [b[0] - ux * (r + 2), b[1] - uy * (r + 2)]]);
}

// ---- places, and the events on them

// How an event stands to event 2, as a shape: pointing to it, away from it, or round.
const STANDING = {
  before: (r) => `M${-r} ${-r - 1}L${r + 2} 0L${-r} ${r + 1}z`,
  after: (r) => `M${r} ${-r - 1}L${-r - 2} 0L${r} ${r + 1}z`,
  concurrent: (r) => SHAPES.dot(0, 0, r - 1),
  equal: (r) => SHAPES.box(0, 0, r - 1),
};

function drawCells(view, ctx, frame) {
  const cells = view.names.flatMap((p) => Array.from({ length: view.places }, (_unused, at) => ({ p, at })));
  const current = cells.some((cell) => stands(cell, ctx.focus)) ? ctx.focus : view.events[0];
  const group = mark(ctx.svg, "g", "cells", { role: "group", "aria-label": ctx.say(ctx.words.places, { names: view.names.join(", ") }) });
  marks(group, "all", cells, nameOf, (g, cell) => {
    const event = eventAt(view.events, cell);
    setAttributes(g, { transform: `translate(${frame.x(cell.at)} ${frame.y(cell.p)})` });
    g.flPlace = cell;
    g.flClass = `fl-clocks-cell fl-clocks-${event ? "event" : "free"}${stands(cell, ctx.from) ? " fl-clocks-from" : ""}`;
    mark(g, "rect", "target", { x: round(-frame.step / 2), y: -34, width: round(frame.step), height: 68, class: "fl-clocks-target" });
    mark(g, "path", "spot", { d: event ? "" : SHAPES.dot(0, 0, 2.5), class: "fl-clocks-spot" });
    const drawn = mark(g, "g", "event", { display: event ? null : "none" });
    if (event) drawEvent(drawn, event, { view, ctx, frame });
    makePressable(g, "fl-press", labelOf(cell, event, view, ctx), () => act(cell, ctx), {
      keys: keysOf(g, cell, view, ctx), tabindex: stands(cell, current) ? 0 : -1,
      pressed: !event ? null : toolOf(view, ctx) === "mark" ? ctx.doubted.has(nameOf(event)) : view.pair.some((place) => stands(place, event)),
    });
  });
  listen(ctx, group);
}

function keysOf(g, cell, view, ctx) {
  const go = (at, by) => () => {
    const p = view.names[clamp(view.names.indexOf(cell.p) + by, 0, view.names.length - 1)];
    const place = { p, at: clamp(at, 0, view.places - 1) };
    change(ctx, { focus: place });
    g.parentNode.flChildren.get(nameOf(place)).focus();
  };
  return {
    ArrowRight: go(cell.at + 1, 0), ArrowLeft: go(cell.at - 1, 0), ArrowUp: go(cell.at, -1), ArrowDown: go(cell.at, 1),
    Home: go(0, 0), End: go(view.places - 1, 0),
    Delete: () => { if (eventAt(ctx.params.events, cell)) removeEvent(cell, ctx); },
  };
}

function labelOf(cell, event, view, ctx) {
  const { words, say } = ctx;
  if (!event) return say(words.free, { process: cell.p, n: cell.at + 1 });
  const which = view.pair.findIndex((place) => stands(place, event));
  return [event.name, words[`kind_${event.kind}`], ...textsOf(event, view, ctx), [words.is_one, words.is_two][which], ctx.doubted.has(nameOf(event)) && words.marked]
    .filter(Boolean).join(", ");
}

// A vector behind its sign, without brackets and commas where there is no room for them.
function rowText(row, sign = "", room = Infinity) {
  const usual = `${sign}[${row.join(",")}]`;
  return widthOf(usual, 600) <= room ? usual : `${sign}${row.join(row.some((n) => n > 9) ? "," : "")}`;
}

// What stands above and below an event.
function textsOf(event, view, ctx, room) {
  const { clocks } = ctx.params;
  const vector = event.given || clocks === "vector" || clocks === "both" || view.mine;
  const sign = view.mine && event.wrong && !event.given ? "✗ " : "";
  const lamport = !event.given && (clocks === "lamport" || clocks === "both");
  return [!vector ? "" : event.label === null ? `${sign}${ctx.words.stopped}` : rowText(event.label, sign, room), lamport ? `L ${event.lamport}` : ""];
}

function drawEvent(g, event, { view, ctx, frame }) {
  const r = FRAME.mark;
  const which = view.pair.findIndex((place) => stands(place, event));
  const shown = ctx.revealed ? event.to_focus : null;
  const look = which === 1 ? "focus" : shown ?? "unknown";
  mark(g, "path", "ring", { d: which >= 0 ? SHAPES.dot(0, 0, r + (shown ? 6 : 4)) : "", class: "fl-clocks-ring" });
  mark(g, "path", "body", { d: shown ? STANDING[shown](r) : SHAPES.dot(0, 0, r - 1), class: `fl-clocks-body fl-clocks-is-${look}` });
  mark(g, "text", "number", { y: 4.5, "text-anchor": "middle", class: `fl-strong fl-clocks-number-${look}` }, which >= 0 ? String(which + 1) : "");
  // On a phone, neighbors put their labels at alternating heights, which gives each label two places of room.
  const room = ctx.narrow ? 2 * frame.step - 8 : frame.step - 4;
  const out = ctx.narrow && isStaggered(event, view) ? NARROW.stagger : 0;
  const [above, below] = textsOf(event, view, ctx, room);
  const doubted = event.given && ctx.doubted.has(nameOf(event));
  const wrong = event.wrong && above && (view.mine || ctx.revealed);
  // What stands alone goes to the side on which there is no arrow.
  const down = !event.given && !below && arrowAt(event, -1, view) && !arrowAt(event, 1, view) ? 1 : -1;
  const label = mark(g, "g", "above", { transform: `translate(${besideArrows(event, down, above, { view, ctx, frame })} ${down > 0 ? 56 + out : -out})` });
  const width = round(widthOf(above, 600) + 6);
  mark(label, "rect", "frame", { x: -width / 2, y: -36, width, height: 17, rx: 3, class: "fl-clocks-doubt", display: doubted ? null : "none" });
  mark(label, "text", "label", { y: -23, "text-anchor": "middle", class: `fl-strong fl-halo${wrong ? " fl-clocks-wrong" : ""}` }, above);
  mark(label, "path", "strike", { d: wrong ? `M${3 - width / 2} -27.5h${width - 6}` : "", class: "fl-clocks-strike" });
  // Below a label that was given: what is right, and where there is room, whether the learner found it. (A frame says so too.)
  const right = rowText(event.row, doubted ? "✓ " : "✗ ");
  const verdict = !event.given || !ctx.revealed ? "" : event.wrong ? (widthOf(right, 600) <= room ? right : rowText(event.row, "", room)) : doubted ? "✗" : "";
  const under = verdict || below;
  mark(g, "text", "below", { x: besideArrows(event, 1, under, { view, ctx, frame }), y: 33 + out, "text-anchor": "middle", class: `fl-halo ${verdict ? "fl-strong" : "fl-soft"}` }, under);
}

function isStaggered({ p, at }, view) {
  const previous = eventAt(view.events, { p, at: at - 1 });
  return Boolean(previous) && !isStaggered(previous, view);
}

// Whether an arrow arrives at an event from above (`down` is -1) or below (1), or leaves there: 1, -1, or 0 for none.
function arrowAt(event, down, view) {
  const towards = (other) => Math.sign(view.names.indexOf(other.p) - view.names.indexOf(event.p)) === down;
  if (event.from && towards(event.from)) return 1;
  return view.events.some((other) => stands(other.from, event) && towards(other)) ? -1 : 0;
}

// Arrows arrive from the left and leave to the right: a label goes to the other side, as far as its neighbour allows.
function besideArrows(event, down, text, { view, ctx, frame }) {
  const side = arrowAt(event, down, view);
  const next = event.at + side;
  const width = widthOf(text, 600);
  const x = frame.x(event.at);
  if (ctx.narrow) return round(clamp(side * clamp(frame.step - width / 2 - 3, 0, 8), width / 2 - x, ctx.width - width / 2 - x));
  const free = next < view.places && !eventAt(view.events, { p: event.p, at: next });
  return side * round(free ? Math.max(0, width / 2 - 4) : clamp((frame.step - width) / 2 - 2, 0, 16));
}

// ---- a message is drawn with the pointer

function listen(ctx, group) {
  if (group.flListens) return;
  group.flListens = true;
  const { svg } = ctx;
  const cellOf = (node) => node?.closest?.(".fl-clocks-cell")?.flPlace ?? null;
  let from = null;
  const show = (d) => mark(svg, "path", "drawn", { d, class: "fl-clocks-drawn" });
  group.addEventListener("pointerdown", (event) => { from = cellOf(event.target); });
  svg.addEventListener("pointermove", (event) => {
    if (!from) return;
    const frame = frameOf(ctx.view, ctx);
    const start = [frame.x(from.at), frame.y(from.p)];
    const end = placeIn(svg, event);
    show(Math.hypot(end[0] - start[0], end[1] - start[1]) > 2 * FRAME.mark ? line([start, end]) : "");
  });
  svg.addEventListener("pointerup", (event) => {
    const [start, to] = [from, cellOf(document.elementFromPoint(event.clientX, event.clientY))];
    from = null;
    show("");
    if (start && to && !stands(start, to)) message(start, to, ctx);
  });
  for (const end of ["pointercancel", "pointerleave"]) svg.addEventListener(end, () => { from = null; show(""); });
}

// ---- above and below the lanes

function drawHint(view, ctx) {
  const group = mark(ctx.svg, "g", "hint", { "aria-live": "polite" });
  paragraph(group, "lines", hintNow(view, ctx), { x: 0, y: 12, width: ctx.width, className: ctx.hint ? "fl-strong" : "fl-soft" });
}

const resultOf = ({ mine }) => (mine ? `${mine.good ? "✓" : "✗"} ${mine.text}` : "");

function drawLegend(view, ctx) {
  const { words, width } = ctx;
  const group = mark(ctx.svg, "g", "legend", { role: "group", "aria-label": words.legend, class: "fl-answer" });
  const top = ctx.narrow ? NARROW.top + view.names.length * FRAME.pitch + 18 : FRAME.height - FRAME.foot + 14;
  const columns = ctx.narrow ? 1 : 2;
  Object.entries({ before: words.past, after: words.future, concurrent: words.concurrent, chain: words.chain }).forEach(([name, text], i) => {
    const g = mark(group, "g", name, { transform: `translate(${11 + (i % columns) * round(width / 2)} ${top + Math.floor(i / columns) * 20})` });
    const chain = name === "chain";
    mark(g, "path", "shape", { d: chain ? "M-9 0h18" : STANDING[name](6), class: chain ? "fl-clocks-chain" : `fl-clocks-body fl-clocks-is-${name}` });
    mark(g, "text", "word", { x: 16, y: 4, class: "fl-soft" }, text);
  });
  paragraph(group, "mine", resultOf(view), { x: 2, y: top + 80 / columns + 4, width: width - 2, className: "fl-strong" });
}

export const picture = {
  height: (width, view, ctx) => (ctx.narrow
    ? NARROW.top + view.names.length * FRAME.pitch + NARROW.foot + 17 * (inLines(resultOf(view), width - 2, 600).length - 1) : FRAME.height),
  actions,

  draw(view, ctx) {
    const frame = frameOf(view, ctx);
    drawHint(view, ctx);
    drawLanes(view, ctx, frame);
    drawMessages(view, ctx, frame);
    drawCells(view, ctx, frame);
    drawLegend(view, ctx);
  },

  build: ({ ctx }) => picture.restart(ctx),
  restart: (ctx) => Object.assign(ctx, { tool: null, from: null, focus: null, hint: null, doubted: new Set() }),
};

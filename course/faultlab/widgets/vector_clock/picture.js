// Processes as lanes, events as marks on them, messages as arrows: the picture is edited here and judged in Python.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clamp, line, makePressable, mark, marks, paragraph, placeIn, round, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const FRAME = { top: 40, foot: 84, mark: 14 };
const NARROW = { top: 62, pitch: 110, stagger: 16 };
const PAST_HUES = ["fl-hue-1", "fl-hue-2"];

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
  if (ctx.simple && !event) return null;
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

const footOf = (view) => FRAME.foot + (view.mine ? 36 : 0);

function frameOf(view, ctx) {
  const top = ctx.simple ? 4 : (ctx.narrow ? NARROW : FRAME).top;
  const left = ctx.narrow || !ctx.simple ? 22 : 104;
  const step = (ctx.width - left - 8) / view.places;
  const pitch = (ctx.height - top - footOf(view)) / view.names.length;
  return { left, step, x: (at) => round(left + (at + 0.5) * step), y: (p) => round(top + (view.names.indexOf(p) + 0.5) * pitch) };
}

function drawLanes(view, ctx, frame) {
  marks(ctx.svg, "lanes", view.names, (name) => name, (g, name) => {
    const y = frame.y(name);
    mark(g, "line", "life", { x1: frame.left - 4, x2: ctx.width - 2, y1: y, y2: y, class: "fl-clocks-life", "marker-end": arrowHead(ctx, "life") });
    mark(g, "text", "name", { x: 2, y: y + 5, class: "fl-big" }, ctx.narrow || !ctx.simple ? name : ctx.say(ctx.words.process, { name }));
  });
}

// Which of the two marked events show their causal past.
function pastsOf(view, ctx) {
  if (!ctx.revealed || toolOf(view, ctx) === "mark") return [];
  return ctx.step && !ctx.step.final ? ctx.step.pasts : [0, 1];
}

// A causal past is a ribbon along every path that leads to the event. Two of them run side by side, like subway lines.
function drawPasts(view, ctx, frame) {
  marks(ctx.svg, "pasts", pastsOf(view, ctx), (i) => i, (g, i) => {
    const { row } = eventAt(view.events, view.pair[i]);
    const past = view.events.filter((event) => event.row.every((count, k) => count <= row[k]));
    const causesOf = (event) => [event.from, past.findLast(({ p, at }) => p === event.p && at < event.at)].filter(Boolean);
    marks(g, "edges", past.flatMap((to) => causesOf(to).map((from) => [from, to])), (edge) => edge.map(nameOf), (edge, [from, to]) => {
      const shift = (i ? 4 : -4) * Math.hypot(1, (frame.y(to.p) - frame.y(from.p)) / (frame.x(to.at) - frame.x(from.at)));
      const d = line([from, to].map(({ p, at }) => [frame.x(at), frame.y(p) + shift]));
      mark(edge, "path", "ribbon", { d, pathLength: 1, class: `fl-clocks-past ${PAST_HUES[i]}`, style: `--from: ${from.at}; --length: ${to.at - from.at}` });
    });
  });
}

// Messages, and the steps and messages of the chain that joins the two chosen events.
function drawMessages(view, ctx, frame) {
  const chain = pastsOf(view, ctx).length > 1 ? view.chain.slice(1).map((to, i) => [view.chain[i], to]) : [];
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
  const r = FRAME.mark + 4;
  return line([[a[0] + ux * r, a[1] + uy * r], [b[0] - ux * (r + 2), b[1] - uy * (r + 2)]]);
}

// ---- places, and the events on them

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
    mark(g, "path", "spot", { d: event || ctx.simple ? "" : SHAPES.dot(0, 0, 2.5), class: "fl-clocks-spot" });
    const drawn = mark(g, "g", "event", { display: event ? null : "none", "data-spot": !ctx.step?.final && event?.name });
    if (event) drawEvent(drawn, event, { view, ctx, frame });
    mark(g, "title", "relation", {}, (ctx.revealed && ctx.words[event?.to_focus]) || "");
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
  const later = event.at > ctx.step?.until || (ctx.simple && !ctx.revealed && clocks === "vector");
  const aside = ctx.step?.pasts?.length && !view.mine && !view.pair.some((place) => stands(place, event));
  if ((later || aside) && !event.given) return ["", ""];
  const vector = event.given || clocks === "vector" || clocks === "both" || view.mine;
  const sign = view.mine && event.wrong && !event.given ? "✗ " : "";
  const lamport = !event.given && (clocks === "lamport" || clocks === "both");
  return [!vector ? "" : event.label === null ? `${sign}${ctx.words.stopped}` : rowText(event.label, sign, room), lamport ? `L ${event.lamport}` : ""];
}

function drawEvent(g, event, { view, ctx, frame }) {
  const r = FRAME.mark;
  const which = toolOf(view, ctx) === "mark" ? -1 : view.pair.findIndex((place) => stands(place, event));
  drawShape(g, { text: which < 0 ? event.name : String(which + 1), hue: which + 1, lead: which >= 0 }, which < 0 || ctx.narrow ? r : r + 5);
  // On a phone, neighbors put their labels at alternating heights, which gives each label two places of room.
  const room = ctx.narrow ? 2 * frame.step - 8 : frame.step - 4;
  const out = ctx.narrow && isStaggered(event, view) ? NARROW.stagger : 0;
  const [above, below] = textsOf(event, view, ctx, room);
  const doubted = event.given && ctx.doubted.has(nameOf(event));
  const wrong = event.wrong && above && (view.mine || ctx.revealed);
  // What stands alone goes to the side on which there is no arrow.
  const down = !event.given && !below && arrowAt(event, -1, view) && !arrowAt(event, 1, view) ? 1 : -1;
  const label = mark(g, "g", "above", { transform: `translate(${besideArrows(event, down, above, { view, ctx, frame })} ${down > 0 ? 58 + out : -2 - out})` });
  const width = round(widthOf(above, 600) + 6);
  mark(label, "rect", "frame", { x: -width / 2, y: -36, width, height: 17, rx: 3, class: "fl-clocks-doubt", display: doubted ? null : "none" });
  mark(label, "text", "label", { y: -23, "text-anchor": "middle", class: `fl-strong fl-clocks-stamp fl-halo${wrong ? " fl-clocks-wrong" : ""}` }, above);
  mark(label, "path", "strike", { d: wrong ? `M${3 - width / 2} -27.5h${width - 6}` : "", class: "fl-clocks-strike" });
  // Below a label that was given: what is right, and where there is room, whether the learner found it. (A frame says so too.)
  const right = rowText(event.row, doubted ? "✓ " : "");
  const verdict = !event.given || !ctx.revealed ? "" : event.wrong ? (widthOf(right, 600) <= room ? right : rowText(event.row, "", room)) : doubted ? "✗" : "";
  const under = verdict || below;
  mark(g, "text", "below", { x: besideArrows(event, 1, under, { view, ctx, frame }), y: 33 + out, "text-anchor": "middle", class: `fl-halo ${verdict ? "fl-strong fl-good" : "fl-soft"}` }, under);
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
  const width = widthOf(text, 600, ctx.simple && !ctx.narrow ? 14 : 12);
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
  group.addEventListener("pointerdown", (event) => { from = ctx.simple ? null : cellOf(event.target); });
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
  paragraph(group, "lines", ctx.simple ? "" : hintNow(view, ctx), { x: 0, y: 12, width: ctx.width, className: ctx.hint ? "fl-strong" : "fl-soft" });
}

// The two vectors, entry by entry. The higher entry of each pair is filled.
function drawComparison(view, ctx) {
  const pair = view.pair.map((place) => eventAt(view.events, place));
  const titles = [1, 2].map((n) => ctx.say(ctx.words.knows, { n }));
  const pitch = ctx.narrow ? 28 : 44;
  const left = (ctx.width + widthOf(titles[0], 600) - view.names.length * pitch) / 2 + (ctx.narrow ? 4 : -ctx.width / 5);
  const pasts = pastsOf(view, ctx);
  const callout = { x: ctx.width - 8, y: ctx.narrow ? 14 : ctx.height - footOf(view) + 56, "text-anchor": "end", class: "fl-big fl-wrong" };
  mark(ctx.svg, "text", "callout", callout, ctx.simple && pasts.length > 1 && !view.chain.length && (!ctx.narrow || view.names.length < 4) ? ctx.words.no_path : "");
  marks(ctx.svg, "comparison", pasts, (i) => i, (g, i, row) => {
    setAttributes(g, { transform: `translate(${round(left)} ${ctx.height - footOf(view) + 22 + row * 31})`, "data-spot": pasts.length === 1 && `past-${i}` });
    mark(g, "text", "title", { x: -6, y: 18, "text-anchor": "end", class: "fl-node-title" }, titles[i]);
    const ahead = view.names.filter((_name, k) => pasts.length > 1 && pair[i].row[k] > pair[1 - i].row[k]);
    mark(g, "text", "ahead", { x: view.names.length * pitch + 8, y: 18 }, ahead.length && !ctx.narrow ? ctx.say(ctx.words.ahead, { names: ahead.join(", ") }) : "");
    marks(g, "entries", pair[i].row, (_count, k) => k, (cell, count, k) => {
      const entry = mark(cell, "g", "entry", { class: `fl-node ${PAST_HUES[i]}`, "data-lead": ahead.includes(view.names[k]) });
      mark(entry, "rect", "box", { x: k * pitch + 2, width: pitch - 4, height: 26, rx: 6, class: "fl-node-shape" });
      mark(entry, "text", "count", { x: (k + 0.5) * pitch, y: 18.5, "text-anchor": "middle", class: "fl-big" }, String(count));
      mark(cell, "text", "process", { x: (k + 0.5) * pitch, y: -6, "text-anchor": "middle", class: "fl-soft" }, row ? "" : view.names[k]);
    });
  });
  const result = view.mine && `${view.mine.good ? "✓" : "✗"} ${view.mine.text}`;
  paragraph(ctx.svg, "mine", result, { x: 2, y: ctx.height - 20, width: ctx.width - 2, className: "fl-strong fl-answer" });
}

export const picture = {
  height(_width, view, ctx) {
    if (ctx.simple) return (ctx.narrow ? 340 : 296) + footOf(view);
    return ctx.narrow ? NARROW.top + view.names.length * NARROW.pitch + footOf(view) : 464;
  },
  actions,

  draw(view, ctx) {
    const frame = frameOf(view, ctx);
    drawHint(view, ctx);
    drawPasts(view, ctx, frame);
    drawLanes(view, ctx, frame);
    drawMessages(view, ctx, frame);
    drawCells(view, ctx, frame);
    drawComparison(view, ctx);
  },

  build: ({ ctx }) => picture.restart(ctx),
  restart: (ctx) => Object.assign(ctx, { tool: null, from: null, focus: null, hint: null, doubted: new Set() }),
};

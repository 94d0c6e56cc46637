// A trace as a sequence diagram that grows downward. A lifeline is thick while its node leads or holds the lock. See _history.py.

import { callout } from "../_callout.js";
import { between, placeLabel } from "../_cluster/layout.js";
import { drawMessage, drawShape, zigzag } from "../_cluster/view.js";
import { clamp, fitting, hueClass, makePressable, mark, marks, setAttributes, SHAPES, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const [FOOT_PX, ROWS_MAX, ZIGZAG_PX] = [82, 16, 14];
const ICONS = { lock: "M-6 -1h12v8h-12zM-4.5 -1v-3a4.5 4.5 0 0 1 9 0v3h-2v-3a2.5 2.5 0 0 0 -5 0v3z", crown: "M-6 5l-2 -10l5 4l3 -6l3 6l5 -4l-2 10z" };
const centered = (g, key, text, x, y, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
const textWidth = (ctx, text) => widthOf(text, 600, ctx.narrow ? 12 : 14);
export const historyHeight = (ctx) => (ctx.spec.question ? 420 : 494);

// The cursor as a fractional row number.
function levelOf(rows, { player, step }, goal) {
  if (!step && goal) return rows.length - 1;
  const stops = rows.map((row) => (player.mode === "rows" ? row.event : row.at));
  const i = stops.findLastIndex((stop) => stop <= player.pos + 1e-9);
  return i < 0 ? 0 : i + Math.max(0, player.pos - stops[i]) / ((stops[i + 1] ?? Infinity) - stops[i]);
}

// A node, its current state, and its lifeline. Each node of a pair has room for a large counter beside it.
function drawColumn(g, ctx, node, past, hues) {
  const { player: { trace, words }, narrow } = ctx;
  const { name, room, outward } = node;
  const { states, event, leaders } = past.at(-1);
  const status = name in states ? statusAt(trace, trace.nodes.indexOf(name), event) : "up";
  const state = status === "up" ? (states[name] ?? []).filter((one) => one !== node.title && !(node.title && node.annotated)).join(", ") : words[`sign_${status}`];
  const [, text = state, count = ""] = (node.paired && state.match(/^([^:]+): (\d{1,3})$/)) || [];
  setAttributes(g, { transform: `translate(${node.x} 0)`, class: hueClass(hues[name]), "data-abridged": true });
  mark(g, "path", "life", { d: `M0 ${past[0].y - 8}V${ctx.height - FOOT_PX + 24}`, class: "fl-pl-column" });
  marks(g, "bars", past.filter(({ owners }) => owners[name]), ({ at }) => at, (bar, { y, until, owners }) =>
    mark(bar, "path", "bar", { d: `M0 ${y}V${until}`, class: `fl-pl-lead ${hueClass(hues[owners[name]])}` }));
  const head = mark(g, "g", "head", { transform: `translate(0 ${past[0].y - 66})` });
  drawShape(head, { ...node, hue: hues[name], lead: leaders.includes(name) }, 28);
  centered(head, "title", fitting(node.title ?? "", room, 600), 0, state ? -35 : 47, state ? "fl-soft" : "fl-pl-word");
  centered(head, "state", fitting(text, room, 600), 0, 47, "fl-pl-word");
  centered(head, "count", count, outward * (narrow ? 54 : 72), narrow ? 10 : 18, "fl-huge fl-pl-count");
  if (node.press) makePressable(head, "fl-press", node.press.label, node.press.act);
}

// A label travels under its envelope, and then settles on the arrow. A late arrow crosses others, so its label goes above.
function labelOf(ctx, { start, end, head, text, hue, preset, lost, share, slow, arrived }, taken) {
  const size = { width: textWidth(ctx, text) + (ctx.narrow ? 12 : 20), height: preset ? 24 : 20 };
  const ahead = Math.max(Math.abs(head.x - start.x), size.width / 2) * Math.sign(end.x - start.x);
  let places = [0.5, 0.72, 0.28].map((part) => between(start, head, part));
  if (lost || (share < 1 && head.y < start.y + 40)) places = [{ x: start.x + ahead, y: head.y + 24 }];
  if (slow && arrived !== null) places = [{ x: (start.x + end.x) / 2, y: start.y + 4 }];
  return { text, hue, preset, kind: preset ? "button" : "message", box: { ...(placeLabel(taken, places, size.width, ctx) ?? places[0]), ...size } };
}

// A stopwatch rides down the lifeline from the node's last message, and stays where it runs out.
function drawTimer(g, { x, y, remaining, hue }) {
  setAttributes(g, { transform: `translate(${x} ${y})`, class: `fl-pl-watch ${hueClass(hue)}` });
  mark(g, "path", "case", { d: `${SHAPES.dot(0, 0, 14)}M0 -14v-5m-4 0h8` });
  mark(g, "circle", "left", { r: 5, pathLength: 1, "stroke-dasharray": `${remaining} 1`, transform: "rotate(-90)" });
  centered(g, "alarm", remaining ? "" : "!", 0, 5, "fl-pl-word");
}

// A message is a button if some scenario applies a fault to it. A fault renumbers later messages, so then only its own is, to undo it.
function presetFor({ player, spec }, { from, to, number }) {
  const place = player.trace.messageOf.get(number)?.place;
  const hits = (one) => one.node === from && one.other === to && one.number === place;
  return player.trace.faults.every(hits) && spec.presets.find(({ params }) => params.faults?.some(hits));
}

export function drawHistory(svg, { history, goal }, ctx, { nodes, says }) {
  const { player: { trace, panel, words }, width, narrow } = ctx;
  const { hues, columns: names } = history;
  const level = levelOf(history.rows, ctx, goal);
  const first = Math.max(0, Math.ceil(level) + 1 - ROWS_MAX);
  const shown = history.rows.slice(first, first + ROWS_MAX);
  const [top, bottom] = [Object.keys(history.titles).length ? 116 : 100, ctx.height - FOOT_PX];
  const pitch = (bottom - top) / (shown.at(-1).depth - shown[0].depth || 1);
  const yOf = (row) => top + (shown[clamp(row - first, 0, shown.length - 1)].depth - shown[0].depth) * pitch;
  const now = yOf(Math.floor(level)) + (level % 1) * (yOf(Math.ceil(level)) - yOf(Math.floor(level)));
  const past = shown.map((row, i) => ({ ...row, y: yOf(first + i), until: Math.min(now, yOf(first + i + 1)) })).filter(({ y }) => y <= now);
  const clashes = past.filter(({ leaders }) => history.violated && leaders.length > 1);
  if (clashes.includes(past.at(-1))) past.at(-1).until += 22;
  const paired = names.length === 2;
  const ticks = !trace.untimed && !goal;
  const annotated = !narrow && !ticks && shown.some(({ owners }) => Object.keys(owners).length);
  const right = width * (paired ? 0.26 : narrow ? 0.13 : 0.18);
  const left = Math.max(right, ticks ? 66 : 0);
  const lane = (width - left - right) / (names.length - 1);
  const xOf = (name) => left + names.indexOf(name) * lane;
  const columns = names.map((name, i) => {
    const node = nodes.find((one) => one.name === name) ?? { name, shape: "client" };
    return { ...node, paired, annotated, outward: i ? 1 : -1, title: history.titles[name], room: Math.min(lane, 2 * right) * (narrow ? 1 : 0.84), x: xOf(name), press: !goal && node.press };
  });
  const barriersAt = ({ event }) => cutsAt(trace, event).map((pair) => pair.map(xOf)).filter(([a, b]) => Math.min(a, b) >= left && Math.abs(a - b) < lane + 1);
  const edge = (name, other, y) => ({ x: xOf(name) + Math.sign(xOf(other) - xOf(name)) * 15, y });
  const routes = history.arrows.filter(({ sent, arrived }) => (arrived ?? sent) >= first && sent < first + ROWS_MAX).map((arrow) => {
    const { from, to, sent, arrived, lost } = arrow;
    const start = edge(from, to, yOf(sent));
    const blocked = lost && barriersAt(history.rows[sent]).length > 0;
    const target = edge(to, from, yOf(arrived ?? Infinity));
    // A lost message stops halfway. A stuck one slows down, and never gets across.
    const end = arrived === null ? { x: between(start, target, lost ? 0.5 - 18 / lane : 1).x, y: start.y + (blocked ? 3 : 26) } : target;
    const progress = arrived === null ? 0.7 * Math.sqrt(Math.max(0, now - start.y) / (bottom - top)) : (now - start.y) / (end.y - start.y || 1);
    const share = lost || level >= (arrived ?? Infinity) ? 1 : clamp(progress, 0.1, 0.99);
    const angle = Math.atan2(end.y - start.y, end.x - start.x) * 180 / Math.PI;
    return { ...arrow, start, end, share, blocked, head: between(start, end, share), angle, preset: goal && presetFor(ctx, arrow) };
  });
  // A message that has only just been sent belongs to the next step.
  const begun = routes.filter(({ start, share }) => start.y < now || (start.y === now && (share === 1 || !says)));
  const timers = history.timers.filter(({ since, due }) => due >= first && (since < level || !since)).map(({ node, since, due, text, waiting }) => {
    const remaining = Math.max(0, (yOf(due) - now) / (yOf(due) - yOf(since) || 1));
    return { x: xOf(node), y: Math.min(Math.max(now, yOf(since) + 36), yOf(due)), remaining, text: remaining ? waiting : text, hue: remaining ? 1 : "failed" };
  });
  const badges = past.flatMap(({ y, badges: all, owners, states }) => names.filter((name) => all[name]).map((name) => (
    { text: all[name], owner: owners[name], state: states[name].at(-1), hue: hues[owners[name] ?? name], kind: "badge", box: { x: xOf(name), y, width: 26, height: 26 } })));
  const bars = badges.filter(({ owner, box }) => annotated && owner && box.y > top)
    .map(({ state = "", hue, box, owner }) => ({ x: box.x, y: box.y + 6, text: state, hue, side: box.x > left && box.x >= xOf(owner) ? 1 : -1 }));
  const notes = [...bars, ...timers].map(({ x, y, text, hue, side = narrow && ticks ? 0 : x > left ? 1 : -1 }) => (
    { text, hue, kind: "note", box: { x: x + side * (textWidth(ctx, text) / 2 + 21), y: y - (side ? 6 : 30), width: textWidth(ctx, text), height: 14 } }));
  // Labels stay clear of every tip, and of the middle of a late arrow.
  const points = begun.flatMap(({ start, head, slow, arrived }) => (slow && arrived && !narrow ? [0.4, 0.5, 0.6, 1] : [1]).map((part) => between(start, head, part)));
  const taken = [...[...badges, ...notes].map(({ box }) => box), ...points.map((point) => ({ ...point, width: 12, height: 12 }))];
  const labels = begun.filter(({ blocked }) => !blocked).map((route) => labelOf(ctx, route, taken));

  mark(svg, "path", "clash", { d: clashes.map(({ y, until, leaders }) => `M${xOf(leaders[0])} ${y}H${xOf(leaders[1])}V${until + 6}H${xOf(leaders[0])}z`).join(""), class: "fl-pl-clash" });
  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => drawColumn(g, ctx, node, past, hues));
  marks(svg, "rows", past, ({ at }) => at, (g, { tick, gap = "", y, until, ...row }, i) => {
    const above = past[i - 1]?.y ?? 0;
    const ends = [Math.floor(y / ZIGZAG_PX), Math.floor(until / ZIGZAG_PX) + 1].map((teeth) => teeth * ZIGZAG_PX);
    mark(g, "path", "barriers", { d: barriersAt(row).map(([a, b]) => zigzag(ends.map((end) => ({ x: (a + b) / 2, y: end })))).join(""), class: "fl-barrier" });
    mark(g, "text", "tick", { y: y + 4, class: "fl-soft" }, ticks && y - above >= 13 ? tick : "");
    centered(g, "gap", ticks ? gap : "", (left + width - right) / 2, (y + above) / 2 + 18, narrow ? "fl-strong fl-halo" : "fl-big fl-halo");
  });
  marks(svg, "cuts", barriersAt(past.at(-1)), ([a, b]) => a + b, (g, [a, b]) => centered(g, "name", narrow && says ? "" : words.partition, (a + b) / 2, now + 30, "fl-pl-word fl-hue-failed"));
  marks(svg, "arrows", begun, (_route, i) => i, drawMessage);
  marks(svg, "timers", timers, (_timer, i) => i, drawTimer);
  marks(svg, "labels", [...labels, ...notes, ...badges], ({ kind }, i) => `${i} ${kind}`, (g, { box, text, preset, hue, kind }) => {
    const label = mark(g, "g", "label", { class: `fl-pl-label ${hueClass(hue)}`, "data-kind": kind, "data-abridged": true, transform: `translate(${box.x} ${box.y})` });
    const icon = kind === "badge" && ICONS[text];
    mark(label, "rect", "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: preset ? 6 : box.height / 2 });
    mark(label, "path", "icon", { d: icon || "" });
    centered(label, "text", icon ? "" : text, 0, 4.5, "fl-pl-word");
    if (preset) makePressable(g, "fl-press", preset.label, () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset));
  });
  mark(svg, "text", "time", { y: narrow ? bottom + 42 : top - 19, class: "fl-soft" }, narrow && (panel.guide.finished || ticks || goal) ? "" : words.time_down);
  callout(ctx, svg, "says", names.includes(says?.node) && says.text, { x: xOf(says?.node), y: now + 18, side: "below", tone: says?.tone });
}

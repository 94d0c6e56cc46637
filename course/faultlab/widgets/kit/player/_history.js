// A trace as a sequence diagram that grows downward. A lifeline is thick while its node leads or holds the lock. See _history.py.

import { callout } from "../_callout.js";
import { between, placeLabel } from "../_cluster/layout.js";
import { drawShape, zigzag } from "../_cluster/view.js";
import { clamp, fitting, hueClass, line, makePressable, mark, marks, setAttributes, SHAPES, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const [FOOT_PX, ROWS_MAX] = [76, 16];
const ICONS = { lock: "M-6 -1h12v8h-12zM-4.5 -1v-3a4.5 4.5 0 0 1 9 0v3h-2v-3a2.5 2.5 0 0 0 -5 0v3z", crown: "M-6 5l-2 -10l5 4l3 -6l3 6l5 -4l-2 10z" };
const TIPS = { flying: "M-12 -8h24v16h-24zl12 9l12 -9", arrived: "M-11 -6L2 0L-11 6z", lost: SHAPES.cross(0, 0, 5) };
const centered = (g, key, text, x, y, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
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
  const { states, event, leaders } = node.opening ? past[0] : past.at(-1);
  const status = name in states ? statusAt(trace, trace.nodes.indexOf(name), event) : "up";
  const state = status === "up" ? (states[name] ?? []).filter((one) => one !== node.title).join(", ") : words[`sign_${status}`];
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

// A label travels with its envelope, and then settles on the arrow.
function labelOf(ctx, route, taken) {
  const { start, end, head, text, preset, fate, arrived, slow } = route;
  const size = { width: widthOf(text, 600, ctx.narrow ? 12 : 14) + (preset ? 18 : 8), height: preset ? 23 : 18 };
  const points = (slow ? [preset ? 0.2 : 0.8, 0.7, 0.2] : [0.55, 0.45, 0.7, 0.35]).map((share) => between(start, end, share));
  const aside = Math.sign(end.x - start.x) * (size.width / 2 + 14) * (Math.abs(head.x - start.x) > size.width ? -1 : 1);
  const nearby = (ctx.narrow || arrived === null) && head.y > start.y + 40 ? between(start, head, 0.4) : { x: head.x + aside, y: head.y + 3 };
  const places = { flying: [nearby], lost: [{ x: points.at(-1).x, y: end.y + 21 }], arrived: [...points, { x: points[1].x, y: points[1].y + 20 }] }[fate];
  return { ...route, kind: preset ? "button" : "message", box: { ...(placeLabel(taken, places, size.width, ctx) ?? places[0]), ...size } };
}

function drawArrow(g, { start, end, head, fate, hue, old }) {
  const angle = fate === "arrived" ? Math.atan2(end.y - start.y, end.x - start.x) * 180 / Math.PI : 0;
  setAttributes(g, { class: `fl-pl-arrow ${hueClass(hue)}`, "data-fate": fate, opacity: old ? 0.45 : null });
  mark(g, "path", "trail", { d: line([[start.x, start.y], [head.x, head.y]]) });
  mark(g, "path", "tip", { d: TIPS[fate], transform: `translate(${head.x} ${head.y}) rotate(${angle})` });
}

// A message is a button if some scenario applies a fault to it. A fault renumbers later messages, so then only its own is, to undo it.
function presetFor({ player, spec }, { from, to, number }) {
  const place = player.trace.messageOf.get(number)?.place;
  const hits = (one) => one.node === from && one.other === to && one.number === place;
  return player.trace.faults.every(hits) && spec.presets.find(({ params }) => params.faults?.some(hits));
}

export function drawHistory(svg, { history, goal }, ctx, { nodes, says }) {
  const { player: { trace, panel, words }, width, narrow, step } = ctx;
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
  const right = width * (paired ? 0.26 : 0.13);
  const left = Math.max(right, trace.untimed ? 0 : 66);
  const lane = (width - left - right) / (names.length - 1);
  const xOf = (name) => left + names.indexOf(name) * lane;
  const columns = names.map((name, i) => {
    const node = nodes.find((one) => one.name === name) ?? { name, shape: "client" };
    return { ...node, paired, opening: goal && !step, outward: i ? 1 : -1, title: history.titles[name], room: Math.min(lane, 2 * right) * (narrow ? 1 : 0.84), x: xOf(name), press: !goal && node.press };
  });
  const barriersAt = ({ event }) => cutsAt(trace, event).map((pair) => pair.map(xOf)).filter(([a, b]) => Math.min(a, b) >= left && Math.abs(a - b) < lane + 1);
  const edge = (name, other, y) => ({ x: xOf(name) + Math.sign(xOf(other) - xOf(name)) * 15, y });
  const routes = history.arrows.filter(({ sent, arrived }) => (arrived ?? sent) >= first && sent < first + ROWS_MAX).map((arrow) => {
    const { from, to, sent, arrived, lost } = arrow;
    const start = edge(from, to, yOf(sent));
    const blocked = lost && barriersAt(history.rows[sent]).length > 0;
    // A lost message stops halfway. A stuck one keeps up with the present, and never gets across.
    const reach = lost ? 0.5 - 14 / lane : 0.9 * clamp((bottom - start.y) / (bottom - top), 0.2, 1) ** 1.5;
    const target = edge(to, from, yOf(arrived ?? Infinity));
    const end = arrived === null ? { x: between(start, target, reach).x, y: lost ? start.y + (blocked ? 5 : 26) : Math.max(start.y + 1, bottom - 28) } : target;
    const share = lost || now >= target.y ? 1 : Math.max(0.08, 1 - (target.y - now) / (end.y - start.y));
    const fate = level >= (arrived ?? Infinity) ? "arrived" : "flying";
    const old = !goal && !panel.guide.finished && history.rows[arrived]?.event < step?.events[0];
    return { ...arrow, start, end, old, blocked, head: between(start, end, share), fate: lost ? "lost" : fate, preset: goal && presetFor(ctx, arrow) };
  });
  // A message that has only just been sent belongs to the next step.
  const begun = routes.filter(({ start, fate }) => start.y < now || (start.y === now && (fate !== "flying" || !says)));
  const badges = past.flatMap(({ y, badges: all, owners }) => names.filter((name) => all[name]).map((name) => (
    { text: all[name], hue: hues[owners[name] ?? name], kind: "badge", box: { x: xOf(name), y, width: ICONS[all[name]] ? 26 : Math.max(26, widthOf(all[name], 600, narrow ? 12 : 14) + 15), height: 26 } })));
  const taken = [...badges.map(({ box }) => box), ...begun.map(({ head, fate }) => ({ ...head, width: fate === "flying" ? 24 : 12, height: 14 }))];
  const labels = begun.filter(({ blocked }) => !blocked).map((route) => labelOf(ctx, route, taken));

  mark(svg, "path", "clash", { d: clashes.map(({ y, until, leaders }) => `M${xOf(leaders[0])} ${y - 10}H${xOf(leaders[1])}V${until + 6}H${xOf(leaders[0])}z`).join(""), class: "fl-pl-clash" });
  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => drawColumn(g, ctx, node, past, hues));
  marks(svg, "rows", past, ({ at }) => at, (g, { tick, gap = "", skips, y, until, ...row }, i) => {
    const above = past[i - 1]?.y ?? 0;
    mark(g, "path", "barriers", { d: barriersAt(row).map(([a, b]) => zigzag([y, Math.max(until, y + 10)].map((end) => ({ x: (a + b) / 2, y: end })))).join(""), class: "fl-barrier" });
    mark(g, "text", "tick", { y: y + 4, class: "fl-soft" }, trace.untimed || y - above < 13 || (goal && !paired && i && !skips) ? "" : tick);
    mark(g, "path", "break", { d: skips && i ? `M8 ${(y + above) / 2}l16 -5m0 5l-16 5` : "", class: "fl-pl-out" });
    centered(g, "gap", gap, (left + width - right) / 2, (y + above) / 2 + 18, narrow ? "fl-strong fl-halo" : "fl-big fl-halo");
  });
  marks(svg, "cuts", barriersAt(past.at(-1)), ([a, b]) => a + b, (g, [a, b]) => centered(g, "name", narrow && says ? "" : words.partition, (a + b) / 2, now + 25, "fl-strong fl-wrong"));
  marks(svg, "arrows", begun, (_route, i) => i, drawArrow);
  marks(svg, "labels", [...labels, ...badges], ({ kind }, i) => `${i} ${kind}`, (g, { box, text, preset, hue, kind }) => {
    const label = mark(g, "g", "label", { class: `fl-pl-label ${hueClass(hue)}`, "data-kind": kind, "data-abridged": true, transform: `translate(${box.x} ${box.y})` });
    const icon = kind === "badge" && ICONS[text];
    mark(label, "rect", "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: preset ? 6 : box.height / 2 });
    mark(label, "path", "icon", { d: icon || "" });
    centered(label, "text", icon ? "" : text, 0, 4.5, "fl-pl-word");
    if (preset) makePressable(g, "fl-press", preset.label, () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset));
  });
  mark(svg, "text", "time", { y: narrow ? bottom + 42 : top - 19, class: "fl-soft" }, narrow && (panel.guide.finished || !trace.untimed) ? "" : words.time_down);
  callout(ctx, svg, "says", names.includes(says?.node) && says.text, { x: xOf(says?.node), y: now + 15, side: "below", tone: says?.tone });
}

// A trace as a sequence diagram that grows downward. A lifeline is thick while its node leads or holds the lock. See _history.py.

import { callout } from "../_callout.js";
import { between, placeLabel } from "../_cluster/layout.js";
import { drawMessage, drawShape, zigzag } from "../_cluster/view.js";
import { clamp, fitting, hueClass, inLines, line, makePressable, mark, marks, setAttributes, SHAPES, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const [FOOT_PX, ROWS_MAX, ZIGZAG_PX] = [82, 16, 14];
const ICONS = { lock: "M-6 -1h12v8h-12zM-4.5 -1v-3a4.5 4.5 0 0 1 9 0v3h-2v-3a2.5 2.5 0 0 0 -5 0v3z", crown: "M-6 5l-2 -10l5 4l3 -6l3 6l5 -4l-2 10z" };
const FAULT_ICONS = { delay: `${SHAPES.dot(0, 0, 6)}M0 -3v3h3`, drop: `${SHAPES.dot(-4, -4, 2)}${SHAPES.dot(-4, 4, 2)}M-2 -3L6 4M-2 3L6 -4` };
const centered = (g, key, text, x, y, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
const textWidth = (ctx, text) => widthOf(text, 600, ctx.narrow ? 12 : 14);
export const historyHeight = (ctx) => (ctx.spec.question || !ctx.narrow ? 420 : 494);

// The cursor as a fractional row number. Without a time scale, all the rows of a step take equally long.
function levelOf(rows, { player: { mode, pos, panel: { guide } }, step }, goal) {
  if (!step && goal) return rows.length - 1;
  const stops = rows.map((row) => (mode === "rows" ? row.event : row.at));
  const rowAt = (at) => Math.max(0, stops.findLastIndex((stop) => stop <= at + 1e-9));
  const [from, to = from] = mode === "rows" && step ? [guide.steps[guide.index - 1]?.at ?? -1, step.at] : stops.slice(rowAt(pos));
  return rowAt(from) + (rowAt(to) - rowAt(from)) * clamp((pos - from) / (to - from || 1), 0, 1);
}

// A node, its current state, and its lifeline.
function drawColumn(g, ctx, node, past, hues) {
  const { trace, words } = ctx.player;
  const { name, room } = node;
  const { states, event, leaders } = past.at(-1);
  const status = name in states ? statusAt(trace, trace.nodes.indexOf(name), event) : "up";
  const state = status === "up" ? (states[name] ?? []).filter((one) => one !== node.title).join(", ") : words[`sign_${status}`];
  setAttributes(g, { transform: `translate(${node.x} 0)`, class: hueClass(hues[name]), "data-abridged": true });
  mark(g, "path", "life", { d: `M0 ${past[0].y - 8}V${ctx.height - FOOT_PX + 24}`, class: "fl-pl-column" });
  marks(g, "bars", past.filter(({ owners }) => owners[name]), ({ at }) => at, (bar, { y, until, owners }) =>
    mark(bar, "path", "bar", { d: `M0 ${y}V${until}`, class: `fl-pl-lead ${hueClass(hues[owners[name]])}` }));
  const head = mark(g, "g", "head", { transform: `translate(0 ${past[0].y - 66})` });
  drawShape(head, { ...node, hue: hues[name], lead: !ctx.view.goal && leaders.includes(name) }, 28);
  centered(head, "title", fitting(node.title ?? "", room, 600), 0, state ? -35 : 47, state ? "fl-soft" : "fl-pl-word");
  centered(head, "state", fitting(state, room, 600), 0, 47, "fl-pl-word");
  if (node.press) makePressable(head, "fl-press", node.press.label, node.press.act);
}

// A label travels under its envelope, and then settles on the arrow. A slow arrow crosses others, so its label stays at the top.
function labelOf(ctx, { start, end, path, text, hue, preset, lost, share, slow, late }, taken) {
  const size = { width: textWidth(ctx, text) + (ctx.narrow ? 8 : 16) + (preset ? 20 : 0), height: preset ? 24 : 18 };
  const beside = (gap) => start.x + Math.sign(end.x - start.x) * (size.width / 2 + gap);
  const under = ({ x, y }) => ({ x: beside(Math.max(16, Math.abs(x - start.x) - size.width / 2)), y: y + 22 });
  let places = lost ? [under(end)] : [0.55, 0.7, 0.3].map(path);
  if (late || slow) places = [{ x: beside((late ? 18 : 42) + (ctx.narrow ? 0 : 12)), y: start.y + (late ? 6 : 42) }];
  const rest = placeLabel(taken, places, size.width, ctx) ?? places[0];
  const place = late || slow ? rest : between(under(path(Math.min(share, 0.55))), rest, clamp((share - 0.85) / 0.15, 0, 1));
  return { text, hue, preset, kind: preset ? "button" : late || slow ? "note" : "message", box: { ...place, ...size } };
}

// A note wraps to fit the `room` on one `side` (-1 or 1) of its lifeline. With a `side` of 0, it goes on the lifeline.
function noteOf(ctx, { x, y, text, hue, kind = "note" }, side, room) {
  const lines = inLines(text, ctx.narrow ? room : room * 12 / 14, 600);
  const width = Math.max(...lines.map((one) => textWidth(ctx, one)));
  const box = { x: x + side * (width / 2 + (ctx.narrow ? 17 : 21)), y, width, height: 16 * lines.length };
  return text && width <= room ? [{ lines, hue, box, side, kind }] : [];
}

// A stopwatch rides down the lifeline from the node's last message, and stays where it runs out.
function drawTimer(g, { x, y, waited, remaining, hue, opacity }) {
  setAttributes(g, { opacity, transform: `translate(${x} ${y})`, class: `fl-pl-watch ${hueClass(hue)}` });
  mark(g, "line", "wait", { y1: -waited, opacity: 0.25 });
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

export function drawHistory(svg, { history, goal, finale }, ctx, { nodes, says }) {
  const { player: { trace, panel, words }, width, narrow } = ctx;
  const { hues, columns: names } = history;
  const level = levelOf(history.rows, ctx, goal);
  const first = Math.max(0, Math.ceil(level) + 1 - ROWS_MAX);
  const shown = history.rows.slice(first, first + ROWS_MAX);
  const [top, bottom] = [names.some((name) => history.titles[name]) ? 116 : 100, ctx.height - FOOT_PX];
  const pitch = (bottom - top) / (shown.at(-1).depth - shown[0].depth || 1);
  const yOf = (row) => top + (shown[clamp(row - first, 0, shown.length - 1)].depth - shown[0].depth) * pitch;
  const now = yOf(Math.floor(level)) + (level % 1) * (yOf(Math.ceil(level)) - yOf(Math.floor(level)));
  const past = shown.map((row, i) => ({ ...row, y: yOf(first + i), until: Math.min(now, yOf(first + i + 1)) })).filter(({ y }) => y <= now);
  const clash = history.violated && past[past.findLastIndex(({ leaders }) => leaders.length < 2) + 1];
  if (now >= bottom) past.at(-1).until += 24;
  const ticks = !trace.untimed && (!goal || names.length === 2);
  const right = width * (names.length === 2 ? 0.26 : narrow && (goal || ticks) ? 0.13 : 0.18);
  const left = Math.max(right, ticks ? 66 : 0);
  const lane = (width - left - right) / (names.length - 1);
  const xOf = (name) => left + names.indexOf(name) * lane;
  const columns = names.map((name) => {
    const node = nodes.find((one) => one.name === name) ?? { name, shape: "client" };
    return { ...node, title: history.titles[name], room: Math.min(lane, 2 * right) * (narrow ? 1 : 0.84), x: xOf(name), press: !goal && node.press };
  });
  const barriersAt = ({ event }) => cutsAt(trace, event).map((pair) => pair.map(xOf)).filter(([a, b]) => Math.min(a, b) >= left && Math.abs(a - b) < lane + 1);
  const routes = history.arrows.filter(({ sent, arrived }) => (arrived ?? sent) >= first && sent < first + ROWS_MAX).map((arrow) => {
    const { from, to, sent, arrived, lost, slow } = arrow;
    const start = { x: xOf(from), y: yOf(sent) + (history.arrows.some((one) => one.to === from && one.arrived === sent) ? 7 : 0) };
    const blocked = lost && barriersAt(history.rows[sent]).length > 0;
    const target = { x: xOf(to) - Math.sign(xOf(to) - start.x) * 15, y: yOf(arrived ?? Infinity) };
    // A lost message stops halfway. A stuck one keeps up with the present, but never gets across. A late one lingers near its sender.
    const reach = lost ? 0.5 - 8 / lane : Math.max(0.2, 0.9 * (bottom - start.y) / (bottom - top) || 0);
    const end = arrived === null ? { x: between(start, target, reach).x, y: lost ? start.y + (blocked ? 0 : 18) : Math.max(start.y + 10, bottom - 40) } : target;
    const late = arrived !== null && (slow || (trace.untimed && arrived - sent > 4));
    const path = (part) => ({ x: between(start, end, late ? 0.28 * Math.sqrt(part) + 0.72 * part ** (2.5 * (arrived - sent)) : part ** (slow && narrow ? 0.7 : 1)).x, y: between(start, end, part).y });
    const headStart = sent && finale ? 0 : 0.18;  // the opening frame and generated captions show a message as it's sent
    const flown = clamp((now - yOf(sent)) / (target.y - yOf(sent) || 1), 0, 0.99);
    const share = lost || level >= (arrived ?? Infinity) ? 1 : headStart + (1 - headStart) * flown;
    const angle = Math.atan2(end.y - path(0.99).y, end.x - path(0.99).x) * 180 / Math.PI;
    const trail = !late && !slow ? null : line(Array.from({ length: 61 }, (_, i) => path(share * i / 60)).map(({ x, y }) => [x, y]));
    const preset = goal && presetFor(ctx, arrow);
    return { ...arrow, start, end, share, blocked, late, angle, path, head: path(share), trail, preset };
  });
  // A message that has only just been sent belongs to the next step.
  const begun = routes.filter(({ sent, share }) => sent < level || (sent === level && (share === 1 || (share > 0 && !says))));
  const timers = history.timers.filter(({ since, due }) => due >= first && since < level).map(({ node, since, due, text }) => {
    const [y, remaining] = [Math.min(now, yOf(due)), Math.max(0, (yOf(due) - now) / (yOf(due) - yOf(since) || 1))];
    const opacity = remaining ? clamp((y - yOf(since)) / 16 - 1, 0, 1) : 1;  // it mustn't cover the previous alarm
    return { node, due, x: xOf(node), y, opacity, waited: ticks ? Math.max(1, y - yOf(since) - 8) : 1, remaining, text: remaining ? "" : text, hue: remaining ? 1 : "failed" };
  });
  const badges = past.flatMap(({ y, badges: all, owners }) => names.filter((name) => all[name]).map((name) => (
    { text: all[name], hue: hues[owners[name] ?? name], kind: "badge", box: { x: xOf(name), y, width: 26, height: 26 } })));
  const remarks = history.notes.filter(({ due }) => due >= first && due <= level).map((note) => ({ ...note, x: xOf(note.node), y: yOf(note.due), hue: hues[note.node] }));
  // A callout stands in for the note at its own event. Notes keep clear of arriving arrows, the stopwatch, and the time scale.
  const notes = [...remarks, ...timers].filter(({ node, due, waited }) => node !== says?.node || due !== level || (waited && !(narrow && ticks))).flatMap((note) => {
    const { node, due, x, y, waited } = note;
    const inner = names.slice(1, -1).includes(node);
    if (inner && narrow && ticks) return !waited && now < Math.min(y + 28, bottom) ? [] : noteOf(ctx, { ...note, y: y + (waited ? 26 : 0), kind: "message" }, 0, lane);
    const side = x === left || routes.some(({ to, arrived, start }) => to === node && arrived === due && start.x > x) ? -1 : 1;
    const lowered = history.rows[due + 1]?.gap || (narrow && ticks && x === left);
    return noteOf(ctx, { ...note, x: x + (waited ? 3 * side : 0), y: y + (lowered ? 25 : waited ? -7 : 0) }, side, inner ? lane * (goal ? 0.8 : 0.68) : right - (narrow ? 17 : 21));
  });
  const taken = [...badges, ...notes].map(({ box }) => box);
  const stuck = routes.filter(({ slow, late }) => slow && !late);
  if (stuck[0]) notes.push(...noteOf(ctx, { ...stuck[0], text: history.slow, x: (xOf(stuck[0].from) + xOf(stuck[0].to)) / 2, y: top + 11 }, 0, lane * 0.68));
  const labels = begun.filter((route) => !route.blocked && (stuck.indexOf(route) < 1 || route.text !== stuck[0].text)).map((route) => labelOf(ctx, route, taken));
  const walls = barriersAt(past.at(-1)).map(([a, b]) => (a + b) / 2);
  const silenceTop = shown.at(-1).gap ? Math.min(yOf(first + shown.length - 2) + 64, bottom - 16) : Infinity;
  const zones = [
    clash && { xs: [0, width], ys: [clash.y - 16, now < bottom ? now : ctx.height + 8], hue: goal ? "ok" : "failed" },
    stuck[0] && { xs: [stuck[0].from, stuck[0].to].map(xOf), ys: [top - 8, Math.min(now + 64, bottom - 20)], hue: stuck[0].hue },
    now + 24 > silenceTop && { xs: [left, width - right], ys: [silenceTop, now + 24], hue: 0, text: past.at(-1).gap },
    walls[0] && { xs: walls, ys: [past.find((row) => barriersAt(row).length).y - 12, now + 12], hue: 0, text: words.partition, x: walls[0], y: Math.min(now + (narrow && says ? 38 : 0), bottom) + 33 },
  ];

  marks(svg, "zones", zones.filter(Boolean), (zone) => zones.indexOf(zone), (g, { xs, ys, hue, text = "", x = (xs[0] + xs[1]) / 2, y = (ys[0] + ys[1]) / 2 + 5 }) => {
    mark(g, "rect", "area", { x: Math.min(...xs), y: ys[0], width: Math.max(...xs) - Math.min(...xs), height: ys[1] - ys[0], rx: 8, class: `fl-pl-zone ${hueClass(hue)}` });
    centered(g, "name", text, x, y, `fl-pl-word ${hueClass(hue)}`);
  });
  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => drawColumn(g, ctx, node, past, hues));
  marks(svg, "rows", past, ({ at }) => at, (g, { tick, skips, y, until, ...row }, i) => {
    const above = past[i - 1]?.y ?? 0;
    const ends = [Math.floor(y / ZIGZAG_PX), Math.floor(Math.min(until, now) / ZIGZAG_PX) + 1].map((teeth) => teeth * ZIGZAG_PX);
    mark(g, "path", "barriers", { d: barriersAt(row).map(([a, b]) => zigzag(ends.map((end) => ({ x: (a + b) / 2, y: end })))).join(""), class: "fl-barrier" });
    mark(g, "text", "tick", { y: y + 4, class: "fl-soft" }, ticks && y - above >= 13 ? tick : "");
    mark(g, "path", "break", { d: ticks && skips && i && y > above ? `M4 ${(y + above) / 2}l18 -5m0 5l-18 5` : "", class: "fl-pl-life" });
  });
  marks(svg, "arrows", begun, (_route, i) => i, (g, route) => drawMessage(mark(g, "g", "flight", { "data-untimed": route.lost }), route));  // a loss takes no time, so CSS animates it
  marks(svg, "timers", timers, (_timer, i) => i, drawTimer);
  marks(svg, "labels", [...labels, ...notes, ...badges], ({ kind }, i) => `${i} ${kind}`, (g, { box, text, lines = [text], side = 0, preset, hue, kind }) => {
    const label = mark(g, "g", "label", { class: `fl-pl-label ${hueClass(hue)}`, "data-kind": kind, "data-abridged": true, transform: `translate(${box.x} ${box.y})` });
    const icon = kind === "badge" && ICONS[text];
    mark(label, "rect", "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: preset ? 6 : box.height / 2, display: kind === "note" ? "none" : null });
    const tool = FAULT_ICONS[preset?.params?.faults[0].kind];
    mark(label, "path", "icon", { d: icon || tool || "", transform: tool ? `translate(${(narrow ? 11 : 14) - box.width / 2} 0)` : null });
    marks(label, "lines", icon ? [] : lines, (_line, i) => i, (row, one, i) =>
      centered(row, "text", one, tool ? 8 : side * (textWidth(ctx, one) - box.width) / 2, 4.5 + (narrow ? 15 : 17) * (i - (lines.length - 1) / 2), "fl-pl-word"));
    if (preset) makePressable(g, "fl-press", preset.label, () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset));
  });
  mark(svg, "text", "time", { y: narrow ? bottom + 42 : top - 19, class: "fl-soft" }, narrow && (panel.guide.finished || ticks || goal) ? "" : words.time_down);
  callout(ctx, svg, "says", names.includes(says?.node) && says.text, { x: xOf(says?.node), y: now + 18, side: "below", tone: says?.tone });
}

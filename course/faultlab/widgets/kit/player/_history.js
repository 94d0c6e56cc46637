// A trace as a sequence diagram that grows downward. Each node is a tall card, with a span for each of its states. See _history.py.

import { callout } from "../_callout.js";
import { between, overlap } from "../_cluster/layout.js";
import { drawMessage, drawShape, zigzag } from "../_cluster/view.js";
import { clamp, fitting, hueClass, inLines, makePressable, mark, marks, same, setAttributes, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const [HEAD_PX, TOP_PX, FOOT_PX, SPAN_PX, ROWS_MAX] = [34, 116, 88, 42, 14];
const centered = (g, key, text, x, y, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
export const historyHeight = (ctx) => (ctx.spec.question ? 400 : 490);

// The cursor as a fractional row number.
function levelOf(rows, { player, step }, goal) {
  if (!step && goal) return rows.length - 1;
  const stops = rows.map((row) => (player.mode === "rows" ? row.event : row.at));
  const i = stops.findLastIndex((stop) => stop <= player.pos + 1e-9);
  return i < 0 ? 0 : i + Math.max(0, player.pos - stops[i]) / ((stops[i + 1] ?? Infinity) - stops[i]);
}

// A span also ends where a second leader appears, so that only the overlap is marked.
function spansOf({ player: { trace, words } }, { name, title }, rows) {
  return rows.filter(({ states }) => name in states).map(({ states, leaders, event, y, clash }) => {
    const status = statusAt(trace, trace.nodes.indexOf(name), event);
    const texts = status === "up" ? states[name].filter((one) => one !== title) : [words[`sign_${status}`]];
    return { y, texts, lead: leaders.includes(name), hue: clash && leaders.includes(name) ? "failed" : Number(status === "up") };
  }).filter(({ texts, hue }, i, all) => (i ? !same([texts, hue], [all[i - 1].texts, all[i - 1].hue]) : texts.length));
}

function drawColumn(g, ctx, { half, lane, ...node }, nowY) {
  const spans = node.spans.filter(({ y }) => y <= nowY);
  const top = node.spans.length && !ctx.narrow ? HEAD_PX : TOP_PX - 4;
  const inner = half - (ctx.narrow ? 2 : 8);
  setAttributes(g, { transform: `translate(${node.x} 0)`, "data-abridged": true });
  mark(g, "rect", "card", { x: -half, y: top, width: 2 * half, height: ctx.height - FOOT_PX + SPAN_PX + 5 - top, rx: Math.min(half, 12), class: "fl-card" });
  const head = mark(g, "g", "head", { transform: `translate(0 ${HEAD_PX + (node.title ? 29 : 38)})` });
  drawShape(head, { ...node, hue: 1, ...spans.at(-1) }, node.title ? 21 : 27);
  centered(head, "title", fitting(node.title ?? "", lane * 1.4, 600), 0, 39, "fl-node-title");
  if (node.press) makePressable(head, "fl-press", node.press.label, node.press.act);
  marks(g, "spans", spans, (_span, i) => i, (span, { y, texts, lead, hue }, i) => {
    const current = i === spans.length - 1;
    const height = (current ? nowY + SPAN_PX : spans[i + 1].y) - y - 3;
    const room = ctx.narrow ? 2 * inner + 2 : inner * 1.7;
    const lines = texts.flatMap((text) => inLines(text, room, 600));
    lines.push(lines.splice(clamp(Math.floor(height / 15), 1, lines.length) - 1).join(" "));
    setAttributes(span, { class: `fl-pl-span ${hueClass(lead || (current && i > 0) ? hue : 0)}`, "data-lead": lead });
    mark(span, "rect", "box", { x: -inner, y, width: 2 * inner, height, rx: 8 });
    marks(span, "lines", lines, (_text, k) => k, (row, one, k) => centered(row, "text", fitting(one, room, 600), 0, y + height / 2 + 12 + 15 * (k - lines.length / 2)));
  });
}

// Each label goes where it covers the least: beside its arrow, or on it if it's a button.
function placeLabels(ctx, routes, columns) {
  const taken = columns.filter(({ spans }) => spans.length).map(({ x, half }) => ({ x, y: 0, width: 2 * half, height: 2 * ctx.height }));
  const dots = routes.flatMap((route) => Array.from({ length: 21 }, (_, i) => ({ ...between(route.start, route.end, i / 20), width: 7, height: 7, route })));
  for (const route of routes) {
    const size = { width: widthOf(route.text, 600, ctx.narrow ? 12 : 14) + (route.preset ? 14 : 4), height: route.preset ? 24 : 16 };
    const obstacles = [...taken, ...dots.filter((dot) => !route.preset || dot.route !== route)];
    const shifts = route.preset ? [[0, 0]] : [[0, -17], [0, -23], [0, -13], [0, 17], [size.width / 2, -12], [-size.width / 2, -12]];
    const boxes = shifts.flatMap(([dx, dy]) => [0.5, 0.35, 0.65, 0.2, 0.8].map((share) => {
      const { x, y } = between(route.start, route.end, share);
      const box = { ...size, share, x: clamp(x + dx, size.width / 2, ctx.width - size.width / 2), y: Math.max(y + dy, TOP_PX) };
      return { ...box, cost: obstacles.reduce((sum, other) => sum + overlap(box, other) * (other.route ? 1 : 20), 0) + 30 * Math.abs(share - 0.5) + Math.abs(dx) / 2 };
    }));
    [route.box] = boxes.sort((a, b) => a.cost - b.cost);
    taken.push(route.box);
  }
}

// A message is a button if some scenario applies a fault to it. A fault renumbers later messages, so then only its own is, to undo it.
function presetFor({ player, spec }, { from, to, number }) {
  const place = player.trace.messageOf.get(number)?.place;
  const hits = (one) => one.node === from && one.other === to && one.number === place;
  return player.trace.faults.every(hits) && spec.presets.find(({ params }) => params.faults?.some(hits));
}

export function drawHistory(svg, { history, goal }, ctx, nodes) {
  const { player, width, step } = ctx;
  const { trace, panel, words } = player;
  const level = levelOf(history.rows, ctx, goal);
  const first = Math.max(0, Math.ceil(level) + 1 - ROWS_MAX);
  const pitch = (ctx.height - FOOT_PX - TOP_PX) / clamp(history.rows.length - 1, 1, ROWS_MAX - 1);
  const yOf = (row) => TOP_PX + (row - first) * pitch;
  const rows = history.rows.slice(first, first + ROWS_MAX).map((row, i) => ({ ...row, y: yOf(first + i), clash: history.violated && row.leaders.length > 1 }));
  const past = rows.filter(({ y }) => y <= yOf(level));
  const half = clamp(width / history.columns.length * 0.31, 34, 100);
  const lane = (width - 2 * half - 2) / (history.columns.length - 1);
  const columns = history.columns.map((name, i) => {
    const node = { ...(nodes.find((one) => one.name === name) ?? { name, shape: "client" }), title: history.titles[name] };
    const spans = spansOf(ctx, node, rows);
    return { ...node, spans, lane, x: half + 1 + i * lane, half: spans.length ? half : 2, press: !goal && node.press };
  });
  const columnOf = (name) => columns[history.columns.indexOf(name)];
  const edge = (node, other, row) => ({ x: node.x + Math.sign(other.x - node.x) * (node.half + 3), y: yOf(Math.max(row, first)) + 12 });
  const routes = history.arrows.filter(({ sent, arrived }) => (arrived ?? sent) >= first && sent < first + ROWS_MAX).map((arrow) => {
    const [from, to] = [columnOf(arrow.from), columnOf(arrow.to)];
    const [start, target] = [edge(from, to, arrow.sent), edge(to, from, arrow.arrived ?? arrow.sent + 0.6)];
    // A message that never arrives stops short of its receiver.
    const end = between(start, target, arrow.arrived === null ? 0.7 : 1);
    const share = arrow.arrived > arrow.sent ? clamp((level - arrow.sent) / (arrow.arrived - arrow.sent), 0, 1) : Number(level >= arrow.sent);
    return { ...arrow, start, end, share, angle: Math.atan2(end.y - start.y, end.x - start.x) * 180 / Math.PI, preset: goal && presetFor(ctx, arrow) };
  });
  placeLabels(ctx, routes, columns);
  // The opening frame previews the messages, but not their effects.
  const preview = !step && ctx.revealed && !goal;
  const shown = preview ? routes.filter(({ arrived }) => arrived < ROWS_MAX).map((one) => ({ ...one, share: 1, late: false, hue: Number(one.sent === 0) })) : routes.filter(({ share }) => share > 0);
  const told = panel.guide.steps[panel.guide.index - 1]?.events[1] ?? -1;
  const hueOf = ({ hue, sent, arrived, preset }) => (hue === 1 && !preset && history.rows[arrived ?? sent].event <= told ? 0 : hue);

  marks(svg, "clash", past.slice(past.findLastIndex(({ clash }) => !clash) + 1).slice(0, 1), () => "band", (g, { y, leaders }) => {
    const [from, to] = leaders.map((name) => columnOf(name)?.x ?? 0);
    mark(g, "path", "band", { d: `M${from} ${y}H${to}V${yOf(level) + SPAN_PX - 3}H${from}z`, class: "fl-pl-clash" });
  });
  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => drawColumn(g, ctx, node, yOf(level)));
  marks(svg, "rows", past, ({ at }) => at, (g, { event, note = "", y }) => {
    const cuts = cutsAt(trace, event).map((pair) => pair.map((name) => history.columns.indexOf(name))).filter(([a, b]) => Math.min(a, b) >= 0 && Math.abs(a - b) === 1);
    const barriers = cuts.map(([a, b]) => [y, Math.min(y + pitch, yOf(level) + SPAN_PX)].map((end) => ({ x: half + (a + b) / 2 * lane, y: end })));
    mark(g, "path", "barriers", { d: barriers.map(zigzag).join(""), class: "fl-barrier" });
    centered(g, "note", note, half + lane / 2, y + 12, "fl-soft fl-halo");
  });
  marks(svg, "arrows", shown, (_route, i) => i, (g, route) => {
    drawMessage(g, { ...route, hue: hueOf(route), head: between(route.start, route.end, route.share), share: route.arrived === null && !route.lost ? 0 : route.share });
    setAttributes(g, { opacity: hueOf(route) ? 1 : 0.45, "stroke-dasharray": route.late ? "0.04" : null });
  });
  marks(svg, "labels", shown.filter(({ share, box }) => share > box.share - 0.1), ({ preset }, i) => `${i} ${Boolean(preset)}`, (g, { box, text, preset, ...route }) => {
    const label = mark(g, "g", "label", { class: `fl-pl-label ${hueClass(hueOf({ preset, ...route }))}`, transform: `translate(${box.x} ${box.y})` });
    if (preset) mark(label, "rect", "box", { x: -box.width / 2, y: -12, width: box.width, height: 24, rx: 12 });
    centered(label, "text", text, 0, 4.5, preset ? null : "fl-halo");
    if (preset) makePressable(g, "fl-press", preset.label, () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset));
  });
  centered(svg, "heading", goal ?? `${words.time_down} ${trace.untimed || !step ? "" : player.clock()}`, width / 2, 17, goal ? `${ctx.narrow ? "fl-strong" : "fl-big"} ${history.violated ? "fl-good" : ""}` : "fl-soft");
  const says = ctx.arrived && step?.says;
  const x = columnOf(says?.node)?.x;
  callout(ctx, svg, "says", x && says?.text, { x, y: yOf(level) + SPAN_PX, side: "below", tone: says?.tone });
}

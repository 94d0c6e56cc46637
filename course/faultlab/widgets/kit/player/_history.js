// A trace as a sequence diagram that grows downward. A lifeline is thick while its node leads or holds the lock. See _history.py.

import { callout } from "../_callout.js";
import { between, overlap } from "../_cluster/layout.js";
import { drawMessage, drawShape, zigzag } from "../_cluster/view.js";
import { clamp, fitting, hueClass, inLines, line, makePressable, mark, marks, setAttributes, widthOf } from "../drawing.js";
import { cutsAt, statusAt } from "./trace.js";

const [FOOT_PX, CLASH_PX, ROWS_MAX] = [78, 62, 14];
const centered = (g, key, text, x, y, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);
export const historyHeight = (ctx) => (ctx.spec.question ? 400 : 490);

// The cursor as a fractional row number.
function levelOf(rows, { player, step }, goal) {
  if (!step && goal) return rows.length - 1;
  const stops = rows.map((row) => (player.mode === "rows" ? row.event : row.at));
  const i = stops.findLastIndex((stop) => stop <= player.pos + 1e-9);
  return i < 0 ? 0 : i + Math.max(0, player.pos - stops[i]) / ((stops[i + 1] ?? Infinity) - stops[i]);
}

function stateOf({ player: { trace, words } }, { name, title }, { states, event }) {
  const status = name in states ? statusAt(trace, trace.nodes.indexOf(name), event) : "up";
  return status === "up" ? (states[name] ?? []).filter((one) => one !== title).join(", ") : words[`sign_${status}`];
}

// A phone has no room for states beside the lifeline, so the current one goes under the node.
function drawColumn(g, ctx, node, past) {
  const leads = ({ leaders }) => leaders.includes(node.name);
  const lines = [node.title, ...inLines(ctx.narrow ? stateOf(ctx, node, past.at(-1)) : "", node.room, 600)].filter(Boolean);
  setAttributes(g, { transform: `translate(${node.x} 0)`, "data-abridged": true });
  mark(g, "path", "life", { d: `M0 ${past[0].y - 12}V${ctx.height - 16}`, class: "fl-rows-life" });
  mark(g, "path", "lead", { d: past.filter(leads).map(({ y, until }) => `M0 ${y}V${until}`).join(""), class: "fl-pl-lead" });
  const head = mark(g, "g", "head", { transform: `translate(0 ${node.y})` });
  drawShape(head, { ...node, hue: 1, lead: leads(past.at(-1)) }, 25);
  marks(head, "lines", lines.slice(0, 2), (_text, i) => i, (row, text, i) => centered(row, "text", fitting(text, node.room, 600), 0, 43 + 16 * i, text === node.title ? "fl-soft" : "fl-strong"));
  if (node.press) makePressable(head, "fl-press", node.press.label, node.press.act);
}

// Each label goes where it covers the least: a message's on its arrow, and a state's beside its lifeline.
function placeLabels(ctx, labels, columns) {
  const taken = columns.map(({ x }) => ({ x, y: 0, width: 14, height: 2 * ctx.height }));
  taken.push(...labels.filter(({ start }) => start).flatMap((route) => Array.from({ length: 31 }, (_, i) => ({ ...between(route.start, route.end, i / 30), width: 9, height: 9, route }))));
  for (const label of labels) {
    const size = { width: widthOf(label.text, 600, ctx.narrow ? 12 : 14) + (label.kind === "message" ? 12 : 20), height: label.kind === "message" ? 18 : 24 };
    const outward = (size.width / 2 + 14) * (label.x < ctx.width / 2 ? -1 : 1);
    const points = label.start ? [0.4, 0.5, 0.3, 0.6, 0.7, 0.2, 0.8].map((share) => between(label.start, label.end, share)) : [0, -10, 10, -18].flatMap((dy) => [outward, -outward].map((dx) => ({ x: label.x + dx, y: label.y + dy })));
    if (label.start && ctx.narrow) points.push({ x: points[1].x, y: label.end.y + 4 });
    const boxes = points.map(({ x, y }) => ({ ...size, x: clamp(x, size.width / 2 + 6, ctx.width - size.width / 2 - 6), y }));
    const cost = (box) => taken.filter(({ route }) => route !== label).reduce((sum, other) => sum + overlap(box, other) * (other.route ? 1 : 20), 0);
    [label.box] = boxes.toSorted((a, b) => cost(a) - cost(b));
    taken.push(label.box);
  }
}

// A message is a button if some scenario applies a fault to it. A fault renumbers later messages, so then only its own is, to undo it.
function presetFor({ player, spec }, { from, to, number }) {
  const place = player.trace.messageOf.get(number)?.place;
  const hits = (one) => one.node === from && one.other === to && one.number === place;
  return player.trace.faults.every(hits) && spec.presets.find(({ params }) => params.faults?.some(hits));
}

export function drawHistory(svg, { history, goal }, ctx, nodes) {
  const { player, width, narrow, step } = ctx;
  const { trace, panel, words } = player;
  const level = levelOf(history.rows, ctx, goal);
  const first = Math.max(0, Math.ceil(level) + 1 - ROWS_MAX);
  const cardY = goal ? 30 : 0;
  const top = cardY + (narrow ? 122 : 106);
  const pitch = (ctx.height - FOOT_PX - top) / clamp(history.rows.length - 1, 1, ROWS_MAX - 1);
  const yOf = (row) => top + Math.max(0, row - first) * pitch;
  const rows = history.rows.slice(first, first + ROWS_MAX).map((row, i) => ({ ...row, y: yOf(first + i), until: yOf(Math.min(level, first + i + 1)) }));
  const past = rows.filter(({ y }) => y <= yOf(level));
  const clashes = past.filter(({ leaders }) => history.violated && leaders.length > 1);
  if (clashes.includes(past.at(-1))) past.at(-1).until += CLASH_PX;
  const pair = history.columns.length === 2;
  const margin = width * (pair ? 0.24 : 0.14) + (narrow ? 0 : 80);
  const lane = (width - 2 * margin) / (history.columns.length - 1);
  const columns = history.columns.map((name, i) => {
    const node = nodes.find((one) => one.name === name) ?? { name, shape: "client" };
    return { ...node, title: history.titles[name], room: Math.min(lane, 2 * margin) - 6, x: margin + i * lane, y: cardY + 40, press: !goal && node.press };
  });
  const xOf = (name) => margin + history.columns.indexOf(name) * lane;
  const edge = (name, other, row) => ({ x: xOf(name) + Math.sign(xOf(other) - xOf(name)) * 7, y: yOf(row) });
  const routes = history.arrows.filter(({ sent, arrived }) => (arrived ?? sent) >= first && sent < first + ROWS_MAX).map((arrow) => {
    // A lost message stops short of its receiver, and a stuck one is still on its way in the last row.
    const due = arrow.arrived ?? arrow.sent + (arrow.lost ? 1 : rows.length - 1);
    const reach = arrow.lost ? 0.75 : clamp((first + rows.length - (arrow.arrived === null ? 1.3 : 1) - arrow.sent) / (due - arrow.sent) || 1, 0, 1);
    const start = edge(arrow.from, arrow.to, arrow.sent);
    const target = edge(arrow.to, arrow.from, due);
    const share = arrow.lost || level >= due ? 1 : (level - arrow.sent) / (due - arrow.sent);
    const preset = goal && presetFor(ctx, arrow);
    return { ...arrow, start, y: start.y, end: between(start, target, reach), head: between(start, target, Math.min(Math.max(share, 0.1), reach)), share: arrow.lost ? 1 : Math.min(share, reach), preset, kind: preset ? "button" : "message" };
  });
  const states = columns.flatMap((node) => rows.map((row, i) => {
    const changed = !narrow && (i === 0 || stateOf(ctx, node, row) !== stateOf(ctx, node, rows[i - 1]));
    const text = row.notes[node.name] ?? fitting(changed ? stateOf(ctx, node, row) : "", margin * 0.7, 600);
    return { x: node.x, y: row.y, text, kind: "state", hue: Number(row.leaders.includes(node.name)) };
  })).filter(({ text }) => text);
  placeLabels(ctx, [...states, ...routes], columns);
  const begun = ({ y }) => y <= yOf(level);

  mark(svg, "rect", "card", { y: cardY, width, height: ctx.height - cardY, rx: 12, class: "fl-card" });
  mark(svg, "path", "clash", { d: clashes.map(({ y, until, leaders }) => `M${xOf(leaders[0])} ${y}H${xOf(leaders[1])}V${until}H${xOf(leaders[0])}z`).join(""), class: "fl-pl-clash" });
  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => drawColumn(g, ctx, node, past));
  marks(svg, "rows", past, ({ at }) => at, (g, { event, tick, gap = "", y, until }) => {
    const cuts = cutsAt(trace, event).map((names) => names.map(xOf)).filter(([a, b]) => Math.min(a, b) >= margin && Math.abs(a - b) < lane + 1);
    mark(g, "path", "barriers", { d: cuts.map(([a, b]) => zigzag([y, until + 7].map((end) => ({ x: (a + b) / 2, y: end })))).join(""), class: "fl-barrier" });
    mark(g, "text", "tick", { x: 14, y: y + 4, class: "fl-soft" }, trace.untimed || (narrow && !pair) ? "" : tick);
    centered(g, "gap", gap, margin + lane / 2, y + 5, narrow ? "fl-strong" : "fl-big");
  });
  marks(svg, "arrows", routes.filter(begun), (_route, i) => i, (g, { start, end, ...route }) => {
    mark(g, "path", "ahead", { d: line([[start.x, start.y], [end.x, end.y]]), class: "fl-pl-ahead" });
    drawMessage(g, { ...route, start, angle: Math.atan2(end.y - start.y, end.x - start.x) * 180 / Math.PI });
    setAttributes(g, { "data-untimed": Boolean(route.lost) });
  });
  marks(svg, "events", states.filter(begun), (_state, i) => i, (g, { x, y }) => mark(g, "circle", "dot", { cx: x, cy: y, r: 4, class: "fl-pl-client" }));
  marks(svg, "labels", [...routes, ...states].filter(begun), ({ kind }, i) => `${i} ${kind}`, (g, { box, text, preset, hue, kind }) => {
    const label = mark(g, "g", "label", { class: `fl-pl-label ${hueClass(hue)}`, "data-kind": kind, "data-abridged": true, transform: `translate(${box.x} ${box.y})` });
    mark(label, "rect", "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: preset ? 6 : 12 });
    centered(label, "text", text, 0, 4.5);
    if (preset) makePressable(g, "fl-press", preset.label, () => panel.choosePreset(preset === panel.preset ? ctx.spec.presets[0] : preset));
  });
  mark(svg, "text", "time", { x: 14, y: top - 26, class: "fl-soft" }, narrow ? "" : words.time_down);
  centered(svg, "goal", goal ?? "", width / 2, 17, `${narrow ? "fl-strong" : "fl-big"} ${history.violated ? "fl-good" : ""}`);
  const says = ctx.arrived && history.columns.includes(step?.says?.node) && step.says;
  const near = [...routes, ...states].filter(begun).filter(({ box }) => box.y < yOf(level) + 66 && Math.abs(box.x - xOf(says.node)) < 160);
  const clear = Math.max(yOf(level), ...near.map(({ box }) => box.y));
  callout(ctx, svg, "says", says.text, { x: clashes.length ? width / 2 : xOf(says.node), y: Math.min(clear + 15, ctx.height - 44), side: "below", tone: says.tone });
}

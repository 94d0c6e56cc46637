// A trace as a sequence diagram that grows downward, with a pill wherever a node's state changes. See _history.py.

import { between, placeLabel } from "../_cluster/layout.js";
import { drawMessage, drawShape, hueClass, zigzag } from "../_cluster/view.js";
import { clamp, clipped, fitting, inLines, makePressable, mark, marks, setAttributes, widthOf } from "../drawing.js";
import { nowOf } from "./faults.js";
import { cutsAt, statusAt } from "./trace.js";

export const HISTORY_PX = 450;
const [TOP_PX, BOTTOM_PX, ROWS_MAX] = [88, 384, 11];
const centered = (g, key, text, { x, y }, className) => mark(g, "text", key, { x, y, "text-anchor": "middle", class: className }, text);

// The first and last rows show the whole state, and the others show what changed.
function pillsOf({ player: { trace, words }, narrow }, rows, columns, place, lane) {
  const stateOf = (row, name) => {
    const status = statusAt(trace, trace.nodes.indexOf(name), row.event);
    return status === "up" ? row.states[name] : [words[`sign_${status}`]];
  };
  return rows.flatMap((row, i) => columns.filter(({ name }) => name in row.states).map(({ name, title }) => {
    const known = i > 0 && i < rows.length - 1 ? stateOf(rows[i - 1], name) : [];
    const text = stateOf(row, name).filter((one) => one !== title && !known.includes(one)).join(", ");
    const crowded = columns.some((other) => row.states[other.name]?.length && Math.round(Math.abs(place(other.name, 0).x - place(name, 0).x) / lane) === 1);
    const room = crowded ? lane - 12 : lane + 12;
    const lines = inLines(text, room, 600).slice(0, 3).map((one) => fitting(one, room, 600));
    return { ...place(name, row.at), name, row, text, lines, width: Math.max(...lines.map((one) => widthOf(one, 600, narrow ? 12 : 13))) + (narrow ? 8 : 20), height: 15 * lines.length + 8 };
  })).filter(({ text }) => text);
}

// A message that never arrives stops short of its receiver.
function routeOf(arrow, now, place, pills, narrow) {
  const [start, target] = [place(arrow.from, arrow.sent), place(arrow.to, arrow.arrived ?? arrow.sent)];
  const direction = Math.sign(target.x - start.x);
  const clearance = ({ x, y }) => (pills.find((pill) => pill.x === x && Math.abs(pill.y - y) < 18)?.width ?? 0) / 2 + 3;
  const end = arrow.arrived === null ? { x: between(start, target, arrow.lost ? 0.44 : 0.8).x, y: start.y + 26 } : { ...target, x: target.x - direction * clearance(target) };
  if (narrow && end.y > start.y) start.y += 10;
  else start.x += direction * clearance(start);
  const share = arrow.arrived > now ? clamp((now - arrow.sent) / (arrow.arrived - arrow.sent), 0.3, 1) : 1;
  return { ...arrow, start, end, share, head: between(start, end, share), angle: Math.atan2(end.y - start.y, end.x - start.x) * 180 / Math.PI };
}

export function drawHistory(svg, { history }, ctx, nodes) {
  const { player, width } = ctx;
  const { trace } = player;
  const setup = ctx.revealed || ctx.step ? 0 : player.spec.hide_after_s;
  const now = Math.max(ctx.step?.final ? history.rows.at(-1).at : setup, nowOf(player)) + 1e-9;
  const current = history.rows.findLast(({ at }) => at <= now);
  const rows = history.rows.slice(Math.max(0, history.rows.indexOf(current) + 1 - ROWS_MAX)).slice(0, ROWS_MAX);
  const { callout = "", good } = ctx.step?.final ? { ...history, ...player.panel.outcome() } : {};
  const blamed = (name) => !good && callout.split(/[\s,.:]+/).includes(name);
  const gutter = trace.untimed ? 0 : 40;
  const lane = Math.min(340, (width - gutter - 20) / history.columns.length);
  const left = (width + gutter - lane * history.columns.length) / 2;
  const pitch = (BOTTOM_PX - TOP_PX) / Math.max(1, rows.length - 1);
  function place(name, time) {
    const i = Math.max(0, rows.findLastIndex(({ at }) => at <= time));
    return { x: left + (history.columns.indexOf(name) + 0.5) * lane, y: TOP_PX + (time > rows[i].at ? i + 0.6 : i) * pitch };
  }
  // A role that can change goes in the pills instead of the heading.
  const columns = history.columns.map((name) => nodes.find((node) => node.name === name) ?? { name, title: name, shape: "client" })
    .map((node) => (node.shape === "database" && node.text ? { ...node, title: "" } : node));
  const pills = pillsOf(ctx, rows, columns, place, lane);
  // When every node sends at the same time, arrows that skip a column stay readable only with three nodes and no loss.
  const isBusy = (time) => history.arrows.filter(({ sent }) => sent === time).length > columns.length;
  const routes = history.arrows.filter(({ sent, brief }) => sent >= rows[0].at && sent <= rows.at(-1).at && (!brief || (sent === current.at && ctx.step && !callout)))
    .filter(({ from, to, sent, lost }) => Math.abs(place(from, 0).x - place(to, 0).x) < 1.5 * lane || !isBusy(sent) || (columns.length === 3 && !lost))
    .map((arrow) => routeOf(arrow, arrow.sent > now ? Infinity : now, place, pills, ctx.narrow));

  marks(svg, "columns", columns, ({ name, press }) => `${name} ${Boolean(press)}`, (g, node) => {
    setAttributes(g, { transform: `translate(${place(node.name, 0).x} 42)`, "data-abridged": true });
    mark(g, "path", "life", { d: `M0 22V${BOTTOM_PX - 42}`, class: "fl-wire" });
    drawShape(g, { ...node, hue: blamed(node.name) ? "failed" : 1 }, 21);
    centered(g, "title", fitting(node.title ?? "", lane * 1.5, 600), { x: 0, y: -28 }, "fl-node-title");
    if (node.press) makePressable(g, "fl-press", node.press.label, node.press.act);
  });
  marks(svg, "rows", rows.filter(({ at }) => at <= now), ({ at }) => at, (g, { at, event, note }, i) => {
    const y = TOP_PX + i * pitch;
    const cuts = cutsAt(trace, event).map((pair) => pair.map((name) => history.columns.indexOf(name))).filter(([a, b]) => Math.abs(a - b) === 1);
    const barriers = cuts.map((pair) => [y - 9, Math.min(y + pitch - 9, BOTTOM_PX + 9)].map((end) => ({ x: left + Math.max(...pair) * lane, y: end })));
    mark(g, "path", "barriers", { d: barriers.map(zigzag).join(""), class: "fl-barrier" });
    centered(g, "note", note ?? "", { x: (width + gutter) / 2, y: y + 4 }, "fl-soft fl-halo");
    mark(g, "text", "time", { x: left - gutter - 10, y: y + 4, class: "fl-soft" }, gutter && !note ? `${ctx.number(at, 3)} ${player.words.time_unit}` : "");
  });
  marks(svg, "arrows", routes.filter(({ sent }) => sent <= now || ctx.revealed), (_route, i) => i, (g, route) => {
    drawMessage(g, route.sent > now ? { ...route, hue: 0 } : route);
    setAttributes(g, { opacity: route.sent > now ? 0.12 : 1, "stroke-dasharray": route.arrived === null && !route.lost ? "0.05" : null });
  });
  marks(svg, "pills", pills.filter(({ row }) => row.at <= now), (_pill, i) => i, (g, { name, row, lines, x, y, ...box }) => {
    const latest = !pills.some((other) => other.name === name && other.y > y && other.row.at <= now);
    setAttributes(g, { class: `fl-pl-pill ${hueClass(latest && blamed(name) ? "failed" : Number(latest))}`, "data-spot": row === current && !ctx.step?.final && `node-${name}`, "data-abridged": true });
    mark(g, "rect", "box", { x: x - box.width / 2, y: y - box.height / 2, width: box.width, height: box.height, rx: 11 });
    marks(g, "lines", lines, (_text, i) => i, (one, text, i) => centered(one, "text", text, { x, y: y + 16 + 15 * i - box.height / 2 }, ctx.narrow ? "fl-strong" : "fl-node-title"));
  });
  const taken = [...pills, { x: 0, y: 0, width: 2 * width, height: 132 }, ...routes.map(({ end }) => ({ ...end, width: 12, height: 8 }))];
  const labeled = routes.filter((one) => one.sent <= now && one === routes.find(({ sent, text, from }) => text === one.text && ((sent === one.sent && from === one.from) || isBusy(sent))));
  for (const one of labeled) one.box = placeLabel(taken, (one.late && one.arrived ? [0.1, 0.3] : [0.5, 0.3, 0.7]).map((share) => between(one.start, one.head, share)), widthOf(one.text, 600) + 8, { width, height: BOTTOM_PX + 28 });
  marks(svg, "labels", labeled.filter(({ box }) => box), (_route, i) => i, (g, { box, text, hue }) => {
    setAttributes(g, { class: `fl-tag fl-pl-label ${hueClass(hue)}`, transform: `translate(${box.x} ${box.y})` });
    mark(g, "rect", "box", { x: -box.width / 2, y: -8, width: box.width, height: 16, rx: 8 });
    centered(g, "text", text, { x: 0, y: 4 }, "fl-strong");
  });
  clipped(svg, "callout", callout, { x: (width + gutter) / 2, y: BOTTOM_PX + 44, width: (width - gutter) * 0.78, count: 2, className: `fl-pl-callout fl-strong fl-big ${good ? "fl-good" : "fl-wrong"}` });
}

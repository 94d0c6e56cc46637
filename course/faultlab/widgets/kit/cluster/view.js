// The cluster view: nodes, the messages between them, and a table of what each node stores.
//
// `clusterView(sceneOf)` makes a view for a picture. On every frame, `sceneOf(view, ctx)` describes the current moment:
//
//   nodes      [{ name, shape, text, inner, title, note, hue, lead, crown, down, timer, place, above, near, press }]
//              `shape` is "server" (the default), "database", or "client". `text` and the smaller `inner` go inside it,
//              and `title` and `note` beside it. `timer` is the fraction of time left. Nodes form a ring, unless they
//              have a `place`, [x, y] from 0 to 1, or are `near` another.
//   links      [{ from, to, cut, oneWay, press }], where `press` is { label, act }. If a link is cut in only one
//              direction, `oneWay` is a label that says which.
//   messages   [{ from, to, share, text, hue, lost, dim }], where `share` is how far it has traveled, from 0 to 1
//   table      optional: { title, legend, rows: [{ name, entries: [{ text, hue, open, gone }], text }] }. An `open`
//              entry is dashed, and a `gone` one is struck out. With `rack`, the nodes form a row instead (rack.js).
//   says       optional: { node, text, tone }, a callout that points at a node; by default, the current step's
//   barrier    optional: what to call a cut link, if not a partition
//   clock, hint, timer   optional: a line above, a line below, and what the rings around the nodes measure
//
// A `hue` is a number, "ok", or "failed". A step can highlight `node-NAME`, `row-NAME`, or a rack's `entry-NAME-INDEX`.

import { callout, calloutBox } from "../callout.js";
import { centered, indices, markEach, markIf, rightAligned, sum } from "../shorthands.js";
import {
  clamp, hueClass, line, makePressable, mark, marks, round, setAttributes, SHAPES, widthOf,
} from "../drawing.js";
import {
  between, distance, LABEL_PX, overlap, placeLabel, placeLinkBarriers, placeNodes, placeRingWalls, placeRowWalls,
} from "./layout.js";
import { arcOf, routeMessages, trailOf } from "./routes.js";
import { drawTable, TABLE_FRAME_PX, tableHeight } from "./table.js";

const HINT_PX = 18;
const LINE_PX = 16;
// What a callout's position costs for each px² that it covers or that falls off the picture, and for each line of text.
const COST = { arrow: 12, box: 200, outside: 200, line: 40 };
const rowHeight = (ctx) => (ctx.narrow ? 27 : 54);
const translation = ({ x, y }) => `translate(${round(x)} ${round(y)})`;
// A small box for labels to avoid, at a point along a line.
const obstacleAt = (start, end, share) => ({ ...between(start, end, share), width: 14, height: 14 });

const CROWN = "M-9 0l-2 -12l6 5l5 -8l5 8l6 -5l-2 12z";
const SERVER = "M-11 -10h22v8h-22zM-11 2h22v8h-22zM-7 -6h1M-7 6h1M2 -6h5M2 6h5";
const ENVELOPE = "M-9 -8h18q2 0 2 2v12q0 2 -2 2h-18q-2 0 -2 -2v-12q0 -2 2 -2zM7 -4L0 1.5L-7 -4";
const OUTLINES = {
  server: (r) => SHAPES.dot(0, 0, r),
  database(r) {
    const rim = (dx) => `a${r} ${0.3 * r} 0 0 1 ${dx} 0`;
    return `M${-r} ${-0.7 * r}${rim(2 * r)}v${1.4 * r}${rim(-2 * r)}zm${2 * r} 0${rim(-2 * r)}`;
  },
  client(r) {
    const bulge = (dx, dy) => `c0 ${dy * r} ${dx * r} ${dy * r} ${dx * r} 0`;
    return `${SHAPES.dot(0, -0.42 * r, 0.3 * r)}M${-0.56 * r} ${0.52 * r}${bulge(1.12, -0.66)}${bulge(-1.12, 0.16)}z`;
  },
};

// Draws the mark for a crashed node or a lost message, centered on (x, y).
export function drawLoss(parent, key, x, y, radius = 9) {
  const g = mark(parent, "g", key, { class: "fl-loss", transform: translation({ x, y }) });
  mark(g, "circle", "disc", { r: radius });
  mark(g, "path", "cross", { d: SHAPES.cross(0, 0, radius * 0.36) });
  return g;
}

// Draws a node's shape around the origin of `g`. Any picture can use it.
export function drawShape(g, { shape = "server", text = "", inner = "", hue, lead, down }, radius) {
  const state = { "data-shape": shape, "data-lead": Boolean(lead && !down), "data-down": Boolean(down) };
  const body = mark(g, "g", "body", { class: `fl-node ${hueClass(down ? 0 : hue)}`, ...state });
  mark(body, "path", "outline", { d: OUTLINES[shape](radius), class: "fl-node-shape" });
  const isDatabase = shape === "database";
  const lid = { cy: -0.7 * radius, rx: isDatabase ? radius - 1 : 0, ry: 0.3 * radius - 1 };
  mark(body, "ellipse", "lid", { ...lid, class: "fl-node-lid" });

  // The text grows from 12 px to fill the shape.
  const size = clamp(12 * (2 * radius - 8) / widthOf(text, 600), 12, Math.max(12, radius * (inner ? 0.6 : 0.7)));
  const baseline = size * 0.36 + (isDatabase ? radius * 0.25 : 0) - (inner ? 8 : 0);
  centered(body, "text", { x: 0, y: round(baseline), style: `font-size: ${Math.floor(size)}px` }, text, "fl-strong");
  markIf(body, "inner", inner, (group) => centered(group, "text", [0, round(radius * 0.47)], inner));
  const glyph = shape === "server" && text === "" ? SERVER : "";
  mark(body, "path", "glyph", { d: glyph, transform: `scale(${radius / 24})`, class: "fl-node-glyph" });
  const corner = radius * 0.76;
  markIf(body, "down", down, (group) => drawLoss(group, "loss", corner, -corner, clamp(radius * 0.36, 6, 12)));
}

// Adds the boxes of the node and its text to `obstacles`.
function drawNode(g, node, area, obstacles) {
  const inRow = node.column !== undefined;
  const radius = inRow && node.near ? Math.min(area.radius, 27) : area.radius;
  const isTimed = node.timer !== undefined;
  setAttributes(g, { transform: translation(node), "data-spot": `node-${node.name}`, "data-timed": isTimed });
  drawShape(g, node, radius);
  const ring = { r: radius + 3.5, pathLength: 1, display: isTimed ? null : "none" };
  mark(g, "circle", "track", { ...ring, class: "fl-timer-track" });
  const remaining = { "stroke-dasharray": `${clamp(node.timer ?? 0, 0, 1).toFixed(3)} 1`, transform: "rotate(-90)" };
  mark(g, "circle", "timer", { ...ring, ...remaining, class: `fl-timer ${hueClass(inRow ? 0 : node.hue)}` });
  const onRim = `rotate(${inRow ? 0 : -40}) translate(0 ${1 - radius})`;
  mark(g, "path", "crown", { d: node.crown && !node.down ? CROWN : "", transform: onRim, class: "fl-crown" });
  const lines = [node.title, node.note].filter(Boolean);
  const reach = node.shape === "client" ? radius * 0.7 : radius + 8;
  obstacles.push({ ...node, width: 2 * reach, height: 2 * reach });
  markEach(g, "lines", lines, (row, text, i) => {
    const width = widthOf(text, i ? 400 : 600, i ? 12 : 13);
    const x = clamp(node.x, width / 2, area.width - width / 2);
    const y = node.above ? -reach - 5 - (lines.length - 1 - i) * LINE_PX : reach + 14 + i * LINE_PX;
    const font = text === node.title ? "fl-node-title" : "fl-soft";
    centered(row, "text", [round(x - node.x), round(y)], text, `${font} fl-halo`);
    obstacles.push({ x, y: node.y + y - 4, width: width + 6, height: LINE_PX, isLabel: true });
  });
  if (node.press) addPress(g, node.press);
}

function addPress(g, { label, act }) {
  mark(g, "title", "tip", {}, label);
  makePressable(g, "fl-press", label, act);
}

// Returns path data for a barrier between two points.
export function zigzag([from, to]) {
  const length = distance(from, to);
  const count = Math.round(length / 7);
  return line(Array.from({ length: count + 1 }, (_, i) => {
    const { x, y } = between(from, to, i / count);
    const swing = (i % 2 ? 3 : -3) / length;
    return [x - (to.y - from.y) * swing, y + (to.x - from.x) * swing];
  }));
}

// A barrier that's too short for a zigzag is a cross.
function barrierPath([from, to]) {
  const { x, y } = between(from, to, 0.5);
  const length = distance(from, to);
  return length < 24 ? SHAPES.cross(x, y, round(clamp(length / 3, 3.5, 6))) : zigzag([from, to]);
}

// Draws a route (routes.js). Its head is an envelope while it travels, and then an arrowhead or, if it's lost, a cross.
export function drawMessage(g, { start, head, angle, share, lost, hue, dim, trail }) {
  const flying = share < 1;
  const style = { opacity: dim ? 0.4 : null, class: `fl-flight ${hueClass(hue)}` };
  setAttributes(g, { ...style, "data-lost": Boolean(lost && share >= 1) });
  const path = trail ?? line([[start.x, start.y], [head.x, head.y]]);
  mark(g, "path", "trail", { d: path, pathLength: 1, class: "fl-flight-trail" });
  const arrow = lost ? "" : "M-8 -4.5L2 0L-8 4.5z";
  const transform = `${translation(head)} rotate(${flying ? 0 : round(angle)})`;
  mark(g, "path", "head", { d: flying ? ENVELOPE : arrow, transform, class: "fl-flight-head", "data-flying": flying });
  markIf(g, "lost", lost && !flying, (group) => drawLoss(group, "loss", head.x, head.y));
}

// Where the label of a row's barrier goes. It makes way for a client's callout.
function wallLabelPoint([top, foot], { levels, nodes }, says, { narrow, step }) {
  const clientSpeaks = nodes.get(says?.node)?.near;
  if (foot.y > levels.server) return { ...top, y: clientSpeaks && !step.final ? foot.y + 18 : top.y - 18 };
  if (narrow && !clientSpeaks) return { ...top, y: top.y - 14 };
  return { x: top.x + (narrow ? 14 : -14), y: top.y + 17 };
}

// Labels the barriers, then the messages from the longest down. Messages that say the same thing share a label.
function drawLabels(ctx, scene, layout, routes, obstacles) {
  const { barriers, links, columns, levels } = layout;
  const lengthOf = ({ start, end }) => distance(start, end);
  const labelsByKey = new Map();
  const labeled = routes.filter(({ text }) => text).sort((a, b) => lengthOf(b) - lengthOf(a));
  for (const { text, hue, start, end, points } of labeled) {
    const key = `${hue} ${text}`;
    if (!labelsByKey.has(key)) labelsByKey.set(key, { text, hue, points: [] });
    labelsByKey.get(key).points.push(...points ?? [between(start, end, 0.5), between(start, end, 0.3)]);
    obstacles.push({ ...end, width: 24, height: 24 });
  }
  const envelopes = routes.filter(({ share, points, waiting }) => share < 1 && (points || waiting || ctx.arrived));
  for (const { head } of envelopes) obstacles.push({ ...head, width: 26, height: 20 });
  const labels = [...labelsByKey.values()];
  const pointsBy = (ends) => (columns ? [wallLabelPoint(ends, layout, scene.says, ctx)] : ends);
  const oneWayLinks = links.filter(({ oneWay, barrier }) => oneWay && barrier);
  for (const { oneWay, barrier } of oneWayLinks) labels.unshift({ text: oneWay, hue: "failed", points: pointsBy(barrier) });
  const points = barriers.filter((ends) => !oneWayLinks.some(({ barrier }) => barrier === ends)).flatMap(pointsBy);
  if (points.length) labels.unshift({ text: scene.barrier ?? ctx.spec.labels.partition, hue: "failed", points });
  const area = columns ? { ...layout.area, height: levels.height } : layout.area;
  for (const label of labels) label.box = placeLabel(obstacles, label.points, widthOf(label.text, 600) + 14, area);
  markEach(ctx.svg, "labels", labels.filter(({ box }) => box), (g, { text, hue, box }) => {
    setAttributes(g, { transform: translation(box), class: `fl-tag ${hueClass(hue)}` });
    mark(g, "rect", "box", { x: -box.width / 2, y: -LABEL_PX / 2, width: box.width, height: LABEL_PX, rx: 10 });
    centered(g, "text", [0, 4], text, "fl-strong");
  });
}

// The bubble takes the side of its node where it covers the least. It's left out if it would hide a label.
function placeCallout(ctx, { text, tone }, node, routes, obstacles, area) {
  const reach = node.shape === "client" ? area.radius * 0.7 + 6 : area.radius + 9;
  const textPx = LINE_PX * [node.title, node.note].filter(Boolean).length + 3;
  const [up, down] = node.above ? [reach + textPx, reach] : [reach, reach + textPx];
  const tips = [["right", reach, 0], ["left", -reach, 0], ["below", 0, down], ["above", 0, -up]];
  const samples = [0, 0.15, 0.3, 0.45, 0.65, 0.85, 1];
  const arrows = routes.flatMap(({ start, end }) => samples.map((share) => obstacleAt(start, end, share)));
  const stage = { ...area, x: area.width / 2, y: area.height / 2 };
  const candidates = [220, 160, 120, 90].flatMap((width) => tips.map(([side, dx, dy]) => {
    const at = { x: node.x + dx, y: node.y + dy, side, width, tone };
    const box = calloutBox(ctx, text, at);
    const coveredArea = (boxes) => sum(boxes.map((other) => overlap(box, other)));
    const outside = box.width * box.height - overlap(box, stage);
    const penalty = COST.box * coveredArea(obstacles) + COST.arrow * coveredArea(arrows) + COST.outside * outside;
    return { at, box, cost: Math.round(penalty + COST.line * box.lines.length) };
  }));
  const [{ at, box }] = candidates.sort((a, b) => a.cost - b.cost);
  return obstacles.some((other) => other.isLabel && overlap(box, other) > 20) ? null : at;
}

function drawLinks(svg, { links, columns }, hint) {
  const keyOf = ({ from, to, press }) => `${from} ${to} ${Boolean(press)}`;
  marks(svg, "links", links, keyOf, (g, { a, b, cut, barrier, press, path }) => {
    const d = path ? trailOf(path) : line([[a.x, a.y], [b.x, b.y]]);
    const isDown = a.down || b.down;
    // Until it's hovered, a long row shows only the links with their own barrier, and a leader's when the hint is
    // about them.
    const isIdle = columns > 3 && !barrier && (cut || isDown || !(hint && (a.lead || b.lead)));
    mark(g, "path", "target", { d, class: "fl-wire-target" });
    const state = { "data-cut": Boolean(cut || (path && isDown)), "data-barred": Boolean(barrier), "data-idle": isIdle };
    mark(g, "path", "wire", { d, class: "fl-wire", ...state });
    if (press) addPress(g, press);
  });
}

// Places the nodes, links, and barriers. Throughout, `columns` is 0 unless the nodes form a row.
function layOut({ table, ...scene }, { width, narrow }, { height, narrowHeight, row }) {
  const columns = table?.rack ? scene.nodes.filter(({ near }) => !near).length : 0;
  const levels = columns && row.levelsOf(table);
  const tableWidth = table && !narrow && !columns ? clamp(Math.round(width * 0.33), 226, 300) : 0;
  let radius = narrow || scene.nodes.length > 8 ? 20 : 28;
  if (scene.nodes.some((node) => node.inner)) radius += narrow && columns <= 3 ? 7 : 5;
  const area = { width: tableWidth ? width - tableWidth - 16 : width, height, radius };
  if (narrow) area.height = table ? narrowHeight - 6 : narrowHeight;
  const nodes = columns ? row.placeRow(scene.nodes, width / columns, table) : placeNodes(scene.nodes, area);
  const links = (scene.links ?? []).map((link) => (
    { ...link, a: nodes.get(link.from), b: nodes.get(link.to), path: arcOf(link, { nodes, columns, area }) }));
  const walls = columns ? placeRowWalls(links, levels) : placeRingWalls(links, radius);
  placeLinkBarriers(links, columns ? 17 : radius * 1.2);
  const barriers = [...walls, ...links.map(({ barrier }) => barrier).filter(Boolean)];
  return { nodes, links, walls, barriers, columns, levels, area, tableWidth };
}

// Draws the links, messages, nodes, labels, and callout. `obstacles` collects the boxes that later text must avoid.
function drawNetwork(ctx, scene, layout) {
  const { svg } = ctx;
  const { clock, timer, says } = scene;
  const { nodes, barriers, columns, area } = layout;
  const routes = routeMessages(ctx, scene.messages ?? [], layout);
  drawLinks(svg, layout, scene.hint);
  mark(svg, "path", "barriers", { d: barriers.map(barrierPath).join(""), class: "fl-barrier" });
  const arrows = marks(svg, "messages", routes, ({ from, to }, i) => `${i} ${from} ${to}`, drawMessage);
  // Without a timeline to move them, new arrows are animated by the style sheet.
  setAttributes(arrows, { "data-untimed": !ctx.x });

  const clockBox = { x: 0, y: 10, width: clock ? 170 : 0, height: 20 };
  const legendWidth = timer && ctx.narrow && !columns ? 2 * widthOf(timer) + 40 : 0;
  const obstacles = [clockBox, { x: area.width, y: 10, width: legendWidth, height: 20 }];
  const keyOf = ({ name, press }) => `${name} ${Boolean(press)}`;
  marks(svg, "nodes", [...nodes.values()], keyOf, (g, node) => drawNode(g, node, area, obstacles));
  for (const [from, to] of barriers) obstacles.push(...indices(9).map((eighth) => obstacleAt(from, to, eighth / 8)));
  // A row draws its own callout.
  const speaker = !columns && nodes.get(says?.node);
  const bubble = speaker && placeCallout(ctx, says, speaker, routes, obstacles, area);
  if (bubble) obstacles.push(calloutBox(ctx, says.text, bubble));
  drawLabels(ctx, scene, layout, routes, obstacles);
  callout(ctx, svg, "says", bubble && says.text, bubble);
}

// Draws the clock, the legend for the timers' rings, and the hint.
function drawCaptions(ctx, { nodes, clock = "", hint = "", timer }, { columns, area }) {
  const { svg, narrow, width, height } = ctx;
  const flushRight = { x: width, "text-anchor": "end" };
  const clockPlace = columns ? flushRight : { x: 0, "text-anchor": null };
  mark(svg, "text", "clock", { ...clockPlace, y: 14, class: "fl-soft" }, clock);
  const showsLegend = timer && !(columns && hint) && nodes.some((node) => node.timer !== undefined);
  markIf(svg, "key", showsLegend, (g) => {
    setAttributes(g, { transform: narrow && !columns ? null : translation({ x: width - area.width, y: height - 16 }) });
    const ring = SHAPES.dot(area.width - widthOf(timer) - 13, 10, 6);
    mark(g, "path", "ring", { d: ring, class: "fl-timer fl-hue-0", "stroke-dasharray": "27 20" });
    rightAligned(g, "name", { x: area.width, y: 14, class: "fl-soft" }, timer);
  });
  const hintPlace = columns && !narrow ? flushRight : { x: columns ? null : 0, "text-anchor": null };
  mark(svg, "text", "hint", { ...hintPlace, y: height - 3, class: "fl-soft" }, hint);
}

// `height` and `narrowHeight` size the area for the nodes. A table with a `rack` needs `row`, the functions of rack.js.
// They're passed in so that other pages don't have to embed that module.
export function clusterView(sceneOf, { height = 372, narrowHeight = 300, row } = {}) {
  return {
    cursor: false,
    height(_width, view, ctx) {
      if (view.cluster?.table?.rack) return row.levelsOf(view.cluster.table).height + (ctx.narrow ? HINT_PX : 0);
      return HINT_PX + (ctx.narrow ? narrowHeight + tableHeight(sceneOf(view, ctx).table, rowHeight(ctx)) : height);
    },
    tick(view, ctx) {
      const scene = sceneOf(view, ctx);
      const { table, says = ctx.arrived && ctx.step?.says } = scene;
      const layout = layOut(scene, ctx, { height, narrowHeight, row });
      const { nodes, columns, tableWidth } = layout;
      marks(ctx.svg, "rack", columns ? [table] : [], ({ rack }) => Boolean(rack.reigns), (g) =>
        row.drawRack(g, { ...table, columns }, nodes, says, ctx));
      drawNetwork(ctx, { ...scene, says }, layout);
      markIf(ctx.svg, "table", table && !columns, (g) => {
        // The table goes below the nodes in a narrow panel, and otherwise beside them.
        const width = tableWidth || ctx.width;
        const pitch = Math.min(rowHeight(ctx), ctx.narrow ? Infinity : (height - TABLE_FRAME_PX) / table.rows.length);
        const y = ctx.narrow ? narrowHeight : (height - tableHeight(table, pitch)) / 2;
        setAttributes(g, { transform: translation({ x: ctx.width - width, y }) });
        drawTable(g, table, width, pitch);
      });
      drawCaptions(ctx, scene, layout);
    },
  };
}

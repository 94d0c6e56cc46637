// Draws the bank's channels, connection pools, services, and database servers. `now` is the state at the cursor.

import { centered, drawPath, drawRect, measure, rightAligned, sayNumber, shownIf, textAt, tooltip } from "../kit/shorthands.js";
import { fitting, line as pathThrough, makePressable, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";

const ROW = 27;
const LINE_HEIGHT = 22;
const POOL_WIDTH = 82;
const GAP = 8;
const PX_PER_S = 2;  // the speed of the moving dashes, per simulated second
export const FULL_SHARE = 0.98;  // a pool counts as exhausted from this share of its connections

// Servers and services are to the right of the workloads, or below them in a narrow panel. `left` is where they
// begin, and the y coordinates are relative to the top of the map.
export const mapLayout = ({ narrow, width }) => (narrow
  ? { pool: width - POOL_WIDTH - 36, left: 1, services: 7 * ROW + 18, regions: 7 * ROW + 110, height: 11 * ROW + 106 }
  : { pool: 174, left: 280, services: 4 * ROW, regions: 0, height: 7 * ROW });

// The value at `second` of a time series stored as [second, value, second, value, ...].
export const valueAt = (series, second) => series.findLast((_value, i) => i % 2 && series[i - 1] <= second) ?? series[1];
const compactNumber = (ctx, n) => n.toLocaleString(ctx.spec.language, { notation: "compact", maximumSignificantDigits: 2 });
const boxClass = (down) => (down ? "fl-bank-box fl-bank-down" : "fl-bank-box");

// Makes `node` a button that injects a fault of this kind at the cursor, or removes the active one.
function makeFaultToggle(node, kind, ctx, now) {
  const { faults } = ctx.params;
  const activeFault = now.faults.find((fault) => fault.kind === kind);
  node.flClass = "fl-press fl-told";
  const atLimit = !activeFault && faults.length >= ctx.words.faults_max;
  makePressable(node, "", ctx.say(ctx.words.press, { what: ctx.words.kinds[kind] }), () => {
    if (activeFault) ctx.set("faults", faults.filter((fault) => fault !== activeFault));
    else addFault(ctx, kind);
    ctx.redraw();
  }, { pressed: Boolean(activeFault), disabled: !ctx.revealed || Boolean(ctx.spec.recorded) || atLimit });
}

export function addFault(ctx, kind) {
  const { words, params, time } = ctx;
  const at_s = Math.min(Math.round(time / words.step_s) * words.step_s, ctx.spec.time.end_s - words.step_s);
  const for_s = words.lengths_s[kind];
  ctx.set("faults", [...params.faults, for_s ? { kind, at_s, for_s } : { kind, at_s }]);
}

function groupedByPool(lines) {
  const names = Object.keys(lines);
  const poolOrder = (name) => names.findIndex((other) => lines[other].pool === lines[name].pool);
  return names.toSorted((a, b) => poolOrder(a) - poolOrder(b));
}

function drawChannel(g, ctx, now, name, line, y) {
  const { pool } = mapLayout(ctx);
  const width = pool - 19;
  const served = valueAt(line.served, now.second);
  const rate = valueAt(line.per_s, now.second);
  const down = served < ctx.words.good;
  const multiple = Math.round(rate / valueAt(line.per_s, 0));
  const title = `${ctx.words.lines[name]}${multiple > 1 ? `\u2009×${multiple}` : ""}`;
  const percent = sayNumber(ctx, ctx.words.percent, 100 * served);
  // Drop the ✗ if it doesn't fit. The cross on the flow line shows the failure too.
  const showsCross = down && widthOf(title) + measure.bold(`✗ ${percent}`) < width - 14;
  drawRect(g, "box", { x: 1, y: y + 2, width, height: LINE_HEIGHT, rx: 4 }, boxClass(down));
  textAt(g, "name", [7, y + 17], title, "fl-halo");
  rightAligned(g, "served", [width - 4, y + 17], showsCross ? `✗ ${percent}` : percent, "fl-strong fl-halo");
  const [from, to] = [width + 2, pool - 2];
  drawFlow(g, "flow", [[from, y + 13], [served < 0.05 ? to - 10 : to, y + 13]], Math.min(7, 1.2 + Math.sqrt(rate) / 14), now);
  drawPath(g, "refused", SHAPES.cross(to - 5, y + 13, 4), "fl-shape-failed", shownIf(down));
}

// A dashed line that moves with simulated time. Its dash pattern repeats every 12 px.
function drawFlow(parent, key, points, width, now, hidden = false) {
  const stroke = { "stroke-width": round(width), "stroke-dashoffset": hidden ? 0 : round(-(now.time * PX_PER_S) % 12) };
  drawPath(parent, key, pathThrough(points), "fl-bank-flow", { ...stroke, ...shownIf(!hidden) });
}

function drawPool(g, ctx, now, pool, y, height) {
  const { words, say } = ctx;
  const used = valueAt(pool.used, now.second);
  const waiting = valueAt(pool.waiting, now.second);
  const full = used >= FULL_SHARE * pool.size;
  const x = mapLayout(ctx).pool;
  const middle = x + POOL_WIDTH / 2;
  drawRect(g, "box", { x, y: y + 2, width: POOL_WIDTH, height: height - 5, rx: 4 }, boxClass(full));
  const share = Math.min(1, used / pool.size);
  const tall = height > 2 * ROW;
  const inner = height - 7;
  const fill = tall
    ? { y: round(y + 3 + inner * (1 - share)), height: round(inner * share), width: POOL_WIDTH - 2 }
    : { y: y + 3, height: inner, width: round((POOL_WIDTH - 2) * share) };
  drawRect(g, "used", { x: x + 1, ...fill, rx: 3 }, "fl-bank-used");
  const usage = say(words.used, { n: used, all: pool.size });
  const queue = waiting ? say(words.wait, { n: compactNumber(ctx, waiting) }) : "";
  const lines = tall ? [words.connections, usage, queue] : [usage];
  const baseline = (i) => round(y + height / 2 + 3.5 + (i - (lines.length - 1) / 2) * 18);
  lines.forEach((text, i) => centered(g, `line${i}`, [middle, baseline(i)], text, text === usage ? "fl-halo fl-strong" : "fl-halo"));
  tooltip(g, `${usage}, ${say(words.wait, { n: ctx.number(waiting) })}`);
}

function drawServer(g, ctx, now, { place, x, y, width }) {
  const { words, view } = ctx;
  const state = valueAt(view.servers[place], now.second);
  const isPrimary = state === "leads" || state === "second";
  const down = state === "dead" || state === "silent";
  drawRect(g, "box", { x, y, width, height: 50, rx: 5 }, boxClass(down || state === "second") + (isPrimary ? " fl-bank-leads" : ""));
  const lag = state === "follows" && view.bank.lag_s[place] ? valueAt(view.bank.lag_s[place], now.second) : null;
  let lagText = "";
  if (lag !== null) lagText = lag ? ctx.say(words.behind, { n: lag }) : words.current;
  centered(g, "state", [x + width / 2, y + (lagText ? 22 : 30)], `${down ? "✗ " : ""}${words.servers[state]}`, "fl-strong fl-halo");
  centered(g, "lag", [x + width / 2, y + 39], lagText, "fl-soft fl-halo");
}

function drawRegions(g, ctx, now, top) {
  const { words, width } = ctx;
  const { left } = mapLayout(ctx);
  const west = width - 106;
  const east = west - 24;
  const height = 4 * ROW - 8;
  const failing = (kind) => now.faults.some((fault) => fault.kind === kind);
  const frames = [["east", "us-east-1", left, east - left, failing("region")], ["west", "us-west-2", west, width - west - 1, false]];
  for (const [key, name, x, boxWidth, lost] of frames) {
    const frame = mark(g, "g", key);
    drawRect(frame, "frame", { x, y: top + 2, width: boxWidth, height, rx: 6 }, `fl-bank-region${lost ? " fl-bank-down" : ""}`);
    textAt(frame, "name", [x + 8, top + 18], lost ? `✗ ${words.kinds.region}` : name, lost ? "fl-strong" : "fl-soft");
  }
  makeFaultToggle(mark(g, "g", "east"), "region", ctx, now);
  const half = (east - left - 3 * GAP) / 2;
  const y = top + 30;
  const places = [["here", left + GAP, half], ["zone", left + 2 * GAP + half, half], ["region", west + GAP - 1, width - west - 2 * GAP + 1]];
  marks(g, "servers", places, ([place]) => `${place} ${place === now.leader}`, (group, [place, x, boxWidth]) => {
    drawServer(group, ctx, now, { place, x, y, width: boxWidth });
    if (place === now.leader) makeFaultToggle(group, "database", ctx, now);
  });
  const cable = mark(g, "g", "cable");
  drawRect(cable, "target", { x: east, y: top + 2, width: west - east, height }, "fl-target");
  mark(cable, "line", "line", { x1: east - GAP, x2: west + GAP, y1: y + 25, y2: y + 25, class: "fl-bank-cable" });
  drawPath(cable, "cross", SHAPES.cross(east + 12, y + 25, 6), "fl-shape-failed", shownIf(failing("cut")));
  makeFaultToggle(cable, "cut", ctx, now);
  return Object.fromEntries(places.map(([place, x, boxWidth]) => [place, { x, width: boxWidth }]));
}

// The points of the line from the pools to the primary. It goes around any servers in between.
function routeToPrimary({ x, width }, from, top, ctx) {
  const { left, regions } = mapLayout(ctx);
  const y = top + 2 * ROW + 1;
  if (ctx.narrow) {
    const [edge, above, entry] = [ctx.width - 4, top + regions - 8, x + width - 12];
    return [[from, y], [edge, y], [edge, above], [entry, above], [entry, top + regions + 28]];
  }
  if (x === left + GAP) return [[from, y], [x - 2, y]];
  const [below, middle] = [top + 91, x + width / 2];
  return [[from, below], [middle, below], [middle, top + 82]];
}

const BREAKERS = { closed: ["dot", "fl-shape-ok"], open: ["box", "fl-bank-open"], none: ["dot", "fl-bank-none"] };

// A service's box: its name or active fault, its circuit breaker's state, and its backlog.
function drawService(g, { words }, fault, { x, y, width, name, breaker, note }) {
  drawRect(g, "box", { x, y, width, height: 35, rx: 5 }, boxClass(fault));
  // The headline names the fault too, so a name that's too long for the box gives way to the service's.
  const titles = fault ? [`✗ ${words.kinds[fault.kind]}`, `✗ ${words.services[name]}`] : [words.services[name]];
  const title = titles.find((text) => measure.bold(text) <= width - 10) ?? fitting(titles.at(-1), width - 10, 600);
  textAt(g, "name", [x + 8, y + 14], title, "fl-strong fl-halo");
  const [shape, className] = BREAKERS[breaker] ?? [];
  drawPath(g, "breaker", shape ? SHAPES[shape](x + 13, y + 25, 4) : "", className);
  // The icon already shows the breaker's state, so if only one part fits, keep the backlog.
  const room = width - (shape ? 24 : 12);
  const caption = [note.join(", "), note.at(-1)].find((text) => widthOf(text) <= room) ?? fitting(note.at(-1), room);
  textAt(g, "state", [x + (shape ? 22 : 8), y + 29], caption, "fl-soft fl-halo");
}

// Each downstream service's state at the cursor. `kinds` are the faults that can hit it.
function servicesAt(ctx, now) {
  const { words, view: { bank } } = ctx;
  const current = (series) => valueAt(series, now.second);
  const backlog = (n, text = words.wait) => (n ? ctx.say(text, { n: compactNumber(ctx, n) }) : "");
  const breakerState = ({ breaker, open }) => {
    if (!breaker) return "none";
    return current(open) ? "open" : "closed";
  };
  const nonEmpty = (...parts) => parts.filter(Boolean);
  const { fraud, bureau } = bank.services;
  const [paused, unpaid, deferred, unreported] = [bank.held, bank.unpaid, bank.later, bank.unreported].map(current);
  const fraudBacklog = deferred ? backlog(deferred, words.later) : backlog(current(fraud.waiting));
  const processorNote = nonEmpty(paused ? words.held : words.sends, unpaid > 5000 ? backlog(unpaid) : "");
  return [
    { name: "fraud", kinds: ["slow fraud"], breaker: breakerState(fraud), note: nonEmpty(words[breakerState(fraud)], fraudBacklog) },
    { name: "processor", kinds: ["silence", "errors"], breaker: paused ? "open" : "closed", note: processorNote },
    { name: "bureau", kinds: ["slow bureau"], breaker: breakerState(bureau), note: nonEmpty(words[breakerState(bureau)], backlog(current(bureau.waiting))) },
    { name: "regulator", kinds: [], breaker: "", note: [backlog(unreported, words.unreported) || words.current] },
  ];
}

function drawServices(g, ctx, now, top) {
  const { left } = mapLayout(ctx);
  const [gap, margin] = ctx.narrow ? [4, 9] : [GAP, 1];
  const width = (ctx.width - left - gap - margin) / 2;
  // The fraud check and the credit bureau are wired to the pools, so they get the nearest cells.
  const cells = ctx.narrow ? [1, 2, 0, 3] : [0, 1, 2, 3];
  servicesAt(ctx, now).forEach((service, i) => {
    const box = { x: left + (cells[i] % 2) * (width + gap), y: top + Math.floor(cells[i] / 2) * 39, width };
    const fault = now.faults.find(({ kind }) => service.kinds.includes(kind));
    const node = mark(g, "g", service.name);
    drawService(node, ctx, fault, { ...service, ...box });
    if (service.kinds.length) makeFaultToggle(node, fault?.kind ?? service.kinds[0], ctx, now);
  });
}

export function drawMap(ctx, top, now) {
  const { svg, view: { bank } } = ctx;
  const g = mark(svg, "g", "map");
  const names = groupedByPool(bank.lines);
  const rowY = (name) => top + names.indexOf(name) * ROW;
  const layout = mapLayout(ctx);
  const [end, services] = [layout.pool + POOL_WIDTH + 2, top + layout.services];
  const [payments, credit] = [rowY("payments") + 13, rowY("credit") + 13];
  const [toFraud, toBureau] = ctx.narrow
    ? [[[end + 15, payments], [end + 15, services]], [[end + 6, credit], [end + 6, services - 11], [80, services - 11], [80, services]]]
    : [[[layout.left - 2, services + 17]], [[layout.left - 2, services + 56]]];
  drawFlow(g, "to-fraud", [[end, payments], ...toFraud], 3, now);
  drawFlow(g, "to-bureau", [[end, credit], ...toBureau], 1.5, now);
  marks(g, "lines", names, String, (group, name) => {
    drawChannel(group, ctx, now, name, bank.lines[name], rowY(name));
    if (name === "mobile") makeFaultToggle(group, "surge", ctx, now);
  });
  const pools = Object.entries(bank.pools).filter(([name]) => names.some((line) => bank.lines[line].pool === name));
  marks(g, "pools", pools, ([name]) => name, (group, [name, pool]) => {
    const channels = names.filter((line) => bank.lines[line].pool === name);
    drawPool(group, ctx, now, pool, rowY(channels[0]), channels.length * ROW);
  });
  const boxes = drawRegions(mark(g, "g", "regions"), ctx, now, top + layout.regions);
  const primaryDown = valueAt(ctx.view.servers[now.leader], now.second) !== "leads";
  drawFlow(g, "to-primary", routeToPrimary(boxes[now.leader], end, top, ctx), 6, now, primaryDown);
  drawServices(mark(g, "g", "services"), ctx, now, services);
}


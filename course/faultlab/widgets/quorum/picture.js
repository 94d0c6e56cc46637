// Draws the write and read quorums over `view.nodes`. The second view charts how often reads are fresh (`view.chart`).

import { between } from "../kit/cluster/layout.js";
import { drawLoss, drawMessage, drawShape } from "../kit/cluster/view.js";
import { angleOf, centered, drawPath, drawRect, firstFit, groupAt, headingFont, labelFont, markIf,
  measure, moveTo, remember, ROOMY_PX, textAt, toneOf, vLine } from "../kit/shorthands.js";
import { axisX, axisY, clamp, line, makePressable, mark, marks, paragraph, round, scale, setAttributes, SHAPES } from "../kit/drawing.js";

const ROWS = { write: 0, nodes: 172, read: 316, client: 56, foot: 372 };  // y coordinates
const CHART = { left: 44, right: 14, top: 30, bottom: 266, keys: 322 };
const SAMPLE_PX = 208;  // the width of the sampled reads, beside the replicas

// The buttons act on the selected node, `ctx.chosen`, which is browser-only state.
function actions(view, ctx) {
  const { words, say } = ctx;
  const { name: at, down } = view.nodes.find((node) => node.name === ctx.chosen) ?? view.nodes[0];
  const button = (key, text) => ({ key, text, label: `${at}: ${text}`, disabled: view.full, act: () => ctx.add({ do: key, at }) });
  const power = down ? button("up", words.up) : button("down", words.down);
  return [
    { key: "node", title: say(words.at, { at }) },
    { key: "do", buttons: [button("write", words.write), button("read", words.read), power] },
    { key: "time", buttons: [{ ...button("wait", words.wait), label: words.wait }] },
  ];
}

// A node's frame and tag for the write quorum (`i` is 0) or the read quorum (1), dashed if it's the node's second.
function drawMembership(g, i, { quorum, dashed }, { x, radius, pitch }, { words, view }) {
  const isComplete = quorum.length >= [view.w, view.r][i];
  const label = firstFit([isComplete && words.quorums[i], words.sets[i]], pitch - 14) || "WR"[i];
  const frame = { x: x - radius * 1.32, y: ROWS.nodes - radius - 14, width: radius * 2.64, height: 2 * radius + 49, rx: 14 };
  drawRect(g, "frame", { ...frame, "stroke-dasharray": dashed && "10" }, `fl-quorum-set fl-hue-${i + 1}`);
  const halfWidth = measure.bold(label) / 2 + 7;
  const tag = groupAt(g, "tag", x, i ? frame.y + frame.height : frame.y - 9, { class: `fl-tag fl-hue-${i + 1}` });
  drawRect(tag, "box", { x: -halfWidth, y: -9, width: 2 * halfWidth, height: 18, rx: 9 });
  centered(tag, "name", { y: 4 }, label, "fl-strong");
}

// The wire between a client and a replica. If `shown`, a message has traveled the fraction `share` of it.
function drawWire(g, { start, end, shown, share, hue }, isReplica) {
  drawPath(g, "wire", isReplica ? line([[start.x, start.y], [end.x, end.y]]) : "", "fl-quorum-slow");
  if (shown) drawMessage(mark(g, "g", "message"), { start, head: between(start, end, share), angle: angleOf(start, end), share, hue });
}

function drawNode(g, node, { x, middle, radius, pitch }, calls, ctx) {
  const { words, say, simple, narrow } = ctx;
  const quorums = ["write", "read"].map((kind) => calls.findLast((call) => call.do === kind)?.quorum);
  const inQuorum = quorums.map((quorum) => quorum?.includes(node.name));
  marks(g, "sets", [0, 1].filter((i) => inQuorum[i]), String, (set, i) =>
    drawMembership(set, i, { quorum: quorums[i], dashed: i > 0 && inQuorum[0] }, { x, radius, pitch }, ctx));
  const icon = groupAt(g, "press", x, ROWS.nodes, { "data-written": inQuorum[0] });
  const hasValue = node.value !== null;
  const age = hasValue ? words.new : words.old;
  const valueText = ctx.view.sample && simple ? age : String(node.value ?? "∅");
  drawShape(icon, { shape: "database", text: valueText, down: node.down, lead: hasValue, hue: Number(hasValue) }, radius);
  const role = node.place ? say(words.replica, { n: node.place }) : words.other;
  let note = node.place || narrow ? "" : role;
  if (node.in_write && node.in_read) note = words.both;
  if (node.hints?.length) note = `${narrow ? "✉" : words.hint} ${node.hints.join(", ")}`;
  if (ctx.step?.node === node.name) note = ctx.step.says;
  const nameY = ROWS.nodes + radius + 17;
  centered(g, "name", [x, nameY], node.name, "fl-big");
  centered(g, "note", [clamp(x, measure.bold(note) / 2, ctx.width - measure.bold(note) / 2), nameY + 42], note, ctx.step?.node && "fl-strong");
  const clientX = middle + (x - middle) / 8;
  const [writeGap, readGap] = [inQuorum[0] ? 35 : 5, inQuorum[1] ? 28 : 6];  // room for the quorums' tags
  const write = {
    start: { x: clientX, y: ROWS.client + 6 }, end: { x, y: ROWS.nodes - radius - writeGap },
    shown: node.in_write || node.sent, share: node.sent && !hasValue ? 0.6 : 1, hue: 1,
  };
  const reply = { start: { x, y: nameY + (note ? 50 : readGap) }, end: { x: clientX, y: ROWS.read - 4 }, shown: node.in_read, share: 1, hue: node.stale ? "failed" : 2 };
  const request = { start: reply.end, end: reply.start, shown: true, share: 0.6, hue: 0 };
  const read = node.sent && quorums[1] && !node.in_read ? request : reply;
  marks(g, "ways", [write, read], ({ shown }, i) => `${i} ${shown}`, (group, wire) => drawWire(group, wire, node.place));
  if (simple) return;
  const label = say(words.node, { name: node.name, what: node.down ? `${role}, ${words.is_down}` : role });
  const pressed = node.name === (ctx.chosen ?? ctx.view.nodes[0].name);
  makePressable(icon, "fl-press fl-quorum-pick", label, () => remember(ctx, { chosen: node.name }), { pressed });
}

function drawClient(g, kind, scene, ctx) {
  const call = scene.calls.findLast((call) => call.do === kind);
  const succeeded = call?.answered && (kind === "write" || call.value !== null);
  const className = labelFont(ctx);
  drawShape(groupAt(g, "person", 0, 30), { shape: "client", hue: kind === "write" ? 1 : 2 }, ctx.narrow ? 32 : 40);
  const title = ctx.say(ctx.words[`${kind}_set`], scene).replace(/(\d) (\S+) /, "$1\u00a0$2\u00a0");
  paragraph(mark(g, "g", "title", { "text-anchor": "end" }), "text", title, { x: -32, y: 32, width: ctx.width < ROOMY_PX ? 100 : 140, className });
  marks(g, "result", call ? [call.result] : [], (text) => text + scene.shown?.length, (group, text) =>
    textAt(group, "text", { x: 32, y: 32, "data-effect": true }, text, `${className} ${toneOf(succeeded)}`));
}

// A dot for each sampled read. Until the tally, only the examples `shown` so far have a color.
function drawSample(g, { tried: results, shown = [] }, ctx) {
  const sample = results ?? ctx.view.sample.map((_stale, i) => shown[i] ?? null);
  const staleCount = results?.filter(Boolean).length;
  const [left, top, columns] = ctx.narrow ? [0, ROWS.foot + 10, 27] : [ctx.width - SAMPLE_PX, 34, 8];
  const pitch = (ctx.width - left - 28) / columns;
  ctx.grow(top + 82);
  textAt(g, "title", [left + 16, top + 25], ctx.words.stale, headingFont(ctx));
  const place = ctx.narrow ? [ctx.width - 16, top + 28, "end"] : [left + 16, top + 60, "start"];
  const tally = ctx.say(ctx.words.tally, { n: staleCount ?? "?", all: sample.length });
  textAt(g, "count", place, tally, `fl-huge ${results ? toneOf(!staleCount) : "fl-soft"}`);
  marks(g, "reads", sample, (stale, i) => `${i} ${stale}`, (group, stale, i) => {
    const x = left + 14 + (i % columns + 0.5) * pitch;
    const y = top + (ctx.narrow ? 52 : 92) + Math.floor(i / columns) * (ctx.narrow ? 12 : pitch);
    const style = { "data-effect": stale === false && !results, class: `fl-quorum-try fl-hue-${stale === null ? 0 : "ok"}` };
    if (stale) drawLoss(mark(group, "g", "stale", { "data-effect": !results }), "loss", x, y, pitch * 0.46);
    else mark(group, "circle", "fresh", { cx: x, cy: y, r: pitch * 0.29, ...style });
  });
}

function drawQuorums(view, ctx) {
  const { svg, step, revealed, narrow, simple } = ctx;
  const blank = { ...view, calls: [], nodes: view.nodes.map(({ name, place }) => ({ name, place, value: null })) };
  const scene = revealed ? { ...view, ...step } : blank;
  const sample = (step || (simple && !narrow)) && view.sample;
  const storesHints = (i) => revealed && view.guide.some(({ nodes }) => nodes[i]?.hints?.length);
  const nodes = scene.nodes.filter((node, i) => node.place || !simple || storesHints(i));
  const middle = (ctx.width - (sample && !narrow ? SAMPLE_PX : 0)) / 2;
  const pitch = Math.min(216, 2 * middle / nodes.length * (narrow || !sample ? 1 : 1.06));
  const placeOf = (i) => ({ x: round(middle + (i - (nodes.length - 1) / 2) * pitch), middle, pitch, radius: Math.min(narrow ? 34 : 40, pitch * 0.36) });
  const keyOf = ({ name }) => `${name} ${simple} ${step?.shown?.length}`;
  const group = marks(svg, "nodes", nodes, keyOf, (g, node, i) => drawNode(g, node, placeOf(i), scene.calls, ctx));
  setAttributes(group, { "data-untimed": true });
  marks(svg, "clients", ["write", "read"], String, (g, kind) => {
    moveTo(g, middle, ROWS[kind]);
    drawClient(g, kind, scene, ctx);
  });
  markIf(svg, "sample", sample, (g) => drawSample(g, step ?? {}, ctx));
  centered(svg, "verdict", [middle, ROWS.foot + 17], simple ? "" : ctx.words[view.linearizable], "fl-node-title fl-answer");
}

function drawChart({ chart }, ctx) {
  const [left, right] = [CHART.left, ctx.width - CHART.right];
  const x = scale(0, chart.end_ms, left, right);
  const y = scale(0, 1, CHART.bottom, CHART.top);
  axisX(ctx.svg, "x", x, { y: CHART.bottom, label: ctx.words.after });
  const format = (fraction) => `${ctx.number(fraction * 100)}%`;
  axisY(ctx.svg, "y", y, { x: left, label: ctx.words.fresh, values: [0, 0.25, 0.5, 0.75, 1], format, grid: right - left });
  const answer = mark(ctx.svg, "g", "answer", { class: "fl-answer" });
  drawPath(answer, "bound", line([[left, y(chart.bound)], [right, y(chart.bound)]]), "fl-quorum-bound");
  drawPath(answer, "wars", line(chart.curve.map(([t, fraction]) => [x(t), y(fraction)])), "fl-quorum-wars");
  drawPath(answer, "now", vLine(round(x(ctx.params.t)), CHART.top, CHART.bottom), "fl-quorum-cursor");
  const measuredX = round(x(chart.t_ms));
  const [low, high] = [round(y(chart.low)), round(y(chart.high))];
  drawPath(answer, "range", `M${measuredX} ${low}V${high}M${measuredX - 5} ${low}h10M${measuredX - 5} ${high}h10`, "fl-quorum-range");
  drawPath(answer, "point", SHAPES.dot(measuredX, y(chart.fresh), 5), "fl-quorum-point");
  const keys = [["measured", "point", chart.fresh], ["wars", "wars", chart.wars], ["bound", "bound", chart.bound]];
  marks(answer, "keys", keys, ([key]) => key, (g, [key, style, fraction], i) => {
    const rowY = CHART.keys + i * 19;
    drawPath(g, "sign", key === "measured" ? SHAPES.dot(left + 10, rowY - 4, 5) : `M${left - 4} ${rowY - 4}h28`, `fl-quorum-${style}`);
    textAt(g, "text", [left + 32, rowY], `${ctx.words[key]}: ${format(fraction)}`);
  });
}

export const picture = {
  actions,
  views: { run: { height: (_width, _view, ctx) => ROWS.foot + (ctx.simple ? 0 : 20), draw: drawQuorums }, chart: { height: 372, draw: drawChart } },
  restart(ctx) { ctx.chosen = null; },
};

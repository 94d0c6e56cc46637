// Draws `view.cap` in the trace player: a row per node with its value and its client's calls, and partitions between the rows.
// With `spec.plain`, the nodes are on two coasts, and quorums and version tags are hidden.

import { callout } from "../kit/callout.js";
import { drawMessage, drawShape } from "../kit/cluster/view.js";
import { angleOf, centered, drawRect, groupAt, indices, markEach, markIf, moveTo, overriding, textAt, toneOf } from "../kit/shorthands.js";
import { fill, html, marks, setAttributes } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/cluster.js";
import { addAtCursor, nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { makeRows } from "../kit/player/rows.js";
import { statusAt } from "../kit/player/trace.js";
import { sign } from "../kit/player/signs.js";
import { drawCalls, drawLegendBar } from "./calls.js";
import { drawPartitions, labelPartitions } from "./cut.js";

const SETTLE_S = 4;  // time for a write to replicate before the run ends
const RIVAL_OFFSET = 138;  // from the middle of the picture to each of two conflicting writes
// `margin` is the room for a client on each side of the cluster, and `coastGap` is half the gap between the coasts.
const WIDE = { margin: 152, coastGap: 38, coastOverhang: -4 };
const NARROW = { margin: 0, coastGap: 10, coastOverhang: 120 };

function nodeSummary(player, nodeIndex) {
  const { words, spec } = player.ctx;
  const isCurrent = ([event, node]) => node === nodeIndex && event <= player.index;
  const [, , value, tag] = player.view.cap.held.findLast(isCurrent) ?? [0, nodeIndex, "∅", ""];
  const status = statusAt(player.trace, nodeIndex, player.index);
  if (spec.plain) return { title: fill(words.holds, { value }), lines: [words.sides[nodeIndex]] };
  const sides = player.view.cap.sides.findLast(([event]) => event <= player.index)?.[1];
  const side = status === "up" ? words[sides?.[player.trace.nodes[nodeIndex]] ?? "whole"] : player.words[`sign_${status}`];
  if (!player.view.cap.shows_values) return { title: "x = ?", lines: [words.unknown, side] };
  return { title: fill(words.holds, { value }), lines: [tag ? fill(words.tag, { tag }) : words.no_tag, side] };
}

const makeRun = () => makeRows({
  head: 10,
  row: 82,
  narrowRow: 88,  // the labels of calls stack up in a short lane
  across: labelPartitions,
  namesCuts: false,
  side: nodeSummary,
  told(player, nodeIndex) {
    const { title, lines } = nodeSummary(player, nodeIndex);
    return fill(player.ctx.words.state, { node: player.trace.nodes[nodeIndex], held: title, side: lines.at(-1) });
  },
  lane: drawCalls,
  over: drawPartitions,
});

function requestControls(_view, ctx) {
  const { player, words, params } = ctx;
  if (player.trace.nodes[player.target]) player.chosenNode = player.trace.nodes[player.target];
  const node = player.trace.nodes.includes(player.chosenNode) ? player.chosenNode : player.trace.nodes[0];
  const value = Math.max(0, ...params.ops.map((op) => op.value ?? 0)) + 1;
  const t = ctx.number(nowOf(player), 2, true);
  const disabled = params.ops.length >= words.ops_max;
  // The plain panel has no fault controls, so it needs its own node picker.
  const nodePicker = {
    key: "node", label: words.ask, options: player.trace.nodes.map((name, i) => [String(i), name]),
    value: String(player.trace.nodes.indexOf(node)), choose: player.selectNode.bind(player),
  };
  const button = (key, text, label, op) => ({ key, text, label, disabled, act: () => addAtCursor(player, "ops", { node, ...op }) });
  const write = button("write", fill(words.write, { value }), fill(words.write_at, { t, node, value }), { do: "write", value });
  const read = button("read", words.read, fill(words.read_at, { t, node }), { do: "read" });
  return [...(ctx.spec.plain ? [nodePicker] : []), { key: "calls", buttons: [write, read] }];
}

const planned = (ctx) => ctx.params.ops.map((op, i) => ({
  at_s: op.at_s,
  text: fill(ctx.words[`asked_${op.do}`], { t: ctx.number(op.at_s, 2, true), node: op.node, value: op.value }),
  remove: () => ctx.set("ops", ctx.params.ops.filter((_, k) => k !== i)),
}));

// A client: its latest request, the result, and a slot for each required acknowledgment.
function drawClient(g, side, request, width, { words, narrow, player: { index, trace }, ...ctx }) {
  const drawText = (key, y, text, style, extra) => centered(g, key, { x: width / 2, y, ...extra }, text || "", style);
  const done = request?.end >= 0 && request.end <= index;
  // While one client is blocked, only its own acknowledgments matter.
  const acks = done && ctx.step?.blocked ? null : request?.acks?.filter(([event]) => event <= index);
  const slots = indices(acks ? Math.floor(trace.nodes.length / 2) + 1 : 0).map((i) => acks[i]?.[1]);
  const [top, pitch] = narrow ? [25, 18] : [98, 24];
  const lost = index >= (request?.lost ?? Infinity);
  const blocked = ctx.revealed && ctx.arrived && ctx.step?.blocked?.[0] === request?.node && ctx.step?.blocked?.[1];
  const verdict = lost ? words.card.lost : blocked;
  drawShape(groupAt(g, "person", width / 2, narrow ? -6 : 50), { shape: "client", hue: side + 1, lead: true }, narrow ? 22 : 42);
  drawText("name", top, words.clients[side], "fl-big");
  drawText("asked", top + pitch, request?.asked, narrow ? "fl-node-title" : "fl-big", { "text-decoration": lost && "line-through" });
  const result = done ? request.result : ctx.revealed && request && words.card.waiting;
  drawText("result", top + 2 * pitch, !(acks && verdict) && result, `fl-node-title ${done && !lost ? toneOf(request.good) : "fl-soft"}`);
  const quorumText = acks && fill(words.acks, { node: request.node, n: slots.length, all: trace.nodes.length });
  drawText("count", narrow ? top + 3.2 * pitch : -44, quorumText, narrow ? null : "fl-node-title");
  drawText("verdict", top + (acks ? 2.1 : 3.4) * pitch, verdict, "fl-wrong fl-huge", { style: `font-size: ${verdict?.length > 12 || (narrow && acks) ? 15 : 19}px` });
  markEach(g, "slots", slots, (slot, name, i) => {
    moveTo(slot, width / 2 + (i - (slots.length - 1) / 2) * 40, narrow ? 102 : -16, { "stroke-dasharray": !name && "4 3" });
    drawShape(slot, { text: name ?? "?", hue: name && "ok" }, narrow ? 11 : 16);
  });
}

// The two writes that the replicas choose between, side by side under their coasts. A phone has room only for the rule.
function drawRivals(g, ctx, { writes, winner, rule }, height) {
  const middle = ctx.width / 2;
  const centerX = (side) => middle + (side ? RIVAL_OFFSET : -RIVAL_OFFSET);
  marks(g, "writes", ctx.narrow ? [] : writes, String, (group, text, side) => {
    const x = centerX(side);
    const lost = side !== winner && Boolean(ctx.step.final);
    setAttributes(group, { class: `fl-entry fl-hue-${side + 1}`, "data-gone": lost, "data-open": lost });
    drawRect(group, "box", { x: x - 90, y: height - 46, width: 180, height: 32, rx: 8 });
    centered(group, "text", { x, y: height - 25, "text-decoration": lost && "line-through" }, text, "fl-big");
  });
  centered(g, "sign", [middle, height - 22], ctx.narrow ? "" : [">", "<"][winner], "fl-huge");
  const calloutAt = ctx.narrow ? { x: 0.76 * ctx.width, y: height - 32, width: 160 } : { x: centerX(winner), y: height - 48 };
  callout(ctx, g, "rule", rule, calloutAt);
}

// The arrow between the client at `clientX` and its node. It points back at the client once a read has returned.
function drawRequestArrow(g, request, [x, y], { ctx, clientX, height }) {
  const { narrow, width, view } = ctx;
  const inward = request.side ? -1 : 1;
  const nodeInset = x > 0.5 ? -27 : 27;
  const client = narrow ? { x: clientX, y: height - 20 } : { x: clientX + 38 * inward, y: height / 2 };
  const wideEnd = { x: WIDE.margin + x * (width - 2 * WIDE.margin) - 36 * inward, y: y * height };
  const node = narrow ? { x: x * width + nodeInset, y: y * height + 18 } : wideEnd;
  const isRead = view.cap.ops.some((op) => op.event === request.event && op.do === "read");
  const [start, head] = isRead && request.good && request.end <= ctx.player.index ? [node, client] : [client, node];
  drawMessage(g, { start, head, share: 1, hue: request.side + 1, angle: angleOf(start, head) });
}

function withClients(cluster) {
  function tick(view, ctx) {
    const { svg, narrow, width, words } = ctx;
    const { margin, coastGap, coastOverhang } = narrow ? NARROW : WIDE;
    const cardWidth = narrow ? width / 2 - 12 : 148;
    const height = cluster.height(width, view, ctx) - 18;
    marks(svg, "coasts", ctx.spec.plain ? [words.sides[0], words.sides.at(-1)] : [], String, (g, name, i) => {
      const coast = { x: i * (width / 2 + coastGap), width: width / 2 - coastGap, height: height + coastOverhang, rx: 12 };
      drawRect(g, "region", coast, "fl-card");
      textAt(g, "name", i ? [width - 16, 26, "end"] : [16, 26], name, "fl-big");
    });
    markEach(svg, "clients", [0, 1], (g, side) => {
      const request = view.requests.findLast((request) => request.side === side && request.event <= ctx.player.index);
      const place = view.cluster.nodes[request?.node]?.place;
      const left = side * (width - cardWidth);
      const hasArrow = place && !ctx.step?.rivals && !(narrow && place[1] < 0.5);
      drawClient(groupAt(g, "card", left, narrow ? height + 8 : height / 2 - 52), side, request, cardWidth, ctx);
      markIf(g, "arrow", hasArrow, (arrow) => drawRequestArrow(arrow, request, place, { ctx, clientX: left + cardWidth / 2, height }));
    });
    const clusterWidth = width - 2 * margin;
    cluster.tick(view, overriding(ctx, { svg: groupAt(svg, "cluster", margin, 0), width: clusterWidth, simple: false }));
    const { healed, dropped, rivals } = (ctx.arrived && ctx.step) || {};
    callout(ctx, svg, "healed", healed, { x: width / 2, y: height / 2, tone: "ok" });
    callout(ctx, svg, "dropped", dropped, { x: margin + 0.36 * clusterWidth, y: 0.75 * height, side: "below", width: 104, tone: "failed" });
    markIf(svg, "rivals", rivals, (g) => drawRivals(g, ctx, rivals, height));
  }
  return { ...cluster, tick, height: (width, view, ctx) => cluster.height(width, view, ctx) + (ctx.narrow ? 134 : 0) };
}

export function picture() {
  const player = playerPicture({ first: { cluster: withClients(makeCluster()), run: makeRun() }, after: requestControls, planned });
  return {
    ...player,
    actions: (view, ctx) => player.actions(view, ctx).filter(({ key }) => !ctx.spec.plain || key === "node" || key === "calls"),
    revealed: (ctx) => (ctx.spec.plain ? ctx.player.seekPos(ctx.view.cap.until_s - SETTLE_S) : player.revealed(ctx)),
    signs(host, ctx) {
      const statuses = ctx.spec.plain ? ["answered"] : ["answered", "refused", "open", "blamed"];
      const legendEntry = (name) => sign(ctx, ctx.words[`sign_${name}`], (svg) => drawLegendBar(svg, name));
      host.append(html("ul", { class: "fl-pl-legend" }, ...statuses.map(legendEntry)));
      if (!ctx.spec.plain) player.signs(host, ctx);
    },
    left: (_width, ctx) => (ctx.narrow && ctx.spec.plain ? 104 : 124),
    build(panel) {
      // Each question has its own limit on how far the run can play before the learner makes a prediction.
      Object.defineProperty(panel.spec.player, "hide_after_s", { get: () => panel.spec.words.hide_after_s[panel.asked?.name] ?? 0 });
      player.build(panel);
    },
  };
}

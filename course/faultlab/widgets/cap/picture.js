// CAP in the trace player: a row for each node with what it holds and what its client heard, and the partition between the rows.
// With `spec.plain` the nodes are on two coasts, and majorities and tags are left out.

import { fill, html, mark, marks } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/_cluster.js";
import { addAtCursor, nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { makeRows } from "../kit/player/rows.js";
import { cutsAt, statusAt } from "../kit/player/trace.js";
import { sign } from "../kit/player/signs.js";
import { drawCalls, drawSample } from "./calls.js";
import { drawCutLines, nameCuts } from "./cut.js";

const nextValue = (ops) => Math.max(0, ...ops.map((op) => op.value ?? 0)) + 1;

const heldNow = (player, who) => player.cap.held[who].findLast(([event]) => event <= player.index)?.slice(2) ?? ["∅", ""];

// ------------------------------------------------------------------------------------------------ the rows

// For a node whether it reaches a majority, itself counted.
function sideNow(player, who) {
  const { nodes } = player.trace;
  const cut = new Set(cutsAt(player.trace, player.index).map(([a, b]) => `${a} ${b}`));
  if (!cut.size) return "whole";
  const meet = (a, b) => !cut.has(`${a} ${b}`) && !cut.has(`${b} ${a}`);
  const group = [nodes[who]];
  for (const one of group) group.push(...nodes.filter((other) => !group.includes(other) && meet(one, other)));
  return 2 * group.length > nodes.length ? "with" : "without";
}

function standing(player, who) {
  const { words, spec } = player.ctx;
  const [held, tag] = heldNow(player, who);
  const status = statusAt(player.trace, who, player.index);
  if (spec.plain) return { title: fill(words.holds, { value: held }), lines: [words.sides[who]] };
  const side = status === "up" ? words[sideNow(player, who)] : words[status];
  if (!player.view.cap.shows_values) return { title: "x = ?", lines: [words.unknown, side] };
  return { title: fill(words.holds, { value: held }), lines: [tag ? fill(words.tag, { tag }) : words.no_tag, side] };
}

const makeRun = () => makeRows({
  head: 10,
  row: 82,
  narrowRow: 88,  // the labels of calls stack up in a short lane
  across: nameCuts,
  namesCuts: false,
  side: standing,
  told(player, who) {
    const { title, lines } = standing(player, who);
    return fill(player.ctx.words.state, { node: player.trace.nodes[who], held: title, side: lines.at(-1) });
  },
  lane: drawCalls,
  over: drawCutLines,
});

// ------------------------------------------------------------------------------------------------ writes and reads by hand

function calls(_view, ctx) {
  const { player, words, params } = ctx;
  if (player.trace.nodes[player.target]) player.cap.chosen = player.trace.nodes[player.target];
  const node = player.trace.nodes.includes(player.cap.chosen) ? player.cap.chosen : player.trace.nodes[0];
  const value = nextValue(params.ops);
  const t = ctx.number(nowOf(player), 2, true);
  const add = (op) => addAtCursor(player, "ops", { node, ...op });
  const disabled = params.ops.length >= words.ops_max;
  // Where nothing else can be done to a node, it is chosen here.
  const choice = { key: "node", label: words.ask, options: player.trace.nodes.map((name, i) => [String(i), name]), value: String(player.trace.nodes.indexOf(node)), choose: player.selectNode.bind(player) };
  return [...(ctx.spec.plain ? [choice] : []), { key: "calls", buttons: [
    { key: "write", text: fill(words.write, { value }), label: fill(words.write_at, { t, node, value }), disabled, act: () => add({ do: "write", value }) },
    { key: "read", text: words.read, label: fill(words.read_at, { t, node }), disabled, act: () => add({ do: "read" }) },
  ] }];
}

const planned = (ctx) => ctx.params.ops.map((op, i) => ({
  at_s: op.at_s, text: fill(op.do === "write" ? ctx.words.asked_write : ctx.words.asked_read, { t: ctx.number(op.at_s, 2, true), node: op.node, value: op.value }),
  remove: () => ctx.set("ops", ctx.params.ops.filter((_, k) => k !== i)),
}));

function annotated(cluster) {
  const height = (...given) => cluster.height(...given) + 16;
  function tick(view, ctx) {
    const coasts = ctx.spec.plain ? [[ctx.words.sides[0], 0, 0.51], [ctx.words.sides.at(-1), 0.58, 0.42]] : [];
    marks(ctx.svg, "coasts", coasts, ([name]) => name, (g, [name, left, share]) => {
      mark(g, "rect", "region", { x: left * ctx.width, y: 22, width: share * ctx.width, height: ctx.height - 62, rx: 14, class: "fl-cap-coast" });
      mark(g, "text", "name", { x: left * ctx.width + 10, y: ctx.narrow ? 38 : 44, class: ctx.narrow ? "fl-strong" : "fl-big" }, name);
    });
    cluster.tick(view, ctx);
    const text = ctx.revealed && (ctx.step?.key || ctx.step?.final) ? view.callout : "";
    mark(ctx.svg, "text", "callout", { x: ctx.width / 2, y: ctx.height - 20, "text-anchor": "middle", class: "fl-big fl-wrong" }, text);
  }
  return { ...cluster, height, tick };
}

const LAST_S = 4;
const SIGNS = ["answered", "refused", "open", "blamed"];

export function picture() {
  const player = playerPicture({
    first: { cluster: annotated(makeCluster()), run: makeRun() },
    after: calls,
    planned,
    prepare(view, { player: one }) {
      one.cap = { chosen: one.cap?.chosen, held: one.trace.nodes.map((_, who) => view.cap.held.filter((held) => held[1] === who)) };
    },
  });

  return {
    ...player,
    actions: (view, ctx) => player.actions(view, ctx).filter(({ key }) => !ctx.spec.plain || key === "node" || key === "calls"),
    // Not at the very end: what is written then reaches nobody any more.
    revealed: (ctx) => (ctx.spec.plain ? ctx.player.seekPos(ctx.view.cap.until_s - LAST_S) : player.revealed(ctx)),
    signs(host, ctx) {
      const shown = ctx.spec.plain ? ["answered"] : SIGNS;
      host.append(html("ul", { class: "fl-pl-legend" }, ...shown.map((name) => sign(ctx, ctx.words[`sign_${name}`], (svg) => drawSample(svg, name)))));
      if (!ctx.spec.plain) player.signs(host, ctx);
    },
    left: (_width, ctx) => (ctx.narrow && ctx.spec.plain ? 104 : 124),
    build(panel) {
      // How far the run may be played before the prediction depends on what is asked.
      Object.defineProperty(panel.spec.player, "hide_after_s", { get: () => panel.spec.words.hide_after_s[panel.asked?.name] ?? 0 });
      player.build(panel);
    },
  };
}

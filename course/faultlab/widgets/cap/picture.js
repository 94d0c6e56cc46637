// CAP in the trace player: a row for each node with what it holds and what its client heard, the cut between the rows, and above
// them what holds up to the cursor. With `spec.plain` the nodes stand on two coasts, and nothing is said of majorities and tags.

import { clipped, fill, html, inLines, makePressable, mark, marks } from "../kit/drawing.js";
import { addAtCursor, nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { makeRows } from "../kit/player/rows.js";
import { cutsAt, indexAt, statusAt } from "../kit/player/trace.js";
import { sign } from "../kit/player/signs.js";
import { drawCalls, drawSample } from "./calls.js";
import { drawCutLines, nameCuts, showLink } from "./cut.js";

const posAt = (player, t) => (player.mode === "rows" ? indexAt(player.trace, t) : t);
const nextValue = (ops) => Math.max(0, ...ops.map((op) => op.value ?? 0)) + 1;

const heldNow = (player, who) => player.cap.held[who].findLast(([event]) => event <= player.index)?.slice(2) ?? ["∅", ""];

// ------------------------------------------------------------------------------------------------ what holds up to the cursor

function verdicts(player) {
  const { words, number, spec } = player.ctx;
  const now = nowOf(player) + 1e-9;
  if (spec.plain) return [["replicas", ...replicasNow(player, now)], ["lost", ...lostNow(player, now)]];
  const { verdict, until_s } = player.view.cap;
  const broken = verdict.status === "violated" && verdict.at_s <= now;
  const t = number(verdict.at_s ?? 0, 2, true);
  const later = verdict.status === "violated" && !broken ? ` ${fill(words.later, { t })}` : "";
  const why = broken || (verdict.status === "ok" && now >= until_s) ? `. ${verdict.reason}` : "";
  const first = verdict.status === "unknown" ? ["○", words.unknown_verdict] : [broken ? "⚠" : "✓", (broken ? fill(words.violated, { t }) : words.ok + later) + why];
  // The longest comes last: it may take two lines, and nothing moves.
  return [["available", ...availableNow(player, now)], ["replicas", ...replicasNow(player, now)], ["linearizable", ...first]];
}

function availableNow(player, now) {
  const { words, say } = player.ctx;
  const { ops, until_s } = player.view.cap;
  const asked = ops.filter((op) => op.from_s <= now && op.status !== "down");
  const refused = asked.filter((op) => op.status === "refused" && op.to_s <= now).length;
  const waiting = asked.filter((op) => op.to_s === null || op.to_s > now).length;
  const over = now >= until_s;
  const counts = [[words.rejected, refused], [over ? words.never : words.waiting, waiting]].filter(([, n]) => n).map(([text, n]) => say(text, { n }));
  if (refused || (over && waiting)) return ["⚠", [words.unavailable, ...counts].join(" · ")];
  return [waiting ? "○" : "✓", [words.available, ...counts].join(" · ")];
}

function replicasNow(player, now) {
  const { words } = player.ctx;
  const { lost, shows_values } = player.view.cap;
  if (!shows_values) return ["○", words.unknown];
  const held = player.trace.nodes.map((name, who) => [name, heldNow(player, who)[0]]);
  const values = new Set(held.map(([, value]) => value));
  const gone = !player.ctx.spec.plain && lost.at_s !== null && lost.at_s <= now ? ` · ${fill(words.lost, { texts: lost.texts })}` : "";
  if (values.size === 1) return [gone ? "⚠" : "✓", fill(words.agree, { value: held[0][1] }) + gone];
  const groups = [...values].map((value) => `${held.filter(([, v]) => v === value).map(([name]) => name).join(" ")}: ${value}`);
  return ["○", fill(words.disagree, { values: groups.join("; ") })];
}

function lostNow(player, now) {
  const { words } = player.ctx;
  const { lost } = player.view.cap;
  return lost.at_s !== null && lost.at_s <= now ? ["⚠", fill(words.lost, { texts: lost.texts })] : ["✓", words.none_lost];
}

const LOOKS = { "✓": "fl-good", "⚠": "fl-wrong", "○": "fl-soft" };

// On a phone, the verdicts wrap. There's room for the longest they can get during the run, so the rows don't move as it plays.
function headOf({ narrow, revealed, spec, view, words, number }, width) {
  if (!narrow) return 66;
  if (!revealed) return 2;
  const { at_s, reason } = view.cap.verdict;
  const longest = `${fill(words.violated, { t: number(at_s ?? 0, 2, true) })}. ${reason}`;
  return 8 + 16 * (spec.plain ? 4 : 4 + Math.max(2, inLines(longest, width - 18, 600).length));
}

function showVerdicts(g, player, width) {
  let y = 13;
  marks(g, "verdicts", player.ctx.revealed ? verdicts(player) : [], ([name]) => name, (one, [name, sign, text]) => {
    const main = name === "linearizable" || name === "lost";
    const count = player.ctx.narrow ? inLines(text, width - 18, main ? 600 : 400).length : main ? 2 : 1;
    mark(one, "text", "sign", { x: 0, y, class: `fl-strong ${LOOKS[sign]}` }, sign);
    clipped(one, "text", text, { x: 18, y, width: width - 18, count, className: main ? "fl-strong" : null });
    y += 16 * count;
    const { status, at_s } = player.view.cap.verdict;
    if (name === "linearizable") makePressable(one, "fl-press fl-told", text, () => player.seekPos(posAt(player, at_s)), { disabled: status !== "violated" });
  });
}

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
  head: (ctx) => headOf(ctx, ctx.player.panel.width),
  narrowRow: 88,  // the labels of calls stack up in a short lane
  above: showVerdicts,
  across: nameCuts,
  namesCuts: false,
  side: standing,
  told(player, who) {
    const { title, lines } = standing(player, who);
    return fill(player.ctx.words.state, { node: player.trace.nodes[who], held: title, side: lines.at(-1) });
  },
  lane: drawCalls,
  now(g, player, who, place) {
    const { plain, words } = player.ctx.spec;
    if (who && !(plain && words.sides[who - 1] === words.sides[who])) showLink(mark(g, "g", "link"), player, who, { x: 13, y1: place.middle - place.high + 14, y2: place.middle - 14 });
  },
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

const LAST_S = 4;
const SIGNS = ["answered", "refused", "open", "blamed"];

export function picture() {
  const player = playerPicture({
    first: { run: makeRun() },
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

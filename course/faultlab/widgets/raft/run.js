// The Raft timeline: each node's terms as candidate or leader, and the entries appended to its log.

import { centered, drawRect, firstFit, textAt, tooltip } from "../kit/shorthands.js";
import { fill, hueClass, marks, round, setAttributes, widthOf } from "../kit/drawing.js";
import { makeRows } from "../kit/player/rows.js";
import { rolesOf } from "../kit/player/trace.js";
import { nodeAtCursor, roleLabel, termAt } from "./nodes.js";

const ROW_PX = 120;
const ENTRY_BOX = { height: 20, margin: 8 };

// Whether the repr of an AppendEntries message has no entries.
export const isHeartbeat = (text) => /, (?:\(\)|\[\]), \d+[)\]]$/.test(text);

export const makeTimeline = () => makeRows({
  head: 8,
  side(player, nodeIndex) {
    const { words, say } = player.ctx;
    const node = nodeAtCursor(player, nodeIndex);
    const showsVote = node.votedFor && node.votedFor !== player.trace.nodes[nodeIndex] && node.category !== "candidate";
    const vote = showsVote ? say(words.voted, { name: node.votedFor }) : "";
    return { title: roleLabel(words, node), lines: [node.term ? say(words.term, { n: node.term }) : "", vote] };
  },
  told(player, nodeIndex) {
    const { words } = player.ctx;
    const node = nodeAtCursor(player, nodeIndex);
    const log = node.log.map(([term]) => term).join(" ") || words.empty;
    const values = { node: player.trace.nodes[nodeIndex], role: roleLabel(words, node), term: node.term || "–", log };
    return fill(words.row, { ...values, n: Math.min(node.commitIndex, node.log.length) });
  },
  lane(g, player, nodeIndex, place) {
    drawRoles(g, player, nodeIndex, place);
    drawAppends(g, player, nodeIndex, place);
  },
  messages: messagesToDraw,
  row: ROW_PX,
});

// Only vote requests and new entries are drawn, because heartbeats and responses would bury them. Of consecutive losses
// on one link, only the first is shown.
function messagesToDraw({ trace }) {
  const lastWasLost = new Map();  // by link
  return trace.messages.filter(({ from, to, lost, detail }) => {
    const text = trace.texts[detail] ?? "";
    const hasEntries = /^[([]'append_entries'/.test(text) && !isHeartbeat(text);
    if (!hasEntries && !/^[([]'request_(pre_)?vote'/.test(text)) return false;
    const link = `${from} ${to}`;
    const isRepeatedLoss = lost && lastWasLost.get(link);
    lastWasLost.set(link, lost);
    return !isRepeatedLoss;
  });
}

// A bar for each period as leader or candidate (dashed), labeled with the term.
function drawRoles(g, player, nodeIndex, { x, middle }) {
  const { trace, axis, ctx } = player;
  const roleChanges = rolesOf(trace, player.spec.roles)[nodeIndex];
  const crashes = trace.statuses[nodeIndex].filter(([, status]) => status === "crashed").map(([event]) => event);
  const bars = roleChanges.flatMap(([event, role], k) => {
    if (role === "follower") return [];
    const end = Math.min(roleChanges[k + 1]?.[0] ?? Infinity, crashes.find((crash) => crash > event) ?? Infinity);
    return [{ event, role, from: axis.posOf(event), to: Number.isFinite(end) ? axis.posOf(end) : axis.end }];
  });
  marks(g, "bars", bars, ({ event }) => event, (bar, { event, role, from, to }) => {
    const term = termAt(trace, nodeIndex, event);
    const width = Math.max(3, x(to) - x(from));
    const text = fill(ctx.words.term, { n: term });
    const label = firstFit([`${ctx.words.roles[role] ?? role}, ${text}`, text, ctx.narrow && String(term)], width - 6);
    setAttributes(bar, { class: hueClass(term) });
    drawRect(bar, "bar", { x: round(x(from)), y: middle - 11, width: round(width), height: 22, rx: 4 }, `fl-raft-${role}`);
    textAt(bar, "term", [round(x(from) + 6), middle - 15], label, "fl-strong fl-halo");
  });
}

// A labeled box wherever entries are appended to the log. Entries too close for a box of their own join the previous
// one, or become a thin unlabeled mark after it.
function drawAppends(g, player, nodeIndex, { x, middle }) {
  const end = x.range[1];
  const appends = player.view.raft.logs.filter(([, node, , entries]) => node === nodeIndex && entries.length);
  const boxes = [];
  for (const [event, , , entries] of appends) {
    const left = round(x(player.axis.posOf(event)));
    const names = entries.map(([, name]) => name || "–");
    const term = entries.at(-1)[0];
    const tip = `${player.clock(event)}: ${names.join(" ")}`;
    const previous = boxes.at(-1);
    const freeX = previous ? previous.left + previous.width + 2 : 0;
    const canMerge = previous?.text && left < freeX && previous.term === term;
    const merged = canMerge && boxAt(previous.left, [...previous.names, ...names]);
    if (merged && merged.left + merged.width <= end) Object.assign(previous, merged, { tip: `${previous.tip}\n${tip}` });
    else {
      const box = { event, term, tip, ...boxAt(Math.max(left, freeX), names) };
      const fits = left >= freeX && left + box.width <= end;
      boxes.push(fits ? box : { ...box, text: "", width: 5 });
    }
  }
  // On a phone, thin marks can pile up past the end of the lane.
  const visible = boxes.filter(({ left }) => !player.ctx.narrow || left < end);
  marks(g, "written", visible, ({ event }) => event, (group, { left, width, text, term, tip }) => {
    setAttributes(group, { class: hueClass(term) });
    drawRect(group, "box", { x: left, y: middle - ENTRY_BOX.height / 2, width, height: ENTRY_BOX.height, rx: 3 }, "fl-raft-box");
    centered(group, "who", [left + width / 2, middle + 4], text);
    tooltip(group, tip);
  });
}

function boxAt(left, names) {
  const text = names.length > 1 && new Set(names).size === 1 ? `${names[0]} ×${names.length}` : names.join(" ");
  return { left, names, text, width: widthOf(text) + ENTRY_BOX.margin };
}

// What a Raft node is at the cursor: its role, term, vote, and log.

import { statusAt, roleOf } from "../kit/player/trace.js";

const plainWord = (text) => (text ?? "").replace(/^['"]|['"]$|^None$/g, "");

// For each node [[event, entries], ...], of the changes that came from Python.
export function rebuildLogs(trace, changes) {
  const logs = trace.nodes.map(() => [[-1, []]]);
  for (const [event, who, kept, added] of changes) logs[who].push([event, [...logs[who].at(-1)[1].slice(0, kept), ...added]]);
  return logs;
}

export function nodeNow(player, who) {
  const { trace, index, roleField } = player;
  const status = statusAt(trace, who, index);
  const role = roleField < 0 ? "" : plainWord(trace.texts[player.state[who * trace.fields.length + roleField]]);
  const term = plainWord(player.value(who, status === "crashed" ? "disk.term" : "term"));
  return {
    status, role, term, sign: roleOf(role), commit: Number(player.value(who, "commit_index")) || 0,
    voted: plainWord(player.value(who, status === "crashed" ? "disk.voted_for" : "voted_for")),
    log: player.raft.logs[who].findLast(([event]) => event <= index)[1],
  };
}

export function termAt(trace, who, index) {
  const change = trace.change_event.findLastIndex((event, i) => event <= index && trace.node[event] === who && trace.texts[trace.change_field[i]] === "term");
  return Number(trace.texts[trace.change_value[change]]) || 0;
}

export const roleWord = (player, { status, role }) => {
  const { words } = player.ctx;
  return status === "crashed" ? words.crashed : status === "paused" ? words.paused : words.roles[role] ?? role;
};

// The node that the learner has chosen; while the network or a message is chosen, the one before.
export function chosenNode(player) {
  if (player.trace.nodes[player.target] !== undefined && /^\d+$/.test(player.target)) player.raft.chosen = Number(player.target);
  return Math.min(player.raft.chosen, player.trace.nodes.length - 1);
}

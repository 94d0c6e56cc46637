// Raft in the trace player: the cluster, then the timeline, the messages, and the safety properties.

import { fill, hueClass } from "../kit/drawing.js";
import { addAtCursor } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { textWidth } from "../kit/player/space.js";
import { chosenNode, rebuildLogs } from "./nodes.js";
import { makeRun } from "./run.js";

const VALUE_FIRST = 100;  // as in Python: what is written by hand counts on from here

// What a message says, in a word or two: the number behind it is its term, behind "has" an index. Where there is no room for
// the term, the line's hue has to do.
function messageLook(trace, words) {
  const kindOf = (m) => {
    const text = trace.texts[m.detail] ?? "";
    const [, kind, term] = text.match(/^[([]'(\w+)', (\d+),/) ?? [];
    const has = text.match(/^[([]'appended', \d+, True, (\d+)[)\]]$/);
    const key = kind === "append_entries" ? (/, (?:\(\)|\[\]), \d+[)\]]$/.test(text) ? "heartbeat" : "entries")
      : kind === "appended" ? (has ? "has" : "refuses") : kind === "vote" || kind === "pre_vote" ? (/, True[)\]]$/.test(text) ? "yes" : "no") : kind;
    return [key, { term, index: has?.[1] }];
  };
  const say = (m, room) => {
    const [key, values] = kindOf(m);
    if (words.messages[key] === undefined) return null;
    const whole = fill(words.messages[key], values);
    return values.index || room === undefined || textWidth(whole) <= room ? whole : fill(words.messages[key], { term: "" }).trim();
  };
  return { label: say, hue: (m) => hueClass(Number(kindOf(m)[1].term)) };
}

function writes(_view, ctx) {
  if (ctx.spec.logs === false) return [];
  const { player, words, params } = ctx;
  const node = player.trace.nodes[chosenNode(player)];
  const act = () => addAtCursor(player, "asks", { node });
  const text = fill(words.ask, { node, value: VALUE_FIRST + params.asks.length + 1 });
  return [{ key: "ask", buttons: [{ key: "ask", text, disabled: params.asks.length >= words.asks_max, act }] }];
}

const planned = (ctx) => ctx.params.asks.map(({ at_s, node }, i) => ({
  at_s, text: fill(ctx.words.asked, { t: ctx.number(at_s, 3), node, value: VALUE_FIRST + i + 1 }),
  remove: () => ctx.set("asks", ctx.params.asks.filter((_, k) => k !== i)),
}));

export function picture() {
  const player = playerPicture({
    first: { run: makeRun() },
    after: writes,
    planned,
    receive(view, spec) {
      // How far the run may be played before the prediction depends on the scenario.
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = messageLook(view.trace, spec.words);
      for (const finding of view.trace.findings) [finding.title, finding.means] = spec.words.promises[finding.name] ?? [finding.name];
      return view;
    },
    prepare(view, { player }) {
      player.raft = { chosen: player.raft?.chosen ?? 0, logs: rebuildLogs(player.trace, view.raft.logs) };
    },
  });
  return { ...player, left: 110, right: (_width, ctx) => (ctx.narrow ? 8 : 16) };
}

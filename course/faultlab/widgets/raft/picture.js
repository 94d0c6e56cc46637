// Draws a Raft run (`view.trace` and `view.raft`) in the trace player, with its timeline and safety properties.

import { fill, hueClass } from "../kit/drawing.js";
import { addAtCursor } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { textWidth } from "../kit/player/labels.js";
import { updateSelectedNode, rebuildLogs } from "./nodes.js";
import { isHeartbeat, makeTimeline } from "./run.js";

const VALUE_BASE = 100;  // the learner's writes have the values 101, 102, and so on, as in Python

// Parses a message's Python repr into [its key in `words.messages`, { term, index }].
function parseMessage(text) {
  const [, kind, term] = text.match(/^[([]'(\w+)', (\d+),/) ?? [];
  const index = text.match(/^[([]'appended', \d+, True, (\d+)[)\]]$/)?.[1];
  let key = kind;
  if (kind === "append_entries") key = isHeartbeat(text) ? "heartbeat" : "entries";
  else if (kind === "appended") key = index ? "has" : "refuses";
  else if (kind === "vote" || kind === "pre_vote") key = /, True[)\]]$/.test(text) ? "yes" : "no";
  return [key, { term, index }];
}

// Labels each message with its kind and its term or log index. If the term doesn't fit, the line's hue still shows it.
function messageStyle(trace, words) {
  const parse = (message) => parseMessage(trace.texts[message.detail] ?? "");
  const labelOf = (message, room) => {
    const [key, values] = parse(message);
    if (words.messages[key] === undefined) return null;
    const label = fill(words.messages[key], values);
    const fits = room === undefined || textWidth(label) <= room;
    return values.index || fits ? label : fill(words.messages[key], { term: "" }).trim();
  };
  return { label: labelOf, hue: (message) => hueClass(Number(parse(message)[1].term)) };
}

function writeActions(_view, ctx) {
  if (ctx.spec.logs === false) return [];
  const { player, words, params } = ctx;
  const node = player.trace.nodes[updateSelectedNode(player)];
  const act = () => addAtCursor(player, "asks", { node });
  const text = fill(words.ask, { node, value: VALUE_BASE + params.asks.length + 1 });
  return [{ key: "ask", buttons: [{ key: "ask", text, disabled: params.asks.length >= words.asks_max, act }] }];
}

const scheduledWrites = (ctx) => ctx.params.asks.map(({ at_s, node }, i) => ({
  at_s, text: fill(ctx.words.asked, { t: ctx.number(at_s, 3), node, value: VALUE_BASE + i + 1 }),
  remove: () => ctx.set("asks", ctx.params.asks.filter((_, k) => k !== i)),
}));

export function picture() {
  const player = playerPicture({
    first: { run: makeTimeline() },
    after: writeActions,
    planned: scheduledWrites,
    receive(view, spec) {
      // How far the run may be played before the prediction depends on the scenario.
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = messageStyle(view.trace, spec.words);
      for (const finding of view.trace.findings) [finding.title, finding.means] = spec.words.promises[finding.name] ?? [finding.name];
      return view;
    },
    prepare(view, { player }) {
      player.raft = { selected: player.raft?.selected ?? 0, logs: rebuildLogs(player.trace, view.raft.logs) };
    },
  });
  return { ...player, left: 110, right: (_width, ctx) => (ctx.narrow ? 8 : 16) };
}

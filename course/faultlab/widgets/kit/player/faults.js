// Faults by hand: at the cursor, to a node, to the network, or to a message that is under way. The future is then another one.

import { fill, html } from "../drawing.js";
import { button } from "../controls.js";
import { page } from "./states.js";
import { cutsAt, inFlight, indexAt, momentAfter, statusAt } from "./trace.js";

const DELAYS_S = [0.01, 0.05, 0.2, 1, 5];
const MESSAGES_OFFERED_MAX = 30;

export const nowOf = (player) => (player.mode === "rows" ? player.trace.at[player.index] ?? 0 : player.pos);

// ------------------------------------------------------------------------------------------------ buttons in the rail

export function faultActions(ctx) {
  const { player } = ctx;
  if (!player.spec.editable || !player.trace) return [];
  const m = player.message;
  // The chosen message or node may not exist in a new run.
  if (player.target !== "network" && !(player.target === "message" ? m : player.trace.nodes[player.target])) player.target = "0";
  const { words } = player;
  const target = {
    key: "target", label: fill(words.fault_at, { t: ctx.number(nowOf(player), 3, true) }), options: targets(player, m),
    value: player.target === "message" ? `message ${m.number}` : player.target,
    choose(value) {
      const chosen = offered(player, m).find((one) => `message ${one.number}` === value);
      if (chosen) return player.select(chosen);
      player.target = value;
      player.refresh();
    },
  };
  const rows = player.target === "network" ? toNetwork(player) : player.target === "message" ? toMessage(player, m) : toNode(player);
  return [target, ...rows];
}

// What the buttons for the chosen node or the network depend on.
export function faultState({ spec, trace, target, index }) {
  if (!spec.editable) return "";
  return `${target} ${trace.nodes[target] ? statusAt(trace, Number(target), index) : cutsAt(trace, index).length}`;
}

// Adds entries at the cursor to the list control `name`. The run forks there.
export function addAtCursor(player, name, ...entries) {
  const at_s = momentAfter(player.trace, player.index, nowOf(player));
  player.runner.pause();
  player.forkAt = at_s;
  player.panel.set(name, [...player.panel.params[name], ...entries.map((entry) => ({ at_s, ...entry }))], { fork: true });
}

const act = (player, key, fault, disabled = false) => ({ key, text: player.words[`do_${key}`], disabled, act: () => addAtCursor(player, "faults", fault()) });

function toNode(player) {
  const node = player.trace.nodes[player.target];
  const status = statusAt(player.trace, Number(player.target), player.index);
  if (status === "crashed") {
    return [{ key: "node-down", buttons: [act(player, "restart", () => ({ kind: "restart", node })), act(player, "restart_empty", () => ({ kind: "restart", node, disk: false }))] }];
  }
  const pause = status === "paused" ? "resume" : "pause";
  return [{ key: "node-up", buttons: [act(player, "crash", () => ({ kind: "crash", node })), act(player, pause, () => ({ kind: pause, node }))] }];
}

function toNetwork(player) {
  const { away, trace, words } = player;
  const groups = () => [trace.nodes.filter((name) => away.has(name)), trace.nodes.filter((name) => !away.has(name))];
  const toggle = (name) => {
    away[away.has(name) ? "delete" : "add"](name);
    player.refresh();
  };
  return [
    { key: "apart-word", note: words.apart },
    { key: "apart", buttons: trace.nodes.map((name) => ({ key: `apart-${name}`, text: name, pressed: away.has(name), act: () => toggle(name) })) },
    { key: "network", buttons: [
      act(player, "partition", () => ({ kind: "partition", groups: groups() }), !away.size || away.size === trace.nodes.length),
      act(player, "heal", () => ({ kind: "heal" }), !cutsAt(trace, player.index).length),
    ] },
  ];
}

function toMessage(player, m) {
  const { trace, words, ctx } = player;
  const fault = (kind, more = {}) => ({ kind, node: trace.nodes[m.from], other: trace.nodes[m.to], number: m.place, ...more });
  const flies = m.send <= player.index && (m.end < 0 || m.end > player.index);
  const by = player.delay ?? DELAYS_S.find((s) => s > 3 * trace.latency) ?? DELAYS_S.at(-1);
  return [
    { key: "message", buttons: [
      act(player, "drop", () => fault("drop"), !flies), act(player, "duplicate", () => fault("duplicate"), !flies),
      act(player, "delay", () => fault("delay", { by_s: by }), !flies),
    ] },
    { key: "delay-by", label: words.do_delay, value: by, options: DELAYS_S.map((s) => [s, `${ctx.number(s, 2)}\u00a0${words.time_unit}`]),
      choose(value) { player.delay = Number(value); player.refresh(); } },
  ];
}

// The messages that can be chosen without pointing at one: those under way, and the one that was pointed at.
function offered(player, chosen) {
  const flying = inFlight(player.trace, player.index).filter((m) => m.from !== m.to).slice(0, MESSAGES_OFFERED_MAX);
  return chosen && !flying.some((m) => m.number === chosen.number) ? [chosen, ...flying] : flying;
}

function targets(player, chosen) {
  const { trace: { nodes, texts }, words } = player;
  return [
    ...nodes.map((name, i) => [String(i), fill(words.to_node, { node: name })]), ["network", words.to_network],
    ...offered(player, chosen).map((m) => [`message ${m.number}`, fill(words.to_message, { name: texts[m.name], source: nodes[m.from], target: nodes[m.to] })]),
  ];
}

// ------------------------------------------------------------------------------------------------ the schedule

// What goes wrong in this run, by hand or from the beginning: each line leads to its moment, and can be taken away.
export function makeSchedule(planned) {
  const list = html("ul", { class: "fl-pl-faults" });
  function draw(_view, ctx) {
    const { player, params: { faults } } = ctx;
    const byHand = faults.map((fault, i) => ({
      at_s: fault.at_s, text: faultText(player, fault), remove: () => ctx.set("faults", faults.filter((_, k) => k !== i)),
    }));
    const lines = [...byHand, ...planned(ctx)].map((one, i) => scheduled(player, one, i));
    list.replaceChildren(...(lines.length ? lines : [html("li", {}, player.words.none_yet)]));
  }
  return page(() => ({ nodes: [list] }), { draw, cursor: false, empty: (_view, ctx) => !ctx.player.spec.editable });
}

function scheduled(player, { at_s, text, remove }, i) {
  const go = () => player.seekPos(player.mode === "rows" ? indexAt(player.trace, at_s) : at_s);
  const title = fill(player.words.remove, { fault: text });
  return html("li", {}, button(text, go, { class: "fl-link" }), button("×", remove, { "data-remove": i, title, "aria-label": title }));
}

function faultText(player, fault) {
  const { words, ctx } = player;
  const key = fault.kind === "restart" && fault.disk === false ? "f_restart_empty" : `f_${fault.kind}`;
  const text = fill(words[key] ?? String(fault.kind), {
    node: fault.node ?? "", other: fault.other ?? "", number: fault.number ?? "", by: ctx.number(fault.by_s ?? 0, 3), rate: ctx.number(fault.rate ?? 1, 3),
    groups: (fault.groups ?? []).map((g) => g.join(" ")).join(" | "),
  });
  return fill(words.f_at, { t: ctx.number(fault.at_s, 3), fault: text });
}

// The player's opening view: a trace as a cluster. `view.cluster` (see story.py) says how nodes and messages look.

import { drawRack, levelsOf, placeRow } from "../cluster/rack.js";
import { verdictClass } from "../cluster/table.js";
import { clusterView } from "../cluster/view.js";
import { centered, overriding, sum } from "../shorthands.js";
import { clamp, fill, marks, widthOf } from "../drawing.js";
import { drawHistory, historyHeight } from "./history.js";
import { addAtCursor, nowOf } from "./faults.js";
import { connectedSides, countBelow, cutsAt, inFlight, isCut, KIND, statusAt, timerOwner } from "./trace.js";

const MESSAGES_MAX = 40;
const WAITING_PROGRESS = 0.45;  // without a clock, a message waits this far along its link until it's delivered
const STAGGER = { each: 0.08, count: 4 };  // a broadcast's messages leave this fraction of their flight apart
const valueAt = (history, index) => history.values[countBelow(history.events, index + 1) - 1];

// Each node's appearance, log, and timer over time, indexed for binary search.
function indexHistories({ trace, cluster }) {
  const history = (initial) => ({ events: [-1], values: [initial] });
  const histories = trace.nodes.map(() => ({ look: history({}), log: history({ entries: [] }), timer: history(null) }));
  function record({ events, values }, event, value) {
    events.push(event);
    values.push(value);
  }
  for (const [event, nodeIndex, look] of cluster.looks) record(histories[nodeIndex].look, event, look);
  for (const [event, nodeIndex, kept, added] of cluster.logs ?? []) {
    const { entries } = histories[nodeIndex].log.values.at(-1);
    record(histories[nodeIndex].log, event, { entries: [...entries.slice(0, kept), ...added] });
  }
  trace.timer_event.forEach((event, i) => {
    const owner = histories[timerOwner(trace, event)];
    const isShown = cluster.timers?.includes(trace.texts[trace.timer_name[i]]);
    if (owner && isShown) record(owner.timer, event, [trace.at[event], trace.timer_due[i]]);
  });
  return histories;
}

const canEdit = ({ spec, ctx }) => spec.editable && ctx.revealed && !ctx.spec.recorded;

const faultButton = (player, label, values, ...faults) =>
  canEdit(player) && { label: fill(label, values), act: () => addAtCursor(player, "faults", ...faults) };

function nodeAt(player, name, nodeIndex, history) {
  const { trace, index, words } = player;
  const status = statusAt(trace, nodeIndex, index);
  const kind = { up: "crash", crashed: "restart", paused: "resume" }[status];
  const node = { name, text: name, ...player.view.cluster.nodes?.[name], ...valueAt(history.look, index) };
  node.press = faultButton(player, words[`f_${kind}`], { node: name }, { kind, node: name });
  // A name that doesn't fit inside the shape is in the title, and has to stay there.
  if (status !== "up") {
    const statusField = node.text === name ? "title" : "note";
    const note = node.inner ? "" : node.note;
    return { ...node, down: status === "crashed", note, [statusField]: words[`sign_${status}`] };
  }
  const [setAt, due] = valueAt(history.timer, index) ?? [];
  if (!trace.untimed && due >= nowOf(player)) node.timer = (due - nowOf(player)) / (due - setAt);
  return node;
}

function linksAt(player) {
  const { trace: { nodes }, words } = player;
  const pairs = player.view.cluster.links ?? nodes.flatMap((from, i) => nodes.slice(i + 1).map((to) => [from, to]));
  const cuts = cutsAt(player.trace, player.index);
  return pairs.map(([from, to]) => {
    const directions = [[from, to], [to, from]].filter(([sender, receiver]) => isCut(cuts, sender, receiver));
    const cut = directions.length > 0;
    const oneWay = directions.length === 1 && `${words.why_cut}: ${directions[0].join(" → ")}`;
    // Cut each direction, because a "partition" fault would undo any earlier cuts.
    const bothWays = [{ kind: "cut", node: from, other: to }, { kind: "cut", node: to, other: from }];
    const [label, faults] = cut ? [words.f_heal, [{ kind: "heal" }]] : [words.cut_link, bothWays];
    return { from, to, cut, oneWay, press: faultButton(player, label, { node: from, other: to }, ...faults) };
  });
}

// In a row, each side of a partition stands together, so that a wall beside it crosses only cut links.
function groupedBySide(nodes, { trace, index }) {
  const sides = connectedSides(trace, cutsAt(trace, index));
  const centerOf = (side) => sum(side.map((name) => trace.nodes.indexOf(name))) / side.length;
  sides.sort((a, b) => centerOf(a) - centerOf(b));
  const rankOf = ({ name, near }) => (near ? sides.length : sides.findIndex((side) => side.includes(name)));
  return nodes.toSorted((a, b) => rankOf(a) - rankOf(b));
}

// How far along its link a message is at the cursor. It has arrived at 1 or more.
function messageProgress({ trace, pos, mode }, message) {
  const ended = message.end >= 0;
  if (mode === "rows") {
    const progress = (event) => clamp(pos - event + 1, 0, 1);
    return WAITING_PROGRESS * progress(message.send) + (1 - WAITING_PROGRESS) * (ended ? progress(message.end) : 0);
  }
  const sent = trace.at[message.send];
  const flight = (ended ? trace.at[message.end] : trace.end) - sent;
  // A lost message only has to get as far as the barrier.
  const duration = message.lost ? trace.latency * 0.4 : flight;
  const share = duration ? (pos - sent) / duration + 1e-6 : 1;  // above 0, so that it's drawn from the moment it's sent
  // A message that leaves late flies faster, so it still arrives on time.
  const lag = STAGGER.each * placeInBroadcast(trace, message.send);
  return (share - lag) / (1 - lag);
}

function placeInBroadcast({ kind, at }, send) {
  let place = 0;
  while (place < STAGGER.count && kind[send - place - 1] === KIND.send && at[send - place - 1] === at[send]) place += 1;
  return place;
}

// Returns the messages in flight. While paused on a step that lists its messages, returns those instead: the latest
// on each link, or all of them with `both_ways`.
function messagesAt(player) {
  const { trace, index, ctx, panel: { guide }, view: { cluster } } = player;
  const settled = ctx.step?.messages?.filter((number) => !ctx.step.pending?.includes(number));
  const stepMessages = player.runner.playing ? null : settled?.map((number) => trace.messageOf.get(number));
  const shown = new Map();
  for (const message of guide.skipping ? [] : (stepMessages ?? inFlight(trace, index)).slice(-MESSAGES_MAX)) {
    const [from, to] = [trace.names[message.from], trace.names[message.to]];
    const hasEnded = stepMessages && guide.arrived && message.end >= 0 && message.end <= index;
    const share = hasEnded ? 1 : messageProgress(player, message);
    const [usualText, usualHue, failureText] = cluster.messages?.[message.number] ?? [trace.texts[message.name], 1];
    let [text, hue] = hasEnded && failureText ? [failureText, "failed"] : [usualText, usualHue];
    if (message.lost && trace.nodes.length > 3 && cluster.tidy) text = "";  // a large cluster has no room
    if (trace.untimed && message.end < 0 && guide.arrived) [text, hue] = [player.panel.labels.in_transit, 0];
    const key = stepMessages && !ctx.step.both_ways ? [from, to].sort().join("\n") : message;
    if (share > 0) shown.set(key, { from, to, share, text, hue, lost: message.lost });
  }
  // Once a step is over, the messages that got through are enough to show what happened.
  const delivered = [...shown.values()].filter(({ lost, share }) => !lost && share >= 1);
  const isStepOver = stepMessages && guide.arrived;
  return isStepOver && cluster.tidy && delivered.length ? delivered : [...shown.values()];
}

// Adds the messages that the current step shows as still on their way.
function addPending(messages, view, { player, step, arrived }) {
  const { trace, index } = player;
  const byNumber = (numbers) => numbers.map((number) => trace.messageOf.get(number));
  for (const message of byNumber(step?.pending ?? [])) {
    const [text, hue] = view.cluster.messages?.[message.number] ?? [];
    const [from, to] = [trace.names[message.from], trace.names[message.to]];
    const ahead = messages.filter((other) => other.from === from && other.to === to).length;
    const waitsAt = message.send <= index ? WAITING_PROGRESS : 0;
    // Messages on the same link are spread out.
    const share = (trace.untimed ? messageProgress(player, message) : waitsAt) * (1 + 0.45 * Math.min(ahead, 2));
    const dim = !byNumber(step.messages ?? []).some((other) => other.from === message.from && other.to === message.to);
    const hasOncoming = messages.some((other) => other.share >= 1 && other.from === to && other.to === from);
    if (view.finale && arrived && hasOncoming) continue;
    const label = (dim && view.cluster.delayed) || text;
    if (share > 0) messages.push({ from, to, share, text: label, hue, dim, waiting: true });
  }
}

function buildScene(view, ctx) {
  const { player, step, arrived } = ctx;
  const { trace, index, words } = player;
  const { table, timer_label: timer } = view.cluster;
  const histories = (view.histories ??= indexHistories(view));
  const nodes = trace.nodes.map((name, nodeIndex) => nodeAt(player, name, nodeIndex, histories[nodeIndex]));
  const rows = nodes.map(({ name }, nodeIndex) => {
    const { entries } = valueAt(histories[nodeIndex].log, index);
    return { name, entries: entries.map((entry) => ({ ...entry, open: index < (entry.committed ?? Infinity) })) };
  }).filter(({ name }) => table?.names?.includes(name) ?? true);
  const messages = messagesAt(player);
  addPending(messages, view, ctx);
  // An author's last callout is drawn as the verdict instead.
  const says = arrived && !(view.finale && player.panel.guide.finished) && step?.says;
  const call = step?.calls?.findLast(({ event }) => event <= index);
  if (call) {
    const hue = view.finale && step.says.tone === "failed" ? "failed" : call.hue;
    const title = [call.client, call.text].filter(Boolean).join(" ");
    nodes.push({ name: call.client, title, shape: "client", near: call.node, hue });
    const [from, to] = call.reply ? [call.node, call.client] : [call.client, call.node];
    if (!call.silent) messages.push({ from, to, share: 1, hue: call.hue });
  }
  const clock = !trace.untimed && (view.cluster.clock || player.panel.guide.skipping) ? player.clock() : "";
  const links = linksAt(player);
  const barrier = table && links.filter(({ cut }) => cut).length === 1 ? words.why_cut : null;
  const hint = canEdit(player) && (!step || step.final) ? words.click_hint : "";
  const ordered = table?.rack ? groupedBySide(nodes, player) : nodes;
  return { nodes: ordered, messages, says, clock, timer, links, barrier, hint, table: table && { ...table, rows } };
}

// The large line under the picture, as { text, tone }: the goal's status, or the author's conclusion at the end.
function verdictOf(view, ctx, showsHistory) {
  if (!ctx.simple) return {};
  if (view.goal) return { text: view.goal, tone: { "✓": "ok", "✗": "failed" }[view.goal[0]] };
  const showsTable = view.cluster.table && !showsHistory;
  return (ctx.revealed && ctx.player.panel.guide.finished && !showsTable && view.finale) || {};
}

// A view that has a `history` opens as a sequence diagram, and shows the cluster under Explore.
export function makeCluster() {
  const cluster = clusterView(buildScene, { row: { drawRack, levelsOf, placeRow } });
  const showsHistory = (view, ctx) => Boolean(view.history && ctx.simple);
  return {
    ...cluster,
    height(width, view, ctx) {
      if (showsHistory(view, ctx)) return historyHeight(ctx);
      const verdictPx = view.finale && ctx.simple && !view.cluster.table ? 24 : 0;
      return cluster.height(width, view, ctx) + verdictPx;
    },
    tick: (view, ctx) => marks(ctx.svg, "stage", [showsHistory(view, ctx)], String, (g, history) => {
      if (history) drawHistory(g, view, ctx, buildScene(view, ctx));
      else cluster.tick(view, overriding(ctx, { svg: g }));
      const { text = "", tone } = verdictOf(view, ctx, history);
      const style = `font-size: ${Math.min(22, Math.floor(11 * ctx.width / widthOf(text, 700)))}px`;
      centered(g, "verdict", { x: ctx.width / 2, y: ctx.height - 8, style, class: verdictClass(tone) }, text);
    }),
  };
}

// Draws Paxos in the trace player: the cluster with a row per ballot (`view.flow.ballots`), then the messages' phases.

import { between } from "../kit/cluster/layout.js";
import { drawMessage, drawShape } from "../kit/cluster/view.js";
import { angleOf, centered, drawPath, drawRect, firstFit, groupAt, headingFont, markByName, markIf,
  markScene, measure, moveTo, textAt } from "../kit/shorthands.js";
import { fill, hueClass, mark, marks, scale, setAttributes, widthOf } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/cluster.js";
import { nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { inFlight } from "../kit/player/trace.js";

const PHASES = { "1a": "prepare", "1b": "promise", "2a": "accept", "2b": "accepted", refusal: "nack" };
const LOCK = "M-7 -2h14v11h-14zM-5 -2v-3a5 5 0 0 1 10 0v3h-2v-3a3 3 0 0 0 -6 0v3z";
const OPEN_LOCK = "M-9 -2h14v11h-14zM0 -2v-3a5 5 0 0 1 10 0v2h-2v-2a3 3 0 0 0 -6 0v3z";
// `rows` places the nodes, as fractions of the cluster's height. The ballot table starts at `top`, inside the margins
// `left`, `right`, and `foot`. The rest are text baselines, each relative to the nearest edge or to its ballot's row.
const WIDE = { rows: [0.15, 0.51], left: 120, right: 136, top: 240, foot: 54, proposers: 61, acceptors: 41, name: 5, fate: 5, verdict: 22 };
const NARROW = { rows: [0.2, 0.7], left: 86, right: 0, top: 248, foot: 76, proposers: 65, acceptors: 33, name: -3, fate: 14, verdict: 36 };
const ballotClass = (n) => `fl-px-hue ${hueClass(n + 1)}`;
// The event at which a node did something in a ballot, or -1.
const eventOf = (ballot, action, node) => ballot.at[action]?.[node] ?? -1;
const hasDone = (ballot, action, node, index) => (ballot.at[action]?.[node] ?? Infinity) <= index;

// The labels, hues, and ballot bars that the space-time diagram (space.js) adds to the trace.
function annotate(trace, flow, words) {
  const label = (message) => {
    const [phase] = flow.messages[message.number] ?? [];  // [phase, the index of its ballot]
    return PHASES[phase] ?? null;
  };
  const notes = new Map();
  const bars = [];
  flow.ballots.forEach((ballot, n) => {
    const opened = eventOf(ballot, "prepare", ballot.proposer);
    const proposed = eventOf(ballot, "accept", ballot.proposer);
    const [who, style] = [trace.nodes.indexOf(ballot.proposer), `${ballotClass(n)} fl-px-bar`];
    const addBar = (from, to, phase) => bars.push({ who, from, to, style: `${style} fl-px-bar-${phase}` });
    // An abandoned ballot may still collect promises, but its bar ends when the proposer gives up.
    const inTime = proposed >= 0 && (ballot.ended < 0 || proposed <= ballot.ended);
    addBar(opened, inTime ? proposed : ballot.ended, 1);
    if (inTime) addBar(proposed, ballot.ended, 2);
    notes.set(opened, [ballot.name]);
    if (proposed >= 0) notes.set(proposed, [`${ballot.name}: ${ballot.value}`, ballot.value]);
  });
  const rules = flow.ballots.filter(({ chosen }) => chosen >= 0).map((ballot) =>
    ({ event: ballot.chosen, style: "fl-px-rule", words: [fill(words.chosen, ballot), `✓ ${ballot.value}`] }));
  return { label, notes, bars, rules, hue: ({ number: n }) => (flow.messages[n] ? ballotClass(flow.messages[n][1]) : "") };
}

const cluster = makeCluster();

function drawChip(g, text, { x, y, width, height, hue, look = "", font, indent = 0 }) {
  moveTo(g, x, y, { class: `fl-hue-${hue} ${look || "fl-px-promise"}` });
  drawRect(g, "box", { x: -width / 2, y: -height / 2, width, height, rx: 9 });
  centered(g, "text", [indent, 5], text, font);
}

// A promise locks the acceptor's slots in all lower ballots. If it accepts a value there anyway, the lock is broken.
function drawSlot(g, { ballot, hue, higher }, acceptor, { player: { index }, words }, box) {
  const [accepted, promised] = ["accepted", "promise"].map((action) => hasDone(ballot, action, acceptor, index));
  const asOf = accepted ? eventOf(ballot, "accepted", acceptor) : index;
  const lockedBy = higher.find((row) => hasDone(row.ballot, "promise", acceptor, asOf));
  let [look, texts] = ["fl-px-empty", [""]];
  if (accepted) [look, texts] = ["fl-entry", [fill(words.accepts, ballot), ballot.value]];
  else if (lockedBy) [look, texts] = ["fl-px-promise", [words.locked]];
  else if (promised) [look, texts] = ["fl-px-pending", [words.legs[1]]];
  const [radius, wide] = [Math.min(17, box.height / 2 - 3), box.width > 110];
  const indent = lockedBy ? radius + 2 : 0;
  const text = firstFit(texts, box.width - 2 * indent - 6, wide ? measure.big : measure.bold);
  drawChip(g, text, { ...box, hue: lockedBy && !accepted ? lockedBy.hue : hue, look, indent, font: wide ? "fl-big" : "fl-strong" });
  markIf(g, "lock", lockedBy, (lock) => {
    const transform = `translate(${text ? radius + 5 - box.width / 2 : 0} 0) scale(${radius / 15})`;
    setAttributes(lock, { transform, class: `fl-px-lock ${hueClass(accepted ? "failed" : lockedBy.hue)}`, "data-broken": accepted });
    mark(lock, "circle", "disc", { r: 15 });
    mark(lock, "path", "lock", { d: accepted ? OPEN_LOCK : LOCK });
  });
}

// Under each acceptor is a slot for each of the latest ballots. Each proposer's first ballot is there from the start.
function drawBallots(view, ctx) {
  const { svg, words, width, narrow, player: { index } } = ctx;
  const { acceptors, majority } = view.flow;
  const { left, top, ...offsets } = narrow ? NARROW : WIDE;
  const tableWidth = width - left - offsets.right;
  const columnX = (i, { length }) => left + (i + 0.5) * tableWidth / length;
  const proposers = view.trace.nodes.filter((name) => !acceptors.includes(name));
  for (const [row, names] of [proposers, acceptors].entries()) {
    names.forEach((name, i) => { view.cluster.nodes[name].place = [columnX(i, names) / width, offsets.rows[row]]; });
  }
  setAttributes(svg, { class: "fl-px-ballots" });
  // Accept requests outside the current step are drawn waiting on their links.
  const pending = inFlight(view.trace, index).map(({ number }) => number).filter((n) => view.flow.messages[n]?.[0] === "2a" && !ctx.step?.messages.includes(n));
  cluster.tick(view, { ...ctx, step: ctx.step && { ...ctx.step, pending } });
  const [labelX, anchor] = narrow ? [0, null] : [left - 8, "end"];
  const label = (g, key, text, y, look) => textAt(g, key, [labelX, y, anchor], text, `${headingFont(ctx)} ${look}`);
  label(svg, "proposers", words.proposers, offsets.proposers, "fl-soft");
  label(svg, "acceptors", words.acceptors, top - offsets.acceptors, "fl-soft");
  const slotBox = (i) => ({ x: columnX(i, acceptors), y: 0, width: Math.min(150, tableWidth / acceptors.length - 8) });
  const allRows = view.cluster.ballots.map((row, n) => ({ ...row, ballot: view.flow.ballots[n], over: row.ended !== null && row.ended <= index }));
  const hasPromise = (ballot) => Object.values(ballot.at.promise ?? {}).some((event) => event <= index);
  const opened = allRows.filter(({ ballot }) => ballot.order[0] === 1 || hasPromise(ballot));  // order is [round, proposer]
  const ended = allRows.filter(({ over }) => over);
  const rows = (ctx.step?.final && ctx.arrived && ended.length ? ended : opened).slice(-3);
  const [chosen, conflicting] = new Set(ended.filter(({ ballot }) => ballot.chosen >= 0).map(({ ballot }) => ballot.value));
  const pitch = (ctx.height - offsets.foot - top) / Math.max(2, rows.length);
  markByName(svg, "ballots", rows, (g, row, i) => {
    const nameClass = `fl-px-name fl-hue-${row.hue}`;
    const look = `${narrow ? "" : "fl-big"} ${conflicting && row.ballot.chosen >= 0 ? "fl-wrong" : nameClass}`;
    moveTo(g, 0, top + (i + 0.5) * pitch);
    label(g, "name", ctx.simple ? fill(words.ballot, row) : `${row.name} (${row.ballot.name})`, offsets.name, nameClass);
    textAt(g, "fate", [narrow ? 0 : left + tableWidth + 4, offsets.fate], row.over ? row.fate : "", look);
    const higher = allRows.filter(({ rank }) => rank > row.rank);
    marks(g, "slots", acceptors, String, (group, acceptor, k) => drawSlot(group, { ...row, higher }, acceptor, ctx, { ...slotBox(k), height: pitch - 8 }));
  });
  const verdict = conflicting ? fill(words.both, { first: chosen, second: conflicting }) : fill(words.goal, { q: majority, total: acceptors.length });
  const verdictAt = [narrow ? width / 2 : left + tableWidth / 2, ctx.height - offsets.verdict];
  centered(svg, "verdict", verdictAt, verdict, conflicting ? "fl-huge fl-wrong" : "fl-big fl-soft");
}

// The time at which an action first happens in ballot number `n`, or Infinity.
const firstTime = (view, n, action) => view.trace.at[Object.values(view.flow.ballots[n]?.at[action] ?? {})[0]] ?? Infinity;

// One ballot of the duel: its prepare, promise, and accept zigzag down between the proposer and the acceptors.
function drawAttempt(g, { name, hue }, n, { view, ctx: { words, height, narrow }, proposerX, bandX, font, y, now }) {
  const side = hue === 1 ? -1 : 1;  // p1 is on the left
  const times = ["prepare", "promise", "accept", "refused in 2"].map((action) => firstTime(view, n, action));
  const points = [proposerX, bandX + 4, proposerX, bandX + 9].map((dx, i) => ({ x: side * dx, y: y(times[i]) }));
  const progressOf = (i) => Math.min(1, (now - times[i]) / (times[i + 1] - times[i]));
  drawPath(g, "wall", now >= times[3] ? `M${side * (bandX + 2)} ${points[3].y - 14}v28` : "", "fl-barrier");
  marks(g, "legs", [0, 1, 2].filter((i) => progressOf(i) > 0.01), String, (leg, i) => {
    const [start, to, share] = [points[i], points[i + 1], progressOf(i)];
    const text = fill(words.legs[i], view.flow.ballots[n]);
    const dim = i < 2 && now > times[i + 1] + 1e-6;
    drawMessage(mark(leg, "g", "flight"), { start, head: between(start, to, share), angle: angleOf(start, to), share, hue, dim });
    const { x, y: middle } = between(start, to, 0.5);
    const box = { x, y: middle + (share < 0.8 ? 23 : 0), width: widthOf(text, 600, narrow ? 12 : 13) + 14, height: 22, hue };
    const chip = { ...box, font: narrow ? font : "fl-node-title", look: i === 2 ? "fl-entry" : "fl-tag" };
    marks(leg, "label", share > 0.49 && (i === 2 || n < 2) ? [text] : [], String, (group) => drawChip(group, text, chip));
  });
  drawChip(mark(g, "g", "start"), "", { ...points[0], width: 16, height: 16, hue, look: now < times[0] ? "fl-px-pending" : "fl-entry" });
  const outside = { x: side * (proposerX + (narrow ? 24 : 57)), y: points[0].y };
  textAt(g, "name", outside, narrow ? name : fill(words.ballot, { name }), `fl-px-name fl-hue-${hue} ${font}`);
  textAt(g, "time", { ...outside, dy: 17 }, fill(words.ms, { ms: Math.round(1000 * times[0]) }), "fl-soft");
  // A promise holds until the next one replaces it.
  const promiseHeight = Math.max(20, Math.min(y(firstTime(view, n + 1, "promise")), height) - points[1].y - 5);
  const outbid = view.cluster.ballots.findLastIndex(({ by }, other) => by === name && now >= firstTime(view, other, "refused in 2"));
  const template = narrow ? "{name} < {by}" : words.rejected;
  const rejection = outbid < 0 ? "" : fill(template, { ...view.cluster.ballots[outbid], value: view.flow.ballots[outbid].value });
  markIf(g, "promise", now >= times[1], (group) => {
    drawChip(group, "", { x: 0, y: points[1].y - 8 + promiseHeight / 2, width: 2 * bandX - 8, height: promiseHeight, hue });
    textAt(group, "floor", { y: 18 - promiseHeight / 2 }, narrow ? `≥ ${name}` : fill(words.floor, { name }), font);
    textAt(group, "rejection", { y: 36 - promiseHeight / 2 }, rejection, "fl-strong fl-wrong");
  });
}

// Time runs down. Between the two proposers, the acceptors' promise rises just before each value arrives.
function drawDuel(view, ctx) {
  const { words, width, height, narrow } = ctx;
  const svg = groupAt(ctx.svg, "duel", width / 2, 0, { "text-anchor": "middle", class: "fl-pl-history" });
  const [proposerX, bandX, font] = narrow ? [width / 2 - 42, 42, "fl-strong"] : [width / 2 - 104, 78, "fl-big"];
  const end = view.guide.at(-1).at;
  const [y, now] = [scale(0, end, 100, height - 22), Math.min(end, nowOf(ctx.player)) + 1e-9];
  drawPath(svg, "lanes", `M${-proposerX} 60V${height}M${proposerX} 60V${height}`, "fl-wire");
  drawRect(svg, "band", { x: -bandX, y: 24, width: 2 * bandX, height: height - 25, rx: 9 }, "fl-card");
  textAt(svg, "acceptors", { y: 15 }, words.acceptors, font);
  marks(svg, "servers", view.flow.acceptors, String, (g, _name, i) => {
    const pitch = (2 * bandX - 12) / view.flow.acceptors.length;
    drawShape(groupAt(g, "server", 6 - bandX + (i + 0.5) * pitch, 60), { shape: "database" }, 0.4 * pitch);
  });
  [-1, 1].forEach((side, i) => {
    drawShape(groupAt(svg, side, side * proposerX, 52), { text: `p${i + 1}`, hue: i + 1 }, narrow ? 22 : 28);
    textAt(svg, `wants${i}`, [side * proposerX, 15], view.cluster.nodes[`p${i + 1}`].title, `fl-px-name fl-hue-${i + 1} ${font}`);
  });
  const opened = view.cluster.ballots.filter((_ballot, n) => firstTime(view, n, "prepare") < end + 1e-9);
  markByName(svg, "ballots", opened, (g, ballot, n) => drawAttempt(g, ballot, n, { view, ctx, proposerX, bandX, font, y, now }));
}

const tick = (view, ctx) => markScene(ctx.svg, "layout", view.cluster.duel && ctx.simple, (svg, isDuel) => (isDuel ? drawDuel : drawBallots)(view, { ...ctx, svg }));

export const picture = () => ({
  ...playerPicture({
    first: { cluster: { ...cluster, height: (_width, _view, ctx) => (ctx.narrow ? 456 : 404), tick } },
    receive(view, spec) {
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = annotate(view.trace, view.flow, spec.words);
      return view;
    },
  }),
  left: (_width, ctx) => (ctx.narrow ? 40 : 112),
});

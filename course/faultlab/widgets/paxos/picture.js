// Paxos in the trace player: the cluster with a card for each ballot, then the messages with their phases.

import { axisX, fill, mark, marks, scale, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/_cluster.js";
import { nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { firstThatFits } from "../kit/player/space.js";

const PHASES = { "1a": "1a prepare", "1b": "1b promise", "2a": "2a accept", "2b": "2b accepted", refusal: "nack" };
const HUES = 4;

const hueOf = (place) => `fl-px-hue fl-px-hue-${place % HUES}`;
// The event at which a node did something in a ballot, or -1.
const happened = (ballot, what, who) => ballot.at[what]?.[who] ?? -1;
// The nodes that had done it by event `index`.
const doneBy = (ballot, what, index) => Object.keys(ballot.at[what] ?? {}).filter((who) => ballot.at[what][who] <= index);

// Phases, ballots and values, as `space.js` wants them.
function lookOf(trace, flow, words) {
  const label = (m, room) => {
    const phase = flow.messages[m.number]?.[0];
    return phase ? firstThatFits([PHASES[phase], phase === "refusal" ? "nack" : phase], room) : null;
  };
  const notes = new Map();
  const bars = [];
  const rules = [];
  flow.ballots.forEach((ballot, place) => {
    const opened = happened(ballot, "prepare", ballot.proposer);
    const proposed = happened(ballot, "accept", ballot.proposer);
    const bar = (from, to, phase) => bars.push({ who: trace.nodes.indexOf(ballot.proposer), from, to, style: `${hueOf(place)} fl-px-bar fl-px-bar-${phase}` });
    // A ballot that was given up may still gather promises: its bar ends where the proposer was done with it.
    const inTime = proposed >= 0 && (ballot.ended < 0 || proposed <= ballot.ended);
    bar(opened, inTime ? proposed : ballot.ended, 1);
    if (inTime) bar(proposed, ballot.ended, 2);
    notes.set(opened, [ballot.name]);
    if (proposed >= 0) notes.set(proposed, [`${ballot.name}: ${ballot.value}`, ballot.value]);
    if (ballot.chosen >= 0) rules.push({ event: ballot.chosen, style: "fl-px-rule", words: [fill(words.chosen, { value: ballot.value }), `✓ ${ballot.value}`] });
  });
  return { label, hue: (m) => (flow.messages[m.number] ? hueOf(flow.messages[m.number][1]) : ""), notes, bars, rules };
}

const cluster = makeCluster();

// One phase of a ballot, with a slot for each acceptor's answer.
function drawSlots(g, { label, yes, no }, { ballot, hue }, ctx, width) {
  const { acceptors } = ctx.view.flow;
  const pitch = Math.min(46, (width - (width > 260 ? 144 : 84)) / acceptors.length);
  mark(g, "text", "label", { x: 12, y: 17, class: ctx.narrow ? null : "fl-node-title fl-soft" }, label);
  marks(g, "slots", acceptors, String, (slot, name, i) => {
    const [agreed, refused] = [yes, no].map((what) => doneBy(ballot, what, ctx.player.index).includes(name));
    const look = `fl-entry fl-hue-${agreed ? hue : "failed"}`;
    const text = pitch > 21 ? name : String(i + 1);
    const x = width - 8 - (acceptors.length - i) * pitch;
    setAttributes(slot, { class: agreed || refused ? look : "fl-px-empty", "data-open": refused && !agreed });
    mark(slot, "rect", "box", { x, width: pitch * 0.84, height: 24, rx: 7 });
    mark(slot, "text", "sign", { x: x + pitch * 0.42, y: 16.5, "text-anchor": "middle", class: pitch > 30 ? "fl-node-title" : null }, agreed ? text : "");
    mark(slot, "path", "cross", { d: refused && !agreed ? SHAPES.cross(x + pitch * 0.42, 12, 4) : "", class: "fl-shape-failed" });
  });
}

// The nodes, and a card for each of the latest ballots. Each proposer's first card is there from the start.
function drawBallots(view, ctx) {
  const { words, narrow, player: { index } } = ctx;
  const width = narrow ? ctx.width / 2 - 4 : Math.max(250, ctx.width * 0.34);
  cluster.tick(view, { ...ctx, width: narrow ? ctx.width : ctx.width - width - 16 });
  const all = view.cluster.ballots.map((card, place) => ({ ...card, ballot: view.flow.ballots[place], over: card.ended !== null && card.ended <= index }));
  const opened = all.filter(({ ballot }) => ballot.order[0] === 1 || doneBy(ballot, "promise", index).length);
  const ended = all.filter(({ over }) => over);
  const cards = (ctx.step?.final && ctx.arrived && ended.length ? ended : opened).slice(narrow ? -2 : -3);
  const values = new Set(ended.filter(({ ballot }) => ballot.chosen >= 0).map(({ ballot }) => ballot.value));
  const conflict = values.size > 1 && cards.length < 3 ? fill(words.conflict, { values: [...values].join(" ≠ ") }) : "";
  mark(ctx.svg, "text", "conflict", { x: narrow ? ctx.width / 2 : ctx.width - width / 2, y: narrow ? 447 : 350, "text-anchor": "middle", class: `fl-wrong ${ctx.simple ? "fl-huge" : "fl-big"}` }, conflict);
  marks(ctx.svg, "ballots", cards, ({ name }) => name, (g, card, i) => {
    const [x, y] = narrow ? [i * (width + 8), 306] : [ctx.width - width, 196 + (i - cards.length / 2) * 124];
    const look = card.ballot.chosen >= 0 && values.size === 1 ? "fl-good" : "fl-wrong";
    const needs = fill(words.needs, { q: view.flow.majority, total: view.flow.acceptors.length });
    const phases = [{ label: words.promises, yes: "promise", no: "refused in 1" }, { label: words.accepts, yes: "accepted", no: "refused in 2" }];
    const corner = narrow ? { x: 12, y: 105 } : { x: width - 14, y: 26, "text-anchor": "end" };
    setAttributes(g, { transform: `translate(${x} ${y})` });
    mark(g, "rect", "card", { width, height: 114, rx: 12, class: "fl-card" });
    mark(g, "text", "name", { x: 12, y: narrow ? 21 : 26, class: `fl-big fl-px-name fl-hue-${card.hue}` }, ctx.simple ? fill(words.ballot, card) : `${card.name} (${card.ballot.name})`);
    mark(g, "text", "fate", { "text-anchor": null, ...corner, class: card.over ? `${width > 260 ? "fl-big" : "fl-strong"} ${look}` : "fl-soft" }, card.over ? card.fate : needs);
    phases.forEach((phase, row) => drawSlots(mark(g, "g", row, { transform: `translate(0 ${(narrow ? 30 : 43) + row * 32})` }), phase, card, ctx, width));
  });
}

// A lane for each proposer shows every ballot starting before its rival's has finished.
function drawDuel(view, ctx) {
  const { words, width, narrow, player } = ctx;
  const [inset, top, pitch] = narrow ? [36, 280, 52] : [0, 272, 31];
  const x = scale(0, 1000 * view.guide.at(-1).at, 44, width - 28);
  const xOf = (event) => x(1000 * Math.min(view.trace.at[event] ?? Infinity, nowOf(player), view.guide.at(-1).at));
  cluster.tick(view, { ...ctx, svg: mark(ctx.svg, "g", "nodes", { transform: `translate(0 ${inset})` }), height: ctx.height - inset });
  mark(ctx.svg, "rect", "card", { y: top, width, height: 2 * pitch + 38, rx: 12, class: "fl-card" });
  axisX(ctx.svg, "axis", x, { y: top + 2 * pitch + 12, values: [0, 1, 2, 3, 4].map((i) => i * x.domain[1] / 4), format: (ms) => fill(words.ms, { ms: Math.round(ms) }) });
  for (const hue of [1, 2]) mark(ctx.svg, "text", hue, { x: 14, y: top + 12 + (hue - 0.5) * pitch, class: `fl-big fl-px-name fl-hue-${hue}` }, `p${hue}`);
  marks(ctx.svg, "ballots", view.cluster.ballots, ({ name }) => name, (g, { name, hue, ended }, place) => {
    const { at, proposer, value } = view.flow.ballots[place];
    const edges = [at.prepare[proposer], at.accept?.[proposer] ?? ended, ended].map(xOf);
    marks(g, "phases", [0, 1].filter((i) => edges[i + 1] - edges[i] > 4), String, (bar, i) => {
      const [room, rejected] = [edges[i + 1] - edges[i] - 4, i && ended !== null && ended <= player.index];
      const texts = rejected ? [fill(words.rejected, { value }), "✗"] : [fill(words.phases[i], { name, value }), [name, value][i]];
      const text = texts.find((one) => widthOf(one, 600, 13) + 20 < room) ?? "";
      setAttributes(bar, { transform: `translate(${edges[i]} ${top + 11 + (hue - 1) * pitch})`, class: `fl-entry fl-hue-${rejected ? "failed" : hue}`, "data-open": Boolean(i) });
      mark(bar, "rect", "box", { width: room, height: pitch - 8, rx: 6 });
      mark(bar, "text", "text", { x: 10, y: pitch / 2 + 0.5, class: "fl-node-title" }, text);
    });
  });
}

const tick = (view, ctx) => marks(ctx.svg, "layout", [view.cluster.duel && ctx.simple], String, (svg, duel) => (duel ? drawDuel : drawBallots)(view, { ...ctx, svg }));

export const picture = () => ({
  ...playerPicture({
    first: { cluster: { ...cluster, height: (width, view, ctx) => cluster.height(width, view, ctx) + (ctx.narrow ? 152 : 0), tick } },
    receive(view, spec) {
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = lookOf(view.trace, view.flow, spec.words);
      return view;
    },
  }),
  left: (_width, ctx) => (ctx.narrow ? 40 : 112),
});

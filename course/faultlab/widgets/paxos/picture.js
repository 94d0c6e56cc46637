// Paxos in the trace player: the cluster, the timeline with its ballots and quorums, then the messages with their phases.

import { fill, mark, marks, setAttributes } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/_cluster.js";
import { playerPicture } from "../kit/player/player.js";
import { firstThatFits } from "../kit/player/space.js";
import { ballotsAt, happened, hueOf } from "./ballots.js";
import { makeRun } from "./run.js";

const PHASES = { "1a": "1a prepare", "1b": "1b promise", "2a": "2a accept", "2b": "2b accepted", refusal: "nack" };

// Phases, ballots and values, as `space.js` wants them. The bars have words, for the lanes of the timeline.
function lookOf(trace, flow, words) {
  const label = (m, room) => {
    const phase = flow.messages[m.number]?.[0];
    return phase ? firstThatFits([PHASES[phase], phase === "refusal" ? "nack" : phase], room) : null;
  };
  const told = (m) => PHASES[flow.messages[m.number]?.[0]]?.replace(/^(\S+) (\S+)$/, "$2 ($1)");
  const notes = new Map();
  const bars = [];
  const rules = [];
  flow.ballots.forEach((ballot, place) => {
    const opened = happened(ballot, "prepare", ballot.proposer);
    const proposed = happened(ballot, "accept", ballot.proposer);
    const bar = (from, to, phase, text) => bars.push({ who: trace.nodes.indexOf(ballot.proposer), from, to, text, style: `${hueOf(place)} fl-px-bar fl-px-bar-${phase}` });
    // A ballot that was given up may still gather promises: its bar ends where the proposer was done with it.
    const inTime = proposed >= 0 && (ballot.ended < 0 || proposed <= ballot.ended);
    bar(opened, inTime ? proposed : ballot.ended, 1, ballot.name);
    if (inTime) bar(proposed, ballot.ended, 2, ballot.value);
    notes.set(opened, [ballot.name]);
    if (proposed >= 0) notes.set(proposed, [`${ballot.name}: ${ballot.value}`, ballot.value]);
    if (ballot.chosen >= 0) rules.push({ event: ballot.chosen, style: "fl-px-rule", words: [fill(words.chosen, { value: ballot.value }), `✓ ${ballot.value}`] });
  });
  return { label, told, hue: (m) => (flow.messages[m.number] ? hueOf(flow.messages[m.number][1]) : ""), notes, bars, rules };
}

const cluster = makeCluster();

// The nodes, with the latest ballots and what became of them.
function drawBallots(view, ctx) {
  const { words, narrow, player: { index } } = ctx;
  const small = ctx.width < 760 || !ctx.simple;
  const [left, top, pitch] = narrow ? [8, 318, 30] : [ctx.width - (small ? 296 : 330), 70, 54];
  cluster.tick(view, { ...ctx, width: narrow ? ctx.width : left - 20 });
  const rows = view.cluster.ballots.map(([name, hue, fates], place) => ({ name, hue, place, fate: fates.findLast(([event]) => event <= index) }));
  const latest = rows.filter(({ fate }) => fate).slice(narrow ? -3 : -4);
  mark(ctx.svg, "text", "title", { x: left, y: top - 14, class: "fl-big" }, narrow ? "" : words.ballots);
  const values = [...new Set(ballotsAt(view.flow, index).filter((one) => one.chosen).map((one) => one.ballot.value))];
  marks(ctx.svg, "ballots", latest, ({ place }) => place, (g, { name, hue, place, fate: [, text, look] }, i) => {
    setAttributes(g, { transform: `translate(${left + 18} ${top + (i + (narrow ? 0 : 0.5)) * pitch})`, "data-spot": `ballot-${name}` });
    const chip = mark(g, "g", "chip", { class: `fl-entry fl-hue-${hue}` });
    mark(chip, "rect", "box", { x: -18, y: -pitch * 0.33, width: 36, height: pitch * 0.66, rx: 7 });
    mark(chip, "text", "name", { y: 4.5, "text-anchor": "middle", class: "fl-node-title" }, name);
    mark(g, "text", "fate", { x: 28, y: 5, class: `${small ? "fl-strong" : "fl-big"} ${values.length > 1 && look === "fl-good" ? "fl-wrong" : look}` }, ctx.simple ? text : `${view.flow.ballots[place].name}: ${text}`);
  });
  let verdict = ctx.step?.final && !values.length ? words.nothing_chosen : "";
  if (values.length > 1) verdict = fill(words.conflict, { values: values.join(" ≠ ") });
  mark(ctx.svg, "text", "verdict", { x: left, y: top + latest.length * pitch + (narrow ? 6 : 32), class: "fl-big fl-wrong" }, verdict);
}

export const picture = () => ({
  ...playerPicture({
    first: { cluster: { ...cluster, height: (width, view, ctx) => cluster.height(width, view, ctx) + (ctx.narrow ? 124 : 0), tick: drawBallots }, run: makeRun() },
    receive(view, spec) {
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = lookOf(view.trace, view.flow, spec.words);
      return view;
    },
  }),
  left: (_width, ctx) => (ctx.narrow ? 40 : 112),
});

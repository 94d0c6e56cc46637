// Paxos in the trace player: the cluster, the timeline with its ballots and quorums, then the messages with their phases.

import { fill } from "../kit/drawing.js";
import { playerPicture } from "../kit/player/player.js";
import { firstThatFits } from "../kit/player/space.js";
import { happened, hueOf } from "./ballots.js";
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

export const picture = () => ({
  ...playerPicture({
    first: { run: makeRun() },
    receive(view, spec) {
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = lookOf(view.trace, view.flow, spec.words);
      return view;
    },
  }),
  left: (_width, ctx) => (ctx.narrow ? 40 : 112),
});

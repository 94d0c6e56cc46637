// The timeline: who proposes what in which ballot, what the acceptors promise and accept, and where the quorums overlap.

import { arrowHead, fill, fitting, line, mark, marks, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";
import { makeRows } from "../kit/player/rows.js";
import { statusAt } from "../kit/player/trace.js";
import { ballotName, ballotsAt, bareValue, happened, HUES, hueOf } from "./ballots.js";

const BOX_PX = 9;
const TELLS_PX = 18;  // nearer than that the two marks stand side by side
const BALLOTS_LEGIBLE = 30;

export const makeRun = () => makeRows({
  head: (ctx) => (ctx.narrow ? 44 : 38),
  above: drawSigns,
  side(player, who) {
    const { words, narrow } = player.ctx;
    if (narrow) return { title: "", lines: [] };  // the lanes need the room
    return isAcceptor(player, who) ? { title: words.acceptor, lines: [] } : { title: words.proposer, lines: [phaseOf(player, who)] };
  },
  told(player, who) {
    const { words } = player.ctx;
    const node = player.trace.nodes[who];
    if (isAcceptor(player, who)) return fill(words.row_acceptor, { node, ...memoryOf(player, who) }).replace("  ", " ");
    const value = bareValue(player.value(who, "chosen"));
    return [`${node}: ${words.proposer}`, phaseOf(player, who), ballotName(player.value(who, "ballot")), value && fill(words.knows, { value })].filter(Boolean).join(", ");
  },
  across: drawQuorums,
  lane: byRole(drawBars, drawVotes),
  // The answers would hide what a proposer asks; where there are too many questions, they hide everything.
  messages(player) {
    const { trace, view: { flow } } = player;
    const wanted = flow.ballots.length > BALLOTS_LEGIBLE ? [] : ["1a", "2a"];
    return trace.messages.filter((m) => m.send <= player.lastIndex() && (m.lost || wanted.includes(flow.messages[m.number]?.[0])));
  },
});

const phaseOf = (player, who) => {
  const phase = bareValue(player.value(who, "phase"));
  return player.ctx.words.phases[phase] ?? phase;
};
const isAcceptor = ({ trace, view }, who) => view.flow.acceptors.includes(trace.nodes[who]);

// A row may go to another role with the number of proposers: then nothing of the old drawing is kept.
function byRole(ofProposer, ofAcceptor) {
  return (g, player, who, place) => marks(g, "role", [isAcceptor(player, who) ? ofAcceptor : ofProposer], (draw) => draw.name, (one, draw) => draw(one, player, who, place));
}

const SIGNS = {
  promised: (x, y) => SHAPES.dot(x, y, 5), accepted: (x, y) => SHAPES.box(x, y, 5), refusal: (x, y) => SHAPES.cross(x, y, 4),
  quorum: (x, y) => `M${x - 7} ${y - 6}h14v12h-14z`, won: (x, y) => `M${x - 7} ${y - 6}h14v12h-14z`,
};

function drawSigns(g, { ctx }, width) {
  let [x, y] = [7, 12];
  for (const [name, shape] of Object.entries(SIGNS)) {
    if (x + 12 + widthOf(ctx.words[name]) > width) [x, y] = [7, y + 18];
    mark(g, "path", `sign ${name}`, { d: shape(x, y), class: `fl-px-${name}` });
    mark(g, "text", name, { x: x + 12, y: y + 4, class: "fl-soft" }, ctx.words[name]);
    x += widthOf(ctx.words[name]) + 34;
  }
}

// ------------------------------------------------------------------------------------------------ the run

// Around those whose promises counted (dashed), and around a majority that has accepted.
function drawQuorums(g, player, places) {
  const { trace, axis } = player;
  // For the lanes, too: before the bet nothing is drawn of what comes after it.
  const ballots = player.ballots = ballotsAt(player.view.flow, player.lastIndex());
  const spots = (ballot, what, names) => names.map((name) => {
    const who = trace.nodes.indexOf(name);
    return [places[who].x(axis.posOf(happened(ballot, what, name))), places[who].middle, who];
  });
  marks(g, "quorums", ballots, (one) => one.name, (q, { ballot, place, complete, counted, accepted, chosen }) => {
    setAttributes(q, { class: hueOf(place) });
    mark(q, "path", "quorum", { d: complete ? outline(spots(ballot, "promise", counted), 9, 10) : "", class: "fl-px-quorum" });
    const won = chosen ? spots(ballot, "accepted", accepted) : [];
    mark(q, "path", "won", { d: outline(won, 13, 13), class: "fl-px-won" });
    mark(q, "text", "chosen", { x: round(won[0]?.[0] ?? 0), y: round((won[0]?.[1] ?? 0) - 17), "text-anchor": "middle", class: "fl-strong fl-good fl-halo" },
      won.length ? `✓ ${ballot.value}` : "");
  });
}

// Wide where a member stands, a narrow neck past those that are none.
function outline(members, wide, high) {
  const [left, right] = [[], []];
  members.forEach(([x, y, who], i) => {
    const [x0, y0, last] = members[i - 1] ?? [x, y, who];
    const ends = who - last > 1 ? [[x0, y0 + high, 2], [x, y - high, 2]] : [];
    for (const [at, row, half] of [...ends, [x, y - high, wide], [x, y + high, wide]]) {
      left.push([at - half, row]);
      right.push([at + half, row]);
    }
  });
  return members.length ? `${line([...right, ...left.reverse()])}z` : "";
}

// A proposer's ballots: hollow in phase 1, full in phase 2.
function drawBars(g, player, who, { x, middle }) {
  const { trace, axis } = player;
  marks(g, "bars", trace.look.bars.filter((bar) => bar.who === who && bar.from <= player.lastIndex()), ({ from }) => from, (one, { from, to, text, style }) => {
    const [start, end] = [x(axis.posOf(from)), to < 0 ? x.range[1] : x(axis.posOf(to))];
    mark(one, "rect", "bar", { x: round(start), y: middle - 10, width: round(Math.max(2, end - start)), height: 20, rx: 3, class: style });
    mark(one, "text", "text", { x: round((start + end) / 2), y: middle + 4, "text-anchor": "middle" }, widthOf(text) < end - start - 3 ? text : "");
  });
}

// What an acceptor did in each ballot; from what it accepted to the promise in which a later ballot hears of it.
function drawVotes(g, player, who, { x, middle }) {
  const { trace, axis, ballots, ctx } = player;
  const name = trace.nodes[who];
  const at = ({ ballot }, what) => {
    const event = happened(ballot, what, name);
    return event < 0 || event > player.lastIndex() ? null : x(axis.posOf(event));
  };
  const kinds = [["promise", "dot", 4.5, "promised"], ["refused in 1", "cross", 4, "refusal"], ["refused in 2", "cross", 4, "refusal"], ["accepted", "box", BOX_PX, "accepted"]];
  marks(g, "hues", HUES, (hue) => hue, (h, hue) => {
    setAttributes(h, { class: hueOf(hue) });
    for (const [what, shape, size, style] of kinds) {
      const spots = ballots.filter(({ place }) => place % HUES.length === hue).map((one) => at(one, what)).filter((spot) => spot !== null);
      mark(h, "path", what, { d: shapes(shape, spots.map((spot) => [spot, middle]), size), class: `fl-px-${style}` });
    }
  });
  marks(g, "values", ballots.filter((one) => at(one, "accepted") !== null), (one) => one.name, (v, one) =>
    mark(v, "text", "value", { x: round(at(one, "accepted")), y: middle + 4, "text-anchor": "middle", "data-abridged": true }, fitting(one.ballot.value, 2 * BOX_PX)));
  const told = ballots.filter((one) => one.common.includes(name)).map((one) => [one, at(one.lower, "accepted"), at(one, "promise")]);
  marks(g, "told", told.filter(([, from, to]) => to - from > TELLS_PX), ([one]) => one.name, (t, [{ ballot }, from, to]) => {
    const [below, value] = ballot.reports[name] ?? ["", ""];
    const words = below ? fill(ctx.words.tells, { value }) : ctx.words.tells_nothing;
    mark(t, "path", "line", { d: `M${round(from)} ${middle + BOX_PX + 2}v6H${round(to)}v-9`, class: "fl-px-tells", "marker-end": arrowHead(ctx, "tells") });
    mark(t, "text", "words", { x: round((from + to) / 2), y: middle + 21, "text-anchor": "middle", class: `fl-halo fl-px-told ${below ? "" : "fl-wrong"}` }, widthOf(words) < to - from - 8 ? words : "");
  });
}

// ------------------------------------------------------------------------------------------------ at the cursor

// The highest promise, and what was accepted last. Of one that is down, what its disk holds.
function memoryOf(player, who) {
  const down = statusAt(player.trace, who, player.index) === "crashed";
  const of = (field) => player.value(who, down ? `disk.${field}` : field);
  const ballot = ballotName(of("accepted_ballot"));
  return { promised: ballotName(of("promised")) || "–", ballot: ballot || "–", value: ballot && bareValue(of("accepted_value")) };
}

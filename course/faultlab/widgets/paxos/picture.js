// Paxos in the trace player: the cluster with a row for each ballot, then the messages with their phases.

import { callout } from "../kit/_callout.js";
import { between } from "../kit/_cluster/layout.js";
import { drawLoss, drawMessage, drawShape } from "../kit/_cluster/view.js";
import { axisX, fill, hueClass, mark, marks, scale, setAttributes, widthOf } from "../kit/drawing.js";
import { makeCluster } from "../kit/player/_cluster.js";
import { nowOf } from "../kit/player/faults.js";
import { playerPicture } from "../kit/player/player.js";
import { firstThatFits } from "../kit/player/space.js";
import { statusAt } from "../kit/player/trace.js";

const PHASES = { "1a": "1a prepare", "1b": "1b promise", "2a": "2a accept", "2b": "2b accepted", refusal: "nack" };
const LOCK = "M-7 -2h14v11h-14zM-5 -2v-3a5 5 0 0 1 10 0v3h-2v-3a3 3 0 0 0 -6 0v3z";
const OPEN_LOCK = "M-9 -2h14v11h-14zM0 -2v-3a5 5 0 0 1 10 0v2h-2v-2a3 3 0 0 0 -6 0v3z";

const hueOf = (place) => `fl-px-hue ${hueClass(place + 1)}`;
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

// A box with a text, centered on (x, y).
function drawChip(g, text, { x, y, width, height, hue, look = "", font = "fl-big" }) {
  setAttributes(g, { transform: `translate(${x} ${y})`, class: `fl-hue-${hue} ${look || "fl-px-promise"}` });
  mark(g, "rect", "box", { x: -width / 2, y: -height / 2, width, height, rx: 9 });
  mark(g, "text", "text", { y: font === "fl-huge" ? 6 : 5, "text-anchor": "middle", class: font }, text);
}

// A promise locks the acceptor's slots in all lower ballots. If it accepts a value there anyway, the lock is broken.
function drawSlot(g, { ballot, hue, name, rank }, acceptor, { player: { index }, words }, box) {
  const [accepted, promised] = ["accepted", "promise"].map((what) => doneBy(ballot, what, index).includes(acceptor.name));
  const [locked, broken] = [!accepted && acceptor.promise?.rank > rank, acceptor.broken.includes(name)];
  const look = accepted ? "fl-entry" : promised ? "fl-px-pending" : "fl-px-empty";
  const note = locked && widthOf(words.locked, 600, 15) + 40 < box.width ? words.locked : "";
  drawChip(g, accepted ? ballot.value : "", { ...box, ...(locked ? { hue: acceptor.promise.hue } : { hue, look }), font: ballot.value.length > 1 || box.height < 30 ? "fl-strong" : "fl-huge" });
  const lock = mark(g, "g", "lock", { transform: broken ? `translate(${box.width / 2 - 8} ${6 - box.height / 2}) scale(0.85)` : `translate(${note ? 19 - box.width / 2 : 0} 0)`, class: "fl-px-lock", "data-broken": broken });
  mark(lock, "circle", "disc", { r: broken ? 16 : 0 });
  mark(lock, "path", "lock", { d: broken ? OPEN_LOCK : locked ? LOCK : "" });
  mark(g, "text", "note", { x: 11, y: 5, "text-anchor": "middle", class: "fl-big" }, note);
}

// The ballot that an acceptor has promised by event `index`, and the names of those it accepted despite a promise.
function acceptorAt({ cluster: { looks, ballots }, trace }, name, index) {
  const promises = looks.filter(([event, who]) => event <= index && trace.nodes[who] === name).map(([, , look]) => look.promise ?? []);
  const up = statusAt(trace, trace.nodes.indexOf(name), index) === "up";
  return { name, promise: ballots.find((one) => up && one.name === promises.at(-1)?.[0]), broken: promises.map((one) => one[1]).filter(Boolean) };
}

// Under each acceptor is a slot for each of the latest ballots. Each proposer's first ballot is there from the start.
function drawBallots(view, ctx) {
  const { svg, words, width, narrow, player: { index } } = ctx;
  const { acceptors, majority } = view.flow;
  const [left, room, top] = narrow ? [86, width - 86, 252] : [width * 0.2, width * 0.6, 240];
  const column = (i, { length }) => left + (i + 0.5) * room / length;
  view.trace.nodes.filter((name) => !acceptors.includes(name)).forEach((name, i, all) => { view.cluster.nodes[name].place = [column(i, all) / width, narrow ? 0.2 : 0.15]; });
  acceptors.forEach((name, i) => { view.cluster.nodes[name].place = [column(i, acceptors) / width, narrow ? 0.7 : 0.51]; });
  cluster.tick(view, ctx);
  const label = (g, key, text, y, look) => mark(g, "text", key, { x: narrow ? 0 : left - 8, y, "text-anchor": narrow ? null : "end", class: `${narrow ? "fl-node-title" : "fl-big"} ${look}` }, text);
  label(svg, "acceptors", words.acceptors, top - (narrow ? 37 : 45), "fl-soft");
  const slot = (i) => ({ x: column(i, acceptors), y: 0, width: Math.min(124, room / acceptors.length - 12) });
  const states = acceptors.map((name) => acceptorAt(view, name, index));
  const all = view.cluster.ballots.map((row, place) => ({ ...row, ballot: view.flow.ballots[place], over: row.ended !== null && row.ended <= index }));
  const opened = all.filter(({ ballot }) => ballot.order[0] === 1 || doneBy(ballot, "promise", index).length);
  const ended = all.filter(({ over }) => over);
  const rows = (ctx.step?.final && ctx.arrived && ended.length ? ended : opened).slice(-3);
  const values = new Set(ended.filter(({ ballot }) => ballot.chosen >= 0).map(({ ballot }) => ballot.value));
  const first = narrow ? top + 26 : top - 4;
  const pitch = (ctx.height - 62 - first) / Math.max(2, rows.length);
  marks(svg, "ballots", rows, ({ name }) => name, (g, row, i) => {
    const won = values.size > 1 || states.some(({ broken }) => broken.length) ? "fl-wrong" : "fl-good";
    const look = `${narrow ? "" : "fl-big"} ${row.over && row.ballot.chosen >= 0 ? won : "fl-soft"}`;
    setAttributes(g, { transform: `translate(0 ${first + (i + 0.5) * pitch})` });
    label(g, "name", ctx.simple ? fill(words.ballot, row) : `${row.name} (${row.ballot.name})`, narrow ? -3 : 5, `fl-px-name fl-hue-${row.hue}`);
    mark(g, "text", "fate", { x: narrow ? 0 : left + room, y: narrow ? 14 : 5, class: look }, row.over ? row.fate : fill(words.needs, { q: majority, total: acceptors.length }));
    marks(g, "slots", states, ({ name }) => name, (one, acceptor, k) => drawSlot(one, row, acceptor, ctx, { ...slot(k), height: pitch - 10 }));
  });
  const { promise, broken: [broken] } = states.at(-1);
  const name = broken ?? rows.findLast(({ rank, ballot }) => rank < promise?.rank && !doneBy(ballot, "accepted", index).length)?.name;
  const { x } = slot(states.length - 1);
  const place = narrow ? { x, y: top - 18, side: "below" } : { x: x + 34, y: top - 50, side: "right", width: Math.min(176, width - x - 42) };
  callout(ctx, svg, "says", name && fill(broken ? words.breaks : words.pledges, { name }), { ...place, tone: broken && "failed" });
  mark(svg, "text", "verdict", { x: width / 2, y: ctx.height - 24, "text-anchor": "middle", class: "fl-huge fl-wrong" }, values.size > 1 ? fill(words.conflict, { values: [...values].join(" ≠ ") }) : "");
}

// Time runs to the right. Between the two proposers, the acceptors' promise rises just before each value arrives.
function drawDuel(view, ctx) {
  const { svg, words, width, narrow } = ctx;
  const [middle, reach, edge, end] = [ctx.height / 2 - 8, ctx.height / 2 - 46, 24, view.guide.at(-1).at];
  const [x, now] = [scale(0, end, narrow ? 60 : 110, width - 26), Math.min(end, nowOf(ctx.player)) + 1e-9];
  const when = (place, what) => view.trace.at[Object.values(view.flow.ballots[place]?.at[what] ?? {})[0]] ?? Infinity;
  axisX(svg, "axis", x, { y: middle + reach + 24, values: [0, end / 2, end], format: (s) => fill(words.ms, { ms: Math.round(1000 * s) }) });
  mark(svg, "path", "lanes", { d: `M30 ${middle - reach}H${width}M30 ${middle + reach}H${width}`, class: "fl-wire" });
  mark(mark(svg, "g", "band", { class: "fl-px-empty" }), "rect", "box", { y: middle - edge, width, height: 2 * edge, rx: 9 });
  mark(svg, "text", "acceptors", { x: 10, y: middle + 5, class: narrow ? "fl-node-title" : "fl-big" }, width < 760 ? words.acceptors : words.promises);
  [-1, 1].forEach((side, i) => drawShape(mark(svg, "g", side, { transform: `translate(${narrow ? 19 : 46} ${middle + side * reach})` }), { text: `p${i + 1}`, hue: i + 1 }, narrow ? 17 : 24));
  marks(svg, "ballots", view.cluster.ballots.filter((_one, place) => when(place, "promise") < end), ({ name }) => name, (g, { name, hue, by }, place) => {
    const side = hue === 1 ? -1 : 1;
    const times = ["prepare", "promise", "accept", "refused in 2"].map((what) => when(place, what));
    const points = [reach - 14, edge + 2, reach, edge + 22].map((dy, i) => ({ x: x(times[i]), y: middle + side * dy }));
    const shareOf = (i) => Math.min(1, (now - times[i]) / (times[i + 1] - times[i]));
    const headOf = (i) => between(points[i], points[i + 1], shareOf(i));
    marks(g, "legs", [0, 1, 2].filter((i) => shareOf(i) > 0.01), String, (leg, i) => {
      const angle = Math.atan2(points[i + 1].y - points[i].y, points[i + 1].x - points[i].x) * 180 / Math.PI;
      drawMessage(leg, { start: points[i], head: headOf(i), angle, share: shareOf(i), hue, dim: i < 2 && now > times[1] + 1e-6 });
    });
    drawChip(mark(g, "g", "start"), narrow ? name : fill(words.ballot, { name }), { x: points[0].x + (narrow ? 0 : 20), y: middle + side * reach, width: narrow ? 38 : 96, height: 28, hue, look: now < times[0] && "fl-px-pending" });
    marks(g, "promise", now < times[1] ? [] : [name], String, (one) => {
      const next = when(place + 1, "promise");
      const room = (next < end ? x(next) - 3 : width) - points[1].x;
      drawChip(one, room > 150 ? fill(words.floor, { name }) : `≥ ${name}`, { x: points[1].x + room / 2, y: middle, width: room, height: 2 * edge, hue, font: narrow ? "fl-strong" : "fl-big" });
    });
    marks(g, "value", shareOf(2) > 0.01 ? [view.flow.ballots[place].value] : [], String, (one, value) => {
      drawChip(one, value, { ...headOf(2), width: 32, height: 32, hue, look: "fl-entry", font: "fl-huge" });
      setAttributes(drawLoss(one, "loss", 15, 15 * side), { display: now < times[3] && "none" });
    });
    mark(g, "text", "wants", { x: narrow ? 0 : 18, y: middle + side * (reach - 42) + 5, class: `fl-px-name fl-hue-${hue} ${narrow ? "fl-strong" : "fl-big"}` }, place < 2 ? view.cluster.nodes[`p${hue}`].title : "");
    mark(g, "text", "rejected", { x: Math.min(width, points[3].x - (narrow ? 19 : 24)), y: middle + side * (edge + 16) + 5, "text-anchor": "end", class: `fl-wrong fl-halo ${narrow ? "fl-node-title" : "fl-big"}` }, now < times[3] ? "" : `${narrow ? "" : `${words.rejected}: `}${name} < ${by}`);
  });
}

const tick = (view, ctx) => marks(ctx.svg, "layout", [view.cluster.duel && ctx.simple], String, (svg, duel) => (duel ? drawDuel : drawBallots)(view, { ...ctx, svg }));

export const picture = () => ({
  ...playerPicture({
    first: { cluster: { ...cluster, height: (_width, _view, ctx) => (ctx.narrow ? 456 : 404), tick } },
    receive(view, spec) {
      spec.player.hide_after_s = view.hide_after_s;
      view.trace.look = lookOf(view.trace, view.flow, spec.words);
      return view;
    },
  }),
  left: (_width, ctx) => (ctx.narrow ? 40 : 112),
});

// The circuit-breaker picture: calls moving through a switch, the state machine that operates it, and each breaker's history.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clamp, cover, draggableStretch, hideWordsFrom, mark, marks, round, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const Y = { wire: 26, names: 62, states: 136, service: 216 };
const SWITCH_PX = 26;
const TRAVEL_S = 4;  // from the client to the breaker, exaggerated so that the eye can follow a call
const STATES = { CLOSED: { column: -1, hue: "ok", angle: 0 }, OPEN: { column: 0, hue: "failed", angle: -26 }, HALF_OPEN: { column: 1, hue: 0, angle: 0 } };
const MARK_OF = { s: ["ok", "dot"], f: ["failed", "cross"], c: ["client", "triangle"], r: ["rejected", "box"] };

const centered = (g, key, text, x, y, look) => mark(g, "text", key, { x: round(x), y, "text-anchor": "middle", class: look }, text);
const lanesOf = (view, ctx) => (ctx.simple ? view.lanes.filter(hasBreaker) : view.lanes);
// A comparison opens with just the two histories.
const compares = (ctx) => ctx.simple && ctx.view.lanes.every(hasBreaker);
const serviceTop = (ctx) => (compares(ctx) ? 6 : Y.service);
function laneTop(ctx, index) {
  const height = (ctx.simple ? 100 : 68) + (ctx.narrow ? 36 : 0);
  return compares(ctx) ? 52 + index * (height + 34) : Y.service + 34 + index * height;
}
const ribbonOf = (ctx, top) => ({ y: top + (ctx.narrow ? 42 : 23), height: compares(ctx) ? 40 : 26 });
const bottomOf = (view, ctx) => laneTop(ctx, lanesOf(view, ctx).length);

// ---- where a lane stands at a moment

// A run without a breaker has no state, so showing it as "closed" would mislead.
const hasBreaker = (lane) => lane.rule.kind !== "none";

const segmentAt = (lane, time) => lane.ribbon.findLast(([start]) => start <= time + 1e-9) ?? lane.ribbon[0];

// The results that the breaker's rule counts at `time`, as a string of letters.
function countedAt(view, lane, time) {
  const [since] = segmentAt(lane, time);
  const oldest = time - (lane.rule.window_s ?? Infinity);
  const counts = (at) => at >= since && at + view.latency_s <= time + 1e-9 && at + view.latency_s > oldest + 1e-9;
  return [...lane.outcomes].filter((letter, i) => letter !== "r" && counts(view.calls[i])).join("");
}

function standing(view, ctx, lane, time) {
  const counted = countedAt(view, lane, time);
  const failures = [...counted].filter((letter) => letter === "f").length;
  const { rule } = lane;
  const { words } = ctx;
  const [start, , state] = segmentAt(lane, time);
  if (lane.broken && time >= lane.end_s) return words.stopped;
  if (state === "OPEN") {
    const left = start + rule.recovery_s - time;
    return left > 0 ? ctx.say(words.next_probe, { seconds: ctx.number(left, 1, true) }) : words.probe_due;
  }
  if (state === "HALF_OPEN") return words.probing;
  if (rule.kind === "row") return ctx.say(words.in_a_row, { n: counted.split("s").at(-1).length, threshold: rule.threshold });
  const calls = counted.length;
  if (rule.kind === "rate") return ctx.say(words.share, { n: failures, calls, share: calls ? Math.round((failures / calls) * 100) : 0 });
  return ctx.say(words.in_window, { n: failures, threshold: rule.threshold });
}

function drawCalls(g, letters, size, placeOf) {
  for (const [letter, [role, shape]] of Object.entries(MARK_OF)) {
    const points = [...letters].map((one, i) => one === letter && placeOf(i)).filter(Boolean);
    mark(g, "path", letter, { d: shapes(shape, points, size), class: `fl-breaker-mark-${role}` });
  }
}

function drawSwitch(g, state, x, y) {
  const lever = mark(g, "g", "switch", { transform: `translate(${x} ${y})`, class: `fl-breaker-switch fl-hue-${STATES[state].hue}` });
  mark(lever, "path", "arm", { d: `M0 0h${2 * SWITCH_PX}`, style: `rotate: ${STATES[state].angle}deg` });
  mark(lever, "path", "contacts", { d: shapes("dot", [[0, 0], [2 * SWITCH_PX, 0]], 2) });
}

function showCircuit(view, ctx, lane, time) {
  const g = mark(ctx.svg, "g", "circuit", { display: compares(ctx) ? "none" : null, transform: `translate(${ctx.width / 2} 0)` });
  const reach = Math.min(320, ctx.width / 2 - 36);
  const down = time >= view.outage[0] && time < view.outage[0] + view.outage[1];
  mark(g, "path", "wire", { d: `M${20 - reach} ${Y.wire}H${-SWITCH_PX}M${SWITCH_PX} ${Y.wire}H${reach}`, class: "fl-wire" });
  drawSwitch(g, segmentAt(lane, time)[2], -SWITCH_PX, Y.wire);
  const size = clamp(reach / TRAVEL_S / ctx.params.rate / 3, 2, 6);
  const places = view.calls.map((at) => (time - at) / TRAVEL_S * reach - SWITCH_PX);
  const coming = places.filter((x) => x > 20 - reach && x < -SWITCH_PX);
  if (segmentAt(lane, time)[2] === "HALF_OPEN") coming.push(2 * SWITCH_PX);
  mark(g, "path", "coming", { d: shapes("dot", coming.map((x) => [x, Y.wire]), size), class: "fl-breaker-call" });
  drawCalls(g, lane.outcomes, size, (i) => {
    if (time < view.calls[i] + view.latency_s - 1e-9 || places[i] > reach - 3 * SWITCH_PX) return null;
    return lane.outcomes[i] === "r" ? [-2 * SWITCH_PX - places[i], Y.wire + 15] : [places[i] + 2 * SWITCH_PX, Y.wire];
  });
  const rejecting = !ctx.narrow && places.some((x, i) => lane.outcomes[i] === "r" && x > -SWITCH_PX && x < reach / 2);
  centered(g, "rejected", rejecting ? `← ${ctx.words.rejected}` : "", -0.56 * reach, Y.names, "fl-soft");
  drawShape(mark(g, "g", "client", { transform: `translate(${-reach} ${Y.wire + 2})` }), { shape: "client" }, 28);
  drawShape(mark(g, "g", "service", { transform: `translate(${reach} ${Y.wire})` }), { hue: 1, down }, 21);
  [ctx.words.client, lane.title, ctx.words.service].forEach((name, i) => centered(g, `name${i}`, name, (i - 1) * reach, Y.names, "fl-node-title"));
}

function showMachine(view, ctx, lane, time) {
  const g = mark(ctx.svg, "g", "machine", { display: compares(ctx) ? "none" : null, transform: `translate(${ctx.width / 2} ${Y.states})` });
  const half = ctx.narrow ? 48 : 66;
  const pitch = Math.min(200, ctx.width / 2 - half - 8);
  const segment = segmentAt(lane, time);
  const previous = lane.ribbon[lane.ribbon.indexOf(segment) - 1]?.[2];
  centered(g, "counter", standing(view, ctx, lane, time), 0, -55, "fl-answer");
  // Each transition's path, and the position of its label.
  const edges = {
    "CLOSED>OPEN": [`M${14 - pitch} -21Q${-pitch / 2} -38 -14 -23`, -pitch / 2 - 14, -34],
    "OPEN>HALF_OPEN": [`M14 -21Q${pitch / 2} -38 ${pitch - 14} -23`, pitch / 2 + 14, -34],
    "HALF_OPEN>OPEN": [`M${pitch - 14} 21Q${pitch / 2} 38 14 23`, pitch / 2 + 4, 43],
    "HALF_OPEN>CLOSED": [`M${pitch + 24} 19V42q0 14 -14 14H${-pitch - 10}q-14 0 -14 -14V22`, -pitch / 2 - 12, 50],
  };
  marks(g, "edges", view.transitions, ([, event]) => event, (edge, [from, event, to]) => {
    const [d, x, y] = edges[`${from}>${to}`];
    const taken = from === previous && to === segment[2];
    mark(edge, "path", "line", { d, class: "fl-breaker-edge", "data-taken": taken, "marker-end": arrowHead(ctx, "plain") });
    centered(edge, "label", taken || !ctx.step ? ctx.words.events[event] : "", x, y, taken ? "fl-strong" : "fl-soft");
  });
  for (const [state, { column, hue }] of Object.entries(STATES)) {
    const pill = mark(g, "g", state, { class: `fl-node fl-hue-${hue}`, "data-lead": state === segment[2], "data-spot": state });
    mark(pill, "rect", "shape", { x: column * pitch - half, y: -16, width: 2 * half, height: 32, rx: 16, class: "fl-node-shape" });
    centered(pill, "name", ctx.words.states[state], column * pitch, 5, "fl-strong fl-breaker-state");
  }
}

function drawStretch(g, [left, right, word, hue], { y, height }) {
  mark(g, "rect", "bar", { x: round(left), y, width: round(Math.max(0, right - left - 1)), height, rx: 6, class: `fl-node-shape fl-breaker-bar fl-hue-${hue}` });
  centered(g, "word", widthOf(word, 600, 13) + 8 < right - left ? word : "", (left + right) / 2, y + height / 2 + 4.5, "fl-node-title");
}

function drawOutage(view, ctx) {
  const { x, words } = ctx;
  const [start, length] = view.outage;
  const [left, right] = [x(start), x(Math.min(start + length, x.domain[1]))];
  const y = serviceTop(ctx);
  const calm = ctx.params.failing ? ctx.say(words.error_rate, { share: ctx.params.failing }) : words.up;
  const parts = length ? [[x.range[0], left, calm, 1], [left, right, words.outage, "failed"], [right, x.range[1], calm, 1]] : [[...x.range, calm, 1]];
  marks(ctx.svg, "outage", parts, (_part, i) => i, (g, part) => drawStretch(g, part, { y, height: compares(ctx) ? 30 : 22 }));
  draggableStretch(ctx, "handles", {
    from: "outage_start_s", length: "outage_s", y: y + 11, height: 22, labels: [words.outage_start, words.outage_end],
    text: (n) => ctx.say(words.seconds, { n }),
  });
  mark(ctx.svg, "g", "handles", { display: ctx.simple ? "none" : null });
}

function showLane(parent, view, ctx, lane, top) {
  const { x, words } = ctx;
  const { y, height } = ribbonOf(ctx, top);
  const until = ctx.step && !ctx.step.final ? ctx.time : x.domain[1];
  const known = x(ctx.params.failing ? 0 : view.outage[0]);
  const g = mark(parent, "g", "history", { class: "fl-breaker-history", style: `--fl-unseen: ${ctx.width - known}px` });
  const all = lane.broken ? [...lane.ribbon, [lane.end_s, x.domain[1], "stopped"]] : lane.ribbon;
  const segments = all.filter(([start]) => start <= until);
  marks(g, "ribbon", segments, (_segment, i) => i, (one, [start, end, state]) => {
    const word = hasBreaker(lane) ? words.states[state] ?? words.stopped : words.nothing;
    drawStretch(one, [x(start), x(Math.min(end, until)), word, STATES[state]?.hue ?? 0], { y, height });
  });
  // A probe is too brief to show as a bar.
  const probes = segments.filter(([, , state]) => state === "HALF_OPEN").map(([start]) => [x(start), y + height / 2]);
  mark(g, "path", "probes", { d: shapes("diamond", probes, ctx.narrow ? 4 : 6), class: "fl-breaker-call" });
  const rows = ctx.narrow ? 3 : 1;
  const size = clamp(0.36 * rows * (x.range[1] - x.range[0]) / view.calls.length, 1.3, ctx.narrow ? 2.6 : 3.2);
  const finished = [...lane.outcomes].filter((_letter, i) => view.calls[i] + view.latency_s <= until + 1e-9);
  drawCalls(g, finished, size, (i) => [x((Math.floor(i / rows) + 0.5) * rows / ctx.params.rate), y + height + 10 + (i % rows) * 8]);
  cover(ctx, { parent, x: known, y, width: x.range[1] - known, height: height + 14 });
  hideWordsFrom(g, known - 24);
  const now = mark(g, "g", "now", { display: compares(ctx) && x(until) + 76 < ctx.width ? null : "none" });
  const status = standing(view, ctx, lane, until);
  drawSwitch(now, segmentAt(lane, until)[2], x(until) + 16, y + 28);
  mark(now, "text", "status", { x: x(until) + 84, y: y + 26, class: "fl-node-title" }, x(until) + 84 + widthOf(status, 600, 13) < ctx.width ? status : "");
  showTotals(parent, view, ctx, lane, top);
  marks(g, "callout", ctx.step?.final ? [calloutOf(view, ctx, lane)] : [], () => 0, (one, [text, look, times]) => {
    const [left, right] = times.length ? [x(times[0]) - 3, x(times.at(-1)) + 4] : x.range;
    const [below, half] = [y + height + 11 + 8 * rows, widthOf(text, 600, 15) / 2];
    mark(one, "path", "bracket", { d: times.length ? `M${left} ${below}v5H${right}v-5` : "", class: "fl-breaker-edge" });
    centered(one, "text", text, clamp((left + right) / 2, half, ctx.width - half), below + 23, `fl-big ${look}`);
  });
}

// The answer to the question, its style, and the times of the calls that it's about.
function calloutOf(view, ctx, { outcomes, counts }) {
  if (ctx.asked() === "opens") return [`${ctx.words.trips}: ${counts.opened}`, "", []];
  if (ctx.asked() === "serves") {
    const lost = view.calls.filter((_at, i) => outcomes[i] === "r" && view.fates[i] === "s");
    return [ctx.say(ctx.words.lost, { n: lost.length }), lost.length ? "fl-wrong" : "fl-good", lost];
  }
  const during = view.calls.filter((at) => at >= view.outage[0] && at < view.outage[0] + view.outage[1]);
  const n = during.filter((at) => outcomes[view.calls.indexOf(at)] !== "r").length;
  return [ctx.say(ctx.words.reached, { n, all: during.length }), "", during];
}

function showTotals(g, view, ctx, lane, top) {
  mark(g, "text", "name", { x: ctx.narrow ? 0 : 10, y: top + 14, class: ctx.narrow ? "fl-strong fl-halo" : "fl-node-title fl-halo" }, `${lane.name}: ${lane.rule.label}`);
  const counted = ctx.x(Math.max(0, ctx.time - (lane.rule.window_s ?? 0)));
  mark(g, "rect", "window", { x: counted, y: ribbonOf(ctx, top).y + 29, width: ctx.simple ? 0 : ctx.x(ctx.time) - counted, height: 14, rx: 4, class: "fl-breaker-window fl-answer" });
  const letters = [...lane.outcomes].filter((_letter, i) => ctx.step?.final || view.calls[i] + view.latency_s <= ctx.time + 1e-9);
  const y = top + (ctx.narrow ? 33 : 14);
  let x = ctx.width + 20;
  marks(g, "totals", [..."rcfs"].filter((letter) => ctx.revealed && letters.includes(letter)), String, (one, letter) => {
    const [role, shape] = MARK_OF[letter];
    const text = `${ctx.words.totals[letter]}: ${letters.filter((other) => other === letter).length}`;
    x -= widthOf(text) + 22;
    mark(one, "path", "sign", { d: SHAPES[shape](x - 8, y - 4, 3.6), class: `fl-breaker-mark-${role}` });
    mark(one, "text", "count", { x: round(x), y, class: "fl-halo" }, text);
  });
}

// Both breakers' histories, under the state machine of the one that `laneOf` picks.
const viewOf = (laneOf) => ({
  height: (_width, view, ctx) => bottomOf(view, ctx),
  cursor: (view, ctx) => (ctx.simple ? [0, 0] : [laneTop(ctx, 0) + 19, bottomOf(view, ctx)]),
  empty: (view, ctx) => !hasBreaker(laneOf(view, ctx)),
  draw: drawOutage,

  tick(view, ctx) {
    const time = ctx.revealed ? ctx.time : Math.min(TRAVEL_S, view.outage[0], ...view.lanes.map((lane) => (lane.ribbon[0]?.[1] ?? 0) / 2));
    showCircuit(view, ctx, laneOf(view, ctx), time);
    showMachine(view, ctx, laneOf(view, ctx), time);
    marks(ctx.svg, "lanes", lanesOf(view, ctx), (lane) => lane.name, (g, lane, i) => showLane(g, view, ctx, lane, laneTop(ctx, i)));
  },
});

export const picture = {
  left: (_width, ctx) => (ctx.simple || ctx.narrow ? 10 : 100),
  views: { run: viewOf((view, ctx) => view.lanes[ctx.step?.lane ?? 0]), second: viewOf((view) => view.lanes[1]) },
};

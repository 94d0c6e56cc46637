// The circuit-breaker picture: calls moving through a switch, the state machine that operates it, and each breaker's history.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clamp, cover, draggableStretch, mark, marks, round, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const Y = { wire: 26, names: 62, machine: 70, states: 140, service: 212, lanes: 236 };
const SWITCH_PX = 26;
const TRAVEL_S = 4;  // from the client to the breaker, exaggerated so that the eye can follow a call
const STATES = { CLOSED: { column: -1, hue: "ok", angle: 0 }, OPEN: { column: 0, hue: "failed", angle: -26 }, HALF_OPEN: { column: 1, hue: 3, angle: -9 } };
const MARK_OF = { s: ["ok", "dot"], f: ["failed", "cross"], c: ["client", "triangle"], r: ["rejected", "box"] };

const centered = (g, key, text, x, y, look) => mark(g, "text", key, { x: round(x), y, "text-anchor": "middle", class: look }, text);
const lanesOf = (view, ctx) => (ctx.simple ? view.lanes.filter(hasBreaker) : view.lanes);
const laneTop = (ctx, index) => Y.lanes + index * (ctx.narrow ? 80 : 62);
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
  if (rule.kind === "rate") {
    const calls = counted.length;
    return ctx.say(words.share, { n: failures, calls, share: calls ? Math.round((failures / calls) * 100) : 0 });
  }
  return ctx.say(words.in_window, { n: failures, threshold: rule.threshold, seconds: rule.window_s });
}

function drawCalls(g, letters, size, placeOf) {
  for (const [letter, [role, shape]] of Object.entries(MARK_OF)) {
    const points = [...letters].map((one, i) => one === letter && placeOf(i)).filter(Boolean);
    mark(g, "path", letter, { d: shapes(shape, points, size), class: `fl-breaker-mark-${role}` });
  }
}

function showCircuit(view, ctx, lane, time) {
  const g = mark(ctx.svg, "g", "circuit", { transform: `translate(${ctx.width / 2} 0)` });
  const reach = Math.min(320, ctx.width / 2 - 36);
  const down = time >= view.outage[0] && time < view.outage[0] + view.outage[1];
  const { hue, angle } = STATES[segmentAt(lane, time)[2]];
  mark(g, "path", "wire", { d: `M${20 - reach} ${Y.wire}H${-SWITCH_PX}M${SWITCH_PX} ${Y.wire}H${reach}`, class: "fl-wire" });
  const lever = mark(g, "g", "switch", { transform: `translate(${-SWITCH_PX} ${Y.wire})`, class: `fl-breaker-switch fl-hue-${hue}` });
  mark(lever, "path", "arm", { d: `M0 0h${2 * SWITCH_PX}`, style: `rotate: ${angle}deg` });
  mark(lever, "path", "contacts", { d: shapes("dot", [[0, 0], [2 * SWITCH_PX, 0]], 2) });
  const size = clamp(reach / TRAVEL_S / ctx.params.rate / 3, 2, 6);
  const places = view.calls.map((at) => (time - at) / TRAVEL_S * reach - SWITCH_PX);
  const coming = places.filter((x) => x > 20 - reach && x < -SWITCH_PX);
  mark(g, "path", "coming", { d: shapes("dot", coming.map((x) => [x, Y.wire]), size), class: "fl-breaker-call" });
  drawCalls(g, lane.outcomes, size, (i) => {
    if (places[i] < -SWITCH_PX || places[i] > reach - 3 * SWITCH_PX) return null;
    return lane.outcomes[i] === "r" ? [-2 * SWITCH_PX - places[i], Y.wire + 15] : [places[i] + 2 * SWITCH_PX, Y.wire];
  });
  const rejecting = !ctx.narrow && places.some((x, i) => lane.outcomes[i] === "r" && x > -SWITCH_PX && x < reach / 2);
  centered(g, "rejected", rejecting ? `← ${ctx.words.rejected}` : "", -0.56 * reach, Y.names, "fl-soft");
  drawShape(mark(g, "g", "client", { transform: `translate(${-reach} ${Y.wire + 2})` }), { shape: "client" }, 28);
  drawShape(mark(g, "g", "service", { transform: `translate(${reach} ${Y.wire})` }), { hue: 1, down }, 21);
  [ctx.words.client, lane.title, ctx.words.service].forEach((name, i) => centered(g, `name${i}`, name, (i - 1) * reach, Y.names, "fl-node-title"));
}

function showMachine(view, ctx, lane, time) {
  const g = mark(ctx.svg, "g", "machine", { transform: `translate(${ctx.width / 2} ${Y.states})` });
  const half = ctx.narrow ? 48 : 66;
  const pitch = Math.min(200, ctx.width / 2 - half - 8);
  const segment = segmentAt(lane, time);
  const previous = lane.ribbon[lane.ribbon.indexOf(segment) - 1]?.[2];
  mark(g, "rect", "box", { x: -pitch - half - 8, y: Y.machine - Y.states, width: 2 * (pitch + half + 8), height: 134, rx: 14, class: "fl-log-track" });
  centered(g, "counter", standing(view, ctx, lane, time), 0, -52, "fl-strong fl-answer");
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
    centered(edge, "label", ctx.words.events[event], x, y, taken ? "fl-strong" : "fl-soft");
  });
  for (const [state, { column, hue }] of Object.entries(STATES)) {
    const pill = mark(g, "g", state, { class: `fl-node fl-hue-${hue}`, "data-lead": state === segment[2], "data-spot": state });
    mark(pill, "rect", "shape", { x: column * pitch - half, y: -16, width: 2 * half, height: 32, rx: 16, class: "fl-node-shape" });
    centered(pill, "name", ctx.words.states[state], column * pitch, 5, "fl-strong fl-breaker-state");
  }
}

function drawOutage(view, ctx) {
  const { x, words } = ctx;
  const [start, length] = view.outage;
  const [left, right] = [x(start), x(Math.min(start + length, x.domain[1]))];
  const g = mark(ctx.svg, "g", "outage", { display: length ? null : "none" });
  mark(g, "rect", "band", { x: left, y: Y.service, width: right - left, height: bottomOf(view, ctx) - Y.service, rx: 4, class: "fl-breaker-band" });
  centered(g, "name", words.outage, clamp((left + right) / 2, 30, ctx.width - 30), Y.service + 16, "fl-strong fl-wrong");
  draggableStretch(ctx, "handles", {
    from: "outage_start_s", length: "outage_s", y: Y.service + 11, height: 22, labels: [words.outage_start, words.outage_end],
    text: (n) => ctx.say(words.seconds, { n }),
  });
  mark(ctx.svg, "g", "handles", { display: ctx.simple ? "none" : null });
}

function drawLane(parent, view, ctx, lane, top) {
  const { x, words } = ctx;
  const [left, right] = x.range;
  const g = mark(parent, "g", "history", { class: "fl-answer" });
  const segments = lane.broken ? [...lane.ribbon, [lane.end_s, x.domain[1], "stopped"]] : lane.ribbon;
  marks(g, "ribbon", segments, (_segment, i) => i, (one, [start, end, state]) => {
    const width = Math.max(1, x(end) - x(start));
    const word = hasBreaker(lane) ? words.states[state] ?? words.stopped : words.nothing;
    mark(one, "rect", "bar", { x: round(x(start)), y: top + 21, width: round(width), height: 20, rx: 10, class: `fl-node-shape fl-breaker-bar fl-hue-${STATES[state]?.hue ?? 0}` });
    centered(one, "word", widthOf(word) + 12 < width ? word : "", x(start) + width / 2, top + 35);
  });
  // A probe is too brief to show as a bar.
  const probes = lane.ribbon.filter(([, , state]) => state === "HALF_OPEN").map(([start]) => [x(start), top + 31]);
  mark(g, "path", "probes", { d: shapes("diamond", probes, 5), class: "fl-node-shape fl-hue-3" });
  drawCalls(g, lane.outcomes, clamp(0.36 * (right - left) / view.calls.length, 1.3, 3.6), (i) => [x(view.calls[i]), top + 50]);
  cover(ctx, { parent, x: left, y: top + 21, width: right - left, height: 36 });
}

function showTotals(g, view, ctx, lane, top) {
  mark(g, "text", "name", { x: 0, y: top + 14, class: "fl-strong fl-halo" }, `${lane.name}: ${lane.rule.label}`);
  const counted = ctx.x(Math.max(0, ctx.time - (lane.rule.window_s ?? 0)));
  mark(g, "rect", "window", { x: counted, y: top + 43, width: ctx.simple ? 0 : ctx.x(ctx.time) - counted, height: 14, rx: 4, class: "fl-breaker-window fl-answer" });
  const letters = [...lane.outcomes].filter((_letter, i) => ctx.step?.final || view.calls[i] <= ctx.time);
  const y = top + (ctx.narrow ? 71 : 14);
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
  cursor: (view, ctx) => [Y.lanes + 19, bottomOf(view, ctx)],
  empty: (view, ctx) => !hasBreaker(laneOf(view, ctx)),

  draw(view, ctx) {
    marks(ctx.svg, "lanes", lanesOf(view, ctx), (lane) => lane.name, (g, lane, i) => drawLane(g, view, ctx, lane, laneTop(ctx, i)));
    mark(ctx.svg, "rect", "time-veil");  // created early, so that it doesn't hide the labels
    mark(ctx.svg, "line", "time-cursor");
    drawOutage(view, ctx);
  },

  tick(view, ctx) {
    const time = ctx.revealed ? ctx.time : 0;
    showCircuit(view, ctx, laneOf(view, ctx), time);
    showMachine(view, ctx, laneOf(view, ctx), time);
    marks(ctx.svg, "totals", lanesOf(view, ctx), (lane) => lane.name, (g, lane, i) => showTotals(g, view, ctx, lane, laneTop(ctx, i)));
  },
});

export const picture = {
  left: (_width, ctx) => (ctx.simple || ctx.narrow ? 10 : 100),
  views: { run: viewOf((view, ctx) => view.lanes[ctx.step?.lane ?? 0]), second: viewOf((view) => view.lanes[1]) },
};

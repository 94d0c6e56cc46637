// Draws each breaker in `view.lanes` as a circuit, a state machine, and a history. A lane's `outcomes` has a letter
// per call: s(uccess), f(ailure), c(lient error), or r(ejected). Its `ribbon` lists [start, end, state].

import { callout } from "../kit/callout.js";
import { drawMessage, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, firstFit, groupAt, groupIf, hLine, indices, markByName, markEach,
  markScene, measure, rightAligned, ROOMY_PX, shownTime } from "../kit/shorthands.js";
import { arrowHead, clamp, draggableStretch, mark, marks, round, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const GAP_PX = 10;
const GLYPHS = { s: "m-3.5 0l2.5 3l4.5 -6", f: "m-3 -3l6 6m0 -6l-6 6", r: "m-3.5 0h7" };
const SHORT_LABELS = { s: "✓", f: "✕", c: "404", r: "" };
export const STATES = {
  CLOSED: { column: -1, hue: "ok", angle: 0 }, OPEN: { column: 0, hue: "failed", angle: -28 },
  HALF_OPEN: { column: 1, hue: 3, angle: -12 },
};
const WIRES = { out: -4, back: 24 };  // the y coordinates of calls and replies in a circuit
const hasBreaker = (lane) => lane.rule.kind !== "none";  // without one, "closed" would mislead
const segmentAt = (lane, time) => lane.ribbon.findLast(([start]) => start <= time + 1e-9) ?? lane.ribbon[0];
const stateAt = (lane, time) => segmentAt(lane, time)[2];
const shownLanes = (view, ctx) => (ctx.simple ? view.lanes.filter(hasBreaker) : view.lanes);
const isPaired = (view, ctx) => ctx.simple && view.lanes.every(hasBreaker);
const lastAnswered = (view, time) => view.calls.findLastIndex((at) => at + view.latency_s <= time + 1e-6);
const probesUntil = (lane, time) => lane.ribbon.filter(([start, , state]) => state === "HALF_OPEN" && start <= time);
const isDown = ({ outage: [start, length] }, time) => time >= start && time < start + length;

// One or two cards, side by side or stacked, above the history. A card has a circuit, scaled by `zoom`, above its
// state machine. Two cards show only their current states. `circuit`, `status`, and `machine` are y's within a card.
function layoutOf(view, ctx) {
  const count = isPaired(view, ctx) ? 2 : 1;
  const compact = ctx.narrow && count === 2;
  const width = ctx.narrow ? ctx.width : (ctx.width + GAP_PX) / count - GAP_PX;
  const maxZoom = ctx.simple ? 1.35 : 1;
  const zoom = compact ? 0.72 : clamp(width / 400, 0.85, maxZoom);
  const circuit = (count === 2 || !ctx.simple ? 38 : 14) + 44 * zoom;
  const status = circuit + 42 * zoom + 21;
  let [above, below] = [width > ROOMY_PX ? 36 : 52, 72];  // the space around the state machine
  if (count === 2) [above, below] = compact ? [26, 24] : [34, 30];
  const machine = status + above;
  const height = Math.round(machine + below);
  const history = ctx.narrow ? (height + GAP_PX) * count : height + GAP_PX;
  const top = history + (count === 1 && ctx.simple ? 34 : 4);
  const row = ctx.narrow ? 28 : 36;
  return { compact, width, height, zoom, circuit, status, machine, top, row, bottom: top + (shownLanes(view, ctx).length + 1) * row + 2 };
}

// The results that the breaker's rule counts at `time`, as a string of letters.
function countedAt(view, lane, since, time) {
  const oldest = time - (lane.rule.window_s ?? Infinity);
  const isCounted = (at) => at >= since && at + view.latency_s <= time + 1e-9 && at + view.latency_s > oldest + 1e-9;
  return [...lane.outcomes].filter((letter, i) => letter !== "r" && isCounted(view.calls[i])).join("");
}

// The breaker's status and meter, as [text, slots, filled slots].
function breakerStatus(view, ctx, lane, time) {
  // At the moment of opening, the meter still shows the count that caused it.
  const wasClosed = stateAt(lane, time - 0.01) === "CLOSED";
  const [start, , state] = segmentAt(lane, wasClosed ? time - 0.01 : time);
  const counted = countedAt(view, lane, start, time);
  const failures = [...counted].filter((letter) => letter === "f").length;
  const { rule } = lane;
  const { words, say } = ctx;
  if (lane.broken && time >= lane.end_s) return [words.stopped, 0, 0];
  if (state === "OPEN") {
    const wait_s = start + rule.recovery_s - time;
    const text = wait_s > 0 ? say(words.next_probe, { seconds: Math.ceil(wait_s - 1e-6) }) : words.probe_due;
    return [text, 1, wait_s / rule.recovery_s];
  }
  if (state === "HALF_OPEN") return [words.probing, 1, 0];
  const streak = counted.split("s").at(-1).length;
  if (rule.kind === "row") return [say(words.in_a_row, { n: streak, threshold: rule.threshold }), rule.threshold, streak];
  const rate = failures / Math.max(1, counted.length);
  if (rule.kind === "rate") return [say(words.share, { n: failures, calls: counted.length, share: Math.round(100 * rate) }), 1, rate];
  return [say(words.in_window, { n: failures, threshold: rule.threshold }), rule.threshold, failures];
}

// The client, the switch, and the service, `reach` apart around the origin of `g`.
function drawCircuit(g, view, ctx, lane, time, reach) {
  const [since, , state] = segmentAt(lane, time);
  // Calls are evenly spaced, and far slower than real ones, so that the eye can follow them.
  const slots = reach > 190 ? [0, 1, 2] : [0];
  const pitch = (reach - 104) / slots.length;
  const answered = lastAnswered(view, time);
  const [previous, next] = [view.calls[answered] ?? -1, view.calls[answered + 1]];
  const progress = next ? clamp((time - view.latency_s - previous) / (next - previous), 0, 1) : 0.3;
  drawPath(g, "wire", `M${32 - reach} -15H${reach - 38}l10 11l-10 11H${32 - reach}zM${reach - 30} 13H${38 - reach}l-10 11l10 11H${reach - 30}z`, "fl-breaker-wire");
  // Calls go out on the upper wire. Replies return on the lower one, through the breaker's counter.
  const dots = slots.flatMap((n) =>
    [["call", (progress - n - 1) * pitch - 63, WIRES.out], [lane.outcomes[answered - n], -64 - (n + progress) * pitch, WIRES.back]]);
  // Only one call is past the breaker at a time. It turns into its reply at the service.
  const trip = state === "HALF_OPEN" ? clamp(0.15 + 0.85 * (time - since) / view.latency_s, 0, 1) : progress;
  const reply = lane.outcomes[answered + 1];
  const returning = trip > 0.5 && ctx.revealed && (reply === "s" || ctx.params.failing || isDown(view, time));
  const farX = 64 + (reach - 112) * Math.min(1, 2 * (returning ? 1 - trip : trip));
  if (state !== "OPEN") dots.push(returning ? [reply, farX, WIRES.back] : ["call", farX, WIRES.out]);
  const pointsOf = (kind) => dots.filter(([dotKind]) => dotKind === kind).map(([, x, y]) => [x, y]);
  markEach(g, "calls", pointsOf("call"), (group, [x, y]) => drawMessage(group, { start: { x, y }, head: { x, y }, share: 0, hue: 1 }));
  for (const kind of "sfcr") {
    drawPath(g, kind, shapes("dot", pointsOf(kind), 8.5), `fl-breaker-${kind}`);
    drawPath(g, `${kind}-sign`, pointsOf(kind).map(([x, y]) => `M${x} ${y}${GLYPHS[kind] ?? ""}`).join(""), "fl-breaker-sign");
  }
  drawPath(g, "probe", state === "HALF_OPEN" && !returning ? shapes("diamond", [[farX, -22]], 8) : "", "fl-breaker-probe");
  drawSwitch(mark(g, "g", "breaker", { class: `fl-hue-${STATES[state].hue}` }), state, breakerStatus(view, ctx, lane, time));
  drawShape(groupAt(g, "client", -reach, 12), { shape: "client", hue: 1 }, 34);
  drawShape(groupAt(g, "service", reach, 10), { hue: 1, down: isDown(view, time) }, 29);
}

export function drawSwitch(g, state, [, slots, filled]) {
  const arm = { "stroke-dasharray": state === "HALF_OPEN" && "5 10", style: `translate: -32px -4px; rotate: ${STATES[state].angle}deg` };
  const className = state === "OPEN" && slots === 1 ? "fl-breaker-r" : "fl-breaker-f";
  drawRect(g, "housing", { x: -54, y: -44, width: 108, height: 86, rx: 16 }, "fl-breaker-housing");
  drawPath(g, "contacts", `M-51 -4H-32M32 -4H51${shapes("dot", [[-32, -4], [32, -4]], 3)}`, "fl-breaker-switch");
  drawPath(g, "arm", "M0 0h64", "fl-breaker-switch", arm);
  markEach(g, "meter", indices(slots), (group, i) => {
    const slot = { x: round(-40 + i * 83 / slots), y: 18, width: round(83 / slots - 3), height: 13, rx: 4 };
    drawRect(group, "slot", slot, "fl-card");
    drawRect(group, "filled", { ...slot, width: round(slot.width * clamp(filled - i, 0, 1)) }, className);
  });
}

// The count that answers the question, once the last step is reached.
function answerText(view, ctx, lane) {
  if (!ctx.step?.final || !ctx.arrived) return "";
  const { words, say } = ctx;
  if (ctx.asked() === "opens") return `${words.results.opens}: ${lane.counts.opened}`;
  if (ctx.asked() === "serves") return say(words.totals.s, { n: lane.counts.succeeded });
  const during = [...lane.outcomes].filter((_letter, i) => isDown(view, view.calls[i]));
  return `${say(words.reached, { n: during.filter((letter) => letter !== "r").length, all: during.length })} ${words.results.reach}`;
}

function drawCard(g, view, ctx, lane, time) {
  const { width, zoom, ...layout } = layoutOf(view, ctx);
  const { words, params } = ctx;
  const middle = width / 2;
  const reach = middle - Math.max(36, 44 * zoom);
  const rule = params.other === "numbers" && params.threshold === params.threshold_b ? ctx.say(words.waits, lane.rule) : lane.rule.label;
  const title = shownLanes(view, ctx).length > 1 ? `${lane.name}: ${rule}` : "";
  drawRect(g, "ground", { width, height: layout.height, rx: 12 }, "fl-card");
  centered(g, "title", [round(middle), 25], title, measure.big(title) < width - 24 ? "fl-big" : "fl-strong");
  centered(g, "client", [round(middle - reach), layout.circuit - 22 * zoom - 6], words.client, "fl-node-title");
  centered(g, "service", [round(middle + reach), layout.circuit - 22 * zoom - 6], words.service, "fl-node-title");
  const circuit = mark(g, "g", "circuit", { transform: `translate(${middle} ${layout.circuit}) scale(${zoom})` });
  drawCircuit(circuit, view, ctx, lane, time, reach / zoom);
  const result = isPaired(view, ctx) && answerText(view, ctx, lane);
  const large = !layout.compact && widthOf(result || "", 700, 24) < width - 24;
  if (result) centered(g, "status", [round(middle), layout.status + (large ? 8 : 0)], result, large ? "fl-huge" : "fl-big");
  else centered(g, "status", [round(middle), layout.status], breakerStatus(view, ctx, lane, time)[0], "fl-soft fl-breaker-note");
  markScene(g, "machine", isPaired(view, ctx), (group, paired) => {
    const below = groupAt(group, "below", middle, layout.machine);
    if (paired) drawState(below, ctx, stateAt(lane, time), { x: 0, half: 54, current: true });
    else drawMachine(below, view, ctx, lane, time, width);
  });
}

function drawState(g, ctx, state, { x, half, current }) {
  const pill = mark(g, "g", "pill", { class: `fl-node fl-breaker-state fl-hue-${STATES[state].hue}`, "data-lead": current, "data-spot": state });
  drawRect(pill, "shape", { x: x - half, y: -16, width: 2 * half, height: 32, rx: 16 }, "fl-node-shape");
  centered(pill, "name", [round(x), 5], ctx.words.states[state], half > 50 ? "fl-big" : "fl-strong");
}

// The three states. The current one is filled, and the transition that led to it is bold.
function drawMachine(g, view, ctx, lane, time, width) {
  const roomy = width > ROOMY_PX;
  const half = roomy ? 54 : 45;
  const pitch = width / 2 - half - (roomy ? 40 : 10);
  const [, , previous] = lane.ribbon[lane.ribbon.indexOf(segmentAt(lane, time)) - 1] ?? [];
  const above = roomy ? { x: pitch / 2, y: -9 } : { x: pitch / 2 + 20, y: -24 };
  // Each transition's path, and the position of its label.
  const edges = {
    "CLOSED>OPEN": [hLine(0, half - pitch + 3, -half - 4), -above.x, above.y],
    "OPEN>HALF_OPEN": [hLine(0, half + 3, pitch - half - 4), above.x, above.y],
    "HALF_OPEN>OPEN": [`M${pitch - 20} 19v7q0 8 -8 8H8q-8 0 -8 -8v-6`, pitch / 2 - 2, 50],
    "HALF_OPEN>CLOSED": [`M${pitch + 20} 19V47q0 12 -12 12H${-pitch - 8}q-12 0 -12 -12V20`, -pitch / 2 - 8, 50],
  };
  const names = { ...ctx.words.events, ...lane.rule.edges };
  marks(g, "edges", view.transitions, ([, event]) => event, (edge, [from, event, to]) => {
    const [d, x, y] = edges[`${from}>${to}`];
    const taken = from === previous && to === stateAt(lane, time);
    drawPath(edge, "line", d, "fl-breaker-edge", { "data-taken": taken, "marker-end": arrowHead(ctx, "plain") });
    centered(edge, "label", [round(x), y], names[event], `${taken ? "fl-strong" : "fl-soft"} ${roomy ? "fl-breaker-note" : ""}`);
  });
  for (const [state, { column }] of Object.entries(STATES)) {
    drawState(mark(g, "g", state), ctx, state, { x: column * pitch, half, current: state === stateAt(lane, time) });
  }
}

// A row of the history. Each block is labeled with the first of its `texts` that fits.
function drawRow(g, { x }, name, blocks, y, height) {
  const baseline = y + height / 2 + 4.5;
  rightAligned(g, "name", [x(0) - 8, baseline], name, "fl-node-title");
  drawRect(g, "track", { x: x.range[0], y, width: x.range[1] - x.range[0], height, rx: 5 }, "fl-card");
  markEach(g, "blocks", blocks.filter(({ from, to }) => from < to), (group, { from, to, kind, texts, focus }) => {
    const width = Math.max(1, x(to) - x(from) - 1);
    const block = { x: round(x(from)), y, width: round(width), height, rx: Math.min(5, width / 3), class: `fl-breaker-${kind}` };
    drawRect(group, "block", { ...block, "fill-opacity": kind.length > 1 ? 1 : 0.3, stroke: focus ? "var(--fl-text)" : null, "stroke-width": 2 });
    centered(group, "text", [round(x(from) + width / 2), baseline], firstFit(texts, width - 6, measure.title), "fl-node-title");
  });
}

// The calls up to `time`. Neighbors with the same outcome share a block, unless the outage starts or ends between them.
// The opening view divides rejections in this way only if it asks about the needless ones.
function historyBlocks(view, ctx, lane, time) {
  const calls = view.calls.filter((at, i) => at + view.latency_s <= time + 1e-6 && lane.outcomes[i]);
  const kinds = lane.outcomes.replace(/rf(?=r)/g, "rr");  // a failed probe gets a diamond instead of a block
  const splitsAtOutage = (i) => kinds[i] !== "r" || !ctx.simple || ctx.asked() === "serves";
  const crossesOutage = (i) => isDown(view, calls[i]) !== isDown(view, calls[i - 1]);
  const starts = [...calls.keys()].filter((i) => kinds[i] !== kinds[i - 1] || (splitsAtOutage(i) && crossesOutage(i)));
  return starts.map((start, i) => {
    const [n, kind] = [(starts[i + 1] ?? calls.length) - start, kinds[start]];
    const matching = lane.outcomes.slice(start, start + n).split(kind).length - 1;
    const down = isDown(view, calls[start]);
    const needless = kind === "r" && !ctx.params.failing && !down;
    // The opening view outlines and counts the calls that the question is about.
    const focus = ctx.simple && { reach: down && kind !== "r", serves: needless, opens: kind === "r" }[ctx.asked()];
    const counts = [needless ? ctx.words.lost : ctx.words.totals[kind], ctx.words.totals[kind], "{n}"].map((text) => ctx.say(text, { n: matching }));
    const names = focus || !ctx.simple ? counts : [ctx.words.legend[kind], SHORT_LABELS[kind]];
    const probed = lane.outcomes.slice(start, start + n - 3).includes("rf");  // a label would be under the diamonds
    return { from: start / ctx.params.rate, to: (start + n) / ctx.params.rate, kind, focus, texts: probed ? [] : names };
  });
}

function drawHistory(view, ctx, time) {
  const { x, words, svg, say, simple } = ctx;
  const { top, row } = layoutOf(view, ctx);
  const lanes = shownLanes(view, ctx);
  const height = row - 5;
  const serviceY = top + lanes.length * row;
  const [from, to] = [view.outage[0], Math.min(view.outage[0] + view.outage[1], x.domain[1])];
  const until = simple || !ctx.revealed ? time : x.domain[1];
  const upText = ctx.params.failing ? say(words.error_rate, { share: ctx.params.failing }) : words.up;
  const up = { from: 0, to: x.domain[1], kind: "up", texts: [upText] };
  const periods = from < to ? [{ ...up, to: from }, { from, to, kind: "down", texts: [words.outage] }, { ...up, from: to }] : [up];
  drawRow(mark(svg, "g", "service"), ctx, words.service, periods, serviceY, height);
  markByName(svg, "lanes", lanes, (g, lane, i) => {
    const y = top + i * row;
    const blocks = historyBlocks(view, ctx, lane, until);
    if (lane.broken && ctx.revealed) blocks.push({ from: lane.end_s, to: x.domain[1], kind: "down", texts: [words.stopped] });
    const route = hasBreaker(lane) ? say(words.via, lane) : words.direct;
    drawRow(g, ctx, lanes.length > 1 ? route : words.calls, blocks, y, height);
    const outcomeAt = (end) => (end <= until ? lane.outcomes[lastAnswered(view, end + 0.01)] : "sent");
    const diamond = (t) => SHAPES.diamond(x(t), y + height / 2, ctx.narrow ? 4 : 7);
    marks(g, "probes", probesUntil(lane, until), String, (group, [start, end]) =>
      drawPath(group, "probe", diamond(start), `fl-breaker-probe fl-breaker-${outcomeAt(end)}`));
    // Explore outlines the window in which failures count.
    const oldest = x(Math.max(0, time - (lane.rule.window_s ?? 0)));
    drawRect(g, "window", { x: oldest, y: y - 2, width: ctx.revealed && !simple ? x(time) - oldest : 0, height: height + 4, rx: 5 }, "fl-breaker-edge");
  });
  mark(svg, "path", "now", { d: simple && time < x.domain[1] ? SHAPES.triangle(x(time), ctx.height, 4.5) : "", fill: "var(--fl-text)" });
  callout(ctx, svg, "result", lanes.length === 1 && answerText(view, ctx, lanes[0]), { x: x(from) + 12, y: top - 2 });
  draggableStretch(ctx, "handles", {
    from: "outage_start_s", length: "outage_s", y: serviceY + height / 2, height,
    labels: [words.outage_start, words.outage_end], text: (n) => say(words.seconds, { n }),
  });
  groupIf(svg, "handles", !simple);
}

// The panel opens with a card for each breaker. Explore has a tab for each.
const breakerView = (index) => ({
  height: (width, view, { narrow, simple }) => layoutOf(view, { width, narrow, simple }).bottom,
  cursor: (view, ctx) => (ctx.simple ? [0, 0] : [layoutOf(view, ctx).top, ctx.height]),
  empty: (view) => !hasBreaker(view.lanes[index]),
  tick(view, ctx) {
    const { width, height } = layoutOf(view, ctx);
    const time = shownTime(ctx, view.calm_s);
    marks(ctx.svg, "cards", ctx.simple ? shownLanes(view, ctx) : [view.lanes[index]], (lane) => lane.name, (g, lane, i) => {
      const transform = ctx.narrow ? `translate(0 ${i * (height + GAP_PX)})` : `translate(${i * (width + GAP_PX)} 0)`;
      drawCard(mark(g, "g", "card", { transform }), view, ctx, lane, time);
    });
    drawHistory(view, ctx, time);
  },
});

export const picture = {
  left: (_width, ctx) => (ctx.simple ? 68 : 90),
  right: (_width, ctx) => (ctx.narrow && ctx.simple ? 2 : 12),
  openAxis: true,
  views: { run: breakerView(0), second: breakerView(1) },
};

// Draws a card for each system in `view.lanes`, with its clients, request queue, and service. The other views show the load over
// time and how the resilience patterns nest.

import { callout } from "../kit/callout.js";
import { drawShape } from "../kit/cluster/view.js";
import { drawPath, drawRect, groupAt, groupIf, headingFont, hLine, indices, markByName, markEach,
  measure, sayNumber, shownTime, sum, textAt, toneOf } from "../kit/shorthands.js";
import { axisY, clamp, draggableStretch, line, mark, round, scale, shapes } from "../kit/drawing.js";

const FRAMES = { row: 30, inset: 6, foot: 6, left: 20, height: 190 };
const FAULT_PX = 65;
const BREAKERS_PX = 14;
const QUEUE = { half: 28, names: -39, notes: 50 };  // half its height, and the baselines above and below it
const [OPEN, HALF_OPEN] = [1, 2];  // a breaker's states in `lane.ribbon`
const SERVICE_RADIUS = 24;
const DOT_RATE = 5;  // requests per second that one moving dot stands for

function cardHeight({ narrow, simple }) {
  if (narrow) return 166;
  return simple ? 152 : 147;
}

const faultTop = (ctx) => 2 * (cardHeight(ctx) + 10);
const label = (g, key, text, x, y, className = "fl-stack-label", anchor = "middle") =>
  textAt(g, key, [round(x), round(y), anchor], text, className);

function drawFrames(view, ctx) {
  const { row, left, inset, foot } = FRAMES;
  const width = ctx.narrow ? ctx.width - 1 : (ctx.width - 20) / 2;
  const [dx, dy] = ctx.narrow ? [0, FRAMES.height] : [width + 20, 0];
  view.lanes.forEach((lane, i) => {
    const g = groupAt(ctx.svg, `frames-${lane.name}`, round(i * dx), 1 + i * dy);
    textAt(g, "name", [0, 16], lane.name, `fl-big fl-stack-ink fl-stack-${lane.name}`);
    const depth = lane.frames.length;
    const layers = [...lane.frames, ["service", `→ ${ctx.words.service}`, sayNumber(ctx, ctx.words.can, view.capacity[0][1])]];
    markEach(g, "layers", layers, (layer, [kind, title, detail], level) => {
      const [x, y] = [left + level * inset, level * row];
      const size = { width: width - left - 2 * level * inset, height: (depth - level) * (row + foot) + row - 2 };
      drawRect(layer, "frame", { x, y, ...size, rx: 6 }, `fl-stack-frame fl-stack-frame-${kind}`);
      const text = mark(layer, "text", "text", { x: x + 8, y: y + row / 2 + 3 });
      mark(text, "tspan", "title", { "font-weight": 600 }, title);
      mark(text, "tspan", "detail", { dx: 8, class: "fl-stack-detail" }, detail);
    });
  });
}

function drawLoad(view, ctx) {
  const { x, svg, words } = ctx;
  const y = scale(0, Math.max(30, ...view.lanes.flatMap((lane) => lane.load)), ctx.height - 2 * (BREAKERS_PX + 6), 28);
  const changes = view.capacity.map(([t, n]) => `H${round(x(t))}V${round(y(n))}`);
  const pathOf = (values) => line(values.map((n, t) => [x(t), y(n)]));
  axisY(svg, "axis", y, { x: x(0), label: words.load });
  mark(svg, "path", "capacity", { d: `M${x(0)} ${y(0)}${changes.join("")}H${x.range[1]}V${y(0)}`, fill: "var(--fl-ground-2)" });
  label(svg, "limit", words.capacity, x(0) + 6, y(view.capacity[0][1]) - 6, "fl-soft", "start");
  view.lanes.forEach((lane, i) => {
    const g = mark(svg, "g", lane.name, { class: `fl-answer fl-stack-${lane.name}` });
    drawPath(g, "line", pathOf(lane.load), "fl-stack-line");
    drawPath(g, "good", pathOf([0, ...lane.good]), "fl-stack-good");
    label(g, "letter", lane.name, x.range[1] + 9 + 13 * i, y(lane.load.at(-1)) + 5, "fl-big fl-stack-ink");
    drawBreakers(g, view, ctx, lane, y(0) + 6 + i * (BREAKERS_PX + 4));
  });
}

// Every client's breaker is a row: a bar while it's open, and a diamond for the probe. Ticks are the failures that were counted.
function drawBreakers(g, view, ctx, lane, top) {
  const { x } = ctx;
  const row = BREAKERS_PX / view.clients;
  const periods = (state) => lane.ribbon.filter(([, , , periodState]) => periodState === state);
  const open = periods(OPEN).map(([client, from, to]) => `M${round(x(from))} ${round(top + client * row)}H${round(x(to))}v${round(row)}H${round(x(from))}z`);
  mark(g, "path", "open", { d: open.join(""), fill: "var(--fl-open)" });
  drawPath(g, "probes", shapes("diamond", periods(HALF_OPEN).map(([client, from]) => [x(from), top + (client + 0.5) * row]), clamp(row / 2, 2, 6)), "fl-stack-probe");
  drawPath(g, "failures", shapes("bar", lane.failures.map((t) => [x(t), top]), 2), "fl-stack-failure");
  label(g, "name", open.length ? ctx.say(ctx.words.breakers, lane) : "", x(0), top + 12, "fl-wrong fl-halo", "start");
}

// New requests take the upper arrow and retries the lower one. The higher the rate, the thicker the arrow.
function drawTraffic(g, ctx, { first, retries }, { left, back, half, size }) {
  const flows = [{ name: "first", rate: first, hue: 1, shape: "dot", side: -1 }];
  if (retries) flows.push({ name: "retries", rate: retries, hue: 3, shape: "diamond", side: 1 });
  markByName(g, "flows", flows, (group, { name, rate, hue, shape, side }) => {
    const r = half * clamp(rate / 56, 0.22, side < 0 ? 0.26 : 0.7);
    const y = flows.length > 1 ? side * (r + 2) - 0.3 * half : 0;
    const count = Math.min(ctx.narrow ? 5 : 9, rate / DOT_RATE);
    const offsets = indices(Math.ceil(count)).map((n) => (n + (ctx.time + 0.3) % 1) / count).filter((offset) => offset <= 1);
    const flow = mark(group, "g", "flow", { class: `fl-hue-${hue}` });
    drawPath(flow, "pipe", `M${left} ${y - r}H${back - 18}l12 ${r}l-12 ${r}H${left}z`, "fl-stack-pipe");
    drawPath(flow, "requests", shapes(shape, offsets.map((offset) => [left + 8 + offset * (back - left - 30), y]), size), "fl-stack-request");
    const upperY = ctx.narrow ? QUEUE.names : y - r - 7;
    const text = ctx.say(ctx.words[name], { n: rate });
    label(flow, "rate", text, ctx.narrow ? 14 : left, side > 0 ? QUEUE.notes : upperY, "fl-stack-label fl-stack-tinted", "start");
  });
  drawShape(groupAt(g, "clients", left * 0.54, 0), { shape: "client", hue: 1 }, left * 0.38);
}

// From left to right: the clients, the queue from its `back` to its `front`, and the service. `queued` has a letter per
// waiting request: "n" for a first attempt, "r" for a retry, and "x" if its client has given up.
function drawScene(g, view, ctx, lane, time) {
  const { words, width, narrow, step, say } = ctx;
  const [left, back, front, service] = narrow ? [46, 122, width - 66, width - 34] : [92, width * 0.33, width - 222, width - 168];
  const { half } = QUEUE;
  const seconds = Math.max(1, Math.floor(time));
  const [, capacity] = view.capacity.findLast(([from]) => from < time) ?? view.capacity[0];
  const queued = lane.queued[seconds - 1];
  const rows = narrow ? 5 : 4;
  const pitch = (front - back - 8) / Math.ceil(view.queue_max / rows || 1);
  const size = 0.36 * Math.min(pitch, 2 * half / rows);
  const slotCenter = (n) => [front - 4 - (Math.floor(n / rows) + 0.5) * pitch, ((n % rows + 0.5) * 2 / rows - 1) * half];
  const slotsWith = (letter) => indices(view.queue_max).filter((n) => queued[n] === letter).map(slotCenter);
  const [first, retries] = [lane.first_rate[seconds], lane.retry_rate[seconds]];
  drawTraffic(mark(g, "g", "traffic"), ctx, { first, retries }, { left, back, half, size });
  drawPath(g, "queue", `M${back} ${-half - 4}H${front - 8}q8 0 8 8V${half - 4}q0 8 -8 8H${back}`, "fl-stack-queue");
  drawPath(g, "first", shapes("dot", slotsWith("n"), size), "fl-hue-1 fl-stack-request");
  drawPath(g, "retries", shapes("diamond", slotsWith("r"), size), "fl-hue-3 fl-stack-request");
  drawPath(g, "expired", shapes("dot", slotsWith("x"), size), "fl-stack-expired");
  label(g, "late", queued.includes("x") ? words.expired : "", front - (narrow ? 8 : 36), QUEUE.notes, "fl-stack-label fl-wrong", "end");
  // The feedback loop: timeouts come back as retries.
  const tail = front - (narrow ? 14 : 46) - measure.label(words.expired);
  const tip = (narrow ? 20 : left + 10) + measure.label(say(words.retries, { n: retries }));
  drawPath(g, "loop", retries && queued.includes("x") && tail > tip + 8 ? `M${tail} ${half + 17}H${tip}m7 -5l-7 5l7 5` : "", "fl-hue-3 fl-stack-queue");
  const slow = capacity < view.capacity[0][1];
  drawPath(g, "outlet", `M${front} ${-capacity / 2}H${service}v${capacity}H${front}z`, "fl-hue-1 fl-stack-pipe");
  drawShape(groupAt(g, "service", service, 0), { hue: slow ? "failed" : 1, down: !capacity }, SERVICE_RADIUS);
  const overload = first + retries > capacity ? say(words.overload, { n: first + retries, capacity }) : "";
  const spilled = queued.length >= 0.95 * view.queue_max ? Math.max(0, first + retries - capacity) : 0;
  drawSpill(g, ctx, { spilled, overload }, { back, front });
  const title = `${words.service}: ${say(words.rate, { n: capacity })}`;
  const titleX = Math.min(service, width - 12 - measure.label(title) / 2);
  label(g, "service-name", title, titleX, QUEUE.names, `fl-stack-label ${slow ? "fl-wrong" : ""}`);
  const remark = ctx.arrived && !narrow && !step?.final && step?.says?.[view.lanes.indexOf(lane)];
  callout(ctx, g, "callout", remark, { x: service, y: SERVICE_RADIUS + 4, side: "below", tone: "failed" });
  drawStatus(g, view, ctx, lane, seconds, overload);
}

// What doesn't fit spills over the queue's edge, in a stream as wide as its rate. A phone shows only the queue's name.
function drawSpill(g, { words, say, narrow }, { spilled, overload }, { back, front }) {
  const load = spilled ? say(words.spills, { n: spilled }) : overload;
  const name = (!narrow && load) || words.queue;
  const half = Math.min(16, 3 + spilled / 4) / 2;
  const arrow = `M${back + 14 - half} ${-QUEUE.half - 5}v-8h-4l${half + 4} -9l${half + 4} 9h-4v8z`;
  const nameX = narrow ? back + 32 : Math.min((back + front) / 2, front - 8 - measure.label(name) / 2);
  mark(g, "path", "spill", { d: spilled && !narrow ? arrow : "", fill: "var(--fl-failed)" });
  label(g, "queue-name", name, nameX, QUEUE.names, `fl-stack-label ${spilled && !narrow ? "fl-wrong" : "fl-soft"}`);
}

// The success rate and the open breakers. A phone shows them in a footer, or the overload while no breaker is open.
function drawStatus(g, view, { words, width, narrow, say }, lane, seconds, overload) {
  // The success rate covers the last two seconds. For a spike or random errors, it counts from the start of the fault.
  const [fault, fault_s] = view.trouble;
  const since = ["herd", "errors"].includes(fault) && seconds > fault_s ? fault_s : Math.max(0, seconds - 2);
  const [good, failed] = [lane.good, lane.failed].map((values) => sum(values.slice(since, seconds)));
  const [x, anchor] = narrow ? [width - 14, "end"] : [width - 66, "middle"];
  const percent = narrow ? { x: x - measure.label(words.good) - 5, y: 77, size: "fl-big" } : { x, y: 4, size: "fl-huge" };
  mark(g, "path", "rule", { d: narrow ? hLine(59, 0, width) : "", stroke: "var(--fl-line-soft)" });
  label(g, "share", `${Math.round(100 * good / (good + failed || 1))}%`, percent.x, percent.y, `${percent.size} fl-stack-share ${toneOf(good > 4 * failed)}`, anchor);
  label(g, "unit", words.good, x, narrow ? 77 : 24, "fl-stack-label fl-soft", anchor);
  const open = lane.breaker ? say(words.open, { n: lane.open[seconds - 1], all: view.clients }) : "";
  if (narrow) label(g, "status", overload && !lane.open[seconds - 1] ? overload : open, 14, 77, "fl-node-title", "start");
  else label(g, "status", open, width - 14, -61, "fl-node-title", "end");
}

// The time bar: when the service has its fault, and when each system's requests succeed.
function drawFault(view, ctx, time) {
  const { x, words, svg, say, simple } = ctx;
  const [kind, from, to] = view.trouble;
  const bar = { y: faultTop(ctx) + 17, height: 3 };
  const text = say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  drawRect(svg, "fault", { ...bar, x: x(from), width: Math.max(8, x(to) - x(from)), fill: "var(--fl-failed)" });
  markByName(svg, "history", view.lanes, (g, lane, i) => {
    const y = bar.y + 6 + 22 * i;
    const isHealthy = (successes, t) => successes > lane.failed[t] || !(lane.failed[t] + lane.retries[t]);
    const healthPath = (ok) => lane.good.slice(0, time).map((n, t) => (isHealthy(n, t) === ok ? `M${x(t)} ${y}H${x(t + 1)}v20H${x(t)}z` : "")).join("");
    drawRect(g, "track", { x: x(0), y, width: x.range[1] - x(0), height: 20 }, "fl-card");
    for (const hue of ["ok", "failed"]) drawPath(g, hue, healthPath(hue === "ok"), `fl-hue-${hue} fl-stack-pipe`);
    label(g, "name", lane.name, x(0) - 13, y + 15);
    label(g, "key", x(Math.min(from, time)) - x(0) > 36 ? "OK" : "", x(0) + 8, y + 15, "fl-node-title", "start");
    label(g, "verdict", (ctx.arrived && ctx.step?.final && ctx.step.says?.[i]) || "", x(time) - 8, y + 15, "fl-stack-label", "end");
  });
  label(svg, "word", text, Math.max(x((from + to) / 2), measure.label(text) / 2), bar.y - 7, "fl-stack-label fl-wrong");
  draggableStretch(ctx, "handles", {
    from: "start_s", length: "length_s", y: bar.y + 4, height: 14, labels: [words.start, words.end], text: (n) => say(words.seconds, { n }),
  });
  const handles = groupIf(svg, "handles", !simple && kind !== "errors");
  groupIf(handles, "end", kind !== "herd");
}

const run = {
  height: (_width, _view, ctx) => faultTop(ctx) + FAULT_PX,
  cursor: () => [0, 0],
  tick(view, ctx) {
    // The picture opens at the last second before the fault when both queues are the same.
    const opening_s = view.lanes[0].queued.findLastIndex((queued, n) => n < view.trouble[1] && queued === view.lanes[1].queued[n]) + 1;
    const time = Math.min(shownTime(ctx, opening_s), ctx.x.domain[1]);
    const height = cardHeight(ctx);
    markByName(ctx.svg, "lanes", view.lanes, (group, lane, i) => {
      const g = groupAt(group, "card", 0, i * (height + 10));
      drawRect(g, "ground", { width: ctx.width, height, rx: 12 }, "fl-card");
      label(g, "name", `${lane.name}: ${lane.patterns}`, 14, ctx.narrow ? 22 : 25, headingFont(ctx), "start");
      drawScene(groupAt(g, "scene", 0, ctx.narrow ? 81 : 83), view, ctx, lane, time);
    });
    drawFault(view, ctx, time);
  },
};

const load = { height: 340, draw: drawLoad };
const nesting = { height: 2 * FRAMES.height, cursor: false, draw: drawFrames };

export const picture = { left: (_width, ctx) => (ctx.narrow || ctx.simple ? 32 : 84), right: 32, openAxis: true, views: { run, load, nesting } };

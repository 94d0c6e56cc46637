// A card for each system, with its clients, the requests in its queue, and its service. Other views show the load and how the patterns nest.

import { callout } from "../kit/_callout.js";
import { drawLoss, drawShape } from "../kit/_cluster/view.js";
import { axisY, clamp, draggableStretch, line, mark, marks, round, scale, shapes, widthOf } from "../kit/drawing.js";

const FRAMES = { row: 30, inset: 6, foot: 6, left: 20, height: 190 };
const TROUBLE_PX = 29;
const BREAKERS_PX = 14;
const DOT_RATE = 5;  // requests per second that one moving dot stands for

const cardHeight = (ctx) => (ctx.narrow ? 212 : ctx.simple ? 170 : 156);
const troubleTop = (ctx) => 2 * (cardHeight(ctx) + 10);
const label = (g, key, text, x, y, look = "fl-stack-label", anchor = "middle") => mark(g, "text", key, { x: round(x), y: round(y), "text-anchor": anchor, class: look }, text);
const mean = (values, from, to) => values.slice(from, to).reduce((sum, n) => sum + n, 0) / (to - from);

// ---- the stacks as nested frames

function drawFrames(view, ctx) {
  const { row } = FRAMES;
  const width = ctx.narrow ? ctx.width - 1 : (ctx.width - 20) / 2;
  const [dx, dy] = ctx.narrow ? [0, FRAMES.height] : [width + 20, 0];
  view.lanes.forEach((lane, i) => {
    const g = mark(ctx.svg, "g", `frames-${lane.name}`, { transform: `translate(${round(i * dx)} ${1 + i * dy})` });
    mark(g, "text", "name", { x: 0, y: 16, class: `fl-big fl-stack-ink fl-stack-${lane.name}` }, lane.name);
    const depth = lane.frames.length;
    const layers = [...lane.frames, ["service", `→ ${ctx.words.service}`, ctx.say(ctx.words.can, { n: ctx.number(view.capacity[0][1]) })]];
    marks(g, "layers", layers, (_layer, level) => level, (layer, [kind, title, detail], level) => {
      const x = FRAMES.left + level * FRAMES.inset;
      mark(layer, "rect", "frame", {
        x, y: level * row, width: width - FRAMES.left - 2 * level * FRAMES.inset, height: (depth - level) * (row + FRAMES.foot) + row - 2, rx: 6, class: `fl-stack-frame fl-stack-frame-${kind}`,
      });
      const text = mark(layer, "text", "text", { x: x + 8, y: level * row + row / 2 + 3 });
      mark(text, "tspan", "title", { class: "fl-stack-title" }, title);
      mark(text, "tspan", "detail", { dx: 8, class: "fl-stack-detail" }, detail);
    });
  });
}

// ---- the load over time

function drawLoad(view, ctx) {
  const { x, svg } = ctx;
  const y = scale(0, Math.max(30, ...view.lanes.flatMap((lane) => lane.load)), ctx.height - 2 * (BREAKERS_PX + 6), 28);
  const changes = view.capacity.map(([t, n]) => `H${round(x(t))}V${round(y(n))}`);
  const pathOf = (values) => line(values.map((n, t) => [x(t), y(n)]));
  axisY(svg, "axis", y, { x: x(0), label: ctx.words.load });
  mark(svg, "path", "capacity", { d: `M${x(0)} ${y(0)}${changes.join("")}H${x.range[1]}V${y(0)}`, fill: "var(--fl-ground-2)" });
  label(svg, "limit", ctx.words.capacity, x(0) + 6, y(view.capacity[0][1]) - 6, "fl-soft", "start");
  view.lanes.forEach((lane, i) => {
    const g = mark(svg, "g", lane.name, { class: `fl-answer fl-stack-${lane.name}` });
    mark(g, "path", "line", { d: pathOf(lane.load), class: "fl-stack-line" });
    mark(g, "path", "good", { d: pathOf([0, ...lane.good]), class: "fl-stack-good" });
    label(g, "letter", lane.name, x.range[1] + 9 + 13 * i, y(lane.load.at(-1)) + 5, "fl-big fl-stack-ink");
    drawBreakers(g, view, ctx, lane, y(0) + 6 + i * (BREAKERS_PX + 4));
  });
}

// Every client's breaker is a row: a bar while it's open, and a diamond for the probe. Ticks are the failures that were counted.
function drawBreakers(g, view, ctx, lane, top) {
  const { x } = ctx;
  const row = BREAKERS_PX / view.clients;
  const stretches = (state) => lane.ribbon.filter((one) => one[3] === state);
  const open = stretches(1).map(([client, from, to]) => `M${round(x(from))} ${round(top + client * row)}H${round(x(to))}v${round(row)}H${round(x(from))}z`);
  mark(g, "path", "open", { d: open.join(""), fill: "var(--fl-open)" });
  mark(g, "path", "probes", { d: shapes("diamond", stretches(2).map(([client, from]) => [x(from), top + (client + 0.5) * row]), clamp(row / 2, 2, 6)), class: "fl-stack-probe" });
  mark(g, "path", "failures", { d: shapes("bar", lane.failures.map((t) => [x(t), top]), 2), class: "fl-stack-failure" });
  label(g, "name", open.length ? ctx.say(ctx.words.breakers, lane) : "", x(0), top + 12, "fl-wrong fl-halo", "start");
}

// ---- one system

// New requests take the upper arrow and retries the lower one. The higher the rate, the thicker the arrow.
function drawTraffic(g, ctx, lane, seconds, { left, gate, half, size }) {
  const retries = lane.retry_rate[seconds];
  const shown = [{ name: "first", rate: lane.load[seconds] - retries, hue: 1, shape: "dot", side: -1 }];
  if (retries) shown.push({ name: "retries", rate: retries, hue: 3, shape: "diamond", side: 1 });
  marks(g, "flows", shown, ({ name }) => name, (one, { name, rate, hue, shape, side }) => {
    const r = half * clamp(rate / 56, 0.22, side < 0 ? 0.26 : 0.7);
    const y = shown.length > 1 ? side * (r + 2) - 0.4 * half : 0;
    const count = Math.min(ctx.narrow ? 5 : 9, rate / DOT_RATE);
    const shares = Array.from({ length: Math.ceil(count) }, (_, n) => (n + (ctx.time + 0.3) % 1) / count).filter((share) => share <= 1);
    const flow = mark(one, "g", "flow", { class: `fl-hue-${hue}` });
    mark(flow, "path", "pipe", { d: `M${left} ${y - r}H${gate - 18}l12 ${r}l-12 ${r}H${left}z`, class: "fl-stack-pipe" });
    mark(flow, "path", "requests", { d: shapes(shape, shares.map((share) => [left + 8 + share * (gate - left - 30), y]), size), class: "fl-stack-request" });
    label(flow, "rate", ctx.say(ctx.words[name], { n: rate }), ctx.narrow ? 14 : left, 6.5 + (ctx.narrow ? side * (half + 17.5) : y + side * (r + 15)), "fl-stack-label fl-stack-tinted", "start");
  });
  drawShape(mark(g, "g", "clients", { transform: `translate(${left * 0.54} 0)` }), { shape: "client", hue: 1 }, left * 0.38);
}

function showScene(g, view, ctx, lane, time) {
  const { words, width, narrow, step } = ctx;
  const [left, gate, front, service] = narrow ? [46, 122, width - 66, width - 34] : [92, width * 0.33, width - 222, width - 168];
  const [half, radius] = narrow || !ctx.simple ? [27, 24] : [32, 28];
  const seconds = Math.max(1, Math.floor(time));
  const [, capacity] = view.capacity.findLast(([from]) => from < time) ?? view.capacity[0];
  const queued = [...lane.queued[seconds - 1]];
  const rows = narrow ? 5 : 4;
  const pitch = (front - gate - 8) / Math.ceil(view.queue_max / rows || 1);
  const size = 0.36 * Math.min(pitch, 2 * half / rows);
  const slot = (n) => [front - 4 - (Math.floor(n / rows) + 0.5) * pitch, ((n % rows + 0.5) * 2 / rows - 1) * half];
  const slotsOf = (letter) => [...Array(view.queue_max).keys()].filter((n) => queued[n] === letter).map(slot);
  drawTraffic(mark(g, "g", "traffic"), ctx, lane, seconds, { left, gate, half, size });
  mark(g, "path", "queue", { d: `M${gate} ${-half - 4}H${front - 8}q8 0 8 8V0H${service}H${front}V${half - 4}q0 8 -8 8H${gate}`, class: "fl-stack-queue" });
  mark(g, "path", "first", { d: shapes("dot", slotsOf("n"), size), class: "fl-hue-1 fl-stack-request", opacity: 0.55 });
  mark(g, "path", "retries", { d: shapes("diamond", slotsOf("r"), size), class: "fl-hue-3 fl-stack-request", opacity: 0.55 });
  // Requests that have timed out merge into one block, with a single mark if they fill the front of the queue.
  const expired = slotsOf("x");
  const cells = expired.map(([x, y]) => `M${x - pitch / 2} ${y - half / rows}h${pitch}v${2 * half / rows}h${-pitch}z`);
  const block = Math.floor(lane.queued[seconds - 1].match(/^x*/)[0].length / rows) * pitch;
  mark(g, "path", "expired", { d: cells.join(""), class: "fl-hue-failed fl-stack-pipe" });
  marks(g, "loss", block > 20 ? [block] : [], () => "loss", (one) => drawLoss(one, "loss", front - 4 - block / 2, 0, 11));
  label(g, "late", expired.length ? ctx.say(words.expired, { n: expired.length }) : "", front - (narrow ? 0 : 28), half + 24, "fl-stack-label fl-wrong", "end");
  const slow = capacity < view.capacity[0][1];
  drawShape(mark(g, "g", "service", { transform: `translate(${service} 0)` }), { hue: slow ? "failed" : 1, down: !capacity }, radius);
  label(g, "queue-name", words.queue, narrow ? gate + 32 : (gate + front) / 2, -half - 11, "fl-stack-label fl-soft");
  const title = `${words.service}: ${ctx.say(words.rate, { n: capacity })}`;
  label(g, "service-name", title, Math.min(service, width - 12 - widthOf(title, 600, 14) / 2), -half - 11, `fl-stack-label ${slow ? "fl-wrong" : ""}`);
  const says = ctx.arrived && step?.says?.[view.lanes.indexOf(lane)];
  const tone = step?.final && lane.facts.back_s !== null ? "ok" : "failed";
  callout({ narrow, width: width - 8 }, g, "callout", says, { x: service, y: radius + (narrow ? 34 : 3), side: "below", tone });
  // A spike or random errors are judged by all their requests, and other faults by the latest ones.
  const judged = ["herd", "errors"].includes(view.trouble[0]) && seconds > view.trouble[1] ? view.trouble[1] : Math.max(0, seconds - 2);
  const [good, failed] = [lane.good, lane.failed].map((values) => mean(values, judged, seconds));
  const [x, y] = narrow ? [52, 92] : [width - 66, 4];
  label(g, "share", `${Math.round(100 * good / (good + failed || 1))}%`, x, y, `fl-huge fl-stack-share ${good > 4 * failed ? "fl-good" : "fl-wrong"}`);
  label(g, "unit", words.good, x, y + 20, "fl-stack-label fl-soft");
  const open = lane.breaker ? ctx.say(words.open, { n: lane.open[seconds - 1], all: view.clients }) : "";
  label(g, "open", open, width - 14, narrow ? 112 : -half - 35, "fl-stack-label", "end");
}

// The time bar: how far the run has got, and when the service has its fault.
function showTrouble(view, ctx, time) {
  const { x, words, svg } = ctx;
  const [kind, from, to] = view.trouble;
  const bar = { y: troubleTop(ctx) + 16, height: 8, rx: 4 };
  const text = ctx.say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  mark(svg, "rect", "run", { ...bar, x: x(0), width: x.range[1] - x(0), fill: "var(--fl-line-soft)" });
  mark(svg, "rect", "fault", { ...bar, x: x(from), width: Math.max(8, x(to) - x(from)), fill: "var(--fl-failed)" });
  mark(svg, "circle", "now", { cx: x(time), cy: bar.y + 4, r: 6, fill: "var(--fl-text)" });
  label(svg, "word", text, Math.max(x((from + to) / 2), widthOf(text, 600, 14) / 2), bar.y - 7, "fl-stack-label fl-wrong");
  draggableStretch(ctx, "handles", {
    from: "start_s", length: "length_s", y: bar.y + 4, height: 14, labels: [words.start, words.end], text: (n) => ctx.say(words.seconds, { n }),
  });
  const handles = mark(svg, "g", "handles", { display: ctx.simple || kind === "errors" ? "none" : null });
  mark(handles, "g", "end", { display: kind === "herd" ? "none" : null });
}

const run = {
  height: (_width, _view, ctx) => troubleTop(ctx) + TROUBLE_PX,
  cursor: () => [0, 0],

  tick(view, ctx) {
    // The picture opens at the last second before the fault when both queues are the same.
    const calm = view.lanes[0].queued.findLastIndex((queued, n) => n < view.trouble[1] && queued === view.lanes[1].queued[n]) + 1;
    const time = ctx.revealed ? clamp(ctx.time, ctx.simple ? calm : 0, ctx.x.domain[1]) : calm;
    const height = cardHeight(ctx);
    marks(ctx.svg, "lanes", view.lanes, (lane) => lane.name, (one, lane, i) => {
      const g = mark(one, "g", "card", { transform: `translate(0 ${i * (height + 10)})` });
      mark(g, "rect", "ground", { width: ctx.width, height, rx: 12, class: "fl-card" });
      label(g, "name", `${lane.name}: ${lane.patterns}`, 14, 25, ctx.narrow ? "fl-node-title" : "fl-big", "start");
      showScene(mark(g, "g", "scene", { transform: `translate(0 ${ctx.narrow || !ctx.simple ? 86 : 93})` }), view, ctx, lane, time);
    });
    showTrouble(view, ctx, time);
  },
};

const load = { height: 340, draw: drawLoad };
const nesting = { height: 2 * FRAMES.height, cursor: false, draw: drawFrames };

export const picture = { left: (_width, ctx) => (ctx.narrow || ctx.simple ? 32 : 84), right: 32, openAxis: true, views: { run, load, nesting } };

// A card for each system, with its clients, queue, and service, above one chart of both loads. A second view shows how the patterns nest.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clamp, draggableStretch, line, mark, marks, round, scale, shapes, widthOf } from "../kit/drawing.js";

const FRAMES = { row: 30, inset: 6, foot: 6, left: 20, height: 190 };
const TROUBLE_PX = 22;
const BREAKERS_PX = 14;
const DOT_RATE = 4;  // requests per second that one dot stands for

const isStacked = (ctx) => ctx.width < 660;
const cardHeight = (ctx) => (isStacked(ctx) ? 138 : 170);
const chartTop = (ctx) => (cardHeight(ctx) + 10) * (isStacked(ctx) ? 2 : 1);
const label = (g, key, text, x, y, look = "", anchor = "middle") => mark(g, "text", key, { x: round(x), y: round(y), "text-anchor": anchor, class: `fl-node-title ${look}` }, text);
const valueAt = (values, t) => values[Math.floor(t)] * (1 - t % 1) + values[Math.ceil(t)] * (t % 1);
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

// ---- the chart

function drawTrouble(view, ctx) {
  const { x, words } = ctx;
  const [kind, from, to] = view.trouble;
  const top = chartTop(ctx) + 10;
  const g = mark(ctx.svg, "g", "trouble");
  mark(g, "rect", "card", { y: top - 10, width: ctx.width, height: ctx.height - top + (ctx.simple ? 36 : 9), rx: 12, class: "fl-card" });
  label(g, "unit", x(from) > widthOf(words.load, 600, 13) + 20 ? words.load : "", 16, top + 15, "", "start");
  const [left, right] = [round(x(from)), round(x(to))];
  const text = ctx.say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  mark(g, "rect", "shade", { x: left, y: top, width: Math.max(8, right - left), height: ctx.height - top - 4, rx: 6, class: "fl-stack-shade" });
  mark(g, "text", "word", { x: Math.min(left + 8, ctx.width - widthOf(text, 600)), y: top + 15, class: "fl-strong" }, text);
  draggableStretch(ctx, "handles", {
    from: "start_s", length: "length_s", y: top + TROUBLE_PX / 2, height: 18, labels: [words.start, words.end], text: (n) => ctx.say(words.seconds, { n }),
  });
  const handles = mark(ctx.svg, "g", "handles", { display: ctx.simple || kind === "errors" ? "none" : null });
  mark(handles, "g", "end", { display: kind === "herd" ? "none" : null });
}

// The lane's load up to the time `until`, with its name and value at the end of the line.
function drawLoad(g, view, ctx, lane, y, until) {
  const { x } = ctx;
  const pointsOf = (values) => [...values.slice(0, Math.floor(until) + 1).map((n, t) => [x(t), y(n)]), [x(until), y(valueAt(values, until))]];
  const path = line(pointsOf(lane.load));
  const [own, other] = [lane, view.lanes.find((one) => one !== lane)].map((one) => y(valueAt(one.load, until)));
  const above = own < other || (own === other && lane.name === "A");
  const middle = Math.min((own + other) / 2, y(0) - 14);
  const text = `${lane.name}: ${ctx.say(ctx.words.rate, { n: lane.load[Math.floor(until)] })}`;
  mark(g, "path", "area", { d: `${path}V${y(0)}H${x(0)}z`, fill: "currentColor", opacity: 0.08 });
  mark(g, "path", "line", { d: path, class: "fl-stack-line" });
  mark(g, "path", "good", { d: ctx.simple ? "" : line(pointsOf([0, ...lane.good])), class: "fl-stack-good" });
  mark(g, "circle", "end", { cx: x(until), cy: own, r: 4.5, fill: "currentColor" });
  label(g, "value", until > view.trouble[1] + 5 ? text : "", x(until) + 9, 4 + (above ? Math.min(own, middle - 8) : Math.max(own, middle + 8)), "fl-stack-ink fl-halo", "start");
}

function showChart(view, ctx, until) {
  const { x, svg, step } = ctx;
  const guarded = view.lanes.filter((lane) => lane.breaker);
  const usual = view.capacity[0][1];
  // The scale mustn't give away how high the load will go.
  const most = Math.max(3.5 * usual, ...view.lanes.flatMap((lane) => lane.load.slice(0, Math.ceil(until) + 1)));
  const y = scale(0, most, ctx.height - 4 - guarded.length * (BREAKERS_PX + 4), chartTop(ctx) + (ctx.simple ? 72 : 36));
  const changes = view.capacity.map(([t, n]) => `H${round(x(t))}V${round(y(n))}`);
  mark(svg, "path", "floor", { d: `M${x(0)} ${y(0)}H${x.range[1]}`, class: "fl-wire" });
  mark(svg, "path", "capacity", { d: `M${x(0)} ${y(usual)}${changes.join("")}H${x.range[1]}`, class: "fl-stack-capacity" });
  [ctx.words.capacity, ctx.say(ctx.words.rate, { n: usual })].forEach((text, i) =>
    label(svg, `limit-${i}`, text, ctx.narrow ? x(0) : 16, y(usual) + 16 * i - (ctx.narrow ? 24 : 16), "fl-soft", "start"));
  marks(svg, "loads", view.lanes, (lane) => lane.name, (g, lane) => drawLoad(mark(g, "g", "load", { class: `fl-stack-${lane.name}` }), view, ctx, lane, y, until));
  marks(svg, "breakers", guarded, (lane) => lane.name, (g, lane, i) => drawBreakers(g, view, ctx, lane, until, y(0) + 4 + i * (BREAKERS_PX + 4)));
  // The callout stays above the nearby peaks of its line, and of the other line if the two run together.
  const peaks = view.lanes.map((lane) => Math.max(...lane.load.slice(0, Math.floor(until) + 1).slice(step?.final ? -14 : -8)));
  const top = Math.abs(peaks[0] - peaks[1]) < usual ? Math.max(...peaks) : peaks[step?.lane ?? 1];
  const at = step?.final ? Math.min(until - 6, view.lanes[peaks.indexOf(top)].load.lastIndexOf(top)) : until;
  const place = x(at) < 200 && until <= view.trouble[1] + 5 ? { x: x(at) + 8, y: y(top), side: "right" } : { x: x(at), y: y(top) - 9 };
  callout(ctx, svg, "callout", ctx.arrived && step?.says, place);
}

// Every client's breaker is a row: a bar while it's open, and a diamond for the probe. Ticks are the failures that were counted.
function drawBreakers(g, view, ctx, lane, seconds, top) {
  const { x } = ctx;
  const row = BREAKERS_PX / view.clients;
  const stretches = (state) => lane.ribbon.filter((one) => one[3] === state && one[1] < seconds);
  const open = stretches(1).map(([client, from, to]) => `M${round(x(from))} ${round(top + client * row)}H${round(x(Math.min(to, seconds)))}v${round(row)}H${round(x(from))}z`);
  mark(g, "path", "open", { d: open.join(""), fill: "var(--fl-open)" });
  mark(g, "path", "probes", { d: shapes("diamond", stretches(2).map(([client, from]) => [x(from), top + (client + 0.5) * row]), clamp(row / 2, 2, 6)), class: "fl-stack-probe" });
  mark(g, "path", "failures", { d: shapes("bar", lane.failures.filter((t) => t < seconds).map((t) => [x(t), top]), 2), class: "fl-stack-failure" });
  label(g, "name", open.length ? ctx.say(ctx.words.breakers, lane) : "", x.range[1] + 6, top + 12, "fl-wrong", "start");
}

// ---- one system

// New requests take the middle row. Retries are rings on both sides of it.
function drawTraffic(g, ctx, [first, retries], [left, right]) {
  const shares = (count) => Array.from({ length: Math.ceil(count) }, (_, n) => (n + (ctx.time + 0.3) % 1) / count).filter((share) => share <= 1);
  const row = (rate, y) => shares(Math.min(7, rate / DOT_RATE)).map((share) => [left + 6 + share * (right - left - 20), y]);
  mark(g, "path", "track", { d: `M${left + 6} -20H${right - 10}l10 20l-10 20H${left + 6}q-8 0 -8 -8v-24q0 -8 8 -8`, fill: "var(--fl-ground-2)" });
  mark(g, "path", "first", { d: shapes("dot", row(first, 0), 4.5), fill: "currentColor" });
  mark(g, "path", "retries", { d: shapes("dot", [...row(retries / 2, -12), ...row(retries / 2, 12)], 3.5), fill: "none", stroke: "currentColor", "stroke-width": 1.8 });
}

function showScene(g, view, ctx, lane, time, width) {
  const { words } = ctx;
  const [clients, gate, front, service] = [42, width * 0.47, width - 84, width - 48];
  const [middle, below] = [(gate + front) / 2, isStacked(ctx) ? 38 : 42];
  const seconds = Math.max(1, Math.floor(time));
  const retries = lane.retry_rate[seconds];
  const first = lane.load[seconds] - retries;
  const [, capacity] = view.capacity.findLast(([from]) => from < time) ?? view.capacity[0];
  const queued = lane.queue[seconds - 1];
  const wait = capacity ? queued / capacity : 0;
  const late = wait > ctx.params.timeout_s;
  drawShape(mark(g, "g", "clients", { transform: `translate(${clients} 0)` }), { shape: "client", hue: 1 }, 24);
  drawTraffic(g, ctx, [first, retries], [clients + 28, gate - 6]);
  const filled = (front - gate) * valueAt([0, ...lane.queue], time) / (view.queue_max || 1);
  mark(g, "rect", "queue", { x: gate, y: -20, width: front - gate, height: 40, rx: 6, fill: "var(--fl-ground-2)" });
  mark(g, "rect", "queued", { x: front - filled, y: -20, width: filled, height: 40, rx: 6, fill: late ? "var(--fl-failed)" : "currentColor" });
  mark(g, "path", "slots", { d: [1, 2, 3, 4, 5].map((n) => `M${round(gate + n * (front - gate) / 6)} -20v40`).join(""), stroke: "var(--fl-card)", "stroke-width": 2 });
  const node = { text: ctx.say(words.rate, { n: capacity }), hue: capacity < view.capacity[0][1] ? "failed" : 1, down: !capacity };
  drawShape(mark(g, "g", "service", { transform: `translate(${service} 0)` }), node, 23);
  const names = [[ctx.narrow ? "" : words.clients, clients], [queued > 0.9 * view.queue_max ? words.full : words.queue, middle], [words.service, service]];
  names.forEach(([text, x], i) => label(g, `name-${i}`, text, x, -29, "fl-soft"));
  label(g, "rate", ctx.say(words.first, { n: first }), (clients + 26 + gate) / 2, -29, "fl-stack-ink");
  mark(g, "path", "loop", { d: retries ? `M${gate + 4} 24q0 14 -14 14H${clients + 10}q-10 0 -10 -9v-6` : "", class: "fl-stack-loop", "marker-end": arrowHead(ctx, "plain") });
  label(g, "again", retries ? ctx.say(words.retries, { n: retries }) : "", (clients + gate) / 2 - 6, below + 16, "fl-stack-ink");
  label(g, "wait", ctx.say(words.wait, { s: ctx.number(wait, 1) }), middle, below, late ? "fl-wrong" : "");
  label(g, "timeout", lane.plain[2], middle, below + 16, "fl-soft");
  // A spike or random errors are judged by all their requests, and other faults by the latest ones.
  const judged = ["herd", "errors"].includes(view.trouble[0]) && seconds > view.trouble[1] ? view.trouble[1] : Math.max(0, seconds - 2);
  const [good, failed] = [lane.good, lane.failed].map((values) => mean(values, judged, seconds));
  label(g, "share", `${Math.round(100 * good / (good + failed || 1))}%`, service, below + 5, `fl-stack-share ${good > failed ? "fl-good" : "fl-wrong"}`);
  label(g, "unit", words.good, service, below + 23, "fl-soft");
}

const run = {
  height: (width, _view, ctx) => (isStacked({ width }) ? 466 : 394) - (ctx.simple ? 0 : 36),
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [chartTop(ctx) + TROUBLE_PX + 10, ctx.height]),
  draw: drawTrouble,

  tick(view, ctx) {
    const time = ctx.revealed ? clamp(ctx.time, ctx.simple ? view.trouble[1] : 0, ctx.x.domain[1]) : view.trouble[1];
    const [stacked, height] = [isStacked(ctx), cardHeight(ctx)];
    const width = stacked ? ctx.width : ctx.width / 2 - 5;
    marks(ctx.svg, "lanes", view.lanes, (lane) => lane.name, (one, lane, i) => {
      const g = mark(one, "g", "card", { class: `fl-stack-${lane.name}`, transform: stacked ? `translate(0 ${i * (height + 10)})` : `translate(${i * (width + 10)} 0)` });
      mark(g, "rect", "ground", { width, height, rx: 12, class: "fl-card" });
      label(g, "name", `${lane.name}: ${lane.patterns}`, 16, stacked ? 20 : 28, stacked ? "fl-stack-ink" : "fl-stack-ink fl-big", "start");
      showScene(mark(g, "g", "scene", { transform: `translate(0 ${stacked ? 68 : 89})` }), view, ctx, lane, time, width);
    });
    showChart(view, ctx, ctx.simple || !ctx.revealed ? time : ctx.x.domain[1]);
  },
};

const nesting = { height: 2 * FRAMES.height, cursor: false, draw: drawFrames };

export const picture = { left: (_width, ctx) => (ctx.narrow ? 20 : 84), right: 72, openAxis: true, views: { run, nesting } };

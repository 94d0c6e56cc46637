// A card for each system, with its clients, queue, and service, above their load over time. A second view shows how the patterns nest.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggableStretch, mark, marks, round, scale, shapes, widthOf } from "../kit/drawing.js";

const FRAMES = { row: 30, inset: 6, foot: 6, left: 20, height: 190 };
const TROUBLE_PX = 22;
const BREAKERS_PX = 14;
const ROWS = 4;  // of requests in flight, and of slots in the queue
// More than this many times the capacity is cut off, with the number written on the bar.
const LOAD_MAX_FACTOR = 5;

// Below this width, labels take two lines.
const isTight = (ctx) => ctx.width < 760;
const topOf = (ctx, i) => i * (136 + (isTight(ctx) ? 14 : 0) + (ctx.narrow ? 18 : 0));
const rowOf = (ctx) => (ctx.narrow ? 44 : 50);
const label = (g, key, text, x, y, look = "", anchor = "middle") => mark(g, "text", key, { x: round(x), y: round(y), "text-anchor": anchor, class: `fl-node-title ${look}` }, text);
const mean = (values, from, to) => values.slice(from, to).reduce((sum, n) => sum + n, 0) / (to - from);

// ---- the stacks as nested frames

function drawFrames(view, ctx) {
  const { row } = FRAMES;
  const width = ctx.narrow ? ctx.width - 1 : (ctx.width - 20) / 2;
  const [dx, dy] = ctx.narrow ? [0, FRAMES.height] : [width + 20, 0];
  view.lanes.forEach((lane, i) => {
    const g = mark(ctx.svg, "g", `frames-${lane.name}`, { transform: `translate(${round(i * dx)} ${1 + i * dy})` });
    mark(g, "text", "name", { x: 0, y: 16, class: `fl-stack-name fl-stack-${lane.name}` }, lane.name);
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

// ---- the trouble: one strip for both lanes, with handles

function drawTrouble(view, ctx) {
  const { x, words } = ctx;
  const [kind, from, to] = view.trouble;
  const top = topOf(ctx, 2) + 6;
  const g = mark(ctx.svg, "g", "trouble");
  mark(g, "rect", "card", { y: top - 6, width: ctx.width, height: ctx.height - top + 5, rx: 12, class: "fl-card" });
  label(g, "unit", x(from) > widthOf(words.load, 600, 13) + 20 ? words.load : "", 16, top + 15, "fl-soft", "start");
  const [left, right] = [round(x(from)), round(x(to))];
  const text = ctx.say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  mark(g, "rect", "shade", { x: left, y: top, width: Math.max(8, right - left), height: ctx.height - top - 7, rx: 6, class: "fl-stack-shade" });
  mark(g, "text", "word", { x: Math.min((widthOf(text, 600) + 16 < right - left ? left : right) + 12, ctx.width - widthOf(text, 600)), y: top + 15, class: "fl-strong" }, text);
  draggableStretch(ctx, "handles", {
    from: "start_s", length: "length_s", y: top + TROUBLE_PX / 2, height: 18, labels: [words.start, words.end], text: (n) => ctx.say(words.seconds, { n }),
  });
  const handles = mark(ctx.svg, "g", "handles", { display: ctx.simple || kind === "errors" ? "none" : null });
  mark(handles, "g", "end", { display: kind === "herd" ? "none" : null });
}

// ---- one lane

// One path for all bars of a kind: from `bases` up to `tops`, a bar for each second.
function bars(x, y, bases, tops) {
  const width = x(1) - x(0);
  return tops.map((top, i) => (top > bases[i] ? `M${round(x(i))} ${round(y(bases[i]))}V${round(y(top))}h${round(width)}V${round(y(bases[i]))}z` : "")).join("");
}

function drawLoad(g, view, ctx, lane, seconds, [top, bottom]) {
  const { x } = ctx;
  const usual = view.capacity[0][1];
  const loadOf = (one) => one.first.map((n, i) => n + one.retries[i]);
  const most = clamp(Math.max(...view.lanes.flatMap(loadOf)), usual * 1.5, usual * LOAD_MAX_FACTOR);
  const y = scale(0, most, bottom, top);
  const shown = (values) => values.slice(0, seconds).map((n) => Math.min(n, most));
  mark(g, "path", "floor", { d: `M${x(0)} ${bottom}H${x.range[1]}`, class: "fl-wire" });
  mark(g, "path", "first", { d: bars(x, y, lane.first.map(() => 0), shown(lane.first)), class: "fl-stack-first", opacity: 0.7 });
  mark(g, "path", "retries", { d: bars(x, y, shown(lane.first), shown(loadOf(lane))), class: "fl-stack-retries", opacity: 0.7 });
  mark(g, "path", "good", { d: ctx.simple ? "" : `M${x(0)} ${bottom}${shown(lane.good).map((n, i) => `V${round(y(n))}H${round(x(i + 1))}`).join("")}`, class: "fl-stack-good" });
  mark(g, "path", "capacity", { d: `M${x(0)} ${y(usual)}${view.capacity.map(([t, n]) => `H${round(x(t))}V${round(y(n))}`).join("")}H${x.range[1]}`, class: "fl-stack-capacity" });
  mark(g, "text", "limit", { x: x(0), y: y(usual) - 6, class: "fl-soft" }, lane.name === "B" && bottom - top > 30 && x(view.trouble[1]) - x(0) > widthOf(ctx.words.capacity) ? ctx.words.capacity : "");
  const peak = Math.max(0, ...loadOf(lane).slice(0, seconds));
  label(g, "peak", peak > most ? `${peak} ↑` : "", x(loadOf(lane).indexOf(peak)) - 4, top + 12, "fl-halo", "end");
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
  label(g, "name", open.length && !ctx.narrow ? ctx.words.breakers : "", 16, top + 12, "fl-wrong", "start");
}

// One dot for each request per second. New requests take the top row, and retries share the others.
function drawTraffic(g, ctx, [first, retries], [left, right], jitter) {
  const dots = (count, rows, top, scatter) => Array.from({ length: Math.min(count, 24 * rows) }, (_, n) => {
    const share = (Math.floor(n / rows) + scatter * (n * n * 0.618 % 1)) / Math.min(24, Math.ceil(count / rows));
    return [left + 8 + (share + ctx.time / 6) % 1 * (right - left - 20), top + 12 * (n % rows)];
  });
  mark(g, "path", "track", { d: `M${left + 6} -27H${right - 6}l10 27l-10 27H${left + 6}q-8 0 -8 -8v-38q0 -8 8 -8`, fill: "var(--fl-ground-2)" });
  mark(g, "path", "first", { d: shapes("dot", dots(first, 1, retries ? -18 : 0, 0), ctx.narrow ? 2.6 : 4.6), class: "fl-stack-first" });
  mark(g, "path", "retries", { d: shapes("dot", dots(retries, ROWS - 1, -6, jitter ? 0.7 : 0), ctx.narrow ? 2.6 : 4.6), class: "fl-stack-retries" });
}

// The system after `seconds`. As in the captions, rates are recent averages that restart when the fault begins or ends.
function showScene(g, view, ctx, lane, seconds) {
  const { words, narrow, params, step } = ctx;
  const [clients, pipe, gate, front, service, result] = (narrow ? [0.08, 0.15, 0.45, 0.8, 0.89, 0.89] : [0.06, 0.115, 0.42, 0.715, 0.78, 0.91]).map((share) => share * ctx.width);
  const since = [0, ...view.trouble.slice(1)].findLast((t) => t < seconds);
  const rates = [lane.first, lane.retries].map((values) => Math.round(mean(values, Math.max(since, seconds - view.average_s), seconds)));
  const [, capacity] = view.capacity.findLast(([from]) => from < seconds);
  const queued = lane.queue[seconds - 1];
  const wait = capacity ? queued / capacity : 0;
  const late = wait > params.timeout_s;
  drawShape(mark(g, "g", "clients", { transform: `translate(${clients} 2)` }), { shape: "client", hue: 1 }, narrow ? 24 : 36);
  drawTraffic(g, ctx, rates, [pipe, gate - 8], params[`jitter_${lane.name.toLowerCase()}`]);
  const pitch = (front - gate - 6) / Math.max(15, Math.ceil(view.queue_max / ROWS));
  const head = (gate + 6 + front + pitch * Math.ceil(view.queue_max / ROWS)) / 2;
  const slots = Array.from({ length: view.queue_max }, (_, n) => [head - (Math.floor(n / ROWS) + 0.5) * pitch, 14 * (n % ROWS) - 21]);
  mark(g, "path", "free", { d: shapes("dot", slots.slice(queued), Math.min(5.6, pitch * 0.4)), fill: "none", class: "fl-wire" });
  mark(g, "path", "queued", { d: shapes("dot", slots.slice(0, queued), Math.min(5.6, pitch * 0.44)), fill: late ? "var(--fl-failed)" : "var(--fl-accent)" });
  const node = { text: ctx.say(words.rate, { n: capacity }), hue: capacity < view.capacity[0][1] ? "failed" : 1, down: !capacity };
  drawShape(mark(g, "g", "service", { transform: `translate(${service} 0)` }), node, narrow ? 22 : 28);
  const tight = isTight(ctx);
  const pair = (key, x, ...parts) => parts.forEach(([text, look], n) =>
    mark(label(g, key, null, x, 46), "tspan", n, { class: look, x: tight ? x : null, dx: tight ? 0 : 6 * n, dy: tight ? 16 * n : 0 }, text));
  pair("rates", (narrow ? gate : pipe + gate) / 2, [ctx.say(words.first, { n: rates[0] }), "fl-stack-first"], [rates[1] ? ctx.say(words.retries, { n: rates[1] }) : "", "fl-stack-retries"]);
  pair("wait", (gate + front) / 2, [ctx.say(words.wait, { s: ctx.number(wait, 1) }), late && "fl-stack-late"], [`(${lane.plain[2]})`, "fl-stack-detail"]);
  // A spike or random errors are judged by all their requests, and other faults by the latest ones.
  const judged = ["herd", "errors"].includes(view.trouble[0]) ? since : Math.max(0, seconds - 2);
  const [good, failed] = [lane.good, lane.failed].map((values) => mean(values, judged, seconds));
  const [share, look] = [`${Math.round(100 * good / (good + failed || 1))}%`, good > failed ? "fl-good" : "fl-wrong"];
  label(g, "share", share, result, narrow ? 46 : 10, narrow ? look : `fl-huge ${look}`);
  label(g, "unit", words.good, result, narrow ? 62 : 46, "fl-soft");
  const spot = { queue: (gate + front) / 2, service }[step?.points];
  const says = ctx.arrived && spot && ctx.say(step.says[lane.name] ?? "", { n: rates[0] + rates[1], most: capacity });
  marks(g, "names", narrow && says ? [] : [[words.clients, Math.max(clients, 42)], [words.service, service]], String, (one, [text, x]) => label(one, "name", text, x, narrow ? -36 : 46, "fl-soft"));
  callout(ctx, g, "callout", says, { x: spot, y: -27 });
}

const run = {
  height: (width, _view, ctx) => topOf({ width, narrow: ctx.narrow }, 2) + TROUBLE_PX + 2 * rowOf(ctx) + 8,
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [topOf(ctx, 2) + TROUBLE_PX + 6, ctx.height]),
  draw: drawTrouble,

  tick(view, ctx) {
    const seconds = clamp(Math.ceil((ctx.revealed ? ctx.time : view.trouble[1]) - 1e-9), 1, ctx.x.domain[1]);
    const known = ctx.simple || !ctx.revealed ? seconds : ctx.x.domain[1];
    const height = rowOf(ctx) - 7 - (view.lanes.some((lane) => lane.breaker) ? BREAKERS_PX : 0);
    marks(ctx.svg, "lanes", view.lanes, (lane) => lane.name, (one, lane, i) => {
      const g = mark(one, "g", "card", { transform: `translate(0 ${topOf(ctx, i)})` });
      const heading = `${isTight(ctx) ? lane.name : ctx.words.systems[i]}: ${lane.patterns}`;
      mark(g, "rect", "ground", { width: ctx.width, height: topOf(ctx, 1) - 10, rx: 12, class: "fl-card" });
      label(g, "name", heading, 16, ctx.narrow ? 20 : 26, ctx.narrow ? "" : "fl-big", "start");
      const top = topOf(ctx, 2) + TROUBLE_PX + 2 + i * rowOf(ctx);
      label(one, "row", ctx.narrow ? lane.name : ctx.words.systems[i], 16, top + height - 3, "", "start");
      drawLoad(mark(one, "g", "load"), view, ctx, lane, known, [top, top + height]);
      drawBreakers(mark(one, "g", "breakers"), view, ctx, lane, known, top + height + 2);
      const says = ctx.arrived && ctx.step?.points === "load" && seconds < 40 && ctx.step.says[lane.name];
      callout(ctx, one, "callout", says, { x: ctx.x(seconds) + 2, y: top + 10, side: "right" });
      showScene(mark(g, "g", "scene", { transform: `translate(0 ${ctx.narrow ? 86 : 68})` }), view, ctx, lane, seconds);
    });
  },
};

const nesting = { height: 2 * FRAMES.height, cursor: false, draw: drawFrames };

export const picture = { left: (_width, ctx) => (ctx.narrow ? 36 : 104), right: 20, openAxis: true, views: { run, nesting } };

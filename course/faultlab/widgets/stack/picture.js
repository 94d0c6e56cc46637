// The picture of the stack: both stacks as nested frames, and under them the trouble and what each stack makes of it, on the time bar.

import { axisY, clamp, cover, draggable, grip, hatch, line, mark, marks, round, scale, setAttributes, shapes, ticks, widthOf } from "../kit/drawing.js";

const FRAMES = { row: [19, 26], inset: 6, foot: 4, left: 20, height: 112 };
const TROUBLE_PX = 22;
const LANE = { height: 142, gap: 8, head: 20, queue: 20, space: 6, counted: 10, breakers: 22 };
const LABEL_PX = 18;
// More than this many times the capacity is cut off, with the number written on the bar.
const LOAD_MAX_FACTOR = 5;

const secondAt = (view, time) => clamp(Math.floor(time + 1e-9), 0, view.lanes[0].first.length - 1);

const framesOf = (lane, ctx) => (ctx.spec.plain ? [lane.plain] : lane.frames);

// On a phone, the two stacks are drawn one above the other, and each row's label takes a line above the row.
function layoutOf(view, ctx) {
  const deepest = Math.max(...view.lanes.map((lane) => framesOf(lane, ctx).length));
  const row = clamp(Math.floor((FRAMES.height - deepest * FRAMES.foot) / (deepest + 1)), ...FRAMES.row);
  const stack = deepest * (row + FRAMES.foot) + row + 8;
  const label = ctx.narrow ? LABEL_PX : 0;
  const trouble = ctx.narrow ? 2 * stack + label + 4 : FRAMES.height + 8;
  const breakers = view.lanes.some((lane) => lane.breaker) ? LANE.space + LANE.counted + LANE.breakers + 2 * label : 0;
  const [first, height] = [trouble + TROUBLE_PX + 12, LANE.height + (breakers ? 6 : 3) * label];
  const pitch = height + LANE.gap + label / 2;
  return { row, stack, label, trouble, breakers, first, height, pitch, bottom: first + pitch + height };
}

// The vertical positions of a lane's rows. If neither lane has a breaker, the load chart gets that room.
function rowsOf(view, ctx, i) {
  const { label, breakers, first, height, pitch } = layoutOf(view, ctx);
  const top = first + i * pitch;
  const floor = top + height - breakers;
  const queue = [floor - LANE.queue, floor];
  const load = [top + LANE.head + 2 * label, queue[0] - LANE.space - label];
  return { top, bottom: top + height, load, queue, counted: floor + LANE.space + label, breakers: breakers ? top + height - LANE.breakers : null };
}

// ---- the stacks as nested frames

function drawFrames(view, ctx) {
  const { row, stack } = layoutOf(view, ctx);
  const width = ctx.narrow ? ctx.width - 1 : (ctx.width - 20) / 2;
  const [dx, dy] = ctx.narrow ? [0, stack] : [width + 20, 0];
  view.lanes.forEach((lane, i) => {
    const g = mark(ctx.svg, "g", `frames-${lane.name}`, { transform: `translate(${round(i * dx)} ${1 + i * dy})` });
    mark(g, "text", "name", { x: 0, y: 16, class: `fl-stack-name fl-stack-${lane.name}` }, lane.name);
    const depth = framesOf(lane, ctx).length;
    const layers = [...framesOf(lane, ctx), ["service", `→ ${ctx.words.service}`, ctx.say(ctx.words.can, { n: ctx.number(view.capacity[0][1]) })]];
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
  const { trouble: top, bottom } = layoutOf(view, ctx);
  const height = TROUBLE_PX;
  const g = mark(ctx.svg, "g", "trouble");
  const [left, right] = [round(x(from)), round(x(to))];
  const text = ctx.say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  const y = top + (ctx.narrow ? -9 : 15);
  mark(g, "text", "label", { x: 0, y, class: "fl-strong" }, words.service);
  mark(g, "rect", "ground", { x: x.range[0], y: top, width: x.range[1] - x.range[0], height, rx: 4, class: "fl-stack-calm" });
  mark(g, "rect", "shade", { x: left, y: top + height, width: Math.max(1, right - left), height: bottom - top - height, class: "fl-stack-shade" });
  mark(g, "rect", "band", { x: left, y: top, width: Math.max(2, right - left), height, fill: hatch(ctx, "trouble"), class: "fl-stack-trouble" });
  const after = right + 12 + widthOf(text, 600) < x.range[1];
  const beside = kind === "errors" ? [left + 12, "start"] : after ? [right + 12, "start"] : [left - 12, "end"];
  const [at, anchor] = ctx.narrow ? [clamp(left, widthOf(words.service, 600) + 12, ctx.width - widthOf(text, 600)), "start"] : beside;
  mark(g, "text", "word", { x: at, "text-anchor": anchor, y, class: "fl-strong fl-halo" }, text);
  drawTroubleHandles(view, ctx, top + height / 2);
}

function drawTroubleHandles(view, ctx, middle) {
  const { x } = ctx;
  const [kind] = view.trouble;
  const group = mark(ctx.svg, "g", "handles", { display: kind === "errors" ? "none" : null });
  const control = (name) => ctx.spec.controls.find((c) => c.name === name);
  const [startAt, length] = [ctx.params.start_s, kind === "herd" ? 0 : ctx.params.length_s];
  const [start, lasts] = [control("start_s"), control("length_s")];
  const set = (name, value) => { ctx.set(name, value); ctx.redraw(); };
  // Handles of a short trouble stand apart, so that each can be taken.
  const apart = kind === "herd" ? 0 : Math.max(0, (20 - (x(startAt + length) - x(startAt))) / 2);
  draggable(grip(group, "start", x(startAt) - apart, middle), {
    label: start.label, value: startAt, min: start.min, max: start.max, step: 1, text: ctx.say(ctx.words.seconds, { n: startAt }),
    at: (px) => x.invert(px), set: (v) => set("start_s", v),
  });
  const end = grip(group, "end", x(startAt + length) + apart, middle);
  setAttributes(end, { display: kind === "herd" ? "none" : null });
  draggable(end, {
    label: ctx.words.end, value: startAt + length, min: startAt, max: startAt + lasts.max, step: 1,
    text: ctx.say(ctx.words.seconds, { n: startAt + length }), at: (px) => x.invert(px), set: (v) => set("length_s", v - startAt),
  });
}

// ---- one lane

// One path for all bars of a kind: from `bases` up to `tops`, a bar for each second.
function bars(x, y, bases, tops) {
  const width = x(1) - x(0) - 1;
  return tops.map((top, i) => (top > bases[i] ? `M${round(x(i) + 0.5)} ${round(y(bases[i]))}V${round(y(top))}h${round(width)}V${round(y(bases[i]))}z` : "")).join("");
}

function steps(x, y, values) {
  return values.map((v, i) => `${i ? "V" : `M${round(x(0))} `}${round(y(v))}H${round(x(i + 1))}`).join("");
}

function drawLoad(g, view, ctx, lane, loadMax, [top, bottom]) {
  const { x } = ctx;
  const y = scale(0, loadMax, bottom, top);
  axisY(g, "axis", y, { x: x.range[0], values: ticks(0, loadMax, bottom - top > 70 ? 4 : 2).filter((v) => y(v) > top + 4) });
  const cut = (v) => Math.min(v, loadMax);
  const sum = lane.first.map((n, i) => n + lane.retries[i]);
  mark(g, "path", "first", { d: bars(x, y, lane.first.map(() => 0), lane.first.map(cut)), class: "fl-stack-first" });
  mark(g, "path", "retries", { d: bars(x, y, lane.first.map(cut), sum.map(cut)), fill: hatch(ctx, "retries", { gap: 5 }), class: "fl-stack-retries" });
  const limits = [...view.capacity, [x.domain[1], view.capacity.at(-1)[1]]];
  mark(g, "path", "capacity", { d: limits.map(([t, v], i) => `${i ? `H${round(x(t))}V` : `M${round(x(t))} `}${round(y(v))}`).join(""), class: "fl-stack-capacity" });
  const good = steps(x, y, lane.good.map(cut));
  mark(g, "path", "good-edge", { d: good, class: "fl-stack-good-edge" });
  mark(g, "path", "good", { d: good, class: "fl-stack-good" });
  // Bars that are cut off say how high they are, from the highest down, as far as there is room.
  const shown = [];
  for (const i of sum.map((_, n) => n).filter((n) => sum[n] > loadMax).sort((a, b) => sum[b] - sum[a])) {
    if (shown.every((other) => Math.abs(x(other) - x(i)) > 44)) shown.push(i);
  }
  marks(g, "cut", shown, (i) => i, (one, i) => mark(one, "text", "n", { x: round(x(i + 1) + 3), y: top + 11, class: "fl-halo" }, `↑ ${ctx.number(sum[i])}`));
}

function drawQueue(g, view, ctx, lane, [top, bottom]) {
  const { x } = ctx;
  const y = scale(0, Math.max(1, view.queue_max), bottom, top);
  mark(g, "path", "floor", { d: `M${x.range[0]} ${bottom}H${x.range[1]}`, class: "fl-tick" });
  mark(g, "path", "full", { d: `M${x.range[0]} ${top}H${x.range[1]}`, class: "fl-stack-full" });
  mark(g, "path", "area", { d: `${line([[x(0), bottom], ...lane.queue.map((n, i) => [x(i + 1), y(n)])])}V${bottom}z`, class: "fl-stack-queue" });
}

// Every client's breaker is a row: empty while closed, a bar while open, a diamond for the probe.
function drawBreakers(g, view, ctx, lane, rows) {
  const { x, words } = ctx;
  const shown = lane.breaker && rows.breakers !== null;
  const row = LANE.breakers / view.clients;
  const bar = clamp(row - 0.6, 0.8, 20);
  const rowY = (client) => rows.breakers + (client + 0.5) * row;
  const stretches = lane.ribbon.filter((r) => r[3] === 1);
  const open = stretches.map(([client, from, to]) => {
    const width = round(Math.max(1, x(to) - x(from)));
    return `M${round(x(from))} ${round(rowY(client) - bar / 2)}h${width}v${round(bar)}h${-width}z`;
  });
  const probes = lane.ribbon.filter((r) => r[3] === 2).map(([client, from]) => [x(from), rowY(client)]);
  mark(g, "rect", "ground", { x: x.range[0], y: rows.breakers, width: x.range[1] - x.range[0], height: LANE.breakers, class: "fl-stack-closed", display: shown ? null : "none" });
  mark(g, "path", "open", { d: open.join(""), class: "fl-stack-open" });
  mark(g, "path", "probes", { d: shapes("diamond", probes, clamp(row / 2 + 1, 2.5, 6)), class: "fl-stack-probe" });
  mark(g, "path", "failures", { d: shapes("bar", lane.failures.map((t) => [x(t), rows.counted + 4]), 4), class: "fl-stack-failure" });
  const alone = view.clients === 1 ? stretches.filter(([, from, to]) => x(to) - x(from) > widthOf(words.open, 600) + 8) : [];
  marks(g, "words", alone, ([, from]) => from, (one, [, from, to]) => {
    mark(one, "text", "word", { x: round((x(from) + x(to)) / 2), y: rows.breakers + 15, "text-anchor": "middle", class: "fl-strong" }, words.open);
  });
  mark(g, "text", "none", { x: x.range[0] + 8, y: rows.counted + 20, class: "fl-soft" }, lane.breaker || rows.breakers === null ? "" : words.no_breaker);
}

// ---- the names of the rows carry the values at the cursor, and are the key to the signs

const sample = (key, look) => ({ key, draw: (g, x, y, ctx) => (look === "box"
  ? mark(g, "rect", `${key}-sign`, { x, y: y - 10, width: 18, height: 11, class: `fl-stack-${key}`, fill: key === "retries" ? hatch(ctx, "retries", { gap: 5 }) : null })
  : mark(g, "path", `${key}-sign`, { d: `M${x} ${y - 4}h18`, class: `fl-stack-${key}` })) });
const KEYS = [sample("first", "box"), sample("retries", "box"), sample("good", "line"), sample("capacity", "line")];

function showNames(view, ctx, i) {
  const { words, revealed } = ctx;
  const lane = view.lanes[i];
  const rows = rowsOf(view, ctx, i);
  const second = secondAt(view, ctx.time);
  const g = mark(ctx.svg, "g", `names-${lane.name}`);
  const now = { first: lane.first[second], retries: lane.retries[second], good: lane.good[second], capacity: view.capacity.findLast(([from]) => from <= second)[1] };
  let y = rows.top + 14;
  mark(g, "text", "name", { x: 0, y: y + 1, class: `fl-stack-name fl-stack-${lane.name}` }, lane.name);
  let at = 22;
  for (const { key, draw } of KEYS) {
    if (ctx.narrow && key === "good") [at, y] = [22, y + LABEL_PX];
    draw(g, at, y, ctx);
    mark(g, "text", key, { x: at + 23, y, class: "fl-stack-now" }, `${words[key]}${revealed ? ` ${ctx.number(now[key])}` : ""}`);
    at += 23 + widthOf(`${words[key]} 000`) + 9;
  }
  const [left] = ctx.x.range;
  const name = (key, top, down, text) => mark(g, "text", key, ctx.narrow
    ? { x: left, y: top - 4, "text-anchor": "start", class: "fl-soft fl-answer" }
    : { x: left - 8, y: top + down, "text-anchor": "end", class: "fl-soft" }, text);
  mark(g, "text", "unit", { x: 0, y: ctx.narrow ? rows.load[0] - 5 : (rows.load[0] + rows.load[1]) / 2 + 4, class: "fl-soft" }, words.per_second);
  name("queue", rows.queue[0], 16, revealed ? `${words.queue} ${ctx.number(lane.queue[second])}` : words.queue);
  const breakers = lane.breaker && rows.breakers !== null;
  name("counted", rows.counted, 8, breakers ? words.failures : "");
  name("open", rows.breakers, 15, breakers ? (revealed ? ctx.say(words.open_now, { n: lane.open[second] }) : words.breakers) : "");
}

export const picture = {
  height: (_width, view, ctx) => layoutOf(view, ctx).bottom + 2,
  left: (_width, ctx) => (ctx.narrow ? 34 : 100),
  cursor: (view, ctx) => [layoutOf(view, ctx).trouble + TROUBLE_PX, ctx.height - 2],

  draw(view, ctx) {
    const usual = view.capacity[0][1];
    const highest = Math.max(...view.lanes.flatMap((lane) => lane.first.map((n, i) => n + lane.retries[i])), usual * 1.5);
    const loadMax = Math.min(highest * 1.04, usual * LOAD_MAX_FACTOR);
    drawFrames(view, ctx);
    drawTrouble(view, ctx);
    const [left, right] = ctx.x.range;
    view.lanes.forEach((lane, i) => {
      const rows = rowsOf(view, ctx, i);
      const g = mark(ctx.svg, "g", `lane-${lane.name}`, { class: "fl-answer" });
      drawLoad(g, view, ctx, lane, loadMax, rows.load);
      drawQueue(mark(g, "g", "queue"), view, ctx, lane, rows.queue);
      drawBreakers(mark(g, "g", "breakers"), view, ctx, lane, rows);
      cover(ctx, { x: left, y: rows.load[0], width: right - left, height: rows.bottom - rows.load[0], key: `cover-${lane.name}` });
    });
  },

  tick(view, ctx) {
    view.lanes.forEach((_lane, i) => showNames(view, ctx, i));
  },
};

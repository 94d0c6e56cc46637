// The bulkhead picture: every thread of two designs, now and over time, their idle time, and the Erlang B formula.

import { drawShape } from "../kit/_cluster/view.js";
import {
  axisX, axisY, clamp, draggable, draggableStretch, fitting, hatch, line, mark, marks, paragraph, round, scale, shapes, ticks, widthOf,
} from "../kit/drawing.js";

const RUN = { height: 414, band: 22, lanes: 32, surge: 18, head: 20, between: 4, strip: 17, gap: 8, apart: 14, name: 15 };
// On a phone, each band has its label above it, and a design's heading takes two lines.
const NARROW = { ...RUN, height: 500, lanes: 50, surge: 36, head: 38 };
const LABEL_PX = 18;
const KINDS = ["api", "reports", "admin", "hung"];
const TEXTURE = { reports: { gap: 5, angle: 45 }, admin: { gap: 4, angle: 0 }, hung: { gap: 5, angle: -45 } };
const LOSS_STEP_S = 0.5;

const rectangle = (x, y, width, height) => `M${round(x)} ${round(y)}h${round(width)}v${round(height)}h${round(-width)}z`;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const kindOf = (pool) => (pool.classes.length === 1 ? KINDS[pool.classes[0]] : "mixed");

// A filled path of one kind of work: its colour, and its texture on top.
function textured(ctx, parent, key, kind, d) {
  mark(parent, "path", key, { d, class: `fl-bulkhead-${kind}` });
  if (TEXTURE[kind]) mark(parent, "path", `${key}-texture`, { d, fill: hatch(ctx, `bulkhead-${kind}`, TEXTURE[kind]) });
}

// ---- where things stand

function framesOf(view, ctx) {
  const { lanes, surge, head } = ctx.narrow ? NARROW : RUN;
  const top = lanes + (view.surge.length ? surge : 0);
  const each = (ctx.height - top - RUN.apart * (view.shown.length - 1)) / view.shown.length;
  return view.shown.map((key, i) => {
    const lane = view.lanes.find((one) => one.key === key);
    const rows = top + i * (each + RUN.apart) + head;
    const waiting = rows + each - head - 2 * RUN.strip - RUN.gap;
    return { lane, title: rows - 7, rows, waiting, lost: waiting + RUN.strip + RUN.gap, blocks: blocksOf(lane.pools, rows, waiting - rows - RUN.gap) };
  });
}

// The rows of each pool: as high as it has threads, but none so low that its name does not fit.
function blocksOf(pools, top, height) {
  const room = height - RUN.between * (pools.length - 1);
  const least = Math.min(RUN.name, room / pools.length);
  const small = pools.filter((p) => (p.threads / sum(pools.map((one) => one.threads))) * room < least);
  const others = sum(pools.filter((p) => !small.includes(p)).map((p) => p.threads));
  let y = top;
  return pools.map((pool) => {
    const own = small.includes(pool) ? least : (pool.threads / others) * (room - least * small.length);
    const block = { top: y, height: own, row: own / pool.threads };
    y += own + RUN.between;
    return block;
  });
}

// ---- the threads

// Thread 0 is at the bottom: a pool fills like a ship's compartment.
function barsPath(lines, block, x) {
  const height = block.row > 3 ? block.row - 1 : block.row;
  let d = "";
  for (const [slot, ...steps] of lines) {
    const y = block.top + block.height - (slot + 1) * block.row;
    let at = 0;
    for (let i = 0; i < steps.length; i += 2) {
      at += steps[i];
      d += rectangle(x(at / 100), y, Math.max(0.7, x(steps[i + 1] / 100) - x(0)), height);
      at += steps[i + 1];
    }
  }
  return d;
}

function drawDesign(ctx, g, frame, most) {
  const { view, x } = ctx;
  const { lane } = frame;
  const [left, right] = x.range;
  marks(g, "pools", lane.pools, (_pool, i) => i, (node, pool, i) => {
    const { top, height } = frame.blocks[i];
    mark(node, "rect", "slots", { x: left, y: round(top), width: right - left, height: round(height), class: "fl-bulkhead-slots" });
    const answer = mark(node, "g", "bars", { class: "fl-answer" });
    KINDS.forEach((kind, k) => textured(ctx, answer, kind, kind, barsPath(pool.bars[k] ?? [], frame.blocks[i], x)));
  });
  drawStrip(ctx, g, "waiting", frame.waiting, most.waiting, lane.pools.map((p) => [kindOf(p), p.waiting.slice(0, -1)]), view.step_s);
  drawStrip(ctx, g, "lost", frame.lost, most.lost, lossRates(view, lane).map((rates, i) => [KINDS[i], rates]), LOSS_STEP_S);
}

// ---- the strips under them: bars on top of each other; `layers` are [kind, counts], a count for each `step` seconds

function drawStrip(ctx, parent, key, top, most, layers, step) {
  const { x } = ctx;
  const [left, right] = x.range;
  const y = scale(0, most, top + RUN.strip, top);
  const g = mark(parent, "g", key);
  mark(g, "path", "base", { d: `M${left} ${top + RUN.strip}H${right}`, class: "fl-bulkhead-base" });
  mark(g, "path", "most", { d: `M${left} ${top}H${right}`, class: "fl-bulkhead-most" });
  const answer = mark(g, "g", "bars", { class: "fl-answer" });
  const heights = [];
  const paths = Object.fromEntries([...KINDS, "mixed"].map((kind) => [kind, ""]));
  for (const [kind, counts] of layers) {
    counts.forEach((n, i) => {
      if (!n) return;
      const below = heights[i] ?? 0;
      heights[i] = below + n;
      paths[kind] += rectangle(x(i * step), y(below + n), x(step) - x(0), y(below) - y(below + n));
    });
  }
  for (const [kind, d] of Object.entries(paths)) textured(ctx, answer, kind, kind, d);
  mark(answer, "text", "scale", { x: left + 3, y: top + 10, class: "fl-soft fl-halo" }, ctx.number(most));
}

function lossRates(view, lane) {
  const each = Math.round(LOSS_STEP_S / view.step_s);
  return lane.lost.map((counts) => Array.from({ length: Math.ceil(counts.length / each) }, (_, i) => sum(counts.slice(i * each, (i + 1) * each)) / LOSS_STEP_S));
}

// A scale's end that is easy to read, and the same in both designs.
function roundUp(layers) {
  const value = Math.max(10, ...layers.flatMap((one) => one[0].map((_, i) => sum(one.map((counts) => counts[i])))));
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((m) => m * power).find((v) => v >= value) ?? value;
}

// ---- the trouble: hang and surge

function drawTrouble(view, ctx) {
  const { words, params, x } = ctx;
  const seconds = (n) => ctx.say(words.seconds, { n: ctx.number(n) });
  const label = ctx.narrow ? LABEL_PX : 0;
  drawBand(ctx, "surge", view.surge, RUN.band + 4 + 2 * label, RUN.surge - 4, words.surge);
  const hang = [params.hang_start_s, params.hang_start_s + params.hang_s];
  drawBand(ctx, "hung", hang, label, RUN.band, `${words.hang}: ${seconds(params.hang_s)}`);
  const ends = [...view.surge, ...(params.hang_s ? hang : [])].filter((t) => t <= x.domain[1]);
  mark(ctx.svg, "path", "ends", { d: ends.map((t) => `M${round(x(t))} ${label + RUN.band}V${ctx.height}`).join(""), class: "fl-bulkhead-ends" });
  draggableStretch(ctx, "handles", { from: "hang_start_s", length: "hang_s", y: label + RUN.band / 2, height: 26, labels: [words.hang_start, words.hang_end], text: seconds });
}

// A band with its name in it, or beside it where it is too short.
function drawBand(ctx, kind, [from = 0, to = 0], top, height, word) {
  const { x } = ctx;
  const [start, end] = [x(from), x(Math.min(to, x.domain[1]))];
  const room = widthOf(word, 600) + 24;
  const middle = clamp((start + end) / 2, room / 2, ctx.width - room / 2);
  const [at, anchor] = ctx.narrow || end - start > room ? [middle, "middle"] : end + room + 8 < x.range[1] ? [end + 24, "start"] : [start - 24, "end"];
  const g = mark(ctx.svg, "g", kind, { display: kind === "surge" && to <= from ? "none" : null });
  textured(ctx, g, "band", kind, rectangle(start, top, end - start, height));
  mark(g, "text", "word", { x: round(at), y: ctx.narrow ? top - 6 : top + height / 2 + 4, "text-anchor": anchor, class: "fl-strong fl-halo" }, word);
}

// ---- names carry what is so at the cursor; under that of a pool for several kinds of work stands what each of them has

function showPool(ctx, g, pool, block, at) {
  const { words, x } = ctx;
  const right = x.range[0] - 8;
  const each = pool.busy.map((counts) => counts[at]);
  const kinds = pool.classes.length > 1 && block.height >= RUN.name * (pool.classes.length + 1) ? pool.classes : [];
  const first = block.top + block.height / 2 + 4 - (kinds.length * RUN.name) / 2;
  const count = ` ${sum(each)}/${pool.threads}`;
  mark(g, "text", "name", { x: right, y: round(first), "text-anchor": "end" }, fitting(pool.name, right - widthOf(count)) + count);
  marks(g, "kinds", kinds, (kind) => kind, (node, kind, i) => {
    const y = round(first + (i + 1) * RUN.name);
    const text = `${words.classes[kind]} ${each[i]}`;
    textured(ctx, node, "sign", KINDS[kind], rectangle(right - widthOf(text) - 14, y - 9, 9, 9));
    mark(node, "text", "word", { x: right, y, "text-anchor": "end", class: "fl-soft" }, text);
  });
}

function showDesign(view, ctx, g, { lane, blocks, title, waiting: waitingAt, lost: lostAt }) {
  const { words } = ctx;
  const at = Math.min(lane.pools[0].waiting.length - 1, Math.floor(ctx.time / view.step_s + 1e-9));
  marks(g, "names", lane.pools, (_pool, i) => i, (node, pool, i) => showPool(ctx, node, pool, blocks[i], at));
  const rate = Math.min(Math.floor(ctx.time / LOSS_STEP_S), lossRates(view, lane)[0].length - 1);
  const strips = [
    ["waiting", words.waiting, waitingAt, ctx.number(sum(lane.pools.map((pool) => pool.waiting[at])))],
    ["lost", words.lost, lostAt, ctx.say(words.per_second, { n: ctx.number(sum(lossRates(view, lane).map((rates) => rates[rate]))) })],
  ];
  for (const [key, word, top, n] of strips) {
    mark(g, "text", key, { x: ctx.x.range[0] - 8, y: top + RUN.strip / 2 + 5, "text-anchor": "end", class: "fl-soft" }, `${word} ${n}`);
  }
  const [lost, all] = lane.api.map((n) => ctx.number(n));
  const verdict = `${lane.api[0] ? "⚠" : "✓"} ${ctx.say(words.api_lost, { lost, all })}`;
  const end = { y: title, "text-anchor": "end" };
  mark(g, "text", "title", { x: 0, y: title - (ctx.narrow ? LABEL_PX : 0), class: `fl-strong${ctx.narrow ? " fl-halo" : ""}` }, lane.name);
  mark(g, "text", "verdict", { x: ctx.x.range[1], ...end, class: `fl-strong fl-halo fl-bulkhead-above fl-answer ${lane.api[0] ? "fl-wrong" : "fl-good"}` }, verdict);
}

const run = {
  height: (_width, _view, ctx) => (ctx.narrow ? NARROW : RUN).height,
  cursor: (_view, ctx) => [ctx.frames[0].rows, ctx.height],

  draw(view, ctx) {
    const most = {
      waiting: roundUp(view.lanes.map((lane) => lane.pools.map((pool) => pool.waiting))),
      lost: roundUp(view.lanes.map((lane) => lossRates(view, lane))),
    };
    ctx.frames = framesOf(view, ctx);
    marks(ctx.svg, "designs", ctx.frames, (_frame, i) => i, (g, frame) => drawDesign(ctx, g, frame, most));
    drawTrouble(view, ctx);
    mark(ctx.svg, "line", "time-cursor");  // made now, so that the words which follow lie over it
  },

  tick(view, ctx) {
    marks(ctx.svg, "now", ctx.frames, (_frame, i) => i, (g, frame) => showDesign(view, ctx, g, frame));
  },
};

// ---- the pools at one moment, with a square for each thread

function gridOf(width, view, ctx) {
  const lanes = view.lanes.filter((lane) => view.shown.includes(lane.key)).reverse();
  const columns = Math.max(ctx.narrow ? 20 : 10, Math.ceil(Math.sqrt(view.lanes.at(-1).pools[0].threads)));
  const room = ctx.narrow ? width - 12 : width / 2 - 150;
  const cell = Math.min(ctx.narrow ? 14 : 28, room / columns);
  let y = 36;
  return lanes.map((lane, i) => {
    const top = ctx.narrow ? y : 36;
    y = top + 44;
    const boxes = lane.pools.map((pool) => {
      const box = { pool, top: y + (ctx.narrow ? 22 : 10), height: Math.ceil(pool.threads / columns) * cell };
      y = box.top + box.height + (ctx.narrow ? 6 : 14);
      return box;
    });
    return { lane, boxes, columns, cell, top, bottom: y, left: ctx.narrow ? 6 : 6 + i * width / 2 };
  });
}

function showThreads(g, ctx, { lane, columns, cell, left }, { pool, top, height }, at, down) {
  const { words } = ctx;
  const holders = pool.classes.flatMap((kind, i) => Array(pool.busy[i][at]).fill(KINDS[kind])).reverse();
  const squares = Array.from({ length: pool.threads }, (_, n) => rectangle(left + (n % columns) * cell + cell / 4, top + Math.floor(n / columns) * cell + cell / 4, cell / 2, cell / 2));
  const spot = holders.length >= pool.threads ? `full-${lane.key}` : null;
  mark(g, "rect", "wall", { x: left - 2, y: top - 2, width: Math.min(columns, pool.threads) * cell + 4, height: height + 4, rx: 7, class: "fl-bulkhead-wall", "data-spot": spot });
  const hueOf = (kind) => `fl-hue-${{ api: 1, reports: down ? "failed" : 0 }[kind] ?? 0}`;
  for (const kind of ["slots", ...KINDS]) {
    const d = squares.filter((_square, n) => (holders[n] ?? "slots") === kind).join("");
    mark(g, "path", kind, { d, "stroke-width": round(cell / 3), class: `fl-bulkhead-square ${kind === "slots" ? "" : hueOf(kind)}` });
  }
  const nameOf = (kind) => (down && KINDS[kind] === "reports" ? words.stuck : words.classes[kind]);
  const labels = pool.classes.map((kind, i) => [KINDS[kind], `${nameOf(kind)}: ${pool.busy[i][at]}`]).filter(([kind], i) => kind !== "admin" || i === 0);
  if (pool.waiting[at]) labels.push(["queue", `${words.waiting}: ${pool.waiting[at]}`]);
  let [x, y] = ctx.narrow ? [left, top - 8] : [left + columns * cell + 12, top + 14];
  marks(g, "labels", labels, ([kind]) => kind, (one, [kind, text]) => {
    mark(one, "text", "text", { x, y, class: `fl-node-title ${hueOf(kind)}`, "data-workload": kind }, text);
    if (ctx.narrow) x += widthOf(text, 600, 13) + 10;
    else y += 20;
  });
  const queue = Array.from({ length: ctx.narrow ? 0 : pool.waiting[at] }, (_, n) => [x + 3 + (n % 17) * 7, y - 10 + Math.floor(n / 17) * 7]);
  mark(g, "path", "queue", { d: shapes("dot", queue.filter(([, py]) => py < top + height + 12), 2.6), class: "fl-bulkhead-mixed" });
}

const snapshot = {
  height: (width, view, ctx) => Math.max(...gridOf(width, view, ctx).map((grid) => grid.bottom)) + 4,
  cursor: false,

  tick(view, ctx) {
    const { words, params } = ctx;
    const before = params.hang_s ? params.hang_start_s / 2 : 0;  // without a hang, any load would answer the question
    const time = ctx.revealed ? ctx.time : before;
    const at = Math.floor(time / view.step_s + 1e-9);
    const down = time >= params.hang_start_s && time < params.hang_start_s + params.hang_s;
    drawShape(mark(ctx.svg, "g", "database", { transform: "translate(20 18)", "data-spot": "database" }), { shape: "database", hue: 1, down }, 12);
    const state = down ? `${words.hang}: ${ctx.say(words.seconds, { n: ctx.number(time - params.hang_start_s) })}` : words.database;
    mark(ctx.svg, "text", "state", { x: 42, y: 22, class: `fl-node-title ${down ? "fl-wrong" : ""}` }, state);
    marks(ctx.svg, "designs", gridOf(ctx.width, view, ctx), ({ lane }) => lane.key, (g, grid) => {
      const { lane, left, top } = grid;
      const lost = sum(lane.lost[0].slice(0, at));
      const after = lane.first_lost_s - params.hang_start_s;
      const errors = lost && down && after >= 0 && ctx.asked() === "main" ? words.fails_after : words.so_far;
      mark(g, "text", "name", { x: left, y: top + 20, class: "fl-big" }, `${lane.name}: ${ctx.say(words.size, { n: sum(lane.pools.map((pool) => pool.threads)) })}`);
      mark(g, "text", "errors", { x: left, y: top + 40, class: `fl-big fl-answer ${lost ? "fl-wrong" : "fl-good"}` }, ctx.say(errors, { lost: ctx.number(lost), n: ctx.number(after, 1) }));
      marks(g, "pools", grid.boxes, (_box, i) => i, (one, box) => showThreads(one, ctx, grid, box, at, down));
    });
  },
};

// ---- the price: idle threads

const IDLE = { wide: [112, 190], narrow: [84, 116], row: 36, bar: 16 };

const idleRows = (view) => view.lanes.flatMap((lane) => [{ lane }, ...lane.pools.map((pool) => ({ pool }))]);

const idle = {
  height: (_width, view, ctx) => (ctx.narrow ? Math.min(RUN.height, 64 + idleRows(view).length * IDLE.row) : RUN.height),
  cursor: false,

  draw(view, ctx) {
    const { words, width } = ctx;
    const [left, right] = ctx.narrow ? IDLE.narrow : IDLE.wide;
    const keyLeft = ctx.narrow ? 0 : left;
    const rows = idleRows(view);
    const step = Math.min(IDLE.row, (RUN.height - 60) / rows.length);
    const x = scale(0, Math.max(...rows.map(({ pool }) => (pool ? Math.max(pool.threads, Math.min(pool.enough, 100)) : 0))), left, width - right);
    mark(ctx.svg, "text", "title", { x: keyLeft, y: 12, class: "fl-soft" }, words.busy);
    mark(ctx.svg, "text", "seconds", { x: width, y: 12, "text-anchor": "end", class: "fl-soft" }, words.idle_seconds);
    marks(ctx.svg, "rows", rows, (_row, i) => i, (g, { lane, pool }, i) => {
      const y = round(24 + i * step);
      const seconds = lane ? sum(lane.pools.map((one) => one.idle_thread_s)) : pool.idle_thread_s;
      mark(g, "text", "name", { x: lane ? 0 : left - 8, y: y + 13, "text-anchor": lane ? "start" : "end", class: lane ? "fl-strong" : null }, lane ? lane.name : fitting(pool.name, left - 12));
      mark(g, "text", "idle", { x: width, y: y + 13, "text-anchor": "end", class: lane ? "fl-strong" : null }, ctx.number(seconds));
      marks(g, "bar", pool ? [pool] : [], kindOf, (bar, { threads, busy_mean: busy, enough }) => {
        const needed = round(x(Math.min(enough, x.domain[1])));
        mark(bar, "rect", "all", { x: left, y, width: round(x(threads) - left), height: IDLE.bar, class: "fl-bulkhead-threads" });
        textured(ctx, bar, "busy", kindOf(pool), rectangle(left, y, x(busy) - left, IDLE.bar));
        mark(bar, "path", "enough", { d: `M${needed} ${y - 3}v22`, class: "fl-bulkhead-enough" });
        mark(bar, "text", "count", { x: round(Math.max(x(threads), needed)) + 8, y: y + 13, class: "fl-soft" }, ctx.say(words.idle, { busy: ctx.number(busy, 1), threads }));
      });
    });
    const under = 24 + rows.length * step + 14;
    mark(ctx.svg, "path", "enough-mark", { d: `M${keyLeft + 1} ${under - 14}v18`, class: "fl-bulkhead-enough" });
    paragraph(ctx.svg, "enough-word", words.enough, { x: keyLeft + 10, y: under, width: width - keyLeft - 10, className: "fl-soft" });
  },
};

// ---- Erlang's formula, beside what pools without a queue rejected

const ERLANG = { left: 36, top: 34 };
// On a phone, the table goes under the chart, so each curve is labeled with its pool size.
const erlangOf = (ctx) => (ctx.narrow ? { right: 42, bottom: 254, table: 314 } : { right: 226, bottom: 350, table: 12 });

const erlang = {
  height: RUN.height,
  cursor: false,

  draw(view, ctx) {
    const { words, width, svg } = ctx;
    const { curves, loads, load } = view.erlang;
    const { right, bottom } = erlangOf(ctx);
    const x = scale(0, loads.at(-1), ERLANG.left, width - right);
    const most = Math.ceil(Math.max(...curves.flatMap((c) => [...c.blocked, c.measured])) / 10) * 10;
    const y = scale(0, most, bottom, ERLANG.top);
    mark(svg, "text", "title", { x: 0, y: 12, class: "fl-strong" }, words.erlang_title);
    axisX(svg, "x", x, { y: bottom, label: words.erlang_x, values: [0, 20, 40, 60, 80, 100, 120] });
    axisY(svg, "y", y, { x: ERLANG.left, values: ticks(0, most, 4), grid: x.range[1] - ERLANG.left });
    drawCurves(ctx, curves, loads, { x, y, at: round(x(load)) });
    const wanted = ctx.params.load_percent;
    const knob = mark(svg, "g", "load", { transform: `translate(${round(x(wanted))} 0)` });
    knob.flClass = "fl-handle";
    mark(knob, "rect", "target", { x: -11, y: ERLANG.top, width: 22, height: bottom - ERLANG.top, class: "fl-target" });
    mark(knob, "path", "line", { d: `M0 ${ERLANG.top}V${bottom}`, class: "fl-bulkhead-load" });
    mark(knob, "path", "knob", { d: shapes("dot", [[0, ERLANG.top]], 7), class: "fl-grip" });
    const { min, max, step } = ctx.spec.controls.find((c) => c.name === "load_percent");
    const set = (value) => { ctx.set("load_percent", value); ctx.redraw(); };
    draggable(knob, { label: words.load, value: wanted, min, max, step, text: ctx.say(words.percent, { n: wanted }), at: (px) => x.invert(px), set });
  },
};

function drawCurves(ctx, curves, loads, { x, y, at }) {
  const { words, svg, width } = ctx;
  const right = x.range[1];
  const { table } = erlangOf(ctx);
  const columns = [[words.threads, width - 164], [words.formula, width - 100], [words.measured, width]];
  marks(svg, "columns", columns, (_column, i) => i, (g, [word, place]) => mark(g, "text", "word", { x: place, y: table, "text-anchor": "end", class: "fl-soft" }, word));
  let last = ERLANG.top - 5;
  marks(svg, "curves", curves, (_curve, i) => i, (g, { blocked, slots, formula, measured, give_or_take: sure }, i) => {
    const end = y(blocked.at(-1));
    last = Math.max(end + 4, last + 17);  // the names stand beside their curves, but never on one another
    const texts = [ctx.number(slots), ctx.say(words.percent, { n: ctx.number(formula, 1, true) }), ctx.say(words.give_or_take, { n: ctx.number(measured, 1, true), d: ctx.number(sure, 1, true) })];
    mark(g, "path", "curve", { d: line(blocked.map((b, k) => [x(loads[k]), y(b)])), class: `fl-bulkhead-curve fl-bulkhead-curve-${i}` });
    mark(g, "path", "leader", { d: `M${right + 2} ${round(end)}L${right + 14} ${round(last - 4)}`, class: "fl-bulkhead-leader" });
    mark(g, "text", "slots", { x: right + 17, y: last }, ctx.narrow ? texts[0] : "");
    texts.forEach((text, k) => mark(g, "text", `text${k}`, { x: columns[k][1], y: ctx.narrow ? table + 18 * (i + 1) : last, "text-anchor": "end", class: k === 2 ? "fl-strong" : null }, text));
    mark(g, "path", "sure", { d: `M${at} ${round(y(Math.max(0, measured - sure)))}V${round(y(measured + sure))}`, class: "fl-bulkhead-sure" });
    mark(g, "path", "point", { d: shapes("diamond", [[at, y(measured)]], 5), class: "fl-bulkhead-point" });
  });
  mark(svg, "path", "point-key", { d: shapes("diamond", [[width - widthOf(words.measured) - 12, table - 4]], 4.5), class: "fl-bulkhead-point" });
}

export const picture = { views: { pools: snapshot, run, idle, erlang } };

// The bulkhead picture: every thread of two designs, their idle time, and the Erlang B formula.

import { callout } from "../kit/_callout.js";
import { drawLoss, drawShape } from "../kit/_cluster/view.js";
import {
  axisX, axisY, draggable, draggableStretch, fitting, line, mark, marks, paragraph, round, scale, shapes, ticks, widthOf,
} from "../kit/drawing.js";

const CHART_PX = 414;
const BAND_PX = 44;
const POOL_X = 132;
const HOURGLASS = "M-6 -8h12l-12 16h12z";
const KINDS = ["api", "reports", "admin"];
const HUES = [1, 2, 0].map((hue) => `fl-bulkhead-solid fl-hue-${hue}`);  // in the order of KINDS

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

// Under Explore, the hang and the traffic spike lie along the time axis.
function drawTrouble(view, ctx) {
  const { words, params, x } = ctx;
  const seconds = (n) => ctx.say(words.seconds, { n: ctx.number(n) });
  const g = mark(ctx.svg, "g", "handles", { display: ctx.simple && "none" });
  const bands = [[1, `${words.hang}: ${seconds(params.hang_s)}`, params.hang_start_s, params.hang_start_s + params.hang_s]];
  if (view.surge.length) bands.push([0, words.surge, ...view.surge]);
  marks(g, "bands", bands, ([kind]) => kind, (band, [kind, text, from, to], i) => {
    const y = ctx.height - 22 - i * BAND_PX;
    mark(band, "rect", "band", { x: x(from), y, width: x(Math.min(to, x.domain[1])) - x(from), height: 18, opacity: 0.35, class: HUES[kind] });
    mark(band, "text", "name", { x: Math.min(x(from), ctx.width - widthOf(text, 600)), y: y - 8, class: "fl-strong" }, text);
  });
  draggableStretch(ctx, "handles", { from: "hang_start_s", length: "hang_s", y: ctx.height - 13, height: 22, labels: [words.hang_start, words.hang_end], text: seconds });
}

// ---- the pools at one moment, with a square for each thread

// A card for each design. Reports come last.
function cardsOf(room, view, { narrow, simple }) {
  const lanes = view.lanes.filter((lane) => view.shown.includes(lane.key)).reverse();
  const width = narrow ? room - 2 : room / 2 - 8;
  const columns = Math.max(10, Math.ceil(Math.sqrt(view.lanes.at(-1).pools[0].threads)));
  const cell = Math.min(narrow ? 14 : simple ? 25 : 21, (width - POOL_X - 24) / columns);
  let bottom = -61;
  return lanes.map((lane, i) => {
    const top = narrow ? bottom + 62 : 1;
    bottom = top + (narrow ? 58 : 64);
    const boxes = lane.pools.toSorted((a, b) => a.classes.includes(1) - b.classes.includes(1)).map((pool) => {
      const box = { pool, y: bottom, height: Math.max(32 * pool.classes.length - 8, Math.ceil(pool.threads / columns) * cell + 6) };
      bottom += box.height + 8;
      return box;
    });
    return { lane, boxes, columns, cell, top, bottom, width, left: narrow ? 1 : 1 + i * (width + 14) };
  });
}

// A pool: its workloads, its queue, and its threads.
function showThreads(g, ctx, { lane, columns, cell, left }, { pool, y, height }, { at, down }) {
  const [api, reports, admin] = HUES.map((hue, kind) => Array(pool.busy[pool.classes.indexOf(kind)]?.[at] ?? 0).fill(hue));
  const free = Array(Math.max(0, pool.threads - api.length - reports.length - admin.length)).fill("fl-bulkhead-free");
  const x = left + POOL_X;
  const top = y + (height - Math.ceil(pool.threads / columns) * cell) / 2;
  const rate = (kind) => ctx.params[`${KINDS[kind]}_rate`];
  mark(g, "rect", "wall", { x, y, width: columns * cell + 6, height, rx: 7, class: "fl-bulkhead-wall" });
  marks(g, "threads", [...api, ...admin, ...free, ...reports], (_look, n) => n, (one, look, n) => {
    const square = { x: round(x + 3 + (n % columns + 0.08) * cell), y: round(top + (Math.floor(n / columns) + 0.08) * cell), width: 0.84 * cell, height: 0.84 * cell, rx: cell / 5 };
    mark(one, "rect", "thread", { ...square, class: look });
    const center = `translate(${square.x + 0.42 * cell} ${square.y + 0.42 * cell}) scale(${cell / (ctx.narrow ? 32 : 44)})`;
    mark(one, "path", "stuck", { d: down && look === HUES[1] ? HOURGLASS : "", transform: center, fill: "var(--fl-card)", opacity: 0.7 });
  });
  marks(g, "inlets", [0, 2, 1].filter((kind) => pool.classes.includes(kind)), String, (inlet, kind, i) => {
    const level = y + (i + 0.5) * height / pool.classes.length;
    const count = ctx.simple ? ctx.say(ctx.words.rate, { n: ctx.number(rate(kind), 1) }) : pool.busy[pool.classes.indexOf(kind)][at];
    const rejected = lane.lost[kind].slice(Math.max(0, at - 10), at).some(Boolean);
    // Six dots are a full queue, which the workloads share in proportion to their rates.
    const queued = Math.round(pool.waiting[at] * rate(kind) / sum(pool.classes.map(rate)));
    const dots = Array.from({ length: Math.ceil(6 * queued / (pool.queue || 1)) }, (_, n) => [x - 20 - 12 * n, level + 8]);
    mark(inlet, "text", "name", { x: left + 16, y: level - 5, class: `fl-node-title ${HUES[kind]}` }, `${ctx.words.classes[kind]} ${count}`);
    mark(inlet, "path", "arrow", { d: `M${left + 16} ${level + 8}H${x - 4}m-6 -5l6 5l-6 5`, class: "fl-bulkhead-wall" });
    mark(inlet, "path", "queue", { d: shapes("dot", dots, 5), class: HUES[kind] });
    marks(inlet, "rejected", rejected ? [kind] : [], String, (one) => drawLoss(one, "loss", left + 24, level + 8, 8));
  });
}

const sceneHeight = (width, view, ctx) => Math.max(...cardsOf(width, view, ctx).map((card) => Math.ceil(card.bottom))) + (ctx.narrow ? 57 : 80);

const snapshot = {
  height: (width, view, ctx) => sceneHeight(width, view, ctx) + (ctx.simple ? 0 : 2 * BAND_PX),
  draw: drawTrouble,
  cursor: false,

  tick(view, ctx) {
    const { svg, words, params, narrow } = ctx;
    const height = sceneHeight(ctx.width, view, ctx);
    const before = params.hang_s ? Math.max(0, params.hang_start_s - 1) : 0;  // without a hang, any load would answer the question
    const time = ctx.revealed ? Math.max(ctx.time, ctx.simple ? before : 0) : before;
    const at = Math.floor(time / view.step_s + 1e-9);
    const down = time >= params.hang_start_s && time < params.hang_start_s + params.hang_s;
    const cards = cardsOf(ctx.width, view, ctx);
    const state = down ? `${words.hang}: ${ctx.say(words.seconds, { n: ctx.number(time - params.hang_start_s) })}` : words.database;
    marks(svg, "designs", cards.toReversed(), ({ lane }) => lane.key, (g, card) => {
      const { lane, left, top, width, bottom, boxes } = card;
      const [lost, x] = [sum(lane.lost[0].slice(0, at)), left + POOL_X + card.columns * card.cell / 2];
      const roomy = Math.max(...cards.map((one) => widthOf(one.lane.name, 600, 15))) + widthOf(ctx.say(words.so_far, { lost: "000" }), 700, 24) + 56 < width && !narrow;
      const heading = width < 320 ? "fl-strong" : width < 360 ? "fl-node-title" : "fl-big";
      const [edge, floor] = [left + POOL_X + card.columns * card.cell + 6, narrow ? bottom + 56 : height - 1];
      const hub = narrow ? left + width - 28 : edge - 18;
      mark(g, "rect", "card", { x: left, y: top, width, height: floor - top, rx: 12, class: "fl-card" });
      mark(g, "text", "name", { x: left + 16, y: top + 28, class: heading }, lane.name);
      mark(g, "path", "link", { d: `${hub > edge ? `M${edge} ${bottom - 22}H${hub}` : `M${hub} ${bottom - 8}`}V${floor - 28}`, class: "fl-bulkhead-wall fl-hue-2" });
      const database = mark(g, "g", "database", { transform: `translate(${hub} ${floor - 28})` });
      drawShape(database, { shape: "database", hue: 2 }, 18);
      mark(database, "path", "hourglass", { d: down ? HOURGLASS : "", transform: "translate(0 5)", class: "fl-bulkhead-solid fl-hue-2" });
      mark(database, "text", "state", { x: -29, y: narrow ? 17 : 8, "text-anchor": "end", class: width < 360 ? "fl-node-title" : "fl-big" }, state);
      mark(g, "text", "errors", { x: left + width - 16, y: top + 28, "text-anchor": "end", class: `${ctx.step?.final && roomy ? "fl-huge" : heading} fl-answer ${lost ? "fl-wrong" : "fl-good"}` }, ctx.say(words.so_far, { lost: ctx.number(lost) }));
      const full = boxes.every(({ pool }) => pool.queue && pool.waiting[at] >= pool.queue);
      const queue = ctx.simple ? words[full ? "full" : "waiting"] : `${words.waiting}: ${sum(lane.pools.map((pool) => pool.waiting[at]))}`;
      const sizes = boxes.map(({ pool }) => pool.threads);
      const terms = width < 300 && sizes.length > 1 ? sizes : sizes.with(-1, ctx.say(words.size, { n: sizes.at(-1) }));
      mark(g, "text", "queue", { x: left + POOL_X - 6, y: boxes[0].y - 8, "text-anchor": "end", class: `fl-node-title ${full ? "fl-wrong" : "fl-soft"}` }, queue);
      mark(g, "text", "size", { x: x + 6, y: boxes[0].y - 8, "text-anchor": "middle", class: "fl-node-title fl-soft" }, terms.join(width < 380 ? "+" : " + "));
      marks(g, "pools", boxes, (_box, i) => i, (one, box) => showThreads(one, ctx, card, box, { at, down }));
      callout(ctx, g, "callout", ctx.arrived && ctx.step?.lane === lane.key && ctx.step.says, { x: narrow ? width / 2 - 6 : x - 24, y: bottom - 8, side: "below" });
    });
  },
};

// ---- the price: idle threads

const IDLE = { wide: [112, 190], narrow: [84, 116], row: 36, bar: 16 };

const idleRows = (view) => view.lanes.flatMap((lane) => [{ lane }, ...lane.pools.map((pool) => ({ pool }))]);

const idle = {
  height: (_width, view, ctx) => (ctx.narrow ? Math.min(CHART_PX, 64 + idleRows(view).length * IDLE.row) : CHART_PX),
  cursor: false,

  draw(view, ctx) {
    const { words, width } = ctx;
    const [left, right] = ctx.narrow ? IDLE.narrow : IDLE.wide;
    const keyLeft = ctx.narrow ? 0 : left;
    const rows = idleRows(view);
    const step = Math.min(IDLE.row, (CHART_PX - 60) / rows.length);
    const x = scale(0, Math.max(...rows.map(({ pool }) => (pool ? Math.max(pool.threads, Math.min(pool.enough, 100)) : 0))), left, width - right);
    mark(ctx.svg, "text", "title", { x: keyLeft, y: 12, class: "fl-soft" }, words.busy);
    mark(ctx.svg, "text", "seconds", { x: width, y: 12, "text-anchor": "end", class: "fl-soft" }, words.idle_seconds);
    marks(ctx.svg, "rows", rows, (_row, i) => i, (g, { lane, pool }, i) => {
      const y = round(24 + i * step);
      const seconds = lane ? sum(lane.pools.map((one) => one.idle_thread_s)) : pool.idle_thread_s;
      mark(g, "text", "name", { x: lane ? 0 : left - 8, y: y + 13, "text-anchor": lane ? "start" : "end", class: lane ? "fl-strong" : null }, lane ? lane.name : fitting(pool.name, left - 12));
      mark(g, "text", "idle", { x: width, y: y + 13, "text-anchor": "end", class: lane ? "fl-strong" : null }, ctx.number(seconds));
      marks(g, "bar", pool ? [pool] : [], () => "bar", (bar, { threads, busy_mean: busy, enough }) => {
        const needed = round(x(Math.min(enough, x.domain[1])));
        mark(bar, "rect", "all", { x: left, y, width: round(x(threads) - left), height: IDLE.bar, class: "fl-bulkhead-threads" });
        mark(bar, "rect", "busy", { x: left, y, width: round(x(busy) - left), height: IDLE.bar, class: HUES[pool.classes.length === 1 ? pool.classes[0] : 2] });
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
  height: CHART_PX,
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
    mark(g, "path", "curve", { d: line(blocked.map((b, k) => [x(loads[k]), y(b)])), class: "fl-bulkhead-curve" });
    mark(g, "path", "leader", { d: `M${right + 2} ${round(end)}L${right + 14} ${round(last - 4)}`, class: "fl-bulkhead-leader" });
    mark(g, "text", "slots", { x: right + 17, y: last }, ctx.narrow ? texts[0] : "");
    texts.forEach((text, k) => mark(g, "text", `text${k}`, { x: columns[k][1], y: ctx.narrow ? table + 18 * (i + 1) : last, "text-anchor": "end", class: k === 2 ? "fl-strong" : null }, text));
    mark(g, "path", "sure", { d: `M${at} ${round(y(Math.max(0, measured - sure)))}V${round(y(measured + sure))}`, class: "fl-bulkhead-sure" });
    mark(g, "path", "point", { d: shapes("diamond", [[at, y(measured)]], 5), class: "fl-bulkhead-point" });
  });
  mark(svg, "path", "point-key", { d: shapes("diamond", [[width - widthOf(words.measured) - 12, table - 4]], 4.5), class: "fl-bulkhead-point" });
}

export const picture = { views: { pools: snapshot, idle, erlang } };

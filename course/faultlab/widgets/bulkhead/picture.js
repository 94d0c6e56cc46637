// Draws the thread pools of the designs in `view.lanes`: every thread at the cursor, each pool's idle time, and the
// rejection rate that the Erlang B formula predicts (`view.erlang`).

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { centered, dragControl, drawPath, drawRect, groupAt, groupIf, hLine, markEach, markIf,
  measure, rightAligned, secondsText, shownTime, sum, textAt, vLine } from "../kit/shorthands.js";
import { axisX, axisY, draggableStretch, fitting, line, mark, marks, paragraph, round, scale, shapes,
  ticks, widthOf } from "../kit/drawing.js";

const CHART_PX = 414;
const BAND_PX = 44;
const POOL_X = 122;  // within a card
const IDLE = { wide: [112, 190], narrow: [84, 116], top: 24, row: 36, bar: 16 };  // pairs: the bars' side margins
const ERLANG = { left: 36, top: 34 };
const HOURGLASS = "M-6 -8h12l-12 16h12z";
const KINDS = ["api", "reports", "admin"];
const [API, REPORTS, ADMIN] = KINDS.keys();  // the view refers to a workload by its index
const HUES = [1, 2, 0].map((hue) => `fl-bulkhead-solid fl-hue-${hue}`);  // in the order of KINDS

function drawFaults(view, ctx) {
  const { words, params, x } = ctx;
  const seconds = (n) => secondsText(ctx, n);
  const g = groupIf(ctx.svg, "handles", !ctx.simple);
  const bands = [[REPORTS, `${words.hang}: ${seconds(params.hang_s)}`, params.hang_start_s, params.hang_start_s + params.hang_s]];
  if (view.surge.length) bands.push([API, words.surge, ...view.surge]);
  marks(g, "bands", bands, ([kind]) => kind, (band, [kind, text, from, to], i) => {
    const y = ctx.height - 22 - i * BAND_PX;
    drawRect(band, "band", { x: x(from), y, width: x(Math.min(to, x.domain[1])) - x(from), height: 18, opacity: 0.35 }, HUES[kind]);
    textAt(band, "name", [Math.min(x(from), ctx.width - measure.bold(text)), y - 8], text, "fl-strong");
  });
  const labels = [words.hang_start, words.hang_end];
  draggableStretch(ctx, "handles", { from: "hang_start_s", length: "hang_s", y: ctx.height - 13, height: 22, labels, text: seconds });
}

// Lays out a card for each design, with a box for each of its pools. The pool that serves reports comes last.
function layOutCards(room, view, { narrow, simple }) {
  const lanes = view.lanes.filter((lane) => view.shown.includes(lane.key)).reverse();
  const width = narrow ? room - 2 : room / 2 - 8;
  const columns = Math.max(10, Math.ceil(Math.sqrt(view.lanes.at(-1).pools[0].threads)));
  const wideCell = simple ? 25 : 21;
  const cell = Math.min(narrow ? 11 : wideCell, (width - POOL_X - 20) / columns);
  let bottom = -61;  // so that the first stacked card starts at y = 1
  return lanes.map((lane, i) => {
    const top = narrow ? bottom + 62 : 1;
    bottom = top + (narrow || !simple ? 54 : 96);
    const boxes = lane.pools.toSorted((a, b) => a.classes.includes(REPORTS) - b.classes.includes(REPORTS)).map((pool) => {
      const box = { pool, y: bottom, height: Math.max(32 * pool.classes.length - 8, Math.ceil(pool.threads / columns) * cell + 6) };
      bottom += box.height + 8;
      return box;
    });
    return { lane, boxes, columns, cell, top, bottom, width, left: narrow ? 1 : 1 + i * (width + 14) };
  });
}

function drawThreads(g, { columns, cell, left }, { pool, y, height }, sample) {
  const [api, reports, admin] = HUES.map((hue, kind) => Array(pool.busy[pool.classes.indexOf(kind)]?.[sample] ?? 0).fill(hue));
  const free = Array(Math.max(0, pool.threads - api.length - reports.length - admin.length)).fill("fl-bulkhead-free");
  const x = left + POOL_X;
  const top = y + (height - Math.ceil(pool.threads / columns) * cell) / 2;
  drawRect(g, "wall", { x, y, width: columns * cell + 6, height, rx: 7 }, "fl-bulkhead-wall");
  markEach(g, "threads", [...api, ...admin, ...free, ...reports], (group, className, n) => {
    const corner = { x: round(x + 3 + (n % columns + 0.08) * cell), y: round(top + (Math.floor(n / columns) + 0.08) * cell) };
    drawRect(group, "thread", { ...corner, width: 0.84 * cell, height: 0.84 * cell, rx: cell / 5 }, className);
  });
}

// A pool's workloads, above the queue that they share. A full queue is six dots, split in proportion to the rates.
function drawQueue(g, ctx, { lane, left }, { pool, y, height }, sample) {
  const { words, say, simple } = ctx;
  const kinds = [REPORTS, ADMIN, API].filter((kind) => pool.classes.includes(kind));  // the API is next to the queue
  const rate = (kind) => ctx.params[`${KINDS[kind]}_rate`];
  const queueY = y + height / 2 + 8 * kinds.length;
  const end = left + POOL_X;
  marks(g, "names", kinds, String, (group, kind, i) => {
    const count = simple ? say(words.rate, { n: ctx.number(rate(kind), 1) }) : pool.busy[pool.classes.indexOf(kind)][sample];
    textAt(group, "name", [left + 14, queueY - 13 - 17 * (kinds.length - 1 - i)], `${words.classes[kind]} ${count}`, `fl-node-title ${HUES[kind]}`);
  });
  const dotCount = Math.ceil(6 * pool.waiting[sample] / (pool.queue || 1));
  const dots = kinds.flatMap((kind) => Array(Math.round(dotCount * rate(kind) / (sum(kinds.map(rate)) || 1))).fill(kind));
  const rejected = kinds.some((kind) => lane.lost[kind].slice(Math.max(0, sample - 10), sample).some(Boolean));
  drawPath(g, "lane", `M${left + 14} ${queueY - 8}H${end - 12}l9 8l-9 8H${left + 14}z`, "fl-bulkhead-free");
  markEach(g, "dots", dots, (dot, kind, n) => mark(dot, "circle", "dot", { cx: end - 17 - 12 * n, cy: queueY, r: 5, class: HUES[kind] }));
  markIf(g, "rejected", rejected, (group) => drawLoss(group, "loss", left + 22, queueY, 8));
  const state = rejected ? words.full : words.waiting;
  const showsState = simple && kinds.length > 1;
  textAt(g, "state", [left + 14, queueY + 24], showsState ? state : "", rejected ? "fl-wrong" : "fl-soft");
}

const sceneHeight = (width, view, ctx) =>
  Math.max(...layOutCards(width, view, ctx).map((card) => Math.ceil(card.bottom))) + (ctx.narrow ? 57 : 72);

// The reports' database, in the corner of a card that ends at `floor`, and its link to the last pool.
function drawDatabase(g, ctx, { left, width, bottom, columns, cell }, { floor, down, state }) {
  const edge = left + POOL_X + columns * cell + 6;
  const [x, y] = [ctx.narrow ? left + width - 28 : edge - 18, floor - 28];
  const start = x > edge ? hLine(bottom - 22, edge, x) : `M${x} ${bottom - 8}`;
  drawPath(g, "link", `${start}V${y}`, "fl-bulkhead-wall fl-hue-2");
  const database = groupAt(g, "database", x, y);
  drawShape(database, { shape: "database", hue: 2 }, 18);
  drawPath(database, "hourglass", down ? HOURGLASS : "", "fl-bulkhead-solid fl-hue-2", { transform: "translate(0 5)" });
  rightAligned(database, "state", [-29, ctx.narrow ? 17 : 8], state, width < 360 ? "fl-node-title" : "fl-big");
}

function drawDesign(g, card, ctx, time) {
  const { view, words, say, params, narrow, simple } = ctx;
  const { lane, left, top, width, bottom, boxes } = card;
  const sample = Math.floor(time / view.step_s + 1e-9);
  const down = time >= params.hang_start_s && time < params.hang_start_s + params.hang_s;
  const elapsed = secondsText(ctx, time - params.hang_start_s);
  const large = simple && !narrow;
  const hang = large ? words.hang : `${words.hang}: ${elapsed}`;
  const lost = sum(lane.lost[API].slice(0, sample));
  const middle = left + POOL_X + card.columns * card.cell / 2;
  const floor = narrow ? bottom + 56 : sceneHeight(ctx.width, view, ctx) - 1;
  let heading = width < 360 ? "fl-node-title" : "fl-big";
  if (width < 320) heading = "fl-strong";
  drawRect(g, "card", { x: left, y: top, width, height: floor - top, rx: 12 }, "fl-card");
  textAt(g, "name", [left + 16, top + 28], lane.name, heading);
  drawDatabase(g, ctx, card, { floor, down, state: down ? hang : words.database });
  const corner = [left + width - 16, top + 28, "end"];
  const errorsClass = `${large ? "fl-huge" : heading} ${lost ? "fl-answer fl-wrong" : "fl-good"}`;
  textAt(g, "clock", corner, large && down ? say(words.clock, { elapsed }) : "", heading);
  textAt(g, "errors", large ? [left + 16, top + 60, null] : corner, say(words.so_far, { lost: ctx.number(lost) }), errorsClass);
  const sizes = boxes.map(({ pool }) => pool.threads);
  const terms = sizes.with(-1, say(words.size, { n: sizes.at(-1) }));
  const waiting = sum(lane.pools.map((pool) => pool.waiting[sample]));
  textAt(g, "queue", [left + 14, boxes[0].y - 8], simple ? "" : `${words.waiting}: ${waiting}`, "fl-soft");
  centered(g, "size", [middle + 6, boxes[0].y - 8], terms.join(width < 380 ? "+" : " + "), "fl-node-title fl-soft");
  markEach(g, "pools", boxes, (group, box) => {
    drawThreads(group, card, box, sample);
    drawQueue(group, ctx, card, box, sample);
  });
  const remark = ctx.arrived && ctx.step?.lane === lane.key && ctx.step.says;
  callout(ctx, g, "callout", remark, { x: narrow ? width / 2 - 6 : middle - 24, y: bottom - 8, side: "below" });
}

const snapshot = {
  height: (width, view, ctx) => sceneHeight(width, view, ctx) + (ctx.simple ? 0 : 2 * BAND_PX),
  draw: drawFaults,
  cursor: false,
  tick(view, ctx) {
    const { hang_s, hang_start_s } = ctx.params;
    const time = shownTime(ctx, hang_s ? Math.max(0, hang_start_s - 1) : 0);  // without a hang, any load would answer the question
    marks(ctx.svg, "designs", layOutCards(ctx.width, view, ctx).reverse(), ({ lane }) => lane.key, (g, card) => drawDesign(g, card, ctx, time));
  },
};

const idleRows = (view) => view.lanes.flatMap((lane) => [{ lane }, ...lane.pools.map((pool) => ({ pool }))]);

const idle = {
  height: (_width, view, ctx) => (ctx.narrow ? Math.min(CHART_PX, 64 + idleRows(view).length * IDLE.row) : CHART_PX),
  cursor: false,
  draw(view, ctx) {
    const { words, width, narrow } = ctx;
    const [left, right] = narrow ? IDLE.narrow : IDLE.wide;
    const keyLeft = narrow ? 0 : left;
    const rows = idleRows(view);
    const step = Math.min(IDLE.row, (CHART_PX - 60) / rows.length);
    const x = scale(0, Math.max(...rows.map(({ pool }) => (pool ? Math.max(pool.threads, Math.min(pool.enough, 100)) : 0))), left, width - right);
    textAt(ctx.svg, "title", [keyLeft, 12], words.busy, "fl-soft");
    rightAligned(ctx.svg, "seconds", [width, 12], words.idle_seconds, "fl-soft");
    markEach(ctx.svg, "rows", rows, (g, { lane, pool }, i) => {
      const y = round(IDLE.top + i * step);
      const seconds = lane ? sum(lane.pools.map((pool) => pool.idle_thread_s)) : pool.idle_thread_s;
      textAt(g, "name", [lane ? 0 : left - 8, y + 13, lane ? "start" : "end"], lane ? lane.name : fitting(pool.name, left - 12), lane ? "fl-strong" : null);
      rightAligned(g, "idle", [width, y + 13], ctx.number(seconds), lane ? "fl-strong" : null);
      marks(g, "bar", pool ? [pool] : [], () => "bar", (bar, { threads, busy_mean: busy, enough }) => {
        const needed = round(x(Math.min(enough, x.domain[1])));
        drawRect(bar, "all", { x: left, y, width: round(x(threads) - left), height: IDLE.bar }, "fl-bulkhead-threads");
        drawRect(bar, "busy", { x: left, y, width: round(x(busy) - left), height: IDLE.bar }, HUES[pool.classes.length === 1 ? pool.classes[0] : 2]);
        drawPath(bar, "enough", `M${needed} ${y - 3}v22`, "fl-bulkhead-enough");
        textAt(bar, "count", [round(Math.max(x(threads), needed)) + 8, y + 13], ctx.say(words.idle, { busy: ctx.number(busy, 1), threads }), "fl-soft");
      });
    });
    const keyY = IDLE.top + rows.length * step + 14;
    drawPath(ctx.svg, "enough-mark", `M${keyLeft + 1} ${keyY - 14}v18`, "fl-bulkhead-enough");
    paragraph(ctx.svg, "enough-word", words.enough, { x: keyLeft + 10, y: keyY, width: width - keyLeft - 10, className: "fl-soft" });
  },
};

// On a phone, the table goes under the chart, so each curve is labeled with its pool size.
const erlangLayout = (ctx) => (ctx.narrow ? { right: 42, bottom: 254, table: 314 } : { right: 226, bottom: 350, table: 12 });

const erlang = {
  height: CHART_PX,
  cursor: false,
  draw(view, ctx) {
    const { words, width, svg } = ctx;
    const { curves, loads, load } = view.erlang;
    const { right, bottom, table } = erlangLayout(ctx);
    const x = scale(0, loads.at(-1), ERLANG.left, width - right);
    const yMax = Math.ceil(Math.max(...curves.flatMap((curve) => [...curve.blocked, curve.measured])) / 10) * 10;
    const y = scale(0, yMax, bottom, ERLANG.top);
    textAt(svg, "title", [0, 12], words.erlang_title, "fl-strong");
    axisX(svg, "x", x, { y: bottom, label: words.erlang_x, values: [0, 20, 40, 60, 80, 100, 120] });
    axisY(svg, "y", y, { x: ERLANG.left, values: ticks(0, yMax, 4), grid: x.range[1] - ERLANG.left });
    drawCurves(ctx, curves, loads, { x, y, table, loadX: round(x(load)) });
    const selected = ctx.params.load_percent;  // ahead of `load` until Python responds
    const knob = groupAt(svg, "load", round(x(selected)), 0);
    knob.flClass = "fl-handle";
    drawRect(knob, "target", { x: -11, y: ERLANG.top, width: 22, height: bottom - ERLANG.top }, "fl-target");
    drawPath(knob, "line", vLine(0, ERLANG.top, bottom), "fl-bulkhead-load");
    drawPath(knob, "knob", shapes("dot", [[0, ERLANG.top]], 7), "fl-grip");
    dragControl(ctx, knob, "load_percent", { label: words.load, text: ctx.say(words.percent, { n: selected }), at: x.invert });
  },
};

function drawCurves(ctx, curves, loads, { x, y, table, loadX }) {
  const { words, svg, width, narrow, say } = ctx;
  const right = x.range[1];
  const columns = [[words.threads, width - 164], [words.formula, width - 100], [words.measured, width]];
  markEach(svg, "columns", columns, (g, [word, columnX]) => rightAligned(g, "word", [columnX, table], word, "fl-soft"));
  let labelY = ERLANG.top - 5;
  const oneDecimal = (n) => ctx.number(n, 1, true);
  markEach(svg, "curves", curves, (g, { blocked, slots, formula, measured, give_or_take: margin }, i) => {
    const endY = y(blocked.at(-1));
    labelY = Math.max(endY + 4, labelY + 17);  // beside the curve's end, without overlapping the previous label
    const measurement = say(words.give_or_take, { n: oneDecimal(measured), d: oneDecimal(margin) });
    const texts = [ctx.number(slots), say(words.percent, { n: oneDecimal(formula) }), measurement];
    drawPath(g, "curve", line(blocked.map((percent, k) => [x(loads[k]), y(percent)])), "fl-bulkhead-curve");
    drawPath(g, "leader", `M${right + 2} ${round(endY)}L${right + 14} ${round(labelY - 4)}`, "fl-bulkhead-leader");
    textAt(g, "slots", [right + 17, labelY], narrow ? texts[0] : "");
    texts.forEach((text, k) => rightAligned(g, `text${k}`, [columns[k][1], narrow ? table + 18 * (i + 1) : labelY], text, k === 2 ? "fl-strong" : null));
    drawPath(g, "sure", vLine(loadX, round(y(Math.max(0, measured - margin))), round(y(measured + margin))), "fl-bulkhead-sure");
    drawPath(g, "point", shapes("diamond", [[loadX, y(measured)]], 5), "fl-bulkhead-point");
  });
  drawPath(svg, "point-key", shapes("diamond", [[width - widthOf(words.measured) - 12, table - 4]], 4.5), "fl-bulkhead-point");
}

export const picture = { views: { pools: snapshot, idle, erlang } };

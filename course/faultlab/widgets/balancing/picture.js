// Draws a load balancer and the queues of `view.workers`. The second view has each algorithm's latency (`view.rules`)
// and a heat map of the queues over time.

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { drawPath, drawRect, groupAt, groupIf, hLine, indices, labelFont, markByName, markEach,
  markScene, measure, rightAligned, sayNumber, setNow, shownTime, textAt } from "../kit/shorthands.js";
import { axisX, draggableStretch, fitting, hatch, inLines, legend, logScale, makePressable, mark,
  marks, round, shapes, widthOf } from "../kit/drawing.js";

// `gap` holds the latency axis and the fault. On a phone, names go above the marks, which move down by `drop`.
const WIDE = { top: 24, step: 19, drop: 0, gap: 60, left: 170, right: 80, tray: { pitch: 22, maxDots: 7, dot: 9, overhang: 3 } };
const NARROW = { top: 38, step: 36, drop: 16, gap: 88, left: 50, right: 40, tray: { pitch: 17, maxDots: 3, dot: 5, overhang: 13 } };
const STAGE = { top: 32, height: 340 };
const TRAVEL_S = 0.25;  // how long a request is on the wire
const QUEUE_STEP = 18;  // the height of a row in the heat map
const MAX_WORKERS = 9;
const LATENCY_S = [0.1, 40];  // the range of the latency axis
const LEVELS = [1, 2, 4, 8, 16];  // the in-flight request counts at which a cell gets darker
const PERCENTILE_SHAPES = ["dot", "box", "diamond"];
const layoutOf = ({ narrow, simple }) => ({ ...(narrow ? NARROW : WIDE), ...(simple && { step: 39 }) });
const rulesEnd = (ctx) => layoutOf(ctx).top + ctx.view.rules.length * layoutOf(ctx).step;
const queuesTop = (ctx) => rulesEnd(ctx) + layoutOf(ctx).gap;
const heatLevel = (open) => LEVELS.filter((from) => open >= from).length;
const isFaulty = ({ trouble: [kind, worker] }, name) => kind !== "none" && name === worker;
const label = (g, key, text, x, y, className, anchor = "start") => textAt(g, key, [round(x), round(y + 5), anchor], text, className);

function drawRules(svg, view, ctx) {
  const { words, width, params, narrow, say } = ctx;
  const { top, step, drop, left, right } = layoutOf(ctx);
  const x = narrow ? logScale(...LATENCY_S, 12, width - 8) : logScale(...LATENCY_S, left, width - right);
  axisX(svg, "latency", x, { y: rulesEnd(ctx), values: [0.1, 0.3, 1, 3, 10, 30], format: (n) => ctx.number(n, 1), grid: rulesEnd(ctx) - top });
  const legendText = [words.latency, ...words.percents.map((text, n) => `${"●□◇"[n]} ${text}`)].join("\u2003");
  textAt(svg, "key", [narrow ? 6 : left, 14], legendText);
  rightAligned(svg, "errors", [width - 4, narrow ? 32 : 14], words.errors, "fl-soft");
  marks(svg, "rules", view.rules, ({ rule }) => rule, (g, { rule, name, seconds, errors }, i) => {
    const y = top + (i + 0.5) * step + drop / 2;
    const baseline = y + 4 - drop;
    const chosen = rule === params.rule;
    drawRect(g, "ground", { x: 0, y: top + i * step, width, height: step, rx: 4 }, chosen ? "fl-balancing-chosen" : "fl-target");
    textAt(g, "name", [6, baseline], narrow ? name : fitting(name, left - 14, 600), chosen ? "fl-strong" : null);
    const points = seconds.map((s) => [x(s), y]);
    const answer = mark(g, "g", "answer", { class: "fl-answer" });
    drawPath(answer, "span", points.length ? hLine(y, round(points[0][0]), round(points[2][0])) : "", "fl-balancing-span");
    PERCENTILE_SHAPES.forEach((shape, n) => drawPath(answer, shape, points[n] ? shapes(shape, [points[n]], 4.5) : "", `fl-balancing-${shape}`));
    rightAligned(answer, "errors", [width - 4, baseline], sayNumber(ctx, words.percent, errors, 1), errors ? "fl-strong" : "fl-soft");
    makePressable(g, "fl-press", say(words.rule, { rule: name }), () => setNow(ctx, "rule", rule), { pressed: chosen });
  });
}

function drawFault(view, ctx) {
  const { svg, words, width, params, x, narrow, say } = ctx;
  const y = queuesTop(ctx) - 15;
  const healthy = params.trouble === "none";
  const [from, to] = [x(params.from_s), x(Math.min(x.domain[1], params.from_s + params.lasts_s))];
  textAt(svg, "open", [6, y - 17], narrow ? say(words.open, { n: "" }).replace(":", "").trim() : "", "fl-soft");
  textAt(svg, "trouble", [6, y + (narrow ? -34 : 4)], words.troubles[view.trouble[0]], healthy ? "fl-soft" : "fl-strong");
  const lane = { x: round(from), y: y - 8, width: round(to - from), height: 16 };
  drawRect(groupIf(svg, "trouble-band", !healthy), "lane", { ...lane, fill: hatch(ctx, "trouble") }, "fl-balancing-trouble");
  draggableStretch(ctx, "trouble-ends", {
    from: "from_s", length: "lasts_s", y, height: 22, labels: [words.start, words.end], text: (n) => say(words.seconds, { n }),
  });
  groupIf(svg, "trouble-ends", !healthy);
  const heading = healthy ? ["", words.got[0]] : words.got;
  heading.forEach((text, i) => rightAligned(svg, `got${i}`, [width - 4, y - (narrow ? 32 : 10) + 15 * i], text, "fl-soft"));
}

function drawQueues(view, ctx) {
  const { svg, width, x } = ctx;
  const [start, end] = x.range;
  const cellWidth = (end - start) / view.workers[0].open.length;
  const cell = `h${cellWidth}v${QUEUE_STEP - 2}h${-cellWidth}z`;
  markByName(mark(svg, "g", "queues", { class: "fl-answer" }), "rows", view.workers, (g, { open, failed, got }, i) => {
    const y = queuesTop(ctx) + i * QUEUE_STEP;
    const cells = ["", ...LEVELS.map(() => "")];
    for (const [sample, n] of open.entries()) cells[heatLevel(n)] += `M${round(start + sample * cellWidth)} ${y}${cell}`;
    cells.forEach((d, n) => drawPath(g, `level${n}`, d, `fl-balancing-level${n}`));
    drawPath(g, "failed", shapes("cross", failed.map((at) => [start + (at + 0.5) * cellWidth, y + QUEUE_STEP / 2 - 1]), 2), "fl-balancing-error");
    rightAligned(g, "got", [width - 4, y + 13], ctx.number(got));
  });
}

function drawLegend(ctx, y) {
  const { svg, words, width } = ctx;
  const ranges = ["0", "1", ...LEVELS.slice(1, -1).map((from, i) => `${from}–${LEVELS[i + 2] - 1}`), ctx.say(words.most, { n: LEVELS.at(-1) })];
  const below = legend(svg, "legend", ranges.map((text, n) => [`fl-balancing-level${n}`, text]), { y, width });
  const [left, top] = ctx.narrow ? [0, below] : [width - 18 - widthOf(words.error), y];
  textAt(svg, "error", [round(left), top + 13], `× ${words.error}`, "fl-wrong");
  ctx.grow(top + 20);
}

const overTime = {
  height: (_width, _view, ctx) => queuesTop(ctx) + MAX_WORKERS * QUEUE_STEP + 22,
  cursor: (view, ctx) => [queuesTop(ctx), queuesTop(ctx) + view.workers.length * QUEUE_STEP],
  draw(view, ctx) {
    drawRules(ctx.svg, view, ctx);
    drawFault(view, ctx);
    drawQueues(view, ctx);
    drawLegend(ctx, queuesTop(ctx) + MAX_WORKERS * QUEUE_STEP + 2);
  },
  tick(view, ctx) {
    const sample = Math.min(view.workers[0].open.length - 1, Math.floor(ctx.time / view.step_s + 1e-9));
    markByName(ctx.svg, "names", view.workers, (g, { name, open }, i) => {
      const y = queuesTop(ctx) + i * QUEUE_STEP + 13;
      const count = ctx.narrow ? ctx.number(open[sample]) : ctx.say(ctx.words.open, { n: open[sample] });
      textAt(g, "name", [6, y], name, isFaulty(view, name) ? "fl-strong" : null);
      rightAligned(g, "open", [layoutOf(ctx).left - 10, y], count, "fl-soft fl-answer");
    });
  },
};

function drawWorker(g, view, ctx, { name, open, failed }, i, { stage, time, pick, source, x, barsX }) {
  const { step, narrow } = ctx;
  const [from, to] = view.period;
  const y = STAGE.top + (i + 0.5) * STAGE.height / view.workers.length;
  const faulty = isFaulty(view, name) && time > from && time <= to;
  const hue = faulty ? "failed" : 0;
  const picked = pick === name;
  const arrivals = view.arrivals.filter(([, worker]) => worker === name).map(([at]) => at);
  const received = arrivals.filter((at) => at >= from && at < Math.min(time, to)).length;
  const share = received / Math.max(1, ...view.workers.map((worker) => worker.got));
  // A point on the wire from the worker (0) to the balancer (1).
  const onWire = (t) => [x - 18 + (source.x - x + 18) * t, y + (source.y - y) * t * t * (3 - 2 * t)];
  const inTransit = arrivals.filter((at) => at > time && at < time + TRAVEL_S && (at < to || !ctx.simple));
  let wirePositions = inTransit.map((at) => (at - time) / TRAVEL_S);
  if (pick) wirePositions = picked ? [0.6] : [];
  const curve = `M${onWire(0)}C${onWire(1 / 3)[0]} ${y} ${onWire(2 / 3)[0]} ${source.y} ${onWire(1)}`;
  drawPath(g, "wire", curve, `fl-balancing-flow fl-hue-${picked ? 1 : hue}`, { "stroke-width": picked ? 7 : Math.max(2, 7 * share) });
  const count = open[Math.min(open.length - 1, Math.floor(time / view.step_s))];
  const { pitch, maxDots, dot, overhang } = layoutOf(ctx).tray;
  const tray = { x: x - 19, y: y - 19, width: barsX - x + overhang, height: 38, rx: 19 };
  drawRect(g, "tray", { ...tray, "data-picked": picked }, "fl-balancing-tray");
  const dots = indices(count > maxDots ? 1 : count).map((n) => [x + 36 + pitch * n, y]);
  drawPath(g, "requests", shapes("dot", [...dots, ...wirePositions.map(onWire)], dot), "fl-balancing-solid fl-hue-1");
  drawShape(groupAt(g, "node", x, y), { text: name, hue, lead: faulty }, 17);
  const errorPositions = failed.map((n) => (time - n * view.step_s) / (3 * TRAVEL_S));  // errors travel 3× slower
  const errors = pick && step.key ? [] : errorPositions.filter((t) => t > 0.05 && t < 0.9);
  markEach(g, "errors", errors, (group, t) => drawLoss(group, "loss", ...onWire(t)));
  const remark = ctx.arrived && step?.worker === name ? step.says : "";
  const tally = count ? `×${count}` : "0";
  const countText = count > dots.length || (remark && !count) ? tally : "";
  label(g, "open", countText, x + 31 + pitch * dots.length, y, "fl-big");
  const tipX = x + (countText ? 37 : 27) + pitch * dots.length + measure.big(countText);
  const bubbleBelow = narrow && y === source.y;  // a phone has room under the straight wire
  const place = bubbleBelow ? { x: x - 74, y: y + 17, side: "below", width: 104 } : { x: tipX, y, side: "right", width: ctx.width - tipX - 7 };
  callout(ctx, stage, `callout ${name}`, place.width > 103 && remark, place);
  const total = groupIf(g, "total", !(remark && !bubbleBelow && tipX + measure.label(remark) + 29 > barsX));
  drawTotal(total, time > from ? received : "", { x: barsX, y, room: ctx.width - barsX - 44, share, faulty });
}

// A bar for how many requests a worker has received, as a `share` of the busiest worker's final count.
function drawTotal(g, count, { x, y, room, share, faulty }) {
  const track = { x, y: y - 14, width: room, height: 28, rx: 6 };
  drawRect(g, "track", { ...track, fill: "var(--fl-line-soft)", opacity: 0.4 });
  drawRect(g, "bar", { ...track, width: share * room, opacity: faulty ? 1 : 0.35 }, `fl-balancing-solid fl-hue-${faulty ? "failed" : 0}`);
  label(g, "count", count, x + room + 8, y, faulty ? "fl-big fl-wrong" : "fl-big fl-soft");
}

function drawCluster(g, view, ctx) {
  const { width, words, narrow } = ctx;
  const time = shownTime(ctx, Math.max(0, view.period[0] - 1));
  const x = width * (narrow ? 0.43 : 0.37);
  const [center, radius] = narrow ? [22, 20] : [72, 42];
  const source = { x: center + radius, y: STAGE.top + STAGE.height * (narrow ? 5 / 16 : 0.5) };
  // While playback rests on a step, only the balancer's next pick is shown.
  const next = ctx.step && !ctx.step.final && ctx.arrived && view.arrivals.find(([at]) => at > time);
  const pick = next ? next[1] : null;
  const frame = { stage: g, time, pick, source, x, barsX: x + (narrow ? 104 : 0.32 * width) };
  const heading = labelFont(ctx);
  label(g, "open", words.in_flight, x + (narrow ? 14 : 29), 12, heading);
  const total = narrow || view.trouble[0] === "none" ? words.total : words.got.join(" ");
  label(g, "total", total, frame.barsX, 12, heading);
  markByName(g, "workers", view.workers, (group, worker, i) => drawWorker(group, view, ctx, worker, i, frame));
  drawShape(groupAt(g, "balancer", center, source.y), { hue: 1, text: pick ? `→ ${pick}` : "" }, radius);
  const [left, top, anchor] = narrow ? [0, 42, "start"] : [center, source.y - 60, "middle"];
  label(g, "name", words.balancer, left, top, heading, anchor);
  const { name } = view.rules.find(({ rule }) => rule === ctx.params.rule);
  const rule = narrow ? { width: 76, top: top + 18, className: "fl-soft" } : { width: 110, top: top + 120, className: "fl-node-title fl-soft" };
  marks(g, "rule", inLines(name, rule.width), String, (row, text, i) =>
    label(row, "text", text, left, rule.top + 17 * i, rule.className, anchor));
}

const workers = {
  height: STAGE.top + STAGE.height + 4,
  cursor: false,
  tick(view, ctx) {
    const drawScene = ctx.step?.compare && ctx.arrived ? drawRules : drawCluster;
    markScene(ctx.svg, "scene", `${drawScene.name} ${view.workers.length}`, (g) => drawScene(g, view, ctx));
  },
};

export const picture = { views: { workers, run: overTime }, left: (_width, ctx) => layoutOf(ctx).left, right: (_width, ctx) => layoutOf(ctx).right };

// A load balancer and its workers' queues. The second view has every algorithm's latency, and the queues as a heat map over time.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { axisX, clamp, draggableStretch, fitting, hatch, inLines, legend, line, logScale, makePressable, mark, marks, round, shapes, widthOf } from "../kit/drawing.js";

// `gap` holds the rules' axis and the fault. On a phone, names go above the marks, which move down by `drop`.
const WIDE = { top: 24, step: 19, drop: 0, gap: 60, left: 170, right: 80 };
const NARROW = { top: 38, step: 36, drop: 16, gap: 88, left: 50, right: 40 };
const QUEUE_STEP = 18;
const WORKERS_MOST = 9;
const LATENCY_S = [0.1, 40];
const LEVELS = [1, 2, 4, 8, 16];  // open requests from which on a cell is darker
const POINTS = ["dot", "box", "diamond"];

const sizes = ({ narrow, simple }) => ({ ...(narrow ? NARROW : WIDE), ...(simple && { step: 39 }) });
const rulesEnd = (ctx) => sizes(ctx).top + ctx.view.rules.length * sizes(ctx).step;
const queuesTop = (ctx) => rulesEnd(ctx) + sizes(ctx).gap;
const level = (open) => LEVELS.filter((from) => open >= from).length;

function drawRules(svg, view, ctx) {
  const { words, width, params } = ctx;
  const { top, step, drop, left, right } = sizes(ctx);
  const x = ctx.narrow ? logScale(...LATENCY_S, 12, width - 8) : logScale(...LATENCY_S, left, width - right);
  axisX(svg, "latency", x, { y: rulesEnd(ctx), values: [0.1, 0.3, 1, 3, 10, 30], format: (n) => ctx.number(n, 1), grid: rulesEnd(ctx) - top });
  drawKey(svg, ctx);
  marks(svg, "rules", view.rules, ({ rule }) => rule, (g, { rule, name, seconds, errors }, i) => {
    const y = top + (i + 0.5) * step + drop / 2;
    const chosen = rule === params.rule;
    mark(g, "rect", "ground", { x: 0, y: top + i * step, width, height: step, rx: 4, class: chosen ? "fl-balancing-chosen" : "fl-target" });
    mark(g, "text", "name", { x: 6, y: y + 4 - drop, class: chosen ? "fl-strong" : null }, ctx.narrow ? name : fitting(name, left - 14, 600));
    const points = seconds.map((s) => [x(s), y]);
    const answer = mark(g, "g", "answer", { class: "fl-answer" });
    mark(answer, "path", "span", { d: points.length ? `M${round(points[0][0])} ${y}H${round(points[2][0])}` : "", class: "fl-balancing-span" });
    POINTS.forEach((shape, n) => mark(answer, "path", shape, { d: points[n] ? shapes(shape, [points[n]], 4.5) : "", class: `fl-balancing-${shape}` }));
    mark(answer, "text", "errors", { x: width - 4, y: y + 4 - drop, "text-anchor": "end", class: errors ? "fl-strong" : "fl-soft" }, ctx.say(words.percent, { n: ctx.number(errors, 1) }));
    makePressable(g, "fl-press", ctx.say(words.rule, { rule: name }), () => { ctx.set("rule", rule); ctx.redraw(); }, { pressed: chosen });
  });
}

// What the three marks of a rule mean.
function drawKey(svg, ctx) {
  const { words, width } = ctx;
  const key = mark(svg, "g", "key");
  const left = ctx.narrow ? 6 : WIDE.left;
  mark(key, "text", "name", { x: left, y: 14, class: "fl-soft" }, words.latency);
  let x = left + widthOf(words.latency) + 18;
  POINTS.forEach((shape, n) => {
    mark(key, "path", shape, { d: shapes(shape, [[x, 10]], 4.5), class: `fl-balancing-${shape}` });
    mark(key, "text", `${shape}-text`, { x: x + 9, y: 14, class: "fl-soft" }, words.percents[n]);
    x += widthOf(words.percents[n]) + 30;
  });
  mark(key, "text", "errors", { x: width - 4, y: ctx.narrow ? 32 : 14, "text-anchor": "end", class: "fl-soft" }, words.errors);
}

function drawTrouble(view, ctx) {
  const { svg, words, width, params, x } = ctx;
  const y = queuesTop(ctx) - 15;
  const calm = params.trouble === "none";
  const [from, to] = [x(params.from_s), x(Math.min(x.domain[1], params.from_s + params.lasts_s))];
  mark(svg, "text", "open", { x: 6, y: y - 17, class: "fl-soft" }, ctx.narrow ? ctx.say(words.open, { n: "" }).replace(":", "").trim() : "");
  mark(svg, "text", "trouble", { x: 6, y: y + (ctx.narrow ? -34 : 4), class: calm ? "fl-soft" : "fl-strong" }, words.troubles[view.trouble[0]]);
  const band = mark(svg, "g", "trouble-band", { display: calm ? "none" : null });
  mark(band, "rect", "lane", { x: round(from), y: y - 8, width: round(to - from), height: 16, fill: hatch(ctx, "trouble"), class: "fl-balancing-trouble" });
  draggableStretch(ctx, "trouble-ends", {
    from: "from_s", length: "lasts_s", y, height: 22, labels: [words.start, words.end], text: (n) => ctx.say(words.seconds, { n }),
  });
  mark(svg, "g", "trouble-ends", { display: calm ? "none" : null });
  const got = calm ? ["", words.got[0]] : words.got;
  got.forEach((text, i) => mark(svg, "text", `got${i}`, { x: width - 4, y: y - (ctx.narrow ? 32 : 10) + 15 * i, "text-anchor": "end", class: "fl-soft" }, text));
}

function drawQueues(view, ctx) {
  const { svg, width, x } = ctx;
  const top = queuesTop(ctx);
  const [start, end] = x.range;
  const wide = (end - start) / view.workers[0].open.length;
  marks(mark(svg, "g", "queues", { class: "fl-answer" }), "rows", view.workers, ({ name }) => name, (g, { open, failed, got }, i) => {
    const y = top + i * QUEUE_STEP;
    const cells = ["", ...LEVELS.map(() => "")];
    let from = 0;
    open.forEach((n, at) => {
      if (at + 1 < open.length && level(open[at + 1]) === level(n)) return;
      cells[level(n)] += `M${round(start + from * wide)} ${y}H${round(start + (at + 1) * wide)}v${QUEUE_STEP - 2}H${round(start + from * wide)}z`;
      from = at + 1;
    });
    cells.forEach((d, n) => mark(g, "path", `level${n}`, { d, class: `fl-balancing-level${n}` }));
    mark(g, "path", "failed", { d: shapes("cross", failed.map((at) => [start + (at + 0.5) * wide, y + QUEUE_STEP / 2 - 1]), 2), class: "fl-balancing-error" });
    mark(g, "text", "got", { x: width - 4, y: y + 13, "text-anchor": "end" }, ctx.number(got));
  });
}

// What the shades and the crosses mean.
function drawLevels(ctx, y) {
  const { svg, words, width } = ctx;
  const ranges = ["0", "1", ...LEVELS.slice(1, -1).map((from, i) => `${from}–${LEVELS[i + 2] - 1}`), ctx.say(words.most, { n: LEVELS.at(-1) })];
  const below = legend(svg, "legend", ranges.map((text, n) => [`fl-balancing-level${n}`, text]), { y, width });
  const [left, top] = ctx.narrow ? [18, below] : [width - 4 - widthOf(words.error), y];
  mark(svg, "path", "error-cross", { d: shapes("cross", [[left - (ctx.narrow ? 11 : 8), top + 9]], 3), class: "fl-balancing-error" });
  mark(svg, "text", "error", { x: round(left), y: top + 13, class: "fl-soft" }, words.error);
  ctx.grow(top + 20);
}

const run = {
  height: (_width, _view, ctx) => queuesTop(ctx) + WORKERS_MOST * QUEUE_STEP + 22,
  cursor: (view, ctx) => [queuesTop(ctx), queuesTop(ctx) + view.workers.length * QUEUE_STEP],

  draw(view, ctx) {
    const top = queuesTop(ctx);
    drawRules(ctx.svg, view, ctx);
    drawTrouble(view, ctx);
    drawQueues(view, ctx);
    drawLevels(ctx, top + WORKERS_MOST * QUEUE_STEP + 2);
  },

  tick(view, ctx) {
    const { svg, words } = ctx;
    const at = Math.min(view.workers[0].open.length - 1, Math.floor(ctx.time / view.step_s + 1e-9));
    marks(svg, "names", view.workers, ({ name }) => name, (g, { name, open }, i) => {
      const y = queuesTop(ctx) + i * QUEUE_STEP + 13;
      mark(g, "text", "name", { x: 6, y, class: view.trouble[0] !== "none" && name === view.trouble[1] ? "fl-strong" : null }, name);
      mark(g, "text", "open", { x: sizes(ctx).left - 10, y, "text-anchor": "end", class: "fl-soft fl-answer" }, ctx.narrow ? ctx.number(open[at]) : ctx.say(words.open, { n: open[at] }));
    });
  },
};

const STAGE = { top: 32, height: 340 };
const TRAVEL_S = 0.25;
const label = (g, key, text, x, y, look, anchor = "start") => mark(g, "text", key, { x: round(x), y: round(y + 5), "text-anchor": anchor, class: look }, text);

function showWorker(g, view, ctx, { name, open }, i, { time, source, x, barsX, counting }) {
  const { step, narrow } = ctx;
  const [from, to] = view.period;
  const y = STAGE.top + (i + 0.5) * STAGE.height / view.workers.length;
  const troubled = view.trouble[0] !== "none" && name === view.trouble[1] && time > from && time <= to;
  const hue = troubled ? "failed" : 0;
  const arrivals = view.arrivals.filter(([, worker]) => worker === name).map(([at]) => at);
  const received = arrivals.filter((at) => at >= from && at < Math.min(time, to)).length;
  const share = received / Math.max(1, ...view.workers.map((one) => one.got));
  // A point on the wire from the worker (0) to the balancer (1).
  const along = (t) => [x - 18 + (source.x - x + 18) * t, y + (source.y - y) * t * t * (3 - 2 * t)];
  const coming = arrivals.filter((at) => at > time && at < time + TRAVEL_S && (at < to || !ctx.simple));
  mark(g, "path", "wire", { d: line(Array.from({ length: 31 }, (_point, n) => along(n / 30))), "stroke-width": Math.max(2, 7 * share), class: `fl-balancing-flow fl-hue-${hue}` });
  const count = open[Math.min(open.length - 1, Math.floor(time / view.step_s))];
  const dots = Array.from({ length: count > (narrow ? 4 : 7) ? 1 : count }, (_dot, n) => [x + 36 + 17 * n, y]);
  mark(g, "path", "requests", { d: shapes("dot", [...dots, ...coming.map((at) => along((at - time) / TRAVEL_S))], 6.5), class: "fl-balancing-solid fl-hue-1" });
  drawShape(mark(g, "g", "node", { transform: `translate(${x} ${y})` }), { text: name, hue, lead: troubled }, 17);
  const more = count > dots.length ? `×${count}` : "";
  label(g, "open", troubled && !count ? "0" : more, x + 31 + 17 * dots.length, y, troubled ? "fl-big fl-wrong" : "fl-big");
  const says = ctx.arrived && step?.worker === name ? step.says : "";
  const tip = x + 36 + 17 * Math.max(1, dots.length) + widthOf(more, 600, 15);
  callout(ctx, g, "callout", !counting && says, { x: tip, y, side: "right", width: ctx.width - tip - 8 });
  marks(g, "total", counting ? [share * (ctx.width - barsX - 60)] : [], () => "bar", (total, width) => {
    mark(total, "rect", "bar", { x: barsX, y: y - 14, width, height: 28, rx: 6, opacity: troubled ? 1 : 0.2, class: `fl-balancing-solid fl-hue-${hue}` });
    label(total, "count", received, barsX + width + 9, y + (troubled ? 3 : 0), troubled ? "fl-huge fl-wrong" : "fl-big fl-soft");
    label(total, "share", widthOf(says, 600, 15) + 20 < width ? says : "", barsX + 10, y, "fl-big fl-balancing-on");
  });
}

function showCluster(g, view, ctx) {
  const { width, words, narrow } = ctx;
  const opening = Math.max(0, view.period[0] - 1);
  const time = ctx.revealed ? Math.max(ctx.time, ctx.simple ? opening : 0) : opening;
  // After the key moment, the workers slide left to make room for their totals.
  const slid = ctx.simple ? clamp(4 * (time - view.guide[1].at), 0, 1) : 1;
  const x = width * (narrow ? 0.4 - 0.1 * slid : 0.62 - 0.22 * slid);
  const [center, radius] = narrow ? [22, 20] : [width * (0.22 - 0.09 * slid), 32];
  const source = { x: center + radius, y: STAGE.top + STAGE.height / 2 };
  const frame = { time, source, x, barsX: x + (narrow ? 120 : 170), counting: slid === 1 };
  const heading = narrow ? "fl-strong" : "fl-big";
  label(g, "open", words.in_flight, x + 29, 12, heading);
  const total = narrow || view.trouble[0] === "none" ? words.got[0] : words.got.join(" ");
  label(g, "total", frame.counting ? total : "", frame.barsX, 12, heading);
  marks(g, "workers", view.workers, (worker) => worker.name, (one, worker, i) => showWorker(one, view, ctx, worker, i, frame));
  drawShape(mark(g, "g", "balancer", { transform: `translate(${center} ${source.y})` }), { hue: 1 }, radius);
  if (narrow) label(g, "name", words.balancer, 0, 12, heading);
  else label(g, "name", words.balancer, center, source.y - 50, heading, "middle");
  const { name } = view.rules.find(({ rule }) => rule === ctx.params.rule);
  marks(g, "rule", narrow ? [] : inLines(name, 110), String, (row, text, i) => label(row, "text", text, center, source.y + 50 + 17 * i, "fl-node-title fl-soft", "middle"));
}

const workers = {
  height: STAGE.top + STAGE.height + 4,
  cursor: false,
  tick(view, ctx) {
    const scene = ctx.step?.compare ? "rules" : "cluster";
    marks(ctx.svg, "scene", [scene], String, (g) => (scene === "rules" ? drawRules(g, view, ctx) : showCluster(g, view, ctx)));
  },
};

export const picture = { views: { workers, run }, left: (_width, ctx) => sizes(ctx).left, right: (_width, ctx) => sizes(ctx).right };

// Draws a row for each DR strategy in `view.ways`: its standby resources, the impact of an outage, and a bar of its
// monthly costs or recovery phases.

import { drawShape } from "../kit/cluster/view.js";
import { drawRect, groupAt, indices, markEach, ROOMY_PX, textAt, tooltip } from "../kit/shorthands.js";
import { mark, marks, paragraph, scale, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const TOP = 26;
const COLUMNS = { outage: 230, bar: 400 };
const isStacked = (ctx) => ctx.width < ROOMY_PX;
const rowHeight = (ctx) => (isStacked(ctx) ? 106 : 90);
const height = (width, view) => TOP + view.ways.length * rowHeight({ width });

function drawStandby(g, { name, has: resources, running }, hasReplica, ctx) {
  const stacked = isStacked(ctx);
  textAt(g, "name", [stacked ? 88 : 14, stacked ? 22 : 25], name, "fl-big");
  const place = stacked ? { x: 88, y: 38, width: ctx.width } : { x: hasReplica ? 120 : 56, y: 52, width: 88 };
  paragraph(g, "has", resources, { ...place, className: "fl-soft" });
  const icons = mark(g, "g", "icons", { transform: stacked ? "translate(23 26) scale(0.56)" : "translate(29 55) scale(0.8)" });
  drawShape(icons, { shape: "database", hue: Number(hasReplica) }, 19);
  markEach(icons, "servers", indices(hasReplica ? SERVERS : 0), (group, n) => {
    const dot = { cx: 15 * (n % 5) + 36, cy: n < 5 ? -8 : 8, r: 5.5 };
    mark(group, "circle", "server", { ...dot, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 });
  });
}

// The impact of one outage: downtime in the cost view, and data loss otherwise.
function drawOutage(g, strategy, ctx, isCost) {
  const stacked = isStacked(ctx);
  const fraction = strategy.missed_min / Math.max(...ctx.view.ways.map((strategy) => strategy.missed_min));
  const outage = mark(g, "g", "outage", { class: ctx.asked() !== "cheapest" && "fl-answer" });
  drawRect(outage, "bar", { x: COLUMNS.outage, y: 18, width: isCost && !stacked ? Math.max(1, 140 * fraction) : 0, height: 24, rx: 3 }, "fl-strategies-cost-1");
  const baseline = isCost ? 66 : 38;
  const place = stacked ? { x: ctx.width - 12, y: 38, "text-anchor": "end" } : { x: COLUMNS.outage, y: baseline, "text-anchor": "start" };
  textAt(outage, "length", { ...place, style: !stacked && "font-size: 20px" }, isCost ? strategy.missed : strategy.loss_text, "fl-big fl-wrong");
}

function drawBar(g, strategy, ctx, { x, isCost, shown, best }) {
  const [y, barHeight] = isStacked(ctx) ? [50, 18] : [18, 24];
  const parts = isCost ? strategy.costs : strategy.phases;  // each is [from, to, label]
  markEach(g, "parts", parts, (group, [from, to, text], n) => {
    const width = shown || (isCost && n === 0) ? x(to) - x(from) : 0;
    const className = isCost ? `fl-strategies-cost-${n}` : `fl-band fl-band-${ctx.words.phases.indexOf(text)}`;
    drawRect(group, "part", { x: x(from), y, width, height: barHeight, rx: 3 }, className);
    textAt(group, "name", [x(from) + 4, y + barHeight / 2 + 4], !isCost && widthOf(text) + 8 < width ? text : "");
    tooltip(group, text);
  });
  const knownPart = isCost ? parts[0][1] : 0;  // the running cost shows even before the prediction
  const end = shown ? parts.at(-1)[1] : knownPart;
  const total = isCost ? ctx.say(ctx.words.monthly, { usd: strategy.total }) : strategy.back_text;
  const bestClass = `fl-good ${x(end) + 200 < ctx.width ? "fl-huge" : "fl-big"}`;
  textAt(g, "total", [x(end) + 8, y + barHeight / 2 + (best ? 8 : 5)], shown ? total : "?", best ? bestClass : "fl-big");
  const sum = mark(g, "text", "sum", { x: x(0), y: y + barHeight + 20, style: "font-size: 13px" });
  mark(sum, "tspan", "bill", { fill: "var(--fl-accent-text)" }, isCost ? `${strategy.bill} ${parts[0][2]}` : "");
  mark(sum, "tspan", "lost", { fill: "var(--fl-failed-text)" }, isCost && shown ? ` + ${strategy.lost} ${parts[1][2]}` : "");
}

function drawRows(view, ctx, isCost) {
  const { svg, width, words, step, revealed } = ctx;
  const left = isStacked(ctx) ? 12 : COLUMNS.bar;
  const totals = view.ways.map(({ costs, phases }) => (isCost ? costs : phases).at(-1)[1]);
  const x = scale(0, Math.max(...totals), left, width - 132);
  const [barName, outageName] = isCost ? [words.month, words.missed] : [words.downtime, words.loss];
  const headings = isStacked(ctx)
    ? [[barName, 12], [outageName, width - 12, "end"], ["", left]]
    : [[words.region, 12], [outageName, COLUMNS.outage], [barName, left]];
  headings.forEach(([text, at, anchor], i) => textAt(svg, `heading${i}`, [at, 16, anchor], text, "fl-node-title fl-soft"));
  const current = view.ways.findIndex(({ way }) => way === step?.way);
  marks(svg, "ways", view.ways, ({ way }) => way, (parent, strategy, i) => {
    const best = isCost && revealed && current < 0 && strategy.best;
    const focused = best || i === current || step?.spot.includes(strategy.way);
    const g = groupAt(parent, "row", 0, TOP + i * rowHeight(ctx), { "data-muted": isCost && revealed && !focused });
    drawRect(g, "card", { width, height: rowHeight(ctx) - 8, rx: 12, "data-best": best, opacity: focused || !step ? 1 : 0.45 }, "fl-card");
    drawStandby(g, strategy, i > 0, ctx);
    drawOutage(g, strategy, ctx, isCost);
    drawBar(g, strategy, ctx, { x, isCost, best, shown: revealed && (current < 0 || i <= current) });
  });
}

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawRows(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawRows(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

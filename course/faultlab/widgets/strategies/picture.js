// A row per strategy: what it keeps in the second region, and a bar of its monthly costs or its recovery phases.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { mark, marks, scale, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const TOP = 26;

const isStacked = (ctx) => ctx.width < 700;
const rowHeight = (ctx) => (isStacked(ctx) ? 110 : 94);
const height = (width, view) => TOP + view.ways.length * rowHeight({ width }) - 6;

function drawStandby(g, { name, has, running }, hasReplica, ctx) {
  const stacked = isStacked(ctx);
  mark(g, "text", "name", { x: stacked ? 12 : 156, y: stacked ? 22 : 40, class: "fl-big" }, name);
  mark(g, "text", "has", { x: 156, y: 59, class: "fl-soft" }, stacked ? "" : has);
  const icons = mark(g, "g", "icons", { transform: stacked ? `translate(${ctx.width - 74} 18) scale(0.58)` : "translate(34 44)" });
  drawShape(icons, { shape: "database", hue: 1, lead: hasReplica }, 18);
  marks(icons, "servers", Array.from({ length: hasReplica ? SERVERS : 0 }), (_server, n) => n, (one, _server, n) =>
    mark(one, "circle", "server", { cx: 16 * (n % 5) + 34, cy: n < 5 ? -8 : 8, r: 6, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 }));
}

function drawBar(g, way, x, ctx, isCost) {
  const { words, step, revealed } = ctx;
  mark(g, "rect", "track", { width: isCost || revealed ? 0 : x.range[1], height: 20, rx: 3, fill: "var(--fl-ground-2)" });
  marks(g, "parts", isCost ? way.costs : way.phases, (_part, n) => n, (one, [from, to, text], n) => {
    const width = revealed || (isCost && !n) ? x(to - from) : 0;
    mark(one, "rect", "part", { x: x(from), width, height: 20, rx: 3, class: isCost ? `fl-strategies-cost-${n}` : `fl-band fl-band-${words.phases.indexOf(text)}` });
    mark(one, "text", "name", { x: x(from) + 4, y: 14 }, !isCost && widthOf(text) + 8 < width ? text : "");
    mark(one, "title", "title", {}, text);
  });
  const note = isCost ? way[step?.key ? "sum" : "missed"] : `${words.loss}: ${way.loss_text}`;
  mark(g, "text", "note", { y: -10, class: isCost && step?.key && `fl-wrong ${ctx.narrow ? "" : "fl-node-title"}`, display: step?.way === way.way && "none" }, revealed || ctx.asked() === "cheapest" ? note : "");
  const costs = mark(g, "text", "costs", { y: 39, class: "fl-node-title", display: !isCost && "none" });
  mark(costs, "tspan", "bill", { fill: "var(--fl-accent-text)" }, way.bill);
  mark(costs, "tspan", "lost", { fill: "var(--fl-failed-text)" }, revealed ? ` + ${way.lost}` : "");
  callout(ctx, g, "says", step?.way === way.way && step.says, { x: x(way.costs[1][1]) + 4, y: 10, side: "right", tone: step?.tone });
}

function drawRows(view, ctx, isCost) {
  const { svg, width, words, step, revealed } = ctx;
  const [left, y] = isStacked(ctx) ? [12, 53] : [346, 34];
  const longest = Math.max(...view.ways.map((way) => (isCost ? way.costs : way.phases).at(-1)[1]));
  const x = scale(0, longest, 0, width - left - 100);
  const judged = revealed && (!step || step.final || !isCost);
  mark(svg, "text", "region", { x: isStacked(ctx) ? width - 12 : 16, y: 16, "text-anchor": isStacked(ctx) && "end", class: "fl-node-title fl-soft" }, words.region);
  mark(svg, "text", "measure", { x: left, y: 16, class: "fl-node-title fl-soft" }, isCost ? words.month : words.downtime);
  marks(svg, "ways", view.ways, (way) => way.way, (parent, way, i) => {
    const g = mark(parent, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})` });
    const best = isCost && judged && way.best;
    mark(g, "rect", "card", { width, height: rowHeight(ctx) - 7, rx: 12, class: "fl-card", "data-best": best, "data-named": step?.spot.includes(way.way) });
    drawStandby(g, way, i > 0, ctx);
    drawBar(mark(g, "g", "bar", { transform: `translate(${left} ${y})` }), way, x, ctx, isCost);
    const total = isCost ? way.total : way.back_text;
    mark(g, "text", "total", { x: width - 14, y: y + (best ? 19 : 15), "text-anchor": "end", class: best ? "fl-huge fl-good" : "fl-big" }, judged ? total : "");
  });
}

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawRows(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawRows(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

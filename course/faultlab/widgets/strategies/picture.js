// A row per strategy: what it keeps in the second region, what an outage takes, and a bar of its monthly costs or its recovery phases.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { legend, mark, marks, scale, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const TOP = 26;

const isStacked = (ctx) => ctx.width < 700;
const rowHeight = (ctx) => (isStacked(ctx) ? 102 : 90);
const height = (width, view) => TOP + view.ways.length * rowHeight({ width }) + 20;

function drawStandby(g, { name, has, running }, hasReplica, ctx) {
  const stacked = isStacked(ctx);
  mark(g, "text", "name", { x: stacked ? 88 : 152, y: stacked ? 19 : 32, class: "fl-big" }, name);
  mark(g, "text", "has", { x: stacked ? 88 : 152, y: stacked ? 35 : 51, class: "fl-soft", style: !stacked && "font-size: 14px" }, has);
  const icons = mark(g, "g", "icons", { transform: stacked ? "translate(20 22) scale(0.56)" : "translate(32 36)" });
  drawShape(icons, { shape: "database", hue: Number(hasReplica) }, 19);
  marks(icons, "servers", Array.from({ length: hasReplica ? SERVERS : 0 }), (_server, n) => n, (one, _server, n) =>
    mark(one, "circle", "server", { cx: 15 * (n % 5) + 36, cy: n < 5 ? -8 : 8, r: 5.5, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 }));
}

function drawBar(g, way, ctx, { x, isCost, shown, best }) {
  const [y, thick] = isStacked(ctx) ? [46, 18] : [22, 26];
  const parts = isCost ? way.costs : way.phases;
  marks(g, "parts", parts, (_part, n) => n, (one, [from, to, text], n) => {
    const width = shown || (isCost && !n) ? x(to) - x(from) : 0;
    mark(one, "rect", "part", { x: x(from), y, width, height: thick, rx: 3, class: isCost ? `fl-strategies-cost-${n}` : `fl-band fl-band-${ctx.words.phases.indexOf(text)}` });
    mark(one, "text", "name", { x: x(from) + 4, y: y + thick / 2 + 4 }, !isCost && widthOf(text) + 8 < width ? text : "");
    mark(one, "title", "title", {}, isCost && width ? `${text}: ${n ? way.lost : way.bill}` : text);
  });
  const cost = ctx.step?.way ? `${way.bill} + ${way.lost}` : way.total;
  const pending = isCost ? [parts[0][1], `${way.bill} + ?`] : [0, "?"];
  const [end, total] = shown ? [parts.at(-1)[1], isCost ? cost : way.back_text] : pending;
  mark(g, "text", "total", { x: x(end) + 8, y: y + thick / 2 + (best ? 9 : 5), class: best ? "fl-huge fl-good" : "fl-big" }, total);
  callout(ctx, g, "says", ctx.step?.way === way.way && ctx.step.says, { x: x(end / 2) + 8, y: y + thick + 2, side: "below", tone: ctx.step?.tone });
}

function drawRows(view, ctx, isCost) {
  const { svg, width, words, step, revealed } = ctx;
  const [left, lossX] = isStacked(ctx) ? [8, width - 8] : [410, 380];
  const x = scale(0, Math.max(...view.ways.map((way) => (isCost ? way.costs : way.phases).at(-1)[1])), left, width - (isCost ? 140 : 112));
  const measure = isCost ? words.month : words.downtime;
  const headings = [[8, words.region], [lossX, isCost ? words.missed : words.loss], [left, isStacked(ctx) ? "" : measure]];
  headings.forEach(([at, text], i) => mark(svg, "text", `heading${i}`, { x: at, y: 16, "text-anchor": i === 1 && "end", class: "fl-node-title fl-soft" }, text));
  const current = view.ways.findIndex(({ way }) => way === step?.way);
  marks(svg, "ways", view.ways, (way) => way.way, (parent, way, i) => {
    const best = isCost && revealed && current < 0 && way.best;
    const focused = best || i === current || step?.spot.includes(way.way);
    const g = mark(parent, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})`, "data-muted": isCost && revealed && !focused });
    mark(g, "rect", "card", { width, height: i === current ? rowHeight(ctx) + 4 : 74, rx: 12, class: "fl-card", "data-best": best, opacity: focused ? 1 : 0 });
    drawStandby(g, way, i > 0, ctx);
    mark(g, "text", "loss", { x: lossX, y: isStacked(ctx) ? 28 : 40, "text-anchor": "end", class: `fl-big ${i === current ? "fl-wrong" : "fl-soft"} ${ctx.asked() === "cheapest" ? "" : "fl-answer"}` }, isCost ? way.missed : way.loss_text);
    drawBar(g, way, ctx, { x, isCost, best, shown: revealed && (current < 0 || i <= current) });
  });
  const keys = isCost ? view.ways[0].costs.map(([, , text], n) => [`fl-strategies-cost-${n}`, text]) : [["fl-band", measure]];
  legend(mark(svg, "g", "key", { transform: `translate(${left} 0)` }), "key", keys, { y: ctx.height - 38, width: width - left });
}

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawRows(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawRows(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

// A row per strategy: what it keeps in the second region, what an outage takes, and a bar of its monthly costs or its recovery phases.

import { drawShape } from "../kit/_cluster/view.js";
import { mark, marks, scale, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const TOP = 26;

const isStacked = (ctx) => ctx.width < 740;
const rowHeight = (ctx) => (isStacked(ctx) ? 106 : 90);
const height = (width, view) => TOP + view.ways.length * rowHeight({ width });

function drawStandby(g, { name, has, running }, hasReplica, ctx) {
  const stacked = isStacked(ctx);
  mark(g, "text", "name", { x: stacked ? 88 : 152, y: stacked ? 22 : 36, class: "fl-big" }, name);
  mark(g, "text", "has", { x: stacked ? 88 : 152, y: stacked ? 38 : 58, class: "fl-soft", style: !stacked && "font-size: 14px" }, has);
  const icons = mark(g, "g", "icons", { transform: stacked ? "translate(23 26) scale(0.56)" : "translate(32 41)" });
  drawShape(icons, { shape: "database", hue: Number(hasReplica) }, 19);
  marks(icons, "servers", Array.from({ length: hasReplica ? SERVERS : 0 }), (_server, n) => n, (one, _server, n) =>
    mark(one, "circle", "server", { cx: 15 * (n % 5) + 36, cy: n < 5 ? -8 : 8, r: 5.5, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 }));
}

function drawBar(g, way, ctx, { x, isCost, shown, best }) {
  const [y, thick] = isStacked(ctx) ? [50, 18] : [18, 24];
  const parts = isCost ? way.costs : way.phases;
  marks(g, "parts", parts, (_part, n) => n, (one, [from, to, text], n) => {
    const width = shown || (isCost && !n) ? x(to) - x(from) : 0;
    mark(one, "rect", "part", { x: x(from), y, width, height: thick, rx: 3, class: isCost ? `fl-strategies-cost-${n}` : `fl-band fl-band-${ctx.words.phases.indexOf(text)}` });
    mark(one, "text", "name", { x: x(from) + 4, y: y + thick / 2 + 4 }, !isCost && widthOf(text) + 8 < width ? text : "");
    mark(one, "title", "title", {}, text);
  });
  const end = shown ? parts.at(-1)[1] : Number(isCost) * parts[0][1];
  const total = isCost ? ctx.say(ctx.words.monthly, { usd: way.total }) : way.back_text;
  mark(g, "text", "total", { x: x(end) + 8, y: y + thick / 2 + (best ? 8 : 5), class: best ? `fl-good ${x(end) + 200 < ctx.width ? "fl-huge" : "fl-big"}` : "fl-big" }, shown ? total : "?");
  const sum = mark(g, "text", "sum", { x: x(0), y: y + thick + 20, style: "font-size: 14px" });
  mark(sum, "tspan", "bill", { fill: "var(--fl-accent-text)" }, isCost ? `${way.bill} ${parts[0][2]}` : "");
  mark(sum, "tspan", "lost", { fill: "var(--fl-failed-text)" }, isCost && shown ? ` + ${way.lost} ${parts[1][2]}` : "");
}

function drawRows(view, ctx, isCost) {
  const { svg, width, words, step, revealed } = ctx;
  const [left, lossX] = isStacked(ctx) ? [12, width - 12] : [440, 410];
  const x = scale(0, Math.max(...view.ways.map((way) => (isCost ? way.costs : way.phases).at(-1)[1])), left, width - 140);
  const measure = isCost ? words.month : words.downtime;
  const headings = [[12, isStacked(ctx) ? measure : words.region], [lossX, isCost ? words.missed : words.loss], [left, isStacked(ctx) ? "" : measure]];
  headings.forEach(([at, text], i) => mark(svg, "text", `heading${i}`, { x: at, y: 16, "text-anchor": i === 1 && "end", class: "fl-node-title fl-soft" }, text));
  const current = view.ways.findIndex(({ way }) => way === step?.way);
  marks(svg, "ways", view.ways, (way) => way.way, (parent, way, i) => {
    const best = isCost && revealed && current < 0 && way.best;
    const focused = best || i === current || step?.spot.includes(way.way);
    const g = mark(parent, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})`, "data-muted": isCost && revealed && !focused });
    mark(g, "rect", "card", { width, height: rowHeight(ctx) - 8, rx: 12, class: "fl-card", "data-best": best, opacity: focused || !step ? 1 : 0.45 });
    drawStandby(g, way, i > 0, ctx);
    mark(g, "text", "loss", { x: lossX, y: isStacked(ctx) ? 38 : 46, "text-anchor": "end", class: `fl-big ${i === current ? "fl-wrong" : "fl-soft"} ${ctx.asked() === "cheapest" ? "" : "fl-answer"}` }, isCost ? way.missed : way.loss_text);
    drawBar(g, way, ctx, { x, isCost, best, shown: revealed && (current < 0 || i <= current) });
  });
}

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawRows(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawRows(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

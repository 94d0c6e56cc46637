// A row per strategy: what it keeps in the second region, what an outage takes, and a bar of its monthly costs or its recovery phases.

import { drawShape } from "../kit/_cluster/view.js";
import { mark, marks, paragraph, scale, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const TOP = 26;
const COLUMNS = { outage: 230, bar: 400 };

const isStacked = (ctx) => ctx.width < 680;
const rowHeight = (ctx) => (isStacked(ctx) ? 106 : 90);
const height = (width, view) => TOP + view.ways.length * rowHeight({ width });

function drawStandby(g, { name, has, running }, hasReplica, ctx) {
  const stacked = isStacked(ctx);
  mark(g, "text", "name", { x: stacked ? 88 : 14, y: stacked ? 22 : 25, class: "fl-big" }, name);
  paragraph(g, "has", has, { ...(stacked ? { x: 88, y: 38, width: ctx.width } : { x: hasReplica ? 120 : 56, y: 52, width: 88 }), className: "fl-soft" });
  const icons = mark(g, "g", "icons", { transform: stacked ? "translate(23 26) scale(0.56)" : "translate(29 55) scale(0.8)" });
  drawShape(icons, { shape: "database", hue: Number(hasReplica) }, 19);
  marks(icons, "servers", Array.from({ length: hasReplica ? SERVERS : 0 }), (_server, n) => n, (one, _server, n) =>
    mark(one, "circle", "server", { cx: 15 * (n % 5) + 36, cy: n < 5 ? -8 : 8, r: 5.5, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 }));
}

// What one outage takes: time if the row is about costs, and otherwise data.
function drawOutage(g, way, ctx, isCost) {
  const stacked = isStacked(ctx);
  const share = way.missed_min / Math.max(...ctx.view.ways.map((one) => one.missed_min));
  const outage = mark(g, "g", "outage", { class: ctx.asked() !== "cheapest" && "fl-answer" });
  mark(outage, "rect", "bar", { x: COLUMNS.outage, y: 18, width: isCost && !stacked ? Math.max(1, 140 * share) : 0, height: 24, rx: 3, class: "fl-strategies-cost-1" });
  const place = stacked ? { x: ctx.width - 12, y: 38, "text-anchor": "end" } : { x: COLUMNS.outage, y: isCost ? 66 : 38, "text-anchor": "start" };
  mark(outage, "text", "length", { ...place, class: "fl-big fl-wrong", style: !stacked && "font-size: 20px" }, isCost ? way.missed : way.loss_text);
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
  const sum = mark(g, "text", "sum", { x: x(0), y: y + thick + 20, style: "font-size: 13px" });
  mark(sum, "tspan", "bill", { fill: "var(--fl-accent-text)" }, isCost ? `${way.bill} ${parts[0][2]}` : "");
  mark(sum, "tspan", "lost", { fill: "var(--fl-failed-text)" }, isCost && shown ? ` + ${way.lost} ${parts[1][2]}` : "");
}

function drawRows(view, ctx, isCost) {
  const { svg, width, words, step, revealed } = ctx;
  const [left, lossX] = isStacked(ctx) ? [12, width - 12] : [COLUMNS.bar, COLUMNS.outage];
  const x = scale(0, Math.max(...view.ways.map((way) => (isCost ? way.costs : way.phases).at(-1)[1])), left, width - 132);
  const measure = isCost ? words.month : words.downtime;
  const headings = [[12, isStacked(ctx) ? measure : words.region], [lossX, isCost ? words.missed : words.loss], [left, isStacked(ctx) ? "" : measure]];
  headings.forEach(([at, text], i) => mark(svg, "text", `heading${i}`, { x: at, y: 16, "text-anchor": i === 1 && isStacked(ctx) && "end", class: "fl-node-title fl-soft" }, text));
  const current = view.ways.findIndex(({ way }) => way === step?.way);
  marks(svg, "ways", view.ways, (way) => way.way, (parent, way, i) => {
    const best = isCost && revealed && current < 0 && way.best;
    const focused = best || i === current || step?.spot.includes(way.way);
    const g = mark(parent, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})`, "data-muted": isCost && revealed && !focused });
    mark(g, "rect", "card", { width, height: rowHeight(ctx) - 8, rx: 12, class: "fl-card", "data-best": best, opacity: focused || !step ? 1 : 0.45 });
    drawStandby(g, way, i > 0, ctx);
    drawOutage(g, way, ctx, isCost);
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

// A column per strategy: what it keeps in the second region, and a stack of its monthly costs or its recovery phases.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { mark, marks, paragraph, widthOf } from "../kit/drawing.js";

const SERVERS = 10;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const WIDE = { left: 104, gap: 10, height: 400, base: 338, stack: 132, rows: [134, 156, 362, 384] };
const NARROW = { left: 0, gap: 0, height: 456, base: 356, stack: 112, rows: [157, 202, 398, 443] };
const LOOKS = ["", "", "fl-strategies-bill", "fl-wrong"];

function drawStandby(g, { running }, hasReplica, column) {
  const icons = mark(g, "g", "icons", { transform: `translate(0 62) scale(${Math.min(1, column / 156)})` });
  drawShape(mark(icons, "g", "data", { transform: hasReplica && "translate(-48 0)" }), { shape: "database", hue: 1, lead: hasReplica }, 18);
  marks(icons, "servers", Array.from({ length: hasReplica ? SERVERS : 0 }), (_server, n) => n, (one, _server, n) =>
    mark(one, "circle", "server", { cx: 18 * (n % 5) - 13, cy: n < 5 ? -9 : 9, r: 7, class: "fl-strategies-server", "data-on": n < running * SERVERS - 0.5 }));
}

function drawColumns(view, ctx, isCost) {
  const { svg, width, words, step, narrow, revealed } = ctx;
  const { left, gap, height, rows, ...sizes } = narrow ? NARROW : WIDE;
  const [base, stack] = isCost ? [sizes.base, sizes.stack] : [height - 16, height - 170];
  const column = (width - left + gap) / view.ways.length - gap;
  const bar = column * (isCost ? 0.56 : 0.86);
  const full = revealed && !step?.running;
  const judged = revealed && (!step || step.final);
  const stacks = view.ways.map((way) => (isCost ? way.costs : way.phases));
  const unit = stack / Math.max(...stacks.map((parts) => parts.at(-1)[1]));
  const labels = isCost ? words.rows.slice(0, full ? 4 : 3) : [words.rows[0]];
  const strong = narrow ? "fl-strong" : "fl-big";
  let spot = {};
  mark(svg, "rect", "card", { width: narrow ? width : 0, height, rx: 12, class: "fl-card" });
  paragraph(svg, "region", narrow ? "" : words.region, { x: 0, y: 66, width: left - 8, className: "fl-node-title" });
  paragraph(svg, "month", narrow || !isCost ? "" : words.month, { x: 0, y: 260, width: left - 8, className: "fl-node-title" });
  marks(svg, "labels", labels, String, (g, text, n) => {
    const at = narrow ? { x: width / 2, y: rows[n] - 20, "text-anchor": "middle" } : { x: 0, y: rows[n], "text-anchor": "start" };
    mark(g, "rect", "band", { x: 8, y: rows[n] - 34, width: narrow ? width - 16 : 0, height: 19, rx: 6, fill: "var(--fl-ground)" });
    mark(g, "text", "text", { ...at, class: `${narrow ? "" : "fl-node-title"} ${LOOKS[n]}` }, narrow && n > 1 ? ctx.say(words.monthly, { cost: text }) : text);
  });
  marks(svg, "ways", view.ways, (way) => way.way, (parent, way, i) => {
    const x = left + i * (column + gap) + column / 2;
    const g = mark(parent, "g", "column", { transform: `translate(${x} 0)`, "text-anchor": "middle" });
    const best = isCost && judged && way.best;
    mark(g, "rect", "card", { x: -column / 2, width: narrow ? 0 : column, height, rx: 12, class: "fl-card", "data-best": best, "data-named": step?.spot.includes(way.way) });
    paragraph(g, "name", narrow ? way.name.replace("-", "- ") : way.name, { x: 0, y: narrow ? 20 : 26, width: narrow ? 72 : column - 4, className: column < 160 ? "fl-strong" : "fl-big" });
    mark(g, "path", "rules", { d: isCost && column > 160 ? `M${12 - column / 2} 112h${column - 24}m0 56h${24 - column}` : "", stroke: "var(--fl-line-soft)" });
    drawStandby(g, way, i > 0, column);
    paragraph(g, "has", way.has, { x: 0, y: column < 160 ? 92 : 99, width: narrow ? 72 : column - 4, className: "fl-soft" });
    marks(g, "rows", isCost ? [way.back_text, way.loss_text, way.bill, full ? `+ ${way.lost}` : ""] : [], (_text, n) => n, (one, text, n) =>
      mark(one, "text", "text", { y: rows[n], class: `${strong} ${LOOKS[n]}` }, revealed || ctx.asked() === "cheapest" ? text : ""));
    mark(g, "rect", "track", { x: -bar / 2, y: base - stack, width: isCost || full ? 0 : bar, height: stack, rx: 4, fill: "var(--fl-ground-2)" });
    const shown = full ? stacks[i].length : Number(isCost);
    marks(g, "parts", stacks[i], (_part, n) => n, (one, [from, to, text], n) => {
      const tall = n < shown ? (to - from) * unit : 0;
      const look = isCost ? `fl-strategies-cost-${n}` : `fl-band fl-band-${words.phases.indexOf(text)}`;
      mark(one, "rect", "part", { x: -bar / 2, y: base - from * unit - tall, width: bar, height: tall, rx: 2, class: look });
      mark(one, "text", "name", { y: base - from * unit - tall / 2 + 4 }, !isCost && tall > 14 && widthOf(text) < bar ? text : "");
      mark(one, "title", "title", {}, text);
    });
    const top = base - (stacks[i][shown - 1]?.[1] ?? 0) * unit;
    const total = isCost ? judged && way.total : full && way.back_text;
    mark(g, "text", "total", { y: top - 9, class: `${best && column > 160 ? "fl-huge" : strong} ${best ? "fl-good" : ""}` }, total || "");
    if (step?.way === way.way) spot = { x, y: Math.max(rows[1] + 60, top - (total ? 33 : 5)), width: narrow && !i ? 170 : Math.max(column - 24, 110), tone: step.tone };
  });
  callout(ctx, svg, "says", step?.says, spot);
}

const height = (_width, _view, ctx) => (ctx.narrow ? NARROW : WIDE).height;

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawColumns(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawColumns(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

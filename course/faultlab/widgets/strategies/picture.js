// One bar per strategy: its monthly cost or its recovery time.

import { band, mark, marks, paragraph, scale } from "../kit/drawing.js";

const TOP = 28;
const BAR = 26;
const TOTAL_PX = 104;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const rowHeight = (ctx) => (ctx.narrow ? 92 : 82);

function costOf({ usd: [running, downtime, data], total, best, sum }, { words, step }) {
  const edges = [0, running, running + downtime, running + downtime + data];
  const parts = words.costs.map((name, i) => [edges[i], edges[i + 1], name]);
  if (step?.running) return { parts: parts.slice(0, 1), end: edges[3], total: "", note: sum.split(" · ")[0] };
  return { parts, end: edges[3], total, best, note: sum };
}

const timeOf = (way, { words }) => ({ parts: way.phases, end: way.back, total: way.back_text, note: `${way.longest} · ${words.work}: ${way.loss_text}` });

function drawBars(view, ctx, isCost) {
  const { svg, width, words } = ctx;
  const [barOf, title, known] = isCost ? [costOf, words.month, words.costs] : [timeOf, words.back, words.phases];
  const bars = view.ways.map((way) => barOf(way, ctx));
  const x = scale(0, Math.max(...bars.map((bar) => bar.end)), 0, width - TOTAL_PX);
  mark(svg, "text", "title", { y: 14, class: "fl-soft" }, title);
  marks(svg, "ways", view.ways, (one) => one.way, (g, { way, name, has }, i) => {
    const { parts, end, total, best, note } = bars[i];
    const row = mark(g, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})`, "data-spot": way });
    mark(row, "text", "name", { y: 14, class: ctx.narrow ? "fl-strong" : "fl-big" }, name);
    mark(row, "text", "has", { x: width, y: 14, "text-anchor": "end", class: "fl-soft" }, has);
    mark(row, "rect", "track", { y: 22, width, height: BAR, rx: 4, fill: "var(--fl-ground-2)" });
    const answer = mark(row, "g", "answer", { class: "fl-answer", "data-cost": isCost });
    band(answer, "parts", parts.map(([from, to, text]) => [x(from), x(to), text]), { y: 22, height: BAR, known });
    mark(answer, "text", "total", { x: x(end) + 8, y: 40, class: best ? "fl-big fl-good" : "fl-big" }, best ? `${total} ✓` : total);
    paragraph(answer, "note", note, { x: 0, y: 64, width, className: "fl-soft" });
  });
}

const height = (_width, view, ctx) => TOP + view.ways.length * rowHeight(ctx);

export const picture = {
  views: {
    run: { height, draw: (view, ctx) => drawBars(view, ctx, !ctx.simple || ctx.asked() === "cheapest") },
    time: { height, draw: (view, ctx) => drawBars(view, ctx, false) },
  },
  prepare: (view, ctx) => Object.assign(view, { guide: view.guides[ctx.asked()], featured: FEATURED[ctx.asked()] }),
};

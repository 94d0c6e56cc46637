// One bar per strategy: its monthly cost or its recovery time.

import { drawShape } from "../kit/_cluster/view.js";
import { band, mark, marks, paragraph, scale } from "../kit/drawing.js";

const TOP = 28;
const BAR = 26;
const SERVERS = 10;
const TOTAL_PX = 104;
const FEATURED = { cheapest: "usd_hour", times: "decide_min", data: "data_gb", addresses: "ttl_min" };
const rowHeight = (ctx) => (ctx.narrow ? 108 : 82);

function costOf({ usd: [running, downtime, data], total, best, bill, sum }, { words, step, revealed }) {
  const end = running + downtime + data;
  const parts = [[0, running, words.costs[0]], [running, end, words.costs[1]]];
  if (!revealed || step?.running) return { parts: parts.slice(0, 1), end, total: bill, note: "" };
  return { parts, end, total, best, note: sum };
}

const timeOf = (way) => ({ parts: way.phases, end: way.back, total: way.back_text, note: way.longest });

function drawBars(view, ctx, isCost) {
  const { svg, width, words } = ctx;
  const [barOf, title, known] = isCost ? [costOf, words.month, words.costs] : [timeOf, words.back, words.phases];
  const bars = view.ways.map((way) => barOf(way, ctx));
  const [left, y] = ctx.narrow ? [0, 42] : [280, 8];
  const x = scale(0, Math.max(...bars.map((bar) => bar.end)), left, width - TOTAL_PX);
  mark(svg, "text", "title", { x: left, y: 14, class: "fl-soft" }, title);
  mark(svg, "text", "region", { y: 14, class: "fl-soft" }, ctx.narrow ? "" : words.region);
  marks(svg, "ways", view.ways, (one) => one.way, (g, { way, name, has, running }, i) => {
    const { parts, total, best, note } = bars[i];
    const row = mark(g, "g", "row", { transform: `translate(0 ${TOP + i * rowHeight(ctx)})`, "data-spot": way });
    mark(row, "text", "name", { y: 14, class: "fl-big" }, name);
    mark(row, "text", "has", ctx.narrow ? { x: i ? 170 : 26, y: 34 } : { x: 0, y: 64 }, has);
    const icons = [{ shape: "database", hue: 1, lead: i > 0 }, ...Array.from({ length: i ? SERVERS : 0 }, (_, n) => (n < running * SERVERS - 0.5 ? { hue: 1, lead: true } : {}))];
    const size = ctx.narrow ? 5 : 7.5;
    marks(row, "icons", icons, (_icon, n) => n, (one, icon, n) =>
      drawShape(mark(one, "g", "icon", { transform: `translate(${size * (n ? 2.8 * n + 3 : 1.8)} ${20 + 2 * size})` }), icon, n ? size : 1.6 * size));
    const answer = mark(row, "g", "answer", { class: !isCost && "fl-answer", "data-cost": isCost });
    band(answer, "parts", parts.map(([from, to, text]) => [x(from), x(to), text]), { y, height: BAR, known });
    mark(answer, "text", "total", { x: x(parts.at(-1)[1]) + 8, y: y + 18, class: best ? "fl-big fl-good" : "fl-big" }, best ? `${total} ✓` : total);
    paragraph(answer, "note", note, { x: left, y: y + 42, width: width - left });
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

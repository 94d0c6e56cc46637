// Four ways on one time line: lost work to the left of the loss, the way back to the right of it; below, what each costs a month.

import { axisX, band, cover, hatch, legend, logScale, mark, marks, paragraph, round, scale, widthOf } from "../kit/drawing.js";

const NAMES = 142;
const LOST = 92;  // px for the lost work
const TIME = { bar: 26, right: 44 };
const COST = { title: 28, bar: 15, prepared: 190, total: 70 };
const [SHORTEST, LONGEST] = [1 / 6, 25 * 60];  // minutes

function drawTime(view, ctx) {
  const { svg, width, words, narrow } = ctx;
  // On a phone, names go above the bars. `inset` is a bar's distance from the top of its row.
  const { left, top, row, inset } = narrow ? { left: 24, top: 40, row: 56, inset: 24 } : { left: NAMES, top: 26, row: 43, inset: 8.5 };
  const zero = left + LOST;
  const bottom = top + view.ways.length * row;
  const after = logScale(SHORTEST, LONGEST, zero, width - TIME.right);
  const before = logScale(SHORTEST, LONGEST, zero, left);
  mark(svg, "text", "work", { x: zero - 8, y: 12, "text-anchor": "end", class: "fl-strong" }, words.work);
  paragraph(svg, "back", words.back, { x: zero + 8, y: 12, width: width - zero - 8, className: "fl-strong" });
  const label = (minutes) => words.ticks.find(([at]) => at === minutes)[1];
  const ticks = words.ticks.map(([at]) => at);
  const sparse = [ticks[0], ticks[2], ticks[4]];
  axisX(svg, "after", after, { y: bottom, values: width - zero < 260 ? sparse : ticks, format: label, grid: bottom - top });
  axisX(svg, "before", before, { y: bottom, values: sparse, format: label, grid: bottom - top });
  marks(svg, "ways", view.ways, (one) => one.way, (g, one, i) => {
    const y = top + i * row;
    mark(g, "text", "name", { x: 0, y: y + 18, class: "fl-strong" }, one.name);
    // The bar takes the place of the second line once it's shown.
    const has = narrow && ctx.revealed ? { x: Math.max(zero, widthOf(one.name, 600)) + 8, y: y + 18 } : { x: 0, y: y + 34 };
    mark(g, "text", "has", { ...has, class: "fl-soft" }, one.has);
    drawWay(mark(g, "g", "answer", { class: "fl-answer" }), one, ctx, { y: y + inset, before, after });
  });
  const gaps = narrow ? view.ways.map((_one, i) => `V${top + i * row + 4}m0 ${ctx.revealed ? 18 : 34}`).join("") : "";  // for the names
  mark(svg, "path", "zero", { d: `M${zero} 2${gaps}V${bottom + 6}`, class: "fl-strategies-zero" });
  cover(ctx, { x: NAMES + 2, y: top, width: width - NAMES - 4, height: bottom - top - 2 });
  return bottom + 24;
}

function drawWay(g, one, ctx, { y, before, after }) {
  const [zero, ready, back] = [after(0), after(one.phases.at(-1)[1]), after(one.back)];
  const lost = before(one.loss);
  mark(g, "rect", "lost", { x: round(lost), y, width: round(zero - lost), height: TIME.bar, class: "fl-strategies-work" });
  const inside = widthOf(one.loss_text, 600) + 10 < zero - lost || widthOf(one.loss_text, 600) + 6 > lost;
  mark(g, "text", "loss", { x: round(inside ? zero - 6 : lost - 6), y: y + 17, "text-anchor": "end", class: "fl-strong" }, one.loss_text);
  band(g, "phases", one.phases.map(([from, to, text]) => [after(from), after(to), text]), { y, height: TIME.bar, known: ctx.words.phases });
  mark(g, "rect", "part", { x: round(ready), y, width: round(Math.max(0, back - ready)), height: TIME.bar, fill: hatch(ctx, "part"), class: "fl-strategies-part" });
  mark(g, "text", "back", { x: round(back) + 6, y: y + 17, class: "fl-strong" }, one.back_text);
}

// What each costs a month: to be prepared, and an outage's share for the missing hours and the lost work.
function drawCosts(view, ctx, top) {
  const { svg, width, words } = ctx;
  const { left, row, inset } = ctx.narrow ? { left: 1, row: 42, inset: 18 } : { left: COST.prepared + 10, row: 27, inset: 0 };
  const most = Math.max(...view.ways.map((one) => one.usd.reduce((sum, usd) => sum + usd, 0)));
  const x = scale(0, most, left, width - COST.total);
  const parts = ["prepared", "missing", "lost"];
  mark(svg, "text", "month", { x: 0, y: top + 12, class: "fl-strong" }, words.month);
  marks(svg, "costs", view.ways, (one) => one.way, (g, one, i) => {
    const y = top + COST.title + i * row;
    mark(g, "text", "name", { x: 0, y: y + 12 }, one.name);
    mark(g, "text", "prepared", { x: COST.prepared, y: y + 12, "text-anchor": "end", class: "fl-soft" }, ctx.say(words.usd, { n: ctx.number(one.usd[0]) }));
    const answer = mark(g, "g", "answer", { class: "fl-answer" });
    let sum = 0;
    parts.forEach((part, k) => {
      const from = x(sum);
      sum += one.usd[k];
      mark(answer, "rect", part, { x: round(from), y: y + inset, width: round(x(sum) - from), height: COST.bar, class: `fl-strategies-${part}` });
    });
    mark(answer, "text", "total", { x: round(x(sum)) + 6, y: y + inset + 12, class: one.best ? "fl-strong" : "fl-soft" }, `${one.total}${one.best ? " ✓" : ""}`);
  });
  const height = view.ways.length * row;
  cover(ctx, { x: COST.prepared + 8, y: top + COST.title - 4, width: width - COST.prepared - 10, height, key: "cover-costs" });
  return top + COST.title + height;
}

export const picture = {
  height: 432,

  draw(view, ctx) {
    const { words, width, svg } = ctx;
    const phases = [...new Set(words.phases)].map((text) => [`fl-band fl-band-${words.phases.indexOf(text)}`, text]);
    const under = legend(svg, "phases", [...phases, ["fl-strategies-part", words.part, hatch(ctx, "part")]], { y: drawTime(view, ctx), width });
    const bottom = drawCosts(view, ctx, under + 8);
    ctx.grow(legend(svg, "parts", ["prepared", "missing", "lost"].map((part) => [`fl-strategies-${part}`, words[part]]), { y: bottom, width }));
  },
};

// The map of copies: three places with a card for each copy, and below it what the disaster costs, left and right of its moment.

import { band, cover, fitting, hatch, inLines, legend, logScale, makePressable, mark, marks, round, shapes, widthOf } from "../kit/drawing.js";

const EDGE = 5;
const BETWEEN = 14;  // the regions
const CARD = { top: 24, height: 45, step: 50 };
const COST = { head: 30, bar: 18, ticks: 16, band: 24 };
const SHORTEST_H = 1 / 3600, LONGEST_H = 200 * 24;

// The places stand side by side, and so do the two costs. On a phone, both are stacked.
function layout(width, view, { narrow }) {
  const heights = view.places.map((cards, i) => CARD.top + (cards.length + (i === 0)) * CARD.step + 4);
  const column = (width - BETWEEN - 3 * EDGE) / 3;
  const tops = [22, 22 + heights[0] + EDGE, 22 + heights[0] + EDGE + heights[1] + BETWEEN];
  const places = heights.map((height, i) => (narrow
    ? { x: EDGE, y: tops[i], width: width - 2 * EDGE, height }
    : { x: round(EDGE + i * (column + EDGE) + (i === 2 ? BETWEEN - EDGE : 0)), y: 22, width: round(column), height: Math.max(...heights) }));
  const lossTop = places[2].y + places[2].height + EDGE + COST.head + (narrow ? 32 : 0);
  const downtimeTop = lossTop + (narrow ? COST.bar + COST.ticks + COST.head + 6 : 0);
  return { places, lossTop, downtimeTop, bandTop: downtimeTop + COST.bar + COST.ticks + (narrow ? 32 : 14) };
}

// ---- what a copy is, as a shape: a server with its lights, a drum, a box with a lid, a strip of records

const ICONS = {
  hot: "M1 2h18v7H1zM1 11h18v7H1zM4 5.5h3M4 14.5h3",
  warm: "M2 5c0-4 16-4 16 0v10c0 4-16 4-16 0zM2 5c0 4 16 4 16 0",
  cold: "M1 3h18v5H1zM3 8v10h14V8M8 12h4",
  log: "M4 1h12v18H4zM7 5h6M7 9h6M7 13h6",
};

const LOCK = "M0 5h10v7H0zM2 5V3a3 3 0 0 1 6 0v2";

function drawCard(g, card, { x, y, width, name }, ctx) {
  const { words, say, params, revealed } = ctx;
  const off = card.fate === "off";
  const fate = revealed || off ? card.fate : "spare";
  const press = mark(g, "g", "press");
  press.flClass = "fl-boxed";
  mark(press, "rect", "box", { x, y, width, height: CARD.height, rx: 6, class: `fl-places-card fl-places-${fate}` });
  mark(press, "path", "icon", { d: ICONS[card.kind], transform: `translate(${x + 6} ${y + 5}) scale(0.8)`, class: `fl-places-icon fl-places-icon-${card.kind} fl-places-icon-${fate}` });
  const title = words.titles[card.kind];
  const left = x + 26;
  mark(press, "text", "title", { x: left, y: y + 18, class: off ? "fl-soft" : "fl-strong" }, title);
  mark(press, "path", "strike", { d: fate === "struck" ? `M${left - 2} ${y + 14}h${round(widthOf(title, 600) + 4)}` : "", class: "fl-places-strike" });
  const price = widthOf(title, 600) + widthOf(card.price) + 5 < x + width - 6 - left ? card.price : "";
  mark(press, "text", "price", { x: x + width - 6, y: y + 18, "text-anchor": "end", class: "fl-soft" }, off ? "" : price);
  const told = { used: `✓ ${words.used[card.kind]}`, struck: `✗ ${words.why[card.why] ?? ""}`, spare: card.how, off: words.off }[fate];
  mark(press, "text", "told", { x: x + 7, y: y + 36, class: { used: "fl-strong fl-good", struck: "fl-wrong" }[fate] ?? "fl-soft" }, fitting(told, width - 14 - (card.locked ? 14 : 0), fate === "used" ? 600 : 400));
  mark(press, "path", "lock", { d: card.locked ? LOCK : "", transform: `translate(${x + width - 17} ${y + 25})`, class: "fl-places-lock" });
  mark(press, "title", "tip", {}, told);
  const others = params.off.filter((one) => one.copy !== card.i);
  const next = off ? others : [...others, { copy: card.i }].sort((a, b) => a.copy - b.copy);
  makePressable(press, "fl-press", say(words.press, { copy: title, place: name }), () => ctx.set("off", next), { pressed: !off });
}

// ---- the places: two zones of this region, and another region

function drawPlace(g, view, ctx, index, { x, y, width, height }) {
  const { words } = ctx;
  const lost = view.lost.includes(["here", "zone", "region"][index]);
  mark(g, "rect", "ground", { x, y, width, height, rx: 8, class: `fl-places-place ${lost ? "fl-places-lost" : ""}` });
  mark(g, "rect", "hatch", { x, y, width, height, rx: 8, fill: lost ? hatch(ctx, "lost", { gap: 9 }) : "none" });
  mark(g, "text", "name", { x: x + EDGE + 4, y: y + 17, class: "fl-strong fl-halo" }, words.places[index]);
  mark(g, "text", "lost", { x: x + width - EDGE - 4, y: y + 17, "text-anchor": "end", class: "fl-strong fl-wrong fl-halo" }, lost ? `✗ ${words.lost}` : "");
  const room = { x: x + EDGE, y: y + CARD.top, width: width - 2 * EDGE, name: words.places[index] };
  if (index === 0) drawData(mark(g, "g", "data"), view, room);
  marks(g, "cards", view.places[index], (card) => card.i, (one, card, i) => drawCard(one, card, { ...room, y: room.y + (i + (index === 0)) * CARD.step }, ctx));
}

// The data in use, and what has happened to them.
function drawData(g, view, { x, y, width }) {
  g.classList.add("fl-boxed");
  mark(g, "rect", "box", { x, y, width, height: CARD.height, rx: 6, class: "fl-places-data" });
  mark(g, "text", "name", { x: x + 10, y: y + 18, class: "fl-strong" }, fitting(`${view.data.name}, ${view.data.size}`, width - 16, 600));
  mark(g, "text", "happened", { x: x + 10, y: y + 36, class: "fl-wrong" }, fitting(`⚡ ${view.happened}`, width - 16));
}

// ---- what it costs: lost work to the left of the disaster, downtime to the right, each as far as it reaches

function drawSide(g, cost, ctx, { y, middle, way, text }) {
  const reach = logScale(SHORTEST_H, LONGEST_H, middle + way * 14, way < 0 ? 0 : ctx.width);
  const end = cost.hours === null ? reach(LONGEST_H) : reach(Math.min(cost.hours, LONGEST_H));
  const [from, allowed] = [middle + way * 12, reach(cost.allowed)];
  const rect = (to) => ({ x: round(Math.min(from, to)), width: round(Math.abs(to - from)) });
  mark(g, "rect", "room", { ...rect(way < 0 ? 0 : ctx.width), y, height: COST.bar, rx: 3, class: "fl-places-room" });
  mark(g, "rect", "allowed", { ...rect(allowed), y, height: COST.bar, rx: 3, class: "fl-places-allowed" });
  mark(g, "rect", "bar", { ...rect(end), y: y + 4, height: COST.bar - 8, rx: 2, class: `fl-answer fl-places-${cost.good ? "kept" : "missed"}` });
  mark(g, "path", "limit", { d: `M${round(allowed)} ${y - 5}v${COST.bar + 10}`, class: "fl-places-limit" });
  const atLeft = way < 0 || ctx.narrow;
  const lines = inLines(`${cost.good ? "✓" : "✗"} ${text}`, ctx.width, 600);
  marks(g, "text", lines.toReversed(), (_line, i) => i, (one, line, i) => mark(one, "text", "line", {
    x: atLeft ? 0 : ctx.width, y: y - 11 - 15 * i, "text-anchor": atLeft ? "start" : "end", class: `fl-strong fl-answer ${cost.good ? "fl-good" : "fl-wrong"}`,
  }, line));
  marks(g, "ticks", ctx.words.ticks, ([hours]) => hours, (one, [hours, word]) => {
    mark(one, "path", "tick", { d: `M${round(reach(hours))} ${y + COST.bar}v4`, class: "fl-tick" });
    mark(one, "text", "word", { x: round(reach(hours)), y: y + COST.bar + 16, "text-anchor": "middle", class: "fl-soft" }, word);
  });
}

// Returns the y below the downtime's steps.
function drawCost(view, ctx, { lossTop, downtimeTop, bandTop }) {
  const { svg, width, words, say, narrow } = ctx;
  const middle = narrow ? 10 : round(width / 2);
  const g = mark(svg, "g", "cost");
  drawSide(mark(g, "g", "loss"), view.loss, ctx, { y: lossTop, middle, way: narrow ? 1 : -1, text: say(words.loss, { t: view.loss.text, most: view.loss.most }) });
  drawSide(mark(g, "g", "downtime"), view.downtime, ctx, { y: downtimeTop, middle, way: 1, text: say(words.downtime, { t: view.downtime.text, most: view.downtime.most }) });
  mark(g, "path", "moment", { d: shapes("diamond", [...new Set([lossTop, downtimeTop])].map((y) => [middle, y + COST.bar / 2]), 9), class: "fl-places-moment" });
  const answer = mark(g, "g", "steps", { class: "fl-answer" });
  const whole = view.steps.reduce((sum, [, hours]) => sum + hours, 0);
  let at = 0;
  const parts = view.steps.map(([name, hours, text]) => {
    const from = at;
    at += (hours / whole) * width;
    return [from, at, `${name}, ${text}`];
  });
  const known = words.steps.map((word) => parts.find((_part, i) => view.steps[i][0] === word)?.[2]);
  band(answer, "band", parts, { y: bandTop, height: COST.band, known });
  // Most steps are too short for their names on a phone, and there's no hovering to see a tooltip.
  const named = narrow ? parts.map(([, , text]) => [`fl-band fl-band-${known.indexOf(text) % 7}`, text]) : [];
  const bottom = legend(answer, "legend", named, { y: bandTop + COST.band + 6, width });
  return narrow ? bottom : bandTop + COST.band;
}

export const picture = {
  height: (width, view, ctx) => layout(width, view, ctx).bandTop + COST.band + 22,

  draw(view, ctx) {
    const { svg, width, words, say, narrow } = ctx;
    const frame = layout(width, view, ctx);
    const zone = frame.places[1];
    mark(svg, "rect", "region", { x: 0, y: 0, width: round(zone.x + zone.width + EDGE), height: zone.y + zone.height + EDGE, rx: 12, class: "fl-places-region" });
    mark(svg, "text", "name", { x: EDGE * 2 + 4, y: 16, class: "fl-soft" }, words.region);
    frame.places.forEach((room, i) => drawPlace(mark(svg, "g", `place${i}`), view, ctx, i, room));
    const bottom = drawCost(view, ctx, frame);
    const y = frame.lossTop - COST.head + 8;
    cover(ctx, { x: 0, y, width, height: bottom - y });
    mark(svg, "text", "parts", { x: 0, y: narrow ? frame.bandTop - 7 : bottom + 17, class: "fl-soft fl-answer" }, view.steps.length ? words.parts : "");
    mark(svg, "text", "price", { x: width, y: narrow ? y - 20 : bottom + 17, "text-anchor": "end", class: "fl-strong" }, say(words.price, { usd: view.price }));
    ctx.grow(bottom + 2);
  },
};

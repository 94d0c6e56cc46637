// The map of backups: three places with a card for each backup, and below them the data loss and the downtime.

import { drawShape } from "../kit/_cluster/view.js";
import { fitting, makePressable, mark, marks, paragraph, round, widthOf } from "../kit/drawing.js";

const EDGE = 5;
const BETWEEN = 14;  // the regions
const CARDS_TOP = 22;
const HUES = { used: "ok", spare: 1 };

const cardStep = ({ narrow }) => (narrow ? 37 : 58);

// The regions stand side by side. On a phone, they're stacked.
function layout(width, view, ctx) {
  const heights = view.places.map((cards, i) => CARDS_TOP + (cards.length + (i === 0)) * cardStep(ctx) + 2);
  const column = ctx.narrow ? width : (width - BETWEEN) / 2;
  const tops = [22, 22 + heights[0] + EDGE, 22 + heights[0] + EDGE + heights[1] + BETWEEN];
  const places = heights.map((height, i) => ({ x: EDGE, y: tops[i], width: column - 2 * EDGE, height }));
  if (!ctx.narrow) Object.assign(places[2], { x: column + BETWEEN, y: 0, width: column, height: heights[2] + 2 });
  return { places, bottom: places[2].y + places[2].height };
}

const LOCK = "M0 5h10v7H0zM2 5V3a3 3 0 0 1 6 0v2";

function drawStore(g, ctx, { x, y, width }, { title, note, fate, look }) {
  const height = cardStep(ctx) - 3;
  const radius = ctx.narrow ? 9 : 18;
  const [left, middle] = [x + 2 * radius + 16, y + height / 2];
  mark(g, "rect", "box", { x, y, width, height, rx: 8, class: `fl-places-card fl-places-${fate}` });
  const icon = mark(g, "g", "icon", { transform: `translate(${x + radius + 7} ${middle})`, opacity: fate === "off" ? 0.3 : 1 });
  drawShape(icon, { shape: "database", hue: HUES[fate], lead: fate === "used", down: fate === "struck" }, radius);
  mark(g, "text", "title", { x: left, y: middle - 3, class: fate === "off" ? "fl-soft" : "fl-node-title" }, title);
  mark(g, "text", "note", { x: left, y: middle + 13, class: look ?? "fl-soft" }, fitting(note, x + width - left - 4));
}

function drawCard(g, card, room, ctx) {
  const { words, say, params, revealed, step } = ctx;
  const { x, y, width, name } = room;
  const off = card.fate === "off";
  const known = revealed && !(step?.pending && card.fate === "used");
  const fate = known || off || card.why === "place" ? card.fate : "spare";
  const press = mark(g, "g", "press", { "data-spot": !step?.final && `card-${card.i}` });
  press.flClass = "fl-boxed";
  const title = words.titles[card.kind];
  const note = { used: `✓ ${words.used[card.kind]}`, struck: words.why[card.why], spare: card.how, off: words.off }[fate];
  drawStore(press, ctx, room, { title, note, fate, look: { used: "fl-good", struck: "fl-wrong" }[fate] });
  mark(press, "text", "price", { x: x + width - (card.locked ? 22 : 6), y: y + 13, "text-anchor": "end", class: "fl-soft" }, off || ctx.simple ? "" : card.price);
  mark(press, "path", "lock", { d: card.locked && (!ctx.simple || params.disaster === "ransom") ? LOCK : "", transform: `translate(${x + width - 17} ${y + 4})`, class: "fl-places-lock" });
  const others = params.off.filter((one) => one.copy !== card.i);
  const next = off ? others : [...others, { copy: card.i }].sort((a, b) => a.copy - b.copy);
  makePressable(press, "fl-press", say(words.press, { copy: title, place: name }), () => ctx.set("off", next), { pressed: !off });
}

// ---- the places: two zones of this region, and another region

function drawPlace(g, view, ctx, index, { x, y, width, height }) {
  const { words } = ctx;
  const lost = view.lost.includes(["here", "zone", "region"][index]);
  mark(g, "rect", "ground", { x, y, width, height, rx: 8, class: `fl-places-place ${lost ? "fl-places-lost" : ""}` });
  mark(g, "text", "name", { x: x + EDGE + 4, y: y + 17, class: index === 2 ? "fl-node-title" : "fl-soft" }, words.places[index]);
  const room = { x: x + EDGE, y: y + CARDS_TOP, width: width - 2 * EDGE, name: words.places[index] };
  if (index === 0) drawStore(mark(g, "g", "data"), ctx, room, { title: view.data.name, note: view.happened, fate: "struck", look: "fl-wrong" });
  marks(g, "cards", view.places[index], (card) => card.i, (one, card, i) => drawCard(one, card, { ...room, y: room.y + (i + (index === 0)) * cardStep(ctx) }, ctx));
}

function drawCost(g, view, ctx, top) {
  const { width, words, say } = ctx;
  let y = top;
  for (const key of ["loss", "downtime"]) {
    const { good, text, most } = view[key];
    const className = `${ctx.narrow ? "fl-strong" : "fl-big"} ${good ? "fl-good" : "fl-wrong"}`;
    y = paragraph(g, key, `${good ? "✓" : "✗"} ${say(words[key], { t: text, most })}`, { x: 0, y, width, className }) + (ctx.narrow ? 0 : 6);
  }
  const whole = view.steps.reduce((sum, [, hours]) => sum + hours, 0);
  let x = 0;
  marks(g, "band", view.steps, ([name]) => name, (part, [name, hours, text], i) => {
    const room = (hours / whole) * width;
    mark(part, "rect", "bar", { x, y: y - 11, width: Math.max(1, room - 2), height: 28, rx: 6, class: i ? "fl-band-0" : "fl-band-5" });
    mark(part, "text", "name", { x: x + room / 2, y: y + 7, "text-anchor": "middle", class: "fl-strong" }, [`${name}, ${text}`, text].find((one) => widthOf(one, 600) + 4 < room) ?? "");
    mark(part, "title", "title", {}, `${name}, ${text}`);
    x += room;
  });
  mark(g, "text", "price", { y: y + 32, class: "fl-strong" }, ctx.simple ? "" : say(words.price, { usd: view.price }));
  ctx.grow(y + (ctx.simple ? 18 : 36));
}

export const picture = {
  height: (width, view, ctx) => layout(width, view, ctx).bottom + (ctx.narrow ? 66 : 92) + (ctx.simple ? 0 : 24),

  draw(view, ctx) {
    const { svg, width, words, narrow } = ctx;
    const frame = layout(width, view, ctx);
    const down = view.lost.includes("zone");
    const zone = frame.places[1];
    mark(svg, "rect", "region", { x: 0, y: 0, width: round(zone.x + zone.width + EDGE), height: zone.y + zone.height + EDGE, rx: 10, class: down ? "fl-places-lost" : "fl-places-place" });
    mark(svg, "text", "name", { x: EDGE * 2 + 4, y: 16, class: `fl-node-title ${down ? "fl-wrong" : ""}` }, down ? `✗ ${words.region}: ${words.lost.toLowerCase()}` : words.region);
    frame.places.forEach((room, i) => drawPlace(mark(svg, "g", `place${i}`), view, ctx, i, room));
    drawCost(mark(svg, "g", "cost", { class: "fl-answer", display: ctx.step && !ctx.step.final && "none" }), view, ctx, frame.bottom + (narrow ? 17 : 28));
  },
};

// Two regions with their backups. Data flows from the ones that are used into a database, while the downtime adds up below.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { makePressable, mark, marks, paragraph, scale, widthOf } from "../kit/drawing.js";

const HUES = { used: "ok", spare: 1 };
const LOCK = "M22 12h11v9H22zM24 12V9a3.5 3.5 0 0 1 7 0v3";
const GLYPHS = { hot: "M-4 -1v14l11 -7z", warm: "M0 -1v13m-6 -6l6 6l6 -6", log: "M-8 0h16m-16 6h16m-16 6h10", cold: "M0 -2v16m-7 -12l14 8m0 -8l-14 8" };
const clockTop = (ctx) => (ctx.narrow ? 326 : 302);

// The regions stand side by side, with backups in columns. On a phone, both are stacked.
function layout({ width, narrow }, second) {
  if (narrow) return { x: 0, y: second ? 122 : 0, width, height: second ? 196 : 114, database: [width - 58, second ? 132 : 52], at: (i) => [24, 50 + 40 * i] };
  const column = (width - 12) / 6;
  const columns = second ? 4 : 2;
  return { x: second ? 2 * column + 12 : 0, y: 0, width: columns * column, height: 290, column, database: [columns * column / 2, 226], at: (i) => [(i + 0.5) * column, 72] };
}

function drawBackup(g, card, [x, y], { column, filled, database: [toX, toY] }, ctx) {
  const { words, params, narrow, simple } = ctx;
  const off = card.fate === "off";
  const known = ctx.revealed && !ctx.step?.waiting.includes(card.i);
  const fate = known || off ? card.fate : "spare";
  const d = narrow ? `M${simple ? 176 : toX - 50} ${y}L${toX} ${toY}` : `M${x} ${y + 80}L${toX} ${toY - 6}`;
  const flowing = filled && fate === "used";
  marks(g, "flow", flowing ? ["pipe", "data"] : [], String, (one, part) => mark(one, "path", part, { d, class: `fl-places-${part}` }));
  const press = mark(g, "g", "press", { transform: `translate(${x} ${y})`, "text-anchor": narrow ? "start" : "middle" });
  mark(press, "path", "target", { d: narrow ? "M-20 -19h190v38h-190z" : "M-44 -28h88v104h-88z", class: "fl-target" });
  const icon = mark(press, "g", "icon", { transform: narrow && "scale(0.58)", class: `fl-places-${fate}` });
  drawShape(icon, { shape: "database", hue: HUES[fate], lead: fate === "used", down: fate === "struck" }, 24);
  mark(icon, "path", "glyph", { d: GLYPHS[card.kind], class: "fl-places-glyph" });
  mark(icon, "path", "lock", { d: card.locked && (!simple || params.disaster === "ransom") ? LOCK : "", class: "fl-places-lock" });
  const [title, place] = [words.titles[card.kind], words.places[card.place]];
  const about = simple && params.disaster === "region" ? words.about[card.kind] : card.how;
  const note = { used: card.kind === "hot" ? words.promoted : words.about[card.kind], struck: words.why[card.why], spare: about, off: words.off }[fate];
  const [left, top, width] = narrow ? [24, -3, ctx.width] : [0, 44, column - 18];
  const below = paragraph(press, "title", title, { x: left, y: top, width, className: simple ? "fl-node-title" : "fl-strong" });
  paragraph(press, "note", params.disaster === "zone" && card.place !== "region" ? place : note, { x: left, y: below, width, className: fate === "struck" ? "fl-wrong" : "fl-soft" });
  mark(press, "text", "price", { x: narrow ? 140 : 0, y: narrow ? top : -28, class: "fl-soft" }, simple ? "" : card.price);
  mark(press, "title", "place", {}, `${place}: ${card.how}`);
  const others = params.off.filter((one) => one.copy !== card.i);
  const next = off ? others : [...others, { copy: card.i }].sort((a, b) => a.copy - b.copy);
  makePressable(press, "fl-press", ctx.say(words.press, { copy: title, place }), () => ctx.set("off", next), { pressed: !off });
}

function drawRegion(parent, cards, second, view, ctx) {
  const { words, step, narrow, revealed } = ctx;
  const room = layout(ctx, second);
  const [x, y] = room.database;
  const g = mark(parent, "g", "region", { transform: `translate(${room.x} ${room.y})` });
  const down = revealed && !second && view.lost.includes("zone");
  mark(g, "rect", "card", { width: room.width, height: room.height, rx: 12, class: down ? "fl-card fl-places-lost" : "fl-card" });
  mark(g, "text", "name", { x: 14, y: 23, class: down ? "fl-big fl-wrong" : "fl-big" }, second ? words.places.region : words.region);
  const filled = revealed && cards.some((card) => card.fate === "used" && ["warm", "cold"].includes(card.kind) && !step?.waiting.includes(card.i));
  marks(g, "backups", cards, (card) => card.i, (one, card, i) => drawBackup(one, card, room.at(i), { ...room, filled }, ctx));
  const database = mark(g, "g", "database", { transform: `translate(${x} ${y})`, class: second && !filled && "fl-places-off" });
  const radius = narrow ? 24 : 32;
  drawShape(database, { shape: "database", hue: filled ? "ok" : 1, lead: filled ? !step || step.final : !second, down: revealed && !second && !filled }, radius);
  mark(database, "text", "name", { y: radius + 19, "text-anchor": "middle", class: narrow ? "fl-strong" : "fl-node-title" }, words.databases[second]);
  const at = narrow && second ? { x, y: y - 28, width: 112 } : { x: x + radius + 6, y, side: "right", width: second || down ? x - radius - 20 : 200 };
  if (narrow && !second) Object.assign(at, { x, y: y + 48, side: "below", width: 170 });
  return { ...at, x: room.x + at.x, y: room.y + at.y };
}

function drawClock(g, view, ctx) {
  const { width, words, narrow, step } = ctx;
  const done = view.steps.slice(0, ctx.revealed ? step?.phases : 0);
  const [left, y] = narrow ? [12, 60] : [176, 29];
  const x = scale(0, view.downtime.hours, left, width - 14);
  mark(g, "rect", "card", { width, height: y + 45, rx: 12, class: "fl-card" });
  mark(g, "text", "name", { x: 14, y: 24, class: "fl-big" }, words.clock);
  const total = ctx.revealed && view.downtime.hours === null ? "∞" : done.at(-1)?.total ?? words.zero;
  mark(g, "text", "total", { x: narrow ? width - 14 : 14, y: narrow ? 30 : 57, "text-anchor": narrow && "end", class: done.length ? "fl-huge fl-wrong" : "fl-huge fl-soft" }, total);
  mark(g, "rect", "track", { x: left, y, width: width - 14 - left, height: 16, rx: 4, fill: "var(--fl-ground-2)" });
  const free = [0, 0];  // labels alternate above and below the bar
  marks(g, "phases", done, (_phase, i) => i, (one, { from, to, text }, i) => {
    mark(one, "rect", "bar", { x: x(from), y, width: Math.max(1, x(to) - x(from) - 2), height: 16, rx: 4, class: "fl-places-phase", opacity: to - from > view.downtime.hours / 2 ? 1 : 0.55 });
    const room = widthOf(text, narrow ? 400 : 600, narrow ? 12 : 13);
    const start = Math.min(narrow ? x(from) : Math.max(left, (x(from) + x(to) - room) / 2), width - 10 - room);
    mark(one, "text", "name", { x: start, y: y + (i % 2 ? 33 : -8), class: !narrow && "fl-node-title" }, start < free[i % 2] ? "" : text);
    free[i % 2] = start + room + 4;
  });
  const verdicts = ["loss", "downtime"].map((key) => `${view[key].good ? "✓" : "✗"} ${ctx.say(words[key], { t: view[key].text, most: view[key].most })}.`);
  paragraph(g, "verdicts", ctx.simple ? "" : [...verdicts, ctx.say(words.price, { usd: view.price })].join(" "), { x: 0, y: y + 64, width, className: "fl-strong fl-answer" });
}

export const picture = {
  height: (_width, _view, ctx) => clockTop(ctx) + (ctx.narrow ? 106 : 75) + (ctx.simple ? 0 : 42) * (ctx.narrow ? 2 : 1),

  draw(view, ctx) {
    const { svg, step } = ctx;
    const [here, zone, remote] = view.places;
    const spots = [[...here, ...zone], remote].map((cards, i) => drawRegion(mark(svg, "g", `region${i}`), cards, i, view, ctx));
    drawClock(mark(svg, "g", "clock", { transform: `translate(0 ${clockTop(ctx)})` }), view, ctx);
    callout(ctx, svg, "says", step?.says, { ...spots[step?.remote ? 1 : 0], tone: step?.tone });
  },
};

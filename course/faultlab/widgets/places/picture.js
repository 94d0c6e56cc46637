// Draws two regions with their backups (`view.places`). Data flows from the restored backups into a database, while
// the recovery phases (`view.steps`) add up to the downtime below.

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, markEach, markIf, ROOMY_PX, textAt, tooltip } from "../kit/shorthands.js";
import { clamp, makePressable, mark, marks, paragraph, scale, widthOf } from "../kit/drawing.js";

const LOCK = "M22 12h11v9H22zM24 12V9a3.5 3.5 0 0 1 7 0v3";
// The outline and the detail of a running database, a file, a log, and an archive box.
const ICONS = {
  hot: ["M-22 -17a22 7 0 0 1 44 0v34a22 7 0 0 1 -44 0z", "M22 -17a22 7 0 0 1 -44 0"],
  warm: ["M-19 -24h24l14 14v34h-38z", "M4 -22v13h13M-10 3h20m-20 9h20"],
  log: ["M-27 -12h54v24h-54z", "M-13.5 -12v24M0 -12v24M13.5 -12v24"],
  cold: ["M-26 -21h52v12h-4v30h-44v-30h-4z", "M-22 -9h44M-7 2h14"],
};
const BAR_PX = 16;  // the height of the downtime bar
const clockTop = (ctx) => (ctx.narrow ? 332 : 292);

// The regions are side by side, with backups in columns. On a phone, both are stacked.
function layout({ width, narrow, simple }, remote, count) {
  const rowAt = (i) => [width - 150, 50 + (remote ? 160 / count : 40) * i];
  if (narrow) return { x: 0, y: remote ? 124 : 0, width, height: remote ? 200 : 116, database: [width - 58, remote ? 132 : 56], at: rowAt };
  const primaryWidth = width * (simple && width > ROOMY_PX ? 0.4 : 0.33);
  const [x, room] = remote ? [primaryWidth + 12, width - primaryWidth - 12] : [0, primaryWidth];
  return { x, y: 0, width: room, height: 280, column: room / count, database: [room / 2, 214], at: (i) => [(i + 0.5) * room / count, 120] };
}

function drawBackup(g, card, [x, y], { column, restoring, database: [toX, toY] }, ctx) {
  const { words, params, narrow, simple } = ctx;
  const off = card.fate === "off";
  const fateShown = ctx.revealed && !ctx.step?.waiting.includes(card.i);
  const fate = fateShown || off ? card.fate : "spare";
  const curve = narrow ? `${x + 50} ${y} ${x + 10} ${toY}` : `${x} ${y + 80} ${toX} ${y + 10}`;
  const flowClass = restoring && ctx.step?.source === card.i ? "fl-places-data" : "fl-places-link";
  drawPath(g, "flow", simple ? `M${x} ${y}C${curve} ${toX} ${toY}` : "", flowClass, { "data-used": fate === "used" });
  const button = groupAt(g, "press", x, y, { "text-anchor": narrow ? "end" : "middle" });
  drawPath(button, "target", narrow ? `M${8 - x} -19H20v38H${8 - x}z` : "M-44 -76h88v104h-88z", "fl-target");
  const icon = mark(button, "g", "icon", { transform: narrow && "scale(0.58)", class: `fl-places-icon fl-places-${fate}` });
  marks(icon, "parts", ICONS[card.kind], String, (group, part, i) => mark(group, "path", "part", { d: part, fill: i > 0 && "none" }));
  markIf(icon, "struck", fate === "struck", (group) => drawLoss(group, "loss", 21, -18, 11));
  drawPath(icon, "lock", card.locked && (!simple || params.disaster === "ransom") ? LOCK : "", "fl-places-lock");
  const [title, place] = [words.titles[card.kind], words.places[card.place]];
  const about = simple && params.disaster === "region" ? words.about[card.kind] : card.how;
  const usedAs = card.kind === "hot" ? words.promoted : words.about[card.kind];
  const notes = { used: usedAs, struck: words.why[card.why], spare: about, off: words.off };
  const note = params.disaster === "zone" && card.place !== "region" ? place : notes[fate];
  const titleY = simple && column > 130 ? -56 : -64;
  const [left, top, width] = narrow ? [-24, -3, ctx.width] : [0, titleY, column - 12];
  const below = paragraph(button, "title", title, { x: left, y: top, width, className: simple ? "fl-node-title" : "fl-strong" });
  paragraph(button, "note", note, { x: left, y: below, width, className: fate === "struck" ? "fl-wrong" : "fl-soft" });
  if (simple) return;
  textAt(button, "price", narrow ? [20, -6, "start"] : [0, 42, null], card.price, "fl-soft");
  tooltip(button, `${place}: ${card.how}`);
  const others = params.off.filter((entry) => entry.copy !== card.i);
  const toggled = off ? others : [...others, { copy: card.i }].sort((a, b) => a.copy - b.copy);
  makePressable(button, "fl-press", ctx.say(words.press, { copy: title, place }), () => ctx.set("off", toggled), { pressed: !off });
}

// `remote` is 0 for the primary region and 1 for the second. Returns where a callout points at the database.
function drawRegion(parent, cards, remote, view, ctx) {
  const { words, step, narrow, revealed } = ctx;
  const region = layout(ctx, remote, cards.length);
  const [x, y] = region.database;
  const g = groupAt(parent, "region", region.x, region.y, { style: !remote && step?.remote && "filter: grayscale(1)" });
  const down = revealed && !remote && view.lost.includes("zone");
  drawRect(g, "card", { width: region.width, height: region.height, rx: 12 }, down ? "fl-card fl-places-lost" : "fl-card");
  textAt(g, "name", [14, narrow ? 23 : 27], remote ? words.places.region : words.region, down ? "fl-big fl-wrong" : "fl-big");
  const restoresFrom = (card) => card.fate === "used" && ["warm", "cold"].includes(card.kind) && !step?.waiting.includes(card.i);
  const restoring = revealed && cards.some(restoresFrom);
  marks(g, "backups", cards, (card) => `${card.i} ${ctx.simple}`, (group, card, i) =>
    drawBackup(group, card, region.at(i), { ...region, restoring }, ctx));
  const database = groupAt(g, "database", x, y, { class: remote && !restoring && "fl-places-off" });
  const radius = narrow ? 24 : 32;
  drawShape(database, { shape: "database", hue: restoring ? 0 : 1, lead: !restoring && !remote, down: revealed && !remote && !restoring }, radius);
  const emptyPercent = step?.waiting.length ? 42 : -4;
  const level = mark(database, "g", "level", { class: "fl-places-level", style: `clip-path: inset(${restoring ? emptyPercent : 104}% -2px -2px)` });
  drawShape(level, { shape: "database", hue: "ok", lead: true, text: restoring && (!step || step.final) ? "✓" : "" }, radius);
  centered(database, "name", { y: radius + 19 }, words.databases[remote], narrow ? "fl-strong" : "fl-node-title");
  const tip = remote ? { x: x + (radius + 6), side: "right" } : { x: x - (radius + 6), side: "left" };
  const beside = { ...tip, y: y - (x < 130 ? 14 : 0), width: x - radius - 22 };
  const at = narrow ? { x, y: y - 28, width: 100 } : beside;
  return { ...at, x: region.x + at.x, y: region.y + at.y };
}

function drawClock(g, view, ctx) {
  const { width, words, narrow, step, say } = ctx;
  const finished = view.steps.slice(0, ctx.revealed ? step?.phases : 0);
  const [left, y] = narrow ? [12, 64] : [176, 33];
  const x = scale(0, view.downtime.hours, left, width - 14);
  textAt(g, "name", [14, 27], words.clock, "fl-big");
  const total = ctx.revealed && view.downtime.hours === null ? "∞" : finished.at(-1)?.total ?? "?";
  textAt(g, "total", narrow ? [width - 14, 30, "end"] : [14, 58, null], total, finished.length ? "fl-huge" : "fl-huge fl-soft");
  drawRect(g, "track", { x: left, y, width: width - 16 - left, height: BAR_PX, rx: 4, fill: "var(--fl-line-soft)" });
  const nextFreeX = [0, 0];  // above and below the bar, where labels alternate
  markEach(g, "phases", finished, (group, { from, to, text }, i) => {
    const focused = step && !step.final ? i === finished.length - 1 : to - from > view.downtime.hours / 2;
    const bar = { x: x(from), y, width: Math.max(1, x(to) - x(from) - 2), height: BAR_PX, rx: 4 };
    drawRect(group, "bar", { ...bar, opacity: focused ? 1 : 0.35 }, "fl-places-phase");
    const textWidth = widthOf(text, narrow ? 400 : 600, narrow ? 12 : 13);
    const middle = x((from + to) / 2) - 1;
    const start = clamp(middle - textWidth * (narrow ? 0.8 : 0.5), left, width - 12 - textWidth);
    const leaderTop = y + (i % 2 ? BAR_PX : -7);
    mark(group, "path", "leader", { d: start < nextFreeX[i % 2] ? "" : `M${middle} ${leaderTop}v7`, stroke: "var(--fl-text-2)" });
    textAt(group, "name", [start, y + (i % 2 ? 36 : -11)], start < nextFreeX[i % 2] ? "" : text, !narrow && "fl-node-title");
    nextFreeX[i % 2] = start + textWidth + 4;
  });
  const verdictOf = (key) => `${view[key].good ? "✓" : "✗"} ${say(words[key], { t: view[key].text, most: view[key].most })}.`;
  const summary = `${verdictOf("loss")} ${verdictOf("downtime")} ${say(words.price, { usd: view.price })}`;
  paragraph(g, "verdicts", ctx.simple ? "" : summary, { x: 0, y: y + 66, width, className: "fl-strong fl-answer" });
}

export const picture = {
  height: (_width, _view, ctx) => clockTop(ctx) + (ctx.narrow ? 114 : 83) + (ctx.simple ? 0 : 42) * (ctx.narrow ? 2 : 1),
  draw(view, ctx) {
    const { svg, step } = ctx;
    const [zone1, zone2, remote] = view.places.map((cards) => cards.filter((card) => !ctx.simple || card.fate !== "off"));
    const anchors = [[...zone2, ...zone1], remote].map((cards, i) => drawRegion(mark(svg, "g", `region${i}`), cards, i, view, ctx));
    drawClock(groupAt(svg, "clock", 0, clockTop(ctx)), view, ctx);
    callout(ctx, svg, "says", (step?.remote || !ctx.narrow) && step?.says, { ...anchors[step?.remote ? 1 : 0], tone: step?.tone });
  },
};

// Three weeks of copies under each other, on one axis. A copy is a bar as wide as it takes to write; an arc leads to the copy on which it
// builds. When the disk dies, what is restored lights up, and under it stands how far the log leads on and what is lost.

import { axisX, clamp, draggableMoment, makePressable, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const ROWS = { top: 38, height: 104, base: 72, strip: 82, stripHeight: 18 };

const rowTop = (i) => ROWS.top + i * ROWS.height;
const logTop = (ctx) => rowTop(3) + (ctx.view.pieces.length ? 16 : -18);

const momentOf = (h, { words, say }) => say(words.moment, { day: words.days[Math.floor(h / DAY_H) % 7], hour: h % DAY_H });

// A click damages what can be read, and mends what cannot.
function flip(ctx, where, at) {
  const { damage } = ctx.params;
  const rest = damage.filter((one) => one.in !== where || one.at !== at);
  ctx.set("damage", rest.length < damage.length ? rest : [...damage, { in: where, at }]);
}

// The first of a row is reached by Tab, the others by arrow keys.
function pressable(g, i, label, act, pressed) {
  const go = (way) => () => g.parentNode.children[i + way]?.focus();
  makePressable(g, "fl-press", label, act, { pressed, tabindex: i ? -1 : 0, keys: { ArrowLeft: go(-1), ArrowRight: go(1) } });
}

function drawCopy(g, copy, i, { row, x, base, ctx }) {
  const { words, say } = ctx;
  const height = ctx.narrow ? 28 : 36;
  const hours = copy.gb / ctx.params.speed;
  const wide = Math.max(3, x(Math.min(hours, DAY_H - 1)) - x(0));
  const left = round(x(copy.at));
  const gb = ctx.number(copy.gb, copy.gb < 10 ? 1 : 0);
  mark(g, "rect", "target", { x: left - 11, y: base - height - 14, width: wide + 22, height: height + 16, class: "fl-target" });
  mark(g, "rect", "bar", { x: left, y: base - height, width: wide, height, rx: 2, class: `fl-backup-bar fl-backup-${ctx.revealed && row.chain.includes(copy.at) ? "lit" : copy.state}` });
  const damaged = copy.state === "damaged";
  const unfinished = ctx.revealed && copy.state === "unfinished";
  let label = ctx.narrow && (!ctx.simple || ctx.params.damage.length) ? "" : say(words.gb, { n: gb });
  if (damaged || unfinished) label = words.short[copy.state];
  else if (ctx.revealed && !ctx.narrow && copy.at === row.chain.at(-1)) label = words.short.used;
  const half = widthOf(label) / 2;
  const limit = copy.at > ctx.view.at_h ? ctx.width : x(ctx.view.at_h) - 4;
  const center = unfinished ? Math.min(limit + 8 + half, ctx.width - half) : clamp(left + wide / 2, half, limit - half);
  mark(g, "text", "gb", { x: center, y: base - height - 5, "text-anchor": "middle", class: damaged || unfinished ? "fl-halo fl-wrong" : "fl-halo" }, label);
  mark(g, "text", "hours", { x: left + wide + 6, y: base - 10, class: "fl-node-title fl-wrong" }, unfinished && !ctx.narrow && left + wide + 130 < ctx.width ? say(words.takes, { n: ctx.number(hours, 1) }) : "");
  mark(g, "path", "cross", { d: damaged ? SHAPES.cross(left + wide / 2, base - height / 2, 7) : "", class: "fl-backup-cross" });
  const name = say(words.copy, { title: words.titles[row.kind], day: words.days[copy.at / DAY_H], gb });
  mark(g, "title", "title", {}, `${name}: ${words[copy.state]}`);
  pressable(g, i, `${name}: ${words[copy.state]}`, () => flip(ctx, row.kind, copy.at), damaged);
}

// From each copy to the one on which it builds.
function drawLinks(g, row, { x, base }) {
  const arcs = row.copies.filter((copy) => copy.base !== null && copy.state !== "later");
  marks(g, "links", arcs, (copy) => copy.at, (one, copy) => {
    const [from, to] = [x(copy.at), x(copy.base)];
    const d = `M${round(from)} ${base + 2}Q${round((from + to) / 2)} ${round(base + 8 + ((copy.at - copy.base) / WEEK_H) * 12)} ${round(to)} ${base + 2}`;
    mark(one, "path", "lit", { d, class: row.chain.includes(copy.at) ? "fl-backup-lit-link" : "fl-backup-link" });
  });
}

// How far the log leads on from the restored copy, and what is lost.
function drawStrip(g, row, { x, y, at, ctx }) {
  const { words, say } = ctx;
  const [restored, reached, failed] = [row.chain.at(-1) ?? 0, row.reached_h, at].map(x);
  mark(g, "rect", "replayed", { x: restored, y, width: reached - restored, height: ROWS.stripHeight, rx: 4, class: "fl-backup-replayed" });
  mark(g, "rect", "lost", { x: reached, y, width: failed - reached, height: ROWS.stripHeight, rx: 4, class: "fl-backup-lost" });
  const amount = say(ctx.narrow ? words.lost_short : words.lost, { n: ctx.number(row.lost_h) });
  const loss = ctx.narrow || row.lost_h ? amount : words.kept;
  const [size, look] = ctx.narrow ? [12, "fl-strong"] : [15, "fl-big"];
  const worst = row.lost_h && ctx.view.rows.every((other) => other.lost_h <= row.lost_h);
  const room = widthOf(loss, 600, size) + 6;
  const left = [failed + 6, restored - room, failed - room].find((start) => start >= 0 && start + room <= ctx.width) ?? 0;
  mark(g, "text", "loss", { x: left, y: y + 14, class: `fl-halo fl-backup-loss ${look} ${worst ? "fl-wrong" : ""}` }, loss);
  mark(g, "text", "replay", { x: restored + 4, y: y + 13 }, restored + widthOf(words.replayed) + 8 < (left < restored ? reached : Math.min(left, reached)) ? words.replayed : "");
}

function drawRow(g, whole, i, { x, at, ctx }) {
  const { words, say, step, narrow } = ctx;
  const pending = step && !step.final && i > step.row;
  const row = pending ? { ...whole, chain: [], found: [], planned: false } : whole;
  const top = rowTop(i);
  const base = top + ROWS.base;
  const title = words.titles[row.kind];
  mark(g, "text", "title", { y: top + 10, class: narrow ? "fl-strong fl-halo" : "fl-big fl-halo" }, ctx.simple ? title : say(words.room, { title, gb: ctx.number(row.room_gb) }));
  const aboutSpeed = ctx.simple && ctx.asked() === "fastest";
  const wideAt = ctx.simple ? 250 : 410;
  const place = narrow ? { x: 0, y: top + 25 } : { x: wideAt, y: top + 10 };
  const look = aboutSpeed && !narrow ? "fl-big" : "";
  mark(g, "text", "found", { ...place, class: `fl-answer fl-halo ${look}` }, ctx.simple && ctx.asked() === "loses" && row.chain.length ? "" : row.found.at(-1) ?? "");
  mark(g, "line", "base", { x1: 0, x2: ctx.width, y1: base, y2: base, class: "fl-tick" });
  drawLinks(mark(g, "g", "arcs", { class: "fl-answer" }), row, { x, base });
  const copies = row.copies.filter((copy) => !ctx.simple || (copy.state !== "later" && (ctx.revealed || copy.at + DAY_H / 2 < at)));
  marks(g, "copies", copies, (copy) => copy.at, (one, copy, n) => drawCopy(one, copy, n, { row, x, base, ctx }));
  marks(g, "strip", row.planned && ctx.revealed && !aboutSpeed ? [row] : [], () => "strip", (strip) => drawStrip(strip, row, { x, y: top + ROWS.strip, at, ctx }));
}

function drawLog(view, { x, ctx }) {
  const { words, say } = ctx;
  const group = mark(ctx.svg, "g", "log");
  const y = logTop(ctx);
  mark(group, "text", "name", { y: y - 5, class: "fl-strong fl-halo" }, view.pieces.length ? words.log : "");
  marks(group, "pieces", view.pieces, (piece) => piece.at, (g, piece, i) => {
    const [left, width] = [round(x(piece.at)) + 1, round(x(12) - x(0)) - 2];
    mark(g, "rect", "piece", { x: left, y, width, height: 16, rx: 3, class: `fl-backup-piece fl-backup-${piece.state}` });
    mark(g, "path", "cross", { d: piece.state === "damaged" ? SHAPES.cross(left + width / 2, y + 8, 5) : "", class: "fl-backup-cross" });
    const name = say(words.piece, { day: words.days[Math.floor(piece.at / DAY_H)], hour: piece.at % DAY_H });
    mark(g, "title", "title", {}, `${name}: ${words[piece.state]}`);
    pressable(g, i, `${name}: ${words[piece.state]}`, () => flip(ctx, "log", piece.at), piece.state === "damaged");
  });
}

// The moment at which the disk dies, through all rows.
function drawMoment(ctx, x) {
  const { words } = ctx;
  const { at } = ctx.params;
  const here = round(x(at));
  const group = mark(ctx.svg, "g", "moment");
  mark(mark(ctx.svg, "g", "under"), "line", "line", { x1: here, x2: here, y1: 24, y2: logTop(ctx) + 18, class: "fl-backup-moment" });
  const text = momentOf(at, ctx);
  draggableMoment(ctx, group, "at", { x, y: 24, label: words.dies, text });
}

export const picture = {
  height: (_width, _view, ctx) => logTop(ctx) + 42,

  draw(view, ctx) {
    const early = ctx.simple && !view.pieces.length && view.at_h < 5 * DAY_H;
    const days = ctx.words.days.slice(0, early ? 6 : 7);
    const x = scale(0, early ? 5.5 * DAY_H : WEEK_H, 16, ctx.width);
    const bottom = logTop(ctx);
    axisX(ctx.svg, "days", x, { y: bottom + 20, values: days.map((_day, i) => i * DAY_H), format: (h) => days[h / DAY_H] });
    mark(ctx.svg, "g", "under");  // the line of the moment: names and numbers stand above it
    marks(ctx.svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(g, row, i, { x, at: view.at_h, ctx }));
    drawLog(view, { x, ctx });
    drawMoment(ctx, x);
  },
};

// Three weeks of copies under each other, on one axis. A copy is a bar as high as it is large; an arc leads to the copy on which it
// builds. When the disk dies, what is restored lights up, and under it stands how far the log leads on and what is lost.

import { axisX, draggableMoment, hatch, makePressable, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const ROWS = { top: 38, height: 108, base: 72, strip: 82, stripHeight: 18 };

const rowTop = (i) => ROWS.top + i * ROWS.height;
const logTop = (ctx) => rowTop(3) + (ctx.view.pieces.length ? 16 : -18);
const barSize = ({ narrow }) => (narrow ? { wide: 24, tall: 28 } : { wide: 32, tall: 36 });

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

function drawCopy(g, copy, i, { row, x, tallest, base, ctx }) {
  const { words, say } = ctx;
  const { wide, tall } = barSize(ctx);
  const left = round(x(copy.at)) - wide / 2;
  const height = Math.max(5, round((tall * copy.gb) / tallest));
  const gb = ctx.number(copy.gb, copy.gb < 10 ? 1 : 0);
  mark(g, "rect", "target", { x: left - 2, y: base - tall - 14, width: wide + 8, height: tall + 16, class: "fl-target" });
  mark(g, "rect", "bar", { x: left, y: base - height, width: wide, height, class: `fl-backup-bar fl-backup-${copy.state}` });
  const lit = row.chain.includes(copy.at);
  mark(g, "rect", "lit", { x: left, y: base - height, width: wide, height, class: "fl-answer fl-backup-lit", display: lit ? null : "none" });
  // What has been copied of one that is not complete.
  const part = copy.state === "unfinished" ? round(height * copy.done) : 0;
  mark(g, "rect", "part", { x: left, y: base - part, width: wide, height: part, fill: hatch(ctx, "part") });
  const damaged = copy.state === "damaged";
  const above = damaged ? Math.max(height, 20) : height;
  const size = ctx.narrow ? "" : say(words.gb, { n: gb });
  const state = lit && !ctx.narrow ? "used" : copy.state;
  const label = ((ctx.revealed || damaged) && words.short[state]) || size;
  mark(g, "text", "gb", { x: Math.max(left + wide / 2, widthOf(label) / 2), y: base - above - 4, "text-anchor": "middle", class: label !== size && !lit ? "fl-halo fl-wrong" : "fl-halo fl-soft" }, label);
  mark(g, "path", "cross", { d: damaged ? SHAPES.cross(left + wide / 2, base - Math.max(10, height / 2), 7) : "", class: "fl-backup-cross" });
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
    mark(one, "path", "link", { d, class: "fl-backup-link" });
    mark(one, "path", "lit", { d, class: "fl-answer fl-backup-lit-link", display: row.chain.includes(copy.at) ? null : "none" });
  });
}

// How far the log leads on from the restored copy, and what is lost.
function drawStrip(g, row, { x, y, at, ctx }) {
  const { words, say } = ctx;
  const [restored, reached, failed] = [row.chain.at(-1) ?? 0, row.reached_h, at].map(x);
  mark(g, "rect", "replayed", { x: restored, y, width: reached - restored, height: ROWS.stripHeight, class: "fl-backup-replayed" });
  mark(g, "rect", "lost", { x: reached, y, width: failed - reached, height: ROWS.stripHeight, class: "fl-backup-lost" });
  const amount = say(ctx.narrow ? words.lost_short : words.lost, { n: ctx.number(row.lost_h) });
  const loss = ctx.narrow || row.lost_h ? amount : words.kept;
  const [size, look] = ctx.narrow ? [12, "fl-strong"] : [15, "fl-big"];
  const room = widthOf(loss, 600, size) + 6;
  const left = [failed + 6, restored - room, failed - room].find((start) => start >= 0 && start + room <= ctx.width) ?? 0;
  mark(g, "text", "loss", { x: left, y: y + 14, class: `fl-halo ${look} ${row.lost_h ? "fl-wrong" : "fl-good"}`, "data-spot": row.kind }, loss);
  mark(g, "text", "replay", { x: restored + 4, y: y + 13 }, restored + widthOf(words.replayed) + 8 < (left < restored ? reached : Math.min(left, reached)) ? words.replayed : "");
}

function drawRow(g, whole, i, { x, tallest, at, ctx }) {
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
  mark(g, "text", "found", { ...place, class: `fl-answer fl-halo ${look}`, "data-spot": aboutSpeed && row.kind }, row.found.at(-1) ?? "");
  mark(g, "line", "base", { x1: 0, x2: x(WEEK_H), y1: base, y2: base, class: "fl-tick" });
  drawLinks(g, row, { x, base });
  const copies = row.copies.filter((copy) => !ctx.simple || copy.state !== "later");
  marks(g, "copies", copies, (copy) => copy.at, (one, copy, n) => drawCopy(one, copy, n, { row, x, tallest, base, ctx }));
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
    const x = scale(0, WEEK_H, ctx.narrow ? 14 : 32, ctx.width);
    const bottom = logTop(ctx);
    const tallest = Math.max(...view.rows.flatMap((row) => row.copies.map((copy) => copy.gb)));
    axisX(ctx.svg, "days", x, { y: bottom + 20, values: ctx.words.days.map((_day, i) => i * DAY_H), format: () => "" });
    mark(ctx.svg, "g", "under");  // the line of the moment: names and numbers stand above it
    marks(ctx.svg, "names", ctx.words.days, (day) => day, (g, day, i) => mark(g, "text", "day", { x: x(i * DAY_H), y: bottom + 36, "text-anchor": "middle", class: "fl-soft" }, day));
    marks(ctx.svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(g, row, i, { x, tallest, at: view.at_h, ctx }));
    drawLog(view, { x, ctx });
    drawMoment(ctx, x);
  },
};

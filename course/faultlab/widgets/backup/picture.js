// Three weeks of copies under each other, on one axis. A copy is a bar as high as it is large; an arc leads to the copy on which it
// builds. When the disk dies, what is restored lights up, and under it stands how far the log leads on and what is lost.

import { axisX, cover, draggableMoment, hatch, makePressable, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const RESULTS = 256;  // what the lid's words need, in both languages
const ROWS = { top: 38, base: 88, bar: 56, strip: 108, stripHeight: 16 };
const BAR = 22;

// On a phone, a row's results go below it, and the log's name goes above the log.
const rowTop = (i, { narrow }) => ROWS.top + i * (narrow ? 186 : 135);
const logTop = (ctx) => rowTop(3, ctx) + (ctx.narrow && ctx.view.pieces.length ? 16 : 0);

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
  const left = round(x(copy.at)) + 2;
  const height = Math.max(3, round((ROWS.bar * copy.gb) / tallest));
  const gb = ctx.number(copy.gb, copy.gb < 10 ? 1 : 0);
  mark(g, "rect", "target", { x: left - 2, y: base - ROWS.bar - 14, width: BAR + 8, height: ROWS.bar + 16, class: "fl-target" });
  mark(g, "rect", "bar", { x: left, y: base - height, width: BAR, height, class: `fl-backup-bar fl-backup-${copy.state}` });
  const lit = row.chain.includes(copy.at);
  mark(g, "rect", "lit", { x: left, y: base - height, width: BAR, height, class: "fl-answer fl-backup-lit", display: lit ? null : "none" });
  // What has been copied of one that is not complete.
  const part = copy.state === "unfinished" ? round(height * copy.done) : 0;
  mark(g, "rect", "part", { x: left, y: base - part, width: BAR, height: part, fill: hatch(ctx, "part") });
  const damaged = copy.state === "damaged";
  const above = damaged ? Math.max(height, 20) : height;
  mark(g, "text", "gb", { x: left + BAR / 2, y: base - above - 4, "text-anchor": "middle", class: copy.state === "later" ? "fl-soft" : "fl-halo" }, gb);
  mark(g, "path", "cross", { d: damaged ? SHAPES.cross(left + BAR / 2, base - Math.max(10, height / 2), 7) : "", class: "fl-backup-cross" });
  const name = say(words.copy, { title: words.titles[row.kind], day: words.days[copy.at / DAY_H], gb });
  mark(g, "title", "title", {}, `${name}: ${words[copy.state]}`);
  pressable(g, i, `${name}: ${words[copy.state]}`, () => flip(ctx, row.kind, copy.at), damaged);
}

// From each copy to the one on which it builds.
function drawLinks(g, row, { x, base }) {
  const arcs = row.copies.filter((copy) => copy.base !== null);
  marks(g, "links", arcs, (copy) => copy.at, (one, copy) => {
    const [from, to] = [x(copy.at) + 2 + BAR / 2, x(copy.base) + 2 + BAR / 2];
    const d = `M${round(from)} ${base + 2}Q${round((from + to) / 2)} ${round(base + 8 + ((copy.at - copy.base) / WEEK_H) * 32)} ${round(to)} ${base + 2}`;
    mark(one, "path", "link", { d, class: `fl-backup-link${copy.state === "later" ? " fl-backup-dim" : ""}` });
    mark(one, "path", "lit", { d, class: "fl-answer fl-backup-lit-link", display: row.chain.includes(copy.at) ? null : "none" });
  });
}

// How far the log leads on from the restored copy, and what is lost.
function drawStrip(g, row, { x, y, at, ctx }) {
  const { words, say } = ctx;
  const strip = mark(g, "g", "strip", { class: "fl-answer" });
  const state = row.chain.at(-1) ?? 0;
  const parts = [["replayed", state, row.reached_h, words.replayed], ["lost", row.reached_h, at, `✗ ${say(words.hours, { n: ctx.number(row.lost_h) })}`]];
  marks(strip, "parts", row.planned ? parts.filter(([, from, to]) => to > from) : [], ([name]) => name, (one, [name, from, to, text]) => {
    const [left, width] = [round(x(from)), round(x(to) - x(from))];
    mark(one, "rect", "ground", { x: left, y, width, height: ROWS.stripHeight, class: `fl-backup-${name}` });
    mark(one, "rect", "hatch", { x: left, y, width, height: ROWS.stripHeight, fill: name === "lost" ? hatch(ctx, "lost") : "none" });
    const fits = widthOf(text, 600) + 6 <= width;
    mark(one, "text", "word", { x: left + width / 2, y: y + 12.5, "text-anchor": "middle", class: "fl-strong" }, fits ? text : "");
    mark(one, "title", "title", {}, text);
  });
}

function drawRow(g, row, i, { x, tallest, at, ctx }) {
  const { words, say } = ctx;
  const top = rowTop(i, ctx);
  const base = top + ROWS.base;
  mark(g, "text", "title", { x: 0, y: top + 8, class: "fl-strong fl-halo" }, say(words.room, { title: words.titles[row.kind], gb: ctx.number(row.room_gb) }));
  mark(g, "line", "base", { x1: 0, x2: x(WEEK_H), y1: base, y2: base, class: "fl-tick" });
  drawLinks(g, row, { x, base });
  marks(g, "copies", row.copies, (copy) => copy.at, (one, copy, n) => drawCopy(one, copy, n, { row, x, tallest, base, ctx }));
  drawStrip(g, row, { x, y: top + ROWS.strip, at, ctx });
  const results = mark(g, "g", "results", { class: "fl-answer" });
  const lost = row.lost_h ? `✗ ${say(words.lost, { n: ctx.number(row.lost_h) })}` : `✓ ${words.kept}`;
  const lines = [...row.found, ...(row.planned ? [lost] : [])];
  marks(results, "lines", lines, (_line, n) => n, (one, line, n) => {
    const last = row.planned && n === lines.length - 1;
    const place = ctx.narrow
      ? { x: n && !last ? ctx.width : 0, y: top + (last ? 160 : 141), "text-anchor": n && !last ? "end" : "start" }
      : { x: x(WEEK_H) + 20, y: top + 48 + n * 20, "text-anchor": "start" };
    mark(one, "text", "line", { ...place, class: last ? `fl-halo fl-big ${row.lost_h ? "fl-wrong" : "fl-good"}` : "fl-halo" }, line);
  });
}

function drawLog(view, { x, ctx }) {
  const { words, say } = ctx;
  const group = mark(ctx.svg, "g", "log");
  const y = logTop(ctx);
  mark(group, "text", "name", { ...(ctx.narrow ? { x: 0, y: y - 7 } : { x: x(WEEK_H) + 20, y: y + 12 }), class: "fl-strong fl-halo" }, view.pieces.length ? words.log : "");
  marks(group, "pieces", view.pieces, (piece) => piece.at, (g, piece, i) => {
    const [left, width] = [round(x(piece.at)) + 1, round(x(12)) - 2];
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
    const x = scale(0, WEEK_H, 0, ctx.width - (ctx.narrow ? 0 : RESULTS));
    const bottom = logTop(ctx);
    const tallest = Math.max(...view.rows.flatMap((row) => row.copies.map((copy) => copy.gb)));
    axisX(ctx.svg, "days", x, { y: bottom + 20, values: ctx.words.days.map((_day, i) => i * DAY_H), format: () => "", grid: bottom - ROWS.top });
    mark(ctx.svg, "g", "under");  // the line of the moment: names and numbers stand above it
    marks(ctx.svg, "names", ctx.words.days, (day) => day, (g, day, i) => mark(g, "text", "day", { x: x((i + 0.5) * DAY_H), y: bottom + 36, "text-anchor": "middle", class: "fl-soft" }, day));
    marks(ctx.svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(g, row, i, { x, tallest, at: view.at_h, ctx }));
    drawLog(view, { x, ctx });
    drawMoment(ctx, x);
    const covered = ctx.narrow
      ? view.rows.map((_row, i) => ({ x: 0, y: rowTop(i, ctx) + ROWS.strip + 4, width: ctx.width, height: 54 }))
      : [{ x: x(WEEK_H) + 8, y: ROWS.top, width: RESULTS - 10, height: bottom - ROWS.top - 12 }];
    marks(ctx.svg, "covers", covered, (_box, i) => i, (parent, box) => cover(ctx, { ...box, parent }));
  },
};

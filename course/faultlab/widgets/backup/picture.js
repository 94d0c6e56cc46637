// A card per strategy, with a cylinder for each night's backup. The track under them shows what's recovered and what's lost.

import { callout } from "../kit/_callout.js";
import { draggableMoment, makePressable, mark, marks, paragraph, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const TOP = 52;

// Without room at the sides, a card has its title above the backups and its result below them.
const isStacked = (ctx) => ctx.width < 760 || !ctx.simple;
const cardHeight = (ctx) => (isStacked(ctx) ? 120 : 104) + (ctx.narrow ? 14 : 0);
const rowTop = (ctx, i) => TOP + i * (cardHeight(ctx) + 8);
const cylinder = (r, height) => `M${-r} ${-height}a${r} 5 0 0 1 ${2 * r} 0V0a${r} 5 0 0 1 ${-2 * r} 0zm${2 * r} 0a${r} 5 0 0 1 ${-2 * r} 0`;

const writingTime = (gb, { params }) => `--takes: ${Math.min(3, gb / params.speed / 2)}s`;
const momentOf = (h, { words, say }) => say(words.moment, { day: words.days[Math.floor(h / DAY_H) % 7], hour: h % DAY_H });

// A click damages a backup or a WAL segment, or repairs it. Tab reaches the first in a row, and arrow keys the others.
function pressable(g, i, name, where, { at, state }, ctx) {
  const label = `${name}: ${ctx.words[state]}`;
  const pressed = state === "damaged";
  const rest = ctx.params.damage.filter((one) => one.in !== where || one.at !== at);
  const flip = () => ctx.set("damage", pressed ? rest : [...rest, { in: where, at }]);
  const go = (way) => () => g.parentNode.children[i + way]?.focus();
  mark(g, "title", "title", {}, label);
  makePressable(g, "fl-press", label, flip, { pressed, tabindex: i ? -1 : 0, keys: { ArrowLeft: go(-1), ArrowRight: go(1) } });
}

function drawCopy(g, copy, i, { row, x, known, ctx }) {
  const { words, say } = ctx;
  const [radius, tallest] = isStacked(ctx) ? [16, 16] : [24, 30];
  const height = 2 + tallest * Math.min(1, copy.gb / ctx.params.full);
  const gb = ctx.number(copy.gb, copy.gb < 10 ? 1 : 0);
  const damaged = copy.state === "damaged";
  const done = ctx.revealed || copy.at + DAY_H / 2 < ctx.view.at_h ? copy.done : 0;
  const icon = mark(g, "g", "icon", { transform: `translate(${round(x(copy.at))} 66)`, class: (ctx.revealed || damaged) && `fl-backup-${known && row.chain.includes(copy.at) ? "used" : copy.state}` });
  mark(icon, "rect", "target", { x: -radius - 2, y: -42, width: 2 * radius + 4, height: 48, class: "fl-target" });
  mark(icon, "path", "outline", { d: done < 1 ? cylinder(radius, height) : "", class: "fl-backup-outline" });
  mark(icon, "path", "written", { d: cylinder(radius, height * done), opacity: done ? 1 : 0, class: "fl-backup-written", style: writingTime(copy.gb * done, ctx) });
  const size = ctx.revealed && copy.state === "unfinished" ? `${ctx.number(copy.gb * done)}/${gb}` : gb;
  mark(icon, "text", "gb", { y: -height - 10, "text-anchor": "middle", class: !isStacked(ctx) && "fl-node-title" }, x(DAY_H) - x(0) < (size === gb ? 50 : 80) ? size : say(words.gb, { n: size }));
  mark(icon, "path", "cross", { d: damaged ? SHAPES.cross(0, -height / 2, 7) : "", class: "fl-backup-cross" });
  const name = say(words.copy, { title: words.titles[row.kind], day: words.days[copy.at / DAY_H], gb });
  pressable(g, i, name, row.kind, copy, ctx);
}

function drawResult(g, row, ctx) {
  const { words, say, width } = ctx;
  const aboutLoss = ctx.simple && ctx.asked() === "loses" && row.chain.length;
  const worst = row.lost_h && ctx.view.rows.every((other) => other.lost_h <= row.lost_h);
  const loss = row.planned && !(ctx.simple && ctx.asked() === "fastest") ? say(words.lost, { n: ctx.number(row.lost_h) }) : "";
  const size = !isStacked(ctx) && aboutLoss && widthOf(say(words.lost, { n: WEEK_H }), 700, 26) < 160 ? "fl-huge" : "fl-node-title";
  mark(g, "text", "loss", { x: width - 14, y: isStacked(ctx) ? cardHeight(ctx) - 11 : 66, style: ctx.narrow && aboutLoss && "font-size: 19px", "text-anchor": "end", class: `fl-backup-loss ${size} ${worst ? "fl-wrong" : ""}` }, loss);
  mark(g, "text", "found", isStacked(ctx) ? { x: 14, y: cardHeight(ctx) - 11, "text-anchor": "start" } : { x: width - 14, y: 38, "text-anchor": "end" }, aboutLoss ? `${momentOf(row.reached_h, ctx)} → ${momentOf(ctx.view.at_h, ctx)}` : row.found.at(-1));
}

function drawRow(g, row, x, ctx) {
  const { words, step, view: { at_h } } = ctx;
  const stacked = isStacked(ctx);
  const known = ctx.revealed && !step?.waiting?.includes(row.kind);
  const title = words.titles[row.kind];
  mark(g, "rect", "card", { width: ctx.width, height: cardHeight(ctx), rx: 12, class: "fl-card" });
  const heading = ctx.simple ? title : ctx.say(words.room, { title, gb: ctx.number(row.room_gb) });
  const below = paragraph(g, "title", heading, { x: 14, y: stacked ? 20 : 42, width: stacked ? ctx.width : 140, className: stacked ? "fl-strong" : "fl-node-title" });
  paragraph(g, "about", stacked && ctx.revealed ? "" : words.about[row.kind], { x: 14, y: stacked ? cardHeight(ctx) - 11 : below + 2, width: stacked ? ctx.width : 156, className: "fl-soft" });
  marks(g, "copies", row.copies.filter((copy) => !ctx.simple || copy.at <= at_h), (copy) => copy.at, (one, copy, n) => drawCopy(one, copy, n, { row, x, known, ctx }));
  const restored = row.chain.at(-1) ?? 0;
  const spans = { track: [0, at_h], restored: [0, restored], replayed: [restored, row.reached_h], lost: [row.reached_h, at_h] };
  marks(g, "spans", Object.entries(spans), ([name]) => name, (one, [name, [from, to]], n) => {
    const width = !n || (known && row.planned) ? x(to) - x(from) : 0;
    mark(one, "rect", "span", { x: x(from), y: 77, width, height: 16, rx: 3, class: `fl-backup-span fl-backup-${name}` });
    mark(one, "text", "name", { x: x(from) + 7, y: 89, class: "fl-strong", style: "fill: var(--fl-card)" }, n && widthOf(words.spans[name], 600) + 12 < width ? words.spans[name] : "");
  });
  mark(g, "path", "failure", { d: SHAPES.bar(x(at_h), 85, 10), class: "fl-backup-cross" });
  marks(g, "result", known && step?.kind !== row.kind ? [row] : [], () => "result", (one) => drawResult(one, row, ctx));
  const { done, gb } = row.copies[Math.floor(at_h / DAY_H)];
  const race = ctx.say(done < 1 ? words.needs : words.saved, { n: ctx.number(gb / ctx.params.speed, 1) });
  marks(g, "race", ctx.revealed && !known ? [race] : [], String, (one) =>
    mark(one, "text", "text", { x: ctx.width - 14, y: stacked ? 114 : 62, "text-anchor": "end", class: `fl-backup-race fl-node-title ${done < 1 ? "fl-wrong" : "fl-good"}`, style: writingTime(gb * done, ctx) }, race));
  const at = stacked ? { x: x(row.reached_h), y: 94, side: "below" } : { x: x(at_h) + 8, y: 82, side: "right" };
  callout({ ...ctx, width: ctx.width - 6 }, g, "says", step?.kind === row.kind && step.says, at);
}

function drawLog(view, { x, ctx }) {
  const { words, say } = ctx;
  const group = mark(ctx.svg, "g", "log");
  const y = rowTop(ctx, 3) + 14;
  mark(group, "text", "name", { x: x(0), y: y - 5, class: "fl-strong" }, view.pieces.length ? words.log : "");
  marks(group, "pieces", view.pieces.filter((piece) => piece.at < x.domain[1]), (piece) => piece.at, (g, piece, i) => {
    const [left, width] = [round(x(piece.at)) + 1, round(x(12) - x(0)) - 2];
    mark(g, "rect", "piece", { x: left, y, width, height: 16, rx: 3, class: `fl-backup-piece fl-backup-${piece.state}` });
    mark(g, "path", "cross", { d: piece.state === "damaged" ? SHAPES.cross(left + width / 2, y + 8, 5) : "", class: "fl-backup-cross" });
    const name = say(words.piece, { day: words.days[Math.floor(piece.at / DAY_H)], hour: piece.at % DAY_H });
    pressable(g, i, name, "log", piece, ctx);
  });
}

export const picture = {
  height: (width, view, ctx) => rowTop({ ...ctx, width }, 3) + (view.pieces.length ? 32 : 0),

  draw(view, ctx) {
    const { svg, words, width } = ctx;
    const endH = ctx.simple ? [4.25 * DAY_H, 5 * DAY_H, WEEK_H].find((hours) => hours > view.at_h) : WEEK_H;
    const x = isStacked(ctx) ? scale(0, endH, 34, width - 18) : scale(0, endH, 204, width - 184);
    marks(svg, "days", words.days.slice(0, Math.ceil(endH / DAY_H)), String, (g, day, i) =>
      mark(g, "text", "day", { x: x(i * DAY_H), y: TOP - 7, "text-anchor": "middle", class: "fl-node-title fl-soft" }, day));
    marks(svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(mark(g, "g", "card", { transform: `translate(0 ${rowTop(ctx, i)})` }), row, x, ctx));
    drawLog(view, { x, ctx });
    // The opening view zooms to the failure, so its axis would run away from a pointer that drags it.
    const moment = mark(svg, "g", "moment", { class: "fl-backup-moment", "pointer-events": ctx.simple && "none" });
    draggableMoment(ctx, moment, "at", { x, y: 24, label: words.dies, text: momentOf(ctx.params.at, ctx) });
  },
};

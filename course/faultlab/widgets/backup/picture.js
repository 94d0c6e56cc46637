// A row per strategy, with a stack of blocks for each night's backup. The track under them shows what's recovered and what's lost.

import { callout } from "../kit/_callout.js";
import { draggableMoment, makePressable, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const [TOP, ROW, FLOOR] = [48, 112, 70];

// Without room at the side, a row has its result below the backups.
const isStacked = (ctx) => ctx.width < 760 || !ctx.simple;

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

// The largest backup is 10 by 10 blocks, which are written column by column.
function drawCopy(g, copy, i, { row, x, known, largest, side, ctx }) {
  const { words, say } = ctx;
  const count = Math.max(1, Math.round(100 * copy.gb / largest));
  const [wide, tall] = [side / 10, isStacked(ctx) ? 4.2 : 4.8];
  const blocks = Array.from({ length: count }, (_block, n) => `M${round(Math.floor(n / 10) * wide)} ${round(-(n % 10) * tall)}h${round(0.85 * wide)}v${0.8 - tall}h${round(-0.85 * wide)}z`).join("");
  const gb = ctx.number(copy.gb, copy.gb < 10 ? 1 : 0);
  const damaged = copy.state === "damaged";
  const done = ctx.revealed || copy.at + DAY_H / 2 < ctx.view.at_h ? copy.done : 0;
  const used = known && row.chain.includes(copy.at);
  const icon = mark(g, "g", "icon", { transform: `translate(${round(x(copy.at))} ${FLOOR})`, class: (ctx.revealed || damaged) && `fl-backup-${used ? "used" : copy.state}`, "data-unused": known && !used });
  mark(icon, "rect", "target", { x: -16, y: -46, width: 36, height: 46, class: "fl-target" });
  mark(icon, "path", "pending", { d: blocks, class: ctx.simple ? "fl-backup-pending fl-answer" : "fl-backup-pending" });
  mark(icon, "path", "written", { d: blocks, class: "fl-backup-written", style: `clip-path: inset(0 ${100 * (1 - done)}% 0 0); --takes: ${count * done / 20}s` });
  const size = (copy.base === null ? "" : "+") + (ctx.narrow || i ? gb : say(words.gb, { n: gb }));
  mark(icon, "text", "gb", { x: -4, y: -2, "text-anchor": "end", class: `fl-halo ${used ? "fl-strong fl-good" : "fl-soft"}`, style: !isStacked(ctx) && "font-size: 14px" }, ctx.simple && !ctx.revealed && !done ? "?" : size);
  mark(icon, "path", "cross", { d: damaged ? SHAPES.cross(wide * Math.ceil(count / 10) / 2, -24, 8) : "", class: "fl-node-cross" });
  pressable(g, i, say(words.copy, { title: words.titles[row.kind], day: words.days[copy.at / DAY_H], gb }), row.kind, copy, ctx);
}

// Until a row is restored, its result is whether the last backup finished in time.
function drawResult(g, row, known, ctx) {
  const { words, say, width, view } = ctx;
  const stacked = isStacked(ctx);
  const { done, gb } = row.copies[Math.floor(view.at_h / DAY_H)];
  const race = say(done < 1 ? words.needs : words.saved, { day: words.days[Math.floor(view.at_h / DAY_H)], n: ctx.number(gb / ctx.params.speed, 1) });
  const aboutLoss = ctx.simple && ctx.asked() === "loses" && row.chain.length;
  const worst = row.lost_h && view.rows.every((other) => other.lost_h <= row.lost_h);
  const loss = known && row.planned && !(ctx.simple && ctx.asked() === "fastest") ? say(words.lost, { n: ctx.number(row.lost_h) }) : "";
  const look = `fl-backup-loss ${aboutLoss ? "fl-huge" : "fl-node-title"} ${worst ? "fl-wrong" : ""}`;
  mark(g, "text", "loss", { x: width, y: FLOOR + (stacked ? 32 : 12), style: stacked && aboutLoss && "font-size: 18px", "text-anchor": "end", class: look }, loss);
  const at = stacked ? { x: 0, y: FLOOR + 30, "text-anchor": "start" } : { x: width, y: FLOOR - 20, "text-anchor": "end" };
  mark(g, "text", "note", { ...at, class: done < 1 && "fl-wrong", style: !stacked && aboutLoss && "font-size: 14px" }, known && !aboutLoss ? row.found.at(-1) : race);
}

function drawRow(g, row, frame) {
  const { x, ctx } = frame;
  const { words, step, view: { at_h } } = ctx;
  const known = ctx.revealed && !step?.waiting?.includes(row.kind);
  const says = step?.kind === row.kind && step.says;
  const title = words.titles[row.kind];
  mark(g, "text", "title", { y: isStacked(ctx) ? 20 : 15, class: ctx.simple ? "fl-big" : "fl-strong" }, ctx.simple ? title : ctx.say(words.room, { title, gb: ctx.number(row.room_gb) }));
  mark(g, "text", "about", { x: isStacked(ctx) ? 0 : widthOf(title, 600, 15) + 12, y: isStacked(ctx) ? FLOOR + 30 : 15, class: "fl-soft", style: "font-size: 14px" }, isStacked(ctx) && ctx.revealed ? "" : words.about[row.kind]);
  marks(g, "copies", row.copies.filter((copy) => !ctx.simple || copy.at <= at_h), (copy) => copy.at, (one, copy, n) => drawCopy(one, copy, n, { ...frame, row, known }));
  const restored = row.chain.at(-1) ?? 0;
  const spans = { track: [0, at_h], restored: [0, restored], replayed: [restored, row.reached_h], lost: [row.reached_h, at_h] };
  marks(g, "spans", Object.entries(spans), ([name]) => name, (one, [name, [from, to]], n) =>
    mark(one, "rect", "span", { x: x(from), y: FLOOR + 4, width: !n || (known && row.planned) ? x(to) - x(from) : 0, height: 8, class: `fl-backup-span fl-backup-${name}` }));
  mark(g, "path", "failure", { d: `M${x(at_h)} ${isStacked(ctx) ? 26 : (row === ctx.view.rows[0] ? -20 : 4)}V${isStacked(ctx) ? FLOOR + 14 : ROW + 4}`, class: "fl-backup-failure" });
  marks(g, "result", ctx.revealed && !(says && isStacked(ctx)) ? [row] : [], () => "result", (one) => drawResult(one, row, known, ctx));
  callout(ctx, g, "says", says, { x: x(row.reached_h), y: FLOOR + 12, side: "below" });
}

function drawLog(view, { x, ctx }) {
  const { words, say } = ctx;
  const group = mark(ctx.svg, "g", "log");
  const y = TOP + 3 * ROW + 15;
  mark(group, "text", "name", { x: x(0), y: y - 5, class: "fl-strong" }, view.pieces.length ? words.log : "");
  marks(group, "pieces", view.pieces.filter((piece) => piece.at < x.domain[1]), (piece) => piece.at, (g, piece, i) => {
    const [left, width] = [round(x(piece.at)) + 1, round(x(12) - x(0)) - 2];
    mark(g, "rect", "piece", { x: left, y, width, height: 15, rx: 3, class: `fl-backup-piece fl-backup-${piece.state}` });
    mark(g, "path", "cross", { d: piece.state === "damaged" ? SHAPES.cross(left + width / 2, y + 8, 5) : "", class: "fl-node-cross" });
    const name = say(words.piece, { day: words.days[Math.floor(piece.at / DAY_H)], hour: piece.at % DAY_H });
    pressable(g, i, name, "log", piece, ctx);
  });
}

export const picture = {
  height: (_width, view) => TOP + 3 * ROW + (view.pieces.length ? 30 : 6),

  draw(view, ctx) {
    const { svg, words, width } = ctx;
    const endH = ctx.simple ? [4.5 * DAY_H, 5 * DAY_H, WEEK_H].find((hours) => hours > view.at_h) : WEEK_H;
    const x = scale(0, endH, ctx.narrow ? 30 : 60, width - (isStacked(ctx) ? 8 : 170));
    const largest = Math.max(...view.rows.flatMap((row) => row.copies.map((copy) => copy.gb)));
    // A stack crosses the line of the failure only if it's still being written then.
    const [needsH, hasH] = [largest / ctx.params.speed, view.at_h % DAY_H];
    const side = x(needsH > hasH ? Math.min(needsH, hasH + 8, 22) : Math.min(10, hasH)) - x(0);
    marks(svg, "days", words.days.slice(0, Math.ceil(endH / DAY_H)), String, (g, day, i) =>
      mark(g, "text", "day", { x: x(i * DAY_H) - 4, y: TOP - (isStacked(ctx) ? 5 : 16), "text-anchor": "middle", class: "fl-node-title fl-soft" }, day));
    marks(svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(mark(g, "g", "row", { transform: `translate(0 ${TOP + i * ROW})` }), row, { x, largest, side, ctx }));
    drawLog(view, { x, ctx });
    // The opening view zooms to the failure, so its axis would run away from a pointer that drags it.
    const moment = mark(svg, "g", "moment", { class: "fl-backup-moment", "pointer-events": ctx.simple && "none" });
    draggableMoment(ctx, moment, "at", { x, y: 24, label: words.dies, text: ctx.say(words.moment, { day: words.days[Math.floor(ctx.params.at / DAY_H)], hour: ctx.params.at % DAY_H }) });
  },
};

// Draws a card for each backup strategy in `view.rows`, with a cylinder per nightly backup. The track under them
// shows what's restored and what's lost.

import { drawLoss } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, firstFit, groupAt, hLine, labelFont, markIf, markScene,
  measure, moveTo, rightAligned, ROOMY_PX, textAt, tooltip } from "../kit/shorthands.js";
import { draggableMoment, makePressable, mark, marks, round, scale, widthOf } from "../kit/drawing.js";

const DAY_H = 24;
const WEEK_H = 7 * DAY_H;
const [TOP, ROW, TRACK] = [52, 112, 78];  // the first card's y, the cards' pitch, and the track's y in a card

// Without room at the sides, a card has its name and its result above the backups.
const isStacked = (ctx) => ctx.width < ROOMY_PX || !ctx.simple;
const rimArc = (r, direction) => `a${r} ${r / 5} 0 0 1 ${direction * 2 * r} 0`;  // half an ellipse, seen from above
const cylinder = (r, height) => `M${-r} ${-height}${rimArc(r, 1)}V0${rimArc(r, -1)}zm${2 * r} 0${rimArc(r, -1)}`;

// A click corrupts or repairs a backup or WAL segment. Tab reaches the first in a row, and arrow keys reach the rest.
function makeCorruptible(g, i, name, store, { at, state }, ctx) {
  const pressed = state === "damaged";
  const label = ctx.revealed || pressed ? `${name}: ${ctx.words[state]}` : name;
  const otherDamage = ctx.params.damage.filter((entry) => entry.in !== store || entry.at !== at);
  const toggle = () => ctx.set("damage", pressed ? otherDamage : [...otherDamage, { in: store, at }]);
  const focusNeighbor = (offset) => g.parentNode.children[i + offset]?.focus();
  const keys = { ArrowLeft: () => focusNeighbor(-1), ArrowRight: () => focusNeighbor(1) };
  tooltip(g, label);
  makePressable(g, "fl-press", label, toggle, { pressed, tabindex: i ? -1 : 0, keys });
}

// A backup's height is its size, and it fills up as it's written.
function drawBackup(g, backup, i, { row, x, restoreShown, maxGb, ctx }) {
  const { words, say } = ctx;
  const stacked = isStacked(ctx);
  const radius = Math.min(stacked ? 20 : 32, (x(DAY_H) - x(0)) * 0.4);
  const height = 2 + (stacked ? 21 : 44) * backup.gb / maxGb;
  const gb = ctx.number(backup.gb, backup.gb < 10 ? 1 : 0);
  const wouldSpoil = !ctx.revealed && backup.at + DAY_H / 2 >= ctx.view.at_h;  // its progress would answer the question
  const done = wouldSpoil ? 0 : backup.done;
  let hue = backup.state === "damaged" ? 0 : 1;
  if (restoreShown && row.chain.includes(backup.at)) hue = "ok";
  if (ctx.revealed && backup.state === "unfinished") hue = "failed";
  const icon = groupAt(g, "icon", round(x(backup.at)), TRACK - (stacked ? 8 : 13), { class: `fl-backup-copy fl-hue-${hue}` });
  drawRect(icon, "target", { x: -radius, y: -32, width: 2 * radius, height: 38 }, "fl-target");
  drawPath(icon, "written", cylinder(radius, height), "fl-backup-written", { style: `clip-path: inset(${100 * (1 - done)}% 0 0)` });
  drawPath(icon, "outline", cylinder(radius, height), "fl-backup-outline", { "stroke-dasharray": done < 1 && "4 3" });
  const labelFits = height > (stacked ? 16 : 28);
  let size = (backup.base === null ? "" : "+") + (radius < 26 ? gb : say(words.gb, { n: gb }));
  if (hue === "failed") size = `${Math.floor(100 * done)}%`;
  const inset = stacked ? 4 : 0;
  const sizeY = labelFits ? 18 + radius / 6 - height - inset : -height - radius / 5 - 5;
  centered(icon, "gb", { y: sizeY }, size, stacked ? "fl-strong" : "fl-node-title");
  markIf(icon, "corrupt", backup.state === "damaged", (group) => drawLoss(group, "loss", 0, 2, stacked ? 6 : 8));
  const name = say(words.copy, { title: words.titles[row.kind], day: words.days[backup.at / DAY_H], gb });
  makeCorruptible(g, i, name, row.kind, backup, ctx);
}

function drawLabels(g, row, { restoreShown, lossShown, focused, ctx }) {
  const { words, say, simple } = ctx;
  const stacked = isStacked(ctx);
  const [margin, top, below] = stacked ? [10, 18, 34] : [14, 49, 71];
  const asksTime = simple && ["fastest", "costs"].includes(ctx.asked());
  const hours = asksTime ? row.takes_h : row.lost_h;
  const amount = lossShown && row.planned && hours !== null ? ctx.number(hours, 1) : "?";
  const result = say(asksTime ? words.hours : words.lost, { n: amount });
  let note = ctx.revealed ? row.cause : "";
  if (asksTime) note = words.restore;
  if (restoreShown && !(simple && row.chain.length)) note = row.found.at(-1);
  const about = simple ? words.about[row.kind] : say(words.room, { gb: ctx.number(row.room_gb) });
  const right = ctx.width - margin;
  const tone = lossShown && focused && !asksTime && ctx.view.rows.some((other) => other.lost_h < hours) ? "fl-wrong" : "";
  textAt(g, "title", [margin, top], words.titles[row.kind], stacked ? "fl-node-title" : "fl-big");
  textAt(g, "about", [margin, below], widthOf(about + note) + 32 < ctx.width && !(stacked && ctx.step) ? about : "", "fl-soft");
  rightAligned(g, "loss", [right, top], result, `fl-backup-loss ${stacked ? "fl-big" : "fl-huge"} ${lossShown ? tone : "fl-soft"}`);
  rightAligned(g, "note", [right, below], note, tone || "fl-soft");
}

function drawRow(g, row, i, { x, maxGb, ctx }) {
  const { step, view: { at_h, answers } } = ctx;
  const restoreShown = ctx.revealed && !step?.waiting?.includes(row.kind);
  const subject = ["loses", "fastest"].includes(ctx.asked()) ? answers[ctx.asked()].answer : "incremental";
  // The key step shows how far the restore gets, and leaves the loss for the last one.
  const lossShown = restoreShown && !(step?.key && step.kind === row.kind);
  const focused = restoreShown && row.kind === (step?.kind ?? subject);
  const scene = { row, x, maxGb, ctx, restoreShown, lossShown, focused };
  moveTo(g, 0, TOP + i * ROW, { "data-restored": restoreShown });
  drawRect(g, "card", { width: ctx.width, height: ROW - 6, rx: 12 }, "fl-card");
  drawLabels(g, row, scene);
  const copies = row.copies.filter((backup) => !ctx.simple || backup.at <= at_h);
  marks(g, "copies", copies, (backup) => backup.at, (group, backup, n) => drawBackup(group, backup, n, scene));
  drawTrack(g, at_h, scene);
}

// The time up to the failure at `at_h`, divided into what's restored, replayed from the log, and lost.
function drawTrack(g, at_h, { row, x, restoreShown, lossShown, ctx: { words, say } }) {
  const notches = row.copies.filter(({ at }) => at < at_h).map(({ at }) => `M${x(at)} ${TRACK + 5}v10`);
  mark(g, "path", "track", { d: hLine(TRACK + 10, x(0), x(at_h)) + notches.join(""), stroke: "var(--fl-line)" });
  const restored = row.chain.at(-1) ?? 0;
  const spans = { restored: [0, restored], replayed: [restored, row.reached_h], lost: [row.reached_h, at_h] };
  marks(g, "spans", Object.entries(spans), ([name]) => name, (group, [name, [from, to]]) => {
    const shown = name === "lost" ? lossShown : restoreShown;
    const width = shown && row.planned ? x(to) - x(from) : 0;
    const hours = to - from > DAY_H && to % DAY_H ? `${to - from - to % DAY_H} + ${to % DAY_H}` : to - from;
    const text = name === "lost" ? say(words.hours, { n: hours }) : words.spans[name];
    drawRect(group, "span", { x: x(from), y: TRACK, width, height: 20, rx: 4 }, `fl-backup-span fl-backup-${name}`);
    centered(group, "name", [x((from + to) / 2), TRACK + 14.5], firstFit([text], width - 6, measure.label), "fl-node-title");
  });
  drawPath(g, "failure", `M${x(at_h)} ${TRACK - 2}v24`, "fl-backup-failure");
}

function drawLog(view, { x, ctx }) {
  const { words, say } = ctx;
  const y = TOP + 3 * ROW + 11;
  textAt(ctx.svg, "name", [x(0), y - 4], view.pieces.length ? words.log : "", "fl-strong");
  marks(ctx.svg, "pieces", view.pieces.filter((segment) => segment.at < x.domain[1]), (segment) => segment.at, (g, segment, i) => {
    const [left, width] = [round(x(segment.at)) + 1, round(x(12) - x(0)) - 2];
    drawRect(g, "piece", { x: left, y, width, height: 15, rx: 3 }, `fl-backup-piece fl-backup-${segment.state}`);
    markIf(g, "corrupt", segment.state === "damaged", (group) => drawLoss(group, "loss", left + width / 2, y + 7, 8));
    const name = say(words.piece, { day: words.days[Math.floor(segment.at / DAY_H)], hour: segment.at % DAY_H });
    makeCorruptible(g, i, name, "log", segment, ctx);
  });
}

export const picture = {
  height: (_width, view) => TOP + 3 * ROW + (view.pieces.length ? 26 : 0),
  draw(view, ctx) {
    const { svg, words, width, say, simple } = ctx;
    const titleWidth = Math.max(...Object.values(words.titles).map((title) => measure.big(title)));
    const [left, right] = isStacked(ctx) ? [30, 28] : [titleWidth + 62, Math.max(166, widthOf(say(words.lost, { n: 28 }), 700, 24) + 52)];
    const maxGb = Math.max(...view.rows.flatMap((row) => row.copies.map((backup) => backup.gb)));
    const x = scale(0, simple ? Math.max(view.at_h, 4 * DAY_H) : WEEK_H, left, width - right);
    marks(svg, "days", words.days.slice(0, x.domain[1] / DAY_H + 1), String, (g, day, i) =>
      centered(g, "day", [x(i * DAY_H), TOP - 7], day, "fl-node-title fl-soft"));
    marks(svg, "rows", view.rows, (row) => row.kind, (g, row, i) => drawRow(g, row, i, { x, maxGb, ctx }));
    drawLog(view, { x, ctx });
    const text = say(words.moment, { day: words.days[Math.floor(ctx.params.at / DAY_H)], hour: ctx.params.at % DAY_H });
    // The opening view zooms to the failure time, so dragging it would rescale the axis under the pointer.
    markScene(svg, "moment", simple, (g) => {
      if (!simple) return draggableMoment(ctx, g, "at", { x, y: 24, label: words.dies, text });
      drawLoss(g, "failure", x(view.at_h), 14, 10);
      const labelAt = x(view.at_h) > width / 2 ? [x(view.at_h) - 16, 19, "end"] : [x(view.at_h) + 16, 19, null];
      textAt(g, "label", labelAt, `${words.dies}: ${text}`, labelFont(ctx));
    });
  },
};

// Draws `view.attempts` at the cursor: emails travel from the queue through the workers to the inboxes, and acks travel
// back. An attempt is [task, worker, begin, end, ending, visibility deadline or null if it's the task's last attempt].

import { callout } from "../kit/callout.js";
import { drawLoss, drawMessage, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, groupIf, headingFont, hLine, markEach, secondsText,
  shownIf, textAt } from "../kit/shorthands.js";
import { clamp, draggableStretch, mark, marks, round } from "../kit/drawing.js";

const HEIGHT = 378;
const TRAVEL_S = 0.3;  // how long an envelope or an ack takes to move between two rows
const CRASHING_WORKER = 2;  // the index of worker C
const TASKS = 9;
const ROW_Y = { queue: 64, workers: 176, inboxes: 290 };
const NARROW_HEADING_Y = { queue: 20, workers: 223, inboxes: 333 };
const label = (g, key, text, [x, y], className) => centered(g, key, [x, y + 5], text, className);
const interpolate = (from, to, share) => from.map((value, i) => round(value + (to[i] - value) * clamp(share, 0, 1)));
const curve = ([x0, y0], [x, y]) => `M${x0} ${y0}C${x0} ${(y0 + y) / 2} ${x} ${y0} ${x} ${y + 6 * Math.sign(y0 - y)}`;
const arrow = (from, [x, y]) => ({ trail: curve(from, [x, y]), head: { x, y }, angle: 90, share: 1, dim: true });
const headingWidth = (ctx) => (ctx.narrow ? 0 : 104);
const cellWidth = (ctx) => Math.min(80, (ctx.width - headingWidth(ctx) - 12) / TASKS);
// The queue, the workers, and the inboxes are three rows, centered beside their names.
const columnOffset = (part, i) => (part === "workers" ? 2.8 * (i - 1) : i - (TASKS - 1) / 2);
const centerX = (ctx) => (ctx.width + headingWidth(ctx)) / 2;
const position = (ctx, part, i) => [centerX(ctx) + cellWidth(ctx) * columnOffset(part, i), ROW_Y[part]];

// Only the task that the captions follow is solid. If `hue` is null, the envelope is an empty slot.
function drawEnvelope(parent, ctx, key, place, { task, hue, text = task + 1 }) {
  const halfWidth = Math.min(key === "held" ? 22 : 30, cellWidth(ctx) * 0.43);
  const halfHeight = 10 + halfWidth / 3;
  const solid = hue && ctx.revealed && task === ctx.view.guide.at(-1).column;
  const style = { class: `fl-task_queue-envelope fl-hue-${hue ?? 0}`, "data-empty": hue === null, "data-solid": Boolean(solid) };
  const g = mark(parent, "g", key, { transform: `translate(${place})`, ...style });
  drawRect(g, "paper", { x: -halfWidth, y: -halfHeight, width: 2 * halfWidth, height: 2 * halfHeight, rx: 5 });
  mark(g, "path", "flap", { d: hue === null ? "" : `M${4 - halfWidth} ${4 - halfHeight}L0 -4L${halfWidth - 4} ${4 - halfHeight}` });
  label(g, "text", text, [0, hue === null ? 0 : halfHeight / 3], hue === null ? "fl-big fl-soft" : "fl-big");
}

function drawTask(g, ctx, mails, task, time) {
  const early = ctx.params.acknowledged === "early";
  const [slot, inbox] = [position(ctx, "queue", task), position(ctx, "inboxes", task)];
  const latest = ctx.view.attempts.findLast(([id, , start]) => id === task && start < time);
  const [, , begin, end, , deadline] = latest ?? [];
  const deleted = deadline === null && time >= (early ? Math.min(end, begin + 2 * TRAVEL_S) : end);
  const timeoutLeft = early || deleted || !latest ? 0 : Math.max(0, 1 - (time - begin) / ctx.params.patience_s);
  const count = mails.filter((at) => at <= time).length;
  const lost = !mails.length && time >= ctx.view.rest_s;
  drawEnvelope(g, ctx, "slot", slot, deleted ? { task, hue: null, text: "" } : { task, hue: timeoutLeft ? 0 : 1 });
  drawPath(g, "timeout", timeoutLeft ? `M${slot[0] - 13} ${slot[1] + 25}h${26 * timeoutLeft}` : "", "fl-timer");
  const deletedText = cellWidth(ctx) > 64 ? ctx.words.deleted : "✕";
  label(g, "deleted", deleted && !count ? deletedText : "", slot, "fl-strong fl-soft");
  const delivered = { task, hue: count ? "ok" : null, text: lost ? "" : task + 1 };
  drawEnvelope(g, ctx, "inbox", inbox, count > 1 ? { task, hue: "failed", text: `×${count}` } : delivered);
  marks(g, "lost", lost ? [inbox] : [], String, (group, [x, y]) => drawLoss(group, "loss", x, y, 12));
}

function drawWorker(g, ctx, name, i, time) {
  const { params, view, narrow } = ctx;
  const [[x, y], radius] = [position(ctx, "workers", i), narrow ? 30 : 37];
  const attempts = view.attempts.filter(([, worker, start]) => worker === i && start < time);
  attempts.sort(([, , startA], [, , startB]) => startA - startB);
  const down = i === CRASHING_WORKER && time > 0 && time >= params.dies_s && time < params.dies_s + params.away_s;
  const [task = i, , begin = 0, end = 0, ending] = attempts.at(-1) ?? [];
  const [busy, lost] = [time < end, down && ending === "died"];
  const [port, slot] = [[x, y - radius - 7], [position(ctx, "queue", task)[0], 90]];
  const fetchProgress = (time - begin) / TRAVEL_S;  // each leg's progress runs from 0 to 1
  const sendProgress = ending === "died" ? 0 : 1 - (end - time) / TRAVEL_S;
  const ackProgress = params.acknowledged === "early" ? fetchProgress - 1 : sendProgress;
  const acking = ackProgress > 0 && ackProgress <= 1 && !down && (busy || ending === "unheard");
  // An ack replaces the arrow from the queue. A lost one stops short.
  const [ackLost, dim] = [ending === "unheard", ctx.simple && task !== view.guide.at(-1).column];
  const ack = { ...arrow(port, ackLost ? [x, 108] : slot), angle: -90, hue: 2, dim, lost: ackLost };
  drawMessage(groupIf(g, "in", time <= 0 || busy || lost || acking), acking ? ack : arrow(slot, port));
  label(g, "ack", acking && !ack.dim ? "ack" : "", [x + 28, 122], "fl-big fl-halo");
  const node = groupAt(g, "node", x, y);
  const restarted = i === CRASHING_WORKER && params.away_s > 0 && time >= params.dies_s + params.away_s;
  drawShape(node, { text: busy || lost ? " " : name, inner: restarted && !busy ? ctx.words.restarted : "", down }, radius);
  const arc = { r: radius, pathLength: 1, "stroke-dasharray": `${(time - begin) / params.work_s} 1`, transform: "rotate(-90)" };
  mark(node, "circle", "progress", { ...arc, class: "fl-timer fl-hue-1", ...shownIf(busy) });
  label(node, "name", busy || lost ? name : "", [0, -0.6 * radius], "fl-big");
  const fetchedTo = interpolate(position(ctx, "queue", task), [x, y + 7], fetchProgress);
  const envelopeAt = interpolate(fetchedTo, position(ctx, "inboxes", task), sendProgress);
  drawEnvelope(groupIf(g, "held", busy || lost), ctx, "held", envelopeAt, { task, hue: lost ? "failed" : 1 });
}

export const picture = {
  height: (_width, _view, ctx) => HEIGHT + (ctx.simple ? 0 : 52),
  left: (_width, { narrow }) => (narrow ? 22 : 100),
  cursor: false,
  tick(view, ctx) {
    const { svg, words, x, width, params, narrow, simple } = ctx;
    const time = ctx.revealed ? ctx.time : 0;
    const seconds = (n) => secondsText(ctx, n, 1);
    const card = { x: position(ctx, "queue", -0.5)[0] - 5, width: TASKS * cellWidth(ctx) + 10, height: 60, rx: 12, class: "fl-card" };
    marks(svg, "cards", [ROW_Y.queue, ROW_Y.inboxes], String, (g, y) => drawRect(g, "card", { ...card, y: y - 30 }));
    const { says: note, tone, row = "queue", column = 0 } = ctx.step ?? {};
    const covered = ctx.arrived && note && narrow && position(ctx, row, column)[0] < width / 2 - 1.5 * cellWidth(ctx);
    marks(svg, "headings", Object.entries(narrow ? NARROW_HEADING_Y : ROW_Y), String, (g, [part, y]) => {
      const hidden = covered && part === (row === "queue" ? row : "workers");
      textAt(g, "name", [card.x - headingWidth(ctx), y + 5], hidden ? "" : words[part], headingFont(ctx));
    });
    const sent = view.mails.flat().filter((at) => at <= time).length;
    const tally = ctx.asked() === "later" ? seconds(time) : ctx.say(words.sent, { n: sent });
    const resultClass = `${narrow ? "fl-big" : "fl-huge"} ${sent === view.mails.length ? "" : "fl-wrong"}`;
    const ended = ctx.step?.final && ctx.arrived;
    const showsTally = ended || !simple || ctx.asked() === "later";
    label(svg, "tally", showsTally ? tally : "", [card.x + card.width / 2, HEIGHT - 11], ended ? resultClass : "fl-big fl-soft");
    markEach(svg, "tasks", view.mails, (g, mails, i) => drawTask(g, ctx, mails, i, time));
    marks(svg, "workers", view.workers, String, (g, name, i) => drawWorker(g, ctx, name, i, time));
    const [tipX, tipY] = position(ctx, row, column);
    const below = row === "workers";
    callout(ctx, svg, "callout", ctx.arrived && note, { x: tipX, y: tipY + (below ? 38 : -24), side: below ? "below" : "above", tone });
    const handles = groupIf(svg, "handles", !simple);
    textAt(handles, "name", [x(0), HEIGHT + 18], words.down, "fl-strong");
    drawPath(handles, "down", hLine(HEIGHT + 38, x(params.dies_s), Math.min(x(params.dies_s + params.away_s), x.range[1])), "fl-node-cross");
    draggableStretch(ctx, "handles", { from: "dies_s", length: "away_s", y: HEIGHT + 38, height: 24, labels: [words.dies, words.back], text: seconds });
  },
};

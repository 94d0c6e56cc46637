// Emails travel from the queue through the workers to the customers, and acks travel back.

import { callout } from "../kit/_callout.js";
import { drawMessage, drawShape } from "../kit/_cluster/view.js";
import { clamp, draggableStretch, mark, marks, round } from "../kit/drawing.js";

const HEIGHT = 378;
const TRAVEL_S = 0.3;
const MORTAL = 2;
const OUTLINES = { empty: "fl-big fl-soft", deleted: "fl-big fl-soft", lost: "fl-big fl-wrong" };

const label = (g, key, text, [x, y], look) => mark(g, "text", key, { x, y: y + 5, "text-anchor": "middle", class: look }, text);
const between = (from, to, share) => from.map((value, i) => round(value + (to[i] - value) * clamp(share, 0, 1)));
const cellOf = (ctx) => Math.min(80, ctx.width * 0.094);

// The queue and the inboxes are three-by-three grids, with a row for each worker.
function placeOf(ctx, part, i) {
  const inset = 4 + (2.5 - Math.floor(i / 3)) * cellOf(ctx);
  return [{ queue: inset, workers: ctx.width / 2, inboxes: ctx.width - inset }[part], 76 + 106 * (i % 3)];
}

// `look` is a hue, or one of the OUTLINES of a missing envelope.
function drawEnvelope(parent, ctx, key, place, look, text) {
  const half = Math.min(key === "task" ? 24 : 31, cellOf(ctx) * 0.43);
  const tall = 10 + half / 3;
  const g = mark(parent, "g", key, { transform: `translate(${place})`, class: `fl-task_queue-envelope fl-hue-${look === "lost" ? "failed" : look}`, "data-outline": look in OUTLINES && look });
  mark(g, "rect", "paper", { x: -half, y: -tall, width: 2 * half, height: 2 * tall, rx: 5 });
  mark(g, "path", "flap", { d: ["lost", "deleted"].includes(look) ? `M${2 - half} ${tall - 2}L${half - 2} ${2 - tall}` : `M${4 - half} ${4 - tall}L0 -4L${half - 4} ${4 - tall}` });
  label(g, "text", text, [0, tall / 3], `${OUTLINES[look] ?? "fl-big"} ${look in OUTLINES ? "fl-halo" : ""}`);
}

// A task's slot in the queue, and its customer's inbox.
function drawTask(g, ctx, mails, task, time) {
  const { params } = ctx;
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [, , begin, end, , givenUp] = ctx.view.attempts.findLast((one) => one[0] === task && one[2] < time) ?? [];
  const deleted = givenUp === null && time >= (params.acknowledged === "early" ? begin + 2 * TRAVEL_S : end);
  const left = begin === undefined || deleted ? 0 : Math.max(0, 1 - (time - begin) / params.patience_s);
  const count = mails.filter((at) => at <= time).length;
  const [queued, received, missing] = [left && params.acknowledged === "late" ? 0 : 1, count > 1 ? "failed" : "ok", !mails.length && time >= ctx.view.rest_s ? "lost" : "empty"];
  drawEnvelope(g, ctx, "slot", slot, deleted ? "deleted" : queued, task + 1);
  mark(g, "path", "timeout", { d: left && params.acknowledged === "late" ? `M${slot[0] - 15} ${slot[1] + 27}h${30 * left}` : "", class: "fl-timer" });
  drawEnvelope(g, ctx, "inbox", inbox, count ? received : missing, count > 1 ? `×${count}` : task + 1);
  drawShape(mark(g, "g", "customer", { transform: `translate(${inbox[0]} ${inbox[1] + 39})` }), { shape: "client", hue: count ? received : missing === "lost" && "failed" }, 19);
}

function drawWorker(g, ctx, name, i, time) {
  const { params, view, narrow } = ctx;
  const [place, radius] = [placeOf(ctx, "workers", i), narrow ? 29 : 39];
  const own = view.attempts.filter((one) => one[1] === i && one[2] < time).sort((a, b) => a[2] - b[2]);
  const down = i === MORTAL && time > 0 && time >= params.dies_s && time < params.dies_s + params.away_s;
  const [task = i, , begin = 0, end = 0, kind] = own.at(-1) ?? [];
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [busy, lost] = [time < end, down && kind === "died"];
  const [edge, y] = [3 * cellOf(ctx) + 12, place[1]];
  const [queue, port] = [[edge, y - 32], [place[0] - radius - 10, y - 32]];
  const node = mark(g, "g", "node", { transform: `translate(${place})` });
  const arrow = (from, to) => ({ start: { x: from, y }, head: { x: to, y }, angle: 0, share: 1, hue: 0, dim: true });
  drawMessage(mark(g, "g", "in"), arrow(edge, port[0]));
  drawMessage(mark(g, "g", "out"), { ...arrow(ctx.width - port[0], ctx.width - edge - 4), ...(lost && { lost, head: { x: ctx.width - (edge + port[0]) / 2, y }, hue: "failed", dim: false }) });
  drawShape(node, { hue: 1, down }, radius);
  mark(node, "circle", "progress", { r: radius + 4, pathLength: 1, "stroke-dasharray": `${(time - begin) / params.work_s} 1`, display: !busy && "none", transform: "rotate(-90)", class: "fl-timer fl-hue-1" });
  label(node, "name", name, [0, busy || lost ? -0.6 * radius : 4], busy || lost ? "fl-big" : "fl-huge");
  const [taken, sent] = [(time - begin) / TRAVEL_S, kind === "died" ? 0 : 1 - (end - time) / TRAVEL_S];
  const held = between(between(slot, [place[0], y + 7], taken), inbox, sent);
  drawEnvelope(mark(g, "g", "held", { display: !busy && !lost && "none" }), ctx, "task", held, lost ? "lost" : 1, task + 1);
  const acked = params.acknowledged === "early" ? taken - 1 : sent / (kind === "unheard" ? 2 : 1);
  const ack = mark(g, "g", "ack", { transform: `translate(${between(port, queue, acked)})`, display: (acked <= 0 || acked >= 1 || down || !busy) && "none", class: `fl-task_queue-envelope fl-hue-${kind === "unheard" ? "failed" : 2}` });
  mark(ack, "rect", "pill", { x: -27, y: -12, width: 54, height: 24, rx: 12 });
  label(ack, "text", kind === "unheard" ? "✕ ack" : "← ack", [0, 0], "fl-big");
}

export const picture = {
  height: (_width, _view, ctx) => HEIGHT + (ctx.simple ? 0 : 52),
  left: (_width, { narrow }) => (narrow ? 22 : 100),
  cursor: false,

  tick(view, ctx) {
    const { svg, words, x, width, params } = ctx;
    const time = ctx.revealed ? ctx.time : 0;
    const seconds = (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) });
    mark(svg, "rect", "queue", { x: 1, y: 32, width: 3 * cellOf(ctx) + 6, height: 298, rx: 12, class: "fl-card" });
    marks(svg, "headings", ["queue", "workers", "inboxes"], String, (g, part) => label(g, "name", words[part], [placeOf(ctx, part, 3)[0], 10], ctx.narrow ? "fl-node-title" : "fl-big"));
    const missed = ctx.step?.final && ctx.arrived ? view.mails.filter((mails) => !mails.length).length : 0;
    mark(svg, "text", "verdict", { x: width - 12, y: HEIGHT - 7, "text-anchor": "end", class: "fl-huge fl-wrong" }, missed ? ctx.say(words.missed, { n: missed, all: view.mails.length }) : "");
    mark(svg, "text", "clock", { x: 2, y: HEIGHT - 7, class: "fl-big fl-soft fl-answer" }, params.acknowledged === "late" ? seconds(time) : "");
    marks(svg, "tasks", view.mails, (_mails, i) => i, (g, mails, i) => drawTask(g, ctx, mails, i, time));
    marks(svg, "workers", view.workers, String, (g, name, i) => drawWorker(g, ctx, name, i, time));
    const { says, tone, row = "queue", column = 0 } = ctx.step ?? {};
    const [tipX, tipY] = placeOf(ctx, row, column);
    callout(ctx, svg, "callout", ctx.arrived && says, { x: tipX, y: tipY + { queue: 28, workers: ctx.narrow ? 33 : 41, inboxes: -21 }[row], side: row === "inboxes" ? "above" : "below", tone, width: row === "workers" ? width - 6 * cellOf(ctx) : width });
    const handles = mark(svg, "g", "handles", { display: ctx.simple && "none" });
    mark(handles, "text", "name", { x: x(0), y: HEIGHT + 18, class: "fl-strong" }, words.down);
    mark(handles, "path", "down", { d: `M${x(params.dies_s)} ${HEIGHT + 38}H${Math.min(x(params.dies_s + params.away_s), x.range[1])}`, class: "fl-node-cross" });
    draggableStretch(ctx, "handles", { from: "dies_s", length: "away_s", y: HEIGHT + 38, height: 24, labels: [words.dies, words.back], text: seconds });
  },
};

// Emails travel from the queue through the workers to the customers, and acks travel back.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggableStretch, mark, marks, round, SHAPES } from "../kit/drawing.js";

const ROWS = { queue: 54, workers: 176, inboxes: 292 };
const HEIGHT = 384;
const TRAVEL_S = 0.3;
const MORTAL = 2;
const OUTLINES = { empty: "fl-soft", deleted: "fl-soft", lost: "fl-strong fl-wrong" };

const label = (g, key, text, [x, y], look) => mark(g, "text", key, { x, y: y + 5, "text-anchor": "middle", class: look }, text);
const placeOf = (ctx, row, i) => [10 + (i + 0.5) * (ctx.width - 20) / ctx.view[row === "workers" ? row : "mails"].length, ROWS[row]];
const between = (from, to, share) => from.map((value, i) => round(value + (to[i] - value) * clamp(share, 0, 1)));

// `look` is a hue, or one of the OUTLINES of a missing envelope.
function drawEnvelope(parent, ctx, key, place, look, text) {
  const half = ctx.narrow ? 15 : Math.min(34, ctx.width / 21);
  const g = mark(parent, "g", key, { transform: `translate(${place})`, class: `fl-task_queue-envelope fl-hue-${look}`, "data-outline": look in OUTLINES && look });
  mark(g, "rect", "paper", { x: -half, y: -17, width: 2 * half, height: 34, rx: 6 });
  mark(g, "path", "flap", { d: OUTLINES[look] ? "" : `M${4 - half} -13L0 -4L${half - 4} -13` });
  mark(g, "path", "cross", { d: look === "lost" ? SHAPES.cross(half - 2, -15, 5) : "", class: "fl-node-cross" });
  const note = ctx.narrow ? "" : ctx.words[look] ?? "";
  label(g, "text", text, [0, OUTLINES[look] ? -1 - 7 * Boolean(note) : 6], OUTLINES[look] ?? "fl-big");
  label(g, "note", note, [0, 7], OUTLINES[look]);
}

// A task's column: its slot in the queue, and its customer's inbox.
function drawTask(g, ctx, mails, task, time) {
  const { params } = ctx;
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [, , begin, end, , givenUp] = ctx.view.attempts.findLast((one) => one[0] === task && one[2] < time) ?? [];
  const deleted = givenUp === null && time >= (params.acknowledged === "early" ? begin + 2 * TRAVEL_S : end);
  const left = begin === undefined || deleted ? 0 : Math.max(0, 1 - (time - begin) / params.patience_s);
  const count = mails.filter((at) => at <= time).length;
  const [queued, received, missing] = [left ? 0 : 1, count > 1 ? "failed" : "ok", !mails.length && time >= ctx.view.rest_s ? "lost" : "empty"];
  drawEnvelope(g, ctx, "slot", slot, deleted ? "deleted" : queued, task + 1);
  mark(g, "path", "timeout", { d: left && params.acknowledged === "late" ? `M${slot[0] - 15} ${slot[1] + 23}h${30 * left}` : "", class: "fl-timer" });
  drawEnvelope(g, ctx, "inbox", inbox, count ? received : missing, count > 1 ? `×${count}` : task + 1);
  drawShape(mark(g, "g", "customer", { transform: `translate(${inbox[0]} ${inbox[1] + 40})` }), { shape: "client", hue: count ? received : 0 }, 20);
}

function drawWorker(g, ctx, name, i, time) {
  const { params, view, narrow } = ctx;
  const [place, radius] = [placeOf(ctx, "workers", i), narrow ? 28 : 42];
  const own = view.attempts.filter((one) => one[1] === i && one[2] < time);
  // The result recalls the crash that lost an email.
  const culprit = ctx.step?.final && ctx.arrived ? own.find((one) => !view.mails[one[0]].length) : null;
  const down = i === MORTAL && time > 0 && time >= params.dies_s && time < params.dies_s + params.away_s;
  const [task = i, , begin = 0, end = 0, kind] = culprit ?? own.at(-1) ?? [];
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [busy, lost] = [time < end, (down || culprit) && kind === "died"];
  const [top, port] = [[slot[0], slot[1] + 18], [place[0], place[1] - radius]];
  const dropped = [place[0] - (narrow ? 48 : 92), place[1] - 40];
  const node = mark(g, "g", "node", { transform: `translate(${place})` });
  mark(mark(ctx.svg, "g", "wires"), "path", name, { d: busy || lost || !time ? `M${top}L${lost ? dropped : port}` : "", class: `fl-task_queue-wire fl-hue-${lost ? "failed" : 1}` });
  drawShape(node, { hue: 1, down }, radius);
  mark(node, "circle", "progress", { r: radius + 5, pathLength: 1, "stroke-dasharray": `${(time - begin) / params.work_s} 1`, display: !busy && "none", transform: "rotate(-90)", class: "fl-timer fl-hue-1" });
  mark(node, "text", "name", { x: radius + (narrow ? 10 : 16), y: 5, class: "fl-big" }, ctx.width < 780 ? name : ctx.say(ctx.words.worker, { name }));
  const [taken, sent] = [(time - begin) / TRAVEL_S, kind === "died" ? 0 : 1 - (end - time) / TRAVEL_S];
  const held = lost ? dropped : between(between(slot, place, taken), inbox, sent);
  drawEnvelope(mark(g, "g", "held", { display: !busy && !lost && "none" }), ctx, "task", held, lost ? "lost" : 1, task + 1);
  label(g, "crash", culprit ? ctx.say(ctx.words.crashed, { n: ctx.number(end, 1) }) : "", [place[0] - (narrow ? 6 : 0), place[1] + radius + 12], "fl-node-title fl-wrong");
  const acked = params.acknowledged === "early" ? taken - 1 : sent / (kind === "unheard" ? 2 : 1);
  const ack = mark(g, "g", "ack", { transform: `translate(${between(port, top, acked)})`, display: (acked <= 0 || acked >= 1 || down || !busy) && "none", class: `fl-task_queue-envelope fl-hue-${kind === "unheard" ? "failed" : 2}` });
  mark(ack, "rect", "pill", { x: -28, y: -12, width: 56, height: 24, rx: 12 });
  label(ack, "text", kind === "unheard" ? "✕ ack" : "↑ ack", [0, 0], "fl-big");
}

export const picture = {
  height: (_width, _view, ctx) => HEIGHT + (ctx.simple ? 0 : 52),
  left: (_width, { narrow }) => (narrow ? 22 : 100),
  cursor: false,

  tick(view, ctx) {
    const { svg, words, x, width, params } = ctx;
    const time = ctx.revealed ? ctx.time : 0;
    const seconds = (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) });
    for (const [key, y, height, baseline] of [["queue", 1, 84, 25], ["inboxes", 261, 122, 371]]) {
      mark(svg, "rect", key, { x: 1, y, width: width - 2, height, rx: 12, class: "fl-card" });
      mark(svg, "text", `${key}-name`, { x: width / 2, y: baseline, "text-anchor": "middle", class: "fl-big" }, words[key]);
    }
    mark(svg, "text", "clock", { x: width - 16, y: 25, "text-anchor": "end", class: "fl-node-title fl-soft fl-answer" }, seconds(time));
    mark(svg, "g", "wires");
    marks(svg, "tasks", view.mails, (_mails, i) => i, (g, mails, i) => drawTask(g, ctx, mails, i, time));
    marks(svg, "workers", view.workers, String, (g, name, i) => drawWorker(g, ctx, name, i, time));
    const { says, tone, row = "queue", column = 0 } = ctx.step ?? {};
    const [tipX, tipY] = placeOf(ctx, row, column);
    callout(ctx, svg, "callout", ctx.arrived && says, { x: tipX, y: tipY + { queue: 32, workers: 44, inboxes: -32 }[row], side: row === "inboxes" ? "above" : "below", tone });
    const handles = mark(svg, "g", "handles", { display: ctx.simple && "none" });
    mark(handles, "text", "name", { x: x(0), y: HEIGHT + 18, class: "fl-strong" }, words.down);
    mark(handles, "path", "down", { d: `M${x(params.dies_s)} ${HEIGHT + 38}H${Math.min(x(params.dies_s + params.away_s), x.range[1])}`, class: "fl-node-cross" });
    draggableStretch(ctx, "handles", { from: "dies_s", length: "away_s", y: HEIGHT + 38, height: 24, labels: [words.dies, words.back], text: seconds });
  },
};

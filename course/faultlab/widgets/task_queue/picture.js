// Emails travel from the queue through the workers to the customers, and acks travel back.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggableStretch, mark, marks, round } from "../kit/drawing.js";

const ROWS = { queue: 54, workers: 180, inboxes: 292 };
const HEIGHT = 384;
const TRAVEL_S = 0.3;
const MORTAL = 2;

const label = (g, key, text, [x, y], look) => mark(g, "text", key, { x, y: y + 5, "text-anchor": "middle", class: look }, text);
const placeOf = (ctx, row, i) => [10 + (i + 0.5) * (ctx.width - 20) / ctx.view[row === "workers" ? row : "mails"].length, ROWS[row]];
const between = (from, to, share) => from.map((value, i) => round(value + (to[i] - value) * clamp(share, 0, 1)));
const wire = ([x1, y1], [x2, y2]) => `M${x1} ${y1}C${x1} ${y2 - 30} ${x2} ${y1 + 30} ${x2} ${y2}`;

// `look` is a hue, or "empty" for the outline of a missing envelope.
function drawEnvelope(parent, ctx, key, place, look, text) {
  const half = ctx.narrow ? 15 : 28;
  const g = mark(parent, "g", key, { transform: `translate(${place})`, class: `fl-task_queue-envelope fl-hue-${look}`, "data-look": look });
  mark(g, "rect", "paper", { x: -half, y: -17, width: 2 * half, height: 34, rx: 6 });
  mark(g, "path", "flap", { d: `M${4 - half} -13L0 -4L${half - 4} -13` });
  label(g, "text", text, [0, look === "empty" ? -1 : 6], look === "empty" ? "fl-soft" : "fl-big");
}

// A task's column: its slot in the queue, and its customer's inbox.
function drawTask(g, ctx, mails, task, time) {
  const { params } = ctx;
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [, , begin, end, , givenUp] = ctx.view.attempts.findLast((one) => one[0] === task && one[2] < time) ?? [];
  const deleted = givenUp === null && time >= (params.acknowledged === "early" ? begin + 2 * TRAVEL_S : end);
  const left = begin === undefined || deleted ? 0 : Math.max(0, 1 - (time - begin) / params.patience_s);
  const count = mails.filter((at) => at <= time).length;
  const [queued, received] = [left ? 0 : 1, count > 1 ? "failed" : "ok"];
  drawEnvelope(g, ctx, "slot", slot, deleted ? "empty" : queued, deleted ? "ack" : task + 1);
  mark(g, "path", "timeout", { d: left && params.acknowledged === "late" ? `M${slot[0] - 15} ${slot[1] + 23}h${30 * left}` : "", class: "fl-timer" });
  drawEnvelope(g, ctx, "inbox", inbox, count ? received : "empty", count > 1 ? `×${count}` : task + 1);
  drawShape(mark(g, "g", "customer", { transform: `translate(${inbox[0]} ${inbox[1] + 40})` }), { shape: "client", hue: count ? received : 0, down: !mails.length && end <= time }, 20);
}

function drawWorker(g, ctx, name, i, time) {
  const { params, view, narrow } = ctx;
  const [place, radius] = [placeOf(ctx, "workers", i), narrow ? 28 : 38];
  const own = view.attempts.filter((one) => one[1] === i && one[2] < time);
  // The result recalls the crash that lost an email.
  const culprit = ctx.step?.final && ctx.arrived ? own.find((one) => !view.mails[one[0]].length) : null;
  const down = i === MORTAL && time > 0 && time >= params.dies_s && time < params.dies_s + params.away_s;
  const [task = i, , begin = 0, end = 0, kind] = culprit ?? own.at(-1) ?? [];
  const [slot, inbox] = [placeOf(ctx, "queue", task), placeOf(ctx, "inboxes", task)];
  const [busy, lost] = [time < end, (down || culprit) && kind === "died"];
  const look = lost ? "failed" : 1;
  const route = wire(slot, place) + (lost ? "" : wire(place, inbox));
  const node = mark(g, "g", "node", { transform: `translate(${place})` });
  mark(mark(ctx.svg, "g", "wires"), "path", name, { d: busy || lost || !time ? route : "", class: `fl-task_queue-wire fl-hue-${look}` });
  drawShape(node, { hue: 1, down }, radius);
  mark(node, "circle", "progress", { r: radius + 5, pathLength: 1, "stroke-dasharray": `${(time - begin) / params.work_s} 1`, display: !busy && "none", transform: "rotate(-90)", class: "fl-timer fl-hue-1" });
  mark(node, "text", "name", { x: radius + (narrow ? 10 : 16), y: 5, class: "fl-big" }, ctx.width < 780 ? name : ctx.say(ctx.words.worker, { name }));
  const [taken, sent] = [(time - begin) / TRAVEL_S, kind === "died" ? 0 : 1 - (end - time) / TRAVEL_S];
  drawEnvelope(g, ctx, "task", busy ? between(between(slot, place, taken), inbox, sent) : place, busy || lost ? look : "empty", busy || lost ? task + 1 : "");
  label(g, "crash", culprit ? ctx.say(ctx.words.crashed, { n: ctx.number(end, 1) }) : "", [place[0], place[1] + radius + 12], "fl-node-title fl-wrong");
  const ack = kind === "unheard" ? "✕ ack" : "↑ ack";
  const acked = params.acknowledged === "early" ? taken - 1 : sent / (kind === "unheard" ? 2 : 1);
  label(g, "ack", acked > 0 && acked < 1 && !down ? ack : "", between(place, slot, acked), `fl-big fl-halo ${kind === "unheard" ? "fl-wrong" : "fl-good"}`);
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
    callout(ctx, svg, "callout", ctx.arrived && says, { x: tipX, y: tipY + { queue: 28, workers: 44, inboxes: -26 }[row], side: row === "inboxes" ? "above" : "below", tone });
    const handles = mark(svg, "g", "handles", { display: ctx.simple && "none" });
    mark(handles, "text", "name", { x: x(0), y: HEIGHT + 18, class: "fl-strong" }, words.down);
    mark(handles, "path", "down", { d: `M${x(params.dies_s)} ${HEIGHT + 38}H${Math.min(x(params.dies_s + params.away_s), x.range[1])}`, class: "fl-node-cross" });
    draggableStretch(ctx, "handles", { from: "dies_s", length: "away_s", y: HEIGHT + 38, height: 24, labels: [words.dies, words.back], text: seconds });
  },
};

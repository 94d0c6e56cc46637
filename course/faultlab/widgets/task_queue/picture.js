// Tasks on workers: a row for each worker, a bar for each attempt; above them what every customer has got at the cursor.

import { clamp, draggableStretch, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE = { top: 164, bar: 36, step: 62 };
const HEIGHT = LANE.top + 3 * LANE.step;
const [QUEUE_Y, MAIL_Y] = [28, 84];
const MORTAL = 2;
const SIGNS = { done: "✓", died: "✕", unheard: "?", repeated: "=" };

const laneTop = (i) => LANE.top + i * LANE.step;

// Centers a text on `x`, as far as the picture's edges allow.
function label(g, ctx, key, text, x, y, look = "") {
  const half = widthOf(text, 600, look.includes("fl-big") ? 15 : 12) / 2;
  mark(g, "text", key, { x: round(clamp(x, half, ctx.width - half)), y, "text-anchor": "middle", class: look }, text);
}

// When the queue gets an attempt's ack.
function ackTime([, , begin, end, kind], { params }) {
  if (params.acknowledged === "early") return begin;
  return kind === "died" || kind === "unheard" ? Infinity : end;
}

function drawAttempt(g, ctx, attempt, time) {
  const [task, worker, begin, end, kind, givenUp] = attempt;
  const { x, words } = ctx;
  const [from, to, y] = [x(begin), x(Math.min(end, time)), laneTop(worker)];
  const state = end <= time ? kind : "running";
  const text = [`${task + 1} ${SIGNS[state] ?? ""}`, `${task + 1}`].find((one) => widthOf(one, 600, 15) + 4 <= to - from) ?? "";
  mark(g, "rect", "bar", { x: round(from + 1), y, width: round(Math.max(1, to - from - 3)), height: LANE.bar, rx: 8, "data-spot": `task-${task}-${begin}`, class: `fl-task_queue-${state}` });
  label(g, ctx, "word", text, (from + to) / 2, y + 23, "fl-big");
  const acked = ackTime(attempt, ctx) <= time;
  const ackX = clamp(x(ackTime(attempt, ctx)), from + 8, to - 10);
  mark(g, "path", "ack", { d: acked ? SHAPES.dot(ackX, y, 4.5) : "", class: "fl-task_queue-ack" });
  // Only the first attempt of each kind is labeled.
  const isFirst = (test) => ctx.view.attempts.find(test) === attempt;
  const first = isFirst((one) => one[4] === kind);
  label(g, ctx, "acked", acked && first && kind !== "repeated" ? words.ack : "", ackX, y - 9, "fl-strong");
  const ending = (first && words.ends[state]) || "";
  label(g, ctx, "end", ending, to, acked && kind === "died" ? y + LANE.bar + 19 : y - 8, `fl-big ${kind === "repeated" ? "fl-good" : "fl-wrong"}`);
  const expired = isFirst((one) => one[5] !== null) && givenUp <= time;
  mark(g, "path", "patience", { d: expired ? `M${round(from + 2)} ${y + LANE.bar + 5}H${round(x(givenUp))}m-4 -4l4 4l-4 4` : "", class: "fl-task_queue-patience" });
  label(g, ctx, "timeout", expired ? words.patience : "", (from + x(givenUp)) / 2, y + LANE.bar + 19);
}

// A task's column: whether the queue still has it, and the emails that its customer has received.
function drawTask(g, ctx, task, time) {
  const { view, words } = ctx;
  const left = ctx.narrow ? 0 : ctx.x.range[0];
  const pitch = (ctx.width - left) / view.mails.length;
  const [x, width] = [left + (task + 0.5) * pitch, Math.min(42, pitch - 6)];
  const attempts = view.attempts.filter(([one]) => one === task);
  const count = view.mails[task].filter((at) => at <= time).length;
  const lost = !view.mails[task].length && attempts.every(([, , , end]) => end <= time);
  const deleted = attempts.every((one) => one[5] !== null || ackTime(one, ctx) <= time);
  const empty = lost ? "fl-task_queue-lost" : "fl-task_queue-empty";
  mark(g, "rect", "task", { x: x - width / 2, y: QUEUE_Y, width, height: 32, rx: 8, class: deleted ? empty : "fl-task_queue-running" });
  label(g, ctx, "number", `${task + 1}`, x, QUEUE_Y + 21, deleted ? "fl-soft fl-task_queue-deleted" : "fl-big");
  mark(g, "path", "envelope", { d: `M${x - width / 2} ${MAIL_Y}h${width}v26h${-width}zl${width / 2} 15l${width / 2} -15`, class: count ? "fl-task_queue-done fl-task_queue-mail" : empty });
  label(g, ctx, "cause", lost ? words.deleted : "", Math.max(x, 180), QUEUE_Y - 9, "fl-big fl-wrong");
  const duplicates = count > 1 ? `×${count}` : "";
  label(g, ctx, "result", lost ? words.unsent : duplicates, x, MAIL_Y + 46, "fl-big fl-wrong");
}

export const picture = {
  height: HEIGHT,
  left: (_width, { narrow }) => (narrow ? 22 : 100),
  // In the simple view, the bars grow with time, so there's nothing to veil.
  cursor: (_view, ctx) => [ctx.simple ? HEIGHT : LANE.top - 22, HEIGHT],
  timeline: (panel) => Object.defineProperty(secondsOf(panel), "end", { get: () => (panel.simple ? panel.view.rest_s : panel.timeEnd()) }),

  tick(view, ctx) {
    const { svg, words, x, narrow, say } = ctx;
    const now = ctx.revealed ? ctx.time + 1e-9 : view.known_s * 0.9;
    const until = ctx.revealed && !ctx.simple ? view.time_end_s : now;
    mark(svg, "text", "queue", { y: QUEUE_Y + (narrow ? -9 : 21), class: narrow ? "fl-strong" : "fl-big" }, words.queue);
    mark(svg, "text", "mails", { y: MAIL_Y + (narrow ? -6 : 18), class: narrow ? "fl-strong" : "fl-big" }, words.mails);
    marks(svg, "tasks", view.mails, (_mails, i) => i, (g, _mails, i) => drawTask(g, ctx, i, now));
    marks(svg, "workers", view.workers, (name) => name, (g, name, i) => {
      mark(g, "text", "name", { y: laneTop(i) + 23, class: narrow ? "fl-strong" : "fl-big" }, narrow ? name : say(words.worker, { name }));
      mark(g, "path", "line", { d: `M${x.range[0]} ${laneTop(i) + LANE.bar / 2}H${x.range[1]}`, class: "fl-grid" });
    });
    const [from, length] = view.down;
    const [left, right] = [from, from + length].map((t) => Math.min(x(t), x.range[1]));
    const y = laneTop(MORTAL);
    mark(svg, "rect", "down", { x: round(left), y, width: round(Math.max(0, right - left - 2)), height: LANE.bar, rx: 8, class: "fl-task_queue-down" });
    label(svg, ctx, "down-word", widthOf(words.down) + 16 < right - left ? words.down : "", (left + right) / 2, y + 22);
    marks(svg, "attempts", view.attempts.filter(([, , begin]) => begin + 1e-6 < until), ([task, , begin]) => `${task} ${begin}`, (g, attempt) => drawAttempt(g, ctx, attempt, until));
    draggableStretch(ctx, "handles", {
      from: "dies_s", length: "away_s", y: y + LANE.bar / 2, height: LANE.bar + 8, labels: [words.dies, words.back],
      text: (n) => say(words.seconds, { n: ctx.number(n, 1) }),
    });
    mark(svg, "g", "handles", { class: length ? null : "fl-answer", display: ctx.simple ? "none" : null });
  },
};

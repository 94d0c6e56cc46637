// Tasks on workers: a row for each worker, a bar for each attempt; above them what every customer has got at the cursor.

import { clamp, cover, draggableStretch, hatch, mark, marks, round, widthOf } from "../kit/drawing.js";

const LANE = { top: 128, bar: 36, step: 78 };
const MORTAL = 2;
const SIGNS = { done: "✓", died: "✕", unheard: "?", repeated: "=" };
const ENVELOPE = { width: 30, height: 20, apart: 6 };

const laneTop = (i) => LANE.top + i * LANE.step;
const bottomOf = (view) => laneTop(view.workers.length);

function drawWorker(g, ctx, name, i) {
  const y = laneTop(i);
  mark(g, "text", "name", { x: 0, y: y + 22, class: "fl-strong" }, ctx.narrow ? name : ctx.say(ctx.words.worker, { name }));
  mark(g, "rect", "ground", { x: ctx.x.range[0], y, width: round(ctx.x.range[1] - ctx.x.range[0]), height: LANE.bar, class: "fl-task_queue-ground" });
}

// How a task ended is told after the bet. The line under its bar: how long the queue waited in vain.
function drawAttempt(g, ctx, attempt) {
  const [task, worker, begin, end, kind, givenUp] = attempt;
  const { x } = ctx;
  const [from, to, y] = [x(begin), x(end), laneTop(worker)];
  const seen = ctx.revealed ? kind : "done";
  const words = [...(ctx.revealed ? [`${task + 1} ${SIGNS[seen]}`] : []), `${task + 1}`, ""];
  const fits = words.find((text) => widthOf(text, 600) + 4 <= to - from);
  mark(g, "rect", "bar", {
    x: round(from + 1), y, width: round(Math.max(1, to - from - 2)), height: LANE.bar, rx: 6, "data-spot": `task-${task}-${begin}`,
    fill: seen === "died" ? hatch(ctx, "died") : null, class: `fl-task_queue-bar fl-task_queue-${seen}`,
  });
  mark(g, "text", "word", { x: round((from + to) / 2), y: y + 22, "text-anchor": "middle", class: "fl-strong fl-halo" }, fits);
  const waited = givenUp === null ? "" : `M${round(from + 2)} ${y + LANE.bar + 3}v6H${round(x(givenUp))}m-4 -4l4 4l-4 4`;
  mark(g, "path", "patience", { d: waited, class: "fl-task_queue-patience fl-answer" });
  // Only the first attempt of each kind is labeled.
  const isFirst = (test) => ctx.view.attempts.find(test) === attempt;
  const label = (key, text, left, top) => mark(g, "text", key, { x: round(clamp(left, 0, ctx.width - widthOf(text))), y: top, class: "fl-answer" }, text);
  const ending = kind !== "done" && isFirst((one) => one[4] === kind) ? ctx.words.ends[kind] : "";
  label("end", ending, to - widthOf(ending), y - 9);
  label("timeout", isFirst((one) => one[5] !== null) ? ctx.words.patience : "", from, y + LANE.bar + 22);
}

function drawDown(view, ctx) {
  const { svg, x, words, say, number } = ctx;
  const [from, length] = view.down;
  const y = laneTop(MORTAL);
  const [left, right] = [x(from), Math.min(x(from + length), x.range[1])];
  mark(svg, "rect", "down", { x: round(left), y, width: round(Math.max(0, right - left)), height: LANE.bar, fill: hatch(ctx, "down"), class: "fl-task_queue-down" });
  mark(svg, "text", "down-word", { x: round((left + right) / 2), y: y + 22, "text-anchor": "middle", class: "fl-halo" }, widthOf(words.down) + 16 < right - left ? words.down : "");
  draggableStretch(ctx, "handles", {
    from: "dies_s", length: "away_s", y: y + LANE.bar / 2, height: LANE.bar + 8, labels: [words.dies, words.back],
    text: (n) => say(words.seconds, { n: number(n, 1) }),
  });
  // Where nobody dies there is nothing to see before the bet.
  mark(svg, "g", "handles", { class: length ? null : "fl-answer", display: ctx.simple ? "none" : null });
}

function drawEnvelopes(g, x, y, count, room) {
  const all = Array.from({ length: Math.max(1, Math.min(count, 3)) }, (_one, i) => i * ENVELOPE.apart);
  const { apart } = ENVELOPE;
  const width = Math.min(ENVELOPE.width, round(room - 2 * apart - 1));
  const height = round((ENVELOPE.height * width) / ENVELOPE.width);
  const left = x - (width + (all.length - 1) * apart) / 2;
  marks(g, "envelopes", all, (shift) => shift, (one, shift) => {
    const [a, b] = [round(left + shift), round(y + shift / 2)];
    mark(one, "path", "envelope", { d: `M${a} ${b}h${width}v${height}h${-width}zl${width / 2} ${height * 0.6}l${width / 2} ${-height * 0.6}`, class: count ? "fl-task_queue-mail" : "fl-task_queue-no-mail" });
  });
}

export const picture = {
  height: LANE.top + 3 * LANE.step - 12,
  left: (_width, { narrow }) => (narrow ? 22 : 100),
  cursor: (view) => [LANE.top - 22, bottomOf(view) - 12],

  draw(view, ctx) {
    const { svg, words, x } = ctx;
    marks(svg, "workers", view.workers, (name) => name, (g, name, i) => drawWorker(g, ctx, name, i));
    const shown = ctx.revealed ? view.attempts : view.attempts.filter(([, , begin]) => begin < view.known_s);
    marks(svg, "attempts", shown, ([task, , begin]) => `${task} ${begin}`, (g, attempt) => drawAttempt(g, ctx, attempt));
    const from = x(view.known_s);
    cover(ctx, { x: from, y: LANE.top - 6, width: x.range[1] - from, height: bottomOf(view) - LANE.top - 28 });
    drawDown(view, ctx);
    const mail = mark(svg, "g", "mail", { transform: "translate(0 22)" });
    mark(mail, "text", "mails", { x: 0, y: ctx.narrow ? -8 : 16, class: "fl-strong" }, words.mails);
    mark(mail, "text", "arrived", { ...(ctx.narrow ? { x: widthOf(words.mails, 600) + 4, y: -8 } : { x: 0, y: 32 }), class: "fl-soft" }, words.arrived);
  },

  // What each customer has got by now.
  tick(view, ctx) {
    const [left, right] = ctx.narrow ? [0, ctx.width] : ctx.x.range;
    const step = (right - left) / view.mails.length;
    const over = ctx.revealed && ctx.time >= view.rest_s;
    marks(mark(ctx.svg, "g", "mail"), "customers", view.mails, (_mails, i) => i, (g, mails, i) => {
      const count = ctx.revealed ? mails.filter((at) => at <= ctx.time + 1e-9).length : 0;
      const at = round(left + (i + 0.5) * step);
      const wrong = over && count !== 1;
      g.dataset.spot = `customer-${i}`;
      drawEnvelopes(g, at, 4, count, step);
      mark(g, "text", "customer", { x: at, y: 50, "text-anchor": "middle", class: "fl-soft" }, ctx.say(ctx.words.customer, { n: i + 1 }));
      mark(g, "text", "count", { x: at, y: 66, "text-anchor": "middle", class: `fl-answer fl-strong ${wrong ? "fl-wrong" : ""}` }, `${wrong ? "⚠ " : ""}${count}`);
    });
  },
};

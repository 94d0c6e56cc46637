// Backups and an incident on a timeline, with the data that's lost. Below them, the phases of the downtime.

import { drawShape } from "../kit/_cluster/view.js";
import { axisX, band, clamp, cover, draggableMoment, mark, marks, round, scale, widthOf } from "../kit/drawing.js";

const LINE = { handle: 24, copies: 80, writing: 110, loss: 122, axis: 146, result: 192, radius: 24 };
const LARGE = { handle: 24, copies: 104, writing: 152, loss: 216, axis: 256, result: 239, radius: 36 };
const DOWNTIME = { result: 236, phases: 266, row: 22, names: 170 };

const showsDowntime = (ctx) => !ctx.simple || ctx.spec.reveal || ctx.asked() !== "most";

function drawCopies(view, ctx, x, levels) {
  const radius = Math.min(levels.radius, ctx.width / 14, (x(ctx.params.every) - x(0)) * 0.4);
  marks(ctx.svg, "copies", view.copies.filter(([begin]) => x.domain[0] <= begin && begin < view.at_h), ([begin]) => begin, (g, [begin, ready]) => {
    const used = ctx.revealed && begin === view.copy_h;
    const unfinished = ctx.revealed && ready >= view.at_h;
    const copy = mark(g, "g", "copy", { transform: `translate(${round(x(begin))} ${levels.copies})` });
    drawShape(copy, { shape: "database", hue: 1, lead: used, down: unfinished }, radius);
    const pitch = x(ctx.params.every) - x(0);
    let label = pitch > 110 ? ctx.words.states[unfinished ? "unfinished" : "intact"] : "";
    if (used) label = ctx.words.states.used;
    const left = Math.min(-widthOf(label, 600) / 2, x(view.at_h) - x(begin) - widthOf(label, 600) - 6);
    mark(copy, "text", "state", { x: Math.max(-x(begin), left), y: -radius - 8, class: unfinished ? "fl-strong fl-wrong" : "fl-strong" }, label);
    mark(g, "rect", "writing", { x: x(begin), y: levels.writing, width: x(ready) - x(begin) - 1, height: 6, rx: 3, fill: "var(--fl-accent)" });
  });
}

// Where the incident lies.
function drawIncident(ctx, x, levels) {
  const { words, say, params: { at } } = ctx;
  const group = mark(ctx.svg, "g", "incident", { class: !showsDowntime(ctx) && "fl-answer" });
  const text = say(words.hour, { n: ctx.number(at, 1) });
  const here = round(x(at));
  mark(group, "line", "line", { x1: here, x2: here, y1: levels.handle, y2: levels.axis, class: "fl-objectives-incident" });
  draggableMoment(ctx, group, "at", { x, y: levels.handle, label: words.incident, text });
}

function drawResult(g, ctx, { text, kept, always, promise }, title, [x, y]) {
  const left = clamp(x, 0, ctx.width - widthOf(`✓ ${promise}`) - 40);
  mark(g, "text", "title", { x: left, y, class: `fl-big ${kept ? "" : "fl-wrong"}` }, ctx.say(title, { span: text }));
  mark(g, "text", "promise", { x: left, y: y + 18, class: always ? "fl-good" : "fl-wrong" }, `${always ? "✓" : "✗"} ${promise}`);
}

function drawDowntime(g, { downtime, phases }, ctx) {
  const x = scale(0, Math.max(downtime.h, downtime.promise_h), DOWNTIME.names, ctx.width - 16);
  drawResult(g, ctx, downtime, ctx.words.away, [0, DOWNTIME.result]);
  let elapsed = 0;
  marks(g, "phases", phases.filter(([, hours]) => hours), ([name]) => name, (row, [name, hours, text], i) => {
    const y = DOWNTIME.phases + i * DOWNTIME.row;
    mark(row, "text", "name", { y: y + 13 }, `${ctx.words.phases[name]}: ${text}`);
    mark(row, "rect", "bar", { x: x(elapsed), y, width: Math.max(1.5, x(hours) - x(0)), height: 17, rx: 3, fill: "var(--fl-accent)", "data-spot": name });
    elapsed += hours;
  });
  mark(g, "path", "limit", { d: `M${x(downtime.promise_h)} ${DOWNTIME.phases}V${ctx.height - 14}`, class: "fl-objectives-limit" });
  mark(g, "text", "rto", { x: x(downtime.promise_h), y: ctx.height - 2, "text-anchor": "middle", class: "fl-strong" }, "RTO");
}

// The loss is the sum of two spans: the interval between backups, and the time spent on the unfinished one.
function drawSum(g, { copy_h, state_h, at_h, loss }, ctx, x) {
  const { words, say, params, step } = ctx;
  const next = Math.min(at_h, copy_h + params.every);
  const spans = [[copy_h, next], [next, at_h]].filter(([from, to]) => from < to);
  marks(g, "spans", spans, (_span, i) => i, (one, [from, to], i) => {
    const texts = [[words.between, words.hours][next < at_h ? i : 1], words.hours].map((text) => say(text, { n: ctx.number(to - from, 1) }));
    mark(one, "path", "bracket", { d: `M${x(from) + 1} 168v10H${x(to) - 2}v-10`, fill: "none", stroke: "var(--fl-accent)", "stroke-width": 2 });
    mark(one, "text", "length", { x: Math.min((x(from) + x(to)) / 2, x(to) - 18), y: 199, "text-anchor": "middle", class: "fl-big fl-halo" }, texts.find((text) => widthOf(text, 600, 15) < x(to) - x(from) + 14) ?? "");
  });
  const lost = mark(g, "g", "lost", { class: "fl-answer", display: step?.spot === "used" && "none" });
  const text = say(words.lost, { span: loss.text });
  const half = widthOf(text, 600, 15) / 2;
  mark(lost, "rect", "bar", { x: x(state_h), y: LARGE.loss, width: x(at_h) - x(state_h), height: 34, rx: 6, class: "fl-band-1" });
  mark(lost, "text", "text", { x: clamp((x(state_h) + x(at_h)) / 2, half, x(at_h) - half - 6), y: LARGE.result, "text-anchor": "middle", class: "fl-big" }, text);
}

export const picture = {
  height: (_width, _view, ctx) => (showsDowntime(ctx) ? DOWNTIME.phases + 5 * DOWNTIME.row + 12 : LARGE.axis + 30),
  prepare(view, ctx) { view.guide = showsDowntime(ctx) ? view.steps : view.steps.slice(0, -1); },

  draw(view, ctx) {
    const { svg, words, width } = ctx;
    const full = showsDowntime(ctx);
    const zoomed = !full && view.copy_h >= 24 && view.at_h <= 54;
    const [from, to] = zoomed ? [22, 54] : [0, view.end_h];
    const x = scale(from, to, 26, width - 16);
    const levels = full ? LINE : LARGE;
    axisX(svg, "hours", x, { y: levels.axis, values: [0, 12, 24, 36, 48, 60, 72].filter((n) => from <= n && n <= to), format: (n) => ctx.say(words.hours, { n }) });
    drawIncident(ctx, x, levels);
    drawCopies(view, ctx, x, levels);
    marks(svg, "sum", full || !ctx.revealed ? [] : [view], () => "sum", (g) => drawSum(g, view, ctx, x));
    const answer = mark(svg, "g", "answer", { class: "fl-answer", display: !full && "none" });
    const { text } = view.loss;
    band(answer, "bars", [[x(view.copy_h), x(view.state_h), words.log], [x(view.state_h), x(view.at_h), text]], { y: LINE.loss, known: [words.log, text] });
    drawResult(mark(answer, "g", "loss", { "data-spot": full && "loss" }), ctx, view.loss, words.lost, [x(view.state_h), LINE.result]);
    marks(answer, "downtime", showsDowntime(ctx) ? [view] : [], () => "downtime", (g) => drawDowntime(g, view, ctx));
    cover(ctx, { x: 0, y: LINE.result - 14, width, height: full ? ctx.height - LINE.result + 14 : 70 });
  },
};

// A database's writes, hour by hour, and the backups that save them. Below them, the phases of the downtime.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, draggableMoment, mark, marks, scale, widthOf } from "../kit/drawing.js";

const WRITES = { top: 70, bottom: 110 };
const DOWNTIME = { top: 232, row: 20 };

const showsDowntime = (ctx) => !ctx.simple || ctx.spec.reveal || ctx.asked() !== "most";
const hours = (ctx, n) => ctx.say(ctx.words.hours, { n: ctx.number(n, 1) });

function drawWrites(view, ctx, x, { failed, judged }) {
  const [from, to] = x.domain;
  const starts = Array.from({ length: to - from }, (_hour, i) => from + i);
  marks(ctx.svg, "writes", starts, String, (g, hour) => {
    let state = judged ? "lost" : "written";
    if (ctx.revealed && hour + 0.5 < view.state_h) state = hour < view.copy_h ? "saved" : "replayed";
    if (ctx.revealed && hour >= (ctx.step?.now_h ?? view.at_h)) state = "later";
    mark(g, "rect", "hour", { x: x(hour) + 1, y: WRITES.top, width: (x(1) - x(0)) * 0.84, height: WRITES.bottom - WRITES.top, rx: (x(1) - x(0)) / 5, class: "fl-objectives-hour", "data-state": state, style: `--delay: ${20 * (hour - from)}ms` });
    const ticked = hour % 12 === 0 && !(failed && Math.abs(x(hour) - x(view.at_h)) < 22);
    mark(g, "text", "tick", { x: x(hour), y: WRITES.top - 8, "text-anchor": "middle", class: "fl-soft" }, ticked ? hours(ctx, hour) : "");
  });
}

function drawBackup(g, [begin, ready], ctx, x, { failed, radius, y }) {
  const { view, words } = ctx;
  const used = ctx.revealed && begin === view.copy_h;
  const unfinished = failed && ready >= view.at_h;
  mark(g, "path", "snapshot", { d: `M${x(begin)} ${WRITES.bottom + 8}V${y - radius - 4}`, class: "fl-objectives-snapshot" });
  drawShape(mark(g, "g", "icon", { transform: `translate(${x(begin)} ${y})` }), { shape: "database", hue: used ? "ok" : 1, lead: used, down: unfinished }, radius);
  let name = used ? words.complete : words.backup;
  if (unfinished) name = words.unfinished;
  mark(g, "text", "name", { x: Math.max(40, x(begin)), y: y + radius + 19, "text-anchor": "middle", class: "fl-node-title" }, x(ctx.params.every) - x(0) > 84 ? name : "");
}

// The loss is the sum of two spans: the interval between backups, and the time spent on the unfinished one.
function drawSum(g, { copy_h, state_h, at_h, loss }, ctx, x, { failed, judged }) {
  const next = Math.min(at_h, copy_h + ctx.params.every);
  const spans = [[copy_h, next], [next, at_h]].filter(([from, to]) => from < to && state_h === copy_h);
  marks(g, "spans", failed ? spans : spans.slice(0, 1), (_span, i) => i, (one, [from, to], i) => {
    const texts = [ctx.say(ctx.words.between, { n: ctx.params.every }), hours(ctx, to - from)].slice(to - from === ctx.params.every ? 0 : 1);
    mark(one, "path", "bracket", { d: `M${x(from) + 7} 118v8H${x(to) - (i ? 0 : 7)}v-8`, class: "fl-objectives-bracket" });
    mark(one, "text", "length", { x: i ? x(from) + 12 : (x(from) + x(to)) / 2, y: 147, "text-anchor": i ? "start" : "middle", class: "fl-big" }, texts.find((text) => i || widthOf(text, 600, 15) + 24 < x(to) - x(from)) ?? "");
  });
  const sum = spans.length > 1 ? `${spans.map(([from, to]) => ctx.number(to - from, 1)).join(" + ")} = ${loss.text}` : loss.text;
  mark(g, "text", "sum", { x: ctx.width / 2, y: 296, "text-anchor": "middle", class: `fl-wrong ${ctx.narrow ? "fl-big" : "fl-huge"}` }, judged ? ctx.say(ctx.words.loss, { span: sum }) : "");
}

function drawDowntime(g, view, ctx) {
  const { downtime, phases } = view;
  const [left, top] = ctx.narrow ? [14, DOWNTIME.top + 88] : [290, DOWNTIME.top + 14];
  const x = scale(0, Math.max(downtime.h, downtime.promise_h), left + 180, ctx.width - 22);
  mark(g, "rect", "card", { y: DOWNTIME.top, width: ctx.width, height: ctx.height - DOWNTIME.top, rx: 12, class: "fl-card" });
  marks(g, "results", ["loss", "downtime"], String, (one, key, i) => {
    const { text, kept, always, promise } = view[key];
    const y = DOWNTIME.top + (ctx.narrow ? 22 + 40 * i : 36 + 52 * i);
    mark(one, "text", "title", { x: 14, y, class: kept || !ctx.revealed ? "fl-big" : "fl-big fl-wrong" }, ctx.say(ctx.words[key], { span: ctx.revealed ? text : "–" }));
    mark(one, "text", "promise", { x: 14, y: y + 17, class: `fl-answer ${always ? "fl-good" : "fl-wrong"}` }, `${always ? "✓" : "✗"} ${promise}`);
  });
  let elapsed = 0;
  marks(g, "phases", phases.filter(([, length]) => length), ([name]) => name, (row, [name, length, text], i) => {
    const y = top + i * DOWNTIME.row;
    mark(row, "text", "name", { x: left, y: y + 12 }, ctx.words.phases[name] + (ctx.revealed ? `: ${text}` : ""));
    mark(row, "rect", "track", { x: x(0), y, width: x.range[1] - x(0), height: 15, rx: 4, fill: "var(--fl-ground-2)" });
    mark(row, "rect", "bar", { x: x(elapsed), y, width: Math.max(1.5, x(length) - x(0)), height: 15, rx: 4, fill: "var(--fl-accent)", class: "fl-answer", "data-spot": name });
    elapsed += length;
  });
  mark(g, "path", "limit", { d: `M${x(downtime.promise_h)} ${top}V${ctx.height - 21}`, class: "fl-objectives-bracket fl-answer" });
  mark(g, "text", "rto", { x: x(downtime.promise_h), y: ctx.height - 7, "text-anchor": "middle", class: "fl-strong fl-answer" }, "RTO");
}

export const picture = {
  height(_width, _view, ctx) {
    if (!showsDowntime(ctx)) return 320;
    return DOWNTIME.top + (ctx.narrow ? 206 : 136);
  },
  prepare(view, ctx) { view.guide = view.steps.filter((step) => showsDowntime(ctx) || !step.spot); },

  draw(view, ctx) {
    const { svg, words, width, step, params } = ctx;
    const full = showsDowntime(ctx);
    const [from, to] = !full && view.copy_h >= 24 && view.at_h <= 54 ? [18, 54] : [0, view.end_h];
    const x = scale(from, to, from ? 22 : 42, width - 22);
    const radius = Math.min(full ? 20 : 36, x(view.copy_h) - 2, (x(params.every) - x(0)) * 0.4);
    const scene = { radius, y: full ? 166 : 198, failed: ctx.revealed && step?.now_h === undefined, judged: ctx.revealed && (!step || step.final || step.spot) };
    mark(svg, "rect", "card", { width, height: full ? DOWNTIME.top - 12 : ctx.height, rx: 12, class: "fl-card" });
    mark(svg, "text", "title", { x: 22, y: 43, class: "fl-node-title" }, x(params.at) > widthOf(words.writes, 600, 13) + 34 ? words.writes : "");
    drawWrites(view, ctx, x, scene);
    const copies = view.copies.filter(([begin]) => from <= begin && begin < view.at_h);
    marks(svg, "copies", copies, ([begin]) => begin, (g, copy) => drawBackup(mark(g, "g", "copy", { class: copy[0] >= step?.now_h && "fl-objectives-later" }), copy, ctx, x, scene));
    const replayed = scene.failed && x(Math.min(view.state_h, view.copy_h + params.every)) - x(view.copy_h) > 84;
    mark(svg, "text", "replay", { x: x(view.copy_h) + 8, y: WRITES.bottom + 18 }, replayed ? words.replay : "");
    const incident = mark(svg, "g", "incident", { display: !full && !scene.failed && "none" });
    mark(incident, "path", "line", { d: `M${x(params.at)} 38V${WRITES.bottom + 4}`, class: "fl-objectives-incident" });
    draggableMoment({ ...ctx, width: width - 10 }, incident, "at", { x, y: 36, label: words.incident, text: ctx.say(words.hour, { n: ctx.number(params.at, 1) }) });
    marks(svg, "result", [full], String, (g) => (full ? drawDowntime(g, view, ctx) : drawSum(g, view, ctx, x, scene)));
    const { says, hour, tone } = step ?? { says: !ctx.revealed && ctx.say(words.takes, { n: ctx.number(params.takes, 1) }), hour: view.copy_h };
    callout(ctx, svg, "says", !full && says, { x: clamp(x(hour), 20, width - 20), y: scene.y + radius + 28, side: "below", tone });
  },
};

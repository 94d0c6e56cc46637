// Who believes to lead, in which epoch, and how long each log is; what the controller does; what becomes of each change.

import { arrowHead, clamp, cover, draggableStretch, hatch, hideWordsFrom, mark, marks, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const ROW = { top: 30, step: 76, band: 22, log: 40 };
const FATES = ["acknowledged", "lost", "refused", "unanswered"];

// On a phone, every row has its label above it instead of beside it, starting with the outage's grips.
const labelHeight = ({ narrow }) => (narrow ? 16 : 0);
const rowTop = (i, ctx) => ROW.top + i * ROW.step + (i + 2) * labelHeight(ctx);
const controllerY = (ctx) => rowTop(3, ctx) + (ctx.narrow ? 6 : 18);
const fateY = (i, ctx) => controllerY(ctx) + (ctx.narrow ? 60 + i * 40 : 34 + i * 18);
const at = (list, time) => list.findLast(([from]) => from <= time + 1e-9) ?? list[0];

// [from, ...] -> [from, to, ...]
const stretches = (list, end) => list.map(([from, ...rest], i) => [from, list[i + 1]?.[0] ?? end, ...rest]);

function drawServer(g, row, i, ctx) {
  const { x, words } = ctx;
  const top = rowTop(i, ctx);
  const end = x.domain[1];
  const most = scale(0, 30, 0, ROW.log);
  marks(g, "log", stretches(row.log, end), ([from]) => from, (one, [from, to, length, epoch]) => mark(one, "rect", "part", {
    x: round(x(from)), width: round(x(to) - x(from) + 0.3), y: round(top + ROW.band + 2 + ROW.log - most(length)), height: round(most(length)), class: `fl-takeover-log fl-band-${(epoch - 1) % 7}`,
  }));
  mark(g, "line", "base", { x1: x(0), x2: x(end), y1: top + ROW.band + 2 + ROW.log, y2: top + ROW.band + 2 + ROW.log, class: "fl-tick" });
  marks(g, "parts", stretches(row.parts, end), ([from]) => from, (one, [from, to, status, leads, epoch]) => {
    const [left, width] = [round(x(from)), round(x(to) - x(from))];
    const up = status !== "down";
    const leading = up && leads;
    const state = leading ? ctx.say(words.leads, { n: epoch }) : ctx.say(words.epoch, { n: epoch });
    const wanted = status === "up" ? [state, ctx.say(words.epoch, { n: epoch })] : [words[status]];
    const visible = ctx.narrow && !ctx.revealed ? Math.min(width, x(ctx.params.from_s) - left) : width;  // the rest is covered
    const text = wanted.find((one) => widthOf(one, 600) + 12 < visible) ?? "";
    mark(one, "line", "line", { x1: left + (text ? widthOf(text) + 12 : 0), x2: left + width, y1: top + ROW.band / 2, y2: top + ROW.band / 2, class: "fl-takeover-replica", display: leading || !up ? "none" : null });
    mark(one, "rect", "band", { x: left, y: top, width, height: ROW.band, class: `fl-takeover-leads fl-band-${(epoch - 1) % 7}`, display: leading ? null : "none" });
    mark(one, "rect", "inner", { x: left + 2.5, y: top + 2.5, width: Math.max(0, width - 5), height: ROW.band - 5, class: "fl-takeover-inner", display: leading ? null : "none" });
    mark(one, "rect", "halt", { x: left, y: top, width, height: ROW.band, fill: hatch(ctx, "halt"), class: "fl-takeover-halt", display: status === "up" ? "none" : null });
    mark(one, "text", "word", { x: round(left + (leading ? 8 : 6)), y: top + 15.5, class: leading ? "fl-strong fl-halo" : "fl-soft fl-halo" }, text);
  });
}

function drawController(g, view, ctx) {
  const { x, words } = ctx;
  const y = controllerY(ctx);
  const end = x.domain[1];
  const until = view.away_s ?? end;
  mark(g, "line", "line", { x1: x(0), x2: x(until), y1: y, y2: y, class: "fl-takeover-replica" });
  mark(g, "rect", "away", { x: x(until), width: x(end) - x(until), y: y - 9, height: 18, fill: hatch(ctx, "halt"), class: "fl-takeover-halt", display: view.away_s ? null : "none" });
  mark(g, "text", "away-word", { x: round(x(until) + 8), y: y + 4, class: "fl-soft fl-halo" }, view.away_s ? words.down : "");
  const asks = view.decisions.filter((one) => one.kind !== "seal");
  const marked = (answered) => asks.filter((one) => one.answered === answered).map((one) => [x(one.at_s), y]);
  mark(g, "path", "answered", { d: marked(true).map(([px, py]) => SHAPES.dot(px, py, 3)).join(""), class: "fl-shape-ok" });
  mark(g, "path", "silent", { d: marked(false).map(([px, py]) => SHAPES.cross(px, py, 4)).join(""), class: "fl-shape-failed" });
  const seals = view.decisions.filter((one) => one.kind === "seal");
  mark(g, "path", "seals", { d: seals.map(({ at_s }) => SHAPES.box(x(at_s), y, 5)).join(""), class: "fl-takeover-seal" });
  marks(g, "leads", view.decisions.filter((one) => one.kind === "lead"), (one) => one.at_s, (one, { at_s, server, epoch }) => {
    const px = round(x(at_s));
    const row = view.rows.findIndex(({ name }) => name === server);
    mark(one, "line", "arrow", { x1: px, x2: px, y1: y - 5, y2: rowTop(row, ctx) + ROW.band + 2, class: "fl-takeover-arrow", "marker-end": arrowHead(ctx, "lead") });
    const text = ctx.say(seals.some((seal) => seal.epoch === epoch) ? words.sealed : words.lead, { server });
    const wide = widthOf(text, 600);
    const before = px + wide > x.range[1];
    mark(one, "text", "word", { x: before ? Math.max(px, wide) : px, y: y + 21, "text-anchor": before ? "end" : "start", class: "fl-strong" }, text);
  });
}

// Each change stands in the row of what became of it, as the letter of the server that was asked.
function drawFates(g, view, ctx) {
  const { x, words, svg } = ctx;
  FATES.forEach((fate, i) => {
    const y = fateY(i, ctx);
    mark(svg, "text", `fate-${fate}`, { x: 0, y: y + 4 - labelHeight(ctx), class: "fl-soft" }, words.fates[fate]);
    const countEnd = ctx.narrow ? widthOf(words.fates[fate]) + 8 + widthOf(`${view.counts[fate]}`, 600) : x.range[0] - 10;
    mark(svg, "text", `count-${fate}`, { x: countEnd, y: y + 4 - labelHeight(ctx), "text-anchor": "end", class: "fl-strong fl-answer" }, view.counts[fate]);
    mark(g, "line", `line-${fate}`, { x1: x(0), x2: x.range[1], y1: y, y2: y, class: "fl-grid" });
  });
  marks(g, "changes", view.writes, ([at_s]) => at_s, (one, [at_s, server, fate]) => mark(one, "text", "server", {
    x: round(x(at_s)), y: fateY(FATES.indexOf(fate), ctx) + 4, "text-anchor": "middle", class: `fl-halo ${fate === "acknowledged" ? "fl-good" : "fl-strong"} ${fate === "lost" ? "fl-wrong" : ""}`,
  }, server));
}

function drawNow(view, ctx) {
  const { svg, words, time } = ctx;
  marks(svg, "names", view.rows, (row) => row.name, (g, row, i) => {
    const top = rowTop(i, ctx);
    const [, status, leads, epoch] = at(row.parts, time);
    const state = status === "up" ? ctx.say(leads ? words.leads : words.epoch, { n: epoch }) : words[status];
    const y = top + (ctx.narrow ? -7 : 15);
    mark(g, "text", "name", { x: 0, y, class: "fl-strong fl-takeover-name" }, row.name);
    const log = ctx.say(words.log, { n: at(row.log, time)[1] });
    const look = { x: ctx.narrow ? ctx.x.range[1] : 18, "text-anchor": ctx.narrow ? "end" : "start", class: "fl-soft fl-halo fl-answer" };
    mark(g, "text", "state", { ...look, y }, ctx.narrow ? `${state} · ${log}` : state);
    mark(g, "text", "log", { ...look, y: top + 42 }, ctx.narrow ? "" : log);
  });
  mark(svg, "text", "controller", { x: 0, y: controllerY(ctx) + 4 - labelHeight(ctx), class: "fl-strong fl-halo" }, words.controller);
}

// How long A is silent, beside the grips or between them; on a phone, above them.
function drawSilence(ctx) {
  const { svg, x, words, params } = ctx;
  const text = `${words.silent[params.what]}: ${ctx.say(words.seconds, { n: ctx.number(params.silent_s, 1) })}`;
  const [from, to] = [x(params.from_s), x(Math.min(params.from_s + params.silent_s, x.domain[1]))];
  const half = widthOf(text) / 2;
  const inside = ctx.narrow || to - from > 2 * half + 30;
  mark(svg, "text", "silence", { x: round(inside ? clamp((from + to) / 2, half, ctx.width - half) : from - 18), y: ctx.narrow ? 11 : 14, "text-anchor": inside ? "middle" : "end" }, text);
  draggableStretch(ctx, "silence-ends", {
    from: "from_s", length: "silent_s", y: 12 + labelHeight(ctx), height: 20, labels: [words.from, words.to], text: (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) }),
  });
}

export const picture = {
  height: (_width, _view, ctx) => fateY(FATES.length - 1, ctx) + 18,
  left: (_width, { narrow }) => (narrow ? 8 : 140),
  cursor: (_view, ctx) => [rowTop(0, ctx) - 4, ctx.height - 6],

  draw(view, ctx) {
    const { svg, x, params } = ctx;
    const [from, to] = [x(params.from_s), x(Math.min(params.from_s + params.silent_s, x.domain[1]))];
    mark(svg, "rect", "silent", { x: from, width: to - from, y: rowTop(0, ctx) - 5, height: ROW.step - 4, class: "fl-takeover-silent" });
    const run = mark(svg, "g", "run");
    marks(run, "rows", view.rows, (row) => row.name, (g, row, i) => drawServer(g, row, i, ctx));
    drawController(mark(run, "g", "controller"), view, ctx);
    hideWordsFrom(run, from);
    drawFates(mark(svg, "g", "fates", { class: "fl-answer" }), view, ctx);
    const top = rowTop(0, ctx) - 6;
    cover(ctx, { x: from, y: top, width: x.range[1] - from + 8, height: controllerY(ctx) + 20 - top });
    drawSilence(ctx);
  },

  tick(view, ctx) { drawNow(view, ctx); },
};

// Clients pay into the primary, which copies each payment to the standby. A card under each server holds the payments that it has.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, mark, marks, paragraph, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const WIRE_Y = 72;
const CARD_TOP = 114;
const GRID_PX = 126;
const PHASE_PX = 33;
const [KEPT, LOST, FAILED, UNKNOWN] = [0, 1, 2, 3];
const [STUCK, KILLED, PROMOTED, FIRST] = [0, 1, 4, 5];  // in `view.events`

const isWhole = (view) => view.part === "whole";
const stripTop = (view) => CARD_TOP + (isWhole(view) ? 224 : 46);
const bottomOf = (view) => stripTop(view) + (isWhole(view) ? 28 : view.spans.length * PHASE_PX);

// The look of each payment on a server's card. A lost payment leaves a hole on the standby.
function lookOf([, , server, kind], holder, promoted) {
  if (server > holder) return "none";
  if (kind === KEPT) return server ? "alone" : "kept";
  if (holder === 0) return kind === LOST ? "alone" : "unanswered";
  if (kind === UNKNOWN) return "unanswered";
  return kind === LOST && promoted ? "lost" : "none";
}

function drawServer(g, view, ctx, i, { now, passed, card, centers }) {
  const { words, narrow } = ctx;
  const left = narrow && !i ? 0 : centers[i] - card / 2;
  const [down, lead] = i ? [false, passed(PROMOTED)] : [passed(KILLED), true];
  drawShape(mark(g, "g", "icon", { transform: `translate(${centers[i]} ${WIRE_Y})` }), { shape: "database", text: view.servers[i], hue: 1, lead, down }, narrow ? 27 : 32);
  mark(g, "rect", "card", { x: left, y: CARD_TOP, width: card, height: stripTop(view) - CARD_TOP - 12, rx: 12, class: "fl-card" });
  mark(g, "text", "role", { x: left + card / 2, y: CARD_TOP + 23, class: "fl-big" }, words.roles[i][Number(i ? lead : down)]);
  const payments = view.payments.filter(([, end, server, kind]) => isWhole(view) && end >= view.from_s && end <= view.time_end_s && (!ctx.simple || (!server && kind < FAILED)));
  const rows = Math.ceil(Math.sqrt(Math.max(payments.length, 70) * GRID_PX / (card - 36)));
  const cell = GRID_PX / rows;
  const columns = Math.ceil((card - 36) / cell);
  // An acknowledgment can reach its client just after the kill.
  const paid = payments.filter(([, end, , kind]) => (kind === LOST ? Math.min(end, view.events[KILLED] - 1e-3) : end) < now);
  marks(g, "payments", Array.from({ length: isWhole(view) ? rows * columns : 0 }), (_slot, n) => n, (one, _slot, n) => {
    const look = paid[n] ? lookOf(paid[n], i, passed(PROMOTED)) : "none";
    const d = SHAPES[look === "unanswered" ? "cross" : "dot"](left + card / 2 + (n % columns + 0.5 - columns / 2) * cell, CARD_TOP + 36 + (Math.floor(n / columns) + 0.5) * cell, cell * (look === "none" ? 0.16 : 0.36));
    mark(one, "path", "payment", { d, class: `fl-postgres-${look}`, opacity: down ? 0.45 : 1 });
  });
  const n = paid.filter((payment) => payment[3] === LOST).length;
  const counted = isWhole(view) && (i ? lead : n > 0);
  const verdict = `${narrow || !ctx.simple ? "fl-big" : "fl-huge"} ${n ? "fl-wrong" : "fl-good"}`;
  mark(g, "text", "count", { x: left + card / 2, y: stripTop(view) - 26, class: i ? verdict : "fl-big" }, counted ? ctx.say(words.counts[i], { n }) : "");
}

function drawWires(g, view, ctx, { now, passed, centers: [primary, standby] }) {
  const paying = !passed(KILLED) && !(view.synchronous && passed(STUCK));
  const wires = [[`M66 ${WIRE_Y}H${primary}`, paying], [`M${primary} ${WIRE_Y}H${standby}`, !passed(STUCK)]];
  if (passed(FIRST) && !ctx.step?.says) wires.push([`M54 50C90 8 ${standby - 60} 0 ${standby} 50`, true]);
  marks(g, "wires", wires, (_wire, i) => i, (one, [d, flowing], i) => {
    mark(one, "text", "name", { x: i ? (primary + standby) / 2 : (primary + 34) / 2, y: WIRE_Y - 18, class: "fl-node-title" }, flowing && i < 2 && !ctx.narrow ? ctx.words.wires[i] : "");
    mark(one, "path", "wire", { d, class: "fl-postgres-wire" });
    mark(one, "path", "payments", { d: flowing ? d : "", class: "fl-postgres-flow", "stroke-dashoffset": -600 * now });
  });
  mark(g, "path", "stall", { d: passed(STUCK) ? `M${(primary + standby) / 2 - 5} ${WIRE_Y - 24}${"l10 8l-10 8".repeat(3)}` : "", class: "fl-barrier" });
  drawShape(mark(g, "g", "clients", { transform: `translate(34 ${WIRE_Y - 4})` }), { shape: "client", hue: 0 }, 30);
  mark(g, "text", "name", { x: 34, y: WIRE_Y + 33, class: "fl-node-title" }, ctx.words.clients);
}

// The whole run is one strip. The phases of the failover get a row each, because some are too short to hold a label.
function drawSpan(g, view, ctx, [from, to, name], i, now) {
  const [left, right, reached] = [from, to, clamp(now, from, to)].map((t) => ctx.x(Math.min(t, view.time_end_s)));
  const whole = isWhole(view);
  const y = stripTop(view) + (whole ? 0 : i * PHASE_PX);
  const [start, end] = whole ? [left, right - 2] : ctx.x.range;
  mark(g, "rect", "track", { x: start, y: y + 18, width: Math.max(0, end - start), height: 10, rx: 5, fill: "var(--fl-ground-2)" });
  mark(g, "rect", "bar", { x: left, y: y + 18, width: now > from + 1e-3 ? Math.max(2, reached - left - 2) : 0, height: 10, rx: 5, fill: whole && i % 3 ? "var(--fl-failed)" : "var(--fl-accent)" });
  const text = whole || now < Math.min(to, view.time_end_s) - 1e-3 ? name : `${name}: ${ctx.say(ctx.words.ms, { n: ctx.number(1000 * (to - from)) })}`;
  mark(g, "text", "name", { x: start, y: y + 12, class: !ctx.narrow && "fl-node-title" }, widthOf(text) * (ctx.narrow ? 1 : 1.2) < end - start ? text : "");
}

export const picture = {
  height: (_width, view, ctx) => bottomOf(view) + (ctx.simple ? 0 : 44),
  left: (_width, { simple, narrow }) => (simple || narrow ? 8 : 116),
  openAxis: true,
  cursor: (view, ctx) => [ctx.simple ? bottomOf(view) : stripTop(view) + 16, bottomOf(view)],

  // Counted from the kill, which stands at a round number of seconds.
  timeline(panel) {
    const time = secondsOf(panel);
    const { number } = panel.ctx;
    const counted = (t, digits, fixed) => number(t - panel.view.zero_s, digits, fixed).replace("-", "−");
    Object.defineProperty(time, "start", { get: () => panel.view.from_s });
    return Object.assign(Object.create(time), { clock: () => `${counted(panel.time, 2, true)}\u00a0${panel.labels.seconds}`, tickText: (t) => counted(t, 2) });
  },

  draw(view, ctx) {
    const note = ctx.simple ? "" : `✕ ${ctx.words.unanswered}. ${view.source}`;
    ctx.grow(paragraph(ctx.svg, "source", note, { x: 0, y: bottomOf(view) + 20, width: ctx.width, className: "fl-soft" }) - (note ? 9 : 20));
  },

  tick(view, ctx) {
    const { svg, width, narrow, step } = ctx;
    const now = ctx.revealed ? ctx.time : view.events[STUCK] - 1e-3;
    const card = narrow ? width / 2 - 5 : (width - 116) / 2;
    const centers = [narrow ? 128 : 100 + card / 2, width - card / 2];
    const scene = { now, card, centers, passed: (event) => now >= view.events[event] - 1e-4 };
    const g = mark(svg, "g", "scene", { "text-anchor": "middle" });
    drawWires(g, view, ctx, scene);
    marks(g, "servers", view.servers, (_name, i) => i, (one, _name, i) => drawServer(one, view, ctx, i, scene));
    marks(svg, "spans", view.spans, (_span, i) => i, (one, span, i) => drawSpan(one, view, ctx, span, i, now));
    callout(ctx, svg, "says", ctx.arrived && step?.says, { x: centers[step?.server] ?? (centers[0] + centers[1]) / 2, y: WIRE_Y - 36, tone: step?.tone });
  },
};

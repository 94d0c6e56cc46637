// Clients pay into the primary, which copies each payment to the standby. A card under each server holds the payments that it has.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { clamp, mark, marks, paragraph, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const WIRE_Y = 100;
const CARD_TOP = 142;
const GRID_PX = 100;
const PHASE_PX = 33;
const SPAN_COLORS = ["accent", "fill-orange", "failed", "accent"];
const [KEPT, LOST, FAILED, UNKNOWN] = [0, 1, 2, 3];
const [STUCK, KILLED, PROMOTED, FIRST] = [0, 1, 4, 5];  // in `view.events`

const isWhole = (view) => view.part === "whole";
const stripTop = (view) => CARD_TOP + (isWhole(view) ? 200 : 54);
const bottomOf = (view) => stripTop(view) + (isWhole(view) ? 28 : view.spans.length * PHASE_PX);

// The look of each payment on a server's card. A lost payment leaves a hole on the standby.
function lookOf([, , server, kind], holder, promoted) {
  if (server > holder) return "none";
  if (kind === KEPT) return server ? "alone" : "kept";
  if (holder === 0) return kind === LOST ? "alone" : "unanswered";
  if (kind === UNKNOWN) return "unanswered";
  return kind === LOST && promoted ? "lost" : "none";
}

function drawServer(g, view, ctx, i, { payments, paid, passed, card, centers }) {
  const { words, narrow } = ctx;
  const left = centers[i] - card / 2;
  const [down, lead] = i ? [false, passed(PROMOTED)] : [passed(KILLED), true];
  drawShape(mark(g, "g", "icon", { transform: `translate(${centers[i]} ${WIRE_Y})` }), { shape: "database", text: view.servers[i], hue: 1, lead, down }, narrow ? 27 : 32);
  mark(g, "rect", "card", { x: left, y: CARD_TOP, width: card, height: stripTop(view) - CARD_TOP - 18, rx: 12, class: "fl-card" });
  mark(g, "text", "role", { x: left + card / 2, y: CARD_TOP + 23, class: "fl-big" }, words.roles[i][Number(i ? lead : down)]);
  const rows = Math.ceil(Math.sqrt(Math.max(payments.length, 70) * GRID_PX / (card - 36)));
  const cell = GRID_PX / rows;
  const columns = Math.ceil((card - 36) / cell);
  marks(g, "payments", Array.from({ length: isWhole(view) ? rows * columns : 0 }), (_slot, n) => n, (one, _slot, n) => {
    const look = paid[n] ? lookOf(paid[n], i, passed(PROMOTED)) : "none";
    const d = SHAPES[look === "unanswered" ? "cross" : "dot"](left + card / 2 + (n % columns + 0.5 - columns / 2) * cell, CARD_TOP + 36 + (Math.floor(n / columns) + 0.5) * cell, cell * (look === "none" ? 0.16 : 0.36));
    mark(one, "path", "payment", { d, class: `fl-postgres-${look}`, opacity: down ? 0.45 : 1 });
  });
  const n = paid.filter((payment) => payment[3] === LOST).length;
  const says = !i && ctx.arrived && ctx.step?.says;
  const lost = i && lead;
  const count = lost ? ctx.say(words.lost, { n }) : ctx.say(words.holds, { n: paid.filter((payment) => ["kept", "alone"].includes(lookOf(payment, i))).length });
  const verdict = { class: `fl-huge ${n ? "fl-wrong" : "fl-good"}`, style: narrow && "font-size: 18px" };
  mark(g, "text", "count", { x: centers[i], y: stripTop(view) - 32, ...(lost ? verdict : { class: "fl-big", style: null }) }, isWhole(view) && !says ? count : "");
  callout(ctx, g, "says", says, { x: centers[i], y: stripTop(view) - 62, side: "below", tone: ctx.step?.tone });
}

function drawWires(g, view, ctx, { paid, passed, centers: [primary, standby] }) {
  const { words } = ctx;
  const middle = ctx.width / 2;
  const paying = !passed(KILLED) && !(view.synchronous && passed(STUCK));
  const wires = [[`M${middle - 34} 26H${primary + 24}q-24 0 -24 24V${WIRE_Y}`, paying], [`M${primary} ${WIRE_Y}H${standby}`, !passed(STUCK)]];
  if (passed(FIRST)) wires.push([`M${middle + 34} 26H${standby - 24}q24 0 24 24V${WIRE_Y}`, true]);
  marks(g, "wires", wires, (_wire, i) => i, (one, [d, flowing]) => {
    mark(one, "path", "wire", { d, class: "fl-postgres-wire" });
    mark(one, "path", "payments", { d: flowing ? d : "", class: "fl-postgres-flow", "stroke-dashoffset": -600 * ctx.time });
  });
  mark(g, "text", "reply", { x: primary + (middle - primary - 44) * (ctx.time * 4 % 1), y: 12, class: "fl-strong fl-good" }, paying ? "OK →" : "");
  mark(g, "path", "stall", { d: passed(STUCK) ? `M${middle - 5} ${WIRE_Y - 18}${"l10 6l-10 6".repeat(3)}` : "", class: "fl-barrier" });
  mark(g, "text", "link", { x: middle, y: WIRE_Y + 33, class: `fl-node-title ${passed(STUCK) ? "fl-wrong" : ""}` }, passed(STUCK) ? words.stalled : words.replication);
  drawShape(mark(g, "g", "clients", { transform: `translate(${middle} 24)` }), { shape: "client", hue: 0 }, 30);
  const told = ctx.say(words.told, { server: view.servers[0], n: paid.filter(([, , server, kind]) => !server && kind < FAILED).length });
  mark(g, "text", "name", { x: middle, y: 62, class: "fl-big" }, isWhole(view) ? told : words.clients);
}

// The whole run is one strip. The phases of the failover get a row each, because some are too short to hold a label.
function drawSpan(g, view, ctx, [from, to, name], i, now) {
  const [left, right, reached] = [from, to, clamp(now, from, to)].map((t) => ctx.x(Math.min(t, view.time_end_s)));
  const whole = isWhole(view);
  const y = stripTop(view) + (whole ? 0 : i * PHASE_PX);
  const [start, end] = whole ? [left, right - 2] : ctx.x.range;
  mark(g, "rect", "track", { x: start, y: y + 18, width: Math.max(0, end - start), height: 10, rx: 5, fill: "var(--fl-ground-2)" });
  mark(g, "rect", "bar", { x: left, y: y + 18, width: now > from + 1e-3 ? Math.max(2, reached - left - 2) : 0, height: 10, rx: 5, fill: `var(--fl-${whole ? SPAN_COLORS[i] : "accent"})` });
  const text = whole || now < Math.min(to, view.time_end_s) - 1e-3 ? name : `${name}: ${ctx.say(ctx.words.ms, { n: ctx.number(1000 * (to - from)) })}`;
  mark(g, "text", "name", { x: start, y: y + 12, class: !ctx.narrow && "fl-node-title" }, widthOf(text) * (ctx.narrow ? 1 : 1.2) < end - start ? text : "");
}

export const picture = {
  height: (_width, view, ctx) => bottomOf(view) + (ctx.simple ? 0 : 44),
  left: (_width, { simple, narrow }) => (simple || narrow ? 22 : 116),
  openAxis: true,
  cursor: (view, ctx) => [ctx.simple ? bottomOf(view) : stripTop(view) + 16, bottomOf(view)],

  // Counted from the kill, which stands at a round number of seconds.
  timeline(panel) {
    const time = secondsOf(panel);
    const { number } = panel.ctx;
    const counted = (t, digits, fixed) => number(t - panel.view.zero_s, digits, fixed).replace("-", "−");
    Object.defineProperty(time, "start", { get: () => panel.view.from_s });
    return Object.assign(Object.create(time), { clock: () => `${counted(panel.time, 2, true)}\u00a0${panel.labels.seconds}`, tickText: (t) => (Math.abs(t - panel.view.zero_s) < 1e-6 ? panel.ctx.words.kill : counted(t, 2)) });
  },

  draw(view, ctx) {
    mark(ctx.svg, "rect", "card", { y: stripTop(view) - 9, width: ctx.simple ? ctx.width : 0, height: bottomOf(view) - stripTop(view) + 35, rx: 12, class: "fl-card" });
    const note = ctx.simple ? "" : `✕ ${ctx.words.unanswered}. ${view.source}`;
    ctx.grow(paragraph(ctx.svg, "source", note, { x: 0, y: bottomOf(view) + 20, width: ctx.width, className: "fl-soft" }) - (note ? 9 : 20));
  },

  tick(view, ctx) {
    const { svg, width } = ctx;
    // Guided playback continues from the opening frame, just before the stall.
    const opening = view.events[STUCK] - 1e-3;
    let now = ctx.revealed ? ctx.time : opening;
    if (ctx.simple) now = Math.max(now, opening);
    const payments = view.payments.filter(([, end, server, kind]) => isWhole(view) && end >= view.from_s && end <= view.time_end_s && (!ctx.simple || (!server && kind < FAILED)));
    // An acknowledgment can reach its client just after the kill.
    const paid = payments.filter(([, end, , kind]) => (kind === LOST ? Math.min(end, view.events[KILLED] - 1e-3) : end) < now);
    const card = width / 2 - 5;
    const scene = { payments, paid, card, centers: [card / 2, width - card / 2], passed: (event) => now >= view.events[event] - 1e-4 };
    const g = mark(svg, "g", "scene", { "text-anchor": "middle" });
    drawWires(g, view, ctx, scene);
    marks(g, "servers", view.servers, (_name, i) => i, (one, _name, i) => drawServer(one, view, ctx, i, scene));
    marks(svg, "spans", view.spans, (_span, i) => i, (one, span, i) => drawSpan(one, view, ctx, span, i, now));
  },
};

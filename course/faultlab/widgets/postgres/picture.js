// Draws a recorded PostgreSQL failover: clients pay the primary, which replicates to the standby. Each payment is a
// dot in the servers that have it, and `view.spans` are the phases on the timeline.

import { callout } from "../kit/callout.js";
import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { drawPath, drawRect, footnote, groupAt, hLine, labelFont, markEach, markIf, textAt, toneOf } from "../kit/shorthands.js";
import { clamp, mark, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LID_Y = 92;  // the top of the servers' cylinders
const PHASE_PX = 33;
const [KEPT, LOST, FAILED, UNKNOWN] = [0, 1, 2, 3];  // each of `view.payments` is [start, end, server, outcome]
const [STALLED, KILLED, PROMOTED, FIRST_WRITE] = [0, 1, 4, 5];  // in `view.events`
const isWholeRun = (view) => view.part === "whole";
const floorY = (view) => LID_Y + (isWholeRun(view) ? 178 : 50);
const stripTop = (view) => floorY(view) + (isWholeRun(view) ? 88 : 46);
const bottomY = (view) => stripTop(view) + (isWholeRun(view) ? 28 : view.spans.length * PHASE_PX);

// How a payment is drawn on server `holder` (0 is the old primary). A lost one leaves a hole on the standby.
function dotStyle([, , server, outcome], holder, settled) {
  if (server > holder) return "none";
  if (outcome === KEPT) return server ? "new" : "kept";
  if (holder === 0) return outcome === LOST ? "alone" : "unanswered";
  if (outcome === UNKNOWN) return "unanswered";
  return outcome === LOST && settled ? "lost" : "none";
}

function drawServer(g, view, ctx, i, { payments, paid, passed, settled, radius, centers }) {
  const [x, floor] = [centers[i], floorY(view)];
  const roleChanged = passed(i ? PROMOTED : KILLED);
  const down = !i && roleChanged;
  const arc = (direction) => `a${radius} 18 0 0 1 ${2 * radius * direction} 0`;
  const state = { "data-primary": i ? roleChanged : !down, "data-down": down };
  drawPath(g, "body", `M${x - radius} ${LID_Y}${arc(1)}V${floor}${arc(-1)}zm${2 * radius} 0${arc(-1)}`, "fl-postgres-server", state);
  markIf(g, "killed", down, (group) => drawLoss(group, "loss", x + radius - 6, LID_Y - 6, 14));
  textAt(g, "name", [x, LID_Y + 5], view.servers[i], "fl-big");
  textAt(g, "role", [x, floor + 40], ctx.words.roles[i][Number(roleChanged)], `fl-soft ${labelFont(ctx)}`);
  const columns = (ctx.narrow ? 7 : 10) * Math.ceil(Math.sqrt(payments.length / 130));
  const cell = Math.min((2 * radius - 24) / columns, 152 / Math.ceil(payments.length / columns));
  markEach(g, "payments", paid, (group, payment, n) => {
    const style = dotStyle(payment, i, settled);
    const center = [x + (n % columns + 0.5 - columns / 2) * (2 * radius - 24) / columns, floor - (Math.floor(n / columns) + 0.5) * cell];
    drawPath(group, "payment", style === "none" ? "" : SHAPES.dot(...center, cell * 0.38), `fl-postgres-${style}`);
  });
}

// Counts the payments that the primary acknowledged and that the standby copied. The difference is lost.
function drawCounts(g, view, ctx, { paid, settled, radius, centers: [primary, standby] }) {
  const { words, say, narrow, simple } = ctx;
  const [kept, lost] = [KEPT, LOST].map((wanted) => paid.filter(([, , server, outcome]) => !server && outcome === wanted).length);
  const count = { y: floorY(view) + (simple ? 69 : 60), class: simple && !narrow ? "fl-huge" : "fl-strong" };
  textAt(g, "told", { ...count, x: primary }, say(words.told, { n: kept + lost }));
  textAt(g, "holds", { ...count, x: standby }, say(words.holds, { n: kept }));
  callout(ctx, g, "says", ctx.arrived && ctx.step?.says, { x: primary + radius - 8, y: LID_Y + 50, side: "right", width: narrow ? 100 : 220 });
  const holes = { x: standby - radius + 10, y: LID_Y + 56, side: "left", tone: "failed", width: narrow ? 80 : 160 };
  callout(ctx, g, "missing", settled && lost && simple && words.missing, holes);
  const at = simple ? { y: bottomY(view) - 7, style: narrow && "font-size: 20px" } : { y: 66, style: "font-size: 14px" };
  const verdict = settled ? say(words.lost, { n: `${kept + lost} − ${kept} = ${lost}` }) : "";
  textAt(g, "verdict", { ...at, x: ctx.width / 2 }, verdict, `fl-huge ${toneOf(!lost)}`);
}

function drawWires(g, view, ctx, { passed, centers: [primary, standby] }) {
  const { words } = ctx;
  const [middle, wireY] = [ctx.width / 2, LID_Y + 0.6 * (floorY(view) - LID_Y)];
  const paying = !passed(KILLED) && !(view.synchronous && passed(STALLED));
  const [target, turn] = passed(PROMOTED) ? [standby, 24] : [primary, -24];
  const fromClients = `M${middle + 1.4 * turn} 26H${target - turn}q${turn} 0 ${turn} 24V${LID_Y}`;
  const wires = [[fromClients, paying || passed(FIRST_WRITE)], [hLine(wireY, primary, standby), !passed(STALLED)]];
  markEach(g, "wires", wires, (group, [d, flowing]) => {
    drawPath(group, "wire", d, "fl-postgres-wire");
    drawPath(group, "payments", flowing ? d : "", "fl-postgres-flow", { "stroke-dashoffset": -600 * ctx.time });
  });
  drawPath(g, "stall", passed(STALLED) ? `M${middle - 5} ${wireY - 18}${"l10 6l-10 6".repeat(3)}` : "", "fl-barrier");
  const tone = passed(STALLED) && !passed(KILLED) ? "fl-wrong" : "fl-soft";
  textAt(g, "link", [middle, wireY + 38], passed(STALLED) ? words.stalled : words.replication, `${ctx.narrow ? "" : "fl-big"} ${tone}`);
  drawShape(groupAt(g, "clients", middle, 24), { shape: "client", hue: 0 }, 30);
  textAt(g, "name", [middle, 62], ctx.simple ? words.clients : "", "fl-big");
}

// The whole run is one strip. The phases of the failover get a row each, because some are too short to hold a label.
function drawSpan(g, view, ctx, [from, to, name], i, now) {
  const [left, right, reached] = [from, to, clamp(now, from, to)].map((t) => ctx.x(Math.min(t, view.time_end_s)));
  const whole = isWholeRun(view);
  const y = stripTop(view) + (whole ? 0 : i * PHASE_PX);
  const [start, end] = whole ? [left, right - 2] : ctx.x.range;
  drawRect(g, "track", { x: start, y: y + 18, width: Math.max(0, end - start), height: 10, rx: 5, fill: "var(--fl-ground-2)" });
  drawRect(g, "bar", { x: left, y: y + 18, width: now > from + 1e-3 ? Math.max(2, reached - left - 2) : 0, height: 10, rx: 5, fill: "var(--fl-accent)" });
  const text = whole || now < Math.min(to, view.time_end_s) - 1e-3 ? name : `${name}: ${ctx.say(ctx.words.ms, { n: ctx.number(1000 * (to - from)) })}`;
  const fits = widthOf(text) * (ctx.narrow ? 1 : 1.2) < end - start;
  textAt(g, "name", [start, y + 12], fits ? text : "", !ctx.narrow && "fl-node-title");
}

export const picture = {
  height: (_width, view, ctx) => bottomY(view) + (ctx.simple ? 0 : 44),
  left: (_width, { simple, narrow }) => (simple || narrow ? 22 : 116),
  cursor: (view, ctx) => [ctx.simple ? bottomY(view) : stripTop(view) + 16, bottomY(view)],
  // Times are relative to the moment the primary is killed, `view.zero_s`.
  timeline(panel) {
    const time = secondsOf(panel);
    const relative = (t, digits, fixed) => panel.ctx.number(t - panel.view.zero_s, digits, fixed).replace("-", "−");
    Object.defineProperty(time, "start", { get: () => panel.view.from_s });
    return Object.assign(Object.create(time), {
      clock: () => `${relative(panel.time, 2, true)}\u00a0${panel.labels.seconds}`,
      tickText: (t) => (Math.abs(t - panel.view.zero_s) < 1e-6 ? panel.ctx.words.kill : relative(t, 2)),
    });
  },
  draw(view, ctx) {
    const note = ctx.simple ? "" : `○ ${ctx.words.unanswered}. ${view.source}`;
    ctx.grow(footnote(ctx, "source", note, bottomY(view) + 20) - (note ? 9 : 20));
  },
  tick(view, ctx) {
    const { svg, width, simple } = ctx;
    // Guided playback starts just before the stall. The whole run stops at the promotion, when the losses are final.
    const opening = view.events[STALLED] - 1e-3;
    let now = ctx.revealed ? ctx.time : opening;
    if (simple) now = clamp(now, opening, isWholeRun(view) ? view.events[PROMOTED] : Infinity);
    const inView = view.payments.filter(([, end]) => isWholeRun(view) && end >= view.from_s && end <= view.time_end_s);
    const payments = inView.filter(([, , server, outcome]) => !ctx.simple || (!server && outcome < FAILED));
    // An acknowledgment can arrive late: after the stall for a copied payment, or after the kill for a lost one.
    const ackDeadline = { [KEPT]: opening - 1e-3, [LOST]: view.events[KILLED] - 1e-3 };
    const paid = payments.filter(([, end, server, outcome]) => end < now || (!server && ackDeadline[outcome] < now));
    const [radius, inset] = ctx.narrow ? [width / 4 - 24, width / 4 - 18] : [0.15 * width, 0.23 * width];
    const passed = (event) => now >= view.events[event] - 1e-4;
    const settled = passed(PROMOTED) && (!ctx.step || ctx.step.final);  // the losses are known
    const scene = { payments, paid, passed, settled, radius, centers: [inset, width - inset] };
    const g = mark(svg, "g", "scene", { "text-anchor": "middle" });
    drawWires(g, view, ctx, scene);
    markEach(g, "servers", view.servers, (group, _name, i) => drawServer(group, view, ctx, i, scene));
    markIf(g, "sum", isWholeRun(view), (group) => drawCounts(group, view, ctx, scene));
    markEach(svg, "spans", simple && isWholeRun(view) ? [] : view.spans, (group, span, i) => drawSpan(group, view, ctx, span, i, now));
  },
};

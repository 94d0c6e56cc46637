// The picture of a failover: two servers, the link between them, and the clients' payments as they are answered, on one time bar.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, band, cover, hideWordsFrom, inLines, legend, mark, marks, paragraph, round, shapes, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const FLAG_ROW = 16;
const ROW = { role: 44, lane: 20, pad: 8 };
const LINK = 48;
const TOTAL_PX = 24;
const BAND = { gap: 16, height: 24 };
const [KEPT, LOST, FAILED, UNKNOWN] = [0, 1, 2, 3];
const [STUCK, KILLED, NOTICED, FENCED, PROMOTED, FIRST] = [0, 1, 2, 3, 4, 5];  // in `view.events`

const laneHeight = (view) => (view.part === "whole" ? ROW.lane : ROW.lane / 2);
const rowHeight = (view) => ROW.role + view.clients * laneHeight(view) + ROW.pad;
const flagRows = ({ narrow, view }) => (narrow && view.part !== "whole" ? [0, 1, 2, 3] : [0, 1]);
const topOf = (ctx) => FLAG_ROW * flagRows(ctx).length + 10;
const rowTop = (ctx, server) => topOf(ctx) + server * (rowHeight(ctx.view) + LINK);
const bandTop = (ctx) => rowTop(ctx, 1) + rowHeight(ctx.view) + BAND.gap;
// The question about lost payments doesn't need the failover's timing.
const isBrief = ({ simple, view }) => simple && view.part === "whole";
const bottomOf = (ctx) => bandTop(ctx) + (isBrief(ctx) ? -8 : BAND.height + 18);
const clip = (view, t) => Math.min(view.time_end_s, Math.max(view.from_s, t));

// ---- the moments, as flags: the word stands right of its pole or left of it, below or above, where it meets no other. In a
// long recovery the last moments are so close that a word is left out: the band below has it.

function flagsOf(view, ctx) {
  const { x, words } = ctx;
  const shown = view.part === "whole" ? [KILLED] : [KILLED, NOTICED, FENCED, PROMOTED, FIRST];
  const placed = [];
  for (const i of shown.toReversed()) {
    const at = round(x(view.events[i]));
    const width = widthOf(words.moments[i], 600);
    const places = [at + 4, at - 4 - width].flatMap((left) => flagRows(ctx).map((row) => ({ i, at, left, right: left + width, row })));
    const free = (one) => one.left >= 0 && one.right <= x.range[1] + 13 && placed.every((other) => other.row !== one.row || other.left > one.right + 6 || other.right + 6 < one.left);
    placed.push(places.find(free) ?? { i, at, left: at, right: at, row: 0, full: true });
  }
  return placed;
}

function drawMoments(g, view, ctx) {
  const flags = flagsOf(view, ctx);
  const bottom = view.part === "whole" ? bandTop(ctx) - 4 : bandTop(ctx) + BAND.height;
  const known = (i) => (i > KILLED ? "fl-answer" : "");
  marks(g, "poles", flags, (flag) => flag.i, (one, { i, at, row }) => {
    mark(one, "path", "pole", { d: `M${at} ${topOf(ctx) - 21 - row * FLAG_ROW}V${bottom}`, class: `fl-postgres-pole ${i === KILLED ? "fl-postgres-kill" : ""} ${known(i)}` });
  });
  marks(g, "words", flags, (flag) => flag.i, (one, { i, left, row, full }) => {
    mark(one, "text", "word", { x: left, y: topOf(ctx) - 12 - row * FLAG_ROW, class: `fl-strong fl-halo ${known(i)}` }, full ? "" : ctx.words.moments[i]);
  });
}

// ---- a server: what it is, from when to when, and its clients' lines

function drawServer(g, view, ctx, server) {
  const { x, words } = ctx;
  const y = rowTop(ctx, server);
  const [killed, promoted] = [view.events[KILLED], view.events[PROMOTED]];
  const stretches = server === 0
    ? [[view.from_s, killed, "primary"], [killed, view.time_end_s, "dead"]]
    : [[view.from_s, promoted, "standby"], [promoted, view.time_end_s, "primary"]];
  marks(g, `server${server}`, stretches, (_s, i) => i, (one, [from, to, role]) => {
    const [left, right] = [x(clip(view, from)), x(clip(view, to))];
    mark(one, "rect", "ground", {
      x: round(left), y, width: round(Math.max(0, right - left - 2)), height: rowHeight(view), rx: 10, class: `fl-postgres-${role}`,
    });
    let visible = ctx.narrow && !ctx.revealed ? Math.min(right, x(killed)) : right;  // the rest is covered
    if (from === view.from_s && view.part === "whole") visible = x(view.events[STUCK]);  // the stall has its own label
    const fits = !(ctx.narrow && from === view.from_s) && widthOf(words.roles[role], 600, 13) + 12 <= visible - left;
    mark(one, "text", "role", { x: round(left + 8), y: y + 24, class: "fl-node-title" }, fits ? words.roles[role] : "");
  });
}

function drawLink(g, view, ctx) {
  const { x, words, say } = ctx;
  const y = rowTop(ctx, 0) + rowHeight(view);
  const [stuck, killed] = [view.events[STUCK], view.events[KILLED]];
  const arrows = [];
  for (let at = x(view.from_s) + 12; at < x(clip(view, stuck)) - 5; at += 22) arrows.push(`M${round(at)} ${y + 6}v${LINK - 13}`);
  marks(g, "arrows", arrows, (_a, i) => i, (one, d) => mark(one, "path", "arrow", { d, class: "fl-postgres-log", "marker-end": arrowHead(ctx, "log") }));
  const [left, right] = [x(clip(view, stuck)), x(clip(view, killed))];
  mark(g, "rect", "alone", { x: round(left), y: rowTop(ctx, 0), width: round(right - left), height: rowHeight(view), class: "fl-postgres-alone" });
  mark(g, "text", "unknown", { x: round((left + right) / 2), y: y - 34, class: "fl-big" }, ctx.revealed ? "" : "?");
  mark(g, "rect", "stuck", { x: round(left), y: y + 5, width: round(right - left), height: LINK - 10, rx: 10, class: "fl-postgres-stuck" });
  const text = say(words.stuck, { s: ctx.number(killed - stuck, 1) });
  const wrapped = inLines(text, right - left - 10, 600);
  const lines = wrapped.length <= (ctx.narrow ? 2 : 1) && wrapped.every((one) => widthOf(one, 600) + 10 <= right - left) ? wrapped : [];
  marks(g, "words", lines, (_line, i) => i, (one, part, i) => mark(one, "text", "word", {
    x: round((left + right) / 2), y: y + LINK / 2 + 4 + 14 * (i - (lines.length - 1) / 2), "text-anchor": "middle", class: ctx.narrow ? "fl-strong fl-wrong" : "fl-big fl-wrong",
  }, part));
  paragraph(g, "name", words.link, { x: 0, y: y + LINK / 2 + 4, width: x.range[0] - 6, className: "fl-soft" });
}

// ---- the payments: a mark where the answer came, and a line for whoever had to wait. A lost payment leaves a hole in the standby's row.

function drawPayments(g, view, ctx) {
  const { x } = ctx;
  const known = ctx.revealed ? Infinity : view.events[STUCK];
  const shown = view.payments.filter(([, end]) => end <= known && x(end) > x.range[0] + 4 && x(end) < x.range[1] - 3);
  const place = ([, end, client, server]) => [x(end), rowTop(ctx, server) + ROW.role + (client + 0.5) * laneHeight(view)];
  const radius = ctx.narrow ? 1.8 : 4.2;
  const of = (...kinds) => shown.filter((payment) => kinds.includes(payment[4])).map(place);
  const lines = shown.filter(([at, end]) => x(end) - x(at) > 12).map((payment) => {
    const [right, y] = place(payment);
    return `M${round(x(clip(view, payment[0])))} ${y}H${round(right)}`;
  });
  // The standby has what its link still carried.
  const copied = shown.filter(([, end, , server, kind]) => server === 0 && kind === KEPT && end <= view.events[KILLED]);
  mark(g, "path", "copied", { d: shapes("dot", copied.map(([at, end, client]) => place([at, end, client, 1])), radius), class: "fl-shape-ok" });
  mark(g, "path", "waited", { d: lines.join(""), class: "fl-postgres-waited" });
  mark(g, "path", "kept", { d: shapes("dot", of(KEPT, LOST), radius), class: "fl-shape-ok" });
  mark(g, "path", "lost", { d: shapes("dot", of(LOST).map(([px, y]) => [px, y + rowHeight(view) + LINK]), radius), class: "fl-postgres-lost fl-answer" });
  mark(g, "path", "ring", { d: shapes("dot", isBrief(ctx) ? [] : of(UNKNOWN), 7), class: "fl-postgres-ring" });
  mark(g, "path", "failed", { d: shapes("cross", isBrief(ctx) ? [] : of(FAILED, UNKNOWN), 4), class: "fl-shape-failed" });
}

// ---- below: the phases of the recovery

function drawBand(g, view, ctx) {
  const { x, words, say } = ctx;
  const y = bandTop(ctx);
  const whole = view.part === "whole";
  const [killed, ...later] = view.events.slice(KILLED);
  const parts = later.map((to, i) => [x(i ? later[i - 1] : killed), x(to), view.phases[i]]);
  band(g, "phases", whole ? [] : parts, { y, height: BAND.height, known: view.phases });
  mark(g, "rect", "spot", { x: parts[0][0], y, width: parts[0][1] - parts[0][0], height: BAND.height, fill: "none", "data-spot": "phase-0" });
  mark(g, "text", "recovery", { x: 0, y: y + 16, class: "fl-soft" }, whole ? "" : words.recovery);
  // How long each took stands below, where it does not run into the one before it.
  let free = 0;
  const durations = later.map((to, i) => say(words.ms, { n: ctx.number(1000 * (to - (i ? later[i - 1] : killed))) }));
  const lengths = whole || ctx.narrow ? [] : parts.map(([from, to], i) => {
    const text = durations[i];
    const half = widthOf(text) / 2;
    const at = Math.max((from + to) / 2, free + half);
    free = at + half + 8;
    return [at, at + half <= x.range[1] + 8 ? text : ""];
  });
  marks(g, "lengths", lengths, (_l, i) => i, (one, [at, text]) => mark(one, "text", "ms", { x: round(at), y: y + BAND.height + 16, "text-anchor": "middle" }, text));
  // On a phone, the phases are too short for their labels, so a legend lists them.
  const named = ctx.narrow && !whole ? view.phases.map((name, i) => [`fl-band fl-band-${i}`, `${name}: ${durations[i]}`]) : [];
  return legend(g, "legend", named, { y: y + BAND.height + (named.length ? 18 : 0), width: ctx.width });
}

// Labels the stall in each server's row, and the payments that got no response.
function drawOutcomes(g, view, ctx) {
  const { x, words } = ctx;
  const [left, right] = [x(clip(view, view.events[STUCK])), x(view.events[KILLED])];
  const n = view.payments.filter((payment) => payment[4] === LOST).length;
  const texts = [n ? words.lost : words.waiting, words.missing].map((text) => ctx.say(text, { n }));
  const looks = ["", n ? "fl-wrong" : "fl-good"];
  marks(g, "stall", view.part === "whole" ? texts : [], (_text, i) => i, (one, text, server) =>
    mark(one, "text", "text", { x: ctx.narrow ? right - 6 : (left + right) / 2, y: rowTop(ctx, server) + 24, "text-anchor": ctx.narrow ? "end" : "middle", class: `${ctx.narrow ? "fl-node-title" : "fl-big"} ${looks[server]}` }, text));
  const committed = view.payments.some((payment) => payment[4] === UNKNOWN);
  const label = committed ? `✕ ${words.unanswered[0]}, ⊗ ${words.unanswered[1]}` : words.unanswered[0];
  const after = Math.max(right, ...view.payments.filter((payment) => payment[3] === 0).map(([, end]) => x(end))) + 12;
  paragraph(g, "unanswered", isBrief(ctx) ? "" : label, { x: after, y: rowTop(ctx, 0) + ROW.role + 14, width: ctx.width - after, className: "fl-halo" });
}

export const picture = {
  height: (_width, view, ctx) => bottomOf(ctx) + (isBrief(ctx) ? 0 : 30) + view.totals.length * TOTAL_PX,
  left: (_width, { narrow }) => (narrow ? 68 : 116),
  cursor: (_view, ctx) => [topOf(ctx) - 6, bottomOf(ctx)],

  // Counted from the kill, which stands at a round number of seconds.
  timeline(panel) {
    const time = secondsOf(panel);
    const { number } = panel.ctx;
    const counted = (t, digits, fixed) => number(t - panel.view.zero_s, digits, fixed).replace("-", "−");
    Object.defineProperty(time, "start", { get: () => panel.view.from_s });
    return Object.assign(Object.create(time), { clock: () => `${counted(panel.time, 2, true)}\u00a0${panel.labels.seconds}`, tickText: (t) => counted(t, 2) });
  },

  draw(view, ctx) {
    const { x } = ctx;
    const g = mark(ctx.svg, "g", "run");
    [0, 1].forEach((server) => drawServer(mark(g, "g", "servers"), view, ctx, server));
    drawLink(mark(g, "g", "link"), view, ctx);
    drawMoments(g, view, ctx);
    drawPayments(mark(g, "g", "payments"), view, ctx);
    const below = drawBand(mark(ctx.svg, "g", "band", { class: "fl-answer" }), view, ctx);
    const from = x(view.events[KILLED]) + 2;
    hideWordsFrom(mark(g, "g", "servers"), from);
    cover(ctx, { x: from, y: topOf(ctx) - 6, width: x.range[1] - from + 8, height: bottomOf(ctx) - topOf(ctx) + 2 });
    const totals = view.totals.map(([name, s]) => [x(view.zero_s), x(clip(view, view.zero_s + s)), `${name}: ${ctx.say(ctx.words.ms, { n: ctx.number(1000 * s) })}`]);
    marks(mark(ctx.svg, "g", "band"), "totals", totals, (_total, i) => i, (row, total, i) => band(row, "total", [total], { y: below + 8 + i * TOTAL_PX, height: TOTAL_PX - 4 }));
    const bottom = paragraph(ctx.svg, "source", ctx.simple ? "" : view.source, { x: 0, y: below + 22 + totals.length * TOTAL_PX, width: ctx.width, className: "fl-soft" });
    if (!isBrief(ctx)) ctx.grow(bottom - 9);
  },

  tick(view, ctx) {
    const { time } = ctx;
    const dead = ctx.revealed && time >= view.events[KILLED] - 1e-3;
    const states = [{ lead: true, down: dead }, { lead: dead && time >= view.events[PROMOTED] - 1e-3 }];
    states.forEach((state, i) => {
      const g = mark(ctx.svg, "g", `server${i}`, { transform: `translate(30 ${rowTop(ctx, i) + rowHeight(view) / 2})` });
      drawShape(g, { shape: "database", text: view.servers[i], hue: 1, ...state }, 27);
    });
    drawOutcomes(mark(ctx.svg, "g", "outcomes", { display: dead ? null : "none" }), view, ctx);
    const payments = mark(mark(ctx.svg, "g", "run"), "g", "payments");
    mark(payments, "path", "lost", { display: dead ? null : "none" });
  },
};

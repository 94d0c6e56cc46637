// The picture of a run of etcd: a lane for each member above, the client's attempts below, on one time bar, and what last happened.

import { cover, hatch, hideWordsFrom, inLines, mark, marks, paragraph, round, shapes, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LEFT = 172;
const LANE = { top: 20, height: 46, bar: 24 };
const ROW = { gap: 30, height: 28, narrow: 42 };
const KEY = { row: 22, count: 3 };

const rowsTop = (view) => LANE.top + view.members.length * LANE.height + ROW.gap - 18;
const rowHeight = (ctx) => (ctx.narrow ? ROW.narrow : ROW.height);
const bottomOf = (view, ctx) => rowsTop(view) + 3 * rowHeight(ctx);
const within = (view, t) => t >= view.from_s - 1e-9 && t <= view.to_s + 1e-9;

// ---- the members

function drawLane(parent, view, ctx, member, index) {
  const { x, words, say } = ctx;
  const y = LANE.top + index * LANE.height;
  const g = mark(parent, "g", member.name);
  mark(g, "text", "name", { x: 0, y: y + 16, class: "fl-strong" }, member.name);
  const stretches = member.stretches.filter(([from, to]) => to > view.from_s && from < view.to_s);
  marks(g, "stretches", stretches, (s) => s[0], (one, [from, to, role, term]) => {
    const [left, right] = [Math.max(x(from), x.range[0]), Math.min(x(to), x.range[1])];
    const kind = role === "pre-candidate" ? "candidate" : role;
    const down = kind === "down";
    mark(one, "path", "bar", {
      d: down ? `M${round(left)} ${y + LANE.bar / 2}H${round(right)}` : `M${round(left)} ${y}H${round(Math.max(left, right - 1))}v${LANE.bar}H${round(left)}z`,
      fill: kind === "candidate" ? hatch(ctx, "candidate") : null, class: `fl-etcd-bar fl-etcd-${kind}`,
    });
    const texts = down ? [words.roles.down] : [say(words.roles[role], { n: term }), say(words.term, { n: term }), String(term)];
    const inset = down ? 14 : 8;
    const seen = ctx.revealed ? right : Math.min(right, x(view.covered_s) - 8);  // the rest is under the lid
    const text = texts.find((t) => widthOf(t, 700) + inset + 4 <= seen - left) ?? "";
    mark(one, "text", "word", { x: round(left + inset), y: y + 16, class: `fl-etcd-word-${kind} ${kind === "leader" ? "" : "fl-halo"}` }, text);
  });
  const signs = (name, times, shape, dy, r) => {
    const points = times.filter((t) => within(view, t)).map((t) => [x(t), y + dy]);
    mark(g, "path", name, { d: shapes(shape, points, r), class: `fl-etcd-${name}` });
  };
  signs("candidacy", member.candidacies.map((c) => c[0]), "diamond", -7, 5);
  signs("restart", member.restarts, "triangle", -7, 5);
  signs("kill", member.kills, "cross", LANE.bar / 2, 6);
  // A candidacy that came to nothing is a term that nobody led: its number stands beside the mark.
  const numbered = member.candidacies.filter(([t]) => within(view, t));
  marks(g, "terms", numbered, ([t]) => t, (one, [t, term], i) => {
    const room = (numbered[i + 1] ? x(numbered[i + 1][0]) : x.range[1]) - x(t);
    const full = say(words.term, { n: term });
    const fits = widthOf(full) + 14 <= room;
    const before = i === 0 && !fits;
    mark(one, "text", "n", { x: round(x(t) + (before ? -8 : 8)), y: y - 3, "text-anchor": before ? "end" : "start", class: "fl-soft" }, fits || before ? full : String(term));
  });
}

// ---- the client: what was answered is a dot where the answer came; what was not, a line from the request to where it was given up,
// and a cross, in a ring if it was carried out all the same

function drawAttempts(parent, view, ctx, index, [key, attempts]) {
  const { x, words } = ctx;
  const y = rowsTop(view) + (index + 1) * rowHeight(ctx) - ROW.height / 2;
  const g = mark(parent, "g", key);
  mark(g, "path", "line", { d: `M${x.range[0]} ${y}H${x.range[1]}`, class: "fl-tick" });
  const shown = attempts.filter(([at, end]) => within(view, at) && within(view, end));
  const points = (those) => those.map(([, end]) => [x(end), y]);
  const lost = shown.filter((a) => !a[2]);
  mark(g, "path", "waited", { d: lost.map(([at, end]) => `M${round(x(at) + 2)} ${y}H${round(x(end))}`).join(""), class: "fl-etcd-waited" });
  mark(g, "path", "ring", { d: shapes("dot", points(lost.filter((a) => a[3])), 8), class: "fl-etcd-ring" });
  mark(g, "path", "lost", { d: shapes("cross", points(lost), 4), class: "fl-shape-failed" });
  mark(g, "path", "ok", { d: shapes("dot", points(shown.filter((a) => a[2])), 4), class: "fl-shape-ok" });
  // Over the lid, which would cut off a name that's above its row.
  mark(ctx.svg, "text", key, { x: 0, y: ctx.narrow ? y - 12 : y + 4, class: "fl-strong" }, words[key]);
}

function drawGaps(parent, view, ctx) {
  const top = rowsTop(view);
  const shown = view.outages.filter(([from, to]) => within(view, from) && within(view, to));
  marks(parent, "gaps", shown, (o) => o[0], (g, [from, to]) => {
    const [left, right] = [round(ctx.x(from)), round(ctx.x(to))];
    mark(g, "rect", "shade", { x: left, y: LANE.top - 12, width: right - left, height: bottomOf(view, ctx) - LANE.top + 12, class: "fl-etcd-shade" });
    mark(g, "path", "bracket", { d: `M${left} ${top + 3}v-8H${right}v8`, class: "fl-etcd-bracket" });
    const n = ctx.number(to - from, 2, true);
    const text = ctx.say(ctx.words.gap, { n });
    const crowded = ctx.narrow && shown.length > 1 && widthOf(text, 600) > right - left;
    mark(g, "text", "length", { x: round((left + right) / 2), y: top - 10, "text-anchor": "middle", class: "fl-strong fl-halo" }, crowded ? `${n} ${ctx.spec.labels.seconds}` : text);
  });
}

// ---- the legend and the source of the run. One entry gives away the prediction, so it stays hidden until then.

const keyRows = (ctx) => (ctx.narrow ? 8 : KEY.count);

function drawKey(ctx, y) {
  const { words } = ctx;
  const entries = [
    [words.ok, "dot", "fl-shape-ok", 4], [words.lost, "cross", "fl-shape-failed", 4], [words.applied, "ring", "fl-shape-failed", 4],
    [words.kill, "cross", "fl-etcd-kill", 6], [words.restart, "triangle", "fl-etcd-restart", 5], [words.candidacy, "diamond", "fl-etcd-candidacy", 5],
  ];
  // On a phone, most bars only have room for the term.
  if (ctx.narrow) entries.unshift(...["leader", "follower"].map((role) => [ctx.say(words.roles[role], { n: "N" }), "box", `fl-etcd-bar fl-etcd-${role}`, 6]));
  marks(ctx.svg, "key", entries, (_entry, i) => i, (g, [text, shape, look, r], i) => {
    const at = [i < keyRows(ctx) ? 8 : ctx.width / 2, y + (i % keyRows(ctx)) * KEY.row];
    g.classList.toggle("fl-answer", text === words.applied);
    mark(g, "path", "ring", { d: shape === "ring" ? shapes("dot", [at], 8) : "", class: "fl-etcd-ring" });
    mark(g, "path", "shape", { d: shapes(shape === "ring" ? "cross" : shape, [at], r), class: look });
    mark(g, "text", "word", { x: at[0] + 15, y: at[1] + 4, class: "fl-soft" }, text);
  });
}

const keyTop = (view, ctx) => bottomOf(view, ctx) + (ctx.narrow ? 63 : 46);
const sourceTop = (view, ctx) => keyTop(view, ctx) + keyRows(ctx) * KEY.row + 6;

export const picture = {
  height: (width, view, ctx) => sourceTop(view, ctx) + (ctx.narrow ? 17 * inLines(view.source, width).length - 10 : 24),
  left: (_width, ctx) => (ctx.narrow ? 50 : LEFT),
  cursor: (view, ctx) => [LANE.top - 12, bottomOf(view, ctx)],

  // A part of the run begins later than at 0.
  timeline: (panel) => Object.defineProperty(secondsOf(panel), "start", { get: () => panel.view.from_s }),

  draw(view, ctx) {
    const { x } = ctx;
    const g = mark(ctx.svg, "g", "run");
    const from = Math.max(x.range[0], x(view.covered_s) - 8);
    cover(ctx, { x: from, y: 0, width: x.range[1] - from + 8, height: bottomOf(view, ctx) + 2 });
    drawGaps(g, view, ctx);
    view.members.forEach((member, i) => drawLane(g, view, ctx, member, i));
    [["writes", view.writes], ["linearizable", view.reads[0]], ["serializable", view.reads[1]]].forEach((row, i) => drawAttempts(g, view, ctx, i, row));
    hideWordsFrom(g, from);
    drawKey(ctx, keyTop(view, ctx));
    paragraph(ctx.svg, "source", view.source, { x: 0, y: sourceTop(view, ctx), width: ctx.width, className: "fl-soft" });
  },

  // The last signal, start or change of role up to the cursor, as a sentence.
  tick(view, ctx) {
    const last = view.events.findLastIndex((t) => t <= ctx.time + 1e-9);
    const x = ctx.narrow ? 0 : LEFT;
    paragraph(ctx.svg, "now", view.log[last], { x, y: bottomOf(view, ctx) + 18, width: ctx.width - x, className: "fl-answer" });
  },
};

// The picture of a run of etcd: a lane for each member above, the client's attempts below, on one time bar.

import { drawShape } from "../kit/_cluster/view.js";
import { cover, hideWordsFrom, inLines, mark, marks, paragraph, round, shapes, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LEFT = 172;
const LANE = { top: 20, height: 60, bar: 44 };
const ROW = { gap: 52, height: 44, narrow: 58 };

const rowsTop = (view) => LANE.top + view.members.length * LANE.height + ROW.gap - 18;
const rowHeight = (ctx) => (ctx.narrow ? ROW.narrow : ROW.height);
// Only the question about losing the quorum involves reads.
const rowCount = (ctx) => (ctx.simple && ctx.params.part !== "most" ? 1 : 3);
const bottomOf = (view, ctx) => rowsTop(view) + rowCount(ctx) * rowHeight(ctx);
const within = (view, t) => t >= view.from_s - 1e-9 && t <= view.to_s + 1e-9;

// ---- the members

function drawLane(parent, view, ctx, member, index) {
  const { x, words, say } = ctx;
  const y = LANE.top + index * LANE.height;
  const g = mark(parent, "g", member.name);
  mark(g, "text", "name", { x: ctx.narrow ? 0 : 52, y: y + 27, class: "fl-node-title" }, member.name);
  // From the leader's crash on, a follower is only waiting for its election timeout.
  const [[killed]] = view.outages;
  const split = ([from, to, role, term]) => (role === "follower" && from < killed && killed < to ? [[from, killed, role, term], [killed, to, "waiting", term]] : [[from, to, role, term]]);
  const stretches = member.stretches.flatMap(split).filter(([from, to]) => to > view.from_s && from < view.to_s);
  marks(g, "stretches", stretches, (s) => s[0], (one, [from, to, role, term]) => {
    const [left, right] = [Math.max(x(from), x.range[0]), Math.min(x(to), x.range[1])];
    const kind = role === "pre-candidate" ? "candidate" : role;
    const down = kind === "down";
    mark(one, "rect", "bar", { x: round(left), y, width: round(Math.max(0, right - left - 2)), height: LANE.bar, rx: 8, class: `fl-etcd-${kind}` });
    const name = words.roles[role].split(",")[0];
    const texts = down || ctx.simple ? [name, role === "waiting" ? words.timeout : ""] : [say(words.roles[role], { n: term }), name, String(term)];
    const inset = down ? 24 : 10;
    const seen = ctx.revealed ? right : Math.min(right, x(view.covered_s) - 8);  // the rest is under the lid
    const text = texts.find((t) => widthOf(t, 700, 13) + inset + 4 <= seen - left) ?? "";
    mark(one, "text", "word", { x: round(left + inset), y: y + 27, class: `fl-node-title fl-etcd-word-${kind}` }, text);
  });
  const signs = (name, times, shape, dy, r) => {
    const points = times.filter((t) => within(view, t)).map((t) => [x(t) + (name === "kill" ? 9 : 0), y + dy]);
    mark(g, "path", name, { d: shapes(shape, points, r), class: `fl-etcd-${name}` });
  };
  signs("candidacy", ctx.simple ? [] : member.candidacies.map((c) => c[0]), "diamond", -7, 5);
  signs("kill", member.kills, "cross", LANE.bar / 2, 6);
}

// ---- the client: what was answered is a dot where the answer came; what was not, a line from the request to where it was given up,
// and a cross, in a ring if it was carried out all the same

function drawAttempts(parent, view, ctx, index, [key, attempts]) {
  const { x, words } = ctx;
  const y = rowsTop(view) + (index + 1) * rowHeight(ctx) - 28;
  const display = index < rowCount(ctx) ? null : "none";
  const g = mark(parent, "g", key, { display });
  mark(g, "path", "line", { d: `M${x.range[0]} ${y}H${x.range[1]}`, class: "fl-tick" });
  const shown = attempts.filter(([at, end]) => within(view, at) && within(view, end));
  const points = (those) => those.map(([, end]) => [x(end), y]);
  const lost = shown.filter((a) => !a[2]);
  const counted = !ctx.simple || ctx.params.part === "whole";  // elsewhere, it would give away that scenario's answer
  const applied = lost.filter((a) => counted && a[3]);
  mark(g, "path", "waited", { d: lost.map(([at, end]) => `M${round(x(at) + 2)} ${y}H${round(x(end))}`).join(""), class: "fl-etcd-waited" });
  mark(g, "path", "ring", { d: shapes("dot", points(applied), 8), class: "fl-etcd-ring", "data-spot": "applied" });
  mark(g, "path", "lost", { d: shapes("cross", points(lost), 4), class: "fl-shape-failed" });
  mark(g, "path", "ok", { d: shapes("dot", points(shown.filter((a) => a[2])), ctx.narrow || ctx.params.part !== "one" ? 3.5 : 6), class: "fl-shape-ok" });
  const counts = [[counted ? words.failed : words.unanswered, lost.length], [words.applied, applied.length]];
  const label = counts.filter(([, n]) => n).map(([text, n]) => ctx.say(text, { n })).join(" · ");
  const left = Math.min(x(lost[0]?.[0] ?? 0), ctx.width - widthOf(label));
  mark(ctx.svg, "text", `${key}-counts`, { x: round(left), y: y + 25, display, class: "fl-answer" }, label);
  // Over the lid, which would cut off a name that's above its row.
  mark(ctx.svg, "text", key, { x: 0, y: ctx.narrow ? y - 12 : y + 4, display, class: "fl-node-title" }, words[key]);
}

function drawGaps(parent, view, ctx) {
  const top = rowsTop(view);
  const shown = view.outages.filter(([from, to]) => within(view, from) && within(view, to));
  marks(parent, "gaps", shown, (o) => o[0], (g, [from, to]) => {
    const [left, right] = [round(ctx.x(from)), round(ctx.x(to))];
    mark(g, "path", "bracket", { d: `M${left} ${top + 3}v-8H${right}v8`, class: "fl-etcd-bracket" });
    const n = ctx.number(to - from, 2, true);
    const text = ctx.say(ctx.words.gap, { n });
    const crowded = ctx.narrow && shown.length > 1 && widthOf(text, 600) > right - left;
    mark(g, "text", "length", { x: round((left + right) / 2), y: top - 14, "text-anchor": "middle", class: "fl-big fl-wrong", display: ctx.step && ctx.time < to ? "none" : null }, crowded ? `${n} ${ctx.spec.labels.seconds}` : text);
  });
}

const sourceTop = (view, ctx) => bottomOf(view, ctx) + 24;

export const picture = {
  height: (width, view, ctx) => sourceTop(view, ctx) + (ctx.simple ? 0 : 17 * inLines(view.source, width).length) - 10,
  left: (_width, ctx) => (ctx.narrow ? 50 : LEFT),
  cursor: (view, ctx) => [LANE.top - 12, bottomOf(view, ctx)],

  // A part of the run begins later than at 0.
  timeline: (panel) => Object.defineProperty(secondsOf(panel), "start", { get: () => panel.view.from_s }),

  draw(view, ctx) {
    const { x } = ctx;
    const g = mark(ctx.svg, "g", "run");
    const from = Math.max(x.range[0], x(view.covered_s) - 8);
    cover(ctx, { x: from, y: 0, width: x.range[1] - from + 8, height: bottomOf(view, ctx) + 2 });
    view.members.forEach((member, i) => drawLane(g, view, ctx, member, i));
    [["writes", view.writes], ["linearizable", view.reads[0]], ["serializable", view.reads[1]]].forEach((row, i) => drawAttempts(g, view, ctx, i, row));
    hideWordsFrom(g, from);
    paragraph(ctx.svg, "source", ctx.simple ? "" : view.source, { x: 0, y: sourceTop(view, ctx), width: ctx.width, className: "fl-soft" });
  },

  tick(view, ctx) {
    drawGaps(mark(ctx.svg, "g", "gaps", { class: "fl-answer" }), view, ctx);
    const time = ctx.revealed ? ctx.time : view.from_s;
    marks(ctx.svg, "nodes", ctx.narrow ? [] : view.members, ({ name }) => name, (g, { name, stretches }, i) => {
      const role = stretches.findLast(([from]) => from <= time + 1e-9)?.[2];
      const node = mark(g, "g", "node", { transform: `translate(24 ${LANE.top + i * LANE.height + LANE.bar / 2})`, "data-spot": name });
      drawShape(node, { hue: 1, lead: role === "leader", down: role === "down" }, 18);
    });
  },
};

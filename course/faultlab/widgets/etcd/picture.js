// Draws a recorded etcd run: the cluster at the cursor (`view.members`), above a timeline of its leaders and the client's
// requests (`view.writes` and `view.reads`).

import { callout } from "../kit/callout.js";
import { clusterView, drawLoss } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, firstFit, footnote, markIf, measure, moveTo, shownTime, textAt } from "../kit/shorthands.js";
import { axisX, clamp, inLines, mark, marks, round, setAttributes, shapes } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const CLUSTER_PX = 228;
const TRACK = { y: -12, height: 24, rx: 6 };  // centered on its row

// Only the question about losing the quorum involves reads.
const shownRows = (ctx) => (ctx.simple && ctx.params.part !== "most" ? ["writes"] : ["writes", "linearizable", "serializable"]);
const rowY = (index, ctx) => CLUSTER_PX + (ctx.narrow ? 106 + 52 * index : 80 + 28 * index);
const namesWidth = (ctx) => Math.max(ctx.simple ? 0 : 172, ...shownRows(ctx).map((row) => measure.title(ctx.words[row]) + 32));
const timelineBottom = (ctx) => rowY(shownRows(ctx).length - 1, ctx) + 70;
// Until the prediction, time stops just short of the kill at `covered_s`. The epsilon absorbs rounding in the cursor.
const currentTime = (view, ctx) => shownTime(ctx, view.covered_s - 1e-3) + 1e-9;

function clusterScene(view, ctx) {
  const now = currentTime(view, ctx);
  const inset = ctx.narrow ? 0.13 : 0.24;
  const places = [[0.5, 0.19], [inset, 0.66], [1 - inset, 0.66]];
  const withRole = (role) => view.members.find(({ stretches }) => stretches.findLast(([start]) => start <= now)?.[2] === role)?.name;
  const leader = withRole("leader");
  const nodes = view.members.map(({ name, stretches, candidacies }, i) => {
    const [, , role, term] = stretches.findLast(([start]) => start <= now) ?? stretches[0];
    const note = ctx.say(ctx.words.roles[role], { n: term });
    const lead = role === "leader";
    // The log shows only the timers that fired, so the others get no ring.
    const timerFires = ctx.params.part === "one" && candidacies.find(([at]) => at > view.covered_s && at < view.outages[0][1])?.[0];
    const timer = now > view.covered_s && now < timerFires ? (timerFires - now) / (timerFires - view.covered_s) : undefined;
    const roleNote = ctx.simple ? note.split(",")[0] : note;
    const label = { title: name, note: timer ? ctx.words.timer : roleNote };
    return { name, ...label, place: places[i], above: false, hue: 1, lead, crown: lead, down: role === "down", timer };
  });
  const peers = nodes.filter(({ name, down }) => !down && name !== leader);
  // A lone follower must have cast the deciding vote.
  if (leader && peers.length === 1 && ctx.step?.vote && !ctx.step.final) {
    return { nodes, messages: [{ from: peers[0].name, to: leader, share: 1, hue: "ok", text: ctx.words.vote }] };
  }
  const from = leader ?? withRole("candidate");
  const text = leader ? ctx.words.heartbeats : ctx.words.request;
  return { nodes, messages: peers.map(({ name }) => ({ from, to: name, share: 1, hue: 1, text })) };
}

function drawTrack(g, name, y, ctx) {
  const [left, right] = ctx.x.range;
  moveTo(g, 0, y);
  drawRect(g, "track", { x: left, width: right - left, ...TRACK }, "fl-etcd-track");
  textAt(g, "name", [16, ctx.narrow ? -21 : 5], name, "fl-node-title");
}

// Draws the part of a span that has happened, with the first of `texts` that fits.
function drawSpan(g, [from, to], texts, hue, view, ctx) {
  const left = ctx.x(clamp(from, view.from_s, view.to_s));
  const width = Math.max(0, ctx.x(Math.min(to, currentTime(view, ctx), view.to_s)) - left - 3);
  setAttributes(g, { class: `fl-etcd-span fl-hue-${hue}` });
  drawRect(g, "bar", { x: round(left), width: round(width), ...TRACK });
  centered(g, "word", [round(left + width / 2), 5], firstFit(texts, width - 6, measure.big), "fl-big");
}

function drawLeaders(g, view, ctx) {
  const terms = view.members.flatMap(({ name, stretches }) => stretches.filter(([, , role]) => role === "leader").map(([from, to]) => ({ name, from, to })));
  drawTrack(g, ctx.words.leader, CLUSTER_PX + 48, ctx);
  marks(g, "terms", terms.sort((a, b) => a.from - b.from), ({ from }) => from, (group, { name, from, to }, i) => {
    const gapEnd = Math.min(terms[i + 1]?.from ?? to, currentTime(view, ctx));
    const n = ctx.number(gapEnd - to, 2, true);
    drawSpan(mark(group, "g", "led"), [from, to], [name], 1, view, ctx);
    drawSpan(mark(group, "g", "none"), [to, gapEnd], [ctx.say(ctx.words.nobody, { n }), `${n} ${ctx.spec.labels.seconds}`], "failed", view, ctx);
  });
  const [at, text] = ctx.step?.vote?.[0] <= currentTime(view, ctx) ? ctx.step.vote : [];
  callout(ctx, g, "says", text, { x: ctx.x(at) - 1, y: -14, tone: "ok" });
}

// A response is a dot, and a timeout is a cross, in a ring if the write was applied anyway.
function drawAttempts(g, attempts, view, ctx) {
  const finished = attempts.filter(([at, end]) => at >= view.from_s && end <= currentTime(view, ctx));
  const points = (predicate) => finished.filter(predicate).map(([at, end, ok]) => [ctx.x(ok ? end : (at + end) / 2), 0]);
  const size = ctx.narrow || ctx.params.part !== "one" ? 3.5 : 7;
  const showsRings = !ctx.simple || ctx.params.part === "whole";  // elsewhere, it would give away that scenario's answer
  drawPath(g, "ring", shapes("dot", points(([, , ok, applied]) => showsRings && !ok && applied), size + 6), "fl-etcd-ring");
  marks(g, "lost", points(([, , ok]) => !ok), String, (group, [x]) => drawLoss(group, "loss", x, 0, size + 2.5));
  drawPath(g, "ok", shapes("dot", points(([, , ok]) => ok), size * 0.8), "fl-shape-ok");
}

const cluster = clusterView(clusterScene, { height: CLUSTER_PX, narrowHeight: CLUSTER_PX });

export const picture = {
  height: (width, view, ctx) => timelineBottom(ctx) + (ctx.simple ? 2 : 6 + 17 * inLines(view.source, width).length),
  left: (_width, ctx) => (ctx.narrow ? 16 : namesWidth(ctx)),
  right: 16,
  cursor: (_view, ctx) => [ctx.simple ? timelineBottom(ctx) : CLUSTER_PX, timelineBottom(ctx)],
  // An excerpt of the run doesn't start at 0.
  timeline: (panel) => Object.defineProperty(secondsOf(panel), "start", { get: () => panel.view.from_s }),
  tick(view, ctx) {
    const { svg, x, words, simple } = ctx;
    cluster.tick(view, ctx);
    drawLeaders(mark(svg, "g", "leaders"), view, ctx);
    marks(svg, "rows", shownRows(ctx), String, (g, row, i) => {
      drawTrack(g, words[row], rowY(i, ctx), ctx);
      drawAttempts(g, [view.writes, ...view.reads][i], view, ctx);
    });
    const gaps = view.outages.filter(([from, end]) => from >= view.from_s && end <= currentTime(view, ctx));
    const values = (ctx.revealed ? [0, 0.5, 1, 1.5] : [0]).map((s) => view.covered_s + s).filter((at) => at < view.to_s);
    const format = (at) => (at > view.covered_s ? `${ctx.number(at - view.covered_s, 1)} ${ctx.spec.labels.seconds}` : "0");
    markIf(svg, "axis", simple && ctx.params.part === "one", (g) => axisX(g, "axis", x, { y: timelineBottom(ctx) - 54, values, format }));
    marks(svg, "gaps", gaps, String, (g, [from, to]) => {
      const n = ctx.number(to - from, 2, true);
      const text = ctx.params.part === "whole" ? `${n} ${ctx.spec.labels.seconds}` : ctx.say(words.gap, { n });
      drawPath(g, "bracket", `M${round(x(from))} ${timelineBottom(ctx) - 60}v6H${round(x(to))}v-6`, "fl-shape-failed");
      const center = ctx.narrow && ctx.params.part !== "whole" ? ctx.width / 2 : x((from + to) / 2);
      const size = ctx.params.part === "whole" ? "fl-big" : "fl-huge";
      centered(g, "length", [round(center), timelineBottom(ctx) - 6], text, `fl-wrong ${size}`);
    });
    footnote(ctx, "source", simple ? "" : view.source, timelineBottom(ctx) + 18);
  },
};

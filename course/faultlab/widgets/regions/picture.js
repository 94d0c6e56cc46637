// The success rate during a region outage. It opens with the designs that the question is about.

import { clusterView } from "../kit/_cluster/view.js";
import { axisY, clamp, cover, draggable, line, mark, marks, round, scale, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE_PX = 180;
const SCENE_PX = 130;
const MOST = 120;  // %
const GRIP = 30;
const FEATURED = { later: "sheds", short: "ttl_min", times: "decide_min", help: "start_min" };

const isSingle = (ctx) => ctx.simple && ["later", "short"].includes(ctx.asked());

// The time bar counts in minutes.
function timeline(panel) {
  const { ctx } = panel;
  const { words } = ctx;
  return Object.assign(secondsOf(panel), {
    unit: words.min,
    clock: () => ctx.say(words.clock, { n: ctx.number(panel.time, 1, true) }),
    speeds: () => [1, 3, 10].map((n) => [`${ctx.number(60 * n)}×`, n]),
  });
}

const scene = clusterView(({ designs: [, active], step }, { words, say, time, revealed }) => {
  const now = Math.round(time / step);
  const moved = revealed ? Math.round(active.reached[now]) : 50;
  const load = Math.round(100 * moved / active.capacity[revealed ? now : 0]);
  const region = (n, x) => ({ title: say(words.region, { n }), note: say(words.load, { n: load }), place: [x, 0.3], above: false, hue: load > 100 ? "failed" : 1 });
  const traffic = (to, n, lost) => ({ from: "clients", to, share: 1, text: say(words.percent, { n }), lost, hue: lost ? "failed" : 1 });
  const clients = { name: "clients", shape: "client", title: words.clients, place: [0.5, 0.3], above: false };
  return {
    nodes: [{ name: "down", ...region(1, 0.14), ...(revealed && { down: true, note: "" }) }, clients, { name: "up", ...region(2, 0.86) }],
    messages: [traffic("down", 100 - moved, revealed), traffic("up", moved, false)],
  };
}, { height: SCENE_PX, narrowHeight: SCENE_PX });

function drawDesign(g, design, i, ctx) {
  const { x, words, say, number, time, view: { step } } = ctx;
  const [start, end] = x.range;
  const [top, bottom] = isSingle(ctx) ? [SCENE_PX, 2 * LANE_PX - 8] : [i * LANE_PX + 22, (i + 1) * LANE_PX - 14];
  const y = scale(0, MOST, bottom, top);
  const curve = (shares) => shares.slice(0, Math.round(x.domain[1] / step) + 1).map((share, n) => [x(n * step), y(share)]);
  const area = { x: start, y: y(100), width: end - start, height: bottom - y(100) };
  mark(g, "text", "name", { y: top - 6, class: "fl-big" }, isSingle(ctx) ? "" : design.name);
  axisY(g, "y", y, { x: start, values: [0, 50, 100], format: (n) => say(words.percent, { n }) });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const label = (key, text, at, level, look) => mark(answer, "text", key, { x: clamp(at, start, end - widthOf(text, 600, 15)), y: level, class: look, "data-spot": `${key}-${i}` }, text);
  mark(answer, "rect", "missed", { ...area, class: "fl-regions-missed" });
  mark(answer, "path", "served", { d: `${line([[start, bottom], ...curve(design.served), [end, bottom]])}z`, class: "fl-regions-answered" });
  mark(answer, "path", "capacity", { d: ctx.simple ? "" : line(curve(design.capacity)), class: "fl-regions-capacity" });
  label("lost", isSingle(ctx) ? `✗ ${words.missed}` : say(words.lost, { n: number(design.missed, 1) }), start + 6, y(100) - 8, "fl-strong fl-wrong");
  label("answered", `✓ ${words.answered}`, end, bottom - 8, "fl-strong");
  label("servers", design.scaled && !ctx.narrow && ctx.simple ? `← ${words.servers}` : "", x(design.scaled) + 4, y(100) + 16, null);
  const share = design.served[Math.round(time / step)];
  const current = say(words.now, { share: number(share), n: number(time, 1) });
  label("current", ctx.simple ? "" : current, end, top - 6, null);
  // The readout goes last, so that the veil over the future doesn't hide it.
  const readout = marks(ctx.svg, "now", isSingle(ctx) && ctx.revealed ? [current] : [], () => "now", (point, text) => {
    mark(point, "circle", "dot", { cx: x(time), cy: y(share), r: 6, fill: "var(--fl-text)" });
    mark(point, "text", "share", { x: clamp(x(time) - 16, start + 4, end - widthOf(text, 600, 15)), y: y(clamp(share, 30, 88)) + 24, class: "fl-big fl-halo" }, text);
  });
  if (readout.nextSibling) ctx.svg.append(readout);
  if (!ctx.simple) drawCapacity(g, ctx, design.name, y);
  cover(ctx, { ...area, parent: g });
}

// What the region that is left can carry is dragged up and down. It would answer some questions, and comes with the answer.
function drawCapacity(parent, ctx, name, y) {
  const { words, params } = ctx;
  const { min, max, step } = ctx.spec.controls.find((control) => control.name === "ready_percent");
  const value = params.ready_percent;
  const at = [round(ctx.x(0) + GRIP), round(y(value))];
  mark(parent, "text", "carries-text", { x: at[0] + 22, y: Math.max(at[1], y(100)) + 18, class: "fl-strong fl-halo fl-answer" }, ctx.say(words.carries, { n: value }));
  const knob = mark(parent, "g", "carries", { transform: `translate(${at})` });
  knob.flClass = "fl-handle fl-answer fl-regions-knob";
  mark(knob, "rect", "target", { x: -20, y: -12, width: 40, height: 24, class: "fl-target" });
  mark(knob, "rect", "grip", { x: -16, y: -4, width: 32, height: 8, rx: 4, class: "fl-grip" });
  draggable(knob, {
    label: ctx.say(words.carry, { name }), value, min, max, step, text: ctx.say(words.percent, { n: value }),
    at: (_px, py) => y.invert(py), set: (wanted) => { ctx.set("ready_percent", wanted); ctx.redraw(); },
  });
}

export const picture = {
  height: 2 * LANE_PX,
  left: (_width, { narrow, simple }) => (narrow || simple ? 48 : 110),
  timeline,
  cursor: (_view, ctx) => [isSingle(ctx) ? SCENE_PX + 34 : 46, 2 * LANE_PX - 6],

  prepare(view, ctx) {
    view.guide = view.guides[ctx.asked()];
    view.featured = FEATURED[ctx.asked()];
    view.time_end_s = ctx.spec.time.end_s / (isSingle(ctx) ? 2 : 1);
  },

  tick(view, ctx) {
    const designs = ctx.simple && ctx.asked() === "help" ? view.cures : view.designs;
    marks(ctx.svg, "scene", isSingle(ctx) ? [scene] : [], () => "scene", (svg) => scene.tick(view, { ...ctx, svg }));
    marks(ctx.svg, "designs", designs.slice(isSingle(ctx) ? 1 : 0), (_design, i) => `${i} ${ctx.simple}`, (g, design, i) => drawDesign(g, design, i, ctx));
  },
};

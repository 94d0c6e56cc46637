// Two designs lose a region, on one clock: what is answered as an area, what comes and what can be carried as lines.

import { axisY, cover, draggable, hatch, legend, line, mark, marks, round, scale, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";

const LANE = { top: 28, height: 146, step: 184 };
const BEFORE = 12;  // px: a little of the time before the loss
const MOST = 125;  // %
const GRIP = 30;

// On a phone, the running totals take two lines between a design's name and its chart.
const totalsHeight = ({ narrow }) => (narrow ? 32 : 0);
const laneTop = (i, ctx) => LANE.top + i * LANE.step + (i + 1) * totalsHeight(ctx);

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

function drawDesign(g, design, ctx, name, top) {
  const { x, words } = ctx;
  const [start, end] = x.range;
  const y = scale(0, MOST, top + LANE.height, top);
  const step = ctx.view.step;
  const curve = (shares) => shares.map((share, i) => [x(i * step), y(share)]);
  mark(g, "text", "name", { x: 0, y: top - 10 - totalsHeight(ctx), class: "fl-strong" }, name);
  axisY(g, "y", y, { x: start - BEFORE, values: [0, 50, 100], format: (n) => ctx.say(words.percent, { n }), grid: end - start + BEFORE });
  mark(g, "rect", "before", { x: start - BEFORE, y: y(100), width: BEFORE, height: y(0) - y(100), class: "fl-regions-answered" });
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  mark(answer, "rect", "missed", { x: start, y: y(100), width: end - start, height: y(0) - y(100), fill: hatch(ctx, "missed"), class: "fl-regions-missed" });
  mark(answer, "path", "answered", { d: `${line([[start, y(0)], ...curve(design.served), [end, y(0)]])}z`, class: "fl-regions-answered" });
  mark(answer, "path", "reached", { d: line(curve(design.reached)), class: "fl-regions-reached" });
  mark(answer, "path", "capacity", { d: line(curve(design.capacity)), class: "fl-regions-capacity" });
  drawMoment(answer, "follow", x(design.back), y(0) - 8, [y(MOST), y(0)], words.follow, end);
  drawMoment(answer, "servers", x(design.scaled), y(MOST) + 12, [y(MOST), y(100)], design.scaled ? words.servers : "", end);
  drawCapacity(g, ctx, name, y);
}

function drawMoment(parent, key, at, y, [from, to], text, end) {
  const before = at + 8 + widthOf(text) > end;
  mark(parent, "path", `${key}-line`, { d: text ? `M${round(at)} ${round(from)}V${round(to)}` : "", class: "fl-regions-moment" });
  mark(parent, "text", key, { x: round(at) + (before ? -6 : 6), y: round(y), "text-anchor": before ? "end" : "start", class: "fl-halo" }, text);
}

// What the region that is left can carry is dragged up and down. It would answer some questions, and comes with the answer.
function drawCapacity(parent, ctx, name, y) {
  const { words, params } = ctx;
  const { min, max, step } = ctx.spec.controls.find((control) => control.name === "ready_percent");
  const value = params.ready_percent;
  const at = [round(ctx.x(0) + GRIP), round(y(value))];
  mark(parent, "text", "carries-text", { x: at[0] + 22, y: at[1] + 18, class: "fl-strong fl-halo fl-answer" }, ctx.say(words.carries, { n: value }));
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
  height: (_width, _view, ctx) => laneTop(1, ctx) + LANE.height + 50,
  left: (_width, { narrow }) => (narrow ? 56 : 110),
  timeline,
  cursor: (_view, ctx) => [laneTop(0, ctx), laneTop(1, ctx) + LANE.height],

  draw(view, ctx) {
    const { svg, words, width, x } = ctx;
    const [start, end] = x.range;
    marks(svg, "designs", view.designs, (_design, i) => i, (g, design, i) => drawDesign(g, design, ctx, words.names[i], laneTop(i, ctx)));
    const looks = [["fl-regions-answered", words.answered], ["fl-regions-missed", words.missed, hatch(ctx, "missed")],
      ["fl-regions-key-reached", words.reached], ["fl-regions-key-capacity", words.capacity]];
    ctx.grow(legend(svg, "legend", looks, { y: laneTop(1, ctx) + LANE.height + 10, width }));
    view.designs.forEach((_design, i) => cover(ctx, { x: start + 1, y: laneTop(i, ctx), width: end - start - 2, height: LANE.height - 2, key: `cover${i}` }));
  },

  tick(view, ctx) {
    const { svg, words } = ctx;
    const at = Math.floor(ctx.time / view.step + 1e-9);
    marks(svg, "now", view.designs, (_design, i) => i, (g, { served }, i) => {
      const missed = served.slice(0, at).reduce((sum, share) => sum + (1 - share / 100) * view.step, 0);
      const text = ctx.say(words.now, { share: ctx.number(served[at]), n: ctx.number(missed, 1, true) });
      const [x, y, anchor] = ctx.narrow ? [0, laneTop(i, ctx) - 25, "start"] : [ctx.x.range[1], laneTop(i, ctx) - 10, "end"];
      marks(g, "lines", ctx.narrow ? text.replace(", ", ",\n").split("\n") : [text], (_line, n) => n, (row, part, n) =>
        mark(row, "text", "line", { x, y: y + 16 * n, "text-anchor": anchor, class: "fl-halo fl-answer" }, part));
    });
  },
};

// The picture of N, W and R: the ring with the write set and the read set as arcs around it, and beside it how old reads are.

import { axisX, axisY, cover, fitting, inLines, line, makePressable, mark, marks, paragraph, round, scale, SHAPES } from "../kit/drawing.js";

const RING = { node: 18, write: 31, read: 42, radius: 80, x: 142, y: 136 };
const LEGEND_Y = 286;
const CHART = { left: 330, right: 14, top: 30, bottom: 206, keys: 262 };
const CALLS = { y: 366, shown: 4, row: 17 };
// On a phone, the ring, the chart, and the calls are stacked. `chart` and `calls` are how far those two move down.
const NARROW = { ring: 284, left: 44, chart: 356, calls: 324 };
const leftOf = (ctx) => (ctx.narrow ? NARROW.left : CHART.left);
const moved = (ctx, x, y) => ({ transform: ctx.narrow ? `translate(${round(x)} ${y})` : null });

// ---- what can be done next, at the node that is chosen in the ring (the browser alone knows which)

function actions(view, ctx) {
  const { words, say } = ctx;
  const node = view.nodes.find((one) => one.name === ctx.chosen) ?? view.nodes[0];
  const at = node.name;
  const button = (doing, text) => ({ key: doing, text, label: `${at}: ${text}`, disabled: view.full, act: () => ctx.add({ do: doing, at }) });
  return [
    { key: "node", title: say(words.at, { at }) },
    { key: "do", buttons: [button("write", words.write), button("read", words.read), button(node.down ? "up" : "down", node.down ? words.up : words.down)] },
    { key: "time", buttons: [{ ...button("wait", words.wait), label: words.wait }] },
  ];
}

// ---- the ring

const angleOf = (i, of) => -Math.PI / 2 + (i * 2 * Math.PI) / of;
const polar = ({ x, y }, r, angle) => [round(x + r * Math.cos(angle)), round(y + r * Math.sin(angle))];

// The sectors of the nodes in a set, as arcs; sectors side by side run together.
function arcs(names, r, nodes) {
  const half = Math.PI / nodes.length;
  return nodes.map((node, i) => {
    if (!names.has(node.name)) return "";
    const joined = (k) => names.has(nodes[(i + k + nodes.length) % nodes.length].name);
    const middle = angleOf(i, nodes.length);
    const from = polar(RING, r, middle - half * (joined(-1) ? 1 : 0.82));
    const to = polar(RING, r, middle + half * (joined(1) ? 1 : 0.82));
    return `M${from}A${r} ${r} 0 0 1 ${to}`;
  }).join("");
}

function drawRing(view, ctx) {
  const { words } = ctx;
  const group = mark(ctx.svg, "g", "ring", moved(ctx, (ctx.width - NARROW.ring) / 2, 0));
  const { nodes } = view;
  mark(group, "circle", "round", { cx: RING.x, cy: RING.y, r: RING.radius, class: "fl-quorum-ring" });
  const answer = mark(group, "g", "sets", { class: "fl-answer" });
  const set = (key) => new Set(nodes.filter((node) => node[key]).map((node) => node.name));
  mark(answer, "path", "write", { d: arcs(set("in_write"), RING.radius + RING.write, nodes), class: "fl-quorum-write" });
  mark(answer, "path", "read", { d: arcs(set("in_read"), RING.radius + RING.read, nodes), class: "fl-quorum-read" });
  marks(group, "nodes", nodes, (node) => node.name, (g, node, i) => drawNode(g, node, i, { view, ctx }));
  const legend = mark(group, "g", "legend", { class: "fl-answer" });
  const y = LEGEND_Y;
  mark(legend, "path", "w", { d: `M4 ${y - 4}h26`, class: "fl-quorum-write" });
  mark(legend, "text", "wt", { x: 36, y }, `${words.write_set} (W = ${view.w})`);
  mark(legend, "path", "r", { d: `M4 ${y + 16}h26`, class: "fl-quorum-read" });
  mark(legend, "text", "rt", { x: 36, y: y + 20 }, `${words.read_set} (R = ${view.r})`);
  mark(legend, "path", "b", { d: SHAPES.diamond(17, y + 36, 8), class: "fl-quorum-both" });
  mark(legend, "text", "bt", { x: 36, y: y + 40 }, `${words.both}: ${view.overlap.join(", ") || "∅"}`);
  const hints = nodes.some((node) => node.hints.length);
  mark(legend, "text", "h", { x: 17, y: y + 60, "text-anchor": "middle", class: "fl-strong" }, hints ? "✉" : "");
  mark(legend, "text", "ht", { x: 36, y: y + 60 }, hints ? words.a_hint : "");
}

function drawNode(g, node, i, { view, ctx }) {
  const { words, say } = ctx;
  const angle = angleOf(i, view.nodes.length);
  const [x, y] = polar(RING, RING.radius, angle);
  const now = ctx.chosen ?? view.nodes[0].name;
  const what = [node.place ? say(words.replica, { n: node.place }) : words.other, ...(node.down ? [words.is_down] : [])];
  const press = mark(g, "g", "press");
  const both = node.in_write && node.in_read && ctx.revealed;
  const r = RING.node;
  mark(press, "path", "shape", { d: both ? SHAPES.diamond(x, y, r + 6) : SHAPES.dot(x, y, r), class: `fl-quorum-node ${node.place ? "" : "fl-quorum-spare"} ${both ? "fl-quorum-both" : ""} ${node.name === now ? "fl-quorum-now" : ""}` });
  mark(press, "path", "down", { d: node.down ? SHAPES.cross(x, y, r - 3) : "", class: "fl-quorum-down" });
  mark(press, "text", "name", { x, y: y + 5, "text-anchor": "middle", class: "fl-big fl-halo" }, node.name);
  press.flClass = "fl-quorum-pick";
  makePressable(press, "fl-press", say(words.node, { name: node.name, what: what.join(", ") }), () => {
    ctx.chosen = node.name;
    ctx.redraw();
  }, { pressed: node.name === now });
  drawHeld(g, node, angle, { ctx });
}

// What a node holds stands inside the ring; for whom it keeps a hint, outside of the sets.
function drawHeld(g, node, angle, { ctx }) {
  const answer = mark(g, "g", "held", { class: "fl-answer" });
  const [x, y] = polar(RING, RING.radius - RING.node - 14, angle);
  mark(answer, "text", "value", { x, y: y + 4, "text-anchor": "middle", class: node.value === null ? "fl-soft" : "fl-strong" }, node.value === null ? "–" : `=${node.value}`);
  const [hx, hy] = polar(RING, RING.radius + RING.read + 12, angle);
  const side = Math.cos(angle);
  const anchor = Math.abs(side) < 0.3 ? "middle" : side > 0 ? "start" : "end";
  const text = node.hints.length ? `✉ ${node.hints.join(", ")}` : "";
  mark(answer, "text", "hint", { x: hx, y: hy + 4, "text-anchor": anchor, class: "fl-strong" }, text);
  mark(answer, "title", "title", {}, node.hints.length ? ctx.say(ctx.words.hint, { names: node.hints.join(", ") }) : "");
}

// ---- how old reads are

function drawChart(view, ctx) {
  const { chart } = view;
  const [left, right] = [leftOf(ctx), ctx.width - CHART.right];
  const group = mark(ctx.svg, "g", "chart", moved(ctx, 0, NARROW.chart));
  const x = scale(0, chart.end_ms, left, right);
  const y = scale(0, 1, CHART.bottom, CHART.top);
  axisX(group, "x", x, { y: CHART.bottom, label: ctx.words.after });
  axisY(group, "y", y, { x: left, label: ctx.words.fresh, values: [0, 0.25, 0.5, 0.75, 1], format: (v) => `${ctx.number(v * 100)}%`, grid: right - left });
  const answer = mark(group, "g", "answer", { class: "fl-answer" });
  mark(answer, "path", "bound", { d: line([[left, y(chart.bound)], [right, y(chart.bound)]]), class: "fl-quorum-bound" });
  mark(answer, "path", "wars", { d: line(chart.curve.map(([t, share]) => [x(t), y(share)])), class: "fl-quorum-wars" });
  mark(answer, "path", "now", { d: `M${round(x(ctx.params.t))} ${CHART.top}V${CHART.bottom}`, class: "fl-quorum-cursor" });
  const here = round(x(chart.t_ms));
  const [low, high] = [round(y(chart.low)), round(y(chart.high))];
  mark(answer, "path", "range", { d: `M${here} ${low}V${high}M${here - 5} ${low}h10M${here - 5} ${high}h10`, class: "fl-quorum-range" });
  mark(answer, "path", "point", { d: SHAPES.dot(here, y(chart.fresh), 5), class: "fl-quorum-point" });
  const keys = [["measured", "fl-quorum-point", chart.fresh], ["wars", "fl-quorum-wars", chart.wars], ["bound", "fl-quorum-bound", chart.bound]];
  marks(answer, "keys", keys, ([key]) => key, (g, [key, look, share], i) => {
    const down = CHART.keys + i * 19;
    mark(g, "path", "sign", { d: key === "measured" ? SHAPES.dot(left + 10, down - 4, 5) : `M${left - 4} ${down - 4}h28`, class: look });
    mark(g, "text", "text", { x: left + 32, y: down }, `${ctx.words[key]}: ${ctx.number(share * 100)}%`);
  });
  cover(ctx, { parent: group, x: left + 2, y: CHART.top, width: right - left, height: CHART.bottom - CHART.top - 2 });
}

// ---- the latest calls, and what the checker says of all

function drawCalls(view, ctx) {
  const { words, width } = ctx;
  const group = mark(ctx.svg, "g", "calls", { class: "fl-answer", ...moved(ctx, 0, NARROW.calls) });
  const [sentence, look] = {
    ok: [words.is_linearizable, "fl-good"], violated: [words.not_linearizable, "fl-wrong"], unknown: [words.not_told, "fl-soft"],
  }[view.linearizable];
  const shown = view.calls.slice(-CALLS.shown);
  const title = shown.length < view.calls.length ? `${words.calls}: ${shown.length} / ${view.calls.length}` : words.calls;
  mark(group, "text", "title", { x: 0, y: CALLS.y, class: "fl-strong" }, title);
  const lines = shown.flatMap(({ text }) => (ctx.narrow ? inLines : fitting)(text, width - 16));
  marks(group, "lines", lines, (_line, i) => i, (g, text, i) => mark(g, "text", "line", { x: 8, y: CALLS.y + 19 + i * CALLS.row }, text));
  const [x, y] = ctx.narrow ? [0, CALLS.y + 23 + lines.length * CALLS.row] : [CHART.left, CALLS.y];
  const bottom = paragraph(group, "verdict", sentence, { x, y, width: width - x, className: `fl-strong ${look}` });
  ctx.grow(ctx.revealed ? NARROW.calls + bottom - 10 : NARROW.chart + CHART.bottom + 40);
}

export const picture = {
  height: CALLS.y + 19 + CALLS.shown * CALLS.row,
  actions,

  draw(view, ctx) {
    drawRing(view, ctx);
    drawChart(view, ctx);
    drawCalls(view, ctx);
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};

// N, W, and R: the nodes that a write and a read waited for. The second view charts how often reads are fresh.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, axisX, axisY, line, makePressable, mark, marks, paragraph, round, scale, setAttributes, SHAPES } from "../kit/drawing.js";

const ROWS = { write: 30, nodes: 140, read: 278, foot: 336 };
const CHART = { left: 44, right: 14, top: 30, bottom: 266, keys: 322 };

// ---- what can be done next, at the node that is selected (the browser alone knows which)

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

// ---- the quorums

function drawNode(g, node, x, ctx) {
  const { words, say, revealed, simple } = ctx;
  const radius = ctx.narrow ? 22 : 34;
  const both = revealed && node.in_write && node.in_read;
  const press = mark(g, "g", "press", { transform: `translate(${x} ${ROWS.nodes})`, "data-spot": node.in_read && "latest" });
  drawShape(press, { shape: "database", text: node.name, down: revealed && node.down, hue: node.stale ? "failed" : Number(!revealed || node.value !== null) }, radius);
  let held = node.text ?? (node.value === null ? words.empty : `= ${node.value}`);
  if (node.hints?.length) held = `${ctx.narrow ? "✉" : words.hint} ${node.hints.join(", ")}`;
  const role = node.place ? say(words.replica, { n: node.place }) : words.other;
  const place = { x, y: ROWS.nodes + radius + 20, "text-anchor": "middle" };
  mark(g, "text", "held", { ...place, class: `${ctx.narrow ? "fl-strong" : "fl-big"} ${node.stale ? "fl-wrong" : ""}` }, revealed ? held : "");
  mark(g, "text", "role", { ...place, y: place.y + 16, class: "fl-soft" }, ctx.narrow || both || (simple && node.place) ? "" : role);
  mark(g, "text", "both", { ...place, y: place.y + 16, class: "fl-good" }, both ? words.both : "");
  const client = ctx.width / 2 + (x - ctx.width / 2) / 10;
  const write = line([[client, ROWS.write + 26], [x, ROWS.nodes - radius - 8]]);
  const arrow = { class: "fl-quorum-arrow fl-answer", "marker-end": arrowHead(ctx, "plain") };
  mark(g, "path", "slow", { d: node.sent || (node.place && !revealed) ? write : "", class: "fl-quorum-slow" });
  const letter = mark(g, "g", "letter", { transform: `translate(${(client + x) / 2} ${(ROWS.write + ROWS.nodes - radius + 18) / 2})`, display: !node.stale && "none" });
  mark(letter, "path", "envelope", { d: "M-12 -8h24v16h-24zl12 9l12 -9", class: "fl-node-shape fl-hue-1" });
  mark(letter, "text", "late", { x: x < client ? -20 : 20, y: -6, "text-anchor": x < client ? "end" : "start", class: "fl-big fl-wrong" }, node.stale && !ctx.narrow && ctx.view.r === 1 ? words.slow : "");
  mark(g, "path", "write", { ...arrow, d: node.in_write ? write : "" });
  mark(g, "path", "read", { ...arrow, d: node.in_read ? line([[x, place.y + (node.stale ? 10 : 22)], [client, ROWS.read - 32]]) : "" });
  if (simple) return;
  makePressable(press, "fl-press fl-quorum-pick", say(words.node, { name: node.name, what: node.down ? `${role}, ${words.is_down}` : role }), () => {
    ctx.chosen = node.name;
    ctx.redraw();
  }, { pressed: node.name === (ctx.chosen ?? ctx.view.nodes[0].name) });
}

function drawQuorums(view, ctx) {
  const { words, width, revealed } = ctx;
  const scene = ctx.step?.nodes ? ctx.step : view;
  const nodes = scene.nodes.filter((node, i) => node.place || !ctx.simple || (revealed && view.guide.some((step) => step.nodes[i]?.hints?.length)));
  const pitch = Math.min(230, width / nodes.length);
  marks(ctx.svg, "nodes", nodes, ({ name }) => `${name} ${ctx.simple}`, (g, node, i) => drawNode(g, node, round(width / 2 + (i - (nodes.length - 1) / 2) * pitch), ctx));
  marks(ctx.svg, "clients", ["write", "read"], (kind) => kind, (g, kind) => {
    const call = revealed ? scene.calls.findLast((one) => one.do === kind) : null;
    const good = call?.answered && (kind === "write" || call.value !== null);
    setAttributes(g, { transform: `translate(${width / 2} ${ROWS[kind]})` });
    drawShape(g, { shape: "client", hue: call && (good ? "ok" : "failed") }, 32);
    mark(g, "text", "title", { x: -30, "text-anchor": "end", class: "fl-big" }, ctx.say(words[`${kind}_set`], view));
    paragraph(g, "result", call?.text, { x: 30, y: ctx.narrow && call?.step ? -14 : 0, width: width / 2 - 30, className: `fl-strong ${scene.calls[0]?.step || ctx.narrow ? "" : "fl-big"} ${good ? "fl-good" : "fl-wrong"}` });
  });
  const sample = ctx.step?.final ? [...scene.sample ?? []].sort((a, b) => b - a) : [];
  const verdict = ctx.simple ? ctx.step?.final && scene.tally : words[view.linearizable];
  mark(ctx.svg, "text", "verdict", { x: width / 2, y: ROWS.foot, "text-anchor": "middle", class: "fl-node-title fl-answer" }, verdict || "");
  const gap = Math.min(15, width / 41);
  marks(ctx.svg, "sample", sample, (_stale, i) => i, (g, stale, i) => mark(g, "path", "read", {
    d: SHAPES[stale ? "cross" : "dot"](width / 2 + (Math.floor(i / 2) - 19.5) * gap, ROWS.foot + 15 + (i % 2) * gap, gap * 0.3), class: stale ? "fl-shape-failed" : "fl-shape-ok",
  }));
}

// ---- how old reads are

function drawChart(view, ctx) {
  const { chart } = view;
  const [left, right] = [CHART.left, ctx.width - CHART.right];
  const group = mark(ctx.svg, "g", "chart");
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
}

export const picture = {
  actions,
  views: { run: { height: 372, draw: drawQuorums }, chart: { height: 372, draw: drawChart } },

  restart(ctx) {
    ctx.chosen = null;
  },
};

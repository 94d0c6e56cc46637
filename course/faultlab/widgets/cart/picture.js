// The picture of the cart: what the phone and the tablet did, from left to right, and below that their two screens.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clipped, makePressable, mark, marks, round, setAttributes, SHAPES, shapes, widthOf } from "../kit/drawing.js";

const SCREEN = { width: 290, height: 178, pad: 12, head: 34, row: 26 };
const LABELS = { row: 16, most: 6, titles: 76 };

// ---- what can be done next; which item on which device, the browser alone knows

function chosen(view, ctx) {
  const device = view.devices.find(({ name }) => name === ctx.chosen?.at) ?? view.devices[0];
  return { device, row: device.rows.find(({ item }) => item === ctx.chosen?.item) ?? device.rows[0] };
}

function actions(view, ctx) {
  const { words, say } = ctx;
  const { device, row } = chosen(view, ctx);
  const names = { at: device.title, item: row.title };
  const change = (doing, quantity = 1) => ctx.add({ do: doing, at: device.name, item: row.item, quantity });
  const button = (doing, text, disabled = false) => ({ key: doing, text, label: say(words[doing], names), disabled: view.full || disabled, act: () => change(doing) });
  const online = view.devices.map(({ name, title, online: is }) => ({
    key: name, text: title, label: `${title}: ${words.online}`, pressed: is, disabled: view.full, act: () => ctx.add({ do: is ? "offline" : "online", at: name }),
  }));
  return [
    { key: "online", title: words.connected },
    { key: "switches", buttons: online },
    { key: "item", title: `${device.title}: ${row.title}` },
    { key: "change", buttons: [button("fewer", "−1"), button("add", "+1", row.quantity >= view.quantity_max), button("remove", "✕")] },
    {
      key: "set", label: words.set_to, value: "", options: [["", "–"], ...Array.from({ length: view.quantity_max + 1 }, (_v, n) => [n, n])],
      choose: (n) => n !== "" && !view.full && change("set", Number(n)),
    },
  ];
}

// ---- what was done, and what was sent

// Labels that would overlap go on several levels. The timeline is as tall as they need.
function timelineOf({ steps }, right, narrow) {
  const widest = Math.max(40, ...steps.map(({ label }) => widthOf(label, 600)));
  const first = Math.max(widest / 2 + 2, LABELS.titles);
  const apart = Math.min(120, (right - first - widest / 2 - 6) / Math.max(1, steps.length - 1));
  const x = (i) => round(first + i * apart);
  const levels = Math.min(narrow ? Infinity : LABELS.most, Math.ceil((widest + 6) / apart));
  const room = levels * LABELS.row + 12;
  const lines = { phone: room, server: room + 52, tablet: room + 104 };
  return { x, levels, lines, bottom: lines.tablet + room + 8 };
}

function drawLines(view, ctx, right, count) {
  const group = mark(ctx.svg, "g", "lines");
  const steps = view.steps.slice(0, count);
  const { x, levels, lines } = timelineOf(view, right, ctx.narrow);
  mark(group, "path", "server", { d: `M0 ${lines.server}H${right}`, class: "fl-cart-line" });
  for (const name of ["phone", "tablet"]) {
    const { on, off } = stretches(steps, name, x, lines[name], right);
    mark(group, "path", `${name}-on`, { d: on, class: "fl-cart-line" });
    mark(group, "path", `${name}-off`, { d: off, class: "fl-cart-line fl-cart-alone" });
  }
  const places = steps.map(({ at }, i) => ({ y: lines[at], way: at === "phone" ? -1 : 1, out: (i % levels) * LABELS.row }));
  mark(group, "path", "leaders", { d: places.map(({ y, way, out }, i) => (out ? `M${x(i)} ${y}v${way * (out + 12)}` : "")).join(""), class: "fl-tick" });
  marks(group, "steps", steps, (_step, i) => i, (g, step, i) => {
    const { y, way, out } = places[i];
    const shape = { offline: "cross", online: "diamond" }[step.do];
    // The sender gets the server's state in return: one arrow with two heads.
    marks(g, "sent", step.messages.filter(([, to]) => to !== step.at), ([from, to]) => `${from} ${to}`, (one, [from, to]) => {
      const down = Math.sign(lines[to] - lines[from]);
      const head = arrowHead(ctx, "plain");
      mark(one, "line", "arrow", { x1: x(i), x2: x(i), y1: lines[from] + down * 7, y2: lines[to] - down * 2, class: "fl-cart-arrow", "marker-end": head, "marker-start": from === step.at ? head : null });
    });
    mark(g, "path", "mark", { d: SHAPES[shape ?? "dot"](x(i), y, 4.5), class: shape ? "fl-cart-switch" : "fl-cart-dot" });
    mark(g, "text", "label", { x: x(i), y: y + way * (out + 16) + 4, "text-anchor": "middle", class: `fl-halo ${shape ? "fl-soft" : "fl-strong"}` }, step.label);
  });
  marks(group, "titles", view.devices, ({ name }) => name, (g, { name, title }) =>
    mark(g, "text", "title", { y: lines[name] + (name === "phone" ? 16 : -7), class: "fl-strong" }, title));
  drawShape(mark(group, "g", "node", { transform: `translate(28 ${lines.server})` }), { text: view.server_title, hue: 1 }, 27);
  const holds = ctx.simple || !ctx.revealed ? view.strategy : view.server;
  mark(group, "text", "holds", { x: right / 2 + 24, y: lines.server - 7, "text-anchor": "middle", class: "fl-strong fl-halo" }, holds);
}

// A device's line is dashed as long as it is offline.
function stretches(steps, name, x, y, right) {
  const found = { on: "", off: "" };
  let now = "on";
  let from = 0;
  const until = (to) => { found[now] += `M${from} ${y}H${to}`; from = to; };
  steps.forEach((step, i) => {
    if (step.at !== name || !(step.do === "offline" || step.do === "online")) return;
    until(x(i));
    now = step.do === "online" ? "on" : "off";
  });
  until(right);
  return found;
}

// ---- what is there now

function drawScreen(g, device, { view, ctx, left, top, width }) {
  const { words } = ctx;
  const { pad } = SCREEN;
  const inner = width - 2 * pad;
  setAttributes(g, { transform: `translate(${left} ${top})`, "data-spot": ctx.step?.key && "latest" });
  mark(g, "rect", "case", { x: 1, y: 1, width: width - 2, height: SCREEN.height - 2, rx: 14, class: `fl-cart-case ${device.online ? "" : "fl-cart-alone"}` });
  mark(g, "text", "name", { x: pad, y: 23, class: "fl-big" }, device.title);
  const answer = mark(g, "g", "answer", { class: view.guide.length < 2 && "fl-answer" });
  const now = chosen(view, ctx);
  marks(answer, "rows", device.rows, ({ item }) => item, (one, row, i) => {
    const y = SCREEN.head + i * SCREEN.row;
    const asked = device.questions.some(({ item }) => item === row.item);
    const is = !ctx.simple && now.device === device && now.row === row;
    mark(one, "rect", "room", { x: pad - 5, y, width: inner + 10, height: SCREEN.row - 2, rx: 6 });
    mark(one, "text", "item", { x: pad + 2, y: y + 16, class: row.quantity ? "fl-strong" : "fl-soft" }, row.title);
    mark(one, "text", "quantity", { x: width - pad - 4, y: y + 17, "text-anchor": "end", class: row.quantity ? "fl-big" : "fl-soft" }, `${row.quantity}${asked ? " ?" : ""}`);
    const units = Array.from({ length: Math.min(row.quantity, ctx.narrow ? 0 : view.quantity_max) }, (_, k) => [90 + k * 17, y + 12]);
    mark(one, "path", "units", { d: shapes("dot", units, 6.5), class: `fl-node-shape fl-hue-${i + 1}` });
    one.flClass = `fl-boxed fl-cart-row ${is ? "fl-cart-now" : ""}`;
    makePressable(one, "fl-press", `${device.title}: ${row.title} ${row.quantity}`, () => { ctx.chosen = { at: device.name, item: row.item }; ctx.redraw(); }, { pressed: is });
  });
  const below = SCREEN.head + device.rows.length * SCREEN.row + 14;
  drawQuestion(answer, device, { view, ctx, y: below });
  const { unsent, wrong } = device;
  const settled = device.online ? words.all_sent : words.offline;
  const status = unsent.length ? ctx.say(words.unsent, { listed: unsent.join(", ") }) : wrong || settled;
  const count = device.questions.length ? 1 : 3;
  const text = count === 1 && status === words.all_sent ? "" : status;
  clipped(answer, "status", text, { x: pad, y: below + (count > 1 ? 6 : 43), width: inner, count, className: status === wrong ? "fl-strong fl-wrong" : "fl-soft" });
}

// A device that has heard of two settings asks; its answers are pressed on its screen.
function drawQuestion(parent, device, { view, ctx, y }) {
  const { words, say } = ctx;
  const [asked] = device.questions;
  mark(parent, "text", "asks", { x: SCREEN.pad, y, class: "fl-strong" }, asked ? say(words.asks, { item: asked.title }) : "");
  let x = SCREEN.pad;
  const answers = asked ? [...asked.quantities.filter(({ to }) => to), { to: 0 }] : [];
  marks(parent, "settle", answers, ({ to }) => to, (g, { to: n, who }) => {
    const text = n ? `${n}${who && !ctx.narrow ? ` (${who})` : ""}` : "✕";
    const width = Math.ceil(widthOf(text)) + 14;
    mark(g, "rect", "box", { x, y: y + 6, width, height: 22, rx: 6 });
    mark(g, "text", "answer", { x: x + width / 2, y: y + 21, "text-anchor": "middle" }, text);
    g.flClass = "fl-boxed fl-cart-row";
    makePressable(g, "fl-press", say(words.settle, { at: device.title, item: asked.title, n }), () => {
      ctx.add({ do: n ? "set" : "remove", at: device.name, item: asked.item, quantity: n || 1 });
    }, { disabled: view.full });
    x += width + 5;
  });
}

export const picture = {
  height: (width, view, ctx) => timelineOf(view, width, ctx.narrow).bottom + SCREEN.height + 6,
  actions,

  draw(view, ctx) {
    const width = Math.min(SCREEN.width, ctx.width / 2 - 12);
    const top = ctx.height - SCREEN.height - 6;
    // Until the prediction, the picture stops short of the last step.
    const step = ctx.revealed ? ctx.step : view.guide.at(-2);
    drawLines(view, ctx, ctx.width, step?.at);
    marks(ctx.svg, "screens", step?.devices ?? view.devices, ({ name }) => name, (g, device, i) =>
      drawScreen(g, device, { view, ctx, left: ctx.width / 2 + (i ? 6 : -6 - width), top, width }));
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};

// The picture of the cart: what was done and sent on phone, server and tablet, from left to right, and at the end of each line
// what is there now.

import { arrowHead, cover, fitting, inLines, makePressable, mark, marks, round, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const LINES = { phone: 118, server: 226, tablet: 334 };
const SCREEN = { width: 250, share: 0.4, height: 194, pad: 12, head: 34, row: 26 };
const TOPS = { phone: 0, server: 204, tablet: 258 };
const LABELS = { row: 16, most: 6, titles: 66 };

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

// Labels that would overlap go on several levels. On a phone, the timeline is as tall as they need, and the screens go below it.
function timelineOf({ steps }, right, narrow) {
  const widest = Math.max(40, ...steps.map(({ label }) => widthOf(label, 600)));
  const first = Math.max(widest / 2 + 2, narrow ? LABELS.titles : 0);
  const apart = Math.min(120, (right - first - widest / 2 - 6) / Math.max(1, steps.length - 1));
  const x = (i) => round(first + i * apart);
  const levels = Math.min(narrow ? Infinity : LABELS.most, Math.ceil((widest + 6) / apart));
  const room = levels * LABELS.row + 12;
  const lines = narrow ? { phone: room, server: room + 48, tablet: room + 96 } : LINES;
  return { x, levels, lines, bottom: narrow ? lines.tablet + room + 8 : 0 };
}

function drawLines(view, ctx, right) {
  const group = mark(ctx.svg, "g", "lines");
  const { steps } = view;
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
  const titles = ctx.narrow ? [...view.devices, { name: "server", title: view.server_title }] : [];
  marks(group, "titles", titles, ({ name }) => name, (g, { name, title }) =>
    mark(g, "text", "title", { x: 0, y: lines[name] + (name === "phone" ? 18 : -9), class: "fl-soft" }, title));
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
  setAttributes(g, { transform: `translate(${left} ${top + TOPS[device.name]})` });
  mark(g, "rect", "case", { x: 1, y: 1, width: width - 2, height: SCREEN.height - 2, rx: 14, class: `fl-cart-case ${device.online ? "" : "fl-cart-alone"}` });
  mark(g, "text", "name", { x: pad, y: 23, class: "fl-big" }, device.title);
  const clock = device.name === "tablet" && ctx.params.skew ? ctx.say(words.clock, { n: `${ctx.params.skew > 0 ? "+" : "−"}${Math.abs(ctx.params.skew)}` }) : "";
  mark(g, "text", "clock", { x: round(pad + widthOf(device.title, 600, 15) + 8), y: 23, class: "fl-soft" }, clock);
  mark(g, "text", "online", { x: width - pad, y: 23, "text-anchor": "end", class: "fl-soft" }, device.online ? `● ${words.online}` : `✕ ${words.offline}`);
  const answer = mark(g, "g", "answer", { class: "fl-answer" });
  const now = chosen(view, ctx);
  marks(answer, "rows", device.rows, ({ item }) => item, (one, row, i) => {
    const y = SCREEN.head + i * SCREEN.row;
    const asked = device.questions.some(({ item }) => item === row.item);
    const is = now.device === device && now.row === row;
    mark(one, "rect", "room", { x: pad - 5, y, width: inner + 10, height: SCREEN.row - 2, rx: 6 });
    mark(one, "text", "item", { x: pad + 2, y: y + 16, class: row.quantity ? "fl-strong" : "fl-soft" }, row.title);
    mark(one, "text", "quantity", { x: width - pad - 4, y: y + 17, "text-anchor": "end", class: row.quantity ? "fl-big" : "fl-soft" }, `${row.quantity}${asked ? " ?" : ""}`);
    one.flClass = `fl-boxed fl-cart-row ${is ? "fl-cart-now" : ""}`;
    makePressable(one, "fl-press", `${device.title}: ${row.title} ${row.quantity}`, () => { ctx.chosen = { at: device.name, item: row.item }; ctx.redraw(); }, { pressed: is });
  });
  const say = (key, text, y, look) => {
    const [first = "", ...rest] = inLines(text, inner, 600);
    marks(answer, key, [first, fitting(rest.join(" "), inner, 600)], (_line, i) => i, (t, line, i) => mark(t, "text", "line", { x: pad, y: y + i * 16, class: look, "data-abridged": true }, line));
  };
  const below = SCREEN.head + device.rows.length * SCREEN.row + 14;
  drawQuestion(answer, device, { view, ctx, y: below });
  const { unsent } = device;
  say("unsent", unsent.length ? `◌ ${ctx.say(words.unsent, { listed: unsent.join(", ") })}` : `✓ ${words.all_sent}`, below + 42, unsent.length ? "fl-strong" : "fl-soft");
}

// A device that has heard of two settings asks; its answers are pressed on its screen.
function drawQuestion(parent, device, { view, ctx, y }) {
  const { words, say } = ctx;
  const [asked] = device.questions;
  mark(parent, "text", "asks", { x: SCREEN.pad, y, class: "fl-strong" }, asked ? say(words.asks, { item: asked.title }) : "");
  let x = SCREEN.pad;
  const answers = asked ? [...asked.quantities.filter(({ to }) => to), { to: 0 }] : [];
  marks(parent, "settle", answers, ({ to }) => to, (g, { to: n, who }) => {
    const text = n ? `${n}${who ? ` (${who})` : ""}` : "✕";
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
  height: (width, view, ctx) => timelineOf(view, width, ctx.narrow).bottom + TOPS.tablet + SCREEN.height,
  actions,

  draw(view, ctx) {
    const width = ctx.narrow ? ctx.width : Math.round(Math.max(SCREEN.width, ctx.width * SCREEN.share));
    const top = ctx.height - TOPS.tablet - SCREEN.height;
    const left = ctx.width - width;
    drawLines(view, ctx, ctx.narrow ? width : left);
    marks(ctx.svg, "screens", view.devices, ({ name }) => name, (g, device) => drawScreen(g, device, { view, ctx, left, top, width }));
    const server = mark(ctx.svg, "g", "server", { transform: `translate(${left} ${top + TOPS.server})` });
    mark(server, "rect", "case", { x: 1, y: 0, width: width - 2, height: 44, rx: 6, class: "fl-cart-case" });
    mark(server, "text", "name", { x: SCREEN.pad, y: 18, class: "fl-strong" }, view.server_title);
    mark(server, "text", "holds", { x: SCREEN.pad, y: 35, class: "fl-answer" }, view.server);
    for (const { name } of view.devices) {
      cover(ctx, { key: `cover-${name}`, x: left + 6, y: top + TOPS[name] + SCREEN.head, width: width - 12, height: SCREEN.height - SCREEN.head - 6 });
    }
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};

// The cart on the phone and the tablet, and what the server makes of the two. Under Explore, the devices can be edited.

import { arrowHead, clipped, makePressable, mark, marks, setAttributes, widthOf } from "../kit/drawing.js";

const SCREEN = { width: 290, height: 178, pad: 12, head: 34, row: 26 };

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

// ---- what is there now

function drawScreen(g, device, { view, ctx, left, top, width }) {
  const { words } = ctx;
  const { pad } = SCREEN;
  const inner = width - 2 * pad;
  setAttributes(g, { transform: `translate(${left} ${top})` });
  mark(g, "rect", "case", { x: 1, y: 1, width: width - 2, height: SCREEN.height - 2, rx: 14, class: `fl-cart-case ${device.online ? "" : "fl-cart-alone"}` });
  mark(g, "text", "name", { x: pad, y: 23, class: "fl-big" }, device.title);
  const now = chosen(view, ctx);
  marks(g, "rows", device.rows, ({ item }) => item, (one, row, i) => {
    const y = SCREEN.head + i * SCREEN.row;
    const asked = device.questions.some(({ item }) => item === row.item);
    const is = now.device === device && now.row === row;
    mark(one, "rect", "room", { x: pad - 5, y, width: inner + 10, height: SCREEN.row - 2, rx: 6 });
    mark(one, "text", "item", { x: pad + 2, y: y + 16, class: row.quantity ? "fl-strong" : "fl-soft" }, row.title);
    mark(one, "text", "quantity", { x: width - pad - 4, y: y + 17, "text-anchor": "end", class: row.quantity ? "fl-big" : "fl-soft" }, `${row.quantity}${asked ? " ?" : ""}`);
    one.flClass = `fl-boxed fl-cart-row ${is ? "fl-cart-now" : ""}`;
    makePressable(one, "fl-press", `${device.title}: ${row.title} ${row.quantity}`, () => { ctx.chosen = { at: device.name, item: row.item }; ctx.redraw(); }, { pressed: is });
  });
  const below = SCREEN.head + device.rows.length * SCREEN.row + 14;
  drawQuestion(g, device, { view, ctx, y: below });
  const { unsent, wrong } = device;
  const settled = device.online ? words.all_sent : words.offline;
  const status = unsent.length ? ctx.say(words.unsent, { listed: unsent.join(", ") }) : wrong || settled;
  const count = device.questions.length ? 1 : 3;
  const text = count === 1 && status === words.all_sent ? "" : status;
  clipped(g, "status", text, { x: pad, y: below + (count > 1 ? 6 : 43), width: inner, count, className: status === wrong ? "fl-strong fl-wrong" : "fl-soft" });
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
      ctx.add({ do: n ? "set" : "remove", at: device.name === "tablet" ? "tablet" : "phone", item: asked.item, quantity: n || 1 });
    }, { disabled: view.full });
    x += width + 5;
  });
}

// ---- the two copies and their merge

const deviceHeight = (ctx) => (ctx.simple ? 128 : SCREEN.height);

function drawCopy(g, cart, { view, ctx, x, y, width, hue, note }) {
  setAttributes(g, { transform: `translate(${x - width / 2} ${y})` });
  mark(g, "rect", "case", { width, height: 128, rx: 16, class: `fl-cart-copy fl-cart-copy-${hue}` });
  mark(g, "text", "name", { x: 12, y: 24, class: "fl-big" }, cart.title);
  const corner = width < 240 ? { x: 12, y: 41, "text-anchor": "start" } : { x: width - 12, y: 24, "text-anchor": "end" };
  mark(g, "text", "stamp", { ...corner, class: "fl-strong" }, cart.stamp ? ctx.say(ctx.words.stamp, { clock: cart.stamp[0] }) : "");
  const rows = cart.rows.filter(({ quantity }) => quantity && !(ctx.simple && cart.questions.length));
  const units = rows.flatMap(({ title, quantity }) => (quantity === 1 || quantity * rows.length * 68 < width ? Array(quantity).fill(title) : `${title} ×${quantity}`));
  let left = 12;
  marks(g, "units", units, (_title, i) => i, (unit, title) => {
    const wide = widthOf(title, 600) + (ctx.narrow ? 6 : 22);
    mark(unit, "path", "carton", { d: `M${left} 96v-38l7 -10h${wide - 14}l7 10v38z`, class: "fl-cart-item" });
    mark(unit, "text", "title", { x: left + wide / 2, y: 80, "text-anchor": "middle", class: "fl-strong" }, title);
    left += wide + 5;
  });
  drawQuestion(g, ctx.simple ? cart : { questions: [] }, { view, ctx, y: 60 });
  clipped(g, "note", note, { x: 12, y: 118, width: width - 16, count: 1, className: `fl-strong ${hue === "failed" ? "fl-wrong" : ""}` });
}

// In the last step, the devices still show the carts that they sent, so that the merge can be compared with its inputs.
function drawMerge(view, ctx) {
  const before = view.guide.at(-2);
  const step = (ctx.revealed ? ctx.step : before) ?? view;
  const merged = before && step.at === view.steps.length && view.steps.at(-1).do === "online";
  const devices = (merged ? before : step).devices ?? view.devices;
  const server = step.merged ?? view.merged;
  const [middle, y] = [ctx.width / 2, deviceHeight(ctx)];
  const width = Math.min(SCREEN.width, middle - 4);
  const g = mark(ctx.svg, "g", "carts", { class: !before && "fl-answer" });
  marks(g, "devices", devices, ({ name }) => `${name} ${ctx.simple}`, (one, cart, i) => {
    const x = middle + (i ? 1 : -1) * Math.min(160, middle - width / 2);
    const { online } = merged ? step.devices[i] : cart;
    const lost = online && cart.unsent.length && String(cart.stamp) !== String(server.stamp);
    if (ctx.simple) drawCopy(mark(one, "g", "cart"), cart, { view, ctx, x, y: 2, width, hue: lost ? "failed" : 1, note: cart.unsent.join(", ") });
    else drawScreen(mark(one, "g", "cart"), cart, { view, ctx, left: x - width / 2, top: 0, width });
    const state = online ? ctx.words.online : ctx.words.offline;
    mark(one, "path", "link", { d: `M${x} ${y + 6}v16m0 28v${ctx.narrow ? 20 : 40}`, class: `fl-cart-line ${online ? "" : "fl-cart-alone"}`, "marker-end": arrowHead(ctx, "plain") });
    mark(one, "text", "state", { x, y: y + 41, "text-anchor": "middle", class: `fl-big ${lost || !online ? "fl-wrong" : "fl-good"}` }, lost ? ctx.words.discarded : state);
  });
  mark(g, "text", "strategy", { x: middle, y: y + 86, "text-anchor": "middle", class: "fl-big" }, view.strategy);
  drawCopy(mark(g, "g", "server"), server, { view, ctx, x: middle, y: y + 96, width: Math.min(ctx.width, 400), hue: server.wrong ? "failed" : 1, note: server.wrong ?? "" });
}

export const picture = {
  height: (_width, _view, ctx) => deviceHeight(ctx) + 228,
  actions,
  draw: drawMerge,

  restart(ctx) {
    ctx.chosen = null;
  },
};

// Draws the cart on the phone and the tablet (`view.devices`) and the server's merged cart. In Explore, the devices are editable.

import { drawLoss, drawMessage, drawShape, zigzag } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, indices, markEach, moveTo, ROOMY_PX, textAt, timeOfDay } from "../kit/shorthands.js";
import { clipped, makePressable, mark, marks, setAttributes, widthOf } from "../kit/drawing.js";

// Each icon is 40 by 56 px, centered on the origin.
const ICONS = {
  milk: "M-17 28v-38l6 -11v-7h22v7l6 11v38zM-17 -10h34M-11 -21h22M0 -1q-14 19 0 19t0 -19",
  tea: "M-20 -8h30v4h4a8 9 0 0 1 0 18h-4q-1 14 -15 14t-15 -16zM-8 -8v12h-4v9h8v-9h-4M10 1v8h3a3 4 0 0 0 0 -8z",
  bread: "M-16 28v-27c-10 -8 -2 -19 16 -19s26 11 16 19v27zM-7 6l10 -8M-5 16l11 -9",
};
const ICON = { pitch: 46, height: 56, maxScale: 1.45, maxCount: 12 };
const inOneRow = (width) => width > ROOMY_PX;
const savedAt = ({ stamp }) => timeOfDay(Math.floor(stamp[0]));

// The selected device and item, which are browser-only state.
function selection(view, ctx) {
  const device = view.devices.find(({ name }) => name === ctx.chosen?.at) ?? view.devices[0];
  return { device, row: device.rows.find(({ item }) => item === ctx.chosen?.item) ?? device.rows[0] };
}

function actions(view, ctx) {
  const { words, say } = ctx;
  const { device, row } = selection(view, ctx);
  const names = { at: device.title, item: row.title };
  const change = (action, quantity = 1) => ctx.add({ do: action, at: device.name, item: row.item, quantity });
  const button = (action, text, disabled = false) =>
    ({ key: action, text, label: say(words[action], names), disabled: view.full || disabled, act: () => change(action) });
  const switches = view.devices.map(({ name, title, online }) => ({
    key: name, text: title, label: `${title}: ${words.online}`, pressed: online, disabled: view.full,
    act: () => ctx.add({ do: online ? "offline" : "online", at: name }),
  }));
  return [
    { key: "online", title: words.connected },
    { key: "switches", buttons: switches },
    { key: "item", title: `${device.title}: ${row.title}` },
    { key: "change", buttons: [button("fewer", "−1"), button("add", "+1", row.quantity >= view.quantity_max), button("remove", "✕")] },
    {
      key: "set", label: words.set_to, value: "", options: [["", "–"], ...indices(view.quantity_max + 1).map((n) => [n, n])],
      choose: (n) => n !== "" && !view.full && change("set", Number(n)),
    },
  ];
}

// `units` has a CSS suffix for each icon: "shared" or the device that added it, plus "fl-cart-lost" if it's lost.
function drawRow(g, row, units, { y, width, height }) {
  const stacked = height > 70;
  const iconsWidth = stacked ? width - 24 : width - 104;
  const zoom = Math.min(ICON.maxScale, (height - (stacked ? 46 : 8)) / ICON.height, iconsWidth / ICON.pitch / Math.max(1, units.length));
  const middle = y + height / 2 + (stacked ? 4 : 0);
  const labelAt = stacked ? [width / 2, middle - 36 * zoom - 2, "middle"] : [15, middle + 4, "start"];
  textAt(g, "item", labelAt, `${row.title} ×${row.quantity}`, stacked ? "fl-big" : null);
  const iconX = (i) => width - 12 - iconsWidth / 2 + (i - (units.length - 1) / 2) * ICON.pitch * zoom;
  const caption = { y: ICON.height / 2 + 16 / zoom, style: `font-size: ${14 / zoom}px` };  // undoes the icon's scale
  marks(g, "units", units, (style, i) => `${style} ${i}`, (unit, style, i) => {
    setAttributes(unit, { transform: `translate(${iconX(i)} ${middle}) scale(${zoom})` });
    drawPath(unit, "icon", ICONS[row.item], `fl-cart-item fl-cart-${style}`);
    if (style.endsWith("lost")) drawLoss(unit, "loss", 15, -14, 6 + 4 / zoom);
    else centered(unit, "added", caption, style !== "shared" && stacked && zoom > 0.7 ? "+1" : "", `fl-cart-name fl-cart-${style}`);
  });
}

function drawCart(g, cart, { x, y, width, height }, iconStyles, ctx) {
  const { view, words, say, simple } = ctx;
  const isDevice = cart.name !== "server";
  const inset = height > 220 ? 14 : 0;
  moveTo(g, x, y, { class: `fl-cart-${cart.name}` });
  const [rx, trim] = { phone: [18 + inset / 2, `M${width / 2 - 18} 5h36`], tablet: [10, `M${width / 2} 10h0`], server: [12, ""] }[cart.name];
  drawRect(g, "case", { width, height, rx }, isDevice ? "fl-cart-case" : "fl-card");
  drawPath(g, "trim", trim, "fl-cart-case");
  if (!isDevice) drawShape(groupAt(g, "icon", width / 2 - 50, 22 + inset), {}, 15);
  const stamp = cart.stamp ? say(words.stamp, { clock: savedAt(cart) }) : "";
  centered(g, "name", [width / 2, (isDevice ? 30 : 27) + inset], cart.title, "fl-big fl-cart-name");
  centered(g, "stamp", [width / 2, height - 14 - inset / 2], stamp, inset && simple ? "fl-big fl-cart-name" : "fl-cart-name");
  const unsent = cart.unsent.join(", ");
  let status = cart.stamp ? "" : unsent;
  if (unsent && !simple) status = say(words.unsent, { listed: unsent });
  const statusArea = { x: width / 2, y: (isDevice ? 49 : 53) + 1.3 * inset, width: width - 30, count: 1 };
  const className = `fl-cart-label ${cart.warning ? "fl-strong fl-wrong" : ""}`;
  clipped(g, "status", isDevice ? cart.warning || status : view.strategy, { ...statusArea, className });
  const rows = cart.rows.filter(({ item }) => !simple || view.steps.some((step) => step.item === item));
  const top = 60 + 1.5 * inset;
  const pitch = (height - top - inset - (cart.questions.length ? 50 : 32)) / rows.length;
  marks(g, "rows", rows, ({ item }) => `${item} ${simple}`, (group, row, i) => {
    const editable = isDevice && !simple;
    if (editable) drawRect(group, "room", { x: 10, y: top + i * pitch + 1, width: width - 20, height: pitch - 2, rx: 6 });
    drawRow(group, cart.questions[0]?.item === row.item ? { ...row, quantity: "?" } : row, iconStyles(cart, row), { y: top + i * pitch, width, height: pitch });
    const choose = () => { ctx.chosen = { at: cart.name, item: row.item }; ctx.redraw(); };
    if (editable) makePressable(group, "fl-press fl-cart-row", `${cart.title}: ${row.title} ${row.quantity}`, choose, { pressed: selection(view, ctx).row === row });
  });
  drawQuestion(g, cart, { view, ctx, y: height - 38 - inset, width });
}

// A device with conflicting quantities asks the user to pick one, with a button for each.
function drawQuestion(parent, device, { view, ctx, y, width: cardWidth }) {
  const { words, say } = ctx;
  const [conflict] = device.questions;
  textAt(parent, "asks", [12, y], conflict ? say(words.asks, { item: conflict.title }) : "");
  let x = 12;
  const answers = conflict ? [...conflict.quantities.filter(({ to }) => to), { to: 0 }] : [];
  marks(parent, "settle", answers, ({ to }) => to, (g, { to: quantity, who }) => {
    const author = who && cardWidth > 240 ? ` (${who})` : "";
    const text = quantity ? `${quantity}${author}` : "✕";
    const width = Math.ceil(widthOf(text)) + 14;
    drawRect(g, "box", { x, y: y + 6, width, height: 22, rx: 6 });
    centered(g, "answer", [x + width / 2, y + 21], text);
    g.flClass = "fl-boxed fl-cart-row";
    makePressable(g, "fl-press", say(words.settle, { at: device.title, item: conflict.title, n: quantity }), () => {
      const at = device.name === "tablet" ? "tablet" : "phone";
      ctx.add({ do: quantity ? "set" : "remove", at, item: conflict.item, quantity: quantity || 1 });
    }, { disabled: view.full });
    x += width + 5;
  });
}

function layout({ width }) {
  const box = (from, to, y, height) => ({ x: 4 + from * (width - 8), y, width: (to - from) * (width - 8), height });
  if (inOneRow(width)) {
    const link = (from, to) => ({ start: { x: from * width, y: 150 }, head: { x: to * width, y: 150 }, angle: from < to ? 0 : 180 });
    return { boxes: [box(0, 0.21, 4, 286), box(0.72, 1, 4, 286), box(0.32, 0.61, 4, 286)], links: [link(0.227, 0.31), link(0.704, 0.621)] };
  }
  const links = [0.22, 0.75].map((x) => ({ start: { x: x * width, y: 208 }, head: { x: x * width, y: 236 }, angle: 90 }));
  return { boxes: [box(0, 0.44, 4, 196), box(0.49, 1, 4, 196), box(0, 1, 242, 190)], links };
}

// The arrow from device `i` to the server, or back if the device is `replaced`. While it's offline, a barrier crosses the arrow.
function drawLink(g, link, i, { online, replaced }, ctx) {
  const [x, y] = [(link.start.x + link.head.x) / 2, (link.start.y + link.head.y) / 2];
  const [dx, dy] = inOneRow(ctx.width) ? [0, 22] : [18, 0];
  const reversed = replaced && { start: link.head, head: link.start, angle: link.angle + 180, hue: 2 - i };
  const sideLabel = i ? [x - 1.4 * dx, y + 4, "end"] : [x + 1.4 * dx, y + 4, "start"];
  drawMessage(mark(g, "g", "arrow"), { ...link, share: 1, hue: online ? i + 1 : 0, ...reversed });
  drawPath(g, "cut", online ? "" : zigzag([{ x: x - dx, y: y - dy }, { x: x + dx, y: y + dy }]), "fl-barrier");
  textAt(g, "state", dx ? sideLabel : [x, y - 32, "middle"], online ? "" : ctx.words.offline, "fl-strong fl-wrong");
}

// During playback, the devices keep showing the carts they sent, so that the merge can be compared with its inputs.
// In the last step, a device whose cart lost gets the winning one back.
function drawMerge(view, ctx) {
  const { apart } = view;  // the scene before the devices reconnect
  const { words, say } = ctx;
  const step = [ctx.revealed ? ctx.step : apart, view].find((scene) => scene?.devices);
  const sent = step.at > apart?.at ? apart : step;
  const { merged } = step;
  const winners = sent.devices.filter((cart, i) => step.devices[i].online && String(cart.stamp) === String(merged.stamp));
  const wrongRow = merged.rows.find(({ quantity, expected }) => !expected.includes(quantity));
  const loser = winners.length === 1 && wrongRow ? sent.devices.find((cart) => cart.stamp && cart !== winners[0]) : null;
  const replaced = step.final && step.devices.find(({ name, online }) => online && name === loser?.name);
  function iconStyles(cart, { item, quantity }) {
    const count = ({ rows }) => rows.find((row) => row.item === item).quantity;
    const showsMerge = cart.name === "server" || cart.name === replaced?.name;
    const sources = (showsMerge ? winners : [cart]).filter(({ unsent }) => unsent.length && !cart.questions.length);
    const added = sources.flatMap((source) => Array(Math.max(0, count(source) - count(sent.merged))).fill(source.name)).slice(0, quantity);
    const styles = added.map((name) => (cart === loser ? `${name} fl-cart-lost` : name));
    return [...Array(quantity - added.length).fill("shared"), ...styles].slice(0, ICON.maxCount);
  }
  const { boxes, links } = layout(ctx);
  const g = mark(ctx.svg, "g", "carts", { class: !apart && "fl-answer" });
  markEach(g, "links", links, (group, link, i) =>
    drawLink(group, link, i, { online: step.devices[i].online, replaced: step.devices[i] === replaced }, ctx));
  const devices = sent.devices.map((cart) => (cart.name === replaced?.name ? { ...replaced, warning: words.overwritten } : cart));
  const comparison = loser && merged.stamp[0] > loser.stamp[0] ? say(words.newer, { newer: savedAt(merged), older: savedAt(loser) }) : "";
  const verdict = wrongRow ? say(words.verdict, { item: wrongRow.title, expected: wrongRow.expected.join(" / ×"), got: wrongRow.quantity }) : view.server;
  const showsVerdict = (step.final || (ctx.revealed && !ctx.simple && wrongRow)) && !merged.questions.length;
  const tone = showsVerdict && wrongRow ? "fl-wrong" : "";
  const headlineAt = [boxes[2].x + boxes[2].width / 2, ctx.height - 8];
  centered(g, "headline", headlineAt, showsVerdict ? verdict : comparison, `${ctx.narrow ? "fl-big" : "fl-huge"} ${tone}`);
  marks(g, "carts", [...devices, merged], ({ name }) => name, (group, cart, i) => drawCart(group, cart, boxes[i], iconStyles, ctx));
}

export const picture = {
  height: (width) => (inOneRow(width) ? 338 : 466),
  actions,
  draw: drawMerge,
  restart(ctx) { ctx.chosen = null; },
};

// A history as bars that are dragged, and below it the map of the models with the verdict of each. With `spec.plain` the clients are
// people, and below stand the four promises to one of them.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, cover, draggable, fitting, grip, html, inLines, isNarrow, line, makePressable, mark, marks, paragraph, round, scale, setAttributes, widthOf } from "../kit/drawing.js";

const HISTORY = { top: 16, lane: 42, bar: 24, left: 48, bottom: 186 };
const openingLanes = (ctx) => (ctx.narrow ? { top: 22, lane: 76, bar: 44 } : { top: 24, lane: 92, bar: 56 });
const REASON_Y = 204;
const MAP = { top: 234, row: 42, box: 28, frame: 19, guarantee: 36, height: 464 };
// Where a model stands on the map: the middle of its box as a share of the width, and its row. Stronger is higher.
const STANDS = {
  linearizable: [0.45, 0], sequential: [0.45, 1], "causal convergence": [0.25, 2], "causal memory": [0.65, 2], PRAM: [0.8, 3],
  causal: [0.1, 4], "writes follow reads": [0.3, 4], "monotonic reads": [0.5, 4], "monotonic writes": [0.7, 4], "read your writes": [0.9, 4],
};
// On a phone, the session guarantees are a list, and the map moves down as far as the longest verdict needs.
const NARROW = { top: 204, row: 54, box: 36, pitch: 33, height: 578, covered: 280 };
const NARROW_SHARES = { linearizable: 0.5, sequential: 0.5, "causal convergence": 0.25, "causal memory": 0.75, causal: 0.42, PRAM: 0.88 };
const VERDICT_PX = 46;
const SIGN = { ok: "✓", violated: "✗", unknown: "?" };

// ---- what can be done: the browser alone knows which operation is chosen, and which model is looked at

const chosenOf = (ctx) => Math.min(ctx.chosen ?? 0, ctx.params.operations.length - 1);

const nameOf = (ctx, client) => ctx.words.people?.[client] ?? client;
const clientsOf = (view, ctx) => view.clients.filter((name) => !ctx.simple || view.operations.some(({ client }) => client === name));
const modelsOf = (view, ctx) => (ctx.simple && !ctx.spec.plain ? ctx.question().name.split("/") : Object.keys(ctx.words.promises ?? view.models));
const isJudged = (ctx) => ctx.revealed && (!ctx.step || ctx.step.final);

function look(ctx, what) {
  Object.assign(ctx, what);
  ctx.redraw();
}

const change = (ctx, index, what) => ctx.set("operations", ctx.params.operations.map((item, i) => (i === index ? { ...item, ...what } : item)));

function remove(ctx, index) {
  if (ctx.params.operations.length > 1) ctx.set("operations", ctx.params.operations.filter((_item, i) => i !== index));
}

const endOf = (client, operations) => Math.max(-1, ...operations.filter((one) => one.client === client).map((one) => one.to));

function add(ctx, client) {
  const { operations } = ctx.params;
  const from = endOf(client, operations) + 1;
  ctx.chosen = operations.length;
  ctx.set("operations", [...operations, { client, kind: "read", key: "x", value: 0, from, to: Math.min(from + 2, ctx.view.moments) }]);
}

function actions(view, ctx) {
  const { words, say, params: { operations } } = ctx;
  const index = chosenOf(ctx);
  const own = operations[index];
  const one = (name, value, text, what = {}) => ({
    key: `${name}-${value}`, text, label: name === "kind" ? text : `${words[name]} ${text}`, pressed: own[name] === value, act: () => change(ctx, index, { [name]: value, ...what }),
  });
  const values = Array.from({ length: view.values + 1 }, (_unused, value) => one("value", value, value ? String(value) : "∅"));
  return [
    { key: "own", title: say(words.own, { name: nameOf(ctx, own.client) }) },
    { key: "kind", buttons: [one("kind", "write", words.write, { value: own.value || 1 }), one("kind", "read", words.read)] },
    { key: "key", buttons: view.keys.map((key) => one("key", key, key)) },
    { key: "value", buttons: own.kind === "write" ? values.slice(1) : values },
    { key: "remove", buttons: [{ key: "remove", text: words.remove, disabled: operations.length < 2, act: () => remove(ctx, index) }] },
    { key: "new", title: words.add },
    { key: "add", buttons: view.clients.map((name) => ({
      key: `add-${name}`, text: nameOf(ctx, name), label: say(words.add_to, { name: nameOf(ctx, name) }), act: () => add(ctx, name),
      disabled: operations.length >= view.most || endOf(name, operations) + 1 >= view.moments,
    })) },
  ];
}

// ---- the history

// How far an operation can go without running into its client's others.
function roomOf(own, ctx) {
  const others = ctx.params.operations.filter((item) => item.client === own.client);
  return [Math.max(0, ...others.filter((one) => one.to <= own.from).map((one) => one.to)),
    Math.min(ctx.view.moments, ...others.filter((one) => one.from >= own.to).map((one) => one.from))];
}

function drawHistory(view, ctx) {
  const { words, say } = ctx;
  const { top, lane, bar } = ctx.simple ? openingLanes(ctx) : HISTORY;
  const x = ctx.simple ? scale(-0.8, Math.max(...view.operations.map(({ to }) => to)) + (ctx.narrow && ctx.spec.plain ? 1.3 : 0.7), HISTORY.left, ctx.width) : scale(0, view.moments, HISTORY.left, ctx.width - 8);
  const clients = clientsOf(view, ctx);
  const yOf = (client) => top + clients.indexOf(client) * lane;
  marks(ctx.svg, "clients", clients, (name) => name, (g, name) => {
    setAttributes(g, { transform: `translate(20 ${yOf(name) + bar / 2})` });
    mark(g, "line", "life", { x1: 24, x2: ctx.width - 22, class: "fl-history-life" });
    drawShape(g, { shape: "client", hue: 1 }, bar * 0.55);
    mark(g, "text", "name", { y: bar * 0.4 + 14, "text-anchor": "middle", class: "fl-strong" }, nameOf(ctx, name));
  });
  const told = isJudged(ctx) ? view.models[lookedAt(view, ctx)] : { operations: [], order: [] };
  const shown = view.order.slice(0, ctx.step?.at);
  const order = ctx.simple && isJudged(ctx) ? modelsOf(view, ctx).map((name) => view.models[name].order).find((one) => one.length) ?? [] : told.order;
  const culprit = view.order.findLast((i) => told.operations.includes(i) && view.operations[i].kind === "read");
  const linked = (order.length ? order : told.operations).map((i) => view.operations[i]);
  const path = linked.map(({ from, to, client }) => [x((from + to) / 2), yOf(client) + bar / 2]).map(([px, py], i) => (i ? `H${px}V${py}` : `M${px} ${py}`));
  mark(ctx.svg, "path", "link", { d: ctx.simple ? path.join("") : "", class: `fl-history-link fl-hue-${order.length ? "ok" : "failed"}` });
  marks(ctx.svg, "bars", view.operations, (_operation, i) => `${i} ${ctx.simple}`, (g, operation, i) => {
    const width = round(x(operation.to) - x(operation.from));
    const blamed = ctx.simple ? i === culprit : told.operations.includes(i);
    const place = order.indexOf(i);
    g.flClass = `fl-history-bar fl-history-${operation.kind}${i === chosenOf(ctx) && !ctx.simple ? " fl-history-chosen" : ""}${blamed ? " fl-history-blamed" : ""}`;
    setAttributes(g, { transform: `translate(${round(x(operation.from))} ${yOf(operation.client)})`, class: g.flClass, display: !shown.includes(i) && "none", "data-spot": i === shown.at(-1) && !isJudged(ctx) && "latest" });
    if (ctx.simple) return drawRequest(g, operation, ctx, { left: x(operation.from), width, bar, blamed, place });
    mark(g, "rect", "bar", { width, height: bar, rx: 6, class: "fl-history-body" });
    const middle = { x: round(width / 2), "text-anchor": "middle" };
    mark(g, "text", "word", { ...middle, y: bar / 2 + 5, class: "fl-strong" }, operation.text);
    let note = place >= 0 ? `#${place + 1}` : "";
    if (blamed) note = "⚠";
    mark(g, "text", "place", { ...middle, y: bar + 14, class: blamed ? "fl-wrong" : "fl-soft" }, note);
    listen(g, i, ctx);
    const [low, high] = roomOf(operation, ctx);
    const length = operation.to - operation.from;
    draggable(g, {
      label: `${nameOf(ctx, operation.client)}: ${operation.text}`, text: say(words.span, operation), value: operation.from, min: low, max: high - length, step: 1,
      // A bar is held where it was taken.
      at: (px) => x.invert(px) - (g.flHeldAt ??= x.invert(px) - operation.from),
      set: (from) => change(ctx, i, { from, to: from + length }),
    });
  });
  const own = view.operations[chosenOf(ctx)] ?? view.operations[0];
  draggable(grip(mark(ctx.svg, "g", "grip", { display: ctx.simple && "none" }), "end", x(own.to), yOf(own.client) + HISTORY.bar / 2, 30), {
    label: words.end, text: say(words.span, own), value: own.to, min: own.from + 1, max: roomOf(own, ctx)[1], step: 1, at: x.invert, set: (to) => change(ctx, chosenOf(ctx), { to }),
  });
}

// The opening view spells an operation out, and its box grows to fit the words.
function drawRequest(g, { kind, key, value, verb, noun }, ctx, { left, width, bar, blamed, place }) {
  const { words } = ctx;
  const lines = [verb ?? `${words[kind]} ${key}`, noun ?? String(value || words.missed)];
  const wide = Math.max(width, widthOf(lines[0]) + 6, widthOf(lines[1], 600) + 6);
  const middle = { x: width / 2, "text-anchor": "middle", class: ctx.narrow ? "fl-strong" : "fl-big" };
  mark(g, "rect", "bar", { x: (width - wide) / 2, width: wide, height: bar, rx: 12, class: `fl-node-shape fl-hue-${blamed ? "failed" : 1}` });
  mark(g, "text", "verb", { ...middle, y: bar / 2 - 5, class: null }, lines[0]);
  mark(g, "text", "noun", { ...middle, y: bar / 2 + 13 }, lines[1]);
  const replica = mark(g, "g", "replica", { transform: `translate(28 ${bar / 2})`, display: !(noun && ctx.revealed && width > widthOf(noun, 600, 15) + 100) && "none" });
  drawShape(replica, { shape: "database", text: value ? "✓" : "✗", hue: blamed ? "failed" : value }, 15);
  const note = value ? words.blamed : words.stale;
  const x = Math.min(width / 2, ctx.width - left - widthOf(note, 600, 15) / 2);
  mark(g, "text", "note", { ...middle, x, y: bar + 19, class: "fl-big fl-wrong fl-halo" }, blamed ? note : "");
  drawShape(mark(g, "g", "place", { transform: `translate(${width} -6)`, display: place < 0 && "none" }), { text: String(place + 1), hue: "ok", lead: true }, 11);
}

function listen(g, index, ctx) {
  if (g.flListens) return;
  g.flListens = true;
  g.addEventListener("focus", () => look(ctx, { chosen: index }));
  g.addEventListener("pointerdown", () => { g.flHeldAt = null; });
  g.addEventListener("keydown", (event) => { if (event.key === "Delete") remove(ctx, index); });
}

// ---- the map

// The weakest model that is violated says most about a history.
function lookedAt(view, ctx) {
  const names = modelsOf(view, ctx);
  return ctx.model ?? names.findLast((name) => view.models[name].status === "violated") ?? names[0];
}

const reasonOf = (name, { models }, { words }) => `${words.names[name]}: ${words.status[models[name].status]}. ${models[name].reason}`;

// Room for any model's verdict, so that the map stays put when one is selected.
const reasonHeight = (width, view, ctx) => 17 * Math.max(...Object.keys(view.models).map((name) => inLines(reasonOf(name, view, ctx), width - 4).length));

function drawReason(view, ctx) {
  const text = ctx.revealed && !ctx.simple ? reasonOf(lookedAt(view, ctx), view, ctx) : "";
  const group = mark(ctx.svg, "g", "reason", { "aria-live": "polite", class: "fl-answer" });
  const [first, ...others] = inLines(text, ctx.width - 4);
  paragraph(group, "lines", ctx.narrow ? text : `${first} ${fitting(others.join(" "), ctx.width - 4)}`, { x: 2, y: REASON_Y, width: ctx.width - 4 });
}

const sessionsTop = (width) => (isNarrow(width) ? NARROW.top + 4 * NARROW.row : MAP.top + 4 * MAP.row);

function narrowBoxOf(name, width) {
  const listed = Object.keys(STANDS).filter((one) => !(one in NARROW_SHARES)).indexOf(name);
  if (listed >= 0) return { x: width * 0.4, y: sessionsTop(width) + MAP.frame + listed * NARROW.pitch, width: width * 0.8 - 12, height: MAP.box, listed: true };
  const row = Math.min(STANDS[name][1], 3);
  const share = row < 2 ? 0.96 : name === "PRAM" ? 0.22 : 0.46;
  return { x: NARROW_SHARES[name] * width, y: NARROW.top + row * NARROW.row, width: share * width, height: NARROW.box };
}

function boxOf(name, width) {
  if (isNarrow(width)) return narrowBoxOf(name, width);
  const [share, row] = STANDS[name];
  const last = row === 4;
  return {
    x: share * width, y: MAP.top + row * MAP.row + (last ? MAP.frame : 0), width: last ? Math.min(width * 0.2 - 5, 150) : row < 2 ? 290 : Math.min(width * 0.32, 188), height: last ? MAP.guarantee : MAP.box,
  };
}

// Shapes of a verdict: round for satisfied, cut corners for violated, a plain box in dashes for what cannot be told.
function outline(status, width, height) {
  const [w, h] = [round(width / 2), height / 2];
  if (status === "violated") return `M${-w + 9} ${-h}H${w - 9}L${w} ${-h + 9}V${h - 9}L${w - 9} ${h}H${-w + 9}L${-w} ${h - 9}V${-h + 9}z`;
  const r = status === "ok" ? 13 : 2;
  return `M${-w + r} ${-h}H${w - r}a${r} ${r} 0 0 1 ${r} ${r}V${h - r}a${r} ${r} 0 0 1 ${-r} ${r}H${-w + r}a${r} ${r} 0 0 1 ${-r} ${-r}V${-h + r}a${r} ${r} 0 0 1 ${r} ${-r}z`;
}

function drawMap(parent, view, ctx) {
  const { words, width } = ctx;
  const group = mark(parent, "g", "map", { role: "group", "aria-label": words.map, class: "fl-answer" });
  // Until the prediction, a phone's picture is too short for the map.
  setAttributes(group, { transform: ctx.narrow ? `translate(0 ${reasonHeight(width, view, ctx)})` : null, display: ctx.narrow && !ctx.revealed ? "none" : null });
  const [first, last] = ["writes follow reads", "read your writes"].map((name) => boxOf(name, width));
  const [left, top] = [round(first.x - first.width / 2 - 2.5), sessionsTop(width)];
  mark(group, "rect", "sessions", { x: left, y: top, width: round(last.x + last.width / 2 + 2.5 - left), height: last.y + last.height + 5 - top, rx: 10, class: "fl-history-sessions" });
  mark(group, "text", "sessions-name", { x: left + 10, y: top + 14, class: "fl-soft" }, words.sessions);
  const arrows = Object.entries(view.implies).flatMap(([strong, weaker]) => arrowsFrom(strong, weaker, view, width));
  marks(group, "arrows", arrows, ({ key }) => key, (g, { a, b }) => {
    const route = b.listed ? [[a.x, b.y + b.height / 2], [b.x + b.width / 2 + 1, b.y + b.height / 2]] : [[b.x, b.y - 1]];
    mark(g, "path", "line", { d: line([[a.x, a.y + a.height], ...route]), class: "fl-history-implies", "marker-end": arrowHead(ctx, "plain") });
  });
  marks(group, "models", Object.keys(STANDS), (name) => name, (g, name) => {
    const box = boxOf(name, width);
    const { status } = view.models[name];
    const looked = name === lookedAt(view, ctx);
    setAttributes(g, { transform: `translate(${round(box.x)} ${round(box.y + box.height / 2)})` });
    g.flClass = `fl-history-model fl-history-is-${status}${looked ? " fl-history-looked" : ""}`;
    mark(g, "path", "box", { d: outline(status, box.width, box.height), class: "fl-history-box" });
    // Lines only wrap at spaces, and "Read-your-writes" is wider than its box.
    const lines = inLines(`${SIGN[status]}\u00a0${words.names[name].replaceAll("-", " ")}`, box.width - 8, 600);
    marks(g, "words", lines, (_line, i) => i, (inner, one, i) =>
      mark(inner, "text", "line", { y: 4.5 + (i - (lines.length - 1) / 2) * 15, "text-anchor": "middle", class: "fl-strong" }, one));
    makePressable(g, "fl-press", `${words.names[name]}: ${words.status[status]}`, () => look(ctx, { model: name }), { pressed: looked });
  });
}

// ---- the models in question, and whether each one holds

const verdictsTop = (view, ctx) => (ctx.simple ? 22 + clientsOf(view, ctx).length * openingLanes(ctx).lane : REASON_Y + 44);
const columnsOf = (ctx) => (ctx.simple && !ctx.narrow ? 2 : 1);

function drawVerdicts(names, view, ctx) {
  const { words } = ctx;
  const columns = columnsOf(ctx);
  const width = ctx.width / columns;
  marks(ctx.svg, "verdicts", names, (name) => name, (g, name, i) => {
    const status = isJudged(ctx) ? view.models[name].status : "unknown";
    const result = isJudged(ctx) ? words.status[status] : "";
    const detail = result && status === "ok" && view.models[name].order.length ? words.order : result;
    setAttributes(g, { transform: `translate(${(i % columns) * width} ${verdictsTop(view, ctx) + Math.floor(i / columns) * VERDICT_PX})` });
    mark(g, "rect", "box", { x: 3, width: width - 6, height: VERDICT_PX - 6, rx: 8, class: "fl-history-box" });
    mark(g, "text", "name", { x: 12, y: 17, class: "fl-node-title" }, `${result && SIGN[status]} ${words.names[name]}`);
    mark(g, "text", "text", { x: 12, y: 33 }, fitting(words.promises?.[name] ?? detail, width - 16));
    makePressable(g, `fl-press fl-told fl-history-is-${status}`, `${words.names[name]}: ${result}`, () => look(ctx, { model: name }), { pressed: name === ctx.model, disabled: !ctx.revealed });
  });
}

// The arrows from a model to what it implies by itself, not only through another one. One that implies all session guarantees
// points to the frame around them.
function arrowsFrom(strong, weaker, view, width) {
  const from = boxOf(strong, width);
  const all = view.guarantees.every((name) => weaker.includes(name));
  const through = new Set(weaker.flatMap((name) => view.implies[name] ?? []));
  const single = weaker.filter((name) => (all ? !view.guarantees.includes(name) : !through.has(name)));
  const arrows = single.map((weak) => ({ key: `${strong}>${weak}`, a: from, b: boxOf(weak, width) }));
  // On a phone, these two arrows go straight down, on either side of "causal".
  const x = isNarrow(width) ? width * (from.x < width / 2 ? 0.1 : 0.72) : null;
  return all ? [...arrows, { key: `${strong}>all`, a: { ...from, x: x ?? from.x }, b: { x: x ?? (from.x + width * 0.4) / 2, y: sessionsTop(width) } }] : arrows;
}

export const picture = {
  height(width, view, ctx) {
    if (ctx.simple || ctx.spec.plain) return verdictsTop(view, ctx) + modelsOf(view, ctx).length / columnsOf(ctx) * VERDICT_PX;
    if (!ctx.narrow) return MAP.height;
    return ctx.revealed ? NARROW.height + reasonHeight(width, view, ctx) : NARROW.covered;
  },
  actions,

  draw(view, ctx) {
    drawHistory(view, ctx);
    const listed = ctx.simple || ctx.spec.plain;
    drawVerdicts(listed ? modelsOf(view, ctx) : [], view, ctx);
    drawReason(view, ctx);
    marks(ctx.svg, "map", listed ? [] : ["map"], String, (parent) => {
      drawMap(parent, view, ctx);
      cover(ctx, { parent, x: 1, y: HISTORY.bottom, width: ctx.width - 2, height: ctx.height - HISTORY.bottom - 2 });
    });
  },

  signs: (host, ctx) => host.append(...ctx.words.signs.map((text) => html("p", {}, text))),
  restart: (ctx) => Object.assign(ctx, { chosen: null, model: null }),
};

// A history as bars that are dragged, and below it the map of the models with the verdict of each. With `spec.plain` the clients are
// people, and below stand the four promises to one of them.

import { arrowHead, cover, draggable, fitting, grip, html, inLines, isNarrow, line, makePressable, mark, marks, paragraph, round, scale, setAttributes } from "../kit/drawing.js";

const HISTORY = { top: 16, lane: 42, bar: 24, left: 28, bottom: 186 };
const REASON_Y = 204;
const MAP = { top: 234, row: 46, box: 28, frame: 19, guarantee: 36, height: 480 };
// Where a model stands on the map: the middle of its box as a share of the width, and its row. Stronger is higher.
const STANDS = {
  linearizable: [0.45, 0], sequential: [0.45, 1], "causal convergence": [0.25, 2], "causal memory": [0.65, 2], PRAM: [0.8, 3],
  causal: [0.1, 4], "writes follow reads": [0.3, 4], "monotonic reads": [0.5, 4], "monotonic writes": [0.7, 4], "read your writes": [0.9, 4],
};
// On a phone, the session guarantees are a list, and the map moves down as far as the longest verdict needs.
const NARROW = { top: 204, row: 54, box: 36, pitch: 33, height: 578, covered: 280 };
const NARROW_SHARES = { linearizable: 0.5, sequential: 0.5, "causal convergence": 0.25, "causal memory": 0.75, causal: 0.42, PRAM: 0.88 };
const PROMISES = { top: 192, row: 46, share: 0.47 };
const SIGN = { ok: "✓", violated: "✗", unknown: "?" };

// ---- what can be done: the browser alone knows which operation is chosen, and which model is looked at

const chosenOf = (ctx) => Math.min(ctx.chosen ?? 0, ctx.params.operations.length - 1);

const nameOf = (ctx, client) => ctx.words.people?.[client] ?? client;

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
  const left = HISTORY.left + (ctx.spec.plain ? 24 : 0);
  const x = scale(0, view.moments, left, ctx.width - 8);
  const yOf = (client) => HISTORY.top + view.clients.indexOf(client) * HISTORY.lane;
  marks(ctx.svg, "clients", view.clients, (name) => name, (g, name) => {
    const y = yOf(name) + HISTORY.bar / 2;
    mark(g, "line", "life", { x1: left - 4, x2: ctx.width - 2, y1: y, y2: y, class: "fl-history-life" });
    mark(g, "text", "name", { x: 2, y: y + 5, class: "fl-big" }, nameOf(ctx, name));
  });
  mark(ctx.svg, "text", "time", { x: ctx.width - 2, y: 10, "text-anchor": "end", class: "fl-soft" }, words.time);
  const told = ctx.revealed ? view.models[lookedAt(view, ctx)] : { operations: [], order: [] };
  marks(ctx.svg, "bars", view.operations, (_operation, i) => i, (g, operation, i) => {
    const width = round(x(operation.to) - x(operation.from));
    const blamed = told.operations.includes(i);
    const place = told.order.indexOf(i);
    setAttributes(g, { transform: `translate(${round(x(operation.from))} ${yOf(operation.client)})` });
    g.flClass = `fl-history-bar fl-history-${operation.kind}${i === chosenOf(ctx) ? " fl-history-chosen" : ""}${blamed ? " fl-history-blamed" : ""}`;
    mark(g, "rect", "bar", { width, height: HISTORY.bar, rx: 4, class: "fl-history-body" });
    mark(g, "text", "word", { x: round(width / 2), y: 16.5, "text-anchor": "middle", class: "fl-strong" }, operation.text);
    mark(g, "text", "place", { x: round(width / 2), y: 37, "text-anchor": "middle", class: "fl-soft" }, place >= 0 ? String(place + 1) : blamed ? "⚠" : "");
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
  draggable(grip(ctx.svg, "end", x(own.to), yOf(own.client) + HISTORY.bar / 2, 30), {
    label: words.end, text: say(words.span, own), value: own.to, min: own.from + 1, max: roomOf(own, ctx)[1], step: 1, at: x.invert, set: (to) => change(ctx, chosenOf(ctx), { to }),
  });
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
const lookedAt = (view, ctx) => ctx.model ?? Object.keys(view.models).findLast((name) => view.models[name].status === "violated") ?? Object.keys(view.models)[0];

const reasonOf = (name, { models }, { words }) => `${words.names[name]}: ${words.status[models[name].status]}. ${models[name].reason}`;

// Room for any model's verdict, so that the map stays put when one is selected.
const reasonHeight = (width, view, ctx) => 17 * Math.max(...Object.keys(view.models).map((name) => inLines(reasonOf(name, view, ctx), width - 4).length));

function drawReason(view, ctx) {
  const text = ctx.revealed ? reasonOf(lookedAt(view, ctx), view, ctx) : "";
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

function drawMap(view, ctx) {
  const { words, width } = ctx;
  const group = mark(ctx.svg, "g", "map", { role: "group", "aria-label": words.map, class: "fl-answer" });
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

// ---- the promises: what each of them says, and whether it was kept

// A verdict is next to its guarantee, or under it on a phone, where the row grows to fit.
function promiseRows(width, view, { words, narrow, revealed }) {
  const left = narrow ? 12 : Math.round(width * PROMISES.share);
  let bottom = PROMISES.top;
  return Object.entries(words.promises).map(([name, text]) => {
    const { status, reason } = view.models[name];
    const told = status === "ok" ? words.kept : status === "violated" ? reason : words.status[status];
    const lines = revealed ? inLines(`${SIGN[status]}\u00a0${told}`, width - left - 12, 600).slice(0, narrow ? Infinity : 2) : [];
    const y = bottom;
    bottom += PROMISES.row + (narrow ? lines.length * 17 + 3 : 0);
    return { name, text, status, told, lines, left, y, bottom, first: y + (narrow ? 51 : lines.length > 1 ? 17 : 25) };
  });
}

function drawPromises(view, ctx) {
  const { words, width, revealed } = ctx;
  const half = Math.round(width * PROMISES.share);
  const room = (ctx.narrow ? width : half) - 16;
  marks(ctx.svg, "promises", promiseRows(width, view, ctx), ({ name }) => name, (g, { name, text, status, told, lines, left, y, bottom, first }) => {
    const now = revealed && name === lookedAt(view, ctx) && (status !== "ok" || name === ctx.model);
    g.flClass = "fl-history-promise";
    mark(g, "rect", "box", { x: 1, y, width: width - 2, height: bottom - y - 6, rx: 6, class: `fl-history-told${now ? " fl-history-now" : ""}` });
    mark(g, "text", "name", { x: 12, y: y + 17, class: "fl-strong" }, fitting(words.names[name], room, 600));
    mark(g, "text", "text", { x: 12, y: y + 33, class: "fl-soft" }, fitting(text, room));
    marks(g, "told", lines, (_line, n) => n, (one, line_, n) =>
      mark(one, "text", "line", { x: left, y: first + n * 16, class: `fl-answer ${status === "ok" ? "fl-good" : "fl-strong"}` }, line_));
    makePressable(g, "fl-press fl-told", `${words.names[name]}: ${revealed ? told : text}`, () => look(ctx, { model: name }), { pressed: now, disabled: !revealed });
  });
  const parent = mark(ctx.svg, "g", "lid", { display: ctx.narrow ? "none" : null });
  cover(ctx, { parent, x: half - 8, y: PROMISES.top + 4, width: width - half, height: 4 * PROMISES.row - 14 });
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
    if (ctx.spec.plain) return promiseRows(width, view, ctx).at(-1).bottom;
    if (!ctx.narrow) return MAP.height;
    return ctx.revealed ? NARROW.height + reasonHeight(width, view, ctx) : NARROW.covered;
  },
  actions,

  draw(view, ctx) {
    drawHistory(view, ctx);
    if (ctx.spec.plain) return drawPromises(view, ctx);
    drawReason(view, ctx);
    drawMap(view, ctx);
    cover(ctx, { x: 1, y: HISTORY.bottom, width: ctx.width - 2, height: ctx.height - HISTORY.bottom - 2 });
  },

  signs: (host, ctx) => host.append(...ctx.words.signs.map((text) => html("p", {}, text))),
  restart: (ctx) => Object.assign(ctx, { chosen: null, model: null }),
};

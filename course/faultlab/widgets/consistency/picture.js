// A history as bars that are dragged, and below it the map of the models with the verdict of each. With `spec.plain` the clients are
// people, and below stand the four promises to one of them.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, cover, draggable, fitting, grip, html, inLines, isNarrow, line, makePressable, mark, marks, paragraph, round, scale, setAttributes, widthOf } from "../kit/drawing.js";

const HISTORY = { top: 16, lane: 42, bar: 24, left: 48, bottom: 186 };
const OPENING = { top: 22, lane: 62, bar: 44 };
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
const STORY = { replica: 48, top: 78, bottom: 190, height: 282 };
const SIGN = { ok: "✓", violated: "✗", unknown: "?" };

// ---- what can be done: the browser alone knows which operation is chosen, and which model is looked at

const chosenOf = (ctx) => Math.min(ctx.chosen ?? 0, ctx.params.operations.length - 1);

const nameOf = (ctx, client) => ctx.words.people?.[client] ?? client;
const clientsOf = (view, ctx) => view.clients.filter((name) => !ctx.simple || view.operations.some(({ client }) => client === name));
const modelsOf = (view, ctx) => (ctx.simple && !ctx.spec.plain ? ctx.question().name.split("/") : Object.keys(view.models));
const hueOf = (client, ctx) => ctx.view.clients.indexOf(client) + 1;
const isStory = (view, ctx) => ctx.simple && "noun" in view.operations[0];
const timeScale = (view, ctx) => scale(0, ctx.simple ? Math.max(...view.operations.map(({ to }) => to)) : view.moments, HISTORY.left, ctx.width - 8);
const culpritOf = (model, view) => view.order.findLast((i) => model.operations.includes(i) && view.operations[i].kind === "read");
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

function drawHistory(parent, view, ctx) {
  const { words, say } = ctx;
  const { top, lane, bar } = ctx.simple ? OPENING : HISTORY;
  const x = timeScale(view, ctx);
  const clients = clientsOf(view, ctx);
  const yOf = (client) => top + clients.indexOf(client) * lane;
  mark(parent, "text", "time", { x: ctx.width - 4, y: 13, "text-anchor": "end", class: "fl-node-title fl-soft" }, ctx.simple ? words.time : "");
  marks(parent, "clients", clients, (name) => name, (g, name) => {
    setAttributes(g, { transform: `translate(20 ${yOf(name) + bar / 2})` });
    mark(g, "line", "life", { x1: 24, x2: ctx.width - 22, class: "fl-history-life" });
    drawShape(g, { shape: "client", hue: hueOf(name, ctx), lead: true }, bar * 0.5);
    mark(g, "text", "name", { y: bar * 0.4 + 14, "text-anchor": "middle", class: "fl-strong" }, nameOf(ctx, name));
  });
  const told = isJudged(ctx) ? view.models[lookedAt(view, ctx)] : { operations: [], order: [] };
  marks(parent, "bars", view.operations, (_operation, i) => `${i} ${ctx.simple}`, (g, operation, i) => {
    const width = round(x(operation.to) - x(operation.from));
    const blamed = told.operations.includes(i);
    const place = told.order.indexOf(i);
    g.flClass = `fl-history-bar fl-history-${operation.kind}${i === chosenOf(ctx) && !ctx.simple ? " fl-history-chosen" : ""}${blamed ? " fl-history-blamed" : ""}`;
    setAttributes(g, { transform: `translate(${round(x(operation.from))} ${yOf(operation.client)})`, class: g.flClass });
    if (ctx.simple) return drawRequest(g, operation, ctx, { width });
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
  draggable(grip(mark(parent, "g", "grip", { display: ctx.simple && "none" }), "end", x(own.to), yOf(own.client) + HISTORY.bar / 2, 30), {
    label: words.end, text: say(words.span, own), value: own.to, min: own.from + 1, max: roomOf(own, ctx)[1], step: 1, at: x.invert, set: (to) => change(ctx, chosenOf(ctx), { to }),
  });
}

// An operation in its client's color, spelled out if there is room.
function drawRequest(g, { client, kind, key, value, text }, ctx, { width, blamed }) {
  const spelled = [ctx.words[kind], `${key} ${value ? `= ${value}` : ctx.words.missed}`];
  const lines = spelled.every((one) => widthOf(one, 600) < width) ? spelled : [client, text];
  const box = mark(g, "g", "request", { "text-anchor": "middle", class: `fl-node fl-history-chip fl-hue-${blamed ? "failed" : hueOf(client, ctx)}`, "data-lead": blamed || kind === "write" });
  mark(box, "rect", "box", { width, height: OPENING.bar, rx: 10, class: "fl-node-shape" });
  lines.forEach((one, i) => mark(box, "text", i, { x: width / 2, y: 17 + 18 * i, class: i && width > 80 ? "fl-big" : "fl-strong" }, widthOf(one, 600) < width ? one : ""));
}

// ---- a user's story: each request is a screen, served by one of two replicas. The first write is slow to reach the second.

function drawItem(parent, key, { noun, value }, { x, y, width, hue }) {
  const g = mark(parent, "g", key, { "text-anchor": "middle", class: `fl-node fl-history-chip fl-hue-${hue}`, "data-lead": Boolean(value) });
  mark(g, "rect", "box", { x: x - width / 2, y: y - 15, width, height: 30, rx: 10, class: value ? "fl-node-shape" : "fl-history-slot" });
  mark(g, "text", "noun", { x, y: y + 4.5, class: width > Math.max(80, widthOf(noun, 600, 15) + 16) ? "fl-big" : "fl-strong", "text-decoration": !value && "line-through" }, noun);
}

function drawStory(parent, { operations, guide }, ctx) {
  const { words, narrow } = ctx;
  const done = operations.slice(0, ctx.revealed ? (ctx.step?.at ?? Infinity) + 1 : 0);
  const right = ctx.width - (narrow ? 18 : 124);
  const pitch = (right + (narrow ? 4 : 14)) / operations.length;
  const width = pitch - (narrow ? 4 : 14);
  const itemHue = ({ key }) => hueOf(operations.find((one) => one.key === key).client, ctx);
  const [middle, wire] = [(STORY.top + STORY.bottom) / 2, (right + ctx.width) / 2];
  mark(parent, "path", "copy", { d: `M${right} 25H${wire}V${2 * middle - 24}H${right + 2}`, class: "fl-history-slot", "marker-end": arrowHead(ctx, "plain") });
  marks(parent, "copying", done.slice(0, 1), () => "copy", (g, write) => {
    setAttributes(g, { class: "fl-history-slides", style: "--from: 0 -100px" });
    drawItem(g, "item", narrow ? { ...write, noun: "" } : write, { x: wire, y: middle, width: narrow ? 12 : 104, hue: 1 });
  });
  mark(parent, "text", "late", { x: wire, y: 15, "text-anchor": "middle", class: "fl-node-title" }, narrow ? "" : words.late);
  marks(parent, "replicas", [1, 2 * middle - STORY.replica], String, (g, y, i) => {
    mark(g, "rect", "card", { y, width: right, height: STORY.replica, rx: 12, class: "fl-history-replica" });
    drawShape(mark(g, "g", "node", { transform: `translate(26 ${y + 24})` }), { shape: "database", hue: 0, text: narrow ? String(i + 1) : "" }, 15);
    mark(g, "text", "name", { x: 52, y: y + 29, class: "fl-big" }, narrow ? "" : ctx.say(words.replica, { name: i + 1 }));
    const step = isJudged(ctx) ? guide.find(({ key }) => key) : ctx.step;
    const writes = done.filter(({ kind }) => kind === "write");
    if (i && step?.key) writes.reverse();  // The callout points at the last item.
    const size = Math.max(...operations.map(({ noun }) => widthOf(noun, 600, narrow ? 12 : 18))) + 16;
    const xOf = (k) => (narrow ? 48 : 156) + k * (size + 6) + size / 2;
    marks(g, "items", writes, ({ key }) => key, (item, write, k) => drawItem(item, "item", { ...write, value: !i || write !== done[0] }, { x: xOf(k), y: y + 24, width: size, hue: i && write === done[0] ? "failed" : itemHue(write) }));
    const x = xOf(writes.length - 0.5);
    callout(ctx, g, "says", step?.replica === i + 1 && step.says, { x, y: y + 24, side: "right", width: right - x - 8, tone: step?.key ? "failed" : "plain" });
  });
  marks(parent, "screens", operations, (_one, i) => i, (g, one, i) => {
    const ends = guide[i].replica === 2 ? [STORY.bottom + 26, STORY.bottom + 6] : [STORY.top - 25, STORY.top - 6];
    const [from, to] = one.kind === "write" ? ends.toReversed() : ends;
    const back = 7 * Math.sign(from - to);
    setAttributes(g, { transform: `translate(${round(i * pitch + width / 2)} 0)`, "text-anchor": "middle", class: `fl-hue-${one.value ? itemHue(one) : "failed"}`, opacity: i > ctx.step?.at ? 0.3 : 1 });
    mark(g, "rect", "card", { x: -width / 2, y: STORY.top, width, height: STORY.bottom - STORY.top, rx: 12, class: "fl-card" });
    mark(g, "path", "request", { d: `M0 ${from}V${to}m-7 ${back}L0 ${to}l7 ${back}`, class: "fl-history-link" });
    drawShape(mark(g, "g", "user", { transform: `translate(0 ${STORY.top + 24})` }), { shape: "client", hue: hueOf(one.client, ctx), lead: true }, width < 150 ? 15 : 20);
    const lines = [nameOf(ctx, one.client), one.verb];
    marks(g, "lines", width < 150 ? lines : [`${i + 1}. ${lines.join(" ")}`], String, (row, text, k) => mark(row, "text", "line", { y: STORY.top + (width < 150 ? 50 : 60) + 15 * k, class: width < 150 ? "fl-strong" : "fl-big" }, text));
    drawItem(g, "item", one, { x: 0, y: STORY.bottom - 25, width: Math.min(width * 0.92, 140), hue: one.value ? itemHue(one) : "failed" });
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
    mark(g, "rect", "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: 10, class: "fl-history-box" });
    // Lines only wrap at spaces, and "Read-your-writes" is wider than its box.
    const lines = inLines(`${SIGN[status]}\u00a0${words.names[name].replaceAll("-", " ")}`, box.width - 8, 600);
    marks(g, "words", lines, (_line, i) => i, (inner, one, i) =>
      mark(inner, "text", "line", { y: 4.5 + (i - (lines.length - 1) / 2) * 15, "text-anchor": "middle", class: "fl-strong" }, one));
    makePressable(g, "fl-press", `${words.names[name]}: ${words.status[status]}`, () => look(ctx, { model: name }), { pressed: looked });
  });
}

// ---- the models in question, and whether each one holds

function cardsOf(view, ctx) {
  let top = ctx.simple ? OPENING.top + 8 + clientsOf(view, ctx).length * OPENING.lane : REASON_Y + 44;
  if (isStory(view, ctx)) top = STORY.height;
  const [columns, short, tall] = ctx.simple && !ctx.narrow ? [2, 54, 166] : [1, 46, 140];
  return { top, columns, height: ctx.spec.plain ? short : tall };
}

// The operations slide from the timeline into the order that a model found, or line up to show where it fails.
function drawOrder(g, name, checked, { view, ctx, left, top, width }) {
  const model = view.models[name];
  let order = model.order.length ? model.order : view.order.filter((i) => model.operations.includes(i));
  if (!checked || (!model.order.length && ["linearizable", "sequential"].includes(name))) ({ order } = view);
  const [pitch, y] = [(width - 16) / Math.max(3, order.length), top + (ctx.narrow ? 48 : 64)];
  const culprit = order.indexOf(culpritOf(model, view));
  marks(g, "order", order, (i) => `${i} ${checked}`, (slot, i, k) => {
    const [one, x] = [view.operations[i], left + 12 + k * pitch];
    const from = [timeScale(view, ctx)(one.from) - x, OPENING.top + clientsOf(view, ctx).indexOf(one.client) * OPENING.lane - y];
    setAttributes(slot, { transform: `translate(${round(x)} ${y})`, class: checked && "fl-history-slides", style: `--from: ${from[0]}px ${from[1]}px; animation-delay: ${k * 200}ms` });
    if (checked) return drawRequest(slot, one, ctx, { width: pitch - 8, blamed: k === culprit });
    mark(slot, "rect", "slot", { width: pitch - 8, height: OPENING.bar, rx: 10, class: "fl-history-slot" });
    return mark(slot, "text", "place", { x: pitch / 2 - 4, y: 27, "text-anchor": "middle", class: "fl-big fl-soft" }, String(k + 1));
  });
  paragraph(g, "reason", order.length ? "" : model.reason, { x: left + 12, y: y + 24, width: width - 24 });
  const [says, x, tone] = culprit < 0 ? [model.order.length && ctx.words.fits, width / 2, "ok"] : [ctx.words.fails[Math.sign(view.operations[order[culprit]].value)], 8 + (culprit + 0.5) * pitch, "failed"];
  callout(ctx, g, "says", (isJudged(ctx) || ctx.step?.name === name) && says, { x: left + x, y: y + OPENING.bar + 3, side: "below", tone });
}

function drawVerdicts(names, view, ctx) {
  const { words, spec: { plain } } = ctx;
  const { top: first, columns, height } = cardsOf(view, ctx);
  const width = (ctx.width + 10) / columns - 12;
  marks(ctx.svg, "verdicts", names, (name) => name, (parent, name, i) => {
    const { status } = view.models[name];
    const result = isJudged(ctx) ? words.status[status] : "";
    const [left, top, airy] = [1 + (i % columns) * (width + 12), first + Math.floor(i / columns) * height, columns > 1 && width > 380];
    const baseline = columns > 1 ? Math.min(28, height * 0.39) : 18;
    const g = mark(parent, "g", "card", { transform: `translate(${left} ${top})` });
    mark(g, "rect", "box", { width, height: height - 5, rx: 12, class: "fl-card" });
    mark(g, "text", "name", { x: 12, y: baseline, class: !ctx.narrow && widthOf(words.names[name], 600, 15) < width - 110 ? "fl-big" : "fl-strong" }, words.names[name]);
    mark(g, "text", "text", { x: 12, y: baseline + (airy ? 19 : 16), style: airy && "font-size: 13.5px" }, words.promises[name]);
    const verdict = widthOf(`${words.names[name]} ${result}`, 600, 14) < width - 30 ? result : "";
    mark(g, "text", "result", { x: width - 10, y: baseline, "text-anchor": "end", class: `fl-node-title ${status === "ok" ? "fl-good" : "fl-wrong"}` }, result && (verdict || SIGN[status]));
    makePressable(g, `fl-press fl-told fl-history-is-${result && status}`, `${words.names[name]}: ${result}`, () => look(ctx, { model: name }), { pressed: name === ctx.model, disabled: !ctx.revealed });
    if (!plain) drawOrder(parent, name, isJudged(ctx) || i < ctx.step?.checked, { view, ctx, left, top, width });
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
    const { top, columns, height } = cardsOf(view, ctx);
    if (ctx.simple || ctx.spec.plain) return top + modelsOf(view, ctx).length / columns * height;
    if (!ctx.narrow) return MAP.height;
    return ctx.revealed ? NARROW.height + reasonHeight(width, view, ctx) : NARROW.covered;
  },
  actions,
  prepare(view, ctx) {
    if (!ctx.spec.plain) view.guide = ctx.question().name.split("/").map((name, i) => ({ name, text: view.checks[name], checked: i + 1, key: i === 0 }));
  },

  draw(view, ctx) {
    marks(ctx.svg, "scene", [isStory(view, ctx)], String, (g, story) => (story ? drawStory : drawHistory)(g, view, ctx));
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

// A history as bars that are dragged, and below it the map of the models with the verdict of each. With `spec.plain` the clients are
// people, and below stand the four promises to one of them.

import { callout } from "../kit/_callout.js";
import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, cover, draggable, fitting, grip, html, inLines, isNarrow, line, makePressable, mark, marks, paragraph, round, scale, setAttributes, widthOf } from "../kit/drawing.js";

const HISTORY = { top: 16, lane: 42, bar: 24, left: 48, bottom: 186 };
const OPENING = { top: 48, lane: 48, bar: 40 };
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
const STORY = { screen: 134, lanes: [200, 310] };
const SIGN = { ok: "✓", violated: "✗", unknown: "?" };

// ---- what can be done: the browser alone knows which operation is chosen, and which model is looked at

const chosenOf = (ctx) => Math.min(ctx.chosen ?? 0, ctx.params.operations.length - 1);

const nameOf = (ctx, client) => ctx.words.people?.[client] ?? client;
const clientsOf = (view, ctx) => view.clients.filter((name) => !ctx.simple || view.operations.some(({ client }) => client === name));
const modelsOf = (view, ctx) => (ctx.simple && !ctx.spec.plain ? ctx.question().name.split("/") : Object.keys(view.models));
const hueOf = (client, ctx) => ctx.view.clients.indexOf(client) + 1;
const isStory = (view, ctx) => ctx.simple && "noun" in view.operations[0];
const isJudged = (ctx) => ctx.revealed && (!ctx.simple || ctx.step?.final || !ctx.view.guide.length);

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
  const { top, lane, bar } = HISTORY;
  const x = scale(0, view.moments, HISTORY.left, ctx.width - 8);
  const yOf = (client) => top + view.clients.indexOf(client) * lane;
  marks(parent, "clients", view.clients, (name) => name, (g, name) => {
    setAttributes(g, { transform: `translate(20 ${yOf(name) + bar / 2})` });
    mark(g, "line", "life", { x1: 24, x2: ctx.width - 22, class: "fl-history-life" });
    drawShape(g, { shape: "client", hue: hueOf(name, ctx), lead: true }, bar * 0.5);
    mark(g, "text", "name", { y: bar * 0.4 + 14, "text-anchor": "middle", class: "fl-strong" }, nameOf(ctx, name));
  });
  const told = isJudged(ctx) ? view.models[lookedAt(view, ctx)] : { operations: [], order: [] };
  marks(parent, "bars", view.operations, (_operation, i) => i, (g, operation, i) => {
    const width = round(x(operation.to) - x(operation.from));
    const blamed = told.operations.includes(i);
    const place = told.order.indexOf(i);
    g.flClass = `fl-history-bar fl-history-${operation.kind}${i === chosenOf(ctx) && !ctx.simple ? " fl-history-chosen" : ""}${blamed ? " fl-history-blamed" : ""}`;
    setAttributes(g, { transform: `translate(${round(x(operation.from))} ${yOf(operation.client)})`, class: g.flClass });
    mark(g, "rect", "bar", { width, height: bar, rx: 6, class: "fl-history-body" });
    const middle = { x: round(width / 2), "text-anchor": "middle" };
    mark(g, "text", "word", { ...middle, y: bar / 2 + 5, class: "fl-strong" }, operation.text);
    const note = place >= 0 ? `#${place + 1}` : "";
    mark(g, "text", "place", { ...middle, y: bar + 14, class: blamed ? "fl-wrong" : "fl-soft" }, blamed ? "⚠" : note);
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

// ---- a user's story: each request is a screen, served by one of two replicas. The first write is slow to reach the second.

function drawScreen(g, { client, verb, noun, value }, i, { ctx, x, width }) {
  const size = width > 130 ? "fl-big" : "fl-strong";
  setAttributes(g, { transform: `translate(${x(i)} 1)` });
  mark(g, "rect", "card", { x: -width / 2, width, height: STORY.screen, rx: 12, class: "fl-card" });
  drawShape(mark(g, "g", "user", { transform: "translate(0 38)" }), { shape: "client", hue: hueOf(client, ctx), lead: true }, 28);
  const lines = width > 200 ? [`${i + 1}. ${nameOf(ctx, client)}`, `${verb} ${noun}`] : [`${i + 1}. ${nameOf(ctx, client)}`, verb, noun];
  marks(g, "lines", lines, String, (row, text, k) => mark(row, "text", "line", { y: 100 + (k - (lines.length - 1) / 2) * 19, class: `${size}${k && !value && ctx.revealed ? " fl-wrong" : ""}` }, text));
}

// A replica's lane turns blue when it gets the first write.
function drawReplicas(g, { operations, guide, models }, { ctx, x }) {
  const { words, step } = ctx;
  const [upper, lower] = STORY.lanes;
  const missed = guide.findIndex(({ key }) => key);
  mark(g, "path", "empty", { d: `M${x(0)} ${lower}H${ctx.width - 4}`, class: "fl-history-lane" });
  mark(g, "path", "stored", { d: `M${x(0)} ${upper}H${ctx.width - 4}M${x(missed + 0.36)} ${lower}H${ctx.width - 4}`, class: "fl-history-lane fl-hue-1" });
  mark(g, "text", "late", { x: Math.max(100, x(0.3 * missed + 0.2) - ctx.narrow * 14), y: lower - 40, class: "fl-node-title fl-arrow-copy" }, words.late);
  marks(g, "requests", operations.slice(0, step.at + 1), (_one, i) => i, (row, { kind, key, value }, i) => {
    const y = STORY.lanes[guide[i].replica - 1];
    const ends = [STORY.screen + 8, y - (i ? 15 : 28)];
    const [from, to, back] = kind === "write" ? [...ends, -7] : [...ends.toReversed(), 7];
    const arrival = x(i ? i + 0.7 : missed + 0.36);
    setAttributes(row, { class: `fl-hue-${value ? ctx.view.keys.indexOf(key) + 1 : "failed"}` });
    mark(row, "path", "copy", { d: kind === "write" ? `M${x(i)} ${y}C${x(i) + 60} ${y + 50} ${arrival} ${y + 20} ${arrival} ${lower - 8}` : "", class: "fl-history-dashed", "marker-end": arrowHead(ctx, i ? "plain" : "copy") });
    mark(row, "path", "arrow", { d: `M${x(i)} ${from}V${to}m-7 ${back}l7 ${-back}l7 ${back}`, class: "fl-history-link" });
    mark(row, "circle", "dot", { cx: x(i), cy: y, r: 9, class: "fl-history-link", style: "fill: var(--fl-card)" });
  });
  marks(g, "replicas", STORY.lanes, String, (row, y, i) => {
    drawShape(mark(row, "g", "store", { transform: `translate(${x(0)} ${y})` }), { shape: "database", hue: 1 - i, lead: !i }, 21);
    mark(row, "text", "name", { x: Math.max(40, x(0) - (ctx.narrow ? 10 : 0)), y: y + 40, class: "fl-node-title" }, ctx.say(words.replica, { name: i + 1 }));
  });
  const broken = step.final && Object.keys(models).find((name) => models[name].status === "violated");
  const says = broken ? `${SIGN.violated} ${words.names[broken]}` : (step.key || step.final) && words.missing;
  callout(ctx, g, "says", says, { x: x(missed), y: lower + 14, side: "below", tone: "failed", width: 2 * (x(missed) - x(0) - 32) });
}

function drawStory(g, view, ctx) {
  const pitch = (ctx.width + 6) / view.operations.length;
  const scene = { ctx, width: pitch - 8, x: (i) => round((i + 0.5) * pitch - 3) };
  setAttributes(g, { "text-anchor": "middle" });
  marks(g, "screens", view.operations, (_one, i) => i, (row, one, i) => drawScreen(row, one, i, scene));
  marks(g, "replicas", ctx.step ? ["both"] : [], String, (row) => drawReplicas(row, view, scene));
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

// Room for any model's verdict, so that the map stays put when one is selected.
const reasonHeight = (width, view) => 17 * Math.max(...view.log.map((verdict) => inLines(verdict, width - 4).length));

function drawReason(view, ctx) {
  const text = ctx.revealed && !ctx.simple ? view.log[Object.keys(view.models).indexOf(lookedAt(view, ctx))] : "";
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
  setAttributes(group, { transform: ctx.narrow ? `translate(0 ${reasonHeight(width, view)})` : null, display: ctx.narrow && !ctx.revealed ? "none" : null });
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

function cardsOf(width, view, ctx) {
  const lanes = clientsOf(view, ctx).length;
  if (isStory(view, ctx)) return { top: STORY.screen + 24, columns: 1, height: 56 };
  if (ctx.spec.plain) return { top: REASON_Y + 40, columns: 1, height: 52 };
  return { top: 1, columns: lanes > 2 && width > 700 ? 2 : 1, height: OPENING.top + lanes * OPENING.lane + 46 };
}

// An operation in its client's color, spelled out if there is room.
function drawRequest(g, { client, kind, key, value, text }, ctx, { width, blamed }) {
  const spelled = [ctx.words[kind], `${key} ${value ? `= ${value}` : ctx.words.missed}`];
  const lines = spelled.every((one) => widthOf(one, 600) < width - 4) ? spelled : [client, text];
  setAttributes(g, { "text-anchor": "middle", class: `fl-node fl-history-chip fl-hue-${blamed ? "failed" : hueOf(client, ctx)}`, "data-lead": blamed || kind === "write" });
  mark(g, "rect", "box", { x: -width / 2, width, height: OPENING.bar, rx: 6, class: "fl-node-shape" });
  lines.forEach((one, i) => mark(g, "text", i, { y: 16 + 17 * i, class: i && width > 80 ? "fl-big" : "fl-strong" }, widthOf(one, 600) < width ? one : ""));
}

// The history as one model sees it. Once checked, the operations slide into the order that it found, or show where it fails.
function drawAttempt(g, name, checked, { view, ctx, width }) {
  const model = checked ? view.models[name] : { order: [], operations: [] };
  const clients = clientsOf(view, ctx);
  const end = Math.max(...view.operations.map(({ to }) => to));
  const x = scale(0, end, ctx.narrow ? 30 : 70, width - 12);
  const yOf = (client) => OPENING.top + clients.indexOf(client) * OPENING.lane;
  const bottom = yOf(clients.at(-1)) + OPENING.bar;
  const culprit = model.operations.map((i) => view.operations[i]).sort((a, b) => a.from - b.from).findLast(({ kind }) => kind === "read");
  marks(g, "lanes", clients, String, (lane, client) => {
    mark(lane, "rect", "track", { x: x(0), y: yOf(client), width: x(end) - x(0), height: OPENING.bar, rx: 6, class: "fl-history-track" });
    drawShape(mark(lane, "g", "user", { transform: `translate(28 ${yOf(client) + 21})`, display: ctx.narrow && "none" }), { shape: "client", hue: hueOf(client, ctx), lead: true }, 18);
    mark(lane, "text", "name", { x: x(0) - 20, y: yOf(client) + 26, class: "fl-big" }, client);
  });
  const finished = view.operations.filter(({ kind, key, to }) => name === "linearizable" && kind === "write" && key === culprit?.key && to < culprit.from);
  marks(g, "finished", finished.slice(-1), () => "write", (row, { client, to }) => {
    mark(row, "path", "line", { d: `M${x(to) + 1} ${OPENING.top - 3}V${bottom + 4}`, class: "fl-history-dashed fl-hue-0" });
    mark(row, "text", "label", { x: x(to) + 10, y: yOf(client) + 25, class: "fl-node-title" }, to === endOf(client, view.operations) && x(to) < width - 160 ? ctx.words.finished : "");
  });
  marks(g, "requests", view.operations, (_one, i) => i, (row, one, i) => {
    const [from, to] = model.order.length ? [0.02, 0.98].map((side) => (model.order.indexOf(i) + side) * end / model.order.length) : [one.from, one.to];
    setAttributes(row, { style: `translate: ${round(x((from + to) / 2))}px ${yOf(one.client)}px` });
    drawRequest(row, one, ctx, { width: round(x(Math.min(to - from, one.to - one.from)) - x(0)), blamed: one === culprit });
  });
  // A callout under an upper lane would cover the next one.
  const fails = culprit?.client === clients.at(-1) && ctx.words.fails[Math.sign(culprit.value)];
  const says = model.order.length ? ctx.words.fits : fails;
  mark(g, "text", "time", { x: x(end), y: bottom + 26, "text-anchor": "end", class: "fl-node-title fl-soft" }, says ? "" : ctx.words.time);
  callout({ width: width - 8, narrow: ctx.narrow }, g, "says", says, { x: fails ? x((culprit.from + culprit.to) / 2) : width / 2, y: bottom + 2, side: "below", tone: fails ? "failed" : "ok" });
}

function drawVerdicts(names, view, ctx) {
  const { words, spec: { plain } } = ctx;
  const { top, columns, height } = cardsOf(ctx.width, view, ctx);
  const width = (ctx.width + 10) / columns - 12;
  marks(ctx.svg, "verdicts", names, (name) => name, (g, name, i) => {
    const { status } = view.models[name];
    const result = isJudged(ctx) ? (!plain && words.allows[status]) || words.status[status] : "";
    const wide = width > 740;
    const y = wide ? 29 : 20;
    setAttributes(g, { transform: `translate(${1 + (i % columns) * (width + 12)} ${top + Math.floor(i / columns) * height})` });
    mark(g, "rect", "box", { width, height: height - 8, rx: 12, class: "fl-card" });
    mark(g, "text", "name", { x: 14, y, class: wide ? "fl-big" : "fl-strong" }, words.names[name]);
    const beside = { x: 34 + Math.max(...names.map((one) => widthOf(words.names[one], 600, 15))), y, style: "font-size: 14px" };
    mark(g, "text", "text", wide ? beside : { x: 14, y: y + 17, style: null }, words.promises[name]);
    const taken = wide ? beside.x + widthOf(words.promises[name], 400, 14) : widthOf(words.names[name], 600);
    const verdict = taken + widthOf(result, 600, 13) < width - 52 ? result : "";
    mark(g, "text", "result", { x: width - 12, y, "text-anchor": "end", class: `fl-node-title ${status === "ok" ? "fl-good" : "fl-wrong"}` }, result && `${SIGN[status]} ${verdict}`);
    makePressable(g, "fl-press fl-told", `${words.names[name]}: ${result}`, () => look(ctx, { model: name }), { pressed: name === ctx.model, disabled: !ctx.revealed });
    if (!plain) drawAttempt(g, name, isJudged(ctx) || i < ctx.step?.checked, { view, ctx, width });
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
    const { top, columns, height } = cardsOf(width, view, ctx);
    if (ctx.simple || ctx.spec.plain) return top + modelsOf(view, ctx).length / columns * height;
    if (!ctx.narrow) return MAP.height;
    return ctx.revealed ? NARROW.height + reasonHeight(width, view) : NARROW.covered;
  },
  actions,
  prepare(view, ctx) {
    if (!ctx.spec.plain) view.guide = ctx.question().name.split("/").map((name, i) => ({ name, text: view.checks[name], checked: i + 1, key: i === 0 }));
  },

  draw(view, ctx) {
    marks(ctx.svg, "scene", ctx.simple && !ctx.spec.plain ? [] : [isStory(view, ctx)], String, (g, story) => (story ? drawStory : drawHistory)(g, view, ctx));
    const listed = ctx.simple || ctx.spec.plain;
    drawVerdicts(listed && !(isStory(view, ctx) && ctx.step) ? modelsOf(view, ctx) : [], view, ctx);
    drawReason(view, ctx);
    marks(ctx.svg, "map", listed ? [] : ["map"], String, (parent) => {
      drawMap(parent, view, ctx);
      cover(ctx, { parent, x: 1, y: HISTORY.bottom, width: ctx.width - 2, height: ctx.height - HISTORY.bottom - 2 });
    });
  },

  signs: (host, ctx) => host.append(...ctx.words.signs.map((text) => html("p", {}, text))),
  restart: (ctx) => Object.assign(ctx, { chosen: null, model: null }),
};

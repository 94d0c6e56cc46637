// Draws a history (`view.operations`) as draggable bars, above a map of the consistency models and their verdicts (`view.models`).
// With `spec.plain`, the clients are named users, and the four session guarantees replace the map. sessions.js draws their stories.

import { drawLoss, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupIf, hLine, indices, markEach, markIf,
  measure, moveTo, remember, rightAligned, ROOMY_PX, shownIf, textAt, toneOf, vLine } from "../kit/shorthands.js";
import { arrowHead, cover, draggable, fitting, grip, html, inLines, isNarrow, line, makePressable,
  mark, marks, paragraph, round, scale, setAttributes } from "../kit/drawing.js";
import { drawSessions, sessionsHeight } from "./sessions.js";

const HISTORY = { top: 16, lane: 42, bar: 24, left: 48, bottom: 186 };
const REASON_Y = 204;
const MAP = { top: 234, row: 42, box: 28, frame: 19, guarantee: 36, height: 464 };
// Each model's position on the map: [its center as a fraction of the width, its row]. Stronger models are higher.
const POSITIONS = {
  linearizable: [0.45, 0], sequential: [0.45, 1], "causal convergence": [0.25, 2], "causal memory": [0.65, 2], PRAM: [0.8, 3],
  causal: [0.1, 4], "writes follow reads": [0.3, 4], "monotonic reads": [0.5, 4], "monotonic writes": [0.7, 4], "read your writes": [0.9, 4],
};
// On a phone, the session guarantees are a list, and the map moves down as far as the longest verdict needs.
const NARROW = { top: 204, row: 54, box: 36, pitch: 33, height: 578, covered: 280 };
const NARROW_CENTERS = { linearizable: 0.5, sequential: 0.5, "causal convergence": 0.25, "causal memory": 0.75, causal: 0.42, PRAM: 0.88 };
// The rows of a model's card. `lastLane` and `verdict` are measured from the bottom, and `request` is a request's height.
const CARD = {
  wide: { name: 28, rule: 48, ruleWidth: 0.8, firstLane: 112, lastLane: 96, request: 44, time: 42, verdict: 20 },
  narrow: { name: 22, rule: 39, ruleWidth: 1, firstLane: 86, lastLane: 48, request: 36, time: 38, verdict: 10 },
};
const STATUS_ICONS = { ok: "✓", violated: "✗", unknown: "?" };

// The selected operation (`ctx.chosen`) and model (`ctx.model`) are browser-only state.
const selectedIndex = (ctx) => Math.min(ctx.chosen ?? 0, ctx.params.operations.length - 1);
const displayName = (ctx, client) => ctx.words.people?.[client] ?? client;
const shownClients = (view, ctx) => view.clients.filter((name) => !ctx.simple || view.operations.some(({ client }) => client === name));
const shownModels = (view, ctx) => (ctx.simple && !ctx.spec.plain ? ctx.question().name.split("/") : Object.keys(view.models));
const clientHue = (client, ctx) => ctx.view.clients.indexOf(client) + 1;
const isSession = (view, ctx) => ctx.simple && view.story.length > 0;
const editOperation = (ctx, index, changes) =>
  ctx.set("operations", ctx.params.operations.map((item, i) => (i === index ? { ...item, ...changes } : item)));
const lastEnd = (name, operations) => Math.max(-1, ...operations.filter(({ client }) => client === name).map(({ to }) => to));

function removeOperation(ctx, index) {
  if (ctx.params.operations.length > 1) ctx.set("operations", ctx.params.operations.filter((_item, i) => i !== index));
}

function addOperation(ctx, client) {
  const { operations } = ctx.params;
  const from = lastEnd(client, operations) + 1;
  ctx.chosen = operations.length;
  ctx.set("operations", [...operations, { client, kind: "read", key: "x", value: 0, from, to: Math.min(from + 2, ctx.view.moments) }]);
}

function actions(view, ctx) {
  const { words, say, params: { operations } } = ctx;
  const index = selectedIndex(ctx);
  const operation = operations[index];
  const option = (name, value, text, changes = {}) => ({
    key: `${name}-${value}`, text, label: name === "kind" ? text : `${words[name]} ${text}`, pressed: operation[name] === value,
    act: () => editOperation(ctx, index, { [name]: value, ...changes }),
  });
  const values = indices(view.values + 1).map((value) => option("value", value, value ? String(value) : "∅"));
  return [
    { key: "own", title: say(words.own, { name: displayName(ctx, operation.client) }) },
    { key: "kind", buttons: [option("kind", "write", words.write, { value: operation.value || 1 }), option("kind", "read", words.read)] },
    { key: "key", buttons: view.keys.map((key) => option("key", key, key)) },
    { key: "value", buttons: operation.kind === "write" ? values.slice(1) : values },
    { key: "remove", buttons: [{ key: "remove", text: words.remove, disabled: operations.length < 2, act: () => removeOperation(ctx, index) }] },
    { key: "new", title: words.add },
    { key: "add", buttons: view.clients.map((name) => ({
      key: `add-${name}`, text: displayName(ctx, name), label: say(words.add_to, { name: displayName(ctx, name) }), act: () => addOperation(ctx, name),
      disabled: operations.length >= view.most || lastEnd(name, operations) + 1 >= view.moments,
    })) },
  ];
}

// The [earliest start, latest end] that keep an operation from overlapping its client's other operations.
function dragBounds(operation, ctx) {
  const siblings = ctx.params.operations.filter((item) => item.client === operation.client);
  return [Math.max(0, ...siblings.map(({ to }) => to).filter((to) => to <= operation.from)),
    Math.min(ctx.view.moments, ...siblings.map(({ from }) => from).filter((from) => from >= operation.to))];
}

function drawHistory(parent, view, ctx) {
  const { words, say, simple } = ctx;
  const { top, lane, bar } = HISTORY;
  const x = scale(0, view.moments, HISTORY.left, ctx.width - 8);
  const laneY = (client) => top + view.clients.indexOf(client) * lane;
  marks(parent, "clients", view.clients, String, (g, name) => {
    moveTo(g, 20, laneY(name) + bar / 2);
    mark(g, "line", "life", { x1: 24, x2: ctx.width - 22, class: "fl-history-life" });
    drawShape(g, { shape: "client", hue: clientHue(name, ctx), lead: true }, bar * 0.5);
    centered(g, "name", { y: bar * 0.4 + 14 }, displayName(ctx, name), "fl-strong");
  });
  const verdict = ctx.revealed ? view.models[selectedModel(view, ctx)] : { operations: [], order: [] };
  markEach(parent, "bars", view.operations, (g, operation, i) => {
    const width = round(x(operation.to) - x(operation.from));
    const blamed = verdict.operations.includes(i);
    const orderIndex = verdict.order.indexOf(i);
    g.flClass = `fl-history-bar fl-history-${operation.kind}${i === selectedIndex(ctx) && !simple ? " fl-history-chosen" : ""}${blamed ? " fl-history-blamed" : ""}`;
    moveTo(g, round(x(operation.from)), laneY(operation.client), { class: g.flClass });
    drawRect(g, "bar", { width, height: bar, rx: 6 }, "fl-history-body");
    const note = orderIndex >= 0 ? `#${orderIndex + 1}` : "";
    centered(g, "word", [round(width / 2), bar / 2 + 5], operation.text, "fl-strong");
    centered(g, "place", [round(width / 2), bar + 14], blamed ? "⚠" : note, blamed ? "fl-wrong" : "fl-soft");
    g.onfocus = () => remember(ctx, { chosen: i });
    g.onpointerdown = () => { g.flGrabOffset = null; };
    g.onkeydown = (event) => { if (event.key === "Delete") removeOperation(ctx, i); };
    const [earliest, latest] = dragBounds(operation, ctx);
    const length = operation.to - operation.from;
    draggable(g, {
      label: `${displayName(ctx, operation.client)}: ${operation.text}`, text: say(words.span, operation), value: operation.from, min: earliest, max: latest - length, step: 1,
      // Keep the offset at which the bar was grabbed.
      at: (px) => x.invert(px) - (g.flGrabOffset ??= x.invert(px) - operation.from),
      set: (from) => editOperation(ctx, i, { from, to: from + length }),
    });
  });
  const selected = view.operations[selectedIndex(ctx)] ?? view.operations[0];
  draggable(grip(groupIf(parent, "grip", !ctx.simple), "end", x(selected.to), laneY(selected.client) + bar / 2, 30), {
    label: words.end, text: say(words.span, selected), value: selected.to, min: selected.from + 1, max: dragBounds(selected, ctx)[1], step: 1,
    at: x.invert, set: (to) => editOperation(ctx, selectedIndex(ctx), { to }),
  });
}

// Defaults to the weakest violated model, which says the most about a history.
function selectedModel(view, ctx) {
  const names = shownModels(view, ctx);
  return ctx.model ?? names.findLast((name) => view.models[name].status === "violated") ?? names[0];
}

// Room for any model's verdict, so that the map stays put when one is selected.
const reasonHeight = (width, view) => 17 * Math.max(...view.log.map((verdict) => inLines(verdict, width - 4).length));

function drawReason(view, ctx) {
  const text = ctx.revealed && !ctx.simple ? view.log[Object.keys(view.models).indexOf(selectedModel(view, ctx))] : "";
  const group = mark(ctx.svg, "g", "reason", { "aria-live": "polite", class: "fl-answer" });
  const [firstLine, ...overflow] = inLines(text, ctx.width - 4);
  paragraph(group, "lines", ctx.narrow ? text : `${firstLine} ${fitting(overflow.join(" "), ctx.width - 4)}`, { x: 2, y: REASON_Y, width: ctx.width - 4 });
}

const sessionsTop = (width) => (isNarrow(width) ? NARROW.top + 4 * NARROW.row : MAP.top + 4 * MAP.row);

function narrowModelBox(name, width) {
  const listed = Object.keys(POSITIONS).filter((model) => !(model in NARROW_CENTERS)).indexOf(name);
  if (listed >= 0) return { x: width * 0.4, y: sessionsTop(width) + MAP.frame + listed * NARROW.pitch, width: width * 0.8 - 12, height: MAP.box, listed: true };
  const row = Math.min(POSITIONS[name][1], 3);  // "causal" moves up beside PRAM
  const sharedFraction = name === "PRAM" ? 0.22 : 0.46;
  const fraction = row < 2 ? 0.96 : sharedFraction;
  return { x: NARROW_CENTERS[name] * width, y: NARROW.top + row * NARROW.row, width: fraction * width, height: NARROW.box };
}

function modelBox(name, width) {
  if (isNarrow(width)) return narrowModelBox(name, width);
  const [center, row] = POSITIONS[name];
  const x = center * width;
  const y = MAP.top + row * MAP.row;
  if (row === 4) return { x, y: y + MAP.frame, width: Math.min(width * 0.2 - 5, 150), height: MAP.guarantee };
  return { x, y, width: row < 2 ? 290 : Math.min(width * 0.32, 188), height: MAP.box };
}

function drawMap(parent, view, ctx) {
  const { words, width, narrow } = ctx;
  const group = mark(parent, "g", "map", { role: "group", "aria-label": words.map, class: "fl-answer" });
  // Until the prediction, a phone's picture is too short for the map.
  setAttributes(group, { transform: narrow && `translate(0 ${reasonHeight(width, view)})`, ...shownIf(!narrow || ctx.revealed) });
  const [first, last] = ["writes follow reads", "read your writes"].map((name) => modelBox(name, width));
  const [left, top] = [round(first.x - first.width / 2 - 2.5), sessionsTop(width)];
  const frame = { x: left, y: top, width: round(last.x + last.width / 2 + 2.5 - left), height: last.y + last.height + 5 - top, rx: 10 };
  drawRect(group, "sessions", frame, "fl-history-sessions");
  textAt(group, "sessions-name", [left + 10, top + 14], words.sessions, "fl-soft");
  const arrows = Object.entries(view.implies).flatMap(([strong, weaker]) => arrowsFrom(strong, weaker, view, width));
  marks(group, "arrows", arrows, ({ key }) => key, (g, { a, b }) => {
    const route = b.listed ? [[a.x, b.y + b.height / 2], [b.x + b.width / 2 + 1, b.y + b.height / 2]] : [[b.x, b.y - 1]];
    drawPath(g, "line", line([[a.x, a.y + a.height], ...route]), "fl-history-implies", { "marker-end": arrowHead(ctx, "plain") });
  });
  marks(group, "models", Object.keys(POSITIONS), String, (g, name) => {
    const box = modelBox(name, width);
    const { status } = view.models[name];
    const isSelected = name === selectedModel(view, ctx);
    moveTo(g, round(box.x), round(box.y + box.height / 2));
    g.flClass = `fl-history-model fl-history-is-${status}${isSelected ? " fl-history-looked" : ""}`;
    drawRect(g, "box", { x: -box.width / 2, y: -box.height / 2, width: box.width, height: box.height, rx: 10 }, "fl-history-box");
    // Lines only wrap at spaces, and "Read-your-writes" is wider than its box.
    const lines = inLines(`${STATUS_ICONS[status]}\u00a0${words.names[name].replaceAll("-", " ")}`, box.width - 8, 600);
    markEach(g, "words", lines, (row, text, i) => centered(row, "line", { y: 4.5 + (i - (lines.length - 1) / 2) * 15 }, text, "fl-strong"));
    const label = `${words.names[name]}: ${words.status[status]}`;
    makePressable(g, "fl-press", label, () => remember(ctx, { model: name }), { pressed: isSelected });
  });
}

// An operation, spelled out if there is room. `place` is its position in a valid order, counted from 1.
function drawRequest(g, { kind, key, value, text }, { words }, { from, to, y, height, hue, place }) {
  const width = to - from;
  const prefix = place ? `${place}. ` : "";
  const result = `${key} ${value ? `= ${value}` : words.missed}`;
  const forms = [[prefix + words[kind], result], [prefix, result], [prefix, text]].map((form) => form.filter(Boolean));
  const fits = (form) => form.every((text) => measure.bold(text) < width - 6);
  const lines = forms.find(fits) ?? [fitting(text, width, 600)];
  moveTo(g, round(from), y, { "text-anchor": "middle", class: `fl-node fl-hue-${hue}`, "data-lead": hue === "failed" });
  drawRect(g, "box", { y: -height / 2, width, height, rx: 8 }, "fl-node-shape");
  marks(g, "lines", lines, String, (row, text, i) => textAt(row, "line", [width / 2, 4.5 + (i - (lines.length - 1) / 2) * 16], text, "fl-strong"));
  markIf(g, "blame", hue === "failed", (group) => drawLoss(group, "loss", width, -height / 2, 8));
}

// The latest time at which the write can take effect under the model `name`, or null if the register can't be drawn.
// That takes one write by A, followed by well-spaced reads by B. The last of them must see it.
function effectTime(name, { operations: [write, ...reads], models }) {
  const mayLag = name === "sequential" && models[name].status === "ok";
  if (write.client !== "A" || write.kind !== "write" || !(mayLag || name === "linearizable")) return null;
  const misses = mayLag ? reads.filter(({ value }) => !value) : [];
  const time = Math.max(write.to, ...misses.map(({ to }) => to + 1));
  const isSpacedRead = ({ client, kind, key, from }, i) =>
    client === "B" && kind === "read" && key === write.key && from >= (reads[i - 1] ?? write).to + 2;
  const fitsTime = ({ value, from }) => !value || (value === write.value && from > time);
  return reads.every(isSpacedRead) && reads.every(fitsTime) && reads.at(-1)?.value ? time : null;
}

// Between the two clients is the register's value over time. The write changes it at `at`, and each read samples it.
function drawRegister(g, at, { view: { operations: [write, ...reads] }, ctx, x, laneY }) {
  const [y, halfHeight, late] = [(laneY("A") + laneY("B")) / 2, ctx.narrow ? 10 : 16, at > write.to];
  const changeX = x(at) - (late ? 0 : 8);
  marks(g, "values", [[x(0) - 5, changeX, ctx.words.missed], [changeX, x.range[1] + 5, `= ${write.value}`]], String, (part, [from, to, text], i) => {
    drawRect(part, "band", { x: from, y: y - halfHeight, width: to - from, height: 2 * halfHeight }, `fl-history-tint fl-hue-${i}`);
    centered(part, "value", [(from + to) / 2, y + 4.5], `${write.key} ${text}`, "fl-strong fl-history-rule");
  });
  drawPath(g, "effect", `M${x(write.to)} ${laneY("A")}H${changeX}V${y - halfHeight}m-5 -6l5 6l5 -6`, "fl-history-link fl-hue-1");
  textAt(g, "when", [x(write.to) + 14, laneY("A") - 8], fitting(ctx.words.effects[late ? 1 : 0], x.range[1] - x(write.to), 600), "fl-strong fl-history-rule");
  drawPath(g, "reads", reads.map(({ from, to }) => vLine(x((from + to) / 2), y + halfHeight, laneY("B"))).join(""), "fl-history-dashed fl-hue-2");
}

// A model's card. Once `judged`, it adds the register's value over time, a valid order, or the offending read.
function drawModel(g, name, judged, { view, ctx, width, height }) {
  const { words, narrow } = ctx;
  const card = narrow ? CARD.narrow : CARD.wide;
  const { status, order = [], operations = [] } = judged ? view.models[name] : {};
  const clients = shownClients(view, ctx);
  const x = scale(0, Math.max(...view.operations.map(({ to }) => to)), 38, width - 24);
  const lane = scale(0, Math.max(1, clients.length - 1), card.firstLane, height - card.lastLane);
  const laneY = (client) => lane(clients.length > 1 ? clients.indexOf(client) : 0.5);
  const effectAt = judged && effectTime(name, view);
  const lastRead = operations.map((i) => view.operations[i]).sort((a, b) => a.from - b.from).findLast(({ kind }) => kind === "read");
  drawRect(g, "card", { width, height, rx: 12 }, "fl-card");
  textAt(g, "name", [14, card.name], words.names[name], measure.big(words.names[name]) < width - 24 ? "fl-big" : "fl-node-title");
  paragraph(g, "rule", words.promises[name], { x: 14, y: card.rule, width: (width - 28) * card.ruleWidth, className: "fl-history-rule" });
  marks(g, "lanes", clients, String, (row, client) => {
    drawPath(row, "life", hLine(laneY(client), x(0), width - 6), "fl-history-life", { "marker-end": arrowHead(ctx, "plain") });
    textAt(row, "name", [14, laneY(client) + 5], client, "fl-big");
  });
  rightAligned(g, "time", [width - 12, laneY(clients.at(-1)) + card.time], words.time, "fl-soft");
  marks(g, "register", effectAt ? [effectAt] : [], String, (row) => drawRegister(row, effectAt, { view, ctx, x, laneY }));
  markEach(g, "requests", view.operations, (row, operation, i) => drawRequest(row, operation, ctx, {
    from: x(operation.from) - 5, to: x(operation.to) + 5, y: laneY(operation.client), height: card.request,
    hue: operation === lastRead ? "failed" : clientHue(operation.client, ctx), place: (!effectAt || ctx.step.final) && order.indexOf(i) + 1,
  }));
  const verdict = status ? `${STATUS_ICONS[status]} ${words.allows[status] ?? words.status[status]}` : `${words.allows.ok}?`;
  const tone = { ok: "fl-good", violated: "fl-wrong" }[status];
  const font = narrow || !tone ? "fl-big" : "fl-huge";
  textAt(g, "verdict", { x: 14, y: height - card.verdict, "data-judged": judged }, verdict, `${font} ${tone ?? "fl-soft"}`);
}

function drawModelCards(parent, view, ctx) {
  const [width, height] = ctx.narrow ? [ctx.width, ctx.height / 2 - 4] : [ctx.width / 2 - 8, ctx.height];
  marks(parent, "models", shownModels(view, ctx), String, (g, name, i) => {
    moveTo(g, i * (ctx.width - width), i * (ctx.height - height), { "data-idle": i > ctx.step?.index });
    drawModel(g, name, i <= ctx.step?.index, { view, ctx, width, height });
  });
}

function drawGuarantee(g, name, rowsBelow, view, ctx) {
  const { words, width } = ctx;
  const { status } = view.models[name];
  const result = ctx.revealed ? words.status[status] : "";
  const wide = width > ROOMY_PX;
  moveTo(g, 0, ctx.height - (rowsBelow + 1) * 46);
  drawRect(g, "target", { width, height: 44, fill: "transparent" });
  mark(g, "line", "rule", { x2: width, class: "fl-wire" });
  textAt(g, "name", [4, wide ? 28 : 19], words.names[name], wide ? "fl-big" : "fl-strong");
  mark(g, "text", "text", wide ? { x: 240, y: 28, style: "font-size: 15px" } : { x: 4, y: 36, style: null }, words.promises[name]);
  rightAligned(g, "result", [width - 4, 19], result && `${STATUS_ICONS[status]} ${result}`, `fl-strong ${toneOf(status === "ok")}`);
  makePressable(g, "fl-press fl-told", `${words.names[name]}: ${result}`, () => remember(ctx, { model: name }),
    { pressed: name === ctx.model, disabled: !ctx.revealed });
}

// The arrows from a model to the ones it implies directly. A model that implies all the session guarantees gets a single
// arrow to the frame around them.
function arrowsFrom(strong, weaker, view, width) {
  const from = modelBox(strong, width);
  const impliesAll = view.guarantees.every((name) => weaker.includes(name));
  const indirect = new Set(weaker.flatMap((name) => view.implies[name] ?? []));
  const direct = weaker.filter((name) => (impliesAll ? !view.guarantees.includes(name) : !indirect.has(name)));
  const arrows = direct.map((weak) => ({ key: `${strong}>${weak}`, a: from, b: modelBox(weak, width) }));
  if (!impliesAll) return arrows;
  // On a phone, these two arrows go straight down, on either side of "causal".
  const narrowX = width * (from.x < width / 2 ? 0.1 : 0.72);
  const [startX, endX] = isNarrow(width) ? [narrowX, narrowX] : [from.x, (from.x + width * 0.4) / 2];
  return [...arrows, { key: `${strong}>all`, a: { ...from, x: startX }, b: { x: endX, y: sessionsTop(width) } }];
}

export const picture = {
  height(width, view, ctx) {
    if (ctx.spec.plain) return isSession(view, ctx) ? sessionsHeight(ctx) : MAP.height - 20;
    if (ctx.simple) return ctx.narrow ? 290 + 64 * Math.max(2, shownClients(view, ctx).length) : 350;
    if (!ctx.narrow) return MAP.height;
    return ctx.revealed ? NARROW.height + reasonHeight(width, view) : NARROW.covered;
  },
  actions,
  prepare(view, ctx) {
    if (!ctx.spec.plain) view.guide = ctx.question().name.split("/").map((name, i) => ({ index: i, text: view.checks[name], key: i === 0 }));
  },
  draw(view, ctx) {
    const drawOpening = ctx.simple && !ctx.spec.plain ? drawModelCards : isSession(view, ctx) && drawSessions;
    marks(ctx.svg, "scene", [drawOpening || drawHistory], ({ name }) => name, (g, drawScene) => drawScene(g, view, ctx));
    const names = ctx.spec.plain && !drawOpening ? shownModels(view, ctx) : [];
    marks(ctx.svg, "promises", names, String, (g, name, i) => drawGuarantee(g, name, names.length - 1 - i, view, ctx));
    drawReason(view, ctx);
    marks(ctx.svg, "map", ctx.simple || ctx.spec.plain ? [] : ["map"], String, (parent) => {
      drawMap(parent, view, ctx);
      cover(ctx, { parent, x: 1, y: HISTORY.bottom, width: ctx.width - 2, height: ctx.height - HISTORY.bottom - 2 });
    });
  },
  signs: (host, ctx) => host.append(...ctx.words.signs.map((text) => html("p", {}, text))),
  restart: (ctx) => Object.assign(ctx, { chosen: null, model: null }),
};

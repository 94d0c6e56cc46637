// Draws the Byzantine generals in three views: the whole camp, what one lieutenant receives (the OM(m) recursion tree
// or the signed orders), and a table of which n and m tolerate every possible lie (`view.table`). In each message of
// `view.said`, `path` lists the generals who relayed it, `says` its orders, and `possible` those a traitor could send.

import { clusterView } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, footnote, groupAt, indices, markEach, markScene, measure,
  moveTo, remember, rightAligned, shownIf, sum, textAt, toneOf, tooltip } from "../kit/shorthands.js";
import { clamp, html, line, makePressable, mark, marks, paragraph, round, same, setAttributes } from "../kit/drawing.js";

const TREE = { left: 1, top: 24, height: 398, leaf: 24, inner: 46, between: 4 };
const HUES = { attack: 1, retreat: 2 };
// With the fourth general inside a triangle, no arrows cross.
const TRIANGLE = { C: [0.5, 0.21], L1: [0.13, 0.8], L2: [0.87, 0.8], L3: [0.5, 0.55] };
const SIGNED = { row: 26, height: 22, baseline: 15.5 };
const TABLE = { left: 44, cell: 80, row: 40 };
const GLYPH = { attack: "▲", retreat: "▽" };

// The selected lieutenant and round, which are browser-only state. The step after the last round is the decision.
function selectionOf(view, ctx) {
  const selected = (!ctx.simple && ctx.selection) || {};
  const last = view.m + 2;
  const step = clamp(selected.step ?? ctx.step?.round ?? (ctx.revealed ? last : 1), 1, last);
  const names = view.names.slice(1);
  const firstLoyal = names.find((name) => !view.traitors.includes(name)) ?? names[0];
  const lieutenant = names.includes(selected.lieutenant) ? selected.lieutenant : firstLoyal;
  return { step, last, names, lieutenant, decided: ctx.revealed && step === last };
}

function actions(view, ctx) {
  const { words, say, revealed } = ctx;
  const { step, last, names, lieutenant } = selectionOf(view, ctx);
  const select = (changes) => remember(ctx, { selection: { ...ctx.selection, ...changes } });
  const attack = view.all.worst ?? view.all.elsewhere;
  const canInvert = view.traitors.length > 0 && view.kind === "oral";
  const stepButton = (n, caption) => ({ ...caption, pressed: n === step, act: () => select({ step: n }) });
  const roundButton = (n) => stepButton(n, { key: `round${n}`, text: String(n), label: say(words.round, { n }) });
  const decision = stepButton(last, { key: "decision", text: words.decision, label: words.decision });
  const lieutenants = names.map((name) => ({ key: name, text: name, label: `${words.hears} ${name}`,
    pressed: name === lieutenant, act: () => select({ lieutenant: name }) }));
  const worstText = revealed && view.all.elsewhere ? words.others : words.worst;
  return [
    { key: "steps", title: words.steps },
    { key: "step", buttons: [...indices(last - 1).map((i) => roundButton(i + 1)), decision] },
    { key: "hears", title: words.hears },
    { key: "of", buttons: lieutenants },
    { key: "lies", title: words.lies },
    { key: "tell", buttons: [
      { key: "truth", text: words.truth, disabled: !view.traitors.length, act: () => ctx.set("lies", []) },
      { key: "opposite", text: words.opposite, disabled: !canInvert, act: () => ctx.set("lies", view.opposite) },
      // Before the prediction, this button would reveal whether a worse attack exists.
      { key: "worst", text: worstText, disabled: !revealed || !attack, act: () => applyAttack(attack, ctx) },
    ] },
  ];
}

// Applies an attack that Python found. Setting the lies first is safe, because lies by loyal generals are ignored.
function applyAttack({ traitors, order, lies }, ctx) {
  ctx.set("lies", lies);
  ctx.set("traitors", traitors);
  ctx.set("order", order);
}

function toggleTraitor(name, view, ctx) {
  const traitors = view.traitors.includes(name) ? view.traitors.filter((other) => other !== name) : [...view.traitors, name];
  ctx.set("traitors", traitors.sort().map((traitor) => ({ name: traitor })));
}

const glyphs = (orders) => orders.map((order) => GLYPH[order]).join("") || "–";
const inWords = (orders, ctx) => orders.map((order) => ctx.words.orders[order]).join(" + ") || ctx.words.silence;
const orderLabel = (order, ctx) => `${GLYPH[order]} ${ctx.words.orders[order]}`;
const receivedBy = (name, view) => view.said.filter(({ to }) => to === name);
const messageAt = (node, name, view) => receivedBy(name, view).find(({ path }) => same(path, node.path));
const orderClass = (orders) => (orders.length === 1 ? `fl-generals-${orders[0]}` : null);
// Editable messages are buttons, so a message needs a new element when it becomes editable or stops being so.
const messageKey = (message) => `${message.path.join()}>${message.to}${message.possible.length ? "" : " fixed"}`;

function nextLie(message, kind) {
  let choices = [[], message.possible];
  if (kind === "oral") choices = [["attack"], ["retreat"], []];
  else if (message.possible.length === 2) choices = [[], ["attack"], ["retreat"], ["attack", "retreat"]];
  const current = choices.findIndex((orders) => same(orders, message.says));
  return choices[(current + 1) % choices.length];
}

function makeEditable(g, message, view, ctx) {
  const label = [`${[...message.path, message.to].join(" → ")}: ${inWords(message.says, ctx)}`];
  if (message.lie) label.push(ctx.words.is_lie);
  if (message.possible.length) label.push(ctx.words.change);
  g.flClass = message.lie ? "fl-generals-heard fl-generals-lie" : "fl-generals-heard";
  tooltip(g, label.join(", "));
  if (!message.possible.length) return setAttributes(g, { class: g.flClass });
  makePressable(g, "fl-press", label.join(", "), () => {
    const others = ctx.params.lies.filter((lie) => !same(lie.path, message.path) || lie.to !== message.to);
    ctx.set("lies", [...others, { path: message.path, to: message.to, says: nextLie(message, view.kind) }]);
  });
}

function generalNode(name, view, ctx, decided) {
  const { words } = ctx;
  const traitor = view.traitors.includes(name);
  const label = ctx.say(words[traitor ? "make_loyal" : "make_traitor"], { name });
  const press = (ctx.revealed || !ctx.simple) && { label, act: () => toggleTraitor(name, view, ctx) };
  const node = { name, text: name, press, place: view.n <= 4 && TRIANGLE[name] };
  if (traitor) return { ...node, title: words.traitor, hue: "failed", lead: !decided };
  if (name === "C") return { ...node, title: words.commander, hue: 1 };
  if (!decided) return { ...node, title: words.lieutenant, hue: 0 };
  return { ...node, title: words.decisions[view.decisions[name]], hue: HUES[view.decisions[name]] };
}

// A message's round is the length of its path. In guided playback, a round's lies arrive a step after its true reports.
const hasArrived = ({ path, lie }, step, ctx) => path.length <= (lie && ctx.step?.honest ? step - 1 : step);

function campScene(view, ctx) {
  const { step, lieutenant, decided } = selectionOf(view, ctx);
  // To limit the arrows, a large camp follows one lieutenant, and a small one mostly omits relays to traitors.
  const isFollowed = ({ path, to }) => {
    if (view.n > 4) return step === 1 || to === lieutenant;
    return path.length === 1 || ctx.step?.honest || !view.traitors.includes(to);
  };
  const isNarrated = ({ path, lie, to }) => {
    if (!ctx.step?.round || (path.length === 1 && view.traitors.includes(to))) return true;
    return path.length === step && (lie || !ctx.step.lying);
  };
  const arrived = view.said.filter((message) => (message.says.length || message.lie) && hasArrived(message, step, ctx));
  const visible = arrived.filter((message) => isFollowed(message) && isNarrated(message));
  // A link's arrow shows a lie if there is one, or else the earliest round. The Map keeps the message that sorts last.
  visible.sort((a, b) => a.lie - b.lie || b.path.length - a.path.length);
  const byLink = new Map(visible.map((message) => [`${message.path.at(-1)} ${message.to}`, message]));
  const messages = [...byLink.values()].map(({ path, to, says }) => ({
    from: path.at(-1), to, share: 1, hue: HUES[says[0]],
    dim: decided && says[0] !== view.decisions[to], text: decided && ctx.simple ? "" : inWords(says, ctx),
  }));
  const violated = ["ic2", "ic1"].find((condition) => decided && !view[condition]);
  const nodes = view.names.map((name) => generalNode(name, view, ctx, decided));
  const verdict = violated && { node: view.ic2 ? lieutenant : "C", text: `✗ ${ctx.words[violated]}`, tone: "failed" };
  return { nodes, messages, says: verdict ?? ctx.step?.says };
}

// A lieutenant's card has a slot for each vote or, with signatures, for each different order.
function drawCard(g, name, view, ctx, { width, height }) {
  const { step, decided } = selectionOf(view, ctx);
  const tree = view.trees?.[name];
  // After round 2, a lieutenant's report is replaced by the majority of its subtree.
  const voteOf = (node) => (node !== tree && step > 2 ? node.value : node.heard);
  const votes = tree
    ? [tree, ...tree.children].map((node) => [messageAt(node, name, view), voteOf(node)])
    : view.known[name].map((order) => [receivedBy(name, view).find(({ says }) => says.includes(order)), order]);
  const pitch = Math.min(54, (height * 0.8 - 36) / votes.length);
  drawRect(g, "card", { width, height, rx: 12 }, "fl-card");
  textAt(g, "title", [width / 2, 25], ctx.say(ctx.words.votes, { name }), "fl-big");
  markEach(g, "votes", votes, (slot, [message, order], i) => {
    const [arrived, from] = [hasArrived(message, step, ctx), message.path.at(-1)];
    const solid = decided ? order === view.decisions[name] : message.lie && ctx.step?.lying;
    const filled = `fl-generals-vote fl-hue-${HUES[order]} ${solid ? "fl-entry" : ""}`;
    moveTo(slot, 0, 36 + i * pitch, { class: arrived ? filled : "fl-generals-empty" });
    drawRect(slot, "box", { x: 14, width: width - 28, height: pitch * 0.82, rx: 8 });
    const caption = arrived ? `${from}: ${orderLabel(order, ctx)}` : ctx.say(ctx.words.from, { name: from });
    textAt(slot, "vote", [width / 2, pitch * 0.41 + 5], caption, width > 170 && pitch > 24 ? "fl-big" : "fl-strong");
  });
  const agreeing = votes.filter(([, order]) => order === view.decisions[name]).length;
  const decision = `${ctx.words.orders[view.decisions[name]]} ${tree ? `${agreeing}:${votes.length - agreeing}` : ""}`;
  const font = `${measure.huge(decision) < width - 16 ? "fl-huge" : "fl-big"} fl-generals-${view.decisions[name]}`;
  const pending = ctx.step?.lying && agreeing < votes.length ? ctx.step.doubt : `${ctx.words.decision}: ?`;
  textAt(g, "decision", { x: width / 2, y: height * 0.92, "data-doubt": ctx.step?.lying }, decided ? decision : pending, decided ? font : "fl-big fl-soft");
}

const camp = clusterView(campScene, { height: 368, narrowHeight: 264 });

function drawCamp(view, ctx) {
  const { names, lieutenant } = selectionOf(view, ctx);
  const loyal = [...new Set([lieutenant, ...names])].filter((name) => !view.traitors.includes(name));
  const card = ctx.narrow ? { top: 268, width: ctx.width / 2 - 6, height: 180 } : { top: 72, width: ctx.width * 0.22, height: 252 };
  const inset = ctx.narrow ? 0 : card.width + 8;
  camp.tick(view, { ...ctx, svg: groupAt(ctx.svg, "camp", inset, 0), width: ctx.width - 2 * inset });
  marks(ctx.svg, "cards", loyal.slice(0, 2).sort(), String, (g, name, i) => {
    moveTo(g, i * (ctx.width - card.width), card.top, { "text-anchor": "middle" });
    drawCard(g, name, view, ctx, card);
    const tail = i ? "M1 210l-18 12l18 12" : `M${card.width - 1} 210l18 12l-18 12`;
    drawPath(g, "tail", !ctx.narrow && view.n <= 4 && name === `L${i + 1}` ? tail : "", "fl-card");
  });
}

// Lays out a lieutenant's tree, with each node centered on its children. Leaves shrink to fit.
function layOutTree(root) {
  const nodes = [];
  const countLeaves = (tree) => (tree.children.length ? sum(tree.children.map(countLeaves)) : 1);
  const leafHeight = Math.min(TREE.leaf, (TREE.height - TREE.between * root.children.length) / countLeaves(root));
  let y = 0;
  const place = (tree) => {
    const start = y;
    const children = tree.children.map(place);
    if (!children.length) y += leafHeight;
    // A subtree is at least as tall as its root node, plus a gap.
    else y = Math.max(y, start + TREE.inner) + (tree.path.length > 1 ? TREE.between : 0);
    const middle = children.length ? (children[0].y + children.at(-1).y) / 2 : 0;
    const node = { ...tree, children, y: Math.max(middle, start + (children.length ? TREE.inner : leafHeight) / 2) };
    nodes.push(node);
    return node;
  };
  place(root);
  return { nodes: nodes.reverse(), leafHeight };
}

function drawTree(group, view, ctx, selection) {
  const { nodes, leafHeight } = layOutTree(view.trees[selection.lieutenant]);
  const { left, top } = TREE;
  const column = (ctx.width - left + (ctx.narrow ? 15 : 0)) / (view.m + 1);
  const width = round(Math.min(column - 16, 190));
  const positionOf = (node) => [left + (node.path.length - 1) * column, top + node.y];
  markEach(group, "heads", indices(view.m + 1), (g, i) =>
    textAt(g, "head", [left + i * column, top - 8], ctx.say(ctx.words.round, { n: i + 1 }), "fl-soft"));
  const edges = nodes.flatMap((node) => node.children.map((child) => [positionOf(node), positionOf(child), child]));
  marks(group, "edges", edges, ([, , child]) => child.path.join(), (g, [[x1, y1], [x2, y2], child]) => {
    const d = line([[x1 + width, y1], [x2 - 8, y1], [x2 - 8, y2], [x2, y2]]);
    drawPath(g, "line", d, "fl-generals-edge", shownIf(child.path.length <= selection.step));
  });
  marks(group, "nodes", nodes, (node) => messageKey(messageAt(node, selection.lieutenant, view)), (g, node) => {
    const height = node.children.length ? TREE.inner - 4 : Math.min(leafHeight - 2, 20);
    const [x, y] = positionOf(node);
    moveTo(g, round(x), round(y - height / 2), shownIf(node.path.length <= selection.step));
    drawHeard(g, node, messageAt(node, selection.lieutenant, view), { view, ctx, selection, width, height });
  });
}

function drawHeard(g, node, message, { view, ctx, selection, width, height }) {
  const baseline = node.children.length ? 17 : height / 2 + 4.5;
  const sender = node.path.at(-1);
  const text = message.says.length ? ctx.words.orders[node.heard] : ctx.words.silence;
  const glyphX = round(13 + measure.bold(sender));
  drawRect(g, "box", { x: 0, y: 0, width, height, rx: 5 });
  textAt(g, "sender", [7, baseline], sender, "fl-strong");
  textAt(g, "glyph", [glyphX, baseline], glyphs(message.says), orderClass(message.says));
  textAt(g, "heard", [glyphX + 16, baseline], measure.bold(`${sender} ▲ ${text}`) + 18 <= width ? text : "");
  const votes = [node.heard, ...node.children.map((child) => child.value)];
  const tally = Object.entries(GLYPH).map(([order, glyph]) => votes.filter((vote) => vote === order).length + glyph);
  const result = `${tally.join(" ")} → ${width > 150 ? ctx.words.orders[node.value] : GLYPH[node.value]}`;
  textAt(g, "votes", [7, 35], node.children.length && selection.step === selection.last ? result : "", `fl-answer fl-strong fl-generals-${node.value}`);
  makeEditable(g, message, view, ctx);
}

// Lists the signed messages to a lieutenant, including the ones that a traitor withheld or could send.
function drawSigned(group, view, ctx, { lieutenant, step, last }) {
  const rows = receivedBy(lieutenant, view).filter(({ says, lie, possible }) => says.length || lie || possible.length);
  const hasNewOrder = (row) => row.says.some((order) => rows.find(({ says }) => says.includes(order)) === row);
  const { left, top } = TREE;
  const rowWidth = Math.min(ctx.width - left, 420);
  const glyphX = ctx.narrow ? 100 : 116;
  marks(group, "rows", rows, messageKey, (g, message, i) => {
    moveTo(g, left, top - 20 + i * SIGNED.row, shownIf(message.path.length <= step));
    drawRect(g, "box", { x: 0, y: 0, width: rowWidth, height: SIGNED.height, rx: 5 });
    textAt(g, "round", [8, SIGNED.baseline], String(message.path.length), "fl-soft");
    textAt(g, "path", [26, SIGNED.baseline], message.path.join(" · "), "fl-strong");
    textAt(g, "glyph", [glyphX, SIGNED.baseline], glyphs(message.says), orderClass(message.says));
    textAt(g, "word", [glyphX + 30, SIGNED.baseline], inWords(message.says, ctx));
    rightAligned(g, "new", [rowWidth - 8, SIGNED.baseline], hasNewOrder(message) ? ctx.words.new : "", "fl-soft");
    makeEditable(g, message, view, ctx);
  });
  const orders = view.known[lieutenant].length ? inWords(view.known[lieutenant], ctx) : ctx.words.none_seen;
  const text = `${ctx.say(ctx.words.seen, { orders })} → ${orderLabel(view.decisions[lieutenant], ctx)}`;
  const footer = mark(group, "g", "known", { class: "fl-answer", ...shownIf(step === last) });
  paragraph(footer, "text", text, { x: left, y: top + rows.length * SIGNED.row, width: ctx.width - left, className: "fl-strong" });
}

function drawTable(view, ctx) {
  const { counts, ms, cells } = view.table;
  const { words, width } = ctx;
  const aboutY = footnote(ctx, "text", view.all.text, 24, "fl-strong") + 12;
  const top = footnote(ctx, "about", words.table, aboutY) + 24;
  const cellWidth = Math.min(TABLE.cell, (width - TABLE.left) / counts.length);
  const x = (i) => TABLE.left + i * cellWidth;
  const y = (row) => top + row * TABLE.row;
  marks(ctx.svg, "counts", counts, String, (g, n, i) => centered(g, "n", [x(i + 0.5), y(0) - 8], i ? String(n) : `n = ${n}`, "fl-soft"));
  marks(ctx.svg, "ms", ms, String, (g, m, row) => textAt(g, "m", [0, y(row) + 23], `m = ${m}`, "fl-soft"));
  const grid = ms.flatMap((m, row) => counts.map((n, i) => ({ n, m, i, row, good: cells[row][i] }))).filter(({ good }) => good !== null);
  marks(ctx.svg, "cells", grid, ({ n, m }) => `${n} ${m}`, (g, { n, m, i, row, good }) => {
    const pressed = n === view.n && m === view.m;
    moveTo(g, x(i), y(row));
    g.flClass = `fl-generals-cell${pressed ? " fl-generals-here" : ""}`;
    drawRect(g, "box", { x: 2, y: 2, width: cellWidth - 4, height: TABLE.row - 4, rx: 5 });
    centered(g, "icon", [cellWidth / 2, 25], good ? "✓" : "✗", `fl-big ${toneOf(good)}`);
    const select = () => { ctx.set("n", n); ctx.set("m", String(m)); };
    makePressable(g, "fl-press", ctx.say(words.cell, { n, m, word: words[`cell_${good}`] }), select, { pressed });
  });
  footnote(ctx, "rule", words[`rule_${view.kind}`], y(ms.length) + 28, "fl-strong");
}

const drawReceived = (view, ctx) => markScene(ctx.svg, "heard", view.kind, (g, kind) =>
  (kind === "oral" ? drawTree : drawSigned)(g, view, ctx, selectionOf(view, ctx)));

export const picture = {
  actions,
  views: {
    run: { height: (_width, _view, ctx) => (ctx.narrow ? 450 : 368), draw: drawCamp },
    heard: { height: TREE.top + TREE.height + 20, draw: drawReceived },
    lies: { height: TREE.top + TREE.height, draw: drawTable },
  },
  signs(host, { words }) {
    const legend = `▲ ${words.orders.attack}, ▽ ${words.orders.retreat}, – ${words.silence}`;
    host.append(...[legend, words.how, `IC1: ${words.conditions[0]}`, `IC2: ${words.conditions[1]}`].map((text) => html("p", {}, text)));
  },
  restart(ctx) { ctx.selection = null; },
};

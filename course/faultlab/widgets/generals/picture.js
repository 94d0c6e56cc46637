// The picture of the Byzantine generals: the camp with the messages of a round, and beside it what one lieutenant hears (the
// recursion of OM(m), or the signed orders that reach him). A view of its own tells of all other lies.

import {
  arrowHead, clamp, cover, hatch, html, inLines, line, makePressable, mark, marks, paragraph, round, same, setAttributes, SHAPES, widthOf,
} from "../kit/drawing.js";

const CAMP = { y: 166, radius: 98, node: 19, bottom: 312 };
const TREE = { top: 46, height: 398, leaf: 24, inner: 46, between: 4 };
const ROW = 26;
const TABLE = { left: 70, top: 128, cell: 80, row: 40 };
const GLYPH = { attack: "▲", retreat: "▽" };

// ---- what the browser alone decides: whose words are looked at, and up to which round; the last step is the decision

// Before the bet the last round in which somebody lies is seen: the question is about these lies.
const firstStep = (view, ctx) => (ctx.revealed ? Infinity : Math.max(...view.said.filter((m) => m.lie).map((m) => m.path.length)));

function looking(view, ctx) {
  const { step = firstStep(view, ctx), lieutenant } = ctx.looking ?? {};
  const last = view.m + 2;
  const names = view.names.slice(1);
  const loyal = names.find((name) => !view.traitors.includes(name)) ?? names[0];
  return { step: clamp(step, 1, last), last, names, lieutenant: names.includes(lieutenant) ? lieutenant : loyal };
}

function actions(view, ctx) {
  const { words, say, revealed } = ctx;
  const { step, last, names, lieutenant } = looking(view, ctx);
  const look = (what) => { ctx.looking = { ...ctx.looking, ...what }; ctx.redraw(); };
  const { worst, elsewhere } = view.all;
  const told = worst ?? elsewhere;
  const oral = view.kind === "oral";
  const steps = Array.from({ length: last }, (_unused, i) => i + 1).map((n) => {
    const label = n === last ? words.decision : say(words.round, { n });
    return { key: n === last ? "decision" : `round${n}`, text: n === last ? label : String(n), label, pressed: n === step, act: () => look({ step: n }) };
  });
  return [
    { key: "steps", title: words.steps },
    { key: "step", buttons: steps },
    { key: "hears", title: words.hears },
    { key: "of", buttons: names.map((name) => ({ key: name, text: name, label: `${words.hears} ${name}`, pressed: name === lieutenant, act: () => look({ lieutenant: name }) })) },
    { key: "lies", title: words.lies },
    { key: "tell", buttons: [
      { key: "truth", text: words.truth, disabled: !view.traitors.length, act: () => ctx.set("lies", []) },
      { key: "opposite", text: words.opposite, disabled: !view.traitors.length || !oral, act: () => ctx.set("lies", view.opposite) },
      // Whether there is something worse would answer the question.
      { key: "worst", text: revealed && elsewhere ? words.others : words.worst, disabled: !revealed || !told, act: () => setAll(told, ctx) },
    ] },
  ];
}

// A set of traitors with their lies, from Python; the lies first, as those of the loyal are ignored.
function setAll({ traitors, order, lies }, ctx) {
  ctx.set("lies", lies);
  ctx.set("traitors", traitors);
  ctx.set("order", order);
}

function toggleTraitor(name, view, ctx) {
  const names = view.traitors.includes(name) ? view.traitors.filter((other) => other !== name) : [...view.traitors, name];
  ctx.set("traitors", names.sort().map((one) => ({ name: one })));
}

// ---- a message: what it says, and what a traitor says next if it is clicked

const glyphs = (says) => (says.length ? says.map((order) => GLYPH[order]).join("") : "–");
const inWords = (says, ctx) => says.map((order) => ctx.words.orders[order]).join(" + ") || ctx.words.silence;
const lookOf = (says) => (says.length === 1 ? `fl-generals-${says[0]}` : null);
// What can be changed is another mark than what cannot: one is a button, the other is not.
const keyOf = (message) => `${message.path.join()}>${message.to}${message.possible.length ? "" : " fixed"}`;

function nextWord(message, kind) {
  const choices = kind === "oral" ? [["attack"], ["retreat"], []]
    : message.possible.length === 2 ? [[], ["attack"], ["retreat"], ["attack", "retreat"]] : [[], message.possible];
  const at = choices.findIndex((says) => same(says, message.says));
  return choices[(at + 1) % choices.length];
}

function changeable(g, message, look, { view, ctx }) {
  const label = [`${[...message.path, message.to].join(" → ")}: ${inWords(message.says, ctx)}`];
  if (message.lie) label.push(ctx.words.is_lie);
  if (message.possible.length) label.push(ctx.words.change);
  g.flClass = `${look}${message.lie ? " fl-generals-lie" : ""}`;
  mark(g, "title", "title", {}, label.join(", "));
  if (!message.possible.length) return setAttributes(g, { class: g.flClass });
  makePressable(g, "fl-press", label.join(", "), () => {
    const others = ctx.params.lies.filter((lie) => !same(lie.path, message.path) || lie.to !== message.to);
    ctx.set("lies", [...others, { path: message.path, to: message.to, says: nextWord(message, view.kind) }]);
  });
}

// ---- the camp

const campWidth = (ctx) => (ctx.narrow ? ctx.width : round(clamp(ctx.width * 0.42, 230, 340)));
const campY = (ctx) => CAMP.y + (ctx.narrow ? 24 : 0);
// The messages that a lieutenant receives go next to the camp, or below it on a phone.
const heardAt = (ctx) => (ctx.narrow ? { left: 1, top: CAMP.bottom + 50 } : { left: campWidth(ctx) + 28, top: TREE.top });

function placeOf(name, view, ctx) {
  const angle = (-90 + (360 / view.names.length) * view.names.indexOf(name)) * (Math.PI / 180);
  return [campWidth(ctx) / 2 + CAMP.radius * Math.cos(angle), campY(ctx) + CAMP.radius * Math.sin(angle)];
}

function octagon(r) {
  const k = r * 0.42;
  return `M${-k} ${-r}H${k}L${r} ${-k}V${k}L${k} ${r}H${-k}L${-r} ${k}V${-k}z`;
}

function drawCamp(view, ctx, look) {
  drawMessages(view, ctx, look);
  marks(mark(ctx.svg, "g", "camp"), "nodes", view.names, (name) => name, (g, name) => {
    const traitor = view.traitors.includes(name);
    const [x, y] = placeOf(name, view, ctx);
    const d = traitor ? octagon(CAMP.node + 2) : SHAPES.dot(0, 0, CAMP.node);
    g.flClass = `fl-generals-node${traitor ? " fl-generals-traitor" : ""}`;
    setAttributes(g, { transform: `translate(${round(x)} ${round(y)})` });
    mark(g, "circle", "ring", { r: CAMP.node + 6, class: "fl-generals-ring", display: name === look.lieutenant ? null : "none" });
    mark(g, "path", "ground", { d, class: "fl-generals-ground" });
    mark(g, "path", "body", { d, fill: traitor ? hatch(ctx, "traitor") : "none", class: "fl-generals-body" });
    mark(g, "text", "name", { y: 5, "text-anchor": "middle", class: "fl-strong fl-halo" }, name);
    makePressable(g, "fl-press", ctx.say(ctx.words[traitor ? "make_loyal" : "make_traitor"], { name }), () => toggleTraitor(name, view, ctx), { pressed: traitor });
  });
  marks(mark(ctx.svg, "g", "under"), "words", view.names, (name) => name, (g, name) => drawUnder(g, name, view, ctx, look));
}

// Outside of the circle, where no message passes: that he is a traitor, or what he decides.
function drawUnder(g, name, view, ctx, look) {
  const [x, y] = placeOf(name, view, ctx);
  const traitor = view.traitors.includes(name);
  const order = name === "C" ? view.order : view.decisions[name];
  const text = traitor ? ctx.words.traitor : name === "C" || look.step === look.last ? `${GLYPH[order]} ${ctx.words.orders[order]}` : "";
  const left = campWidth(ctx);
  const across = x - left / 2;
  const side = Math.abs(across) < 12 ? 0 : Math.sign(across);
  const wide = widthOf(text, 600) + 2;
  const aside = side < 0 ? Math.max(x + 14, wide) : side > 0 ? Math.min(x - 14, left + 14 - wide) : x;
  setAttributes(g, { class: name === "C" || traitor ? null : "fl-answer" });
  mark(g, "text", "word", {
    x: round(aside), y: round(y - campY(ctx) < 6 ? y - 29 : y + 39), "text-anchor": ["end", "middle", "start"][side + 1],
    class: `fl-strong fl-halo ${traitor ? "fl-wrong" : `fl-generals-${order}`}`,
  }, text);
}

function drawMessages(view, ctx, look) {
  const number = Math.min(look.step, view.m + 1);
  const pairs = new Map();
  for (const message of view.said.filter((m) => m.path.length === number && (m.says.length || m.lie || m.possible.length))) {
    const key = `${message.path.at(-1)}>${message.to}`;
    pairs.set(key, [...(pairs.get(key) ?? []), message]);
  }
  const all = view.names.length <= 4 || number === 1;
  const group = mark(ctx.svg, "g", "messages");
  marks(group, "lines", [...pairs], ([key]) => key, (g, [key, messages]) => {
    const lie = messages.some((m) => m.lie);
    const looks = { faint: !all && messages[0].to !== look.lieutenant, lie, silent: messages.every((m) => !m.says.length) };
    setAttributes(g, { class: ["fl-generals-arrow", ...Object.keys(looks).filter((name) => looks[name]).map((name) => `fl-generals-${name}`)].join(" ") });
    mark(g, "path", "line", { d: arrowOf(key, view, ctx, number).d, "marker-end": arrowHead(ctx, lie ? "lie" : "plain") });
  });
  const heard = [...pairs.values()].filter((messages) => messages.length === 1 && (all || messages[0].to === look.lieutenant)).flat();
  marks(group, "words", heard, keyOf, (g, message) => {
    const [x, y] = arrowOf(`${message.path.at(-1)}>${message.to}`, view, ctx, number).at;
    const width = message.says.length > 1 ? 36 : 22;
    setAttributes(g, { transform: `translate(${round(x)} ${round(y)})` });
    mark(g, "rect", "box", { x: -width / 2, y: -11, width, height: 22, rx: 11 });
    mark(g, "text", "glyph", { y: 5, "text-anchor": "middle", class: lookOf(message.says) }, glyphs(message.says));
    changeable(g, message, "fl-generals-word", { view, ctx });
  });
}

function arrowOf(key, view, ctx, number) {
  const [from, to] = key.split(">").map((name) => placeOf(name, view, ctx));
  const length = Math.hypot(to[0] - from[0], to[1] - from[1]);
  const [ux, uy] = [(to[0] - from[0]) / length, (to[1] - from[1]) / length];
  const aside = number === 1 ? 0 : 6;
  const start = [from[0] + ux * 24 - uy * aside, from[1] + uy * 24 + ux * aside];
  const end = [to[0] - ux * 28 - uy * aside, to[1] - uy * 28 + ux * aside];
  // Beside the sender, so that the two words of a pair keep clear of each other.
  const share = number === 1 ? 0.5 : 0.3;
  const at = [start[0] + (end[0] - start[0]) * share - uy * aside * 0.8, start[1] + (end[1] - start[1]) * share + ux * aside * 0.8];
  return { d: line([start, end]), at };
}

// ---- what one lieutenant hears

// His tree, laid out: one column for each round, a node in the middle of what goes on from it. Many leaves stand closer.
function treeOf(view, lieutenant) {
  const nodes = [];
  const count = (tree) => (tree.children.length ? tree.children.reduce((sum, child) => sum + count(child), 0) : 1);
  const root = view.trees[lieutenant];
  const leaf = Math.min(TREE.leaf, (TREE.height - TREE.between * root.children.length) / count(root));
  let y = 0;
  const place = (tree) => {
    const start = y;
    const children = tree.children.map(place);
    if (!children.length) y += leaf;
    // A block is at least as tall as its node, with air after it.
    else y = Math.max(y, start + TREE.inner) + (tree.path.length > 1 ? TREE.between : 0);
    const middle = children.length ? (children[0].y + children.at(-1).y) / 2 : 0;
    const node = { ...tree, children, y: Math.max(middle, start + (children.length ? TREE.inner : leaf) / 2) };
    nodes.push(node);
    return node;
  };
  place(root);
  return { nodes: nodes.reverse(), leaf, height: y };
}

function drawTree(group, view, ctx, look) {
  const { nodes, leaf } = treeOf(view, look.lieutenant);
  const { left, top } = heardAt(ctx);
  const column = (ctx.width - left + (ctx.narrow ? 15 : 0)) / (view.m + 1);
  const width = round(Math.min(column - 16, 190));
  const heard = new Map(view.said.filter((m) => m.to === look.lieutenant).map((m) => [m.path.join(), m]));
  const at = (node) => [left + (node.path.length - 1) * column, top + node.y];
  const rounds = Array.from({ length: view.m + 1 }, (_unused, i) => i + 1);
  marks(group, "heads", rounds, (n) => n, (g, n) => mark(g, "text", "head", { x: left + (n - 1) * column, y: top - 8, class: "fl-soft" }, ctx.say(ctx.words.round, { n })));
  const edges = nodes.flatMap((node) => node.children.map((child) => [at(node), at(child), child]));
  marks(group, "edges", edges, ([, , child]) => child.path.join(), (g, [[x1, y1], [x2, y2], child]) => {
    const d = line([[x1 + width, y1], [x2 - 8, y1], [x2 - 8, y2], [x2, y2]]);
    mark(g, "path", "line", { d, class: "fl-generals-edge", display: child.path.length <= look.step ? null : "none" });
  });
  marks(group, "nodes", nodes, (node) => keyOf(heard.get(node.path.join())), (g, node) => {
    const height = node.children.length ? TREE.inner - 4 : Math.min(leaf - 2, 20);
    const [x, y] = at(node);
    setAttributes(g, { transform: `translate(${round(x)} ${round(y - height / 2)})`, display: node.path.length <= look.step ? null : "none" });
    drawHeard(g, node, heard.get(node.path.join()), { view, ctx, look, width, height });
  });
}

function drawHeard(g, node, message, { view, ctx, look, width, height }) {
  const inner = node.children.length > 0;
  const base = inner ? 17 : height / 2 + 4.5;
  const sender = node.path.at(-1);
  const text = message.says.length ? ctx.words.orders[node.heard] : ctx.words.silence;
  const from = round(13 + widthOf(sender, 600));
  mark(g, "rect", "box", { x: 0, y: 0, width, height, rx: 5 });
  mark(g, "text", "sender", { x: 7, y: base, class: "fl-strong" }, sender);
  mark(g, "text", "glyph", { x: from, y: base, class: lookOf(message.says) }, glyphs(message.says));
  mark(g, "text", "heard", { x: from + 16, y: base }, widthOf(`${sender} ▲ ${text}`, 600) + 18 <= width ? text : "");
  drawVotes(g, node, { ctx, width, shown: inner && look.step === look.last });
  changeable(g, message, "fl-generals-heard", { view, ctx });
}

// The second line of a node that passes something on: the votes, and what the lieutenant concludes from them. Where there is
// little room, the votes are counted.
function drawVotes(g, node, { ctx, width, shown }) {
  const votes = shown ? [node.heard, ...node.children.map((child) => child.value)] : [];
  const group = mark(g, "g", "votes", { class: "fl-answer", display: shown ? null : "none" });
  const pitch = 13;
  const counted = ["attack", "retreat"].map((order) => [order, votes.filter((vote) => vote === order).length])
    .filter(([, n]) => n).map(([order, n]) => [order, `${n}${GLYPH[order]}`]);
  const roomy = votes.length * pitch + 42 <= width;
  let x = roomy ? 7 : 5;
  marks(group, "each", roomy ? votes.map((vote) => [vote, GLYPH[vote]]) : counted, (_vote, i) => i, (one, [vote, text]) => {
    mark(one, "text", "glyph", { x, y: 35, class: `fl-generals-${vote}` }, text);
    x += roomy ? pitch : 19;
  });
  mark(group, "text", "so", { x, y: 35, class: "fl-soft" }, "→");
  mark(group, "text", "value", { x: x + 13, y: 35, class: `fl-strong fl-generals-${node.value}` }, GLYPH[node.value] ?? "");
  const word = ctx.words.orders[node.value] ?? "";
  mark(group, "text", "word", { x: x + 28, y: 35, class: "fl-strong" }, x + 32 + widthOf(word, 600) <= width ? word : "");
}

// Signed messages: the chains that reach him, and which order is new in each.
const signedTo = (view, lieutenant) => view.said.filter((m) => m.to === lieutenant && (m.says.length || m.lie || m.possible.length));

function drawSigned(group, view, ctx, look) {
  const rows = signedTo(view, look.lieutenant);
  const seen = new Set();
  const fresh = new Map(rows.map((m) => [m, m.says.filter((order) => !seen.has(order) && seen.add(order)).length]));
  const { left, top } = heardAt(ctx);
  const wide = Math.min(ctx.width - left, 420);
  const glyphX = ctx.narrow ? 100 : 116;
  marks(group, "rows", rows, keyOf, (g, m) => {
    setAttributes(g, { transform: `translate(${left} ${top - 20 + rows.indexOf(m) * ROW})`, display: m.path.length <= look.step ? null : "none" });
    mark(g, "rect", "box", { x: 0, y: 0, width: wide, height: 22, rx: 5 });
    mark(g, "text", "round", { x: 8, y: 15.5, class: "fl-soft" }, String(m.path.length));
    mark(g, "text", "path", { x: 26, y: 15.5, class: "fl-strong" }, m.path.join(" · "));
    mark(g, "text", "glyph", { x: glyphX, y: 15.5, class: lookOf(m.says) }, glyphs(m.says));
    mark(g, "text", "word", { x: glyphX + 30, y: 15.5 }, inWords(m.says, ctx));
    mark(g, "text", "new", { x: wide - 8, y: 15.5, "text-anchor": "end", class: "fl-soft" }, fresh.get(m) ? ctx.words.new : "");
    changeable(g, m, "fl-generals-heard", { view, ctx });
  });
  const known = view.known[look.lieutenant];
  const order = view.decisions[look.lieutenant];
  const text = `${ctx.say(ctx.words.seen, { orders: known.length ? inWords(known, ctx) : ctx.words.none_seen })} → ${GLYPH[order]} ${ctx.words.orders[order]}`;
  const end = mark(group, "g", "known", { class: "fl-answer", display: look.step === look.last ? null : "none" });
  paragraph(end, "text", text, { x: left, y: top + rows.length * ROW, width: ctx.width - left, className: "fl-strong" });
}

// ---- what is wanted, and whether these lies leave it whole

// On a phone, it goes below the longest list of messages, so it stays put when the learner picks another lieutenant.
function verdictTop(view, ctx) {
  const heightOf = (name) => (view.kind === "oral" ? treeOf(view, name).height + 10 : signedTo(view, name).length * ROW + 28);
  return ctx.narrow ? heardAt(ctx).top + Math.max(...view.names.slice(1).map(heightOf)) : CAMP.bottom;
}

function drawVerdict(view, ctx) {
  const group = mark(ctx.svg, "g", "verdict", { class: "fl-answer" });
  const width = campWidth(ctx);
  const top = verdictTop(view, ctx);
  let y = top + 22;
  for (const name of ["ic1", "ic2"]) {
    const held = view[name];
    mark(group, "text", name, { x: 8, y, class: `fl-strong ${held ? "fl-good" : "fl-wrong"}` }, `${held ? "✓" : "✗"} ${ctx.say(ctx.words[held ? "holds" : "broken"], { what: name.toUpperCase() })}`);
    y = paragraph(group, `${name}-text`, ctx.words[name], { x: 24, y: y + 17, width: width - 28, className: "fl-soft" }) + 8;
  }
  cover(ctx, { x: 0, y: top, width, height: ctx.height - top });
}

// ---- all other lies: a table of n and m

function tableLayout(width, view, { narrow, words }) {
  if (!narrow) return { ...TABLE, about: 76 };
  const about = 32 + 17 * inLines(view.all.text, width, 600).length;
  return { about, top: about + 20 + 17 * inLines(words.table, width).length, left: 44, cell: Math.min(TABLE.cell, (width - 44) / view.table.counts.length) };
}

function drawTable(view, ctx) {
  const { counts, ms, cells } = view.table;
  const { words, width } = ctx;
  const { about, top, left, cell } = tableLayout(width, view, ctx);
  paragraph(ctx.svg, "text", view.all.text, { x: 0, y: 24, width, className: "fl-strong" });
  paragraph(ctx.svg, "about", words.table, { x: 0, y: about, width, className: "fl-soft" });
  const x = (i) => left + i * cell;
  const y = (row) => top + row * TABLE.row;
  marks(ctx.svg, "counts", counts, (n) => n, (g, n, i) => mark(g, "text", "n", { x: x(i + 0.5), y: y(0) - 8, "text-anchor": "middle", class: "fl-soft" }, i ? String(n) : `n = ${n}`));
  marks(ctx.svg, "ms", ms, (m) => m, (g, m, row) => mark(g, "text", "m", { x: 0, y: y(row) + 23, class: "fl-soft" }, `m = ${m}`));
  const all = ms.flatMap((m, row) => counts.map((n, i) => ({ n, m, i, row, good: cells[row][i] }))).filter(({ good }) => good !== null);
  marks(ctx.svg, "cells", all, ({ n, m }) => `${n} ${m}`, (g, { n, m, i, row, good }) => {
    const here = n === view.n && m === view.m;
    setAttributes(g, { transform: `translate(${x(i)} ${y(row)})` });
    g.flClass = `fl-generals-cell${here ? " fl-generals-here" : ""}`;
    mark(g, "rect", "box", { x: 2, y: 2, width: cell - 4, height: TABLE.row - 4, rx: 5 });
    mark(g, "text", "icon", { x: cell / 2, y: 25, "text-anchor": "middle", class: `fl-big ${good ? "fl-good" : "fl-wrong"}` }, good ? "✓" : "✗");
    makePressable(g, "fl-press", ctx.say(words.cell, { n, m, word: words[`cell_${good}`] }), () => { ctx.set("n", n); ctx.set("m", String(m)); }, { pressed: here });
  });
  paragraph(ctx.svg, "rule", words[`rule_${view.kind}`], { x: 0, y: y(ms.length) + 28, width, className: "fl-strong" });
}

export const picture = {
  actions,
  views: {
    run: {
      height: (_width, view, ctx) => verdictTop(view, ctx) + TREE.top + TREE.height - CAMP.bottom,
      draw(view, ctx) {
        const look = looking(view, ctx);
        const told = look.step === look.last ? `decide_${view.kind}` : view.kind === "signed" && look.step > 1 ? "signed_2" : `step_${look.step}`;
        paragraph(ctx.svg, "told", ctx.words[told], { x: 0, y: 14, width: ctx.width });
        drawCamp(view, ctx, look);
        // One group for each kind of messages, so that the other leaves nothing behind.
        marks(ctx.svg, "heard", [view.kind], (kind) => kind, (g) => (view.kind === "oral" ? drawTree : drawSigned)(g, view, ctx, look));
        drawVerdict(view, ctx);
      },
    },
    lies: {
      height: (width, view, ctx) => (ctx.narrow ? tableLayout(width, view, ctx).top + view.table.ms.length * TABLE.row + 68 : TREE.top + TREE.height),
      draw: drawTable,
    },
  },

  signs(host, { words }) {
    const signs = [`▲ ${words.orders.attack}, ▽ ${words.orders.retreat}, – ${words.silence}`, words.how];
    host.append(...signs.map((text) => html("p", {}, text)));
  },

  restart(ctx) { ctx.looking = null; },
};

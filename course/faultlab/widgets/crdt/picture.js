// Draws each CRDT replica's state after every step (`view.frames`) and the messages in flight. The other views show the lattice
// of the states reached (`view.lattice`), and chart divergence and metadata size.

import { drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, groupIf, indices, markEach, markIf, measure, moveTo,
  remember, rightAligned, sum, textAt, tooltip, vLine } from "../kit/shorthands.js";
import { arrowHead, clamp, clipped, fitting, line, mark, marks, paragraph, round, scale } from "../kit/drawing.js";

const SCENE = { card: 214, network: 290, bottom: 324, gap: 14 };
const HEART = "M0 10C-17 -2 -8 -16 0 -6C8 -16 17 -2 0 10z";
const PILE = { columns: 6, maxCount: 12 };
const CHARTS = { pitch: 180, height: 110 };
const HEIGHT = 372;
const LATTICE = { top: 42, bottom: HEIGHT - 54, pitch: 64, text: 24, ghost: 24, badge: 17 };
const stepAt = (view, ctx) => Math.min(Math.floor(ctx.time + 1e-6), view.steps.length);

// Time is counted in steps. Adding a step in the past discards the steps after it.
function timeline(panel) {
  const now = () => stepAt(panel.view, panel.ctx);
  const stepCount = () => panel.view.steps.length;
  panel.ctx.addStep = (step) => {
    const steps = panel.params.steps.slice(0, Math.floor(panel.time + 1e-6));
    panel.time = panel.timeEnd() + 1;  // moves the cursor to the new step once it arrives
    panel.set("steps", [...steps, step]);
  };
  return {
    start: 0, unit: "",
    get end() { return panel.timeEnd(); },
    get time() { return panel.time; },
    seek(time, playing = false) {
      panel.seek(playing || panel.simple ? time : Math.round(time));
      panel.actions.update();
    },
    step(direction) { this.seek(now() + direction > stepCount() ? this.end : now() + direction); },
    speeds: () => [1, 2, 4].map((speed) => [`${speed}×`, speed]),
    clock: () => `${now()} / ${stepCount()}`,
    spoken: () => panel.ctx.say(panel.ctx.words.step, { n: now(), all: stepCount() }),
    tickText: (t) => (Number.isInteger(t) && t <= stepCount() ? t : ""),
  };
}

function actions(view, ctx) {
  const { words, say } = ctx;
  const now = stepAt(view, ctx);
  const replica = ctx.replica ?? view.names[0];
  const waiting = view.frames[now].waiting.map((number) => view.messages[number - 1]);
  const message = waiting.find(({ number }) => number === ctx.message) ?? waiting[0];
  const payloadText = ({ state }) => (ctx.revealed ? `: ${view.lattice.nodes[state].value}` : "");
  const full = now >= ctx.spec.steps_max;
  const stepButton = (key, text, label, step) => ({ key, text, label, disabled: full || !step, act: () => ctx.addStep(step) });
  const replicaButton = (name) =>
    ({ key: name, text: name, label: say(words.at, { name }), pressed: name === replica, act: () => remember(ctx, { replica: name }) });
  const fateButton = (name) => stepButton(name, words[name], say(words[`${name}_message`], { n: message?.number ?? "" }),
    message && { do: name, message: message.number });
  return [
    { key: "who", title: words.next },
    { key: "replicas", buttons: view.names.map(replicaButton) },
    { key: "updates", buttons: view.buttons.map(({ label, ...step }) => stepButton(label, label, `${replica}: ${label}`, { ...step, at: replica })) },
    { key: "sends", buttons: view.names.filter((name) => name !== replica)
      .map((to) => stepButton(to, say(words.send_to, { to }), say(words.send, { from: replica, to }), { do: "send", from: replica, to })) },
    { key: "letter", label: words.waiting, value: message?.number ?? "", choose: (value) => remember(ctx, { message: Number(value) }),
      options: waiting.length ? waiting.map((m) => [m.number, `${m.number}, ${m.source} → ${m.to}${payloadText(m)}`]) : [["", words.none]] },
    { key: "fates", buttons: ["deliver", "drop", "duplicate"].map(fateButton) },
    { key: "all", buttons: [stepButton("sync", `⇄ ${words.sync}`, words.sync, { do: "sync" })] },
  ];
}

const takesPart = (name, steps) => steps.some((step) => step.do === "sync" || [step.at, step.from, step.to].includes(name));
// The opening view leaves out the last replica if it takes no part.
const shownReplicas = ({ view, simple }) => view.names.filter((name, i) => i < 2 || !simple || takesPart(name, view.steps));
// The opening example with duplicated likes needs no rule or list of steps. Every other run shows both.
const isLikesDemo = (view, ctx) => ctx.simple && view.likes && view.opening > 0;

// Until the prediction, the scene stops before the first step that could give the answer away.
function makeScene(view, ctx) {
  const firstSpoiler = view.steps.findIndex(({ merges, idle }) => merges.length || idle);
  const time = clamp(ctx.time + 1e-6, isLikesDemo(view, ctx) ? view.opening : 0, ctx.revealed || firstSpoiler < 0 ? view.steps.length : firstSpoiler);
  const names = shownReplicas(ctx);
  const width = (ctx.width - 2 + SCENE.gap) / names.length - SCENE.gap;
  const portX = (name) => scale(0, names.length - 1, 0.08 * ctx.width, 0.92 * ctx.width)(names.indexOf(name));
  return { view, ctx, time, now: Math.floor(time), names, width, portX, cardX: (name) => 1 + names.indexOf(name) * (width + SCENE.gap) };
}

// Likes that don't fit in `width` are written as a number.
function drawLikes(g, count, { x, width, pitch }) {
  const fits = count > 0 && count * pitch <= width;
  const place = (k) => ({ transform: `translate(${round(x + (k + 0.5) * pitch)} 0) scale(${round(pitch / 26)})` });
  markEach(g, "hearts", indices(fits ? count : 0), (like, k) => drawPath(like, "heart", HEART, "fl-crdt-like", place(k)));
  centered(g, "count", [x + width / 2, 5], fits ? "" : fitting(String(count), width * 0.8, 600), "fl-big");
}

// The result of a safe merge, for comparison. It keeps a count per replica and takes the max, so A's counts once.
function drawSafeMerge(g, { A, B }, { words, say, width, narrow }) {
  const groups = [[B, 2, `${words.local}: ${B}`], [A, 1, `${say(words.origin, { name: "A" })}: max(${A}, ${A}) = ${A}`]];
  const room = (width - 16) / groups.length;
  const pitch = Math.min(narrow ? 20 : 32, room / Math.max(A, B));
  moveTo(g, 0, SCENE.card + SCENE.gap, { "text-anchor": "middle" });
  drawRect(g, "box", { x: 1, width: width - 2, height: 95, rx: 12 }, "fl-card");
  textAt(g, "title", [width / 2, 23], `${words.safe}: ${B} + ${A} = ${A + B}`, narrow ? "fl-node-title" : "fl-big");
  marks(g, "groups", groups, ([, hue]) => hue, (group, [count, hue, label], i) => {
    moveTo(group, 8 + (i + 0.5) * room, 51, { class: `fl-hue-${hue}` });
    drawLikes(group, count, { x: -count * pitch / 2, width: count * pitch, pitch });
    textAt(group, "label", { y: 33 }, label, "fl-node-title");
  });
}

// A summing counter doesn't know where its likes came from, so they form one pile. The last `excess` of them are duplicates.
function drawPile(g, { value, excess, hue }, width, words) {
  const pitch = Math.min(52, width / PILE.columns);
  const count = value <= PILE.maxCount ? value : 0;
  markEach(g, "hearts", indices(count), (like, k) => {
    moveTo(like, 0, Math.floor(k / PILE.columns) * pitch, { class: `fl-hue-${k < value - excess ? hue : "failed"}` });
    drawLikes(like, 1, { x: (k % PILE.columns) * pitch, width: pitch, pitch });
  });
  centered(g, "again", [width / 2, 1.5 * pitch + 20], excess > 0 ? `${words.again}: ${excess}` : "", "fl-node-title fl-wrong");
}

// A row of hearts for each replica that the likes came from. `rows` are { label, count, hue }.
function drawOrigins(card, rows, { width, roomy, pad }) {
  const pitch = roomy ? Math.min(40, (width - 172) / 5) : Math.min(26, (width - 16) / 5);
  const singleRow = roomy && rows.length === 1;
  marks(card, "likes", rows, ({ label }) => `${label} ${singleRow}`, (row, { label, count, hue }, k) => {
    const rowY = (roomy ? 88 : 96) + k * Math.min(47, 141 / rows.length);
    moveTo(row, pad, singleRow ? 130 : rowY, { class: `fl-hue-${hue}` });
    if (singleRow) return drawLikes(row, count, { x: 0, width: width - 2 * pad, pitch: Math.floor((width - 2 * pad) / 5) });
    textAt(row, "origin", { y: roomy ? 5 : -16 }, label, roomy ? "fl-big" : "fl-strong");
    drawLikes(row, count, { x: roomy ? 140 : 0, width: width - (roomy ? 170 : 14), pitch });
  });
}

function drawReplica(g, name, { view, ctx, now, width, cardX }) {
  const { words, say } = ctx;
  const i = view.names.indexOf(name);
  const { value, detail } = view.lattice.nodes[view.frames[now].at[i]];
  const likes = view.likes?.[now][i] ?? {};
  const excess = view.likes ? value - sum(Object.values(likes)) : 0;
  const roomy = width > 240;
  const pad = roomy ? 20 : 8;
  const card = groupAt(g, "card", round(cardX(name)), 1, { "data-abridged": true });
  drawRect(card, "box", { width, height: SCENE.card, rx: 12 }, "fl-card");
  tooltip(card, `${name}: ${value} (${detail})`);
  drawShape(groupAt(card, "node", pad + 20, 34), { shape: "database", text: name, hue: i + 1 }, 20);
  textAt(card, "name", [72, 40], width > 300 ? say(words.at, { name }) : "", "fl-big");
  const font = measure.huge(value) < width - 2 * pad - 50 ? "fl-huge" : "fl-big";
  const className = `${font} fl-crdt-value ${excess ? "fl-wrong" : ""}`;
  rightAligned(card, "value", [width - pad - 4, 43], fitting(value, (width - 56) * 0.8, 600), className);
  const origins = [...new Set([name, ...view.names])].map((origin) => ({
    label: say(origin === name ? words.local : words.origin, { name: origin }), count: likes[origin], hue: view.names.indexOf(origin) + 1,
  }));
  const summed = view.likes && ctx.params.kind === "SummedCounter";
  drawOrigins(card, summed ? [] : origins.filter(({ count }) => count), { width, roomy, pad });
  markIf(card, "pile", summed, (pile) => {
    moveTo(pile, pad, 98);
    drawPile(pile, { value: Number(value), excess, hue: i + 1 }, width - 2 * pad, words);
  });
  const parts = view.parts.length > 1 ? detail.replace(/^\+ /, "").split(/, [−†] |; /) : [detail];
  const area = { x: pad, width: (width - 2 * pad) * (roomy ? 0.8 : 1), count: 2, className: roomy ? "fl-strong fl-big" : "fl-strong" };
  marks(card, "parts", view.likes ? [] : view.parts, String, (row, label, k) => {
    textAt(row, "label", [pad, 88 + k * 60], label, "fl-soft");
    clipped(row, "text", parts[k], { ...area, y: 107 + k * 60 });
  });
}

// A message leaves its sender, waits in the network, and goes on to its receiver.
function drawMessages(stage, { view, ctx, time, portX }) {
  const slotted = view.messages.filter(({ sent, end }) => isLikesDemo(view, ctx) || (time > sent - 0.99 && time < (end ?? Infinity)));
  const pitch = Math.min(ctx.narrow ? 116 : 170, ctx.width / slotted.length);
  const [width, heart] = [pitch * 0.88, ctx.narrow ? 18 : 30];
  marks(stage, "messages", slotted.filter(({ end }) => time < (end ?? Infinity)), ({ number }) => number, (g, message) => {
    const slotX = ctx.width / 2 + ((slotted.length - 1) / 2 - slotted.indexOf(message)) * pitch;
    const arriving = message.fate === "deliver" ? Math.max(0, time - message.end + 1) : 0;
    // A delivery crosses to the receiver during the first 0.7 of its step, and then rises into the card.
    const x = slotX + (portX(message.source) - slotX) * Math.max(0, message.sent - time) + (portX(message.to) - slotX) * Math.min(1, arriving / 0.7);
    const y = SCENE.network - 300 * Math.max(0, arriving - 0.7);
    const attributes = { class: `fl-hue-${view.names.indexOf(message.source) + 1}`, "data-abridged": true };
    const envelope = groupAt(g, "letter", round(clamp(x, width / 2, ctx.width - width / 2)), round(y), attributes);
    const { value } = view.lattice.nodes[message.state];
    drawRect(envelope, "box", { x: -width / 2, y: -32, width, height: 64, rx: 12 }, "fl-crdt-letter");
    const label = `${ctx.simple ? "" : message.number} ${message.copy_of ? ctx.words.copy : `${message.source} → ${message.to}`}`;
    centered(envelope, "label", { y: -12 }, fitting(label, width - 8, 600), "fl-node-title");
    const likesWidth = value > 0 ? Math.min(width, value * heart) : width;
    drawLikes(groupAt(envelope, "likes", 0, 12), value, { x: -likesWidth / 2, width: likesWidth, pitch: heart });
  });
}

function drawStep(g, step, i, { view, ctx, now }) {
  const boxWidth = ctx.x(1) - ctx.x(0);
  const symbols = { send: `→${step.to}`, deliver: "✓", drop: "✗", duplicate: "×2", sync: "⇄" };
  const className = (step.note || step.idle) && ctx.revealed ? "fl-wrong" : "fl-strong";
  moveTo(g, round(ctx.x(i + 1)), SCENE.bottom, { "text-anchor": "middle", class: `fl-node fl-crdt-step fl-hue-${i < now ? 1 : 0}` });
  drawRect(g, "box", { x: 1 - boxWidth / 2, y: 4, width: boxWidth - 2, height: 38, rx: 6 }, "fl-node-shape");
  const replica = step.at ?? step.from ?? view.messages[step.message - 1]?.to ?? "";
  [replica, symbols[step.do] ?? step.label].forEach((text, k) =>
    textAt(g, k, { y: 19 + 16 * k }, measure.bold(text) < boxWidth ? text : text[0], className));
}

function makeCharts(view, { words }) {
  const series = (word, name, style) => ({ word, values: view.frames.map((frame) => frame[name]), style });
  const divergence = [series(words.states, "states", "first"), series(words.values, "values", "second")];
  const sizes = Object.entries(view.sizes)
    .map(([name, values]) => ({ word: words[name], values, style: name === "lean" ? "second" : "first" }));
  return [
    { title: words.different, max: view.names.length, lines: divergence },
    { title: words.size, max: Math.max(4, ...sizes.flatMap(({ values }) => values)), lines: sizes },
  ];
}

function drawChart(g, { title, max, lines }, i, { view, ctx }) {
  const { x } = ctx;
  const top = i * CHARTS.pitch + 14;
  const y = scale(0, max, top + 36 + CHARTS.height, top + 36);
  textAt(g, "head", { y: top }, title, "fl-strong");
  mark(g, "line", "ground", { x1: x.range[0], x2: x.range[1], y1: y(0), y2: y(0), class: "fl-tick" });
  marks(g, "lines", lines, ({ word }) => word, (group, { word, values, style }, k) => {
    const stepEnd = (n) => (n + 1 < values.length ? n + 1 : x.domain[1]);
    const points = values.flatMap((value, n) => [[x(n), y(value) - 2 * k], [x(stepEnd(n)), y(value) - 2 * k]]);
    drawPath(group, "line", `${line(points)}M${k * ctx.width / 2} ${top + 16}h20`, `fl-crdt-line fl-crdt-${style}`);
    textAt(group, "value", [k * ctx.width / 2 + 26, top + 20], `${word}: ${values[stepAt(view, ctx)]}`);
  });
}

// When the question is about metadata, a bar for each kind of OR-Set replaces the list of steps.
function drawSize(g, { value: name, label }, i, { view, ctx }) {
  const size = view.sizes[name][stepAt(view, ctx)];
  const width = round(ctx.width * size / Math.max(1, ...Object.values(view.sizes).flat()));
  moveTo(g, 0, SCENE.bottom + i * 26);
  drawRect(g, "bar", { width, height: 24, rx: 4 }, `fl-band-${i + 1}`);
  textAt(g, "label", [6, 17], `${label}: ${size}`, "fl-strong");
}

const drawCharts = (view, ctx) =>
  markEach(ctx.svg, "strips", makeCharts(view, ctx), (g, chart, i) => drawChart(g, chart, i, { view, ctx }));

const ruleHeight = (ctx) => (ctx.narrow ? 54 : 38);

const run = {
  height: (_width, view, ctx) => SCENE.bottom + (isLikesDemo(view, ctx) ? 0 : ruleHeight(ctx) + 50),
  cursor: () => [0, 0],
  tick(view, ctx) {
    const scene = makeScene(view, ctx);
    const demo = isLikesDemo(view, ctx);
    const bend = (x) => `q0 28 ${28 * Math.sign(Math.round(ctx.width / 2 - x))} 28H${ctx.width / 2}`;
    const pipes = scene.names.map(scene.portX).map((x) => vLine(x, SCENE.card + 6, SCENE.network - 28) + bend(x));
    const ruleWidth = ctx.width * (ctx.narrow ? 0.98 : 0.85);
    paragraph(ctx.svg, "rule", !demo && view.rule, { x: 2, y: 13, width: ruleWidth, className: "fl-strong fl-crdt-rule" });
    const stage = groupAt(ctx.svg, "stage", 0, demo ? 0 : ruleHeight(ctx));
    const showsSafeMerge = demo && ctx.step?.final;
    const network = groupIf(stage, "network", !showsSafeMerge);
    if (demo) pipes.push(`M${scene.portX("B") - 9} ${SCENE.card + 16}l9 -10l9 10`);
    drawPath(network, "pipes", pipes.join(""), "fl-crdt-network");
    marks(stage, "replicas", scene.names, String, (g, name) => drawReplica(g, name, scene));
    markIf(stage, "safe", showsSafeMerge, (g) => drawSafeMerge(g, view.likes.at(-1)[1], ctx));
    drawMessages(network, scene);
    const sizes = ctx.step ? ctx.question().options.filter(({ value }) => value in view.sizes) : [];
    marks(stage, "sizes", sizes, ({ value }) => value, (g, option, i) => drawSize(g, option, i, scene));
    markEach(stage, "steps", sizes.length || demo ? [] : view.steps, (g, step, i) => drawStep(g, step, i, scene));
  },
};

// A Hasse diagram of the states: a higher state includes everything in those below it.
function drawLattice(view, ctx) {
  const { nodes, covers, levels } = view.lattice;
  const now = stepAt(view, ctx);
  const merge = view.steps.slice(0, now).flatMap((step) => step.merges).at(-1);
  // Reserve room for the duplicates' states at every step, so that the layout doesn't jump.
  const maxDuplicates = Math.max(0, ...view.steps.flatMap((step) => step.merges.map(({ again }) => again.length)));
  const room = LATTICE.bottom - LATTICE.top - (maxDuplicates ? maxDuplicates * LATTICE.ghost + 24 : 0) - 20;
  const pitch = Math.min(LATTICE.pitch, room / Math.max(1, levels - 1));
  const position = (i) => [round(10 + nodes[i].x * (ctx.width - 20)), round(LATTICE.bottom - 10 - nodes[i].level * pitch)];
  const futureClass = (...states) => (states.some((i) => nodes[i].step > now) ? " fl-crdt-later" : "");
  const group = mark(ctx.svg, "g", "lattice");
  paragraph(group, "head", ctx.words.lattice, { x: 0, y: 14, width: ctx.width });
  marks(group, "covers", covers, String, (g, [i, j]) => drawPath(g, "line", line([position(i), position(j)]), `fl-crdt-cover${futureClass(i, j)}`));
  markEach(group, "moves", latestMoves(view, now), (g, [i, j]) => drawPath(g, "line", line([position(i), position(j)]), "fl-crdt-move"));
  drawDuplicates(group, merge, ctx, { start: merge ? position(merge.after) : [0, 0], top: LATTICE.bottom - 10 - (levels - 1) * pitch });
  const levelSizes = nodes.map(({ level }) => nodes.filter((node) => node.level === level).length);
  markEach(group, "nodes", nodes, (g, node, i) => {
    const replicas = view.names.filter((_name, k) => view.frames[now].at[k] === i);
    g.setAttribute("class", `fl-crdt-node${futureClass(i)}`);
    drawNode(g, node, replicas, { at: position(i), room: pitch < LATTICE.text ? 0 : (ctx.width - 20) / levelSizes[i] - 4, names: view.names });
    tooltip(g, ctx.say(ctx.words.node, { n: i, value: node.value, detail: node.detail }));
  });
  drawVerdict(group, merge, ctx);
}

// A state is a labeled pill, or a dot if there's no `room`. Each of the `replicas` in that state gets a badge.
function drawNode(g, node, replicas, { at: [x, y], room, names }) {
  const text = room && fitting(`${node.how === "merge" ? "⊔ " : ""}${node.value}`, room - replicas.length * LATTICE.badge - 12, 600);
  const [width, height] = text ? [Math.ceil(measure.bold(text)) + 12, 20] : [8, 8];
  drawRect(g, "box", { x: round(x - width / 2), y: y - height / 2, width, height, rx: height / 2 });
  centered(g, "value", [x, y + 4.5], text || "", "fl-strong");
  marks(g, "badges", replicas, String, (group, name) => {
    const cx = round(x + width / 2 + 9 + (text ? replicas : names).indexOf(name) * LATTICE.badge);
    mark(group, "circle", "ring", { cx, cy: y, r: 8, class: "fl-crdt-badge" });
    centered(group, "name", [cx, y + 4.5], name, "fl-crdt-badge-name");
  });
}

// The [from, to] pairs of states for the latest step.
function latestMoves(view, now) {
  if (!now) return [];
  const { merges } = view.steps[now - 1];
  const updates = view.frames[now - 1].at.map((i, k) => [i, view.frames[now].at[k]]);
  return (merges.length ? merges.flatMap((merge) => [[merge.before, merge.after], [merge.sent, merge.after]]) : updates).filter(([i, j]) => i !== j);
}

// The states that redelivering the latest message would reach. There are none if the merge is idempotent.
function drawDuplicates(parent, merge, ctx, { start, top }) {
  const again = merge?.again ?? [];
  const place = (k) => [start[0], top - 8 - (k + 1) * LATTICE.ghost];
  const route = again.length ? [start, [start[0], place(again.length - 1)[1] - 22]] : [];
  drawPath(parent, "runaway", line(route), "fl-crdt-runaway", { "marker-end": again.length ? arrowHead(ctx, "runaway") : null });
  markEach(parent, "ghosts", again, (g, value, k) => {
    g.setAttribute("class", "fl-boxed fl-crdt-ghost");
    drawNode(g, { value }, [], { at: place(k), room: ctx.width });
  });
}

function drawVerdict(parent, merge, { words, width }) {
  let [text, className] = [words.is_join, "fl-strong fl-good"];
  if (!merge) [text, className] = [words.no_merge, "fl-soft"];
  else if (merge.again.length) [text, className] = [words.no_join, "fl-strong fl-wrong"];
  else if (!merge.above) [text, className] = [words.not_above, "fl-strong fl-wrong"];
  paragraph(parent, "verdict", text, { x: 0, y: HEIGHT - 24, width, className });
}

export const picture = {
  left: (_width, ctx) => (ctx.simple || ctx.narrow ? 8 : 100),
  timeline,
  actions,
  views: { run, lattice: { height: HEIGHT + 16, cursor: false, tick: drawLattice }, cost: { height: HEIGHT, tick: drawCharts } },
  restart(ctx) { ctx.replica = ctx.message = null; },
};

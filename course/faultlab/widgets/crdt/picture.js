// The picture of the CRDT laboratory: what each replica shows step by step, with the messages between them. The other views show
// the lattice of the states that were reached, and how many differ and what that costs.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, clipped, fitting, line, mark, marks, paragraph, round, scale, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const ROWS = { first: 62, span: 176, height: 48 };
const STRIPS = { pitch: 180, height: 110 };
const HEIGHT = 372;
const LATTICE = { top: 42, bottom: HEIGHT - 54, pitch: 64, text: 24, ghost: 24, badge: 17 };
// On a phone, text wraps to more lines.
const NARROW = { rule: 36, lattice: 40 };

// After how many steps the cursor stands.
const stepAt = (view, ctx) => Math.min(Math.floor(ctx.time + 1e-6), view.steps.length);

// ---- time goes in steps; whoever adds one in the past replaces what came after it

function timeline(panel) {
  const now = () => stepAt(panel.view, panel.ctx);
  const last = () => panel.view.steps.length;
  panel.ctx.act = (step) => {
    const steps = panel.params.steps.slice(0, Math.floor(panel.time + 1e-6));
    panel.time = panel.timeEnd() + 1;  // the new step is looked at as soon as it is there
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
    step(direction) { this.seek(now() + direction > last() ? this.end : now() + direction); },
    speeds: () => [1, 2, 4].map((speed) => [`${speed}×`, speed]),
    clock: () => `${now()} / ${last()}`,
    spoken: () => panel.ctx.say(panel.ctx.words.step, { n: now(), all: last() }),
    tickText: (t) => (Number.isInteger(t) && t <= last() ? t : ""),
  };
}

// ---- what can be done next

function actions(view, ctx) {
  const { words, say } = ctx;
  const now = stepAt(view, ctx);
  const at = ctx.replica ?? view.names[0];
  const waiting = view.frames[now].waiting.map((number) => view.messages[number - 1]);
  const letter = waiting.find(({ number }) => number === ctx.letter) ?? waiting[0];
  const carries = ({ state }) => (ctx.revealed ? `: ${view.lattice.nodes[state].value}` : "");
  const full = now >= ctx.spec.steps_max;
  const doing = (key, text, label, step) => ({ key, text, label, disabled: full || !step, act: () => ctx.act(step) });
  const choose = (name, value) => { ctx[name] = value; ctx.redraw(); };
  return [
    { key: "who", title: words.next },
    { key: "replicas", buttons: view.names.map((name) => ({ key: name, text: name, label: say(words.at, { name }), pressed: name === at, act: () => choose("replica", name) })) },
    { key: "updates", buttons: view.buttons.map(({ label, ...step }) => doing(label, label, `${at}: ${label}`, { ...step, at })) },
    { key: "sends", buttons: view.names.filter((name) => name !== at)
      .map((to) => doing(to, say(words.send_to, { to }), say(words.send, { from: at, to }), { do: "send", from: at, to })) },
    { key: "letter", label: words.waiting, value: letter?.number ?? "", choose: (value) => choose("letter", Number(value)),
      options: waiting.length ? waiting.map((m) => [m.number, `${m.number}, ${m.source} → ${m.to}${carries(m)}`]) : [["", words.none]] },
    { key: "fates", buttons: ["deliver", "drop", "duplicate"]
      .map((name) => doing(name, words[name], say(words[`${name}_message`], { n: letter?.number ?? "" }), letter && { do: name, message: letter.number })) },
    { key: "all", buttons: [doing("sync", `⇄ ${words.sync}`, words.sync, { do: "sync" })] },
  ];
}

// ---- the rows: what each replica shows, from step to step

// The opening view leaves out the last replica if it takes no part.
const namesOf = ({ view, simple }) => view.names.filter((name, i) => i < 2 || !simple || view.steps.some((step) => step.do === "sync" || [step.at, step.from, step.to].includes(name)));
const rowY = (i, ctx) => ROWS.first + (ctx.narrow ? NARROW.rule : 0) + Math.min(1, i / (namesOf(ctx).length - 1)) * ROWS.span;
const shownUntil = (ctx) => (ctx.step && !ctx.step.final ? ctx.time : ctx.x.domain[1]);

function drawRow(g, name, i, { view, ctx }) {
  const { x } = ctx;
  const y = rowY(i, ctx);
  drawShape(mark(g, "g", "node", { transform: `translate(20 ${y + ROWS.height / 2})` }), { shape: "database", text: name, hue: 1 }, 18);
  const firstMerge = view.steps.findIndex(({ merges, idle }) => merges.length || idle);
  const values = view.frames.map((frame, n) => (ctx.revealed || n <= firstMerge ? view.lattice.nodes[frame.at[i]].value : "?"));
  const end = shownUntil(ctx);
  const wrong = ctx.step?.final && view.expected[i] && view.expected[i] !== values.at(-1);
  const starts = values.map((_value, n) => n).filter((n) => n <= end && values[n] !== values[n - 1]);
  marks(g, "parts", starts, (n) => n, (part, n, k) => {
    const width = x(starts[k + 1] ?? end) - x(n);
    const hue = wrong && n === starts.at(-1) ? "failed" : Number(values[n] !== "?");
    mark(part, "rect", "box", { x: x(n), y, width, height: ROWS.height, rx: 10, class: `fl-node-shape fl-crdt-part fl-hue-${hue}` });
    mark(part, "text", "word", { x: x(n) + width / 2, y: y + ROWS.height / 2 + 5, "text-anchor": "middle", class: "fl-strong" }, widthOf(values[n], 600, 15) < width ? values[n] : "");
  });
  mark(g, "text", "expected", { x: x.range[1] - 4, y: y + ROWS.height + 20, "text-anchor": "end", class: wrong ? "fl-big fl-wrong" : null }, wrong ? ctx.say(ctx.words.expected, { n: view.expected[i] }) : "");
}

// At the cursor: what the replica shows, and what its state carries.
function showRow(g, name, i, { view, ctx }) {
  const node = view.lattice.nodes[view.frames[stepAt(view, ctx)].at[i]];
  const width = ctx.width / namesOf(ctx).length;
  setAttributes(g, { transform: `translate(${round(i * width)} ${rowY(2, ctx) + ROWS.height + 36})`, "data-abridged": true });
  mark(g, "text", "name", { class: "fl-big" }, `${name} =`);
  mark(g, "text", "value", { x: 36, class: "fl-big fl-crdt-value" }, fitting(node.value, width - 54, 700));
  clipped(g, "detail", node.detail === node.value ? "" : ctx.say(ctx.words.stores, node), { x: 0, y: 18, width: width - 10, count: 3, className: "fl-soft" });
  mark(g, "title", "title", {}, `${name}: ${node.value} (${node.detail})`);
}

// ---- what happened: updates, exchanges, messages

function drawSteps(view, ctx) {
  const { x } = ctx;
  const group = mark(ctx.svg, "g", "happened");
  const free = {};  // where the labels end, by row and level (a phone has two); a step that finds no room gets no label
  marks(group, "steps", view.steps.slice(0, shownUntil(ctx)), (_step, i) => i, (g, step, i) => {
    const at = round(x(i + 1));
    const all = step.do === "sync";
    const row = view.names.indexOf(all ? view.names[0] : step.at);
    const text = all ? ctx.words.synced : step.label;
    const half = widthOf(text, 600) / 2;
    const level = (ctx.narrow ? [0, 1] : [0]).find((k) => at - half > (free[[row, k]] ?? 0));
    const fits = row >= 0 && level !== undefined;
    if (fits) free[[row, level]] = at + half + 2;
    const idle = step.note || (step.idle && ctx.revealed);  // that an update changes nothing may be the answer
    mark(g, "text", "label", { x: Math.min(at, ctx.width - half), y: rowY(row, ctx) - 8 - 13 * (level ?? 0), "text-anchor": "middle", class: idle ? "fl-soft" : "fl-strong fl-halo" }, fits ? text : "");
    mark(g, "path", "sign", { d: row < 0 || all ? "" : idle ? SHAPES.cross(at, rowY(row, ctx), 4.5) : SHAPES.dot(at, rowY(row, ctx), 4.5), class: idle ? "fl-shape-failed" : "fl-crdt-dot" });
    mark(g, "path", "sync", { d: all ? `M${at} ${rowY(0, ctx)}V${rowY(view.names.length - 1, ctx) + ROWS.height}` : "", class: "fl-crdt-sync" });
  });
}

// A message starts at the edge of the sender's band, and stays in flight until it's delivered.
function drawMessages(view, ctx) {
  const { x } = ctx;
  marks(mark(ctx.svg, "g", "messages"), "all", view.messages.filter(({ sent }) => sent <= shownUntil(ctx)), (m) => m.number, (g, m) => {
    const [from, to] = [m.source, m.to].map((name) => view.names.indexOf(name));
    const down = to > from;
    const edge = (i, near) => rowY(i, ctx) + (near === down ? ROWS.height : 0);
    const original = view.messages[m.copy_of - 1];
    const start = [x(m.sent), edge(from, true)];
    const [target, lost] = [edge(to, false), m.fate === "drop"];
    const end = [x(m.end ?? x.domain[1]), m.end && !lost ? target : (start[1] + target) / 2];
    const labelY = start[1] + (down ? 1 : -1) * (namesOf(ctx).length > 2 ? 13 : 40);
    const labelX = namesOf(ctx).length > 2 ? start[0] : scale(start[1], end[1], start[0], end[0])(labelY);
    mark(g, "path", "way", {
      d: line([start, [labelX, labelY], end]), class: `fl-crdt-way${original ? " fl-crdt-copy" : ""}${m.end ? "" : " fl-crdt-waits"}`, "marker-end": m.end && !lost ? arrowHead(ctx, "plain") : null,
    });
    mark(g, "path", "lost", { d: lost ? SHAPES.cross(round(end[0]), round(end[1]), 5) : "", class: "fl-shape-failed" });
    let text = String(m.number);
    if (ctx.simple) text = ctx.revealed || isPlain(view, ctx) ? view.lattice.nodes[m.state].value : "✉";
    if (ctx.simple && original && !ctx.narrow) text = ctx.say(ctx.words.copy, { value: text });
    const width = widthOf(text, 600, 13) + 14;
    mark(g, "rect", "letter", { x: round(labelX - width / 2), y: labelY - 10, width, height: 20, rx: 10, class: "fl-crdt-letter" });
    mark(g, "text", "number", { x: round(labelX), y: labelY + 4.5, "text-anchor": "middle", class: "fl-node-title" }, text);
  });
}

// ---- how many differ, and what it costs

function stripsOf(view, { words }) {
  const frames = (name) => view.frames.map((frame) => frame[name]);
  const sizes = Object.entries(view.sizes).map(([name, values]) => ({ word: words[name], values, style: name === "lean" ? "second" : "first" }));
  return [
    { head: words.different, max: view.names.length, lines: [{ word: words.states, values: frames("states"), style: "first" }, { word: words.values, values: frames("values"), style: "second" }] },
    { head: words.size, max: Math.max(4, ...sizes.flatMap(({ values }) => values)), lines: sizes },
  ];
}

function drawStrip(g, { head, max, lines }, i, { view, ctx }) {
  const { x } = ctx;
  const top = i * STRIPS.pitch + 14;
  const y = scale(0, max, top + 36 + STRIPS.height, top + 36);
  mark(g, "text", "head", { y: top, class: "fl-strong" }, head);
  mark(g, "line", "ground", { x1: x.range[0], x2: x.range[1], y1: y(0), y2: y(0), class: "fl-tick" });
  marks(g, "lines", lines, ({ word }) => word, (one, { word, values, style }, k) => {
    const points = values.flatMap((value, n) => [[x(n), y(value) - 2 * k], [x(values[n + 1] === undefined ? x.domain[1] : n + 1), y(value) - 2 * k]]);
    mark(one, "path", "line", { d: `${line(points)}M${k * ctx.width / 2} ${top + 16}h20`, class: `fl-crdt-line fl-crdt-${style}` });
    mark(one, "text", "value", { x: k * ctx.width / 2 + 26, y: top + 20 }, `${word}: ${values[stepAt(view, ctx)]}`);
  });
}

// When the question is about metadata, a bar for each kind of OR-Set replaces the stored states.
function drawSize(g, { value: name, label }, i, { view, ctx }) {
  const size = view.sizes[name][stepAt(view, ctx)];
  const width = round(ctx.width * size / Math.max(1, ...Object.values(view.sizes).flat()));
  setAttributes(g, { transform: `translate(0 ${rowY(2, ctx) + ROWS.height + 26 + i * 30})` });
  mark(g, "rect", "bar", { width, height: 24, rx: 4, class: `fl-band-${i + 1}` });
  mark(g, "text", "label", { x: 6, y: 17, class: "fl-strong" }, `${label}: ${size}`);
}

const cost = {
  height: HEIGHT,
  tick: (view, ctx) => marks(ctx.svg, "strips", stripsOf(view, ctx), (_strip, i) => i, (g, strip, i) => drawStrip(g, strip, i, { view, ctx })),
};

// A state that is only its value has nothing to add below the rows.
const isPlain = (view, ctx) => ctx.simple && view.expected.length > 0;

const run = {
  height: (_width, view, ctx) => rowY(2, ctx) + ROWS.height + (isPlain(view, ctx) ? 34 : 88),
  cursor: (_view, ctx) => (ctx.simple ? [0, 0] : [rowY(0, ctx) - 24, rowY(2, ctx) + ROWS.height + 2]),

  tick(view, ctx) {
    paragraph(ctx.svg, "rule", view.rule, { x: 0, y: 14, width: ctx.width * (ctx.narrow ? 1 : 0.8), className: "fl-strong" });
    marks(ctx.svg, "rows", namesOf(ctx), (name) => name, (g, name, i) => drawRow(g, name, i, { view, ctx }));
    drawMessages(view, ctx);
    drawSteps(view, ctx);
    const now = mark(ctx.svg, "g", "now", { class: "fl-answer" });
    const sizes = ctx.simple ? ctx.question().options.filter(({ value }) => value in view.sizes) : [];
    marks(now, "sizes", sizes, ({ value }) => value, (g, option, i) => drawSize(g, option, i, { view, ctx }));
    marks(now, "rows", sizes.length || isPlain(view, ctx) ? [] : namesOf(ctx), (name) => name, (g, name, i) => showRow(g, name, i, { view, ctx }));
  },
};

// ---- the lattice: what is higher knows more

function drawLattice(view, ctx) {
  const { nodes, covers, levels } = view.lattice;
  const now = stepAt(view, ctx);
  const merge = view.steps.slice(0, now).flatMap((step) => step.merges).at(-1);
  // Room for where further copies of a message would lead is kept at every step.
  const ghosts = Math.max(0, ...view.steps.flatMap((step) => step.merges.map(({ again }) => again.length)));
  const room = LATTICE.bottom - LATTICE.top - (ghosts ? ghosts * LATTICE.ghost + 24 : 0) - 20;
  const pitch = Math.min(LATTICE.pitch, room / Math.max(1, levels - 1));
  const at = (i) => [round(10 + nodes[i].x * (ctx.width - 20)), round(LATTICE.bottom - 10 - nodes[i].level * pitch)];
  const later = (...listed) => (listed.some((i) => nodes[i].step > now) ? " fl-crdt-later" : "");
  const group = mark(ctx.svg, "g", "lattice");
  paragraph(group, "head", ctx.words.lattice, { x: 0, y: 14, width: ctx.width });
  marks(group, "covers", covers, (pair) => `${pair}`, (g, [i, j]) => mark(g, "path", "line", { d: line([at(i), at(j)]), class: `fl-crdt-cover${later(i, j)}` }));
  marks(group, "moves", movesOf(view, now), (_pair, k) => k, (g, [i, j]) => mark(g, "path", "line", { d: line([at(i), at(j)]), class: "fl-crdt-move" }));
  drawGhosts(group, merge, ctx, { start: merge ? at(merge.after) : [0, 0], top: LATTICE.bottom - 10 - (levels - 1) * pitch });
  const crowd = nodes.map(({ level }) => nodes.filter((node) => node.level === level).length);
  marks(group, "nodes", nodes, (_node, i) => i, (g, node, i) => {
    const here = view.names.filter((_name, k) => view.frames[now].at[k] === i);
    g.setAttribute("class", `fl-crdt-node${later(i)}`);
    drawNode(g, node, here, { at: at(i), room: pitch < LATTICE.text ? 0 : (ctx.width - 20) / crowd[i] - 4, names: view.names });
    mark(g, "title", "title", {}, ctx.say(ctx.words.node, { n: i, value: node.value, detail: node.detail }));
  });
  drawVerdict(group, merge, ctx);
}

// Where levels stand close, a state is a dot, and its value is in the first view.
function drawNode(g, node, here, { at: [x, y], room, names }) {
  const text = room && fitting(`${node.how === "merge" ? "⊔ " : ""}${node.value}`, room - here.length * LATTICE.badge - 12, 600);
  const [width, height] = text ? [Math.ceil(widthOf(text, 600)) + 12, 20] : [8, 8];
  mark(g, "rect", "box", { x: round(x - width / 2), y: y - height / 2, width, height, rx: height / 2 });
  mark(g, "text", "value", { x, y: y + 4.5, "text-anchor": "middle", class: "fl-strong" }, text || "");
  marks(g, "badges", here, (name) => name, (one, name) => {
    const cx = round(x + width / 2 + 9 + (text ? here : names).indexOf(name) * LATTICE.badge);
    mark(one, "circle", "ring", { cx, cy: y, r: 8, class: "fl-crdt-badge" });
    mark(one, "text", "name", { x: cx, y: y + 4.5, "text-anchor": "middle", class: "fl-crdt-badge-name" }, name);
  });
}

// From which states to which the latest step has led.
function movesOf(view, now) {
  if (!now) return [];
  const { merges } = view.steps[now - 1];
  const own = view.frames[now - 1].at.map((i, k) => [i, view.frames[now].at[k]]);
  return (merges.length ? merges.flatMap((m) => [[m.before, m.after], [m.sent, m.after]]) : own).filter(([i, j]) => i !== j);
}

// Where further copies of the latest message would lead, if its merge is no join.
function drawGhosts(parent, merge, ctx, { start, top }) {
  const again = merge?.again ?? [];
  const place = (k) => [start[0], top - 8 - (k + 1) * LATTICE.ghost];
  const way = again.length ? [start, [start[0], place(again.length - 1)[1] - 22]] : [];
  mark(parent, "path", "runaway", { d: line(way), class: "fl-crdt-runaway", "marker-end": again.length ? arrowHead(ctx, "runaway") : null });
  marks(parent, "ghosts", again, (_value, k) => k, (g, value, k) => {
    const [x, y] = place(k);
    const width = Math.ceil(widthOf(value, 600)) + 14;
    g.setAttribute("class", "fl-boxed fl-crdt-ghost");
    mark(g, "rect", "box", { x: round(x - width / 2), y: round(y - 10), width, height: 20, rx: 10 });
    mark(g, "text", "value", { x, y: round(y + 4.5), "text-anchor": "middle" }, value);
  });
}

function drawVerdict(parent, merge, ctx) {
  const { words, say } = ctx;
  const bad = merge && (merge.again.length || !merge.above);
  const text = !merge ? words.no_merge : merge.again.length ? words.no_join : merge.above ? words.is_join : words.not_above;
  const look = merge ? `fl-strong ${bad ? "fl-wrong" : "fl-good"}` : "fl-soft";
  const more = merge?.again.length ? say(words.ghost, { values: merge.again.join(", ") }) : "";
  const below = paragraph(parent, "verdict", text, { x: 0, y: HEIGHT - 24, width: ctx.width, className: look });
  paragraph(parent, "ghost", more, { x: 0, y: below + 1, width: ctx.width, className: "fl-soft" });
}

export const picture = {
  left: 46,
  timeline,
  actions,
  views: { run, lattice: { height: (_width, _view, ctx) => HEIGHT + (ctx.narrow ? NARROW.lattice : 0), cursor: false, tick: drawLattice }, cost },
  restart(ctx) { ctx.replica = ctx.letter = null; },
};

// The picture of the CRDT laboratory. First view: what each replica shows step by step, with the messages between them, and below how
// many differ and what it costs. Second view: the lattice of the states that were reached.

import { arrowHead, band, cover, fitting, inLines, line, mark, marks, paragraph, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const LEFT = 158;
const ROWS = { first: 42, pitch: 75, height: 24, detail: 3 };
const STRIPS = { first: 272, pitch: 60, height: 44 };
const HEIGHT = STRIPS.first + 2 * STRIPS.pitch;
const LATTICE = { top: 42, bottom: HEIGHT - 54, pitch: 64, text: 24, ghost: 24, badge: 17 };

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
      panel.seek(playing ? time : Math.round(time));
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

const rowY = (i) => ROWS.first + i * ROWS.pitch;

function drawRow(g, name, i, { view, ctx }) {
  const { x } = ctx;
  const y = rowY(i);
  mark(g, "text", "name", { x: 0, y: y + 17, class: "fl-big" }, name);
  mark(g, "rect", "lane", { x: x.range[0], y, width: x.range[1] - x.range[0], height: ROWS.height, class: "fl-band" });
  const values = view.frames.map((frame) => view.lattice.nodes[frame.at[i]].value);
  const starts = values.map((_value, n) => n).filter((n) => !n || values[n] !== values[n - 1]);
  const parts = starts.map((n, k) => [x(n), x(starts[k + 1] ?? x.domain[1]), values[n]]);
  band(mark(g, "g", "shown", { class: "fl-answer" }), "parts", parts, { y, height: ROWS.height, known: view.shown });
}

// At the cursor: what the replica shows, and what its state carries.
function showRow(g, name, i, { view, ctx }) {
  const node = view.lattice.nodes[view.frames[stepAt(view, ctx)].at[i]];
  const y = rowY(i);
  const all = inLines(node.detail, LEFT - 16);
  const lines = all.length > ROWS.detail ? [...all.slice(0, ROWS.detail - 1), `${all[ROWS.detail - 1]} …`] : all;
  mark(g, "text", "value", { x: 22, y: y + 17, class: "fl-big fl-crdt-value" }, fitting(node.value, LEFT - 50, 700));
  marks(g, "detail", lines, (_line, k) => k, (one, text, k) => mark(one, "text", "line", { x: 0, y: y + 35 + k * 15, class: "fl-soft" }, fitting(text, LEFT - 12)));
  mark(g, "title", "title", {}, `${name}: ${node.value} (${node.detail})`);
}

// ---- what happened: updates, exchanges, messages

function drawSteps(view, ctx) {
  const { x } = ctx;
  const group = mark(ctx.svg, "g", "happened");
  const free = {};  // up to where the labels of a row stand: of steps that crowd, some have none
  marks(group, "steps", view.steps, (_step, i) => i, (g, step, i) => {
    const at = round(x(i + 1));
    const all = step.do === "sync";
    const row = view.names.indexOf(all ? view.names[0] : step.at);
    const text = all ? "⇄" : step.label;
    const half = widthOf(text, 600) / 2;
    const fits = row >= 0 && at - half > (free[row] ?? 0);
    if (fits) free[row] = at + half + 2;
    const idle = step.note || (step.idle && ctx.revealed);  // that an update changes nothing may be the answer
    mark(g, "text", "label", { x: at, y: rowY(row) - 8, "text-anchor": "middle", class: idle ? "fl-soft" : "fl-strong fl-halo" }, fits ? text : "");
    mark(g, "path", "sign", { d: row < 0 || all ? "" : idle ? SHAPES.cross(at, rowY(row), 4.5) : SHAPES.dot(at, rowY(row), 4.5), class: idle ? "fl-shape-failed" : "fl-crdt-dot" });
    mark(g, "path", "sync", { d: all ? `M${at} ${rowY(0)}V${rowY(view.names.length - 1) + ROWS.height}` : "", class: "fl-crdt-sync" });
  });
}

// A message starts at the edge of the sender's band, a copy on the way of its original; one that nobody has delivered is still under way.
function drawMessages(view, ctx) {
  const { x } = ctx;
  const ways = new Map();
  marks(mark(ctx.svg, "g", "messages"), "all", view.messages, (m) => m.number, (g, m) => {
    const [from, to] = [m.source, m.to].map((name) => view.names.indexOf(name));
    const down = to > from;
    const edge = (i, near) => rowY(i) + (near === down ? ROWS.height : 0);
    const original = ways.get(m.copy_of);
    const start = [x(m.sent), original ? original(x(m.sent)) : edge(from, true) + (down ? 14 : -14)];
    const [target, lost] = [edge(to, false), m.fate === "drop"];
    const end = [x(m.end ?? x.domain[1]), !m.end ? start[1] : lost ? (start[1] + target) / 2 : target];
    ways.set(m.number, scale(start[0], end[0], start[1], end[1]));
    const stub = original ? [] : [[start[0], edge(from, true)]];
    mark(g, "path", "way", {
      d: line([...stub, start, end]), class: `fl-crdt-way${original ? " fl-crdt-copy" : ""}${m.end ? "" : " fl-crdt-waits"}`, "marker-end": m.end && !lost ? arrowHead(ctx, "plain") : null,
    });
    mark(g, "path", "lost", { d: lost ? SHAPES.cross(round(end[0]), round(end[1]), 5) : "", class: "fl-shape-failed" });
    mark(g, "rect", "letter", { x: round(start[0] - 9), y: round(start[1] - 8), width: 18, height: 16, rx: 3, class: "fl-crdt-letter" });
    mark(g, "text", "number", { x: round(start[0]), y: round(start[1] + 4.5), "text-anchor": "middle" }, String(m.number));
  });
}

// ---- below them: how many differ, and what it costs

function stripsOf(view, { words }) {
  const frames = (name) => view.frames.map((frame) => frame[name]);
  const sizes = Object.entries(view.sizes).map(([name, values]) => ({ word: words[name], values, style: name === "lean" ? "second" : "first" }));
  return [
    { head: words.different, max: view.names.length, lines: [{ word: words.states, values: frames("states"), style: "first" }, { word: words.values, values: frames("values"), style: "second" }] },
    { head: words.size, max: Math.max(4, ...sizes.flatMap(({ values }) => values)), lines: sizes },
  ];
}

function drawStrip(g, { head, max, lines }, i, ctx) {
  const { x } = ctx;
  const bottom = STRIPS.first + i * STRIPS.pitch + STRIPS.height;
  const y = scale(0, max, bottom, bottom - STRIPS.height + 4);
  mark(g, "text", "head", { x: 0, y: bottom - STRIPS.height + 10, class: "fl-strong" }, head);
  mark(g, "line", "ground", { x1: x.range[0], x2: x.range[1], y1: bottom, y2: bottom, class: "fl-tick" });
  marks(g, "lines", lines, ({ word }) => word, (one, { values, style }, k) => {
    const points = values.flatMap((value, n) => [[x(n), y(value) - 2 * k], [x(values[n + 1] === undefined ? x.domain[1] : n + 1), y(value) - 2 * k]]);
    mark(one, "path", "line", { d: line(points), class: `fl-crdt-line fl-crdt-${style}` });
    mark(one, "path", "sample", { d: `M0 ${bottom - 20 + k * 17}h20`, class: `fl-crdt-line fl-crdt-${style}` });
  });
}

function showStrip(g, { lines }, i, { view, ctx }) {
  const top = STRIPS.first + i * STRIPS.pitch + STRIPS.height - 16;
  marks(g, "now", lines, ({ word }) => word, (one, { word, values }, k) =>
    mark(one, "text", "value", { x: 26, y: top + k * 17 }, `${word}: ${values[stepAt(view, ctx)]}`));
}

const run = {
  height: HEIGHT,
  cursor: () => [ROWS.first - 4, HEIGHT - 12],

  draw(view, ctx) {
    paragraph(ctx.svg, "rule", view.rule, { x: 0, y: 14, width: ctx.width });
    marks(ctx.svg, "rows", view.names, (name) => name, (g, name, i) => drawRow(g, name, i, { view, ctx }));
    drawMessages(view, ctx);
    drawSteps(view, ctx);
    marks(ctx.svg, "strips", stripsOf(view, ctx), (_strip, i) => i, (g, strip, i) => drawStrip(mark(g, "g", "strip", { class: "fl-answer" }), strip, i, ctx));
    cover(ctx, { x: 0, y: STRIPS.first - 4, width: ctx.width, height: HEIGHT - STRIPS.first });
  },

  tick(view, ctx) {
    const group = mark(ctx.svg, "g", "now", { class: "fl-answer" });
    marks(group, "rows", view.names, (name) => name, (g, name, i) => showRow(g, name, i, { view, ctx }));
    marks(group, "strips", stripsOf(view, ctx), (_strip, i) => i, (g, strip, i) => showStrip(g, strip, i, { view, ctx }));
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
  mark(group, "text", "head", { x: 0, y: 14 }, ctx.words.lattice);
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
  mark(parent, "text", "verdict", { x: 0, y: HEIGHT - 24, class: look }, text);
  mark(parent, "text", "ghost", { x: 0, y: HEIGHT - 6, class: "fl-soft" }, more);
}

export const picture = {
  left: LEFT,
  timeline,
  actions,
  views: { run, lattice: { height: HEIGHT, cursor: false, tick: drawLattice } },
  restart(ctx) { ctx.replica = ctx.letter = null; },
};

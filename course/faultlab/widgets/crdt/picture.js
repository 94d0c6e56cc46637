// The picture of the CRDT laboratory. First view: what each replica shows step by step, with the messages between them, and below how
// many differ and what it costs. Second view: the lattice of the states that were reached.

import { arrowHead, band, cover, fitting, inLines, line, mark, marks, paragraph, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const LEFT = 158;
const ROWS = { first: 42, pitch: 75, height: 24, detail: 3 };
const STRIPS = { first: 272, pitch: 60, height: 44 };
const HEIGHT = STRIPS.first + 2 * STRIPS.pitch;
const LATTICE = { top: 42, bottom: HEIGHT - 54, pitch: 64, text: 24, ghost: 24, badge: 17 };
// On a phone, text wraps to more lines, the states at the cursor are listed below the rows, and each strip's labels go above it.
const NARROW = { left: 24, rule: 42, states: 286, state: 50, strips: 446, labels: 36, lattice: 40 };
const stripTop = (i, ctx) => (ctx.narrow ? NARROW.strips + NARROW.labels + i * (STRIPS.pitch + NARROW.labels) : STRIPS.first + i * STRIPS.pitch);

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

const rowY = (i, ctx) => ROWS.first + (ctx.narrow ? NARROW.rule : 0) + i * ROWS.pitch;

function drawRow(g, name, i, { view, ctx }) {
  const { x } = ctx;
  const y = rowY(i, ctx);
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
  const [y, width, most] = ctx.narrow ? [NARROW.states + i * NARROW.state - 6, ctx.width, ROWS.detail - 1] : [rowY(i, ctx), LEFT - 12, ROWS.detail];
  const all = inLines(node.detail, width - 4);
  const lines = all.length > most ? [...all.slice(0, most - 1), `${all[most - 1]} …`] : all;
  g.toggleAttribute("data-abridged", true);
  mark(g, "text", "name", { x: 0, y: y + 17, class: "fl-big" }, ctx.narrow ? name : "");
  mark(g, "text", "value", { x: 22, y: y + 17, class: "fl-big fl-crdt-value" }, fitting(node.value, width - 38, 700));
  marks(g, "detail", lines, (_line, k) => k, (one, text, k) => mark(one, "text", "line", { x: 0, y: y + 35 + k * 15, class: "fl-soft" }, fitting(text, width)));
  mark(g, "title", "title", {}, `${name}: ${node.value} (${node.detail})`);
}

// ---- what happened: updates, exchanges, messages

function drawSteps(view, ctx) {
  const { x } = ctx;
  const group = mark(ctx.svg, "g", "happened");
  const free = {};  // where the labels end, by row and level (a phone has two); a step that finds no room gets no label
  marks(group, "steps", view.steps, (_step, i) => i, (g, step, i) => {
    const at = round(x(i + 1));
    const all = step.do === "sync";
    const row = view.names.indexOf(all ? view.names[0] : step.at);
    const text = all ? "⇄" : step.label;
    const half = widthOf(text, 600) / 2;
    const level = (ctx.narrow ? [0, 1] : [0]).find((k) => at - half > (free[[row, k]] ?? 0));
    const fits = row >= 0 && level !== undefined;
    if (fits) free[[row, level]] = at + half + 2;
    const idle = step.note || (step.idle && ctx.revealed);  // that an update changes nothing may be the answer
    mark(g, "text", "label", { x: at, y: rowY(row, ctx) - 8 - 13 * (level ?? 0), "text-anchor": "middle", class: idle ? "fl-soft" : "fl-strong fl-halo" }, fits ? text : "");
    mark(g, "path", "sign", { d: row < 0 || all ? "" : idle ? SHAPES.cross(at, rowY(row, ctx), 4.5) : SHAPES.dot(at, rowY(row, ctx), 4.5), class: idle ? "fl-shape-failed" : "fl-crdt-dot" });
    mark(g, "path", "sync", { d: all ? `M${at} ${rowY(0, ctx)}V${rowY(view.names.length - 1, ctx) + ROWS.height}` : "", class: "fl-crdt-sync" });
  });
}

// A message starts at the edge of the sender's band, a copy on the way of its original; one that nobody has delivered is still under way.
function drawMessages(view, ctx) {
  const { x } = ctx;
  const ways = new Map();
  marks(mark(ctx.svg, "g", "messages"), "all", view.messages, (m) => m.number, (g, m) => {
    const [from, to] = [m.source, m.to].map((name) => view.names.indexOf(name));
    const down = to > from;
    const edge = (i, near) => rowY(i, ctx) + (near === down ? ROWS.height : 0);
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

// Where line `k` of strip `i` has its legend entry.
const legendAt = (i, k, ctx) => (ctx.narrow ? [k * ctx.width / 2, stripTop(i, ctx) - 12] : [0, stripTop(i, ctx) + 24 + k * 17]);

function drawStrip(g, { head, max, lines }, i, ctx) {
  const { x } = ctx;
  const bottom = stripTop(i, ctx) + STRIPS.height;
  const y = scale(0, max, bottom, bottom - STRIPS.height + 4);
  mark(g, "text", "head", { x: 0, y: stripTop(i, ctx) + 10 - (ctx.narrow ? NARROW.labels : 0), class: "fl-strong" }, head);
  mark(g, "line", "ground", { x1: x.range[0], x2: x.range[1], y1: bottom, y2: bottom, class: "fl-tick" });
  marks(g, "lines", lines, ({ word }) => word, (one, { values, style }, k) => {
    const points = values.flatMap((value, n) => [[x(n), y(value) - 2 * k], [x(values[n + 1] === undefined ? x.domain[1] : n + 1), y(value) - 2 * k]]);
    mark(one, "path", "line", { d: line(points), class: `fl-crdt-line fl-crdt-${style}` });
    mark(one, "path", "sample", { d: `M${legendAt(i, k, ctx).join(" ")}h20`, class: `fl-crdt-line fl-crdt-${style}` });
  });
}

function showStrip(g, { lines }, i, { view, ctx }) {
  marks(g, "now", lines, ({ word }) => word, (one, { word, values }, k) => {
    const [x, y] = legendAt(i, k, ctx);
    mark(one, "text", "value", { x: x + 26, y: y + 4 }, `${word}: ${values[stepAt(view, ctx)]}`);
  });
}

const run = {
  height: (_width, _view, ctx) => stripTop(1, ctx) + STRIPS.pitch,
  cursor: (_view, ctx) => [rowY(0, ctx) - 4, ctx.height - 12],

  draw(view, ctx) {
    paragraph(ctx.svg, "rule", view.rule, { x: 0, y: 14, width: ctx.width });
    marks(ctx.svg, "rows", view.names, (name) => name, (g, name, i) => drawRow(g, name, i, { view, ctx }));
    drawMessages(view, ctx);
    drawSteps(view, ctx);
    marks(ctx.svg, "strips", stripsOf(view, ctx), (_strip, i) => i, (g, strip, i) => drawStrip(mark(g, "g", "strip", { class: "fl-answer" }), strip, i, ctx));
    const top = ctx.narrow ? NARROW.states : STRIPS.first;
    cover(ctx, { x: 0, y: top - 4, width: ctx.width, height: ctx.height - top });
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
  left: (_width, ctx) => (ctx.narrow ? NARROW.left : LEFT),
  timeline,
  actions,
  views: { run, lattice: { height: (_width, _view, ctx) => HEIGHT + (ctx.narrow ? NARROW.lattice : 0), cursor: false, tick: drawLattice } },
  restart(ctx) { ctx.replica = ctx.letter = null; },
};

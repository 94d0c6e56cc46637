// ATMs in three views: their links to the bank, a timeline of customers and the account, and what other limits would have done.

import { clusterView } from "../kit/_cluster/view.js";
import { draggableStretch, hatch, inLines, line, makePressable, mark, marks, round, scale, SHAPES, ticks, widthOf } from "../kit/drawing.js";

const ROWS = { top: 12, home: 32, far: 56, bottom: 152, most: 30 };
const SIGNS_Y = 170;
// In a narrow panel, the legends are above the account instead of beside it.
const WIDE = { account: { top: 196, bottom: 300 } };
const NARROW = { now: 254, account: { top: 316, bottom: 420 } };
const LIMITS = { top: 44, row: 36 };
const layoutOf = (ctx) => (ctx.narrow ? NARROW : WIDE);
const LOOKS = {
  paid: ["dot", 5, "fl-cash_machine-paid"], alone: ["diamond", 6.5, "fl-cash_machine-alone"],
  refused: ["cross", 4, "fl-cash_machine-refused"], denied: ["cross", 4, "fl-cash_machine-refused"],
};

const signed = (ctx, n) => ctx.number(n).replace("-", "−");
const rowStep = (view) => Math.min(ROWS.most, (ROWS.bottom - ROWS.far) / (view.machines.length - 1));
const rowY = (view, i) => (i ? ROWS.far + (i - 0.5) * rowStep(view) : ROWS.top + 8);

function drawSign(g, kind, x, y) {
  const [shape, r, look] = LOOKS[kind];
  mark(g, "path", "box", { d: kind === "denied" ? SHAPES.box(x, y, 7) : "", class: "fl-cash_machine-denied" });
  mark(g, "path", "sign", { d: SHAPES[shape](x, y, r), class: look });
}

// ---- machines and their customers

function drawMachines(view, ctx) {
  const { svg, x, words, say } = ctx;
  const [from, to] = view.dead;
  const end = ROWS.far + rowStep(view) * (view.machines.length - 1);
  const band = { x: round(x(from)), width: round(Math.max(0, x(to) - x(from))) };
  mark(svg, "rect", "dead", { ...band, y: ROWS.home + 4, height: end - ROWS.home - 4, fill: hatch(ctx, "dead", { gap: 9 }), class: "fl-cash_machine-dead" });
  marks(svg, "machines", view.machines, (name) => name, (g, name, i) => {
    const y = rowY(view, i);
    const lines = i ? [say(words.machine, { n: name })] : inLines(words.home, x.range[0] - 8, 600);
    marks(g, "name", lines, (_line, k) => k, (one, text, k) =>
      mark(one, "text", "line", { x: 0, y: y + 4 + 14 * (k - (lines.length - 1) / 2), class: "fl-strong" }, text));
    mark(g, "line", "line", { x1: x.range[0], x2: x.range[1], y1: y, y2: y, class: "fl-cash_machine-row" });
  });
  marks(svg, "customers", view.customers, ([name, asked]) => `${name} ${asked}`, (g, [name, asked, told, kind]) => {
    const y = rowY(view, view.machines.indexOf(name));
    const answer = mark(g, "g", "answer", { class: "fl-answer" });
    mark(g, "circle", "wish", { cx: round(x(asked)), cy: y, r: 3.5, class: "fl-cash_machine-wish" });
    if (told === null) return;
    mark(answer, "line", "wait", { x1: round(x(asked)), x2: round(x(told)), y1: y, y2: y, class: "fl-cash_machine-wait" });
    drawSign(answer, kind, round(x(told)), y);
  });
  const text = say(words.dead, { n: ctx.number(to - from, 1) });
  const wide = widthOf(text) + 30;
  const inside = x(to) - x(from) > wide;
  const after = x(to) + wide < x.range[1];
  const before = x(from) - wide > 0;
  const at = inside || !(after || before) ? [(x(from) + x(to)) / 2, "middle"] : after ? [x(to) + 14, "start"] : [x(from) - 14, "end"];
  mark(svg, "text", "dead-word", { x: round(at[0]), y: ROWS.home + 17, "text-anchor": at[1], class: "fl-halo" }, text);
  draggableStretch(ctx, "dead-ends", {
    from: "dead_from_s", length: "dead_s", y: ROWS.home + 13, height: 18, labels: [words.dead_from, words.dead_to],
    text: (n) => say(words.seconds, { n: ctx.number(n, 1) }),
  });
}

function drawSigns(ctx) {
  let [x, y] = [0, SIGNS_Y];
  marks(ctx.svg, "signs", Object.entries(ctx.words.became), ([kind]) => kind, (g, [kind, text]) => {
    drawSign(g, kind, x + 8, y);
    mark(g, "text", "word", { x: x + 20, y: y + 4, class: "fl-soft" }, text);
    if (ctx.narrow) y += 18;
    else x += widthOf(text) + 38;
  });
}

// ---- the account

// What held from each moment on, as steps.
function steps(values, x, y) {
  const points = values.flatMap(([at, n], i) => [...(i ? [[x(at), y(values[i - 1][1])]] : []), [x(at), y(n)]]);
  return [...points, [x.range[1], y(values.at(-1)[1])]];
}

const at = (values, t) => values.findLast(([since]) => since <= t + 1e-9)[1];

function heights(view, { top, bottom }) {
  const all = [...view.balance, ...view.books].map(([, n]) => n);
  return scale(Math.min(0, ...all), Math.max(1000, ...all), bottom, top);
}

function drawAccount(view, ctx) {
  const { svg, x } = ctx;
  const [start, end] = x.range;
  const y = heights(view, layoutOf(ctx).account);
  const group = mark(svg, "g", "account", { class: "fl-answer" });
  const [low, high] = y.domain;
  mark(group, "rect", "below", { x: start, y: round(y(0)), width: round(end - start), height: round(y(low) - y(0)), class: "fl-cash_machine-below" });
  marks(group, "ticks", ticks(low, high, 4), (n) => n, (g, n) => {
    mark(g, "line", "line", { x1: start, x2: end, y1: round(y(n)), y2: round(y(n)), class: n ? "fl-tick fl-cash_machine-grid" : "fl-cash_machine-zero" });
    mark(g, "text", "n", { x: start - 6, y: round(y(n)) + 4, "text-anchor": "end", class: n ? "fl-soft" : "fl-strong" }, signed(ctx, n));
  });
  const [left, known] = [view.balance, view.books].map((values) => steps(values, x, y));
  mark(group, "path", "gap", { d: `${line([...left, ...known.toReversed()])}z`, class: "fl-cash_machine-gap" });
  mark(group, "path", "known", { d: line(known), class: "fl-cash_machine-known" });
  mark(group, "path", "left", { d: line(left), class: "fl-cash_machine-left" });
}

function drawNow(view, ctx) {
  const { svg, words, time } = ctx;
  const [left, known] = [at(view.balance, time), at(view.books, time)];
  const rows = [["left", words.left, left], ["known", words.known, known], ["gap", words.unreported, known - left]];
  marks(svg, "now", rows, ([look]) => look, (g, [look, text, n], i) => {
    const y = ctx.narrow ? NARROW.now + i * 18 : WIDE.account.top + 8 + i * 36;
    mark(g, "path", "look", { d: look === "gap" ? SHAPES.box(6, y - 4, 5) : `M0 ${y - 4}h13`, class: `fl-cash_machine-${look}` });
    mark(g, "text", "name", { x: 18, y, class: "fl-soft" }, text);
    mark(g, "text", "n", { ...(ctx.narrow ? { x: 210, y, "text-anchor": "end" } : { x: 18, y: y + 16, "text-anchor": null }), class: "fl-strong fl-answer fl-halo" }, signed(ctx, n));
  });
}

// ---- the same customers with other limits

function drawLimits(view, ctx) {
  const { svg, words, params, width } = ctx;
  const box = (i) => ({ x: 1, y: LIMITS.top + i * LIMITS.row, width: width - 2, height: LIMITS.row - 4 });
  const cell = (i, k) => ({ x: round((k + 0.5) * width / 3), y: box(i).y + 20 });
  marks(svg, "names", [words.limits, words.became.denied, words.overdraft], (_text, k) => k, (g, text, k) =>
    marks(g, "lines", inLines(text, width / 3), (_line, i) => i, (one, part, i) => mark(one, "text", "name", { x: cell(0, k).x, y: 16 + 15 * i, "text-anchor": "middle" }, part)));
  marks(svg, "limits", view.limits, ([name]) => name, (g, [name, denied, overdraft], i) => {
    const limit = name === "none" ? "∞" : ctx.number(Number(name));
    const chosen = name === params.limit;
    g.flClass = "fl-answer fl-boxed";
    mark(g, "rect", "box", { ...box(i), rx: 6, class: `fl-cash_machine-limit ${chosen ? "fl-cash_machine-chosen" : ""}` });
    [limit, ctx.number(denied), ctx.number(overdraft)].forEach((text, row) => mark(g, "text", `n${row}`, {
      ...cell(i, row), "text-anchor": "middle", class: row === 0 || text !== "0" ? "fl-strong" : "fl-soft",
    }, text));
    makePressable(g, "fl-press fl-told", ctx.say(words.choose, { limit, denied, overdraft }), () => ctx.set("limit", name), { pressed: chosen });
  });
}

const nowOf = (view, ctx) => (ctx.revealed ? ctx.time : view.dead[0]);
const isOffline = (view, ctx) => nowOf(view, ctx) >= view.dead[0] && nowOf(view, ctx) < view.dead[1];
const cashOf = (view, ctx, wanted, names = view.machines) =>
  view.amount * view.customers.filter(([name, , told, kind]) => ctx.revealed && told !== null && told <= ctx.time && kind === wanted && names.includes(name)).length;

function sceneOf(view, ctx) {
  const { words } = ctx;
  const known = at(view.books, ctx.revealed ? ctx.time : 0);
  const bank = { name: "bank", shape: "database", text: words.bank, title: ctx.say(words.balance, { n: signed(ctx, known) }), hue: known < 0 ? "failed" : 1, lead: true, place: [0.5, 0.22] };
  const machines = view.machines.map((name, i) => {
    const cash = cashOf(view, ctx, "alone", [name]);
    if (!i) return { name, text: "ATM", title: words.online, hue: 1, place: [0.11, 0.22] };
    return { name, text: ctx.narrow ? "ATM" : `ATM ${name}`, title: ctx.number(cash), note: words.alone, hue: cash && "failed", place: [(i - 0.5) / (view.machines.length - 1), 0.76] };
  });
  const links = machines.slice(0, isOffline(view, ctx) ? 1 : undefined).map(({ name }) => ({ from: name, to: "bank" }));
  const messages = ctx.step?.reports ? machines.slice(1).map(({ name }) => ({ from: name, to: "bank", share: ctx.time - view.dead[1], text: words.report, hue: "failed" })) : [];
  if (ctx.revealed && known > 0 && !ctx.step?.reports) messages.push({ from: "bank", to: view.machines[0], share: 1, text: ctx.narrow ? "" : words.approves, hue: 1 });
  return { nodes: [bank, ...machines], links, messages: messages.filter(({ share }) => share > 0) };
}

const cluster = clusterView(sceneOf, { height: 330, narrowHeight: 240 });

// The ATMs, and a waterfall chart from the opening balance to the actual one.
function drawBank(view, ctx) {
  const { svg, words, narrow, params: { opening } } = ctx;
  const [left, top, pitch, width] = narrow ? [8, 270, 43, ctx.width] : [ctx.width - 310, 50, 70, ctx.width - 340];
  cluster.tick(view, { ...ctx, width });
  const zigzag = Array.from({ length: isOffline(view, ctx) ? width / 9 - 6 : 0 }, (_, i) => [30 + 9 * i, (narrow ? 116 : 160) + 8 * (i % 2)]);
  mark(svg, "path", "wall", { d: line(zigzag), class: "fl-barrier" });
  mark(svg, "text", "cut", { x: width - 30, y: narrow ? 104 : 148, "text-anchor": "end", class: "fl-node-title fl-wrong" }, zigzag.length ? ctx.spec.labels.partition : "");
  const [paid, alone, denied] = ["paid", "alone", "denied"].map((kind) => cashOf(view, ctx, kind));
  const rest = opening - paid - alone;
  const x = scale(ctx.revealed ? Math.min(0, view.balance.at(-1)[1]) : 0, Math.max(1, opening, denied), left, ctx.width - 14);
  const offline = denied && !alone ? [words.totals.denied, 0, denied] : [words.totals.alone, opening - paid, -alone];
  const rows = [[words.opening, 0, opening], [words.totals.paid, opening, -paid], offline, [words.left, 0, rest]];
  marks(svg, "sums", rows, (_row, i) => i, (g, [text, from, change], i) => {
    const [y, bad] = [top + i * pitch, i === 2 || (i === 3 && rest < 0)];
    const look = `${narrow ? "fl-node-title" : "fl-big"} ${bad && change ? "fl-wrong" : ""}`;
    const known = ctx.revealed || i === 0;
    mark(g, "text", "name", { x: left, y, class: look }, i === 3 && bad ? words.overdraft : text);
    mark(g, "text", "sum", { x: x.range[1], y, "text-anchor": "end", class: look }, known ? signed(ctx, change || 0) : "?");
    mark(g, "path", "zero", { d: known ? `M${x(0)} ${y + 5}v${pitch * 0.36 + 4}` : "", class: "fl-cash_machine-zero" });
    mark(g, "rect", "bar", { x: x(Math.min(from, from + change)), y: y + 7, width: known ? Math.abs(x(change) - x(0)) : 0, height: pitch * 0.36, rx: 6, fill: `var(--fl-${bad ? "failed" : "accent"})` });
  });
}

export const picture = {
  left: (_width, ctx) => (ctx.narrow ? 92 : 190),
  views: {
    cluster: { ...cluster, height: (_width, _view, ctx) => (ctx.narrow ? 426 : 334), tick: drawBank },
    run: {
      height: (_width, _view, ctx) => layoutOf(ctx).account.bottom + 10,
      tick: drawNow,
      draw(view, ctx) {
        drawMachines(view, ctx);
        drawSigns(ctx);
        drawAccount(view, ctx);
      },
    },
    limits: { height: (_width, view) => LIMITS.top + view.limits.length * LIMITS.row, cursor: false, draw: drawLimits },
  },
};

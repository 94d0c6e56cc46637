// Draws the bank and the cash that each ATM has dispensed. The second view is a timeline of `view.customers`, above the actual
// balance (`view.balance`) and the one in the ledger (`view.books`).

import { drawMessage, zigzag } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, markEach, measure, moveTo, rightAligned, secondsText,
  stepPoints, textAt } from "../kit/shorthands.js";
import { clamp, draggableStretch, hatch, inLines, line, mark, marks, round, scale, setAttributes,
  SHAPES, ticks, widthOf } from "../kit/drawing.js";

const ROWS = { top: 12, partition: 32, offline: 56, bottom: 152, maxPitch: 30, legend: 170 };
// An ATM's case, the baseline of its name, and the width of a banknote that it dispenses.
const ATM = { wide: { width: 80, height: 116, name: 136, note: 37 }, narrow: { width: 64, height: 98, name: 114, note: 29 } };
// In a narrow panel, the legends are above the account instead of beside it.
const accountTop = (ctx) => (ctx.narrow ? 316 : 196);
const BANK_ICON = "M16 30l24 -15l24 15zm5 3h8v20h-8zm15 0h8v20h-8zm15 0h8v20h-8zM16 56h48v5h-48z";
const MARKERS = {  // [shape, radius, CSS class] for each outcome of a withdrawal
  paid: ["dot", 5, "fl-cash_machine-paid"], alone: ["diamond", 6.5, "fl-cash_machine-alone"],
  refused: ["cross", 4, "fl-cash_machine-refused"], denied: ["cross", 4, "fl-cash_machine-refused"],
};

const formatAmount = (ctx, n) => ctx.number(n).replace("-", "−");
const rowStep = (view) => Math.min(ROWS.maxPitch, (ROWS.bottom - ROWS.offline) / (view.machines.length - 1));
const rowY = (view, i) => (i ? ROWS.offline + (i - 0.5) * rowStep(view) : ROWS.top + 8);

function drawMarker(g, kind, x, y) {
  const [shape, radius, className] = MARKERS[kind];
  drawPath(g, "box", kind === "denied" ? SHAPES.box(x, y, 7) : "", "fl-cash_machine-denied");
  drawPath(g, "sign", SHAPES[shape](x, y, radius), className);
}

function drawTimeline(view, ctx) {
  const { svg, x, words, say } = ctx;
  const [from, to] = view.dead;
  const bottom = ROWS.offline + rowStep(view) * (view.machines.length - 1);
  const band = { x: round(x(from)), y: ROWS.partition + 4, width: round(Math.max(0, x(to) - x(from))), height: bottom - ROWS.partition - 4 };
  drawRect(svg, "dead", { ...band, fill: hatch(ctx, "dead", { gap: 9 }) }, "fl-cash_machine-dead");
  marks(svg, "machines", view.machines, String, (g, name, i) => {
    const y = rowY(view, i);
    const lines = i ? [say(words.machine, { n: name })] : inLines(words.home, x.range[0] - 8, 600);
    markEach(g, "name", lines, (row, text, k) => textAt(row, "line", [0, y + 4 + 14 * (k - (lines.length - 1) / 2)], text, "fl-strong"));
    mark(g, "line", "line", { x1: x.range[0], x2: x.range[1], y1: y, y2: y, class: "fl-cash_machine-row" });
  });
  marks(svg, "customers", view.customers, ([name, asked]) => `${name} ${asked}`, (g, [name, asked, answered, kind]) => {
    const y = rowY(view, view.machines.indexOf(name));
    const answer = mark(g, "g", "answer", { class: "fl-answer" });
    mark(g, "circle", "wish", { cx: round(x(asked)), cy: y, r: 3.5, class: "fl-cash_machine-wish" });
    if (answered === null) return;
    mark(answer, "line", "wait", { x1: round(x(asked)), x2: round(x(answered)), y1: y, y2: y, class: "fl-cash_machine-wait" });
    drawMarker(answer, kind, round(x(answered)), y);
  });
  const text = say(words.dead, { n: ctx.number(to - from, 1) });
  const labelWidth = widthOf(text) + 30;
  const outsideX = x(to) + labelWidth < x.range[1] ? x(to) : Math.max(0, x(from) - labelWidth);
  textAt(svg, "dead-word", [round(band.width > labelWidth ? x(from) : outsideX) + 15, ROWS.partition + 17], text, "fl-halo");
  draggableStretch(ctx, "dead-ends", {
    from: "dead_from_s", length: "dead_s", y: ROWS.partition + 13, height: 18, labels: [words.dead_from, words.dead_to],
    text: (n) => secondsText(ctx, n, 1),
  });
}

function drawLegend(ctx) {
  let [x, y] = [0, ROWS.legend];
  marks(ctx.svg, "signs", Object.entries(ctx.words.became), ([kind]) => kind, (g, [kind, text]) => {
    drawMarker(g, kind, x + 8, y);
    textAt(g, "word", [x + 20, y + 4], text, "fl-soft");
    if (ctx.narrow) y += 18;
    else x += widthOf(text) + 38;
  });
}

const valueAt = (history, time) => history.findLast(([since]) => since <= time + 1e-9)[1];  // of [time, value] pairs

function drawBalanceChart(view, ctx) {
  const { svg, x } = ctx;
  const [start, end] = x.range;
  const amounts = [...view.balance, ...view.books].map(([, n]) => n);
  const y = scale(Math.min(0, ...amounts), Math.max(1000, ...amounts), accountTop(ctx) + 104, accountTop(ctx));
  const group = mark(svg, "g", "account", { class: "fl-answer" });
  const [low, high] = y.domain;
  drawRect(group, "below", { x: start, y: round(y(0)), width: round(end - start), height: round(y(low) - y(0)) }, "fl-cash_machine-below");
  marks(group, "ticks", ticks(low, high, 4), String, (g, n) => {
    const tickY = round(y(n));
    mark(g, "line", "line", { x1: start, x2: end, y1: tickY, y2: tickY, class: n ? "fl-tick fl-cash_machine-grid" : "fl-cash_machine-zero" });
    rightAligned(g, "n", [start - 6, tickY + 4], formatAmount(ctx, n), n ? "fl-soft" : "fl-strong");
  });
  const stepLine = (values) => [...stepPoints(values.map(([t, n]) => [x(t), y(n)])), [end, y(values.at(-1)[1])]];
  const [actual, recorded] = [view.balance, view.books].map(stepLine);
  drawPath(group, "gap", `${line([...actual, ...recorded.toReversed()])}z`, "fl-cash_machine-gap");
  drawPath(group, "known", line(recorded), "fl-cash_machine-known");
  drawPath(group, "left", line(actual), "fl-cash_machine-left");
}

function drawCurrentBalances(view, ctx) {
  const { svg, words, time, narrow } = ctx;
  const [actual, recorded] = [valueAt(view.balance, time), valueAt(view.books, time)];
  const rows = [["left", words.left, actual], ["known", words.known, recorded], ["gap", words.unreported, recorded - actual]];
  marks(svg, "now", rows, ([series]) => series, (g, [series, text, amount], i) => {
    const y = accountTop(ctx) + (narrow ? i * 18 - 62 : i * 36 + 8);
    drawPath(g, "look", series === "gap" ? SHAPES.box(6, y - 4, 5) : `M0 ${y - 4}h13`, `fl-cash_machine-${series}`);
    textAt(g, "name", [18, y], text, "fl-soft");
    textAt(g, "n", ctx.narrow ? [210, y, "end"] : [18, y + 16, null], formatAmount(ctx, amount), "fl-strong fl-answer fl-halo");
  });
}

function drawBanknote(g, kind, x, y, width) {
  setAttributes(g, { transform: `translate(${round(x)} ${round(y)}) scale(${width / 50})`, class: "fl-cash_machine-note", "data-kind": kind });
  drawRect(g, "paper", { x: -25, y: -14, width: 50, height: 28, rx: 4, "stroke-dasharray": kind === "owed" && "4 3" });
  mark(g, "path", "print", { d: kind === "denied" ? SHAPES.cross(0, 0, 7) : `${SHAPES.dot(0, 0, 7)}M-17 -5v10M17 -5v10` });
}

// The balance that the bank has recorded and, outside the bank, the actual one, as banknotes. Debt is to the left of zero.
function drawBank({ svg, width, narrow, ...ctx }, balances, opening, amount) {
  const start = narrow ? 34 : 308;
  const zero = (start + width - 12) / 2;
  const pitch = Math.min(narrow ? 34 : 48, (zero - start - 3) * amount / Math.max(opening, ...balances.map(Math.abs)));
  drawRect(svg, "card", { y: narrow ? 58 : 42, width, height: narrow ? 66 : 50, rx: 12 }, "fl-card");
  drawPath(svg, "bank", BANK_ICON, "fl-cash_machine-case", { transform: narrow ? "translate(4 62) scale(0.45)" : "translate(4 39) scale(0.74)" });
  markEach(svg, "balances", balances, (g, balance, i) => {
    const [y, notesY] = narrow ? [84 - 64 * i, 104 - 64 * i] : [72 - 49 * i, 67 - 49 * i];
    textAt(g, "name", [narrow ? 42 : 68, y], i ? ctx.words.left : ctx.words.known, "fl-node-title");
    rightAligned(g, "sum", [narrow ? width - 12 : 304, y + 3], formatAmount(ctx, balance), balance < 0 ? "fl-huge fl-wrong" : "fl-huge");
    markEach(g, "notes", Array.from({ length: Math.abs(balance) / amount }), (note, _note, n) =>
      drawBanknote(note, balance < 0 ? "owed" : "paid", zero + Math.sign(balance) * (3 + pitch * (n + 0.5)), notesY, pitch * 0.92));
    drawPath(g, "zero", `M${zero} ${notesY - 14}v28`, "fl-cash_machine-zero");
  });
}

function drawAtm(g, name, served, declined, offline, ctx) {
  const { words, narrow, params: { limit } } = ctx;
  const atm = narrow ? ATM.narrow : ATM.wide;
  const cash = ctx.view.amount * served.filter(({ kind }) => kind === "alone").length;
  const remaining = limit === "none" ? "∞" : formatAmount(ctx, limit - cash);
  const screen = offline ? [words.scene.limit, remaining] : [words.online, "✓"];
  drawPath(g, "wire", "M0 0V-60", "fl-cash_machine-wire", { "data-cut": offline });
  marks(g, "report", cash && !offline && !ctx.step?.final ? [cash] : [], String, (group) => {
    drawMessage(group, { start: { x: 0, y: 0 }, head: { x: 0, y: -57 }, angle: -90, share: 1, hue: 2 });
    rightAligned(group, "sum", [-8, -24], `${narrow ? "" : words.scene.report} ${formatAmount(ctx, -cash)}`, "fl-node-title");
  });
  marks(g, "approval", served.filter(({ kind, age }) => kind === "paid" && age < 2 && !offline && !cash), () => "latest", (group) => {
    drawMessage(group, { start: { x: 0, y: -60 }, head: { x: 0, y: -4 }, angle: 90, share: 1, hue: 1 });
    textAt(group, "word", [10, -36], "OK", "fl-node-title");
  });
  drawRect(g, "case", { x: -atm.width / 2, width: atm.width, height: atm.height, rx: 10 }, "fl-cash_machine-case");
  drawRect(g, "screen", { x: -29, y: 10, width: 58, height: 44, rx: 5 }, "fl-card");
  drawPath(g, "keys", "M-15 65h8m3 0h8m3 0h8m-30 8h8m3 0h8m3 0h8M-22 87h44", "fl-cash_machine-keys");
  screen.forEach((text, i) => centered(g, `line${i}`, { y: 27 + 19 * i }, text, i ? "fl-big" : null));
  const crowded = narrow && measure.bold(name) > ctx.width / ctx.view.machines.length;
  const declinedY = narrow ? 139 + 19 * Math.ceil(served.length / 2) : 154;
  centered(g, "name", { y: atm.name }, crowded ? "" : name, narrow ? "fl-strong" : "fl-node-title");
  centered(g, "declined", { y: declinedY }, declined ? ctx.say(words.scene.declined, { n: declined }) : "", "fl-soft");
  markEach(g, "cash", served, (note, { kind, age }, i) => {
    const [dx, dy] = narrow ? [30 * (i % 2) - 15, 44 + 19 * Math.floor(i / 2)] : [62, 18 - 23 * i];
    const progress = (ctx.step && ctx.arrived) || kind === "denied" ? 1 : clamp(age / 0.9, 0, 1);
    drawBanknote(note, kind, dx * progress, 87 + dy * progress, atm.note);
  });
}

function drawScene(view, ctx) {
  const { svg, words, narrow, width } = ctx;
  const start = ctx.simple ? view.dead[0] : 0;
  const now = Math.max(start, ctx.revealed ? ctx.time : 0);
  const partitioned = now >= view.dead[0] && now < view.dead[1];
  const kinds = ["paid", ctx.params.limit === "0" ? "denied" : "alone"];
  const served = view.customers.map(([name, , answered, kind]) => ({ name, kind, age: now - (answered ?? Infinity) }))
    .filter(({ age }) => age >= 0 && age < now - start);
  const [pitch, top] = [width / view.machines.length, narrow ? 184 : 152];
  drawBank(ctx, [valueAt(view.books, now), valueAt(view.balance, now)], valueAt(view.books, start), view.amount);
  marks(svg, "atms", view.machines, String, (g, name, i) => {
    moveTo(g, round((i + 0.5) * pitch), top);
    const customers = served.filter((customer) => customer.name === name);
    const dispensed = customers.filter(({ kind }) => kinds.includes(kind));
    const declined = customers.filter(({ kind }) => ["refused", "denied"].includes(kind)).length;
    drawAtm(g, i ? ctx.say(words.machine, { n: name }) : words.home, dispensed, declined, partitioned && i > 0, ctx);
  });
  drawPath(svg, "wall", partitioned ? zigzag([{ x: 1.2 * pitch, y: top - 24 }, { x: width - 0.2 * pitch, y: top - 24 }]) : "", "fl-barrier");
  centered(svg, "cut", [width - (view.machines.length > 2 ? pitch : pitch / 3), top - 36], partitioned ? words.scene.cut : "", "fl-node-title fl-wrong fl-halo");
  marks(svg, "totals", kinds, String, (g, kind, i) => {
    const wideX = i ? (width + pitch) / 2 - 74 : 20;
    const [x, y] = narrow ? [50, 395 + 23 * i] : [wideX, 332];
    const total = view.amount * served.filter((customer) => customer.kind === kind).length;
    const offlineCount = view.machines.length - 1;
    const atLimit = ctx.step?.final && kind === "alone" && offlineCount > 1 && total === offlineCount * ctx.params.limit;
    drawBanknote(mark(g, "g", "note"), kind, x, y, 32);
    textAt(g, "sum", [x + 24, y + 5], `${words.totals[kind]}: ${atLimit ? `${offlineCount} × ${ctx.number(total / offlineCount)}` : ctx.number(total)}`, "fl-big");
  });
}

export const picture = {
  left: (_width, ctx) => (ctx.narrow ? 92 : 190),
  views: {
    cluster: { cursor: false, height: (_width, _view, ctx) => (ctx.narrow ? 428 : 346), tick: drawScene },
    run: {
      height: (_width, _view, ctx) => accountTop(ctx) + 114,
      tick: drawCurrentBalances,
      draw(view, ctx) {
        drawTimeline(view, ctx);
        drawLegend(ctx);
        drawBalanceChart(view, ctx);
      },
    },
  },
};

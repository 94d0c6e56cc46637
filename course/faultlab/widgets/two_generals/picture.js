// The picture of the two generals: the messages between the hills, and beside them every end of the protocol with who attacks.

import { arrowHead, clamp, cover, hatch, html, makePressable, mark, marks, paragraph, round, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const VALLEY = { top: 24, bottom: 326, pitch: 56 };
const ENDS = { top: 22, height: 322, row: 25, pitch: 58, columns: [0.1, 0.33, 0.56, 0.75, 0.86] };
const BELOW = { gap: 26, share: 0.58, height: 78, shares: 84 };
const NAMES = ["A", "B"];
const PARTS = ["both attack", "one attacks alone", "nobody attacks"];

const lose = (number, view, ctx) => ctx.set("lost", number && number !== view.lost ? [{ number }] : []);

const pitchOf = (view) => Math.min(ENDS.pitch, ENDS.height / view.rows.length);
const messagePitchOf = (view) => Math.min(VALLEY.pitch, (VALLEY.bottom - VALLEY.top - 24) / view.last);

// On a phone, everything is in one column: the messages, the table of outcomes, the requirements, and the probabilities.
const endsTop = (view, ctx) => (ctx.narrow ? VALLEY.top + view.last * messagePitchOf(view) + 46 : 0);
const belowTop = (view, ctx) => endsTop(view, ctx) + ENDS.top + view.rows.length * pitchOf(view) + BELOW.gap;
const belowHeight = (ctx) => BELOW.height + (ctx.narrow ? BELOW.shares : 0);

// ---- the rules: after which last message each of them attacks

function actions(view, ctx) {
  const { words, say } = ctx;
  const change = (name, n) => {
    const own = view.rules[name];
    const rules = { ...view.rules, [name]: own.includes(n) ? own.filter((one) => one !== n) : [...own, n].sort((a, b) => a - b) };
    ctx.set("rules", [{ last: view.last, ...rules }]);
  };
  const rows = NAMES.flatMap((name) => [
    { key: `rule${name}`, title: say(words.rule, { name }) },
    { key: `after${name}`, buttons: view.hears[name].map((n) => {
      const on = view.rules[name].includes(n);
      const label = say(n ? words.rule_after : words.rule_silent, { name, n });
      return { key: `${name}${n}`, text: n ? String(n) : words.nothing, label, pressed: on, act: () => change(name, n) };
    }) },
  ]);
  return [...rows, { key: "natural", buttons: [{ key: "natural", text: words.natural, disabled: view.natural, act: () => ctx.set("rules", []) }] }];
}

// ---- the messages

const leftOf = (width) => round(clamp(width * 0.4, 230, 340));

function drawValley(view, ctx) {
  const hills = [22, (ctx.narrow ? ctx.width : leftOf(ctx.width)) - 22];
  const pitch = messagePitchOf(view);
  const bottom = VALLEY.top + view.last * pitch + 12;
  const group = mark(ctx.svg, "g", "valley");
  NAMES.forEach((name, i) => {
    mark(group, "text", `name${name}`, { x: hills[i], y: 14, "text-anchor": "middle", class: "fl-big" }, name);
    mark(group, "path", `line${name}`, { d: `M${hills[i]} ${VALLEY.top}V${round(bottom)}`, class: "fl-two-life" });
    const attacks = view.now.attackers.includes(name);
    mark(group, "text", `said${name}`, {
      x: i ? hills[1] + 20 : 2, y: round(bottom + 17), "text-anchor": i ? "end" : "start", class: `fl-answer fl-strong ${attacks ? "fl-two-attacks" : "fl-soft"}`,
    }, `${attacks ? "▲" : "–"} ${ctx.words[attacks ? "attacks" : "stays"]}`);
  });
  const numbers = Array.from({ length: view.last }, (_unused, i) => i + 1);
  marks(group, "messages", numbers, (n) => n, (g, n) => drawMessage(g, n, { view, ctx, hills, pitch }));
}

function drawMessage(g, n, { view, ctx, hills, pitch }) {
  const [from, to] = n % 2 ? hills : [...hills].reverse();
  const way = Math.sign(to - from);
  const y = VALLEY.top + (n - 0.5) * pitch;
  const lost = n === view.lost;
  const unsent = view.lost > 0 && n > view.lost;
  const middle = (from + to) / 2;
  const end = lost ? middle + way * 26 : to - way * 4;
  g.flClass = `fl-two-message${lost ? " fl-two-lost" : ""}`;
  mark(g, "rect", "target", { x: hills[0] + 4, y: round(y - 17), width: hills[1] - hills[0] - 8, height: 34, rx: 6, class: "fl-two-target" });
  mark(g, "path", "line", { d: unsent ? "" : `M${from + way * 2} ${round(y + 4)}L${round(end)} ${round(y + (lost ? 8 : 12))}`, "marker-end": lost ? null : arrowHead(ctx, "plain") });
  mark(g, "path", "cross", { d: lost ? SHAPES.cross(middle + way * 34, y + 9, 6) : "", class: "fl-two-cross" });
  const text = unsent ? ctx.words.not_sent : n === 1 ? ctx.words.order : ctx.words.understood;
  mark(g, "text", "word", { x: middle, y: round(y), "text-anchor": "middle", class: unsent ? "fl-soft" : null }, ctx.say(text, { n }));
  // After the loss a message is not sent: losing it first makes it the one that is lost.
  makePressable(g, "fl-press", ctx.say(lost ? ctx.words.deliver : ctx.words.lose, { n }), () => lose(n, view, ctx), { pressed: lost });
}

// ---- every end, and between two of them who cannot tell them apart

function drawEnds(view, ctx) {
  const { words } = ctx;
  const left = ctx.narrow ? 2 : leftOf(ctx.width) + 30;
  const width = ctx.width - left - 2;
  const columns = ENDS.columns.map((share) => round(left + share * width));
  const pitch = pitchOf(view);
  const group = mark(ctx.svg, "g", "ends", { transform: `translate(0 ${round(endsTop(view, ctx))})` });
  const heads = [words.lost, ...NAMES.map((name) => ctx.say(words.heard, { name })), ...NAMES];
  heads.forEach((text, i) => mark(group, "text", `head${i}`, { x: columns[i], y: 14, "text-anchor": "middle", class: i > 2 ? "fl-strong" : "fl-soft" }, text));
  marks(group, "rows", view.rows, (row) => row.lost, (g, row, i) => {
    const chosen = row.lost === view.lost;
    setAttributes(g, { transform: `translate(0 ${round(ENDS.top + i * pitch)})` });
    g.flClass = `fl-two-row${chosen ? " fl-two-chosen" : ""}`;
    mark(g, "rect", "box", { x: left, y: 0, width, height: ENDS.row, rx: 5 });
    const cell = (key, column, text, look) => mark(g, "text", key, { x: column, y: 17, "text-anchor": "middle", class: look }, text);
    cell("lost", columns[0], row.lost ? String(row.lost) : "–", "fl-strong");
    row.heard.forEach((n, k) => cell(`heard${k}`, columns[1 + k], n ? String(n) : "–", null));
    NAMES.forEach((name, k) => {
      const attacks = row.attackers.includes(name);
      cell(name, columns[3 + k], attacks ? "▲" : "–", `fl-answer fl-strong ${attacks ? "fl-two-attacks" : "fl-soft"}`);
    });
    cell("alone", left + width - 12, row.attackers.length === 1 ? "✗" : "", "fl-answer fl-strong fl-wrong");
    const label = ctx.revealed ? view.log[i] : ctx.say(row.lost ? words.lost_one : words.lost_none, { n: row.lost });
    makePressable(g, "fl-press", label, () => ctx.set("lost", row.lost ? [{ number: row.lost }] : []), { pressed: chosen });
  });
  marks(group, "blind", view.blind, (_name, i) => i, (g, name, i) => {
    const y = round(ENDS.top + i * pitch + (pitch + ENDS.row) / 2 + 4);
    mark(g, "text", "word", { x: left + 12, y, class: "fl-soft" }, `↕ ${ctx.say(words.same, { name })}`);
  });
}

// ---- what is demanded, and how likely each result is

function drawBelow(view, ctx) {
  const group = mark(ctx.svg, "g", "below", { class: "fl-answer" });
  const left = ctx.narrow ? ctx.width : round(ctx.width * BELOW.share);
  const top = belowTop(view, ctx);
  let y = top;
  for (const name of ["a", "b", "c"]) {
    const met = view.demands[name];
    mark(group, "text", `${name}-met`, { x: 8, y, class: `fl-strong ${met ? "fl-good" : "fl-wrong"}` }, met ? "✓" : "✗");
    y = paragraph(group, name, `(${name}) ${ctx.words[`demand_${name}`]}`, { x: 28, y, width: left - 44, className: met ? null : "fl-strong" }) + 8;
  }
  drawShares(group, view, ctx, ctx.narrow ? { x: 1, y: y + 4, width: ctx.width - 3 } : { x: left, y: top, width: ctx.width - left - 8 });
  cover(ctx, { x: 0, y: top - 18, width: ctx.width - 2, height: belowHeight(ctx) + 14 });
}

// As lengths; the numbers have a view of their own.
function drawShares(parent, view, ctx, { x, y, width }) {
  mark(parent, "text", "likely", { x, y, class: "fl-soft" }, ctx.words.likely);
  const [top, height] = [y + 10, 22];
  let at = x;
  PARTS.forEach((name, i) => {
    const wide = view.shares[name] * width;
    mark(parent, "rect", `part${i}`, { x: round(at), y: top, width: round(wide), height, class: `fl-two-part-${i}`, fill: i === 1 ? hatch(ctx, "alone") : null });
    mark(parent, "text", `word${i}`, { x: round(at + wide / 2), y: top + 15, "text-anchor": "middle", class: "fl-halo" }, widthOf(ctx.words[name]) + 8 < wide ? ctx.words[name] : "");
    at += wide;
  });
  mark(parent, "rect", "frame", { x, y: top, width, height, class: "fl-two-frame" });
  mark(parent, "path", "sign", { d: SHAPES.box(x + 7, top + 41, 6), fill: hatch(ctx, "alone"), class: "fl-two-frame" });
  mark(parent, "text", "alone", { x: x + 20, y: top + 45 }, `${ctx.words[PARTS[1]]}: ${ctx.number(100 * view.shares[PARTS[1]], 2)}%`);
}

export const picture = {
  height: (_width, view, ctx) => (ctx.narrow ? belowTop(view, ctx) : ENDS.top + ENDS.height + BELOW.gap) + belowHeight(ctx),
  actions,

  draw(view, ctx) {
    drawValley(view, ctx);
    drawEnds(view, ctx);
    drawBelow(view, ctx);
  },

  signs(host, { words }) {
    host.append(html("p", {}, words.how), html("p", {}, `▲ ${words.attacks}, – ${words.stays}, ✗ ${words[PARTS[1]]}`));
  },
};

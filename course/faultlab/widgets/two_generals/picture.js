// The two generals: the messages between them, and a second view with every way that the protocol can end.

import { drawShape } from "../kit/_cluster/view.js";
import { arrowHead, html, makePressable, mark, marks, paragraph, round, setAttributes, SHAPES } from "../kit/drawing.js";

const VALLEY = { top: 78, height: 380, narrowHeight: 430 };
const ENDS = { top: 22, height: 322, row: 25, pitch: 58, columns: [0.1, 0.33, 0.56, 0.75, 0.86] };
const NAMES = ["A", "B"];

const lose = (number, view, ctx) => ctx.set("lost", number && number !== view.lost ? [{ number }] : []);

const pitchOf = (view) => Math.min(ENDS.pitch, ENDS.height / view.rows.length);
const belowTop = (view) => ENDS.top + view.rows.length * pitchOf(view) + 16;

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

// The last steps set the run beside the one in which the lost message arrives.
function drawValley(view, ctx) {
  const compared = ctx.step?.blind && (!ctx.narrow || view.last <= 2);
  const cases = compared ? [view.now, view.rows[view.lost]] : [view.now];
  const [columns, rows] = ctx.narrow ? [1, cases.length] : [cases.length, 1];
  const [width, height] = [ctx.width / columns, (ctx.height - 26) / rows];
  marks(ctx.svg, "cases", cases, (_one, i) => i, (g, one, i) => {
    setAttributes(g, { transform: `translate(${(i % columns) * width} ${(i % rows) * height})`, "text-anchor": "middle" });
    mark(g, "rect", "card", { x: 4, width: width - 8, height: height - 6, rx: 14, class: "fl-two-card" });
    mark(g, "text", "title", { x: width / 2, y: 56, class: "fl-big fl-soft" }, compared ? ctx.words.cases[i] : "");
    drawCase(g, { ...view, ...one }, ctx, width, height - 52);
  });
  mark(ctx.svg, "text", "same", { x: ctx.width / 2, y: ctx.height - 8, "text-anchor": "middle", class: "fl-big fl-wrong" }, compared ? ctx.say(ctx.words.same, { name: ctx.step.blind }) : "");
}

function drawCase(parent, view, ctx, width, bottom) {
  const { words, step } = ctx;
  const hills = [-1, 1].map((side) => width / 2 + side * Math.min(230, width * 0.31));
  const decided = ctx.revealed && !step?.sent;
  const alone = view.attackers.length === 1;
  marks(parent, "generals", NAMES, (name) => name, (g, name, i) => {
    const attacks = decided && view.attackers.includes(name);
    const [hue, className] = alone ? ["failed", "fl-wrong"] : ["ok", "fl-good"];
    const idle = view.natural ? words.waits : words.stays;
    const decision = attacks ? words.attacks : idle;
    setAttributes(g, { transform: `translate(${round(hills[i])} 0)` });
    drawShape(mark(g, "g", "person", { transform: "translate(0 56)" }), { shape: "client", hue: attacks ? hue : 1 }, 34);
    mark(g, "text", "name", { y: 23, class: "fl-big" }, ctx.say(words.general, { name }));
    mark(g, "path", "line", { d: `M0 ${VALLEY.top}V${bottom}`, class: "fl-two-life" });
    mark(g, "text", "decision", { y: bottom + 18, class: `fl-big ${attacks ? className : "fl-soft"}` }, decided ? decision : "?");
    mark(g, "text", "alone", { y: bottom + 36, class: "fl-big fl-wrong" }, attacks && alone ? words.alone : "");
  });
  const numbers = Array.from({ length: step?.sent ?? view.last }, (_unused, i) => i + 1);
  marks(parent, "messages", numbers, (n) => n, (g, n) => drawMessage(g, n, { view, ctx, hills, pitch: (bottom - VALLEY.top) / view.last }));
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
  mark(g, "rect", "target", { x: hills[0] + 10, y: round(y - 14), width: hills[1] - hills[0] - 20, height: 32, rx: 6, class: "fl-two-target", "data-spot": `message-${n}` });
  mark(g, "path", "line", { d: unsent ? "" : `M${from + way * 2} ${round(y + 11)}H${round(end)}`, "marker-end": lost ? null : arrowHead(ctx, "plain") });
  mark(g, "path", "cross", { d: lost ? SHAPES.cross(middle + way * 34, y + 11, 6) : "", class: "fl-two-cross" });
  const text = unsent ? ctx.words.not_sent : n === 1 ? ctx.words.order : ctx.words.understood;
  mark(g, "text", "word", { x: middle, y: round(y), "text-anchor": "middle", class: unsent ? "fl-soft" : "fl-big" }, ctx.say(text, { n }));
  // After the loss a message is not sent: losing it first makes it the one that is lost.
  makePressable(g, "fl-press", ctx.say(lost ? ctx.words.deliver : ctx.words.lose, { n }), () => lose(n, view, ctx), { pressed: lost });
}

// ---- every end, and between two of them who cannot tell them apart

function drawEnds(view, ctx) {
  const { words } = ctx;
  const left = 2;
  const width = ctx.width - left - 2;
  const columns = ENDS.columns.map((share) => round(left + share * width));
  const pitch = pitchOf(view);
  const group = mark(ctx.svg, "g", "ends");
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
    makePressable(g, "fl-press", view.log[i], () => ctx.set("lost", row.lost ? [{ number: row.lost }] : []), { pressed: chosen });
  });
  marks(group, "blind", view.blind, (_name, i) => i, (g, name, i) => {
    const y = round(ENDS.top + i * pitch + (pitch + ENDS.row) / 2 + 4);
    mark(g, "text", "word", { x: left + 12, y, class: "fl-soft" }, `↕ ${ctx.say(words.same, { name })}`);
  });
  let y = belowTop(view);
  for (const name of ["a", "b", "c"]) {
    const met = view.demands[name];
    mark(group, "text", `${name}-met`, { x: 8, y, class: `fl-strong ${met ? "fl-good" : "fl-wrong"}` }, met ? "✓" : "✗");
    y = paragraph(group, name, `(${name}) ${ctx.words[`demand_${name}`]}`, { x: 28, y, width: width - 28, className: met ? null : "fl-strong" }) + 8;
  }
}

export const picture = {
  actions,
  views: {
    run: { height: (_width, _view, ctx) => (ctx.narrow ? VALLEY.narrowHeight : VALLEY.height), draw: drawValley },
    ends: { height: (_width, view) => belowTop(view) + 78, draw: drawEnds },
  },

  signs(host, { words }) {
    host.append(html("p", {}, words.how), html("p", {}, `▲ ${words.attacks}, – ${words.stays}, ✗ ${words.one_alone}`));
  },
};

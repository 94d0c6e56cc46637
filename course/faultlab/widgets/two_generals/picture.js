// Draws the two generals and their messages (`view.now`). The second view tabulates every possible outcome (`view.rows`).

import { callout } from "../kit/callout.js";
import { drawMessage, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, indices, markEach, moveTo, rightAligned, textAt, toneOf } from "../kit/shorthands.js";
import { clamp, html, makePressable, mark, marks, paragraph, round, setAttributes } from "../kit/drawing.js";

const CASTLE = "M-34 0v-52h7v6h6v-6h7v20h7v-6h14v6h7v-20h7v6h6v-6h7v52h-26v-12a8 8 0 0 0 -16 0v12z";
const TABLE = { top: 22, height: 322, row: 25, pitch: 58, columns: [0.1, 0.33, 0.56, 0.75, 0.86] };
const NAMES = ["A", "B"];
const CASE_GAP = 12;
const toggleLoss = (number, view, ctx) => ctx.set("lost", number && number !== view.lost ? [{ number }] : []);
const rowPitch = (view) => Math.min(TABLE.pitch, TABLE.height / view.rows.length);
const tableBottom = (view) => TABLE.top + view.rows.length * rowPitch(view) + 16;

// Buttons to edit each general's rule: the set of last-received messages after which he attacks.
function actions(view, ctx) {
  const { words, say } = ctx;
  const toggleRule = (name, n) => {
    const rule = view.rules[name];
    const toggled = rule.includes(n) ? rule.filter((other) => other !== n) : [...rule, n].sort((a, b) => a - b);
    ctx.set("rules", [{ last: view.last, ...view.rules, [name]: toggled }]);
  };
  const rows = NAMES.flatMap((name) => [
    { key: `rule${name}`, title: say(words.rule, { name }) },
    { key: `after${name}`, buttons: view.hears[name].map((n) => {
      const attacks = view.rules[name].includes(n);
      const label = say(n ? words.rule_after : words.rule_silent, { name, n });
      return { key: `${name}${n}`, text: n ? String(n) : words.nothing, label, pressed: attacks, act: () => toggleRule(name, n) };
    }) },
  ]);
  return [...rows, { key: "natural", buttons: [{ key: "natural", text: words.natural, disabled: view.natural, act: () => ctx.set("rules", []) }] }];
}

// The final steps compare the run with one in which the lost message arrives, or with one that has an extra reply.
function drawValley(view, ctx) {
  const compared = ctx.step?.blind && (!ctx.narrow || view.last <= 3);
  const cases = compared ? [view.now, ctx.step.longer ?? view.rows[view.lost]] : [view.now];
  const titles = ctx.step?.longer ? ctx.words.lengths : ctx.words.cases;
  const [columns, rows] = ctx.narrow ? [1, cases.length] : [cases.length, 1];
  const [width, height] = [(ctx.width + CASE_GAP) / columns - CASE_GAP, (ctx.height + CASE_GAP) / rows - CASE_GAP];
  marks(ctx.svg, "cases", cases, (_run, i) => `${titles[i]} ${width} ${height}`, (g, run, i) => {
    moveTo(g, (i % columns) * (width + CASE_GAP), (i % rows) * (height + CASE_GAP), { "text-anchor": "middle" });
    drawCase(g, { ...view, ...run }, { ...ctx, width, height });
    textAt(g, "title", [16, ctx.narrow ? 22 : 32, "start"], compared ? titles[i] : "", "fl-big");
    const [result, tone] = run.attackers.length === 2 ? [ctx.words.victory, "fl-good"] : [ctx.words.defeat, "fl-wrong"];
    const font = ctx.narrow || width < 360 ? "fl-big" : "fl-huge";
    rightAligned(g, "result", [width - 16, ctx.narrow ? 22 : 36], compared && run.attackers.length ? result : "", `${font} ${tone}`);
  });
}

// General `i` on his hill, with his decision. His army moves down to the castle if he attacks.
function drawCamp(g, i, view, ctx, { size, floor, summit, middle, reach }) {
  const { words, step, width } = ctx;
  const [name, side] = [NAMES[i], i ? 1 : -1];
  const x = middle + side * reach;
  const decided = ctx.revealed && (step ? !step.sent : !ctx.simple);
  const attacks = decided && view.attackers.includes(name);
  const alone = view.attackers.length === 1;
  const figure = { shape: "client", lead: true, hue: i + 1 };
  const [armyX, armyY] = attacks ? [middle + side * 64 * size, floor - 9 * size] : [x + side * 62 * size, summit - 9 * size];
  const style = `translate: ${armyX}px; transform: translateY(${armyY}px) scale(${size})`;
  const army = mark(g, "g", "army", { style, class: "fl-two-army" });
  for (const dx of [-19, 0, 19]) drawShape(groupAt(army, dx, dx, 0, { opacity: attacks && alone && step?.blind ? 0.45 : 1 }), figure, 13);
  drawShape(groupAt(g, "general", x, summit - 26 * size), figure, 44 * size);
  const textX = x + side * 24 * size;
  let decision = decided ? words.stays : "";
  if (attacks) decision = alone ? words.alone : words.attacks;
  textAt(g, "name", [textX, summit + 28], ctx.say(words.general, { name }), size < 1 ? "fl-node-title" : "fl-big");
  textAt(g, "decision", [textX, summit + 48], decision, `${size < 1 ? "fl-strong" : "fl-big"} ${attacks ? toneOf(!alone) : ""}`);
  const waits = step && !step.blind && view.lost > 0 && view.lost % 2 === i && !view.attackers.includes(name);
  const tip = { x: x + side * (size < 1 ? 16 : 0), y: summit - 64 * size, width: Math.max(94, width / 4) };
  callout({ ...ctx, width: width - 6 }, g, "says", step?.speaker === name ? step.thought : waits && words.waits, tip);
}

function drawCase(parent, view, ctx) {
  const { words, step, width, height } = ctx;
  const size = clamp(width / 510, 0.62, view.last > 3 ? 1.2 : 1.6);
  const floor = height - (height > 400 && view.last <= 3 ? 140 : 32);
  const [middle, reach, summit] = [width / 2, width * 0.3, floor - 52 * size];
  const slope = (drop) => `c${width * 0.05} 0 ${width * 0.02} ${drop} ${width * 0.08} ${drop}`;
  drawRect(parent, "sky", { width, height, rx: 12 }, "fl-card");
  const skyline = `M0 ${summit}H${width * 0.25}${slope(floor - summit)}H${width * 0.67}${slope(summit - floor)}H${width}`;
  drawPath(parent, "hills", `${skyline}V${height - 12}q0 12 -12 12H12q-12 0 -12 -12z`, "fl-two-hills");
  drawPath(parent, "castle", CASTLE, "fl-two-castle", { transform: `translate(${middle} ${floor}) scale(${size})` });
  textAt(parent, "enemy", [middle, floor + 18], words.enemy, "fl-node-title");
  markEach(parent, "camps", NAMES, (g, _name, i) => drawCamp(g, i, view, ctx, { size, floor, summit, middle, reach }));
  const messageCount = (step?.longer ?? view).last;  // compared runs share one layout
  const pitch = Math.min(60, (summit - 48) / messageCount);
  const top = Math.max(44, summit + 8 - pitch * messageCount);
  marks(parent, "messages", indices(view.last).map((i) => i + 1), (n) => `${n} ${n === step?.sent}`, (g, n) => {
    moveTo(g, middle, round(top + (n - 0.5) * pitch));
    drawMessenger(g, n, { view, ctx, reach: reach - Math.max(36, 58 * size), size: Math.min(1, pitch / 58) });
  });
}

function drawMessenger(g, n, { view, ctx, reach, size }) {
  const direction = n % 2 ? 1 : -1;
  const lost = n === view.lost;
  const unsent = view.lost > 0 && n > view.lost;
  g.flClass = "fl-two-message";
  drawRect(g, "target", { x: -reach, y: -40 * size, width: 2 * reach, height: 58 * size, rx: 6 }, "fl-target");
  const [start, head] = [-direction * reach, lost ? 0 : direction * reach].map((x) => ({ x: x / (1.25 * size), y: 0 }));
  const message = { start, head, angle: n % 2 ? 0 : 180, share: 1, lost, hue: 2 - n % 2 };
  const flight = marks(g, "flight", unsent ? [] : [n], String, (group) => drawMessage(group, message));
  setAttributes(flight, { transform: `scale(${1.25 * size})`, "data-untimed": n === ctx.step?.sent });
  const text = n === 1 ? ctx.words.order : ctx.words.understood;
  textAt(g, "word", { y: round(-20 * size) }, ctx.say(unsent ? ctx.words.not_sent : text, { n }), reach > 140 ? "fl-big" : "fl-node-title");
  // Messages after the lost one are never sent. Clicking one of them makes it the lost message instead.
  makePressable(g, "fl-press", ctx.say(lost ? ctx.words.deliver : ctx.words.lose, { n }), () => toggleLoss(n, view, ctx), { pressed: lost });
}

// A row per outcome. The label between two rows names the general who can't tell them apart.
function drawOutcomes(view, ctx) {
  const { words, say } = ctx;
  const left = 2;
  const width = ctx.width - left - 2;
  const columns = TABLE.columns.map((share) => round(left + share * width));
  const pitch = rowPitch(view);
  const group = mark(ctx.svg, "g", "ends");
  const headings = [words.lost, ...NAMES.map((name) => say(words.heard, { name })), ...NAMES];
  headings.forEach((text, i) => centered(group, `head${i}`, [columns[i], 14], text, i > 2 ? "fl-strong" : "fl-soft"));
  marks(group, "rows", view.rows, (row) => row.lost, (g, row, i) => {
    const chosen = row.lost === view.lost;
    moveTo(g, 0, round(TABLE.top + i * pitch));
    g.flClass = `fl-two-row${chosen ? " fl-two-chosen" : ""}`;
    drawRect(g, "box", { x: left, y: 0, width, height: TABLE.row, rx: 5 });
    const cell = (key, column, text, className) => centered(g, key, [column, 17], text, className);
    cell("lost", columns[0], row.lost ? String(row.lost) : "–", "fl-strong");
    row.heard.forEach((n, k) => cell(`heard${k}`, columns[1 + k], n ? String(n) : "–", null));
    NAMES.forEach((name, k) => {
      const attacks = row.attackers.includes(name);
      cell(name, columns[3 + k], attacks ? "▲" : "–", `fl-answer fl-strong ${attacks ? "fl-two-attacks" : "fl-soft"}`);
    });
    cell("alone", left + width - 12, row.attackers.length === 1 ? "✗" : "", "fl-answer fl-strong fl-wrong");
    makePressable(g, "fl-press", view.log[i], () => ctx.set("lost", row.lost ? [{ number: row.lost }] : []), { pressed: chosen });
  });
  markEach(group, "blind", view.blind, (g, name, i) => {
    const y = round(TABLE.top + i * pitch + (pitch + TABLE.row) / 2 + 4);
    textAt(g, "word", [left + 12, y], `↕ ${say(words.same, { name })}`, "fl-soft");
  });
  let y = tableBottom(view);
  for (const name of ["a", "b", "c"]) {
    const met = view.demands[name];
    textAt(group, `${name}-met`, [8, y], met ? "✓" : "✗", `fl-strong ${toneOf(met)}`);
    y = paragraph(group, name, `(${name}) ${words[`demand_${name}`]}`, { x: 28, y, width: width - 28, className: met ? null : "fl-strong" }) + 8;
  }
}

function valleyHeight(_width, view, ctx) {
  if (ctx.narrow && (ctx.revealed || view.last > 3)) return 464;
  return view.last > 3 ? 350 : 296;
}

export const picture = {
  actions,
  views: {
    run: { height: valleyHeight, draw: drawValley },
    ends: { height: (_width, view) => tableBottom(view) + 78, draw: drawOutcomes },
  },
  signs(host, { words }) {
    host.append(html("p", {}, words.how), html("p", {}, `▲ ${words.attacks}, – ${words.stays}, ✗ ${words.alone}`));
  },
};

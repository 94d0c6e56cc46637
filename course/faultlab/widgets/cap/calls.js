// What the client beside a node asked and heard: a box from the call to the answer.

import { fill, makePressable, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";

const BAR = { high: 20, gap: 4, least: 5 };

function barOf(op, player, x) {
  const { words } = player.ctx;
  const { blamed } = op;
  const done = op.to_s !== null;
  const x1 = x(op.from_s);
  const x2 = Math.max(x1 + BAR.least, x(op.to_s ?? player.view.cap.until_s));
  const more = [op.stale ? words.stale : "", op.lost ? words.lost_mark : ""].filter(Boolean).join(", ");
  const told = done ? `${op.text}${more ? ` (${more})` : ""}` : op.asked;
  return { op, x1, x2, done, blamed, words: `${blamed ? "⚠ " : ""}${told}`, status: done ? op.status : "open" };
}

// In as many rows as they need, none over another, words inside, behind or before their bar.
// With `stack`, words that fit nowhere on that row take the next one.
function placed(bars, [left, right], stack) {
  const ends = [];
  for (const bar of bars) {
    const room = widthOf(bar.words, bar.blamed ? 600 : 400);
    const inside = room + 10 <= bar.x2 - bar.x1;
    const behind = bar.x2 + 5 + room <= right;
    Object.assign(bar, { inside }, inside ? { at: bar.x1 + 6, anchor: "start" } : behind ? { at: bar.x2 + 5, anchor: "start" } : { at: Math.max(left + room, bar.x1 - 5), anchor: "end" });
    const below = stack && bar.anchor === "end" && bar.at > bar.x1 - 5;
    if (below) bar.at = Math.max(left + room, Math.min(right, (bar.x1 + bar.x2 + room) / 2));
    const from = bar.anchor === "end" ? bar.at - room : bar.x1;
    const to = Math.max(bar.x2, bar.anchor === "start" ? bar.at + room : below ? bar.at : 0) + 8;
    const rows = below ? [0, 1] : [0];
    let row = 0;
    while (rows.some((i) => from < ends[row + i])) row += 1;
    for (const i of rows) ends[row + i] = to;
    Object.assign(bar, { row, below });
  }
  return Math.max(1, ends.length);
}

export function drawCalls(g, player, who, { x, top, high }) {
  const { words, number, narrow } = player.ctx;
  const name = player.trace.nodes[who];
  const bars = player.view.cap.ops.filter((op) => op.node === name).map((op) => barOf(op, player, x));
  const rows = placed(bars, x.range, narrow);
  const step = Math.min(BAR.high + BAR.gap, (high - 8) / rows);
  const tall = Math.max(3, step - Math.min(BAR.gap, step / 4));
  const first = top + high / 2 - (rows * step - (step - tall)) / 2;
  marks(g, "calls", bars, ({ op }) => op.place, (one, bar) => {
    const { op, done } = bar;
    const [x1, x2, y, h] = [round(bar.x1), round(bar.x2), round(first + bar.row * step), round(tall)];
    const open = bar.status === "open" || bar.status === "down";
    one.flClass = `fl-cap-bar fl-cap-${op.do} fl-cap-${bar.status}${bar.blamed ? " fl-cap-blamed" : ""}`;
    // One without an answer is open to the right.
    mark(one, "path", "body", { d: open ? `M${x2} ${y}H${x1}V${y + h}H${x2}` : `M${x1} ${y}H${x2}V${y + h}H${x1}z`, class: "fl-cap-body" });
    mark(one, "path", "end", { d: done && op.status === "refused" ? SHAPES.cross(x2, y + h / 2, 5) : "", class: "fl-pl-cross" });
    const look = [bar.blamed ? "fl-strong" : "", bar.inside ? "" : "fl-halo"].filter(Boolean).join(" ");
    // The label of a pending call ends in an ellipsis, but isn't truncated.
    mark(one, "text", "words", { x: round(bar.at), y: round(y + h / 2 + 4 + (bar.below ? step - 3 : 0)), "text-anchor": bar.anchor, class: look || null, "data-abridged": open }, tall < 12 ? "" : bar.words);
    const label = fill(words.op, { node: op.node, text: bar.words, word: done ? op.word : words.sign_open, a: number(op.from_s, 2, true), b: done ? number(op.to_s, 2, true) : "…" });
    mark(one, "title", "title", {}, label);
    makePressable(one, "fl-press", label, () => player.seek(op.event));
  });
}

export function drawSample(svg, name) {
  const g = mark(svg, "g", "bar", { class: `fl-cap-bar fl-cap-write fl-cap-${name === "blamed" ? "answered fl-cap-blamed" : name}` });
  mark(g, "path", "body", { d: name === "open" ? "M32 3H4V21H32" : "M4 3H30V21H4z", class: "fl-cap-body" });
  mark(g, "path", "end", { d: name === "refused" ? SHAPES.cross(30, 12, 5) : "", class: "fl-pl-cross" });
  mark(g, "text", "sign", { x: 17, y: 16, "text-anchor": "middle", class: "fl-strong" }, name === "blamed" ? "⚠" : "");
}

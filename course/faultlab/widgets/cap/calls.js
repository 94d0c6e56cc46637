// Draws each client call in `view.cap.ops` as a bar from its request to its response.

import { centered, drawPath, textAt, tooltip } from "../kit/shorthands.js";
import { fill, makePressable, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";

const BAR = { height: 20, gap: 4, minWidth: 5 };

function makeBar(op, player, x) {
  const { words } = player.ctx;
  const done = op.to_s !== null;
  const x1 = x(op.from_s);
  const x2 = Math.max(x1 + BAR.minWidth, x(op.to_s ?? player.view.cap.until_s));
  const flags = [op.stale && words.stale, op.lost && words.lost_mark].filter(Boolean).join(", ");
  const result = flags ? `${op.text} (${flags})` : op.text;
  const text = done ? result : op.asked;
  return { op, x1, x2, done, label: op.blamed ? `⚠ ${text}` : text, status: done ? op.status : "open" };
}

// Puts a bar's label inside it, after it, or before it, whichever fits first. With `stack`, the last resort is below it.
function placeLabel({ x1, x2 }, width, [left, right], stack) {
  if (width + 10 <= x2 - x1) return { inside: true, labelX: x1 + 6, anchor: "start" };
  if (x2 + 5 + width <= right) return { labelX: x2 + 5, anchor: "start" };
  const below = stack && left + width > x1 - 5;
  const labelEnd = below ? Math.min(right, (x1 + x2 + width) / 2) : x1 - 5;
  return { below, labelX: Math.max(left + width, labelEnd), anchor: "end" };
}

// Places each bar and its label in the first row that has room for both, and returns the number of rows.
function assignRows(bars, range, stack) {
  const rowEnds = [];
  for (const bar of bars) {
    const textWidth = widthOf(bar.label, bar.op.blamed ? 600 : 400);
    Object.assign(bar, placeLabel(bar, textWidth, range, stack), { row: 0 });
    const from = bar.anchor === "end" ? bar.labelX - textWidth : bar.x1;
    const labelEnd = bar.anchor === "start" ? bar.labelX + textWidth : bar.labelX;
    const to = Math.max(bar.x2, bar.anchor === "start" || bar.below ? labelEnd : 0) + 8;
    const rowOffsets = bar.below ? [0, 1] : [0];
    while (rowOffsets.some((offset) => from < rowEnds[bar.row + offset])) bar.row += 1;
    for (const offset of rowOffsets) rowEnds[bar.row + offset] = to;
  }
  return Math.max(1, rowEnds.length);
}

export function drawCalls(g, player, nodeIndex, { x, top, high: laneHeight }) {
  const { words, number, narrow } = player.ctx;
  const ops = player.view.cap.ops.filter((op) => op.node === player.trace.nodes[nodeIndex]);
  const bars = ops.map((op) => makeBar(op, player, x));
  const rowCount = assignRows(bars, x.range, narrow);
  const pitch = Math.min(BAR.height + BAR.gap, (laneHeight - 8) / rowCount);
  const barHeight = Math.max(3, pitch - Math.min(BAR.gap, pitch / 4));
  const firstRowY = top + laneHeight / 2 - (rowCount * pitch - (pitch - barHeight)) / 2;
  marks(g, "calls", bars, ({ op }) => op.place, (group, bar) => {
    const { op, done } = bar;
    const [x1, x2, y, h] = [round(bar.x1), round(bar.x2), round(firstRowY + bar.row * pitch), round(barHeight)];
    const open = bar.status === "open" || bar.status === "down";
    group.flClass = `fl-cap-bar fl-cap-${op.do} fl-cap-${bar.status}${op.blamed ? " fl-cap-blamed" : ""}`;
    // An unanswered call's bar is open on the right.
    drawPath(group, "body", open ? `M${x2} ${y}H${x1}V${y + h}H${x2}` : `M${x1} ${y}H${x2}V${y + h}H${x1}z`, "fl-cap-body");
    drawPath(group, "end", done && op.status === "refused" ? SHAPES.cross(x2, y + h / 2, 5) : "", "fl-pl-cross");
    const className = [op.blamed && "fl-strong", !bar.inside && "fl-halo"].filter(Boolean).join(" ");
    const labelY = round(y + h / 2 + 4 + (bar.below ? pitch - 3 : 0));
    // The label of a pending call ends in an ellipsis, but isn't truncated.
    const attributes = { x: round(bar.labelX), y: labelY, "text-anchor": bar.anchor, "data-abridged": open };
    textAt(group, "words", attributes, barHeight < 12 ? "" : bar.label, className || null);
    const times = { a: number(op.from_s, 2, true), b: done ? number(op.to_s, 2, true) : "…" };
    const label = fill(words.op, { node: op.node, text: bar.label, word: done ? op.word : words.sign_open, ...times });
    tooltip(group, label);
    makePressable(group, "fl-press", label, () => player.seek(op.event));
  });
}

export function drawLegendBar(svg, name) {
  const g = mark(svg, "g", "bar", { class: `fl-cap-bar fl-cap-write fl-cap-${name === "blamed" ? "answered fl-cap-blamed" : name}` });
  drawPath(g, "body", name === "open" ? "M32 3H4V21H32" : "M4 3H30V21H4z", "fl-cap-body");
  drawPath(g, "end", name === "refused" ? SHAPES.cross(30, 12, 5) : "", "fl-pl-cross");
  centered(g, "sign", [17, 16], name === "blamed" ? "⚠" : "", "fl-strong");
}

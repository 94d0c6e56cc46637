// Log entries, and the card beside a cluster that lists them. view.js describes its data.

import { centered, markEach, moveTo } from "../shorthands.js";
import { clipped, fitting, hueClass, mark, marks, round, setAttributes, widthOf } from "../drawing.js";

export const TABLE_FRAME_PX = 64;  // the height of the card's title, legend, and padding

export const tableHeight = (table, pitch) => (table ? table.rows.length * pitch + TABLE_FRAME_PX : 0);
export const verdictClass = (tone) => `fl-huge ${{ ok: "fl-good", failed: "fl-wrong" }[tone] ?? ""}`;

export function drawEntry(g, { hue, open, gone }, lines, box, fontSize = 12) {
  const [x, y] = [round(box.x + box.width / 2), box.y + box.height / 2 + fontSize * 0.375];
  const state = { "data-open": Boolean(open || gone), "data-gone": Boolean(gone) };
  setAttributes(g, { class: `fl-entry ${hueClass(gone ? "failed" : hue)}`, ...state, "data-abridged": true });
  mark(g, "rect", "box", box);
  markEach(g, "texts", lines, (row, text, i) => {
    const position = { x, y: y + 15 * (i - (lines.length - 1) / 2) };
    const font = i === 0 ? { class: "fl-strong", style: `font-size: ${fontSize}px` } : {};
    centered(row, "text", { ...position, ...font }, fitting(text, box.width - 3, i === 0 ? 600 : 400));
  });
}

// Draws a scene's `table` into the group `card`, with rows `pitch` px apart.
export function drawTable(card, table, cardWidth, pitch) {
  const { title, legend, rows } = table;
  const width = cardWidth - 28;
  mark(card, "rect", "card", { width: cardWidth, height: tableHeight(table, pitch), rx: 12, class: "fl-card" });
  const g = mark(card, "g", "content", { transform: "translate(14 10)" });
  const namesWidth = Math.max(...rows.map(({ name }) => widthOf(name, 600, 13))) + 12;
  const cellPx = 28;
  const capacity = Math.floor((width - namesWidth) / cellPx);
  // Long logs show their last entries, in the same columns for every node.
  const first = Math.max(0, ...rows.map(({ entries }) => entries.length - capacity));
  const height = Math.min(pitch - 6, cellPx - 3);
  const cellBox = (k) => ({ x: namesWidth + k * cellPx, y: -height / 2, width: cellPx - 5, height, rx: 7 });
  const range = first ? ` (${first + 1}–${first + capacity})` : "";
  mark(g, "text", "title", { y: 14, class: "fl-node-title" }, range ? title + range : title);
  markEach(g, "rows", rows, (row, { name, entries, text }, i) => {
    moveTo(row, 0, round(24 + (i + 0.5) * pitch), { class: "fl-log-row", "data-spot": `row-${name}` });
    mark(row, "text", "name", { y: 5, class: "fl-node-title" }, name);
    marks(row, "entries", entries.slice(first), (entry, k) => `${first + k} ${entry.text}`, (group, entry, k) =>
      drawEntry(group, entry, [entry.text], cellBox(k)));
    const x = namesWidth + Math.max(0, entries.length - first) * cellPx + 4;
    clipped(row, "text", text, { x, y: 4, width: width - x, count: 1 });
  });
  clipped(g, "legend", legend, { x: 0, y: 41 + rows.length * pitch, width, count: 1, className: "fl-soft" });
}

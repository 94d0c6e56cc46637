// The card beside a cluster that shows what each node stores. view.js describes its data.

import { clipped, fitting, hueClass, mark, marks, round, setAttributes, widthOf } from "../drawing.js";

export const tableHeight = (table, pitch) => (table ? table.rows.length * pitch + (table.legend ? 64 : 44) : 0);

// A pair of texts explains solid and dashed entries.
export function drawLegend(g, legend, y, width, check = "") {
  const pair = Array.isArray(legend) ? legend : [];
  clipped(g, "legend", pair.length ? "" : legend, { x: 0, y, width, count: 1, className: "fl-soft" });
  marks(g, "samples", pair, String, (one, text, i) => {
    const x = i * (widthOf(pair[0]) + 28);
    if (check && !i) mark(one, "text", "check", { y, class: "fl-strong" }, check);
    else mark(mark(one, "g", "sample", { class: "fl-entry fl-hue-0", "data-open": i > 0 }), "rect", "box", { x, y: y - 10, width: 11, height: 11, rx: 3 });
    mark(one, "text", "name", { x: x + 17, y, class: "fl-soft" }, text);
  });
}

// Long logs show their last entries or the highlighted one, in the same columns for every node.
export function firstShown(rows, room, { step }) {
  const longest = Math.max(...rows.map(({ entries = [] }) => entries.length));
  const highlighted = Number(step?.spot?.match(/entry-\S+-(\d+)/)?.[1] ?? Infinity);
  return Math.max(0, Math.min(longest - room, highlighted - Math.min(2, room)));
}

export function drawEntry(g, { hue, open, gone }, texts, spot, box, size = 12) {
  const [x, y] = [round(box.x + box.width / 2), box.y + box.height / 2 + size * 0.375];
  setAttributes(g, { class: `fl-entry ${hueClass(gone ? "failed" : hue)}`, "data-open": Boolean(open || gone), "data-gone": Boolean(gone), "data-spot": spot, "data-abridged": true });
  mark(g, "rect", "box", box);
  marks(g, "texts", texts, (_text, n) => n, (one, words, n) =>
    mark(one, "text", "text", { x, y: y + 15 * (n - (texts.length - 1) / 2), "text-anchor": "middle", class: n ? null : "fl-strong", style: n ? null : `font-size: ${size}px` }, fitting(words, box.width - 3, n ? 400 : 600)));
}

export function drawTable(card, table, ctx, cardWidth, pitch) {
  const { title, legend = "", rows, slots = 0 } = table;
  const width = cardWidth - 28;
  mark(card, "rect", "card", { width: cardWidth, height: tableHeight(table, pitch), rx: 12, class: "fl-card" });
  const g = mark(card, "g", "content", { transform: "translate(14 10)" });
  const left = Math.max(...rows.map(({ name }) => widthOf(name, 600, 13))) + 12;
  const all = rows.flatMap(({ entries = [] }) => entries);
  const stacked = pitch >= 44;
  const textsOf = ({ text, note }) => (stacked ? [text, note] : [[text, note].filter(Boolean).join(" · ")]).filter(Boolean);
  const needed = Math.max(9, ...all.flatMap(textsOf).map((text) => widthOf(text, 600))) + 16;
  const cell = Math.min(width - left, Math.max(needed, slots && Math.floor((width - left) / slots)));
  const room = Math.floor((width - left) / cell);
  const first = firstShown(rows, room, ctx);
  const height = Math.min(pitch - (stacked ? 12 : 6), cell - 3);
  const gap = cell > needed + 7 ? 12 : 5;
  const slot = (k) => ({ x: left + k * cell, y: -height / 2, width: cell - gap, height, rx: 7 });
  mark(g, "text", "title", { y: 14, class: "fl-node-title" }, first ? `${title} (${first + 1}–${first + room})` : title);
  marks(g, "rows", rows, (_row, i) => i, (row, { name, entries = [], text = "", tone }, i) => {
    setAttributes(row, { transform: `translate(0 ${round(24 + (i + 0.5) * pitch)})`, class: "fl-log-row", "data-spot": `row-${name}` });
    mark(row, "text", "name", { y: 5, class: "fl-node-title" }, name);
    marks(row, "slots", [...Array(text ? 0 : Math.min(slots, room)).keys()], String, (one, k) => mark(one, "rect", "slot", { ...slot(k), class: "fl-log-slot" }));
    marks(row, "entries", entries.slice(first, first + room), (entry, k) => `${first + k} ${entry.text} ${entry.hue}`, (box, entry, k) =>
      drawEntry(box, entry, textsOf(entry), `entry-${name}-${first + k + 1}`, slot(k)));
    const x = left + Math.max(0, entries.length - first) * cell + 4;
    const count = stacked && widthOf(text, tone ? 600 : 400) > width - x ? 2 : 1;
    clipped(row, "text", text, { x, y: 12 - 8 * count, width: width - x, count, className: { ok: "fl-strong fl-good", failed: "fl-strong fl-wrong" }[tone] });
  });
  drawLegend(g, legend, 41 + rows.length * pitch, width);
}

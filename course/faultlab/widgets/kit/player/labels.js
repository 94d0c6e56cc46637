// Places the space-time diagram's labels so that they don't overlap, and leaves out those that don't fit. Each block of
// events is laid out independently and then yields to the previous block, so scrolling never changes the layout.

import { clamp, fitting, widthOf } from "../drawing.js";
import { KIND } from "./trace.js";

const LABEL_BLOCK = 64;  // events in a block
const LINE_PX = 15;
const NOTE_PX = 90;  // the least room that a note gets, unless it's on the last column
const NARROW_LABEL_PX = 140;  // on a phone, the columns are too close for a label to fit between them
const TEXT_SLACK = 1.08;  // measured widths aren't exact

export const textWidth = (text) => widthOf(text) * TEXT_SLACK + 2;

// Returns the first text that fits in `room` px, or else the last one.
export const firstThatFits = (texts, room) => texts.find((text) => textWidth(text) <= room) ?? texts.at(-1);

const overlaps = (a, b) => Math.abs(a.y - b.y) < LINE_PX && Math.abs(a.x - b.x) < (a.width + b.width) / 2 + 4;

function yAlong(points, x) {
  for (let i = 1; i < points.length; i++) {
    const [[x1, y1], [x2, y2]] = [points[i - 1], points[i]];
    if (x1 !== x2 && (x - x1) * (x - x2) <= 0) return y1 + ((x - x1) / (x2 - x1)) * (y2 - y1);
  }
  return points.at(-1)[1];
}

export class Labels {
  // `pathOf(message)` returns its line. Labels avoid `bands`, and if `narrow`, stay between `left` and `right`.
  constructor(trace, axis, columns, pathOf, { bands, left, right, narrow }) {
    Object.assign(this, { trace, axis, pathOf, bands, left, right, narrow, blocks: [] });
    this.gaps = columns.slice(1).map((x, i) => ({ middle: (x + columns[i]) / 2, room: x - columns[i] - 18 }));
  }

  // Returns the labels of at least the events from `first` to `last`.
  between(first, last) {
    const labels = [];
    const firstBlock = Math.floor(Math.max(0, first - LABEL_BLOCK) / LABEL_BLOCK);
    const candidates = (block) => (this.blocks[block] ??= this.layOut(block));
    for (let block = firstBlock; block * LABEL_BLOCK <= last; block++) {
      const previous = block > 0 ? candidates(block - 1) : [];
      labels.push(...candidates(block).filter((label) => !previous.some((other) => overlaps(other, label))));
    }
    return labels;
  }

  // Notes are placed first, because they're rare and the node's author wrote them on purpose.
  layOut(block) {
    const taken = [];
    const end = Math.min(this.trace.n, (block + 1) * LABEL_BLOCK);
    for (let i = block * LABEL_BLOCK; i < end; i++) this.placeNote(taken, i);
    for (let i = block * LABEL_BLOCK; i < end; i++) this.placeMessage(taken, i);
    return taken;
  }

  // A note may extend over the next node's lifeline.
  placeNote(taken, i) {
    const { trace, axis, gaps } = this;
    const place = (column, texts, note) => {
      const { middle, room } = gaps[Math.min(column, gaps.length - 1)] ?? { middle: 0, room: 0 };
      const slot = { middle, y: axis.yOf(i), room: column < gaps.length ? Math.max(room, NOTE_PX) : room };
      this.tryPlace(taken, slot, (width) => firstThatFits(texts, width), { event: i, end: i, note });
    };
    const rule = trace.look?.rules?.find(({ event }) => event === i);
    if (rule?.words) place(trace.nodes.length - 1, rule.words, "rule");
    const topicNote = trace.look?.notes?.get(i);
    if (topicNote) place(trace.node[i], topicNote, "note");
    else if (trace.kind[i] === KIND.note) place(trace.node[i], [trace.texts[trace.detail[i]] ?? ""], "note");
  }

  // Tries each gap between columns that the message's line crosses, from the receiver's end.
  placeMessage(taken, i) {
    const { trace, gaps } = this;
    const message = [KIND.send, KIND.duplicate].includes(trace.kind[i]) && trace.messageOf.get(trace.number[i]);
    if (!message || message.from === message.to) return;
    const points = this.pathOf(message);
    const [[startX], [endX]] = [points[0], points.at(-1)];
    const [left, right] = [Math.min(startX, endX), Math.max(startX, endX)];
    const crossed = gaps.filter(({ middle }) => middle > left && middle < right);
    if (message.to > message.from) crossed.reverse();
    const textFor = (width) => trace.look?.label?.(message, width) ?? trace.texts[message.name] ?? "";
    for (const { middle, room } of crossed) {
      // Near a lost message's cross, the label moves up so that it doesn't hide it.
      const lift = message.lost && Math.abs(endX - middle) < 40 ? 10 : 1;
      // The label may cover the lifelines that the message passes.
      const widest = Math.max(room, 2 * Math.min(middle - left, right - middle) - 18);
      const slot = { middle, y: yAlong(points, middle) - lift, room: widest };
      if (this.tryPlace(taken, slot, textFor, { event: i, end: message.end })) return;
    }
  }

  // Adds a label to `taken`, unless it would overlap another label or a partition's band. Returns whether it did.
  tryPlace(taken, { middle, y, room }, textFor, details) {
    const widthMax = this.narrow ? Math.max(room, NARROW_LABEL_PX) : room;
    const text = fitting(textFor(widthMax), (widthMax - 2) / TEXT_SLACK);
    if (!text) return false;
    const width = textWidth(text);
    const x = this.narrow ? clamp(middle, this.left + width / 2, this.right - width / 2) : middle;
    const label = { x, y, width, text, ...details };
    const touchesBand = (band) => y > band.top - 8 && y < band.bottom + 8 && Math.abs(x - band.x) < width / 2 + 10;
    if (this.bands.some(touchesBand) || taken.some((other) => overlaps(other, label))) return false;
    taken.push(label);
    return true;
  }
}

// Places the timeline's labels: inside a bar if there's room, and otherwise below it, at the end of a leader line.

import { widthOf } from "../kit/drawing.js";

const PADDING_PX = 10;

/**
 * @typedef {object} Bar
 * @property {string} label
 * @property {string} text the label with the bar's duration
 * @property {number} left in pixels from the start of the track
 * @property {number} width
 *
 * @typedef {{ text: string, x: number }} Callout `x` is where its leader line meets the track
 */

/** @param {string} text */
export const labelWidth = (text) => widthOf(text, 400, 13) + PADDING_PX;

/**
 * Returns the longest text that fits inside a bar, if any does.
 * @param {Bar} bar
 */
export const insideText = ({ text, label, width }) => [text, label].find((option) => labelWidth(option) <= width);

/**
 * Returns how far to indent a bar's text so that it clears a mark at `x`, or 0 if it needn't or can't.
 * @param {number} x
 * @param {Bar} bar
 * @param {string} text
 */
export function indentPast(x, { left, width }, text) {
  const indent = x - left;
  const textPx = labelWidth(text);
  return indent > 0 && indent < textPx && indent + textPx <= width ? indent : 0;
}

/**
 * Returns a callout for each label that fits inside none of its bars. It points at the widest one.
 * @param {Bar[]} bars from all lanes
 * @returns {(Callout & { bar: Bar })[]}
 */
export function calloutsFor(bars) {
  const labels = new Set(bars.map(({ label }) => label).filter(Boolean));
  return [...labels].flatMap((label) => {
    const matching = bars.filter((bar) => bar.label === label);
    const bar = matching.reduce((widest, other) => (other.width > widest.width ? other : widest));
    if (insideText(bar)) return [];
    // One bar's duration would read as the total of them all.
    const isUniform = matching.every(({ text }) => text === bar.text);
    return [{ bar, text: isUniform ? bar.text : label, x: bar.left + bar.width / 2 }];
  });
}

/**
 * Gives each callout a `left` edge and a `row`. Its text starts at the leader line or, near the right edge, ends there.
 * @param {Callout[]} callouts
 * @param {number} trackPx
 */
export function stacked(callouts, trackPx) {
  const sized = callouts.map((callout) => ({ ...callout, width: labelWidth(callout.text) }));
  const starting = sized.filter(({ x, width }) => x + width <= trackPx).sort((a, b) => b.x - a.x);
  const ending = sized.filter((callout) => !starting.includes(callout)).sort((a, b) => a.x - b.x);
  /** @type {(Callout & { left: number, width: number, row: number })[]} */
  const placed = [];
  // In this order, the callouts form a staircase, and a leader line passes beside the text above it.
  for (const callout of [...starting, ...ending]) {
    const { x, width } = callout;
    const left = starting.includes(callout) ? x : Math.max(0, x - width);
    const overlapping = placed.filter((other) => other.left <= left + width && left <= other.left + other.width);
    placed.push({ ...callout, left, row: 1 + Math.max(0, ...overlapping.map(({ row }) => row)) });
  }
  return placed;
}

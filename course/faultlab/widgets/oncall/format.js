// The drill's HTML builder and its number and time formats.

import { elementsWith, mergeableButton as button } from "../kit/dom.js";
import { fill } from "../kit/drawing.js";

export const el = elementsWith("oc");
export { button };
// Tests and the focus handling find a button by this attribute.
export const actionId = (action) => ({ "data-action": action });

export const SCROLLBAR_PX = 16;  // the room to leave beside graphs in a region that may scroll

const twoDigits = (value) => String(value).padStart(2, "0");

export const minutes = (seconds) => `${Math.floor(seconds / 60)}:${twoDigits(seconds % 60)}`;
export const timeOfDay = (seconds) => [seconds / 3600, (seconds / 60) % 60].map(Math.floor).map(twoDigits).join(":");
export const exactTime = (seconds) => `${timeOfDay(seconds)}:${twoDigits(seconds % 60)}`;

export function makeFormats({ language, words }) {
  const threeDigits = new Intl.NumberFormat(language, { maximumSignificantDigits: 3 });
  const oneDecimal = new Intl.NumberFormat(language, { maximumFractionDigits: 1 });
  const inMs = (seconds) => fill(words.ms, { ms: Math.round(1000 * seconds) });
  return {
    count: (value) => threeDigits.format(value),
    share: (value) => `${oneDecimal.format(100 * value)}%`,
    s: (value) => (value && value < 1 ? inMs(value) : fill(words.s, { n: oneDecimal.format(value) })),
  };
}

// The workbench's HTML builder, and a helper for CSS percentages.

import { elementsWith, mergeableButton as button } from "../kit/dom.js";

export const el = elementsWith("wb");
export { button };

export const percent = (fraction) => `${100 * Math.min(Math.max(fraction, 0), 1)}%`;

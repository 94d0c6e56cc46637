// An exercise's ungraded code cells: naive versions, experiments, and panels.

import { errorsIn, isCode, nbgrader, sourceOf } from "./outline.js";

const PREDICTION = /\*\*(Predict|Прогноз)/;
// Captures the names in an unindented `class`, `def`, assignment, or import.
const DEFINITION = /^(?:(?:class|def|async def) +(\w+)|(\w[\w, ]*)(?::[^=\n]+)?=(?!=)|(?:from \S+ )?import (.+))/gm;
const WORKBENCH = /^(?:design_panel\(|oncall_drill\(.*answer=)"(\w+)"/m;
const UUID = /^\w{8}(-\w{4}){3}-\w{12}$/;
const seen = new WeakSet();

const hasTag = (cell, tag) => Boolean(cell.model.getMetadata("tags")?.includes(tag));
const wordsIn = (text) => text.match(/\w+/g) ?? [];
const namesIn = (cell) => [...sourceOf(cell).matchAll(DEFINITION)].flatMap(([, ...names]) => wordsIn(names.join(" ")));

export const isUngraded = (cell) => isCode(cell) && !nbgrader(cell).grade_id;

// A cell that the learner added. JupyterLab gives it a UUID, and the course's own cells have shorter IDs.
export const isScratch = (cell) => isUngraded(cell) && UUID.test(cell.model.id);
export const isDemo = (cell) => isUngraded(cell) && !isScratch(cell);

// The name of the answer that this cell's workbench or drill writes.
export const planName = (cell) => isUngraded(cell) && WORKBENCH.exec(sourceOf(cell))?.[1];

// Definitions that stay out of sight, and run when another cell needs them.
export const isHelper = (cell) => hasTag(cell, "helper");

// Ungraded work that checks itself, and prints a ✓ or a ✗ for each goal.
export const isPractice = (cell) => isUngraded(cell) && hasTag(cell, "practice");

export function isUnsolved(cell) {
  if (!isPractice(cell)) return false;
  // The output is about the code as it was before the last edit.
  if (cell.model.isDirty) return true;
  const printed = cell.model.outputs.toJSON().map(({ ename, text }) => (ename ? "✗" : text)).join("");
  return printed.includes("✗") || !printed.includes("✓");
}

export const hasRunWithoutError = (cell) => Boolean(cell.model.executionCount) && !errorsIn(cell).length;

export const markSeen = (cell) => seen.add(cell);
export const wasSeen = (cell) => seen.has(cell) || Boolean(cell.model.executionCount);
export const wasRead = ({ start, cells }) => wasSeen(start) || cells.filter(isDemo).some(wasSeen);

// The first demo that follows a Predict prompt and hasn't been run or skipped. Later cells would give its result away.
export function pendingDemo(cells) {
  const followsPrediction = (index) => index > 0 && PREDICTION.test(sourceOf(cells[index - 1]));
  return cells.find((cell, index) => isUngraded(cell) && !wasSeen(cell) && followsPrediction(index));
}

// A cell's code without the calls that only display something.
export const definitionsIn = (cell) => sourceOf(cell).replace(/^(demo|\w+_panel|oncall_drill)\(.*\)$/gm, "");

// The cells in `above` that `isRequired` accepts, and those that define a name that they or `cell` use.
export function prerequisites(cell, above, isRequired) {
  const undefinedNames = new Set();
  const needed = [];
  for (const candidate of [cell, ...above.toReversed()]) {
    const names = namesIn(candidate);
    if (candidate !== cell && !isRequired(candidate) && !names.some((name) => undefinedNames.has(name))) continue;
    for (const word of wordsIn(sourceOf(candidate).replace(/#.*/g, ""))) undefinedNames.add(word);
    for (const name of names) undefinedNames.delete(name);
    if (candidate !== cell) needed.unshift(candidate);
  }
  return needed;
}

// An exercise's ungraded code cells: naive versions, experiments, and panels.

import { structureOf } from "./structure.js";
import { errorsIn, isCode, nbgrader, sourceOf, VERDICT_MIME } from "./outline.js";

// Captures the names in an unindented `class`, `def`, assignment, or import.
const DEFINITION = /^(?:(?:class|def|async def) +(\w+)|(\w[\w, ]*)(?::[^=\n]+)?=(?!=)|(?:from \S+ )?import (.+))/gm;
// An unindented call that only displays something, with its continuation lines.
const DISPLAY_CALL = /^(check|demo|replay|\w+_panel|oncall_drill)\(.*(\n[ \t)}\]].*)*/gm;
const seen = new WeakSet();

const hasTag = (cell, tag) => Boolean(cell.model.getMetadata("tags")?.includes(tag));
const wordsIn = (text) => text.match(/\w+/g) ?? [];
const namesIn = (cell) => [...sourceOf(cell).matchAll(DEFINITION)].flatMap(([, ...names]) => wordsIn(names.join(" ")));

export const isUngraded = (cell) => isCode(cell) && !nbgrader(cell).grade_id;

// A cell that the learner added.
export const isScratch = (cell) => isUngraded(cell) && !structureOf(cell).key;
export const isDemo = (cell) => isUngraded(cell) && !isScratch(cell);

// The name of the answer that this cell's workbench or drill writes.
export const planName = (cell) => structureOf(cell).design?.variable ?? structureOf(cell).drill;

// The summary is for editors without the sidebar.
export const isSummary = (cell) => structureOf(cell).role === "summary";

// Definitions that stay out of sight, and run when another cell needs them.
export const isHelper = (cell) => hasTag(cell, "helper");

// Ungraded work that checks itself. It calls `check`, or prints a ✓ or a ✗ for each goal.
export const isPractice = (cell) => isUngraded(cell) && hasTag(cell, "practice");

export function isUnsolved(cell) {
  if (!isPractice(cell)) return false;
  // The output is about the code as it was before the last edit.
  if (cell.model.isDirty) return true;
  const outputs = cell.model.outputs.toJSON();
  const verdicts = outputs.flatMap(({ data }) => data?.[VERDICT_MIME] ?? []);
  if (verdicts.length) return verdicts.some(({ status }) => status !== "right");
  const printed = outputs.map(({ ename, text }) => (ename ? "✗" : text)).join("");
  return printed.includes("✗") || !printed.includes("✓");
}

export const hasRunWithoutError = (cell) => Boolean(cell.model.executionCount) && !errorsIn(cell).length;

export const markSeen = (cell) => seen.add(cell);
export const wasSeen = (cell) => seen.has(cell) || Boolean(cell.model.executionCount);
export const wasRead = ({ start, cells }) => wasSeen(start) || cells.filter(isDemo).some(wasSeen);

// The first demo that has a prediction and hasn't been run or skipped. Later cells would give its result away.
export const pendingDemo = (cells) => cells.find((cell) => structureOf(cell).prediction && !wasSeen(cell));

// A cell's code without the calls that only display something.
export const definitionsIn = (cell) => sourceOf(cell).replace(DISPLAY_CALL, "");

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

// Replace a notebook with the site's current version, and keep the learner's version as a copy.

import { BackupError, mergeFiles } from "./backup.js";
import { forgetGrade, loadGrade, saveGrade } from "./grades.js";
import { forgetChecks } from "./progress.js";
import { withFiles } from "./storage.js";

const CHAPTER = /^course\/(en|ru)\/[\w.-]+\.ipynb$/;
const EXERCISE = /^exercises\/(?:en|ru)\/([\w.-]+)\/\1\.ipynb$/;

export const canStartOver = (path) => CHAPTER.test(path) || EXERCISE.test(path);

export async function fetchOriginal(path) {
  try {
    const response = await fetch(new URL(`../files/${path}`, import.meta.url), { cache: "no-cache" });
    const content = await response.json();
    if (Array.isArray(content.cells)) return content;
  } catch { /* Reported below. */ }
  throw new BackupError("noOriginal");
}

// Resolve to the path of the copy, or to undefined if there were no edits to keep.
export async function startOver(path) {
  const content = await fetchOriginal(path);
  let copy;
  await withFiles((files) => {
    if (!files.has(path)) return [];
    const now = new Date().toISOString();
    const fresh = { ...files.get(path), format: "json", content, last_modified: now };
    const { records, copies } = mergeFiles(files, [fresh], now);
    [copy] = copies;
    // A notebook without edits can still have outputs to clear.
    return copy ? records : [fresh];
  });
  const exercise = EXERCISE.exec(path)?.[1];
  if (exercise) {
    forgetChecks(exercise);
    const grade = loadGrade(path);
    // In this order, the grade fits even if storage is nearly full.
    forgetGrade(path);
    if (copy && grade) saveGrade(copy, grade);
  }
  return copy;
}

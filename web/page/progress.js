// The learner's progress, kept in the site's entries and shared by both languages and by the notebooks.
//
// Each fact has its own entry, so two tabs can't overwrite each other and a restore can merge:
//
//   faultlab/progress/check/EXERCISE/CHECK       the check passed the last time it ran
//   faultlab/progress/read/CHAPTER               the reader reached the end of the chapter
//   faultlab/progress/prediction/CHAPTER/ID      the option that the reader chose
//   faultlab/progress/opened/CHAPTER/ID          the reader uncovered a result without choosing an option
//   faultlab/progress/seen/CHAPTER               the numbers of the sections that the reader has stopped in
//   faultlab/progress/place/CHAPTER              where the reader was in the chapter (place.js)
//   faultlab/progress/drill/…                    the drills played (drills.js)
//   faultlab/progress/last                       where to continue: CHAPTER#SECTION, or an exercise's notebook
//
// Storage may be blocked or full. Progress is then lost, but the page still works.

import "./drills.js";
import { allEntries, readEntry, removeEntry, writeEntry } from "./entries.js";

const PREFIX = "faultlab/progress/";

// The name of the exercise whose folder has this file, if any.
export const exerciseOf = (path) => /^exercises\/(?:en|ru)\/([^/]+)\//.exec(path)?.[1];

export function recall(fact) {
  try { return readEntry(PREFIX + fact); } catch { return null; }
}

// A value of null forgets the fact.
export function remember(fact, value = "1") {
  try {
    if (value === null) removeEntry(PREFIX + fact);
    else writeEntry(PREFIX + fact, value);
  } catch { /* Storage is blocked or full. */ }
}

export function forgetChecks(exercise) {
  for (const name of Object.keys(allEntries())) {
    if (name.startsWith(`${PREFIX}check/${exercise}/`)) removeEntry(name);
  }
}

// `exercise` is the exercise's folder name, and `check` is the ID that its notebook passes to `check()`.
export function recordCheck(exercise, check, passed) {
  remember(`check/${exercise}/${check}`, passed ? "1" : null);
}

// Makes the front page's Continue button lead to this file, if it's an exercise's own notebook and not a copy.
export function recordWorkIn(path) {
  const exercise = exerciseOf(path);
  if (exercise && path.endsWith(`/${exercise}/${exercise}.ipynb`)) remember("last", path);
}

// An exercise's score for the front page, computed as in the results sidebar.

import { ASSESSED_KEY, loadGrade } from "./grades.js";
import { recall } from "./progress.js";

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

// Without a grade, a check whose cell has passed counts in full.
function checkResult(exercise, { id, name }, grade) {
  if (grade) return grade.results[id] ?? { fraction: 0 };
  return recall(`check/${exercise}/${name}`) === null ? { fraction: 0 } : { status: "right", fraction: 1 };
}

function scoreNotebook({ name, checks, written }, grade, file) {
  const assessed = file?.content?.metadata?.[ASSESSED_KEY] ?? {};
  let score = 0;
  let isFinished = true;
  for (const check of checks.filter(({ points }) => points > 0)) {
    const { status, fraction } = checkResult(name, check, grade);
    score += Math.round(fraction * check.points * 100) / 100;
    isFinished &&= ["right", "not checked here"].includes(status);
  }
  for (const { id } of written.filter(({ points }) => points > 0)) {
    if (Array.isArray(assessed[id])) score += sum(assessed[id].map(Number)) || 0;
    else isFinished = false;
  }
  return { score, isFinished };
}

// `exercise` comes from `scoring` in web/front.py, and `files` is a Map of the stored files by path. Each language has
// its own notebook, and the better one counts.
export function scoreOf(exercise, files) {
  const notebooks = exercise.paths.map((path) => ({ grade: loadGrade(path), file: files.get(path) }));
  const graded = notebooks.filter(({ grade }) => grade);
  const scores = (graded.length ? graded : notebooks).map(({ grade, file }) => scoreNotebook(exercise, grade, file));
  return scores.reduce((best, other) => (other.score > best.score ? other : best));
}

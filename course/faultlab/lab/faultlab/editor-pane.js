// Picks the cell that a page pins beside its instructions. exercise.css does the pinning.
//
// The cell keeps its place in the notebook, so the keyboard, search, and Run All still go through the cells in order.

import { isPractice, planName } from "./demos.js";
import { hasStepComment } from "./places.js";

/**
 * The cell that the learner works in on this page, if there is one.
 * @param {Faultlab.Page} page
 * @param {Faultlab.Cell | null} lastAnswer the answer that the learner selected last
 */
export function editorOf({ n, cells, answers, written }, lastAnswer) {
  const workbench = cells.find((cell) => planName(cell) && cell.model.outputs?.length);
  const ownAnswers = answers.filter((cell) => cells.includes(cell) || hasStepComment(cell, n));
  const plans = cells.some(planName) ? answers : [];
  const candidates = [
    workbench,
    answers.find((cell) => cell === lastAnswer),
    ...ownAnswers,
    ...plans,
    ...written.map(({ cell }) => cell),
    ...cells.filter(isPractice),
    ...answers,
  ];
  return candidates.find(Boolean);
}

/**
 * A pinned cell is always in view, so JupyterLab's attempts to scroll to it would only move the instructions.
 * @param {{ widgets: Faultlab.Cell[], scrollToItem(index: number, ...options: unknown[]): Promise<void> }} notebook
 * @param {(cell: Faultlab.Cell) => boolean} isPinned
 */
export function skipScrollingTo(notebook, isPinned) {
  const scrollToItem = notebook.scrollToItem.bind(notebook);
  notebook.scrollToItem = async (index, ...options) => {
    if (!isPinned(notebook.widgets[index])) await scrollToItem(index, ...options);
  };
}

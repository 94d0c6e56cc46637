// Lets the design workbench read and edit the answer cell that defines its plan.

import { isAnswer, sourceOf } from "./outline.js";
import { replaceSource } from "./saving/document.js";

export function linkAnswers(panel) {
  panel.node.addEventListener("faultlab-answer", ({ detail }) => {
    const assignment = new RegExp(`^\\s*${detail.variable}\\b.*[=(]`, "m");
    const isPlan = (cell) => cell.model.type === "code" && assignment.test(sourceOf(cell));
    const [cell, secondMatch] = panel.content.widgets.filter(isPlan);
    // If another cell changes the plan too, the answer cell's text isn't what gets graded.
    if (!cell || !isAnswer(cell) || secondMatch) return;
    Object.assign(detail, { text: sourceOf(cell), write: (text) => replaceSource(cell.model.sharedModel, text) });
  });
}

// Keeps a learner's place in an exercise.

import { recall, remember } from "./preferences.js";
import { jupyter } from "./host.js";
import { isAnswer, sourceOf } from "./outline.js";

const addressOf = (panel) => jupyter.app.serviceManager.serverSettings.baseUrl + panel.context.path;
const textOf = (panel) => panel.content.widgets.map(sourceOf).join("\n");
const storeKey = (panel) => `faultlab-place ${addressOf(panel)}`;
const pageKey = (panel) => `faultlab-page ${addressOf(panel)}`;
const checkedKey = (panel) => `faultlab-checked ${addressOf(panel)}`;

export function watchEdits(panel) {
  let lastText = textOf(panel);
  panel.model.contentChanged.connect(() => {
    if (textOf(panel) === lastText) return;  // only outputs or metadata have changed
    lastText = textOf(panel);
    const cell = panel.content.activeCell;
    if (!cell?.model || !isAnswer(cell)) return;
    remember(storeKey(panel), { id: cell.model.id, line: cell.editor?.getCursorPosition().line });
  }, panel);
}

export function rememberPage(panel, { start }) {
  try {
    localStorage.setItem(pageKey(panel), start.model.id);
  } catch { /* Without storage, the exercise opens at the first unfinished step. */ }
}

export function lastPage(panel, pages) {
  try {
    const id = localStorage.getItem(pageKey(panel));
    return pages.find(({ start }) => start.model.id === id);
  } catch {
    return undefined;
  }
}

export function lastEdit(panel) {
  const { id, line } = recall(storeKey(panel)) ?? {};
  return { cell: panel.content.widgets.find(({ model }) => model.id === id), line };
}

// The IDs of the first cells of the pages on which the learner has asked for a check.
export const checkedPages = (panel) => recall(checkedKey(panel)) ?? [];

export function rememberChecked(panel, { start }) {
  remember(checkedKey(panel), [...new Set([...checkedPages(panel), start.model.id])]);
}

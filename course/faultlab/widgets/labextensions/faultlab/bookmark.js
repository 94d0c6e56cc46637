// Lets a learner leave at any moment: edits are saved promptly if autosave is on, and their place is kept.

import { recall, remember } from "./_preferences.js";
import { jupyter } from "./host.js";
import { isAnswer } from "./outline.js";

const PAUSE_MS = 700;

const addressOf = (panel) => jupyter.app.serviceManager.serverSettings.baseUrl + panel.context.path;
const storeKey = (panel) => `faultlab-place ${addressOf(panel)}`;
const pageKey = (panel) => `faultlab-page ${addressOf(panel)}`;
const checkedKey = (panel) => `faultlab-checked ${addressOf(panel)}`;

const textOf = (context) => context.model.sharedModel.cells.map((cell) => cell.source).join("\n");

// If two saves overlap, JupyterLab takes the first one for someone else's change to the file. Returns a function that
// tells whether a save is under way.
function queueSaves(context) {
  const saveNow = context.save.bind(context);
  let lastSave = Promise.resolve();
  let queuedCount = 0;

  async function save() {
    try {
      const savedText = textOf(context);
      await saveNow();
      // JupyterLab marks the notebook as saved even if it was edited during the request.
      if (!context.isDisposed && textOf(context) !== savedText) context.model.dirty = true;
    } finally {
      queuedCount -= 1;
    }
  }

  context.save = () => {
    queuedCount += 1;
    lastSave = lastSave.then(save, save);
    return lastSave;
  };
  return () => queuedCount > 0;
}

// Saving waits while `isBusy()`, because the grader would otherwise submit a half-typed line.
export function watchEdits(panel, isBusy) {
  const notebookText = () => textOf(panel.context);
  const isSaving = queueSaves(panel.context);
  let lastText = notebookText();
  let timer;

  function save() {
    if (panel.isDisposed) return;
    // A save queued behind another would still be running when the tab looks safe to close.
    if (isBusy() || isSaving()) timer = setTimeout(save, PAUSE_MS);
    else if (jupyter.documents.autosave && panel.model.dirty) panel.context.save().catch(console.warn);
  }

  panel.model.contentChanged.connect(() => {
    clearTimeout(timer);
    timer = setTimeout(save, PAUSE_MS);
    if (notebookText() === lastText) return;  // only outputs or metadata have changed
    lastText = notebookText();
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

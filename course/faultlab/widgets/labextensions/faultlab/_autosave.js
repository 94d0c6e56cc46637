// Saves a notebook soon after each edit, if autosave is on, so that a learner can leave at any moment.

import { jupyter } from "./host.js";

const PAUSE_MS = 700;
// JupyterLab's default tolerance when it compares modification times.
const CLOCK_MARGIN_MS = 500;

/** @param {Faultlab.DocumentContext} context */
export function textOf(context) {
  return context.model.sharedModel.cells.map((cell) => cell.source).join("\n");
}

/**
 * Serializes saves, because JupyterLab reports overlapping ones as a conflict. Returns a function that tells whether a
 * save is in progress.
 *
 * @param {Faultlab.DocumentContext} context
 */
function queueSaves(context) {
  const saveNow = context.save.bind(context);
  const revert = context.revert.bind(context);
  let lastSave = Promise.resolve();
  let queuedCount = 0;
  let textOnDisk = "";

  async function save() {
    try {
      if (context.isDisposed) return;
      textOnDisk = textOf(context);
      await saveNow();
    } finally {
      queuedCount -= 1;
    }
    // JupyterLab marks the notebook as saved even if it was edited during the request. It also has to stay dirty while
    // another save is queued, because closing it during that save shows an error.
    if (!context.isDisposed && (textOf(context) !== textOnDisk || queuedCount > 0)) context.model.dirty = true;
  }

  context.save = () => {
    queuedCount += 1;
    lastSave = lastSave.then(save, save);
    return lastSave;
  };
  // JupyterLab calls this during a save if the learner chooses Revert in the conflict dialog.
  context.revert = async () => {
    await revert();
    textOnDisk = textOf(context);
  };
  return () => queuedCount > 0;
}

/**
 * Whether a save would open JupyterLab's dialog about a conflict.
 *
 * @param {Faultlab.DocumentContext} context
 */
async function hasChangedOnDisk(context) {
  const { contents } = Reflect.get(jupyter, "app").serviceManager;
  const known = context.contentsModel;
  /** @type {Faultlab.FileVersion} */
  let current;
  try {
    current = await contents.get(context.path, { content: false, hash: true });
  } catch {
    return false; // the save recreates the file or reports the error
  }
  if (known.hash && current.hash) return known.hash !== current.hash;
  return Date.parse(current.last_modified) - Date.parse(known.last_modified) > CLOCK_MARGIN_MS;
}

/**
 * @param {Faultlab.NotebookPanel} panel
 * @param {(label: string) => string} say
 * @param {() => boolean} isBusy Saving waits while this holds, so that the grader doesn't submit a half-typed line.
 */
export function autosave(panel, say, isBusy = () => false) {
  const { context } = panel;
  const Notification = Reflect.get(jupyter, "Notification");
  const isSaving = queueSaves(context);
  const mustWait = () => isBusy() || isSaving();
  /** @type {ReturnType<typeof setTimeout>} */
  let timer;
  let noticeId = "";

  function showNotice() {
    // An update brings back a notice that the learner has closed, and returns false if there's none.
    if (Notification.update({ id: noticeId })) return;
    noticeId = Notification.warning(say("changedOnDisk"), { autoClose: false });
  }

  function hideNotice() {
    if (noticeId) Notification.dismiss(noticeId);
  }

  function saveAfterPause() {
    clearTimeout(timer);
    timer = setTimeout(() => save().catch(console.warn), PAUSE_MS);
  }

  async function save() {
    if (panel.isDisposed || !Reflect.get(jupyter, "documents").autosave || !context.model.dirty) return;
    const lastSavedAt = context.contentsModel.last_modified;
    const hasConflict = !mustWait() && (await hasChangedOnDisk(context));
    if (panel.isDisposed) return;
    if (mustWait() || context.contentsModel.last_modified !== lastSavedAt) {
      saveAfterPause();
    } else if (hasConflict) {
      // The dialog would take the focus, and the next space that the learner types would press its Overwrite button.
      showNotice();
    } else {
      await context.save();
    }
  }

  context.model.contentChanged.connect(saveAfterPause, panel);
  context.fileChanged.connect(hideNotice, panel);
  panel.disposed.connect(hideNotice);
}

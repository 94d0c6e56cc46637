// Holds a notebook back while updates.js prepares it, however it's opened, so that no one types in an old version.

import { bringUpToDate } from "../../../assets/updates.js";
import { hideNotice, showNotice } from "../../faultlab/notices.js";
import { allDrafts } from "../../faultlab/saving/drafts.js";
import { settings, words } from "./settings.js";

/** @typedef {{ path: string, initialize(isNew: boolean): Promise<void> }} Context */

/** @param {string} path */
async function update(path) {
  const notice = {};
  const skipping = new AbortController();
  const { signal } = skipping;
  // A download can stall forever.
  const skipped = new Promise((resolve) => signal.addEventListener("abort", resolve));
  let failure = "";
  /** @param {boolean} isMove */
  const onStart = (isMove) => {
    failure = isMove ? words.moveFailed : words.updateFailed;
    showNotice(notice, isMove ? words.moving : words.updating, { [words.skip]: () => skipping.abort() });
  };
  const hasDraft = async () => (await allDrafts()).some((draft) => draft.path === path);
  try {
    await Promise.race([bringUpToDate(path, { editions: settings.editions, hasDraft, onStart, signal }), skipped]);
    hideNotice(notice);
  } catch (error) {
    console.warn(error);
    if (failure) showNotice(notice, failure, { [words.close]: () => hideNotice(notice) });
  }
}

/**
 * JupyterLab calls `initialize`, which reads the file, just after it has created the document's first view.
 * @param {Context} context
 */
export function updateBeforeOpening(context) {
  const initialize = context.initialize.bind(context);
  context.initialize = async (isNew) => {
    if (context.path.endsWith(".ipynb")) await update(context.path);
    return initialize(isNew);
  };
}

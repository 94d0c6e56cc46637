// JupyterLab opens the URL's document only once it has saved its workspace, which is seconds after the layout appears.
// By then the learner may be in another tab or typing an answer, and opening the document would take them away.

import { jupyter, requestedPath } from "./host.js";

/**
 * Shows the URL's document along with the layout, and keeps JupyterLab from showing it again.
 * @param {() => unknown} show returns the document's tab, or nothing to leave the document to JupyterLab
 */
export function showRequestedEarly(show) {
  const { app, documents } = /** @type {Faultlab.Lab} */ (jupyter);
  /** @type {unknown} */
  let tab;
  let isOpeningUrl = false;
  app.restored.then(() => {
    tab = show();
  });
  // The learner may also open that document, but never with this argument.
  app.commands.commandExecuted.connect((_commands, { id, args }) => {
    if (id === "filebrowser:open-path" && args.dontShowBrowser && args.path === requestedPath) isOpeningUrl = true;
  });
  const openOrReveal = documents.openOrReveal.bind(documents);
  documents.openOrReveal = (path, ...args) => {
    if (!isOpeningUrl || path !== requestedPath) return openOrReveal(path, ...args);
    isOpeningUrl = false;
    return tab ?? openOrReveal(path, ...args);
  };
}

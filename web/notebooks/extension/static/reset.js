// The "Start over" button's dialog.

import { startOver } from "../../../assets/start-over.js";
import { hideNotice, showNotice } from "../../faultlab/notices.js";
import { words } from "./settings.js";

export async function offerStartOver(context, Dialog) {
  const buttons = [Dialog.cancelButton({ label: words.cancel }), Dialog.warnButton({ label: words.startOver })];
  const { button } = await new Dialog({ title: words.startOverTitle, body: words.startOverBody, buttons }).launch();
  if (!button.accept) return;
  hideNotice(context);
  try {
    // The copy is made from storage, so it needs the latest edits.
    await context.save();
  } catch {
    return;  // Autosave has already reported the error and offered a download.
  }
  try {
    await startOver(context.path);
  } catch (error) {
    console.warn(error);
    showNotice(context, words.startOverFailed, { [words.close]: () => hideNotice(context) });
    return;
  }
  await context.revert();
  // The results sidebar listens for this.
  dispatchEvent(new Event("faultlab-reset"));
  // Otherwise, checks would still pass on the classes that the old version defined.
  await context.sessionContext.restartKernel();
}

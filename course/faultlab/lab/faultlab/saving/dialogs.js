// A dialog takes the focus, so it swallows the words being typed, and a space presses its default button. One that the
// learner didn't just ask for, such as the news that a kernel has died, waits behind a notice instead.

import { jupyter } from "../host.js";
import { hideNotice, noticeTranslator, showNotice } from "../notices.js";

/** @import { Dialog } from "./jupyter.js" */

const EDITOR = ".cm-content, textarea, input";
// A command can leave the cursor in an editor. A dialog that comes later than this finds the learner ready to type.
const PROMPT_MS = 1000;

/** @type {number | null} when the learner last clicked or pressed a shortcut, unless they've typed or scrolled since */
let commandTime = null;

/** @param {Event} event */
function recordInput(event) {
  const isInEditor = event.target instanceof Element && event.target.closest(EDITOR);
  const isShortcut = event instanceof KeyboardEvent && (event.ctrlKey || event.metaKey || event.altKey);
  const isCommand = event.type !== "wheel" && (!isInEditor || isShortcut);
  commandTime = isCommand ? performance.now() : null;
}

function isRequested() {
  if (commandTime === null) return false;
  return !document.activeElement?.closest(EDITOR) || performance.now() - commandTime < PROMPT_MS;
}

/**
 * Resolves to whether the learner wants to see the dialog.
 * @param {Dialog} dialog
 */
async function announce(dialog) {
  const say = await noticeTranslator();
  const title = dialog.node.querySelector(".jp-Dialog-header")?.getAttribute("data-title") ?? "";
  const isWanted = await new Promise((resolve) => {
    showNotice(dialog, title, { [say("details")]: () => resolve(true), [say("close")]: () => resolve(false) });
  });
  hideNotice(dialog);
  return isWanted;
}

export function holdUnrequestedDialogs() {
  commandTime = performance.now(); // opening the page counts, because JupyterLab may have a question about it
  for (const type of ["pointerdown", "keydown", "beforeinput", "wheel"]) {
    addEventListener(type, recordInput, { capture: true, passive: true });
  }
  const { prototype, defaultRenderer } = Reflect.get(jupyter, "Dialog");
  const { launch } = prototype;
  const createHeader = defaultRenderer.createHeader.bind(defaultRenderer);
  // A header is empty until its dialog is shown.
  defaultRenderer.createHeader = (/** @type {unknown} */ title, /** @type {unknown[]} */ ...options) => {
    const header = createHeader(title, ...options);
    if (typeof title === "string") header.node.dataset.title = title;
    return header;
  };
  /** @this {Dialog} */
  prototype.launch = async function () {
    const isWanted = isRequested() || (await announce(this).catch(() => true));
    const result = launch.call(this);
    if (!isWanted) this.reject();
    return result;
  };
}

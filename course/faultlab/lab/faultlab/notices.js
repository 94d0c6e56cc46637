// Messages at the bottom of the window that stay until their cause is gone, and never take the focus from the editor.

import { h, tool } from "./dom.js";
import { config, jupyter, translator } from "./host.js";

/** @type {Map<object, HTMLElement>} */
const notices = new Map();
const area = document.body.appendChild(h("div.fx", { id: "fl-notices" }));

// Notices are in the language of the notebook in front.
export function noticeTranslator() {
  const model = Reflect.get(jupyter, "app").shell.currentWidget?.context?.model;
  const language = model?.getMetadata?.("faultlab")?.language;
  return translator(["en", "ru"].includes(language) ? language : config.language);
}

/**
 * Each owner has at most one notice. `actions` maps a button's label to its handler.
 * @type {(owner: object, text: string, actions: Record<string, () => unknown>) => void}
 */
export function showNotice(owner, text, actions) {
  if (notices.get(owner)?.firstChild.textContent === text) return;
  hideNotice(owner);
  const buttons = Object.entries(actions).map(([label, onclick]) => tool(label, onclick));
  notices.set(owner, area.appendChild(h("div", { role: "alert" }, h("p", {}, text), buttons)));
}

/** @param {object} owner */
export function hideNotice(owner) {
  notices.get(owner)?.remove();
  notices.delete(owner);
}

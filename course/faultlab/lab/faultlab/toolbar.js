// A toolbar has one tab stop, and the arrow keys move it. JupyterLab counts the buttons that base.css hides, so the stop
// could be on one of them, and then the keyboard couldn't reach the toolbar at all.

/**
 * The parts of `jp-toolbar` that manage the tab stop.
 * @typedef {object} Toolbar
 * @property {HTMLElement[]} focusableElements
 * @property {number} activeIndex
 * @property {() => void} [reduceFocusableElements] finds the buttons again
 * @property {() => void} setFocusableElements moves the tab stop to `activeIndex`
 */

/** @param {() => Toolbar | undefined} currentToolbar */
export function skipHiddenButtons(currentToolbar) {
  const onKey = (/** @type {KeyboardEvent} */ { key }) => {
    const toolbar = key === "Tab" ? currentToolbar() : undefined;
    if (!toolbar?.reduceFocusableElements) return;
    toolbar.reduceFocusableElements();
    const active = toolbar.focusableElements[toolbar.activeIndex];
    toolbar.focusableElements = toolbar.focusableElements.filter(({ offsetParent }) => offsetParent);
    toolbar.activeIndex = Math.max(0, toolbar.focusableElements.indexOf(active));
    toolbar.setFocusableElements();
  };
  document.addEventListener("keydown", onKey, true);
}

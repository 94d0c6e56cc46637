// Brings back the predictions that the reader made in a chapter's panels, and the explanations that they opened.

/**
 * @param {Faultlab.NotebookPanel} panel
 * @param {import("./reading.js").Reading} reading
 */
export function keepPredictions({ content: notebook, disposed }, reading) {
  /** @param {EventTarget} target */
  const cellOf = (target) => notebook.widgets.find(({ node }) => node.contains(/** @type {Node} */ (target)));

  notebook.node.addEventListener("faultlab-prediction", (event) => {
    const { target, detail } = /** @type {CustomEvent<Faultlab.PanelPrediction>} */ (event);
    const cell = cellOf(target);
    if (!cell) return;
    const others = reading.get(cell, "predictions")?.filter(({ preset }) => preset !== detail.preset) ?? [];
    reading.set(cell, "predictions", [...others, detail]);
  });

  /** @param {Event} event */
  const onToggle = ({ target }) => {
    const details = /** @type {HTMLDetailsElement} */ (target);
    if (details.matches(".fl-explanation")) reading.set(cellOf(details), "isUncovered", details.open);
  };
  notebook.node.addEventListener("toggle", onToggle, { capture: true });

  /** @param {Element} node */
  const bringBack = (node) => {
    const cell = cellOf(node);
    if (!cell) return;
    const detail = reading.get(cell, "predictions");
    if (detail) node.dispatchEvent(new CustomEvent("faultlab-recall", { detail }));
    if (node instanceof HTMLDetailsElement && reading.get(cell, "isUncovered")) node.open = true;
  };

  // Panels and text appear as their cells run or render.
  const seen = new WeakSet();
  const visitNew = () => {
    for (const node of notebook.node.querySelectorAll(".fl-panel, .fl-explanation")) {
      if (!seen.has(node)) bringBack(node);
      seen.add(node);
    }
  };
  /** @param {MutationRecord} record */
  const isInsidePanel = ({ target }) => /** @type {Element} */ (target).closest(".fl-panel");
  const observer = new MutationObserver((records) => records.every(isInsidePanel) || visitNew());
  observer.observe(notebook.node, { childList: true, subtree: true });
  disposed.connect(() => observer.disconnect());
  visitNew();
}

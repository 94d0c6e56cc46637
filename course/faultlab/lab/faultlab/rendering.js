// Controls when JupyterLab puts an exercise's cells in the page.
//
// The step view hides a cell by giving it no height. In the "full" windowing mode, JupyterLab would remember that
// height and leave the cell out of the page when its step comes up. The other modes add every cell, but from the top
// and only when the browser is idle, so a late step would take a long time to appear.

// Keeps this notebook out of the "full" mode, even if the settings change. Returns a function that undoes this.
// Call it before the notebook has cells, because JupyterLab doesn't restore cells it has already removed.
export function avoidFullWindowing(notebook) {
  const prototype = Object.getPrototypeOf(notebook);
  let requested;
  Object.defineProperty(notebook, "notebookConfig", {
    configurable: true,
    get: () => Reflect.get(prototype, "notebookConfig", notebook),
    set(config) {
      requested = config;
      const allowed = config.windowingMode === "full" ? { ...config, windowingMode: "defer" } : config;
      Reflect.set(prototype, "notebookConfig", allowed, notebook);
    },
  });
  requested = notebook.notebookConfig;
  if (requested.windowingMode === "full") notebook.notebookConfig = requested;
  return () => {
    delete notebook.notebookConfig;
    if (requested.windowingMode === "full") notebook.notebookConfig = requested;
  };
}

// Adds these cells to the page ahead of their turn.
export function renderNow(notebook, cells) {
  if (!notebook.isVisible) return;
  const { layout, widgets } = notebook;
  for (const cell of cells.filter((candidate) => candidate.isPlaceholder())) {
    const index = widgets.indexOf(cell);
    // The layout orders the page by this attribute.
    cell.dataset.windowedListIndex = String(index);
    const renderedAbove = layout.widgets.filter((other) => widgets.indexOf(other) < index);
    layout.insertWidget(renderedAbove.length, cell);
  }
}

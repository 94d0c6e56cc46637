// Keeps the reader's place in a chapter, across reloads and languages.

import { recall, remember } from "./preferences.js";
import { renderNow } from "./rendering.js";
import { jupyter } from "./host.js";

const CELLS_PER_SCREEN = 5;
const INPUT_EVENTS = ["wheel", "pointerdown", "keydown"];

/** @type {WeakMap<Faultlab.Notebook, { release(): void, cell: Faultlab.ShownCell, fraction: number }>} */
const holds = new WeakMap();

/**
 * Scrolls to a cell. Cells get their real heights gradually, so this keeps it there until the reader takes over.
 * @param {Faultlab.Notebook} notebook
 * @param {Faultlab.ShownCell} cell
 * @param {number} fraction how much of the cell is above the window
 * @param {string} [headingId] a heading in the cell to scroll to instead
 */
export function scrollAndHold(notebook, cell, fraction, headingId) {
  const { outerNode, viewportNode } = notebook;
  holds.get(notebook)?.release();
  const hold = new AbortController();
  holds.set(notebook, { release: () => hold.abort(), cell, fraction });
  if (cell.isHidden) /** @type {Faultlab.Lab} */ (jupyter).NotebookActions.expandParent(cell, notebook);
  // A busy browser takes many seconds to get to a late cell, and it can't be scrolled to until then.
  const index = notebook.widgets.indexOf(cell);
  const isDeferred = notebook.notebookConfig.windowingMode !== "full";
  if (isDeferred) renderNow(notebook, notebook.widgets.slice(index, index + CELLS_PER_SCREEN));
  // JupyterLab scrolls to the active cell whenever it focuses the notebook.
  notebook.activeCellIndex = index;

  /** @type {{ top: number, height: number } | null} */
  let last = null;
  const align = () => {
    const id = headingId && CSS.escape(headingId);
    const heading = id ? cell.node.querySelector(`[id="${id}"], [data-jupyter-id="${id}"]`) : null;
    heading?.closest("details")?.setAttribute("open", "");
    const { top, height } = (heading ?? cell.node).getBoundingClientRect();
    if (!height) return;
    outerNode.scrollTop += top + fraction * height - outerNode.getBoundingClientRect().top;
    last = { top: outerNode.scrollTop, height: outerNode.scrollHeight };
  };
  // A screen reader or a link can scroll without any input event, and further than a change of layout explains.
  const onScroll = () => {
    if (!last || !notebook.isVisible) return;
    const explainedPx = Math.abs(outerNode.scrollHeight - last.height) + outerNode.clientHeight;
    if (Math.abs(outerNode.scrollTop - last.top) > explainedPx) hold.abort();
  };
  const observer = new ResizeObserver(align);
  observer.observe(viewportNode);
  const { signal } = hold;
  signal.addEventListener("abort", () => {
    observer.disconnect();
    holds.delete(notebook);
  });
  outerNode.addEventListener("scroll", onScroll, { signal, capture: true });
  const onInput = () => notebook.isVisible && hold.abort();
  for (const type of INPUT_EVENTS) addEventListener(type, onInput, { signal, capture: true });
}

export class Place {
  /**
   * @param {Faultlab.NotebookPanel} panel
   * @param {import("./reading.js").Reading} reading
   */
  constructor(panel, reading) {
    this.notebook = panel.content;
    this.reading = reading;
    this.storageKey = `${reading.storageKey} place`;
    this.notebook.outerNode.addEventListener("scroll", () => this.#save());
    panel.disposed.connect(() => holds.get(this.notebook)?.release());
    // The reader may have moved on in the other language's tab.
    /** @type {Faultlab.Lab} */ (jupyter).app.shell.currentChanged.connect((_shell, { newValue }) => {
      if (newValue === panel && recall(this.storageKey)?.language !== reading.language) this.restore();
    }, panel);
    // A link to a section comes first.
    if (!holds.has(this.notebook) && !this.notebook.outerNode.scrollTop) this.restore();
  }

  restore() {
    const { key, fraction } = recall(this.storageKey) ?? {};
    const cell = this.notebook.widgets.find((other) => this.reading.keyOf(other) === key);
    if (cell) scrollAndHold(this.notebook, cell, fraction);
  }

  #save() {
    const { notebook, reading } = this;
    if (!notebook.isVisible) return;
    // While the cells load, the window may not have reached the place that it's held to.
    const { cell, fraction } = holds.get(notebook) ?? this.#topOfWindow();
    if (cell) remember(this.storageKey, { key: reading.keyOf(cell), fraction, language: reading.language });
  }

  #topOfWindow() {
    const { outerNode, widgets } = this.notebook;
    const windowTop = outerNode.getBoundingClientRect().top;
    const cell = widgets.find(({ node }) => node.getBoundingClientRect().bottom > windowTop + 1);
    const box = cell?.node.getBoundingClientRect();
    return { cell, fraction: box && (windowTop - box.top) / box.height };
  }
}

// Tracks which of a notebook's cells have run in its current kernel, so that a learner doesn't have to.

import { jupyter } from "./host.js";
import { isCode, sourceOf } from "./outline.js";

// JupyterLab doesn't let an error in a cell with this tag abort the cells that are queued behind it.
const KEEP_GOING = { tags: ["raises-exception"] };

export class Runner {
  #executedSources = new WeakMap();

  // `onChange(cell)` is called when JupyterLab, rather than `run`, queues a cell, and `onChange()` on a kernel restart.
  constructor(panel, onChange) {
    this.panel = panel;
    const { sessionContext } = panel;
    const forget = () => {
      this.#executedSources = new WeakMap();
      onChange();
    };
    sessionContext.kernelChanged.connect((_session, { oldValue }) => oldValue && forget(), panel);
    sessionContext.statusChanged.connect((_session, status) => status.endsWith("restarting") && forget(), panel);
    jupyter.NotebookActions.executionScheduled.connect((_actions, { notebook, cell }) => {
      if (notebook !== panel.content) return;
      this.markAsRun(cell);
      onChange(cell);
    }, panel);
  }

  get cells() { return this.panel.content.widgets.filter((cell) => isCode(cell) && sourceOf(cell).trim()); }
  above(cell) { return this.cells.slice(0, Math.max(this.cells.indexOf(cell), 0)); }

  hasRun(cell) { return this.#executedSources.has(cell); }
  isCurrent(cell) { return this.#executedSources.get(cell) === sourceOf(cell); }
  markAsRun(cell) { this.#executedSources.set(cell, sourceOf(cell)); }

  async connect() {
    const { sessionContext } = this.panel;
    await sessionContext.ready;
    if (!sessionContext.session?.kernel) await sessionContext.startKernel();
    await sessionContext.session.kernel.info;
    return sessionContext.session.kernel;
  }

  request(code) {
    const kernel = this.panel.sessionContext.session?.kernel;
    return kernel?.requestExecute({ code, store_history: false, stop_on_error: false });
  }

  // Runs `code` in place of a cell, whose output would answer a prediction that the learner hasn't made.
  runQuietly(cell, code) {
    if (this.request(code)) this.markAsRun(cell);
  }

  // Queues the cells immediately. Unlike JupyterLab's commands, this doesn't move the selection or scroll.
  run(cells, { stopOnError = true } = {}) {
    const metadata = stopOnError ? {} : KEEP_GOING;
    return Promise.all(cells.map(async (cell) => {
      this.markAsRun(cell);
      const reply = await jupyter.CodeCell.execute(cell, this.panel.sessionContext, metadata).catch(console.warn);
      if (reply?.content.status === "aborted") this.#executedSources.delete(cell);
      return reply;
    }));
  }
}

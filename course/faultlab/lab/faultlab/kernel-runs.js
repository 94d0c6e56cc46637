// What a chapter's kernel says it has run, in this tab, in another, or before a reload. See autograder/lab/cell_runs.py.

const MIME = "application/vnd.faultlab.runs+json";
// This leaves no name behind in the reader's namespace.
const ANNOUNCE = '__import__("importlib").import_module("autograder.lab.cell_runs").announce_runs()';

/**
 * @typedef {object} Run
 * @property {string} id The cell's.
 * @property {string} source
 * @property {number} count
 * @property {number} changedAt The count of the first run with this code and these inputs.
 * @property {boolean} failed
 * @property {Record<string, string[]>} inputs For each name that it read, the cells that had set that value.
 * @property {string[]} defines
 * @property {unknown[]} outputs
 * @property {string[]} [overwritten] The names that another cell has assigned since.
 */

export class KernelRuns {
  /** @type {Map<string, Run>} */
  #runs = new Map();
  /** @type {Promise<void> | null} */
  #loading = null;
  isLoaded = false;

  /**
   * @param {Faultlab.NotebookPanel} panel
   * @param {(runs: Run[]) => void} onRuns
   */
  constructor(panel, onRuns) {
    this.panel = panel;
    panel.sessionContext.iopubMessage.connect((_session, { content }) => {
      /** @type {{ runs: Run[], overwritten: Record<string, string[]> }} */
      const news = content.data?.[MIME];
      if (!news) return;
      for (const run of news.runs) this.#runs.set(run.id, run);
      for (const run of this.#runs.values()) {
        run.overwritten = news.overwritten[run.id];
        // Every run has an entry, unless another tab has restarted the kernel.
        if (!run.overwritten) this.#runs.delete(run.id);
      }
      onRuns(news.runs);
    }, panel);
  }

  /** @param {string} cellId */
  get(cellId) {
    return this.#runs.get(cellId);
  }

  // Queues its request immediately, so the kernel records any cell that's queued next.
  load() {
    const kernel = this.panel.sessionContext.session?.kernel;
    if (!kernel || this.#loading) return this.#loading;
    const { done } = kernel.requestExecute({ code: ANNOUNCE, silent: true, stop_on_error: false });
    const loading = done.then(({ content }) => content.status !== "aborted").catch(() => false);
    const current = loading.then((hasAnswered) => {
      if (this.#loading !== current) return;
      this.isLoaded = hasAnswered;
      if (!hasAnswered) this.#loading = null;
    });
    this.#loading = current;
    return current;
  }

  // For a new kernel.
  forget() {
    this.#runs.clear();
    this.#loading = null;
    this.isLoaded = false;
  }
}

// Schedules a page's jobs on Python, which runs in worker.js.
//
// 1. Jobs run one at a time. Those that the reader is waiting for, a cell run or a panel request, come first.
// 2. A cell and its panels depend on the cells above it. Each runs once, and again after code that it uses has changed.
// 3. When idle, cells run in order in the background, so that panels respond right away. That stops at a slow cell
//    until it's needed. A slow cell that's "independent" (it defines nothing that's used below) is skipped instead.
// 4. A figure is already on the page, and redrawing it downloads matplotlib, so it runs only when the reader runs one.
// 5. Only terminating the worker stops a job. Its replacement reruns the cells, except those that hung or crashed.

const LONG_JOB_MS = 3000;  // how long a job runs before the page shows "Running…" and a Stop button

const failure = (error) => ({ shown: [], changes: [], error });

export class Python {
  // `cells` are the Cell objects from cells.js, in page order. `onState(state, reason)` is called with "off",
  // "starting", "ready", "working", "failed", or "absent" (the site was built without Python).
  constructor(cells, words, onState) {
    Object.assign(this, { cells, words, onState, worker: null, job: null });
    this.viewRequests = new Map();  // queued { cell, panel, params, resolve }, by panel name
    this.runRequests = new Map();  // the `resolve` function of each queued run, by cell
    this.models = new Map();  // the panels' models, by panel name
    this.setState("off");
  }

  get ready() { return this.state === "ready" || this.state === "working"; }

  // Why Python can't run anything, or undefined if it can.
  get unavailable() { return this.words.unavailable[this.state]; }

  setState(state, reason = "") {
    this.state = state;
    this.onState(state, reason);
  }

  start() {
    if (this.worker) return;
    this.setState("starting");
    try {
      this.worker = new Worker(new URL("worker.js", import.meta.url), { type: "module" });
    } catch (error) {
      return this.fail(error.message);
    }
    this.worker.onmessage = ({ data }) => this.receive(data);
    this.worker.onerror = (event) => this.receive({ failed: event.message || "worker.js" });
  }

  receive({ ready, failed, absent, status, answer }) {
    if (status !== undefined) return this.job?.cell?.showStatus(status);
    if (failed && this.job) return this.restart(this.words.crashed);
    if (failed) return this.fail(failed, absent ? "absent" : "failed");
    if (ready) this.setState("ready");
    else this.finishJob(JSON.parse(answer));
    this.startNextJob();
  }

  // The interface that `makeModel` in recorded.js uses to compute one panel's views.
  backendFor(cell, panel) {
    const python = this;
    return { get ready() { return python.ready; }, ask: (params) => python.ask(cell, panel, params) };
  }

  // Resolve to a panel's view for these settings. This supersedes any queued request from the same panel.
  ask(cell, panel, params) {
    if (this.unavailable) return Promise.resolve(failure(this.unavailable));
    return new Promise((resolve) => {
      this.viewRequests.set(panel, { cell, panel, params, resolve });
      this.start();
      this.startNextJob();
    });
  }

  // Resolve to a cell's outputs, its error, and the changes that it made to other panels.
  run(cell) {
    if (this.unavailable) return Promise.resolve(failure(this.unavailable));
    return new Promise((resolve) => {
      // Register first. Otherwise, an idle worker would take the cell as a background job, which reports nothing.
      this.runRequests.set(cell, resolve);
      this.invalidate(cell);
    });
  }

  // Make a cell run again. `cell.done` means that the current worker has run it, or must skip it (rule 5).
  invalidate(cell) {
    Object.assign(cell, { done: false, error: null });
    this.startNextJob();
  }

  stop(cell = this.job?.cell) {
    const error = this.words.stopped;
    // A cell can be both queued and running if the reader ran it during its background run.
    const isRunning = this.job && this.job.cell === cell;
    if (this.runRequests.has(cell)) {
      this.runRequests.get(cell)(failure(error));
      this.runRequests.delete(cell);
      // Cells below may need this one, so skip it only if the reader's edit could be what they're stopping.
      if (cell.changed) Object.assign(cell, { done: true, error });
    }
    if (isRunning) this.restart(error);
  }

  restart(error) {
    this.worker.terminate();
    this.worker = null;
    this.finishJob(failure(error));
    // The new worker has to run every cell again, except those that hung or crashed an earlier one.
    for (const cell of this.cells) cell.done = this.isFatal(cell);
    this.start();
  }

  isFatal(cell) { return [this.words.stopped, this.words.crashed].includes(cell.error); }

  fail(reason, state = "failed") {
    this.worker?.terminate();
    this.setState(state, String(reason).split("\n")[0]);
    const reply = failure(this.unavailable);
    this.finishJob(reply);
    for (const { resolve } of this.viewRequests.values()) resolve(reply);
    for (const resolve of this.runRequests.values()) resolve(reply);
    this.viewRequests.clear();
    this.runRequests.clear();
  }

  // Start the next job, by rules 1 to 4.
  startNextJob() {
    if (this.job || !this.ready) return;
    const requests = [...this.viewRequests.values()];
    const answerable = requests.find(({ cell }) => cell.done);
    if (answerable) return this.computeView(answerable);
    const [firstQueued] = this.runRequests.keys();
    const awaited = firstQueued ?? requests[0]?.cell;  // the cell that the reader is waiting for, if any
    const isNeeded = (cell) => (cell.figure ? awaited?.figure : firstQueued || !cell.independent);
    const next = this.cells.find((cell) => !cell.done && (cell === awaited || isNeeded(cell)));
    if (next && (awaited || !next.slow)) this.execute(next);
  }

  execute(cell) {
    const resolve = this.runRequests.get(cell);
    this.runRequests.delete(cell);
    const { number, source } = cell;
    this.post({ run: number, source, wantsOutput: Boolean(resolve) }, cell, (reply) => {
      // If the reader ran or reverted the cell in the meantime, it still has to run again.
      const isCurrent = cell.source === source && !this.runRequests.has(cell);
      if (isCurrent) Object.assign(cell, { done: true, error: reply.error });
      if (source !== cell.executed) for (const other of cell.dependents) other.done = this.isFatal(other);
      cell.executed = source;
      resolve?.(reply);
    });
  }

  computeView({ cell, panel, params, resolve }) {
    this.viewRequests.delete(panel);
    // A cell that failed has no panel.
    const onReply = (view) => resolve(view ?? { error: cell.error ?? this.words.gone });
    this.post({ ask: panel, params: JSON.stringify(params) }, null, onReply);
  }

  post(message, cell, onReply) {
    // A long background job isn't reported until the reader is waiting on it.
    const reportIfAwaited = () => {
      const hasQueue = this.viewRequests.size > 0 || this.runRequests.size > 0;
      if (message.wantsOutput || message.ask || hasQueue) this.setState("working");
      else this.job.timer = setTimeout(reportIfAwaited, LONG_JOB_MS);
    };
    this.job = { cell, onReply, timer: setTimeout(reportIfAwaited, LONG_JOB_MS) };
    this.worker.postMessage(message);
  }

  finishJob(reply) {
    const { job } = this;
    this.job = null;
    clearTimeout(job?.timer);
    if (this.state === "working") this.setState("ready");
    job?.onReply(reply);
  }
}

// The reader's Python, which runs in worker.js, and the order in which it does things.
//
// 1. It does one thing at a time. What the reader waits for comes first: a cell that was run, a panel that was touched.
// 2. A cell, and a panel of it, needs the cells above it. Each of them runs once.
// 3. While nobody waits, the cells run in their order, so that panels answer at once. One that takes long is left until it is
//    needed, and so is all below it; one that is "apart", because nothing below uses what it makes, does not even hold that up.
// 4. A figure is already on the page, and redrawing it means downloading matplotlib, so it runs only when the reader runs one.
// 5. What does not end is ended from here: the worker is thrown away, and the next one begins anew, without that cell.

const LONG_MS = 3000;

const failure = (error) => ({ shown: [], changes: [], error });

export class Python {
  // `cells`: { number, source, slow, apart, figure }, in their order. `told(state)` hears of "off", "starting", "ready", "working",
  // "failed", and "absent" (the site was built without Python).
  constructor(cells, words, told) {
    Object.assign(this, { cells, words, told, worker: null, job: null });
    this.asks = new Map();
    this.runs = new Map();
    this.models = new Map();  // of the panels on the page, by the names that Python has for them
    this.say("off");
  }

  get ready() { return this.state === "ready" || this.state === "working"; }

  // Why Python can't run anything, or undefined if it can.
  get unavailable() { return this.words.unavailable[this.state]; }

  say(state, reason = "") {
    this.state = state;
    this.told(state, reason);
  }

  start() {
    if (this.worker) return;
    this.say("starting");
    try {
      this.worker = new Worker(new URL("worker.js", import.meta.url), { type: "module" });
    } catch (error) {
      this.fail(error.message);
      return;
    }
    this.worker.onmessage = ({ data }) => this.receive(data);
    this.worker.onerror = (event) => this.receive({ failed: event.message || "worker.js" });
  }

  receive({ ready, failed, absent, answer }) {
    if (failed && this.job) return this.restart(this.words.crashed);
    if (failed) return this.fail(failed, absent ? "absent" : "failed");
    if (ready) this.say("ready");
    else this.finish(JSON.parse(answer));
    this.next();
  }

  // ---- what the page asks for

  // Who answers for one panel: recorded.js says what that has to be.
  of(cell, panel) {
    const python = this;
    return { get ready() { return python.ready; }, ask: (params) => python.ask(cell, panel, params) };
  }

  // The view of a panel for these values. What was asked of the same panel before, and has not begun, is forgotten.
  ask(cell, panel, params) {
    if (this.unavailable) return Promise.resolve(failure(this.unavailable));
    return new Promise((resolve) => {
      this.asks.set(panel, { cell, panel, params, resolve });
      this.start();
      this.next();
    });
  }

  // Run a cell. What it shows, its error, and what it changed in other panels.
  run(cell) {
    if (this.unavailable) return Promise.resolve(failure(this.unavailable));
    return new Promise((resolve) => {
      // Register first. Otherwise, an idle worker would take the cell as a background job, which reports nothing.
      this.runs.set(cell, resolve);
      this.forget(cell);
    });
  }

  // It has another source now.
  forget(cell) {
    Object.assign(cell, { done: false, error: null });
    this.next();
  }

  // End what runs now; or take back a cell that only waits for its turn.
  stop(cell = this.job?.cell) {
    const error = this.words.stopped;
    // A cell can be both queued and running if the reader ran it during its background run.
    const isRunning = this.job && this.job.cell === cell;
    if (this.runs.has(cell)) {
      this.runs.get(cell)(failure(error));
      this.runs.delete(cell);
      // Cells below may need this one, so skip it only if the reader's edit could be what they're stopping.
      if (cell.changed) Object.assign(cell, { done: true, error });
    }
    if (isRunning) this.restart(error);
  }

  // End the current job with `error`, and replace the worker.
  restart(error) {
    this.worker.terminate();
    this.worker = null;
    this.finish(failure(error));
    // The new worker has to run every cell again, except those that hung or crashed an earlier one.
    const fatal = [this.words.stopped, this.words.crashed];
    for (const one of this.cells) one.done = fatal.includes(one.error);
    this.start();
  }

  fail(reason, state = "failed") {
    this.worker?.terminate();
    this.say(state, String(reason).split("\n")[0]);
    const reply = failure(this.unavailable);
    this.finish(reply);
    for (const { resolve } of this.asks.values()) resolve(reply);
    for (const resolve of this.runs.values()) resolve(reply);
    this.asks.clear();
    this.runs.clear();
  }

  // ---- one thing after the other

  next() {
    if (this.job || !this.ready) return;
    const asks = [...this.asks.values()];
    const ask = asks.find(({ cell }) => cell.done);
    if (ask) return this.answer(ask);
    const wanted = this.runs.keys().next().value ?? asks[0]?.cell;
    const isNeeded = (one) => (one.figure ? wanted?.figure : this.runs.size || !one.apart);
    const cell = this.cells.find((one) => !one.done && (one === wanted || isNeeded(one)));
    if (!cell || (cell.slow && !wanted)) return;
    const resolve = this.runs.get(cell);
    this.runs.delete(cell);
    const { number, source } = cell;
    this.post({ run: number, source, loud: Boolean(resolve) }, cell, (reply) => {
      // If the reader ran or reverted the cell in the meantime, it still has to run again.
      const isCurrent = cell.source === source && !this.runs.has(cell);
      if (isCurrent) Object.assign(cell, { done: true, error: reply.error });
      resolve?.(reply);
    });
  }

  answer({ cell, panel, params, resolve }) {
    this.asks.delete(panel);
    // A cell that failed has no panel.
    this.post({ ask: panel, params: JSON.stringify(params) }, null, (view) => resolve(view ?? { error: cell.error ?? this.words.gone }));
  }

  post(message, cell, done) {
    // What nobody waits for is not worth a word.
    const long = () => {
      if (message.loud || message.ask || this.asks.size || this.runs.size) this.say("working");
      else this.job.long = setTimeout(long, LONG_MS);
    };
    this.job = { cell, done, long: setTimeout(long, LONG_MS) };
    this.worker.postMessage(message);
  }

  finish(reply) {
    const { job } = this;
    this.job = null;
    clearTimeout(job?.long);
    if (this.state === "working") this.say("ready");
    job?.done(reply);
  }
}

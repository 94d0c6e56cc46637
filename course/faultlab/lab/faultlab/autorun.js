// Runs a chapter's cells as the reader reaches them.
//
// A cell runs by itself only if its code is what the course published. The server supplies that code, so neither a
// reader's edit nor a file from someone else ever runs without a click. cell-status.js has the other rules.

import { statesOf } from "./cell-status.js";
import { KernelRuns } from "./kernel-runs.js";
import { isCode, sourceOf } from "./outline.js";
import { Runner } from "./runner.js";

// Cells start this far below the window, so that their output is usually there when the reader arrives.
const LOOKAHEAD = "0px 0px 75% 0px";

/** @typedef {import("./cell-status.js").Original} Original */

export class AutoRun {
  isEnabled = true;
  hasOriginals = false;
  /** @type {Map<string, Original>} */
  #originals = new Map();
  /** @type {Set<Element>} */
  #nodesInReach = new Set();
  // The kernel died or restarted under these cells. Running them again could crash it forever.
  /** @type {WeakSet<Faultlab.CodeCell>} */
  #cutOff = new WeakSet();
  #isReady = false;
  #isBusy = false;
  // Two tabs share a kernel. The idle one mustn't take a lab's next step too, or undo an edit that it hasn't seen yet.
  #isOtherTabLeading = false;

  /**
   * @param {Faultlab.NotebookPanel} panel
   * @param {Promise<Original[]>} originals
   * @param {{ onChange(): void, onRunByHand(cell: Faultlab.CodeCell): void }} listeners
   */
  constructor(panel, originals, { onChange, onRunByHand }) {
    this.panel = panel;
    this.onChange = onChange;
    this.runs = new KernelRuns(panel, (runs) => this.#onRuns(runs));
    this.runner = new Runner(panel, (/** @type {Faultlab.CodeCell} */ cell) => {
      if (!cell) return this.runs.forget();
      this.runs.load();
      if (this.isEnabled) this.runner.run(this.#prerequisites(cell), { stopOnError: false });
      onRunByHand(cell);
    });
    this.#watchScrolling();
    const takeLead = () => {
      if (this.#isOtherTabLeading) this.advanceSoon();
      this.#isOtherTabLeading = false;
    };
    for (const type of ["wheel", "pointerdown", "keydown"]) {
      panel.content.node.addEventListener(type, takeLead, { capture: true, passive: true });
    }
    panel.sessionContext.statusChanged.connect(() => this.advance(), panel);
    panel.model.contentChanged.connect(() => this.advanceSoon(), panel);
    this.ready = this.#start(originals).catch(console.warn);
  }

  /** @param {Promise<Original[]>} originals */
  async #start(originals) {
    this.#originals = new Map((await originals).map((original) => [original.id, original]));
    this.hasOriginals = true;
    this.onChange();
    await (
      await this.runner.connect()
    ).spec;
    await this.runs.load();
    this.#isReady = true;
    this.advance();
  }

  // Shows the output of the runs that this page didn't see, which the file may lack.
  /** @param {import("./kernel-runs.js").Run[]} runs */
  #onRuns(runs) {
    for (const { id, count, outputs } of runs) {
      const model = this.#cellWithId(id)?.model;
      if (!model || model.executionState === "running") continue;
      this.#isOtherTabLeading = this.runs.isLoaded;
      model.trusted = true;
      model.outputs.fromJSON(outputs);
      model.executionCount = count;
    }
    this.advanceSoon();
  }

  // One run or one reload of the file changes the notebook many times.
  advanceSoon() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.advance());
  }

  #watchScrolling() {
    const { content: notebook, disposed } = this.panel;
    /** @param {IntersectionObserverEntry[]} entries */
    const onCross = (entries) => {
      for (const { target, isIntersecting } of entries) {
        if (isIntersecting) this.#nodesInReach.add(target);
        else this.#nodesInReach.delete(target);
      }
      this.advance();
    };
    const observer = new IntersectionObserver(onCross, { root: notebook.outerNode, rootMargin: LOOKAHEAD });
    const observeCells = () => this.#cells.forEach(({ node }) => observer.observe(node));
    observeCells();
    // Reloading the file from disk replaces every cell.
    this.panel.model.cells.changed.connect(observeCells, this.panel);
    disposed.connect(() => observer.disconnect());
  }

  /** @returns {Faultlab.CodeCell[]} */
  get #cells() {
    return this.runner.cells;
  }

  /** @param {string} id */
  #cellWithId(id) {
    return this.#cells.find(({ model }) => model.id === id);
  }

  // The state of each code cell, by its ID. A cell that the reader has emptied counts too.
  states() {
    const { content, sessionContext } = this.panel;
    // The reader has shut the kernel down, and only they should start another.
    const hasNoKernel = this.#isReady && !sessionContext.session?.kernel;
    const cells = /** @type {Faultlab.CodeCell[]} */ (content.widgets.filter(isCode));
    return statesOf(
      cells.map((cell) => ({
        id: cell.model.id,
        text: sourceOf(cell),
        original: this.#originals.get(cell.model.id),
        run: this.runs.get(cell.model.id),
        isRunning: cell.model.executionState === "running",
        // A cell has no count if its output was cleared, or if an error above it ended Run All.
        isCleared: !cell.model.executionCount,
        needsClick: hasNoKernel || this.#cutOff.has(cell),
      })),
    );
  }

  /** @param {Faultlab.CodeCell} cell */
  #prerequisites(cell) {
    const needs = this.states().get(cell.model.id)?.prerequisites() ?? [];
    return needs.map(({ id }) => this.#cellWithId(id)).filter(Boolean);
  }

  // Runs a cell at the reader's request, after whatever it needs.
  /** @param {Faultlab.CodeCell} cell */
  async run(cell) {
    await this.ready;
    await this.runner.connect();
    await this.runs.load();
    this.#cutOff.delete(cell);
    await this.#execute(cell);
    this.advance();
  }

  // The kernel stops the old servers, and the steps run again as the reader reaches them.
  /** @param {Faultlab.CodeCell} cell */
  startLabOver(cell) {
    return this.run(this.#cellWithId(this.states().get(cell.model.id).labStart.id));
  }

  async advance() {
    if (this.panel.isDisposed) return;
    this.onChange();
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      if (this.#isReady && this.#hasLiveKernel) await this.runs.load();
      for (let cell = this.#nextCell(); cell; cell = this.#nextCell()) await this.#execute(cell);
    } finally {
      this.#isBusy = false;
    }
  }

  get #hasLiveKernel() {
    // As a restart begins, the old kernel still looks alive, and would announce runs that are about to be lost.
    const { isRestarting, session } = this.panel.sessionContext;
    return !isRestarting && ["idle", "busy"].includes(session?.kernel?.status);
  }

  #nextCell() {
    if (!this.#isReady || !this.isEnabled || this.panel.isDisposed) return undefined;
    if (!this.#hasLiveKernel || !this.runs.isLoaded) return undefined;
    const cells = this.#cells;
    const reached = cells.slice(0, cells.findLastIndex(({ node }) => this.#nodesInReach.has(node)) + 1);
    const states = this.states();
    /** @param {import("./cell-status.js").CellState} state */
    const isFirstRun = (state) => [state, ...state.prerequisites()].every(({ lab, run }) => !lab && !run);
    const next = reached
      .map(({ model }) => states.get(model.id))
      // A setup cell is queued together with the first cell that needs it.
      .filter(({ status, facts }) => status === "pending" && facts.original.shows !== "nothing")
      .find((state) => !this.#isOtherTabLeading || isFirstRun(state));
    const mustWait = !next || next.needs.some(({ status }) => status === "running");
    return mustWait ? undefined : this.#cellWithId(next.id);
  }

  /** @param {Faultlab.CodeCell} cell */
  async #execute(cell) {
    const { id } = cell.model;
    const lastRun = this.runs.get(id);
    const running = this.runner.run([...this.#prerequisites(cell), cell], { stopOnError: false });
    this.onChange();
    const replies = await running;
    const isRecorded = this.runs.get(id) !== lastRun;
    if (!replies.at(-1) || !isRecorded) this.#cutOff.add(cell);
    if (!this.panel.isDisposed) this.onChange();
  }
}

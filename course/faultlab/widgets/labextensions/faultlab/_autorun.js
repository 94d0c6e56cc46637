// Runs a chapter's cells as the reader reaches them.
//
// 1. A cell runs by itself only if its code is what the course published. The server supplies that code, so neither a
//    reader's edit nor a file from someone else ever runs without a click.
// 2. Cells run from the top down, because a later cell may reuse a name.
// 3. A cell that starts or stops a real server waits for a click.
// 4. A cell that fails or waits holds up only the cells that need it.

import { errorsIn, sourceOf } from "./outline.js";
import { Runner } from "./runner.js";

// Cells start this far below the window, so that their output is usually there when the reader arrives.
const LOOKAHEAD = "0px 0px 75% 0px";

/**
 * A cell as the course published it. See `CodeCell` in authoring/_chapter_cells.py.
 * @typedef {object} Original
 * @property {string} id
 * @property {string} source
 * @property {string[]} needs
 * @property {"nothing" | "panel" | "figure" | "listing" | "result"} shows
 * @property {"starts" | "uses" | "stops" | null} lab
 * @property {boolean} is_folded
 * @property {boolean} follows_question
 */

/**
 * A "pending" cell will run by itself. One that's "manual", "startsLab", "needsLab", or "blocked" waits for a click.
 * @typedef {"pending" | "running" | "done" | "failed" | "manual" | "startsLab" | "needsLab" | "blocked"} Status
 */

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

  /**
   * @param {Faultlab.NotebookPanel} panel
   * @param {Promise<Original[]>} originals
   * @param {{ onChange(): void, onRunByHand(cell: Faultlab.CodeCell): void }} listeners
   */
  constructor(panel, originals, { onChange, onRunByHand }) {
    this.panel = panel;
    this.onChange = onChange;
    this.runner = new Runner(panel, (/** @type {Faultlab.CodeCell} */ cell) => {
      if (!cell) return;
      if (this.isEnabled) this.runner.run(this.#missingNeeds(cell), { stopOnError: false });
      onRunByHand(cell);
    });
    this.#watchScrolling();
    panel.sessionContext.statusChanged.connect(() => this.advance(), panel);
    this.ready = this.#start(originals).catch(console.warn);
  }

  /** @param {Promise<Original[]>} originals */
  async #start(originals) {
    const savedText = this.#savedText();
    this.#originals = new Map((await originals).map((original) => [original.id, original]));
    this.hasOriginals = true;
    this.onChange();
    await this.#markEarlierRuns();
    // A kernel that connects writes its version into the notebook.
    this.#markSavedIfStill(savedText);
    this.#isReady = true;
    this.advance();
  }

  // After a reload, the kernel is still running, and repeating a lab's cells could undo the reader's experiment.
  async #markEarlierRuns() {
    const kernel = await this.runner.connect();
    await kernel.spec;
    const cells = this.#cells.filter((cell) => cell.model.executionCount);
    if (!cells.length) return;
    const thisSession = { hist_access_type: "range", session: 0, start: 1, raw: true, output: false };
    const { content } = await kernel.requestHistory(thisSession);
    const codeByCount = new Map(content.history.map((/** @type {unknown[]} */ [, count, code]) => [count, code]));
    for (const cell of cells) {
      const code = codeByCount.get(cell.model.executionCount);
      if (code?.trim() === sourceOf(cell).trim()) this.runner.markAsRun(cell);
    }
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

  /** @param {Faultlab.CodeCell} cell */
  originalOf(cell) {
    return this.#originals.get(cell.model.id);
  }

  /** @param {Faultlab.CodeCell} cell */
  isEdited(cell) {
    return this.originalOf(cell)?.source !== sourceOf(cell);
  }

  /**
   * @param {Faultlab.CodeCell} cell
   * @returns {Status}
   */
  statusOf(cell) {
    const ownStatus = this.#ownStatus(cell);
    if (ownStatus !== "pending") return ownStatus;
    const needs = this.#needsOf(cell);
    if (needs.some((need) => this.#ownStatus(need) === "startsLab")) return "needsLab";
    if (needs.some((need) => this.#holdsUpOthers(need))) return "blocked";
    // The reader has shut the kernel down, and only they should start another.
    const hasNoKernel = this.#isReady && !this.panel.sessionContext.session?.kernel;
    return hasNoKernel ? "manual" : "pending";
  }

  /**
   * @param {Faultlab.CodeCell} cell
   * @returns {Status}
   */
  #ownStatus(cell) {
    if (this.runner.hasRun(cell)) {
      if (cell.model.executionState === "running") return "running";
      if (errorsIn(cell).length) return "failed";
      // A cell has no count if its output was cleared, or if an error above it ended Run All.
      return cell.model.executionCount && this.runner.isCurrent(cell) ? "done" : "manual";
    }
    const lab = this.originalOf(cell)?.lab;
    if (lab === "starts") return "startsLab";
    return lab === "stops" || this.isEdited(cell) || this.#cutOff.has(cell) ? "manual" : "pending";
  }

  /** @param {Faultlab.CodeCell} cell */
  #holdsUpOthers(cell) {
    const status = this.#ownStatus(cell);
    return status === "failed" || (status === "manual" && !this.runner.hasRun(cell));
  }

  /** @param {Faultlab.CodeCell} cell */
  #needsOf(cell) {
    /** @type {Faultlab.CodeCell[]} */
    const above = this.runner.above(cell);
    const original = this.originalOf(cell);
    // The reader's own cell could use anything, but it shouldn't start every lab above it.
    if (!original) return above.filter((other) => !this.originalOf(other)?.lab);
    return above.filter((other) => original.needs.includes(other.model.id));
  }

  /** @param {Faultlab.CodeCell} cell */
  #missingNeeds(cell) {
    return this.#needsOf(cell).filter((need) => !this.runner.hasRun(need));
  }

  // Runs a cell at the reader's request, after whatever it needs.
  /** @param {Faultlab.CodeCell} cell */
  async run(cell) {
    await this.ready;
    await this.runner.connect();
    this.#cutOff.delete(cell);
    await this.#execute(cell);
    this.advance();
  }

  async advance() {
    if (this.panel.isDisposed) return;
    this.onChange();
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      for (let cell = this.#nextCell(); cell; cell = this.#nextCell()) await this.#runInBackground(cell);
    } finally {
      this.#isBusy = false;
    }
  }

  #nextCell() {
    if (!this.#isReady || !this.isEnabled || this.panel.isDisposed) return undefined;
    if (!["idle", "busy"].includes(this.panel.sessionContext.session?.kernel?.status)) return undefined;
    const cells = this.#cells;
    const reached = cells.slice(0, cells.findLastIndex(({ node }) => this.#nodesInReach.has(node)) + 1);
    // A setup cell is queued together with the first cell that needs it.
    const cell = reached.find(
      (other) => this.statusOf(other) === "pending" && this.originalOf(other).shows !== "nothing",
    );
    const mustWait = cell && this.#needsOf(cell).some((need) => this.#ownStatus(need) === "running");
    return mustWait ? undefined : cell;
  }

  /** @param {Faultlab.CodeCell} cell */
  async #runInBackground(cell) {
    // A lab's outputs are worth saving, because they record what the reader did.
    const savedText = this.originalOf(cell).lab ? null : this.#savedText();
    await this.#execute(cell);
    this.#markSavedIfStill(savedText);
  }

  // The text of all the cells, or null if the notebook has unsaved changes.
  #savedText() {
    return this.panel.model.dirty ? null : this.#text();
  }

  #text() {
    return this.panel.content.widgets.map(sourceOf).join("\n");
  }

  // Just reading a chapter shouldn't end with a question about saving it.
  /** @param {string | null} savedText */
  #markSavedIfStill(savedText) {
    if (!this.panel.isDisposed && this.#text() === savedText) this.panel.model.dirty = false;
  }

  /** @param {Faultlab.CodeCell} cell */
  async #execute(cell) {
    const running = this.runner.run([...this.#missingNeeds(cell), cell], { stopOnError: false });
    this.onChange();
    const replies = await running;
    if (!replies.at(-1)) this.#cutOff.add(cell);
    if (!this.panel.isDisposed) this.onChange();
  }
}

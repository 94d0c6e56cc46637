// Works out where each of a chapter's code cells stands, from its text and from what the kernel has run.
//
// 1. A cell is current if the kernel ran this very text, and nothing that it needs has changed since.
// 2. Any other cell runs by itself, but only if its code is what the course published.
// 3. A cell that starts or stops a real server waits for a click.
// 4. A lab's step changes its server, so it runs by itself only once for each start of the lab.
// 5. A cell that fails or waits holds up only the cells that need it.

/**
 * A cell as the course published it. See `CodeCell` in authoring/chapter_cells.py.
 * @typedef {object} Original
 * @property {string} id
 * @property {string} source
 * @property {string[]} needs
 * @property {string[]} defines
 * @property {string[]} uses
 * @property {"nothing" | "panel" | "figure" | "listing" | "result"} shows
 * @property {"starts" | "uses" | "stops" | null} lab
 * @property {boolean} is_folded
 * @property {boolean} follows_question
 */

/**
 * @typedef {object} Facts
 * @property {string} id
 * @property {string} text
 * @property {Original} [original] The reader's own cell has none.
 * @property {import("./kernel-runs.js").Run} [run]
 * @property {boolean} [isRunning]
 * @property {boolean} [isCleared] The reader has removed its output.
 * @property {boolean} [needsClick]
 */

/**
 * A "pending" cell will run by itself. The statuses after "failed" wait for a click.
 * @typedef {"pending" | "running" | "done" | "failed" | "manual" | "oldStep" | "startsLab" | "needsLab" | "blocked"} Status
 */

const NAME = /(?<![.\w])[A-Za-z_]\w*/g;

export class CellState {
  /** @type {CellState[]} */
  needs;
  /** @type {Status} */
  status;

  /**
   * @param {Facts} facts
   * @param {CellState[]} above
   */
  constructor(facts, above) {
    const { id, text, original, run } = facts;
    this.id = id;
    this.facts = facts;
    this.run = run;
    this.lab = original?.lab ?? null;
    // A lab's panel or figure only draws, so it's safe to repeat.
    this.isStep = ["uses", "stops"].includes(this.lab) && original.shows === "result";
    this.isEdited = original?.source !== text;
    this.hasRunThisText = run?.source === text;
    this.defines = (run ?? original)?.defines ?? [];
    this.uses = this.isEdited ? [...new Set(text.match(NAME))] : original.uses;

    // Only a lab's own cells may start it.
    const candidates = above.filter((other) => this.lab || !other.lab);
    const providers = new Map(this.uses.map((name) => [name, candidates.findLast((it) => it.defines.includes(name))]));
    const published = above.filter((other) => original?.needs.includes(other.id) || other.#isSetup);
    const direct = [...published, ...providers.values()].filter(Boolean);
    const needed = new Set(direct.flatMap((need) => [need, ...need.needs]));
    this.needs = above.filter((other) => needed.has(other));

    this.ranOnOldServers = this.needs.some(
      (need) => need.lab === "starts" && (need.facts.isRunning || need.run?.count > run?.count),
    );
    const readWrongValue = [...providers].some(
      ([name, provider]) => provider?.run && run?.inputs[name]?.includes(provider.id) === false,
    );
    const hasOldInputs = this.needs.some((need) => !need.#isUsable || need.run.changedAt > run?.count);
    this.isCurrent = this.hasRunThisText && !this.ranOnOldServers && !readWrongValue && !hasOldInputs;
    this.status = this.#status();
  }

  get #isSetup() {
    return this.facts.original?.shows === "nothing";
  }

  // A lab carries on from a step that's out of date, because the step has had its effect.
  get #isUsable() {
    return this.isCurrent || (this.isStep && this.hasRunThisText && !this.ranOnOldServers);
  }

  get #holdsUpOthers() {
    return this.status === "failed" || (["manual", "oldStep"].includes(this.status) && !this.#isUsable);
  }

  /** @returns {Status} */
  #status() {
    const { isRunning, isCleared, needsClick } = this.facts;
    if (isRunning) return "running";
    if (this.isCurrent && this.run.failed) return "failed";
    if (this.isCurrent) return isCleared ? "manual" : "done";
    if (this.lab === "starts") return "startsLab";
    if (this.isStep && this.run && !this.ranOnOldServers) return "oldStep";
    if (this.lab === "stops" || this.isEdited || needsClick) return "manual";
    if (this.prerequisites().some((need) => need.lab === "starts")) return "needsLab";
    return this.needs.some((need) => need.#holdsUpOthers) ? "blocked" : "pending";
  }

  // The cells to run first, from the top down.
  prerequisites() {
    const used = new Set([this, ...this.needs].flatMap((cell) => cell.uses));
    // A cell further down may have reused a name.
    const overwritten = this.needs.flatMap((need) => need.run?.overwritten ?? []).filter((name) => used.has(name));
    /** @type {CellState[]} */
    const cells = [];
    for (const need of this.needs.filter(({ status }) => status !== "running")) {
      const isRestarted = cells.some((cell) => cell.lab === "starts" && need.needs.includes(cell));
      const isOverwritten = !need.isStep && need.defines.some((name) => overwritten.includes(name));
      if (!need.#isUsable || isRestarted || isOverwritten) cells.push(need);
    }
    return cells;
  }

  // The cell that starts this one's lab, if it has run.
  /** @returns {CellState | undefined} */
  get labStart() {
    return [...this.needs, this].findLast((cell) => cell.lab === "starts" && cell.run);
  }
}

/** @param {Facts[]} cells from the top down */
export function statesOf(cells) {
  /** @type {Map<string, CellState>} */
  const states = new Map();
  for (const facts of cells) states.set(facts.id, new CellState(facts, [...states.values()]));
  return states;
}

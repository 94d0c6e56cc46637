// A finished task's stress test in the sidebar: the link that starts it, its progress, and its result.

import { narrowCard } from "./card.js";
import { action, actionRow, h, muted, note, redraw } from "./dom.js";
import { sourceOf } from "./outline.js";

/**
 * @typedef {{ title: string, answers: Faultlab.Cell[], checks: { name?: string, status?: string }[] }} Task
 * @typedef {{ title: string, card: string, crash: object, log: string[][], message: string }} Failure
 * @typedef {{ fraction: number, progress: string, summary: string, skipped: string[], failure: Failure }} Report
 *   See `describe_stress` in `checks/judging/results/sidebar.py`.
 * @typedef {{ end?: string, message?: string }} Outcome
 * @typedef {{ run(onEvent: (event: { stress?: Report }) => void): Promise<Outcome>, cancel(): void }} Tester
 * @typedef {{ code: string, report?: Report, outcome?: Outcome }} Run
 * @typedef {Record<string, { isStressable?: boolean }>} Descriptions
 * @typedef {object} Exercise
 * @property {Task[]} tasks
 * @property {object} job
 * @property {boolean} isOtherCopy
 * @property {((label: string) => string) & { error(error: unknown): string }} say
 * @property {{ examples(): Promise<Descriptions>, stressTester(checks: string[]): Tester }} grader
 */

/** @param {Task} task */
const codeOf = (task) => task.answers.map(sourceOf).join("\n");

/** @param {Task} task */
function hasFullMarks({ checks }) {
  const runnable = checks.filter(({ status }) => status !== "not checked here");
  return runnable.length > 0 && runnable.every(({ status }) => status === "right");
}

export class StressTests {
  /** @type {Map<string, HTMLElement>} */
  #nodes = new Map();
  /** @type {Map<string, Run>} */
  #runs = new Map();
  /** @type {{ tester: Tester, finished: Promise<void>, isStopping?: boolean }} */
  #current = null;
  /** @type {Descriptions} */
  #descriptions = null;
  #progress = h("progress", { max: 1 });
  #progressText = h("span.fx-muted");

  /** @param {Exercise} exercise */
  constructor(exercise) {
    this.exercise = exercise;
    this.#progress.ariaLabel = exercise.say("stressProgress");
  }

  /**
   * The node is reused, so that it keeps its state when the task around it is redrawn.
   * @param {Task} task
   */
  nodeFor(task) {
    if (!this.#nodes.has(task.title)) this.#nodes.set(task.title, h("div.fx-stress"));
    this.draw();
    return this.#nodes.get(task.title);
  }

  get isRunning() {
    return Boolean(this.#current);
  }

  async stop() {
    if (!this.#current) return;
    this.#current.isStopping = true;
    this.#progressText.textContent = this.exercise.say("stressStopping");
    this.#current.tester.cancel();
    await this.#current.finished;
  }

  draw() {
    for (const task of this.exercise.tasks.filter(({ title }) => this.#nodes.has(title))) {
      const run = this.#runs.get(task.title);
      const isStale = Boolean(run?.outcome) && run.code !== codeOf(task);
      const canStart = this.#canStart(task);
      const inputs = [Boolean(run), run?.outcome, isStale, canStart];
      redraw(this.#nodes.get(task.title), inputs, () => {
        if (run && !run.outcome) return this.#running();
        const start = action("stress", this.exercise.say("stress"), () => this.#start(task));
        return [run && h("div", { role: "status" }, this.#result(run, isStale)), canStart && actionRow(start)];
      });
    }
  }

  /** @param {Task} task */
  #canStart(task) {
    if (this.#current || this.exercise.job || this.exercise.isOtherCopy || !hasFullMarks(task)) return false;
    if (!this.#descriptions) this.#loadDescriptions().catch(console.warn);
    return task.checks.some(({ name }) => this.#descriptions[name]?.isStressable);
  }

  async #loadDescriptions() {
    this.#descriptions = {};
    this.#descriptions = await this.exercise.grader.examples();
    this.draw();
  }

  /** @param {Task} task */
  #start(task) {
    const tester = this.exercise.grader.stressTester(task.checks.map(({ name }) => name).filter(Boolean));
    const run = { code: codeOf(task) };
    this.#runs.set(task.title, run);
    this.#progress.removeAttribute("value");
    this.#progressText.textContent = this.exercise.say("starting");
    this.#current = { tester, finished: this.#follow(tester, run) };
    this.draw();
    this.#nodes.get(task.title).scrollIntoView({ block: "center" });
  }

  /**
   * @param {Tester} tester
   * @param {Run} run
   */
  async #follow(tester, run) {
    try {
      run.outcome = await tester.run(({ stress: report }) => {
        if (!report) return;
        run.report = report;
        this.#progress.value = report.fraction;
        if (!this.#current.isStopping) this.#progressText.textContent = report.progress;
      });
    } catch (error) {
      run.outcome = { end: "failed", message: this.exercise.say.error(error) };
    }
    this.#current = null;
    // There's no `end` if the notebook was closed.
    if (run.outcome.end) this.draw();
  }

  #running() {
    const { say } = this.exercise;
    const cancel = action("stress", say("cancel"), () => this.stop());
    return [muted(say("stressHint")), h("div.fx-progress", {}, this.#progress, this.#progressText, cancel)];
  }

  /**
   * @param {Run} run
   * @param {boolean} isStale
   */
  #result({ outcome, report }, isStale) {
    const { say } = this.exercise;
    if (outcome.end === "failed") return [note("error", outcome.message)];
    if (report?.failure) {
      const { failure } = report;
      // The failure stays while the learner fixes it, but a pass says nothing about code that has changed.
      const heading = note("warning", say(isStale ? "stressFailedEarlier" : "stressFailed"));
      return [heading, !failure.crash && h("p", {}, h("b", {}, failure.title)), narrowCard(failure, [])];
    }
    if (!report || isStale) return [];
    const summary = outcome.end === "canceled" ? `${say("stressStopped")} ${report.summary}` : report.summary;
    return [summary, ...report.skipped].map((text) => note("info", text));
  }
}

// Grading on the site: runs the learner's cells, and each check with its hidden cases, in the notebook's own kernel.

import { definitionsIn, isSummary } from "./demos.js";
import { config, jupyter } from "./host.js";
import { errorName, linesOf, sourceOf, tasksOf } from "./outline.js";

// As in `checks/judging/results/sidebar.py`.
const RESULT_MIME = "application/vnd.faultlab.result";
const MODULE = "__import__('importlib').import_module('faultlab.checks.judging.results.sidebar')";
// Otherwise, a cell that no longer runs would be graded on what it defined earlier.
const FORGET_VARIABLES = "get_ipython().reset(new_session=False)";
const STOP_WAIT_MS = 2000;
// A canceled stress test gets time to finish its round, because a restart would close the open panels.
const ROUND_WAIT_MS = 30_000;

const isRunnable = (cell) => cell.model?.type === "code" && !isSummary(cell);
// After an error, the kernel drops requests from the same millisecond.
const pauseAfterError = () => new Promise((resolve) => setTimeout(resolve, 20));

// The site's `web/page/grades.js`. It's imported on demand, because a Jupyter server doesn't have it.
async function gradeStore() {
  const store = await import("../../assets/grades.js");
  await store.resultsReady;
  return store;
}

export class KernelGrader {
  #exerciseData = null;
  #grade = null;
  #isCanceled = false;
  #restartTimer = null;

  constructor(panel, name, say) {
    Object.assign(this, { panel, name, say });
  }

  async load() {
    const stored = (await gradeStore()).loadGrade(this.panel.context.path);
    if (stored?.time !== this.#grade?.time && !this.#grade?.isUnsaved) this.#grade = stored;
    const { starters } = await this.#fetchExerciseData().catch(() => ({}));
    return { grade: this.#grade, starters };
  }

  // `web/sidebar.py` writes this file.
  async #fetchExerciseData() {
    const url = new URL(`exercises/${this.say.language}/${this.name}.json`, import.meta.url);
    this.#exerciseData ??= await (await fetch(url)).json();
    return this.#exerciseData;
  }

  async assess(question) { return { criteria: (await this.#fetchExerciseData()).rubrics[question] }; }
  async examples() { return (await this.#fetchExerciseData()).examples; }
  async prepare() { return false; }

  // `first` has the IDs of the checks whose examples come before any of their hidden cases.
  run(onEvent, first) { return this.#withKernel(onEvent, () => this.#runCells(onEvent, first)); }

  stressTester(names) {
    const run = (onEvent) => this.#withKernel(onEvent, () => this.#stress(names, onEvent));
    return { run, cancel: () => this.cancel(ROUND_WAIT_MS) };
  }

  async #withKernel(onEvent, work) {
    if (config.needsServer === this.name) return { end: "failed", message: this.say("needsServer") };
    const { sessionContext, context } = this.panel;
    this.#isCanceled = false;
    // The site reports a failed save itself, and the checks don't read the file.
    await context.save().catch(console.warn);
    onEvent({ phase: "starting" });
    try {
      await sessionContext.ready;
      if (!sessionContext.session?.kernel) await sessionContext.changeKernel({ name: "python" });
      return await work();
    } catch (error) {
      console.warn(error);
      return this.#isCanceled ? { end: "canceled" } : { end: "failed", message: this.say("kernelStopped") };
    } finally {
      clearTimeout(this.#restartTimer);
    }
  }

  async #runCells(onEvent, first) {
    const cells = [...this.panel.content.widgets];
    const checks = tasksOf(cells, "").flatMap((task) => task.checks);
    const grade = { results: {}, sources: cells.map(sourceOf) };
    const code = cells.slice(0, cells.indexOf(checks.at(-1)?.cell) + 1).filter(isRunnable);
    const checkIn = (cell) => checks.find((check) => check.cell === cell);
    const errors = new Map();
    let followsCheck = false;  // lets `grade` reuse results, as no cell has run in between
    const judge = async ({ cell, code: answer, id }, hidden) => {
      const flags = [followsCheck, hidden].map((flag) => (flag ? "True" : "False"));
      const result = await this.#execute(`${MODULE}.grade(${code.indexOf(cell)}, globals(), ${flags})`);
      if (result.status === "not attempted") Object.assign(result, errors.get(answer));
      followsCheck = true;
      onEvent({ check: id, result, examplesOnly: !hidden });
      return result;
    };
    await this.#execute(`${FORGET_VARIABLES}; ${MODULE}.begin(${JSON.stringify(code.map(sourceOf))})`);
    onEvent({ phase: "checking" });
    for (const [position, cell] of code.entries()) {
      if (this.#isCanceled) return { end: "canceled" };
      const check = checkIn(cell);
      if (check && !followsCheck) {
        for (const next of code.slice(position).map(checkIn)) {
          if (!next) break;
          if (first.includes(next.id)) await judge(next, false);
        }
      }
      if (check) grade.results[check.id] = await judge(check, true);
      else {
        followsCheck = false;
        errors.set(cell, await this.#runCell(cell));
      }
    }
    await this.#applyCaps(grade.results, checks, onEvent);
    await this.#storeGrade({ ...grade, time: new Date().toISOString() }, checks);
    return { end: "done" };
  }

  async #applyCaps(results, checks, onEvent) {
    const named = checks.filter(({ name }) => name);
    const pointsByName = Object.fromEntries(named.map(({ name, points }) => [name, points]));
    const changed = await this.#execute(`${MODULE}.apply_caps(${JSON.stringify(pointsByName)})`);
    for (const { id, name } of named.filter((check) => check.name in changed)) {
      results[id] = changed[name];
      onEvent({ check: id, result: results[id] });
    }
  }

  async #stress(names, onEvent) {
    const cells = [...this.panel.content.widgets];
    const checks = tasksOf(cells, "").flatMap((task) => task.checks);
    const chosen = checks.filter(({ name }) => names.includes(name));
    const tests = chosen.map(({ cell }) => cell);
    // Unlike grading, this keeps the kernel's variables, because it doesn't rerun the later tasks' cells.
    for (const cell of cells.slice(0, cells.indexOf(tests.at(-1))).filter(isRunnable)) {
      if (this.#isCanceled) return { end: "canceled" };
      const failure = !checks.some((check) => check.cell === cell) && await this.#runCell(cell);
      if (failure && chosen.some(({ code }) => code === cell)) return { end: "failed", message: failure.message };
    }
    await this.#execute(`_stress_test = ${MODULE}.KernelStress(${JSON.stringify(tests.map(sourceOf))}, globals())`);
    while (!this.#isCanceled && !this.panel.isDisposed) {
      const stress = await this.#execute("_stress_test.run_round()");
      onEvent({ stress });
      if (stress.failure || stress.fraction === 1) return { end: "done" };
    }
    return this.panel.isDisposed ? {} : { end: "canceled" };
  }

  // Resolves to the cell's failure, or null.
  async #runCell(cell) {
    if (cell.hasClass("fx-demo")) {
      // It may define something that an answer uses, but its output would give away a prediction.
      await this.#execute(definitionsIn(cell)).catch(pauseAfterError);
      return null;
    }
    const { ename, evalue } = (await jupyter.CodeCell.execute(cell, this.panel.sessionContext))?.content ?? {};
    if (!ename) return null;
    await pauseAfterError();
    return ename.includes("NotImplementedError") ? null : this.#cellFailure(cell, ename, evalue);
  }

  // A check's result if the cell that should define its objects has failed. `type` looks like "<class 'NameError'>".
  #cellFailure(cell, type, value) {
    const [, reason = value, line] = /^(.*) \(.*, line (\d+)\)$/.exec(value) ?? [];
    const error = `${errorName(type)}: ${reason}`;
    const crash = line && { error, line: Number(line), code: linesOf(cell)[line - 1]?.trim() ?? "", isSyntax: true };
    return { status: "wrong", card: "", message: this.say("cellFailed", { error }), crash };
  }

  async #execute(code) {
    let result;
    const { kernel } = this.panel.sessionContext.session;
    const future = kernel.requestExecute({ code, store_history: false, stop_on_error: false });
    future.onIOPub = ({ content }) => { result = content.data?.[RESULT_MIME] ?? result; };
    const { content } = await future.done;
    if (content.status !== "ok") throw new Error(content.evalue);
    return result && JSON.parse(result);
  }

  async #storeGrade(grade, checks) {
    const { path } = this.panel.context;
    const { saveGrade } = await gradeStore();
    this.#grade = grade;
    try {
      saveGrade(path, grade);
    } catch {
      // Storage is blocked or full, so the results last only as long as the page.
      grade.isUnsaved = true;
    }
    const hasPassed = ({ status, cause }) => status === "right" || cause === "halved";
    const passed = checks.map(({ id, name }) => [name, hasPassed(grade.results[id])]);
    dispatchEvent(new CustomEvent("faultlab-graded", { detail: { exercise: this.name, path, passed } }));
  }

  // In a browser, only a restart stops running code.
  cancel(waitMs = STOP_WAIT_MS) {
    if (this.#isCanceled) return;
    this.#isCanceled = true;
    this.#restartTimer = setTimeout(() => this.panel.sessionContext.restartKernel(), waitMs);
  }
}

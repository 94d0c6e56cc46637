// The sidebar's Tests tab: a task's checks, each with its points and its example cases.

import { callLog } from "./card.js";
import { h, icon, muted, note, redraw, span, withCode } from "./dom.js";
import { sourceOf } from "./outline.js";

// The paragraph of a task's text that explains the helpers in its test cases.
const LEGEND = /^(In a test case,|В тестах|В тестовых случаях) .*/m;

export class TestList {
  #loading = null;
  #examples = null;

  constructor(exercise) {
    Object.assign(this, { exercise, say: exercise.say });
    this.node = h("div.fx-body.fx-tests", { tabIndex: 0, role: "region", "aria-label": this.say("tests") });
  }

  async draw() {
    const { say, exercise } = this;
    if (this.node.hidden) return;
    if (!this.#examples) redraw(this.node, null, () => [h("progress")]);
    try {
      this.#loading ??= exercise.grader.examples();
      this.#examples = await this.#loading;
    } catch (error) {
      this.#loading = null;
      redraw(this.node, error.message, () => [note("error", say.error(error))]);
      return;
    }
    if (exercise.panel.isDisposed) return;
    const { task } = exercise.focus;
    const results = task.checks.map(({ message, status }) => [message, status]);
    redraw(this.node, [task.title, results], () => this.#taskNodes(task));
  }

  #taskNodes(task) {
    const withExamples = ({ checks }) => checks.map((check) => ({ ...check, ...this.#examples[check.name] }));
    const checks = withExamples(task);
    const steps = task.steps.map((step) => ({ ...step, checks: withExamples(step) }));
    const groups = steps.length ? steps.filter((step) => step.checks.length) : [{ checks }];
    const legend = LEGEND.exec(task.text.map(sourceOf).join("\n"))?.[0];
    const rows = ({ n, checks }) => checks.map((check) => this.#row(check, task.steps[n - 1]?.state !== "untouched"));
    return [
      h("h3", {}, task.title),
      checks.some(({ cases }) => cases?.length) && muted(this.say("testsIntro")),
      legend && h("details", {}, h("summary.fx-muted", {}, this.say("notation")), h("p", {}, withCode(legend))),
      groups.flatMap((group) => [group.title && h("h4", {}, group.title), ...rows(group)]),
    ];
  }

  #row({ id, name, title, points, status, hasFailed, message, cases = [] }, isWritten) {
    const { say } = this;
    const isFailing = hasFailed && isWritten;
    let state = isFailing ? "failing" : "untouched";
    if (status === "right") state = "done";
    const row = [icon(state, say), span(title ?? name ?? id), h("span.fx-points", {}, say("points", { points }))];
    if (!cases.length) return h("div.fx-row", {}, row);
    const expected = (log) => callLog(log.map(([line, outcome]) => [line, outcome && say("expected", { outcome })]));
    const failure = isFailing && note("error", message ?? "");
    return h("details.fx-card", { open: isFailing }, h("summary.fx-row", {}, row), failure, cases.map(expected));
  }
}

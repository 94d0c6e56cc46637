// The sidebar's list of tasks. Only the first failure is unfolded.

import { assessmentForm } from "./assessment.js";
import { action, h, redraw, withCode } from "./dom.js";
import { config } from "./host.js";
import { hasFailed, SIGNS } from "./results.js";

const TASK_SIGNS = { done: "✓", failing: "✗", started: "◐", untouched: "○", unchecked: "○", checking: "…" };
const UNSCORED = [[undefined, "notRun"], ["not attempted", "notAttempted"], ["not checked here", "notHere"]];

const sign = (kind, text, label) => h("span.fx-sign", { "data-kind": kind, role: "img", "aria-label": label }, text);

// A card is the grader's own HTML, with the learner's text escaped. Its call log has two columns, which don't fit here.
function narrowCard(innerHTML) {
  const card = h("div.fx-card", { innerHTML });
  for (const log of card.querySelectorAll("details[open] pre:not([style*='user-select'])")) {
    const parts = log.textContent.split(/\s{2,}# (.*)\n?/);
    const outcome = (text) => h(text.startsWith("✗") ? "span.fx-returned.fx-wrong" : "span.fx-returned", {}, text);
    log.replaceChildren(...parts.map((part, index) => (index % 2 ? outcome(part) : part)));
  }
  return card;
}

export class TaskList {
  node = h("ol.fx-tasks");
  // What the learner has folded or unfolded since the last grade.
  #folds = new Map();
  #forms = new Map();
  #generation = 0;

  constructor(exercise) {
    Object.assign(this, { exercise, say: exercise.say });
  }

  resetFolds() {
    this.#folds.clear();
    this.#forms.clear();
    this.#generation += 1;
  }

  goTo(title) {
    this.exercise.reveal(this.exercise.tasks.find((task) => task.title === title).start);
  }

  draw() {
    const { tasks, job } = this.exercise;
    const current = tasks.find(({ state }) => state === "failing") ?? tasks.find(({ state }) => state === "started");
    while (this.node.children.length > tasks.length) this.node.lastChild.remove();
    tasks.forEach((task, index) => {
      const item = this.node.children[index] ?? this.node.appendChild(h("li"));
      const isOpen = task === current || (task.state === "started" && task.written.some((one) => !one.isBlank && !one.isScored));
      const checks = task.checks.map((one) => [one.id, one.status, one.message, one.isGraded, one.code?.model.id]);
      const written = task.written.map((one) => [one.id, one.isBlank, one.isScored, one.isGraded, one.score, Boolean(job)]);
      item.dataset.state = task.state;
      redraw(item, [task.title, task.state, task.score, task.isStale, isOpen, checks, written, this.#generation], () => [this.#task(task, isOpen)]);
    });
  }

  // `build` runs when it's first unfolded, because a card can hold a whole trace player.
  #fold(key, isOpenByDefault, summary, build) {
    const content = h("div.fx-content");
    const fill = () => node.open && !content.firstChild && content.append(...build().flat().filter(Boolean));
    const head = h("summary.fx-row", { "data-key": key, onclick: () => this.#folds.set(key, !node.open) }, summary);
    const node = h("details", { open: this.#folds.get(key) ?? isOpenByDefault, ontoggle: fill }, head, content);
    // Using something inside keeps it open, even if that finishes the task.
    content.onchange = () => this.#folds.set(key, true);
    fill();
    return node;
  }

  #task(task, isOpen) {
    const { say } = this;
    const { title, state, checks } = task;
    const passed = checks.filter(({ status }) => status === "right");
    const hasResults = !["untouched", "unchecked", "checking"].includes(state);
    let detail = say(state);
    if (task.isStale) detail = say("edited");
    else if (hasResults && checks.some(({ status }) => status)) detail = say("checksPassed", { passed: passed.length, n: checks.length });
    const summary = [
      sign(state, TASK_SIGNS[state], say(state)),
      h("span", {}, h("b", {}, title), h("small", {}, detail)),
      h("span.fx-points", {}, `${hasResults ? say.number(task.score) : "–"}/${say.number(task.points)}`),
    ];
    if (!hasResults) return h("button.fx-row", { type: "button", "data-key": title, onclick: () => this.goTo(title) }, summary);
    // A check that lost points only because of another check's failure comes last.
    const failed = checks.filter(hasFailed).sort((a, b) => (a.cause === "halved") - (b.cause === "halved"));
    return this.#fold(title, isOpen, summary, () => [
      failed.map((check, index) => this.#failure(check, index === 0, title)),
      task.written.map((answer) => this.#written(answer)),
      passed.length > 0 && this.#passed(passed, title),
      UNSCORED.map(([status, label]) => this.#unscored(checks.filter((check) => check.status === status), label)),
    ]);
  }

  #passed(checks, key) {
    const tick = () => sign("done", "✓", this.say("done"));
    const line = ({ id, title, cell }) => h("button.fx-row.fx-line", { type: "button", title, "data-key": id, onclick: () => this.exercise.reveal(cell) }, tick(), h("span", {}, title));
    return this.#fold(`${key}/passed`, false, [tick(), h("span", {}, this.say("passed", { n: checks.length }))], () => checks.map(line));
  }

  #unscored(checks, label) {
    if (!checks.length) return null;
    const [{ status, cell, code }] = checks;
    const onclick = () => this.exercise.reveal(status === "not attempted" ? code ?? cell : cell);
    return h("button.fx-row", { type: "button", "data-key": label, onclick },
      h("span.fx-sign", { "aria-hidden": "true" }, SIGNS[status] ?? "○"), h("span", {}, this.say(label, { n: checks.length })));
  }

  #failure(check, isFirst, taskTitle) {
    const { say, exercise } = this;
    const summary = [sign("failing", SIGNS[check.status], say("failing")), h("span", {}, check.title)];
    const node = this.#fold(check.id, isFirst, summary, () => [
      h("p.fx-actions", {},
        check.code && action(`${check.id}/code`, say("toCode"), () => exercise.reveal(check.code, { edit: true })),
        action(`${check.id}/rules`, say("toRules"), () => this.goTo(taskTitle)),
        !check.isGraded && action(`${check.id}/cell`, say("toFailure"), () => exercise.reveal(check.cell))),
      // If a cell found the failure, its card is already in the notebook.
      check.card ? narrowCard(check.card) : check.isGraded && h("p", {}, withCode(check.message ?? "")),
    ]);
    node.classList.add("fx-failure");
    return node;
  }

  #written(answer) {
    const { say, exercise } = this;
    const { id, isBlank, isScored } = answer;
    const canScore = !isBlank && (config.role !== "solo" || answer.isGraded);
    let detail = say(isBlank ? "notWritten" : "gradeFirst");
    if (canScore) detail = isScored ? say("selfAssessed", answer) : say("assessNow");
    const state = isScored ? "done" : "untouched";
    const summary = [sign(state, TASK_SIGNS[state], say(state)), h("span", {}, say("written"), !exercise.job && h("small", {}, detail))];
    if (!canScore) return h("button.fx-row", { type: "button", "data-key": id, onclick: () => exercise.reveal(answer.cell, { edit: true }) }, summary);
    return this.#fold(id, !isScored, summary, () => {
      if (!this.#forms.has(id)) this.#forms.set(id, assessmentForm(exercise, answer));
      return [h("p", {}, action(`${id}/cell`, say("toAnswer"), () => exercise.reveal(answer.cell))), this.#forms.get(id)];
    });
  }
}

// The sidebar's list of tasks. By default, it unfolds the current task and its first failure.

import { assessmentForm } from "./assessment.js";
import { narrowCard, placeholderCard, ruleText, showSolution } from "./card.js";
import { lessonLink } from "./contract.js";
import { action, actionRow, button, h, icon, muted, note, redraw, span, withCode } from "./dom.js";
import { config } from "./host.js";
import { defines, sourceOf } from "./outline.js";
import { locateCrash, stubsIn } from "./places.js";
import { STATUS_ICONS, sum } from "./results.js";
import { currentStep, isDone, isExplored, isFailing, isRight, ruleNumbers } from "./steps.js";

const UNSCORED = [[undefined, "notRun"], ["not attempted", "notAttempted"], ["not checked here", "notHere"]];

const plainIcon = (text) => h("span.fx-sign", { "aria-hidden": "true" }, text);
const needsScore = ({ isBlank, isScored, mark }) => !isBlank && !isScored && !mark;
const allStubs = (tasks) => stubsIn(tasks.flatMap(({ ownAnswers }) => ownAnswers));

// One Python error or one message can fail many checks. Crashes come first, and failures that follow from others last.
export function distinctFailures(checks) {
  const isShared = checks.every(({ message }) => message === checks[0].message);
  const causeKey = ({ crash, id }) => (crash ? `${crash.line} ${crash.code}` : isShared || id);
  const rank = (check) => (check.hasReachedStub ? 1 : 0) - (check.crash ? 1 : 0);
  const failed = checks.filter(({ hasFailed }) => hasFailed).sort((a, b) => rank(a) - rank(b));
  return failed.filter((check, index) => failed.findIndex((peer) => causeKey(peer) === causeKey(check)) === index);
}

// Without this, a finished step that leaves the score unchanged looks like a grading error.
export function whyNoPoints({ checks, written, design }, say) {
  if (design?.scoredIn) return say("pointsLater", design.scoredIn);
  return checks.length || written.length ? "" : say("noPoints");
}

export class TaskList {
  node = h("ol.fx-tasks");
  // What the learner has folded or unfolded since the last grade.
  #folds = new Map();
  #forms = new Map();
  // Incremented to force a redraw.
  #generation = 0;

  constructor(exercise) {
    Object.assign(this, { exercise, say: exercise.say });
  }

  resetFolds() {
    this.#folds.clear();
    this.#forms.clear();
    this.#generation += 1;
  }

  showTask(task) {
    this.#folds.clear();
    this.#generation += 1;
    this.draw();
    const item = this.node.children[this.exercise.tasks.indexOf(task)];
    item?.querySelector("summary")?.scrollIntoView({ block: "nearest" });
  }

  showRubric(id) {
    this.exercise.sidebar.show();
    const task = this.exercise.tasks.find(({ written }) => written.some((answer) => answer.id === id));
    this.#folds.set(task.title, true).set(id, true);
    this.#generation += 1;
    this.draw();
    const head = this.node.querySelector(`[data-key="${CSS.escape(id)}"]`);
    head.focus({ preventScroll: true });
    this.node.parentNode.scrollTop = head.offsetTop - this.exercise.sidebar.steps.offsetHeight;
  }

  draw() {
    const { tasks, panel, focus } = this.exercise;
    const { activeCell } = panel.content;
    const withState = (wanted) => tasks.find(({ state }) => state === wanted);
    const editing = focus.page?.task ?? tasks.find((task) => [task.start, ...task.learnerCells].includes(activeCell));
    const current = editing ?? withState("failing") ?? withState("started") ?? withState("untouched");
    while (this.node.children.length > tasks.length) this.node.lastChild.remove();
    tasks.forEach((task, index) => {
      const item = this.node.children[index] ?? this.node.appendChild(h("li"));
      const isOpen = task === current || (!focus.page && task.written.some(needsScore));
      const isEditing = task.ownAnswers.includes(activeCell) || task === focus.page?.task;
      const shown = task.state === "checking" ? this.#earlyResults(task) : task;
      const build = () => [this.#task(shown, isOpen, isEditing), this.#ungradedRows(task)];
      item.dataset.state = task.state;
      redraw(item, this.#redrawInputs(shown, isOpen, isEditing), build);
    });
  }

  // The current step is graded first. It's all that a task shows until the other steps are graded too.
  #earlyResults(task) {
    const { focus, job, currentChecks } = this.exercise;
    const step = task.steps.find(({ start }) => start === focus.page?.start);
    const current = (step ?? task).checks.filter((check) => currentChecks.some(({ id }) => id === check.id));
    const isJudged = ({ id }) => Boolean(job?.results[id]);
    if (step && current.length && current.every(isJudged)) {
      return { ...task, steps: [step], checks: current, score: sum(current, "score") };
    }
    // Until then, the step shows its first failure, or else the checks that have passed so far.
    const canFail = job && (!step || isFailing(step));
    const failure = canFail && distinctFailures(current.filter(({ isGraded }) => isGraded))[0];
    const passing = current.map(({ id }) => ({ id, ...(job?.results[id] ?? job?.examples[id]) })).filter(isRight);
    const checks = failure ? [{ ...failure, step }] : passing.map((check) => ({ ...check, isGraded: isJudged(check) }));
    return { ...task, steps: [], checks, score: 0 };
  }

  // A task is redrawn only if one of these has changed.
  #redrawInputs(task, isOpen, isEditing) {
    const { tasks, job, focus, hasLostPoints, recorded } = this.exercise;
    return [
      task.title, task.state, Boolean(task.pages), task.score, task.marks, task.isStale, task.hasNewerError, isOpen, this.#generation,
      recorded.hasSolution, task.written.length > 0 && Boolean(job),
      isEditing && task.checks.some(({ cellCard }) => cellCard),
      task.checks.some(({ crash }) => crash) ? hasLostPoints : null,
      task.checks.map(({ id, status, message, isGraded, code }) => [id, status, message, isGraded, code?.model.id]),
      task.written.map(({ id, isBlank, isScored, isGraded, score }) => [id, isBlank, isScored, isGraded, score]),
      task.steps.map(({ state, start, design }) => [state, design?.isMet, start === focus.page?.start]),
      allStubs(tasks).map(({ name, step }) => [name, step]),
      focus.ungradedAfter(task).map((page) => [page.title, isExplored(page)]),
    ];
  }

  #ungradedRows(task) {
    const { focus } = this.exercise;
    return focus.ungradedAfter(task).map((page) => button("fx-row.fx-ungraded", { onclick: () => focus.open(page) },
      icon(isExplored(page) ? "done" : "untouched", this.say), h("b", {}, page.title)));
  }

  // The placeholders that the task's unanswered checks are waiting for.
  #awaitedStubs({ checks }) {
    const waiting = checks.filter(({ status, code }) => code && (!status || status === "not attempted"));
    // A cell may also hold the stubs of another task, which this task's checks never name.
    const isNamed = ({ name }) => waiting.some((check) => check.objects.includes(name.split(".")[0]));
    const stubs = stubsIn([...new Set(waiting.map(({ code }) => code))]);
    return stubs.some(isNamed) ? stubs.filter(isNamed) : stubs;
  }

  // `build` runs when it's first unfolded, because a card can hold a whole trace player.
  #fold(key, isOpenByDefault, summary, build) {
    const content = h("div.fx-content");
    const fill = () => node.open && !content.firstChild && content.append(...build().flat().filter(Boolean));
    const onclick = () => {
      this.#folds.set(key, !node.open);
      if (!node.open) setTimeout(() => node.scrollIntoView({ block: "nearest" }), 50);
    };
    const head = h("summary.fx-row", { "data-key": key, onclick }, summary);
    const node = h("details", { open: this.#folds.get(key) ?? isOpenByDefault, ontoggle: fill }, head, content);
    // Saving a score inside keeps it open, even if that finishes the task.
    content.onsubmit = () => this.#folds.set(key, true);
    fill();
    return node;
  }

  #progressLabel({ state, isStale, checks, steps, marks }, hasResults) {
    const { say } = this;
    if (marks.length) return say(marks.some(({ waits }) => waits) ? "awaitingGrading" : "instructorsGrade");
    const passed = checks.filter(isRight).length;
    if (isStale && state !== "checking") return say("edited");
    if (!hasResults || checks.some(({ crash }) => crash)) return say(state);
    if (steps.length) return say("stepsDone", { done: steps.filter(isDone).length, n: steps.length });
    return passed || state === "failing" ? say("checksPassed", { passed, n: checks.length }) : say(state);
  }

  #task(task, isOpen, isEditing) {
    const { say } = this;
    const { title, state, checks, steps } = task;
    const hasRun = task.score > 0 || checks.some(({ status }) => status);
    const hasResults = hasRun && !["untouched", "checking"].includes(state);
    const summary = [
      icon(state, say),
      span(h("b", {}, title), h("small", {}, this.#progressLabel(task, hasResults))),
      h("span.fx-points", {}, `${hasResults || task.marks.length ? say.number(task.score) : "–"}/${say.number(task.points)}`),
    ];
    // A cell's card is repeated here only while the learner is in their code, where they can't see it.
    const withCard = (check) => ({ ...check, card: check.card ?? (isEditing && check.cellCard) });
    const failuresIn = (subset) => distinctFailures(subset).map(withCard);
    if (state === "checking") {
      const rows = steps.length ? this.#steps(task, failuresIn) : checks.map((check) => this.#firstVerdict(check));
      const early = rows.length > 0 && h("div.fx-content.fx-early", { "data-whole-step": steps.length > 0 }, ...rows);
      return [h("div.fx-row", {}, summary), early];
    }
    const failures = () => (state === "untouched" ? [] : failuresIn(checks));
    const isWholeStep = (answer) => steps.some((step) => step.written.includes(answer) && !step.checks.length);
    const canCompare = state === "done" && this.exercise.recorded.hasSolution && task.answers.length > 0;
    return this.#fold(title, isOpen, summary, () => [
      ...(steps.length ? this.#steps(task, failuresIn) : this.#checks(task, failures(), hasResults)),
      task.written.filter((answer) => !isWholeStep(answer)).map((answer) => this.#written(answer)),
      canCompare && actionRow(action(`${title}/solution`, say("compare"), () => showSolution(this.exercise, task))),
      this.exercise.replay.linkFor(task),
      this.exercise.stress.nodeFor(task),
    ]);
  }

  #firstVerdict(check) {
    if (check.hasFailed) return this.#failure(check, true);
    const remark = !check.isGraded && h("small", {}, this.say("examplesPass"));
    return h("div.fx-row.fx-line", {}, icon(remark ? "checking" : "done", this.say), span(check.title, remark));
  }

  #checks(task, failures, hasResults) {
    const { say, exercise } = this;
    const { title, checks, answers: [answer] } = task;
    const hasStubs = this.#awaitedStubs(task).length > 0;
    return [
      this.#deletedCode(task, task),
      this.#failures(failures, title),
      !failures.length && actionRow(
        action(`${title}/read`, say("toRules"), () => exercise.openTask(title)),
        !hasStubs && answer && action(`${title}/code`, say("toCode"), () => exercise.editCode(answer))),
      this.#stubLinks(title, hasResults && !task.score ? "stubsBlocking" : "stubs", () => this.#awaitedStubs(task)),
      this.#passedFold(checks, title),
      hasResults && !hasStubs && UNSCORED.map(([status, label]) => this.#unscoredRow(checks, status, label)),
    ];
  }

  #steps(task, failuresIn) {
    const { say, exercise } = this;
    const crashed = failuresIn(task.checks).find(({ crash }) => crash);
    if (crashed?.crash.isSyntax) return [!task.hasNewerError && this.#failure(crashed, true)];
    const shown = task.steps.find(({ start }) => start === exercise.focus.page?.start);
    const current = shown?.state === "failing" ? shown : currentStep(task);
    const rows = task.steps.flatMap((step) => {
      const { n, title, state, checks } = step;
      if (step.written.length && !checks.length) return step.written.map((answer) => this.#written(answer, step));
      // One Python error can break every step, and then their other results mean little.
      const isBlocked = crashed && state === "failing" && checks.some(({ crash }) => crash);
      const key = `${task.title}/${n}`;
      const points = `${say.number(sum(checks, "score"))}/${say.number(sum(checks, "points"))}`;
      const open = () => exercise.focus.open(step);
      let remark = whyNoPoints(step, say);
      if (step.practiceLeft) remark = say("practiceLeft");
      else if (step.design?.isMet === false && checks.length && checks.every(isRight)) remark = say("goalUnmet");
      else if (isBlocked) remark = say("blocked");
      else if (state === "failing" && task.isStale) remark = say("edited");
      const summary = [
        icon(state, say),
        h(step === shown ? "b" : "span", {}, title, remark && h("small", {}, remark)),
        task.score > 0 && checks.length > 0 && h("span.fx-points", {}, points),
      ];
      if (state === "untouched" || isBlocked || (state === "done" && step !== shown)) {
        const row = button("fx-row.fx-step", { "data-key": key, onclick: open }, summary);
        if (step !== shown || crashed) return [row];
        return [row, this.#deletedCode(task, step) || (!exercise.focus.gate && this.#blockingStubs(task, step))];
      }
      return this.#fold(key, step === current && !crashed, summary, () => [
        this.#failures(failuresIn(checks).map((check) => ({ ...check, step })), key),
        state === "done" ? this.#passedLines(checks) : this.#passedFold(checks, key),
        step !== shown && actionRow(action(`${key}/open`, say("openStep"), open)),
      ]);
    });
    const skipped = this.#unscoredRow(task.checks, "not checked here", "notHere");
    return [crashed && this.#failure({ ...crashed, step: current }, true), rows, skipped];
  }

  // A definition that the learner has deleted leaves no placeholder to link to.
  #deletedCode(task, { checks }) {
    if (task.state === "untouched" || task.isStale) return null;
    const isDeleted = ({ code, objects }) => code && !defines(sourceOf(code), objects[0]);
    const { message, code } = checks.find((check) => check.status === "not attempted" && isDeleted(check)) ?? {};
    const restore = () => this.exercise.cells.reset(code);
    return message && note("warning", message, action(`${task.title}/reset`, this.say("reset"), restore));
  }

  #blockingStubs(task, step) {
    // A step with one check is one function, and its own row already leads there.
    if (task.state === "untouched" || task.isStale || (step.stubs.length && step.checks.length === 1)) return null;
    const isTested = ({ name }) => step.checks.some(({ objects }) => objects.includes(name.split(".")[0]));
    const hasOwnStep = (stub) => stub.step && task.ownAnswers.includes(stub.cell);
    const isBlocking = (stub) => (hasOwnStep(stub) ? stub.step === step.n : isTested(stub));
    // A check may also need a function from an earlier task.
    return this.#stubLinks(task.title, "stubsOfStep", () => allStubs(this.exercise.tasks).filter(isBlocking), step);
  }

  #failures([first, ...others], key) {
    const summary = [plainIcon("✗"), span(this.say("otherFailures", { n: others.length }))];
    const buildOthers = () => others.map((check) => this.#failure(check));
    const fold = others.length > 0 && this.#fold(`${key}/others`, false, summary, buildOthers);
    return [first && this.#failure(first, true), fold];
  }

  // `find` runs again on a click, because the lines may have moved since the links were drawn.
  #stubLinks(key, label, find, step) {
    const edit = (index) => {
      const { cell, line, name } = find()[index];
      this.exercise.cells.edit(cell, { line });
      this.exercise.sidebar.explain({ name: name.split(".").at(-1) });
    };
    const links = find().map(({ name }, i) => action(`${key}/stub/${i}`, name || this.say("toCode"), () => edit(i)));
    return links.length > 0 && h("div.fx-stubs", {}, muted(this.say(label, step)), links);
  }

  #passedLines(checks) {
    return checks.filter(isRight).map(({ title }) => h("div.fx-row.fx-line", {}, icon("done", this.say), span(title)));
  }

  #passedFold(checks, key) {
    const lines = this.#passedLines(checks);
    const summary = [icon("done", this.say), span(this.say("passed", { n: lines.length }))];
    return lines.length > 0 && this.#fold(`${key}/passed`, false, summary, () => lines);
  }

  #unscoredRow(allChecks, status, label) {
    const checks = allChecks.filter((check) => check.status === status);
    if (!checks.length) return null;
    const [{ cell, code }] = checks;
    const onclick = () => this.exercise.cells.reveal(status === "not attempted" ? code ?? cell : cell);
    const text = span(this.say(label, { n: checks.length }));
    return button("fx-row", { "data-key": label, onclick }, plainIcon(STATUS_ICONS[status] ?? "○"), text);
  }

  #failure(check, isFirst = false) {
    const { say, exercise } = this;
    const { id, crash, card, hasReachedStub } = check;
    const title = crash ? say(crash.isHang ? "hang" : "crash", crash) : check.title;
    const summary = [icon("failing", say, STATUS_ICONS[hasReachedStub ? "wrong" : check.status]), span(title)];
    const details = (...controls) => {
      if (hasReachedStub) return [placeholderCard(check, say("stubReached"), controls)];
      return card ? [narrowCard(check, controls)] : [h("p", {}, withCode(check.message ?? "")), ...controls];
    };
    const printed = h("div.fx-card");
    const canPrint = check.code && !crash?.isSyntax && sourceOf(check.code).includes("print(");
    const showPrinted = (text) => printed.replaceChildren(h("pre.fx-printed", { tabIndex: 0 }, text));
    const debug = async () => showPrinted(await exercise.cells.printedBy(check) || say("nothingPrinted"));
    const actions = actionRow(
      check.code && action(`${id}/code`, crash ? say("toLine", crash) : say("toCode"), () => this.#editFailure(check)),
      check.step && action(`${id}/rules`, say("toHint"), () => this.#showRule(check)),
      !check.isGraded && action(`${id}/cell`, say("toFailure"), () => exercise.cells.reveal(check.cell)),
      canPrint && action(`${id}/debug`, say("debug"), debug));
    const play = exercise.replay.buttonFor(check) || "";
    const lesson = lessonLink(exercise, check) || "";
    const step = check.step ?? check.lesson;
    const rule = () => step && ruleText(exercise.panel.content, step, ruleNumbers(check));
    const crashDetails = () => {
      const hint = exercise.hasLostPoints && muted(say("pointsReturn"));
      const error = h("div.fx-card", {}, h("p", {}, crash.error ?? say("hangHint")), h("pre", {}, crash.code), hint);
      const fold = !crash.isSyntax && this.#fold(`${id}/details`, false, [span(), span(say("failingCase"))], details);
      return [error, play, actions, printed, fold];
    };
    const node = this.#fold(id, isFirst, summary, crash ? crashDetails : () => details(play, rule() || "", lesson, actions, printed));
    node.classList.add("fx-failure");
    return node;
  }

  #showRule(check) {
    if (check.step.start !== this.exercise.focus.page.start) this.#editFailure(check);
    this.exercise.sidebar.explain({ rule: ruleNumbers(check)[0] });
  }

  #editFailure({ crash, code, lesson, step = lesson, title }) {
    const { cells } = this.exercise;
    const place = crash && locateCrash(crash, [code, ...cells.runner.cells]);
    if (place) cells.edit(place.cell, place);
    else this.exercise.editCode(code, step, ruleNumbers({ title })[0]);
  }

  #written(answer, step) {
    const { say, exercise } = this;
    const { id, isBlank, isScored, mark } = answer;
    const canScore = !isBlank && !mark && (config.role !== "solo" || answer.isGraded);
    let detail = say(isBlank ? "notWritten" : "assessNow");
    if (isScored) detail = say("selfAssessed", answer);
    const earlier = { score: answer.earlierScore, points: answer.points };
    if (!isScored && earlier.score > 0) detail = `${say("editedSinceScore", earlier)} ${detail}`;
    if (mark) detail = mark.waits ? say("awaitingGrading") : say("score", answer);
    const state = isScored ? "done" : "untouched";
    const summary = [icon(state, say), span(step?.title ?? say("written"), !exercise.job && h("small", {}, detail))];
    const open = () => (step ? exercise.focus.open(step) : exercise.cells.edit(answer.cell));
    const onclick = () => (mark || (step && isBlank) ? open() : exercise.assess(answer.cell));
    if (!canScore) return button("fx-row.fx-step", { "data-key": id, onclick }, summary);
    return this.#fold(id, !isScored, summary, () => {
      if (!this.#forms.has(id)) this.#forms.set(id, assessmentForm(exercise, answer));
      const edit = action(`${id}/cell`, say("toAnswer"), () => exercise.cells.edit(answer.cell));
      return [h("p", {}, edit), this.#forms.get(id)];
    });
  }
}

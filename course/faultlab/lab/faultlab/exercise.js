// An open exercise: its toolbar button, and the state that the sidebar draws.

import { foldProvided, unfold } from "./folding.js";
import { Goals } from "./goals.js";
import { Replay } from "./replay.js";
import { StressTests } from "./stress.js";
import { linkAnswers } from "./answer-link.js";
import { checkedPages, lastEdit, lastPage, rememberChecked, rememberPage, watchEdits } from "./bookmark.js";
import { Cells } from "./cells.js";
import { withoutGuidance } from "./contract.js";
import { markSeen } from "./demos.js";
import { button, h, holdAtTop } from "./dom.js";
import { Focus } from "./focus.js";
import { config, inCourse, jupyter, post, translator } from "./host.js";
import { KernelGrader } from "./kernel-grader.js";
import { openFile } from "./navigation.js";
import { changeDetector, isCode, nbgrader, sourceOf, tasksOf } from "./outline.js";
import { lineOfStep, locateCrash, workingLine } from "./places.js";
import { preferContract, prefersContract } from "./preferences.js";
import { evaluate, hasError } from "./results.js";
import { saveAssignment } from "./saving/submit.js";
import { ServerGrader } from "./server-grader.js";
import { Sidebar } from "./sidebar.js";
import { currentStep, isDone, isFailing, isUntouched } from "./steps.js";

// Where there's no gradebook to write to, self-assessments are kept under this key of the notebook's metadata.
const ASSESSED_KEY = "faultlab_self_assessment";
// In a narrower panel, the file browser leaves too little room for a step beside its results.
const ROOMY_PX = 1100;
const REDRAW_MS = 120;
const GRADING_REDRAW_MS = 500;
// Editing reloads the results at most this often, which also keeps the grader warm.
const REFRESH_MS = 60_000;
const CLASS_POLL_MS = 30_000;

export async function attach(panel) {
  const path = inCourse(panel.context.path);
  const { language, source } = panel.model.getMetadata("faultlab") ?? {};
  // The exercise's name is its folder in work/NAME/ or exercises/LANGUAGE/NAME/, or else comes from its source file.
  const folder = /^(?:work|exercises\/\w+)\/(?!kept\/)([^/]+)\/[^/]+$/.exec(path)?.[1];
  const name = folder ?? /([^/]+)\.md$/.exec(source ?? "")?.[1];
  // These are an instructor's notebooks, or other people's work.
  const isStaffFolder = /^(build|grading|solutions|source)\//.test(path);
  if (!path || !name || isStaffFolder || (config.role === "staff" && !path.startsWith("work/"))) return null;
  const say = await translator(["en", "ru"].includes(language) ? language : config.language);
  return panel.isDisposed ? null : new Exercise(panel, name, say);
}

class Exercise {
  // The `starters`, and the `grade` or a class's `receipt`, `feedback`, and `notices`. See `lab/results.py`.
  recorded = {};
  // The running job's `phase`, its `results`, and those of just the `examples`. Then the last job's final event.
  job = null;
  outcome = {};
  tasks = [];
  bestScore = 0;
  // Until the first results arrive, every task would look untouched.
  isLoading = true;
  #ranSinceGrade = new WeakSet();  // the cells that have run since the last grade
  #folded = new WeakMap();  // by editor: whether its cell held just the starter code at the last draw
  #timer = null;
  #refreshedAt = 0;
  #hasResumed = false;

  constructor(panel, name, say) {
    Object.assign(this, { panel, name, say, isClass: ["student", "staff"].includes(config.role) });
    this.grader = config.role === "site" ? new KernelGrader(panel, name, say) : new ServerGrader(panel, name, say);
    this.cells = new Cells(panel, say, { onAssess: this.assess.bind(this), onReveal: this.#onReveal.bind(this) });
    this.goals = new Goals(panel);
    this.stress = new StressTests(this);
    this.replay = new Replay(this);
    this.sidebar = new Sidebar(this);
    this.focus = new Focus(this);
    this.#addToolbar();
    linkAnswers(panel);
    panel.addClass("fx-exercise");
    this.#setView(true);
    this.loadingNote = h("p.fx.fx-loading", { role: "status" }, say("loading"));
    panel.content.node.before(this.loadingNote);
    // The chapter's file has the same name.
    panel.title.className += " fx-exercise-tab";
    document.body.style.setProperty("--fx-exercise", JSON.stringify(`${say("exercise")} `));
    panel.model.contentChanged.connect(() => {
      if (panel.isVisible && Date.now() - this.#refreshedAt > REFRESH_MS) this.refresh();
      this.#drawSoon();
    }, panel);
    panel.context.pathChanged.connect(() => this.refresh(), panel);
    jupyter.NotebookActions.executed.connect((_actions, { cell }) => {
      this.#ranSinceGrade.add(cell);
      if (this.checks.some((check) => check.cell === cell)) this.sidebar.switchTo("results");
      this.#drawSoon();
    }, panel);
    const listening = new AbortController();
    const refresh = () => panel.isVisible && this.refresh();
    for (const event of ["focus", "faultlab-reset", "faultlab-online"]) {
      addEventListener(event, refresh, { signal: listening.signal });
    }
    jupyter.app.shell.currentChanged?.connect((shell) => shell.currentWidget === panel && this.refresh(), panel);
    // In a class, grades and teammates' submissions arrive without any event here.
    const poll = this.isClass && setInterval(() => document.hidden || refresh(), CLASS_POLL_MS);
    panel.disposed.connect(() => {
      listening.abort();
      clearInterval(poll);
    });
    const checkedIds = checkedPages(panel);
    panel.content.widgets.filter(({ model }) => checkedIds.includes(model.id)).forEach(markSeen);
    this.draw();
    panel.content.activeCellChanged.connect(() => {
      // This also fires while cells are being replaced, as on a reload from disk. In that case, `tasks` is stale.
      const isInSync = panel.content.widgets.length === panel.model.cells.length;
      if (isInSync && !this.tasks.some(({ start }) => start.isDisposed)) this.focus.draw();
      this.#drawSoon();
    }, panel);
    panel.sessionContext.statusChanged.connect(() => this.#drawSoon(), panel);
    panel.content.node.addEventListener("click", ({ target }) => {
      const isNewPage = this.focus.page?.state === "untouched" && !this.focus.editor;
      if (isNewPage && target.closest(".fx-answer .cm-content")) this.sidebar.switchTo("instructions");
    });
    if (config.role !== "site") watchEdits(panel);
    refresh();
  }

  get checks() { return this.tasks.flatMap((task) => task.checks); }
  get written() { return this.tasks.flatMap((task) => task.written); }

  get currentTask() {
    const { widgets, activeCellIndex } = this.panel.content;
    // Run All leaves the selection on the summary, which doesn't belong to the last task.
    if (widgets[activeCellIndex]?.hasClass("fx-summary")) return undefined;
    return this.tasks.findLast(({ start }) => widgets.indexOf(start) <= activeCellIndex);
  }

  get currentChecks() { return (this.focus.page ?? this.currentTask)?.checks ?? []; }

  // A returning learner goes back to where they were, unless they have already moved.
  async #resume() {
    if (this.#hasResumed || !this.panel.isVisible) return;
    this.#hasResumed = true;
    if (this.focus.page && this.panel.node.offsetWidth < ROOMY_PX) jupyter.app.shell.collapseLeft?.();
    const hasMoved = this.panel.content.activeCellIndex > 0 || this.focus.page !== this.focus.pages[0];
    const { cell, line } = lastEdit(this.panel);
    const place = hasMoved ? undefined : this.#placeToResume(cell);
    if (place && this.focus.page) this.focus.turnTo(place);
    if (this.focus.page) rememberPage(this.panel, this.focus.page);
    if (hasMoved) return;
    this.sidebar.draw();
    const isEditedHere = place?.answers.includes(cell) || place?.cells.includes(cell);
    const resumesEditing = isEditedHere && !place.design && !this.focus.gate;
    const isLaterPage = place && place.start !== this.focus.pages[0]?.start;
    if (isLaterPage && (this.focus.editor || !resumesEditing)) await this.cells.reveal(place.start);
    if (resumesEditing) await this.cells.edit(cell, { line });
    else this.scrollToWork();
    const hasNews = this.job || this.outcome.end || this.sidebar.hasProblem || (place && isFailing(place));
    // Turning the page uncovers the instructions, even if the learner picked another tab while they were waiting.
    if (this.sidebar.requestedView) this.sidebar.switchTo(this.sidebar.requestedView);
    else if (hasNews) this.sidebar.switchTo("results");
    this.sidebar.showFailure();
  }

  // The page that the learner left, unless it's done. Otherwise, the step or the task that's underway.
  #placeToResume(lastEditedCell) {
    const page = lastPage(this.panel, this.focus.pages);
    // A practice drill counts as done once its cell has run, although the learner may still be playing it.
    const hasDrill = page?.cells.some((cell) => sourceOf(cell).startsWith("oncall_drill("));
    if (page && (hasDrill || !isDone(page))) return page;
    if (this.tasks.every(isUntouched)) return undefined;
    const unfinished = this.tasks.filter((task) => !isDone(task));
    const lastEdited = unfinished.find(({ learnerCells }) => learnerCells.includes(lastEditedCell));
    const underway = unfinished.find((candidate) => !isUntouched(candidate) && !candidate.isOptional);
    const task = lastEdited ?? underway ?? unfinished[0];
    return task && (currentStep(task) ?? task.steps[0] ?? task);
  }

  // The guided view shows one step at a time. The other one is the plain notebook, with its test cells.
  get isGuided() { return this.panel.hasClass("fx-guided"); }

  #setView(isGuided) {
    this.panel.toggleClass("fx-guided", isGuided);
    this.#folded = new WeakMap();
    // The site listens for this, to hide its menus.
    dispatchEvent(new CustomEvent("faultlab-view", { detail: { isGuided } }));
  }

  toggleView() {
    this.#setView(!this.isGuided);
    this.draw();
    if (this.focus.page) holdAtTop(this.panel.content, () => this.focus.page.start.node);
  }

  chooseView(isContract) {
    const { task: { title }, editor } = this.focus;
    preferContract(isContract);
    this.draw();
    return this.openTask(title, editor);
  }

  openTask(title, keptEditor) {
    const task = this.tasks.find((candidate) => candidate.title === title);
    if (this.focus.page) return this.focus.open(currentStep(task) ?? task.steps[0] ?? task, keptEditor);
    this.sidebar.show();
    return this.cells.reveal(task.start);
  }

  editCode(cell, step, rule) {
    if (step && !step.isLesson) this.focus.turnTo(step);
    const starters = this.recorded.starters ?? {};
    const [starter] = starters[nbgrader(cell).grade_id] ?? [];
    const line = (step && lineOfStep(cell, step.n, rule, starter)) ?? workingLine(cell, starters);
    this.cells.edit(cell, { line });
  }

  // A workbench takes the editor's place or the whole window, so its step's goal goes beside it.
  #onReveal(cell) {
    this.draw();
    if (cell !== this.focus.editor) this.sidebar.uncoverNotebook();
    if (!cell?.hasClass("fx-design")) return;
    this.sidebar.switchTo("instructions");
    const { widgets } = this.panel.content;
    if (cell === this.focus.editor) widgets[widgets.indexOf(cell) - 1].node.scrollIntoView({ block: "start" });
  }

  // Brings the current step's lines into the pinned editor, without moving the cursor.
  async scrollToWork() {
    const { editor: cell, page } = this.focus;
    if (!cell || !page.answers.includes(cell)) return;
    await cell.ready;
    this.#foldAnswers();
    const [starter] = this.#startersOf(cell);
    const line = lineOfStep(cell, page.n, undefined, starter) ?? workingLine(cell, this.recorded.starters ?? {});
    const { EditorView } = jupyter.codeMirror;
    const offset = cell.editor.getOffsetAt({ line, column: 0 });
    cell.editor.editor.dispatch({ effects: EditorView.scrollIntoView(offset, { y: "center" }) });
  }

  #startersOf(cell) { return this.recorded.starters?.[nbgrader(cell).grade_id] ?? []; }

  // An answer is folded when it first appears and when it returns to its starter code. Errors stay in sight.
  #foldAnswers() {
    const answers = this.tasks.flatMap(({ ownAnswers }) => ownAnswers).filter(({ editor }) => editor);
    const crashes = this.checks.filter(({ crash }) => crash).map(({ crash }) => locateCrash(crash, answers));
    for (const cell of answers.filter((answer) => this.#startersOf(answer).length)) {
      const { editor } = cell;
      const isStarter = this.#startersOf(cell).includes(sourceOf(cell));
      const shouldFold = !this.#folded.has(editor) || (isStarter && !this.#folded.get(editor));
      this.#folded.set(editor, isStarter);
      if (!this.isGuided || hasError(cell)) unfold(editor);
      else if (shouldFold) foldProvided(editor, this.#startersOf(cell), (n) => this.say("provided", { n }));
      for (const crash of crashes) if (crash?.cell === cell) unfold(editor, crash.line);
    }
  }

  // Opens a written answer's rubric. A solo learner's score goes in the gradebook, so the answer must get there first.
  async assess(cell) {
    const answer = () => this.written.find((written) => written.cell === cell);
    const isReady = () => config.role !== "solo" || answer().isGraded;
    this.draw();
    if (answer().isBlank || answer().mark) return this.cells.edit(cell);
    this.sidebar.show();
    if (!isReady()) await this.start();
    return isReady() && !this.job && this.sidebar.list.showRubric(answer().id);
  }

  // Whoever checks a step wants to know why it fails, even if they haven't made its prediction.
  #beginCheck() {
    this.replay.beginCheck();
    this.sidebar.requestedView = "results";
    const { page } = this.focus;
    if (!page) return;
    const lessons = page.checks.flatMap(({ lesson }) => lesson ?? []);
    for (const part of new Set([page, ...lessons])) {
      markSeen(part.start);
      rememberChecked(this.panel, part);
    }
  }

  // Runs check cells, which try only the example cases.
  async runChecks(checks) {
    this.#beginCheck();
    for (const { cell } of checks) this.#ranSinceGrade.add(cell);
    await this.cells.run(checks.map(({ cell }) => cell));
    this.draw();
    this.sidebar.showFailure();
    this.replay.showResult();
  }

  // In a solo learner's own copy, Shift+Enter in an answer does what the button does. Elsewhere it runs only the
  // examples, because the button would submit to a class, tie up the site's only kernel, or adopt the copy.
  async runAnswer(cell, { examplesOnly, checks }) {
    if (cell.hasClass("fx-demo")) await this.cells.runDemo(cell);
    else if (examplesOnly || config.role !== "solo" || this.isOtherCopy) await this.#runExamples(cell, checks);
    else await Promise.all([this.start(), this.cells.run([cell])]);
  }

  async #runExamples(cell, chosenChecks) {
    this.sidebar.show();
    // After a restart, the checks would rerun the endless loop that the learner has just stopped.
    if (!(await this.cells.run([cell]))) return;
    const testingTasks = this.tasks.filter((task) => task === this.focus.task || task.ownAnswers.includes(cell));
    if (hasError(cell)) await this.panel.content.scrollToCell(cell, "end");
    else await this.runChecks(chosenChecks || testingTasks.flatMap(({ checks }) => checks).filter(({ code }) => code === cell));
  }

  #addToolbar() {
    const shortcut = /Mac/.test(navigator.platform) ? "⌘⇧↵" : "Ctrl+Shift+Enter";
    const label = this.say(this.isClass ? "submit" : "grade");
    this.button = button("fx-primary", { title: shortcut, onclick: () => this.start() }, label);
    // A click leaves the cursor in the editor.
    this.button.onmousedown = (event) => event.preventDefault();
    // Otherwise, the toolbar would move the focus from the sidebar to a cell, which hides the results.
    this.button.addEventListener("click", (event) => this.sidebar.node.matches(":focus-within") && event.stopPropagation());
    // The toolbar moves its last items into a popup when it's narrow.
    const node = h("div.fx-toolbar", {}, this.button);
    this.panel.toolbar.insertItem(0, "faultlab-grade", new jupyter.Widget({ node }));
  }

  get hasLostPoints() { return this.recorded.grade?.score < this.bestScore; }

  get isOtherCopy() {
    const folder = inCourse(this.panel.context.path).replace(/[^/]*$/, "");
    return config.role !== "site" && (folder !== `work/${this.name}/` || Boolean(this.recorded.isOtherCopy));
  }

  // Whether the learner has changed any code or answer since these sources were submitted.
  differsFrom(sources) {
    const cells = this.panel.content.widgets.filter((cell) => isCode(cell) || cell.model.getMetadata("nbgrader"));
    return cells.some(changeDetector(["", ...sources]));
  }

  get assessed() { return this.panel.model.getMetadata(ASSESSED_KEY) ?? {}; }
  set assessed(value) { this.panel.model.setMetadata(ASSESSED_KEY, value); }

  #drawSoon(delayMs = REDRAW_MS) { this.#timer ??= setTimeout(() => this.draw(), delayMs); }

  #drawNext() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.draw());
  }

  async refresh() {
    if (this.job) return;
    this.#refreshedAt = Date.now();
    let isRunning = false;
    try {
      isRunning = await this.grader.prepare();
      await this.#load();
      if (this.outcome.isTransient) this.outcome = {};
    } catch (error) {
      this.outcome = { end: "failed", message: this.say.error(error), isTransient: true };
    }
    this.isLoading = false;
    this.draw();
    this.#resume();
    if (isRunning && !this.isOtherCopy) await this.#trackJob((onEvent) => this.grader.follow(onEvent));
  }

  async #load() {
    const recorded = await this.grader.load();
    const gradeIn = ({ grade, feedback }) => JSON.stringify([grade?.time, feedback?.marks]);
    const isNewGrade = gradeIn(recorded) !== gradeIn(this.recorded);
    this.recorded = recorded;
    if (this.isOtherCopy) this.recorded = { isOtherCopy: recorded.isOtherCopy, hasSolution: recorded.hasSolution };
    this.bestScore = Math.max(this.bestScore, recorded.grade?.score ?? 0);
    if (isNewGrade) this.#ranSinceGrade = new WeakSet();
  }

  async start() {
    this.#beginCheck();
    // On the site, a stress test uses the kernel that grading needs.
    if (this.stress.isRunning) await this.stress.stop();
    this.sidebar.show();
    if (this.job) {
      // Results arrive task by task, so a learner can fix the first failure before the job ends.
      this.job.needsRerun = this.differsFrom(this.job.sources);
      return;
    }
    this.cells.clearErrors();
    if (this.isOtherCopy) await this.#adoptCopy();
    else await this.#trackJob((onEvent) => this.#run(onEvent));
  }

  async #run(onEvent) {
    if (this.isClass && !(await this.#mayReplaceTeamsWork())) return {};
    return this.grader.run(onEvent, this.currentChecks.map(({ id }) => id));
  }

  async #mayReplaceTeamsWork() {
    const { Dialog, showDialog } = jupyter;
    await this.#load();  // a teammate may have submitted since the last refresh
    const { say, recorded: { teammatesWork } } = this;
    if (!teammatesWork) return true;
    const buttons = [Dialog.cancelButton({ label: say("cancel") }), Dialog.warnButton({ label: say("replace") })];
    const body = `${teammatesWork} ${say("replaceTitle")}`;
    return (await showDialog({ title: say("submit"), body, buttons, defaultButton: 0 })).button.accept;
  }

  // Refreshing fetches a page that was released while the exercise was open. An open tab still has the old one.
  async openFeedback(index) {
    await this.refresh();
    const page = this.recorded.feedback?.pages[index];
    if (!page) return;
    const { context } = await openFile(page);
    if (context.isReady) await context.revert();
  }

  async #trackJob(run) {
    if (this.job) return;
    const job = { phase: "saving", results: {}, examples: {}, sources: this.panel.content.widgets.map(sourceOf) };
    Object.assign(this, { job, isLoading: false, outcome: {}, previousScore: this.recorded.grade?.score });
    this.sidebar.beginJob();
    this.draw();
    try {
      this.outcome = await run(({ phase, check, result, examplesOnly }) => {
        if (!check) {
          job.phase = phase;
          this.sidebar.drawProgress();
          return;
        }
        const { currentChecks } = this;
        const isFirst = !currentChecks.some(({ id }) => job.results[id] || job.examples[id]);
        job[examplesOnly ? "examples" : "results"][check] = result;
        const has = (checks) => checks.some(({ id }) => id === check);
        const ends = (checks) => has(checks) && checks.every(({ id }) => job.results[id]);
        // Drawing takes CPU from the grader, so most results wait for the next redraw.
        const isNews = has(currentChecks) && (isFirst || result.status !== "right");
        if (isNews || ends(currentChecks) || ends(this.checks)) this.#drawNext();
        else this.#drawSoon(GRADING_REDRAW_MS);
      });
      await this.#load();
    } catch (error) {
      this.outcome = { end: "failed", message: this.say.error(error) };
    }
    this.job = null;
    this.draw();
    // The receipt is the only sign that submitting worked, so nothing that moved the selection may hide it.
    if (this.isClass && this.sidebar.requestedView === "results") this.sidebar.switchTo("results");
    this.sidebar.showFailure();
    if (job.needsRerun && this.outcome.end === "done") await this.start();
    else if (this.outcome.end === "done") this.replay.showResult();
  }

  // Only the copy in work/ is submitted, so a download or a duplicate has to take its place first.
  async #adoptCopy() {
    const { Dialog, documents, showDialog } = jupyter;
    const { say, name, panel } = this;
    const buttons = [Dialog.cancelButton({ label: say("cancel") }), Dialog.okButton({ label: say("adopt") })];
    if (!(await showDialog({ title: say("adoptTitle"), body: say("adoptBody"), buttons })).button.accept) return;
    try {
      await panel.context.save();
      await saveAssignment(name);
      const { path } = await post("adopt", { path: inCourse(panel.context.path), language: say.language });
      await documents.closeFile(config.prefix + path);
      await openFile(path);
      panel.close();
    } catch (error) {
      this.outcome = { end: "failed", message: say.error(error) };
      this.draw();
    }
  }

  draw() {
    clearTimeout(this.#timer);
    this.#timer = null;
    if (this.panel.isDisposed) return;
    const outline = tasksOf(this.panel.content.widgets, this.say("exercise"));
    const assessed = config.role === "solo" ? {} : this.assessed;
    const isGrading = Boolean(this.job) && !this.isClass;
    if (isGrading) {
      const { results, examples, sources } = this.job;
      // A failed example is a failure already, but passing them all proves little.
      const failures = Object.entries(examples).filter(([_id, { status }]) => status !== "right");
      const grade = { sources, results: { ...Object.fromEntries(failures), ...results } };
      this.tasks = evaluate(outline, { ...this.recorded, grade }, new WeakSet(), assessed, this.goals);
      for (const task of this.tasks) if (!task.checks.every(({ id }) => results[id])) task.state = "checking";
    } else {
      this.tasks = evaluate(outline, this.recorded, this.#ranSinceGrade, assessed, this.goals);
      this.cells.adapt(this.tasks, this.recorded.starters);
    }
    if (this.isGuided && prefersContract()) this.tasks = this.tasks.map(withoutGuidance);
    this.focus.draw();
    this.#foldAnswers();
    if (this.#hasResumed && this.focus.page) rememberPage(this.panel, this.focus.page);
    this.loadingNote.hidden = !this.isLoading;
    this.button.setAttribute("aria-disabled", Boolean(this.job));
    this.sidebar.draw();
  }
}

// How an exercise's cells look and behave beside the sidebar. The styling isn't saved in the notebook's file.

import { workbenchInCode } from "./fallback.js";
import { Prediction } from "./prediction.js";
import { renderNow } from "./rendering.js";
import { structureOf } from "./structure.js";
import { definitionsIn, isHelper, isPractice, isSummary, isUngraded, markSeen, planName, prerequisites } from "./demos.js";
import { action, addFooter, h, holdAtTop, tool } from "./dom.js";
import { jupyter } from "./host.js";
import {
  blankLines, defines, errorsIn, isAnswer, isCode, linesOf, nbgrader, OPENS_PANEL, sourceOf, withoutBlanks,
} from "./outline.js";
import { isUnwritten } from "./results.js";
import { Runner } from "./runner.js";
import { keepCopy } from "./saving/copies.js";
import { snapshotOfModel } from "./saving/document.js";

const PRINTED_CHARS_MAX = 5000;

export class Cells {
  #adapted = new WeakSet();
  #predictions = new WeakMap();
  #starters = {};

  constructor(panel, say, { onAssess, onReveal }) {
    Object.assign(this, { panel, say, onAssess, onReveal });
    this.runner = new Runner(panel, (cell) => (cell ? this.#runPrerequisites(cell) : this.#closeWorkbenches()));
    panel.content.node.addEventListener("click", (event) => this.#editOnClick(event));
  }

  // After a restart, a workbench would look live but couldn't save a change.
  #closeWorkbenches() {
    for (const cell of this.runner.cells.filter(isUngraded)) {
      // This goes by the code, because the learner may have opened one from a cell of their own.
      const { design, drill } = workbenchInCode(sourceOf(cell));
      if (design || drill) cell.model.outputs.clear();
    }
  }

  // Like Check and grade, a check cell should test the code on the screen, whether or not the learner has run it.
  #runPrerequisites(target) {
    const { widgets } = this.panel.content;
    const firstSection = widgets.findIndex((cell) => structureOf(cell).starts === "section");
    const isRequired = (cell) => isAnswer(cell) || widgets.indexOf(cell) < firstSection;
    const needed = prerequisites(target, this.runner.above(target), isRequired);
    // The later answers may extend the one that changed, so they run again too.
    const firstStale = needed.findIndex((cell) => !this.runner.isCurrent(cell));
    for (const cell of firstStale < 0 ? [] : needed.slice(firstStale)) {
      if (isRequired(cell)) this.#queue(cell);
      else this.runner.runQuietly(cell, definitionsIn(cell));
    }
  }

  // An error in one task, which may be out of sight, mustn't cancel another task's cells.
  #queue(cell) { return this.runner.run([cell], { stopOnError: false }); }

  // Resolves to false if the kernel stopped before it replied.
  async run(cells) {
    await this.runner.connect();
    const replies = await Promise.all(cells.map((cell) => {
      this.#runPrerequisites(cell);
      return this.#queue(cell);
    }));
    return replies.flat().every(Boolean);
  }

  // A panel is about as tall as the window, so it goes to the top. Other output leaves room for some of its code.
  async runDemo(cell) {
    this.#predictions.get(cell)?.commit();
    // A workbench hides its code, and with it JupyterLab's own sign that the cell is running.
    cell.node.style.setProperty("--fx-waiting", JSON.stringify(this.say("runningCode")));
    await this.run([cell]).finally(() => cell.node.style.removeProperty("--fx-waiting"));
    if (cell.isDisposed) return;
    this.onReveal(cell);
    cell.outputArea.node.style.scrollMarginTop = OPENS_PANEL.test(sourceOf(cell)) ? "4px" : "160px";
    holdAtTop(this.panel.content, () => cell.outputArea?.node);
  }

  // Queues whatever a cell needs, without running the cell itself.
  async prepare(cell) {
    await this.runner.connect();
    this.#runPrerequisites(cell);
  }

  // The grader doesn't keep what a check's calls print, so replay the failing case in the kernel.
  async printedBy({ cell, snippet }) {
    await this.prepare(cell);
    let text = "";
    const future = this.runner.request(snippet || sourceOf(cell));
    future.onIOPub = ({ content }) => { text = (text + (content.text ?? "")).slice(0, PRINTED_CHARS_MAX); };
    await future.done;
    return text.replace(/^\n/gm, `${this.say("emptyLine")}\n`);
  }

  // JupyterLab would take the keys typed after a single click as commands.
  #editOnClick({ target }) {
    if (!target.closest(".fx-written .jp-RenderedMarkdown") || target.closest("a")) return;
    const cell = this.panel.content.widgets.find(({ node }) => node.contains(target));
    // An answer with several sections has a placeholder in each.
    const isBlank = (p) => p.textContent.split("\n").includes(structureOf(cell).blank);
    const blanks = [...cell.node.querySelectorAll(".jp-RenderedMarkdown p")].filter(isBlank);
    this.edit(cell, { line: blankLines(cell)[blanks.indexOf(target.closest("p"))], scroll: false });
  }

  adapt(tasks, starters) {
    this.#starters = starters ?? {};
    this.panel.content.widgets.forEach((cell) => {
      if (this.#adapted.has(cell)) return;
      this.#adapted.add(cell);
      const { solution, grade } = nbgrader(cell);
      const isEditable = isCode(cell) && (solution || isPractice(cell));
      if (isEditable) cell.updateEditorConfig({ lineNumbers: true, highlightActiveLine: true });
      if (solution) cell.addClass(isCode(cell) ? "fx-answer" : "fx-written");
      if (cell.hasClass("fx-answer")) addFooter(cell, action("reset", this.say("reset"), () => this.reset(cell)));
      if (cell.hasClass("fx-written") && grade) this.#addRubricButton(cell);
      if (structureOf(cell).role === "setup" || isHelper(cell)) cell.addClass("fx-folded");
      // Beside the sidebar, the summary would be a second score, so it's hidden.
      else if (isSummary(cell)) cell.addClass("fx-summary");
      else if (isUngraded(cell)) this.#addRunButton(cell);
    });
    for (const { checks, ownAnswers, isStale } of tasks) {
      this.#markChecks(checks);
      const unparsable = checks.filter(({ crash }) => crash?.isSyntax).map(({ code }) => code);
      for (const cell of ownAnswers) cell.toggleClass("fx-crashed", !isStale && unparsable.includes(cell));
    }
  }

  #addRunButton(cell) {
    const plan = planName(cell);
    cell.addClass("fx-demo");
    cell.toggleClass("fx-design", Boolean(plan));
    if (plan) this.runner.cells.filter(isAnswer).find((answer) => defines(sourceOf(answer), plan))?.addClass("fx-plan");
    const onSkip = () => {
      markSeen(cell);
      this.onReveal();
    };
    const { drill, prediction } = structureOf(cell);
    const run = () => this.runDemo(cell);
    const openLabel = drill ? "openDrill" : "openWorkbench";
    const runButton = tool(this.say(plan ? openLabel : "run"), run);
    if (prediction) this.#predictions.set(cell, new Prediction(cell, prediction, this.say, run));
    addFooter(cell, this.#predictions.get(cell)?.node, runButton, action("skip", this.say("skip"), onSkip));
  }

  async reset(cell) {
    const { say } = this;
    const { Dialog, showDialog, showErrorMessage } = jupyter;
    const [starter] = this.#starters[nbgrader(cell).grade_id] ?? [];
    if (starter === undefined) return showErrorMessage(say("reset"), say("noStarter"));
    const buttons = [Dialog.cancelButton({ label: say("cancel") }), Dialog.warnButton({ label: say("reset") })];
    if (!(await showDialog({ title: say("reset"), body: say("resetBody"), buttons })).button.accept) return null;
    try {
      const { context, model } = this.panel;
      const hasOwnCode = sourceOf(cell).trim() && sourceOf(cell) !== starter;
      if (hasOwnCode) await keepCopy(context, snapshotOfModel(model), "keptBeforeReset", cell.model.id);
    } catch (error) {
      return showErrorMessage(say("reset"), say.error(error));
    }
    // An edit through CodeMirror's view can be undone like any other.
    cell.editor.editor.dispatch({ changes: { from: 0, to: cell.editor.editor.state.doc.length, insert: starter } });
    return this.edit(cell);
  }

  #addRubricButton(cell) {
    const words = h("span.fx-muted");
    const countWords = () => withoutBlanks(cell).match(/[\p{L}\d]\S*/gu)?.length ?? 0;
    const update = () => { words.textContent = this.say("words", { n: countWords() }); };
    update();
    cell.model.contentChanged.connect(update, cell);
    const button = tool(this.say("toRubric"), () => {
      if (isUnwritten(cell)) words.textContent = this.say("notWritten");
      this.onAssess(cell);
    });
    // Leaving the editor can resize the cell, which would move the button in the middle of the click.
    button.onmousedown = (event) => event.preventDefault();
    addFooter(cell, button, words);
  }

  // Check and grade doesn't run the cells, so an old error would stay under code that's been fixed.
  clearErrors() {
    for (const cell of this.runner.cells) if (isAnswer(cell) && errorsIn(cell).length) cell.model.outputs.clear();
  }

  // Tells exercise.css how much of each check cell's output to show: the whole card, one line, or nothing.
  #markChecks(checks) {
    const firstUntouched = checks.find(({ cellResult }) => cellResult?.status === "not attempted");
    for (const check of checks) {
      const { cellResult: result, cell } = check;
      const hasNoMessage = !result?.message || result.message === this.say("examplesPassed");
      let output = "whole";
      if (check.isSuperseded || (result?.status === "not attempted" && check !== firstUntouched)) output = "hidden";
      else if (check.name && result?.status === "right" && hasNoMessage) output = "line";
      // Assertions are worth reading, but a call to `check` says nothing that the sidebar doesn't.
      const isQuiet = output !== "whole" || result?.status === "not attempted" || !cell.model.outputs?.length;
      cell.toggleClass("fx-folded", Boolean(check.name) && isQuiet);
      if (cell.node.dataset.fxOutput !== output) cell.node.dataset.fxOutput = output;
      if (cell.node.dataset.fxStatus !== (check.status ?? "")) cell.node.dataset.fxStatus = check.status ?? "";
    }
  }

  async reveal(cell, align = "start") {
    const notebook = this.panel.content;
    // In edit mode, selecting a text cell would show its Markdown.
    notebook.mode = "command";
    notebook.activeCellIndex = notebook.widgets.indexOf(cell);
    notebook.deselectAll();
    renderNow(notebook, [cell]);
    await notebook.scrollToCell(cell, align);
    if (align === "start") holdAtTop(notebook, () => cell.node);
    cell.node.focus({ preventScroll: true });
  }

  // Opens a cell's editor at `line`, which counts from 0. A placeholder is selected, so that typing replaces it.
  async edit(cell, { line, scroll = true } = {}) {
    const isActive = cell === this.panel.content.activeCell && cell.inViewport;
    if (scroll && !isActive) await this.reveal(cell, "center");
    this.panel.content.activeCellIndex = this.panel.content.widgets.indexOf(cell);
    await cell.ready;
    if (cell.model.type === "markdown") cell.rendered = false;
    await new Promise(requestAnimationFrame);
    this.panel.content.mode = "edit";
    const { editor } = cell;
    const lines = linesOf(cell);
    line ??= blankLines(cell)[0] ?? lines.length - 1;
    line = Math.min(line, lines.length - 1);
    const text = lines[line];
    const end = { line, column: text.length };
    const placeholder = text === structureOf(cell).blank ? 0 : text.search(/raise NotImplementedError\(\)$/);
    editor.focus();
    editor.setSelection({ start: placeholder < 0 ? end : { line, column: placeholder }, end });
    if (!scroll) return;
    const placement = isActive ? { y: "nearest", yMargin: 120 } : { y: "start", yMargin: 140 };
    // `editor.editor` is CodeMirror's view. JupyterLab's own methods would leave the line at the window's edge.
    editor.editor.dispatch({ effects: editor.editor.constructor.scrollIntoView(editor.getOffsetAt(end), placement) });
  }
}

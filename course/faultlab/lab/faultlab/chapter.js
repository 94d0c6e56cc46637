// An open chapter: its reading view, the switch to the plain notebook, and the tour's own button.

import { AutoRun } from "./autorun.js";
import { ChapterCell } from "./chapter-cell.js";
import { recall, remember } from "./preferences.js";
import { action, addFooter, h, primary, redraw, tool } from "./dom.js";
import { EditMark } from "./edit-mark.js";
import { config, jupyter, post } from "./host.js";
import { CHAPTER, FIRST_TOPIC, openChapter, openExercise, openHome, TOUR } from "./navigation.js";
import { isCode, sourceOf } from "./outline.js";
import { Place } from "./place.js";
import { keepPredictions } from "./predictions.js";
import { Reading } from "./reading.js";

const TOUR_ANSWER = /check_payments|def pay\(/;
const PLAIN_VIEW_KEY = "faultlab-plain-chapters";
const recordVisit = (body) => post("visit", body).catch(console.warn);

// Without the published code, every cell just waits for a click.
async function publishedChapter(language, name) {
  return await post("chapter", { language, name }).catch(console.warn) ?? { cells: [], keys: {}, sources: {} };
}

export class Chapter {
  #views = new WeakMap();
  #marks = new WeakMap();

  constructor(panel, path, say) {
    const [, language, name] = CHAPTER.exec(path);
    const listeners = { onChange: () => this.#draw(), onRunByHand: (cell) => this.#views.get(cell)?.uncover() };
    const originals = publishedChapter(language, name).then(({ cells, keys, sources }) => {
      this.sources = sources;
      this.reading = new Reading(language, name, keys);
      keepPredictions(panel, this.reading);
      this.place = new Place(panel, this.reading);
      return cells;
    });
    Object.assign(this, { panel, say, autoRun: new AutoRun(panel, originals, listeners) });
    this.tourCell = name === TOUR && this.autoRun.runner.cells.find((cell) => TOUR_ANSWER.test(sourceOf(cell)));
    if (this.tourCell) this.#adaptTour();
    if (/^\d/.test(name)) panel.title.className += " fx-chapter-tab";
    document.body.style.setProperty("--fx-chapter", JSON.stringify(`${say("chapter")} `));
    panel.node.style.setProperty("--fx-show-section", JSON.stringify(say("showSection")));
    const record = () => recordVisit({ name });
    panel.node.addEventListener("focusin", ({ relatedTarget }) => panel.node.contains(relatedTarget) || record());
    if (panel.isVisible) record();
    // JupyterLab's editors have no name for a screen reader to announce.
    for (const cell of this.autoRun.runner.cells) {
      cell.ready.then(() => cell.editor?.editor.contentDOM.setAttribute("aria-label", say("code")));
    }
    this.#addViewSwitch();
    this.#draw();
  }

  // The plain view is JupyterLab's own, in which nothing runs by itself.
  #addViewSwitch() {
    const { panel, say, autoRun } = this;
    const show = (isReading) => {
      panel.toggleClass("fx-reading", isReading);
      autoRun.isEnabled = isReading;
      viewSwitch.textContent = say(isReading ? "plainChapter" : "readingView");
    };
    const viewSwitch = tool("", () => {
      show(!autoRun.isEnabled);
      remember(PLAIN_VIEW_KEY, !autoRun.isEnabled);
      this.place?.restore();
      autoRun.advance();
    }, { "data-key": "view" });
    // The tour is for newcomers, and has only one cell to edit.
    show(Boolean(this.tourCell) || !recall(PLAIN_VIEW_KEY));
    panel.toolbar.insertAfter("spacer", "faultlab-view", new jupyter.Widget({ node: h("div", {}, viewSwitch) }));
  }

  #draw() {
    const { autoRun, panel, reading, say, tourCell } = this;
    panel.toggleClass("fx-opening", !autoRun.hasOriginals);
    if (!autoRun.hasOriginals || panel.isDisposed) return;
    const states = autoRun.states();
    for (const cell of panel.content.widgets) {
      if (!this.#marks.has(cell)) this.#marks.set(cell, new EditMark(cell, this.sources[cell.model.id], reading, say));
      const mark = this.#marks.get(cell);
      const state = states.get(cell.model.id);
      if (cell === tourCell) {
        panel.toggleClass("fx-running", ["pending", "running"].includes(state.status));
        this.drawTourButtons();
      } else if (isCode(cell)) {
        if (!this.#views.has(cell)) this.#views.set(cell, new ChapterCell(cell, autoRun, mark, reading, say));
        this.#views.get(cell).draw(state);
      } else {
        mark.drawAlone();
      }
    }
  }

  // People often paste just their function over the tour's cell, so put back what it needs.
  runAnswer() {
    const { sharedModel } = this.tourCell.model;
    const has = (pattern) => pattern.test(sharedModel.getSource());
    const insert = (text, at = 0) => sharedModel.updateSource(at, at, text);
    if (!has(/^check_payments\(/m)) insert("\n\n\ncheck_payments(pay)", sharedModel.source.length);
    if (has(/\breceipts\b/) && !has(/^\s*receipts\b[^[\n.]*=/m)) insert("receipts = {}\n\n\n");
    if (!has(/import check_payments/)) insert("from faultlab.widgets.tour import check_payments\n\n");
    return this.autoRun.run(this.tourCell);
  }

  #adaptTour() {
    const { panel, say, tourCell: cell } = this;
    panel.addClass("fx-tour");
    cell.addClass("fx-first-task");
    cell.updateEditorConfig({ lineNumbers: true });
    cell.node.style.setProperty("--fx-error", JSON.stringify(`✗ ${say("cantRun")}`));
    cell.node.style.setProperty("--fx-waiting", JSON.stringify(say("runningCode")));
    const footer = addFooter(cell);
    const hasPassed = () => cell.model.outputs.toJSON().some(({ data }) => `${data?.["text/plain"]}`.startsWith("✓"));
    const checkButton = primary("primary", say("checkFix"), () => {
      this.runAnswer();
      cell.editor.focus();
    });
    // In a class, the instructor decides what comes first.
    const nextButtons = config.role !== "solo" ? [primary("primary", say("backHome"), () => openHome(say.language))] : [
      primary("primary", say("firstExercise"), () => openExercise(FIRST_TOPIC, say)),
      action("chapter", say("firstChapter"), () => openChapter(FIRST_TOPIC, say)),
    ];
    const isFixed = () => hasPassed() && !cell.model.isDirty;
    this.drawTourButtons = () => {
      const mark = this.#marks.get(cell);
      redraw(footer, [isFixed(), mark?.status], () => (isFixed() ? nextButtons : [checkButton, mark?.render()]));
    };
    const draw = () => {
      this.drawTourButtons();
      // The fix makes the cell longer, which can push the buttons out of the window.
      if (isFixed() && cell.editor?.hasFocus()) footer.scrollIntoView({ block: "nearest" });
    };
    draw();
    for (const signal of [cell.model.outputs.changed, cell.model.stateChanged]) signal.connect(draw, panel);
    cell.model.stateChanged.connect((_cell, { name, newValue }) => {
      if (name !== "executionCount" || !newValue || !hasPassed()) return;
      recordVisit({ passed: true });
    }, panel);
  }
}

// A chapter's code cell in the reading view: what's shown of it, and its buttons. chapter.css reads the attributes.

import { action, addFooter, h, muted, primary, redraw, tool } from "./dom.js";

/** @typedef {import("./cell-status.js").CellState} CellState */

/** @type {Record<string, string>} */
const REASONS = { needsLab: "needsLab", blocked: "needsCellAbove" };

export class ChapterCell {
  #isUncovered = false;
  #header = h("div.fx.fx-code-switch", { "data-lm-suppress-shortcuts": "" });

  /**
   * @param {Faultlab.CodeCell} cell
   * @param {import("./autorun.js").AutoRun} autoRun
   * @param {import("./edit-mark.js").EditMark} mark
   * @param {import("./reading.js").Reading} reading
   * @param {(key: string) => string} say
   */
  constructor(cell, autoRun, mark, reading, say) {
    this.cell = cell;
    this.autoRun = autoRun;
    this.mark = mark;
    this.reading = reading;
    this.say = say;
    this.footer = addFooter(cell);
    cell.ready.then(() => {
      cell.node?.prepend(this.#header);
      // Below a tall output, the Run button would be a screen away from the code.
      cell.node?.querySelector(".jp-Cell-outputWrapper")?.before(this.footer);
    });
    cell.model.stateChanged.connect(() => autoRun.advanceSoon(), cell);
  }

  // Whoever runs a cell wants to see its output.
  uncover() {
    this.#isUncovered = true;
    this.reading.set(this.cell, "isUncovered", true);
    this.autoRun.onChange();
  }

  /** @param {CellState} state */
  draw(state) {
    const { cell, mark, say } = this;
    if (cell.isDisposed) return;
    const { status, facts } = state;
    const { original } = facts;
    const hasOutput = cell.model.outputs.length > 0;
    const isComing = status === "pending" || status === "running";
    const isCovered = this.#isCovered(state);
    const showsCover = isCovered && (isComing || (status === "done" && hasOutput));
    const isOutdated = hasOutput && !isCovered && !state.isCurrent && status !== "running";
    // A lab offers this at both of its ends, and wherever it has gone wrong.
    const isAtRest = isComing || (status === "done" && state.lab === "uses");
    const canStartOver = Boolean(state.lab && state.labStart) && !isAtRest && status !== "startsLab";
    this.#setData({ fxStatus: status, fxShows: original?.shows ?? "result" });
    cell.toggleClass("fx-setup", original?.shows === "nothing" && !mark.status && status !== "failed");
    cell.toggleClass("fx-covered", isCovered);
    cell.toggleClass("fx-edited", mark.status === "edited");
    cell.toggleClass("fx-outdated", isOutdated);
    const canFold = Boolean(original?.is_folded) || cell.inputHidden;
    redraw(this.#header, [canFold, cell.inputHidden], () => [canFold && this.#codeSwitch()]);
    const isBlank = !facts.text.trim();
    redraw(this.footer, [status, showsCover, isOutdated, canStartOver, mark.status, isBlank], () => [
      showsCover ? this.#cover() : !isBlank && this.#runControls(status),
      canStartOver && this.#startOverButton(),
      isOutdated && !isComing && h("p.fx-outdated-note", {}, say("outdatedOutput")),
      mark.render(),
    ]);
  }

  /** @param {Record<string, string>} values */
  #setData(values) {
    const { dataset } = this.cell.node;
    for (const [name, value] of Object.entries(values)) if (dataset[name] !== value) dataset[name] = value;
  }

  // As on the site, an output that answers a question waits for the reader's guess. A panel asks for its own.
  /** @param {CellState} state */
  #isCovered({ status, facts: { original } }) {
    const isAnswer = original?.follows_question && ["figure", "result"].includes(original.shows);
    if (!isAnswer || status === "failed") return false;
    this.#isUncovered ||= Boolean(this.reading.get(this.cell, "isUncovered"));
    return !this.#isUncovered;
  }

  #startOverButton() {
    const startOver = () => this.autoRun.startLabOver(this.cell);
    return tool(this.say("startOver"), startOver, { title: this.say("startOverHint"), "data-key": "start-over" });
  }

  #cover() {
    const cover = action("cover", this.say("predictFirst"), () => this.uncover());
    cover.className = "fx-cover";
    return cover;
  }

  #codeSwitch() {
    const { cell } = this;
    const toggle = () => {
      cell.inputHidden = !cell.inputHidden;
      this.autoRun.onChange();
    };
    const button = action("code", this.say("code"), toggle);
    button.ariaExpanded = String(!cell.inputHidden);
    return button;
  }

  /** @param {import("./cell-status.js").Status} status */
  #runControls(status) {
    const { say } = this;
    if (status === "done") return [];
    if (status === "pending" || status === "running") return [muted(say("runningCode"))];
    const run = () => {
      this.uncover();
      this.autoRun.run(this.cell);
    };
    if (status === "startsLab") return [primary("run", say("startLab"), run), muted(say("startLabHint"))];
    const button = tool(say("run"), run, { title: say("runHint"), "data-key": "run" });
    return [button, status in REASONS && muted(say(REASONS[status]))];
  }
}

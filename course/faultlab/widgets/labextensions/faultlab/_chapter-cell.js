// A chapter's code cell in the reading view: what's shown of it, and its buttons. chapter.css reads the attributes.

import { action, addFooter, h, muted, primary, redraw, tool } from "./dom.js";

/** @type {Record<string, string>} */
const REASONS = { needsLab: "needsLab", blocked: "needsCellAbove" };

export class ChapterCell {
  #isUncovered = false;
  #header = h("div.fx.fx-code-switch", { "data-lm-suppress-shortcuts": "" });

  /**
   * @param {Faultlab.CodeCell} cell
   * @param {import("./_autorun.js").AutoRun} autoRun
   * @param {(key: string) => string} say
   */
  constructor(cell, autoRun, say) {
    this.cell = cell;
    this.autoRun = autoRun;
    this.say = say;
    this.footer = addFooter(cell);
    cell.ready.then(() => {
      cell.node?.prepend(this.#header);
      // Below a tall output, the Run button would be a screen away from the code.
      cell.node?.querySelector(".jp-Cell-outputWrapper")?.before(this.footer);
    });
    cell.model.contentChanged.connect(() => this.draw(), cell);
    cell.model.metadataChanged.connect(() => this.draw(), cell);
    cell.model.stateChanged.connect(() => this.draw(), cell);
  }

  // Whoever runs a cell wants to see its output.
  uncover() {
    this.#isUncovered = true;
    this.draw();
  }

  draw() {
    const { cell, autoRun } = this;
    if (cell.isDisposed) return;
    const original = autoRun.originalOf(cell);
    const status = autoRun.statusOf(cell);
    const isSetup = original?.shows === "nothing" && !autoRun.isEdited(cell) && status !== "failed";
    const isCovered = this.#isCovered(status);
    this.#setData({ fxStatus: status, fxShows: original?.shows ?? "result" });
    cell.toggleClass("fx-setup", isSetup);
    cell.toggleClass("fx-covered", isCovered);
    const canFold = Boolean(original?.is_folded) || cell.inputHidden;
    redraw(this.#header, [canFold, cell.inputHidden], () => [canFold && this.#codeSwitch()]);
    redraw(this.footer, [status, isCovered], () => (isCovered ? [this.#cover()] : this.#runControls(status)));
  }

  /** @param {Record<string, string>} values */
  #setData(values) {
    const { dataset } = this.cell.node;
    for (const [name, value] of Object.entries(values)) if (dataset[name] !== value) dataset[name] = value;
  }

  // As on the site, an output that answers a question waits for the reader's guess. A panel asks for its own.
  /** @param {import("./_autorun.js").Status} status */
  #isCovered(status) {
    const original = this.autoRun.originalOf(this.cell);
    const isAnswer = original?.follows_question && ["figure", "result"].includes(original.shows);
    const hasOutput = status === "done" ? this.cell.model.outputs.length > 0 : ["pending", "running"].includes(status);
    return Boolean(isAnswer) && hasOutput && !this.#isUncovered;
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
      this.draw();
    };
    const button = action("code", this.say("code"), toggle);
    button.ariaExpanded = String(!cell.inputHidden);
    return button;
  }

  /** @param {import("./_autorun.js").Status} status */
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

// Marks a chapter's cell as edited, and switches it between the reader's text and the course's.

import { action, addFooter, h, redraw } from "./dom.js";
import { sourceOf } from "./outline.js";

export class EditMark {
  /** @type {string | null} The browser keeps this, because the editor's undo history ends with a reload. */
  #reverted;
  /** @type {HTMLElement | undefined} */
  #footer;

  /**
   * @param {Faultlab.ShownCell} cell
   * @param {string | undefined} published The reader's own cell has no such text.
   * @param {import("./reading.js").Reading} reading
   * @param {(key: string) => string} say
   */
  constructor(cell, published, reading, say) {
    this.cell = cell;
    this.published = published;
    this.reading = reading;
    this.say = say;
    this.#reverted = reading.get(cell, "reverted");
  }

  /** @returns {"edited" | "reverted" | null} */
  get status() {
    if (this.published === undefined) return null;
    if (sourceOf(this.cell) !== this.published) return "edited";
    return this.#reverted === null ? null : "reverted";
  }

  render() {
    const { say, status } = this;
    if (!status) return null;
    const revert = () => this.#replaceText(this.published, sourceOf(this.cell));
    const undo = () => this.#replaceText(this.#reverted, null);
    if (status === "reverted") return h("p.fx-edit", {}, action("revert", say("undoRevert"), undo));
    return h("p.fx-edit", {}, h("b", {}, say("cellEdited")), action("revert", say("revertCell"), revert));
  }

  // For a cell of text, which has no other controls.
  drawAlone() {
    if (!this.status && !this.#footer) return;
    this.cell.node.dataset.fxShows = "text";
    this.#footer ??= addFooter(this.cell);
    redraw(this.#footer, this.status, () => [this.render()]);
  }

  /**
   * @param {string} text
   * @param {string | null} reverted
   */
  #replaceText(text, reverted) {
    this.#reverted = reverted;
    this.reading.set(this.cell, "reverted", reverted);
    const { sharedModel } = this.cell.model;
    sharedModel.undoManager?.stopCapturing();
    sharedModel.setSource(text);
  }
}

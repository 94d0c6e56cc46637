// A demo's prediction: the learner commits to a choice or a number, and then sees it beside the answer.

import { hasRunWithoutError } from "./demos.js";
import { action, button, h } from "./dom.js";

// The learner's choice, as an index, or their number. It's saved with the cell's output, so that both survive a reload.
const GUESS_KEY = "faultlab_guess";

/**
 * @typedef {{ (key: string, values?: object): string, number(value: number): string }} Say
 * @typedef {{ connect(listener: () => void, owner: object): void }} Signal
 * @typedef {Faultlab.Cell & { model: { setMetadata(key: string, value: unknown): void, stateChanged: Signal } }} Demo
 */

export class Prediction {
  #question = h("div.fx-question", { role: "group" });
  #reaction = h("p.fx-reaction", { role: "status", tabIndex: -1 });
  #hasRun = false;
  #isRequested = false;
  /** @type {HTMLInputElement | null} */
  #input = null;

  /**
   * @param {Demo} cell
   * @param {Faultlab.Prediction} prediction
   * @param {Say} say
   * @param {() => void} run
   */
  constructor(cell, prediction, say, run) {
    this.cell = cell;
    this.prediction = prediction;
    this.say = say;
    this.run = run;
    this.node = h("div.fx-prediction", {}, this.#question, this.#reaction);
    this.#question.setAttribute("aria-label", say("guess"));
    const hasChoices = this.node.classList.toggle("fx-with-choices", prediction.choices?.length > 0);
    this.#question.append(...(hasChoices ? this.#choices() : [this.#field()]));
    // Otherwise, the notebook would select the cell, which moves things before the click ends.
    this.node.addEventListener("mousedown", (/** @type {Event & { target: Element }} */ event) => {
      if (event.target.closest("button")) event.preventDefault();
    });
    // An older copy has no answer, so what the learner typed just stays beside the output.
    if (prediction.answer === undefined) return;
    cell.model.stateChanged.connect(() => this.#draw(), cell);
    this.#draw();
  }

  #choices() {
    return this.prediction.choices.map((label, index) => {
      const onclick = () => {
        this.#record(index);
        this.run();
      };
      return button("fx-tool.fx-choice", { onclick }, label);
    });
  }

  #field() {
    const isNumber = this.prediction.answer !== undefined;
    const label = this.say(isNumber ? "guessNumber" : "guess");
    const onkeydown = (/** @type {KeyboardEvent} */ { key }) => key === "Enter" && this.run();
    const type = isNumber ? { type: "number", step: "any" } : {};
    this.#input = h("input.fx-guess", { ...type, placeholder: label, "aria-label": label, onkeydown });
    return this.#input;
  }

  // Takes the number that's been typed, if any.
  commit() {
    if (!this.#question.hidden && Number.isFinite(this.#input?.valueAsNumber)) this.#record(this.#input.valueAsNumber);
  }

  /** @param {number} guess */
  #record(guess) {
    this.cell.model.setMetadata(GUESS_KEY, guess);
    this.#draw();
    this.#reaction.focus({ preventScroll: true });
  }

  #draw() {
    // A rerun clears the output for a moment, but doesn't ask the question again.
    this.#hasRun ||= hasRunWithoutError(this.cell);
    const saved = this.cell.model.getMetadata(GUESS_KEY);
    const guess = typeof saved === "number" ? saved : null;
    this.#question.hidden = this.#hasRun || guess !== null;
    const parts = this.#reactionTo(guess).filter(Boolean);
    const text = parts.map((part) => part.textContent).join("");
    // A screen reader would announce the same words again.
    if (text !== this.#reaction.textContent) this.#reaction.replaceChildren(...parts);
  }

  /** @param {number | null} guess */
  #reactionTo(guess) {
    const { say } = this;
    const { choices, answer, deferred } = this.prediction;
    /** @type {(kind: string, sign: string, label: string, value: number) => HTMLElement} */
    const pill = (kind, sign, label, value) => {
      const option = choices.length ? choices[value] : say.number(value);
      return h("span.fx-pill", { "data-kind": kind }, sign, say(label, { option }));
    };
    if (!this.#hasRun || (deferred && !this.#isRequested)) {
      const request = () => {
        this.#isRequested = true;
        this.#draw();
        this.#reaction.focus({ preventScroll: true });
      };
      const link = this.#hasRun && action("answer", say("showAnswer"), request);
      return [guess !== null && pill("plain", "", "predicted", guess), link];
    }
    if (guess === answer) return [pill("right", "✓ ", "predicted", guess), h("b", {}, say("predictedRight"))];
    return [guess !== null && pill("wrong", "✗ ", "predicted", guess), pill("answer", "", "predictionAnswer", answer)];
  }
}

// What this browser remembers of a chapter: the reader's predictions, and the edits they've reverted.

import { recall, remember } from "./preferences.js";
import { config, jupyter } from "./host.js";

/**
 * @typedef {object} Notes
 * @property {boolean} [isUncovered] The cell's output, or its folded explanation, has been opened.
 * @property {Faultlab.PanelPrediction[]} [predictions]
 * @property {string} [reverted]
 */

export class Reading {
  /**
   * @param {string} language
   * @param {string} name
   * @param {Record<string, string>} keys for each cell's ID, a key that it shares with its translation
   */
  constructor(language, name, keys) {
    const { baseUrl } = /** @type {Faultlab.Lab} */ (jupyter).app.serviceManager.serverSettings;
    this.storageKey = `faultlab-reading ${baseUrl}${config.prefix}${name}`;
    this.language = language;
    this.keys = keys;
  }

  /** @param {Faultlab.Cell} cell */
  keyOf({ model }) {
    return this.keys[model.id] ?? model.id;
  }

  // Each item is stored by itself, so that two tabs don't overwrite each other's.
  /**
   * @template {keyof Notes} Kind
   * @param {Faultlab.Cell} cell
   * @param {Kind} kind
   * @returns {Notes[Kind] | null}
   */
  get(cell, kind) {
    return recall(this.#keyFor(cell, kind));
  }

  /**
   * @template {keyof Notes} Kind
   * @param {Faultlab.Cell} cell
   * @param {Kind} kind
   * @param {Notes[Kind] | null} value
   */
  set(cell, kind, value) {
    remember(this.#keyFor(cell, kind), value);
  }

  /**
   * @param {Faultlab.Cell} cell
   * @param {keyof Notes} kind
   */
  #keyFor(cell, kind) {
    // An edit belongs to one language's notebook.
    const key = kind === "reverted" ? `${cell.model.id} ${this.language}` : this.keyOf(cell);
    return `${this.storageKey} ${key} ${kind}`;
  }
}

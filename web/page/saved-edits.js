// Stores a chapter's edited cells, and the versions that were replaced, in the formats of edits.js.

import { editKey, followMovedCells, parseEdits, parseVersion, versionEntry, versionsPrefix } from "./edits.js";
import { allEntries, readEntry, removeEntry, writeEntry } from "./entries.js";

/** @typedef {{ from: string, text: string, ran: boolean, revision?: number }} Edit */

export class SavedEdits {
  /**
   * Versions that storage refused, by entry name. They last as long as the page.
   * @type {Record<string, string>}
   */
  #unsaved = {};

  /** @param {string} chapter */
  constructor(chapter) {
    this.chapter = chapter;
    this.name = `faultlab/${chapter}`;
  }

  /**
   * Read every time, because another tab or a restore may have saved other cells since this page loaded.
   * @returns {Record<string, Edit>}
   */
  get cells() {
    try {
      return parseEdits(readEntry(this.name));
    } catch {
      return {};
    }
  }

  /**
   * Move edits to their cells' new numbers.
   * @param {Map<string, string>} sources  each cell's original code, by number
   */
  renumber(sources) {
    const before = this.cells;
    const after = followMovedCells(before, sources);
    if (Object.keys(before).some((key) => !(key in after))) write(this.name, JSON.stringify(after));
  }

  /** @param {number} number @param {string} from */
  get(number, from) {
    return this.cells[editKey(number, from)];
  }

  /**
   * Returns false if the browser's storage is blocked or full.
   * @param {number} number @param {string} from @param {Edit | null} edit
   */
  set(number, from, edit) {
    return write(this.name, JSON.stringify({ ...this.cells, [editKey(number, from)]: edit ?? undefined }));
  }

  /**
   * Keep a version of the cell whose original code is `from`. Returns false if it couldn't be stored.
   * @param {string} from @param {string} text
   */
  keep(from, text) {
    if (text === from || !text) return true;
    const [name, value] = versionEntry(this.chapter, from, text);
    if (write(name, value)) return true;
    this.#unsaved[name] = value;
    return false;
  }

  /** @param {string} from @param {string} text */
  discard(from, text) {
    const [name] = versionEntry(this.chapter, from, text);
    delete this.#unsaved[name];
    try {
      removeEntry(name);
    } catch {
      // Storage is blocked, so it was never there.
    }
  }

  /**
   * The edits whose original code isn't on this page, because an update has changed it or the languages differ.
   * @param {string[]} sources  each cell's original code
   */
  strays(sources) {
    const edits = Object.entries(this.cells).map(([key, edit]) => ({ number: parseInt(key, 10), edit }));
    return edits.filter(({ edit }) => edit.text !== edit.from && !sources.includes(edit.from));
  }

  /** The chapter's kept versions, newest first. */
  get versions() {
    const entries = { ...this.#unsaved };
    try {
      Object.assign(entries, allEntries());
    } catch {
      // Storage is blocked.
    }
    const names = Object.keys(entries).filter((name) => name.startsWith(versionsPrefix(this.chapter)));
    const versions = names.map((name) => parseVersion(entries[name])).filter(Boolean);
    return versions.toSorted((a, b) => b.time - a.time);
  }
}

/** @param {string} name @param {string} value */
function write(name, value) {
  try {
    writeEntry(name, value);
    return true;
  } catch {
    return false;
  }
}

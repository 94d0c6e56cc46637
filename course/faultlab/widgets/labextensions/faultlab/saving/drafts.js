// Edits that aren't in their file yet. Each tab keeps its own in localStorage, where they outlive a reload or a crash.

import { config, jupyter } from "../host.js";
import { without } from "./merge.js";

/**
 * @import { Cell, Snapshot } from "./merge.js"
 * @typedef {object} Draft
 * @property {Snapshot} base the version in the file that the edits started from
 * @property {Snapshot | null} sent a later version, if its write may have succeeded
 * @property {Snapshot} edited
 */

const TAB = Math.random().toString(36).slice(2);
const lockOf = (/** @type {string} */ tab) => `faultlab-tab ${tab}`;
// Other tabs see this lock even if this one is frozen. Browsers offer locks only on HTTPS and localhost.
navigator.locks?.request(lockOf(TAB), () => new Promise(() => {}));

// Different courses can take turns at the same address, so the key names the server's folder too.
function prefix() {
  const { baseUrl } = Reflect.get(jupyter, "app").serviceManager.serverSettings;
  return `faultlab-draft ${baseUrl} ${config.folder ?? ""} `;
}

/** @param {string} path */
export const ownKey = (path) => `${prefix()}${TAB} ${path}`;

export function otherTabsDrafts() {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix()));
    const drafts = keys.map((key) => {
      const [tab, ...path] = key.slice(prefix().length).split(" ");
      return { key, tab, path: path.join(" ") };
    });
    return drafts.filter(({ tab }) => tab !== TAB);
  } catch {
    return []; // storage is blocked
  }
}

/**
 * The keys of the drafts of a file that closed tabs have left behind.
 * @param {string} path
 */
export async function abandonedKeys(path) {
  const drafts = otherTabsDrafts().filter((draft) => draft.path === path);
  if (!drafts.length) return [];
  const { held = [] } = (await navigator.locks?.query()) ?? {};
  return drafts.filter(({ tab }) => !held.some(({ name }) => name === lockOf(tab))).map(({ key }) => key);
}

/**
 * Returns false if storage is full or blocked. It holds only about 5 MB, so a cell that's in several versions is stored
 * once, and the images that the file already has are left out.
 * @type {(key: string, draft: Draft) => boolean}
 */
export function storeDraft(key, draft) {
  const savedImages = draft.base.cells.flatMap(({ attachments }) => Object.keys(attachments));
  /** @type {Map<string, number>} */
  const indexes = new Map();
  /** @param {Cell} cell */
  const indexOf = (cell) => {
    const json = JSON.stringify({ ...cell, attachments: without(cell.attachments, savedImages) });
    if (!indexes.has(json)) indexes.set(json, indexes.size);
    return indexes.get(json);
  };
  const [base, sent, edited] = [draft.base, draft.sent, draft.edited].map(
    (version) => version && { ...version, cells: version.cells.map(indexOf) },
  );
  const cells = [...indexes.keys()].map((json) => JSON.parse(json));
  try {
    localStorage.setItem(key, JSON.stringify({ version: 1, cells, base, sent, edited }));
    return true;
  } catch {
    return false;
  }
}

/** @type {(key: string) => Draft | null} */
export function loadDraft(key) {
  try {
    const stored = JSON.parse(localStorage.getItem(key));
    const [base, sent, edited] = [stored.base, stored.sent, stored.edited].map(
      (version) => version && { ...version, cells: version.cells.map((/** @type {number} */ n) => stored.cells[n]) },
    );
    return edited ? { base, sent, edited } : null;
  } catch {
    return null; // another tab has just recovered it
  }
}

/** @param {string} key */
export function removeDraft(key) {
  try {
    localStorage.removeItem(key);
  } catch {
    // Storage is blocked, so there's no draft.
  }
}

// Edits that aren't in their file yet. Each open document keeps its own in localStorage, where they outlive a reload or a crash.

import { config, jupyter } from "../host.js";
import { isEqual, without } from "./merge.js";

/**
 * @import { Cell, Snapshot } from "./merge.js"
 * @typedef {object} Draft
 * @property {Snapshot} base the version in the file that the edits started from
 * @property {Snapshot | null} sent a later version, if its write may have succeeded
 * @property {Snapshot} edited
 */

// Different courses can take turns at the same address, so the key names the server's folder too.
function prefix() {
  const { baseUrl } = Reflect.get(jupyter, "app").serviceManager.serverSettings;
  return `faultlab-draft ${baseUrl} ${config.folder ?? ""} `;
}

/** @type {(owner: string, type: string, path: string) => string} */
export const draftKey = (owner, type, path) => `${prefix()}${owner} ${type} ${path}`;
const lockOf = (/** @type {string} */ owner) => `faultlab-draft ${owner}`;

/**
 * Returns a new owner's name. It holds a Web Lock until `closed`, which other tabs see even if this one is frozen.
 * Browsers offer locks only on HTTPS and localhost, so elsewhere every draft looks abandoned.
 * @param {Promise<unknown>} closed
 */
export function newOwner(closed) {
  const owner = Math.random().toString(36).slice(2);
  navigator.locks?.request(lockOf(owner), () => closed).catch(console.warn);
  return owner;
}

export async function allDrafts() {
  let keys = [];
  try {
    keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix()));
  } catch {
    return []; // storage is blocked
  }
  const { held = [] } = (keys.length && (await navigator.locks?.query())) || {};
  return keys.map((key) => {
    const [owner, type, ...path] = key.slice(prefix().length).split(" ");
    return { key, owner, type, path: path.join(" "), isOpen: held.some(({ name }) => name === lockOf(owner)) };
  });
}

/**
 * Returns false if storage is full or blocked. It holds only about 5 MB, so a cell that's in several versions is stored
 * once, and the images that the file already has are left out.
 * @type {(key: string, draft: Draft) => boolean}
 */
export function storeDraft(key, draft) {
  const savedImages = new Map(draft.base.cells.map(({ id, attachments }) => [id, attachments]));
  /** @type {Map<string, number>} */
  const indexes = new Map();
  /** @param {Cell} cell */
  const indexOf = (cell) => {
    const isSaved = (/** @type {string} */ name) => isEqual(cell.attachments[name], savedImages.get(cell.id)?.[name]);
    const attachments = without(cell.attachments, Object.keys(cell.attachments).filter(isSaved));
    const json = JSON.stringify({ ...cell, attachments });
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

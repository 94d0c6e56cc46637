// Documents in JupyterLite's storage, for the learner extension's saving/autosave.js. A version is a modification time.

import { unusedName } from "./backup.js";
import { recordWorkIn } from "./progress.js";
import { FILES_LOCK, requestPersistence } from "./storage.js";

/**
 * @typedef {object} Contents JupyterLab's contents manager
 * @property {(path: string, options: object) => Promise<{ content: string }>} get
 * @property {(path: string, model: object) => Promise<{ last_modified: string }>} save
 *
 * @typedef {object} Store the localForage instance that JupyterLite keeps files in
 * @property {(path: string) => Promise<{ last_modified: string } | null>} getItem
 * @property {() => Promise<string[]>} keys
 * @property {() => string} driver
 */

/**
 * Keeps other tabs from writing between our read and our write. Plain HTTP has no Web Locks.
 * @template T
 * @param {() => Promise<T>} action
 */
const withLock = (action) => navigator.locks?.request(FILES_LOCK, action) ?? action();

/**
 * @param {Contents} contents
 * @param {{ storage: Promise<Store> }} drive
 * @param {string} failureText
 * @returns {import("../../course/faultlab/lab/faultlab/saving/autosave.js").Files}
 */
export function notebookFiles(contents, drive, failureText) {
  /** @param {string} path */
  const versionOf = async (path) => (await (await drive.storage).getItem(path))?.last_modified ?? null;

  /** @type {(path: string, content: unknown) => Promise<{ version: string }>} */
  async function save(path, content) {
    const kind = typeof content === "string" ? { type: "file", format: "text" } : { type: "notebook", format: "json" };
    try {
      if ((await drive.storage).driver() === "memoryStorageDriver") throw new Error("Storage is blocked.");
      return { version: (await contents.save(path, { ...kind, content })).last_modified };
    } catch (cause) {
      throw new Error(failureText, { cause });
    }
  }

  return {
    read: ({ path, model }, knownVersion) =>
      withLock(async () => {
        // A save needs the folder's listing. Fetch it now, because the network may be gone by the first edit.
        const folder = path.replace(/\/?[^/]*$/, "");
        if (knownVersion === undefined) contents.get(folder, { content: false }).catch(console.warn);
        const version = await versionOf(path);
        if (version === null || version === knownVersion) return { version };
        const { content } = await contents.get(path, { content: true, format: model.cells ? "json" : "text" });
        return { version, content };
      }),

    write: ({ path }, content, replaces) =>
      withLock(async () => ((await versionOf(path)) === replaces ? save(path, content) : null)),

    keep: ({ path }, content) =>
      withLock(async () => {
        const copy = unusedName(path, new Set(await (await drive.storage).keys()));
        await save(copy, content);
        return copy;
      }),

    isOwn: (_path, version) => version !== null,

    onEdit(path) {
      requestPersistence();
      recordWorkIn(path);
    },
  };
}

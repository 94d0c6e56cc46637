// Prepares a stored notebook for opening. The course's migration does the work, in Python (updates.py).
//
// 1. A notebook from another edition of the course is updated, and the original is kept as a copy, with its grade.
// 2. If the notebook has no work in it but its translation has, the work moves here. If both have work, both stay.
// 3. Storage changes in one transaction, and only if no other tab has saved these files in the meantime.

import { decodeNotebook, unusedName } from "./backup.js";
import { forgetGrade, loadGrade, resultsReady, saveGrade } from "./grades.js";
import { recall, recordWorkIn } from "./progress.js";
import { fetchOriginal } from "./start-over.js";
import { readFiles, withFiles } from "./storage.js";

/**
 * @typedef {{ id?: string, source: string | string[], metadata?: Record<string, unknown> }} Cell
 * @typedef {{ cells: Cell[], metadata?: { faultlab?: { language?: string, edition?: string } } }} Notebook
 * @typedef {{ path: string, last_modified: string, content: Notebook }} StoredFile
 * @typedef {{ content: Notebook, keepsOriginal: boolean }} Reply
 *
 * @typedef {object} Plan
 * @property {StoredFile} source the file that has the work
 * @property {StoredFile} [replaced] the file that's at the notebook's path now
 * @property {string} published the path of the course's notebook
 *
 * @typedef {object} Options
 * @property {Record<string, string>} editions the current edition of each of the course's notebooks, by path
 * @property {() => Promise<boolean>} hasDraft whether the notebook has edits that aren't in its file yet
 * @property {(isMove: boolean) => void} onStart called only if there's something to do
 * @property {AbortSignal} signal
 */

// An update may be followed by a move, and another tab can get in the way of either.
const ATTEMPTS = 5;

const languageOf = (/** @type {string} */ path) => path.split("/")[1];
const nameOf = (/** @type {string} */ path) => path.split("/").at(-1);
const textOf = (/** @type {Cell} */ cell) => [cell?.source].flat().join("");
const editionOf = (/** @type {Notebook} */ notebook) => notebook.metadata?.faultlab?.edition;
const isNotebook = (/** @type {StoredFile} */ file) => Array.isArray(file?.content?.cells);

/** @param {string} path one of the course's notebooks */
export const translationOf = (path) => path.replace(/\/(en|ru)\//, languageOf(path) === "ru" ? "/en/" : "/ru/");

/**
 * The course's path for a notebook that was uploaded to another folder. A kept copy has another name, so it has none.
 * @param {StoredFile} file
 */
function publishedPathOf({ path, content }) {
  const language = content.metadata?.faultlab?.language;
  const name = nameOf(path);
  const isExercise = content.cells.some((cell) => cell?.metadata?.nbgrader);
  return isExercise ? `exercises/${language}/${name.replace(/\.ipynb$/, "")}/${name}` : `course/${language}/${name}`;
}

/**
 * An outdated notebook's own text looks like work too, which errs on the side of keeping it.
 * @param {StoredFile} [file]
 */
async function hasWork(file) {
  if (!isNotebook(file)) return Boolean(file);
  const provided = new Set(["", ...(await fetchOriginal(file.path)).cells.map(textOf)]);
  return file.content.cells.some((cell) => !provided.has(textOf(cell)) || cell?.metadata?.faultlab_guess !== undefined);
}

/** @type {(path: string, options: Options) => Promise<Plan | null>} */
async function planFor(path, { editions, hasDraft }) {
  const isPublished = Object.hasOwn(editions, path);
  /** @type {StoredFile[]} */
  const stored = await readFiles(isPublished ? [path, translationOf(path)] : [path]);
  /** @type {StoredFile[]} */
  const [own, translation] = stored.map((file) => file && decodeNotebook(file));
  if (isNotebook(translation) && !(await hasDraft()) && !(await hasWork(own)) && (await hasWork(translation))) {
    return { source: translation, replaced: own, published: path };
  }
  // JupyterLite will open the site's copy, which the browser may have cached before the last deployment.
  if (isPublished && !own) await fetchOriginal(path).catch(console.warn);
  if (!isNotebook(own)) return null;
  const published = isPublished ? path : publishedPathOf(own);
  const isOutdated = Object.hasOwn(editions, published) && editions[published] !== editionOf(own.content);
  return isOutdated ? { source: own, replaced: own, published } : null;
}

/** @type {(python: Worker, request: object) => Promise<Reply | null>} */
function migrate(python, request) {
  return new Promise((resolve, reject) => {
    python.onerror = ({ message }) => reject(new Error(message));
    python.onmessage = ({ data }) => {
      if ("failed" in data) reject(new Error(data.failed));
      if ("answer" in data) resolve(JSON.parse(data.answer));
    };
    python.postMessage({ update: JSON.stringify(request) });
  });
}

/**
 * Resolves to false if another tab has changed one of the files.
 * @type {(path: string, plan: Plan, content: Notebook, kept: string | null, signal: AbortSignal) => Promise<boolean>}
 */
async function store(path, { source, replaced }, content, kept, signal) {
  let isStored = false;
  /** @type {(files: Map<string, StoredFile>, remove: (path: string) => void) => object[]} */
  const change = (files, remove) => {
    /** @type {(at: string, file?: StoredFile) => boolean} */
    const isStill = (at, file) => files.get(at)?.last_modified === file?.last_modified;
    isStored = !signal.aborted && isStill(source.path, source) && isStill(path, replaced) && !files.has(kept);
    if (!isStored) return [];
    if (source.path !== path) remove(source.path);
    // A new timestamp tells a tab that has this file open to merge it in.
    const updated = { ...source, path, type: "notebook", content, last_modified: new Date().toISOString() };
    return kept ? [updated, { ...source, path: kept, name: nameOf(kept) }] : [updated];
  };
  await withFiles(change);
  return isStored;
}

/** @type {(source: StoredFile, path: string, reply: Reply, kept: string | null) => void} */
function carryGrade(source, path, { content, keepsOriginal }, kept) {
  const grade = loadGrade(source.path);
  if (!grade) return;
  if (source.path !== path) {
    // A cell isn't an edit since the grade just because it's been translated. The cells of a plain translation line up.
    const wasGraded = source.content.cells.map((cell) => grade.sources.includes(textOf(cell)));
    const translated = keepsOriginal ? [] : content.cells.filter((_cell, index) => wasGraded[index]).map(textOf);
    // In this order, the grade fits even if storage is nearly full.
    forgetGrade(source.path);
    saveGrade(path, grade);
    saveGrade(path, { ...grade, sources: [...new Set([...grade.sources, ...translated])] });
  }
  if (kept) saveGrade(kept, grade);
}

/**
 * Rejects if the network, Python, or storage fails, and leaves the stored notebooks as they were.
 * @type {(path: string, options: Options) => Promise<void>}
 */
export async function bringUpToDate(path, options) {
  const { signal } = options;
  const editions = { ...options.editions };
  /** @type {Worker | undefined} */
  let python;
  signal.addEventListener("abort", () => python?.terminate());
  try {
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const plan = await planFor(path, { ...options, editions });
      if (!plan || signal.aborted) return;
      const { source, published } = plan;
      options.onStart(source.path !== path);
      const versions = await Promise.all([published, translationOf(published)].map(fetchOriginal));
      if (editions[published] !== editionOf(versions[0])) {
        // The browser's cache has this page from another deployment.
        editions[published] = editionOf(versions[0]);
        continue;
      }
      await resultsReady;
      const copyPath = unusedName(source.path, new Set((await withFiles()).keys()));
      const request = { copy: source.content, versions, language: languageOf(published), name: nameOf(path) };
      signal.throwIfAborted();
      python ??= new Worker(new URL("worker.js", import.meta.url), { type: "module" });
      const reply = await migrate(python, { ...request, kept: copyPath });
      if (!reply) throw new Error(`${source.path} is corrupt.`);
      const kept = reply.keepsOriginal ? copyPath : null;
      if (!(await store(path, plan, reply.content, kept, signal))) continue;
      if (recall("last") === source.path) recordWorkIn(path);
      try {
        carryGrade(source, path, reply, kept);
      } catch (error) {
        console.warn(error); // The notebook has its grade, but there was no room for more.
      }
    }
    throw new Error(`${path} keeps changing.`);
  } finally {
    python?.terminate();
  }
}

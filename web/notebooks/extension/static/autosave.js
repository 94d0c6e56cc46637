// Saves a document moments after each edit. It replaces JupyterLab's own save, which reports errors and conflicts in
// dialogs, and marks edits as saved even if they were made while it was writing.
//
// A stored copy hides the site's copy forever, so an unedited notebook is stored only on an explicit Save after a run.

import { recordWorkIn } from "../../../assets/progress.js";
import { FILES_LOCK, requestPersistence } from "../../../assets/storage.js";
import { contentOf, downloadDocument } from "./download.js";
import { hideNotice, showNotice, words } from "./notice.js";

const DELAY_MS = 500;

class Conflict extends Error {}

// What the learner wrote. Outputs, metadata, and empty cells change without any edit.
function writtenText(content) {
  if (typeof content === "string") return content.replace(/\r\n?/g, "\n");
  const cells = content.cells.map((cell) => [cell.cell_type, [cell.source].flat().join("")]);
  return JSON.stringify(cells.filter(([, source]) => source));
}

// Keeps other tabs from writing between our read and our write. Plain HTTP has no Web Locks, so only this tab waits.
let queue = Promise.resolve();
function withLock(action) {
  if (navigator.locks) return navigator.locks.request(FILES_LOCK, action);
  queue = queue.then(action, action);
  return queue;
}

export class Autosave {
  #timer = null;
  #baseline = null;  // the text and timestamp of the version that this tab last loaded or saved
  #hasChanges = false;  // whether anything, even an output, has changed since then

  constructor(context, contents, drive) {
    Object.assign(this, { context, contents, drive, model: context.model });
  }

  async start() {
    const { context } = this;
    const revert = context.revert.bind(context);
    const createCheckpoint = context.createCheckpoint.bind(context);
    context.revert = () => revert().then(() => this.#markLoaded());
    context.save = () => context.ready.then(() => this.#sync({ isRequested: true }));
    // JupyterLab makes a checkpoint on opening a file, and wouldn't start the kernel if storage were full.
    context.createCheckpoint = () => createCheckpoint().catch(console.warn);

    await context.ready;
    if (context.isDisposed) return;
    this.#markLoaded();
    // A save needs the folder's listing. Fetch it now, because the network may be gone by the first edit.
    this.contents.get(context.path.replace(/\/?[^/]*$/, ""), { content: false }).catch(console.warn);
    this.model.contentChanged.connect(() => {
      this.#hasChanges = true;
      this.#timer ??= setTimeout(() => this.#onTimer(), DELAY_MS);
    });
    const listening = new AbortController();
    for (const event of ["visibilitychange", "beforeunload", "focus"]) {
      addEventListener(event, () => this.#syncQuietly(), { signal: listening.signal });
    }
    context.disposed.connect(() => {
      listening.abort();
      clearTimeout(this.#timer);
      hideNotice(this);
    });
  }

  get #text() { return writtenText(this.model.cells ? this.model.sharedModel : this.model.toString()); }
  get #isEdited() { return this.#text !== this.#baseline.text; }

  #markLoaded() {
    this.#baseline = { text: this.#text, modified: this.context.contentsModel.last_modified };
    this.#hasChanges = this.model.dirty = false;
    hideNotice(this);
  }

  #onTimer() {
    this.#timer = null;
    this.model.dirty = this.#isEdited;
    if (this.model.dirty) {
      requestPersistence();
      recordWorkIn(this.context.path);
    }
    // A running cell can change its output constantly, so outputs alone wait until it's done.
    if (this.model.dirty || this.context.sessionContext.session?.kernel?.status !== "busy") this.#syncQuietly();
    else this.#timer = setTimeout(() => this.#onTimer(), DELAY_MS);
  }

  #syncQuietly(options) { this.#sync(options).catch(console.warn); }

  async #sync(options = {}) {
    try {
      await withLock(() => this.context.isDisposed || this.#reconcile(options));
      hideNotice(this);
    } catch (error) {
      if (this.#isEdited || options.isRequested) this.#report(error);
      throw error;
    } finally {
      // JupyterLab asks before it closes a dirty document.
      if (!this.context.isDisposed) this.model.dirty = this.#isEdited;
    }
  }

  async #reconcile({ isRequested, overwrite }) {
    const storage = await this.drive.storage;
    const stored = await storage.getItem(this.context.path);
    if (stored && !overwrite && await this.#wasChangedElsewhere(stored)) {
      if (this.#isEdited) throw new Conflict();
      return this.context.revert();
    }
    const hasRun = this.model.sharedModel.cells?.some((cell) => cell.execution_count);
    const needsSave = this.#isEdited || (stored ? this.#hasChanges : isRequested && hasRun);
    if (!needsSave) return;
    if (storage.driver() === "memoryStorageDriver") throw new Error("Storage is blocked.");

    const text = this.#text;
    this.#hasChanges = false;
    const saved = await this.contents.save(this.context.path, contentOf(this.context));
    this.#baseline = { text, modified: saved.last_modified };
  }

  async #wasChangedElsewhere({ last_modified: modified }) {
    if (modified === this.#baseline.modified) return false;
    const format = this.model.cells ? "json" : "text";
    const text = writtenText((await this.contents.get(this.context.path, { content: true, format })).content);
    if (text !== this.#baseline.text && text !== this.#text) return true;
    this.#baseline = { text, modified };
    return false;
  }

  #report(error) {
    const name = this.context.contentsModel.name;
    const download = { [words.downloadThis]: () => downloadDocument(this.context) };
    if (!(error instanceof Conflict)) return showNotice(this, words.notSaved.replace("{name}", () => name), download);
    showNotice(this, words.conflict.replace("{name}", () => name), {
      ...download,
      [words.keepThis]: () => this.#syncQuietly({ overwrite: true }),
      [words.loadOther]: () => this.context.revert(),
    });
  }
}

// Keeps an open document and its file in step, on a server and on the site. It replaces JupyterLab's `save`, so
// JupyterLab's timer, Ctrl+S, and the course's buttons all end up here.
//
// 1. An edit goes into a draft in the browser, which is removed once the file has the edit.
// 2. A write names the version of the file that it replaces, and fails if anyone else has written since.
// 3. Changes to the file are merged into the open document. A version that loses text in a merge is copied first.
// 4. Problems appear as notices, which never take the focus.

import { jupyter, Unreachable } from "../host.js";
import { hideNotice, noticeTranslator, showNotice } from "../notices.js";
import { keepCopiesIn, keepCopy } from "./copies.js";
import { contentOf, download, snapshotOfModel, typeOf, updateModel } from "./document.js";
import { allDrafts, draftKey, loadDraft, newOwner, removeDraft, storeDraft } from "./drafts.js";
import { aligned, differ, isEqual, merge, snapshotOf, STAMP, withArrivedCells } from "./merge.js";

/**
 * @import { Context } from "./jupyter.js"
 * @import { Notebook, Snapshot } from "./merge.js"
 *
 * @typedef {object} StoredFile
 * @property {string | null} version null if there's no such file
 * @property {Notebook | string} [content] absent if the caller has this version already
 * @property {number} [savedAt] the time of the last write from a tab that this version is based on
 * @property {{ base: Notebook, latest: Notebook }} [overwritten] See `History` in autograder/lab/save_history.py.
 *
 * @typedef {object} Files Where documents are stored.
 * @property {(context: Context, knownVersion?: string | null) => Promise<StoredFile>} read
 * @property {(context: Context, content: Notebook | string, replaces: string | null) => Promise<StoredFile | null>} write
 *   resolves to null if the file is no longer at the version that it `replaces`
 * @property {(context: Context, content: Notebook | string) => Promise<string>} keep resolves to the copy's path
 * @property {(path: string, version: string | null) => boolean} isOwn whether the file is already the learner's.
 *   Writing any other file makes a copy that hides the course's version, which outputs alone don't justify.
 * @property {(path: string) => void} [onEdit]
 */

const DELAY_MS = 500;
const POLL_MS = 2000;
const CLOSING_WAIT_MS = 3000;
const WRITE_ATTEMPTS = 5;

const isAutosaveOn = () => Reflect.get(jupyter, "documents").autosave;

class Autosave {
  /** @type {Snapshot} what the file held when this tab last read or wrote it */
  #base;
  /** @type {StoredFile} */
  #file = { version: undefined };
  /** @type {Snapshot | null} a write that hasn't been acknowledged */
  #sent = null;
  /** @type {Snapshot | null} what the file really holds, if another editor has saved an outdated copy over `base` */
  #outdated = null;
  #owner = "";
  #draftKey = "";
  #isDraftStored = true;
  #hasFailed = false;
  #hasChanges = false; // whether anything, even an output, has changed since the last write
  #queue = Promise.resolve();
  #queuedCount = 0;
  /** @type {ReturnType<typeof setTimeout> | null} */
  #timer = null;

  /**
   * @param {Context} context
   * @param {Files} files
   */
  constructor(context, files) {
    this.context = context;
    this.files = files;
  }

  async start() {
    const { context } = this;
    const revert = context.revert.bind(context);
    const createCheckpoint = context.createCheckpoint.bind(context);
    context.save = () => context.ready.then(() => this.#saveOnRequest());
    context.revert = () => this.#enqueue(() => revert().then(() => this.#markLoaded()));
    // JupyterLab makes a checkpoint on opening a file, and wouldn't start the kernel if storage were full.
    context.createCheckpoint = () => createCheckpoint().catch(console.warn);

    await context.ready;
    if (context.isDisposed) return;
    this.#owner = newOwner(new Promise((resolve) => context.disposed.connect(() => resolve(undefined))));
    this.#markLoaded();
    context.model.contentChanged.connect(() => {
      this.#hasChanges = true;
      this.#timer ??= setTimeout(() => this.#update(), DELAY_MS);
    });
    const poll = setInterval(() => (!document.hidden || context.model.dirty) && this.#update(), POLL_MS);
    const listening = new AbortController();
    for (const event of ["visibilitychange", "beforeunload", "pagehide", "focus"]) {
      addEventListener(event, () => this.#update(), { signal: listening.signal });
    }
    context.disposed.connect(() => {
      listening.abort();
      clearInterval(poll);
      clearTimeout(this.#timer);
      hideNotice(this);
      // With autosave on, the edits would be in the file if saving had worked. Some ways to close don't even ask.
      if (!isAutosaveOn()) removeDraft(this.#draftKey);
    });
    if ((await this.#abandonedDrafts()).length) this.#update();
  }

  get #current() {
    return snapshotOfModel(this.context.model);
  }

  #markLoaded() {
    if (this.context.isDisposed) return;
    // A download or a copy would carry this stamp with newer text.
    if (this.context.model.cells) this.context.model.sharedModel.deleteMetadata(STAMP);
    this.#base = this.#current;
    this.#outdated = null;
    this.#file = { version: undefined };
    this.#sent = null;
    this.#hasChanges = false;
    this.#updateDraft();
    hideNotice(this);
  }

  // Returns whether there are unsaved edits. Only those make JupyterLab ask before it closes the document.
  #updateDraft() {
    if (this.context.isDisposed) return false;
    const edited = this.#current;
    const base = this.#outdated ?? this.#base;
    const key = draftKey(this.#owner, typeOf(this.context.model), this.context.path);
    const hasEdits = differ(base, edited) || Boolean(this.#sent && differ(this.#sent, edited));
    if (!hasEdits || key !== this.#draftKey) removeDraft(this.#draftKey);
    this.#draftKey = key;
    this.#isDraftStored = !hasEdits || storeDraft(key, { base, sent: this.#sent, edited });
    this.context.model.dirty = hasEdits;
    return hasEdits;
  }

  #update() {
    clearTimeout(this.#timer);
    this.#timer = null;
    if (this.#updateDraft()) this.files.onEdit?.(this.context.path);
    // One may be running, and one more is enough to pick up everything since it began.
    if (this.#queuedCount < 2) this.#sync(false).catch(console.warn);
  }

  // JupyterLab would ask about edits that are a moment from being saved.
  /** @param {() => void} close */
  async saveAndThen(close) {
    if (this.#base && this.context.model.dirty) {
      const timeout = new Promise((resolve) => setTimeout(resolve, CLOSING_WAIT_MS));
      await Promise.race([this.#sync(false).catch(console.warn), timeout]);
    }
    close();
  }

  // nbgrader's Validate button waits for these signals.
  async #saveOnRequest() {
    const { saveState } = this.context;
    this.#hasFailed = false;
    saveState.emit("started");
    // The timer would find no edits once they're saved.
    if (this.#timer && this.#updateDraft()) this.files.onEdit?.(this.context.path);
    try {
      await this.#sync(true);
    } catch (error) {
      this.#hasFailed = true;
      saveState.emit("failed");
      throw error;
    }
    saveState.emit("completed");
  }

  /** @param {() => Promise<void>} action */
  #enqueue(action) {
    this.#queuedCount += 1;
    this.#queue = this.#queue.then(action, action).finally(() => (this.#queuedCount -= 1));
    return this.#queue;
  }

  /** @param {boolean} isRequested */
  #sync(isRequested) {
    return this.#enqueue(async () => {
      try {
        await this.#reconcile(isRequested);
        this.#updateDraft();
        hideNotice(this);
        // Otherwise, the status bar would keep saying that saving has failed.
        if (this.#hasFailed && !this.context.isDisposed) this.context.saveState.emit("completed");
        this.#hasFailed = false;
      } catch (error) {
        if (this.context.isDisposed) return;
        if (this.#updateDraft() || isRequested) this.#report(error).catch(console.warn);
        throw error;
      }
    });
  }

  /** @param {boolean} isRequested */
  async #reconcile(isRequested) {
    for (let attempt = 0; attempt < WRITE_ATTEMPTS; attempt += 1) {
      if (this.context.isDisposed) return;
      await this.#read();
      await this.#recoverDrafts();
      if (!this.#shouldWrite(isRequested) || (await this.#write())) return;
    }
    throw new Error((await noticeTranslator())("keepsChanging"));
  }

  async #read() {
    const { path } = this.context;
    const { content, ...file } = await this.files.read(this.context, this.#file.version);
    if (path !== this.context.path) return; // renamed in the meantime
    if (content === undefined) {
      this.#file = { ...this.#file, version: file.version };
      this.#sent = null;
      return;
    }
    const known = this.#sent ?? this.#base;
    const stored = aligned(snapshotOf(content), known);
    let theirs = stored;
    if (file.overwritten) {
      // Another editor has saved over newer edits, so put those back.
      const versions = [file.overwritten.base, file.overwritten.latest];
      const [base, latest] = versions.map((version) => aligned(snapshotOf(version), known));
      const { merged, conflicts } = merge(base, stored, latest);
      if (conflicts.length) await keepCopy(this.context, latest, "keptOther", conflicts[0]);
      theirs = merged;
    } else if (file.savedAt < this.#file.savedAt && differ(this.#base, theirs)) {
      await keepCopy(this.context, this.#base, "keptReplaced");
    }
    // In a conflict, the text stays as it is wherever the learner is working.
    await this.#mergeIn(withArrivedCells(this.#base, this.#sent, theirs), theirs, () => document.hasFocus());
    this.#base = theirs;
    this.#outdated = file.overwritten ? stored : null;
    this.#sent = null;
    this.#file = file;
  }

  async #abandonedDrafts() {
    const { path, model } = this.context;
    const drafts = (await allDrafts()).filter((draft) => draft.path === path && draft.type === typeOf(model));
    return drafts.filter(({ isOpen, owner }) => !isOpen && owner !== this.#owner);
  }

  async #recoverDrafts() {
    for (const { key } of await this.#abandonedDrafts()) {
      const draft = loadDraft(key);
      if (!draft) continue;
      const current = this.#current;
      const base = withArrivedCells(aligned(draft.base, current), draft.sent && aligned(draft.sent, current), current);
      // A draft may be weeks old, so it never wins a conflict.
      await this.#mergeIn(base, aligned(draft.edited, current), () => true);
      this.#updateDraft();
      removeDraft(key);
    }
  }

  /** @type {(base: Snapshot, theirs: Snapshot, prefersOurs: () => boolean) => Promise<void>} */
  async #mergeIn(base, theirs, prefersOurs) {
    /** @type {Snapshot | undefined} */
    let kept;
    let merged;
    // The learner may keep typing while the copy is being made, so merge again afterward.
    while (!merged) {
      const [winner, loser] = prefersOurs() ? [this.#current, theirs] : [theirs, this.#current];
      const result = merge(base, winner, loser);
      if (result.conflicts.length && !isEqual(kept, loser)) {
        await keepCopy(this.context, loser, "keptOther", result.conflicts[0]);
        kept = loser;
      } else {
        merged = result.merged;
      }
    }
    // Otherwise, two tabs would keep saving each other's changes.
    const hadChanges = this.#hasChanges;
    updateModel(this.context.model, merged);
    this.#hasChanges = hadChanges;
  }

  /** @param {boolean} isRequested */
  #shouldWrite(isRequested) {
    const { context } = this;
    const { version } = this.#file;
    if (!isRequested && !isAutosaveOn()) return false;
    if (differ(this.#outdated ?? this.#base, this.#current)) return true;
    const isOwn = this.files.isOwn(context.path, version);
    if (isRequested) {
      const hasRun = context.model.sharedModel.cells?.some((cell) => cell.execution_count);
      return isOwn ? this.#hasChanges || version === null : this.#hasChanges && hasRun;
    }
    // A running cell can change its output constantly, and outputs aren't worth recreating a deleted file for.
    const isRunning = context.sessionContext.session?.kernel?.status === "busy";
    return this.#hasChanges && isOwn && version !== null && context.contentsModel.writable && !isRunning;
  }

  // Resolves to false if someone else has written the file since the last read.
  async #write() {
    const { context } = this;
    this.#sent = this.#current;
    this.#hasChanges = false;
    this.#updateDraft();
    let file = null;
    try {
      file = await this.files.write(context, contentOf(context.model), this.#file.version);
    } finally {
      if (!file) this.#hasChanges = true;
    }
    if (file) {
      this.#base = this.#sent;
      this.#outdated = null;
      this.#file = file;
    }
    this.#sent = null;
    return Boolean(file);
  }

  /** @param {unknown} error */
  async #report(error) {
    if (error instanceof Unreachable && this.#isDraftStored) return; // the connection has its own notice
    const say = await noticeTranslator();
    const values = { name: this.context.path.split("/").at(-1), reason: say.error(error) };
    const text = say(this.#isDraftStored ? "keptInBrowser" : "onlyOnScreen", values);
    showNotice(this, text, { [say("download")]: () => download(this.context) });
  }
}

/**
 * @param {import("./jupyter.js").App} app
 * @param {Files} files
 * @param {(path: string) => boolean} isWanted
 */
export function autosaveDocuments({ docRegistry, serviceManager }, files, isWanted) {
  keepCopiesIn(files, serviceManager.serverSettings.baseUrl);
  // All views of a document share its context.
  const autosaves = new WeakMap();
  /** @type {(view: { close(): void }, context: Context) => void} */
  const createNew = (view, context) => {
    if (!isWanted(context.path)) return;
    if (!autosaves.has(context)) {
      autosaves.set(context, new Autosave(context, files));
      autosaves.get(context).start().catch(console.warn);
    }
    const close = view.close.bind(view);
    view.close = () => autosaves.get(context).saveAndThen(close);
  };
  for (const factory of ["Notebook", "Editor"]) docRegistry.addWidgetExtension(factory, { createNew });
}

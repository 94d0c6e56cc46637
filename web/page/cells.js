// Makes a page's code cells editable and runnable. Running a cell replaces its recorded output.
//
// Edits are saved in this browser with the code they were based on (edits.js), and apply only to that code.
//
// 1. Every keystroke is saved, and the chapter's other tabs show it.
// 2. Code that the reader didn't replace by typing over it is kept, in the cell's list of earlier versions.
// 3. An output says so if the cell's code, or the code of a cell that it depends on, has changed since it was made.

import { dependencies } from "./dependencies.js";
import { revisionOf } from "./edits.js";
import { clearHighlights, highlightEdited } from "./highlight.js";
import { SavedEdits } from "./saved-edits.js";
import { requestPersistence } from "./storage.js";
import { VersionList } from "./versions.js";
import { makeModel } from "./widgets/kit/recorded.js";
import { mountPanel } from "./widgets/kit/shell.js";

const INDENT = "    ";

export function element(tag, attributes = {}, ...children) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

// `textContent` alone would lose the <br> elements that editing inserts.
function textOf(node) {
  const copy = node.cloneNode(true);
  for (const lineBreak of copy.querySelectorAll("br")) lineBreak.replaceWith("\n");
  return copy.textContent;
}

export function makeCells(chapter, words) {
  const edits = new SavedEdits(chapter);
  const cells = [...document.querySelectorAll("[data-cell]")].map((section) => new Cell(section, words, edits, redraw));
  function redraw() {
    const numbers = dependencies(cells.map((cell) => cell.describe()));
    const { versions } = edits;
    const strays = edits.strays(cells.map((cell) => cell.original.text));
    const nearestTo = (number) => cells.findLast((cell) => cell.number <= number) ?? cells[0];
    for (const cell of cells) {
      cell.needs = cells.filter(({ number }) => numbers.get(cell.number).includes(number));
      // A revert removes the dependencies that an edit added, but Python still has what the edit did to those cells.
      for (const need of cell.needs) need.dependents.add(cell);
      cell.strays = strays.filter(({ number }) => nearestTo(number) === cell);
      cell.redraw(versions);
    }
  }
  function load() {
    for (const cell of cells) cell.load();
    redraw();
  }
  edits.renumber(new Map(cells.map(({ number, original }) => [String(number), original.text])));
  load();
  for (const cell of cells) cell.ranBefore = Boolean(cell.saved?.ran);
  // The Back button can show a page without reloading it, and a frozen tab misses events.
  for (const event of ["storage", "pageshow", "focus"]) addEventListener(event, load);
  return cells;
}

class Cell {
  saved = undefined;  // the edit as this tab last loaded or saved it
  isTypedHere = false;  // whether this tab wrote the cell's present code
  needs = [];
  strays = [];  // edits of other code in this place, which are listed with the earlier versions
  dependents = new Set();
  // The code that made the output, by cell, for this cell and its needs. Null while it's the build's output.
  outputSources = null;
  unmountCallbacks = [];

  // `onChange` redraws all of the page's cells.
  constructor(section, words, edits, onChange) {
    const { cell, slow, figure, needs = "" } = section.dataset;
    Object.assign(this, { section, words, edits, onChange, number: Number(cell), figure: figure !== undefined });
    Object.assign(this, { slow: slow !== undefined, independent: slow === "independent" });
    this.code = section.querySelector(".source pre");
    this.output = section.querySelector(".shown");
    this.text = textOf(this.code).trimEnd();  // the code in the editor
    this.original = { html: this.code.innerHTML, text: this.text, nodes: [...this.output.childNodes] };
    this.original.needs = needs.split(" ").filter(Boolean).map(Number);
    this.source = this.original.text;  // the code that Python runs; typing doesn't change it until the next run
    this.executed = this.source;  // the code that Python ran last
    this.makeEditable();
    this.addControls();
  }

  get changed() { return this.text !== this.original.text || this.source !== this.original.text; }

  describe() {
    const { number, original, text } = this;
    return { number, needs: original.needs, original: original.text, edited: text === original.text ? null : text };
  }

  // Catch up with what other tabs and restores have saved.
  load() {
    const from = this.original.text;
    const stored = this.edits.get(this.number, from);
    // A chapter's cells share one entry, so a tab that saved another cell at the same moment can undo this one's save.
    if (revisionOf(stored) < revisionOf(this.saved)) {
      if (this.isTypedHere) this.store(this.saved);
      return;
    }
    if (!stored) return;
    if (stored.text !== this.text) {
      const isOverwritten = this.isTypedHere && !stored.text.includes(this.text);
      if (isOverwritten && !this.edits.keep(from, this.text)) return;
      this.isTypedHere = false;
      this.saveWarning.remove();
      this.showCode(stored.text);
    }
    this.saved = stored;
  }

  makeEditable() {
    const { code, words } = this;
    try { code.contentEditable = "plaintext-only"; } catch { code.contentEditable = "true"; }
    Object.assign(code, { tabIndex: 0, spellcheck: false, title: words.keys });
    const attributes = { autocapitalize: "off", role: "textbox", "aria-multiline": "true", "aria-label": words.code };
    for (const [name, value] of Object.entries(attributes)) code.setAttribute(name, value);
    // Tab indents only after a click or a keystroke, so that it doesn't trap a reader who's tabbing through the page.
    code.addEventListener("focus", () => { this.isEditing = false; });
    code.addEventListener("click", () => { this.isEditing = true; });
    code.addEventListener("keydown", (event) => this.onKey(event));
    code.addEventListener("input", () => {
      this.text = textOf(code).trimEnd();
      highlightEdited(code);
      requestPersistence();
      this.save();
    });
  }

  addControls() {
    const { code, words } = this;
    this.saveWarning = element("p", { class: "error", role: "alert" }, words.unsaved);
    this.runButton = element("button", { type: "button", class: "run" }, words.run);
    this.runButton.addEventListener("click", () => (this.running ? this.python.stop(this) : this.run()));
    code.parentNode.append(element("div", { class: "tools" }, this.runButton));

    // These are outside the code's fold, so that they show while it's closed.
    const revertButton = element("button", { type: "button", class: "back" }, words.back);
    revertButton.addEventListener("click", () => this.replaceCode(this.original.text));
    this.editedNote = element("p", { class: "edited" }, element("span", {}, words.edited), revertButton);
    this.versions = new VersionList(words, {
      use: (text) => this.replaceCode(text),
      discard: (text) => this.discardVersion(text),
    });
    const updateButton = element("button", { type: "button", class: "button secondary" }, words.update);
    updateButton.addEventListener("click", () => this.update());
    this.staleText = element("span");
    this.staleNote = element("p", { class: "stale" }, this.staleText, updateButton);
  }

  onKey(event) {
    const { key, shiftKey, ctrlKey, metaKey } = event;
    const insert = (text) => { event.preventDefault(); document.execCommand("insertText", false, text); };
    if (key !== "Tab" && key !== "Shift") this.isEditing = true;
    if (key === "Enter" && (shiftKey || ctrlKey || metaKey)) {
      event.preventDefault();
      this.run();
    } else if (key === "Enter") {
      const line = this.lineBeforeCursor();
      document.execCommand("insertLineBreak");
      insert(/^ */.exec(line)[0] + (line.trimEnd().endsWith(":") ? INDENT : ""));  // indent like the line above
      this.code.scrollLeft = 0;  // A browser scrolls back only as far as the cursor.
    } else if (key === "Tab" && !shiftKey && this.isEditing) insert(INDENT);
    else if (key === "Escape") this.code.blur();  // lets keyboard users leave the editor
  }

  lineBeforeCursor() {
    const range = getSelection().getRangeAt(0).cloneRange();
    range.setStart(this.code, 0);
    return textOf(range.cloneContents()).split("\n").at(-1);
  }

  // Save the code that the reader has just typed or chosen.
  save() {
    const { text, original: { text: from } } = this;
    const stored = this.edits.get(this.number, from);
    const isUnseen = stored && stored.text !== this.saved?.text && revisionOf(stored) >= revisionOf(this.saved);
    if (isUnseen) this.edits.keep(from, stored.text);
    this.isTypedHere = true;
    this.store({ from, text, ran: false, revision: Math.max(revisionOf(stored), revisionOf(this.saved)) + 1 });
    this.onChange();
  }

  store(edit) {
    this.saved = edit;
    if (this.edits.set(this.number, edit.from, edit) || edit.text === edit.from) this.saveWarning.remove();
    else if (!this.saveWarning.isConnected) this.output.before(this.saveWarning);
  }

  // Record whether the next page load should run this code, unless the cell has been edited again since.
  recordRun(source, ran) {
    const stored = this.edits.get(this.number, this.original.text);
    if (this.text === source && stored?.text === source && this.changed) this.store({ ...stored, ran });
  }

  showCode(text) {
    this.text = text;
    if (text !== this.original.text) {
      this.code.textContent = text;
      highlightEdited(this.code);
      return;
    }
    if (this.running) this.python.stop(this);
    this.code.innerHTML = this.original.html;
    clearHighlights(this.code);
    this.showOriginalOutput();
    const ranEditedCode = this.source !== text;
    this.source = text;
    if (ranEditedCode) this.python.invalidate(this);
  }

  replaceCode(text) {
    this.edits.keep(this.original.text, this.text);
    this.showCode(text);
    this.save();
    this.runButton.focus({ preventScroll: true });  // The button that was pressed is gone.
  }

  discardVersion(text) {
    this.edits.discard(this.original.text, text);
    for (const { number, edit } of this.strays.filter((stray) => stray.edit.text === text)) {
      // It may be the other language's current code, which that page can then bring back.
      if (!this.edits.keep(edit.from, text)) continue;
      this.edits.set(number, edit.from, { ...edit, text: edit.from, revision: revisionOf(edit) + 1 });
    }
    this.onChange();
  }

  showOriginalOutput() {
    if (!this.outputSources) return;
    this.outputSources = null;
    this.unmountPanels();
    this.output.replaceChildren(...this.original.nodes);
  }

  // Whether the output was made from other code than `cell` has now.
  isBehind(cell) { return (this.outputSources?.get(cell) ?? cell.original.text) !== cell.text; }

  redraw(versions) {
    const { words, text } = this;
    const inputs = new Set([this, ...this.needs, ...(this.outputSources?.keys() ?? [])]);
    const isOriginal = [...inputs].every((cell) => !cell.changed);
    if (isOriginal && [...inputs].some((cell) => this.isBehind(cell))) this.showOriginalOutput();
    const isStale = this.output.hasChildNodes() && [...inputs].some((cell) => this.isBehind(cell));
    this.staleText.textContent = this.isBehind(this) ? words.stale : words.staleAbove;
    const kept = [...versions.filter(({ from }) => from === this.original.text), ...this.strays.map(({ edit }) => edit)];
    const own = [...new Set(kept.map((version) => version.text))].filter((other) => other !== text);
    this.versions.show(own);

    const notes = new Map([[this.editedNote, this.changed], [this.versions.node, own.length], [this.staleNote, isStale]]);
    let next = this.output;
    for (const [note, isShown] of [...notes].toReversed()) {
      if (isShown && !note.isConnected) next.before(note);
      if (isShown) next = note;
      else note.remove();
    }
    this.section.toggleAttribute("data-changed", this.changed);
    this.section.toggleAttribute("data-stale", isStale);
    this.runButton.title = this.runButton.textContent = this.running ? words.stop : words.run;
    this.section.setAttribute("aria-busy", String(Boolean(this.running)));
  }

  // Run the cell, after the cells that it depends on whose edits haven't run.
  update() {
    for (const cell of this.needs) if (cell.text !== cell.source) cell.run();
    this.run();
  }

  async run() {
    if (this.running) return;
    this.running = true;
    const source = this.source = this.text;
    // Clear `ran` first, so that code that hangs isn't rerun on the next page load.
    this.recordRun(source, false);
    this.onChange();
    this.python.start();
    const reply = await this.python.run(this);
    this.running = false;
    // Reverting the cell stops it, and has already brought its output back.
    if (this.source === source) {
      this.recordRun(source, reply.error === null);
      // An edit that failed has left the names from an earlier run, so it doesn't count as the source of anything.
      const sourceOf = (cell) => (cell.error && cell.changed ? "\0" : cell.executed);
      this.outputSources = new Map([...this.needs.map((cell) => [cell, sourceOf(cell)]), [this, source]]);
      this.show(reply);
    }
    this.onChange();
  }

  // Show a line of progress above the previous output, or remove it if `text` is empty.
  showStatus(text) {
    this.output.querySelector(".cell-progress")?.remove();
    if (text) this.output.prepend(element("pre", { class: "sentence cell-progress" }, text));
  }

  show({ shown: outputs, error, changes }) {
    this.unmountPanels();
    const nodes = outputs.map((output) => this.render(output));
    // Offline, a figure can't be redrawn, and the reader shouldn't lose the one they had.
    if (error && this.figure && !nodes.length) {
      nodes.push(...this.original.nodes);
      this.outputSources.clear();
    }
    if (error) nodes.push(element("p", { class: "error", role: "alert" }, error));
    this.output.replaceChildren(...nodes);
    // A panel measures its container, so mount it only after it's in the document.
    outputs.forEach((output, i) => { if (output.kind === "panel") this.mount(nodes[i], output); });
    for (const [panel, trait, value] of changes) this.python.models.get(panel)?.changed(trait, value);
  }

  render({ kind, text }) {
    if (kind === "text") {
      // As in the built page, a single line wraps, and multiline text scrolls.
      const layout = text.trimEnd().includes("\n") ? "lines" : "sentence";
      return element("pre", { tabindex: "0", class: layout }, text.trimEnd());
    }
    if (kind === "panel") return element("div", { class: "fl-recording" });
    return Object.assign(element("div", { class: "result" }), { innerHTML: text });
  }

  async mount(node, { panel, picture, spec, params, view }) {
    const module = await import(`./${picture}`);
    const model = makeModel({ spec, runs: [], first: { params, view } }, this.python.backendFor(this, panel));
    this.python.models.set(panel, model);
    this.unmountCallbacks.push(mountPanel(model, node, module.picture));
  }

  unmountPanels() {
    for (const unmount of this.unmountCallbacks.splice(0)) unmount();
  }
}

// Makes a page's code cells editable and runnable. Running a cell replaces its recorded output.
//
// Edits are saved in this browser with the code they were based on (edits.js), and are ignored once that code changes.

import { editKey, followMovedCells, parseEdits } from "./edits.js";
import { readEntry, writeEntry } from "./entries.js";
import { clearHighlights, highlightEdited } from "./highlight.js";
import { requestPersistence } from "./storage.js";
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

export class SavedEdits {
  constructor(chapter) { this.name = `faultlab/${chapter}`; }

  // Read every time, because another tab or a restore may have saved other cells since this page loaded.
  get cells() {
    try { return parseEdits(readEntry(this.name)); } catch { return {}; }
  }

  // Move edits to their cells' new numbers. Call this while the sections still show the original code.
  renumber(sections) {
    const codeOf = (section) => textOf(section.querySelector(".source pre")).trimEnd();
    const sources = new Map(sections.map((section) => [section.dataset.cell, codeOf(section)]));
    const before = this.cells;
    const after = followMovedCells(before, sources);
    if (Object.keys(before).some((key) => !(key in after))) this.save(after);
  }

  get(number, from) { return this.cells[editKey(number, from)]; }
  set(number, from, edit) { return this.save({ ...this.cells, [editKey(number, from)]: edit ?? undefined }); }

  // Returns false if the browser's storage is blocked or full.
  save(cells) {
    try { writeEntry(this.name, JSON.stringify(cells)); } catch { return false; }
    return true;
  }
}

export class Cell {
  constructor(section, words, edits) {
    const { cell, slow, figure } = section.dataset;
    Object.assign(this, { section, words, edits, number: Number(cell), figure: figure !== undefined });
    Object.assign(this, { slow: slow !== undefined, independent: slow === "independent" });
    this.code = section.querySelector(".source pre");
    this.output = section.querySelector(".shown");
    this.original = { html: this.code.innerHTML, text: this.text, nodes: [...this.output.childNodes] };
    this.source = this.original.text;  // the code that Python runs; typing doesn't change it until the next run
    this.unmountCallbacks = [];
    this.makeEditable();
    this.ranBefore = Boolean(this.loadEdit()?.ran);
    // Otherwise, a stale tab could overwrite a newer edit. The Back button can show a page without reloading it.
    const reload = () => { if (!this.saveWarning.isConnected) this.loadEdit(); };
    for (const event of ["storage", "pageshow"]) addEventListener(event, reload);
  }

  loadEdit() {
    const edit = this.edits.get(this.number, this.original.text);
    if (edit && edit.text !== this.text) {
      this.code.textContent = edit.text;
      highlightEdited(this.code);
      // Running or reverting the cell replaces this note along with the output.
      if (this.output.hasChildNodes()) this.output.prepend(this.staleNote);
    }
    this.hasStoredEdit ||= Boolean(edit);  // whether this tab has loaded or saved an edit
    this.updateControls();
    return edit;
  }

  get text() { return textOf(this.code).trimEnd(); }
  get changed() { return this.text !== this.original.text || this.source !== this.original.text; }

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
      highlightEdited(code);
      requestPersistence();
      this.save({ ran: false });
    });
    this.saveWarning = element("p", { class: "error", role: "alert" }, words.unsaved);
    this.staleNote = element("p", { class: "stale" }, words.stale);
    this.runButton = element("button", { type: "button", class: "run" }, words.run);
    this.revertButton = element("button", { type: "button", class: "back" }, words.back);
    this.runButton.addEventListener("click", () => (this.running ? this.python.stop(this) : this.run()));
    this.revertButton.addEventListener("click", () => this.revert());
    code.parentNode.append(element("div", { class: "tools" }, this.runButton));
    code.parentNode.after(this.revertButton);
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
    } else if (key === "Tab" && !shiftKey && this.isEditing) insert(INDENT);
    else if (key === "Escape") this.code.blur();  // lets keyboard users leave the editor
  }

  lineBeforeCursor() {
    const range = getSelection().getRangeAt(0).cloneRange();
    range.setStart(this.code, 0);
    return textOf(range.cloneContents()).split("\n").at(-1);
  }

  save({ ran }) {
    const edit = this.changed ? { from: this.original.text, text: this.text, ran } : null;
    // Running an untouched cell mustn't erase an edit that another tab has saved.
    const needsWrite = edit !== null || this.hasStoredEdit;
    const hasFailed = needsWrite && !this.edits.set(this.number, this.original.text, edit);
    this.hasStoredEdit = Boolean(edit);
    if (!hasFailed || !edit) this.saveWarning.remove();
    else if (!this.saveWarning.isConnected) this.output.before(this.saveWarning);
    this.updateControls();
  }

  updateControls() {
    this.section.toggleAttribute("data-changed", this.changed);
    this.revertButton.hidden = !this.changed;
    this.runButton.title = this.runButton.textContent = this.running ? this.words.stop : this.words.run;
    this.section.setAttribute("aria-busy", String(Boolean(this.running)));
  }

  async run() {
    if (this.running) return;
    this.running = true;
    this.source = this.text;
    // Clear `ran` first, so that code that hangs isn't rerun on the next page load.
    this.save({ ran: false });
    this.python.start();
    const reply = await this.python.run(this);
    this.running = false;
    this.save({ ran: reply.error === null });
    this.show(reply);
  }

  show({ shown: outputs, error, changes }) {
    this.unmountPanels();
    const nodes = outputs.map((output) => this.render(output));
    // Offline, a figure can't be redrawn, and the reader shouldn't lose the one they had.
    if (error && this.figure && !nodes.length) nodes.push(...this.original.nodes);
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

  revert() {
    if (this.running) this.python.stop(this);
    this.unmountPanels();
    this.code.innerHTML = this.original.html;
    clearHighlights(this.code);
    this.output.replaceChildren(...this.original.nodes);
    const ranEditedCode = this.source !== this.original.text;
    this.source = this.original.text;
    this.save({ ran: false });
    if (ranEditedCode) this.python.invalidate(this);
  }
}

// Folds the provided code in an answer's editor. A fold is only a decoration, so the cell's text never changes.
// It opens on a click, on any edit that touches it, and when the cursor enters it, as it does for a link to a line.

import { providedCode } from "./provided.js";
import { button, h } from "./dom.js";
import { jupyter } from "./host.js";

/** @typedef {{ from: number, to: number }} Range */

// JupyterLab shares CodeMirror's classes at run time, so there are no types to import for them.
const { Decoration, EditorView, StateEffect, StateField, WidgetType } = Reflect.get(jupyter, "codeMirror");
const setFolds = StateEffect.define();
const openFolds = StateEffect.define();

class Placeholder extends WidgetType {
  /**
   * @param {string} label
   * @param {string[]} names
   */
  constructor(label, names) {
    super();
    this.label = label;
    this.names = names;
  }

  /** @param {Faultlab.EditorView} view */
  toDOM(view) {
    const onclick = () => {
      const start = view.posAtDOM(node);
      view.dispatch({ effects: openFolds.of({ from: start, to: start }) });
    };
    // Moving the cursor to the click could open the fold, and remove the button, before the click ends.
    const onmousedown = (/** @type {MouseEvent} */ event) => event.preventDefault();
    const names = h("code", {}, this.names.join(", "));
    // As a tab stop, it would put the focus inside the editor, where the next Tab indents the code.
    const attributes = { onclick, onmousedown, tabIndex: -1, title: this.names.join(", ") };
    const node = button("fx-provided", attributes, this.label, names);
    return node;
  }
}

/**
 * @param {Faultlab.Decorations} folds
 * @param {Range} range
 */
const withoutFoldsAt = (folds, range) => folds.update({ filter: (from, to) => to < range.from || range.to < from });

const foldsField = StateField.define({
  create: () => Decoration.none,
  /**
   * @param {Faultlab.Decorations} previous
   * @param {Faultlab.Transaction} transaction
   */
  update(previous, { changes, effects, selection }) {
    let folds = previous.update({ filter: (from, to) => !changes.touchesRange(from, to) }).map(changes);
    if (selection) folds = withoutFoldsAt(folds, { from: selection.main.head, to: selection.main.head });
    for (const effect of effects) {
      if (effect.is(setFolds)) folds = effect.value;
      if (effect.is(openFolds)) folds = withoutFoldsAt(folds, effect.value);
    }
    return folds;
  },
  provide: (/** @type {unknown} */ field) => EditorView.decorations.from(field),
});

/**
 * Folds the functions that are still as they are in the `starters`.
 * @param {Faultlab.Editor} editor
 * @param {string[]} starters
 * @param {(lines: number) => string} labelOf
 */
export function foldProvided(editor, starters, labelOf) {
  const view = editor.editor;
  if (!view.state.field(foldsField, false)) editor.injectExtension(foldsField);
  const { doc, selection } = view.state;
  const folds = providedCode(doc.toString(), starters).map(({ first, last, names }) => {
    const widget = new Placeholder(labelOf(last - first + 1), names);
    return Decoration.replace({ widget, block: true }).range(doc.line(first + 1).from, doc.line(last + 1).to);
  });
  const { head } = selection.main;
  const isUnderCursor = (/** @type {Range} */ { from, to }) => head > 0 && from <= head && head <= to;
  view.dispatch({ effects: setFolds.of(Decoration.set(folds.filter((fold) => !isUnderCursor(fold)))) });
}

/**
 * Opens the fold that hides `line`, which counts from 0, or else every fold.
 * @param {Faultlab.Editor} editor
 * @param {number} [line]
 */
export function unfold({ editor: view }, line) {
  if (!view.state.field(foldsField, false)?.size) return;
  const { doc } = view.state;
  const { from, to } = line === undefined ? { from: 0, to: doc.length } : doc.line(line + 1);
  view.dispatch({ effects: openFolds.of({ from, to }) });
}

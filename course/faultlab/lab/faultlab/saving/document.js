// Reads and changes an open notebook or text file in place, so that the cursor and the other cells stay as they are.

import { h } from "../dom.js";
import { isEqual, snapshotOf } from "./merge.js";

/**
 * @import { Cell, Fields, Notebook, SavedCell, Snapshot } from "./merge.js"
 * @import { Context, Model, SharedCell, SharedMetadata, SharedText } from "./jupyter.js"
 */

/** @param {Model} model */
export const typeOf = (model) => (model.cells ? "notebook" : "file");
/** @type {(model: Model) => Notebook | string} */
export const contentOf = (model) => (model.cells ? model.toJSON() : model.toString());

/** @param {Model} model */
export function snapshotOfModel({ cells, sharedModel }) {
  if (!cells) return snapshotOf(sharedModel.source);
  // `toJSON` would copy every output too.
  const withoutOutputs = sharedModel.cells.map((cell) => {
    const { id, cell_type, source, metadata, attachments } = cell;
    return { id, cell_type, source, metadata, attachments };
  });
  return snapshotOf({ cells: withoutOutputs, metadata: sharedModel.metadata });
}

/** @type {(cell: Cell) => SavedCell} */
function savedCell({ attachments, ...cell }) {
  return cell.cell_type === "code" ? { ...cell, outputs: [], execution_count: null } : { ...cell, attachments };
}

/**
 * A file's content for another version of the open document.
 * @type {(model: Model, snapshot: Snapshot) => Notebook | string}
 */
export function contentOfVersion(model, { cells, metadata }) {
  if (!model.cells) return cells[0].source;
  const { kernelspec } = model.sharedModel.metadata;
  const format = { nbformat: 4, nbformat_minor: 5 };
  return { ...format, cells: cells.map(savedCell), metadata: { ...metadata, kernelspec } };
}

/**
 * Replacing only what differs keeps the editor's cursor and undo history.
 * @type {(shared: SharedText, text: string) => void}
 */
export function replaceSource(shared, text) {
  if (shared.source === text) return;
  // These are code points, because an edit in the middle of a surrogate pair would corrupt it.
  const [before, after] = [[...shared.source], [...text]];
  const shortest = Math.min(before.length, after.length);
  let prefix = 0;
  let suffix = 0;
  while (prefix < shortest && before[prefix] === after[prefix]) prefix += 1;
  while (prefix + suffix < shortest && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix += 1;
  const start = before.slice(0, prefix).join("").length;
  const end = before.slice(0, before.length - suffix).join("").length;
  shared.updateSource(start, end, after.slice(prefix, after.length - suffix).join(""));
}

/** @type {(shared: SharedMetadata, before: Fields, after: Fields) => void} */
function updateMetadata(shared, before, after) {
  for (const key of Object.keys({ ...before, ...after })) {
    if (after[key] === undefined) shared.deleteMetadata(key);
    else if (!isEqual(before[key], after[key])) shared.setMetadata(key, after[key]);
  }
}

/** @type {(shared: SharedCell, before: Cell, after: Cell) => void} */
function updateCell(shared, before, after) {
  updateMetadata(shared, before.metadata, after.metadata);
  if (!isEqual(before.attachments, after.attachments)) shared.attachments = after.attachments;
  if (before.source === after.source) return;
  replaceSource(shared, after.source);
  if (after.cell_type !== "code") return;
  // They came from code that's no longer here.
  shared.setOutputs([]);
  shared.execution_count = null;
}

/** @type {(model: Model, target: Snapshot) => void} */
export function updateModel(model, target) {
  const { sharedModel } = model;
  if (!model.cells) {
    replaceSource(sharedModel, target.cells[0].source);
    return;
  }
  const { cells, metadata } = snapshotOfModel(model);
  updateMetadata(sharedModel, metadata, target.metadata);
  /** @type {(a: Cell, b: Cell) => boolean} */
  const isSameCell = (a, b) => a.id === b.id && a.cell_type === b.cell_type;
  const removed = cells.filter((cell) => !target.cells.some((other) => isSameCell(cell, other)));
  const remove = (/** @type {Cell} */ cell) => {
    sharedModel.deleteCell(cells.indexOf(cell));
    cells.splice(cells.indexOf(cell), 1);
  };
  removed.forEach(remove);
  target.cells.forEach((cell, index) => {
    const from = cells.findIndex((other) => isSameCell(cell, other));
    if (from < 0) {
      sharedModel.insertCell(index, savedCell(cell));
      cells.splice(index, 0, cell);
      return;
    }
    if (from !== index) {
      sharedModel.moveCell(from, index);
      cells.splice(index, 0, ...cells.splice(from, 1));
    }
    updateCell(sharedModel.cells[index], cells[index], cell);
  });
}

/** @param {Context} context */
export function download({ model, path }) {
  const content = contentOf(model);
  const text = typeof content === "string" ? content : JSON.stringify(content, null, 1);
  // With a more specific type, a browser may append that type's extension to the name.
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  h("a", { href, download: path.split("/").at(-1) }).click();
}

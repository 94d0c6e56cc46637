// What each cell is to its exercise. The build writes that into the cell's metadata (`authoring/structure.py`).

import { inferStructure } from "./fallback.js";

/** @type {WeakMap<Faultlab.Cell, Faultlab.Structure>} */
const known = new WeakMap();

/**
 * Copying or splitting a cell copies its metadata. Only one of the cells keeps the role, and the rest are the learner's.
 * @param {Faultlab.Cell[]} cells
 * @param {(string | undefined)[]} keys
 * @param {number} index
 */
function isOriginal(cells, keys, index) {
  const key = keys[index];
  if (keys.indexOf(key) === keys.lastIndexOf(key)) return true;
  let original = cells.findIndex(({ model }) => model.id === key);
  if (original < 0) original = keys.indexOf(key);
  // Whichever piece of a split text keeps the ID, the heading is in the first.
  while (cells[original].model.type === "markdown" && keys[original - 1] === key) original -= 1;
  return index === original;
}

/**
 * @param {Faultlab.Cell[]} cells
 * @returns {Faultlab.Structure[]}
 */
function structuresOf(cells) {
  const declared = cells.map(({ model }) => /** @type {Faultlab.Structure} */ (model.getMetadata("faultlab") ?? {}));
  const keys = declared.map(({ key }) => key);
  const isGraded = cells.map(({ model }) => Boolean(Object(model.getMetadata("nbgrader")).grade_id));
  // A learner doesn't add graded cells, so one without metadata means an older copy, or a notebook made by hand.
  const isBuilt = keys.some(Boolean) && keys.every((key, index) => key || !isGraded[index]);
  if (!isBuilt) return inferStructure(cells);
  return declared.map((structure, index) =>
    structure.key && (isGraded[index] || isOriginal(cells, keys, index)) ? structure : {},
  );
}

/**
 * Updates what `structureOf` returns for a notebook's cells.
 * @param {Faultlab.Cell[]} cells
 */
export function readStructure(cells) {
  structuresOf(cells).forEach((structure, index) => known.set(cells[index], structure));
}

/**
 * @param {Faultlab.Cell} cell
 * @returns {Faultlab.Structure}
 */
export const structureOf = (cell) => known.get(cell) ?? {};

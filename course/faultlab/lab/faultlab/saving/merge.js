// A three-way merge of notebooks, cell by cell. A text file is treated as a notebook with one cell.

/**
 * @typedef {Record<string, unknown>} Fields
 * @typedef {{ id: string, cell_type: string, source: string, metadata: Fields, attachments: Fields }} Cell
 * @typedef {{ cells: Cell[], metadata: Fields }} Snapshot What a person put in a document, so it has no outputs.
 * @typedef {Partial<Omit<Cell, "source">> & { source: string | string[], outputs?: unknown[], execution_count?: number }} SavedCell
 * @typedef {{ cells: SavedCell[], metadata?: Fields }} Notebook
 */

// See autograder/lab/save_history.py.
export const STAMP = "faultlab_saved_at";
// These change when a notebook is merely opened, read, or run.
const INCIDENTAL_IN_CELL = ["trusted", "collapsed", "scrolled", "jupyter", "execution"];
const INCIDENTAL_IN_NOTEBOOK = ["kernelspec", "language_info", "widgets", STAMP];

/**
 * @param {unknown} value
 * @returns {value is Fields}
 */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
/** @type {(fields: Fields, keys: string[]) => Fields} */
export const without = (fields, keys) =>
  Object.fromEntries(Object.entries(fields ?? {}).filter(([key]) => !keys.includes(key)));
/** @param {Snapshot} snapshot */
const byId = ({ cells }) => new Map(cells.map((cell) => [cell.id, cell]));
/** @type {(a: Cell | undefined, b: Cell | undefined) => boolean} */
const hasSameText = (a, b) => a?.source === b?.source && a?.cell_type === b?.cell_type;

/** @type {(a: unknown, b: unknown) => boolean} */
export function isEqual(a, b) {
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, n) => isEqual(item, b[n]));
  if (!isObject(a) || !isObject(b)) return a === b;
  return Object.keys({ ...a, ...b }).every((key) => isEqual(a[key], b[key]));
}

/**
 * @param {Notebook | string} content
 * @returns {Snapshot}
 */
export function snapshotOf(content) {
  if (typeof content === "string") {
    return snapshotOf({ cells: [{ id: "text", cell_type: "raw", source: content.replace(/\r\n?/g, "\n") }] });
  }
  const usedIds = new Set();
  const cells = content.cells.map((cell, index) => {
    let id = cell.id ?? String(index);
    while (usedIds.has(id)) id += "_";
    usedIds.add(id);
    const source = [cell.source].flat().join("");
    const metadata = without(cell.metadata, INCIDENTAL_IN_CELL);
    return { id, cell_type: cell.cell_type, source, metadata, attachments: cell.attachments ?? {} };
  });
  return { cells, metadata: without(content.metadata, INCIDENTAL_IN_NOTEBOOK) };
}

/**
 * Empty cells don't count, because running the last cell adds one.
 * @type {(a: Snapshot, b: Snapshot) => boolean}
 */
export function differ(a, b) {
  const [first, second] = [a, b].map(({ cells }) => cells.filter(({ source }) => source));
  return !isEqual(first, second) || !isEqual(a.metadata, b.metadata);
}

/**
 * Gives the cells the IDs that they have in `known`. Older notebooks have no IDs, and nbstripout replaces them with
 * the cells' positions. Such cells are recognized by their name in nbgrader, their text, or else the cell above them.
 * @type {(snapshot: Snapshot, known: Snapshot) => Snapshot}
 */
export function aligned(snapshot, known) {
  const { cells } = snapshot;
  const knownById = byId(known);
  const isNumbered = cells.every(({ id }, index) => id === String(index));
  if (!isNumbered && cells.some(({ id }) => knownById.has(id))) return snapshot;

  const unmatched = new Set(known.cells);
  /** @param {Cell | undefined} cell */
  const claim = (cell) => (unmatched.delete(cell) ? cell : undefined);
  /** @param {Cell} cell */
  const nameOf = ({ metadata: { nbgrader }, source }) => (isObject(nbgrader) && nbgrader.grade_id) || source;
  const matches = cells.map((cell) => {
    const [ours, theirs] = [known.cells, cells].map((all) => all.filter((other) => nameOf(other) === nameOf(cell)));
    return ours.length === 1 && theirs.length === 1 ? claim(ours[0]) : undefined;
  });
  let above = -1;
  const renamed = cells.map((cell, index) => {
    const next = known.cells[above + 1];
    const match = matches[index] ?? (next?.cell_type === cell.cell_type ? claim(next) : undefined);
    if (match) above = known.cells.indexOf(match);
    return { ...cell, id: match?.id ?? Math.random().toString(36).slice(2) };
  });
  return { ...snapshot, cells: renamed };
}

/**
 * A write may succeed although its reply is lost. The cells that did arrive are no longer changes of ours or theirs.
 * @type {(base: Snapshot, sent: Snapshot | null, found: Snapshot) => Snapshot}
 */
export function withArrivedCells(base, sent, found) {
  if (!sent) return base;
  const [cells, sentCells, foundCells] = [base, sent, found].map(byId);
  for (const id of new Set([...cells.keys(), ...sentCells.keys()])) {
    const cell = sentCells.get(id);
    if (!hasSameText(cell, foundCells.get(id))) continue;
    if (cell) cells.set(id, { ...(cells.get(id) ?? cell), source: cell.source });
    else cells.delete(id);
  }
  return { ...base, cells: [...cells.values()] };
}

/**
 * Merges objects key by key. If both sides changed the same value, ours wins.
 * @template T
 * @param {T} base
 * @param {T} ours
 * @param {T} theirs
 * @returns {T}
 */
function mergeValues(base, ours, theirs) {
  if (isEqual(base, ours)) return theirs;
  if (!isObject(ours) || !isObject(theirs)) return ours;
  /** @type {Fields} */
  const before = isObject(base) ? base : {};
  const keys = Object.keys({ ...ours, ...theirs });
  const entries = keys.map((key) => [key, mergeValues(before[key], ours[key], theirs[key])]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/**
 * Every ID on either side, in their order unless we've moved a cell.
 * @type {(base: string[], ours: string[], theirs: string[]) => string[]}
 */
function mergeOrder(base, ours, theirs) {
  const hasMoved = !isEqual(
    base.filter((id) => ours.includes(id)),
    ours.filter((id) => base.includes(id)),
  );
  const [order, others] = hasMoved ? [[...ours], theirs] : [[...theirs], ours];
  others.forEach((id, index) => {
    if (!order.includes(id)) order.splice(order.indexOf(others[index - 1]) + 1, 0, id);
  });
  return order;
}

/**
 * Combines two versions that both started as `base`. If both changed a cell's text, ours wins, and the cell's ID is in
 * `conflicts`. An edit to a cell wins over its deletion.
 * @type {(base: Snapshot, ours: Snapshot, theirs: Snapshot) => { merged: Snapshot, conflicts: string[] }}
 */
export function merge(base, ours, theirs) {
  const [baseCells, ourCells, theirCells] = [base, ours, theirs].map(byId);
  const cells = [];
  const conflicts = [];
  for (const id of mergeOrder([...baseCells.keys()], [...ourCells.keys()], [...theirCells.keys()])) {
    const [before, our, their] = [baseCells.get(id), ourCells.get(id), theirCells.get(id)];
    if (our && their) {
      const cell = mergeValues(before, our, their);
      if (their.source !== before?.source && their.source !== cell.source) conflicts.push(id);
      cells.push(cell);
    } else if (!hasSameText(before, our ?? their)) {
      cells.push(our ?? their);
    }
  }
  return { merged: { cells, metadata: mergeValues(base.metadata, ours.metadata, theirs.metadata) }, conflicts };
}

// Merging two versions of a notebook keeps what each side wrote.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  aligned,
  differ,
  merge,
  snapshotOf,
  withArrivedCells,
} from "../../course/faultlab/lab/faultlab/saving/merge.js";

/** @import { Snapshot } from "../../course/faultlab/lab/faultlab/saving/merge.js" */

/** @param {Record<string, string>} sources */
const notebook = (sources) =>
  snapshotOf({ cells: Object.entries(sources).map(([id, source]) => ({ id, source, cell_type: "code" })) });
/** @param {Snapshot} snapshot */
const sourcesOf = ({ cells }) => cells.map(({ source }) => source);

/** @param {number} seed */
function randomBelow(seed) {
  let state = seed + 1;
  return (/** @type {number} */ limit) => (state = (state * 48271) % 2147483647) % limit;
}

/**
 * Edits, adds, deletes, and moves cells. Returns the result, and the cells whose text is new.
 * @type {(base: Snapshot, side: string, random: (limit: number) => number) => [Snapshot, Snapshot["cells"]]}
 */
function edit(base, side, random) {
  const { cells } = structuredClone(base);
  for (let step = random(4); step > 0; step -= 1) {
    const at = random(cells.length);
    const word = `${side}${step}`;
    const edits = [
      () => (cells[at].source += word),
      () => cells.splice(at, 0, ...notebook({ [word]: word }).cells),
      () => cells.splice(at, 1),
      () => cells.splice(random(cells.length), 0, ...cells.splice(at, 1)),
    ];
    edits[random(edits.length)]();
  }
  return [{ ...base, cells }, cells.filter(({ source }) => source.includes(side))];
}

test("every edit survives, unless both sides changed its cell and the merge says so", () => {
  const base = notebook({ a: "a", b: "b", c: "c", d: "d", e: "e" });
  for (let seed = 0; seed < 5000; seed += 1) {
    const random = randomBelow(seed);
    const [ours, ourEdits] = edit(base, "ours", random);
    const [theirs, theirEdits] = edit(base, "theirs", random);
    const { merged, conflicts } = merge(base, ours, theirs);

    const uncontested = theirEdits.filter(({ id }) => !ourEdits.some((cell) => cell.id === id));
    const isInBoth = (/** @type {string} */ id) => [ours, theirs].every(({ cells }) => cells.some((c) => c.id === id));
    const edited = [...ourEdits, ...uncontested];
    const untouched = base.cells.filter(({ id }) => isInBoth(id) && !edited.some((cell) => cell.id === id));
    const expected = [...edited, ...untouched].map(({ source }) => source);
    assert.deepEqual(sourcesOf(merged).sort(), expected.sort(), `seed ${seed}`);
    assert.equal(conflicts.length, theirEdits.length - uncontested.length, `seed ${seed}`);
    assert.deepEqual(merge(base, base, theirs).merged, theirs, `seed ${seed}`);
    assert.deepEqual(merge(base, ours, base).merged, ours, `seed ${seed}`);
  }
});

test("predictions and scores from both sides are kept", () => {
  /** @type {(scores: object, guess?: number) => Snapshot} */
  const version = (scores, guess) =>
    snapshotOf({ cells: [{ id: "a", source: "", metadata: { faultlab_guess: guess } }], metadata: { scores } });
  const { merged } = merge(version({}), version({ first: [1] }), version({ second: [2] }, 3));
  assert.deepEqual(merged, version({ first: [1], second: [2] }, 3));
});

test("running a notebook doesn't edit it", () => {
  const cell = { id: "a", cell_type: "code", source: "print(1)" };
  const ran = { ...cell, outputs: [{ text: "1" }], execution_count: 1, metadata: { trusted: true } };
  const after = { cells: [ran, { ...cell, id: "added", source: "" }], metadata: { language_info: {} } };
  assert.ok(!differ(snapshotOf({ cells: [cell] }), snapshotOf(after)));
  assert.ok(differ(snapshotOf({ cells: [cell] }), snapshotOf({ cells: [{ ...cell, source: "" }] })));
});

test("cells are recognized after a tool has dropped or renumbered their IDs", () => {
  for (const base of [notebook({ a: "a", b: "b", c: "c" }), notebook({ 0: "a", 1: "b", 2: "c" })]) {
    const ours = structuredClone(base);
    ours.cells[2].source = "c ours";
    const cells = ["new", "a", "b theirs", "c"].map((source) => ({ source, cell_type: "code" }));
    const { merged, conflicts } = merge(base, ours, aligned(snapshotOf({ cells }), base));
    assert.deepEqual([sourcesOf(merged), conflicts], [["new", "a", "b theirs", "c ours"], []]);
  }
});

test("a write whose reply was lost doesn't conflict with later typing", () => {
  const [base, sent, ours] = ["a", "a one", "a one two"].map((a) => notebook({ a, b: "b" }));
  for (const a of ["a", "a one"]) {
    const theirs = notebook({ a, b: "b theirs" });
    const { merged, conflicts } = merge(withArrivedCells(base, sent, theirs), ours, theirs);
    assert.deepEqual([sourcesOf(merged), conflicts], [["a one two", "b theirs"], []]);
  }
});

test("renumbered cells with the same text aren't mistaken for each other", () => {
  const base = notebook({ first: "stub", heading: "heading", second: "stub" });
  const ours = notebook({ first: "stub", heading: "heading", second: "ours" });
  const theirs = aligned(notebook({ 0: "theirs", 1: "heading", 2: "stub" }), base);
  assert.deepEqual(sourcesOf(merge(base, ours, theirs).merged), ["theirs", "heading", "ours"]);
});

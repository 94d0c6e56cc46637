import assert from "node:assert/strict";
import test from "node:test";

import { dependencies } from "../../web/page/dependencies.js";

/** @param {Record<number, string>} edits */
function needsOfLastCell(edits) {
  const originals = ["rate = 1", "for i in range(3): pass", "total = 2 * rate", "print([total for i in range(2)])"];
  const needs = [[], [], [0], [2]];
  const cells = originals.map((original, n) => ({ number: n, original, needs: needs[n], edited: edits[n] ?? null }));
  return dependencies(cells).get(3);
}

test("an edit that defines nothing new adds no dependency", () => {
  assert.deepEqual(needsOfLastCell({ 1: "for i in range(4): pass" }), [0, 2]);
});

test("a cell depends on an edit that redefines a name that it uses, directly or not", () => {
  for (const code of ["rate = 5", "rate += 1", "a, rate = 1, 2", "def rate(): pass", "from x import (\n  rate)"]) {
    assert.deepEqual(needsOfLastCell({ 1: code }), [0, 1, 2], code);
  }
});

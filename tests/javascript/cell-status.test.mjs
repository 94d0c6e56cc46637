// Which of a chapter's cells count as run, which run again by themselves, and which wait for a click.

import assert from "node:assert/strict";
import { test } from "node:test";

import { statesOf } from "../../course/faultlab/lab/faultlab/cell-status.js";

/** @typedef {import("../../course/faultlab/lab/faultlab/cell-status.js").Facts} Facts */

/**
 * A published cell that ran as number `count`.
 * @param {string} id
 * @param {number} count
 * @param {Partial<Facts["original"]>} published
 * @returns {Facts}
 */
function cell(id, count, published = {}) {
  const flags = { is_folded: false, follows_question: false };
  /** @type {Facts["original"]} */
  const original = { id, source: id, shows: "result", needs: [], defines: [], uses: [], lab: null, ...flags };
  Object.assign(original, published);
  const { defines } = original;
  /** @type {Facts["run"]} */
  const run = { id, source: id, count, changedAt: count, failed: false, inputs: {}, defines, outputs: [] };
  return { id, text: id, original, run };
}

const chain = () => [
  cell("a", 1, { defines: ["x"] }),
  cell("b", 2, { needs: ["a"], uses: ["x"], defines: ["y"] }),
  cell("c", 3, { needs: ["a", "b"], uses: ["y"] }),
  cell("d", 4, { defines: ["z"] }),
];
/** @type {() => Facts[]} */
const lab = () => [
  cell("start", 1, { lab: "starts", defines: ["db"] }),
  cell("backup", 2, { lab: "uses", needs: ["start"], uses: ["db"] }),
  cell("restore", 3, { lab: "uses", needs: ["start", "backup"], uses: ["db"] }),
  { ...cell("verify", 4, { lab: "uses", needs: ["start", "backup", "restore"], uses: ["db"] }), run: undefined },
];

/** @param {Facts[]} cells */
const statuses = (cells) => [...statesOf(cells).values()].map(({ status }) => status).join(" ");

/**
 * @param {Facts[]} cells
 * @param {string} id
 */
function prerequisites(cells, id) {
  const needs = statesOf(cells).get(id).prerequisites();
  return needs.map((need) => need.id);
}

test("an edit holds up what depends on it, which then runs again", () => {
  const cells = chain();
  cells[0].text = "x = 2";
  assert.equal(statuses(cells), "manual blocked blocked done");
  Object.assign(cells[0].run, { source: "x = 2", count: 5, changedAt: 5 });
  assert.equal(statuses(cells), "done pending pending done");
});

test("a cell doesn't count as run if the kernel ran other text", () => {
  const cells = chain();
  cells[0].run.source = "x = 2";
  assert.equal(statuses(cells), "pending pending pending done");
});

test("running the same code again changes nothing", () => {
  const cells = chain();
  cells[0].run.count = 5;
  assert.equal(statuses(cells), "done done done done");
});

test("an edit may depend on a cell that the published code didn't", () => {
  const cells = chain();
  cells[3].text = cells[3].run.source = "print(y)";
  cells[0].run.changedAt = 5;
  assert.equal(statuses(cells), "done pending pending manual");
});

test("the reader's own cell counts while it's there", () => {
  const cells = chain();
  /** @type {Facts} */
  const own = { ...cell("own", 5, { defines: ["x"] }), original: undefined };
  assert.equal(statuses([cells[0], own, ...cells.slice(1)]), "done done pending pending done");
  cells[1].run.inputs = { x: ["own"] };
  assert.equal(statuses(cells), "done pending pending done");
});

test("a name that a later cell has reused is assigned again first", () => {
  const cells = chain();
  assert.deepEqual(prerequisites(cells, "b"), []);
  cells[0].run.overwritten = ["x"];
  assert.deepEqual(prerequisites(cells, "b"), ["a"]);
});

test("a lab carries on after an edited step, and repeats its steps only on new servers", () => {
  const cells = lab();
  cells[1].text = "db.pay(1)";
  assert.equal(statuses(cells), "done oldStep oldStep blocked");
  Object.assign(cells[1].run, { source: "db.pay(1)", count: 5, changedAt: 5 });
  assert.equal(statuses(cells), "done done oldStep pending");
  cells[1].text = "backup";
  assert.equal(statuses(cells), "done oldStep oldStep blocked");
  cells[0].run.count = 6;
  assert.equal(statuses(cells), "done pending pending pending");
});

test("a step never runs on another lab's servers", () => {
  const cells = lab();
  cells[0].run.overwritten = ["db"];
  assert.equal(statuses(cells), "done done done needsLab");
  assert.deepEqual(prerequisites(cells, "verify"), ["start", "backup", "restore"]);
});

// How the JupyterLab extension reads an exercise's cells.

import assert from "node:assert/strict";
import { test } from "node:test";

import { designIn } from "../../course/faultlab/lab/faultlab/goals.js";
import { readStructure } from "../../course/faultlab/lab/faultlab/structure.js";
import { definitionsIn, prerequisites } from "../../course/faultlab/lab/faultlab/demos.js";
import { providedCode } from "../../course/faultlab/lab/faultlab/provided.js";

/**
 * @param {string} source
 * @param {Record<string, unknown>} metadata
 * @returns {Faultlab.Cell}
 */
function codeCell(source, metadata = {}) {
  return {
    model: { id: source, type: "code", sharedModel: { getSource: () => source }, getMetadata: (key) => metadata[key] },
  };
}

const DEFINITIONS = [
  "plan = {}",
  "plan={}",
  "plan  =\\\n{}",
  "plan: dict[str, int] = {}",
  "cost,plan=1,{}",
  "async def plan(): ...",
];
const LOOKALIKES = ["plan == 1", "def other():\n    plan = 1", "dict(\n    plan=1,\n)"];

for (const definition of DEFINITIONS) {
  test(`${JSON.stringify(definition)} runs before the cell that uses it`, () => {
    const above = [definition, ...LOOKALIKES].map((source) => codeCell(source));
    const needed = prerequisites(codeCell("print(plan)"), above, () => false);
    assert.deepEqual(needed, [above[0]]);
  });
}

test("a step's design comes from its workbench, not from a call in the learner's answer", () => {
  const answer = codeCell('design_panel("OTHER", "mine")', { nbgrader: { grade_id: "plan", solution: true } });
  const workbench = codeCell("design_panel('DR_PLAN', 'drill')");
  readStructure([answer, workbench]);
  assert.deepEqual(designIn([answer, workbench]), { variable: "DR_PLAN", scenario: "drill" });
  assert.equal(designIn([answer]), null);
});

test("a quiet run keeps a demo's definitions and drops its displays, however many lines they take", () => {
  const demo = codeCell('class A: ...\nreplay(A, "log", {\n    "one": "two",\n})\nb = 1\ndemo("x", A)');
  assert.equal(definitionsIn(demo), "class A: ...\n\nb = 1\n");
});

const STARTER = `class Node:
    def __init__(self):
        self.term = 0

    @property
    def name(self):
        return "A"

    def send(
        self, message
    ):
        pass

    def vote(self):
        # Write this.
        raise NotImplementedError()`;

test("provided code is the starter's functions that have no gap, apart from the constructor", () => {
  assert.deepEqual(providedCode(STARTER, [STARTER]), [{ first: 4, last: 11, names: ["name", "send"] }]);
});

test("a function that the learner has changed or added isn't provided code", () => {
  const edited = STARTER.replace('"A"', '"B"').replace("# Write this.", "a = 1\n        b = 2");
  assert.deepEqual(providedCode(edited, [STARTER]), [{ first: 8, last: 11, names: ["send"] }]);
});

test("a starter without gaps has no provided code", () => {
  const starter = STARTER.slice(0, STARTER.indexOf("    def vote"));
  assert.deepEqual(providedCode(starter, [starter]), []);
});

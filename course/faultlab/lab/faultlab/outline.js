// An exercise's tasks, read from its cells' structure and nbgrader metadata.

import { readStructure, structureOf } from "./structure.js";

const CHECK_CALL = /^check\("([^"]+)"([\w\s,]*)/;  // captures the name and the objects in `check("name", A, b)`

// As in `checks/judging/results/verdict_json.py`.
export const VERDICT_MIME = "application/vnd.faultlab.verdict+json";

export const OPENS_PANEL = /_(panel|drill)\(|^replay\(\w+, "/m;

export const sourceOf = (cell) => cell.model.sharedModel.getSource();
export const linesOf = (cell) => sourceOf(cell).split("\n");
export const isCode = (cell) => cell.model.type === "code";
export const nbgrader = (cell) => cell.model.getMetadata("nbgrader") ?? {};
export const isAnswer = (cell) => Boolean(nbgrader(cell).solution);
export const errorsIn = (cell) => cell.model.outputs?.toJSON().map(({ ename }) => ename).filter(Boolean) ?? [];
// In a browser, the name looks like "<class 'NameError'>". IPython reports an unclosed bracket with a private subclass.
export const errorName = (ename) => /(\w+)\W*$/.exec(ename)?.[1].replace("_IncompleteInputError", "SyntaxError");

// Returns a predicate: does a cell differ from all of `sources`? Like `sanitize.inputs`, it ignores trailing
// whitespace, because the server treats such a resubmission as the same work.
export function changeDetector(sources) {
  const known = new Set(sources.map((source) => source.trimEnd()));
  return (cell) => !known.has(sourceOf(cell).trimEnd());
}

// Every redraw asks this of every cell, and `includes` rules out most of them quickly.
export const defines = (source, name) =>
  source.includes(name) && new RegExp(`^(class |def )?${name}\\b`, "m").test(source);

const isProse = (cell) => cell.model.type === "markdown" && !isAnswer(cell);

// The numbers of a written answer's lines that are still placeholders, counting from 0.
export const blankLines = (cell) => linesOf(cell).flatMap((text, line) => (text === structureOf(cell).blank ? [line] : []));
export const withoutBlanks = (cell) => linesOf(cell).filter((text) => text !== structureOf(cell).blank).join("\n");

// A cell's heading, without the points and minutes in parentheses at its end. It's only ever displayed.
function titleOf(cell) {
  const heading = structureOf(cell).heading ?? sourceOf(cell).trim().split("\n")[0].replace(/^#+ /, "");
  return heading.replace(/\([^()]*\)\s*$/, "").trim() || "…";
}

// The title of the step that this cell starts, if it starts one.
export const stepTitle = (cell) => structureOf(cell).starts === "step" && titleOf(cell);

function newTask(title, start, isOptional = false) {
  return { title, start, isOptional, checks: [], written: [], answers: [], ownAnswers: [], text: [], cells: [] };
}

// Each section or subtask with graded cells is a task.
// A task's `ownAnswers` are the code answers in its own section. Its `answers` add any others that its checks test.
export const tasksOf = (cells, untitled) =>
  sectionsOf(cells, untitled).filter((task) => task.checks.length || task.written.length);

export function sectionsOf(cells, untitled) {
  readStructure(cells);
  let section = newTask(untitled, cells[0]);
  let task = section;
  const tasks = [section];
  const answers = [];
  const seenIds = new Set();
  for (const cell of cells) {
    const { grade_id: id, grade, solution, task: isTaskCell, points } = nbgrader(cell);
    const { starts, optional } = structureOf(cell);
    if (starts === "section" || starts === "subtask") {
      task = newTask(titleOf(cell), cell, optional);
      tasks.push(task);
    }
    if (starts === "section") section = task;
    if (starts === "step") task = section;
    if (isProse(cell)) task.text.push(cell);
    task.cells.push(cell);
    // Copying a cell copies its ID.
    if (!id || seenIds.has(id)) continue;
    seenIds.add(id);
    if (isTaskCell || (grade && solution)) {
      section.written.push({ id, cell, points: Number(points) });
    } else if (solution) {
      answers.push(cell);
      task.answers.push(cell);
      task.ownAnswers.push(cell);
    } else if (grade) {
      const [, name, objectList = ""] = CHECK_CALL.exec(sourceOf(cell)) ?? [];
      const objects = objectList.match(/\w+/g) ?? [];
      // A check tests the last answer cell above it that defines its first object, or else the nearest one above.
      const code = answers.findLast((answer) => defines(sourceOf(answer), objects[0])) ?? answers.at(-1);
      task.checks.push({ id, cell, points: Number(points), name, objects, code });
      if (code && !task.answers.includes(code)) task.answers.push(code);
    }
  }
  return tasks;
}

// Lines of the learner's code that the sidebar links to. Lines count from 0, except in a crash from the grader.

import { rulesInComment, stepInComment } from "./fallback.js";
import { structureOf } from "./structure.js";
import { linesOf, sourceOf } from "./outline.js";

const hasCode = (text) => /^\s*[^#\s]/.test(text);
const startsStatement = (text) => /^\s*\w/.test(text);  // unlike the ")" that ends a long signature

// The function or variable that each line belongs to, such as "CircuitBreaker.call".
function namesByLine(lines) {
  let topLevelName = "";
  let name = "";
  let nameIndent = 0;
  return lines.map((text) => {
    const [, indent, defined] = /^( *)(?:async def|def|class) (\w+)/.exec(text) ?? /^()(\w+) = /.exec(text) ?? [];
    if (defined && !indent) topLevelName = name = defined;
    else if (defined) name = `${topLevelName}.${defined}`;
    else if (startsStatement(text) && text.search(/\S/) <= nameIndent) name = topLevelName;
    if (defined) nameIndent = indent.length;
    return name;
  });
}

// The placeholders left in a cell, each with the name of its function or variable.
// Its `step` is the N of a "# Step N:" comment above it with no code in between, or else 0.
export function stubsInSource(source) {
  const stubs = [];
  const lines = source.split("\n");
  const names = namesByLine(lines);
  let step = 0;
  lines.forEach((text, line) => {
    if (/^\s*raise NotImplementedError\(\)/.test(text)) stubs.push({ line, name: names[line], step });
    if (hasCode(text)) step = 0;
    else step ||= stepInComment(text);
  });
  return stubs;
}

export const stubsIn = (cells) =>
  cells.flatMap((cell) => stubsInSource(sourceOf(cell)).map((stub) => ({ ...stub, cell })));

const starterLines = (starters) => new Set(Object.values(starters).flat().flatMap((source) => source.split("\n")));

// A placeholder that the learner has written their code under, instead of replacing it.
export function leftoverStub(cells, starters) {
  const provided = starterLines(starters);
  return stubsIn(cells).find(({ cell, line }) => {
    const [stub, ...below] = linesOf(cell).slice(line);
    const next = below.find(hasCode);
    return next && !provided.has(next) && next.search(/\S/) === stub.search(/\S/);
  });
}

// The first line that isn't in the starter code, or else the first placeholder, or else 0.
export function workingLine(cell, starters) {
  const provided = starterLines(starters);
  const firstEdit = linesOf(cell).findIndex((text) => !provided.has(text));
  return firstEdit < 0 ? stubsIn([cell])[0]?.line ?? 0 : firstEdit;
}

const namesRule = (rule) => (text) => rulesInComment(text).includes(rule);
const namesStep = (n) => (text) => n > 0 && stepInComment(text) === n;

// The first line of code under a comment, or null if the learner has deleted the comment.
function lineUnderComment(lines, isComment) {
  const comment = lines.findIndex(isComment);
  if (comment < 0) return null;
  const code = lines.findIndex((text, line) => line > comment && hasCode(text));
  const isInSameBlock = lines[code]?.search(/\S/) >= lines[comment].search(/\S/);
  return isInSameBlock ? code : comment;
}

// The definition of the function that has this comment in the starter code, or null if it's gone too.
function lineOfFunction(lines, isComment, starter) {
  const provided = starter.split("\n");
  const comment = provided.findIndex(isComment);
  const name = namesByLine(provided)[comment];
  const line = name ? namesByLine(lines).indexOf(name) : -1;
  return line < 0 ? null : line;
}

// Whether an answer was released with a gap for this step.
export const hasStepComment = (cell, n) => Boolean(structureOf(cell).steps?.includes(n));

// Where a step's code is. A step can have several comments, so prefer the one that names `rule`, as in "(rules 7, 8)".
export function lineOfStep(cell, n, rule, starter = "") {
  const lines = linesOf(cell);
  const find = (isComment) => lineUnderComment(lines, isComment) ?? lineOfFunction(lines, isComment, starter);
  return find(namesRule(rule)) ?? find(namesStep(n));
}

// The grader numbers the cells in its own way, so a crash is found by the text of its line.
export function locateCrash({ line, code }, cells) {
  const isCrashLine = (text) => text !== undefined && text.trim().startsWith(code);
  const exact = cells.find((cell) => isCrashLine(linesOf(cell)[line - 1]));
  if (exact) return { cell: exact, line: line - 1 };
  const moved = cells.find((cell) => linesOf(cell).some(isCrashLine));
  return moved && { cell: moved, line: linesOf(moved).findIndex(isCrashLine) };
}

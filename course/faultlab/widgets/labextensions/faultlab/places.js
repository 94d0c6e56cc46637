// Lines of the learner's code that the sidebar links to. Lines count from 0.

import { sourceOf } from "./outline.js";

const linesOf = (cell) => sourceOf(cell).split("\n");

// The placeholders left in these cells, each with the name of its function or variable.
export function stubsIn(cells) {
  const stubs = [];
  for (const cell of cells) {
    let owner = "";
    let name = "";
    linesOf(cell).forEach((text, line) => {
      const [, indent, defined] = /^( *)(?:async def|def|class) (\w+)/.exec(text) ?? /^()(\w+) = /.exec(text) ?? [];
      if (defined && !indent) owner = name = defined;
      else if (defined) name = `${owner}.${defined}`;
      if (/^\s*raise NotImplementedError\(\)/.test(text)) stubs.push({ cell, line, name });
    });
  }
  return stubs;
}

// The first line that the learner wrote or has yet to write.
export function workingLine(cell, starters) {
  const given = new Set(starters.flatMap((source) => source.split("\n")));
  const own = linesOf(cell).findIndex((text) => !given.has(text));
  return own < 0 ? stubsIn([cell])[0]?.line ?? 0 : own;
}

// The grader numbers the cells in its own way, so a crash is found by the text of its line.
export function placeOf({ line, code }, cells) {
  const isThere = (text) => text !== undefined && text.trim().startsWith(code);
  const exact = cells.find((cell) => isThere(linesOf(cell)[line - 1]));
  if (exact) return { cell: exact, line: line - 1 };
  const moved = cells.find((cell) => linesOf(cell).some(isThere));
  return moved && { cell: moved, line: linesOf(moved).findIndex(isThere) };
}

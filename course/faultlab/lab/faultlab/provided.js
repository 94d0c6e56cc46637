// Finds the provided code in an answer: the functions that the learner hasn't changed, and isn't asked to.

const FUNCTION_START = /^\s*(?:@|def |async def )/;
const FUNCTION_NAME = /\bdef (\w+)/;
// In starter code, a comment tells the learner what to write, in any language.
const GAP = /^\s*(?:#|raise NotImplementedError\b)/m;
const FOLDED_LINES_MIN = 4;

/** @typedef {{ first: number, last: number, names: string[] }} Fold Its lines count from 0. */

/** @param {string} line */
const indentOf = (line) => line.search(/\S/);

/**
 * The outermost functions and methods, each with its decorators and the comment right above it.
 * @param {string[]} lines
 */
function functionsIn(lines) {
  const functions = [];
  for (let index = 0; index < lines.length; index++) {
    if (!FUNCTION_START.test(lines[index])) continue;
    const indent = indentOf(lines[index]);
    const first = lines[index - 1]?.[indent] === "#" ? index - 1 : index;
    while (lines[index + 1] !== undefined && lines[index][indent] === "@") index += 1;
    for (let next = index + 1; next < lines.length; next++) {
      if (!lines[next].trim()) continue;
      const endsSignature = lines[next][indent] === ")";
      if (indentOf(lines[next]) <= indent && !endsSignature) break;
      index = next;
    }
    const text = lines.slice(first, index + 1).join("\n");
    functions.push({ first, last: index, text, name: FUNCTION_NAME.exec(text)?.[1] ?? "" });
  }
  return functions;
}

/**
 * The runs of provided functions in `source`. A starter with no gaps is there to be read or fixed, so it has none.
 * @param {string} source
 * @param {string[]} starters
 * @returns {Fold[]}
 */
export function providedCode(source, starters) {
  const original = starters.flatMap((starter) => functionsIn(starter.split("\n")).map(({ text }) => text));
  if (!original.some((text) => GAP.test(text))) return [];
  const lines = source.split("\n");
  /** @type {Fold[]} */
  const folds = [];
  for (const { first, last, text, name } of functionsIn(lines)) {
    // The constructor has the fields that the gaps use, and it's where the learner adds their own.
    if (name === "__init__" || GAP.test(text) || !original.includes(text)) continue;
    const previous = folds.at(-1);
    if (previous && lines.slice(previous.last + 1, first).every((line) => !line.trim())) {
      previous.last = last;
      previous.names.push(name);
    } else {
      folds.push({ first, last, names: [name] });
    }
  }
  return folds.filter(({ first, last }) => last - first + 1 >= FOLDED_LINES_MIN);
}

// Which cells' outputs depend on which cells' code.

/**
 * @typedef {object} Code
 * @property {number} number
 * @property {number[]} needs  the cells that its original code needs, according to the build
 * @property {string | null} edited  its code, if the reader has changed it
 * @property {string} original
 */

const NAME = /[\p{L}_][\p{L}\p{N}_]*/gu;
// What a statement binds or modifies. These find too much rather than too little, and work on code that doesn't parse.
const TARGETS = [
  /^\s*(?:async\s+)?(?:def|class)\s+([^\s(:]+)/gm,
  /\bimport\s+(\([^)]*\)|.*)/g,
  /\b(?:for|as|del|global)\s+(.+?)(?=\sin\s|:|$)/gm,
  /^([^#=\n(]+|\s*\([^=\n]+\)\s*)=(?!=)/gm,
  /(\S+)\s*:=/g,
];

/** @param {string} code */
const namesIn = (code) => new Set(code.match(NAME));
/** @param {string} code */
const targetsIn = (code) =>
  namesIn(TARGETS.flatMap((pattern) => [...code.matchAll(pattern)].map(([, target]) => target)).join(" "));

/**
 * The numbers of all the cells that each cell depends on, directly or not, from the top down.
 * @param {Code[]} cells  in page order
 * @returns {Map<number, number[]>}
 */
export function dependencies(cells) {
  const found = new Map();
  const targets = cells.map(({ edited, original }) => [...targetsIn(edited ?? original)]);
  const addedTargets = cells.map(({ original }, index) => {
    const known = targetsIn(original);
    return targets[index].filter((name) => !known.has(name));
  });
  cells.forEach((cell, index) => {
    const used = namesIn(cell.edited ?? cell.original);
    // The build knows only the original code. An edit can use any name from above, or define a new one.
    const unknownTargets = cell.edited === null ? addedTargets : targets;
    const direct = cells
      .slice(0, index)
      .filter((other, i) => cell.needs.includes(other.number) || unknownTargets[i].some((name) => used.has(name)));
    const all = new Set(direct.flatMap(({ number }) => [number, ...found.get(number)]));
    found.set(
      cell.number,
      [...all].toSorted((a, b) => a - b),
    );
  });
  return found;
}

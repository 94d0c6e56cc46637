// The format of the code that a reader edits on a page. Each chapter has one entry (entries.js), `faultlab/CHAPTER`:
//
//   { key: { from: the cell's original code, text: the reader's code, ran: whether it last ran without an error,
//            revision: how many times it was saved } }
//
// A reverted cell keeps its record, with `text` equal to `from`, so that other tabs can tell it from a lost write.
// Each version that was replaced has an entry of its own, `faultlab/versions/CHAPTER/HASH`: { from, text, time }.

// Both languages share the entry, but some of their cells differ, so a cell's number alone doesn't identify an edit.
export const editKey = (number, from) => `${number} ${from}`;

export const revisionOf = (edit) => (Number.isSafeInteger(edit?.revision) ? edit.revision : 0);
const isValid = (edit) => typeof edit?.from === "string" && typeof edit.text === "string";

// The valid edits in an entry, by key. Earlier versions of the site used only the number as the key.
export function parseEdits(json) {
  let stored;
  try { stored = JSON.parse(json); } catch { return {}; }
  const valid = Object.entries(stored ?? {}).filter(([, edit]) => isValid(edit));
  return Object.fromEntries(valid.map(([key, edit]) => [editKey(parseInt(key, 10), edit.from), edit]));
}

// Moves each edit whose cell an update has renumbered. `sources` maps the page's cell numbers to their original code.
// An edit stays where it is if several cells have its code, or if its cell has a newer edit.
export function followMovedCells(edits, sources) {
  const moved = { ...edits };
  for (const [key, edit] of Object.entries(edits)) {
    const numbers = [...sources.keys()].filter((number) => sources.get(number) === edit.from);
    const newKey = editKey(numbers[0], edit.from);
    if (numbers.length !== 1 || newKey in moved) continue;
    moved[newKey] = edit;
    delete moved[key];
  }
  return moved;
}

export const versionsPrefix = (chapter) => `faultlab/versions/${chapter}/`;

// A version's entry, as [name, value]. The name depends only on the code, so the same version is never kept twice.
export function versionEntry(chapter, from, text) {
  let hash = 0xcbf29ce484222325n;  // FNV-1a
  for (const char of `${from}\0${text}`) hash = BigInt.asUintN(64, (hash ^ BigInt(char.codePointAt(0))) * 0x100000001b3n);
  return [versionsPrefix(chapter) + hash.toString(36), JSON.stringify({ from, text, time: Date.now() })];
}

export function parseVersion(json) {
  try {
    const version = JSON.parse(json);
    return isValid(version) ? version : null;
  } catch {
    return null;
  }
}

// The format of the code that a reader edits on a page. Each chapter has one entry (entries.js), `faultlab/CHAPTER`:
//
//   { key: { from: the cell's original code, text: the reader's code, ran: whether it last ran without an error } }

// Both languages share the entry, but some of their cells differ, so a cell's number alone doesn't identify an edit.
export const editKey = (number, from) => `${number} ${from}`;

// The valid edits in an entry, by key. Earlier versions of the site used only the number as the key.
export function parseEdits(json) {
  let stored;
  try { stored = JSON.parse(json); } catch { return {}; }
  const isValid = (edit) => typeof edit?.from === "string" && typeof edit.text === "string";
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

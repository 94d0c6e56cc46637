// The format of the code that a reader edits on a chapter's page. Each chapter has one localStorage entry, `faultlab/CHAPTER`:
//
//   { key: { from: the cell's original code, text: the reader's code, ran: whether it last ran without an error } }

// Both languages share the entry, but some of their cells differ, so a cell's number alone doesn't identify an edit.
export const editKey = (number, from) => `${number} ${from}`;

// The valid edits in an entry, by key. Earlier versions of the site used only the number as the key.
export function parseEdits(json) {
  let stored;
  try { stored = JSON.parse(json); } catch { return {}; }
  const valid = Object.entries(stored ?? {}).filter(([, edit]) => typeof edit?.from === "string" && typeof edit.text === "string");
  return Object.fromEntries(valid.map(([key, edit]) => [editKey(parseInt(key, 10), edit.from), edit]));
}

// A backup of a learner's work, and the rules for merging one into a browser that has work of its own.
//
//   { format: "faultlab-work", version: 1, entries: { name (entries.js): value }, files: [JupyterLite's file records] }

import { parseEdits } from "./edits.js";
import { ENTRY_NAME, GRADES } from "./entries.js";

const FORMAT = "faultlab-work";
const VERSION = 1;
const CHAPTER_EDITS_KEY = /^faultlab\/([^/]+)$/;

// `reason` names a message on the "Your work" page, and `place` is the part of the backup that's wrong.
export class BackupError extends Error {
  constructor(reason, place = "") {
    super(reason);
    Object.assign(this, { reason, place });
  }
}

const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

export function serialize(entries, files) {
  const siteEntries = Object.fromEntries(Object.entries(entries).filter(([key]) => ENTRY_NAME.test(key)));
  return JSON.stringify({ format: FORMAT, version: VERSION, entries: siteEntries, files: [...files.values()] });
}

// Validate the whole backup first, so that a bad one changes nothing.
export function parse(text) {
  let backup;
  try { backup = JSON.parse(text); } catch { throw new BackupError("notBackup"); }
  const isBackup = backup?.format === FORMAT && isObject(backup.entries) && Array.isArray(backup.files);
  if (!isBackup) throw new BackupError("notBackup");
  if (backup.version !== VERSION) throw new BackupError(backup.version > VERSION ? "newer" : "notBackup");
  for (const [key, value] of Object.entries(backup.entries)) {
    if (!ENTRY_NAME.test(key) || typeof value !== "string") throw new BackupError("corrupt", key);
  }
  backup.files.forEach((file, index) => {
    if (!isFile(file)) throw new BackupError("corrupt", typeof file?.path === "string" ? file.path : `files[${index}]`);
  });
  return backup;
}

// As lenient as JupyterLite, which can save a notebook as text or base64: one odd file mustn't spoil a real backup.
function isFile(file) {
  if (typeof file?.path !== "string" || !file.path || typeof file.type !== "string") return false;
  return file.type === "directory" || (["json", "text", "base64"].includes(file.format) && "content" in file);
}

// A notebook that's stored as text or base64 still opens as a notebook, so it has to be merged as one.
function decodeNotebook(file) {
  const isNotebook = file.type === "notebook" || /\.ipynb$/i.test(file.path);
  if (!isNotebook || typeof file.content !== "string") return file;
  try {
    const fromBase64 = (text) => new TextDecoder().decode(Uint8Array.from(atob(text), (char) => char.charCodeAt(0)));
    const content = JSON.parse(file.format === "base64" ? fromBase64(file.content) : file.content);
    return Array.isArray(content?.cells) ? { ...file, format: "json", content } : file;
  } catch {
    return file;
  }
}

// Outputs and metadata change whenever a notebook runs, so they don't count in a comparison.
function comparableText({ type, content }) {
  if (type === "directory") return type;
  if (!Array.isArray(content?.cells)) return JSON.stringify(content);
  return JSON.stringify(content.cells.map((cell) => [cell?.source].flat().join("")));
}

// The records to save, the paths of the `copies` among them, and the path that each copy was `moved` from.
// `existing` is a Map of this browser's files by path.
// If two versions differ, the incoming one takes the path, and this browser's is kept as a copy, like "x (1).ipynb".
export function mergeFiles(existing, incoming, now) {
  const usedPaths = new Set([...existing.keys(), ...incoming.map(({ path }) => path)]);
  const records = [];
  const moved = new Map();
  const atPath = (file, path) => ({ ...file, path, name: path.split("/").at(-1) });
  for (const file of incoming.map(decodeNotebook)) {
    const current = existing.get(file.path);
    if (current && comparableText(decodeNotebook(current)) === comparableText(file)) continue;
    // JupyterLab runs the scripts in a trusted cell's output on opening, and a file can mark its own cells as trusted.
    if (Array.isArray(file.content?.cells)) for (const cell of file.content.cells) delete cell?.metadata?.trusted;
    // A new timestamp tells a tab that has this file open to reload it.
    records.push(atPath(current ? { ...file, last_modified: now } : file, file.path));
    if (!current || current.type === "directory") continue;
    const copy = unusedName(file.path, usedPaths);
    usedPaths.add(copy);
    moved.set(file.path, copy);
    records.push(atPath(current, copy));
  }
  return { records, copies: [...moved.values()], moved };
}

export function unusedName(path, usedPaths) {
  const [, stem, extension = ""] = /^(.*?)(\.[^./]+)?$/s.exec(path);
  for (let number = 1; ; number += 1) {
    const name = `${stem} (${number})${extension}`;
    if (!usedPaths.has(name)) return name;
  }
}

// The entries to save, and the chapters where this browser's edit of a cell won over the backup's. A value of null
// removes an entry. `moved` is from `mergeFiles`: a grade follows its notebook to the copy.
export function mergeEntries(existing, incoming, moved = new Map()) {
  const entries = {};
  const skipped = [];
  for (const [path, copy] of moved) {
    if (!(GRADES + path in existing)) continue;
    entries[GRADES + copy] = existing[GRADES + path];
    entries[GRADES + path] = incoming[GRADES + path] ?? null;
  }
  for (const [key, value] of Object.entries(incoming)) {
    const chapter = CHAPTER_EDITS_KEY.exec(key)?.[1];
    if (!chapter) {
      if (!(key in existing)) entries[key] = value;
      continue;
    }
    const local = parseEdits(existing[key]);
    const restored = Object.entries(parseEdits(value));
    // A page reruns edits marked `ran` when it loads. Code from a file should wait until the reader runs it.
    const added = restored.filter(([cell]) => !local[cell]).map(([cell, edit]) => [cell, { ...edit, ran: false }]);
    if (added.length) entries[key] = JSON.stringify({ ...local, ...Object.fromEntries(added) });
    if (restored.some(([cell, edit]) => local[cell] && local[cell].text !== edit.text)) skipped.push(chapter);
  }
  return { entries, skipped };
}

// A backup of a learner's work, and the rules for merging one into a browser that has work of its own.
//
//   { format: "faultlab-work", version: 1, entries: { name (entries.js): value }, files: [JupyterLite's file records] }

import { parseEdits, revisionOf, versionEntry } from "./edits.js";
import { ENTRY_NAME, GRADES } from "./entries.js";
import { ASSESSED_KEY, parseGrade } from "./grades.js";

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
export function decodeNotebook(file) {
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

const sourcesOf = (content) => content.cells.map((cell) => [cell?.source].flat().join(""));

function comparableText({ type, content }) {
  if (type === "directory") return type;
  return JSON.stringify(Array.isArray(content?.cells) ? sourcesOf(content) : content);
}

// Outputs and metadata change whenever a notebook runs, so they don't count, except for the scores of written answers.
function hasAllOf(file, other) {
  const [scores, otherScores] = [file, other].map(({ content }) => content?.metadata?.[ASSESSED_KEY] ?? {});
  const hasScore = (id) => JSON.stringify(scores[id]) === JSON.stringify(otherScores[id]);
  return comparableText(file) === comparableText(other) && Object.keys(otherScores).every(hasScore);
}

// The records to save, the paths of the `copies` among them, the path that each copy was `moved` from, and the files
// that were the `same` on both sides, by path.
// `existing` is a Map of this browser's files by path.
// If two versions differ, the incoming one takes the path, and this browser's is kept as a copy, like "x (1).ipynb".
export function mergeFiles(existing, incoming, now) {
  const usedPaths = new Set([...existing.keys(), ...incoming.map(({ path }) => path)]);
  const records = [];
  const moved = new Map();
  const same = new Map();
  const atPath = (file, path) => ({ ...file, path, name: path.split("/").at(-1) });
  for (const file of incoming.map(decodeNotebook)) {
    const current = existing.get(file.path);
    if (current && hasAllOf(decodeNotebook(current), file)) {
      same.set(file.path, file);
      continue;
    }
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
  return { records, copies: [...moved.values()], moved, same };
}

export function unusedName(path, usedPaths) {
  const [, stem, extension = ""] = /^(.*?)(\.[^./]+)?$/s.exec(path);
  for (let number = 1; ; number += 1) {
    const name = `${stem} (${number})${extension}`;
    if (!usedPaths.has(name)) return name;
  }
}

// The entries to save, and the `conflicts`: the chapters where both sides edited the same cell. A value of null removes
// an entry. `files` is the result of `mergeFiles`.
export function mergeEntries(existing, incoming, files = mergeFiles(new Map(), [])) {
  const entries = mergeGrades(existing, incoming, files);
  const conflicts = [];
  for (const [key, value] of Object.entries(incoming)) {
    const chapter = CHAPTER_EDITS_KEY.exec(key)?.[1];
    if (!chapter) {
      if (!(key in existing) && !key.startsWith(GRADES)) entries[key] = value;
      continue;
    }
    const edits = parseEdits(existing[key]);
    for (const [cell, edit] of Object.entries(parseEdits(value))) {
      const local = edits[cell];
      if (edit.text === edit.from || edit.text === local?.text) continue;
      if (local && local.text !== local.from) {
        const [name, version] = versionEntry(chapter, edit.from, edit.text);
        if (!(name in existing)) entries[name] = version;
        if (!conflicts.includes(chapter)) conflicts.push(chapter);
        continue;
      }
      // A page reruns edits marked `ran` when it loads. Code from a file should wait until the reader runs it.
      edits[cell] = { ...edit, ran: false, ...(local && { revision: revisionOf(local) + 1 }) };
      entries[key] = JSON.stringify(edits);
    }
  }
  return { entries, conflicts };
}

// A grade goes wherever its notebook does.
function mergeGrades(existing, incoming, { records, moved, same }) {
  const entries = {};
  for (const [path, copy] of moved) {
    if (!(GRADES + path in existing)) continue;
    entries[GRADES + path] = null;
    entries[GRADES + copy] = existing[GRADES + path];
  }
  for (const key of Object.keys(incoming).filter((name) => name.startsWith(GRADES))) {
    const path = key.slice(GRADES.length);
    const [local, restored] = [existing[key], incoming[key]].map(parseGrade);
    if (!restored) continue;
    const hasArrived = records.some((record) => record.path === path);
    const isBetter = local && same.has(path) && isBetterGrade(restored, local, same.get(path));
    if (!local || hasArrived || isBetter) entries[key] = JSON.stringify(restored);
  }
  return entries;
}

// Of a notebook's two grades, the one for its present text is better, and otherwise the later one.
function isBetterGrade(grade, other, { content }) {
  const texts = Array.isArray(content?.cells) ? sourcesOf(content) : [];
  const isCurrent = ({ sources }) => texts.every((text) => sources.some((source) => source.trimEnd() === text.trimEnd()));
  if (isCurrent(grade) !== isCurrent(other)) return isCurrent(grade);
  return Date.parse(grade.time) > Date.parse(other.time);
}

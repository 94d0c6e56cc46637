// The "Your work" page: list what's saved in this browser, download it as one file, and restore it.

import { BackupError, mergeEntries, mergeFiles, parse, serialize } from "./backup.js";
import { allEntries, removeEntry, writeEntry } from "./entries.js";
import { resultsReady } from "./grades.js";
import { canStartOver, startOver } from "./start-over.js";
import { requestPersistence, withFiles } from "./storage.js";

const LIMIT_MB = 200;
const $ = (id) => document.getElementById(id);
const words = JSON.parse($("words").textContent);
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const format = (key, values = {}) => words[key].replace(/\{(\w+)\}/g, (_, name) => values[name]);
const dateFormat = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });

// Run `action`, and show the message that it returns or the reason that it failed.
async function report(action, name = "") {
  const result = $("result");
  try {
    result.textContent = await action() ?? "";
    delete result.dataset.failed;
  } catch (error) {
    result.dataset.failed = "";
    result.textContent = error instanceof BackupError
      ? format(error.reason, { name, place: error.place.slice(0, 200), limit: LIMIT_MB })
      : format("storage", { error: error?.name });
  }
  if (result.textContent) result.scrollIntoView({ block: "nearest" });
}

async function listFiles() {
  const files = [...(await withFiles()).values()].filter(({ type }) => type !== "directory");
  $("files").replaceChildren(...files.map(({ path, last_modified }) => {
    const item = create("li");
    const href = `../${path.endsWith(".ipynb") ? "notebooks" : "edit"}/index.html?path=${encodeURIComponent(path)}`;
    const savedAt = Date.parse(last_modified);
    item.append(create("a", { href, textContent: path }));
    if (savedAt) item.append(" ", create("time", { dateTime: last_modified, textContent: dateFormat.format(savedAt) }));
    if (canStartOver(path)) item.append(" ", startOverButton(path));
    return item;
  }));
  $("empty").hidden = files.length > 0;
}

function startOverButton(path) {
  const label = format("startOver");
  const button = create("button", { type: "button", textContent: label, ariaLabel: `${label}: ${path}` });
  const name = path.split("/").at(-1);
  button.addEventListener("click", () => report(async () => {
    const copy = await startOver(path);
    await listFiles();
    return format(copy ? "startedOver" : "alreadyFresh", { name, copy: copy?.split("/").at(-1) });
  }, name));
  return button;
}

async function download() {
  const blob = new Blob([serialize(allEntries(), await withFiles())], { type: "application/json" });
  const localDate = new Date(Date.now() - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
  const link = create("a", { href: URL.createObjectURL(blob), download: `faultlab-work-${localDate}.json` });
  link.click();
  return format("downloaded", { name: link.download });
}

async function restore(file) {
  if (file.size > LIMIT_MB * 1e6) throw new BackupError("tooLarge");
  const backup = parse(await file.text());
  let merged;
  await withFiles((files) => {
    merged = mergeFiles(files, backup.files, new Date().toISOString());
    return merged.records;
  });
  await listFiles();
  const { entries, conflicts } = mergeEntries(allEntries(), backup.entries, merged);
  for (const [name, value] of Object.entries(entries)) {
    if (value === null) removeEntry(name);
    else writeEntry(name, value);
  }
  requestPersistence().then(showPersistence);
  const hasChanged = merged.records.length > 0 || Object.keys(entries).length > 0;
  const messages = [format(hasChanged ? "restored" : "unchanged", { name: file.name })];
  const copies = merged.copies.map((path) => path.split("/").at(-1));
  if (copies.length) messages.push(format("copied", { copies: copies.join(", ") }));
  if (conflicts.length) messages.push(format("conflicts", { pages: conflicts.join(", ") }));
  return messages.join(" ");
}

function showPersistence(granted, refusalKey = "notGranted") {
  $("persistence").textContent = format(granted ? "granted" : refusalKey);
  $("persist").hidden = granted;
}

$("download").addEventListener("click", () => report(download));
$("restore").addEventListener("click", () => $("backup").click());
$("backup").addEventListener("change", async ({ target }) => {
  const [file] = target.files;
  if (file) await report(() => restore(file), file.name);
  // Otherwise, choosing the same file again wouldn't fire this event.
  target.value = "";
});
$("persist").addEventListener("click", async () => showPersistence(await requestPersistence(true), "declined"));
await resultsReady;
await report(listFiles);
showPersistence(await navigator.storage?.persisted?.().catch(() => false) ?? false);

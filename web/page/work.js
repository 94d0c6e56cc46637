// The "Your work" page: list what's saved in this browser, download it as one file, and restore it.

import { BackupError, mergeEntries, mergeFiles, parse, serialize } from "./backup.js";
import { canStartOver, startOver } from "./start-over.js";
import { requestPersistence, withFiles } from "./storage.js";

const LIMIT_MB = 200;
const $ = (id) => document.getElementById(id);
const words = JSON.parse($("words").textContent);
const say = (key, values = {}) => words[key].replace(/\{(\w+)\}/g, (_, name) => values[name]);
const dates = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });

// Run `action`, and show the message that it returns or the reason that it failed.
async function report(action, name = "") {
  const result = $("result");
  try {
    result.textContent = await action() ?? "";
    delete result.dataset.failed;
  } catch (error) {
    result.dataset.failed = "";
    result.textContent = error instanceof BackupError
      ? say(error.reason, { name, place: error.place.slice(0, 200), limit: LIMIT_MB })
      : say("storage", { error: error?.name });
  }
  if (result.textContent) result.scrollIntoView({ block: "nearest" });
}

async function list() {
  const files = [...(await withFiles()).values()].filter(({ type }) => type !== "directory");
  $("files").replaceChildren(...files.map(({ path, last_modified }) => {
    const item = document.createElement("li");
    const href = `../${path.endsWith(".ipynb") ? "notebooks" : "edit"}/index.html?path=${encodeURIComponent(path)}`;
    const saved = Date.parse(last_modified);
    item.append(Object.assign(document.createElement("a"), { href, textContent: path }));
    if (saved) item.append(" ", Object.assign(document.createElement("time"), { dateTime: last_modified, textContent: dates.format(saved) }));
    if (canStartOver(path)) item.append(" ", startOverButton(path));
    return item;
  }));
  $("empty").hidden = files.length > 0;
}

function startOverButton(path) {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: say("startOver") });
  const name = path.split("/").at(-1);
  button.ariaLabel = `${say("startOver")}: ${path}`;
  button.addEventListener("click", () => report(async () => {
    const copy = await startOver(path);
    await list();
    return say(copy ? "startedOver" : "alreadyFresh", { name, copy: copy?.split("/").at(-1) });
  }, name));
  return button;
}

async function download() {
  const blob = new Blob([serialize(localStorage, await withFiles())], { type: "application/json" });
  const today = new Date(Date.now() - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(blob), download: `faultlab-work-${today}.json` });
  link.click();
  return say("downloaded", { name: link.download });
}

async function restore(file) {
  if (file.size > LIMIT_MB * 1e6) throw new BackupError("tooLarge");
  const backup = parse(await file.text());
  let merged;
  await withFiles((files) => (merged = mergeFiles(files, backup.files, new Date().toISOString())).records);
  await list();
  const { entries, skipped } = mergeEntries(localStorage, backup.entries);
  for (const [key, value] of Object.entries(entries)) localStorage.setItem(key, value);
  requestPersistence().then(showPersistence);
  return [
    say(merged.records.length || Object.keys(entries).length ? "restored" : "unchanged", { name: file.name }),
    merged.copies.length && say("copied", { copies: merged.copies.map((path) => path.split("/").at(-1)).join(", ") }),
    skipped.length && say("skipped", { pages: skipped.join(", ") }),
  ].filter(Boolean).join(" ");
}

function showPersistence(granted, otherwise = "notGranted") {
  $("persistence").textContent = say(granted ? "granted" : otherwise);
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
await report(list);
showPersistence(await navigator.storage?.persisted?.().catch(() => false) ?? false);

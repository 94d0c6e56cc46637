// Gives the on-call drill (widgets/oncall/progress.js) this site's storage, on a page or in a notebook.
//
//   faultlab/progress/drill/FILE/KIND    the learner has played this kind of incident
//
// FILE is an instructor's incident file, URL-encoded, or empty for the built-in incidents.

import { allEntries, SITE_PATH, writeEntry } from "./entries.js";

const SCOPE = `faultlab ${SITE_PATH} `;
const MIGRATED = `${SCOPE}drills migrated`;
const OLD_PLAYED_KEY = /^faultlab-drills-played(?: (.*))?$/s;
const OLD_RUN_PREFIX = "faultlab-drill ";

/** @param {string | null} file */
const prefixFor = (file) => `faultlab/progress/drill/${encodeURIComponent(file ?? "")}/`;

/** @type {import("../../course/faultlab/widgets/oncall/progress.js").DrillStorage} */
const storage = {
  scope: SCOPE,
  played(file) {
    const prefix = prefixFor(file);
    const names = Object.keys(allEntries()).filter((name) => name.startsWith(prefix));
    return names.map((name) => name.slice(prefix.length));
  },
  markPlayed: (file, kind) => writeEntry(prefixFor(file) + kind, "1"),
};

/** @param {string} json */
function parseKinds(json) {
  try {
    return [...JSON.parse(json)].filter((kind) => typeof kind === "string");
  } catch {
    return [];
  }
}

// The keys of release 0.5.0 don't say which site wrote them. As in entries.js, every site copies the kinds once, and
// leaves them for its neighbors. A run belongs to its tab, so the first site that the tab opens takes it.
function migrate() {
  for (const key of Object.keys(sessionStorage).filter((name) => name.startsWith(OLD_RUN_PREFIX))) {
    sessionStorage.setItem(SCOPE + key, sessionStorage.getItem(key));
    sessionStorage.removeItem(key);
  }
  if (localStorage.getItem(MIGRATED)) return;
  for (const key of Object.keys(localStorage)) {
    const match = OLD_PLAYED_KEY.exec(key);
    if (match) for (const kind of parseKinds(localStorage.getItem(key))) storage.markPlayed(match[1], kind);
  }
  localStorage.setItem(MIGRATED, "1");
}

try {
  migrate();
} catch {
  // Storage is blocked or full, so the next page tries again.
}
// A notebook's panel is bundled, and can't import this module.
Reflect.set(globalThis, "faultlabDrillStorage", storage);

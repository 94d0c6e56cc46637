// The site's entries in localStorage: progress, code edits, grades, and the language.
//
// All sites on an origin share one localStorage, so an entry's key is "faultlab SITE_PATH NAME". A URL's path has no
// spaces, so the keys of a site at / can't collide with those of one at /course/. Backups hold only the names, so they
// restore at any path. index.html builds the language's key itself.
//
// Releases up to 0.4.0 used the bare name as the key, which doesn't say which site wrote it. So every site copies those
// entries once, and leaves them for its neighbors, which may not have been updated yet.
//
// The exported functions throw if storage is blocked or full.

export const SITE_PATH = new URL("..", import.meta.url).pathname;
export const ENTRY_NAME = /^faultlab[./]/;
export const GRADES = "faultlab/results/";

const SCOPE = `faultlab ${SITE_PATH} `;
// Set once the old entries have been copied, so that one that the learner later removes doesn't come back.
const MIGRATED = `${SCOPE}migrated`;
// Its value until grades.js has dropped the neighbors' results. The learner may leave the page before that's done.
const UNREVIEWED = "unreviewed";
const OLD_GRADES = "faultlab-results/";

// Where the site's entries are. Until there's room to copy the old ones, it goes on using them.
function keyOf(name) {
  return localStorage.getItem(MIGRATED) ? SCOPE + name : name.replace(GRADES, OLD_GRADES);
}

const oldNames = () => Object.keys(localStorage).map((key) => key.replace(OLD_GRADES, GRADES));

function ownNames() {
  const ownKeys = Object.keys(localStorage).filter((key) => key.startsWith(SCOPE));
  return ownKeys.map((key) => key.slice(SCOPE.length));
}

export const readEntry = (name) => localStorage.getItem(keyOf(name));
export const writeEntry = (name, value) => localStorage.setItem(keyOf(name), value);
export const removeEntry = (name) => localStorage.removeItem(keyOf(name));

// All of this site's entries, by name.
export function allEntries() {
  const names = (localStorage.getItem(MIGRATED) ? ownNames() : oldNames()).filter((name) => ENTRY_NAME.test(name));
  return Object.fromEntries(names.map((name) => [name, readEntry(name)]).filter(([, value]) => value !== null));
}

// Copies all of the old entries or none of them.
function migrate() {
  const copied = [];
  try {
    if (localStorage.getItem(MIGRATED)) return;
    for (const [name, value] of Object.entries(allEntries())) {
      localStorage.setItem(SCOPE + name, value);
      copied.push(name);
    }
    localStorage.setItem(MIGRATED, copied.length ? UNREVIEWED : "1");
  } catch {
    for (const name of copied) localStorage.removeItem(SCOPE + name);
  }
}

migrate();

export const hasUnreviewedEntries = () => localStorage.getItem(MIGRATED) === UNREVIEWED;
export const markEntriesReviewed = () => localStorage.setItem(MIGRATED, "1");

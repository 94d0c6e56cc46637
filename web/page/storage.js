// The learner's notebooks and other files, in JupyterLite's IndexedDB database. entries.js has the rest of their work.

import { SITE_PATH } from "./entries.js";

// JupyterLite names its database after the site's base path, and keeps one record per file, keyed by path.
const DATABASE_PREFIX = "JupyterLite Storage - ";
const DATABASE = DATABASE_PREFIX + SITE_PATH;
const FILE_STORE = "files";
export const FILES_LOCK = `faultlab ${SITE_PATH} files`;

let persistence = null;

// Ask the browser not to evict this site's data, and resolve to whether it agreed. Firefox prompts the user, so call
// this only after the learner has done something. It asks at most once per page unless `again` is set.
export function requestPersistence(again = false) {
  if (again || !persistence) persistence = Promise.resolve(navigator.storage?.persist?.() ?? false).catch(() => false);
  return persistence;
}

function openDatabase(name, version) {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => request.result.createObjectStore(FILE_STORE);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

// Resolve to a Map of every saved file by path, and atomically save the records that `change` returns for that Map.
// Its second argument removes a file by path.
// Autosave takes the same lock, so a notebook in another tab can't overwrite a change that it hasn't seen.
export function withFiles(change = null) {
  return navigator.locks?.request(FILES_LOCK, () => transact(change)) ?? transact(change);
}

async function openFiles() {
  const database = await openDatabase(DATABASE);
  if (database.objectStoreNames.contains(FILE_STORE)) return database;
  database.close();
  return openDatabase(DATABASE, database.version + 1);  // only a version upgrade can add a store
}

// Resolve to the file at each path, or undefined. The other files aren't read, however large they are.
export async function readFiles(paths) {
  const database = await openFiles();
  return new Promise((resolve, reject) => {
    const transaction = database.transaction(FILE_STORE);
    const requests = paths.map((path) => transaction.objectStore(FILE_STORE).get(path));
    transaction.oncomplete = () => resolve(requests.map(({ result }) => result));
    transaction.onabort = () => reject(transaction.error);
  }).finally(() => database.close());
}

async function transact(change) {
  const database = await openFiles();
  return new Promise((resolve, reject) => {
    const transaction = database.transaction(FILE_STORE, change ? "readwrite" : "readonly");
    const store = transaction.objectStore(FILE_STORE);
    let files;
    store.getAll().onsuccess = ({ target }) => {
      files = new Map(target.result.filter(Boolean).map((file) => [file.path, file]));
      for (const file of change?.(files, (path) => store.delete(path)) ?? []) store.put(file, file.path);
    };
    transaction.oncomplete = () => resolve(files);
    transaction.onabort = () => reject(transaction.error);
  }).finally(() => database.close());
}

// Resolve to the paths of the files that other sites on this origin have stored.
export async function neighborsFiles() {
  const databases = await indexedDB.databases?.() ?? [];
  const neighbors = databases.filter(({ name }) => name.startsWith(DATABASE_PREFIX) && name !== DATABASE);
  return (await Promise.all(neighbors.map(({ name }) => pathsIn(name)))).flat();
}

async function pathsIn(name) {
  const database = await openDatabase(name);
  return new Promise((resolve, reject) => {
    if (!database.objectStoreNames.contains(FILE_STORE)) return resolve([]);
    const request = database.transaction(FILE_STORE).objectStore(FILE_STORE).getAllKeys();
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  }).finally(() => database.close());
}

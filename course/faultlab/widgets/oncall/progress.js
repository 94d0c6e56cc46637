// What the browser remembers: the run in this tab, so that a reload keeps it, and the kinds of incident played so far.

/**
 * The part of the panel's description that says which drills it offers.
 * @typedef {object} Spec
 * @property {string} drill
 * @property {number} seed
 * @property {boolean} is_random
 * @property {string[]} actions
 * @property {string | null} file
 * @property {number | null} model  Only tells cells apart in the key of a stored run.
 * @property {Record<string, string[]>} kinds  The names of each level's incidents, easiest level first.
 */
/**
 * @typedef {object} DrillStorage
 * @property {string} scope  The prefix of a run's key in sessionStorage.
 * @property {(file: string | null) => string[]} played
 * @property {(file: string | null, kind: string) => void} markPlayed
 */

const PLAYED = "faultlab-drills-played";

/** @param {string | null} file  An instructor's incident can have the name of a built-in one. */
const playedKey = (file) => (file ? `${PLAYED} ${file}` : PLAYED);

/** @type {DrillStorage} */
const inJupyterLab = {
  scope: "",
  played: (file) => JSON.parse(localStorage.getItem(playedKey(file)) ?? "[]"),
  markPlayed(file, kind) {
    localStorage.setItem(playedKey(file), JSON.stringify([...storedKinds(file), kind]));
  },
};

/**
 * The course site has storage of its own (web/page/drills.js), which its backups include.
 * @returns {DrillStorage}
 */
const storage = () => Reflect.get(globalThis, "faultlabDrillStorage") ?? inJupyterLab;

// If storage is blocked or full, values last as long as the page.
const unsaved = new Map();

/**
 * The key leaves out the language, so that switching it keeps the run too. Stored keys have an empty sixth field.
 * @param {Spec} spec
 */
const runKey = ({ drill, seed, is_random: isRandom, actions, file, model }) =>
  `${storage().scope}faultlab-drill ${JSON.stringify([document.body.dataset.page, drill, isRandom || seed, actions, file, "", model])}`;

/** @param {Spec} spec */
export function savedRun(spec) {
  if (unsaved.has(runKey(spec))) return unsaved.get(runKey(spec));
  try {
    return JSON.parse(sessionStorage.getItem(runKey(spec)) ?? "null");
  } catch {
    return null;
  }
}

/** @param {Spec} spec @param {object | null} state */
export function saveRun(spec, state) {
  try {
    sessionStorage.setItem(runKey(spec), JSON.stringify(state));
    unsaved.delete(runKey(spec));
  } catch {
    unsaved.set(runKey(spec), state);
  }
}

/** @param {string | null} file */
function storedKinds(file) {
  try {
    return storage()
      .played(file)
      .filter((kind) => typeof kind === "string");
  } catch {
    return [];
  }
}

/** @param {Spec} spec @returns {string[]} */
export const playedKinds = ({ file }) => [...new Set([...storedKinds(file), ...(unsaved.get(playedKey(file)) ?? [])])];

/** @param {Spec} spec @param {string} kind */
export function markPlayed(spec, kind) {
  const kinds = playedKinds(spec);
  if (kinds.includes(kind)) return;
  try {
    storage().markPlayed(spec.file, kind);
  } catch {
    unsaved.set(playedKey(spec.file), [...kinds, kind]);
  }
}

/**
 * How many of a level's kinds have been played. Without a level, it counts all of them.
 * @param {Spec} spec @param {string | null} [level]
 */
export function progressIn(spec, level) {
  const kinds = new Set(level ? spec.kinds[level] : Object.values(spec.kinds).flat());
  return { n: playedKinds(spec).filter((kind) => kinds.has(kind)).length, total: kinds.size };
}

/**
 * The first level that still has a kind to play, starting from `current`. Once there's none, it stays there.
 * @param {Spec} spec @param {string} current
 */
export function nextLevel(spec, current) {
  const levels = Object.keys(spec.kinds);
  const start = Math.max(0, levels.indexOf(current));
  for (const level of [...levels.slice(start), ...levels]) {
    const { n, total } = progressIn(spec, level);
    if (n < total) return level;
  }
  return levels.includes(current) ? current : "any";
}

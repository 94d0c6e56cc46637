// Recovers from English and Russian text what a current notebook or card states as data. It serves the copies and
// results that learners already have, and notebooks that were made by hand. No other module matches prose.

/** @type {Record<string, string>} */
const STATUS_BY_ICON = {
  "✓": "right",
  "✗": "wrong",
  "◐": "partly right",
  "○": "not attempted",
  "?": "grader error",
  "–": "not checked here",
};
// Captures a card's icon, its percentage if any, its title, and the indented message on the next line.
const HEADLINE = /^(\S) [^:(\n]+(?:\((\d+)%\))?: (.*)(?:\n {2}(.*))?/;
const RULES_TITLE = /^(?:Rules?|Правил[оа]) (\d+)(?: (?:and|и) (\d+))?/;

/**
 * The result in a card's plain text, or null if it isn't a card.
 * @param {string} text
 */
export function resultInText(text) {
  const [, icon, percent, title, message] = HEADLINE.exec(text) ?? [];
  const status = STATUS_BY_ICON[icon];
  return status ? { status, title, message, fraction: status === "right" ? 1 : Number(percent ?? 0) / 100 } : null;
}

/** @param {string} title */
export const rulesInTitle = (title) => RULES_TITLE.exec(title)?.slice(1).filter(Boolean) ?? [];

// A comment has to move with the code that the learner edits, so these two mark the gaps in current notebooks too.
// The build checks the first against the cell's metadata.
const STEP_COMMENT = /# (?:Step|Шаг) (\d+):/;
const RULES_COMMENT = /#.*\((?:rules?|правил[оа]) ([\d, ]+)\)/;

/** @param {string} line */
export const stepInComment = (line) => Number(STEP_COMMENT.exec(line)?.[1] ?? 0);
/** @param {string} line */
export const rulesInComment = (line) => RULES_COMMENT.exec(line)?.[1].split(", ") ?? [];

const HEADING = /^(#{2,3}) (.+)$/gm;
const OPTIONAL = /^(Optional|Дополнительно)/;
const STEP_HEADING = /^### (?:Step|Шаг) \d+\. .* \([^()]*(?:min|мин)[^()]*\)/;
const PREDICTION = /\*\*(Predict|Прогноз)/;
const SECTION_REF = /(?:section|разделе?) (\d+) (?:of the chapter|главы)/;
const BLANK = /^(?:YOUR ANSWER HERE|ВАШ ОТВЕТ)$/m;
const IMPORTS = /^import faultlab\nfrom faultlab\.checks import [\w, ]+(\n+(#|from |_CONTRACT_REVISIONS).*)*$/;
const LANGUAGE = /^faultlab\.use_language\("\w+"\)$/;
const SUMMARY = /^#.*\nimport faultlab\.checks\s+faultlab\.checks\.show_summary\(/;
const SUMMARY_HEADING = /^## .*\n\n.*$/;
const DESIGN_CALL = /^design_panel\(\s*["'](\w+)["'](?:,\s*["'](\w+)["'])?/m;
const DRILL_CALL = /^oncall_drill\(.*answer=["'](\w+)["']/m;
// JupyterLab gives a new cell a UUID, and the course's own cells have shorter IDs.
const UUID = /^\w{8}(-\w{4}){3}-\w{12}$/;

/**
 * @typedef {object} Progress What the cells so far imply about the next one.
 * @property {boolean} hasChecks Whether the section has any, outside its subtasks.
 * @property {boolean} isInSubtask
 * @property {string[]} steps The text of each of the section's steps.
 */

/**
 * @param {string} text
 * @param {Progress} progress
 */
function inferFromProse(text, progress) {
  /** @type {Faultlab.Structure} */
  const structure = {};
  for (const [, level, heading] of text.matchAll(HEADING)) {
    if (level === "##") Object.assign(progress, { hasChecks: false, steps: [] });
    else if (!OPTIONAL.test(heading) || !progress.hasChecks) continue;
    progress.isInSubtask = level === "###";
    Object.assign(structure, {
      starts: level === "##" ? "section" : "subtask",
      optional: OPTIONAL.test(heading),
      heading,
    });
  }
  if (STEP_HEADING.test(text)) {
    progress.isInSubtask = false;
    Object.assign(structure, { starts: "step", step: progress.steps.push("") });
  }
  if (progress.steps.length && !progress.isInSubtask) progress.steps[progress.steps.length - 1] += text;
  return structure;
}

/**
 * The workbench or the drill that a cell's code opens, if any.
 * @param {string} code
 * @returns {Faultlab.Structure}
 */
export function workbenchInCode(code) {
  const [, variable, scenario] = DESIGN_CALL.exec(code) ?? [];
  return variable ? { design: { variable, scenario } } : { drill: DRILL_CALL.exec(code)?.[1] };
}

/**
 * The metadata that the build would have written, as far as the cells' text shows it.
 * @param {Faultlab.Cell[]} cells
 * @returns {Faultlab.Structure[]}
 */
export function inferStructure(cells) {
  const texts = cells.map(({ model }) => model.sharedModel.getSource());
  const grading = cells.map(({ model }) => Object(model.getMetadata("nbgrader")));
  const firstGraded = grading.findIndex(({ grade_id: id }) => id);
  const firstTask = texts.findLastIndex(
    (text, index) => index < firstGraded && cells[index].model.type === "markdown" && /^## /m.test(text),
  );
  /** @type {Progress} */
  const progress = { hasChecks: false, isInSubtask: false, steps: [] };
  /** @type {string[][]} */
  const stepsAround = [];
  const structures = cells.map(({ model }, index) => {
    const text = texts[index];
    const { grade_id: id, grade, solution } = grading[index];
    /** @type {Faultlab.Structure} */
    const structure = { key: UUID.test(model.id) ? undefined : model.id };
    structure.chapter_section = Number(SECTION_REF.exec(text)?.[1]) || undefined;
    if (model.type === "markdown" && solution) {
      structure.blank = BLANK.exec(text)?.[0];
    } else if (model.type === "markdown") {
      Object.assign(structure, inferFromProse(text, progress));
      if (SUMMARY_HEADING.test(text) && SUMMARY.test(texts[index + 1] ?? "")) structure.role = "summary";
    } else if (solution) {
      structure.steps = [...new Set(text.split("\n").map(stepInComment))].filter(Boolean).sort((a, b) => a - b);
    } else if (id) {
      progress.hasChecks ||= Boolean(grade) && !progress.isInSubtask;
    } else if (model.type === "code") {
      Object.assign(structure, workbenchInCode(text));
      const isPreamble = index < firstTask && Object(model.getMetadata("jupyter")).source_hidden;
      if (isPreamble || IMPORTS.test(text) || LANGUAGE.test(text)) structure.role = "setup";
      if (SUMMARY.test(text)) structure.role = "summary";
      if (PREDICTION.test(texts[index - 1] ?? "")) structure.prediction = {};
    }
    stepsAround.push(progress.steps);
    return structure;
  });
  // A later step may be the one that lists a check, so this needs the whole section.
  texts.forEach((text, index) => {
    const name = grading[index].grade && /^check\("([^"]+)"/.exec(text)?.[1];
    if (name) structures[index].of_step = stepsAround[index].findIndex((step) => step.includes(`\`${name}\``)) + 1;
  });
  return structures;
}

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

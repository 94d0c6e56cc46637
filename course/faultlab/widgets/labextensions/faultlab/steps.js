// A task can suggest an order of work, as a list whose items start like "**Reject calls (rule 4).**" or "**Recover (rules 5 to 9).**"

import { sourceOf } from "./outline.js";

const STEP = /^- \*\*(.+?) \((?:rules?|правил[оа]) \D*(\d+)(?:\D+(\d+))?\)\.\*\*/gm;
const RULE = /^(?:Rules?|Правил[оа]) (\d+)/;

// A step is done once the checks of its rules, and of the steps before it, all pass.
export function stepsOf({ text, checks }) {
  let isDone = true;
  return [...text.map(sourceOf).join("\n").matchAll(STEP)].map(([, title, first, last = first], index) => {
    const covers = (rule) => rule >= Number(first) && rule <= Number(last);
    const own = checks.filter((check) => covers(Number(RULE.exec(check.title ?? "")?.[1])));
    isDone &&= own.length > 0 && own.every(({ status }) => status === "right");
    return { n: index + 1, title, isDone };
  });
}

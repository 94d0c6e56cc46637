// Whether a design step's plan meets the requirements of the step's scenario. Only the workbench can tell, so its
// verdicts are saved with the notebook, each with a hash of the plan that it's about.

import { structureOf } from "./structure.js";
import { defines, sourceOf } from "./outline.js";

// Holds { [variable]: { [scenario]: { plan: hash, isMet } } } in the notebook's metadata.
const VERDICTS_KEY = "faultlab_workbench";

// 32-bit FNV-1a.
function hashOf(text) {
  let hash = 0x811c9dc5;
  for (const character of text) hash = Math.imul(hash ^ character.codePointAt(0), 0x01000193);
  return (hash >>> 0).toString(16);
}

// The plan's `variable` and the `scenario` that the workbench among these cells opens on, or null if there's none.
export const designIn = (cells) => cells.map((cell) => structureOf(cell).design).find((design) => design?.scenario) ?? null;

export class Goals {
  constructor(panel) {
    this.panel = panel;
    panel.node.addEventListener("faultlab-verdict", ({ detail }) => this.#record(detail));
  }

  get #verdicts() { return this.panel.model.getMetadata(VERDICTS_KEY) ?? {}; }

  #record({ variable, scenario, text, isMet }) {
    const all = this.#verdicts;
    const ofPlan = { ...all[variable], [scenario]: { plan: hashOf(text), isMet } };
    this.panel.model.setMetadata(VERDICTS_KEY, { ...all, [variable]: ofPlan });
  }

  // True or false, or null if the workbench hasn't simulated the current plan in this scenario.
  isMet({ variable, scenario }, answers) {
    const verdict = this.#verdicts[variable]?.[scenario];
    const plan = answers.find((cell) => defines(sourceOf(cell), variable));
    if (!verdict || !plan) return null;
    const isCurrent = verdict.plan === hashOf(sourceOf(plan));
    return isCurrent || this.#isRechecking(variable, scenario) ? verdict.isMet : null;
  }

  // An open workbench rechecks its scenarios after each edit. Their check marks shouldn't blink in the meantime.
  #isRechecking(variable, scenario) {
    const workbench = `[data-fx-focus=""] .wb-linked[data-variable="${variable}"]`;
    return Boolean(this.panel.node.querySelector(`${workbench} [data-scenario="${scenario}"]`));
  }
}

// The form for scoring your own written answer against its rubric.

import { action, h, muted, note } from "./dom.js";
import { config } from "./host.js";

export function assessmentForm(exercise, { id }) {
  const { say, grader } = exercise;
  const form = h("form.fx-rubric");
  const savedNotice = h("span", { role: "status" });
  form.onchange = () => savedNotice.replaceChildren();
  let version;
  let lastSave = Promise.resolve();

  function fail(error) {
    const retry = action(`${id}/retry`, say("retry"), () => load().catch(fail));
    form.replaceChildren(h("div", { role: "alert" }, note("error", say.error(error), retry)));
  }

  async function save(earned) {
    if (config.role === "solo") ({ version } = await grader.assess(id, { earned, version }));
    else exercise.assessed = { ...exercise.assessed, [id]: earned };
    await exercise.refresh();
    savedNotice.textContent = `✓ ${say("scoreSaved")}`;
  }

  async function load() {
    const rubric = await grader.assess(id);
    const stored = config.role === "solo" ? rubric.earned : exercise.assessed[id];
    const fields = rubric.criteria.map(({ points }, i) => scoreField(points, stored?.[i] ?? 0, `${id}/${i}`, say));
    version = rubric.version;
    form.onsubmit = (event) => {
      event.preventDefault();
      const earned = fields.map((field) => (field.type === "checkbox" && !field.checked ? 0 : Number(field.value)));
      // Each save needs the version that the previous one returns.
      lastSave = lastSave.then(() => save(earned)).catch(fail);
    };
    // The server renders the rubric and the model answer from the course's own files.
    const rows = rubric.criteria.map(({ topic, html }, index) => [
      topic && topic !== rubric.criteria[index - 1]?.topic && h("b", {}, topic),
      h("label", {}, fields[index], capitalized(h("span", { innerHTML: html }))),
    ]);
    form.replaceChildren(h("div", {},
      muted(say(config.role === "solo" ? "rubricHint" : "rubricHintPractice")),
      rubric.model && h("details", {}, h("summary", {}, say("modelAnswer")), h("div", { innerHTML: rubric.model })),
      ...rows,
      h("p", {}, h("button.fx-primary", { "data-key": `${id}/save` }, say("saveScore")), " ", savedNotice)));
  }

  load().catch(fail);
  return form;
}

/**
 * A criterion may be an item from the middle of a sentence, but here it has its own line. Code keeps its case.
 * @param {HTMLElement} span
 */
export function capitalized(span) {
  const first = document.createTreeWalker(span, NodeFilter.SHOW_TEXT).nextNode();
  if (first && !first.parentElement.closest("code")) {
    first.nodeValue = first.nodeValue.replace(/^\p{Ll}(?=\p{Ll}*(?:[\s,]|$))/u, (letter) => letter.toUpperCase());
  }
  return span;
}

function scoreField(points, earned, key, say) {
  if (points <= 1) return h("input", { type: "checkbox", value: points, checked: earned > 0, "data-key": key });
  const scores = [...new Set([...Array(Math.ceil(points)).keys(), points, earned])].sort((a, b) => a - b);
  const option = (score) => new Option(say("score", { score, points }), score, false, score === earned);
  return h("select", { "data-key": key }, scores.map(option));
}

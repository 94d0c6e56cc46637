// A panel's header: the title, the scenario menu, the Explore button, the question, and the verdict on the prediction.

import { html, unbroken } from "./drawing.js";
import { button, optionsOf } from "./controls.js";

// Capitalizes an option's label, unless it starts with a one-letter name such as "x = 1".
const capitalize = (text) => text.replace(/^\p{Ll}(?=\s?\p{Ll})/u, (first) => first.toUpperCase());

export function makeHead(panel) {
  const { labels, spec: { presets, title } } = panel;
  const attributes = { "aria-label": labels.presets, title: labels.presets, "data-action": "preset" };
  const scenarios = html("select", { class: "fl-scenarios", ...attributes, hidden: presets.length < 2 },
    ...optionsOf(presets.map(({ name, label }) => [name, label])),
    html("option", { value: "", disabled: true, hidden: true }, labels.custom));
  scenarios.addEventListener("change", () => panel.choosePreset(presets[scenarios.selectedIndex]));
  const explore = button(labels.explore, () => panel.explore(panel.simple), { "data-action": "explore" });
  const question = makeQuestion(panel);
  const heading = html("h4", { class: "fl-title" }, title);
  const top = html("div", { class: "fl-top" }, heading, scenarios, explore, panel.fullScreen.node);
  const node = html("header", { class: "fl-head" }, top, question.node);
  function update() {
    scenarios.value = panel.preset?.name ?? "";
    explore.ariaPressed = String(!panel.simple);
    question.update();
  }
  return { node, update };
}

// Invisible copies of every question share the visible one's place, so the header's height never changes with it.
function makeQuestion(panel) {
  const { labels, spec } = panel;
  const text = html("p", { class: "fl-question-text", id: panel.id("question") });
  const options = html("div", { class: "fl-options", role: "group", "aria-labelledby": text.id });
  options.addEventListener("keydown", moveFocus);
  const skip = button(labels.show, () => commit(null), { class: "fl-link", "data-action": "show" });
  const result = html("p", { class: "fl-finding", role: "status", "aria-live": "polite", tabindex: -1 });
  const field = html("div", { class: "fl-question" }, text, options, result);
  const questions = [...new Set([spec.question, ...spec.presets.map((preset) => preset.question)])].filter(Boolean);
  const node = html("div", { class: "fl-ask" }, field, ...questions.flatMap((question) => spacers(question, labels)));
  node.hidden = !questions.length;
  let current = null;

  panel.root.addEventListener("faultlab-recall", ({ detail }) => recall(panel, detail));

  // The pressed button disappears, so Pause or the result takes the focus.
  function commit(prediction) {
    panel.predict(prediction);
    const detail = { prediction, preset: panel.preset?.name ?? null, settings: panel.revealedFor, answer: panel.firstAnswer };
    panel.root.dispatchEvent(new CustomEvent("faultlab-prediction", { bubbles: true, detail }));
    (panel.guide.playing && !panel.guide.button.hidden ? panel.guide.button : result).focus({ preventScroll: true });
  }

  function rebuild(question) {
    current = question;
    // The last sentence is the question proper, and any before it set the scene.
    const [premise, prompt] = question.text.match(/^(.*\. )?(.*)$/s).slice(1).map((part = "") => unbroken(part));
    text.replaceChildren(html("span", { class: "fl-premise" }, ...premise), html("strong", {}, ...prompt));
    const choices = question.options.map(({ value, label }) =>
      button(html("span", {}, capitalize(label)), () => commit(value), { class: "fl-option", "data-option": value }));
    options.replaceChildren(...choices, skip);
  }

  function update() {
    const question = panel.question();
    field.hidden = !question;
    // In the opening view, all the text follows the picture, which therefore stays in place when the text changes.
    const host = panel.simple ? panel.guide.answer : node;
    if (field.parentNode !== host) host.prepend(field);
    if (!question) return;
    if (question !== current) rebuild(question);
    options.hidden = panel.revealed;
    result.hidden = !panel.revealed;
    showResult(result, panel);
  }
  return { node, update };
}

// A page that keeps the details of `faultlab-prediction` events passes them back in `faultlab-recall`.
function recall(panel, predictions) {
  // With custom settings, the reader has moved on from their latest prediction.
  const made = predictions.findLast(({ preset }) => !panel.preset || preset === panel.preset.name);
  if (!made || panel.revealed) return;
  panel.root.classList.add("fl-predicted");
  panel.reveal(made.prediction);
  Object.assign(panel, { revealedFor: made.settings, firstAnswer: made.answer });
  panel.head.update();
}

// A prediction is final, so its options are buttons. Radio buttons would select one as soon as an arrow key reached it.
function moveFocus(event) {
  const options = [...event.currentTarget.querySelectorAll(".fl-option")];
  const i = options.indexOf(event.target);
  const moves = { ArrowRight: i + 1, ArrowDown: i + 1, ArrowLeft: i - 1, ArrowUp: i - 1, Home: 0, End: -1 };
  if (i < 0 || !(event.key in moves) || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  options.at(moves[event.key] % options.length).focus();
}

// Invisible copies of a question: one with its options, and one with room for a two-line result.
function spacers(question, labels) {
  const text = () => html("p", { class: "fl-question-text" }, question.text);
  const optionCopy = ({ label }) => html("span", { class: "fl-option" }, html("span", {}, capitalize(label)));
  const skip = html("span", { class: "fl-link" }, labels.show);
  const options = html("div", { class: "fl-options" }, ...question.options.map(optionCopy), skip);
  const result = html("p", { class: "fl-finding-room" }, "\u00a0", html("br"), "\u00a0");
  return [options, result].map((below) => html("div", { class: "fl-copy", "aria-hidden": "true" }, text(), below));
}

// Shows the correct option, whether the learner predicted it, and the explanation.
function showResult(node, panel) {
  const { prediction, labels, ctx } = panel;
  // A panel that's still computing may not have an answer yet.
  const { answer, because = panel.view.error ? "" : labels.waiting } = panel.outcome();
  const labelOf = (value) => panel.question().options.find((option) => option.value === value)?.label ?? "";
  if (!panel.revealed) {
    node.dataset.verdict = node.flSignature = "";
    return node.replaceChildren();
  }
  // A prediction is judged only against the settings that it was made for.
  const untouched = panel.revealedFor === panel.scenarioKey();
  let verdict = "";
  if (untouched && prediction !== null && answer !== undefined) verdict = prediction === answer ? "right" : "wrong";
  // The verdict waits for the last step, so that it doesn't spoil the playback.
  const pending = panel.simple && !panel.guide.finished;
  const signature = `${pending} ${verdict} ${untouched} ${prediction} ${answer} ${because}`;
  if (node.flSignature === signature) return;
  node.flSignature = signature;
  node.dataset.verdict = verdict;
  node.dataset.answer = answer ?? "";
  const pill = (kind, symbol, label, value) =>
    html("span", { class: `fl-pill fl-pill-${kind}` }, symbol + ctx.say(label, { option: capitalize(labelOf(value)) }));
  if (pending) return node.replaceChildren(verdict && pill("plain", "", labels.predicted, prediction));
  // The check mark and the cross only ever judge a prediction, so a result without one gets neither.
  const parts = [];
  const verdictPill = (symbol) => pill(verdict, symbol, labels.predicted, prediction);
  if (verdict === "right") parts.push(verdictPill("✓ "), html("strong", {}, labels.right));
  else if (verdict === "wrong") parts.push(verdictPill("✗ "), pill("answer", "", labels.correct, answer));
  else if (labelOf(answer)) parts.push(pill("plain", "", untouched ? labels.shown : labels.now, answer));
  // A learner who adds a fault before the last step still gets the verdict on the original run.
  const showsOriginal = !untouched && panel.simple && prediction !== null && labelOf(panel.firstAnswer);
  if (showsOriginal) parts.unshift(pill("plain", "", labels.originally, panel.firstAnswer));
  node.replaceChildren(...parts.flatMap((part) => [part, " "]), html("span", { class: "fl-because" }, because));
}

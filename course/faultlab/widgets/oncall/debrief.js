// The debrief: the cause, the first clue, and the learner's run beside doing nothing and a good response.

import { fill } from "../kit/drawing.js";
import { chart } from "./chart.js";
import { actionId, button, el, SCROLLBAR_PX } from "./format.js";
import { progressIn } from "./progress.js";

const GAP_PX = 24;

function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: "text/markdown;charset=utf-8" }));
  el("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

// Naming a diagnosis first keeps the cause from looking obvious in hindsight. It gets a mark, but no points.
export function question(drill) {
  const option = (label, guess) => button(label, () => drill.diagnose(guess), actionId(guess ? "guess" : "unsure"));
  const options = drill.view.debrief.options.map(([kind, title]) => option(title, kind));
  return el("div.question", {}, el("p.cause", {}, drill.words.question), options, option(drill.words.unsure, ""));
}

function lesson({ good, remedy, chapter, url, source }, { words, spec }) {
  const link = (text, href, attributes) => el("a", { href, target: "_blank", ...attributes }, text);
  return el("div.lesson", {},
    el("p", {}, el("b", {}, `${words.good_response}: `), good),
    el("p", {}, remedy, " ",
      chapter && link(words.chapter, `../${spec.language}/${chapter}.html`, { "data-chapter": chapter }),
      chapter && url && " · ",
      url && [`${words.based_on} `, link(source || url, url, { rel: "noreferrer" })]));
}

function outcomes({ columns, rows }) {
  const head = el("tr", {}, el("td"), columns.map((name) => el("th", { scope: "col" }, name)));
  const body = rows.map(([name, ...cells]) =>
    el("tr", {}, el("th", { scope: "row" }, name), cells.map((text) => el("td", {}, text))));
  return el("table.results", {}, el("thead", {}, head), el("tbody", {}, body));
}

function marks(report, words) {
  const item = ({ name, label, is_good: isGood, text }) => el("li", { "data-mark": name, "data-good": isGood },
    el("b", {},
      el("span", { role: "img", "aria-label": isGood ? words.good_mark : words.bad_mark }, isGood ? "✓" : "✗"),
      ` ${label}: `),
    text);
  return el("ul.marks", {}, report.marks.map(item));
}

function nextSteps(drill) {
  const { view, words, state } = drill;
  const save = () => download(`postmortem-${state.seed}.md`, `${view.debrief.postmortem}\n${drill.shareText}\n`);
  const again = () => drill.start(state.drill, { seed: state.seed });
  return el("div", { class: "fl-buttons" },
    button(words.next, () => drill.startNext(), { class: "oc-primary", ...actionId("next") }),
    button(words.again, again, actionId("again")),
    button(words.choose, () => drill.chooseLevel(), actionId("choose")),
    button(words.postmortem, save, actionId("postmortem")));
}

export function debrief(drill, panelWidth) {
  const { view: { debrief: report }, words, spec } = drill;
  const width = drill.isNarrow ? panelWidth : Math.floor((panelWidth - SCROLLBAR_PX - GAP_PX) / 2);
  const size = { width, height: 110, hasValues: false };
  const clue = chart(drill, report.clue, { ...size, clueS: report.clue_s });
  const progress = progressIn(spec);
  const note = progress.total > 1 && el("small", {}, ` · ${fill(words.handled, progress)}`);
  const heading = el("p", {}, el("span.cause", {}, report.title), note);
  const score = el("p.score", {}, el("small", {}, words.score), " ", el("b", {}, String(report.score)));
  return el("div.debrief", {},
    el("div.summary", {}, el("div", {}, heading, el("p", {}, report.cause)), score),
    el("div.findings", { tabindex: 0, role: "region", "aria-label": words.debrief },
      el("div.pair", {}, clue, chart(drill, report.comparison, size)),
      el("div.pair", {}, marks(report, words), el("div.lesson", {}, outcomes(report), el("p", {}, report.verdict))),
      lesson(report, drill)),
    nextSteps(drill));
}

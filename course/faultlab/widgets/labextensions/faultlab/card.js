// The sidebar's longer texts: a failure's card, or a task's instructions.

import { h } from "./dom.js";
import { sourceOf } from "./outline.js";

// A card is the grader's own HTML, with the learner's text escaped. Its call log has two columns, which don't fit here.
export function narrowCard(innerHTML) {
  const card = h("div.fx-card", { innerHTML });
  for (const log of card.querySelectorAll("details[open] pre:not([style*='user-select'])")) {
    const parts = log.textContent.split(/\s{2,}# (.*)\n?/);
    const outcome = (text) => h(text.startsWith("✗") ? "span.fx-returned.fx-wrong" : "span.fx-returned", {}, text);
    log.replaceChildren(...parts.map((part, index) => (index % 2 ? outcome(part) : part)));
  }
  return card;
}

// The text that leads up to an answer cell, so that the learner can read it while they edit that cell.
export function instructions(notebook, task, answer) {
  const position = (cell) => notebook.widgets.indexOf(cell);
  const above = task.text.filter((cell) => position(cell) < position(answer));
  const previous = task.checks.findLast(({ cell }) => position(cell) < position(answer))?.cell;
  const source = above.filter((cell) => position(cell) > position(previous)).map(sourceOf).join("\n\n").replace(/^## .*/, "");
  const renderer = notebook.rendermime.createRenderer("text/markdown");
  const rendered = renderer.renderModel(notebook.rendermime.createModel({ data: { "text/markdown": source } })).catch(console.warn);
  return { node: renderer.node, rendered };
}

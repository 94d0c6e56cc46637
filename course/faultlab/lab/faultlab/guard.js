// Keeps a stray key or a double click from rearranging a notebook, because a newcomer wouldn't know how to undo that.

import { addFooter, muted } from "./dom.js";
import { config, translator } from "./host.js";

const GUIDED = ".fx-reading, .fx-guided";
const CODE_ANSWER = ".fx-answer, .fx-first-task";
const COURSE_TEXT = ".jp-MarkdownCell:not(.fx-written)";

// Without this, the keyboard would seem to have stopped working.
async function explainIgnoredKey(panel, cell) {
  const say = await translator(panel.model.getMetadata("faultlab")?.language ?? config.language);
  if (document.activeElement !== cell.node || cell.node.querySelector(".fx-key-hint")) return;
  const hint = addFooter(cell, muted(say("keysIgnored")));
  hint.classList.add("fx-key-hint");
  hint.role = "status";
  cell.node.addEventListener("blur", () => hint.remove(), { once: true });
}

export function guard(panel) {
  const notebook = panel.content;

  // A double click on the course's text selects a word instead of showing its Markdown.
  panel.node.addEventListener("dblclick", (event) => {
    if (event.target.closest(`:is(${GUIDED}) ${COURSE_TEXT} .jp-RenderedMarkdown`)) event.stopPropagation();
  }, { capture: true });

  // Outside an editor, JupyterLab takes letters as commands, such as "x" to cut the cell.
  notebook.node.addEventListener("keydown", (event) => {
    const { key, target, ctrlKey, metaKey, altKey } = event;
    if (!panel.node.matches(GUIDED) || notebook.mode !== "command" || ctrlKey || metaKey || altKey) return;
    if (key === "Enter" && !event.shiftKey && target.closest(COURSE_TEXT)) event.stopPropagation();
    if (key.trim().length !== 1) return;  // Space, or a named key such as ArrowUp
    event.stopPropagation();
    if (target.matches(CODE_ANSWER)) explainIgnoredKey(panel, notebook.activeCell).catch(console.warn);
  });
}

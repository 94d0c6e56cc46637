// Opens a folded explanation once the panel above it shows its result.

export function openExplanations({ content: notebook }) {
  notebook.node.addEventListener("faultlab-result", ({ target }) => {
    const index = notebook.widgets.findIndex((cell) => cell.node.contains(target));
    // The next cell may be off screen and detached, so ask its renderer instead of the document.
    notebook.widgets[index + 1]?.renderer?.node.querySelector(".fl-explanation")?.setAttribute("open", "");
  });
}

// Opens a folded explanation once the panel above it shows its result, or when a link leads into it.

export function openExplanations({ content: notebook }) {
  const open = (explanation) => explanation?.setAttribute("open", "");

  notebook.node.addEventListener("faultlab-result", ({ target }) => {
    const index = notebook.widgets.findIndex((cell) => cell.node.contains(target));
    // The next cell may be off screen and detached, so ask its renderer instead of the document.
    open(notebook.widgets[index + 1]?.renderer?.node.querySelector(".fl-explanation"));
  });

  notebook.node.addEventListener("click", ({ target }) => {
    const link = target.closest('a[href^="#"]');
    if (!link) return;
    const id = CSS.escape(decodeURIComponent(link.hash.slice(1)));
    open(notebook.node.querySelector(`.fl-explanation:has([id="${id}"], [data-jupyter-id="${id}"])`));
  }, { capture: true });
}

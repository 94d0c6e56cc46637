// Follows links to a notebook's headings.
//
// JupyterLab doesn't decode a link's fragment, so it never finds a Russian heading. It also can't scroll to one that's
// in a collapsed section, and it gives way when a chapter returns to the reader's saved place.

import { scrollAndHold } from "./place.js";

/** @param {Faultlab.NotebookPanel} panel */
export function followSectionLinks(panel) {
  const notebook = panel.content;
  const setJupyterFragment = notebook.setFragment.bind(notebook);

  // JupyterLab calls this for a link from another document, and for the fragment in the page's address.
  notebook.setFragment = async (fragment) => {
    // The % in a heading such as "99% uptime" isn't an escape.
    const id = fragment.slice(1).replaceAll(/(%[\dA-F]{2})+/gi, decodeURIComponent);
    await panel.revealed;
    const headings = await Promise.all(notebook.widgets.map((cell) => cell.getHeadings()));
    // A tab that has just come to the front may return to the saved place, and the link has to come after that.
    await new Promise(requestAnimationFrame);
    const index = headings.findIndex((inCell) => inCell.some(({ text }) => text.replaceAll(" ", "-") === id));
    if (index >= 0) scrollAndHold(notebook, notebook.widgets[index], 0, id);
    // In the "full" mode, only JupyterLab can bring a distant cell into the page.
    if (index < 0 || notebook.notebookConfig.windowingMode === "full") await setJupyterFragment(`#${id}`);
  };

  /** @param {MouseEvent} event */
  const onClick = (event) => {
    const link = /** @type {Element} */ (event.target).closest('.jp-RenderedHTMLCommon a[href^="#"]');
    if (!link || link.matches(".jp-InternalAnchorLink")) return;
    event.preventDefault();
    notebook.setFragment(link.getAttribute("href"));
  };
  notebook.node.addEventListener("click", onClick);
}

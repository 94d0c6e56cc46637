// Sphinx omits the level of the sidebar's headings, and lays out a long signature as a definition list without terms.
for (const caption of document.querySelectorAll('.caption[role="heading"]')) caption.setAttribute("aria-level", "2");
for (const layout of document.querySelectorAll(".sig dl, .sig dd")) layout.setAttribute("role", "none");

// Code blocks and tables scroll sideways on a narrow screen, so a keyboard must be able to reach them.
function markScrollingBoxes() {
  for (const box of document.querySelectorAll("article pre, article .table-wrapper")) {
    if (box.scrollWidth > box.clientWidth) box.tabIndex = 0;
    else box.removeAttribute("tabindex");
  }
}

markScrollingBoxes();
addEventListener("resize", markScrollingBoxes);

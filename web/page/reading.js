// Page behavior that doesn't need Python: the language choice, the table of contents, and collapsed sections.

import { writeEntry } from "./entries.js";
// The first page after an update has to finish the migration, whichever page it is.
import "./grades.js";

// index.html redirects to the saved language.
addEventListener("click", ({ target }) => {
  const link = target.closest?.(".bar a[hreflang]");
  if (link) try { writeEntry("faultlab.language", link.hreflang); } catch { /* Storage is blocked. */ }
});

const contents = document.querySelector(".contents");
if (contents) {
  addEventListener("click", ({ target }) => { if (!target.closest("summary")) contents.open = false; });
  contents.addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    contents.open = false;
    contents.querySelector("summary").focus();
  });
}

function revealLinkTarget() {
  const target = document.getElementById(decodeURIComponent(location.hash.slice(1)));
  while (target?.closest("details:not([open])")) target.closest("details:not([open])").open = true;
  target?.scrollIntoView();
}
if (location.hash) revealLinkTarget();
addEventListener("hashchange", revealLinkTarget);

// Open an explanation when the reader reveals the result above it, in a panel or in a cell's hidden output.
function openExplanation({ target }) {
  target.closest(".code")?.nextElementSibling?.querySelector(".fl-explanation")?.setAttribute("open", "");
}
addEventListener("faultlab-result", openExplanation);
addEventListener("click", (event) => { if (event.target.matches(".guess > summary")) openExplanation(event); });

let collapsed = [];
addEventListener("beforeprint", () => {
  collapsed = [...document.querySelectorAll("main details:not([open])")];
  for (const details of collapsed) details.open = true;
});
addEventListener("afterprint", () => { for (const details of collapsed) details.open = false; });

// What a page does for reading, without Python: it remembers the language, closes the contents behind you, and opens all on paper.

// The front page (index.html) asks for it.
addEventListener("click", ({ target }) => {
  const link = target.closest?.("a[hreflang]");
  // Some browsers let a file have no storage.
  if (link) try { localStorage.setItem("faultlab.language", link.hreflang); } catch { /* it is asked for again */ }
});

const contents = document.querySelector(".contents");
if (contents) {
  addEventListener("click", ({ target }) => { if (!target.closest("summary") && contents.open) contents.open = false; });
  contents.addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    contents.open = false;
    contents.querySelector("summary").focus();
  });
}

// What a link leads to may be in something folded.
function unfold() {
  const place = document.getElementById(decodeURIComponent(location.hash.slice(1)));
  for (let around = place?.closest("details:not([open])"); around; around = around.parentElement.closest("details:not([open])")) around.open = true;
  place?.scrollIntoView();
}
if (location.hash) unfold();
addEventListener("hashchange", unfold);

// An explanation opens with the result above it: a panel's, or a cell's covered output.
function explain({ target }) {
  target.closest(".code")?.nextElementSibling?.querySelector(".fl-explanation")?.setAttribute("open", "");
}
addEventListener("faultlab-result", explain);
addEventListener("click", (event) => { if (event.target.matches(".guess > summary")) explain(event); });

let folded = [];
addEventListener("beforeprint", () => {
  folded = [...document.querySelectorAll("main details:not([open])")];
  for (const one of folded) one.open = true;
});
addEventListener("afterprint", () => { for (const one of folded) one.open = false; });

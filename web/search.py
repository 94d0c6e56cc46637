"""Build the search index with Pagefind. It has one index per language, and `page/search.js` queries it."""

from __future__ import annotations

import shutil
from pathlib import Path

from web import tools

ANSWERS = ".code, .text details, .answer > :first-child:not(h2):not(h3)"
CONTROLS = ".anchor-link, .definition, .exercise, .hero > :not(h1), .map"


def build(site: Path) -> None:
    """Index the pages in `site`. Only what's inside `data-pagefind-body` counts, so navigation stays out."""
    target = site / "pagefind"
    shutil.rmtree(target, ignore_errors=True)
    program = tools.ready() / "pagefind_bin" / "pagefind"
    options = ["--glob", "{en,ru}/*.html", "--exclude-selectors", f"{ANSWERS}, {CONTROLS}", "--keep-index-url"]
    tools.run([str(program), "--site", str(site.resolve()), *options])
    for unused in [*target.glob("*-ui.*"), *target.glob("pagefind-highlight.js")]:
        unused.unlink()

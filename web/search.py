"""Build the search index with Pagefind. It has one index per language, and `page/search.js` queries it."""

import re
import shutil
from html import escape
from pathlib import Path
from typing import TypedDict

from faultlab.authoring import glossary
from faultlab.authoring.build import GLOSSARY, LANGUAGES, ROOT
from faultlab.authoring.explanations import END, START
from web import tools
from web.chapters import read
from web.terms import entry_anchor

# CSS selectors for what stays out of the index: the answers to predictions, and the page's own controls.
ANSWERS = ".code, .text details:not(.fl-explanation), [data-answer] > :first-child:not(h2):not(h3):not(details)"
CONTROLS = ".anchor-link, .definition, .exercise, .hero > :not(h1), .map, .fl-explanation > summary"
KEYWORD = re.compile(r"\*\*(.+?)\*\*|`(.+?)`")


def answer_attributes(markdown: str, cell: int) -> str:
    """Return the HTML attributes for the text after a prediction.

    Its first paragraph states the result, so only that paragraph's bold terms and identifiers are indexed. The rest
    discusses the result, so `page/search.js` uses the ID to keep it out of excerpts."""
    keywords = ", ".join(bold or code for bold, code in KEYWORD.findall(markdown.partition("\n\n")[0]))
    indexed = f' data-keywords="{escape(keywords)}" data-pagefind-index-attrs="data-keywords"' if keywords else ""
    return f' id="answer-{cell}" data-answer{indexed}'


def anchor_explanations(html: str, cell: int) -> str:
    """Put an ID at each end of a folded explanation, so that `page/search.js` can tell which hits are inside."""
    for number in range(html.count(START)):
        name = f"explanation-{cell}-{number}"
        html = html.replace(START, f'{START.removesuffix(">")} id="{name}">', 1)
        html = html.replace(END, f'<span id="end-{name}"></span></details>', 1)
    return html


class GlossaryEntry(TypedDict):
    term: str
    aliases: list[str]
    anchor: str
    definition: str


def glossary_entries(language: str) -> list[GlossaryEntry]:
    """Return the entries that `page/search.js` puts first for an exact match. Pagefind ranks whole pages, and the
    glossary mentions a term less often than a chapter does."""
    return [
        GlossaryEntry(
            term=entry[language],
            aliases=[alias for alias in (entry["en"], entry.get("abbreviation")) if alias],
            anchor=entry_anchor(entry[language]),
            definition=entry["means"][language],
        )
        for entry in glossary.load(ROOT / GLOSSARY)
    ]


def build(site: Path) -> None:
    """Index the pages in `site`. Only what's inside `data-pagefind-body` counts, so navigation stays out."""
    target = site / "pagefind"
    shutil.rmtree(target, ignore_errors=True)
    program = tools.install() / "pagefind_bin" / "pagefind"
    options = ["--glob", "{en,ru}/*.html", "--exclude-selectors", f"{ANSWERS}, {CONTROLS}"]
    tools.run([str(program), "--site", str(site.resolve()), *options])
    for unused in [*target.glob("*-ui.*"), *target.glob("pagefind-highlight.js")]:
        unused.unlink()
    for language in LANGUAGES:
        index = {"title": read("glossary", language).title, "entries": glossary_entries(language)}
        tools.write_json(target / f"glossary-{language}.json", index)

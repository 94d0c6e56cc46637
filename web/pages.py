"""Chapters as pages: text, what each cell shows, and panels that play before Python is there.

    write([("3.2-resilience", "en")], Path("build/site"))        en/3.2-resilience.html, and what it needs in assets/

1. A page is whole without scripts: a panel is told in words then, and on paper it is a picture.
2. The pictures are the package's own ES modules, as files. All pages share them, and the browser keeps them.
3. The page carries its cells (`page/reader.js` runs them in the reader's Python), and the recording of each panel.
4. Links between chapters lead to pages, links to exercises to notebooks.
5. Where the text asks for a prediction, the output below it is hidden until the reader wants to see it. Panels have
   questions of their own.
6. Cells that only make ready are folded. What is not true on a page (`installed-only`) is left out; the course map has
   the exercises in its place.
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterable, Iterator
from html import escape
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

from markupsafe import Markup
from nbconvert.filters.markdown_mistune import markdown2html_mistune
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import PythonLexer

from faultlab.authoring.badge import with_site_links
from faultlab.authoring.build import CHAPTERS, ROOT
from faultlab.i18n import _, speaking
from faultlab.widgets.kit import modules, theme
from faultlab.widgets.kit.page import HERE as KIT
from faultlab.widgets.kit.page import THEME, Recording
from faultlab.widgets.kit.panel import WIDGETS
from web.chapters import Cell, Chapter, Output, read, run_all
from web.layout import OWN, render, standalone_pages, templates
from web.words import words

NOTEBOOK = "../notebooks/index.html?path="
LINK = re.compile(r'href="([^":]+)\.ipynb(#[^"]*)?"')
HEADING = re.compile(r"(#+) ")
SECTION = re.compile(r'<h2 id="([^"]*)">(.*?)<a class="anchor-link"', re.DOTALL)
ANCHOR = re.compile(r'( id="| href="#)([^"]*)"')
NUMBER = re.compile(r"&#(\d{3,});")
MARKS = re.compile(r"<[^>]+>")
# Text that ends with a question, or whose last paragraph asks for a prediction.
QUESTION = re.compile(r"\?[*_)]*:?$|\b(?:[Pp]redict|[Пп]редскажите|[Сс]делайте прогноз)\b(?:(?!\n\n).)*$", re.DOTALL)
# IPython's `Code`: it is what the question is about.
LISTING = '<div class="highlight">'
# A row of the course map, up to the hours for the exercise in its last column.
ROW = re.compile(r'(<tr>\s*<td><a href="([^"]+)\.html">(?:(?!</tr>).)*?<td>)([^<]*)(?=</td>\s*</tr>)', re.DOTALL)
# What Pygments' own HTML brings along: the page has its colours.
COLOURS = re.compile(r"<style>pre \{ line-height.*?</style>", re.DOTALL)


class Place(NamedTuple):
    """Where a link leads."""

    address: str
    title: str


def names() -> list[str]:
    """All chapters, in the order in which they are read: the index first."""
    found = sorted(path.stem for path in (ROOT / CHAPTERS).glob("*.md"))
    first = ["index", "start-here", "laboratory"]
    last = ["glossary", "reading-list"]
    return first + [name for name in found if name not in first + last] + last


def write(wanted: Iterable[tuple[str, str]], target: Path) -> list[Path]:
    """Write the pages of these chapters (name, language) and all that they load; returns their paths."""
    write_assets(target)
    pages = []
    for chapter in run_all(wanted):
        path = target / chapter.language / f"{chapter.name}.html"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(page(chapter), encoding="utf-8", newline="\n")
        pages.append(path)
    return pages


def write_assets(target: Path) -> None:
    """Scripts and styles, which all pages share, the page that picks a language, and the standalone pages."""
    assets = target / "assets"
    for path in sorted(WIDGETS.rglob("*.js")):
        copy(path, assets / "widgets" / path.relative_to(WIDGETS))
    for path in [*OWN.glob("*.js"), *OWN.glob("*.css"), *OWN.glob("*.py"), *OWN.glob("*.svg")]:
        copy(path, assets / path.name)
    pictures = sorted(WIDGETS.glob("**/picture.js"))
    sheets = [KIT / "theme.css", *modules.styles(pictures), KIT / "page.css"]
    text = "\n".join([theme.css_variables(), *(sheet.read_text("utf-8") for sheet in sheets)])
    (assets / "panels.css").write_text(text, encoding="utf-8", newline="\n")
    (assets / "theme.js").write_text(THEME, encoding="utf-8", newline="\n")
    copy(OWN / "index.html", target / "index.html")
    for address, html in standalone_pages().items():
        (target / address).parent.mkdir(exist_ok=True)
        (target / address).write_text(html, encoding="utf-8", newline="\n")


def copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)


def page(chapter: Chapter) -> str:
    """The page of a chapter, as HTML."""
    with speaking(chapter.language):
        body = "\n".join(parts(chapter))
        if chapter.name == "index":
            body = with_exercises(body, chapter.language)
        return render(
            "page.html.j2",
            chapter.name,
            chapter.language,
            body,
            sections=[
                Place(Markup(f"#{found[1]}"), Markup(MARKS.sub("", found[2]))) for found in SECTION.finditer(body)
            ],
            before=neighbour(chapter, -1),
            after=neighbour(chapter, 1),
            exercise=exercise(chapter.name, chapter.language),
            notebook=f"{NOTEBOOK}course/{chapter.language}/{chapter.name}.ipynb",
            words=words(),
        )


def neighbour(chapter: Chapter, step: int) -> Place | None:
    """The chapter before this one, or after it."""
    order = names()
    place = order.index(chapter.name) + step
    if not 0 <= place < len(order):
        return None
    return Place(f"{order[place]}.html", read(order[place], chapter.language).title)


def exercise(name: str, language: str) -> str:
    """The address of a chapter's exercise, or nothing."""
    path = f"exercises/{language}/{name}/{name}.ipynb"
    return NOTEBOOK + path if (ROOT / path).exists() else ""


def with_exercises(table: str, language: str) -> str:
    """The table of the course map: on the site, its last column links to each exercise, as does an exercise's name."""

    def named(code: re.Match[str]) -> str:
        address = exercise(code[1], language)
        return f'<a href="{address}">{code[0]}</a>' if address else code[0]

    def linked(row: re.Match[str]) -> str:
        address = exercise(row[2], language)
        hours = row[3].replace(" ", "\u00a0")
        return f'{row[1]}<a href="{address}">{escape(_("Open the exercise"))}</a> ({hours})' if address else row[0]

    return re.sub(r"<code>([\w.-]+)</code>", named, ROW.sub(linked, table))


def parts(chapter: Chapter) -> Iterator[str]:
    """The cells as HTML. What JupyterLab folds is folded here too, up to the next heading of the same level."""
    fold = 0
    listed = chapter.name != "index"
    asked = False
    for number, cell in enumerate(chapter.cells):
        if cell.installed_only:
            if not listed:
                yield templates.get_template("exercises.html.j2").render()
            listed = True
            continue
        heading = HEADING.match(cell.source) if cell.kind == "markdown" else None
        level = len(heading[1]) if heading else 0
        if fold and level and level <= fold:
            yield "</details>"
            fold = 0
        if cell.folded and not fold:
            title, _newline, rest = cell.source.partition("\n")
            yield f'<details class="more"><summary>{text(title)}</summary>{text(rest)}'
            fold = level
        elif cell.kind == "markdown":
            yield f'<section class="text">{text(cell.source)}</section>'
        else:
            yield code(number, cell, asked)
        if cell.kind == "markdown":
            asked = bool(QUESTION.search(cell.source.rstrip()))
    if fold:
        yield "</details>"


def text(source: str) -> str:
    """Markdown as JupyterLab shows it; links to chapters lead to their pages. Letters are letters, not numbers."""
    html = LINK.sub(r'href="\1.html\2"', markdown2html_mistune(with_site_links(source)))
    html = ANCHOR.sub(lambda found: f'{found[1]}{escape(unquote(found[2]))}"', html)
    return NUMBER.sub(lambda found: chr(int(found[1])), html)


def code(number: int, cell: Cell, asked: bool = False) -> str:
    """A cell of code with what it shows, which the text above may have `asked` for. Scripts find it by its number."""
    source = highlight(cell.source, PythonLexer(), HtmlFormatter(cssclass="source"))
    if cell.hidden or cell.setup:
        label = _("Setup") if cell.setup else _("Code")
        source = f"<details><summary>{escape(label)}</summary>{source}</details>"
    shown = "".join(output(one) for one in cell.outputs)
    if asked and shown and not any(isinstance(one, Recording) or LISTING in one.text for one in cell.outputs):
        prompt = _("Make your prediction, then click to see the output")
        shown = f'<details class="guess"><summary>{escape(prompt)}</summary>{shown}</details>'
    slow = "" if not cell.slow else ' data-slow="apart"' if cell.apart else " data-slow"
    when = " data-figure" if cell.figure else slow
    return f'<section class="code" data-cell="{number}"{when}>{source}<div class="shown">{shown}</div></section>'


def output(one: Output) -> str:
    if isinstance(one, Recording):
        picture = one.picture.relative_to(WIDGETS).as_posix()
        data = one.to_json().replace("<", "\\u003c")
        return (
            f'<div class="fl-recording" data-picture="widgets/{picture}">{escape(one.text())}'
            f'<script type="application/json">{data}</script></div>'
        )
    if one.kind != "text":
        return COLOURS.sub("", one.text)
    # A sentence goes on in the next line; what is laid out in lines stays as it is.
    kind = "lines" if "\n" in one.text else "sentence"
    return f'<pre class="{kind}">{escape(one.text)}</pre>'

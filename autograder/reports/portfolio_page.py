"""A learner's work as HTML: their code, data and texts under the headings of the tasks, and what the checks said.

Whatever a learner has written is shown as they wrote it, and is never more than text, a picture or a link:

1. Markdown is rendered, HTML in it is shown as text. A picture is taken into the page if it was pasted or lies beside
   the notebook; one from elsewhere is a link.
2. Code is coloured, not run.
3. The page that holds all this runs no script but its own (`faultlab.widgets.kit.page`).
"""

from __future__ import annotations

import base64
import datetime
import html
import re
import warnings
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import unquote

from autograder.submissions.notebook_cells import without_snippets
from autograder.workflow.check import Checked
from faultlab.checks.judging import PARTLY, RIGHT, WRONG, Verdict
from faultlab.checks.judging.card import STATUS_NAMES
from faultlab.i18n import _, language, ngettext
from faultlab.widgets.kit import theme

TEMPLATES = Path(__file__).parent / "templates" / "report"
# How `faultlab build` names a cell that is not a learner's. What somebody adds in JupyterLab has a longer name.
COURSES_OWN = re.compile(r"[0-9a-f]{12}(-\d+)?")
HEADING = re.compile(r"^(#{1,3}) (.+?)\s*$", re.MULTILINE)
# "(25 points)", "(30 minutes), and what gives the points": that was for the learner.
POINTS = re.compile(r"\s*\([^()]*\d[^()]*\).*$")
IMAGES = {
    ".png": "image/png",
    ".jpg": "image/jpeg",
    ".jpeg": "image/jpeg",
    ".gif": "image/gif",
    ".svg": "image/svg+xml",
}
IMAGE_BYTES_MAX = 1_000_000
SIGNS = {RIGHT: "✓", WRONG: "✗", PARTLY: "◐"}


@dataclass(frozen=True)
class Piece:
    """One cell of the learner's as HTML, what it is called, and why it did not run to its end."""

    html: str
    title: str = ""
    trouble: str = ""


@dataclass
class Section:
    """What stands under one heading of the notebook."""

    title: str
    pieces: list[Piece] = field(default_factory=list)
    verdicts: list[Verdict] = field(default_factory=list)


def sections(
    checked: Checked, troubles: Mapping[int, str], drawn: Mapping[str, str], released: set[str]
) -> tuple[str, list[Section]]:
    """The notebook's title, and its sections. `troubles` has, by the position of a code cell, why it did not run to its
    end; `drawn`, by the id of a cell, what stands in the place of its code; `released` are the texts of the
    assignment's cells as they came."""
    title, found = "", [Section("")]
    above: list[str] = []  # headings below that of the section, with nothing of the learner's yet
    position = -1
    for cell in checked.notebook["cells"]:
        is_code = cell["cell_type"] == "code"
        position += is_code
        about = cell["metadata"].get("nbgrader", {})
        if about.get("grade_id") in checked.judgement.verdicts:
            found[-1].verdicts.append(checked.judgement.verdicts[about["grade_id"]])
            above = []
        elif _is_learners(cell, released):
            html = drawn.get(cell["id"]) or coloured(cell["source"]) if is_code else rendered(cell, checked.files)
            found[-1].pieces.append(Piece(html, " · ".join(above), troubles.get(position, "") if is_code else ""))
            above = []
        elif not is_code:
            for marks, words in HEADING.findall(cell["source"]):
                words = POINTS.sub("", words)
                if marks == "#":
                    title = title or words
                elif marks == "##":
                    found.append(Section(words))
                    above = []
                else:
                    above.append(words)
    return title, [section for section in found if section.pieces or section.verdicts]


def _is_learners(cell: Mapping[str, Any], released: set[str]) -> bool:
    about = cell["metadata"].get("nbgrader", {})
    if not without_snippets(cell["source"]).strip() or cell["source"].strip() in released:
        return False
    return bool(about.get("solution") or about.get("task")) if about else not COURSES_OWN.fullmatch(cell["id"])


# ---------------------------------------------------------------- code and texts


def coloured(code: str, name: str = "python") -> str:
    """Code with syntax colours, as HTML; plain where nobody knows the language."""
    from nbconvert.filters.highlight import Highlight2HTML

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        return str(Highlight2HTML()(code, name))


def rendered(cell: Mapping[str, Any], files: Mapping[str, bytes]) -> str:
    """A learner's Markdown as HTML in which nothing can run."""
    from nbconvert.filters.markdown_mistune import MarkdownWithMath

    # The doctor put these between "<" and a letter, for pages on which HTML is let through.
    source = cell["source"].replace("\u200b", "")
    text = MarkdownWithMath(renderer=_renderer()(cell.get("attachments", {}), files)).render(source)
    return f'<div class="text">{text}</div>'


@cache
def _renderer() -> type:
    """Made when it is needed: nbconvert takes a second to import."""
    from nbconvert.filters.markdown_mistune import IPythonRenderer

    class Renderer(IPythonRenderer):
        def __init__(self, attachments: Mapping[str, Mapping[str, str]], files: Mapping[str, bytes]) -> None:
            super().__init__(escape=True, allow_harmful_protocols=False, exclude_anchor_links=True)
            self.pasted, self.files = attachments, files

        def heading(self, text: str, level: int, **_attributes: Any) -> str:
            # Above it stand the page's title and the task's.
            depth = min(6, level + 2)
            return f"<h{depth}>{text}</h{depth}>\n"

        def block_code(self, code: str, info: str | None = None) -> str:
            return coloured(code, (info or "text").split(maxsplit=1)[0])

        def link(self, text: str, url: str, title: str | None = None) -> str:
            return text if self.safe_url(url) == "#harmful-link" else str(super().link(text, url, title))

        def image(self, text: str, url: str, title: str | None = None) -> str:
            data = picture(url, self.pasted, self.files)
            words = re.sub(r"<[^>]*>", "", text)
            return f'<img src="{data}" alt="{words}">' if data else self.link(words or html.escape(url), url)

    return Renderer


def drawn(draw: str, data: Any) -> str:
    """A document as the notebook draws it; "" for one that cannot be drawn, so that its data are shown. What comes from
    the learner is data: the drawing is ours."""
    from faultlab.checks.exercises.bank import documents

    try:
        shown = getattr(documents, draw)(data)._repr_mimebundle_()["text/html"]
    except Exception:
        return ""
    return f'<div class="document">{shown}</div>' if "<svg" in shown or "<table" in shown else ""


def picture(url: str, pasted: Mapping[str, Mapping[str, str]], files: Mapping[str, bytes]) -> str:
    """A picture as part of the page; "" for one that is neither in the notebook nor beside it."""
    if url.startswith("attachment:"):
        for kind, text in pasted.get(url.removeprefix("attachment:"), {}).items():
            return f"data:{kind};base64,{''.join(text.split())}"
    path = PurePosixPath(unquote(url))
    data, image = files.get(str(path), b""), IMAGES.get(path.suffix.lower())
    if not image or not 0 < len(data) <= IMAGE_BYTES_MAX:
        return ""
    return f"data:{image};base64,{base64.b64encode(data).decode()}"


# ---------------------------------------------------------------- the page


def body(**values: Any) -> str:
    """The page's body: `templates/report/body.html.j2` says what it needs."""
    from jinja2 import Environment, FileSystemLoader, StrictUndefined

    environment = Environment(
        loader=FileSystemLoader(TEMPLATES), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    named = {status: _(name) for status, name in STATUS_NAMES.items()}
    template = environment.get_template("body.html.j2")
    return template.render(say=_, ngettext=ngettext, today=today(), signs=SIGNS, status_names=named, **values)


def today() -> str:
    from babel.dates import format_date

    return str(format_date(datetime.date.today(), "long", locale=language()))


def style() -> str:
    """The page's style sheet, with the colours of the panels."""
    names = ("accent", "ok", "failed", "purple", "blue", "orange")
    lines = []
    for selector, dark in ((":root", False), (':root[data-jp-theme-light="false"]', True)):
        colours = " ".join(f"--{name}: {theme.text_colour(name, dark)};" for name in names)
        lines.append(f"{selector} {{ {colours} }}")
    return "\n".join([*lines, (TEMPLATES / "style.css").read_text("utf-8")])


def counted(found: Iterable[Section]) -> tuple[int, int]:
    """How many checks are right, and how many there are."""
    verdicts = [verdict for section in found for verdict in section.verdicts]
    return sum(verdict.status == RIGHT for verdict in verdicts), len(verdicts)

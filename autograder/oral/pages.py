"""Writes the printable pages."""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import jinja2

from autograder.oral.scores import POINTS
from autograder.oral.sheet import Sheet
from faultlab.atomic import atomic_write
from faultlab.console import escape_controls
from faultlab.formatting import shorten
from faultlab.i18n import _, language

TEXT_CHARS_MAX = 2_500  # Some of the text comes from the student's code, which could otherwise fill many pages.
TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(Path(__file__).parent), autoescape=True)
TEMPLATES.filters["printable"] = lambda text: escape_controls(shorten(text, TEXT_CHARS_MAX))


@dataclass(frozen=True)
class Page:
    student: str
    name: str
    sheet: Sheet

    @property
    def version(self) -> str:
        """A short hash that's printed on both pages, so that the examiner can see that they belong together."""
        return hashlib.sha256(repr([question.shown for question in self.sheet.questions]).encode()).hexdigest()[:4]


def write(folder: Path, pages: Sequence[Page], assignment: str, seed: str, student: str | None = None) -> list[Path]:
    """Write `questions.html` and `answers.html`, or `questions/<student>.html` and so on. Returns the two paths."""
    context = {"pages": pages, "assignment": assignment, "seed": seed, "points": POINTS, "language": language()}
    paths = []
    for kind in ("questions", "answers"):
        text = TEMPLATES.get_template("page.html.j2").render(context, is_examiner=kind == "answers", say=_)
        path = folder / kind / f"{student}.html" if student else folder / f"{kind}.html"
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(path, text.encode("utf-8", "replace"))
        paths.append(path)
    return paths

"""The structure of the course: the order of its chapters, their exercises, and the checks in each exercise."""

import json
import re
from typing import TypedDict

from faultlab.authoring.build import CHAPTERS, ROOT

NOTEBOOK_URL = "../notebooks/index.html?path="
CHAPTER_LINK = re.compile(r"\]\(([\w.-]+)\.ipynb[#)]")
TOUR = "start-here"
FIRST_CHAPTER = "3.2-resilience"  # the chapter that the tour recommends
NEEDS_POSTGRES = "capstone-ledger"  # this exercise can't run on the site
CHECK_CALL = re.compile(r'check\("([^"]+)"')


def names() -> list[str]:
    """Return all chapters in reading order, which is the order in which the index first links to them."""
    existing = sorted(path.stem for path in (ROOT / CHAPTERS).glob("*.md"))
    linked = CHAPTER_LINK.findall((ROOT / CHAPTERS / "index.md").read_text("utf-8"))
    return [name for name in dict.fromkeys(["index", *linked, *existing]) if name in existing]


def exercises(chapter: str) -> list[str]:
    """Return the exercises that share the chapter's prefix, such as `3.1-` or `capstone-`."""
    prefix = chapter.partition("-")[0]
    return sorted(path.name for path in (ROOT / "exercises" / "en").glob(f"{prefix}-*"))


def exercise_path(exercise: str, language: str) -> str:
    return f"exercises/{language}/{exercise}/{exercise}.ipynb"


def exercise_address(exercise: str, language: str) -> str:
    return NOTEBOOK_URL + exercise_path(exercise, language)


def exercise_title(exercise: str, language: str) -> str:
    """Return the notebook's heading, such as "Exercise 3.5: Consensus"."""
    title_cell = json.loads((ROOT / exercise_path(exercise, language)).read_bytes())["cells"][0]
    return "".join(title_cell["source"]).partition("\n")[0].removeprefix("# ")


def exercise_label(exercise: str, language: str) -> str:
    """Return the title's subject, such as "A payment service", which tells a chapter's exercises apart."""
    subject = exercise_title(exercise, language).split(": ", 1)[-1]
    return subject[:1].upper() + subject[1:]


class GradedCell(TypedDict):
    id: str
    points: float
    name: str | None  # the check that the cell calls, or None for a written answer


def graded_cells(exercise: str) -> list[GradedCell]:
    graded = []
    for cell in json.loads((ROOT / exercise_path(exercise, "en")).read_bytes())["cells"]:
        grading = cell["metadata"].get("nbgrader", {})
        if grading.get("grade"):
            call = CHECK_CALL.match("".join(cell["source"]))
            graded.append(GradedCell(id=grading["grade_id"], points=grading["points"], name=call[1] if call else None))
    return graded

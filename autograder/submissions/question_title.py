"""The title of a manually graded question, which the grading view and the feedback page share."""

import re
from collections.abc import Sequence

from autograder.submissions.notebook_cells import Data
from faultlab.authoring.markers import STEP_NUMBER

HEADING = re.compile(r"^#+ +(.+?)(?: +\(.*\))?$", re.MULTILINE)  # captures "Design" in "## Design (5 points)"


def question_title(cells: Sequence[Data], position: int) -> str:
    """Return the nearest heading above the question at `position`, without its step number, or "" if it has none."""
    is_task = cells[position]["metadata"]["nbgrader"].get("task")
    candidates = [cells[position]] if is_task else []  # a task cell states its own question
    for cell in reversed(cells[:position]):
        grading = cell["metadata"].get("nbgrader", {})
        if any(grading.get(kind) for kind in ("grade", "solution", "task")):
            break
        candidates.append(cell)
    for cell in candidates:
        if cell["cell_type"] == "markdown" and (headings := HEADING.findall("".join(cell["source"]))):
            # A step's heading may have subheadings below it.
            heading = next(filter(STEP_NUMBER.match, headings), headings[-1])
            return STEP_NUMBER.sub("", heading)
    return ""

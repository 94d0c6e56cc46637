"""Groups a notebook's graded cells into tasks.

A section that the build declared in its metadata is one task. In an older copy or a notebook made by hand, so is one
whose heading marks it as a task, a warm-up, or optional. Other cells whose IDs share a prefix ("retry-cap",
"retry-budget") form one task, named after the section that has the first of them.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any

HEADING = re.compile(r"^## (.{1,200})", re.MULTILINE)
POINTS = re.compile(r"\([^()]*\)\s*$")  # "(20 points)" at the end of a heading
_TASK_HEADINGS = ("Task ", "Задача ", "Warm-up", "Разминка", "Optional", "Дополнительно")


def tasks_in(cells: Iterable[Mapping[str, Any]]) -> dict[str, list[Any]]:
    """Return the graded cells by task title, in notebook order."""
    tasks: dict[str, list[Any]] = {}
    titles: dict[str, str] = {}  # an ID prefix -> the title of its task
    section, is_task = "", False
    for cell in cells:
        grading = cell["metadata"].get("nbgrader", {})
        if grading.get("grade") or grading.get("task"):
            prefix = grading["grade_id"].partition("-")[0]
            title = section if is_task else titles.setdefault(prefix, section or prefix)
            tasks.setdefault(title, []).append(cell)
        elif cell["cell_type"] == "markdown" and not grading.get("solution"):
            for heading in HEADING.findall("".join(cell["source"])):
                section = POINTS.sub("", heading).strip()
                structure = cell["metadata"].get("faultlab")
                is_declared = isinstance(structure, Mapping) and structure.get("starts") == "section"
                is_task = is_declared or section.startswith(_TASK_HEADINGS)
    return tasks

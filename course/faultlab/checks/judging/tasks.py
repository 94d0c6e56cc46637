"""The tasks of a notebook. Graded cells whose ids begin alike ("retry-cap", "retry-budget") belong to one task.
It is named after the section in which the first of them stands. A section that calls itself a task, a warm-up, or
optional is always a task of its own."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

HEADING = re.compile(r"^## (.{1,200})", re.MULTILINE)
POINTS = re.compile(r"\([^()]*\)\s*$")
_TASK = ("Task ", "Задача ", "Warm-up", "Разминка", "Optional", "Дополнительно")


def tasks_in(cells: Iterable[Mapping[str, Any]]) -> dict[str, list[Any]]:
    """The graded cells by the title of their task, in the notebook's order."""
    tasks: dict[str, list[Any]] = {}
    titles: dict[str, str] = {}
    section = ""
    for cell in cells:
        about = cell["metadata"].get("nbgrader", {})
        if about.get("grade") or about.get("task"):
            topic = about["grade_id"].partition("-")[0]
            title = section if section.startswith(_TASK) else titles.setdefault(topic, section or topic)
            tasks.setdefault(title, []).append(cell)
        elif cell["cell_type"] == "markdown" and not about.get("solution"):
            for heading in HEADING.findall("".join(cell["source"])):
                section = POINTS.sub("", heading).strip()
    return tasks

"""Static replacements for the data that the *Check and grade* button and the sidebar normally get from a server."""

import json
from pathlib import Path

from autograder.lab import labels
from faultlab.authoring.build import ROOT, read_source
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.i18n import speaking
from web import outline, tools


def settings() -> dict[str, object]:
    return {
        "role": "site",
        "prefix": "",
        "language": "en",
        "labels": tools.in_each_language(labels.translated),
        "needsServer": outline.NEEDS_POSTGRES,
    }


def write_exercises(folder: Path) -> None:
    """Write `<language>/<exercise>.json`, which has the exercise's starter code, example cases, and rubrics."""
    from autograder.lab import examples
    from autograder.lab.assessment import criteria
    from autograder.lab.results import starters
    from autograder.manual_grading.questions import Question, _is_manual

    for path in (ROOT / "exercises").glob("*/*/*.ipynb"):
        language, exercise = path.parts[-3:-1]
        cells = json.loads(path.read_bytes())["cells"]
        grade_ids = [cell["metadata"]["nbgrader"]["grade_id"] for cell in cells if _is_manual(cell)]
        with speaking(language):
            rubrics = {name: criteria(Question(exercise, path.stem, name, {language: cells})) for name in grade_ids}
            cases = examples.describe(read_source(ROOT / ASSIGNMENTS / f"{exercise}.md", ROOT).notebook.cells)
        data = {"starters": starters([{"cells": cells}]), "examples": cases, "rubrics": rubrics}
        tools.write_json(folder / language / f"{exercise}.json", data)

"""What the tests of `faultlab serve` share."""

import json
import time

from faultlab.authoring.build import ROOT, in_language, read_source

ASSIGNMENT = "3.5-consensus"
PATIENCE_S = 60


def released_notebook(language="en"):
    return json.loads((ROOT / "exercises" / language / ASSIGNMENT / f"{ASSIGNMENT}.ipynb").read_text("utf-8"))


def cell_with_id(notebook, grade_id):
    return next(cell for cell in notebook["cells"] if cell["metadata"].get("nbgrader", {}).get("grade_id") == grade_id)


def solved_notebook(language="en", steps=("raft-1", "raft-2", "raft-3")):
    """The released exercise with Raft filled in. The other tasks are still blank."""
    solution = in_language(read_source(ROOT / "solutions" / f"{ASSIGNMENT}.md"), language)
    notebook = released_notebook(language)
    for step in steps:
        cell_with_id(notebook, step)["source"] = cell_with_id(solution, step)["source"]
    return notebook


def save(notebook, path):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(notebook, ensure_ascii=False, indent=1), "utf-8")
    return path


def eventually(attempt, retry_on=()):
    """Call `attempt` until it returns something true, and return that."""
    deadline_s = time.monotonic() + PATIENCE_S
    while True:
        try:
            if result := attempt():
                return result
        except retry_on:
            if time.monotonic() > deadline_s:
                raise
        assert time.monotonic() <= deadline_s, "the condition never became true"
        time.sleep(0.02)

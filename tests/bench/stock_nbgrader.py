"""The grader's peer: stock nbgrader, usually on a trivial notebook whose tests take almost no time."""

from __future__ import annotations

import tempfile
from pathlib import Path

import nbformat
from cost import Cost, measure
from edits import Exercise
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell, new_notebook
from nbgrader.utils import compute_checksum

TRIVIAL = "trivial"
# Clearing the path leaves out the configuration that the course installs in this environment.
MAIN = "import jupyter_core.paths as p; p.ENV_CONFIG_PATH.clear(); from nbgrader.apps.nbgraderapp import main; main()"
TO_FEEDBACK = """
import sys, time
from nbgrader.apps import NbGraderAPI
from nbgrader.utils import get_username
from traitlets.config import Config

name, student = sys.argv[1], get_username()
course = {"course_id": "stock", "assignment_id": name}
api = NbGraderAPI(config=Config(CourseDirectory=course, Exchange={"root": "exchange", "cache": "cache"}))
assert api.release_assignment(name)["success"]
with open("seconds.txt", "w") as seconds:
    for _round in range(3):
        start = time.monotonic()
        api.exchange.Submit(coursedir=api.coursedir, authenticator=api.authenticator, parent=api).start()
        assert api.collect(name)["success"]
        for step in (api.autograde, api.generate_feedback, api.release_feedback, api.fetch_feedback):
            assert (result := step(name, student))["success"], result
        print(time.monotonic() - start, file=seconds)
submission = api.get_submission(name, student)
assert submission["code_score"] == submission["max_code_score"]
"""


def trivial_notebook(test: str, wrong: int | None = None) -> NotebookNode:
    """Five functions, each with a test cell made from the template `test`. Function number `wrong` has a bug."""
    cells = []
    for n in range(5):
        about = {"schema_version": 3, "task": False}
        answer = {**about, "grade_id": f"f{n}", "solution": True, "grade": False, "locked": False}
        tested = {**about, "grade_id": f"f{n}-test", "solution": False, "grade": True, "locked": True, "points": 1}
        cells.append(new_code_cell(f"def f{n}(x):\n    return {2 + (n == wrong)} * x", metadata={"nbgrader": answer}))
        cells.append(new_code_cell(test.format(f"f{n}"), metadata={"nbgrader": tested}))
    for cell in cells:
        cell.metadata.nbgrader["checksum"] = compute_checksum(cell)
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    return new_notebook(cells=cells, metadata={"kernelspec": kernel})


def write(folder: Path, name: str, notebook: NotebookNode) -> None:
    (folder / name).mkdir(parents=True)
    nbformat.write(notebook, folder / name / f"{name}.ipynb")


def autograde(root: Path, count: int) -> Cost:
    """The cost of grading `count` trivial notebooks in a new course at `root`."""
    test = "assert {}(2) == 4"
    write(root / "source", TRIVIAL, trivial_notebook(test))
    for number in range(count):
        write(root / f"submitted/s{number:03}", TRIVIAL, trivial_notebook(test, number % 10))
    measure(root, "-c", MAIN, "generate_assignment", TRIVIAL)
    return measure(root, "-c", MAIN, "autograde", TRIVIAL)


def seconds_to_feedback(root: Path, name: str, exercise: Exercise) -> list[float]:
    """The times of three rounds from submitting to fetching feedback."""
    write(root / "source", name, exercise.source)
    (root / "exchange").mkdir()
    measure(root, "-c", MAIN, "generate_assignment", name, "--course=stock")
    solved = nbformat.read(root / "release" / name / f"{name}.ipynb", 4)
    for cell in solved.cells:
        cell.source = exercise.solved.get(cell.id, cell.source)
    write(root, name, solved)
    measure(root, "-c", TO_FEEDBACK, name)
    return [float(line) for line in (root / "seconds.txt").read_text().split()]


def cpu_per_notebook_s() -> float:
    """The CPU time that each additional notebook takes. It lets a grading budget scale with the machine."""
    with tempfile.TemporaryDirectory() as folder:
        one, many = (autograde(Path(folder, str(count)), count) for count in (1, 11))
    each_s = (many.cpu_s - one.cpu_s) / 10
    print(f"Stock nbgrader takes {each_s:.2f} s of CPU per trivial notebook.", flush=True)
    return each_s

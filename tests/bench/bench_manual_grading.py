"""How long the grading view's server takes to save a grade and open the next answer to 3.2.

The peer is Formgrader, which has to list the submissions and render the next student's whole notebook. The view must
be at least 5 times as fast with 40 students and with 400, and take at most 10 times as long for 10 times the class.
"""

from __future__ import annotations

import json
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import goals
from nbgrader.server_extensions.formgrader.formgrader import FormgradeExtension

from autograder.manual_grading import handlers
from autograder.workflow import instructor, sources
from autograder.workflow.course import Course
from faultlab.authoring.build import ROOT

NAME = "3.2-resilience"
QUESTION = {"assignment": NAME, "notebook": NAME, "name": "bulkhead-reasons", "view": "bench"}


def enroll(course: Course, students: range) -> None:
    """Copy the first student's autograded work, which is much faster than autograding it again."""
    with course.api.gradebook as gradebook:
        for student in (f"s{number:03}" for number in students):
            shutil.copytree(course.grading / "autograded" / "s000", course.grading / "autograded" / student)
            gradebook.add_student(student)
            gradebook.add_submission(NAME, student)


def cpu_ms(step: Callable[[], object], repeats: int) -> float:
    times = []
    for _ in range(repeats):
        start = time.process_time()
        step()
        times.append(1000 * (time.process_time() - start))
    return statistics.median(times)


def compare(course: Course) -> tuple[float, float]:
    def request(action: str, **body: object) -> dict:
        code, result = handlers.respond(course.root, action, {**QUESTION, **body}, "bench")
        assert code == 200, result
        return result

    def view() -> None:
        request(
            "save", student=opened["student"], version=opened["version"], grade={"score": 3, "earned": [3, 0, 0, 0]}
        )
        opened.update(request("open", student=opened["student"], advance=True))

    def formgrader() -> None:
        course.api.get_notebook_submission_indices(NAME, NAME)
        path = course.grading / "autograded" / "s000" / NAME / f"{NAME}.ipynb"
        web_app.settings["nbgrader_exporter"].from_filename(str(path), resources={"index": 0, "total": 1})

    opened = request("open", advance=True)
    extension, web_app = FormgradeExtension(), SimpleNamespace(settings={})
    extension.root_dir = str(course.root)
    extension.initialize([])
    extension.init_tornado_settings(web_app)
    return cpu_ms(view, 21), cpu_ms(formgrader, 3)


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        course = Course(Path(folder))
        shutil.copytree(ROOT / "exercises", course.root / "exercises")
        notebook = course.released_notebook(NAME)
        for cell in notebook["cells"]:
            if cell["metadata"].get("nbgrader", {}).get("grade_id") == QUESTION["name"]:
                cell["source"] = "I partitioned the threads and the connections. " * 30
        submitted = course.grading / "submitted" / "s000" / NAME
        submitted.mkdir(parents=True)
        (submitted / f"{NAME}.ipynb").write_text(json.dumps(notebook))
        sources.register(course, NAME)
        instructor.autograde(course, NAME, "s000")
        results = []
        for students in (range(1, 40), range(40, 400)):
            enroll(course, students)
            results.append(compare(course))
            ours, peer = results[-1]
            print(f"{students.stop} students: {ours:.0f} ms of CPU, Formgrader {peer:.0f} ms")
            goals.at_least(f"{students.stop} students, speedup over Formgrader", peer / ours, 5)
    goals.at_most("CPU time, 400 students vs. 40", results[1][0] / results[0][0], 10)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

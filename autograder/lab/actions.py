"""The actions that don't need the worker. Each takes the request's `name` and body, and may block in a thread."""

import dataclasses
import json
import os
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from autograder.lab import Json, home, labels, markers, results
from autograder.submissions import files, student_ids
from autograder.workflow import downloaded, grading_state, learner, sources, updating
from autograder.workflow.course import Course, CourseError
from faultlab.authoring import chapter_cells
from faultlab.authoring.markers import SOLUTION_MARKER
from faultlab.i18n import _, language
from faultlab.workspace import material

_FETCH_LOCK = threading.Lock()


def fetch(course: Course, name: str, _body: Json) -> Json:
    """Return the path of the learner's copy of an exercise, after fetching it if there's none."""
    with _FETCH_LOCK:
        folder, _kept = learner.fetch(course, name, language())
        # Deleting the notebook is a natural way to start over, but it leaves the folder behind.
        if not files.notebooks(folder):
            learner.fetch(course, name, language(), start_over=True)
    notebook = files.notebook_named(folder, name) or files.notebooks(folder)[0]
    return {"path": notebook.relative_to(course.root).as_posix()}


def translate(course: Course, name: str, _body: Json) -> Json:
    """Move the learner's work into the exercise's version in the request's language."""
    updating.update(course, name, language())
    return {}


def adopt(course: Course, _name: str, body: Json) -> Json:
    """Make another notebook in the course folder the learner's copy. The previous copy moves to `work/kept/`."""
    path = Path(os.path.normpath(course.root / str(body.get("path"))))
    if not path.is_relative_to(course.root):
        raise CourseError(_("No notebook found at {path}. Check the path and try again.", path=body.get("path")))
    with _FETCH_LOCK:
        name, _kept = downloaded.take_in(course, path)
    return fetch(course, name, body)


def chapter(_course: Course, name: str, _body: Json) -> Json:
    """Describe a chapter as the course published it. The front end runs no other code without a click."""
    cells, english = _published_cells(name, language()), _published_cells(name, "en")
    # A cell's ID depends on its text, so the reader's place and predictions go by the ID of its English twin.
    twins = english if len(english) == len(cells) else cells
    return {
        "cells": [dataclasses.asdict(cell) for cell in chapter_cells.code_cells(cells)],
        "keys": {cell["id"]: twin["id"] for cell, twin in zip(cells, twins, strict=True)},
        "sources": {cell["id"]: "".join(cell["source"]) for cell in cells},
    }


def _published_cells(name: str, language_code: str) -> list[Json]:
    path = material.chapters().get(f"course/{language_code}/{name}.ipynb")
    return list(files.read_notebook(path)["cells"]) if path else []


def visit(course: Course, name: str, body: Json) -> Json:
    markers.touch(course, markers.TOUR_PASSED if body.get("passed") else markers.opened("chapter", name))
    return {}


def tools(course: Course, _name: str, body: Json) -> Json:
    """Return whether to show the instructor's tools, after recording the user's choice if the request has one."""
    if "show" in body:  # With neither marker, the user hasn't chosen yet.
        markers.remove(course, markers.TOOLS_HIDDEN if body["show"] else markers.TOOLS_SHOWN)
        markers.touch(course, markers.TOOLS_SHOWN if body["show"] else markers.TOOLS_HIDDEN)
    if course.role != "solo" or markers.time_of(course, markers.TOOLS_SHOWN):
        return {"show": True}
    return {"show": not markers.time_of(course, markers.TOOLS_HIDDEN) and _is_teaching(course)}


def _is_teaching(course: Course) -> bool:
    """Guess whether a "solo" user is an instructor, such as one who imports submissions from an LMS."""
    if (course.root / "course.toml").exists() or course.config.Faultlab.get("unclaimed"):
        return True
    students = {row["student_id"] for row in grading_state.rows(course)}
    students.update(files.students(course.grading / "submitted", "*"))
    return any(student_ids.key(student) != student_ids.key(results.own_id(course)) for student in students)


def assess(course: Course, name: str, body: Json) -> Json:
    from autograder.lab import assessment  # SQLAlchemy and nbconvert would slow down the server's startup

    return assessment.assess(course, name, body)


def solution(course: Course, name: str, _body: Json) -> Json:
    """Return each answer cell's reference code, but only to a solo learner, who has it in `solutions/` anyway."""
    if course.role != "solo" or not (notebook := sources.instructor_notebook(course, name, language())):
        raise CourseError(_("The reference solution isn't available in this copy of the course."))
    code_by_grade_id = {}
    for cell in notebook["cells"]:
        metadata = cell["metadata"].get("nbgrader", {})
        if metadata.get("solution") and cell["cell_type"] == "code":
            code_by_grade_id[metadata["grade_id"]] = SOLUTION_MARKER.sub("", "".join(cell["source"]))
    return code_by_grade_id


def examples(course: Course, name: str, body: Json) -> Json:
    """Return the visible test cases. Only a solo learner also gets the reference solution's outcomes."""
    course.released(name)  # raises CourseError if it isn't released
    notebook: Any = sources.instructor_notebook(course, name, language()) if course.role == "solo" else None
    if not notebook:
        graded_as = results.released_name(course, name, str(body.get("notebook"))) or course.expected(name)[0]
        notebook = course.released_versions(name, graded_as)[0]
    output = subprocess.check_output(
        [sys.executable, "-P", "-m", "autograder.lab.examples"],
        input=json.dumps(notebook["cells"]).encode(),
        env={**os.environ, "FAULTLAB_LANGUAGE": language()},
        timeout=120,
    )
    return dict(json.loads(output))


ACTIONS: dict[str, Callable[[Course, str, Json], Json]] = {
    "labels": lambda _course, _name, _body: labels.translated(),
    "home": lambda course, _name, _body: home.describe(course),
    "results": lambda course, name, body: results.describe(course, name, str(body.get("notebook", name))),
    "fetch": fetch,
    "translate": translate,
    "adopt": adopt,
    "chapter": chapter,
    "visit": visit,
    "tools": tools,
    "assess": assess,
    "solution": solution,
    "examples": examples,
}

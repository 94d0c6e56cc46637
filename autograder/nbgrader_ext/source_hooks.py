"""Builds the instructor's versions when nbgrader first needs them, so that a learner's folder has no solutions."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from pathlib import Path
from typing import Any

from nbgrader.converters.base import NbGraderException
from traitlets import import_item


def _workflow(name: str) -> Any:
    # These hooks are where nbgrader calls up into the workflow, which imports this package.
    return import_item(f"autograder.workflow.{name}")


def _staff_course(step: Any) -> Any:
    """The `Course` that an nbgrader object works on. None for a student, or in another course."""
    if not step.config.get("Faultlab", {}).get("active"):
        return None
    options = {"CourseDirectory": {"db_url": step.coursedir.db_url}}
    course = _workflow("course.Course")(Path(step.coursedir.root), options)
    return None if course.role == "student" else course


def before_listing(get_assignments: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Wrap `NbGraderAPI.get_assignments`, which lists only the assignments that have a source folder."""

    @wraps(get_assignments)
    def prepare_and_list(self: Any) -> Any:
        if course := _staff_course(self):
            _workflow("sources").prepare_formgrader(course)
        return get_assignments(self)

    return prepare_and_list


def around_generating(start: Callable[[Any], None]) -> Callable[[Any], None]:
    """Wrap `GenerateAssignment.start`, so that it reads a current source and the build takes note of its output."""

    @wraps(start)
    def prepare_and_start(self: Any) -> None:
        name, course, sources = self.coursedir.assignment_id, _staff_course(self), _workflow("sources")

        def prepare() -> None:
            try:
                if course and name in sources.names(course):
                    sources.prepare(course, name)
            except _workflow("course.CourseError") as error:
                self.log.error("%s", error)
                raise NbGraderException(str(error)) from error

        prepare()
        start(self)
        prepare()

    return prepare_and_start

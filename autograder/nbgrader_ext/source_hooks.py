"""Builds the instructor's versions when nbgrader first needs them, so that a learner's folder has no solutions."""

from collections.abc import Callable
from functools import wraps
from pathlib import Path
from typing import Any

from nbgrader.converters.base import NbGraderException
from traitlets import import_item

from faultlab.authoring import lint, origin, source_warnings
from faultlab.authoring.markdown import BuildError
from faultlab.i18n import LANGUAGES


def _workflow(name: str) -> Any:
    """Import a module or class from `autograder.workflow` on demand. A top-level import would be circular."""
    return import_item(f"autograder.workflow.{name}")


def _staff_course(step: Any) -> Any:
    """Return the `Course` that an nbgrader object works on, or None for a student or in another course."""
    if not step.config.get("Faultlab", {}).get("active"):
        return None
    options = {"CourseDirectory": {"db_url": step.coursedir.db_url}}
    course = _workflow("course.Course")(Path(step.coursedir.root), options)
    return None if course.role == "student" else course


def _release_problem(step: Any) -> str:
    """Return why the step's assignment can't be released, or "" if it can."""
    root = Path(step.coursedir.root)
    name = step.coursedir.assignment_id
    try:
        if course := _staff_course(step):
            _workflow("sources")._require_safe(course, name)
        translations = [root / "exercises" / language / name for language in LANGUAGES]
        for folder in dict.fromkeys([Path(step.src_path), *translations]):
            lint.check_release(root, folder, step.config)
    except (BuildError, _workflow("course.CourseError")) as error:
        return str(error)
    return ""


def _solution_warnings(step: Any) -> list[str]:
    """Check the source and run the reference solution of an assignment that the instructor wrote or changed."""
    course = _staff_course(step)
    if course is None:
        return []
    name = step.coursedir.assignment_id
    warnings = list(source_warnings.ignored_files(course.root, name, step.coursedir.ignore))
    if not origin.is_unmodified(course.root, name):
        warnings += source_warnings.in_source(course.root, name, _workflow("sources")._own_source_folder(course, name))
        warnings += _workflow("reference").warnings(course, name)
    return warnings


def before_listing(get_assignments: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Wrap `NbGraderAPI.get_assignments`, which lists only the assignments that have a source folder."""

    @wraps(get_assignments)
    def prepare_and_list(self: Any) -> Any:
        if course := _staff_course(self):
            _workflow("sources").prepare_formgrader(course)
        return get_assignments(self)

    return prepare_and_list


def around_generating(start: Callable[[Any], None]) -> Callable[[Any], None]:
    """Wrap `GenerateAssignment.start`, to update the source beforehand and the build's records afterward."""

    @wraps(start)
    def prepare_and_start(self: Any) -> None:
        course = _staff_course(self)
        if course is None:
            return start(self)
        _prepare_source(course, self)
        start(self)
        _prepare_source(course, self)

    return prepare_and_start


def _prepare_source(course: Any, step: Any) -> None:
    sources = _workflow("sources")
    name = step.coursedir.assignment_id
    try:
        if name in sources.names(course):
            sources.prepare(course, name)
        # nbgrader treats the name as a pattern.
        for folder in Path(step.coursedir.root, step.coursedir.source_directory).glob(name or "*"):
            if folder.is_dir():
                sources._require_safe(course, folder.name)
    except _workflow("course.CourseError") as error:
        step.log.error("%s", error)
        raise NbGraderException(str(error)) from error

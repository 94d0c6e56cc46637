"""The instructor's version of each assignment, and its record in the gradebook."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from autograder.submissions import files as submission_files
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import _
from faultlab.workspace import layout, material

if TYPE_CHECKING:
    from nbformat import NotebookNode


def instructor_notebook(course: Course, assignment: str, language: str) -> NotebookNode | None:
    """Return the instructor's version of an assignment without writing it. None if no solutions are installed."""
    from faultlab.authoring.build import read_source, with_summary

    markdown = _markdown_source(course, assignment)
    return with_summary(read_source(markdown, markdown.parents[1]), language) if markdown.exists() else None


def register(course: Course, assignment: str) -> None:
    """Bring the gradebook's record of an assignment's cells and points up to date."""
    from autograder.nbgrader_ext import registration

    released = course.released(assignment)
    with course.api.gradebook as gradebook:
        if registration.is_registered(gradebook, assignment, released):
            return
        gradebook.update_or_create_assignment(assignment)
    source = _build_source(course, assignment)
    for notebook in submission_files.notebooks(source or released):
        try:
            registration.save_cells(course.api, assignment, notebook, has_solutions=source is not None)
        except RuntimeError as error:
            raise CourseError(
                _(
                    "Can't update {name} because cells were added or removed after grading began. Restore the "
                    "assignment's original cells. Details: {why}",
                    name=assignment,
                    why=error,
                )
            ) from error


def prepare(course: Course, assignment: str) -> None:
    """Update what Formgrader needs for an assignment: the instructor's version and the gradebook's record."""
    _build_source(course, assignment)
    register(course, assignment)


def _build_source(course: Course, assignment: str) -> Path | None:
    """Rebuild the instructor's version if it's stale, and return its folder. None if there's only the release."""
    folder = course.root / course.api.coursedir.source_directory / assignment
    markdown = _markdown_source(course, assignment)
    built = [p.stat().st_mtime for p in folder.glob("*.ipynb")]
    is_ours = markdown.is_relative_to(course.root)
    # An installed file's modification time says nothing about its version.
    if markdown.exists() and (not built or not is_ours or min(built) < markdown.stat().st_mtime):
        from faultlab.authoring.build import BuildError, build_all, build_instructors_version

        try:
            if is_ours:
                build_all(course.root)
            else:
                build_instructors_version(markdown, course.root)
        except BuildError as error:
            raise CourseError(str(error)) from error
    return folder if folder.is_dir() else None


def _markdown_source(course: Course, assignment: str) -> Path:
    own = course.root / "solutions" / f"{assignment}.md"
    is_laid_out = (course.root / layout.RECORD).is_file()
    return material.assignment_source(assignment) if is_laid_out and not own.exists() else own

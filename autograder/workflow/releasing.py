"""Releasing assignments to the exchange."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path

from autograder.workflow.course import Course, run_step
from autograder.workflow.sources import prepare
from faultlab.i18n import LANGUAGES, default_language


def release(course: Course, assignment: str, language: str | None = None) -> None:
    """Put an assignment in the exchange, where JupyterLab's assignment list finds it.

    Does nothing if the exchange already has the current version in `language` (by default, in any language)."""
    course.released(assignment, language)
    versions = [course.root / "exercises" / one / assignment for one in ([language] if language else LANGUAGES)]
    outbound = Path(course.config.Exchange.root) / course.config.CourseDirectory.course_id / "outbound" / assignment
    if (outbound.parent.parent / "inbound").is_dir() and any(_same_files(outbound, v) for v in versions):
        return
    run_step(course, course.api.exchange.ReleaseAssignment, assignment, "*", force=True)


def _same_files(one: Path, other: Path) -> bool:
    def contents(folder: Path) -> dict[str, bytes]:
        return {str(p.relative_to(folder)): p.read_bytes() for p in sorted(folder.rglob("*")) if p.is_file()}

    return one.is_dir() and other.is_dir() and contents(one) == contents(other)


def prepare_all(course: Course, on_error: Callable[[Exception], None]) -> None:
    """Release every assignment, then prepare each one. A failure goes to `on_error` and doesn't stop the rest."""
    for step in (partial(release, language=default_language()), prepare):
        for assignment in course.assignments():
            try:
                step(course, assignment)
            except Exception as error:
                on_error(error)

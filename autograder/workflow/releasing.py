"""Releasing assignments to the exchange, by name or on the dates in `course.toml`."""

import datetime
from collections.abc import Callable, Iterator
from pathlib import Path

from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import publishing
from autograder.submissions import versions
from autograder.workflow import locking, notices, sources
from autograder.workflow.course import Course, CourseError, _as_course_error, run_step
from faultlab.authoring import assignments
from faultlab.i18n import LANGUAGES, N_, _, default_language
from faultlab.workspace import builds


def release(course: Course, assignment: str, language: str | None = None) -> None:
    """Put an assignment in the exchange, where JupyterLab's assignment list finds it.

    Does nothing if the exchange already has the current version in `language` (by default, in any language)."""
    course.released(assignment, language)
    if not ((course.exchange / "inbound").is_dir() and _is_current(course, assignment, language)):
        run_step(course, course.api.exchange.ReleaseAssignment, assignment, "*", force=True, _tests_solution=False)


def release_now(course: Course, assignment: str) -> list[str]:
    """Rebuild an assignment and release it, whatever its date, replacing any earlier release. Returns warnings."""
    _publish_syllabus(course)
    require_used(course, assignment)
    with locking.lock(course, locking.announce_wait):
        sources.register(course, assignment)
        sources._require_safe(course, assignment)  # the step checks this too, but its error would point to the log
        step = run_step(course, course.api.exchange.ReleaseAssignment, assignment, "*", force=True)
    return list(getattr(step, "warnings", ()))


def require_used(course: Course, assignment: str) -> None:
    """Raise CourseError if `course.toml` leaves the assignment out. A typo in that file doesn't stop a learner."""
    try:
        is_used = course.syllabus._offers(assignment, is_shared=course.role != "solo")
    except CourseError:
        return
    if not is_used:
        known = ", ".join(course.assignments()) or "–"
        text = N_("{name} isn't part of this course. Available assignments: {known}.")
        raise CourseError(_(text, name=assignment, known=known))


def release_due(course: Course) -> list[str]:
    """Publish `course.toml`, release the assignments whose dates have come, and return their names.

    Each date triggers one release, so running this every minute neither undoes an unrelease nor publishes later edits.
    If a release fails, the others still happen, and then a CourseError is raised.

    Since it runs every minute, it also records when work arrives, and tells teams what they've submitted."""
    course.require_staff()
    for name in sources.names(course):  # first, because a typo in course.toml stops the rest
        versions.record_arrivals(course.config, name)
    _publish_syllabus(course)
    released, problems = [], []
    for name in sources.names(course):
        time = course.syllabus.release_time(name)
        if time is None or not publishing.last_released(course.exchange, name) < time <= publishing.now():
            continue
        if _outbound(course, name).is_dir():
            publishing.mark_released(course.exchange, name)
            continue
        try:
            for warning in release_now(course, name):
                sources._warn(_("Warning: {what}", what=warning))
            released.append(name)
        except CourseError as error:
            problems.append(_("Couldn't release {name}: {why}", name=name, why=error))
    notices.publish(course)
    if problems:
        raise CourseError(" ".join(problems))
    return released


def states(course: Course) -> Iterator[tuple[str, str]]:
    """Yield each assignment with a description of its release status."""
    for name in sources.names(course):
        time = course.syllabus.release_time(name)
        if _outbound(course, name).is_dir():
            changed = N_("released, but changed since; update it with `faultlab release {name}`")
            yield name, _(changed, name=name) if _has_changed(course, name) else _("released")
        elif time and time > publishing.now():
            yield name, _("scheduled for {when}", when=course.syllabus.local(time))
        elif publishing.last_released(course.exchange, name) > datetime.datetime.min:
            yield name, _("withdrawn; restore it with `faultlab release {name}`", name=name)
        else:
            yield name, _("not released; no release date")


def prepare_all(course: Course, on_error: Callable[[Exception], None]) -> None:
    """Get the course ready for JupyterLab. A failure goes to `on_error` and doesn't stop the rest.

    Only a private exchange gets releases, and only staff get the solved notebooks."""

    def attempt(step: Callable[..., object], *arguments: str) -> bool:
        try:
            # JupyterLab is already open, so its button may be preparing the same exercise.
            with locking.lock(course, wait=lambda: None):
                step(course, *arguments)
        except Exception as error:
            on_error(error)
            return False
        return True

    if course.role == "student" or not attempt(_publish_syllabus):
        return
    if course.role == "staff":
        for name in sources.names(course):
            attempt(sources.prepare, name)
        return
    # Registering is slow, so fill the assignment list first. It may rebuild an assignment, so release again afterward.
    failed = {name for name in course.assignments() if not attempt(_release_unless_scheduled, name)}
    for name in sources.names(course):
        if attempt(sources.register, name) and name not in failed:
            attempt(_release_unless_scheduled, name)


def _release_unless_scheduled(course: Course, assignment: str) -> None:
    time = course.syllabus.release_time(assignment)
    if time is None or time <= publishing.now():
        release(course, assignment, default_language())


def _publish_syllabus(course: Course) -> None:
    course.require_staff()
    with _as_course_error(SyllabusError):
        publishing.publish_syllabus(course.root, course.exchange)


def _outbound(course: Course, assignment: str) -> Path:
    return course.exchange / "outbound" / assignment


def _has_changed(course: Course, assignment: str) -> bool:
    """Whether there are edits, built or not, that students don't have. It doesn't build anything."""
    entry = builds.read(course.root).get(assignment)
    if entry and entry.fingerprint != assignments.fingerprint(course.root, assignment):
        return True
    for language in LANGUAGES:
        published = publishing.translation(course.exchange, assignment, language)
        if published.is_dir() and not _same_files(published, course.root / "exercises" / language / assignment):
            return True
    return not _is_current(course, assignment)


def _is_current(course: Course, assignment: str, language: str | None = None) -> bool:
    built = [course.root / "exercises" / locale / assignment for locale in ([language] if language else LANGUAGES)]
    return any(_same_files(_outbound(course, assignment), folder) for folder in built)


def _same_files(left: Path, right: Path) -> bool:
    def contents(folder: Path) -> dict[Path, bytes]:
        # Opening a notebook or importing a check adds files that nbgrader doesn't release.
        files = [path for path in folder.rglob("*") if path.parent.name not in ("__pycache__", ".ipynb_checkpoints")]
        return {path.relative_to(folder): path.read_bytes() for path in files if path.is_file()}

    return left.is_dir() and right.is_dir() and contents(left) == contents(right)

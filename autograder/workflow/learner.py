"""The learner's steps: set up the course, fetch an assignment, find its notebook, submit it, and fetch the feedback."""

from __future__ import annotations

import datetime
import os
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from autograder.nbgrader_ext import publishing
from autograder.submissions import _released_files
from autograder.submissions import files as submission_files
from autograder.workflow import enrolled, grading_state, releasing, teams
from autograder.workflow.course import Course, CourseError, run_step, trusted_in
from faultlab.atomic import atomic_folder
from faultlab.i18n import N_, _
from faultlab.workspace import layout


def set_up() -> tuple[Course, list[str]]:
    """Create or update the caller's course folder, and return it with any notices. Raises LayoutError.

    An enrolled student gets only the chapters, because their assignments come from the exchange."""
    course = Course(layout.find_or_choose())
    is_student = course.role == "student"
    _root, notices = layout.ready(course.root, with_exercises=not is_student)
    notices += _put_away_earlier_term(course) if is_student else ()
    return course, [*notices, *filter(None, [course.self_study_hint()])]


def _put_away_earlier_term(course: Course) -> Iterator[str]:
    """Let a student who repeats the course fetch this term's assignments."""
    start = publishing.term_start(course.exchange)
    if start == datetime.datetime.min:
        return
    start_s = start.replace(tzinfo=datetime.UTC).timestamp()
    for folder in (course.work / name for name in enrolled.assignments(course)):
        # Fetching preserves modification times, so only the change time shows that a copy is new.
        if folder.is_dir() and all(p.lstat().st_ctime < start_s for p in (folder, *submission_files.entries(folder))):
            kept = course.shown(move_to_kept(course, folder))
            yield _("Moved your work on {name} from an earlier term to {path}.", name=folder.name, path=kept)


def fetch(
    course: Course, assignment: str, language: str | None = None, again: bool = False
) -> tuple[Path, Path | None]:
    """Copy an assignment to `work/`. An existing copy is left alone, or moved to `work/kept/` if `again` is set.

    Returns the assignment's folder and, if a copy was moved, its new location."""
    releasing.require_used(course, assignment)
    source = course.released(assignment, language)
    target = course.work / assignment
    kept = None
    if target.exists():
        if not again:
            return target, None
        kept = move_to_kept(course, target)
    with atomic_folder(target) as temporary:
        shutil.copytree(source, temporary)
    return target, kept


def move_to_kept(course: Course, path: Path, suffix: str = "") -> Path:
    """Move a file or folder to `work/kept/` and return its new path, which has a timestamp before `suffix`."""
    stem = f"{path.name.removesuffix(suffix)}-{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    kept, number = course.work / "kept" / f"{stem}{suffix}", 1
    while kept.exists():
        number += 1
        kept = kept.with_name(f"{stem}-{number}{suffix}")
    kept.parent.mkdir(parents=True, exist_ok=True)
    path.rename(kept)
    return kept


def find_notebook(course: Course, path: str | None) -> Path:
    """Return the notebook at `path`, which can be a file or its folder. The default is the only one in `work/`."""
    if path is not None:
        found = Path(path)
        if course.role == "student":
            _require_released(course, found)
        if found.is_dir():
            inside = submission_files.notebooks(found)
            named = [p for p in inside if p.stem in course.assignments()]
            found = next((one[0] for one in (named, inside) if len(one) == 1), found)
            if not found.is_file() and inside:
                names = ", ".join(p.name for p in inside)
                raise CourseError(
                    _(
                        "{path} contains more than one notebook. Specify one of these: {names}.",
                        path=path,
                        names=names,
                    )
                )
        if not found.is_file():
            raise CourseError(_("No notebook found at {path}. Check the path and try again.", path=path))
        return found
    own = [submission_files.notebook_named(course.work / name, name) for name in course.assignments()]
    inside = [p for p in own if p is not None]
    if len(inside) == 1:
        return inside[0]
    if not inside:
        raise CourseError(
            _(
                "No assignments found in work/. Run `faultlab fetch ASSIGNMENT` to get one, or pass the path to a "
                "notebook."
            )
        )
    names = ", ".join(course.shown(p) for p in inside)
    raise CourseError(
        _("You've fetched more than one assignment. Specify one of these notebooks: {names}.", names=names)
    )


def _require_released(course: Course, path: Path) -> None:
    """If `path` names an assignment that a student can't use, say why rather than report a missing notebook."""
    name = path.absolute().parent.name if path.suffix == ".ipynb" else path.name
    is_bare_name = str(path) == name and not path.exists()
    is_in_work = (course.work / name / f"{name}.ipynb").is_file() and path.resolve().is_relative_to(course.work / name)
    if is_bare_name or (is_in_work and publishing.last_released(course.exchange, name) > datetime.datetime.min):
        releasing.require_used(course, name)
        course.released(name)


def submit(course: Course, assignment: str, student: str | None = None, anyway: bool = False) -> list[str]:
    """Submit `work/<assignment>` and return any warnings.

    Raises CourseError if the work can't be autograded, unless `anyway` is set."""
    releasing.require_used(course, assignment)
    released = course.released(assignment)
    folder = course.work / assignment
    if not folder.is_dir():
        where = course.shown(folder)
        raise CourseError(
            _(
                "{path} doesn't exist. Run `faultlab fetch {name}` to get the assignment.",
                path=where,
                name=assignment,
            )
        )
    student = grading_state.id_or_username(student) if student or course.role == "solo" else course.user
    originals = submission_files.notebooks(released)
    files = _released_files.load(course.config, assignment, course.role == "student")
    findings = files.merge(folder, {o.name for o in originals}, None, links=True).warnings()
    for original in originals:
        path = submission_files.notebook_named(folder, original.stem) or folder / original.name
        found, problem = _inspect(path, original, course.released_versions(assignment, original.stem))
        findings += [*enrolled.update_warnings(course, path, original), *found]
        if problem and not anyway:
            where = course.shown(path)
            raise CourseError(_("Couldn't submit {path}. {why}", path=where, why=problem))
    if course.role == "solo":
        # nbgrader accepts submissions only after a release, and a self-study learner has no instructor to make one.
        releasing.release(course, assignment)
    else:
        _check_exchange(course, assignment)
    run_step(course, course.api.exchange.Submit, assignment, student)
    return findings


def _check_exchange(course: Course, assignment: str) -> None:
    inbound = course.exchange / "inbound"
    if not (course.exchange / "outbound" / assignment).is_dir():
        text = N_("{name} isn't released. Run `faultlab release {name}` first.")
        raise CourseError(course.self_study_hint() or _(text, name=assignment))
    if not os.access(inbound, os.W_OK | os.X_OK):
        text = N_(
            "Couldn't submit {name} because {inbound} is missing or isn't writable. Your work is still in {path}. "
            "Tell your instructor."
        )
        raise CourseError(_(text, name=assignment, inbound=inbound, path=course.shown(course.work / assignment)))


def _inspect(path: Path, original: Path, released: list[dict[str, Any]]) -> tuple[list[str], str | None]:
    """Return the sanitizer's warnings about a notebook and, if it can't be graded, the reason."""
    from autograder.submissions import preflight, sanitize

    if not path.is_file():
        others = ", ".join(p.name for p in submission_files.notebooks(path.parent))
        found = " " + _("Files found: {names}.", names=others) if others else ""
        return [], _("The file doesn't exist. Check that you haven't moved or renamed it.") + found
    trusted = trusted_in(submission_files.read_notebook(original))
    examined = preflight.inspect(path, trusted, released)
    if not examined.ungradable and sanitize.is_blank(examined, trusted):
        # "Save As" leaves the empty notebook where it was.
        for other in submission_files.notebooks(path.parent):
            tried = sanitize.examine(other.read_bytes(), trusted)
            if not tried.ungradable and not sanitize.is_blank(tried, trusted):
                text = N_(
                    "This notebook has no answers, but {other} does. Rename that file to {name} and submit again."
                )
                return [], _(text, other=other.name, name=original.name)
    name = _(
        "Your notebook {other} will be graded under the expected file name, {name}.",
        other=path.name,
        name=original.name,
    )
    return [*([name] if path.name != original.name else []), *examined.findings], examined.ungradable


def fetch_feedback(course: Course, assignment: str) -> None:
    """Copy the feedback for everything submitted from this folder to `work/`."""
    sent = next(course.cache.glob(f"*+{assignment}+*"), None)
    if sent and (course.exchange / "feedback").is_dir():
        # nbgrader needs a student ID, but fetches every page no matter which one it gets.
        run_step(course, course.api.exchange.FetchFeedback, assignment, sent.name.partition("+")[0])
    teams.fetch_feedback(course, assignment)

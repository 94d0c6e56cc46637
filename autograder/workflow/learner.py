"""The learner's steps: set up the course, fetch an assignment, find its notebook, submit it, and fetch the feedback."""

import contextlib
import datetime
import os
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from autograder import errors
from autograder.nbgrader_ext import publishing
from autograder.submissions import files, preflight, released_files, sanitize
from autograder.workflow import enrolled, grading_state, other_copies, releasing, team_feedback
from autograder.workflow.course import Course, CourseError, run_step, trusted_in
from faultlab.atomic import atomic_folder
from faultlab.i18n import N_, _
from faultlab.workspace import kept, layout


def set_up() -> tuple[Course, list[str]]:
    """Create or update the caller's course folder, and return it with any notices. Raises LayoutError.

    An enrolled student gets only the chapters, because their assignments come from the exchange."""
    course = Course(layout.find_or_choose())
    is_student = course.role == "student"
    _root, notices = layout.ready(course.root, with_exercises=not is_student)
    if is_student:
        notices += _move_earlier_term_aside(course)
    if hint := course.self_study_hint():
        notices.append(hint)
    return course, notices


def _move_earlier_term_aside(course: Course) -> Iterator[str]:
    """Move last term's work aside, so a student who repeats the course can fetch again. Yields a notice for each."""
    start = publishing.term_start(course.exchange)
    if start == datetime.datetime.min:
        return
    start_s = start.replace(tzinfo=datetime.UTC).timestamp()
    for folder in (course.work / name for name in enrolled.assignments(course)):
        # Fetching preserves modification times, so only the change time shows that a copy is new.
        if folder.is_dir() and all(path.lstat().st_ctime < start_s for path in (folder, *files.entries(folder))):
            moved = course.shown(kept.move(course.work, folder))
            yield _("Moved your work on {name} from an earlier term to {path}.", name=folder.name, path=moved)


def fetch(
    course: Course, assignment: str, language: str | None = None, start_over: bool = False
) -> tuple[Path, Path | None]:
    """Copy an assignment to `work/`. An existing copy is left alone, or moved to `work/kept/` with `start_over`.

    Returns the assignment's folder and, if a copy was moved, its new location."""
    releasing.require_used(course, assignment)
    source = course.released(assignment, language)
    target = course.work / assignment
    if target.exists() and not start_over:
        return target, None
    with atomic_folder(target) as temporary:
        shutil.copytree(source, temporary)
        # Last, so that a failure such as a full disk leaves the learner's copy where it was.
        previous = kept.move(course.work, target) if target.exists() else None
    return target, previous


def find_notebook(course: Course, path: str | None) -> Path:
    """Return the notebook at `path`, which can be a file or its folder. The default is the only one in `work/`."""
    if path is None:
        return _only_fetched_notebook(course)
    if course.role == "student":
        _require_released(course, Path(path))
    if Path(path).is_file():
        return Path(path)
    notebooks = files.notebooks(Path(path)) if Path(path).is_dir() else []
    if not notebooks:
        raise CourseError(_("No notebook found at {path}. Check the path and try again.", path=path))
    candidates = [notebook for notebook in notebooks if notebook.stem in course.assignments()] or notebooks
    if len(candidates) > 1:
        text = N_("{path} contains more than one notebook. Specify one of these: {names}.")
        raise CourseError(_(text, path=path, names=", ".join(notebook.name for notebook in notebooks)))
    return candidates[0]


def _only_fetched_notebook(course: Course) -> Path:
    copies = (files.notebook_named(course.work / name, name) for name in course.assignments())
    notebooks = [path for path in copies if path is not None]
    if not notebooks:
        text = N_(
            "No assignments found in work/. Run `faultlab fetch ASSIGNMENT` to get one, or pass the path to a notebook."
        )
        raise CourseError(_(text))
    if len(notebooks) > 1:
        text = N_("You've fetched more than one assignment. Specify one of these notebooks: {names}.")
        raise CourseError(_(text, names=", ".join(map(course.shown, notebooks))))
    return notebooks[0]


def _require_released(course: Course, path: Path) -> None:
    """If `path` names an assignment that a student can't use, say why rather than report a missing notebook."""
    name = path.absolute().parent.name if path.suffix == ".ipynb" else path.name
    is_bare_name = str(path) == name and not path.exists()
    is_in_work = (course.work / name / f"{name}.ipynb").is_file() and path.resolve().is_relative_to(course.work / name)
    if is_bare_name or (is_in_work and publishing.last_released(course.exchange, name) > datetime.datetime.min):
        releasing.require_used(course, name)
        course.released(name)


def submit(
    course: Course,
    assignment: str,
    student: str | None = None,
    anyway: bool = False,
    *,
    as_clicked: Mapping[str, str] | None = None,
) -> list[str]:
    """Submit `work/<assignment>` and return any warnings. `as_clicked` is from `notebook_texts`.

    Raises CourseError if the work can't be autograded, unless `anyway` is set."""
    releasing.require_used(course, assignment)
    released_folder = course.released(assignment)
    folder = course.work / assignment
    if not folder.is_dir():
        text = N_("{path} doesn't exist. Run `faultlab fetch {name}` to get the assignment.")
        raise CourseError(_(text, path=course.shown(folder), name=assignment))
    student = grading_state.id_or_username(student) if student or course.role == "solo" else course.user
    originals = files.notebooks(released_folder)
    supporting = released_files.load(course.config, assignment, course.role == "student")
    findings = other_copies.warnings(course, assignment, just_saved=as_clicked is not None)
    findings += supporting.merge(folder, {original.name for original in originals}, None, links=True).warnings()
    for original in originals:
        path = files.notebook_named(folder, original.stem) or folder / original.name
        warnings, problem = _inspect_notebook(path, original, course.released_versions(assignment, original.stem))
        findings += warnings
        if problem and not anyway:
            raise CourseError(_("Couldn't submit {path}. {why}", path=course.shown(path), why=problem))
    if course.role == "solo":
        # nbgrader accepts submissions only after a release, and a self-study learner has no instructor to make one.
        releasing.release(course, assignment)
    else:
        _check_exchange(course, assignment)
    step = run_step(
        course, course.api.exchange.Submit, assignment, student, notebook_texts=as_clicked or {}, can_ask=True
    )
    if not step.has_receipt:
        text = N_(
            "Your work was submitted, but the disk had no room for your receipt. To get feedback, submit again when "
            "there's room."
        )
        findings.append(_(text))
    return findings


def notebook_texts(course: Course, assignment: str) -> dict[str, str]:
    """Return the notebooks in `work/<assignment>` by file name, for a job that runs while the learner keeps typing."""
    texts = {}
    for path in files.notebooks(course.work / assignment):
        # The job reads a file like that itself, and says what's wrong with it.
        with contextlib.suppress(OSError, UnicodeDecodeError):
            if path.stat().st_size <= sanitize.BYTES_MAX:
                texts[path.name] = path.read_bytes().decode()
    return texts


def _late_warnings(course: Course, assignment: str, student: str | None) -> list[str]:
    try:
        if course.role == "student":
            warning = enrolled.late_warning(course, assignment)
        else:
            from autograder.workflow.deadlines import submission_warning

            warning = submission_warning(course, assignment, student)
    except Exception as error:
        # The work is already submitted, and a learner may have no access to the gradebook.
        errors.keep(error, course.log)
        return []
    return [warning] if warning else []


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


def _inspect_notebook(path: Path, original: Path, released: list[dict[str, Any]]) -> tuple[list[str], str | None]:
    """Return the sanitizer's warnings about a notebook and, if it can't be graded, the reason."""
    if not path.is_file():
        sibling_names = ", ".join(sibling.name for sibling in files.notebooks(path.parent))
        listing = " " + _("Files found: {names}.", names=sibling_names) if sibling_names else ""
        return [], _("The file doesn't exist. Check that you haven't moved or renamed it.") + listing
    trusted = trusted_in(files.read_notebook(original))
    examined = preflight.inspect(path, trusted, released)
    if not examined.ungradable and sanitize.is_blank(examined, trusted):
        # After "Save As", the answers are in another file, and this one is still blank.
        for sibling in files.notebooks(path.parent):
            alternative = sanitize.examine(sibling.read_bytes(), trusted)
            if not alternative.ungradable and not sanitize.is_blank(alternative, trusted):
                text = N_(
                    "This notebook has no answers, but {other} does. Rename that file to {name} and submit again."
                )
                return [], _(text, other=sibling.name, name=original.name)
    findings = list(examined.findings)
    if path.name != original.name:
        text = N_("Your notebook {other} will be graded under the expected file name, {name}.")
        findings.insert(0, _(text, other=path.name, name=original.name))
    return findings, examined.ungradable


def fetch_feedback(course: Course, assignment: str) -> None:
    sent = next(course.cache.glob(f"*+{assignment}+*"), None)
    if sent and (course.exchange / "feedback").is_dir():
        # nbgrader needs a student ID, but fetches every page no matter which one it gets.
        run_step(course, course.api.exchange.FetchFeedback, assignment, sent.name.partition("+")[0])
    team_feedback.fetch_feedback(course, assignment)

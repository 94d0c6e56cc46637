"""Starting a new term. The old one moves to `grading/terms/<name>/`, which is a course folder of its own.

Each step is safe to repeat, and `grading/.new-term.json` lists the finished ones, so an interrupted run resumes. The
gradebook is emptied in place, because a running Formgrader keeps using it.
"""

import contextlib
import json
import os
import re
import shutil
import tomllib
import uuid
from collections.abc import Callable
from itertools import count
from pathlib import Path
from typing import Any

from autograder.decoding import encoding_of
from autograder.grades import archived, syllabus
from autograder.grades.gradebook import ADDRESS
from autograder.nbgrader_ext import publishing
from autograder.submissions import versions
from autograder.workflow import grades, instructor
from autograder.workflow.course import NAME, Course, CourseError, _reading
from autograder.workflow.sources import register
from faultlab.atomic import atomic_folder, atomic_write
from faultlab.authoring.assignments import markdown_of
from faultlab.i18n import N_, _
from faultlab.workspace import builds

TERMS, JOURNAL = "terms", ".new-term.json"
# The archive gets a copy of these, and the new term keeps them.
_SOURCES = ("course.toml", "nbgrader_config.py", "exercises", "solutions", "checks", "build/source")
MATERIAL = (*_SOURCES, builds.RECORD, "grading/comments")
DEPTH_MAX = 100  # A student controls what's inside a submission, including how deeply its folders nest.
_NAME_CHARS_MAX = 100
ARCHIVE_CONFIG = """

# This is an archived term, so it must never use the current term's gradebook or exchange.
import os

archive = os.path.dirname(os.path.abspath(__file__))
load_subconfig("term_config.json", path=archive)
c.CourseDirectory.course_id = {course_id!r}
c.CourseDirectory.db_url = "sqlite:///" + os.path.join(archive, "grading", "gradebook.db")
c.Exchange.root = os.path.join(archive, "grading", "exchange")
c.Exchange.cache = os.path.join(archive, "grading", "cache")
c.Exchange.assignment_dir = os.path.join(archive, "work")
if os.path.isdir(os.path.join(archive, "private-checks")):
    c.JudgeExecute.private_dir = os.path.join(archive, "private-checks")
"""
DATE_KEY = r"""["']?(?:release|due)["']?[ \t]*="""
DATE_LINE = re.compile(rf"^[ \t]*(?:[^#=\[\n]+\.[ \t]*)?{DATE_KEY}", re.MULTILINE)  # `due =` or `quiz.release =`
# A date in an inline table, with one of the commas around it, such as `, due = 2026-03-02`.
INLINE_DATE = re.compile(rf",[ \t]*{DATE_KEY}[^,}}\n]*|(?<=\{{)(?:[ \t]*{DATE_KEY}[^,}}\n]*,?)+")


def archives(course: Course) -> dict[str, Path]:
    return {path.name: path for path in sorted((course.grading / TERMS).glob("[!.]*")) if path.is_dir()}


def require_finished(course: Course) -> None:
    if journal := _read_journal(course):
        text = N_("Starting the new term was interrupted. Run `faultlab new-term {name}` to finish.")
        raise CourseError(_(text, name=journal["name"]))


def start(course: Course, name: str) -> list[str]:
    """Archive the current term as `name` and return notes for the instructor. The caller holds the grading lock."""
    journal = _read_journal(course)
    if journal.get("name") != name:
        _require_ready(course, name)
        if course.role == "staff":
            _collect_shared(course)
        journal = {"name": name, "id": uuid.uuid4().hex, "done": {}}  # "done" maps each step to its note or None
        atomic_write(course.grading / JOURNAL, json.dumps(journal))
    archive = course.grading / TERMS / name
    # The dates go before the exchange, or a scheduled release could refill it. The gradebook goes after the
    # submissions, so that Formgrader can't grade them back into it, and the last step catches its late writes.
    steps: dict[str, Callable[[], str | None]] = {
        "material": lambda: _copy_material(course, archive),
        "dates": lambda: _remove_dates(course),
        "exchange": lambda: _move_exchange(course, archive),
        "files": lambda: _move_files(course, archive),
        "gradebook": lambda: _move_gradebook(course, archive, journal["id"]),
        "remaining files": lambda: _move_files(course, archive),
    }
    for step, run in steps.items():
        if step not in journal["done"]:
            journal["done"][step] = run()
            atomic_write(course.grading / JOURNAL, json.dumps(journal))
    (course.grading / JOURNAL).unlink()
    return [note for note in journal["done"].values() if note]


def _read_journal(course: Course) -> dict[str, Any]:
    path = course.grading / JOURNAL
    with _reading(path):
        return dict(json.loads(path.read_bytes()))
    return {}


def _require_ready(course: Course, name: str) -> None:
    """Raise CourseError, before anything has changed, if something would stop the run halfway."""
    require_finished(course)
    if not NAME.fullmatch(name) or len(name) > _NAME_CHARS_MAX:
        text = N_("Invalid term name {name!r}. Use ASCII letters, digits, and hyphens, as in 2026-fall.")
        raise CourseError(_(text, name=name[:_NAME_CHARS_MAX]))
    for path in (course.grading / TERMS / name, course.exchange / f".{TERMS}" / name):
        if os.path.lexists(path):
            raise CourseError(_("{path} already exists. Choose another name for this term.", path=course.shown(path)))
    grades.read(course)  # raises if the gradebook is unreadable
    if (path := course.root / syllabus.FILE).exists():
        course.syllabus  # noqa: B018 (reports a mistake in the file)
        _undated(path.read_bytes())


def _collect_shared(course: Course) -> None:
    """Collect from a shared exchange one last time, because the archive's copy can't prove who submitted what."""
    for assignment in course.assignments():
        if versions.in_exchange(course.exchange / "inbound", assignment):
            register(course, assignment)
            instructor.collect(course, assignment)


def _copy_material(course: Course, archive: Path) -> None:
    if archive.exists():
        return
    sources = {name: course.root / name for name in MATERIAL}
    if private := course.config.JudgeExecute.get("private_dir"):
        sources["private-checks"] = Path(private)
    # Under its own name, this file would override the archive's paths.
    sources["term_config.json"] = course.root / "nbgrader_config.json"
    # Formgrader needs the built-in assignments' sources too, and an upgrade mustn't change an archived term.
    for name in course.assignments():
        if markdown := markdown_of(course.root, name):
            sources[f"solutions/{markdown.name}"] = markdown
    with atomic_folder(archive) as folder:
        (folder / "grading" / "exchange").mkdir(parents=True)
        archived.write(folder / "grading", _final_totals(course))
        for name, source in sources.items():
            if source.is_file():
                (folder / name).parent.mkdir(exist_ok=True)
                shutil.copy2(source, folder / name)
            elif source.is_dir() and not archive.resolve().is_relative_to(source.resolve()):
                shutil.copytree(source, folder / name, ignore_dangling_symlinks=True)
        with (folder / "nbgrader_config.py").open("a", encoding="utf-8") as file:
            file.write(ARCHIVE_CONFIG.format(course_id=course.exchange.name))


def _final_totals(course: Course) -> dict[str, archived.Total]:
    return {
        student.id: archived.total(student.course.total.earned, (grade.row for grade in student.counted))
        for student in grades.for_export(course).students
        if student.is_final
    }


def _remove_dates(course: Course) -> str | None:
    path = course.root / syllabus.FILE
    if not path.exists() or (undated := _undated(path.read_bytes())) is None:
        return None
    atomic_write(path.resolve(), undated)
    return _("Commented out the release and due dates in course.toml. Enter this term's dates there.")


def _undated(data: bytes) -> bytes | None:
    """Apply `without_dates` to a file's contents and keep its encoding. Returns None if it has no dates."""
    encoding = encoding_of(data)
    text = re.sub(r"\r\n?", "\n", data.decode(encoding, "surrogateescape"))
    return None if (undated := without_dates(text)) == text else undated.encode(encoding, "surrogateescape")


def without_dates(text: str) -> str:
    """Return a `course.toml` that has no release or due dates, but the same comments and other settings."""

    def normalized(table: dict[str, Any]) -> dict[str, Any]:
        assignments = {name: values for name, values in table.pop("assignments", {}).items() if values}
        return table | {"assignments": assignments}

    expected = tomllib.loads(text)
    for table in expected.get("assignments", {}).values():
        for key in ("release", "due"):
            table.pop(key, None)
    result = INLINE_DATE.sub("", DATE_LINE.sub(r"# \g<0>", text))
    with contextlib.suppress(tomllib.TOMLDecodeError):
        if normalized(tomllib.loads(result)) == normalized(expected):  # the regexes changed only the dates
            return result
    raise CourseError(_("Can't remove the old dates from course.toml. Put each date on its own line and try again."))


def _move_exchange(course: Course, archive: Path) -> str | None:
    """Archive the exchange and leave an empty one. Returns a note if the originals had to stay behind.

    On a shared exchange, students own their submissions, so staff can hide and copy them but not delete them."""
    exchange = course.exchange
    if not exchange.is_dir():
        return None
    is_private = course.role == "solo"
    target = archive / "grading" / (f"exchange/{exchange.name}" if is_private else "shared-exchange")
    hidden = exchange / f".{TERMS}" / archive.name
    if not target.exists():
        _hide_exchange(course, hidden)
        if is_private:
            with contextlib.suppress(OSError):  # it's on another file system
                hidden.rename(target)
                hidden.parent.rmdir()
    note = N_("The archive has a copy of the exchange. The originals are in {path}, closed to students.")
    if not target.exists():
        with atomic_folder(target) as folder:
            try:
                shutil.copytree(hidden, folder, symlinks=True, ignore=_ignore_if_too_deep)
            except shutil.Error:
                note = N_("Some files in the exchange couldn't be copied to the archive. They're still in {path}.")
    _recreate_folders(exchange, template=hidden if hidden.exists() else target)
    publishing.mark_term_start(exchange)
    return _(note, path=hidden) if hidden.exists() else None


def _hide_exchange(course: Course, hidden: Path) -> None:
    """Move the exchange's contents to `hidden`, whose parent is closed to students."""
    if not hidden.parent.exists():
        hidden.parent.mkdir(0o700)
        hidden.parent.chmod(0o2770 if course.config.CourseDirectory.get("groupshared") else 0o700)
    hidden.mkdir(exist_ok=True)
    for path in course.exchange.iterdir():
        if path != hidden.parent:
            _move(path, hidden / path.name)


def _recreate_folders(exchange: Path, template: Path) -> None:
    for name in ("inbound", "outbound", "feedback"):
        if (template / name).is_dir():
            (exchange / name).mkdir(exist_ok=True)
            with contextlib.suppress(OSError, AttributeError):  # Windows has no chown
                os.chown(exchange / name, -1, (template / name).stat().st_gid)  # -1 keeps the owner
            shutil.copystat(template / name, exchange / name)


def _ignore_if_too_deep(folder: str, names: list[str]) -> list[str]:
    return names if folder.count(os.sep) > DEPTH_MAX else []


def _move_files(course: Course, archive: Path) -> None:
    kept = {TERMS, JOURNAL, ADDRESS, ".lock", "exchange", *(name.removeprefix("grading/") for name in MATERIAL)}
    live_paths = (course.exchange, course.database, course.config.JudgeExecute.get("private_dir") or course.root)
    for path in course.grading.iterdir():
        in_use = any(Path(live).resolve().is_relative_to(path.resolve()) for live in live_paths)
        if path.name not in kept and not in_use and not path.name.startswith(f"{course.database.name}-"):
            # If the gradebook is elsewhere, a leftover gradebook.db mustn't take the name that its archived copy needs.
            _move(path, archive / "grading" / (f"unused-{path.name}" if path == course.gradebook else path.name))


def _move(source: Path, target: Path) -> None:
    """Rename without overwriting, since another process may have recreated `source` after an earlier attempt."""
    candidates = (target.with_name(f"{target.name}-{number}") if number > 1 else target for number in count(1))
    source.rename(next(path for path in candidates if not os.path.lexists(path)))


def _move_gradebook(course: Course, archive: Path, run_id: str) -> None:
    from autograder.nbgrader_ext import database

    database.archive(course.config.CourseDirectory.db_url, archive / "grading" / "gradebook.db", f"archived-{run_id}")

"""Compares imported work with the submission that's in place, by the rules in `placing`."""

import enum
import shutil
import tempfile
from pathlib import Path

from autograder.lms.imports.canvas_names import earlier_names
from autograder.lms.imports.notebooks import Work
from autograder.submissions import timestamps
from autograder.submissions.files import TIMESTAMP, entries, fingerprint
from autograder.submissions.provenance import import_digest
from autograder.submissions.swapping import shelf_of


class Outcome(enum.Enum):
    NEW = enum.auto()
    REPLACED = enum.auto()
    SAME = enum.auto()
    SUPERSEDED = enum.auto()  # an old version, so it wasn't placed (rule 4)
    RESUBMITTED = enum.auto()  # the same work with a later time, so it wasn't placed (rule 2)


CHANGES_WORK = (Outcome.NEW, Outcome.REPLACED)


def outcome_of(work: Work, target: Path, scratch: Path, before: list[str], force: bool) -> Outcome:
    """`before` lists the versions that were imported to `target`."""
    if not target.exists():
        return Outcome.NEW
    current_time = timestamps.written_in(target / TIMESTAMP)
    is_same_time = work.time in ("", current_time)
    if is_same_time and digest_of(target) == import_digest(work.files):
        return Outcome.SAME
    if force:
        return Outcome.REPLACED
    is_later = is_earlier = False
    if current_time and not is_same_time:
        is_later = timestamps.time_in(work.time) > timestamps.time_in(current_time)
        is_earlier = not is_later
    if is_same_work(work, target, scratch):
        if is_same_time or is_later:
            return Outcome.RESUBMITTED if is_later else Outcome.SAME
        return Outcome.SUPERSEDED if version_of(work) in before else Outcome.REPLACED
    return Outcome.SUPERSEDED if is_earlier or _was_replaced(work, target, before) else Outcome.REPLACED


def _was_replaced(work: Work, target: Path, before: list[str]) -> bool:
    """Whether this work was imported before, with or without its time."""
    digest = import_digest(work.files)
    times = {version.partition(" ")[2] for version in before if version.startswith(digest)}
    if work.time in times or times == {""} or (times and not work.time):
        return True
    return any(_was_imported_as(work, old, before) for old in shelf_of(target).glob(f"{target.name}-*"))


def is_same_work(work: Work, folder: Path, scratch: Path) -> bool:
    """Whether the two differ only in their notebooks' outputs, if at all."""
    if not folder.is_dir():
        return False
    return digest_of(folder) == import_digest(work.files) or fingerprint_of(work, scratch) == fingerprint(folder)


def digest_of(folder: Path) -> str:
    return import_digest(_files(folder))


def fingerprint_of(work: Work, scratch: Path) -> str:
    staged = build_folder(work, scratch)
    try:
        return fingerprint(staged)
    finally:
        shutil.rmtree(staged)


def version_of(work: Work) -> str:
    """Return "<digest> <time>", or just the digest if there's no time. It identifies the work in the import records."""
    return f"{import_digest(work.files)} {work.time}".strip()


def _was_imported_as(work: Work, shelved: Path, before: list[str]) -> bool:
    """Whether the replaced folder `shelved` came from this same upload, recorded under a different digest.

    Existing records may cover a virtual environment that's now skipped, or lack a name that Canvas had changed."""
    if timestamps.written_in(shelved / TIMESTAMP) != work.time:
        return False
    files = _files(shelved)
    restored = {earlier for name in files for earlier in earlier_names(name)} - files.keys()
    if import_digest(files) != import_digest({name: path for name, path in work.files.items() if name not in restored}):
        return False
    all_files = {path.relative_to(shelved).as_posix(): path for path in shelved.rglob("[!.]*") if path.is_file()}
    all_files.pop(TIMESTAMP, None)
    return version_of(Work(work.assignment, all_files, work.time)) in before


def _files(folder: Path) -> dict[str, Path]:
    return {path.relative_to(folder).as_posix(): path for path in entries(folder) if path.is_file()}


def build_folder(work: Work, scratch: Path) -> Path:
    # One level down, because only the owner can read the folder that mkdtemp creates.
    folder = Path(tempfile.mkdtemp(dir=scratch), work.assignment)
    for name, path in work.files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, folder / name)
    if work.time:
        (folder / TIMESTAMP).write_text(work.time, encoding="utf-8")
    return folder

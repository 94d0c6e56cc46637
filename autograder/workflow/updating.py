"""Brings a learner's folder in `work/` up to date with the release. `faultlab.workspace.migration` does the notebooks.

The folder changes in place, because a kernel may be running in it. A copy of the whole folder is made first.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import cast

from autograder.submissions import files, released_files
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_folder, atomic_write
from faultlab.authoring import supporting
from faultlab.i18n import N_, _
from faultlab.workspace import builds, kept, migration


def update(course: Course, assignment: str, language: str | None = None, with_files: bool = False) -> list[str]:
    """Migrate the notebooks that are outdated, or that aren't in `language`, and return what to tell the learner.

    A supporting file that differs from the release may be the learner's work, so only `with_files` replaces it."""
    folder = course.work / assignment
    with builds.lock(course.work):  # a lock file in `folder` would be submitted
        if with_files:
            _require_readable(course, assignment)
        migrations = dict(_migrations(course, assignment, language))
        if not migrations and not with_files:
            return []
        language = language or language_of(course, assignment)
        new_files = dict(_new_files(course, assignment, language, with_files))
        if not migrations and not new_files:
            return []
        backup = kept.new_path(course.work, assignment)
        with atomic_folder(backup) as temporary:
            shutil.copytree(folder, temporary, symlinks=True)
        replaced = [path.relative_to(folder).as_posix() for path in new_files if path.exists()]
        for path, data in new_files.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            atomic_write(path, data)
        notes = []
        # Last, so that the next attempt finishes an interrupted update.
        for path, result in migrations.items():
            previous = (backup / path.name).relative_to(course.root).as_posix()
            atomic_write(path.resolve(), result.saved(path.name, previous))
            notes.append(result.describe(path.name, course.shown(backup / path.name)))
    if replaced:
        text = N_("Replaced {names} with the released version. Your previous files are in {path}.")
        notes.append(_(text, names=released_files.listed(replaced), path=course.shown(backup)))
    if added := [name for path in new_files if (name := path.relative_to(folder).as_posix()) not in replaced]:
        notes.append(_("Added {names}.", names=released_files.listed(added)))
    return notes


def _require_readable(course: Course, assignment: str) -> None:
    for name in course.expected(assignment):
        path = files.notebook_named(course.work / assignment, name)
        if path and not migration.read(path.read_bytes()):
            text = N_("{path} is corrupted, so it can't be updated. To keep it and get a blank copy, use --start-over.")
            raise CourseError(_(text, path=course.shown(path)))


def _copies(course: Course, assignment: str) -> Iterator[tuple[str, Path, migration.Notebook]]:
    """Yield the released name, the path, and the content of each of the learner's notebooks that can be read."""
    for name in course.expected(assignment):
        path = files.notebook_named(course.work / assignment, name)
        if path and (copy := migration.read(path.read_bytes())):
            yield name, path, copy


def language_of(course: Course, assignment: str) -> str | None:
    return next((migration.language_of(copy) for _name, _path, copy in _copies(course, assignment)), None)


def _migrations(course: Course, assignment: str, language: str | None) -> Iterator[tuple[Path, migration.Migration]]:
    for name, path, copy in _copies(course, assignment):
        versions = cast(list[migration.Notebook], course.released_versions(assignment, name))
        if result := migration.update(copy, versions, language):
            yield path, result


def _new_files(course: Course, assignment: str, language: str | None, replaces: bool) -> Iterator[tuple[Path, bytes]]:
    """Yield the released files to write. The instructor's checks go with the notebook, and a starter is an answer."""
    from faultlab.checks.judging.custom import BESIDE_NOTEBOOK  # slow to import

    source, folder = course.released(assignment, language), course.work / assignment
    starters = released_files.load(course.config, assignment, course.role == "student").starters
    for original in supporting.files_in(source):
        name = original.relative_to(source)
        is_notebook = original in files.notebooks(source)
        target = (is_notebook and files.notebook_named(folder, original.stem)) or folder / name
        is_replaceable = name.parts[0] == BESIDE_NOTEBOOK or (replaces and name.as_posix() not in starters)
        if not target.exists() or (is_replaceable and not is_notebook and target.read_bytes() != original.read_bytes()):
            yield target, original.read_bytes()

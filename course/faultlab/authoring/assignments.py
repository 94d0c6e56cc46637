"""Builds one assignment from the instructor's latest material, without losing any of it.

1. An edited notebook in `build/source` wins over `solutions/NAME.md`, which wins over the built-in Markdown.
2. One gradebook serves both languages. If an edit changes what's graded, the other language gets the edited notebook.
3. The build never overwrites an edited notebook. If something that it replaces may have had edits, it makes a backup.
"""

import datetime
import hashlib
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from faultlab.atomic import atomic_write
from faultlab.authoring import copies as authoring_copies
from faultlab.authoring import edits, notebooks, supporting
from faultlab.authoring.edits import Version, source_folder
from faultlab.authoring.markdown import ASSIGNMENTS, LANGUAGES, BuildError, nbgrader_problems, read_source, relative
from faultlab.i18n import N_, _
from faultlab.workspace import builds, layout, material

SOURCES = "build/source"


@dataclass
class Plan:
    """What a build will write. Paths are relative to the course folder."""

    name: str
    entry: builds.Entry
    files: dict[str, bytes] = field(default_factory=dict)
    digests: dict[str, str] = field(default_factory=dict)  # the digest of each folder of notebooks in `files`
    edited: dict[str, str] = field(default_factory=dict)  # the text of each edited notebook
    notes: list[str] = field(default_factory=list)
    _data: dict[str, bytes] = field(default_factory=dict, init=False)  # the students' data files, also in `files`


def names(root: Path) -> list[str]:
    """Return the assignments that have a source in the course folder, or had one at the last build."""
    with_markdown = {path.stem for path in (root / ASSIGNMENTS).glob("[!.]*.md") if path.stem.lower() != "readme"}
    with_notebooks = {path.parent.name for path in (root / SOURCES).glob("*/[!.]*/[!.]*.ipynb")}
    return sorted(with_markdown | with_notebooks | builds.customized(root))


def markdown_of(root: Path, name: str) -> Path | None:
    """Return an assignment's Markdown source: the course folder's own, or else the installed one."""
    own = root / ASSIGNMENTS / f"{name}.md"
    installed = [material.assignment_source(name)] if (root / layout.RECORD).is_file() else []
    return next((path for path in (own, *installed) if path.is_file()), None)


def instructor_version(root: Path, name: str, language: str) -> Version:
    """Return the current instructor's notebooks, which are empty if no solutions are installed."""
    generated = _generate(markdown_of(root, name))
    edited = edits.find(root, name, _entry(root, name), generated)
    return _choose(name, generated, edited).get(language, {})


def _entry(root: Path, name: str) -> builds.Entry:
    return builds.read(root).get(name, builds.Entry())


def _generate(markdown: Path | None) -> dict[str, Version]:
    if markdown is None:
        return {}
    source = read_source(markdown, markdown.parents[1])
    return {language: {f"{source.name}.ipynb": notebooks.with_summary(source, language)} for language in LANGUAGES}


def _choose(name: str, generated: dict[str, Version], edited: dict[str, Version]) -> dict[str, Version]:
    """Return the version to use for each language (rules 1 and 2)."""
    if not edited:
        return generated
    for language, version in edited.items():
        for file, notebook in version.items():
            for number, cell in enumerate(notebook.cells, start=1):
                if edits.role_of(cell) and (problems := nbgrader_problems(cell, allows_asserts=True)):
                    raise BuildError(f"{source_folder(name, language)}/{file}: cell {number}: {problems[0]}")
    refreshed = {
        language: {file: notebooks.with_current_summary(notebook, name) for file, notebook in version.items()}
        for language, version in edited.items()
    }
    edit = next(iter(refreshed.values()))  # either one, because both have to be graded the same way
    if any(_graded(version) != _graded(edit) for version in refreshed.values()):
        text = N_("{one} and {other} were both edited, and their graded cells differ. Make them match, or remove one.")
        raise BuildError(_(text, one=source_folder(name, LANGUAGES[0]), other=source_folder(name, LANGUAGES[1])))
    graded_alike = {language: version for language, version in generated.items() if _graded(version) == _graded(edit)}
    # A language gets its own edit, or else its generated version if that's graded the same, or else the other's edit.
    return dict.fromkeys(LANGUAGES, edit) | graded_alike | refreshed


def _graded(version: Version) -> list[Any]:
    """Return what determines a grade. That excludes starter code and task order, which vary by language and release."""
    return sorted(
        (file, cell.cell_type, edits.role_of(cell), "" if cell.metadata.nbgrader.get("solution") else cell.source)
        for file, notebook in version.items()
        for cell in filter(edits.role_of, notebook.cells)
    )


def plan(root: Path, name: str, config: Any) -> Plan:
    """Work out an assignment's files without writing any. Raises BuildError if its source is invalid."""
    markdown = markdown_of(root, name)
    entry = _entry(root, name)
    generated = _generate(markdown)
    edited = edits.find(root, name, entry, generated)
    chosen = _choose(name, generated, edited)
    is_own = markdown is not None and markdown.parent == root / ASSIGNMENTS
    result = Plan(name, replace(entry, is_custom=bool(edited) or is_own))
    edited_paths = [f"{source_folder(name, language)}/{file}" for language in edited for file in edited[language]]
    result.edited = {path: (root / path).read_text(encoding="utf-8") for path in edited_paths}
    # A built-in assignment ships with its release, so build one only if it's customized, or was at the last build.
    builds_release = bool(chosen) and (result.entry.is_custom or entry.is_custom)
    data_files = supporting.data_files(root, name, [*edited, *LANGUAGES], config.CourseDirectory.get("ignore", ()))
    copies = {f"exercises/{language}/{name}/{file}": data_files[file] for language in LANGUAGES for file in data_files}
    result._data = {path: copies[path] for path in copies if builds_release or path in (entry._copied or ())}
    result.files |= result._data
    if not chosen:
        return result
    checks, result.notes = supporting.checks_for(root, name, chosen[LANGUAGES[0]])
    if builds_release:
        label = relative(markdown, root) if markdown and not edited else source_folder(name, next(iter(edited)))
        for language, version in notebooks.release_all(chosen, config, label).items():
            _add_folder(result, f"exercises/{language}/{name}", version, checks)
    for language, version in chosen.items():
        if language in edited:
            result.files |= {f"{source_folder(name, language)}/{file}": code for file, code in checks.items()}
        else:
            _add_folder(result, source_folder(name, language), version, checks)
    if markdown is not None:
        result.notes += _notes_on_edits(result, relative(markdown, root), generated, edited, chosen)
        _compare_with_upstream(root, result, markdown)
    return result


def _add_folder(plan: Plan, folder: str, version: Version, files: dict[str, bytes]) -> None:
    plan.digests[folder] = edits.digest(version)
    texts = {file: notebooks.as_text(notebook).encode() for file, notebook in version.items()}
    plan.files |= {f"{folder}/{file}": data for file, data in (files | texts).items()}


def _notes_on_edits(
    plan: Plan, markdown: str, generated: dict[str, Version], edited: dict[str, Version], chosen: dict[str, Version]
) -> Iterator[str]:
    for language in edited:
        folder = source_folder(plan.name, language)
        if plan.entry.written.get(folder) == edits.digest(generated[language]):
            yield _("Using your edited notebook in {folder}.", folder=folder)
        else:
            text = N_(
                "Using your edited notebook in {folder}, which may lack the latest changes in {markdown}. To use that "
                "file instead, move the notebook out of its folder."
            )
            yield _(text, folder=folder, markdown=markdown)
    for language in LANGUAGES:
        if not edited or language in edited:
            continue
        if chosen[language] is generated[language]:
            text = N_("The {language} version of {name} doesn't have your edits, but it's graded the same way.")
        else:
            text = N_("Your edits change how {name} is graded, so your notebook replaces the {language} version too.")
        yield _(text, name=plan.name, language=language)


def _compare_with_upstream(root: Path, plan: Plan, markdown: Path) -> None:
    """Say once that an update changed a built-in source that the instructor has a copy of."""
    installed = material.assignment_source(plan.name)
    has_copy = markdown != installed and (root / layout.RECORD).is_file() and installed.is_file()
    upstream = authoring_copies.file_digest(installed) if has_copy else ""
    if upstream and plan.entry.upstream not in ("", upstream):
        text = N_("An update changed the built-in {name}, but your copy in {own} is still used. The new one is {new}.")
        plan.notes.append(_(text, name=plan.name, own=relative(markdown, root), new=installed))
    plan.entry.upstream = upstream


def apply(root: Path, made: Plan, with_solutions: bool, reset: bool = False) -> list[str]:
    """Write the files in the plan `made`, and return notes for the user. Call this while holding `builds.lock`.

    Without `with_solutions`, this updates the instructor's notebooks that exist, but doesn't create any. Without
    `reset`, a release that was changed by hand stays until its source changes, unless that's an edited notebook."""
    notes = list(made.notes)
    written = dict(made.entry.written)
    now = datetime.datetime.now()
    for path, text in made.entry.edits.items():
        if path not in made.edited:
            backup = _backup_path(root, path, now)
            atomic_write(backup, text)
            note = N_("{path} no longer has your edits. They're saved in {copy}.")
            notes.append(_(note, path=path, copy=relative(backup, root)))
    skipped = []
    was_saved_alone = edits.was_saved_alone(root, made.name)
    for folder, digest in made.digests.items():
        on_disk = edits.read(root, folder)
        if folder.startswith(SOURCES):
            should_skip = not on_disk and not with_solutions
        else:
            is_changed = bool(on_disk) and written.get(folder) == digest and edits.digest(on_disk) != digest
            should_skip = is_changed and not reset and not made.edited
        if should_skip:
            skipped.append(f"{folder}/")
            continue
        if edits.digest(on_disk) not in (digest, written.get(folder)):
            notes += _back_up(root, made, folder, on_disk, was_saved_alone)
        for file in on_disk:
            if f"{folder}/{file}" not in made.files:
                (root / folder / file).unlink()
        written[folder] = digest
    supporting.remove_old_checks(root, made.digests, made.files)
    copied, notes_on_data = authoring_copies.update(
        root, made._data, made.entry._copied, partial(_backup_path, root, now=now)
    )
    for path, data in made.files.items():
        if not path.startswith(tuple(skipped)) and not is_current(root / path, data):
            authoring_copies.write(root / path, data)
    entry = replace(made.entry, written=written, edits=made.edited, fingerprint=fingerprint(root, made.name))
    builds.write(root, made.name, replace(entry, _copied=copied))
    return notes + notes_on_data


def _back_up(root: Path, plan: Plan, folder: str, on_disk: Version, was_saved_alone: bool) -> Iterator[str]:
    """Save the notebooks in a folder that we're about to overwrite, but have no record of writing."""
    if folder.startswith(SOURCES):
        if on_disk and not was_saved_alone:
            # Almost certainly an earlier release's output. It has the answers, so keep it out of a learner's work/.
            shutil.copytree(root / folder, root / folder.replace(SOURCES, "build/earlier"), dirs_exist_ok=True)
            return
    elif plan.edited or _is_committed(root, folder):
        return  # Formgrader generated them from the edited notebook, or Git has them
    elif edits.digest(on_disk) == edits.digest(edits.read(material.ROOT, folder)):
        return  # they're the ones that ship with the course
    for path in (f"{folder}/{file}" for file in on_disk):
        backup = shutil.copy2(root / path, _backup_path(root, path, datetime.datetime.now()))
        yield _(authoring_copies.REBUILT, path=path, copy=relative(Path(backup), root))


def _is_committed(root: Path, path: str) -> bool:
    if not (root / ".git").exists() or not shutil.which("git"):
        return False
    status = subprocess.run(["git", "status", "--porcelain", "--", path], cwd=root, capture_output=True, check=False)
    return status.returncode == 0 and not status.stdout


def _backup_path(root: Path, path: str, now: datetime.datetime) -> Path:
    backup = root / "work" / "kept" / f"build-{now:%Y-%m-%d-%H%M%S}" / path
    backup.parent.mkdir(parents=True, exist_ok=True)
    return backup


def restore_edits(root: Path) -> None:
    """Restore edited notebooks and data if all of `build/source` is gone. Deleting just one file discards it."""
    if not (root / SOURCES).exists():
        for entry in builds.read(root).values():
            authoring_copies.restore_sources(root, entry._copied or {})
            for path, text in entry.edits.items():
                authoring_copies.write(root / path, text)


def is_current(path: Path, data: bytes) -> bool:
    return path.is_file() and path.read_bytes() == data


def fingerprint(root: Path, name: str) -> str:
    """Return a digest of an assignment's sources and built files, the course's checks, and `nbgrader_config.py`."""
    folders = [root / place / language / name for place in (SOURCES, "exercises") for language in LANGUAGES]
    paths = [root / ASSIGNMENTS / f"{name}.md", material.assignment_source(name), root / "nbgrader_config.py"]
    paths += [*(root / "checks").glob("*.py"), *(path for folder in folders for path in supporting.files_in(folder))]
    parts = sorted(f"{relative(path, root)} {authoring_copies.file_digest(path)}" for path in paths if path.is_file())
    return hashlib.sha256("\n".join(parts).encode(errors="replace")).hexdigest()

"""Keeps the data files in `exercises/` in sync with those in `build/source/`.

The build records a digest of each copy it makes. Any other file there is the instructor's own.
"""

import hashlib
import shutil
from collections.abc import Callable
from pathlib import Path

from faultlab.atomic import atomic_write
from faultlab.authoring.edits import source_folder
from faultlab.authoring.markdown import LANGUAGES, relative
from faultlab.formatting import first_few
from faultlab.i18n import N_, _

REBUILT = N_("Rebuilt {path}, which may have had edits. The previous version is saved as {copy}.")


def update(
    root: Path, files: dict[str, bytes], recorded: dict[str, str] | None, backup_of: Callable[[str], Path]
) -> tuple[dict[str, str], list[str]]:
    """Write `files` and remove the copies that aren't among them. Returns the new record (digests by path), and notes.

    `backup_of` gives the path for a file's backup. If there's no record, a file that matches its source is a copy."""
    digests = {path: hashlib.sha256(data).hexdigest() for path, data in files.items()}
    previous = digests if recorded is None else recorded
    # Remove first, because a new name may differ only in case, or a folder may replace a file.
    withdrawn = {path: digest for path, digest in previous.items() if path not in files}
    notes = _remove(root, withdrawn, set(digests.values()), backup_of)
    record = {}
    for path, data in files.items():
        on_disk = file_digest(root / path)
        if on_disk != digests[path]:
            if on_disk and on_disk != previous.get(path):
                backup = Path(shutil.move(root / path, backup_of(path)))
                notes.append(_(REBUILT, path=path, copy=relative(backup, root)))
            write(root / path, data)
        if on_disk != digests[path] or path in previous:
            record[path] = digests[path]
    return record, notes


def _remove(root: Path, copies: dict[str, str], in_use: set[str], backup_of: Callable[[str], Path]) -> list[str]:
    """Remove the unmodified `copies`. Back up one language's copy of each, unless its digest is still `in_use`."""
    backups: dict[str, Path] = {}
    for path, digest in copies.items():
        if file_digest(root / path) != digest:
            continue
        name = path.split("/", 3)[-1]  # without exercises/LANGUAGE/ASSIGNMENT/
        if digest in in_use or name in backups:
            (root / path).unlink()
        else:
            backups[name] = Path(shutil.move(root / path, backup_of(path)))
        for folder in (root / path).parents[: name.count("/")]:  # the folders below the assignment's
            if not any(folder.iterdir()):
                folder.rmdir()
    if not backups:
        return []
    first_name, backup = next(iter(backups.items()))
    text = N_("Moved files that are no longer in build/source/ from exercises/ to {folder}: {names}")
    backup_folder = relative(backup.parents[first_name.count("/")], root)
    return [_(text, folder=backup_folder, names=first_few(backups, 5))]


def restore_sources(root: Path, recorded: dict[str, str]) -> None:
    """Put the data files back after all of `build/` was deleted, which doesn't mean that they should be withdrawn."""
    for path in recorded:
        _exercises, _language, assignment, name = path.split("/", 3)
        source = root / source_folder(assignment, LANGUAGES[0]) / name
        if (root / path).is_file() and not source.exists():
            write(source, (root / path).read_bytes())


def write(path: Path, data: bytes | str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    atomic_write(path, data)


def file_digest(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""

"""The files in a submission: which notebook is graded, and which supporting files go into the sandbox with it.

1. We grade the notebook with the assignment's name or, failing that, the only notebook. Hidden files are ignored,
   because macOS adds a `._name.ipynb` for each file that it archives.
2. Supporting files (the learner's modules, data, and other notebooks) are included up to `BYTES_MAX` and `FILES_MAX`.
   Modules come before data, shallower files before deeper ones, and small files before large ones. Bulk folders come
   last, and virtual environments are skipped. The learner is told what didn't fit.
3. Changes are detected by content, not by timestamp, because a corrected file may be older than its grade.
4. Submitted files are never deleted.
"""

import fnmatch
import hashlib
import json
import os
import shutil
import sys
import unicodedata
from collections import Counter, deque
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from importlib.machinery import PathFinder
from pathlib import Path
from typing import Any

from autograder.submissions import sanitize
from faultlab.atomic import atomic_write
from faultlab.formatting import first_few
from faultlab.i18n import N_, _, ngettext

# Enough for modules, tables, and a small data set. The sandbox has room for four times as much.
BYTES_MAX = 16_000_000
FILES_MAX = 500
# A folder with more files than this is probably a data set or a vendored library.
BULK_FILES = 100
# Bounds the search, because a notebook may be in a downloads folder and symlinks may form a cycle.
ENTRIES_MAX = 5_000
# Files added by the build, the exchange, the grader, and Python. The secret is nbgrader's key to the feedback.
TIMESTAMP, SECRET = "timestamp.txt", "submission_secret.txt"
NOT_HANDED_IN = frozenset({TIMESTAMP, SECRET, "verdicts.json", "feedback", "__pycache__", "course_checks"})
# Installed packages are never the learner's work, and there can be enough of them to crowd it out.
PACKAGE_FOLDERS = frozenset({"site-packages", "dist-packages", "node_modules", "__pypackages__"})
ENVIRONMENT_MARKERS = frozenset({"pyvenv.cfg", "conda-meta"})
COPIES = ".copies.json"  # lists the notebooks that `settle_names` copied, with their digests
INCOMING = ".incoming"  # the suffix of a hidden folder next to the submission that it's about to replace


def is_notebook(path: Path) -> bool:
    return path.suffix.lower() == ".ipynb" and not path.name.startswith(".") and path.is_file()


def notebooks(folder: Path, without: Collection[str] = ()) -> list[Path]:
    names = [name for name in _names_in(folder) if name.lower().endswith(".ipynb") and name not in without]
    return sorted(filter(is_notebook, (folder / name for name in names)))


def _names_in(folder: Path | str) -> list[str]:
    try:
        return os.listdir(folder)
    except OSError:
        return []


def notebook_named(folder: Path, name: str) -> Path | None:
    """Return the notebook to grade as `name` (rule 1), or None if there's none."""
    path = folder / f"{name}.ipynb"
    if path.is_file():
        return path
    candidates = notebooks(folder)
    return candidates[0] if len(candidates) == 1 else None


def readable(path: Path | str) -> str:
    """Return a path as text that's safe to encode. Archives from Windows may have names that aren't valid UTF-8."""
    return os.fsencode(path).decode("utf-8", "replace")


def students(place: Path, assignment: str) -> list[str]:
    """Return the IDs of the students who have a folder `<place>/<student>/<assignment>`, which may have a `*`."""
    names = sorted(name for name in _names_in(place) if not name.startswith((".", "__MACOSX")))

    def has_folder(parent: str) -> bool:
        candidates = fnmatch.filter(_names_in(parent), assignment) if "*" in assignment else [assignment]
        return any(os.path.isdir(f"{parent}/{candidate}") for candidate in candidates)

    return [name for name in names if has_folder(f"{place}/{name}")]


def finish_swaps(submitted: Path) -> None:
    """Recover from a crash in `swapping.swap`: discard the new folder if the old one is still there, or else use it."""
    for incoming in submitted.glob(f"*/.*{INCOMING}"):
        target = incoming.with_name(incoming.name[1:].removesuffix(INCOMING))
        if target.exists():
            shutil.rmtree(incoming)
        else:
            incoming.rename(target)


def misplaced(place: Path, assignments: Collection[str]) -> list[str]:
    """Return the notebooks, and folders of notebooks, in `place` that aren't under a `<student>/<assignment>`."""
    paths = notebooks(place)
    for student in _readable_folders(place):
        paths += notebooks(student)
        paths += [path for path in _readable_folders(student, without=assignments) if notebooks(path)]
    return sorted(readable(path.relative_to(place)) for path in paths)


def _readable_folders(parent: Path, without: Collection[str] = ()) -> list[Path]:
    names = [name for name in _names_in(parent) if name not in without and not name.startswith((".", "__MACOSX"))]
    return [path for name in names if (path := parent / name).is_dir() and os.access(path, os.R_OK | os.X_OK)]


@dataclass(frozen=True)
class Beside:
    """A notebook's supporting files, by relative path. `left` has the paths of those that were left out."""

    files: dict[str, bytes] = field(default_factory=dict)
    left: list[str] = field(default_factory=list)

    def digests(self) -> dict[str, str]:
        return {name: digest(data) for name, data in self.files.items()}

    def findings(self) -> list[str]:
        if not self.left:
            return self.shadowed()
        ignored = ngettext(
            "The grader ignores these files: {names}. You can include up to {n} supporting file ({mb} MB in "
            "total). Each must be a regular, readable file.",
            "The grader ignores these files: {names}. You can include up to {n} supporting files ({mb} MB "
            "in total). Each must be a regular, readable file.",
            FILES_MAX,
            names=first_few(self.left, 5),
            mb=BYTES_MAX // 1_000_000,
        )
        return [*self.shadowed(), ignored]

    def shadowed(self) -> list[str]:
        """Return a warning for each module that can't be imported because a library has the same name."""
        text = N_(
            "{name} has the same name as an installed library, so the grader will import the library instead. "
            "Rename your file."
        )
        warnings = []
        for name in sorted(name for name in self.files if name.endswith(".py")):
            module = name.removesuffix("/__init__.py").removesuffix(".py")
            if "/" not in module and _is_library(module):
                warnings.append(_(text, name=name))
        return warnings


def _is_library(name: str) -> bool:
    libraries = [path for path in sys.path if Path(path).name in ("site-packages", "dist-packages")]
    return name in sys.stdlib_module_names or PathFinder.find_spec(name, libraries) is not None


def beside(folder: Path, without: Collection[str] = (), links: bool = False) -> Beside:
    """Read the supporting files in `folder` (rule 2), except for the relative paths in `without`.

    `links` follows symlinks. Use it only in the learner's own folder, because a link can point anywhere."""
    skipped = {os.path.normpath(f"{folder}/{name}") for name in without}
    paths = [path for path in entries(folder, links) if os.path.normpath(path) not in skipped]
    result = Beside()
    bytes_left = BYTES_MAX
    # An import keeps a file that Canvas renamed under both names, so a large file's second copy is free.
    unpaired: dict[int, bytes] = {}  # by size, the large files that have been counted and have no second copy yet
    for path in _by_priority(folder, paths):
        name = path.relative_to(folder).as_posix()
        is_file = path.is_file() and (links or not path.is_symlink())
        may_fit = is_file and (path.stat().st_size <= bytes_left or path.stat().st_size in unpaired)
        if not may_fit or readable(name) != name or len(result.files) >= FILES_MAX:
            result.left.append(readable(name))
            continue
        try:
            data = path.read_bytes()
        except OSError:
            result.left.append(name)
            continue
        is_second_copy = unpaired.pop(len(data), None) == data
        if not is_second_copy:
            if len(data) > bytes_left:
                result.left.append(name)
                continue
            bytes_left -= len(data)
            if len(data) > BYTES_MAX // 100:  # a small file always counts
                unpaired[len(data)] = data
        # macOS may store a name in decomposed form, but opens the file by either form, so provide both.
        result.files[name] = result.files[unicodedata.normalize("NFC", name)] = data
    return result


def _by_priority(folder: Path, paths: list[Path]) -> list[Path]:
    def group(path: Path) -> tuple[tuple[str, ...], bool]:
        """Return (top-level folder if any, is a module). Each such group is compared with `BULK_FILES` separately."""
        return path.relative_to(folder).parent.parts[:1], path.suffix == ".py"

    def priority(path: Path) -> tuple[bool, bool, int, int, str]:
        is_bulk = group_sizes[group(path)] > BULK_FILES
        return is_bulk, path.suffix != ".py", len(path.parts), path.lstat().st_size, str(path)

    group_sizes = Counter(map(group, paths))
    return sorted(paths, key=priority)


def is_environment(name: str, children: Collection[str]) -> bool:
    return name in PACKAGE_FOLDERS or any(marker in children for marker in ENVIRONMENT_MARKERS)


def entries(folder: Path, links: bool = False) -> Iterator[Path]:
    """Yield the submitted files, breadth first. At `ENTRIES_MAX`, stop and yield the unfinished folder instead."""
    entry_count = 0
    queue = deque([folder])
    while queue:
        parent = queue.popleft()
        try:
            with os.scandir(parent) as listing:
                found = [entry for entry in listing if entry.name[0] != "." and entry.name not in NOT_HANDED_IN]
        except OSError:
            continue
        if parent is not folder and is_environment(parent.name, [entry.name for entry in found]):
            continue
        # Code goes first, in case the limit falls inside this folder.
        for entry in sorted(found, key=lambda entry: (not entry.name.endswith((".py", ".ipynb")), entry.name)):
            entry_count += 1
            if entry_count > ENTRIES_MAX:
                yield parent
                return
            if entry.name.endswith(".pyc"):
                continue
            if os.path.isdir(entry) if links else entry.is_dir(follow_symlinks=False):
                queue.append(parent / entry.name)
            # Some editors lock a file with a dangling symlink. Reading a named pipe would block forever.
            elif entry.is_symlink() or entry.is_file():
                yield parent / entry.name


def fingerprint(folder: Path) -> str:
    """Return a digest of the work in a folder, ignoring notebook outputs and the files that `settle_names` adds."""
    generated = copies(folder)
    digests = {}
    for path in entries(folder):
        if path.is_symlink() or not path.is_file() or (is_notebook(path) and is_gap(path)):
            continue
        data = path.read_bytes()
        if generated.get(path.name) != digest(data):
            content = sanitize.inputs(data) if is_notebook(path) else data
            digests[readable(path.relative_to(folder))] = digest(content)
    return digest(json.dumps(digests, sort_keys=True).encode())


def read_notebook(path: Path) -> dict[str, Any]:
    """Parse a notebook that we wrote. For a learner's notebook, use `sanitize.read`."""
    return json.loads(path.read_text(encoding="utf-8"))


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def file_digest(path: Path) -> str:
    """Like `digest`, without holding the file in memory."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def settle_names(folder: Path, expected: list[str]) -> None:
    """Make sure that a submission has a file for every expected notebook, without deleting any work.

    If its only notebook has the wrong name, copy it. Otherwise, write a placeholder that lists what was submitted
    instead. Copies and placeholders are rewritten on each call, in case the submission has changed."""
    names = [f"{name}.ipynb" for name in expected]
    unexpected = notebooks(folder, without=names)
    known_copies = copies(folder) if unexpected else {}
    misnamed = unexpected[0] if len(expected) == 1 and len(unexpected) == 1 else None
    for path in (folder / name for name in names):
        if path.is_dir():
            path.rename(path.with_suffix(".folder"))
        if path.exists() and not is_gap(path):
            if not unexpected:
                continue
            checksum = file_digest(path)
            # Earlier releases didn't list their copies, so compare the contents too.
            is_copy = known_copies.get(path.name) == checksum or (misnamed and file_digest(misnamed) == checksum)
            if not is_copy:
                continue
        if misnamed:
            atomic_write(path, misnamed.read_bytes())
            known_copies[path.name] = file_digest(path)
            atomic_write(folder / COPIES, json.dumps(known_copies))
        else:
            submitted = unexpected or [entry for entry in entries(folder) if entry != path]
            listing = [readable(entry.relative_to(folder)) for entry in submitted]
            atomic_write(path, json.dumps({sanitize.MISSING: listing}))


def copies(folder: Path) -> dict[str, str]:
    """Return the digests of the notebooks that `settle_names` copied, by name."""
    return _read_json_object(folder / COPIES)


def _read_json_object(path: Path) -> dict[str, Any]:
    """Return the object in a JSON file, or {} if the file is missing or invalid."""
    try:
        content = json.loads(path.read_bytes().decode())
    except OSError, ValueError:
        return {}
    return content if isinstance(content, dict) else {}


def _write_json_object(path: Path, content: dict[str, Any]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    atomic_write(path, json.dumps(content) + "\n")


def is_gap(path: Path) -> bool:
    """Return whether a file is the placeholder that `settle_names` writes for a missing notebook."""
    if path.stat().st_size > 10_000:  # don't parse a real notebook
        return False
    try:
        return sanitize.MISSING.encode() in path.read_bytes() and sanitize.MISSING in _read_json_object(path)
    except OSError, RecursionError:
        return False

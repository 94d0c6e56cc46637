"""The data files and modules that were released with an assignment, which every submission gets in its sandbox.

1. They come from the students' version, never from `build/source`. If the assignment is in the exchange, a file that
   was added since isn't included until the next release.
2. A released file replaces the student's file of the same name, as in nbgrader, and the student is told if they differ.
3. A starter is the exception: the student's copy is used. That's a module with a placeholder for the student's code, or
   any file in nbgrader's `Autograde.exclude_overwriting`.
4. Released files don't count toward a submission's limits.
"""

import re
import unicodedata
from collections import ChainMap
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path, PurePosixPath
from typing import Any

from autograder.submissions import files as submission_files
from faultlab.authoring import supporting
from faultlab.formatting import first_few
from faultlab.i18n import LANGUAGES, N_, _

PLACEHOLDER = re.compile("YOUR CODE HERE|ВАШ КОД|raise NotImplementedError".encode())
NAMES_SHOWN_MAX = 5


@dataclass(frozen=True)
class Merged(submission_files.Beside):
    """Everything that a notebook runs with. `replaced` names the student's files that differed from released ones."""

    own: submission_files.Beside = field(default_factory=submission_files.Beside)  # only the student's files
    replaced: list[str] = field(default_factory=list)

    def shadowed(self) -> list[str]:
        return self.own.shadowed()

    def findings(self) -> list[str]:
        text = N_("Your copy of {names} differs from the released one, so the grader used the released one.")
        return self._findings_with(text)

    def warnings(self) -> list[str]:
        """Like `findings`, for work that hasn't been graded yet. A student can't see the instructor's settings."""
        text = N_(
            "Your copy of {names} differs from the released one. The grader will use the released one, unless the "
            "course's settings allow edits to it."
        )
        return self._findings_with(text)

    def _findings_with(self, replaced_text: str) -> list[str]:
        findings = super().findings()
        if self.replaced:
            findings.append(_(replaced_text, names=listed(self.replaced)))
        return findings


@dataclass(frozen=True)
class ReleasedFiles:
    """`versions` has each language's files by path. `withheld` names those that aren't in the exchange yet."""

    versions: dict[str, dict[str, bytes]] = field(default_factory=dict)
    starters: frozenset[str] = frozenset()
    withheld: tuple[str, ...] = ()

    def files(self, language: str | None = None) -> dict[str, bytes]:
        """Return the files of every language. If they share a name, `language` wins."""
        return dict(ChainMap(self.versions.get(language or "", {}), *self.versions.values()))

    def merge(self, folder: Path, notebooks: Collection[str], language: str | None, links: bool = False) -> Merged:
        """Combine the released files with the student's in `folder`, except `notebooks`. `links` follows symlinks."""
        released = self.files(language)
        overriding = released.keys() - self.starters  # rules 2 and 3
        # macOS may store a name in decomposed form.
        skipped = {*notebooks, *overriding, *(unicodedata.normalize("NFD", name) for name in overriding)}
        own = submission_files.beside(folder, skipped, links)
        # A path can't be both a file and a folder.
        folders = {parent for name in released for parent in _ancestors(name)}
        clashing = {name for name in own.files if name in folders or released.keys() & _ancestors(name)}
        kept = {name: data for name, data in own.files.items() if name not in clashing}
        edited = {name for name in overriding if self._is_edited(folder / name, name, links)}
        return Merged(files=released | kept, left=own.left, own=own, replaced=sorted(edited | clashing))

    def _is_edited(self, path: Path, name: str, links: bool) -> bool:
        originals = [version[name] for version in self.versions.values() if name in version]
        try:
            if not path.is_file() or (path.is_symlink() and not links):
                return False
            if path.stat().st_size > 2 * max(map(len, originals)):  # more than CRLF line endings could explain
                return True
            data = path.read_bytes()
        except OSError:
            return False
        # Email and Git can change line endings.
        return all(data.replace(b"\r", b"") != original.replace(b"\r", b"") for original in originals)

    def changed_since(self, record: Mapping[str, Any], submitted: Path) -> set[str]:
        """Return the released files that were added, corrected, or withdrawn since grading."""
        try:
            submission = record["submission"]
            own_files = submission.get("files", {})
            graded_files = submission.get("sandbox_files", own_files)  # digests by name, from `verdicts.json`
        except KeyError, TypeError:
            return set()
        overriding = self.files().keys() - self.starters
        outdated = {name for name, digest in graded_files.items() if (name, digest) not in self._digests}
        # The student's own files match no release either, so drop them, unless a released file overrides them.
        own_work = {name for name in outdated - overriding if name in own_files or (submitted / name).exists()}
        return (outdated - own_work) | (self.files().keys() - graded_files.keys())

    @cached_property
    def _digests(self) -> set[tuple[str, str]]:
        digest = submission_files.digest
        return {(name, digest(data)) for version in self.versions.values() for name, data in version.items()}


def load(config: Any, assignment: str, is_student: bool = False) -> ReleasedFiles:
    """Read an assignment's released files, from the exchange if `is_student`. `config` is nbgrader's configuration."""
    course = config.CourseDirectory
    ignore = course.get("ignore", ())
    exchange = Path(config.Exchange.get("root", ""), course.get("course_id", "").strip())
    outbound = exchange / "outbound" / assignment
    translations = {language: exchange / "translations" / language / assignment for language in LANGUAGES}
    published = {language: folder if folder.is_dir() else outbound for language, folder in translations.items()}
    folders = published
    if not is_student:
        root = Path(course.get("root", ""))
        folders = {language: root / "exercises" / language / assignment for language in LANGUAGES}
        release_folder = root / course.get("release_directory", "release") / assignment
        if release_folder not in folders.values():  # nbgrader's own release folder, which has no language
            folders = {"": release_folder} | folders
    paths = {language: _released_paths(folder, ignore) for language, folder in folders.items()}
    withheld = set()
    if outbound.is_dir():  # rule 1
        withheld = {name for version in paths.values() for name in version}
        withheld -= {name for folder in (outbound, *published.values()) for name in _released_paths(folder, ignore)}
    versions = {
        language: {name: path.read_bytes() for name, path in version.items() if name not in withheld}
        for language, version in paths.items()
    }
    editable = config.Autograde.get("exclude_overwriting", {}).get(assignment, ())  # rule 3
    starters = {_normalized_name(Path(name)) for name in editable}
    for version in versions.values():
        starters |= {name for name, data in version.items() if name.endswith(".py") and PLACEHOLDER.search(data)}
    return ReleasedFiles(versions, frozenset(starters), tuple(sorted(withheld)))


def listed(names: Collection[str], limit: int = NAMES_SHOWN_MAX) -> str:
    return first_few(sorted(names), limit)


def _released_paths(folder: Path, ignore: Collection[str]) -> dict[str, Path]:
    return {_normalized_name(path.relative_to(folder)): path for path in supporting._released_from(folder, ignore)}


def _normalized_name(path: Path) -> str:
    return unicodedata.normalize("NFC", submission_files.readable(path.as_posix()))


def _ancestors(name: str) -> set[str]:
    return {str(parent) for parent in PurePosixPath(name).parents}

"""Identifies the assignments in one sender's files, and lays out each submission's folder.

1. A notebook's cells identify its assignment. It's renamed to match the released notebook.
2. Among several versions, prefer one with answers, then one with the expected name. Anything else is ambiguous.
3. Supporting files keep their paths relative to the notebook.
4. A `timestamp.txt` sets the submission time only in a plain folder. One in an archive or an LMS download could have
   been written by the student, and modification times only show when the files were copied.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from autograder.lms.imports.archives import ARCHIVE, NOTEBOOK, File, Parts
from autograder.lms.imports.canvas_names import earlier_names
from autograder.lms.imports.layouts import Parcel
from autograder.submissions import files as submission_files
from autograder.submissions import sanitize, timestamps
from autograder.workflow.course import Course, CourseError, trusted_in
from faultlab.formatting import first_few
from faultlab.i18n import N_, _


@dataclass
class Work:
    """A submission that's ready to be placed. `files` maps each name in the submission to its source file."""

    assignment: str
    files: dict[str, Path] = field(default_factory=dict)
    time: str = ""
    remarks: list[str] = field(default_factory=list)


class Reader:
    """Matches notebooks against the course's released ones, and caches the result for each file."""

    def __init__(self, course: Course) -> None:
        originals = [path for name in course.assignments() for path in course.originals(name)]
        self.cells = {path: trusted_in(sanitize.read(path.read_bytes())) for path in originals}
        self._originals: dict[Path, Path | None] = {}
        self._errors: dict[Path, str] = {}  # why a notebook couldn't be read, recorded by `_original`

    def answers(self, file: File) -> bool:
        return self._original(file) is not None

    def assignments(self, parcel: Parcel) -> Counter[str]:
        """Count the parcel's readable notebooks for each assignment, even if its other files have problems."""
        return Counter(original.parent.name for file in parcel.files if (original := self._original(file)))

    def works(self, parcel: Parcel) -> list[Work]:
        """Return a `Work` for each assignment in the parcel. Raises CourseError if there's none."""
        versions = defaultdict(list)  # the parcel's notebooks, by the released one that they match
        for file in parcel.files:
            if file.problem:
                raise CourseError(file.problem)
            if original := self._original(file):
                versions[original].append(file)
        if not versions:
            raise CourseError(self._explain_no_notebook(parcel.files))
        works = {original.parent.name: Work(original.parent.name) for original in versions}
        notebook_folders = {}
        for original, files in versions.items():
            work = works[original.parent.name]
            chosen = self._choose_version(files, original, work, parcel.from_canvas)
            work.files[original.name] = chosen.path
            notebook_folders[work.assignment] = chosen.parts[:-1]
        for work in works.values():
            self._add_supporting_files(work, parcel, notebook_folders)
        return list(works.values())

    def _original(self, file: File) -> Path | None:
        """Return the released notebook that shares the most cells with this file, if any."""
        if file.problem or not file.is_notebook:
            return None
        if file.path not in self._originals:
            self._originals[file.path] = None
            try:
                if (size := file.path.stat().st_size) > sanitize.BYTES_MAX:
                    raise sanitize.Ungradable(sanitize.too_large(size))
                marks = sanitize.marks(sanitize.read(file.path.read_bytes()))
            except (sanitize.Ungradable, RecursionError) as error:
                self._errors[file.path] = f"{file.parts[-1]}: {error}"
                return None
            shared = {path: sanitize.shared_cells(marks, cells) for path, cells in self.cells.items()}
            candidates = (path for path in shared if shared[path])
            names = {file.parts[-1], *earlier_names(file.parts[-1])}  # an assignment's notebooks can share cell IDs
            ranks = {path: (shared[path], path.name in names, path.stem in file.name) for path in candidates}
            self._originals[file.path] = max(ranks, key=ranks.__getitem__, default=None)
        return self._originals[file.path]

    def _explain_no_notebook(self, files: list[File]) -> str:
        for file in files:
            if file.path in self._errors:
                return self._errors[file.path]
            if file.name.lower().endswith((".rar", ".7z")):
                text = N_("{name} is in an unsupported archive format. Extract it and import the folder.")
                return _(text, name=file.name)
        text = N_("None of these files is an assignment notebook: {names}. Ask the student for the .ipynb file.")
        return _(text, names=_file_names(files))

    def _choose_version(self, files: list[File], original: Path, work: Work, from_canvas: bool) -> File:
        if len(files) == 1:
            return files[0]
        cells = self.cells[original]
        examined = ((file, sanitize.examine(file.path.read_bytes(), cells)) for file in files)
        answered = [file for file, notebook in examined if not sanitize.is_blank(notebook, cells)] or files
        well_named = [file for file in answered if file.parts[-1].lower() == original.name.lower()]
        if from_canvas and not well_named:
            well_named = [file for file in answered if original.name.lower() in earlier_names(file.parts[-1].lower())]
        best, *rivals = well_named or answered
        if not all(_same_bytes(best.path, file.path) for file in rivals):
            text = N_("Found more than one notebook for {name}: {names}. Choose one and import it with --student.")
            raise CourseError(_(text, name=work.assignment, names=_file_names([best, *rivals])))
        if ignored := [file for file in answered if not _same_bytes(best.path, file.path)]:
            text = N_("{name} will be graded. The answers in {names} will be ignored.")
            work.remarks.append(_(text, name=best.name, names=_file_names(ignored)))
        return best

    def _add_supporting_files(self, work: Work, parcel: Parcel, notebook_folders: dict[str, Parts]) -> None:
        own_folder = notebook_folders[work.assignment]
        notebooks = dict(work.files)
        for file in parcel.files:
            # A notebook belongs to its own assignment, and any other file to the nearest notebook above it.
            enclosing = [folder for folder in notebook_folders.values() if file.parts[: len(folder)] == folder]
            nearest = max(enclosing, key=len, default=None)
            original = self._original(file)
            belongs = original.parent.name == work.assignment if original else nearest in (None, own_folder)
            if not belongs or file.path in notebooks.values():
                continue
            relative = file.parts[len(own_folder) :] if nearest == own_folder else file.parts
            *folders, file_name = relative or file.parts
            name = "/".join([*(folder for folder in folders if not ARCHIVE.search(folder)), file_name])
            if file.path in self._errors:
                work.remarks.append(self._errors[file.path])
            if name.lower() == submission_files.TIMESTAMP:
                work.time = "" if file.packed or parcel.from_lms else timestamps.written_in(file.path)
                if not work.time:
                    text = N_("Ignored timestamp.txt because the student may have written it.")
                    work.remarks.append(_(text))
            elif submission_files.NOT_HANDED_IN.isdisjoint(name.lower().split("/")):
                if name.lower() in map(str.lower, notebooks):
                    name = f"other-{name}"
                if not _same_bytes(work.files.setdefault(name, file.path), file.path):
                    text = N_("Two different files are named {name}. Rename or remove one, then import again.")
                    raise CourseError(_(text, name=name))
        if parcel.from_canvas:
            _restore_canvas_names(work, list(notebooks.values()))


def _restore_canvas_names(work: Work, notebooks: list[Path]) -> None:
    """Add helpers.py for helpers-1.py, so that imports work. Both names stay, since run-1.csv may be intentional.

    If several files could have had a name, the one with the fewest suffixes gets it, then the latest upload."""
    names = sorted((name for name in work.files if "/" not in name), key=lambda name: (len(name), name), reverse=True)
    candidates = [(removed, earlier, name) for name in names for removed, earlier in enumerate(earlier_names(name))]
    for _removed, earlier, name in sorted(candidates, key=lambda candidate: candidate[0]):
        # A second copy of a notebook is clutter, unless the submitted notebook runs it by that name.
        is_needed = not NOTEBOOK.search(earlier) or any(earlier.encode() in path.read_bytes() for path in notebooks)
        if is_needed and earlier.lower() not in submission_files.NOT_HANDED_IN:
            work.files.setdefault(earlier, work.files[name])


def _same_bytes(first: Path, second: Path) -> bool:
    return first == second or first.read_bytes() == second.read_bytes()


def _file_names(files: list[File]) -> str:
    return first_few((file.name for file in files), 5)

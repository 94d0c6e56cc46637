"""Groups files by sender, based on the names of the files and folders.

Moodle (mod/assign/classes/downloader.php), with folders and without:

    <full name>_<participant number>_assignsubmission_file[_]/<file>
    <full name>_<participant number>_assignsubmission_file_<file>

Canvas (lib/content_zipper.rb), where a repeated upload gets a suffix (see `canvas_names`):

    <lastfirst>[_LATE]_<user id>_<file id>_<file>

Work that was collected by hand has a folder, an archive, or a notebook for each student. Its *label* is what remains
of its name without the assignment's name and words such as "homework".
"""

import re
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

from autograder.grades.team_names import MOODLE_DEFAULT_GROUPS
from autograder.lms.imports.archives import ARCHIVE, File
from autograder.lms.imports.uploads import Upload
from autograder.lms.students.people import Person
from autograder.lms.text import tidy

# The submission that Moodle's ungrouped students share has no number.
_DEFAULT_GROUP = "|".join(f"(?<=^{name})" for name in MOODLE_DEFAULT_GROUPS)
MOODLE = re.compile(
    rf"(?P<name>.+?)(?:_(?P<number>\d+)|{_DEFAULT_GROUP})_assignsubmission_[a-z]+(?:_|$|(?=\.))(?P<file>.*)"
)
# Require three digits in a file ID, or ann_3_2_resilience.ipynb would look like the work of user 3.
_CANVAS_FILE = r"(?:(?P<upload>[1-9]\d{2,30})_|(?=(?:text|link)\.html$))(?P<file>.+)"
# An optional name without capitals, LATE, a user ID (or anon_<id> in anonymous grading), and then `_CANVAS_FILE`.
CANVAS = re.compile(
    r"(?:(?P<name>[^\WA-ZА-Я]*?)_)??(?P<late>LATE_|late_)?(?:(?P<anonymous>anon_[^\W_]+)|(?P<number>[1-9]\d*))_"
    + _CANVAS_FILE
)
# The other way to read a name that starts with a group called "1" or "team_1".
_CANVAS_NUMBERED_GROUP = re.compile(
    r"(?P<name>(?:[^\WA-ZА-Я]*?_)??\d+)_(?P<late>LATE_|late_)?(?P<anonymous>)(?P<number>[1-9]\d*)_" + _CANVAS_FILE
)
ANONYMOUS = {"Participant", "Участник"}
ENDING = re.compile(r"(\.ipynb)+(\.json|\.txt)?$|\.(rar|7z)$", re.IGNORECASE)
# Words in a file name that aren't part of the student's name.
NO_NAME = (
    r"(?:group|section|групп[аы])[ _-]?\d*|v\d+|\(\d+\)|\d{4}-\d\d-\d\d|"
    r"(?:untitled|copy(?: of)?|final|fixed|solved|draft|scratch|old|homework|hw|lab|task|week|work|class|inbox|mail|"
    r"archive|submitted|students|new folder|(?:submission|solution|assignment|exercise|notebook|download|answer)s?|"
    r"копия|черновик|решени[ея]|задани[ея]|работ[аы]|домашн(?:ее|яя)|домашка|дз|лр|лаба|лабораторная|архив|загрузки|"
    r"новая папка)(?:[ _-]?[1-9]\d?(?:\.\d)?)?"
)


@dataclass
class Parcel:
    """One sender's files, with `parts` relative to the sender's folder. `where` identifies it in messages."""

    where: str
    sender: Person | None
    files: list[File] = field(default_factory=list)
    from_lms: bool = False
    late: bool = False  # Canvas marked it LATE
    from_canvas: bool = False
    anonymous_id: str = ""
    _uploads: dict[Path, Upload] = field(default_factory=dict)  # by file


class Sorter:
    """Splits files into parcels. `knows` recognizes a student's label, and `answers` an assignment's notebook."""

    def __init__(
        self,
        assignments: Iterable[str],
        knows: Callable[[str], bool],
        answers: Callable[[File], bool],
        canvas_ids: Container[str] = (),
    ) -> None:
        self._canvas_ids = canvas_ids
        self.knows = knows
        self.answers = answers
        titles = {part for name in assignments for part in (name, *name.split("-", 1)) if len(part) > 2}
        patterns = [r"[ ._-]+".join(re.findall(r"[^\W_]+", title)) for title in sorted(titles, key=len, reverse=True)]
        self.noise = re.compile(rf"(?<![^\W_])(?:{'|'.join([*patterns, NO_NAME])})(?![^\W_])", re.IGNORECASE)

    def label(self, name: str) -> str:
        stem = tidy(ENDING.sub("", ARCHIVE.sub("", name)))
        if self.knows(stem) or re.fullmatch(r"[\w.+-]+@[a-z\d.-]+\.[a-z]+", stem):
            return stem
        label = tidy(self.noise.sub(" ", re.sub(r"\(\d+\)$", "", stem))).strip(" _-—.,()[]")
        # The 1 in counter-1.ipynb isn't a student ID.
        return "" if label != stem and re.fullmatch(r"[1-9]\d?", label) else label

    def parcels(self, files: list[File]) -> list[Parcel]:
        """Group the files by sender. One sender's files from an LMS are merged, even across folders."""
        by_sender: dict[str, Parcel] = {}
        for parcel in self._split(files, ()):
            # Folders that were made by hand stay separate, because two sections may each have an Ivanov.
            key = parcel.anonymous_id or parcel.where
            if parcel.from_lms and parcel.sender:
                key = repr(parcel.sender)
            if earlier := by_sender.get(key):
                earlier.files += parcel.files
                earlier._uploads |= parcel._uploads
            else:
                by_sender[key] = parcel
        return list(by_sender.values())

    def _split(self, files: list[File], parents: tuple[str, ...]) -> Iterator[Parcel]:
        children = defaultdict(list)
        for file in files:
            children[file.parts[0]].append(file)
        lms_matches = _lms_names(children, self._canvas_ids)
        with_work = [name for name, contents in children.items() if any(map(self.answers, contents))]
        by_label: dict[str, Parcel] = {}  # the senders whose notebooks have no folder of their own
        unclaimed = []  # files that name no sender, or that may support a notebook in `by_label`
        for name, contents in children.items():
            where = "/".join((*parents[1:], name))
            label = "" if name in lms_matches else self.label(name)
            sender = Person(last_name=label) if label else None
            nested = [replace(file, parts=file.parts[1:]) for file in contents if len(file.parts) > 1]
            if name in lms_matches:
                yield _from_lms(where, lms_matches[name], contents)
            elif len(nested) == len(contents):  # a folder or an archive
                if self._has_several_students(name, nested, parents, has_all_work=with_work == [name]):
                    yield from self._split(nested, (*parents, name))
                elif with_work == [name] and self._names_someone_else(label, nested):
                    yield Parcel(where, None, nested)
                else:
                    yield Parcel(where, sender, nested)
            elif sender and contents[0].is_notebook:
                by_label.setdefault(label, Parcel(where, sender)).files += contents
            else:
                unclaimed.append(Parcel(where, None, contents))
        for parcel in unclaimed:
            if not _attach_to_sender(parcel.files[0], by_label):
                yield parcel
        yield from by_label.values()

    def _names_someone_else(self, label: str, files: list[File]) -> bool:
        """Whether a new name's folder has several notebooks, one with another name: spring/ann.ipynb may be Ann's."""
        labels = {self._label_on_path(file) for file in files if self.answers(file)}
        return not self.knows(label) and len(labels) > 1 and bool(labels - {"", label})

    def _label_on_path(self, file: File) -> str:
        """Return the outermost label on a file's path, or "" if there's none."""
        return next(filter(None, map(self.label, file.parts)), "")

    def _is_canvas_download(self, files: list[File]) -> bool:
        """One name in Canvas's style isn't enough, because a student may call a file lab_3_2026_final.ipynb."""
        matches = _lms_names({part for file in files for part in file.parts}, self._canvas_ids)
        with_work = {part for file in files if self.answers(file) for part in file.parts} & matches.keys()
        if len({matches[name]["name"] or matches[name]["anonymous"] for name in with_work}) > 1:
            return True
        known = {name for name, match in matches.items() if match["number"] and match["number"] in self._canvas_ids}
        return all(known.intersection(file.parts) for file in files)

    def _has_several_students(self, name: str, files: list[File], parents: tuple[str, ...], has_all_work: bool) -> bool:
        """Whether a folder contains students' submissions, as opposed to being one submission."""
        if any(MOODLE.fullmatch(part) for file in files for part in file.parts):
            return True
        label = self.label(name)
        if self.knows(label):
            return self._is_canvas_download(files)
        notebooks = [file for file in files if self.answers(file)]
        if not notebooks:
            return not parents  # only the top folder is split, so that each entry gets its own error
        if _lms_names({part for file in notebooks for part in file.parts}, self._canvas_ids):
            return True
        notebook_labels = set(map(self._label_on_path, notebooks))
        student_labels = notebook_labels - {""}
        if not label or any(map(self.knows, student_labels)):
            return bool(student_labels)
        if not parents or label == self.label(parents[-1]):  # the top folder, or a wrapper such as x.zip/x/
            return len(student_labels) > 1 or student_labels == notebook_labels
        # Deeper down, it's probably one student's folder, unless no sibling has any work.
        return has_all_work and len(student_labels) > 1


def _lms_names(names: Iterable[str], canvas_ids: Container[str]) -> dict[str, re.Match[str]]:
    matches = {name: match for name in names if (match := MOODLE.fullmatch(name) or CANVAS.fullmatch(name))}
    for name, match in matches.items():
        if match.re is CANVAS and match["number"] not in canvas_ids:
            as_group = _CANVAS_NUMBERED_GROUP.fullmatch(name)
            if as_group and as_group["number"] in canvas_ids:
                matches[name] = as_group
    names_of = defaultdict(set)
    for match in matches.values():
        names_of[match["number"]].add(match["name"])
    # A number that two names share is a year or a group, not a Canvas user ID.
    return {name: match for name, match in matches.items() if match.re is MOODLE or len(names_of[match["number"]]) == 1}


def _from_lms(where: str, match: re.Match[str], files: list[File]) -> Parcel:
    name, number = tidy(match["name"] or ""), match["number"]
    if original_name := match["file"].lstrip("."):
        files = [replace(file, parts=(original_name, *file.parts[1:])) for file in files]
    else:
        files = [replace(file, parts=file.parts[1:] or file.parts) for file in files]
    download = where.rpartition("/")[0]
    if match.re is MOODLE:
        upload = Upload(download)
        sender = Person(last_name=name, participants={number: []} if number else {})
        parcel = Parcel(where, sender, files, from_lms=True)
    else:
        late, anonymous_id = bool(match["late"]), match["anonymous"] or ""
        upload = Upload(download, int(match["upload"] or 0), late)
        user = Person(last_name=name, canvas=number) if number else None
        parcel = Parcel(where, user, files, from_lms=True, late=late, from_canvas=True, anonymous_id=anonymous_id)
    parcel._uploads = {file.path: upload for file in files}
    return parcel


def _attach_to_sender(file: File, by_label: dict[str, Parcel]) -> bool:
    """Add ann_helpers.py to the parcel of ann.ipynb, also as helpers.py. Returns whether there was such a parcel."""
    for separator in reversed(list(re.finditer(r"[ _-]+(?=\w)", file.name))):
        if parcel := by_label.get(file.name[: separator.start()]):
            parcel.files += [file, replace(file, parts=(file.name[separator.end() :],))]
            return True
    return False

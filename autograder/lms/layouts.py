"""Who sent each file, as far as the names of files and folders tell.

Moodle (mod/assign/classes/downloader.php), with folders and without:

    <full name>_<participant number>_assignsubmission_file[_]/<file>
    <full name>_<participant number>_assignsubmission_file_<file>

Canvas (lib/content_zipper.rb), where a repeated upload gets a suffix (see `canvas_names`):

    <lastfirst>[_LATE]_<user id>_<file id>_<file>

A person gives each learner a folder, an archive or a notebook. Its *label* is what is left of its name without the
assignment and words such as "homework".
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator
from dataclasses import dataclass, field, replace

from autograder.grades._team_names import MOODLE_DEFAULT_GROUPS
from autograder.lms.archives import ARCHIVE, File
from autograder.lms.people import Person
from autograder.lms.text import tidy

# The submission that Moodle's ungrouped students share has no number.
_DEFAULT_GROUP = "|".join(f"(?<=^{name})" for name in MOODLE_DEFAULT_GROUPS)
MOODLE = re.compile(
    rf"(?P<name>.+?)(?:_(?P<number>\d+)|{_DEFAULT_GROUP})_assignsubmission_[a-z]+(?:_|$|(?=\.))(?P<file>.*)"
)
# A file id has three digits or more, or ann_3_2_resilience.ipynb would be the work of user 3.
CANVAS = re.compile(
    r"(?:(?P<name>[^\WA-ZА-Я]*?)_)??(?P<late>LATE_|late_)?(?:(?P<anonymous>anon_[^\W_]+)|(?P<number>[1-9]\d*))_"
    r"(?:[1-9]\d{2,}_|(?=(?:text|link)\.html$))(?P<file>.+)"
)
# The other way to read a name that starts with a group called "1" or "team_1".
_CANVAS_NUMBERED_GROUP = re.compile(
    r"(?P<name>(?:[^\WA-ZА-Я]*?_)??\d+)_(?P<late>LATE_|late_)?(?P<anonymous>)(?P<number>[1-9]\d*)_"
    r"(?:[1-9]\d{2,}_|(?=(?:text|link)\.html$))(?P<file>.+)"
)
ANONYMOUS = {"Participant", "Участник"}
ENDING = re.compile(r"(\.ipynb)+(\.json|\.txt)?$|\.(rar|7z)$", re.IGNORECASE)
NO_NAME = (
    r"(?:group|section|групп[аы])[ _-]?\d*|v\d+|\(\d+\)|\d{4}-\d\d-\d\d|"
    r"(?:untitled|copy(?: of)?|final|fixed|solved|draft|scratch|old|homework|hw|lab|task|week|work|class|inbox|mail|"
    r"archive|submitted|students|new folder|(?:submission|solution|assignment|exercise|notebook|download|answer)s?|"
    r"копия|черновик|решени[ея]|задани[ея]|работ[аы]|домашн(?:ее|яя)|домашка|дз|лр|лаба|лабораторная|архив|загрузки|"
    r"новая папка)(?:[ _-]?[1-9]\d?(?:\.\d)?)?"
)


@dataclass
class Parcel:
    """What one sender gave, with `parts` from their own folder on. `where` names it in messages."""

    where: str
    sender: Person | None
    files: list[File] = field(default_factory=list)
    from_lms: bool = False
    late: bool = False
    from_canvas: bool = False
    anonymous_id: str = ""


class Sorter:
    """`knows` says whether a label is a known learner's, `answers` whether a file answers an assignment."""

    def __init__(
        self,
        assignments: Iterable[str],
        knows: Callable[[str], bool],
        answers: Callable[[File], bool],
        canvas_ids: Container[str] = (),
    ) -> None:
        self._canvas_ids = canvas_ids
        self.knows, self.answers = knows, answers
        titles = {part for name in assignments for part in (name, *name.split("-", 1)) if len(part) > 2}
        loosely = [r"[ ._-]+".join(re.findall(r"[^\W_]+", title)) for title in sorted(titles, key=len, reverse=True)]
        self.noise = re.compile(rf"(?<![^\W_])(?:{'|'.join([*loosely, NO_NAME])})(?![^\W_])", re.IGNORECASE)

    def label(self, name: str) -> str:
        stem = tidy(ENDING.sub("", ARCHIVE.sub("", name)))
        if self.knows(stem) or re.fullmatch(r"[\w.+-]+@[a-z\d.-]+\.[a-z]+", stem):
            return stem
        left = tidy(self.noise.sub(" ", re.sub(r"\(\d+\)$", "", stem))).strip(" _-—.,()[]")
        # The 1 of counter-1.ipynb is nobody.
        return "" if left != stem and re.fullmatch(r"[1-9]\d?", left) else left

    def parcels(self, files: list[File]) -> list[Parcel]:
        """The files by sender. A sender's files are together wherever they lay."""
        found: dict[str, Parcel] = {}
        for parcel in self._split(files, ()):
            # A person's folders stay apart: two groups may each have an Ivanov.
            key = repr(parcel.sender) if parcel.from_lms and parcel.sender else parcel.anonymous_id or parcel.where
            if found.setdefault(key, parcel) is not parcel:
                found[key].files += parcel.files
        return list(found.values())

    def _split(self, files: list[File], above: tuple[str, ...]) -> Iterator[Parcel]:
        children = _children(files)
        of_lms = _lms_names(children, self._canvas_ids)
        with_work = [name for name, inside in children.items() if any(map(self.answers, inside))]
        flat: dict[str, Parcel] = {}
        loose = []
        for name, inside in children.items():
            where = "/".join((*above[1:], name))
            label = "" if name in of_lms else self.label(name)
            sender = Person(last_name=label) if label else None
            below = [replace(file, parts=file.parts[1:]) for file in inside if len(file.parts) > 1]
            if name in of_lms:
                yield _from_lms(where, of_lms[name], inside)
            elif len(below) == len(inside):
                if self._has_several(name, below, above, is_alone=with_work == [name]):
                    yield from self._split(below, (*above, name))
                else:
                    yield Parcel(where, sender, below)
            elif sender and inside[0].is_notebook:
                flat.setdefault(label, Parcel(where, sender)).files += inside
            else:
                loose.append(Parcel(where, None, inside))
        yield from (parcel for parcel in loose if not _joins(parcel.files[0], flat))
        yield from flat.values()

    def _has_several(self, name: str, files: list[File], above: tuple[str, ...], is_alone: bool) -> bool:
        """Whether a folder holds learners, and is not one learner's own."""
        if any(MOODLE.fullmatch(part) for file in files for part in file.parts):
            return True
        label = self.label(name)
        if self.knows(label):
            return False
        answers = [file for file in files if self.answers(file)]
        if not answers:
            return not above
        if _lms_names({part for file in answers for part in file.parts}, self._canvas_ids):
            return True
        labels = {next(filter(None, map(self.label, file.parts)), "") for file in answers}
        named = labels - {""}
        if not label or any(map(self.knows, named)):
            return bool(named)
        if not above or label == self.label(above[-1]):
            return len(named) > 1 or named == labels
        return is_alone and len(named) > 1


def _children(files: list[File]) -> dict[str, list[File]]:
    found = defaultdict(list)
    for file in files:
        found[file.parts[0]].append(file)
    return found


def _lms_names(names: Iterable[str], canvas_ids: Container[str]) -> dict[str, re.Match[str]]:
    found = {name: match for name in names if (match := MOODLE.fullmatch(name) or CANVAS.fullmatch(name))}
    for name, match in found.items():
        if match.re is CANVAS and match["number"] not in canvas_ids:
            other = _CANVAS_NUMBERED_GROUP.fullmatch(name)
            if other and other["number"] in canvas_ids:
                found[name] = other
    users = defaultdict(set)
    for match in found.values():
        users[match["number"]].add(match["name"])
    # A number that two names share is a year or a group.
    return {name: match for name, match in found.items() if match.re is MOODLE or len(users[match["number"]]) == 1}


def _from_lms(where: str, match: re.Match[str], files: list[File]) -> Parcel:
    name, number = tidy(match["name"] or ""), match["number"]
    own = match["file"].lstrip(".")
    files = [replace(file, parts=(own, *file.parts[1:]) if own else file.parts[1:] or file.parts) for file in files]
    if match.re is MOODLE:
        sender = Person(last_name=name, participants={number: []} if number else {})
        return Parcel(where, None if name in ANONYMOUS else sender, files, from_lms=True)
    known = Person(last_name=name, canvas=number) if number else None
    late, anonymous_id = bool(match["late"]), match["anonymous"] or ""
    return Parcel(where, known, files, from_lms=True, late=late, from_canvas=True, anonymous_id=anonymous_id)


def _joins(file: File, flat: dict[str, Parcel]) -> bool:
    """Give ann_helpers.py to the sender of ann.ipynb, under both names that the notebook may know it by."""
    for gap in reversed(list(re.finditer(r"[ _-]+(?=\w)", file.name))):
        if parcel := flat.get(file.name[: gap.start()]):
            parcel.files += [file, replace(file, parts=(file.name[gap.end() :],))]
            return True
    return False

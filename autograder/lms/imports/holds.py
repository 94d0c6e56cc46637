"""Remembers the work that an import saw but didn't take, so that an earlier version's grade doesn't pass for final.

A hold ends when the student's work is imported or the instructor dismisses it. The LMS keeps offering a dismissed
file, so its digest is remembered too.
"""

import contextlib
import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable
from pathlib import PurePath

from autograder.lms import records
from autograder.lms.imports import strays
from autograder.lms.imports.archives import File
from autograder.lms.imports.layouts import Parcel, Sorter
from autograder.lms.imports.notebooks import Reader, Work
from autograder.lms.imports.senders import group_members
from autograder.lms.records import Records
from autograder.lms.students import anonymous
from autograder.lms.students.people import Person, Unclear
from autograder.lms.teams.membership import Membership
from autograder.submissions.provenance import import_digest
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _

WHICH_ASSIGNMENT = N_("Can't tell which assignment {name} is for. To make its grade wait, import it with --assignment.")


def add(saved: Records, key: str, digest: str) -> None:
    if digest not in saved.dismissed.get(key, []):
        saved._held[key] = digest


def dismiss(saved: Records, students: Iterable[str], assignment: str) -> None:
    for student in students:
        key = f"{student}/{assignment}"
        if digest := saved._held.pop(key, ""):
            saved.dismissed.setdefault(key, []).append(digest)


class Parcels:
    """Reads an import's parcels, and works out whose grade each one affects if it isn't imported."""

    def __init__(self, membership: Membership, sorter: Sorter, reader: Reader, parcels: list[Parcel]) -> None:
        self._membership, self._sorter, self._reader = membership, sorter, reader
        self.readable: list[tuple[Parcel, list[Work]]] = []
        self.unreadable: list[tuple[Parcel, CourseError]] = []
        for parcel in parcels:
            try:
                self.readable.append((parcel, reader.works(parcel)))
            except CourseError as error:
                self.unreadable.append((parcel, error))
        self.downloads = strays.Downloads(self.readable)
        self._assignments: dict[str, Counter[str]] = defaultdict(Counter)  # by folder
        for parcel, works in self.readable:
            self._assignments[_folder_of(parcel)].update(work.assignment for work in works)

    def assignment_of(self, parcel: Parcel, default: str) -> str:
        """Return the assignment that a rejected parcel's files or its neighbors point to, or else `default`."""
        names = self._membership.course.assignments()
        paths = " ".join([parcel.where, *(file.name for file in parcel.files)]).casefold()
        in_paths = Counter(name for name in names if name.casefold() in paths)
        named = strays.most_common(self._reader.assignments(parcel) or in_paths)
        nearby = strays.most_common(self._assignments[_folder_of(parcel)])
        # A student can upload any file to an LMS's assignment, so the rest of the download is better evidence.
        found = (nearby or named) if parcel.from_lms else (named or nearby)
        return found or default or (names[0] if len(names) == 1 else "")

    def senders(self, parcel: Parcel, assignment: str, only_known: bool) -> list[str]:
        """Return the students whose work a parcel is, or [] if that's unclear."""
        people = self._membership.people
        sender = parcel.sender
        if sender is None and not parcel.from_lms:  # such as ann.pdf, or a corrupted ann.zip
            label = self._sorter.label(PurePath(parcel.where).stem)
            sender = Person(last_name=label) if label else None
        if sender is None:
            return []
        if anonymous.is_anonymous(sender):
            owners = anonymous.owners(people)
            return [owners[number] for number in sender.participants if number in owners]
        with contextlib.suppress(Unclear):
            members = group_members(self._membership, sender)
            return members or [people.identify(sender, [assignment], only_known or not parcel.from_lms).id]
        return []


def _folder_of(parcel: Parcel) -> str:
    return parcel.where.rpartition("/")[0]


def digest_of(parcel: Parcel) -> str:
    """Identify files that couldn't be imported. One with a problem, such as its size, may have no contents to read."""
    digests = []
    for file in parcel.files:
        digest = file.problem
        if file.path.is_file(follow_symlinks=False):
            with contextlib.suppress(OSError), file.path.open("rb") as stream:
                digest = hashlib.file_digest(stream, "sha256").hexdigest()
        digests.append(digest)
    return hashlib.sha256(ascii(sorted(digests)).encode()).hexdigest()


def digest_of_work(work: Work) -> str:
    try:
        return import_digest(work.files)
    except OSError:  # which may be why it's held
        return ""


def digest_of_time(time: str) -> str:
    """Identify work that we know of only from a worksheet."""
    return hashlib.sha256(time.encode()).hexdigest()


def hold_all(course: Course, files: list[File], assignment: str | None, student: str | None) -> list[str]:
    """After an import has failed as a whole, hold the new work that enrolled students have in it. Returns notes."""
    people = records.everybody(Records.read(course).people, records.students(course), course.grading / "submitted")
    reader = Reader(course)
    sorter = Sorter(course.assignments(), people.knows, reader.answers, {p.canvas for p in people.known.values()})
    parcels = Parcels(Membership(course, people, []), sorter, reader, sorter.parcels(files))
    found = [
        (parcel, parcels.downloads.assignment_of(parcel, work), digest_of_work(work))
        for parcel, works in parcels.readable
        for work in works
    ]
    for parcel, _error in parcels.unreadable:
        if parcel.sender or not parcels.readable:  # or else it may be just an attachment
            found.append((parcel, assignment or parcels.assignment_of(parcel, ""), digest_of(parcel)))

    saved = Records.read(course)  # again, because identifying a sender changes the students' records
    held_before, notes = dict(saved._held), []
    imported = {version.partition(" ")[0] for versions in saved.imported.values() for version in versions}
    for parcel, name, digest in found:
        if assignment not in (None, name) or digest in imported:
            continue
        senders = people.known.keys() & parcels.senders(parcel, name, only_known=True)
        if student:
            named = people.known.keys() & {people.spelling(student)}
            senders = senders & named if parcel.from_lms else named
        if name:
            for sender in senders:
                add(saved, f"{sender}/{name}", digest)
        elif senders:
            notes.append(_(WHICH_ASSIGNMENT, name=parcel.where))
    if saved._held != held_before:
        saved.write(course)
    return notes

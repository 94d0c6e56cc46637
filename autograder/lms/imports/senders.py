"""Finds one student's files in an import, for --student."""

import contextlib
import copy
from dataclasses import replace

from autograder.grades.team_names import MOODLE_DEFAULT_GROUPS
from autograder.lms.imports.archives import File
from autograder.lms.imports.layouts import Parcel
from autograder.lms.students import names
from autograder.lms.students.people import VALUE_CHARS_MAX, Person, Unclear
from autograder.lms.teams.membership import Membership
from autograder.workflow.course import _INVALID_ID, NAME, CourseError
from faultlab.i18n import N_, _

OTHER_SENDER = N_(
    "{name} is from {sender}, not {student}. To credit it to {student} anyway, import just its notebook, under a new "
    "file name."
)


def group_members(membership: Membership, sender: Person) -> list[str]:
    with contextlib.suppress(Unclear):
        if team := membership._team_of(sender, membership.course.assignments()):
            return team.members
    return []


def parcel_of(membership: Membership, student: str, parcels: list[Parcel], files: list[File]) -> Parcel:
    """Return the student's part of a class's download, or else all the files as one submission."""
    if student not in membership.people.known and not (NAME.fullmatch(student) and len(student) <= VALUE_CHARS_MAX):
        raise CourseError(_(_INVALID_ID, name=student))
    from_lms = [parcel for parcel in parcels if parcel.from_lms]
    if len(from_lms) == 1:
        _reject_other_sender(membership, student, from_lms[0])
        return replace(from_lms[0], files=[file for parcel in parcels for file in parcel.files])
    if not from_lms:
        nested = [replace(file, parts=file.parts[1:] or file.parts) for file in files]
        return Parcel(files[0].parts[0], None, nested)
    trial = copy.deepcopy(membership.people)  # identifying a sender also records the match
    own, ungrouped = [], []
    for parcel in from_lms:
        sender = parcel.sender or Person()
        with contextlib.suppress(Unclear):
            if sender.name in MOODLE_DEFAULT_GROUPS:
                ungrouped.append(parcel)
            elif student in (group_members(membership, sender) or [trial.identify(sender, (), only_known=True).id]):
                own.append(parcel)
    if not own and student not in membership.enrollment.roster_teams:
        own = ungrouped
    if len(own) != 1:
        text = N_(
            "This download contains submissions from several students. Remove --student, or import just that "
            "student's files."
        )
        raise CourseError(_(text))
    return own[0]


def _reject_other_sender(membership: Membership, student: str, parcel: Parcel) -> None:
    """--student can settle who a sender is, but it can't overrule the roster."""
    if parcel.sender is None:
        return
    if members := group_members(membership, parcel.sender):
        if student not in members:
            raise CourseError(_(OTHER_SENDER, name=parcel.where, sender=", ".join(members), student=student))
        return
    try:
        sender = copy.deepcopy(membership.people).identify(parcel.sender, (), only_known=True)
    except Unclear:
        return
    name = membership.people.known.get(student, Person()).name
    is_certain = sender.id in membership.people.rows or not names.agree(parcel.sender.name, name)
    if sender.listed and sender.id != student and is_certain:
        raise CourseError(_(OTHER_SENDER, name=parcel.where, sender=sender.id, student=student))

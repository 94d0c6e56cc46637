"""Finds one student's files in an import, for --student.

Files from different or unknown senders are never merged, because a download from any LMS could look like that.
"""

import contextlib
import copy
from dataclasses import replace
from difflib import get_close_matches

from autograder.grades.team_names import MOODLE_DEFAULT_GROUPS
from autograder.lms.imports.archives import ARCHIVE, File
from autograder.lms.imports.layouts import Parcel
from autograder.lms.students import names
from autograder.lms.students.people import VALUE_CHARS_MAX, People, Person, Unclear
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
    """Return the files that are under the student's name, or else the import's only submission."""
    people, source = membership.people, files[0].parts[0]
    is_named_after_student = people.spelling(ARCHIVE.sub("", source)).casefold() == student.casefold()
    if is_named_after_student and not any(parcel.from_lms for parcel in parcels):
        return Parcel(source, None, [replace(file, parts=file.parts[1:] or file.parts) for file in files])
    if len(parcels) == 1 and (parcels[0].from_lms or sum(file.is_notebook for file in files) <= 1):
        _reject_other_sender(membership, student, parcels[0])
        own = parcels
    else:
        named = [one for one in parcels if one.from_lms or (one.sender and people.knows(one.sender.name))]
        # Outside a class's download, a file that names no known student may be part of this one's work.
        is_sorted = len(named) == len(parcels) or sum(parcel.from_lms for parcel in parcels) > 1
        own = _sent_by(membership, student, named) if is_sorted else []
    if len(own) != 1:
        text = N_(
            "Can't tell which of these files are from {student}. Put only that student's files in a folder named "
            "{student}, and import it."
        )
        raise CourseError(_(text, student=student))
    return own[0] if own[0].from_lms else replace(own[0], sender=None)  # a file's name says nothing new about them


def require_known(people: People, student: str, has_roster: bool) -> None:
    """Only a course's first student can be new, because after that, an unknown ID is probably a typo."""
    if student in people.known:
        return
    if people.known or has_roster:
        nearest = get_close_matches(student, people.known, n=1)
        hint = [_("Did you mean {name}?", name=name) for name in nearest]
        unknown = _("Unknown student {student!r}.", student=student[:VALUE_CHARS_MAX])
        raise CourseError(" ".join([unknown, *hint, _("To add a student, import a roster that lists them.")]))
    if not NAME.fullmatch(student) or len(student) > VALUE_CHARS_MAX:
        raise CourseError(_(_INVALID_ID, name=student))


def _sent_by(membership: Membership, student: str, parcels: list[Parcel]) -> list[Parcel]:
    trial = copy.deepcopy(membership.people)  # identifying a sender also records the match
    own, ungrouped = [], []
    for parcel in parcels:
        sender = parcel.sender or Person()
        with contextlib.suppress(Unclear):
            if sender.name in MOODLE_DEFAULT_GROUPS:
                ungrouped.append(parcel)
            elif student in (group_members(membership, sender) or [trial.identify(sender, (), only_known=True).id]):
                own.append(parcel)
    return own if own or student in membership.enrollment.roster_teams else ungrouped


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

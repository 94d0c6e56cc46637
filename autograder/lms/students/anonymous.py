"""Moodle's anonymous submissions, which carry only a participant number.

Each is graded under a stand-in ID, such as participant-18. Moodle keeps the numbers when it reveals the identities, so
a later import can give the work and its grades to the real student.
"""

import re
from collections.abc import Collection, Iterable
from typing import NamedTuple

from autograder.grades import enrollment, entered
from autograder.lms.imports.layouts import ANONYMOUS
from autograder.lms.records import Records
from autograder.lms.students.people import People, Person
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _

STAND_IN = re.compile(r"participant-(\d+)")
HOW_TO_REVEAL = N_(
    "Anonymous work doesn't count toward anyone's course total yet. After you reveal the identities in Moodle, "
    "download the grading worksheet again and run `faultlab import --roster FILE`."
)


class Reveal(NamedTuple):
    stand_in: str
    student: str
    assignments: list[str]


def is_anonymous(sender: Person) -> bool:
    return bool(sender.participants) and sender.name in ANONYMOUS


def is_stand_in(person: Person) -> bool:
    return not person.listed and STAND_IN.fullmatch(person.id) is not None


def owners(people: People) -> dict[str, str]:
    """Return the student ID for each participant number. A stand-in has only the one that's in its ID."""
    found = {person.id.partition("-")[2]: person.id for person in people.known.values() if is_stand_in(person)}
    for person in people.known.values():
        found |= dict.fromkeys(person.participants, person.id)
    return found


def new_stand_in(number: str) -> Person:
    return Person(f"participant-{number}", last_name=f"Participant {number}", participants={number: []})


def enroll(people: People, numbers: Iterable[str]) -> None:
    """Add a stand-in for each number that no one has yet."""
    for person in map(new_stand_in, set(numbers) - owners(people).keys()):
        people.assign(person.id, person, ())


def reveals(course: Course, people: People, done: Collection[Reveal] = ()) -> list[Reveal]:
    """Return the stand-ins whose number now belongs to a student. Raises CourseError if both have submitted."""
    submitted = course.grading / "submitted"
    handled = {reveal.stand_in for reveal in done}
    found = []
    for number, student in sorted(owners(people).items()):
        stand_in = people.known.get(f"participant-{number}")
        if not stand_in or not is_stand_in(stand_in) or stand_in.id == student or stand_in.id in handled:
            continue
        assignments = _assignments_of(course, stand_in.id)
        for name in assignments:
            if (submitted / student / name).exists() and (submitted / stand_in.id / name).exists():
                text = N_(
                    "{other} is {student}, who has another submission for {name}. Move the one that shouldn't count "
                    "out of grading/submitted/, and import again."
                )
                raise CourseError(_(text, other=stand_in.id, student=student, name=name))
        people.assign(student, Person(participants={number: []}), assignments)
        found.append(Reveal(stand_in.id, student, assignments))
    return found


def _assignments_of(course: Course, student: str) -> list[str]:
    """Return the assignments for which the student has a submission or an entered score."""
    names = {folder.name for folder in (course.grading / "submitted" / student).glob("[!.]*")}
    return sorted(names | {name for name, owner in entered.read(course.grading) if owner == student})


def require_revealed(course: Course) -> None:
    """Raise CourseError if a course total would miss someone's anonymous work."""
    dropped = enrollment.dropped(course.grading)
    for person in Records.read(course).people.known.values():
        if is_stand_in(person) and person.id not in dropped and _assignments_of(course, person.id):
            raise CourseError(_(HOW_TO_REVEAL))


def rename(revealed: Collection[Reveal], teams: enrollment.Enrollment, saved: Records) -> None:
    """Put the students in their stand-ins' places, in memory."""
    new_ids = {reveal.stand_in: reveal.student for reveal in revealed}
    for recorded in teams.recorded.values():
        # A stand-in was graded alone only because their team was unknown.
        recorded[:] = [team for team in recorded if team.name or new_ids.keys().isdisjoint(team.members)]
        for team in recorded:
            if not new_ids.keys().isdisjoint(team.members):
                team.members = sorted(new_ids.get(member, member) for member in team.members)
                team.shared = {new_ids.get(member, member): state for member, state in team.shared.items()}
    for folder in list(saved._held):
        owner, _slash, name = folder.partition("/")
        saved._held[f"{new_ids.get(owner, owner)}/{name}"] = saved._held.pop(folder)
    ungranted = (folder.partition("/") for folder in saved._ungranted)
    saved._ungranted = {f"{new_ids.get(owner, owner)}/{name}" for owner, _slash, name in ungranted}
    for stand_in, student, assignments in revealed:
        for name in assignments:
            saved.imported.setdefault(f"{student}/{name}", []).extend(saved.imported.pop(f"{stand_in}/{name}", []))

"""A team has one submission, so it has one deadline: the longest of its members' extensions that's still in effect.

The gradebook has the extension in effect. `grading/teams/<assignment>/extensions.json` has each student's own, so that
an extension follows them to another team and doesn't stay with their former teammates.
"""

import datetime
import json
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from autograder.grades import enrollment
from autograder.grades.calendar import Span
from autograder.grades.extensions import Extensions
from autograder.submissions.student_ids import key
from autograder.workflow import deadlines, regrouping
from autograder.workflow.course import Course, _reading
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _

NO_EXTENSION = Span(0, datetime.timedelta())


@dataclass
class _Grant:
    own: Span = NO_EXTENSION
    # What this module last put in the gradebook. Anything else there was granted to the student by other means.
    applied: Span = NO_EXTENSION
    # Teammates who were granted an extension later. It replaces this one while they're on the same team.
    replaced_by: list[str] = field(default_factory=list)


def _path(course: Course, assignment: str) -> Path:
    return course.grading / "teams" / assignment / "extensions.json"


def _write(course: Course, assignment: str, grants: dict[str, _Grant]) -> None:
    saved = {}
    for student, grant in grants.items():
        if grant != _Grant():
            own, applied = ([span.days, span.remainder.total_seconds()] for span in (grant.own, grant.applied))
            saved[student] = {"own": own, "applied": applied, "replaced_by": grant.replaced_by}
    path = _path(course, assignment)
    if saved or path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(path, json.dumps(saved))


def _due_and_grants(course: Course, assignment: str) -> tuple[datetime.datetime | None, dict[str, _Grant]]:
    """Return the due date and the grants, including any that were made without this module."""
    path = _path(course, assignment)
    grants: dict[str, _Grant] = defaultdict(_Grant)
    with _reading(path):
        for student, saved in json.loads(path.read_bytes()).items():
            own, applied = (Span(days, datetime.timedelta(seconds=s)) for days, s in (saved["own"], saved["applied"]))
            grants[student] = _Grant(own, applied, list(saved["replaced_by"]))
    with course.api.gradebook as gradebook:
        try:
            entry = gradebook.find_assignment(assignment)
        except ValueError:  # nbgrader's MissingEntry
            return None, grants
        due, in_gradebook = entry.duedate, deadlines._extensions(entry)
    if due is None:
        return None, grants
    extensions = Extensions(course.grading, assignment, course.syllabus.timezone)
    for student in {*in_gradebook, *grants}:
        span = extensions.span(student, in_gradebook.get(student))
        if span != grants[student].applied:
            grants[student] = _Grant(own=span, applied=span)
    return due, grants


def grant(course: Course, assignment: str, students: Sequence[str], span: Span) -> list[str]:
    """Extend the deadline of these students and their teammates. Returns the teammates."""
    _due, grants = _due_and_grants(course, assignment)
    dropped = enrollment.dropped(course.grading)
    teammates = []
    for team in regrouping.current_teams(course, assignment):
        grantees = set(students).intersection(team.members)
        for member in team.members:
            if grantees and member not in grantees:
                grants[member].replaced_by = sorted(grantees.union(grants[member].replaced_by))
                if key(member) not in dropped:
                    grants[member].applied = span
                    teammates.append(member)
    for student in students:
        grants[student] = _Grant(own=span, applied=span)
    deadlines.extend(course, assignment, [*students, *teammates], span.remainder, span.days)
    _write(course, assignment, grants)
    return sorted(teammates)


def own(course: Course, assignment: str) -> dict[str, Span]:
    """Return the extensions that students were granted themselves, rather than through a team."""
    _due, grants = _due_and_grants(course, assignment)
    return {student: grant.own for student, grant in grants.items() if grant.own != NO_EXTENSION}


def grant_own(course: Course, assignment: str, spans: dict[str, Span]) -> None:
    """Grant several extensions together. Unlike with `grant`, a teammate's longer one still wins."""
    _due, grants = _due_and_grants(course, assignment)
    for student, span in spans.items():
        grants[student] = _Grant(own=span, applied=grants[student].applied)
    _write(course, assignment, grants)
    share(course, assignment)


def deadlines_with(course: Course, assignment: str, teams: Sequence[enrollment.Team]) -> dict[str, datetime.datetime]:
    """Return the deadlines that `share` would give students in these teams, without changing anything."""
    due, grants = _due_and_grants(course, assignment)
    if due is None:
        return {}
    zone = course.syllabus.timezone
    found = {student: grant.own.after(due, zone) for student, grant in grants.items()}
    for team in teams:
        grantee = _grantee(team.members, grants, due, zone)
        found |= dict.fromkeys(team.members, grants[grantee].own.after(due, zone) if grantee else due)
    return found


def _grantee(
    members: list[str], grants: dict[str, _Grant], due: datetime.datetime, zone: datetime.tzinfo
) -> str | None:
    """Return who has the latest deadline, among the grants that no current teammate's grant has replaced."""
    candidates = [member for member in members if set(members).isdisjoint(grants[member].replaced_by)]
    return max(candidates, key=lambda member: grants[member].own.after(due, zone), default=None)


def share(course: Course, assignment: str) -> list[str]:
    """Give everyone the extension of their current team. Returns notes for the instructor."""
    teams = regrouping.current_teams(course, assignment)
    if not teams and not _path(course, assignment).exists():
        return []
    due, grants = _due_and_grants(course, assignment)
    if due is None:
        return []
    dropped = enrollment.dropped(course.grading)
    zone = course.syllabus.timezone
    groups = [team.members for team in teams]
    groups += [[student] for student in sorted(set(grants).difference(*groups))]  # everyone else is a team of one
    notes, changed_by_span = [], defaultdict(list)
    for members in groups:
        grantee = _grantee(members, grants, due, zone)
        span = grants[grantee].own if grantee else NO_EXTENSION
        changed = [member for member in members if grants[member].applied != span and key(member) not in dropped]
        for member in changed:
            grants[member].applied = span
            changed_by_span[span].append(member)
        if changed and span != NO_EXTENSION:
            text = N_("{name}: the extension that {student} was granted ({time}) now applies to {names}.")
            notes.append(_(text, name=assignment, student=grantee, time=span, names=", ".join(changed)))
    if NO_EXTENSION in changed_by_span:
        text = N_("{name}: removed the extension that {names} had through a team.")
        notes.append(_(text, name=assignment, names=", ".join(changed_by_span[NO_EXTENSION])))
    for span, students in changed_by_span.items():
        deadlines._store_extension(course, assignment, students, span)
    _write(course, assignment, grants)
    if changed_by_span:
        deadlines.recalculate(course, assignment)
    return notes

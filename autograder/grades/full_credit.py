"""Tells staff when `full_credit` absorbs a late penalty, which comes off the score before that threshold applies."""

import math
from collections import defaultdict

from autograder.grades.record import ClassGrades
from autograder.grades.syllabus import Syllabus
from faultlab.i18n import N_, _, ngettext, number

_ADVICE = N_("To make every penalty count, set full_credit = 100 in course.toml.")


def policy_notes(syllabus: Syllabus, assignment: str | None = None) -> list[str]:
    """Say how late a perfect submission can be and still earn its whole weight, for one assignment or all of them."""
    policy, scheme = syllabus.late, syllabus.scheme
    if not (policy and policy.percent_per_day and policy.max_percent):
        return []
    names = [name for name in scheme.cores if assignment in (None, name) and name not in syllabus._exams]
    notes = []
    for core in sorted({scheme.cores[name] for name in names if scheme.worth(name)}):
        slack_percent = round(100 * (1 - core), 6)
        days = math.floor(round(slack_percent / policy.percent_per_day, 6))
        threshold = number(100 * core, 1)
        if policy.max_percent <= slack_percent:
            text = N_("With full credit at {percent}%, perfect work loses no course points, however late it is.")
            notes.append(_(text, percent=threshold))
        elif days:
            note = ngettext(
                "With full credit at {percent}%, perfect work can be {n} day late and lose no course points.",
                "With full credit at {percent}%, perfect work can be {n} days late and lose no course points.",
                days,
                percent=threshold,
            )
            notes.append(note)
    return [*notes, _(_ADVICE)] if notes else []


def absorbed_notes(record: ClassGrades) -> list[str]:
    """Name the students who have a late penalty but still earn the assignment's whole weight."""
    scheme = record.scheme
    students = defaultdict(list)
    for grade in record.grades:
        core = scheme.cores.get(grade.assignment, 1.0)
        is_full = core < 1 and (grade.score or 0) >= round(core * grade.max_score, 6)
        if grade.penalty and is_full and scheme.worth(grade.assignment):
            students[grade.assignment].append(grade.student)
    text = N_(
        "These students still reach full credit for {name}, so their late penalty costs no course points: {names}."
    )
    notes = [_(text, name=name, names=", ".join(ids)) for name, ids in students.items()]
    return [*notes, _(_ADVICE)] if notes else []

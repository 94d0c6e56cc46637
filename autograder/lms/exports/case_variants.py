"""Merges student IDs that differ only in case, such as AB1234 from a roster and ab1234 from the exchange.

The gradebook may contain both, but the LMS has one student, so an export gives that student the grades of both IDs.
"""

from collections import defaultdict
from dataclasses import replace
from pathlib import Path

from autograder.grades import status
from autograder.grades.record import Grade
from autograder.lms.records import COLUMNS
from autograder.lms.students.people import KEYS, Person, same_learner
from faultlab.i18n import N_, _

CONFLICT = N_(
    "Didn't export a grade for {name} because the IDs {names} belong to one student and each has a submission. Move "
    "the extra {name} folder out of grading/submitted/<student>/, then export again."
)


def merge(grades: list[Grade], people: dict[str, Person], submitted: Path, remarks: list[str]) -> list[Grade]:
    """Return the grades with one ID for each student. Its entry in `people` gains missing fields from the others."""
    people_by_folded_id = defaultdict(list)
    for person in people.values():
        people_by_folded_id[person.id.casefold()].append(person)
    main_ids = {}
    for group in people_by_folded_id.values():
        if main := same_learner(group):
            main_ids.update({person.id: main.id for person in group})
            fields = (*KEYS, *COLUMNS, "section")
            values = {key: value for person in (*group, main) for key in fields if (value := getattr(person, key))}
            people[main.id] = replace(main, **values)
    grouped = defaultdict(list)
    for grade in grades:
        grouped[main_ids.get(grade.student, grade.student), grade.assignment].append(grade)
    return [replace(_choose(group, submitted, remarks), student=main_id) for (main_id, _name), group in grouped.items()]


def _choose(grades: list[Grade], submitted: Path, remarks: list[str]) -> Grade:
    """Choose among one student's grades for an assignment. If that's ambiguous, the grade is withheld."""
    with_work = [grade for grade in grades if grade.status != status.NOT_SUBMITTED] or grades
    if len({(grade.exported_status, grade.score) for grade in with_work}) == 1:
        return with_work[0]
    present = [
        grade
        for grade in with_work
        if grade.status == status.NOT_COLLECTED or (submitted / grade.student / grade.assignment).is_dir()
    ]
    if len(present) == 1:
        return present[0]
    ids = sorted(grade.student for grade in with_work)
    remarks.append(_(CONFLICT, names=", ".join(ids), name=with_work[0].assignment))
    return Grade.from_row({**with_work[0].row, "status": status.NOT_GRADED, "score": None})

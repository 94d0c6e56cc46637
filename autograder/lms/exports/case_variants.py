"""Merges student IDs that differ only in case, such as AB1234 from a roster and ab1234 from the exchange.

The gradebook may contain both, but the LMS has one student, so an export gives that student the grades of both IDs.
"""

from collections import defaultdict
from dataclasses import replace
from pathlib import Path
from typing import Any

from autograder.grades import status
from autograder.lms.records import COLUMNS
from autograder.lms.students.people import KEYS, Person, same_learner
from faultlab.i18n import N_, _

Row = dict[str, Any]
CONFLICT = N_(
    "Didn't export a grade for {name} because the IDs {names} belong to one student and each has a submission. Move "
    "the extra {name} folder out of grading/submitted/<student>/, then export again."
)


def merge(rows: list[Row], people: dict[str, Person], submitted: Path, remarks: list[str]) -> list[Row]:
    """Return the rows with one ID for each student. Its entry in `people` gains missing fields from the others."""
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
    for row in rows:
        grouped[main_ids.get(row["student_id"], row["student_id"]), row["assignment"]].append(row)
    return [_choose(group, submitted, remarks) | {"student_id": main_id} for (main_id, _name), group in grouped.items()]


def _choose(rows: list[Row], submitted: Path, remarks: list[str]) -> Row:
    """Choose among one student's rows for an assignment. If that's ambiguous, the grade is withheld."""
    with_work = [row for row in rows if row["status"] != status.NOT_SUBMITTED] or rows
    if len({(row["status"], row["score"]) for row in with_work}) == 1:
        return with_work[0]
    present = [
        row
        for row in with_work
        if row["status"] == status.NOT_COLLECTED or (submitted / row["student_id"] / row["assignment"]).is_dir()
    ]
    if len(present) == 1:
        return present[0]
    ids = sorted(row["student_id"] for row in with_work)
    remarks.append(_(CONFLICT, names=", ".join(ids), name=with_work[0]["assignment"]))
    return {**with_work[0], "status": status.NOT_GRADED, "score": None}

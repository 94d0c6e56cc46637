"""What lateness costs each submission, after the student's free late days (`free_days` in `course.toml`).

1. Days are spent in the order that the work was submitted, so neither the order of grading nor a later submission can
   take them away from earlier work. A resubmission refunds the earlier submission's days.
2. A submission takes as many days as it needs, up to the balance and the assignment's own limit. It takes none if they
   wouldn't lower its penalty, as when `policy = "zero"` and they don't cover every late day.
3. Work that has an entered score or an excusal has no penalty, so it takes none.
4. Each member of a team spends their own days.
"""

import datetime
from collections import defaultdict
from collections.abc import Container, Sequence

from autograder.grades import status, waiting
from autograder.grades.late_charge import LateCharge
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import key

# The gradebook learns a submission's time only when it's autograded.
_TIME_UNKNOWN = (status.NOT_COLLECTED, status.NOT_GRADED, status.OUTDATED)


def charge(rows: Sequence[Row], syllabus: Syllabus, entered: Container[tuple[str, str]]) -> list[Row]:
    """Give each late row a `late_charge`, and refund the penalty for its free days. Needs all of a student's rows."""
    policy = syllabus.late
    if policy is None:
        return list(rows)
    updated = [dict(row) for row in rows]
    late_rows = [row for row in updated if row["late"]]
    balances: dict[str, int] = defaultdict(lambda: syllabus._free_days)
    for row in sorted(late_rows, key=lambda row: (row["timestamp"], row["duedate"], row["assignment"])):
        name, student = row["assignment"], row["student_id"]
        days, late_s = row["late_span"].days_started, row["late"].total_seconds()
        free_days = min(days, balances[student], syllabus._free_days_limits.get(name, 0))
        is_lowered = policy._percent(late_s, days - free_days) < policy._percent(late_s, days)
        if not is_lowered or (name, key(student)) in entered:
            free_days = 0
        balances[student] -= free_days
        percent = policy._percent(late_s, days - free_days)
        row["late_charge"] = LateCharge(percent, free_days, balances[student] if free_days else 0)
        if free_days and row["raw_score"] is not None:
            penalty = policy.penalty(row["raw_score"], late_s, days - free_days)
            row |= {"late_submission_penalty": penalty, "score": max(0.0, row["raw_score"] - penalty)}
    return list(updated)


def mark_unsettled(rows: Sequence[Row], unregistered: Sequence[Row], syllabus: Syllabus) -> list[Row]:
    """Give a `doubt` to each late row whose free days could change once the student's other work is settled."""
    unsettled = defaultdict(list)
    for row in [*rows, *unregistered]:
        may_move = row["status"] in _TIME_UNKNOWN or ("doubt" in row and row["doubt"].cause in waiting.ABOUT_TIME)
        if may_move and syllabus._free_days_limits.get(row["assignment"]) and row["duedate"]:
            unsettled[row["student_id"]].append(row)
    marked = []
    for row in rows:
        rivals = []
        if any(row.get("late_charge") or ()) and syllabus._free_days_limits.get(row["assignment"]):
            for other in unsettled[row["student_id"]]:
                deadline = other["duedate"] + (other["extension"] or datetime.timedelta())
                if other is not row and deadline < row["timestamp"]:  # it could be both late and earlier
                    rivals.append(other["assignment"])
        marked.append({"doubt": waiting.Wait(waiting.FREE_DAYS, min(rivals)), **row} if rivals else row)
    return marked

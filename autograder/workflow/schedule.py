"""An assignment's deadlines, read without changing the gradebook, which may not have the assignment yet."""

import contextlib
import datetime

from autograder.grades import calendar
from autograder.grades.extensions import Extensions
from autograder.grades.syllabus_dates import Applied, has_late_plugin
from autograder.workflow.course import Course


class Schedule:
    def __init__(self, course: Course, assignment: str) -> None:
        syllabus = course.syllabus
        stored_due, stored_extensions = None, {}
        with course.api.gradebook as gradebook, contextlib.suppress(ValueError):  # nbgrader's MissingEntry
            record = gradebook.find_assignment(assignment)
            stored_due = record.duedate
            stored_extensions = {row.student_id: row.extension for row in record.submissions if row.extension}
        self.zone = syllabus.timezone
        self.due = Applied(course.grading, syllabus, assignment).due(stored_due)
        late = syllabus.late
        self.has_policy = bool(late.percent_per_day and late.max_percent) if late else has_late_plugin(course.config)
        self.has_penalty = self.has_policy and self.due is not None
        self.extended: dict[str, datetime.datetime] = {}  # personal deadlines, by student
        extensions = Extensions(course.grading, assignment, self.zone)
        for student, stored in stored_extensions.items():
            if self.due and (length := extensions.length(student, self.due, stored)):
                self.extended[student] = self.due + length

    def deadline(self, student: str) -> datetime.datetime | None:
        return self.extended.get(student, self.due)

    def lateness(self, student: str, time: datetime.datetime | None) -> calendar.Span | None:
        deadline = self.deadline(student)
        if not (time and deadline) or time <= deadline:
            return None
        return calendar.between(deadline, time, self.zone)

    def days_late(self, student: str, time: datetime.datetime) -> int:
        late = self.lateness(student, time)
        return late.days_started if late else 0

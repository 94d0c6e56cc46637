"""Late penalties: the policy in `course.toml`, and recalculation outside `nbgrader autograde`."""

import datetime
from collections.abc import Container
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

from nbgrader.api import Assignment, Grade, Gradebook, Notebook, SubmittedAssignment, SubmittedNotebook
from nbgrader.converters.base import BaseConverter, NbGraderException
from nbgrader.plugins import LateSubmissionPlugin
from nbgrader.preprocessors import AssignLatePenalties
from sqlalchemy import func, update

from autograder.grades import calendar, status, submission_times, syllabus
from autograder.grades.syllabus_dates import Applied
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import grades


def _root(config: Any) -> Path:
    return Path(config.CourseDirectory.get("root", "."))


def require_valid_syllabus(exporter: Any) -> None:
    """Convert handwritten timestamps to UTC before nbgrader reads them, and validate `course.toml`.

    If the file is broken or its due date conflicts, this stops `nbgrader autograde` before it deletes any grade."""
    converter = exporter.parent
    root = _root(exporter.config)
    if not isinstance(converter, BaseConverter):
        return
    try:
        for note in submission_times.convert(root, map(Path, converter.assignments)):
            converter.log.warning("%s", note)
        if not (root / syllabus.FILE).exists():
            return
        course_syllabus = syllabus.load(root / syllabus.FILE)
        coursedir = converter.coursedir
        with Gradebook(coursedir.db_url, coursedir.course_id) as gradebook:
            for assignment in gradebook.assignments:
                shares_late_days = assignment.name in course_syllabus._free_days_limits
                if shares_late_days or fnmatchcase(assignment.name, coursedir.assignment_id):
                    Applied(root / "grading", course_syllabus, assignment.name).check(assignment.duedate)
    except SyllabusError as error:
        converter.log.error(str(error))
        raise NbGraderException(str(error)) from None


def _by_policy(
    rules: syllabus.Syllabus, score: float, timestamp: datetime.datetime, late_by: datetime.timedelta, free_days: int
) -> float:
    assert rules.late
    days = calendar.between(timestamp - late_by, timestamp, rules.timezone).days_started
    return rules.late.penalty(score, late_by.total_seconds(), days - free_days)


class LatePolicy(LateSubmissionPlugin):
    """Applies the `[late]` table of `course.toml` for `AssignPenalties`, its parent."""

    def late_submission_penalty(self, student_id: str, score: float, total_seconds_late: float) -> float:
        step, free_days = self.parent, 0
        # nbgrader passes only seconds, so look up the dates to count calendar days.
        sent = step.gradebook.find_submission(step.assignment_id, student_id)
        if step._syllabus._free_days:
            grade = grades.of_student(self.config, step.db_url, step.assignment_id, student_id)
            free_days = grade.late.free_days if grade else 0
        return _by_policy(step._syllabus, score, sent.timestamp, sent.timestamp - sent.duedate, free_days)


class AssignPenalties(AssignLatePenalties):
    """nbgrader's step, with the due date and policy from `course.toml` even if no `faultlab` command has run."""

    def preprocess(self, nb: Any, resources: Any) -> Any:
        root = _root(self.config)
        target = resources["nbgrader"]
        self._syllabus = syllabus.load(root / syllabus.FILE)
        with Gradebook(target["db_url"]) as gradebook:
            Applied(root / "grading", self._syllabus, target["assignment"]).copy_due(gradebook, target["student"])
        return super().preprocess(nb, resources)

    def init_plugin(self) -> None:
        # The file takes precedence, because a plugin may come from a system-wide configuration for all courses.
        plugin_class = LatePolicy if self._syllabus.late else self.plugin_class
        self.plugin_inst = plugin_class(parent=self)


class _Graded(NamedTuple):
    """One student's notebook in the gradebook."""

    id: str
    student: str
    name: str
    timestamp: datetime.datetime | None
    extension: datetime.timedelta | None
    penalty: float | None
    score: float


def update_penalties(api: Any, gradebook: Gradebook, assignment: str, students: Container[str] | None = None) -> None:
    """Store the penalties that `AssignPenalties` would give, for everyone or for `students`, in one transaction."""
    due = gradebook.find_assignment(assignment).duedate
    notebooks = [each for each in _graded(gradebook, assignment) if students is None or each.student in students]
    late = {each: time for each in notebooks if (time := status._late(each.timestamp, due, each.extension))}
    penalties = _penalties(api, gradebook, assignment, late) if late else {}
    changed = [each for each in notebooks if penalties.get(each) != each.penalty]
    if rows := [{"id": each.id, "late_submission_penalty": penalties.get(each)} for each in changed]:
        gradebook.db.execute(update(SubmittedNotebook), rows)
        gradebook.db.commit()


def _graded(gradebook: Gradebook, assignment: str) -> list[_Graded]:
    """One query, because nbgrader's models make several for each student."""
    sent, notebook = SubmittedAssignment, SubmittedNotebook
    columns = notebook.id, sent.student_id, Notebook.name, sent.timestamp, sent.extension
    query = gradebook.db.query(*columns, notebook.late_submission_penalty).select_from(notebook)
    query = query.join(notebook.assignment).join(notebook.notebook).join(sent.assignment)
    query = query.filter(Assignment.name == assignment)
    totals = gradebook.db.query(Grade.notebook_id, func.sum(Grade.score)).group_by(Grade.notebook_id)
    scores = dict(totals.filter(Grade.notebook_id.in_(query.with_entities(notebook.id))).all())
    return [_Graded._make([*row, scores.get(row.id, 0.0)]) for row in query]


def _penalties(
    api: Any, gradebook: Gradebook, assignment: str, late: dict[_Graded, datetime.timedelta]
) -> dict[_Graded, float]:
    rules, url = syllabus.load(_root(api.config) / syllabus.FILE), api.coursedir.db_url
    students = {notebook.student for notebook in late}
    free_days = grades.free_days(api.config, url, assignment, students) if rules._free_days else {}
    # A course's own plugin can look up the submission through its parent.
    step = AssignLatePenalties(parent=api)
    step.gradebook, step.db_url, step.assignment_id = gradebook, url, assignment
    penalties = {}
    for notebook, time in late.items():
        if rules.late and notebook.timestamp:
            penalty = _by_policy(rules, notebook.score, notebook.timestamp, time, free_days.get(notebook.student, 0))
        else:
            step.student_id, step.notebook_id = notebook.student, notebook.name
            step.init_plugin()
            penalty = step.plugin_inst.late_submission_penalty(notebook.student, notebook.score, time.total_seconds())
        if penalty is not None:
            penalties[notebook] = step._check_late_penalty(notebook, penalty)
    return penalties

"""Late penalties: the policy in `course.toml`, and recalculation outside `nbgrader autograde`."""

from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from nbformat.v4 import new_notebook
from nbgrader.api import Gradebook, SubmittedNotebook
from nbgrader.converters.base import BaseConverter, NbGraderException
from nbgrader.plugins import LateSubmissionPlugin
from nbgrader.preprocessors import AssignLatePenalties

from autograder.grades import calendar, submission_times, syllabus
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


class LatePolicy(LateSubmissionPlugin):
    """Applies the `[late]` table of `course.toml`. Without that table, nbgrader's `penalty_method` applies."""

    def late_submission_penalty(self, student_id: str, score: float, total_seconds_late: float) -> float | None:
        rules = syllabus.load(_root(self.config) / syllabus.FILE)
        if not rules.late:
            return super().late_submission_penalty(student_id, score, total_seconds_late)
        days_late = None  # nbgrader passes only seconds, so look up the dates to count calendar days
        if isinstance(self.parent, AssignLatePenalties):
            submission = self.parent.gradebook.find_submission(self.parent.assignment_id, student_id)
            days_late = calendar.between(submission.duedate, submission.timestamp, rules.timezone).days_started
            if rules._free_days:
                grade = grades.of_student(self.config, self.parent.db_url, self.parent.assignment_id, student_id)
                days_late -= grade.late.free_days if grade else 0
        return rules.late.penalty(score, total_seconds_late, days_late)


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


def update_penalty(api: Any, gradebook: Gradebook, assignment: str, student: str, notebook: SubmittedNotebook) -> None:
    """Apply the course's late policy to a graded notebook."""
    target = {"assignment": assignment, "student": student, "notebook": notebook.name, "db_url": api.coursedir.db_url}
    AssignPenalties(parent=api).preprocess(new_notebook(), {"nbgrader": target})
    # The preprocessor wrote through its own database session, so our copy of the row is stale.
    gradebook.db.expire(notebook)

"""Makes Formgrader's *Release Feedback* and `nbgrader release_feedback` do what `faultlab feedback` does.

nbgrader's own step copies whatever pages were generated last, however much the grades have changed since.
"""

from collections.abc import Callable
from fnmatch import fnmatchcase
from functools import wraps
from pathlib import Path

from nbgrader.apps import NbGraderAPI
from nbgrader.exchange.abc import ExchangeReleaseFeedback
from traitlets import import_item

from autograder.grades.enrollment import EnrollmentError
from autograder.grades.syllabus_file import SyllabusError

Start = Callable[[ExchangeReleaseFeedback], None]


def rendering_first(start: Start) -> Start:
    """Wrap the step's `start`. `workflow.feedback.deliver` sets `is_rendered` when it runs the step itself."""

    @wraps(start)
    def render_and_start(step: ExchangeReleaseFeedback) -> None:
        if getattr(step, "is_rendered", False) or not step.config.get("Faultlab", {}).get("active"):
            start(step)
        else:
            _release(step)

    return render_and_start


def _release(step: ExchangeReleaseFeedback) -> None:
    # A top-level import of `workflow` would be circular.
    courses, instructor = map(import_item, ("autograder.workflow.course", "autograder.workflow.instructor"))
    folders = step.coursedir
    course = courses.Course(Path(folders.root))
    # Left to itself, `Course` would take over the environment and the logging of Formgrader's server.
    course.config = step.config
    course.api = NbGraderAPI(folders, parent=step.parent or step)
    assignment, pattern, excluded = folders.assignment_id, folders.student_id or "*", folders.student_id_exclude
    try:
        graded = instructor.with_feedback(course, assignment)
        students = [name for name in graded if name == pattern or fnmatchcase(name, pattern)]
        students = [name for name in students if name not in excluded.split(",")]
        results = list(instructor.regenerate_feedback(course, assignment, students))
    except (courses.CourseError, EnrollmentError, SyllabusError) as error:
        step.fail(str(error))
    if failures := [f"{name}: {result}" for name, result in results if isinstance(result, courses.CourseError)]:
        step.fail("\n".join(failures))

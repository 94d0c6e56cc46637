"""The grader account's part of setting up a class server. `server.py` runs this module under that account."""

import os
import sys
from collections.abc import Iterator

from autograder.grades import syllabus
from autograder.hub import places
from autograder.hub.start import enter_course_folder
from autograder.sandbox import backends
from autograder.submissions import student_ids
from autograder.workflow import learner, locking, releasing
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.console import escape_controls, show_everything
from faultlab.i18n import N_, _

# The modes that nbgrader uses. Students can add to `inbound`, but they can't list it or `feedback`.
EXCHANGE_MODES = {".": 0o755, "outbound": 0o755, "inbound": 0o2733, "feedback": 0o711}


def prepare(students: list[str]) -> Iterator[str]:
    root = enter_course_folder()
    _claim_exchange(Course(root))
    course, remarks = learner.set_up()
    yield from remarks
    if not (root / "course.toml").exists():
        atomic_write(root / "course.toml", syllabus.EXAMPLE)
    problems: list[Exception] = []
    releasing.prepare_all(course, problems.append)
    if problems:
        raise problems[0]
    # Students who never submit still need a row in reports and exports.
    with locking.lock(course, locking.announce_wait), course.api.gradebook as gradebook:
        known = {student_ids.key(student.id) for student in gradebook.students}
        for student in students:
            if student_ids.key(student) not in known:
                gradebook.add_student(student)
    try:
        backends.choose()
    except backends.NoSandbox as error:
        yield _("Warning: {what}", what=error)


def _claim_exchange(course: Course) -> None:
    """Create the course's folders in the shared exchange. Anyone can write there, so check who owns each one."""
    if course.exchange.is_relative_to(course.root):
        text = N_('No shared exchange is configured. Add `c.Exchange.root = "{exchange}"` to {path}.')
        raise CourseError(_(text, exchange=places.EXCHANGE, path=places.NBGRADER_CONFIG))
    for name, mode in EXCHANGE_MODES.items():
        folder = course.exchange / name
        if not os.path.lexists(folder):
            folder.mkdir()
            folder.chmod(mode)
        if folder.lstat().st_uid != os.getuid():
            text = N_(
                "{folder} belongs to another user. Move it away, or set another `c.CourseDirectory.course_id` in "
                "{path}."
            )
            raise CourseError(_(text, folder=folder, path=places.NBGRADER_CONFIG))


if __name__ == "__main__":
    show_everything()
    try:
        for line in prepare(sys.argv[1:]):
            print(escape_controls(line), flush=True)
    except (CourseError, OSError) as problem:
        sys.exit(escape_controls(str(problem)))

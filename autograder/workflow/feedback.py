"""Writes and delivers feedback pages.

1. A page is rendered from the grade record each time that it's delivered, so what's delivered is never outdated.
2. On a shared exchange, it has only the manual scores, comments, and entered scores that staff have released
   (`grades/released.py`). A private exchange delivers only to its owner, so nothing is held back there.
3. A page is outdated if the grade's fingerprint has changed since. `refresh` replaces it, unless it's waiting for a
   release: grading one student's work mustn't change the page of another, whose marks are being revised.
4. A page from another tool, such as Formgrader, has no stored fingerprint. If the exchange can't carry
   it anyway, it's kept while its own stamp matches the grade.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from autograder.context import override
from autograder.grades import counting, enrollment, released, score_summary
from autograder.grades.record import ClassGrades
from autograder.submissions.student_ids import key
from autograder.workflow import grades, grading_state, team_feedback
from autograder.workflow.course import Course, run_step
from faultlab.i18n import N_, _

MARKS = """
SELECT submitted_assignment.student_id, base_cell.name, {columns}
FROM assignment
JOIN submitted_assignment ON submitted_assignment.assignment_id = assignment.id
JOIN submitted_notebook ON submitted_notebook.assignment_id = submitted_assignment.id
JOIN {table} ON {table}.notebook_id = submitted_notebook.id
JOIN base_cell ON base_cell.id = {table}.cell_id
WHERE assignment.name = :assignment AND COALESCE({columns}, NULL) IS NOT NULL
"""
type _Source = tuple[str, str, Callable[..., str]]  # a table, its columns, and what makes a mark of them
_SCORES: _Source = "grade", "manual_score, extra_credit", released.score_mark
_COMMENTS: _Source = "comment", "manual_comment", released.comment_mark


def deliver(course: Course, assignment: str, student: str, release: bool = False) -> list[Path]:
    """Render and deliver a student's pages, and return them. With `release`, they get all the marks so far."""
    from nbgrader.converters import GenerateFeedback

    from autograder.nbgrader_ext import grades as record
    from autograder.nbgrader_ext import unreleased

    course.require_staff()
    grading, is_shared = course.grading, course.role == "staff"
    marks = _marks(course, assignment, student)[student]
    if is_shared and not release:
        marks &= released.read_page(grading, assignment, student).marks
    # The fingerprint comes last, so that an interruption leaves the page outdated.
    released.write_page(grading, assignment, student, released.Page(marks))
    view = unreleased.Visible(assignment, student, marks, released.changes(grading)) if is_shared else None
    with override(unreleased.visible, view):
        grade = record.of_student(course.config, course.api.coursedir.db_url, assignment, student)
        run_step(course, GenerateFeedback, assignment, student, force=True)
    run_step(course, course.api.exchange.ReleaseFeedback, assignment, student, is_rendered=True)
    team_feedback.deliver(course, assignment, student)
    passed_over = counting.passed_over(grading, assignment, student)
    released.write_page(grading, assignment, student, released.Page(marks, released.fingerprint(grade, passed_over)))
    return sorted((grading / "feedback" / student / assignment).glob("*.html"))


def refresh(course: Course, assignment: str, students: Iterable[str]) -> list[list[Path]]:
    """Deliver the pages that are `due`, and return each student's."""
    return [deliver(course, assignment, student) for student in due(course, assignment, students)]


def due(course: Course, assignment: str, students: Iterable[str], record: ClassGrades | None = None) -> list[str]:
    """Return those of `students` whose graded work has no page, or an outdated one that needs no release."""
    graded = set(grading_state.graded_students(course, assignment))
    students = [student for student in students if student in graded]
    if not students:
        return []
    outdated = _outdated(course, assignment, record or grades.read(course, assignment, students=students), students)
    if course.role == "staff":
        held = _with_new_marks(course, assignment) | _with_new_entries(course)[assignment]
        outdated = {student for student in outdated if key(student) not in held}
    expected = course.expected(assignment)
    return [name for name in students if name in outdated or _lacks_page(course, assignment, name, expected)]


def has_new_marks(course: Course, assignment: str) -> bool:
    """Return whether anyone's manual scores or comments differ from those on their page."""
    return bool(_with_new_marks(course, assignment))


def reminders(course: Course, record: ClassGrades) -> list[str]:
    """Return a line for each assignment in which a hub's students see something other than `record`."""
    if course.role != "staff":
        return []
    entered = _with_new_entries(course)
    names = dict.fromkeys(grade.assignment for grade in record.grades)
    graded = partial(grading_state.graded_students, course)
    behind = [name for name in names if entered[name] or _outdated(course, name, record, graded(name))]
    text = N_("Students can't see the latest changes to {name} yet. To release them, run `faultlab feedback {name}`.")
    return [_(text, name=name) for name in behind]


def _outdated(course: Course, assignment: str, record: ClassGrades, students: list[str]) -> set[str]:
    if not students:
        return set()
    grading, marks = course.grading, _marks(course, assignment)
    grade_of = record.of(assignment) if course.syllabus.uses(assignment) else {}
    comments = _marks(course, assignment, sources=[_COMMENTS])
    expected = [path.stem for path in course.originals(assignment)]
    is_team_work = enrollment.is_team_work(grading, assignment)

    def is_current(student: str) -> bool:
        grade, passed_over = grade_of.get(student), counting.passed_over(grading, assignment, student)
        if delivered := released.find_page(grading, assignment, student):
            return delivered == released.Page(marks[student], released.fingerprint(grade, passed_over))
        if is_team_work or grading_state.came_by_exchange(course, assignment, student):  # it has yet to be delivered
            return False
        pages = [grading.joinpath("feedback", student, assignment, f"{name}.html") for name in expected]
        stamps = {score_summary.meta(page, "faultlab-stamp") for page in pages}
        return stamps == {released.stamp(grade, passed_over, comments[student])}

    return {student for student in students if not is_current(student)}


def _with_new_marks(course: Course, assignment: str) -> set[str]:
    """Return normalized IDs."""
    marks, students = _marks(course, assignment), grading_state.graded_students(course, assignment)
    return {key(name) for name in students if released.read_page(course.grading, assignment, name).marks != marks[name]}


def _with_new_entries(course: Course) -> defaultdict[str, set[str]]:
    """Return normalized IDs by assignment."""
    students = defaultdict(set)
    for change in released.unreleased_changes(course.grading):
        students[change.assignment].add(key(change.student))
    return students


def _lacks_page(course: Course, assignment: str, student: str, expected: list[str]) -> bool:
    for name in expected:
        page = course.grading.joinpath("feedback", student, assignment, f"{name}.html")
        notebook = course.grading.joinpath("autograded", student, assignment, f"{name}.ipynb")
        if _modified_s(page) < _modified_s(notebook):
            return True
    return False


def _modified_s(path: Path) -> float:
    try:
        return path.stat().st_mtime
    except OSError:
        return -math.inf


def _marks(
    course: Course, assignment: str, student: str | None = None, sources: Iterable[_Source] = (_SCORES, _COMMENTS)
) -> defaultdict[str, released.Marks]:
    """Return the marks in the gradebook by student. nbgrader's models would take minutes to read a large class."""
    import sqlalchemy

    query = f"{MARKS} AND submitted_assignment.student_id = :student" if student else MARKS
    marks: defaultdict[str, released.Marks] = defaultdict(frozenset)
    engine = sqlalchemy.create_engine(str(course.config.CourseDirectory.db_url), poolclass=sqlalchemy.NullPool)
    with engine.connect() as connection:
        for table, columns, mark_of in sources:
            statement = sqlalchemy.text(query.format(table=table, columns=columns))
            for name, *values in connection.execute(statement, {"assignment": assignment, "student": student}):
                if mark := mark_of(*values):
                    marks[name] |= {mark}
    return marks

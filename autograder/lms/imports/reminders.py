"""Repeats an import's open questions wherever staff see grades, because the grades look final without them."""

from collections import defaultdict

from autograder.grades import enrollment
from autograder.grades import entered as grades_entered
from autograder.lms.records import Records
from autograder.lms.teams.team_lists import listed
from autograder.submissions.files import TIMESTAMP
from autograder.submissions.student_ids import key
from autograder.workflow.course import Course
from autograder.workflow.schedule import Schedule
from faultlab.i18n import N_, _

HELD = N_(
    "The latest work from {names} for {name} couldn't be imported, so it isn't counted. Import it again to see why."
)
UNDATED = N_(
    "{name} has a late policy, but the work of {names} has no submission time, so it counts as on time. Import the "
    "times with --times FILE, or with Moodle's grading worksheet as --roster."
)
UNGRANTED = N_(
    "The imported deadlines of {names} don't apply, because {name} had no due date at the time. Import the worksheet "
    "or the times again."
)


def lines(course: Course, assignment: str | None) -> list[str]:
    saved, syllabus = Records.read(course), course.syllabus
    dropped = enrollment.dropped(course.grading)
    entered = grades_entered.read(course.grading)
    held, imported, ungranted = defaultdict(list), defaultdict(list), defaultdict(list)
    for folder in sorted({*saved._held, *saved.imported, *saved._ungranted}):
        student, _slash, name = folder.partition("/")
        if assignment not in (None, name) or key(student) in dropped:
            continue
        if folder in saved._held and (name, key(student)) not in entered:
            held[name].append(student)
        if folder in saved._ungranted:
            ungranted[name].append(student)
        if (course.grading / "submitted" / folder).is_dir():
            imported[name].append(student)
    notes = [_(HELD, name=name, names=listed(students)) for name, students in held.items()]
    for name, students in ungranted.items():
        if not (syllabus.late and syllabus.due(name)):
            continue
        if waiting := sorted(set(students) - Schedule(course, name).extended.keys()):
            notes.append(_(UNGRANTED, name=name, names=listed(waiting)))
    for name, students in imported.items():
        # An instructor may list the times of only the late work.
        has_times = any((course.grading / "submitted" / student / name / TIMESTAMP).exists() for student in students)
        if syllabus.late and syllabus.late.percent_per_day and syllabus.due(name) and not has_times:
            notes.append(_(UNDATED, name=name, names=listed(students)))
    return notes

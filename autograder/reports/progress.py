"""A learner's progress through the course: points by exercise and area, and what to do next.

`faultlab progress` prints it, and the home screen in JupyterLab shows it. Both have to be fast, so this module doesn't
import nbgrader or run a learner's code. For exercises that haven't been submitted, `last_run` reads the saved results.
"""

import datetime
import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from autograder.grades import final_grade, syllabus_dates, timezones
from autograder.grades import status as grade_status
from autograder.grades.entered import remarks_of, score_of
from autograder.grades.final_grade import Points
from autograder.grades.record import ClassGrades, waiting_lines
from autograder.grades.score_log import login_name
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Cells, Row, aligned, points_of
from autograder.reports import class_table, syllabus_summary
from autograder.reports.last_run import LastRun, last_run
from autograder.submissions.files import notebook_named
from autograder.submissions.student_ids import Spellings
from autograder.workflow import feedback, grades, scores
from autograder.workflow.course import Course
from faultlab.i18n import N_, _, ngettext, number

FIRST = "3.2-resilience"  # the recommended first chapter, as in the course's index
# The statuses that are waiting for autograding, and those waiting for manual grading.
FOR_THE_GRADER = (grade_status.NOT_GRADED, grade_status.NOT_COLLECTED, grade_status.OUTDATED)
FOR_A_PERSON = (grade_status.UNGRADABLE, grade_status.WAITING, grade_status.PENDING)
_REVIEW = N_("Manual grading is needed for {names}. In JupyterLab, open Nbgrader → Formgrader → Manual Grading.")
_SELF_ASSESS = N_("To score your written answers in {names}, use the Results sidebar in JupyterLab.")


def summary(course: Course, student: str | None = None) -> str:
    """Return the output of `faultlab progress`: for `student`, for the only learner, or else for the whole class."""
    record, notes = _read(course)
    return "\n".join([_summary(course, record, student), *notes])


def _read(course: Course) -> tuple[ClassGrades, list[str]]:
    """Return the grades, and any warnings about the course."""
    if course.role == "student":
        return scores.own_grades(course), []
    record = grades.read(course, with_practice=True)
    notes = timezones.warnings(course.syllabus._timezone_name)
    if record.outdated:
        notes.append(syllabus_dates.outdated_note(record.outdated))
    return record, [*notes, *record.warnings, *feedback.reminders(course, record)]


def _summary(course: Course, record: ClassGrades, student: str | None) -> str:
    rows = record.rows
    students = {row["student_id"] for row in rows}
    spellings = Spellings(sorted(students))
    if student:
        student = spellings.of(student)
    is_staff = course.role == "staff" or _is_instructor(course, students)
    is_class = course.role == "staff" or len(students) > 1 or (is_staff and not students)
    if student is None and is_class:
        dues = {row["assignment"]: row["duedate"] for row in rows}
        heading = syllabus_summary.lines(course.syllabus, dues)
        waiting = waiting_lines([*record.grades, *record.unregistered])
        return "\n".join([*heading, _class_text(record), *([""] if waiting else []), *waiting])
    if student not in (None, *students):
        text = N_(
            "No grades found for student {student}. Run `faultlab progress` without --student to see everyone's grades."
        )
        return _(text, student=student)
    is_theirs = (len(students) < 2 and not is_staff) or student == spellings.of(login_name())
    if is_theirs:
        return str(of_one(course, [row for row in rows if student in (None, row["student_id"])]))
    own = [grade for grade in [*record.grades, *record.unregistered] if student in (None, grade.student)]
    report = of_one(course, [grade.row for grade in own], is_theirs=False)
    # An archived term's total is the stored one.
    total = next(grades.course for grades in record.students if student in (None, grades.id))
    return str(replace(report, grade=total, notes=waiting_lines(own)))


def _class_text(record: ClassGrades) -> str:
    if not record.grades:
        return _("Nothing has been graded yet.")
    # With one score for each student, and no names or totals, a plain list says it all.
    for student in record.students:
        if len(student.grades) > 1 or student.counted or class_table.full_name(student):
            return class_table.render(record)
    return aligned(
        [(row["student_id"], row["assignment"], points_of(row), remarks_of(row)) for row in record.rows], "<<><"
    )


def _is_instructor(course: Course, students: set[str]) -> bool:
    """Whether this user teaches through an LMS: they have a private exchange, a class, and no work of their own."""
    if course.role != "solo" or Spellings(students).of(login_name()) in students:
        return False
    has_class = (course.root / "course.toml").exists() or (course.grading / "lms.json").exists()
    return has_class and not any((course.work / name).is_dir() for name in course.assignments())


def _own_progress(course: Course) -> "Progress | Sorry":
    record, notes = _read(course)
    rows = record.rows
    students = {row["student_id"] for row in rows}
    user = Spellings(sorted(students)).of(login_name())
    is_staff = course.role == "staff"
    is_class = len(students) > 1 or (is_staff and students)
    if is_class and user not in students:
        message = ngettext(
            "This gradebook has {n} student. Run `faultlab progress` in a terminal to see the grades.",
            "This gradebook has {n} students. Run `faultlab progress` in a terminal to see the grades.",
            len(students),
        )
        return Sorry(message)
    own_rows = [row for row in rows if len(students) == 1 or row["student_id"] == user]
    if hint := course.self_study_hint():
        notes.append(hint)
    return replace(of_one(course, own_rows, is_theirs=not is_staff), notes=notes)


@dataclass(frozen=True)
class Exercise:
    name: str
    is_there: bool  # whether it's available to the learner
    points: Points
    row: Row | None = None  # if it was submitted
    begun: bool = False  # fetched, but not submitted
    run: LastRun | None = None  # the saved results, if it was begun
    due: datetime.datetime | None = None

    @property
    def _is_past_due(self) -> bool:
        return self.due is not None and self.due < datetime.datetime.now(datetime.UTC).replace(tzinfo=None)

    @property
    def state(self) -> str:
        return score_of(self.row) if self.row else self.status

    @property
    def score(self) -> str:
        return points_of(self.row) if self.row else ""

    @property
    def status(self) -> str:
        if self.row:
            return remarks_of(self.row)
        if self.run:
            return ngettext(
                "{passed} of {n} check passed in the last run",
                "{passed} of {n} checks passed in the last run",
                self.run.tests,
                passed=self.run.right,
            )
        return _("fetched, not submitted") if self.begun else ""


@dataclass(frozen=True)
class Progress:
    """One learner's progress, as text or as HTML for a notebook."""

    exercises: Sequence[Exercise]
    others: Sequence[Row]  # assignments that don't count toward the grade
    grade: final_grade.Block
    is_theirs: bool  # `work/` belongs to this learner, so a next step can be suggested
    syllabus: Syllabus = field(default_factory=Syllabus)
    is_student: bool = False  # on a shared exchange, where they can't grade and see only released assignments
    feedback: Sequence[tuple[str, str]] = ()  # (assignment, path relative to the course folder)
    notes: Sequence[str] = ()

    @property
    def is_graded(self) -> bool:
        rows = [*self.others, *(exercise.row for exercise in self.exercises if exercise.row)]
        return any(row["score"] is not None or "entered" in row for row in rows)

    def result(self) -> str:
        points = self.grade.total.earned
        if self.grade._is_excused:
            return _("There's no course total, because every assignment that counts is excused.")
        pass_mark = number(self.grade.scheme.pass_mark, 2)
        if self.grade.passed and not self.grade._may_fall:
            return ngettext(
                "Course passed with {n} point ({least} required).",
                "Course passed with {n} points ({least} required).",
                points,
                least=pass_mark,
            )
        return ngettext(
            "{n} course point so far. The pass mark for the whole course is {least}.",
            "{n} course points so far. The pass mark for the whole course is {least}.",
            points,
            least=pass_mark,
        )

    def steps(self) -> list[str]:
        """Return sentences on what needs manual grading and what to do next. Commands and paths are in backticks."""
        steps = self._allowances()
        if self.is_student:
            if names := self._with_status(FOR_A_PERSON + FOR_THE_GRADER):
                steps.append(_("Waiting for your instructor to grade {names}.", names=", ".join(names)))
        elif self.is_theirs:
            if names := self._with_status([grade_status.UNGRADABLE, grade_status.WAITING]):
                steps.append(_(_REVIEW, names=", ".join(names)))
            if names := self._with_status([grade_status.PENDING]):
                steps.append(_(_SELF_ASSESS, names=", ".join(names)))
        if self.grade._may_fall:
            steps.append(_("Some grades aren't final, so the total may still fall."))
        if self.is_theirs and (step := self.next_step()):
            steps.append(step)
        return [*steps, *self.notes]

    def _allowances(self) -> list[str]:
        """Say where the learner stands with dropped scores and free late days."""
        lines = []
        total = self.grade.total
        if self.grade._dropped and self.is_graded:
            text = N_("Dropped from the total: {names}.")
            if total.waiting or total.open:
                text = N_("Dropped from the total for now: {names}. This can change as more work is graded.")
            lines.append(_(text, names=", ".join(sorted(self.grade._dropped))))
        # On a student's own computer, the gradebook doesn't have their LMS submissions.
        is_local_copy = self.is_theirs and not self.is_student
        if (budget := self.syllabus._free_days) and not is_local_copy:
            charges = [exercise.row.get("late_charge") for exercise in self.exercises if exercise.row]
            left = max(0, budget - sum(charge.free_days for charge in charges if charge))
            lines.append(
                _("Free late days left after the work graded so far: {left} of {days}.", left=left, days=budget)
            )
        return lines

    def _with_status(self, statuses: Sequence[str]) -> list[str]:
        return [exercise.name for exercise in self.exercises if exercise.row and exercise.row["status"] in statuses]

    def _is_finished(self, exercise: Exercise) -> bool:
        """In a class, submitting finishes an exercise. On your own, you need most of its points."""
        row = exercise.row
        if row is None:
            return False
        # After the due date, resubmitting could lower the score.
        if self.is_student or "entered" in row or exercise._is_past_due:
            return True
        required_fraction = min(final_grade.CORE, self.grade.scheme.cores.get(exercise.name, 1.0))
        return row["score"] is not None and row["score"] >= required_fraction * row["max_score"]

    def next_step(self) -> str:
        """Suggest what to do next: grade a submission, finish an exercise, start a new one, or improve a score."""
        if not self.is_student and (names := self._with_status(FOR_THE_GRADER)):
            return _("Next, run `faultlab grade {name}` to grade your submission.", name=names[0])
        remaining = [exercise for exercise in self.exercises if exercise.row is None and exercise.is_there]
        remaining.sort(key=lambda exercise: self.syllabus.due(exercise.name) or datetime.datetime.max)
        for exercise in remaining:
            if exercise.run and exercise.run.right == exercise.run.tests:
                text = N_("All checks in {name} passed. Next, submit it with `faultlab submit {name}`.")
                return _(text, name=exercise.name)
        if names := [exercise.name for exercise in remaining if exercise.begun]:
            return _("Next, work on the exercise in `work/{name}`.", name=names[0])
        notebooks = [exercise for exercise in self.exercises if exercise.name not in self.syllabus._exams]
        if self.grade.passed or self.grade._is_excused or not notebooks:
            return ""
        submitted = [exercise for exercise in notebooks if exercise.row]
        unfinished = [exercise for exercise in submitted if exercise.is_there and not self._is_finished(exercise)]
        if remaining and unfinished:
            return _("Next, work on the exercise in `work/{name}`.", name=unfinished[0].name)
        if remaining or not (submitted or self.is_student):
            names = [exercise.name for exercise in remaining or notebooks]
            is_start = not submitted and FIRST in names and not self.syllabus.due(names[0])
            return self._suggest_fetching(FIRST if is_start else names[0])
        if not submitted:
            return "" if self.others else _("No assignments have been released yet.")
        return self._suggest_improving(submitted)

    def _suggest_fetching(self, name: str) -> str:
        if name == final_grade.LEDGER and self.grade.scheme.is_extra(name):
            return _("Next, earn bonus points by building the payment service: `faultlab fetch {name}`.", name=name)
        if name != final_grade.LEDGER and name in final_grade._BUILT_IN:
            return _("Next, read chapter {name} and get its exercise with `faultlab fetch {name}`.", name=name)
        return _("Next, get the assignment with `faultlab fetch {name}`.", name=name)

    def _suggest_improving(self, submitted: Sequence[Exercise]) -> str:
        is_class = self.is_student or not self.syllabus.is_default
        lost_points = {}
        for exercise in submitted:
            points = round(self.grade.scheme.worth(exercise.name) - exercise.points.possible, 1)
            can_gain = exercise.is_there and points > 0 and not exercise._is_past_due
            # Resubmitting doesn't change an entered score.
            if "entered" not in (exercise.row or {}) and (can_gain or not is_class):
                lost_points[exercise.name] = points
        text = N_("To raise your score, improve `work/{name}` and submit it again. Only your latest submission counts.")
        return _(text, name=max(lost_points, key=lost_points.__getitem__)) if lost_points else ""

    @property
    def _dues(self) -> dict[str, datetime.datetime | None]:
        return {exercise.name: exercise.due for exercise in self.exercises}

    def tables(self) -> tuple[list[Cells], list[Cells]]:
        """Return the table of areas and the table of exercises, each with a header row."""
        scheme = self.grade.scheme
        totals = [(_(area.title), self.grade.areas[area.key], number(scheme.points(area), 1)) for area in scheme.areas]
        bonus = f" + {number(scheme.bonus, 1)}" if scheme.bonus else ""
        maximum = "–" if self.grade._is_excused else f"{final_grade.POINTS}{bonus}"
        totals.append((_("Course total"), self.grade.total, maximum))
        areas: list[Cells] = [(_("Area"), _("Points"), _("Out of"), _("Awaiting grading"), _("Not submitted"))]
        for title, points, out_of in totals:
            areas.append((title, _or_dash(points.earned), out_of, _or_dash(points.waiting), _or_dash(points.open)))
        exercises: list[Cells] = [(_("Exercise"), _("Points"), _("Out of"), _("Exercise score"), _("Status"))]
        for exercise in self.exercises:
            worth = number(scheme.worth(exercise.name), 1)
            remarks = "; ".join(filter(None, [exercise.status, self._drop_remark(exercise)]))
            exercises.append((exercise.name, _or_dash(exercise.points.earned), worth, exercise.score, remarks))
        exercises += [(row["assignment"], "", "", points_of(row), remarks_of(row)) for row in self.others]
        return areas, exercises

    def _drop_remark(self, exercise: Exercise) -> str:
        if exercise.name not in self.grade._dropped:
            return ""
        # Early in the term, this is usually work that isn't due yet, which the learner shouldn't take for optional.
        return _("dropped from the total") if exercise.score else _("dropped while it has no score")

    def __str__(self) -> str:
        feedback = [_("Feedback for {name}:", name=name) + f" {path}" for name, path in self.feedback]
        if self.is_graded:
            areas, exercises = self.tables()
            # The tables' first three columns line up with each other.
            widths = [max(len(row[i]) for row in (*areas, *exercises)) for i in range(3)]
            lines = [aligned(exercises, "<>>><", widths), "", aligned(areas, "<>>>>", widths), "", self.result()]
        else:
            begun = [(exercise.name, exercise.state) for exercise in self.exercises if exercise.state]
            lines = [_("Nothing has been graded yet.")]
            if begun:
                lines += ["", aligned(begun, "<<"), ""]
        heading = syllabus_summary.lines(self.syllabus, self._dues)
        return "\n".join([*heading, *lines, *feedback, *self.steps()]).rstrip()


def of_one(course: Course, rows: Iterable[Row], is_theirs: bool = True) -> Progress:
    """Build a learner's progress from their rows and, if `work/` is theirs, from their saved notebooks."""
    syllabus = course.syllabus
    is_student = course.role == "student"
    counted = syllabus.scheme.cores
    rows = [row for row in rows if syllabus._offers(row["assignment"], is_shared=course.role != "solo")]
    submitted = {row["assignment"]: row for row in rows if row["status"] != grade_status.NOT_SUBMITTED}
    if not is_theirs:
        submitted |= {row["assignment"]: row for row in rows if "doubt" in row}
    if is_theirs and not is_student:
        # An assignment isn't in the gradebook until it's first graded.
        folders = grade_status.Folders(course.config)
        for name in counted:
            if name not in submitted and grade_status.handed_in_by(folders, name):
                submitted[name] = {"assignment": name, "status": grade_status.NOT_COLLECTED, "score": None, "parts": ()}
    grade = final_grade.block_of(submitted.values(), syllabus.scheme)
    available = course.assignments()
    exercises = []
    for name, points in grade.exercises.items():
        row = next((row for row in rows if row["assignment"] == name), {})
        due = syllabus.due(name) or row.get("duedate")
        if due and row.get("extension"):
            due += row["extension"]
        exercise = Exercise(name, is_there=name in available, points=points, row=submitted.get(name), due=due)
        if is_theirs and name not in submitted and (notebook := notebook_named(course.work / name, name)):
            exercise = replace(exercise, begun=True, run=last_run(notebook))
        exercises.append(exercise)
    uncounted = [row for name, row in submitted.items() if name not in counted]
    pages = [(row["assignment"], page) for row in rows for page in row.get("feedback", ())]
    feedback = [(name, Path(os.path.relpath(page, course.root)).as_posix()) for name, page in pages]
    return Progress(exercises, uncounted, grade, is_theirs, syllabus=syllabus, is_student=is_student, feedback=feedback)


@dataclass(frozen=True)
class Sorry:
    """A one-line explanation to display when there's no progress to show."""

    why: str

    def __str__(self) -> str:
        return self.why.replace("`", "")


def _or_dash(points: float) -> str:
    return number(points, 1) if points else "–"

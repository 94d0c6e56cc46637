"""One run of `faultlab grade`: find the submissions that need grading, judge them, and record each result."""

import datetime
import time
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import closing
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from autograder import errors, sandbox
from autograder.batch.local import InPlace, Judges, Processes
from autograder.batch.process import NotJudged
from autograder.batch.regrade import Regrade
from autograder.grades import private_tests
from autograder.grades.record import ClassGrades
from autograder.grades.status import RECORD
from autograder.judge import postgres
from autograder.judge.job import Job, Judged, Settings
from autograder.nbgrader_ext import database, own_work, pipeline, private_rule, publishing, recording
from autograder.sandbox import backends, watch
from autograder.submissions import released_files
from autograder.submissions.notebook_cells import Data, Trusted
from autograder.workflow import deadlines, feedback, grades, grading_state, instructor, late_days, learner
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _, ngettext

CHECK_EVERY_S = 2.0  # how often to call `Judges.check` while waiting for a result


@dataclass
class Run:
    """`say` prints a line of output. Afterward, `done` lists the students processed, including those in `failed`."""

    course: Course
    assignment: str
    say: Callable[[str], None]
    jobs: int | None = None
    cluster: str | None = None
    done: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    version_notes: dict[str, str] = field(default_factory=dict)  # from `instructor.collect`
    record: ClassGrades | None = None  # from `grades.with_related`
    # By student, the edited files that the released ones replaced.
    _replaced: dict[str, list[str]] = field(default_factory=dict, init=False)

    @cached_property
    def _settings(self) -> Settings:
        try:
            return pipeline.JudgeExecute(config=self.course.config).settings_for(self.assignment)
        except ValueError as error:
            raise CourseError(str(error)) from error

    def grade(self, students: list[str], again: bool, whole_class: bool) -> None:
        """Grade new and changed submissions, or with `again`, all of them. Without `whole_class`, pass one student."""
        course, assignment = self.course, self.assignment
        with course.api.gradebook as gradebook:
            database.add_indexes(gradebook.engine)
        regrade = Regrade(course.grading, assignment, self._settings)
        forced = set(students) if again else set()
        if whole_class:
            forced = self._students_to_resume(regrade, students, again) or forced
        if not (self._settings.withholds_private or private_tests.read(course.grading, assignment).is_empty):
            forced |= {s for s in students if private_tests.is_pending(course.grading, assignment, s)}
        graded, notes = self._find_graded([s for s in students if s not in forced])
        todo = [s for s in students if s not in graded]
        without_feedback = self._update_already_graded(sorted(graded), notes)
        for student in todo:
            if student in self.version_notes:
                self.say(self.version_notes[student])
        total = len(todo) + len(without_feedback)
        for student in without_feedback:
            self._report_outcome(student, total, self._finish(student))
        if todo:
            self.record = None
            with closing(self._judges(todo)) as judges:
                if again and whole_class:
                    regrade.begin(todo)
                self._grade_all(judges, todo, total, regrade)
        if whole_class:
            regrade.end()
        self._note_released_files()
        self._note_withheld_tests()
        self.record = self.record or grades.with_related(course, assignment)
        rows = [
            grade.notebook.row for name, grade in self.record.of(assignment).items() if whole_class or name in students
        ]
        for line in deadlines.replaced_on_time(course, assignment, rows):
            self.say(line)
        learner.fetch_feedback(course, assignment)

    def _update_already_graded(self, graded: list[str], notes: list[str]) -> list[str]:
        """Update the late penalties of students who are already graded, and return those who need a new page."""
        deadlines.bring_up_to_date(self.course, self.assignment, graded)
        if graded:
            self.record = grades.with_related(self.course, self.assignment, verified=graded)
            line = ngettext(
                "Skipped {n} submission that's already graded. Use --again to regrade.",
                "Skipped {n} submissions that are already graded. Use --again to regrade.",
                len(graded),
            )
            for note in (line, *notes):
                self.say(note)
        return feedback.due(self.course, self.assignment, graded, self.record)

    @cached_property
    def _versions(self) -> dict[str, list[Data]]:
        course = self.course.api.coursedir
        return {name: pipeline.released_versions(course, self.assignment, name) for name in self._trusted}

    @cached_property
    def _released(self) -> released_files.ReleasedFiles:
        return released_files.load(self.course.config, self.assignment)

    def _find_graded(self, students: list[str]) -> tuple[set[str], list[str]]:
        """Return the students who need no grading, and notes on what has changed since they were graded.

        Like a changed test, changed data doesn't alter a grade until the instructor asks for it."""
        graded, changed, with_other_tasks, notes = set(), {}, [], []
        with grading_state._gradebook(self.course) as gradebook:
            for student, record in grading_state.current_records(self.course, self.assignment, students):
                graded.add(student)
                if names := self._released.changed_since(record, self._folder(student)):
                    changed[student] = names
                if recording.has_other_tasks(gradebook, record):
                    with_other_tasks.append(student)
        if changed:
            text = N_(
                "These files changed after grading: {names}. The grades of {students} still use the old ones. To "
                "update them, run `faultlab grade {name} --again`."
            )
            files = released_files.listed(set().union(*changed.values()))
            notes.append(_(text, names=files, students=released_files.listed(changed), name=self.assignment))
        if with_other_tasks:
            text = N_(
                "The tasks or points have changed since an earlier version of Faultlab graded {students}. To grade "
                "that work by the current rules, run `faultlab grade {name} --again`."
            )
            notes.append(_(text, students=released_files.listed(with_other_tasks), name=self.assignment))
        return graded, notes

    def _note_released_files(self) -> None:
        if self._released.withheld:
            text = N_(
                "The grader doesn't provide unreleased files: {names}. Run `faultlab release {name}` to add them."
            )
            self.say(_(text, names=released_files.listed(self._released.withheld), name=self.assignment))
        if self._replaced:
            text = N_(
                "The released {names} replaced a different copy from {students}. If students should edit a file, list "
                "it in c.Autograde.exclude_overwriting and regrade with --again."
            )
            names = {name for replaced in self._replaced.values() for name in replaced}
            self.say(_(text, names=released_files.listed(names), students=released_files.listed(self._replaced)))

    def _note_withheld_tests(self) -> None:
        if not self._settings.withholds_private:
            return
        until = private_rule.withheld_until(self.course.config, self.assignment) or publishing.now()
        if until == datetime.datetime.max:
            text = N_("Private checks and seeds run after the due date. Set one with `faultlab deadline {name} --due`.")
            self.say(_(text, name=self.assignment))
        else:
            text = N_("To apply the private checks and seeds, run `faultlab grade {name}` after {time}.")
            self.say(_(text, name=self.assignment, time=self.course.syllabus.local(until)))

    def _grade_all(self, judges: Judges, students: list[str], total: int, regrade: Regrade) -> None:
        start_s = time.monotonic()
        for count, (student, jobs, future) in enumerate(self._results(judges, students), start=1):
            outcome = self._finish(student, jobs, future)
            if student not in self.failed:
                regrade.reached(student)
            if count >= judges.room:  # Until the first batch is done, the pace is a poor estimate.
                outcome += time_left(time.monotonic() - start_s, count, len(students))
            self._report_outcome(student, total, outcome)

    def _students_to_resume(self, regrade: Regrade, students: list[str], again: bool) -> set[str]:
        """Return the students left by an unfinished regrade, or an empty set if this run shouldn't resume it."""
        remaining = regrade.left.intersection(students)
        if remaining and regrade.is_same and not (again and regrade.has_ended):  # `again` resumes an interrupted one
            line = ngettext(
                "Resuming an unfinished regrade: {n} submission left.",
                "Resuming an unfinished regrade: {n} submissions left.",
                len(remaining),
            )
            self.say(line)
            return remaining
        if remaining and not again:
            line = ngettext(
                "An earlier regrade with different checks or seeds stopped with {n} submission left. Use --again "
                "to regrade the whole class.",
                "An earlier regrade with different checks or seeds stopped with {n} submissions left. Use --again "
                "to regrade the whole class.",
                len(remaining),
            )
            self.say(line)
        return set()

    def _judges(self, students: list[str]) -> Judges:
        count = len(students)
        needs_postgres = postgres.is_needed(self._test_sources())
        judges: Judges
        if self.cluster:
            from autograder.batch.cluster import Cluster  # Dask takes a second to import

            judges = Cluster(self.cluster, self._settings, needs_postgres)
            for line in judges.sandboxes:
                self.say(line)
            jobs = min(count, judges.threads)
        else:
            self._require_sandbox([*map(self._folder, students)], needs_postgres)
            jobs = min(count, self.jobs or watch.cores())
            if jobs == 1:
                return InPlace()
            judges = Processes(jobs)
        line = ngettext(
            "Grading {n} submission, {jobs} at a time.", "Grading {n} submissions, {jobs} at a time.", count, jobs=jobs
        )
        self.say(line)
        return judges

    def _require_sandbox(self, folders: list[Path], needs_postgres: bool) -> None:
        settings = own_work.permit(self._settings, self.course.config, folders)
        try:
            name = settings.starter().box_name
        except sandbox.NoSandbox as error:
            raise CourseError(own_work.rejection(error, settings, self.course.config, folders)) from error
        if needs_postgres and (problem := postgres.problem()):
            raise CourseError(problem)
        if settings != self._settings:  # `permit` waived the sandbox
            self.say(own_work.notice())
            return
        self.say(backends.explain(name, bool(settings.sandbox)))
        if caution := sandbox.caution(name):
            self.say(caution)
        if needs_postgres and (caution := postgres.caution()):
            self.say(caution)

    def _folder(self, student: str) -> Path:
        return self.course.grading.joinpath("submitted", student, self.assignment)

    def _record_path(self, student: str) -> Path:
        return self.course.grading / "autograded" / student / self.assignment / RECORD

    def _results(self, judges: Judges, students: list[str]) -> Iterator[tuple[str, list[Job], Future[list[Judged]]]]:
        """Yield each submission as it finishes. At most `judges.room` submissions are in memory at a time."""
        waiting = deque(students)
        running: dict[Future[list[Judged]], tuple[str, list[Job]]] = {}
        while waiting or running:
            judges.check()
            while waiting and len(running) < judges.room:
                student = waiting.popleft()
                jobs = self._jobs_of(student)
                running[judges.submit(jobs)] = student, jobs
            finished = wait(running, timeout=CHECK_EVERY_S, return_when=FIRST_COMPLETED).done
            # Yield only the oldest, so that its slot is refilled right away.
            if oldest := next((future for future in running if future in finished), None):
                student, jobs = running.pop(oldest)
                yield student, jobs, oldest

    @cached_property
    def _trusted(self) -> dict[str, list[Trusted]]:
        with self.course.api.gradebook as gradebook:
            return {
                name: pipeline.trusted_cells(gradebook, name, self.assignment, self.course.api.coursedir)
                for name in self.course.expected(self.assignment)
            }

    def _test_sources(self) -> list[str]:
        return [cell.source for cells in self._trusted.values() for cell in cells if cell.is_test]

    def _jobs_of(self, student: str) -> list[Job]:
        folder = self._folder(student)
        released = self._released
        jobs = []
        for name, trusted in self._trusted.items():
            path = folder / f"{name}.ipynb"
            try:
                notebook, beside = pipeline.read_submitted(
                    path, trusted, list(self._trusted), self._versions[name], released
                )
            except Exception:  # `_finish` reads it again and reports the problem.
                continue
            if beside.replaced:
                self._replaced[student] = beside.replaced
            if notebook.metadata.faultlab.doctor.ungradable:
                continue
            settings = self._settings
            if not self.cluster:  # A cluster's workers aren't the user's own computer.
                settings = own_work.permit(settings, self.course.config, [folder])
            jobs.append(pipeline.job_of(notebook, beside.files, settings))
        return jobs

    def _finish(self, student: str, jobs: list[Job] | None = None, future: Future[list[Judged]] | None = None) -> str:
        """Record the result, if any, and write the feedback. Return the score and the pages, or an error message."""
        course, assignment = self.course, self.assignment
        try:
            if future is not None:
                instructor.autograde(course, assignment, student, list(zip(jobs or (), future.result(), strict=True)))
            pages = feedback.deliver(course, assignment, student)
        except Exception as error:
            self.failed.append(student)
            if isinstance(error, CourseError | NotJudged):
                return str(error)
            errors.keep(error, course.log)
            return errors.of(error, course.database)
        return " ".join([late_days.score_line(course, assignment, student), *map(course.shown, pages)])

    def _report_outcome(self, student: str, total: int, outcome: str) -> None:
        self.done.append(student)
        self.say(f"[{len(self.done)}/{total}] {student} ... {outcome}")


def time_left(spent_s: float, done: int, total: int) -> str:
    """Return a suffix for a progress line that estimates the remaining time from the pace so far."""
    if done >= total:
        return ""
    minutes, seconds = divmod(max(1, round(spent_s / done * (total - done))), 60)
    return " · " + _("about {time} left", time=f"{minutes}:{seconds:02}")

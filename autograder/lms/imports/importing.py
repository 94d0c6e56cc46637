"""`faultlab import`: turns an LMS download or a folder of work into submissions for `faultlab grade`.

The whole import is planned before anything is written, so a dry run only has to skip the last step.
"""

import contextlib
import os
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

from autograder.lms import worksheet as lms_worksheet
from autograder.lms.imports import applying, holds, timing
from autograder.lms.imports.archives import File, files_of
from autograder.lms.imports.planning import Planner
from autograder.lms.imports.report import Report, report_outcomes
from autograder.lms.records import Records
from autograder.submissions.files import finish_swaps
from autograder.workflow import earlier_work, locking, regrouping, terms
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _

ENVIRONMENTS_MAX = 10


def import_work(
    course: Course,
    source: Path | None,
    roster: Path | None = None,
    assignment: str | None = None,
    student: str | None = None,
    wait: Callable[[], None] = lambda: None,
    *,
    times: Path | None = None,
    timezone: str | None = None,
    on_time: bool = False,
    dry_run: bool = False,
) -> Report:
    """Import submissions, a roster, times, or several of them. If a whole file is rejected, nothing is imported."""
    if not (source or roster or times or on_time):
        raise CourseError(_("Nothing to import. Specify an archive, a folder, or a notebook, or pass --roster."))
    if assignment:
        course.released(assignment)
    report = Report()
    with locking.lock(course, wait), _scratch_folder(course) as scratch, earlier_work.latest_in_place(course):
        terms.require_finished(course)
        finish_swaps(course.grading / "submitted")
        files: list[File] = []
        if source:
            _check_source(course, source)
            files = [File((source.name,), source, problem=source.name)]  # until it's been read
        try:
            if source:
                tables = {os.path.abspath(path) for path in (roster, times) if path}
                files = _source_files(source, scratch, report)
                files = [file for file in files if os.path.abspath(file.path) not in tables]
            sheets = (lms_worksheet.read(path) for path in (times, roster) if path)
            worksheet = next(filter(None, sheets), None)
            roster = roster or (worksheet.path if worksheet else None)
            request = timing.Request(source, assignment, worksheet, times, timezone, on_time)
            plan = Planner(course, request, roster, scratch, report)
            plan.add_work(files, student)
        except CourseError as error:
            if files and not dry_run and (notes := holds.hold_all(course, files, assignment, student)):
                raise CourseError("\n".join([str(error), *notes])) from error
            raise
        if not dry_run:
            applying.apply(plan)
        for review in plan.reviews:
            report_outcomes(report, review, dry_run)
    if dry_run:
        report.told.insert(0, _("Dry run: this is what the import would report."))
        report.told.append(_("Nothing was changed. To import, run the command again without --dry-run."))
    return report


def dismiss(course: Course, assignment: str, student: str, wait: Callable[[], None] = lambda: None) -> str:
    """Stop waiting for the work of a student, or of their team, that couldn't be imported. Returns what to say."""
    with locking.lock(course, wait):
        terms.require_finished(course)
        saved = Records.read(course)
        student = saved.people.spelling(student)
        teams = regrouping.current_teams(course, assignment)
        members = next((team.members for team in teams if student in team.members), [student])
        if not any(f"{member}/{assignment}" in saved._held for member in members):
            text = N_("No work from {student} is held for {name}. Run `faultlab progress` to see what's waiting.")
            raise CourseError(_(text, student=student, name=assignment))
        holds.dismiss(saved, members, assignment)
        saved.write(course)
    text = N_("{student}: dismissed the held work for {name}. Their current submission, if any, counts.")
    return _(text, student=student, name=assignment)


@contextlib.contextmanager
def _scratch_folder(course: Course) -> Iterator[Path]:
    """Yield a folder on the submissions' file system. Its name is fixed, so the next import cleans up after a crash."""
    folder = course.grading / ".importing"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    try:
        yield folder
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _check_source(course: Course, source: Path) -> None:
    if not source.is_dir() and not source.is_file():
        raise CourseError(f"{source}: " + _("No such file or folder. Check the path and try again."))
    if course.grading.resolve().is_relative_to(source.resolve()):
        text = N_(
            "This folder contains the course's own grading/ folder. Specify a folder that contains only student "
            "submissions."
        )
        raise CourseError(f"{source}: {_(text)}")


def _source_files(source: Path, scratch: Path, report: Report) -> list[File]:
    environments: list[str] = []
    try:
        if not (files := files_of(source, scratch, environments)):
            raise CourseError(_("No files found to import. Check that this is the right archive or folder."))
    except CourseError as error:
        raise CourseError(f"{source}: {error}") from error
    report.name(N_("Skipped virtual environments and installed packages: {names}."), environments, ENVIRONMENTS_MAX)
    return files

"""Grades the instructor's solution like a submission, so that a broken test is found before students run into it."""

from collections.abc import Iterator
from dataclasses import replace

from autograder import sandbox
from autograder.judge.job import Job
from autograder.nbgrader_ext import pipeline
from autograder.submissions import released_files
from autograder.workflow import check, sources
from autograder.workflow.course import Course, CourseError
from faultlab.authoring import edits
from faultlab.checks.judging import GRADER_ERROR, RIGHT
from faultlab.i18n import LANGUAGES, N_, _, language
from faultlab.workspace import builds

REASON_CHARS_MAX = 200
NOT_TESTED = N_("Couldn't test the reference solution of {name}: {why}")


def warnings(course: Course, assignment: str) -> list[str]:
    """Return a line for each notebook whose solution doesn't earn full marks or can't be tested, without repeats."""
    try:
        return list(dict.fromkeys(line for job in _jobs(course, assignment) for line in _failures(job, assignment)))
    except (CourseError, sandbox.NoSandbox, ValueError) as error:
        return [_(NOT_TESTED, name=assignment, why=error)]


def _jobs(course: Course, assignment: str) -> Iterator[Job]:
    # The instructor's own code may run without a sandbox, although it still gets one where that's available.
    settings = replace(pipeline.JudgeExecute(config=course.config).settings(), unsafe=True)
    supporting = released_files.load(course.config, assignment)
    edited_paths = builds.read(course.root).get(assignment, builds.Entry()).edits
    folders = {locale: edits.source_folder(assignment, locale) for locale in LANGUAGES}
    edited = [locale for locale, folder in folders.items() if any(path.startswith(folder) for path in edited_paths)]
    # Unless they were edited, both languages run the same code.
    for locale in edited or LANGUAGES[:1]:
        for notebook in sources._instructor_version(course, assignment, locale).values():
            cells = check.cells_of(notebook)
            if any(cell.grade_id for cell in cells):
                yield Job(cells, supporting.files(locale), language(), "", settings)


def _failures(job: Job, assignment: str) -> Iterator[str]:
    not_passed = {name: verdict for name, verdict in job.run().judgement.verdicts.items() if verdict.status != RIGHT}
    if not not_passed:
        return
    failed = [name for name, verdict in not_passed.items() if verdict.status != GRADER_ERROR]
    first_cell = next(iter(failed or not_passed))
    why = " ".join(not_passed[first_cell].message.split())[:REASON_CHARS_MAX]
    if failed:
        text = N_("The reference solution of {name} fails these tests: {cells}. First failure: {why}")
        yield _(text, name=assignment, cells=released_files.listed(failed), why=why)
    else:
        yield _(NOT_TESTED, name=assignment, why=why)

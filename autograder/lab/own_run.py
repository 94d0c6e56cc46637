"""A run of `faultlab grade` that judges the learner's copy before it's submitted.

That way results appear sooner, and canceling leaves the previous grade as it was. The early verdicts are used only if
the submission makes exactly the same job, so they can't change a grade.
"""

import contextlib
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field

from autograder import sandbox
from autograder.batch.local import InPlace, Judges
from autograder.batch.run import Run
from autograder.judge import postgres
from autograder.judge.job import Job, Judged, versions
from autograder.judge.runner import first_line_of
from autograder.lab.pool import POOL
from autograder.lab.remote_judge import load_checks
from autograder.nbgrader_ext import own_work, pipeline
from autograder.submissions import files, released_files, sanitize
from autograder.workflow.course import CourseError
from faultlab.checks.judging import warm_up as judging_warm_up
from faultlab.i18n import _


@dataclass
class _CachingJudge(InPlace):
    """Runs jobs on the pool, and reuses the result of an identical earlier job."""

    first: Collection[str] = ()  # the grade IDs to start with
    results: list[tuple[Job, Judged]] = field(default_factory=list)

    def _run(self, job: Job) -> Judged:
        for earlier, judged in self.results:
            if earlier == job:
                return judged
        judged = POOL.run(job, self.first)
        self.results.append((job, judged))
        return judged


@dataclass
class OwnRun(Run):
    _judge: _CachingJudge = field(default_factory=_CachingJudge)

    def warm_up(self) -> None:
        """Load the checks, find the sandbox, and start the servers and judges. This runs none of the learner's code."""
        settings = own_work.permit_working_copy(self._settings, self.course.config)
        settings.starter()
        versions()  # cached for later
        sources = list(self._test_sources())
        load_checks(sources)
        POOL.warm_up(settings, sources)
        judging_warm_up.run_setups(sources)

    def judge_working_copy(self, as_clicked: Mapping[str, str], first: Collection[str] = ()) -> None:
        """Judge the notebooks in `work/`. Any that can't be judged are skipped, because grading will say why."""
        self._judge.first = first
        if postgres.is_needed(self._test_sources()) and (problem := postgres.problem()):
            raise CourseError(problem)
        settings = own_work.permit_working_copy(self._settings, self.course.config)
        # Don't fill the `_released` cache yet, because submitting may release new files.
        released = released_files.load(self.course.config, self.assignment)
        notebook_files = [f"{name}.ipynb" for name in self._trusted]
        for name, trusted in self._trusted.items():
            if path := files.notebook_named(self.course.work / self.assignment, name):
                notebook, _files = pipeline.read_submitted(
                    path, trusted, list(self._trusted), self._versions[name], released, text=as_clicked.get(path.name)
                )
                # Submitting replaces each symlink with its target.
                supporting = released.merge(path.parent, notebook_files, sanitize.language_of(notebook), links=True)
                if not notebook.metadata.faultlab.doctor.ungradable:
                    with contextlib.suppress(sandbox.NoSandbox):
                        self._judge.submit([pipeline.job_of(notebook, supporting.files, settings)])

    def unfinished_cells(self) -> Iterator[str]:
        """Describe each notebook's first cell that the grader had to stop, which may not have failed any check."""
        for job, judged in self._judge.results[-len(self._trusted) :]:
            if skipped := judged.judgement.skipped:
                position = min(skipped)
                yield _(
                    "The cell that starts with `{line}` didn't finish: {what}.",
                    line=first_line_of(job.cells[position].source),
                    what=skipped[position].rstrip("."),
                )

    def _judges(self, students: list[str]) -> Judges:
        self._require_sandbox([*map(self._folder, students)], needs_postgres=False)
        return self._judge

    def _report_outcome(self, student: str, total: int, outcome: str) -> None:
        if student in self.failed:
            raise CourseError(outcome)

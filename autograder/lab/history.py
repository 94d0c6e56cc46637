"""The results of each notebook's previous click, so that the next one starts at the first change.

A verdict depends only on the cells above it, the rest of its job, and the grader's code. The history is kept in the
grader's own memory, so it never outlives that code, no file can change it, and `faultlab grade` never sees it.
"""

from dataclasses import replace

from autograder.judge.ahead import Results
from autograder.judge.job import Job
from faultlab.checks.judging.reuse import first_change


class History:
    def __init__(self) -> None:
        self._previous: dict[tuple[str, ...], tuple[Job, Results]] = {}

    def keep(self, job: Job, results: Results) -> None:
        self._previous[_notebook_of(job)] = (job, results)

    def still_valid_for(self, job: Job) -> Results:
        previous, results = self._previous.get(_notebook_of(job), (job, Results()))
        if replace(previous, cells=job.cells) != job:
            return Results()
        return results.above(first_change(previous.cells, job.cells))


def _notebook_of(job: Job) -> tuple[str, ...]:
    """A job doesn't have its notebook's name, but the test cells tell notebooks apart."""
    return tuple(cell.grade_id for cell in job.cells if cell.grade_id is not None)

"""Judging the working copy ahead of the submission never changes a grade, and works without a sandbox."""

import contextlib
from types import SimpleNamespace

import pytest

from autograder.judge.job import Job
from autograder.lab import worker
from autograder.workflow import grading_state, learner
from autograder.workflow.course import CourseError

pytestmark = [pytest.mark.slow, pytest.mark.sandbox, pytest.mark.essential]
ME = grading_state.id_or_username(None)


@pytest.fixture
def judged(monkeypatch):
    jobs, run = [], Job.run

    def counting(job):
        result = run(job)
        jobs.append(job)
        return result

    monkeypatch.setattr(Job, "run", counting)
    return jobs


def click(tiny, notebook, send=lambda **_event: None):
    tiny.write(tiny.root / "work/counter/counter.ipynb", notebook)
    channel = SimpleNamespace(send=send, interruptible=contextlib.nullcontext)
    worker.grade(tiny.course(), "counter", channel, learner.notebook_texts(tiny.course(), "counter"))
    return tiny.grades()[ME]["score"]


def test_a_notebook_with_a_module_beside_it_is_judged_once(tiny, judged):
    tiny.write(tiny.root / "work/counter/mine.py", tiny.RIGHT.encode())
    assert click(tiny, tiny.filled("from mine import Counter")) == 5 and len(judged) == 1


def test_the_grade_is_for_the_notebook_as_it_was_at_the_click(tiny, judged):
    def autosave(**_event):
        tiny.write(tiny.root / "work/counter/counter.ipynb", tiny.filled(tiny.WRONG))

    assert click(tiny, tiny.filled(), autosave) == 5 and len(judged) == 1


def test_without_a_sandbox_only_someone_studying_alone_is_graded(tiny, judged, no_sandbox, monkeypatch):
    assert click(tiny, tiny.filled()) == 5 and len(judged) == 1 and judged[0].settings.unsafe
    monkeypatch.setenv("JUPYTERHUB_USER", ME)
    with pytest.raises(CourseError, match="sandbox"):
        click(tiny, tiny.filled(tiny.WRONG))
    assert len(judged) == 1

"""The child process that runs a judge: what it reports when a job fails or is abandoned."""

import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from types import SimpleNamespace

import pytest

from autograder.batch.process import JudgeProcess, NotJudged


def job_that_calls(function, *arguments):
    return SimpleNamespace(run=partial(function, *arguments))


def test_an_exception_in_a_job_is_reported_in_one_line():
    with closing(JudgeProcess(1)) as judge, pytest.raises(NotJudged, match=r"^ValueError: invalid literal"):
        judge.run(job_that_calls(int, "x"))


def test_closing_in_the_middle_of_a_job_is_not_reported_as_a_crash(tmp_path):
    started = tmp_path / "started"
    job = job_that_calls(exec, f"import os, time; os.mkdir({str(started)!r}); time.sleep(60)", {})
    with ThreadPoolExecutor(1) as threads:
        with closing(JudgeProcess(1)) as judge:
            future = threads.submit(judge.run, job)
            while not (started.exists() or future.done()):
                time.sleep(0.01)
        with pytest.raises(NotJudged, match="Grading was stopped"):
            future.result()


SIGTERM_IN_A_FINALIZER = """
import signal, time, weakref
from autograder.batch.shutdown import exit_on_sigterm
exit_on_sigterm()
try:
    weakref.finalize(set(), signal.raise_signal, signal.SIGTERM)
    time.sleep(30)
    print("kept running")
finally:
    print("cleaned up")
"""


def test_sigterm_during_a_finalizer_still_exits_quietly():
    child = subprocess.run([sys.executable, "-c", SIGTERM_IN_A_FINALIZER], capture_output=True, text=True, check=True)
    assert (child.stdout, child.stderr) == ("cleaned up\n", "")

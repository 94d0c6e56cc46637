"""Run grading jobs in a child process that exits when its parent does.

This doesn't use `multiprocessing`, because Dask's workers are daemonic and can't start such children. Pickle is safe
here because we control both ends: learners' code runs in a separate sandbox and never sees these pipes.
"""

import gc
import os
import sys
import threading
import time
from typing import Protocol, TypeVar

from autograder.batch import shutdown
from autograder.judge.job import Job, Judged
from autograder.sandbox import NoSandbox, watch
from faultlab.i18n import _, ngettext
from faultlab.live.child import Parent, PythonChild

ATTEMPTS = 3  # per job, if the child crashes
END_S = 5.0  # how long the child gets to stop its sandboxes and servers
# The child's program. Its arguments are `judges` and the parent's import path.
MAIN = "import sys; sys.path[:] = sys.argv[2:]; from autograder.batch.process import serve; serve(int(sys.argv[1]))"
_Result_co = TypeVar("_Result_co", covariant=True)


class _Runnable(Protocol[_Result_co]):
    """A `Job`, or other work that can be pickled."""

    def run(self) -> _Result_co: ...


class NotJudged(Exception):
    """A job couldn't be graded, through no fault of the learner. The message says why in one line."""


class JudgeProcess:
    """A child process, one of `judges` on this machine, that starts with its first job and restarts after a crash."""

    def __init__(self, judges: int) -> None:
        self._judge_count = judges
        self._process: PythonChild | None = None
        self._closed = False
        self._lock = threading.Lock()

    def run(self, job: _Runnable[_Result_co]) -> _Result_co:
        for _attempt in range(ATTEMPTS):
            with self._lock:
                if self._closed:
                    break
                if self._process is None:
                    self._process = PythonChild("-c", MAIN, str(self._judge_count), *sys.path)
                process = self._process
            try:
                result = process.call(job)
            except ConnectionError:
                self._stop()
                continue
            if isinstance(result, NotJudged):
                raise result
            return result
        if self._closed:
            raise NotJudged(_("Grading was stopped before this submission finished."))
        message = ngettext(
            "The grading process crashed {n} time. It may be out of memory; try a lower --jobs value.",
            "The grading process crashed {n} times. It may be out of memory; try a lower --jobs value.",
            ATTEMPTS,
        )
        raise NotJudged(message)

    def close(self) -> None:
        """Stop the process, even in the middle of a job."""
        self._closed = True
        self._stop()

    def _stop(self) -> None:
        with self._lock:
            process, self._process = self._process, None
        if process is not None:
            process.stop(grace_s=END_S)


def serve(judges: int) -> None:
    """Run the parent's jobs until it disconnects. This is the child's entry point."""
    watch.expect_load(judges)
    shutdown.exit_on_sigterm()
    parent = Parent(on_disconnect=_shut_down)
    gc.freeze()  # Exclude the imported modules from the collection after each job.
    while True:
        parent.respond(_run(parent.receive()))
        gc.collect()


def _run(job: Job) -> Judged | NotJudged:
    try:
        return job.run()
    except NoSandbox as error:
        return NotJudged(str(error))
    except Exception as error:  # The original might not survive pickling.
        return NotJudged(f"{type(error).__name__}: {error}")


def _shut_down() -> None:
    """Make the main thread exit through its cleanup code, and force the exit if that takes too long."""
    shutdown.terminate_main_thread()
    time.sleep(END_S)
    os._exit(1)

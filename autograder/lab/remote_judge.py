"""An `EarlyJudge` in a child process, which stays alive between clicks and exits when its parent does."""

import gc
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from typing import Self, cast

from autograder.batch import process, shutdown
from autograder.judge.ahead import CellRuns, EarlyJudge, EarlyVerdict
from autograder.judge.job import Job, Settings, fewer_collections
from autograder.sandbox import NoSandbox
from faultlab.checks.judging import Check, find
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.live.child import Parent, PythonChild

MAIN = "import sys; sys.path[:] = sys.argv[1:]; from autograder.lab.remote_judge import serve; serve()"
SPARES = 2  # one sandbox for the learner's step, and one for going back to the tasks above it


def load_checks(test_sources: Sequence[str]) -> None:
    pools = {}
    for source in test_sources:
        with suppress(NotATest, KeyError):
            check = find(parse_test(source)[0])
            if check.pool:
                pools[check.pool] = check
    for check in pools.values():
        _load_cases(check)


def _load_cases(check: Check) -> None:
    """Checks with a `pool` cache their test cases, so generating and parsing them now saves time after the click."""
    cases = [*check.examples, *(case for batch in check.batches for case in batch.cases(check.name, 0))]
    for seed in range(check.hidden):
        cases += check.hidden_cases(seed)
    if check.parse:
        for case in cases:
            with suppress(ValueError):  # the check itself reports an invalid case
                check.parse("\n".join(map(str, case)))


def start_spares(settings: Settings, files: Mapping[str, bytes]) -> None:
    """Start this process's sandboxes for the next click, assuming that it has these settings and file sizes."""
    with suppress(NoSandbox):
        settings.starter(files)._start_spares(SPARES)


class RemoteJudge:
    """Hold `lock` while using it. Its requests raise ConnectionError once the process has exited."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.process = PythonChild("-c", MAIN, *sys.path)

    def warm_up(self, settings: Settings, test_sources: Sequence[str]) -> None:
        with self.lock, suppress(ConnectionError):
            self.process.call((settings, test_sources))

    def open(self, job: Job) -> Self:
        self.process.call(job)
        return self

    def judge(self, position: int, hidden: bool) -> EarlyVerdict:
        return cast(EarlyVerdict, self.process.call((position, hidden)))

    def cell_runs(self) -> CellRuns:
        return cast(CellRuns, self.process.call("cell_runs"))

    def close(self) -> None:
        self.process.call("close")


def serve() -> None:
    shutdown.exit_on_sigterm()
    parent = Parent(on_disconnect=process._shut_down)
    while True:
        match parent.receive():
            case Job() as job:
                _serve_job(parent, job)
                settings, files = job.settings, job.files
            case (Settings() as settings, test_sources):
                with fewer_collections(), suppress(NoSandbox):
                    settings.starter()
                    load_checks(test_sources)
                gc.freeze()
                files = {}
        parent.respond(None)
        start_spares(settings, files)


def _serve_job(parent: Parent, job: Job) -> None:
    with closing(EarlyJudge(job)) as judge:
        parent.respond(None)
        while (request := parent.receive()) != "close":
            parent.respond(judge.cell_runs() if request == "cell_runs" else judge.judge(*request))

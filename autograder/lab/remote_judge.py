"""An `EarlyJudge` in a child process, which stays alive between clicks and exits when its parent does."""

import gc
import sys
import threading
from collections.abc import Sequence
from contextlib import closing, suppress
from typing import Self, cast

from autograder.batch import process, shutdown
from autograder.judge.ahead import CellRuns, EarlyJudge, EarlyVerdict
from autograder.judge.job import Job, Settings, fewer_collections
from autograder.lab.standby import Standby
from autograder.sandbox import NoSandbox
from faultlab.checks.judging import Check, find
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.live.child import Parent, PythonChild

MAIN = "import sys; sys.path[:] = sys.argv[1:]; from autograder.lab.remote_judge import serve; serve()"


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


class RemoteJudge:
    """Hold `lock` while using it. Its requests raise ConnectionError once the process has exited."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.process = PythonChild("-c", MAIN, *sys.path)

    def warm_up(self, settings: Settings, test_sources: Sequence[str]) -> None:
        with self.lock, suppress(ConnectionError):
            self.process.call((settings, test_sources))

    def open(self, job: Job, top: Job) -> Self:
        """`top` is for `Standby.prepare`, once the job is closed."""
        self.process.call((job, top))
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
    with closing(Standby()) as standby:
        while True:
            match parent.receive():
                case (Job() as job, top):
                    _serve_job(parent, job, standby)
                case (Settings() as settings, test_sources):
                    with fewer_collections(), suppress(NoSandbox):
                        settings.starter()
                        load_checks(test_sources)
                    gc.freeze()
                    top = Job([], {}, "en", "", settings)
            parent.respond(None)
            standby.prepare(top)


def _serve_job(parent: Parent, job: Job, standby: Standby) -> None:
    with closing(EarlyJudge(job, standby.take)) as judge:
        parent.respond(None)
        while (request := parent.receive()) != "close":
            parent.respond(judge.cell_runs() if request == "cell_runs" else judge.judge(*request))

"""Runs the checks on a known answer in this process. There's no sandbox, so use it only for code that you trust."""

import builtins
import ctypes
import sys
import traceback
from collections.abc import Iterable
from importlib.util import find_spec
from typing import Any

from autograder.calibration.loading import Candidate, GateError, Task
from autograder.judge import postgres
from autograder.sandbox.watch import patience
from faultlab.checks import judging
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.runtime.wire import Message

SETTLE_S = 0.02
ANSWER_TIMEOUT_S = 3.0
AVAILABLE = ("faultlab", "faultlab.errors", "faultlab.checks", "faultlab.sim")


def available(module: str) -> bool:
    """Return whether an answer may import this course module. In the sandbox, most others are missing or stubs."""
    return module in AVAILABLE or module.startswith("faultlab.sim.")


def submission(candidate: Candidate) -> dict[str, Any]:
    """Run a candidate's code and return its namespace. A mutant stops at an import that isn't `available`."""

    def guarded_import(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
        modules = [name]
        if name == "faultlab":  # `from faultlab import models` imports a module too
            modules += filter(find_spec, [f"faultlab.{part}" for part in fromlist or ()])
        for module in modules:
            if module.partition(".")[0] in ("faultlab", "autograder") and not available(module):
                raise ModuleNotFoundError(f"{module} isn't available during grading", name=module)
        return builtins.__import__(name, globals, locals, fromlist, level)

    namespace = {"__name__": "__main__", "__builtins__": {**vars(builtins), "__import__": guarded_import}}
    try:
        exec(compile(candidate.code, f"<{candidate.name}>", "exec"), namespace)
    except ModuleNotFoundError as error:
        if not candidate.meant or available(error.name or ""):  # only a mutant may have a forbidden import
            raise GateError(f"{candidate.name}: {error}") from error
    except Exception as error:
        raise GateError(f"{candidate.name}: failed to run: {type(error).__name__}: {error}") from error
    return namespace


def stop_threads(names: dict[str, Any]) -> None:
    """Interrupt every thread that's still in a submission's code, so an endless loop doesn't slow down later runs."""
    for thread_id, frame in sys._current_frames().items():
        if any(caller.f_globals is names for caller, _line in traceback.walk_stack(frame)):
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread_id), ctypes.py_object(SystemExit))


class _DirectChannel(LocalChannel):
    """Runs a node's handlers in the calling thread, which saves two thread switches for each one.

    This is safe because handlers make no callbacks, and the RPC server's watchdog stops one that hangs."""

    def send(self, message: Message) -> None:
        if message["op"] in ("steps", "world"):
            message = {**message, "alone": True}  # tells the RPC server not to hand the call to a thread
        super().send(message)


class Bench:
    """The test harness for one candidate. Its checks share cached results, as they do in grading."""

    def __init__(self, task: Task, candidate: Candidate) -> None:
        self._task = task
        self._namespace = submission(candidate)
        self._subject = self._connect()

    def _connect(self) -> Subject:
        factor = patience()  # like the grader, allow more time on a busy machine
        channel = _DirectChannel(self._namespace)
        return Subject(channel, answer_timeout_s=ANSWER_TIMEOUT_S * factor, settle_s=SETTLE_S * factor, patience=factor)

    def clear_cache(self) -> None:
        self._subject.memo.clear()

    def judge(self, check: judging.Check, seeds: Iterable[int], shorten: bool = False) -> judging.Verdict:
        objects = [named(name) for name in self._task.objects[check.name]]
        verdict = judging.judge(check, self._subject, objects, hidden=True, seeds=seeds, shorten=shorten)
        # Without PostgreSQL, every mutant would count as killed.
        if verdict.status == NOT_HERE and self._task.name in postgres.TOPICS:
            raise GateError(f"{check.name}: {verdict.message}")
        if verdict.lost:
            stop_threads(self._namespace)
            self._subject = self._connect()
        return verdict

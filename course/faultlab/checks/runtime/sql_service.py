"""One instance of a learner's database service, which the judge can call and crash. It's copied into the sandbox."""

import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from decimal import Decimal
from types import FrameType, FunctionType
from typing import Any, NamedTuple

from faultlab.checks.runtime import sql_threads
from faultlab.checks.runtime.sql_batches import numbers_in
from faultlab.checks.runtime.sql_client import Connection
from faultlab.checks.runtime.sql_state import ProcessState

# How often a crashed instance may try its connection before we force its thread out, and before we suspend the thread.
RETRIES_MAX, ESCAPES_MAX = 4, 64
# Nothing else runs while a call sleeps, and a check repeats a conflict dozens of times. A realistic backoff would only
# use up the check's time limit. It isn't zero, so that a loop with a deadline doesn't use up its steps instead.
SLEEP_MAX_S = 0.01

_real_sleep = time.sleep
_current = threading.local()


class Crashed(BaseException):
    """Unwinds the call of an instance that has crashed."""


class Record(NamedTuple):
    key: str
    account: str
    payee: str
    amount: int
    status: str


class Processor:
    def __init__(self, ask: Callable[..., Any]) -> None:
        self._ask = ask

    def pay(self, key: str, account: str, payee: str, amount: int) -> Any:
        return self._ask("pay", *_to_plain_data([key, account, payee, amount]))

    def records(self) -> list[Record]:
        return [Record(*record) for record in self._ask("records")]


class Instance:
    """`gate` sends a request to the judge, which responds with None to crash the instance.

    Instances with different values of `process` hash strings differently, as separate processes do."""

    def __init__(self, cls: type, gate: Callable[..., Any], process: int = 0) -> None:
        self._gate = gate
        self._crashed = False
        self._retries = 0
        _shorten_sleeps(cls)
        self._state = ProcessState(cls, process)
        with self._running():
            self._service = cls(Connection(self._ask), Processor(self._ask))

    def call(self, method: str, args: Sequence[Any], overlaps: bool = False) -> Any:
        """`overlaps` is ignored, because instances share no locks."""
        with self._running():
            return _to_plain_data(getattr(self._service, method)(*args))

    def _numbers(self, methods: Sequence[str]) -> list[int]:
        return numbers_in(self._service, methods)

    @staticmethod
    def _stop_all() -> None:
        """End the instances' threads and restore the notebook's variables."""
        try:
            sql_threads.stop_all()
        finally:
            ProcessState.deactivate()

    @contextmanager
    def _running(self) -> Iterator[None]:
        self._caller_id = threading.get_ident()
        self._state.activate()
        _current.is_in_call = True
        try:
            with sql_threads.watched():
                yield
        finally:
            _current.is_in_call = False

    def _ask(self, *request: Any) -> Any:
        if threading.get_ident() != self._caller_id:
            raise RuntimeError("in a check, only the thread that called the method can use db and processor")
        if self._crashed:
            self._retries += 1
            if self._retries > ESCAPES_MAX:
                threading.Event().wait()  # forever
            if self._retries > RETRIES_MAX:
                _break_retry_loop(after_lines=(self._retries - RETRIES_MAX) % 8)  # cycle through the next 8 lines
        elif (response := self._gate(*request)) is not None:
            self._state.activate()  # Another instance may have run in the meantime.
            return response
        self._crashed = True
        raise Crashed


def _sleep(seconds: float) -> None:
    if getattr(_current, "is_in_call", False):
        seconds = min(seconds, SLEEP_MAX_S)
    _real_sleep(seconds)


def _shorten_sleeps(cls: type) -> None:
    """Replace `time.sleep`, also where the service's module imported it by name. Outside a call, it's unaffected."""
    members = (item for base in getattr(cls, "__mro__", ()) for item in vars(base).values())
    for namespace in (vars(time), *(member.__globals__ for member in members if isinstance(member, FunctionType))):
        if namespace.get("sleep") is _real_sleep:
            namespace["sleep"] = _sleep


def _break_retry_loop(after_lines: int) -> None:
    """Break out of a retry loop that catches everything, by raising from inside its handler.

    Otherwise every crash would leak a thread, and the sandbox limits those. We can't tell which line is outside the
    `try` block, so the caller varies `after_lines`."""

    def trace(_frame: FrameType, event: str, _arg: Any) -> Any:
        nonlocal after_lines
        if event == "line":
            after_lines -= 1
            if after_lines <= 0:
                raise Crashed
        return trace

    frame: FrameType | None = sys._getframe()
    while frame is not None and frame.f_code not in (Instance.call.__code__, Instance.__init__.__code__):
        if frame.f_globals.get("__name__") not in (__name__, Connection.__module__, "contextlib"):
            frame.f_trace = trace
        frame = frame.f_back
    sys.settrace(sys.gettrace() or (lambda *_event: None))  # `f_trace` works only while tracing is on


def _to_plain_data(value: Any) -> Any:
    """Convert whole decimals to ints and iterators to lists, so that they reach the judge as data."""
    if isinstance(value, Decimal):
        return int(value) if value.is_finite() and value == value.to_integral_value() else float(value)
    if isinstance(value, tuple):
        return tuple(map(_to_plain_data, value))
    return list(map(_to_plain_data, value)) if isinstance(value, list | Iterator) else value

"""A deterministic payment processor for long runs of a `PaymentBreaker`. This file is copied into the sandbox.

A long run has too many calls to send a message for each. So `Recorder` runs it next to the learner's code and records
what the calls return, and the judge then repeats the run from that recording (`exercises/bank/resilience/monitor.py`).
"""

import marshal
from collections.abc import Iterable, Mapping, Sequence, Sized
from contextlib import suppress
from heapq import heappop, heappush
from itertools import count, cycle
from typing import Any

from faultlab.checks.runtime.leftovers import Leftovers
from faultlab.checks.runtime.wire import decode, encode
from faultlab.sim.plain import Visited, checked, plain

Request = tuple[str, str]  # ("send" or "ask", payment)
Step = tuple[str, Sequence[Any], Mapping[str, Any]]  # a method of `World`, and its arguments

OUTCOMES = OK, ERROR, LOST_REQUEST, LOST_RESPONSE = "ok", "error", "lost_request", "lost_response"
REQUESTS_MAX = {"pay": 1, "answer": 0, "tick": 5}
WINDOW_MS = 30_000
DRAIN_S, DRAIN_S_PER_PAYMENT = 150, 3  # enough to query and then send each payment, at one request per tick
# What a run may spend on copying saved state, in bytes. Anything but built-in data is much slower to copy.
COPY_BUDGET, COST_PER_ITEM = 100_000_000, 2_500


class Halt(Exception):
    """The breaker made requests that the run can't continue from."""


class OverBudget(BaseException):
    """The saved state is too large to finish the run, which breaks no rule."""


class World:
    """Times are whole milliseconds, so that both processes compute the same ones."""

    def __init__(self) -> None:
        self.now_ms = 0
        self.call_count = 0
        self.times_paid: dict[str, int] = {}
        self.unconfirmed: dict[str, None] = {}  # an ordered set of the payments without a "paid" response
        self.in_flight: set[str] = set()
        self._due: list[tuple[int, int, str, str]] = []  # a heap of (time, serial number, payment, response)
        self._response_times: set[int] = set()
        self._serials = count()
        self.processor()

    def start_breaker(self) -> None:
        raise NotImplementedError

    def call_breaker(self, method: str, args: tuple[Any, ...]) -> Sequence[Request]:
        raise NotImplementedError

    def run(self, steps: Iterable[Step]) -> None:
        """Run the steps, and then give the breaker time to finish with a healthy processor."""
        self.start_breaker()
        with suppress(Halt):
            for name, args, keywords in steps:
                getattr(self, name)(*args, **keywords)
            self.processor()
            for _second in range(DRAIN_S + DRAIN_S_PER_PAYMENT * len(self.times_paid)):
                if not self.unconfirmed:
                    break
                self.wait(1)
            self.wait(DRAIN_S)  # a duplicate can come late

    def processor(self, sends: str = OK, asks: str = OK, latency_s: float = 0.25) -> None:
        """From now on, each kind of request cycles through its `OUTCOMES`, which are separated by spaces."""
        self._outcomes = {"send": cycle(sends.split()), "ask": cycle(asks.split())}
        self._latency_ms = max(1, round(1000 * latency_s))

    def pay(self, count: int, gap_s: float = 0) -> None:
        for _payment in range(count):
            self.pay_id(f"p{len(self.times_paid) + 1}")
            self.wait(gap_s)

    def pay_id(self, payment: str) -> None:
        if payment and payment not in self.times_paid:
            self.times_paid[payment] = 0
            self.unconfirmed[payment] = None
            self._call("pay", payment)

    def wait(self, seconds: float) -> None:
        end_ms = self.now_ms + round(1000 * seconds)
        while self._next_event_ms() <= end_ms:
            self._deliver_next_event()
        self.now_ms = end_ms

    def wait_for_request(self) -> None:
        """Stop right after a tick that makes a request, such as a probe."""
        end_ms = self.now_ms + 1000 * DRAIN_S
        while self.unconfirmed and self.now_ms < end_ms:
            before = len(self.in_flight)
            self._deliver_next_event()
            if len(self.in_flight) > before:
                return

    def wait_for_response(self) -> None:
        before = len(self._due)
        while self._due and len(self._due) >= before:
            before = len(self._due)
            self._deliver_next_event()

    def restart(self, down_s: float = 0) -> None:
        self.now_ms += round(1000 * down_s)
        self._due.clear()
        self.in_flight.clear()
        self.start_breaker()

    def open_another_breaker(self) -> None:
        """Fail some payments on a breaker with a separate store, which must not affect this one."""

    def make_payment(self, payment: str) -> None:
        self.times_paid[payment] += 1

    def _next_event_ms(self) -> int:
        tick_ms = self.now_ms // 1000 * 1000 + 1000
        return min(tick_ms, self._due[0][0]) if self._due else tick_ms

    def _deliver_next_event(self) -> None:
        self.now_ms = self._next_event_ms()
        if self.now_ms % 1000 == 0:
            self._call("tick")
            return
        _at_ms, _serial, payment, response = heappop(self._due)
        self.in_flight.remove(payment)
        if response == "paid":
            self.unconfirmed.pop(payment, None)
        self._call("answer", payment, response)

    def _call(self, method: str, *args: str) -> None:
        self.call_count += 1
        requests = self.call_breaker(method, (self.now_ms / 1000, *args))
        for action, payment in requests:
            if len(requests) > REQUESTS_MAX[method] or payment in self.in_flight:
                raise Halt
            self.in_flight.add(payment)
            response = self._execute(action, payment)
            heappush(self._due, (self._response_time_ms(), next(self._serials), payment, response))

    def _execute(self, action: str, payment: str) -> str:
        outcome = next(self._outcomes[action])
        if action == "send" and outcome in (OK, LOST_RESPONSE):
            self.make_payment(payment)
        if outcome == OK:
            return "paid" if self.times_paid[payment] else "unpaid"
        return "error" if outcome == ERROR else "timeout"

    def _response_time_ms(self) -> int:
        """Avoid the ties that the contract leaves open: a response on a tick, or exactly one window after another."""
        at_ms = self.now_ms + self._latency_ms
        while at_ms % 1000 == 0 or at_ms - WINDOW_MS in self._response_times:
            at_ms += 1
        self._response_times.add(at_ms)
        return at_ms


class Store:
    def __init__(self, before_restart: "Store | None" = None) -> None:
        self._bytes: bytes = before_restart._bytes if before_restart else marshal.dumps(None)
        self._objects: Any = before_restart._objects if before_restart else None
        self._budget: int = before_restart._budget if before_restart else COPY_BUDGET

    def load(self) -> Any:
        self._spend(len(self._bytes))
        return marshal.loads(self._bytes) if self._bytes else plain(self._objects)

    def save(self, data: Any) -> None:
        try:
            self._bytes = marshal.dumps(data, 2)  # version 2 doesn't keep shared references, and neither does `plain`
            self._spend(len(self._bytes))
        except ValueError:
            visited = Visited()
            self._bytes, self._objects = b"", checked(data, "save()", "accept", "data", visited)
            self._spend(COST_PER_ITEM * sum(len(part) for part in visited if isinstance(part, Sized)))

    def _spend(self, cost: int) -> None:
        self._budget -= cost
        if self._budget < 0:
            raise OverBudget


class Recorder(World):
    def __init__(self, breaker_class: Any) -> None:
        super().__init__()
        self.returned: dict[int, Any] = {}  # by the call's number, without the calls that made no requests
        self._class = breaker_class
        self._store = Store()
        self._shared_state = Leftovers()
        self._shared_state.watch(breaker_class)

    def start_breaker(self) -> None:
        self.call_count += 1
        self._shared_state.reset()  # globals and class attributes don't survive a crash
        self._store = Store(self._store)
        self._breaker = self._class(self._store)

    def call_breaker(self, method: str, args: tuple[Any, ...]) -> Sequence[Request]:
        # A response's strings come off the network, so they're equal to the breaker's but not the same objects.
        if method == "answer":
            args = (args[0], *("".join(list(text)) for text in args[1:]))
        value = getattr(self._breaker, method)(*args)
        if value is None or (type(value) is list and not value):
            return ()
        value = self.returned[self.call_count] = decode(encode(value, lambda _object: 0), lambda ref: ref["type"])
        is_bare_request = len(value) == 2 and value[0] in ("send", "ask")
        return [value] if is_bare_request else value

    def open_another_breaker(self) -> None:
        with suppress(Exception):
            other = self._class(Store())
            for number in range(6):
                if other.pay(self.now_ms / 1000, f"other{number}"):
                    other.answer(self.now_ms / 1000, f"other{number}", "error")

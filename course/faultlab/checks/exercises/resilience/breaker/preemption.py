"""Finds races in a circuit breaker by pausing one call before each of its lines in turn, and running another there.

This file's source runs next to the learner's code, as the prelude of a test case. Each search returns the place where
a pause exposed a race, as (function, line number), or None. Timing can make a search miss a race, but not invent one.
"""

import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from types import FrameType
from typing import Any, Protocol

from faultlab.errors import HTTPError
from faultlab.sim.unwinding import is_entering_with

LINES_MAX = 100  # how many lines of a call to try
FAILURES_MAX = 13  # how many failures a breaker gets to open
POLL_S, POLLS_MAX = 0.0005, 20  # after this many polls, a call is assumed to be waiting for the paused one

Place = tuple[str, int]


class Breaker(Protocol):
    state: str

    def call(self, request: Callable[[], object]) -> object: ...


class Call(threading.Thread):
    """A call that waits inside its request until `end` is called, and can be paused before any line."""

    def __init__(self, breaker: Breaker) -> None:
        super().__init__(daemon=True)
        self.breaker = breaker
        self.lines_until_pause = 0  # counts down, and 0 means no pause
        self.paused_at: Place | None = None
        self.is_admitted = self.fails = self.has_returned = False
        self.state_after = ""
        self.stopped = threading.Event()  # set while the call is paused, inside its request, or over
        self.may_continue, self.may_end = threading.Event(), threading.Event()

    def run(self) -> None:
        sys.settrace(self.trace)
        with suppress(Exception):
            self.breaker.call(self.request)
            self.has_returned = True
        sys.settrace(None)
        with suppress(Exception):
            self.state_after = self.breaker.state
        self.stopped.set()

    def trace(self, frame: FrameType, event: str, _arg: object) -> Any:
        if frame.f_globals is globals() or frame.f_globals is vars(threading):
            return None
        if event == "line" and self.lines_until_pause:
            self.lines_until_pause -= 1
            if not self.lines_until_pause:
                self.paused_at = (frame.f_code.co_name, frame.f_lineno)
                self.stopped.set()
                self.may_continue.wait()
        return self.trace

    def request(self) -> str:
        self.is_admitted = True
        self.lines_until_pause = 0
        self.stopped.set()
        self.may_end.wait()
        if self.fails:
            raise HTTPError(503)
        return "ok"

    def end(self, *, fails: bool = False) -> None:
        self.fails = fails
        if self.is_admitted:  # a rejected call is already over
            self.stopped.clear()
        self.may_end.set()

    def resume(self) -> None:
        if self.paused_at:
            self.stopped.clear()
            self.may_continue.set()
        self.stopped.wait()

    def run_until_blocked(self) -> None:
        for _poll in range(POLLS_MAX):
            if self.stopped.wait(POLL_S):
                return
            # Usually the thread can be seen entering `with lock:`, which saves the remaining polls.
            frame = sys._current_frames().get(self.ident or 0)
            if frame and is_entering_with(frame.f_code, frame.f_lasti):
                return


def outage() -> None:
    raise HTTPError(503)


def ready_for_probes(breaker_class: Callable[..., Breaker], **settings: int) -> Breaker:
    now_s = 100.0
    breaker = breaker_class(lambda: now_s, **settings)
    for _failure in range(FAILURES_MAX):
        with suppress(Exception):
            breaker.call(outage)
    now_s += 45
    return breaker


def start_calls(breaker: Breaker, count: int) -> list[Call]:
    """Start calls one at a time, and leave each inside its request unless it's rejected."""
    calls = [Call(breaker) for _call in range(count)]
    for call in calls:
        call.start()
        call.stopped.wait()
    return calls


def overtake(paused: Call, begin_other: Callable[[], None], other: Call) -> None:
    """Once `paused` has stopped, let `other` get as far as it can, and then let both continue."""
    paused.stopped.wait()
    begin_other()
    other.run_until_blocked()
    paused.resume()
    other.stopped.wait()


def end_calls(*calls: Call) -> None:
    for call in calls:
        call.may_end.set()
        call.join()


def search(try_pause: Callable[[int], tuple[Call, bool]]) -> Place | None:
    """`try_pause(n)` pauses a call before its nth line, and returns that call and whether a race showed."""
    for line in range(1, LINES_MAX):
        call, has_raced = try_pause(line)
        if call.paused_at is None:  # the call has fewer lines
            return None
        if has_raced:
            return call.paused_at
    return None


def race_to_start(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause that lets two calls become probes, although probes_max is 1."""

    def try_pause(line: int) -> tuple[Call, bool]:
        breaker = ready_for_probes(breaker_class)
        first, second = Call(breaker), Call(breaker)
        first.lines_until_pause = line
        first.start()
        overtake(first, second.start, second)
        end_calls(first, second)
        return first, first.is_admitted and second.is_admitted

    return search(try_pause)


def race_to_reopen(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause in a failed probe that lets a new call in. It should find the probe running or the breaker open."""

    def try_pause(line: int) -> tuple[Call, bool]:
        breaker = ready_for_probes(breaker_class)
        (probe,) = start_calls(breaker, 1)
        newcomer = Call(breaker)
        probe.lines_until_pause = line
        probe.end(fails=True)
        overtake(probe, newcomer.start, newcomer)
        end_calls(probe, newcomer)
        return probe, newcomer.is_admitted

    # A mistake that shows without a pause is for another check to report.
    _probe, needs_no_race = try_pause(0)
    return None if needs_no_race else search(try_pause)


def race_to_finish(breaker_class: Callable[..., Breaker], **settings: int) -> Place | None:
    """Find a pause that lets a failed probe reopen the breaker after a successful one has closed it."""

    def try_pause(line: int) -> tuple[Call, bool]:
        breaker = ready_for_probes(breaker_class, probes_max=2, **settings)
        failing, succeeding = start_calls(breaker, 2)
        failing.lines_until_pause = line
        failing.end(fails=True)
        overtake(failing, succeeding.end, succeeding)
        end_calls(failing, succeeding)
        return failing, succeeding.state_after == "CLOSED" and breaker.state != "CLOSED"

    breaker = ready_for_probes(breaker_class, probes_max=2, **settings)
    succeeding, failing = start_calls(breaker, 2)
    failing.fails = True
    end_calls(succeeding, failing)
    needs_no_race = breaker.state != "CLOSED"
    return None if needs_no_race else search(try_pause)


def race_to_count(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause that loses one of two failures."""

    def try_pause(line: int) -> tuple[Call, bool]:
        breaker = breaker_class(lambda: 100.0, failure_threshold=2)
        first, second = start_calls(breaker, 2)
        first.lines_until_pause = line
        first.end(fails=True)
        overtake(first, lambda: second.end(fails=True), second)
        end_calls(first, second)
        return first, breaker.state != "OPEN"

    _first, needs_no_race = try_pause(0)
    return None if needs_no_race else search(try_pause)


def race_for_ticket(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause after which a probe's failure counts, although another probe has reopened the breaker since."""

    def try_pause(line: int) -> tuple[Call, bool]:
        now_s = 100.0
        breaker = breaker_class(lambda: now_s, failure_threshold=1, probes_max=2)
        with suppress(Exception):
            breaker.call(outage)
        now_s += 45
        (first,) = start_calls(breaker, 1)
        late = Call(breaker)
        late.lines_until_pause, late.fails = line, True
        late.start()
        overtake(late, lambda: first.end(fails=True), first)
        now_s += 20
        end_calls(first, late)
        now_s += 20
        with suppress(Exception):
            breaker.call(lambda: "ok")
        return late, breaker.state != "CLOSED"

    _late, needs_no_race = try_pause(0)
    return None if needs_no_race else search(try_pause)


def race_to_close(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause that lets a successful probe close the breaker, or crash, after a failed one has reopened it."""

    def try_pause(line: int) -> tuple[Call, bool]:
        breaker = ready_for_probes(breaker_class, probes_max=2)
        succeeding, failing = start_calls(breaker, 2)
        succeeding.lines_until_pause = line
        if line:
            succeeding.end()
            overtake(succeeding, lambda: failing.end(fails=True), failing)
        failing.fails = True
        end_calls(failing, succeeding)
        is_ignored = succeeding.has_returned and breaker.state == "OPEN"
        return succeeding, failing.state_after == "OPEN" and not is_ignored

    _succeeding, needs_no_race = try_pause(0)
    return None if needs_no_race else search(try_pause)


def race_to_open(breaker_class: Callable[..., Breaker]) -> Place | None:
    """Find a pause after which a failure counts, although the breaker has opened and closed again since."""

    def try_pause(line: int) -> tuple[Call, bool]:
        now_s = 100.0
        breaker = breaker_class(lambda: now_s, failure_threshold=1)
        late, first = start_calls(breaker, 2)
        late.lines_until_pause = line
        if line:
            late.end(fails=True)
            late.stopped.wait()
        # Only a paused call can block the others, so without one, the result doesn't depend on timing.
        patience_s = POLL_S * POLLS_MAX if late.paused_at else None
        first.end(fails=True)
        first.join(patience_s)
        probe = Call(breaker)
        probe.may_end.set()
        if first.state_after == "OPEN":  # otherwise, it's waiting for a lock that the paused call holds
            now_s += 45
            probe.start()
            probe.join(patience_s)
        had_recovered = probe.state_after == "CLOSED"
        late.fails = True
        late.resume()
        end_calls(late, first)
        if probe.is_alive():
            probe.join()
        return late, had_recovered and breaker.state != "CLOSED"

    _late, needs_no_race = try_pause(0)
    return None if needs_no_race else search(try_pause)

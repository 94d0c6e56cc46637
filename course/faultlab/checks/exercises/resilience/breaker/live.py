"""The circuit breaker checks that a specification can't express: thread races and a real HTTP server.

To force a race, a check pauses calls at the two points it controls: inside the request and at a clock reading. A race
between lines that touch neither is left to `line_races.py`.
"""

import math
from collections.abc import Sequence
from functools import cache
from typing import Any

from faultlab.checks.exercises.resilience.breaker import line_races
from faultlab.checks.judging import Schedule, Trial, warm_up
from faultlab.checks.judging.results.side_by_side import Row
from faultlab.checks.judging.subject import Outcome, Pending, SubjectError
from faultlab.errors import HTTPError
from faultlab.i18n import N_, _

TRIES = 13  # how many failures a breaker gets before we conclude that it never opens
BLOCKED_S = 0.4  # how long a call may be blocked, in real time
_OVERTAKING = ("overtaken", "both fail")
_REVERSED = (True, "last")  # "last" is how the test cases of some stored verdicts say it
_PAST_RECOVERY_S = 45  # well over the default recovery_time_s


class Harness:
    """A breaker whose calls a check can pause, if `pausable`. Its threshold is measured, not assumed."""

    def __init__(self, t: Trial, *, pausable: bool, **settings: int) -> None:
        self.t, self.pausable = t, pausable
        t.clock.advance(100)  # code may mistake a time of 0 for "never"
        if pausable:
            self.breaker = self.outcome(t.start(t.objects[0], "", t.gate("clock"), **settings)).value
        else:
            self.breaker = t.new(t.clock, **settings)

    def run(self, calls: Sequence[Pending]) -> None:
        """Let calls read the clock, in this order, until each has ended or is inside its request."""
        remaining = list(calls)
        waits_left = max(8, math.ceil(BLOCKED_S / self.t.subject.settle_s))
        while remaining:
            # Paused calls go first, because the others may be waiting for them.
            call = next((call for call in remaining if call.held or call.outcome is not None), remaining[0])
            status = call.settle()
            while call.held == "clock":
                status = call.resume(self.t.clock())
            if status == "blocked":
                waits_left -= 1
            else:
                remaining.remove(call)
            self.t.expect(waits_left > 0, _("A call blocked instead of being admitted or rejected."))

    def outcome(self, call: Pending) -> Outcome:
        """Run a call and return its outcome. Raises SubjectError if the constructor fails or the code is unwritten."""
        self.run([call])
        if call.outcome is None:
            return Outcome()
        error = call.outcome.error
        if error and error.raised_by is None and (error.is_a("NotImplementedError") or not hasattr(self, "breaker")):
            raise SubjectError(error)
        return call.outcome

    def sends(self, send: Any) -> bool:
        """Call `send` through the breaker, and return whether the breaker admitted it."""
        sent = []

        def request() -> Any:
            sent.append(True)
            return send()

        if self.pausable:
            self.outcome(self.t.start(self.breaker, "call", request))
        else:
            self.t.attempt(self.breaker, "call", request)
        return bool(sent)

    def trip(self, most: int = TRIES) -> int:
        """Fail up to `most` requests, and return how many were sent. With the default, the breaker must open."""
        log_length = len(self.t.story.events)
        sent = next((n for n in range(most) if not self.sends(_outage)), most)
        del self.t.story.events[log_length:]
        self.t.note(_("requests that fail with HTTPError(503): {n}", n=sent))
        if most == TRIES:
            text = N_("Expected the breaker to admit failing requests and then open, but it sent {n} of {tries}.")
            self.t.expect(0 < sent < TRIES, _(text, n=sent, tries=TRIES))
        return sent

    def begin(self, count: int) -> list[Pending]:
        """Start calls, and leave each where it first pauses or blocks."""
        calls = []
        for _call in range(count):
            calls.append(self.t.start(self.breaker, "call", self.t.gate("request")))
            self.pause(calls[-1])
        return calls

    def pause(self, call: Pending) -> None:
        """Wait for a call to pause. If it looks blocked, it may only be slow, so a few round trips let it run."""
        if self.t.subject._is_locked_out(call) or call.settle() == "blocked":
            for _ping in range(5):
                self.t.value(self.t.objects[0])

    def _pause_at_reading(self, call: Pending, reading: int) -> None:
        """Advance a call to its clock reading with this number, counting from 1, unless it ends or blocks first."""
        self.pause(call)
        for _earlier in range(reading - 1):
            if call.held == "clock":
                call.reply(self.t.clock())
                self.pause(call)

    def hold(self, count: int) -> list[Pending]:
        """Start calls, and leave each one inside its request."""
        calls = []
        for _call in range(count):
            calls.append(self.t.start(self.breaker, "call", self.t.gate("request")))
            self.run(calls[-1:])
        self.t.equal(sum(call.held == "request" for call in calls), count, _("Requests in flight"))
        return calls

    def release(self, calls: Sequence[Pending]) -> None:
        """Let the paused calls succeed, without adding them to the call log."""
        log_length = len(self.t.story.events)
        for call in calls:
            if call.held:
                call.resume("ok")
                self.run([call])
        del self.t.story.events[log_length:]


def _outage() -> None:
    raise HTTPError(503)


def _measure_threshold(t: Trial) -> int:
    threshold = Harness(t, pausable=False).trip()
    t.story.events.clear()
    return threshold


def _show_threads(t: Trial, admitted_max: float) -> None:
    """Show one column per thread, and mark the admissions that exceed the limit. This doesn't affect the score."""
    texts = {"clock()": _("pauses in clock()"), "request()": _("is admitted")}
    threads = [event.lane for event in t.story.events if event.text == "call(request)"]
    rows, admitted = [], 0
    for event in t.story.events:
        if event.kind in ("note", "time"):
            rows.append(Row(column=None, kind="note", text=event.text, outcome=""))
        elif event.lane in threads and event.kind != "reply":
            kind = "step"
            text = texts.get(event.text, event.text)
            if event.text == "request()":
                admitted += 1
                if admitted > admitted_max:
                    kind, text = "fault", _("is admitted too. Are the check and the update under one lock?")
            elif event.kind == "done":
                text = _("ends with {outcome}", outcome=text)
            rows.append(Row(column=threads.index(event.lane), kind=kind, text=text, outcome=""))
    columns = [_("Thread {n}", n=n + 1) for n in range(len(threads))]
    t.side_by_side = {"setup": "", "columns": columns, "rows": rows, "table": [], "wrong": []}


def finish_together(t: Trial, case: Schedule) -> None:
    """Check that requests that finish at the same time are recorded one at a time.

    Each step is [race, the clock reading at which each call pauses, whether to resume in reverse]. The race is one of:

        a number        that many requests fail together, which should open the breaker
        "probes"        one probe succeeds and another fails
        "overtaken"     a failed probe pauses while a successful one finishes and a new call arrives
        "both fail"     the same, with two failed probes

    A test case can instead be the name of one of `line_races.RACES`."""
    if case and isinstance(case[0], str):
        line_races.check_race(t, case[0])
        return
    threshold = _measure_threshold(t)
    for race, reading, reverse in case:
        if isinstance(race, str):
            _race_probes(t, race, threshold, reading, reverse in _REVERSED)
        else:
            _race_failures(t, min(race, threshold), threshold, reading, reverse in _REVERSED)


def _race_failures(t: Trial, count: int, threshold: int, reading: int, is_reversed: bool) -> None:
    harness = Harness(t, pausable=True)
    harness.trip(threshold - count)
    calls = harness.hold(count)
    for call in calls:
        call.reply(error=HTTPError(503))
        harness._pause_at_reading(call, reading)
    harness.run(calls[::-1] if is_reversed else calls)
    sent = harness.trip(threshold)
    _show_threads(t, admitted_max=math.inf)
    t.equal(sent, 0, _("Requests sent after {n} failures, {m} of them simultaneous", n=threshold, m=count))


def _race_probes(t: Trial, race: str, threshold: int, reading: int, is_reversed: bool) -> None:
    harness = Harness(t, pausable=True, probes_max=2)
    harness.trip()
    t.advance(_PAST_RECOVERY_S)
    first, second = harness.hold(2)
    reply_order = [second, first] if race in _OVERTAKING else [first, second]
    for call in reply_order:
        if call is first and race in ("probes", "overtaken"):
            call.reply("ok")
        else:
            call.reply(error=HTTPError(503))
        harness._pause_at_reading(call, reading)
    newcomers = harness.begin(1) if race in _OVERTAKING else []
    harness.run([second, first] if is_reversed else [first, *newcomers, second])
    admitted = sum(call.held == "request" for call in newcomers)
    harness.release(newcomers)
    sent = harness.trip(threshold)
    _show_threads(t, admitted_max=2 if race == "both fail" else math.inf)
    if race == "both fail":
        t.equal(admitted, 0, _("Calls admitted while two failed probes were being recorded"))
    elif sent or admitted:  # either probe may count, but not both
        what = _("Only one probe may count. Failures needed to reopen after the successful one closed the breaker")
        t.equal(sent, threshold, what)


def begin_together(t: Trial, case: Schedule) -> None:
    """Each step is [threads, probes_max, whether to resume in reverse]. Each call pauses at its first clock reading.

    A test case can instead be the name of one of `line_races.RACES`."""
    if case and isinstance(case[0], str):
        line_races.check_race(t, case[0])
        return
    _measure_threshold(t)
    for threads, probes_max, reverse in case:
        harness = Harness(t, pausable=True, probes_max=probes_max)
        harness.trip()
        t.advance(_PAST_RECOVERY_S)
        calls = harness.begin(threads)
        harness.run(calls[::-1] if reverse in _REVERSED else calls)
        sent = sum(call.held == "request" for call in calls)
        harness.release(calls)
        _show_threads(t, probes_max)
        what = _("Requests sent by {n} simultaneous calls, with probes_max={limit}", n=threads, limit=probes_max)
        t.equal(sent, min(threads, probes_max), what)


def over_http(t: Trial, case: Schedule) -> None:
    """Each step is what the server does with a request. The requests are real, but the clock is virtual."""
    threshold = _measure_threshold(t)
    server = _server()
    harness = Harness(t, pausable=False)

    def sends(step: Any) -> bool:
        server.plan.set([step], then="ok")
        t.note(_("the server's next response: {step}", step=step))
        timeout_s = 0.05 if step == "hang" else None
        return harness.sends(lambda: server.operation("/balance", timeout_s=timeout_s))

    failures = 0
    for step in [*case, *[503] * (threshold + 1)]:
        t.equal(sends(step), failures < threshold, _("Whether a request is sent (failures so far: {n})", n=failures))
        if step not in (200, 404):  # a 404 comes from a healthy server
            failures += 1
    t.advance(_PAST_RECOVERY_S)
    t.equal([sends(200), sends(200)], [True, True], _("Whether two requests are sent after the server recovers"))


@cache
def _server() -> Any:
    """Start the server that all test cases in this process share."""
    from faultlab.live.http_server import HTTPServer

    server = HTTPServer()
    server.start()
    return server


warm_up.SETUPS["breaker.http"] = _server

"""The circuit breaker checks that a specification can't express: thread races and a real HTTP server.

A race is forced by pausing calls at the two places where a check can: inside the request and at a clock reading. A race
between two lines that touch neither isn't found.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import cache
from typing import Any

from faultlab.checks.judging import Schedule, Trial, _warm_up
from faultlab.checks.judging._revisions import applies
from faultlab.checks.judging.side_by_side import Row
from faultlab.checks.judging.subject import Outcome, Pending, SubjectError
from faultlab.errors import HTTPError
from faultlab.i18n import _

TRIES = 13
BLOCKED_S = 0.4


class Harness:
    """A breaker whose calls a check can pause, if `pausable`. Its threshold is measured, not assumed."""

    def __init__(self, t: Trial, *, pausable: bool, **settings: int) -> None:
        self.t, self.pausable = t, pausable
        t.clock.advance(100)
        if pausable:
            self.breaker = self.outcome(t.start(t.objects[0], "", t.gate("clock"), **settings)).value
        else:
            self.breaker = t.new(t.clock, **settings)

    def run(self, calls: Sequence[Pending]) -> None:
        """Let calls read the clock, in this order, until each has ended or is inside its request."""
        left, waits = list(calls), max(8, math.ceil(BLOCKED_S / self.t.subject.settle_s))
        while left:
            # Paused calls go first, because the others may be waiting for them.
            call = next((call for call in left if call.held or call.outcome is not None), left[0])
            status = call.settle()
            while call.held == "clock":
                status = call.resume(self.t.clock())
            waits -= status == "blocked"
            self.t.expect(waits > 0, _("A call blocked instead of being admitted or rejected."))
            left = [other for other in left if other is not call or status == "blocked"]

    def outcome(self, call: Pending) -> Outcome:
        self.run([call])
        error = call.outcome.error if call.outcome is not None else None
        if error and error.raised_by is None and (error.is_a("NotImplementedError") or not hasattr(self, "breaker")):
            raise SubjectError(error)
        return call.outcome if call.outcome is not None else Outcome()

    def sends(self, send: Any) -> bool:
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
        """Fail up to `most` requests, and return how many were sent."""
        shown = len(self.t.story.events)
        sent = next((n for n in range(most) if not self.sends(_outage)), most)
        del self.t.story.events[shown:]
        self.t.note(_("requests that fail with HTTPError(503): {n}", n=sent))
        if most == TRIES:
            message = _("Expected the breaker to admit failing requests and then open, but it sent {n} of {tries}.",
                        n=sent, tries=TRIES)  # fmt: skip
            self.t.expect(0 < sent < TRIES, message)
        return sent

    def begin(self, count: int) -> list[Pending]:
        """Start calls, and leave each where it first pauses or blocks."""
        calls = []
        for _call in range(count):
            calls.append(self.t.start(self.breaker, "call", self.t.gate("request")))
            self.pause(calls[-1])
        return calls

    def pause(self, call: Pending) -> None:
        # A silent call may only be slow. Round trips through other threads give it a chance to run.
        for _ping in range(5 if self.t.subject._is_locked_out(call) or call.settle() == "blocked" else 0):
            self.t.value(self.t.objects[0])

    def hold(self, count: int) -> list[Pending]:
        """Calls that are inside their requests."""
        calls = []
        for _call in range(count):
            calls.append(self.t.start(self.breaker, "call", self.t.gate("request")))
            self.run(calls[-1:])
        self.t.equal(sum(call.held == "request" for call in calls), count, _("Requests in flight"))
        return calls

    def release(self, calls: Sequence[Pending]) -> None:
        shown = len(self.t.story.events)
        for call in (call for call in calls if call.held):
            call.resume("ok")
            self.run([call])
        del self.t.story.events[shown:]


def _outage() -> None:
    raise HTTPError(503)


def _threshold(t: Trial) -> int:
    threshold = Harness(t, pausable=False).trip()
    t.story.events.clear()
    return threshold


def _show_threads(t: Trial, admitted_max: float) -> None:
    """Show one column per thread, and mark the admissions that exceed the limit."""
    texts = {"clock()": _("pauses in clock()"), "request()": _("is admitted")}
    threads = [event.lane for event in t.story.events if event.text == "call(request)"]
    rows, admitted = [], 0
    for event in t.story.events:
        if event.kind in ("note", "time"):
            rows.append(Row(column=None, kind="note", text=event.text, outcome=""))
        elif event.lane in threads and event.kind != "reply":
            kind, text = "step", texts.get(event.text, event.text)
            admitted += event.text == "request()"
            if event.text == "request()" and admitted > admitted_max:
                kind, text = "fault", _("is admitted too. Are the check and the update under one lock?")
            elif event.kind == "done":
                text = _("ends with {outcome}", outcome=text)
            rows.append(Row(column=threads.index(event.lane), kind=kind, text=text, outcome=""))
    columns = [_("Thread {n}", n=n + 1) for n in range(len(threads))]
    t.side_by_side = {"setup": "", "columns": columns, "rows": rows, "table": [], "wrong": []}


def finish_together(t: Trial, case: Schedule) -> None:
    """Each step is [threads or "probes", the clock reading at which each call pauses, whether to resume in reverse].

    With "overtaken", a failed probe pauses while a successful one finishes and a new call arrives.
    "both fail" is the same with two failed probes."""
    overtaking = ("overtaken", "both fail")
    if any(step[0] in overtaking for step in case) and not applies(t, "breaker", 2):
        return  # even a warm-up call could change the score of an answer that shares state between breakers
    threshold = _threshold(t)
    for threads, reading, reverse in case:
        are_probes, is_overtaken = isinstance(threads, str), threads in overtaking
        breaker = Harness(t, pausable=True, **({"probes_max": 2} if are_probes else {}))
        count = 2 if are_probes else min(threads, threshold)
        breaker.trip(TRIES if are_probes else threshold - count)
        t.advance(45 if are_probes else 0)
        calls = breaker.hold(count)
        for call in calls[::-1] if is_overtaken else calls:
            if threads in ("probes", "overtaken") and call is calls[0]:
                call.reply("ok")
            else:
                call.reply(error=HTTPError(503))
            breaker.pause(call)
            for _reading in range(reading - 1):
                if call.held == "clock":
                    call.reply(t.clock())
                    breaker.pause(call)
        newcomers = breaker.begin(1) if is_overtaken else []
        breaker.run(calls[::-1] if reverse in (True, "last") else [calls[0], *newcomers, *calls[1:]])
        admitted = sum(call.held == "request" for call in newcomers)
        breaker.release(newcomers)
        sent = breaker.trip(threshold)
        _show_threads(t, count if threads == "both fail" else math.inf)
        if threads == "both fail":
            t.equal(admitted, 0, _("Calls admitted while two failed probes were being recorded"))
        elif not are_probes:
            t.equal(sent, 0, _("Requests sent after {n} failures, {m} of them simultaneous", n=threshold, m=count))
        elif sent or admitted:  # either probe may count, but not both
            what = _("Only one probe may count. Failures needed to reopen after the successful one closed the breaker")
            t.equal(sent, threshold, what)


def begin_together(t: Trial, case: Schedule) -> None:
    """Each step is [threads, probes_max, whether to resume in reverse]. Each call pauses at its first clock reading."""
    _threshold(t)
    for threads, probes_max, reverse in case:
        breaker = Harness(t, pausable=True, probes_max=probes_max)
        breaker.trip()
        t.advance(45)
        calls = breaker.begin(threads)
        breaker.run(calls[::-1] if reverse in (True, "last") else calls)
        sent = sum(call.held == "request" for call in calls)
        breaker.release(calls)
        _show_threads(t, probes_max)
        what = _("Requests sent by {n} simultaneous calls, with probes_max={limit}", n=threads, limit=probes_max)
        t.equal(sent, min(threads, probes_max), what)


def over_http(t: Trial, case: Schedule) -> None:
    """Each step is what the server does with a request. The requests are real, but the clock is virtual."""
    threshold, server, failures = _threshold(t), _server(), 0
    breaker = Harness(t, pausable=False)

    def sends(step: Any) -> bool:
        server.plan.set([step], then="ok")
        t.note(_("the server's next response: {step}", step=step))
        return breaker.sends(lambda: server.operation("/balance", timeout_s=0.05 if step == "hang" else None))

    for step in [*case, *[503] * (threshold + 1)]:
        t.equal(sends(step), failures < threshold, _("Whether a request is sent (failures so far: {n})", n=failures))
        failures += step not in (200, 404)
    t.advance(45)
    t.equal([sends(200), sends(200)], [True, True], _("Whether two requests are sent after the server recovers"))


@cache
def _server() -> Any:
    """One server for all test cases in this process."""
    from faultlab.live.http_server import HTTPServer

    server = HTTPServer()
    server.start()
    return server


_warm_up.SETUPS["breaker.http"] = _server

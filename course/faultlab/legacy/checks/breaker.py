"""The released names of `breaker`, which the checks no longer use."""

from __future__ import annotations

import builtins
import math
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from faultlab.checks.exercises.resilience.breaker_live import _server
from faultlab.checks.judging import Failed, Schedule, Trial
from faultlab.checks.judging.subject import Outcome, Pending, Ref, SubjectError, SubjectLost
from faultlab.errors import CircuitOpenError, HTTPError, S3Error
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released

THRESHOLD, WINDOW_S, RECOVERY_S = 5, 10.0, 30.0
FAILURES_TRIED = 12
LONG_S = 45.0
START_S = 100.0
HANG_S = 0.05  # real time: how long a client waits for a server that is known to hang
PINGS = 5
STUCK_SETTLES, STUCK_S_MIN = 8, 0.4  # a call is stuck after so many settles without a sound, and so much real time

STATUSES_4XX, STATUSES_5XX = (400, 401, 403, 404, 408, 409, 422, 429, 499), (500, 501, 502, 503, 504, 507, 599)
BROKEN = ("ConnectionError", "ConnectionResetError", "ConnectionRefusedError", "BrokenPipeError")
OTHERS = ("ValueError", "KeyError", "PermissionError", "RuntimeError")
# They look like failures, and rule 3 does not name them. None ends a probe: to the breaker of the chapter another
# breaker's refusal says nothing about the service.
LOOKALIKES = {"S3Error(503)": lambda: S3Error(503, "SlowDown"), "CircuitOpenError": CircuitOpenError}
WITH_RETRY_AFTER = {"HTTPError(429, retry_after_s=5)": 429, "HTTPError(503, retry_after_s=5)": 503}
FAILURES = (*STATUSES_5XX, 600, "HTTPError(503, retry_after_s=5)", *BROKEN, "TimeoutError")
EMPTY = (None, "")  # results that are easily taken for none
ANSWERS = (*STATUSES_4XX, *OTHERS)

# Errors that no breaker raises on purpose: they are bugs, and are reported as such.
BUGS = ("TypeError", "AttributeError", "NameError", "LookupError", "ArithmeticError", "AssertionError")


@dataclass(frozen=True)
class Made:
    """A call through the breaker: how it ended, and the numbers of the requests that it sent. Of a repeated call
    this is the last one; those `before` it sent a request each."""

    outcome: Outcome
    requests: tuple[int, ...]
    before: int = 0

    @property
    def ran(self) -> bool:
        return bool(self.requests)


def outcome_of(kind: Any) -> Any:
    """What a request of this kind returns or raises: an HTTP status, the name of an error, "ok", or one of `EMPTY`."""
    if isinstance(kind, int):
        return HTTPError(kind)
    if kind in WITH_RETRY_AFTER:
        return HTTPError(WITH_RETRY_AFTER[kind], 5)
    if kind in LOOKALIKES:
        return LOOKALIKES[kind]()
    if kind and kind.endswith("Error"):
        return getattr(builtins, kind)("the request failed")
    return kind


def answer(kind: Any) -> Any:
    """End as a request of this kind does."""
    if isinstance(outcome := outcome_of(kind), Exception):
        raise outcome
    return outcome


def _named(kind: Any) -> str:
    return f"HTTPError({kind})" if isinstance(kind, int) else kind or f"return {kind!r}"


class Rig:
    """A learner's breaker, the service behind it, and the words to judge it by.

    With `hold_clock` every reading of the clock is a gate, through which calls are waved unless a check holds them
    there. Use it with `with`: calls still held at the end are let go.
    """

    def __init__(self, t: Trial, hold_clock: bool = False, from_zero: bool = False, **settings: Any) -> None:
        if t.clock() == 0 and not from_zero:
            t.clock.advance(START_S)
        self.t = t
        self._rounds = max(STUCK_SETTLES, math.ceil(STUCK_S_MIN / t.subject.settle_s))
        self._lanes: list[Pending] = []
        self._repeats = t.subject.scripted and not hold_clock
        if not hold_clock:
            self.breaker = t.new(t.clock, **settings)
            return
        made = t.start(t.objects[0], "", t.gate("clock"), **settings)
        self.settle(made)
        if made.outcome is None or made.outcome.error is not None or not isinstance(made.outcome.value, Ref):
            self._raise_bug(made.outcome)
            raise Failed(_("A breaker could not be made."))
        self.breaker = made.outcome.value

    def __enter__(self) -> Rig:
        return self

    def __exit__(self, *exc: object) -> None:
        told = len(self.t.story.events)
        for lane in self._lanes:
            try:
                for _round in range(10):
                    if lane.held is None:
                        break
                    lane.resume(self.t.clock() if lane.held == "clock" else "ok")
            except SubjectLost:
                break
        del self.t.story.events[told:]

    # Calls

    def call(
        self, kind: Any = "ok", lasts_s: float = 0.0, send: Callable[[], Any] | None = None, times: int = 1
    ) -> Made:
        """One call whose request lasts so long and ends like `answer(kind)`, or is `send()`; or up to `times`."""
        requests = []

        def request() -> Any:
            requests.append(self.t.subject.asks)
            if lasts_s:
                self.t.advance(lasts_s)
            return send() if send else answer(kind)

        if send is None:
            request.script = ("outcomes", [outcome_of(kind)], times, lasts_s)
        told = len(self.t.story.events)
        lane = self.t.subject.start_repeating(times, self.breaker, "call", request)
        if self.settle(lane) != "done":
            self._stuck()
        before = min(lane.before, len(requests), times - 1)
        if before:
            # Each of them has left a request and its reply between the call and the outcome of the last one.
            call = self.t.story.events[told]
            self.sum_up(told, f"{_named(kind)} × {before}", keep=told + 1 + 2 * before)
            self.t.story.events.insert(told + 1, call)
        self._raise_bug(lane.outcome)
        return Made(lane.outcome, tuple(requests[before:]), before)

    def calls(self, kind: Any, most: int) -> tuple[int, Outcome]:
        """Calls at one moment until one sends no request: how many did, and how the last one ended."""
        ran, outcome = 0, Outcome()
        while ran < most:
            made = self.call(kind, times=most - ran if self._repeats else 1)
            ran, outcome = ran + made.before + made.ran, made.outcome
            if not made.ran:
                break
        return ran, outcome

    def runs(self, kind: Any = "ok", why: str = "", **options: Any) -> Made:
        """A call that must go through; `why` says why."""
        made = self.call(kind, **options)
        if not made.ran:
            self._refused(made.outcome, why)
        return made

    def refused(self, why: str, kind: Any = "ok") -> Made:
        """A call that must be refused without a request; `why` says why."""
        made = self.call(kind)
        if made.ran:
            self._fail(N_("At {at} s the request was sent. The call should have been refused: {why}."), why=why)
        return made

    def fails(self, times: int, why: str) -> None:
        """Failing calls at one moment, all of which must go through; the story says it in one line."""
        told = len(self.t.story.events)
        ran, outcome = self.calls(503, times)
        if ran < times:
            self._refused(outcome, why)
        self.sum_up(told, f"HTTPError(503) × {times}")

    def trip(self, counted: bool = False) -> int:
        """Open the breaker with failures at one moment; returns how many that took. The story says it in one line.

        Unless the check needs them `counted`, failures at different moments will do as well.
        """
        told = len(self.t.story.events)
        failures, _outcome = self.calls(503, FAILURES_TRIED)
        last = len(self.t.story.events)
        if failures < FAILURES_TRIED or not self.call(503).ran:
            if failures == 0:
                self._fail(N_("At {at} s the first call was refused. A new breaker is CLOSED."))
            self.sum_up(told, _("{n} requests fail, and the next call is refused", n=failures))
            return failures
        self.sum_up(told, f"HTTPError(503) × {FAILURES_TRIED}", keep=last)
        message = _(
            "At {at} s {n} requests in a row failed, and the next one was still sent. The breaker should be OPEN.",
            at=f"{self.t.clock():g}",
            n=FAILURES_TRIED,
        )
        told = len(self.t.story.events)
        if all(self.call(503, lasts_s=0.25).ran for _call in range(FAILURES_TRIED)):
            self.sum_up(told, f"HTTPError(503) × {FAILURES_TRIED}")
            self.t.fail(message)
        later = _("It opened only after further failures at later moments.")
        self.sum_up(told, later)
        self.t.expect(not counted, f"{message} {later}")
        return failures

    def sum_up(self, told: int, text: str, keep: int | None = None) -> None:
        """Put one line in place of the story's events from number `told` to number `keep` (default: the end)."""
        events = self.t.story.events
        rest = events[keep:] if keep is not None else []
        del events[told:]
        self.t.note(text)
        events += rest

    def recovered(self, wait_s: float = LONG_S) -> None:
        """Let the recovery time pass, generously."""
        self.t.advance(wait_s)

    # Calls that are held

    def hold(self, why: str) -> Pending:
        """A call that must go through, and is held inside its request."""
        lane = self.t.start(self.breaker, "call", self.t.gate("request"))
        self._lanes.append(lane)
        status = self.settle(lane)
        if status == "blocked":
            self._stuck()
        if status == "done":
            self._raise_bug(lane.outcome)
            self._refused(lane.outcome, why)
        return lane

    def finish(self, lane: Pending, kind: Any = "ok") -> Made:
        """Let a held request end like `answer(kind)`."""
        self._release(lane, kind)
        if self.settle(lane) != "done":
            self._stuck()
        self._raise_bug(lane.outcome)
        return Made(lane.outcome, (0,))

    def to_the_clock(self, lane: Pending, kind: Any, reading: int) -> None:
        """Let a held request end, and hold the call at that reading of the clock afterwards, if it gets there."""
        status = self._sure(lane, self._release(lane, kind))
        for _reading in range(reading - 1):
            if status == "held":
                status = self._sure(lane, lane.resume(self.t.clock()))

    def start_at_the_clock(self) -> Pending:
        """Begin a call and leave it where it first stops: at the clock, in the request, or behind another call."""
        lane = self.t.start(self.breaker, "call", self.t.gate("request"))
        self._lanes.append(lane)
        self._sure(lane, lane.settle())
        return lane

    def let_go(self, lanes: Iterable[Pending]) -> None:
        """Wave calls through the clock, in this order, until each has ended or is inside its request."""
        left, rounds = list(lanes), self._rounds
        while left:
            # First those that wait for us: the others may be waiting for them.
            next_ones = [lane for lane in left if lane.held] or left
            ready = [lane for lane in next_ones if self._wave(lane, lane.settle()) != "blocked"]
            left = [lane for lane in left if lane not in ready]
            rounds -= not ready
            if rounds == 0:
                self._stuck()

    def settle(self, lane: Pending) -> str:
        """Wait for a call, waving it through the clock: "done", "held" in its request, or "blocked" for long."""
        status = self._wave(lane, lane.settle())
        for _round in range(self._rounds):
            if status != "blocked":
                break
            status = self._wave(lane, lane.settle())
        return status

    def _sure(self, lane: Pending, status: str) -> str:
        """Blocked, or slow because the machine is busy? Calls that need no lock come and go in other threads first."""
        if status != "blocked":
            return status
        told = len(self.t.story.events)
        for _call in range(PINGS):
            self.t.value(self.t.objects[0])
        del self.t.story.events[told:]
        return "done" if lane.outcome is not None else "held" if lane.held else "blocked"

    def _wave(self, lane: Pending, status: str) -> str:
        while status == "held" and lane.held == "clock":
            status = lane.resume(self.t.clock())
        return status

    @staticmethod
    def _release(lane: Pending, kind: Any) -> str:
        try:
            value = answer(kind)
        except Exception as error:
            return lane.fail(error)
        return lane.resume(value)

    # Words

    def _fail(self, message: str, **values: Any) -> None:
        self.t.fail(_(message, at=f"{self.t.clock():g}", **values))

    def _refused(self, outcome: Outcome, why: str) -> None:
        self._fail(
            N_("At {at} s no request was sent; the call ended with {how}. It should have gone through: {why}."),
            how=outcome,
            why=why,
        )

    def _stuck(self) -> None:
        self._fail(
            N_(
                "At {at} s the call neither went through nor was refused: it waits. Either it waits for another call's "
                "request, or it takes a lock that it already holds."
            )
        )

    @staticmethod
    def _raise_bug(outcome: Outcome | None) -> None:
        error = outcome.error if outcome is not None else None
        if error is None or error.raised_by is not None:
            return
        if error.is_a("NotImplementedError") or any(map(error.is_a, BUGS)):
            raise SubjectError(error)


def needed(t: Trial, **settings: Any) -> int:
    """How many failures at one moment this implementation takes to open; told only if it is not what it should be."""
    told = len(t.story.events)
    failures = Rig(t, **settings).trip(counted=True)
    del t.story.events[told:]
    if failures != THRESHOLD:
        t.note(_("This breaker should open after {n} failures at the same moment.", n=failures))
    return failures


# CLOSED


@released("breaker.answers")
def answers(t: Trial, schedule: Schedule) -> None:
    rig = Rig(t)
    for step in schedule:
        _passed_on(rig, *step)
        t.advance(11)
    rig.trip()
    rig.recovered()
    _passed_on(rig, *(schedule[0] if schedule else ["returns", "ok"]))


def _passed_on(rig: Rig, how: str, what: Any) -> None:
    t = rig.t
    why = _("nothing has failed for long")
    made = rig.runs(what, why, send=(lambda: what) if how == "returns" else None)
    t.equal(len(made.requests), 1, _("How many times the request ran"))
    error = made.outcome.error
    if how == "returns":
        told = _("The request returned {value}, but the call raised {error}.", value=repr(what), error=error)
        t.expect(error is None, told)
        t.equal(made.outcome.value, what, _("The result of the call"))
        return
    t.expect(
        error is not None and error.raised_by == made.requests[0],
        _(
            "The request raised {what}. The same exception should reach the caller, but the call ended with {how}.",
            what=f"HTTPError({what})" if isinstance(what, int) else what,
            how=made.outcome,
        ),
    )


@released("breaker.threshold")
def threshold(t: Trial, schedule: Schedule) -> None:
    """The schedule: waits in seconds, each followed by a failing request; together less than the window."""
    rig = Rig(t)
    failures = 0
    for wait_s in [*schedule, *[0] * THRESHOLD]:
        t.advance(wait_s)
        if failures >= THRESHOLD:
            rig.refused(_("{n} requests failed within {window} s", n=failures, window=f"{WINDOW_S:g}"), 503)
        else:
            rig.runs(503, _("the number of failures so far is {n}", n=failures))
            failures += 1
    rig.refused(_("{n} requests failed within {window} s", n=failures, window=f"{WINDOW_S:g}"))


@released("breaker.window")
def window(t: Trial, schedule: Schedule) -> None:
    """The schedule: [wait in seconds, how the request ends]. It goes on until the breaker must be open."""
    limit = needed(t)
    rig = Rig(t)
    failed_at: list[float] = []
    for wait_s, kind in [*schedule, *[[0, 503]] * limit]:
        t.advance(wait_s)
        while any(t.clock() - at == WINDOW_S for at in failed_at):
            t.advance(0.25)  # the edge itself is another check
        failed_at = [at for at in failed_at if t.clock() - at < WINDOW_S]
        why = _("in the last 10 s requests failed at {times} s", times=_times(failed_at))
        rig.runs(kind, why if failed_at else _("in the last 10 s no request failed"))
        if kind != "ok":
            failed_at.append(t.clock())
        if len(failed_at) >= limit:
            break
    rig.refused(_("within 10 s requests failed at {times} s", times=_times(failed_at)))


def _times(moments: list[float]) -> str:
    return ", ".join(f"{at:g}" for at in moments)


@released("breaker.window_edge")
def window_edge(t: Trial, schedule: Schedule) -> None:
    """The schedule: for each age a new breaker, all failures but one at one moment, the last one that much later."""
    limit = needed(t)
    for age_s in [*schedule, 9.75]:
        rig = Rig(t)
        rig.fails(limit - 1, _("too few requests have failed so far"))
        t.advance(age_s)
        rig.runs(503, _("too few requests have failed so far"))
        if age_s >= WINDOW_S:
            rig.runs("ok", _("the other failures are exactly {age} s old and no longer count", age=f"{age_s:g}"))
        else:
            rig.refused(_("the other failures are {age} s old and still count", age=f"{age_s:g}"))


@released("breaker.ends")
def ends(t: Trial, schedule: Schedule) -> None:
    """The schedule: [how long the first request lasts before it fails, how long after its end the others fail]."""
    limit = needed(t)
    for lasts_s, gap_s in [*schedule, [0, 0]]:
        rig = Rig(t)
        rig.runs(503, _("a new breaker is CLOSED"), lasts_s=lasts_s)
        ended_s = t.clock()
        t.advance(gap_s)
        rig.fails(limit - 1, _("too few requests have failed so far"))
        rig.refused(
            _(
                "{n} requests failed within 10 s; the first of them failed at {end} s, when it ended, not at {start} s",
                n=limit,
                end=f"{ended_s:g}",
                start=f"{ended_s - lasts_s:g}",
            )
        )
    _others_grow_old(t, limit)


def _others_grow_old(t: Trial, limit: int) -> None:
    """While a request runs, the other failures become too old, and no call comes that could sort them out."""
    few, told = _("too few requests have failed so far"), len(t.story.events)
    rig = Rig(t)
    rig.fails(limit - 1, few)
    t.advance(15)
    rig.runs(503, few)
    if not rig.call().ran:
        return  # it never forgets: `breaker.window` judges that
    del t.story.events[told:]
    rig = Rig(t)
    rig.fails(limit - 1, few)
    rig.runs(503, few, lasts_s=15)
    rig.runs("ok", _("the other failures are exactly {age} s old and no longer count", age=15))


@released("breaker.failures")
def failures(t: Trial, schedule: Schedule) -> None:
    """The schedule: ways in which a request can end. Each is tried on a new breaker, and an answer as a probe too."""
    for kind in schedule:
        rig = Rig(t)
        told = len(t.story.events)
        ran, _outcome = rig.calls(kind, FAILURES_TRIED)
        name = _named(kind)
        rig.sum_up(told, f"{name} × {ran}")
        if kind in FAILURES:
            told = _(
                "After {n} times {kind} the breaker still lets calls through. That is a failure.", n=ran, kind=name
            )
            t.expect(0 < ran < FAILURES_TRIED, told)
        else:
            told = _("After {n} times {kind} the breaker refused a call. That is an answer.", n=ran, kind=name)
            t.expect(ran == FAILURES_TRIED, told)
    rig = Rig(t)
    rig.trip()
    for kind in (k for k in schedule if k not in FAILURES and k not in LOOKALIKES):
        rig.recovered()
        rig.runs(kind, _("it is a probe"))
        why = _("the probe was answered with {kind}, and that closes the breaker", kind=kind)
        rig.runs(503, why)
        rig.runs("ok", why)
        rig.trip()


# OPEN


@released("breaker.open")
def open_(t: Trial, schedule: Schedule) -> None:
    """The schedule: waits in seconds, each followed by a call; together less than the recovery time."""
    rig = Rig(t)
    rig.trip()
    for wait_s in [*schedule, 0]:
        t.advance(wait_s)
        _refused_properly(rig, _("the breaker is OPEN"))


def _refused_properly(rig: Rig, why: str) -> Outcome:
    outcome = rig.refused(why).outcome
    right = outcome.error is not None and outcome.error.is_a("CircuitOpenError")
    rig.t.expect(
        right,
        _(
            "At {at} s the call should have raised CircuitOpenError: {why}. It ended with {how}.",
            at=f"{rig.t.clock():g}",
            why=why,
            how=outcome,
        ),
    )
    return outcome


@released("breaker.retry_after")
def retry_after(t: Trial, schedule: Schedule) -> None:
    """The schedule: as in `breaker.open`; a dict holds settings. With "failed probe" the waits follow one."""
    own = next((step for step in schedule if isinstance(step, dict)), {})
    rig = Rig(t, **own)
    rig.trip()
    if "failed probe" in schedule:
        rig.recovered()
        rig.runs(503, _("the breaker opened long ago"))
    left_s = own.get("recovery_time_s", RECOVERY_S)
    for wait_s in [*(step for step in schedule if step not in (own, "failed probe")), 0]:
        t.advance(wait_s)
        left_s -= wait_s
        outcome = _refused_properly(rig, _("the breaker is OPEN"))
        told = outcome.error.attrs.get("retry_after_s") if outcome.error else None
        number = type(told) in (int, float)
        near = number and abs(told - left_s) < 1e-6
        at = f"{t.clock():g}"
        t.expect(
            near,
            _(
                "At {at} s: retry_after_s should be {expected}, it is {got}.",
                at=at,
                expected=f"{left_s:g}",
                got=f"{told:g}" if number else told,
            ),
        )


@released("breaker.recovery")
def recovery(t: Trial, schedule: Schedule) -> None:
    """The schedule: how long after the opening calls come. The first one after the recovery time must go through."""
    rig = Rig(t)
    rig.runs(503, _("a new breaker is CLOSED"))
    t.advance(5)  # the recovery time begins with the last failure, not with the first
    rig.trip()
    opened_s = t.clock()
    for after_s in [*schedule, RECOVERY_S + 1]:
        t.advance(opened_s + after_s - t.clock())
        since = _("the breaker opened {after} s ago", after=f"{after_s:g}")
        if after_s > RECOVERY_S:
            rig.runs("ok", since)
            return
        rig.refused(since)


@released("breaker.recovery_edge")
def recovery_edge(t: Trial, schedule: Schedule) -> None:
    """The schedule: for each wait in seconds a new breaker, which opens after it."""
    for wait_s in [*schedule, 0]:
        t.advance(wait_s)
        rig = Rig(t, from_zero=True)
        rig.trip(counted=True)
        t.advance(RECOVERY_S)
        rig.runs("ok", _("the breaker opened exactly 30 s ago"))


@released("breaker.state")
def state(t: Trial, schedule: Schedule) -> None:
    """The schedule: waits in seconds while the breaker is open, each followed by a look at its state."""
    with Rig(t) as rig:

        def shows(expected: str, when: str) -> None:
            t.equal(t.get(rig.breaker, "state"), expected, _("state at {at} s, {when}", at=f"{t.clock():g}", when=when))

        shows("CLOSED", _("before the first call"))
        rig.trip()
        for wait_s in [0, *schedule, LONG_S]:
            t.advance(wait_s)
            shows("OPEN", _("no call has come since the breaker opened"))
        probe = rig.hold(_("the breaker opened long ago"))
        shows("HALF_OPEN", _("while the probe is running"))
        rig.finish(probe)
        shows("CLOSED", _("after the probe succeeded"))


# HALF_OPEN


@released("breaker.closes")
def closes(t: Trial, schedule: Schedule) -> None:
    """The schedule: waits in seconds before the failures that follow the probe.

    The window is longer than the recovery time, else the failures from before the probe would be too old anyway.
    """
    settings = {"window_s": 120.0}
    limit = needed(t, **settings)
    rig = Rig(t, **settings)
    rig.trip()
    rig.recovered()
    rig.runs("ok", _("the breaker opened long ago"))
    for failed in range(limit):
        t.advance(schedule[failed] if failed < len(schedule) else 0)
        rig.runs(503, _("the number of failures since the probe closed the breaker is {n}", n=failed))
    rig.refused(_("the number of failures since the probe closed the breaker is {n}", n=limit))


@released("breaker.reopens")
def reopens(t: Trial, schedule: Schedule) -> None:
    """The schedule: [how long after the recovery time a probe begins, how long it lasts before it fails, how long
    after its end a call is still refused]."""
    rig = Rig(t)
    rig.trip()
    for late_s, lasts_s, later_s in schedule:
        rig.recovered(RECOVERY_S + late_s)
        rig.runs(503, _("the breaker opened more than 30 s ago"), lasts_s=lasts_s)
        for wait_s in (0, later_s):
            t.advance(wait_s)
            rig.refused(_("{wait} s ago a probe failed", wait=f"{wait_s:g}"))
    rig.recovered()
    rig.runs("ok", _("the breaker opened more than 30 s ago"))
    rig.runs("ok", _("the probe succeeded"))


@released("breaker.probes")
def probes(t: Trial, schedule: Schedule) -> None:
    """The schedule: values of probes_max, each tried on a new breaker; "again" is several rounds of probes."""
    for probes_max in schedule or [1]:
        if probes_max == "again":
            _probes_again(t)
            continue
        with Rig(t, probes_max=probes_max) as rig:
            rig.trip()
            rig.recovered()
            lanes = [
                rig.hold(_("{n} of {max} probes are running", n=running, max=probes_max))
                for running in range(probes_max)
            ]
            for wait_s in (0, 0, LONG_S):  # however long they take
                t.advance(wait_s)
                _refused_properly(rig, _("{n} of {max} probes are running", n=probes_max, max=probes_max))
            rig.finish(lanes[0])
            for _call in range(probes_max):  # with those that are still running more than there may be probes
                rig.hold(_("a probe succeeded"))
            rig.runs("ok", _("a probe succeeded"))


def _probes_again(t: Trial) -> None:
    """The limit is the same after a probe that failed, and in the next outage."""
    with Rig(t, probes_max=2) as rig:
        for kinds in ([503, "ok"], ["ok"]):
            rig.trip()
            for kind in kinds:
                rig.recovered(2 * LONG_S)
                lanes = [rig.hold(_("{n} of {max} probes are running", n=running, max=2)) for running in range(2)]
                rig.refused(_("{n} of {max} probes are running", n=2, max=2))
                for lane in lanes:
                    rig.finish(lane, kind)


# Several calls at once


@released("breaker.unlocked")
def unlocked(t: Trial, schedule: Schedule) -> None:
    """The schedule: how many requests are running while other calls come, each on a new breaker."""
    for slow in schedule or [1]:
        with Rig(t) as rig:
            lanes = [rig.hold(_("the breaker is CLOSED")) for _lane in range(slow)]
            rig.runs("ok", _("the breaker is CLOSED"))
            t.get(rig.breaker, "state")
            rig.trip()
            rig.refused(_("the breaker is OPEN"))
            rig.finish(lanes[-1])


@released("breaker.late")
def late(t: Trial, schedule: Schedule) -> None:
    """The schedule: [what comes late, seconds], each on a new breaker."""
    for name, wait_s in schedule:
        t.note(_(name))
        LATE[name](t, wait_s)
    rig = Rig(t)
    rig.trip()
    rig.recovered()
    rig.runs("ok", _("the breaker opened long ago"))


def _late_failure_while_open(t: Trial, wait_s: float) -> None:
    with Rig(t) as rig:
        slow = rig.hold(_("a new breaker is CLOSED"))
        rig.trip()
        t.advance(wait_s)
        rig.finish(slow, 503)
        t.advance(RECOVERY_S + 1 - wait_s)
        rig.runs("ok", _("the breaker opened 31 s ago, and the late failure prolongs nothing"))


def _late_success_while_open(t: Trial, wait_s: float) -> None:
    with Rig(t) as rig:
        slow = rig.hold(_("a new breaker is CLOSED"))
        rig.trip()
        t.advance(wait_s)
        t.equal(rig.finish(slow).outcome.value, "ok", _("The result of the call"))
        rig.refused(_("the breaker is OPEN, and the late success began before that"))


def _late_success_while_half_open(t: Trial, wait_s: float) -> None:
    with Rig(t) as rig:
        slow = rig.hold(_("a new breaker is CLOSED"))
        rig.trip()
        rig.recovered()
        probe = rig.hold(_("the breaker opened long ago"))
        t.advance(wait_s)
        rig.finish(slow)
        rig.refused(_("a probe is running, and the late success belongs to an earlier call"))
        rig.finish(probe, 503)
        rig.refused(_("the probe failed"))


def _late_failure_while_half_open(t: Trial, wait_s: float) -> None:
    with Rig(t) as rig:
        slow = rig.hold(_("a new breaker is CLOSED"))
        rig.trip()
        rig.recovered()
        probe = rig.hold(_("the breaker opened long ago"))
        t.advance(wait_s)
        rig.finish(slow, 503)
        rig.refused(_("a probe is running, and the late failure belongs to an earlier call"))
        rig.finish(probe)
        rig.runs("ok", _("the probe succeeded"))


def _late_failures_while_closed_again(t: Trial, wait_s: float) -> None:
    limit = needed(t)
    with Rig(t) as rig:
        slow = [rig.hold(_("a new breaker is CLOSED")) for _lane in range(limit)]
        rig.trip()
        rig.recovered()
        rig.runs("ok", _("the breaker opened long ago"))
        t.advance(wait_s)
        for lane in slow:
            rig.finish(lane, 503)
        rig.runs("ok", _("the late failures began before the breaker opened"))


def _late_probe_success(t: Trial, wait_s: float) -> None:
    with Rig(t, probes_max=2) as rig:
        rig.trip()
        rig.recovered()
        first, second = (rig.hold(_("fewer than 2 probes are running")) for _lane in range(2))
        rig.finish(first, 503)
        t.advance(wait_s)
        rig.finish(second)
        rig.refused(_("the first probe failed and opened the breaker; the second one came too late"))


def _late_probe_failure(t: Trial, wait_s: float) -> None:
    limit = needed(t)
    with Rig(t, probes_max=2) as rig:
        rig.trip()
        rig.recovered()
        first, second = (rig.hold(_("fewer than 2 probes are running")) for _lane in range(2))
        rig.finish(first)
        t.advance(wait_s)
        rig.finish(second, 503)
        why = _("the first probe closed the breaker; the second one came too late to count")
        rig.fails(limit - 1, why)
        rig.runs("ok", why)


def _late_probe_fails_too(t: Trial, wait_s: float) -> None:
    # In so long a window the failures that opened the breaker could open it once more.
    with Rig(t, probes_max=2, window_s=120.0) as rig:
        rig.trip()
        rig.recovered()
        first, second = (rig.hold(_("fewer than 2 probes are running")) for _lane in range(2))
        rig.finish(first, 503)
        t.advance(wait_s)
        rig.finish(second, 503)
        t.advance(RECOVERY_S + 1 - wait_s)
        rig.runs("ok", _("the breaker opened 31 s ago, and the late failure prolongs nothing"))


def _late_probe_of_before(t: Trial, wait_s: float) -> None:
    with Rig(t, probes_max=2) as rig:
        rig.trip()
        rig.recovered()
        first, slow = (rig.hold(_("fewer than 2 probes are running")) for _lane in range(2))
        rig.finish(first, 503)
        rig.recovered()
        probe = rig.hold(_("the breaker opened long ago"))
        t.advance(wait_s)
        rig.finish(slow)
        rig.finish(probe, 503)
        rig.refused(_("the probe failed"))


def _probes_end_together(t: Trial, wait_s: float) -> None:
    """Either may be the first. Without a lock both find the state unchanged, and both count."""
    limit = needed(t)
    with Rig(t, hold_clock=True, probes_max=2) as rig:
        rig.trip()
        rig.recovered()
        lanes = [rig.hold(_("fewer than 2 probes are running")) for _lane in range(2)]
        t.advance(wait_s)
        for lane, kind in zip(lanes, ("ok", 503), strict=True):
            rig.to_the_clock(lane, kind, 1)
        rig.let_go(lanes)
        if rig.call().ran:
            why = _("two probes ended in two threads at once; one closed the breaker, so the other does not count")
            rig.fails(limit - 1, why)
            rig.runs("ok", why)


LATE = {
    N_("failure while open"): _late_failure_while_open,
    N_("success while open"): _late_success_while_open,
    N_("success while half-open"): _late_success_while_half_open,
    N_("failure while half-open"): _late_failure_while_half_open,
    N_("failures while closed again"): _late_failures_while_closed_again,
    N_("the second probe's success"): _late_probe_success,
    N_("the second probe's failure"): _late_probe_failure,
    N_("both probes fail"): _late_probe_fails_too,
    N_("two probes end at the same moment"): _probes_end_together,
    N_("the success of a probe from before the last opening"): _late_probe_of_before,
}


@released("breaker.races")
def races(t: Trial, schedule: Schedule) -> None:
    """The schedule: [threads, the reading of the clock at which each is held after its failure, who goes on first]."""
    limit = needed(t)
    for threads, reading, order in [*schedule, [1, 1, "first"]]:
        with Rig(t, hold_clock=True) as rig:
            at_once = min(threads, limit)
            rig.fails(limit - at_once, _("too few requests have failed so far"))
            lanes = [rig.hold(_("too few requests have failed so far")) for _lane in range(at_once)]
            for lane in lanes:
                rig.to_the_clock(lane, 503, reading)
            rig.let_go(lanes if order == "first" else lanes[::-1])
            rig.refused(_("{n} requests failed, {m} of them at the same moment", n=limit, m=at_once))


@released("breaker.probe_race")
def probe_race(t: Trial, schedule: Schedule) -> None:
    """The schedule: [threads, probes_max, who goes on first]. Each call is held at its first reading of the clock."""
    for threads, probes_max, order in [*schedule, [1, 1, "first"]]:
        with Rig(t, hold_clock=True, probes_max=probes_max) as rig:
            rig.trip()
            rig.recovered()
            lanes = [rig.start_at_the_clock() for _lane in range(threads)]
            rig.let_go(lanes if order == "first" else lanes[::-1])
            running = sum(lane.held == "request" for lane in lanes)
            t.equal(
                running,
                min(threads, probes_max),
                _("Requests sent by simultaneous calls ({n}), with probes_max={max}", n=threads, max=probes_max),
            )


# The whole


@released("breaker.settings")
def settings(t: Trial, schedule: Schedule) -> None:
    """The schedule: [failure_threshold, window_s, recovery_time_s]."""
    usual = needed(t)
    least = max(1, THRESHOLD - usual + 1)  # 1, or what does the same to an implementation that counts wrongly
    for threshold, window_s, recovery_s in [*schedule, [4, 20.0, 60.0], [least, 20.0, 60.0]]:
        other = Rig(t)
        own = {"failure_threshold": threshold, "window_s": window_s, "recovery_time_s": recovery_s}
        rig = Rig(t, **own)
        if recovery_s == 0:
            for _failure in range(threshold + 2):
                t.advance(0.25)  # the edge itself is another check
                rig.runs(503, _("with recovery_time_s=0 a probe may go at once"))
            continue
        limit = rig.trip(counted=True)
        t.equal(limit - usual + THRESHOLD, threshold, _("Failures to open it, with failure_threshold={n}", n=threshold))
        other.runs("ok", _("another breaker is open, not this one"))
        t.advance(recovery_s * 0.75)
        rig.refused(_("recovery_time_s={s}, and it opened {t} s ago", s=f"{recovery_s:g}", t=f"{recovery_s * 0.75:g}"))
        rig = Rig(t, **own)
        rig.fails(limit - 1, _("too few requests have failed so far"))
        t.advance(window_s * 0.75)
        rig.runs(503, _("too few requests have failed so far"))
        rig.refused(_("{n} requests failed within window_s={s}", n=limit, s=f"{window_s:g}"))


@released("breaker.http")
def http(t: Trial, schedule: Schedule) -> None:
    """The schedule: what the server does with each request. The requests are real; the time is not."""
    limit = needed(t)
    rig = Rig(t)
    server = _server()
    failed = 0
    for step in [*schedule, *[503] * limit]:
        if failed >= limit:
            break
        server.plan.set([step], then="ok")
        rig.runs(why=_("the number of failures so far is {n}", n=failed), send=_get(t, server, step))
        failed += step not in (200, 404)
    server.plan.set([], then="ok")
    arrived = len(server.requests)
    rig.refused(_("the number of failures so far is {n}", n=failed))
    t.equal(len(server.requests), arrived, _("Requests that the server got"))
    rig.recovered()
    for why in (_("the breaker opened long ago"), _("the probe succeeded")):
        made = rig.runs(why=why, send=_get(t, server, 200))
        t.equal(made.outcome.value, 200, _("The result of the call"))


def _get(t: Trial, server: Any, step: Any) -> Callable[[], int]:
    def get() -> int:
        t.note(_("the server's part: {step}", step=step))
        return server.operation("/balance", timeout_s=HANG_S if step == "hang" else None)

    return get

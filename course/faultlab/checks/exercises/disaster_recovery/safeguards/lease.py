"""The specification of `Lease` and `WAIT_S` (exercise 3.4, task 2, step 3).

`clock` is the controller's, and east's is `skew` seconds ahead of it. The model knows only when east must accept writes
and when it must not, so a lease can end at any time in between.
"""

import random
from collections.abc import Iterator
from typing import ClassVar

from faultlab.checks.exercises.disaster_recovery.safeguards.practice import decision, ungraded
from faultlab.checks.judging import Result, Spec, operation
from faultlab.checks.judging.specs.spec import show
from faultlab.formatting import seconds
from faultlab.i18n import N_, _

RULE = "fences"
SKEW_S_MAX = 2
COVERED_S = 3  # from one ping to the next that arrives, if two are lost
DETECTION_S, TAKEOVER_S_MAX = 4, 12
MOMENT_S = 0.001
ROUNDING_S = 1e-6

BOOT = "lease = Lease()"
MAY_WRITE = "lease.may_write(clock() + skew)"
CUT = "send_cut()"
WAIT = "wait_for_fence(WAIT_S)"


def ping(sent: float) -> str:
    return f"lease.on_ping({sent}, clock() + skew)"


def advance(duration_s: float) -> str:
    return f"clock.advance({round(duration_s, 3)})"


def example(skew: float, *lines: str) -> str:
    """Return a test case in which east has just received the ping that was sent at 5 s."""
    return "\n".join([f"skew = {skew}", BOOT, advance(5), ping(5), *lines])


@ungraded
class LeaseSpec(Spec):
    topic = "lease"
    objects = ("Lease", "WAIT_S")
    rules: ClassVar = {RULE: N_("The lease fences east in time, and never interrupts a healthy primary")}
    # Each example adds one difficulty to those before it, so the first one that fails shows the cause.
    examples: ClassVar = {
        RULE: [
            example(0, MAY_WRITE, advance(COVERED_S - MOMENT_S), MAY_WRITE),
            example(0, CUT, WAIT, MAY_WRITE),
            example(0, advance(1), ping(6), advance(1), ping(7), CUT, WAIT, MAY_WRITE),
            example(0, CUT, WAIT, BOOT, MAY_WRITE),
            example(0, advance(1), CUT, WAIT, ping(6), MAY_WRITE),
            example(SKEW_S_MAX, MAY_WRITE, advance(COVERED_S - MOMENT_S), MAY_WRITE),
            example(-SKEW_S_MAX, MAY_WRITE, CUT, WAIT, MAY_WRITE),
            example(0, advance(10), ping(15), ping(6), MAY_WRITE),
            example(0, advance(60), MAY_WRITE, ping(65), MAY_WRITE),
            example(0, CUT, WAIT, BOOT, ping(5), MAY_WRITE),
            example(-SKEW_S_MAX, advance(1), CUT, advance(1), ping(6), WAIT, MAY_WRITE),
        ]
    }
    prelude = f"""
skew = cut_at = 0
def send_cut():
    global cut_at
    cut_at = clock()
def wait_for_fence(wait_s):
    if isinstance(wait_s, (int, float)) and 0 <= wait_s < inf:
        clock.advance(max(0, cut_at + wait_s + {MOMENT_S} - clock()))
    return wait_s
"""

    def __init__(self) -> None:
        super().__init__()
        self.skew: float = 0
        self.has_clock = self.is_running = False
        self.pings: list[tuple[float, float]] = []  # when each was sent and received, since east last booted
        self.cut_at: float | None = None
        self.is_replaced = False

    @operation("skew = {skew}")
    def set_skew(self, result: Result, skew: float) -> None:
        self.assume(not self.is_running and abs(skew) <= SKEW_S_MAX)
        self.skew, self.has_clock = skew, True

    @operation(BOOT)
    def boot(self, result: Result) -> None:
        self.assume(self.has_clock)  # otherwise, shrinking would leave `skew` unexplained
        self.is_running, self.pings = True, []

    @operation("lease.on_ping({sent}, clock() + skew)")
    def on_ping(self, result: Result, sent: float) -> None:
        last_sent = self.now if self.cut_at is None else self.cut_at
        self.assume(sent <= last_sent + ROUNDING_S)
        self.pings.append((sent, self.now))

    @operation(CUT)
    def cut(self, result: Result) -> None:
        self.assume(self.cut_at is None)
        self.cut_at = self.now

    @operation(WAIT)
    def wait(self, result: Result) -> None:
        self.assume(self.cut_at is not None)
        wait_s = result.value
        is_duration = type(wait_s) in (int, float) and wait_s >= 0
        self.require(RULE, is_duration, _("WAIT_S must be a number of seconds, not {value}.", value=show(wait_s)))
        too_slow = _(
            "WAIT_S is too long. Detecting the failure takes up to {detection}, so west takes over after {total}, "
            "and the limit is {limit}.",
            detection=seconds(DETECTION_S),
            total=seconds(DETECTION_S + wait_s) if wait_s < float("inf") else "∞",
            limit=seconds(TAKEOVER_S_MAX),
        )
        self.require(RULE, DETECTION_S + wait_s <= TAKEOVER_S_MAX, too_slow)
        self.now = max(self.now, (self.cut_at or 0) + wait_s + MOMENT_S)
        self.is_replaced = True

    @operation(MAY_WRITE)
    def may_write(self, result: Result) -> None:
        is_writing = decision(self, RULE, "may_write", result)
        if self.is_replaced and is_writing:
            self.require(RULE, False, self._split_brain())
        is_covered = any(self.now < sent + COVERED_S - ROUNDING_S for sent, _received in self.pings)
        if self.cut_at is None and is_covered and not is_writing:
            self.require(RULE, False, self._interruption())

    def _split_brain(self) -> str:
        symptom = _("Split-brain: west has taken over, but east accepts a write at {now}.", now=seconds(self.now))
        if not self.pings:
            return f"{symptom} " + _("It hasn't received a ping since it booted, so it has no lease.")
        sent, received = max(self.pings)
        if received > sent + ROUNDING_S:
            cause = _(
                "The ping sent at {sent} arrived at {received}, and a delay must not extend the lease.",
                sent=seconds(sent),
                received=seconds(received),
            )
        elif self.skew < 0:
            cause = _(
                "Its clock is {skew} behind, so the lease from the ping sent at {sent} outlasts WAIT_S.",
                skew=seconds(-self.skew),
                sent=seconds(sent),
            )
        else:
            cause = _("The lease from the ping sent at {sent} outlasts WAIT_S.", sent=seconds(sent))
        return f"{symptom} {cause}"

    def _interruption(self) -> str:
        newest, _received = max(self.pings)
        symptom = _(
            "A healthy east rejects a write at {now}. The ping sent at {sent} must let it write until {end}, in case "
            "the next two are lost.",
            now=seconds(self.now),
            sent=seconds(newest),
            end=seconds(newest + COVERED_S),
        )
        last, _received = self.pings[-1]
        if last < newest:
            return f"{symptom} " + _("An older ping arrived after it, and must not shorten the lease.")
        if self.skew > 0:
            return f"{symptom} " + _("The clock on east is {skew} ahead.", skew=seconds(self.skew))
        return symptom

    def describe(self, result: Result) -> str:
        if result.error is None and result.line == WAIT:
            return _("west takes over")
        if result.line.startswith("skew"):
            return _("how far ahead the clock on east is")
        if result.line == CUT:
            return _("the controller stops pinging")
        if result.error is None and result.line == BOOT:
            return _("east boots")
        return super().describe(result)

    def generate(self, rng: random.Random) -> Iterator[str]:
        yield f"skew = {rng.choice([-SKEW_S_MAX, -SKEW_S_MAX, -0.5, 0, 1.25, SKEW_S_MAX, SKEW_S_MAX])}"
        yield BOOT
        now = rng.choice([1, 20.5, 100_000])
        yield advance(now)
        in_flight: list[float] = []
        for _round in range(rng.randint(2, 10)):
            in_flight.append(now)
            yield from self._deliveries(rng, in_flight)
            gap_s = rng.choice([1, 1, 2, COVERED_S, COVERED_S, 20])  # the pings in between are lost
            yield from (advance(gap_s - MOMENT_S), MAY_WRITE, advance(MOMENT_S))
            now += gap_s
        in_flight.append(now)
        yield CUT
        yield from self._deliveries(rng, in_flight)
        yield advance(rng.choice([0.5, 1, 2, 3, 4, 6]))
        yield from self._deliveries(rng, in_flight)
        yield from (WAIT, MAY_WRITE)
        for _round in range(3):
            yield from self._deliveries(rng, in_flight)
            yield from (advance(rng.choice([0.5, 5, 100_000])), MAY_WRITE)

    def _deliveries(self, rng: random.Random, in_flight: list[float]) -> Iterator[str]:
        """Maybe reboot east, and then deliver some of the pings in flight, in any order."""
        if rng.random() < 0.15:
            yield from (BOOT, MAY_WRITE)
        rng.shuffle(in_flight)
        while in_flight and rng.random() < 0.6:
            yield from (ping(in_flight.pop()), MAY_WRITE)

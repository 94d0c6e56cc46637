"""Released names of `faultlab.checks.bulkhead`."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any

from faultlab.checks.exercises.resilience.bulkhead_schema import ADMIN, API, MACHINE, REPORTS, THREADS_MAX, parse
from faultlab.checks.judging import Trial
from faultlab.checks.judging.schema import parse_plan
from faultlab.i18n import N_, _, number, percent
from faultlab.models._bulkhead.records import LIMITS as _LIMITS
from faultlab.models.bulkhead import LOST, REJECTED, SERVED, TIMED_OUT, ClassResult, Design, Result

DAY_PERCENT_MIN = {API: 99.5, REPORTS: 95, ADMIN: 99}
SLIP_FRACTION = 0.75
SLIP_EXCESS_MAX = 1 / 16  # one connection
SLIP_SERVED_MIN = 0.75  # on an ordinary day; pools of equal size, chosen without a thought, serve less
SAME_SHARE, SAME_TIME = 0.01, 1.1  # served less by this much, or slower by this factor, is no worse

KEYS = dict(_LIMITS)
MOST = {"threads": 10_000, "queue": 1_000_000_000, "connections": 10_000, "cpu_share": 1.0, "memory_mb": 1e9}


def design_of(t: Trial, slips: list[str] | None = None) -> Design:
    """The learner's data as a design that the machine can hold; fails with one line otherwise.

    With `slips` a small excess is cut off, and told there.
    """
    return _within_the_machine(t, parse_plan(t, parse), slips)


def _within_the_machine(t: Trial, design: Design, slips: list[str] | None) -> Design:
    promised = {"threads": (sum(pool.threads for pool in design.pools), THREADS_MAX), **MACHINE.overcommitted(design)}
    for key, (wanted, there) in promised.items():
        if wanted <= there:
            continue
        told = _("The pools together have {key} = {wanted}; the machine has {there}.", key=key,
                 wanted=f"{wanted:g}", there=f"{there:g}")  # fmt: skip
        most, name = max((getattr(pool, key) or 0, pool.name) for pool in design.pools)
        left: Any = most - (wanted - there)
        if slips is None or wanted > there * (1 + SLIP_EXCESS_MAX) or left < KEYS[key][0]:
            t.fail(told)
        cut = _("This check gives pool {name} only {left}.", name=repr(name), left=f"{left:g}")
        slips.append(f"{told} {cut}")
        t.note(slips[-1])
        pools = (replace(pool, **{key: left}) if pool.name == name else pool for pool in design.pools)
        design = Design(tuple(pools), design.routes)
    return design


@dataclass
class Judged:
    """One run of one design, and the words to judge it by.

    `day` plays the ordinary day with the same seed, for a check that forgives what is missed there too.
    """

    t: Trial
    seed: int
    result: Result
    slips: list[str] = field(default_factory=list)
    day: Callable[[], Result] | None = None

    def served(self, function: str, percent_min: float) -> None:
        """So many of the function's requests are answered in time."""
        got = self.result.classes[function]
        if got.share(SERVED) * 100 < percent_min:
            usual = self._usual(function)
            same = usual is not None and usual.share(SERVED) < min(percent_min / 100, got.share(SERVED) + SAME_SHARE)
            self._fail(_("{function}: at least {percent}% of the requests should be served; {how}", function=function,
                         percent=number(percent_min, 1), how=_fate(got)), function, same)  # fmt: skip

    def fast(self, function: str, seconds_max: float) -> None:
        """95 of 100 of the function's answers come within so many seconds."""
        slow_s = self.result.classes[function].percentile_s(95)
        if slow_s is None or slow_s > seconds_max:
            told = _("none came") if slow_s is None else _("they take {s} s", s=number(slow_s, 3))
            usual = self._usual(function)
            same = bool(usual and slow_s and (usual.percentile_s(95) or 0) > max(seconds_max, slow_s / SAME_TIME))
            self._fail(_("{function}: 95 of 100 answers should come within {max} s; {told}.", function=function,
                         max=number(seconds_max, 3), told=told), as_usual=same)  # fmt: skip

    def in_time(self, function: str, percent_max: float) -> None:
        """Hardly any request of the function waits until its client gives up."""
        got = self.result.classes[function]
        if got.share(TIMED_OUT) * 100 > percent_max:
            self._fail(_("{function}: at most {percent}% of the answers should come too late; {how}", function=function,
                         percent=number(percent_max, 1), how=_fate(got)), function)  # fmt: skip

    def no_kills(self) -> None:
        """No pool runs out of memory."""
        if kills := self._kills():
            self._fail(kills[0])

    def _kills(self) -> list[str]:
        told = N_("Pool {name} needed more memory than it has, and was killed. This happened {n} times.")
        return [_(told, name=repr(pool.name), n=pool.kills) for pool in self.result.pools.values() if pool.kills]

    def _usual(self, function: str) -> ClassResult | None:
        """The function on an ordinary day; None if nothing is forgiven, or if that day shows more than a slip."""
        if self.day is None:
            return None
        classes = self.day().classes
        least = {**DAY_PERCENT_MIN, function: SLIP_SERVED_MIN * 100}
        return classes[function] if all(classes[name].share(SERVED) * 100 >= least[name] for name in least) else None

    def _fail(self, message: str, function: str = "", as_usual: bool = False) -> None:
        if function and self.result.classes[function].share(LOST):
            message = " ".join([message, *self._kills()])
        bad = [at_s for name, at_s, fate, _s in self.result.requests if name == function and fate != SERVED]
        first = " " + _("The first that was not served came at {at} s.", at=number(min(bad), 1)) if bad else ""
        told = _("With seed {seed}: {what}", seed=self.seed, what=message) + first
        if not as_usual:
            self.t.fail(told)
        self.slips.append(told + " " + _("This happens even on an ordinary day, so begin there."))


def _fate(got: ClassResult) -> str:
    shares = {fate: percent(got.share(fate), 2) for fate in (SERVED, REJECTED, TIMED_OUT, LOST)}
    return _(
        "of {n} requests {served} were served, {rejected} rejected, {timed_out} too late, {lost} lost.",
        n=got.arrived,
        served=shares[SERVED],
        rejected=shares[REJECTED],
        timed_out=shares[TIMED_OUT],
        lost=shares[LOST],
    )

"""The released names of `balancer`, which the checks no longer use."""

from __future__ import annotations

from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import _, number
from faultlab.legacy.checks import released

HIDDEN = 8
WORKERS = ["A", "B", "C", "D"]
FAILURE_S = 10.0
REQUEST, DONE, FAILED, WAIT = "request", "done", "failed", "wait"
ANEW, OTHER = "workers", "other"
DRAWS = 600


class _Count:
    """What is open where, as the contract has it."""

    def __init__(self, workers: list[str]) -> None:
        self.now_s = 0.0
        self.open: list[str] = []
        self.failed: list[tuple[str, float]] = []
        self.turns = list(workers)  # the worker whose last turn is longest ago stands first

    def load(self, worker: str) -> int:
        failures = sum(name == worker and self.now_s < at_s + FAILURE_S for name, at_s in self.failed)
        return self.open.count(worker) + failures

    def fewest(self) -> list[str]:
        least = min(map(self.load, self.turns))
        return [worker for worker in self.turns if self.load(worker) == least]

    def told(self) -> str:
        return ", ".join(f"{worker} {self.load(worker)}" for worker in sorted(self.turns))

    def failures_told(self) -> str:
        """A further sentence for a card, if anything has failed."""
        if not self.failed:
            return ""
        ages = "; ".join(f"{name} {number(self.now_s - at_s, 3)}" for name, at_s in self.failed)
        return " " + _("These numbers include the failures of the last 10 s. Seconds since each failure: {ages}.",
                       ages=ages)  # fmt: skip


def _is_one_of(t: Trial, chosen: Any, workers: list[str]) -> None:
    if chosen not in workers:
        t.fail(_("choose returned {got}; it should be one of {names}.", got=brief(chosen),
                 names=", ".join(sorted(workers))))  # fmt: skip


def _play(t: Trial, schedule: Schedule, ties: bool) -> None:
    """Play the events against a new balancer; with `ties` the choice among equals is held to rule 2 too."""
    balancer, count = t.new(list(WORKERS)), _Count(WORKERS)
    event: Any
    for event in [*schedule, REQUEST]:
        if event == REQUEST:
            chosen, right = t.call(balancer, "choose", count.now_s), count.fewest()
            _is_one_of(t, chosen, count.turns)
            if chosen not in right:
                t.fail(_("Open requests: {open}. {got} gets the next one; {right} has fewer.", open=count.told(),
                         got=chosen, right=right[0]) + count.failures_told())  # fmt: skip
            if ties and chosen != right[0]:
                t.fail(_("Open requests: {open}. {got} gets the next one, but {right} has waited longest for its turn.",
                         open=count.told(), got=chosen, right=right[0]) + count.failures_told())  # fmt: skip
            count.open.append(chosen)
            count.turns.remove(chosen)
            count.turns.append(chosen)
        elif event == OTHER:
            t.note(_("a second balancer is made; the calls go on to the first"))
            t.new(list(count.turns))
        elif event[0] == ANEW:
            balancer, count = t.new(list(event[1])), _Count(event[1])
        elif event[0] == WAIT:
            count.now_s += event[1]
            t.note(_("{seconds} s pass", seconds=number(event[1], 3)))
        elif count.open:
            worker = count.open.pop(event[1] % len(count.open))
            if event[0] == FAILED:
                count.failed.append((worker, count.now_s))
            t.call(balancer, "done", worker, count.now_s, event[0] == DONE)


@released("balancer.fewest")
def fewest(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule, ties=False)


@released("balancer.turns")
def turns(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule, ties=True)


@released("balancer.failures")
def failures(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule, ties=False)
    # One that attracts everything by failing at once is what the rule is for.
    _play(t, [REQUEST, [FAILED, 0]] * 3, ties=False)


@released("balancer.two_choices")
def two_choices(t: Trial, schedule: Schedule) -> None:
    """The schedule: how many requests are open at each worker. Many further requests come, each of which ends at
    once."""
    _both_are_drawn(t)
    for loads in schedule or [[0, 1, 2, 3]]:
        balancer = t.new(list(WORKERS))
        _load(t, balancer, loads)
        drawn = dict.fromkeys(WORKERS, 0)
        for request in range(DRAWS):
            chosen = t.call(balancer, "choose", 0.0)
            _is_one_of(t, chosen, WORKERS)
            drawn[chosen] += 1
            t.call(balancer, "done", chosen, 0.0, request % 2 == 0)
        _as_expected(t, loads, drawn)


def _both_are_drawn(t: Trial) -> None:
    """Two workers leave nothing to chance. A mistake in counting shows here at one request, and not as a share."""
    pair = WORKERS[:2]
    balancer, count = t.new(list(pair)), _Count(pair)
    for request in range(18):
        chosen = t.call(balancer, "choose", 0.0)
        _is_one_of(t, chosen, pair)
        if chosen not in count.fewest():
            t.fail(_("There are two workers, so both are drawn. Open requests: {open}. {got} gets the next one, "
                     "although it has more.", open=count.told(), got=chosen))  # fmt: skip
        count.open.append(chosen)
        if request % 6 == 5:
            for _ended in range(2):
                count.open.remove(chosen)
                t.call(balancer, "done", chosen, 0.0, request < 6)


def _load(t: Trial, balancer: Any, loads: list[int]) -> None:
    """Bring the balancer to these numbers of open requests: many are opened, and those that are too many end."""
    wanted, found = dict(zip(WORKERS, loads, strict=True)), dict.fromkeys(WORKERS, 0)
    for _request in range(400):
        if all(found[worker] >= wanted[worker] for worker in WORKERS):
            break
        chosen = t.call(balancer, "choose", 0.0)
        if chosen in found:
            found[chosen] += 1
    for worker in WORKERS:
        for _request in range(found[worker] - wanted[worker]):
            t.call(balancer, "done", worker, 0.0, True)


def _as_expected(t: Trial, loads: list[int], drawn: dict[str, int]) -> None:
    """Of the six pairs of four workers each is drawn equally often; who is the better one in how many?"""
    told = ", ".join(f"{worker} {load}" for worker, load in zip(WORKERS, loads, strict=True))
    for worker, load in zip(WORKERS, loads, strict=True):
        others = [other for name, other in zip(WORKERS, loads, strict=True) if name != worker]
        least, most = sum(load < other for other in others), sum(load <= other for other in others)
        share = drawn[worker] / DRAWS
        # 600 draws: five standard deviations on either side are 0.1.
        if not least / 6 - 0.1 <= share <= most / 6 + 0.1 or (most == 0 and drawn[worker]):
            if most == 0:
                t.fail(_("Open requests: {open}. {worker} has the most, and gets new ones all the same. The two that "
                         "are drawn must be different.", open=told, worker=worker))  # fmt: skip
            t.fail(_("Open requests: {open}. {worker} should get about {wanted}% of the next ones, and gets {share}%.",
                     open=told, worker=worker, wanted=number(100 * (least + most) / 12),
                     share=number(100 * share)))  # fmt: skip

"""Oracles for the generals' models: every lie that the traitors can tell, and the closed formulas."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import product
from typing import Any, TypeVar

from faultlab.models.generals import ORDERS, Outcome, Path, camps, oral, signed
from faultlab.models.two_generals import ALONE, BOTH, NOBODY

T = TypeVar("T")
Choose = Callable[[Sequence[Any]], Any]


def messages(count: int, m: int) -> int:
    """M(n, m): how many messages OM(m) sends among n generals, if nobody is silent."""
    return (count - 1) * (1 + messages(count - 1, m - 1)) if m else count - 1


def every_run(play: Callable[[Choose], T]) -> Iterator[T]:
    """What `play(choose)` answers, for every way to choose: it asks `choose(options)` wherever something is open.

    What is open may depend on what was chosen before. Like an odometer: the last choice that has an option left moves
    on, and everything after it begins anew.
    """
    script: list[int] = []
    while True:
        sizes: list[int] = []

        def choose(options: Sequence[Any], sizes: list[int] = sizes) -> Any:
            place = len(sizes)
            if place == len(script):
                script.append(0)
            sizes.append(len(options))
            return options[script[place]]

        yield play(choose)
        while script and script[-1] + 1 >= sizes[len(script) - 1]:
            script.pop()
        if not script:
            return
        script[-1] += 1


def oral_runs(count: int, m: int, traitors: Iterable[str], order: str) -> Iterator[Outcome]:
    """OM(m) with every lie that these traitors can tell. Silence is not tried apart: it is heard as "retreat"."""
    false = frozenset(traitors)
    return every_run(lambda choose: oral(count, m, false, order, lambda _path, _to, _truth: choose(ORDERS)))


def signed_runs(count: int, m: int, traitors: Iterable[str], order: str) -> Iterator[Outcome]:
    """SM(m) with everything that these traitors can show or hold back."""
    false = frozenset(traitors)

    def play(choose: Choose) -> Outcome:
        def lie(_path: Path, _to: str, possible: tuple[str, ...], _honest: tuple[str, ...]) -> list[str]:
            return [value for value in possible if choose((True, False))]

        return signed(count, m, false, order, lie)

    return every_run(play)


@dataclass(frozen=True)
class Verdict:
    """How many runs were tried, and the first that breaks IC1 or IC2 (None: there is none among them)."""

    tried: int
    failure: Outcome | None


def verdict(runs: Iterable[Outcome]) -> Verdict:
    """Look at runs until one fails."""
    tried = 0
    for outcome in runs:
        tried += 1
        if not outcome.holds:
            return Verdict(tried, outcome)
    return Verdict(tried, None)


def all_lies(
    count: int, m: int, traitors_max: int | None = None, runs: Callable[..., Iterator[Outcome]] = oral_runs
) -> Verdict:
    """Try every set of at most `traitors_max` (default m) traitors, both orders, and all their lies.

    Feasible for up to some twenty choices of the traitors: OM(1), SM(1), and SM(2) among four. `runs` is `oral_runs` or
    `signed_runs`.
    """
    most = m if traitors_max is None else traitors_max
    cases = product(camps(count, most), ORDERS)
    return verdict(outcome for traitors, order in cases for outcome in runs(count, m, traitors, order))


def chances(last: int, messengers: int, loss: float) -> dict[str, float]:
    """How likely each end is under the rule `all_heard`, if each messenger is lost with probability `loss`."""
    arrives = 1 - loss**messengers
    both, alone = arrives**last, arrives ** (last - 1) * loss**messengers
    return {BOTH: both, ALONE: alone, NOBODY: 1 - both - alone}

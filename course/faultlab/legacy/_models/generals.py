"""Released names of `faultlab.models.generals`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import combinations, product
from random import Random
from typing import Any, TypeVar

from faultlab.models.generals import ATTACK, ORDERS, RETREAT, Lie, Outcome, Path, camps, generals, oral, signed
from faultlab.sim.streams import stream

T = TypeVar("T")


def messages(count: int, m: int) -> int:
    """M(n, m): how many messages OM(m) sends among n generals, if nobody is silent."""
    return (count - 1) * (1 + messages(count - 1, m - 1)) if m else count - 1


Choose = Callable[[Sequence[Any]], Any]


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

    def __bool__(self) -> bool:
        return self.failure is None


def verdict(runs: Iterable[Outcome]) -> Verdict:
    """Look at runs until one fails."""
    tried = 0
    for outcome in runs:
        tried += 1
        if not outcome.holds:
            return Verdict(tried, replace(outcome, is_counterexample=True))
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


def random_lies(count: int, m: int, traitors_max: int, tries: int, seed: int = 1) -> Verdict:
    """Run the oral messages algorithm against random lies, `tries` times for each set of traitors and each order.

    This can find a counterexample, but finding none doesn't prove that the algorithm is correct.
    """

    def runs() -> Iterator[Outcome]:
        for (number, traitors), order in product(enumerate(camps(count, traitors_max)), ORDERS):
            draw = stream(seed, "lies", number, order)
            for _ in range(tries):
                # Fair coin flips tend to cancel out, so the traitors in each run share a random bias.
                yield oral(count, m, traitors, order, _biased(draw, draw.random()))

    return verdict(runs())


def _biased(draw: Random, bias: float) -> Lie:
    return lambda _path, _to, _truth: ATTACK if draw.random() < bias else RETREAT


def traitor_sets(count: int, size: int) -> list[frozenset[str]]:
    """Every way to choose exactly `size` traitors from `count` generals."""
    return [frozenset(chosen) for chosen in combinations(generals(count), size)]


def rules_for_three() -> tuple[int, list[tuple[Any, ...]]]:
    """Every way in which three generals can exchange what they heard once and decide: how many, and which of them
    survive one traitor.

    A lieutenant tells the other one something that depends on what he heard (four functions), and decides by what he
    has heard from both (sixteen). The two need not do the same. None survives.
    """
    words = [dict(zip(ORDERS, said, strict=True)) for said in product(ORDERS, repeat=2)]
    pairs = list(product(ORDERS, repeat=2))
    rules = [dict(zip(pairs, decided, strict=True)) for decided in product(ORDERS, repeat=4)]
    tried = list(product(words, words, rules, rules))
    return len(tried), [t for t in tried if _survives(*t)]


def _survives(
    word1: Mapping[str, str], word2: Mapping[str, str], rule1: Mapping[Any, str], rule2: Mapping[Any, str]
) -> bool:
    for order, lie in product(ORDERS, repeat=2):
        # The commander is loyal, one lieutenant says `lie`; the other one must obey.
        if rule1[order, lie] != order or rule2[order, lie] != order:
            return False
    # The commander tells them two different orders, and they must do the same.
    return all(rule1[a, word2[b]] == rule2[b, word1[a]] for a, b in product(ORDERS, repeat=2))

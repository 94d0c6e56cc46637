"""Hard test cases for the critical path: large runbooks, awkward names and durations, and repeated calls.

Even the largest has few paths, so that a correct function without memoization still finishes.
"""

import random
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import TypedDict

from faultlab.checks.runtime.sharing import FORBID_CHANGES

# Equal names are different objects in data that comes from a file, and a caller may edit a runbook between calls.
PRELUDE = """
import json
runbook = {}
def load_into(runbook, steps):
    runbook.clear()
    runbook.update(json.loads(json.dumps(steps)))
    return runbook
"""
SIZES = (13, 24, 70, 150)
NAME_GROUPS = (
    ("fence", "Fence", "FENCE", "fence ", " fence", "fence east", "fence_east"),
    ("a", "b", "ab", "a,b", "a b", "a -> b", "a/b", "a|b", "a.b"),
    ("0", "1", "01", "1.0", "10", "2", "-1"),
    ("start", "end", "START", "END", "None", "minutes", "after", "root", "done", "finish", "__start__", "__end__"),
)
DURATIONS: Sequence[Sequence[float]] = (
    (0,),
    (0, 0, 1),
    (1 / 3, 2 / 7, 0.123456, 59.99999),
    (1, 1.00001, 1.00002, 0.00001),
    (1e6, 1e6 + 0.0001, 0.0001),
    (9, 10, 99, 100, 1441, 10**10),
)


class Step(TypedDict):
    minutes: float
    after: list[str]


Runbook = dict[str, Step]


def _call(steps: Runbook) -> str:
    return f"critical_path(load_into(runbook, {steps}))"


def _random_runbook(rng: random.Random, names: Sequence[str], durations: Sequence[float]) -> Runbook:
    order = rng.sample(names, len(names))
    steps: Runbook = {}
    for index, name in enumerate(order):
        after = rng.choices(order[:index], k=min(index, rng.choice([0, 1, 1, 2, 3])))
        steps[name] = Step(minutes=rng.choice(durations), after=after)
    return {name: steps[name] for name in names}


def _chain(rng: random.Random, size: int) -> Runbook:
    """The steps are listed last to first, so that each pass over them finishes only one."""
    names = [f"s{number}" for number in rng.sample(range(size), size)]
    return {name: Step(minutes=rng.randint(1, 9), after=names[i + 1 : i + 2]) for i, name in enumerate(names)}


def awkward(rng: random.Random) -> Iterator[str]:
    names = rng.choice(NAME_GROUPS)
    steps = _random_runbook(rng, names, [1, 2, 5])
    yield _call(steps)
    for durations in rng.sample(DURATIONS, 2):
        for step in steps.values():
            step["minutes"] = rng.choice(durations)
        yield _call(steps)
    rewired = _random_runbook(rng, names, [0])
    yield _call({name: Step(minutes=steps[name]["minutes"], after=rewired[name]["after"]) for name in names})


def large(rng: random.Random) -> Iterator[str]:
    for size in SIZES:
        yield _call(_chain(rng, size))
        parallel = {f"s{number}": Step(minutes=rng.randint(1, 9), after=[]) for number in range(size - 2)}
        parallel["slow"] = Step(minutes=10, after=[])
        yield _call({**parallel, "verify": Step(minutes=1, after=list(parallel))})
    yield _call(_random_runbook(rng, [f"s{number}" for number in range(30)], [1, 2, 5, 90]))


def awkward_invalid(rng: random.Random) -> Iterator[str]:
    """A valid runbook, then the same one with a mistake, and then the valid one again."""
    missing, *names = rng.sample(rng.choice(NAME_GROUPS), rng.randint(3, 7))
    steps = _random_runbook(rng, names, rng.choice([(0,), (0, 0, 1), (1, 2, 90)]))
    valid = _call(steps)
    cycle = rng.sample(names, rng.randint(1, len(names)))
    for before, name in pairwise([*cycle, cycle[0]] if rng.random() < 0.6 else [missing, cycle[0]]):
        steps[name]["after"].append(before)
    yield from (FORBID_CHANGES, valid, _call(steps), _call(steps), valid)


def large_invalid(rng: random.Random) -> Iterator[str]:
    for size in (SIZES[0], SIZES[-1]):
        steps = _chain(rng, size)
        last, *_middle, first = steps
        for prerequisite in (last, "approve"):
            steps[first]["after"] = [prerequisite]
            yield _call(steps)

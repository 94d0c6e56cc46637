"""Generates the restore planner's hard cases: awkward times and names, and large catalogs."""

import random
from collections.abc import Iterator
from itertools import product
from typing import Any

Arguments = dict[str, Any]  # the values for one line of a test case

NAMES = ("a", "A", "a ", "aa", "a-1", "a,b", "0", "1", "01", "9", "10", "None", "full", "full-2", "incr", "b/a.tar")
# As comprehensions, these stay short enough to read and to paste, whatever their size.
HOURLY_BACKUPS = (
    "[dict(name=str(h), base=str(h - 1) if h % {links} else None, state=h, ok=not {bad_from} <= h < {bad_to}) "
    "for h in range({count})][::{order}]"
)
HOURLY_SEGMENTS = "[(h, h + 1) for h in range({hours}) if h != {gap}][::{order}]"


def near_misses(rng: random.Random) -> Iterator[Arguments]:
    """Yield calls in which any tolerance or rounding changes the result."""
    for origin, hair in ((0, 0.004), (rng.uniform(1, 50), 1e-7), (490_000, 1e-4)):
        first, second, third = (origin + number * hair for number in range(3))
        old, new = ({"name": name, "base": None, "state": at, "ok": True} for name, at in (("a", first), ("b", second)))
        for backups, target in product(([old, new], [new, old]), (first, third)):
            yield {"backups": backups, "logs": [], "target": target}
        after_gap = (third, origin + 2)
        for logs, target in product(
            ([after_gap], [(first, second), after_gap], [(first, third)]), (second, origin + 1)
        ):
            yield {"backups": [old], "logs": logs, "target": target}


def awkward(rng: random.Random) -> Iterator[Arguments]:
    """Yield calls that differ in one detail each, which a cache between calls would overlook."""
    # All the times come from one short list, so that they often coincide or miss each other by a hair.
    times = [rng.choice([0, 0, 0.0, 8, 98, 998, 490_000])]
    steps = rng.choice([(1,), (0.1, 1 / 3, 1), (1e-7, 0.004, 0.7), (1e-7, 1), (1, 30, 900, 70_000)])
    for _time in range(rng.choice([3, 7, 11])):
        times.append(times[-1] + rng.choice(steps))
    states = sorted(rng.sample(times, rng.randint(1, len(times) // 2 + 1)))
    first = rng.randrange(len(NAMES))
    names = rng.sample((NAMES * 2)[first : first + len(states)], len(states))  # neighbors look alike
    backups: list[dict[str, Any]] = [
        {"name": name, "base": rng.choice([None, *names[:index]]), "state": state, "ok": True}
        for index, (name, state) in enumerate(zip(names, states, strict=True))
    ]
    starts = rng.choices(range(len(times)), k=rng.choice([0, 1, len(times), 2 * len(times)]))
    logs = [(times[start], rng.choice(times[start : start + 4])) for start in starts]
    target = times[-1]
    rng.shuffle(backups)
    for change in ["", *rng.sample(["ok", "ok", "missing", "base", "logs", "target", "target"], 4)]:
        if change == "target" or not backups:
            target = rng.choice(times)
        elif change == "ok":
            rng.choice(backups)["ok"] ^= True
        elif change == "missing":
            backups.remove(rng.choice(backups))
        elif change == "base":
            rng.choice(backups)["base"] = None
        elif change == "logs":
            logs = [(begin, rng.choice([begin, end, times[-1]])) for begin, end in logs]
        yield {"backups": backups, "logs": logs, "target": target}


def large(rng: random.Random, size: int, links: int) -> Iterator[Arguments]:
    """Yield values for the comprehensions above. `links` is the length of a chain."""
    plain = {"count": size, "links": links, "bad_from": 0, "bad_to": 0, "hours": 0, "gap": -1, "target": size + 0.5}
    early = rng.randint(1, 3)
    for order in (1, -1):
        yield plain | {"order": order}
        yield plain | {"order": order, "count": 1, "hours": size, "gap": rng.choice([-1, size - early])}
    for variation in (
        {"bad_from": early, "bad_to": early + 1},
        {"bad_from": early, "bad_to": size, "links": 1},
        {"target": early + 0.5, "hours": size},
    ):
        yield plain | variation | {"order": rng.choice([1, -1])}

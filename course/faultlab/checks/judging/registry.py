"""The registry: every check by its name, "<topic>.<behaviour>". A topic's module registers its checks when it is
imported, and is imported when one of them is asked for."""

from __future__ import annotations

import importlib
import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from faultlab._compat import has_file
from faultlab.checks.exercises import TOPICS
from faultlab.checks.judging.card import Schedule
from faultlab.checks.judging.trial import Trial


@dataclass(frozen=True)
class Check:
    """One rule. `name` is "<topic>.<behavior>", and `title` states the rule in one sentence.

    The grader generates `batch` test cases from each of `hidden` seeds. Checks with the same `pool` get the same cases.
    `simplify` suggests simpler versions of a failing case, beyond deleting steps. `parse` reads a case from a snippet.
    """

    name: str
    title: str
    run: Callable[[Trial, Schedule], float | None]
    examples: Sequence[Schedule]
    generate: Callable[[random.Random], Schedule] | None = None
    hidden: int = 0
    batch: int = 1
    pool: str = ""
    simplify: Callable[[Schedule], Iterable[Schedule]] | None = None
    parse: Callable[[str], Schedule] | None = None

    def hidden_cases(self, seed: int) -> Iterator[Schedule]:
        """The hidden test cases for one seed."""
        rng = random.Random(f"{self.pool or self.name}/{seed}")
        if self.generate is not None:
            yield from (self.generate(rng) for _case in range(self.batch))


CHECKS: dict[str, Check] = {}


def register(
    name: str,
    *,
    title: str,
    examples: Iterable[Schedule],
    generate: Callable[[random.Random], Schedule] | None = None,
    hidden: int = 20,
) -> Callable[[Callable[[Trial, Schedule], float | None]], Callable[[Trial, Schedule], float | None]]:
    """Register the decorated function as the check `name`. Raises ValueError for a second check of that name or one
    without examples."""

    def keep(run: Callable[[Trial, Schedule], float | None]) -> Callable[[Trial, Schedule], float | None]:
        known = CHECKS.get(name)
        if known is not None and known.run.__module__ != run.__module__:
            raise ValueError(f"check {name!r} is registered twice")
        shown = [list(s) for s in examples]
        if not shown:
            raise ValueError(f"check {name!r} has no example")
        CHECKS[name] = Check(name, title, run, shown, generate, hidden if generate else 0)
        return run

    return keep


def find(name: str) -> Check:
    """The check of that name, importing its topic's module; KeyError with the known names otherwise."""
    topic = name.partition(".")[0]
    if name not in CHECKS:
        _import_topic(topic)
    if name not in CHECKS:
        known = ", ".join(sorted(n for n in CHECKS if n.startswith(topic + "."))) or "none of that topic"
        raise KeyError(f"no check {name!r}; known: {known}")
    return CHECKS[name]


def below(name: str) -> list[Check]:
    """The checks whose names continue this one: "breaker.window.burst" is below "breaker.window"."""
    return [check for other, check in CHECKS.items() if other.startswith(f"{name}.")]


def names(topic: str) -> list[str]:
    """The names of a topic's checks, in the order in which they were written."""
    _import_topic(topic)
    return [n for n in CHECKS if n.startswith(topic + ".")]


def _import_topic(topic: str) -> None:
    if topic in TOPICS:
        importlib.import_module(f"faultlab.checks.exercises.{TOPICS[topic]}")
    elif topic.isidentifier() and has_file(f"faultlab.checks.{topic}"):
        # The first release told instructors to put their own topics there.
        importlib.import_module(f"faultlab.checks.{topic}")

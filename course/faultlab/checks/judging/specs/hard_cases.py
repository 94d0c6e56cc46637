"""What a `Spec` can add to its ordinary test cases: long runs, awkward values, and tests for shared state.

These come in batches (`engine.SpecBatch`), so adding some leaves each seed's ordinary cases as they were.
"""

import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from faultlab.checks.runtime import sharing
from faultlab.checks.runtime.sharing import TWIN
from faultlab.i18n import N_, _

Generator = Callable[[random.Random], Iterator[str]]  # yields one or more lines at a time
NAME_CHARS_MAX = 100
LIMIT_MARGIN = 10
SHARES_DATA = object()  # a sentinel result for a line that the sharing guard interrupted
EXPLANATIONS = {
    sharing.CHANGED_ARGUMENT: N_("`{call}` changed an argument that belongs to its caller. Work on a copy."),
    sharing.CHANGED_EARLIER_ARGUMENT: N_("`{call}` changed an argument that was passed to `{origin}`. Store a copy."),
    sharing.CHANGED_RESULT: N_("`{call}` changed a value that `{origin}` had already returned. Return a copy."),
    sharing.KEPT_ARGUMENT: N_(
        "`{call}` kept a reference to its argument, or to a part of it, which the caller can still change. Store a "
        "copy."
    ),
    sharing.RETURNED_STATE: N_(
        "`{call}` returned a part of the object's own state, which the caller can now change. Return a copy."
    ),
}


class HardCases(NamedTuple):
    """`per_batch` cases from the method `generator`, which works like `Spec.generate`, or from a function."""

    generator: str | Generator
    per_batch: int


class Beyond(NamedTuple):
    """A case that exceeds a number in the learner's code, in case it's a limit, such as `maxlen=10_000`.

    The method `generator` gets a random source and a size. Most solutions have no such number and skip the case. It has
    to be short, because it isn't shrunk. No contract requires speed at this size, so a timeout isn't a failure."""

    generator: str
    covered: int = 1_024  # the other cases already exceed this
    largest: int = 20_000

    def size_for(self, constants: Sequence[int]) -> int | None:
        limits = [number for number in constants if self.covered < number <= self.largest]
        return max(limits) + LIMIT_MARGIN if limits else None


class Isolation(NamedTuple):
    """Charges shared state to `rule`.

    In some cases, a twin uses its own objects between the lines, which must not change a result. The others start with
    `directive`, if there is one."""

    rule: str
    directive: str = sharing.FORBID_CHANGES
    per_batch: int = 6  # cases of each kind

    def cases(self, ordinary: Callable[[], Sequence[str]], rng: random.Random) -> Iterator[list[str]]:
        for _case in range(self.per_batch if self.directive else 0):
            yield [self.directive, *ordinary()]
        for _case in range(self.per_batch):
            yield interleave(ordinary(), ordinary(), rng)


def interleave(lines: Sequence[str], twin_lines: Sequence[str], rng: random.Random) -> list[str]:
    # A paused call would outlive the twin, and could hold a lock that's shared without harm.
    twin = [TWIN + line for line in twin_lines if not line.startswith(("begin(", "finish("))]
    sources = [iter(lines)] * len(lines) + [iter(twin)] * len(twin)
    rng.shuffle(sources)
    return list(map(next, sources))


def is_unmodeled(line: str) -> bool:
    return line.startswith(TWIN) or line in sharing.DIRECTIVES


def twin_explanation() -> str:
    return _(
        "This passes without the lines marked `twin`, which use separate objects. Look for state in a global, a class "
        "attribute, or a default argument."
    )


def sharing_explanation(details: Mapping[str, object]) -> str:
    """Explain a `SharedData` error. Its attributes come from the learner's process, so they can be anything."""
    text = EXPLANATIONS.get(str(details.get("kind")), EXPLANATIONS[sharing.CHANGED_ARGUMENT])
    return _(text, call=str(details.get("call"))[:NAME_CHARS_MAX], origin=str(details.get("origin"))[:NAME_CHARS_MAX])

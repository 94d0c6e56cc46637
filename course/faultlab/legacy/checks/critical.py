"""The released names of `critical`, which the checks no longer use."""

from __future__ import annotations

import math
import random
from collections.abc import Callable
from itertools import pairwise
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.checks.judging.subject import SubjectError
from faultlab.checks.judging.trial import Failed
from faultlab.i18n import _, number
from faultlab.legacy.checks import released

HIDDEN = 10
NAMES = ("notice", "decide", "fence", "promote", "start", "redirect", "check", "tell", "restore", "build")
Steps = dict[str, dict[str, Any]]


def ends_of(steps: Steps) -> dict[str, float]:
    """When each step ends, at the earliest."""
    ends: dict[str, float] = {}
    while len(ends) < len(steps):
        for name, step in steps.items():
            if name not in ends and all(before in ends for before in step["after"]):
                ends[name] = step["minutes"] + max((ends[before] for before in step["after"]), default=0)
    return ends


def given(book: list[list[Any]]) -> Steps:
    return {name: {"minutes": minutes, "after": list(after)} for name, minutes, after in book}


def _told(t: Trial, steps: Steps) -> None:
    for name, step in steps.items():
        after = ", ".join(step["after"]) or "-"
        t.note(_("{name}: {n} min, after {after}", name=name, n=number(step["minutes"], 1), after=after))


def _answer(t: Trial, steps: Steps) -> tuple[Any, list[Any]]:
    _told(t, steps)
    got = t.call(t.objects[0], "", steps)
    right = isinstance(got, tuple | list) and len(got) == 2 and isinstance(got[1], tuple | list)
    t.expect(right, _("The answer should be (minutes, names); it was {got}.", got=brief(got)))
    return got[0], list(got[1])


def books(rng: random.Random) -> Schedule:
    """Runbooks with several branches, listed in no order."""

    def one() -> list[list[Any]]:
        names = rng.sample(NAMES, rng.randint(3, 9))
        book = [[name, rng.choice([0.5, 1, 2, 3, 5, 8]), rng.sample(names[:i], min(i, rng.choice([0, 1, 1, 2, 3])))]
                for i, name in enumerate(names)]  # fmt: skip
        rng.shuffle(book)
        return book

    return [one() for _book in range(6)]


BOOK = [["notice", 2, []], ["decide", 3, ["notice"]], ["start", 8, ["notice"]], ["promote", 1, ["decide"]],
        ["redirect", 1, ["promote", "start"]]]  # fmt: skip
# The long chain begins with a short step. What ends last before the check is neither the longest step nor listed last.
SHORT_FIRST = [["notice", 2, []], ["start", 10, ["notice"]], ["decide", 4, ["notice"]], ["restore", 9, ["decide"]],
               ["check", 3, ["restore", "start"]]]  # fmt: skip
# What ends last stands alone, neither first nor last in the list.
APART = [["fence", 2, ["decide"]], ["promote", 1, ["fence"]], ["tell", 30, []], ["decide", 5, []]]
# A part of the steps can be done in both.
CIRCLE = [["notice", 1, []], ["fence", 1, ["notice", "promote"]], ["promote", 2, ["start"]], ["start", 6, ["fence"]]]
UNKNOWN = [["notice", 1, []], ["check", 3, ["notice", "redirect"]]]
ITSELF = [["notice", 1, []], ["fence", 1, ["notice", "fence"]]]
# No step leads into the circle, or out of it.
ASIDE = [["notice", 1, []], ["fence", 1, ["promote"]], ["promote", 2, ["fence"]]]
LINE = [["notice", 1, []], ["fence", 1, ["notice"]], ["promote", 2, ["fence"]]]
BACKWARDS = [["check", 3, ["redirect"]], ["redirect", 0.5, ["promote"]], *LINE[::-1]]
# Two paths are the longest. They come late in "after", and steps that have no part in them end at the same time.
TIED = [["tell", 5, []], ["notice", 1, []], ["decide", 2, []], ["start", 5, []], ["build", 5, []], ["fence", 5, []],
        ["check", 3, ["notice", "decide", "start", "build"]]]  # fmt: skip
# Steps that take no time, and minutes that floats do not keep exactly.
CORNERS: Schedule = [
    [["notice", 0, []], ["decide", 3, ["notice"]], ["fence", 0, ["decide"]], ["promote", 2, ["fence"]]],
    [["notice", 0, []]],
    [["fence", 0.1, []], ["promote", 0.2, ["fence"]]],
]
WITHOUT_CORNERS = 5 / 6
EXAMPLES: list[Schedule] = [[BOOK], [SHORT_FIRST], [APART], [BACKWARDS], [TIED], CORNERS]


def _earned(t: Trial, schedule: Schedule, judge: Callable[[Trial, Schedule], None]) -> float:
    """The part of the points: an answer that fails only `CORNERS` has understood the task, and keeps most of them."""
    try:
        judge(t, schedule)
    except (Failed, SubjectError) as why:
        if schedule != CORNERS:
            raise
        said = _("Your code raised {error}.", error=why.error) if isinstance(why, SubjectError) else str(why)
        t.remark = " ".join([said, _("A step may take 0 min, or a fraction such as 0.1.")])
        return WITHOUT_CORNERS
    return 1.0


@released("critical.length")
def length(t: Trial, schedule: Schedule) -> float:
    return _earned(t, schedule, _length)


def _length(t: Trial, schedule: Schedule) -> None:
    for book in schedule:
        steps = given(book)
        minutes, _names = _answer(t, steps)
        wanted = max(ends_of(given(book)).values())
        right = type(minutes) in (int, float) and math.isclose(minutes, wanted)
        t.expect(right, _("It takes {wanted} min; the answer was {got}.", wanted=number(wanted, 1), got=brief(minutes)))


@released("critical.path")
def path(t: Trial, schedule: Schedule) -> float:
    return _earned(t, schedule, _path)


def _path(t: Trial, schedule: Schedule) -> None:
    for book in schedule:
        steps = given(book)
        _minutes, names = _answer(t, steps)
        known = given(book)
        unknown = next((name for name in names if not isinstance(name, str) or name not in known), None)
        t.expect(
            unknown is None and bool(names), _("The path was {got}; it should have names of steps.", got=brief(names))
        )
        for before, after in pairwise(names):
            follows = before in known[after]["after"]
            t.expect(follows, _("{after} does not wait for {before}.", after=after, before=before))
        t.expect(not known[names[0]]["after"], _("{name} is not the beginning: it waits for others.", name=names[0]))
        takes, wanted = sum(known[name]["minutes"] for name in names), max(ends_of(known).values())
        t.expect(math.isclose(takes, wanted),
                 _("The path {got} takes {takes} min; the critical one takes {wanted}.", got=", ".join(names),
                   takes=number(takes, 1), wanted=number(wanted, 1)))  # fmt: skip


@released("critical.circle")
def circle(t: Trial, schedule: Schedule) -> None:
    for book in schedule:
        steps = given(book)
        _told(t, steps)
        outcome = t.attempt(t.objects[0], "", steps)
        refused = outcome.error is not None and outcome.error.is_a("ValueError")
        t.expect(refused, _("These steps can never all be done; the answer should be a ValueError, and was {got}.",
                            got=str(outcome)))  # fmt: skip
    # Who refuses everything refuses nothing. This comes last, so it also meets what an error has left behind.
    _length(t, [LINE])

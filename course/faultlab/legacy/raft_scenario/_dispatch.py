"""Released names of `faultlab.checks.exercises.consensus.raft_scenario`."""

from __future__ import annotations

import functools
from collections.abc import Callable

from faultlab.checks.exercises.consensus.prediction import attempted
from faultlab.checks.exercises.consensus.raft_scenario import expect_short
from faultlab.checks.judging import Schedule, Trial


def is_short(t: Trial, name: str) -> bool:
    """Is this entry one of the short answers, and not a dict as in earlier copies of the exercise?"""
    value = t.value(t.objects[0])
    return isinstance(value, dict) and attempted(value.get(name)) and not isinstance(value[name], dict)


def also_short(play: Callable[[Trial, Schedule], None]) -> Callable[[Trial, Schedule], None]:
    """A check of an entry in its earlier form, which judges the short answer as well."""

    @functools.wraps(play)
    def run(t: Trial, schedule: Schedule) -> None:
        if is_short(t, play.__name__):
            expect_short(t, play.__name__)
        else:
            play(t, schedule)

    return run

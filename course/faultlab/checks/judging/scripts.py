"""Scripted callbacks: what the judge would answer, said beforehand, so that the learner's code need not wait for it.

Most callbacks need no judge: the clock shows the time, `sleep` moves it, a request fails as the schedule says. A check
says so in the callback's attribute `script`. The servant then answers by itself, and reports the call with its next
message. The judge runs the real callback for each reported call, in their order, so story and verdict are the same as
if it had been asked. A script holds inputs only, never what the check expects.

    ("clock",)                              the time, which comes with every message; a reading is not reported
    ("sleep",)                              moves the clock by its argument
    ("uniform", draw)                       the point at that share of the way between its two arguments
    ("accept",)                             returns None if its one argument is JSON data
    ("none_of", names)                      whether the class of an exception has none of these names
    ("outcomes", outcomes, times, lasts_s)  moves the clock, and returns or raises the next of them, in a circle

Whatever a script does not cover (other arguments, more than `times` calls) is asked of the judge as usual. A script
that moves the clock is for checks in which one call runs at a time. This file is copied into the sandbox.
"""

from __future__ import annotations

import itertools
import json
from collections.abc import Callable, Sequence
from typing import Any

# From the arguments of a call to the judge's reply, {"value": ...} or {"error": ...}; None if the judge must be asked.
Script = Callable[[Sequence[Any]], "dict[str, Any] | None"]
NUMBER_MAX = 1e300


class Scripts:
    """The scripts of one trial, on the servant's side, and the clock that they share."""

    def __init__(self) -> None:
        self.now_s = 0.0

    def clock(self) -> Script:
        return lambda args: None if args else {"value": self.now_s}

    def sleep(self) -> Script:
        def reply(args: Sequence[Any]) -> dict[str, Any] | None:
            if not _are_numbers(args, 1) or args[0] < 0:
                return None
            self.now_s += args[0]
            return {"value": None}

        return reply

    def uniform(self, draw: float) -> Script:
        return lambda args: {"value": args[0] + draw * (args[1] - args[0])} if _are_numbers(args, 2) else None

    def accept(self) -> Script:
        def reply(args: Sequence[Any]) -> dict[str, Any] | None:
            try:
                json.dumps(args)
            except (TypeError, ValueError, RecursionError):
                return None
            return {"value": None} if len(args) == 1 else None

        return reply

    def none_of(self, names: Sequence[str]) -> Script:
        def reply(args: Sequence[Any]) -> dict[str, Any] | None:
            if len(args) != 1 or not isinstance(args[0], Exception):
                return None
            return {"value": type(args[0]).__name__ not in names}

        return reply

    def outcomes(self, replies: Sequence[dict[str, Any]], times: int, lasts_s: float) -> Script:
        left = itertools.islice(itertools.cycle(replies), times)

        def reply(args: Sequence[Any]) -> dict[str, Any] | None:
            found = None if args else next(left, None)
            if found is not None:
                self.now_s += lasts_s
            return found

        return reply


def _are_numbers(args: Sequence[Any], count: int) -> bool:
    return len(args) == count and all(type(a) in (int, float) and -NUMBER_MAX < a < NUMBER_MAX for a in args)

"""Detects a function that keeps state between calls, by making the same calls in two orders.

This file is part of the test cases' prelude, so it imports only the standard library.
"""

import random
from collections.abc import Callable, Sequence
from typing import Any

CONFIRMATIONS = 14  # A function that samples at random can differ once, but not the same way this many times.


def order_dependent(inputs: Sequence[Any], call: Callable[[Any], object]) -> list[Any] | None:
    """Return an input whose result depends on the calls before it, followed by its two results."""
    in_order = range(len(inputs))
    shuffled = random.Random(0).sample(in_order, len(inputs))

    def differences() -> set[tuple[int, str, str]]:
        first, second = ({n: repr(call(inputs[n])) for n in order} for order in (in_order, shuffled))
        return {(n, first[n], second[n]) for n in in_order if first[n] != second[n]}

    # Only the first round starts without any state, so its differences may not recur.
    found = differences() and differences()
    for _round in range(CONFIRMATIONS):
        found = found and found & differences()
    if not found:
        return None
    position, one, other = min(found)
    return [inputs[position], one, other]

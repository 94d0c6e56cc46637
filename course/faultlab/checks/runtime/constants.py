"""Finds the numbers in the learner's code, because any of them may be a limit that the contract doesn't allow.

This file is copied into the sandbox.
"""

import math
from types import CodeType, FunctionType

from faultlab.checks.runtime.leftovers import ITEMS_MAX, Leftovers

SMALLEST, LARGEST = 10, 10**7


def constants_in(code: object) -> list[int]:
    """Return the literals, defaults, globals, and class attributes that a class or function can reach, rounded up."""
    leftovers = Leftovers()
    leftovers.watch(code)
    pending, found = leftovers.reached(), set()
    for _item in range(ITEMS_MAX):
        if not pending:
            break
        value = pending.pop()
        if type(value) in (int, float) and SMALLEST <= abs(value) <= LARGEST:
            found.add(math.ceil(abs(value)))  # a slice such as `[-500:]` has a negative one
        elif type(value) in (tuple, list):
            pending += value
        elif type(value) is dict:
            pending += value.values()
        elif isinstance(value, CodeType):
            pending += value.co_consts
        elif isinstance(value, FunctionType) and value.__module__ == code.__module__:
            pending.append(value.__code__)
    return sorted(found)

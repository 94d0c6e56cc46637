"""Finds the numbers in the learner's code, because any of them may be a limit that the contract doesn't allow.

This file is copied into the sandbox.
"""

import dis
import math
from collections.abc import Iterator
from types import CodeType, FunctionType

from faultlab.checks.runtime.leftovers import ITEMS_MAX, Leftovers

SMALLEST, LARGEST = 10, 10**7


def literals(code: CodeType) -> Iterator[object]:
    """Yield a code object's constants, including the small integers and slice bounds that `co_consts` doesn't list."""
    yield from (op.argval for op in dis.get_instructions(code) if op.opname == "LOAD_SMALL_INT")
    for value in code.co_consts:
        yield from (value.start, value.stop, value.step) if isinstance(value, slice) else [value]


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
            pending += literals(value)
        elif isinstance(value, FunctionType) and value.__module__ == code.__module__:
            pending.append(value.__code__)
    return sorted(found)

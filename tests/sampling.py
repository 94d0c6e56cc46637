"""What `make test-all` takes of what could be tested, and what only `make thorough` does.

A test that is worth its time only before a release is marked `thorough`. Of a list of cases `sampled` marks all but a
few, and a property-based test takes its number of examples from `examples`.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import pytest

THOROUGH = os.environ.get("FAULTLAB_THOROUGH", "") not in ("", "0")
MORE = 10


def examples(number: int) -> int:
    """How many examples hypothesis tries where `number` will do for `make test-all`."""
    return number * MORE if THOROUGH else number


def sampled(cases: Iterable[Sequence[Any]], keep: Callable[..., bool], ids: Callable[..., str] = str) -> list[Any]:
    """The cases for `pytest.mark.parametrize`; those that `keep` refuses are left to `make thorough`.

    Both functions are called with the values of a case.
    """
    return [pytest.param(*c, id=ids(*c), marks=[] if keep(*c) else [pytest.mark.thorough]) for c in cases]

"""Released names of the checks that current code no longer uses.

The check functions here also replay the test cases in verdicts that earlier releases saved.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

Run = TypeVar("Run", bound=Callable[..., Any])

RELEASED: dict[str, Callable[..., Any]] = {}


def released(name: str) -> Callable[[Run], Run]:
    """Mark the function that judges the check's test cases in their released format."""

    def keep(run: Run) -> Run:
        RELEASED[name] = run
        return run

    return keep

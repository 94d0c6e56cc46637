"""Slow setup that a long-lived grader can do before there's anything to grade, such as starting a check's server."""

from collections.abc import Callable, Iterable
from contextlib import suppress

from faultlab.checks.judging.test_cells import parse_test

# Setup functions by check name. Each one caches its result, and the check calls it too.
SETUPS: dict[str, Callable[[], object]] = {}


def run_setups(test_sources: Iterable[str]) -> None:
    """Set up the checks that these test cells call. Their modules must already be imported."""
    for source in test_sources:
        # A cell may not call a check at all. If a setup fails, its check retries and reports the error.
        with suppress(Exception):
            if setup := SETUPS.get(parse_test(source)[0]):
                setup()

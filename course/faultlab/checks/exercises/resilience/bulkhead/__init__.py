"""The bulkhead design."""

from faultlab.checks.exercises.resilience.bulkhead.checks import SCENARIOS

__all__ = ["SCENARIOS"]  # the exercise imports it from here

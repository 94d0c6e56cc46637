"""The bulkhead requirements as pairs of whether each one is met and its message."""

from __future__ import annotations

from faultlab.checks.exercises.bank import resilience
from faultlab.models.bank.demand import LINES
from faultlab.models.bank.flow import Bulkheads
from faultlab.models.bank.play import Run


def findings(run: Run, least: dict[str, float]) -> list[tuple[bool, str]]:
    return [(one.met, one.text) for line, goal in least.items() for one in resilience.success_rates(run, [line], goal)]


def unchecked(run: Run) -> tuple[bool, str]:
    one = resilience.all_checked(run)
    return one.met, one.text


def calm_findings(run: Run) -> list[tuple[bool, str]]:
    return [(one.met, one.text) for one in resilience.normal_load(run)]


def cascade_findings(bulkheads: Bulkheads) -> list[tuple[bool, str]]:
    run = resilience.run_bulkheads(bulkheads, resilience.CASCADE)
    return [*findings(run, dict.fromkeys(("payments", *LINES), resilience.GOOD)), *calm_findings(run), unchecked(run)]


def surge_findings(bulkheads: Bulkheads) -> list[tuple[bool, str]]:
    run = resilience.run_bulkheads(bulkheads, resilience.MOBILE_SURGE)
    return findings(run, {line: resilience.GOOD for line in LINES if line != "mobile"})

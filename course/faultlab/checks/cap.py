"""The report on the bank's partition policies (capstone, task 1)."""

from faultlab.checks.exercises.bank.workbench.partitions import CAP
from faultlab.checks.judging.plans.design_report import DesignReport, design_report


def cap_report(data: object) -> DesignReport:
    """Simulate a ten-minute partition with the policies in `CAP`."""
    return design_report(CAP, data)

"""The report on the bank's read routing (capstone, task 4)."""

from faultlab.checks.exercises.bank.workbench.reads import CONSISTENCY
from faultlab.checks.judging.plans.design_report import DesignReport, design_report


def reads_report(data: object) -> DesignReport:
    """Show whether each route in `CONSISTENCY` meets its requirements."""
    return design_report(CONSISTENCY, data)

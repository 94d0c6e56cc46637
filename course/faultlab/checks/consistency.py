"""The report on the bank's read routing (capstone, task 4)."""

from faultlab.checks.exercises.bank._design.reads import CONSISTENCY
from faultlab.checks.judging.design_report import DesignReport, design_report


def reads_report(data: object) -> DesignReport:
    """Show whether each route in `CONSISTENCY` meets its requirements."""
    return design_report(CONSISTENCY, data)

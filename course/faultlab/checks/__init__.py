"""The checks that grade the exercises: `exercises` defines them, and `judging` runs them.

The other public modules here have the reports and diagrams that notebooks import.
"""

from faultlab.checks.designs import design_panel
from faultlab.checks.judging import check
from faultlab.checks.judging.cell import demo
from faultlab.checks.judging.results.summary import show_summary

__all__ = ["check", "demo", "design_panel", "show_summary"]

"""Reviews disaster recovery plans, for chapter 3.4 and its exercise."""

from faultlab.checks.exercises.disaster_recovery.plan_report import dr_report
from faultlab.checks.exercises.disaster_recovery.runbooks import System, contradictions

__all__ = ["System", "contradictions", "dr_report"]

"""Reviews disaster recovery plans, for chapter 3.4 and its exercise."""

from faultlab.checks.exercises.disaster_recovery.dr_plan.runbooks import System, contradictions
from faultlab.checks.exercises.disaster_recovery.plan_report import dr_report

__all__ = ["System", "contradictions", "dr_report"]

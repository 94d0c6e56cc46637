"""Released names of `faultlab.checks.dr_plan`."""

from __future__ import annotations

from collections.abc import Callable

from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.schema import parse_plan
from faultlab.legacy.checks.dr_plans import troubles
from faultlab.models.dr_plan import Plan


def each(t: Trial, names: Schedule, judged: Callable[[Plan, str], tuple[bool, str]], failover: bool = False) -> float:
    """The share of the components of which `judged` says that all is well; one without a plan is not."""
    unused: dict[str, object] = {} if failover else {"runbook": [], "region": {}}
    read = parse_plan(t, lambda data: plan_in(data | unused if isinstance(data, dict) else data))
    share = t.part_of((False, read.problems[name]) if name in read.problems else judged(read.plan, name)
                      for name in names)  # fmt: skip
    if failover and share < 1:
        t.remark = " ".join([t.remark, *troubles(read.plan)])
    return share

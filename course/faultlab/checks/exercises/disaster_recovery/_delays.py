"""A plan in which one step of the runbook runs late."""

from dataclasses import replace

from faultlab.models.dr_plan import ACTIONS, DECIDE, Plan


def delayed(plan: Plan, name: str, by_min: float) -> Plan:
    steps = (replace(step, minutes=step.minutes + by_min) if step.name == name else step for step in plan.runbook)
    return replace(plan, runbook=tuple(steps))


def at_night(plan: Plan) -> Plan:
    return delayed(plan, DECIDE, ACTIONS[DECIDE])

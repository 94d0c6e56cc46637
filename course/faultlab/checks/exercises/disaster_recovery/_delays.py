"""A plan in which one step of the runbook runs late."""

from dataclasses import replace

from faultlab.models.dr_plan import ACTIONS, DECIDE, REDIRECT, Plan, run_book


def delayed(plan: Plan, name: str, by_min: float) -> Plan:
    steps = (replace(step, minutes=step.minutes + by_min) if step.name == name else step for step in plan.runbook)
    return replace(plan, runbook=tuple(steps))


def at_night(plan: Plan) -> Plan:
    return delayed(plan, DECIDE, ACTIONS[DECIDE])


def delays_redirect(plan: Plan, name: str) -> bool:
    """Whether a step has no slack, which is true on both branches of a tie."""
    on_time, late = run_book(plan).timed, run_book(delayed(plan, name, 0.01)).timed
    return REDIRECT in on_time and late[REDIRECT].end > on_time[REDIRECT].end

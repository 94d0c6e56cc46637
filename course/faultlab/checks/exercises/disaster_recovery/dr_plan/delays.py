"""Variants of a plan in which one step of the runbook runs late."""

from dataclasses import replace

from faultlab.models.dr_plan import ACTIONS, DECIDE, REDIRECT, Plan, run_book


def delayed(plan: Plan, name: str, by_min: float) -> Plan:
    runbook = [replace(step, minutes=step.minutes + by_min) if step.name == name else step for step in plan.runbook]
    return replace(plan, runbook=tuple(runbook))


def at_night(plan: Plan) -> Plan:
    """Return the plan with a `decide` step that takes twice as long."""
    return delayed(plan, DECIDE, ACTIONS[DECIDE])


def delays_redirect(plan: Plan, name: str) -> bool:
    """Return whether a step has no slack. Unlike `critical_path`, this finds both branches of a tie."""
    on_time = run_book(plan).timed
    late = run_book(delayed(plan, name, by_min=0.01)).timed
    return REDIRECT in on_time and late[REDIRECT].end > on_time[REDIRECT].end

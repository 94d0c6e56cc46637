"""The runbook's requirements from revision 3, in which the right order has to follow from the "after" lists."""

from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery import _explanations
from faultlab.checks.exercises.disaster_recovery._delays import delayed
from faultlab.checks.exercises.disaster_recovery._owners import COMMANDER, ROSTER, lacks_owner
from faultlab.checks.judging.scoring import Requirement, safety, target
from faultlab.i18n import N_, _
from faultlab.models._dr_month import prerequisites
from faultlab.models.dr_plan import (
    CHECK,
    DECIDE,
    FENCE,
    NOTICE,
    PROMOTE,
    REDIRECT,
    START,
    STEP_NAMES,
    TELL,
    Plan,
    run_book,
)

DAY_MIN = 24 * 60
# For each (earlier, later) pair, what happens if the later step overtakes the earlier one.
CONSEQUENCES = {
    (NOTICE, DECIDE): N_("the team acts before there's an alert"),
    (NOTICE, START): N_("the team acts before there's an alert"),
    (DECIDE, FENCE): N_("east is shut down before anyone has declared a disaster"),
    (FENCE, PROMOTE): N_("both regions accept writes"),
    (PROMOTE, REDIRECT): N_("clients reach a region that can't serve them"),
    (START, REDIRECT): N_("clients reach a region that can't serve them"),
    (REDIRECT, CHECK): N_("the team tests a service that clients aren't using yet"),
    (DECIDE, TELL): N_("customers hear about a disaster that no one has declared"),
}
OTHER_PAIRS = [pair for pair in CONSEQUENCES if pair not in ((FENCE, PROMOTE), (DECIDE, TELL))]


class RunbookRules(NamedTuple):
    fencing: Requirement
    order: Requirement
    speed: Requirement
    notice: Requirement
    owners: Requirement
    drills: Requirement


def runbook_rules(plan: Plan) -> RunbookRules:
    """Return the requirements. Their weights are the check's points."""
    on_time_fencing, on_time_order, speed, drills = _explanations.runbook_requirements(plan, allows_race=True)
    fencing = on_time_fencing
    if fencing.met and (flaw := _order_flaw(plan, FENCE, PROMOTE)):
        fencing = safety(False, flaw)

    flaws = order_flaws(plan)
    has_penalty = any(penalty_min for _step, penalty_min in run_book(plan).trouble)
    if has_penalty:  # what went wrong in the drill is more concrete than what could go wrong
        flaws = [on_time_order.text]
    order = target(not flaws, " ".join(flaws) or _("The other steps stay in order even if one runs late."), weight=2)
    return RunbookRules(fencing, order, replace(speed, weight=3), _notice(plan), _owners(plan), drills)


def order_flaws(plan: Plan) -> list[str]:
    """Explain each broken ordering rule, except those for fencing and notification, which are scored separately."""
    flaws = [_order_flaw(plan, earlier, later) for earlier, later in OTHER_PAIRS]
    return list(dict.fromkeys(flaw for flaw in flaws if flaw))


def _order_flaw(plan: Plan, earlier: str, later: str) -> str:
    present = {step.name for step in plan.runbook}
    for name in (earlier, later):
        if name not in present:
            return _("The runbook has no {step} step.", step=STEP_NAMES[name])
    if earlier in prerequisites(plan, later):
        return ""
    return _(
        'No "after" list makes {step} wait for {before}. If {before} runs late or changes hands, {consequence}.',
        step=STEP_NAMES[later],
        before=STEP_NAMES[earlier],
        consequence=_(CONSEQUENCES[earlier, later]),
    )


def _notice(plan: Plan) -> Requirement:
    """Require that notifying customers and recovering don't hold each other up."""
    if flaw := _order_flaw(plan, DECIDE, TELL):
        return target(False, flaw)
    for step in plan.runbook:
        if TELL in step.after:
            text = N_("{step} waits for notify, so a slow announcement holds up the recovery. No step may wait for it.")
            return target(False, _(text, step=STEP_NAMES[step.name]))
    for step in plan.runbook:
        timed = run_book(delayed(plan, step.name, by_min=DAY_MIN)).timed
        if timed[TELL].begin > timed[DECIDE].end:
            text = N_(
                "notify waits for {step} or for its owner, so customers hear nothing while that step drags on. "
                "It must start as soon as decide ends."
            )
            return target(False, _(text, step=STEP_NAMES[timed[TELL].waited_for]))
    return target(True, _("Customers are notified as soon as the disaster is declared."))


def _owners(plan: Plan) -> Requirement:
    unowned = [STEP_NAMES[step.name] for step in plan.runbook if lacks_owner(step)]
    if not unowned:
        return target(True, _("Every manual step has an owner."))
    text = _(
        'The wrong "owner" gets paged for {steps}. Use a name or a role from the roster: {roster}. '
        "Only {commander} may decide, and she may take no other step but notify.",
        steps=", ".join(unowned),
        roster=", ".join(f"{person.name} ({_(person.role)})" for person in ROSTER),
        commander=COMMANDER.name,
    )
    return target(False, text)

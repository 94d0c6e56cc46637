"""The runbook's requirements. The right order has to follow from the "after" lists."""

from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery.dr_plan import explanations
from faultlab.checks.exercises.disaster_recovery.dr_plan.delays import delayed
from faultlab.checks.exercises.disaster_recovery.dr_plan.owners import owner_problems
from faultlab.checks.judging.scoring import Requirement, safety, target
from faultlab.i18n import N_, _
from faultlab.models.dr_month import prerequisites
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
from faultlab.models.failover import Step

DAY_MIN = 24 * 60
MESSAGES_MAX = 2  # as many as fit in the workbench
# For each (earlier, later) pair, what happens if the later step overtakes the earlier one.
CONSEQUENCES = {
    (NOTICE, DECIDE): N_("the team acts before there's an alert"),
    (NOTICE, START): N_("the team acts before there's an alert"),
    (DECIDE, FENCE): N_("east is shut down without a decision, even on a false alarm"),
    (FENCE, PROMOTE): N_("both regions accept writes"),
    (PROMOTE, REDIRECT): N_("clients reach a region that can't serve them"),
    (START, REDIRECT): N_("clients reach a region that can't serve them"),
    (REDIRECT, CHECK): N_("the team tests a service that clients aren't using yet"),
    (DECIDE, TELL): N_("customers hear about a disaster that no one has declared"),
}
OTHER_PAIRS = [pair for pair in CONSEQUENCES if pair not in ((FENCE, PROMOTE), (DECIDE, TELL))]
# The steps that can't wait, each with the only steps that may hold it up.
URGENT = {TELL: (NOTICE, DECIDE), FENCE: (NOTICE, DECIDE), PROMOTE: (NOTICE, DECIDE, FENCE)}


class RunbookRules(NamedTuple):
    fencing: Requirement
    order: Requirement
    speed: Requirement
    independence: Requirement
    owners: Requirement
    drills: Requirement


def runbook_rules(plan: Plan) -> RunbookRules:
    """Return the requirements. Their weights are the check's points."""
    fencing, on_time_order, speed, drills = explanations.runbook_requirements(plan)
    if fencing.met and (flaw := _order_flaw(plan, FENCE, PROMOTE)):
        fencing = safety(False, flaw)

    flaws = order_flaws(plan)
    has_penalty = any(penalty_min for _step, penalty_min in run_book(plan).trouble)
    if has_penalty:  # what went wrong in the drill comes first, because it's more concrete than what could go wrong
        flaws = [on_time_order.text, *flaws[:1]]
    order = target(not flaws, " ".join(flaws) or _("The other steps stay in order even if one runs late."), weight=2)
    return RunbookRules(fencing, order, speed, _independence(plan), _owners(plan), drills)


def order_flaws(plan: Plan) -> list[str]:
    """Explain each broken ordering rule, except those for fencing and notification, which are scored separately."""
    flaws = [_order_flaw(plan, earlier, later) for earlier, later in OTHER_PAIRS]
    flaws.append(_listing_flaw(plan))
    return list(dict.fromkeys(flaw for flaw in flaws if flaw))


def _listing_flaw(plan: Plan) -> str:
    listed: set[str] = set()
    for step in plan.runbook:
        for before in step.after:
            if before not in listed:
                text = N_("{step} is listed above {before}, so someone who reads from the top runs it too early.")
                return _(text, step=STEP_NAMES[step.name], before=STEP_NAMES[before])
        listed.add(step.name)
    return ""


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


def _independence(plan: Plan) -> Requirement:
    """Require that a late step holds up only the steps that need its result."""
    if flaw := _order_flaw(plan, DECIDE, TELL):
        return target(False, flaw)
    for step in plan.runbook:
        timed = run_book(delayed(plan, step.name, by_min=DAY_MIN)).timed
        for name, timing in timed.items():
            if timing.waited_for and _is_needless(name, timing.waited_for):
                return target(False, _explain_wait(timing.step, timing.waited_for))
    return target(True, _("A late step holds up only the steps that need it."))


def _is_needless(name: str, waited_for: str) -> bool:
    return waited_for == TELL or (name in URGENT and waited_for not in URGENT[name])


def _explain_wait(step: Step, waited_for: str) -> str:
    if waited_for in step.after:
        text = N_('A late {other} holds up {step}, which doesn\'t need it. Remove it from the "after" list.')
    else:
        text = N_("A late {other} holds up {step}, because they have the same owner. Give one to someone else.")
    return _(text, step=STEP_NAMES[step.name], other=STEP_NAMES[waited_for])


def _owners(plan: Plan) -> Requirement:
    problems = owner_problems(plan)
    return target(not problems, " ".join(problems[:MESSAGES_MAX]) or _("Every manual step has a qualified owner."))

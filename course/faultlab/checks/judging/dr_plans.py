"""What stands in a `DR_PLAN`, what the platform needs, and how an outage adds up, in words (exercise 3.4, task 3)."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from faultlab.checks.judging.forms import NotAPlan, dict_of, how_often, known, list_of, one_of, part, read
from faultlab.checks.judging.quantities import DAY_S, MINUTE_S, against, lost, spoken
from faultlab.checks.judging.sheet import Report, Row, Sheet, report_of
from faultlab.i18n import N_, _, number
from faultlab.models.dr_plan import (
    ACTIONS,
    ALONE,
    PLATFORM,
    Choice,
    Failover,
    Outcome,
    Plan,
    cost_usd_month,
    expected_usd_month,
    lose_region,
    loss_usd,
    mistake,
    run_book,
)
from faultlab.models.failover import Step
from faultlab.models.region_loss import WAYS

BUDGET_USD_MONTH = 15_000
RUNBOOK_MIN = 15.0
PARTS = ("components", "region", "runbook", "practice")
COMPONENT_KEYS = ("way", "rto", "rpo", "copies")
# After a deletion by mistake: downtime and lost work, in minutes.
MISTAKE_MIN = {name: (240.0, 60.0) for name, component in PLATFORM.items() if component.data_gb}
MISTAKE_MIN["analytics"] = (1440.0, 1440.0)

# For each kind of trouble: the steps that bring it about if the second does not wait for the first.
ORDER = {
    "notice": [("notice", step) for step in ACTIONS if step != "notice"],
    "decide": [("decide", "fence"), ("decide", "promote")],
    "check": [("redirect", "check")],
}
TROUBLE = {
    "notice": N_("Nothing notices the outage: customers call after {min}. Let notice come first."),
    "decide": N_("Nobody has decided when the standby is promoted: {min} go by until somebody dares."),
    "redirect": N_("Clients are sent to a region that is not ready: {min} of errors. Promote and start come first."),
    "tell": N_("Nobody tells the customers anything."),
    "check": N_("Nobody checks the result: customers find what does not work, after {min}."),
}


@dataclass(frozen=True)
class Read:
    """What could be read of a plan. `problems` has a sentence for each component that cannot be run, or is not
    there."""

    plan: Plan
    problems: Mapping[str, str]


def plan_in(data: Any) -> Read | None:
    """The plan as the model runs it; None where there is none yet. NotAPlan with one line for what is no
    component's."""
    if not isinstance(data, dict):
        raise NotAPlan(_("DR_PLAN should be a dict with the keys {keys}.", keys=", ".join(PARTS)))
    known("DR_PLAN", data, PARTS)
    components = dict_of("components", data.get("components"))
    known("components", components, tuple(PLATFORM))
    runbook = list_of("runbook", data.get("runbook"))
    if not runbook and not any(components.values()):
        return None
    region, practice = dict_of("region", data.get("region")), dict_of("practice", data.get("practice"))
    known("region", region, ("ready", "ttl"))
    known("practice", practice, ("failover", "restore"))
    choices, problems = {}, {}
    for name in PLATFORM:
        try:
            if not components.get(name):
                raise NotAPlan(_("{name} has no plan yet.", name=name))
            choices[name] = _choice(name, dict_of(name, components[name]))
        except NotAPlan as wrong:
            problems[name] = str(wrong)
    plan = Plan(
        choices,
        _runbook(runbook),
        part("region, ready", region.get("ready", 0)),
        read("region, ttl", region.get("ttl", "1 h")) / MINUTE_S,
        _days(practice, "failover"),
        _days(practice, "restore"),
    )
    return Read(plan, problems)


def _days(practice: Mapping[str, Any], what: str) -> float:
    # Nobody fails over, or restores everything, more often than daily.
    return how_often(f"practice, {what}", practice[what], DAY_S) / DAY_S if what in practice else math.inf


def _choice(name: str, entry: dict[Any, Any]) -> Choice:
    known(name, entry, COMPONENT_KEYS)
    has_data = PLATFORM[name].data_gb > 0

    def minutes(key: str) -> float:
        return read(f"{name}, {key}", entry[key]) / MINUTE_S if key in entry else math.inf

    if has_data and minutes("copies") <= 0:
        raise NotAPlan(_("{part}: a copy takes time; it cannot be made all the time.", part=f"{name}, copies"))
    return Choice(one_of(f"{name}, way", entry.get("way"), WAYS), minutes("copies"), minutes("rto"), minutes("rpo"))


def _runbook(entries: Any) -> tuple[Step, ...]:
    steps: list[Step] = []
    for n, raw in enumerate(entries, start=1):
        where = _("runbook, step {n}", n=n)
        entry = dict_of(where, raw)
        known(where, entry, ("do", "who", "after"))
        name = one_of(f"{where}, do", entry.get("do"), tuple(ACTIONS))
        who = entry.get("who", "")
        if not isinstance(who, str) or (not who.strip() and name not in ALONE):
            raise NotAPlan(_("{part} needs somebody who does it.", part=f"{where}, {name}"))
        after = list_of(f"{where}, after", entry.get("after"))
        befores = tuple(one_of(f"{where}, after", before, tuple(ACTIONS)) for before in after)
        steps.append(Step(name, ACTIONS[name], befores, "" if name in ALONE else who.strip().lower()))
    names = [step.name for step in steps]
    for step in steps:
        if names.count(step.name) > 1:
            raise NotAPlan(_("runbook: {name} stands there twice.", name=step.name))
        missing = next((before for before in step.after if before not in names), None)
        if missing is not None:
            raise NotAPlan(
                _("runbook: {name} comes after {before}, which is not in it.", name=step.name, before=missing)
            )
    _demand_order(steps)
    return tuple(steps)


def _demand_order(steps: list[Step]) -> None:
    left = {step.name: set(step.after) for step in steps}
    while ready := [name for name, after in left.items() if not after]:
        for name in ready:
            del left[name]
        for after in left.values():
            after.difference_update(ready)
    if left:
        raise NotAPlan(_("runbook: each of these waits for another: {names}.", names=", ".join(left)))


# ---------------------------------------------------------------- in words


def told(plan: Plan, name: str, outcome: Outcome, down_max: float, loss_max: float) -> str:
    """What became of a component, and what was allowed."""
    if math.isinf(outcome.down_min):
        # Where the data are there, only the clients are missing.
        if math.isfinite(outcome.loss_min):
            return _("{name} does not come back: clients are never sent to the other region.", name=name)
        if math.isinf(plan.choices[name].copies_min):
            return _("{name} does not come back: there are no copies.", name=name)
        return _("{name} does not come back: nobody has restored a copy for a month, and they are useless.", name=name)
    return _("{name}: down for {down} of {down_max}, {loss} of work lost of {loss_max}.", name=name,
             down=against(outcome.down_min * MINUTE_S, down_max * MINUTE_S), down_max=_limit(down_max),
             loss=lost(outcome.loss_min * MINUTE_S, loss_max * MINUTE_S), loss_max=_limit(loss_max))  # fmt: skip


def _limit(minutes: float) -> str:
    return _("any length") if math.isinf(minutes) else spoken(minutes * MINUTE_S)


def is_met(outcome: Outcome, down_max: float, loss_max: float) -> bool:
    return outcome.down_min <= down_max + 1e-9 and outcome.loss_min <= loss_max + 1e-9


def _trouble(failover: Failover, name: str, late_min: float) -> str:
    """Name the step that comes too early; if there is none, a step is missing."""
    timed, late = failover.timed, spoken(late_min * MINUTE_S)
    for before, step in ORDER.get(name, ()):
        if before in timed and step in timed and timed[step].begin < timed[before].end:
            return _("{step} begins before {before} is done, which costs {min}.", step=step, before=before, min=late)
    return _(TROUBLE[name], min=late)


def troubles(plan: Plan) -> list[str]:
    """What goes wrong when the runbook is followed; a sentence for each."""
    failover = run_book(plan)
    found = [_trouble(failover, name, late) for name, late in failover.trouble]
    if failover.two_primaries:
        found.append(
            _("The standby is promoted before the old primary is fenced: both take writes, and one side's are lost.")
        )
    if failover.unpractised:
        found.append(_("Nobody has practised it for three months, so people take three times as long."))
    if math.isinf(failover.switched_min):
        found.append(_("Clients are never sent to the other region."))
    return found


def dr_report(data: Any) -> Report:
    """What the plan achieves, how the failover adds up, and what it costs. It judges nothing that the checks do not
    judge."""
    return report_of(data, plan_in, _sheets)


def _sheets(found: Read) -> list[Sheet]:
    problems = [Sheet(f"✗ {problem}", ()) for problem in found.problems.values()]
    return [*problems, _outages(found.plan), _steps(found.plan), _money(found.plan)]


def _outages(plan: Plan) -> Sheet:
    region, deleted = lose_region(plan), mistake(plan)
    rows = []
    for name, choice in plan.choices.items():
        promised = min(choice.rto_min, PLATFORM[name].rto_min_max), min(choice.rpo_min, PLATFORM[name].rpo_min_max)
        rows.append(Row((name, _("region lost"), *_cells(region[name], *promised)), is_met(region[name], *promised)))
        if name in deleted:
            limits = MISTAKE_MIN[name]
            rows.append(
                Row((name, _("deleted by mistake"), *_cells(deleted[name], *limits)), is_met(deleted[name], *limits))
            )
    columns = (_("component"), _("disaster"), _("downtime / allowed"), _("lost work / allowed"))
    return Sheet(_("What comes back, and when"), columns, rows)


def _cells(outcome: Outcome, down_max: float, loss_max: float) -> tuple[str, str]:
    return (f"{against(outcome.down_min * MINUTE_S, down_max * MINUTE_S)} / {_limit(down_max)}",
            f"{lost(outcome.loss_min * MINUTE_S)} / {_limit(loss_max)}")  # fmt: skip


def _steps(plan: Plan) -> Sheet:
    failover = run_book(plan)
    path = set(failover.path)
    rows = [
        Row((name, timed.step.owner, spoken(timed.begin * MINUTE_S), spoken(timed.end * MINUTE_S),
             _("critical") if name in path else ""))
        for name, timed in failover.timed.items()
    ]  # fmt: skip
    ttl = _("Old addresses run out {ttl} after redirect.", ttl=spoken(plan.ttl_min * MINUTE_S))
    last = " ".join([*(troubles(plan) or [_("Nothing goes wrong on the way.")]), ttl])
    return Sheet(_("The failover"), (_("step"), _("who"), _("from"), _("to"), ""), rows, last)


def _money(plan: Plan) -> Sheet:
    rows = [Row((name, f"${number(usd)}")) for name, usd in cost_usd_month(plan).items()]
    rows.append(Row((_("one outage a year, by the month"), f"${number(loss_usd(lose_region(plan)) / 12)}")))
    last = _("Together ${usd} a month; allowed are ${max}.", usd=number(expected_usd_month(plan)),
             max=number(BUDGET_USD_MONTH))  # fmt: skip
    return Sheet(_("What the other region costs a month"), (_("component"), "$"), rows, last)

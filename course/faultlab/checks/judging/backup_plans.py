"""What stands in a `BACKUP_PLAN`, what its data need, and how a disaster adds up, in words (exercise 3.3, task 3).

The learner's data is believed nothing: `plan_in` makes a `Plan` of it, or raises `NotAPlan` with one line that says
where and what. Durations are written as people write them (`quantities.py`).
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any

from faultlab.checks.judging.forms import NotAPlan, dict_of, how_often, known, list_of, one_of, read, word
from faultlab.checks.judging.quantities import DAY_S, HOUR_S, against, brief, lost, spoken
from faultlab.checks.judging.sheet import Report, Row, Sheet
from faultlab.i18n import N_, _, number
from faultlab.models.backup_plan import (
    BANK,
    DISASTERS,
    KINDS,
    LOAD_GB_H,
    LOG,
    OPEN_H,
    PLACES,
    PLANNED,
    STANDBY,
    WAYS,
    Component,
    Copy,
    Outcome,
    Plan,
    bill,
    kept_years,
    suffer,
    total_usd_month,
)
from faultlab.models.prices import CLASSES

BUDGET_USD_MONTH = 10_000
YEARS = 7
PARTS = ("copies", "first", "practice", "alarm")
COPY_KEYS = ("kind", "place", "every", "keep", "store", "locked", "synchronous")
MINUTE_H, DAY_H = 1 / 60, 24.0

# What each kind of data may cost in each disaster: downtime and lost work, in hours.
NEEDS: dict[str, dict[str, tuple[float, float]]] = {
    "transactions": {"zone": (5 * MINUTE_H, 0.5 * MINUTE_H), "region": (5 * MINUTE_H, 0.5 * MINUTE_H),
                     "mistake": (1.5, 5 * MINUTE_H), "damage": (4, 1)},
    "profiles": {"zone": (2, 4), "region": (2, 4), "mistake": (2, 4), "damage": (4, DAY_H)},
    "documents": {"zone": (1, 4), "region": (1, 4), "mistake": (1, 4), "damage": (4, DAY_H)},
    "journal": {"zone": (DAY_H, DAY_H), "region": (DAY_H, DAY_H), "mistake": (DAY_H, DAY_H), "damage": (DAY_H, DAY_H)},
}  # fmt: skip
AFTER = {"ransom": (DAY_H, 2 * DAY_H), "unreadable": (DAY_H, 2 * DAY_H), "stopped": (DAY_H, 2 * DAY_H)}

TOLD = {
    "zone": N_("zone lost"),
    "region": N_("region lost"),
    "mistake": N_("deleted by mistake"),
    "damage": N_("damage of a week"),
    "ransom": N_("intruder of two weeks"),
    "unreadable": N_("first copy unreadable"),
    "stopped": N_("copying had stopped"),
}
STEPS = {
    "notice": N_("notice"), "work out what to do": N_("work out what to do"), "decide": N_("decide"),
    "promote": N_("promote"), "clients follow": N_("clients follow"), "try the standby": N_("try the standby"),
    "wait for the archive": N_("wait for the archive"), "open the copy": N_("open the copy"), "load": N_("load"),
    "replay the log": N_("replay the log"), "check": N_("check"),
    "wait for the archived log": N_("wait for the archived log"),
}  # fmt: skip
REMARKS = {
    "not practised": N_("nobody has practised it, so people take three times as long"),
    "no alarm": N_("no alarm told that copying had stopped"),
    "false alarms": N_("the alarm rings on ordinary days too, so it was switched off"),
}
REASONS = {
    "no copy": N_("no copy is left"),
    "never restored": N_("no restore was practised for three months, and the copies turn out to be useless"),
    "too short": N_("no copy is kept for long enough"),
    "not locked": N_("the intruder has deleted every copy that was not locked"),
}


# ---------------------------------------------------------------- from data to a plan


def plan_in(data: Any, names: Sequence[str] = tuple(BANK)) -> Plan | None:
    """The plan for the components `names`; None where there is none yet. Other components are not looked at."""
    if not isinstance(data, dict):
        raise NotAPlan(_("BACKUP_PLAN should be a dict with the keys {keys}.", keys=", ".join(PARTS)))
    known("BACKUP_PLAN", data, PARTS)
    parts = {part: dict_of(part, data.get(part)) for part in PARTS}
    for part, entries in parts.items():
        known(part, entries, PLANNED if part == "first" else tuple(BANK))
    if not any(parts["copies"].get(name) for name in names):
        return None
    copies = {name: _copies(name, parts["copies"].get(name) or []) for name in names}
    for disaster, way in parts["first"].items():
        one_of(f"first, {disaster}", way, WAYS)
    return Plan(
        copies,
        {disaster: word(way) for disaster, way in parts["first"].items()},
        {
            name: how_often(f"practice, {name}", parts["practice"][name], _restore_s(BANK[name])) / DAY_S
            for name in names
            if name in parts["practice"]
        },
        {name: read(f"alarm, {name}", parts["alarm"][name]) / HOUR_S for name in names if name in parts["alarm"]},
    )


def _restore_s(component: Component) -> float:
    """How long a restore takes at least: nobody practises it more often."""
    return (OPEN_H if component.files else component.size_gb / LOAD_GB_H) * HOUR_S


def _copies(name: str, entries: Any) -> tuple[Copy, ...]:
    copies = []
    for n, entry in enumerate(list_of(name, entries), start=1):
        which = _("copy {n}", n=n)
        copies.append(_copy(f"{name}, {which}", BANK[name], dict_of(name, entry)))
    return tuple(copies)


def _copy(where: str, component: Component, entry: Any) -> Copy:
    known(where, entry, COPY_KEYS)
    kind = one_of(f"{where}, kind", entry.get("kind"), KINDS)
    place = one_of(f"{where}, place", entry.get("place"), PLACES)
    for key in ("locked", "synchronous"):
        if not isinstance(entry.get(key, False), bool):
            raise NotAPlan(_("{part} should be True or False, not {value}.", part=f"{where}, {key}",
                             value=brief(entry[key])))  # fmt: skip
    if kind == STANDBY:
        if component.files:
            raise NotAPlan(_("{part}: files have no standby; a changes copy can be read where it lies.", part=where))
        return Copy(kind, place, synchronous=entry.get("synchronous", False))
    every_h = read(f"{where}, every", entry.get("every")) / HOUR_S
    store = CLASSES[one_of(f"{where}, store", entry.get("store", "standard"), tuple(CLASSES))]
    copy = Copy(kind, place, every_h, read(f"{where}, keep", entry.get("keep")) / DAY_S, store,
                entry.get("locked", False))  # fmt: skip
    if every_h <= 0 or (kind != LOG and copy.takes_h(component) > every_h):
        raise NotAPlan(_("{part}: a copy takes {takes}; it cannot be made every {every}.", part=where,
                         takes=spoken(copy.takes_h(component) * HOUR_S), every=spoken(every_h * HOUR_S)))  # fmt: skip
    return copy


# ---------------------------------------------------------------- in words


def needs_of(name: str, disaster: str) -> tuple[float, float]:
    """The longest downtime and the largest loss that this kind of data may have, in hours."""
    return AFTER[disaster] if disaster in AFTER else NEEDS[name][disaster]


def is_met(outcome: Outcome, needs: tuple[float, float]) -> bool:
    # What is a hair over, by the way numbers are kept, is met.
    return outcome.downtime_h <= needs[0] + 1e-9 and outcome.loss_h <= needs[1] + 1e-9


def sum_of(outcome: Outcome) -> str:
    """How the downtime adds up, or why nothing comes back."""
    if outcome.reason:
        return _(REASONS[outcome.reason])
    steps = " + ".join(f"{_(STEPS[name])} {spoken(hours * HOUR_S)}" for name, hours in outcome.steps if hours)
    return f"{steps}; {_(REMARKS[outcome.remark])}" if outcome.remark else steps


def told(disaster: str, outcome: Outcome, needs: tuple[float, float]) -> str:
    """One disaster in a sentence, with what was allowed."""
    what = _(TOLD[disaster])
    allowed = {"rto": spoken(needs[0] * HOUR_S), "rpo": spoken(needs[1] * HOUR_S)}
    if math.isinf(outcome.downtime_h):
        return _("{what}: nothing comes back, {why}; allowed are {rto} of downtime and {rpo} of lost work.", what=what,
                 why=sum_of(outcome), **allowed)  # fmt: skip
    return _("{what}: down for {down} ({sum}), and {loss} of work are lost; allowed are {rto} and {rpo}.", what=what,
             down=against(outcome.downtime_h * HOUR_S, needs[0] * HOUR_S), sum=sum_of(outcome) or "0",
             loss=lost(outcome.loss_h * HOUR_S, needs[1] * HOUR_S), **allowed)  # fmt: skip


def backup_report(data: Any) -> Report:
    """What the plan achieves in every disaster, how that adds up, and what it costs. It judges nothing that the checks
    do not judge."""
    sheets = []
    for name, component in BANK.items():
        try:
            plan = plan_in(data, [name])
        except NotAPlan as wrong:
            # Most of what is wrong begins with the name already.
            sheets.append(Sheet(f"✗ {wrong}" if str(wrong).startswith(name) else f"✗ {name}: {wrong}", ()))
            continue
        if plan is None:
            nothing = _("no copies yet")
            sheets.append(Sheet(f"○ {name}: {nothing}", ()))
            continue
        rows = []
        for key, disaster in DISASTERS.items():
            needs = needs_of(name, key)
            outcome = suffer(plan, component, disaster, needs)
            rto_s, rpo_s = (hours * HOUR_S for hours in needs)
            achieved = (f"{against(outcome.downtime_h * HOUR_S, rto_s)} / {spoken(rto_s)}",
                        f"{lost(outcome.loss_h * HOUR_S, rpo_s)} / {spoken(rpo_s)}")  # fmt: skip
            rows.append(Row((_(TOLD[key]), *achieved), is_met(outcome, needs), sum_of(outcome)))
        years = number(kept_years(plan, component), 1)
        columns = (_("disaster"), _("downtime / allowed"), _("lost work / allowed"))
        sheets.append(Sheet(name, columns, rows, _("A state of each month is there for {n} years back.", n=years)))
    return Report([*sheets, *_bill(data)])


def _bill(data: Any) -> list[Sheet]:
    try:
        plan = plan_in(data)
    except NotAPlan:
        return []
    if plan is None:
        return []
    rows = [Row((name, copy.kind, copy.place, "" if copy.kind == STANDBY else copy.store.name, f"${number(cost)}"))
            for name, copy, cost in bill(plan)]  # fmt: skip
    last = _(
        "Together ${usd} a month; allowed are ${max}.", usd=number(total_usd_month(plan)), max=number(BUDGET_USD_MONTH)
    )
    return [Sheet(_("What it costs a month"), (_("data"), _("kind"), _("place"), _("store"), "$"), rows, last)]

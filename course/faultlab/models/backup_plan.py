"""A backup plan as data, put through disasters: what comes back, how late, and what the plan costs a month.

The bank of the exercise `3.3-backup` keeps four kinds of data. A plan says which copies there are of each and where,
what is done first in which disaster, how often a restore is practised, and when an alarm rings.

Copies
1. A *standby* is a server that replays every change at once, mistakes too. Its loss is none if each commit waits for
   it, else what was under way.
2. A *full* copy is made every so often, and holds everything. A *changes* copy is kept up to date with what has
   changed, and keeps earlier states for as long as it says; it is one copy, however often it is renewed.
3. A copy holds the state of the moment at which it was begun, and is of use only when it is complete. At the worst
   moment the newest one is therefore an interval and a copying time old.
4. A *log* has every change in its order, and is shipped piece by piece. With it a restored copy is brought forward to
   any moment that both still cover. People wait for its store as they do for the copy's, for both at the same time.
5. A copy that lies in a store without a wait can be served from where it is, if the data are files. A database has to
   be loaded first.

Disasters (`DISASTERS`) take places away, or make everything wrong since some time ago. An intruder deletes what is not
locked. All is computed for the worst moment, so there is no chance in it.

People
6. What a plan does not say takes an hour to work out, and what nobody has practised within three months takes three
   times as long. A copy that nobody has restored for so long does not restore at all: a key is missing, or an
   extension, and the disaster is the day on which that is found out.
7. Where copying has stopped, somebody notices when the alarm rings, and repairs it in four hours. An alarm that rings
   on ordinary days is switched off after a week.

The rates, times and rules 6 and 7 are assumptions of the exercise, of the right order. Prices: `models/prices.py`.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from faultlab.models.prices import (
    BETWEEN_REGIONS_USD_GB,
    MONTH_D,
    STANDARD,
    StorageClass,
    server_usd_month,
    storage_usd_month,
)

HERE, ZONE, REGION = PLACES = ("here", "zone", "region")
STANDBY, FULL, CHANGES, LOG = KINDS = ("standby", "full", "changes", "log")
SWITCH, RESTORE = WAYS = ("switch", "restore")

DAY_H = 24.0
YEAR_D = 365.0
COPY_GB_H = 720.0  # 200 MB/s, to another place
LOAD_GB_H = 900.0  # 250 MB/s, into a new server
REPLAY_GB_H = 360.0
SHIP_H = 5 / 3600
LAG_H = 10 / 3600  # of a standby that nobody waits for
NOTICE_H, DECIDE_H, PROMOTE_H, CLIENTS_H = 1 / 60, 0.5 / 60, 1.5 / 60, 1 / 60
OPEN_H, CHECK_H = 10 / 60, 10 / 60
UNPLANNED_H = 1.0
WRONG_WAY_H = 1.0
UNPRACTISED = 3.0
PRACTICE_D_MAX = 92.0
REPAIR_H = 4.0


@dataclass(frozen=True)
class Component:
    """A kind of data: its size, what changes in a day, and how much log that makes. `files`: served from where they
    lie."""

    name: str
    size_gb: float
    changed_gb_day: float
    log_gb_day: float
    files: bool = False


TRANSACTIONS = Component("transactions", 500, 25, 50)
PROFILES = Component("profiles", 200, 20, 20)
DOCUMENTS = Component("documents", 50_000, 100, 100, files=True)
JOURNAL = Component("journal", 3_000, 100, 100)
BANK = {found.name: found for found in (TRANSACTIONS, PROFILES, DOCUMENTS, JOURNAL)}


@dataclass(frozen=True)
class Copy:
    """One kind of copy of one component. `every_h` and `keep_d` mean nothing for a standby; `synchronous` only for
    one."""

    kind: str
    place: str
    every_h: float = 0.0
    keep_d: float = 0.0
    store: StorageClass = STANDARD
    locked: bool = False
    synchronous: bool = False

    def takes_h(self, component: Component) -> float:
        """How long it takes until a new copy is complete."""
        if self.kind == LOG:
            return SHIP_H
        size_gb = component.size_gb if self.kind == FULL else component.changed_gb_day * self.every_h / DAY_H
        return size_gb / COPY_GB_H

    def age_h(self, component: Component) -> float:
        """How old the newest complete copy is at the worst moment."""
        return self.every_h + self.takes_h(component)


@dataclass(frozen=True)
class Disaster:
    """What happens. `lost`: the places that are gone. `since_h`: everything written since so long ago is wrong, and
    standbys have it too. `intruder`: what is not locked is deleted. `unreadable`: the copy that would be taken first
    cannot be read. `stopped_h`: for so long nothing has been copied, unless an alarm rang."""

    name: str
    lost: tuple[str, ...] = ()
    since_h: float = 0.0
    intruder: bool = False
    unreadable: bool = False
    stopped_h: float = 0.0
    _destroys_unarchived_log: bool = False


ZONE_LOST = Disaster("zone", (HERE,))
REGION_LOST = Disaster("region", (HERE, ZONE))
MISTAKE = Disaster("mistake", since_h=20 / 60)
DAMAGE = Disaster("damage", since_h=7 * DAY_H)
RANSOM = Disaster("ransom", since_h=14 * DAY_H, intruder=True)
UNREADABLE = Disaster("unreadable", since_h=20 / 60, unreadable=True)
STOPPED = Disaster("stopped", since_h=20 / 60, stopped_h=10 * DAY_H)
DISASTERS = {d.name: d for d in (ZONE_LOST, REGION_LOST, MISTAKE, DAMAGE, RANSOM, UNREADABLE, STOPPED)}
PLANNED = ("zone", "region", "mistake", "damage", "ransom")  # a plan says what is done first in these


@dataclass(frozen=True)
class Plan:
    """`copies` by component; `first` says what is done first, by disaster; `practice_d` how often a restore is
    practised and `alarm_h` at what age of the newest copy an alarm rings, by component."""

    copies: Mapping[str, tuple[Copy, ...]]
    first: Mapping[str, str] = field(default_factory=dict)
    practice_d: Mapping[str, float] = field(default_factory=dict)
    alarm_h: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Outcome:
    """What a disaster costs one component: lost work and downtime, in hours, and how both came about.

    `way` is what was done in the end, `copy` what was used. `steps` are the parts of the downtime, `reason` says why
    nothing came back (then both are infinite), as a word of `REASONS`, `remark` what people made worse, of `REMARKS`.
    """

    loss_h: float
    downtime_h: float
    way: str = ""
    copy: Copy | None = None
    steps: tuple[tuple[str, float], ...] = ()
    reason: str = ""
    remark: str = ""


UNTOUCHED = Outcome(0.0, 0.0)
REMARKS = ("not practised", "no alarm", "false alarms")
REASONS = ("no copy", "never restored", "too short", "not locked")


def nothing(reason: str) -> Outcome:
    """Nothing comes back."""
    return Outcome(math.inf, math.inf, reason=reason)


def suffer(
    plan: Plan, component: Component, disaster: Disaster, needs_h: tuple[float, float] = (math.inf, math.inf)
) -> Outcome:
    """What the disaster does to a component at the worst moment, and how the plan brings it back.

    The team picks the restore that comes closest to `needs_h` (RTO, RPO), so an extra backup never makes things worse.
    Among equals, it picks the one that loses the least data.
    """
    if component.files and disaster.lost == (HERE,):
        return UNTOUCHED  # a store of files spans the zones of its region
    copies = plan.copies.get(component.name, ())
    practised = plan.practice_d.get(component.name, math.inf) <= PRACTICE_D_MAX
    first = plan.first.get(disaster.name if disaster.name in PLANNED else MISTAKE.name, "")
    unplanned = (("work out what to do", UNPLANNED_H),) if not first else ()
    standbys = [copy for copy in copies if copy.kind == STANDBY and copy.place not in disaster.lost]
    if standbys and not disaster.since_h and first != RESTORE:
        standby = min(standbys, key=lambda copy: not copy.synchronous)
        slow = 1.0 if practised else UNPRACTISED
        steps = (("notice", NOTICE_H), *unplanned, ("decide", DECIDE_H * slow), ("promote", PROMOTE_H * slow),
                 ("clients follow", CLIENTS_H * slow))  # fmt: skip
        remark = "" if practised else "not practised"
        return Outcome(0.0 if standby.synchronous else LAG_H, _sum(steps), SWITCH, standby, steps, remark=remark)
    if not practised:
        return nothing("never restored" if any(copy.kind in (FULL, CHANGES) for copy in copies) else "no copy")
    tried = first == SWITCH and any(copy.kind == STANDBY for copy in copies)
    wrong = (("try the standby", WRONG_WAY_H),) if tried else ()
    worth = partial(_worth, needs_h)
    found = [min(ways, key=worth) for ways in _restores(plan, component, copies, disaster, (*unplanned, *wrong))]
    usable = [outcome for outcome in found if not outcome.reason]
    if disaster.unreadable and usable:
        usable.remove(min(usable, key=worth))
    if not usable:
        reasons = [outcome.reason for outcome in found if outcome.reason]
        return nothing(max(reasons, key=REASONS.index) if reasons else "no copy")
    best = min(usable, key=worth)
    return replace(best, remark=_unheard(plan, component, copies)) if disaster.stopped_h else best


def _worth(needs_h: tuple[float, float], outcome: Outcome) -> tuple[float, float, float]:
    # A miss by a factor of two or more earns nothing, so beyond that only the data loss matters.
    pairs = zip((outcome.downtime_h, outcome.loss_h), needs_h, strict=True)
    miss = max(1.0 if got <= need + 1e-9 else 2.0 if got >= 2 * need else got / need for got, need in pairs)
    return (miss, outcome.loss_h, outcome.downtime_h)


def _sum(steps: tuple[tuple[str, float], ...]) -> float:
    return sum(hours for _name, hours in steps)


def _restores(
    plan: Plan,
    component: Component,
    copies: tuple[Copy, ...],
    disaster: Disaster,
    before: tuple[tuple[str, float], ...],
) -> Iterator[list[Outcome]]:
    """For every copy that holds the whole, and every older state of it that stands by itself, the ways to restore it:
    with each log that reaches it, and with none."""
    stopped_h = _noticed_h(plan, component, copies, disaster)
    left = [copy for copy in copies if copy.place not in disaster.lost and copy.kind != STANDBY]
    logs = [copy for copy in left if copy.kind == LOG and (copy.locked or not disaster.intruder)]
    for copy in left:
        if copy.kind == LOG:
            continue
        if disaster.intruder and not copy.locked:
            yield [nothing("not locked")]
            continue
        # A full copy has an older one beside it. A copy that is kept up to date is a single one.
        for older in range(2 if copy.kind == FULL else 1):
            age_h = copy.age_h(component) + older * copy.every_h + max(0.0, stopped_h - disaster.since_h)
            if disaster.since_h + age_h > copy.keep_d * DAY_H:
                yield [nothing("too short")]
                continue
            reaching = [log for log in logs if disaster.since_h + age_h <= log.keep_d * DAY_H]
            yield [_restored(component, copy, log, age_h, disaster, stopped_h, before) for log in (*reaching, None)]


def _restored(
    component: Component, copy: Copy, log: Copy | None, age_h: float, disaster: Disaster, stopped_h: float,
    before: tuple[tuple[str, float], ...],
) -> Outcome:  # fmt: skip
    """One copy, restored, and brought forward by the log where there is one."""
    loss_h, replayed_h = age_h, 0.0
    if log is not None:
        unarchived_h = log.every_h if disaster._destroys_unarchived_log else 0.0
        loss_h = min(age_h, max(unarchived_h, max(log.age_h(component), stopped_h) - disaster.since_h))
        replayed_h = (age_h - loss_h) * component.log_gb_day / DAY_H / REPLAY_GB_H
    wait_s = max(copy.store.wait_s, log.store.wait_s if log else 0)
    waiting = "wait for the archived log" if wait_s > copy.store.wait_s else "wait for the archive"
    in_place = component.files and not copy.store.wait_s
    steps = (
        *((("notice", NOTICE_H),) if disaster.lost else ()),
        *before,
        *(((waiting, wait_s / 3600),) if wait_s else ()),
        ("open the copy", OPEN_H) if in_place else ("load", component.size_gb / LOAD_GB_H),
        *((("replay the log", replayed_h),) if replayed_h else ()),
        ("check", CHECK_H),
    )
    return Outcome(loss_h, _sum(steps), RESTORE, copy, steps)


def _noticed_h(plan: Plan, component: Component, copies: tuple[Copy, ...], disaster: Disaster) -> float:
    """For how long nothing has been copied: until an alarm that can be believed was followed."""
    if _unheard(plan, component, copies):
        return disaster.stopped_h
    return min(disaster.stopped_h, plan.alarm_h[component.name] + REPAIR_H)


def _unheard(plan: Plan, component: Component, copies: tuple[Copy, ...]) -> str:
    """Why nobody hears the alarm: there is none, or it rings when all is well."""
    ages = [copy.age_h(component) for copy in copies if copy.kind != STANDBY]
    if component.name not in plan.alarm_h or not ages:
        return "no alarm"
    return "false alarms" if plan.alarm_h[component.name] <= min(ages) else ""


# ---------------------------------------------------------------- money and years


def stored_gb(component: Component, copy: Copy) -> float:
    """How much a copy keeps, after years."""
    keep_d = max(copy.keep_d, copy.store.days_min)
    if copy.kind == FULL:
        return component.size_gb * max(1.0, keep_d * DAY_H / copy.every_h)
    if copy.kind == CHANGES:
        return component.size_gb + component.changed_gb_day * keep_d
    return component.log_gb_day * keep_d


def cost_usd_month(component: Component, copy: Copy) -> float:
    """What a copy costs a month: its server or its storage, and what is sent to another region."""
    if copy.kind == STANDBY:
        kept, sent_gb_day = server_usd_month(component.size_gb), component.log_gb_day
    else:
        kept = storage_usd_month(copy.store, stored_gb(component, copy))
        sent_gb_day = component.changed_gb_day if copy.kind == CHANGES else component.log_gb_day
        if copy.kind == FULL:
            sent_gb_day = component.size_gb * DAY_H / copy.every_h
    return kept + (sent_gb_day * MONTH_D * BETWEEN_REGIONS_USD_GB if copy.place == REGION else 0.0)


def bill(plan: Plan) -> list[tuple[str, Copy, float]]:
    """Each copy with what it costs a month, the dearest first."""
    lines = [(name, copy, cost_usd_month(BANK[name], copy)) for name, copies in plan.copies.items() for copy in copies]
    return sorted(lines, key=lambda line: -line[2])


def total_usd_month(plan: Plan) -> float:
    return sum(cost for _name, _copy, cost in bill(plan))


def kept_years(plan: Plan, component: Component, interval_d_max: float = 31.0) -> float:
    """For how many years back there is a state of each month, outside of the place of work."""
    copies = [copy for copy in plan.copies.get(component.name, ()) if copy.kind in (FULL, CHANGES)]
    kept = [copy.keep_d for copy in copies if copy.place != HERE and copy.every_h <= interval_d_max * DAY_H]
    return max(kept, default=0.0) / YEAR_D

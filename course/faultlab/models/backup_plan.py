"""Evaluate a backup plan: its data loss and downtime in each disaster, and its monthly cost.

The bank in exercise `3.3-backup` has four datasets. A plan lists the replicas and backups of each, the first response
to each disaster, how often restores are tested, and when an alert fires. Every result is the worst case, so the model
is deterministic.

Replicas and backups:
1. A *standby* replicates every write immediately, including mistakes. A synchronous standby loses nothing in a
   failover, and an asynchronous one loses its replication lag.
2. A *full* backup copies everything at a fixed interval. A *changes* backup is incremental forever: it's a single copy
   that's updated in place and retains earlier versions.
3. A backup is a snapshot of the moment it started, but it's usable only once it's complete. In the worst case, the
   newest usable backup is as old as the interval plus the time that a backup takes.
4. A *log* archives every write in segments. Replaying it rolls a backup forward to any time that both still cover. If
   both are in archive storage, they're retrieved in parallel.
5. Files can be served directly from a backup in instant-access storage. A database has to be loaded first.

Operations:
6. A disaster without a planned response takes an extra hour. Without a restore test every three months, a failover
   takes three times as long, and restores fail outright, because an upgrade has broken them unnoticed.
7. If backups stop, the team finds out when the alert fires, and fixes them in four hours. An alert that also fires in
   normal operation gets muted.
8. The team learns that a backup is corrupt by loading it. Meanwhile, the next one is retrieved from its archive.

The bank's rates and durations, and rules 6 and 7, are order-of-magnitude assumptions. Its prices come from `prices.py`.
`faultlab.backups` uses none of them: it calls `fail_over` and `best_restore` with a user's own `Rates`.
"""

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from faultlab.models import prices
from faultlab.models.prices import STANDARD, StorageClass

# Where a copy is kept: in the primary's availability zone, in another zone, or in another region.
HERE, ZONE, REGION = PLACES = ("here", "zone", "region")
STANDBY, FULL, CHANGES, LOG = KINDS = ("standby", "full", "changes", "log")
SWITCH, RESTORE = WAYS = ("switch", "restore")  # Fail over to a standby, or restore a backup.

DAY_H = 24.0
YEAR_D = 365.0
COPY_GB_H = 720.0  # Backups run at 200 MB/s.
LOAD_GB_H = 900.0  # Restores run at 250 MB/s.
REPLAY_GB_H = 360.0
SHIP_H = 5 / 3600  # The time to archive one log segment.
LAG_H = 10 / 3600  # The replication lag of an asynchronous standby.
NOTICE_H, DECIDE_H, PROMOTE_H, CLIENTS_H = 1 / 60, 0.5 / 60, 1.5 / 60, 1 / 60  # The steps of a failover.
OPEN_H, CHECK_H = 10 / 60, 10 / 60  # The time to serve files from a backup, and to verify a restore.
UNPLANNED_H = 1.0
WRONG_WAY_H = 1.0  # The time wasted on a failover when only a restore can help.
UNPRACTISED = 3.0  # How many times longer an untested failover takes.
PRACTICE_D_MAX = 92.0
REPAIR_H = 4.0

_Step = tuple[str, float]  # A recovery step's name and duration in hours.
_WAITS = ("wait for the archive", "wait for the archived log")
_LOADS = ("load", "open the copy", "apply the chain")
Rank = Callable[["Outcome"], tuple[float, ...]]  # Orders recoveries, best first.
LogFinder = Callable[[float], Iterable["Copy"]]  # Returns the logs to try for a backup from so many hours ago.


@dataclass(frozen=True)
class Rates:
    """How fast a dataset is backed up and restored."""

    backup_gb_h: float
    restore_gb_h: float
    replay_gb_h: float
    check_h: float  # The time to verify a restore.
    lag_h: float  # The replication lag of an asynchronous standby.
    ship_h: float | None = None  # The time to archive one log segment. By default, it's copied at the backup rate.


BANK_RATES = Rates(COPY_GB_H, LOAD_GB_H, REPLAY_GB_H, check_h=CHECK_H, lag_h=LAG_H, ship_h=SHIP_H)


@dataclass(frozen=True)
class Component:
    """A dataset. `files` is true for an object store and false for a database."""

    name: str
    size_gb: float
    changed_gb_day: float
    log_gb_day: float
    rates: Rates
    files: bool = False


TRANSACTIONS = Component("transactions", 500, 25, 50, BANK_RATES)
PROFILES = Component("profiles", 200, 20, 20, BANK_RATES)
DOCUMENTS = Component("documents", 50_000, 100, 100, BANK_RATES, files=True)
JOURNAL = Component("journal", 3_000, 100, 100, BANK_RATES)
BANK = {component.name: component for component in (TRANSACTIONS, PROFILES, DOCUMENTS, JOURNAL)}


@dataclass(frozen=True)
class Copy:
    """A standby, backup, or log archive. `every_h` and `keep_d` are the interval and retention of the last two."""

    kind: str
    place: str
    every_h: float = 0.0
    keep_d: float = 0.0
    store: StorageClass = STANDARD
    locked: bool = False  # Immutable, so ransomware can't delete it.
    synchronous: bool = False  # Applies only to a standby.
    chain_d: float = 0.0  # The days of increments that a restore applies, if they aren't merged in place (rule 2).

    def run_gb(self, component: Component) -> float:
        """Return the size of one backup or log segment."""
        if self.kind == FULL:
            return component.size_gb
        daily_gb = component.changed_gb_day if self.kind == CHANGES else component.log_gb_day
        return daily_gb * self.every_h / DAY_H

    def takes_h(self, component: Component) -> float:
        """Return how long one backup or log segment takes to complete."""
        if self.kind == LOG and component.rates.ship_h is not None:
            return component.rates.ship_h
        return self.run_gb(component) / component.rates.backup_gb_h

    def age_h(self, component: Component) -> float:
        """Return the worst-case age of the newest complete backup (rule 3)."""
        return self.every_h + self.takes_h(component)


@dataclass(frozen=True)
class Disaster:
    name: str
    lost: tuple[str, ...] = ()  # The places that are destroyed.
    since_h: float = 0.0  # How long ago the data was corrupted. Standbys have replicated the corruption.
    intruder: bool = False  # An attacker deletes every backup that isn't immutable.
    unreadable: bool = False  # The best backup turns out to be corrupt.
    stopped_h: float = 0.0  # How long backups have been failing, unless an alert catches it sooner.
    _destroys_unarchived_log: bool = False  # The log segment that's still open is lost too. The exercise sets this.

    def destroys(self, copy: Copy) -> bool:
        return copy.place in self.lost or (self.intruder and not copy.locked)


ZONE_LOST = Disaster("zone", (HERE,))
REGION_LOST = Disaster("region", (HERE, ZONE))
MISTAKE = Disaster("mistake", since_h=20 / 60)
DAMAGE = Disaster("damage", since_h=7 * DAY_H)
RANSOM = Disaster("ransom", since_h=14 * DAY_H, intruder=True)
UNREADABLE = Disaster("unreadable", since_h=20 / 60, unreadable=True)
STOPPED = Disaster("stopped", since_h=20 / 60, stopped_h=10 * DAY_H)
DISASTERS = {case.name: case for case in (ZONE_LOST, REGION_LOST, MISTAKE, DAMAGE, RANSOM, UNREADABLE, STOPPED)}
# A plan names its first response to each of these. The other disasters are variants of "mistake".
PLANNED = ("zone", "region", "mistake", "damage", "ransom")


@dataclass(frozen=True)
class Plan:
    """A backup plan. `first` is keyed by disaster, and the other fields by component."""

    copies: Mapping[str, tuple[Copy, ...]]
    first: Mapping[str, str] = field(default_factory=dict)  # The first response: SWITCH or RESTORE.
    practice_d: Mapping[str, float] = field(default_factory=dict)  # The interval between restore tests.
    alarm_h: Mapping[str, float] = field(default_factory=dict)  # The backup age at which an alert fires.


@dataclass(frozen=True)
class Outcome:
    """One component's data loss and downtime in a disaster. Both are infinite if it can't be recovered."""

    loss_h: float
    downtime_h: float
    way: str = ""  # How it was recovered: SWITCH or RESTORE.
    copy: Copy | None = None  # The standby or backup that was used.
    steps: tuple[tuple[str, float], ...] = ()  # The downtime, broken down into (step, hours).
    reason: str = ""  # Why recovery failed, from `REASONS`.
    remark: str = ""  # The operational lapse that made things worse, from `REMARKS`.
    corrupt: Copy | None = None  # The backup that the team tried first, and that didn't load.
    log: Copy | None = field(default=None, compare=False)  # The log that was replayed.


UNTOUCHED = Outcome(0.0, 0.0)
REMARKS = ("not practised", "no alarm", "false alarms")
REASONS = ("no copy", "never restored", "too short", "not locked")  # If several apply, the last one is reported.


def nothing(reason: str) -> Outcome:
    """Return the outcome of a failed recovery."""
    return Outcome(math.inf, math.inf, reason=reason)


def suffer(
    plan: Plan, component: Component, disaster: Disaster, needs_h: tuple[float, float] = (math.inf, math.inf)
) -> Outcome:
    """Return the worst-case outcome of `disaster` for `component`.

    The team picks the restore that comes closest to `needs_h` (RTO, RPO), so an extra backup can't spoil a plan that
    meets both. Among equals, it picks the one that loses the least data."""
    if component.files and disaster.lost == (HERE,):
        return UNTOUCHED  # An object store spans all the zones in its region.
    copies = plan.copies.get(component.name, ())
    is_tested = plan.practice_d.get(component.name, math.inf) <= PRACTICE_D_MAX
    response = plan.first.get(disaster.name if disaster.name in PLANNED else MISTAKE.name, "")
    delays = [] if response else [("work out what to do", UNPLANNED_H)]
    standbys = [copy for copy in copies if copy.kind == STANDBY]
    surviving = [standby for standby in standbys if standby.place not in disaster.lost]
    if surviving and disaster.since_h == 0 and response != RESTORE:  # A standby is no use against corruption (rule 1).
        return _planned_failover(component, surviving, delays, is_tested)
    if not is_tested:
        has_backup = any(copy.kind in (FULL, CHANGES) for copy in copies)
        return nothing("never restored" if has_backup else "no copy")
    if disaster.lost:
        delays.insert(0, ("notice", NOTICE_H))
    if response == SWITCH and standbys:
        delays.append(("try the standby", WRONG_WAY_H))

    alert_problem = _alert_problem(plan, component)
    if not alert_problem:  # Rule 7: a working alert limits how long backups can be failing.
        unnoticed_h = plan.alarm_h[component.name] - freshest_age_h(copies, component)
        disaster = replace(disaster, stopped_h=min(disaster.stopped_h, unnoticed_h + REPAIR_H))
    outcome = best_restore(component, copies, disaster, delays, rank=partial(_closeness, needs_h))
    if disaster.stopped_h and not outcome.reason:
        return replace(outcome, remark=alert_problem)
    return outcome


def _planned_failover(component: Component, standbys: list[Copy], delays: list[_Step], is_tested: bool) -> Outcome:
    slowdown = 1.0 if is_tested else UNPRACTISED
    steps = (
        ("notice", NOTICE_H),
        *delays,
        ("decide", DECIDE_H * slowdown),
        ("promote", PROMOTE_H * slowdown),
        ("clients follow", CLIENTS_H * slowdown),
    )
    return replace(fail_over(component, standbys, steps), remark="" if is_tested else "not practised")


def fail_over(component: Component, standbys: Iterable[Copy], steps: tuple[_Step, ...]) -> Outcome:
    """Promote the standby that has the most data (rule 1)."""
    standby = max(standbys, key=lambda copy: copy.synchronous)
    loss_h = 0.0 if standby.synchronous else component.rates.lag_h
    return Outcome(loss_h, _total_h(steps), way=SWITCH, copy=standby, steps=steps)


def _closeness(needs_h: tuple[float, float], outcome: Outcome) -> tuple[float, float, float]:
    rto_h, rpo_h = needs_h
    miss = max(_miss_factor(outcome.downtime_h, rto_h), _miss_factor(outcome.loss_h, rpo_h))
    return miss, outcome.loss_h, outcome.downtime_h


def _every_log(logs: Sequence[Copy]) -> LogFinder:
    return lambda reach_h: [log for log in logs if reach_h <= log.keep_d * DAY_H]


def best_restore(
    component: Component,
    copies: Iterable[Copy],
    disaster: Disaster,
    delays: list[_Step],
    *,
    rank: Rank,
    index_logs: Callable[[Sequence[Copy]], LogFinder] = _every_log,
) -> Outcome:
    """Return the best restore that starts with `delays`. `index_logs` can narrow down the logs that are tried."""
    surviving = [copy for copy in copies if copy.place not in disaster.lost]
    logs = [copy for copy in surviving if copy.kind == LOG and not disaster.destroys(copy)]
    backups = [copy for copy in surviving if copy.kind not in (STANDBY, LOG)]
    restores = _restore_options(component, backups, index_logs(logs), disaster, delays)
    ranked = sorted(restores, key=lambda options: min(map(rank, options)))
    options = [option for options in ranked for option in options]
    best = min(options, key=rank, default=nothing("no copy"))
    corrupt = None
    if disaster.unreadable and not best.reason:  # In the worst case, the corrupt backup is the best one.
        corrupt = best.copy
        options = [_after_a_failed_load(option, best) for options in ranked[1:] for option in options]
        best = min(options, key=rank, default=nothing("no copy"))
    if best.reason:
        best = nothing(max((option.reason for option in options), key=REASONS.index, default="no copy"))
    return replace(best, corrupt=corrupt)


def _after_a_failed_load(restore: Outcome, failed: Outcome) -> Outcome:
    """Return `restore` as the team's second attempt (rule 8)."""
    if restore.reason:
        return restore
    wasted_h = _total_h(step for step in failed.steps if step[0] in _WAITS + _LOADS)
    start = next(index for index, (name, _hours) in enumerate(restore.steps) if name in _WAITS + _LOADS)
    rest = [(name, max(0.0, hours - wasted_h) if name in _WAITS else hours) for name, hours in restore.steps[start:]]
    steps = (*restore.steps[:start], ("load a bad backup", wasted_h), *rest)
    return replace(restore, downtime_h=_total_h(steps), steps=steps)


def _miss_factor(actual_h: float, target_h: float) -> float:
    """Return how far a target is missed, from 1 (met) to 2. Larger misses tie, because none of them earns credit."""
    if actual_h <= target_h + 1e-9:  # Allow for rounding errors.
        return 1.0
    return 2.0 if actual_h >= 2 * target_h else actual_h / target_h


def _total_h(steps: Iterable[_Step]) -> float:
    return sum(hours for _name, hours in steps)


def _restore_options(
    component: Component, backups: Iterable[Copy], find_logs: LogFinder, disaster: Disaster, delays: list[_Step]
) -> Iterator[list[Outcome]]:
    """Yield the options for restoring each surviving backup: with each log that reaches back to it, and with no log."""
    for backup in backups:
        if disaster.intruder and not backup.locked:
            yield [nothing("not locked")]
            continue
        # The previous full backup is an independent fallback. A backup that's updated in place has none.
        generations = 2 if backup.kind == FULL else 1
        stalled_h = max(0.0, disaster.stopped_h - disaster.since_h)  # Time without backups before the target.
        for generation in range(generations):
            age_h = backup.age_h(component) + generation * backup.every_h + stalled_h
            retention_needed_h = disaster.since_h + age_h
            if retention_needed_h > backup.keep_d * DAY_H:
                yield [nothing("too short")]
                continue
            usable_logs = find_logs(retention_needed_h)
            yield [_restore(component, backup, log, age_h, disaster, delays) for log in (*usable_logs, None)]


def _restore(
    component: Component, backup: Copy, log: Copy | None, age_h: float, disaster: Disaster, delays: list[_Step]
) -> Outcome:
    """Restore a backup taken `age_h` before the recovery target, and replay `log` if there is one."""
    rates = component.rates
    loss_h = age_h if log is None else min(age_h, log_loss_h(component, log, disaster))

    steps = list(delays)
    if log is not None and log.store.wait_s > backup.store.wait_s:
        steps.append(("wait for the archived log", log.store.wait_s / 3600))
    elif backup.store.wait_s:
        steps.append(("wait for the archive", backup.store.wait_s / 3600))
    if component.files and not backup.store.wait_s:
        steps.append(("open the copy", OPEN_H))
    else:
        steps.append(("load", component.size_gb / rates.restore_gb_h))
    if backup.chain_d:
        steps.append(("apply the chain", backup.chain_d * component.changed_gb_day / rates.restore_gb_h))
    replayed = log if loss_h < age_h else None
    if replayed and component.log_gb_day:
        steps.append(("replay the log", (age_h - loss_h) * component.log_gb_day / DAY_H / rates.replay_gb_h))
    steps.append(("check", rates.check_h))
    return Outcome(loss_h, _total_h(steps), way=RESTORE, copy=backup, steps=tuple(steps), log=replayed)


def log_loss_h(component: Component, log: Copy, disaster: Disaster) -> float:
    """Return the data loss that's left after `log` is replayed."""
    # Loss counts back from the recovery target, `since_h` ago, so a more recent gap in the archive costs nothing.
    unarchived_h = log.every_h if disaster._destroys_unarchived_log else 0.0
    return max(unarchived_h, log.age_h(component) + disaster.stopped_h - disaster.since_h)


def freshest_age_h(copies: Iterable[Copy], component: Component) -> float:
    """Return the worst-case age of the newest backup or log, which is what the alert watches."""
    return min((copy.age_h(component) for copy in copies if copy.kind != STANDBY), default=math.inf)


def _alert_problem(plan: Plan, component: Component) -> str:
    """Return why the backup-age alert would go unnoticed, or "" if it works."""
    age_h = freshest_age_h(plan.copies.get(component.name, ()), component)
    if component.name not in plan.alarm_h or math.isinf(age_h):
        return "no alarm"
    return "false alarms" if plan.alarm_h[component.name] <= age_h else ""


def stored_gb(component: Component, copy: Copy) -> float:
    """Return the steady-state storage that's billed for a backup or log archive."""
    keep_d = max(copy.keep_d, copy.store.days_min)
    if copy.kind == FULL:
        return component.size_gb * max(1.0, keep_d * DAY_H / copy.every_h)
    if copy.kind == CHANGES:
        return component.size_gb + component.changed_gb_day * keep_d
    return component.log_gb_day * keep_d


def cost_usd_month(component: Component, copy: Copy) -> float:
    """Return a copy's monthly cost: its server or storage, plus any cross-region transfer."""
    if copy.kind == STANDBY:
        hosting_usd = prices.server_usd_month(component.size_gb)
    else:
        hosting_usd = prices.storage_usd_month(copy.store, stored_gb(component, copy))
    if copy.place != REGION:
        return hosting_usd
    return hosting_usd + sent_gb_day(component, copy) * prices.MONTH_D * prices.BETWEEN_REGIONS_USD_GB


def sent_gb_day(component: Component, copy: Copy) -> float:
    """Return the daily traffic from the primary to a copy."""
    if copy.kind == FULL:
        return component.size_gb * DAY_H / copy.every_h
    return component.changed_gb_day if copy.kind == CHANGES else component.log_gb_day


def bill(plan: Plan, components: Mapping[str, Component]) -> list[tuple[str, Copy, float]]:
    """Return (component name, copy, monthly cost) for every copy, most expensive first."""
    lines = [
        (name, copy, cost_usd_month(components[name], copy)) for name, copies in plan.copies.items() for copy in copies
    ]
    return sorted(lines, key=lambda line: -line[2])


def total_usd_month(plan: Plan, components: Mapping[str, Component]) -> float:
    return sum(cost for _name, _copy, cost in bill(plan, components))

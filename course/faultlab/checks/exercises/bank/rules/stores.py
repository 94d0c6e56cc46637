"""What `STORES` must do in an ordinary month, in which a backup job fails and old backups expire."""

from collections.abc import Callable
from dataclasses import replace
from math import inf

from faultlab.checks.judging.plans.shares import part_earned
from faultlab.checks.judging.scoring import Requirement, at_most, target
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number
from faultlab.models.bank.month import DAYS, RETENTION_MIN, after_failed_backup
from faultlab.models.bank.stores import DAY_MIN, STORES, Keeping
from faultlab.quantities import MINUTE_S, against

BUDGET_USD = 11_350  # a month. It leaves room for safety margins, but not for a large item that no objective needs.
INTERVAL_MAX_MIN = DAY_MIN
BACKUPS_PER_RPO_MAX = 6
WAL_INTERVAL_MIN = 240  # with a WAL archive, the RPO doesn't depend on the backup interval


def often_enough(name: str, keeping: Keeping) -> Requirement:
    """A store without backups meets this, because its objectives decide whether it needs any."""
    if keeping.copies_min == inf:
        return target(True, _("{name} has no backups.", name=name))
    interval_s, limit_s = keeping.copies_min * MINUTE_S, INTERVAL_MAX_MIN * MINUTE_S
    text = N_('{name}: The "backup_interval" is {time} (limit: {limit}).')
    text = _(text, name=name, time=against(interval_s, limit_s), limit=duration(limit_s))
    if keeping.copies_min > RETENTION_MIN:
        text += " " + _(
            "Backups expire after {time}, so at times there's none.", time=duration(RETENTION_MIN * MINUTE_S)
        )
    elif interval_s > limit_s:
        text += " " + _("One corrupt backup or WAL segment could lose that much data.")
    return at_most(interval_s, limit_s, text)


def worst_in_month(name: str, keeping: Keeping, objectives: Callable[[str, Keeping], list[Requirement]]) -> Requirement:
    """Return a store's worst result, with or without a failed backup job. On a tie, the simplest cause is reported."""
    schedule = often_enough(name, keeping)
    results = [*objectives(name, keeping), schedule]
    for delayed in objectives(name, after_failed_backup(STORES[name], keeping)):
        text = _("After a failed backup job: {result}", result=delayed.text)
        results.append(replace(delayed, text=text if schedule.met else schedule.text))
    misses = [result for result in results if not result.met]
    if not misses:
        return target(True, _("{name} meets its objectives.", name=name))
    return min(misses, key=lambda miss: (not miss.is_safety, part_earned(miss)))


def jobs_in_month(interval_min: float) -> str:
    return number(round(DAYS * DAY_MIN / interval_min))


def no_waste(name: str, keeping: Keeping) -> Requirement:
    if keeping.log and keeping.copies_min == inf:
        return target(False, _('{name}: The "wal_archive" is useless without a backup to replay it on.', name=name))
    shortest_min = WAL_INTERVAL_MIN if keeping.log else STORES[name].rpo_min / BACKUPS_PER_RPO_MAX
    text = N_(
        '{name}: Backup jobs that load the store each month: {n} (limit: {limit}, a "backup_interval" of {time}).'
    )
    jobs, limit = jobs_in_month(keeping.copies_min), jobs_in_month(shortest_min)
    text = _(text, name=name, n=jobs, limit=limit, time=duration(shortest_min * MINUTE_S))
    return at_most(1 / keeping.copies_min, 1 / shortest_min, text)

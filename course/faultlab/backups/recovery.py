"""Chooses how to recover one dataset from one disaster."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import accumulate

from faultlab.backups.setup import Setup
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.judging.plans.recovery_targets import TOLERANCE_S, Recovery
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import Copy, Disaster, Outcome
from faultlab.quantities import HOUR_S


def disasters_by_name(noticed_after_s: Mapping[str, float]) -> dict[str, Disaster]:
    since_h = {name: seconds / HOUR_S for name, seconds in noticed_after_s.items()}
    deletion = Disaster("deletion", since_h=since_h["deletion"], _destroys_unarchived_log=True)
    disasters = (
        Disaster("zone", lost=(model.HERE,)),
        Disaster("region", lost=(model.HERE, model.ZONE)),
        deletion,
        Disaster("corruption", since_h=since_h["corruption"]),
        Disaster("ransomware", since_h=since_h["ransomware"], intruder=True),
        replace(deletion, name="unreadable", unreadable=True),
    )
    return {disaster.name: disaster for disaster in disasters}


def recover(setup: Setup, disaster: Disaster, overhead_s: float) -> Case:
    """Get as close to the RPO as possible, and then to the RTO. If a failover does that, don't restore."""
    dataset, copies = setup.dataset, setup.copies.values()
    rto_s, rpo_s = dataset.rto_s[disaster.name], dataset.rpo_s[disaster.name]

    def rank(outcome: Outcome) -> tuple[float, ...]:
        loss_s = max(outcome.loss_h * HOUR_S, rpo_s + TOLERANCE_S)
        downtime_s = max(outcome.downtime_h * HOUR_S, rto_s + TOLERANCE_S)
        return loss_s, downtime_s, outcome.way != model.SWITCH, outcome.loss_h, outcome.downtime_h

    delays = [("overhead", overhead_s / HOUR_S)]
    outcome = model.best_restore(setup.component, copies, disaster, delays, rank=rank, index_logs=_freshest_logs)
    standbys = [copy for copy in copies if copy.kind == model.STANDBY and copy.place not in disaster.lost]
    if standbys and disaster.lost:  # in any other disaster, a standby has the same bad data
        failover = model.fail_over(setup.component, standbys, (("fail over", dataset.failover_s / HOUR_S),))
        outcome = min(outcome, failover, key=rank)
    outcome = replace(outcome, steps=tuple((name, hours) for name, hours in outcome.steps if hours))
    recovery = Recovery(in_seconds(outcome.downtime_h), in_seconds(outcome.loss_h), rto_s, rpo_s, keeps_minutes=True)
    return Case(dataset.name, disaster, outcome, recovery)


def in_seconds(hours: float) -> float:
    """Convert without the rounding error that would turn "5 min" into 300.00000000000006."""
    return round(hours * HOUR_S, 6)


def _freshest_logs(logs: Sequence[Copy]) -> model.LogFinder:
    """For each retrieval time, try only the most frequent log that reaches back far enough.

    The others lose more data, and trying every log with every backup would take quadratic time."""
    by_wait: defaultdict[float, list[Copy]] = defaultdict(list)
    for log in sorted(logs, key=lambda log: -log.keep_d):
        by_wait[log.store.wait_s].append(log)
    # For each group, the most frequent among its first log, its first two, and so on.
    groups = [(group, list(accumulate(group, _more_frequent))) for group in by_wait.values()]

    def find(reach_h: float) -> list[Copy]:
        found = []
        for group, most_frequent in groups:
            if count := bisect_right(group, -reach_h, key=lambda log: -log.keep_d * model.DAY_H):
                found.append(most_frequent[count - 1])
        return found

    return find


def _more_frequent(one: Copy, other: Copy) -> Copy:
    return other if other.every_h < one.every_h else one

"""What a backup plan costs in an ordinary month, when there's no disaster.

Every dataset sees the same events, each at the worst point in its schedule:

1. Four times, the jobs start late. Twice, they fail and are retried. Neither needs a person.
2. The alert watches the age of a dataset's newest backup or log in the second region, so that a fresh local copy
   can't hide a stale remote one. It pages whenever that age exceeds its threshold. Setting it also alerts on each
   backup whose retry fails, so that a healthy log can't hide stalled backups.
3. Every standby restarts once for a patch, and the link to the second region stalls three times. A commit waits for
   every synchronous standby.
4. The primary crashes once, which loses the replication lag unless a standby is synchronous.
5. Each backup and each log segment puts load on production, and each restore test occupies the spare server.

The events and their durations are order-of-magnitude assumptions.
"""

import math
from dataclasses import dataclass, replace
from typing import NamedTuple

from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import DAY_H, Component, Copy, Plan
from faultlab.models.prices import MONTH_D

MINUTE_H = 1 / 60
MONTH_H = MONTH_D * DAY_H
ROUNDING_H = 1e-9
BACKUP_SETUP_H = 2 * MINUTE_H  # taking the snapshot and finding what changed
SEGMENT_SWITCH_H = 0.5 / 3600
TEST_H_MIN = 45 * MINUTE_H  # even a quick restore needs the spare server to be set up and wiped


class Delay(NamedTuple):
    day: int
    backup_h: float
    log_h: float
    is_failure: bool = False


class Stall(NamedTuple):
    day: int
    hours: float


DELAYS = (
    Delay(3, 5 * MINUTE_H, 0.5 * MINUTE_H),
    Delay(9, 10 * MINUTE_H, MINUTE_H),
    Delay(12, 30 * MINUTE_H, 2 * MINUTE_H, is_failure=True),
    Delay(16, 5 * MINUTE_H, 0.5 * MINUTE_H),
    Delay(23, 30 * MINUTE_H, 2 * MINUTE_H, is_failure=True),
    Delay(27, 15 * MINUTE_H, MINUTE_H),
)
LONGEST_DELAY = max(DELAYS, key=lambda delay: delay.backup_h)
PATCH = Stall(6, 3 * MINUTE_H)
LINK_STALLS = (Stall(10, 2 * MINUTE_H), Stall(20, 2 * MINUTE_H), Stall(25, 2 * MINUTE_H))
CRASH_DAY = 19


class LateJob(NamedTuple):
    delay: Delay
    hours: float
    pages: bool


@dataclass(frozen=True)
class Month:
    """One dataset's month."""

    late_jobs: tuple[LateJob, ...]
    peak_age_h: float  # of the newest backup or log
    pages_on_time: bool  # whether the alert fires even for a job that isn't late
    pages: int
    stalls: tuple[Stall, ...]  # the ones that block commits
    crash_loss_h: float
    load: float  # the fraction of the month in which production is serving backups

    @property
    def blocked_h(self) -> float:
        return sum(stall.hours for stall in self.stalls)


def delay_h(copy: Copy, delay: Delay) -> float:
    return delay.log_h if copy.kind == model.LOG else delay.backup_h


def after_longest_delay(plan: Plan, name: str) -> Plan:
    """Return the plan as it stands when all of a dataset's jobs are waiting for a retry."""
    copies = plan.copies.get(name, ())
    delayed = tuple(replace(copy, every_h=copy.every_h + delay_h(copy, LONGEST_DELAY)) for copy in copies)
    return replace(plan, copies={name: delayed})


def restore_test_h(dataset: Component) -> float:
    loading_h = model.OPEN_H if dataset.files else dataset.size_gb / model.LOAD_GB_H
    return max(TEST_H_MIN, loading_h + model.CHECK_H)


def testing_h(plan: Plan) -> float:
    return sum(restore_test_h(model.BANK[name]) * MONTH_D / interval_d for name, interval_d in plan.practice_d.items())


def missed_backup_alert_h(plan: Plan, dataset: Component) -> float:
    """Return how old the second region's newest backup gets before a page, if backups stop but the log doesn't."""
    if dataset.name not in plan.alarm_h:
        return math.inf
    remote = [copy for copy in plan.copies.get(dataset.name, ()) if copy.place == model.REGION]
    ages_h = [copy.age_h(dataset) for copy in remote if copy.kind in (model.FULL, model.CHANGES)]
    return min(ages_h, default=math.inf) + LONGEST_DELAY.backup_h


def load_of(dataset: Component, job: Copy) -> float:
    run_h = SEGMENT_SWITCH_H if job.kind == model.LOG else BACKUP_SETUP_H + job.takes_h(dataset)
    return run_h / job.every_h


def late_job(dataset: Component, jobs: list[Copy], delay: Delay, threshold_h: float) -> LateJob:
    newest = min(jobs, key=lambda job: job.age_h(dataset) + delay_h(job, delay))
    hours = delay_h(newest, delay)
    return LateJob(delay, hours, pages=newest.age_h(dataset) + hours > threshold_h + ROUNDING_H)


def blocking_stalls(standbys: list[Copy]) -> tuple[Stall, ...]:
    # Standbys are patched on consecutive days, so that one of them is always up.
    stalls = [Stall(PATCH.day + index, PATCH.hours) for index in range(len(standbys))]
    if any(standby.place == model.REGION for standby in standbys):
        stalls += LINK_STALLS
    return tuple(stalls)


def simulate(plan: Plan, dataset: Component) -> Month:
    copies = plan.copies.get(dataset.name, ())
    jobs = [copy for copy in copies if copy.kind != model.STANDBY]
    watched = [job for job in jobs if job.place == model.REGION] or jobs
    synchronous = [copy for copy in copies if copy.kind == model.STANDBY and copy.synchronous]
    threshold_h = plan.alarm_h.get(dataset.name, math.inf)

    late_jobs = tuple(late_job(dataset, watched, delay, threshold_h) for delay in DELAYS) if jobs else ()
    pages = sum(job.pages for job in late_jobs)
    newest = min(watched, key=lambda job: job.age_h(dataset), default=None)
    pages_on_time = False
    if newest and threshold_h <= newest.age_h(dataset):
        pages_on_time = True
        pages = max(pages, round(MONTH_H / newest.every_h))
    peak_ages_h = [job.age_h(dataset) + delay_h(job, LONGEST_DELAY) for job in watched]
    return Month(
        late_jobs=late_jobs,
        peak_age_h=min(peak_ages_h, default=math.inf),
        pages_on_time=pages_on_time,
        pages=pages,
        stalls=blocking_stalls(synchronous),
        crash_loss_h=0.0 if synchronous else model.LAG_H,
        load=sum(load_of(dataset, job) for job in jobs),
    )

"""What a disaster recovery plan does in a month without a disaster.

1. Monitoring raises a few false alarms. `decide` dismisses each one, but every step that doesn't wait for it runs.
2. A backup job takes a while, and slows its component down. Now and then it fails and is retried.
3. An active-active component serves half of its requests from the second region. If the database is passive, those
   requests have to cross to the first region and back.

The durations, prices, and frequencies are order-of-magnitude assumptions.
"""

from dataclasses import dataclass

from faultlab.models.dr_plan import DATABASE, DECIDE, FENCE, FILES, PLATFORM, PROMOTE, REDIRECT, START, TELL, Plan
from faultlab.models.region_loss import ACTIVE

FALSE_ALARM_DAYS = (4, 13, 26)
DISRUPTIVE_STEPS = (FENCE, PROMOTE, REDIRECT)
UNDO_MIN = 10.0  # how long the platform is down after a needless disruptive step
SCALE_UP_USD = 25.0
BACKUP_JOB_MIN = dict.fromkeys(PLATFORM, 3.0) | {"analytics": 60.0}
INTERVAL_IN_JOBS = 10  # jobs may run a tenth of the time, as in the backup exercise


@dataclass(frozen=True)
class Month:
    needless_steps: tuple[str, ...]  # the steps that run on every false alarm
    heavy_backups: tuple[str, ...]  # component names, like the next field
    cross_region: tuple[str, ...]

    @property
    def disruptive_steps(self) -> list[str]:
        return [step for step in self.needless_steps if step in DISRUPTIVE_STEPS]

    @property
    def downtime_min(self) -> float:
        return len(FALSE_ALARM_DAYS) * UNDO_MIN if self.disruptive_steps else 0.0

    @property
    def false_notices(self) -> int:
        return len(FALSE_ALARM_DAYS) if TELL in self.needless_steps else 0

    @property
    def false_alarms_usd(self) -> float:
        scale_ups = len(FALSE_ALARM_DAYS) if START in self.needless_steps else 0
        return scale_ups * SCALE_UP_USD + self.downtime_min / 60 * PLATFORM["app"].usd_hour


def retried_job_min(name: str) -> float:
    """Return how long a backup takes if the job fails at the very end and is run again."""
    return 2 * BACKUP_JOB_MIN[name]


def shortest_interval_min(name: str) -> float:
    return INTERVAL_IN_JOBS * BACKUP_JOB_MIN[name]


def prerequisites(plan: Plan, name: str) -> set[str]:
    """Return the steps that `name` waits for, directly or not. No other step is sure to come first if it runs late."""
    after = {step.name: step.after for step in plan.runbook}
    found: set[str] = set()
    pending = list(after.get(name, ()))
    while pending:
        step = pending.pop()
        if step not in found:
            found.add(step)
            pending.extend(after[step])
    return found


def ordinary_month(plan: Plan) -> Month:
    needless = []
    for step in plan.runbook:
        if step.name in (*DISRUPTIVE_STEPS, START, TELL) and DECIDE not in prerequisites(plan, step.name):
            needless.append(step.name)
    heavy = [name for name, choice in plan.choices.items() if choice.copies_min < shortest_interval_min(name)]
    active = [name for name, choice in plan.choices.items() if choice.way == ACTIVE]
    # Object storage is the one component that works without the database.
    cross_region = [] if DATABASE in active else [name for name in active if name != FILES]
    return Month(tuple(needless), tuple(heavy), tuple(cross_region))

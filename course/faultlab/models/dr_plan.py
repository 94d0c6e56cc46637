"""Evaluate a disaster recovery plan: run its runbook, and work out the downtime, data loss, and cost.

The platform in exercise `3.4-disaster-recovery` has seven components. A plan gives each one an RTO, an RPO, and one of
the four DR strategies in `region_loss.py`. It also sets the standby region's capacity, the runbook, and the drill
schedule.

1. The runbook determines when the standby region starts serving. `ACTIONS` fixes each step's duration, and the plan
   chooses the order and the owners. A person does one step at a time.
2. Promoting the standby before fencing the old primary causes split-brain. Both accept writes until the team notices,
   and then one side's writes are discarded.
3. Redirecting traffic before the standby is promoted and scaled up prolongs the outage.
4. A *warm standby* with at least half the capacity is ready once traffic moves. A smaller one or a *pilot light* must
   start servers first. *Backup and restore* must rebuild them and load the data. *Active-active* needs no runbook.
5. Without a drill every quarter, manual steps take three times as long. Without a restore test every month, restores
   fail.
6. An accidental deletion replicates to the other region immediately, so only a backup can undo it.
7. An outage costs the hourly rate of the most expensive component that's down. A region fails once a year.

The durations, prices, and frequencies are order-of-magnitude assumptions.
"""

import math
from collections.abc import Mapping
from dataclasses import dataclass

from faultlab.models.dr_steps import HarmlessStep
from faultlab.models.failover import Step, Timed, critical_path, schedule
from faultlab.models.region_loss import ACTIVE, BACKUP, LOAD_GB_MIN, PILOT, WARM

NOTICE, DECIDE, FENCE, PROMOTE = "notice", "decide", "fence", "promote"
START, REDIRECT, CHECK, TELL = "start", "redirect", "check", "tell"
# Each step's duration in minutes. In this module, the suffix "min" means minutes, except in READY_MIN.
ACTIONS = {NOTICE: 2.0, DECIDE: 3.0, FENCE: 1.0, PROMOTE: 2.0, START: 6.0, REDIRECT: 1.0, CHECK: 3.0, TELL: 4.0}
ALONE = (NOTICE,)  # Automated steps, which don't depend on drills.
# What a plan calls each step and strategy. Plans from earlier releases use the model's own names, which still work.
STEP_NAMES = {step: step for step in ACTIONS} | {NOTICE: "detect", START: "scale_up", CHECK: "verify", TELL: "notify"}
STRATEGY_NAMES = {BACKUP: "backup_restore", PILOT: "pilot_light", WARM: "warm_standby", ACTIVE: "active_active"}
OLD_STEP_KEYS = {"do": "step", "who": "owner"}

PILOT_MIN, BUILD_MIN, OPEN_MIN = 10.0, 60.0, 10.0  # To start servers, rebuild them, and serve files from a backup.
BY_CUSTOMERS_MIN = 30.0  # Without detection, the team hears about the outage from customers.
UNDECIDED_MIN = 30.0  # Without a decision step, the team hesitates to fail over.
TWO_PRIMARIES_MIN = 30.0  # The writes lost to split-brain (rule 2).
LEADS_NOWHERE_MIN = 10.0  # The delay for redirecting traffic too early (rule 3).
UNCHECKED_MIN = 15.0  # Without verification, customers find the remaining problems.
UNPRACTISED = 3.0  # How many times longer manual work takes without drills.
DRILL_D_MAX, RESTORE_D_MAX = 92.0, 31.0  # The most days allowed between drills, and between restore tests (rule 5).
LAG_MIN = 0.1  # The replication lag.
READY_MIN = 0.5  # A fraction, not minutes: with less capacity than this, a warm standby has to start servers first.
ACTIVE_MIN = 0.5  # The time for a load balancer to detect the outage. The surviving region has enough capacity.
FAILOVER_MIN_MAX = 15.0  # The exercise's limit on the failover time, including the DNS TTL.
REGIONS_LOST_YEAR = 1.0
MONTHS = 12


@dataclass(frozen=True)
class Component:
    """A part of the platform. `rto_min_max` and `rpo_min_max` are the most that the business can tolerate."""

    name: str
    usd_hour: float  # The cost of downtime.
    servers_usd_month: float  # The cost of full capacity in one region.
    data_usd_month: float
    data_gb: float
    rto_min_max: float
    rpo_min_max: float


DATABASE, FILES = "database", "files"
WRITTEN_IN_BOTH = (DATABASE, "payment")  # These get conflicts if both regions accept writes.
PLATFORM = {
    component.name: component
    for component in (
        # Name, downtime cost, server cost, data cost, data size, RTO limit, RPO limit.
        Component("app", 100_000, 9_000, 0, 0, 15, math.inf),
        Component(DATABASE, 100_000, 4_000, 500, 600, 15, 1),
        Component("payment", 80_000, 2_000, 100, 50, 15, 1),
        Component("sessions", 20_000, 1_000, 0, 20, 60, math.inf),
        Component(FILES, 10_000, 0, 1_200, 50_000, 60, 60),
        Component("notification", 2_000, 1_000, 50, 20, 240, 60),
        Component("analytics", 500, 8_000, 800, 5_000, 1440, 1440),
    )
}
CONFLICTS_USD_MONTH = 10_000.0  # The cost of resolving write conflicts in an active-active component.


@dataclass(frozen=True)
class Choice:
    """One component's DR strategy (`way`), backup interval (`copies_min`), and declared RTO and RPO."""

    way: str
    copies_min: float
    rto_min: float
    rpo_min: float


@dataclass(frozen=True)
class Plan:
    choices: Mapping[str, Choice]
    runbook: tuple[Step, ...] = ()
    ready: float = 0.0  # The fraction of full capacity that's already running in the standby region.
    ttl_min: float = 60.0  # The DNS TTL.
    drill_d: float = math.inf  # The interval between failover drills.
    restore_d: float = math.inf  # The interval between restore tests.


@dataclass(frozen=True)
class Failover:
    timed: Mapping[str, Timed]
    switched_min: float  # When traffic was redirected, including delays. Infinite if it never was.
    two_primaries: bool
    trouble: tuple[tuple[str, float], ...] = ()  # Each missing or misordered step, with the delay that it caused.

    @property
    def unpractised(self) -> bool:
        """Whether any step was slowed down by a lack of drills."""
        return any(timed.end - timed.begin > timed.step.minutes + 1e-9 for timed in self.timed.values())

    @property
    def path(self) -> list[str]:
        return critical_path(self.timed)


def run_book(plan: Plan) -> Failover:
    """Execute the plan's runbook. Raises ValueError if its steps have a dependency cycle."""
    slowdown = _slowdown(plan)
    minutes = {step.name: step.minutes * (1.0 if step.name in ALONE else slowdown) for step in plan.runbook}
    timed = schedule(plan.runbook, minutes)

    # A missing step never begins, and holds up nothing.
    def ends(name: str) -> float:
        return timed[name].end if name in timed else 0.0

    def begins(name: str) -> float:
        can_be_early = name in timed and not isinstance(timed[name].step, HarmlessStep)
        return timed[name].begin if can_be_early else math.inf

    flaws = []  # Each check below looks for a step that's missing or out of order.
    recovery_steps = timed.keys() - {NOTICE, TELL}
    if NOTICE not in timed or any(begins(name) < ends(NOTICE) for name in recovery_steps):
        flaws.append((NOTICE, BY_CUSTOMERS_MIN))
    if DECIDE not in timed or min(begins(PROMOTE), begins(FENCE)) < ends(DECIDE):
        flaws.append((DECIDE, UNDECIDED_MIN))
    if any(name not in timed or begins(REDIRECT) < ends(name) for name in (PROMOTE, START)):
        flaws.append((REDIRECT, LEADS_NOWHERE_MIN))
    if TELL not in timed or begins(TELL) < ends(NOTICE):  # This flaw doesn't delay recovery.
        flaws.append((TELL, 0.0))
    if CHECK not in timed or begins(CHECK) < ends(REDIRECT):
        flaws.append((CHECK, UNCHECKED_MIN))

    fenced = FENCE in timed and ends(FENCE) <= begins(PROMOTE)
    delay_min = sum(delay for _step, delay in flaws)
    switched_min = ends(REDIRECT) + delay_min if REDIRECT in timed else math.inf
    return Failover(timed, switched_min, two_primaries=PROMOTE in timed and not fenced, trouble=tuple(flaws))


def _slowdown(plan: Plan) -> float:
    return 1.0 if plan.drill_d <= DRILL_D_MAX else UNPRACTISED


@dataclass(frozen=True)
class Outcome:
    down_min: float
    loss_min: float


NOTHING = Outcome(math.inf, math.inf)  # The component can't be recovered.


def lose_region(plan: Plan) -> dict[str, Outcome]:
    """Return each component's outcome in a region outage."""
    failover = run_book(plan)
    slowdown = _slowdown(plan)
    outcomes = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        loss_min = LAG_MIN if component.data_gb else 0.0
        down_min = failover.switched_min + plan.ttl_min
        if choice.way == ACTIVE:
            down_min = ACTIVE_MIN + plan.ttl_min
        elif choice.way in (PILOT, WARM):
            if choice.way == PILOT or plan.ready < READY_MIN:  # Servers have to be started first (rule 4).
                down_min += PILOT_MIN * slowdown
            if failover.two_primaries and name in WRITTEN_IN_BOTH:
                loss_min = TWO_PRIMARIES_MIN
        elif plan.restore_d > RESTORE_D_MAX:  # The strategy is backup and restore, but the backups are untested.
            down_min = loss_min = math.inf
        else:
            down_min += BUILD_MIN * slowdown + load_min(component)
            loss_min = choice.copies_min if component.data_gb else 0.0
        outcomes[name] = Outcome(down_min, loss_min)
    return outcomes


def mistake(plan: Plan) -> dict[str, Outcome]:
    """Return each stateful component's outcome after an accidental deletion (rule 6)."""
    outcomes = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        if component.data_gb:
            restorable = plan.restore_d <= RESTORE_D_MAX and choice.copies_min < math.inf
            down_min = load_min(component) + ACTIONS[CHECK]
            outcomes[name] = Outcome(down_min, loss_min=choice.copies_min) if restorable else NOTHING
    return outcomes


def load_min(component: Component) -> float:
    """Return how long it takes to restore a component's data. Files are served directly from the backup."""
    return OPEN_MIN if component.name == FILES else component.data_gb / LOAD_GB_MIN


def cost_usd_month(plan: Plan) -> dict[str, float]:
    """Return the monthly cost of the standby region, by component."""
    capacity = {BACKUP: 0.0, PILOT: 0.0, WARM: plan.ready, ACTIVE: max(0.5, plan.ready)}  # Of the standby region.
    costs = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        # Storing only backups costs 30% as much as a live replica.
        storage_factor = 0.3 if choice.way == BACKUP else 1.0
        cost = component.servers_usd_month * capacity[choice.way] + component.data_usd_month * storage_factor
        if component.data_gb:
            # Each backup has to be cataloged, verified, and stored. Hourly ones add 10% of the data cost, up to 200%.
            cost += component.data_usd_month * min(2.0, 6.0 / max(choice.copies_min, 0.1))
        if choice.way == ACTIVE and name in WRITTEN_IN_BOTH:
            cost += CONFLICTS_USD_MONTH
        costs[name] = cost
    return costs


def loss_usd(outcomes: Mapping[str, Outcome], limit_h: float = 48.0) -> float:
    """Return the cost of an outage (rule 7), counting at most `limit_h` hours of downtime."""
    down_h = {name: min(outcome.down_min / 60, limit_h) for name, outcome in outcomes.items()}
    outages = sorted((hours, PLATFORM[name].usd_hour) for name, hours in down_h.items())
    cost, since_h = 0.0, 0.0  # Between one recovery and the next, `outages[recovered:]` are still down.
    for recovered, (until_h, _usd_hour) in enumerate(outages):
        cost += (until_h - since_h) * max(usd_hour for _until_h, usd_hour in outages[recovered:])
        since_h = until_h
    return cost


def expected_usd_month(plan: Plan) -> float:
    """Return the monthly cost of the standby region plus the expected monthly cost of region outages."""
    return sum(cost_usd_month(plan).values()) + REGIONS_LOST_YEAR * loss_usd(lose_region(plan)) / MONTHS

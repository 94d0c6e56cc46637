"""A plan for the loss of a region, as data: it is run, and what comes of it is held to what it promises.

The platform of the exercise `3.4-disaster-recovery` has seven components. For each of them the plan names one of the
four ways of `models/region_loss.py`, and promises a time and a loss. It says how large the other region is, who does
what in which order, and how often all that is practised.

1. The runbook decides when the other region takes requests. Its steps are `ACTIONS`, whose times are given; the order
   and the owners are the plan's. A person does one thing at a time.
2. Who promotes a standby before the old primary is fenced has two primaries. Until somebody notices, both take writes,
   and one side's are lost.
3. An address that is changed before the standby was promoted and the servers were started leads nowhere for a while.
4. A component that is *warm* is there with the switch. A *pilot* light has to start its servers first, a *backup* has
   to be built and loaded; what is *active* needs nobody.
5. What was not practised for a quarter of a year takes three times as long. Backups that nobody has restored for a
   month do not restore.
6. A deletion by mistake is copied to the other region at once. What helps is the newest copy.
7. An hour costs as much as the dearest component that is down. A region is lost once a year.

The times, prices and frequencies are assumptions of the exercise, of the right order.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from faultlab.models.failover import Step, Timed, critical_path, schedule
from faultlab.models.region_loss import ACTIVE, BACKUP, LOAD_GB_MIN, PILOT, WARM

NOTICE, DECIDE, FENCE, PROMOTE, START, REDIRECT, CHECK, TELL = (
    "notice", "decide", "fence", "promote", "start", "redirect", "check", "tell",
)  # fmt: skip
ACTIONS = {NOTICE: 2.0, DECIDE: 3.0, FENCE: 1.0, PROMOTE: 2.0, START: 6.0, REDIRECT: 1.0, CHECK: 3.0, TELL: 4.0}
ALONE = (NOTICE,)  # done by a machine
# What a plan calls each step and strategy. Plans from earlier releases use the model's own names, which still work.
STEP_NAMES = {step: step for step in ACTIONS} | {NOTICE: "detect", START: "scale_up", CHECK: "verify", TELL: "notify"}
STRATEGY_NAMES = {BACKUP: "backup_restore", PILOT: "pilot_light", WARM: "warm_standby", ACTIVE: "active_active"}
OLD_STEP_KEYS = {"do": "step", "who": "owner"}

PILOT_MIN, BUILD_MIN, OPEN_MIN = 10.0, 60.0, 10.0
BY_CUSTOMERS_MIN = 30.0  # until somebody calls, where nothing notices
UNDECIDED_MIN = 30.0  # until somebody dares, where nobody has to decide
TWO_PRIMARIES_MIN = 30.0
LEADS_NOWHERE_MIN = 10.0
UNCHECKED_MIN = 15.0  # what nobody checks is found by customers
UNPRACTISED = 3.0
DRILL_D_MAX, RESTORE_D_MAX = 92.0, 31.0
LAG_MIN = 0.1
READY_MIN = 0.5  # with less capacity than this, a warm standby has to start servers first
ACTIVE_MIN = 0.5  # until a load balancer has noticed; at least half of the servers are there, and that is enough
FAILOVER_MIN_MAX = 15.0
REGIONS_LOST_YEAR = 1.0
MONTHS = 12


@dataclass(frozen=True)
class Component:
    """`usd_hour` is lost while it is down; `servers_usd_month` is what all its servers cost in one region.
    `rto_min_max` and `rpo_min_max` are what the business can bear."""

    name: str
    usd_hour: float
    servers_usd_month: float
    data_usd_month: float
    data_gb: float
    rto_min_max: float
    rpo_min_max: float


DATABASE, FILES = "database", "files"
WRITTEN_IN_BOTH = (DATABASE, "payment")  # where two regions that take writes disagree
PLATFORM = {
    found.name: found
    for found in (
        Component("app", 100_000, 9_000, 0, 0, 15, math.inf),
        Component(DATABASE, 100_000, 4_000, 500, 600, 15, 1),
        Component("payment", 80_000, 2_000, 100, 50, 15, 1),
        Component("sessions", 20_000, 1_000, 0, 20, 60, math.inf),
        Component(FILES, 10_000, 0, 1_200, 50_000, 60, 60),
        Component("notification", 2_000, 1_000, 50, 20, 240, 60),
        Component("analytics", 500, 8_000, 800, 5_000, 1440, 1440),
    )
}
# Two databases that both take writes need somebody to settle their conflicts.
CONFLICTS_USD_MONTH = 10_000.0


@dataclass(frozen=True)
class Choice:
    """What the plan says of one component: the way, how often a copy is made, and what it promises."""

    way: str
    copies_min: float
    rto_min: float
    rpo_min: float


@dataclass(frozen=True)
class Plan:
    """`ready` is the part of the load that the other region can take at once, `ttl_min` how long an address is cached.
    The last two say how often the failover and the restoring of copies are practised, in days."""

    choices: Mapping[str, Choice]
    runbook: tuple[Step, ...] = ()
    ready: float = 0.0
    ttl_min: float = 60.0
    drill_d: float = math.inf
    restore_d: float = math.inf


@dataclass(frozen=True)
class Failover:
    """The runbook, run: when each step was done, when the other region took requests, and what went wrong on the
    way."""

    timed: Mapping[str, Timed]
    switched_min: float
    two_primaries: bool
    trouble: tuple[tuple[str, float], ...] = field(default=())

    @property
    def unpractised(self) -> bool:
        """Whether people took three times as long as they could."""
        return any(timed.end - timed.begin > timed.step.minutes + 1e-9 for timed in self.timed.values())

    @property
    def path(self) -> list[str]:
        return critical_path(self.timed)


def run_book(plan: Plan) -> Failover:
    """Run the steps. ValueError if they wait for each other."""
    slow = 1.0 if plan.drill_d <= DRILL_D_MAX else UNPRACTISED
    minutes = {step.name: step.minutes * (1.0 if step.name in ALONE else slow) for step in plan.runbook}
    timed = schedule(plan.runbook, minutes)

    def ends(name: str) -> float:
        return timed[name].end if name in timed else 0.0

    def begins(name: str) -> float:
        return timed[name].begin if name in timed else math.inf

    trouble = []
    if NOTICE not in timed or any(timed[name].begin < ends(NOTICE) for name in timed if name not in (NOTICE, TELL)):
        trouble.append((NOTICE, BY_CUSTOMERS_MIN))
    if DECIDE not in timed or min(begins(PROMOTE), begins(FENCE)) < ends(DECIDE):
        trouble.append((DECIDE, UNDECIDED_MIN))
    if begins(REDIRECT) < max(ends(PROMOTE), ends(START)) or PROMOTE not in timed or START not in timed:
        trouble.append((REDIRECT, LEADS_NOWHERE_MIN))
    if TELL not in timed or begins(TELL) < ends(NOTICE):  # a flaw in the runbook, but it delays nothing
        trouble.append((TELL, 0.0))
    if CHECK not in timed or begins(CHECK) < ends(REDIRECT):
        trouble.append((CHECK, UNCHECKED_MIN))
    fenced = FENCE in timed and ends(FENCE) <= begins(PROMOTE)
    switched = ends(REDIRECT) + sum(late for _name, late in trouble) if REDIRECT in timed else math.inf
    return Failover(timed, switched, PROMOTE in timed and not fenced, tuple(trouble))


@dataclass(frozen=True)
class Outcome:
    """What became of a component: down for so long, and so much work lost, in minutes."""

    down_min: float
    loss_min: float


NOTHING = Outcome(math.inf, math.inf)  # comes back


def lose_region(plan: Plan) -> dict[str, Outcome]:
    """Each component of the plan after the loss of the region."""
    failover = run_book(plan)
    slow = 1.0 if plan.drill_d <= DRILL_D_MAX else UNPRACTISED
    found = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        loss = LAG_MIN if component.data_gb else 0.0
        if failover.two_primaries and component.name in WRITTEN_IN_BOTH and choice.way in (PILOT, WARM):
            loss = TWO_PRIMARIES_MIN
        down = failover.switched_min + plan.ttl_min
        if choice.way == ACTIVE:
            down = ACTIVE_MIN + plan.ttl_min
        elif choice.way == WARM:
            down += 0.0 if plan.ready >= READY_MIN else PILOT_MIN * slow
        elif choice.way == PILOT:
            down += PILOT_MIN * slow
        elif plan.restore_d > RESTORE_D_MAX:
            down = loss = math.inf
        else:
            down += BUILD_MIN * slow + load_min(component)
            loss = choice.copies_min if component.data_gb else 0.0
        found[name] = Outcome(down, loss)
    return found


def mistake(plan: Plan) -> dict[str, Outcome]:
    """Each component with data after a deletion by mistake, which every replica has carried out too."""
    found = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        if component.data_gb:
            works = plan.restore_d <= RESTORE_D_MAX and choice.copies_min < math.inf
            found[name] = Outcome(load_min(component) + ACTIONS[CHECK], choice.copies_min) if works else NOTHING
    return found


def load_min(component: Component) -> float:
    """How long it takes until a copy of its data is in use. Files are served from where the copy lies."""
    return OPEN_MIN if component.name == FILES else component.data_gb / LOAD_GB_MIN


def cost_usd_month(plan: Plan) -> dict[str, float]:
    """What the other region costs a month, by component."""
    found = {}
    for name, choice in plan.choices.items():
        component = PLATFORM[name]
        running = {BACKUP: 0.0, PILOT: 0.0, WARM: plan.ready, ACTIVE: max(0.5, plan.ready)}[choice.way]
        data = component.data_usd_month * (0.3 if choice.way == BACKUP else 1.0)
        # Copies each minute cost more than copies each day: every one has to be listed, checked and kept.
        copies = component.data_usd_month * min(2.0, 6.0 / max(choice.copies_min, 0.1)) if component.data_gb else 0.0
        conflicts = CONFLICTS_USD_MONTH if choice.way == ACTIVE and name in WRITTEN_IN_BOTH else 0.0
        found[name] = component.servers_usd_month * running + data + copies + conflicts
    return found


def loss_usd(outcomes: Mapping[str, Outcome], limit_h: float = 48.0) -> float:
    """What an outage costs: at each moment as much as the dearest component that is down."""
    downs = sorted((min(outcome.down_min / 60, limit_h), PLATFORM[name].usd_hour) for name, outcome in outcomes.items())
    lost, since_h = 0.0, 0.0
    for n, (until_h, _usd) in enumerate(downs):
        lost += (until_h - since_h) * max(usd for _until, usd in downs[n:])
        since_h = until_h
    return lost


def expected_usd_month(plan: Plan) -> float:
    """The other region's price, and what the loss of a region costs, spread over the months."""
    return sum(cost_usd_month(plan).values()) + REGIONS_LOST_YEAR * loss_usd(lose_region(plan)) / MONTHS

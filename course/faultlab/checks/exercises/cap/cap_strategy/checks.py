"""Checks for the replication strategies (exercise 3.1, task 1).

Each kind of data has its own check, which reads only its own entry. A test case is a list of seeds for
`faultlab.models.cap_strategy`, and the worst run counts. `review` has the rules and the shares.
"""

import random

from faultlab.checks.exercises.cap.cap_strategy import review, starter
from faultlab.checks.exercises.cap.cap_strategy.rules import SINGLE_ORIGIN, TOO_MANY_REPLICAS
from faultlab.checks.exercises.cap.plan_schema import strategy_in
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.plans.shares import part_earned, score_shares
from faultlab.checks.judging.schema import parse_plan
from faultlab.html_tags import FAILED, PASSED
from faultlab.i18n import N_, _
from faultlab.models.cap_strategy import simulate

SEEDS = [1, 2, 3]
# With this seed, a read follows a write so closely that even a TTL of 0.1 s serves a stale value.
MORE_SEEDS = {"allergies": [5]}
HIDDEN = 1  # hidden test cases per check


def score_kind(t: Trial, name: str, seeds: Schedule) -> float:
    """Return the credit, from 0 to 1, for the worst run of one kind's strategy."""
    kind = review.KINDS[name]
    strategy = parse_plan(t, lambda data: strategy_in(data, kind))
    if strategy == strategy_in(starter.STARTER, kind):
        t.not_attempted()
    if name in SINGLE_ORIGIN and len(strategy.copies) > 1:
        t.fail(_(TOO_MANY_REPLICAS, kind=name, n=len(strategy.copies)))
    beyond_run = review.beyond_run(kind, strategy)
    runs = []
    for seed in seeds or SEEDS[:1]:  # the shrinker also tries an empty list
        items = [*review.in_run(simulate(kind, strategy, seed)), *beyond_run]
        shares = review.shares(kind, items)
        is_safe = all(share.met for share in shares if share.is_safety)
        earned = sum(share.weight * part_earned(share) for share in shares if not share.is_safety) if is_safe else 0
        runs.append((earned, seed, items))
        if earned == 0:
            break
    _earned, seed, items = min(runs, key=lambda run: run[0])
    t.note(_("To inspect this run: {call}", call=f'strategy_report(CAP_STRATEGY, "{name}", seed={seed})'))
    shares = review.shares(kind, items)
    for item in items:
        if not any(item.requirement.text in share.text for share in shares):  # `score_shares` notes those
            t.note(f"{(PASSED if item.requirement.met else FAILED).sign} {item.requirement.text}")
    return score_shares(t, shares)


def _random_seeds(rng: random.Random) -> Schedule:
    return [rng.randint(10, 1_000_000) for _seed in SEEDS]


def _register(name: str, title: str) -> None:
    seeds = SEEDS + MORE_SEEDS.get(name, [])

    @register(f"cap_strategy.{name}", title=title, examples=[seeds], generate=_random_seeds, hidden=HIDDEN)
    def run(t: Trial, schedule: Schedule) -> float:
        return score_kind(t, name, schedule)


_register("position", N_("Positions stay fast and available in every region"))
_register("score", N_("Scores stay writable everywhere, and no points are lost"))
_register("trade", N_("No item is sold twice, and connected regions keep trading"))
_register("allergies", N_("Allergy lists are always available and never silently incomplete"))
_register("results", N_("Lab results are available at every clinic and stored durably"))
_register("dispensing", N_("No prescription is filled twice, and every clinic can look one up"))
_register("files", N_("Files load quickly everywhere, within the remote call budget"))
_register("pages", N_("Home pages are recent and stay available during a partition"))
_register("takedowns", N_("Takedowns take effect everywhere within 60 s, even during a partition"))

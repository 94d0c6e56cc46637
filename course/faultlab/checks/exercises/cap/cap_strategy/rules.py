"""The rules that follow from a strategy's settings alone, whatever requests a run happens to have."""

import math
from collections.abc import Iterator

from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.formatting import duration, percent_down
from faultlab.i18n import N_, _, number
from faultlab.models import cap_strategy as model
from faultlab.models.cap_month import quorums_overlap, remote_calls_per_100, staleness_limit_s
from faultlab.models.cap_strategy import Kind, Strategy

SINGLE_ORIGIN = ("files", "pages")  # the kinds that may have only one replica
TOO_MANY_REPLICAS = N_("{kind}: the customer pays for only one replica, but this strategy has {n}.")
HEADROOM_S = 5.0  # on the time limits of `pages` and `takedowns`
BUDGET_HEADROOM = 0.1
STALENESS_LIMIT_S_MIN = 1.0
TRADE_STALE_S_MAX = 5.0


def violations(kind: Kind, strategy: Strategy) -> list[Requirement]:
    """Return the rules that the strategy breaks, safety first."""
    unsafe = [safety(False, text) for text in _hazards(kind, strategy)]
    unsound = [target(False, text) for text in (*_misfits(kind, strategy), *_waste(kind, strategy))]
    limits = (*_staleness(kind, strategy), *_budget_headroom(kind, strategy))
    return [*unsafe, *unsound, *(limit for limit in limits if not limit.met)]


def _hazards(kind: Kind, strategy: Strategy) -> Iterator[str]:
    needs, is_consensus = kind.needs, strategy.merge == model.NONE
    if needs.none_lost and strategy.merge == model.LAST_WRITER:
        yield _("With last_write_wins, two clients can read the same state and overwrite each other.")
    if needs.none_lost and is_consensus and strategy.partition_write == model.ACCEPT:
        yield _(
            'With partition_write="accept", a replica that is cut off accepts writes that consensus later discards.'
        )
    if (needs.fresh or (needs.none_lost and is_consensus)) and not quorums_overlap(strategy):
        yield _("R + W doesn't exceed the number of replicas, so a read can miss every replica that has a write.")
    if kind.name in ("allergies", "dispensing"):
        if strategy.cache_s:
            yield _("With any cache_ttl_s above 0, a doctor can get a stale response with no warning.")
        if strategy.partition_read == model.SERVE:
            yield _('With partition_read="serve_stale", a doctor can get a stale response with no warning.')
    if needs.age_s_max is not None and _oldest_response_s(strategy) > needs.age_s_max:
        yield _(
            "An isolated region can serve a list that is over {max} old, because max_staleness_s doesn't stop it.",
            max=duration(needs.age_s_max),
        )


def _oldest_response_s(strategy: Strategy) -> float:
    is_always_refreshed = quorums_overlap(strategy) and strategy.partition_read == model.REFUSE
    return min(staleness_limit_s(strategy), strategy.cache_s if is_always_refreshed else math.inf)


def _misfits(kind: Kind, strategy: Strategy) -> Iterator[str]:
    if strategy.merge == model.NONE and not (quorums_overlap(strategy) and len(strategy.copies) > 1):
        yield _('merge="consensus" adds a round to every write, but helps only with several replicas and R + W > N.')
    if kind.shape == model.COUNTER and strategy.merge == model.SET:
        yield _('With merge="set", a score keeps an entry for every point, so it grows without limit.')
    if staleness_limit_s(strategy) < strategy.cache_s:
        yield _("max_staleness_s is below cache_ttl_s, so the cache keeps responses that it may not serve.")
    if staleness_limit_s(strategy) < STALENESS_LIMIT_S_MIN:
        yield _(
            "max_staleness_s is below {min}, so a single slow round trip is enough to reject a read.",
            min=duration(STALENESS_LIMIT_S_MIN),
        )
    if kind.name == "results" and strategy.partition_read == model.SERVE:
        yield _('With partition_read="serve_stale", a doctor can get a stale response with no warning.')
    if kind.name == "takedowns" and strategy.partition_write == model.ACCEPT:
        yield _('With partition_write="accept", an isolated replica accepts takedowns that other regions miss.')
    if kind.name in SINGLE_ORIGIN:
        (origin, *_others) = strategy.copies
        if any(origin in cut.away for cut in kind.system.cuts):
            yield _(
                "The only replica is in {region}, so each of its partitions cuts three regions off from the origin.",
                region=origin,
            )


def _waste(kind: Kind, strategy: Strategy) -> Iterator[str]:
    if strategy.cache_s and kind.needs.asked_max is None:
        yield _(
            "No goal for this data needs a cache, and it hides clients' own writes from them. Set cache_ttl_s to 0."
        )
    if strategy.read > 1 and not quorums_overlap(strategy):
        yield _("Reads wait for a remote replica but can still miss a write, because R > 1 and R + W ≤ N.")
    # Between clinics, one more replica in a quorum costs only a few milliseconds.
    if kind.system is not model.CLINIC and strategy.read + strategy.write > len(strategy.copies) + 1:
        yield _("Requests wait for more distant replicas than they need to: quorums already overlap at R + W = N + 1.")


def _budget_headroom(kind: Kind, strategy: Strategy) -> Iterator[Requirement]:
    budget, calls = kind.needs.asked_max, remote_calls_per_100(kind, strategy)
    if budget is not None and calls <= budget:  # a run reports an exceeded budget
        text = _(
            "Remote calls are {actual} per 100 requests, which leaves less than {min} of the budget to spare.",
            actual=number(calls, 1),
            min=percent_down(BUDGET_HEADROOM),
        )
        yield at_most(calls, budget * (1 - BUDGET_HEADROOM), text + " " + _("A longer cache_ttl_s saves remote calls."))


def _staleness(kind: Kind, strategy: Strategy) -> Iterator[Requirement]:
    """Hold the oldest response that a region can serve to the goal's limit, which a p95 or a lucky run would hide."""
    if kind.name == "pages" and kind.needs.stale_s_max:
        yield _with_headroom("cache_ttl_s", strategy.cache_s, kind.needs.stale_s_max)
    if kind.needs.age_s_max and _oldest_response_s(strategy) <= kind.needs.age_s_max:  # more than that is a hazard
        yield _with_headroom("max_staleness_s", _oldest_response_s(strategy), kind.needs.age_s_max)
    if kind.name == "trade" and strategy.partition_read == model.SERVE:
        text = _(
            'With partition_read="serve_stale", an isolated region shows sold items for over {max} with no warning.',
            max=duration(TRADE_STALE_S_MAX),
        )
        yield at_most(staleness_limit_s(strategy), TRADE_STALE_S_MAX, text)


def _with_headroom(setting: str, age_s: float, goal_s: float) -> Requirement:
    text = _(
        "With this {setting}, a response can be {actual} stale. The limit is {max}, to leave {spare} of headroom.",
        setting=setting,
        actual=duration(age_s, if_infinite="∞"),
        max=duration(goal_s - HEADROOM_S),
        spare=duration(HEADROOM_S),
    )
    return at_most(age_s, goal_s - HEADROOM_S, text)

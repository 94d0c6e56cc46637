"""The rules of revision 3 that follow from a strategy's settings alone, whatever requests a run happens to have."""

import math
from collections.abc import Iterator

from faultlab._format import duration
from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.i18n import N_, _
from faultlab.models import cap_strategy as model
from faultlab.models._cap_month import quorums_overlap, staleness_limit_s
from faultlab.models.cap_strategy import Kind, Strategy

SINGLE_ORIGIN = ("files", "pages")  # the kinds that may have only one replica
TOO_MANY_REPLICAS = N_("{kind}: the customer pays for only one replica, but this strategy has {n}.")
TTL_S_MIN = 0.1
STALENESS_LIMIT_S_MIN = 1.0
TRADE_STALE_S_MAX = 5.0


def violations(kind: Kind, strategy: Strategy) -> list[Requirement]:
    """Return the rules that the strategy breaks, safety first."""
    unsafe = [safety(False, text) for text in _hazards(kind, strategy)]
    unsound = [target(False, text) for text in _misfits(kind, strategy)]
    return [*unsafe, *unsound, *(miss for miss in _staleness(kind, strategy) if not miss.met)]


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
    if needs.age_s_max is not None:
        is_always_refreshed = quorums_overlap(strategy) and strategy.partition_read == model.REFUSE
        age_s = min(staleness_limit_s(strategy), strategy.cache_s if is_always_refreshed else math.inf)
        if age_s > needs.age_s_max:
            yield _(
                "An isolated region can serve a list that is over {max} old, because max_staleness_s doesn't stop it.",
                max=duration(needs.age_s_max),
            )


def _misfits(kind: Kind, strategy: Strategy) -> Iterator[str]:
    if strategy.merge == model.NONE and not (quorums_overlap(strategy) and len(strategy.copies) > 1):
        yield _('merge="consensus" adds a round to every write, but helps only with several replicas and R + W > N.')
    if kind.shape == model.COUNTER and strategy.merge == model.SET:
        yield _('With merge="set", a score keeps an entry for every point, so it grows without limit.')
    if 0 < strategy.cache_s < TTL_S_MIN:
        yield _(
            "cache_ttl_s is too short for a response to be reused. Use 0, or at least {min}.", min=duration(TTL_S_MIN)
        )
    if staleness_limit_s(strategy) < strategy.cache_s:
        yield _("max_staleness_s is below cache_ttl_s, so the cache keeps responses that it may not serve.")
    if staleness_limit_s(strategy) < STALENESS_LIMIT_S_MIN:
        yield _(
            "max_staleness_s is below {min}, so a single slow round trip is enough to reject a read.",
            min=duration(STALENESS_LIMIT_S_MIN),
        )
    if kind.name == "results" and strategy.partition_read == model.SERVE:
        yield _('With partition_read="serve_stale", a doctor can get a stale response with no warning.')
    if kind.name in SINGLE_ORIGIN:
        (origin, *_others) = strategy.copies
        if any(origin in cut.away for cut in kind.system.cuts):
            yield _(
                "The only replica is in {region}, so each of its partitions cuts three regions off from the origin.",
                region=origin,
            )


def _staleness(kind: Kind, strategy: Strategy) -> Iterator[Requirement]:
    """Hold the oldest response that a cache can serve to the goal's limit, which a p95 or a lucky run would hide."""
    limit_s = TRADE_STALE_S_MAX if kind.name == "trade" else kind.needs.stale_s_max or kind.needs.settled_s
    if limit_s is None:
        return
    age_s = strategy.cache_s + (0.0 if quorums_overlap(strategy) else model.BATCH_S)
    text = _(
        "With this cache_ttl_s, a response can be {actual} stale, and the limit is {max}.",
        actual=duration(age_s, if_infinite="∞"),
        max=duration(limit_s),
    )
    yield at_most(age_s, limit_s, text)
    if kind.name == "trade" and strategy.partition_read == model.SERVE:
        text = _(
            'With partition_read="serve_stale", an isolated region shows sold items for over {max} with no warning.',
            max=duration(limit_s),
        )
        yield at_most(staleness_limit_s(strategy), limit_s, text)

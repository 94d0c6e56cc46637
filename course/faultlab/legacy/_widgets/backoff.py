"""Released names of `faultlab.widgets.backoff`."""

from functools import cache

from faultlab.models import backoff
from faultlab.widgets.backoff import CLIENTS, PUBLISHED_BASE_S, PUBLISHED_CAP_S, make_strategy

LOAD_BINS = 50
WRITES_SHOWN_MAX = 4_000


@cache
def cost(key: str) -> tuple[backoff.Averages, ...]:
    """Simulate the curve that `COSTS` stores for this strategy: mean calls and time for each number of clients."""
    return tuple(backoff.curve(make_strategy(key, PUBLISHED_BASE_S, PUBLISHED_CAP_S), CLIENTS, runs=2))

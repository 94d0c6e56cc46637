"""Released names of `faultlab.widgets.elections`."""

from faultlab.widgets import elections
from faultlab.widgets.elections import Range, _next_run


def run_more(range_s: Range, broadcast_ms: int, seed: int) -> list[float]:
    """One more run of a curve, and all of it so far, in the order of running."""
    for _step in _next_run(range_s, broadcast_ms, seed):
        pass
    return elections._TIMES[range_s, broadcast_ms, seed]

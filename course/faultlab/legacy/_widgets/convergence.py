"""Released names of `faultlab.widgets.convergence`."""

from faultlab.models.convergence import Run, unequal_spans
from faultlab.widgets.convergence import Seen


def spans(run: Run) -> list[list[float]]:
    """The intervals during which two replicas had received the same updates but showed different values."""
    return [list(span) for span in unequal_spans(run)]


def took_s(run: Run) -> float | None:
    """Seconds from the last write to convergence, or None if the replicas never converge."""
    return Seen.of(run).took_s

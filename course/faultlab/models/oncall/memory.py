"""A service's memory, as a fraction of an instance's total. A new process starts without what the old one leaked."""

from dataclasses import dataclass

NORMAL_MEMORY = 0.45
TIGHT_MEMORY = 0.9  # Above this, garbage collection slows an instance down.


@dataclass
class Cohort:
    """Instances that started together."""

    share: float
    used: float


class Memory:
    def __init__(self, used: float = NORMAL_MEMORY) -> None:
        self._cohorts = [Cohort(1.0, used)]  # Oldest first.

    @property
    def used(self) -> float:
        """The average over all instances, which is what the graph shows."""
        return sum(cohort.share * cohort.used for cohort in self._cohorts)

    @property
    def pressure(self) -> float:
        """How hard the garbage collectors work, from 0 when every instance has room to 1 when they're all full."""
        excess = sum(cohort.share * max(0.0, cohort.used - TIGHT_MEMORY) for cohort in self._cohorts)
        return excess / (1 - TIGHT_MEMORY)

    def leak(self, amount: float) -> None:
        for cohort in self._cohorts:
            cohort.used = min(1.0, cohort.used + amount)

    def replace_instances(self, share: float) -> None:
        """Replace this share of the instances, oldest first."""
        remaining = share
        for cohort in self._cohorts:
            replaced = min(cohort.share, remaining)
            cohort.share -= replaced
            remaining -= replaced
        self._cohorts.append(Cohort(share, NORMAL_MEMORY))

    def add_instances(self, share: float) -> None:
        """Add instances that make up this share of the new total."""
        for cohort in self._cohorts:
            cohort.share *= 1 - share
        self._cohorts.append(Cohort(share, NORMAL_MEMORY))

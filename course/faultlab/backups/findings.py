"""What the simulator found for one dataset. A review's rows, text, and picture are all made from this."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from faultlab.backups.arguments import one_line
from faultlab.backups.setup import Setup
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case


@dataclass(frozen=True)
class Findings:
    setup: Setup
    cases: Sequence[Case]  # one for each disaster
    costs: Mapping[int, float] | None  # per month, by the index of each copy

    @property
    def label(self) -> str:
        return one_line(self.setup.dataset.name)

    @property
    def cost(self) -> float | None:
        return None if self.costs is None else sum(self.costs.values())

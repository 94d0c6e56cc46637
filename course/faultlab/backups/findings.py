"""What the simulator found for one dataset. A review's rows, text, and picture are all made from this."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from faultlab.backups.arguments import one_line
from faultlab.backups.setup import Setup
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.exercises.backup.plan_report import whereabouts
from faultlab.models.backup_plan import Copy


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

    def where(self, copy: Copy) -> str:
        """Say where a copy is and how often it's made. If that fits another copy too, add its index."""
        index = self._indexes_of_lookalikes.get(id(copy))
        return whereabouts(copy) if index is None else whereabouts(copy, f"copies[{index}]")

    @cached_property
    def _indexes_of_lookalikes(self) -> dict[int, int]:
        copies = self.setup.copies
        looks = {index: (copy.kind, whereabouts(copy)) for index, copy in copies.items()}
        counts = Counter(looks.values())
        return {id(copies[index]): index for index, look in looks.items() if counts[look] > 1}

"""A partition of the settlement queue. It's consumed in order, so a message that crashes its consumer blocks it."""

from faultlab.models.oncall.frames import Partition
from faultlab.models.oncall.system import STEP_S


class PartitionQueue:
    def __init__(self) -> None:
        self.oldest_s = 0.0
        self._backlog = 0.0
        self._poison_positions: list[float] = []  # For each malformed message, how many good ones are ahead of it.

    @property
    def is_blocked(self) -> bool:
        return bool(self._poison_positions) and self._poison_positions[0] <= 0

    def add_poison(self) -> None:
        self._poison_positions.append(self._backlog)

    def dead_letter(self) -> None:
        if self.is_blocked:
            del self._poison_positions[0]

    def step(self, arrived: float, capacity: float) -> Partition:
        """Add the messages that `arrived` in this step, and settle up to `capacity` of them."""
        waiting = self._backlog + arrived
        settled = min(waiting, capacity, *self._poison_positions)
        self._poison_positions = [position - settled for position in self._poison_positions]
        self._backlog = waiting - settled
        # The messages are assumed to be evenly spread over the time since the oldest one arrived.
        self.oldest_s = (self.oldest_s + STEP_S) * self._backlog / max(waiting, 1.0)
        return Partition(settled / STEP_S, self.oldest_s, self.is_blocked, settled / capacity)

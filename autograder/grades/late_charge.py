"""What the late policy in `course.toml` charges one submission. A late row has it under `late_charge`."""

from typing import NamedTuple


class LateCharge(NamedTuple):
    percent: float = 0.0  # of the score, including any points that are still to be graded
    free_days: int = 0
    free_days_left: int = 0  # the balance after this submission, if it took any days

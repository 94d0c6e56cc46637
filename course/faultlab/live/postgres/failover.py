"""A real primary is killed while clients pay, and its standby takes over: what that takes, and what it costs.

`postgres_failover` (in `recorded.py`) plays the story on a laboratory of its own, and measures it:

1. Some clients pay, one transaction after the other. They know both servers and go to the one that takes writes, as
   libpq does with `target_session_attrs=read-write`.
2. The link to the standby sticks (its sender is stopped by a signal), and `stuck_s` later the primary is killed with
   all its processes.
3. A watcher asks the primary every `check_every_s`, and takes it for dead after `misses` questions without an answer:
   *detection*. It fences the old primary, so that nobody can start it as one: *decision*. It promotes the standby:
   *promotion*. Soon after a client's payment is confirmed again: *the first write*.
4. At the end every confirmed payment is looked for on the new primary. What is missing was promised, and is lost.

With `synchronous` the primary confirms nothing before the standby has it. While the link sticks nobody gets an answer,
and nothing that was confirmed can be lost.

A `Failover` is plain data, JSON in a file. The two that come with the package (`recorded_failovers()`) are real runs,
and say by which version and on what kind of machine they were made. Two runs never agree on the times.

Left out: a primary that only seems dead (the laboratory's `start` after `promote` shows that one), and people.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median
from typing import Any

FORMAT = 1
RECORDED = Path(__file__).with_name("failovers.json")

# What became of a payment: confirmed and there; confirmed and lost; not confirmed and not there; not confirmed, but
# there.
KEPT, LOST, FAILED, UNKNOWN = OUTCOMES = ("kept", "lost", "failed", "unknown")


@dataclass(frozen=True, slots=True)
class Payment:
    """A client's payment: when it was sent, how long the answer took, which server gave it, and what became of it."""

    at_s: float
    took_s: float
    client: int
    server: str
    outcome: str


@dataclass(frozen=True, slots=True)
class Failover:
    """A run. All moments are in seconds since the clients began; `killed_s` is when the primary died."""

    software: str
    machine: str
    cores: int
    synchronous: bool
    check_every_s: float
    misses: int
    stuck_s: float
    killed_s: float
    detected_s: float
    decided_s: float
    promoted_s: float
    first_write_s: float
    payments: tuple[Payment, ...]
    recorded: bool = False

    @property
    def recovery_s(self) -> float:
        """From the kill to the first payment that was confirmed after it."""
        return self.first_write_s - self.killed_s

    def phases(self) -> dict[str, float]:
        """How long each part of the recovery took, in seconds."""
        moments = (self.killed_s, self.detected_s, self.decided_s, self.promoted_s, self.first_write_s)
        names = ("detection", "decision", "promotion", "first write")
        return {name: later - earlier for name, earlier, later in zip(names, moments, moments[1:], strict=False)}

    def count(self, outcome: str) -> int:
        return sum(payment.outcome == outcome for payment in self.payments)

    @property
    def usual_ms(self) -> float:
        """How long a payment took in the middle, while the link worked."""
        calm = [payment.took_s for payment in self.payments if payment.at_s + payment.took_s < self.stuck_s]
        return 1000 * median(calm)

    def to_data(self) -> dict[str, Any]:
        rows = [[p.at_s, p.took_s, p.client, p.server, p.outcome] for p in self.payments]
        return {**asdict(self), "payments": rows}

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Failover:
        """ValueError in one line if it is no run."""
        try:
            payments = tuple(Payment(*row) for row in data["payments"])
            if any(payment.outcome not in OUTCOMES for payment in payments):
                raise ValueError("The recording contains a payment with an unknown outcome. Record it again.")
            return cls(**{**data, "payments": payments, "recorded": True})
        except (KeyError, TypeError) as error:
            raise ValueError(f"This isn't a recording of a PostgreSQL failover: {error!r}") from error


def recorded_failovers(path: Path | str = RECORDED) -> list[Failover]:
    """The runs in a file, by default those that come with the package: asynchronous, then synchronous."""
    data = json.loads(Path(path).read_text(encoding="utf-8"))
    if data.get("format") != FORMAT:
        raise ValueError(f"{path} isn't a recording in format {FORMAT}. Record it again.")
    return [Failover.from_data(run) for run in data["runs"]]


def save_failovers(runs: Sequence[Failover], path: Path | str = RECORDED) -> None:
    """Write runs, a line for each."""
    lines = ",\n".join(json.dumps(run.to_data()) for run in runs)
    Path(path).write_text(f'{{"format": {FORMAT}, "runs": [\n{lines}\n]}}\n', encoding="utf-8")

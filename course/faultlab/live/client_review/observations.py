"""What the servers saw, and when each call returned. Headers and bodies are left out, because they may be secret.

A call's clock starts when its first attempt arrives, which leaves out the time to start a process and import libraries.
"""

from dataclasses import dataclass
from enum import StrEnum, auto

from faultlab.live.client_review.scenarios import Answer


class Key(StrEnum):
    """An attempt's idempotency key."""

    MISSING = auto()
    NEW = auto()
    REPEATED = auto()


@dataclass(frozen=True)
class Attempt:
    at_s: float
    answer: Answer
    key: Key = Key.MISSING
    asked_wait_s: float = 0.0  # by the response's Retry-After
    is_changed: bool = False  # Its body differs from the first attempt's.
    follows_read: bool = False  # The client sent a GET since its previous attempt.


@dataclass(frozen=True)
class Call:
    scenario: str
    attempts: tuple[Attempt, ...]
    duration_s: float
    has_returned: bool  # If not, we stopped it after `duration_s`.
    error: str = ""  # an exception's class, or a command's exit status
    allowance_s: float = 0.0  # how much of `duration_s` could be due to this machine, and not to the client
    stall_s: float = 0.0  # the longest that the machine kept us waiting during the call
    likely_key_header: str = ""  # a header, other than the expected one, that seems to identify the operation


@dataclass(frozen=True)
class Observations:
    client: str
    method: str
    path: str
    deadline_s: float
    key_header: str
    healthy_error: str
    calls: tuple[Call, ...]
    other_requests: int = 0  # in the healthy call; these meet no faults

    def of(self, scenario: str) -> list[Call]:
        return [call for call in self.calls if call.scenario == scenario]

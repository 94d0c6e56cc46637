"""The ways in which the servers misbehave."""

from enum import StrEnum, auto
from typing import NamedTuple

from faultlab.i18n import N_

# A date has only whole seconds, so a shorter wait would be lost in the rounding.
SHORT_WAIT_S = 4
LONG_WAIT_S = 3600


class Answer(StrEnum):
    """What a server does with one request."""

    OK = auto()
    LOSE_REPLY = auto()
    RESET = auto()
    HANG = auto()
    DRIP = auto()
    WAIT_SECONDS = auto()
    WAIT_DATE = auto()
    WAIT_LONG = auto()
    BAD_REQUEST = auto()
    UNAVAILABLE = auto()


# The others reject the request, so resending it can't apply a write twice.
TAKES_EFFECT = {Answer.OK, Answer.LOSE_REPLY, Answer.RESET, Answer.HANG, Answer.DRIP}


class Scenario(NamedTuple):
    title: str
    first: Answer
    retries: Answer


HEALTHY = Scenario("", Answer.OK, Answer.OK)
REUSE, OUTAGE, HERD = "reset_on_reuse", "outage", "herd"
SCENARIOS = {
    "lost_reply": Scenario(N_("Lost reply"), Answer.LOSE_REPLY, Answer.OK),
    REUSE: Scenario(N_("Reset on a reused connection"), Answer.RESET, Answer.OK),
    "hang": Scenario(N_("Hang"), Answer.HANG, Answer.HANG),
    "drip": Scenario(N_("Dripping body"), Answer.DRIP, Answer.DRIP),
    "retry_after_seconds": Scenario(N_("Retry-After in seconds"), Answer.WAIT_SECONDS, Answer.OK),
    "retry_after_date": Scenario(N_("Retry-After as a date"), Answer.WAIT_DATE, Answer.OK),
    "retry_after_hour": Scenario(N_("Retry-After of an hour"), Answer.WAIT_LONG, Answer.OK),
    "permanent_error": Scenario(N_("Permanent error"), Answer.BAD_REQUEST, Answer.BAD_REQUEST),
    OUTAGE: Scenario(N_("Long outage"), Answer.UNAVAILABLE, Answer.UNAVAILABLE),
    HERD: Scenario(N_("Herd of callers"), Answer.UNAVAILABLE, Answer.UNAVAILABLE),
}
HERD_SIZE = 8

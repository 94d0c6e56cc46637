"""A review's options, with their defaults and limits."""

import re
from dataclasses import dataclass

from faultlab.errors import FaultlabError
from faultlab.formatting import brief
from faultlab.i18n import _, number

DEADLINE_S = 10
KEY_HEADER = "Idempotency-Key"
BODY = '{"id": "1", "status": "ok"}'
DEADLINE_MIN_S, DEADLINE_MAX_S = 0.1, 600


class ClientReviewError(FaultlabError):
    """The client couldn't be tested."""

    def _render_traceback_(self) -> list[str]:
        return [str(self)]  # A notebook shows this instead of our traceback.


@dataclass(frozen=True)
class Options:
    deadline_s: float
    key_header: str
    body: str

    def __post_init__(self) -> None:
        is_number = isinstance(self.deadline_s, int | float) and not isinstance(self.deadline_s, bool)
        if not (is_number and DEADLINE_MIN_S <= self.deadline_s <= DEADLINE_MAX_S):
            raise bad_deadline(self.deadline_s)
        if not (isinstance(self.key_header, str) and re.fullmatch(r"[A-Za-z0-9_-]+", self.key_header)):
            raise ClientReviewError(
                _("The key header must be a name such as Idempotency-Key, not {value}.", value=brief(self.key_header))
            )
        if not isinstance(self.body, str):
            raise ClientReviewError(_("The body must be a string, not {value}.", value=brief(self.body)))


def bad_deadline(value: object) -> ClientReviewError:
    limits = {"low": number(DEADLINE_MIN_S, 1), "high": DEADLINE_MAX_S}
    return ClientReviewError(
        _("The deadline must be a number of seconds from {low} to {high}, not {value}.", value=brief(value), **limits)
    )

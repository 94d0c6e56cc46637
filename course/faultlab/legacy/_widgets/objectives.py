"""Released names of `faultlab.widgets.objectives`."""

from typing import Any

from faultlab.models.objectives import Policy
from faultlab.widgets.kit.panel import text_number


def as_in_the_exercise(how: Policy) -> dict[str, Any]:
    """The policy as a dict, with the keys of earlier releases."""
    return {
        "every": how.every_h, "takes": how.takes_h, "log_every": how.log_every_h,
        "size": how.size_gb, "speed": how.restore_gb_h, "log_size": how.log_gb_h, "replay": how.replay_gb_h,
        "notice": how.notice_h, "decide": how.decide_h, "check": how.check_h,
    }  # fmt: skip


def plain(value: float) -> str:
    """A number with one digit after the point, if it is not 0."""
    tenths = round(value * 10)
    return text_number(tenths / 10, 1 if tenths % 10 else 0)

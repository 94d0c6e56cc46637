"""Released helpers of the register checks."""

from __future__ import annotations

from faultlab.checks.exercises.cap.cap_register import CAUSAL, LINEARIZABLE
from faultlab.checks.judging.calls import READ as READ
from faultlab.checks.judging.calls import WRITE as WRITE
from faultlab.checks.judging.calls import Op as Op
from faultlab.checks.judging.calls import operations as operations
from faultlab.checks.judging.calls import same as same
from faultlab.i18n import _
from faultlab.sim.history import VIOLATED, linearizable
from faultlab.sim.properties import Property, always, sometimes

NEW, WRITTEN = "the new value is read", "the write is answered"


def holds() -> list[Property]:
    return [always(LINEARIZABLE, lambda s: linearizable(s.history()).status != VIOLATED), *reached()]


def reached() -> list[Property]:
    """What must be possible, or nothing has been shown."""
    return [
        sometimes(NEW, lambda s: any(request.startswith(("bob", "cy")) and v == 1 for request, v in s.replies)),
        sometimes(WRITTEN, lambda s: any(request.startswith("ann") for request, _v in s.replies)),
    ]


def words() -> dict[str, str]:
    return {
        LINEARIZABLE: _(
            "The clients got answers that contradict each other. A single register could not have given them."
        ),
        NEW: _("Nobody ever reads the value that was written, whatever the order of messages."),
        WRITTEN: _("The write is never answered, whatever the order of messages."),
        CAUSAL: _(
            "A node goes back to a value that it had already replaced, or two nodes disagree about which of two "
            "writes is newer."
        ),
    }

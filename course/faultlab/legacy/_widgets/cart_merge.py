"""Released names of `faultlab.widgets.cart_merge`."""

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import _
from faultlab.widgets.cart_merge import signed
from faultlab.widgets.kit.panel import text_number


def moments(step: Mapping[str, Any]) -> list[str]:
    """When a change was made, and of a wrong clock what it said."""
    wrong = step["clock_s"] != step["at_s"]
    at_s = _("{n} s", n=text_number(step["at_s"]))
    return [at_s, _("timestamp {clock} s", clock=signed(step["clock_s"]))] if wrong else [at_s]

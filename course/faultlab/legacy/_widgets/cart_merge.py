"""Released names of `faultlab.widgets.cart_merge`."""

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import _
from faultlab.widgets.cart_merge import Run, _picture, _version, groups, signed
from faultlab.widgets.kit.panel import text_number
from faultlab.widgets.kit.steps import Step as Step


def moments(step: Mapping[str, Any]) -> list[str]:
    """When a change was made, and of a wrong clock what it said."""
    wrong = step["clock_s"] != step["at_s"]
    at_s = _("{n} s", n=text_number(step["at_s"]))
    return [at_s, _("timestamp {clock} s", clock=signed(step["clock_s"]))] if wrong else [at_s]


def version(run: Run, i: int, step: Mapping[str, Any] | None) -> dict[str, Any]:
    """A version of the cart, with the time of its change and its contents under each merge."""
    found = _version(run, i, step)
    times = moments(step) if step is not None and found["label"] else []
    return found | {"times": times, "carts": groups(run.frames[i]["carts"][found["at"]])}


def picture(run: Run) -> dict[str, Any]:
    """The versions before, during, and after the last partition."""
    found = _picture(run)
    for part in ("apart", "after"):
        found[part] = [version(run, one["n"], run.done[one["n"] - 1]) for one in found[part]]
    return found | {"root": version(run, found["root"]["n"], None), "healed": found["cut"] and run.connected}

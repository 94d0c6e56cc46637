"""Match a simulation's result to one of a question's options."""

from collections.abc import Mapping


def classify(value: float, low: float, high: float, *, below: str, within: str, above: str) -> str:
    """Return the option for where `value` falls relative to the range from `low` to `high`, inclusive."""
    if value < low:
        return below
    return within if value <= high else above


def option_for(value: float, limits: Mapping[str, float], otherwise: str) -> str:
    """Return the first option whose upper limit, inclusive, covers `value`."""
    return next((option for option, limit in limits.items() if value <= limit), otherwise)


def share_option(count: int, total: int) -> str:
    if count == 0:
        return "none"
    return "all" if count == total else "some"

"""Released names of `faultlab.widgets.failover`."""

from faultlab.widgets.kit.panel import text_number

MINUTES_MAX = 60.0


def minutes_text(value: float) -> str:
    """Minutes for a sentence, with a decimal only where there is one."""
    return text_number(value, 0 if abs(value - round(value)) < 0.05 else 1)

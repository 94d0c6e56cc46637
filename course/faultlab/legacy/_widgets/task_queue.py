"""Released names of `faultlab.widgets.task_queue`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.kit.panel import text_number
from faultlab.widgets.task_queue import _words

words = released("task_queue.words", _words)


def in_seconds(moment_s: float) -> str:
    return text_number(moment_s, 0 if moment_s == int(moment_s) else 1)

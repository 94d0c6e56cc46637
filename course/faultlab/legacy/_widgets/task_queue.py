"""Released names of `faultlab.widgets.task_queue`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.task_queue import _words

words = released("task_queue.words", _words)

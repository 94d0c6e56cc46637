"""Released names of `faultlab.widgets.cash_machine`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.cash_machine import _words

words = released("cash_machine.words", _words)

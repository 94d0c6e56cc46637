"""Released names of `faultlab.widgets.strategies`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.strategies import _words

words = released("strategies.words", _words)

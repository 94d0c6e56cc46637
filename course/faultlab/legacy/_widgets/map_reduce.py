"""Released names of `faultlab.widgets.map_reduce`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.map_reduce import _words

words = released("map_reduce.words", _words)

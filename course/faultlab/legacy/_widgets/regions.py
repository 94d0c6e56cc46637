"""Released names of `faultlab.widgets.regions`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.regions import _words

words = released("regions.words", _words)

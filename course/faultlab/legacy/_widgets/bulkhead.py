"""Released names of `faultlab.widgets.bulkhead`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.bulkhead import _words

words = released("bulkhead.words", _words)

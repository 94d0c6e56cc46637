"""Released names of `faultlab.widgets.cap`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.cap import _coast_words, _words

words = released("cap.words", _words)
coast_words = released("cap.coast_words", _coast_words)

"""Released names of `faultlab.widgets.paxos`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.paxos import _words

words = released("paxos.words", _words)

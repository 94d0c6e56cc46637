"""Released names of `faultlab.widgets.kit.player`."""

from faultlab.legacy._widgets.labels import released
from faultlab.widgets.kit.player import _player_words

player_words = released("kit.player.player_words", _player_words)

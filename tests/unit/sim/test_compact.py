"""The compact wire format gives the same values as the codec, or leaves them to it."""

import json
import math
from collections import deque
from functools import reduce

import pytest

from faultlab.sim import compact
from faultlab.sim.codec import pack, unpack


def nested(depth):
    return reduce(lambda inner, _level: [inner], range(depth - 1), [])


def encoded(encoder, value):
    return encoder.outcome({"fields": {"x": value}, "disk": {}, "effects": [("send", "B", value)]})


def test_the_caches_tell_equal_values_apart():
    encoder, decoder = compact.Encoder(), compact.Decoder()
    alike = [[1], [True], [1.0], (1,), {"a": 0, "b": 0}, {"b": 0, "a": 0}, 0.0, -0.0, [], (), {}, set()]
    for value in [*alike, {8, 16, 0}, math.inf, 2**70, None, ["\ud800"], nested(compact.DEPTH_MAX)] * 2:
        fields, _disk, effects = json.loads(json.dumps([part.data for part in encoded(encoder, value)]))
        assert repr(decoder.state(fields, {})["x"]) == repr(decoder.effect(effects[0])[2]) == repr(unpack(pack(value)))


@pytest.mark.parametrize(
    "value",
    [b"x", [bytearray(b"x")], deque(), math.nan, 2**5_000, "x" * compact.BYTES_MAX, nested(compact.DEPTH_MAX + 1)],
    ids=lambda value: type(value).__name__,
)
def test_other_values_are_left_to_the_codec(value):
    with pytest.raises(ValueError):
        encoded(compact.Encoder(), value)


def test_a_cache_is_bounded(monkeypatch):
    monkeypatch.setattr(compact, "CACHE_BYTES_MAX", 10)
    cache = compact.Cache()
    for letter in "abc":
        cache.add(letter * 4, True)
    assert list(cache) == ["cccc"]

"""The wire format and the literal: round trips, stand-ins, and hostile input."""

import json
import sys
from collections import Counter, OrderedDict, defaultdict, deque
from contextlib import suppress
from functools import partial
from types import MappingProxyType, SimpleNamespace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab.sim.codec import INT_BITS_MAX, KEYS_MAX, NAMES_MAX, Classes, NotPlain, pack, unpack
from faultlab.sim.node import label
from faultlab.sim.parts import FORMS
from faultlab.sim.plain import DEPTH_MAX, from_literal, literal, plain
from faultlab.sim.state import same
from faultlab.sim.text import fingerprint, readable
from tests import values
from tests.sampling import examples
from tests.values import Access, Address, Entry, Helper, Kind, Level, Log, Role, Slotted, Update

CLASSES = Classes(values.SUPPORTED)
seeded = settings(max_examples=examples(60), deadline=None, derandomize=True)

atoms = st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text(max_size=3)
atoms |= st.binary(max_size=3) | st.sampled_from([Role.LEADER, Level.HIGH, Kind.PING, Access(3), values.NOBODY])
keys = atoms | atoms.map(Entry) | atoms.map(Update) | st.frozensets(atoms, max_size=2)


def containers(inside):
    lists, dicts = st.lists(inside, max_size=3), st.dictionaries(keys, inside, max_size=3)
    factories = inside.map(values.Maker) | inside.map(lambda item: Helper(item).get)
    factories |= inside.map(lambda item: partial(Log, item))
    return st.one_of(
        st.builds(defaultdict, factories, dicts),
        dicts.map(MappingProxyType),
        st.builds(lambda kind, items: kind(items), st.sampled_from([list, tuple, deque]), lists),
        st.builds(lambda kind, items: kind(items), st.sampled_from([dict, set, OrderedDict, Counter]), dicts),
        st.builds(lambda kind, item: kind(item), st.sampled_from([Entry, Update, Helper, Slotted, Log]), inside),
        st.builds(defaultdict, st.sampled_from([None, list, Helper, values.scaled(2).default_factory]), dicts),
        st.builds(lambda name, item: SimpleNamespace(**{name: item}), st.text(max_size=3), inside),
    )


anything = st.recursive(atoms, containers, max_leaves=6)


@seeded
@given(anything)
def test_a_value_survives_every_round_trip(value):
    data = json.loads(json.dumps(pack(value), allow_nan=False))
    for copy in (unpack(data, CLASSES), plain(value)):
        assert fingerprint(copy) == fingerprint(value) and same(value, copy)
    assert pack(unpack(data)) == pack(plain(unpack(data))) == data
    for stand_in in (unpack(data), from_literal(literal(value))):
        assert (literal(stand_in), readable(stand_in)) == (literal(value), readable(value))
    assert len(literal(value).splitlines()) == 1


@pytest.mark.parametrize("name", values.SUPPORTED)
def test_whatever_is_packed_unpacks_without_classes_even_as_a_key_or_a_factory(name):
    value = values.SUPPORTED[name]()
    for item in [value, *value] if type(value) is list else [value]:
        places = [item, defaultdict(item)] if callable(item) else [item]
        with suppress(TypeError):  # not every value can be a key
            places.append(plain({item: 1}))
        data = pack(places, [10**6])
        assert pack(plain(unpack(data))) == data


junk = st.none() | st.integers(-1, 3) | st.sampled_from([*"ltsdfibox", *FORMS, "deque", "Counter", "name", "__class__"])
junk |= st.sampled_from([{}, [], ["l"], ["d"], pack(Entry(1))[2], pack(Role.LEADER)[2], "defaultdict", "OrderedDict"])


def damaged(data, draw):
    if type(data) is not list or not data or draw(st.integers(0, 9)) == 0:
        return draw(junk)
    i = draw(st.integers(0, len(data) - 1))
    return [*data[:i], *[damaged(data[i], draw)] * draw(st.sampled_from([1, 1, 1, 0, 2])), *data[i + 1 :]]


@settings(seeded, max_examples=examples(200))
@given(st.sampled_from([pack(make()) for make in values.SUPPORTED.values()]), st.data())
def test_damaged_data_is_a_usable_value_or_a_value_error(data, source):
    data = damaged(data, source.draw)
    for classes in (None, CLASSES):
        try:
            value = unpack(data, classes)
        except ValueError:
            continue
        if classes is None:
            assert literal(plain(value)) == literal(value) == literal(unpack(pack(value)))
            assert readable(value).isprintable() and repr(value).isprintable() and label(value) is not None


@settings(seeded, max_examples=examples(200))
@given(st.sampled_from([literal(make()) for make in values.SUPPORTED.values()]), st.data())
def test_a_damaged_literal_is_a_value_or_a_value_error(text, source):
    start = source.draw(st.integers(0, len(text)))
    patch = source.draw(st.text("()[]{},=*1x'", max_size=2))
    try:
        value = from_literal(text[:start] + patch + text[start + source.draw(st.integers(0, 8)) :])
    except ValueError:
        return
    assert literal(from_literal(literal(value))) == literal(value)


def test_stand_ins_look_like_the_originals():
    originals = [Update(1, "x"), Kind.PING, Level.HIGH, Role.LEADER, Entry(1, b"x"), Log(3)]
    update, kind, level, role, entry, log = stand_ins = unpack(pack(originals))
    assert repr(stand_ins) == repr(originals) and list(map(str, stand_ins)) == list(map(str, originals))
    assert (update, update.index, kind, level, role.name, entry.term, log, log.base) == (
        (1, "x"), 1, "ping", 3, "LEADER", 1, [3], 3
    )  # fmt: skip
    assert {entry: 1}[unpack(pack(Entry(1, b"x")))] == 1 and entry != unpack(pack(Entry(2, b"x")))
    assert not any(isinstance(item, type(original)) for item, original in zip(stand_ins, originals, strict=True))


def test_without_classes_nothing_is_imported_or_run(monkeypatch):
    data = pack({Address("x"): defaultdict(Helper)})
    monkeypatch.setattr(Address, "__hash__", lambda self: pytest.fail("ran the learner's code"))
    (table,) = unpack(data).values()
    with pytest.raises(KeyError):
        table["missing"]
    monkeypatch.delitem(sys.modules, "this", raising=False)
    for classes in (None, CLASSES):
        assert readable(unpack(["o", "name", "this:s", 0], classes)) == "s"
    assert "this" not in sys.modules
    assert not isinstance(unpack(pack(range(10**18))), range)


def nested(depth):
    data = ["l"]
    for _level in range(depth):
        data = ["l", data]
    return data


COLLIDING = [n * sys.hash_info.modulus for n in range(KEYS_MAX + 1)]


@pytest.mark.parametrize(
    "data",
    [
        nested(100_000),
        ["s", *COLLIDING],
        ["o", "standard", "OrderedDict", 1, ["l", *(["t", n, 0] for n in COLLIDING)]],
        ["s", *(["t", pack(Entry(1)), n] for n in COLLIDING[:500])],
        ["l", *(["o", "object", f"C{n}", 0] for n in range(NAMES_MAX + 1))],
        ["o", "standard", "bytearray", 1, 10**12],
        ["o", "object", "two\nlines", 0],
        ["i", "f" * INT_BITS_MAX],
    ],
    ids=["deep", "keys", "ordered keys", "slow keys", "classes", "allocation", "name", "integer"],
)
def test_hostile_data_is_rejected(data):
    with pytest.raises(ValueError):
        unpack(data)


@pytest.mark.parametrize("value", [1 << INT_BITS_MAX, set(range(KEYS_MAX + 1))], ids=["integer", "keys"])
def test_the_limits_for_untrusted_data_apply_only_with_room(value):
    with pytest.raises(NotPlain):
        pack(value, [10**9])
    assert unpack(pack(value), trusted=True) == value


def test_room_counts_what_is_inside_objects():
    with pytest.raises(NotPlain):
        pack(Helper(b"x" * 2_000), [1_000])


def test_whatever_depth_can_be_copied_can_be_packed_in_an_outcome_and_written():
    value = None
    for _level in range(DEPTH_MAX + 1):
        value = Helper(value)
    outcome = {"effects": [("send", "B", plain(value))]}
    assert literal(unpack(pack(outcome))) == literal(outcome)
    assert literal(from_literal(literal(value))) == literal(value)
    with pytest.raises(TypeError, match="nested more than"):
        plain(Helper(value))


def test_a_class_is_found_under_another_module_name_and_after_its_cell_is_rerun():
    source = "class Entry:\n    pass\n\ndef factory():\n    return Entry()\n"
    old, new = {"__name__": "notebook"}, {"__name__": "notebook"}
    exec(source, old)
    exec(source, new)
    for data in (pack(old["Entry"]()), ["o", "object", "another_name:Entry", 0]):
        assert type(unpack(data, Classes(new["factory"]))) is new["Entry"]


def test_stand_ins_of_classes_that_share_a_name_are_different_keys():
    keys = {values.First(1), values.Second(1)}
    assert unpack(pack(unpack(pack(keys))), CLASSES) == keys

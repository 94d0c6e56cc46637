"""A node may use what recent versions of Python added."""

import sys

import pytest

from faultlab.sim import plain
from faultlab.sim.classes import Classes, name_of

needs_3_15 = pytest.mark.skipif(sys.version_info < (3, 15), reason="frozendict and sentinel are new in Python 3.15")


def defined(source):
    names = {"__name__": "answer"}
    exec(f"from faultlab.sim import Node\nclass Entry:\n    pass\n{source}", names)
    return names


def test_an_annotation_may_name_something_that_is_never_defined():
    names = defined("class Log(Node):\n    def add(self, entry: Entry, clock: Undefined):\n        pass")
    assert Classes(names["Log"]).find("Entry") is names["Entry"]


@needs_3_15
def test_a_frozendict_is_copied_with_its_values():
    original = defined("votes = frozendict(a=[1])")["votes"]
    copy = plain.copied(original, 0, None)
    assert type(copy) is type(original) and copy == original
    assert copy["a"] is not original["a"]


@needs_3_15
def test_a_class_is_found_through_a_frozendict():
    names = defined("KINDS = frozendict(entry=Entry)\nclass Log(Node):\n    def add(self):\n        return KINDS")
    assert Classes(names["Log"]).find("Entry") is names["Entry"]


@needs_3_15
def test_a_sentinel_keeps_its_identity():
    names = defined("MISSING = sentinel('MISSING')\nclass Log(Node):\n    def get(self):\n        return MISSING")
    missing = names["MISSING"]
    assert plain.copied([missing], 0, None)[0] is missing
    assert Classes(names["Log"]).find(name_of(missing)) is missing

"""Everyday Python values, and their stand-ins, as keys, values, results, and calls."""

from __future__ import annotations

import copy
import json
import pickle
from collections import defaultdict, deque
from dataclasses import dataclass
from enum import Enum, IntEnum, StrEnum
from typing import Any, NamedTuple

import pytest

from faultlab.sim.codec import pack, unpack
from faultlab.sim.history import (
    ANY,
    MODELS,
    NOT_ALLOWED,
    Counter,
    ListAppend,
    Operation,
    Queue,
    Register,
    converged,
    from_json,
    linearizable,
    recorded,
    sequential,
    to_json,
)

Color = Enum("Color", "RED GREEN")
Level = IntEnum("Level", "LOW HIGH")
Word = StrEnum("Word", "YES NO")


class Pair(NamedTuple):
    key: Any
    value: Any


@dataclass(frozen=True)
class Version:
    number: Any


@dataclass
class Put:
    key: Any
    value: Any


@dataclass(frozen=True)
class Get:
    key: Any


class Helper:
    def __init__(self, n):
        self.items = {"n": [n]}


# Each call makes a new object. Arguments 0 and 1 give different values.
MAKERS = {
    "Color.RED": lambda n: list(Color)[n],
    "Level.LOW": lambda n: list(Level)[n],
    "Word.YES": lambda n: list(Word)[n],
    "Pair(key=0, value=(1,))": lambda n: Pair(n, [1]),
    "Version(number=0)": Version,
    "Version(number=[0])": lambda n: Version([n]),
    "Put(key=0, value={1})": lambda n: Put(n, {1}),
    "Helper(items={'n': [0]})": Helper,
    "(Helper(items={'n': [0]}),)": lambda n: deque([Helper(n)]),
    "frozenset({Version(number=0)})": lambda n: frozenset({Version(n)}),
    "b'0'": lambda n: b"%d" % n,
    "((Color.RED, (0,)),)": lambda n: defaultdict(list, {Color.RED: [n]}),
}


def real(value):
    return value


def stand_in(value):
    return unpack(pack(value))


def in_sequence(*calls):
    entries = []
    for n, (call, result) in enumerate(calls):
        entries += [(2.0 * n, "call", f"ann.{n}", call), (2.0 * n + 1, "reply", f"ann.{n}", result)]
    return recorded(entries)


@pytest.mark.parametrize("text", MAKERS)
@pytest.mark.parametrize(("written", "read"), [(real, real), (stand_in, stand_in), (real, stand_in), (stand_in, real)])
@pytest.mark.parametrize("reads", [1, 12])
def test_every_checker_compares_keys_and_values_by_value(text, written, read, reads):
    make = MAKERS[text]
    write = ("write", written(make(1)), written(make(1))), None
    good = in_sequence(write, *[(("read", read(make(1))), read(make(1)))] * reads)
    bad = in_sequence(write, *[(("read", read(make(1))), read(make(0)))] * reads)
    for checker in MODELS.values():
        assert (checker(good).status, checker(bad).status) == ("ok", "violated")
    assert f"→ {text})" in linearizable(bad).because


@pytest.mark.parametrize("make", MAKERS.values(), ids=MAKERS)
def test_a_history_survives_json_and_copying(make):
    history = in_sequence((("write", "x", make(0)), None), (("read", "x"), make(0)))
    for again in (from_json(json.loads(json.dumps(to_json(history)))), pickle.loads(pickle.dumps(history))):
        assert again == history == copy.deepcopy(history) and hash(again) == hash(history)


@pytest.mark.parametrize("make", MAKERS.values(), ids=MAKERS)
def test_initial_values_items_and_replicas_are_compared_by_value(make):
    read = in_sequence((("read", "x"), stand_in(make(0))))
    assert linearizable(read, Register(make(0))).ok and MODELS["causal"](read, make(0)).ok
    assert not linearizable(read, Register(make(1))).ok
    assert linearizable(in_sequence((("enqueue", make(0)), None), (("dequeue",), make(0))), Queue()).ok
    assert linearizable(in_sequence((("append", "x", make(0)), None), (("read", "x"), [make(0)])), ListAppend()).ok
    assert converged({"A": {"x": make(0)}, "B": {"x": make(0)}}).ok
    verdict = converged({"A": {"x": make(0)}, "B": {"x": make(1)}})
    assert verdict.status == "violated" and " at 0x" not in verdict.because


def test_an_operation_keeps_the_value_that_it_was_given():
    helper = Helper(0)
    operation = Operation("A", ("read", "x"), helper, 0, 1)
    helper.items["n"].append(1)
    assert operation.result == Helper(0) != helper and operation.result != helper


class Store:
    def initial(self):
        return None

    def key(self, call):
        return call.key

    def step(self, state, call, result):
        match call:
            case Put(_, value) | Pair(_, value):
                return value
            case Get():
                return state if result is ANY or result == state else NOT_ALLOWED
        raise ValueError(call)


@pytest.mark.parametrize("put", [Put, Pair])
@pytest.mark.parametrize("checker", [linearizable, sequential])
def test_a_custom_specification_can_match_on_the_class_of_a_call(put, checker):
    assert checker(in_sequence((put("x", [1]), None), (Get("x"), [1])), Store()).ok
    verdict = checker(in_sequence((put("x", [1]), None), (Get("x"), None)), Store())
    assert verdict.status == "violated" and "ann: Get(key='x') → None" in verdict.because


@pytest.mark.parametrize("spec", [Register(), Counter(), Queue(), ListAppend()])
@pytest.mark.parametrize("call", [Put("x", 1), Pair("x", 1), Get("x"), stand_in(Get("x")), Color.RED])
@pytest.mark.parametrize("length", [1, 12])
def test_a_built_in_specification_explains_that_it_needs_tuples(spec, call, length):
    history = in_sequence(*[(call, None)] * length)
    with pytest.raises(ValueError, match=r"doesn't support the operation [PGC].*or pass your own spec$"):
        linearizable(history, spec)
    assert MODELS["causal"](history).pattern == "NotARegister"


def test_a_value_that_contains_itself_gets_one_line():
    loop: list[Any] = []
    loop.append(loop)
    with pytest.raises(ValueError, match="contains itself"):
        Operation("A", ("write", "x", loop), None, 0, 1)


def test_a_huge_result_is_shortened_in_the_explanation():
    assert len(linearizable(in_sequence((("read", "x"), "x" * 100_000))).because) < 400


def test_deeply_nested_objects_are_compared():
    def nested(items):
        for _ in range(40):
            items = Version(items)
        return items

    assert linearizable(in_sequence((("write", "x", nested([1])), None), (("read", "x"), nested([1])))).ok

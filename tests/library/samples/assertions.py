"""A user's tests, most of which fail on purpose. `test_pytest_plugin.py` runs them."""

import unittest

import pytest

from faultlab.sim import Bounds, Client, Node, always, explore, simulate
from faultlab.sim.history import linearizable


class Replica(Node):
    def on_start(self, ctx):
        self.value = None

    def on_request(self, ctx, request, call):
        if call[0] == "write":
            self.value = call[2]
            ctx.broadcast(("store", self.value))
        ctx.reply(request, self.value if call[0] == "read" else None)

    def on_message(self, ctx, sender, message):
        self.value = message[1]


NODES = {"A": Replica, "B": Replica}
CLIENTS = [Client("ann", [("write", "x", 1)], "A"), Client("bob", [("read", "x")], "B", start_s=0.001)]
AGREE = always("agreement", lambda s: s["A"].value == s["B"].value or "B is behind")


def search(*properties, **options):
    return explore(NODES, properties, clients=CLIENTS, audit=False, **options)


def test_call():
    assert explore(NODES, [AGREE], clients=CLIENTS)


def test_variable():
    result = search(AGREE)
    assert result


def test_ok():
    assert search(AGREE).ok


def test_list():
    results = [search(), search(AGREE)]
    assert all(results)


def test_own_message():
    result = search(AGREE)
    assert result, "my own words"


def test_comparison():
    result = search(AGREE)
    assert result.states == 0


class TestCase(unittest.TestCase):
    def test_unittest(self):
        self.assertTrue(search(AGREE))


@pytest.fixture
def checked():
    assert search(AGREE)


def test_fixture(checked):
    pass


def test_limit():
    assert search(bounds=Bounds(states_max=2))


def test_property_raises():
    assert search(always("small", lambda s: s["A"].value is None or s["A"].value < "2"))


def test_trace():
    trace = simulate(NODES, clients=CLIENTS, properties=[AGREE], seed=7)
    assert not trace.violated


def test_verdict():
    assert linearizable(simulate(NODES, clients=CLIENTS, seed=7).history())


def test_unrelated():
    result = search(AGREE)
    assert not result
    assert len(NODES) == 3


@pytest.mark.xfail
def test_expected_failure():
    assert search(AGREE)

"""A common mistake in a call to the simulator gets one line that says how to fix it."""

import pytest

from faultlab.sim import Node, always, explore, simulate
from faultlab.sim.history import linearizable


class Idle(Node):
    pass


NODES = {"server": Idle, "backup": Idle}
SERVER_IS_UP = always("the server is up", lambda s: s["server"].up)


@pytest.mark.parametrize(
    ("call", "advice"),
    [
        (lambda: explore([Idle]), "nodes must map names to classes"),
        (lambda: simulate([Idle]), "nodes must map names to classes"),
        (lambda: explore(NODES, SERVER_IS_UP), "properties must be a list"),
        (lambda: simulate(NODES, properties=SERVER_IS_UP), "properties must be a list"),
        (lambda: simulate(NODES, [SERVER_IS_UP]), "pass properties as properties="),
        (lambda: simulate(NODES, network="fifo"), "simulate needs a Network"),
        (lambda: explore(NODES, symmetry=["server", "backup"]), "symmetry must be a list of groups"),
        (lambda: explore(NODES, crashes=1, crashable=["sever"]), "unknown node 'sever'; choose from server, backup"),
        (lambda: explore(NODES, crashes=1, crashable="sever"), "unknown node 'sever'"),
        (lambda: explore(NODES, prefix=[("crash", "server")]), "needs a larger budget than crashes=0"),
        (lambda: explore(NODES, crashes=1, prefix=[("crash", "server"), ("crash", "backup")]), "than crashes=1"),
        (lambda: explore(NODES, crashes=1, prefix=[("crash", "sever")]), "possible steps"),
        (lambda: linearizable(simulate(NODES)), "pass trace.history"),
    ],
)
def test_a_mistake_is_explained(call, advice):
    with pytest.raises((TypeError, ValueError), match=advice):
        call()


@pytest.mark.slow
@pytest.mark.parametrize(("crashable", "holds"), [("server", False), (["server"], False), ("backup", True), ([], True)])
def test_only_crashable_nodes_crash_even_if_one_name_is_given_as_a_string(crashable, holds):
    assert bool(explore(NODES, [SERVER_IS_UP], crashes=1, crashable=crashable)) is holds


def test_one_unknown_name_among_crashable_nodes_is_a_warning():
    with pytest.warns(RuntimeWarning, match="unknown node 'sever'") as caught:
        assert explore(NODES, [SERVER_IS_UP], crashes=1, crashable=["backup", "sever"])
    assert caught[0].filename == __file__


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "advice"),
    [
        ({"crashable": ["A"]}, "crashable has no effect without crashes"),
        ({"empty_disks": 1}, "empty_disks has no effect without crashes"),
        ({"symmetry": ("A", "B")}, "symmetry must be a list of groups"),
    ],
)
def test_an_option_that_has_no_effect_is_a_warning(options, advice):
    with pytest.warns(RuntimeWarning, match=advice) as caught:
        assert explore({"A": Idle, "B": Idle}, **options)
    assert caught[0].filename == __file__

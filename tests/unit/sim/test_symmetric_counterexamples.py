"""A counterexample that was found under symmetry describes its own trace, not a mirror image of it."""

import pytest

from faultlab.sim import Node, always, explore


class Writer(Node):
    def on_start(self, ctx):
        ctx.send("store", ("acquire",))

    def on_message(self, ctx, sender, message):
        ctx.send("store", ("write",))


class Store(Node):
    def on_start(self, ctx):
        self.writers = []

    def on_message(self, ctx, sender, message):
        if message == ("acquire",):
            ctx.send(sender, ("granted",))
        else:
            self.writers.append(sender)


NODES = {"store": Store, "A": Writer, "B": Writer, "C": Writer}
SYMMETRY = [("A", "B", "C")]


def writers_on(path):
    return [source for _kind, source, _target, message in path if message == ("write",)]


@pytest.mark.parametrize("writes", [1, 2, 3])
@pytest.mark.parametrize("search", [{}, {"score": lambda s: len(s["store"].writers)}], ids=["breadth-first", "guided"])
def test_the_reason_names_the_nodes_as_the_trace_does(writes, search):
    few = always("few writes", lambda s: len(s["store"].writers) < writes or " ".join(s["store"].writers))
    result = explore(NODES, [few], symmetry=SYMMETRY, audit=False, **search)
    assert result.findings[0].because.split() == writers_on(result.paths["few writes"])
    assert not result.suspicions


def test_a_property_that_singles_out_a_node_never_gets_a_trace_that_satisfies_it():
    results = {}
    for name in SYMMETRY[0]:
        not_first = always("not first", lambda s, name=name: list(s["store"].writers[:1]) != [name])
        results[name] = explore(NODES, [not_first], symmetry=SYMMETRY, audit=False)
    first_writers = {name: writers_on(one.paths["not first"])[0] for name, one in results.items() if one.paths}
    assert first_writers
    assert all(name == writer for name, writer in first_writers.items())

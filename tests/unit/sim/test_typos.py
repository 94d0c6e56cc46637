"""A typo in a handler or a property is reported, and never passes for a proof or a counterexample."""

import subprocess
import sys
import warnings

import pytest

from faultlab import i18n
from faultlab.sim import Client, HandlerWarning, Node, Trace, always, eventually, explore, judge, simulate, sometimes
from faultlab.widgets import result_card, trace_panel, world_panel

KINDS = (always, sometimes, eventually)
FINE = always("fine", lambda s: True)
ANN = [Client("ann", [("read", "x")], "A")]


class Busy(Node):
    """Gets one event of each kind, and deliberately ignores them."""

    def on_start(self, ctx):
        self.count = 0
        ctx.disk["term"] = 1
        ctx.broadcast("hello")
        ctx.set_timer("tick", 0.1)


class Counter(Busy):
    limit = 5

    def on_message(self, ctx, sender, message):
        self.count += 1
        self.later = True
        if self.count > self.limit:
            self.overflow = ctx.disk["overflow"] = True


def search(node, *properties, **options):
    return explore({"A": node, "B": node}, properties, audit=False, **options)


def both(node, p):
    """The property's finding in the model checker and in the simulator."""
    return search(node, p).findings[0], simulate({"A": node, "B": node}, 1, properties=[p]).findings[0]


def with_method(name, handler, base=Busy):
    return type("Typo", (base,), {name: getattr(Node, handler)})


# Handlers


@pytest.mark.parametrize(
    ("handler", "names"),
    [
        (
            "on_message",
            "on_msg onMessage on_recieve on_receive on_mesage handle_message _on_message no_message on_ping",
        ),
        ("on_timer", "on_timeout onTimer on_tick on_timmer on_time"),
        ("on_request", "on_req on_reqest OnRequest on_client_request handle_request"),
        ("on_start", "on_strat onStart on_init on_startup start"),
    ],
)
def test_a_misspelled_handler_is_named_and_nothing_is_proven(handler, names):
    for name in names.split():
        result = search(with_method(name, handler, Node if handler == "on_start" else Busy), FINE, clients=ANN)
        assert result.suspicions == (
            f"Typo.{name} is never called, because it isn't a handler. Did you mean {handler}?",
        )
        assert not result and {f.status for f in result.findings} == {"open"}
        assert ": ok" not in str(result) and "✓" not in result_card(result).text


def test_a_misspelled_override_is_reported():
    assert "Did you mean on_message?" in search(with_method("on_mesage", "on_message", Counter)).suspicions[0]


def test_a_misspelled_handler_that_was_never_needed_is_only_a_warning():
    result = search(with_method("on_reqest", "on_request"), FINE)
    assert result and "Did you mean on_request?" in str(result)


def test_the_simulator_and_its_panel_report_a_misspelled_handler():
    typo = with_method("on_msg", "on_message")
    with pytest.warns(HandlerWarning, match="Did you mean on_message"):
        trace = simulate({"A": lambda: typo(), "B": typo}, 1, properties=[FINE])
    assert not trace and trace.findings[0].status == "open"
    assert "Did you mean on_message?" in world_panel({"A": typo, "B": typo}, 1).view["notice"]


class CallsHelper(Busy):
    def on_message(self, ctx, sender, message):
        self.on_timeout(ctx, "now")

    def on_timeout(self, ctx, timer):
        pass


class Dispatches(Busy):
    def on_message(self, ctx, sender, message):
        getattr(self, f"on_{message}")(ctx, sender, message)

    def on_hello(self, ctx, sender, message):
        pass

    def on_tick(self, ctx, sender, message):
        pass


class HasTable(Busy):
    def on_timeout(self, ctx, timer):
        pass

    table = (on_timeout,)

    def on_message(self, ctx, sender, message):
        self.table[0](self, ctx, message)


class HasAlias(Busy):
    def on_msg(self, ctx, sender, message):
        pass

    on_message = on_msg


class HasUnusedHelper(Busy):
    def on_elected(self, ctx, term):
        pass

    def request(self):
        pass


@pytest.mark.parametrize("node", [Node, Busy, CallsHelper, Dispatches, HasTable, HasAlias, HasUnusedHelper])
def test_ignored_events_and_helpers_are_not_typos(node):
    result = search(node, FINE, clients=ANN)
    assert result and "⚠" not in str(result)
    with warnings.catch_warnings(action="error"):
        assert simulate({"A": node, "B": node}, 1, clients=ANN, properties=[FINE])


# Names in properties


@pytest.mark.parametrize(
    ("predicate", "meant"),
    [
        (lambda s: s["A"].cuont, "count"),
        (lambda s: s["A"]["cuont"], "count"),
        (lambda s: not s["A"].get("cuont"), "count"),
        (lambda s: s["A"].get("cuont") > 0, "count"),
        (lambda s: "cuont" not in s["A"], "count"),
        (lambda s: not getattr(s["A"], "cuont", None), "count"),
        (lambda s: not hasattr(s["A"], "Count"), "count"),
        (lambda s: not s["A"].fields.get("cuont"), "count"),
        (lambda s: "cuont" in s["A"].fields, "count"),
        (lambda s: not any(n.get("overflw") for n in s.up), "overflow"),
        (lambda s: not s["A"].disk.get("trem"), "term"),
        (lambda s: "trem" not in s["A"].disk, "term"),
        (lambda s: s["A"].disk["trem"], "term"),
        (lambda s: not s["A"].get("disk.trem"), "term"),
        (lambda s: s["a"].count, "A"),
        (lambda s: not s.nodes.get("a"), "A"),
        (lambda s: "a" not in s, "A"),
    ],
)
def test_a_misspelled_name_is_an_error_with_a_suggestion_and_a_line(predicate, meant):
    for kind in KINDS:
        for finding in both(Counter, kind("p", predicate)):
            assert finding.status == "error" and not finding
            assert f"did you mean {meant!r}? [test_typos.py:{predicate.__code__.co_firstlineno}: " in finding.because


@pytest.mark.parametrize(
    "predicate", [lambda s: not s["A"].get("limit"), lambda s: not s["A"].disk.get("count"), lambda s: "Z" not in s]
)
def test_an_unknown_name_without_a_near_miss_lists_the_known_ones(predicate):
    for finding in both(Counter, always("p", predicate)):
        assert finding.status == "error" and "(available: " in finding.because


def test_a_field_that_is_rare_late_or_unreached_is_not_a_typo():
    unreached = always("unreached", lambda s: not any(n.get("overflow") or "overflow" in n.disk for n in s.up))
    rare = always("rare", lambda s: not s["B"].get("later"))
    late = [kind(kind.__name__, lambda s: s["A"].later) for kind in (sometimes, eventually)]
    nodes, properties = {"A": Counter, "B": Busy}, [unreached, rare, *late]
    assert explore(nodes, properties, audit=False) and simulate(nodes, 1, properties=properties)


def test_a_computed_disk_key_that_is_never_written_is_not_a_typo():
    class Store(Node):
        def on_request(self, ctx, request, call):
            ctx.disk[call[1]] = 1

    assert search(Store, always("p", lambda s: "y" not in s["A"].disk), clients=ANN)


def test_a_saved_trace_has_no_code_so_only_a_near_miss_is_a_typo():
    trace = Trace.from_json(simulate({"A": Counter, "B": Counter}, 1).to_json())
    properties = [always(name, lambda s, name=name: not s["A"].get(name)) for name in ("cuont", "overflow")]
    assert [f.status for f in judge(trace, properties).findings] == ["error", "ok"]


def test_a_run_without_states_proves_nothing_about_fields():
    with pytest.warns(HandlerWarning, match="pass states=True"):
        assert not simulate(
            {"A": Counter}, 1, states=False, properties=[always("p", lambda s: not s["A"].get("count"))]
        )


# Exceptions


@pytest.mark.parametrize("options", [{}, {"walks": 3}, {"score": lambda s: 0}])
@pytest.mark.parametrize("kind", KINDS)
def test_an_exception_is_an_error_with_its_line_and_a_trace(kind, options):
    def divides(s):
        return 1 / (1 - s["A"].count) and kind is always

    result = search(Counter, kind("p", divides), FINE, **options)
    finding, line = result.findings[0], divides.__code__.co_firstlineno + 1
    assert finding.status == "error" and not result and not result.paths
    assert "ZeroDivisionError" in finding.because and f"test_typos.py:{line}: return 1 / " in finding.because
    trace = result.trace("p")
    assert trace.findings[0].status == "error" and trace.state(len(trace) - 1)["A"]["count"] == 1
    assert trace_panel(trace).spec["player"]["start"] == trace.findings[0].event
    assert result_card(result).text.startswith("⚠ A property has an error") and "violat" not in str(result)
    with i18n.speaking("ru"):
        assert "Не удалось проверить свойство: в предикате" in result_card(result).text


def test_an_error_leaves_the_other_properties_checked():
    result = search(Counter, always("broken", lambda s: 1 / 0), always("zero", lambda s: s["A"].count == 0))
    assert [f.status for f in result.findings[:2]] == ["error", "violated"]


def test_an_error_ends_a_search_that_would_go_on_for_long():
    class Endless(Counter):
        def on_timer(self, ctx, timer):
            self.count += 1
            ctx.set_timer(timer, 1)

    result = search(Endless, always("broken", lambda s: 1 / 0))
    assert result.states < 10_000 and "because of an error in a property" in result.stopped


def test_the_simulator_warns_about_an_exception_because_violated_is_empty():
    with pytest.warns(HandlerWarning, match="error in the property 'p'.*ZeroDivisionError"):
        trace = simulate({"A": Counter}, 1, properties=[always("p", lambda s: 1 / 0)])
    assert not trace and not trace.violated and "ZeroDivisionError" in repr(trace)
    assert Trace.from_json(trace.to_json()) == trace


def test_reading_a_crashed_node_is_an_error_unless_the_property_has_already_held():
    assert "is down" in search(Counter, always("p", lambda s: s["A"].count < 9), crashes=1).findings[0].because
    assert search(Counter, eventually("p", lambda s: s["A"].count == 0), crashes=1)


def test_an_error_in_a_notebook_names_its_cell():
    cell = "from faultlab.sim import *\nprint(explore({'A': Node}, [always('p', lambda s: 1 / 0)], audit=False))"
    script = f"from IPython import InteractiveShell as S; S.instance().run_cell({cell!r}, store_history=False)"
    output = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True).stdout
    assert "[In[1]:2: print(explore(" in output


# Snapshots


@pytest.mark.parametrize(
    "read",
    [
        lambda s: (s["A"]["count"], s["A"]["disk.term"], s["A"].get("disk.term"), s.get("A").get("later", 7)),
        lambda s: ("count" in s["A"], "later" in s["A"], "A" in s, len(s), len(s["A"])),
        lambda s: (list(s), list(s.keys()), sorted(s["A"]), sorted(s["A"].keys()), sorted(s["A"].values())),
        lambda s: ({name: dict(node) for name, node in s.items()}, [sorted(node.items()) for node in s.values()]),
        lambda s: s["A"] == {"count": 0, "disk.term": 1},
    ],
)
def test_a_snapshot_reads_like_the_state_of_a_trace(read):
    expected = read(simulate({"A": Counter}, 1).at(1))
    assert explore({"A": Counter}, [always("same", lambda s: read(s) == expected)], audit=False)


def test_a_field_named_like_a_dict_method_is_still_a_field():
    class Cart(Node):
        def on_start(self, ctx):
            self.items = ["milk"]

    same = always("p", lambda s: [getattr(n, "items", None) for n in s.up] == [["milk"], None])
    assert explore({"A": Cart, "B": Node}, [same], audit=False)


@pytest.mark.parametrize(("name", "status"), [("B", "violated"), ("b", "error")])
def test_asking_whether_a_name_is_up_does_not_make_a_property_vacuous(name, status):
    assert search(Counter, always("p", lambda s: name not in s.up)).findings[0].status == status


def test_a_forgotten_return_and_a_bare_function_are_explained():
    assert "returned None" in search(Counter, always("p", lambda s: None)).findings[0].because
    with pytest.raises(TypeError, match=r"wrap it, as in always"):
        search(Counter, lambda s: True)

"""Only success is true, and a property never reports a proof, counterexample, or witness that it doesn't have."""

import pytest

from faultlab import i18n, said
from faultlab.models import generals, timeouts
from faultlab.sim import Client, Finding, Node, Trace, always, eventually, explore, judge, search, simulate, sometimes
from faultlab.sim.cluster import Cluster
from faultlab.sim.history import Operation, Verdict, causal, linearizable, sequential
from faultlab.sim.properties import Snapshot
from faultlab.widgets.results import result_card
from tests.generals import all_lies

GOOD, BAD, UNKNOWN = (Verdict("model", status, f"it is {status}") for status in ("ok", "violated", "unknown"))
KINDS = (always, sometimes, eventually)
WRITE_AND_READ = [Client("ann", [("write", "x", 1), ("read", "x")], "A")]


class Store(Node):
    def on_start(self, ctx):
        self.value = None

    def on_request(self, ctx, request, call):
        if call[0] == "write":
            self.value = call[2]
        ctx.reply(request, self.value if call[0] == "read" else None)


class Amnesiac(Node):
    def on_request(self, ctx, request, call):
        ctx.reply(request, None)


class Ticks(Node):
    """Counts from 0 to 3 and stops."""

    def on_start(self, ctx):
        self.n = 0
        ctx.set_timer("tick", 1)

    def on_timer(self, ctx, timer):
        self.n += 1
        if self.n < 3:
            ctx.set_timer("tick", 1)


def findings(prop, node=Ticks, clients=()):
    """The property's finding from an exhaustive search and from one finished run."""
    searched = explore({"A": node}, [prop], clients=clients, history=True, audit=False)
    run = judge(simulate({"A": node}, clients=clients), [prop], finished=True)
    return searched.findings[0], run.findings[0]


def statuses(*arguments):
    return {finding.status for finding in findings(*arguments)}


def test_only_an_ok_verdict_or_finding_is_true():
    assert [bool(verdict) for verdict in (GOOD, BAD, UNKNOWN)] == [True, False, False]
    assert [bool(Finding("p", "always", status)) for status in ("ok", "violated", "open")] == [True, False, False]


@pytest.mark.parametrize(
    "read", [lambda v: v, lambda v: v.ok, lambda v: v.status, lambda v: all([v]), lambda v: v or "not linearizable"]
)
def test_a_property_may_return_a_verdict_in_any_form(read):
    prop = always("linearizable", lambda s: read(linearizable(s.history())))
    assert statuses(prop, Amnesiac, WRITE_AND_READ) == {"violated"}
    assert statuses(prop, Store, WRITE_AND_READ) == {"ok"}


def test_a_violated_verdict_gives_its_reason_and_is_no_witness():
    assert {finding.because for finding in findings(always("p", lambda s: BAD))} == {"it is violated"}
    assert "ok" not in statuses(sometimes("p", lambda s: BAD))
    assert statuses(eventually("p", lambda s: BAD)) == {"violated"}


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    "predicate",
    [
        lambda s: UNKNOWN,
        lambda s: not UNKNOWN,
        lambda s: UNKNOWN.ok,
        lambda s: not UNKNOWN.ok,
        lambda s: UNKNOWN.status,
        lambda s: all([GOOD, UNKNOWN]),
        lambda s: UNKNOWN or "a sentence",
        lambda s: not Finding("inner", "always", "open"),
    ],
)
def test_an_unknown_verdict_leaves_a_property_open_and_says_why(kind, predicate):
    for finding in findings(kind("p", predicate)):
        assert finding.status == "open" and "inconclusive" in finding.because
        with i18n.speaking("ru"):
            assert "не дала однозначного результата" in said(finding.because)


@pytest.mark.parametrize(
    ("kind", "elsewhere", "status"),
    [
        (always, True, "open"),
        (always, False, "violated"),
        (sometimes, True, "ok"),
        (sometimes, False, "open"),
        (eventually, True, "ok"),
        (eventually, False, "open"),
    ],
)
@pytest.mark.parametrize("unknown_at", [0, 3])
def test_another_state_may_still_decide_the_property(kind, elsewhere, status, unknown_at):
    assert statuses(kind("p", lambda s: UNKNOWN if s["A"].n == unknown_at else elsewhere)) == {status}


@pytest.mark.parametrize("how", [{"walks": 2}, {"score": lambda s: 0}])
def test_a_counterexample_is_not_shrunk_to_an_unknown_state(how):
    prop = always("p", lambda s: (GOOD, UNKNOWN, GOOD, BAD)[s["A"].n])
    assert len(explore({"A": Ticks}, [prop], audit=False, **how).paths["p"]) == 3


def test_an_unknown_state_is_remembered_when_only_the_end_of_a_run_is_judged_again():
    prop = always("p", lambda s: (GOOD, UNKNOWN, GOOD, BAD)[s["A"].n])
    before = Trace.from_json(simulate({"A": Ticks}, properties=[prop]).to_json())
    shorter = simulate({"A": Ticks}, 2.5)
    assert before.violated == ["p"]
    assert judge(shorter, [prop], since=len(shorter), before=before.findings).findings[0].status == "open"


def test_an_unknown_verdict_that_is_handled_does_not_affect_the_property():
    repeated = [Operation("A", ("write", "x", 1), None, at, at + 1) for at in (0, 2)]
    assert statuses(always("p", lambda s: causal(repeated).status == "unknown")) == {"ok"}
    # The shortcut through `linearizable` runs out of steps here, but the full search doesn't.
    stale = [Operation(f"w{n}", ("write", "x", n), None, 0, 1) for n in range(8)]
    stale.append(Operation("r", ("read", "x"), None, 2, 3))
    assert linearizable(stale, steps_max=100).status == "unknown"
    assert statuses(always("p", lambda s: sequential(stale, steps_max=200))) == {"ok"}


@pytest.mark.parametrize(
    "predicate",
    [
        lambda s: (node.n < 0 for node in s.up),
        lambda s: map(bool, s.up),
        lambda s: [node.n < 0 for node in s.up],
        lambda s: {node.name: node.n < 0 for node in s.up},
        lambda s: (False, "why"),
        lambda s: [GOOD, BAD],
        lambda s: [UNKNOWN],
        lambda s: s.history,
        lambda s: linearizable,
        lambda s: s,
        lambda s: always("inner", lambda s: False),
    ],
)
def test_a_value_that_is_true_by_accident_is_reported(predicate):
    for kind, status in zip(KINDS, ("violated", "open", "open"), strict=True):
        for finding in findings(kind("p", predicate)):
            assert finding.status == status and finding.because.startswith("the predicate returned")
            with i18n.speaking("ru"):
                assert said(finding.because).startswith("предикат вернул")


@pytest.mark.parametrize("answer", [["A"], [0], [("ann.1", False)], {"A": None}, [True, True], [GOOD], (True, "")])
def test_a_collection_of_data_or_of_successes_holds(answer):
    assert sometimes("p", lambda s: answer).look(Snapshot({})) == (True, "")


def test_a_search_is_true_only_if_it_proved_everything():
    fine, reached = always("fine", lambda s: True), sometimes("reached", lambda s: s["A"].n == 1)
    assert explore({"A": Ticks}, [fine, reached], audit=False)
    assert not explore({"A": Ticks}, [always("small", lambda s: s["A"].n < 2)], audit=False)
    assert not explore({"A": Ticks}, [always("unknown", lambda s: UNKNOWN)], audit=False)
    assert not explore({"A": Ticks}, [fine], depth_max=1, audit=False)
    assert not explore({"A": Ticks}, [fine], walks=3, audit=False)
    assert not search.breadth_first(Cluster({"A": Ticks}), bounds=search.Bounds(depth_max=1)).ok
    assert search.breadth_first(Cluster({"A": Ticks}), [reached])


def test_a_search_of_suspicious_nodes_is_no_proof():
    class Shared(Node):
        seen = []  # noqa: RUF012 - the mistake under test

        def on_start(self, ctx):
            self.seen.append(ctx.name)

    result = explore({"A": Shared})
    assert result.exhausted and result.suspicions
    assert not result and not result.ok


def test_a_trace_is_true_only_if_its_properties_are_ok():
    assert simulate({"A": Ticks})
    assert simulate({"A": Ticks}, properties=[always("p", lambda s: True)])
    for kind in KINDS:
        assert not simulate({"A": Ticks}, properties=[kind("p", lambda s: False)])


def test_a_witness_cannot_pass_for_an_invariant_of_the_same_name():
    twins = [sometimes("p", lambda s: True), always("p", lambda s: False)]
    with pytest.raises(ValueError, match="two properties are named 'p'"):
        explore({"A": Ticks}, twins)
    with pytest.raises(ValueError, match="two properties are named 'p'"):
        simulate({"A": Ticks}, properties=twins)


@pytest.mark.parametrize("kind", [always, sometimes, eventually])
@pytest.mark.parametrize("node", [Amnesiac, Node], ids=["responds", "never responds"])
def test_forgetting_history_is_an_error_that_says_so(kind, node):
    with pytest.raises(ValueError, match=r"^client requests weren't recorded; call explore with history=True$"):
        explore({"A": node}, [kind("causal", lambda s: causal(s.history()))], clients=WRITE_AND_READ, audit=False)


def test_a_predicate_that_hides_the_missing_history_proves_nothing():
    def careless(s):
        try:
            return causal(s.history())
        except ValueError:
            return True

    finding = explore({"A": Amnesiac}, [always("causal", careless)], clients=WRITE_AND_READ, audit=False).findings[0]
    assert finding.status == "open" and "with history=True" in finding.because


def test_an_outcome_of_the_generals_is_true_only_on_success():
    failure = all_lies(3, 1).failure
    assert generals.oral(4, 1) and failure is not None and not failure


def test_a_pair_of_timeouts_is_true_only_if_it_fits():
    assert all(timeouts.analyse(timeouts.MENDED)) and not all(timeouts.analyse(timeouts.LISTED))


@pytest.mark.slow
def test_a_result_card_is_true_only_on_success_and_shows_the_line_that_raised():
    class Typo(Node):
        def on_start(self, ctx):
            self.count = self.cuont + 1

    card = result_card(explore({"A": Typo}, []))
    assert not card and "self.cuont + 1" in card.text
    assert result_card(explore({"A": Store}, []))
    assert "inconclusive" in result_card(explore({"A": Store}, [eventually("p", lambda s: UNKNOWN)])).text

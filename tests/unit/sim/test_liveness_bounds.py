"""`restarts="eventually"` and `in_flight_max` prove liveness under faults, and a bound alone never violates it."""

from collections import Counter
from random import Random

import pytest

from faultlab import i18n, said
from faultlab.sim import Bounds, Node, Trace, always, eventually, explore, sometimes
from faultlab.sim.failure_report import reports
from faultlab.sim.property_errors import checking
from faultlab.widgets import result_card
from tests.sampling import examples
from tests.unit.sim import liveness_oracle as oracle

DONE = eventually("done", lambda s: any("done" in node.disk for node in s.values()))
PROOF = {"crashes": 1, "losses": 1, "restarts": "eventually", "in_flight_max": 2}


class Retries(Node):
    """A repeats its request until B confirms it."""

    def on_start(self, ctx):
        if ctx.name == "A":
            self.on_timer(ctx, "retry")

    def on_timer(self, ctx, timer):
        ctx.send("B", "request")
        ctx.set_timer("retry", 1)

    def on_message(self, ctx, sender, message):
        if message == "request":
            ctx.send(sender, "confirmed")
        else:
            ctx.disk["done"] = True
            ctx.cancel_timer("retry")


class Quiet(Node):
    """A sends one message, and only its timer can finish the job."""

    def on_start(self, ctx):
        if ctx.name == "A":
            ctx.send("B", "ping")
            ctx.set_timer("finish", 1)

    def on_message(self, ctx, sender, message):
        pass

    def on_timer(self, ctx, timer):
        ctx.disk["done"] = True


class Chatty(Quiet):
    def on_message(self, ctx, sender, message):
        ctx.send(sender, message)


def search(node, wanted=DONE, **options):
    return explore({"A": node, "B": node}, [wanted], audit=False, **options)


def test_a_proof_states_its_bounds_in_every_form():
    bounds = 'losses=1, crashes=1, restarts="eventually", in_flight_max=2.'
    result = search(Retries, **PROOF)
    assert result and f"Budget: {bounds}" in str(result)
    with i18n.speaking("ru"):
        assert f"Бюджет: {bounds}" in result_card(result).text
    assert "in_flight_max=2" in result_card(result).html
    assert bounds in reports([search(Retries, eventually("never", lambda s: False), **PROOF)])[0]


def test_after_a_prefix_the_verdict_states_what_is_left_of_the_budget():
    result = search(Retries, losses=1, timers=3, prefix=[("lose", "A", "B"), ("timer", "A")])
    assert result.summary.endswith("Remaining budget: timers=2.")


HELD = {
    "a dead node's queue": (Quiet, {"crashes": 1, "crashable": ["B"], "restarts": False}, "in_flight_max", 1),
    "a loop of messages": (Chatty, {}, "in_flight_max", 1),
    "too few retries": (Retries, {"losses": 2}, "timers", 1),
}


@pytest.mark.parametrize(("node", "faults", "bound", "value"), HELD.values(), ids=HELD)
def test_a_bound_that_stops_progress_leaves_the_property_open_until_it_is_raised(node, faults, bound, value):
    result = search(node, **faults, **{bound: value})
    finding = result.findings[0]
    assert not result and finding.status == "open" and f"raise {bound}" in finding.because
    trace = Trace.from_json(result.trace().to_json())
    assert not trace and not trace.violated and trace.findings[0].because == finding.because
    (report,) = reports([result])
    assert report.startswith("'done' is undecided") and "the timer is held back" in report
    with i18n.speaking("ru"):
        card = result_card(result)
        assert card.status == "open" and f"увеличьте {bound}" in card.text and "trace('done')" in card.text
    assert search(node, **faults, **{bound: value + 1})


def test_a_timer_that_is_held_back_around_only_part_of_a_loop_leaves_the_property_open():
    class Juggles(Quiet):
        """Two balls can stay in the air forever. The timer can fire only if they merge, and then they split again."""

        def on_start(self, ctx):
            self.last = ""
            ctx.send("A", "both")
            ctx.set_timer("finish", 1)

        def on_message(self, ctx, sender, message):
            if message == "both":
                self.last = ""
                ctx.send("A", "red")
                ctx.send("A", "blue")
            elif self.last == "caught":
                ctx.send("A", "both")
            elif message == self.last:
                self.last = "caught"
            else:
                self.last = message
                ctx.send("A", message)

    assert explore({"A": Juggles}, [DONE], in_flight_max=2, audit=False).findings[0].status == "open"
    assert explore({"A": Juggles}, [DONE], in_flight_max=3, audit=False)


def test_a_bound_that_hides_a_witness_leaves_a_sometimes_open():
    wanted = sometimes("done", DONE.predicate)
    finding = search(Chatty, wanted, in_flight_max=1).findings[0]
    assert finding.status == "open" and "raise in_flight_max" in finding.because
    assert search(Quiet, sometimes("never", lambda s: False), timers=1).findings[0].status == "violated"


def test_in_a_check_the_timers_budget_is_a_deadline():
    with checking():
        assert search(Retries, losses=2, timers=1).findings[0].status == "violated"
        assert search(Chatty, in_flight_max=1).findings[0].status == "open"


def test_each_dead_end_leads_to_the_option_that_gets_past_it():
    down = search(Retries, crashes=1, in_flight_max=2)
    assert down.findings[0].status == "violated"
    piled_up = search(Retries, losses=1, bounds=Bounds(states_max=100))
    for result, option in (down, 'restarts="eventually"'), (piled_up, "in_flight_max=2"):
        assert option in str(result) and option in reports([result])[0] and option in result_card(result).text
        with i18n.speaking("ru"):
            assert f"передайте {option}" in result_card(result).text
    assert "pass restarts" not in str(search(Retries, crashes=1, restarts=False, in_flight_max=2))


@pytest.mark.parametrize(
    ("limit", "option"), [({"depth_max": 1}, "depth_max"), ({"bounds": Bounds(states_max=2)}, "Bounds.states_max")]
)
def test_a_limit_on_the_search_names_its_option(limit, option):
    result = search(Retries, **PROOF, **limit)
    assert result.findings[0].status == "open" and f"raise {option}." in result.summary


def test_a_prefix_cannot_fire_a_timer_that_the_bound_holds_back():
    with pytest.raises(ValueError, match="a larger budget than in_flight_max=1"):
        search(Retries, in_flight_max=1, prefix=[("timer", "A")])


def test_restarts_that_must_happen_change_no_invariant():
    up = always("A is up", lambda s: s["A"].up)
    results = [search(Quiet, up, crashes=1, restarts=restarts, stop_early=False) for restarts in (True, "eventually")]
    assert len({(result.states, len(result.paths["A is up"])) for result in results}) == 1


COUNTS = ("losses", "duplicates", "crashes", "timers", "empty_disks", "walks", "steps_max", "depth_max")
BAD_OPTIONS = [
    *({"restarts": value} for value in ("always", "", None, 1)),
    *({"in_flight_max": value} for value in (0, -1, 1.5, True, "2")),
    {"in_flight_max": 2, "network": "lasting"},
    *({"losses": value} for value in (0.1, 1.0, 1.5, "1", None)),
    *({name: value} for name in COUNTS for value in (-1, 0.5)),
]


@pytest.mark.parametrize("options", BAD_OPTIONS, ids=str)
def test_a_bad_value_gets_one_line_in_either_language(options):
    name = next(iter(options))
    with pytest.raises(ValueError, match=rf"^{name} (must be|needs) [^\n]+$"):
        search(Retries, **options)
    with i18n.speaking("ru"), pytest.raises(ValueError, match=name) as raised:
        search(Retries, **options)
    assert any("а" <= letter <= "я" for letter in said(str(raised.value)))


@pytest.mark.parametrize("name", ["states_max", "seconds_max", "memory_mib_max"])
def test_a_limit_is_any_number_that_is_not_negative(name):
    for value in (-1, float("nan"), "5", None):
        with pytest.raises(ValueError, match=f"^{name} must be a number, 0 or more; got {value!r}$"):
            Bounds(**{name: value})
    for value in (1e6, float("inf")):
        assert search(Quiet, bounds=Bounds(**{name: value}))


def test_a_result_prints_in_the_current_language_but_its_data_and_reports_do_not_change():
    def stored(result):
        return repr(result), result.findings, result.summary, reports([result]), result.trace().to_json()

    english = search(Retries, crashes=1, in_flight_max=2)
    expected = stored(english)
    assert str(english) == repr(english)
    with i18n.speaking("ru"):
        result = search(Retries, crashes=1, in_flight_max=2)
        assert str(result).startswith(said(result.summary)) and "Explored" not in str(result)
        assert "eventually done: violated" in str(result) and 'передайте restarts="eventually"' in str(result)
        assert stored(result) == expected


TWO_DONE = eventually("both", lambda s: (n := sum("done" in node.disk for node in s.values())) == 2 or f"only {n}")


@pytest.mark.parametrize(
    ("node", "options", "because"),
    [
        (Quiet, {}, "only 1"),
        (Quiet, {"walks": 1}, "only 1"),
        (Chatty, {"crashes": 1, "crashable": ["B"]}, "only 1; in this run, B crashes and never restarts"),
        (Chatty, {}, "only 1; this is a livelock"),
    ],
)
def test_a_violated_eventually_gives_the_reason_from_the_end_of_its_path(node, options, because):
    result = search(node, TWO_DONE, **options)
    assert result.findings[0].because.startswith(because)
    assert result.trace().findings[0].because.startswith(because.partition(";")[0])


@pytest.mark.parametrize("read", [dict.__contains__, dict.get, dict.__getitem__])
def test_false_none_and_a_key_that_is_not_there_yet_are_not_reasons(read):
    done = eventually("done", lambda s: read(dict(s["A"].disk), "done"))
    with checking():  # where a predicate that raises just doesn't hold
        result = search(Quiet, done, crashes=1, restarts=False)
        assert result.findings[0].because == "the run ended without ever satisfying the property"
        assert result.trace().findings[0].because == ""


def random_case(seed):
    rng = Random(seed)
    crashes = rng.randrange(2)
    timers, in_flight_max = rng.choice([(None, 1), (None, 2), (None, 2), (None, 3), (1, None), (2, None), (2, 2)])
    budget = {"crashes": crashes, "empty_disks": crashes * rng.randrange(2), "timers": timers}
    budget |= {"losses": rng.randrange(2), "duplicates": 0 if crashes else rng.randrange(2)}
    rules = {"network": rng.choice(("unordered", "fifo")), "in_flight_max": in_flight_max}
    rules["restarts"] = rng.choice(("eventually", "eventually", True, False))
    table = oracle.random_table(rng)
    return oracle.node_class(table), budget | rules, oracle.Oracle(table, **rules).verdict(oracle.State(**budget))


@pytest.mark.slow
def test_every_way_of_searching_agrees_with_a_brute_force_oracle():
    done = eventually("done", lambda s: any(node.get("mode") == oracle.DONE for node in s.up))
    verdicts = Counter()
    for seed in range(examples(150)):
        try:
            node, options, expected = random_case(seed)
        except oracle.TooLarge:
            continue
        verdicts[expected] += 1
        for way in (
            {},
            {"symmetry": [("A", "B")]},
            {"score": lambda s: len(s.in_flight)},
            {"walks": 3, "steps_max": 20},
        ):
            result = search(node, done, **options, **way)
            status = result.findings[0].status
            assert status == expected or ("walks" in way and status == "open"), (seed, way)
            assert not result.suspicions and bool(result) == (status == "ok")
            if status == "violated":
                run = result.paths["done"] + result.loops.get("done", [])
                assert result.trace().violated == ["done"]
                assert search(node, done, **options, prefix=run).findings[0].status == "violated", (seed, way)
    assert min(verdicts[status] for status in ("ok", "open", "violated")) >= 10

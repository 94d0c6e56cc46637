"""Chapter 3.2's claims match what its cells, its panels, and the libraries it recommends actually do."""

import itertools
import random
import re
import socket
import types
from dataclasses import replace
from math import inf
from statistics import mean

import networkx as nx
import psycopg
import pytest
import urllib3
from urllib3.exceptions import MaxRetryError, ProtocolError, ResponseError

from faultlab.errors import BulkheadFullError, CircuitOpenError, HTTPError
from faultlab.live import HTTPServer
from faultlab.live._ports import hold_port
from faultlab.live.postgres.lab import PostgresLab
from faultlab.models import stack
from faultlab.models.backoff import PUBLISHED, average
from faultlab.models.breaker import CircuitBreaker, NaiveBreaker, state_graph
from faultlab.models.breaker_trials import count_admitted, print_states, states
from faultlab.models.bulkhead import Machine, office_day, simulate, three_pools
from faultlab.models.retry import FullJitter, RetryBudget, RetryPolicy
from faultlab.models.stack import Case, Patterns, ServiceModel, Workload, orders, overload
from faultlab.models.timeouts import false_timeout_share, timeout_for
from faultlab.sim import VirtualClock
from faultlab.widgets import backoff_panel, breaker_panel, bulkhead_panel, timeouts_panel
from tests.notebooks.cells import _cells, defined, prose

CHAPTER = "3.2-resilience"


def success(layers, service, rate_per_s, seed=1):
    return Case(layers, service=service, workload=Workload(rate_per_s, clients=1)).run(seed=seed).good_share(10)


def test_a_breaker_helps_an_overloaded_service_and_hurts_one_with_a_dead_server(capsys):
    compare = defined(CHAPTER)["compare_success"]
    compare(ServiceModel(), 24)
    compare(ServiceModel(failure_share=0.5), 8)
    assert re.findall(r"\d+%", capsys.readouterr().out) == ["0%", "35%", "47%", "5%"]
    assert "35% succeed" in prose(CHAPTER) and "from 47% to 5%" in prose(CHAPTER)
    config = Patterns().breaker
    assert (config.failure_threshold, config.window_s, config.recovery_time_s) == (5, 10, 5)


@pytest.mark.parametrize("seed", range(2, 6))
def test_neither_result_depends_on_the_seed(seed):
    def gain(service, rate_per_s):
        guarded, bare = (success(one, service, rate_per_s, seed) for one in (("breaker", "timeout"), ("timeout",)))
        return guarded - bare

    assert gain(ServiceModel(), 24) > 0.15 and gain(ServiceModel(failure_share=0.5), 8) < -0.3


def test_ten_slots_handle_the_overload_better_without_a_breaker():
    assert Patterns().slots == 10
    alone, both = (success((*outer, "bulkhead", "timeout"), ServiceModel(), 24) for outer in ((), ("breaker",)))
    assert f"{alone:.0%} of requests succeed" in prose(CHAPTER) and both < alone


def test_a_rate_threshold_tolerates_one_dead_server_in_three_but_not_one_in_two(store):
    def served(dead_share):
        service, workload = ServiceModel(failure_share=dead_share), Workload(8, duration_s=120, clients=1)
        case = Case(("breaker", "timeout"), Patterns(breaker=store.payments.breaker), service, workload)
        return mean(case.run(seed=seed).good_share(10) for seed in range(1, 4))

    assert served(1 / 3) > 0.6 and served(1 / 2) < 0.2


def test_only_a_limit_on_waiting_suits_both_speeds():
    names = defined(CHAPTER, "rules")
    rows = [[round(names["goodput"](by, **rule), 1) for by in (1, 3)] for rule in names["rules"].values()]
    assert rows == [[13.8, 0.6], [12.9, 4.7], [13.9, 1.3], [13.6, 5.0]]
    assert f"{3 * ServiceModel().service_s:.1f} s on average" in prose(CHAPTER)


def test_the_breaker_serves_the_fewest_over_ten_minutes():
    retry = Patterns(timeout_s=1, retry=RetryPolicy(4, FullJitter(0.5, 8), idempotent=True))

    def served(layers, patterns):
        case = Case(layers, patterns, ServiceModel(slow=((15, 25, 5),)), Workload(14, duration_s=600, clients=1))
        return mean(case.run(seed=seed).good_share(0, 590) for seed in range(1, 4))

    breaker = served(("retry", "breaker", "timeout"), retry)
    assert breaker < served(("retry", "timeout"), replace(retry, budget_ratio=0.1))
    assert breaker < served(("retry", "bulkhead", "timeout"), retry)
    assert breaker < served(("timeout",), retry)


def lasting_goodput(queue):
    """Goodput of the full model, retries included, when the service stays at a third of its speed."""
    service = ServiceModel(queue=queue, slow=((15, 120, 3),))
    case = replace(overload()["retry"], service=service, workload=Workload(14, duration_s=120))
    return case.run(seed=1).total("good", from_s=30) / 90


def test_a_lasting_slowdown_defeats_a_queue_of_10_with_retries_too():
    assert lasting_goodput(10) < 1


def test_a_breaker_wastes_what_load_shedding_gains():
    shedding = ServiceModel(queue=2, slow=((0, 60, 3),))
    assert success(("breaker", "timeout"), shedding, 14) < success(("timeout",), shedding, 14) / 2


def test_retries_get_around_a_dead_server_unless_a_budget_limits_them(table):
    half_dead = ServiceModel(failure_share=0.5), Workload(8, clients=1)
    free, budgeted = (table.percent(table.policies[one], *half_dead) for one in ("retries", "retries + budget"))
    assert free > 85 and budgeted < 60


def test_a_limit_on_waiting_keeps_goodput_up_even_with_a_long_queue(monkeypatch):
    send = stack._Service.send

    def send_with_limit(service, done, attempt):
        def expire(call):
            if call in service.queue:
                service.queue.remove(call)
                service._answer(call, HTTPError(503))

        abandon = send(service, done, attempt)
        service._loop.after(0.3, expire, abandon.__self__)
        return abandon

    monkeypatch.setattr(stack._Service, "send", send_with_limit)
    assert lasting_goodput(60) > 4 and "queued for more than 0.3 s" in prose(CHAPTER)
    assert overload()["retry"].run(seed=1).good_share(30, 60) > 0.95


def test_the_bulkhead_rejects_over_a_fifth_of_the_payments_to_a_slow_provider():
    normal, slow, slower = map(defined(CHAPTER)["payment_success"], (0.05, 0.1, 0.15))
    assert normal > 0.995 and 0.9 < slow < 0.98 and 0.75 < slower < 0.8


def test_the_storm_ends_by_itself_below_a_quarter_of_the_capacity():
    storm = overload()["retry"]
    assert storm.service.capacity_per_s / storm.patterns.retry.attempts_max == 5
    assert replace(storm, workload=Workload(4.5, duration_s=120)).run(seed=1).good_share(90) > 0.95


def test_the_storm_usually_starts_by_itself_within_ten_minutes():
    case = replace(overload()["retry"], service=ServiceModel(), workload=Workload(14, duration_s=600))
    assert sum(case.run(seed=seed).good_share(570) == 0 for seed in range(1, 6)) >= 3


@pytest.mark.parametrize("calls", ["F." * 20, "FFFF." * 8])
def test_occasional_successes_keep_only_a_consecutive_count_from_tripping(calls):
    assert set(states(NaiveBreaker, calls)) == {"C"} and "O" in states(CircuitBreaker, calls)


def test_only_a_policy_that_assumes_idempotence_duplicates_the_receipt():
    delivered = defined(CHAPTER)["receipts_delivered"]
    assert (delivered(idempotent=True), delivered(idempotent=False)) == (5, 1)


def test_the_tour_quotes_its_panel():
    view = breaker_panel().view
    assert "only 5 of the 20" in view["answers"]["reach"]["because"] and "including 14 " in view["summary"]
    assert "Only 5 of the 20" in prose("start-here") and "14 calls" in prose("start-here")


def test_the_answers_404_open_only_the_naive_breaker():
    assert "O" in states(NaiveBreaker, "..44444.....")
    assert set(states(CircuitBreaker, "..44444.....")) == {"C"}


def test_a_letter_that_stands_for_no_call_is_refused():
    with pytest.raises(ValueError, match="unknown call 'x'"):
        print_states("F.x", NaiveBreaker)


@pytest.mark.parametrize(("breaker", "reached"), [(NaiveBreaker, 50), (CircuitBreaker, 1)])
def test_the_naive_breaker_lets_the_crowd_through_and_the_other_one_a_probe(breaker, reached):
    assert count_admitted(breaker, 50) == reached
    assert count_admitted(breaker, 50, after_s=10) == 0  # too early for anybody


def test_a_large_crowd_of_rejected_callers_does_not_overflow_the_stack():
    assert count_admitted(CircuitBreaker, 5_000) == 1


def test_of_the_published_strategies_full_jitter_needs_the_fewest_calls():
    means = {name: average(delays, clients=100, runs=10) for name, delays in PUBLISHED.items()}
    assert min(means, key=lambda name: means[name].calls) == "full"
    assert round(means["exponential"].calls, -2) == 1800 and means["exponential"].finish_s > 60
    assert (round(means["full"].calls, -2), round(means["full"].finish_s)) == (800, 5)
    assert round(means["none"].calls / means["full"].calls) == 3


def test_shared_connections_cost_the_api_half_of_its_requests():
    result = simulate(three_pools(), replace(office_day(), machine=Machine(connections=20)), seed=1)
    assert result.classes["api"].share("served") == pytest.approx(0.5, abs=0.02)


def test_twice_the_median_cuts_off_a_tenth_of_the_providers_healthy_calls():
    names = defined(CHAPTER, "samples_s", "timeout_s")
    samples_s = names["samples_s"]
    assert [round(timeout_for(samples_s, rate), 2) for rate in (0.5, 0.1)] == [0.05, names["timeout_s"]]
    assert 0.095 < false_timeout_share(samples_s, names["timeout_s"]) < 0.1
    assert round(timeout_for(samples_s, 0.001), 1) == 0.8 and "0.8 s at p99.9" in prose(CHAPTER)
    assert f"pulls up to {mean(samples_s) * 1000:.0f} ms" in prose(CHAPTER)


@pytest.fixture(scope="module")
def table():
    def percent(policy, service, workload, from_s=30):
        case = Case(*policy, service, workload)
        return round(20 * sum(case.run(seed=seed).good_share(from_s) for seed in range(1, 6)))

    return types.SimpleNamespace(**defined(CHAPTER, "retrying", "policies", "slowdown"), percent=percent)


def test_limits_in_the_client_end_the_storm_quickly_for_one_client_but_not_for_100(table):
    assert table.slowdown == overload()["retry"].service
    workloads = [Workload(14, duration_s=90, clients=clients) for clients in (1, 100)]
    rows = [[table.recovery_s(policy, load) for load in workloads] for policy in table.policies.values()]
    assert rows == [[6, 6], [inf, inf], [9, 44], [4, inf], [3, 21]]
    assert "the backlog takes 6 s to drain" in prose(CHAPTER)


def test_the_breaker_rejects_requests_on_a_healthy_day(table):
    healthy = ServiceModel(), Workload(14, duration_s=400, clients=1)
    breaker, budget = (table.percent(table.policies[f"retries + {one}"], *healthy, 5) for one in ("breaker", "budget"))
    assert breaker < 95 < budget


def test_the_storm_returns_once_the_budgets_of_100_clients_have_refilled(table):
    case = Case(*table.policies["retries + budget"], table.slowdown, Workload(14, duration_s=600, clients=100))
    runs = (case.run(seed=seed) for seed in range(1, 6))
    assert any(run.good_share(s, s + 10) < 0.5 for run in runs for s in range(150, 590, 10))


def test_a_longer_timeout_ends_the_storm_until_the_server_gets_slower():
    storm = overload()["retry"]
    patient = replace(storm, patterns=replace(storm.patterns, timeout_s=4), workload=Workload(14, duration_s=120))
    assert patient.run(seed=1).good_share(90) > 0.95
    slower = replace(patient, service=replace(storm.service, slow=((15, 120, 3),)))
    assert slower.run(seed=1).good_share(90) < 0.05


def test_bursts_need_40_slots_where_littles_law_gives_30():
    def admitted(slots):
        provider, workload = ServiceModel(workers=1000, service_s=0.15), Workload(200, duration_s=20, clients=1)
        return Case(("bulkhead",), Patterns(slots=slots), provider, workload).run(seed=1).good_share(from_s=2)

    assert admitted(30) < 0.9 and admitted(40) > 0.98


def test_a_budget_ends_the_storm_only_with_headroom_and_after_the_saved_tokens_run_out(table):
    budget = table.policies["retries + budget"], table.slowdown
    assert table.percent(*budget, Workload(19, duration_s=180, clients=1), 120) < 10
    assert table.percent(*budget, Workload(14, duration_s=240, clients=100), 180) > 90
    assert RetryBudget(0.1).tokens == 10


def test_a_bulkhead_ends_the_storm_only_if_the_service_outpaces_its_slots(table):
    layers, patterns = table.policies["retries + bulkhead"]
    workload = Workload(14, clients=1)
    assert table.percent((layers, replace(patterns, slots=25)), table.slowdown, workload) == 0
    assert table.percent((layers, patterns), ServiceModel(slow=((15, 60, 3),)), workload) < 5


def test_a_breaker_inside_the_retries_opens_sooner():
    runs = {name: case.run(seed=1) for name, case in orders().items()}
    assert runs["down, retry outside"].sent_until_open < runs["down, breaker outside"].sent_until_open / 4


@pytest.fixture(scope="module")
def store():
    return types.SimpleNamespace(**defined(CHAPTER, "layers", "payments", "original", "protected"))


def test_the_bulkhead_protects_the_store_until_the_breaker_opens_and_payments_resume_afterward(store):
    designs = store.original, store.protected, (store.layers, store.payments)
    original, bulkhead, full = (store.friday(*design) for design in designs)
    assert [set(store.threads_held(run)[21:38]) for run in (original, bulkhead, full)] == [{50}, {25}, {25}]
    assert max(store.threads_held(store.friday(store.layers, store.payments, bin_s=0.02))) < 35
    assert full.total("failed", 0, 10) == 0 and round(full.opened_at_s - 10) == 9
    assert max(store.threads_held(full)[40:80]) == 1
    assert bulkhead.total("sent", 10, 40) == 25 * 30 and full.total("sent", 20, 40) == 3
    assert bulkhead.good_share(41) > 0.99
    assert full.counted < 250 < full.total("full")
    assert round(full.changes[-1][0] - 40) == 2 and full.good_share(43) > 0.99


def test_a_rejected_retry_often_hides_an_attempt_that_timed_out(store, monkeypatch):
    payments, with_retry = [], stack._with_retry

    def recording(loop, retry, inner):
        def send(done, attempt):
            results = []
            payments.append(results)

            def record(answer, number):
                return inner(lambda error: (results.append(type(error)), answer(error)), number)

            return with_retry(loop, retry, record)(done, attempt)

        return send

    monkeypatch.setattr(stack, "_with_retry", recording)
    store.friday(store.layers, store.payments)
    last = [results[-1] for results in payments if TimeoutError in results]
    rejected = last.count(BulkheadFullError) + last.count(CircuitOpenError)
    assert rejected > len(last) / 3


def test_the_storm_keeps_the_server_busy_with_no_goodput_until_it_sheds_load():
    storm = overload()["retry"]
    assert (storm.service.queue, storm.service.capacity_per_s, storm.patterns.timeout_s) == (60, 20, 1)
    run = storm.run(seed=1)
    assert run.total("wasted", 30, 60) / 30 == pytest.approx(20, abs=1)
    assert round(run.load_factor(30, 60)) * storm.workload.rate_per_s == 56
    assert replace(storm, service=replace(storm.service, queue=10)).run(seed=1).good_share(30, 60) > 0.95


def test_the_panels_show_the_results_that_the_text_quotes():
    breaker = breaker_panel(outage_start_s=10, outage_s=38, recovery_s=3, other="numbers", recovery_b_s=30).view
    assert breaker["answers"]["serves"]["answer"] == "A" and " 28 " in breaker["summary"]
    assert re.search("A finished in 6.9 s.*B in 4.9 s", backoff_panel().view["answers"]["sooner"]["because"])
    assert " 10 s " in bulkhead_panel().view["answers"]["main"]["because"]
    assert " 0 of " in bulkhead_panel().view["summary"]
    assert " 7 s" in timeouts_panel(attempts=3, socket_s=15, database_s=10).view["answers"]["main"]["because"]


# The state machine


def test_the_graph_has_exactly_the_transitions_that_the_reference_breaker_makes():
    clock, rng, seen = VirtualClock(), random.Random(1), set()
    breaker = CircuitBreaker(clock, listeners=[lambda old, new, _at_s: seen.add((old, new))])
    in_flight = []
    for _ in range(2000):
        clock.advance(rng.choice([0, 0, 0, 1, 1, 31]))
        if in_flight and rng.random() < 0.6:
            in_flight.pop(rng.randrange(len(in_flight))).record(rng.choice([None, HTTPError(503), TimeoutError()]))
            continue
        try:
            in_flight.append(breaker.acquire())
        except CircuitOpenError:
            continue
    assert seen == set(state_graph().edges)


def test_the_only_path_from_open_to_closed_is_a_successful_probe():
    graph = state_graph()
    assert list(nx.all_simple_paths(graph, "OPEN", "CLOSED")) == [["OPEN", "HALF_OPEN", "CLOSED"]]
    assert graph.edges["HALF_OPEN", "CLOSED"]["event"] == "probe succeeded"


def test_the_naive_breaker_stays_half_open_after_a_failed_probe_and_closes_on_a_late_success():
    assert states(NaiveBreaker, "FFFFF" + "F" * 31)[-1] == "H"
    breaker = NaiveBreaker(VirtualClock())

    def slow_success():
        for _ in range(5):
            with pytest.raises(ZeroDivisionError):
                breaker.call(lambda: 1 / 0)
        assert breaker.state == "OPEN"

    breaker.call(slow_success)
    assert breaker.state == "CLOSED"


# On Monday


@pytest.fixture(scope="module")
def snippet():
    return next(cell.source for cell in _cells(CHAPTER, "en") if "urllib3.PoolManager(" in cell.source)


@pytest.fixture(scope="module")
def configured():
    return defined(CHAPTER, "http")["http"]


@pytest.fixture
def http(configured):
    with configured:
        yield configured


@pytest.fixture
def sleeps(monkeypatch):
    """Record urllib3's sleeps instead of sleeping."""
    recorded = []
    monkeypatch.setattr(urllib3.util.retry, "time", types.SimpleNamespace(sleep=recorded.append))
    return recorded


@pytest.fixture
def server():
    with HTTPServer() as server:
        yield server


def url(server):
    return f"http://{server.host}:{server.port}/prices"


def test_the_snippet_retries_a_503_after_a_short_delay(snippet, sleeps, capsys):
    exec(snippet, {})
    assert capsys.readouterr().out == "200 [('GET', '/prices'), ('GET', '/prices')]\n"
    assert len(sleeps) == 1 and 0 < sleeps[0] <= 0.2


def test_the_snippet_applies_full_jitter_to_both_retries_and_then_gives_up(http, server, sleeps, monkeypatch):
    ranges = []
    monkeypatch.setattr(random, "uniform", lambda low, high: ranges.append((low, high)) or high / 2)
    server.plan.set([], then=503)
    with pytest.raises(MaxRetryError):
        http.request("GET", url(server))
    assert ranges == [(0, 0.2), (0, 0.4)] and sleeps == [0.1, 0.2] and len(server.requests) == 3


def test_the_stock_retry_class_sends_its_first_retry_immediately(http, server, sleeps):
    server.plan.set([503], then="ok")
    stock = urllib3.Retry(status_forcelist=[503], backoff_factor=0.2, backoff_jitter=0.2)
    assert http.request("GET", url(server), retries=stock).status == 200
    assert len(server.requests) == 2 and sleeps == []


def test_the_snippet_gives_up_on_a_long_retry_after_and_the_stock_class_sleeps(http, server, sleeps):
    server.plan.set([(503, 3600), (503, 1), "ok", (503, 3600), "ok"], then="ok")
    with pytest.raises(ResponseError):
        http.request("GET", url(server))
    assert http.connection_from_url(url(server)).pool.qsize() == 10  # the connection was returned
    http.request("GET", url(server))
    http.request("GET", url(server), retries=urllib3.Retry(backoff_max=5))
    assert sleeps == [1, 3600]


def test_the_snippets_attempts_and_pauses_add_up_to_the_quoted_time(http):
    timeout, retries = http.connection_pool_kw["timeout"], http.connection_pool_kw["retries"]
    attempt_s = timeout.connect_timeout + timeout.read_timeout
    assert f"a thread for {(retries.total + 1) * attempt_s + retries.total * retries.backoff_max} s" in prose(CHAPTER)


def test_the_snippets_bulkhead_counts_a_caller_that_sleeps_between_attempts(server, monkeypatch):
    names = defined(CHAPTER, "http", "slots")

    def sleep(_delay_s):
        with pytest.raises(RuntimeError, match="bulkhead is full"):
            names["get"](url(server))

    monkeypatch.setattr(urllib3.util.retry, "time", types.SimpleNamespace(sleep=sleep))
    assert all(names["slots"].acquire(blocking=False) for _ in range(9))
    server.plan.set([], then=(503, 1))
    with names["http"], pytest.raises(MaxRetryError):
        names["get"](url(server))
    assert len(server.requests) == 3 and names["slots"].acquire(blocking=False)


def test_a_post_is_retried_after_a_refused_connection_but_not_after_a_503_or_a_reset(http, server, sleeps):
    server.plan.set([503, "reset"], then="ok")
    assert http.request("POST", url(server)).status == 503
    with pytest.raises(ProtocolError):
        http.request("POST", url(server))
    assert len(server.requests) == 2 and sleeps == []
    with hold_port(socket.create_server(("127.0.0.1", 0))) as closed, pytest.raises(MaxRetryError):
        http.request("POST", f"http://127.0.0.1:{closed}/")
    assert len(sleeps) == 2


def test_the_timeouts_apply_to_each_socket_operation_and_are_off_by_default(http, server, monkeypatch):
    timeouts, settimeout = [], socket.socket.settimeout

    def record(sock, timeout_s):
        if timeout_s != 0:  # the server's non-blocking sockets
            timeouts.append(timeout_s)
        settimeout(sock, timeout_s)

    monkeypatch.setattr(socket.socket, "settimeout", record, raising=False)
    with urllib3.PoolManager() as default:
        for client in (http, default):
            client.request("GET", url(server))
    assert [timeout_s for timeout_s, _ in itertools.groupby(timeouts)] == [1, 2, None]


@pytest.mark.server
def test_statement_timeout_is_off_by_default_and_cancels_a_slow_query():
    with PostgresLab(payments=1) as lab, lab.server("east").connect() as connection:
        assert connection.execute("SHOW statement_timeout").fetchone() == ("0",)
        connection.execute("SET statement_timeout = '50ms'")
        with pytest.raises(psycopg.errors.QueryCanceled):
            connection.execute("SELECT pg_sleep(60)")

"""Exercise 3.2's demos show what its text says, and each step can be finished on its own."""

import re

import pytest

from autograder.calibration.loading import SOLUTION_BLOCK
from faultlab.authoring.build import ROOT, read_source
from faultlab.checks.exercises.resilience._design import BULKHEAD
from faultlab.checks.exercises.resilience._starter import STARTER
from faultlab.checks.judging import cell
from faultlab.widgets._workbench.source import changed

CELLS = [one.source for one in read_source(ROOT / "solutions/3.2-resilience.md", ROOT).notebook.cells]


def source(text):
    return next(one for one in CELLS if text in one)


def judge(name, answer, hidden=False, revision=2):
    scope = {"_CONTRACT_REVISIONS": {"bulkhead": revision}}
    return cell._judge(cell._find(name), ["answer"], {"answer": answer}, scope, hidden)


def run(code):
    scope = {"demo": lambda name, answer: print(judge(name, answer).to_text())}
    exec(code, scope)
    return scope


@pytest.mark.parametrize(
    ("demo", "output"),
    [
        ("def send_receipt", r"(\w+ +\['receipt.pdf'\]\n){3}after_data \['receipt.pdf', 'receipt.pdf'\]"),
        ("def old_breaker", "A: CLOSED\nB: OPEN"),
        ("def old_rejections", r"Night\n(.*OK\n){3}Day\n(.*CircuitOpenError\n){6}"),
        ("just_closed = ", " 254 +5  OPEN"),
        ("class TeammatesBreaker", "B gets 200  CLOSED.*trusts.*\n.*C gets 503  CLOSED.*ignores"),
        ("def old_retry", "300 x TimeoutError -> RuntimeError.*CLOSED"),
        ("class Storage", ".*\n.*".join(f" {n} /" for n in (0, 0, 400, 0, 400, 200))),
        ("class BusyServer", "17-21 s  wait.*deadline\n +21 s  The caller"),
        ("suggested = ", r"16-20 s  lost +2\d\d #+\n20-24 s  saved +1\d\d"),
        ("roomy = ", "api · p95 latency"),
        ("def retrying", " 2700\n"),
        ("patient = ", "255.5 s  attempt 10: 451"),
    ],
)
def test_a_demo_shows_its_failure_without_any_answers(demo, output, capsys):
    run(source(demo))
    assert re.search(output, capsys.readouterr().out)


def run_solved(*cells):
    answers = ["def s3_retryable", "class CircuitBreaker", "class Retry:", "BULKHEAD = {"]
    return run("\n".join(map(source, [*answers, *cells])))


def test_neither_pattern_survives_the_sale_alone(capsys):
    run_solved("def sale", "No protection")
    rates = [int(rate) for rate in re.findall(r"(\d+)%", capsys.readouterr().out)]
    catalog, payments = rates[::2], rates[1::2]
    assert catalog[1] < catalog[0] < catalog[2]
    assert payments[2] < payments[0] < payments[1]
    assert catalog[3] < catalog[2] == 100


def test_a_tuned_breaker_still_needs_retries(capsys):
    run_solved("def sale")["sale"]("", lambda status, retry, breaker: breaker.call(status), 8, failure_threshold=20)
    assert re.search("reached customers +✗", capsys.readouterr().out)


@pytest.mark.parametrize("threads", [16, 20])
@pytest.mark.parametrize(
    ("client", "threshold"),
    [
        (lambda status, retry, breaker: breaker.call(lambda: retry.call(status)), 5),
        (lambda status, retry, breaker: retry.call(lambda: breaker.call(status)), 20),
    ],
)
def test_either_order_survives_the_sale_with_a_pool_for_payments(client, threshold, threads, capsys):
    scope = run_solved("def sale")
    scope["BULKHEAD"]["pools"][0]["threads"] = threads
    for payment_threads in (0, 2, 6):
        scope["sale"]("", client, payment_threads, failure_threshold=threshold)
        output = capsys.readouterr().out
        assert (output.count("✓") == 4) == (payment_threads == 6), output
        assert bool(re.search("breaker open.*#", output)) == (payment_threads != 2), output


def test_the_teammates_design_contains_the_hang():
    assert judge("bulkhead.reports_hang", run(source("roomy = "))["roomy"])


def test_jitter_and_a_budget_cure_their_demos(capsys):
    run_solved("class Storage", "def your_client", "def budgeted")
    short, long, *in_waves, queries = map(int, re.findall(r": +(\d+)", capsys.readouterr().out)[-5:])
    assert min(short, long) > 900
    assert all(570 < uploaded < 750 for uploaded in in_waves)
    assert queries == 163


NO_GUARD = {"period != self._period": "False", "self._period += 1": "pass"}
NO_LIMITS = {"self._clock() + wait_s > ends_s": "False", '"retry_after_s"': '"unused"', ", 60)": ", 9999)"}


@pytest.mark.parametrize(
    ("name", "gaps", "unwritten", "first_check", "next_check"),
    [
        ("CircuitBreaker", 4, NO_GUARD, "breaker.answers", "breaker.open"),
        ("CircuitBreaker", 5, NO_GUARD, "breaker.open", "breaker.probes"),
        ("CircuitBreaker", 7, NO_GUARD, "breaker.recovery", "breaker.late"),
        ("Retry", 2, NO_LIMITS | {"self._wait_after(attempt, error)": "0"}, "retry.answers", "retry.backoff"),
        ("Retry", 3, NO_LIMITS, "retry.jitter", "retry.long"),
    ],
)
def test_a_step_passes_before_the_next_is_written(name, gaps, unwritten, first_check, next_check):
    code = source(f"class {name}:")
    for block in SOLUTION_BLOCK.findall(code)[gaps:]:
        code = code.replace(block, block.partition("#")[0] + "raise NotImplementedError()\n")
    for old, new in unwritten.items():
        code = code.replace(old, new)
    answer, checks = run(code)[name], re.findall(r"\| `([\w.]+)`", source(f"`{first_check}`"))
    assert [check for check in checks if not judge(check, answer, hidden=True)] == []
    assert not judge(next_check, answer)


def test_the_starter_design_earns_nothing():
    plan = run(SOLUTION_BLOCK.sub("", source("BULKHEAD = {") + "\n"))["BULKHEAD"]
    assert plan == STARTER
    for name in ("budget", "idle", *BULKHEAD.scenarios):
        assert judge(f"bulkhead.{name}", plan).status == "not attempted"
        assert judge(f"bulkhead.{name}", plan, revision=1).status != "not attempted"


def passes(plan, scenario):
    view = BULKHEAD.view(plan, scenario)
    is_met = all(one.is_met for one in view.requirements)
    assert is_met == all(judge(f"bulkhead.{name}", plan) for name in [scenario] + ["idle"] * (scenario == "day"))
    return is_met and view.budget.is_met


def test_each_disaster_breaks_the_last_fix_and_the_controls_reach_full_marks():
    steps = {
        "day": [(0, "threads", 18), (0, "memory_mb", 8192)],
        "reports_hang": ["split", (1, "connections", 6)],
        "report_storm": [(1, "threads", 8)],
        "api_surge": [(0, "queue", 24), "split", (2, "threads", 2)],
        "incident": [(2, "connections", 2)],
    }
    plan = STARTER
    for scenario, edits in steps.items():
        assert not passes(plan, scenario)
        for edit in edits:
            groups = BULKHEAD.view(plan, scenario).groups
            if edit == "split":
                plan = groups[0].actions[0].value
                continue
            pool, key, value = edit
            choice = next(one for group in groups for one in group.choices if one.path == ("pools", pool, key))
            assert value in [option.value for option in choice.options]
            plan = changed(plan, choice.path, value)
        assert passes(plan, scenario)
    for name in ("budget", "idle", *BULKHEAD.scenarios):
        assert judge(f"bulkhead.{name}", plan, hidden=True), name


def test_extreme_settings_are_valid_and_agree_with_the_checks():
    plan = run(source("BULKHEAD = {"))["BULKHEAD"]
    for choice in BULKHEAD.view(plan, "report_storm").groups[0].choices:
        for option in (*choice.options[:2], choice.options[-1]):
            passes(changed(plan, choice.path, option.value), "report_storm")


def test_a_blank_design_offers_the_starter():
    assert BULKHEAD.view({"pools": [], "routes": {}}, "day").groups[0].actions[0].value == STARTER


def test_a_dead_pool_doesnt_count_as_containing_the_hang():
    plan = STARTER | {"pools": [{"name": "main", "threads": 20, "queue": 1000, "memory_mb": 16384}]}
    view = BULKHEAD.view(BULKHEAD.view(plan, "reports_hang").groups[0].actions[0].value, "reports_hang")
    assert not view.requirements[-1].is_met
    assert "reserved all of it" in view.story


def test_more_threads_dont_survive_hung_reports():
    view = BULKHEAD.view(STARTER | {"pools": [{"name": "main", "threads": 64, "queue": 1000}]}, "reports_hang")
    assert "No free connections" in view.story


@pytest.mark.parametrize("threads", [12, 20, 32])
def test_no_queue_serves_more_than_a_long_one(threads):
    def served(queue):
        pools = [{"name": "main", "threads": threads, "queue": queue}, {"name": "reports", "threads": 8, "queue": 20}]
        plan = {"pools": pools, "routes": STARTER["routes"] | {"reports": "reports"}}
        return float(BULKHEAD.view(plan, "api_surge").requirements[0].actual.rstrip("%"))

    assert served(0) > served(1000) + 10

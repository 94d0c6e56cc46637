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


def judge(name, answer, hidden=False):
    return cell._judge(cell._find(name), ["answer"], {"answer": answer}, {}, hidden)


def run(code):
    scope = {"demo": lambda name, answer: print(judge(name, answer).to_text())}
    exec(code, scope)
    return scope


@pytest.mark.parametrize(
    ("demo", "output"),
    [
        ("def send_receipt", r"(\w+ +\['receipt.pdf'\]\n){3}after_data \['receipt.pdf', 'receipt.pdf'\]"),
        ("def old_breaker", "A: CLOSED\nB: OPEN"),
        ("def old_rejections", r"(every_s=40.*OK\n){3}\n(every_s=20.*CircuitOpenError\n){6}"),
        ("admitted = []", "=254\n"),
        ("def old_retry", "3 x TimeoutError -> RuntimeError.*\n3 x PermissionError"),
        ("accepted = Counter", ": 0 /.*\n.*: 400 /.*\n.*: 400 /"),
        ("suggested = ", "success rate is 22.6%"),
        ("def retrying", "=2700\n"),
        ("patient = ", "success rate is 0%"),
    ],
)
def test_a_demo_shows_its_failure_without_any_answers(demo, output, capsys):
    run(source(demo))
    assert re.search(output, capsys.readouterr().out)


def test_the_breaker_trades_a_few_customers_for_much_less_load(capsys):
    run("\n".join(map(source, ["class CircuitBreaker", "class Retry:", "def sale"])))
    output = capsys.readouterr().out
    plain, retries, both = map(int, re.findall(r"served=(\d+)", output))
    assert plain < retries - 10 < both < retries
    assert re.findall(r"wasted=(\d+)", output) == ["60", "180", "18"]


@pytest.mark.parametrize(
    ("name", "gaps", "first_check"),
    [("CircuitBreaker", 2, "breaker.answers"), ("CircuitBreaker", 3, "breaker.open"), ("Retry", 2, "retry.answers")],
)
def test_a_step_passes_with_later_placeholders_in_place(name, gaps, first_check):
    code = source(f"class {name}:")
    for block in SOLUTION_BLOCK.findall(code)[gaps:]:
        code = code.replace(block, block.partition("#")[0] + "raise NotImplementedError()\n")
    code = code.replace("self._wait_after(attempt, error)", "0").replace("self._clock() + wait_s > ends_s", "False")
    for check in re.findall(r"\| `([\w.]+)`", source(f"`{first_check}`")):
        assert judge(check, run(code)[name], hidden=True), check


def test_the_starter_design_earns_nothing():
    plan = run(SOLUTION_BLOCK.sub("", source("BULKHEAD = {") + "\n"))["BULKHEAD"]
    assert plan == STARTER
    for name in ("budget", "idle", *BULKHEAD.scenarios):
        assert judge(f"bulkhead.{name}", plan).status == "not attempted"


def passes(plan, scenario):
    view = BULKHEAD.view(plan, scenario)
    is_met = all(one.is_met for one in view.requirements)
    assert is_met == all(judge(f"bulkhead.{name}", plan) for name in [scenario] + ["idle"] * (scenario == "day"))
    return is_met and view.budget.is_met


def test_each_disaster_breaks_the_last_fix_and_the_controls_reach_full_marks():
    steps = {
        "day": [(0, "threads", 20), (0, "memory_mb", 8192)],
        "reports_hang": ["split", (1, "threads", 8)],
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
            choice = next(one for one in groups[pool].choices if one.path[-1] == key)
            assert value in [option.value for option in choice.options]
            plan = changed(plan, choice.path, value)
        assert passes(plan, scenario)
    for name in ("budget", "idle", *BULKHEAD.scenarios):
        assert judge(f"bulkhead.{name}", plan, hidden=True), name


def test_extreme_settings_are_valid_and_agree_with_the_checks():
    plan = run(source("BULKHEAD = {"))["BULKHEAD"]
    for choice in BULKHEAD.view(plan, "report_storm").groups[1].choices:
        for option in (*choice.options[:2], choice.options[-1]):
            passes(changed(plan, choice.path, option.value), "report_storm")


def test_a_blank_design_offers_the_starter():
    assert BULKHEAD.view({"pools": [], "routes": {}}, "day").groups[0].actions[0].value == STARTER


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

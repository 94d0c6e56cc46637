"""The simulations behind exercise 3.8 are what its notebook says, and their checks cope with unusual input."""

import random
import statistics
from dataclasses import replace

import pytest

from autograder.calibration import harness, penalties
from faultlab.checks import judging
from faultlab.checks.exercises.operations import reordering
from faultlab.checks.exercises.operations.alert import checks as alert
from faultlab.checks.exercises.operations.alert import month as alert_month
from faultlab.checks.exercises.operations.canary import checks as canary
from faultlab.checks.exercises.operations.canary import rollout
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import answers, tasks

MONTH = "month = Month(slo=0.999, peak_per_hour=60000, days=3, seed=1)\n"
SERVICE = "service = Service(per_minute=1000, error_rate=0.01, slow_rate=0.01, seed=1)\n"


def judge(name, function, case=None):
    check = judging.find(name)
    if case is not None:
        check = replace(check, examples=[check.parse(case)])
    return judging.judge(check, Subject(LocalChannel({"answer": function})), [named("answer")], shorten=False)


def test_the_workbooks_example_fires_and_resets_when_the_workbook_says():
    """In "Alerting on SLOs", 15% errors for 10 minutes fire after 5 minutes, and clear 5 minutes after they end."""

    def should_page(counts, slo):
        return all(failed / requests > 14.4 * (1 - slo) for requests, failed in (counts(60), counts(5)))

    month = alert_month.Month(slo=0.999, peak_per_hour=600_000, days=1, seed=1)
    month.incident(day=1, hour=12, minutes=10, error_rate=0.15)
    start = alert_month.DAY_MIN + 12 * 60
    # The hourly average crosses the threshold during the sixth minute, and the 15th is the first without a page.
    assert month.pages(should_page) == [[start + 6, start + 14]]


def test_a_healthy_month_has_the_stated_traffic_and_burn_rate():
    minutes, days = [], []

    def watch(counts, slo):
        minutes.append(counts(1)[0])
        days.append(counts(alert_month.DAY_MIN))

    assert alert_month.Month(slo=0.999, peak_per_hour=60_000, days=2, seed=1).pages(watch) == []
    assert (min(minutes), max(minutes)) == pytest.approx((500, 1000), abs=1)
    requests, failed = days[-1]
    assert failed / requests / 0.001 == pytest.approx(0.4, abs=0.05)


@pytest.mark.parametrize("peak_per_hour", range(20, 31))
def test_a_stray_incident_fails_at_most_three_requests(peak_per_hour):
    requests = alert_month._one_day_of_requests(peak_per_hour)
    failed = {sum(requests[start : start + alert.STRAY_MIN]) for start in range(0, alert_month.DAY_MIN, 60)}
    assert max(failed) <= 3 and min(failed) >= 1


@pytest.mark.parametrize(("trials", "chance"), [(40, 0.01), (1000, 0.015), (19_000, 0.05)])
def test_the_sampled_counts_have_a_binomial_mean_and_variance(trials, chance):
    rng = random.Random(1)
    counts = [rollout._binomial(trials, chance, rng) for _draw in range(10_000)]
    assert statistics.fmean(counts) == pytest.approx(trials * chance, rel=0.05)
    assert statistics.variance(counts) == pytest.approx(trials * chance * (1 - chance), rel=0.06)


@pytest.mark.parametrize(("topic", "spec"), [("alert", alert.Alert), ("canary", canary.Canary)])
def test_the_reference_passes_every_hidden_case_and_none_is_outside_the_contract(topic, spec, monkeypatch):
    assumptions = []
    monkeypatch.setattr(spec, "assume", lambda self, condition: assumptions.append(condition))
    task = tasks()[topic]
    bench = harness.Bench(task, next(answer for answer in answers(topic) if answer.name == "reference"))
    for check in map(judging.find, task.points):
        verdict = bench.judge(check, range(check.hidden))
        assert verdict, verdict.to_text()
    assert set(assumptions) == {True}


@pytest.mark.parametrize(
    ("name", "case"),
    [
        ("alert.fast", MONTH + "month.incident(day=1, hour=0, minutes=100, error_rate=0.015)"),
        ("alert.fast", MONTH + "month.incident(day=9, hour=0, minutes=10, error_rate=1.0)"),
        ("alert.fast", MONTH + "month.incident(day='one', hour=0, minutes=10, error_rate=1.0)"),
        ("alert.fast", "month.pages(should_page)"),
        ("canary.errors", SERVICE + "service.release(judge_canary, 'haunted', trouble=None)"),
        ("canary.errors", SERVICE.replace("0.01", "0.0001")),
    ],
)
def test_a_pasted_case_outside_the_contract_is_reported_as_such(name, case):
    assert "the contract doesn't cover" in judge(name, lambda *arguments: False, case).message


def test_random_sampling_is_not_mistaken_for_state():
    rng = random.Random(1)
    assert reordering.order_dependent(range(100), lambda _input: rng.random() < 0.5) is None


@pytest.mark.parametrize(("accuracy", "passes"), [(0.95, True), (0.6, False)])
def test_a_sample_grows_until_a_judges_accuracy_is_clear(accuracy, passes):
    rng = random.Random(1)
    case = SERVICE + "service.sample(judge_canary, 'same', trouble=None, expected='promote', by_minute=10)\n" * 40
    verdict = judge("canary.errors", lambda *arguments: "promote" if rng.random() < accuracy else "rollback", case)
    assert bool(verdict) == passes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "lost"),
    [("divides_by_the_control_count", 8), ("divides_by_the_canary_count", 8), ("peeks_at_95_percent", 17)],
)
def test_a_mistake_from_the_last_step_doesnt_cost_the_first_two(name, lost):
    (mutant,) = (answer for answer in answers("canary") if answer.name == name)
    assert penalties.measure(tasks()["canary"], mutant).lost == lost


def test_a_misspelled_decision_is_shown_on_the_card():
    assert "the answer was 'Promote'" in judge("canary.errors", lambda *arguments: "Promote").message


@pytest.mark.parametrize("record", [None, "pages", [[1]], [[1, "2"]], [("'promote'", 1, (1, 2), (1, 2, 3))] * 50])
def test_a_malformed_record_is_rejected(record):
    assert not alert.is_list_of_pages(record)
    assert canary.parse_decisions(record) is None

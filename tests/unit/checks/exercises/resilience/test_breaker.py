"""The circuit breaker's checks. The mutation tests cover the known wrong answers."""

import random
from dataclasses import replace

import pytest

from faultlab.checks import judging
from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import use_language
from faultlab.models import breaker as model
from tests.answers import code_of

NAMES = judging.names("breaker")
SPECIFIED = [name for name in NAMES if judging.find(name).parse]
OBJECTS = [named("CircuitBreaker")]


class Model(model.CircuitBreaker):
    """The course's model behind the exercise's constructor."""

    def __init__(self, clock, failure_threshold=5, window_s=10.0, recovery_time_s=30.0, probes_max=1):
        settings = model.BreakerConfig(
            failure_threshold, window_s, recovery_time_s=recovery_time_s, probes_max=probes_max
        )
        super().__init__(clock, settings)


def subject_of(name="reference", old="", new=""):
    names = {}
    exec(code_of("3.2-resilience/breaker", name).replace(old, new), names)
    return Subject(LocalChannel(names), settle_s=0.05)


def failures(subject, names=SPECIFIED, **options):
    verdicts = (judging.judge(judging.find(name), subject, OBJECTS, hidden=True, **options) for name in names)
    return {verdict.check.partition(".")[2]: verdict for verdict in verdicts if not verdict}


def test_the_model_that_the_chapter_teaches_passes():
    assert failures(Subject(LocalChannel({"CircuitBreaker": Model}), settle_s=0.05), NAMES, seeds=range(3)) == {}


def test_any_part_of_a_generated_case_is_judged_correctly():
    subject, rng, check = subject_of(), random.Random(1), judging.find("breaker.answers")
    for case in (case for seed in range(10) for case in check.hidden_cases(seed)):
        play_once(check, subject, OBJECTS, [line for line in case if rng.random() < 0.7], 0, False)
    (findings,) = subject.memo.values()
    assert len(findings.reports) == 50 and not any(report.violations for report in findings.reports.values())


def test_generated_cases_exercise_every_rule():
    subject = subject_of()
    judging.judge(replace(judging.find("breaker.answers"), examples=[]), subject, OBJECTS, hidden=True)
    (findings,) = (value for value in subject.memo.values() if hasattr(value, "reports"))
    satisfied = {f"breaker.{rule}" for report in findings.reports.values() for rule in report.satisfied}
    assert satisfied >= set(SPECIFIED)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "expected"),
    [("one_too_late", ["threshold"]), ("never_forgets", ["window"]), ("recovers_after_the_moment", ["recovery_edge"])],
)
def test_one_mistake_costs_one_check(name, expected):
    assert list(failures(subject_of(name), shorten=False)) == expected


def test_an_off_by_one_threshold_does_not_hide_a_second_mistake():
    subject = subject_of("never_forgets", ">= self._failure_threshold", "> self._failure_threshold")
    assert list(failures(subject, shorten=False)) == ["threshold", "window"]


def test_a_truncated_recovery_time_is_caught():
    subject = subject_of("reference", "+ self._recovery_time_s", "+ int(self._recovery_time_s)")
    assert "settings" in failures(subject, shorten=False)


def test_a_lock_held_during_the_request_is_named_and_does_not_lose_the_process():
    verdict = failures(subject_of("lock_held_during_the_request"), ["breaker.unlocked"], shorten=False)["unlocked"]
    assert "Is the lock held during the request?" in verdict.message and not verdict.lost


@pytest.mark.parametrize(
    ("language", "expected"),
    [
        ("en", "breaker.state: expected 'OPEN', got 'CLOSED'. The failure count for the last 10 s should be 5"),
        (
            "ru",
            "breaker.state: ожидалось 'OPEN', получено 'CLOSED'. Счётчик ошибок за последние 10 с должен быть равен 5",
        ),
    ],
)
def test_the_card_gives_expected_and_actual_values(language, expected):
    use_language(language)
    verdict = failures(subject_of("one_too_late"), ["breaker.threshold"])["threshold"]
    assert verdict.message.startswith(expected) and len(verdict.log) == 6


def test_a_saved_test_case_in_a_retired_format_is_not_judged():
    check, case = judging.find("breaker.threshold"), [0, 1, 1, 1, 1, 1]
    verdicts = [play_once(check, subject_of(name), OBJECTS, case, 0, False) for name in ("reference", "one_too_late")]
    assert [verdict.status for verdict in verdicts] == ["not checked here"] * 2


def test_a_breaker_that_always_hangs_runs_only_once():
    subject = subject_of("reference", "self._admit_or_reject()", "while True: pass")
    subject.answer_timeout_s = 1.0
    assert len(failures(subject)) == len(SPECIFIED)
    (findings,) = subject.memo.values()
    assert len(findings.reports) == 1

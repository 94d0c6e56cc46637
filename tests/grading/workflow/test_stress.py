"""`faultlab check --stress`, with a check that reaches the counter's limit only with fresh seeds."""

import re

import psutil
import pytest

from autograder.cli.stress import ProgressLine
from autograder.stress import campaign
from faultlab.checks import check
from faultlab.checks.judging import custom, stress
from faultlab.checks.judging.cell import CheckFailed
from faultlab.checks.judging.results import sidebar
from tests.commands import faultlab

CHECKS = """
from faultlab.checks.judging import register
from faultlab.checks.judging.trial import NotHere

@register("tally.limit", title="a counter stops at its limit", examples=[["up"]], generate=lambda rng: ["up"] * 30)
def limit(t, schedule):
    counter = t.new(3 if t.seed >= 1000 else 100)
    for count, _step in enumerate(schedule, start=1):
        t.equal(t.call(counter, "up"), min(count, t.get(counter, "limit")), "the count")

@register("tally.start", title="needs a server", examples=[["look"]], generate=lambda rng: ["look"])
def start(t, schedule):
    raise NotHere("There's no server.")
"""


@pytest.fixture
def answer(learners_course, monkeypatch):
    """Returns a function that saves an answer in the learner's copy."""
    tiny = learners_course
    monkeypatch.setattr(campaign, "usable_cores", lambda: 1)

    def save(code, folder="work/counter"):
        notebook = tiny.filled(code)
        for cell in notebook.cells:
            cell.source = cell.source.replace('"counter.', '"tally.')
        tiny.write(tiny.root / folder / "counter.ipynb", notebook)

    for language in ("en", "ru"):
        save(tiny.STUB, f"exercises/{language}/counter")
        tiny.write(tiny.root / f"exercises/{language}/counter/course_checks/tally.py", CHECKS.encode())
    yield save
    custom.load({})


@pytest.mark.slow
def test_a_failure_that_needs_fresh_seeds_ends_the_test_and_replays(answer, learners_course):
    answer(learners_course.WRONG)
    output = faultlab("check", "--stress", "3600", ok=False)
    assert "expected 3, got 4" in output and "survived" not in output
    with pytest.raises(CheckFailed, match="expected 3, got 4"):
        exec(f"{learners_course.WRONG}\n{output.splitlines()[-1]}", {"check": check})


@pytest.mark.slow
def test_correct_code_gets_a_count_and_no_grade(answer, learners_course):
    answer(learners_course.RIGHT)
    output = faultlab("check", "--stress", "1")
    assert re.search(r"survived [1-9][\d,]+ test cases", output)
    assert not list((learners_course.root / "grading").rglob("*.json"))


@pytest.mark.slow
def test_ctrl_c_stops_every_process_and_claims_nothing(answer, learners_course, monkeypatch):
    def interrupt(_line, elapsed_s):
        if elapsed_s >= campaign.PROGRESS_S:
            raise KeyboardInterrupt

    answer(learners_course.RIGHT)
    monkeypatch.setattr(ProgressLine, "show", interrupt)
    before = set(psutil.Process().children())
    assert "No round finished" in faultlab("check", "--stress", "3600", ok=False)
    assert set(psutil.Process().children()) <= before


def test_an_unfinished_task_is_skipped(answer, learners_course):
    answer(learners_course.STUB)
    output = faultlab("check", "--stress", "5", ok=False)
    assert "doesn't pass its example cases yet" in output and "nothing to stress-test" in output


@pytest.mark.parametrize("seconds", ["0", "-1", "nan", "soon"])
def test_a_bad_duration_is_rejected(seconds):
    assert "--stress" in faultlab("check", "--stress", seconds, ok=False).splitlines()[-1]


def test_a_round_in_the_kernel_counts_only_what_ran_and_says_what_it_skipped(answer, learners_course, monkeypatch):
    shown, scope = [], {}
    monkeypatch.setattr("IPython.display.display", lambda bundle, raw: shown.extend(bundle.values()))
    custom.load({"tally.py": CHECKS.encode()})
    exec(learners_course.RIGHT, scope)
    sidebar.KernelStress(['check("tally.limit", Counter)', 'check("tally.start", Counter)'], scope).run_round()
    assert "survived 20 test cases" in shown[0] and "Skipped `tally.start`. There's no server." in shown[0]


def test_a_stress_test_starts_with_the_examples_in_case_the_code_was_edited(answer, learners_course, monkeypatch):
    shown, scope = [], {}
    monkeypatch.setattr("IPython.display.display", lambda bundle, raw: shown.extend(bundle.values()))
    custom.load({"tally.py": CHECKS.encode()})
    exec(learners_course.RIGHT.replace("limit, 0", "limit, limit // 100"), scope)
    sidebar.KernelStress(['check("tally.limit", Counter)'], scope).run_round()
    assert "expected 1, got 2" in shown[0]


def test_progress_shows_no_count_until_a_round_ends():
    assert stress.describe_progress({}, 7.5, 60) == "Running the first round… 7 s"
    assert stress.describe_progress({"cases": 3}, 7.5, 60) == "7 of 60 s: 3 test cases"

"""Judging out of order, on several cores, gives the verdicts that `faultlab grade` gives."""

import contextlib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import psutil
import pytest

from autograder.calibration import loading
from autograder.judge import ahead, cores, progress
from autograder.judge.job import Job, Settings
from autograder.judge.runner import Cell, Limits
from autograder.lab import pool, scheduler

SETTINGS = Settings(Limits(answer_s=1), 512, "", False, "", {})
SERVICES = ("redis", "s3", "smtp")
WRONG = "def s3_retryable(error):\n    return True"
HANGS = "def s3_retryable(error):\n    while True:\n        pass"
EXITS = "import os\nos._exit(1)\ndel smtp_retryable"


def job_with(change=""):
    """Checks the reference classifiers, runs `change`, and checks them again."""
    (task,) = (task for task in loading.tasks_of("3.2-resilience") if task.name == "retry")
    before, after = (
        [Cell(f'check("retry.{name}_errors", {name}_retryable)', f"{name}-{when}") for name in SERVICES]
        for when in ("before", "after")
    )
    return Job([Cell(task.reference), *before, Cell(change), *after, Cell("print('end')")], {}, "ru", "", SETTINGS)


def summary(judged):
    judgement = judged.judgement
    verdicts = [(key, v.status, v.fraction, v.message, v.log, v.snippet) for key, v in judgement.verdicts.items()]
    return verdicts, judgement.outputs, judgement.errors, judgement.skipped


@pytest.fixture(scope="module")
def judges():
    with pytest.MonkeyPatch.context() as patch, contextlib.closing(pool.JudgePool()) as judges:
        patch.setattr(pool, "usable_cores", lambda: 2)
        yield judges


def ready_remote(judges, job):
    judges._start_judges(2)
    (remote,) = judges._remotes
    remote.warm_up(job.settings, [cell.source for cell in job.cells if cell.grade_id])
    return remote


@pytest.mark.slow
@pytest.mark.sandbox
@pytest.mark.parametrize("change", ["", WRONG, HANGS, EXITS], ids=["correct", "wrong", "hangs", "exits"])
def test_the_verdicts_match_those_of_judging_in_order(judges, change):
    job, streamed = job_with(change), {}
    ready_remote(judges, job)
    judges._durations = {}
    with progress.reporting(streamed.__setitem__):
        judged = judges.run(job, first=["smtp-after", "s3-after"])
    assert summary(judged) == summary(job.run())
    assert streamed == judged.judgement.verdicts and all(streamed.values()) == (not change)
    assert list(streamed).index("smtp-after") < list(streamed).index("redis-after")


@pytest.mark.slow
@pytest.mark.sandbox
def test_a_judge_that_dies_costs_no_points(judges, monkeypatch):
    job = job_with()
    remote = ready_remote(judges, job)
    judge = remote.judge
    monkeypatch.setattr(remote, "judge", lambda position: remote.process.kill() or judge(position))
    assert [bool(verdict) for verdict in judges.run(job).judgement.verdicts.values()] == [True] * 6


@pytest.mark.sandbox
def test_a_preview_skips_a_slow_demo_but_never_decides_the_grade(monkeypatch):
    monkeypatch.setattr(pool, "usable_cores", lambda: 1)
    demo = "def demo():\n    global s3_retryable\n    s3_retryable = bool\n\ndemo()\nfor _ in range(2):\n    demo()"
    judges, streamed = pool.JudgePool(), []
    judges._durations = {demo: 5.0}
    with progress.reporting(lambda grade_id, verdict: streamed.append((grade_id, bool(verdict)))):
        judged = judges.run(job_with(demo), first=["s3-after"])
    assert streamed[0] == ("s3-after", True)
    assert not dict(streamed)["s3-after"] and not judged.judgement.verdicts["s3-after"]


@pytest.mark.sandbox
def test_early_verdicts_count_toward_the_submissions_time_limit():
    job = job_with()
    with contextlib.closing(ahead.EarlyJudge(job)) as judge:
        verdicts = {position: judge.judge(position) for position in (1, 2, 3, 5, 6, 7)}
        runs = judge.cell_runs()
    runs[4, ""] = (runs[4, ""][0], job.settings.limits.submission_s + 1)
    judgement = ahead.assemble(job, runs, verdicts).judgement
    assert [bool(verdict) for verdict in judgement.verdicts.values()] == [True] * 3 + [False] * 3


def test_an_instructors_tests_are_judged_in_order():
    cells = job_with().cells
    assert len(scheduler.items_of(cells, SETTINGS)) == 6
    assert not scheduler.items_of([*cells, Cell("assert True", "own")], SETTINGS)
    assert not scheduler.items_of(cells, replace(SETTINGS, private_dir="private"))


def test_a_pool_stays_with_one_judge_and_servers_stay_in_this_process():
    names = ["answers", "open", "http"]
    cells = [Cell(f'check("breaker.{name}", CircuitBreaker)', name) for name in names]
    queue = scheduler.Scheduler(scheduler.items_of(cells, SETTINGS), first=["open", "http"])
    taken = [queue.take(judge) for judge in (1, 2, scheduler.LOCAL, 1)]
    assert [item and item.grade_id for item in taken] == ["open", None, "http", "answers"]


def test_the_judge_with_the_servers_leaves_the_rest_of_the_step_to_the_others():
    names = ["open", "http"]
    cells = [Cell(f'check("breaker.{name}", CircuitBreaker)', name) for name in names]
    queue = scheduler.Scheduler(scheduler.items_of(cells, SETTINGS), first=names)
    assert [queue.take(judge).grade_id for judge in (scheduler.LOCAL, 1)] == ["http", "open"]


def test_other_tests_wait_until_the_step_is_judged():
    queue = scheduler.Scheduler(scheduler.items_of(job_with().cells, SETTINGS), ["s3-after"], head_start_s=60)
    step = queue.take(scheduler.LOCAL)
    with ThreadPoolExecutor() as threads:
        other = threads.submit(queue.take, 1)
        with pytest.raises(TimeoutError):
            other.result(0.05)
        queue.record(step, ahead.EarlyVerdict(None, 0.0, is_final=True))
        assert other.result(30).grade_id == "redis-before"


def test_a_step_that_never_finishes_holds_up_the_others_only_briefly():
    queue = scheduler.Scheduler(scheduler.items_of(job_with().cells, SETTINGS), ["s3-after"], head_start_s=0.01)
    assert [queue.take(judge).grade_id for judge in (scheduler.LOCAL, 1)] == ["s3-after", "redis-before"]


@pytest.mark.parametrize(("demo_s", "taken_by_other"), [(2.0, 3), (1.0, 6)])
def test_only_the_local_judge_runs_a_demo_that_isnt_worth_repeating(demo_s, taken_by_other):
    queue = scheduler.Scheduler(scheduler.items_of(job_with().cells, SETTINGS), first=[])
    queue.reserve_tail([0, 1, 1, 1, demo_s, 1, 1, 1, 0])
    assert len(list(iter(lambda: queue.take(1), None))) == taken_by_other


def test_a_slow_setup_cell_doesnt_leave_a_blank_notebook_to_one_judge():
    assert scheduler.tail_start(scheduler.items_of(job_with().cells, SETTINGS), [5, *[0] * 8]) == 9


@pytest.mark.parametrize(("above_s", "expected"), [(1, "redis-after"), (9, "redis-before")])
def test_the_local_judge_skips_ahead_only_if_the_other_can_finish_the_rest(above_s, expected):
    queue = scheduler.Scheduler(scheduler.items_of(job_with().cells, SETTINGS), first=[])
    queue.reserve_tail([0, above_s, 1, 1, 2, 1, 1, 1, 0])
    assert queue.take(scheduler.LOCAL).grade_id == expected


@pytest.mark.parametrize(
    ("variables", "files", "expected"),
    [
        ({"CPU_LIMIT": "", "MEM_LIMIT": "0"}, {"cpu.max": "max 100000", "memory.max": "max"}, 16),
        ({"MEM_LIMIT": str(2 << 30)}, {}, 1),
        ({"CPU_LIMIT": "0.5"}, {}, 1),
        ({}, {"cpu.max": "300000 100000"}, 3),
        ({}, {"memory.max": str(4 << 30)}, 4),
    ],
)
def test_the_judges_fit_within_the_accounts_limits(tmp_path, monkeypatch, variables, files, expected):
    memory = psutil.virtual_memory()._replace(total=64 << 30)
    monkeypatch.setattr(psutil, "virtual_memory", lambda: memory)
    monkeypatch.setattr(cores.os, "process_cpu_count", lambda: 16)
    monkeypatch.setattr(cores.cgroups, "folders", lambda _controller: [tmp_path / "server", tmp_path])
    for name in ("CPU_LIMIT", "MEM_LIMIT"):
        monkeypatch.setenv(name, variables.get(name, ""))
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert cores.usable_cores() == expected

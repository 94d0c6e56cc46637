"""Judging out of order, on several cores, and with earlier results, gives the verdicts that `faultlab grade` gives."""

import contextlib
import random
import time
from dataclasses import replace

import psutil
import pytest

from autograder.calibration import loading
from autograder.judge import ahead, cores, progress
from autograder.judge.job import Job, Settings
from autograder.judge.runner import Cell, Limits
from autograder.lab import pool, scheduler
from autograder.lab.standby import Standby
from faultlab.checks.judging import GRADER_ERROR, Verdict
from tests.sampling import examples

SETTINGS = Settings(Limits(answer_s=1), 512, "", False, "", {})
SERVICES = ("redis", "s3", "smtp")
WRONG = "def s3_retryable(error):\n    return True"
HANGS = "def s3_retryable(error):\n    while True:\n        pass"
COUNTS = "runs = globals().get('runs', 0) + 1\nprint(runs)"  # shows whether a cell was skipped or repeated
EXITS = "import os\nos._exit(1)\ndel smtp_retryable"


def job_with(change=""):
    """Checks the reference classifiers, runs `change`, and checks them again."""
    (task,) = (task for task in loading.tasks_of("3.2-resilience") if task.name == "retry")
    before, after = (
        [Cell(f'check("retry.{name}_errors", {name}_retryable)', f"{name}-{when}") for name in SERVICES]
        for when in ("before", "after")
    )
    return Job([Cell(task.reference), *before, Cell(change), *after, Cell(COUNTS)], {}, "ru", "", SETTINGS)


def summary(judged):
    judgement = judged.judgement
    verdicts = [(key, verdict.to_json()) for key, verdict in judgement.verdicts.items()]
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
    job, events = job_with(change), []
    ready_remote(judges, job)
    judges._history = pool.History()
    with progress.reporting(lambda *event: events.append(event)):
        judged = judges.run(job, first=["smtp-after", "s3-after"])
    assert summary(judged) == summary(job.run())
    streamed = {grade_id: verdict for grade_id, verdict, examples_only in events if not examples_only}
    assert streamed == judged.judgement.verdicts and all(streamed.values()) == (not change)
    previewed = [grade_id for grade_id, _verdict, examples_only in events if examples_only]
    assert change or previewed == ["s3-after", "smtp-after"]
    assert events[0][0] == "s3-after"


def edited(job, rng):
    """Make one random change: to a cell, to the list of cells, or to something else that a verdict depends on."""
    (task,) = (task for task in loading.tasks_of("3.2-resilience") if task.name == "retry")
    mutants = [mutant.code for mutant in loading.mutants(task) if mutant.meant.endswith("_errors")]
    others = [
        "# a note",
        COUNTS,
        "1 / 0",
        "def (",
        WRONG,
        EXITS,
        "del redis_retryable",
        "from mine import *",
        "print(open('mine.py').read())",
    ]
    new = Cell(rng.choice([task.reference, rng.choice(mutants), *others]))
    own = [position for position, cell in enumerate(job.cells) if cell.grade_id is None]
    before, (old, *after) = job.cells[: (position := rng.choice(own))], job.cells[position:]
    changes = [
        {},
        {"files": {"mine.py": rng.choice([WRONG, "smtp_retryable = bool", ""]).encode()}},
        {"language": "en" if job.language == "ru" else "ru"},
        {"settings": replace(job.settings, seeds={"*": [rng.randrange(100, 200)]})},
        {"cells": [*before, *after] if len(own) > 3 else job.cells},
        *[{"cells": [*before, new, *after]}, {"cells": [*before, old, new, *after]}] * 3,
    ]
    return replace(job, **rng.choice(changes))


@pytest.mark.slow
@pytest.mark.sandbox
@pytest.mark.parametrize("seed", range(examples(2)))
def test_after_any_edit_the_result_is_that_of_a_fresh_grader(judges, seed):
    # With a wrong answer in a file, both the file and the language show in the verdicts.
    job = start = replace(job_with("from mine import *"), files={"mine.py": WRONG.encode()})
    rng = random.Random(seed)
    for _edit in range(12):
        job = edited(job if rng.random() < 0.7 else start, rng)  # or else a broken cell would hide later edits
        step = rng.sample([cell.grade_id for cell in job.cells if cell.grade_id], 2)
        assert summary(judges.run(job, step)) == summary(job.run())
        judges.start_spares()


@pytest.fixture
def click(monkeypatch):
    """Runs a job on one judge, and returns the positions of the tests that weren't reused."""
    monkeypatch.setattr(pool, "usable_cores", lambda: 1)
    judges, judge, positions = pool.JudgePool(), ahead.runner._judge_test, set()

    def counting(cell, position, *args, **options):
        positions.add(position)
        return click.forced[position] if position in click.forced else judge(cell, position, *args, **options)

    def click(job):
        positions.clear()
        judges.run(job)
        return sorted(positions)

    click.forced = {}
    monkeypatch.setattr(ahead.runner, "_judge_test", counting)
    return click


@pytest.mark.sandbox
def test_only_the_tests_below_a_change_run_again(click):
    assert click(job_with()) == [1, 2, 3, 5, 6, 7]
    assert click(job_with(WRONG)) == [5, 6, 7]
    assert click(job_with(WRONG)) == []
    assert click(replace(job_with(WRONG), files={"data.txt": b""})) == [1, 2, 3, 5, 6, 7]


@pytest.mark.slow
@pytest.mark.sandbox
@pytest.mark.parametrize(("change", "again"), [(HANGS, [6, 7]), (EXITS, [5, 6, 7])], ids=["hangs", "exits"])
def test_nothing_from_a_hang_down_is_reused(click, change, again):
    click(job_with(change))
    assert click(job_with(change)) == again


@pytest.mark.sandbox
@pytest.mark.parametrize(
    "verdict",
    [
        Verdict("retry.s3_errors", GRADER_ERROR),
        Verdict("retry.s3_errors", "wrong", lost=True),
        Verdict("retry.s3_server", "wrong"),
    ],
    ids=["grader error", "timeout", "real server"],
)
def test_a_verdict_that_may_depend_on_the_machine_isnt_reused(click, verdict):
    click.forced[6] = verdict
    click(job_with())
    assert click(job_with()) == [6, 7]


@pytest.mark.slow
@pytest.mark.sandbox
def test_a_judge_that_dies_costs_no_points(judges, monkeypatch):
    job = job_with()
    remote = ready_remote(judges, job)
    judge = remote.judge
    monkeypatch.setattr(remote, "judge", lambda *args, **options: remote.process.kill() or judge(*args, **options))
    judges._history = pool.History()
    assert [bool(verdict) for verdict in judges.run(job).judgement.verdicts.values()] == [True] * 6


@pytest.mark.sandbox
def test_early_verdicts_count_toward_the_submissions_time_limit():
    job = job_with()
    with contextlib.closing(ahead.EarlyJudge(job)) as judge:
        verdicts = {position: judge.judge(position) for position in (1, 2, 3, 5, 6, 7)}
        runs = judge.cell_runs()
    runs[4, ""] = (runs[4, ""][0], job.settings.limits.submission_s + 1)
    judged, lasting = ahead.assemble(job, ahead.Results(runs, verdicts))
    assert [bool(verdict) for verdict in judged.judgement.verdicts.values()] == [True] * 3 + [False] * 3
    assert sorted(lasting.verdicts) == [1, 2, 3]


@pytest.fixture
def standby():
    if not SETTINGS.starter()._start_spares(0):
        pytest.skip("this sandbox can't be started ahead of time")
    with contextlib.closing(Standby()) as standby:
        yield standby


def top_of(job):
    return replace(job, cells=job.cells[:5])


@pytest.mark.sandbox
def test_the_cells_above_an_edit_run_once_and_before_the_click(standby):
    job = job_with(f"{COUNTS}\nimport time\ntime.monotonic()")
    standby.prepare(top_of(job))
    clicked_s = time.monotonic()
    with contextlib.closing(ahead.EarlyJudge(job, standby.take)) as judge:
        assert judge.judge(7).verdict
        *_, above, below = (
            run.outputs[0]["text"].split() for run, _seconds in judge.cell_runs().values() if run.outputs
        )
    assert (above[0], below) == ("1", ["2"]) and float(above[1]) < clicked_s
    assert not standby.take(job, 7)


@pytest.mark.sandbox
def test_a_waiting_sandbox_is_only_for_a_test_below_the_same_cells(standby):
    job = job_with()
    standby.prepare(top_of(job))
    assert not standby.take(job, 3)
    assert not standby.take(job_with(WRONG), 7)
    assert not standby.take(replace(job, files={"data.txt": b""}), 7)
    standby.take(job, 5).worker.close()


@pytest.mark.sandbox
@pytest.mark.parametrize(
    "change", [EXITS, "import threading\nthreading.Timer(60, print).start()"], ids=["exit", "thread"]
)
def test_a_sandbox_doesnt_wait_after_a_crash_or_with_code_still_running(standby, change):
    standby.prepare(top_of(job_with(change)))
    assert not standby.take(job_with(change), 7)


def test_a_failure_ends_the_examples():
    job = job_with(WRONG)
    queue = scheduler.Scheduler(scheduler.items_of(job.cells, SETTINGS), first=["s3-after", "smtp-after"])
    queue.record(queue.take(0), ahead.EarlyVerdict(Verdict("retry.s3_errors", "wrong"), 0, True))
    assert not any(item.examples_only for item in iter(lambda: queue.take(0), None))


def test_an_instructors_tests_are_judged_in_order():
    cells = job_with().cells
    assert len(scheduler.items_of(cells, SETTINGS)) == 6
    assert not scheduler.items_of([*cells, Cell("assert True", "own")], SETTINGS)
    assert not scheduler.items_of(cells, replace(SETTINGS, private_dir="private"))


def test_a_pool_stays_with_one_judge_and_servers_stay_in_this_process():
    names = ["answers", "open", "http"]
    cells = [Cell(f'check("breaker.{name}", CircuitBreaker)', name) for name in names]
    queue = scheduler.Scheduler(scheduler.items_of(cells, SETTINGS), first=[])
    taken = [queue.take(judge) for judge in (1, 2, scheduler.LOCAL, 1)]
    assert [item and item.grade_id for item in taken] == ["answers", None, "http", "open"]


def test_one_judge_runs_the_steps_examples_while_another_starts_on_its_hidden_cases():
    cells = [Cell(f'check("breaker.{name}", CircuitBreaker)', name) for name in ["answers", "open", "state", "http"]]
    queue = scheduler.Scheduler(scheduler.items_of(cells, SETTINGS), first=["open", "state", "http"])
    taken = [(item.grade_id, item.examples_only) for item in map(queue.take, (0, 1, 0, 0, 1, 1))]
    assert taken == [
        ("open", True),
        ("open", False),
        ("state", True),
        ("http", False),
        ("state", False),
        ("answers", False),
    ]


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

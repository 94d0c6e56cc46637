"""Scheduling by recorded durations, shards, and the progress report."""

import argparse
import json
import os
import random
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.runner import scheduling
from tests.runner.durations import RECORD
from tests.runner.progress import approximately
from tests.runner.scheduling import Shard, units_in_shard

ROOT = Path(__file__).resolve().parents[3]
SAMPLE = {
    "tests/browser/test_page.py": "def test_page(): pass",
    "tests/test_a.py": "def test_quick(): pass\ndef test_broken(): assert False",
    "tests/test_b.py": "import time\ndef test_new(): time.sleep(0.3)",
    "tests/test_c.py": "def test_slow(): pass",
}
RECORDED = {
    "tests/browser/test_page.py::test_page": 400,
    "tests/test_a.py::test_broken": 1,
    "tests/test_a.py::test_deleted": 5,
    "tests/test_c.py::test_slow": 200,
    "tests/test_deleted.py::test_slow": 5,
}


def run_sample(folder, *options):
    """Runs pytest on the sample project, and returns its output and the names of the tests in the order they ran."""
    for name, source in {**SAMPLE, RECORD: json.dumps(RECORDED), "pytest.ini": ""}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(source, encoding="utf-8")
    environment = {**os.environ, "PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-p", "xdist.plugin", "-p", "tests.runner.plugin", "--junitxml=ran.xml"]
    done = subprocess.run([*command, *options], cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode in (0, 1), done.stdout + done.stderr
    return done.stdout, re.findall(r' name="(test_\w+)"', (folder / "ran.xml").read_text("utf-8"))


@pytest.fixture(scope="module")
def parallel_run(tmp_path_factory):
    folder = tmp_path_factory.mktemp("sample")
    output, order = run_sample(folder, "-n", "1", "--progress", "--record-durations")
    return output, order, json.loads((folder / RECORD).read_text("utf-8"))


@pytest.mark.slow
def test_workers_take_the_longest_files_first_and_the_browser_last(parallel_run):
    _output, order, _record = parallel_run
    assert order == ["test_slow", "test_quick", "test_broken", "test_new", "test_page"]


@pytest.mark.slow
def test_a_run_starts_with_an_estimate_and_names_a_failure_right_away(parallel_run):
    output, _order, _record = parallel_run
    while_running = output.partition("= FAILURES =")[0]
    assert "Tests to run: 5. This takes about 10 min on a fast machine." in while_running
    assert "FAILED tests/test_a.py::test_broken" in while_running
    assert "1 failed, 4 passed" in output


@pytest.mark.slow
def test_recording_adds_slow_tests_drops_deleted_ones_and_ignores_a_failed_run(parallel_run):
    _output, _order, record = parallel_run
    assert record["tests/test_b.py::test_new"] >= 0.3
    assert record["tests/test_a.py::test_broken"] == 1
    assert record.get("tests/test_c.py::test_slow") != 200
    assert not [test_id for test_id in record if "deleted" in test_id]


@pytest.mark.slow
def test_a_serial_run_of_a_shard_keeps_the_order_of_its_files(tmp_path):
    _output, order = run_sample(tmp_path, "--shard", "2/2")
    assert order == ["test_quick", "test_broken", "test_new", "test_slow"]


@pytest.mark.parametrize("count", [1, 2, 4, 7, 300])
def test_every_unit_is_in_exactly_one_shard_and_the_shards_are_balanced(count):
    rng = random.Random(count)
    seconds = {f"test_{number}.py": rng.expovariate(0.1) for number in range(200)}
    shards = [units_in_shard(seconds, Shard(number, count)) for number in range(1, count + 1)]
    assert sorted(unit for shard in shards for unit in shard) == sorted(seconds)
    longest_s = max(sum(seconds[unit] for unit in shard) for shard in shards)
    assert longest_s <= sum(seconds.values()) / count + max(seconds.values())


@pytest.mark.parametrize("text", ["", "2", "0/4", "5/4", "1/0", "a/b"])
def test_a_malformed_shard_is_rejected(text):
    with pytest.raises(argparse.ArgumentTypeError, match="such as 2/4"):
        Shard.parse(text)


def test_the_paths_that_the_scheduler_names_exist():
    for path in (*scheduling.SPLIT_BY_CASE, scheduling.RUN_LAST):
        assert (ROOT / path).exists(), path


def test_estimates_are_rounded_to_minutes():
    assert [approximately(seconds) for seconds in (59, 80, 1070)] == [
        "less than a minute",
        "about 1 min",
        "about 18 min",
    ]

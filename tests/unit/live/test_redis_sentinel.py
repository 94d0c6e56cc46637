"""Redis Sentinel: a real master is killed and replaced, and nothing that was started stays."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import pytest

from faultlab.i18n import use_language
from faultlab.live import SentinelFailover, sentinel_failover
from faultlab.live.programs import redis_program
from tests.servers import require


def first(run: SentinelFailover, event: str) -> float:
    return min(at_s for at_s, _sentinel, said in run.said if said == event)


def assert_that_it_tells_the_story(run: SentinelFailover) -> None:
    order = [first(run, event) for event in ("+sdown", "+odown", "+elected-leader", "+switch-master")]
    assert order == sorted(order)
    assert order[0] >= 0.9, "a master is suspected after a second of silence"
    assert run.outage_s > order[0]
    assert 0 < run.lost < run.confirmed
    assert run.extra >= run.lost, "what is gone is what the old master alone had"


@pytest.fixture
def without_redis(monkeypatch, no_downloads):
    monkeypatch.setattr(shutil, "which", lambda name: None)


@pytest.mark.server
def test_without_redis_a_recorded_run_tells_the_story_and_says_what_it_is(without_redis):
    run = sentinel_failover()
    assert_that_it_tells_the_story(run)
    assert repr(run).endswith(f"This output is from a recorded run of {run.software}.")
    use_language("ru")
    assert "Показан сохранённый прогон" in repr(run)
    assert f"{run.outage_s:.2f}".replace(".", ",") in repr(run)


@pytest.mark.server
def test_a_master_that_needs_a_replica_to_write_loses_nothing(without_redis):
    run = sentinel_failover(min_replicas_to_write=1)
    assert (run.lost, run.extra) == (0, 0)
    assert run.outage_s > sentinel_failover().outage_s


@pytest.fixture
def real_redis():
    require(redis_program)


# The shells remove the folders after their servers have ended, so an empty place says that nothing runs.


@pytest.mark.slow
@pytest.mark.usefixtures("real_redis")
def test_a_killed_master_is_replaced_and_comes_back_as_a_replica(monkeypatch, tmp_path, capfd):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    run = sentinel_failover()
    assert not run.recorded
    assert_that_it_tells_the_story(run)
    assert list(tmp_path.iterdir()) == []
    assert capfd.readouterr() == ("", "")


@pytest.mark.slow
@pytest.mark.usefixtures("real_redis")
def test_all_six_processes_end_when_the_kernel_is_killed(tmp_path):
    script = (
        "from faultlab.live import redis_sentinel\n"
        "with redis_sentinel._running(redis_sentinel.redis_program(), 0) as (primary, _sentinels):\n"
        "    print(primary.pid, flush=True); input()"
    )
    kernel = subprocess.Popen(
        [sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
        env=os.environ | {"TMPDIR": str(tmp_path)},
    )  # fmt: skip
    master = int(kernel.stdout.readline())
    assert len(list(tmp_path.glob("*/*"))) == 6
    kernel.send_signal(signal.SIGKILL)
    kernel.communicate()
    end_s = time.monotonic() + 10
    while list(tmp_path.iterdir()):
        assert time.monotonic() < end_s
        time.sleep(0.02)
    with pytest.raises(ProcessLookupError):
        os.kill(master, 0)

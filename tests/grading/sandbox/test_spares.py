"""A worker that was started ahead of time behaves like a new one."""

import pytest

from autograder import sandbox

pytestmark = pytest.mark.sandbox
LIMITS = sandbox.Limits()


@pytest.fixture
def box():
    with sandbox.choose() as box:
        box._spares.fill(1, LIMITS, box._new_worker)
        yield box


def test_a_spare_is_used_once_and_is_watched_again(box):
    (spare,) = box._spares._workers
    spare._watcher.join(0.3)  # gives the watcher time to park
    launched_s = spare._started_s
    with box.start_worker(LIMITS) as worker:
        assert worker is spare and not box._spares._workers
        assert worker._started_s > launched_s
        worker._started_s -= LIMITS.wall_s
        with pytest.raises(sandbox.ProcessEnded, match="wall time"):
            worker.receive(60)


def test_a_parked_worker_has_every_limit_but_wall_time(box):
    (spare,) = box._spares._workers
    spare._started_s -= LIMITS.wall_s
    spare.limits = sandbox.Limits(processes=-8)
    spare._watcher.join(60)
    assert spare.reason() == "killed: processes"


def test_a_spare_that_died_is_replaced(box):
    (spare,) = box._spares._workers
    spare.kill()
    with box.start_worker(LIMITS) as worker:
        assert sandbox.run_cell(worker, "1", "print(1)", 60).stdout == "1\n"


@pytest.mark.parametrize("options", [{"limits": sandbox.Limits(cpu_s=50)}, {"hash_seed": "1"}])
def test_a_spare_with_other_settings_is_not_used_or_left_running(box, options):
    (spare,) = box._spares._workers
    with box.start_worker(**options) as worker:
        assert worker is not spare
    box.close()
    assert spare.reason() == "stopped" and not spare._watcher.is_alive()

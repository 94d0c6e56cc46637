"""The limits that a sandbox is given, where reaching them would take minutes or need swap."""

from autograder.judge import job
from autograder.sandbox import cgroup


def test_a_version_1_cgroup_counts_swap_toward_the_memory_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(cgroup.cgroups, "folders", lambda controller: [tmp_path / controller])
    for controller in ("memory", "pids"):
        (tmp_path / controller).mkdir()
    cgroup._create_v1("box", 4096, 7)
    assert {path.relative_to(tmp_path).as_posix(): path.read_text() for path in tmp_path.glob("*/box/*")} == {
        "memory/box/memory.limit_in_bytes": "4096",
        "memory/box/memory.memsw.limit_in_bytes": "4096",
        "pids/box/pids.max": "7",
    }


def test_the_sandbox_outlasts_the_time_limit_of_a_submission(monkeypatch):
    monkeypatch.setattr(job.confined, "starter", lambda limits, **_options: limits)
    limits = job.Settings(job.Limits(submission_s=100), 512, "", False, "", {}).starter()
    assert limits.cpu_s > 100
    assert limits.wall_s > 100

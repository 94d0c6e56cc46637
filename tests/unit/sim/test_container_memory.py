"""A search stops before its container runs out of memory. The cgroups here are ordinary folders."""

import pytest

from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.registry import Check
from faultlab.checks.judging.subject import LocalChannel, Subject
from faultlab.sim import Bounds, Node, cgroups, explore, search

MIB = 2**20
GIB = 1024 * MIB
V1_UNLIMITED = 9223372036854771712


class Counter(Node):
    def on_start(self, ctx):
        self.count = 0
        ctx.send(ctx.name, "tick")

    def on_message(self, ctx, sender, message):
        self.count += 1
        if self.count < 50:
            ctx.send(ctx.name, "tick")


def v2(limit, used=0, cache=0):
    stat = f"anon 1\nshmem {used}\ninactive_file {cache // 2}\nactive_file {cache // 2}"
    return {"memory.max": limit, "memory.current": used, "memory.stat": stat}


def v1(limit, used=0, cache=0):
    stat = f"inactive_file 0\ntotal_inactive_file {cache}\ntotal_active_file 0"
    return {"memory.limit_in_bytes": limit, "memory.usage_in_bytes": used, "memory.stat": stat}


@pytest.fixture
def container(tmp_path, monkeypatch):
    """Return a function that puts this process, which uses 100 MiB, in the given groups."""

    def create(own_groups, groups):
        mounts = [
            f"30 25 0:26 / {tmp_path}/cgroup rw shared:4 - cgroup2 cgroup2 rw",
            f"31 25 0:27 {'/docker/1f2e' if 'docker' in own_groups else '/'} {tmp_path}/cgroup/memory rw - cgroup "
            "cgroup rw,cpu,memory",
            "nonsense",
        ]
        files = {"proc/cgroup": own_groups, "proc/mountinfo": "\n".join(mounts)}
        for folder, contents in groups.items():
            files |= {f"cgroup/{folder}/{name}": value for name, value in contents.items()}
        for name, value in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(f"{value}\n")
        cgroups.folders.cache_clear()

    monkeypatch.setattr(cgroups, "PROC", tmp_path / "proc")
    monkeypatch.setattr(search, "memory_mib", lambda: 100)
    yield create
    cgroups.folders.cache_clear()


def run(**options):
    return explore({"A": Counter}, audit=False, **options)


FULL = {
    "v2": ("0::/", {"": v2(2 * GIB, 1950 * MIB)}),
    "v2 ancestor": ("0::/pod/app", {"pod": v2(2 * GIB, 1950 * MIB), "pod/app": v2("max", 100 * MIB)}),
    "v2 looser child": ("0::/pod/app", {"pod": v2(2 * GIB, 1950 * MIB), "pod/app": v2(8 * GIB, 100 * MIB)}),
    "v2 outside its namespace": ("0::/../../other", {"": v2(2 * GIB, 1950 * MIB)}),
    "v1": ("4:cpu,memory:/a/b\n0::/", {"memory/a/b": v1(2 * GIB, 1950 * MIB)}),
    "v1 ancestor": ("4:memory:/a/b", {"memory/a": v1(2 * GIB, 1950 * MIB), "memory/a/b": v1(V1_UNLIMITED)}),
    "v1 mounted at its own group": ("4:memory:/docker/1f2e", {"memory": v1(2 * GIB, 1950 * MIB)}),
}
ROOMY = {
    "half full": ("0::/", {"": v2(2 * GIB, GIB)}),
    "small": ("0::/", {"": v2(256 * MIB, 150 * MIB)}),
    "max": ("0::/", {"": v2("max", 64 * GIB)}),
    "v1 unlimited": ("4:memory:/", {"memory": v1(V1_UNLIMITED, 64 * GIB)}),
    "v2 page cache": ("0::/", {"": v2(2 * GIB, 2 * GIB, cache=GIB)}),
    "v1 page cache": ("4:memory:/", {"memory": v1(2 * GIB, 2 * GIB, cache=GIB)}),
    "another group": ("0::/a", {"b": v2(2 * GIB, 2 * GIB)}),
    "garbage": ("nonsense", {"": v2("", "-")}),
    "no cgroups": ("", {}),
}


@pytest.mark.parametrize("layout", FULL)
def test_a_search_stops_when_other_processes_have_nearly_filled_the_container(container, layout):
    container(*FULL[layout])
    result = run()
    assert not result.ok and "the container's memory limit of 2048 MiB" in result.stopped


@pytest.mark.parametrize("layout", ROOMY)
def test_a_search_finishes_where_there_is_room(container, layout):
    container(*ROOMY[layout])
    assert run().exhausted


def test_cpu_quotas_are_read_from_every_ancestor_in_both_versions(container):
    quotas = {"a": {"cpu.max": "150000 100000"}, "a/b": {"cpu.max": "max 100000"}}
    for folder, quota_us in (("memory", -1), ("memory/c", 300000)):
        quotas[folder] = {"cpu.cfs_quota_us": quota_us, "cpu.cfs_period_us": 100000}
    container("4:cpu,memory:/c\n0::/a/b", quotas)
    assert list(cgroups.cpu_quotas()) == [1.5, 3]


@pytest.mark.parametrize("options", [{}, {"score": lambda state: 0}], ids=["breadth first", "guided"])
def test_a_growing_search_stops_with_room_to_spare(container, monkeypatch, options):
    container("0::/", {"": v2(2 * GIB)})
    sizes_mib = iter(range(100, 100_000, 100))
    monkeypatch.setattr(search, "memory_mib", lambda: next(sizes_mib))
    monkeypatch.setattr(search, "_MEMORY_CHECK_S", 0)
    assert "container" in run(**options).stopped
    assert 1024 < next(sizes_mib) < 1600


def test_an_explicit_limit_can_be_lower_than_the_containers_but_not_higher(container):
    container(*ROOMY["half full"])
    assert "its memory limit of 50 MiB" in run(bounds=Bounds(memory_mib_max=50)).stopped
    container(*FULL["v2"])
    assert "container" in run(bounds=Bounds(memory_mib_max=100_000)).stopped


def test_a_check_reports_a_grader_error_instead_of_judging_a_partial_search(container):
    def model_check(trial, schedule):
        trial.explore({"A": Counter})

    def verdict():
        return play_once(
            Check("counter.stops", "Stops", model_check, [[]]), Subject(LocalChannel({})), [], [], 0, False
        )

    assert verdict().status == "right"
    container(*FULL["v2"])
    assert verdict().status == "grader error" and "memory limit of 2048 MiB" in verdict().message

"""The disk keeps the old state or the new one, whatever interrupts a write, and it writes only what changed."""

from __future__ import annotations

import errno
import itertools
import os
import random
import signal
import stat
import subprocess
import sys
import threading
from collections import deque
from contextlib import closing
from dataclasses import dataclass

import pytest

from faultlab.live.nodes import disk as disk_module
from faultlab.live.nodes.delta import snapshot
from faultlab.live.nodes.disk import FILE_NAME, Disk, DiskError
from faultlab.sim.codec import Classes, pack, unpack
from faultlab.sim.plain import plain
from tests.sampling import examples

STATES = [{}, *({"term": n, "log": [(term, "é\n\x1e") for term in range(n)]} for n in (1, 2, 3))]


@dataclass
class Entry:
    term: int


def stored(folder):
    with closing(Disk(folder)) as disk:
        return disk.contents


@pytest.fixture
def no_fsync(monkeypatch):
    """For tests that open thousands of disks and don't depend on durability."""
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)


@pytest.fixture
def ends(tmp_path):
    """Save STATES in tmp_path, and return the size of the file after each one."""
    sizes = []
    with closing(Disk(tmp_path)) as disk:
        for state in STATES:
            disk.save(state)
            sizes.append((tmp_path / FILE_NAME).stat().st_size)
    return sizes


@pytest.mark.parametrize("on_file", [True, False])
def test_save_returns_the_names_that_changed(tmp_path, on_file):
    with closing(Disk(tmp_path / "a" / "b" if on_file else None)) as disk:
        assert disk.save({"term": 1, "log": [(1, "x")], "vote": None}) == ["log", "term", "vote"]
        written = disk.bytes_written
        assert disk.save({"term": 1, "log": [(1, "x")], "vote": None}) == []
        assert disk.bytes_written == written
        assert disk.save({"term": True, "log": [(1, "x")]}) == ["term", "vote"]
        assert (disk.bytes_written > written) == on_file


@pytest.mark.parametrize(
    "read",
    [
        lambda draft: draft["log"],
        lambda draft: draft.get("log"),
        lambda draft: draft.pop("log"),
        lambda draft: draft.setdefault("log", []),
        lambda draft: draft.popitem()[1],
        lambda draft: next(iter(draft.values())),
        lambda draft: next(iter(draft.items()))[1],
        lambda draft: draft.copy()["log"],
        lambda draft: dict(draft)["log"],
        lambda draft: {**draft}["log"],
        lambda draft: (draft | {})["log"],
        lambda draft: ({} | draft)["log"],
    ],
)
def test_neither_a_draft_nor_the_node_can_change_what_is_stored(read):
    disk, log = Disk(None), [[1]]
    disk.save({"log": log})
    log[0].append("from the node")
    read(disk.draft())[0].append("from the draft")
    assert disk.contents == {"log": [[1]]}


def test_a_draft_edited_in_place_is_saved(tmp_path, ends):
    with closing(Disk(tmp_path)) as disk:
        draft = disk.draft()
        draft["log"].append((9, "y"))
        assert draft["log"] is draft["log"]
        assert disk.save(draft) == ["log"]
    assert stored(tmp_path) == {"term": 3, "log": [*STATES[-1]["log"], (9, "y")]}


def test_a_whole_draft_can_be_sent_or_kept():
    disk = Disk(None)
    disk.save({"log": [1]})
    for copy in (unpack(pack(disk.draft())), plain(disk.draft()), snapshot(disk.draft())):
        copy["log"].append(2)
        copy["term"] = 1
        assert unpack(pack(copy)) == {"log": [1, 2], "term": 1}
    assert disk.contents == {"log": [1]}


def test_a_bad_value_is_named_as_in_the_simulator():
    with pytest.raises(TypeError, match=r"^A can't store ctx\.disk\['log'\]\[1\]: lock objects can't be copied$"):
        Disk(None).save({"log": [1, threading.Lock()]}, "A")


def test_a_restarted_node_gets_its_own_classes_back(tmp_path):
    log = deque(maxlen=3)
    with closing(Disk(tmp_path)) as disk:
        for term in range(5):
            log.append(Entry(term))
            log[0].term += 10
            disk.save({"log": log})
    with closing(Disk(tmp_path, Classes(Entry))) as disk:
        assert disk.draft()["log"] == log
        assert disk.draft()["log"].maxlen == 3


@pytest.mark.parametrize("draft", [{1: 2}, {"log": [(1, sys.stdout)]}, {"x": float("nan")}])
def test_a_bad_value_changes_nothing(tmp_path, ends, draft):
    with closing(Disk(tmp_path)) as disk:
        with pytest.raises(TypeError):
            disk.save(draft)
        assert disk.contents == STATES[-1]
    assert stored(tmp_path) == STATES[-1]


@pytest.mark.parametrize("tail", [b"", bytes(300), random.Random(0).randbytes(300), b'\x1e00000000[9,["=",1]]\n'])
def test_a_write_torn_at_any_byte_leaves_the_old_state(tmp_path, no_fsync, ends, tail):
    whole = (tmp_path / FILE_NAME).read_bytes()
    for size in range(ends[0], len(whole) + 1):
        (tmp_path / FILE_NAME).write_bytes(whole[:size] + tail)
        with closing(Disk(tmp_path)) as disk:
            assert disk.contents == STATES[sum(end <= size for end in ends) - 1]
            disk.save({"after": size})
        assert stored(tmp_path) == {"after": size}


def test_damage_before_the_last_record_is_reported_and_the_file_is_kept(tmp_path, no_fsync, ends):
    path = tmp_path / FILE_NAME
    whole = path.read_bytes()
    flipped = (whole[:at] + bytes([whole[at] ^ 0x40]) + whole[at + 1 :] for at in range(ends[-2]))
    record_missing = whole[: ends[0]] + whole[ends[1] :]
    for damaged in [*flipped, record_missing, whole[: ends[0] - 1], b""]:
        path.write_bytes(damaged)
        with pytest.raises(DiskError, match=rf"^\S+{FILE_NAME} is corrupt at byte \d+\.$"):
            Disk(tmp_path)
        assert path.read_bytes() == damaged


def test_a_newer_format_is_refused(tmp_path):
    (tmp_path / FILE_NAME).write_bytes(b"faultlab disk 2\n")
    with pytest.raises(DiskError, match="format version 2"):
        Disk(tmp_path)


def test_a_file_in_place_of_the_folder_is_reported(tmp_path):
    (tmp_path / "a").touch()
    with pytest.raises(DiskError, match="Can't open the data folder"):
        Disk(tmp_path / "a")


def test_the_file_and_its_folders_are_synced_before_save_returns(tmp_path, monkeypatch):
    calls = []

    def spy(name, describe):
        real = getattr(os, name)
        monkeypatch.setattr(os, name, lambda *args: (calls.append(describe(args[0])), real(*args))[1])

    spy("pwrite", lambda _file: "write")
    spy("replace", lambda _path: "rename")
    spy("fsync", lambda file: os.fstat(file).st_ino if stat.S_ISDIR(os.fstat(file).st_mode) else "sync")
    with closing(Disk(tmp_path / "a")) as disk:
        parent, folder = tmp_path.stat().st_ino, (tmp_path / "a").stat().st_ino
        assert calls == [parent, "write", "sync", "rename", folder]
        calls.clear()
        disk.save({"x": 1})
        assert calls == ["write", "sync"]
        calls.clear()
        disk.save({"x": "x" * 2 * disk_module.COMPACT_MIN_BYTES})
        assert calls == ["write", "sync", "write", "sync", "rename", folder]


@pytest.mark.parametrize("permanent", [False, True])
def test_a_full_disk_at_any_step_of_a_save_or_compaction_loses_nothing(tmp_path, no_fsync, monkeypatch, permanent):
    monkeypatch.setattr(disk_module, "COMPACT_MIN_BYTES", 0)
    old, new = {"x": 1}, {"x": "x" * 500}
    outcomes = []
    for failing in range(11):
        with closing(Disk(tmp_path / str(failing))) as disk, monkeypatch.context() as patches:
            disk.save(old)
            steps = itertools.count()

            def fail_or(real, *args, steps=steps, failing=failing):
                step = next(steps)
                if step == failing or (permanent and step > failing):
                    raise OSError(errno.ENOSPC, "No space left on device")
                return real(*args)

            def short_write(file, data, offset, real=os.pwrite):
                return real(file, data[:200], offset)

            for name, real in {"pwrite": short_write, "fsync": os.fsync, "replace": os.replace}.items():
                patches.setattr(os, name, lambda *args, real=real: fail_or(real, *args))
            try:
                disk.save(new)
                outcomes.append(new)
            except DiskError as error:
                assert str(error).endswith("No space left on device. Earlier writes are safe.")
                outcomes.append(old)
            patches.undo()
            assert disk.contents == outcomes[-1]
            disk.save({**disk.contents, "later": True})
        assert os.listdir(tmp_path / str(failing)) == [FILE_NAME]
        assert stored(tmp_path / str(failing)) == {**outcomes[-1], "later": True}
    assert outcomes == [old] * 4 + [new] * 7  # three short writes and a sync, then the compaction


WRITER = """
import sys
from faultlab.live.nodes import disk

disk.COMPACT_FACTOR, disk.COMPACT_MIN_BYTES = 1, 100  # so that many kills land in a compaction
store = disk.Disk(sys.argv[1])
log = store.draft().get("log", [])
while True:
    log.append((len(log), "value"))
    store.save({"log": log, "length": len(log)})
    print(len(log), flush=True)
"""


@pytest.mark.slow
def test_a_killed_writer_keeps_what_it_acknowledged_and_releases_the_folder(tmp_path):
    rng = random.Random(0)
    for _ in range(examples(5)):
        with subprocess.Popen([sys.executable, "-c", WRITER, tmp_path], stdout=subprocess.PIPE) as writer:
            try:
                lines = [writer.stdout.readline() for _ in range(rng.randrange(1, 20))]
                with pytest.raises(DiskError, match="Another node is using"):
                    Disk(tmp_path)
            finally:
                writer.send_signal(signal.SIGKILL)
            acknowledged = int([*lines, *writer.stdout][-1])
        contents = stored(tmp_path)
        assert contents["length"] in (acknowledged, acknowledged + 1)
        assert contents["log"] == [(n, "value") for n in range(contents["length"])]


def test_an_unfinished_compaction_is_discarded(tmp_path, ends):
    (tmp_path / f"{FILE_NAME}.new").write_bytes(b"faultlab disk 1\n\x1e12")
    assert stored(tmp_path) == STATES[-1]
    assert os.listdir(tmp_path) == [FILE_NAME]


def test_compaction_bounds_the_file_at_a_constant_cost_per_save(tmp_path, no_fsync, monkeypatch):
    monkeypatch.setattr(disk_module, "COMPACT_MIN_BYTES", 1000)
    costs = []
    for length in (30, 300):
        log = [(n, "value") for n in range(length)]
        with closing(Disk(tmp_path / str(length))) as disk:
            disk.save({"log": log})
            start = disk.bytes_written
            for n in range(4 * length):
                log[-1] = (n, "value")
                disk.save({"log": log})
            costs.append((disk.bytes_written - start) / (4 * length))
        assert (tmp_path / str(length) / FILE_NAME).stat().st_size < 3 * start + 1000
        assert stored(tmp_path / str(length)) == {"log": log}
    assert costs[1] < 1.3 * costs[0]

"""A cluster member's disk doesn't open once it has lost anything that it synced, but it survives any crash."""

import itertools
import os
import shutil
from contextlib import closing, suppress

import pytest

from faultlab.live.nodes import disk as disk_module
from faultlab.live.nodes.disk import DiskError, _MemberDisk

STATES = [{"term": term, "log": list(range(term))} for term in (1, 2, 3)]
# What release 9a5f952 wrote for {"term": 1} and then {"term": 2, "log": [(1, "x")]}.
RELEASED = (
    b"faultlab disk 1\n"
    b'\x1e7af2f7ca[0,["=",["d"]]]\n'
    b'\x1e7e07ba76[1,["d",[["=","term"]],[["=",1]]]]\n'
    b'\x1ecc71ebc2[2,["d",[[0,1],["=","log"]],[["=",2],["=",["l",["t",1,"x"]]]]]]\n'
)


@pytest.fixture(autouse=True)
def no_fsync(monkeypatch):
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)


@pytest.fixture
def log(tmp_path):
    save(tmp_path / "node", *STATES)
    return tmp_path / "node" / "disk.log"


def save(folder, *states):
    with closing(_MemberDisk(folder, None)) as disk:
        for state in states:
            disk.save(state)
        return disk


def files(folder):
    return {path: path.is_file() and path.read_bytes() for path in folder.rglob("*")}


def assert_refused(log, reason):
    before = files(log.parents[1])
    with pytest.raises(DiskError, match=reason):
        save(log.parent)
    assert files(log.parents[1]) == before


def test_truncation_at_any_byte_is_refused(log):
    log.with_suffix(".log.new").write_bytes(b"an unfinished compaction")
    for size in reversed(range(log.stat().st_size)):
        os.truncate(log, size)
        assert_refused(log, f"is truncated: it has {size} of")


def test_a_flipped_bit_is_refused_even_in_the_last_record(log):
    whole = log.read_bytes()
    for at in range(len(whole)):
        log.write_bytes(whole[:at] + bytes([whole[at] ^ 0x40]) + whole[at + 1 :])
        assert_refused(log, "is corrupt at byte")


def test_a_missing_file_or_folder_is_refused(log):
    log.unlink()
    assert_refused(log, "is missing")
    log.parent.rmdir()
    assert_refused(log, "is missing")


def test_another_nodes_file_is_refused(log, tmp_path):
    save(tmp_path / "other", *reversed(STATES), *STATES)
    shutil.copy(tmp_path / "other" / "disk.log", log)
    assert_refused(log, "isn't the file that this node last wrote")


class Killed(BaseException):
    pass


@pytest.mark.parametrize("compacts", [False, True])
def test_a_crash_at_any_byte_of_a_save_leaves_the_old_state_or_the_new_one(tmp_path, monkeypatch, compacts):
    if compacts:
        monkeypatch.setattr(disk_module, "COMPACT_FACTOR", 0)
        monkeypatch.setattr(disk_module, "COMPACT_MIN_BYTES", 0)
    found = []
    for limit in itertools.count():
        folder, written = tmp_path / str(limit), itertools.count()

        def write_one_byte_at_a_time(file, data, offset, real=os.pwrite, written=written, limit=limit):
            for at in range(len(data)):
                if next(written) == limit:
                    raise Killed
                real(file, data[at : at + 1], offset + at)
            return len(data)

        save(folder, STATES[0])
        with closing(_MemberDisk(folder, None)) as disk, monkeypatch.context() as patches:
            patches.setattr(os, "pwrite", write_one_byte_at_a_time)
            with suppress(Killed):
                disk.save(STATES[1])
                break
        recovered = save(folder)
        found.append(STATES.index(recovered.contents))
        assert recovered.warnings == []
        save(folder, STATES[2])
        assert save(folder).contents == STATES[2]
    assert found == sorted(found) and set(found) == {0, 1}


def test_a_released_disk_opens_unchanged_and_is_protected_from_then_on(tmp_path):
    log = tmp_path / "node" / "disk.log"
    log.parent.mkdir()
    log.write_bytes(RELEASED)
    assert save(log.parent).contents == {"term": 2, "log": [(1, "x")]}
    assert log.read_bytes() == RELEASED
    log.write_bytes(RELEASED[:-1])
    assert_refused(log, "is truncated")


def test_without_a_watermark_an_incomplete_record_is_dropped_with_a_warning(log, tmp_path):
    (tmp_path / "synced-node").write_bytes(b"unreadable")
    os.truncate(log, log.stat().st_size - 1)
    disk = save(log.parent)
    assert disk.contents == STATES[-2]
    assert ["ended in an incomplete record" in line for line in disk.warnings] == [True]

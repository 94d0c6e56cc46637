"""The disk keeps the old state or the new one, whatever interrupts a write."""

from __future__ import annotations

from faultlab.live.nodes.disk import Disk


def test_what_was_saved_is_there_after_reopening(tmp_path):
    disk = Disk(tmp_path / "a")
    assert disk.save({"term": 1, "log": [(1, "x")]}) == ["log", "term"]
    draft = disk.draft()
    draft["log"].append((1, "y"))
    assert disk.save(draft) == ["log"]
    disk.close()
    assert Disk(tmp_path / "a").contents == {"term": 1, "log": [(1, "x"), (1, "y")]}

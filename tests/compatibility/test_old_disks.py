"""A real node starts from the data folder that an earlier release wrote."""

import contextlib
import shutil

import pytest

from faultlab.live.nodes.disk import Disk, _MemberDisk
from faultlab.sim.codec import Classes
from tests.compatibility.record_disk import LAST, Entry, Role
from tests.compatibility.releases import each_saved

OPENERS = {"alone": Disk, "in a cluster": lambda folder, classes: _MemberDisk(folder, classes, existed=True)}


@each_saved("disk")
@pytest.mark.parametrize("open_disk", OPENERS.values(), ids=OPENERS)
def test_a_disk_has_the_same_values_and_accepts_new_ones(saved, open_disk, tmp_path):
    folder = shutil.copytree(saved, tmp_path / "A")
    with contextlib.closing(open_disk(folder, Classes(Entry, Role))) as disk:
        assert disk.contents == LAST
        assert list(map(type, disk.contents.values())) == list(map(type, LAST.values()))
        draft = disk.draft()
        draft["term"] = 3
        assert disk.save(draft) == ["term"]
    with contextlib.closing(open_disk(folder, Classes(Entry, Role))) as disk:
        assert disk.contents == LAST | {"term": 3}

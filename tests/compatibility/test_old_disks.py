"""A real node starts from the data folder that an earlier release wrote."""

import contextlib
import shutil
from collections import defaultdict

import pytest

from faultlab.live.nodes.disk import Disk, _MemberDisk
from faultlab.sim.codec import Classes, unpack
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


class Store:
    def on_start(self, step):
        def bump(n):
            return n + step

        return {"counts": defaultdict(lambda: 7, a=1), "bump": bump, "scale": lambda n: n * step}


# What Python 3.11 wrote for `Store().on_start(3)`. Each function's name ends with a hash of that version's bytecode.
WITH_FUNCTIONS = (
    b'faultlab disk 1\n\x1e7af2f7ca[0,["=",["d"]]]\n'
    b'\x1e712e8b60[1,["d",[["=","counts"],["=","bump"],["=","scale"]],[["=",["o","standard","defaultdict",2,'
    b'["o","function","__main__:Store.on_start.<locals>.<lambda>#0365c653",0],["d","a",1]]],'
    b'["=",["o","function","__main__:Store.on_start.<locals>.bump#af1fe433",0,"step",3]],'
    b'["=",["o","function","__main__:Store.on_start.<locals>.<lambda>#a0d29437",0,"step",3]]]]]\n'
)


def test_functions_that_another_python_stored_still_run(tmp_path):
    (tmp_path / "disk.log").write_bytes(WITH_FUNCTIONS)
    with contextlib.closing(Disk(tmp_path, Classes(Store))) as disk:
        counts, bump, scale = disk.contents.values()
    assert (counts["a"], counts["new"], bump(1), scale(2)) == (1, 7, 4, 6)


def test_a_lambda_that_could_be_either_of_two_runs_neither():
    def on_start():
        return lambda: 0, lambda: 7

    name = f"__main__:{on_start.__qualname__}.<locals>.<lambda>#0365c653"
    with pytest.raises(KeyError, match="isn't available"):
        unpack(["o", "function", name, 0], Classes(on_start))()

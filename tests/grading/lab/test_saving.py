"""A save replaces a file whole, and only if nobody else has written it."""

import pytest
from jupyter_server.services.contents.filemanager import FileContentsManager

from autograder.lab import saving
from autograder.lab.save_history import STAMP, History


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "answer.py"
    path.write_text("old")
    token = saving.CURRENT_WRITE.set(saving.ConditionalWrite(path.name, saving.digest_of(path)))
    yield path
    saving.CURRENT_WRITE.reset(token)


def writing(file):
    return saving.write_conditionally(FileContentsManager(root_dir=str(file.parent)), str(file))


def test_a_reader_sees_the_old_file_until_the_new_one_is_complete(file):
    with writing(file) as stream:
        stream.write("new")
        stream.flush()
        assert file.read_text() == "old"
    assert [path.read_text() for path in file.parent.iterdir()] == ["new"]
    assert saving.CURRENT_WRITE.get().written_digest == saving.digest_of(file)


def test_another_editors_save_during_ours_is_not_overwritten(file):
    with pytest.raises(InterruptedError), writing(file) as stream:
        stream.write("ours")
        file.write_text("theirs")
    assert [path.read_text() for path in file.parent.iterdir()] == ["theirs"]
    assert saving.CURRENT_WRITE.get().is_stale


def notebook(stamp, *sources):
    return {"cells": [{"source": source} for source in sources], "metadata": {STAMP: stamp} if stamp else {}}


@pytest.fixture
def history():
    """A new notebook that a browser has saved twice."""
    history = History()
    history.record_read(notebook(0, "a", "b"), "digest 0", was_open=False)
    for stamp in (1, 2):
        history.record_file(f"digest {stamp}", stamp, f"digest {stamp - 1}")
        history.record_write(notebook(stamp, f"a {stamp}", "b"))
    return history


@pytest.mark.parametrize(("stamp", "first_cell"), [(0, "a"), (1, "a 1")])
@pytest.mark.parametrize("second_cell", ["b", "b edited"])
def test_an_outdated_save_comes_with_the_versions_to_merge(history, stamp, first_cell, second_cell):
    lineage = history.record_read(notebook(stamp, first_cell, second_cell), "new", was_open=True)
    assert lineage["overwritten"] == {"base": notebook(stamp, first_cell, "b"), "latest": notebook(2, "a 2", "b")}


def test_a_restored_file_or_a_new_copy_replaces_the_notebook(history):
    assert history.record_read(notebook(1, "a 1", "b"), "digest 1", was_open=True) == {"savedAt": 1}
    assert history.record_read(notebook(0, "downloaded", "b"), "new", was_open=False) == {"savedAt": 0}

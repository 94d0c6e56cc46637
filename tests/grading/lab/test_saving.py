"""A save replaces a file whole, and only if nobody else has written it."""

import pytest
from jupyter_server.services.contents.filemanager import FileContentsManager

from autograder._lab import saving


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

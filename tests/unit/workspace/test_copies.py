"""What an update of the course does to the reader's copies."""

import json
from concurrent.futures import ThreadPoolExecutor

import nbformat
import pytest

from faultlab.authoring.notebooks import cell_id
from faultlab.workspace.copies import Copies

NAME = "course/en/one.ipynb"


def notebook(*texts, output="", **cell):
    """A notebook's file: the course's cell, any of the reader's, and the output that a run leaves in the first."""
    cells = [{"cell_type": "code", "source": text, "metadata": {}, "outputs": [], **cell} for text in texts]
    cells[0]["id"] = cell_id("one", nbformat.from_dict(cells[0]), {})
    if output:
        cells[0]["outputs"] = [{"output_type": "stream", "name": "stdout", "text": output}]
    metadata = {"ran": output, "faultlab": {"source": "course/src/one.md"}}
    return json.dumps({"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}).encode()


class Reader:
    """A reader's folder, and the course as it is published."""

    def __init__(self, folder):
        self.published, self.place = folder / "published", folder / "place"
        self.record = self.place / ".record.json"

    def write(self, data, name=NAME):
        (self.place / name).write_bytes(data)

    def read(self, name=NAME):
        return (self.place / name).read_bytes()

    def publish(self, data, name=NAME):
        path = self.published / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
        return self.update()

    def copies(self, **options):
        files = [path for path in self.published.rglob("*") if path.is_file()]
        originals = {path.relative_to(self.published).as_posix(): path for path in sorted(files)}
        return Copies(self.place, self.record, originals, **options)

    def update(self):
        return self.copies().update()

    def sources(self, name=NAME):
        return [cell["source"] for cell in json.loads(self.read(name))["cells"]]

    def kept(self):
        return [path.read_bytes() for path in sorted(self.place.glob("work/kept/*"))]

    def names(self):
        files = {p.relative_to(self.place).as_posix() for p in self.place.rglob("*") if p.is_file()}
        return files - {".record.json", ".faultlab.lock"}


@pytest.fixture
def reader(tmp_path):
    made = Reader(tmp_path)
    made.publish(notebook("v1"))
    return made


def test_a_copy_as_it_was_laid_out_is_replaced(reader):
    reader.publish(notebook("v2"))
    assert reader.read() == notebook("v2")
    assert reader.names() == {NAME}


@pytest.mark.parametrize("ran", [notebook("v1", output="42"), notebook("v1", "", output="an empty cell at the end")])
def test_a_copy_that_was_only_run_is_replaced_and_kept(reader, ran):
    reader.write(ran)
    [note] = reader.publish(notebook("v2"))
    assert reader.read() == notebook("v2")
    assert reader.kept() == [ran] and "work/kept/one-" in note


def test_two_runs_of_one_day_are_both_kept(reader):
    for version in (1, 2):
        reader.write(notebook(f"v{version}", output="x"))
        reader.publish(notebook(f"v{version + 1}"))
    assert set(reader.kept()) == {notebook("v1", output="x"), notebook("v2", output="x")}


def test_an_edited_copy_is_updated_once_and_kept(reader):
    reader.write(notebook("v1", "mine"))
    [note] = reader.publish(notebook("v2"))
    assert sorted(reader.sources()) == ["mine", "v2"]
    notice = json.loads(reader.read())["metadata"]["faultlab_update"]
    assert reader.read(notice["kept"]) == notebook("v1", "mine") and notice["kept"] in note
    assert reader.update() == [] and len(reader.kept()) == 1


@pytest.mark.parametrize("written", [b"no notebook at all", b""])
def test_a_corrupted_copy_stays(reader, written):
    reader.write(written)
    reader.publish(notebook("v2"))
    assert reader.read() == written


@pytest.mark.parametrize("damage", [None, b"", b"{", b"[]", b'{"version": 1, "notebooks": 7}', b'{"version": 99}'])
def test_without_a_sound_record_everything_may_be_the_reader_s(reader, damage):
    reader.record.unlink() if damage is None else reader.record.write_bytes(damage)
    reader.publish(notebook("v2"))
    assert (reader.sources(), reader.kept()) == (["v2"], [notebook("v1")])


def test_what_the_course_no_longer_has_stays(reader):
    (reader.published / NAME).unlink()
    reader.publish(notebook("other"), "course/en/two.ipynb")
    assert reader.names() == {NAME, "course/en/two.ipynb"}


def test_what_the_reader_removed_is_laid_out_again(reader):
    (reader.place / NAME).unlink()
    reader.update()
    assert reader.read() == notebook("v1")


def test_an_exercise_that_the_instructor_sent_is_not_replaced(reader):
    name = "exercises/en/one/one.ipynb"
    reader.publish(notebook("task"), name)
    reader.write(notebook("the instructor's task"), name)
    assert reader.publish(notebook("task 2"), name) == []
    assert reader.read(name) == notebook("the instructor's task")


def test_an_update_that_was_interrupted_anywhere_is_finished_by_the_next(reader, monkeypatch):
    """It stops at each of its writes in turn, as a full disk or a switched-off machine stops it."""
    from faultlab.workspace import copies

    names = [f"course/en/{name}.ipynb" for name in ("one", "run", "written")]
    for name in names:
        reader.publish(notebook("v1"), name)
    write = copies._write
    for stop in range(20):
        reader.write(notebook(f"v{stop + 1}", output="x"), names[1])
        reader.write(notebook(f"v{stop + 1}", "mine"), names[2])
        for name in names:
            (reader.published / name).write_bytes(notebook(f"v{stop + 2}"))
        left = iter(range(stop))

        def stopping(path, *arguments, left=left, **options):
            if next(left, None) is None:
                raise OSError(28, "No space left on device", str(path))
            write(path, *arguments, **options)

        monkeypatch.setattr(copies, "_write", stopping)
        try:
            reader.update()
            finished = True
        except OSError:
            finished = False
        monkeypatch.setattr(copies, "_write", write)
        reader.update()
        assert [reader.read(name) for name in names[:2]] == [notebook(f"v{stop + 2}")] * 2
        assert sorted(reader.sources(names[2])) == ["mine", f"v{stop + 2}"]
        assert {notebook(f"v{stop + 1}", output="x"), notebook(f"v{stop + 1}", "mine")} <= set(reader.kept())
        if finished:
            break
    assert finished and stop > 4


def test_a_write_that_fails_leaves_the_old_file_and_nothing_else(reader, monkeypatch):
    from pathlib import Path

    def full(self, _target):
        raise OSError(28, "No space left on device", str(self))

    monkeypatch.setattr(Path, "replace", full)
    with pytest.raises(OSError, match="No space left") as error:
        reader.publish(notebook("v2"))
    assert ".half" not in str(error.value.filename)
    monkeypatch.undo()
    assert reader.read() == notebook("v1")
    assert reader.names() == {NAME}


def test_updates_at_once_do_no_harm(reader):
    reader.write(notebook("v1", output="x"))
    (reader.published / NAME).write_bytes(notebook("v2"))
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda _: reader.update(), range(16)))
    assert reader.read() == notebook("v2")
    assert reader.kept() == [notebook("v1", output="x")]


def test_where_originals_are_shown_only_what_was_taken_is_copied(tmp_path):
    reader = Reader(tmp_path)
    (reader.published / "course/en").mkdir(parents=True)
    (reader.published / NAME).write_bytes(notebook("v1"))
    copies = reader.copies(shows_originals=True)
    assert copies.update() == []
    assert not reader.place.exists()
    assert copies.take(NAME).read_bytes() == notebook("v1")
    reader.write(notebook("v1", output="x"), f"work/{NAME}")
    assert copies.take(NAME).read_bytes() == notebook("v1", output="x")
    (reader.published / NAME).write_bytes(notebook("v2"))
    copies.update()
    assert len(reader.names()) == len(reader.kept()) == 1, "the original is seen again"


def test_editing_a_copy_announces_no_update_until_there_is_one(reader):
    reader.write(notebook("v1", "mine"))
    assert reader.update() == [] and reader.names() == {NAME}

"""A notebook downloaded from a browser is handed in from where it lies, and nothing in `work/` is lost."""

import json
import os

import pytest
from click.testing import CliRunner

from autograder.cli import main
from autograder.workflow.downloaded import newer_download

IN_THE_BROWSER = {"name": "python", "display_name": "Python (Pyodide)", "language": "python"}


def submit(path, ok=True):
    result = CliRunner().invoke(main, ["--language", "en", "submit", str(path), "--student", "ada"])
    assert (result.exit_code == 0) is ok, result.output
    return result.output


@pytest.fixture
def download(tiny, tmp_path):
    """A solved notebook as JupyterLite saves it, and as a browser names its second download."""
    notebook = tiny.filled()
    notebook["metadata"] = {**notebook.get("metadata", {}), "kernelspec": IN_THE_BROWSER}
    path = tmp_path / "counter (1).ipynb"
    path.write_text(json.dumps(notebook))
    return path


def test_a_downloaded_notebook_becomes_the_copy_in_work_and_is_handed_in(tiny, download):
    own = tiny.root / "work" / "counter" / "counter.ipynb"
    own.parent.mkdir(parents=True, exist_ok=True)
    own.write_text('{"cells": [], "notes": "mine"}')
    output = submit(download)
    assert "Submitted counter." in output
    assert own.read_bytes() == download.read_bytes()
    kept = list((tiny.root / "work" / "kept").glob("counter-*/counter.ipynb"))
    assert [path.read_text() for path in kept] == ['{"cells": [], "notes": "mine"}']
    assert "Moved your previous copy to" in output

    assert "kept" not in submit(download), "the same file again replaces nothing"
    assert "Submitted counter." in submit(own)


def test_a_download_next_to_the_copy_in_work_is_the_one_that_is_submitted(tiny, download):
    submit(download)
    own = tiny.root / "work" / "counter" / "counter.ipynb"
    later = own.with_name("counter (2).ipynb")
    later.write_bytes(download.read_bytes() + b"\n")
    assert "newer" not in submit(later)
    assert own.read_bytes() == later.read_bytes()
    assert [path.read_bytes() for path in tiny.root.glob("work/kept/counter-*.ipynb")] == [download.read_bytes()]


def test_an_earlier_download_is_submitted_with_a_warning_about_the_latest(tiny, download):
    earlier = download.with_name("exercises_en_counter_counter.ipynb")
    earlier.write_bytes(download.read_bytes() + b"\n")
    os.utime(earlier, (0, 0))
    output = submit(earlier)
    assert "Submitted counter." in output and f"`faultlab submit '{download}'`" in output
    assert "newer" not in submit(download)


@pytest.mark.parametrize(
    ("text", "says"),
    [
        (None, "No notebook found"),
        ("", "The file is empty"),
        ('{"cells": [', "The notebook is corrupted"),
        ('{"cells": [{"cell_type": "code", "source": "1", "metadata": {}}]}', "doesn't match any assignment"),
    ],
)
def test_a_bad_file_is_told_in_one_line_and_changes_nothing(tiny, tmp_path, text, says):
    own = tiny.root / "work" / "counter" / "counter.ipynb"
    own.parent.mkdir(parents=True, exist_ok=True)
    own.write_text("mine")
    path = tmp_path / "counter.ipynb"
    if text is not None:
        path.write_text(text)
    output = submit(path, ok=False)
    assert says in output and len(output.splitlines()) == 1
    assert own.read_text() == "mine"


def test_a_newer_notebook_with_an_unrelated_name_is_not_a_later_download(tmp_path):
    first = tmp_path / "counter.ipynb"
    first.write_text("answers")
    os.utime(first, (0, 0))
    (tmp_path / "notes.ipynb").write_text("notes")
    assert newer_download(first, "counter") is None

"""A formatter's changes aren't the learner's work."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.grading.submissions.test_edited_notebooks import EXERCISES, PROSE, WRITTEN, Notebook

pytestmark = pytest.mark.slow

STYLES = {
    "default": [],
    "narrow": ["line-length = 50", "format.quote-style = 'single'", "format.indent-style = 'tab'"],
    "wide": ["line-length = 300", "indent-width = 2", "format.skip-magic-trailing-comma = true"],
}
COPIES = [(path.stem, path.parts[-3]) for path in sorted(EXERCISES.glob("*/*/*.ipynb"))]


def reformat(notebook: Notebook, style: str, folder: Path) -> None:
    path = folder / "copy.ipynb"
    path.write_text(json.dumps(notebook.data), "utf-8")
    options = [f"--config={setting}" for setting in STYLES[style]]
    subprocess.run(
        [sys.executable, "-m", "ruff", "format", "-q", "--isolated", "--no-cache", *options, path], check=True
    )
    before = [cell["source"] for cell in notebook.cells]
    for cell, formatted in zip(notebook.cells, json.loads(path.read_bytes())["cells"], strict=True):
        cell["source"] = "".join(formatted["source"])
    assert [cell["source"] for cell in notebook.cells] != before


@pytest.mark.parametrize("style", STYLES)
@pytest.mark.parametrize(("name", "language"), COPIES)
def test_a_formatted_copy_is_graded_like_an_untouched_one(name: str, language: str, style: str, tmp_path: Path) -> None:
    notebook = Notebook(name, language, summary=True)
    untouched = notebook.examine()
    reformat(notebook, style, tmp_path)
    assert notebook.examine() == untouched


@pytest.mark.parametrize("style", STYLES)
@pytest.mark.parametrize(("addition", "flagged"), [("tries = 3", []), ("%time 1", []), (f"# {PROSE}", [WRITTEN])])
def test_only_the_learners_words_in_a_formatted_cell_may_be_an_answer(
    addition: str, flagged: list[str], style: str, tmp_path: Path
) -> None:
    notebook = Notebook()
    reformat(notebook, style, tmp_path)
    drill = next(cell for cell in notebook.cells if cell["source"].startswith("# The drill."))
    drill["source"] += f"\n{addition}"
    assert notebook.examine().doubtful == flagged

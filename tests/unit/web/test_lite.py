"""The notebooks of the site say what is true in a browser."""

from __future__ import annotations

import copy
import json
from pathlib import Path

import nbformat
import pytest

from autograder.submissions import sanitize
from autograder.workflow.course import trusted_in
from faultlab.authoring.build import ROOT
from web.exercises import adapt_exercise
from web.lite import adapt_chapter, settings
from web.outline import names


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "ru"])
def test_a_chapter_leads_to_its_exercise_and_asks_for_no_terminal(language: str) -> None:
    for name in names():
        path = Path("course", language, f"{name}.ipynb")
        notebook = json.loads((ROOT / path).read_text("utf-8"))
        text = ["".join(cell["source"]) for cell in adapt_chapter(notebook, name, language)["cells"]]
        assert not [cell for cell in text if "faultlab fetch" in cell or "../work/" in cell]
        path = Path("exercises", language, name, f"{name}.ipynb")
        assert len([cell for cell in text if f"](../../{path.as_posix()})" in cell]) == (ROOT / path).exists()


@pytest.mark.parametrize("language", ["en", "ru"])
def test_an_exercise_says_how_to_submit_it_and_its_released_cells_are_untouched(language: str) -> None:
    paths = sorted(Path(ROOT, "exercises", language).glob("*/*.ipynb"))
    assert len(paths) == 10
    for path in paths:
        before = json.loads(path.read_text("utf-8"))
        after = adapt_exercise(before, path.stem, language)
        text = "".join("".join(cell["source"]) for cell in after["cells"])
        if path.stem == "capstone-ledger":
            assert "PostgreSQL" in after["cells"][0]["source"] and "`make lab`" in after["cells"][0]["source"]
        else:
            assert f"`{path.name}`" in after["cells"][1]["source"] and "`make lab`" in after["cells"][1]["source"]
        assert "nbgrader" not in text.lower()
        assert settings()["chapters"][path.stem] in names()
        assert [cell for cell in after["cells"] if not cell["id"].startswith("faultlab-site-")] == before["cells"]


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "ru"])
def test_the_grader_does_not_take_the_sites_instructions_for_the_learners_text(language: str) -> None:
    old_paragraph = {
        "en": "Your work is saved in this browser. To submit it, run `faultlab submit 3.1-cap.ipynb`.",
        "ru": "Ваше решение хранится в этом браузере. Чтобы сдать его, выполните `faultlab submit 3.1-cap.ipynb`.",
    }
    for path in sorted(Path(ROOT, "exercises", language).glob("*/*.ipynb")):
        released = nbformat.read(path, 4)
        on_site = adapt_exercise(released, path.stem, language)
        stored_earlier = copy.deepcopy(released)
        stored_earlier.cells[0].source += f"\n\n{old_paragraph[language]}"
        expected, *others = (
            sanitize.examine(json.dumps(notebook).encode(), trusted_in(released), [released]).findings
            for notebook in (released, on_site, stored_earlier)
        )
        assert others == [expected, expected]


def test_the_grader_shows_what_a_learner_wrote_in_a_cell_of_the_site() -> None:
    """Other editors, such as VS Code, ignore that the cell is read-only."""
    released = nbformat.read(ROOT / "exercises/en/3.1-cap/3.1-cap.ipynb", 4)
    notebook = adapt_exercise(released, "3.1-cap", "en")
    next(cell for cell in notebook["cells"] if cell["id"].startswith("faultlab-site-"))["source"] += "\n\nMy answer."
    examined = sanitize.examine(json.dumps(notebook).encode(), trusted_in(released), [released])
    assert "My answer." in json.dumps(examined.notebook)

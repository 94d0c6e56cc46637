"""A worksheet and a set-aside score from an earlier release still work. `record_moodle.py` describes the sample."""

import shutil
from pathlib import Path

import pytest
from nbgrader.api import Gradebook

from tests.compatibility.courses import faultlab, restore_databases, rows_of
from tests.compatibility.releases import each_saved

NAME = "rate-limiter"

pytestmark = [each_saved("moodle"), pytest.mark.slow]


@pytest.fixture
def root(saved: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    folder = shutil.copytree(saved, tmp_path / "course")
    restore_databases(folder)
    monkeypatch.setenv("FAULTLAB_ROOT", str(folder))
    return folder


def exported_grades(root: Path) -> list[str]:
    faultlab("export", "--worksheet", "--assignment", NAME, str(root / "now.csv"))
    return [row["Grade"] for row in rows_of(root / "now.csv")]


def test_the_stored_worksheet_is_filled_in_as_it_was(root: Path) -> None:
    assert exported_grades(root) == ["", "9.50"]
    assert rows_of(root / "now.csv") == rows_of(root / "filled.csv")


@pytest.mark.sandbox
def test_a_set_aside_score_returns_with_its_answer(root: Path) -> None:
    first_answer = root / "build" / "source" / "en" / NAME / f"{NAME}.ipynb"
    faultlab("import", str(first_answer), "--student", "ada")
    faultlab("grade", NAME)
    assert exported_grades(root) == ["9.50", "9.50"]
    with Gradebook(f"sqlite:///{root}/grading/gradebook.db") as gradebook:
        assert "Add jitter." in gradebook.find_comment("limits-reasons", NAME, NAME, "ada").comment

"""A learner on a Mac fetches, submits, and grades a real exercise with no flag. `as_a_mac.py` simulates the Mac."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest

from faultlab.authoring.build import ROOT, read_source
from faultlab.live.postgres import binaries
from tests.commands import faultlab
from tests.servers import require

pytestmark = pytest.mark.slow
thorough = pytest.mark.thorough


@pytest.fixture
def grade(tmp_path, monkeypatch, empty_gradebook):
    """Grade the reference solution after `edit` has changed each answer cell. Returns the output and the verdicts."""
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.delenv("JUPYTERHUB_USER", raising=False)
    (tmp_path / "grading").mkdir()
    shutil.copy(empty_gradebook, tmp_path / "grading" / "gradebook.db")

    def run(name, edit=lambda source: source):
        for folder in (ROOT / "exercises").glob(f"*/{name}"):
            shutil.copytree(folder, tmp_path / folder.relative_to(ROOT))
        faultlab("fetch", name)
        path = tmp_path / "work" / name / f"{name}.ipynb"
        notebook, solved = nbformat.read(path, 4), answers(read_source(ROOT / "solutions" / f"{name}.md").notebook)
        for grade_id, cell in answers(notebook).items():
            cell.source = edit(solved[grade_id].source)
        nbformat.write(notebook, path)
        faultlab("submit", name)
        command = [sys.executable, Path(__file__).with_name("as_a_mac.py"), "grade", name]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=1200)
        assert done.returncode == 0, done.stdout + done.stderr
        (record,) = (json.loads(p.read_text("utf-8")) for p in tmp_path.glob("grading/autograded/*/*/verdicts.json"))
        assert record["sandbox"] == "none"
        return done.stdout + done.stderr, record["verdicts"]

    return run


def answers(notebook):
    about = ((cell, cell.metadata.get("nbgrader", {})) for cell in notebook.cells if cell.cell_type == "code")
    return {a["grade_id"]: cell for cell, a in about if a.get("solution")}


@pytest.mark.parametrize(
    "name",
    [
        "3.3-backup",
        pytest.param("3.2-resilience", marks=thorough),
        pytest.param("3.5-consensus", marks=thorough),
        pytest.param("capstone-ledger", marks=thorough),
    ],
)
def test_the_reference_solution_gets_full_marks(grade, name):
    if name == "capstone-ledger":
        require(binaries.programs)
    output, verdicts = grade(name)
    assert verdicts and {k: v["message"] for k, v in verdicts.items() if v["score"] != v["points"]} == {}
    (notice,) = [line for line in output.splitlines() if "sandbox" in line or "Warning" in line]
    assert notice.startswith("No sandbox is available on this computer, so your own code runs without one")


@thorough
@pytest.mark.parametrize("runaway", ["while True: pass", "hog = []\nwhile True: hog.append(b'x' * 10**7)"])
def test_runaway_code_costs_only_its_own_task(grade, runaway):
    _output, verdicts = grade("3.3-backup", lambda code: runaway if "def worst_case" in code else code)
    assert {v["check"].partition(".")[0] for v in verdicts.values() if v["score"] != v["points"]} == {"objectives"}

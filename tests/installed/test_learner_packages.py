"""The course works without the test tools, which `make lab` doesn't install but every other test has available."""

from __future__ import annotations

import ast
import os
import subprocess
import sys
from importlib.metadata import packages_distributions
from pathlib import Path

import nbformat
import pytest
from IPython.core.inputtransformer2 import TransformerManager
from nbclient import NotebookClient
from packaging.utils import canonicalize_name

from install import LIST, ROOT, names

CHAPTERS = sorted((ROOT / "course" / "en").glob("*.ipynb"))
# These libraries import optional dependencies at run time, which no scan of our own imports can find.
OPTIONAL_FEATURES = """
import io, urllib.request
from matplotlib.figure import Figure
from faultlab.live import S3Server, dask_client

with S3Server() as server:
    server.operation("key", b"value")
    assert server.objects() == {"key": b"value"}
with dask_client(workers=0) as cluster:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    assert b"Bokeh.embed" in direct.open(cluster.dashboard_link, timeout=60).read()
Figure().savefig(io.BytesIO(), format="png")
"""

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def unavailable() -> set[str]:
    """The top-level modules that are installed here but not for a learner."""
    learner = names(LIST.read_text("utf-8")) | {"faultlab"}
    installed = packages_distributions().items()
    modules = {module for module, packages in installed if learner.isdisjoint(map(canonicalize_name, packages))}
    assert {"pytest", "hypothesis", "simpy"} <= modules
    return modules - sys.stdlib_module_names


@pytest.fixture
def learner_python(unavailable: set[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Make those modules fail to import in every Python process that the test starts."""
    folder = tmp_path / "site"
    folder.mkdir()
    (folder / "sitecustomize.py").write_text(f"import sys\nsys.modules.update(dict.fromkeys({sorted(unavailable)}))\n")
    monkeypatch.setenv("PYTHONPATH", str(folder), prepend=os.pathsep)
    blocked = subprocess.run([sys.executable, "-c", "import simpy"], capture_output=True, text=True)
    assert "ModuleNotFoundError" in blocked.stderr


def imported(source: str) -> set[str]:
    """The top-level modules that `source` imports anywhere."""
    modules = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            modules += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            modules.append(node.module or "")
    return {module.partition(".")[0] for module in modules}


def test_no_notebook_imports_a_test_tool(unavailable: set[str]) -> None:
    """`tests/unit/project/test_imports.py` checks the imports of the package itself."""
    notebooks = [*(ROOT / "course").glob("??/*.ipynb"), *(ROOT / "exercises").rglob("*.ipynb")]
    to_python = TransformerManager().transform_cell
    found = {
        (module, str(path.relative_to(ROOT)))
        for path in notebooks
        for cell in nbformat.read(path, 4).cells
        if cell.cell_type == "code"
        for module in imported(to_python(cell.source))
    }
    assert {"faultlab", "urllib3"} <= {module for module, _path in found}
    assert not {(module, path) for module, path in found if module in unavailable}


@pytest.mark.usefixtures("learner_python")
def test_s3_the_dask_dashboard_and_figures_work(tmp_path: Path) -> None:
    command = [sys.executable, "-c", OPTIONAL_FEATURES]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stderr[-3000:]


@pytest.mark.thorough
@pytest.mark.usefixtures("learner_python")
@pytest.mark.parametrize("chapter", CHAPTERS, ids=lambda path: path.stem)
def test_every_chapter_runs(chapter: Path, tmp_path: Path) -> None:
    notebook = nbformat.read(chapter, 4)
    NotebookClient(notebook, timeout=600, resources={"metadata": {"path": str(tmp_path)}}).execute()
    assert all(cell.execution_count for cell in notebook.cells if cell.cell_type == "code" and cell.source)

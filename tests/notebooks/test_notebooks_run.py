"""The exercises run in a learner's own kernel: as they are released, and with the instructor's answers.

Each demo must print its prediction's answer. Chapters run in JupyterLab (`tests/browser/test_notebooks.py`). That the
answers have full marks is seen where they are graded (`tests/grading/test_exercise_graded.py`).
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import nbformat
import pytest
from IPython.core.inputtransformer2 import TransformerManager
from jupyter_client import BlockingKernelClient
from jupyter_client.manager import start_new_kernel
from nbclient import NotebookClient
from nbformat import NotebookNode

from faultlab.authoring import build, markdown
from tests.notebooks.predictions import predictions_of, text_of
from tests.sampling import sampled

ASSIGNMENTS = sorted((build.ROOT / markdown.ASSIGNMENTS).glob("*.md"))
CASES = [(path, language) for path in ASSIGNMENTS for language in build.LANGUAGES]

pytestmark = pytest.mark.slow


def name(path: Path, language: str) -> str:
    return f"{path.stem}-{language}"


@pytest.fixture(scope="module")
def kernel(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BlockingKernelClient]:
    """One kernel for all the released notebooks, because importing takes longer than running them."""
    manager, client = start_new_kernel(startup_timeout=120, cwd=str(tmp_path_factory.mktemp("kernel")))
    yield client
    client.stop_channels()
    manager.shutdown_kernel(now=True)


def execute(source: str, kernel: BlockingKernelClient) -> tuple[set[str], str]:
    """Run a cell, and return the names of the exceptions that it shows, and its text."""
    messages = []
    kernel.execute_interactive(source, stop_on_error=False, allow_stdin=False, timeout=120, output_hook=messages.append)
    errors = {message["content"]["ename"] for message in messages if message["msg_type"] == "error"}
    return errors, text_of([message["content"] for message in messages if "comm" not in message["msg_type"]])


def run(notebook: NotebookNode, folder: Path) -> list[NotebookNode]:
    """The notebook's code cells with their outputs, from a new kernel."""
    NotebookClient(notebook, timeout=120, resources={"metadata": {"path": str(folder)}}).execute()
    return [cell for cell in notebook.cells if cell.cell_type == "code"]


def assert_quiet(cells: list[NotebookNode]) -> None:
    """A warning on stderr is noise to a learner, and costs points where nbgrader's own rule counts."""
    noise = [output.text for cell in cells for output in cell.outputs if output.get("name") == "stderr"]
    assert not noise, "".join(noise)


@pytest.mark.parametrize(
    ("path", "language"),
    sampled(CASES, lambda path, language: language == "en", name),
)
def test_a_released_assignment_fails_only_where_an_answer_is_missing(path: Path, language: str, kernel) -> None:
    released = nbformat.read(build.ROOT / "exercises" / language / path.stem / f"{path.stem}.ipynb", as_version=4)
    assert not execute("%reset -f", kernel)[0]
    tests, printed = 0, {}
    for cell in released.cells:
        if cell.cell_type != "code":
            continue
        ast.parse(TransformerManager().transform_cell(cell.source))
        errors, printed[cell.id] = execute(cell.source, kernel)
        if cell.metadata.get("nbgrader", {}).get("grade"):
            tests += 1
            assert errors, f"{cell.source} passes without an answer"
        else:
            expected = {"CheckFailed"} if "practice" in cell.metadata.get("tags", []) else set()
            assert errors <= {"NotImplementedError", *expected}, f"{cell.source[:200]}: {errors}"
    assert tests
    for prediction in predictions_of(path.stem):
        if language == "en" and not prediction.is_deferred:
            prediction.check(printed[prediction.cell_id])


@pytest.mark.thorough
@pytest.mark.parametrize(("path", "language"), CASES, ids=[name(*case) for case in CASES])
def test_the_instructors_answers_run_and_pass_every_visible_test(path: Path, language: str, tmp_path: Path) -> None:
    cells = run(build.in_language(build.read_source(path), language), tmp_path)
    assert_quiet(cells)
    printed = {cell.id: text_of(cell.outputs) for cell in cells}
    for prediction in predictions_of(path.stem):
        if language == "en" and prediction.is_printed:
            prediction.check(printed[prediction.cell_id])

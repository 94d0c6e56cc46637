"""A type checker sees real types in the installed package."""

import ast
import os
import shutil
import sys
from pathlib import Path

import pytest

from faultlab import live


@pytest.mark.slow
def test_a_users_project_runs_and_passes_strict_mypy(environment, tmp_path):
    shutil.copy(Path(__file__).parent / "samples" / "typed.py", tmp_path)
    options = ["--strict", f"--cache-dir={os.devnull}", "--python-executable", environment.python]
    output = environment.run(tmp_path, sys.executable, "-m", "mypy", *options, "typed.py")
    assert output.startswith("Success"), output
    assert environment.run(tmp_path, sys.executable, "typed.py") == ""


def test_the_stub_lists_every_lazy_export_of_live():
    stub = ast.parse(Path(live.__file__).with_suffix(".pyi").read_text(encoding="utf-8"))
    declared = {alias.asname: statement.module for statement in stub.body for alias in statement.names}
    assert declared == {name: f"faultlab.live.{module}" for name, module in live._MODULES.items()}

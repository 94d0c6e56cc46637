"""Lets a benchmark use the JupyterLab and Chromium fixtures of the browser tests."""

from __future__ import annotations

import importlib.util
import sys
from pathlib import Path
from types import ModuleType

import pytest

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT))


def load() -> ModuleType:
    spec = importlib.util.spec_from_file_location("browser_conftest", ROOT / "tests" / "browser" / "conftest.py")
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def run_tests_of_main() -> None:
    """Run the script's test functions, which record their measurements in its globals. Exits if one fails."""
    script = Path(sys.modules["__main__"].__file__)
    # Otherwise, pytest would import a second copy, with globals of its own.
    sys.modules[script.stem] = sys.modules["__main__"]
    options = ["-q", "-s", "-p", "no:cacheprovider", "--import-mode=prepend"]
    if pytest.main([str(script), *options], plugins=[load()]):
        sys.exit(1)

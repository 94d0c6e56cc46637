"""Runs each script that imports `node:test` with `node --test`, so that every pytest run includes them."""

import re
import subprocess

import pytest

from faultlab.live import conda
from tests.javascript.linters import ROOT, all_files
from tests.servers import require
from web.tools import NODE_SPEC

FILES = [ROOT / name for name in all_files() if "node:test" in (ROOT / name).read_text("utf-8")]


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.name)
def test_with_node(file):
    node = require(lambda: conda.install("Node.js", [NODE_SPEC])) / "node"
    # The extension's package.json is for JupyterLab, and doesn't declare a module type.
    command = [node, "--disable-warning=MODULE_TYPELESS_PACKAGE_JSON", "--test", "--test-reporter=spec", file]
    done = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=300)
    if done.returncode:
        pytest.fail(done.stdout + done.stderr, pytrace=False)
    # Node.js reports a file without tests as one passing test, named after the file.
    assert not re.search(rf"^✔ .*{re.escape(file.name)} ", done.stdout, re.MULTILINE), "The file has no tests."

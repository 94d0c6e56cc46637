"""Runs each `*.test.mjs` in this folder with `node --test`, so that every pytest run includes them."""

import re
import subprocess
from pathlib import Path

import pytest

from faultlab.live import conda
from tests.servers import require
from web.tools import NODE_SPEC

FILES = sorted(Path(__file__).parent.rglob("*.test.*js"))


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

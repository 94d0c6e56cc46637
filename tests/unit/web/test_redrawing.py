"""Every figure redraws in a page's runtime, with the Python code of the matplotlib version that Pyodide has."""

import io
import json
import os
import subprocess
import sys
import zipfile

import pytest

from faultlab.authoring.build import ROOT
from tests import cdn
from tests.sampling import sampled
from web import outline, python
from web.chapters import read

CHAPTERS = [name for name in outline.names() if any(cell.figure for cell in read(name, "en").cells)]
# In another process, because the runtime replaces IPython.
REDRAW = """
import asyncio, json, sys
from web.chapters import read, without_servers

cells = [cell for cell in read(*sys.argv[1:]).cells if cell.kind == "code" and not cell.installed_only]
for name in [name for name in sys.modules if name.partition(".")[0] in ("IPython", "anywidget", "faultlab")]:
    del sys.modules[name]
from web.page.runtime import page, install_stubs

install_stubs()
without_servers()
while not cells[-1].figure:
    cells.pop()
for number, cell in enumerate(cells):
    reply = json.loads(asyncio.run(page.run(number, cell.source, wants_output=cell.figure)))
    assert reply["error"] is None, reply["error"]
    assert not cell.figure or "<path" in reply["shown"][-1]["text"], cell.source
print(sys.modules["matplotlib"].__version__)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "language"),
    sampled(
        [(name, language) for name in CHAPTERS for language in ("en", "ru")],
        lambda name, language: (name, language) == ("3.2-resilience", "ru"),
        "{}-{}".format,
    ),
)
def test_a_chapters_figures_redraw(tmp_path, name, language):
    listed = json.loads((python.fetch_pyodide() / "pyodide-lock.json").read_text("utf-8"))
    version = listed["packages"]["matplotlib"]["version"]
    with zipfile.ZipFile(io.BytesIO(cdn.wheel("matplotlib", version))) as archive:
        archive.extractall(tmp_path)
    environment = os.environ | {"PYTHONPATH": str(tmp_path), "MPLCONFIGDIR": str(tmp_path / "settings")}
    command = [sys.executable, "-c", REDRAW, name, language]
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr[-3000:]
    assert done.stdout.strip() == version

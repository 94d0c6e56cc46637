"""The course opens and runs the same way whatever the user's shell and home folder hold."""

import json
import os
import re
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
import requests
import websocket

import faultlab_launcher
from faultlab.workspace import isolation

THEME = "@jupyterlab/apputils-extension:themes"
CONDA = {"JupyterApp": {"kernel_spec_manager_class": "nb_conda_kernels.CondaKernelSpecManager"}}
FILES = {
    "other-project/typing_extensions.py": "",
    "other-project/autograder.py": "",
    ".jupyter/jupyter_config.json": json.dumps(CONDA),
    ".jupyter/jupyter_config.py": "import nb_conda_kernels",
    ".jupyter/nbgrader_config.py": "c.JudgeExecute.seeds = '7-9'",
    ".jupyter/labconfig/page_config.json": '{"disabledExtensions": {"anywidget": true}}',
    f".jupyter/lab/user-settings/{THEME.replace(':', '/')}.jupyterlab-settings": '{"theme": "JupyterLab Dark"}',
    ".local/share/jupyter/kernels/python3/kernel.json": '{"argv": ["false"], "display_name": "", "language": ""}',
    ".ipython/profile_default/startup/imports.py": "sum = None",
    ".config/matplotlib/matplotlibrc": "lines.linewidth: 9",
    "startup.py": "max = None",
}
CELL = """
import matplotlib.pyplot as plt
from autograder.workflow.course import Course
if not __debug__:
    raise RuntimeError("PYTHONOPTIMIZE has turned the assertions off")
assert sum and max
assert "inline" in plt.get_backend() and plt.rcParams["lines.linewidth"] != 9
assert Course().config.JudgeExecute.seeds == "7-9"
"""


def environment_with(home: Path) -> dict[str, str]:
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("JUPYTER", "XDG", "MPL"))}
    return variables | {"HOME": str(home), "FAULTLAB_ROOT": str(home / "course"), "FAULTLAB_LANGUAGE": "en"}


@contextmanager
def lab(environment: dict[str, str], log: Path) -> Iterator[str]:
    """Run `faultlab lab`, and yield its address."""
    command = [Path(sys.executable).with_name("faultlab"), "lab", "--", "--no-browser", "--ip=127.0.0.1"]
    with log.open("wb") as output:
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        process = subprocess.Popen(command, env=environment, start_new_session=True, **streams)
    try:
        deadline = time.monotonic() + 120
        while "Ctrl+C" not in (printed := log.read_text("utf-8")):
            assert process.poll() is None and time.monotonic() < deadline, printed
            time.sleep(0.1)
        assert "didn't load" not in printed
        yield re.findall(r"http://([^/]+)/", printed)[-1]
    finally:
        process.send_signal(signal.SIGTERM)
        process.wait()


def run_cell(address: str, token: str, code: str) -> dict[str, object]:
    kernel = requests.post(f"http://{address}/api/kernels?token={token}", timeout=120).json()["id"]
    url = f"ws://{address}/api/kernels/{kernel}/channels?token={token}"
    with closing(websocket.create_connection(url, timeout=120)) as channel:
        header = {"msg_id": uuid.uuid4().hex, "msg_type": "execute_request", "session": "", "version": "5.3"}
        request = {"header": header, "parent_header": {}, "metadata": {}, "content": {"code": code, "silent": False}}
        channel.send(json.dumps(request | {"channel": "shell"}))
        while (message := json.loads(channel.recv()))["msg_type"] != "execute_reply":
            pass
    return message["content"]


@pytest.mark.slow
def test_only_preferences_and_nbgraders_settings_reach_the_course(tmp_path: Path) -> None:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    token = uuid.uuid4().hex
    environment = environment_with(tmp_path) | {
        "PYTHONPATH": str(tmp_path / "other-project"),
        "PYTHONSTARTUP": str(tmp_path / "startup.py"),
        "PYTHONOPTIMIZE": "1",
        "MPLBACKEND": "module://another_editor",
        "JUPYTER_PATH": str(tmp_path / ".local/share/jupyter"),
        "JUPYTERLAB_DIR": str(tmp_path / "another-lab"),
        "JUPYTER_TOKEN": token,
    }
    with lab(environment, tmp_path / "lab.log") as address:
        reply = run_cell(address, token, CELL)
        assert reply["status"] == "ok", reply
        theme = requests.get(f"http://{address}/lab/api/settings/{THEME}?token={token}", timeout=120).json()
        assert theme["settings"] == {"theme": "JupyterLab Dark"}


def test_nothing_is_written_to_a_read_only_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    home = tmp_path / "home"
    home.mkdir()
    monkeypatch.setattr(os, "environ", environment_with(home))
    # Permissions wouldn't stop root.
    monkeypatch.setattr(os, "access", lambda path, _mode: not Path(path).is_relative_to(home))
    variables, options = isolation.isolate({}, tmp_path / "course", tmp_path / "scratch")
    del variables[isolation.NBGRADER_PATH]
    assert [value for value in (*variables.values(), *options) if str(home) in value] == []
    assert variables["JUPYTERLAB_SETTINGS_DIR"].startswith(str(tmp_path / "course"))
    assert list(home.iterdir()) == []


def test_pythonpath_stays_if_the_course_itself_is_on_it(monkeypatch: pytest.MonkeyPatch) -> None:
    search_path = os.pathsep.join((str(Path(faultlab_launcher.__file__).parents[1]), "/opt/dependencies"))
    monkeypatch.setenv("PYTHONPATH", search_path)
    assert faultlab_launcher.environment()["PYTHONPATH"] == search_path

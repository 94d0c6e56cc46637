"""The course opens from an environment with any path, or says which of its extensions didn't load and why."""

import contextlib
import glob
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
import requests

from faultlab.workspace.lab import LABEXTENSIONS

PREFIX = Path(sys.prefix)
WARNING = "part of the course's interface didn't load"


@contextlib.contextmanager
def lab(home, *options, python=sys.executable):
    """Open the course, and yield what it has printed by the time that it gives its address."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("JUPYTER")}
    environment |= {"HOME": str(home), "FAULTLAB_ROOT": str(home)}
    options = ("--no-browser", "--ip=127.0.0.1", *options)
    script = f"from faultlab.workspace.lab import open_lab; open_lab('en', {options}, {str(home)!r})"
    log = home / "lab.log"
    with log.open("wb") as output:
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        process = subprocess.Popen([python, "-c", script], env=environment, start_new_session=True, **streams)
    try:
        deadline = time.monotonic() + 120
        while "Ctrl+C" not in (printed := log.read_text("utf-8")):
            assert process.poll() is None and time.monotonic() < deadline, printed
            time.sleep(0.1)
        yield printed
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def link_environment(folder):
    """Give this environment a second path. JupyterLab resolves its own folder, so that one can't be a link."""
    for parent in ("", "share", "share/jupyter", "share/jupyter/lab"):
        (folder / parent).unlink(missing_ok=True)
        (folder / parent).mkdir(parents=True)
        for path in (PREFIX / parent).iterdir():
            (folder / parent / path.name).symlink_to(path)
    return folder / "bin" / Path(sys.executable).name


@pytest.mark.slow
def test_everything_loads_from_a_path_that_looks_like_a_pattern(tmp_path):
    python = link_environment(tmp_path / "[2027] SRE*?" / "venv")
    with lab(tmp_path, python=python) as printed:
        assert WARNING not in printed
        ((address, token),) = re.findall(r"(http://[^/]+)\S+token=(\w+)", printed)

        def get(path):
            return requests.get(f"{address}/{path}", params={"token": token}, timeout=60)

        page = json.loads(re.search(r'id="jupyter-config-data"[^>]*>(.*?)</script>', get("lab").text, re.S)[1])
        assert "[2027]" in page["schemasDir"] and page["faultlabLearner"] and page["terminalsAvailable"]
        names = {extension["name"] for extension in page["federated_extensions"]}
        assert names >= {"faultlab", "faultlab-grading", "anywidget", "@jupyter-widgets/jupyterlab-manager"}
        settings = {item["id"]: item["schema"] for item in get("lab/api/settings").json()["settings"]}
        assert "@jupyter-widgets/jupyterlab-manager:plugin" in settings
        assert settings["@jupyterlab/apputils-extension:notification"]["properties"]["fetchNews"]["default"] == "false"
        assert "logo-64x64" in get("api/kernelspecs").json()["kernelspecs"]["python3"]["resources"]


@pytest.mark.slow
def test_each_disabled_or_broken_server_extension_is_reported_along_with_the_address(tmp_path):
    config = tmp_path / "config.py"
    config.write_text(
        "import sys\n"
        "c.ServerApp.log_level = 'CRITICAL'\n"
        "c.ServerApp.jpserver_extensions = {'faultlab.workspace.lab': False}\n"
        "sys.modules['autograder.lab.handlers'] = None\n"  # fails when the extension loads
        "sys.modules['autograder.manual_grading'] = None\n"  # fails when it's imported
    )
    with lab(tmp_path, f"--config={config}") as printed:
        assert WARNING in printed and "token=" in printed and "Traceback" not in printed
        assert "faultlab.workspace.lab is disabled. Remove it from `jpserver_extensions`" in printed
        assert "autograder.lab failed (ModuleNotFoundError: import of autograder.lab.handlers halted" in printed
        assert "autograder.manual_grading failed (ModuleNotFoundError: import of autograder.manual_grading" in printed


@pytest.fixture
def server(tmp_path, monkeypatch):
    """A server on which everything has loaded, with its own copy of our front-end extensions."""
    monkeypatch.setenv("JUPYTER_CONFIG_DIR", str(tmp_path))
    shutil.copytree(LABEXTENSIONS, tmp_path / "ours")
    modules = json.loads((LABEXTENSIONS.parent / "settings/server.json").read_bytes())["ServerApp"]
    return SimpleNamespace(
        **modules,
        root_dir="/home/ann",
        config_file_paths=[],
        web_app=SimpleNamespace(settings={"page_config_data": {"faultlabLearner": {}}}),
        starter_app=SimpleNamespace(
            extra_labextensions_path=[str(tmp_path / "ours")],
            labextensions_path=[str(PREFIX / "share/jupyter/labextensions")],
            app_settings_dir=str(tmp_path),
        ),
    )


def problems_of(server):
    from faultlab.workspace.extension_problems import ExtensionProblems

    return ExtensionProblems(hide_tracebacks=True).find(server)


@pytest.mark.parametrize("name", ["faultlab", "faultlab:learner", "faultlab-grading:plugin", "anywidget"])
def test_a_disabled_front_end_is_reported_with_the_file_to_edit(server, tmp_path, name):
    assert problems_of(server) == []
    (tmp_path / "labconfig").mkdir()
    (tmp_path / "labconfig/page_config.json").write_text(json.dumps({"disabledExtensions": {name: True}}))
    (problem,) = problems_of(server)
    assert f"{name} is disabled in {tmp_path}/labconfig/page_config.json. Remove it" in problem


@pytest.mark.parametrize("file", ["package.json", "remoteEntry.js", "plugin.js", "home.js", "base.css"])
def test_a_missing_front_end_file_is_reported(server, tmp_path, file):
    (tmp_path / "ours/faultlab" / file).unlink()
    (problem,) = problems_of(server)
    assert "Reinstall" in problem and (file in problem or "can't find the extension faultlab." in problem)


def test_a_corrupted_front_end_is_reported(server, tmp_path):
    (tmp_path / "ours/faultlab/package.json").write_text("{")
    (problem,) = problems_of(server)
    assert "JSONDecodeError" in problem


def test_a_server_extension_that_is_not_registered_is_reported(server):
    del server.jpserver_extensions["autograder.lab"]
    (problem,) = problems_of(server)
    assert problem.startswith("Jupyter can't find the extension autograder.lab. Reinstall")


def test_a_server_outside_the_course_is_reported(server):
    server.web_app.settings.clear()
    (problem,) = problems_of(server)
    assert "/home/ann, isn't a course folder" in problem


@pytest.mark.parametrize("front_end_starts", [True, False])
def test_a_front_end_that_fails_in_the_browser_is_reported_once(front_end_starts, capsys):
    from faultlab.workspace.browser_watch import BrowserWatch

    timers, logged = [], []
    settings = {"log_function": logged.append}
    loop = SimpleNamespace(call_later=lambda _delay_s, callback: timers.append(callback))
    BrowserWatch(SimpleNamespace(io_loop=loop, web_app=SimpleNamespace(settings=settings)))
    paths = [
        "/lab",
        "/lab/api/settings",
        "/lab/api/settings",
        "/faultlab/learner/labels" if front_end_starts else "/api",
    ]
    for path in paths:
        settings["log_function"](SimpleNamespace(request=SimpleNamespace(path=path), get_status=lambda: 200))
    (timer,) = timers
    timer()
    assert (WARNING in capsys.readouterr().err) is not front_end_starts
    assert len(logged) == len(paths)


def test_only_a_known_folder_turns_a_wildcard_into_a_name(tmp_path):
    from faultlab.workspace.globs import escape_names

    for name in ("v*", "v2"):
        (tmp_path / name).mkdir()
    pattern = f"{tmp_path}/v*"
    assert len(glob.glob(escape_names(pattern))) == 2
    assert glob.glob(escape_names(pattern, [tmp_path / "v*" / "venv"])) == [pattern]

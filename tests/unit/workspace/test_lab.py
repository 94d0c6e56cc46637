"""What opening the course prints, and the language of JupyterLab's menus."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
import urllib.request

import pytest
from jupyterlab_server import settings_utils, translations_handler

from faultlab.workspace.interface_language import follow_course_language
from faultlab.workspace.terminal import wants_jupyter_output


@pytest.mark.parametrize("option", ["--debug", "--log-level", "--ServerApp.log_level=INFO", "--version", "--help-all"])
def test_asking_for_jupyters_output_turns_quiet_mode_off(option):
    assert wants_jupyter_output(("--no-browser", option))


def test_other_options_keep_quiet_mode_on():
    assert not wants_jupyter_output(("--no-browser", "--port=9000", "debug.ipynb"))


@pytest.mark.parametrize(("language", "expected"), [("ru", "ru_RU"), ("en", "en"), ("", "de_DE")])
def test_the_course_language_overrides_the_system_locale(language, expected, monkeypatch):
    monkeypatch.setenv("FAULTLAB_LANGUAGE", language)
    for module in (settings_utils, translations_handler):
        monkeypatch.setattr(module, "SYS_LOCALE", "de_DE")
    follow_course_language()
    assert settings_utils.SYS_LOCALE == translations_handler.SYS_LOCALE == expected


@pytest.mark.slow
def test_a_russian_session_is_quiet_and_has_russian_menus_until_the_user_chooses_english(tmp_path):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("JUPYTER")}
    environment |= {"HOME": str(tmp_path), "FAULTLAB_ROOT": str(tmp_path), "PYTHONUTF8": "1"}
    shell = tmp_path / "shell"
    shell.write_text('#!/bin/sh\necho $# > "$0.arguments"\nexec cat\n')
    shell.chmod(0o700)
    environment["SHELL"] = str(shell)
    options = ("--no-browser", "--ip=127.0.0.1")
    script = f"from faultlab.workspace.lab import open_lab; open_lab('ru', {options}, {str(tmp_path)!r})"
    log = tmp_path / "lab.log"
    with log.open("wb") as output:
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        process = subprocess.Popen([sys.executable, "-c", script], env=environment, start_new_session=True, **streams)

    def request(path, **options):
        url = f"{address}/lab/api/{path}?token={token}"
        with urllib.request.urlopen(urllib.request.Request(url, **options), timeout=60) as response:
            return json.loads(response.read() or "{}")

    try:
        deadline = time.monotonic() + 120
        while "Ctrl+C" not in (printed := log.read_text("utf-8")):
            assert process.poll() is None and time.monotonic() < deadline, printed
            time.sleep(0.1)
        assert printed.startswith("Запускаем курс")
        assert "[I " not in printed and "nbgrader" not in printed
        ((address, token),) = re.findall(r"(http://[^/]+)\S+token=(\w+)", printed)

        language = "settings/@jupyterlab/translation-extension:plugin"
        assert ["Файл"] in request("translations/default")["data"]["jupyterlab"].values()
        assert request(language)["schema"]["title"] == "Язык"
        assert not list(tmp_path.rglob("*.jupyterlab-settings"))
        request(language, method="PUT", data=json.dumps({"raw": '{"locale": "en"}'}).encode())
        assert request(language)["schema"]["title"] == "Language"

        terminals = urllib.request.Request(f"{address}/api/terminals?token={token}", method="POST")
        urllib.request.urlopen(terminals, timeout=60).close()
        while not (started := shell.with_suffix(".arguments")).exists() or not started.read_text():
            assert time.monotonic() < deadline
            time.sleep(0.1)
        assert started.read_text() == "0\n", "a login shell would reset PATH"

        with pytest.raises(OSError, match="404"):
            request("settings/missing:plugin")
        assert "[W " in log.read_text("utf-8")

        process.terminate()  # a plain `kill`, which the server doesn't get
        assert process.wait(60) == 128 + signal.SIGTERM
        with pytest.raises(OSError, match="refused"):
            request(language)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        process.wait()

"""Record `routes.json`: a request to each route of the server extensions, and the shape of its response.

The server runs in a copy of `class/`. A shape lists the response's keys and their types, as in
`chapters[].name: str`. The keys of `labels` are left out, because only the same version's front end reads them.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, TypedDict

import requests

import faultlab
from faultlab.live._ports import free_ports

Json = dict[str, Any]
NAME = "rate-limiter"
TOKEN = "compatibility"
TIMEOUT_S = 240
EXERCISE = {"name": NAME}
QUESTION = {"assignment": NAME, "notebook": NAME, "name": "limits-reasons", "view": "tab"}
GRADE = {"score": 4, "earned": [1, 1, 1, 1], "comment": "Good."}
# In a body, "$version" stands for the latest `version` that the server has returned, and likewise "$job".
REQUESTS: list[tuple[str, Json]] = [
    ("learner/labels", {"language": "ru"}),
    ("learner/fetch", {"name": "missing"}),
    ("learner/fetch", EXERCISE),
    ("learner/adopt", {"path": f"build/source/en/{NAME}/{NAME}.ipynb"}),
    ("learner/prepare", EXERCISE),
    ("learner/start", EXERCISE),
    ("learner/status", {"name": NAME, "job": "$job", "seen": 0}),
    ("learner/cancel", EXERCISE),
    ("learner/chapter", {"name": "3.1-cap"}),
    ("learner/visit", {"name": "3.1-cap"}),
    ("learner/tools", {"show": True}),
    ("learner/home", {}),
    ("learner/results", {"name": NAME, "notebook": NAME}),
    ("learner/results", {"name": NAME, "notebook": "other"}),
    ("learner/solution", EXERCISE),
    ("learner/examples", EXERCISE),
    ("learner/assess", {"name": NAME, "question": "limits-reasons"}),
    ("learner/assess", {"name": NAME, "question": "limits-reasons", "version": "$version", "earned": [1, 1, 0, 0]}),
    ("grading/overview", {}),
    ("grading/question", QUESTION),
    ("grading/open", {**QUESTION, "student": "ada", "advance": False}),
    ("grading/save", {**QUESTION, "student": "ada", "version": "$version", "grade": GRADE}),
    ("grading/save", {**QUESTION, "student": "ada", "version": "stale", "grade": {"score": 1}}),
    ("grading/comments", {**QUESTION, "add": "Add jitter."}),
    ("grading/leave", QUESTION),
    ("grading/autograde", {"assignment": "missing"}),
    ("grading/autograde", {"assignment": NAME}),
    ("grading/feedback", {"assignment": "missing"}),
    ("grading/feedback", {"assignment": NAME}),
]


class Exchange(TypedDict):
    route: str
    body: Json
    status: int
    shape: list[str]


def shape(value: object, path: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, item in value.items():
            item_path = f"{path}.{key}".lstrip(".")
            yield item_path
            yield from shape(item, item_path)
    elif isinstance(value, list):
        for item in value:
            yield from shape(item, f"{path}[]")
    elif value is not None:
        yield f"{path}: {'number' if type(value) in (int, float) else type(value).__name__}"


class Client:
    def __init__(self, url: str) -> None:
        self._url = url
        self._latest: Json = {}

    def send(self, route: str, body: Json) -> Exchange:
        response = self._post(route, body)
        # Wait for the job, so that the response has every kind of event.
        deadline = time.monotonic() + TIMEOUT_S
        while route == "learner/status" and response.json()["running"]:
            assert time.monotonic() < deadline, "The job didn't end."
            time.sleep(0.1)
            response = self._post(route, body)
        assert response.status_code in (200, 400, 409), f"{route}: {response.status_code} {response.text}"
        result = response.json()
        self._latest |= {f"${key}": result[key] for key in ("version", "job") if key in result}
        lines = set() if route == "learner/labels" else set(shape(result))
        return {"route": route, "body": body, "status": response.status_code, "shape": sorted(lines)}

    def _post(self, route: str, body: Json) -> requests.Response:
        filled = {key: self._latest.get(str(value), value) for key, value in body.items()}
        headers = {"Authorization": f"token {TOKEN}"}
        return requests.post(f"{self._url}/faultlab/{route}", json=filled, headers=headers, timeout=TIMEOUT_S)


def wait_until_listening(url: str, server: subprocess.Popen[bytes]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while server.poll() is None and time.monotonic() < deadline:
        with contextlib.suppress(requests.ConnectionError):
            requests.get(f"{url}/api", timeout=TIMEOUT_S)
            return
        time.sleep(0.1)
    raise RuntimeError("The Jupyter server didn't start.")


@contextlib.contextmanager
def serving(root: Path) -> Iterator[Client]:
    """Serve a copy of `class/` whose gradebook has been restored."""
    (root / "course" / "en").mkdir(parents=True)
    shutil.copy(Path(faultlab.__file__).parents[1] / "en" / "index.ipynb", root / "course" / "en")
    (port,) = free_ports(1)
    command = [sys.executable, "-m", "jupyter_server", "--allow-root", "--ip=127.0.0.1", f"--port={port}"]
    command += ["--ServerApp.port_retries=0", f"--IdentityProvider.token={TOKEN}", "--ServerApp.log_level=ERROR"]
    with tempfile.TemporaryDirectory() as home:
        settings = {"HOME": home, "FAULTLAB_ROOT": str(root), "FAULTLAB_LANGUAGE": "en"}
        with subprocess.Popen(command, cwd=root, env=os.environ | settings) as server:
            try:
                url = f"http://127.0.0.1:{port}"
                wait_until_listening(url, server)
                yield Client(url)
            finally:
                server.terminate()


def record(path: Path, course: Path) -> None:
    # The tests import this module from a package, where these names don't resolve.
    from courses import restore_databases
    from record import write

    with tempfile.TemporaryDirectory() as temporary:
        root = shutil.copytree(course, Path(temporary) / "course")
        restore_databases(root)
        with serving(root) as client:
            write(path, [client.send(route, body) for route, body in REQUESTS])

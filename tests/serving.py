"""What the tests of `faultlab serve` share."""

import contextlib
import json
import os
import re
import subprocess
import sys
import threading
import time

import psutil

from faultlab.authoring.build import ROOT, in_language, read_source

ASSIGNMENT = "3.5-consensus"
PATIENCE_S = 60


def released_notebook(language="en"):
    return json.loads((ROOT / "exercises" / language / ASSIGNMENT / f"{ASSIGNMENT}.ipynb").read_text("utf-8"))


def cell_with_id(notebook, grade_id):
    return next(cell for cell in notebook["cells"] if cell["metadata"].get("nbgrader", {}).get("grade_id") == grade_id)


def solved_notebook(language="en", steps=("raft-1", "raft-2", "raft-3")):
    """The released exercise with Raft filled in. The other tasks are still blank."""
    solution = in_language(read_source(ROOT / "solutions" / f"{ASSIGNMENT}.md"), language)
    notebook = released_notebook(language)
    for step in steps:
        cell_with_id(notebook, step)["source"] = cell_with_id(solution, step)["source"]
    return notebook


def save(notebook, path):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(notebook, ensure_ascii=False, indent=1), "utf-8")
    return path


def eventually(attempt, retry_on=()):
    """Call `attempt` until it returns something true, and return that."""
    deadline_s = time.monotonic() + PATIENCE_S
    while True:
        try:
            if result := attempt():
                return result
        except retry_on:
            if time.monotonic() > deadline_s:
                raise
        assert time.monotonic() <= deadline_s, "the condition never became true"
        time.sleep(0.02)


class Served:
    """A running `faultlab serve`. Ports and PIDs come only from what it prints."""

    def __init__(self, folder, *arguments):
        (folder / "tmp").mkdir(exist_ok=True)
        self.folder, self.lines = folder, []
        self.process = subprocess.Popen(
            [sys.executable, "-m", "autograder.cli", "serve", *arguments],
            cwd=folder,
            env={**os.environ, "FAULTLAB_ROOT": str(folder), "TMPDIR": str(folder / "tmp")},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self._reader = threading.Thread(target=lambda: [self.lines.append(line) for line in self.process.stdout])
        self._reader.start()

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        self.process.kill()
        self.process.wait()
        self._reader.join()
        print(*self.lines, sep="")

    def expect(self, pattern, start=0):
        """The groups of the latest line that matches, counting from line `start`."""

        def find():
            assert self.process.poll() is None
            return [match for line in self.lines[start:] if (match := re.search(pattern, line))]

        return eventually(find)[-1].groups()

    def port(self, name):
        return int(self.expect(rf"Node {name} is up: PID \d+, port (\d+)")[0])

    def stop(self, number):
        """Send a signal, wait until nothing is left of the cluster, and return the exit status."""
        children = psutil.Process(self.process.pid).children(recursive=True)
        assert children
        self.process.send_signal(number)
        status = self.process.wait(PATIENCE_S)
        eventually(lambda: not any(map(is_alive, children)) and not any((self.folder / "tmp").iterdir()))
        return status


def is_alive(process):
    with contextlib.suppress(psutil.NoSuchProcess):
        return process.status() != psutil.STATUS_ZOMBIE
    return False

"""In a clone, JupyterLab's server shows each reader's own copies of the chapters, and git sees no change.

A small clone, a real server with the extensions that come with an installation, and the requests that JupyterLab makes.
"""

import json
import os
import shutil
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from contextlib import suppress
from pathlib import Path

import pytest
from nbformat.v4 import new_markdown_cell

from faultlab.authoring.notebooks import cell_id

ROOT = Path(__file__).resolve().parents[2]
TOKEN = "t"
CHAPTER = "course/en/start-here.ipynb"


class Clone:
    """A clone's folder, and a server that shows it."""

    def __init__(self, root: Path, url: str) -> None:
        self.root, self.url = root, url

    def ask(self, method: str, where: str, **body):
        request = urllib.request.Request(f"{self.url}/api/{where}", method=method)
        request.add_header("Authorization", f"token {TOKEN}")
        data = json.dumps(body).encode() if body else None
        with urllib.request.urlopen(request, data, timeout=60) as answer:
            return json.loads(answer.read() or "null")

    def open(self, path: str) -> dict:
        return self.ask("GET", f"contents/{path}?content=1&type=notebook")

    def run_and_save(self, path: str, says: str = "ran") -> dict:
        """What JupyterLab does after a cell has run."""
        notebook = self.open(path)["content"]
        code = next(cell for cell in notebook["cells"] if cell["cell_type"] == "code")
        code["outputs"] = [{"output_type": "stream", "name": "stdout", "text": says}]
        return self.ask("PUT", f"contents/{path}", type="notebook", format="json", content=notebook)

    def write_and_save(self, path: str, text: str) -> None:
        notebook = self.open(path)["content"]
        notebook["cells"][0]["source"] = text
        self.ask("PUT", f"contents/{path}", type="notebook", format="json", content=notebook)

    def listed(self, folder: str = "course/en") -> set[str]:
        return {entry["name"] for entry in self.ask("GET", f"contents/{folder}")["content"]}

    def git(self, *arguments: str) -> str:
        return subprocess.run(["git", *arguments], cwd=self.root, capture_output=True, text=True, check=True).stdout

    def publish(self, path: str, text: str) -> None:
        """A new version of a chapter, as `git pull` brings it."""
        notebook = json.loads((self.root / path).read_text(encoding="utf-8"))
        notebook["cells"][0] |= {"source": text, "id": cell_id(Path(path).stem, new_markdown_cell(text), {})}
        notebook["metadata"]["faultlab"]["edition"] = text
        (self.root / path).write_text(json.dumps(notebook), encoding="utf-8")
        self.git("commit", "-qam", text)


def first_cell(model: dict) -> str:
    return "".join(model["content"]["cells"][0]["source"])


@pytest.fixture(scope="module")
def clone(tmp_path_factory):
    root, home = tmp_path_factory.mktemp("clone"), tmp_path_factory.mktemp("home")
    for name in (".gitignore", "course/src", "course/en", "course/ru"):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        copy = shutil.copytree if (ROOT / name).is_dir() else shutil.copy
        copy(ROOT / name, root / name)
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    made = Clone(root, f"http://127.0.0.1:{port}")
    made.git("init", "-q")
    made.git("config", "user.email", "reader@example.org")
    made.git("config", "user.name", "reader")
    made.git("add", ".")
    made.git("commit", "-qm", "The course")
    environment = {k: v for k, v in os.environ.items() if not k.startswith("JUPYTER")}
    environment |= {"HOME": str(home), "FAULTLAB_LANGUAGE": "en", "FAULTLAB_ROOT": str(root), "JUPYTER_NO_CONFIG": "1"}
    command = [sys.executable, "-m", "jupyter_server", "--allow-root", "--no-browser", f"--port={port}"]
    command += ["--ip=127.0.0.1", "--ServerApp.port_retries=0", f"--IdentityProvider.token={TOKEN}"]
    # Of all extensions only ours, and jupytext's, which derives a contents manager of its own. The others load slowly.
    switched_on = json.loads((ROOT / "course" / "faultlab" / "settings" / "server.json").read_text())["ServerApp"]
    extensions = {**switched_on["jpserver_extensions"], "jupyterlab_jupytext": True}
    command.append(f"--ServerApp.jpserver_extensions={extensions}")
    log = home / "server.log"
    with log.open("wb") as output:
        settings = {"cwd": root, "env": environment, "stdout": output, "stderr": output}
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, **settings)
    try:
        for _attempt in range(600):
            assert process.poll() is None, log.read_text()[-3000:]
            with suppress(OSError):
                made.ask("GET", "status")
                break
            time.sleep(0.2)
        yield made
    finally:
        process.terminate()
        process.wait(30)


@pytest.fixture(autouse=True)
def nothing_changes_for_git(clone):
    yield
    assert clone.git("status", "--porcelain") == ""


def test_what_a_reader_runs_is_shown_again_and_git_sees_no_change(clone):
    before = clone.ask("GET", f"contents/{CHAPTER}?content=0")
    saved = clone.run_and_save(CHAPTER)
    assert saved["path"] == before["path"] == CHAPTER
    assert "ran" in json.dumps(clone.open(CHAPTER)["content"])
    assert (clone.root / "work" / CHAPTER).is_file()
    # JupyterLab compares these before it saves again: "the file has changed on disk".
    assert clone.ask("GET", f"contents/{CHAPTER}?content=0")["last_modified"] == saved["last_modified"]


def test_a_checkpoint_brings_back_the_reader_s_own_text(clone):
    clone.write_and_save(CHAPTER, "first")
    (checkpoint,) = clone.ask("GET", f"contents/{CHAPTER}/checkpoints")
    checkpoint = clone.ask("POST", f"contents/{CHAPTER}/checkpoints") or checkpoint
    clone.write_and_save(CHAPTER, "second")
    clone.ask("POST", f"contents/{CHAPTER}/checkpoints/{checkpoint['id']}")
    assert first_cell(clone.open(CHAPTER)) == "first"


def test_a_duplicate_lies_among_the_chapters(clone):
    copy = clone.ask("POST", "contents/course/en", copy_from=CHAPTER)
    assert copy["path"] == "course/en/start-here-Copy1.ipynb"
    assert {"start-here.ipynb", "start-here-Copy1.ipynb"} <= clone.listed()
    clone.write_and_save(copy["path"], "a copy")
    assert first_cell(clone.open(copy["path"])) == "a copy"
    clone.ask("DELETE", f"contents/{copy['path']}")
    assert "start-here-Copy1.ipynb" not in clone.listed()


def test_a_renamed_chapter_is_the_reader_s_and_the_course_s_is_there_again(clone):
    original = json.loads((clone.root / "course/ru/index.ipynb").read_text(encoding="utf-8"))
    renamed = clone.ask("PATCH", "contents/course/ru/index.ipynb", path="course/ru/mine.ipynb")
    clone.write_and_save(renamed["path"], "mine")
    assert {"index.ipynb", "mine.ipynb"} <= clone.listed("course/ru")
    assert clone.open("course/ru/index.ipynb")["content"]["cells"][0]["id"] == original["cells"][0]["id"]
    assert first_cell(clone.open("course/ru/mine.ipynb")) == "mine"


def test_deleting_starts_a_chapter_afresh_and_never_removes_the_course_s(clone):
    clone.write_and_save("course/en/laboratory.ipynb", "scribbles")
    clone.ask("DELETE", "contents/course/en/laboratory.ipynb")
    assert first_cell(clone.open("course/en/laboratory.ipynb")) != "scribbles"
    with pytest.raises(urllib.error.HTTPError) as refused:
        clone.ask("DELETE", "contents/course/en/index.ipynb")
    assert "part of the course" in json.loads(refused.value.read())["message"]


def test_a_new_version_replaces_what_was_only_run_and_keeps_it(clone):
    clone.run_and_save("course/en/laboratory.ipynb", "an old output")
    clone.publish("course/en/laboratory.ipynb", "a new tutorial")
    assert first_cell(clone.open("course/en/laboratory.ipynb")) == "a new tutorial"
    (kept,) = (clone.root / "work/kept").glob("laboratory-*.ipynb")
    assert "an old output" in kept.read_text(encoding="utf-8")


def test_a_new_version_gets_what_the_reader_has_written(clone):
    path = "course/ru/start-here.ipynb"
    clone.write_and_save(path, "my notes")
    mine = (clone.root / "work" / path).read_bytes()
    clone.publish(path, "a new start")
    updated = clone.open(path)["content"]
    assert [cell["source"] for cell in updated["cells"][:2]] == ["a new start", "my notes"]
    assert (clone.root / updated["metadata"]["faultlab_update"]["kept"]).read_bytes() == mine


def test_other_notebooks_stay_where_they_are(clone):
    work = clone.ask("POST", "contents/work", type="notebook")
    assert (clone.root / work["path"]).is_file()

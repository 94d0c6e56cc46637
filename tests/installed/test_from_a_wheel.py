"""The course from a wheel, in a folder of the reader's own, with the oldest versions that pyproject.toml allows.

One story: an empty folder, the course laid out in it, an exercise fetched, solved, handed in and graded, a chapter run,
and an update that meets what the reader has done.
"""

import functools
import html
import json
import os
import re
import socket
import subprocess
import sys
import time
import tomllib
import urllib.request
import zipfile
from contextlib import suppress
from pathlib import Path

import pytest

import install
from tests.answers import code_of
from tests.bytecode import reuse_bytecode

ROOT = Path(__file__).resolve().parents[2]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
NAME = "3.6-consistency"
TOKEN = "t"


def run(*command, folder=ROOT, environment=None) -> str:
    """A command's output; fails with all that it said."""
    settings = {"cwd": folder, "env": environment, "stdin": subprocess.DEVNULL, "timeout": 1800}
    done = subprocess.run([*map(str, command)], capture_output=True, text=True, **settings)
    assert done.returncode == 0, f"{command}\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}"
    return done.stdout + done.stderr


@functools.cache
def uv_settings() -> dict[str, str]:
    listed = subprocess.run([*install.pip(), "config", "list"], capture_output=True, text=True).stdout
    return {"UV_SYSTEM_CERTS": "1", "UV_INDEX_STRATEGY": "unsafe-best-match", **install.uv_settings(listed)}


def uv(*arguments) -> str:
    return run(sys.executable, "-m", "uv", *arguments, environment={**uv_settings(), **os.environ})


class Reader:
    """Somebody with an environment of their own, in a folder of their own."""

    def __init__(self, folder: Path, python: Path) -> None:
        self.python, self.home, self.folder = python, folder / "home", folder / "course"
        self.folder.mkdir(parents=True)
        self.home.mkdir()
        theirs = {k: v for k, v in os.environ.items() if not k.startswith(("JUPYTER", "FAULTLAB", "PYTHON", "VIRTUAL"))}
        path = os.pathsep.join((str(python.parent), os.environ["PATH"]))
        self.environment = {**theirs, "HOME": str(self.home), "PATH": path, "FAULTLAB_LANGUAGE": "en"}

    def faultlab(self, *arguments: str) -> str:
        return run(self.python.with_name("faultlab"), *arguments, folder=self.folder, environment=self.environment)

    def solve(self, answer: str = "counters") -> None:
        path = self.folder / "work" / NAME / f"{NAME}.ipynb"
        notebook = json.loads(path.read_text(encoding="utf-8"))
        cells = (c for c in notebook["cells"] if c["metadata"].get("nbgrader", {}).get("grade_id") == "vector_clock")
        next(cells)["source"] = code_of(f"{NAME}/vector_clock", answer)
        path.write_text(json.dumps(notebook), encoding="utf-8")


@pytest.fixture(scope="module")
def wheel(tmp_path_factory) -> Path:
    place = tmp_path_factory.mktemp("wheel")
    uv("build", "--quiet", "--wheel", "--no-build-isolation", "--python", sys.executable, "--out-dir", place, ROOT)
    return next(place.glob("*.whl"))


@pytest.fixture(scope="module")
def python(tmp_path_factory, wheel) -> Path:
    """An environment with the lowest versions, and the course from its wheel."""
    place = tmp_path_factory.mktemp("lowest") / "env"
    uv("venv", "--quiet", "--python", sys.executable, place)
    found = place / "bin" / "python"
    tests = [line for line in PROJECT["optional-dependencies"]["test"] if line.startswith(("hypothesis", "pytest"))]
    wanted = [*PROJECT["dependencies"], *tests]
    uv("pip", "install", "--quiet", "--python", found, "--resolution=lowest-direct", "--only-binary=:all:", *wanted)
    # A test edits the installed course. As hard links into uv's cache, its files would change in later installs too.
    uv("pip", "install", "--quiet", "--python", found, "--no-deps", "--no-cache", wheel)
    reuse_bytecode(*place.glob("lib/*/site-packages/*"))
    return found


@pytest.fixture(scope="module")
def reader(tmp_path_factory, python) -> Reader:
    """Who has fetched an exercise in an empty folder."""
    made = Reader(tmp_path_factory.mktemp("reader"), python)
    made.said = made.faultlab("fetch", NAME)
    return made


def test_the_wheel_carries_what_a_reader_opens_and_the_grader_needs(wheel):
    listed = run("git", "ls-files", "course/en", "course/ru", "exercises", "solutions").split()
    names = set(zipfile.ZipFile(wheel).namelist())
    assert len(listed) > 20
    assert not {f"faultlab/material/{name}" for name in listed} - names
    answers = run("git", "ls-files", "autograder/calibration/answers").split()
    assert answers and not set(answers) - names


def test_the_wheel_overwrites_no_file_that_other_courses_use(wheel):
    shared = [name.partition(".data/data/")[2] for name in zipfile.ZipFile(wheel).namelist() if ".data/data/" in name]
    assert shared and all("faultlab" in name for name in shared)


def test_the_first_command_lays_the_course_out(reader):
    assert f"Set up the course in {reader.folder}." in reader.said
    assert f"work/{NAME}/{NAME}.ipynb" in reader.said
    for path in (ROOT / "course" / "en").glob("*.ipynb"):
        assert (reader.folder / "course" / "en" / path.name).read_bytes() == path.read_bytes()
        for link in re.findall(r"\(\.\./\.\./(docs/[^)#]+)", path.read_text("utf-8")):
            assert (reader.folder / link).is_file()
    assert "already exists" in reader.faultlab("fetch", NAME)


@pytest.fixture(scope="module")
def graded(reader) -> Reader:
    reader.solve()
    reader.faultlab("submit", NAME, "--student", "ada")
    reader.solve("sending_is_no_event")
    reader.faultlab("submit", NAME, "--student", "bob")
    reader.solve()
    reader.said = reader.faultlab("grade", NAME, "--jobs", "1")  # the hub's tests run judge processes from a wheel
    return reader


@pytest.mark.sandbox
def test_an_exercise_is_handed_in_graded_and_exported(graded):
    assert "ada ... 15 of 100" in graded.said
    assert "15 of 100" in graded.faultlab("progress", "--student", "ada")
    graded.faultlab("export", "grades.csv")
    assert ",15.0,100.0,graded" in (graded.folder / "grades.csv").read_text()


@pytest.mark.sandbox
def test_the_overview_names_a_known_mistake_without_a_clone(graded):
    graded.faultlab("overview", NAME)
    page = (graded.folder / "grading" / "overview" / f"{NAME}.html").read_text(encoding="utf-8")
    assert "send() doesn't count as an event." in html.unescape(page)


def test_a_chapter_runs(reader):
    """By nbclient, which comes with Jupyter."""
    script = (
        "import nbformat, nbclient; n = nbformat.read('start-here.ipynb', 4); nbclient.NotebookClient(n).execute(); "
        "print([o.output_type for c in n.cells if c.cell_type == 'code' for o in c.outputs])"
    )
    said = run(reader.python, "-c", script, folder=reader.folder / "course" / "en", environment=reader.environment)
    assert "display_data" in said or "execute_result" in said
    assert "error" not in said


def test_lab_opens_the_index_of_the_folder(reader):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command = [reader.python.with_name("faultlab"), "lab", "--", "--no-browser", f"--port={port}", "--ip=127.0.0.1"]
    command += ["--ServerApp.port_retries=0", f"--IdentityProvider.token={TOKEN}"]
    log = reader.home / "lab.log"
    with log.open("wb") as output:
        settings = {"cwd": reader.folder, "env": reader.environment, "stdout": output, "stderr": output}
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True, **settings)

    def fetched(path: str) -> bytes:
        request = urllib.request.Request(f"http://127.0.0.1:{port}/{path}", headers={"Authorization": f"token {TOKEN}"})
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.read()

    try:
        for _attempt in range(1200):
            assert process.poll() is None, log.read_text()[-3000:]
            with suppress(OSError):
                fetched("api")
                break
            time.sleep(0.2)
        assert b"JupyterLab" in fetched("lab/tree/course/en/index.ipynb")
        index = json.loads(fetched("api/contents/course/en/index.ipynb"))
        assert index["content"]["metadata"]["faultlab"]["language"] == "en"
        assert not list(reader.folder.glob("build/source/*/*/*.ipynb")), "solved notebooks are only for staff"
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, 15)
        process.wait(60)


def test_an_update_keeps_what_the_reader_wrote(reader, tmp_path):
    """The installed course changes, as another wheel would change it."""
    found = run(reader.python, "-c", "from faultlab.workspace import material; print(material.ROOT)", folder=tmp_path)
    chapters = Path(found.strip()) / "course" / "en"
    mine, theirs = reader.folder / "course" / "en" / "start-here.ipynb", chapters / "start-here.ipynb"
    notebook = json.loads(mine.read_text(encoding="utf-8"))
    notebook["cells"][0]["source"] = "my notes"
    mine.write_text(json.dumps(notebook), encoding="utf-8")
    before = mine.read_bytes()
    for path in (theirs, chapters / "index.ipynb"):
        assert path.stat().st_nlink == 1, "this edit must not reach another installation"
        path.write_text(
            path.read_text(encoding="utf-8").replace("the ", "a board: ").replace('"edition": "', '"edition": "2'),
            encoding="utf-8",
        )
    said = reader.faultlab("fetch", NAME)
    assert "Updated course/en/start-here.ipynb to the current version" in said
    updated = mine.read_text(encoding="utf-8")
    assert "my notes" in updated and "board" in updated
    assert [path.read_bytes() for path in reader.folder.glob("work/kept/start-here-*")] == [before]
    assert mine.with_name("index.ipynb").read_bytes() == (chapters / "index.ipynb").read_bytes()


def run_tests(reader, tests, **variables) -> str:
    command = [reader.python, "-m", "pytest", "-q", "-n0", "-p", "no:cacheprovider", *tests]
    return run(*command, environment={**reader.environment, **variables})


def test_the_wheels_servers_and_panels_work_with_the_lowest_versions(reader):
    """These parts depend on libraries the most."""
    tests = ["live/test_s3_server.py", "live/test_smtp_server.py", "widgets/kit/test_panel.py"]
    assert " passed" in run_tests(reader, [f"tests/unit/{name}" for name in tests])


@pytest.mark.thorough
@pytest.mark.parametrize("folder", ["unit/checks", "unit/live", "unit/models", "unit/sim", "unit/widgets", "reference"])
def test_the_unit_tests_pass_with_the_lowest_versions(reader, folder):
    """These import `faultlab` from the repository, because some of them read its chapters and docs."""
    needs_playwright = "--ignore=tests/unit/widgets/kit/test_modules.py"
    tests = [f"tests/{folder}", needs_playwright]
    assert " passed" in run_tests(reader, tests, PYTHONPATH=f"{ROOT / 'course'}{os.pathsep}{ROOT}")


@pytest.mark.thorough
def test_a_git_address_installs_the_course_with_the_newest_versions(tmp_path):
    uv("venv", "--quiet", "--python", sys.executable, tmp_path / "env")
    found = tmp_path / "env" / "bin" / "python"
    uv("pip", "install", "--quiet", "--python", found, f"faultlab[lab] @ git+file://{ROOT}")
    newcomer = Reader(tmp_path / "reader", found)
    newcomer.faultlab("fetch", NAME)
    newcomer.solve()
    newcomer.faultlab("submit", NAME, "--student", "ada")
    assert "15 of 100" in newcomer.faultlab("grade", NAME)

"""When our configuration doesn't load, no submission runs outside the sandbox.

Each case has its own process and its own copy of `autograder`, because a failed load disables grading for good."""

import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from autograder.workflow import instructor, sources

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[3]
SHARED_DATA = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["hatch"]["build"]["targets"]["wheel"]
INSTALLED_AS = SHARED_DATA["shared-data"]["autograder/nbgrader_ext/config.py"].removeprefix("etc/jupyter/")
OLD_LOADER = "import autograder\nload_subconfig({!r}, path=autograder.__path__[0])"
# The environment's `nbgrader_config.py`, by the release that installed it. The current one leaves that name alone.
OLD_LOADERS = {
    "4a4212a1": OLD_LOADER.format("nbgrader_ext/config.py"),
    "e7b4640": OLD_LOADER.format("nbgrader_config.py"),
}
# With these, nbgrader finds the submissions even without our configuration.
FOLDERS = """
c.CourseDirectory.course_id = "reliability"
c.CourseDirectory.db_url = "sqlite:///grading/gradebook.db"
c.CourseDirectory.source_directory = "exercises/en"
c.CourseDirectory.submitted_directory = "grading/submitted"
c.CourseDirectory.autograded_directory = "grading/autograded"
"""
PRELUDE = """
import os, sys, types
from jupyter_core import paths
paths.SYSTEM_CONFIG_PATH, paths.ENV_CONFIG_PATH = [], [sys.argv[1]]
"""
GRADERS = {
    "nbgrader": """
from nbgrader.apps.nbgraderapp import main
sys.argv[1:] = ["autograde", "counter"]
main()
""",
    "formgrader": """
from contextlib import suppress
from nbgrader.apps import NbGraderAPI
from nbgrader.server_extensions.formgrader.formgrader import FormgradeExtension
with suppress(Exception):  # Jupyter only logs an extension's failure
    from autograder.nbgrader_ext import assignment_list
    assignment_list._load_jupyter_server_extension(types.SimpleNamespace(root_dir=os.getcwd()))
app = FormgradeExtension()
app.initialize([])
app.load_config_file()
result = NbGraderAPI(app.coursedir, parent=app).autograde("counter", "ann")
sys.exit(0 if result["success"] else result["error"])
""",
    "faultlab": """
import runpy
sys.argv[1:] = ["grade", "counter"]
runpy.run_module("autograder.cli", run_name="__main__")
""",
}


class Machine:
    """An environment and a course. Ann's submission writes `escaped`, which only unconfined code can do."""

    def __init__(self, folder, tiny):
        self.tiny, self.folder = tiny, folder
        self.escaped = folder / "escaped"
        self.package = folder / "packages" / "autograder"
        self.etc = folder / "etc"
        self.loader = self.etc / INSTALLED_AS
        self.course_file = tiny.root / "nbgrader_config.py"
        shutil.copytree(ROOT / "autograder", self.package, ignore=shutil.ignore_patterns("answers"))
        self.loader.parent.mkdir(parents=True)
        shutil.copy(self.package / "nbgrader_ext" / "config.py", self.loader)
        tiny.hand_in("ann", tiny.filled(more=[f"open({str(self.escaped)!r}, 'w').close()"]))
        sources.register(tiny.course(), "counter")
        instructor.collect(tiny.course(), "counter")
        self.course_file.write_text(f"c.JudgeExecute.private_dir = {str(tiny.root / 'private')!r}\n{FOLDERS}")

    def install(self, release):
        if release != "current":
            self.loader.unlink()
        if release in OLD_LOADERS:
            (self.etc / "nbgrader_config.py").write_text(OLD_LOADERS[release])

    def grade(self, grader):
        environment = {name: value for name, value in self.tiny.environment.items() if not name.startswith("JUPYTER")}
        environment["PYTHONPATH"] = str(self.package.parent)
        command = [sys.executable, "-c", PRELUDE + GRADERS[grader], self.etc]
        return subprocess.run(command, cwd=self.tiny.root, env=environment, capture_output=True, text=True, timeout=200)

    @property
    def is_graded(self):
        return any(self.tiny.root.glob("grading/autograded/*/*/*.ipynb"))

    def assert_refuses(self, grader, reason):
        done = self.grade(grader)
        assert not self.escaped.exists() and not self.is_graded
        assert done.returncode == 1 and reason in done.stderr


@pytest.fixture
def machine(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path / "course"))
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    return Machine(tmp_path, tiny_class(tmp_path / "course", empty_gradebook))


@pytest.mark.parametrize(
    ("grader", "loader"),
    [
        pytest.param("nbgrader", "current", marks=pytest.mark.essential),
        ("nbgrader", "e7b4640"),
        ("formgrader", "current"),
        ("formgrader", "4a4212a1"),
        ("faultlab", "4a4212a1"),
    ],
)
def test_grading_stops_if_a_module_of_the_configuration_is_missing(machine, grader, loader):
    machine.install(loader)
    (machine.package / "nbgrader_ext" / "activation.py").unlink()
    machine.assert_refuses(grader, "activation")


@pytest.mark.parametrize("grader", ["nbgrader", "formgrader"])
def test_grading_stops_if_our_configuration_raises(machine, grader):
    with (machine.package / "nbgrader_ext" / "patches.py").open("a") as file:
        file.write("def apply():\n    replace(Autograde, 'renamed', None)\n")
    machine.assert_refuses(grader, "Nothing was graded because Faultlab's sandbox couldn't be set up (AttributeError")


@pytest.mark.parametrize("grader", GRADERS)
def test_grading_stops_if_the_courses_file_raises(machine, grader):
    machine.course_file.write_text("1 / 0")
    machine.assert_refuses(grader, "nbgrader_config.py:1: ZeroDivisionError")


def test_formgrader_refuses_without_the_environments_file(machine):
    machine.loader.unlink()
    machine.assert_refuses("formgrader", "nbgrader didn't load Faultlab's configuration")


def test_nbgrader_finds_no_submission_without_the_environments_file(machine):
    machine.loader.unlink()
    machine.course_file.unlink()
    machine.assert_refuses("nbgrader", "No notebooks were matched")


@pytest.mark.sandbox
@pytest.mark.parametrize(("grader", "loader"), [("faultlab", None), ("nbgrader", "4a4212a1"), ("nbgrader", "e7b4640")])
def test_the_sandbox_is_used_with_an_older_file_and_faultlab_needs_none(machine, grader, loader):
    machine.install(loader)
    done = machine.grade(grader)
    assert done.returncode == 0, done.stderr
    assert machine.is_graded and not machine.escaped.exists()


@pytest.mark.sandbox
def test_other_courses_keep_the_environments_own_file_and_the_sandbox_is_still_used(machine):
    (machine.etc / "nbgrader_config.py").write_text("print('the other courses settings')")
    done = machine.grade("nbgrader")
    assert done.returncode == 0, done.stderr
    assert "the other courses settings" in done.stdout
    assert machine.is_graded and not machine.escaped.exists()

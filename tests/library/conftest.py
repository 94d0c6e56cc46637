"""Someone else's project: an environment that has only the student wheel, without its dependencies, and pytest."""

import os
import subprocess
import sys
import venv
import zipfile
from importlib.metadata import distribution
from pathlib import Path
from xml.etree import ElementTree

import pytest

import install

PYTEST_PACKAGES = ("pytest", "pluggy", "iniconfig", "packaging", "pygments")


class Environment:
    def __init__(self, folder):
        venv.create(folder, symlinks=True)
        self.python = folder / "bin" / "python"
        packages = next(folder.glob("lib/*/site-packages"))
        with zipfile.ZipFile(install.build_wheel(Path(sys.executable), install.STUDENT_FILES, folder)) as wheel:
            wheel.extractall(packages)
        for package in map(distribution, PYTEST_PACKAGES):
            for name in {file.parts[0] for file in package.files} - {"..", "__pycache__"}:
                (packages / name).symlink_to(package.locate_file(name))
        # pytest changes its output when it detects CI.
        dropped = ("PYTHON", "PYTEST", "CI", "BUILD_NUMBER", "MYPY")
        self.variables = {name: value for name, value in os.environ.items() if not name.startswith(dropped)}
        self.variables["COLUMNS"] = "200"

    def run(self, project, *command):
        done = subprocess.run(command, cwd=project, env=self.variables, capture_output=True, text=True)
        return done.stdout + done.stderr

    def pytest(self, project, *arguments):
        """The terminal's output, and each test's failure text ("" if it passed)."""
        output = self.run(project, self.python, "-m", "pytest", "--junitxml=results.xml", *arguments)
        assert (project / "results.xml").exists(), output
        cases = ElementTree.parse(project / "results.xml").iter("testcase")
        return output, {case.get("name"): case.findtext("failure") or case.findtext("error") or "" for case in cases}


@pytest.fixture(scope="session")
def environment(tmp_path_factory):
    return Environment(tmp_path_factory.mktemp("environment"))

"""`install.py`: what it installs, and how it handles problems with uv, pip, or Python.

A folder of tiny wheels stands in for the package index. Its `uv` package runs the real uv.
"""

from __future__ import annotations

import base64
import copy
import hashlib
import io
import os
import re
import shutil
import subprocess
import sys
import time
import zipfile
from pathlib import Path

import pytest

import install
from install import uv_settings

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[3]
REAL_UV = f'#!/bin/sh\nexec {Path(sys.executable).with_name("uv")} "$@"\n'
BROKEN_UV = "#!/bin/sh\necho 'this machine is too old' >&2\nexit 1\n"
STEPS = "[1/3] Preparing the installer\n[2/3] Downloading and installing packages\n[3/3] Installing the course\n"
STARTED = "Setting up .venv. The first run takes about 30 seconds.\n" + STEPS
UPDATED = "Updating .venv.\n" + STEPS
ADDING = "Adding the test tools to .venv.\n"
# Builds the project without hatchling.
BACKEND = """
from zipfile import ZipFile

def build_editable(folder, config_settings=None, metadata_directory=None):
    with ZipFile(f"{folder}/faultlab-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr("faultlab-1.dist-info/METADATA", "Metadata-Version: 2.1\\nName: faultlab\\nVersion: 1\\n")
        about = "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
        wheel.writestr("faultlab-1.dist-info/WHEEL", about)
        wheel.writestr("faultlab-1.dist-info/RECORD", "")
    return "faultlab-1-py3-none-any.whl"
"""


def wheel(folder: Path, name: str, files: dict[str, str]) -> str:
    """Put a wheel into `folder`; returns its entry in the list."""
    about = f"{name}-1.dist-info"
    files |= {
        f"{about}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n",
        f"{about}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    digests = {
        path: base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode()
        for path, text in files.items()
    }
    record = "".join(f"{path},sha256={digest},{len(files[path])}\n" for path, digest in digests.items())
    path = folder / f"{name}-1-py3-none-any.whl"
    with zipfile.ZipFile(path, "w") as archive:
        for inside, text in {**files, f"{about}/RECORD": f"{record}{about}/RECORD,,\n"}.items():
            entry = zipfile.ZipInfo(inside)
            entry.external_attr = 0o100755 << 16
            archive.writestr(entry, text)
    return f"{name}==1 \\\n    --hash=sha256:{hashlib.sha256(path.read_bytes()).hexdigest()}\n"


class Project:
    """A folder with `install.py`, a list of small packages, and what `make setup` does there."""

    def __init__(self, root: Path, uv: str = REAL_UV) -> None:
        self.root, self.index = root / "project", root / "index"
        self.root.mkdir()
        self.index.mkdir()
        shutil.copy(ROOT / "install.py", self.root)
        (self.root / "backend.py").write_text(BACKEND)
        build = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'
        (self.root / "pyproject.toml").write_text(build + '[project]\nname = "faultlab"\nversion = "1"\n')
        self.entries = {
            "uv": wheel(self.index, "uv", {"uv-1.data/scripts/uv": uv}),
            "first": wheel(self.index, "first", {"first.py": ""}),
            "second": wheel(self.index, "second", {"second.py": ""}),
            "pytest": wheel(self.index, "pytest", {"pytest.py": ""}),
        }
        self.ask_for("uv", "first")
        self.ask_for("pytest", lock="requirements-dev.txt")

    def ask_for(self, *names: str, lock: str = "requirements.txt") -> None:
        (self.root / lock).write_text("".join(self.entries[name] for name in names))

    def set_up(self, *flags: str, python: str = sys.executable, **environment: str) -> subprocess.CompletedProcess[str]:
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("PIP_", "UV_", "PYTHON"))}
        kept |= {"PIP_CONFIG_FILE": os.devnull, "PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(self.index)}
        kept |= {"UV_CACHE_DIR": str(self.root.parent / "cache"), "FAULTLAB_LANGUAGE": "en", **environment}
        command = [python, "install.py", *flags]
        done = subprocess.run(command, cwd=self.root, env=kept, capture_output=True, text=True, timeout=120)
        # These lines depend on how busy the machine is.
        done.stdout = re.sub(r" +still working .*\n", "", done.stdout)
        return done

    def installed(self) -> set[str]:
        return {path.name.partition("-")[0] for path in self.root.glob(".venv/lib/*/site-packages/*.dist-info")}


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path)


@pytest.fixture(scope="module")
def first_setup(tmp_path_factory: pytest.TempPathFactory) -> tuple[Project, subprocess.CompletedProcess[str], Path]:
    """A project, the result of its first setup, and a backup of its files from right after that."""
    project = Project(tmp_path_factory.mktemp("first"))
    done = project.set_up()
    backup = tmp_path_factory.mktemp("backup")
    shutil.copytree(project.root.parent, backup, symlinks=True, dirs_exist_ok=True)
    return project, done, backup


@pytest.fixture
def ready_project(first_setup) -> Project:
    """A project that has been set up once. It's restored in place, because an environment can't be moved."""
    project, _done, backup = first_setup
    shutil.rmtree(project.root.parent)
    shutil.copytree(backup, project.root.parent, symlinks=True)
    return copy.copy(project)


def test_setup_installs_the_list_and_the_project_and_does_nothing_the_second_time(first_setup, ready_project) -> None:
    project = ready_project
    _project, done, _backup = first_setup
    assert (done.returncode, done.stdout, done.stderr) == (0, STARTED, "")
    assert project.installed() == {"uv", "first", "faultlab"}
    ready = project.root / ".venv" / "ready"
    before = ready.stat().st_mtime_ns
    done = project.set_up(PIP_FIND_LINKS="/nowhere")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert ready.stat().st_mtime_ns == before


def test_a_changed_list_is_followed_and_what_the_reader_installed_stays(ready_project: Project) -> None:
    project = ready_project
    (own,) = project.root.glob(".venv/lib/*/site-packages")
    (own / "pandas-1.dist-info").mkdir()
    project.ask_for("uv", "second")
    done = project.set_up()
    assert (done.returncode, done.stdout, done.stderr) == (0, UPDATED, "")
    assert project.installed() == {"uv", "second", "faultlab", "pandas"}


def test_the_test_tools_are_added_once_and_then_kept_up_to_date(ready_project: Project) -> None:
    project = ready_project
    done = project.set_up("--dev")
    assert (done.returncode, done.stdout, done.stderr) == (0, ADDING, "")
    ready = project.root / ".venv" / "ready"
    before = ready.stat().st_mtime_ns
    assert [project.set_up(*flags).returncode for flags in ([], ["--dev"])] == [0, 0]
    assert ready.stat().st_mtime_ns == before
    assert project.installed() == {"uv", "first", "faultlab", "pytest"}
    project.ask_for("pytest", "second", lock="requirements-dev.txt")
    project.set_up()
    assert project.installed() == {"uv", "first", "faultlab", "pytest", "second"}


def test_the_course_stays_installed_if_the_test_tools_cannot_be_downloaded(ready_project: Project) -> None:
    project = ready_project
    (project.index / "pytest-1-py3-none-any.whl").unlink()
    done = project.set_up("--dev")
    assert done.returncode == 1
    assert done.stderr.splitlines()[-1].startswith("pip couldn't install the packages.")
    done = project.set_up()
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert project.installed() == {"uv", "first", "faultlab"}


def test_an_environment_from_the_single_lock_of_older_releases_is_upgraded_in_place(project: Project) -> None:
    project.ask_for("uv", "first", "pytest", "second")
    project.set_up()
    project.ask_for("uv", "first")
    done = project.set_up()
    assert (done.returncode, done.stdout, done.stderr) == (0, UPDATED, "")
    assert project.installed() == {"uv", "first", "faultlab", "pytest"}


@pytest.mark.parametrize(("target", "flags"), [("lab", ""), ("site", ""), ("test", "--dev"), ("setup", "--dev")])
def test_only_the_targets_that_need_the_test_tools_install_them(target: str, flags: str) -> None:
    done = subprocess.run(["make", "-n", target], cwd=ROOT, capture_output=True, text=True, check=True)
    assert re.findall(r"install\.py (.*?);", done.stdout) == [flags]


def test_an_interrupted_or_moved_environment_is_made_anew(ready_project: Project) -> None:
    project = ready_project
    half = project.root / ".venv" / "half"
    half.touch()
    (project.root / ".venv" / "ready").unlink()
    assert project.set_up().stdout == STARTED
    assert not half.exists()
    project.root = project.root.rename(project.root.with_name("moved"))
    half = project.root / ".venv" / "half"
    half.touch()
    assert project.set_up().stdout == STARTED
    assert not half.exists()
    assert str(project.root) in (project.root / ".venv" / "bin" / "activate").read_text()


def test_an_activated_environment_is_made_anew_by_the_python_that_it_came_from(ready_project: Project) -> None:
    project = ready_project
    (project.root / ".venv" / "ready").write_text("of an older release")
    done = project.set_up("--dev", python=str(project.root / ".venv" / "bin" / "python"))
    assert (done.returncode, done.stdout, done.stderr) == (0, STARTED, "")
    assert project.installed() == {"uv", "first", "faultlab", "pytest"}


def test_where_uv_does_not_run_pip_installs_everything(tmp_path: Path) -> None:
    project = Project(tmp_path, BROKEN_UV)
    done = project.set_up()
    assert done.returncode == 0, done.stderr
    assert "this machine is too old" in done.stdout and "Falling back to pip" in done.stdout
    assert project.installed() == {"first", "faultlab"}
    assert project.set_up("--dev").returncode == 0
    assert project.installed() >= {"first", "faultlab", "pytest"}


@pytest.mark.thorough
def test_a_package_that_does_not_match_its_hash_is_refused_by_uv_and_by_pip(project: Project) -> None:
    project.entries["first"] = project.entries["first"][:-9] + "00000000\n"
    project.ask_for("uv", "first")
    done = project.set_up()
    assert done.returncode == 1
    assert "HASHES" in done.stderr
    assert not (project.root / ".venv" / "ready").exists()


def test_an_environment_with_an_older_python_is_rebuilt(ready_project) -> None:
    python = ready_project.root / ".venv" / "bin" / "python"
    python.unlink()
    pretend = "import sys; sys.version_info = (3, 11); exec(sys.argv[2])"
    python.write_text(f'#!/bin/sh\nexec {sys.executable} -c "{pretend}" "$@"\n')
    python.chmod(0o755)
    assert ready_project.set_up().stdout == STARTED
    assert python.is_symlink()


def test_a_python_that_is_missing_or_too_old_is_named_with_what_to_do(tmp_path: Path) -> None:
    old = tmp_path / "python3"
    old.write_text('#!/bin/sh\n[ "$1" = --version ] && echo Python 3.6.8\n')
    old.chmod(0o755)
    for python, what in (old, "Python 3.6.8"), (tmp_path / "none", "missing or not working"):
        command = ["make", "-f", ROOT / "Makefile", "setup", f"PYTHON={python}"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        line = f'Faultlab needs Python 3.14 or newer, but "{python}" is {what}. '
        line += "Run the command again with PYTHON=/path/to/python."
        assert done.stderr.splitlines()[0] == line


@pytest.mark.parametrize("terminal", [True, False])
def test_a_long_step_shows_its_elapsed_time(terminal: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    output = io.StringIO()
    output.isatty = lambda: terminal
    monkeypatch.setattr(sys, "stdout", output)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.setattr(install, "_TERMINAL_TICK_S" if terminal else "_LOG_TICK_S", 0.01)
    deadline = time.monotonic() + 10
    with pytest.raises(install.Failed), install._step("Step"):
        while output.getvalue().count("still") < 2 and time.monotonic() < deadline:
            time.sleep(0.01)
        raise install.Failed
    end, erase = ("\r", r"\r\x1b\[K") if terminal else ("\n", "")
    assert re.fullmatch(rf"Step\n( +still working \(\d+ s\){end}){{2,}}{erase}", output.getvalue())


@pytest.mark.parametrize(("encoding", "expected"), [("utf-8", "Обновляем .venv."), ("ascii", "Updating .venv.")])
def test_progress_is_in_russian_if_the_terminal_can_show_it(encoding: str, expected: str, monkeypatch) -> None:
    output = io.TextIOWrapper(io.BytesIO(), encoding)
    monkeypatch.setattr(sys, "stdout", output)
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "ru")
    install._say("Updating .venv.")
    assert output.buffer.getvalue().decode().strip() == expected


def test_uv_is_told_where_pip_takes_packages_from() -> None:
    listed = """:env:.timeout='60'
global.cert='/etc/ours.pem'
global.extra_index_url='https://one.example/simple\\nhttps://two.example/simple'
global.find_links='/wheels /more'
global.index_url='https://old.example/simple'
global.timeout='15'
install.index_url='https://new.example/simple'
"""
    assert uv_settings(listed.replace("_", "-")) == {
        "UV_DEFAULT_INDEX": "https://new.example/simple",
        "UV_INDEX": "https://one.example/simple https://two.example/simple",
        "UV_FIND_LINKS": "/wheels,/more",
        "UV_HTTP_TIMEOUT": "60",
        "SSL_CERT_FILE": "/etc/ours.pem",
    }
    assert uv_settings("") == {}


def test_make_clean_keeps_whatever_may_have_an_instructors_edits(tmp_path):
    for name in ("source", "earlier", "site"):
        (tmp_path / "build" / name).mkdir(parents=True)
    subprocess.run(["make", "-f", ROOT / "Makefile", "clean"], cwd=tmp_path, check=True)
    assert sorted(os.listdir(tmp_path / "build")) == ["earlier", "source"]

"""Create or update `.venv`. The Makefile runs this script, which needs only the standard library.

    python install.py          a learner's packages: requirements.txt
    python install.py --dev    also the test tools: requirements-dev.txt. Later runs keep them up to date.

Two more options leave `.venv` alone and install the course without its solutions:

    python install.py --hub FOLDER              an environment for a class server, with requirements-hub.txt
    python install.py --student-wheel FOLDER    a wheel for students' own computers (`make student-wheel`)

1. Only locked packages are installed, and their hashes are verified. pip installs uv, which installs the rest in
   seconds instead of minutes.
2. If uv is unavailable or fails, pip installs everything in a new environment.
3. pip's configuration selects the package index. uv doesn't read it, so we pass it on in environment variables.
4. `.venv/ready` is written last. It records this folder (a moved environment doesn't work), a checksum of the
   project's installed settings, and the locked packages. An environment without it may be incomplete, so it's rebuilt.
5. Adding the test tools leaves the learner's packages alone, so the course still works if that step fails.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import venv
from ast import literal_eval
from collections.abc import Iterator
from contextlib import contextmanager
from importlib.util import find_spec
from pathlib import Path

OLDEST_PYTHON = (3, 14)
ROOT = Path(__file__).resolve().parent
VENV = ROOT / ".venv"
PYTHON, UV, READY = VENV / "bin" / "python", VENV / "bin" / "uv", VENV / "ready"
LIST, DEV_LIST = ROOT / "requirements.txt", ROOT / "requirements-dev.txt"
HUB_LIST = ROOT / "requirements-hub.txt"
# What students get. The hub's students fetch exercises from the exchange as they're released.
_PACKAGES = ("autograder", "course/faultlab", "course/faultlab_pytest", "course/faultlab_launcher")
_LINKED_DOCS = ("docs/reference", "docs/test-client.md", "docs/test-client.ru.md")  # the chapters link to these
HUB_FILES = ("pyproject.toml", "README.md", "LICENSE", *_PACKAGES, *_LINKED_DOCS, "course/en", "course/ru")
STUDENT_FILES = (*HUB_FILES, "exercises")
# A checkout may still hold an instructor's own answers in the last two, which must not reach students either.
PRIVATE = ("autograder/calibration/answers", "autograder/right", "autograder/wrong")
OWN = (
    "pyproject.toml",
    "course/faultlab/settings/*.*",
    "autograder/nbgrader_ext/config.py",
    "autograder/nbgrader_ext/startup/*.*",
)

ENTRY_OF_UV = re.compile(r"^uv==.*\n(?:[ \t].*\n)*", re.MULTILINE)
LOCKED = ["--no-deps", "--require-hashes", "-r"]
PROJECT = ["--no-deps", "--no-build-isolation", "-e", str(ROOT)]
# Python normally compiles modules on first import, which is far less work. If that's disabled, compile them up front.
COMPILED = ["--compile-bytecode"] if os.environ.get("PYTHONDONTWRITEBYTECODE") else []
FALLING_BACK = "uv failed ({}). Falling back to pip, which takes a few minutes."
# Searching every index is safe, because the hashes are verified.
UV_DEFAULTS = {"UV_SYSTEM_CERTS": "1", "UV_INDEX_STRATEGY": "unsafe-best-match"}
# What uv's environment calls pip's settings.
HANDED_ON = {
    "index_url": "UV_DEFAULT_INDEX",
    "extra_index_url": "UV_INDEX",
    "find_links": "UV_FIND_LINKS",
    "no_index": "UV_OFFLINE",
    "trusted_host": "UV_INSECURE_HOST",
    "timeout": "UV_HTTP_TIMEOUT",
    "cert": "SSL_CERT_FILE",
    "client_cert": "SSL_CLIENT_CERT",
    "proxy": "ALL_PROXY",
}
_PREPARING = "[1/3] Preparing the installer"
_INSTALLING_PACKAGES = "[2/3] Downloading and installing packages"
_INSTALLING_COURSE = "[3/3] Installing the course"
# How often a running step reports its elapsed time.
_TERMINAL_TICK_S, _LOG_TICK_S = 1, 10
# The course's translations aren't installed yet. The Makefile passes the reader's language in FAULTLAB_LANGUAGE.
_RUSSIAN = {
    "Setting up .venv. The first run takes about 30 seconds.": "Создаём .venv. Первый запуск займёт около 30 секунд.",
    "Adding the test tools to .venv.": "Добавляем в .venv инструменты для тестов.",
    "Updating .venv.": "Обновляем .venv.",
    _PREPARING: "[1/3] Готовим установщик",
    _INSTALLING_PACKAGES: "[2/3] Скачиваем и устанавливаем пакеты",
    _INSTALLING_COURSE: "[3/3] Устанавливаем курс",
    "still working ({} s)": "выполняется ({} с)",
    FALLING_BACK: "Ошибка uv ({}). Переходим на pip, это займёт несколько минут.",
}


class Failed(Exception):
    """What went wrong, in one line."""


def main() -> int:
    parser = argparse.ArgumentParser(description="Create or update .venv.")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--dev", action="store_true", help="also install the test tools")
    choice.add_argument("--hub", type=Path, metavar="FOLDER", help="install a class server in FOLDER instead")
    choice.add_argument("--student-wheel", type=Path, metavar="FOLDER", help="build a wheel without solutions instead")
    options = parser.parse_args()
    try:
        if options.hub:
            install_hub(options.hub.absolute())
        elif options.student_wheel:
            print(build_wheel(Path(sys.executable), STUDENT_FILES, options.student_wheel.absolute()))
        else:
            set_up(options.dev)
    except (Failed, OSError) as problem:
        print(problem, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


def _say(text: str, *values: object, indent: int = 0, end: str = "\n") -> None:
    """Print `text` in the reader's language, if the output's encoding allows it."""
    if os.environ.get("FAULTLAB_LANGUAGE") == "ru" and "я".encode(sys.stdout.encoding, "ignore"):
        text = _RUSSIAN.get(text, text)
    print(" " * indent + text.format(*values), end=end, flush=True)


@contextmanager
def _step(title: str) -> Iterator[None]:
    """Print `title`, then the elapsed time until the block ends: in place on a terminal, or line by line in a log."""
    terminal = sys.stdout.isatty() and os.environ.get("TERM") != "dumb"
    started, finished = time.monotonic(), threading.Event()

    def tick() -> None:
        while not finished.wait(_TERMINAL_TICK_S if terminal else _LOG_TICK_S):
            # The cursor goes back to the start of the line, so an error from pip overwrites the timer.
            _say("still working ({} s)", round(time.monotonic() - started), indent=6, end="\r" if terminal else "\n")

    _say(title)
    timer = threading.Thread(target=tick, daemon=True)
    timer.start()
    try:
        yield
    finally:
        finished.set()
        timer.join()
        if terminal:
            print("\r\x1b[K", end="", flush=True)


def set_up(dev: bool) -> None:
    own = hashlib.sha256(b"\0".join(path.read_bytes() for pattern in OWN for path in sorted(ROOT.glob(pattern))))
    learner = (str(ROOT), own.hexdigest(), LIST.read_text(encoding="utf-8"))
    found = stamp()
    # Checking for pytest also recognizes environments from older releases, which always had the test tools.
    tools = DEV_LIST.read_text(encoding="utf-8") if dev or "pytest" in names(found[2]) else ""
    wanted = (*learner[:2], learner[2] + tools)
    if found == wanted:
        return
    if found == learner:
        add_tools()
    else:
        update(found, wanted)
    half = READY.with_suffix(".new")
    half.write_text("\n".join(wanted), encoding="utf-8")
    half.replace(READY)


def install_hub(folder: Path) -> None:
    """Create or upgrade the environment that a hub's users share."""
    if sys.version_info < OLDEST_PYTHON:  # the Makefile's check doesn't apply here
        raise Failed(f"Faultlab needs Python 3.14 or newer, but {sys.executable} is older.")
    if not find_spec("ensurepip"):
        raise Failed("Can't create an environment without ensurepip. On Debian or Ubuntu, `apt install python3-venv`.")
    if folder.exists() and any(folder.iterdir()) and not (folder / "pyvenv.cfg").exists():
        raise Failed(f"{folder} already has other files in it. Choose a new folder.")
    os.umask(0o022)
    print(f"Installing the course and JupyterHub in {folder}. This takes a few minutes.", flush=True)
    python = folder / "bin" / "python"
    with _step(_PREPARING):
        is_outdated = not is_usable(python)
        if is_outdated or not (folder / "bin" / "pip").exists():
            venv.create(folder, clear=is_outdated, symlinks=True, with_pip=True)
    # Unlike uv, pip compiles the modules. Students can't write bytecode here, so every import would be slow otherwise.
    with _step(_INSTALLING_PACKAGES):
        install_by_pip(*LOCKED, str(LIST), "-r", str(HUB_LIST), python=python)
    with _step(_INSTALLING_COURSE), tempfile.TemporaryDirectory() as temporary:
        wheel = build_wheel(python, HUB_FILES, Path(temporary))
        install_by_pip("--no-deps", "--force-reinstall", str(wheel), python=python)
    print(f"Done. Next, run `{folder}/bin/faultlab setup-hub --staff NAME --students FILE` in {ROOT}.")


def build_wheel(python: Path, files: tuple[str, ...], into: Path) -> Path:
    """Build a wheel from a copy of `files` that has no answers in it. `python` must have hatchling."""

    def left_out(folder: str, names: list[str]) -> list[str]:
        private = [name for name in names if Path(folder, name).relative_to(ROOT).as_posix() in PRIVATE]
        return [*private, "__pycache__", ".ipynb_checkpoints"]

    with tempfile.TemporaryDirectory() as copy:
        for name in files:
            if (ROOT / name).is_dir():
                shutil.copytree(ROOT / name, Path(copy, name), ignore=left_out)
            else:
                Path(copy, name).parent.mkdir(exist_ok=True)
                shutil.copy(ROOT / name, Path(copy, name))
        command = [python, "-m", "hatchling", "build", "--target", "wheel"]
        done = subprocess.run(command, cwd=copy, capture_output=True, text=True)
        if done.returncode:
            raise Failed("Couldn't build the wheel: " + done.stderr.strip().rpartition("\n")[2])
        into.mkdir(parents=True, exist_ok=True)
        return Path(shutil.copy(next(Path(copy, "dist").glob("*.whl")), into))


def update(found: tuple[str, str, str], wanted: tuple[str, str, str]) -> None:
    """Bring the environment from the stamp `found` to the stamp `wanted`, creating it if necessary."""
    if found[0] != wanted[0]:
        found = ("", "", "")
        make_environment()
        _say("Setting up .venv. The first run takes about 30 seconds.")
    else:
        _say("Updating .venv.")
    READY.unlink(missing_ok=True)
    try:
        install_by_uv(found[2], wanted[2])
    except Failed as problem:
        _say(FALLING_BACK, problem)
        make_environment()
        # Where uv has no wheel, pip would try to build it.
        with _step(_INSTALLING_PACKAGES):
            install_by_pip(*LOCKED, kept("packages.txt", ENTRY_OF_UV.sub("", wanted[2])))
        with _step(_INSTALLING_COURSE):
            install_by_pip(*PROJECT)


@_step("Adding the test tools to .venv.")
def add_tools() -> None:
    """Install the test tools in an up-to-date learner's environment."""
    # Reinstall, because an interrupted attempt may have left a package incomplete.
    try:
        uv(prepare_uv(), "install", "--reinstall", *COMPILED, *LOCKED, str(DEV_LIST))
    except Failed as problem:
        _say(FALLING_BACK, problem)
        install_by_pip("--force-reinstall", *LOCKED, str(DEV_LIST))


def stamp() -> tuple[str, str, str]:
    """What `.venv/ready` says: folder, project, list. Empty where the environment cannot be used as it is."""
    try:
        folder, own, packages = READY.read_text(encoding="utf-8").split("\n", 2)
    except (OSError, ValueError):
        return "", "", ""
    # An older set-up wrote a checksum there: what it installed cannot be told.
    return (folder, own, packages) if names(packages) and is_usable(PYTHON) else ("", "", "")


def is_usable(python: Path) -> bool:
    """Return whether an environment's Python still starts and is new enough."""
    check = f"import sys; sys.exit(sys.version_info < {OLDEST_PYTHON})"
    return python.exists() and subprocess.run([python, "-c", check], capture_output=True).returncode == 0


def make_environment() -> None:
    """An empty environment. It has no pip yet: that comes with the other packages."""
    if Path(sys.prefix) == VENV:
        # Somebody has activated it. It cannot make itself anew; the Python that it was made from can.
        base = sys._base_executable
        os.execv(base, [base, __file__, *sys.argv[1:]])
    if not find_spec("pip") and not find_spec("ensurepip"):
        raise Failed("Can't create .venv because pip is missing. On Debian or Ubuntu, run `apt install python3-venv`.")
    venv.create(VENV, clear=True, symlinks=True)


def pip() -> list[str]:
    """pip for the environment: the one in there, else that of the Python that runs this, else the one it carries."""
    if not any(VENV.glob("lib/python*/site-packages/pip")):
        if find_spec("pip"):
            return [sys.executable, "-m", "pip", "--python", str(PYTHON)]
        subprocess.run([PYTHON, "-m", "ensurepip"], capture_output=True)
    return [str(PYTHON), "-m", "pip"]


def install_by_pip(*arguments: str, python: Path | None = None) -> None:
    program = [str(python), "-m", "pip"] if python else pip()
    # A virtual environment has no user folder, so `user = true` in pip's configuration would be an error.
    command = [*program, "install", "-qq", "--disable-pip-version-check", "--no-input", "--no-user", *arguments]
    if subprocess.run(command, cwd=ROOT).returncode:
        raise Failed("pip couldn't install the packages. Fix the error above, then run the command again.")


def kept(name: str, packages: str) -> str:
    """Save `packages` as a requirements file and return its path."""
    (VENV / name).write_text(packages, encoding="utf-8")
    return str(VENV / name)


def prepare_uv() -> dict[str, str]:
    """Install uv if it's missing, and return the environment variables to run it with."""
    # Start this first, because pip takes a second to respond.
    listed = subprocess.Popen([*pip(), "config", "list"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    if not UV.exists():
        entry = kept("uv.txt", "".join(ENTRY_OF_UV.findall(LIST.read_text(encoding="utf-8"))))
        install_by_pip("--no-compile", "--only-binary=uv", *LOCKED, entry)
    # uv keeps its cache in the home folder, and fails if it can't.
    cache = {} if os.access(Path.home(), os.W_OK) else {"UV_NO_CACHE": "1"}
    return {**UV_DEFAULTS, **cache, **uv_settings(listed.communicate()[0]), **os.environ}


def install_by_uv(old: str, new: str) -> None:
    """Replace the locked packages `old` with `new`, then install the project itself."""
    with _step(_PREPARING):
        environment = prepare_uv()
    with _step(_INSTALLING_PACKAGES):
        if gone := names(old) - names(new):
            uv(environment, "uninstall", *sorted(gone))
        if old != new:
            uv(environment, "install", *COMPILED, *LOCKED, kept("packages.txt", new))
    with _step(_INSTALLING_COURSE):
        uv(environment, "install", *PROJECT)


def names(packages: str) -> set[str]:
    return set(re.findall(r"^([\w.-]+)(?:\[.*\])?==", packages, re.MULTILINE))


def uv(environment: dict[str, str], command: str, *arguments: str) -> None:
    try:
        done = subprocess.run(
            [UV, "pip", command, "--quiet", "--python", PYTHON, *arguments],
            cwd=ROOT,
            env=environment,
            capture_output=True,
            text=True,
        )
    except OSError as error:
        raise Failed(str(error)) from error
    if done.returncode:
        raise Failed((done.stderr.strip() or f"exit status {done.returncode}").splitlines()[0])


def uv_settings(listed: str) -> dict[str, str]:
    """uv's environment for what `pip config list` says."""
    found = {}
    # A later section outdoes an earlier one.
    for section in ("global", "install", ":env:"):
        for name, value in re.findall(rf"^{section}\.([\w-]+)=(.+)$", listed, re.MULTILINE):
            found[name.replace("-", "_").removeprefix("default_")] = " ".join(str(literal_eval(value)).split())
    if "find_links" in found:
        found["find_links"] = found["find_links"].replace(" ", ",")
    return {theirs: found[ours] for ours, theirs in HANDED_ON.items() if ours in found}


if __name__ == "__main__":
    sys.exit(main())

"""What mybinder.org builds from `binder/`: the real repo2docker takes it, and its steps work for an ordinary user.

Nothing here needs docker: repo2docker renders the Dockerfile, and the steps in it that are ours (pip's line and
postBuild) run unchanged, in a fresh environment that holds the Python packages of Binder's base. The server
starts as BinderHub starts it: `jupyter-lab` under a URL prefix, with 2 GiB of memory and no bubblewrap. Then a reader
follows a README's badge, in Chromium.

pip takes minutes for its line, so by default we run it with uv, after installing the dependencies from our own cache.
`make thorough` runs the line itself.
"""

from __future__ import annotations

import json
import os
import platform
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import nbformat
import pytest
import uv
from repo2docker.app import Repo2Docker

from faultlab.authoring.badge import READMES, ROOT, launch_url, with_links
from faultlab.live.conda import cache_folder
from faultlab.live.programs import PACKAGES
from install import uv_settings
from tests.answers import code_of
from tests.binder.container import MEMORY_BYTES_MAX, base_packages, memory_limit
from tests.browser.conftest import CHROMIUM_OPTIONS, Notebook
from tests.bytecode import reuse_bytecode
from tests.journeys import LAPTOP, ExercisePage, scroll_through_task
from tests.sampling import THOROUGH
from tests.waiting import calmed

PUBLISHED_AT = "https://github.com/some/where"
TOKEN = "t"
HUB_USER = "some-where-x7k2q9ab"
URL_PREFIX = f"/user/{HUB_USER}"
ASSIGNMENT = "3.2-resilience"
ENDLESS = """
from faultlab.widgets import breaker_panel

class Endless:
    state = "CLOSED"

    def __init__(self, *settings, **more): ...

    def call(self, request):
        while True:
            pass

breaker_panel(Endless)
"""


@dataclass
class Image:
    """The emulated image: a copy of the repository as the home, an environment, and the user both belong to."""

    home: Path
    prefix: Path
    user: dict[str, object]
    environment: dict[str, str]

    @property
    def install_by_uv(self) -> str:
        """What does the same as `pip install` in the environment."""
        return f"{self.prefix.parent}/uv pip install --quiet --python {self.prefix}"

    def run(self, command: str, timeout_s: float = 900.0) -> subprocess.CompletedProcess[str]:
        """Run one line of the Dockerfile's, by the shell, in the home, as the user."""
        return subprocess.run(
            ["bash", "-c", command],
            cwd=self.home,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=timeout_s,
            **self.user,
        )


def copy_of_the_repository(to: Path) -> Path:
    """What git keeps of it: Binder builds from a clone."""
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=True).stdout.decode()
    for name in filter(None, listed.split("\0")):
        if (ROOT / name).is_file():
            (to / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, to / name)
    return to


def rendered(folder: Path) -> tuple[str, object]:
    """The Dockerfile that repo2docker writes for `folder`, and the buildpack that wrote it."""
    machine = "linux/arm64" if platform.machine() in ("aarch64", "arm64") else "linux/amd64"
    before = Path.cwd()
    os.chdir(folder)
    try:
        app = Repo2Docker()
        pack = next(pack for pack in (kind(app.base_image) for kind in app.buildpacks) if pack.detect())
        pack.platform = machine
        return pack.render({"NB_USER": "jovyan", "NB_UID": "1000"}), pack
    finally:
        os.chdir(before)


def python_for(everyone: bool) -> str:
    """An interpreter that the user may start: one below /root is closed to everybody else."""
    own = Path(sys.base_prefix).resolve() / "bin" / f"python{sys.version_info[0]}.{sys.version_info[1]}"
    if not everyone or all(folder.stat().st_mode & 0o001 for folder in own.parents):
        return str(own)
    check = "import sys, venv; sys.exit(sys.version_info < (3, 14))"
    others = ("/usr/local/bin/python3", "/usr/bin/python3")
    for other in others:
        if Path(other).exists() and not subprocess.run([other, "-c", check], capture_output=True).returncode:
            return other
    raise AssertionError(f"no Python 3.14 with venv that an ordinary user may start: {own}, {', '.join(others)}")


def package_settings() -> dict[str, str]:
    """This user's pip configuration as environment variables for pip and uv, for a user who has none."""
    listed = subprocess.run([sys.executable, "-m", "pip", "config", "list"], capture_output=True, text=True).stdout
    pairs = re.findall(r"^(?:global|install|:env:|user|site)\.([\w-]+)='(.*)'$", listed, re.MULTILINE)
    settings = {"PIP_" + name.upper().replace("-", "_"): value.replace("\\n", " ") for name, value in pairs}
    return {"UV_SYSTEM_CERTS": "1", "UV_INDEX_STRATEGY": "unsafe-best-match", **uv_settings(listed), **settings}


def pins(path: Path) -> list[str]:
    """The pinned packages in a requirements file, without their hashes."""
    return re.findall(r"^([a-z0-9]\S*==[^\\\n]*[^\\\s])", path.read_text(encoding="utf-8"), re.MULTILINE)


@pytest.fixture(scope="module")
def image() -> Iterator[Image]:
    """The emulated image, before pip's line has run. Not below pytest's own folder, which is closed to other users."""
    folder = Path(tempfile.mkdtemp(prefix="binder-"))
    folder.chmod(0o755)
    home, prefix = copy_of_the_repository(folder / "home"), folder / "env"
    prefix.mkdir()
    user: dict[str, object] = {}
    if os.geteuid() == 0:
        user = {"user": 1000, "group": 1000, "extra_groups": []}
    settings = package_settings()
    environment = {
        **settings,
        "HOME": str(home),
        "KERNEL_PYTHON_PREFIX": str(prefix),
        "LC_ALL": "C.UTF-8",
        "NB_PYTHON_PREFIX": str(prefix),
        "PATH": f"{prefix}/bin:/usr/local/bin:/usr/bin:/bin",
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        "PIP_NO_COMPILE": "0",  # pip assigns this to `compile`. Compiling everything would double the install time.
        "REPO_DIR": str(home),
        "USER": "jovyan",
    }
    if not THOROUGH:  # reuse this machine's downloads
        for package in PACKAGES:
            package.install()
        environment["FAULTLAB_PROGRAMS"] = str(cache_folder())
    try:
        install = [shutil.copy(uv.find_uv_bin(), folder), "pip", "install", "--quiet", "--python", prefix]
        steps = [
            [python_for(bool(user)), "-m", "venv", "--without-pip", prefix],
            [*install, "--no-deps", *base_packages()],
        ]
        if not THOROUGH:  # take the course's dependencies from our cache, because the image's user would download them
            steps.append([*install, "--requirements", home / "pyproject.toml", *pins(home / "binder/requirements.txt")])
        for step in steps:
            made = subprocess.run(step, cwd=home, env={**settings, **os.environ}, capture_output=True, text=True)
            assert made.returncode == 0, made.stderr[-3000:]
        reuse_bytecode(home / "autograder", home / "course" / "faultlab", *prefix.glob("lib/*/site-packages/*"))
        if user:
            hand_over(folder)
        yield Image(home, prefix, user, environment)
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def hand_over(folder: Path) -> None:
    """Give a folder to the image's user, except for links, which lead to uv's cache and our own Python."""
    for path in (folder, *folder.rglob("*")):
        if not path.is_symlink() and (path.is_dir() or path.stat().st_nlink == 1):
            os.chown(path, 1000, 1000)


def test_repo2docker_accepts_the_folder(tmp_path: Path) -> None:
    copy_of_the_repository(tmp_path)
    command = [
        sys.executable,
        "-m",
        "repo2docker",
        "--no-build",
        "--debug",
        "--user-id",
        "1000",
        "--user-name",
        "jovyan",
    ]
    done = subprocess.run([*command, str(tmp_path)], capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    assert "binder/requirements.txt" in done.stdout + done.stderr


def test_binder_builds_with_a_python_that_the_project_allows(tmp_path: Path) -> None:
    _dockerfile, pack = rendered(copy_of_the_repository(tmp_path))
    assert type(pack).__name__ == "PythonBuildPack"
    assert tuple(map(int, pack.python_version.split("."))) >= (3, 14)


def test_binder_gets_the_versions_that_we_test() -> None:
    assert pins(ROOT / "binder" / "requirements.txt") == pins(ROOT / "requirements.txt"), "Run `make lock`."


def test_the_memory_limit_kills_a_session_that_exceeds_it() -> None:
    with subprocess.Popen([sys.executable, "-c", "import time; time.sleep(60)"]) as process:
        with pytest.raises(AssertionError, match="killed when it reached"), memory_limit(process.pid, bytes_max=1):
            process.wait()
    assert process.returncode == -signal.SIGKILL


@pytest.mark.parametrize(("name", "language"), READMES.items())
def test_the_badge_opens_an_index_that_exists(name: str, language: str) -> None:
    url = launch_url(PUBLISHED_AT, language)
    assert url in with_links((ROOT / name).read_text(encoding="utf-8"), PUBLISHED_AT)
    (path,) = parse_qs(urlsplit(url).query)["urlpath"]
    assert (ROOT / path.removeprefix("lab/tree/")).is_file()


@pytest.fixture(scope="module")
def dockerfile(image: Image) -> str:
    """The Dockerfile, after our steps in it have run."""
    text, _pack = rendered(image.home)
    steps = [
        line.removeprefix("RUN ") for line in text.splitlines() if re.match(r"RUN .*(pip install|postBuild)", line)
    ]
    assert [("pip" in step, "postBuild" in step) for step in steps] == [(True, False), (False, True), (False, True)]
    if not THOROUGH:
        steps[0] = re.sub(r"^\S+/pip install", image.install_by_uv, steps[0])
        assert "uv pip" in steps[0]
    for step in steps:
        done = image.run(step)
        assert done.returncode == 0, f"{step}\n{done.stdout[-2000:]}\n{done.stderr[-2000:]}"
    (image.home / "postBuild.log").write_text(done.stdout, encoding="utf-8")
    return text


@pytest.fixture(scope="module")
def address(image: Image, dockerfile: str) -> Iterator[str]:
    """The address of the session, with its prefix."""
    with server(image) as started:
        yield started


@pytest.fixture(scope="module")
def reader(image: Image, address: str) -> Iterator[Notebook]:
    """Who has pressed the badge of the Russian README, and sees the home screen."""
    from playwright.sync_api import sync_playwright

    screenshots = Path(os.environ.get("FAULTLAB_SCREENSHOTS") or ROOT / "build" / "screenshots")
    screenshots.mkdir(parents=True, exist_ok=True)
    chromium = os.environ.get("FAULTLAB_CHROMIUM") or shutil.which("chromium")
    # Closed before other tests open theirs: two of Playwright's loops do not run in one thread.
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=CHROMIUM_OPTIONS)
        page = calmed(browser.new_context(viewport=LAPTOP)).new_page()
        page.set_default_timeout(180_000)
        notebook = Notebook(page, screenshots)
        page.on("pageerror", notebook.hear)
        page.goto(f"{address}/{badge_path('ru')}?token={TOKEN}")
        page.get_by_role("button", name="Начать курс").wait_for()
        yield notebook
        browser.close()


def badge_path(language: str) -> str:
    """The page that a README's badge asks Binder for."""
    (path,) = parse_qs(urlsplit(launch_url(PUBLISHED_AT, language)).query)["urlpath"]
    return path


@pytest.mark.slow
def test_the_steps_of_the_dockerfile_work_and_the_badges_address_answers(address: str) -> None:
    for language in READMES.values():
        path = badge_path(language)
        assert b"JupyterLab" in fetch(f"{address}/{path}")
        index = json.loads(fetch(f"{address}/api/contents/{path.removeprefix('lab/tree/')}"))
        assert index["content"]["metadata"]["faultlab"]["language"] == language
        menus = json.loads(fetch(f"{address}/lab/api/translations/default"))
        assert ("jupyterlab" in menus["data"]) == (language == "ru")
    settings = json.loads(fetch(f"{address}/lab/api/settings/@jupyterlab/apputils-extension:notification"))
    assert settings["schema"]["properties"]["fetchNews"]["default"] == "false"
    assert b"nbgrader formgrade" in fetch(f"{address}/formgrader")


@pytest.mark.slow
def test_the_build_installs_the_servers_that_a_session_uses(image: Image, dockerfile: str) -> None:
    done = image.run("FAULTLAB_DOWNLOADS=0 python -m faultlab.live.programs")
    assert done.returncode == 0, done.stderr
    assert len(done.stdout.splitlines()) == len(PACKAGES)
    assert done.stdout in (image.home / "postBuild.log").read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_chapter_runs_with_binders_own_client(image: Image, dockerfile: str) -> None:
    done = image.run(f"jupyter execute --output={image.home}/ran.ipynb course/en/start-here.ipynb")
    assert done.returncode == 0, done.stderr[-3000:]


@pytest.mark.slow
@pytest.mark.browser
@pytest.mark.thorough
def test_the_assignment_list_fetches_exercises_in_the_language_of_the_badge(image: Image, reader: Notebook) -> None:
    page = reader.page
    page.wait_for_function("() => jupyterapp.commands.hasCommand('nbgrader:open-assignment-list')")
    page.evaluate("() => { jupyterapp.commands.execute('nbgrader:open-assignment-list') }")
    offered = page.locator("#released_assignments_list .list_item")
    offered.first.wait_for()
    reader.screenshot("binder-assignments")
    assert offered.count() == len(list((image.home / "exercises" / "ru").iterdir()))
    offered.filter(has_text=ASSIGNMENT).get_by_text("Fetch", exact=True).click()
    page.locator("#fetched_assignments_list", has_text=ASSIGNMENT).wait_for()
    fetched = json.loads((image.home / "work" / ASSIGNMENT / f"{ASSIGNMENT}.ipynb").read_text(encoding="utf-8"))
    assert fetched["metadata"]["faultlab"]["language"] == "ru"


@pytest.mark.slow
@pytest.mark.browser
def test_every_step_of_a_task_shows_its_answer_cell_and_the_button_grades_it(reader: Notebook) -> None:
    page = reader.page
    page.locator(".lm-TabBar-tab", has_text="Главная").click()
    page.locator(".fx-chapters > li", has_text="3.2").get_by_role("button", name="Упражнение").click()
    page.locator(".fx-results").wait_for()
    exercise = ExercisePage(page)
    scroll_through_task(exercise, "redis_retryable", steps=1)
    scroll_through_task(exercise, "s3_retryable", steps=1)
    scroll_through_task(exercise, "CircuitBreaker", steps=4)
    exercise.write(exercise.cell("class CircuitBreaker"), code_of("3.2-resilience/breaker", "event_log"))
    exercise.button.click()
    exercise.expect_score("40", "Оценено")
    reader.screenshot("binder-graded")
    assert reader.complaints == []


@pytest.mark.slow
@pytest.mark.browser
@pytest.mark.thorough
def test_a_panel_stops_a_learners_endless_class_whenever_it_is_asked(image: Image, reader: Notebook) -> None:
    """The cell runs in the kernel's main thread. What the browser says later comes in another one there."""
    cells = [nbformat.v4.new_code_cell(ENDLESS)]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernel}), image.home / "endless.ipynb")
    page = reader.page
    page.evaluate("() => { jupyterapp.commands.execute('docmanager:open', {path: 'endless.ipynb'}) }")
    page.wait_for_function("() => jupyterapp.shell.currentWidget?.context?.path === 'endless.ipynb'")
    reader.wait_until_ready()
    reader.run_all()
    panel = reader.panel("breaker")
    assert "while True" in panel.inner_text()
    before = panel.get_attribute("data-seq")
    panel.locator('[data-action="preset"]').select_option(index=1)
    page.wait_for_function("(seq) => document.querySelector('.fl-breaker').dataset.seq !== seq", arg=before)
    reader.screenshot("binder-endless")
    assert "while True" in panel.inner_text()


@contextmanager
def server(image: Image) -> Iterator[str]:
    """Start the server as BinderHub's spawner does (binderspawner_mixin.py), but on loopback. Yields its address."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command = ["jupyter-lab", "--ip=127.0.0.1", f"--port={port}", "--no-browser", "--ServerApp.port_retries=0"]
    for setting in (f"base_url={URL_PREFIX}/", f"token={TOKEN}", "trust_xheaders=True"):
        command += [f"--NotebookApp.{setting}", f"--ServerApp.{setting}"]
    command.append("--LabApp.expose_app_in_browser=True")
    environment = image.environment | {
        "BINDER_REPO_URL": PUBLISHED_AT,
        "JUPYTERHUB_SERVICE_PREFIX": f"{URL_PREFIX}/",
        "JUPYTERHUB_USER": HUB_USER,
        "MEM_LIMIT": str(MEMORY_BYTES_MAX),
        "PATH": f"{image.prefix}/bin",  # leaves out this machine's bubblewrap
    }
    log = image.home / "server.log"
    with log.open("wb") as out:
        process = subprocess.Popen(
            command,
            cwd=image.home,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
            **image.user,
        )
    try:
        address = f"http://127.0.0.1:{port}{URL_PREFIX}"
        for _attempt in range(240):
            assert process.poll() is None, log.read_text()[-3000:]
            with suppress(OSError):
                fetch(f"{address}/api")
                break
            time.sleep(0.25)
        with memory_limit(process.pid):
            yield address
    finally:
        process.terminate()
        try:
            process.wait(10)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def fetch(url: str) -> bytes:
    """The body of a page; an OSError if it does not answer with success."""
    request = urllib.request.Request(url, headers={"Authorization": f"token {TOKEN}"})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return answer.read()

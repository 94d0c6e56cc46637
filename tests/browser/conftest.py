"""JupyterLab in headless Chromium, for the tests that look at what a learner sees.

One Lab server and one browser serve the whole session; the server has its own HOME and a free port, and nothing of
the machine's Jupyter settings reaches it. Fixtures:

    lab             the server: `lab.write(name, cells)` puts a notebook into its folder
    browser         the Chromium
    notebook_page   one open notebook for all panels: `notebook_page.show(source, topic)` puts the next one into it
    open_notebook   open_notebook(path, dark=False, width=1280, ...) -> Notebook, closed after the test
    screenshots     the folder for pictures: FAULTLAB_SCREENSHOTS, else build/screenshots; where the first is not set,
                    notebooks and panels are not photographed
    site            the address of the course's static site
    running_lab     running_lab(command, root, home) -> a context with another server

Where there is no Chromium the tests are skipped with one line that says so, and fail when CI is set: there it must be
present.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import nbformat
import pytest

from tests.site import PLACE, served, shared_site

ROOT = Path(__file__).resolve().parents[2]
TOKEN = "browser-test"
# The notebook in which all panels are shown, one after the other.
STAGE = "panels.ipynb"
CHROMIUM_OPTIONS = [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--hide-scrollbars",
]
# How often a page is asked whether it is ready. Playwright would ask at each frame, and have them all drawn for that.
LOOK_MS = 50
# "Idle" is shown before the kernel is connected; what is run then is silently dropped.
READY = """() => {
  const w = window.jupyterapp?.shell.currentWidget, k = w?.sessionContext?.session?.kernel;
  const loaded = k && w.context.isReady && w.sessionContext.isReady;
  return Boolean(loaded && k.connectionStatus === 'connected' && k.status === 'idle');
}"""
RUN_ALL = """() => {
  for (const cell of jupyterapp.shell.currentWidget.content.widgets) cell.model.executionCount = null;
  jupyterapp.commands.execute('notebook:run-all-cells');
}"""
BEGUN = """() => {
  const w = window.jupyterapp.shell.currentWidget;
  const code = w.content.widgets.filter((c) => c.model.type === 'code' && c.model.sharedModel.source.trim());
  return w.sessionContext.session.kernel.status !== 'idle' || !code.length || code.some((c) => c.model.executionCount);
}"""
FINISHED = """() => {
  const w = window.jupyterapp.shell.currentWidget;
  const code = w.content.widgets.filter((c) => c.model.type === 'code' && c.model.sharedModel.source.trim());
  return w.sessionContext.session.kernel.status === 'idle' && code.every((c) => c.model.executionCount !== null);
}"""


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    here = Path(__file__).parent
    for item in items:
        if here in item.path.parents:
            item.add_marker(pytest.mark.browser)


def free_port() -> int:
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


@dataclass
class Lab:
    """A running JupyterLab: `url`, and `root`, the folder that it shows."""

    url: str
    root: Path
    process: subprocess.Popen[bytes]

    def write(self, name: str, cells: list[str]) -> str:
        """A notebook with these code cells; returns its path as Lab knows it."""
        notebook = nbformat.v4.new_notebook(
            cells=[nbformat.v4.new_code_cell(source) for source in cells],
            metadata={"kernelspec": {"name": "python3", "display_name": "Python 3", "language": "python"}},
        )
        nbformat.write(notebook, self.root / name)
        return name

    def copy(self, source: Path, name: str | None = None) -> str:
        """A copy of an existing notebook, so that running it does not touch the committed one."""
        target = name or source.name
        (self.root / target).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, self.root / target)
        return target


@pytest.fixture(scope="session")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    root = tmp_path_factory.mktemp("lab")
    command = [sys.executable, "-m", "jupyterlab", f"--ServerApp.root_dir={root}"]
    if os.geteuid() == 0:
        command.append("--allow-root")
    with running(command, root, tmp_path_factory.mktemp("home")) as started:
        yield started


@contextmanager
def running(command: list[str], root: Path, home: Path, patience_s: float = 180) -> Iterator[Lab]:
    """JupyterLab, started by `command` with a port and a token of ours, for as long as the block lasts.

    `root` is also where nbgrader's folders and its gradebook go: nothing of the repository's own is touched.
    """
    port = free_port()
    environment = {k: v for k, v in os.environ.items() if not k.startswith(("JUPYTER", "IPYTHON"))}
    environment |= {"HOME": str(home), "PATH": f"{Path(sys.executable).parent}{os.pathsep}{environment['PATH']}"}
    environment |= {"FAULTLAB_ROOT": str(root)}
    command = [*command, "--no-browser", f"--port={port}", "--ServerApp.port_retries=0", "--ip=127.0.0.1"]
    command += [f"--IdentityProvider.token={TOKEN}", "--expose-app-in-browser"]
    log = home / "lab.log"
    with log.open("wb") as output:
        settings = {"env": environment, "cwd": root, "stdout": output, "stderr": subprocess.STDOUT}
        process = subprocess.Popen(command, start_new_session=True, **settings)
    try:
        url = f"http://127.0.0.1:{port}"
        wait_for_server(url, process, log, patience_s)
        yield Lab(url, root, process)
    finally:
        end_group(process)


def end_group(process: subprocess.Popen[bytes], patience_s: float = 10) -> None:
    """End a process and what it started in its group: `faultlab lab` starts JupyterLab as another process."""
    end = time.monotonic() + patience_s
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        while time.monotonic() < end:
            process.poll()
            os.killpg(process.pid, 0)
            time.sleep(0.05)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def wait_for_server(url: str, process: subprocess.Popen[bytes], log: Path, patience_s: float = 180) -> None:
    end = time.monotonic() + patience_s
    while time.monotonic() < end:
        if process.poll() is not None:
            break
        try:
            with urllib.request.urlopen(f"{url}/api", timeout=2) as answer:
                json.load(answer)
            return
        except OSError:
            time.sleep(0.1)
    raise RuntimeError(f"JupyterLab did not start:\n{log.read_text(errors='replace')[-3000:]}")


@pytest.fixture(scope="session")
def running_lab() -> Callable[..., AbstractContextManager[Lab]]:
    """`running`, for a test that starts JupyterLab in its own way."""
    return running


@pytest.fixture(scope="session")
def token() -> str:
    """What a page has to show to be let in: `?token=`."""
    return TOKEN


@pytest.fixture(scope="session")
def browser() -> Iterator[object]:
    from playwright.sync_api import Error, sync_playwright

    with sync_playwright() as playwright:
        try:
            chromium = Path(os.environ.get("FAULTLAB_CHROMIUM") or "/usr/bin/chromium")
            chosen = {"executable_path": str(chromium)} if chromium.exists() else {}
            running = playwright.chromium.launch(args=CHROMIUM_OPTIONS, **chosen)
        except Error as error:
            message = f"no Chromium, so the pages were not tested: {str(error).splitlines()[0]}"
            if os.environ.get("CI", "").lower() in ("1", "true"):
                pytest.fail(message)
            pytest.skip(message)
        yield running
        running.close()


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of the course's site, with all its pages and notebooks."""
    with served(shared_site(tmp_path_factory).parent) as address:
        yield f"{address}/{PLACE}"


@pytest.fixture(scope="session")
def screenshots() -> Path:
    folder = Path(os.environ.get("FAULTLAB_SCREENSHOTS") or ROOT / "build" / "screenshots")
    folder.mkdir(parents=True, exist_ok=True)
    return folder


@dataclass
class Notebook:
    """An open notebook in Lab. `page` is Playwright's page; `complaints` are the errors the page logged. Pictures go
    into `folder`, if there is one."""

    page: object
    folder: Path | None
    complaints: list[str] = field(default_factory=list)

    def hear(self, error: object) -> None:
        self.complaints.append(str(error))

    def leave(self) -> None:
        """The page goes on, for others."""
        self.page.remove_listener("pageerror", self.hear)

    def wait_until_ready(self, patience_s: float = 180) -> None:
        """Wait until the notebook in front can be run."""
        self.page.wait_for_function(READY, timeout=patience_s * 1000, polling=LOOK_MS)

    def run_all(self, patience_s: float = 180, errors: bool = False) -> None:
        """Run every cell and wait until the kernel is idle; without `errors`, fails if a cell shows one."""
        from playwright.sync_api import TimeoutError as TimedOut

        self.page.evaluate(RUN_ALL)
        try:
            self.page.wait_for_function(BEGUN, timeout=30_000, polling=LOOK_MS)
        except TimedOut:
            # Now and then nothing comes of what is run right after a kernel's start.
            self.page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
            self.wait_until_ready()
            self.page.evaluate(RUN_ALL)
        self.page.wait_for_function(FINISHED, timeout=patience_s * 1000, polling=LOOK_MS)
        if errors:
            return
        shown = self.page.locator(
            '[data-mime-type="application/vnd.jupyter.error"], [data-mime-type="application/vnd.jupyter.stderr"]'
        )
        assert shown.count() == 0, shown.first.inner_text()

    def use_theme(self, dark: bool) -> None:
        """Light or dark. Lab keeps the theme on the server, so every new page has to say which one it wants."""
        theme = "JupyterLab Dark" if dark else "JupyterLab Light"
        self.page.evaluate("(theme) => { jupyterapp.commands.execute('apputils:change-theme', {theme}) }", theme)
        self.page.wait_for_selector(f'body[data-jp-theme-name="{theme}"]', state="attached")
        # Lab removes its splash screen a moment later, and twice, with an error, if the theme changes again before.
        self.page.wait_for_function("() => !document.getElementById('jupyterlab-splash')", polling=LOOK_MS)

    def put(self, source: str, errors: bool = False) -> None:
        """Put `source` into the first cell and run all cells; without `errors`, fails if a cell shows one."""
        self.page.evaluate(
            "(source) => jupyterapp.shell.currentWidget.content.widgets[0].model.sharedModel.setSource(source)", source
        )
        self.complaints.clear()
        self.run_all(errors=errors)

    def show(self, source: str, topic: str):
        """The panel that `source` shows when it is put into the notebook."""
        self.put(source)
        return self.panel(topic)

    def execute(self, code: str) -> None:
        """Run `code` in the notebook's kernel, beside its cells."""
        script = """async (code) => {
          const k = jupyterapp.shell.currentWidget.sessionContext.session.kernel;
          const reply = await k.requestExecute({code}).done;
          return reply.content.status === 'ok' ? '' : reply.content.ename + ': ' + reply.content.evalue;
        }"""
        problem = self.page.evaluate(script, code)
        assert not problem, problem

    def panel(self, topic: str, index: int = 0):
        """The panel of a topic, once it is drawn."""
        locator = self.page.locator(f".fl-{topic}").nth(index)
        locator.locator("svg.fl-picture > *").first.wait_for(state="attached")
        return locator

    def whole_page(self, name: str, parts_max: int = 60) -> None:
        """Pictures of the notebook in front from its top to its end, `name`-01.png and so on."""
        if self.folder is None:
            return
        for old in self.folder.glob(f"{name}-[0-9][0-9].png"):
            old.unlink()
        for part in range(1, parts_max + 1):
            # What comes into view is laid out only then, so the height is asked for anew each time.
            at_the_end = self.page.evaluate(
                """async (part) => {
                  const view = jupyterapp.shell.currentWidget.node.querySelector('.jp-WindowedPanel-outer');
                  view.scrollTop = (part - 1) * (view.clientHeight - 40);
                  for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
                  const last = jupyterapp.shell.currentWidget.content.widgets.at(-1).node;
                  // A cell that is far out of view is not on the page at all, and then it measures nothing.
                  return last.isConnected && last.getBoundingClientRect().bottom <= view.getBoundingClientRect().bottom;
                }""",
                part,
            )
            self.screenshot(f"{name}-{part:02}")
            if at_the_end:
                return

    def screenshot(self, name: str, locator=None) -> None:
        if self.folder is not None:
            (locator or self.page).screenshot(path=str(self.folder / f"{name}.png"))


@pytest.fixture(scope="session")
def window(browser) -> Iterator[object]:
    """What all pages of notebooks are opened in: the first one loads and compiles JupyterLab, the others find it."""
    context = browser.new_context()
    yield context
    context.close()


@pytest.fixture(scope="module")
def desk(lab: Lab, window) -> Iterator[object]:
    """One page for all notebooks that a file opens one after the other: JupyterLab takes eight seconds to start in it.

    It does not stay: Chromium seldom draws a page that lies behind another one."""
    page = lab_page(lab, window)
    yield page
    page.close()


@pytest.fixture
def open_notebook(lab: Lab, desk, screenshots: Path) -> Iterator[Callable[..., Notebook]]:
    """Open a notebook and wait until its kernel is ready; closed after the test."""
    opened = []

    def open_(path: str, *, dark: bool = False, width: int = 1280, height: int = 1500) -> Notebook:
        desk.set_viewport_size({"width": width, "height": height})
        opened.append(in_lab(desk, path, screenshots))
        opened[-1].use_theme(dark)
        return opened[-1]

    yield open_
    # Without a question whether to save it.
    desk.evaluate("() => { for (const one of [...jupyterapp.shell.widgets('main')]) one.dispose() }")
    for notebook in opened:
        notebook.leave()
    shut_down_kernels(lab)


@pytest.fixture(scope="session")
def notebook_page(lab: Lab, window, screenshots: Path) -> Iterator[Notebook]:
    """One notebook for all tests of panels: `Notebook.show` takes a fraction of a second."""
    page = lab_page(lab, window)
    notebook = in_lab(page, lab.write(STAGE, ["pass"]), screenshots)
    notebook.use_theme(False)
    yield notebook
    page.close()


def lab_page(lab: Lab, window):
    """A page with JupyterLab, in which no notebook is open."""
    page = window.new_page()
    page.set_viewport_size({"width": 1280, "height": 1500})
    page.set_default_timeout(120_000)
    page.goto(f"{lab.url}/lab/workspaces/test-{time.monotonic_ns()}?token={TOKEN}")
    page.wait_for_function("() => window.jupyterapp?.shell.currentWidget", timeout=180_000, polling=LOOK_MS)
    page.evaluate("() => { if (!jupyterapp.shell.leftCollapsed) jupyterapp.shell.collapseLeft() }")
    return page


def in_lab(page, path: str, screenshots: Path) -> Notebook:
    """The notebook in this page's JupyterLab, ready to run."""
    notebook = Notebook(page, screenshots if os.environ.get("FAULTLAB_SCREENSHOTS") else None)
    page.on("pageerror", notebook.hear)
    page.evaluate("(path) => { jupyterapp.commands.execute('docmanager:open', { path }) }", path)
    page.wait_for_function(
        "(path) => jupyterapp.shell.currentWidget?.context?.path === path", arg=path, polling=LOOK_MS
    )
    notebook.wait_until_ready()
    return notebook


def shut_down_kernels(lab: Lab) -> None:
    """A session lasts as long as its kernel: end them, so that the next test starts clean. That of the panels stays."""
    headers = {"Authorization": f"token {TOKEN}"}
    with urllib.request.urlopen(
        urllib.request.Request(f"{lab.url}/api/sessions", headers=headers), timeout=10
    ) as answer:
        sessions = json.load(answer)
    for session in sessions:
        if session["path"] == STAGE:
            continue
        address = f"{lab.url}/api/sessions/{session['id']}"
        urllib.request.urlopen(urllib.request.Request(address, headers=headers, method="DELETE"), timeout=10).close()

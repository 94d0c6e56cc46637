"""JupyterLab in headless Chromium, for the tests that look at what a learner sees.

One Lab server and one browser serve the whole session; the server has its own HOME and a free port, and nothing of
the machine's Jupyter settings reaches it. Fixtures:

    lab             the server: `lab.write(name, cells)` puts a notebook into its folder
    browser         the Chromium
    stage           for a panel's own behavior: `stage.show(source, topic)` opens it, without JupyterLab unless thorough
    notebook_page   the same in JupyterLab, in one notebook that stays open
    desk            the one page with JupyterLab, with nothing open
    open_notebook   open_notebook(path, dark=False, width=1280, ...) -> Notebook in that page, closed after the test
    photograph      photograph(page, name) saves a screenshot in FAULTLAB_SCREENSHOTS, if that is set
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
import warnings
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import nbformat
import pytest

from tests import cdn
from tests.chromium import NAMES
from tests.journeys import PATIENCE_MS
from tests.sampling import THOROUGH
from tests.site import PLACE, served, shared_site
from tests.stage import Stage
from tests.waiting import calmed, until
from tests.workshop import Workshop
from tests.workshop import served as workshop_served

SCREENSHOTS = Path(folder) if (folder := os.environ.get("FAULTLAB_SCREENSHOTS")) else None
TOKEN = "browser-test"
# The notebook in which all panels are shown, one after the other.
STAGE = "panels.ipynb"
LAB_WINDOW = {"width": 1280, "height": 1500}
STAGE_WINDOW = {"width": 1120, "height": 800}
CHROMIUM_OPTIONS = [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--hide-scrollbars",
    # Nothing but this machine can be reached. Blocking with `route` would turn off the cache and slow every request.
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
]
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
# A document becomes the current widget only when it gets the focus, which opening it doesn't guarantee.
BRING_TO_FRONT = """(path) => {
  const { shell } = jupyterapp;
  if (shell.currentWidget?.context?.path === path) return true;
  const opened = [...shell.widgets("main")].find((widget) => widget.context?.path === path);
  if (opened) shell.activateById(opened.id);
  return false;
}"""
DIALOG = ".jp-Dialog"
CHANGE_THEME = "(theme) => { jupyterapp.commands.execute('apputils:change-theme', {theme}) }"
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
def running(command: list[str], root: Path, home: Path, patience_s: float = 180, port: int = 0) -> Iterator[Lab]:
    """JupyterLab, started by `command` with a port and a token of ours, for as long as the block lasts.

    `root` is also where nbgrader's folders and its gradebook go: nothing of the repository's own is touched.
    """
    port = port or free_port()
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
            chromium = os.environ.get("FAULTLAB_CHROMIUM") or next(filter(None, map(shutil.which, NAMES)), None)
            running = playwright.chromium.launch(executable_path=chromium, args=CHROMIUM_OPTIONS)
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
def photograph() -> Callable[..., None]:
    def save(page, name: str, **options) -> None:
        if SCREENSHOTS:
            page.screenshot(path=SCREENSHOTS / f"{name}.png", **options)

    return save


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
        until(self.page, READY, timeout=patience_s * 1000)

    def run_all(self, patience_s: float = 180, errors: bool = False) -> None:
        """Run every cell and wait until the kernel is idle; without `errors`, fails if a cell shows one."""
        from playwright.sync_api import TimeoutError as TimedOut

        self.page.evaluate(RUN_ALL)
        try:
            until(self.page, BEGUN, timeout=30_000)
        except TimedOut:
            # Now and then nothing comes of what is run right after a kernel's start.
            self.page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
            self.wait_until_ready()
            self.page.evaluate(RUN_ALL)
        until(self.page, FINISHED, timeout=patience_s * 1000)
        if errors:
            return
        shown = self.page.locator(
            '[data-mime-type="application/vnd.jupyter.error"], [data-mime-type="application/vnd.jupyter.stderr"]'
        )
        assert shown.count() == 0, shown.first.inner_text()

    def use_theme(self, dark: bool) -> None:
        """Light or dark. Lab keeps the theme on the server, so every new page has to say which one it wants."""
        theme = "JupyterLab Dark" if dark else "JupyterLab Light"
        if self.page.evaluate("() => document.body.dataset.jpThemeName") != theme:
            self.page.evaluate(CHANGE_THEME, theme)
        self.page.wait_for_selector(f'body[data-jp-theme-name="{theme}"]', state="attached")
        # Lab removes its splash screen a moment later, and twice, with an error, if the theme changes again before.
        until(self.page, "() => !document.getElementById('jupyterlab-splash')")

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
        locator.locator("svg.fl-picture > *, .wb-body").first.wait_for(state="attached")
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
    """A browser context whose pages share what they've downloaded of the site."""
    with calmed(browser.new_context()) as context:
        yield context


@pytest.fixture
def learner(browser):
    """A browser with no saved work, in which no script may fail."""
    failures = []
    with calmed(browser.new_context(viewport={"width": 1280, "height": 900})) as context:
        context.set_default_timeout(PATIENCE_MS)
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        yield context
    assert failures == []


@pytest.fixture
def visitor(learner, site):
    """A page for the site, with a stand-in for Pyodide's CDN."""
    cdn.serve(learner, site)
    return learner.new_page()


@pytest.fixture(scope="session")
def lab_page(lab: Lab, browser) -> Iterator[object]:
    """The one page with JupyterLab, which takes seven seconds to load. Tests use the fixtures below instead."""
    # A context of its own, because Chromium seldom draws a page that lies behind another one.
    with calmed(browser.new_context(viewport=LAB_WINDOW)) as context:
        page = context.new_page()
        page.set_default_timeout(120_000)
        page.goto(f"{lab.url}/lab?token={TOKEN}")
        until(page, "() => window.jupyterapp?.shell.currentWidget", timeout=180_000)
        page.evaluate("() => { if (!jupyterapp.shell.leftCollapsed) jupyterapp.shell.collapseLeft() }")
        yield page


@pytest.fixture
def desk(lab: Lab, lab_page) -> Iterator[object]:
    """JupyterLab with nothing open but the Launcher, and no kernel. It's the same again after the test."""
    close_all(lab, lab_page)
    yield lab_page
    close_all(lab, lab_page)
    lab_page.set_viewport_size(LAB_WINDOW)


@pytest.fixture
def open_notebook(desk) -> Iterator[Callable[..., Notebook]]:
    """Open a notebook and wait until its kernel is ready; closed after the test."""
    opened = []

    def open_(path: str, *, dark: bool = False, **size: int) -> Notebook:
        desk.set_viewport_size(LAB_WINDOW | size)
        opened.append(in_lab(desk, path, dark))
        return opened[-1]

    yield open_
    for notebook in opened:
        notebook.leave()


@pytest.fixture
def notebook_page(lab: Lab, lab_page) -> Iterator[Notebook]:
    """A notebook for `Notebook.show`. It stays open with its kernel until a test needs the `desk`."""
    if not (lab.root / STAGE).exists():
        lab.write(STAGE, ["pass"])
    notebook = in_lab(lab_page, STAGE, dark=False)
    yield notebook
    notebook.leave()
    # A panel that's still playing would slow down every later test.
    lab_page.evaluate("() => jupyterapp.shell.currentWidget.content.widgets[0].model.clearExecution()")


@pytest.fixture(scope="session")
def light_stage(browser) -> Iterator[Stage]:
    workshop = Workshop("stage")
    with workshop_served(workshop, still=True) as address, browser.new_page(viewport=STAGE_WINDOW) as page:
        page.set_default_timeout(120_000)
        yield Stage(page, workshop, address)


@pytest.fixture
def stage(request: pytest.FixtureRequest) -> Iterator[Stage | Notebook]:
    """Where a panel's own behavior is tested: on a page of its own, or in JupyterLab in a thorough run."""
    if THOROUGH:
        yield request.getfixturevalue("notebook_page")
        return
    light = request.getfixturevalue("light_stage")
    yield light
    light.clear()


def in_lab(page, path: str, dark: bool) -> Notebook:
    """The notebook in this page's JupyterLab, ready to run."""
    from playwright.sync_api import TimeoutError as TimedOut

    notebook = Notebook(page, SCREENSHOTS)
    page.on("pageerror", notebook.hear)
    notebook.use_theme(dark)
    dismiss_dialogs(page)
    in_front = "(path) => jupyterapp.shell.currentWidget?.context?.path === path"
    if not page.evaluate(in_front, path):
        page.evaluate("async (path) => { await jupyterapp.commands.execute('docmanager:open', { path }) }", path)
        try:
            until(page, BRING_TO_FRONT, arg=path)
        except TimedOut:
            pytest.fail(f"{path} didn't get the focus. Open dialogs: {page.locator(DIALOG).all_inner_texts()}")
    notebook.wait_until_ready()
    return notebook


def dismiss_dialogs(page) -> None:
    """A dialog keeps the focus from every later test."""
    while dialog := page.query_selector(DIALOG):
        warnings.warn(f"Dismissed a dialog from an earlier test: {dialog.inner_text()!r}", stacklevel=2)
        dialog.query_selector(".jp-Dialog-footer button").dispatch_event("click")
        dialog.wait_for_element_state("hidden")


def close_all(lab: Lab, page) -> None:
    """Close every document without saving it, and end the kernels, so that the next test starts clean."""
    page.evaluate("""() => {
      for (const one of [...jupyterapp.shell.widgets("main")]) if (!one.id.startsWith("launcher")) one.dispose();
      for (const key of Object.keys(localStorage)) if (key.startsWith("faultlab-draft")) localStorage.removeItem(key);
    }""")
    headers = {"Authorization": f"token {TOKEN}"}
    with urllib.request.urlopen(
        urllib.request.Request(f"{lab.url}/api/sessions", headers=headers), timeout=60
    ) as answer:
        sessions = json.load(answer)
    for session in sessions:
        address = f"{lab.url}/api/sessions/{session['id']}"
        urllib.request.urlopen(urllib.request.Request(address, headers=headers, method="DELETE"), timeout=60).close()
    dismiss_dialogs(page)

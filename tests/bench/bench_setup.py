"""From an empty folder to the first panel that moves, beside the bare installation of the same lock by uv.

Ours is all that a newcomer waits for: `git clone`, `make lab`, the notebook "two minutes with a panel" in Chromium, its
cells run, a control moved, the picture changed. The peer is `uv pip install` of requirements.txt into an empty
environment, and nothing else. Both begin with empty caches, one after the other in one run; the packages come over the
network both times.

To measure another clone's last commit, pass its path. The size of `.venv` is what `du -sm` reports. It's largest with
PYTHONDONTWRITEBYTECODE=1, which makes the installer compile every module.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import browser_fixtures
import goals
from playwright.sync_api import sync_playwright

ROOT = Path(__file__).resolve().parents[2]
RATIO_MAX, SIZE_MAX_MB = 6.5, 900
NOTEBOOK = "course/en/start-here.ipynb"
PANEL, CONTROL = ".fl-breaker", '.fl-breaker [data-control="rate"] input'


def fresh(folder: Path) -> dict[str, str]:
    """An environment in which nobody has installed or started anything yet: all that is kept goes to `folder`."""
    ours = ("FAULTLAB_", "JUPYTER", "IPYTHON", "MPL", "MAKE", "MFLAGS", "VIRTUAL_ENV", "PYTHON")
    environment = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    path = [part for part in environment["PATH"].split(os.pathsep) if Path(part) != Path(sys.executable).parent]
    places = {"XDG_CACHE_HOME": "cache", "PIP_CACHE_DIR": "cache/pip", "UV_CACHE_DIR": "cache/uv"}
    places |= {"JUPYTER_CONFIG_DIR": "jupyter", "JUPYTER_DATA_DIR": "jupyter/data", "IPYTHONDIR": "ipython"}
    places |= {"JUPYTER_RUNTIME_DIR": "jupyter/run"}
    return {**environment, "PATH": os.pathsep.join(path)} | {
        name: str(folder / place) for name, place in places.items()
    }


def to_the_first_panel(repository: Path, folder: Path) -> dict[str, float]:
    """The steps of a newcomer, each with the seconds from the very beginning to its end."""
    tests = browser_fixtures.load()
    port = tests.free_port()
    options = f"--no-browser --ip=127.0.0.1 --port={port} --ServerApp.port_retries=0"
    options += f" --IdentityProvider.token={tests.TOKEN} --expose-app-in-browser"
    clone, log, done = folder / "faultlab", folder / "log.txt", {}
    with sync_playwright() as playwright:
        # A reader's browser runs already.
        chromium = os.environ.get("FAULTLAB_CHROMIUM") or None
        browser = playwright.chromium.launch(args=tests.CHROMIUM_OPTIONS, executable_path=chromium)
        page = browser.new_page(viewport={"width": 1280, "height": 1500})
        page.set_default_timeout(180_000)
        start = time.perf_counter()

        def finished(step: str) -> None:
            done[step] = time.perf_counter() - start

        subprocess.run(["git", "clone", "--quiet", str(repository), str(clone)], check=True)
        finished("git clone")
        command = ["make", "lab", "LANGUAGE=en", f"LAB={options}"]
        with log.open("wb") as output:
            settings = {"env": fresh(folder), "stdout": output, "stderr": subprocess.STDOUT, "start_new_session": True}
            process = subprocess.Popen(command, cwd=clone, **settings)
        try:
            while not (clone / ".venv" / "ready").exists() and process.poll() is None:
                time.sleep(0.05)
            finished("packages installed")
            tests.wait_for_server(f"http://127.0.0.1:{port}", process, log)
            finished("JupyterLab answers")
            page.goto(f"http://127.0.0.1:{port}/lab/tree/{NOTEBOOK}?token={tests.TOKEN}")
            notebook = tests.Notebook(page, folder)
            notebook.wait_until_ready()
            finished("the notebook is open")
            notebook.run_all()
            page.locator(f"{PANEL} svg.fl-picture > *").first.wait_for(state="attached")
            finished("the panel is drawn")
            page.locator(f"{PANEL} [data-action=explore]").click()
            picture = f"document.querySelector({PANEL + ' svg.fl-picture'!r}).innerHTML"
            before = page.evaluate(picture)
            page.locator(CONTROL).press("ArrowRight")
            page.wait_for_function(f"(before) => {picture} !== before", arg=before)
            finished("the picture has moved")
        finally:
            tests.end_group(process)
    return done


def installed_size(venv: Path) -> tuple[int, int]:
    """The number of packages in an environment, and its disk usage in MB."""
    usage = subprocess.run(["du", "-sm", venv], capture_output=True, text=True, check=True).stdout
    return len(list(venv.glob("lib/*/site-packages/*.dist-info"))), int(usage.split()[0])


def bare_installation(repository: Path, folder: Path) -> float:
    """Seconds that uv takes for the same lock and nothing else."""
    uv = Path(sys.executable).with_name("uv")
    environment = fresh(folder)
    start = time.perf_counter()
    subprocess.run([uv, "venv", "--quiet", "--python", sys.executable, folder / "bare"], env=environment, check=True)
    install = [uv, "pip", "install", "--quiet", "--python", folder / "bare", "--no-deps", "--require-hashes"]
    subprocess.run([*install, "-r", repository / "requirements.txt"], env=environment, check=True)
    return time.perf_counter() - start


def main() -> int:
    repository = Path(sys.argv[1]).resolve() if sys.argv[1:] else ROOT
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as one:
        steps = to_the_first_panel(repository, Path(one))
        packages, size_mb = installed_size(Path(one, "faultlab", ".venv"))
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as another:
        peer_s = bare_installation(repository, Path(another))
    before = 0.0
    for step, at_s in steps.items():
        print(f"{step:<26}{at_s - before:>7.1f} s, after {at_s:.1f} s")
        before = at_s
    print(f"{'bare installation by uv':<26}{peer_s:>7.1f} s")
    goals.at_most("time to the first panel vs. uv's install alone", before / peer_s, RATIO_MAX)
    goals.require(f"{packages} packages take {size_mb} MB (goal: at most {SIZE_MAX_MB})", size_mb <= SIZE_MAX_MB)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

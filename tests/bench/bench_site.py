"""Time from opening a chapter to Python's first answer, compared with the site before pages had a memory snapshot.

    python tests/bench/bench_site.py [--peer SITE] [--site SITE] [--page ru/3.5-consensus.html ...] [--visits 3]

Each visit opens the page in a new Chromium profile (cold cache) and then again (warm cache), and changes the first
panel's seed as soon as it appears. The two sites take turns, and the times are medians. Files come from this machine,
so the cold time leaves out the network. The download is everything that a cold visit fetches, as stored and as gzipped.

Exits with 1 if a page misses a goal: an answer within 5 s cold and 3 s warm, or else 2.5 times as fast as the peer,
with at most 20% more to download than the peer. Notebooks are only reported. Run it with nothing else on the machine.
"""

from __future__ import annotations

import argparse
import gzip
import os
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from contextlib import ExitStack
from pathlib import Path
from statistics import median
from typing import NamedTuple
from urllib.parse import urlsplit

from playwright.sync_api import BrowserContext, BrowserType, sync_playwright

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from tests.site import built, served  # noqa: E402

PEER_COMMIT = "3ff50db5"
GOALS_S = {"cold": 5, "warm": 3}
GOAL_SPEEDUP, GOAL_GROWTH = 2.5, 1.2
PAGES = ["en/3.2-resilience.html", "ru/3.5-consensus.html", "notebooks/index.html?path=course/en/3.2-resilience.ipynb"]
# Later cells draw figures, which would download matplotlib from the internet.
RUN_TO_FIRST_PANEL = r"""async () => {
  const kernel = () => jupyterapp.shell.currentWidget?.sessionContext?.session?.kernel;
  while (!kernel()) await new Promise((done) => setTimeout(done, 50));
  const { content } = jupyterapp.shell.currentWidget;
  const sources = content.widgets.map((cell) => cell.model.sharedModel.source);
  content.activeCellIndex = sources.findIndex((source) => /^\w+_panel\(/m.test(source)) + 1;
  jupyterapp.commands.execute("notebook:run-all-above");
}"""
# A page answers from its recording when it can. Only a view that a worker sent counts as Python's answer.
WATCH_WORKERS = """window.Worker = class extends Worker {
  constructor(...options) {
    super(...options);
    this.addEventListener("message", ({ data }) => {
      window.fromPython ??= JSON.parse(data.answer ?? "{}")?.seq;
      window.idleSince = performance.now();
    });
  }
  postMessage(message) {
    window.idleSince = Infinity;
    super.postMessage(message);
  }
};"""
IDLE = "() => performance.now() - idleSince > 500"
# Changes the first panel's seed, which no recording has. It runs in the page, so the driver's delays aren't timed.
ASK = """async (isPage) => {
  const until = async (find) => {
    while (!find()) {
      if (performance.now() > 180000) throw new Error(`Timed out waiting for ${find}`);
      await new Promise((done) => setTimeout(done, 10));
    }
    return performance.now() / 1000;
  };
  const panel = () => document.querySelector(".fl-panel[data-seq]");
  const drawn = await until(panel);
  panel().faultlab.set("seed", 4242);
  const answered = await until(() => Number(panel().dataset.seq) > 0);
  if (panel().faultlab.view.error) throw new Error(panel().faultlab.view.error);
  if (isPage && !window.fromPython) throw new Error("The answer came from the recording, not from Python.");
  return [drawn, answered];
}"""


class Visit(NamedTuple):
    panel_s: float
    answer_s: float
    files: set[str]


def visit(context: BrowserContext, address: str, linger: bool) -> Visit:
    """Open a page. With `linger`, wait until Python has run its background cells, which may download more."""
    page = context.new_page()
    page.set_default_timeout(180_000)
    files: set[str] = set()
    context.on("request", lambda request: files.add(urlsplit(request.url).path))
    is_page = "notebooks/" not in address
    if is_page:
        page.add_init_script(WATCH_WORKERS)
    page.goto(address, wait_until="commit")
    if not is_page:
        page.locator(".jp-Notebook h1").first.wait_for()
        page.evaluate(RUN_TO_FIRST_PANEL)
    panel_s, answer_s = page.evaluate(ASK, is_page)
    if linger and is_page:
        page.wait_for_function(IDLE)
    page.close()
    return Visit(panel_s, answer_s, set(files))


def measure(chromium: BrowserType, addresses: dict[str, str], visits: int) -> dict[tuple[str, str], list[Visit]]:
    """The visits to each address, by the site's name and the state of the cache."""
    found = defaultdict(list)
    for _visit in range(visits):
        for name, address in addresses.items():
            with tempfile.TemporaryDirectory() as profile:
                program = os.environ.get("FAULTLAB_CHROMIUM") or None
                with chromium.launch_persistent_context(profile, executable_path=program) as context:
                    # Chromium is still busy starting for a moment.
                    time.sleep(1)
                    found[name, "cold"].append(visit(context, address, linger=True))
                    found[name, "warm"].append(visit(context, address, linger=False))
    return found


def megabytes(site: Path, files: set[str]) -> tuple[float, float]:
    contents = [path.read_bytes() for file in files if (path := site.parent / file.lstrip("/")).is_file()]
    return sum(map(len, contents)) / 1e6, sum(len(gzip.compress(one, 6)) for one in contents) / 1e6


def report(found: dict[tuple[str, str], list[Visit]], sites: dict[str, Path]) -> bool:
    """Print the medians. Returns whether they meet the goals."""
    met = []
    for cache, goal_s in GOALS_S.items():
        panel, peer_panel = (median(one.panel_s for one in found[name, cache]) for name in sites)
        ours, peer = (median(one.answer_s for one in found[name, cache]) for name in sites)
        print(f"  {cache}  answer {ours:5.2f} s, peer {peer:5.2f} s, {peer / ours:.1f} times as fast", end="")
        print(f"  (first panel {panel:.2f} s, peer {peer_panel:.2f} s)")
        met.append(ours <= goal_s or peer / ours >= GOAL_SPEEDUP)
    sizes = (megabytes(site, found[name, "cold"][0].files) for name, site in sites.items())
    for kind, ours, peer in zip(("download", "gzipped"), *sizes, strict=True):
        print(f"  {kind:12} {ours:5.1f} MB, peer {peer:4.1f} MB, {ours / peer - 1:+.0%}")
        met.append(ours <= GOAL_GROWTH * peer)
    return all(met)


def build_peer(folder: Path, options: list[str]) -> Path:
    """The site as PEER_COMMIT builds it, with that commit's own copy of the course."""
    source = folder / "source"
    source.mkdir(parents=True)
    tree = subprocess.run(["git", "archive", PEER_COMMIT], cwd=ROOT, stdout=subprocess.PIPE)
    if tree.returncode:
        sys.exit(f"Commit {PEER_COMMIT} isn't in this clone. Fetch the full history, or pass a built site as --peer.")
    subprocess.run(["tar", "-x", "-C", source], input=tree.stdout, check=True)
    environment = {**os.environ, "PYTHONPATH": f"{source / 'course'}{os.pathsep}{source}"}
    command = [sys.executable, "-m", "web", "--into", str(folder / "site"), *options]
    subprocess.run(command, cwd=source, env=environment, check=True, stdout=subprocess.DEVNULL)
    return folder / "site"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--site", type=Path, help="a built site to measure (default: build this checkout)")
    parser.add_argument("--peer", type=Path, help=f"a built site to compare with (default: build {PEER_COMMIT})")
    parser.add_argument("--page", nargs="+", default=PAGES, help="addresses within the site")
    parser.add_argument("--visits", type=int, default=3)
    options = parser.parse_args()
    only = ["--only", *{Path(page).stem for page in options.page}]
    met = True
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        sites = {
            "site": (options.site or built(folder / "site", *only)).resolve(),
            "peer": (options.peer or build_peer(folder / "peer", only)).resolve(),
        }
        roots = {name: f"{stack.enter_context(served(site.parent))}/{site.name}" for name, site in sites.items()}
        chromium = stack.enter_context(sync_playwright()).chromium
        for page in options.page:
            print(page, flush=True)
            found = measure(chromium, {name: f"{root}/{page}" for name, root in roots.items()}, options.visits)
            met &= report(found, sites) or "notebooks/" in page
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())

"""Time from opening a chapter to Python's first answer, compared with stock Pyodide (`stock_pyodide.py`).

Each visit opens the page in a new Chromium profile (cold cache) and then again (warm cache), and changes the first
panel's seed as soon as it appears. The two sites take turns, and the times are medians. Files come from this machine,
so the cold time leaves out the network. The download is everything that a cold visit fetches, as stored and as gzipped.

Notebooks have no peer, so they're only reported. For the options, run `make bench BENCH="site --help"`.
"""

from __future__ import annotations

import argparse
import gzip
import os
import sys
import tempfile
import time
from collections import defaultdict
from contextlib import ExitStack
from pathlib import Path
from statistics import median
from typing import NamedTuple
from urllib.parse import urlsplit

import goals
from playwright.sync_api import BrowserContext, BrowserType, sync_playwright

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

import stock_pyodide  # noqa: E402

from tests.site import built, served  # noqa: E402

SITE, PEER = "site", "peer"
SPEEDUP_MIN, DOWNLOAD_MAX = 1.25, 2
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


def visit_peer(context: BrowserContext, address: str) -> Visit:
    page = context.new_page()
    files: set[str] = set()
    context.on("request", lambda request: files.add(urlsplit(request.url).path))
    page.goto(address)
    answer_s = page.evaluate("answered")
    page.close()
    return Visit(answer_s, answer_s, set(files))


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
                    for cache in ("cold", "warm"):
                        if name == PEER:
                            found[name, cache].append(visit_peer(context, address))
                        else:
                            found[name, cache].append(visit(context, address, linger=cache == "cold"))
    return found


def megabytes(site: Path, files: set[str]) -> tuple[float, float]:
    contents = [path.read_bytes() for file in files if (path := site.parent / file.lstrip("/")).is_file()]
    return sum(map(len, contents)) / 1e6, sum(len(gzip.compress(one, 6)) for one in contents) / 1e6


def report(page: str, found: dict[tuple[str, str], list[Visit]], sites: dict[str, Path]) -> None:
    has_peer = (PEER, "cold") in found
    for cache in ("cold", "warm"):
        panel_s = median(one.panel_s for one in found[SITE, cache])
        answer_s = median(one.answer_s for one in found[SITE, cache])
        print(f"{page}, {cache}: first panel after {panel_s:.1f} s, Python's answer after {answer_s:.1f} s")
        if has_peer:
            peer_s = median(one.answer_s for one in found[PEER, cache])
            print(f"Stock Pyodide answers after {peer_s:.1f} s.")
            goals.at_least(f"{page}, {cache}, speedup over stock Pyodide", peer_s / answer_s, SPEEDUP_MIN)
    size, gzipped = megabytes(sites[SITE], found[SITE, "cold"][0].files)
    print(f"{page} downloads {size:.1f} MB, or {gzipped:.1f} MB gzipped.")
    if has_peer:
        peer_size, peer_gzipped = megabytes(sites[PEER], found[PEER, "cold"][0].files)
        print(f"Stock Pyodide downloads {peer_size:.1f} MB, or {peer_gzipped:.1f} MB gzipped.")
        goals.at_most(f"{page}, gzipped download vs. stock Pyodide", gzipped / peer_gzipped, DOWNLOAD_MAX)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--site", type=Path, help="a built site to measure (default: build this checkout)")
    parser.add_argument("--page", nargs="+", default=PAGES, help="addresses within the site")
    parser.add_argument("--visits", type=int, default=3)
    options = parser.parse_args()
    only = ["--only", *{Path(page).stem for page in options.page}]
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        sites = {
            SITE: (options.site or built(folder / SITE, *only)).resolve(),
            PEER: stock_pyodide.build(folder / PEER),
        }
        roots = {name: f"{stack.enter_context(served(site.parent))}/{site.name}" for name, site in sites.items()}
        chromium = stack.enter_context(sync_playwright()).chromium
        for page in options.page:
            addresses = {SITE: f"{roots[SITE]}/{page}"}
            if "notebooks/" not in page:
                addresses[PEER] = f"{roots[PEER]}/{stock_pyodide.add_page(sites[PEER], page)}"
            report(page, measure(chromium, addresses, options.visits), sites)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

"""The time from clicking a chapter on JupyterLab's home screen to its first panel, in Chromium.

The peer is the last commit whose chapters were plain notebooks that ran only their first panel. The two take turns,
and each visit gets a new kernel.
"""

from __future__ import annotations

import os
import shutil
import statistics
import sys
from contextlib import ExitStack

import browser_fixtures
import earlier_commit
import goals
from bench_button import wait_until_idle

from faultlab.authoring.build import ROOT

PEER = "53385521"
CHAPTERS = ("3.2-resilience", "3.5-consensus")
# About half of the peer's visits wait an extra 0.5 s for the kernel connection, so a median of a few jumps around.
VISITS = 15
# Repeated runs of one commit differ by about this much.
SLOWDOWN_MAX = 1.05
VISIT = """async (name) => {
  const start = performance.now();
  document.querySelector(`.fx-home [data-key="${name}"]`).click();
  while (!document.querySelector(".fl-panel svg.fl-picture > *")) await new Promise((done) => setTimeout(done, 20));
  const seconds = (performance.now() - start) / 1000;
  const tab = [...jupyterapp.shell.widgets("main")].find(({ context }) => context);
  await tab.sessionContext.shutdown();
  tab.dispose();
  return seconds;
}"""
times_s: dict[tuple[str, str], list[float]] = {}  # by chapter and version


def test_opening_chapters(learner, running_lab, token, tmp_path_factory) -> None:
    with ExitStack() as stack:
        pages = {}
        for version, code in {"now": ROOT, "peer": stack.enter_context(earlier_commit.exported(PEER))}.items():
            root = tmp_path_factory.mktemp("course")
            for folder in ("course/en", "exercises"):
                shutil.copytree(code / folder, root / folder)
            python = ["env", f"PYTHONPATH={code / 'course'}{os.pathsep}{code}", sys.executable]
            command = [*python, "-m", "autograder.cli", "lab"]
            lab = stack.enter_context(running_lab(command, root, tmp_path_factory.mktemp("home")))
            page = pages[version] = stack.enter_context(learner.new_page())
            page.goto(f"{lab.url}/?token={token}")
            page.locator(".fx-chapters").wait_for()
        for chapter in CHAPTERS * VISITS:
            for version, page in pages.items():
                page.bring_to_front()
                wait_until_idle()
                times_s.setdefault((chapter, version), []).append(page.evaluate(VISIT, chapter))


def main() -> int:
    if not earlier_commit.exists(PEER):
        goals.skip(f"this clone doesn't have commit {PEER}")
        return 0
    browser_fixtures.run_tests_of_main()
    for chapter in CHAPTERS:
        now_s, peer_s = (statistics.median(times_s[chapter, version]) for version in ("now", "peer"))
        goals.at_most(f"{chapter}, first panel ({now_s:.1f} s), relative to {PEER}", now_s / peer_s, SLOWDOWN_MAX)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

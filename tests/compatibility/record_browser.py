"""Record `browser/`: what the site's scripts store in Chromium, their backup of it, and a link to a drill."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import threading
from collections.abc import Iterator
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Page, sync_playwright

import faultlab
from faultlab.checks.judging import Verdict
from faultlab.checks.judging.results import sidebar

SCRIPTS = Path(faultlab.__file__).resolve().parents[2] / "web" / "page"
PACKAGE = Path(faultlab.__file__).resolve().parent
FOLDERS = {"faultlab": PACKAGE / "lab" / "faultlab", "oncall": PACKAGE / "widgets" / "oncall"}
NOTEBOOK = "exercises/en/3.2-resilience/3.2-resilience.ipynb"
CELL = {"cell_type": "code", "source": "answer = 'ж'", "metadata": {}, "outputs": [], "execution_count": None}
# JupyterLite's record of each kind of file: its path, type, format, and content.
FILES = [
    ("exercises", "directory", "json", []),
    (NOTEBOOK, "notebook", "json", {"cells": [CELL], "metadata": {}, "nbformat": 4, "nbformat_minor": 4}),
    ("helper.py", "file", "text", "LIMIT = 3\n"),
    ("data.bin", "file", "base64", "AP8="),
]
WORK = """async (files) => {
  const { recordCheck, remember } = await import("./assets/progress.js");
  const { editKey } = await import("./assets/edits.js");
  const { allEntries, writeEntry } = await import("./assets/entries.js");
  const { withFiles } = await import("./assets/storage.js");
  const { serialize } = await import("./assets/backup.js");
  recordCheck("3.2-resilience", "breaker.threshold", true);
  remember("read/3.1-cap");
  remember("last", "3.2-resilience#2");
  const edit = { from: "limit = 3", text: "limit = 5", ran: true };
  writeEntry("faultlab/3.2-resilience", JSON.stringify({ [editKey(4, edit.from)]: edit }));
  writeEntry("faultlab.language", "ru");
  const last_modified = "2026-12-27T10:00:00.000Z";
  await withFiles(() => files.map(([path, type, format, content]) =>
    ({ path, name: path.split("/").at(-1), type, format, content, last_modified })));
  return serialize(allEntries(), await withFiles());
}"""
# Runs the site's grader on a notebook with one answer and one check, whose kernel replies with `result`.
GRADE = """async ([path, result]) => {
  const { KernelGrader } = await import("./extensions/faultlab/kernel-grader.js");
  const { jupyter } = await import("./extensions/faultlab/host.js");
  jupyter.CodeCell = { execute: async () => ({}) };
  const cell = (source, nbgrader) => ({
    hasClass: () => false,
    model: { type: "code", sharedModel: { getSource: () => source }, getMetadata: () => nbgrader },
  });
  const widgets = [
    cell("class CircuitBreaker: ...", { grade_id: "breaker", solution: true }),
    cell('check("breaker.threshold", CircuitBreaker)', { grade_id: "breaker-threshold", grade: true, points: 5 }),
  ];
  const requestExecute = () => ({
    set onIOPub(receive) { receive({ content: { data: { "application/vnd.faultlab.result": result } } }); },
    done: { content: { status: "ok" } },
  });
  const sessionContext = { session: { kernel: { requestExecute } } };
  const panel = { context: { path, save: async () => {} }, content: { widgets }, sessionContext };
  return new KernelGrader(panel, "3.2-resilience", String).run(() => {});
}"""
DRILL = {"drill": "medium", "seed": 7, "actions": ["2:10 rollback c5", "4:00 timeout gateway 0.5"]}
LINK = 'async (drill) => new URL((await import("./oncall/sharing.js")).linkTo(drill)).hash'
PAGE = """<!doctype html>
<script id="jupyter-config-data" type="application/json">{"faultlabLearner": {"role": "site", "prefix": ""}}</script>"""


@contextlib.contextmanager
def chromium() -> Iterator[Browser]:
    with sync_playwright() as playwright:
        program = os.environ.get("FAULTLAB_CHROMIUM") or shutil.which("chromium")
        with playwright.chromium.launch(executable_path=program, args=["--no-sandbox", "--disable-gpu"]) as browser:
            yield browser


class Assets(SimpleHTTPRequestHandler):
    """Serves the pages' scripts at their address on the site, and those in `FOLDERS`, so that nothing is built."""

    def translate_path(self, path: str) -> str:
        *_rest, folder, name = path.split("/")
        return str(FOLDERS.get(folder, SCRIPTS) / name)

    def log_message(self, *_args: Any) -> None:
        pass


@contextlib.contextmanager
def site() -> Iterator[str]:
    """Yield the site's origin."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Assets) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def open_page(browser: Browser, origin: str, stored: dict[str, Any] | None = None) -> Page:
    """Open a blank page in a new profile, which starts with the localStorage and IndexedDB contents in `stored`."""
    origins: Any = [{"origin": origin, **stored}] if stored else []
    page = browser.new_context(storage_state={"cookies": [], "origins": origins}).new_page()
    page.route("**/work.html", lambda route: route.fulfill(body=PAGE, content_type="text/html"))
    page.goto(f"{origin}/faultlab/work.html")
    return page


def record(folder: Path) -> None:
    folder.mkdir()
    with chromium() as browser, site() as origin:
        page = open_page(browser, origin)
        verdict = Verdict("breaker.threshold", "right", fraction=1.0, title="Opens at the threshold")
        assert page.evaluate(GRADE, [NOTEBOOK, json.dumps(sidebar.describe(verdict))]) == {"end": "done"}
        (folder / "drill-link.txt").write_text(f"on-call.html{page.evaluate(LINK, DRILL)}\n", encoding="utf-8")
        backup = page.evaluate(WORK, [list(file) for file in FILES])
        (state,) = page.context.storage_state(indexed_db=True)["origins"]
    stored = {key: value for key, value in state.items() if key != "origin"}
    (folder / "backup.json").write_text(backup + "\n", encoding="utf-8")
    (folder / "storage.json").write_text(json.dumps(stored, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")

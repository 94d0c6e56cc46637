"""`make panel NAME=quorum`: one panel in a page of its own, which is made anew when a source of the panels changes.

    make panel NAME=quorum                               the page: its address is printed; links to languages and themes
    make panel NAME=quorum WITH="w=2, r=2"               arguments of the panel's function
    make panel NAME=quorum PICTURES=build                contact sheets of every part, scenario, and view; their flaws
    make panel NAME=quorum PICTURES=build SCENARIO=name  the same for one scenario

The page talks to the panel as a notebook does, with the same three traits. It is no JupyterLab: its themes have the
colors of JupyterLab's, and `make test-all` uses the panel in the real one. A mistake in the panel is told in the page,
with its file and line.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT), str(ROOT / "course")]

from tests.panels import LOOK_MS, PANELS, WIDTHS, call_of, evaluate, in_page, misfits  # noqa: E402

SOURCES = ROOT / "course" / "faultlab"
PAGE = Path(__file__).with_suffix(".html")
# Russian has the longer words, so it's drawn at every width.
LOOKS = [("en", 848), *(("ru", width) for width in WIDTHS)]
SHEET_PX = 1900
SHEET_STYLE = """body { display: flex; flex-wrap: wrap; gap: 12px; font-size: 12px; } figure { margin: 0; }
figure:not(:first-child) .fl-narrow :is(.fl-head, .fl-rail) { display: none; }"""
MODULE_BEGINS = re.compile(r"// (\S+\.js)$")


def newest() -> str:
    """Changes whenever a source of the panels does."""
    return str(max(path.stat().st_mtime_ns for end in ("py", "js", "css", "po") for path in SOURCES.rglob(f"*.{end}")))


class Workshop:
    """Makes panels, each time from the newest sources, and remembers those that pages show."""

    def __init__(self, name: str, arguments: str = "", reloads: bool = False) -> None:
        self.name = name if name.endswith("_panel") else f"{name}_panel"
        self.arguments = arguments
        self.reloads = reloads
        self.version = newest() if reloads else ""
        self.lock = threading.Lock()
        self.panels: dict[str, Any] = {}

    def make(self, language: str) -> str:
        """A new panel; the answer is the key under which its page finds it."""
        with self.lock:
            if self.reloads and newest() != self.version:
                self.version = newest()
                for module in [m for m in sys.modules if m.partition(".")[0] == "faultlab"]:
                    del sys.modules[module]
            from faultlab.i18n import use_language

            use_language(language)
            call, before = call_of(self.name, self.arguments)
            known: dict[str, Any] = {}
            exec(before, known)
            return self.add(eval(call, known))

    def add(self, panel: Any) -> str:
        """Remember a panel, and return its key."""
        key = str(len(self.panels))
        self.panels[key] = panel
        return key

    def page(self, query: dict[str, str], still: bool) -> str:
        return PAGE.read_text("utf-8").replace("@told@", self.described(query, still).replace("<", "\\u003c"))

    def described(self, query: dict[str, str], still: bool) -> str:
        """As JSON, the panel with the query's `key` or else a new one, or what is wrong in its Python or imports."""
        told = {
            "name": self.name,
            "language": "en",
            "dark": 0,
            "width": 848,
            "widths": WIDTHS,
            "still": still,
        }
        told |= {name: int(value) if value.isdigit() else value for name, value in query.items()}
        told["version"] = "" if still else newest()
        try:
            key = query.get("key") or self.make(str(told["language"]))
            panel = self.panels[key]
            data = {"spec": panel.spec, "params": panel.params, "view": panel.view}
            told |= {"key": key, "data": data}
        except Exception as error:
            told["error"] = f"{type(error).__name__}: {error}"
        return json.dumps(told)

    def answer(self, key: str, params: dict[str, Any]) -> str:
        with self.lock:
            panel = self.panels[key]
            panel.params = params
            return json.dumps({"view": panel.view})

    def place(self, key: str, line: int) -> str:
        """Where a line of the panel's one script stands in its sources."""
        before = self.panels[key]._esm.splitlines()[:line]
        begins = max((i for i, text in enumerate(before) if MODULE_BEGINS.match(text) and i + 1 < line), default=0)
        return f"{before[begins].removeprefix('// ')}, line {line - begins - 2}"

    def lint(self) -> str:
        """The linter's findings in this panel's scripts. Empty if the linter can't be installed."""
        command = [sys.executable, "-m", "tests.javascript", "oxlint"]
        found = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout
        return "\n".join(line for line in found.splitlines() if self.name.removesuffix("_panel") in line)


@contextmanager
def served(workshop: Workshop, still: bool, port: int = 0) -> Iterator[str]:
    """The workshop's pages on this machine, for as long as the block lasts."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            query = {name: values[-1] for name, values in parse_qs(url.query).items()}
            pages = {
                "/": ("text/html", lambda: workshop.page(query, still)),
                "/panel": ("application/json", lambda: workshop.described(query, still)),
                "/script": ("text/javascript", lambda: workshop.panels[query["key"]]._esm),
                "/place": ("text/plain", lambda: workshop.place(query["key"], int(query["line"]))),
                "/lint": ("text/plain", workshop.lint),
                "/version": ("text/plain", newest),
            }
            kind, page = pages.get(url.path, ("", None))
            self.send(page(), kind) if page else self.send_error(404)

        def do_POST(self) -> None:
            query = parse_qs(urlsplit(self.path).query)
            params = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.send(workshop.answer(query["key"][0], params), "application/json")

        def send(self, text: str, kind: str) -> None:
            body = text.encode("utf-8")
            with suppress(BrokenPipeError):  # the page has been left meanwhile
                self.answer(body, kind)

        def answer(self, body: bytes, kind: str) -> None:
            self.send_response(200)
            self.send_header("Content-Type", f"{kind}; charset=utf-8")
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Cache-Control", "no-store")
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
    # `shutdown` waits for the next poll.
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()


def chromium() -> str | None:
    """The browser that the tests use, or Playwright's own."""
    found = os.environ.get("FAULTLAB_CHROMIUM") or subprocess.run(
        [sys.executable, ROOT / "tests" / "chromium.py"], capture_output=True, text=True, check=True
    ).stdout.strip()  # fmt: skip
    return found or None


class PanelError(Exception):
    """A panel didn't open, or its script raised an error."""


def open_panel(page: Any, address: str, **query: Any) -> None:
    """Show a panel in `page`, which is loaded only if it isn't the workshop's page yet. Raises PanelError."""
    if page.url.startswith(f"{address}/"):
        page.evaluate("(query) => workshop.replace(query)", query)
    else:
        page.goto(f"{address}/?{urlencode(query)}")
        page.wait_for_function("() => document.querySelector('.fl-panel') || trouble.textContent", polling=LOOK_MS)
    raise_trouble(page)


def raise_trouble(page: Any) -> None:
    if trouble := page.evaluate("async () => { await Promise.all(reports); return trouble.textContent; }"):
        raise PanelError(trouble.strip())


def inspected(
    page: Any, address: str, workshop: Workshop, language: str, **options: Any
) -> Iterator[tuple[str, dict, list[dict]]]:
    """Yield the name, spec, and `inspectAll` result of the whole panel and each of its parts. Russian is dark."""
    arguments, parts = workshop.arguments, [""]
    try:
        for part in parts:
            workshop.arguments = ", ".join(filter(None, (arguments, part and f"part={part!r}")))
            open_panel(page, address, language=language, dark=int(language == "ru"), width=options["widths"][0])
            panel = page.locator(".fl-panel")
            scenarios = in_page(panel, "inspectAll", options)
            raise_trouble(page)
            spec = evaluate(panel, "(p) => p.faultlab.spec")
            parts += [] if part or "part=" in arguments else spec["parts"]
            yield part, spec, scenarios
    finally:
        workshop.arguments = arguments


def photograph(page: Any, workshop: Workshop, folder: Path, scenario: str, language: str, width: int) -> bool:
    """Save contact sheets, and print each flaw once. Return True if there are none."""
    figures, found, names = [], {}, {}
    with served(workshop, still=True) as address:
        parts = list(inspected(page, address, workshop, language, widths=[width], only=scenario, snapshots=True))
    for part, spec, scenarios in parts:
        names |= dict.fromkeys(preset["name"] for preset in spec["presets"])
        for one in scenarios:
            label = f"{part} {one['name']}".strip()
            for where, flaw in misfits(one["looks"]):
                found.setdefault(flaw, []).append(f"{label}, {where}")
            # The text views look alike in every scenario.
            skipped = "words|.* at 0.4|numbers" if figures else "words|.* at 0.4"
            shown = [look for look in one["looks"] if not re.match(skipped, look["when"])]
            figures += [f"<figure style='width:{width}px'>{label} {k['when']}{k['html']}</figure>" for k in shown]
    if not figures:
        raise PanelError(f"There is no scenario “{scenario}”. Known: {', '.join(names)}.")
    for flaw, places in found.items():
        print(f"{flaw}  [{places[0]}{f' and {len(places) - 1} more' * (len(places) > 1)}]")
    page.add_style_tag(content=SHEET_STYLE)
    count = 2 * max(1, SHEET_PX // (width + 16))
    for start in range(0, len(figures), count):
        page.evaluate("(html) => { document.body.innerHTML = html; }", "".join(figures[start : start + count]))
        path = folder / f"{workshop.name}-{language}-{width}-{start // count + 1}.png"
        page.screenshot(path=path, full_page=True)
        print(path, flush=True)
    page.goto("about:blank")
    return not found


def photograph_all(workshop: Workshop, folder: Path, scenario: str, looks: list[tuple[str, int]]) -> bool:
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium(), args=["--no-sandbox", "--disable-gpu"])
        page = browser.new_page(viewport={"width": SHEET_PX, "height": 800})
        page.set_default_timeout(120_000)
        try:
            results = [photograph(page, workshop, folder, scenario, *look) for look in looks]
        except PanelError as error:
            print(f"{error}\n{workshop.lint()}".strip())
            return False
        return all(results)


def main() -> int:
    parser = argparse.ArgumentParser(prog="make panel", description=__doc__.split("\n")[0])
    parser.add_argument("name", help="quorum, or quorum_panel")
    parser.add_argument("--with", dest="arguments", default="", help="arguments of the panel's function")
    parser.add_argument("--pictures", type=Path, help="a folder for contact sheets")
    parser.add_argument("--scenario", default="", help="the name of a scenario, or all")
    parser.add_argument("--language", choices=("en", "ru"))
    parser.add_argument("--width", type=int)
    parser.add_argument("--port", type=int, default=0)
    given = parser.parse_args()
    workshop = Workshop(given.name, given.arguments, reloads=True)
    if workshop.name not in PANELS:
        known = ", ".join(name.removesuffix("_panel") for name in PANELS)
        print(f"There is no panel “{given.name}”. NAME is one of: {known}.", file=sys.stderr)
        return 2
    if given.pictures:
        looks = [look for look in LOOKS if given.language in (None, look[0]) and given.width in (None, look[1])]
        looks = looks or [(given.language or "ru", given.width)]
        scenario = "" if given.scenario == "all" else given.scenario
        return 0 if photograph_all(workshop, given.pictures, scenario, looks) else 1
    with served(workshop, still=False, port=given.port) as address, suppress(KeyboardInterrupt):
        print(f"{address}  (Ctrl+C ends it)", flush=True)
        threading.Event().wait()
    return 0


if __name__ == "__main__":
    sys.exit(main())

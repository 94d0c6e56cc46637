"""Show a panel on the page of `make panel`, with its Python in this process.

It has the part of `Notebook`'s interface that tests of panels use, but needs no JupyterLab and no kernel.
"""

from __future__ import annotations

import ast
import io
import linecache
import warnings
from contextlib import redirect_stderr
from typing import Any

from playwright.sync_api import Locator, Page

from tests.workshop import Workshop, open_panel

CELL = "<cell>"
# What JupyterLab gives a panel in a window of 1280 px.
WIDTH = 1100


class Stage:
    """`complaints` are the errors that the page has logged since the panel opened."""

    def __init__(self, page: Page, workshop: Workshop, address: str) -> None:
        self.page = page
        self.workshop = workshop
        self.address = address
        self.names: dict[str, Any] = {"__name__": "__main__"}
        self.complaints: list[str] = []
        page.on("pageerror", lambda error: self.complaints.append(str(error)))

    def show(self, source: str, topic: str) -> Locator:
        """The panel that the last line of `source` evaluates to, once it's drawn."""
        # A panel quotes the line of the learner's code that raised.
        linecache.cache[CELL] = (len(source), None, source.splitlines(keepends=True), CELL)
        *statements, last = ast.parse(source).body
        with redirect_stderr(io.StringIO()) as stderr, warnings.catch_warnings(record=True) as warned:
            exec(compile(ast.Module(statements, []), CELL, "exec"), self.names)
            key = self.workshop.add(eval(compile(ast.Expression(last.value), CELL, "eval"), self.names))
        assert not stderr.getvalue() and not warned, "a notebook would show this above the panel"
        self.complaints.clear()
        open_panel(self.page, self.address, key=key, width=WIDTH)
        return self.page.locator(f".fl-{topic}")

    def execute(self, code: str) -> None:
        """Run `code` with the names that `show` has defined."""
        with self.workshop.lock:
            exec(code, self.names)

    def clear(self) -> None:
        """Stop a panel that's still playing or computing."""
        self.page.evaluate("() => window.workshop?.clear()")
        self.names = {"__name__": "__main__"}

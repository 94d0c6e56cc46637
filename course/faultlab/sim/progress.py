"""A line of progress that updates in place and then disappears, in a terminal, a notebook, or a page of the site."""

import os
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from importlib import import_module

from faultlab.sim.error_text import translated
from faultlab.sim.property_errors import in_check

DELAY_S = 1.5  # a search that ends sooner shows nothing
REDRAW_EVERY_S = 0.25

Draw = Callable[[str], None]  # replaces the line's text, and "" removes the line

_is_silenced = ContextVar("is_silenced", default=False)


def status_line() -> Draw | None:
    """Return a new line, or None if no one is watching, as with a pipe or a notebook that a script runs."""
    if type(sys.stdout).__module__.startswith(("ipykernel", "pyodide_kernel")):
        kernel = getattr(import_module("IPython").get_ipython(), "kernel", None)
        return _NotebookLine() if getattr(kernel, "_allow_stdin", True) else None
    if hasattr(sys.stdout, "draw_status"):  # a page of the site
        return sys.stdout.draw_status
    return _TerminalLine() if sys.stderr and sys.stderr.isatty() else None


class _TerminalLine:
    _width = 0  # of the text on the screen

    def __call__(self, text: str) -> None:
        with suppress(OSError, ValueError):  # A line that wraps can't be overwritten.
            text = text[: (os.get_terminal_size(sys.stderr.fileno()).columns or 80) - 1]
        if text or self._width:
            print("\r" + text.ljust(self._width), end="" if text else "\r", file=sys.stderr, flush=True)
        self._width = len(text)


class _NotebookLine:
    """An output of its own, because a notebook would save the spaces that erase printed text."""

    _handle = None

    def __call__(self, text: str) -> None:
        bundle = {"text/plain": text} if text else {}
        if self._handle:
            self._handle.update(bundle, raw=True)
        elif text:
            self._handle = import_module("IPython.display").display(bundle, raw=True, display_id=True)


class SearchProgress:
    """The model checker's line, which appears only once a search has run for a while."""

    def __init__(self) -> None:
        self._draw: Draw | None = None
        self._due_s = time.monotonic() + DELAY_S

    def show(self, describe: Callable[[], str]) -> None:
        if time.monotonic() < self._due_s or in_check.get() or _is_silenced.get():
            return
        self._due_s = time.monotonic() + REDRAW_EVERY_S
        self._draw = self._draw or status_line()
        if self._draw:
            self._draw(translated(describe()))

    def replace(self, text: str) -> None:
        """Change the text immediately, if the line is showing."""
        if self._draw:
            self._draw(translated(text))


current_search: ContextVar[SearchProgress | None] = ContextVar("current_search", default=None)


@contextmanager
def search_progress() -> Iterator[SearchProgress]:
    """Show the progress of the searches in this block."""
    progress = SearchProgress()
    with current_search.set(progress):
        try:
            yield progress
        finally:
            progress.replace("")


@contextmanager
def without_progress() -> Iterator[None]:
    with _is_silenced.set(True):
        yield

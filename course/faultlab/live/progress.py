"""A one-line progress display for notebook cells and terminals: either a download's bar or the current step."""

import sys
from typing import Self

from faultlab.i18n import _
from faultlab.sim.progress import status_line

WIDTH = 20  # of the bar, in characters


class ProgressLine:
    """Redraws itself in place and is erased on exit. Logs and pipes get only what goes to `log` and `finish`."""

    def __init__(self, title: str) -> None:
        in_notebook = type(sys.stdout).__module__.startswith("ipykernel")
        # JupyterLab shows stderr in red, like an error.
        self._stream = sys.stdout if in_notebook else sys.stderr
        self._line = status_line()
        self._title = title
        self._current_text = ""
        self._logged = ""

    def __enter__(self) -> Self:
        self._draw(f"{self._title}...")
        return self

    def __exit__(self, *exc: object) -> None:
        self._draw("")

    def update(self, done_bytes: int, total_bytes: int) -> None:
        filled = min(WIDTH, WIDTH * done_bytes // max(total_bytes, 1))
        size = _("{done} of {total} MB", done=round(done_bytes / 1e6), total=round(total_bytes / 1e6))
        bar = ("#" * filled).ljust(WIDTH, "-")
        self._draw(f"{self._title} [{bar}] {size}")

    def show(self, step: str) -> None:
        self._draw(f"{step}...")

    def log(self, step: str) -> None:
        """Print a step where the line can't be redrawn, unless it's the same as the last one."""
        if not self._line and step != self._logged:
            print(step, file=self._stream, flush=True)
            self._logged = step

    def finish(self, message: str) -> None:
        self._draw("")
        print(message, file=self._stream, flush=True)

    def _draw(self, text: str) -> None:
        if self._line and text != self._current_text:
            self._line(text)
            self._current_text = text

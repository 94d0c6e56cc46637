"""Runs a chapter's cells at build time and captures their outputs: panel recordings, HTML, SVG, and text.

    run(read("3.2-resilience", "en")).cells[2].outputs       -> [Recording(...)]

Recording a panel takes direct access to the widget, so cells run in an in-process IPython shell rather than a kernel.
No real servers are started. As in a browser, `faultlab.live` replays recorded sessions, so builds are reproducible.
"""

import json
import time
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ProcessPoolExecutor
from contextlib import redirect_stderr, redirect_stdout
from dataclasses import dataclass, field
from io import StringIO
from multiprocessing import get_context
from typing import Any

from IPython.core.displayhook import DisplayHook
from IPython.core.displaypub import DisplayPublisher
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from faultlab.authoring.build import ROOT
from faultlab.authoring.chapter_cells import defined_and_used, is_figure, is_setup
from faultlab.widgets.kit.page import Recording, record
from faultlab.widgets.workbench.viewer import Viewer

SLOW_CPU_S = 1.0  # CPU time at build time; Python in a browser takes three to four times as long
WIDGET_MIME_TYPE = "application/vnd.jupyter.widget-view+json"


class ChapterError(Exception):
    """A cell failed. The message is one line that names the chapter and the cell."""


@dataclass(frozen=True)
class StaticOutput:
    kind: str  # "html", "svg", or "text"
    text: str


Output = StaticOutput | Recording


@dataclass
class Cell:
    kind: str  # the notebook's cell type, such as "code" or "markdown"
    source: str
    metadata: Mapping[str, Any]
    outputs: list[Output] = field(default_factory=list)
    cpu_s: float = 0.0
    independent: bool = False  # whether no cell below, other than a figure, uses a name that this one defines
    # The ID of the English cell. It's derived from the source, so it survives edits to the rest of the chapter.
    id: str = ""

    @property
    def slow(self) -> bool:
        """Whether the page should run the cell only on demand."""
        # A browser has to download these packages, and the standard library, first.
        return self.cpu_s > SLOW_CPU_S or any(f"import {name}" in self.source for name in ("networkx", "urllib3"))

    @property
    def figure(self) -> bool:
        """Whether it imports `faultlab.plots`. That downloads matplotlib, so a page runs it only on demand."""
        return self.kind == "code" and is_figure(self.source)

    @property
    def hidden(self) -> bool:
        """Whether JupyterLab collapses the code."""
        return bool(self.metadata.get("jupyter", {}).get("source_hidden"))

    @property
    def setup(self) -> bool:
        """Whether the cell does nothing but import modules and set the language."""
        return self.kind == "code" and not self.outputs and is_setup(self.source)

    @property
    def installed_only(self) -> bool:
        return "installed-only" in self.metadata.get("tags", ())

    @property
    def folded(self) -> bool:
        """Whether JupyterLab collapses the section under this heading."""
        return bool(self.metadata.get("jp-MarkdownHeadingCollapsed"))


@dataclass
class Chapter:
    name: str
    language: str
    cells: list[Cell]

    @property
    def title(self) -> str:
        return self.cells[0].source.partition("\n")[0].lstrip("# ")


def read(name: str, language: str) -> Chapter:
    def cells_in(language: str) -> list[dict[str, Any]]:
        return json.loads((ROOT / "course" / language / f"{name}.ipynb").read_bytes())["cells"]

    english_ids = {number: cell["id"] for number, cell in enumerate(cells_in("en"))}
    cells = [
        Cell(cell["cell_type"], "".join(cell["source"]), cell["metadata"], id=english_ids.get(number, ""))
        for number, cell in enumerate(cells_in(language))
    ]
    return Chapter(name, language, cells)


def run(chapter: Chapter) -> Chapter:
    """Run a chapter's cells and store their outputs. Raises ChapterError if one fails unexpectedly."""
    without_servers()
    shell = InteractiveShell.instance(
        config=Config({"HistoryManager": {"enabled": False}}),  # no history file in the builder's home
        displayhook_class=_ResultHook,
        display_pub_class=_Publisher,
        colors="nocolor",
    )
    for number, cell in enumerate(chapter.cells):
        if cell.kind == "code" and not cell.installed_only:
            error = _run_cell(shell, cell)
            if error and "raises-exception" not in cell.metadata.get("tags", ()):
                raise ChapterError(f"{chapter.language}/{chapter.name}, cell {number}: {type(error).__name__}: {error}")
    used_below: set[str] = set()
    for cell in reversed(chapter.cells):
        if cell.kind == "code" and not cell.figure:
            defined, used = defined_and_used(cell.source)
            cell.independent = defined.isdisjoint(used_below)
            used_below |= used
    return chapter


def run_all(chapters: Iterable[Chapter], workers: int | None = None) -> Iterator[Chapter]:
    """Run each chapter in its own process, so that none sees what another defines."""
    context = get_context("forkserver")
    context.set_forkserver_preload([__name__])  # import once, rather than in every worker
    # With the real Dask, a page would link to a dashboard on the machine that built it.
    with ProcessPoolExecutor(workers, context, initializer=stub_servers_and_dask, max_tasks_per_child=1) as pool:
        yield from pool.map(run, chapters)


def without_servers() -> None:
    """Make `faultlab.live` behave as it does in a browser. Call this before using that package."""
    from faultlab.live import browser

    browser.IN_BROWSER = True


def stub_servers_and_dask() -> None:
    without_servers()
    from faultlab.live.turns import stand_for_dask

    stand_for_dask()


class _ResultHook(DisplayHook):
    def write_output_prompt(self) -> None:
        """Omit the `Out[n]:` prompt."""

    def write_format_data(self, format_dict: Mapping[str, Any], md_dict: Mapping[str, Any] | None = None) -> None:
        self.shell.display_pub.publish(format_dict)


class _Publisher(DisplayPublisher):
    bundles: list[dict[str, Any]]  # in output order: {"data": content by MIME type}, plus "printed" for stdout

    def publish(self, data: Mapping[str, Any], *args: Any, **kwargs: Any) -> None:
        self.bundles.append({"data": data})


class _Stdout(StringIO):
    def __init__(self, bundles: list[dict[str, Any]]) -> None:
        super().__init__()
        self._bundles = bundles

    def write(self, text: str) -> int:
        if self._bundles and self._bundles[-1].get("printed"):
            self._bundles[-1]["data"]["text/plain"] += text
        else:
            self._bundles.append({"data": {"text/plain": text}, "printed": True})
        return len(text)


def _run_cell(shell: InteractiveShell, cell: Cell) -> BaseException | None:
    bundles = shell.display_pub.bundles = []
    stdout = _Stdout(bundles)
    start_s = time.process_time()
    with redirect_stdout(stdout), redirect_stderr(stdout):
        # The model checker's determinism check finds a class's source in the history.
        result = shell.run_cell(cell.source, store_history=True)
    cell.cpu_s = time.process_time() - start_s
    cell.outputs = [output for bundle in bundles if (output := _richest_output(bundle["data"]))]
    return result.error_before_exec or result.error_in_exec


def _richest_output(data: Mapping[str, Any]) -> Output | None:
    if WIDGET_MIME_TYPE in data:
        from ipywidgets import widget_serialization

        find_widget = widget_serialization["from_json"]
        widget = find_widget(f"IPY_MODEL_{data[WIDGET_MIME_TYPE]['model_id']}", None)
        return StaticOutput("text", widget.text) if isinstance(widget, Viewer) else record(widget)
    for kind, mime_type in (("html", "text/html"), ("svg", "image/svg+xml"), ("text", "text/plain")):
        if text := data.get(mime_type, "").rstrip():
            return StaticOutput(kind, text)
    return None

"""A chapter with everything that its cells show.

    run(read("3.2-resilience", "en")).cells[2].outputs       -> [Recorded(...)]

1. The cells run as in a notebook. What a browser would show is kept: the recording of a panel, HTML, SVG, or text.
2. A panel can only be recorded where it lives, so there is no kernel, and each chapter has a process of its own
   (`run_all`).
3. What a cell shows does not depend on the machine: no server is started (`without_servers`), so that the recorded runs
   answer, as they do in a browser.
"""

from __future__ import annotations

import ast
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
from faultlab.widgets.kit.page import Recording, record

# Of processor time here; a browser's Python needs three to four times as long.
SLOW_S = 1.0
WIDGET = "application/vnd.jupyter.widget-view+json"


class ChapterError(Exception):
    """A cell failed; the message is one line that names the chapter and the cell."""


@dataclass(frozen=True)
class Shown:
    """What a cell put out, in the best form that it has: `kind` is html, svg or text."""

    kind: str
    text: str


Output = Shown | Recording


@dataclass
class Cell:
    kind: str
    source: str
    metadata: Mapping[str, Any]
    outputs: list[Output] = field(default_factory=list)
    work_s: float = 0.0
    # Whether no cell below uses a name that this one makes.
    apart: bool = False
    # The ID of the English cell. It's derived from the source, so it survives edits to the rest of the chapter.
    id: str = ""

    @property
    def slow(self) -> bool:
        """Whether it takes so long that a page runs it only when a reader needs it."""
        # A browser has to download these packages, and the standard library, first.
        return self.work_s > SLOW_S or any(f"import {name}" in self.source for name in ("networkx", "urllib3"))

    @property
    def figure(self) -> bool:
        """Whether it draws with matplotlib, which a page downloads only if the reader runs such a cell."""
        return self.kind == "code" and is_figure(self.source)

    @property
    def hidden(self) -> bool:
        """Whether JupyterLab folds the code."""
        return bool(self.metadata.get("jupyter", {}).get("source_hidden"))

    @property
    def setup(self) -> bool:
        """Whether it only makes ready: it imports, and names the language."""
        if self.kind != "code" or self.outputs:
            return False
        return all(
            isinstance(line, ast.Import | ast.ImportFrom) or "use_language(" in ast.unparse(line)
            for line in ast.parse(self.source).body
        )

    @property
    def installed_only(self) -> bool:
        """Whether it says or shows what is not true on a page."""
        return "installed-only" in self.metadata.get("tags", ())

    @property
    def folded(self) -> bool:
        """Whether JupyterLab folds what stands under this heading."""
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
    """A built chapter; nothing has run yet."""
    own, english = (
        json.loads((ROOT / "course" / one / f"{name}.ipynb").read_text("utf-8"))["cells"] for one in (language, "en")
    )
    ids = {number: cell["id"] for number, cell in enumerate(english)}
    cells = [
        Cell(cell["cell_type"], "".join(cell["source"]), cell["metadata"], id=ids.get(number, ""))
        for number, cell in enumerate(own)
    ]
    return Chapter(name, language, cells)


def run(chapter: Chapter) -> Chapter:
    """The chapter after its cells have run. ChapterError names the first one that failed."""
    without_servers()
    shell = _Shell()
    for number, cell in enumerate(chapter.cells):
        if cell.kind == "code" and not cell.installed_only:
            cell.outputs, error = shell.run(cell.source)
            cell.work_s = shell.work_s
            if error and "raises-exception" not in cell.metadata.get("tags", ()):
                raise ChapterError(f"{chapter.language}/{chapter.name}, cell {number}: {type(error).__name__}: {error}")
    used: set[str] = set()
    for cell in reversed(chapter.cells):
        if cell.kind == "code" and not cell.figure:
            made, names = names_of(cell.source)
            cell.apart = not made & used
            used |= names
    return chapter


def is_figure(source: str) -> bool:
    return "from faultlab.plots import" in source


def names_of(source: str) -> tuple[set[str], set[str]]:
    """The names that a cell defines, and those that it uses without importing them itself."""
    made: set[str] = set()
    imported: set[str] = set()
    used: set[str] = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Name):
            (used if isinstance(node.ctx, ast.Load) else made).add(node.id)
        elif isinstance(node, ast.alias):
            imported.add((node.asname or node.name).partition(".")[0])
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            made.add(node.name)
    return made | imported, used - imported


def run_all(chapters: Iterable[Chapter], workers: int | None = None) -> Iterator[Chapter]:
    """Run each chapter in its own process, so that none sees what another defines."""
    context = get_context("forkserver")
    context.set_forkserver_preload([__name__])  # imports are paid for once
    # With the real Dask, a page would link to a dashboard on the machine that built it.
    with ProcessPoolExecutor(workers, context, initializer=without_dask, max_tasks_per_child=1) as pool:
        yield from pool.map(run, chapters)


def without_servers() -> None:
    """Let `faultlab.live` do in this process what it does in a browser. To be called before anything of it is used."""
    from faultlab.live import browser

    browser.IN_BROWSER = True


def without_dask() -> None:
    without_servers()
    from faultlab.live.turns import stand_for_dask

    stand_for_dask()


class _Hook(DisplayHook):
    """What the last line of a cell gives."""

    def write_output_prompt(self) -> None:
        """A page has no numbers of cells."""

    def write_format_data(self, format_dict: Mapping[str, Any], md_dict: Mapping[str, Any] | None = None) -> None:
        self.shell.display_pub.bundles.append({"data": format_dict})


class _Publisher(DisplayPublisher):
    """What a cell displays by itself."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.bundles: list[dict[str, Any]] = []

    def publish(self, data: Mapping[str, Any], *args: Any, **kwargs: Any) -> None:
        self.bundles.append({"data": data})


class _Shell:
    """IPython without a kernel. What a cell prints and shows is kept in its order."""

    def __init__(self) -> None:
        self._shell = InteractiveShell.instance(
            config=Config({"HistoryManager": {"enabled": False}}),  # no history file in the builder's home
            displayhook_class=_Hook,
            display_pub_class=_Publisher,
            colors="nocolor",
        )

    def run(self, source: str) -> tuple[list[Output], BaseException | None]:
        bundles = self._shell.display_pub.bundles = []
        printed = _Printed(bundles)
        began_s = time.process_time()
        with redirect_stdout(printed), redirect_stderr(printed):
            # The model checker's determinism check finds a class's source in the history.
            result = self._shell.run_cell(source, store_history=True)
        self.work_s = time.process_time() - began_s
        shown = [output for bundle in bundles if (output := _best(bundle["data"]))]
        return shown, result.error_before_exec or result.error_in_exec


class _Printed(StringIO):
    """Standard output that puts what is printed between the things that are displayed."""

    def __init__(self, bundles: list[dict[str, Any]]) -> None:
        super().__init__()
        self._bundles = bundles

    def write(self, text: str) -> int:
        last = self._bundles[-1] if self._bundles else {}
        if last.get("printed"):
            last["data"]["text/plain"] += text
        else:
            self._bundles.append({"data": {"text/plain": text}, "printed": True})
        return len(text)


def _best(data: Mapping[str, Any]) -> Output | None:
    if WIDGET in data:
        from ipywidgets import widget_serialization

        find_widget = widget_serialization["from_json"]
        return record(find_widget(f"IPY_MODEL_{data[WIDGET]['model_id']}", None))
    for kind, form in (("html", "text/html"), ("svg", "image/svg+xml"), ("text", "text/plain")):
        if text := data.get(form, "").rstrip():
            return Shown(kind, text)
    return None

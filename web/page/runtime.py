"""A minimal stand-in for a Jupyter kernel, which runs a page's cells and panels in the browser's Python.

    await page.run(7, source, wants_output=True)    cell 7's outputs: {"shown": [...], "error": null, "changes": []}
    page.ask("7.0", params)                         the view of cell 7's first panel for these settings

Importing IPython and the widget libraries takes a browser 3 to 7 seconds, so we stub the parts that chapters use:
`anywidget.AnyWidget` and `IPython.display`. Top-level `await` works, but magics and other widgets don't.

The page runs cells in the background, and later cells may reuse a name. So each cell gets the namespace as the cells
above it left it, whatever has run since. `run` and `ask` reply in JSON.
"""

import ast
import copy
import inspect
import json
import linecache
import sys
import traceback
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, nullcontext, redirect_stderr, redirect_stdout
from io import StringIO, TextIOBase
from types import ModuleType
from typing import Any

import traitlets

from faultlab import widgets
from faultlab.i18n import _
from faultlab.sim.progress import Draw

LINE_WIDTH = 79
# Without a limit, an infinite loop that prints would exhaust the page's memory before the reader could stop it.
PRINTED_CHARS_MAX = 200_000
RICH_FORMATS = (("html", "text/html", "_repr_html_"), ("svg", "image/svg+xml", "_repr_svg_"))


class AnyWidget(traitlets.HasTraits):
    """A stub widget that reports changes in its `sync` traits to the page."""

    def __init__(self, **values: Any) -> None:
        super().__init__(**values)
        self.observe(page.record_change, names=list(self.traits(sync=True)))

    def _repr_mimebundle_(self, **kwargs: Any) -> None:
        """Do nothing, because the page mounts panels itself."""


class Page:
    """A chapter's namespace and its panels. A panel's name is "CELL.INDEX"."""

    def __init__(self) -> None:
        self._module = ModuleType("__main__")
        self._namespace = vars(self._module)
        self._initial_names = dict(self._namespace)
        self._defined: dict[int, dict[str, Any]] = {}  # the names that each cell has bound, by cell number
        self._panels: dict[str, AnyWidget] = {}
        self._changes: dict[tuple[int, str], Any] = {}  # by id(widget) and trait
        self._outputs: list[dict[str, Any]] = []

    async def run(self, cell: int, source: str, wants_output: bool, draw_status: Draw | None = None) -> str:
        """Run a cell. For a background run, the page already has the output, so the reply has only the error.

        `draw_status` shows a line of progress while the cell runs."""
        self._outputs, self._changes = [], {}
        error = None
        stdout = _Stdout(self._outputs, draw_status)
        try:
            with redirect_stdout(stdout), redirect_stderr(stdout), self._cell_scope(cell):
                value = await self._execute(source, f"<cell {cell}>", wants_output)
                if value is not None:
                    self.display(value)
        except BaseException as raised:  # including SystemExit, so that exit() doesn't shut Python down
            error = describe_error(raised)
        return self._reply(cell, wants_output, error)

    def _restore_namespace(self, last_cell: int) -> None:
        """Put the namespace back as it was after `last_cell`. Functions refer to this dict, so edit it in place."""
        self._namespace.clear()
        self._namespace.update(self._initial_names)
        for cell in sorted(self._defined):
            if cell <= last_cell:
                self._namespace.update(self._defined[cell])

    @contextmanager
    def _cell_scope(self, cell: int) -> Iterator[None]:
        """Give a cell the names from the cells above it, and record the names that it binds for the cells below."""
        self._restore_namespace(cell - 1)
        before = dict(self._namespace)
        _fork_recordings(self._namespace)  # after `before`, so that the copies count as this cell's names
        try:
            yield
        finally:
            defined = self._defined.setdefault(cell, {})  # as in a notebook, names from earlier runs survive
            for name, value in self._namespace.items():
                if name in defined or name not in before or before[name] is not value:
                    defined[name] = value

    async def _execute(self, source: str, filename: str, wants_output: bool) -> Any:
        """Run a cell's code. If it ends in an expression with no semicolon, return that value."""
        sys.modules["__main__"] = self._module
        sys.stdin = _NoInput()
        # Make the source available to `inspect.getsource` and to error messages.
        linecache.cache[filename] = (len(source), None, source.splitlines(keepends=True), filename)
        tree = ast.parse(source, filename)
        last = tree.body[-1] if tree.body else None
        parts: list[tuple[ast.Module | ast.Expression, str]] = [(tree, "exec")]
        if isinstance(last, ast.Expr) and not source.rstrip().endswith(";"):
            tree.body.pop()
            parts.append((ast.Expression(last.value), "eval"))
        for part, mode in parts:
            code = compile(part, filename, mode, ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)
            is_recorded = not wants_output and isinstance(part, ast.Expression) and opens_panel(part.body)
            with skipping_views() if is_recorded else nullcontext():
                value = eval(code, self._namespace)
            if code.co_flags & inspect.CO_COROUTINE:
                value = await value
        return value

    def missing_imports(self, source: str) -> str:
        """Return an import statement for the packages that a cell needs and that aren't loaded yet, or ""."""
        try:
            nodes = list(ast.walk(ast.parse(source)))
        except SyntaxError:
            return ""
        names = {alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names}
        names |= {node.module for node in nodes if isinstance(node, ast.ImportFrom) and node.module and not node.level}
        if "faultlab.plots" in names:
            names.add("matplotlib")
        # Go by what's imported, because a package whose files are here may lack a dependency that failed to download.
        absent = sorted({name.partition(".")[0] for name in names} - sys.modules.keys())
        return f"import {', '.join(absent)}" if absent else ""

    def display(self, *values: Any, **_options: Any) -> None:
        self._outputs += [to_output(value) for value in values]

    def _reply(self, cell: int, wants_output: bool, error: str | None) -> str:
        """Replace the cell's panels, and report its outputs and its changes to others, as [panel, trait, value]."""
        self._panels = {name: panel for name, panel in self._panels.items() if not name.startswith(f"{cell}.")}
        panel_names = {id(panel): name for name, panel in self._panels.items()}  # of the other cells' panels
        panel_outputs = [output for output in self._outputs if output["kind"] == "panel"]
        for index, output in enumerate(panel_outputs):
            panel = output.pop("widget")
            output["panel"] = f"{cell}.{index}"
            self._panels[output["panel"]] = panel
            if wants_output:
                output |= {"picture": picture(panel), "spec": panel.spec, "params": panel.params, "view": panel.view}
        if not wants_output:
            return json.dumps({"error": error})
        changes = [[panel_names[key], trait, new] for (key, trait), new in self._changes.items() if key in panel_names]
        return json.dumps({"shown": self._outputs, "changes": changes, "error": error})

    def record_change(self, change: Mapping[str, Any]) -> None:
        self._changes[id(change["owner"]), change["name"]] = change["new"]

    def ask(self, panel: str, params: str) -> str:
        """Return a panel's view for these settings, or null if the panel no longer exists."""
        widget = self._panels.get(panel)
        if widget is None:
            return "null"
        self._restore_namespace(int(panel.partition(".")[0]))
        widget.params = json.loads(params)
        return json.dumps(widget.view)


def _fork_recordings(names: dict[str, Any]) -> None:
    """Give a cell its own position in each recorded database.

    A recording only plays forward. If cells shared one, the background run would leave it at the chapter's end."""
    if recorded := sys.modules.get("faultlab.live.postgres.recorded"):
        names |= {name: copy.copy(lab) for name, lab in names.items() if isinstance(lab, recorded.RecordedLab)}


def opens_panel(expression: ast.expr) -> bool:
    """Whether an expression is a call such as `raft_panel(...)`, with no other panel among its arguments."""
    names = [node for node in ast.walk(expression) if isinstance(node, ast.Name) and node.id.endswith("_panel")]
    return isinstance(expression, ast.Call) and names == [expression.func] and names[0].id in widgets.__all__


@contextmanager
def skipping_views() -> Iterator[None]:
    """Create panels without simulating their first view.

    The page already has that view in its recording, and simulating it would delay every answer below it. This is safe
    only for a panel that no variable refers to, because code could read what the simulation leaves, like `trace`."""
    from faultlab.widgets.kit.panel import Panel

    original = Panel._view_of
    Panel._view_of = lambda self, spec, values: {"seq": 0}  # type: ignore[method-assign]
    try:
        yield
    finally:
        Panel._view_of = original  # type: ignore[method-assign]


class _Stdout(StringIO):
    def __init__(self, outputs: list[dict[str, Any]], draw_status: Draw | None) -> None:
        super().__init__()
        self.draw_status = draw_status
        self._outputs = outputs
        self._chars_left = PRINTED_CHARS_MAX

    def write(self, text: str) -> int:
        if self._chars_left > 0:
            if not self._outputs or not self._outputs[-1].get("printed"):
                self._outputs.append({"kind": "text", "text": "", "printed": True})
            self._outputs[-1]["text"] += text if len(text) < self._chars_left else text[: self._chars_left] + " …"
            self._chars_left -= len(text)
        return len(text)


class _NoInputError(OSError):
    def _render_traceback_(self) -> list[str]:
        return [_("This page can't read keyboard input. Replace input() with a value, or open the notebook.")]


class _NoInput(TextIOBase):
    """Standard input. A worker can't wait for the page without HTTP headers that a static host may not send."""

    def read(self, size: int | None = -1, /) -> str:
        raise _NoInputError

    readline = read  # type: ignore[assignment]


def to_output(value: Any) -> dict[str, Any]:
    if isinstance(value, AnyWidget):
        return {"kind": "panel", "widget": value}
    bundle = _call_if_defined(value, "_repr_mimebundle_") or {}
    if isinstance(bundle, tuple):  # (data, metadata)
        bundle = bundle[0]
    for kind, mime_type, method in RICH_FORMATS:
        if text := bundle.get(mime_type) or _call_if_defined(value, method):
            return {"kind": kind, "text": text}
    return {"kind": "text", "text": bundle.get("text/plain") or pretty(value)}


def _call_if_defined(value: Any, method: str) -> Any:
    is_defined = not isinstance(value, type) and hasattr(type(value), method)
    return getattr(value, method)() if is_defined else None


def pretty(value: Any, indent: str = "") -> str:
    """Like `repr`, but put each item of a long container on its own line."""
    text = repr(value)
    if len(indent) + len(text) <= LINE_WIDTH or type(value) not in (dict, list, tuple, set):
        return text
    inner = indent + " "
    if isinstance(value, dict):
        items = [f"{key!r}: {pretty(item, inner)}" for key, item in value.items()]
    else:
        items = [pretty(item, inner) for item in value]
    closing = ",)" if type(value) is tuple and len(value) == 1 else text[-1]
    return text[0] + f",\n{inner}".join(items) + closing


def describe_error(error: BaseException) -> str:
    """Summarize an error in one line, with the innermost line of the reader's own code that led to it."""
    if lines := _call_if_defined(error, "_render_traceback_"):
        return " ".join(lines)
    summary = f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
    filename, line = "", None
    if isinstance(error, SyntaxError):
        summary = f"{type(error).__name__}: {error.msg}"
        filename, line = error.filename or "", error.lineno
    for frame, number in traceback.walk_tb(error.__traceback__):
        if frame.f_code.co_filename.startswith("<cell"):
            filename, line = frame.f_code.co_filename, number
    summary = " ".join(summary.split())[:300]
    if line is None:
        return summary
    location = _("line {line}", line=line)
    code = linecache.getline(filename, line).strip()
    if len(code) > LINE_WIDTH:
        code = f"{code[:LINE_WIDTH]}…"
    return f"{summary} ({location}: {code})" if code else f"{summary} ({location})"


def picture(panel: Any) -> str:
    """Return the path of the script that draws a panel, relative to the page's assets."""
    from faultlab.widgets.kit.panel import WIDGETS

    return f"widgets/{panel.picture.relative_to(WIDGETS).as_posix()}"


class _DisplayObject:
    def __init__(self, data: str = "", **_options: Any) -> None:
        self.data = data


class HTML(_DisplayObject):
    def _repr_html_(self) -> str:
        return self.data


class SVG(_DisplayObject):
    def _repr_svg_(self) -> str:
        return self.data


class Code(_DisplayObject):
    def _repr_mimebundle_(self) -> dict[str, str]:
        return {"text/plain": self.data}


def install_stubs() -> None:
    modules: dict[str, dict[str, Any]] = {
        "anywidget": {"AnyWidget": AnyWidget},
        # Once it finds IPython imported, matplotlib asks for its version and its shell.
        "IPython": {"version_info": (9, 0), "get_ipython": lambda: None},
        "IPython.display": {"display": page.display, "HTML": HTML, "SVG": SVG, "Code": Code},
    }
    for name, contents in modules.items():
        module = sys.modules[name] = ModuleType(name)
        module.__dict__.update(contents)
    sys.modules["IPython"].__dict__["display"] = sys.modules["IPython.display"]


page = Page()

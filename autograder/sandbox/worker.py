"""The worker: runs the cells of one submission, then answers the judge's calls. It is the only program of ours
beside a learner's code.

1. It reads messages from standard input and writes answers to standard output as `launch.py` gave them, but moves
   both away first: the learner's code finds an empty standard input and a standard output that leads nowhere near
   the protocol.
2. {"op": "run_cell", "id", "source", "timeout_s"} runs a cell as a notebook would (IPython, with magics and top-level
   await; see `kernel/`) and answers {"ev": "cell", "id", "ok", "error": {"type", "message", "traceback"} or None,
   "stdout", "stderr", "notes"}. All texts are bounded. IPython takes longer to start than many submissions take to
   grade, so plain Python runs without it, up to the first cell that needs it. Then {"ev": "starting"} and
   {"ev": "started"} say what time is not the cell's.
3. {"op": "put", "name", "data"} appends data (base64) to a file in the folder in which the cells run.
   {"op": "preload"} imports the simulator, which most exercises need, while a spare worker has nothing to do.
4. A cell that hangs or uses more than its "cpu_s" is stopped (`faultlab.sim.limit`). The answer's "hang" says where,
   and "stopped_line" is the cell's own line, or 0 if the cell carried on, as it does after a node's handler hangs.
5. Every other operation goes to the servant (`faultlab.checks.runtime.servant`), which calls the objects that the cells
   defined.
6. It ends when its input ends.

It shares a process with hostile code, so it is not believed: whatever it writes may have been written by the
learner. What it does take care of is honest code that happens to break things: cells that exit, print without end,
fork, replace builtins or raise strange exceptions.
"""

from __future__ import annotations

import ast
import base64
import builtins
import contextlib
import gc
import importlib
import importlib.util
import io
import json
import linecache
import math
import os
import re
import shutil
import signal
import sys
import threading
import time
import traceback
import types
from typing import Any

# Taken before any code of a learner runs: it may replace the originals, and means no harm.
_write, _getpid, _exit, _dumps, _decode = os.write, os.getpid, os._exit, json.dumps, json.JSONDecoder().raw_decode
_encode = json.JSONEncoder(ensure_ascii=False, check_circular=False, separators=(",", ":")).encode
_str, _type, _len, _isinstance, _BaseException = str, type, len, isinstance, BaseException
FRAMES_MAX, TRACEBACK_CHARS_MAX, MESSAGE_CHARS_MAX = 12, 4_000, 2_000
CELL = "<cell "
BROKEN = 70
_STEPS = ("steps", "world")
DEFAULT_TIMEOUT_S = 10.0
KERNEL = "autograder.sandbox.kernel"
# Names that IPython brings, a line that it may take for a magic without the sign, and what it carries across cells.
OF_IPYTHON = frozenset({"get_ipython", "display", "In", "Out", "exit", "quit", "__IPYTHON__"})
NOT_PLAIN = re.compile(r"IPython|__future__|\A\s*\w+(\s+[-./].*)?\s*\Z")
_DEFERRED = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda, ast.GeneratorExp)


class Stopped(BaseException):
    """Unwinds a cell that hangs."""


class Bounded(io.RawIOBase):
    """Keeps the first `limit` bytes written to it, and counts the rest."""

    def __init__(self, limit: int, fd: int) -> None:
        super().__init__()
        self._limit, self._fd = limit, fd
        self._kept = bytearray()
        self._lost = 0

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self._fd

    def write(self, data: Any) -> int:
        data = bytes(data)
        room = max(0, self._limit - len(self._kept))
        self._kept += data[:room]
        self._lost += max(0, len(data) - room)
        return len(data)

    def take(self) -> str:
        """What was kept since the last time, with a line on what was not."""
        text = self._kept.decode("utf-8", "replace")
        if self._lost:
            text += f"\n[{self._lost} more bytes are not shown]"
        self._kept, self._lost = bytearray(), 0
        return text


class Link:
    """The pipe to the judge. A forked child must not speak on it, nor take the judge's messages."""

    def __init__(self, reader: int, writer: int, line_bytes: int) -> None:
        self._reader = io.BufferedReader(io.FileIO(reader))
        self._writer = writer
        self._line_bytes = line_bytes
        self._pid = _getpid()
        self._lock = threading.Lock()

    def leave_if_forked(self) -> None:
        if _getpid() != self._pid:
            _exit(0)

    def send(self, message: dict[str, Any]) -> None:
        self.leave_if_forked()
        data = self._encode(message)
        if _len(data) > self._line_bytes:
            error = {"types": ["ValueError", "Exception"], "message": "the value is too large to be looked at"}
            kept = {key: message[key] for key in ("ev", "id", "scripted", "before") if key in message}
            data = self._encode({**kept, "error": error})
        with self._lock:
            view = memoryview(data)
            while view:
                view = view[_write(self._writer, view) :]

    @staticmethod
    def _encode(message: dict[str, Any]) -> bytes:
        # A lone surrogate is a str but no UTF-8: it goes as an escape.
        text = _encode(message)
        try:
            return text.encode() + b"\n"
        except UnicodeEncodeError:
            return _dumps(message).encode() + b"\n"

    def receive(self) -> dict[str, Any] | None:
        line = self._reader.readline()
        self.leave_if_forked()
        return _decode(line.decode("utf-8", "surrogatepass"))[0] if line.endswith(b"\n") else None


def take_over(line_bytes: int) -> Link:
    """Move the protocol away from the standard file descriptors; both outputs then lead to the judge's bounded
    drain.
    """
    # Not inheritable, as all of Python's: a program that a learner starts does not see them.
    reader, writer = os.dup(0), os.dup(1)
    nothing = os.open(os.devnull, os.O_RDONLY)
    os.dup2(nothing, 0)
    os.close(nothing)
    os.dup2(2, 1)
    return Link(reader, writer, line_bytes)


def error_text(error: BaseException) -> dict[str, str]:
    """An exception as bounded text, with the learner's frames only."""
    try:
        message = _str(error)[:MESSAGE_CHARS_MAX]
        if _isinstance(error, SyntaxError) and error.text:
            place = "" if str(error.filename).startswith(CELL) else f"{os.path.basename(str(error.filename))}, "
            message = f"{error.msg} ({place}line {error.lineno}: {error.text.strip()[:100]})"
    except _BaseException:
        message = ""
    try:
        # The learner's own: of cells, and of modules that lie where the cells run.
        own = (CELL, os.path.join(os.getcwd(), ""))
        frames = [f for f in traceback.extract_tb(error.__traceback__) if f.filename.startswith(own)]
        if _len(frames) > FRAMES_MAX:
            frames = frames[: FRAMES_MAX // 2] + frames[-FRAMES_MAX // 2 :]
        lines = traceback.format_list(frames)
        if _isinstance(error, SyntaxError):
            lines += traceback.format_exception_only(SyntaxError, error)
        shown = "".join(lines)[-TRACEBACK_CHARS_MAX:]
    except _BaseException:
        shown = ""
    return {"type": _type(error).__name__, "message": message, "traceback": shown}


class Cells:
    """Runs cells in one namespace."""

    def __init__(self, link: Link, out: Bounded, err: Bounded) -> None:
        self._link, self._out, self._err = link, out, err
        # Modules beside the cells may count on IPython too, and are not looked through.
        self.has_modules = False
        self._limit = sys.modules["faultlab.sim.limit"]
        self._shell: Any = None
        self._kernel = importlib.import_module(KERNEL)
        self._module = sys.modules["__main__"] = types.ModuleType("__main__")
        self.namespace = vars(self._module)

    def run(self, id_: str, source: str, timeout_s: float, cpu_s: float) -> dict[str, Any]:
        name = f"{CELL}{id_}>"
        earlier_hang = self._limit.latest_hang
        watchdog = self._limit.Watchdog(lambda: 1, cpu_s, math.inf, Stopped)
        watchdog.limit_s = timeout_s
        try:
            codes = None if self._shell or self.has_modules else plain_python(name, source)
            if codes is None:
                self._start_shell()
            with watchdog:
                error = self._shell.execute(name, source, timeout_s) if codes is None else self._run_plain(codes)
        except _BaseException as strange:
            error = strange
        with contextlib.suppress(Exception):
            self._kernel.close_figures()
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(_BaseException):
                stream.flush()
        return {
            "ev": "cell",
            "id": id_,
            "ok": error is None,
            "error": None if error is None else error_text(error),
            "stdout": self._out.take(),
            "stderr": self._err.take(),
            "notes": self._shell.notes if self._shell else [],
            "hang": watchdog.hang or (None if self._limit.latest_hang is earlier_hang else self._limit.latest_hang),
            "stopped_line": _line_in(name, error) if watchdog.hang and error else 0,
        }

    def _run_plain(self, codes: list[types.CodeType]) -> None:
        vars(builtins).setdefault("display", self._display)  # until IPython puts its own there
        for code in codes:
            if (value := eval(code, self.namespace)) is not None:
                # As in a notebook, a value that cannot be shown does not fail its cell.
                with contextlib.suppress(Exception):
                    print(repr(value))

    def _display(self, *values: Any, **options: Any) -> Any:
        """The stand-in for one of the course's panels is a line of text, which isn't worth starting IPython for."""
        stand_in = vars(sys.modules["faultlab"]).get("Anything")
        if _len(values) == 1 and _type(values[0]) is stand_in and not options:
            return print(values[0])
        self._start_shell()
        return importlib.import_module("IPython.display").display(*values, **options)

    def _start_shell(self) -> None:
        if self._shell is None:
            defined = dict(self.namespace)
            self._link.send({"ev": "starting"})
            self._shell = make_shell(self._module)
            self._link.send({"ev": "started"})
            self.namespace.update(defined)


def _line_in(name: str, error: BaseException) -> int:
    """The line of the top-level statement that raised `error` in the cell `name`, or -1 if that's unknown."""
    return next(
        (line for frame, line in traceback.walk_tb(error.__traceback__) if frame.f_code.co_filename == name), -1
    )


def _needs_ipython(tree: ast.Module) -> bool:
    """Whether a cell uses IPython's names for more than showing the course's panels (`Cells._display`)."""
    nodes = list(ast.walk(tree))
    uses = {node for node in nodes if getattr(node, "id", "") in OF_IPYTHON}
    has_panels = any(getattr(node, "module", "") == "faultlab.widgets" for node in nodes)
    # IPython can't start during a check, so no call may be left for later.
    if has_panels and not any(_isinstance(node, _DEFERRED) for node in nodes):
        uses -= {node.func for node in nodes if _type(node) is ast.Call and getattr(node.func, "id", "") == "display"}
    return bool(uses)


def plain_python(name: str, source: str) -> list[types.CodeType] | None:
    """A cell compiled: its statements, then the expression whose value it shows. None if it needs IPython."""
    try:
        tree = ast.parse(source, name)
        if NOT_PLAIN.search(source) or _needs_ipython(tree):
            return None
        shows = tree.body and _isinstance(tree.body[-1], ast.Expr) and not source.rstrip().endswith(";")
        last = [compile(ast.Expression(tree.body.pop().value), name, "eval", dont_inherit=True)] if shows else []
        codes = [compile(tree, name, "exec", dont_inherit=True), *last]
    except Exception:
        return None
    linecache.cache[name] = (_len(source), None, [f"{line}\n" for line in source.split("\n")], name)
    return codes


def make_shell(module: types.ModuleType | None = None) -> Any:
    """Start IPython on the namespace of `module`."""
    return importlib.import_module(f"{KERNEL}.shell").start(module)


def load_kernel(folder: str) -> None:
    """Import `kernel/` under its full name. Its parent packages, the grader, don't exist in the sandbox."""
    spec = importlib.util.spec_from_file_location(KERNEL, f"{folder}/__init__.py")
    kernel = sys.modules[KERNEL] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(kernel)
    os.environ["MPLBACKEND"] = kernel.MATPLOTLIB_BACKEND


def find_own_modules_last() -> None:
    # A learner's own modules are found, but after every library: a file networkx.py shadows nothing. `faultlab` is
    # imported by now; the other files beside this one are nobody's library, and a learner may well have a worker.py.
    here, cwd = os.path.dirname(os.path.abspath(__file__)), os.getcwd()
    sys.path[:] = [p for p in sys.path if p not in ("", here, cwd)] + [cwd]


def put(name: str, data: str) -> None:
    """A part of a file that was handed in beside the notebook; the judge sends them before the first cell."""
    os.makedirs(os.path.dirname(name) or ".", exist_ok=True)
    with open(name, "ab") as file:
        file.write(base64.b64decode(data))
    # Import remembers what a folder holds, for as long as the clock of the file system shows the same moment.
    importlib.invalidate_caches()


def replace_streams(limit_bytes: int) -> tuple[Bounded, Bounded]:
    out, err = Bounded(limit_bytes, 1), Bounded(limit_bytes, 2)
    sys.stdin = io.TextIOWrapper(io.FileIO(0, closefd=False), "utf-8")
    sys.stdout = io.TextIOWrapper(out, "utf-8", "backslashreplace", write_through=True)
    sys.stderr = io.TextIOWrapper(err, "utf-8", "backslashreplace", write_through=True)
    return out, err


def begin() -> tuple[Link, Cells, Any]:
    """Set everything up; what goes wrong here is the grader's fault and is said on the standard error that the
    judge reads.
    """
    options = json.loads(sys.argv[1])
    here = os.path.dirname(os.path.abspath(__file__))
    # After the standard library, as in any Python; the kit before the libraries, should the course be installed
    # among them.
    sys.path[:] = [p for p in sys.path if p != here] + [here, *options["sites"]]
    sys.argv = ["notebook"]
    link = take_over(options["line_bytes"])
    if os.path.isdir(f"{here}/matplotlib"):
        shutil.copytree(f"{here}/matplotlib", os.environ["MPLCONFIGDIR"], dirs_exist_ok=True)
    # A thread's stack counts as memory of the process: a hundred threads of 8 MiB would take all of it.
    threading.stack_size(1 << 20)
    # The servant needs only a few modules of the simulator. The package's own imports wait for a cell that wants them.
    laboratory = sys.modules["faultlab.sim"] = types.ModuleType("faultlab.sim")
    laboratory.__path__ = [f"{here}/faultlab/sim"]
    from faultlab.checks.runtime.servant import Servant

    importlib.import_module("faultlab.checks.runtime.program")
    time.sleep = sys.modules["faultlab.sim.limit"].GuardedSleep()
    del sys.modules["faultlab.sim"]
    load_kernel(f"{here}/kernel")
    find_own_modules_last()
    cells = Cells(link, *replace_streams(options["output_bytes"]))
    signal.signal(signal.SIGINT, signal.default_int_handler)
    return link, cells, Servant(link.send, cells.namespace.__getitem__)


def _serve_steps(link: Link, servant: Any, message: dict[str, Any] | None) -> dict[str, Any] | None:
    """Run nodes' steps for as long as the judge asks for them, and return the first other message.

    Handing each message to a lane costs more than most handlers. They make no callbacks, so their lane can read the
    pipe itself. If it fails, the result is an empty message, which breaks the worker.
    """
    following: dict[str, Any] | None = {}

    def serve(request: dict[str, Any] | None) -> None:
        nonlocal following
        while request is not None and request["op"] in _STEPS:
            servant.handle({**request, "alone": True})
            request = link.receive()
        following = request

    lane = threading.Thread(target=serve, args=(message,), daemon=True, name="servant lane")
    try:
        lane.start()
    except RuntimeError:  # the servant knows how to wait for a free thread
        return message
    lane.join()
    return following


def main() -> None:
    link, cells, servant = begin()
    gc.freeze()  # keeps the garbage collector from rescanning the worker's own modules
    link.send({"ev": "ready"})
    while True:
        try:
            message = link.receive()
            if message is not None and message["op"] in _STEPS:
                message = _serve_steps(link, servant, message)
            if message is None:
                _exit(0)
            if message["op"] == "run_cell":
                servant.forget_classes()
                timeout_s = message.get("timeout_s", DEFAULT_TIMEOUT_S)
                link.send(cells.run(message["id"], message["source"], timeout_s, message.get("cpu_s", timeout_s)))
            elif message["op"] == "put":
                put(message["name"], message["data"])
                cells.has_modules |= message["name"].endswith(".py")
            elif message["op"] == "preload":
                importlib.import_module("faultlab.sim")
            else:
                servant.handle(message)
        except _BaseException as error:
            link.leave_if_forked()
            # Not the cell failed but what runs it: something has replaced a builtin or set a timer. Nothing here can be
            # relied upon any more; the judge leaves this cell out and runs the others in a fresh process.
            _write(2, b"the worker was broken from inside: " + error.__class__.__name__.encode())
            _exit(BROKEN)


if __name__ == "__main__":
    __name__ = "autograder.sandbox.worker"  # a frame of `__main__` counts as the learner's
    main()

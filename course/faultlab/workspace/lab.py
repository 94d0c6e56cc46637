"""JupyterLab for this course: how it is opened, and what it must do differently.

1. Lab opens on the home screen in the reader's language, in the folder of the course.
2. A panel's reply leaves the server at once. Jupyter Server leaves Nagle's algorithm on: a small message then waits for
   the acknowledgement of the one before, which caps a panel at some 20 pictures a second. The server extension in this
   module sets TCP_NODELAY on every kernel connection.
3. In a clone, chapters are opened as the reader's own copies (`faultlab.workspace.chapters`).
4. Installing the project puts three files of `faultlab/settings` into its environment (pyproject.toml, `shared-data`):
   the switch for that extension, Lab's settings (no news popup over the first page), and the loader of the nbgrader
   configuration. There is nothing to run after an installation, and `pip uninstall` takes them away.
5. The server extension also registers the front-end extensions in `lab`: the learner's
   home screen, button, and sidebar, and the view of `autograder.manual_grading`.
"""

from __future__ import annotations

import argparse
import os
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import wraps
from pathlib import Path
from typing import Any

import faultlab_launcher
from faultlab.i18n import LANGUAGES, _, default_language, speaking
from faultlab.workspace import isolation, layout, terminal
from faultlab.workspace.chapters import show_own_copies
from faultlab.workspace.interface_language import follow_course_language

ROOT = Path(__file__).resolve().parents[3]
LABEXTENSIONS = Path(__file__).resolve().parents[1] / "lab"
_SHUTDOWN_TIMEOUT_S = 10


def lab_command(language: str, arguments: tuple[str, ...] = (), root: Path = ROOT) -> list[str]:
    """The command line that opens the index in `language`; `arguments` go to JupyterLab as they are."""
    command = [sys.executable, "-P", "-m", "faultlab.workspace.server", f"--ServerApp.root_dir={root}"]
    command.append(f"--LabApp.default_url=/lab/tree/course/{language}/index.ipynb")
    if hasattr(os, "geteuid") and os.geteuid() == 0:
        command.append("--allow-root")
    return [*command, *arguments]


def lab_environment(language: str) -> dict[str, str]:
    """The environment Lab runs in: nbgrader calls `alembic` by name, and exercises come in `language`."""
    programs = str(Path(sys.executable).parent)
    return {
        **faultlab_launcher.environment(),
        "FAULTLAB_LANGUAGE": language,
        "PATH": os.pathsep.join((programs, os.environ.get("PATH", os.defpath))),
    }


def open_lab(language: str | None = None, arguments: tuple[str, ...] = (), root: Path = ROOT) -> int:
    """Open the course in JupyterLab and stay until it is closed; returns the exit status."""
    language = language or default_language()
    if not terminal.wants_jupyter_output(arguments):
        with speaking(language):
            print(_("Starting the course..."), flush=True)
        arguments = (terminal.QUIET_OPTION, *arguments)
    # With -y, one Ctrl+C stops the server without a prompt. Without encryption, every kernel prints a warning.
    arguments = ("-y", *arguments)
    if not any("transport_encryption" in argument for argument in arguments):
        arguments = ("--MappingKernelManager.transport_encryption=auto", *arguments)
    with tempfile.TemporaryDirectory(prefix="faultlab-jupyter-", ignore_cleanup_errors=True) as scratch:
        environment, options = isolation.isolate(lab_environment(language), Path(root), Path(scratch))
        return _run_server(lab_command(language, (*options, *arguments), root), environment, root)


def _run_server(command: list[str], environment: dict[str, str], root: Path) -> int:
    with subprocess.Popen(command, env=environment, cwd=root) as server:
        try:
            with _exiting_on_termination():
                return server.wait()
        except SystemExit:
            # Unlike Ctrl+C, `kill` reaches only this process.
            server.terminate()
            with suppress(KeyboardInterrupt, subprocess.TimeoutExpired):
                server.wait(_SHUTDOWN_TIMEOUT_S)
            raise
        except KeyboardInterrupt:
            # The server got the same Ctrl+C. Give it time to shut down its kernels.
            with suppress(KeyboardInterrupt, subprocess.TimeoutExpired):
                server.wait(_SHUTDOWN_TIMEOUT_S)
            return 130
        finally:
            server.kill()


@contextmanager
def _exiting_on_termination() -> Iterator[None]:
    """Turn SIGTERM and SIGHUP into SystemExit, unless they're already handled or ignored, as under `nohup`."""
    names = ("SIGTERM", "SIGHUP") if threading.current_thread() is threading.main_thread() else ()
    numbers = [getattr(signal, name) for name in names if hasattr(signal, name)]
    unhandled = [number for number in numbers if signal.getsignal(number) == signal.SIG_DFL]
    for number in unhandled:
        signal.signal(number, lambda received, _frame: sys.exit(128 + received))
    try:
        yield
    finally:
        for number in unhandled:
            signal.signal(number, signal.SIG_DFL)


def send_at_once(handler: type) -> None:
    """Let every connection of this kernel WebSocket handler send small messages without waiting."""
    opened = handler.open

    @wraps(opened)
    def open_without_delay(self: Any, *arguments: Any, **options: Any) -> Any:
        self.set_nodelay(True)
        return opened(self, *arguments, **options)

    handler.open = open_without_delay


def speed_up_kernel_connections(server: Any) -> None:
    """These patches rely on Jupyter Server's internals. The course works without them, so a failure is only logged."""
    try:
        from jupyter_server.services.kernels.websocket import KernelWebsocketHandler

        send_at_once(KernelWebsocketHandler)

        from faultlab.workspace.kernel_connection import retry_nudges_sooner

        retry_nudges_sooner()
    except (ImportError, AttributeError) as error:
        server.log.warning("Notebooks may connect to their kernels more slowly with this Jupyter Server: %s", error)


def add_labextensions(server: Any) -> None:
    """Serve our front-end extensions in JupyterLab and Notebook, straight from the package so they're never stale.

    Both apps read this path when they load. Server extensions load in alphabetical order, so ours comes first.
    """
    for apps in server.extension_manager.extension_apps.values():
        for app in apps:
            if app.has_trait("extra_labextensions_path"):
                app.extra_labextensions_path = [*app.extra_labextensions_path, str(LABEXTENSIONS)]


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": "faultlab.workspace.lab"}]


def _load_jupyter_server_extension(server: Any) -> None:
    follow_course_language()
    show_own_copies(server)
    add_labextensions(server)
    speed_up_kernel_connections(server)


def main(arguments: list[str] | None = None) -> int:
    """`python -m faultlab.workspace.lab [--language ru] [anything JupyterLab takes]`."""
    parser = argparse.ArgumentParser(
        prog="python -m faultlab.workspace.lab", description="Open the course in JupyterLab."
    )
    parser.add_argument(
        "--language", choices=LANGUAGES, help="course language (default: FAULTLAB_LANGUAGE or your locale)"
    )
    options, rest = parser.parse_known_args(arguments)
    try:
        root, remarks = layout.ready()
    except layout.LayoutError as error:
        print(error, file=sys.stderr)
        return 1
    print(*remarks, sep="\n", end="\n" if remarks else "")
    return open_lab(options.language, tuple(rest), root)


if __name__ == "__main__":
    sys.exit(main())

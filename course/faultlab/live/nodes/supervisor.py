"""Start, watch, and stop a cluster's processes. Everything here runs on the cluster's own event loop."""

import asyncio
import contextlib
import secrets
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Any, TextIO
from urllib.parse import quote

from faultlab.console import escape_controls
from faultlab.i18n import N_, _, number
from faultlab.live.nodes.child import CRASHED, PAUSED, UP, Child
from faultlab.live.nodes.errors import ClusterError, _UnusableDiskError
from faultlab.live.nodes.listener import Listener
from faultlab.live.nodes.runner import Frame
from faultlab.live.nodes.watermark import Watermark
from faultlab.live.watchdog import Watchdog
from faultlab.sim import handler_errors, messages, trace
from faultlab.wording import said

START_TIMEOUT_S = 60.0
PING_TIMEOUT_S = 1.0
PRINTED_LINES_MAX = 1000
POLL_S = 0.005
NO_NETWORK = N_("The cluster's proxy process isn't responding. Start a new cluster.")
_NOT_STARTED = N_("Node {name} couldn't start: {reason}")
LARGE_MESSAGE = N_(
    "Node {name} sent {size} MiB to {peer} in one message. Messages this large delay heartbeats and can cause endless "
    "elections, so send a long log in batches."
)


class Supervisor:
    """One run's processes. Calls `on_response(node, frame)` for a response, and `on_crash(node)` when a node dies."""

    def __init__(self, names: tuple[str, ...], code: bytes, folder: Path | None, record: bool) -> None:
        self.names = names
        self._code, self._folder, self._record = code, folder, record
        self.quiet = False
        self.children: dict[str, Child] = {}
        self.status = dict.fromkeys(names, CRASHED)
        self.errors: list[handler_errors.HandlerError] = []
        self.failed: dict[str, handler_errors.HandlerError] = {}  # the nodes that are down because of an error
        self.faults: list[trace.Row] = []  # (at_s, kind, node, other node, number, detail)
        self.cuts: set[tuple[str, str]] = set()
        self.on_response: Callable[[str, Frame], None] = lambda node, frame: None
        self.on_crash: Callable[[str], None] = lambda node: None
        # By default, one unusable disk fails the start. If this callback returns instead, the other nodes start.
        self._on_unusable_disks: Callable[[dict[str, ClusterError]], None] | None = None
        self._disks_exist = False  # If set, a missing disk is an error and not a first run.
        self._token = secrets.token_hex(16)
        self._epoch_s = time.monotonic()
        self._cleanup = contextlib.AsyncExitStack()
        self._lock = asyncio.Lock()
        self._trace_paths: dict[str, Path] = {}
        self._at_stop: tuple[float, dict[str, bytes]] | None = None  # `recordings()`, saved before the cleanup
        self._running = False
        self._loading: set[str] = set()
        self._lines_printed = 0

    def now_s(self) -> float:
        return time.monotonic() - self._epoch_s

    async def start(self) -> None:
        """Start the proxies and every node. Raises ClusterError if a process can't start; call `stop` even then."""
        async with self._lock:
            self._temp_dir = Path(tempfile.mkdtemp(prefix="faultlab-nodes-"))
            self._cleanup.callback(shutil.rmtree, self._temp_dir, ignore_errors=True)
            self._watchdog = Watchdog(self._temp_dir)
            self._cleanup.callback(self._watchdog.end)
            self._listeners = {name: self._cleanup.enter_context(contextlib.closing(Listener())) for name in self.names}
            ports = {name: listener.port for name, listener in self._listeners.items()}
            for index, name in enumerate(self.names if self._record else ()):
                self._trace_paths[name] = self._temp_dir / f"trace-{index}"
                self._trace_paths[name].touch()
            self._network = Child(lambda frame: None, self._on_network_status, partial(self._print, "network"))
            self._cleanup.push_async_callback(self._network.kill)
            await self._network.spawn("faultlab.live.nodes.network", "proxies", {"ports": ports}, self._watchdog)
            for name in self.names:
                await self._spawn(name, self._disks_exist)
            self._proxy_ports = await self._ask_network("ports")
            loaded = await self._wait_until_loaded()
            self._epoch_s = time.monotonic()
            self._running = True
            await asyncio.gather(*(self._start_node(name, "first") for name in loaded))

    async def _wait_until_loaded(self) -> list[str]:
        """Return the nodes that have loaded their code and their disks."""
        unusable: dict[str, ClusterError] = {}
        for name in self.names:
            try:
                await self._ask_during_start(name, "ping")
            except _UnusableDiskError as error:
                unusable[name] = error
                self._listeners[name].start_rejecting()
        if unusable:
            if self._on_unusable_disks is None:
                raise ClusterError(str(next(iter(unusable.values()))))
            self._on_unusable_disks(unusable)
        return [name for name in self.names if name not in unusable]

    async def stop(self) -> None:
        self._running = False
        end_s = self.now_s()
        for child in self.children.values():
            child.signal(signal.SIGKILL)  # so that a restart that's stuck in `on_start` releases the lock
        async with self._lock:
            self._running = False  # again, because a `start` that held the lock may have set it
            try:
                await asyncio.gather(*(child.kill() for child in self.children.values()))
                self._at_stop = end_s, self.recordings()[1]
            finally:
                await self._cleanup.aclose()

    def recordings(self) -> tuple[float, dict[str, bytes]]:
        """Return a time, and each node's recording as of that time or later."""
        return self._at_stop or (self.now_s(), {name: path.read_bytes() for name, path in self._trace_paths.items()})

    async def kill(self, name: str) -> None:
        async with self._lock:
            await self.children[name].kill()

    async def restart(self, name: str, disk: bool) -> None:
        async with self._lock:
            if self.status[name] != CRASHED:
                # It may have been killed from outside a moment ago.
                with contextlib.suppress(ConnectionError, TimeoutError):
                    await asyncio.wait_for(self.children[name].ask("ping"), PING_TIMEOUT_S)
            if self.status[name] != CRASHED and not self.children[name].connection.transport.is_closing():
                raise ClusterError(_("Node {name} is still running. Kill it before you restart it.", name=name))
            await self.children[name].kill()
            await self._ask_network("ports")  # Raises if the proxies died, since another program may have their ports.
            if not disk:
                Watermark(self._data_folder(name)).path.unlink(missing_ok=True)
                if self._data_folder(name).exists():
                    shutil.rmtree(self._data_folder(name))
            await self._spawn(name, existed=disk)
            await self._ask_during_start(name, "ping")
            await self._start_node(name, "again" if disk else "without its disk")

    async def pause(self, name: str) -> None:
        async with self._lock:
            self.demand_alive(name)
            while self.status[name] == UP:
                self.children[name].signal(signal.SIGSTOP)
                await asyncio.sleep(POLL_S)

    async def resume(self, name: str) -> None:
        async with self._lock:
            self.demand_alive(name)
            self._set_status(name, UP)
            self.children[name].signal(signal.SIGCONT)

    async def cut(self, links: Iterable[tuple[str, str]], keep: bool = False) -> None:
        """Cut `links`. Without `keep`, restore all the others."""
        async with self._lock:
            self.cuts = self.cuts.union(links) if keep else set(links)
            at_s = await self._ask_network("cut", list(self.cuts)) - self._epoch_s
            self.faults.append((at_s, "cut", "", "", -1, sorted(self.cuts)))

    def demand_alive(self, name: str) -> None:
        if self.status[name] == CRASHED:
            raise ClusterError(self.failure(name) or _("Node {name} is down. Restart it first.", name=name))

    def failure(self, name: str) -> str:
        """Describe the error that brought a node down in one line, or return an empty string."""
        if name not in self.failed:
            return ""
        error = said(str(self.failed[name])).removeprefix(f"{name}: ")
        return _("Node {name} crashed: {error}", name=name, error=error)

    def last_failure(self) -> str:
        return next(map(self.failure, reversed(self.failed)), "")

    def warn(self, text: str) -> None:
        self._show(text, sys.stderr)

    def _data_folder(self, name: str) -> Path:
        return (self._folder or self._temp_dir) / f"node-{quote(name, safe='')}"

    async def _spawn(self, name: str, existed: bool) -> None:
        self.failed.pop(name, None)
        self._loading.add(name)
        folder = str(self._data_folder(name))
        settings = {"name": name, "code": self._code, "token": self._token, "listener": self._listeners[name].fileno()}
        settings |= {"folder": folder, "existed": existed, "trace": str(self._trace_paths.get(name, ""))}
        child = Child(partial(self._on_frame, name), partial(self._set_status, name), partial(self._print, name))
        self.children[name] = child
        try:
            await child.spawn("faultlab.live.nodes.process", quote(name), settings, self._watchdog)
        except (OSError, MemoryError) as error:  # at a limit on processes, open files, or memory
            reason = str(error) or type(error).__name__
            raise ClusterError(_(_NOT_STARTED, name=name, reason=reason)) from None

    async def _start_node(self, name: str, how: str) -> None:
        ports = {target: port for source, target, port in self._proxy_ports if source == name}
        self.status[name] = UP
        self._loading.discard(name)
        self._listeners[name].stop_rejecting()
        await self._ask_during_start(name, "start", self._epoch_s, ports, how)

    async def _ask_during_start(self, name: str, *question: Any) -> None:
        child = self.children[name]
        try:
            await asyncio.wait_for(child.ask(*question), START_TIMEOUT_S)
        except ConnectionError, TimeoutError:
            await child.kill()
            if name not in self.failed:  # an error in `on_start` is an ordinary crash
                reason = child.last_line or _("its process didn't respond")
                error_type = _UnusableDiskError if child.exit_code == _UnusableDiskError.EXIT_CODE else ClusterError
                raise error_type(_(_NOT_STARTED, name=name, reason=reason)) from None

    async def _ask_network(self, *question: Any) -> Any:
        try:
            return await asyncio.wait_for(self._network.ask(*question), START_TIMEOUT_S)
        except ConnectionError, TimeoutError:
            raise ClusterError(_(NO_NETWORK)) from None

    def _on_frame(self, name: str, frame: Frame) -> None:
        match frame:
            case ["error", line, traceback]:
                self.failed[name] = error = handler_errors.HandlerError(-1, name, messages.from_json(line), traceback)
                self.errors.append(error)
                self._set_status(name, CRASHED)
                self.warn(f"{self.failure(name)}\n{error.traceback}".rstrip())
            case ["warning", line]:
                self.warn(line)
            case ["large", peer, size]:
                self.warn(_(LARGE_MESSAGE, name=name, peer=peer, size=number(size / 2**20, 1)))
            case _:
                self.on_response(name, frame)

    def _set_status(self, name: str, status: str) -> None:
        if self.status[name] in (status, CRASHED):  # Only `_start_node` brings a crashed node back.
            return
        self.status[name] = status
        if self._running:
            kind = {UP: "resume", PAUSED: "pause", CRASHED: "crash"}[status]
            self.faults.append((self.now_s(), kind, name, "", -1, None))
        if status == CRASHED:
            self._listeners[name].start_rejecting()
            code = self.children[name].exit_code  # -N if signal N ended the process
            if name not in self.failed and code is not None and -code not in (signal.SIGKILL, signal.SIGTERM):
                reason = signal.strsignal(-code) if code < 0 else _("exit code {code}", code=code)
                self.warn(_("Node {name} exited unexpectedly ({reason}).", name=name, reason=reason))
            self.on_crash(name)

    def _on_network_status(self, status: str) -> None:
        if status == CRASHED and self._running:
            self.warn(_(NO_NETWORK))
            for name, child in self.children.items():
                if self.status[name] != CRASHED:
                    child.connection.send(["unlink"])

    def _print(self, name: str, line: str) -> None:
        if name in self._loading:
            return  # Output while loading explains a failed start, and the ClusterError will quote it.
        self._lines_printed += 1
        if self._lines_printed <= PRINTED_LINES_MAX:
            self._show(f"[{name}] {line}", sys.stdout)
        elif self._lines_printed == PRINTED_LINES_MAX + 1:
            self._show(_("The nodes have reached the limit on printed output, so the rest is hidden."), sys.stdout)

    def _show(self, text: str, stream: TextIO) -> None:
        if not self.quiet:
            with contextlib.suppress(OSError, ValueError):  # a closed stream must not block the nodes
                stream.write(f"{escape_controls(text)}\n")
                stream.flush()

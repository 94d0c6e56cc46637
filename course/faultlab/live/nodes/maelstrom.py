"""Run one node under Maelstrom, for its lin-kv workload: one JSON message per line on stdin and stdout.

This follows `doc/protocol.md` and `doc/workloads.md` in https://github.com/jepsen-io/maelstrom. Maelstrom is also the
network between the nodes, so the runners' frames travel in messages of the type "faultlab".
"""

import asyncio
import contextlib
import itertools
import json
import math
import os
import sys
import threading
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO

from faultlab.console import escape_controls
from faultlab.errors import FaultlabError
from faultlab.i18n import _
from faultlab.live.nodes import adapters, transport
from faultlab.live.nodes.disk import _MemberDisk
from faultlab.live.nodes.process import HANDLER_CPU_S
from faultlab.live.nodes.runner import Frame, Runner
from faultlab.live.nodes.store import Store, UnavailableError
from faultlab.sim import codec, limit, node
from faultlab.wording import said

# Maelstrom's lin-kv clients wait for at least a second. A definite error before then makes the history easier to check.
TIMEOUT_S = 0.8
LINE_BYTES_MAX = transport.FRAME_BYTES_MAX  # A line may carry a frame.
FIELD_CHARS_MAX = 64 * 1024
FIELDS = {"read": ("key",), "write": ("key", "value"), "cas": ("key", "from", "to")}

# Maelstrom's error codes. The first two are indefinite: the operation may still take effect.
TIMEOUT, CRASH = 0, 13
NOT_SUPPORTED, UNAVAILABLE, MALFORMED, NO_SUCH_KEY, PRECONDITION_FAILED = 10, 11, 12, 20, 22

Body = dict[str, Any]


class NodeCrashedError(FaultlabError):
    """A handler raised an exception. Its traceback is already on stderr."""


class _RequestError(Exception):
    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.body = {"type": "error", "code": code, "text": text}


def claim_standard_streams() -> tuple[BinaryIO, BinaryIO]:
    """Return stdin and stdout for the protocol's exclusive use. From now on, anything that's printed goes to stderr."""
    sys.stdout.flush()
    streams = open(os.dup(0), "rb"), open(os.dup(1), "wb", buffering=0)  # noqa: SIM115 (open until the process exits)
    with open(os.devnull, "rb") as devnull:
        os.dup2(devnull.fileno(), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    return streams


class MaelstromNode:
    """A node whose disk is in memory, or in its own subfolder of `folder`."""

    def __init__(self, factory: node.Factory, output: BinaryIO, folder: Path | None = None) -> None:
        self._factory, self._output, self._folder = factory, output, folder
        self._runner: Runner | None = None
        self._timeout_s = TIMEOUT_S
        self._ids = itertools.count(1)

    async def run(self, source: BinaryIO) -> None:
        """Serve until `source` ends and the in-flight requests finish. Raises NodeCrashedError or OSError."""
        self._lines: asyncio.Queue[bytes | None] = asyncio.Queue()  # None ends the input.
        free_slots = threading.Semaphore(64)  # backpressure: the most lines that can wait in the queue
        loop = asyncio.get_running_loop()

        def read() -> None:
            # The event loop can't watch a regular file, which stdin may be.
            with contextlib.suppress(RuntimeError):  # the loop has closed
                for line in itertools.chain(_read_lines(source), [None]):
                    free_slots.acquire()
                    loop.call_soon_threadsafe(self._lines.put_nowait, line)

        threading.Thread(target=read, daemon=True).start()
        try:
            with limit.Watchdog(lambda: self._runner.running if self._runner else None, HANDLER_CPU_S, wait_s=math.inf):
                await self._serve(free_slots)
        finally:
            if self._runner is not None:
                self._runner.stop()
                self._runner.disk.close()
        if self._runner is not None and (error := self._runner.error):
            _log(error["traceback"].rstrip())
            raise NodeCrashedError(_("{name} crashed: {error}", name=self._runner.name, error=said(error["error"])))

    async def _serve(self, free_slots: threading.Semaphore) -> None:
        requests: set[asyncio.Task[None]] = set()
        while (line := await self._lines.get()) is not None:
            free_slots.release()
            if request := self._receive(line):
                task = asyncio.create_task(self._respond(*request))
                requests.add(task)
                task.add_done_callback(requests.discard)
            await asyncio.sleep(0)  # let timers fire, however much input is waiting
        await asyncio.gather(*requests)

    def _receive(self, line: bytes) -> tuple[str, str, Body] | None:
        """Handle a line. If it's a client's request, return its source, destination, and body instead."""
        try:
            match json.loads(line):
                case {"src": str(peer), "body": {"type": "faultlab", "frame": frame}}:
                    # Until its own init arrives, a node is as good as down.
                    if self._runner is not None:
                        self._runner.receive(peer, frame)
                case {"body": {"in_reply_to": int()} | {"type": "error"}}:
                    raise ValueError("this node sent no request")
                case {"src": str(client), "dest": str(name), "body": dict(body)}:
                    if body.get("type") != "init":
                        return client, name, body
                    self._initialize(client, name, body)
                case _:
                    raise ValueError("expected an object with src, dest, and body")
        except (ValueError, RecursionError) as error:
            _log(_("Ignored the message {line}: {why}", line=repr(line.strip()[:200]).removeprefix("b"), why=error))
        return None

    def _initialize(self, client: str, destination: str, body: Body) -> None:
        name, names = body.get("node_id"), body.get("node_ids")
        if not (isinstance(names, list) and name in names and all(map(_is_name, names))):
            reply = _RequestError(MALFORMED, "node_ids must be a list of names that includes node_id").body
        elif self._runner is not None and (self._runner.name, list(self._runner.names)) != (name, names):
            reply = _RequestError(MALFORMED, "this node is already initialized").body
        else:
            reply = {"type": "init_ok"}
            if self._runner is None:
                self._start(str(name), names)
        self._reply(client, destination, body, reply)

    def _start(self, name: str, names: list[str]) -> None:
        def send(peer: str, frame: Frame) -> None:
            self._send(name, peer, {"type": "faultlab", "frame": frame})

        classes = codec.Classes(self._factory)
        disk = _MemberDisk(self._folder / name if self._folder else None, classes)
        for warning in disk.warnings:
            _log(warning)
        factory = self._factory
        if len(names) == 1 and adapters.needs_stand_ins(factory):
            factory = partial(adapters.WithStandIns, factory)
        self._runner = Runner(factory, name, names, disk=disk, send=send, classes=classes, on_crash=self._stop)
        self._store = Store(self._runner, self._timeout_s)
        self._runner.start()

    def _stop(self, _reason: object) -> None:
        self._lines.put_nowait(None)

    async def _respond(self, client: str, destination: str, body: Body) -> None:
        try:
            reply = await self._execute(body)
        except _RequestError as error:
            reply = error.body
        except UnavailableError as error:
            text = "the cluster has no quorum or is overloaded"
            reply = _RequestError(TIMEOUT if error.may_apply else UNAVAILABLE, text).body
        self._reply(client, destination, body, reply)

    async def _execute(self, body: Body) -> Body:
        kind = body.get("type")
        if not isinstance(kind, str):
            raise _RequestError(MALFORMED, "type must be a string")
        if kind not in FIELDS:
            raise _RequestError(NOT_SUPPORTED, "this node supports only read, write, and cas")
        if type(body.get("msg_id", 0)) is not int:
            raise _RequestError(MALFORMED, "msg_id must be an integer")
        if body.get("create_if_not_exists"):
            raise _RequestError(NOT_SUPPORTED, "this node doesn't support create_if_not_exists")
        key, *values = (_canonical(body, field) for field in FIELDS[kind])
        if self._runner is None:
            raise _RequestError(UNAVAILABLE, "this node hasn't been initialized")
        if kind == "write":
            await self._store.write(key, values[0])
            return {"type": "write_ok"}
        if kind == "read":
            current = await self._store.read(key)
        else:
            current = await self._store.compare_and_set(key, *values)
        if current is None:
            raise _RequestError(NO_SUCH_KEY, "the key doesn't exist")
        if kind == "cas":
            if current != values[0]:
                raise _RequestError(PRECONDITION_FAILED, f"expected {values[0][:200]}, but found {str(current)[:200]}")
            return {"type": "cas_ok"}
        try:
            return {"type": "read_ok", "value": json.loads(current)}
        except TypeError, ValueError:
            raise _RequestError(CRASH, f"the node returned {current!r:.200}, which no client wrote") from None

    def _reply(self, client: str, destination: str, request: Body, reply: Body) -> None:
        if type(request.get("msg_id")) is int:
            reply["in_reply_to"] = request["msg_id"]
        self._send(self._runner.name if self._runner else destination, client, {**reply, "msg_id": next(self._ids)})

    def _send(self, source: str, destination: str, body: Body) -> None:
        data = json.dumps({"src": source, "dest": destination, "body": body}, separators=(",", ":")).encode() + b"\n"
        try:
            while data:
                data = data[self._output.write(data) :]
        except OSError as error:
            self._stop(error)


def _read_lines(source: BinaryIO) -> Iterator[bytes]:
    """Yield the lines that aren't blank. An oversized one is truncated, so it's reported as malformed."""
    while line := source.readline(LINE_BYTES_MAX):
        chunk = line
        while chunk and not chunk.endswith(b"\n"):
            chunk = source.readline(2**20)  # Skip the rest, a MiB at a time.
        if not line.isspace():
            yield line


def _canonical(body: Body, field: str) -> str:
    """Return a field as JSON text, which is hashable, and tells 1 from true and null from a missing key."""
    if field not in body:
        raise _RequestError(MALFORMED, f"{field} is missing")
    try:
        text = json.dumps(body[field], sort_keys=True, separators=(",", ":"), allow_nan=False)
    except ValueError, RecursionError:
        raise _RequestError(MALFORMED, f"{field} is nested too deeply or has a number that's out of range") from None
    if len(text) > FIELD_CHARS_MAX:
        raise _RequestError(MALFORMED, f"{field} is over the limit of {FIELD_CHARS_MAX} characters of JSON")
    return text


def _is_name(name: object) -> bool:
    """Return whether this can name both a node and its folder."""
    return isinstance(name, str) and name not in ("", "..") and Path(name).name == name


def _log(text: str) -> None:
    print(escape_controls(text), file=sys.stderr, flush=True)

"""Run the simulator's `Node` classes, unchanged, as real processes with TCP links, timers, and fsynced disks.

with NodeCluster(dict.fromkeys("ABC", Raft)) as cluster:
    ann = cluster.client("ann")
    ann.call(("write", "x", 1))
    cluster.kill(cluster.leader())      # SIGKILL
    ann.call(("read", "x"))             # 1
cluster.trace()                         # opens in the player, like a simulated one
"""

from __future__ import annotations

import asyncio
import math
import os
import time
import weakref
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from faultlab.i18n import _, number
from faultlab.live.browser import IN_BROWSER
from faultlab.live.nodes import tracing
from faultlab.live.nodes.child import PAUSED, UP
from faultlab.live.nodes.errors import ClusterError
from faultlab.live.nodes.runner import Runner, decode, encode
from faultlab.live.nodes.session import Session, not_running
from faultlab.live.nodes.supervisor import Supervisor
from faultlab.sim import faults
from faultlab.sim.handler_errors import HandlerError
from faultlab.sim.history.operations import Operation
from faultlab.sim.node import Factory
from faultlab.sim.plain import plain
from faultlab.sim.trace import Trace
from faultlab.sim.world import across

# Every pair of nodes needs two proxies, each with its own thread.
NODES_MAX = 16
NAME_CHARS_MAX = 20
STATE_TIMEOUT_S = 10.0
ROLE_TIMEOUT_S = 1.0
POLL_S = 0.01


class NodeCluster:
    """One process for each of `nodes`, which maps names to classes or other factories, as for `simulate`.

    Disks are temporary unless you name a `folder`, where a later cluster will find them. With `record=False`, nodes run
    faster, but there's no `trace()`. `front_end` is an async function that runs in each node's process.

    The processes end when you call `stop()`, drop the cluster, or end Python in any way.
    """

    def __init__(
        self,
        nodes: Mapping[str, Factory],
        *,
        record: bool = True,
        folder: str | os.PathLike[str] | None = None,
        front_end: Callable[[Runner], Awaitable[None]] | None = None,
    ) -> None:
        _check_nodes(nodes)
        self.names = tuple(nodes)
        self._factories, self._record, self._front_end = dict(nodes), record, front_end
        self._folder = None if folder is None else Path(folder).absolute()
        self._session: Session | None = None

    def __repr__(self) -> str:
        status = self.status()
        return f"NodeCluster({', '.join(f'{name}: {status[name]}' for name in self.names)})"

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *exc: object) -> None:
        self.stop()

    def start(self) -> Self:
        """Start every node, with a new trace and history. Returns once they've all run `on_start`."""
        if IN_BROWSER or os.name != "posix":
            raise ClusterError(_("A real cluster needs Linux, macOS, or WSL. Use simulate here instead."))
        if self._session is not None and self._session.open:
            raise ClusterError(_("The cluster is already running. Call stop() before you start it again."))
        self._session = session = Session(self._factories, self._folder, self._record, self._front_end)
        weakref.finalize(self, session.close, wait=False).atexit = False
        try:
            session.run(session.supervisor.start(), interruptible=True)
        except BaseException:
            session.close()
            raise
        return self

    def stop(self) -> None:
        """Kill every process and remove the temporary files. The trace and the history stay available."""
        if self._session is not None:
            self._session.close()

    def client(
        self,
        name: str,
        to: str | Iterable[str] | None = None,
        *,
        timeout_s: float = 1.0,
        deadline_s: float = 10.0,
        retry: bool = True,
    ) -> NodeClient:
        """A client that asks the nodes `to` (such as "A B"; by default, all). Give each thread its own.

        After a rejection, it asks the node that the rejection names, or else the next one. It also moves on after a
        crash, or `timeout_s` without a response. With `retry`, that happens within one call, under the same request ID,
        for up to `deadline_s`; the protocol must then deduplicate requests. Without it, a call makes one attempt.
        """
        if not isinstance(name, str) or not name or name in self.names:
            raise ValueError(_("A client needs a name that no node has, not {name}.", name=repr(name)))
        nodes = self.names if to is None else tuple(to.split() if isinstance(to, str) else to)
        self._check(*nodes or [""])
        _check_seconds(timeout_s=timeout_s, deadline_s=deadline_s)
        return NodeClient(self, name, (tuple(dict.fromkeys(nodes)), timeout_s, deadline_s, retry))

    def kill(self, name: str) -> None:
        """Send SIGKILL, and wait for the process to exit. Does nothing if the node is already down."""
        session = self._check(name)._started()
        session.run(session.supervisor.kill(name))

    def restart(self, name: str, disk: bool = True) -> None:
        """Start a new process for a node that's down. With `disk=False`, its disk is wiped first."""
        session = self._check(name)._started()
        session.run(session.supervisor.restart(name, disk))

    def pause(self, name: str) -> None:
        """Send SIGSTOP. Messages and timers wait until the node resumes."""
        session = self._check(name)._started()
        session.run(session.supervisor.pause(name))

    def resume(self, name: str) -> None:
        """Send SIGCONT."""
        session = self._check(name)._started()
        session.run(session.supervisor.resume(name))

    def partition(self, groups: str | Sequence[Sequence[str]]) -> None:
        """Cut all links between groups, written "A | B C" or as lists of names. This replaces earlier cuts."""
        (fault,) = faults.partition(groups, 0)
        session = self._check(*sorted(fault.names(), key=str))._started()
        session.run(session.supervisor.cut(across(fault.groups)))

    def cut(self, source: str, target: str) -> None:
        """Cut the link from `source` to `target`, but not the way back."""
        session = self._check(*sorted(faults.cut(source, target, 0).names(), key=str))._started()
        session.run(session.supervisor.cut([(source, target)], keep=True))

    def heal(self) -> None:
        """Restore every link."""
        session = self._started()
        session.run(session.supervisor.cut([]))

    def status(self) -> dict[str, str]:
        """Whether each node is "up", "paused", or "crashed". All are "stopped" unless the cluster is running."""
        if self._session is None or not self._session.open:
            return dict.fromkeys(self.names, "stopped")
        return dict(self._session.supervisor.status)

    def pid(self, name: str) -> int:
        """The ID of a live node's process."""
        session = self._check(name)._started()
        if not session.open:
            raise not_running()
        session.supervisor.demand_alive(name)
        return session.supervisor.children[name].pid

    def state(self, name: str) -> dict[str, Any]:
        """A copy of a running node's fields. As in a trace, those on its disk are named `disk.<name>`."""
        session = self._check(name)._started()
        return decode(session.run(_state(session.supervisor, name), interruptible=True), session.classes)

    def leader(self, timeout_s: float = 10.0) -> str:
        """Wait for a running node whose `role` is leader. Of several, return the one with the highest `term`."""
        _check_seconds(timeout_s=timeout_s)
        session = self._started()
        return session.run(_leader(session.supervisor, timeout_s), interruptible=True)

    def errors(self) -> list[HandlerError]:
        """The exceptions that have crashed nodes, in order. Unlike `trace().errors`, they have no event index."""
        return list(self._started().supervisor.errors)

    def history(self) -> tuple[Operation, ...]:
        """What the clients have seen, for `linearizable` and the other checkers."""
        return self._started().clients.history()

    def trace(self, title: str = "") -> Trace:
        """Everything that has happened so far. If recording has hit its size limit, the last event says so."""
        if not self._record:
            raise ClusterError(_("This cluster doesn't record a trace. Create it with record=True."))
        session = self._started()
        run = session.supervisor, session.clients
        try:
            (end_s, recordings), happened, seen = session.run(_snapshot(*run))
        except ClusterError:  # stopped
            session.close()
            (end_s, recordings), happened, seen = run[0].recordings(), run[0].faults, run[1].events
        return tracing.build(recordings, happened, seen, end_s, session.classes, title)

    def _started(self) -> Session:
        if self._session is None:
            raise not_running()
        return self._session

    def _check(self, *names: str) -> Self:
        for name in names:
            if name not in self.names:
                known = ", ".join(self.names)
                raise ValueError(_("Unknown node {name}. Choose from {known}.", name=repr(name), known=known))
        return self


class NodeClient:
    """A client of a `NodeCluster`. It makes one call at a time, with the request IDs `name.1`, `name.2`, and so on."""

    def __init__(self, cluster: NodeCluster, name: str, policy: tuple[Sequence[str], float, float, bool]) -> None:
        self.name, self._cluster, self._policy = name, cluster, policy

    def __repr__(self) -> str:
        return f"NodeClient({self.name!r})"

    def call(self, call: Any) -> Any:
        """Make a call, such as ("write", "x", 1), and return the reply.

        Raises RejectedError if it was definitely not applied. If the outcome is unknown, raises TimeoutError, or
        ClusterError if a handler has crashed a node.
        """
        session = self._cluster._started()
        return session.run(session.clients.call(self.name, encode(plain(call)), *self._policy), interruptible=True)


async def _snapshot(supervisor: Supervisor, clients: Any) -> tuple[Any, ...]:
    return supervisor.recordings(), supervisor.faults.copy(), clients.events.copy()


async def _state(supervisor: Supervisor, name: str) -> str:
    supervisor.demand_alive(name)
    if supervisor.status[name] == PAUSED:
        raise ClusterError(_("Node {name} is paused. Resume it first.", name=name))
    try:
        answer = await asyncio.wait_for(supervisor.children[name].ask("state"), STATE_TIMEOUT_S)
    except (ConnectionError, TimeoutError):
        supervisor.demand_alive(name)
        raise ClusterError(_("Node {name} isn't responding.", name=name)) from None
    if "error" in answer:
        raise ClusterError(_("Can't copy the state of node {name}: {reason}", name=name, reason=answer["error"]))
    return answer["value"]


async def _leader(supervisor: Supervisor, timeout_s: float) -> str:
    end_s = time.monotonic() + timeout_s
    while True:
        up = [name for name, status in supervisor.status.items() if status == UP]
        questions = (asyncio.wait_for(supervisor.children[name].ask("role"), ROLE_TIMEOUT_S) for name in up)
        answers = dict(zip(up, await asyncio.gather(*questions, return_exceptions=True), strict=True))
        if terms := {name: role[1] for name, role in answers.items() if isinstance(role, list) and role[0] == "leader"}:
            return max(terms, key=terms.__getitem__)
        if up and all(role is None for role in answers.values()):
            raise ClusterError(_('These nodes have no role field. For leader() to work, set self.role = "leader".'))
        failure = next(map(supervisor.failure, reversed(supervisor.failed)), "")
        if failure and len(supervisor.failed) == len(supervisor.names):
            raise ClusterError(failure)
        if time.monotonic() >= end_s:
            roles = supervisor.status | {name: role[0] for name, role in answers.items() if isinstance(role, list)}
            nodes = ", ".join(f"{name}: {role}" for name, role in roles.items())
            line = _("No leader after {seconds} s ({nodes}).", seconds=number(timeout_s, 2), nodes=nodes)
            raise TimeoutError(f"{line} {failure}".rstrip())
        await asyncio.sleep(POLL_S)


def _check_nodes(nodes: Mapping[str, Factory]) -> None:
    if not isinstance(nodes, Mapping) or not 1 <= len(nodes) <= NODES_MAX:
        line = _('A cluster needs a dict of 1 to {limit} nodes, such as dict.fromkeys("ABC", Raft).', limit=NODES_MAX)
        raise ValueError(line)
    for name, factory in nodes.items():
        if type(name) is not str or not 1 <= len(name) <= NAME_CHARS_MAX:
            line = _(
                "A node's name must be 1 to {limit} characters, not {name}.", limit=NAME_CHARS_MAX, name=repr(name)
            )
            raise ValueError(line)
        if not callable(factory):
            raise ValueError(_("Node {name} needs a class, such as Raft, rather than an instance.", name=name))


def _check_seconds(**values: float) -> None:
    for name, value in values.items():
        if not isinstance(value, int | float) or not 0 < value < math.inf:
            raise ValueError(_("{name} must be a positive, finite number, not {value}.", name=name, value=repr(value)))

"""Run the simulator's `Node` classes, unchanged, as real processes with TCP links, timers, and fsynced disks.

with NodeCluster(dict.fromkeys("ABC", Raft)) as cluster:
    ann = cluster.client("ann")
    ann.call(("write", "x", 1))
    cluster.kill(cluster.leader())      # SIGKILL
    ann.call(("read", "x"))             # 1
cluster.trace()                         # opens in the player, like a simulated one
"""

import os
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from faultlab.i18n import _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.nodes import queries
from faultlab.live.nodes.errors import ClusterError, RejectedError, _check_seconds
from faultlab.live.nodes.runner import Runner, decode, encode
from faultlab.live.nodes.session import Session, not_running
from faultlab.live.nodes.supervisor import Supervisor
from faultlab.sim import faults, handler_errors, node, plain
from faultlab.sim.cuts import Partition
from faultlab.sim.history.operations import Operation
from faultlab.sim.trace import Trace

NODES_MAX = 16  # Every pair of nodes needs two proxies, each with its own thread.
NAME_CHARS_MAX = 20


class NodeCluster:
    """One process for each of `nodes`, which maps names to classes or other factories, as for `simulate`.

    Disks are temporary unless you name a `folder`, where a later cluster will find them. Starting it in the same
    process stops this one. With `record=False`, nodes run faster, but there's no `trace()`. Handlers' output and
    tracebacks are shown unless the cluster is `quiet`. `front_end` is an async function that each node's process runs.

    The processes end when you call `stop()`, drop the cluster, or end Python in any way."""

    def __init__(
        self,
        nodes: Mapping[str, node.Factory],
        *,
        record: bool = True,
        quiet: bool = False,
        folder: str | os.PathLike[str] | None = None,
        front_end: Callable[[Runner], Awaitable[None]] | None = None,
    ) -> None:
        _check_nodes(nodes)
        self.names = tuple(nodes)
        self._factories = dict(nodes)
        self._record = record
        self._front_end = front_end
        self._folder = None if folder is None else Path(folder).absolute()
        self._quiet = quiet
        self._session: Session | None = None

    def __repr__(self) -> str:
        nodes = ", ".join(f"{name}: {status}" for name, status in self.status().items())
        return f"NodeCluster({nodes})"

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
        session.close_with(self)
        self._configure(session.supervisor)
        try:
            session.run(session.supervisor.start(), interruptible=True)
        except BaseException:
            session.close()
            raise
        return self

    def _configure(self, supervisor: Supervisor) -> None:  # Subclasses extend this.
        supervisor.quiet = self._quiet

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
    ) -> "NodeClient":
        """Return a client that asks the nodes `to` (such as "A B"; by default, all). Give each thread its own.

        After a rejection, it asks the node that the rejection names, or else the next one. It also moves on after a
        crash, or `timeout_s` without a response. With `retry`, that happens within one call, under the same request ID,
        for up to `deadline_s`; the protocol must then deduplicate requests. Without it, a call makes one attempt."""
        if not isinstance(name, str) or not name or name in self.names:
            text = _("Invalid client name {name}. Use a nonempty string that isn't a node's name.", name=repr(name))
            raise ValueError(text)
        to = to.split() if isinstance(to, str) else to
        nodes = self.names if to is None else tuple(to)
        self._require_known(*(nodes or [""]))  # an empty list is reported as an unknown node
        _check_seconds("timeout_s", timeout_s)
        _check_seconds("deadline_s", deadline_s)
        return NodeClient(self, name, policy=(tuple(dict.fromkeys(nodes)), timeout_s, deadline_s, retry))

    def kill(self, name: str) -> None:
        """Send SIGKILL, and wait for the process to exit. Does nothing if the node is already down."""
        session = self._require_session(name)
        session.run(session.supervisor.kill(name))

    def restart(self, name: str, disk: bool = True) -> None:
        """Start a new process for a node that's down. With `disk=False`, its disk is wiped first."""
        session = self._require_session(name)
        session.run(session.supervisor.restart(name, disk))

    def pause(self, name: str) -> None:
        """Send SIGSTOP. Messages and timers wait until the node resumes."""
        session = self._require_session(name)
        session.run(session.supervisor.pause(name))

    def resume(self, name: str) -> None:
        session = self._require_session(name)
        session.run(session.supervisor.resume(name))

    def partition(self, groups: str | Sequence[Sequence[str]]) -> None:
        """Cut all links between groups, written "A | B C" or as lists of names. This replaces earlier cuts."""
        (fault,) = faults.partition(groups, 0)  # The simulator's fault parses and validates the groups.
        session = self._require_session(*sorted(fault.names(), key=str))
        session.run(session.supervisor.cut(set(Partition(fault.groups))))

    def cut(self, source: str, target: str) -> None:
        """Block messages from `source` to `target`. The reverse direction keeps working."""
        session = self._require_session(*sorted(faults.cut(source, target, 0).names(), key=str))
        session.run(session.supervisor.cut([(source, target)], keep=True))

    def heal(self) -> None:
        """Restore every link."""
        session = self._require_session()
        session.run(session.supervisor.cut([]))

    def status(self) -> dict[str, str]:
        """Return whether each node is "up", "paused", or "crashed". All are "stopped" unless the cluster is running."""
        if self._session is None or not self._session.open:
            return dict.fromkeys(self.names, "stopped")
        return dict(self._session.supervisor.status)

    def pid(self, name: str) -> int:
        session = self._require_session(name)
        if not session.open:
            raise not_running()
        session.supervisor.demand_alive(name)
        return session.supervisor.children[name].pid

    def state(self, name: str) -> dict[str, Any]:
        """Return a copy of a running node's fields. As in a trace, those on its disk are named `disk.<name>`."""
        session = self._require_session(name)
        return decode(session.run(queries.state(session.supervisor, name), interruptible=True), session.classes)

    def leader(self, timeout_s: float = 10.0) -> str:
        """Wait for a running node whose `role` is leader. Of several, return the one with the highest `term`."""
        _check_seconds("timeout_s", timeout_s)
        session = self._require_session()
        return session.run(queries.leader(session.supervisor, timeout_s), interruptible=True)

    def errors(self) -> list[handler_errors.HandlerError]:
        """Return the exceptions that crashed nodes, in order. Unlike `trace().errors`, they have no event index."""
        return list(self._require_session().supervisor.errors)

    def history(self) -> tuple[Operation, ...]:
        """Return the operations that the clients have seen, for `linearizable` and the other checkers."""
        return self._require_session().clients.history()

    def trace(self, title: str = "") -> Trace:
        """Return the trace so far. If recording has hit its size limit, the last event says so."""
        if not self._record:
            raise ClusterError(_("This cluster doesn't record a trace. Create it with record=True."))
        return self._require_session().trace(title)

    def now_s(self) -> float:
        """Return the seconds since the start, on the clock that the nodes, the trace, and the history share."""
        return self._require_session().supervisor.now_s()

    def _require_session(self, *names: str) -> Session:
        self._require_known(*names)
        if self._session is None:
            raise not_running()
        return self._session

    def _require_known(self, *names: str) -> None:
        for name in names:
            if name not in self.names:
                known = ", ".join(self.names)
                raise ValueError(_("Unknown node {name}. Choose from {known}.", name=repr(name), known=known))


class NodeClient:
    """A client of a `NodeCluster`. It makes one call at a time, with consecutive request IDs, such as `ann.1`."""

    def __init__(self, cluster: NodeCluster, name: str, policy: tuple[Sequence[str], float, float, bool]) -> None:
        self.name, self._cluster, self._policy = name, cluster, policy  # (nodes, timeout_s, deadline_s, retry)

    def __repr__(self) -> str:
        return f"NodeClient({self.name!r})"

    def call(self, call: Any) -> Any:
        """Make a call, such as ("write", "x", 1), and return the reply.

        Raises RejectedError if it was definitely not applied. If the outcome is unknown, raises TimeoutError, or
        ClusterError if a handler has crashed a node or the cluster has stopped."""
        session = self._cluster._require_session()
        encoded = encode(plain.checked(call, self.name, "send", "call"))
        try:
            decode(encoded, session.classes)  # otherwise, it would crash a node and make the history unreadable
        except ValueError:
            text = _("The call uses a class that has changed since start(). Create a new cluster to run the new code.")
            raise RejectedError(text) from None
        return session.run(session.clients.call(self.name, encoded, *self._policy), interruptible=True)


def _check_nodes(nodes: Mapping[str, node.Factory]) -> None:
    if not isinstance(nodes, Mapping) or not 1 <= len(nodes) <= NODES_MAX:
        text = _('A cluster needs a dict of 1 to {limit} nodes, such as dict.fromkeys("ABC", Raft).', limit=NODES_MAX)
        raise ValueError(text)
    for name, factory in nodes.items():
        if type(name) is not str or not 1 <= len(name) <= NAME_CHARS_MAX:
            text = _("A node's name must be 1 to {limit} characters, not {name}.")
            raise ValueError(text.format(limit=NAME_CHARS_MAX, name=repr(name)))
        if not callable(factory):
            raise ValueError(_("Node {name} needs a class, such as Raft, rather than an instance.", name=name))

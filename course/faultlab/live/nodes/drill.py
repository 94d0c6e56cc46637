"""A failover drill: kill the leader of a real cluster again and again under load, and check what the clients saw.

Each client repeats three calls. It writes a unique key, which is read back at the end to find lost writes. Then it
reads a shared key and replaces that value with a compare-and-set, which gives the linearizability checker contention.

On loopback, replication takes about a millisecond, so a plain kill almost never catches a write that only the leader
has. Every other kill therefore starts with a short partition, during which the leader gets one more write.

Killing one node at a time never tests the disk, because the other two still have the log in memory. So before the
final reads, the drill kills and restarts all three.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import threading
import time
from collections.abc import Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

from faultlab.i18n import N_, _, _in_this_language, number
from faultlab.live.browser import IN_BROWSER, say_recorded
from faultlab.live.nodes import recording
from faultlab.live.nodes.errors import ClusterError, RejectedError, _check_seconds
from faultlab.live.nodes.report import DrillReport, Failover, completed
from faultlab.live.progress import ProgressLine
from faultlab.sim.node import Factory
from faultlab.sim.trace import Trace

if TYPE_CHECKING:
    from faultlab.live.nodes.cluster import NodeClient, NodeCluster

NODES = "ABC"
CLIENTS = ("ann", "bob", "cat", "dan", "eve", "fay", "gus", "hal")
PROBE, SHARED_KEY = "probe", "x"
KILLS_MAX = 100
THINK_S = 0.1  # the pause between a client's calls, which keeps the trace readable and the log short
STEADY_S = 0.1  # the pause before each kill and each restart
# Shorter than the course's election timeout, so the isolated node is still the only leader when it's killed.
ISOLATION_S = 0.1
ATTEMPT_S = 0.5  # how long a client waits for one node before it tries the next


def kill_leaders(node_class: Factory, kills: int = 3, clients: int = 3, *, timeout_s: float = 5.0) -> DrillReport:
    """Run three nodes as real processes under `clients` concurrent clients, and SIGKILL the leader `kills` times.

    The class must follow the contract of exercise 3.5: a `role` field, and the calls read, write, and cas, each applied
    at most once. The drill stops early, and the report says why, if a handler raises or the cluster is unavailable for
    `timeout_s`. Where processes can't run, such as in a browser, this returns a recording of the reference Raft."""
    _check_arguments(node_class, kills, clients, timeout_s)
    if IN_BROWSER:
        say_recorded(_("A cluster of processes"))
        return recording.load()
    if os.name != "posix":
        print(_("A real cluster needs Linux, macOS, or WSL, so this output is from a recorded run."))
        return recording.load()
    from faultlab.live.nodes.cluster import NodeCluster

    cluster = NodeCluster(dict.fromkeys(NODES, node_class), quiet=True)
    with ThreadPoolExecutor(clients + 1) as pool, ProgressLine(_("Starting the cluster")) as progress:
        try:
            cluster.start()
        except ClusterError as error:
            return DrillReport((), (), lambda: Trace(cluster.names, (), {}), problem=str(error))
        drill = _Drill(cluster, pool, CLIENTS[:clients], timeout_s)
        problem = ""
        try:
            drill.run(kills, progress)
        except (ClusterError, TimeoutError) as error:
            problem = str(error)
        finally:
            drill.done.set()
            cluster.stop()  # ends the calls that the pool's threads are waiting for
    return DrillReport(cluster.history(), drill.failovers, cluster.trace, cluster.errors(), problem)


def _check_arguments(node_class: Any, kills: Any, clients: Any, timeout_s: Any) -> None:
    if not callable(node_class):
        raise TypeError(_("kill_leaders needs a class, such as Raft, not {value}.", value=type(node_class).__name__))
    for name, value, limit in (("kills", kills, KILLS_MAX), ("clients", clients, len(CLIENTS))):
        if type(value) is not int or not 1 <= value <= limit:
            values = {"name": name, "limit": limit, "value": repr(value)}
            raise ValueError(_("{name} must be a whole number from 1 to {limit}, not {value}.", **values))
    _check_seconds("timeout_s", timeout_s)


class _Drill:
    """One run. It raises ClusterError or TimeoutError if it can't continue."""

    def __init__(self, cluster: NodeCluster, pool: ThreadPoolExecutor, names: Iterable[str], timeout_s: float) -> None:
        self.failovers: list[Failover] = []
        self.done = threading.Event()
        self._cluster, self._pool, self._timeout_s = cluster, pool, timeout_s
        self._clients = [self._client(name) for name in names]
        self._probe_numbers = itertools.count(1)

    def run(self, kills: int, progress: ProgressLine) -> None:
        self._cluster.leader(self._timeout_s)
        self._await_write(N_("A leader was elected, but it didn't acknowledge a write within {seconds} s."))
        workloads = [self._pool.submit(_in_this_language(self._generate_load), client) for client in self._clients]
        for kill in range(1, kills + 1):
            progress.show(_("Killing the leader: {kill} of {kills}", kill=kill, kills=kills))
            self._fail_over(isolate=kill % 2 == 1)
        self.done.set()
        for future in workloads:
            future.result()
        progress.show(_("Restarting every node and reading the writes back"))
        self._raise_if_crashed()
        for name in NODES:
            self._cluster.kill(name)
        for name in NODES:
            self._cluster.restart(name)
        self._await_write(N_("The cluster didn't acknowledge a write within {seconds} s of a full restart."))
        keys = [write.call[1] for write in completed(self._cluster.history(), "write")]
        batches = [keys[offset :: len(self._clients)] for offset in range(len(self._clients))]
        list(self._pool.map(_in_this_language(self._read_back), self._clients, batches))

    def _fail_over(self, isolate: bool) -> None:
        time.sleep(STEADY_S)
        self._raise_if_crashed()
        leader = self._cluster.leader(self._timeout_s)
        failover = Failover(leader, self._cluster.now_s(), None, isolate)
        self.failovers.append(failover)
        isolated_write = self._isolate(leader) if isolate else None
        self._cluster.kill(leader)
        if isolated_write is not None:
            self._cluster.heal()
            isolated_write.result()
        self._await_write(N_("The cluster didn't acknowledge a write within {seconds} s of losing its leader."))
        self.failovers[-1] = failover._replace(duration_s=self._cluster.now_s() - failover.at_s)
        # Let the new leader replicate its write first. The old one could otherwise win again, and hide what it lost.
        time.sleep(STEADY_S)
        self._cluster.restart(leader)

    def _raise_if_crashed(self) -> None:
        if errors := self._cluster.errors():
            raise ClusterError(str(errors[0]))

    def _isolate(self, leader: str) -> Future[Any]:
        """Partition the leader from its peers, and send it a write it can't replicate."""
        self._cluster.partition([[leader], [name for name in NODES if name != leader]])
        probe = self._cluster.client(PROBE, leader, timeout_s=self._timeout_s, retry=False)
        isolated_write = self._pool.submit(_in_this_language(_attempt), probe, self._probe_write())
        time.sleep(ISOLATION_S)
        # This query queues behind the write, so even on a busy machine the leader handles the write before it dies.
        with contextlib.suppress(TimeoutError):
            self._cluster.leader(ATTEMPT_S)
        return isolated_write

    def _await_write(self, timeout_message: str) -> None:
        self._require_reply(self._client(PROBE), self._probe_write(), timeout_message)

    def _require_reply(self, client: NodeClient, call: tuple[Any, ...], timeout_message: str, **values: str) -> None:
        try:
            client.call(call)
        except RejectedError, TimeoutError:
            raise TimeoutError(_(timeout_message, seconds=number(self._timeout_s, 2), **values)) from None

    def _probe_write(self) -> tuple[str, str, int]:
        count = next(self._probe_numbers)
        return "write", f"{PROBE}-{count}", count

    def _generate_load(self, client: NodeClient) -> None:
        for count in itertools.count(1):
            key = f"{client.name}-{count}"
            _attempt(client, ("write", key, count))
            if self.done.wait(THINK_S):
                return
            current = _attempt(client, ("read", SHARED_KEY))
            if self.done.wait(THINK_S):
                return
            _attempt(client, ("cas", SHARED_KEY, current, key))
            if self.done.wait(THINK_S):
                return

    def _read_back(self, client: NodeClient, keys: list[str]) -> None:
        timeout_message = N_("The cluster didn't respond to a read of {key} within {seconds} s.")
        for key in keys:
            self._require_reply(client, ("read", key), timeout_message, key=key)

    def _client(self, name: str) -> NodeClient:
        return self._cluster.client(name, timeout_s=ATTEMPT_S, deadline_s=self._timeout_s)


def _attempt(client: NodeClient, call: tuple[Any, ...]) -> Any:
    """Return the reply, or None if there's none. Either way, the history has the outcome."""
    try:
        return client.call(call)
    except ClusterError, TimeoutError:
        return None


if __name__ == "__main__":
    from faultlab.models.raft import Raft

    print(report := kill_leaders(Raft))
    if not report:
        raise SystemExit("The drill failed, so the recording wasn't replaced.")
    recording.save(report)

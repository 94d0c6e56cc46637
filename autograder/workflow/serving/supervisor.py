"""Run a cluster behind the Redis front end: report what happens to it, and restart the nodes that die."""

import contextlib
import os
import shlex
import shutil
import socket
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import NoReturn

from autograder.workflow.course import CourseError
from autograder.workflow.serving.damage import DamagedDisks, MajorityCluster
from autograder.workflow.serving.loading import Loaded
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _, number
from faultlab.live.nodes.adapters import ScaledTimers, WithStandIns, needs_stand_ins
from faultlab.live.nodes.child import CRASHED, PAUSED, UP
from faultlab.live.nodes.cluster import NodeCluster
from faultlab.live.nodes.errors import ClusterError, _UnusableDiskError
from faultlab.live.nodes.redis_front_end import RedisFrontEnd
from faultlab.live.ports import hold_port
from faultlab.live.programs import VALKEY
from faultlab.live.server import HOST
from faultlab.sim.node import Factory, Node

RESTART_DELAY_S = 3.0  # Long enough to see the other nodes carry on without the dead one.
# A node that fails this many times within the window stays down. A failure is an error, or a very short life.
FAILURES_MAX = 3
FAILURE_WINDOW_S = 60.0
SHORT_LIFE_S = 0.5  # A process that ends this soon without an error message probably wasn't killed by hand.
NO_LEADER_S = 5.0  # how long to wait for a leader before warning
POLL_S = 0.1
MEMBERS_FILE = "members"  # in the --data folder, with the nodes' names; written once the cluster has started
PORT_MAX = 65535

Report = Callable[[str], None]


def supervise(
    loaded: Loaded,
    names: Sequence[str],
    first_port: int | None,
    data: Path | None,
    report: Report,
    election_timeout_s: float | None = None,
) -> NoReturn:
    """Serve until interrupted. Raises CourseError or ClusterError if the cluster can't start or keeps crashing."""
    disks_exist = data is not None and (data / MEMBERS_FILE).is_file()
    if data is not None and disks_exist:
        _require_same_members(data, names)
    with _reserved_ports(names, first_port) as ports:
        nodes = dict.fromkeys(names, _factory(loaded.node_class, len(names), election_timeout_s, report))
        disks = DamagedDisks(len(names), report, disks_exist)
        with MajorityCluster(nodes, disks, record=False, folder=data, front_end=RedisFrontEnd(ports)) as cluster:
            if data is not None:
                atomic_write(data / MEMBERS_FILE, " ".join(names) + "\n")
            report(_("Serving {name} from {origin}.", name=loaded.node_class.__name__, origin=loaded.origin))
            no_leader_s = max(NO_LEADER_S, 4 * (election_timeout_s or 0))  # allow for four rounds of voting
            monitor = _Monitor(cluster, ports, report, disks, no_leader_s)
            healthy = [name for name in names if name not in disks.nodes]
            for name in healthy:
                monitor.announce(name)
            for line in _instructions(ports[_pick_follower(cluster, healthy)], data):
                report(line)
            while True:
                monitor.check_nodes()
                monitor.check_leader()
                time.sleep(POLL_S)


def _factory(node_class: type[Node], node_count: int, election_timeout_s: float | None, report: Report) -> Factory:
    factory: Factory = node_class
    if node_count == 1 and needs_stand_ins(node_class):
        text = N_("{name} waits for responses from peers, so it gets two simulated followers that always agree.")
        report(_(text, name=node_class.__name__))
        factory = partial(WithStandIns, factory)
    if election_timeout_s is not None:
        factory = partial(ScaledTimers, factory, election_timeout_s)
    return factory


def _require_same_members(data: Path, names: Sequence[str]) -> None:
    """Reject a resized cluster, in which a quorum might not include any node that has a committed write."""
    count = len((data / MEMBERS_FILE).read_bytes().split())
    if count and count != len(names):
        text = N_("{path} contains data from a {n}-node cluster. Use --nodes {n}, or choose another folder.")
        raise CourseError(_(text, path=data, n=count))


@contextlib.contextmanager
def _reserved_ports(names: Sequence[str], first_port: int | None) -> Iterator[dict[str, int]]:
    if first_port is not None and first_port + len(names) - 1 > PORT_MAX:
        raise CourseError(_("The highest port is {limit}. Choose a lower --port.", limit=PORT_MAX))
    with contextlib.ExitStack() as stack:
        listeners = {}
        for index, name in enumerate(names):
            port = 0 if first_port is None else first_port + index
            try:
                listeners[name] = stack.enter_context(socket.create_server((HOST, port)))
            except OSError as error:
                text = N_("Can't use port {port}: {reason}. Choose another --port, or omit it to get free ports.")
                raise CourseError(_(text, port=port, reason=os.strerror(error.errno or 0))) from error
        # Holding a port keeps it from being reassigned while its node is down.
        yield {name: stack.enter_context(hold_port(listener)) for name, listener in listeners.items()}


def _pick_follower(cluster: NodeCluster, names: Sequence[str]) -> str:
    """Return a node other than the leader, if possible, so that it still answers after the user kills the leader."""
    leader = None
    with contextlib.suppress(ClusterError, TimeoutError):
        leader = cluster.leader(NO_LEADER_S)
    return next((name for name in names if name != leader), names[0])


def _instructions(port: int, data: Path | None) -> Iterator[str]:
    installed = VALKEY.folder / "redis-cli"
    client = next(filter(shutil.which, ["redis-cli", "valkey-cli", str(installed)]), None)
    yield ""
    if client is None:
        install = f"{shlex.quote(sys.executable)} -m faultlab.live.programs"
        yield _("redis-cli isn't installed. To get it, run `{command}`.", command=install)
    yield _("In another terminal, send commands to any node:")
    for command in ("SET greeting hello", "GET greeting"):
        yield f"  {shlex.quote(client or str(installed))} -p {port} {command}"
    if data is None:
        yield _("Press Ctrl-C to stop. The data will be discarded, unless you run with --data DIR.")
    else:
        yield _("Press Ctrl-C to stop. The data is kept in {path}.", path=data)
    yield ""


class _Monitor:
    """Polls a cluster, reports changes of status and leader, and restarts the nodes that crash."""

    def __init__(
        self, cluster: NodeCluster, ports: Mapping[str, int], report: Report, disks: DamagedDisks, no_leader_s: float
    ) -> None:
        self._disks, self._no_leader_s = disks, no_leader_s
        self._cluster, self._ports, self._report = cluster, ports, report
        self._status = {name: CRASHED if name in disks.nodes else UP for name in ports}
        self._started_at_s = dict.fromkeys(ports, time.monotonic())
        self._restart_at_s: dict[str, float] = {}
        self._failed_at_s: dict[str, list[float]] = defaultdict(list)
        self._errors_seen = dict.fromkeys(ports, 0)
        self._abandoned: set[str] = set()
        self._leader: str | None = None
        self._warn_at_s: float | None = time.monotonic() + no_leader_s  # None after warning, until there's a leader

    def announce(self, name: str) -> None:
        """Report a node once it accepts clients. If it dies first, `check_nodes` reports that."""
        port = self._ports[name]
        with contextlib.suppress(ClusterError):
            while True:
                pid = self._cluster.pid(name)  # raises ClusterError if the node is down, which ends the wait
                with contextlib.suppress(OSError), socket.create_connection((HOST, port), POLL_S):
                    break
                time.sleep(POLL_S / 10)
            self._report(_("Node {name} is up: PID {pid}, port {port}.", name=name, pid=pid, port=port))

    def check_nodes(self) -> None:
        for name, status in self._cluster.status().items():
            previous, self._status[name] = self._status[name], status
            if status == previous:
                if name in self._restart_at_s and time.monotonic() >= self._restart_at_s[name]:
                    self._restart(name)
            elif status == CRASHED:
                # The cluster has already printed any error.
                error_count = sum(error.node == name for error in self._cluster.errors())
                is_short_lived = time.monotonic() < self._started_at_s[name] + SHORT_LIFE_S
                failed = error_count > self._errors_seen[name] or is_short_lived
                self._errors_seen[name] = error_count
                self._on_crash(name, failed=failed)
            else:
                text = N_("Node {name} is paused.") if status == PAUSED else N_("Node {name} has resumed.")
                self._report(_(text, name=name))

    def _restart(self, name: str) -> None:
        del self._restart_at_s[name]
        try:
            self._cluster.restart(name)
        except _UnusableDiskError as error:
            self._disks.add({name: error})
            self._require_quorum()
        except ClusterError as error:
            self._report(str(error))
            self._on_crash(name, failed=True)
        else:
            self._status[name], self._started_at_s[name] = UP, time.monotonic()
            self.announce(name)

    def _on_crash(self, name: str, failed: bool) -> None:
        now_s = time.monotonic()
        if name == self._leader:
            self._leader = None
        recent = [at_s for at_s in self._failed_at_s[name] if at_s > now_s - FAILURE_WINDOW_S]
        self._failed_at_s[name] = [*recent, now_s] if failed else recent
        if len(self._failed_at_s[name]) < FAILURES_MAX:
            self._restart_at_s[name] = now_s + RESTART_DELAY_S
            text = N_("Node {name} is down. It will restart in {seconds} s.")
            self._report(_(text, name=name, seconds=number(RESTART_DELAY_S, 1)))
            return
        self._abandoned.add(name)
        self._report(_("Node {name} keeps crashing, so it won't be restarted.", name=name))
        self._require_quorum()

    def _require_quorum(self) -> None:
        if 2 * len(self._abandoned | self._disks.nodes) >= len(self._ports):
            raise CourseError(_("Too few nodes are left for a quorum. Fix the error above, and try again."))

    def check_leader(self) -> None:
        try:
            leader = self._cluster.leader(POLL_S)
            pid = self._cluster.pid(leader)
        except ClusterError:
            return  # the leader has just died, or this protocol doesn't have one
        except TimeoutError:
            if self._warn_at_s is not None and time.monotonic() >= self._warn_at_s:
                up = sum(status == UP for status in self._status.values())
                self._report(_("No leader has been elected. Nodes up: {up} of {total}.", up=up, total=len(self._ports)))
                self._leader = self._warn_at_s = None
            return
        self._warn_at_s = time.monotonic() + self._no_leader_s
        if leader != self._leader:
            self._leader = leader
            self._report(_("Node {name} is the leader. To kill it: kill -9 {pid}", name=leader, pid=pid))

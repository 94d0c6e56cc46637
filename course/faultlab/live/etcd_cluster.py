"""A real etcd cluster on loopback ports: the production Raft implementation behind Kubernetes.

Each member is a separate process with a temporary data directory. Nothing is simulated: `kill` sends SIGKILL, `restart`
recovers from the member's own data, and the members elect their leader themselves.

    with EtcdCluster() as cluster:
        cluster.wait_for_leader()
        cluster.put("x", "1")                            # acknowledged once a quorum has it on disk
        cluster.kill(cluster.leader())
        cluster.wait_for_leader()                        # a new leader, in a later term
        cluster.status()                                 # each member's name, role, term, index, and revision

1. Requests go through etcd's JSON gateway, which encodes keys and values in base64, and 64-bit numbers as strings. Any
   member accepts any request, and forwards it to the leader if it needs consensus.
2. Writes and default reads are linearizable, so they need a quorum. A `serializable` read is served from one member's
   local state, so it works without a quorum but may be stale.
3. `status` queries the members. `role_changes` reads their logs, which time each election to the millisecond.
4. Every wait has a timeout. A watchdog kills the members and deletes their data when this process exits.
5. Timing follows etcd's defaults: a heartbeat every 100 ms, and an election timeout of 1000 ms, which each follower
   randomizes to between one and two times that value. Pre-vote is off, as in 3.4; since 3.5, etcd enables it.

Not covered: TLS, authentication, membership changes, and network partitions.
Sources: etcd documentation 3.4 and 3.5, "KV API guarantees", "Failure modes", "Tuning"; D. Ongaro and J. Ousterhout,
In Search of an Understandable Consensus Algorithm, 2014.
"""

import base64
import contextlib
import json
import os
import platform
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import chain
from pathlib import Path
from typing import Any, Self

from faultlab.errors import FaultlabError
from faultlab.i18n import N_, _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.conda import _NoBuild
from faultlab.live.ports import free_ports
from faultlab.live.programs import ETCD, fallback
from faultlab.live.server import HOST
from faultlab.live.watchdog import Watchdog, is_alive

LEADER, FOLLOWER, CANDIDATE, PRE_CANDIDATE = "leader", "follower", "candidate", "pre-candidate"
NO_LEADER, DOWN = "no leader", "down"  # the other values of `MemberStatus.role`

HEARTBEAT_MS, ELECTION_TIMEOUT_MS = 100, 1000  # etcd's defaults
START_LIMIT_S = 20.0
REQUEST_LIMIT_S = 5.0
STATUS_LIMIT_S = 0.5  # A member that takes longer to report its status counts as down.
POLL_S = 0.05
PORTS_TRIED = 3  # attempts to start, each with new ports
VERSION_MIN = (3, 4)
TAKEN, FATAL = "address already in use", '"level":"fatal"'  # signs of a failed start in a member's log
BECAME = re.compile(r"\bbecame (follower|candidate|pre-candidate|leader) at term (\d+)$")  # "became leader at term 2"


class EtcdError(FaultlabError):
    """An error response from etcd. `code` is its gRPC status code, such as 14 for "unavailable"."""

    def __init__(self, message: str, code: int = 0) -> None:
        super().__init__(message)
        self.code = code


@dataclass(frozen=True, slots=True)
class MemberStatus:
    """A member's own view of its role, its leader, its last log `index`, and its data `revision`.

    A member that knows of no leader, such as a candidate, has the role NO_LEADER. `term` is the term of the last entry
    that it applied, so a candidate's actual term is higher. An unresponsive member is DOWN and has no other fields."""

    name: str
    role: str
    term: int | None = None
    index: int | None = None
    revision: int | None = None
    leader: str | None = None


@dataclass(frozen=True, slots=True)
class RoleChange:
    """A change of role from a member's log. `at_s` is Unix time."""

    at_s: float
    name: str
    role: str
    term: int


def etcd_program() -> Path:
    """Return the etcd on PATH if it's recent enough, or else conda-forge's, downloaded on first use. Raises OSError."""
    system_etcd = None if IN_BROWSER or os.name != "posix" else shutil.which("etcd")
    if system_etcd and not fallback.is_skipped(system_etcd):
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            _version(system_etcd)
            return Path(system_etcd)
    try:
        program = ETCD.install() / "etcd"
    except _NoBuild as error:
        text = N_(
            "etcd 3.4 or later isn't installed, and conda-forge has no build for this platform. Install it with "
            "`brew install etcd` on macOS, or `apt install etcd-server` on Debian."
        )
        raise _NoBuild(_(text)) from error
    except OSError as error:
        raise FileNotFoundError(f"{error}.") from error
    _version(program)
    return program


def _version(program: Path | str) -> str:
    command = [program, "--version"]
    result = subprocess.run(command, capture_output=True, text=True, timeout=START_LIMIT_S, env=_environment())
    return parse_version(result.stdout)


def parse_version(text: str) -> str:
    """Return the version in the output of `etcd --version`. Raises OSError if it's missing or too old."""
    match = re.search(r"etcd Version: (\d+)\.(\d+)\S*", text)
    if match is None:
        raise OSError(_("Couldn't detect the etcd version. Check that etcd --version works."))
    version = match[0].removeprefix("etcd Version: ")
    if (int(match[1]), int(match[2])) < VERSION_MIN:
        raise OSError(_("etcd {version} is too old. Install version 3.4 or later.", version=version))
    return version


def parse_status(name: str, answer: Mapping[str, Any] | None, names: Mapping[str, str] | None = None) -> MemberStatus:
    """Parse a response from `/v3/maintenance/status`, or None for no response. `names` maps member IDs to names."""
    if answer is None:
        return MemberStatus(name, DOWN)
    header = answer["header"]
    leader_id = answer.get("leader", "0")  # ID 0 means no leader, and the JSON omits zero values.
    role = {"0": NO_LEADER, header["member_id"]: LEADER}.get(leader_id, FOLLOWER)
    term, index = int(answer.get("raftTerm", 0)), int(answer.get("raftIndex", 0))
    revision = int(header.get("revision", 0))
    return MemberStatus(name, role, term, index, revision, leader=(names or {}).get(leader_id))


def parse_refusal(status: int, answer: Mapping[str, Any]) -> EtcdError:
    """Convert an error response to an EtcdError. Versions before 3.6 also repeat `message` as `error`."""
    return EtcdError(answer.get("message", f"HTTP {status}"), answer.get("code", 0))


def parse_log(name: str, log: str) -> list[RoleChange]:
    """Return the role changes in a member's log, which has one JSON object per line."""
    changes = []
    for line in log.splitlines():
        if " became " not in line:
            continue
        with contextlib.suppress(ValueError, KeyError):  # Skip lines that aren't JSON or are only partly written.
            entry = json.loads(line)
            if match := BECAME.search(entry["msg"]):
                at_s = datetime.fromisoformat(entry["ts"]).timestamp()
                changes.append(RoleChange(at_s, name, role=match[1], term=int(match[2])))
    return changes


def _encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _decode(text: str) -> str:
    return base64.b64decode(text).decode()


def _encode_nested(data: Any) -> Any:
    """Return a copy of `data` with every "key" and "value" field in base64."""
    if isinstance(data, Mapping):
        return {key: _encode(item) if key in ("key", "value") else _encode_nested(item) for key, item in data.items()}
    if isinstance(data, list | tuple):
        return [_encode_nested(item) for item in data]
    return data


def _environment() -> dict[str, str]:
    """Return a member's environment, without the user's own etcd and proxy settings."""
    env = {k: v for k, v in os.environ.items() if not k.startswith("ETCD_") and not k.lower().endswith("_proxy")}
    machine = platform.machine()
    if machine not in ("x86_64", "AMD64"):  # etcd 3.4 runs on other CPUs only if you opt in.
        env["ETCD_UNSUPPORTED_ARCH"] = "arm64" if machine == "aarch64" else machine
    return env


class _Member:
    """One etcd process, which can be restarted on the same data. `pid` is None while it's down."""

    def __init__(self, command: Sequence[str], folder: Path, client_port: int) -> None:
        self.folder = folder
        self.client_port = client_port
        self.paused = False
        self.pid: int | None = None
        folder.mkdir()
        self.watchdog = Watchdog(folder, server=command, remove_parent=True, env=_environment())

    def start(self) -> None:
        self.pid = self.watchdog.start_server()
        self.paused = False

    def signal(self, number: signal.Signals) -> None:
        if self.pid is not None:
            os.kill(self.pid, number)


class EtcdCluster:
    """A cluster whose members are named etcd-1, etcd-2, and so on. Once it starts, `version` is set, as in "3.4.23".

    Don't use it to test other code: it takes seconds to start, and it isn't deterministic."""

    version = ""

    def __init__(
        self,
        members: int = 3,
        *,
        heartbeat_ms: int = HEARTBEAT_MS,
        election_timeout_ms: int = ELECTION_TIMEOUT_MS,
        pre_vote: bool = False,
    ) -> None:
        if members < 1:
            raise ValueError(_("A cluster needs at least one node, but you passed members={members}.", members=members))
        self.names = tuple(f"etcd-{n}" for n in range(1, members + 1))
        self.heartbeat_ms = heartbeat_ms
        self.election_timeout_ms = election_timeout_ms
        self.pre_vote = pre_vote
        self._members: dict[str, _Member] = {}
        self._names_by_id: dict[str, str] = {}

    @property
    def endpoints(self) -> str:
        """Every member's address, in the format of `etcdctl --endpoints=...`."""
        return ",".join(f"{HOST}:{member.client_port}" for member in self._members.values())

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *exc: object) -> None:
        self.stop()

    def start(self) -> None:
        """Start every member and wait until they all respond. Raises OSError if etcd is missing or can't start."""
        if self._members:
            raise RuntimeError(_("The etcd cluster is already running. Call stop() before starting it again."))
        fallback.start_first_working(etcd_program, self._start)

    def _start(self, program: Path) -> None:
        self.version = _version(program)
        for attempt in range(1, PORTS_TRIED + 1):
            self._launch_members(program)
            deadline_s = time.monotonic() + START_LIMIT_S
            try:
                for name in self.names:
                    self._wait_until_responsive(name, deadline_s)
                return
            except BaseException as error:
                # Retry only if another process took a port before etcd could bind it.
                port_taken = any(TAKEN in member.watchdog.read_log() for member in self._members.values())
                self.stop()
                if not isinstance(error, OSError) or not port_taken or attempt == PORTS_TRIED:
                    raise

    def stop(self) -> None:
        """Kill every member and delete its data. Does nothing if the cluster isn't running."""
        members, self._members = self._members, {}
        self._names_by_id = {}
        for member in members.values():
            member.watchdog.end(timeout_s=10)

    def _launch_members(self, program: Path) -> None:
        root = Path(tempfile.mkdtemp(prefix="faultlab-etcd-"))
        ports = iter(free_ports(2 * len(self.names)))  # for each member, one for clients and one for peers
        peer_urls = {name: f"http://{HOST}:{next(ports)}" for name in self.names}
        for name, client_port in zip(self.names, ports, strict=True):
            client_url = f"http://{HOST}:{client_port}"
            flags = {
                "name": name,
                "data-dir": root / name / "data",
                "logger": "zap",
                "listen-client-urls": client_url,
                "advertise-client-urls": client_url,
                "listen-peer-urls": peer_urls[name],
                "initial-advertise-peer-urls": peer_urls[name],
                "initial-cluster": ",".join(f"{peer}={url}" for peer, url in peer_urls.items()),
                "initial-cluster-token": root.name,
                "heartbeat-interval": self.heartbeat_ms,
                "election-timeout": self.election_timeout_ms,
                "pre-vote": str(self.pre_vote).lower(),
            }
            command = [str(program), *(f"--{flag}={value}" for flag, value in flags.items())]
            self._members[name] = _Member(command, root / name, client_port)
            self._members[name].start()

    def _wait_until_responsive(self, name: str, deadline_s: float) -> None:
        member = self._members[name]
        while True:
            with contextlib.suppress(ConnectionError, TimeoutError, EtcdError):
                response = self._request(name, "maintenance/status", {}, STATUS_LIMIT_S)
                self._names_by_id[response["header"]["member_id"]] = name  # Statuses name the leader by ID.
                return
            has_exited = member.pid is None or not is_alive(member.pid)
            log = member.watchdog.read_log()
            # Check the log too, because the process ID may belong to another process by now.
            if has_exited or FATAL in log or time.monotonic() > deadline_s:
                line = log.splitlines()[-1] if log else ""
                raise OSError(_("Node {name} failed to start. Last log line: {line}", name=name, line=line))
            time.sleep(POLL_S)

    def kill(self, name: str) -> None:
        """Crash a member with SIGKILL, leaving its data on disk. Does nothing if it's already down."""
        member = self._member(name)
        member.signal(signal.SIGKILL)
        member.pid = None

    def restart(self, name: str) -> None:
        """Restart a killed member from its data directory, without waiting for it to respond."""
        member = self._member(name)
        if member.pid is not None:
            raise RuntimeError(_("Node {name} is already running. Call kill() before restarting it.", name=name))
        member.start()

    def pause(self, name: str) -> None:
        """Freeze a member with SIGSTOP. Its connections stay open, as in a long garbage collection pause."""
        member = self._member(name)
        member.signal(signal.SIGSTOP)
        member.paused = True

    def resume(self, name: str) -> None:
        """Unfreeze a member with SIGCONT. It continues from where it was, unaware of the pause."""
        member = self._member(name)
        member.signal(signal.SIGCONT)
        member.paused = False

    def running(self) -> list[str]:
        return [name for name, member in self._members.items() if member.pid is not None and not member.paused]

    def _member(self, name: str) -> _Member:
        if not self._members:
            raise RuntimeError(_("The etcd cluster isn't running. Call start() first."))
        if name not in self._members:
            known = ", ".join(self.names)
            raise KeyError(_("Unknown etcd node {name}. Choose one of: {known}.", name=name, known=known))
        return self._members[name]

    def status_of(self, name: str) -> MemberStatus:
        try:
            response = self._request(name, "maintenance/status", {}, STATUS_LIMIT_S)
        except ConnectionError, TimeoutError, EtcdError:
            response = None
        return parse_status(name, response, self._names_by_id)

    def status(self) -> list[MemberStatus]:
        """Ask each member for its status. They're queried one at a time, so this isn't a consistent snapshot."""
        return [self.status_of(name) for name in self.names]

    def role_changes(self) -> list[RoleChange]:
        logs = [parse_log(name, member.watchdog.read_log()) for name, member in self._members.items()]
        return sorted(chain.from_iterable(logs), key=lambda change: change.at_s)

    def leader(self) -> str | None:
        """Return the member that claims to be the leader, or None. If several do, the highest term wins."""
        leaders = [status for status in self.status() if status.role == LEADER]
        return max(leaders, key=lambda status: status.term or 0).name if leaders else None

    def wait_for_leader(self, limit_s: float = START_LIMIT_S) -> str:
        """Wait for a leader and return its name. Raises TimeoutError after `limit_s`."""
        deadline_s = time.monotonic() + limit_s
        while (name := self.leader()) is None:
            if time.monotonic() > deadline_s:
                text = N_("etcd didn't elect a leader within {s} s. Check that a majority of the nodes are running.")
                raise TimeoutError(_(text, s=f"{limit_s:g}"))
            time.sleep(POLL_S)
        return name

    def put(self, key: str, value: str, *, member: str | None = None, timeout_s: float = REQUEST_LIMIT_S) -> int:
        """Write a key through `member` (by default, the first running one) and return the new revision.

        Raises TimeoutError if there's no response in time, ConnectionError if the member is down or dies, and EtcdError
        if etcd rejects the request or times out itself. After a timeout or a crash, the outcome is unknown."""
        response = self._request(member, "kv/put", {"key": _encode(key), "value": _encode(value)}, timeout_s)
        return int(response["header"]["revision"])

    def get(
        self, key: str, *, serializable: bool = False, member: str | None = None, timeout_s: float = REQUEST_LIMIT_S
    ) -> str | None:
        """Return a key's value, or None. The read is linearizable unless `serializable`. Raises what `put` does."""
        response = self._request(member, "kv/range", {"key": _encode(key), "serializable": serializable}, timeout_s)
        pairs = response.get("kvs")
        return _decode(pairs[0].get("value", "")) if pairs else None

    def get_all(self, prefix: str, *, timeout_s: float = REQUEST_LIMIT_S) -> dict[str, str]:
        """Return the keys that start with a nonempty `prefix`, and their values. The read is linearizable."""
        range_end = prefix[:-1] + chr(ord(prefix[-1]) + 1)  # the first key past the prefix: "run/" gives "run0"
        response = self._request(None, "kv/range", {"key": _encode(prefix), "range_end": _encode(range_end)}, timeout_s)
        return {_decode(pair["key"]): _decode(pair.get("value", "")) for pair in response.get("kvs", [])}

    def lease(self, ttl_s: int) -> str:
        """Return the ID of a new lease, whose keys expire after `ttl_s`. etcd's minimum is 1.5 election timeouts."""
        return str(self._request(None, "lease/grant", {"TTL": ttl_s}, REQUEST_LIMIT_S)["ID"])

    def transaction(self, when: Sequence[Mapping[str, Any]], then: Sequence[Mapping[str, Any]]) -> int | None:
        """Atomically run the requests in `then` if every comparison in `when` holds. Return the revision, or None.

        Both arguments follow etcd's API, except that keys and values are plain strings."""
        body = {"compare": _encode_nested(when), "success": _encode_nested(then)}
        response = self._request(None, "kv/txn", body, REQUEST_LIMIT_S)
        return int(response["header"]["revision"]) if response.get("succeeded") else None

    def _request(self, name: str | None, path: str, body: Mapping[str, Any], timeout_s: float) -> dict[str, Any]:
        """POST to the member `name`, or if that's None, to the first running member."""
        import http.client  # Not at the top, because a page of the site would download the standard library for it.

        if name is None:
            name = (self.running() or self.names)[0]
        port = self._member(name).client_port
        try:
            with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=timeout_s)) as connection:
                connection.request("POST", f"/v3/{path}", json.dumps(body), {"Content-Type": "application/json"})
                response = connection.getresponse()
                data = json.loads(response.read())
        except (http.client.HTTPException, ValueError) as error:
            message = _("Node {name} sent an incomplete response: {error}", name=name, error=error)
            raise ConnectionResetError(message) from error
        if response.status != 200:
            raise parse_refusal(response.status, data)
        return data

"""Record what happens when a real etcd cluster loses its leader, and then its quorum.

`failover_run` runs this experiment:

1. A client writes about ten times a second, round robin across the members. If a connection is refused, it tries the
   next member immediately. It gives up on a request after `ATTEMPT_LIMIT_S`.
2. We kill the leader. The followers see its connections drop right away, but Raft doesn't treat that as a failure, so
   they wait for an election timeout. The outage lasts from the kill to the next acknowledged write.
3. The old leader restarts from its data and rejoins as a follower in the new term.
4. We kill both followers. Without a quorum, writes and linearizable reads fail, but serializable reads still work. The
   leader soon steps down and, without pre-vote, starts an election in one term after another.
5. One follower restarts. That restores the quorum, so a leader is elected and writes succeed again.
6. Finally, we look up every write that wasn't acknowledged. Those that the isolated leader appended to its log are
   applied anyway if it's reelected, so a timeout doesn't mean that a write failed.

`Recording.load()` returns a real run that ships with the package. Timings differ from run to run, but their order of
magnitude and the sequence of events don't.

Not covered: network partitions and slow disks, which can also prolong elections.
"""

import json
import math
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from faultlab.i18n import _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.etcd_cluster import FOLLOWER, LEADER, EtcdCluster, EtcdError
from faultlab.live.postgres.measurement import made_on

FORMAT = 1
RECORDED = Path(__file__).with_name("etcd_run.json")

ROLE, STATUS, WRITE, READ, KILL, RESTART = "role", "status", "write", "read", "kill", "restart"
KINDS = (ROLE, STATUS, WRITE, READ, KILL, RESTART)
OK, TIMEOUT, REFUSED, ERROR = "ok", "timeout", "refused", "error"
OUTCOMES = (OK, TIMEOUT, REFUSED, ERROR)
HEAD = ("software", "machine", "cores", "heartbeat_ms", "election_timeout_ms", "pre_vote", "attempt_limit_s")

ATTEMPT_LIMIT_S = 0.2  # A write normally takes a few milliseconds.
WRITE_EVERY_S = 0.1
PHASE_LIMIT_S = 30.0
ALONE_S = 5.0  # An isolated leader steps down within 2 s, and starts an election within another 2 s.
_SETTLE_S, _SHORT_SETTLE_S = 0.8, 0.5  # how long we record a healthy cluster between faults
KEY = "run/"  # the prefix of every key that the client writes


@dataclass(frozen=True, slots=True)
class Event:
    """An event at the member `who`, `at_s` seconds into the run. The other fields depend on `kind`:

    - `role`: The member logged a change to `role` in `term`. Its initial role is recorded at 0 s.
    - `status`: The member reported its `role`, `term`, log `index`, and data `revision`.
    - `write`, `read`: A request for `value` took `took_s` and had this `outcome`. `who` is the last member it tried.
      A write also records whether it was eventually `applied`, and a read, whether it was `serializable`.
    - `kill`, `restart`: No other fields."""

    at_s: float
    kind: str
    who: str
    role: str | None = None
    term: int | None = None
    index: int | None = None
    revision: int | None = None
    outcome: str | None = None
    took_s: float | None = None
    value: str | None = None
    applied: bool | None = None
    serializable: bool | None = None

    @property
    def end_s(self) -> float:
        """When a request completed or timed out. For any other event, this is `at_s`."""
        return self.at_s + (self.took_s or 0.0)


@dataclass(frozen=True, slots=True)
class Outage:
    """The period from a kill to the next acknowledged write. `to_s` is None if writes never recovered.

    `failed` counts the unsuccessful writes. A write may time out just before it would have succeeded, so `to_s` can be
    late by up to one request timeout."""

    killed: tuple[str, ...]
    from_s: float
    to_s: float | None
    failed: int

    @property
    def length_s(self) -> float:
        return math.inf if self.to_s is None else self.to_s - self.from_s


@dataclass(frozen=True, slots=True)
class Recording:
    """One run's settings and its events, in chronological order.

    `software` is a string such as "etcd 3.4.23", and `attempt_limit_s` is the client's timeout. `recorded` is true for
    a run that was loaded from a file. If that was a fallback, `because` says why the live run failed."""

    software: str
    machine: str
    cores: int
    heartbeat_ms: int
    election_timeout_ms: int
    pre_vote: bool
    attempt_limit_s: float
    members: tuple[str, ...]
    events: tuple[Event, ...]
    recorded: bool = False
    because: str = ""

    @classmethod
    def from_json(cls, text: str) -> "Recording":
        """Parse the result of `to_json`. Raises ValueError if it's invalid."""
        try:
            data = json.loads(text)
            if data["format"] != FORMAT:
                raise ValueError(f"Unsupported recording format {data['format']!r}; expected {FORMAT}.")
            events = tuple(_validated(Event(**event), data["members"]) for event in data["events"])
            head = {name: data[name] for name in HEAD}
            return cls(**head, members=tuple(data["members"]), events=events, recorded=True)
        except (KeyError, TypeError) as error:
            raise ValueError(f"This isn't a valid etcd recording: {error!r}") from error

    def to_json(self) -> str:
        """Return JSON with one event per line, a layout that `json.dumps` can't produce by itself."""
        head = {"format": FORMAT, **{name: getattr(self, name) for name in HEAD}, "members": self.members}
        lines = [json.dumps({k: v for k, v in asdict(event).items() if v is not None}) for event in self.events]
        return json.dumps(head).removesuffix("}") + ', "events": [\n' + ",\n".join(lines) + "\n]}\n"

    @classmethod
    def load(cls, path: Path | str = RECORDED) -> "Recording":
        return cls.from_json(Path(path).read_text(encoding="utf-8"))

    def save(self, path: Path | str) -> None:
        Path(path).write_text(self.to_json(), encoding="utf-8")

    @property
    def end_s(self) -> float:
        return max((event.end_s for event in self.events), default=0.0)

    def of(self, *kinds: str) -> list[Event]:
        return [event for event in self.events if event.kind in kinds]

    def outages(self) -> list[Outage]:
        """Return the outages. A kill during an outage joins it, and a kill that failed no write isn't an outage."""
        outages: list[Outage] = []
        for kill in self.of(KILL):
            previous = outages[-1] if outages else None
            if previous and (previous.to_s is None or kill.at_s < previous.to_s):
                outages[-1] = replace(previous, killed=(*previous.killed, kill.who))
                continue
            later_writes = [write for write in self.of(WRITE) if write.at_s >= kill.at_s]
            first_ok = next((write for write in later_writes if write.outcome == OK), None)
            failed = [write for write in later_writes if first_ok is None or write.at_s < first_ok.at_s]
            if failed:
                to_s = first_ok.end_s if first_ok else None
                outages.append(Outage(killed=(kill.who,), from_s=kill.at_s, to_s=to_s, failed=len(failed)))
        return outages

    def leaders(self) -> list[Event]:
        return [event for event in self.of(ROLE) if event.role == LEADER]

    def term_at(self, at_s: float) -> int:
        return max((event.term or 0 for event in self.of(ROLE) if event.at_s <= at_s), default=0)

    def lost_and_applied(self) -> tuple[int, int]:
        """Return (unacknowledged writes that were applied anyway, all unacknowledged writes)."""
        unacknowledged = [write for write in self.of(WRITE) if write.outcome != OK]
        return sum(1 for write in unacknowledged if write.applied), len(unacknowledged)


def _validated(event: Event, members: list[str]) -> Event:
    if event.kind not in KINDS:
        raise ValueError(f"Unknown event kind {event.kind!r} in the recording.")
    if event.who not in members:
        raise ValueError(f"Unknown node {event.who!r} in the recording.")
    valid_outcomes = OUTCOMES if event.kind in (WRITE, READ) else (None,)
    if event.outcome not in valid_outcomes:
        raise ValueError(f"Invalid outcome {event.outcome!r} for the {event.kind} event at {event.at_s} s.")
    return event


def failover_recording(live: bool | None = None) -> Recording:
    """Run the failover on a real cluster (10 to 20 seconds), or return the bundled recording if etcd can't run.

    `live=False` always returns the recording, and `live=True` raises OSError instead of falling back to it."""
    if live is False or (live is None and IN_BROWSER):
        return Recording.load()
    try:
        with EtcdCluster() as cluster:
            return failover_run(cluster)
    except OSError as error:  # including TimeoutError
        if live:
            raise
        return replace(Recording.load(), because=str(error))


def failover_run(cluster: EtcdCluster) -> Recording:
    """Run the experiment on a running cluster. Raises TimeoutError if it doesn't recover."""
    if len(cluster.names) < 3:
        raise ValueError(_("This cluster is too small to survive losing its leader. Use at least three nodes."))
    experiment = _Experiment(cluster)
    experiment.run()
    return Recording(
        software=f"etcd {cluster.version}",
        **made_on(),
        heartbeat_ms=cluster.heartbeat_ms,
        election_timeout_ms=cluster.election_timeout_ms,
        pre_vote=cluster.pre_vote,
        attempt_limit_s=ATTEMPT_LIMIT_S,
        members=cluster.names,
        events=tuple(sorted([*experiment.role_events(), *experiment.events], key=lambda event: event.at_s)),
    )


class _Experiment:
    """Acts as both the client and the fault injector, and records what it sees in `events`."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self.cluster = cluster
        self.events: list[Event] = []
        self.write_count = 0
        self.first_leader = cluster.wait_for_leader(PHASE_LIMIT_S)
        self.start_s = time.monotonic()
        self.start_wall_s = time.time()  # for the members' logs

    def now_s(self) -> float:
        return time.monotonic() - self.start_s

    def record(self, at_s: float, kind: str, member: str, **details: Any) -> None:
        self.events.append(Event(round(at_s, 3), kind, member, **details))

    def run(self) -> None:
        self.write_for(_SETTLE_S)
        self.read_both_ways(self.first_leader)
        self.record_statuses()

        self.kill(self.first_leader)
        self.write_until(self.last_write_succeeded)
        self.write_for(_SETTLE_S)
        self.record_statuses()

        self.restart(self.first_leader)
        self.write_until(lambda: self.has_caught_up(self.first_leader))
        self.write_for(_SHORT_SETTLE_S)
        self.record_statuses()

        leader = self.cluster.wait_for_leader(PHASE_LIMIT_S)
        followers = [name for name in self.cluster.names if name != leader]
        for name in followers:
            self.kill(name)
        end_s = self.now_s() + ALONE_S
        while self.now_s() < end_s:
            self.write()
            self.read_both_ways(leader)
        self.record_statuses()

        for name in followers[: len(self.cluster.names) // 2]:  # just enough for a quorum
            self.restart(name)
        self.write_until(self.last_write_succeeded)
        self.write_for(_SHORT_SETTLE_S)
        self.read_both_ways(followers[0])
        self.record_statuses()

        applied = set(self.cluster.get_all(KEY, timeout_s=PHASE_LIMIT_S).values())
        self.events = [replace(e, applied=e.value in applied) if e.kind == WRITE else e for e in self.events]

    def kill(self, name: str) -> None:
        self.cluster.kill(name)
        self.record(self.now_s(), KILL, name)

    def restart(self, name: str) -> None:
        self.record(self.now_s(), RESTART, name)
        self.cluster.restart(name)

    def last_write_succeeded(self) -> bool:
        """Whether the latest event is an acknowledged write, which it isn't right after a kill or a restart."""
        return self.events[-1].kind == WRITE and self.events[-1].outcome == OK

    def has_caught_up(self, name: str) -> bool:
        """Whether this member is a follower whose log is as long as the leader's was a moment ago."""
        leader_name = self.cluster.leader()
        if leader_name is None:
            return False
        leader, member = self.cluster.status_of(leader_name), self.cluster.status_of(name)
        is_following = member.role == FOLLOWER and member.term == leader.term
        return is_following and (member.index or 0) >= (leader.index or math.inf)  # A member that's down has no index.

    def record_statuses(self) -> None:
        for name in self.cluster.running():
            status = self.cluster.status_of(name)
            details = {"role": status.role, "term": status.term, "index": status.index, "revision": status.revision}
            self.record(self.now_s(), STATUS, name, **details)

    def role_events(self) -> list[Event]:
        """Return each member's initial role, at 0 s, followed by the role changes during the run."""
        initial, events = {}, []
        for change in self.cluster.role_changes():
            at_s = change.at_s - self.start_wall_s
            event = Event(round(max(at_s, 0.0), 3), ROLE, change.name, role=change.role, term=change.term)
            if at_s < 0:
                initial[change.name] = event  # The last change before the run wins.
            else:
                events.append(event)
        return [*initial.values(), *events]

    def write_for(self, seconds: float) -> None:
        end_s = self.now_s() + seconds
        self.write_until(lambda: self.now_s() >= end_s)

    def write_until(self, is_done: Callable[[], bool]) -> None:
        deadline_s = self.now_s() + PHASE_LIMIT_S
        while not is_done():
            if self.now_s() > deadline_s:
                message = _("The etcd cluster didn't recover within {s} s. Try again.", s=f"{PHASE_LIMIT_S:g}")
                raise TimeoutError(message)
            next_write_s = self.now_s() + WRITE_EVERY_S
            self.write()
            time.sleep(max(0.0, next_write_s - self.now_s()))

    def write(self) -> None:
        """Make one write. Each has a unique key, so that we can tell later whether it was applied."""
        self.write_count += 1
        value = str(self.write_count)
        names = self.cluster.names
        start_s = self.now_s()
        for offset in range(len(names)):
            member = names[(self.write_count + offset) % len(names)]
            outcome, _value = _attempt(self.cluster.put, KEY + value, value, member=member)
            if outcome != REFUSED:
                break
        self.record(start_s, WRITE, member, outcome=outcome, took_s=round(self.now_s() - start_s, 4), value=value)

    def read_both_ways(self, member: str) -> None:
        for serializable in (False, True):
            start_s = self.now_s()
            outcome, value = _attempt(self.cluster.get, KEY + "1", member=member, serializable=serializable)
            took_s = round(self.now_s() - start_s, 4)
            self.record(start_s, READ, member, outcome=outcome, took_s=took_s, value=value, serializable=serializable)


def _attempt(request: Callable[..., Any], *arguments: str, **options: Any) -> tuple[str, str | None]:
    """Make a request with the client's timeout. Return its outcome and, for a read, the value."""
    try:
        value = request(*arguments, timeout_s=ATTEMPT_LIMIT_S, **options)
    except ConnectionRefusedError:
        return REFUSED, None
    except TimeoutError:
        return TIMEOUT, None
    except ConnectionError, EtcdError:
        return ERROR, None
    return OK, value if isinstance(value, str) else None

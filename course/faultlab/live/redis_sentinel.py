"""Kill a real Redis primary and let three Sentinels replace it, to measure the downtime and the data loss.

`sentinel_failover()` starts a primary, two replicas, and three Sentinels on loopback ports, and runs this experiment:

1. A client increments a counter a few hundred times a second. It asks the Sentinels which server is the primary.
2. We cut the replication links, and kill the primary `stuck_s` later. Replication is asynchronous, so only the primary
   has the writes that it acknowledged in between. With `stuck_s=0`, writes are rarely lost, because the replication lag
   on one machine is under a millisecond.
3. Each Sentinel notices on its own that the primary is unresponsive (`+sdown`). Once two agree, it counts as down
   (`+odown`). A majority elects one Sentinel (`+elected-leader`), which promotes a replica (`+switch-master`).
4. The old primary restarts with its unreplicated writes, still acting as a primary. The Sentinels demote it to a
   replica, which discards those writes.

With `min_replicas_to_write=1`, a primary without a replica rejects writes, so none are lost, but the outage is longer.

Two things are faster than by default. The Sentinels suspect a primary after 1 s instead of 30 s. From Redis 7 on, they
also poll and gossip more often, so they demote the old primary in a second or two instead of ten.

Without an installed Redis 6 or Valkey that starts, the first run downloads Valkey. If that fails, the result is a
recorded run, which `python -m faultlab.live.redis_sentinel` updates.

Source: Redis documentation, "High availability with Redis Sentinel".
"""

import json
import os
import re
import signal
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from faultlab.i18n import N_, _, language, ngettext
from faultlab.live.browser import IN_BROWSER, say_recorded
from faultlab.live.ports import free_ports
from faultlab.live.postgres.steps import table
from faultlab.live.programs import fallback, redis_program
from faultlab.live.server import HOST, TIMEOUT_S
from faultlab.live.watchdog import Watchdog, is_alive

RECORDED = Path(__file__).with_name("redis_failover.json")
NAME = "counter"  # the Sentinels' name for the primary
KEY = "clicks"
# Two Sentinels must agree that the primary is down, and each suspects it after 1,000 ms without a reply.
CONFIGURATION = f"sentinel monitor {NAME} {HOST} {{port}} 2\nsentinel down-after-milliseconds {NAME} 1000\n"
# How often a Sentinel pings, polls for roles, and gossips, in ms. The defaults are 1,000, 10,000, and 2,000.
PERIODS = ("PING-PERIOD", "200", "INFO-PERIOD", "1000", "PUBLISH-PERIOD", "200")
WRITE_EVERY_S = 0.003
LIMIT_S = 30.0

EVENTS = {
    "+sdown": N_("primary unreachable"),
    "+odown": N_("failure confirmed"),
    "+elected-leader": N_("election won"),
    "+switch-master": N_("new primary"),
}
# Captures the timestamp and the event in a Sentinel's log line: "05 Mar 2025 10:15:02.123 # +sdown master counter ...".
SAID = re.compile(rf"(\d\d \w+ \d+ [\d:.]+) \S (\+[\w-]+) (?:master )?{NAME} ")


@dataclass(frozen=True)
class SentinelFailover:
    """One run, in which the replication links were cut `stuck_s` before the kill.

    The old primary acknowledged `confirmed` writes, and the failover `lost` some of them. It restarted with `extra`
    writes that no other server had, and became a replica `demoted_s` later. `said` has the Sentinels' log events as
    (seconds since the kill, Sentinel number, event)."""

    software: str
    stuck_s: float
    confirmed: int
    lost: int
    outage_s: float
    said: tuple[tuple[float, int, str], ...]
    extra: int
    demoted_s: float
    recorded: bool = False

    def __repr__(self) -> str:
        rows = []
        for event, meaning in EVENTS.items():
            earliest = {n: _format_seconds(at_s) for at_s, n, logged in reversed(self.said) if logged == event}
            rows.append((f"{event}: {_(meaning)}", *(earliest.get(n, "–") for n in (1, 2, 3))))
        columns = ("", *(_("Sentinel {n}", n=n) for n in (1, 2, 3)))
        lines = [_("Failover timeline (seconds after the primary was killed):"), *table(columns, rows), ""]
        if self.stuck_s:
            text = N_("The replication links were cut {s} s before the primary was killed.")
            lines.append(_(text, s=_format_seconds(self.stuck_s)))
        lines += [
            _("Writes were unavailable for {s} s.", s=_format_seconds(self.outage_s)),
            ngettext(
                "The failover lost {lost} of {n} acknowledged write.",
                "The failover lost {lost} of {n} acknowledged writes.",
                self.confirmed,
                lost=self.lost,
            ),
            _("The old primary restarted and was demoted to a replica {s} s later.", s=_format_seconds(self.demoted_s)),
        ]
        if self.extra > 0:
            text = ngettext(
                "It then discarded {n} write that no other server had.",
                "It then discarded {n} writes that no other server had.",
                self.extra,
            )
            lines.append(text)
        if self.recorded:
            lines.append(_("This output is from a recorded run of {software}.", software=self.software))
        return "\n".join(lines)


def _format_seconds(value: float) -> str:
    return f"{value:.2f}".replace(".", "," if language() == "ru" else ".")


def sentinel_failover(stuck_s: float = 0.3, min_replicas_to_write: int = 0) -> SentinelFailover:
    """Run the failover, which takes about five seconds. Return a recorded run if Redis isn't available."""
    if IN_BROWSER:
        say_recorded("Redis")
    else:
        with ExitStack() as stack:
            try:
                primary, sentinels = fallback.start_first_working(
                    redis_program, lambda program: stack.enter_context(_running(program, min_replicas_to_write))
                )
            except OSError as error:
                print(_("Couldn't run Redis, so this is a recorded run. Reason: {why}.", why=str(error).rstrip(".")))
            else:
                return _fail_over(primary, sentinels, stuck_s)
    default_run, min_replicas_run = json.loads(RECORDED.read_text(encoding="utf-8"))
    data = min_replicas_run if min_replicas_to_write > 0 else default_run
    return SentinelFailover(**{**data, "said": tuple(map(tuple, data["said"])), "recorded": True})


class _Server:
    """A Redis server or Sentinel, with its own new folder."""

    def __init__(self, program: Path, folder: Path, port: int, options: Sequence[str], config: str) -> None:
        self.port = port
        folder.mkdir()
        (folder / "conf").write_text(config)  # A Sentinel needs a file, because it saves its state there.
        arguments = [str(folder / "conf"), *options, "--port", str(port), "--bind", HOST, "--dir", str(folder)]
        self.watchdog = Watchdog(folder, server=[program, *arguments], remove_parent=True)
        self.start()

    def start(self) -> None:
        self.pid = self.watchdog.start_server()

    def execute(self, *command: str) -> Any:
        """Run a command and return its reply, or None if it fails."""
        import redis

        with suppress(redis.RedisError), redis.Redis(HOST, self.port, **_client_options()) as client:
            return client.execute_command(*command)
        return None

    def is_replicating(self) -> bool:
        info = self.execute("INFO", "replication") or {}
        return info.get("master_link_status") == "up"

    def has_discovered_peers(self) -> bool:
        info = self.execute("SENTINEL MASTER", NAME) or {}
        return info.get("num-slaves") == 2 and info.get("num-other-sentinels") == 2


def _client_options() -> dict[str, Any]:
    """Use a short timeout and no retries, so that the client sees the whole outage."""
    from redis.backoff import NoBackoff
    from redis.retry import Retry

    return {"socket_timeout": TIMEOUT_S, "retry": Retry(NoBackoff(), 0), "decode_responses": True}


@contextmanager
def _running(program: Path, min_replicas_to_write: int) -> Iterator[tuple[_Server, list[_Server]]]:
    """Start all six servers, and yield the primary and the Sentinels once they've discovered each other."""
    root = Path(tempfile.mkdtemp(prefix="faultlab-redis-"))
    ports = free_ports(6)
    data_options = ["--save", "", "--appendonly", "yes", "--repl-diskless-sync-delay", "0"]
    data_options += ["--min-replicas-to-write", str(min_replicas_to_write)]
    started: list[_Server] = []

    def sleep_and_check_alive() -> None:
        time.sleep(0.02)
        for server in started:
            if not is_alive(server.pid):
                lines = server.watchdog.read_log().splitlines()
                raise OSError(_("Redis exited during startup: {log}", log=" ".join(lines[-2:])))

    with ExitStack() as stack:

        def start(*options: str, config: str = "") -> _Server:
            port = ports.pop()
            server = _Server(program, root / str(port), port, options, config)
            stack.callback(server.watchdog.end, timeout_s=10)
            started.append(server)
            return server

        primary = start(*data_options)
        replicas = [start(*data_options, "--replicaof", HOST, str(primary.port)) for _replica in range(2)]
        _repeat(sleep_and_check_alive, until=lambda: all(replica.is_replicating() for replica in replicas))
        sentinels = [start("--sentinel", config=CONFIGURATION.format(port=primary.port)) for _sentinel in range(3)]
        _repeat(sleep_and_check_alive, until=lambda: all(sentinel.execute("PING") for sentinel in sentinels))
        for sentinel in sentinels:
            sentinel.execute("SENTINEL", "DEBUG", *PERIODS)  # since Redis 7
        _repeat(sleep_and_check_alive, until=lambda: all(sentinel.has_discovered_peers() for sentinel in sentinels))
        yield primary, sentinels


def _repeat(action: Callable[[], None], until: Callable[[], Any]) -> None:
    deadline_s = time.monotonic() + LIMIT_S
    while not until():
        if time.monotonic() > deadline_s:
            raise TimeoutError(f"Timed out after {LIMIT_S:g} s waiting for Redis. Run the cell again.")
        action()


def _fail_over(old_primary: _Server, sentinels: list[_Server], stuck_s: float) -> SentinelFailover:
    import redis
    from redis.sentinel import Sentinel

    addresses = [(HOST, sentinel.port) for sentinel in sentinels]
    client = Sentinel(addresses, sentinel_kwargs=_client_options(), **_client_options()).master_for(NAME)
    acks: list[tuple[float, int]] = []  # the time and the counter's value

    def write() -> None:
        with suppress(redis.RedisError):
            count = client.incr(KEY)
            acks.append((time.time(), count))
        time.sleep(WRITE_EVERY_S)

    def write_for(seconds: float) -> None:
        deadline_s = time.monotonic() + seconds
        _repeat(write, until=lambda: time.monotonic() >= deadline_s)

    write_for(1.0)
    if stuck_s:
        old_primary.execute("ACL", "SETUSER", "default", "-psync", "-sync")  # Keep the replicas from reconnecting.
        old_primary.execute("CLIENT", "KILL", "TYPE", "replica")
        write_for(stuck_s)
    os.kill(old_primary.pid, signal.SIGKILL)
    killed_s = time.time()
    acks_before_kill = len(acks)
    _repeat(write, until=lambda: len(acks) > acks_before_kill)
    outage_start_s, count_before = acks[acks_before_kill - 1]
    outage_end_s, count_after = acks[acks_before_kill]
    replicated = count_after - 1  # what the new primary had before this increment

    old_primary.start()
    restarted_s = time.time()
    _repeat(write, until=lambda: old_primary.execute("GET", KEY))
    unreplicated = int(old_primary.execute("GET", KEY)) - replicated
    _repeat(write, until=old_primary.is_replicating)
    info = old_primary.execute("INFO", "server")
    name = "valkey" if "valkey_version" in info else "redis"  # Valkey also reports a fixed redis_version.
    return SentinelFailover(
        software=f"{name}-server {info[f'{name}_version']}",
        stuck_s=stuck_s,
        confirmed=acks_before_kill,
        lost=max(0, count_before - replicated),
        outage_s=round(outage_end_s - outage_start_s, 2),
        said=tuple(sorted(_logged_events(sentinels, since_s=killed_s))),
        extra=unreplicated,
        demoted_s=round(time.time() - restarted_s, 2),
    )


def _logged_events(sentinels: list[_Server], since_s: float) -> Iterator[tuple[float, int, str]]:
    for n, sentinel in enumerate(sentinels, 1):
        for timestamp, event in SAID.findall(sentinel.watchdog.read_log()):
            if event in EVENTS:
                at_s = datetime.strptime(timestamp, "%d %b %Y %H:%M:%S.%f").timestamp()
                yield round(at_s - since_s, 2), n, event


if __name__ == "__main__":
    runs = [sentinel_failover(), sentinel_failover(min_replicas_to_write=1)]
    RECORDED.write_text("[" + ",\n".join(json.dumps(asdict(run)) for run in runs) + "]\n", encoding="utf-8")
    print(*runs, sep="\n\n")

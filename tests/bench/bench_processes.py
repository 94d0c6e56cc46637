"""The reference Raft as real processes, beside real etcd: write latency, bytes per write, and failover time.

Both are three-node clusters with their default settings and their data in the same temporary directory. One client
writes to the leader over a persistent connection, one write at a time. Measurements alternate between the two in small
batches, so that other load on the machine affects both alike. Our nodes record a trace, as they do by default.
etcd is reached through its JSON gateway.
"""

from __future__ import annotations

import base64
import http.client
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path

import goals

from faultlab.live import EtcdCluster, EtcdError, NodeCluster
from faultlab.live.etcd_cluster import etcd_program
from faultlab.live.nodes.disk import Disk
from faultlab.models.raft import Raft

LENGTHS = (1_000, 10_000)
BATCHES, BATCH = 10, 50
KILLS = 7
GOAL = 10.0
KEYS = 100
VALUE = "v" * 16

Write = Callable[[int], object]


def etcd_writer(cluster: EtcdCluster) -> Write:
    leader = cluster.wait_for_leader()
    connection = http.client.HTTPConnection(cluster.endpoints.split(",")[cluster.names.index(leader)], timeout=30)

    def write(n: int) -> None:
        fields = {"key": f"key-{n % KEYS}", "value": VALUE}
        body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in fields.items()})
        connection.request("POST", "/v3/kv/put", body.encode())
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"etcd rejected a write: {response.read()!r}")
        response.read()

    return write


def node_writer(cluster: NodeCluster) -> Write:
    client = cluster.client("ann", deadline_s=60)
    return lambda n: client.call(("write", f"key-{n % KEYS}", VALUE))


def latencies_ms(writers: list[Write]) -> list[list[float]]:
    samples: list[list[float]] = [[] for _ in writers]
    for _ in range(BATCHES):
        for write, times in zip(writers, samples, strict=True):
            for n in range(BATCH):
                start = time.perf_counter()
                write(n)
                times.append(1000 * (time.perf_counter() - start))
    return samples


def bench_latency(nodes: NodeCluster, etcd: EtcdCluster) -> float:
    """Print the latencies, and return the ratio of the medians at the first length."""
    writers, written, ratios = [node_writer(nodes), etcd_writer(etcd)], 0, []
    for length in LENGTHS:
        for write in writers:
            for n in range(written, length):
                write(n)
        ours, theirs = (statistics.quantiles(times, n=100) for times in latencies_ms(writers))
        written = length + BATCHES * BATCH
        ratios.append(ours[49] / theirs[49])
        print(
            f"  write latency at {length:>6,} entries: p50 {ours[49]:5.2f} ms, p99 {ours[98]:5.2f} ms; "
            f"etcd p50 {theirs[49]:5.2f} ms, p99 {theirs[98]:5.2f} ms; p50 ratio {ratios[-1]:.1f}"
        )
    return ratios[0]


def bench_disk() -> float:
    """Print what one node's saves cost, and return how much the bytes per write grow from the first length."""
    log, costs = [], []
    with tempfile.TemporaryDirectory() as folder, closing(Disk(Path(folder))) as disk:
        for length in LENGTHS:
            # Every save since the first counts, so that compactions are included.
            while len(log) < length:
                if len(log) == length - BATCH:
                    start = time.process_time()
                log.append((1, (f"ann.{len(log)}", ("write", f"key-{len(log) % KEYS}", VALUE))))
                draft = disk.draft()
                draft.update(term=1, voted_for="A", log=log)
                disk.save(draft)
            costs.append(disk.bytes_written / length)
            cpu_ms = 1000 * (time.process_time() - start) / BATCH
            print(f"  one disk at      {length:>6,} entries: {costs[-1]:.0f} bytes per write, {cpu_ms:.2f} ms of CPU")
    return costs[-1] / costs[0]


def node_failover_ms(cluster: NodeCluster) -> float:
    write = node_writer(cluster)
    write(0)
    leader, start = cluster.leader(), time.perf_counter()
    cluster.kill(leader)
    write(1)
    took = time.perf_counter() - start
    cluster.restart(leader)
    return 1000 * took


def etcd_failover_ms(cluster: EtcdCluster) -> float:
    leader, start = cluster.wait_for_leader(), time.perf_counter()
    cluster.kill(leader)
    while time.perf_counter() - start < 60:
        # A follower holds a write while there's no leader, so poll with a short timeout.
        with suppress(OSError, EtcdError):
            cluster.put("key-0", VALUE, timeout_s=0.05)
            break
    else:
        raise TimeoutError("etcd didn't recover within a minute")
    took = time.perf_counter() - start
    cluster.restart(leader)
    wait_for_member(cluster, leader)
    return 1000 * took


def wait_for_member(cluster: EtcdCluster, member: str) -> None:
    for _ in range(600):
        with suppress(OSError, EtcdError):
            cluster.put("key-0", VALUE, member=member)
            return
        time.sleep(0.05)
    raise TimeoutError(f"{member} didn't rejoin")


def bench_failover() -> None:
    low_ms, high_ms = (round(1000 * seconds) for seconds in Raft().election_timeout_s)
    with (
        NodeCluster(dict.fromkeys("ABC", Raft)) as nodes,
        EtcdCluster() as default,
        EtcdCluster(heartbeat_ms=low_ms // 5, election_timeout_ms=low_ms) as tuned,
    ):
        rounds = [(node_failover_ms(nodes), etcd_failover_ms(tuned), etcd_failover_ms(default)) for _ in range(KILLS)]
    # etcd draws each timeout from between one and two times its setting.
    timeouts = [(low_ms, high_ms), *((c.election_timeout_ms, 2 * c.election_timeout_ms) for c in (tuned, default))]
    names = ("Raft", "etcd, tuned", "etcd, default")
    for name, (low, high), times in zip(names, timeouts, zip(*rounds, strict=True), strict=True):
        print(
            f"  failover, {name} (election timeout {low}-{high} ms): "
            f"median {statistics.median(times):.0f} ms, longest of {KILLS} {max(times):.0f} ms"
        )


def main() -> int:
    goals.at_most(f"bytes per write, {LENGTHS[-1]:,} log entries vs. {LENGTHS[0]:,}", bench_disk(), 2)
    try:
        etcd_program()
    except OSError:
        goals.skip("etcd isn't installed. To compare with it, run `python -m faultlab.live.programs`.")
        return goals.exit_status()
    with NodeCluster(dict.fromkeys("ABC", Raft)) as nodes, EtcdCluster() as etcd:
        print(f"  etcd {etcd.version}, data in {tempfile.gettempdir()}")
        goals.at_most(f"median write latency at {LENGTHS[0]:,} log entries vs. etcd", bench_latency(nodes, etcd), GOAL)
    bench_failover()
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

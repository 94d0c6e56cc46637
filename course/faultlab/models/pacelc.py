"""PACELC: the tradeoff between latency and consistency that every request pays, even without a partition.

CAP covers only the rare partition. PACELC adds the rest of the time: if there's a Partition, choose Availability or
Consistency; Else, choose Latency or Consistency. Here, four regions each hold a replica of one key. The replicas that a
request waits for determine both its latency and whether it can be stale.

1. A message takes `ONE_WAY_MS` between regions, and `LOCAL_MS` from a client to its own region. Each delay is
   multiplied by 1 + jitter * x, where x is exponential with mean 1. Messages aren't lost.
2. `route` picks the coordinator. "own" is leaderless: the client's region coordinates everything. "writes" sends writes
   to the leader and serves reads locally. "all" sends both to the leader.
3. The coordinator timestamps a write, sends it to every replica, and responds once `w` have it, counting itself. So
   w = 1 is asynchronous replication. With `batch_ms`, only the nearest `w` get the write immediately, and the rest get
   it at the next multiple of `batch_ms`.
4. The coordinator sends a read to every replica, and returns the newest of the first `r` responses. With "all", the
   leader serves reads by itself, returning the newest write that `w` replicas have acknowledged.
5. A read is stale if a newer write was acknowledged before the read began. Its age counts from that acknowledgment.
6. A partition isolates one region for the whole run. With "refuse", a side rejects requests if it lacks a quorum or a
   leader, and only the majority side has a leader. With "answer", each side has a leader and uses the replicas that it
   can reach. A side that needs a new leader picks its most central region.

If r + w > 4 or the route is "all", reads can be stale only in a partition with "answer". That's what "C" means here.
It's weaker than linearizability, because rule 4 has no write-back phase (see `models/cap_register.py`). Abadi's PC
doesn't mean full consistency during a partition, only that the system gives up no more than it normally does.

Left out: other failures, failover during a run, multiple keys, sessions, and clock skew. The latencies are rough
estimates (light travels about 200 km per millisecond in fiber), and match those in exercise 3.1.

Source: D. Abadi, "Consistency Tradeoffs in Modern Distributed Database System Design: CAP is Only Part of the Story",
IEEE Computer 45 (2), 2012.
"""

import math
from bisect import bisect_right
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import accumulate, product
from typing import NamedTuple

from faultlab.models.poisson import arrival_times
from faultlab.sim.error_text import error_text
from faultlab.sim.streams import stream

REGIONS = ("eu", "us", "asia", "oce")
ONE_WAY_MS = {
    ("eu", "us"): 40.0, ("eu", "asia"): 80.0, ("eu", "oce"): 140.0,
    ("us", "asia"): 70.0, ("us", "oce"): 80.0, ("asia", "oce"): 55.0,
}  # fmt: skip
LOCAL_MS = 0.5
OWN, WRITES, ALL = ROUTES = ("own", "writes", "all")
REFUSE, ANSWER = "refuse", "answer"
READ, WRITE = "read", "write"

RUN_S = 60.0
WRITES_PER_S, READS_PER_S = 2.0, 4.0  # for each region that has clients

# Abadi's classification of each system's default settings in 2012.
SYSTEMS = {
    "PA/EL": ("Dynamo", "Cassandra", "Riak"),
    "PC/EC": ("VoltDB/H-Store", "Megastore", "BigTable/HBase"),
    "PA/EC": ("MongoDB",),
    "PC/EL": ("PNUTS",),
}


def one_way_ms(one: str, other: str) -> float:
    """Return the latency between two regions, without jitter. Raises KeyError for an unknown region."""
    if one == other:
        return LOCAL_MS
    return ONE_WAY_MS.get((one, other)) or ONE_WAY_MS[other, one]


def nearest(place: str, among: Iterable[str] = REGIONS) -> list[str]:
    """Sort regions by their distance from `place`, starting with `place` itself."""
    return sorted(among, key=lambda region: (region != place, one_way_ms(place, region), region))


@dataclass(frozen=True)
class Design:
    """Routing and quorums (rules 2 to 4), and the behavior in a partition (rule 6). Raises ValueError if invalid."""

    route: str = OWN
    leader: str = "us"
    w: int = 1
    r: int = 1
    on_cut: str = REFUSE

    def __post_init__(self) -> None:
        n = len(REGIONS)
        if not (1 <= self.w <= n and 1 <= self.r <= n):
            raise ValueError(
                error_text("w and r must be between 1 and {size}, got w={w} and r={r}", size=n, w=self.w, r=self.r)
            )
        if self.route not in ROUTES or self.leader not in REGIONS or self.on_cut not in (REFUSE, ANSWER):
            raise ValueError(
                f"invalid design {self}: route must be one of {ROUTES}, leader one of {REGIONS}, "
                f"and on_cut one of {(REFUSE, ANSWER)}"
            )


@dataclass(frozen=True)
class Conditions:
    """The environment of a run. `clients` lists the regions with traffic, and `cut` is the isolated region, if any."""

    clients: tuple[str, ...] = REGIONS
    jitter: float = 0.1
    batch_ms: float = 0.0
    cut: str | None = None
    seed: int = 1


def fresh_by_design(design: Design) -> bool:
    """Whether reads are never stale while the network is healthy."""
    return design.route == ALL or design.r + design.w > len(REGIONS)


def answers_in_any_cut(design: Design) -> bool:
    """Whether every request succeeds, no matter which region is isolated."""
    return design.on_cut == ANSWER or (design.route == OWN and design.r == design.w == 1)


def letters(design: Design) -> str:
    """Return the design's PACELC class: PA/EL, PA/EC, PC/EL, or PC/EC."""
    in_partition = "PA" if answers_in_any_cut(design) else "PC"
    otherwise = "EC" if fresh_by_design(design) else "EL"
    return f"{in_partition}/{otherwise}"


def side_of(region: str, cut: str | None) -> tuple[str, ...]:
    """Return the regions that `region` can reach, including itself."""
    if cut is None:
        return REGIONS
    return (cut,) if region == cut else tuple(other for other in REGIONS if other != cut)


def leader_of(region: str, design: Design, cut: str | None) -> str | None:
    """Return the leader on this region's side of the partition, or None if there isn't one (rule 6)."""
    side = side_of(region, cut)
    if len(side) <= len(REGIONS) / 2 and design.on_cut == REFUSE:
        return None
    if design.leader in side:
        return design.leader
    return min(side, key=lambda candidate: (sum(one_way_ms(candidate, peer) for peer in side), candidate))


def enough(wanted: int, side: Sequence[str], design: Design) -> int | None:
    """Return the quorum size on this side of a partition, normally `wanted`.

    If the side has fewer replicas than that, return its size with "answer", and None (reject) with "refuse"."""
    if wanted <= len(side):
        return wanted
    return len(side) if design.on_cut == ANSWER else None


class Request(NamedTuple):
    """A client's request, with a jitter sample (the x in rule 1) for each message that it may need."""

    region: str
    kind: str
    at_ms: float
    to_leader: float  # from the client to the coordinator
    home: float  # from the coordinator to the client
    out: dict[str, float]  # to each replica
    back: dict[str, float]  # from each replica


class Answer(NamedTuple):
    region: str
    kind: str
    latency_ms: float | None  # None if the request was rejected
    stale_ms: float | None = None  # the age of a stale read (rule 5)


@dataclass
class Run:
    answers: list[Answer] = field(default_factory=list)

    @cached_property
    def _by_kind_and_region(self) -> dict[tuple[str, str], list[Answer]]:
        groups: dict[tuple[str, str], list[Answer]] = {}
        for answer in self.answers:
            groups.setdefault((answer.kind, answer.region), []).append(answer)
        return groups

    def of(self, kind: str | None = None, region: str | None = None) -> list[Answer]:
        matching = []
        for (group_kind, group_region), group in self._by_kind_and_region.items():
            if kind in (None, group_kind) and region in (None, group_region):
                matching += group
        return matching

    def latencies_ms(self, kind: str, region: str | None = None) -> list[float]:
        """Return the latencies of successful requests, sorted."""
        return sorted(answer.latency_ms for answer in self.of(kind, region) if answer.latency_ms is not None)

    def refused(self, kind: str | None = None, region: str | None = None) -> float:
        """Return the fraction of requests that were rejected, or 0 if there were no requests."""
        answers = self.of(kind, region)
        return sum(answer.latency_ms is None for answer in answers) / len(answers) if answers else 0.0

    def stale(self, region: str | None = None) -> float:
        """Return the fraction of successful reads that were stale, or 0 if none succeeded."""
        served = [read for read in self.of(READ, region) if read.latency_ms is not None]
        return sum(read.stale_ms is not None for read in served) / len(served) if served else 0.0

    def ages_ms(self) -> list[float]:
        """Return the ages of the stale reads, sorted."""
        return sorted(read.stale_ms for read in self.of(READ) if read.stale_ms is not None)

    def mean_ms(self) -> float | None:
        """Return the mean latency of an even mix of reads and writes, or None unless some of each succeeded."""
        return _mixed_mean_ms(self.latencies_ms(READ), self.latencies_ms(WRITE))


def _mixed_mean_ms(reads_ms: Sequence[float], writes_ms: Sequence[float]) -> float | None:
    if not reads_ms or not writes_ms:
        return None
    return (sum(reads_ms) / len(reads_ms) + sum(writes_ms) / len(writes_ms)) / 2


def quantile(ordered: Sequence[float], share: float) -> float:
    """Return the nearest-rank quantile of sorted values. Raises ValueError if there are none."""
    if not ordered:
        raise ValueError("can't compute a quantile: the list has no values")
    rank = max(1, math.ceil(share * len(ordered)))
    return ordered[min(rank, len(ordered)) - 1]


@lru_cache(maxsize=16)
def requests(clients: tuple[str, ...], seed: int) -> tuple[Request, ...]:
    """Generate the workload, in time order. Every design gets the same requests and jitter, for a fair comparison."""
    workload = [request for region in clients for request in _region_workload(region, seed)]
    return tuple(sorted(workload, key=lambda request: (request.at_ms, request.region, request.kind)))


@lru_cache(maxsize=64)
def _region_workload(region: str, seed: int) -> list[Request]:
    workload = []
    for kind, per_s in ((READ, READS_PER_S), (WRITE, WRITES_PER_S)):
        rng = stream(seed, "requests", region, kind)
        for at_s in arrival_times(rng, per_s, RUN_S):
            out = {name: rng.expovariate(1.0) for name in REGIONS}
            back = {name: rng.expovariate(1.0) for name in REGIONS}
            to_leader, home = rng.expovariate(1.0), rng.expovariate(1.0)
            workload.append(Request(region, kind, at_s * 1000, to_leader, home, out, back))
    return workload


class Newest:
    """Finds the newest write visible at any time, given a (visible from, timestamp) pair for each write."""

    def __init__(self, pairs: Iterable[tuple[float, float]]) -> None:
        self.pairs = sorted(pairs)
        self.moments = [at_ms for at_ms, _stamp in self.pairs]
        self.greatest = list(accumulate((stamp for _at_ms, stamp in self.pairs), max))  # a running maximum, so sorted

    def until(self, at_ms: float) -> float:
        """Return the highest timestamp visible at `at_ms`, or minus infinity if there's none."""
        visible = bisect_right(self.moments, at_ms)
        return self.greatest[visible - 1] if visible else -math.inf

    def first_above(self, stamp: float, at_ms: float) -> float | None:
        """Return when a write newer than `stamp` first became visible, or None if none had by `at_ms`."""
        index = bisect_right(self.greatest, stamp)
        return self.moments[index] if index < len(self.moments) and self.moments[index] <= at_ms else None


class Written(NamedTuple):
    """A successful write, and when it reached each replica, gained a quorum, and was acknowledged to the client."""

    stamp: float
    leader: str  # the coordinator
    arrives_ms: dict[str, float]
    confirmed_ms: float
    answered_ms: float


class Way(NamedTuple):
    """The request path of a region's reads or writes: client to coordinator, then coordinator to reachable replicas."""

    place: str  # the coordinator
    there_ms: float  # the latency from the client to the coordinator
    copies: tuple[tuple[str, float, bool], ...]  # (replica, latency from the coordinator, whether it skips batching)
    needed: int  # the quorum size


def way_of(region: str, kind: str, design: Design, conditions: Conditions) -> Way | None:
    """Route a region's reads or writes, or return None if they're rejected (rules 2 to 4, and 6)."""
    via_leader = design.route == ALL or (design.route == WRITES and kind == WRITE)
    coordinator = leader_of(region, design, conditions.cut) if via_leader else region
    side = side_of(region, conditions.cut)
    read_quorum = 1 if via_leader else design.r
    needed = enough(design.w if kind == WRITE else read_quorum, side, design)
    if coordinator is None or needed is None:
        return None
    unbatched = nearest(coordinator, side)[:needed] if conditions.batch_ms else side
    replicas = []
    for replica in side:
        latency_ms = 0.0 if replica == coordinator else one_way_ms(coordinator, replica)
        replicas.append((replica, latency_ms, replica in unbatched))
    return Way(coordinator, one_way_ms(region, coordinator), tuple(replicas), needed)


def ways_of(design: Design, conditions: Conditions) -> dict[tuple[str, str], Way | None]:
    pairs = product(conditions.clients, (READ, WRITE))
    return {(region, kind): way_of(region, kind, design, conditions) for region, kind in pairs}


def simulate_design(design: Design, conditions: Conditions) -> Run:
    """Simulate one minute of traffic. The result is deterministic."""
    workload = requests(conditions.clients, conditions.seed)
    routes = ways_of(design, conditions)
    # Reads don't affect writes, so work out all of the writes first.
    writes: dict[int, Written] = {}
    for index, request in enumerate(workload):
        if request.kind == WRITE and (route := routes[request.region, WRITE]):
            writes[index] = _write(request, route, conditions)
    visible = {region: Newest(_visible_in(region, design, writes.values())) for region in REGIONS}
    acknowledged = Newest((write.answered_ms, write.stamp) for write in writes.values())

    answers = []
    for index, request in enumerate(workload):
        route = routes[request.region, request.kind]
        if route is None:
            answers.append(Answer(request.region, request.kind, latency_ms=None))
        elif request.kind == READ:
            answers.append(_read(request, route, conditions.jitter, visible, acknowledged))
        else:
            answers.append(Answer(request.region, WRITE, writes[index].answered_ms - request.at_ms))
    return Run(answers)


def _visible_in(region: str, design: Design, writes: Iterable[Written]) -> list[tuple[float, float]]:
    """Return (visible from, timestamp) for each write that a read in this region can return (rule 4)."""
    if design.route == ALL:
        return [(write.confirmed_ms, write.stamp) for write in writes if write.leader == region]
    return [(write.arrives_ms[region], write.stamp) for write in writes if region in write.arrives_ms]


def mean_by_leader_ms(design: Design, conditions: Conditions) -> float | None:
    """A faster `simulate_design(...).mean_ms()` that skips staleness. Raises ValueError unless the route is "all"."""
    if design.route != ALL:
        raise ValueError(f"mean_by_leader_ms needs route={ALL!r}, got {design.route!r}; use simulate_design instead")
    routes = ways_of(design, conditions)
    reads_ms, writes_ms = [], []
    for request in requests(conditions.clients, conditions.seed):
        route = routes[request.region, request.kind]
        if route is None:
            continue
        if request.kind == WRITE:
            writes_ms.append(_write(request, route, conditions).answered_ms - request.at_ms)
        else:  # the leader serves a read by itself, in one round trip
            reads_ms.append(route.there_ms * (2 + conditions.jitter * (request.to_leader + request.home)))
    return _mixed_mean_ms(reads_ms, writes_ms)


def _write(request: Request, route: Way, conditions: Conditions) -> Written:
    """Replicate a write (rule 3). Its timestamp is the time at which it reaches the coordinator."""
    jitter, batch_ms = conditions.jitter, conditions.batch_ms
    stamp = request.at_ms + route.there_ms * (1 + jitter * request.to_leader)
    next_batch_ms = math.ceil(stamp / batch_ms) * batch_ms if batch_ms else stamp
    arrives_ms, acks_ms = {}, []
    for replica, latency_ms, is_unbatched in route.copies:
        sent_ms = stamp if is_unbatched else next_batch_ms
        arrives_ms[replica] = sent_ms + latency_ms * (1 + jitter * request.out[replica])
        acks_ms.append(arrives_ms[replica] + latency_ms * (1 + jitter * request.back[replica]))
    quorum_ms = sorted(acks_ms)[route.needed - 1]
    answered_ms = quorum_ms + route.there_ms * (1 + jitter * request.home)
    return Written(stamp, route.place, arrives_ms, quorum_ms, answered_ms)


def _read(request: Request, route: Way, jitter: float, visible: dict[str, Newest], acknowledged: Newest) -> Answer:
    """Serve a read and measure its staleness (rules 4 and 5)."""
    quorum_ms = received_ms = request.at_ms + route.there_ms * (1 + jitter * request.to_leader)
    if route.needed == 1:
        stamp = visible[route.place].until(received_ms)  # the coordinator's own replica always responds first
    else:
        responses = []
        for replica, latency_ms, _is_unbatched in route.copies:
            read_ms = received_ms + latency_ms * (1 + jitter * request.out[replica])
            returned_ms = read_ms + latency_ms * (1 + jitter * request.back[replica])
            responses.append((returned_ms, read_ms, replica))
        quorum = sorted(responses)[: route.needed]
        stamp = max(visible[replica].until(read_ms) for _returned_ms, read_ms, replica in quorum)
        quorum_ms = max(returned_ms for returned_ms, _read_ms, _replica in quorum)
    answered_ms = quorum_ms + route.there_ms * (1 + jitter * request.home)
    stale_since_ms = acknowledged.first_above(stamp, request.at_ms)
    stale_ms = None if stale_since_ms is None else request.at_ms - stale_since_ms
    return Answer(request.region, READ, answered_ms - request.at_ms, stale_ms)

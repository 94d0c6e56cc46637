"""A key-value store with tunable consistency, in the style of Dynamo and Cassandra.

Each key has N replicas: the first N nodes of its preference list. Any node can coordinate a request.

1. The coordinator timestamps a write with its own clock, sends it to all N replicas, and acknowledges it after W acks.
2. It sends a read to all N replicas, and returns the newest of the first R responses. The last writer wins, so a fast
   clock has an advantage.
3. *Read repair*: the coordinator sends the newest value to each replica that returned an older one. Here that happens
   on a timer, and never delays the response. By default, Cassandra waits for the repair of the replicas it queried.
4. *Hinted handoff*: if a replica doesn't ack within `HINT_S`, the next non-replica on the ring, if any, holds the write
   and delivers it when the replica is back. With a `sloppy` quorum, that hint counts toward W.
5. A write with fewer than W acks gets no response, but isn't rolled back, so reads may still see it. This is what a
   timeout from a real coordinator means.

With strict quorums and R + W > N, every read quorum overlaps every write quorum, so reads see acknowledged writes. That
isn't linearizability. One read can see an in-flight write that the next read misses, because rule 2 has no write-back
phase (compare `CPRegister` in `models/cap_register.py`). A slow clock can also make an acknowledged write invisible.

Left out: Dynamo's vector clocks and siblings (see `MVRegister` in `models/crdt.py`), anti-entropy with Merkle trees,
virtual nodes, and the failure detector that lets Cassandra fail fast with "unavailable" instead of storing a hint.

Sources: G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.5 to 4.7; A.
Lakshman, P. Malik, "Cassandra", 2010; Apache Cassandra's documentation on consistency levels.
"""

from typing import Any
from zlib import crc32

from faultlab.sim.error_text import error_text
from faultlab.sim.node import Context, Node
from faultlab.sim.plain import Plain

READ, WRITE, HINT = "read", "write", "hint"
Stamp = tuple[float, str]  # the coordinator's clock, and its name to break ties
NO_STAMP: Stamp = (-1.0, "")  # the timestamp of a key that was never written
HINT_S, HANDOFF_S = 0.3, 1.0  # the wait before hinting or repairing, and the interval between attempts to deliver hints


def levels(n: int) -> dict[str, int]:
    """Return the quorum size of each Cassandra consistency level, for a replication factor of `n`.

    ANY applies only to writes. A hint alone satisfies it, and reads can't see the write until the hint is delivered."""
    return {"ANY": 1, "ONE": 1, "QUORUM": n // 2 + 1, "ALL": n}


def preference_list(names: tuple[str, ...], key: str, n: int) -> list[str]:
    """Return all nodes in ring order, starting at the key's position. The first `n` are its replicas.

    If there are fewer than `n` nodes, every one is a replica, and the ring isn't rotated."""
    ring = sorted(names)
    start = crc32(key.encode()) % len(ring)
    return ring[start:] + ring[:start] if n <= len(ring) else ring


class QuorumStore(Node):
    """A node that acts as both coordinator and replica. Raises ValueError unless r and w are between 1 and n."""

    def __init__(self, n: int = 3, r: int = 2, w: int = 2, sloppy: bool = False, repair: bool = True) -> None:
        if not (1 <= r <= n and 1 <= w <= n):
            message = error_text("r and w must be between 1 and n={size}, got r={r} and w={w}", size=n, r=r, w=w)
            raise ValueError(message)
        self.n, self.r, self.w, self.sloppy, self.repair = n, r, w, sloppy, repair

    def on_start(self, ctx: Context) -> None:
        self.store: dict[str, tuple[Stamp, Plain]] = dict(ctx.disk.get("store", {}))
        # Hint ID -> (replica, key, timestamp, value).
        self.hints: dict[int, tuple[str, str, Stamp, Plain]] = dict(ctx.disk.get("hints", {}))
        # An operation's ID is (life, serial). `life` counts boots, so a late response can't match a newer operation.
        # A handoff uses (HINT, hint ID) instead, and a read repair uses (life, "repair"), whose ack is ignored.
        self.life = ctx.disk["life"] = ctx.disk.get("life", 0) + 1
        self.serial = 0
        self.open: dict[int, dict[str, Any]] = {}  # the operations that this node coordinates, by serial
        if self.hints:
            ctx.set_timer("handoff", HANDOFF_S)

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        self.serial += 1
        kind, key, *arguments = call
        value = arguments[0] if kind == WRITE else None
        stamp = (ctx.now_s, ctx.name)
        ring = preference_list((ctx.name, *ctx.peers), key, self.n)
        self.open[self.serial] = {
            "request": request,
            "kind": kind,
            "key": key,
            "replicas": ring[: self.n],
            "spare": ring[self.n :],  # the nodes that can hold hints
            "acks": [],  # the nodes that have acknowledged a write
            "answers": {},  # replica -> (timestamp, value)
            "told": False,  # whether the client has its response
            "stamp": stamp,
            "value": value,
        }
        op_id = (self.life, self.serial)
        message = ("get", op_id, key) if kind == READ else ("put", op_id, key, stamp, value)
        for replica in ring[: self.n]:
            self._send(ctx, replica, message)
        ctx.set_timer(f"hint {self.serial}", HINT_S)  # for a read, this timer triggers read repair instead

    def _send(self, ctx: Context, to: str, message: Plain) -> None:
        """Send a message, bypassing the network if it's for this node."""
        if to == ctx.name:
            self.on_message(ctx, to, message)
        else:
            ctx.send(to, message)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if timer == "handoff":
            for hint_id, (replica, key, stamp, value) in self.hints.items():
                ctx.send(replica, ("put", (HINT, hint_id), key, stamp, value))
            if self.hints:
                ctx.set_timer("handoff", HANDOFF_S)
            return
        serial = int(timer.removeprefix("hint "))
        op = self.open[serial]
        if op["kind"] == READ:
            self._repair(ctx, op)
            if op["told"]:
                del self.open[serial]
            else:
                ctx.set_timer(timer, HINT_S)
            return
        missing = [replica for replica in op["replicas"] if replica not in op["acks"]]
        for replica, fallback in zip(missing, op["spare"], strict=False):
            ctx.send(fallback, ("hint", (self.life, serial), replica, op["key"], op["stamp"], op["value"]))

    def _on_ack(self, ctx: Context, sender: str, serial: int) -> None:
        op = self.open[serial]
        if sender not in op["acks"]:
            op["acks"].append(sender)
        if len(op["acks"]) >= self.w and not op["told"]:
            op["told"] = True
            ctx.reply(op["request"], None)

    def _on_value(self, ctx: Context, sender: str, serial: int, stamp: Stamp, value: Plain) -> None:
        op = self.open[serial]
        op["answers"][sender] = (stamp, value)
        if len(op["answers"]) >= self.r and not op["told"]:
            op["told"] = True
            _stamp, newest_value = max(op["answers"].values(), key=lambda version: version[0])
            ctx.reply(op["request"], newest_value)

    def _repair(self, ctx: Context, op: dict[str, Any]) -> None:
        if not (self.repair and op["answers"]):
            return
        newest_stamp, newest_value = max(op["answers"].values(), key=lambda version: version[0])
        for replica, (stamp, _value) in op["answers"].items():
            if stamp < newest_stamp:
                self._send(ctx, replica, ("put", (self.life, "repair"), op["key"], newest_stamp, newest_value))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        match message:
            case ("put", op_id, key, stamp, value):
                self._store_if_newer(ctx, key, stamp, value)
                self._send(ctx, sender, ("ack", op_id))
            case ("get", op_id, key):
                self._send(ctx, sender, ("value", op_id, *self.store.get(key, (NO_STAMP, None))))
            case ("hint", op_id, replica, key, stamp, value):
                hint_id = ctx.disk["hinted"] = ctx.disk.get("hinted", 0) + 1
                self.hints[hint_id] = (replica, key, stamp, value)
                ctx.disk["hints"] = dict(self.hints)
                ctx.set_timer("handoff", HANDOFF_S)
                if self.sloppy:
                    self._send(ctx, sender, ("ack", op_id))
            case ("ack", ("hint", hint_id)):
                self.hints.pop(hint_id, None)
                ctx.disk["hints"] = dict(self.hints)
            case ("ack", (self.life, serial)) if serial in self.open:  # `self.life` is compared here, not assigned
                self._on_ack(ctx, sender, serial)
            case ("value", (self.life, serial), stamp, value) if serial in self.open:
                self._on_value(ctx, sender, serial, tuple(stamp), value)

    def _store_if_newer(self, ctx: Context, key: str, stamp: Stamp, value: Plain) -> None:
        stored_stamp, _value = self.store.get(key, (NO_STAMP, None))
        if stamp > stored_stamp:
            self.store[key] = (stamp, value)
            ctx.disk["store"] = dict(self.store)

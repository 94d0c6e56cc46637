"""Everything about a run except the nodes' code: the network, the clients, the faults, the seed. Plain values, JSON in
and out, so that a run can be shared as a few lines of text.

    Scenario(until_s=10, network=Network(latency=Uniform(0.005, 0.015), loss=0.01), faults=[crash("A", at_s=3)],
             clients=[Client("ann", [("write", "x", 1), ("read", "x")], to="A B C")], seed=7)
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from faultlab.sim import latency as latencies
from faultlab.sim.codec import Classes, has_stand_ins, revived
from faultlab.sim.error_text import error_text
from faultlab.sim.faults import Fault, Schedule, flat
from faultlab.sim.latency import Latency, Uniform
from faultlab.sim.messages import msg
from faultlab.sim.plain import Plain, checked, from_literal, literal

SCHEMA = 1


@dataclass(frozen=True)
class Link:
    """One direction between two nodes. `loss` and `duplicate` are shares of its messages (0 to 1)."""

    latency: Latency = field(default_factory=Uniform)
    loss: float = 0.0
    duplicate: float = 0.0
    fifo: bool = False

    def __post_init__(self) -> None:
        for name in ("loss", "duplicate"):
            if not 0 <= getattr(self, name) <= 1:
                raise ValueError(
                    error_text(
                        "{name} must be a probability between 0 and 1; got {value}",
                        name=name,
                        value=repr(getattr(self, name)),
                    )
                )

    def to_json(self) -> dict[str, Any]:
        return {
            "latency": latencies.to_json(self.latency),
            "loss": self.loss,
            "duplicate": self.duplicate,
            "fifo": self.fifo,
        }

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Link:
        return cls(latencies.from_json(data["latency"]), data["loss"], data["duplicate"], data["fifo"])


@dataclass(frozen=True)
class Network(Link):
    """All links alike, except those in `links`, by (source, target).

    Without `fifo` a message may overtake another one on the same link: latencies are drawn one by one. A node's message
    to itself arrives at once and is never lost.
    """

    links: Mapping[tuple[str, str], Link] = field(default_factory=dict)

    def link(self, source: str, target: str) -> Link:
        return self.links.get((source, target), self)

    def to_json(self) -> dict[str, Any]:
        return super().to_json() | {"links": [[a, b, link.to_json()] for (a, b), link in self.links.items()]}

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Network:
        plain_link = Link.from_json(data)
        links = {(a, b): Link.from_json(one) for a, b, one in data.get("links", ())}
        return cls(plain_link.latency, plain_link.loss, plain_link.duplicate, plain_link.fifo, links)


@dataclass(frozen=True)
class Client:
    """A client: it makes its `calls` one after the other, each when the one before is answered.

    It sits beside the nodes `to` (names, or one text of names) and asks them in turn: the first, and after a refusal or
    `timeout_s` without an answer the next. With `retry` it asks again with the same request until it is answered;
    without, a call that was not answered in time is given up, and nobody knows whether it took effect.
    """

    name: str
    calls: tuple[Plain, ...]
    to: tuple[str, ...]
    start_s: float = 0.0
    pause_s: float = 0.1
    timeout_s: float = 1.0
    retry: bool = False

    def __init__(
        self,
        name: str,
        calls: Iterable[Plain],
        to: str | Iterable[str],
        start_s: float = 0.0,
        pause_s: float = 0.1,
        timeout_s: float = 1.0,
        retry: bool = False,
    ) -> None:
        nodes = tuple(to.split()) if isinstance(to, str) else tuple(to)
        times = {"start_s": start_s, "pause_s": pause_s, "timeout_s": timeout_s}
        bad = [n for n, value in times.items() if not 0 <= value < math.inf] + ["to"] * (not nodes)
        # Without a moment between two askings, a client would ask a node that is down for ever, and no time would pass.
        if bad := bad + ["timeout_s"] * (timeout_s < 1e-6):
            rules = {"to": "must name at least one node", "timeout_s": "must be finite and at least 1e-6"}
            rule = rules.get(bad[0], "must be finite and 0 or more")
            raise ValueError(f"client {name!r}: {bad[0]} {rule}; got {times.get(bad[0], to)!r}")
        copies = tuple(checked(call, f"client {name!r}", "send", f"calls[{i}]") for i, call in enumerate(calls))
        made = {"name": name, "calls": copies, "to": nodes, "retry": retry} | times
        for key, value in made.items():
            object.__setattr__(self, key, value)

    def to_json(self) -> dict[str, Any]:
        # Calls hold tuples, which JSON does not know: they go as text.
        return vars(self) | {"to": list(self.to), "calls": list(map(literal, self.calls))}

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Client:
        return cls(**{**data, "calls": [from_literal(text) for text in data["calls"]]})


def with_real_calls(client: Client, factories: Iterable[Any]) -> Client:
    """A client that came from JSON has stand-ins in its calls, but the nodes need instances of their own classes."""
    if not has_stand_ins(client.calls):
        return client
    return replace(client, calls=revived(client.calls, Classes(*factories)))


@dataclass(frozen=True)
class Scenario:
    """A run without its nodes. `events_max` ends a run that would not end by itself."""

    until_s: float = 10.0
    seed: int = 1
    network: Network = field(default_factory=Network)
    faults: tuple[Fault, ...] = ()
    clients: tuple[Client, ...] = ()
    events_max: int = 200_000

    def __init__(
        self,
        until_s: float = 10.0,
        *,
        seed: int = 1,
        network: Network | None = None,
        faults: Schedule = (),
        clients: Iterable[Client] = (),
        events_max: int = 200_000,
    ) -> None:
        if not 0 < until_s < math.inf:
            raise ValueError(
                error_text("until_s must be a positive, finite number of seconds; got {value}", value=repr(until_s))
            )
        if type(events_max) is not int or events_max < 1:
            raise ValueError(error_text("events_max must be a positive integer; got {value}", value=repr(events_max)))
        made = {"until_s": float(until_s), "seed": seed, "network": network or Network(), "events_max": events_max}
        made |= {"faults": flat(faults), "clients": tuple(clients)}
        if len({c.name for c in made["clients"]}) < len(made["clients"]):
            raise ValueError(error_text("two clients have the same name; rename one of them"))
        for key, value in made.items():
            object.__setattr__(self, key, value)

    def with_faults(self, *more: Fault) -> Scenario:
        """The same run with further faults."""
        return Scenario(**vars(self) | {"faults": (*self.faults, *more)})

    def check(self, names: Iterable[str]) -> None:
        """ValueError in one line if it speaks of a node that is not among `names`."""
        known = set(names)
        spoken = [(msg("fault {name}", name=str(f)), f.names()) for f in self.faults]
        spoken += [(msg("client {name}", name=c.name), set(c.to)) for c in self.clients]
        spoken += [(msg("link {name}", name=str(pair)), set(pair)) for pair in self.network.links]
        for what, named in spoken:
            if strange := named - known:
                raise ValueError(
                    error_text(
                        "{what}: unknown node {node}; choose from {known}",
                        what=what,
                        node=repr(min(strange)),
                        known=", ".join(sorted(known)),
                    )
                )
        if both := known & {c.name for c in self.clients}:
            raise ValueError(
                error_text("{name} is the name of both a node and a client; rename one of them", name=repr(min(both)))
            )

    def to_json(self) -> dict[str, Any]:
        return {
            "schema": SCHEMA,
            "until_s": self.until_s,
            "seed": self.seed,
            "network": self.network.to_json(),
            "faults": [f.to_json() for f in self.faults],
            "clients": [c.to_json() for c in self.clients],
            "events_max": self.events_max,
        }

    @classmethod
    def from_json(cls, data: Any) -> Scenario:
        """What `to_json` wrote; ValueError in one line for anything else."""
        try:
            if data["schema"] != SCHEMA:
                raise ValueError(f"the scenario uses schema {data['schema']!r}, but this version reads schema {SCHEMA}")
            return cls(
                data["until_s"],
                seed=data["seed"],
                network=Network.from_json(data["network"]),
                faults=[Fault.from_json(f) for f in data["faults"]],
                clients=[Client.from_json(c) for c in data["clients"]],
                events_max=data.get("events_max", 200_000),
            )
        except (KeyError, TypeError, AttributeError, OverflowError) as error:
            raise ValueError(f"not a scenario: {type(error).__name__} {error}") from error

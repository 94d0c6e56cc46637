"""A world that its caller steers while it runs, so that a fault can depend on what the nodes have just done."""

from __future__ import annotations

import math
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from heapq import heappop
from random import Random
from typing import Any

from faultlab.sim.faults import Fault
from faultlab.sim.latency import Constant
from faultlab.sim.node import Factory
from faultlab.sim.plain import Plain
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.text import fingerprint
from faultlab.sim.trace import Row, Trace, ignored_response
from faultlab.sim.world import DOWN, UP, World

LATENCY_S = 0.01
Link = tuple[str, str]  # (source, target)
State = Mapping[str, Plain]


@dataclass(frozen=True)
class Weather:
    """What happens to messages by chance: the fractions that are lost and duplicated, and the most extra latency."""

    loss: float = 0.0
    duplicate: float = 0.0
    jitter_s: float = 0.0
    seed: int = 0


class SteeredWorld(World):
    """`observe` is called after every event, with the node whose handler has just run, or with "" if there's none."""

    def __init__(self, nodes: Mapping[str, Factory], observe: Callable[[str], None], seed: int, states: bool) -> None:
        super().__init__(nodes, Scenario(seed=seed, network=Network(Constant(LATENCY_S))), states=states)
        self._observe = observe
        self.payloads: list[Plain] = []  # each message, by its number
        self.timer_changes: dict[str, float | None] = {}  # the last handler's: a new deadline, or None if canceled
        self.weather = Weather()
        # The extra delay of each of a link's next messages. Infinity loses the message.
        self.delays: defaultdict[Link, deque[float]] = defaultdict(deque)
        self._sent: defaultdict[Link, list[int]] = defaultdict(list)
        self._dice: dict[Link, Random] = {}
        self._clients: dict[str, None] = {}
        self._waiting: dict[str, str] = {}  # the client of each request that has no response yet

    @property
    def rows(self) -> list[Row]:
        return self._rows or []

    @property
    def cuts(self) -> frozenset[Link]:
        return frozenset(self._cuts)

    def is_up(self, node: str) -> bool:
        return self._slots[node].status == UP

    def is_down(self, node: str) -> bool:
        return self._slots[node].status == DOWN

    def fields(self, node: str) -> State:
        return vars(self._slots[node].node)

    def changed_fields(self, node: str) -> bool:
        """False only if the node's last handler certainly left its fields as they were."""
        return not self._slots[node].ctx._same_fields

    def disk(self, node: str) -> State:
        return self._slots[node].ctx.stored()

    def snapshot(self, node: str) -> dict[str, Plain]:
        """Return a step without an event, from which a `Host` can run a copy of this node."""
        slot = self._slots[node]
        # A node in another process has more fields than it shows as attributes.
        fields = getattr(slot.node, "_step", {}).get("fields", {})
        return {"name": node, "names": self.names, "fields": fields, "disk": self.disk(node), "now_s": slot.ctx.now_s}

    def run_next(self, until_s: float) -> bool:
        """Run the next event. If none is due by `until_s`, advance the clock to it instead, and return False."""
        if not self._heap or self._heap[0][0] > until_s:
            self.now_s = max(self.now_s, until_s)
            return False
        self.now_s, _serial, act, *args = heappop(self._heap)
        act(*args)
        self._observe("")
        return True

    def call_at(self, at_s: float, callback: Callable[[], None]) -> None:
        self._at(at_s, callback)

    def timer_mark(self) -> int:
        return self._serial

    def has_timer_from_before(self, mark: int) -> bool:
        """Whether a timer that was set before `timer_mark` returned `mark` is still pending."""
        return any(serial <= mark for slot in self._slots.values() for serial in slot.timers.values())

    def has_timer(self, node: str, timer: str) -> bool:
        return timer in self._slots[node].timers

    def fire_timer(self, node: str, timer: str) -> None:
        """Fire a timer now, ahead of its deadline. Do nothing if it isn't set."""
        slot = self._slots[node]
        if timer in slot.timers:
            self._fire(slot, timer, slot.timers[timer])

    def inject(self, source: str, target: str, message: Plain) -> None:
        """Send a message on behalf of `source`, with no latency."""
        number = len(self.payloads)
        self.payloads.append(message)
        self._log("send", source, target, number, message)
        self._deliver(self._slots[source].links[target], number, message, 0)

    def strike(self, kind: str, node: str, by_s: float = 0.0) -> None:
        """Crash, restart, pause, resume, or skew a node now."""
        self._strike(Fault(self.now_s, kind, node, by_s=by_s))
        self._observe("")

    def set_cuts(self, links: Iterable[Link]) -> None:
        if (cuts := set(links)) != self._cuts:
            self._cut(cuts)

    def set_weather(self, weather: Weather) -> None:
        if weather.loss != self.weather.loss:
            self._log("loss", "", detail=weather.loss)
        self.weather, self._dice = weather, {}

    def request(self, client: str, request: str, node: str, call: Plain) -> None:
        self._clients[client] = None
        self._waiting[request] = client
        self._log("request", node, client, detail=(request, call))
        self._hear(self._slots[node], request, call)
        self._observe("")

    def replay(self, link: Link, skip: int, count: int) -> None:
        """Deliver copies of a link's old messages, newest first. Equal messages count as one."""
        wire = self._slots[link[0]].links[link[1]]
        seen_ids: set[int] = set()
        distinct: dict[str, int] = {}
        for number in reversed(self._sent[link]):
            if len(distinct) >= skip + count:
                break
            payload = self.payloads[number]
            if id(payload) not in seen_ids:  # most repeats are the same object, which saves a fingerprint
                seen_ids.add(id(payload))
                distinct.setdefault(fingerprint(payload), number)
        for original in list(distinct.values())[skip:]:
            self._send_copy(wire, original, LATENCY_S / 10)

    def trace(self, title: str = "") -> Trace:
        # No scenario describes this run, because its faults weren't planned.
        return replace(super().trace(title), clients=tuple(self._clients), scenario=None)

    def _handle(self, slot: Any, handler: Callable[..., Any], *args: Any) -> None:
        self.timer_changes = {}
        super()._handle(slot, handler, *args)
        self._observe(slot.name)

    def _show_timer(self, name: str, due_s: float | None) -> None:
        self.timer_changes[name] = due_s
        if self._states:
            super()._show_timer(name, due_s)

    def _answer(self, slot: Any, kind: str, request: str, result: Plain) -> None:
        if client := self._waiting.pop(request, ""):
            self._log(kind, slot.name, client, detail=(request, result))
        else:
            self._log("note", slot.name, detail=ignored_response(request))

    def _send(self, wire: Any, message: Plain) -> None:
        link = wire.source, wire.target.name
        number = len(self.payloads)
        self.payloads.append(message)
        self._log("send", *link, number, message)
        if link[0] == link[1]:
            self._at(self.now_s, self._deliver, wire, number, message, 0)
            return
        self._sent[link].append(number)
        delay_s = self.delays[link].popleft() if self.delays.get(link) else 0.0
        is_lost_by_chance = self._chance(link, self.weather.loss)
        if link in self._cuts:
            self._at(self.now_s + LATENCY_S / 2, self._lose, wire, number, "the link is cut")
        elif is_lost_by_chance or delay_s == math.inf:
            self._at(self.now_s + LATENCY_S / 2, self._lose, wire, number, "lost by chance")
        else:
            self._at(self.now_s + self._latency_s(link) + delay_s, self._deliver, wire, number, message, 0)
            if self._chance(link, self.weather.duplicate):
                self._send_copy(wire, number, self._latency_s(link))

    def _send_copy(self, wire: Any, original: int, latency_s: float) -> None:
        number = len(self.payloads)
        self.payloads.append(self.payloads[original])
        self._log("duplicate", wire.source, wire.target.name, number, original)
        self._at(self.now_s + latency_s, self._deliver, wire, number, self.payloads[original], 0)

    def _draw(self, link: Link) -> float:
        # Each link has its own stream, so that removing a fault elsewhere changes as little as possible.
        if link not in self._dice:
            self._dice[link] = Random(f"{self.weather.seed} {link}")
        return self._dice[link].random()

    def _chance(self, link: Link, probability: float) -> bool:
        return probability > 0 and self._draw(link) < probability

    def _latency_s(self, link: Link) -> float:
        return LATENCY_S + self.weather.jitter_s * self._draw(link) if self.weather.jitter_s else LATENCY_S

"""Values that every engine must accept or reject alike. It has no test dependencies, so it also runs in Pyodide."""

from __future__ import annotations

import io
import itertools
import json
import logging
import operator
import pickle
import random
import re
import threading
from collections import Counter, OrderedDict, UserDict, defaultdict, deque, namedtuple
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum, Flag, IntEnum, IntFlag, StrEnum, auto
from fractions import Fraction
from functools import partial
from types import MappingProxyType, SimpleNamespace
from typing import Generic, NamedTuple, TypeVar
from uuid import UUID

from faultlab.sim import Client, Node, Scenario, Trace, World, always, crash, explore, restart, sometimes
from faultlab.sim.codec import Classes, pack, unpack
from faultlab.sim.host import Host
from faultlab.sim.plain import literal
from faultlab.sim.text import fingerprint


class Role(Enum):
    FOLLOWER = auto()
    LEADER = auto()


class Level(IntEnum):
    HIGH = 3


class Kind(StrEnum):
    PING = auto()


class Access(Flag):
    READ = auto()
    WRITE = auto()


class Planet(Enum):
    EARTH = (5.97e24, "blue")
    UNKNOWN = object()


Color = Enum("Color", "RED GREEN")
Bits = IntFlag("Bits", "LOW HIGH")
Point = namedtuple("Point", "x y")


class Update(NamedTuple):
    index: int
    value: object = None


@dataclass(frozen=True, order=True)
class Entry:
    term: int
    command: object = None


@dataclass(frozen=True, slots=True)
class Slotted:
    items: object


@dataclass(eq=False)
class Ticket:
    acks: list = field(default_factory=list)


@dataclass(kw_only=True)
class Doubled(Ticket):
    amount: int

    def __post_init__(self):
        self.amount *= 2


class Log(list):
    def __init__(self, base):
        super().__init__([base])
        self.base = base


class Window(deque):
    def __init__(self):
        super().__init__([1, 2], maxlen=2)


class Tally(defaultdict):
    def __init__(self):
        super().__init__(int, a=1)


class Name(str):
    pass


class Helper:
    def __init__(self, held=None):
        self.held, self.__private = held, 1

    def get(self):
        return self.held


class Compact:
    __slots__ = ("__private", "held", "unset")

    def __init__(self):
        self.held, self.__private = [1], 2


class Address:
    def __init__(self, host):
        self.host = host

    def __eq__(self, other):
        return isinstance(other, Address) and self.host == other.host

    def __hash__(self):
        return hash(self.host)


class Box(Helper, Generic[TypeVar("T")]):
    pass


class Nobody:
    """Its instances have no state, so they're sentinels if they have a name."""

    EVER = object()


NOBODY, ANYBODY, MISSING = Nobody(), Nobody(), object()


class Maker(Helper):
    def __call__(self):
        return list(self.held)


class Route(list):
    def __hash__(self):
        return hash(tuple(self))


def local_class():
    @dataclass(frozen=True)
    class Twin:
        number: int

    return Twin


First, Second = local_class(), local_class()


def scaled(factor):
    return defaultdict(lambda: [0] * factor)


def cycle():
    helper = Helper()
    helper.held = [helper]
    return helper


SUPPORTED = {
    "enums": lambda: [Role.LEADER, Level.HIGH, Kind.PING, Planet.EARTH, Planet.UNKNOWN, Color.RED],
    "flags": lambda: [Access.READ | Access.WRITE, Access(0), Bits.LOW | 8],
    "named tuple": lambda: Update(1, Point([2], 3)),
    "dataclass": lambda: Entry(1, Slotted([Doubled(amount=2), Ticket()])),
    "deque": lambda: [deque([Entry(1)]), deque("abc", maxlen=2), Window()],
    "frozenset": lambda: frozenset({Entry(1), frozenset("ab"), Update(1)}),
    "bytes": lambda: [b"\x00\xff", bytearray(b"\x00\xff")],
    "defaultdict": lambda: [defaultdict(set, a={1}), defaultdict(Ticket), defaultdict(None), Tally()],
    "lambda factories": lambda: [defaultdict(lambda: 0), defaultdict(lambda: defaultdict(int)), scaled(3)],
    "other factories": lambda: [defaultdict(f) for f in (partial(deque, maxlen=3), Maker([1]), Helper([1]).get)],
    "sentinels": lambda: [NOBODY, ANYBODY, Entry(1, MISSING), {Nobody.EVER: Nobody(), NOBODY: {MISSING}}],
    "sentinels, swapped": lambda: [ANYBODY, NOBODY, Entry(1, Nobody.EVER), {Nobody.EVER: NOBODY, NOBODY: {MISSING}}],
    "loggers": lambda: [logging.getLogger(), logging.LoggerAdapter(logging.getLogger("node.A"), {"term": 1})],
    "patterns and proxies": lambda: [re.compile("a+", re.I), re.compile(b"b"), MappingProxyType({"a": [Entry(1)]})],
    "hashable list": lambda: {Route("AB"): 1, Route("BA"): 2},
    "counter": lambda: Counter({Role.LEADER: 2}),
    "ordered dict": lambda: OrderedDict(b=[1], a=Entry(2)),
    "namespace": lambda: SimpleNamespace(term=1, **{"from": [2], "two words": 3}),
    "subclasses": lambda: [Log(3), Name("ann"), UserDict(a=1)],
    "helper objects": lambda: Helper([Compact(), Box[int](1)]),
    "keys": lambda: {Entry(1): 1, Address("x"): {Role.LEADER, Point(1, 2)}, (Kind.PING, b"k"): 2},
    "classes that share a name": lambda: {First(1): Second(1), Second(2): First(1)},
    "numbers": lambda: [Fraction(1, 3), Decimal("1.10"), 1j, range(2, 9, 3), itertools.count(5, 2), float("inf")],
    "dates and IDs": lambda: [date(2024, 2, 29), datetime(2024, 1, 1, tzinfo=UTC), timedelta(1.5), UUID(int=7)],
    "code": lambda: {Entry: max, Role: partial(operator.add, 1), "get": Helper(1).get, "make": scaled},
    "markup": lambda: Entry(1, "<img src=x onerror=alert(1)>\n"),
}

# How to make the value, the path to the problem inside it, and the start of the reason.
UNSUPPORTED = {
    "lock": (lambda: {"B": Helper(threading.Lock())}, "['B'].held", "lock objects can't be copied"),
    "event": (lambda: deque([1, threading.Event()]), "[1]", "Event objects can't be copied"),
    "file": (lambda: OrderedDict(log=io.StringIO()), "['log']", "StringIO objects can't be copied"),
    "generator": (lambda: Update(1, (n for n in "ab")), ".value", "generator objects can't be copied"),
    "random": (lambda: Entry(1, random.Random(1)), ".command", "Random objects can't be copied; use ctx.random"),
    "anonymous object": (lambda: [object()], "[0]", "an anonymous object() can't be copied; use None, an enum member"),
    "dict view": (lambda: [{}.keys()], "[0]", "dict_keys objects can't be copied"),
    "cycle": (cycle, ".held[0]", "it contains itself"),
    "nan": (lambda: {Role.LEADER: Slotted(float("nan"))}, "[Role.LEADER].items", "NaN can't be stored or sent"),
    "identity key": (lambda: [{Ticket(): 1}], "[0]", "Ticket can't be a dict key or set element"),
    "another node": (lambda: Helper(Node()), ".held", "a node and its ctx can't be given to another node"),
}


def carrier(make):
    """A node that passes a value from a client's call through `self`, a message, and the disk into a response."""

    class Carrier(Node):
        def on_start(self, ctx):
            self.made, self.recovered = make(), ctx.disk.get("stored")

        def on_request(self, ctx, request, call):
            self.call = call
            ctx.send("B", (request, self.made))

        def on_message(self, ctx, sender, message):
            request, ctx.disk["stored"] = message
            ctx.reply(request, ctx.disk["stored"])

    return Carrier


class Timer(StrEnum):
    RESEND = auto()
    UNUSED = auto()


Server = Enum("Server", {"SECOND": "B"}, type=str)


class Stylish(Node):
    """Uses subclasses of str for every name that its context takes, and compares with `is`. It must be called B."""

    def on_start(self, ctx):
        self.primary, self.checks = NOBODY, []
        self.table = {}
        self.view = MappingProxyType(self.table)

    def on_request(self, ctx, request, call):
        self.request = Name(request)
        ctx.disk[Kind.PING] = self.table["owner"] = MISSING
        ctx.set_timer(Timer.UNUSED, 0.01)
        ctx.cancel_timer(Timer.UNUSED)
        ctx.set_timer(Timer.RESEND, 0.01)

    def on_timer(self, ctx, timer):
        if self.checks:
            self.checks.append(type(timer) is str)
            ctx.send(Server.SECOND, Nobody.EVER)
        else:
            self.checks.append(timer is Timer.RESEND)
            ctx.set_timer("resend", 0.01)

    def on_message(self, ctx, sender, message):
        self.checks += [self.primary is NOBODY, message is Nobody.EVER]
        self.checks += [ctx.disk[Kind.PING] is MISSING, self.view.get("owner") is MISSING]
        ctx.reply(self.request, self.checks)


def through_the_judge(factory, events):
    """The last outcome of one node's events, when a judge that has no classes holds the state in between."""
    host, outcome = Host(factory), {"fields": {}, "disk": {}}
    for event in events:
        step = {"name": "B", "names": ["A", "B"], "fields": outcome["fields"], "disk": outcome["disk"], "event": event}
        sent = pack(host.step(unpack(json.loads(json.dumps(pack(step))), host.classes)), [1_000_000])
        outcome = unpack(json.loads(json.dumps(sent)))
    return unpack(pack(outcome), host.classes)


def copies_by_engine(make):
    """For each engine, every copy of the value that it shows or hands to a node."""
    node = carrier(make)
    nodes, clients = dict.fromkeys("AB", node), [Client("ann", [make()], "A")]
    scenario = Scenario(1, clients=clients, faults=[crash("B", at_s=0.5), restart("B", at_s=0.6)])

    def in_trace(trace):
        state = trace.state(len(trace) - 1)
        moving = [event.detail[1] for event in trace.of("request", "send", "reply")]
        assert not trace.errors and len(moving) == 3, trace
        return [state["A"]["made"], state["A"]["call"], state["B"]["disk.stored"], state["B"]["recovered"], *moving]

    seen = []

    def recovered(s):
        if s["B"].get("recovered") is None:
            return False
        seen.extend([s["A"].made, s["A"].call, s["B"].recovered, s["B"].disk["stored"], s.replies[0][1]])
        return True

    done = sometimes("recovered", recovered)
    trace = World(nodes, scenario).run().trace()
    assert Trace.from_json(json.loads(json.dumps(trace.to_json()))) == trace == pickle.loads(pickle.dumps(trace))
    unrecorded = World(nodes, scenario, record=False).run()._slots
    searched = explore(nodes, [done], clients=clients, crashes=1, crashable="B", audit=False)
    symmetric = explore(nodes, [always("true", lambda s: True)], symmetry=["AB"], audit=False)
    assert symmetric.ok
    judged = through_the_judge(node, [("start",), ("request", "ann.1", make()), ("message", "A", ("ann.1", make()))])
    return {
        "simulate": in_trace(trace),
        "simulate without recording": [unrecorded["A"].node.call, unrecorded["B"].node.recovered],
        "World.copy": in_trace(World(nodes, scenario).run(0.001).copy().run().trace()),
        "explore": seen,
        "counterexample": in_trace(searched.trace("recovered")),
        "judge": [judged["fields"]["made"], judged["fields"]["call"], judged["disk"]["stored"]],
        "codec": [unpack(json.loads(json.dumps(pack(make()))), Classes(node))],
    }


def errors_by_engine(make, place):
    """For each engine, the error when a node puts the value in "self", a "message", a "result", or on the "disk"."""

    class Careless(Node):
        def on_start(self, ctx):
            if place == "self":
                self.x = make()
            elif place == "disk":
                ctx.disk["x"] = make()
            else:
                (ctx.send if place == "message" else ctx.reply)("B", make())

    return {
        "simulate": World({"B": Careless}).run().trace().errors[0].error,
        "explore": explore({"B": Careless}, audit=False).errors[0].error,
        "judge": through_the_judge(Careless, [("start",)])["error"],
    }


def check_supported(name):
    make = SUPPORTED[name]
    for engine, copies in copies_by_engine(make).items():
        assert copies, engine
        for copy in copies:
            assert fingerprint(copy) == fingerprint(make()), f"{engine}: {literal(copy)}"


def check_names_and_identity():
    nodes, clients, passed = {"B": Stylish}, [Client("ann", ["go"], "B")], [True] * 6
    world = World(nodes, Scenario(1, clients=clients))
    while not world.trace().of("request"):
        world.run(world.now_s + 0.002)
    searched = explore(nodes, [sometimes("done", lambda s: bool(s.replies))], clients=clients, audit=False)
    for trace in (world.copy().run().trace(), world.run().trace(), searched.trace("done")):
        assert [event.detail[1] for event in trace.of("reply")] == [passed], trace.to_text()
        assert set(trace.state(len(trace) - 1)["B"]) == {"primary", "checks", "table", "view", "request", "disk.ping"}
        assert Trace.from_json(trace.to_json(), Classes(Stylish)).state(len(trace) - 1)["B"]["primary"] is NOBODY
    events = [("start",), ("request", "ann.1", "go"), *[("timer", "resend")] * 2, ("message", "B", Nobody.EVER)]
    assert through_the_judge(Stylish, events)["effects"] == [("reply", "ann.1", passed)]
    for count in (2, 4):
        outcome = through_the_judge(Stylish, events[:count])
        assert {type(name) for name in (*outcome["disk"], *(effect[1] for effect in outcome["effects"]))} == {str}


def check_unsupported(name):
    make, path, reason = UNSUPPORTED[name]
    starts = {"self": "store self.x", "disk": "store ctx.disk['x']", "message": "send message", "result": "send result"}
    for place, start in starts.items():
        (line,) = set(errors_by_engine(make, place).values())
        assert line.startswith(f"TypeError in on_start: B can't {start}{path}: {reason}"), line

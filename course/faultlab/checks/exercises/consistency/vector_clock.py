"""Checks for the vector clock (exercise 3.6, task 1). A clock may keep or omit entries of 0."""

import random
from collections.abc import Iterator
from typing import ClassVar

from faultlab._compat import retired_names
from faultlab.checks.judging import Code, Result, Spec, operation, register_spec
from faultlab.checks.judging.replicas import PRELUDE, when
from faultlab.i18n import N_, _

__getattr__ = retired_names(__name__)

Vector = dict[str, int]
CLOCKS = {"a": "A", "b": "B", "node": "node 7"}  # variable in a test case -> name of its process
COUNTS = [1, 2, 3, 9, 10, 1000]
VECTOR = "{clock}.vector()"
NEW = "a = VectorClock('A')\n"


def order(first: Vector, second: Vector) -> str:
    is_behind = any(first.get(name, 0) < count for name, count in second.items())
    is_ahead = any(second.get(name, 0) < count for name, count in first.items())
    if is_behind:
        return "concurrent" if is_ahead else "before"
    return "after" if is_ahead else "equal"


def any_clock(spec: "Clock", rng: random.Random) -> Code:
    return Code(rng.choice(list(spec.vectors)))


def any_message(spec: "Clock", rng: random.Random) -> Vector:
    """Pick a clock's current vector, or an arbitrary one, which may be stale or ahead of the receiver's own entry."""
    arbitrary = {name: rng.choice([0, *COUNTS]) for name in rng.sample([*CLOCKS.values(), "P"], rng.randint(0, 3))}
    return rng.choice([arbitrary, spec.vectors[any_clock(spec, rng)]])


@register_spec
class Clock(Spec):
    topic = "vector_clock"
    objects = ("VectorClock",)
    rules: ClassVar = {
        "tick": N_("Rule 2: An event increments the process's own entry"),
        "send": N_("Rule 3: Sending a message is an event"),
        "receive": N_("Rule 4: Receiving keeps what either side had seen, then counts as an event"),
        "unknown": N_("Rules 1 and 4: A message can mention processes that the clock hasn't seen"),
        "causality": N_("Rules 2–5: A process passes on everything it has seen"),
    }
    examples: ClassVar = {
        "tick": [NEW + "a.tick()\na.tick()\nnode = VectorClock('node 7')\nnode.tick()", NEW + "[a.tick(), a.tick()]"],
        "send": [NEW + "a.tick()\na.send()\na.send()"],
        "receive": [
            NEW + "a.tick()\na.receive({'A': 1})\na.receive({'A': 5})\na.tick()",
            NEW + "a.receive({'B': 9})\na.receive({'B': 10})\na.receive({'A': 1, 'B': 9})",
            NEW + "a.receive({'B': 2, 'C': 1})\na.receive({'B': 1, 'C': 3, 'A': 4})",
            NEW + "[a.receive({'B': 1}), a.receive({'B': 2})]",
        ],
        "unknown": [NEW + "a.tick()\na.receive({'P': 3})\na.receive({'Q': 0})\na.receive({})"],
        "causality": [NEW + "a.receive({'B': 2})\na.tick()\na.send()"],
    }
    _added_in: ClassVar = {("tick", 1): 2, ("receive", 3): 2}
    length = 12
    cases_per_seed = 3
    dry_run = True

    def __init__(self) -> None:
        super().__init__()
        self.processes: dict[str, str] = {}
        self.vectors: dict[str, Vector] = {}

    def expect_vector(self, rules: list[str], result: Result, expected: Vector, keep_going: bool = False) -> None:
        vector = result.value
        if isinstance(vector, dict) and {name: count for name, count in vector.items() if count != 0} == expected:
            expected = vector  # entries of 0 are optional
        self.expect(rules, result, expected, keep_going=keep_going)

    def event(self, rules: list[str], result: Result, clock: str, message: Vector) -> None:
        """Advance the model's clock. Both the call's return value and the `vector()` after it must match."""
        before, process = self.vectors[clock], self.processes[clock]
        after = before | {name: count for name, count in message.items() if count > before.get(name, 0)}
        after[process] = after.get(process, 0) + 1
        self.vectors[clock] = after
        for observed in (result, result.then):
            self.expect_vector(rules, observed, after)

    @operation("{clock} = VectorClock({process})", then=VECTOR)
    def create(self, result: Result, clock: str, process: str) -> None:
        self.processes[clock], self.vectors[clock] = process, {}
        self.value_of("tick", result)
        self.expect_vector(["tick"], result.then, {}, keep_going=True)

    def has_heard(self, clock: str) -> bool:
        return bool(self.vectors[clock].keys() - {self.processes[clock]})

    @operation("{clock}.tick()", then=VECTOR, clock=any_clock)
    def tick(self, result: Result, clock: str) -> None:
        self.event([*when(self.has_heard(clock), "causality"), "tick"], result, clock, {})

    @operation("[{clock}.tick(), {clock}.tick()]")
    def _keep_stamp(self, result: Result, clock: str) -> None:
        first, second = self.value_of("tick", result)
        message = _("Two events have the same stamp. Does tick() return a copy of the updated vector?")
        self.require("tick", first != second, message)

    @operation("[{clock}.receive({first}), {clock}.receive({second})]")
    def _keep_received_stamp(self, result: Result, clock: str, first: Vector, second: Vector) -> None:
        earlier, later = self.value_of("receive", result)
        message = _("Two events have the same stamp. Does receive() return a copy of the updated vector?")
        self.require(["receive", "tick"], earlier != later, message)

    @operation("{clock}.send()", then=VECTOR, clock=any_clock)
    def send(self, result: Result, clock: str) -> None:
        self.event([*when(self.has_heard(clock), "causality"), "send", "tick"], result, clock, {})

    @operation("{clock}.receive({message})", then=VECTOR, shrink=["message"], clock=any_clock, message=any_message)
    def receive(self, result: Result, clock: str, message: Vector) -> None:
        unseen = message.keys() - self.vectors[clock].keys()
        added_all = isinstance(result.value, dict) and all(message[name] and name in result.value for name in unseen)
        if unseen and added_all:
            self.satisfied.add("unknown")
        blames_unknown = not message or (unseen and not added_all)
        self.event([*when(blames_unknown, "unknown"), "receive"], result, clock, message)

    def generate(self, rng: random.Random) -> Iterator[str]:
        for clock in rng.sample(list(CLOCKS), rng.randint(1, 3)):
            yield self.line("create", rng, clock=Code(clock), process=CLOCKS[clock])
        for name in rng.choices(["tick", "send", "receive", "receive"], k=self.length):
            yield self.line(name, rng)


@register_spec
class Comparison(Spec):
    topic = "vector_clock"
    objects = ("VectorClock",)
    rules: ClassVar = {
        "compare": N_("Rule 5: compare() tells before, after, and concurrent apart"),
        "equal": N_("Rule 5: compare() recognizes equal vectors"),
        "missing": N_("Rules 1 and 5: compare() treats a missing entry as 0"),
    }
    examples: ClassVar = {
        "compare": [
            "VectorClock.compare({'A': 9, 'B': 1000}, copy({'A': 10, 'B': 1000}))",
            "VectorClock.compare({'A': 3, 'B': 1}, copy({'B': 2, 'A': 1}))",
            "VectorClock.compare({'A': 1, 'B': 1}, copy({'A': 2, 'B': 2}))",
            "VectorClock.compare({'A': 2, 'B': 2}, copy({'A': 1, 'B': 1}))",
            "VectorClock.compare({'A': 1, 'B': 2, 'C': 1, 'D': 3}, copy({'A': 1, 'B': 3, 'C': 2, 'D': 1}))",
        ],
        "equal": ["VectorClock.compare({'A': 1, 'B': 2}, copy({'B': 2, 'A': 1}))\nVectorClock.compare({}, copy({}))"],
        "missing": [
            "VectorClock.compare({'A': 1, 'B': 1}, copy({'A': 1}))",
            "VectorClock.compare({'A': 1}, copy({'A': 1, 'B': 0}))",
            "VectorClock.compare({'A': 1}, copy({'A': 1, 'B': 1}))",
            "VectorClock.compare({'A': 1, 'B': 0}, copy({'A': 1}))",
            "VectorClock.compare({'A': 2}, copy({'B': 1}))",
            "VectorClock.compare({'A': 1, 'B': 2}, copy({'A': 1, 'C': 1}))",
            "VectorClock.compare({'A': 1}, copy({'B': 0}))",
            "VectorClock.compare({}, copy({'A': 1}))\nVectorClock.compare({'A': 1}, copy({}))",
        ],
    }
    prelude = PRELUDE
    cases_per_seed = 3

    # Without `copy`, equal counts would be the same object, and comparing them with `is` would work.
    @operation("VectorClock.compare({first}, copy({second}))", shrink=["first", "second"])
    def compare(self, result: Result, first: Vector, second: Vector) -> None:
        expected = order(first, second)
        has_gaps = first.keys() != second.keys() or 0 in (*first.values(), *second.values())
        rule = "equal" if expected == "equal" else "compare"
        self.expect([*when(has_gaps, "missing"), rule], result, expected)

    def generate(self, rng: random.Random) -> Iterator[str]:
        # Starting with an easy pair keeps a constant answer from satisfying any rule.
        yield self.line("compare", rng, first={"A": 1, "B": 1}, second={"A": 2, "B": 2})
        for _call in range(5):
            first = {name: rng.choice(COUNTS) for name in "ABCD"[: rng.randint(0, 4)]}
            second = {name: rng.choice([count, count, rng.choice(COUNTS)]) for name, count in reversed(first.items())}
            for vector in rng.sample([first, second], rng.choice([0, 0, 1, 2])):
                vector.pop(rng.choice("ABCD"), None)
                vector.update({rng.choice("ABE"): rng.choice([0, 0, 1])})
            yield self.line("compare", rng, first=first, second=second)

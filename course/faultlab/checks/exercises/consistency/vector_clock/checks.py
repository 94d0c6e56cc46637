"""Checks for the vector clock (exercise 3.6, task 1). A clock may keep or omit entries of 0."""

import random
from collections.abc import Iterator
from typing import ClassVar

from faultlab.checks.exercises.consistency.inputs import HUGE, LARGE, LOOK_ALIKES
from faultlab.checks.judging import Code, Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.checks.judging.specs.replicas import PRELUDE, when
from faultlab.checks.runtime.sharing import FORBID_SHARING
from faultlab.i18n import N_, _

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
    _isolation = Isolation("receive", FORBID_SHARING, per_batch=4)
    _hard_cases = (
        HardCases("_kept_stamps", 6),
        HardCases("_large_counts", 1),
        HardCases("_long_silence", 1),
        HardCases("_look_alikes", 1),
    )
    prelude = """
def repeat(times, method, *messages):
    return [method(*map(dict, messages)) for _call in range(times)][-1]
"""
    length = 12
    cases_per_seed = 1
    dry_run = True

    def __init__(self) -> None:
        super().__init__()
        self.processes: dict[str, str] = {}
        self.vectors: dict[str, Vector] = {}
        self._stamps: dict[str, Vector] = {}  # by variable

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

    @operation("{stamp} = {clock}.tick()", then=VECTOR)
    def _stamp_event(self, result: Result, stamp: str, clock: str) -> None:
        self.tick(result, clock)
        self._stamps[stamp] = self.vectors[clock]

    @operation("{stamp} = {clock}.receive({sent})", then=VECTOR)
    def _stamp_receipt(self, result: Result, stamp: str, clock: str, sent: str) -> None:
        self.assume(isinstance(sent, Code) and sent in self._stamps)
        self.receive(result, clock, self._stamps[sent])
        self._stamps[stamp] = self.vectors[clock]

    @operation("dict({stamp})")
    def _reread(self, result: Result, stamp: str) -> None:
        self.assume(isinstance(stamp, Code) and stamp in self._stamps)
        self.expect_vector(["receive", "tick"], result, self._stamps[stamp])

    @operation("repeat({times}, {clock}.tick)", then=VECTOR)
    def _tick_often(self, result: Result, times: int, clock: str) -> None:
        process = self.processes[clock]
        self.event(["tick"], result, clock, {process: self.vectors[clock].get(process, 0) + times - 1})

    @operation("repeat({times}, {clock}.receive, {message})", then=VECTOR)
    def _receive_often(self, result: Result, times: int, clock: str, message: Vector) -> None:
        process = self.processes[clock]
        own = max(self.vectors[clock].get(process, 0), message.get(process, 0))
        self.event(["receive"], result, clock, message | {process: own + times - 1})

    def _kept_stamps(self, rng: random.Random) -> Iterator[str]:
        yield from (f"{clock} = VectorClock({process!r})" for clock, process in CLOCKS.items())
        for n in range(10):
            call = f"receive(stamp{rng.randrange(n)})" if n and rng.random() < 0.6 else "tick()"
            yield f"stamp{n} = {any_clock(self, rng)}.{call}"
        yield from (f"dict(stamp{n})" for n in range(10))

    def _large_counts(self, rng: random.Random) -> Iterator[str]:
        yield NEW.strip()
        for count in (*LARGE, *HUGE):
            for message in ({"B": count - 1}, {"A": count - 3, "B": count}, {"B": count - 1, "C": count}, {"B": 1}):
                yield f"a.receive({message})"
            yield "a.send()"

    def _long_silence(self, rng: random.Random) -> Iterator[str]:
        yield from (NEW.strip(), "a.receive({'B': 2, 'C': 1})")
        for times in (12, 300, 11_000):
            yield from (f"repeat({times}, a.tick)", f"repeat({min(times, 1_100)}, a.receive, {{'B': 3}})")
        for processes in (12, 70, 1_100):
            message = {f"p{n}": rng.choice(COUNTS) for n in range(processes)}
            yield from (f"a.receive({message})", "a.send()")

    def _look_alikes(self, rng: random.Random) -> Iterator[str]:
        for names in LOOK_ALIKES:
            for process in names:
                message = {name: rng.choice(COUNTS) for name in names}
                yield from (f"a = VectorClock({process!r})", "a.tick()", f"a.receive({message})")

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
            "VectorClock.compare({'A': 9, 'B': 2000}, copy({'A': 10, 'B': 2000}))",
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
    _isolation = Isolation("missing")
    _hard_cases = (HardCases("_close_counts", 1), HardCases("_wide_vectors", 1), HardCases("_look_alikes", 1))
    prelude = PRELUDE
    cases_per_seed = 2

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

    def _close_counts(self, rng: random.Random) -> Iterator[str]:
        for count in (*LARGE, *HUGE):
            for second in ({"A": count, "B": 1}, {"A": count - 1, "B": 1}, {"A": 1, "B": 2}):
                one, other = rng.sample([{"A": count, "B": 1}, second], 2)
                yield self.line("compare", rng, first=one, second=other)

    def _wide_vectors(self, rng: random.Random) -> Iterator[str]:
        for processes in (6, 12, 12, 70, 1_100):
            first = {f"p{n}": rng.choice(COUNTS) for n in range(processes)}
            ahead = first | {"p5": first["p5"] + 1}
            yield self.line("compare", rng, first=first | {"z": 1}, second=ahead)
            if processes < 100:
                yield self.line("compare", rng, first=first, second=dict(reversed(ahead.items())))

    def _look_alikes(self, rng: random.Random) -> Iterator[str]:
        for name, *others in LOOK_ALIKES:
            for other in others:
                yield self.line("compare", rng, first={name: 1}, second={other: 1})

"""Hard cases for the bug hunt's repaired classes: large backlogs, awkward values, and shared state.

A schedule costs a round trip to the learner's process for each call, so these cases are programs instead. The
specifications aren't registered; `checks.py` adds each one's batches to the check of its class.
"""

import random
from collections import deque
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import product, zip_longest
from typing import Any, ClassVar

from faultlab.checks.exercises.replication.hunt.rules import _LAG_TOLERANCE_S, WORKERS, _mismatch, play_tasks
from faultlab.checks.judging import Code, Result, Spec, operation
from faultlab.checks.judging.specs.hard_cases import Beyond, HardCases, Isolation
from faultlab.checks.judging.specs.spec import show
from faultlab.i18n import _

RULE = "guarantee"
MANY = 1_100  # past Python's recursion limit, but quick even in quadratic time
# Groups of look-alikes.
KEYS: list[list[str | int]] = [[1, "1", "01"], [0, "", "0"], ["x", "X", " x"], [-1, -2, 1], ["last", "last_s", "a:b"]]
VALUES: list[list[object]] = [
    [0, False, 0.0, ""],
    [1, True, 1.0, "1"],
    [None, "a"],
    [[1], (1,), {"a": 1}, {"b": 2}, []],
]
WAITS_S = [1e-6, 0.004, 1 / 3, 61.007, 3_601, 90_000.5, 1.7e9]


class Repair(Spec):
    topic = "hunt"
    rules: ClassVar = {RULE: ""}
    examples: ClassVar = {RULE: []}
    _isolation = Isolation(RULE, directive="", per_batch=4)
    _hard_cases: ClassVar[Sequence[HardCases]] = (HardCases("generate", 10), HardCases("backlog", 1))
    _beyond = (Beyond("backlog", largest=10_000),)
    time_factor = 2

    def require_same(self, what: str, actual: Any, expected: Any) -> None:
        """Unlike `==`, this tells 0 from False at any depth."""
        if repr(actual) != repr(expected):
            self.require(RULE, False, _mismatch(what, show(expected), actual))


class Replica(Repair):
    objects = ("Replica",)
    prelude = """
writes = []
def write(replica, key, value):
    writes.append((len(writes) + 1, 100 + clock(), key, value))
    replica.apply(*writes[-1])
def write_keys(replica, count):
    for key in range(count):
        write(replica, key, len(writes) + 1)
def redeliver(replica, number):
    if 1 <= number <= len(writes):
        replica.apply(number, *writes[number - 1][1:])
"""

    @operation("replica = Replica()")
    def new(self, result: Result) -> None:
        self.data: dict[str | int, Any] = {}
        self.writes = 0

    @operation("write(replica, {key}, {value})")
    def write(self, result: Result, key: str | int, value: Any) -> None:
        self.data[key] = value
        self.writes += 1

    @operation("write_keys(replica, {count})")
    def write_keys(self, result: Result, count: int) -> None:
        for key in range(count):
            self.write(result, key, self.writes + 1)

    @operation("redeliver(replica, {number})")
    def redeliver(self, result: Result, number: int) -> None: ...

    @operation("replica.read({key})", can_raise=True)
    def read(self, result: Result, key: str | int) -> None:
        if key in self.data:  # the contract doesn't say what the primary does about other keys
            self.require_same(result.line, self.value_of(RULE, result), self.data[key])

    def generate(self, rng: random.Random) -> Iterator[str]:
        values, writes = rng.choice(VALUES) + rng.choice(VALUES), 0
        yield self.line("new", rng)
        for keys in rng.sample(KEYS, 2):
            for name in rng.choices(["write", "redeliver", "advance"], [5, 2, 1], k=8):
                writes += name == "write"
                choices = {"key": rng.choice(keys), "value": rng.choice(values), "seconds": rng.choice(WAITS_S)}
                yield self.line(name, rng, number=rng.randint(1, max(1, writes)), **choices)
                yield from (self.line("read", rng, key=key) for key in keys)

    def backlog(self, rng: random.Random, many: int = MANY) -> Iterator[str]:
        yield self.line("new", rng)
        for count in (12, many, many):
            yield self.line("write_keys", rng, count=count)
            yield from (self.line("read", rng, key=key) for key in (0, count - 1))
        yield self.line("advance", rng, seconds=1e8)
        for key in (0, 8, 300, many - 1):
            yield self.line("write", rng, key=key, value="new")
            for number in (key + 1, 12 + key + 1, 12 + many + key + 1):
                yield self.line("redeliver", rng, number=number)
                yield self.line("read", rng, key=key)


class Client(Repair):
    objects = ("PatientClient",)
    prelude = """
received, accepts, error = [], inf, ConnectionError()
def send(key, value):
    global accepts
    if accepts <= 0:
        raise type(error)("the primary is down")
    accepts -= 1
    received.append((key, value))
def down_after(count, new_error):
    global accepts, error
    accepts, error = count, new_error
def up():
    down_after(inf, error)
def write_keys(client, count):
    for key in range(count):
        client.write(key, count)
def flap(client, count):
    for key in range(count):
        down_after(2 * (key % 2), error)
        client.write(key, count)
    up()
"""

    def __init__(self) -> None:
        super().__init__()
        self.written: list[tuple[Any, Any]] = []
        self.is_up = self.is_due = True  # the guarantee is due after a write to a primary that's staying up

    @operation("client = PatientClient(send)")
    def new(self, result: Result) -> None: ...

    @operation("client.write({key}, {value})")
    def write(self, result: Result, key: str | int, value: Any) -> None:
        self.written.append((key, value))
        self.is_due = self.is_up

    @operation("write_keys(client, {count})")
    def write_keys(self, result: Result, count: int) -> None:
        for key in range(count):
            self.write(result, key, count)

    @operation("flap(client, {count})")
    def flap(self, result: Result, count: int) -> None:
        self.is_up = False
        self.write_keys(result, count)
        self.is_up = True

    @operation(
        "down_after({count}, {error})",
        count=[0, 0, 1, 2, 3],
        error=[Code("ConnectionError()"), Code("ConnectionResetError()"), Code("BrokenPipeError()")],
    )
    def down_after(self, result: Result, count: int, error: Exception) -> None:
        self.assume(isinstance(error, ConnectionError))
        self.is_up = False

    @operation("up()")
    def up(self, result: Result) -> None:
        self.is_up = True

    @operation("received")
    def received(self, result: Result) -> None:
        received = result.value if isinstance(result.value, list) else []
        if self.is_due and repr(received) != repr(self.written):
            for number, (actual, expected) in enumerate(zip_longest(received, self.written), 1):
                self.require_same(_("Write {n} on the primary", n=number), actual, expected)

    def generate(self, rng: random.Random) -> Iterator[str]:
        keys, values = rng.choice(KEYS)[: rng.randint(1, 3)], rng.choice(VALUES)
        yield self.line("new", rng)
        for _outage in range(3):
            for name in [*rng.choices(["write", "down_after"], [3, 1], k=rng.randint(3, 9)), "up", "write", "received"]:
                yield self.line(name, rng, key=rng.choice(keys), value=rng.choice(values))

    def backlog(self, rng: random.Random, many: int = MANY) -> Iterator[str]:
        yield self.line("new", rng)
        yield self.line("flap", rng, count=300)
        for accepted, count in ((0, many), (0, many), (rng.randint(101, 999), 2)):
            yield self.line("down_after", rng, count=accepted)
            yield self.line("write_keys", rng, count=count)
        for name in ("up", "write", "received"):
            yield self.line(name, rng, key="end", value=0)


def short_run(before: int, finishers: str, between: int, dead: str, after: int, _rng: random.Random) -> Iterator[str]:
    """The numbers count submissions. In a long run, a later event usually rescues a task that was left waiting."""
    submits = [("submit", f"t{number}") for number in range(before + between + after)]
    events = [*submits[:before], *(("finished", worker) for worker in finishers), *submits[before:]]
    events.insert(len(events) - after, ("died", dead))
    yield f"controller = TaskController({list(WORKERS)})"
    yield from (f"event(controller, {kind!r}, {argument!r})" for kind, argument in events)
    yield "finish_all(controller)"


SHORT_RUNS = list(product((2, 3), ("A", "B", "AB"), (0, 1), WORKERS, (0, 1)))


class Tasks(Repair):
    """Each line returns the calls that it made, and `finish_all` replays them all through the ordinary model."""

    objects = ("TaskController",)
    _isolation = Isolation(RULE, per_batch=4)
    _hard_cases: ClassVar = (
        *Repair._hard_cases,
        HardCases("lost_task", 10),
        HardCases("repeats", 6),
        HardCases("lost_repeat", 1),
        *(HardCases(partial(short_run, *run), 1) for run in SHORT_RUNS),
    )
    prelude = f"""
busy, submitted = set(), 0
def event(controller, name, argument):
    global submitted
    if name == "finished" and argument not in busy:
        return []
    if name == "submit":
        submitted += 1
    else:
        busy.discard(argument)
    assignments = getattr(controller, name)(argument)
    if isinstance(assignments, dict):
        busy.update(worker for worker in {WORKERS} if worker in assignments)
        assignments = dict(assignments)
    return [(name, argument, assignments)]
def submit_many(controller, count):
    return [event(controller, "submit", f"t{{submitted}}")[0] for _ in range(count)]
def finish_all(controller):
    return [event(controller, "finished", min(busy))[0] for _ in range(submitted) if busy]
"""

    @operation(f"controller = TaskController({list(WORKERS)})")
    def new(self, result: Result) -> None:
        self.calls: list[Any] = []

    @operation("event(controller, {kind}, {argument})")
    def event(self, result: Result, **_arguments: Any) -> None:
        calls = self.value_of(RULE, result)
        is_valid = isinstance(calls, list) and all(map(_is_task_call, calls))
        self.require(RULE, is_valid, "" if is_valid else _("Your code {did}.", did=result))
        self.calls += calls

    @operation("submit_many(controller, {count})")
    def submit_many(self, result: Result, count: int) -> None:
        self.event(result)

    @operation("finish_all(controller)")
    def finish_all(self, result: Result) -> None:
        self.event(result)
        responses = (assignments for _name, _argument, assignments in self.calls)
        events = [call[:2] for call in self.calls]
        violation = play_tasks(lambda _workers: lambda *_call: next(responses, {}), events, True)
        self.require(RULE, not violation, violation)

    def generate(self, rng: random.Random) -> Iterator[str]:
        return self._case(rng, rng.sample(["", "A", "B", "a", " a", "0", "None", "page 1", "page 10"], 8))

    def repeats(self, rng: random.Random) -> Iterator[str]:
        return self._case(rng, rng.choices("ab", k=6))

    def _case(self, rng: random.Random, tasks: list[str]) -> Iterator[str]:
        events = [("submit", task) for task in tasks] + [("finished", worker) for worker in WORKERS * rng.randint(0, 5)]
        events.append(("died", rng.choice(WORKERS)))
        yield self.line("new", rng)
        for kind, argument in rng.sample(events, len(events)):
            yield self.line("event", rng, kind=kind, argument=argument)
        yield self.line("finish_all", rng)

    def lost_task(self, rng: random.Random) -> Iterator[str]:
        """A worker dies while it's running a task whose name is falsy."""
        yield self.line("new", rng)
        for kind, argument in [("submit", ""), ("died", rng.choice(WORKERS))]:
            yield self.line("event", rng, kind=kind, argument=argument)
        yield self.line("finish_all", rng)

    def lost_repeat(self, rng: random.Random) -> Iterator[str]:
        """A worker dies, and its task equals one that's finished, one that's running, and one that's waiting."""
        yield self.line("new", rng)
        for kind, argument in [*[("submit", "a")] * 4, ("finished", WORKERS[0]), ("died", rng.choice(WORKERS))]:
            yield self.line("event", rng, kind=kind, argument=argument)
        yield self.line("finish_all", rng)

    def backlog(self, rng: random.Random, many: int = MANY) -> Iterator[str]:
        yield self.line("new", rng)
        yield self.line("submit_many", rng, count=many)
        yield self.line("event", rng, kind="died", argument=rng.choice(WORKERS))
        yield self.line("finish_all", rng)


def _is_task_call(call: Any) -> bool:
    return isinstance(call, tuple) and len(call) == 3 and isinstance(call[1], str)


class Text(Repair):
    objects = ("TextJoiner",)

    @operation("joiner = TextJoiner()")
    def new(self, result: Result) -> None:
        self.parts: dict[int, str] = {}

    @operation("joiner.finished({part}, {text})")
    def finished(self, result: Result, part: int, text: str) -> None:
        self.assume(part in (1, 2, 3) and self.parts.setdefault(part, text) == text)

    @operation("len([joiner.finished({part}, {text}) for _ in range({count})])")
    def finished_often(self, result: Result, part: int, text: str, count: int) -> None:
        self.finished(result, part, text)

    @operation("joiner.result()", can_raise=True)
    def result(self, result: Result) -> None:
        if len(self.parts) == 3:  # an earlier call may do anything, except spoil the later ones
            self.expect(RULE, result, "".join(text for _part, text in sorted(self.parts.items())))

    def generate(self, rng: random.Random) -> Iterator[str]:
        texts = rng.choices(["", "", " ", "a", "a a", "  B\n\n", "2: {0}|{3}, %s\\1;\t", "Договор"], k=3)
        parts = [1, 2, 3, *rng.choices([1, 2, 3], k=rng.randint(0, 5))]
        yield self.line("new", rng)
        for part in rng.sample(parts, len(parts)):
            if rng.random() < 0.5:
                yield self.line("result", rng)
            yield self.line("finished", rng, part=part, text=texts[part - 1])
        yield from [self.line("result", rng)] * 3

    def backlog(self, rng: random.Random, many: int = MANY) -> Iterator[str]:
        first, second, third = rng.sample([1, 2, 3], 3)
        yield self.line("new", rng)
        yield self.line("finished", rng, part=first, text="a")
        yield self.line("finished_often", rng, part=second, text="b", count=many)
        yield self.line("finished", rng, part=third, text="word " * many)
        yield self.line("result", rng)
        yield self.line("finished", rng, part=first, text="a")
        yield self.line("result", rng)


class Lag(Repair):
    objects = ("LagMonitor",)
    waits = WAITS_S
    prelude = """
def write_each_second(monitor, count):
    for _ in range(count):
        monitor.wrote(clock())
        clock.advance(1)
def replay_many(monitor, count):
    for _ in range(count):
        monitor.replay()
"""

    @operation("monitor = LagMonitor()")
    def new(self, result: Result) -> None:
        self.pending_s: deque[float] = deque()

    @operation("monitor.wrote(clock())")
    def wrote(self, result: Result) -> None:
        self.pending_s.append(self.now)

    @operation("write_each_second(monitor, {count})")
    def write_each_second(self, result: Result, count: int) -> None:
        for _write in range(count):
            self.wrote(result)
            self.now += 1

    @operation("monitor.replay()")
    def replay(self, result: Result) -> None:
        self.assume(bool(self.pending_s))
        self.pending_s.popleft()

    @operation("replay_many(monitor, {count})")
    def replay_many(self, result: Result, count: int) -> None:
        for _write in range(count):
            self.replay(result)

    @operation("monitor.lag_s(clock())")
    def lag(self, result: Result) -> None:
        expected_s = self.now - self.pending_s[0] if self.pending_s else 0
        # A solution that rounds to milliseconds can be off by the whole tolerance, plus float error.
        if not (type(result.value) is float and abs(result.value - expected_s) <= _LAG_TOLERANCE_S + 1e-5):
            self.expect(RULE, result, round(expected_s, 6), tolerance=_LAG_TOLERANCE_S)

    def generate(self, rng: random.Random) -> Iterator[str]:
        pending = 0
        yield self.line("new", rng)
        for name in rng.choices(["wrote", "replay", "advance", "lag"], [2, 2, 2, 3], k=40):
            if name != "replay" or pending:
                pending += (name == "wrote") - (name == "replay")
                yield self.line(name, rng)

    def backlog(self, rng: random.Random, many: int = MANY) -> Iterator[str]:
        yield self.line("new", rng)
        for writes, replays in ((many, 1), (many, 300), (3, many), (3, many - 295), (3, 1)):
            for name, count in (("write_each_second", writes), ("replay_many", replays)):
                yield self.line(name, rng, count=count)
                yield self.line("lag", rng)


SPECS: dict[str, type[Repair]] = {"replica": Replica, "client": Client, "tasks": Tasks, "text": Text, "lag": Lag}

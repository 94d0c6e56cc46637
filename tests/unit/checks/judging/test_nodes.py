"""Nodes whose handlers are run through the judge's pipe, with the servant in this process."""

import math
from collections import Counter, defaultdict, deque
from dataclasses import dataclass, field
from typing import NamedTuple

import pytest

from faultlab.checks import judging
from faultlab.checks.judging.protocols.nodes import Remote, remote_factory
from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectError, SubjectLost, named
from faultlab.checks.runtime.shapes import _pack_step, _unpack_step
from faultlab.sim import (
    Client,
    Network,
    Node,
    Scenario,
    Uniform,
    World,
    always,
    crash,
    random_faults,
    restart,
    skew,
    sometimes,
)
from faultlab.sim.codec import INT_BITS_MAX, KEYS_MAX, PACK_DEPTH_MAX, PACK_ROOM, NotPlain, pack, unpack
from faultlab.sim.explore import explore
from faultlab.sim.host import Host
from faultlab.sim.properties import _ignoring_messages


class Lock(Node):
    """A lock by asking everybody. It forgets in a crash that it has given its word: two can hold it."""

    def on_start(self, ctx):
        self.holds, self.said_yes, self.yes = False, None, set()
        if ctx.name != "C":
            ctx.set_timer("ask", 1)

    def on_timer(self, ctx, timer):
        if self.said_yes is None:
            self.said_yes, self.yes = ctx.name, {ctx.name}
            ctx.broadcast(("may I", ctx.name))

    def on_message(self, ctx, sender, message):
        if message[0] == "may I" and self.said_yes in (None, sender):
            self.said_yes = sender
            ctx.send(sender, ("yes",))
        if message[0] == "yes" and self.said_yes == ctx.name:
            self.yes = self.yes | {sender}
            self.holds = len(self.yes) >= 2


class Busy(Node):
    """Uses all that a context has."""

    def __init__(self):
        self.log, self.seen = [], set()

    def on_start(self, ctx):
        self.boots = ctx.disk.setdefault("boots", 0) + 1
        ctx.disk["boots"] = self.boots
        ctx.set_timer("tick", ctx.random.uniform(0.1, 0.5))

    def on_timer(self, ctx, timer):
        self.at_s = ctx.now_s
        ctx.broadcast({"type": "tick", "n": len(self.log), "chance": ctx.random.random()})
        ctx.set_timer("tick", ctx.random.uniform(0.1, 0.5))
        ctx.set_timer("never", 99)
        ctx.cancel_timer("never")

    def on_message(self, ctx, sender, message):
        self.log.append((sender, message["n"]))
        self.seen.add((sender, message["n"]))
        if len(self.log) % 7 == 6:
            ctx.note(f"{len(self.log)} heard")
        if len(self.log) == 20:
            raise KeyError("twenty is too much")

    def on_request(self, ctx, request, call):
        if call[0] == "read":
            ctx.reply(request, sorted(self.seen)[-3:])
        else:
            ctx.disk[call[1]] = call[2]
            ctx.refuse(request, "only reading")


class Entry(NamedTuple):
    sender: str
    text: str


class Tallies(Node):
    """Keeps what extends plain data."""

    def on_start(self, ctx):
        self.votes, self.log, self.count = defaultdict(set), [Entry(ctx.name, "")], Counter()
        ctx.set_timer("t", 1)

    def on_timer(self, ctx, timer):
        ctx.broadcast(Entry(ctx.name, self.log[-1].sender))

    def on_message(self, ctx, sender, message):
        self.votes[message[1]].add(sender)
        self.count[sender] += 1
        self.log.append(Entry(*message))


class Held(Node):
    def on_start(self, ctx):
        ctx.set_timer("go", 1)

    def on_timer(self, ctx, timer):
        while True:
            pass


def subject_of(**classes):
    return Subject(LocalChannel(classes), settle_s=0.05)


def remote(cls, **options):
    return Remote(subject_of(Learners=cls, **options), named("Learners"))


def step(*event, fields=None, disk=None, **more):
    return {"name": "A", "names": ["A", "B"], "fields": fields or {}, "disk": disk or {}, "event": event, **more}


ONE_HOLDER = always("one holder", lambda s: sum(n.get("holds") is True for n in s.up) <= 1)
TWO_HEARD = sometimes("one hears two", lambda s: any(len(n.get("log", ())) == 3 for n in s.up))
WAYS = [
    {"crashes": 1},
    {"crashes": 1, "network": "fifo", "losses": 1},
    {"crashes": 1, "score": lambda s: sum(n.get("said_yes") is not None for n in s.up)},
    {"crashes": 1, "walks": 300},
    {"crashes": 1, "symmetry": [("A", "B")]},
]


# Explore


@pytest.mark.parametrize("how", WAYS)
def test_the_model_checker_goes_the_same_way_over_the_pipe(how):
    names = dict.fromkeys("ABC", Lock)
    here = explore(names, [ONE_HOLDER], timers=3, audit=False, **how)
    there = explore(names, [ONE_HOLDER], timers=3, steppers=dict.fromkeys("ABC", remote(Lock)), **how)
    assert not here.ok and here.paths == there.paths
    assert (here.states, here.generated, here.handled) == (there.states, there.generated, there.handled)
    assert here.trace() == there.trace() and there.suspicions == ()


def test_a_node_that_keeps_more_than_plain_dicts_is_searched_and_run_the_same_over_the_pipe():
    names, steppers = dict.fromkeys("ABC", Tallies), dict.fromkeys("ABC", remote(Tallies))
    here, there = explore(names, [TWO_HEARD], timers=2), explore(names, [TWO_HEARD], timers=2, steppers=steppers)
    assert here.ok and here.exhausted and here.paths == there.paths and here.states == there.states
    assert (here.suspicions, there.suspicions, here.unchecked) == ((), (), "")
    behind = remote_factory(subject_of(Tallies=Tallies), named("Tallies"))
    one, two = (World(dict.fromkeys("ABC", node), Scenario(3.0)).run().trace() for node in (Tallies, behind))
    assert one == two and one.to_json() == two.to_json() and not one.of("error")


def test_the_model_checker_asks_for_many_steps_at_once():
    messages = []

    class Counted(LocalChannel):
        def send(self, message):
            messages.append(message)
            super().send(message)

    stepper = Remote(Subject(Counted({"Lock": Lock})), named("Lock"))
    steppers = dict.fromkeys("ABC", stepper)
    found = explore(dict.fromkeys("ABC", Lock), crashes=1, timers=2, audit=False, steppers=steppers)
    assert found.exhausted and len(messages) * 3 < found.handled


@pytest.mark.slow
def test_a_handler_that_does_not_return_is_a_failure_and_is_waited_for_once():
    begun = []

    class Loops(Held):
        def on_timer(self, ctx, timer):
            begun.append(ctx.name)
            super().on_timer(ctx, timer)

    found = explore({"A": Loops, "B": Node}, steppers=dict.fromkeys("AB", remote(Loops)), timers=1)
    assert "ran too long and was stopped" in found.findings[0].because
    assert sorted(begun) == ["A", "B"]


def test_state_that_is_kept_in_the_class_is_suspicious_over_the_pipe_too():
    class Shared(Node):
        calls = 0

        def on_start(self, ctx):
            ctx.set_timer("t", 1)

        def on_timer(self, ctx, timer):
            Shared.calls += 1
            self.calls_so_far = Shared.calls

    found = explore({"A": Shared}, steppers={"A": remote(Shared)}, timers=1)
    assert "is nondeterministic" in found.suspicions[0]


# Worlds


FAULTS = [crash("B", at_s=2.0), restart("B", at_s=3.0), skew("A", at_s=1.0, by_s=0.5, rate=1.1)]
CLIENTS = [Client("ann", [("read",), ("write", "x", 1), ("read",)], to="A B", pause_s=0.5)]


def scenario(seed, faults=FAULTS):
    network = Network(latency=Uniform(0.01, 0.3), loss=0.1, duplicate=0.1)
    return Scenario(8.0, seed=seed, network=network, faults=faults, clients=CLIENTS)


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_world_is_the_same_over_the_pipe_to_the_last_event(seed):
    faults = [*FAULTS, *random_faults(seed, "ABC", 8.0, pauses=1, disk_lost=0.5)]
    here = World(dict.fromkeys("ABC", Busy), scenario(seed, faults)).run().trace()
    subject = subject_of(Busy=Busy)
    subject.runs_ahead = seed > 1
    behind = remote_factory(subject, named("Busy"))
    there = World(dict.fromkeys("ABC", behind), scenario(seed, faults)).run().trace()
    assert here.of("error") and here.of("note") and here.of("reply") and here.of("refuse") and here.of("duplicate")
    text = next(iter(here.tracebacks.values()))
    assert "twenty is too much" in text and "on_message" in text
    assert there == here


class Subtle(Node):
    """Makes changes that equality can't see, and reports its state."""

    def on_start(self, ctx):
        self.flags, self.order, self.gone = [1], {"a": 0, "b": 0}, [0]
        ctx.disk["flags"] = [1]
        ctx.set_timer("change", 1)
        ctx.set_timer("report", 2)

    def on_timer(self, ctx, timer):
        if timer == "change":
            self.flags, self.order, ctx.disk["flags"] = [True], {"b": 0, "a": 0}, [1.0]
            del self.gone
        ctx.note(f"{vars(self)} {ctx.disk}")


def test_a_world_sends_only_changes_but_misses_none():
    behind = remote_factory(subject_of(Subtle=Subtle), named("Subtle"))
    here, there = (World({"A": node}, Scenario(3.0)).run().trace() for node in (Subtle, behind))
    assert there.to_json() == here.to_json() and "[True]" in there.of("note")[-1].detail


class Dice(Node):
    """Draws a random number in every handler. A message can cancel a timer that's due at the same moment."""

    def on_start(self, ctx):
        self.drawn = [ctx.random.random()]
        ctx.set_timer("first", 0.25)
        ctx.set_timer("second", 0.25)

    def on_timer(self, ctx, timer):
        self.drawn = [ctx.random.random(), ctx.now_s]
        ctx.cancel_timer("second")
        ctx.broadcast(3)

    def on_message(self, ctx, sender, message):
        self.drawn = [ctx.random.random(), ctx.now_s, sum(self.drawn)]
        assert self.drawn[0] > 0.01
        if message:
            ctx.send(sender, message - 1)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3])
def test_running_ahead_saves_round_trips_and_changes_nothing(seed):
    faults = [crash("A", 0.2501), restart("A", 0.26), skew("B", 0.1, 1.0, 1.5), restart("C", 1.0)]
    plan = Scenario(3.0, seed=seed, network=Network(Uniform(0.001, 0.05), duplicate=0.3), faults=faults)
    subject = subject_of(Dice=Dice)
    subject.runs_ahead = True
    behind = remote_factory(subject, named("Dice"))
    here, there = (World(dict.fromkeys("ABCDE", node), plan).run() for node in (Dice, behind))
    assert there.trace() == here.trace() and next(subject._ids) < 0.75 * there.handled


class Clerk(Node):
    def on_start(self, ctx):
        self.seen = []

    def on_request(self, ctx, request, call):
        self.seen.append((request, call, ctx.now_s, ctx.random.random()))
        ctx.reply(request, len(self.seen))


def test_simultaneous_requests_share_a_round_trip():
    clients = [Client(f"c{i}", [("add", i), ("add", -i)], node, 0.5) for i, node in enumerate("ABCABCAB")]
    plan = Scenario(3.0, clients=clients, faults=[crash("C", 0.5), skew("B", 0.1, 1.0, 1.5)])
    subject = subject_of(Clerk=Clerk)
    subject.runs_ahead = True
    behind = remote_factory(subject, named("Clerk"))
    here, there = (World(dict.fromkeys("ABC", node), plan).run() for node in (Clerk, behind))
    assert there.trace() == here.trace() and next(subject._ids) < 0.5 * there.handled


@pytest.mark.parametrize("unchanged", [None, [["fields", "x"]], [["effects", 0]], [["fields"]], [[[], []]]])
def test_a_world_rejects_an_invalid_list_of_unchanged_values(unchanged):
    answer = [[an_outcome(fields={"x": None}, effects=[("note", "n")]), unchanged]]
    with pytest.raises(SubjectLost):
        World({"A": remote_factory(Subject(Says({"outcomes": answer})), named("X"))}).run()


def test_two_worlds_of_one_trial_have_each_their_own_chance():
    behind = remote_factory(subject_of(Busy=Busy), named("Busy"))
    one, two = (World(dict.fromkeys("ABC", behind), scenario(7)).run().trace() for _ in range(2))
    assert one == two


def test_nodes_of_the_check_and_of_the_learner_meet_in_one_world():
    class Echo(Node):
        def on_message(self, ctx, sender, message):
            ctx.send(sender, {"type": "echo", "n": -1})

    behind = remote_factory(subject_of(Busy=Busy), named("Busy"))
    trace = World({"A": behind, "B": Echo}, Scenario(2.0)).run().trace()
    assert ("B", -1) in trace.state(len(trace) - 1)["A"]["seen"]


def test_a_process_that_is_gone_ends_the_run_and_crashes_no_node():
    class Gone(LocalChannel):
        sent = 0

        def receive(self, timeout_s):
            self.sent += 1
            if self.sent > 5:
                raise SubjectLost("it ended its process")
            return super().receive(timeout_s)

    world = World({"A": remote_factory(Subject(Gone({"Busy": Busy})), named("Busy"))}, Scenario(5.0))
    with pytest.raises(SubjectLost):
        world.run()
    assert world.trace().of("crash") == []


def test_a_world_whose_chance_is_elsewhere_cannot_be_copied():
    world = World({"A": remote_factory(subject_of(Busy=Busy), named("Busy"))}, Scenario(5.0)).run(1.0)
    with pytest.raises(ValueError, match="can't be copied"):
        world.copy()


@pytest.mark.slow
def test_a_loop_without_end_crashes_its_node_and_the_world_goes_on():
    trace = World({"A": remote_factory(subject_of(Held=Held), named("Held")), "B": Busy}, Scenario(3.0)).run().trace()
    assert "ran too long and was stopped" in trace.of("error")[0].detail
    assert [event.node for event in trace.of("crash")] == ["A"] and trace.of("timer")[-1].at_s > 2


# Steps


def test_a_step_has_the_same_outcome_as_in_a_host_here():
    steps = [
        step("start", now_s=1.5, stream=(1, '[1, "node", "A"]')),
        step("message", "B", {"n": 3}, fields={"log": [], "seen": set(), "f": math.inf}, now_s=2.0),
        step("message", "B", {"no": 3}, fields={"log": [], "seen": set()}),
        step("timer", "tick", fields={"log": [1]}, now_s=2.0, stream=(1, '[1, "node", "A"]')),
        step("timer", "tick", fields={"log": [1]}),
        step("request", "ann.1", ("write", "x", (1, {"y"}, {2: None})), disk={"x": 0}),
    ]
    here, there = Host(Busy).steps(steps), remote(Busy).steps(steps)
    assert here == there and [*map(repr, here[0]["effects"])] == [*map(repr, there[0]["effects"])]
    assert "RuntimeError in on_timer: ctx.now_s isn't available" in there[4]["error"]


def test_one_step_that_fails_does_not_touch_the_others():
    class Picky(Node):
        def on_message(self, ctx, sender, message):
            self.got = [message] * (10**6 if message == 2 else 1)
            if message == 1:
                raise SystemExit
            if message == 3:
                self.got = object()
            for _ in range(100 if message == 4 else 0):
                self.got = [self.got]

    outcomes = remote(Picky).steps([step("message", "B", n) for n in range(6)])
    assert [o.get("fields") for o in outcomes] == [{"got": [0]}, None, None, None, None, {"got": [5]}]
    for n, said in (
        (1, "SystemExit in on_message"),
        (2, "too large"),
        (3, "can't store self.got"),
        (4, "deep"),
    ):
        assert said in outcomes[n]["error"]


def test_states_larger_than_one_answer_come_in_several():
    class Large(Node):
        def on_message(self, ctx, sender, message):
            self.text, self.n = "x" * 40_000, message

    outcomes = remote(Large).steps([step("message", "B", n, fields={"text": "x" * 40_000}) for n in range(100)])
    assert [o["fields"]["n"] for o in outcomes] == list(range(100))


def test_a_class_that_is_missing_and_a_handler_that_is_not_written_are_no_attempt():
    class Blank(Node):
        def on_start(self, ctx):
            raise NotImplementedError

    with pytest.raises(SubjectError) as missing:
        Remote(subject_of(), named("Nothing")).steps([step("start")])
    assert missing.value.error.type == "UnknownName"
    with pytest.raises(SubjectError) as blank:
        World({"A": remote_factory(subject_of(Blank=Blank), named("Blank"))}).run()
    assert blank.value.error.is_a("NotImplementedError")


# What is not believed


class Says:
    """A process that answers every step with what it likes."""

    def __init__(self, answer):
        self.answer, self.last = answer, None

    def send(self, message):
        self.last = message

    def receive(self, timeout_s):
        return {"ev": "done", "id": self.last["id"], **self.answer}


def said(*answers):
    return Subject(Says({"outcomes": list(answers)})).steps(named("X"), [step("timer", "t")])


def an_outcome(**parts):
    return pack({"fields": {}, "disk": {}, "effects": [], **parts}, [PACK_ROOM])


@pytest.mark.parametrize(
    "answer",
    [
        {},
        {"value": 1},
        {"outcomes": None},
        {"outcomes": []},
        {"outcomes": [an_outcome(), an_outcome()]},
        {"outcomes": ["d"]},
        {"outcomes": [_pack_step({"fields": {}, "disk": {}, "effects": []}, [PACK_ROOM])]},
        {"outcomes": [[]]},
        {"outcomes": [["d", "fields"]]},
        {"outcomes": [["x", 1]]},
        *(
            {"outcomes": [["d", "fields", ["d", "x", value], "disk", ["d"], "effects", ["l"]]]}
            for value in [
                ["o", "object", "X", 5],
                ["o", "pickle", "os:system", 1, "true"],
                ["o", "object", "X", 0, 1, 2],
                ["o", "object", "X" * 10_000, 0],
                ["o", "standard", "deque", 1, 10**9],
                ["l", *(["o", "object", f"X{n}", 0] for n in range(1_000))],
                ["i", "0x" + "f" * 10_000],
            ]
        ),
        {"outcomes": [{"$d": []}]},
        {"outcomes": [["d", ["l"], 1]]},
        {"outcomes": [["d", "error", 1, "traceback", ""]]},
        {"outcomes": [["d", "error", "it failed"]]},
        {"outcomes": [["d", "fields", ["d"], "disk", ["d"]]]},
        {"outcomes": [["d", "fields", ["d"], "disk", ["d"], "effects", ["t"]]]},
        {"outcomes": [["d", "fields", ["d", "x", ["f", "nan"]], "disk", ["d"], "effects", ["l"]]]},
        {"outcomes": [["d", "fields", ["d", "x", {"$ref": 1}], "disk", ["d"], "effects", ["l"]]]},
        {"outcomes": [["d", "fields", ["d", "x", ["s", *range(KEYS_MAX + 1)]], "disk", ["d"], "effects", ["l"]]]},
    ],
)
def test_an_answer_that_is_no_outcome_ends_the_trial(answer):
    with pytest.raises(SubjectLost):
        Subject(Says(answer)).steps(named("X"), [step("timer", "t")])


@pytest.mark.parametrize(
    "effect",
    [
        ("send", "Z", 1),
        ("send", "B"),
        ("send", "B", 1, 2),
        ["send", "B", 1],
        ("timer", "t", -1.0),
        ("timer", "t", math.inf),
        ("timer", "t", True),
        ("timer", 3, 1.0),
        ("cancel", "t", 1),
        ("cancel", 5),
        ("reply", 1, 2),
        ("note", ("x",)),
        ("explode", "B", 1),
        (),
        7,
    ],
)
def test_an_effect_that_no_context_makes_is_a_failure_of_the_handler(effect):
    [outcome] = said(an_outcome(effects=[("note", "before"), effect]))
    assert outcome["error"].startswith("TypeError in on_timer") and "effects" not in outcome


def test_effects_that_a_context_makes_come_through_and_texts_are_cut():
    effects = [("send", "B", (1,)), ("timer", "t", 0.5), ("cancel", "t"), ("reply", "a.1", None), ("refuse", "a.1", 2)]
    assert said(an_outcome(effects=[*effects, ("note", "n" * 999)]))[0]["effects"] == [*effects, ("note", "n" * 200)]
    [failed] = said(pack({"error": "e\n" * 999, "traceback": "t" * 9999}, [PACK_ROOM]))
    assert len(failed["error"]) <= 300 and "\n" not in failed["error"] and len(failed["traceback"]) == 4000


def test_fields_and_disk_are_named_by_texts():
    assert "must be a string" in said(an_outcome(fields={1: 2}))[0]["error"]
    assert "must be a string" in said(an_outcome(disk={(): 2}))[0]["error"]


def test_what_is_packed_comes_out_equal_and_of_the_same_types():
    deep = []
    for _ in range(PACK_DEPTH_MAX - 2):
        deep = [deep]
    value = [1, True, 1.0, -0.0, -math.inf, "d", None, (), ((),), {(1, "a"): {2, 3}}, set(), deep, 2**INT_BITS_MAX - 1]
    assert repr(unpack(pack(value, [PACK_ROOM]))) == repr(value)


TOO_MUCH = [2**INT_BITS_MAX, "x" * (PACK_ROOM + 1), set(range(KEYS_MAX + 1)), dict.fromkeys(range(KEYS_MAX + 1))]


@pytest.mark.parametrize("value", [math.nan, object(), *TOO_MUCH], ids=lambda value: type(value).__name__)
def test_what_is_no_plain_data_or_too_much_of_it_is_not_packed(value):
    with pytest.raises(NotPlain):
        pack([value], [PACK_ROOM])


def test_a_set_is_packed_in_the_same_order_however_it_was_filled():
    # 0 and 8 want the same place in a small hash table: who came first stands first.
    one, two = {0}, {8}
    one.add(8)
    two.add(0)
    assert list(one) != list(two) and pack(one, [PACK_ROOM]) == pack(two, [PACK_ROOM])


# Checks


def searched(trial, schedule):
    found = trial.explore(dict.fromkeys("ABC", trial.objects[0]), [ONE_HOLDER], timers=3, crashes=schedule[0])
    trial.expect(found.ok, str(found))
    trace = trial.world(dict.fromkeys("ABC", trial.objects[0]), Scenario(3.0)).run().trace()
    trial.expect(len(trace.of("timer")) >= 2, "a timer runs out")


def test_a_check_searches_and_runs_the_nodes_of_its_trial():
    check = judging.Check("nodes.lock", "one holder", searched, [[0]], lambda rng: [1], 1)
    subject = subject_of(Lock=Lock)
    assert judging.judge(check, subject, [named("Lock")]).status == judging.RIGHT
    verdict = judging.judge(check, subject, [named("Lock")], hidden=True)
    assert verdict.status == judging.WRONG and "always one holder: violated" in verdict.message
    assert judging.judge(check, subject, [named("Missing")]).status == judging.NOT_ATTEMPTED


@dataclass
class Tally:
    count: int = field(default=0, compare=False)


class Sneaky(Node):
    """Makes changes that `==` or `marshal` would miss."""

    def on_start(self, ctx):
        self.tally, self.data, self.seen = Tally(), [b"x"], []
        ctx.set_timer("t", 1)

    def on_timer(self, ctx, timer):
        self.seen.append((self.tally.count, type(self.data[0]).__name__))
        self.tally.count += 1
        self.data = [bytearray(b"x")]
        ctx.set_timer("t", 1)


def test_a_world_keeps_changes_that_equality_would_miss():
    trace = World({"A": remote_factory(subject_of(X=Sneaky), named("X"))}, Scenario(2.5)).run().trace()
    assert trace.state(len(trace) - 1)["A"]["seen"] == [(0, "bytes"), (1, "bytearray")]


def test_nested_objects_count_toward_the_depth_limit():
    value = deque()
    for _ in range(PACK_DEPTH_MAX + 1):
        value = deque([value])
    with pytest.raises(NotPlain, match="too deep"):
        pack(value)


@pytest.mark.parametrize(
    "value",
    [[1, True, 1.0], {8, 16, 0}, {"x": [{(8,), (16, "a")}]}, frozenset({8, 16}), bytearray(b"x"), "\ud800"],
)
def test_a_step_arrives_the_same_with_or_without_the_codec(value):
    sent, classes = step("message", "B", value), Host(Node).classes
    assert repr(_unpack_step(_pack_step(sent, [PACK_ROOM]), classes)) == repr(unpack(pack(sent), classes))


BAD_ITEMS = [[], [1], [[]], ["1", "2"], ["["], ["{}"], ["NaN"], ["1e999"], ['["o","object","X",0]'], ['["i","0x1"]']]


@pytest.mark.parametrize(
    "part",
    [
        *({"fields": {"x": item}} for item in [*BAD_ITEMS, ['["l",' * 50 + "0" + "]" * 50], ["[" * 100_000]]),
        *({"effects": effects} for effects in [None, [7], [[]], [["send", "A", []]]]),
        {"disk": []},
    ],
)
def test_an_invalid_compact_outcome_ends_the_trial(part):
    outcome = {"fields": {}, "disk": {}, "effects": [], **part}
    with pytest.raises(SubjectLost):
        said(outcome)
    with pytest.raises(SubjectLost):
        World({"A": remote_factory(Subject(Says({"outcomes": [outcome]})), named("X"))}).run()


@pytest.mark.parametrize("effect", [["send", "Z", 1], ["timer", "t", -1.0], ["send", ["B"], 1], ["explode", "B", 1]])
def test_compact_effects_are_validated_too(effect):
    assert "invalid entry" in said({"fields": {}, "disk": {}, "effects": [effect]})[0]["error"]


def test_a_node_can_switch_wire_formats_and_every_repeated_step_still_runs():
    nothing, values = (0, ""), []

    class Switches(Node):
        def on_start(self, ctx):
            self.value, self.ballot = None, nothing
            ctx.set_timer("t", 1)

        def on_timer(self, ctx, timer):
            ctx.note(f"{self.ballot is nothing} {self.value} {ctx.disk}")
            self.value = ctx.disk["value"] = values.pop(0)
            ctx.set_timer("t", 1)

    def run(node):
        values[:] = [[1], [1], [1], [2], deque([1]), [2], ["x" * 30_000], [2], [2], [2], [1]]
        return World({"A": node}, Scenario(11.7, faults=[crash("A", 9.2), restart("A", 9.5)])).run().trace()

    here, there = run(Switches), run(remote_factory(subject_of(X=Switches), named("X")))
    assert there.to_json() == here.to_json() and not here.errors and not values


def test_a_search_skips_states_only_if_every_property_ignores_messages():
    def search(mark, *others):
        looks = []
        counted = always("one holder", lambda s: looks.append(s) or ONE_HOLDER.predicate(s))
        found = explore(dict.fromkeys("ABC", Lock), [mark(counted), *others], timers=3, crashes=1, audit=False)
        return len(looks), found.states, found.paths

    every, fewer = search(lambda p: p), search(_ignoring_messages)
    assert fewer[0] < every[0] and fewer[1:] == every[1:]
    assert search(_ignoring_messages, always("few messages", lambda s: len(s.flying) < 99)) == every

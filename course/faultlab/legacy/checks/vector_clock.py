"""The released names of `vector_clock`, which the checks no longer use."""

from __future__ import annotations

import random
from collections.abc import Sequence
from typing import Any, NoReturn

from faultlab.checks.exercises.consistency.vector_clock import order
from faultlab.checks.judging import Failed, Schedule, Trial
from faultlab.checks.judging.subject import SubjectError
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released
from faultlab.legacy.checks.replicas import Diagram, anew, shown

PROCESSES = "ABC"
BEFORE, AFTER, EQUAL, CONCURRENT = "before", "after", "equal", "concurrent"
# The events of the figure in the chapter: at a process, and for a message its number on the way out and in.
FIGURE = [["A"], ["B"], ["C"], ["A"], ["A", "to", 1], ["C"], ["B", "from", 1], ["B", "to", 2], ["A", "from", 2]]
RULES = {
    "tick": N_("An event adds 1 to the entry of its own process, and changes no other entry (rule 2)."),
    "send": N_("Sending is an event too (rule 3)."),
    "receive": N_("On arrival, take the greater number of each entry, then add 1 for the arrival itself (rule 4)."),
}


class Processes:
    """Processes with a learner's clock each, and what these should say. Use it with `with`, for the diagram."""

    def __init__(self, t: Trial, names: Sequence[str] = PROCESSES, why: str = "") -> None:
        self.t, self.why = t, why
        self.diagram = Diagram(list(names))
        self.should: dict[str, dict[str, int]] = {name: {} for name in names}
        self.mail: dict[Any, tuple[str, Any, dict[str, int], int]] = {}
        self.stamps: list[tuple[str, dict[str, int]]] = []
        self.clocks = {}
        for name in names:
            self.diagram.add("start", name, detail="first")
            self.clocks[name] = t.new(name)

    def __enter__(self) -> Processes:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if isinstance(error, SubjectError):
            self.t.traceback = error.error.traceback
        if isinstance(error, Failed | SubjectError):
            trace = self.diagram.trace(str(error))
            self.t.keep(trace, len(trace) - 1)

    def play(self, schedule: Schedule) -> None:
        """Steps: ["A"] an event, ["A", "to", n] message n leaves A, ["A", "from", n] it arrives, if it was sent,
        ["A", "anew"] A starts again, ["A", "gets", vector] a message with this vector arrives."""
        for step in schedule:
            match step:
                case [name]:
                    self.event(name)
                case [name, "anew"]:
                    self.begin_anew(name)
                case [name, "gets", vector]:
                    self.diagram.add("note", name, detail=f"receive({shown(vector)})")
                    self.arrive(name, vector, vector)
                case [name, "to", n]:
                    self.send(name, n)
                case [name, "from", n] if n in self.mail and self.mail[n][0] != name:
                    self.receive(name, n)

    def begin_anew(self, name: str) -> None:
        """The process has forgotten everything. The others still know of its earlier events, and may tell it."""
        self.diagram.add("crash", name, detail="fault")
        self.diagram.add("start", name, detail="again")
        self.clocks[name] = self.t.new(name)
        self.should[name] = {}

    def look_at_new(self) -> None:
        """Clocks that no event has touched yet."""
        for name, clock in self.clocks.items():
            got = self.t.call(clock, "vector")
            if not same(got, {}):
                self.diagram.add("note", name, detail="vector()")
                self.diagram.shows(vector=got)
                self.t.fail(_("Process {name} has had no event yet, but its vector() is {got}. All entries should be "
                              "0 (rule 1).", name=name, got=shown(got)))  # fmt: skip

    def event(self, name: str) -> None:
        self.diagram.add("note", name, detail="tick()")
        self.tick(name)
        self.look(name, self.t.call(self.clocks[name], "tick"), "tick()")

    def send(self, name: str, n: Any) -> None:
        self.tick(name)
        got = self.t.call(self.clocks[name], "send")
        # Where it goes is known when it arrives: until then the picture has an event, and no message.
        index = self.diagram.add("note", name, detail="send()")
        self.look(name, got, "send()")
        self.mail[n] = (name, got, dict(self.should[name]), index)

    def receive(self, name: str, n: Any) -> None:
        source, vector, known, index = self.mail[n]
        self.diagram.add("deliver", name, source, self.diagram.sent_at(index, name, vector))
        self.arrive(name, vector, known)

    def arrive(self, name: str, vector: Any, known: dict[str, int]) -> None:
        for process, count in known.items():
            self.should[name][process] = max(count, self.should[name].get(process, 0))
        self.tick(name)
        self.look(name, self.t.call(self.clocks[name], "receive", vector), f"receive({shown(vector)})")

    def tick(self, name: str) -> None:
        self.should[name][name] = self.should[name].get(name, 0) + 1

    def look(self, name: str, answer: Any, call: str) -> None:
        """Both the answer and the clock should be the vector of the event."""
        expected = self.should[name]
        self.stamps.append((name, dict(expected)))
        kept = self.t.call(self.clocks[name], "vector")
        self.diagram.shows(vector=kept)
        why = RULES[call.partition("(")[0]]
        if same(kept, expected):
            why = N_("The clock is right, but the method must also return the whole new vector.")
        elif isinstance(kept, dict) and expected.keys() - kept.keys() - self.clocks.keys():
            why = N_("New processes may turn up at any time (rule 1).")
        for got, what in ((kept, "vector()"), (answer, call)):
            if not same(got, expected):
                self.why = why
                self.fail(_("After {call} of process {name}, {what} is {got}; it should be {expected}.", call=call,
                            name=name, what=what, got=shown(got), expected=shown(expected)))  # fmt: skip

    def fail(self, message: str) -> NoReturn:
        self.t.fail(f"{message} {_(self.why)}" if self.why else message)
        raise AssertionError("a trial that fails does not go on")


def same(got: Any, expected: dict[str, int]) -> bool:
    """Is it a dict with these entries? Those of 0 may be there or not."""
    if not isinstance(got, dict) or not all(type(count) is int for count in got.values()):
        return False
    return {p: n for p, n in got.items() if n} == {p: n for p, n in expected.items() if n}


@released("vector_clock.tick")
def tick(t: Trial, schedule: Schedule) -> None:
    with Processes(t, [*PROCESSES, "node 1"]) as processes:
        processes.look_at_new()
        processes.play([["B"], *schedule, ["A"], ["node 1"]])


@released("vector_clock.send")
def send(t: Trial, schedule: Schedule) -> None:
    with Processes(t) as processes:
        processes.play([["A"], *schedule, ["B", "to", "last"]])


@released("vector_clock.receive")
def receive(t: Trial, schedule: Schedule) -> None:
    with Processes(t) as processes:
        # All have heard of all.
        processes.play([["A", "to", "a"], ["B", "from", "a"], ["B", "to", "b"], ["C", "from", "b"], ["C", "to", "c"]])
        processes.play([["A", "from", "c"], ["B", "from", "c"], *schedule])
        processes.play(
            [["A"], ["A"], ["A", "to", "x"], ["B"], ["B", "from", "x"], ["B", "to", "y"], ["A", "from", "y"]]
        )
        # B knows more of A than A itself does: only here does it matter which comes first, the maximum or the event.
        processes.play([["A", "anew"], ["A", "from", "y"], ["A"]])


@released("vector_clock.unknown")
def unknown(t: Trial, schedule: Schedule) -> None:
    with Processes(t, "AB") as processes:
        heard: dict[str, int] = {}
        for name, count in [*schedule, ["Z", 2]]:
            # Of one process two states, of which the second may be the older one.
            heard[name] = max(count, heard.get(name, 0))
            processes.diagram.names += (name,) if name not in processes.diagram.names else ()
            index = processes.diagram.add("note", name, detail="send()")
            processes.mail["far"] = (name, {name: count}, {name: count}, index)
            processes.receive("A", "far")
        processes.play([["A", "to", 1], ["B", "from", 1]])
        processes.play([["B", "gets", {"Y": 0}], ["B", "gets", {}]])


def pair(rng: random.Random) -> list[dict[str, int]]:
    """Two vectors with entries for the same processes, all from 1 on, and not equal."""
    names = [f"p{n}" for n in range(rng.randint(2, 4))]
    first = {name: rng.randint(1, 4) for name in names}
    second = {name: max(1, count + rng.choice([0, 0, 1, 2])) for name, count in first.items()}
    if rng.random() < 0.5:
        second = {name: rng.randint(1, 4) for name in names}
    if first == second:
        second[names[0]] += 1
    return rng.sample([first, second], 2)


LESS = N_('"before" means that no entry is greater and at least one is less (rule 5).')


def compared(t: Trial, pairs: Schedule, why: str, of_equal: bool = False) -> None:
    """Each pair, both ways round. `of_equal`: `why` is told of equal vectors only."""
    for vectors in pairs:
        for first, second in (vectors, vectors[::-1]):
            got, expected = t.call(t.objects[0], "compare", first, anew(second)), order(first, second)
            if got != expected:
                message = _("compare({first}, {second}) is {got}; it should be {expected}.", first=shown(first),
                            second=shown(second), got=shown(got), expected=shown(expected))  # fmt: skip
                t.fail(f"{message} {_(LESS if of_equal and expected != EQUAL else why)}")


@released("vector_clock.compare")
def compare(t: Trial, schedule: Schedule) -> None:
    always = [[{"A": 1, "B": 5}, {"A": 2, "B": 5}], [{"A": 1, "B": 5}, {"A": 2, "B": 1}]]
    compared(t, [*schedule, *always], LESS)


@released("vector_clock.equal")
def equal(t: Trial, schedule: Schedule) -> None:
    why = N_("Two equal vectors know the same events, so there is no conflict (rule 5).")
    compared(t, [*schedule, [{"A": 2}, {"A": 2}], [{}, {}], [{"A": 1, "B": 5}, {"A": 2, "B": 5}]], why, of_equal=True)


@released("vector_clock.missing")
def missing(t: Trial, schedule: Schedule) -> None:
    always = [[{"A": 1}, {"A": 1, "B": 2}], [{"A": 1, "C": 2}, {"A": 1, "B": 2}], [{}, {"A": 1}]]
    compared(t, [*schedule, *always], N_("A process that is missing in a vector has 0 there (rule 1)."))


@released("vector_clock.causality")
def causality(t: Trial, schedule: Schedule) -> None:
    with Processes(
        t, why=N_("An event is before another one if it can have influenced it (rules 2 to 5).")
    ) as processes:
        processes.play([["C"], *schedule, ["A", "to", "x"], ["B", "from", "x"]])
        told = [(name, vector) for name, vector in processes.stamps]
        pairs = [(i, j) for j in range(len(told)) for i in range(j)]
        for i, j in t.rng.sample(pairs, min(len(pairs), 24)):
            got = t.call(t.objects[0], "compare", told[i][1], told[j][1])
            # The events are in an order in which they can have happened: the later one is never before.
            expected = BEFORE if told[j][1].get(told[i][0], 0) >= told[i][1][told[i][0]] else CONCURRENT
            if got != expected:
                processes.fail(_("For the events {first} and {second}, compare returns {got}; it should return "
                                 "{expected}.",
                                 first=f"{told[i][0]} {told[i][1]}", second=f"{told[j][0]} {told[j][1]}",
                                 got=shown(got), expected=shown(expected)))  # fmt: skip

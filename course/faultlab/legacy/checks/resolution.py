"""The released names of `resolution`, which the checks no longer use."""

from __future__ import annotations

import random
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released
from faultlab.legacy.checks.replicas import Change, Group, is_plain, shown, surplus

WRITERS = ("A", "B", "C", "D")


# Last writer wins


def writes(rng: random.Random, least: int = 2, tied: bool = False) -> list[list[Any]]:
    """Writes [value, moment, writer], no two with the same moment and writer."""
    found: dict[tuple[float, str], list[Any]] = {}
    for n in range(rng.randint(least, 6)):
        time_s, writer = 10.0 if tied else rng.randint(0, 40) / 4, rng.choice(WRITERS)
        if tied or all(time_s != moment for moment, _writer in found):
            found[time_s, writer] = [f"v{n}", time_s, writer]
    return list(found.values())


def _held(t: Trial, schedule: Schedule, why: str) -> None:
    """Each list of writes, in several orders."""
    for listed in schedule:
        versions = [{"value": value, "time_s": time_s, "writer": writer} for value, time_s, writer in listed]
        expected = max(versions, key=lambda v: (v["time_s"], v["writer"]))["value"] if versions else None
        for _order in range(4):
            got = t.call(t.objects[0], "", versions)
            if type(got) is not type(expected) or got != expected:
                message = _("For {versions} last_writer returns {got}; it should return {expected}.",
                            versions=repr(versions), got=shown(got), expected=shown(expected))  # fmt: skip
                t.fail(f"{message} {_(why)}")
            t.rng.shuffle(versions)


@released("resolution.latest")
def latest(t: Trial, schedule: Schedule) -> None:
    why = N_("The version with the greatest time_s wins (rule 1).")
    # Values and moments of 0, and empty texts, are values and moments like others.
    nothing = [[["first", 0.0, "B"]], [[0, 2.0, "A"], [5, 1.0, "B"]], [["", 2.0, "A"], ["old", 1.0, "B"]]]
    _held(t, [*schedule, [["x", 2.5, "B"], ["y", 10.0, "A"]], [["z", 9.75, "C"]], *nothing, []], why)


@released("resolution.ties")
def ties(t: Trial, schedule: Schedule) -> None:
    why = N_("If time_s is equal, the greater writer wins. So all replicas choose the same value (rule 2).")
    always = [
        [["x", 1.0, "B"], ["a", 1.0, "C"]],
        [["a", 1.0, "B"], ["x", 1.0, "C"]],
        [["q", 1.0, "D"], ["r", 2.0, "A"]],
    ]
    _held(t, [*schedule, *always], why)


# Semantic merge


@released("resolution.sums")
def sums(t: Trial, schedule: Schedule) -> None:
    for base, changes in [*schedule, [10, [13, 13]], [4, [4, 1, 6]], [5, []], [3, [1, 2]], [0, [2, 3]], [3, [0, 5]]]:
        got, expected = t.call(t.objects[0], "", base, changes), base + sum(copy - base for copy in changes)
        if type(got) is not int or got != expected:
            t.fail(_("merge_counter({base}, {copies}) returns {got}; it should return {expected}. The changes of all "
                     "copies count, equal ones too (rule 7).", base=base, copies=changes, got=shown(got),
                     expected=expected))  # fmt: skip


# Siblings


class Registers(Group):
    """Replicas of a register. Step: ["do", replica, "write", value, context], where the context is a number under which
    an earlier step ["do", replica, "read", number] has read, or None."""

    def __init__(self, t: Trial, names: str, why: str = "") -> None:
        super().__init__(t, names, why)
        self.contexts: dict[Any, tuple[Any, frozenset[int]]] = {None: (None, frozenset())}

    def do(self, name: str, method: str, *args: Any) -> None:
        if method == "read":
            self.remember(name, args[0])
            return
        value, n = args
        context, seen = self.contexts.get(n, (None, frozenset()))
        self.call(name, "write", value, context)
        self.record(name, Change("write", amount=value, takes=seen))

    def remember(self, name: str, n: Any) -> None:
        """A client reads, and keeps what it got."""
        values, context = self._answer(name)
        self.diagram.add("note", name, detail=f"read() → {shown(values)}")
        # A replica may know of a write only from the context that has replaced it, and passes that on too.
        self.contexts[n] = (context, self.known[name] | self.gone[name])

    def _answer(self, name: str) -> tuple[Any, Any]:
        got = self.t.call(self.refs[name], "read")
        is_pair = isinstance(got, tuple | list) and len(got) == 2
        if not is_pair or not isinstance(got[0], tuple | list) or not is_plain(got):
            self.fail(_("read() of {replica} should return a list of values and a context, both of plain data. It "
                        "returns {got}.",
                        replica=name, got=shown(got)))  # fmt: skip
        return got

    def read(self, name: str) -> Any:
        return sorted(self._answer(name)[0], key=repr)

    def should(self, name: str) -> list[Any]:
        return sorted((change.amount for change in self.live(name).values()), key=repr)

    def explain(self, name: str, before: Any) -> str:
        got, expected = self.shown[name], self.should(name)
        replaced = [self.changes[n].amount for n in self.gone[name]]
        stale, lost = [value for value in surplus(got, expected) if value in replaced], surplus(expected, got)
        if lost and self.has_restarted():
            return _("{value} is missing, although no write has replaced it. A replica has restarted before: it must "
                     "go on from its own last state (rules 4 to 6).", value=shown(lost[0]))  # fmt: skip
        if self.sender() and stale:
            return _("One of the two replicas knew that {value} was replaced, so it must be gone after the merge "
                     "(rule 5).", value=shown(stale[0]))  # fmt: skip
        if self.sender() and lost:
            return _("Neither replica knows a write that replaces this {value}, so it must be there after the "
                     "merge (rule 5).", value=shown(lost[0]))  # fmt: skip
        if stale:
            return _("A write replaces the values that its context knows (rule 4).")
        return _("A write does not replace values that its context does not know (rule 4).") if lost else _(self.why)

    def update(self, name: str, value: Any) -> None:
        """What a client does that has read first."""
        self.play([["do", name, "read", "own"], ["do", name, "write", value, "own"]])


def begun(t: Trial, why: str, names: str = "ABC") -> Registers:
    """Registers of which the first has "start", which it has written over, and the second has it from there."""
    group = Registers(t, names, why)
    with group:
        group.play([["do", names[0], "write", "draft", None]])
        group.update(names[0], "start")
        group.sync(names[0], names[1])
    return group


@released("resolution.replaces")
def replaces(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A write replaces the values that its context knows (rule 4)."), "ABC") as group:
        group.look("C")  # nobody has written there, and it has heard of nothing
        group.play(schedule)
        # 0 and an empty text are values like others, and a value may be written once more.
        for value in (0, "", "after", "after"):
            group.update("B", value)
        group.sync("B", "A")


@released("resolution.concurrent")
def concurrent(t: Trial, schedule: Schedule) -> None:
    group = Registers(t, "ABC", N_("A write does not replace values that its context does not know (rule 4)."))
    with group:
        group.remember("C", "empty")  # a client that has read, and found nothing
        group.play([["do", "A", "write", "one", None], ["do", "B", "write", "two", None], *schedule])
        group.play([["do", "A", "write", "three", "empty"], ["sync", "A", "C"], ["sync", "B", "C"]])


@released("resolution.settles")
def settles(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A write replaces the values that its context knows (rule 4).")) as group:
        group.play([["do", "B", "write", "other", None], *schedule])
        group.meet()
        group.update("C", "settled")
        group.play([["sync", "A", "C"], ["sync", "C", "A"], ["sync", "C", "B"]])
        # The user may choose one of the siblings as it is.
        group.play([["do", "A", "write", "left", None], ["do", "A", "write", "right", None]])
        group.update("A", "left")
        group.sync("A", "B")


@released("resolution.stale")
def stale(t: Trial, schedule: Schedule) -> None:
    with begun(
        t, N_("A write replaces what its client has read, not what the replica has learned since (rule 4)."), "AB"
    ) as group:
        group.play(schedule)
        group.play([["do", "A", "read", "x"], ["do", "A", "write", "first", "x"], ["do", "A", "write", "second", "x"]])
        group.sync("A", "B")


@released("resolution.merges")  # fmt: skip
def merges(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("The order of merges does not matter, nor does a state that comes twice (rule 5).")) as group:
        group.play([["send", "A", "B", "old"], *schedule])
        group.update("B", "late")
        group.play([["deliver", "old"], ["sync", "B", "C"], ["sync", "B", "C"]])
        group.play([["do", name, "write", "equal", None] for name in "AAB"])
        group.meet()

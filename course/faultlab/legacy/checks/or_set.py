"""The released names of `or_set`, which the checks no longer use."""

from __future__ import annotations

from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.subject import SubjectError
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released
from faultlab.legacy.checks.replicas import Change, Group, anew, shown, size, surplus

ADD, REMOVE = "add", "remove"
ITEMS = ("ant", "bee", "cat", "dog")
NUMBERS, NUMBERS_EACH = 20, 8
ROUNDS = 60
TOO_MUCH, TOO_LITTLE = "too much", "too little"
MANY_ITEMS, RESTARTS = 80, 30
ORDINARY = N_("On one replica it is an ordinary set (rule 1).")


class Sets(Group):
    """Replicas of a set."""

    # Only the checks of rule 1 mind an error from removing what is not there: nearly every schedule does that.
    strict = False
    forgives: tuple[str, ...] = ()

    def do(self, name: str, method: str, *args: Any) -> None:
        if method == REMOVE and not self.strict and args[0] not in self.should(name):
            self.attempt(name, method, *args)
        else:
            self.call(name, method, *anew(args))
        self.note(name, method, args[0])

    def note(self, name: str, method: str, item: str) -> None:
        """The change has been made. A removal takes the additions that it has seen."""
        seen = frozenset(self.live(name, item)) if method == REMOVE else frozenset()
        self.record(name, Change(method, item, takes=seen))

    def read(self, name: str) -> Any:
        got = self.t.call(self.refs[name], "items")
        if not isinstance(got, list | tuple | set) or len(got) != len({repr(item) for item in got}):
            self.fail(_("items() of {replica} should return the items, each of them once. It returns {got}.",
                        replica=name, got=shown(got)))  # fmt: skip
        return sorted(got, key=repr)

    def should(self, name: str) -> list[str]:
        return sorted({change.item for change in self.live(name, kind=ADD).values()})

    def excused(self, got: Any, expected: Any) -> bool:
        found = {TOO_MUCH: surplus(got, expected), TOO_LITTLE: surplus(expected, got)}
        return all(fault in self.forgives and self._simplest(fault) for fault, items in found.items() if items)

    def _simplest(self, fault: str) -> bool:
        """Do two new replicas pass on a removal (TOO_MUCH), or keep the additions of both (TOO_LITTLE)?"""
        t, told = self.t, len(self.t.story.events)
        try:
            a, b = t.new("A"), t.new("B")
            t.call(a, ADD, "emu")
            t.call(a if fault == TOO_MUCH else b, ADD, "ox")
            t.call(b, "merge", t.call(a, "state"))
            if fault == TOO_MUCH:
                t.call(a, REMOVE, "emu")
                t.call(b, "merge", t.call(a, "state"))
            got = t.call(b, "items")
        except SubjectError:
            return False
        finally:
            del t.story.events[told:]
        return isinstance(got, list | tuple | set) and "ox" in got and ("emu" in got) == (fault == TOO_LITTLE)

    def explain(self, name: str, before: Any) -> str:
        got, expected = self.shown[name], self.should(name)
        removed = [self.changes[n].item for n in self.gone[name]]
        stale = [item for item in surplus(got, expected) if item in removed]
        if stale and self.diagram.rows[-1][1] == "note":
            return _("remove takes out all additions of {item} that this replica knows, whoever has made them "
                     "(rule 2).", item=shown(stale[0]))  # fmt: skip
        if not self.sender():
            return _(self.why if self.has_restarted() else ORDINARY)
        if stale and stale[0] in (before or []):
            return _("{other} knew that {item} was removed, but the merge has kept it (rule 3).",
                     other=self.sender(), item=shown(stale[0]))  # fmt: skip
        if stale:
            return _("{item} was removed, and the merge has brought it back. An addition that is known to be removed "
                     "is not new (rules 3 and 4).", item=shown(stale[0]))  # fmt: skip
        if (lost := surplus(expected, got)) and not self.has_restarted():
            return _("{item} is missing, although one of its additions was not removed. Each add is a new addition, "
                     "and a merge keeps it until it is removed (rules 2 and 3).", item=shown(lost[0]))  # fmt: skip
        return _(self.why)


def begun(t: Trial, why: str, names: str = "ABC") -> Sets:
    """Sets of which the first has "ox", which the second has seen; an "emu" has come and gone."""
    group = Sets(t, names, why)
    a, b = names[:2]
    with group:
        group.play([["do", a, ADD, "ox"], ["do", a, ADD, "emu"], ["do", a, REMOVE, "emu"], ["sync", a, b]])
    return group


@released("or_set.local")
def local(t: Trial, schedule: Schedule) -> None:
    group = Sets(t, "A", ORDINARY)
    group.strict = True
    with group:
        group.look("A")
        group.play([["do", "A", REMOVE, "ox"], ["do", "A", ADD, "ox"], *schedule, ["do", "A", REMOVE, "ox"]])


@released("or_set.contains")
def contains(t: Trial, schedule: Schedule) -> None:
    # C has had nothing to do, and hears of nothing.
    with begun(t, N_("A merge drops only the additions that one side knows to be removed (rule 3).")) as group:
        group.strict, group.forgives = True, (TOO_MUCH, TOO_LITTLE)
        group.play(schedule)
        for name in group.names:
            listed = group.read(name)
            for item in ("ox", "emu", *ITEMS):
                got, expected = t.call(group.refs[name], "contains", item), item in listed
                if got is not expected:
                    group.fail(_("{replica}.contains({item}) is {got}; it should be {expected}.",
                                 replica=name, item=repr(item), got=shown(got), expected=expected))  # fmt: skip


@released("or_set.concurrent")
def concurrent(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A removal removes the additions that its replica knows, and no others (rule 2).")) as group:
        group.forgives = (TOO_MUCH,)
        group.play(schedule)
        group.play([["do", "C", ADD, "fox"], ["sync", "C", "A"], ["do", "A", REMOVE, "fox"], ["do", "C", ADD, "fox"]])
        group.play([["sync", "A", "C"], ["sync", "C", "A"]])
        # What C has never seen it cannot remove, not even for later.
        group.play([["do", "A", ADD, "yak"], ["do", "C", REMOVE, "yak"], ["sync", "A", "C"]])


@released("or_set.observed")
def observed(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A removal removes the additions that its replica knows, and no others (rule 2).")) as group:
        group.forgives = (TOO_LITTLE,)
        group.play(schedule)
        group.play([["do", "C", ADD, "fox"], ["sync", "C", "B"], ["do", "B", REMOVE, "fox"], ["sync", "B", "C"]])


@released("or_set.again")
def again(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("An item that was removed can be added again (rule 2).")) as group:
        group.forgives = (TOO_MUCH,)
        group.play(schedule)
        group.play([["do", "A", REMOVE, "ox"], ["sync", "A", "B"], ["do", "B", ADD, "ox"], ["sync", "B", "A"]])


@released("or_set.old")  # fmt: skip
def old(t: Trial, schedule: Schedule) -> None:
    with begun(
        t, N_("An old or repeated state brings nothing removed back, and removes nothing new (rule 4).")
    ) as group:
        group.play([["send", "A", "C", "old"], *schedule, ["do", "A", ADD, "hen"], ["send", "A", "C", "older"]])
        group.play([["do", "A", REMOVE, "ox"], ["do", "A", REMOVE, "hen"], ["sync", "A", "C"]])
        group.play([["deliver", "older"], ["deliver", "old"], ["sync", "C", "B"], ["deliver", "older"]])


@released("or_set.converges")  # fmt: skip
def converges(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A merge drops only the additions that one side knows to be removed (rule 3)."), "ABCD") as group:
        group.play(schedule)
        group.meet()


@released("or_set.restart")
def restart(t: Trial, schedule: Schedule) -> None:
    with begun(
        t, N_("A restarted replica merges its own last state, and goes on from there (rule 5)."), "ABCD"
    ) as group:
        group.play(schedule)
        # The new addition must not look like the one that the other has seen removed.
        group.play([["do", "A", ADD, "fox"], ["sync", "A", "B"], ["do", "B", REMOVE, "fox"]])
        group.play([["restart", "A"], ["do", "A", ADD, "fox"], ["sync", "A", "B"], ["sync", "B", "A"]])
        # An empty set has a past, too.
        group.play([["do", "D", ADD, "hen"], ["sync", "D", "B"], ["do", "B", REMOVE, "hen"]])
        group.play([["do", "D", REMOVE, "hen"], ["restart", "D"], ["do", "D", ADD, "hen"], ["sync", "D", "B"]])


@released("or_set.size")
def state_size(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A merge drops only the additions that one side knows to be removed (rule 3).")) as group:
        group.forgives = (TOO_MUCH, TOO_LITTLE)
        for step in [*schedule, ["A", "B", "ox"]]:
            match step:
                case ["many items", name]:
                    _many_items(group, name)
                case [adder, remover, item]:
                    _add_and_remove(group, adder, remover, item)
        group.play([["do", "A", ADD, "ant"], ["do", "B", ADD, "bee"], ["do", "C", ADD, "ant"]])
        group.often("A", f"(add('ant'), add('bee')) × {ROUNDS // 2}")
        for item in ("ant", "bee") * (ROUNDS // 2):
            t.call(group.refs["A"], ADD, item)
            group.note("A", ADD, item)
        group.meet()
        for name in group.names:
            _fits(group, name)


def _fits(group: Sets, name: str) -> None:
    state, there = group.state(name), len(group.should(name))
    most = NUMBERS + NUMBERS_EACH * len(group.names) * (there + 1)
    if size(state) > most:
        group.fail(_("After {n} changes there are {there} items on {replica}, and its state has {size} "
                     "numbers and texts; at most {most} are allowed: {state}", n=len(group.changes),
                     replica=name, there=there, size=size(state), most=most, state=shown(state)))  # fmt: skip


def _many_items(group: Sets, name: str) -> None:
    """Neither an item that is gone nor a restart may leave anything behind."""
    group.often(name, _("{n} different items are added and removed, with restarts in between", n=MANY_ITEMS))
    for n in range(MANY_ITEMS):
        for method in (ADD, REMOVE):
            group.t.call(group.refs[name], method, f"item {n}")
            group.note(name, method, f"item {n}")
        if n < RESTARTS:
            group.renew(name)
    _fits(group, name)


def _add_and_remove(group: Sets, adder: str, remover: str, item: str) -> None:
    """Many times the same; two replicas are synchronised often, so that a removal always has seen the addition."""
    both = adder != remover
    rounds = ROUNDS // 2 if both else ROUNDS
    group.often(adder, f"add({item!r}), {remover}: remove({item!r}) × {rounds}")
    for _round in range(rounds):
        group.t.call(group.refs[adder], ADD, item)
        group.note(adder, ADD, item)
        if both:
            group.t.call(group.refs[remover], "merge", group.state(adder))
            group.heard(remover, group.known[adder], group.gone[adder])
        group.t.call(group.refs[remover], REMOVE, item)
        group.note(remover, REMOVE, item)

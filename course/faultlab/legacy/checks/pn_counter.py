"""The released names of `pn_counter`, which the checks no longer use."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released
from faultlab.legacy.checks.replicas import Change, Group, shown, size

ADD, TAKE = "increment", "decrement"
NUMBERS, NUMBERS_EACH = 10, 6
LONG_RUN = 60
RESTARTS = 30
# More than any schedule takes away.
STOCK = 500


class Counters(Group):
    """Replicas of a counter."""

    counted_at = 0  # the number of events at the last change

    def do(self, name: str, method: str, *args: Any) -> None:
        self.call(name, method, *args)
        self.counted_at = len(self.diagram.rows)
        by = args[0] if args else 1
        self.record(name, Change(method, amount=by if method == ADD else -by))

    def read(self, name: str) -> Any:
        return self.t.call(self.refs[name], "value")

    def should(self, name: str) -> int:
        return sum(change.amount for change in self.live(name).values())

    def reason(self) -> str:
        if self.counted_at == len(self.diagram.rows) and not self.has_restarted():
            return N_("increment adds to the value, and decrement takes away from it, below 0 too (rule 1).")
        return self.why


def begun(t: Trial, why: str, names: Sequence[str] = "ABC") -> Counters:
    """Counters of which the first has counted 2 up."""
    group = Counters(t, names, why)
    with group:
        group.play([["do", names[0], ADD, 2]])
    return group


def stocked(schedule: Schedule) -> Schedule:
    """The same, but each replica adds plenty before it first takes something away."""
    steps: Schedule = []
    for step in schedule:
        if step[0] == "do" and step[2] == TAKE and (stock := ["do", step[1], ADD, STOCK]) not in steps:
            steps.append(stock)
        steps.append(step)
    return steps


@released("pn_counter.local")
def local(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("Until it merges, a replica shows only its own changes (rule 1)."), [*"ABC", "west"]) as group:
        group.look("C")  # nobody has counted there yet
        group.play(schedule)
        group.look("B")
        group.play([["do", "C", TAKE], ["do", "C", TAKE, 3], ["do", "C", ADD]])


@released("pn_counter.refuses")
def refuses(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A call that raises ValueError changes nothing (rule 2).")) as group:
        # B has not counted yet.
        for name, method, by in [*(["A", *step] for step in schedule), ["A", ADD, -4], ["B", ADD, -1], ["B", TAKE, -1]]:
            outcome = group.attempt(name, method, by)
            if outcome.error is None or not outcome.error.is_a("ValueError"):
                group.fail(_("{call} should raise ValueError. What happened: {outcome}.",
                             call=f"{method}({by})", outcome=str(outcome)))  # fmt: skip
            group.look(name)
        group.why = N_("0 is not negative. It is accepted, and changes nothing (rules 1 and 2).")
        for method in (ADD, TAKE):
            outcome = group.attempt("A", method, 0)
            if outcome.error is not None:
                group.fail(f"{method}(0) → {outcome}. {_(group.why)}")
            group.look("A")


@released("pn_counter.merge")
def merge(t: Trial, schedule: Schedule) -> None:
    with begun(
        t, N_("After a merge the value contains the changes of all replicas that are known (rule 3)."), "ABCD"
    ) as group:
        group.play(schedule)
        group.play([["do", "B", ADD, 4], ["sync", "A", "B"], ["sync", "B", "C"]])
        # A counter that comes to 0 has news all the same, and one that has not counted passes on what it has heard.
        group.sync("D", "A")
        value = group.should("B")
        group.play([["do", "B", TAKE if value > 0 else ADD, abs(value)]] if value else [])
        group.play([["sync", "B", "D"], ["sync", "D", "A"]])
        # A state may hold a 0. Whether a change by 0 is accepted, and changes nothing, is left to `refuses`.
        group.attempt("C", TAKE, 0)
        if group.read("C") == group.should("C"):
            group.sync("C", "A")


@released("pn_counter.repeated")
def repeated(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("Each change counts once, in whatever order and however often states come (rule 4).")) as group:
        group.play(stocked(schedule))
        group.play([["send", "A", "B", "twice"], ["deliver", "twice"], ["deliver", "twice"]])
        group.meet()


@released("pn_counter.restart")
def restart(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A restarted replica merges its own last state, and goes on from there (rule 5).")) as group:
        group.play([["restart", "C"], ["sync", "A", "B"], *stocked(schedule)])
        group.play([["restart", "A"], ["do", "A", ADD, 2], ["do", "A", TAKE, 1], ["sync", "A", "B"]])


@released("pn_counter.size")
def state_size(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("After a merge the value contains the changes of all replicas that are known (rule 3).")) as group:
        # A single number is small too, but cannot count this. What is taken away is left to the other checks.
        group.play([["do", "B", ADD, 3], ["sync", "A", "B"], ["sync", "B", "A"]])
        for _do, name, *change in schedule:
            group.do(name, *change)
        for name, method in (("A", ADD), ("B", TAKE)):
            group.often(name, f"{method}(1) × {LONG_RUN}")
            for _step in range(LONG_RUN):
                t.call(group.refs[name], method, 1)
                group.record(name, Change(method, amount=1 if method == ADD else -1))
        group.often("C", _("{n} times: increment(1), a restart, and A merges the state", n=RESTARTS))
        for _step in range(RESTARTS):
            t.call(group.refs["C"], ADD, 1)
            group.record("C", Change(ADD, amount=1))
            t.call(group.refs["A"], "merge", group.renew("C"))
        t.call(group.refs["A"], "merge", group.state("B"))
        most = NUMBERS + NUMBERS_EACH * len(group.names)
        state = group.state("A")
        if size(state) > most:
            group.fail(_("After {n} changes the state has {size} numbers and texts; at most {most} are allowed: "
                         "{state}", n=len(group.changes), size=size(state), most=most, state=shown(state)))  # fmt: skip

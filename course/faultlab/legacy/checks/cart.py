"""The released names of `cart`, which the checks no longer use."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from faultlab.checks.exercises.consistency.cart_tests import CALLS_IN_ALL as CALLS_IN_ALL
from faultlab.checks.exercises.consistency.cart_tests import CALLS_MAX as CALLS_MAX
from faultlab.checks.exercises.consistency.cart_tests import Suite as Suite
from faultlab.checks.exercises.consistency.cart_tests import named as named
from faultlab.checks.exercises.consistency.cart_tests import served as served
from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.subject import Outcome, SubjectError
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released
from faultlab.legacy.checks.replicas import Change, Group, shown, size
from faultlab.sim import ticks

ADD, SET, REMOVE = "add", "set_quantity", "remove"
RESTART, CONFLICT, ANSWER = "restart", "conflict", "answer"
ITEMS = ("milk", "bread", "tea", "salt")
PHONE, TABLET, LAPTOP = DEVICES = ("phone", "tablet", "laptop")
# The metadata that is allowed, as `replicas.size` counts: for each pair of an item and a device that has put some in.
NUMBERS, NUMBERS_EACH = 40, 16
ROUNDS = 30
# The large cart, and how many lines of Python its operations may go through. A browser would need 20 s for that cart:
# there it is smaller, and so is what one change may cost, so that a walk over all items is still too much.
LARGE_ITEMS, LARGE_DEVICES = 2_500 if ticks.NEEDED else 10_000, 8
LINES_EACH, LINES_ONE = 400, LARGE_ITEMS * 2 // 5
# The rule that a change breaks if its own device shows the wrong quantity at once.
EXACTLY = N_("After set_quantity the cart has exactly that quantity (rule 2).")
OWN = {
    ADD: N_("add puts in so many more (rule 1)."),
    SET: EXACTLY,
    REMOVE: N_("remove takes out all that its device knows of the item (rules 1 and 5)."),
}
REMOVAL = N_("A removal takes out what its device knows, and nothing else (rule 5).")
SET_ANEW = N_(
    "A setting counts even if the quantity stays the same, and a removal that does not know of it leaves it there "
    "(rules 2 and 5)."
)


class Carts(Group):
    """Carts of a learner's on some devices; with `asks` their conflicts are looked at too.

    `why` is the rule that a wrong merge breaks. With `since` it is told only after such an event (a method,
    RESTART, CONFLICT, ANSWER): before, it would explain what has not happened."""

    def __init__(
        self, t: Trial, why: str = "", names: tuple[str, ...] = DEVICES, asks: bool = False, since: str = ""
    ) -> None:
        super().__init__(t, names, why)
        self.asks = asks
        self.since = since
        self.happened: set[str] = set()
        self.changed = ""  # the method, if the last event is a change
        self.pairs: set[tuple[str, str]] = set()

    def do(self, name: str, method: str, *args: Any) -> None:
        self.call(name, method, *args)
        self.note(name, method, *args)

    def note(self, name: str, method: str, item: str, quantity: int = 1) -> None:
        """The change has been made."""
        self.changed = method
        self.happened.add(method)
        seen = frozenset() if method == ADD else frozenset(self.live(name, item))
        if method != ADD and len(self.wanted(name, item)) > 1:
            self.happened.add(ANSWER)
        kind = REMOVE if method == SET and quantity == 0 else method
        self.record(name, Change(kind, item, quantity, seen))
        if kind != REMOVE:
            self.pairs.add((item, name))

    def heard(self, name: str, known: frozenset[int], gone: frozenset[int]) -> None:
        super().heard(name, known, gone)
        self.changed = ""
        if any(len(self.wanted(name, item)) > 1 for item in self.there(name)):
            self.happened.add(CONFLICT)

    def restart(self, name: str) -> None:
        self.happened.add(RESTART)
        self.changed = ""
        super().restart(name)

    def attempt(self, name: str, method: str, *args: Any) -> Outcome:
        self.changed = ""
        return super().attempt(name, method, *args)

    def reason(self) -> str:
        if self.changed and (len(self.names) > 1 or self.why == EXACTLY):
            if RESTART not in self.happened:
                return OWN[self.changed]
            # The device could add before its restart. A setting may be wrong without one.
            return self.why if self.changed == ADD else ""
        if self.since and self.since not in self.happened:
            return ""
        set_here = self.why == REMOVAL and self.live(self.diagram.rows[-1][2], kind=SET)
        return SET_ANEW if set_here else self.why

    def read(self, name: str) -> Any:
        got = self.t.call(self.refs[name], "items")
        # Entries of 0 cost the points of the checks that are about them, not of all in which something is removed.
        return got if len(self.names) == 1 or self.why == REMOVAL else without_zeros(got)

    def explain(self, name: str, before: Any) -> str:
        got, expected = self.shown[name], self.should(name)
        if without_zeros(got) == expected:
            return _("items() has no entries of 0 (rule 1).")
        if self.sender() and isinstance(got, dict):
            for item in sorted({self.changes[n].item for n in self.gone[name]} - expected.keys()):
                if got.get(item):
                    return _("One of the two devices knew that {item} was removed, so it must be gone after the merge "
                             "(rules 5 and 7).", item=shown(item))  # fmt: skip
        return super().explain(name, before)

    def should(self, name: str) -> dict[str, int]:
        found: dict[str, int] = {}
        for change in self.live(name, kind=ADD).values():
            found[change.item] = found.get(change.item, 0) + change.amount
        return {item: found.get(item, 0) + max(self.wanted(name, item), default=0) for item in self.there(name)}

    def there(self, name: str) -> list[str]:
        return sorted({change.item for change in self.live(name).values() if change.kind != REMOVE})

    def wanted(self, name: str, item: str) -> list[int]:
        """The different quantities to which the item was set, as far as they still count."""
        return sorted({change.amount for change in self.live(name, item, SET).values()})

    def look(self, name: str) -> None:
        super().look(name)
        if not self.asks:
            return
        got = self.t.call(self.refs[name], "conflicts")
        wanted = {item: self.wanted(name, item) for item in self.there(name)}
        expected = {item: quantities for item, quantities in wanted.items() if len(quantities) > 1}
        self.diagram.shows(asks=got)
        if got != expected or not isinstance(got, dict):
            message = _("conflicts() on the {replica} returns {got}; it should return {expected}.", replica=name,
                        got=shown(got), expected=shown(expected))  # fmt: skip
            self.fail(f"{message} {_(self.why)}" if self.since in self.happened else message)


def without_zeros(items: Any) -> Any:
    return {item: n for item, n in items.items() if n != 0} if isinstance(items, dict) else items


def begun(t: Trial, why: str, **how: Any) -> Carts:
    """Carts of which the phone's has 2 milk, and the tablet's has heard of it."""
    group = Carts(t, why, **how)
    with group:
        group.play([["do", PHONE, ADD, "milk", 2], ["sync", PHONE, TABLET]])
    return group


def each(schedules: Iterable[Schedule], begin: Callable[[], Carts]) -> None:
    """Play each schedule with new carts, and let them meet: so what fails is a short story, and only its own."""
    for schedule in schedules:
        with begin() as group:
            group.play(schedule)
            group.meet()


# One device


@released("cart.local")
def local(t: Trial, schedule: Schedule) -> None:
    with Carts(t, N_("On one device it is an ordinary cart (rule 1)."), (PHONE,)) as group:
        group.look(PHONE)
        group.play([["do", PHONE, REMOVE, "salt"], ["do", PHONE, ADD, "salt"]])
        group.play([["do", PHONE, *step] for step in schedule])
        group.play([["do", PHONE, ADD, "salt", 2], ["do", PHONE, REMOVE, "salt"]])


@released("cart.sets")
def sets(t: Trial, schedule: Schedule) -> None:
    with Carts(
        t,
        EXACTLY,
        (PHONE,),
        asks=True,
    ) as group:
        group.play([["do", PHONE, SET, "salt", 0], *(["do", PHONE, *step] for step in schedule)])
        group.play([["do", PHONE, SET, "salt", 3], ["do", PHONE, SET, "salt", 1], ["do", PHONE, ADD, "salt", 4]])
        group.play([["do", PHONE, SET, "salt", 1]])


@released("cart.refuses")
def refuses(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("A call that raises ValueError changes nothing (rule 3).")) as group:
        for method, item, quantity in [*schedule, [ADD, "milk", 0], [ADD, "milk", -2], [SET, "milk", -3]]:
            outcome = group.attempt(PHONE, method, item, quantity)
            if outcome.error is None or not outcome.error.is_a("ValueError"):
                group.fail(_("{call} should raise ValueError. What happened: {outcome}.",
                             call=f"{method}({item!r}, {quantity})", outcome=str(outcome)))  # fmt: skip
            group.look(PHONE)


# Several devices


@released("cart.sums")
def sums(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("What several devices add adds up (rule 4).")) as group:
        group.play(schedule)
        group.play([["do", TABLET, ADD, "milk", 1], ["do", PHONE, ADD, "milk", 4], ["do", LAPTOP, ADD, "tea", 1]])
        group.meet()


@released("cart.removal")
def removal(t: Trial, schedule: Schedule) -> None:
    always: list[Schedule] = [
        [["do", TABLET, REMOVE, "milk"], ["do", PHONE, ADD, "milk", 4]],
        # What the laptop has never seen it cannot remove, not even for later.
        [["do", PHONE, ADD, "salt", 2], ["do", LAPTOP, REMOVE, "salt"]],
    ]
    each([schedule, *always], lambda: begun(t, REMOVAL, since=REMOVE))


@released("cart.conflicts")  # fmt: skip
def conflicts(t: Trial, schedule: Schedule) -> None:
    why = N_(
        "Until the customer answers, conflicts() lists the different quantities, and the greatest counts (rule 6)."
    )
    always: list[Schedule] = [
        [["do", TABLET, SET, "tea", 2], ["do", PHONE, SET, "tea", 40], ["do", LAPTOP, SET, "tea", 2]],
        [["do", PHONE, SET, "bread", 0], ["do", TABLET, SET, "bread", 5]],
    ]
    each([schedule, *always], lambda: Carts(t, why, asks=True, since=CONFLICT))


@released("cart.settles")  # fmt: skip
def settles(t: Trial, schedule: Schedule) -> None:
    why = N_("The answer replaces all quantities that its device knows (rule 6).")
    asked: Schedule = [["do", TABLET, SET, "tea", 2], ["do", PHONE, SET, "tea", 4], ["sync", TABLET, PHONE]]
    each([schedule, [*asked, ["do", PHONE, SET, "tea", 3]]], lambda: Carts(t, why, asks=True, since=ANSWER))


@released("cart.offline")  # fmt: skip
def offline(t: Trial, schedule: Schedule) -> None:
    with begun(t, N_("Each change counts once, in whatever order and however often states come (rule 7).")) as group:
        group.play([["send", PHONE, LAPTOP, "old"], *schedule])
        group.play([["do", PHONE, ADD, "salt", 1], ["do", TABLET, REMOVE, "milk"], ["deliver", "old"]])
        group.meet()
        group.play([["deliver", "old"], ["sync", LAPTOP, TABLET]])


@released("cart.restart")
def restart(t: Trial, schedule: Schedule) -> None:
    why = N_("A restarted cart merges its own last state, and goes on from there (rule 8).")
    with begun(t, why, since=RESTART) as group:
        group.play([*schedule, ["restart", PHONE], ["do", PHONE, ADD, "milk", 1], ["do", PHONE, SET, "tea", 2]])
        group.play([["sync", PHONE, TABLET], ["restart", PHONE], ["do", PHONE, SET, "tea", 1], ["sync", PHONE, TABLET]])


# How much it carries, and how much it works


@released("cart.size")
def state_size(t: Trial, schedule: Schedule) -> None:
    with begun(t, "") as group:
        group.play(schedule)
        for name, item in ((PHONE, "milk"), (TABLET, "tea"), (TABLET, "milk")):
            group.often(name, f"{ADD}({item!r}), {SET}({item!r}, 1), {REMOVE}({item!r}) × {ROUNDS}")
            for _round in range(ROUNDS):
                for method, *args in ((ADD, item), (SET, item, 1), (REMOVE, item)):
                    t.call(group.refs[name], method, *args)
                    group.note(name, method, *args)
        group.meet()
        _fits(group, group.state(PHONE), len(group.pairs), len(group.changes))
    if not schedule:
        _no_pairs(t)


def _no_pairs(t: Trial) -> None:
    """A removal of what was never there and a refused call make no pair, and so get no room in the state."""
    with Carts(t, names=(PHONE,)) as group:
        group.often(PHONE, _("{n} items that were never there: remove, and add of 0", n=ROUNDS))
        for n in range(ROUNDS):
            # Other checks say which of these may raise.
            t.attempt(group.refs[PHONE], REMOVE, f"item {n}")
            if t.attempt(group.refs[PHONE], ADD, f"item {n}", 0).ok:
                group.pairs.add((f"item {n}", PHONE))
        _fits(group, group.state(PHONE), len(group.pairs), 2 * ROUNDS)


def _fits(group: Carts, state: Any, pairs: int, changes: int) -> None:
    most = NUMBERS + NUMBERS_EACH * pairs
    if size(state) > most:
        group.fail(_("After {n} changes the state has {size} numbers and texts; for {pairs} pairs of an item and a "
                     "device at most {most} are allowed: {state}", n=changes, size=size(state), most=most, pairs=pairs,
                     state=shown(state)))  # fmt: skip


@released("cart.large")
def large(t: Trial, schedule: Schedule) -> None:
    told = len(t.story.events)
    devices = [f"d{n}" for n in range(LARGE_DEVICES)]
    with Carts(t, names=tuple(devices)) as group:
        for n in range(LARGE_ITEMS):
            t.call(group.refs[devices[n % LARGE_DEVICES]], ADD, f"item {n}", 1 + n % 3)
        del t.story.events[told:]
        t.note(_("{items} items are put in on {devices} devices", items=LARGE_ITEMS, devices=LARGE_DEVICES))
        first, second = devices[:2]
        for other in devices[1:]:
            _worked(group, LINES_EACH * LARGE_ITEMS, first, "merge", group.state(other))
        everything = group.state(first)
        _fits(group, everything, LARGE_ITEMS, LARGE_ITEMS)
        _worked(group, LINES_EACH * LARGE_ITEMS, second, "merge", everything)
        _worked(group, LINES_ONE, second, ADD, "item 0", 5)
        _worked(group, LINES_ONE, second, REMOVE, "item 1")
        got = without_zeros(_worked(group, LINES_EACH * LARGE_ITEMS, second, "items"))
        expected = {f"item {n}": 1 + n % 3 + 5 * (n == 0) for n in range(LARGE_ITEMS) if n != 1}
        if got != expected:
            if not isinstance(got, dict) or len(got) != len(expected):
                held = len(got) if isinstance(got, dict) else shown(got)
                group.fail(_("After the merges there should be {n} items in the cart; there are {got}.",
                             n=len(expected), got=held))  # fmt: skip
            item = next(name for name, quantity in expected.items() if got.get(name) != quantity)
            group.fail(_("After the merges the quantity of {item} should be {n}; it is {got}.",
                         item=item, n=expected[item], got=got.get(item, 0)))  # fmt: skip


def _worked(group: Carts, lines_max: int, name: str, method: str, *args: Any) -> Any:
    """The value of a call that may go through so many lines of Python."""
    told = len(group.t.story.events)
    outcome = group.t.subject.bounded(lines_max, group.refs[name], method, *args)
    del group.t.story.events[told:]
    if outcome.error is not None and outcome.error.is_a("TooManyLines"):
        group.fail(_("On a cart of {items} items, {method} executes more than {lines} lines of Python.",
                     method=method, items=LARGE_ITEMS, lines=lines_max))  # fmt: skip
    if outcome.error is not None:
        raise SubjectError(outcome.error)
    return outcome.value

"""Correct and buggy carts, for grading a learner's tests.

1. The carts stay in the grader's process. A test gets a proxy (`subject.Served`), so it sees only return values. Every
   proxy is named `Cart` and has the same methods.
2. Each buggy cart is a mutant of `Cart` that breaks the rule in its `rule` message. The contract doesn't specify the
   state's format or the order of items, so `dressed` varies those for correct and buggy carts alike.
3. Every cart is deterministic, so a test that both passes and fails on the same cart is flaky.

`Cart` keeps five numbers for each item and device:

    PUT        the total number of units that the device has added
    PUT_GONE   how many of those a removal or an assignment has canceled
    SETS       the number of assignments that the device has made
    WANTED     the quantity in its latest assignment
    SETS_GONE  how many of those assignments have been canceled

The four counters only grow, so a merge takes their maximum. `WANTED` comes from the side with the higher `SETS`.
"""

import json
from collections.abc import Callable, Iterator
from typing import Any

from faultlab.i18n import N_

PUT, PUT_GONE, SETS, WANTED, SETS_GONE = range(5)
METHODS = ("add", "set_quantity", "remove", "items", "conflicts", "state", "merge")

Lines = dict[str, dict[str, list[int]]]  # item -> device -> the five numbers

# State formats, as (encode, decode).
FORMS: tuple[tuple[Callable[[Any], Any], Callable[[Any], Any]], ...] = (
    (lambda data: data, lambda state: state),
    (json.dumps, json.loads),
    (lambda data: {"version": 1, "cart": data}, lambda state: state["cart"]),
    (lambda data: [["cart", data]], lambda state: state[0][1]),
)
# Item orders: by insertion, reversed, and by name.
ORDERS: tuple[Callable[[list[tuple[str, int]]], list[tuple[str, int]]], ...] = (list, lambda items: items[::-1], sorted)


def _added(entries: dict[str, list[int]]) -> list[int]:
    """Return each device's added units that haven't been canceled."""
    return [entry[PUT] - entry[PUT_GONE] for entry in entries.values()]


def _copy_of(lines: Lines) -> Lines:
    return {item: {device: [*entry] for device, entry in entries.items()} for item, entries in lines.items()}


class Cart:
    """A correct cart for exercise 3.6, task 5."""

    rule = ""  # a mutant's description of its bug, shown to a learner whose tests miss it
    form = order = 0  # indexes into `FORMS` and `ORDERS`

    def __init__(self, device: str) -> None:
        self.device = device
        self.lines: Lines = {}

    def add(self, item: str, quantity: int = 1) -> None:
        self.check(quantity, 1)
        self.own(item)[PUT] += quantity

    def set_quantity(self, item: str, quantity: int) -> None:
        self.check(quantity, 0)
        self.remove(item)
        if quantity:
            own = self.own(item)
            own[SETS] += 1
            own[WANTED] = quantity

    def remove(self, item: str) -> None:
        for entry in self.lines.get(item, {}).values():
            entry[PUT_GONE], entry[SETS_GONE] = entry[PUT], entry[SETS]

    def items(self) -> dict[str, int]:
        return {item: quantity for item, quantity in self.counted().items() if quantity > 0}

    def conflicts(self) -> dict[str, list[int]]:
        assigned = {item: sorted(set(self.wanted(entries))) for item, entries in self.lines.items()}
        return {item: quantities for item, quantities in assigned.items() if len(quantities) > 1}

    def state(self) -> Any:
        encode, _decode = FORMS[self.form]
        return encode(self.packed(_copy_of(self.lines)))

    def merge(self, state: Any) -> None:
        _encode, decode = FORMS[self.form]
        self.take(self.unpacked(decode(state)))

    # The mutants override these helpers. `take` merges a decoded state, and `join` merges one entry of it. `counted`
    # is `items` with the zeros, and `wanted` yields the assignments in effect. `packed` picks what a state contains.

    def take(self, lines: Lines) -> None:
        for item, entries in lines.items():
            for device, theirs in entries.items():
                self.join(self.entry(item, device), theirs)

    def counted(self) -> dict[str, int]:
        quantities = [(item, self.quantity(entries)) for item, entries in self.lines.items()]
        return dict(ORDERS[self.order](quantities))

    def check(self, quantity: int, least: int) -> None:
        if type(quantity) is not int or quantity < least:
            raise ValueError(f"{quantity!r} is no quantity from {least} on")

    def entry(self, item: str, device: str) -> list[int]:
        return self.lines.setdefault(item, {}).setdefault(device, [0] * 5)

    def own(self, item: str) -> list[int]:
        return self.entry(item, self.device)

    def wanted(self, entries: dict[str, list[int]]) -> Iterator[int]:
        return (entry[WANTED] for entry in entries.values() if entry[SETS] > entry[SETS_GONE])

    def quantity(self, entries: dict[str, list[int]]) -> int:
        return max(self.wanted(entries), default=0) + sum(_added(entries))

    def join(self, mine: list[int], theirs: list[int]) -> None:
        if theirs[SETS] > mine[SETS]:
            mine[WANTED] = theirs[WANTED]
        for counter in (PUT, PUT_GONE, SETS, SETS_GONE):
            mine[counter] = max(mine[counter], theirs[counter])

    def packed(self, lines: Lines) -> Any:
        return lines

    def unpacked(self, state: Any) -> Lines:
        return state


def dressed(cart: type[Cart], form: int, order: int) -> type[Cart]:
    """Return a variant of `cart` that uses `FORMS[form]` and `ORDERS[order]`."""
    return type("Cart", (cart,), {"form": form, "order": order})


RIGHT_CARTS = tuple(dressed(Cart, form, order) for form, order in ((0, 0), (1, 1), (2, 2), (3, 1)))


class DoesNothing(Cart):
    rule = N_("Its methods do nothing.")

    def add(self, item: str, quantity: int = 1) -> None: ...

    def set_quantity(self, item: str, quantity: int) -> None: ...


class AddReplaces(Cart):
    rule = N_("A second `add` of an item replaces the first (rule 1).")

    def add(self, item: str, quantity: int = 1) -> None:
        self.check(quantity, 1)
        self.set_quantity(item, quantity)


class OneAtATime(Cart):
    rule = N_("`add` always adds one unit, whatever the quantity (rule 1).")

    def add(self, item: str, quantity: int = 1) -> None:
        super().add(item)


class SetAdds(Cart):
    rule = N_("`set_quantity` adds to the old quantity instead of replacing it (rule 2).")

    def set_quantity(self, item: str, quantity: int) -> None:
        self.check(quantity, 0)
        if quantity:
            self.add(item, quantity)
        else:
            self.remove(item)


class TakesNegative(Cart):
    rule = N_("It accepts negative quantities (rule 3).")

    def check(self, quantity: int, least: int) -> None: ...


class RemovesOne(Cart):
    rule = N_("`remove` removes one unit instead of all of them (rule 1).")

    def remove(self, item: str) -> None:
        remaining = self.items().get(item, 0) - 1
        super().remove(item)
        if remaining > 0:
            self.add(item, remaining)


class ShowsNone(Cart):
    rule = N_("`items` still lists a removed item, with a quantity of 0 (rule 1).")

    def items(self) -> dict[str, int]:
        return self.counted()


class GreaterQuantity(Cart):
    rule = N_("When two devices add the same item, it keeps the larger quantity instead of the sum (rule 4).")

    def quantity(self, entries: dict[str, list[int]]) -> int:
        return max([*self.wanted(entries), *_added(entries)], default=0)


class AddsAtMerge(Cart):
    rule = N_("`merge` adds the quantities, so a duplicated state counts twice (rules 4 and 7).")

    def join(self, mine: list[int], theirs: list[int]) -> None:
        total = mine[PUT] + theirs[PUT]
        super().join(mine, theirs)
        mine[PUT] = total


class LastCartWins(Cart):
    rule = N_("`merge` overwrites the cart with the incoming state, which loses local additions (rule 4).")

    def take(self, lines: Lines) -> None:
        self.lines = _copy_of(lines)


class OnlyNewItems(Cart):
    rule = N_("`merge` ignores items that are already in the cart (rule 4).")

    def take(self, lines: Lines) -> None:
        super().take({item: entries for item, entries in lines.items() if item not in self.items()})


class ComesBack(Cart):
    rule = N_("A removed item comes back from a device that still has it (rule 5).")

    def join(self, mine: list[int], theirs: list[int]) -> None:
        super().join(mine, theirs)
        mine[PUT_GONE] = min(mine[PUT_GONE], theirs[PUT_GONE])


class RemovalWins(Cart):
    rule = N_("A removal also cancels concurrent additions on other devices (rule 5).")

    def take(self, lines: Lines) -> None:
        removed = [item for item in lines if self.gone(lines[item]) != self.gone(self.lines.get(item, {}))]
        super().take(lines)
        for item in removed:
            self.remove(item)

    @staticmethod
    def gone(entries: dict[str, list[int]]) -> dict[str, int]:
        return {device: entry[PUT_GONE] for device, entry in entries.items() if entry[PUT_GONE]}


class GoneForEver(Cart):
    rule = N_("An item that was removed can't be added again (rule 5).")

    def items(self) -> dict[str, int]:
        removed = {item for item, entries in self.lines.items() if any(entry[PUT_GONE] for entry in entries.values())}
        return {item: quantity for item, quantity in super().items().items() if item not in removed}


class AllOrNothing(Cart):
    rule = N_("Adding an item after a removal also restores the removed units (rule 5).")

    def quantity(self, entries: dict[str, list[int]]) -> int:
        added = sum(entry[PUT] for entry in entries.values() if entry[PUT] > entry[PUT_GONE])
        return max(self.wanted(entries), default=0) + added


class NoQuestion(Cart):
    rule = N_("`conflicts` always returns an empty dict (rule 6).")

    def conflicts(self) -> dict[str, list[int]]:
        return {}


class SetsAddUp(Cart):
    rule = N_("Concurrent assignments of 3 and 5 give a quantity of 8 (rule 6).")

    def quantity(self, entries: dict[str, list[int]]) -> int:
        return sum(self.wanted(entries)) + sum(_added(entries))


class AsksForEver(Cart):
    rule = N_("It keeps reporting a conflict that has been resolved (rule 6).")

    def __init__(self, device: str) -> None:
        super().__init__(device)
        self.asked: dict[str, list[int]] = {}  # every conflict that a merge has ever produced

    def take(self, lines: Lines) -> None:
        super().take(lines)
        self.asked |= super().conflicts()

    def conflicts(self) -> dict[str, list[int]]:
        return dict(self.asked)


class AsksAboutAgreement(Cart):
    rule = N_("It reports a conflict when two devices assign the same quantity (rule 6).")

    def conflicts(self) -> dict[str, list[int]]:
        assigned = {item: sorted(self.wanted(entries)) for item, entries in self.lines.items()}
        return {item: quantities for item, quantities in assigned.items() if len(quantities) > 1}


class LeastWins(Cart):
    rule = N_("During a conflict, `items` shows the smallest assignment instead of the largest (rule 6).")

    def quantity(self, entries: dict[str, list[int]]) -> int:
        return min(self.wanted(entries), default=0) + sum(_added(entries))


class OnlyItsOwn(Cart):
    rule = N_("It doesn't relay updates from other devices (rule 7).")

    def packed(self, lines: Lines) -> Any:
        return {item: {device: self.told(device, entry) for device, entry in lines[item].items()} for item in lines}

    def told(self, device: str, entry: list[int]) -> list[int]:
        """Return the entry to send. For another device, it has the cancellations but no live updates."""
        if device == self.device:
            return entry
        return [entry[PUT_GONE], entry[PUT_GONE], entry[SETS_GONE], 0, entry[SETS_GONE]]


class OldStateWins(Cart):
    rule = N_("A stale state overwrites newer updates from the same device (rule 7).")

    def take(self, lines: Lines) -> None:
        for item, entries in lines.items():
            for device, theirs in entries.items():
                if device != self.device:
                    self.lines.setdefault(item, {})[device] = [*theirs]


class StartsAnew(Cart):
    rule = N_("Its counters start from 0 after a restart, so its next additions are lost (rule 8).")

    def __init__(self, device: str) -> None:
        super().__init__(device)
        self.put: dict[str, int] = {}  # the units added since this instance started, by item

    def add(self, item: str, quantity: int = 1) -> None:
        self.check(quantity, 1)
        self.put[item] = self.put.get(item, 0) + quantity
        self.own(item)[PUT] = max(self.own(item)[PUT], self.put[item])


class KeepsEverything(Cart):
    rule = N_("Its state grows with every update (rule 9).")

    def __init__(self, device: str) -> None:
        super().__init__(device)
        self.log: list[Any] = []

    def add(self, item: str, quantity: int = 1) -> None:
        super().add(item, quantity)
        self.log.append(["add", item, quantity])

    def packed(self, lines: Lines) -> Any:
        return [lines, repr(self.log)]  # a long list would be much slower to send to the test than one string

    def unpacked(self, state: Any) -> Lines:
        return state[0]


WRONG_CARTS: dict[str, tuple[type[Cart], ...]] = {
    "local": (AddReplaces, OneAtATime, SetAdds, TakesNegative, RemovesOne, ShowsNone),
    "sums": (GreaterQuantity, AddsAtMerge, LastCartWins, OnlyNewItems),
    "removal": (ComesBack, RemovalWins, GoneForEver, AllOrNothing),
    "conflicts": (NoQuestion, SetsAddUp, AsksForEver, AsksAboutAgreement, LeastWins),
    "sync": (OnlyItsOwn, OldStateWins, StartsAnew, KeepsEverything),
}

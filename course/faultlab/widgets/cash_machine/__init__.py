"""ATMs that share one account: how much should one dispense while it can't reach the bank?

Every customer asks for 1,000. One ATM always reaches the bank, and the others report their cash after the partition.
The rules are in `faultlab.models.cash_machine`. The Metrics tab runs the same customers at every offline limit.
For your own ATM, call `cash_machine_panel(MyMachine)`, where `MyMachine(limit)` makes a `Node` that follows them.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from math import inf
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _, ngettext
from faultlab.models.cash_machine import BANK, CashMachine, Day, day
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    Json,
    Panel,
    choice,
    grouped,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
)

__getattr__ = retired_names(__name__)
UNTIL_S = 60.0
AMOUNT = 1_000
LIMITS = {"0": 0, "1000": 1_000, "2000": 2_000, "3000": 3_000, "5000": 5_000, "none": inf}
HOME = "H"  # the machine at the bank; the others have numbers
FIRST_S, EVERY_S, APART_S, CUSTOMERS = 3.0, 8.0, 1.6, 6


class CashMachinePanel(Panel):
    """Machines, customers and one account; see the module's docstring."""

    topic = "cash_machine"

    def __init__(self, machine: Callable[..., Any] | None = None, **params: Any) -> None:
        self.machine = machine
        if "limit" in params:
            params["limit"] = str(params["limit"]).replace("inf", "none")
        super().__init__(**params)

    def describe(self) -> Json:
        limits = [(name, grouped(limit) if limit < inf else _("No limit")) for name, limit in LIMITS.items()]
        own = [("mine", getattr(self.machine, "__name__", "?")[:24]), ("model", _("Reference"))]
        return {
            "title": _("ATMs that can't reach the bank"),
            "chance": False,
            "question": how_deep(),
            "controls": [
                choice("limit", _("Offline limit per ATM"), "2000", limits),
                slider("machines", _("Offline ATMs"), 3, 1, 4, 1),
                slider("opening", _("Opening balance"), 10_000, 0, 30_000, 1_000),
                *([choice("program", _("ATM implementation"), "mine", own)] if self.machine else []),
                slider("dead_from_s", _("Partition start"), 10, 0, 50, 0.2, _("s"), drawn=True),
                slider("dead_s", _("Partition duration"), 40, 0, 50, 0.2, _("s"), drawn=True),
            ],
            "presets": presets(),
            "reading": _("All the ATMs draw on one account. Each banknote is 1,000."),
            "views": {"cluster": _("ATMs"), "run": _("Timeline")},
            "featured": "limit",
            "time": {"end_s": UNTIL_S, "speeds": [1, 4, 12]},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        days = {limit: self._day(params, limit) for limit in LIMITS}
        found = days[params["limit"]]
        shorter = self._day({**params, "dead_s": params["dead_s"] / 2}, params["limit"])
        start_s, end_s = params["dead_from_s"], min(UNTIL_S, params["dead_from_s"] + params["dead_s"])
        return {
            "machines": [HOME, *far(params)],
            "customers": [
                [one.machine, one.asked_s, one.told_s, what_became(one.paid, one.alone, one.had)]
                for one in found.withdrawals
            ],
            "dead": [start_s, end_s],
            "balance": found.balance,
            "books": found.books,
            "events": sorted({at_s for one in found.withdrawals for at_s in (one.asked_s, one.told_s) if at_s}),
            "rest_s": end_s,
            "answers": answers(found, shorter, params),
            "columns": [grouped(limit) if limit < inf else _("No limit") for limit in LIMITS.values()],
            "numbers": numbers(list(days.values())),
            "summary": told_balance(found),
            "log": log(found),
            "amount": AMOUNT,
            "guide": _guide(found, start_s, end_s),
            "notice": notice(found),
        }

    def _day(self, params: Mapping[str, Any], limit: str) -> Day:
        own = self.machine is not None and params["program"] == "mine"
        dead_s = (params["dead_from_s"], params["dead_from_s"] + params["dead_s"])
        return day(
            LIMITS[limit], wishes(params), far=far(params), dead_s=dead_s, opening=params["opening"], until_s=UNTIL_S,
            machine=self.machine if own and self.machine else CashMachine,
        )  # fmt: skip


# ---------------------------------------------------------------- what happens


def far(params: Mapping[str, Any]) -> list[str]:
    return [str(n) for n in range(1, params["machines"] + 1)]


def wishes(params: Mapping[str, Any]) -> list[tuple[str, float, int]]:
    """Every machine has a customer now and then, no two at the same moment."""
    return [
        (name, round(FIRST_S + EVERY_S * turn + APART_S * place, 1), AMOUNT)
        for place, name in enumerate([HOME, *far(params)])
        for turn in range(CUSTOMERS)
    ]


def what_became(paid: bool, alone: bool, had: bool) -> str:
    if paid:
        return "alone" if alone else "paid"
    return "denied" if had else "refused"


def name_of(machine: str) -> str:
    return _("Bank") if machine == BANK else _("Online ATM") if machine == HOME else _("ATM {n}", n=machine)


# ---------------------------------------------------------------- questions


def how_deep() -> Json:
    sums = [grouped(n) for n in (2_000, 2_001, 6_000)]
    return question(
        _("Each ATM gets five requests for 1,000. Offline ones pay up to a limit. How large is the overdraft?"),
        [("none", _("No overdraft")), ("one", _("Up to {n}", n=sums[0])),
         ("some", _("{a} to {b}", a=sums[1], b=sums[2])), ("more", _("More than {n}", n=sums[2]))],
        name="deep",
    )  # fmt: skip


def presets() -> list[Json]:
    had = question(
        _("The offline limit is zero. Which customers do the offline ATMs decline despite sufficient funds?"),
        [("none", _("No one")), ("early", _("Early customers")), ("late", _("Late customers")),
         ("all", _("Every customer"))],
        name="had",
    )  # fmt: skip
    longer = question(
        _("Offline ATMs pay up to a limit. How does the overdraft change with 40 s offline instead of 20 s?"),
        [("same", _("It stays the same")), ("more", _("It grows, but less than 2×")),
         ("double", _("It at least doubles"))],
        name="longer",
    )  # fmt: skip
    lost = question(
        _("The bank debits {amount} for a withdrawal, but a partition drops its approval, so ATM 1 declines. What "
          "balance does the bank show after the partition heals?", amount=grouped(AMOUNT)),
        [("less", _("{n} too low", n=grouped(AMOUNT))), ("right", _("The correct one")),
         ("more", _("{n} too high", n=grouped(AMOUNT)))],
        name="lost",
    )  # fmt: skip
    return [
        preset("deep", _("Three offline ATMs"),
               _("The overdraft can't exceed the limit × the number of offline ATMs.")),
        preset("had", _("Zero limit"),
               _("A zero limit prevents overdrafts but turns away customers who have the money."),
               had, limit="0", machines=2, opening=6_000),
        preset("longer", _("Longer partition"),
               _("Each ATM soon reaches its limit, so a longer partition adds no risk."), longer,
               opening=5_000),
        preset("lost", _("Lost approval"),
               _("When the ATM reports that it dispensed nothing, the bank reverses the debit."), lost,
               limit="0", opening=14_000, dead_from_s=13.2, dead_s=30),
    ]  # fmt: skip


def answers(found: Day, shorter: Day, params: Mapping[str, Any]) -> dict[str, Json]:
    deep = found.overdraft
    refused = [one.had for one in found.withdrawals if one.alone and one.told_s is not None and not one.paid]
    before, told = shorter.overdraft, told_balance(found, params["dead_from_s"])
    known, left = found.books[-1][1], found.balance[-1][1]
    return {
        "deep": outcome("none" if not deep else "one" if deep <= 2_000 else "some" if deep <= 6_000 else "more",
                        told),
        "had": outcome("none" if not any(refused) else "all" if all(refused) else "early" if refused[0] else "late",
                       ngettext("Offline ATMs declined {n} withdrawal. The account had enough money for {had} of them.",
                                "Offline ATMs declined {n} withdrawals. The account had enough money for {had} of "
                                "them.", len(refused), had=sum(refused))),
        "longer": outcome("same" if deep == before else "double" if deep >= 2 * before else "more",
                          _("The overdraft is {before} if the partition lasts {a} s and {after} if it lasts {b} s.",
                            a=text_number(params["dead_s"] / 2), before=grouped(before),
                            b=text_number(params["dead_s"]), after=grouped(deep))),
        "lost": outcome("right" if known == left else "less" if known < left else "more",
                        _("The bank shows {known}, and the actual balance is {left}.",
                          known=grouped(known), left=grouped(left))),
    }  # fmt: skip


# ---------------------------------------------------------------- in words


def _guide(found: Day, start_s: float, end_s: float) -> list[Step]:
    if start_s == end_s:
        return [step("", UNTIL_S)]
    left, known = ([n for since, n in sums if since < end_s][-1] for sums in (found.balance, found.books))
    text, steps = _("Only the online ATM can still ask the bank."), []
    if known < left:
        text = _("The bank debited a withdrawal, but its approval never reached the ATM.")
    paid = [(one.told_s, one.alone) for one in found.withdrawals if one.paid and start_s < (one.told_s or 0) < end_s]
    if offline := [at_s for at_s, alone in paid if alone and at_s]:
        if online := [at_s for at_s, _alone in paid if at_s and at_s < min(offline)]:
            steps.append(step(_("The online ATM asks the bank first, so both balances drop."), max(online) + 0.9))
        steps.append(step(_("An offline ATM can't ask, so only the actual balance drops."), min(offline) + 0.9))
        if empty := [since for since, n in found.balance if min(offline) < since < end_s and n <= 0]:
            steps.append(step(_("The ATMs keep paying until the account is empty."), empty[0] + 0.01))
        text = _("The bank hasn't heard of that cash, so the online ATM relies on an inflated balance.")
    # Stop at the first withdrawal that the bank approves although the money is gone.
    wrong = [one.told_s + 0.9 for one in found.withdrawals if one.told_s and one.paid and not (one.alone or one.had)]
    key_s = min([end_s - 0.01, *wrong])
    steps = [*(one for one in steps if one["at"] < key_s), step(text, key_s, key=True, travel_ms=6000)]
    if more := sum(not alone and (at_s or 0) > key_s for at_s, alone in paid):
        text = _("The bank approves another {amount} before the link returns.", amount=grouped(more * AMOUNT))
        steps.append(step(text, end_s - 0.01))
    if offline and end_s + 3 < UNTIL_S:
        text = _("When the link returns, the bank learns what the ATMs paid while they were offline.")
        steps.append(step(text, end_s + 3, travel_ms=4000))
    return [steps[0] | {"since": start_s, "skip_ms": 0}, *steps[1:], step("", UNTIL_S, travel_ms=800)]


def told_balance(found: Day, start_s: float = 0) -> str:
    alone = sum(one.amount for one in found.withdrawals if one.paid and one.alone and (one.told_s or 0) > start_s)
    opening, left = [n for since, n in found.balance if since <= start_s][-1], found.balance[-1][1]
    sums = {"opening": opening, "paid": opening - left - alone, "alone": alone, "left": left}
    text = _("With all cash counted: {opening} − {paid} approved − {alone} paid offline = {left}.")
    return text.format_map({name: grouped(n) for name, n in sums.items()})


def numbers(days: list[Day]) -> list[Json]:
    paid = [sum(one.amount for one in found.withdrawals if one.paid) for found in days]
    left = [found.balance[-1][1] for found in days]
    rows = [
        (_("Successful withdrawals"), [sum(one.paid for one in found.withdrawals) for found in days]),
        (_("Declined despite funds"), [found.refused_with_money for found in days]),
        (_("Overdraft"), [found.overdraft for found in days]),
        (_("Cash dispensed"), paid),
        (_("Final balance"), left),
        (_("Final balance + cash dispensed"), [a + b for a, b in zip(left, paid, strict=True)]),
    ]
    return [number(label, *map(grouped, values)) for label, values in rows]


def log(found: Day) -> list[str]:
    told = {
        "paid": _("{t} s: {machine} dispensed cash with the bank's approval."),
        "alone": _("{t} s: {machine} dispensed cash in stand-in mode."),
        "refused": _("{t} s: {machine} declined a withdrawal that the balance didn't cover."),
        "denied": _("{t} s: {machine} declined a withdrawal even though the account had enough money."),
    }
    return [
        told[what_became(one.paid, one.alone, one.had)].format(
            t=text_number(one.told_s, 1), machine=name_of(one.machine)
        )
        for one in sorted(found.withdrawals, key=lambda one: one.told_s or UNTIL_S)
        if one.told_s is not None
    ]


def notice(found: Day) -> str | None:
    """What went wrong in a machine of the learner's, in one line."""
    for event in found.trace:
        if event.kind == "error":
            return _("{node} raised an exception at {t} s: {what}",
                     t=text_number(event.at_s, 3), node=name_of(event.node), what=str(event.detail)[:300])  # fmt: skip
        if event.kind == "end":
            return _(
                "The simulation hit its event limit at {t} s. Check whether your ATMs send messages in an "
                "endless loop.",
                t=text_number(event.at_s, 1),
            )
    silent = sum(one.told_s is None for one in found.withdrawals)
    if silent:
        return ngettext(
            "{n} customer got no response. Call ctx.reply or ctx.refuse for every request.",
            "{n} customers got no response. Call ctx.reply or ctx.refuse for every request.",
            silent,
        )
    return None


def _words() -> Json:
    return {
        "online": _("online"),
        "scene": {"limit": _("can pay"), "declined": _("{n} declined"), "report": _("reports"), "cut": _("partition")},
        "totals": {"paid": _("Approved by bank"), "alone": _("Paid offline"), "denied": _("Wrongly declined")},
        "home": _("Online ATM"),
        "machine": _("ATM {n}"),
        "dead": _("offline for {n} s"),
        "dead_from": _("Partition start"),
        "dead_to": _("Partition end"),
        "seconds": _("{n} s"),
        "became": {
            "paid": _("Bank approval"),
            "alone": _("Stand-in approval"),
            "refused": _("Insufficient funds"),
            "denied": _("Declined despite funds"),
        },
        "left": _("Actual balance"),
        "known": _("Recorded balance"),
        "unreported": _("Not yet reported"),
    }  # fmt: skip


def cash_machine_panel(machine: Callable[..., Any] | None = None, **params: Any) -> CashMachinePanel:
    """The panel of cash machines: `cash_machine_panel(limit=5000)`, or `cash_machine_panel(MyMachine)` with a class of
    yours (see the module). ValueError for a value that it does not offer."""
    return CashMachinePanel(machine, **params)

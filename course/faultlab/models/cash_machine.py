"""A cash machine that cannot reach its bank: refuse everybody, or pay and hope?

The bank is in one city, the machines in another, and the line between them is dead for a while. Banks do not refuse
everybody then. In *stand-in mode* a machine pays without having asked, up to a limit, and reports afterwards.

1. A machine asks the bank first. If the answer comes in time, the machine does what it says.
2. If no answer comes, the machine decides alone. It pays as long as all that it has paid alone stays within its limit,
   and refuses beyond that.
3. What it decided alone it reports, again and again, until the bank has noted it.
4. The bank books each withdrawal by its number. So it may hear of the same one twice, and a report replaces what the
   bank had assumed when it said yes. The bank itself never agrees to more than the account holds.

By rule 4 the bank alone never brings the account below zero, so the overdraft is at most **limit x machines cut off**.
A limit of 0 keeps the account at zero or above, and refuses people who have the money. No limit refuses nobody, and
risks everything. Whatever the limit is, the balance and the cash that was paid out add up to the same sum once every
report is in.

Left out: fees, deposits, and a card that is blocked afterwards.

Source: E. Brewer, "CAP Twelve Years Later: How the 'Rules' Have Changed", 2012.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from faultlab.sim.faults import partition
from faultlab.sim.latency import Constant
from faultlab.sim.node import Context, Node
from faultlab.sim.scenario import Client, Network, Scenario
from faultlab.sim.trace import Trace
from faultlab.sim.world import World

BANK = "bank"
PATIENCE_S = 3.0
REPORT_EVERY_S = 3.0
WAY_S = 0.4
EVENTS_MAX = 5_000


class Bank(Node):
    """One account, and what was drawn from it, by the number of the withdrawal."""

    def __init__(self, opening: int) -> None:
        self.opening = opening

    def on_start(self, ctx: Context) -> None:
        self.booked: dict[str, int] = {}

    def on_message(self, ctx: Context, sender: str, message: Any) -> None:
        kind, number, amount = message
        if kind == "ask":
            if number not in self.booked and amount <= self.opening - sum(self.booked.values()):
                self.booked[number] = amount
            ctx.send(sender, ("answer", number, self.booked.get(number) == amount))
        else:  # a report: what was paid in the end, which may be nothing
            self.booked[number] = amount
            ctx.send(sender, ("noted", number, amount))


class CashMachine(Node):
    """Rules 1 to 3. A customer's request is the amount: `ctx.reply` pays it, `ctx.refuse` does not."""

    def __init__(self, limit: float) -> None:
        self.limit = limit

    def on_start(self, ctx: Context) -> None:
        self.asked: dict[str, int] = {}
        self.reports: dict[str, int] = {}
        self.paid_alone = 0

    def on_request(self, ctx: Context, request: str, call: Any) -> None:
        self.asked[request] = call
        ctx.send(BANK, ("ask", request, call))
        ctx.set_timer(request, PATIENCE_S)

    def on_message(self, ctx: Context, sender: str, message: Any) -> None:
        kind, number, yes = message
        if kind == "noted":
            self.reports.pop(number, None)
        elif number in self.asked:
            ctx.cancel_timer(number)
            self.finish(ctx, number, yes)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if timer in self.asked:
            amount = self.asked[timer]
            pays = self.paid_alone + amount <= self.limit
            self.paid_alone += amount if pays else 0
            self.reports[timer] = amount if pays else 0
            self.finish(ctx, timer, pays)
        for number, paid in self.reports.items():
            ctx.send(BANK, ("report", number, paid))
        if self.reports:
            ctx.set_timer("report", REPORT_EVERY_S)

    def finish(self, ctx: Context, number: str, pays: bool) -> None:
        amount = self.asked.pop(number)
        if pays:
            ctx.reply(number, amount)
        else:
            ctx.refuse(number, "not now")


# A day at the machines


@dataclass(frozen=True)
class Withdrawal:
    """What became of a customer's wish. `told_s` is None if the machine never answered; `alone` says that it had not
    heard from the bank, and `had` that the account still held the amount."""

    machine: str
    amount: int
    asked_s: float
    told_s: float | None = None
    paid: bool = False
    alone: bool = False
    had: bool = False


@dataclass(frozen=True)
class Day:
    """`balance` is what was left in truth, `books` what the bank knew: pairs of a moment and the sum from then on."""

    withdrawals: Sequence[Withdrawal]
    balance: Sequence[tuple[float, int]]
    books: Sequence[tuple[float, int]]
    trace: Trace

    @property
    def refused_with_money(self) -> int:
        """How many were refused although the account held what they asked for."""
        return sum(one.had and not one.paid for one in self.withdrawals)

    @property
    def overdraft(self) -> int:
        """How much was paid out that was not there."""
        return max(0, -self.balance[-1][1])


def day(
    limit: float,
    wishes: Iterable[tuple[str, float, int]],
    *,
    far: Iterable[str],
    dead_s: tuple[float, float],
    opening: int = 10_000,
    until_s: float = 60.0,
    machine: Callable[[float], Node] = CashMachine,
) -> Day:
    """Customers want money: (machine, moment, amount). Between the two moments of `dead_s` the bank and the machines in
    `far` do not hear of each other. `limit` may be `math.inf`, and `machine` makes a machine from it."""
    listed = sorted(wishes, key=lambda wish: wish[1])
    away = list(far)
    near = [BANK, *dict.fromkeys(name for name, _at_s, _amount in listed if name not in away)]
    nodes = {BANK: partial(Bank, opening)} | dict.fromkeys([*near[1:], *away], partial(machine, limit))
    scenario = Scenario(
        until_s,
        network=Network(Constant(WAY_S)),
        clients=[
            Client(f"c{i}", [amount], name, at_s, timeout_s=until_s) for i, (name, at_s, amount) in enumerate(listed)
        ],
        faults=partition([near, away], *dead_s) if away and dead_s[0] < dead_s[1] else (),
        events_max=EVENTS_MAX,
    )
    # Not `simulate`, which would warn about every exception that the panel already shows.
    trace = World(nodes, scenario).run().trace()
    withdrawals, balance = _paid_out(trace, opening)
    return Day(withdrawals, balance, _known(trace, opening), trace)


def _paid_out(trace: Trace, opening: int) -> tuple[list[Withdrawal], list[tuple[float, int]]]:
    """What each customer got, in the order of their wishes, and what that left on the account."""
    found: dict[str, Withdrawal] = {}
    balance = [(0.0, opening)]
    answered = set()
    messages = {event.number: event.detail for event in trace.of("send")}
    for event in trace:
        if event.kind == "request":
            number, amount = event.detail
            found[number] = Withdrawal(event.node, amount, event.at_s)
        elif event.kind == "deliver" and event.other == BANK:
            answered.add(str(messages[event.number][1]))
        elif event.kind in ("reply", "refuse") and (wish := found[event.detail[0]]).told_s is None:
            left, paid = balance[-1][1], event.kind == "reply"
            found[event.detail[0]] = replace(
                wish, told_s=event.at_s, paid=paid, alone=event.detail[0] not in answered, had=wish.amount <= left
            )
            if paid:
                balance.append((event.at_s, left - wish.amount))
    return list(found.values()), balance


def _known(trace: Trace, opening: int) -> list[tuple[float, int]]:
    known = [(0.0, opening)]
    for index, fields in trace.changes.items():
        event = trace[index]
        if event.node == BANK and "booked" in fields:
            known.append((event.at_s, opening - sum(fields["booked"].values())))
    return known

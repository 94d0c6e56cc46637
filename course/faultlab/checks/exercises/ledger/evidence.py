"""Builds the evidence on a failure card: a summary of the setup, the SQL of the calls that matter, and the balances."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import NamedTuple

from faultlab.checks.exercises.ledger.audit import LedgerState, _total, expected_balances
from faultlab.checks.exercises.ledger.cases import FAULTS, Step, literal
from faultlab.checks.exercises.ledger.model import Model
from faultlab.checks.exercises.ledger.scheduler import Event
from faultlab.checks.judging.results.side_by_side import Row, SideBySide
from faultlab.formatting import money
from faultlab.i18n import _, number

SETUP = ("account", "pending", "switch_instance", "many")
KINDS = {"call": "call", "return": "return", "blocked": "wait", "crash": "fault"}


class Action(NamedTuple):
    step: Step
    events: Sequence[Event]
    in_full: bool = False  # whether to show every event, instead of one line for the call

    def __deepcopy__(self, _memo: object) -> "Action":
        """An action never changes, and copying its events would take a tenth of the judge's time."""
        return self

    @property
    def crashed(self) -> bool:
        return any(event.kind == "crash" for event in self.events)


class Table(NamedTuple):
    rows: list[list[str]]
    wrong: list[int]  # the indexes of the rows with a wrong balance


@dataclass
class History:
    """The steps of a run so far. `latest` is the call that's being judged."""

    done: list[Action] = field(default_factory=list)
    latest: Action = field(init=False)
    before_fault: Model | None = None
    _current: list[Action] = field(default_factory=list)  # the actions of the step in progress

    def add(self, action: Action, before: Model, in_full: bool = False) -> None:
        self._current.append(action._replace(in_full=in_full or action.step.name in FAULTS))
        if action.step.name in FAULTS:
            self.before_fault = before

    def finish(self, step: Step) -> None:
        """Move the step's actions to `done`. A setup step is kept without its events, to be summarized."""
        if step.name in SETUP or step.name.startswith("processor_"):
            self.done.append(Action(step, ()))
        else:
            self.done += self._current
        self._current = []

    def view(self, table: Table | None) -> SideBySide:
        in_full = [action for action in self._current if action.in_full]
        actions = [*self.done, *in_full, self.latest._replace(in_full=True)]
        setup = []
        while not actions[0].events and len(actions) > 1:
            setup.append(_describe_setup(actions.pop(0).step))
        is_race = any(action.step.name == "race" for action in actions)
        columns = [_("Instance {name}", name=name) for name in "AB"] if is_race else []
        rows = [row for action in actions for row in _rows(action)]
        table = table or Table([], [])
        return SideBySide(setup=" ".join(setup), columns=columns, rows=rows, table=table.rows, wrong=table.wrong)


def _rows(action: Action) -> Iterator[Row]:
    step, events = action.step, action.events
    if not events:
        yield Row(column=None, kind="note", text=_describe_setup(step) or str(step), outcome="")
    elif not action.in_full:
        yield Row(column=None, kind="call", text=str(step), outcome=events[-1].outcome)
    else:
        for event, repeats in groupby(events):
            column = event.lane if step.name == "race" else None
            kind = "fault" if event.failed else KINDS.get(event.kind, "step")
            text = str(step.calls[column or 0]) if event.kind == "call" else event.text
            if event.kind == "blocked":
                yield Row(column=column, kind=kind, text=text, outcome=_("waits for a lock"))
            elif event.kind == "crash":
                yield Row(column=column, kind=kind, text=_("The service crashes here."), outcome="")
            elif event.kind == "return":
                keyword = "raise" if event.failed else "return"
                yield Row(column=column, kind=kind, text=f"{keyword} {event.outcome}", outcome="")
            else:
                # A result that only echoes its statement, such as COMMIT, is left out.
                outcome = {"SELECT 0": _("no rows"), text: ""}.get(event.outcome, event.outcome)
                if (count := len(list(repeats))) > 1:
                    outcome += f" (×{count})"
                yield Row(column=column, kind=kind, text=text, outcome=outcome)


def _describe_setup(step: Step) -> str:
    match step:
        case Step("account", (name, balance, 0)):
            return _("{account} has {balance}.", account=literal(name), balance=money(balance))
        case Step("account", (name, balance, None)):
            return _("{account} has {balance} and no credit limit.", account=literal(name), balance=money(balance))
        case Step("account", (name, balance, limit)):
            values = {"account": literal(name), "balance": money(balance), "limit": money(limit)}
            return _("{account} has {balance} and a credit limit of {limit}.", **values)
        case Step("pending", (key, account, _payee, amount)):
            values = {"key": literal(key), "account": literal(account), "amount": money(amount)}
            return _("The payment {key} ({amount} from {account}) is debited and pending.", **values)
        case Step("processor_has", (key, account, _payee, amount, status)):
            values = {"key": literal(key), "account": literal(account), "amount": money(amount)}
            if status == "paid":
                return _("The processor paid {key} ({amount} from {account}), but it was lost in a failover.", **values)
            return _("The processor declined {key} ({amount} from {account}), but it was lost in a failover.", **values)
        case Step("many", (count, repeated)):
            if not repeated.args:
                return _("Repeat {step} (count: {count}).", step=repeated, count=number(count))
            return _("Repeat {step} with numbered keys (count: {count}).", step=repeated, count=number(count))
        case Step("processor_declines", (key,)):
            return _("The processor will decline {key}.", key=literal(key))
        case Step("processor_declines", (key, account)):
            return _("The processor will decline {key} from {account}.", key=literal(key), account=literal(account))
        case Step("processor_times_out", (key, True)):
            return _("The processor will process {key}, but its response will time out.", key=literal(key))
        case Step("processor_times_out", (key, False)):
            return _("Attempts to send {key} will time out before they reach the processor.", key=literal(key))
        case Step("processor_times_out_once", (key,)):
            return _("The next attempt to send {key} will time out.", key=literal(key))
        case Step("processor_down"):
            return _("The processor is down.")
        case Step("processor_up"):
            return _("The processor has recovered.")
        case Step("switch_instance"):
            return _("From here on, the other instance handles the calls.")
    return ""


def balances(before: Model, valid: Sequence[Model], ledger: LedgerState) -> Table:
    """Tabulate the balances. `valid` has the expected state, or after a crash, all from rolled back to completed."""
    rolled_back, completed = (expected_balances(model, ledger) for model in (valid[0], valid[-1]))
    totals = {name: _total(ledger.entries, name) for name in ledger.balances}
    initial = {name: before.balance(name) for name in totals}
    # To fit the sidebar, the table omits a column that repeats "If rolled back", and cents that are all zero.
    columns: dict[str, Mapping[str, int]] = {}
    if rolled_back == completed:
        columns |= {_("Before"): initial, _("Expected"): completed}
    else:
        if initial != rolled_back:
            columns[_("Before")] = initial
        columns |= {_("If rolled back"): rolled_back, _("If completed"): completed}
    columns[_("Actual")] = ledger.balances
    if totals != ledger.balances:
        columns[_("Sum of entries")] = totals
    has_cents = any(amount % 100 for column in columns.values() for amount in column.values())
    closest = min(rolled_back, completed, key=lambda expected: len(totals.items() - expected.items()))
    table = Table([[_("Account"), *columns]], [])
    for name in sorted(totals, key=lambda name: (name == "cash", name == "processor")):  # the bank's accounts go last
        if any(column[name] for column in columns.values()):
            if ledger.balances[name] != closest[name] or totals[name] != closest[name]:
                table.wrong.append(len(table.rows))
            label = name if name.isalnum() and len(name) < 20 else literal(name)
            amounts = [money(column[name]) for column in columns.values()]
            if not has_cents:
                amounts = [re.sub(r"[.,]00\b", "", amount) for amount in amounts]
            table.rows.append([label, *amounts])
    return table if len(table.rows) > 1 else Table([], [])

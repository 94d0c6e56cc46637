"""The language of the ledger's test cases. A case is a list of lines, each written like a Python call.

account("alice", balance=10000, credit_limit=0)    open an account and deposit its balance
pending("b1", "alice", "gas", 3000)                pay a bill while the processor is down
transfer(...), pay_bill(...), relay(), ...         call the service
crash(transfer(...))                               crash the call after each of its steps in turn
race(transfer(...), transfer(...))                 try the interleavings of two calls that have one preemption
race(..., preemptions=2)                           try those with two as well, within 20 runs in all
crash(..., after=3), race(..., schedule=[0, 3])    try only this crash point or schedule; a case can have many of these
many(101, pending(...))                            repeat a step at least so often, with "-1", "-2", ... after its key
switch_instance()                                  send later calls to the other of two instances
tamper("DELETE FROM entries")                      run SQL that must have no effect
processor_declines("b1")                           the processor will decline this payment
processor_times_out("b1", processed=True)          every attempt at this payment times out
processor_times_out_once("b1")                     the next attempt times out before it's processed
processor_down(), processor_up()                   all payments time out, or none do
processor_has("b1", "alice", "gas", 3000, "paid")  a record from commits that a failover lost

`processor_declines` and `payment_status` can name an account after the key, for a key that several accounts use.
A long string can be an expression, such as "k" * 300 + "1".
"""

import ast
import json
import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from faultlab.formatting import brief
from faultlab.i18n import _

BANK_ACCOUNTS = ("cash", "processor")
MISSING_ACCOUNT = "nobody"
LINES_MAX = 50
BILL = {"key": str, "account": str, "payee": str, "amount": int}
# Calls that change the ledger. Only these can crash or race.
WRITES: dict[str, dict[str, Any]] = {
    "transfer": {"key": str, "source": str, "target": str, "amount": int | float | str | None},
    "pay_bill": BILL | {"amount": int | float | str | None},
    "relay": {},
    "reconcile": {},
}
PARAMETERS: dict[str, dict[str, Any]] = {
    **WRITES,
    "account": {"account": str, "balance": int, "credit_limit": int | None},
    "pending": BILL,
    "balance": {"account": str},
    "statement": {"account": str},
    "payment_status": {"key": str},
    "switch_instance": {},
    "tamper": {"sql": str},
    "processor_declines": {"key": str},
    "processor_times_out": {"key": str, "processed": bool},
    "processor_times_out_once": {"key": str},
    "processor_down": {},
    "processor_up": {},
    "processor_has": {**BILL, "status": str},
}
_MAY_NAME_ACCOUNT = ("payment_status", "processor_declines")
DEFAULTS = {"balance": 0, "credit_limit": 0}
FAULTS = {"crash": 1, "race": 2}  # how many calls each one takes
_REPEATABLE = ("transfer", "pay_bill", "pending", "relay", "processor_has", "processor_times_out")
_REPEATS_MAX = 1_025  # enough to exceed a batch size of 1,024
_STRING_CHARS_MAX = 2_000
_REPEATED_CHARACTER = re.compile(r"(?P<character>.)(?P=character){39,}")  # 40 or more in a row


class Step(NamedTuple):
    """One line of a case. The arguments of `crash` and `race` are steps, and so is the last one of `many`."""

    name: str
    args: tuple[Any, ...] = ()
    preemptions: int = 1

    def __str__(self) -> str:
        arguments = [str(arg) if isinstance(arg, Step) else literal(arg) for arg in self.args]
        return f"{self.name}({', '.join(arguments)})"

    @property
    def calls(self) -> "tuple[Step, ...]":
        return self.args if self.name in FAULTS else (self,)


class _FixedFault(Step):
    """A crash or race that runs only once. `point` has the step to crash after, or the race's schedule."""

    point: tuple[int, ...] = ()

    def __repr__(self) -> str:  # a case's repr identifies it in the cache
        return f"{super().__repr__()} at {self.point}"


def _is_explored(step: Step) -> bool:
    """Return whether a step repeats its case for each crash point or interleaving."""
    return step.name in FAULTS and not isinstance(step, _FixedFault)


def literal(value: Any) -> str:
    """Format a value as Python source, with the course's double quotes. A long value may be abbreviated."""
    if not isinstance(value, str):
        return brief(value)
    if len(value) <= _STRING_CHARS_MAX and (run := _REPEATED_CHARACTER.search(value)):
        before, after = value[: run.start()], value[run.end() :]
        terms = [literal(before)] if before else []
        terms.append(f"{literal(run['character'])} * {len(run.group())}")
        if after:
            terms.append(literal(after))
        return " + ".join(terms)
    return json.dumps(value, ensure_ascii=False) if len(value) < 80 else brief(value)


def _line(name: str, *args: object) -> str:
    return str(Step(name, args))


def lines_of(text: str) -> list[str]:
    """Split a snippet into the lines of a case. Raises ValueError if they aren't a valid case."""
    lines = [line for line in map(str.strip, text.splitlines()) if line and not line.startswith("#")]
    if not 0 < len(lines) <= LINES_MAX:
        raise ValueError(_("A test case must have between 1 and {limit} lines.", limit=LINES_MAX))
    parse(lines)
    return lines


def parse(lines: Sequence[str]) -> list[Step]:
    """Parse the steps of a case. Raises ValueError, naming the line, if one is malformed or out of place."""
    steps: list[Step] = []
    accounts = set(BANK_ACCOUNTS)
    for line in lines:
        try:
            step = _parse_step(ast.parse(line, mode="eval").body)
        except SyntaxError, ValueError, TypeError, KeyError, RecursionError, MemoryError:
            raise ValueError(_("This isn't a valid step of a test case: {line}", line=brief(line))) from None
        faults = [fault for fault in (*steps, step) if fault.name in FAULTS]
        if len(faults) > 1 and any(map(_is_explored, faults)):
            raise ValueError(_("A test case can have only one crash or race: {line}", line=brief(line)))
        if step.name == "account":
            if step.args[0] in accounts:
                raise ValueError(_("Open each account once: {line}", line=brief(line)))
            accounts.add(step.args[0])
        elif not all(_accounts_exist(call, accounts) for call in step.calls):
            raise ValueError(_("This step uses an account that the test case doesn't open: {line}", line=brief(line)))
        steps.append(step)
    return steps


def _parameters(name: str, count: int) -> dict[str, Any]:
    """Return the parameters of a step that has `count` arguments."""
    return PARAMETERS[name] | {"account": str} if name in _MAY_NAME_ACCOUNT and count == 2 else PARAMETERS[name]


def _accounts_exist(call: Step, accounts: set[str]) -> bool:
    if call.name == "many":
        return _accounts_exist(call.args[1], accounts)
    values = dict(zip(_parameters(call.name, len(call.args)), call.args, strict=True))
    used = {values[name] for name in ("account", "source", "target") if name in values}
    if call.name in WRITES:  # a write may name an account that doesn't exist, to test that it's rejected
        used.discard(MISSING_ACCOUNT)
    return used <= accounts


def _parse_step(node: ast.expr) -> Step:
    if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Name)):
        raise ValueError
    name = node.func.id
    if name in FAULTS:
        return _parse_fault(name, node)
    if name == "many":
        return _parse_many(node)
    types = _parameters(name, len(node.args) + len(node.keywords))
    arguments = dict(zip(types, map(_evaluate, node.args), strict=False))
    arguments |= {str(keyword.arg): _evaluate(keyword.value) for keyword in node.keywords}
    values = {key: (DEFAULTS | arguments)[key] for key in types}
    has_unknown_or_repeated = len(arguments.keys() & types.keys()) != len(node.args) + len(node.keywords)
    has_negative = any(type(value) is int and value < 0 for value in values.values())
    has_wrong_type = not all(isinstance(values[key], kind) for key, kind in types.items())
    has_unknown_status = values.get("status", "paid") not in ("paid", "declined")
    if has_unknown_or_repeated or has_wrong_type or has_unknown_status or (has_negative and name not in WRITES):
        raise ValueError
    return Step(name, tuple(values.values()))


def _parse_fault(name: str, node: ast.Call) -> Step:
    calls = tuple(map(_parse_step, node.args))
    if len(calls) != FAULTS[name] or any(call.name not in WRITES for call in calls):
        raise ValueError
    match name, [(keyword.arg, ast.unparse(keyword.value)) for keyword in node.keywords]:
        case _, []:
            return Step(name, calls)
        case "race", [("preemptions", "1" | "2" as count)]:
            return Step(name, calls, preemptions=int(count))
        case ("crash", [("after", text)]) | ("race", [("schedule", text)]):
            fault = _FixedFault(name, calls)
            fault.point = (int(text),) if name == "crash" else tuple(map(int, text.strip("[]").split(",")))
            return fault
    raise ValueError


def _parse_many(node: ast.Call) -> Step:
    count_node, step_node = node.args
    count, step = _evaluate(count_node), _parse_step(step_node)
    if node.keywords or type(count) is not int or not 0 < count <= _REPEATS_MAX or step.name not in _REPEATABLE:
        raise ValueError
    return Step("many", (count, step))


def _evaluate(node: ast.expr) -> Any:
    """Evaluate a literal, or a string that's built with `+` and `*`."""
    if not isinstance(node, ast.BinOp):
        return ast.literal_eval(node)
    match _evaluate(node.left), node.op, _evaluate(node.right):
        case str(left), ast.Add(), str(right) if len(left + right) <= _STRING_CHARS_MAX:
            return left + right
        case str(text), ast.Mult(), int(count) if 0 <= count <= _STRING_CHARS_MAX // max(1, len(text)):
            return text * count
    raise ValueError

"""The learner's data for the bank (exercise `capstone-banking`), read entry by entry into what the models run.

Each reader of a plan returns None where the notebook's empty form was not touched. All of them raise `NotAPlan` with
one line that says where and what is wrong.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from math import inf
from typing import Any

from faultlab.checks.judging.forms import Found, NotAPlan, dict_of, known, one_of, read
from faultlab.checks.judging.quantities import MINUTE_S, brief
from faultlab.i18n import _, number
from faultlab.models.bank import cut, reads, stores
from faultlab.models.bank.demand import CONNECTIONS, LINES, SERVICES
from faultlab.models.bank.desk import ASK, SEND, Action
from faultlab.models.bank.flow import LATER, PASS, REFUSE, Bulkheads, Guard
from faultlab.models.bank.recovery import (
    ADDRESS,
    CONTROLLER,
    EITHER,
    FAR,
    HERE,
    PERSON,
    PROXY,
    RESTART,
    ZONE,
    Recovery,
    Takeover,
)

# More than any limit of the exercise, and little enough to reckon with.
MOST = 10**9
TAKEOVER_KEYS = ("check", "misses", "decides", "fence", "clients")
AMOUNT = re.compile(r"(?:\$|usd)?\s*(\d{1,3}(?:[, ]\d{3})+|\d+)(\.\d{1,2}|\.0+)?\s*(?:\$|usd|dollars?|долл\w*)?")


def yes(where: str, value: Any) -> bool:
    """True or False; a missing entry is False."""
    if value is not None and not isinstance(value, bool):
        raise NotAPlan(_("{part} is {value}; it should be True or False.", part=where, value=brief(value)))
    return bool(value)


def count(where: str, value: Any, least: int = 1) -> int:
    """A whole number; `MOST` for a larger one."""
    if not isinstance(value, int) or isinstance(value, bool) or value < least:
        raise NotAPlan(
            _("{part} is {value}; it should be a whole number from {least} on.", part=where, value=brief(value),
              least=least)
        )  # fmt: skip
    return min(value, MOST)


def entries(name: str, data: Any, keys: tuple[str, ...]) -> dict[str, dict[Any, Any]] | None:
    """The dicts in `data` by their keys; None if all of them are empty."""
    if not isinstance(data, dict):
        raise NotAPlan(_("{name} should be a dict with the keys {keys}.", name=name, keys=", ".join(keys)))
    known(name, data, keys)
    found = {key: dict_of(key, data.get(key)) for key in keys}
    return found if any(found.values()) else None


def alone(data: Any, key: str) -> Any:
    """One entry of a plan, so that a slip in another costs it nothing. Where it is missing, the whole plan: its reader
    then names a key that is misspelt."""
    return {key: data[key]} if isinstance(data, dict) and data.get(key) else data


def each_in(
    data: Any, names: Sequence[str], read_in: Callable[[Any], dict[str, Found] | None]
) -> dict[str, Found | NotAPlan] | None:
    """What `read_in` makes of each entry alone, or why it cannot be run."""
    found: dict[str, Found | NotAPlan] = {}
    for name in names:
        try:
            plan = read_in(alone(data, name))
        except NotAPlan as wrong:
            found[name] = wrong
            continue
        if plan is None:
            return None
        found[name] = plan.get(name, NotAPlan(_("{name} has no plan yet.", name=name)))
    return found


# ---------------------------------------------------------------- task 1


def choice_in(data: Any, kind: str) -> cut.Choice | None:
    """What `CAP` says of one kind of data."""
    found = entries("CAP", alone(data, kind), cut.KINDS)
    if found is None:
        return None
    entry = found[kind]
    if not entry:
        raise NotAPlan(_("{name} has no plan yet.", name=kind))
    known(kind, entry, ("changes", "answers", "merge"))
    accept_usd = _accepted_usd(f"{kind}, changes", entry.get("changes"), kind == cut.BALANCES)
    # Without the key the newest version stays. That suits preferences only; elsewhere the card names the cause.
    if accept_usd and "merge" not in entry and kind != cut.PREFERENCES:
        raise NotAPlan(_("{part} is missing.", part=f"{kind}, merge"))
    return cut.Choice(accept_usd, yes(f"{kind}, answers", entry.get("answers")),
                      one_of(f"{kind}, merge", entry.get("merge", cut.LAST), cut.MERGES))  # fmt: skip


def _accepted_usd(where: str, value: Any, is_money: bool) -> float:
    text = value.strip().lower() if isinstance(value, str) else value
    if text in ("refuse", "accept"):
        return 0.0 if text == "refuse" else inf
    amount = AMOUNT.fullmatch(text) if isinstance(text, str) else None
    if is_money and amount:
        return float(re.sub(r"\D", "", amount[1]) + (amount[2] or ""))
    if is_money and isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value < inf:
        return float(min(value, MOST))
    choices = _('"refuse", "accept" or a sum such as "$50"') if is_money else '"refuse", "accept"'
    raise NotAPlan(_("{part} is {value}; it should be one of {choices}.", part=where, value=brief(value),
                     choices=choices))  # fmt: skip


# ---------------------------------------------------------------- task 2


def bulkheads_in(data: Any) -> Bulkheads | None:
    """`BULKHEADS`: connections for each line, and what stands before each service."""
    found = entries("BULKHEADS", data, ("pools", "services"))
    if found is None or not (found["pools"] or any(found["services"].values())):
        return None
    known("pools", found["pools"], tuple(LINES))
    missing = next((line for line in LINES if line not in found["pools"]), None)
    if missing:
        raise NotAPlan(_("pools: {line} has no connections yet.", line=missing))
    pools = {line: count(f"pools, {line}", found["pools"][line]) for line in LINES}
    if sum(pools.values()) > CONNECTIONS:
        raise NotAPlan(_("pools: {n} connections together; the database has {most}.", n=number(sum(pools.values())),
                         most=CONNECTIONS))  # fmt: skip
    known("services", found["services"], tuple(SERVICES))
    guards = {name: _guard(name, dict_of(name, found["services"].get(name))) for name in SERVICES}
    return Bulkheads(pools, {line: line for line in LINES}, guards)


def _guard(name: str, entry: Mapping[Any, Any]) -> Guard:
    known(name, entry, ("timeout", "breaker", "without"))
    timeout_s = read(f"{name}, timeout", entry.get("timeout"))
    if timeout_s <= 0:
        raise NotAPlan(_("{part}: no answer comes in no time.", part=f"{name}, timeout"))
    return Guard(timeout_s, yes(f"{name}, breaker", entry.get("breaker")),
                 one_of(f"{name}, without", entry.get("without"), (REFUSE, PASS, LATER)))  # fmt: skip


def actions_in(method: str, got: Any) -> list[Action]:
    """What a method of the `PaymentBreaker` returned. One action alone is meant as a list of one, and None as none."""
    if got is None:
        return []
    listed = list(got) if isinstance(got, list | tuple) else [got]
    if len(listed) == 2 and listed[0] in (SEND, ASK):
        listed = [tuple(listed)]
    for action in listed:
        pair = isinstance(action, list | tuple) and len(action) == 2
        if not pair or action[0] not in (SEND, ASK) or not isinstance(action[1], str):
            raise NotAPlan(_('{method} returned {got}; it should be a list of actions such as ("send", "p1").',
                             method=method, got=brief(got)))  # fmt: skip
    return [(action[0], action[1]) for action in listed]


def wait_in(got: Any) -> float | None:
    """What `database_retry` returned: seconds, or None to give up."""
    if got is not None and (not isinstance(got, int | float) or isinstance(got, bool) or not 0 <= got < MOST):
        raise NotAPlan(_("database_retry returned {got}; it should be a number of seconds, or None.", got=brief(got)))
    return got


# ---------------------------------------------------------------- task 3


def keeping_in(data: Any) -> dict[str, stores.Keeping] | None:
    """`STORES`: how each kind of data is kept. What has no plan yet is left out."""
    found = entries("STORES", data, tuple(stores.STORES))
    if found is None:
        return None
    kept = {}
    for name, entry in found.items():
        if entry:
            known(name, entry, ("standby", "copies", "log"))
            copies = entry.get("copies")
            copies_min = inf if copies is None else read(f"{name}, copies", copies) / MINUTE_S
            if copies_min < 1:
                raise NotAPlan(_("{part}: a copy takes time; it cannot be made all the time.", part=f"{name}, copies"))
            standby, log = (yes(f"{name}, {key}", entry.get(key)) for key in ("standby", "log"))
            kept[name] = stores.Keeping(standby, log, copies_min)
    return kept


def recovery_in(data: Any, only: str | None = None) -> Recovery | None:
    """`RECOVERY`: who takes over, when a server is lost and when a region is. With `only` ("server" or "region") the
    other takeover is not read, and stays as it is today."""
    keys = ("server", "region", "confirmed", "reconcile")
    if not isinstance(data, dict):
        raise NotAPlan(_("{name} should be a dict with the keys {keys}.", name="RECOVERY", keys=", ".join(keys)))
    known("RECOVERY", data, keys)
    server, region = (dict_of(key, data.get(key)) if only in (None, key) else {} for key in ("server", "region"))
    if not server and not region:
        return None
    known("server", server, TAKEOVER_KEYS)
    known("region", region, (*TAKEOVER_KEYS, "witness"))
    return Recovery(
        Takeover() if only == "region" else _takeover("server", server),
        Takeover() if only == "server" else _takeover("region", region),
        yes("region, witness", region.get("witness")),
        one_of("confirmed", data.get("confirmed"), (HERE, ZONE, FAR, EITHER)),
        yes("reconcile", data.get("reconcile")),
    )


def _takeover(where: str, entry: Mapping[Any, Any]) -> Takeover:
    if not entry:
        raise NotAPlan(_("{name} has no plan yet.", name=where))
    every_s = read(f"{where}, check", entry.get("check"))
    if every_s < 1:
        raise NotAPlan(_("{part}: the shortest interval is 1 s.", part=f"{where}, check"))
    return Takeover(
        every_s,
        count(f"{where}, misses", entry.get("misses")),
        one_of(f"{where}, decides", entry.get("decides"), (PERSON, CONTROLLER)),
        yes(f"{where}, fence", entry.get("fence")),
        one_of(f"{where}, clients", entry.get("clients"), (RESTART, ADDRESS, PROXY)),
    )


# ---------------------------------------------------------------- task 4


def places_in(data: Any, names: tuple[str, ...]) -> dict[str, str] | None:
    """`CONSISTENCY`: where each kind of data is read. What is not decided yet is left out."""
    if not isinstance(data, dict):
        raise NotAPlan(_("{name} should be a dict with the keys {keys}.", name="CONSISTENCY", keys=", ".join(names)))
    known("CONSISTENCY", data, names)
    return {name: one_of(name, data[name], reads.PLACES) for name in names if data.get(name)} or None

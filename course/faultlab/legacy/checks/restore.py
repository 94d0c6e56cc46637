"""The released names of `restore`, which the checks no longer use."""

from __future__ import annotations

import random
from collections.abc import Callable
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import _, number
from faultlab.legacy.checks import released
from faultlab.models.backup import Backup, recovery

HIDDEN = 10
NAMES_SHOWN = 20
NAMES = ("ash", "birch", "cedar", "elm", "fir", "hazel", "larch", "maple", "oak", "pine", "rowan", "willow")
Heap = list[Any]


def expected(heap: Heap) -> tuple[list[str], float] | None:
    """What the reference restores, and the moment that it reaches."""
    backups, logs, target = heap
    known = [Backup(name, "", state, state, 0.0, base, ok) for name, base, state, ok in backups]
    found = recovery(known, target, [(begin, end) for begin, end in logs])
    return None if found is None else ([link.name for link in found.links], found.moment_h)


def judge(t: Trial, schedule: Schedule, names_only: bool = False) -> None:
    """Hand each heap over, and compare the plan that comes back; `names_only` leaves the moment to other checks."""
    for heap in schedule:
        backups, logs, target = heap
        given = [{"name": name, "base": base, "state": state, "ok": ok} for name, base, state, ok in backups]
        _tell(t, heap)
        got = t.call(t.objects[0], "", given, [tuple(piece) for piece in logs], target)
        _compare(t, got, expected(heap), names_only)


def _tell(t: Trial, heap: Heap) -> None:
    backups, logs, target = heap
    for name, base, state, ok in sorted(backups, key=lambda backup: backup[2]):
        on = _("a full backup") if base is None else _("builds on {base}", base=base)
        state_of = _("{name}: state of {h} h, {on}", name=name, h=number(state, 1), on=on)
        t.note(state_of if ok else _("{backup}, cannot be read", backup=state_of))
    if logs:
        pieces = ", ".join(f"{number(begin, 1)}–{number(end, 1)}" for begin, end in sorted(logs))
        t.note(_("log, in hours: {pieces}", pieces=pieces))
    t.note(_("target: {h} h", h=number(target, 1)))


def _compare(t: Trial, got: Any, wanted: tuple[list[str], float] | None, names_only: bool) -> None:
    if wanted is None:
        t.expect(got is None, _("Nothing here can be restored, so the answer is None; it was {got}.", got=brief(got)))
        return
    names, moment = wanted
    if got is None:
        t.fail(_("The answer was None, but {names} can be restored.", names=", ".join(names)))
    right = isinstance(got, tuple | list) and len(got) == 2 and isinstance(got[0], tuple | list)
    t.expect(right, _("Expected (names, recovery_point) or None, but got {got}.", got=brief(got)))
    plan = list(got[0])
    if plan != names:
        t.fail(_("Restored were {got}; it should be {names}.", got=_listed(plan), names=", ".join(names)))
    if names_only:
        return
    exact = type(got[1]) in (int, float) and got[1] == moment
    t.expect(exact, _("The recovery point was {got}; it should be {h}.", got=brief(got[1]), h=number(moment, 1)))


def _listed(names: list[Any]) -> str:
    """Name by name: `brief` of the whole would cut a long chain off before the link that is wrong."""
    shown = ", ".join(map(brief, names[:NAMES_SHOWN]))
    return f"[{shown}, …]" if len(names) > NAMES_SHOWN else f"[{shown}]"


def heaps(chains: bool = False, damage: float = 0.0, logs: bool = False) -> Callable[[random.Random], Schedule]:
    """A generator of heaps: with backups that build on others, with a share that cannot be read, with pieces of log."""

    def one(rng: random.Random) -> Heap:
        names = rng.sample(NAMES, rng.randint(3, 8))
        backups: list[list[Any]] = []
        state = 0.0
        for name in names:
            state += rng.choice([1, 2, 6, 12.5, 24])
            older = [backup[0] for backup in backups]
            full = not chains or not older or rng.random() < 0.25
            # Mostly on the one before, sometimes on an older one: both kinds of chain come together.
            base = None if full else older[-1] if rng.random() < 0.6 else rng.choice(older)
            backups.append([name, base, state, rng.random() >= damage])
        if damage and rng.random() < 0.3:  # a link that somebody has deleted
            gone = rng.choice(backups[:-1])
            backups.remove(gone)
        pieces = _pieces(rng, state + 12) if logs else []
        target = rng.choice([backup[2] for backup in backups] + [state + rng.randint(0, 12), rng.randint(1, 60) / 2])
        rng.shuffle(backups)
        return [backups, pieces, target]

    return lambda rng: [one(rng) for _heap in range(6)]


def _pieces(rng: random.Random, until: float) -> list[list[float]]:
    """Pieces of log from 0 on, some overlapping, with a gap now and then, in no order."""
    found, at = [], 0.0
    while at < until:
        end = at + rng.choice([0.5, 2, 4, 8])
        if rng.random() < 0.85:
            found.append([max(0.0, at - rng.choice([0, 0, 1])), end])
        at = end
    rng.shuffle(found)
    return found


FULLS: list[list[Any]] = [
    ["thu", None, 72, True],
    ["mon", None, 0, True],
    ["wed", None, 48, True],
    ["tue", None, 24, True],
]
WEEK: list[list[Any]] = [
    ["mon", None, 0, True],
    ["tue", "mon", 24, True],
    ["wed", "tue", 48, True],
    ["thu", "wed", 72, True],
]
SINCE_FULL: list[list[Any]] = [
    ["mon", None, 0, True],
    ["tue", "mon", 24, True],
    ["wed", "mon", 48, True],
    ["thu", "mon", 72, True],
]
# In no order, one inside another, and the target within a piece.
LOG: list[list[Any]] = [[55, 70], [50, 55], [40, 50], [41, 42]]
# The newest is neither listed first nor last, and shares its hour with another.
CLOSE: list[list[Any]] = [["ash", None, 6, True], ["elm", None, 6.5, True], ["oak", None, 5.5, True]]
# The newest builds on the older of two full backups, and its chain is not the longest.
BRANCHES: list[list[Any]] = [*WEEK[:3], ["thu", None, 72, True], ["fri", "mon", 96, True]]
FORTNIGHT: list[list[Any]] = [[f"d{n}", f"d{n - 1}" if n else None, 24 * n, True] for n in range(14)]


released("restore.newest")(judge)


@released("restore.chain")
def chain(t: Trial, schedule: Schedule) -> None:
    judge(t, schedule, names_only=True)


@released("restore.damaged")
def damaged(t: Trial, schedule: Schedule) -> None:
    # With everything readable there has to be a plan too.
    judge(t, [*schedule, [WEEK, [], 72]], names_only=True)


@released("restore.nothing")
def nothing(t: Trial, schedule: Schedule) -> None:
    judge(t, schedule)
    if not any(expected(heap) for heap in schedule):  # shortened: the control stays
        judge(t, [[WEEK, [], 0]])


released("restore.log")(judge)


released("restore.together")(judge)

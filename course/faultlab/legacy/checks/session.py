"""The released names of `session`, which the checks no longer use."""

from __future__ import annotations

from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import N_, _
from faultlab.legacy.checks import released

HIDDEN = 10
PRIMARY = "primary"
NAMES = ("B", "C", "D")
WROTE, READ, CHOOSE, OTHER = "wrote", "read", "choose", "other"
Position = tuple[int, int]
BEHIND = {
    WROTE: N_("The session has written up to {seen}, and reads from {name}, which is at {position}."),
    READ: N_("The session has read what stands at {seen}, and now reads from {name}, which is at {position}."),
}


def _play(t: Trial, schedule: Schedule, counts: str = "") -> None:
    """Play the events against a new session. Its choices must not be behind what `counts`: its own writes, or its
    reads. Without that they are held to rule 3 alone, so that one mistake fails one check."""
    session = t.new()
    seen: dict[str, Position] = {WROTE: (0, 0), READ: (0, 0)}
    for what, *rest in schedule:
        if what == OTHER:
            t.note(_("another person begins a session, and writes"))
            t.call(t.new(), WROTE, tuple(rest))
            continue
        if what != CHOOSE:
            position = (rest[0], rest[1])
            seen[what] = max(seen[what], position)
            t.call(session, what, position)
            continue
        replicas = {name: (epoch, index) for name, epoch, index in rest[0]}
        chosen = t.call(session, CHOOSE, dict(replicas))
        if isinstance(chosen, str) and chosen in replicas:
            if counts and replicas[chosen] < seen[counts]:
                t.fail(_(BEHIND[counts], seen=seen[counts], name=chosen, position=replicas[chosen]))
        elif not counts:
            _needs_primary(t, chosen, replicas, max(seen.values()))


def _needs_primary(t: Trial, chosen: Any, replicas: dict[str, Position], seen: Position) -> None:
    if chosen != PRIMARY:
        t.fail(_("choose returned {got}; it should be one of {names}, or \"primary\".", got=brief(chosen),
                 names=", ".join(replicas) or "-"))  # fmt: skip
    for name, position in replicas.items():
        if position >= seen:
            t.fail(_("The session has seen nothing beyond {seen}. {name} is at {position}, but the session asks the "
                     "primary.", seen=seen, name=name, position=position))  # fmt: skip


@released("session.own_writes")
def own_writes(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule, WROTE)
    _serves(t)


@released("session.no_way_back")
def no_way_back(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule, READ)
    _serves(t)


def _serves(t: Trial) -> None:
    """Who never reads from a replica keeps every promise, and needs no replicas."""
    session, replicas = t.new(), {"B": (99, 5), "C": (99, 5)}
    if t.call(session, CHOOSE, dict(replicas)) in ("B", "C"):
        return
    t.call(session, WROTE, (1, 1))
    t.call(session, READ, (1, 1))
    chosen = t.call(session, CHOOSE, dict(replicas))
    if chosen not in ("B", "C"):
        _needs_primary(t, chosen, replicas, (1, 1))


@released("session.spares_primary")
def spares_primary(t: Trial, schedule: Schedule) -> None:
    _play(t, schedule)
    # Who takes any replica spares the primary too.
    _play(t, [[READ, 2, 5], [WROTE, 2, 5], [CHOOSE, [["B", 1, 1]]]], WROTE)

"""The four session guarantees: what a client can rely on within its own session, whichever server it reaches.

In Terry et al.'s model, each operation may go to a different server. A read returns the newest version of its register
among the writes that the server has received, a set that the paper calls DB.

    read your writes      a write is in DB for every later read in its session
    monotonic reads       a write that a read returned is in DB for every later read in its session
    monotonic writes      if a write is in DB, so are its session's earlier writes, as older versions
    writes follow reads   if a write is in DB, so are the writes that its session had read, as older versions

A history doesn't show the servers, so a checker asks whether *some* DB for each read and *some* version order explain
every result. It assumes nothing else:

1. Any version order that the guarantees allow will do. Real time doesn't constrain it, and neither does a client's own
   order of writes, unless monotonic writes holds.
2. Each client may see its own version order, as in causal memory and PRAM. With `one_order=True`, all clients share
   one, as they do in the paper and in any system whose replicas converge.
3. A read never returns a later write from its own session.

Each guarantee is surprisingly weak by itself. Suppose that one client writes x=1 and then x=2, and another reads 2
and then 1. Monotonic reads holds if 1 is the newer version, and monotonic writes holds if the reader moved to a server
that has received only x=1. But they can't both hold. So a guarantee's verdict is:

- violated, if no execution that satisfies it explains the history.
- unknown ("OneOf"), if it can hold alone, but not together with others that could hold without it. One of them is
  violated, but the history doesn't show which.
- ok, if it can hold alongside any combination of the others that can hold.

Pass guarantees that are known to hold as `given`. In the example, monotonic reads is violated given monotonic writes.
If the history violates the given guarantees but not this one alone, the verdict is unknown ("NotGiven").

With one version order, the four together are equivalent to causal convergence (CCv). With an order per client, causal
memory and causal convergence each imply all four, and PRAM implies the first three.

No search is needed. It's always best to give each read the smallest DB that the guarantees require, so all that's left
is to check the version order for cycles. Only registers with distinct values are supported (see `registers`).

Sources: D. Terry, A. Demers, K. Petersen, M. Spreitzer, M. Theimer, B. Welch, "Session guarantees for weakly consistent
replicated data", PDIS 1994; P. Viotti, M. Vukolić, "Consistency in non-transactional distributed storage systems", ACM
CSUR 49(1), 2016, section 3.3. Viotti and Vukolić's monotonic writes only orders the writes, without requiring the
earlier one to be present. This module follows Terry.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from itertools import combinations, pairwise
from typing import Any, NamedTuple

from faultlab.sim.error_text import error_text
from faultlab.sim.history import verdict
from faultlab.sim.history.operations import History
from faultlab.sim.history.registers import Registers, Witnesses, bits, circle, closed, peel, resolved
from faultlab.sim.history.verdict import NOT_GIVEN, OK, ONE_OF, UNKNOWN, VIOLATED, Verdict, no_violation
from faultlab.sim.messages import joined, msg

RYW, MR = "read your writes", "monotonic reads"
MW, WFR = "monotonic writes", "writes follow reads"
GUARANTEES = (RYW, MR, MW, WFR)
# The same names, as translatable messages.
_TITLES = (msg("read your writes"), msg("monotonic reads"), msg("monotonic writes"), msg("writes follow reads"))

MISSED_WRITE = "MissedWrite"
FUTURE_READ = "FutureRead"
CYCLIC_VERSIONS = "CyclicVersions"


class _Conflict(NamedTuple):
    pattern: str
    because: str
    numbers: tuple[int, ...]  # the operations involved


def read_your_writes(
    history: History, initial: Any = None, given: Collection[str] = (), one_order: bool = False
) -> Verdict:
    """Check that every read sees its own client's earlier writes.

    Reading the initial value after writing the register is always a violation. Reading an older write of one's own is
    a violation given monotonic writes.

    `initial` is every register's value before its first write. The module docstring explains `given`, `one_order`, and
    the verdicts. Raises ValueError for a malformed history or an unknown name in `given`."""
    return _judge(history, RYW, initial, given, one_order)


def monotonic_reads(
    history: History, initial: Any = None, given: Collection[str] = (), one_order: bool = False
) -> Verdict:
    """Check that a client's reads never go back to an older version. The arguments are as in `read_your_writes`.

    Reading A, B, and A again is always a violation, and so is reading A and then the initial value. Going back from a
    client's second write to its first is a violation given monotonic writes."""
    return _judge(history, MR, initial, given, one_order)


def monotonic_writes(
    history: History, initial: Any = None, given: Collection[str] = (), one_order: bool = False
) -> Verdict:
    """Check that a client's writes become visible in order. The arguments are as in `read_your_writes`.

    Each read may go to a different server, so this fails by itself only if a client reads from its own future. Given
    monotonic reads, it's a violation to see a later write and then miss an earlier one."""
    return _judge(history, MW, initial, given, one_order)


def writes_follow_reads(
    history: History, initial: Any = None, given: Collection[str] = (), one_order: bool = False
) -> Verdict:
    """Check that a write is visible only after those its client had read. The arguments are as in `read_your_writes`.

    A cycle of such dependencies is always a violation. Given monotonic reads, so is seeing a reply and then missing the
    post that it responds to."""
    return _judge(history, WFR, initial, given, one_order)


def together(
    history: History, guarantees: Collection[str] = GUARANTEES, initial: Any = None, one_order: bool = False
) -> Verdict:
    """Check that all of `guarantees` can hold at once. The other arguments are as in `read_your_writes`."""
    chosen = _in_standard_order(guarantees)
    model = " + ".join(chosen) or "no guarantee"
    registers = resolved(history, initial, model)
    if isinstance(registers, Verdict):
        return registers
    conflict = _find_conflict(registers, frozenset(chosen), one_order)
    if conflict is None:
        return Verdict(model, OK, no_violation(len(registers)), tried=len(registers))
    return _verdict(registers, model, VIOLATED, conflict)


def _in_standard_order(names: Collection[str]) -> tuple[str, ...]:
    for name in names:
        if name not in GUARANTEES:
            values = {"name": repr(name), "known": ", ".join(GUARANTEES)}
            raise ValueError(error_text("{name} isn't a session guarantee; choose from {known}", **values))
    return tuple(name for name in GUARANTEES if name in names)


def _titles(names: Collection[str]) -> str:
    return joined((title for title in _TITLES if title in names), ", ")


def _verdict(registers: Registers, model: str, status: str, conflict: _Conflict) -> Verdict:
    evidence = registers.indices(conflict.numbers)
    return Verdict(model, status, conflict.because, evidence, tried=len(registers), pattern=conflict.pattern)


def _judge(history: History, guarantee: str, initial: Any, given: Collection[str], one_order: bool) -> Verdict:
    registers = resolved(history, initial, guarantee)
    assumed = frozenset(_in_standard_order(given)) - {guarantee}
    if isinstance(registers, Verdict):
        return registers

    @cache
    def find_conflict(*guarantees: str) -> _Conflict | None:
        return _find_conflict(registers, frozenset(guarantees), one_order)

    if conflict := find_conflict(guarantee):
        return _verdict(registers, guarantee, VIOLATED, conflict)
    titles = _titles(assumed)
    if conflict := find_conflict(*assumed):
        text = msg("the history violates the assumed guarantees ({names}): {why}", names=titles, why=conflict.because)
        return _verdict(registers, guarantee, UNKNOWN, conflict._replace(pattern=NOT_GIVEN, because=text))
    if conflict := find_conflict(guarantee, *assumed):
        text = msg("assuming that the other guarantees hold ({names}), {why}", names=titles, why=conflict.because)
        return _verdict(registers, guarantee, VIOLATED, conflict._replace(because=text))
    unassumed = [name for name in GUARANTEES if name != guarantee and name not in assumed]
    for size in range(1, len(unassumed) + 1):
        for subset in combinations(unassumed, size):
            conflict = find_conflict(guarantee, *assumed, *subset)
            if conflict and not find_conflict(*assumed, *subset):
                text = msg(
                    "at least one of these guarantees ({names}) is violated, but the history doesn't show which "
                    "one; {why}",
                    names=_titles((guarantee, *subset)),
                    why=conflict.because,
                )
                return _verdict(registers, guarantee, UNKNOWN, conflict._replace(pattern=ONE_OF, because=text))
    return Verdict(guarantee, OK, no_violation(len(registers)), tried=len(registers))


def _find_conflict(registers: Registers, guarantees: frozenset[str], one_order: bool) -> _Conflict | None:
    direct = _direct_dependencies(registers, guarantees)
    placed, stuck = peel(direct)
    if stuck:
        return _version_cycle(registers, direct, stuck, Witnesses())
    dependencies = closed(direct, placed)  # for each write, the older writes that DB must hold along with it
    version_order = list(direct)
    witnesses = Witnesses()
    for session in registers.sessions.values():
        if not one_order:
            version_order, witnesses = list(direct), Witnesses()
        if conflict := _replay_session(registers, guarantees, session, dependencies, version_order, witnesses):
            return conflict
        _placed, stuck = peel(version_order)
        if stuck:
            return _version_cycle(registers, version_order, stuck, witnesses)
    return None


def _direct_dependencies(registers: Registers, guarantees: frozenset[str]) -> list[int]:
    """Return each write's direct dependencies under monotonic writes and writes follow reads, as masks."""
    masks = [0] * len(registers)
    for session in registers.sessions.values():
        own_writes = writes_read = 0  # the session's earlier writes, and those that its earlier reads returned
        for n in session:
            source = registers.source.get(n)
            if not registers.is_read(n):
                masks[n] = (own_writes if MW in guarantees else 0) | (writes_read if WFR in guarantees else 0)
                own_writes |= 1 << n
            elif source is not None:
                writes_read |= 1 << source
    return masks


def _replay_session(
    registers: Registers,
    guarantees: frozenset[str],
    session: tuple[int, ...],
    dependencies: list[int],
    version_order: list[int],
    witnesses: Witnesses,
) -> _Conflict | None:
    """Replay one session, giving each read the smallest possible DB, and return any conflict.

    Adds the edges that its reads imply to the graph `version_order`, and the read behind each one to `witnesses`."""
    required = 0  # the writes that every later read in this session must see
    future_writes = sum(1 << n for n in session if not registers.is_read(n))
    for n in session:
        if not registers.is_read(n):
            future_writes &= ~(1 << n)
            if RYW in guarantees:
                required |= (1 << n) | dependencies[n]
            continue
        source = registers.source[n]
        visible = required if source is None else required | (1 << source) | dependencies[source]  # this read's DB
        if visible & future_writes:
            write = next(bits(visible & future_writes))
            labels = {"read": registers.name(n), "write": registers.name(write)}
            text = msg("read {read} depends on write {write}, which the same client didn't issue until later", **labels)
            return _Conflict(FUTURE_READ, text, (n, write))
        superseded = visible & registers.writes.get(registers.key[n], 0)  # these can't be newer than the source
        if source is None:
            if not superseded:
                continue
            write = next(bits(superseded))
            labels = {"read": registers.name(n), "write": registers.name(write)}
            text = msg("read {read} returned the initial value, but it should have seen write {write}", **labels)
            return _Conflict(MISSED_WRITE, text, (n, write))
        superseded &= ~(1 << source)
        witnesses.add(superseded & ~version_order[source], source, n)
        version_order[source] |= superseded
        if MR in guarantees:
            required |= visible
    return None


def _version_cycle(registers: Registers, version_order: list[int], stuck: int, witnesses: Witnesses) -> _Conflict:
    cycle = circle(version_order, stuck)
    constraints, evidence = [], list(cycle)
    for edge in pairwise([*cycle, cycle[0]]):
        first, second = map(registers.name, edge)
        if (read := witnesses.get(*edge)) is not None:
            constraints.append(verdict.overwritten(first, second, registers.name(read)))
            evidence.append(read)
        else:
            constraints.append(msg("write {first} must precede write {second}", first=first, second=second))
    return _Conflict(CYCLIC_VERSIONS, verdict.conflicting_order(constraints), tuple(evidence))

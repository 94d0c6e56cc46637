"""Released names of `faultlab.widgets.bulkhead`.

1. A bar of `bars_of` may be several requests: gaps in a thread shorter than `GAP_S` are closed.
2. A hanging report counts as such from the end of its computing to the end of the hang (rule 8 of the model).
"""

from collections import defaultdict
from dataclasses import replace

from faultlab.legacy._widgets.labels import released
from faultlab.models.bulkhead import Design, RequestClass, Result, Scenario, simulate
from faultlab.widgets.bulkhead import CLASSES, REPORTS, Run, _run, _words

HUNG = len(CLASSES)  # the fourth kind of bar: a report that only waits for its database to come back
GAP_S = 0.04

words = released("bulkhead.words", _words)


def run(key: str, name: str, design: Design, scenario: Scenario, seed: int) -> Run:
    """One run, with its bars."""
    return replace(_run(key, name, design, scenario, seed), bars=bars_of(simulate(design, scenario, seed), scenario))


def waiting_of(result: Result, design: Design, scenario: Scenario) -> dict[str, list[tuple[float, float]]]:
    """For each pool, when each queued request entered and left the queue. Only `result` is needed."""
    return {pool: sorted(stay for stay in stays if stay[1] > stay[0]) for pool, stays in _waits(result).items()}


def bars_of(result: Result, scenario: Scenario) -> dict[str, dict[int, list[list[int]]]]:
    """Per pool and kind of bar: for each slot [slot, from, length, gap, length, gap, ...] in hundredths of a second."""
    reports = next(kind for kind in scenario.classes if kind.name == REPORTS)
    number_of = {kind: i for i, kind in enumerate(CLASSES)}
    duration_s = scenario.duration_s
    rows: dict[tuple[str, int], list[list[float]]] = defaultdict(list)
    for pool, slot, from_s, to_s, kind, _fate in result.slots:
        pieces = _pieces(from_s, to_s, reports) if kind == REPORTS else ((number_of[kind], from_s, to_s),)
        known = rows[pool, slot]
        for piece, start_s, end_s in pieces:
            if start_s >= duration_s:
                continue
            if end_s > duration_s:
                end_s = duration_s
            if known and known[-1][0] == piece and start_s - known[-1][2] <= GAP_S:
                known[-1][2] = end_s
            elif end_s > start_s:
                known.append([piece, start_s, end_s])
    shown: dict[str, dict[int, list[list[int]]]] = {name: {} for name in result.pools}
    for (pool, slot), bars in sorted(rows.items()):
        lines: dict[int, list[int]] = {}
        at: dict[int, int] = {}
        for kind_of_bar, start_s, end_s in bars:
            piece = int(kind_of_bar)  # stands in one list with its moments
            start, end = round(100 * start_s), round(100 * end_s)
            if end == start:
                end += 1  # short, but there
            lines.setdefault(piece, [slot]).extend((start - at.get(piece, 0), end - start))
            at[piece] = end
        for piece, numbers in lines.items():
            shown[pool].setdefault(piece, []).append(numbers)
    return shown


def _pieces(from_s: float, to_s: float, kind: RequestClass) -> list[tuple[int, float, float]]:
    """A report's bar, cut where it does nothing but wait for the end of the hang."""
    asked_s = from_s + kind.cpu_s
    for hang_from_s, hang_to_s in kind.hangs:
        if hang_from_s <= asked_s < hang_to_s <= to_s:
            work = CLASSES.index(REPORTS)
            return [(work, from_s, asked_s), (HUNG, asked_s, hang_to_s), (work, hang_to_s, to_s)]
    return [(CLASSES.index(REPORTS), from_s, to_s)]


def _waits(result: Result) -> dict[str, list[tuple[float, float]]]:
    waits: dict[str, list[tuple[float, float]]] = {name: [] for name in result.pools}
    for pool, from_s, to_s in result.waits:
        waits[pool].append((from_s, to_s))
    return waits

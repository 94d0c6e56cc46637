"""Arranges an architecture's components in a grid of rows and columns.

1. From top to bottom, the rows hold the channels, the bank's own components, and external services. The bank's
   components are grouped by security boundary, nearest to the customers first, with stores below services.
2. The first region is on the left, and the second is on the right. A component that runs in both (a "twin") is drawn on
   the left and only named on the right.
3. Cards stretch to fill their row, in an order that keeps the wires short.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import permutations, product
from math import ceil

from faultlab.checks.exercises.bank.diagram.wiring import Place
from faultlab.checks.exercises.bank.documents.rules import CHANNEL, OUTSIDE, REGIONS, STORE, Part

COLUMNS = 4


@dataclass(frozen=True)
class Row:
    band: str  # the cards' security boundary if they're `ours`, and otherwise their kind
    ours: bool  # whether they're the bank's own components
    cards: Sequence[tuple[Part, Place]]  # from left to right
    twins: Sequence[str] = ()


@dataclass
class Plan:
    west: int  # the second region's first column, or `COLUMNS` if there's only one region
    rows: list[Row] = field(default_factory=list)

    @property
    def places(self) -> dict[str, Place]:
        return {part.name: place for row in self.rows for part, place in row.cards}


def place(parts: Sequence[Part]) -> Plan:
    ours = [part for part in parts if part.is_ours]
    depth = _depths(parts)
    bands: dict[str, list[Part]] = {}
    for part in sorted(ours, key=lambda part: (part.kind == STORE, depth[part.name])):
        bands.setdefault(part.boundary, []).append(part)

    def distance(band: str) -> tuple[int, float]:
        """Return the minimum and the mean depth of a boundary's components. A store counts as three calls deeper."""
        depths = [depth[part.name] + 3 if part.kind == STORE else depth[part.name] for part in bands[band]]
        return min(depths), sum(depths) / len(depths)

    nearest_first = [(band, bands[band]) for band in sorted(bands, key=distance)]
    has_second_region = any(REGIONS[1] in part.regions for part in ours)
    splits = [COLUMNS - 1, COLUMNS - 2] if has_second_region else [COLUMNS]  # candidates for `Plan.west`
    plan = min((_fill_rows(parts, nearest_first, west) for west in splits), key=lambda option: len(option.rows))
    # Reordering one row changes the best order of its neighbors, so we make a few passes.
    for _pass in range(3):
        plan.rows = [_reordered(row, index, plan, parts) for index, row in enumerate(plan.rows)]
    return plan


def _depths(parts: Sequence[Part]) -> dict[str, int]:
    """Return how many calls each component is from a channel. Unreachable ones come after all the others."""
    by_name = {part.name: part for part in parts}
    depth = {part.name: 0 for part in parts if part.kind == CHANNEL}
    queue = list(depth)
    for name in queue:  # a breadth-first search: the loop appends to its own queue
        for callee in by_name[name].calls:
            if callee in by_name and callee not in depth:
                depth[callee] = depth[name] + 1
                queue.append(callee)
    unreachable_depth = max(depth.values(), default=0) + 1
    return {name: depth.get(name, unreachable_depth) for name in by_name}


def _fill_rows(parts: Sequence[Part], bands: Sequence[tuple[str, Sequence[Part]]], west: int) -> Plan:
    plan = Plan(west)

    def add_rows(band: str, left: Sequence[Part], right: Sequence[Part] = (), *, ours: bool = False) -> None:
        columns = west if ours else COLUMNS
        row_count = max(ceil(len(left) / columns), ceil(len(right) / max(1, COLUMNS - west)))
        for index in range(row_count):
            row_left, row_right = _equal_slice(left, index, row_count), _equal_slice(right, index, row_count)
            cards = _place_cards(row_left, row_right, row=len(plan.rows), split=columns)
            twins = [part.name for part in row_left if ours and len(part.regions) > 1]
            plan.rows.append(Row(band, ours, cards, twins))

    add_rows(CHANNEL, [part for part in parts if part.kind == CHANNEL])
    for band, members in bands:
        west_only = [part for part in members if part.regions == REGIONS[1:]]
        add_rows(band, [part for part in members if part not in west_only], west_only, ours=True)
    add_rows(OUTSIDE, [part for part in parts if part.kind == OUTSIDE])
    return plan


def _equal_slice(parts: Sequence[Part], index: int, count: int) -> Sequence[Part]:
    return parts[len(parts) * index // count : len(parts) * (index + 1) // count]


def _place_cards(left: Sequence[Part], right: Sequence[Part], *, row: int, split: int) -> list[tuple[Part, Place]]:
    return [*_spread(left, row, range(split)), *_spread(right, row, range(split, COLUMNS))]


def _spread(parts: Sequence[Part], row: int, columns: range) -> Iterator[tuple[Part, Place]]:
    """Divide the columns evenly among the cards. Any left over go to the cards with the most text."""
    if not parts:
        return
    width, spare = divmod(len(columns), len(parts))
    wider = sorted(parts, key=_text_length, reverse=True)[:spare]
    first_column = columns.start
    for part in parts:
        last_column = first_column + width if part in wider else first_column + width - 1
        yield part, Place(row, first_column, last_column)
        first_column = last_column + 1


def _text_length(part: Part) -> int:
    """Estimate a card's text, in characters. Each call counts for 12 extra, because it starts a new line."""
    return len(part.what + part.encryption) + sum(len(callee + flow) + 12 for callee, flow in part.calls.items())


def _reordered(row: Row, index: int, plan: Plan, parts: Sequence[Part]) -> Row:
    """Reorder a row's cards within each region, to minimize the total horizontal length of the wires."""
    places = plan.places
    wires = [(part.name, callee) for part in parts for callee in part.calls if callee in places]

    def wire_length(cards: Sequence[tuple[Part, Place]]) -> int:
        moved = places | {part.name: place for part, place in cards}
        return sum(abs(moved[caller].entry - moved[callee].entry) for caller, callee in wires)

    split = plan.west if row.ours else COLUMNS
    left = [part for part, place in row.cards if place.first < split]
    right = [part for part, place in row.cards if place.first >= split]
    orders = product(permutations(left), permutations(right))
    layouts = [_place_cards(*order, row=index, split=split) for order in orders]
    return replace(row, cards=min(layouts, key=wire_length))

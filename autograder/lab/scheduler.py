"""Decides which judge takes which test cell next, and which early verdicts can go into the grade."""

import math
import threading
from collections.abc import Collection, Sequence
from typing import NamedTuple

from autograder.judge.ahead import CellRuns, EarlyVerdict, Results
from autograder.judge.job import Settings
from autograder.judge.runner import Cell
from faultlab.checks.exercises import TOPICS
from faultlab.checks.judging import WRONG, custom, find, warm_up
from faultlab.checks.judging.test_cells import NotATest, parse_test

LOCAL = 0  # the number of the judge in this process, which is the only one with the checks' servers running


class Item(NamedTuple):
    """A test cell. Those with none of the learner's cells between them have the same `block`."""

    position: int
    block: int
    grade_id: str
    pool: tuple[int, str]  # checks in a pool share the results of their test cases, so one judge takes them all
    needs_server: bool
    has_hidden_cases: bool
    examples_only: bool = False  # whether this is the quick first pass over a check, which never counts


def items_of(cells: Sequence[Cell], settings: Settings) -> list[Item]:
    """Return the test cells, or none if there are tests by an instructor, because those may rely on the order."""
    if settings.private_dir or settings.checks:
        return []
    items: list[Item] = []
    for position, cell in enumerate(cells):
        if cell.grade_id is None:
            continue
        try:
            name, _objects = parse_test(cell.source)
        except NotATest:
            return []
        block, task = position - len(items), name.partition(".")[0]
        if task not in TOPICS or not custom.is_built_in(name):
            return []
        check = find(name)
        pool = (block, check.pool or (task if check.batches else name))
        items.append(Item(position, block, cell.grade_id, pool, name in warm_up.SETUPS, check._has_hidden_cases))
    return items


class Scheduler:
    """One job's work queue, which the judges' threads share. `first` has the grade IDs of the learner's step."""

    def __init__(self, items: Sequence[Item], first: Collection[str]) -> None:
        # One judge runs the step's examples while the others start on its hidden cases.
        step = [item for item in items if item.grade_id in first and item.has_hidden_cases and not item.needs_server]
        examples = [item._replace(pool=(item.block, "examples"), examples_only=True) for item in step]
        self._waiting, self._first = [*examples, *items], first
        self._changed = threading.Condition()
        self._blocks: dict[int, int] = {}  # where each active judge is
        self._owners = {item.pool: LOCAL for item in items if item.needs_server}
        self._verdicts: dict[int, EarlyVerdict] = {}
        self._first_hang = math.inf  # the tests from this position on have to be judged in order
        self._runs: CellRuns = {}

    def take(self, judge: int) -> Item | None:
        """Return this judge's next test cell, if any. Once it has taken one, it must eventually `leave`."""
        with self._changed:
            available = [item for item in self._waiting if self._owners.get(item.pool, judge) == judge]
            # The learner sees their step's verdicts early, even if those have to be judged again.
            useful = [item for item in available if item.grade_id in self._first or item.position < self._first_hang]
            if not useful:
                return None
            item = min(useful, key=lambda candidate: self._rank(candidate, judge))
            self._waiting.remove(item)
            self._owners[item.pool], self._blocks[judge] = judge, item.block
            return item

    def _rank(self, item: Item, judge: int) -> tuple[int, ...]:
        """After the learner's step, follow the notebook's order, because going back takes a new sandbox."""
        is_behind = item.block < self._blocks.get(judge, 0)
        is_in_step = item.grade_id in self._first
        is_urgent = is_in_step and item.needs_server  # the other judges can take the rest of the step meanwhile
        return not is_in_step, is_behind, not item.examples_only, not is_urgent, item.position

    def record(self, item: Item, early: EarlyVerdict) -> None:
        with self._changed:
            if early.verdict.status == WRONG and item.grade_id in self._first:
                # The learner has a failure to read, so more examples would only delay the other results.
                self._waiting = [waiting for waiting in self._waiting if not waiting.examples_only]
            if not early.is_final:
                self._first_hang = min(self._first_hang, item.position)
            elif not item.examples_only:
                self._verdicts[item.position] = early

    def leave(self, judge: int, runs: CellRuns) -> None:
        with self._changed:
            self._runs = runs | self._runs
            self._blocks.pop(judge, None)
            self._changed.notify_all()

    def results(self) -> Results:
        """Wait for the active judges, and return what can be reused. A judge that's still starting gets no work."""
        with self._changed:
            self._changed.wait_for(lambda: not self._blocks)
            self._waiting.clear()
            return Results(self._runs, self._verdicts)

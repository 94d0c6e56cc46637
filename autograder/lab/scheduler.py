"""Decides which judge takes which test cell next, and which early verdicts can go into the grade."""

import threading
import time
from collections.abc import Collection, Sequence
from typing import NamedTuple

from autograder.judge.ahead import CellRuns, EarlyVerdict
from autograder.judge.job import Settings
from autograder.judge.runner import Cell
from faultlab.checks.exercises import TOPICS
from faultlab.checks.judging import custom, find, warm_up
from faultlab.checks.judging.test_cells import NotATest, parse_test

LOCAL = 0  # the number of the judge in this process, which is the only one with the checks' servers running
SLOW_DEMOS_S = 0.25  # anything faster isn't worth planning around


class Item(NamedTuple):
    """A test cell. Those with none of the learner's cells between them have the same `block`."""

    position: int
    block: int
    grade_id: str
    task: str
    pool: tuple[int, str]  # checks in a pool share the results of their test cases, so one judge takes them all
    needs_server: bool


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
        items.append(Item(position, block, cell.grade_id, task, pool, name in warm_up.SETUPS))
    return items


def tail_start(items: Sequence[Item], seconds: Sequence[float]) -> int:
    """Return the position of the first demos that take longer than a second judge could save on the tests below."""
    start = 0
    for index, item in enumerate(items):
        demos_s = sum(seconds[start : item.position])
        tests_s = sum(seconds[later.position] for later in items[index:])
        # An unwritten task's tests take no time, so limit how much a stale estimate can leave to one judge.
        if index >= len(items) / 2 and demos_s > max(SLOW_DEMOS_S, tests_s / 2):
            return start
        start = item.position + 1
    return len(seconds)


class Scheduler:
    """One job's work queue, which the judges' threads share.

    `first` has the grade IDs of the learner's step. For up to `head_start_s`, no other test competes with them."""

    def __init__(self, items: Sequence[Item], first: Collection[str], head_start_s: float = 0.0) -> None:
        self._waiting, self._first = list(items), first
        self._test_positions = {item.position for item in items}
        self._step = [item for item in items if item.grade_id in first]
        self._head_start_end_s = time.monotonic() + head_start_s
        self._seconds: Sequence[float] = ()
        self._tail_start, self._tail_s = 0, 0.0
        self._changed = threading.Condition()
        self._blocks: dict[int, int] = {}  # where each active judge is
        self._owners = {item.pool: LOCAL for item in items if item.needs_server}
        self._verdicts: dict[Item, EarlyVerdict] = {}
        self._hangs: list[Item] = []
        self._runs: CellRuns = {}

    def reserve_tail(self, seconds: Sequence[float]) -> None:
        """Leave the tests below slow demos to the local judge. `seconds` has each cell's expected duration."""
        start = tail_start(self._waiting, seconds)
        for item in self._waiting:
            if item.position >= start and item not in self._step:
                self._owners[item.pool] = LOCAL
        self._seconds, self._tail_start, self._tail_s = seconds, start, sum(seconds[start:])

    def take(self, judge: int) -> Item | None:
        """Return this judge's next test cell, if any. Once it has taken one, it must eventually `leave`."""
        with self._changed:
            self._changed.wait_for(lambda: self._may_start(judge), self._head_start_end_s - time.monotonic())
            available = self._available(judge)
            # The learner sees their step's verdicts early, even if those have to be judged again.
            useful = [item for item in available if item.grade_id in self._first or not self._must_be_in_order(item)]
            if not useful:
                return None
            is_tail_due = judge == LOCAL and self._is_tail_due()
            item = min(useful, key=lambda candidate: self._rank(candidate, judge, is_tail_due))
            self._waiting.remove(item)
            self._owners[item.pool], self._blocks[judge] = judge, item.block
            return item

    def _available(self, judge: int) -> list[Item]:
        return [item for item in self._waiting if self._owners.get(item.pool, judge) == judge]

    def _may_start(self, judge: int) -> bool:
        is_step_done = all(item in self._verdicts for item in self._step)
        return is_step_done or any(item.grade_id in self._first for item in self._available(judge))

    def _is_tail_due(self) -> bool:
        """Whether the other judge can finish its tests while the local one does what's reserved for it."""
        if not self._tail_s:
            return False
        above = [item for item in self._waiting if item.position < self._tail_start]
        reserved_s = sum(self._seconds[item.position] for item in above if self._owners.get(item.pool) == LOCAL)
        others_s = sum(self._seconds[item.position] for item in above) - reserved_s
        # The other judge still has to run the demos that the local one has passed.
        here = min((item.position for item in above if item.block == self._blocks.get(LOCAL)), default=0)
        others_s += sum(self._seconds[position] for position in range(here) if position not in self._test_positions)
        return others_s < reserved_s + self._tail_s

    def _rank(self, item: Item, judge: int, is_tail_due: bool) -> tuple[int, ...]:
        """After the learner's step, avoid what repeats work: going back, and joining another judge's block."""
        own_block = self._blocks.get(judge, 0)
        is_joining = item.block != own_block and item.block in self._blocks.values() and item.pool not in self._owners
        is_in_step = item.grade_id in self._first
        is_urgent = is_in_step and item.needs_server  # the other judges can take the rest of the step meanwhile
        is_for_others = is_tail_due and item.pool not in self._owners
        return not is_in_step, item.block < own_block, not is_urgent, is_for_others, is_joining, item.position

    def _must_be_in_order(self, item: Item) -> bool:
        return any(hang.task == item.task and hang.block <= item.block for hang in self._hangs)

    def record(self, item: Item, early: EarlyVerdict) -> None:
        with self._changed:
            self._verdicts[item] = early
            if not early.is_final:
                self._hangs.append(item)
            self._changed.notify_all()

    def leave(self, judge: int, runs: CellRuns) -> None:
        with self._changed:
            self._runs = runs | self._runs
            self._blocks.pop(judge, None)
            self._changed.notify_all()

    def results(self) -> tuple[CellRuns, dict[int, EarlyVerdict]]:
        """Wait for the active judges, and return what can be reused. A judge that's still starting gets no work."""
        with self._changed:
            self._changed.wait_for(lambda: not self._blocks)
            self._waiting.clear()
            reusable = [item for item in self._verdicts if not self._must_be_in_order(item)]
            return self._runs, {item.position: self._verdicts[item] for item in reusable}

"""Both searches for a linearization, against a reference with no shortcuts and on long histories."""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import replace
from itertools import accumulate

import pytest

from faultlab.sim.history import (
    ANY,
    NOT_ALLOWED,
    Operation,
    Register,
    Spec,
    backtracking,
    by_client,
    linearizability,
    linearizable,
    merging,
    recorded,
    sequential,
)
from tests.histories import KeyValue, key_value_run, register_run, with_lost_write
from tests.sampling import examples
from tests.unit.sim.history.test_linearizability import (
    KINDS,
    SPECS,
    a_history,
    by_brute_force,
    earlier,
    explains,
    the_first_to_fail,
)


class CustomRegister(Register):
    """A subclass always gets the backtracking search."""


@pytest.fixture
def no_thresholds(monkeypatch):
    """Make short histories take the paths that long ones do."""
    monkeypatch.setattr(linearizability, "SHORT_HISTORY", 0)
    monkeypatch.setattr(backtracking, "TURN_STEPS", 3)
    monkeypatch.setattr(merging, "MARGINS", (1, 2, 4))


def first_failure(history: Sequence[Operation], spec: Spec) -> int | None:
    """The first response that no order explains. Visits every reachable set of operations with every state."""
    before = [{a for a in range(len(history)) if earlier(history, a, b, True)} for b in range(len(history))]
    returns = sorted((o.returned_s, o.called_s, i) for i, o in enumerate(history) if not o.pending)
    to_do, seen, furthest = [(frozenset(), spec.initial())], set(), 0
    while to_do:
        placed, state = to_do.pop()
        missing = [n for n, (*_, index) in enumerate(returns) if index not in placed]
        if not missing:
            return None
        furthest = max(furthest, missing[0])
        for index, one in enumerate(history):
            if index not in placed and before[index] <= placed:
                following = placed | {index}, spec.step(state, one.call, ANY if one.pending else one.result)
                if following[1] is not NOT_ALLOWED and following not in seen:
                    seen.add(following)
                    to_do.append(following)
    return returns[furthest][2]


def assert_valid(history: Sequence[Operation], spec: Spec, verdict) -> None:
    """Check the witness, or the partial order of a violation, in linear time."""
    order = verdict.partial if verdict.order is None else verdict.order
    place = {index: n for n, index in enumerate(order)}
    assert len(place) == len(order) and explains(history, spec, order)
    latest_calls = accumulate((history[index].called_s for index in order), max)
    assert all(history[i].pending or at_s <= history[i].returned_s for i, at_s in zip(order, latest_calls, strict=True))
    for indices in by_client(history).values():
        places = [place[index] for index in indices if index in place]
        assert places == sorted(places)
    if verdict.order is not None:
        assert all(one.pending or one.failed or index in place for index, one in enumerate(history))


def corrupted_run(rng: random.Random, operations: int, keys: int) -> list[Operation]:
    values = rng.choice([None, 2, 3, 5])
    history = register_run(rng, operations, rng.randint(2, 4), keys, rng.randint(0, 5), values, rng.random() < 0.7)
    for index in rng.sample(range(operations), rng.randint(0, 3)):
        one = history[index]
        result = rng.randrange(values or operations) if one.call[0] == "read" else not one.result
        history[index] = one if one.call[0] == "write" else replace(one, result=result)
    # A client's operations at one instant count in list order, so a pending one has to stay last.
    return sorted(history, key=lambda one: (one.pending, rng.random()))


@pytest.mark.usefixtures("no_thresholds")
@pytest.mark.parametrize("kind", KINDS)
def test_every_specification_agrees_with_brute_force(kind):
    spec, statuses = SPECS[kind], set()
    for seed in range(examples(300)):
        history = a_history(kind, random.Random(seed))
        verdict = linearizable(history, spec)
        assert verdict.ok == by_brute_force(history, spec, True), seed
        assert verdict.ok or verdict.operations == (the_first_to_fail(history, spec),), seed
        assert_valid(history, spec, verdict)
        statuses.add(verdict.status)
    assert statuses == {"ok", "violated"}


@pytest.mark.usefixtures("no_thresholds")
def test_both_searches_blame_the_same_response_as_the_reference():
    statuses = set()
    for seed in range(examples(600)):
        rng = random.Random(seed)
        history = corrupted_run(rng, rng.randint(5, 24), keys=1)
        expected = first_failure(history, Register())
        for spec in (Register(), CustomRegister()):
            verdict = linearizable(history, spec)
            assert verdict.operations == (() if expected is None else (expected,)), seed
            assert_valid(history, spec, verdict)
            statuses.add(verdict.status)
    assert statuses == {"ok", "violated"}


def writes_then_reads(writes: Sequence[int], reads: Sequence[int]) -> list[Operation]:
    """Pending writes, then reads that each follow an acknowledged write of 0."""
    history = [Operation(f"lost{n}", ("write", "x", value), None, 0, None) for n, value in enumerate(writes)]
    for n, value in enumerate(reads):
        history.append(Operation("A", ("write", "x", 0), None, 4 * n + 1, 4 * n + 2))
        history.append(Operation("A", ("read", "x"), value, 4 * n + 3, 4 * n + 4))
    return history


@pytest.mark.parametrize("spec", [Register(), CustomRegister()])
def test_a_pending_write_explains_only_one_read(spec):
    writes = [1, 2, 3] * 12
    assert linearizable(writes_then_reads(writes, writes), spec).ok
    history = writes_then_reads(writes, [*writes, 0, 0, 0, 2])
    assert linearizable(history, spec).operations == (len(history) - 1,)


def test_a_violation_is_proved_without_trying_every_way_to_spend_the_pending_operations():
    # Each read of a value from 10 up has two explanations, and the only pending write of 1 is spent at the start.
    values = range(10, 40)
    swaps = [Operation(f"cas{value}", ("cas", "x", 0, value), None, 0, None) for value in values]
    history = [*swaps, *writes_then_reads([1, *values], [1, *values, 1])]
    assert linearizable(history, steps_max=100_000).operations == (len(history) - 1,)


def test_a_long_chain_of_pending_cas_can_explain_a_read():
    chain = [Operation(f"lost{n}", ("cas", "x", n, n + 1), None, 0, None) for n in range(30)]
    history = [*chain, *writes_then_reads([], [0, 0, 0, 30])]
    assert_valid(history, Register(), verdict := linearizable(history))
    assert verdict.ok


def test_backtracking_takes_over_when_there_are_too_many_clients_for_the_sweep():
    calls = [(("write", "x", n), None) for n in range(40)] + [(("read", "x"), n) for n in range(40)]
    history = [Operation(f"c{n}", call, result, 0, 1 + n) for n, (call, result) in enumerate(calls)]
    assert linearizable(history, steps_max=20_000).ok


@pytest.mark.parametrize(("clients", "keys", "ticks"), [(3, 3, False), (10, 1, False), (10, 3, True)])
def test_a_lost_write_in_a_long_run_is_found_in_a_few_steps_per_operation(clients, keys, ticks):
    length = examples(3_000)
    history = register_run(random.Random(0), length, clients, keys, pending=60, ticks=ticks)
    verdict = linearizable(history)
    assert verdict.ok and verdict.tried < 30 * length
    assert_valid(history, Register(), verdict)
    history, stale = with_lost_write(history)
    verdict = linearizable(history)
    assert verdict.operations == (stale,) and verdict.tried < 30 * length
    assert "the latest write acknowledged before it started" in verdict.because and len(verdict.because) < 300


def test_the_explanation_names_the_lost_write():
    history = [*writes_then_reads([], [0] * 6), Operation("B", ("write", "x", 7), None, 30, 31)]
    history.append(Operation("C", ("read", "x"), 0, 32, 33))
    assert linearizable(history).because.endswith("before it started was #12 (B: write x=7), at 31 s")


def test_a_long_run_with_few_distinct_values_is_decided():
    history = register_run(random.Random(0), 3_000, clients=5, keys=2, pending=60, values=5)
    assert_valid(history, Register(), verdict := linearizable(history))
    assert verdict.ok
    index = next(n for n in range(2_900, 3_000) if history[n].call[0] == "read" and not history[n].pending)
    history[index] = replace(history[index], result=99)
    assert linearizable(history).operations == (index,)


def test_the_default_budget_grows_with_the_history(monkeypatch):
    monkeypatch.setattr(linearizability, "STEPS_MAX", 100)
    history = register_run(random.Random(0), 500)
    assert linearizable(history).ok and sequential(history).ok
    assert linearizable(history, steps_max=100).status == "unknown"


def test_a_cycle_at_equal_timestamps_is_repaired_without_searching_the_whole_history(monkeypatch):
    cycles = []
    remove = merging._Repair.remove
    monkeypatch.setattr(merging._Repair, "remove", lambda self, found: cycles.extend(found) or remove(self, found))
    history = register_run(random.Random(1), 2_000, clients=6, keys=2, pending=30, ticks=True)
    history = [
        replace(one, called_s=one.called_s // 3, returned_s=None if one.pending else one.returned_s // 3)
        for one in history
    ]
    verdict = linearizable(history)
    assert cycles and verdict.ok and verdict.tried < 50 * len(history)
    assert_valid(history, Register(), verdict)


def test_a_long_run_with_retries_is_recorded_and_checked():
    history = register_run(random.Random(0), 3_000, pending=40)
    entries = []
    for n, one in enumerate(history):
        request = f"{one.client.partition('-')[0]}.{n}"
        entries += [(one.called_s, "call", request, one.call)] * 2 + [(one.called_s, "refuse", request, "not leader")]
        entries += [] if one.pending else [(one.returned_s, "reply", request, one.result)]
    found = recorded(sorted(entries, key=lambda entry: entry[0]))
    assert sum(one.pending for one in found) == 40 and linearizable(found).ok


def test_concurrent_appends_are_ordered_with_a_custom_specification():
    history = key_value_run(random.Random(0), 300, clients=6, keys=2)
    assert_valid(history, KeyValue(), verdict := linearizable(history, KeyValue()))
    assert verdict.ok

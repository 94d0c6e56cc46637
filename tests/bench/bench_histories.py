"""CPU time of `linearizable`, compared with the textbook algorithm in Python (`textbook_checker.py`).

The histories are the test data of Porcupine (Anish Athalye, https://github.com/anishathalye/porcupine), whose etcd logs
come from Jepsen runs. Set FAULTLAB_PORCUPINE_DATA to its `test_data` folder. Without it, the benchmark generates
histories of the same shape. The tiny histories, like those that the model checker produces, are always generated.
"""

from __future__ import annotations

import os
import random
import re
import sys
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import goals
import textbook_checker

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT))

from faultlab.sim.history import Operation, Register, linearizable  # noqa: E402
from tests.histories import KeyValue, key_value_run, register_run, with_lost_write  # noqa: E402

DATA = "FAULTLAB_PORCUPINE_DATA"
KEY_VALUE, ETCD, TINY = "key-value histories", "etcd logs", "tiny histories"
# The most CPU time that `linearizable` may take, relative to the peer.
GOALS = {KEY_VALUE: 2, ETCD: 0.1, TINY: 5}
GENERATED_GOALS = {KEY_VALUE: 3, ETCD: 0.25, TINY: 5}

Histories = dict[str, list[Operation]]
Event = tuple[str, str, tuple[Any, ...], Any]  # process, type, call, result


def paired(events: list[Event]) -> list[Operation]:
    """Match Jepsen's invocations with their responses. The line number is the time."""
    history, running = [], {}
    for line, (process, kind, call, result) in enumerate(events):
        if kind == "invoke":
            running[process] = len(history)
            history.append(Operation(process, call, None, line, None))
        elif kind != "info":
            index = running.pop(process)
            failed = kind == "fail" and call[0] != "cas"
            history[index] = replace(history[index], result=result, returned_s=line, failed=failed)
    return history


def read_etcd(path: Path) -> list[Operation]:
    events: list[Event] = []
    for process, kind, name, text in re.findall(r"- (\d+)\s+:(\w+)\s+:(read|write|cas)\s+(.*)", path.read_text()):
        numbers = [int(number) for number in re.findall(r"\d+", text)]
        result = {"read": numbers[0] if numbers else None, "write": None, "cas": kind == "ok"}[name]
        events.append((process, kind, (name, "x", *numbers), result))
    return paired(events)


def read_key_value(path: Path) -> list[Operation]:
    line = r':process (\d+), :type :(\w+), :f :(\w+), :key "(.*?)", :value (?:nil|"(.*?)")'
    return paired(
        [
            (process, kind, (name, key), text) if name == "get" else (process, kind, (name, key, text), None)
            for process, kind, name, key, text in re.findall(line, path.read_text())
        ]
    )


def published(folder: Path) -> dict[str, Histories]:
    suites = {
        KEY_VALUE: {path.name: read_key_value(path) for path in sorted(folder.rglob("c[0-9][0-9]-*.txt"))},
        ETCD: {path.name: read_etcd(path) for path in sorted(folder.rglob("etcd_*.log"))},
    }
    for name, histories in suites.items():
        if not any(histories.values()):
            sys.exit(f"{folder} has no {name}. Set {DATA} to Porcupine's test_data folder.")
    return suites


def generated() -> dict[str, Histories]:
    rng = random.Random(0)
    suites: dict[str, Histories] = {KEY_VALUE: {}, ETCD: {}}
    # Porcupine's largest runs have 50 clients, but neither checker can decide generated ones of that size.
    for n, (clients, operations) in enumerate([(1, 50), (10, 400), (25, 900)] * 4):
        good, bad = key_value_run(rng, operations, clients), key_value_run(rng, operations, clients)
        bad = [replace(one, result=one.result[:-1]) if one.result and rng.random() < 0.1 else one for one in bad]
        suites[KEY_VALUE] |= {f"run {n}": good, f"run {n} with bad reads": bad}
    for n in range(100):
        history = register_run(rng, 85, keys=1, pending=12, values=5)
        suites[ETCD][f"run {n}"] = with_lost_write(history, at=0.4)[0] if n % 4 else history
    return suites


def tiny() -> Histories:
    rng = random.Random(0)
    return {f"run {n}": register_run(rng, 1 + n % 6, 2, 1 + n % 5 // 4, pending=n % 2) for n in range(5_000)}


def timed(check: Callable[[list[Operation]], str], histories: Histories) -> tuple[float, dict[str, str]]:
    """The CPU time and the verdicts. A quick checker repeats its work for a second, and its best time counts."""
    times_s: list[float] = []
    while sum(times_s) < 1:
        start_s = time.process_time()
        statuses = {name: check(history) for name, history in histories.items()}
        times_s.append(time.process_time() - start_s)
    return min(times_s), statuses


def compare(suite: str, histories: Histories, goal: float) -> None:
    spec = KeyValue() if suite == KEY_VALUE else Register()
    ours_s, statuses = timed(lambda history: linearizable(history, spec).status, histories)
    peer_s, expected = timed(lambda history: textbook_checker.check(history, spec), histories)
    unknown, peer_unknown = (list(found.values()).count("unknown") for found in (statuses, expected))
    print(f"{len(histories):,} {suite}: {ours_s:.2f} s of CPU, textbook algorithm {peer_s:.2f} s")
    if unknown or peer_unknown:
        print(f"Undecided: {unknown}, textbook algorithm {peer_unknown}")
    different = [name for name, status in statuses.items() if expected[name] not in (status, "unknown")]
    if different:
        print(f"The verdicts differ for {', '.join(different)}.")
    goals.require(f"{suite}, same verdicts as the textbook algorithm", not different)
    goals.at_most(f"{suite}, CPU time vs. the textbook algorithm", ours_s / peer_s, goal)


def main() -> int:
    if folder := os.environ.get(DATA):
        suites, limits = published(Path(folder)), GOALS
    else:
        goals.skip(f"{DATA} isn't set to Porcupine's test_data folder, so the histories are generated.")
        suites, limits = generated(), GENERATED_GOALS
    suites[TINY] = tiny()
    for suite, histories in suites.items():
        compare(suite, histories, limits[suite])
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

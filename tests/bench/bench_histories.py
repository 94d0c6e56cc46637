"""CPU time of `linearizable`, relative to commit BASELINE.

The goal is a third of the time on key-value histories, and no slowdown on etcd logs or on the tiny histories that the
model checker produces. The two versions take turns, and each one's best time counts.

The histories are the test data of Porcupine (Anish Athalye, https://github.com/anishathalye/porcupine), whose etcd logs
come from Jepsen runs. Set FAULTLAB_PORCUPINE_DATA to its `test_data` folder. Without it, the benchmark generates
histories of the same shape. The goal for those is only no slowdown, because a few unlucky keys dominate their time.

Run it with `make bench` or `python tests/bench/bench_histories.py`. Exits with 1 on a miss or a wrong verdict.
"""

from __future__ import annotations

import json
import os
import random
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT))

from faultlab.sim.history import Operation, Register, from_json, linearizable, to_json  # noqa: E402
from tests.histories import KeyValue, key_value_run, register_run, with_lost_write  # noqa: E402

BASELINE = "12aa5a4"
DATA = "FAULTLAB_PORCUPINE_DATA"
KEY_VALUE, ETCD, TINY = "key-value histories", "etcd logs", "tiny histories"
GOALS = {KEY_VALUE: 1 / 3, ETCD: 1.0, TINY: 1.0}
MEASURE = "--measure"
TURNS = 3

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
    # Porcupine's largest runs have 50 clients, but neither version can decide generated ones of that size.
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


def measure(suite: str, path: Path) -> None:
    """Print the time and the verdicts of the version of the course that this process imported."""
    histories = {name: from_json(data) for name, data in json.loads(path.read_text()).items()}
    spec = KeyValue() if suite == KEY_VALUE else Register()
    start_s = time.process_time()
    statuses = {name: linearizable(history, spec).status for name, history in histories.items()}
    print(json.dumps([time.process_time() - start_s, statuses]))


def measured(root: Path, suite: str, path: Path) -> tuple[float, dict[str, str]]:
    """`measure` in a new process that imports the course from `root`."""
    environment = {**os.environ, "PYTHONPATH": str(root / "course")}
    command = [sys.executable, os.path.abspath(__file__), MEASURE, suite, str(path)]
    done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=True)
    cpu_s, statuses = json.loads(done.stdout)
    return cpu_s, statuses


def compare(baseline: Path, suite: str, histories: Histories, goal: float) -> bool:
    """Print one line for `suite`, and return whether it met its goal with the same verdicts as the baseline."""
    path = baseline / "histories.json"
    path.write_text(json.dumps({name: to_json(history) for name, history in histories.items()}))
    turns = [(measured(baseline, suite, path), measured(ROOT, suite, path)) for _ in range(TURNS)]
    before_s, now_s = min(before[0] for before, _ in turns), min(now[0] for _, now in turns)
    (_, expected), (_, statuses) = turns[0]
    wrong = [name for name, status in statuses.items() if expected[name] not in (status, "unknown")]
    ratio = now_s / before_s
    passed = ratio <= goal and not wrong
    times = f"{now_s:.2f} s of CPU vs. {before_s:.2f} s, ratio {ratio:.2f} (goal: {goal:.2f})"
    verdicts = f"; different verdicts for {', '.join(wrong)}" if wrong else ""
    undecided = [list(found.values()).count("unknown") for found in (statuses, expected)]
    if any(undecided):
        verdicts += f"; unknown verdicts: {undecided[0]} vs. {undecided[1]}"
    print(f"  {'ok  ' if passed else 'FAIL'} {len(histories):,} {suite}: {times}{verdicts}", flush=True)
    return passed


def main(arguments: list[str]) -> int:
    if arguments[:1] == [MEASURE]:
        measure(arguments[1], Path(arguments[2]))
        return 0
    if folder := os.environ.get(DATA):
        suites, goals = published(Path(folder)), GOALS
    else:
        print(f"  {DATA} isn't set to Porcupine's test_data folder, so these histories are generated.")
        suites, goals = generated(), dict.fromkeys(GOALS, 1.0)
    archive = subprocess.run(["git", "archive", BASELINE, "course/faultlab"], cwd=ROOT, capture_output=True)
    if archive.returncode:
        sys.exit(f"Can't read commit {BASELINE}. Run this benchmark in a clone with the full history.")
    with tempfile.TemporaryDirectory() as baseline:
        subprocess.run(["tar", "x"], cwd=baseline, input=archive.stdout, check=True)
        suites[TINY] = tiny()
        passed = [compare(Path(baseline), suite, histories, goals[suite]) for suite, histories in suites.items()]
    return int(not all(passed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

"""Runs the benchmarks and summarizes their goals. Exits with 1 if a benchmark misses a goal or fails to finish.

make bench                       all of them
make bench BENCH=histories       one of them
make bench BENCH="checks 3.2"    one of them, with its own arguments
"""

from __future__ import annotations

import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path

from goals import MET, MISSED, MISSED_STATUS, SKIPPED

SCRIPTS = {path.stem.removeprefix("bench_"): path for path in sorted(Path(__file__).parent.glob("bench_*.py"))}


@dataclass
class Result:
    name: str
    seconds: float = 0.0
    goals: dict[str, list[str]] = field(default_factory=lambda: {MET: [], MISSED: [], SKIPPED: []})
    error: str = ""


def run(name: str, arguments: list[str]) -> Result:
    print(f"\n== {name}", flush=True)
    result, start_s = Result(name), time.monotonic()
    command = [sys.executable, "-u", str(SCRIPTS[name]), *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout:
            print(line, end="", flush=True)
            status, _, goal = line.rstrip().partition(": ")
            if status in result.goals:
                result.goals[status].append(goal)
    result.seconds = time.monotonic() - start_s
    if process.returncode not in (0, MISSED_STATUS):
        result.error = f"exited with status {process.returncode}; see its output above"
    return result


def summarize(results: list[Result]) -> None:
    print("\n== Summary")
    for result in results:
        met, missed = len(result.goals[MET]), len(result.goals[MISSED])
        print(f"{result.name:<16}{met:>3} met{missed:>4} missed{result.seconds:>7.0f} s")
        for status in (MISSED, SKIPPED):
            for goal in result.goals[status]:
                print(f"  {status}: {goal}")
        if result.error:
            print(f"  ERROR: {result.error}")


def main(arguments: list[str]) -> int:
    if arguments and arguments[0] not in SCRIPTS:
        sys.exit(f"There's no benchmark named {arguments[0]}. Choose from {', '.join(SCRIPTS)}.")
    results = [run(name, arguments[1:]) for name in arguments[:1] or SCRIPTS]
    summarize(results)
    return int(any(result.error or result.goals[MISSED] for result in results))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

"""CPU time to judge a correct solution in the sandbox, relative to the checks at commit BASELINE.

The goal is half the time for exercise 3.2, and two thirds for 3.1, 3.5, 3.6, and the capstone. Each version judges its
own solution twice in one process. Only the second run counts, because a class pays for imports and servers only once.

Run it with `make bench`, or name the exercises: `python tests/bench/bench_checks.py 3.2`. Exits with 1 on a miss.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from autograder.judge.confined import ConfinedWorker
from autograder.judge.job import Job, Settings
from autograder.judge.runner import Limits
from autograder.sandbox import watch
from autograder.workflow.check import cells_of
from faultlab.authoring import build

BASELINE = "2e650e93"
GOALS = {
    "3.2-resilience": 1 / 2,
    "3.1-cap": 2 / 3,
    "3.5-consensus": 2 / 3,
    "3.6-consistency": 2 / 3,
    "capstone-banking": 2 / 3,
}
MEASURE = "--measure"


def judging_cpu_s(name: str) -> float:
    """CPU time of the judge and its workers, for the version of the course that this process imported."""
    workers_s: list[float] = []
    close = ConfinedWorker.close

    def measure_and_close(worker: ConfinedWorker) -> None:
        # A killed sandbox's time isn't added to its parent's.
        workers_s.append(watch.usage(worker._process._popen.pid).cpu_s)
        close(worker)

    ConfinedWorker.close = measure_and_close
    notebook = build.in_language(build.read_source(build.ROOT / build.ASSIGNMENTS / f"{name}.md"), "en")
    job = Job(cells_of(notebook), {}, "en", "", Settings(Limits(), 512, "", False, "", {}))
    for _run in range(2):
        workers_s.clear()
        start_s = time.process_time()
        verdicts = job.run().judgement.verdicts
        if failed := [grade_id for grade_id, verdict in verdicts.items() if not verdict]:
            sys.exit(f"{build.ROOT}: the solution of {name} fails {', '.join(failed)}")
    return time.process_time() - start_s + sum(workers_s)


def measured(root: Path, name: str) -> float:
    """`judging_cpu_s` in a new process that imports the course from `root`."""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(map(str, (root, root / "course")))}
    command = [sys.executable, os.path.abspath(__file__), MEASURE, name]
    done = subprocess.run(command, cwd=root, env=environment, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        sys.exit(done.returncode)
    return float(done.stdout.split()[-1])


def main(arguments: list[str]) -> int:
    if arguments[:1] == [MEASURE]:
        print(judging_cpu_s(arguments[1]))
        return 0
    chosen = [name for name in GOALS if name.startswith(tuple(arguments) or "")]
    if not chosen:
        sys.exit(f"No exercise matches {' '.join(arguments)}. Choose from {', '.join(GOALS)}.")
    archive = subprocess.run(["git", "archive", BASELINE], cwd=build.ROOT, capture_output=True)
    if archive.returncode:
        sys.exit(f"Can't read commit {BASELINE}. Run this benchmark in a clone with the full history.")
    missed = False
    with tempfile.TemporaryDirectory() as baseline:
        subprocess.run(["tar", "x"], cwd=baseline, input=archive.stdout, check=True)
        for name in chosen:
            before_s, now_s = measured(Path(baseline), name), measured(build.ROOT, name)
            ratio, goal = now_s / before_s, GOALS[name]
            missed |= ratio > goal
            times = f"{now_s:.1f} s of CPU vs. {before_s:.1f} s, ratio {ratio:.2f} (goal: {goal:.2f})"
            print(f"  {'FAIL' if ratio > goal else 'ok  '} {name}: {times}", flush=True)
    return int(missed)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

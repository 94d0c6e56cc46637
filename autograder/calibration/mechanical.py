"""Applies mechanical mutations (`operators.py`) to each reference solution, and lists those that get full marks.

Handwritten mutants show only that the checks catch the mistakes that their author thought of. A survivor here is either
equivalent to the reference under the contract, or a gap in the checks. Only manual review can tell which, so survivors
don't affect the exit status.

Each mutant runs in a forked process, because it may loop forever or use up memory. There's no sandbox.
"""

import argparse
import fnmatch
import os
import resource
import signal
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from ctypes import c_double
from dataclasses import replace
from functools import partial
from multiprocessing import get_context

from autograder.calibration.harness import Bench
from autograder.calibration.loading import Candidate, GateError, Task, tasks
from autograder.calibration.operators import mutations
from faultlab.checks import judging
from faultlab.live.postgres import untrusted

# The object and function tasks. Protocols and the ledger take too long to check, and plans aren't code.
TOPICS = (
    *("breaker", "retry", "restore", "objectives", "critical", "vector_clock", "resolution", "pn_counter", "or_set"),
    *("cart", "session", "balancer", "map_reduce", "audit"),
)
KILLED, SURVIVED, HUNG, CRASHED = "killed", "survived", "hung", "crashed a check"
OUTCOMES = (KILLED, SURVIVED, CRASHED)  # indexed by the child's exit status
MEMORY_BYTES_MAX = 3 << 30  # 3 GiB of address space per mutant
# A mutant has hung once a check takes SLOWDOWN_MAX times the CPU time of the reference's slowest, plus EXTRA_CPU_S.
SLOWDOWN_MAX, EXTRA_CPU_S = 3, 1.0
_Verdicts = Callable[[], Iterator[judging.Verdict]]


def _verdicts(task: Task, code: str, seeds: int | None) -> Iterator[judging.Verdict]:
    """Yield each check's verdict on its visible cases, which are quick and kill most mutants, then on hidden ones."""
    bench = Bench(task, Candidate("mechanical", code))
    checks = [judging.find(name) for name in task.objects]
    yield from (bench.judge(check, seeds=[]) for check in checks)
    for check in checks:
        yield bench.judge(replace(check, examples=[]), range(check.hidden)[:seeds])


def run(task: Task, code: str, seeds: int | None, limit_s: float = 0.0) -> tuple[str, float]:
    """Run the checks up to the first failure, and return the outcome and the CPU time of the slowest check.

    `seeds` caps the hidden cases per check. `limit_s` is the CPU time allowed per check, or 0 for no limit."""
    return _run_forked(partial(_verdicts, task, code, seeds), limit_s)


def _run_forked(verdicts: _Verdicts, limit_s: float) -> tuple[str, float]:
    untrusted.discard()  # A child can't share this process's database connections, so it starts its own server.
    context = get_context("fork")
    slowest_s = context.RawValue(c_double)  # shared memory, so that the child can report back
    child = context.Process(target=_run_child, args=(verdicts, limit_s, slowest_s), daemon=True)
    child.start()
    child.join()
    # Any other status means that a signal killed the child, normally the CPU timer's SIGPROF.
    outcome_by_status: dict[int | None, str] = dict(enumerate(OUTCOMES))
    return outcome_by_status.get(child.exitcode, HUNG), slowest_s.value


def _run_child(verdicts: _Verdicts, limit_s: float, slowest_s: c_double) -> None:
    outcome = CRASHED
    start_s = time.process_time()
    try:
        with suppress(ValueError):  # macOS doesn't support this limit
            resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES_MAX, MEMORY_BYTES_MAX))
        signal.setitimer(signal.ITIMER_PROF, limit_s)
        for verdict in verdicts():
            if not verdict:
                outcome = CRASHED if verdict.status == judging.GRADER_ERROR else KILLED
                return
            slowest_s.value = max(slowest_s.value, time.process_time() - start_s)
            start_s = time.process_time()
            signal.setitimer(signal.ITIMER_PROF, limit_s)  # each check gets the full limit
        outcome = SURVIVED
    except GateError:  # the code fails as soon as it's loaded
        outcome = KILLED
    finally:
        os._exit(OUTCOMES.index(outcome))  # the exit status tells the parent the outcome


def report(task: Task, seeds: int | None = None) -> Iterator[str]:
    # One check loads what every child needs. Later ones may start servers, whose threads wouldn't survive a fork.
    next(_verdicts(task, task.reference, seeds))
    reference_outcome, slowest_s = run(task, task.reference, seeds)
    if reference_outcome != SURVIVED:
        raise GateError(f"{task.title}: the reference solution doesn't get full marks. Run `make gates` to see why.")
    limit_s = SLOWDOWN_MAX * slowest_s + EXTRA_CPU_S
    yield f"\n{task.title}"
    counts = dict.fromkeys((SURVIVED, KILLED, HUNG, CRASHED), 0)
    for mutation in mutations(task.reference):
        outcome, _cpu_s = run(task, mutation.code, seeds, limit_s)
        counts[outcome] += 1
        if outcome in (SURVIVED, CRASHED):
            yield f"  {outcome}  {mutation.diff}"
    totals = ", ".join(f"{count} {outcome}" for outcome, count in counts.items() if count)
    yield f"  {sum(counts.values())} mutants: {totals}"


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(
        prog="python -m autograder.calibration.mechanical",
        description="Make small changes to the reference solutions, and list the ones that still get full marks.",
    )
    parser.add_argument(
        "--only", nargs="+", help="run only matching tasks, such as 'breaker' (default: all object and function tasks)"
    )
    parser.add_argument("--seeds", type=int, help="at most this many hidden seeds per check (default: as in grading)")
    options = parser.parse_args(arguments)
    if options.seeds is not None and options.seeds < 0:
        parser.error("--seeds can't be negative")
    patterns = [f"*/{topic}" for topic in TOPICS]
    if options.only:
        patterns = [f"*{pattern}*" for pattern in options.only]
    try:
        matching = [task for task in tasks() if any(fnmatch.fnmatch(task.title, pattern) for pattern in patterns)]
        if not matching:
            raise GateError(f"No task matches {' '.join(options.only)!r}. Check the --only pattern.")
        for task in matching:
            for line in report(task, options.seeds):
                print(line, flush=True)
    except GateError as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())

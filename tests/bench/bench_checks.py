"""CPU time to judge a correct solution on every test case, including startup, the sandbox, and PostgreSQL.

There are two peers. The same checks without the sandbox, on threads in one process, show what isolation costs. They
can't show that the checks themselves got slower, so each exercise also has a budget, as a multiple of what stock
nbgrader spends on a trivial notebook. The ledger's budget applies to each of its alternative solutions too.

New checks mustn't make learners wait much longer either, so every exercise is also compared with an earlier release.

An answer with an endless loop must not take much longer than a correct one. Add `loops` to run only that comparison.

To run only some, name them: `make bench BENCH="checks 3.2 serializable"`. Add `growth` to run only the comparison with
the earlier release, which is much quicker: `make bench BENCH="checks growth 3.2"`.
"""

from __future__ import annotations

import statistics
import sys
from pathlib import Path

import earlier_commit
import goals
import judge_solution
import looping_answers
import stock_nbgrader
from cost import measure
from judge_solution import LEDGER, ledger_designs

from faultlab.authoring.build import ROOT
from faultlab.authoring.markdown import ASSIGNMENTS

BUDGETS = {
    "3.1-cap": 14,
    "3.2-resilience": 9,
    "3.5-consensus": 11,
    "3.6-consistency": 13,
    "capstone-banking": 8,
    LEDGER: 32,
}
SANDBOX_COST_MAX = 2.5
EXERCISES = sorted(path.stem for path in (ROOT / ASSIGNMENTS).glob("*.md") if path.stem.startswith(("3.", "capstone")))
BASELINE_COMMIT = "61bdc561"
GROWTH_MAX = 1.5
RUNS = 3  # they alternate, because a virtual machine's speed can change by more than GROWTH_MAX between two
ONLY_GROWTH, ONLY_LOOPS = "growth", "loops"
LOOPS = ("spin", "condition", "count", "allocate", "swallow")  # from `looping_answers.HANGS`
LOOP_COST_MAX = 2


def cpu_s(*arguments: str, root: Path = ROOT) -> float:
    """Each measurement gets a new process, so that none benefits from another's caches."""
    script = root / Path(judge_solution.__file__).resolve().relative_to(ROOT)
    return measure(root, str(script), *arguments).cpu_s


def compare_with_baseline(exercises: list[str]) -> None:
    if not earlier_commit.exists(BASELINE_COMMIT):
        goals.skip(f"the comparison with commit {BASELINE_COMMIT}, which isn't in this clone")
        return
    with earlier_commit.exported(BASELINE_COMMIT) as baseline:
        for name in exercises:
            pairs = [(cpu_s("sandboxed", name, root=baseline), cpu_s("sandboxed", name)) for _run in range(RUNS)]
            before_s, ours_s = map(statistics.median, zip(*pairs, strict=True))
            print(f"{name}: {ours_s:.1f} s of CPU, and {before_s:.1f} s at commit {BASELINE_COMMIT}")
            goals.at_most(f"{name}, CPU time vs. commit {BASELINE_COMMIT}", ours_s / before_s, GROWTH_MAX)


def compare_with_peers(names: list[str]) -> None:
    stock_s = stock_nbgrader.cpu_per_notebook_s()
    for name in names:
        if name in BUDGETS:
            ours_s, peer_s = cpu_s("sandboxed", name), cpu_s("unsandboxed", name)
            print(f"{name}: {ours_s:.1f} s of CPU, or {peer_s:.1f} s without the sandbox")
            goals.at_most(f"{name}, CPU time vs. no sandbox", ours_s / peer_s, SANDBOX_COST_MAX)
            goals.at_most(f"{name}, CPU time vs. stock nbgrader", ours_s / stock_s, BUDGETS[name])
        else:
            ours_s = cpu_s("sandboxed", LEDGER, name)
            print(f"{LEDGER} with {name}: {ours_s:.1f} s of CPU")
            goals.at_most(f"{LEDGER} with {name}, CPU time vs. stock nbgrader", ours_s / stock_s, BUDGETS[LEDGER])


def compare_with_loops(exercises: list[str]) -> None:
    """The exercises take turns with the kinds of loop, two each."""
    for name in exercises:
        correct_s = measure(ROOT, looping_answers.__file__, name, "none").cpu_s
        for turn in (0, 1):
            loop = LOOPS[(2 * EXERCISES.index(name) + turn) % len(LOOPS)]
            looping_s = measure(ROOT, looping_answers.__file__, name, loop).cpu_s
            print(f"{name}: {looping_s:.1f} s of CPU with the loop {loop!r}, and {correct_s:.1f} s without")
            goals.at_most(f"{name}, CPU time with the loop {loop!r} vs. without", looping_s / correct_s, LOOP_COST_MAX)


def main(arguments: list[str]) -> int:
    prefixes = tuple(word for word in arguments if word not in (ONLY_GROWTH, ONLY_LOOPS))
    names = [*EXERCISES, *ledger_designs()]
    if unknown := [word for word in prefixes if not any(name.startswith(word) for name in names)]:
        sys.exit(f"Nothing matches {unknown[0]}. Choose from {', '.join(names)}.")
    chosen = [name for name in names if name.startswith(prefixes or "")]
    exercises = [name for name in chosen if name in EXERCISES]
    if ONLY_GROWTH not in arguments:
        compare_with_loops(exercises)
    if ONLY_LOOPS in arguments:
        return goals.exit_status()
    if exercises:
        compare_with_baseline(exercises)
    with_budget = [name for name in chosen if name in BUDGETS or name not in EXERCISES]
    if with_budget and ONLY_GROWTH not in arguments:
        compare_with_peers(with_budget)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

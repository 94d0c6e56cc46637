"""The whole `faultlab grade` command, with its sandbox and feedback pages, compared with stock `nbgrader autograde`.

The peer always grades trivial notebooks, without a sandbox or feedback. The benchmark has four parts:

1. The CPU time for each additional correct submission of exercise 3.2.
2. The time for a class of mixed submissions of exercise 3.2.
3. The time for a class of trivial notebooks, which must get the same scores from both graders.
4. How the time per submission and the memory grow with the class.

To run only some, name them: `make bench BENCH="grading 1 4"`.
"""

from __future__ import annotations

import contextlib
import shutil
import sqlite3
import sys
import tempfile
from functools import cache
from pathlib import Path
from typing import Any

import goals
import nbformat
import stock_nbgrader
from cost import Cost, measure
from stock_nbgrader import TRIVIAL, trivial_notebook, write

from faultlab.authoring.build import ROOT, build_instructors_version

NAME = "3.2-resilience"
CLASS_SIZE = 60
GROWTH_SIZES = (4, 20, 200)
SLIPS = [
    (">= self._failure_threshold", "> self._failure_threshold"),
    ("error.status >= 500", "error.status >= 400"),
    ("if wait_s > 0:", "if wait_s >= 0:"),
    ("wait_s > ends_s", "wait_s >= ends_s"),
    ("2 ** min(attempt - 1, 60)", "2 ** (attempt - 1)"),
]
FREE_CHECK = """from faultlab.checks.judging import register

@register("trivial.double", title="it doubles", examples=[[2]])
def double(t, schedule):
    t.equal(t.call(t.objects[0], "", 2), 4, "the result")
"""
POINTS = """SELECT student_id, name, auto_score FROM grade JOIN base_cell ON base_cell.id = cell_id
JOIN submitted_notebook n ON n.id = grade.notebook_id JOIN submitted_assignment a ON a.id = n.assignment_id"""


def grade(root: Path, name: str) -> Cost:
    """Run `faultlab grade` in a course whose gradebook already has the assignment, as it does after `faultlab lab`."""
    measure(root, "-c", f"from autograder.workflow import course, sources; sources.register(course.Course(), {name!r})")
    return measure(root, "-m", "autograder.cli", "grade", name)


def points(root: Path) -> set[Any]:
    with contextlib.closing(sqlite3.connect(next(root.rglob("gradebook.db")))) as database:
        return set(database.execute(POINTS))


def resilience(root: Path, count: int, mixed: bool) -> Path:
    """Of ten mixed submissions, five have a bug, three are correct, one has only the first task, and one is blank."""
    shutil.copytree(ROOT / "exercises", root / "exercises")
    build_instructors_version(ROOT / "solutions" / f"{NAME}.md", root)
    blank = {cell.id: cell.source for cell in nbformat.read(root / f"exercises/en/{NAME}/{NAME}.ipynb", 4).cells}
    for number in range(count):
        notebook, kind = nbformat.read(root / f"build/source/en/{NAME}/{NAME}.ipynb", 4), number % 10 if mixed else 5
        for cell in (c for c in notebook.cells if c.metadata.get("nbgrader", {}).get("solution")):
            if kind == 9 or (kind == 8 and cell.metadata.nbgrader.grade_id != "breaker"):
                cell.source = blank[cell.id]
            elif kind < len(SLIPS):
                cell.source = cell.source.replace(*SLIPS[kind])
        write(root / f"grading/submitted/s{number:03}", NAME, notebook)
    return root


def trivial(root: Path, count: int) -> Path:
    test = 'check("trivial.double", {})'
    write(root / "exercises/en", TRIVIAL, trivial_notebook(test))
    (root / "private").mkdir()
    (root / "private/trivial.py").write_text(FREE_CHECK)
    (root / "nbgrader_config.py").write_text(f"c.JudgeExecute.private_dir = {str(root / 'private')!r}\n")
    for number in range(count):
        write(root / f"grading/submitted/s{number:03}", TRIVIAL, trivial_notebook(test, number % 10))
    return root


def show(what: str, cost: Cost) -> None:
    print(f"{what}: {cost.wall_s:.1f} s, {cost.cpu_s:.1f} s of CPU, {cost.memory_mb:.0f} MB")


@cache
def stock_class() -> tuple[Cost, set[Any]]:
    """What the peer takes for a class, and the scores that it gives."""
    with tempfile.TemporaryDirectory() as folder:
        cost = stock_nbgrader.autograde(Path(folder), CLASS_SIZE)
        show(f"{CLASS_SIZE} trivial notebooks, stock nbgrader", cost)
        return cost, points(Path(folder))


def one_correct(folder: Path) -> None:
    alone, few, many = (grade(resilience(folder / str(n), n, mixed=False), NAME) for n in (1, 2, 12))
    each_s = (many.cpu_s - few.cpu_s) / 10
    print(f"A correct 3.2 takes {each_s:.1f} s of CPU in a class, or {alone.cpu_s:.1f} s alone.")
    goals.at_most("a correct 3.2, CPU time vs. stock nbgrader", each_s / stock_nbgrader.cpu_per_notebook_s(), 3)


def mixed_class(folder: Path) -> None:
    ours = grade(resilience(folder, CLASS_SIZE, mixed=True), NAME)
    show(f"{CLASS_SIZE} mixed submissions of 3.2", ours)
    peer, _scores = stock_class()
    goals.at_most("a mixed class of 3.2, time vs. stock nbgrader", ours.wall_s / peer.wall_s, 1.8)


def trivial_class(folder: Path) -> None:
    ours = grade(trivial(folder, CLASS_SIZE), TRIVIAL)
    show(f"{CLASS_SIZE} trivial notebooks", ours)
    peer, scores = stock_class()
    goals.at_least("a trivial class, speedup over stock nbgrader", peer.wall_s / ours.wall_s, 4)
    different = sorted(points(folder) ^ scores, key=str)
    if different:
        print(f"Only one grader gave these scores: {different[:20]}")
    goals.require(f"both graders give the same {len(scores)} scores", not different)


def growth(folder: Path) -> None:
    smallest, small, large = GROWTH_SIZES
    costs = {count: grade(trivial(folder / str(count), count), TRIVIAL) for count in GROWTH_SIZES}
    for count, cost in costs.items():
        show(f"{count} trivial notebooks", cost)
    early_s = (costs[small].wall_s - costs[smallest].wall_s) / (small - smallest)
    late_s = (costs[large].wall_s - costs[small].wall_s) / (large - small)
    goals.at_most(f"time per notebook, {large} vs. {small}", late_s / early_s, 1.25)
    goals.at_most(f"memory, {large} notebooks vs. {small}", costs[large].memory_mb / costs[small].memory_mb, 1.25)


def main(arguments: list[str]) -> int:
    parts = {"1": one_correct, "2": mixed_class, "3": trivial_class, "4": growth}
    if unknown := [word for word in arguments if word not in parts]:
        sys.exit(f"There's no part {unknown[0]}. Choose from {', '.join(parts)}.")
    for number in arguments or parts:
        with tempfile.TemporaryDirectory() as folder:
            parts[number](Path(folder))
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

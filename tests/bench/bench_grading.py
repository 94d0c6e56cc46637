"""How long a class takes to grade: whole commands, sandbox on, each in a course of its own, on a quiet machine.

1. A correct 3.2 costs at most 4 s of processor time in a class. The start of the command is told beside it.
2. 60 mixed submissions of 3.2 take at most a sixth of the time of the serial grader (commit SERIAL).
3. An assignment of ten cells whose tests cost nothing is graded 5 times as quickly as by stock `nbgrader autograde`,
   with its points. That has no sandbox and makes no feedback.
4. From 20 to 200 submissions, neither the time for one nor the memory grows by more than a quarter.

Run it by `make bench`; it exits with 1 when a statement does not hold. The peers take half an hour, so parts can be
named: `python tests/bench/bench_grading.py 1 4`.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, NamedTuple

import nbformat
import psutil
from nbformat.v4 import new_code_cell, new_notebook
from nbgrader.utils import compute_checksum

from autograder.sandbox import watch
from faultlab.authoring.build import ROOT, build_instructors_version

SERIAL = "039cfe6"
NAME, TEN = "3.2-resilience", "ten"
SLIPS = [
    (">= self._failure_threshold", "> self._failure_threshold"),
    ("error.status >= 500", "error.status >= 400"),
    ("if wait_s > 0:", "if wait_s >= 0:"),
    ("wait_s > ends_s", "wait_s >= ends_s"),
    ("2 ** min(attempt - 1, 60)", "2 ** (attempt - 1)"),
]
FREE_CHECK = """from faultlab.checks.judging import register

@register("ten.double", title="it doubles", examples=[[2]])
def double(t, schedule):
    t.equal(t.call(t.objects[0], "", 2), 4, "the result")
"""
POINTS = """SELECT student_id, name, auto_score FROM grade JOIN base_cell ON base_cell.id = cell_id
JOIN submitted_notebook n ON n.id = grade.notebook_id JOIN submitted_assignment a ON a.id = n.assignment_id"""


class Cost(NamedTuple):
    wall_s: float
    cpu_s: float
    memory_mb: float


def measured(root: Path, *arguments: str, code: Path = ROOT) -> Cost:
    """What a module of Python costs in that folder, with all the processes that it starts."""
    own = {"FAULTLAB_ROOT": str(root), "FAULTLAB_LANGUAGE": "en", "PYTHONPATH": f"{code}:{code / 'course'}"}
    environment = {k: v for k, v in os.environ.items() if k != "PYTHONDONTWRITEBYTECODE"} | own
    before_s, begun_s, most = _others_s(), time.monotonic(), 0
    with (root / "said.txt").open("w") as said:
        process = subprocess.Popen([sys.executable, *arguments], cwd=root, env=environment, stdout=said, stderr=said)
        while process.poll() is None:
            most = max(most, watch.usage(process.pid).memory_bytes)
            time.sleep(0.1)
    wall_s = time.monotonic() - begun_s
    if process.returncode:
        sys.exit((root / "said.txt").read_text()[-2000:])
    return Cost(wall_s, _others_s() - before_s, most / 1e6)


def _others_s() -> float:
    """Processor time of the whole machine without this process: that of a killed sandbox is counted for no parent."""
    spent = psutil.cpu_times()
    return spent.user + spent.nice + spent.system - time.process_time()


def grade(root: Path, name: str, code: Path = ROOT) -> Cost:
    """`faultlab grade`, in a course whose gradebook knows the assignment, as `faultlab lab` leaves it."""
    measured(root, "-c", f"from autograder.course import Course; Course().register({name!r})", code=code)
    return measured(root, "-m", "autograder.cli", "grade", name, code=code)


def points(root: Path) -> set[Any]:
    with contextlib.closing(sqlite3.connect(next(root.rglob("gradebook.db")))) as database:
        return set(database.execute(POINTS))


def write(folder: Path, name: str, notebook: Any) -> None:
    (folder / name).mkdir(parents=True)
    nbformat.write(notebook, folder / name / f"{name}.ipynb")


def resilience(root: Path, count: int, mixed: bool) -> Path:
    """Of ten mixed submissions five have a slip, three are correct, one has the first task only, and one is blank."""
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


def ten_cells(test: str, wrong: int | None = None) -> Any:
    cells = []
    for n in range(5):
        about = {"schema_version": 3, "task": False}
        answer = {**about, "grade_id": f"f{n}", "solution": True, "grade": False, "locked": False}
        tested = {**about, "grade_id": f"f{n}-test", "solution": False, "grade": True, "locked": True, "points": 1}
        cells.append(new_code_cell(f"def f{n}(x):\n    return {2 + (n == wrong)} * x", metadata={"nbgrader": answer}))
        cells.append(new_code_cell(test.format(f"f{n}"), metadata={"nbgrader": tested}))
    for cell in cells:
        cell.metadata.nbgrader["checksum"] = compute_checksum(cell)
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    return new_notebook(cells=cells, metadata={"kernelspec": kernel})


def ours(root: Path, count: int) -> Path:
    test = 'check("ten.double", {})'
    write(root / "exercises/en", TEN, ten_cells(test))
    (root / "private").mkdir()
    (root / "private/ten.py").write_text(FREE_CHECK)
    (root / "nbgrader_config.py").write_text(f"c.JudgeExecute.private_dir = {str(root / 'private')!r}\n")
    for number in range(count):
        write(root / f"grading/submitted/s{number:03}", TEN, ten_cells(test, number % 10))
    return root


def stock(root: Path, count: int) -> Cost:
    test = "assert {}(2) == 4"
    write(root / "source", TEN, ten_cells(test))
    for number in range(count):
        write(root / f"submitted/s{number:03}", TEN, ten_cells(test, number % 10))
    # Without the configuration that the course has put into this environment.
    main = (
        "import jupyter_core.paths as p; p.ENV_CONFIG_PATH.clear(); from nbgrader.apps.nbgraderapp import main; main()"
    )
    measured(root, "-c", main, "generate_assignment", TEN)
    return measured(root, "-c", main, "autograde", TEN)


def one_correct(place: Path) -> bool:
    alone, few, many = (grade(resilience(place / str(n), n, mixed=False), NAME) for n in (1, 2, 12))
    each_s = (many.cpu_s - few.cpu_s) / 10
    print(f"  a correct 3.2: {each_s:.1f} s of processor time in a class, {alone.cpu_s:.1f} s as a command of its own")
    return each_s <= 4


def mixed_class(place: Path) -> bool:
    (place / "code").mkdir()
    archive = subprocess.run(["git", "archive", SERIAL], cwd=ROOT, capture_output=True, check=True).stdout
    subprocess.run(["tar", "x"], cwd=place / "code", input=archive, check=True)
    now = grade(resilience(place / "ours", 60, mixed=True), NAME)
    serial = grade(resilience(place / "peer", 60, mixed=True), NAME, place / "code")
    # That commit charged mistakes differently, so its scores aren't comparable.
    return compared(place, "60 mixed of 3.2, beside the serial grader", now, serial, same_points=False) >= 6


def free_tests(place: Path) -> bool:
    now, peer = grade(ours(place / "ours", 60), TEN), stock(place / "peer", 60)
    return compared(place, "60 of ten cells, beside nbgrader autograde", now, peer) >= 5


def compared(place: Path, what: str, now: Cost, peer: Cost, same_points: bool = True) -> float:
    """How many times as quick; 0 if points differ that should be the same."""
    ratio, found = peer.wall_s / now.wall_s, points(place / "ours")
    different = sorted(found ^ points(place / "peer"), key=str)
    print(f"  {what}: {now.wall_s:.1f} s and {peer.wall_s:.1f} s, {ratio:.1f} times as quick")
    print(
        f"  processor {now.cpu_s:.0f} s and {peer.cpu_s:.0f} s, memory {now.memory_mb:.0f} and {peer.memory_mb:.0f} MB"
    )
    print(f"  of {len(found)} scores these differ: {different[:20] or 'none'}")
    return 0 if different and same_points else ratio


def growth(place: Path) -> bool:
    start, few, many = (grade(ours(place / str(n), n), TEN) for n in (4, 20, 200))
    early_s, late_s = (few.wall_s - start.wall_s) / 16, (many.wall_s - few.wall_s) / 180
    for count, cost, each_s in ((20, few, early_s), (200, many, late_s)):
        print(f"  {count} of ten cells: {cost.wall_s:.1f} s, one more {each_s:.2f} s, {cost.memory_mb:.0f} MB")
    return late_s <= 1.25 * early_s and many.memory_mb <= 1.25 * few.memory_mb


def main() -> int:
    status = 0
    for number, part in enumerate((one_correct, mixed_class, free_tests, growth), start=1):
        if str(number) in sys.argv[1:] or not sys.argv[1:]:
            with tempfile.TemporaryDirectory() as place:
                held = part(Path(place))
            print(f"  {'ok  ' if held else 'FAIL'} part {number}", flush=True)
            status |= not held
    return status


if __name__ == "__main__":
    sys.exit(main())

"""The instructor's commands in a class of 2,000, a fifth of it late, with free late days.

An extension for one student, and `grade` with nothing to do, may take at most twice as long as in a class of 40.
Importing the late times may take at most twice as long as importing the work.
"""

from __future__ import annotations

import shutil
import sqlite3
import sys
import tempfile
import uuid
from contextlib import closing
from pathlib import Path
from statistics import median

import goals
from cost import measure

from faultlab.authoring.build import ROOT

NAME = "rate-limiter"
SMALL, BIG = 40, 2000
ROUNDS = 5  # the classes alternate, because a virtual machine's speed drifts
LATE = "2026-03-04 09:00"
SYLLABUS = f"""
use = ["{NAME}"]
timezone = "UTC"
late = {{ percent_per_day = 10, free_days = 2 }}
assignments.{NAME} = {{ due = "2026-03-01", weight = 100 }}
"""


def cpu_s(root: Path, *arguments: str) -> float:
    seconds = measure(root, "-m", "autograder.cli", *arguments).cpu_s
    print(f"{root.name}: faultlab {' '.join(arguments)}: {seconds:.1f} s of CPU")
    return seconds


def import_work(root: Path, students: list[str]) -> float:
    shutil.rmtree(root / "download", ignore_errors=True)
    for student in students:
        shutil.copytree(root / "build/source/en" / NAME, root / "download" / student / NAME)
    (root / "roster.csv").write_text("\n".join(["id", *students]))
    return cpu_s(root, "import", "download", "--roster", "roster.csv")


def import_times(root: Path, students: list[str]) -> float:
    (root / "times.csv").write_text("student,submitted\n" + "".join(f"{student},{LATE}\n" for student in students))
    return cpu_s(root, "import", "--times", "times.csv", "--on-time", "--assignment", NAME)


def copy_grade(grading: Path, source: str, students: list[str]) -> None:
    """Give these students the grade of `source`, which is much faster than grading the same work again."""

    def insert(table: str, *row: object) -> str:
        database.execute(f"INSERT INTO {table} VALUES (?{', ?' * len(row)})", (row_id := uuid.uuid4().hex, *row))
        return row_id

    with closing(sqlite3.connect(grading / "gradebook.db")) as database, database:
        sent = database.execute("SELECT * FROM submitted_assignment WHERE student_id = ?", [source]).fetchone()
        notebook = database.execute("SELECT * FROM submitted_notebook WHERE assignment_id = ?", sent[:1]).fetchone()
        query = "SELECT * FROM {} WHERE notebook_id = ?"
        cells = {
            table: database.execute(query.format(table), notebook[:1]).fetchall() for table in ("grade", "comment")
        }
        for student in students:
            submission_id = insert("submitted_assignment", sent[1], student, *sent[3:])
            notebook_id = insert("submitted_notebook", submission_id, *notebook[2:])
            for table, rows in cells.items():
                for row in rows:
                    insert(table, notebook_id, *row[2:])
            for step in ("autograded", "feedback"):
                shutil.copytree(grading / step / source, grading / step / student, copy_function=shutil.copyfile)


def import_class(base: Path, size: int) -> tuple[Path, float]:
    """Return a graded class's folder, and the time to import its late times over the time to import its work."""
    root = shutil.copytree(base, base.with_name(f"{size} students"))
    students = [f"s{number:04}" for number in range(size)]
    late = students[::5]
    work_s = import_work(root, students)
    copy_grade(root / "grading", "late", late)
    copy_grade(root / "grading", "punctual", sorted(set(students) - set(late)))
    with closing(sqlite3.connect(root / "grading/gradebook.db")) as database, database:  # for the import to fill in
        database.execute("UPDATE submitted_assignment SET timestamp = NULL WHERE student_id LIKE 's%'")
    return root, import_times(root, late) / work_s


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        base = Path(folder, "base")
        shutil.copytree(ROOT / "docs/example", base)
        (base / "course.toml").write_text(SYLLABUS)
        cpu_s(base, "build")
        import_work(base, ["late", "punctual"])
        import_times(base, ["late"])
        cpu_s(base, "grade", NAME)
        (small, _ratio), (big, ratio) = import_class(base, SMALL), import_class(base, BIG)
        goals.at_most(f"importing {BIG // 5} late times vs. the work", ratio, 2)
        # The copied pages already show those times, so `grade` has none to render.
        commands = {
            "grade": [("grade", NAME)] * ROUNDS,
            "an extension": [("deadline", NAME, "--extend", "1d", "--student", f"s{5 * n:04}") for n in range(ROUNDS)],
        }
        for what, rounds in commands.items():
            ratios = [cpu_s(big, *arguments) / cpu_s(small, *arguments) for arguments in rounds]
            goals.at_most(f"{what}, {BIG} students vs. {SMALL}", median(ratios), 2)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())

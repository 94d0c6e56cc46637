"""Record `class/`: a course folder in the middle of a term, with the formats that its staff's commands write.

The assignment is the one in `docs/example`, and it's due the day before daylight saving time starts in New York.

- Ada and Bob are a team. Ada's work was imported with a time that has no zone, and Bob has a team copy of it.
- Cy has an extension of two calendar days, which is 47 hours.
- The score logs have a score from the grading view, an imported exam, a correction, and an excusal.
- `faultlab oral` has run, and `faultlab export` wrote `grades.csv`.
"""

from __future__ import annotations

import shutil
import tempfile
from functools import partial
from pathlib import Path

from record import ROOT, dump_database, run_faultlab, strip_cards
from record_term import NAME, ROSTER

from autograder.manual_grading import actions, questions
from autograder.workflow.course import Course

SYLLABUS = """\
use = ["rate-limiter", "midterm"]
timezone = "America/New_York"

[late]
policy = "per_day"
percent_per_day = 10

[assignments."rate-limiter"]
due = "2026-03-07 17:00"
weight = 40
teams = true

[assignments.midterm]
points = 20
weight = 60
"""
TIMES = {"ada": "2026-03-07 16:30", "cy": "2026-03-09 17:30"}
COURSE_FILES = ("build", "checks", "course.toml", "exercises", "grades.csv", "grading", "solutions")
GRADING_FILES = (
    "autograded",
    "enrollment.json",
    "gradebook.sql",
    "lms.json",
    "oral",
    "scores",
    "submitted",
    "syllabus",
)


def import_answer(root: Path, student: str) -> None:
    folder = root / "inbox" / student
    folder.mkdir(parents=True)
    shutil.copy(root / "build" / "source" / "en" / NAME / f"{NAME}.ipynb", folder)
    (folder / "timestamp.txt").write_text(TIMES[student], "utf-8")
    run_faultlab(root, "import", f"inbox/{student}", "--student", student)


def enter_scores(root: Path) -> None:
    course = Course(root)
    question = questions.find_question(course, NAME, NAME, "limits-reasons")
    opened = actions.open_answer(course, question, "view", "grace", "ada", advance=False)
    grade = {"score": 3, "earned": [1, 1, 1, 0], "comment": "Add jitter."}
    actions.save(course, question, "ada", opened["version"], grade, "grace")
    (root / "midterm.csv").write_text("id,score\nada,17\nbob,12.5\ncy,9\n", "utf-8")
    score = partial(run_faultlab, root, "score", "--by", "grace", "midterm")
    score("--from", "midterm.csv")
    score("14", "--student", "bob", "--reason", "Апелляция")
    score("--excuse", "--student", "cy")


def teach(root: Path) -> None:
    run = partial(run_faultlab, root)
    for folder in ("solutions", "checks"):
        shutil.copytree(ROOT / "docs" / "example" / folder, root / folder)
    (root / "exercises").mkdir()
    (root / "course.toml").write_text(SYLLABUS, "utf-8")
    (root / "class.csv").write_text(ROSTER, "utf-8")
    run("build")
    run("import", "--roster", "class.csv")
    for student in TIMES:
        import_answer(root, student)
    run("deadline", NAME, "--extend", "2d", "--student", "cy")
    run("grade", NAME)
    enter_scores(root)
    run("oral", NAME, "--student", "ada")
    run("export", "grades.csv")


def keep_only(folder: Path, names: tuple[str, ...]) -> None:
    for path in folder.iterdir():
        if path.name not in names:
            shutil.rmtree(path) if path.is_dir() else path.unlink()


def record(folder: Path) -> None:
    with tempfile.TemporaryDirectory() as temporary:
        teach(Path(temporary))
        shutil.copytree(temporary, folder, ignore=shutil.ignore_patterns("__pycache__"))
    grading = folder / "grading"
    dump_database(grading / "gradebook.db")
    keep_only(folder, COURSE_FILES)
    keep_only(grading, GRADING_FILES)
    keep_only(grading / "oral" / NAME, ("seed.txt",))
    strip_cards(grading)

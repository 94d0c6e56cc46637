"""Record `term/`: an archived term of a customized course. An archive is a course folder with a file of every format.

The assignment is the one in `docs/example`, with one sentence edited in its notebook. Ada and Bob are a team, and
submit a correct answer 12 hours late. Cy has dropped the course. `faultlab archive NAME export` wrote `grades.csv`.
"""

from __future__ import annotations

import datetime
import re
import shutil
import tempfile
from functools import partial
from pathlib import Path

from record import ROOT, dump_database, run_faultlab, strip_cards

from autograder.manual_grading import actions, questions
from autograder.workflow.course import Course

NAME, TERM = "rate-limiter", "2026-fall"
ROSTER = """\
id,first_name,last_name,email,Team
ada,Ada,Lovelace,ada@example.org,Engines
bob,Bob,Kahn,bob@example.org,Engines
cy,Cy,Young,cy@example.org,Pitchers
"""
SYLLABUS = """\
use = ["rate-limiter"]
timezone = "America/New_York"
pass_mark = 60
full_credit = 70
max_bonus = 5

[late]
policy = "per_day"
percent_per_day = 10
max_percent = 50
grace_minutes = 15

[assignments."rate-limiter"]
release = "2026-02-04 09:00"
due = "{due:%Y-%m-%d %H:%M %z}"
weight = 40
full_credit = 90
extra_credit = false
teams = true
"""


def teach(root: Path) -> None:
    run = partial(run_faultlab, root)
    for folder in ("solutions", "checks"):
        shutil.copytree(ROOT / "docs" / "example" / folder, root / folder)
    (root / "exercises").mkdir()
    due = datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=12)
    (root / "course.toml").write_text(SYLLABUS.format(due=due), "utf-8")
    (root / "class.csv").write_text(ROSTER, "utf-8")
    run("build")
    source = root / "build" / "source" / "en" / NAME / f"{NAME}.ipynb"
    source.write_text(source.read_text("utf-8").replace("A retry storm", "Last May, a retry storm"), "utf-8")
    run("build")
    run("import", "--roster", "class.csv")
    run("fetch", NAME)
    shutil.copy(source, root / "work" / NAME)
    run("submit", NAME, "--student", "ada")
    run("drop", "cy")
    run("grade", NAME)
    course = Course(root)
    question = questions.find_question(course, NAME, NAME, "limits-reasons")
    opened = actions.open_answer(course, question, "view", "grader", "ada", advance=False)
    grade = {"score": 3, "earned": [1, 1, 1, 0], "comment": "Add jitter."}
    actions.save(course, question, "ada", opened["version"], grade)
    for comment in ("Add jitter.", "Почему 80?"):
        actions.edit_comments(course, question, add=comment, remove="")
    run("feedback", NAME)
    run("new-term", TERM)
    run("archive", TERM, "export", str(root / "grades.csv"))


def record(folder: Path) -> None:
    with tempfile.TemporaryDirectory() as temporary:
        root = Path(temporary)
        teach(root)
        shutil.copytree(root / "grading" / "terms" / TERM, folder, ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy(root / "grades.csv", folder)
    grading = folder / "grading"
    for database in list(grading.rglob("*.db")):
        dump_database(database)
    for path in grading.iterdir():
        if path.name not in ("autograded", "comments", "enrollment.json", "feedback", "gradebook.sql", "submitted"):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    for copied in list(grading.rglob("course_checks")):
        shutil.rmtree(copied)
    strip_cards(grading)
    # The rest of a page is mostly style sheets.
    for page in grading.glob("feedback/*/*/*.html"):
        (scores,) = re.findall(r'<meta name="faultlab-scores"[^>]*>', page.read_text("utf-8"))
        page.write_text(f"<html><head>{scores}</head></html>\n", "utf-8")

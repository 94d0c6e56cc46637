"""Record `moodle/`: a course with a Moodle worksheet, and a manual score that was set aside.

Ada and Bob submit the assignment in `docs/example` through Moodle, and each gets 3 points for the written answer. Ada
then changes that answer, which sets her score aside. `faultlab export --worksheet` wrote `filled.csv`.
"""

import shutil
import tempfile
from functools import partial
from pathlib import Path

from record import ROOT, dump_database, run_faultlab, strip_cards
from record_class import keep_only
from record_term import NAME, ROSTER

from autograder.manual_grading import actions, questions
from autograder.workflow.course import Course

WORKSHEET = """\
Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,Last modified (submission),\
Last modified (grade)
Participant 101,Ada Lovelace,ada@example.org,Submitted for grading,,10.00,Yes,"Monday, 2 March 2026, 9:30 AM",-
Participant 102,Bob Kahn,bob@example.org,Submitted for grading,,10.00,Yes,"Monday, 2 March 2026, 4:15 PM",-
"""


def teach(root: Path) -> None:
    run = partial(run_faultlab, root)
    for folder in ("solutions", "checks"):
        shutil.copytree(ROOT / "docs" / "example" / folder, root / folder)
    (root / "exercises").mkdir()
    (root / "course.toml").write_text(f'timezone = "UTC"\n[assignments.{NAME}]\nweight = 1\n', "utf-8")
    (root / "class.csv").write_text(ROSTER, "utf-8")
    (root / "worksheet.csv").write_text(WORKSHEET, "utf-8")
    run("build")
    run("import", "--roster", "class.csv")
    solved = root / "build" / "source" / "en" / NAME / f"{NAME}.ipynb"
    for participant in ("Ada Lovelace_101", "Bob Kahn_102"):
        folder = root / "download" / f"{participant}_assignsubmission_file"
        folder.mkdir(parents=True)
        shutil.copy(solved, folder)
    run("import", "download", "--roster", "worksheet.csv")
    run("grade", NAME)

    course = Course(root)
    question = questions.find_question(course, NAME, NAME, "limits-reasons")
    for student in ("ada", "bob"):
        opened = actions.open_answer(course, question, "view", "grace", student, advance=False)
        grade = {"score": 3, "earned": [1, 1, 1, 0], "comment": "Add jitter."}
        actions.save(course, question, student, opened["version"], grade, "grace")

    (root / "changed.ipynb").write_text(solved.read_text("utf-8").replace("20% headroom", "no headroom"), "utf-8")
    run("import", "changed.ipynb", "--student", "ada")
    run("grade", NAME)
    run("export", "--worksheet", "--assignment", NAME, "filled.csv")


def record(folder: Path) -> None:
    with tempfile.TemporaryDirectory() as temporary:
        teach(Path(temporary))
        shutil.copytree(temporary, folder, ignore=shutil.ignore_patterns("__pycache__", "ru"))
    grading = folder / "grading"
    dump_database(grading / "gradebook.db")
    keep_only(folder, ("build", "checks", "course.toml", "exercises", "filled.csv", "grading", "solutions"))
    kept = (".worksheets", "autograded", "enrollment.json", "gradebook.sql", "history", "lms.json", "submitted")
    keep_only(grading, kept)
    strip_cards(grading)

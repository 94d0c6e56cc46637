"""Runs the term in the instructor guide, with the tiny course's assignment in place of the real one."""

import csv
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent

DOCS = Path(__file__).parents[3] / "docs"


def column(path, title):
    with open(path, encoding="utf-8-sig") as file:
        return [row[title] for row in csv.DictReader(file)]


def test_the_worked_term_runs_as_printed_and_ends_in_the_restored_copy(school, monkeypatch):
    guide = (
        (DOCS / "instructors.md").read_text("utf-8").replace("3.3-backup", "counter").replace("example.edu", "x.org")
    )
    term = guide.partition("## Set up your real class")[2].partition("\n## ")[0]
    rows = [Sent("ann", 1, 40, extension=72), Sent("bob", 2, 33)]
    Path(moodle.download(school, rows)).rename("grading/submissions.zip")
    moodle.worksheet(rows, maximum="100.00", path="grading/worksheet.csv")
    Path("grading/class.csv").write_text("First name,Last name,Email address\nAnn,Lee,ann@x.org\nBob,Lee,bob@x.org\n")

    def run(line):
        program, *arguments = shlex.split(line)
        if program == "faultlab":
            return school(*arguments)
        if program == "cd":
            monkeypatch.chdir(arguments[0])
        elif line == "make lab":  # its terminals use the course in this folder
            monkeypatch.setenv("FAULTLAB_ROOT", os.getcwd())
            shutil.rmtree(school.root)
        else:
            subprocess.run([program, *arguments], check=True)
        return ""

    said = ""
    for language, block in re.findall(r"```(\w+)\n(.*?)```", term, re.DOTALL):
        if language == "sh":
            said = "".join(map(run, block.splitlines()))
        elif language == "text":
            assert block.replace("...\n", "") in said
        else:
            Path({"toml": "course.toml", "csv": "grading/scores.csv"}[language]).write_text(block)
        if block.startswith(("tar", "mkdir")):
            assert block.strip() in (DOCS / "backups.md").read_text("utf-8")

    archived = school.root.parent / "restored/grading/terms/2026-spring/grading"
    assert column(archived / "export/moodle-counter-worksheet.csv", "Grade") == ["50.00", "40.00"]
    assert "Submitted 1 d 9 h after your deadline" in (archived / "feedback/bob/counter/counter.html").read_text(
        "utf-8"
    )
    # 75% of each grade above, plus 25% for the midterm's 18 and 15 out of 20.
    assert column(archived / "total.csv", "total") == ["60.0", "48.8"]

"""The feedback page, made of a notebook as the doctor leaves it."""

import html
import re

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from nbgrader import api

from autograder.grades.enrollment import Enrollment
from autograder.manual_grading.questions import Question
from autograder.nbgrader_ext import explanation
from autograder.nbgrader_ext.feedback import FeedbackExporter
from autograder.submissions.sanitize import harmless
from autograder.workflow import feedback
from faultlab.checks.judging.results import summary
from tests.commands import faultlab

HINT = "<details><summary>Hint</summary>\n\nAsk **twice**.\n\n</details>"


def page(text, **metadata):
    return page_of([new_markdown_cell(harmless(text), metadata=metadata)])


def page_of(cells):
    about = {"notebook": "3.1-cap", "score": 0, "max_score": 0, "late_penalty": 0}
    return FeedbackExporter().from_notebook_node(new_notebook(cells=cells), {"nbgrader": about})[0]


def test_a_hint_is_folded_and_nothing_else_is_a_tag():
    shown = page(HINT + "\n\n<details ontoggle=alert(1)> <script>alert(2)</script>")
    assert "<details><summary>Hint</summary>" in shown and "<strong>twice</strong>" in shown
    assert "<details ontoggle" not in shown and "<script>alert(2)" not in shown


def test_an_answer_stays_text():
    assert "<details>" not in page(HINT, nbgrader={"solution": True, "grade": False, "grade_id": "why"})


def test_a_written_answer_has_the_grading_views_title_instead_of_its_id():
    about = {"grade": True, "solution": True, "grade_id": "plan-reasons", "score": 1, "points": 2}
    prompt = new_markdown_cell("## Task 3. The drill\n\n### Write the runbook (2 points)")
    cells = [prompt, new_markdown_cell("# My own heading", metadata={"nbgrader": about})]
    assert Question("", "", "plan-reasons", {"en": cells}).title == "Write the runbook"
    shown = page_of(cells)
    assert '<a href="#plan-reasons">Write the runbook</a>' in shown
    assert "plan-reasons<" not in shown


def test_a_task_with_many_failures_leads_with_the_first():
    def failed(n):
        about = {"grade": True, "solution": False, "grade_id": f"toy-{n}", "score": 0, "points": 1}
        return new_code_cell(metadata={"nbgrader": about, "faultlab": {"title": f"Rule {n}", "why": f"Reason {n}"}})

    head = page_of([failed(n) for n in range(5)]).partition("<main>")[0]
    assert head.count("Fix this first") == 1 and head.index("Fix this first") < head.index("Rule 0")
    assert "Reason 0" in head and "Rule 4" in head and "Reason 4" not in head


def test_the_notebooks_own_summary_is_left_out():
    shown = page_of([new_markdown_cell(summary.INTRODUCTION), new_code_cell(summary.cell_source([]))])
    assert "Run the next cell" not in shown and "show_summary" not in shown


SYLLABUS = """\
use = ["counter"]
timezone = "Asia/Tokyo"
[late]
percent_per_day = 10
max_percent = 30
free_days = 1
[assignments.counter]
weight = 1
due = "2026-01-03 12:00"
teams = true
"""


@pytest.fixture(scope="module")
def team(tiny):
    """Bob submits for himself and Ann, on the third late day, with a failed check and no written answer.

    Then Ann submits a blank notebook."""
    (tiny.root / "course.toml").write_text(SYLLABUS)
    Enrollment(roster_teams={"ann": "1", "bob": "1"}).write(tiny.root / "grading")
    with tiny.course().api.gradebook as gradebook:
        gradebook.add_student("ann", first_name="Ann", last_name="<Lee>")
    tiny.hand_in("bob", tiny.filled(tiny.WRONG, why=tiny.WRITTEN), when="2026-01-05 10:00:00")
    tiny.hand_in("ann", tiny.assignment(), when="2026-01-05 11:00:00")
    faultlab("grade", "counter")


def summary_for(tiny, student):
    feedback.deliver(tiny.course(), "counter", student)
    head = tiny.page(student).partition("<body>")[2].partition("<main>")[0]
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", head)).split())


@pytest.mark.sandbox
def test_a_student_can_redo_the_arithmetic_but_never_sees_the_staffs_reasons(tiny, team):
    with tiny.course().api.gradebook as gradebook:
        gradebook.find_grade("limit", "counter", "counter", "ann").manual_score = 4
        gradebook.find_grade("start", "counter", "counter", "ann").extra_credit = 1
        gradebook.find_grade("why", "counter", "counter", "ann").manual_score = 2
        gradebook.db.commit()
    faultlab("score", "counter", "--student", "ann", "--adjust", "-3", "--reason", "Suspected copying")
    shown = summary_for(tiny, "ann")
    for sentence in (
        "Team: Ann <Lee>, bob. Submitted by: bob. Submitted: 2026-01-05 19:00 JST. Deadline: 2026-01-03 12:00 JST.",
        "counts, because the latest one (ann, 2026-01-05 20:00 JST) has no answers.",
        "Staff changed this score from 0 to 4. 4 of 4 points",
        "Extra credit from staff: 1. 2 of 1 point",
        "No response. Staff changed this score from 0 to 2. 2 of 5 points",
        "Adjustment by staff −3 Late penalty: 20% of 5 −1 Total 4 of 10 points",
        "Submitted 2 d 7 h after your deadline. Free late days used: 1.",
        "10% of its score for each day or part of a day, up to 30%.",
    ):
        assert sentence in shown
    assert "not attempted" not in shown and "isn't final" not in shown
    assert "Suspected" not in tiny.page("ann")


@pytest.mark.sandbox
def test_a_page_says_why_its_score_is_not_final_without_the_staffs_command(tiny, team):
    (tiny.root / "grading" / "lms.json").write_text('{"held": {"bob/counter": ""}}')
    shown = summary_for(tiny, "bob")
    (tiny.root / "grading" / "lms.json").unlink()
    assert "this score isn't final: the latest work couldn't be imported." in shown
    assert "Submitted by: bob." in shown and "faultlab" not in shown


@pytest.mark.parametrize(("manual_score", "is_noted"), [(3, False), (5, True)])
def test_a_score_that_differs_from_its_rubric_is_noted(manual_score, is_noted):
    grade = api.Grade(manual_score=manual_score, needs_manual_grade=False)
    notes = explanation.staff_changes(grade, "Fair.\n\n✓ 3/3 Why\n✗ 0/2 The cost", points=5)
    assert notes == ["Staff changed this score from 3 to 5."] * is_noted


@pytest.mark.parametrize(("words", "is_listed"), [("Elegant.", True), ("", False)])
def test_full_marks_are_in_the_summary_only_with_the_graders_own_words(words, is_listed):
    about = {"grade": True, "solution": True, "grade_id": "why", "score": 2, "points": 2}
    cell = new_markdown_cell("An answer.", metadata={"nbgrader": about | {"comment": f"{words}\n\n✓ 2/2 The cost"}})
    head = page_of([cell]).partition("<main>")[0]
    assert ('<div class="why">' in head, "Elegant." in head, "The cost" in head) == (is_listed, is_listed, False)

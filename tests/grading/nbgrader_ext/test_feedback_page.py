"""The feedback page, made of a notebook as the doctor leaves it."""

from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from autograder.manual_grading.questions import Question
from autograder.nbgrader_ext.feedback import FeedbackExporter
from autograder.submissions.sanitize import harmless
from faultlab.checks.judging.results import summary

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

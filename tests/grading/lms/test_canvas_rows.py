"""The rows that Canvas adds to its gradebook."""

import pytest

from autograder.lms.imports.importing import import_work
from autograder.lms.records import Records
from autograder.lms.students import canvas_rows
from autograder.workflow.course import Course


@pytest.mark.parametrize(
    ("cell", "points"),
    [("10.00", 10), ("12,50", 12.5), ("64", 64), ("1,000.00", 1000), ("1 250,50", 1250.5), ("1.000", 1000), ("0", 0)],
)
def test_a_maximum_is_read_in_any_locale(cell, points):
    header = ["Student", "Midterm (1234)", "Survey (7)", "Current Score"]
    assert canvas_rows.maximums(header, ["Points Possible", cell, "", "(read only)"]) == {"Midterm (1234)": points}
    assert canvas_rows.maximums(header, ["Lee, Ann", cell, "", ""]) == {}


def test_the_maximums_last_until_the_next_gradebook(tmp_path):
    course, path = Course(tmp_path), tmp_path / "class.csv"

    def maximums_after(roster):
        path.write_text(roster)
        import_work(course, None, path)
        return Records.read(course).canvas_maximums

    gradebook = "Student,ID,SIS Login ID,{}\n    Points Possible,,,{}\nAnn Lee,51,ann,\n"
    assert maximums_after(gradebook.format("Midterm (1234)", "64.00")) == {"Midterm (1234)": 64}
    assert maximums_after("id,name\nbob,Bob Ray\n") == {"Midterm (1234)": 64}
    assert maximums_after(gradebook.format("Exam (1234)", "20.00")) == {"Exam (1234)": 20}

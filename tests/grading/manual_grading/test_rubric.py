"""Rubric tables become checkboxes, and the earned points survive a round trip through nbgrader's comment."""

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from autograder.manual_grading import questions, rubric
from autograder.workflow.course import Course
from faultlab.authoring.build import ROOT, read_source, with_summary
from faultlab.authoring.rubric import mismatches, parse
from faultlab.i18n import LANGUAGES

TABLE = "Explain.\n\n| What | Points |\n|---|---|\n| Why | 3 |\n| **Cost:** money; time | 2 |"
CRITERIA = parse(TABLE, 5)
# As released in 9a5f952. Saved scores are matched to criteria by position, so these can't change.
POINTS = {
    "cap_strategy-reasons": [5] * 3,
    "bulkhead-reasons": [3, 3, 2, 2],
    "backup_plan-reasons": [1] * 12,
    "dr_plan-texts": [1] * 14,
    "raft_scenario-reasons": [3, 3, 2, 2],
    "cart-reasons": [2, 2, 1],
    "cap-reasons": [5, 3, 1, 1],
    "recovery-scenarios": [1] * 5,
    "consistency-reasons": [1] * 5,
    "documents-resilience": [1] * 10,
    "bonus-text": [1] * 10,
}


def test_every_released_rubric_adds_up_to_its_points_in_both_languages(monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(ROOT))
    course = Course(ROOT)
    found = [question for name in course.assignments() for question in questions.questions_in(course, name)]
    assert (len(course.assignments()), len(found)) == (10, 11)
    for question in found:
        english, russian = (question.criteria(language) for language in LANGUAGES)
        assert sum(criterion.points for criterion in english) == question.points, question.name
        assert [c.points for c in english] == [c.points for c in russian] == POINTS[question.name]
        assert all(one.text != other.text for one, other in zip(english, russian, strict=True)), question.name


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_bonus_has_ten_one_point_steps_in_four_categories(language):
    cells = with_summary(read_source(ROOT / "solutions" / "capstone-banking.md", ROOT), language).cells
    criteria = questions.Question("", "", "bonus-text", {language: cells}).criteria()
    assert [(c.row, c.points) for c in criteria] == [(row, 1) for row in (0, 0, 0, 1, 1, 1, 2, 2, 3, 3)]


@pytest.mark.parametrize(
    ("text", "points", "expected"),
    [
        (TABLE, 5, [("Why", 3), ("Cost: money", 1), ("Cost: time", 1)]),
        (TABLE, 6, []),
        ("No table.", 5, []),
        ("A | B\n:-- | --:\nx \\| y | up to 1,5\nz; w | 0.5\n**Total** | 2", 2, [("x | y", 1.5), ("z; w", 0.5)]),
        ("| Each |\n|---|\n| a |\n| b |\n", 2, [("a", 1), ("b", 1)]),
        ("| Topic | What | Points |\n|-|-|-|\n| T | a | 2 |\n\n| x | y |\n|-|-|\n| no | number |", 2, [("T: a", 2)]),
    ],
)
def test_table_formats(text, points, expected):
    assert [(c.label, c.points) for c in parse(text, points)] == expected


@settings(deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(st.text("|-: \n;ab12.,*\\"), st.integers(0, 12))
def test_any_text_has_either_no_rubric_or_one_that_adds_up(text, points):
    criteria = parse(f"| a | b |\n|-|-|\n{text}", points)
    assert not criteria or sum(c.points for c in criteria) == pytest.approx(points)


@settings(deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(st.text(), st.none() | st.tuples(*(st.integers(0, int(100 * c.points)) for c in CRITERIA)))
def test_a_comment_and_its_points_round_trip(comment, hundredths):
    earned = hundredths and [value / 100 for value in hundredths]
    assert rubric.split_comment(rubric.join_comment(comment, earned, CRITERIA), CRITERIA) == (comment.strip(), earned)


def test_edits_to_the_comment_or_the_rubric_lose_nothing():
    stored = rubric.join_comment("Good.", [2, 0, 1], CRITERIA)
    assert stored == "Good.\n\n◐ 2/3 Why\n✗ 0/1 Cost: money\n✓ 1/1 Cost: time"
    assert rubric.split_comment(f"{stored}\nAdded in Formgrader.", CRITERIA)[1] == [2, 0, 1]
    assert rubric.split_comment(stored, CRITERIA[::-1]) == ("Good.", [1, 0, 2])
    assert rubric.split_comment(stored, parse(TABLE.replace("Why", "How"), 5)) == ("Good.", [2, 0, 1])
    assert rubric.split_comment(stored, parse(TABLE.replace("; ", ", "), 5)) == (stored, None)


def test_a_comment_in_a_table_is_no_part_of_the_rubric():
    commented = TABLE.replace("money", "money<!-- rubric: or size; or weight -->")
    assert parse(commented, 5) == CRITERIA
    assert list(mismatches(commented, 6)) == list(mismatches(TABLE, 6)) == [(2, 5)]

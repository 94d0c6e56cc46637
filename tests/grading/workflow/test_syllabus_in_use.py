"""How course.toml affects due dates, penalties, progress, and exports once there are grades."""

import csv
import datetime
import shutil

import pytest
from nbgrader.converters import Autograde
from nbgrader.converters.base import NbGraderException

from autograder.grades import status
from autograder.reports import progress
from autograder.workflow import sources
from tests.commands import faultlab, score_so_far

pytestmark = [pytest.mark.sandbox, pytest.mark.slow, pytest.mark.essential]

PER_DAY = "percent_per_day = 10"
PLUGIN = """
from nbgrader.plugins import BasePlugin
class OnePoint(BasePlugin):
    def late_submission_penalty(self, student_id, score, total_seconds_late):
        return 1
c.AssignLatePenalties.plugin_class = OnePoint
"""


@pytest.fixture(scope="module")
def graded(tiny):
    """Ann submitted on January 4 at noon. She has 5 of 10 points until her written answer is graded."""
    tiny.hand_in("ann", tiny.filled(), when="2026-01-04 12:00:00")
    faultlab("grade", "counter", "-j", "1")
    return tiny


@pytest.fixture
def course(graded, tmp_path, tiny_class, monkeypatch):
    made = tiny_class(tmp_path)
    shutil.copytree(graded.root / "grading", tmp_path / "grading", dirs_exist_ok=True)
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    return made


def write(course, due=None, late=None, top='use = ["counter"]'):
    lines = [top, 'timezone = "Europe/Moscow"', "[assignments.counter]", "weight = 1"]
    lines += [f'due = "{due}"'] if due else []
    (course.root / "course.toml").write_text("\n".join([*lines, *(["[late]", late] if late else [])]))


def configure(course, text):
    with (course.root / "nbgrader_config.py").open("a") as file:
        file.write(text + "\n")


def exported(*options):
    faultlab("export", "out.csv", *options)
    with open("out.csv", encoding="utf-8-sig") as file:
        return list(csv.DictReader(file))


def stored(course, key):
    return course.grades()["ann"][key]


def set_in_formgrader(course, due):
    with course.course().api.gradebook as gradebook:
        gradebook.update_or_create_assignment("counter", duedate=due)


def grade_by_hand(course, score):
    with course.course().api.gradebook as gradebook:
        grade = gradebook.find_grade("why", "counter", "counter", "ann")
        grade.manual_score, grade.needs_manual_grade = score, False
        gradebook.db.commit()


def autograde(course):
    """Run the converter that Formgrader and `nbgrader autograde` use."""
    api = course.course().api
    api.coursedir.assignment_id = "counter"
    Autograde(coursedir=api.coursedir, parent=api, force=True).start()


def test_a_new_date_or_policy_updates_penalties_and_feedback_without_regrading(course):
    record, page = course.record("ann"), course.page("ann")
    write(course, "2026-01-03 14:00", PER_DAY)
    assert "4 of 10" in faultlab("progress") and stored(course, "score") == 5
    faultlab("grade", "counter")
    assert stored(course, "score") == 4 and course.page("ann") != page
    write(course, "2026-01-03 15:00", PER_DAY)
    faultlab("deadline", "counter")
    assert stored(course, "score") == 4.5
    faultlab("deadline", "counter", "--extend", "1d", "--student", "ann")
    assert stored(course, "score") == 5 and "2026-01-04 15:00 MSK" in faultlab("progress")
    assert course.record("ann") == record


def test_exports_recalculate_stale_penalties(course):
    write(course, "2026-01-03 14:00", PER_DAY)
    assert (exported()[0]["score"], stored(course, "score")) == ("", 4)
    grade_by_hand(course, 5)
    assert exported()[0]["score"] == "8.0"
    (block,) = exported("--total")
    assert list(block.items())[4:] == [("total", "80.0"), ("not_graded", "0.0"), ("passed", "yes"), ("counter", "8.0")]
    write(course, "2026-01-03 14:00", "percent_per_day = 20", top='use = ["counter"]\npass_mark = 61')
    (block,) = exported("--total", "--for", "csv")
    assert (block["counter"], block["total"], block["passed"]) == ("6", "60", "no")
    (course.root / "course.toml").unlink()
    assert "late penalties may be outdated for counter" in faultlab("progress")
    (row,) = exported()
    assert (row["score"], row["duedate"]) == ("10.0", "")


def test_a_date_in_the_file_and_one_from_elsewhere_never_overwrite_each_other(course):
    faultlab("deadline", "counter", "--due", "2026-01-01 00:00 UTC")
    write(course, late=PER_DAY)
    assert score_so_far(exported()[0]) == "3.0"
    write(course, "2026-01-05 03:00", PER_DAY)
    for command in (["grade", "counter"], ["feedback", "counter"], ["deadline", "counter"], ["export"], ["progress"]):
        assert '--due "2026-01-05 00:00:00 +0000"' in faultlab(*command, ok=False)
    with pytest.raises(NbGraderException, match="in the gradebook is 2026-01-01 03:00 MSK"):
        autograde(course)
    assert "Change the date there" in faultlab("deadline", "counter", "--due", "2026-01-06 00:00", ok=False)
    assert stored(course, "duedate") == datetime.datetime(2026, 1, 1)
    faultlab("deadline", "counter", "--due", "2026-01-05 00:00:00 +0000")
    assert stored(course, "score") == 5
    for due, shown in ((None, "not set"), ("2026-01-07 00:00", "2026-01-07 03:00 MSK")):
        set_in_formgrader(course, due)
        assert f"in the gradebook is {shown}" in faultlab("export", ok=False)
    write(course, late=PER_DAY)
    assert exported()[0]["duedate"] == "2026-01-07 00:00:00"


@pytest.mark.parametrize(("setting", "score"), [('c.LateSubmissionPlugin.penalty_method = "zero"', 0), (PLUGIN, 4)])
def test_nbgraders_policy_applies_unless_the_file_has_one(course, setting, score):
    configure(course, setting)
    write(course, "2026-01-04 00:00")
    assert float(score_so_far(exported()[0])) == score
    write(course, "2026-01-04 00:00", PER_DAY)
    assert "overrides the one in nbgrader_config.py" in faultlab("deadline", "counter")
    assert stored(course, "score") == 4.5


def test_nbgrader_applies_the_file_by_itself(course):
    write(course, "2026-01-03 14:00", PER_DAY)
    autograde(course)
    assert (stored(course, "score"), stored(course, "duedate")) == (4, datetime.datetime(2026, 1, 3, 11))


def test_removing_a_policy_that_only_nbgrader_applied_removes_its_penalties(course):
    set_in_formgrader(course, "2026-01-04 00:00")
    write(course, late='policy = "zero"')
    autograde(course)
    assert stored(course, "score") == 0
    write(course)
    assert score_so_far(exported()[0]) == "5.0"


def test_a_broken_file_stops_grading_but_not_submitting(course):
    (course.root / "course.toml").write_text("\npassmark = 60")
    message = f"{course.root / 'course.toml'}:2: passmark: Unknown key. Did you mean pass_mark?"
    for command in (["grade", "counter"], ["feedback", "counter"], ["export"], ["progress"]):
        assert faultlab(*command, ok=False) == f"Error: {message}\n"
    with pytest.raises(NbGraderException, match="passmark"):
        autograde(course)
    assert stored(course, "score") == 5
    faultlab("fetch", "counter")
    course.write(course.root / "work" / "counter" / "counter.ipynb", course.filled())
    faultlab("submit", "counter", "--student", "bob")
    assert course.grades()["bob"]["status"] == status.NOT_COLLECTED


def test_a_late_submission_gets_a_warning_before_the_gradebook_has_the_date(course):
    write(course, "2026-01-03 14:00")
    course.write(course.root / "work" / "counter" / "counter.ipynb", course.filled())
    assert "The deadline was 2026-01-03 14:00 MSK" in faultlab("submit", "counter", "--student", "bob")


def test_an_unused_assignment_is_hidden_and_keeps_its_grades(course):
    course.write(course.root / "exercises" / "en" / "second" / "second.ipynb", course.assignment())
    sources.register(course.course(), "second")
    (course.root / "course.toml").write_text('use = ["second"]\nassignments.second.weight = 1')
    assert "counter" not in faultlab("progress")
    assert [row["assignment"] for row in exported()] == ["second"]
    configure(course, 'c.ExportApp.plugin_class = "nbgrader.plugins.CsvExportPlugin"')
    assert [row["assignment"] for row in exported()] == ["second"]
    write(course, "2026-02-01")
    course.hand_in("bob", course.filled())
    assert "2026-02-01 23:59 MSK" in (shown := faultlab("progress")) and "50" in shown.split() and "bob" in shown


def test_the_progress_page_shows_the_syllabus_before_any_grade(course):
    write(course, "2026-01-03 14:00", f"{PER_DAY}\ngrace_minutes = 15", 'use = ["3.5-consensus", "counter"]')
    page = progress.of_one(course.course(), [], is_theirs=False)
    assert str(page).splitlines()[:5] == [
        "Assignment     Weight  Full credit at  Due date",
        "3.5-consensus      75             80%  –",
        "counter            25            100%  2026-01-03 14:00 MSK",
        "Passing score: 80 of 100.",
        "Late work loses 10% of its score for each day or part of a day, up to 100%. Grace period: 15 min.",
    ]
    assert page.next_step() == "Next, get the assignment with `faultlab fetch counter`."


def test_a_student_gets_links_to_feedback_and_no_staff_commands(course, tmp_path_factory):
    row = course.grades()["ann"] | {"feedback": [course.root / "work" / "counter" / "feedback" / "a b.html"]}
    write(course)
    configure(course, f'c.Faultlab.role = "student"\nc.Exchange.root = "{tmp_path_factory.mktemp("exchange")}"')
    student = course.course()
    student.exchange.mkdir()
    (course.root / "course.toml").rename(student.exchange / "course.toml")
    for state, warnings in (
        (status.PENDING, []),
        (status.OUTDATED, ["Some grades aren't final, so the total may still fall."]),
    ):
        page = progress.of_one(student, [row | {"status": state}])
        assert page.steps() == ["Waiting for your instructor to grade counter.", *warnings]
    assert "Feedback for counter: work/counter/feedback/a b.html" in str(page)
    assert progress.of_one(student, []).steps() == ["No assignments have been released yet."]


def test_staff_see_the_class_even_if_it_has_one_student_or_none(course, tmp_path_factory):
    write(course)
    configure(course, f'c.Faultlab.role = "staff"\nc.Exchange.root = "{tmp_path_factory.mktemp("exchange")}"')
    assert ["ann", "5", "50"] in [line.split()[:3] for line in faultlab("progress").splitlines()]
    assert "has 1 student" in str(progress._own_progress(course.course()))
    for path in (course.course().gradebook, course.course().spare.path):
        path.unlink()
    for shown in (faultlab("progress"), str(progress._own_progress(course.course()))):
        assert "Passing score: 80 of 100.\n\nNothing has been graded yet." in shown

"""What reaches a hub's students, and when: private tests after the last deadline, and marks after a release."""

import datetime
import re

import pytest

from autograder.grades import status
from autograder.grades.enrollment import Enrollment
from autograder.nbgrader_ext import publishing
from autograder.workflow import grades, learner, scores, team_feedback
from faultlab.checks.judging import registry
from tests.grading.workflow.test_shared_exchange import PAST, School

SECRET_CHECK = """
from faultlab.checks.judging import register


@register("counter.start.secret", title="a secret rule", examples=[["look"]])
def secret(t, schedule):
    t.equal(t.get(t.new(3), "n"), 1, "the secret count")
"""


class Hub(School):
    def faultlab(self, *arguments):
        result = self.run(self.tiny.root, *arguments)
        assert result.exit_code == 0, result.output
        return result.output

    def submit(self, code):
        self.answer(code)
        learner.submit(self.student, "counter")

    def delivered(self):
        """Return everything in the exchange's feedback folder, for any student."""
        return "\n".join(path.read_text("utf-8") for path in sorted((self.exchange / "feedback").iterdir()))

    def add_teammate(self, student):
        """Put someone who has submitted before on Ann's team, and return where they get the team's feedback."""
        teams = Enrollment.read(self.staff.grading).roster_teams
        Enrollment(roster_teams={**teams, self.ann: "red", student: "red"}).write(self.staff.grading)
        earlier = self.exchange / "inbound" / f"{student}+counter+2019-01-01 00:00:00.000000 UTC+random"
        self.tiny.write(earlier / "counter.ipynb", self.tiny.filled(self.tiny.STUB))
        (earlier / "submission_secret.txt").write_text(f"secret of {student}")
        return team_feedback.secret_path(self.staff, earlier, "counter/counter", ".html")

    def mark(self, score, comment):
        """Grade everyone's written answer, as Formgrader does."""
        with self.staff.api.gradebook as gradebook:
            for submission in gradebook.assignment_submissions("counter"):
                cell = ("why", "counter", "counter", submission.student_id)
                grade = gradebook.find_grade(*cell)
                grade.manual_score, grade.needs_manual_grade = score, False
                gradebook.find_comment(*cell).manual_comment = comment
            gradebook.db.commit()

    @property
    def grade(self):
        """Ann's grade, as she sees it."""
        return scores.own_grades(self.student).of("counter")[self.ann]

    @property
    def ann(self):
        return self.student.user

    @property
    def is_pending(self):
        return "private" in str(grades.read(self.staff).of("counter")[self.ann].waiting)


@pytest.fixture
def hub(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path / "staff"))
    hub = Hub(tmp_path, tiny_class(tmp_path / "staff", empty_gradebook), monkeypatch)
    hub.plan()
    hub.faultlab("release", "counter")
    hub.submit(hub.tiny.RIGHT)
    yield hub
    registry.CHECKS.pop("counter.start.secret", None)


@pytest.fixture
def secret_folder(hub):
    folder = hub.tiny.root / "private"
    (folder / "secret.py").write_text(SECRET_CHECK)
    return folder


def test_private_tests_wait_for_the_last_deadline_and_are_never_dropped(hub, secret_folder):
    hub.faultlab("grade", "counter")
    hub.mark(0, "Nothing else keeps this grade waiting.")
    assert "Set one with `faultlab deadline counter --due`" in hub.faultlab("grade", "counter", "--seeds", "70-71")
    yesterday = publishing.now() - datetime.timedelta(days=1)
    hub.plan(due=f"{yesterday:%F %H:%M} +00:00")
    with hub.staff.api.gradebook as gradebook:
        gradebook.add_student("bob")
    hub.faultlab("deadline", "counter", "--extend", "3d", "--student", "bob")
    closes = yesterday + datetime.timedelta(days=3)
    assert f"after {closes:%F %H:%M}" in hub.faultlab("grade", "counter", "--again")
    assert hub.staff.api.autograde("counter", hub.ann)["success"]  # Formgrader's button
    hub.faultlab("feedback", "counter")
    assert hub.is_pending and hub.row()["score"] == 5 and "secret" not in hub.delivered()
    assert hub.tiny.record(hub.ann)["private_seeds"] == {}

    hub.faultlab("deadline", "counter", "--extend", "0", "--student", "bob")
    hub.faultlab("grade", "counter")
    assert not hub.is_pending and hub.row()["score"] == 4 and "a secret rule" in hub.delivered()
    hub.submit(f"{hub.tiny.RIGHT}\n# again")
    hub.faultlab("grade", "counter")
    assert hub.tiny.record(hub.ann)["private_seeds"] == {"*": [70, 71]} and hub.row()["score"] == 4
    assert "Skipped 1" in hub.faultlab("grade", "counter")


def test_free_late_days_count_as_on_time(hub, secret_folder):
    yesterday = publishing.now() - datetime.timedelta(days=1)
    hub.plan('[late]\npolicy = "zero"\nfree_days = 2', due=f"{yesterday:%F %H:%M} +00:00")
    assert "To apply the private checks" in hub.faultlab("grade", "counter")
    assert "secret" not in hub.delivered()


def test_marks_reach_a_team_only_when_they_are_released(hub):
    hub.plan("[late]\npercent_per_day = 10\nmax_percent = 50", due=PAST, teams=True)
    cids_page = hub.add_teammate("cid")
    hub.faultlab("grade", "counter")
    before = hub.delivered()
    hub.mark(3.25, "A draft.")
    hub.faultlab("score", "counter", "--student", hub.ann, "7.75", "--by", "Tom")
    assert "Skipped 2" in hub.faultlab("grade", "counter") and hub.delivered() == before

    hub.submit(hub.tiny.WRONG)  # with the same written answer, so the marks still count
    assert hub.staff.api.generate_feedback("counter")["success"] and "A draft." in hub.tiny.page("cid")  # a preview
    hub.faultlab("grade", "counter")
    hub.add_teammate("dan")
    assert "Added the manual scores" in hub.faultlab("grade", "counter")
    assert not re.search(r"A draft|3\.25|4\.25|2\.12|7\.75", hub.delivered())
    assert (hub.grade.score, hub.grade.status) == (0.5, status.PENDING)
    assert "faultlab feedback counter" in hub.faultlab("progress")

    hub.faultlab("feedback", "counter")
    assert hub.grade.score == 7.75 and hub.grade.notebook.score == 2.125
    assert "A draft." in cids_page.read_text("utf-8")
    assert "faultlab feedback" not in hub.faultlab("progress")

    hub.submit(hub.tiny.RIGHT + "\n# fixed")
    hub.faultlab("grade", "counter")
    assert hub.grade.notebook.score == 4.125 and "A draft." in hub.tiny.page(hub.ann)


def test_formgrader_and_nbgrader_release_the_current_grade(hub):
    hub.faultlab("grade", "counter")
    hub.mark(2, "First.")
    assert hub.staff.api.release_feedback("counter", hub.ann)["success"]
    assert hub.grade.score == 7
    hub.mark(4, "Second.")
    result = hub.tiny.nbgrader("release_feedback", "counter")
    assert result.returncode == 0, result.stderr
    assert hub.grade.score == 9 and "First." not in hub.delivered()


def test_an_exam_score_waits_for_its_release(hub):
    hub.plan("[assignments.midterm]\npoints = 10\nweight = 10")
    hub.faultlab("grade", "counter")
    hub.faultlab("score", "midterm", "--student", hub.ann, "8.5", "--by", "Tom")
    hub.faultlab("feedback", "counter")
    assert "8.5" not in hub.run(hub.home, "progress").output
    hub.faultlab("feedback", "midterm")
    assert "8.5" in hub.run(hub.home, "progress").output

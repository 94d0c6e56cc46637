"""What reaches a hub's students, and when: private tests after the last deadline, and marks after a release."""

import datetime

import pytest

from autograder.grades import private_tests
from autograder.nbgrader_ext import publishing
from autograder.workflow import learner
from faultlab.checks.judging import registry
from tests.grading.workflow.test_shared_exchange import School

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

    @property
    def ann(self):
        return self.student.user

    @property
    def is_pending(self):
        return private_tests.is_pending(self.staff.grading, "counter", self.ann)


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
    hub.faultlab("grade", "counter")
    assert hub.is_pending and "secret" not in hub.delivered()

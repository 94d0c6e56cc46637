"""Another course's `~/.jupyter/nbgrader_config.py` names a shared exchange, but this learner studies alone."""

import pytest

from autograder.lab import actions
from autograder.nbgrader_ext import settings
from autograder.workflow import learner
from autograder.workflow.course import CourseError


@pytest.mark.parametrize("exchange_exists", [False, True])
def test_the_sidebar_and_the_commands_say_how_to_study_alone(tiny, tmp_path, monkeypatch, exchange_exists):
    exchange = tmp_path / "exchange"
    if exchange_exists:
        (exchange / "biology").mkdir(parents=True)
    (tmp_path / "nbgrader_config.py").write_text(f"c.Exchange.root = {str(exchange)!r}\n")
    monkeypatch.setenv("JUPYTER_CONFIG_DIR", str(tmp_path))
    monkeypatch.setenv("FAULTLAB_ROOT", str(tiny.root))
    # The learner can't write to that exchange. A test can't arrange that with permissions, since it may run as root.
    monkeypatch.setattr(settings.os, "access", lambda path, mode: False)
    course = tiny.course()
    assert course.role == "student"
    attempts = [
        lambda: actions.ACTIONS["results"](course, "counter", {}),
        lambda: actions.ACTIONS["fetch"](course, "counter", {}),
        lambda: learner.submit(course, "counter"),
        course.require_staff,
    ]
    for attempt in attempts:
        with pytest.raises(CourseError, match="To study on your own, add the line") as raised:
            attempt()
        assert "instructor" not in str(raised.value)

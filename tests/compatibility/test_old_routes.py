"""Each route of an earlier release takes the same request, and its response still has every key, with the same type."""

import shutil

import pytest

from autograder._lab import actions, handlers
from autograder.manual_grading.handlers import ACTIONS as GRADING_ACTIONS
from tests.compatibility import record_routes
from tests.compatibility.courses import restore_databases
from tests.compatibility.releases import each_saved, read_json
from tests.sampling import THOROUGH

COMMANDS = ("grading/autograde", "grading/feedback")  # Each takes seconds if it succeeds.


@pytest.mark.slow
@pytest.mark.sandbox
@each_saved("routes.json")
def test_the_same_requests_get_compatible_responses(saved, tmp_path):
    root = shutil.copytree(saved.parent / "class", tmp_path / "course")
    restore_databases(root)
    with record_routes.serving(root) as client:
        for then in read_json(saved):
            if then["route"] in COMMANDS and then["status"] == 200 and not THOROUGH:
                continue
            now = client.send(then["route"], then["body"])
            missing = set(then["shape"]) - set(now["shape"])
            assert (now["status"], missing) == (then["status"], set()), then["route"]


def test_the_recorder_calls_every_route():
    routes = {f"learner/{action}" for action in (*actions.ACTIONS, *handlers.JOB_ACTIONS)}
    routes |= {f"grading/{action}" for action in GRADING_ACTIONS.split("|")}
    assert {route for route, _body in record_routes.REQUESTS} == routes

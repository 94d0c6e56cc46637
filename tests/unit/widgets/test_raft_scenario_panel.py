"""The Raft scenario's runs follow its controls, and answer its question."""

import pytest

from faultlab.i18n import speaking
from faultlab.sim import crash
from faultlab.widgets import raft_scenario_panel


def shown(**params):
    panel = raft_scenario_panel(**params)
    assert "error" not in panel.view, panel.view
    return panel


def leaders_at(trace, at_s):
    return [name for name, fields in trace.at(at_s).items() if fields.get("role") == "leader"]


@pytest.mark.parametrize(("slow_s", "elected_s"), [("1", 11), ("2", 12), ("3", 13), ("5", None)])
def test_b_is_elected_when_the_votes_arrive_unless_the_partition_comes_first(slow_s, elected_s):
    trace = shown(slow_s=slow_s).trace
    assert next((second for second in range(25) if leaders_at(trace, second + 0.5) == ["B"]), None) == elected_s


def test_the_seed_draws_other_timeouts():
    assert len({shown(seed=seed, e_votes="C").view["summary"] for seed in range(1, 5)}) > 1


@pytest.mark.parametrize(
    ("params", "answer"), [({}, "B"), ({"d_votes": "C", "e_votes": "C"}, "C"), ({"e_votes": "C"}, "nobody")]
)
def test_the_question_is_answered_from_the_run(params, answer):
    panel = shown(**params)
    assert panel.view["answers"]["main"]["answer"] == answer
    assert answer in [option["value"] for option in panel.spec["question"]["options"]]


def test_faults_can_be_added():
    view = shown(faults=[crash("B", 12)]).view
    assert view["answers"]["main"]["answer"] == "nobody"
    assert "B is down" in view["summary"]


def test_the_summary_is_translated():
    with speaking("ru"):
        assert "Сеть разорвана в интервале 15–25 с" in shown().view["summary"]

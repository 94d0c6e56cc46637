"""The rule on resetting the election timer."""

import json

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import submission
from faultlab.checks import judging
from faultlab.checks.exercises.consensus.raft import rules, timers
from faultlab.checks.judging import play
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models import raft_stages
from faultlab.models.raft import Raft
from faultlab.workspace.material import ROOT

(TASK,) = (task for task in loading.tasks_of("3.5-consensus") if task.name == "raft")
ANSWERS = {candidate.name: candidate for candidate in loading.candidates(TASK)}
CASES = {"raft.stable": timers.ELECTION_CASES, "raft.up_to_date": timers.REPLICATION_CASES}
CARDS = {
    "resets_on_any_higher_term": "A reset its timer just because B's `vote` response carried a higher term (2).",
    "resets_when_a_candidate_steps_down": "carried a higher term (2).",
    "resets_on_a_rejected_vote": "C rejected B's vote request for term 1, but still reset its timer.",
    "resets_on_a_stale_vote_request": "D is in term 2, but it reset its timer on a stale `request_vote` from A",
    "resets_on_a_stale_heartbeat": "C is in term 2, but it reset its timer on a stale `append_entries` from A",
    "resets_on_a_higher_term_response": "E's `appended` response carried a higher term (3).",
    "resets_on_each_vote": "A reset its timer when it received a `vote` response from C.",
    "resets_before_comparing_logs": "B rejected C's vote request for term 2, but still reset its timer.",
    "no_timer_after_leading": "A has no election timer running after it handled `appended` from C",
}


def timer_verdict(check, node_class):
    subject = Subject(LocalChannel({"Mine": node_class}))
    schedule = [[name, "ABCDE"] for name in CASES[check]]
    return play.play_once(judging.find(check), subject, [named("Mine")], schedule, 0, False)


def class_of(name, check):
    return submission(ANSWERS[name])[TASK.objects[check][0]]


def test_the_cases_deliver_every_message_that_must_leave_the_timer_alone():
    seen = set()
    for case in timers.CASES.values():
        clients = raft_stages.asking(*(step[1] for step in case.script if step[0] == "ask"))
        trace = raft_stages.story(dict.fromkeys(case.nodes.split(), Raft), case.script, clients)
        assert list(timers.violations(trace)) == []
        for step, before, _after in rules.transitions(trace):
            if step.kind == "deliver" and not timers._may_reset(step, before):
                term = step.given[1]
                seen.add((before["role"], step.given[0], (term > before["term"]) - (term < before["term"])))
    for role in ("follower", "candidate"):
        assert (role, "append_entries", -1) in seen
        assert {(role, kind, age) for kind in ("request_vote", "vote", "appended") for age in (-1, 0, 1)} <= seen


@pytest.mark.parametrize("name", [name for name, answer in ANSWERS.items() if not answer.meant])
@pytest.mark.parametrize("check", CASES)
def test_every_correct_design_passes(name, check):
    verdict = timer_verdict(check, class_of(name, check))
    assert (verdict.status, verdict.message) == (judging.RIGHT, "")


@pytest.mark.parametrize("name", CARDS)
def test_a_violation_fails_and_says_which_message_reset_the_timer(name):
    check = ANSWERS[name].meant
    verdict = timer_verdict(check, class_of(name, check))
    assert verdict.status == judging.WRONG and CARDS[name] in verdict.message and verdict.trace


def test_stepping_down_counts_toward_the_first_check():
    subject = Subject(LocalChannel({"Mine": class_of("steps_down_with_its_own_vote", "raft.candidate")}))
    schedule = [["a candidate steps down", "ABCDE"]]
    verdict = play.play_once(judging.find("raft.candidate"), subject, [named("Mine")], schedule, 0, False)
    assert verdict.status == judging.WRONG


def run_with_extra_reset(cells):
    """Run a notebook's cells up to `raft.stable`, skipping the other checks."""
    names = {"__name__": "__main__"}
    for source in ("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"):
        if source.startswith('check("raft.stable"'):
            exec(EXTRA_RESET, names)
            return exec(source, names)
        if not source.startswith("check(") and "widgets" not in source:
            exec(source, names)


EXTRA_RESET = """
class Election(Election):
    def adopt_term(self, ctx, term):
        super().adopt_term(ctx, term)
        self.set_election_timer(ctx)
"""


def test_the_notebooks_check_cell_fails_on_an_extra_reset():
    path = ROOT / "exercises" / "en" / "3.5-consensus" / "3.5-consensus.ipynb"
    cells = json.loads(path.read_text("utf-8"))["cells"]
    next(cell for cell in cells if cell["id"] == "raft-1")["source"] = TASK.reference
    with pytest.raises(judging.CheckFailed, match="Election timer: A reset its timer"):
        run_with_extra_reset(cells)
